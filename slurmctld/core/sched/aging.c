/* SPDX-License-Identifier: Apache-2.0
 *
 * Priorities that change while jobs wait.  Every PriorityCalcPeriod the multifactor
 * priority of each pending job is computed anew, so that its age counts.  What an
 * administrator set, and holds, stay.  Nothing of it is persistent: a restart
 * computes it again. */
#include "slurmctld/core/sched/aging.h"

#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/sched/gate.h"
#include "slurmctld/core/sched/sched_i.h"

/* A large queue is gone through in slices, one a tick. */
#define AGING_SLICE 2048
#define PLACEMENT_COST 32               /* a look at all nodes counts as so many jobs of a slice */

#define INCR_ONLY BIT(6)                /* PriorityFlags */

/* Where only so many jobs may age (MaxJobsAccrue), those that found no place get one that is free
 * now: of an array as many tasks as there is room for, each with a record of its own from then on. */
static void aging_begin(struct core *c, struct job *j)
{
	uint32_t room;

	if (!c->accounts || !c->accounts->limits_aging || !job_is_pending(j) || j->accrue_time)
		return;
	for (room = j->array && j->priority && !(j->bitflags & JOB_DEPENDENT) &&
	     j->rare->begin_time <= c->now ? assoc_room_to_age(c, j) : 0;
	     room && j->array && room < j->array->left; room--) {
		struct job *task = array_split(c, j, j->array->first);

		task->accrue_time = c->now;
		assoc_job_follow(c, task);
		sched_job_changed(c, task);
	}
	assoc_job_age(c, j);
	if (!j->accrue_time)
		return;
	job_dirty(c, j);
	assoc_job_follow(c, j);
}

struct slice {
	uint32_t spent;
	uint32_t request, cpus;         /* the last request that was placed, and what it got: equal jobs come in a row */
};

/* PriorityWeightJobSize counts the CPUs that a waiting job will get, such as all of a node with --exclusive.  They are
 * found once for each request. */
static void note_cpus(struct core *c, const struct job *j, struct slice *s)
{
	uint32_t request;

	if (!c->conf->priorityweightjobsize || !j->wait || j->alloc || !j->part || part_refuses(c, j, j->part))
		return;
	request = sched_request_there(c, j);
	if (j->wait->cpus_request == request)
		return;
	if (s->request != request) {
		s->request = request;
		s->cpus = sched_size_when_empty(c, j).cpus;
		s->spent += PLACEMENT_COST;
	}
	j->wait->cpus = s->cpus;
	j->wait->cpus_request = request;
}

static void aging_job(struct core *c, struct job *j, struct slice *s)
{
	uint32_t p;

	aging_begin(c, j);
	if (!sched_is_multifactor(c) || j->direct_prio || !sched_priority_lives(c, j))
		return;
	note_cpus(c, j, s);
	p = sched_priority(c, j);
	if (p == j->priority || (p < j->priority && c->conf->priorityflags & INCR_ONLY))
		return;
	j->priority = p;
	if (c->conf->priorityflags & INCR_ONLY)         /* the highest that it has had cannot be worked out again */
		job_dirty(c, j);
	else
		job_touch(c, j);
	if (!j->listed)
		return;
	sched_job_changed(c, j);
	c->wants_sched |= job_is_pending(j);
}

/* The job with the lowest id from that on. */
static struct job *aging_from(const struct core *c, uint32_t id)
{
	struct job *j = job_find(c, id);

	for (j = j ? j : c->job_first; j && j->id < id; j = j->next)
		;
	return j;
}

void aging_run(struct core *c)
{
	struct job *j;

	if (!sched_is_multifactor(c) && !(c->accounts && c->accounts->limits_aging)) {
		c->aging_at = NEVER;
		return;
	}
	if (c->now < c->aging_at)
		return;
	j = aging_from(c, c->aging_next);
	for (struct slice s = { 0 }; j && s.spent < AGING_SLICE; s.spent++, j = j->next)
		aging_job(c, j, &s);
	c->aging_next = j ? j->id : 0;
	c->aging_at = j ? c->now : c->now + c->conf->prioritycalcperiod;
	c->aging_rested = c->now + c->job_count / AGING_SLICE;  /* a slice a second, on average */
}
