/* SPDX-License-Identifier: Apache-2.0
 *
 * Whoever is first in line is never held up by those who pass him.  Jobs come and end at
 * random; before and after every pass the first waiting job's start is worked out in the
 * plainest way, by taking running jobs away in the order of their limits until it fits.
 * A pass may only bring it nearer, and when that time comes the job runs.
 *
 *   t_first [SEED [STEPS]] */
#include "slurmctld/core/sched/test/world.h"
#include "wire/base/tap.h"

#define JOBS 80

static const char *const machines[] = {
	"SelectTypeParameters=CR_Core_Memory\n"
	"NodeName=a[1-8] CPUs=4 RealMemory=1000\n",
	"SelectTypeParameters=CR_CPU_Memory\nGresTypes=gpu\n"
	"NodeName=a[1-5] CPUs=4 RealMemory=1000 Gres=gpu:2\n"
	"NodeName=b[1-3] Sockets=2 CoresPerSocket=4 ThreadsPerCore=2 RealMemory=4000 Gres=gpu:4\n",
	"SelectTypeParameters=CR_Core_Memory\nGresTypes=gpu\n"
	"NodeName=a[1-4] CPUs=4 RealMemory=1000 Gres=gpu:2 Weight=5\n"
	"NodeName=b[1-4] Sockets=2 CoresPerSocket=4 RealMemory=4000 Gres=gpu:4\n",
};

static char builtin[] = "sched/builtin", backfill[] = "sched/backfill";
static struct job *live[JOBS];
static uint32_t seed;

static uint32_t rnd(uint32_t n)
{
	seed = seed * 1664525u + 1013904223u;
	return (seed >> 8) % n;
}

static struct job *any_job(bool gres)
{
	char args[200];
	int n = snprintf(args, sizeof(args), "-t %u -N%u", 1 + rnd(200), 1 + rnd(rnd(6) ? 2 : 6));

	if (rnd(3))
		n += snprintf(args + n, sizeof(args) - (size_t)n, " -n%u", 1 + rnd(14));
	if (rnd(5) == 0)
		n += snprintf(args + n, sizeof(args) - (size_t)n, " --exclusive");
	if (rnd(4) == 0)
		n += snprintf(args + n, sizeof(args) - (size_t)n, " --mem=%u", 100 + rnd(900));
	if (rnd(5) == 0)
		n += snprintf(args + n, sizeof(args) - (size_t)n, " --time-min=%u", 1 + rnd(20));
	if (gres && rnd(3) == 0)
		snprintf(args + n, sizeof(args) - (size_t)n, " --gres=gpu:%u", 1 + rnd(2));
	return world_job(args);
}

/* ---- the plainest way -------------------------------------------------- */

static int by_end(const void *a, const void *b)
{
	const struct job *x = *(struct job *const *)a, *y = *(struct job *const *)b;

	return x->run->end_time != y->run->end_time ? (x->run->end_time < y->run->end_time ? -1 : 1) :
		x->id < y->id ? -1 : 1;
}

static bool fits_now(const struct job *j)
{
	struct placement pl;
	struct arena mem = {0};
	struct err_text desc;
	uint32_t reason;
	bool fits = sched_place(W.c, j, &mem, &pl, &reason, &desc) == E_OK;

	arena_fini(&mem);
	return fits;
}

static void put_back(struct job *k)
{
	bitset_free(k->alloc->completing);
	k->alloc->completing = NULL;
	k->state = JOB_RUNNING;
	alloc_charge(W.c, k);
}

static int64_t earliest(const struct job *j)
{
	struct job *run[JOBS];
	uint32_t n = 0, gone = 0;
	int64_t at = W.c->now;

	for (uint32_t i = 0; i < JOBS; i++)
		if (live[i] && live[i]->alloc)
			run[n++] = live[i];
	qsort(run, n, sizeof(*run), by_end);
	while (!fits_now(j) && gone < n) {
		at = run[gone]->run->end_time;
		for (; gone < n && run[gone]->run->end_time == at; gone++) {
			run[gone]->state = JOB_RUNNING | JOB_COMPLETING;
			alloc_release_all(W.c, run[gone]);
		}
	}
	for (uint32_t i = 0; i < gone; i++)
		put_back(run[i]);
	return at;
}

/* ---- what happens ------------------------------------------------------ */

static void job_gone(uint32_t i)
{
	world_end(live[i]);
	for (uint32_t k = 0; k < W.job_count; k++)
		if (W.jobs[k] == live[i])
			W.jobs[k] = W.jobs[--W.job_count];
	job_free(live[i]);
	live[i] = NULL;
}

static void jobs_end(void)
{
	for (uint32_t i = 0; i < JOBS; i++)
		if (live[i] && live[i]->alloc && (live[i]->run->end_time <= W.c->now || !rnd(60)))
			job_gone(i);
}

static void jobs_come(bool gres)
{
	for (uint32_t i = 0; i < JOBS; i++) {
		struct job *j;

		if (live[i] || rnd(12))
			continue;
		j = any_job(gres);
		if (sched_possible(W.c, j, j->part, NULL)) {
			W.job_count--;
			job_free(j);
			continue;
		}
		live[i] = j;
		sched_job_added(W.c, j);
	}
}

static struct job *first_in_line(void)
{
	struct sched_group *g;

	queue_rewind(W.c->sched);
	g = queue_next(W.c, NULL, &(struct sched_key){ 0 });
	return g ? group_head(g)->job : NULL;
}

/* Without backfill, or with it. */
static void pass(char *scheduler)
{
	W.c->conf->schedulertype = scheduler;
	sched_nodes_changed(W.c);
	world_pass();
}

/* False: backfill held up the first one in line. */
static bool one_pass(void)
{
	struct job *first;
	int64_t before, after;

	pass(builtin);
	first = first_in_line();
	if (!first)
		return true;
	before = earliest(first);
	pass(backfill);
	after = earliest(first);
	if (first->alloc || (after <= before && after > W.c->now))
		return true;
	printf("# job %u could start in %lld s, then in %lld s\n", first->id,
	       (long long)(before - W.c->now), (long long)(after - W.c->now));
	return false;
}

static void run(uint32_t machine, uint32_t steps)
{
	char *text = mem_printf(WORLD_HEAD "SchedulerParameters=bf_resolution=1\n%s"
				"PartitionName=p Nodes=ALL Default=YES DefMemPerCPU=100\n",
				machines[machine]);
	uint32_t first = seed, i = 0, started = 0;
	bool good = true;

	world_new(text, NULL);
	for (; i < steps && good; i++) {
		W.c->now += 1 + rnd(900);
		W.c->now_usec = W.c->now * 1000000;
		jobs_end();
		jobs_come(W.c->gres_type_count);
		good = one_pass();
	}
	for (char *p = W.log.s; p && *p; p++)
		started += *p == ' ';
	ok(good, "machine %u, seed %u: %u passes, %u jobs started", machine, first, i, started);
	for (i = 0; i < JOBS; i++)
		if (live[i])
			job_gone(i);
	world_free();
	free(text);
}

int main(int argc, char **argv)
{
	uint32_t steps = argc > 2 ? (uint32_t)atoi(argv[2]) : 1500;

	seed = argc > 1 ? (uint32_t)atoi(argv[1]) : 1;
	for (uint32_t i = 0; i < 3; i++)
		run(i, steps);
	return tap_done();
}
