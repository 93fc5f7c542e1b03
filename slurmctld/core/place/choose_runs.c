/* SPDX-License-Identifier: Apache-2.0
 *
 * The usual choice of nodes: runs of neighbours, the smallest that is enough; inside a run the one node that fits
 * tightest when one can do, else from the lowest index on.  Changes nothing but scratch space. */
#include <stdlib.h>

#include "slurmctld/core/place/choose_i.h"

/* Runs of neighbours.  A required node is in its run but counts as taken. */
static uint32_t runs_build(struct attempt *a, struct run *run)
{
	const struct bitset *looked = a->c->placer->looked;
	uint32_t n = 0, after = UINT32_MAX;     /* the node that would follow in the last run */

	for (uint32_t i = bitset_next(looked, 0), last; i != UINT32_MAX;
	     i = bitset_next(looked, last + 1)) {
		uint64_t weight;

		last = stretch_last(a, i);
		if (!a->cand[i].cpus)
			continue;
		/* with --contiguous a run goes over all weights, and has that of its last node */
		weight = a->r->contiguous ? a->c->node[last]->weight : attempt_weight(a, i);
		if (i != after || (run[n - 1].weight != weight && !a->r->contiguous))
			run[n++] = (struct run){.first = i, .must = UINT32_MAX};
		run[n - 1].weight = weight;
		run[n - 1].last = last;
		after = last + 1;
		if (bitset_test(a->taken, i)) {
			if (run[n - 1].must == UINT32_MAX)
				run[n - 1].must = i;
			continue;
		}
		run[n - 1].nodes += last - i + 1;
		run[n - 1].cpus += (uint64_t)a->cand[i].cpus * (last - i + 1);
	}
	return n;
}

/* What the run has of each kind of gres; NULL: the job wants none. */
static uint64_t *run_units(const struct attempt *a, struct run *run)
{
	if (!a->of || run->units)
		return run->units;
	run->units = arena_zalloc(&a->c->placer->mem, (a->of->count + 1) * sizeof(*run->units));
	for (uint32_t i = run->first; i <= run->last; i = stretch_last(a, i) + 1)
		for (uint32_t k = 0; k < a->of->count && a->cand[i].cpus && !bitset_test(a->taken, i); k++)
			run->units[k] += a->of->now[i]->gres[k].units * (stretch_last(a, i) - i + 1);
	return run->units;
}

static bool run_enough(const struct attempt *a, struct run *run)
{
	return attempt_enough(a, run->nodes, run->cpus) &&
		(!a->of || tally_enough(a, &(struct tally){ run->nodes, run->cpus, run_units(a, run) }));
}

/* Which of two runs to take first:
 *  1. the one with required nodes
 *  2. lower weight
 *  3. enough rather than not
 *  4. of two that are enough the smaller, of two that are not the larger
 *  5. the lower index */
static bool run_better(const struct attempt *a, struct run *x, struct run *best)
{
	bool ex, eb;

	if ((x->must != UINT32_MAX) != (best->must != UINT32_MAX))
		return x->must != UINT32_MAX;
	if (x->weight != best->weight)
		return x->weight < best->weight;
	ex = run_enough(a, x);
	eb = run_enough(a, best);
	if (ex != eb)
		return ex;
	if (x->cpus != best->cpus)
		return ex ? x->cpus < best->cpus : x->cpus > best->cpus;
	return false;
}

static void take_range(struct attempt *a, uint32_t first, uint32_t last)
{
	for (uint32_t i = first; i <= last && attempt_wants_more(a); i++) {
		if (bitset_test(a->taken, i) || !a->cand[i].cpus)
			continue;
		/* the last node that may come has to be enough */
		if ((a->nodes_left != 1 || (int64_t)a->cand[i].cpus >= a->rem_cpus) && attempt_take(a, i))
			continue;
		if (a->r->contiguous && a->taken_count)
			return;
	}
}

/* The one node that does, with the fewest CPUs. */
static uint32_t choose_tightest(const struct attempt *a, const struct run *run)
{
	uint32_t best = UINT32_MAX;

	for (uint32_t i = run->first; i <= run->last; i = stretch_last(a, i) + 1) {
		if (bitset_test(a->taken, i) || !a->cand[i].cpus ||
		    (int64_t)a->cand[i].cpus < a->rem_cpus || !job_gres_on(a, i))
			continue;
		if (best == UINT32_MAX || a->cand[i].cpus < a->cand[best].cpus)
			best = i;
	}
	return best;
}

