/* SPDX-License-Identifier: Apache-2.0
 *
 * Nodes in rings and toruses, as stock chooses them.  A job of a ring has neighbours there; one
 * of a torus has one of the shapes that are configured for its number of nodes.  A job of segments
 * is so many jobs of that size.  Changes nothing but scratch space. */
#include "slurmctld/core/place/choose_i.h"

/* What a job could have: nodes one after the other in a ring, or a shape at one of its places. */
struct part_found {
	const struct topo_unit *unit;   /* NULL: nothing */
	const struct topo_shape *shape;
	uint32_t at;                    /* where it begins */
	uint32_t idle;                  /* nodes of the whole ring or torus that are free */
	uint32_t breaks;                /* places of the next larger shape that it makes useless */
	uint64_t weight;                /* the highest of its nodes */
};

struct cells {
	struct attempt *a;
	const struct topo *t;
	struct bitset *map;             /* nodes that may be taken */
	struct bitset *place, *larger;  /* room for the nodes that are looked at, and in toruses for the next larger shape */
	uint32_t size, segments;        /* nodes of each */
};

/* ---- rings ------------------------------------------------------------- */

static bool ring_weight(const struct cells *w, const struct topo_unit *u, uint32_t at,
			uint64_t *weight)
{
	*weight = 0;
	for (uint32_t i = 0; i < w->size; i++) {
		uint32_t n = u->cell[(at + i) % u->cells];
		uint64_t one = attempt_weight(w->a, n);

		if (!bitset_test(w->map, n))
			return false;
		*weight = one > *weight ? one : *weight;
	}
	return true;
}

/* Do the neighbours from `at` on have the job's gres?  Not asked for a job with segments: a segment's part is not known. */
static bool ring_has_gres(const struct cells *w, const struct topo_unit *u, uint32_t at)
{
	if (!w->a->of || w->segments > 1)
		return true;
	bitset_clear_all(w->place);
	for (uint32_t i = 0; i < w->size; i++)
		bitset_set(w->place, u->cell[(at + i) % u->cells]);
	return attempt_gres_among(w->a, w->place);
}

static struct part_found ring_best(const struct cells *w, const struct topo_unit *u)
{
	struct part_found best = { .idle = bitset_count_and(u->nodes, w->map) };

	for (uint32_t at = 0; at < u->cells && u->cells >= w->size; at++) {
		uint64_t weight;

		if (!ring_weight(w, u, at, &weight) || (best.unit && weight >= best.weight) || !ring_has_gres(w, u, at))
			continue;
		best.unit = u;
		best.at = at;
		best.weight = weight;
	}
	return best;
}

/* Low weights, then full rings: each gives one segment. */
static bool ring_choose(struct cells *w)
{
	struct part_found *best = arena_zalloc(&w->a->c->placer->mem,
					       (w->segments + 1) * sizeof(*best));
	uint32_t found = 0;

	for (uint32_t i = 0; i < w->t->unit_count; i++) {
		struct part_found f = ring_best(w, &w->t->unit[i]);
		uint32_t k = found;

		if (!f.unit)
			continue;
		for (; k > 0 && (f.weight < best[k - 1].weight ||
				 (f.weight == best[k - 1].weight && f.idle < best[k - 1].idle)); k--)
			best[k] = best[k - 1];
		best[k] = f;
		found += found < w->segments;
	}
	for (uint32_t k = 0; k < found && found == w->segments; k++)
		for (uint32_t i = 0; i < w->size; i++)
			if (!attempt_take(w->a, best[k].unit->cell[(best[k].at + i) %
								   best[k].unit->cells]))
				return false;
	return found == w->segments;
}

/* A job of one node is not bound to a ring: the first with the lowest weight will do. */
static bool choose_single(struct attempt *a)
{
	uint32_t best = TOPO_NONE;

	for (uint32_t i = 0; i < a->c->node_count; i++)
		if (a->cand[i].cpus && (int64_t)a->cand[i].cpus >= a->rem_cpus &&
		    !(a->r->must && !bitset_test(a->r->must, i)) &&
		    (best == TOPO_NONE || attempt_weight(a, i) < attempt_weight(a, best)))
			best = i;
	return best != TOPO_NONE && attempt_take(a, best);
}

/* ---- toruses ----------------------------------------------------------- */

static const struct topo_shape *next_larger(const struct topo_unit *u, const struct topo_shape *s)
{
	for (uint32_t i = 0; i < u->shape_count; i++)
		if (u->shape[i].nodes > s->nodes)
			return &u->shape[i];
	return NULL;
}

static uint32_t breaks_of(const struct cells *w, const struct part_found *f,
			  const struct bitset *nodes)
{
	const struct topo_shape *next = next_larger(f->unit, f->shape);
	struct bitset *set = w->larger;
	uint32_t n = 0;

	for (uint32_t i = 0; next && i < next->places; i++)
		n += topo_shape_nodes(f->unit, next, i, set) && bitset_overlap(set, nodes) &&
			bitset_subset(set, w->map);
	return n;
}

