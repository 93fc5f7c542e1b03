/* SPDX-License-Identifier: Apache-2.0
 *
 * Devices of nodes: registered, numbered, given to jobs and steps and taken
 * back; what a restart keeps; a node that has fewer than configured. */
#include "slurmctld/core/internal.h"
#include "slurmctld/core/state/resv.h"
#include "slurmctld/core/test/devices.h"
#include "wire/base/tap.h"
#include "wire/proto/job.h"
#include "wire/proto/node.h"
#include "wire/proto/resv.h"

#define HEAD "ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\n" \
	"SelectTypeParameters=CR_Core_Memory\nSlurmdTimeout=300\nReturnToService=1\n" \
	"GresTypes=qpu,gpu,shard\nMinJobAge=60\nAccountingStorageTRES=gres/gpu,gres/gpu:a\n"
#define TAIL "PartitionName=normal Nodes=ALL Default=YES MaxTime=7200 DefMemPerCPU=100\n"

static const char conf[] = HEAD
	"NodeName=g1 CPUs=8 Sockets=2 CoresPerSocket=4 RealMemory=4000 Gres=gpu:a:2,gpu:b:2\n"
	"NodeName=g2 CPUs=4 RealMemory=4000 Gres=gpu:2,shard:8\n"
	"NodeName=q1 CPUs=2 RealMemory=2000 Gres=qpu:1\n" TAIL;

static const struct record g1[] = {
	{ "gpu", "a", 2, "0-3", CONF_GRES_FILE | CONF_GRES_TYPE },
	{ "gpu", "b", 2, "4-7", CONF_GRES_FILE | CONF_GRES_TYPE },
};
static const struct record g2[] = {
	{ "shard", NULL, 4, NULL, CONF_GRES_FILE | CONF_GRES_SHARED },
	{ "gpu", NULL, 1, NULL, CONF_GRES_FILE },
	{ "shard", NULL, 4, NULL, CONF_GRES_FILE | CONF_GRES_SHARED },
	{ "gpu", NULL, 1, NULL, CONF_GRES_FILE },
};
static const struct record q1[] = { { "qpu", NULL, 1, NULL, CONF_GRES_COUNT_ONLY } };

static void begin(struct world *w)
{
	world_begin(w, conf);
	register_with(w, "g1", g1, 2);
	register_with(w, "g2", g2, 4);
	register_with(w, "q1", q1, 1);
}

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

/* Devices that a job has, of all types of a name. */
static uint64_t devs(const struct world *w, uint32_t id, const char *name)
{
	const struct job *j = job_find(w->c, id);
	uint64_t set = 0;

	for (uint32_t t = 0; j && j->alloc && t < w->c->gres_type_count; t++)
		if (streq(w->c->gres_name[t], name) && j->alloc->share[0].devs)
			set |= j->alloc->share[0].devs[t];
	return set;
}

static uint64_t in_use(const struct world *w, const char *node)
{
	const struct node *n = node_find(w->c, node);
	uint64_t set = 0;

	for (uint32_t t = 0; t < w->c->gres_type_count; t++)
		set |= n->gres[t].devs_used;
	return set;
}

static void numbers(void)
{
	struct world w;
	uint32_t a, b, d;

	begin(&w);
	ok(base(&w, "g1") == NODE_STATE_IDLE && base(&w, "q1") == NODE_STATE_IDLE, "nodes come up");
	a = run(&w, "g1", "gres/gpu:b:1");
	ok(devs(&w, a, "gpu") == 0x4, "numbers go over all types");
	ok(bitset_next(job_find(w.c, a)->alloc->cores, 0) == 4, "cores near the device");
	b = run(&w, "g1", "gres/gpu:3");
	ok(devs(&w, b, "gpu") == 0xb && in_use(&w, "g1") == 0xf, "any type: what is left");
	d = run(&w, "g1", "gres/gpu:1");
	ok(job_is_pending(job_find(w.c, d)), "and none for another");
	world_restart(&w);
	ok(devs(&w, a, "gpu") == 0x4 && devs(&w, b, "gpu") == 0xb && in_use(&w, "g1") == 0xf &&
	   node_find(w.c, "g1")->devices && node_find(w.c, "g1")->devices->place_count == 2,
	   "a restart keeps numbers and devices");
	finish(&w, a, "g1");
	ok(in_use(&w, "g1") == 0xb, "given back");
	sched(&w);
	ok(devs(&w, d, "gpu") == 0x4, "and given on");
	finish(&w, b, "g1");
	finish(&w, d, "g1");
	ok(!in_use(&w, "g1"), "nothing is left");
	world_end(&w);
}

