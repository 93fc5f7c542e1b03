/* SPDX-License-Identifier: Apache-2.0
 *
 * When does which job need a look?  A heap of (time, job id), filled lazily:
 * an entry counts only while it is the job's own idea of its next time, so
 * nothing is ever searched for or removed. */
#include <signal.h>
#include <stdlib.h>

#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/job/jobs.h"
#include "slurmctld/core/sched/preempt.h"
#include "slurmctld/core/job/orders.h"
#include "slurmctld/core/state/resv.h"
#include "wire/proto/step.h"

/* Nodes that do not report the end of a job are told again. */
#define KILL_AGAIN_SEC 120
/* So long the next task of an array with a throttle waits for the nodes of the one that has ended. */
#define TURN_SEC 10
/* The longest time for which an ended job still counts for limits and for singletons. */
#define LINGER_SEC 2
/* The warning of --signal comes no sooner than this after a job's start. */
#define WARN_LEAST_SEC 2
/* How exactly delays of dependencies are kept. */
#define DEPEND_DELAY_SEC 15

static int64_t timer_sooner(int64_t a, int64_t b)
{
	return b && b < a ? b : a;
}

/* A component waits for the nodes of the others. */
static bool waits_for_component(const struct core *c, const struct job *j)
{
	for (const struct job *k = het_leader(c, j); k; k = k->ties->het_next)
		if (job_is_running(k) && k->state & JOB_CONFIGURING)
			return true;
	return false;
}

/* When the warning of --signal is due.  If it is due at the start, the script first gets a moment to set its trap. */
static int64_t warn_due(const struct job *j)
{
	int64_t t = j->run->end_time - j->rare->warn_time;

	return t > j->start_time + WARN_LEAST_SEC ? t : j->start_time + WARN_LEAST_SEC;
}

/* When the job is ended for its time limit. */
static int64_t limit_due(const struct core *c, const struct job *j)
{
	int64_t t = job_limit_end(c, j), heard = job_heard_by(c, j);

	return t < heard ? heard : t;
}

static int64_t running_due(const struct core *c, const struct job *j)
{
	int64_t t;

	/* The job's time has not begun, but its GraceTime may have. */
	if (j->state & JOB_CONFIGURING)
		return j->run->preempt_time ? j->run->end_time : NEVER;
	t = timer_sooner(limit_due(c, j), job_memory_due(j));
	/* The end of a GraceTime is no time limit: neither --signal nor mail warns of it. */
	t = timer_sooner(t, j->run->preempt_time ? j->run->end_time : mail_time_due(j));
	if (j->rare->warn_time && !j->run->warned && j->run->end_time && !j->run->preempt_time)
		t = timer_sooner(t, warn_due(j));
	for (const struct step *s = j->steps; s; s = s->next)
		t = timer_sooner(t, s->kill_time);
	return timer_sooner(t, j->run->kill_time);
}

/* The first second in which a pending job can no longer be done in time. */
static int64_t too_late(const struct job *j)
{
	uint32_t min = j->rare->time_min_min && j->rare->time_min_min != NO_VAL ? j->rare->time_min_min :
		j->time_limit_min;

	if (!j->rare->deadline || !min || min == NO_VAL || min == INFINITE)
		return j->rare->deadline;
	return j->rare->deadline - (int64_t)min * 60 + 1;
}

static int64_t pending_due_at(const struct core *c, const struct job *j)
{
	int64_t t = timer_sooner(j->rare->begin_time > c->now ? j->rare->begin_time : NEVER, too_late(j));
	const char *dep = job_str(j, JS_DEPENDENCY);

	/* "after:12+5": nothing happens when the five minutes are over. */
	if (dep && strchr(dep, '+'))
		t = timer_sooner(t, (c->now / DEPEND_DELAY_SEC + 1) * DEPEND_DELAY_SEC);
	return t;
}

/* The first record of an array has its throttle, and speaks for tasks that never had a record: it goes last.  The few
 * tasks of which its mail will tell stay until all have ended. */
static int64_t purge_due(const struct core *c, const struct job *j)
{
	int64_t at = het_purge_at(c, j);

	if (at > c->now || (j->id != j->array_job_id && !mail_needs_task(c, j)))
		return at;
	for (const struct job *t = job_array_first(c, j->array_job_id); t; t = job_array_next(t)) {
		int64_t own = het_purge_at(c, t);

		if (!job_is_finished(t) || (t != j && job_is_completing(t)))
			return c->now + c->conf->minjobage;
		if (t != j && j->id == j->array_job_id && at <= (own > c->now ? own : c->now))
			at = (own > c->now ? own : c->now) + 1;
	}
	return at;
}

static int64_t job_due(const struct core *c, const struct job *j)
{
	if (job_is_completing(j))
		return j->time_last_active + (j->lingers ? LINGER_SEC : j->keeps_turn ? TURN_SEC : KILL_AGAIN_SEC);
	switch (job_base(j)) {
	case JOB_PENDING:
		return pending_due_at(c, j);
	case JOB_RUNNING:
		return running_due(c, j);
	case JOB_SUSPENDED:
		return j->run->preempt_time && preempt_mode_of(c, j) != PREEMPT_MODE_SUSPEND ? j->run->end_time : NEVER;
	default:
		/* components go with their leader */
		if (!c->conf->minjobage || (het_is_part(j) && het_leader(c, j)))
			return NEVER;
		return purge_due(c, j);
	}
}

static void heap_push(struct core *c, struct core_timer t)
{
	uint32_t i = c->timer_count;

	if (i == c->timer_cap) {
		c->timer_cap = i ? i * 2 : 64;
		c->timers = mem_realloc(c->timers, c->timer_cap * sizeof(t));
	}
	c->timer_count++;
	while (i && c->timers[(i - 1) / 2].at > t.at) {
		c->timers[i] = c->timers[(i - 1) / 2];
		i = (i - 1) / 2;
	}
	c->timers[i] = t;
}

