/* SPDX-License-Identifier: Apache-2.0
 *
 * What becomes of jobs that wait for others, and when they are looked at again: those whom a start or an end may set
 * free, and no others. */
#include <stdlib.h>
#include <string.h>

#include "conf/suboptions.h"
#include "slurmctld/core/job/depend_i.h"

/* With more text of dependencies than this, those that wait for a job are not looked at when it ends, but once before
 * the scheduler's next pass, which takes its time in turns. */
#define WAKE_AT_ONCE (64 << 10)
/* Who cancels a chain of jobs does it one by one: the next must not start meanwhile. */
#define CANCELLED_PAUSE_SEC 2

/* ---- one job ----------------------------------------------------------- */

static bool kill_invalid(const struct core *c, const struct job *j)
{
	if (j->bitflags & KILL_INV_DEP)
		return true;
	if (j->bitflags & NO_KILL_INV_DEP)
		return false;
	return conf_sub_set(c->conf, CONF_SUB(schedulerparameters, kill_invalid_depend)) ||
	       conf_sub_set(c->conf, CONF_SUB(dependencyparameters, kill_invalid_depend));
}

#define TASKS_TOGETHER 64       /* more that are free at once keep their one record */

static enum depend_result task_test(struct core *c, const struct job *head, uint32_t task)
{
	struct job probe = *head;

	probe.array_task_id = task;
	probe.array = NULL;
	return depend_test(c, &probe);
}

static bool all_tasks_met(struct core *c, const struct job *head)
{
	bitset_foreach(i, head->array->pending)
		if (task_test(c, head, i) != DEPEND_MET)
			return false;
	return true;
}

static void task_free(struct core *c, struct job *j)
{
	job_str_set(j, JS_DEPENDENCY, NULL);
	j->bitflags &= ~JOB_DEPENDENT;
	job_reason(c, j, j->rare->begin_time > c->now ? WAIT_TIME : WAIT_NO_REASON, NULL);
	j->eligible_time = j->rare->begin_time > c->now ? j->rare->begin_time : c->now;
	job_dirty(c, j);
	sched_job_changed(c, j);
	c->wants_sched = true;
}

/* A task that need not wait with the others any more gets a record of its own. */
static void refresh_task(struct core *c, struct job *head, uint32_t task, struct effects *out)
{
	enum depend_result r = task_test(c, head, task);
	struct job *j;

	if (r == DEPEND_WAIT)
		return;
	j = array_split(c, head, task);
	if (r == DEPEND_MET)
		task_free(c, j);
	else if (j != head)
		depend_refresh(c, j, out);
}

#define RECORDS_SEEN 256        /* of an array's newest, beyond those that shall wait apart */

/* The first tasks that wait like this have records of their own, where users see each. */
static void first_tasks_apart(struct core *c, struct job *head, struct effects *out)
{
	uint32_t most = (uint32_t)conf_sub_number(c->conf, CONF_SUB(schedulerparameters, correspond_after_task_cnt));
	uint32_t records = 1;
	uint64_t left = (uint64_t)most + RECORDS_SEEN;

	for (const struct job *t = job_array_first(c, head->array_job_id); t && records < most && left--; t = job_array_next(t))
		records += t != head && job_is_pending(t);
	while (head->array && records++ < most) {
		struct job *task = array_split(c, head, head->array->first);

		if (task != head)
			depend_refresh(c, task, out);
	}
}

/* aftercorr: the tasks in `head` follow those of another array one by one.  only: the task to look at; NO_VAL: all. */
static void refresh_tasks(struct core *c, struct job *head, uint32_t only, struct effects *out)
{
	if (only != NO_VAL) {
		if (bitset_test(head->array->pending, only))
			refresh_task(c, head, only, out);
		return;
	}
	if (head->array->left > TASKS_TOGETHER && all_tasks_met(c, head)) {
		task_free(c, head);
		return;
	}
	first_tasks_apart(c, head, out);        /* in their order, so that the last task keeps the id of the array */
	for (uint32_t i = 0; head->array && (i = bitset_next(head->array->pending, i)) != UINT32_MAX; i++)
		refresh_task(c, head, i, out);
}

