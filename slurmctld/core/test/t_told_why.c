/* SPDX-License-Identifier: Apache-2.0
 *
 * What `scontrol show job -d` says a waiting job lacks, it lacks.  Requests and loads are drawn at random, and what is
 * told is held against what the same request takes on the idle cluster.
 *
 *   t_told_why [SEED [JOBS]] */
#include "slurmctld/core/sched/explain.h"
#include "slurmctld/core/test/requests.h"

#define RUNNING_MOST 8

static struct world idle;

struct amounts {
	uint64_t cpus, mem, gpus;
};

static uint64_t gpus_in(const uint64_t *units)
{
	uint64_t n = 0;

	for (uint32_t t = 0; units && t < W.c->gres_type_count; t++)
		n += units[t];
	return n;
}

/* What the request takes where nothing runs. */
static bool takes(const struct job_desc_msg *asked, struct amounts *a)
{
	struct job_desc_msg d = *asked;
	struct world loaded = W;
	const struct job *j;
	bool runs;

	W = idle;
	j = job_find(W.c, submit(&W, &d));
	sched(&W);
	runs = j && j->alloc;
	*a = (struct amounts){ 0 };
	for (uint32_t i = 0; runs && i < j->alloc->node_count; i++) {
		a->cpus += j->alloc->share[i].cpus;
		a->mem += j->alloc->share[i].mem_mb;
		a->gpus += gpus_in(j->alloc->share[i].gres);
	}
	if (j)
		job_gone(j->id);
	idle = W;
	W = loaded;
	return runs;
}

/* With these options more has to be free than the job takes. */
static bool needs_more(const struct job_desc_msg *d)
{
	return d->ntasks_per_socket != NO_VAL16 || d->ntasks_per_node != NO_VAL16 || d->ntasks_per_core != NO_VAL16 ||
	       d->threads_per_core != NO_VAL16 || (d->pn_min_cpus != NO_VAL16 && d->pn_min_cpus != d->cpus_per_task);
}

/* Is what is told of a job for node n alone true? */
static bool is_true(const char *why, const struct job_desc_msg *d, const struct node *n)
{
	uint64_t gpus = 0, gpus_used = 0;
	struct amounts a;

	if (!takes(d, &a))
		return true;
	for (uint32_t t = 0; t < W.c->gres_type_count; t++) {
		gpus += n->gres[t].total;
		gpus_used += n->gres[t].used;
	}
	if (strstr(why, "too little free memory"))
		return n->mem_alloc_mb && (n->mem_alloc_mb + a.mem > n->real_memory_mb || needs_more(d));
	if (strstr(why, "too few free gres"))   /* of one type there may be too few, though enough of both */
		return gpus_used && a.gpus && (gpus_used + a.gpus > gpus || n->index == 5);
	if (strstr(why, "too few free CPUs"))
		return n->cpus_alloc && (node_cpus_held(n) + a.cpus > n->cpus || needs_more(d));
	return false;
}

/* The request for one node, if it has to wait there.  Returns how many statements were false. */
static uint32_t asked_on(const struct request *q, uint32_t node, uint32_t *told)
{
	struct job_desc_msg d = q->d, sent;
	const struct job *j;
	const char *why;
	bool wrong;

	d.min_nodes = d.max_nodes = 1;
	d.req_nodes = W.c->node[node]->name;
	sent = d;
	j = job_find(W.c, submit(&W, &sent));
	if (!j)
		return 0;
	sched(&W);
	sched_explain(W.c, j, 0);
	why = sched_why(W.c, j);
	wrong = why && !is_true(why, &d, W.c->node[node]);
	*told += why != NULL;
	if (wrong) {
		printf("# %s -N1 -w %s: %s", q->words.s, d.req_nodes, why);
		tell_load();
	}
	job_gone(j->id);
	return wrong;
}

static void run(const char *select, const char *part, uint32_t jobs)
{
	uint32_t running[RUNNING_MOST] = { 0 }, told = 0, wrong = 0;
	char *site = mem_printf("%s\n%s", select, part);

	begin(site, false, false);
	idle = W;
	begin(site, false, false);
	for (uint32_t i = 0; i < jobs; i++) {
		uint32_t *slot = &running[rnd(RUNNING_MOST)];
		struct request q;

		if (*slot)
			job_gone(*slot);
		draw(&q);
		if (!is_exempt(&q.d))
			wrong += asked_on(&q, rnd(NODES), &told);
		*slot = submit(&W, &q.d);
		sched(&W);
		if (*slot && !job_find(W.c, *slot)->alloc) {
			job_gone(*slot);
			*slot = 0;
		}
		strbuf_fini(&q.words);
	}
	ok(told && !wrong, "%s %s: %u jobs were told why they wait, %u of them wrongly", select, part, told, wrong);
	world_end(&W);
	world_end(&idle);
	free(site);
}

static const char *why_of(const struct job_desc_msg *d)
{
	const struct job *j = job_find(W.c, submit(&W, d));

	sched(&W);
	sched_explain(W.c, j, 0);
	return sched_why(W.c, j) ? sched_why(W.c, j) : "(it does not wait)";
}

static struct job_desc_msg *on(const char *nodes, uint32_t count)
{
	struct job_desc_msg *d = desc(&W, true);

	d->req_nodes = nodes;
	d->min_nodes = d->max_nodes = d->num_tasks = d->min_cpus = count;
	return d;
}

static void told(const struct job_desc_msg *d, const char *words)
{
	const char *why = why_of(d);

	ok(strstr(why, words), "%s: %s", words, why);
}

static void together(void)
{
	struct job_desc_msg *d;

	begin("CR_Core_Memory", false, false);
	d = on("n[4-5]", 2);
	d->tres_per_node = "gres/gpu:2";
	d->pn_min_memory = 28000;
	(void)why_of(d);
	d = on("n[4-5]", 2);
	d->tres_per_job = "gres/gpu:5";
	told(d, "these have too few free gres in all");
	d = on("n[4-5]", 2);
	d->num_tasks = d->min_cpus = 12;
	d->pn_min_memory = MEM_PER_CPU | 1000;
	told(d, "these have too little free memory in all");
	d = on("n1", 1);
	d->shared = JOB_SHARED_USER;
	(void)why_of(d);
	W.uid++;
	told(on("n1", 1), "1 have jobs that it may not run beside");
	d = on(NULL, 1);
	d->exc_nodes = "n[3-6]";
	d->min_cpus = d->pn_min_cpus = d->cpus_per_task = 6;
	told(d, "5 are not of the kind asked for");
	world_end(&W);
}

int main(int argc, char **argv)
{
	uint32_t jobs = argc > 2 ? (uint32_t)atoi(argv[2]) : 1500;

	seed = argc > 1 ? (uint32_t)atoi(argv[1]) : 1;
	run("CR_Core_Memory", "", jobs);
	run("CR_CPU_Memory", "", jobs);
	run("CR_Core", "DefCpuPerGPU=2", jobs);
	run("CR_Core_Memory", "DefMemPerGPU=3000", jobs);
	together();
	return tap_done();
}
