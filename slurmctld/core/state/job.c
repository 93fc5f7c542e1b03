/* SPDX-License-Identifier: Apache-2.0
 *
 * The life of a job's record: made, in the lists, changed, and gone.  How its state moves is in
 * core/job/moves.c. */
#include <stdlib.h>

#include "slurmctld/core/state/depend_table.h"
#include "slurmctld/core/state/license.h"
#include "slurmctld/core/state/job_texts.h"
#include "slurmctld/core/state/records.h"
#include "wire/proto/state.h"

/* ---- life of a record -------------------------------------------------- */

struct job *job_new(void)
{
	struct job *j = mem_zalloc(sizeof(*j));

	j->rare = &job_rare_none;
	j->run = &job_run_none;
	j->ties = &job_ties_none;
	j->array_task_id = NO_VAL;
	j->timer = NEVER;
	return j;
}

static bool in_queue(const struct job *j)
{
	return job_is_pending(j) && !job_is_completing(j);
}

/* The scheduler is to look at the job again, before it does anything else. */
static void sched_mark(struct core *c, struct job *j)
{
	if (j->sched_marked)
		return;
	j->sched_marked = true;
	j->sched_next = NULL;
	*(c->sched_marks ? &c->sched_mark_last->sched_next : &c->sched_marks) = j;
	c->sched_mark_last = j;
}

void job_queue_follow(struct core *c, struct job *j)
{
	bool want = in_queue(j);

	if (!c->started || want == j->listed)
		return;
	j->listed = want;
	sched_mark(c, j);
	c->wants_sched = true;
}

void job_add(struct core *c, struct job *j)
{
	struct job *after = c->job_last;

	job_parts_settle(c, j);
	job_table_add(c, j);
	if (c->started)
		het_link(c, j);
	while (after && after->id > j->id)
		after = after->prev;
	j->prev = after;
	j->next = after ? after->next : c->job_first;
	if (j->next)
		j->next->prev = j;
	else
		c->job_last = j;
	if (after)
		after->next = j;
	else
		c->job_first = j;
	c->job_count++;
	namesake_add(c, j);
	depend_link(c, j);
	job_queue_follow(c, j);
}

void job_free(struct job *j)
{
	if (!j)
		return;
	while (j->steps) {
		struct step *s = j->steps;

		j->steps = s->next;
		step_free(s);
	}
	alloc_free(j->alloc);
	alloc_free(j->run->past);
	array_free(j->array);
	job_parts_free(j);
	free(j->charge);
	job_texts_free(j);
	free(j);
}

void job_remove(struct core *c, struct job *j)
{
	j->listed = false;
	for (struct job **p = &c->dirty_jobs; j->dirty && *p; p = &(*p)->dirty_next)
		if (*p == j) {
			*p = j->dirty_next;
			break;
		}
	het_unlink(c, j);
	job_table_remove(c, j);
	depend_unlink(c, j);
	licenses_holder_gone(c, j);
	*(j->prev ? &j->prev->next : &c->job_first) = j->next;
	*(j->next ? &j->next->prev : &c->job_last) = j->prev;
	c->job_count--;
	if (j->id + 1 >= c->next_job_id || (j->sluid & SLUID_TIME) >= c->next_sluid)
		c->dirty_meta = true;   /* the row that told a restart goes */
	core_row_gone(c, TAB_JOB, j->id);
	for (const struct step *s = j->steps; s; s = s->next)
		step_row_drop(c, j, s);
	if (j->has_progress)
		core_row_gone(c, TAB_PROGRESS, j->id);
	c->last_job_update = c->now;
	/* freed by the scheduler, which may still have it in its queue */
	j->removed = true;
	sched_mark(c, j);
}

void job_touch(struct core *c, struct job *j)
{
	j->gen++;
	c->last_job_update = c->now;
}

void job_dirty(struct core *c, struct job *j)
{
	j->steps_saved = false;
	step_dirty(c, j, NULL);
}

void step_dirty(struct core *c, struct job *j, struct step *s)
{
	if (s)
		s->saved = false;
	job_touch(c, j);
	if (j->dirty)
		return;
	j->dirty = true;
	j->dirty_next = c->dirty_jobs;
	c->dirty_jobs = j;
}

