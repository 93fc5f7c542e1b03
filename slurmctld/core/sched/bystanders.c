/* SPDX-License-Identifier: Apache-2.0
 *
 * Bounds what a main pass spends on groups that wait and hold nobody back; bystanders.h says how. */
#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/sched/sched_i.h"
#include "slurmctld/core/state/resv.h"

#define WALK_WORK 5             /* of coming to a group and passing it */
#define SEARCH_WORK 100         /* a search costs so much beside the nodes that it looks at, */
#define NODES_IN_SETS 50        /* and one more for so many nodes of the cluster */

void bystanders_begin(struct core *c, bool slice)
{
	struct sched *s = c->sched;
	const struct bystanders *b = &s->bystanders;
	uint64_t pass = b->pass + 1;

	s->bystanders = (struct bystanders){ .pass = pass, .changed_in = slice && b->pass ? b->changed_in : pass,
					     .sweep_from = b->sweep_from };
	for (uint32_t i = 0; i < s->queue_count; i++)
		s->queue[i]->bystander_work = 0;
}

/* Every pass walks the whole queue, which in a long one must not be most of what it does. */
static bool is_spent(const struct sched *s, enum bystander_share share)
{
	return s->bystanders.spent[share] >= SHARE_WORK + WALK_WORK * (uint64_t)s->group_count;
}

/* An answer for some of the group's partitions says nothing of all. */
static struct bystander *last_answer(struct sched_group *g)
{
	return &g->bystander[queue_is_withheld(g->queue)];
}

static uint32_t releases_of(const struct core *c, const struct job *j)
{
	const struct assoc *a = c->accounts ? assoc_find(c, j->assoc_id) : NULL;

	return a ? a->releases : 0;
}

/* Does a job ahead hold back each reservation that the job names, and has it no nodes outside of them? */
static bool reservations_are_closed(const struct core *c, const struct job *j)
{
	if (!job_str(j, JS_RESERVATION) || sched_is_het(j))
		return false;
	for (struct resv_choice at = { .when = c->now }; resv_next_choice(c, j, &at);)
		if (!at.own || !at.own->nodes || at.own->held_in != c->sched->pass || at.own->flags & (RESV_FLEX | RESV_ANY_NODES))
			return false;
	return true;
}

/* The share that pays for asking the group, or SHARE_COUNT.  Two rules keep the order when a wait ends.  The first groups of a queue
 * are asked whatever other queues have cost: their nodes may be back.  All groups of an association are asked when one of its jobs
 * has ended. */
static enum bystander_share share_for(const struct core *c, struct sched_group *g)
{
	const struct bystanders *b = &c->sched->bystanders;
	const struct bystander *last = last_answer(g);
	const struct job *j = group_head(g)->job;

	if (!bystanders_are_many(b) || g->queue->bystander_work < SHARE_WORK / c->sched->queue_count)
		return SHARE_FIRST;
	if (last->pass >= b->changed_in)
		return SHARE_COUNT;
	if (!last->searched || releases_of(c, j) > last->releases)
		return SHARE_NEW;
	return last->pass < b->sweep_from && !is_spent(c->sched, SHARE_TURNS) ? SHARE_TURNS : SHARE_COUNT;
}

static bool keeps_reason(struct core *c, const struct sched_ops *ops, struct sched_group *g)
{
	note_head(c, ops, group_head(g), g->common ? g->common : WAIT_PRIORITY, g->desc, false);
	return true;
}

bool bystander_rests(struct core *c, const struct sched_ops *ops, struct sched_group *g, bool urgent)
{
	struct bystanders *b = &c->sched->bystanders;
	struct bystander *last = last_answer(g);
	bool outdated = last->pass < b->changed_in;
	bool in_line = reservations_are_closed(c, group_head(g)->job) && !urgent;
	enum bystander_share share;

	if (in_line && bystanders_are_many(b))
		return keeps_reason(c, ops, g);
	share = urgent ? SHARE_FIRST : share_for(c, g);
	if (share != SHARE_COUNT) {
		b->now = (struct bystander_ask){ .share = share, .work_before = c->placer->work, .asked = true, .in_line = in_line };
		if (outdated)           /* else it stays: no group is new twice while nothing happens, so the slices end */
			*last = (struct bystander){ };
		return false;
	}
	b->outdated |= outdated;
	b->left |= outdated && last->pass < b->sweep_from;
	return keeps_reason(c, ops, g);
}

void bystander_note(struct core *c, const struct job *waits)
{
	struct bystanders *b = &c->sched->bystanders;
	struct sched_group *g = waits && b->now.asked ? group_of_job(waits) : NULL;
	uint64_t work = c->placer->work - b->now.work_before + b->now.searches * (uint64_t)(SEARCH_WORK + c->node_count / NODES_IN_SETS);

	b->now.asked = false;
	if (!g)
		return;
	if (b->now.in_line) {           /* the line of a reservation does not end the pass either */
		b->spent[SHARE_FIRST] += job_str(waits, JS_RESERVATION) ? work : 0;
		return;
	}
	*last_answer(g) = (struct bystander){ b->pass, b->now.searches ? releases_of(c, waits) : 0, b->now.searches };
	b->spent[b->now.share] += work;
	g->queue->bystander_work += work;
}

bool bystanders_cut(struct core *c)
{
	bool cut = is_spent(c->sched, SHARE_NEW);

	c->sched->bystanders.left |= cut;
	return cut;
}

void bystanders_end(struct core *c)
{
	struct bystanders *b = &c->sched->bystanders;

	if (b->left)
		return;
	b->sweep_from = b->pass + 1;
	b->left = b->outdated;
}
