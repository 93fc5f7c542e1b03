/* SPDX-License-Identifier: Apache-2.0
 *
 * Jobs that have their blocks of the network to themselves (--exclusive=topo, or
 * ExclusiveTopo of their partition).  Such a job has the cores it asked for; of the
 * blocks in which it lies nobody else gets a node.  Changes nothing but scratch space. */
#include <stdlib.h>

#include "conf/topo.h"
#include "slurmctld/core/place/place.h"

static bool is_asked(const struct job *j, const struct part *p)
{
	return j->shared == JOB_SHARED_TOPO || (p && p->flags & PART_FLAG_EXCLUSIVE_TOPO);
}

const struct topo *alone_in(const struct core *c, const struct job *j, const struct part *p)
{
	const struct topo *t = is_asked(j, p) ? part_topo(c, p) : NULL;

	return t && (t->kind == CONF_TOPO_BLOCK || t->kind == CONF_TOPO_RING) ? t : NULL;
}

void alone_widen(const struct topo *t, const struct bitset *from, struct bitset *out)
{
	bitset_foreach(i, from) {
		if (bitset_test(out, i))
			continue;
		bitset_set(out, i);
		for (uint32_t k = 0; k < t->base_count; k++)
			if (bitset_test(t->unit[k].nodes, i))
				bitset_or(out, t->unit[k].nodes);
	}
}

static struct bitset *empty_set(struct core *c)
{
	struct bitset *b = arena_zalloc(&c->placer->mem, bitset_sizeof(c->node_count));

	bitset_init(b, c->node_count);
	return b;
}

/* No partition and no job asks for it: then nothing has to be looked at. */
static bool is_used(const struct core *c)
{
	for (uint32_t i = 0; i < c->part_count; i++)
		if (c->part[i] && c->part[i]->flags & PART_FLAG_EXCLUSIVE_TOPO)
			return true;
	return c->placer->alone_jobs;
}

const struct bitset *alone_shut(struct core *c)
{
	struct placer *s = c->placer;

	if (s->shut_valid && s->shut_gen == s->holders_gen)
		return s->shut;
	bitset_free(s->shut);
	s->shut = NULL;
	s->shut_valid = true;
	s->shut_gen = s->holders_gen;
	if (!is_used(c))
		return NULL;
	for (const struct holder *h = s->holders; h; h = h->next) {
		const struct topo *t = h->job->alloc ? alone_in(c, h->job, h->job->part) : NULL;

		if (t && !s->shut)
			s->shut = bitset_new(c->node_count);
		if (t)
			alone_widen(t, h->job->alloc->nodes, s->shut);
	}
	return s->shut;
}

/* Nodes that others use or will have used before this job is over. */
static void add_busy(struct core *c, enum fit_view view, const struct requirements *r, struct bitset *busy)
{
	const struct placer *s = c->placer;

	bitset_foreach(i, r->alone->nodes) {
		const struct node *n = c->node[i];

		if (!n)
			continue;
		if (view == FIT_LOAD ? s->load[i].jobs || (s->trial && n->run_jobs && share_stayer_shuts(c, r, n)) :
		    n->run_jobs + n->comp_jobs || (s->extra_counts && s->extra && s->extra[i].jobs))
			bitset_set(busy, i);
	}
}

const struct bitset *alone_closed(struct core *c, const struct requirements *r, enum fit_view view)
{
	const struct bitset *shut = view == FIT_NOW ? alone_shut(c) : NULL;
	struct bitset *busy, *closed;

	if (!r->alone || view == FIT_EMPTY)
		return shut;
	busy = empty_set(c);
	closed = empty_set(c);
	add_busy(c, view, r, busy);
	alone_widen(r->alone, busy, closed);
	if (shut)
		bitset_or(closed, shut);
	return closed;
}