static void refresh(struct core *c, struct job *j, uint32_t task, struct effects *out)
{
	/* Held jobs too: what they wait for may be forgotten when they are released. */
	if (!job_is_pending(j) || !job_str(j, JS_DEPENDENCY))
		return;
	if (j->array && strcasestr(job_str(j, JS_DEPENDENCY), "aftercorr")) {
		if (j->priority)
			refresh_tasks(c, j, task, out);
		if (j->array && job_str(j, JS_DEPENDENCY))
			first_tasks_apart(c, j, out);
	}
	if (!job_str(j, JS_DEPENDENCY))
		return;
	switch (depend_test(c, j)) {
	case DEPEND_MET:
		job_str_set(j, JS_DEPENDENCY, NULL);
		j->bitflags &= ~JOB_DEPENDENT;
		if (j->reason == WAIT_DEPENDENCY || j->reason == WAIT_DEP_INVALID)
			job_reason(c, j, j->rare->begin_time > c->now ? WAIT_TIME : WAIT_NO_REASON, NULL);
		if (j->priority && (!j->eligible_time || j->eligible_time > c->now))
			j->eligible_time = j->rare->begin_time > c->now ? j->rare->begin_time : c->now;
		job_dirty(c, j);
		if (j->listed)
			sched_job_changed(c, j);
		c->wants_sched = true;
		break;
	case DEPEND_WAIT:
		depend_link(c, j);      /* one that was over and starts again left the list */
		depend_show_again(c, j);
		if (j->priority)
			job_reason(c, j, WAIT_DEPENDENCY, NULL);
		break;
	case DEPEND_NEVER:
		depend_show_again(c, j);
		if (j->reason != WAIT_DEP_INVALID && j->priority)
			mail_never_starts(c, j, out);
		if (j->priority || kill_invalid(c, j))
			job_reason(c, j, WAIT_DEP_INVALID, NULL);
		if (kill_invalid(c, j)) {
			depend_sum_forget(c, j->array_job_id);
			job_end(c, j, JOB_CANCELLED, out);
		}
		break;
	}
}

/* task: of an array's tasks that wait for their counterparts only that one is looked at; NO_VAL: all. */
static void depend_refresh_task(struct core *c, struct job *j, uint32_t task, struct effects *out)
{
	depend_sums_keep(c, true);
	refresh(c, j, task, out);
	depend_sums_keep(c, false);
}

void depend_refresh(struct core *c, struct job *j, struct effects *out)
{
	depend_refresh_task(c, j, NO_VAL, out);
}

/* ---- who is looked at -------------------------------------------------- */

static void wake_one(struct core *c, struct job *o, uint32_t task, struct effects *out)
{
	if (!job_is_finished(o))
		depend_refresh_task(c, o, task, out);
	if (job_is_finished(o) || !job_str(o, JS_DEPENDENCY))
		depend_unlink(c, o);
}

/* Looks at the jobs that wait under this key.  task: see depend_refresh_task(). */
static void wake_waiting(struct core *c, uint64_t what, uint32_t task, struct effects *out)
{
	uint32_t count, *id = depend_waiting(c, what, &count), kept = UINT32_MAX;

	for (uint32_t i = 0; i < count; i++) {
		struct job *o = job_find(c, id[i]);
		bool named = what & DEPEND_BY_NAME;

		if (!o || !o->ties->dep_listed || came_as(o) >= kept || (named && depend_name(o) != what))
			continue;
		if (named || !job_is_pending(o) ||
		    !depend_strike(c, o, (uint32_t)what, depend_key_of(what) == DEPEND_TASK ? depend_key_task(what) : NO_VAL))
			wake_one(c, o, task, out);
		/* who keeps a job of that name back keeps all the later ones back as well */
		if (named && job_is_pending(o) && depend_singleton(c, o) == DEPEND_WAIT)
			kept = came_as(o);
	}
	free(id);
}

