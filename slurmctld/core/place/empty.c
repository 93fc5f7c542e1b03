/* SPDX-License-Identifier: Apache-2.0
 *
 * Would a request fit if nothing ran?  That is asked for each kind of waiting job whenever nodes change, and the answer is
 * nearly always yes.  So a few nodes, spread over all, are tried first: what fits on them fits on the cluster. */
#include "conf/topo.h"
#include "slurmctld/core/place/place.h"

#define SAMPLE_NODES 16         /* beside four for each node that the request needs */

static struct bitset *set_new(struct core *c)
{
	struct bitset *set = arena_alloc(&c->placer->mem, bitset_sizeof(c->node_count));

	bitset_init(set, c->node_count);
	return set;
}

static bool fits_on(struct core *c, const struct requirements *r, const struct bitset *nodes)
{
	struct requirements there = *r;
	struct placement pl;

	there.cand = nodes;
	return fit_request(c, &there, FIT_EMPTY, &c->placer->mem, &pl) == E_OK;
}

/* Some of the nodes, or NULL where they are few anyway or the request minds which lie together. */
static const struct bitset *sample_of(struct core *c, const struct requirements *r, const struct bitset *nodes)
{
	uint64_t wanted = SAMPLE_NODES + 4 * (uint64_t)r->min_nodes;
	uint32_t stride = (uint32_t)(bitset_count(nodes) / wanted);
	struct bitset *sample;

	if (stride < 8 || r->must || (r->min_nodes > 1 && (r->contiguous || (r->topo && r->topo->kind != CONF_TOPO_TREE))))
		return NULL;
	sample = set_new(c);
	for (uint32_t i = bitset_next(nodes, 0); i != UINT32_MAX; i = bitset_next(nodes, i + stride))
		bitset_set(sample, i);
	return sample;
}

static bool sample_fits(struct core *c, const struct requirements *r, const struct bitset *nodes)
{
	const struct bitset *sample = sample_of(c, r, nodes);

	return sample && fits_on(c, r, sample);
}

bool fit_on_few(struct core *c, const struct requirements *r)
{
	return sample_fits(c, r, r->cand);
}

bool fit_up_possible(struct core *c, const struct requirements *r, const struct bitset *without)
{
	struct bitset *nodes = set_new(c);

	bitset_copy(nodes, r->cand);
	if (without)
		bitset_and_not(nodes, without);
	return sample_fits(c, r, nodes) || fits_on(c, r, nodes);
}

bool fit_alone(struct core *c, const struct requirements *r)
{
	struct requirements alone = *r;

	alone.closed = NULL;
	alone.blocked_cores = NULL;
	alone.blocked_gres = NULL;
	return fit_up_possible(c, &alone, NULL);
}
