/* SPDX-License-Identifier: Apache-2.0
 *
 * How many nodes a waiting job needs that has named no number: as many as it would get in its empty partition.  That is
 * only shown (NODES of squeue), so it is worked out after a pass, and with a limit on the work of each second. */
#include "slurmctld/core/sched/sched_i.h"

#define WORK_EACH_SECOND 16384          /* jobs that are looked at */
#define PLACEMENT_COST 256              /* a placement counts as so many jobs, and each node that it takes as one more */
#define NODES_AS_ONE_JOB 8              /* the nodes that a placement looks at count, too */

static void width_find(struct core *c, struct widths *w, struct job *j)
{
	uint32_t request = sched_request_there(c, j);
	struct width *answer = &w->answer[request % WIDTH_ANSWERS];

	if (j->wait->width.request == request)
		return;
	if (answer->request != request || job_str(j, JS_RESERVATION)) {         /* a reservation changes without its partition */
		*answer = (struct width){ request, sched_size_when_empty(c, j).nodes };
		w->spent += PLACEMENT_COST + answer->nodes + c->node_count / NODES_AS_ONE_JOB;
	}
	if (answer->nodes != j->wait->width.nodes)
		job_touch(c, j);
	j->wait->width = *answer;
}

void widths_find(struct core *c)
{
	struct widths *w = &c->sched->widths;

	if (!w->count)
		return;
	if (w->second != c->now)
		w->spent = 0;
	w->second = c->now;
	sched_follow(c);
	while (w->count && w->spent < WORK_EACH_SECOND) {
		struct job *j = job_find(c, w->id[--w->count]);

		if (!j || !j->queued)
			continue;
		j->queued->width_asked = false;
		if (!width_is_open(j))
			continue;
		w->spent++;
		width_find(c, w, j);
	}
}

int64_t widths_due(const struct core *c)
{
	const struct widths *w = &c->sched->widths;

	return !w->count ? NEVER : w->second == c->now ? c->now + 1 : c->now;
}
