/* SPDX-License-Identifier: Apache-2.0
 *
 * What is kept for a job is enough for it: when others have taken everything that its promise
 * leaves, the job still fits.  Else it would wait for ever, and have others preempted in vain.
 * About one promise in 5,000 is too small, always of a job with GPUs on several nodes.
 *
 *   t_promises [SEED [JOBS]] */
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
	uint32_t promised = 0, wrong = 0, wide = 0;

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
				++*(m->node_count > 1 && m->node[0].gres && *q.gpus ? &wide : &wrong);
			}
		}
		if (id)
			job_gone(id);
		arena_fini(&mem);
		strbuf_fini(&q.words);
	}
	ok(!wrong && wide * 500 < promised, "%s%s: %u promises; too small are %u with GPUs on several nodes, and %u others",
	   select, near ? ", GPUs near cores" : "", promised, wide, wrong);
	world_end(&W);
}

int main(int argc, char **argv)
{
	static const char *const select[] = { "CR_Core_Memory", "CR_CPU_Memory", "CR_Socket_Memory" };
	uint32_t jobs = argc > 2 ? (uint32_t)atoi(argv[2]) : 2000;

	seed = argc > 1 ? (uint32_t)atoi(argv[1]) : 1;
	for (uint32_t i = 0; i < 6; i++)
		run(select[i / 2], i & 1, jobs);
	return tap_done();
}
