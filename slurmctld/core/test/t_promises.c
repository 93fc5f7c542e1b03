/* SPDX-License-Identifier: Apache-2.0
 *
 * What is kept for a job is enough for it: when others have taken everything that its promise
 * leaves, the job still fits.  Else it would wait for ever, and have others preempted in vain.
 * Other seeds show about one late start in 4,000.
 *
 *   t_promises [SEED [JOBS [SITE]]]      SITE: SelectTypeParameters, and more lines of slurm.conf */
#include "slurmctld/core/place/node_view.h"
#include "slurmctld/core/sched/profile.h"
#include "slurmctld/core/sched/sched_i.h"
#include "slurmctld/core/test/requests.h"

static bool fits(const struct job *j, struct load *load, struct arena *mem, struct placement *pl)
{
	struct core *c = W.c;
	struct requirements r;
	bool yes;

	placer_reset(c);
	if (request_build(c, j, j->part, &r, NULL) || !window_set(c, &r, c->now))
		return false;
	c->placer->load = load;
	c->placer->coming = c->placer->usable;
	yes = fit_request(c, &r, FIT_LOAD, mem, pl) == E_OK;
	c->placer->load = NULL;
	return yes;
}

/* Some nodes are empty, the others are in use to a random part. */
static void load_draw(struct load *load, struct arena *mem)
{
	for (uint32_t i = 0; i < NODES; i++) {
		const struct node *n = W.c->node[i];
		bool used = chance(60);

		load[i] = (struct load){ .jobs = used, .gres = arena_zalloc(mem, (W.c->gres_type_count + 1) * sizeof(uint64_t)) };
		if (!used)
			continue;
		load[i].cpus = (1 + rnd(n->cores)) * node_tpc(n);
		load[i].mem = rnd((uint32_t)node_memory(n));
		for (uint32_t t = 0; t < W.c->gres_type_count; t++)
			load[i].gres[t] = rnd((uint32_t)n->gres[t].total + 1);
	}
}

/* Others take all that was not promised.  A job of theirs needs a CPU. */
static void load_around(struct load *load, const struct promise *m)
{
	for (uint32_t i = 0; i < NODES; i++) {
		const struct node *n = W.c->node[i];
		struct promise_node kept = { 0 };

		for (uint32_t k = 0; k < m->node_count; k++)
			if (m->node[k].node == i)
				kept = m->node[k];
		if (kept.cpus >= n->cpus)
			continue;
		load[i].jobs = 1;
		load[i].cpus = n->cpus - kept.cpus;
		load[i].mem = node_memory(n) - kept.mem;
		for (uint32_t t = 0; t < W.c->gres_type_count; t++)
			load[i].gres[t] = n->gres[t].total - (kept.gres ? kept.gres[t] : 0);
	}
}

static void tell(const struct request *q, const struct promise *m)
{
	printf("# %s: does not fit into", q->words.s);
	for (const struct promise_node *n = m->node; n < m->node + m->node_count; n++) {
		printf(" n%u:%u/%lluM", n->node + 1, n->cpus, (unsigned long long)n->mem);
		for (uint32_t t = 0; n->gres && t < W.c->gres_type_count; t++)
			printf("%c%llu", t ? '+' : '/', (unsigned long long)n->gres[t]);
	}
	printf("\n");
}

static void run(const char *select, bool near, uint32_t jobs)
{
	uint32_t promised = 0, wrong = 0;

	begin(select, false, near);
	sched(&W);
	for (uint32_t i = 0; i < jobs; i++) {
		struct arena mem = { 0 };
		struct load load[NODES];
		struct placement pl;
		struct request q;
		uint32_t id;

		draw(&q);
		id = submit(&W, &q.d);
		load_draw(load, &mem);
		if (id && fits(job_find(W.c, id), load, &mem, &pl)) {
			const struct job *j = job_find(W.c, id);
			struct sched_key key = sched_job_key(W.c, j);
			const struct promise *m = promise_new(W.c, &mem, j, &key, &pl, W.c->now, W.c->now + 60);

			promised++;
			load_around(load, m);
			if (!fits(j, load, &mem, &pl)) {
				tell(&q, m);
				wrong++;
			}
		}
		if (id)
			job_gone(id);
		arena_fini(&mem);
		strbuf_fini(&q.words);
	}
	ok(!wrong && promised, "%s%s: %u promises, %u of them too small", select, near ? ", GPUs near cores" : "",
	   promised, wrong);
	world_end(&W);
}

