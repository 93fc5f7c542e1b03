/* SPDX-License-Identifier: Apache-2.0
 *
 * Jobs that would run into reservations of their whole partition hold nobody back, so a main pass comes to all of them.  That
 * they cannot start is quickly seen.  Whether they have a reason that comes before it, such as a limit, is not: in a long
 * queue they take turns to be asked that. */
#include "slurmctld/core/sched/sched_i.h"
#include "slurmctld/core/state/resv.h"

#define ASKED_IN_A_PASS 1000    /* about so many groups are asked in turn, and up to so many new ones */

struct part_cover {
	struct resv_cover from;
	uint32_t pass;          /* the main pass that has worked it out */
};

static struct resv_cover cover_of(struct core *c, const struct part *p)
{
	struct sched *s = c->sched;

	if (p->index >= s->cover_count)
		s->covers = mem_realloc(s->covers, (p->index + 1) * sizeof(*s->covers));
	while (s->cover_count <= p->index)
		s->covers[s->cover_count++].pass = s->pass - 1;
	if (s->covers[p->index].pass != s->pass)
		s->covers[p->index] = (struct part_cover){ resv_cover_of(c, p), s->pass };
	return s->covers[p->index].from;
}

/* Does the job's wait never hold back others, make claims or preempt, whatever its reason? */
static bool waits_quietly(const struct core *c, const struct job *j)
{
	return !job_str(j, JS_LICENSES) && !conf_sub_set(c->conf, CONF_SUB(schedulerparameters, assoc_limit_stop));
}

/* The text of the job's reason if reservations leave it no node of the partition, else NULL. */
static const char *all_reserved(struct core *c, const struct job *j, struct part *p)
{
	const struct requirements r = { .job = j, .part = p };
	struct resv_choice at = { .when = c->now, .length_sec = window_length_sec(c, &r), .magnets = true };
	struct resv_cover from = cover_of(c, p);
	int64_t end = c->now + at.length_sec;

	if (end <= from.by_any || !resv_next_choice(c, j, &at) || at.own)
		return NULL;
	return end > from.by_one ? NODES_MAINTAINED_TEXT : NODES_KEPT_TEXT;
}

bool maintenance_passes_over(struct core *c, const struct sched_ops *ops, struct sched_group *g)
{
	struct sched_entry *e = group_head(g);
	uint32_t passes = c->sched->group_count / ASKED_IN_A_PASS + 1;
	bool has_turn = (e->fresh && c->sched->fresh.count <= ASKED_IN_A_PASS) || (g->hash + c->sched->pass) % passes == 0;
	const char *words = NULL;

	if (!c->resv_first || has_turn || job_str(e->job, JS_RESERVATION) || !waits_quietly(c, e->job))
		return false;
	for (uint32_t i = 0; i < g->queue->part_count && (words || !i); i++)
		words = all_reserved(c, e->job, g->queue->part[i]);
	if (words)
		note_head(c, ops, e, g->common ? g->common : WAIT_NODE_NOT_AVAIL, g->common ? g->desc : words, false);
	return words;
}
