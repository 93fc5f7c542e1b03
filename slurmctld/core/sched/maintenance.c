/* SPDX-License-Identifier: Apache-2.0
 *
 * Jobs that would run into a reservation of their whole partition hold nobody back, so a main pass comes to all of them.  That
 * they cannot start is quickly seen.  Whether they have a reason that comes before it, such as a limit, is not: in a long
 * queue they take turns to be asked that. */
#include "slurmctld/core/sched/sched_i.h"
#include "slurmctld/core/state/resv.h"

#define ASKED_IN_A_PASS 1000    /* groups, about */

/* Does the job's wait never hold back others, make claims or preempt, whatever its reason? */
static bool waits_quietly(const struct core *c, const struct job *j)
{
	return !job_str(j, JS_LICENSES) && !conf_sub_set(c->conf, CONF_SUB(schedulerparameters, assoc_limit_stop));
}

static bool runs_into_it(const struct core *c, const struct job *j, struct part *p)
{
	const struct requirements r = { .job = j, .part = p };
	struct resv_choice at = { .when = c->now, .length_sec = window_length_sec(c, &r), .magnets = true };

	return resv_all_taken_from(c, p, c->now) < c->now + at.length_sec && resv_next_choice(c, j, &at) && !at.own;
}

bool maintenance_spares_asking(const struct core *c, const struct sched_group *g)
{
	const struct sched_entry *e = group_head(g);
	const struct part_queue *q = g->queue;
	uint32_t passes = c->sched->group_count / ASKED_IN_A_PASS + 1;

	if (!c->resv_first || e->fresh || (g->hash + c->sched->pass) % passes == 0 || job_str(e->job, JS_RESERVATION) ||
	    !waits_quietly(c, e->job))
		return false;
	for (uint32_t i = 0; i < q->part_count; i++)
		if (!runs_into_it(c, e->job, q->part[i]))
			return false;
	return q->part_count;
}
