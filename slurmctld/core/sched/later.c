/* SPDX-License-Identifier: Apache-2.0
 *
 * The jobs that a round of backfill tries last, because it promises them nothing, and their order (bf_order=). */
#include <stdlib.h>

#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/sched/backfill_i.h"
#include "slurmctld/core/sched/history.h"

static int later_cmp(const void *a, const void *b)
{
	const struct later *x = a, *y = b;

	if (x->key.tier != y->key.tier)
		return x->key.tier > y->key.tier ? -1 : 1;
	if (x->priority != y->priority)
		return x->priority > y->priority ? -1 : 1;
	if (x->length_sec != y->length_sec)
		return x->length_sec < y->length_sec ? -1 : 1;
	return sched_key_compare(&x->key, &y->key);
}

static struct later later_of(const struct core *c, const struct backfill *b, struct sched_entry *e)
{
	struct part_queue *q = e->group->queue;
	int64_t limit = plan_limit_sec(c, e->job, q->part_count ? q->part[0] : NULL);
	struct later l = {.group = e->group, .key = e->tree.key, .length_sec = limit};

	if (b->order == BF_BY_DEFAULT)
		l.priority = sched_is_multifactor(c) || e->job->direct_prio ? e->tree.key.priority : 0;
	if (assoc_is_limit(e->job->reason) || e->job->reason == WAIT_LICENSES)
		l.length_sec = 0;       /* who passes such a job takes what that has waited for: these keep their order */
	else if (b->order != BF_BY_LIMIT)
		l.length_sec = history_expect(c->sched->history, e->job, limit);
	return l;
}

/* A group has one place among those who come last. */
void later_add(struct core *c, struct backfill *b, struct sched_entry *e)
{
	struct sched_group *g = e->group;

	if (g->later)
		return;
	if (b->later_count == b->later_cap) {
		b->later_cap = b->later_cap ? b->later_cap * 2 : 64;
		b->later = mem_realloc(b->later, b->later_cap * sizeof(*b->later));
	}
	b->later[b->later_count++] = later_of(c, b, e);
	g->later = b->later_count;
}

struct sched_entry *later_next(struct backfill *b)
{
	if (!b->later_sorted) {
		if (b->later_count)
			qsort(b->later, b->later_count, sizeof(*b->later), later_cmp);
		for (uint32_t i = 0; i < b->later_count; i++)
			if (b->later[i].group)
				b->later[i].group->later = i + 1;
		b->later_sorted = true;
	}
	while (b->later_at < b->later_count && !b->later[b->later_at].group)
		b->later_at++;
	return b->later_at < b->later_count ? group_head(b->later[b->later_at].group) : NULL;
}

/* A job of the group whose turn it is has started.  The next one may have a lower priority. */
void later_sink(const struct core *c, struct backfill *b)
{
	uint32_t at = b->later_at;
	struct later next;

	if (!b->later[at].group || group_head(b->later[at].group)->tree.key.priority >= b->later[at].priority)
		return;
	next = later_of(c, b, group_head(b->later[at].group));
	for (; at + 1 < b->later_count && next.priority < b->later[at + 1].priority && next.key.tier == b->later[at + 1].key.tier; at++) {
		b->later[at] = b->later[at + 1];
		if (b->later[at].group)
			b->later[at].group->later = at + 1;
	}
	b->later[at] = next;
	next.group->later = at + 1;
}
