/* SPDX-License-Identifier: Apache-2.0
 *
 * The last resort of a job whose nodes must be neighbours, by --contiguous or in a ring: the first row of nodes that has
 * its CPUs and its gres together, whatever their weight.  Changes nothing but scratch space. */
#include "slurmctld/core/place/choose_i.h"

/* Nodes that stand one after the other. */
struct line {
	const uint32_t *node;           /* of a ring, whose last node has the first beside it; NULL: all, by their numbers */
	uint32_t count;
	uint32_t most;                  /* nodes of a row */
};

struct search {
	struct attempt *a;
	const uint32_t *cpus;
	uint32_t tries;
};

static uint32_t node_at(const struct line *l, uint32_t at)
{
	return l->node ? l->node[at % l->count] : at;
}

static void tally_drop(const struct attempt *a, struct tally *t, uint32_t node)
{
	t->nodes--;
	t->cpus -= a->cand[node].cpus;
	for (uint32_t k = 0; a->of && k < a->of->count; k++)
		t->units[k] -= a->of->now[node]->gres[k].units;
}

/* Take the nodes at the places from..to.  If the job cannot start on them, they are given back. */
static bool row_take(struct search *s, const struct line *l, uint32_t from, uint32_t to)
{
	uint32_t at = from;

	s->tries++;
	while (at <= to && attempt_wants_more(s->a) && attempt_take(s->a, node_at(l, at)))
		at++;
	if (attempt_good(s->a))
		return true;
	largest_begin(s->a, s->cpus);
	return false;
}

/* Slide a window along the line.  Where its nodes are enough together, cut it to the shortest row that is, and try that.
 * The time is linear in the line, for a node enters and leaves the window once. */
static bool line_search(struct search *s, const struct line *l)
{
	struct attempt *a = s->a;
	struct tally sum = { 0 };
	uint32_t end = l->node ? l->count + l->most - 1 : l->count;

	for (uint32_t from = 0, to = 0; to < end && s->tries < SEARCHES_MOST; to++) {
		if (!a->cand[node_at(l, to)].cpus) {
			while (from < to)
				tally_drop(a, &sum, node_at(l, from++));
			from++;
			continue;
		}
		tally_add(a, &sum, node_at(l, to));
		if (sum.nodes > l->most)
			tally_drop(a, &sum, node_at(l, from++));
		if (!tally_enough(a, &sum))
			continue;
		do
			tally_drop(a, &sum, node_at(l, from++));
		while (sum.nodes && tally_enough(a, &sum));
		if (row_take(s, l, from - 1, to))
			return true;
	}
	return false;
}

bool choose_row(struct attempt *a, const uint32_t *cpus)
{
	const struct requirements *r = a->r;
	struct search s = { a, cpus, 0 };

	if (r->must || r->feat_count || r->segment || !largest_begin(a, cpus))
		return false;
	if (!r->topo || r->topo->kind != CONF_TOPO_RING)
		return line_search(&s, &(struct line){ nullptr, a->c->node_count, (uint32_t)a->nodes_left });
	for (const struct topo_unit *u = r->topo->unit; u < r->topo->unit + r->topo->unit_count; u++)
		if (u->cells >= r->min_nodes && line_search(&s, &(struct line){ u->cell, u->cells, r->min_nodes }))
			return true;
	return false;
}
