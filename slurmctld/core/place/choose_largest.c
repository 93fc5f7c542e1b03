/* SPDX-License-Identifier: Apache-2.0
 *
 * The last resort of the choice of nodes: those with the most CPUs, or gres, whatever their weight and order.  A job
 * that may not have more nodes can start on these when leaving out the smaller ones did not help; stock makes it wait.
 * Changes nothing but scratch space. */
#include <stdlib.h>

#include "slurmctld/core/place/choose_i.h"

static int falling_cmp(const void *x, const void *y)
{
	const uint64_t *a = x, *b = y;

	return (*a < *b) - (*a > *b);
}

/* Do the max_nodes largest amounts in v add up to `want`?  v has an amount for each node, and is reordered. */
static bool largest_have(const struct attempt *a, uint64_t *v, uint64_t want)
{
	uint32_t n = 0;

	for (uint32_t i = 0; i < a->c->node_count; i++)
		if (v[i])
			v[n++] = v[i];
	if (a->r->max_nodes < n)
		qsort(v, n, sizeof(*v), falling_cmp);
	for (uint32_t i = 0; i < n && i < a->r->max_nodes; i++)
		want -= v[i] < want ? v[i] : want;
	return !want;
}

bool largest_enough(const struct attempt *a, const uint32_t *cpus)
{
	uint64_t *v = arena_alloc(&a->c->placer->mem, (a->c->node_count + 1) * sizeof(*v));

	for (uint32_t k = 0; a->of && k < a->of->count; k++) {
		if (!a->of->need[k].job)
			continue;
		for (uint32_t i = 0; i < a->c->node_count; i++)
			v[i] = cpus[i] ? a->of->node[i]->gres[k].units : 0;
		if (!largest_have(a, v, a->of->need[k].job))
			return false;
	}
	for (uint32_t i = 0; i < a->c->node_count; i++)
		v[i] = cpus[i];
	return a->r->overcommit || largest_have(a, v, a->r->min_cpus);
}

/* Would any choice among the nodes of this switch or block satisfy the network? */
static bool holds_job(const struct requirements *r, uint32_t unit, bool one_leaf)
{
	const struct topo *t = r->topo;
	const struct topo_unit *u = &t->unit[unit];

	if (r->must && !bitset_subset(r->must, u->nodes))
		return false;
	if (t->kind == CONF_TOPO_TREE)
		return one_leaf ? !u->level : u->parent == TOPO_NONE;
	return t->kind == CONF_TOPO_BLOCK && unit < t->base_count && !r->segment && !r->must_tasks;
}

static uint64_t amount_of(const struct attempt *a, uint32_t i, enum largest by)
{
	return by == MOST_GPUS ? a->of->node[i]->gpus : by == MOST_FED ? a->of->node[i]->fed : 0;
}

/* The nodes of `from` (NULL: all) that are still to be had, largest first.  Returns their number. */
static uint32_t by_size(const struct attempt *a, const struct bitset *from, const uint32_t *cpus, enum largest by, struct weighed *v)
{
	uint32_t n = 0;

	bitset_foreach(i, from ? from : a->c->placer->looked)
		if (cpus[i] && !bitset_test(a->taken, i))
			v[n++] = (struct weighed){ ~(amount_of(a, i, by) << 32 | cpus[i]), i };
	qsort(v, n, sizeof(*v), weighed_cmp);
	return n;
}

/* Fill v, as by_size() does, from the first switch or block whose largest nodes are enough together.
 * Returns the number of nodes, or UINT32_MAX when no switch or block has enough. */
static uint32_t in_network(const struct attempt *a, const uint32_t *cpus, enum largest by, struct weighed *v)
{
	const struct topo *t = a->r->topo;

	for (uint32_t unit = 0; unit < t->unit_count; unit++) {
		struct tally sum = { 0 };
		uint32_t n;

		if (!holds_job(a->r, unit, a->r->max_switches && a->view != FIT_EMPTY))
			continue;
		n = by_size(a, t->unit[unit].nodes, cpus, by, v);
		for (uint32_t k = 0; k < n && (int64_t)sum.nodes < a->nodes_left; k++)
			tally_add(a, &sum, v[k].node);
		if (tally_enough(a, &sum))
			return n;
	}
	return UINT32_MAX;
}

bool largest_begin(struct attempt *a, const uint32_t *cpus)
{
	for (uint32_t i = 0; i < a->c->node_count; i++)
		a->cand[i].cpus = cpus[i];
	if (a->of)
		bitset_clear_all(a->gone);
	a->largest_first = true;
	return attempt_begin(a);
}

bool choose_largest(struct attempt *a, const uint32_t *cpus, enum largest by)
{
	struct weighed *v;
	uint32_t n;

	if (!largest_begin(a, cpus) || (a->r->topo && a->r->feat_count))
		return false;
	v = arena_alloc(&a->c->placer->mem, (a->c->node_count + 1) * sizeof(*v));
	n = a->r->topo ? in_network(a, cpus, by, v) : by_size(a, NULL, cpus, by, v);
	if (n == UINT32_MAX)
		return false;
	for (uint32_t k = 0; k < n && !attempt_done(a) && a->nodes_left > 0; k++)
		attempt_take(a, v[k].node);
	return attempt_good(a);
}
