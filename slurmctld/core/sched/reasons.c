/* SPDX-License-Identifier: Apache-2.0
 *
 * Tells the jobs of a group why they wait: what a pass has found out about its best job, or without a pass having come to it. */
#include <stdlib.h>

#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/sched/sched_i.h"

#define CHECKS_IN_A_SLICE 2000  /* groups that no pass has come to, and that are asked for nodes that are down */

/* Does it hold for every job with the same request?  Of those who wait for nodes that others
 * have, only the first does: the others wait behind it. */
static bool reason_is_common(uint32_t reason)
{
	return reason && reason != WAIT_RESOURCES && reason != WAIT_PRIORITY &&
		reason != WAIT_MPI_PORTS_BUSY;
}

static void note_all(struct core *c, const struct sched_ops *ops, struct tree_node *k,
		     uint32_t reason, const char *desc)
{
	for (; k; k = k->right) {
		note_all(c, ops, k->left, reason, desc);
		ops->reason(c, entry_of(k)->job, reason, desc);
	}
}

void note_head(struct core *c, const struct sched_ops *ops, struct sched_entry *e, uint32_t reason, const char *desc, bool by_node)
{
	struct sched_group *g = e->group;
	uint32_t common = reason_is_common(reason) ? reason : 0;
	const char *all;

	if (queue_is_withheld(g->queue))        /* its last turn tells */
		return;
	desc = desc && *desc ? desc : NULL;
	all = common ? desc : NULL;
	by_node &= reason == WAIT_RESOURCES;
	if (by_node) {
		common = WAIT_NODE_NOT_AVAIL;
		all = NODES_KEPT_TEXT;
	}
	g->pass = c->sched->pass;
	g->starts = c->sched->starts;
	if (reason == WAIT_RESOURCES)
		behind_note(c->sched, g);
	if (g->lead && g->lead != e && (!common || by_node))
		ops->reason(c, g->lead->job, common ? common : WAIT_PRIORITY, all);
	g->lead = reason == WAIT_PRIORITY ? NULL : e;
	if (common != g->common || (common && !streq(g->desc, all))) {
		g->common = common;
		free(g->desc);
		g->desc = all ? mem_strdup(all) : NULL;
		note_all(c, ops, g->jobs, common ? common : WAIT_PRIORITY, all);
	}
	queue_fresh_done(c->sched, e);
	ops->reason(c, e->job, reason, desc);
	if (reason == WAIT_LICENSES)
		job_claims_licenses(c, e->job);
}

/* Does the reason hold until nodes change? */
static bool reason_follows_nodes(uint32_t reason)
{
	return reason == WAIT_NODE_NOT_AVAIL || reason == WAIT_CONSTRAINTS;
}

/* Is it said by group_check()? */
static bool reason_is_of_nodes(uint32_t reason)
{
	return reason_follows_nodes(reason) || reason == FAIL_BAD_CONSTRAINTS;
}

bool group_lacks_nodes(const struct core *c, const struct sched_group *g)
{
	return g->common == WAIT_NODE_NOT_AVAIL && g->down_gen == c->sched->node_gen;
}

void group_note_wait(struct core *c, const struct sched_ops *ops, struct sched_group *g,
		     uint32_t wait)
{
	struct err_text desc = { "" };

	if (queue_is_withheld(g->queue))
		return;
	/* The main pass knew better, unless others have used up a limit since. */
	if (g->pass == c->sched->pass && (!wait || g->starts == c->sched->starts))
		return;
	if (wait == g->common || (!wait && reason_is_of_nodes(g->common)) || (wait == WAIT_LICENSES && group_lacks_nodes(c, g)))
		return;
	g->lead = NULL;
	g->common = wait;
	if ((wait == WAIT_QOS || wait == WAIT_ACCOUNT) && g->queue->part_count)
		assoc_part_words(c, group_head(g)->job, g->queue->part[g->queue->part_count - 1], &desc);
	free(g->desc);
	g->desc = *desc.text ? mem_strdup(desc.text) : NULL;
	note_all(c, ops, g->jobs, wait ? wait : WAIT_PRIORITY, g->desc);
}

