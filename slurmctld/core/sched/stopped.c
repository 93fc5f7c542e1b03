/* SPDX-License-Identifier: Apache-2.0
 *
 * Jobs that were suspended to make room (PreemptMode=SUSPEND).  Their cores are only for those who may
 * preempt them: anybody else would keep them from going on when that one has ended. */
#include "slurmctld/core/sched/preempt.h"
#include "slurmctld/core/sched/sched_i.h"

#define STOPPED_WORK 2          /* a suspended job, or one of its nodes, costs a placement as much as 2 nodes */

static bool waits_to_go_on(const struct core *c, const struct job *k)
{
	return stopped_goes_on(c, k) && k->alloc && !job_is_completing(k);
}

/* A job that shares its cores waits for its turn instead (core/job/gang.c). */
static bool waits_for_cores(const struct core *c, const struct job *k)
{
	return waits_to_go_on(c, k) && !k->alloc->shares;
}

static void close_cores(struct core *c, struct requirements *r, const struct job_alloc *a)
{
	struct arena *mem = &c->placer->mem;

	if (!r->blocked_cores)
		r->blocked_cores = arena_zalloc(mem, (c->node_count + 1) * sizeof(*r->blocked_cores));
	for (uint32_t i = 0; i < a->node_count; i++) {
		const struct job_share *s = &a->share[i];
		const struct bitset *before = r->blocked_cores[s->node];
		uint32_t cores = c->node[s->node]->cores;
		struct bitset *closed = arena_zalloc(mem, bitset_sizeof(cores));

		bitset_init(closed, cores);
		if (a->whole_node) {
			bitset_set_all(closed);
		} else {
			uint32_t end = s->core_off + s->cores;

			if (before)
				bitset_copy(closed, before);
			for (uint32_t k = bitset_next(a->cores, s->core_off); k < end; k = bitset_next(a->cores, k + 1))
				bitset_set(closed, k - s->core_off);
		}
		r->blocked_cores[s->node] = closed;
	}
	c->placer->work += STOPPED_WORK * (uint64_t)a->node_count;
}

/* An administrator has resumed it though another job had some of its cores: the nodes count none of them. */
static bool runs_uncounted(const struct job *k)
{
	return job_is_running(k) && k->alloc->shares_cores;
}

void stopped_keep_cores(struct core *c, struct requirements *r)
{
	bool suspends = c->conf->preemptmode & (PREEMPT_MODE_GANG | PREEMPT_MODE_SUSPEND) && preempt_enabled(c);
	uint32_t n = holders_stopped(c->placer);
	bool reboots = n && job_reboots_nodes(c, r->job);
	struct preempt_rank mine, its;

	r->sharer_key = r->kept_key = 0;
	if (!n || (!suspends && !reboots && !c->placer->resumed_count))
		return;
	c->placer->work += STOPPED_WORK * (uint64_t)n;
	preempt_rank_of(c, r->job, r->part, &mine);
	for (uint32_t i = 0; i < n; i++) {
		const struct job *k = c->placer->stopped[i]->job;
		bool may;

		if ((reboots || runs_uncounted(k)) && !gone_in_trial(c->placer, k->alloc))
			close_cores(c, r, k->alloc);
		if (!suspends || !waits_to_go_on(c, k))
			continue;
		preempt_rank_of(c, k, NULL, &its);
		may = preempt_allowed(c, &mine, r->job->priority, &its, k->priority);
		/* The cores of a job that shares stay counted while it is suspended; those of others are free. */
		if (!may && !k->alloc->shares) {
			close_cores(c, r, k->alloc);
			while (!r->kept_key)
				r->kept_key = ++c->placer->sharer_key;
			k->alloc->closed_to = r->kept_key;
		} else if (may && k->alloc->shares && preempt_mode_of(c, k) == PREEMPT_MODE_SUSPEND) {
			while (!r->sharer_key)
				r->sharer_key = ++c->placer->sharer_key;
			k->alloc->open_to = r->sharer_key;
		}
	}
}

bool stopped_spare_cores(struct core *c, const struct requirements *r, struct requirements *sparing)
{
	size_t size = (c->node_count + 1) * sizeof(*r->blocked_cores);
	bool any = false;

	for (uint32_t i = 0, n = holders_stopped(c->placer); i < n && preempt_enabled(c); i++) {
		const struct job *k = c->placer->stopped[i]->job;

		if (!waits_for_cores(c, k))
			continue;
		if (!any) {
			*sparing = *r;
			if (r->blocked_cores)
				sparing->blocked_cores = memcpy(arena_alloc(&c->placer->mem, size), r->blocked_cores, size);
		}
		close_cores(c, sparing, k->alloc);
		any = true;
	}
	return any;
}

void stopped_take_back(struct core *c)
{
	uint32_t n = holders_stopped(c->placer);

	for (uint32_t i = 0; i < n && c->placer->resumed_count; i++) {
		struct job *j = c->placer->stopped[i]->job;

		if (runs_uncounted(j) && alloc_retake_cores(c, j))
			c->placer->usable_valid = c->placer->stopped_valid = false;
	}
}

/* Components were stopped together and go on together. */
static bool may_go_on(struct core *c, const struct job *j)
{
	uint32_t waiting = 0;

	for (const struct job *k = j; k; k = k->ties->het_next) {
		if (!waits_for_cores(c, k))
			continue;
		if (!alloc_cores_free(c, k->alloc))
			return false;
		if (!share_part_has_room(c, k))         /* its cores are free, but its preemptor may have used up the limit on others */
			return false;
		waiting++;
	}
	return waiting;
}

/* Does it go on before the next job in the queue may start? */
static bool goes_first(const struct core *c, const struct job *k, const struct job *next,
		       uint32_t tier)
{
	struct preempt_rank mine, its;

	if (!next)
		return true;
	if (!preempt_by_qos(c))
		return !k->part || k->part->priority_tier >= tier;
	preempt_rank_of(c, next, NULL, &mine);
	preempt_rank_of(c, k, NULL, &its);
	return !preempt_allowed(c, &mine, next->priority, &its, k->priority);
}

bool preempt_go_on(struct core *c, const struct sched_ops *ops, struct effects *out,
		   const struct job *before, uint32_t tier)
{
	if (!ops->go_on || !preempt_enabled(c))
		return false;
	for (uint32_t i = 0, n = holders_stopped(c->placer); i < n; i++) {
		struct job *j = c->placer->stopped[i]->job;
		struct job *leader = het_is_part(j) ? het_leader(c, j) : j;

		if (!leader || !may_go_on(c, leader) || !goes_first(c, leader, before, tier))
			continue;
		for (struct job *k = leader; k; k = k->ties->het_next)
			if (waits_for_cores(c, k))
				ops->go_on(c, k, out);
		c->placer->usable_valid = false;
	}
	return true;
}
