/* SPDX-License-Identifier: Apache-2.0
 *
 * The order of a job's nodes in the network, which its steps and their tasks follow: neighbouring tasks then share a
 * switch, block or ring.  Ranks are numbers as a controller tells them to a step manager. */
#include <stdlib.h>

#include "conf/names.h"
#include "conf/topo.h"
#include "slurmctld/core/place/step_i.h"
#include "slurmctld/core/place/steps.h"
#include "wire/base/hostlist.h"

#define UNIT_SHIFT 16           /* of a rank: above the unit, below the place in it */

/* The leaf switch, block, ring or torus of a node, or TOPO_NONE.  The search begins at `likely`. */
static uint32_t unit_of(const struct topo *t, uint32_t node, uint32_t likely)
{
	for (uint32_t k = 0; k < t->base_count; k++) {
		uint32_t u = (likely + k) % t->base_count;

		if (!t->unit[u].level && bitset_test(t->unit[u].nodes, node))
			return u;
	}
	return TOPO_NONE;
}

/* The place of a node in its ring.  A job that lies across the ring's end begins behind its first gap. */
static uint32_t ring_place(const struct topo_unit *u, const struct bitset *own, uint32_t node)
{
	bool across = bitset_test(own, u->cell[0]) && bitset_test(own, u->cell[u->cells - 1]);
	uint32_t gap = 0, at = 0;

	while (across && gap < u->cells && bitset_test(own, u->cell[gap]))
		gap++;
	while (at < u->cells && u->cell[at] != node)
		at++;
	return (at + u->cells - gap) % u->cells;
}

struct named_share {
	const char *name;
	uint32_t share;
};

static int named_share_cmp(const void *a, const void *b)
{
	return hostlist_name_cmp(((const struct named_share *)a)->name, ((const struct named_share *)b)->name);
}

static uint32_t *ranks_by_name(const struct core *c, const struct job_alloc *a, struct arena *mem)
{
	struct named_share *v = arena_alloc(mem, a->node_count * sizeof(*v));
	uint32_t *rank = arena_alloc(mem, a->node_count * sizeof(*rank));

	for (uint32_t k = 0; k < a->node_count; k++)
		v[k] = (struct named_share){ c->node[a->share[k].node]->conf->name, k };
	qsort(v, a->node_count, sizeof(*v), named_share_cmp);
	for (uint32_t k = 0; k < a->node_count; k++)
		rank[v[k].share] = k;
	return rank;
}

uint32_t *job_node_ranks(const struct core *c, const struct job *j, struct arena *mem)
{
	const struct job_alloc *a = j->alloc;
	const struct topo *t = c->stepmgr ? NULL : part_topo(c, j->part);
	uint32_t *rank, last = 0;

	if (a->node_count < 2 || c->conf->selecttypeparameters & CONF_SELECT_NO_DIST_TOPO ||
	    (t ? t->kind == CONF_TOPO_FLAT && !t->by_name : !c->node_ranks))
		return NULL;
	if (t && t->by_name)
		return ranks_by_name(c, a, mem);
	rank = arena_zalloc(mem, a->node_count * sizeof(*rank));
	for (uint32_t k = 0; k < a->node_count; k++) {
		uint32_t node = a->share[k].node, u = t ? unit_of(t, node, last) : TOPO_NONE;

		if (!t)
			rank[k] = c->node_ranks[node];
		if (u == TOPO_NONE)
			continue;
		rank[k] = (u + 1) << UNIT_SHIFT | (t->kind == CONF_TOPO_RING ? ring_place(&t->unit[u], a->nodes, node) : 0);
		last = u;
	}
	return rank;
}

uint32_t *step_node_order(const struct step_req *q, const uint32_t *share, uint32_t count, bool ranked)
{
	struct weighed *v = arena_alloc(q->mem, (count + 1) * sizeof(*v));
	uint32_t *order = arena_alloc(q->mem, (count + 1) * sizeof(*order));

	ranked &= q->rank != NULL;
	for (uint32_t i = 0; ranked && i < count; i++)
		v[i] = (struct weighed){ q->rank[share ? share[i] : i], i };
	if (ranked)
		qsort(v, count, sizeof(*v), weighed_cmp);
	for (uint32_t i = 0; i < count; i++)
		order[i] = ranked ? v[i].node : i;
	return order;
}

uint32_t step_place_after(const struct step_req *q, uint32_t place)
{
	for (uint32_t i = 1; q->rank && i < q->n; i++)
		if ((q->rank[q->order[(place + i) % q->n]] ^ q->rank[q->order[place % q->n]]) >> UNIT_SHIFT)
			return (place + i) % q->n;
	return (place + 1) % q->n;
}
