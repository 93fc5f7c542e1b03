/* SPDX-License-Identifier: Apache-2.0
 *
 * The scheduler's question: which nodes and cores are reserved for others while a
 * job would run. */
#include <stdlib.h>

#include "slurmctld/core/state/records.h"
#include "slurmctld/core/state/resv.h"

static bool resv_overlaps(const struct core *c, const struct resv *r, int64_t from, int64_t to)
{
	/* a reservation that floats towards an EndTime comes to begin behind that, and then keeps its nodes from that time on */
	return r->nodes && (resv_start(c, r) < to || resv_end(c, r) < to) && resv_end(c, r) > from;
}

static void block_cores(const struct core *c, struct resv_blocked *s, uint32_t node,
		       const struct bitset *cores, bool all_but, const struct bitset *spared)
{
	uint32_t n = c->node[node]->cores;
	struct bitset *b;

	if (!s->cores)
		s->cores = arena_zalloc(s->mem, (c->node_count + 1) * sizeof(*s->cores));
	b = s->cores[node];
	if (!b) {
		b = s->cores[node] = arena_zalloc(s->mem, bitset_sizeof(n));
		bitset_init(b, n);
	}
	if (!all_but && !spared && cores->bits == n) {  /* the common case: a job outside of the reservation */
		bitset_or(b, cores);
		return;
	}
	for (uint32_t i = 0; i < n; i++)
		if (bitset_test(cores, i) != all_but && !(spared && bitset_test(spared, i)))
			bitset_set(b, i);
}

/* All cores of a reservation, or on its nodes all others.  Those that `own` (or NULL) has as well stay open. */
static void block_resv(const struct core *c, struct resv_blocked *s, const struct resv *r,
		      bool all_but, const struct resv *own)
{
	bitset_foreach(i, r->nodes)
		if (resv_cores_of(r, i))
			block_cores(c, s, i, resv_cores_of(r, i), all_but, own ? resv_cores_of(own, i) : NULL);
}

/* Devices are calibrated, and nobody computes there meanwhile: the node's cores, be it a single
 * one, are for others.  place/window.c keeps the devices. */
static bool is_of_devices(const struct resv *r)
{
	return r->flags & RESV_MAINT && r->gres && r->core_text;
}

/* Whole nodes may be reserved where cores are already.  The cores then go to the jobs of the whole nodes. */
static bool has_whole_nodes_over(const struct resv *own, const struct resv *r)
{
	return r->core_text && !(r->flags & RESV_OVERLAP) && !own->core_text && !(own->flags & (RESV_FLEX | RESV_ANY_NODES));
}

/* With FLEX jobs leave their reservation, and OVERLAP is no right to what others have there.  As in Slurm, a
 * reservation without nodes overlaps all. */
static bool overlaps_in_part(const struct resv *own, const struct resv *r)
{
	return (own->flags & (RESV_OVERLAP | RESV_FLEX)) == (RESV_OVERLAP | RESV_FLEX) && !(r->flags & RESV_MAINT) &&
		own->nodes && bitset_next(own->nodes, 0) != UINT32_MAX;
}

static bool goes_over_all(const struct resv *own, const struct resv *r)
{
	if (!own)
		return false;
	if (r == own || own->flags & RESV_MAINT)
		return true;
	return !(r->flags & RESV_MAINT) && !overlaps_in_part(own, r) && (own->flags & RESV_OVERLAP || has_whole_nodes_over(own, r));
}

bool resv_goes_over(const struct resv *own, const struct resv *r, uint32_t node)
{
	return goes_over_all(own, r) || (own && overlaps_in_part(own, r) && bitset_test(own->nodes, node));
}

/* Blocks the nodes and cores that reservation r holds and the job's own reservation does not. */
static void block_beyond(const struct core *c, struct resv_blocked *s, const struct resv *r, const struct resv *own)
{
	bitset_foreach(i, r->nodes) {
		const struct bitset *theirs = resv_cores_of(r, i), *ours = resv_cores_of(own, i);

		if (bitset_test(own->nodes, i) && !own->core_text)
			continue;
		if (theirs)
			block_cores(c, s, i, theirs, false, ours);
		else if (!r->core_text && ours)
			block_cores(c, s, i, ours, true, NULL);
		else if (!r->core_text)
			bitset_set(s->nodes, i);
	}
}

static enum resv_answer window_own(const struct core *c, const struct job *j, const struct part *p,
				   const struct resv *own, int64_t from, int64_t to,
				   struct resv_blocked *s)
{
	if (!own || !resv_admits(c, own, j, p))
		return RESV_OVER;
	if (!(own->flags & RESV_FLEX)) {
		if (from < own->start)
			return RESV_LATER;
		if (from >= own->end)
			return RESV_OVER;
		if (!(own->flags & RESV_ANY_NODES)) {
			if (!own->nodes || bitset_next(own->nodes, 0) == UINT32_MAX)
				return RESV_LATER;
			bitset_set_all(s->nodes);
			bitset_and_not(s->nodes, own->nodes);
		}
	}
	for (const struct resv *r = c->resv_first; r; r = r->next) {
		if (goes_over_all(own, r) || !resv_overlaps(c, r, from, to))
			continue;
		if (overlaps_in_part(own, r))
			block_beyond(c, s, r, own);
		else if (!r->core_text)
			bitset_or(s->nodes, r->nodes);
		else if (!is_of_devices(r) || s->whole)
			block_resv(c, s, r, false, r->flags & RESV_MAINT ? NULL : own);
	}
	if (own->core_text && !(own->flags & RESV_FLEX))
		block_resv(c, s, own, true, NULL);
	return RESV_CLOSED;
}