/* Backfill tells this reason: while nodes are busy, the main pass does not know which of them the job would get. */
void group_note_refused(struct core *c, const struct sched_ops *ops, struct sched_group *g, uint32_t limit)
{
	struct sched_entry *e = group_head(g);
	uint32_t told = g->refused ? g->refused : WAIT_RESOURCES;

	if (limit != g->refused && g->pass == c->sched->pass && e->job->reason == told)
		note_head(c, ops, e, limit ? limit : WAIT_RESOURCES, NULL, false);
	g->refused = limit;
	g->refused_gen = c->placer->holders_gen;
}

/* Does a group that was not reached need nodes that are down, in each of its
 * partitions?  Asked once until nodes change. */
static void group_check(struct core *c, struct sched_group *g)
{
	struct sched *s = c->sched;
	const struct job *j = group_head(g)->job;
	uint32_t reason = 0;
	struct err_text desc = {0};
	bool by_device;

	if (g->node_gen == s->node_gen || group_lacks_nodes(c, g))
		return;
	g->node_gen = s->node_gen;
	s->checks++;
	for (uint32_t i = 0; i < g->queue->part_count; i++) {
		struct requirements r;

		placer_reset(c);
		if (job_may_start(c, j, g->queue->part[i]) ||
		    request_build(c, j, g->queue->part[i], &r, NULL))
			continue;
		reason = sched_unavailable(c, &r, false, &desc, &by_device);
		if (!reason)
			break;
	}
	if (g->common && !reason_follows_nodes(g->common))
		return;
	if (g->pass == s->pass && streq(g->desc, NODES_KEPT_TEXT))      /* note_head() knew better */
		return;
	g->common = reason;
	free(g->desc);
	g->desc = reason && *desc.text ? mem_strdup(desc.text) : NULL;
}

/* What would keep the job from starting in each of its partitions even if it were first, or 0. */
static uint32_t kept_for_good(const struct core *c, const struct part_queue *q, const struct job *j)
{
	uint32_t wait = 0;

	for (uint32_t i = 0; i < q->part_count && (!i || wait); i++) {
		wait = part_refuses(c, j, q->part[i]);
		wait = wait ? wait : assoc_never_runs(c, j, q->part[i]);
	}
	return wait;
}

/* Jobs that came since the last pass and were not reached: they wait for
 * those ahead. */
static void note_fresh(struct core *c, const struct sched_ops *ops)
{
	struct sched *s = c->sched;

	while (s->fresh.first && s->checks < CHECKS_IN_A_SLICE) {
		struct sched_entry *e = s->fresh.first;
		struct sched_group *g = e->group;
		uint32_t wait = sched_has_backfill(c) || g->common ? 0 : kept_for_good(c, g->queue, e->job);

		queue_fresh_done(s, e);
		if (wait)               /* no backfill will come to it */
			group_note_wait(c, ops, g, wait);
		group_check(c, g);
		ops->reason(c, e->job, g->common ? g->common : WAIT_PRIORITY, g->desc);
	}
}

/* Nodes went or came: those who wait for them, or need them, are told.  After a further change the walk through the groups
 * does not begin anew: it goes on from where it is, once around, so that the last ones are reached, too. */
static void note_nodes(struct core *c, const struct sched_ops *ops)
{
	struct sched *s = c->sched;

	if (s->noted_gen != s->node_gen || (s->noted_left && s->noted_size != s->hash_size))
		s->noted_left = s->noted_size = s->hash_size;
	s->noted_gen = s->node_gen;
	for (; s->noted_left && s->checks < CHECKS_IN_A_SLICE; s->noted_left--) {
		for (struct sched_group *g = s->hash[s->noted_at++ % s->hash_size]; g; g = g->hash_next) {
			uint32_t before = g->common;

			/* the best job may have been told better in the pass */
			if (!reason_follows_nodes(before) || (group_head(g) == g->lead && g->pass == s->pass))
				continue;
			group_check(c, g);
			note_all(c, ops, g->jobs, g->common ? g->common : WAIT_PRIORITY, g->desc);
		}
	}
}

bool note_unreached(struct core *c, const struct sched_ops *ops)
{
	struct sched *s = c->sched;

	c->placer->usable_valid = false;
	s->checks = 0;
	note_nodes(c, ops);
	s->checks = 0;          /* new jobs have their own budget, so nodes that keep changing do not put them off */
	note_fresh(c, ops);
	return !s->noted_left && !s->fresh.first;
}
