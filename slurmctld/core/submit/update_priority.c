/* SPDX-License-Identifier: Apache-2.0
 *
 * Changes to a job's priority: hold, release, a number, nice. */
#include "slurmctld/core/submit/update_i.h"
#include "wire/proto/job.h"

#define SID_USER_HOLD 0x00000002u

static void update_hold(struct core *c, struct job *j, const struct change *k)
{
	bool user = !k->admin || k->d->alloc_sid == SID_USER_HOLD;

	if (j->priority)
		j->bitflags |= JOB_HELD_LATER;
	j->priority = 0;
	j->direct_prio = false;
	if (job_is_pending(j) && j->eligible_time <= c->now)
		j->eligible_time = 0;   /* until it is released */
	/* of one that runs it says who may release it when it is requeued */
	if (job_is_pending(j) || j->reason == WAIT_NO_REASON)
		job_reason(c, j, user ? WAIT_HELD_USER : WAIT_HELD, NULL);
}

static void update_release(struct core *c, struct job *j)
{
	if (!j->priority && j->run->exit_code && job_is_pending(j) && !job_is_completing(j))
		job_run(j)->exit_code = 0;      /* the last run's code is shown only while the job is held */
	if (!j->priority && job_is_pending(j) && j->eligible_time < c->now)
		j->eligible_time = 0;           /* a requeue or the controller has held it: that was no time in the queue */
	if (!j->priority)
		j->bitflags &= ~JOB_DEPENDS_LATER;
	j->direct_prio = false;
	j->priority = 1;
	j->priority = sched_priority(c, j);
	if (!job_str(j, JS_DEPENDENCY))
		j->bitflags &= ~JOB_DEPENDENT;
	job_move(c, j, j->state & ~(uint32_t)(JOB_SPECIAL_EXIT | JOB_REQUEUE_HOLD | JOB_RESV_DEL_HOLD));
	if (!j->eligible_time && !(j->bitflags & JOB_DEPENDENT))
		j->eligible_time = j->rare->begin_time > c->now ? j->rare->begin_time : c->now;
	if (j->rare->begin_time > c->now)
		job_reason(c, j, WAIT_TIME, NULL);
	else if (j->bitflags & JOB_DEPENDENT)
		job_reason(c, j, WAIT_DEPENDENCY, NULL);
	else if (j->reason != WAIT_PROLOG)
		job_reason(c, j, WAIT_NO_REASON, NULL);
}

/* SchedulerParameters=whole_hetjob: a hold, or its release, is for all components. */
static void others_follow(struct core *c, struct job *j, const struct change *k)
{
	struct job *l = het_is_whole(c) ? het_leader(c, j) : NULL;

	for (; l; l = l->ties->het_next) {
		if (l == j || job_is_finished(l) || !l->priority == !k->d->priority)
			continue;
		if (k->d->priority)
			update_release(c, l);
		else
			update_hold(c, l, k);
		depend_wake_name_soon(c, l);
		job_dirty(c, l);
		if (l->listed)
			sched_job_changed(c, l);
	}
}

static bool held_as_impossible(const struct job *j)
{
	return job_is_pending(j) && !j->priority && j->reason == FAIL_BAD_CONSTRAINTS;
}

/* A job that is held for BadConstraints keeps its eligible time when it may try again.  Only scontrol release sets that anew. */
static void release_impossible(struct core *c, struct job *j)
{
	int64_t since = j->eligible_time;

	update_release(c, j);
	if (since && j->eligible_time)
		j->eligible_time = since;
}

void jobs_release_impossible(struct core *c)
{
	for (struct job *j = c->job_first; j; j = j->next) {
		if (!held_as_impossible(j))
			continue;
		release_impossible(c, j);
		job_dirty(c, j);
		if (j->listed)
			sched_job_changed(c, j);
		c->wants_sched = true;
	}
}

enum err update_priority(struct core *c, struct job *j, const struct change *k)
{
	uint32_t want = k->d->priority;

	if (want == NO_VAL && held_as_impossible(j))    /* it may be possible now */
		release_impossible(c, j);
	if (want == NO_VAL)
		return E_OK;
	if (want == j->priority) {
		if (!k->admin && held_as_impossible(j))         /* other features are not to release it */
			update_hold(c, j, k);
		/* the words, such as those of a requeue, stay */
		if (!want && k->admin && (!job_is_running(j) || j->reason == WAIT_HELD_USER || j->reason == WAIT_HELD))
			job_reason(c, j, k->d->alloc_sid == SID_USER_HOLD ? WAIT_HELD_USER :
				   WAIT_HELD, job_str(j, JS_STATE_DESC));
		return E_OK;
	}
	if (!j->priority) {
		if (want != INFINITE)
			return E_JOB_HELD;
		if (!k->admin && j->reason != WAIT_HELD_USER && j->reason != WAIT_RESV_DELETED)
			return E_ACCESS_DENIED;
		update_release(c, j);
		others_follow(c, j, k);
		return E_OK;
	}
	if (!want) {
		update_hold(c, j, k);
		others_follow(c, j, k);
		return E_OK;
	}
	if (want == INFINITE) {
		if (k->admin) {
			j->nice = NICE_OFFSET;
			update_release(c, j);
		}
		return E_OK;
	}
	if (!k->admin && want > j->priority)
		return E_ACCESS_DENIED;
	j->nice = NICE_OFFSET;
	j->priority = want;
	if (!k->admin)
		return E_PRIO_RESET_FAIL;
	j->direct_prio = true;
	return E_OK;
}

enum err update_nice(struct core *c, struct job *j, const struct change *k)
{
	uint32_t want = k->d->nice, was = j->nice;
	int64_t p;

	if (want == NO_VAL || want == j->nice || (j->direct_prio && j->priority))
		return E_OK;
	if (!k->admin && want < NICE_OFFSET)
		return E_ACCESS_DENIED;
	j->nice = want;
	if (!j->priority || sched_is_multifactor(c))
		return E_OK;
	/* A priority at its lowest does not say how far below it nice went: counting back
	 * from there would lift the job above where it began. */
	if (j->priority <= PRIORITY_LEAST) {
		j->priority = sched_priority(c, j);
		return E_OK;
	}
	p = (int64_t)j->priority + (int64_t)was - (int64_t)want;
	j->priority = p < PRIORITY_LEAST ? PRIORITY_LEAST :
		      p > NO_VAL - 1 ? NO_VAL - 1 : (uint32_t)p;
	return E_OK;
}

void update_weigh(struct core *c, struct job *j)
{
	if (j->priority && !j->direct_prio && sched_is_multifactor(c))
		j->priority = sched_priority(c, j);
}
