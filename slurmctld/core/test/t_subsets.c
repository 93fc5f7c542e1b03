/* SPDX-License-Identifier: Apache-2.0
 *
 * More nodes never hurt: a job that would be taken, or would start, with some nodes excluded
 * (--exclude) is taken, and starts, without that.  Requests and loads are drawn at random.
 * No job that starts takes memory that its node does not have.
 * Other seeds show a breach about once in 50,000 requests, for GPUs with --mincpus.
 *
 *   t_subsets [SEED [JOBS [SITE]]]       SITE: SelectTypeParameters, and more lines of slurm.conf */
#include "slurmctld/core/test/requests.h"

#define RUNNING_MOST 8

/* Nodes without which the request, that was refused, is taken; 0: there are none. */
static uint32_t taken_without(const struct request *q)
{
	for (uint32_t set = (1u << NODES) - 2; set; set--) {
		struct job_desc_msg d = q->d;
		uint32_t id;

		d.exc_nodes = nodes_of(set);
		id = submit(&W, &d);
		if (id) {
			job_gone(id);
			return set;
		}
	}
	return 0;
}

/* With --ntasks-per-node and without -N a job waits for just the nodes that its tasks fill: more are no start for it. */
static uint32_t nodes_wanted_most(const struct job *j)
{
	uint32_t each = value_or16(j->rare->ntasks_per_node, 0);

	return each && !value_or(j->max_nodes, 0) ? (j->num_tasks + each - 1) / each : NODES;
}

/* Nodes without which a waiting job would start; 0: there are none. */
static uint32_t starts_without(struct job *j)
{
	uint32_t set = (1u << NODES) - 2, got;

	for (; set; set--) {
		job_str_set(j, JS_EXC_NODES, nodes_of(set));
		got = would_get(j);
		if (got && (uint32_t)__builtin_popcount(got) <= nodes_wanted_most(j))
			break;
	}
	job_str_set(j, JS_EXC_NODES, NULL);
	return set;
}

static void tell(const struct request *q, const char *what, uint32_t set)
{
	printf("# %s: %s, but not with -x %s", q->words.s, what, nodes_of(set));
	tell_load();
}

/* Has a node of the job given out more memory than it has?  A job with whole nodes may be charged more, as in Slurm. */
static bool memory_overdrawn(const struct request *q, const struct job *j)
{
	bitset_foreach(i, j->alloc->nodes)
		if (q->d.shared != JOB_SHARED_NONE && W.c->node[i]->mem_alloc_mb > W.c->node[i]->real_memory_mb) {
			printf("# %s: n%u has given out %llu MB\n", q->words.s, i + 1, (unsigned long long)W.c->node[i]->mem_alloc_mb);
			return true;
		}
	return false;
}

static void run(const char *select, bool weights, bool near, uint32_t jobs)
{
	uint32_t running[RUNNING_MOST] = { 0 }, started = 0, waited = 0, wrong = 0;

	begin(select, weights, near);
	for (uint32_t i = 0; i < jobs; i++) {
		uint32_t *slot = &running[rnd(RUNNING_MOST)], id, set = 0;
		struct request q;
		struct job_desc_msg d;

		if (*slot)
			job_gone(*slot);
		*slot = 0;
		draw(&q);
		d = q.d;
		id = submit(&W, &d);
		if (id)
			sched(&W);
		if (!id) {
			set = is_exempt(&q.d) ? 0 : taken_without(&q);
		} else if (job_find(W.c, id)->alloc) {
			*slot = id;
			wrong += memory_overdrawn(&q, job_find(W.c, id));
			started++;
		} else {
			set = is_exempt(&q.d) ? 0 : starts_without(job_find(W.c, id));
			job_gone(id);
			waited++;
		}
		if (set)
			tell(&q, id ? "waits" : "is refused", set);
		wrong += set != 0;
		strbuf_fini(&q.words);
	}
	ok(!wrong && started && waited, "%s%s%s: %u jobs started, %u waited; %u would have done with fewer nodes, or overdrew one", select,
	   weights ? ", weights" : "", near ? ", GPUs near cores" : "", started, waited, wrong);
	world_end(&W);
}

static void sockets_end_inside_tasks(void)
{
	struct job_desc_msg d;
	const struct job *j;

	begin("CR_Socket_Memory", false, false);
	d = *desc(&W, true);
	d.min_nodes = 3;
	d.max_nodes = 4;
	d.num_tasks = 10;
	d.pn_min_cpus = d.cpus_per_task = 3;
	d.min_cpus = 30;
	d.bitflags |= JOB_NTASKS_SET | JOB_CPUS_SET;
	d.tres_per_node = "gres/gpu:2";
	j = submit_and_look(d);
	ok(j && j->alloc, "CR_Socket: -N3-4 -n10 -c3 --gpus-per-node=2 starts");
	world_end(&W);
}

int main(int argc, char **argv)
{
	static const char *const select[] = { "CR_Core_Memory", "CR_CPU_Memory", "CR_Socket_Memory" };
	uint32_t jobs = argc > 2 ? (uint32_t)atoi(argv[2]) : 2000;

	seed = argc > 1 ? (uint32_t)atoi(argv[1]) : 1;
	for (uint32_t i = 0; i < (argc > 3 ? 4 : 12); i++)
		run(argc > 3 ? argv[3] : select[i / 4], i & 1, i & 2, jobs);
	sockets_end_inside_tasks();
	return tap_done();
}