static void parts(void)
{
	struct world w;
	uint32_t a, b, d, e;

	begin(&w);
	a = run(&w, "g2", "gres/shard:3");
	b = run(&w, "g2", "gres/gpu:1");
	ok(devs(&w, a, "shard") == 0x1 && devs(&w, b, "gpu") == 0x2, "a part of one, another whole");
	d = run(&w, "g2", "gres/gpu:1");
	ok(job_is_pending(job_find(w.c, d)), "what is in parts is not given whole");
	e = run(&w, "g2", "gres/shard:2");
	ok(job_is_pending(job_find(w.c, e)), "nor the whole one in parts");
	world_restart(&w);
	sched(&w);
	ok(job_is_pending(job_find(w.c, d)) && job_is_pending(job_find(w.c, e)), "after a restart");
	finish(&w, b, "g2");
	sched(&w);
	ok(devs(&w, d, "gpu") == 0x2 || devs(&w, e, "shard") == 0x2, "one of them gets it");
	world_end(&w);
}

static void fewer(void)
{
	struct world w;
	struct record one = g1[0];
	const struct node *n;

	world_begin(&w, conf);
	one.count = 1;
	register_with(&w, "g1", &one, 1);
	n = node_find(w.c, "g1");
	ok(n->state & NODE_STATE_INVALID_REG && n->state & NODE_STATE_DRAIN &&
	   streq(n->reason, "gres/gpu count reported lower than configured (1 < 4)"),
	   "fewer than configured: %s", n->reason ? n->reason : "(null)");
	register_with(&w, "g1", g1, 2);
	ok(!(n->state & NODE_STATE_INVALID_REG), "all of them: it may come back");
	ok(n->gres[2].bits == 4, "four numbers");
	world_end(&w);
}

static void reserve(struct world *w, const char *name, const char *nodes, const char *tres,
		    uint64_t flags)
{
	world_reserve(w, name, nodes, tres, flags, w->now);
}

static void reserved(void)
{
	struct world w;
	struct resv *r;
	uint32_t a, b;

	begin(&w);
	reserve(&w, "one", "g2", "gres/gpu=1", 0);
	r = resv_find(w.c, "one");
	ok(r && streq(r->dev_text, "g2/gpu=0"), "a certain device is reserved");
	reserve(&w, "two", "g1", "gres/gpu:a=1", 0);
	a = run(&w, "g1", "gres/gpu:2");
	ok(devs(&w, a, "gpu") == 0xc, "others have others");
	world_restart(&w);
	r = resv_find(w.c, "two");
	ok(r && streq(r->dev_text, "g1/gpu:a=0") && resv_devs_of(r, 0), "a restart keeps it");
	free(r->dev_text);      /* as a journal of an older version has it */
	r->dev_text = NULL;
	resv_settle(w.c);
	ok(streq(r->dev_text, "g1/gpu:a=0"), "where it is not known it is chosen then");
	b = run(&w, "g1", "gres/gpu:a:2");
	ok(job_is_pending(job_find(w.c, b)), "and kept");
	world_end(&w);
}

/* g1's types vanish from the cluster, and g2's GPUs get one that its parts have, too. */
static void retyped(bool restart)
{
	static const struct record bare[] = { { "gpu", NULL, 4, NULL, CONF_GRES_FILE } };
	static const char later[] = HEAD
		"NodeName=g1 CPUs=8 Sockets=2 CoresPerSocket=4 RealMemory=4000 Gres=gpu:4\n"
		"NodeName=g2 CPUs=4 RealMemory=4000 Gres=gpu:c:2,shard:8\n" TAIL;
	const char *how = restart ? "restart" : "reconfigure";
	struct core_event ev = { .kind = EV_RECONFIG };
	struct job_desc_msg *alone;
	struct record typed[4];
	struct world w;
	uint32_t a, b, parts;

	begin(&w);
	reserve(&w, "one", "g1", "gres/gpu:a=1", 0);
	a = run(&w, "g1", "gres/gpu:b:1");
	parts = run(&w, "g2", "gres/shard:3");
	if (conf_parse(later, NULL, NULL, &ev.conf, NULL))
		exit(1);
	if (!restart)
		step(&w, &ev);
	conf_unref(w.conf);
	w.conf = ev.conf;
	if (restart)
		world_restart(&w);
	for (int i = 0; i < 4; i++) {
		typed[i] = g2[i];
		typed[i].type = "c";
	}
	register_with(&w, "g1", bare, 1);
	register_with(&w, "g2", typed, 4);
	b = run(&w, "g1", "gres/gpu:2");
	ok(devs(&w, a, "gpu") == 0x4 && devs(&w, b, "gpu") == 0xa,
	   "other types after a %s: GPUs that are in use or reserved are not given again", how);
	b = run(&w, "g2", "gres/shard:c:2");
	ok(devs(&w, parts, "shard") == 0x1 && devs(&w, b, "shard") == 0x2, "nor are parts");
	finish(&w, parts, "g2");
	finish(&w, b, "g2");
	alone = desc(&w, true);
	alone->tres_per_node = "gres/shard:2";
	alone->shared = JOB_SHARED_NONE;
	b = submit(&w, alone);
	sched(&w);
	ok(devs(&w, b, "shard") == 0x1, "a job that has a node alone gets parts without naming their type");
	finish(&w, a, "g1");
	ok(devs(&w, run(&w, "g1", "gres/gpu:1"), "gpu") == 0x4, "the GPU is free when its job has ended");
	world_end(&w);
}