/* ---- in a stream of jobs ----------------------------------------------- */

#define WAITING_MOST 16
#define LATE_SEC 150            /* starts are planned in whole minutes */

/* Jobs use all of their time. */
static void jobs_end(void)
{
	for (const struct job *j = W.c->job_first; j; j = j->next)
		if (job_is_running(j) && j->start_time + 60 * (int64_t)j->time_limit_min <= W.now) {
			batch_complete(&W, j->id, 0);
			clean(&W, j->id);
		}
}

/* The first waiting job, and how many wait. */
static struct job *first_waiting(uint32_t *count)
{
	struct job *first = NULL;

	*count = 0;
	for (struct job *j = W.c->job_first; j; j = j->next)
		if (job_is_pending(j) && !(*count)++)
			first = j;
	return first;
}

/* A request whose options are the job's comment. */
static void submit_drawn(void)
{
	struct request q;

	draw(&q);
	q.d.time_limit = 1 + rnd(20);
	q.d.comment = q.words.s;
	submit(&W, &q.d);
	strbuf_fini(&q.words);
}

/* A job has no firm start when it wants more nodes than there are, or its GPUs are tied to sockets: a plan does not
 * know which sockets will be free. */
static bool has_no_time(const struct job *j)
{
	return (j->reason != WAIT_RESOURCES && j->reason != WAIT_PRIORITY) || job_str(j, JS_TRES_PER_SOCKET) ||
		j->bitflags & GRES_ENFORCE_BIND;
}

/* The first waiting job starts when it was told that it would, whoever has passed it. */
static void stream(const char *select, bool near, uint32_t minutes)
{
	uint32_t first_id = 0, told = 0, late = 0, late_near = 0, waiting = 0;
	int64_t due = 0;

	begin(select, false, near);
	for (uint32_t i = 0; i < minutes; i++, W.now += 60) {
		struct job *first;

		jobs_end();
		for (uint32_t k = 0; k < 3 && waiting + k < WAITING_MOST; k++)
			submit_drawn();
		sched(&W);
		first = first_waiting(&waiting);
		if (first && has_no_time(first)) {
			job_gone(first->id);
		} else if (first && first->id != first_id) {
			first_id = first->id;
			due = first->start_time > W.now ? first->start_time : W.now;
			told++;
		} else if (first && W.now > due + LATE_SEC) {
			printf("# %s: is late\n", job_str(first, JS_COMMENT));
			late_near += near && strstr(job_str(first, JS_COMMENT), "--gpus");
			late++;
			job_gone(first_id);
		}
	}
	/* docs/limits.md: a plan does not know whether the GPUs that will be free are near the cores that will */
	ok(told && late == late_near && late_near <= 1, "%s%s: %u jobs came first in a stream, %u of them started late", select,
	   near ? ", GPUs near cores" : "", told, late);
	world_end(&W);
}

int main(int argc, char **argv)
{
	static const char *const select[] = { "CR_Core_Memory", "CR_CPU_Memory", "CR_Socket_Memory" };
	uint32_t jobs = argc > 2 ? (uint32_t)atoi(argv[2]) : 2000;

	seed = argc > 1 ? (uint32_t)atoi(argv[1]) : 1;
	if (argc > 3) {
		stream(argv[3], false, jobs);
		return tap_done();
	}
	for (uint32_t i = 0; i < 6; i++)
		run(select[i / 2], i & 1, jobs);
	for (uint32_t i = 0; i < 6; i++)
		stream(select[i / 2], i & 1, jobs);
	return tap_done();
}
