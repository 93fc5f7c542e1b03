/* SPDX-License-Identifier: Apache-2.0
 *
 * See shortage.h.  A placement is asked about the node as it is, and as it would be with only one kind of
 * resource in use: so what is told follows the placement's own rules. */
#include "slurmctld/core/place/shortage.h"

#include "slurmctld/core/place/offer.h"

/* A job that has one node needs all of it there. */
static bool has_all(const struct requirements *r, const struct offers *of, const struct offer *o)
{
	for (uint32_t i = 0; i < of->count; i++)
		if (o->gres[i].units < of->need[i].job || (o->gres[i].most && o->gres[i].most < of->need[i].job))
			return false;
	return o->cpus >= of->job_cpus && (r->overcommit || o->cpus >= r->tasks * r->cpt);
}

static bool gives(struct core *c, const struct requirements *r, const struct offers *of, const struct node *n,
		  const struct core_view *v)
{
	uint32_t cpus = cores_avail(r, n, v);
	const struct offer *o;

	if (!cpus || !of)
		return cpus;
	o = offer_new(c, of, r, n, v, cpus);
	return o && ((r->max_nodes > 1 && !r->one_node) || has_all(r, of, o));
}

static enum shortage shortage_in(struct core *c, const struct requirements *r, const struct offers *of,
				 const struct node *n)
{
	struct core_view now, idle, one;
	bool ever;

	node_view(c, r, n, FIT_NOW, &now);
	if (gives(c, r, of, n, &now))
		return fit_node_open(c, r, n) ? SHORT_NONE : SHORT_SHUT;
	node_view(c, r, n, FIT_EMPTY, &idle);
	if (!gives(c, r, of, n, &idle)) {
		c->placer->devices_back = true;
		ever = gives(c, r, of, n, &idle);
		c->placer->devices_back = false;
		return ever ? SHORT_AWAY : SHORT_ALWAYS;
	}
	one = idle;
	one.mem_used = now.mem_used;
	if (!gives(c, r, of, n, &one))
		return SHORT_MEMORY;
	one = now;
	one.mem_used = 0;
	one.gres = idle.gres;
	if (!gives(c, r, of, n, &one))
		return SHORT_CPUS;
	/* Else it is the devices, or that those which are free lie far from the free cores. */
	one.gres = now.gres;
	return gives(c, r, of, n, &one) ? SHORT_MEMORY : SHORT_GRES;
}

enum shortage shortage_of(struct core *c, const struct requirements *r, const struct offers *of, const struct node *n)
{
	struct arena_mark mark = arena_mark(&c->placer->mem);
	enum shortage s = shortage_in(c, r, of, n);

	arena_back(&c->placer->mem, mark);
	return s;
}

/* What the request has of type t at least, on all its nodes. */
static uint64_t units_in_all(const struct requirements *r, const struct gres_need *g)
{
	return g->job ? g->job : gres_on_node(g, 1, 0) * r->min_nodes;
}

enum shortage shortage_in_all(struct core *c, const struct requirements *r, const struct offers *of,
			      const struct bitset *nodes)
{
	struct requirements other = *r;
	struct placement pl;

	for (uint32_t i = 0; of && i < of->count; i++) {
		const struct gres_view now = { .live = true };
		uint64_t units = 0;

		bitset_foreach(k, nodes)
			units += gres_free(c, c->node[k], of->type[i], &now);
		if (units < units_in_all(r, &of->need[i]))
			return SHORT_GRES;
	}
	other.mem_counts = false;
	return r->mem_counts && fit_request(c, &other, FIT_NOW, &c->placer->mem, &pl) == E_OK ? SHORT_MEMORY : SHORT_CPUS;
}