/* Something has happened to the job, task or name of that key.  DEPEND_ENDED stands for a start, too. */
static void wake_for(struct core *c, uint64_t what, struct effects *out)
{
	uint32_t id = (uint32_t)what;

	depend_sums_keep(c, true);
	if (what & DEPEND_BY_NAME) {
		wake_waiting(c, what, NO_VAL, out);
	} else if (depend_key_of(what) == DEPEND_ENDED) {
		for (enum depend_of of = DEPEND_BEGUN; of <= DEPEND_ENDED; of++)
			if (depend_is_awaited(c, depend_key(of, id, 0)) && depend_may_be_met(c, of, id))
				wake_waiting(c, depend_key(of, id, 0), NO_VAL, out);
	} else {
		wake_waiting(c, depend_key(DEPEND_EACH_TASK, id, 0), depend_key_of(what) == DEPEND_TASK ? depend_key_task(what) : NO_VAL, out);
		wake_waiting(c, what, NO_VAL, out);
	}
	depend_sums_keep(c, false);
}

static void woken_add(struct core *c, uint64_t what)
{
	if (c->dep_woken_count && c->dep_woken[c->dep_woken_count - 1] == what)
		return;
	if (c->dep_woken_count == c->dep_woken_cap) {
		c->dep_woken_cap = c->dep_woken_cap ? c->dep_woken_cap * 2 : 16;
		c->dep_woken = mem_realloc(c->dep_woken, c->dep_woken_cap * sizeof(*c->dep_woken));
	}
	c->dep_woken[c->dep_woken_count++] = what;
}

/* The last of the list, down to so many.  Ending a job that can never run wakes others in
 * turn: they join it. */
static void wake_run(struct core *c, uint32_t left, struct effects *out)
{
	if (c->dep_busy)
		return;
	c->dep_busy = true;
	while (c->dep_woken_count > left)
		wake_for(c, c->dep_woken[--c->dep_woken_count], out);
	c->dep_busy = false;
}

void depend_wake_task_soon(struct core *c, const struct job *j, uint32_t task)
{
	if (!c->started || !c->dep_first)
		return;
	if (c->singletons && !job_is_running(j))        /* else it is in the way of all that have its name */
		woken_add(c, depend_name(j));
	woken_add(c, depend_key(DEPEND_ENDED, j->id, 0));
	if (j->array_job_id) {
		woken_add(c, task >= DEPEND_TASKS ? depend_key(DEPEND_SOME_TASK, j->array_job_id, 0) : depend_key(DEPEND_TASK, j->array_job_id, task));
		if (j->array_job_id != j->id)
			woken_add(c, depend_key(DEPEND_ENDED, j->array_job_id, 0));
	}
	c->dep_later = c->wants_sched = true;
}

static void depend_wake_soon(struct core *c, const struct job *j)
{
	depend_wake_task_soon(c, j, j->array ? NO_VAL : j->array_task_id);
}

void depend_wake_name_soon(struct core *c, const struct job *j)
{
	if (!c->started || !c->singletons)
		return;
	woken_add(c, depend_name(j));
	c->dep_later = c->wants_sched = true;
}

/* No longer than it is remembered. */
static int64_t cancelled_pause(const struct core *c)
{
	int64_t age = c->conf->minjobage;

	return age && age < CANCELLED_PAUSE_SEC ? age : CANCELLED_PAUSE_SEC;
}

/* Until when those that wait for a cancelled job are not looked at: counted from its end,
 * which a restart knows, too.  The clock may have been set back since. */
static int64_t cancelled_until(const struct core *c, const struct job *j)
{
	return (j->run->end_time < c->now ? j->run->end_time : c->now) + cancelled_pause(c);
}