static bool torus_better(const struct part_found *x, const struct part_found *best)
{
	if (!best->unit)
		return true;
	if (x->weight != best->weight)
		return x->weight < best->weight;
	if (x->shape == best->shape && x->breaks != best->breaks)
		return x->breaks < best->breaks;
	return x->idle < best->idle;
}

static void torus_look(const struct cells *w, const struct topo_unit *u, const struct topo_shape *s,
		       const struct bitset *must, struct part_found *best, struct bitset *chosen)
{
	struct part_found f = { .unit = u, .shape = s, .weight = UINT64_MAX };
	struct bitset *set = w->place;

	for (uint32_t k = 0; k < u->cells; k++) {
		uint64_t weight = bitset_test(w->map, u->cell[k]) ? attempt_weight(w->a, u->cell[k]) : UINT64_MAX;

		f.idle += weight != UINT64_MAX;
		f.weight = weight < f.weight ? weight : f.weight;
	}
	if (f.idle < w->size || !torus_better(&f, best))        /* not even with its lowest weight */
		return;
	for (f.at = 0; f.at < s->places; f.at++) {
		if (!topo_shape_nodes(u, s, f.at, set) || !bitset_subset(set, w->map) ||
		    (must && !bitset_subset(must, set)))
			continue;
		f.weight = 0;
		bitset_foreach(i, set)
			if (attempt_weight(w->a, i) > f.weight)
				f.weight = attempt_weight(w->a, i);
		f.breaks = breaks_of(w, &f, set);
		if (!torus_better(&f, best) || (w->segments == 1 && !attempt_gres_among(w->a, set)))
			continue;
		*best = f;
		bitset_copy(chosen, set);
	}
}

static bool torus_choose(struct cells *w)
{
	const struct bitset *must = w->segments == 1 ? w->a->r->must : NULL;
	struct bitset *chosen = attempt_set(w->a);

	w->larger = attempt_set(w->a);
	for (uint32_t k = 0; k < w->segments; k++) {
		struct part_found best = { 0 };

		for (uint32_t i = 0; i < w->t->unit_count; i++)
			for (uint32_t s = 0; s < w->t->unit[i].shape_count; s++)
				if (w->t->unit[i].shape[s].nodes == w->size)
					torus_look(w, &w->t->unit[i], &w->t->unit[i].shape[s],
						   must, &best, chosen);
		if (!best.unit)
			return false;
		bitset_foreach(i, chosen)
			if (!attempt_take(w->a, i))
				return false;
		bitset_and_not(w->map, chosen);
	}
	return true;
}

static bool has_shape(const struct topo *t, uint32_t nodes)
{
	for (uint32_t i = 0; i < t->unit_count; i++)
		for (uint32_t s = 0; s < t->unit[i].shape_count; s++)
			if (t->unit[i].shape[s].nodes == nodes)
				return true;
	return false;
}

/* ---- both -------------------------------------------------------------- */

static bool cells_possible(const struct cells *w)
{
	const struct requirements *r = w->a->r;

	if (w->size * w->segments != r->min_nodes)
		return false;
	if (w->t->kind == CONF_TOPO_TORUS && !has_shape(w->t, w->size))
		return false;
	/* nodes that are required are all that it has, where it cannot be seen which go together */
	return !r->must || (w->t->kind == CONF_TOPO_TORUS && w->segments == 1) ||
	       bitset_count(r->must) >= r->min_nodes;
}

bool choose_cells(struct attempt *a, const struct topo *t)
{
	struct cells w = { .a = a, .t = t, .size = a->r->min_nodes, .segments = 1 };

	if (t->kind == CONF_TOPO_RING && a->r->max_nodes == 1) {
		attempt_restart(a);
		return choose_single(a);
	}
	if (a->r->must_tasks || (a->r->must && !bitset_subset(a->r->must, t->nodes)))
		return false;
	if (a->r->segment && a->r->segment < w.size) {
		w.segments = w.size / a->r->segment;
		w.size = a->r->segment;
	}
	if (!cells_possible(&w)) {
		a->c->placer->topo_never = true;
		return false;
	}
	attempt_restart(a);             /* what is required comes in its order */
	w.map = attempt_set(a);
	w.place = attempt_set(a);
	bitset_foreach(i, t->nodes)
		if (a->cand[i].cpus)
			bitset_set(w.map, i);
	if (a->r->must && (t->kind == CONF_TOPO_RING || w.segments > 1))
		bitset_and(w.map, a->r->must);
	return t->kind == CONF_TOPO_RING ? ring_choose(&w) : torus_choose(&w);
}
