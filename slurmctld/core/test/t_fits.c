/* SPDX-License-Identifier: Apache-2.0
 *
 * No job waits beside room that is known to do for it.  Requests and loads are drawn at random.
 *
 *   far      it would start if gres.conf named no cores, and it has not asked for GPUs near its cores
 *   again    it would have started before another job ended
 *
 * A job whose -n is below its --ntasks-per-node or -socket is left out: docs/limits.md has it.
 *
 *   t_fits [SEED [JOBS]] */
#include "slurmctld/core/test/requests.h"

#define RUNNING_MOST 8
#define PLACES_MOST 2           /* lines of gres.conf for a node */

static uint32_t wrong;

static void breach(const struct request *q, const char *law, uint32_t nodes)
{
	printf("# %s: %s: waits, and fits on %s", law, q->words.s, nodes_of(nodes));
	tell_load();
	wrong++;
}

/* Exchanges the cores of all GPUs with those in `other`. */
static void cores_exchange(struct bitset *other[NODES][PLACES_MOST])
{
	for (uint32_t i = 0; i < NODES; i++) {
		const struct node_devices *all = W.c->node[i]->devices;

		for (uint32_t k = 0; all && k < all->place_count; k++) {
			struct bitset *own = all->place[k].cores;

			all->place[k].cores = other[i][k];
			other[i][k] = own;
		}
	}
}

static void law_far(const struct request *q, const struct job *j)
{
	struct bitset *none[NODES][PLACES_MOST] = { { NULL } };
	uint32_t nodes;

	if (q->d.tres_per_socket || q->d.bitflags & GRES_ENFORCE_BIND ||
	    q->d.num_tasks < value_or16(q->d.ntasks_per_node, value_or16(q->d.ntasks_per_socket, 0)))
		return;
	cores_exchange(none);
	nodes = would_get(j);
	cores_exchange(none);
	if (nodes)
		breach(q, "far", nodes);
}

static void run(const char *select, bool weights, bool near, uint32_t jobs)
{
	uint32_t running[RUNNING_MOST] = { 0 }, started = 0, waited = 0;

	wrong = 0;
	begin(select, weights, near);
	sched(&W);
	for (uint32_t i = 0; i < jobs; i++) {
		uint32_t *slot = &running[rnd(RUNNING_MOST)], before;
		const struct job *j;
		struct request q;
		struct job_desc_msg d;

		draw(&q);
		d = q.d;
		j = job_find(W.c, submit(&W, &d));
		before = j ? would_get(j) : 0;
		if (*slot)
			job_gone(*slot);
		sched(&W);
		*slot = j && j->alloc ? j->id : 0;
		started += *slot != 0;
		if (j && !j->alloc) {
			if (before && !is_exempt(&q.d))
				breach(&q, "again", before);
			law_far(&q, j);
			job_gone(j->id);
			waited++;
		}
		strbuf_fini(&q.words);
		if (i % 100 == 0)
			tick(&W, 3);    /* ended jobs are forgotten */
	}
	ok(!wrong && started && waited, "%s%s%s: %u jobs started, %u waited, %u of them beside room", select,
	   weights ? ", weights" : "", near ? ", GPUs near cores" : "", started, waited, wrong);
	world_end(&W);
}

int main(int argc, char **argv)
{
	static const char *const select[] = { "CR_Core_Memory", "CR_CPU_Memory", "CR_Socket_Memory", "CR_Core_Memory,CR_ONE_TASK_PER_CORE" };
	uint32_t jobs = argc > 2 ? (uint32_t)strtoul(argv[2], NULL, 10) : 5000;

	seed = argc > 1 ? (uint32_t)strtoul(argv[1], NULL, 10) : 1;
	for (uint32_t i = 0; i < 16; i++)
		run(select[i / 4], i & 1, i & 2, jobs);
	return tap_done();
}
