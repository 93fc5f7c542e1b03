/* SPDX-License-Identifier: Apache-2.0
 *
 * Amounts of gres beyond 16 bits, and what becomes of all that counts them when
 * the configuration gets more types. */
#include <malloc.h>

#include "slurmctld/core/internal.h"
#include "slurmctld/core/test/world.h"
#include "wire/base/tap.h"
#include "wire/proto/job.h"

#define HEAD "ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\n" \
	"SelectTypeParameters=CR_Core_Memory\nMinJobAge=60\n"
#define TAIL "PartitionName=normal Nodes=ALL Default=YES MaxTime=60 DefMemPerCPU=100\n"

static const char conf[] = HEAD "GresTypes=bw\n"
	"NodeName=n1 CPUs=8 RealMemory=4000 Gres=bw:100000\n"
	"NodeName=n2 CPUs=8 RealMemory=4000 Gres=bw:10\n" TAIL;
/* n2 is gone, and there are more types. */
static const char conf_later[] = HEAD "GresTypes=bw,gpu,qpu\n"
	"NodeName=n1 CPUs=8 RealMemory=4000 Gres=bw:100000,gpu:a:1,gpu:b:1,qpu:1\n" TAIL;

static uint32_t run(struct world *w, const char *node, const char *per_node)
{
	struct job_desc_msg *d = desc(w, true);
	uint32_t id;

	d->req_nodes = node;
	d->tres_per_node = per_node;
	id = submit(w, d);
	sched(w);
	return id;
}

static void finish(struct world *w, uint32_t id, const char *node)
{
	batch_complete(w, id, 0);
	epilog_complete(w, id, node);
}

static void large_amounts(void)
{
	struct world w;
	uint32_t a, b;

	world_begin(&w, conf);
	register_node(&w, "n1", 5000, NULL, 0);
	a = run(&w, "n1", "gres/bw:70000");
	b = run(&w, "n1", "gres/bw:70000");
	ok(job_is_running(job_find(w.c, a)) && job_is_pending(job_find(w.c, b)),
	   "70000 and 70000 of 100000 do not run at once");
	world_restart(&w);
	sched(&w);
	ok(job_find(w.c, a)->alloc->share[0].gres[0] == 70000 &&
	   job_is_pending(job_find(w.c, b)), "nor after a restart");
	finish(&w, a, "n1");
	sched(&w);
	ok(job_is_running(job_find(w.c, b)), "the second has its turn");
	world_end(&w);
}

static void step_without_prefix(void)
{
	struct job_step_create_request_msg *m;
	const struct step *s;
	struct world w;
	uint32_t id;

	world_begin(&w, conf);
	register_node(&w, "n1", 5000, NULL, 0);
	id = run(&w, "n1", "gres/bw:5");
	m = step_desc(&w, id);
	m->tres_per_task = "nosuch=1";
	rpc_as(&w, w.uid, REQUEST_JOB_STEP_CREATE, m);
	ok(reply_rc(&w) == E_INVALID_GRES, "a step that asks for what is no TRES and no gres is refused");
	m->tres_per_task = "bw=2";
	rpc_as(&w, w.uid, REQUEST_JOB_STEP_CREATE, m);
	for (s = job_find(w.c, id)->steps; s && s->id >= STEP_MAX_NORMAL; s = s->next)
		continue;
	ok(s && s->gres && s->gres[0][0] == 2, "one that leaves out gres/ gets what it names, not all of its job's");
	world_end(&w);
}

static bool no_more_than(const uint64_t *units, uint32_t types, uint64_t first)
{
	bool good = units[0] == first;

	for (uint32_t t = 1; t < types; t++)
		good &= !units[t];
	return good;
}

static void more_types(void)
{
	struct core_event ev = { .kind = EV_RECONFIG };
	const struct job *run_on, *ended;
	const struct node *gone;
	struct world w;
	uint32_t a, b, types;
	bool clean = true;

	world_begin(&w, conf);
	register_node(&w, "n1", 5000, NULL, 0);
	register_node(&w, "n2", 5000, NULL, 0);
	a = run(&w, "n1", "gres/bw:5");
	b = run(&w, "n2", "gres/bw:7");
	finish(&w, b, "n2");
	gone = node_find(w.c, "n2");
	if (conf_parse(conf_later, NULL, NULL, &ev.conf, NULL))
		exit(1);
	step(&w, &ev);
	conf_unref(w.conf);
	w.conf = ev.conf;
	types = w.c->gres_type_count;
	run_on = job_find(w.c, a);
	ended = job_find(w.c, b);
	ok(types > 3 && no_more_than(run_on->alloc->share[0].gres, types, 5),
	   "a running job has none of the new types");
	ok(ended->run->past && no_more_than(ended->run->past->share[0].gres, types, 7),
	   "nor has one that is over");
	for (uint32_t t = 1; t < types; t++)
		clean &= !gone->gres[t].total && !gone->gres[t].used;
	ok(clean, "nor a node that is not configured any more");
	world_end(&w);
}

int main(void)
{
	mallopt(M_PERTURB, 0x5a);       /* what was never written is not 0 */
	large_amounts();
	step_without_prefix();
	more_types();
	return tap_done();
}
