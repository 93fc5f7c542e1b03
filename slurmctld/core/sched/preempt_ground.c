/* SPDX-License-Identifier: Apache-2.0
 *
 * The ground that a job would take, and which running jobs stand on it.  This looks at a job's own nodes alone, so
 * thousands can be asked where a trial of the whole request for each would take minutes. */
#include "slurmctld/core/place/node_view.h"
#include "slurmctld/core/sched/sched_i.h"
#include "slurmctld/core/sched/preempt.h"

static struct bitset *nodes_new(const struct core *c, struct arena *mem)
{
	struct bitset *set = arena_zalloc(mem, bitset_sizeof(c->node_count));

	bitset_init(set, c->node_count);
	return set;
}

void ground_take(struct core *c, struct arena *mem, const struct job *j, const struct placement *place, struct ground *g)
{
	g->nodes = nodes_new(c, mem);
	g->whole = nodes_new(c, mem);
	g->share = arena_zalloc(mem, c->node_count * sizeof(*g->share));
	for (; j; j = j->ties->het_next, place++) {
		const struct topo *blocks = alone_in(c, j, place->part);
		struct bitset *own = nodes_new(c, mem);

		for (uint32_t i = 0; i < place->node_count; i++) {
			bitset_set(own, place->share[i].node);
			g->share[place->share[i].node] = &place->share[i];
		}
		if (blocks)
			alone_widen(blocks, own, g->whole);
		else if (place->whole_node || job_owns(j))
			bitset_or(g->whole, own);
		bitset_or(g->nodes, own);
	}
	bitset_or(g->nodes, g->whole);
}

bool ground_is_touched(struct core *c, const struct ground *g, const struct job *k)
{
	for (; k; k = k->ties->het_next) {
		const struct bitset *blocks = k->alloc ? profile_alone_nodes(c, k, k->part, k->alloc->nodes) : NULL;

		if (blocks && bitset_overlap(blocks, g->nodes))
			return true;
		for (uint32_t i = 0; k->alloc && i < k->alloc->node_count; i++)
			if (bitset_test(g->nodes, k->alloc->share[i].node))
				return true;
	}
	return false;
}

static bool share_fits(const struct core *c, const struct job_share *s, const struct load *l)
{
	const struct node *n = c->node[s->node];
	uint32_t tpc = node_tpc(n);

	for (uint32_t t = 0; s->gres && t < c->gres_type_count; t++)
		if (s->gres[t] && !n->gres[t].no_consume && l->gres[t] + s->gres[t] > n->gres[t].total)
			return false;
	return l->cpus + (s->cpus + tpc - 1) / tpc * tpc <= n->cpus &&
		(!(c->conf->selecttypeparameters & CR_MEMORY) || l->mem + s->mem_mb <= node_memory(n));
}

bool ground_has_room(const struct core *c, const struct ground *g, const struct load *load, const struct job *k)
{
	for (; k; k = k->ties->het_next) {
		if (k->alloc && (job_owns(k) || alone_in(c, k, k->part)))
			return false;
		for (uint32_t i = 0; k->alloc && i < k->alloc->node_count; i++) {
			uint32_t node = k->alloc->share[i].node;

			if (bitset_test(g->whole, node) || (g->share[node] && !share_fits(c, g->share[node], &load[node])))
				return false;
		}
	}
	return true;
}