/* A small machine with one CPU goes on computing while its device is calibrated. */
static void calibrated(void)
{
	struct world w;
	uint32_t a, b;

	world_begin(&w, "ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\n"
		    "SelectType=select/cons_tres\nSelectTypeParameters=CR_Core\nGresTypes=qpu\n"
		    "AccountingStorageTRES=gres/qpu\nNodeName=q1 CPUs=1 Gres=qpu:1\n"
		    "PartitionName=quantum Nodes=q1 Default=YES\n");
	register_with(&w, "q1", q1, 1);
	reserve(&w, "calibration", "q1", "gres/qpu=1", RESV_MAINT);
	ok(resv_find(w.c, "calibration"), "a window for the device of a node with one CPU");
	a = run(&w, "q1", "gres/qpu:1");
	b = run(&w, "q1", NULL);
	ok(job_is_running(job_find(w.c, b)), "the node has other work");
	ok(job_is_pending(job_find(w.c, a)) &&
	   streq(job_str(job_find(w.c, a), JS_STATE_DESC),
		 "ReqNodeNotAvail, gres/qpu reserved for maintenance: calibration"),
	   "who needs the device is told: %s", job_str(job_find(w.c, a), JS_STATE_DESC));
	world_end(&w);
}

/* Nodes of a cloud have jobs before they have ever registered. */
static void powered_up(void)
{
	struct world w;
	uint32_t a, b, part, whole;

	world_begin(&w, HEAD "SuspendProgram=/s\nResumeProgram=/r\nSuspendTime=100\n"
		    "NodeName=g1 CPUs=8 Sockets=2 CoresPerSocket=4 RealMemory=4000 Gres=gpu:a:2,gpu:b:2 State=CLOUD\n"
		    "NodeName=g2 CPUs=4 RealMemory=4000 Gres=gpu:2,shard:8 State=CLOUD\n" TAIL);
	a = run(&w, "g1", "gres/gpu:3");
	b = run(&w, "g1", "gres/gpu:1");
	part = run(&w, "g2", "gres/shard:3");
	whole = run(&w, "g2", "gres/gpu:1");
	ok(state_of(&w, b) & JOB_CONFIGURING && state_of(&w, whole) & JOB_CONFIGURING, "jobs wait for nodes that boot");
	register_with(&w, "g1", g1, 2);
	register_with(&w, "g2", g2, 4);
	world_restart(&w);
	ok(bits_count(devs(&w, a, "gpu")) == 3 && (devs(&w, a, "gpu") ^ devs(&w, b, "gpu")) == 15 && in_use(&w, "g1") == 15,
	   "each has its own GPUs when the node has said which there are");
	ok(devs(&w, whole, "gpu") == 1 && devs(&w, part, "shard") == 2, "and shards are of another one");
	world_end(&w);
}

static void more_than_configured(void)
{
	const struct record two[] = { g2[1], g2[3] };
	struct world w;
	uint32_t id;

	world_begin(&w, HEAD "NodeName=g2 CPUs=4 RealMemory=4000 Gres=gpu:1\n" TAIL);
	register_with(&w, "g2", two, 2);
	id = run(&w, "g2", "gres/gpu:1");
	ok(devs(&w, id, "gpu") == 1, "of a node with more GPUs than slurm.conf names, the first is given");
	world_end(&w);
}

static void away_and_back(void)
{
	struct world w;

	begin(&w);
	run(&w, "g2", "gres/shard:3");
	register_with(&w, "g2", q1, 1);
	register_with(&w, "g2", g2, 4);
	ok(node_find(w.c, "g2")->devices->place[0].parts_used == 3, "a GPU that was away still has its shards in use");
	world_end(&w);
}

int main(void)
{
	away_and_back();
	more_than_configured();
	powered_up();
	reserved();
	retyped(false);
	retyped(true);
	calibrated();
	numbers();
	parts();
	fewer();
	return tap_done();
}
