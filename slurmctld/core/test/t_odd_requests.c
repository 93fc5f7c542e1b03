/* SPDX-License-Identifier: Apache-2.0
 *
 * Requests that no command makes but a program with libslurm can: counts of zero, no job id,
 * and lists that are longer than a word has bits. */
#include "slurmctld/core/test/world.h"
#include "wire/base/strbuf.h"

static const char conf_text[] =
	"ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\n"
	"SelectTypeParameters=CR_Core_Memory\nGresTypes=gpu\nMaxMemPerCPU=600\nEnforcePartLimits=ALL\n"
	"NodeName=c[1-2] Sockets=2 CoresPerSocket=2 ThreadsPerCore=2 RealMemory=4000 Gres=gpu:4 Features=%s\n"
	"PartitionName=all Nodes=ALL Default=YES DefMemPerCPU=100\n";

static void begin(struct world *w, const char *features)
{
	char *text = mem_printf(conf_text, features);

	world_begin(w, text);
	free(text);
	register_all(w);
	w->rowless = true;
}

/* Sets those counts to 0 that have their bit in `which`. */
static void zero(struct job_desc_msg *d, unsigned which)
{
	uint16_t *const counts[] = { &d->ntasks_per_node, &d->ntasks_per_socket, &d->ntasks_per_core, &d->ntasks_per_tres,
				     &d->sockets_per_node, &d->cores_per_socket, &d->threads_per_core, &d->cpus_per_task };

	for (size_t i = 0; i < sizeof counts / sizeof *counts; i++)
		if (which >> i & 1)
			*counts[i] = 0;
}

static struct job_desc_msg *shaped(struct world *w, unsigned shape)
{
	struct job_desc_msg *d = desc(w, true);
	const char **const gpus[] = { &d->tres_per_job, &d->tres_per_node, &d->tres_per_socket, &d->tres_per_task };

	if (shape & 1)
		d->num_tasks = NO_VAL;
	else
		d->num_tasks = d->min_cpus = 2;
	if (shape & 2)
		d->pn_min_memory = 2000;        /* more CPUs by MaxMemPerCPU */
	if (shape >> 2)
		*gpus[(shape >> 2) - 1] = "gres/gpu:1";
	if (d->tres_per_socket)
		d->sockets_per_node = 1;
	return d;
}

static void job_over(struct world *w, uint32_t id)
{
	char text[16];

	(void)snprintf(text, sizeof text, "%u", id);
	world_cancel(w, text);
	clean(w, id);
}

/* Each is answered, and a job that starts has CPUs. */
static void zeros(bool by_update)
{
	uint32_t started = 0, empty = 0;
	struct world w;

	begin(&w, "a");
	for (unsigned shape = 0; shape < 20; shape++)
		for (unsigned which = 0; which < 256; which++) {
			struct job_desc_msg *d = shaped(&w, shape);
			uint32_t id;

			zero(d, by_update ? 0 : which);
			id = submit(&w, d);
			if (!id)
				continue;
			if (by_update) {
				d = update_desc(&w, id);
				zero(d, which);
				rpc_as(&w, w.uid, REQUEST_UPDATE_JOB, d);
			}
			sched(&w);
			if (job_is_running(job_find(w.c, id))) {
				started++;
				empty += !job_find(w.c, id)->run->total_cpus;
			}
			job_over(&w, id);
		}
	ok(started > 100 && !empty, "counts of zero %s: %u jobs start, %u of them without CPUs",
	   by_update ? "in an update" : "at submission", started, empty);
	world_end(&w);
}

static void kill_without_id(void)
{
	static const char *const names[] = { nullptr, "" };
	struct world w;
	uint32_t id;

	begin(&w, "a");
	id = submit(&w, desc(&w, true));
	for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
		world_cancel(&w, names[i]);
		ok(reply_rc(&w) == E_INVALID_JOB_ID && job_is_pending(job_find(w.c, id)), "a kill without a job id ends no job");
	}
	world_end(&w);
}

static void many_alternatives(void)
{
	struct strbuf features = { 0 }, constraint = { 0 };
	struct job_desc_msg *d;
	struct world w;
	uint32_t id;

	for (int i = 0; i < 200; i++) {
		strbuf_printf(&features, "%sf%d", i ? "," : "", i);
		strbuf_printf(&constraint, "%cf%d", i ? '|' : '[', i);
	}
	strbuf_add(&constraint, "]");
	begin(&w, features.s);
	d = desc(&w, true);
	d->features = constraint.s;
	id = submit(&w, d);
	sched(&w);
	ok(id && job_is_running(job_find(w.c, id)), "a job with 200 alternatives starts");
	world_end(&w);
	strbuf_fini(&features);
	strbuf_fini(&constraint);
}

static void many_ranges(void)
{
	struct strbuf nodes = { 0 };
	struct job_desc_msg *d;
	struct world w;

	for (int i = 0; i < 300'000; i++)
		strbuf_add(&nodes, i ? ",1" : "c[1");
	strbuf_add(&nodes, "]");
	begin(&w, "a");
	d = desc(&w, true);
	d->req_nodes = nodes.s;
	ok(!submit(&w, d), "300,000 ranges in one pair of brackets are refused");
	world_end(&w);
	strbuf_fini(&nodes);
}

int main(void)
{
	zeros(false);
	zeros(true);
	kill_without_id();
	many_alternatives();
	many_ranges();
	return tap_done();
}
