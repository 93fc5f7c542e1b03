/* SPDX-License-Identifier: Apache-2.0
 *
 * Jobs for several partitions.  Such a job has one place in the queue, where its best partition puts it.  In the
 * others it must not pass who is ahead of it there: while somebody is, they are withheld from it, and it has
 * another turn later in the pass. */
#include "slurmctld/core/sched/sched_i.h"

struct sched_key lists_key_in(const struct core *c, const struct sched_entry *e, struct part *p)
{
	struct sched_key k = e->tree.key;

	if (k.tier & TIER_RESERVED || sched_is_het(e->job) || p->priority_tier > k.tier)
		return k;
	k.priority = sched_priority_among(c, e->job, &p, 1, p->priority_tier == k.tier ? k.priority : e->job->priority);
	k.tier = p->priority_tier;
	return k;
}

void lists_withhold(const struct core *c, const struct sched_entry *e, uint32_t turn, const struct sched_key *rival)
{
	struct part_queue *q = e->group->queue;
	uint32_t first = turn + 1;
	struct sched_key own;

	if (!rival || q->of_resvs || turn + 1 >= q->part_all)
		return;
	for (uint32_t i = turn + 1; i < q->part_all; i++)       /* a job may go as far as to the room that was made for it */
		first = rooms_kept_in(c, e->job, q->part[i]) ? i + 1 : first;
	own = lists_key_in(c, e, q->part[turn]);
	for (uint32_t i = first; i < q->part_all; i++) {
		struct sched_key there = lists_key_in(c, e, q->part[i]);

		if (sched_key_compare(&own, &there) < 0 && sched_key_compare(rival, &there) < 0) {
			q->part_count = i;
			return;
		}
	}
}

/* ---- the main pass ----------------------------------------------------- */
void queue_rewind(struct sched *s)
{
	for (uint32_t i = 0; i < s->queue_count; i++) {
		struct part_queue *q = s->queue[i];

		q->cursor_set = q->closed = false;
		q->turn = q->next_turn = 0;
	}
}

static struct tree_node *behind_cursor(const struct part_queue *q)
{
	if (q->closed)
		return NULL;
	return q->cursor_set ? tree_node_above(q->groups, &q->cursor) : tree_node_first(q->groups);
}

/* The group of a queue that comes next, and its place in the pass.  A queue begins again for the partitions
 * that were withheld when it is done with the others. */
static struct sched_group *next_of(const struct core *c, struct part_queue *q, struct sched_key *key)
{
	struct tree_node *n = behind_cursor(q);

	if (q->next_turn && q->next_turn < q->part_all && (!n || n->key.tier < q->part[q->turn]->priority_tier)) {
		q->turn = q->next_turn;
		q->next_turn = 0;
		q->cursor_set = q->closed = false;
		n = behind_cursor(q);
	}
	if (!n)
		return NULL;
	*key = q->turn && q->turn < q->part_all ? lists_key_in(c, group_head(group_of(n)), q->part[q->turn]) : n->key;
	return group_of(n);
}

struct sched_group *queue_next(const struct core *c, const struct part_queue *but, struct sched_key *key)
{
	struct sched_group *best = NULL;

	for (uint32_t i = 0; i < c->sched->queue_count; i++) {
		struct sched_key k;
		struct sched_group *g = c->sched->queue[i] == but ? NULL : next_of(c, c->sched->queue[i], &k);

		if (g && (!best || sched_key_compare(&k, key) < 0)) {
			best = g;
			*key = k;
		}
	}
	return best;
}