/* In order of time.  job_id 0: all that wait for others. */
static void cancelled_put(struct core *c, uint32_t job_id, int64_t at)
{
	uint32_t i = c->dep_cancelled_count;

	if (c->dep_cancelled_count == c->dep_cancelled_cap) {
		c->dep_cancelled_cap = c->dep_cancelled_cap ? c->dep_cancelled_cap * 2 : 16;
		c->dep_cancelled = mem_realloc(c->dep_cancelled, c->dep_cancelled_cap *
					       sizeof(*c->dep_cancelled));
	}
	for (; i && c->dep_cancelled[i - 1].at > at; i--)
		c->dep_cancelled[i] = c->dep_cancelled[i - 1];
	c->dep_cancelled[i] = (struct core_timer){ at, job_id };
	c->dep_cancelled_count++;
}

void depend_start(struct core *c, struct effects *out)
{
	int64_t at = 0;

	for (const struct job *j = c->job_first; j; j = j->next)
		if (job_base(j) == JOB_CANCELLED && cancelled_until(c, j) > at)
			at = cancelled_until(c, j);
	if (at > c->now)
		cancelled_put(c, 0, at);
	else
		depend_wake_all(c, out);
}

int64_t depend_due(const struct core *c)
{
	return c->dep_cancelled_count ? c->dep_cancelled[0].at : NEVER;
}

void depend_run(struct core *c, struct effects *out)
{
	uint32_t n = 0;

	bool all = false;

	while (n < c->dep_cancelled_count && c->dep_cancelled[n].at <= c->now) {
		uint32_t id = c->dep_cancelled[n++].job_id;
		const struct job *j = id ? job_find(c, id) : NULL;

		all |= !id;
		if (j)
			depend_wake_soon(c, j);
	}
	if (!n)
		return;
	c->dep_cancelled_count -= n;
	memmove(c->dep_cancelled, c->dep_cancelled + n,
		c->dep_cancelled_count * sizeof(*c->dep_cancelled));
	if (all)
		depend_wake_all(c, out);
	depend_wake_late(c, out);
}

void depend_wake(struct core *c, const struct job *j, struct effects *out)
{
	uint32_t before = c->dep_woken_count;
	bool later = c->dep_later;

	if (!c->started || !c->dep_first)
		return;
	if (job_base(j) == JOB_CANCELLED && !c->dep_busy && cancelled_until(c, j) > c->now) {
		cancelled_put(c, j->id, cancelled_until(c, j));
		sched_keep_for_successors(c, j, cancelled_until(c, j));
		return;
	}
	depend_wake_soon(c, j);
	if (c->dep_bytes > WAKE_AT_ONCE || c->dep_busy)
		return;
	wake_run(c, before, out);
	c->dep_later = later || c->dep_woken_count;
}

static int what_cmp(const void *a, const void *b)
{
	uint64_t x = *(const uint64_t *)a, y = *(const uint64_t *)b;

	return (x > y) - (x < y);
}

void depend_wake_late(struct core *c, struct effects *out)
{
	uint32_t n = 0;

	if (!c->dep_later)
		return;
	if (c->dep_woken_count)
		qsort(c->dep_woken, c->dep_woken_count, sizeof(*c->dep_woken), what_cmp);
	for (uint32_t i = 0; i < c->dep_woken_count; i++)
		if (!n || c->dep_woken[n - 1] != c->dep_woken[i])
			c->dep_woken[n++] = c->dep_woken[i];
	c->dep_woken_count = n;
	wake_run(c, 0, out);
	c->dep_later = false;
}

void depend_wake_all(struct core *c, struct effects *out)
{
	struct job *next;

	depend_sums_keep(c, true);
	for (struct job *o = c->dep_first; o; o = next) {
		next = o->ties->dep_next;
		wake_one(c, o, NO_VAL, out);
	}
	depend_sums_keep(c, false);
	wake_run(c, 0, out);
	c->dep_later = false;
}
