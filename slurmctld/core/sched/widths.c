/* SPDX-License-Identifier: Apache-2.0
 *
 * How many nodes a waiting job needs that has named no number: as many as it would get in its empty partition.  That is
 * only shown (NODES of squeue), so it is worked out after a pass, and with a limit on the work of each second. */
#include <stdlib.h>

#include "slurmctld/core/sched/sched_i.h"

#define WORK_EACH_SECOND 16384          /* jobs that are looked at */
#define PLACEMENT_COST 256              /* a look at all nodes counts as so many jobs */
#define ANSWERS 256

struct widths {
	uint32_t *id, count, room;      /* jobs that have come or changed; the newest is looked at first */
	int64_t second;
	uint32_t spent;                 /* in that second */
	struct width answer[ANSWERS];   /* by request modulo ANSWERS: many jobs ask for the same */
};

static bool width_is_open(const struct job *j)
{
	const char *features = job_str(j, JS_FEATURES);

	return job_is_pending(j) && j->part && !value_or(j->max_nodes, 0) &&
		(value_or(j->num_tasks, 0) > 1 || job_str(j, JS_TRES_PER_JOB) || (features && strchr(features, '*')));
}

void width_ask(struct sched *s, struct job *j)
{
	struct widths *w;

	if (!width_is_open(j)) {
		j->wait->width = (struct width){ 0 };
		return;
	}
	if (j->queued->width_asked)
		return;
	j->queued->width_asked = true;
	w = s->widths = s->widths ? s->widths : mem_zalloc(sizeof(*w));
	if (w->count == w->room) {
		w->room = w->room ? 2 * w->room : 64;
		w->id = mem_realloc(w->id, w->room * sizeof(*w->id));
	}
	w->id[w->count++] = j->id;
}

static void width_find(struct core *c, struct widths *w, struct job *j)
{
	uint32_t request = sched_request_there(c, j);
	struct width *answer = &w->answer[request % ANSWERS];

	if (j->wait->width.request == request)
		return;
	if (answer->request != request || job_str(j, JS_RESERVATION)) {         /* a reservation changes without its partition */
		*answer = (struct width){ request, sched_size_when_empty(c, j).nodes };
		w->spent += PLACEMENT_COST;
	}
	if (answer->nodes != j->wait->width.nodes)
		job_touch(c, j);
	j->wait->width = *answer;
}

void widths_find(struct core *c)
{
	struct widths *w = c->sched->widths;

	if (!w || !w->count)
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
	const struct widths *w = c->sched->widths;

	return !w || !w->count ? NEVER : w->second == c->now ? c->now + 1 : c->now;
}

void widths_free(struct sched *s)
{
	if (s->widths)
		free(s->widths->id);
	free(s->widths);
}