void job_save_later(struct core *c, struct job *j, enum job_rows what)
{
	bool listed = j->unsaved != JOB_ROWS_SAVED;

	if (what > j->unsaved)
		j->unsaved = (uint8_t)what;
	if (listed)
		return;
	if (c->unsaved_jobs == c->unsaved_jobs_cap) {
		c->unsaved_jobs_cap = c->unsaved_jobs_cap ? c->unsaved_jobs_cap * 2 : 64;
		c->unsaved_job = mem_realloc(c->unsaved_job,
					     c->unsaved_jobs_cap * sizeof(*c->unsaved_job));
	}
	c->unsaved_job[c->unsaved_jobs++] = j->id;
}

void job_progress(struct core *c, struct job *j)
{
	job_touch(c, j);
	job_save_later(c, j, JOB_ROWS_PROGRESS);
}

bool job_ended_suspended(const struct job *j)
{
	return j->run->suspend_time && j->run->end_time == j->run->suspend_time;
}

/* A slurmstepd pauses up to eleven seconds before it repeats its report. */
#define REPORT_SEC 15

int64_t job_heard_by(const struct core *c, const struct job *j)
{
	return j->batch && j->start_time < c->start_time ? c->start_time + REPORT_SEC : 0;
}

/* 12 bits of cluster, 42 of milliseconds, 10 of sequence: sorts by time. */
uint64_t job_next_sluid(struct core *c)
{
	uint64_t now = ((uint64_t)c->now_usec / 1000) << 10 & SLUID_TIME;
	uint64_t cluster = 2 + name_key(c->conf->clustername) % 4094;

	c->next_sluid = now > c->next_sluid ? now : c->next_sluid + 1;
	return cluster << 52 | c->next_sluid;
}

bool job_launch_failed(const struct core *c, struct job *j)
{
	if (j->batch < UINT8_MAX)
		j->batch++;
	if (j->batch <= c->conf->maxbatchrequeue)
		return false;
	j->batch = 1;
	return true;
}

bool reason_is_outside_queue(uint32_t reason)
{
	return reason == WAIT_ARRAY_TASK_LIMIT || reason == FAIL_ACCOUNT || reason == FAIL_QOS;
}

/* Can the scheduler foresee when a job starts that waits for this? */
static bool reason_has_plan(uint32_t reason)
{
	return reason == WAIT_NO_REASON || reason == WAIT_PRIORITY || reason == WAIT_RESOURCES ||
		reason == WAIT_NODE_NOT_AVAIL || reason == WAIT_RESERVATION;
}

void job_reason_note(struct job *j)
{
	if (job_is_running(j) || job_base(j) == JOB_SUSPENDED)  /* such a job waits for nothing */
		return;
	if (j->reason != WAIT_NO_REASON && j->reason != WAIT_PRIORITY && j->reason != WAIT_RESOURCES)
		j->reason_prev = j->reason;
}

void job_reason(struct core *c, struct job *j, uint32_t reason, const char *desc)
{
	if (j->reason == reason && streq(job_str(j, JS_STATE_DESC), desc))
		return;
	job_reason_note(j);
	if (job_is_pending(j) && !j->alloc && !reason_has_plan(reason) && job_str(j, JS_SCHED_NODES)) {
		j->start_time = 0;
		job_str_set(j, JS_SCHED_NODES, NULL);
	}
	j->reason = reason;
	job_str_set(j, JS_STATE_DESC, desc);
	job_touch(c, j);
}

const char *job_state_text(uint32_t state)
{
	static const char *const names[JOB_STATE_END] = {
		"PENDING", "RUNNING", "SUSPENDED", "COMPLETED", "CANCELLED", "FAILED", "TIMEOUT",
		"NODE_FAIL", "PREEMPTED", "BOOT_FAIL", "DEADLINE", "OUT_OF_MEMORY",
	};

	if (state == JOB_RESIZING)
		return "RESIZING";
	state &= JOB_STATE_BASE;
	return state < JOB_STATE_END ? names[state] : "UNKNOWN";
}