/* The whole partition is gone: a job of it has nothing to look for. */
static bool takes_all(const struct resv *r, const struct part *p)
{
	if (r->flags & RESV_ALL_NODES)
		return true;
	if (r->flags & RESV_PART_NODES && r->partition && strcmp(r->partition, p->name) == 0)
		return true;
	return r->flags & RESV_MAINT && bitset_subset(p->nodes, r->nodes);
}

struct closing {
	int64_t start;
	const struct resv *resv;
};

static int closing_cmp(const void *a, const void *b)
{
	int64_t x = ((const struct closing *)a)->start, y = ((const struct closing *)b)->start;

	return (x > y) - (x < y);
}

struct resv_cover resv_cover_of(const struct core *c, const struct part *p)
{
	struct resv_cover cover = { INT64_MAX, INT64_MAX };
	struct bitset *left = bitset_dup(p->nodes);
	struct closing *v;
	size_t n = 1;

	for (const struct resv *r = c->resv_first; r; r = r->next)
		n++;
	v = mem_alloc(n * sizeof(*v));
	n = 0;
	for (const struct resv *r = c->resv_first; r; r = r->next)
		if (r->nodes && resv_end(c, r) > c->now && !r->max_start_delay && !r->core_text)
			v[n++] = (struct closing){ resv_start(c, r), r };
	qsort(v, n, sizeof(*v), closing_cmp);
	for (const struct closing *k = v; k < v + n && cover.by_one == INT64_MAX; k++) {
		bitset_and_not(left, k->resv->nodes);
		if (takes_all(k->resv, p))
			cover.by_one = k->start;
		if (cover.by_any == INT64_MAX && (cover.by_one != INT64_MAX || bitset_next(left, 0) == UINT32_MAX))
			cover.by_any = k->start;
	}
	bitset_free(left);
	free(v);
	return cover;
}

enum resv_answer resv_window(const struct core *c, const struct job *j, const struct part *p,
			     const struct resv *own, int64_t from, int64_t to,
			     struct resv_blocked *s)
{
	enum resv_answer a = RESV_FREE;

	if (own || job_str(j, JS_RESERVATION))
		return window_own(c, j, p, own, from, to, s);
	for (const struct resv *r = c->resv_first; r; r = r->next) {
		if (!resv_overlaps(c, r, from, to))
			continue;
		/* --signal=R: leaves soon enough when told */
		if (r->max_start_delay && j->rare->warn_time <= r->max_start_delay && j->rare->warn_flags & KILL_JOB_RESV)
			continue;
		a = RESV_CLOSED;
		if (is_of_devices(r) && !s->whole)
			continue;
		if (takes_all(r, p))
			return RESV_MAINTAINED;
		if (r->core_text && !s->whole)
			block_resv(c, s, r, false, NULL);
		else
			bitset_or(s->nodes, r->nodes);
	}
	return a;
}

enum side { OUTSIDE, INSIDE };

/* Has the job, on this node, a core on that side of a reservation's cores?  False where cores is NULL. */
static bool has_core(const struct job_alloc *a, const struct job_share *s, enum side side, const struct bitset *cores)
{
	for (uint32_t k = 0; cores && k < s->cores; k++)
		if (bitset_test(a->cores, s->core_off + k) && bitset_test(cores, k) == (side == INSIDE))
			return true;
	return false;
}

/* Does the job use anything that reservation r wants on this node?  Devices are not compared: where both have gres, it does. */
static bool meets_on_node(const struct job_alloc *a, const struct job_share *s, const struct resv *r)
{
	return !r->core_text || (s->gres && resv_gres_of(r, s->node)) || has_core(a, s, INSIDE, resv_cores_of(r, s->node));
}

/* Is a job of own in the way of r on one of its nodes? */
static bool is_in_the_way(const struct job_alloc *a, const struct resv *own, const struct resv *r)
{
	for (const struct job_share *s = a->share; s < a->share + a->node_count; s++)
		if (bitset_test(r->nodes, s->node) && meets_on_node(a, s, r) &&
		    (!resv_goes_over(own, r, s->node) || has_core(a, s, OUTSIDE, resv_cores_of(own, s->node))))
			return true;
	return false;
}

void resv_shorten(const struct core *c, struct job *j)
{
	const struct resv *own = resv_of_job(c, j);

	for (const struct resv *r = c->resv_first; r; r = r->next) {
		int64_t until = (resv_start(c, r) - c->now) / 60;

		if (goes_over_all(own, r) || until <= 0 || until >= j->time_limit_min || !r->nodes ||
		    !j->alloc || !is_in_the_way(j->alloc, own, r))
			continue;
		j->time_limit_min = (uint32_t)until > j->rare->time_min_min ? (uint32_t)until :
			j->rare->time_min_min;
	}
}