static struct core_timer heap_pop(struct core *c)
{
	struct core_timer top = c->timers[0], last = c->timers[--c->timer_count];
	uint32_t i = 0, child;

	while ((child = 2 * i + 1) < c->timer_count) {
		if (child + 1 < c->timer_count && c->timers[child + 1].at < c->timers[child].at)
			child++;
		if (c->timers[child].at >= last.at)
			break;
		c->timers[i] = c->timers[child];
		i = child;
	}
	if (c->timer_count)
		c->timers[i] = last;
	return top;
}

static void timer_set_to(struct core *c, struct job *j, int64_t t)
{
	if (t == j->timer)
		return;
	j->timer = t;
	if (t != NEVER)
		heap_push(c, (struct core_timer){ t, j->id });
}

void timer_set(struct core *c, struct job *j)
{
	timer_set_to(c, j, job_due(c, j));
}

static void pending_due(struct core *c, struct job *j, struct effects *out)
{
	if (time_due(too_late(j), c->now)) {
		job_run(j)->exit_code = 1;
		job_reason(c, j, FAIL_DEADLINE, NULL);
		job_end(c, j, JOB_DEADLINE, out);
		return;
	}
	depend_refresh(c, j, out);
	if (!job_is_pending(j))
		return;
	if (j->bitflags & JOB_DEPENDENT && time_due(j->eligible_time, c->now)) {        /* its begin time was not all it waits for */
		j->eligible_time = 0;
		job_dirty(c, j);
	}
	if (!j->accrue_time && !(j->bitflags & JOB_DEPENDENT) && c->accounts && c->accounts->limits_aging)
		job_dirty(c, j);        /* the job may get a place among those that age */
	sched_job_changed(c, j);
	c->wants_sched = true;
	job_touch(c, j);
}

static void running_warn(struct core *c, struct job *j, struct effects *out)
{
	uint16_t flags = j->rare->warn_flags & KILL_JOB_BATCH ? KILL_JOB_BATCH : KILL_STEPS_ONLY;
	struct bitset *nodes;

	if (!j->rare->warn_time || j->run->warned || !j->run->end_time || c->now < warn_due(j) || !j->alloc)
		return;
	job_run(j)->warned = 1;
	job_dirty(c, j);
	nodes = flags == KILL_JOB_BATCH ? effects_bitset(out, c->node_count) : j->alloc->nodes;
	if (flags == KILL_JOB_BATCH)
		bitset_set(nodes, job_batch_node(c, j));
	effect_signal(c, out, j, NO_VAL, SIGCONT, flags, nodes);        /* a stopped program does not hear */
	effect_signal(c, out, j, NO_VAL, j->rare->warn_signal, flags, nodes);
	job_move(c, j, j->rare->warn_signal == SIGSTOP ? j->state | JOB_STOPPED : j->state & ~(uint32_t)JOB_STOPPED);
}

/* The words for a job that ends with its reservation; NULL: it ends at its own limit. */
static const char *reservation_over(const struct core *c, const struct job *j, struct effects *out)
{
	if (!c->resv_first || resv_job_end(c, j) != job_limit_end(c, j))
		return NULL;
	return arena_printf(&out->mem, "Reservation %s, which this job was running under, has ended", resv_of_job(c, j)->name);
}

static void job_timer(struct core *c, struct job *j, struct effects *out)
{
	if (j->lingers && job_is_completing(j)) {
		j->lingers = false;
		if (j->keeps_turn && sched_ready(c) > 1)        /* another job could take the next task's turn meanwhile */
			array_task_ended(c, j);
		assoc_job_follow(c, j);
		depend_wake(c, j, out);
		c->wants_sched = true;
	} else if (j->keeps_turn && job_is_completing(j)) {
		array_task_ended(c, j);
	} else if (job_is_completing(j)) {
		j->time_last_active = c->now;
		job_terminate_nodes(c, j, REQUEST_TERMINATE_JOB, out);
	} else if (job_is_pending(j)) {
		pending_due(c, j, out);
	} else if (job_is_running(j)) {
		bool configuring = j->state & JOB_CONFIGURING || waits_for_component(c, j);

		if (!configuring && !j->run->preempt_time) {
			running_warn(c, j, out);
			mail_time(c, j, out);
		}
		if (!configuring)
			job_memory_look(c, j, out);
		if (j->run->preempt_time && c->now >= j->run->end_time)
			job_preempt_due(c, j, out);
		else if (!configuring && c->now >= limit_due(c, j))
			job_timed_out(c, j, reservation_over(c, j, out), out);
		else
			steps_time_limits(c, j, out);
	} else if (job_base(j) == JOB_SUSPENDED) {
		if (c->now >= job_due(c, j))
			job_preempt_due(c, j, out);
	} else if (job_is_finished(j) && c->now >= purge_due(c, j)) {
		job_purge(c, j, out);
		return;
	}
	timer_set(c, j);
}

void timer_run(struct core *c, struct effects *out)
{
	while (c->timer_count && c->timers[0].at <= c->now) {
		struct core_timer t = heap_pop(c);
		struct job *j = job_find(c, t.job_id);

		if (!j || j->timer != t.at)
			continue;
		j->timer = NEVER;
		job_timer(c, j, out);
		/* What could not be done now is tried in the next second, and not in an endless loop. */
		j = job_find(c, t.job_id);
		if (j && j->timer == t.at)
			timer_set_to(c, j, c->now + 1);
	}
}

void timer_drop_all(struct core *c)
{
	free(c->timers);
	c->timers = NULL;
	c->timer_count = c->timer_cap = 0;
}