/* --contiguous: the first node of the run from which on as many as the job may still have hold its CPUs. */
static uint32_t row_first(const struct attempt *a, const struct run *run)
{
	uint32_t first = run->first;
	int64_t cpus = 0;

	for (uint32_t i = first; i <= run->last && cpus < a->rem_cpus; i++) {
		cpus += a->cand[i].cpus;
		if ((int64_t)(i - first) >= a->nodes_left)
			cpus -= a->cand[first++].cpus;
	}
	return first;
}

static void take_run(struct attempt *a, struct run *run)
{
	uint32_t one;

	run->nodes = 0;
	if (run->must != UINT32_MAX) {  /* upwards from the required node, then down */
		take_range(a, run->must, run->last);
		for (uint32_t i = run->must; i-- > run->first && attempt_wants_more(a); )
			if (!bitset_test(a->taken, i) && a->cand[i].cpus)
				attempt_take(a, i);
		return;
	}
	one = a->rem_nodes <= 1 ? choose_tightest(a, run) : UINT32_MAX;
	if (one != UINT32_MAX)
		attempt_take(a, one);
	else
		take_range(a, a->r->contiguous ? row_first(a, run) : run->first, run->last);
}

/* Take the best of these runs.  False: none is left. */
static bool take_best(struct attempt *a, struct run *run, const struct run *end)
{
	struct run *best = NULL;

	for (; run < end; run++) {
		if (!run->nodes || (a->r->contiguous && (!run_enough(a, run) || (a->r->must && run->must == UINT32_MAX))))
			continue;
		if (!best || run_better(a, run, best))
			best = run;
	}
	if (best)
		take_run(a, best);
	return best != NULL;
}

/* Rules 1 and 2 of run_better(). */
static int class_cmp(const struct run *x, const struct run *y)
{
	if ((x->must != UINT32_MAX) != (y->must != UINT32_MAX))
		return x->must != UINT32_MAX ? -1 : 1;
	return (x->weight > y->weight) - (x->weight < y->weight);
}

/* The order of run_better() while no run is enough. */
static int run_cmp(const void *one, const void *other)
{
	const struct run *x = one, *y = other;

	if (class_cmp(x, y))
		return class_cmp(x, y);
	if (x->cpus != y->cpus)
		return x->cpus > y->cpus ? -1 : 1;
	return (x->first > y->first) - (x->first < y->first);
}

/* The most that any of these runs has, of each thing. */
static struct tally runs_most(const struct attempt *a, struct run *run, const struct run *end)
{
	uint32_t kinds = a->of ? a->of->count : 0;
	struct tally most = { .units = arena_zalloc(&a->c->placer->mem, (kinds + 1) * sizeof(*most.units)) };

	for (; run < end; run++) {
		if (!run->nodes)
			continue;
		most.nodes = run->nodes > most.nodes ? run->nodes : most.nodes;
		most.cpus = run->cpus > most.cpus ? run->cpus : most.cpus;
		for (uint32_t k = 0; k < kinds; k++)
			if (run_units(a, run)[k] > most.units[k])
				most.units[k] = run->units[k];
	}
	return most;
}

/* Sorted runs of one class: nothing has to be searched until one of them may be enough. */
static void take_class(struct attempt *a, struct run *run, const struct run *end)
{
	do {
		struct tally most = runs_most(a, run, end);

		for (; run < end && attempt_wants_more(a) && !tally_enough(a, &most); run++)
			if (run->nodes)
				take_run(a, run);
	} while (attempt_wants_more(a) && take_best(a, run, end));
}

void choose_runs(struct attempt *a)
{
	struct run *run = a->c->placer->runs, *end = run + runs_build(a, run);

	for (uint32_t k = 0; k < SEARCHES_MOST; k++)
		if (!attempt_wants_more(a) || !take_best(a, run, end) || a->r->contiguous)
			return;
	qsort(run, (size_t)(end - run), sizeof(*run), run_cmp);
	for (struct run *next = run; run < end && attempt_wants_more(a); run = next) {
		while (next < end && !class_cmp(run, next))
			next++;
		take_class(a, run, next);
	}
}
