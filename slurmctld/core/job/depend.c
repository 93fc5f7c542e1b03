/* SPDX-License-Identifier: Apache-2.0
 *
 * Dependencies: the text is kept as it is shown, "afterok:12_3(unfulfilled)",
 * a condition each (those that are met leave it), and looked at again when a
 * job it names starts or ends. */
#include <stdlib.h>
#include <strings.h>

#include "conf/suboptions.h"
#include "slurmctld/core/job/jobs.h"
#include "slurmctld/core/state/depend_list.h"
#include "slurmctld/core/state/past.h"
#include "wire/base/strbuf.h"

#define EXPANDED_MAX (1 << 20)          /* bytes that "12_[1-9]" may become */
#define CIRCLE_BYTES (16 << 20)
/* With more text of dependencies than this, or more tasks in its array, those that wait for a
 * job are not looked at when it ends, but once before the scheduler's next pass, which takes
 * its time in turns. */
#define WAKE_AT_ONCE (64 << 10)
#define WAKE_TASKS   1000
/* Who cancels a chain of jobs does it one by one: the next must not start meanwhile. */
#define CANCELLED_PAUSE_SEC 2

typedef bool (*depend_check)(const struct core *c, const struct cond *d, const struct job *j);

static bool all_of_array(struct core *c, const struct cond *d, depend_check f)
{
	bool any = false;

	for (struct job *t = job_array_first(c, d->job_id); t; t = job_array_next(t)) {
		any = true;
		if (!f(c, d, t))
			return false;
	}
	return any;
}

static bool depend_ended(const struct core *c, const struct cond *d, const struct job *j)
{
	(void)c, (void)d;
	return job_is_finished(j) && !job_is_completing(j);
}

static bool ended_ok(const struct core *c, const struct cond *d, const struct job *j)
{
	return depend_ended(c, d, j) && job_base(j) == JOB_COMPLETE;
}

/* Its nodes are there, and that was long enough ago. */
static bool depend_begun(const struct core *c, const struct cond *d, const struct job *j)
{
	return !job_is_pending(j) && !(job_is_running(j) && j->state & JOB_CONFIGURING) &&
	       c->now >= j->start_time + (int64_t)d->delay_min * 60;
}

/* Not in the way its user wanted: scontrol requeuehold state=SpecialExit.  Of an array the record counts that
 * had all tasks at first. */
static bool ended_special(const struct job *j)
{
	return j && j->state & JOB_SPECIAL_EXIT;
}

/* A task came with its array, though it got its id later. */
static uint32_t came_as(const struct job *j)
{
	return j->array_job_id ? j->array_job_id : j->id;
}

/* A job that is being submitted has no id yet: all others came before it. */
static bool came_before(const struct job *o, const struct job *j)
{
	return !j->id || (came_as(o) == came_as(j) ? o->id < j->id : came_as(o) < came_as(j));
}

static enum depend_result depend_singleton(struct core *c, const struct job *j)
{
	const char *name = job_str(j, JS_NAME);

	for (struct job *o = c->job_first; o; o = o->next) {
		if (o == j || o->uid != j->uid || !streq(job_str(o, JS_NAME), name) ||
		    (j->rare->het_job_id && o->rare->het_job_id == j->rare->het_job_id))
			continue;
		if (job_is_running(o) || job_base(o) == JOB_SUSPENDED || (o->lingers && job_is_completing(o)) ||
		    (job_is_pending(o) && came_before(o, j)))
			return DEPEND_WAIT;
	}
	return DEPEND_MET;
}

static enum depend_result one_job(struct core *c, const struct cond *d, const struct job *o)
{
	switch (d->kind) {
	case AFTER:
		return depend_begun(c, d, o) ? DEPEND_MET : DEPEND_WAIT;
	case AFTER_ANY:
	case AFTER_BURST:       /* nothing is staged out here */
		return depend_ended(c, d, o) ? DEPEND_MET : DEPEND_WAIT;
	case AFTER_NOT_OK:
		if (ended_special(o))
			return DEPEND_MET;
		if (!depend_ended(c, d, o))
			return DEPEND_WAIT;
		return job_base(o) == JOB_COMPLETE ? DEPEND_NEVER : DEPEND_MET;
	default:
		if (!depend_ended(c, d, o))
			return DEPEND_WAIT;
		return job_base(o) == JOB_COMPLETE ? DEPEND_MET : DEPEND_NEVER;
	}
}

/* Did this task fail, which has no record? */
static bool task_failed(const struct core *c, const struct cond *d, uint32_t task)
{
	const struct past *p = past_of_array(c, d->job_id);

	return p && p->failed && task < p->failed->bits && bitset_test(p->failed, task);
}

/* Did a task fail that has no record any more? */
static bool failed_and_gone(const struct core *c, const struct cond *d)
{
	const struct past *p = past_of_array(c, d->job_id);

	return p && p->failed && job_array_first(c, d->job_id);
}

static bool array_ended_ok(struct core *c, const struct cond *d)
{
	return all_of_array(c, d, ended_ok) && !failed_and_gone(c, d);
}

static enum depend_result whole_array(struct core *c, const struct cond *d)
{
	switch (d->kind) {
	case AFTER:
		return all_of_array(c, d, depend_begun) ? DEPEND_MET : DEPEND_WAIT;
	case AFTER_ANY:
	case AFTER_BURST:
		return all_of_array(c, d, depend_ended) ? DEPEND_MET : DEPEND_WAIT;
	case AFTER_NOT_OK:
		if (ended_special(job_find(c, d->job_id)))
			return DEPEND_MET;
		if (!all_of_array(c, d, depend_ended))
			return DEPEND_WAIT;
		return array_ended_ok(c, d) ? DEPEND_NEVER : DEPEND_MET;
	default:
		if (!all_of_array(c, d, depend_ended))  /* a task that failed may run again */
			return DEPEND_WAIT;
		return array_ended_ok(c, d) ? DEPEND_MET : DEPEND_NEVER;
	}
}

static enum depend_result cond_test(struct core *c, const struct job *j, const struct cond *d)
{
	const struct job *o = job_find(c, d->job_id);
	uint32_t task = d->task;

	/* What has failed stays so, though the other job runs again or is forgotten. */
	if (d->failed)
		return DEPEND_NEVER;
	/* While it is held, others of its name may come first. */
	if (d->kind == SINGLETON)
		return j->priority ? depend_singleton(c, j) : DEPEND_WAIT;
	if (d->kind == AFTER_CORR && j->array && job_array_first(c, d->job_id))
		return DEPEND_WAIT;     /* refresh_tasks() asks for each task */
	/* a task without one of its number there waits for all of them */
	if (d->kind == AFTER_CORR && j->array_job_id && j->array_task_id != NO_VAL &&
	    job_find_task(c, d->job_id, j->array_task_id))
		task = j->array_task_id;
	if (task != NO_VAL && task != INFINITE) {
		o = job_find_task(c, d->job_id, task);
		if (o && o->array && !job_is_finished(o))
			return DEPEND_WAIT;
	} else if (job_array_first(c, d->job_id)) {
		return whole_array(c, d);
	}
	/* Ended long ago and forgotten: counts as over. */
	if (!o)
		return d->kind == (task_failed(c, d, task) ? AFTER_OK : AFTER_NOT_OK) ? DEPEND_NEVER : DEPEND_MET;
	return one_job(c, d, o);
}

struct check {
	struct core *c;
	struct job *j;
	enum err rc;
	bool any, met, wait, never;
};

/* ---- as it is shown ---------------------------------------------------- */

struct shown {
	struct core *c;
	struct job *j;
	struct strbuf text;
	const char *sep;
	bool judge;                     /* else nothing was looked at yet */
	struct cond *met;               /* hash of those that are in text; BAD: free */
	size_t met_size;                /* a power of two */
};

/* A condition counts once: the same job in the same way, whatever the delay. */
static bool shown_before(struct shown *s, const struct cond *d)
{
	uint64_t at = (d->job_id * UINT64_C(0x9e3779b97f4a7c15) + d->task * UINT64_C(0x85ebca6b) +
		       d->kind) >> 16;
	struct cond *m;

	for (;; at++) {
		m = &s->met[at & (s->met_size - 1)];
		if (m->kind == BAD)
			break;
		if (m->kind == d->kind && m->job_id == d->job_id && m->task == d->task)
			return true;
	}
	*m = *d;
	return false;
}

static void visit_show(void *arg, const struct cond *d, const char *from, const char *to)
{
	struct shown *s = arg;
	enum depend_result r = s->judge ? cond_test(s->c, s->j, d) : DEPEND_WAIT;
	char which[64] = "";
	int n = 0;

	(void)from;
	(void)to;
	if (r == DEPEND_MET || shown_before(s, d))
		return;
	if (d->kind != SINGLETON)
		n = snprintf(which, sizeof(which), ":%u", d->job_id);
	if (d->kind != SINGLETON && d->task != NO_VAL && d->task != INFINITE)
		n += snprintf(which + n, sizeof(which) - (size_t)n, "_%u", d->task);
	else if (d->kind != SINGLETON && job_array_first(s->c, d->job_id))
		n += snprintf(which + n, sizeof(which) - (size_t)n, "_*");
	if (d->delay_min)
		snprintf(which + n, sizeof(which) - (size_t)n, "+%u", d->delay_min);
	strbuf_sep(&s->text, s->sep);
	strbuf_printf(&s->text, "%s%s(%s)", depend_kind_name(d->kind), which,
		      r == DEPEND_NEVER ? "failed" : "unfulfilled");
}

/* Room for every condition that the text can hold, and as much again. */
static void shown_room(struct shown *s, const char *text)
{
	size_t most = 1;

	for (const char *p = text; *p; p++)
		most += *p == ':' || *p == ',' || *p == '?';
	for (s->met_size = 4; s->met_size < 2 * most;)
		s->met_size *= 2;
	s->met = mem_alloc(s->met_size * sizeof(*s->met));
	for (size_t i = 0; i < s->met_size; i++)
		s->met[i].kind = BAD;
}

/* Heap text; NULL when nothing is left. */
static char *text_show(struct core *c, struct job *j, const char *text, bool judge)
{
	struct shown s = { .c = c, .j = j, .sep = strchr(text, '?') ? "?" : ",", .judge = judge };
	bool any;

	shown_room(&s, text);
	depend_walk(text, &any, visit_show, &s);
	free(s.met);
	return s.text.s;
}

/* "after:12_[4-5]" is "after:12_4:12_5".  Heap text; NULL: bad, or too many. */
static char *tasks_expand(struct core *c, const char *text)
{
	struct strbuf out = { 0 };
	const char *p;

	while ((p = strstr(text, "_["))) {
		const char *id = p, *end = strchr(p, ']'), *sep = "";
		char *list = end ? mem_strndup(p + 1, (size_t)(end - p - 1)) : NULL;
		struct job_array *a = NULL;

		while (id > text && id[-1] >= '0' && id[-1] <= '9')
			id--;
		strbuf_addn(&out, text, (size_t)(id - text));
		if (!list || id == p || array_parse(list, array_room_of(c), &a) != E_OK ||
		    (uint64_t)a->total * (size_t)(p - id + 10) + out.len > EXPANDED_MAX) {
			array_free(a);
			free(list);
			strbuf_fini(&out);
			return NULL;
		}
		bitset_foreach(i, a->pending) {
			strbuf_printf(&out, "%s%.*s_%u", sep, (int)(p - id), id, i);
			sep = ":";
		}
		array_free(a);
		free(list);
		text = end + 1;
	}
	strbuf_add(&out, text);
	return strbuf_take(&out);
}

/* ---- checks ------------------------------------------------------------ */

static bool depend_known(struct core *c, const struct cond *d)
{
	if (d->task != NO_VAL && d->task != INFINITE)
		return job_find_task(c, d->job_id, d->task) != NULL;
	return (d->task == NO_VAL && job_find(c, d->job_id)) || job_array_first(c, d->job_id);
}

/* A task may wait for another of its array. */
static bool names_itself(struct core *c, const struct job *j, const struct cond *d)
{
	if (j->array_job_id == d->job_id && d->task != NO_VAL && d->task != INFINITE)
		return job_find_task(c, d->job_id, d->task) == j;
	return d->job_id == j->id || d->job_id == j->array_job_id;
}

static void visit_check(void *arg, const struct cond *d, const char *from, const char *to)
{
	struct check *k = arg;
	enum wire_version v;

	(void)from;
	(void)to;
	if (d->kind == SINGLETON)
		return;
	if (k->j->id && names_itself(k->c, k->j, d))
		k->rc = E_DEPENDENCY;
	if (d->kind == EXPAND)
		k->rc = E_NOT_SUPPORTED;
	/* Jobs that are not known may have ended long ago.  How is not known: an error
	 * since 23.02 for who wants to know. */
	if (!d->job_id ||
	    ((d->kind == AFTER_OK || d->kind == AFTER_NOT_OK) && !depend_known(k->c, d) &&
	     !(wire_version_find(k->j->start_protocol, &v) && wire_version_in(v, UNTIL(23_02)))))
		k->rc = E_DEPENDENCY;
}

static void visit_test(void *arg, const struct cond *d, const char *from, const char *to)
{
	struct check *k = arg;

	(void)from;
	(void)to;
	switch (cond_test(k->c, k->j, d)) {
	case DEPEND_MET: k->met = true; break;
	case DEPEND_WAIT: k->wait = true; break;
	case DEPEND_NEVER: k->never = true; break;
	}
}

/* ---- circles ----------------------------------------------------------- */

/* Jobs that j would wait for, found by going from one to the next; each is looked at
 * once.  A chain of more text than CIRCLE_BYTES is not followed to its end: a job in
 * a circle that is not found waits for ever, which its user sees. */
struct circle {
	struct core *c;
	const struct job *j;
	struct job **todo;
	uint32_t count, cap;
	size_t bytes;
	bool found;
};

/* all: the whole array that o belongs to. */
static void circle_add(struct circle *k, struct job *o, bool all)
{
	if (!o || o->seen == k->c->looks)
		return;
	o->seen = k->c->looks;
	k->found |= o == k->j || (all && k->j->array_job_id &&
				  o->array_job_id == k->j->array_job_id);
	if (job_is_finished(o))         /* it waits for nobody any more */
		return;
	if (k->count == k->cap) {
		k->cap = k->cap ? k->cap * 2 : 16;
		k->todo = mem_realloc(k->todo, k->cap * sizeof(*k->todo));
	}
	k->todo[k->count++] = o;
}

static void visit_circle(void *arg, const struct cond *d, const char *from, const char *to)
{
	struct circle *k = arg;
	struct job *named = job_find(k->c, d->job_id);

	(void)from;
	(void)to;
	if (d->kind == SINGLETON)
		return;
	if (d->task == NO_VAL || d->task == INFINITE)
		circle_add(k, named, named && named->array_job_id == named->id);
	else
		circle_add(k, job_find_task(k->c, d->job_id, d->task), false);
}

static bool depend_circular(struct core *c, const struct job *j, const char *text)
{
	struct circle k = { .c = c, .j = j };
	/* without a number every circle is found: stock's ten jobs save time that is not
	 * spent here */
	int64_t jobs = conf_sub_number(c->conf, CONF_SUB(dependencyparameters, max_depend_depth));
	bool any;

	c->looks++;
	while (text && !k.found && k.bytes < CIRCLE_BYTES && jobs-- > 0) {
		k.bytes += strlen(text);
		depend_walk(text, &any, visit_circle, &k);
		text = NULL;
		while (!text && k.count)
			text = job_str(k.todo[--k.count], JS_DEPENDENCY);
	}
	free(k.todo);
	return k.found;
}

static enum err set(struct core *c, struct job *j, const char *text, struct err_text *why)
{
	struct check k = { .c = c, .j = j, .rc = E_OK };
	char *shown;
	bool any;

	if (!depend_walk(text, &any, visit_check, &k))
		k.rc = E_DEPENDENCY;
	if (k.rc != E_OK)
		return err_set(why, k.rc, "%s", err_str((int)k.rc));
	if (j->id && depend_circular(c, j, text))
		return err_set(why, E_CIRCULAR_DEPENDENCY, "%s", err_str(E_CIRCULAR_DEPENDENCY));
	shown = text_show(c, j, text, false);
	job_str_set(j, JS_DEPENDENCY, shown);
	free(shown);
	if (j->id) {
		depend_unlink(c, j);
		depend_link(c, j);
	}
	return E_OK;
}

enum err depend_set(struct core *c, struct job *j, const char *text, struct err_text *why)
{
	char *plain;
	enum err rc;

	if (!text || !*text || streq(text, "0")) {
		job_str_set(j, JS_DEPENDENCY, NULL);
		return E_OK;
	}
	plain = tasks_expand(c, text);
	rc = plain ? set(c, j, plain, why) :
		err_set(why, E_DEPENDENCY, "%s", err_str(E_DEPENDENCY));
	free(plain);
	return rc;
}

enum depend_result depend_test(struct core *c, struct job *j)
{
	struct check k = { .c = c, .j = j };
	const char *text = job_str(j, JS_DEPENDENCY);
	bool any;

	if (!text)
		return DEPEND_MET;
	if (!depend_walk(text, &any, visit_test, &k))
		return DEPEND_NEVER;
	if (any)
		return k.met ? DEPEND_MET : k.wait ? DEPEND_WAIT : DEPEND_NEVER;
	return k.never ? DEPEND_NEVER : k.wait ? DEPEND_WAIT : DEPEND_MET;
}

/* ---- changes ----------------------------------------------------------- */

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

/* Its tasks follow those of another array one by one. */
static void refresh_tasks(struct core *c, struct job *head, struct effects *out)
{
	bool more = true;

	if (bitset_count(head->array->pending) > TASKS_TOGETHER && all_tasks_met(c, head)) {
		task_free(c, head);
		return;
	}
	for (uint32_t i = 0; more && i < head->array->pending->bits; i++) {
		enum depend_result r = bitset_test(head->array->pending, i) ? task_test(c, head, i) : DEPEND_WAIT;
		struct job *j;

		if (r == DEPEND_WAIT)
			continue;
		more = bitset_count(head->array->pending) > 1;
		j = array_split(c, head, i);
		if (r == DEPEND_MET)
			task_free(c, j);
		else if (j != head)
			depend_refresh(c, j, out);
	}
}

/* The first tasks that wait like this have records of their own, where users see each. */
static void first_tasks_apart(struct core *c, struct job *head, struct effects *out)
{
	uint32_t most = (uint32_t)conf_sub_number(c->conf, CONF_SUB(schedulerparameters, correspond_after_task_cnt));
	uint32_t records = 1;

	for (const struct job *t = job_array_first(c, head->array_job_id); t; t = job_array_next(t))
		records += t != head && job_is_pending(t);
	while (head->array && records++ < most) {
		struct job *task = array_split(c, head, bitset_next(head->array->pending, 0));

		if (task != head)
			depend_refresh(c, task, out);
	}
}

/* What is met leaves the text of a job that waits on. */
static void show_again(struct core *c, struct job *j)
{
	char *now = text_show(c, j, job_str(j, JS_DEPENDENCY), true);

	if (now && !streq(now, job_str(j, JS_DEPENDENCY))) {
		job_str_set(j, JS_DEPENDENCY, now);
		job_dirty(c, j);
	}
	free(now);
}

void depend_refresh(struct core *c, struct job *j, struct effects *out)
{
	/* Held jobs too: what they wait for may be forgotten when they are released. */
	if (!job_is_pending(j) || !job_str(j, JS_DEPENDENCY))
		return;
	if (j->array && strcasestr(job_str(j, JS_DEPENDENCY), "aftercorr")) {
		if (j->priority)
			refresh_tasks(c, j, out);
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
		show_again(c, j);
		if (j->priority)
			job_reason(c, j, WAIT_DEPENDENCY, NULL);
		break;
	case DEPEND_NEVER:
		show_again(c, j);
		if (j->reason != WAIT_DEP_INVALID && j->priority)
			mail_event(c, j, MAIL_INVALID_DEPEND, out);
		if (j->priority || kill_invalid(c, j))
			job_reason(c, j, WAIT_DEP_INVALID, NULL);
		if (kill_invalid(c, j))
			job_end(c, j, JOB_CANCELLED, out);
		break;
	}
}

static void wake_one(struct core *c, struct job *o, struct effects *out)
{
	if (job_is_finished(o) || !job_str(o, JS_DEPENDENCY))
		depend_unlink(c, o);
	else
		depend_refresh(c, o, out);
}

/* Those that wait for this job, array or name. */
static void wake_waiting(struct core *c, uint64_t what, struct effects *out)
{
	uint32_t count, *id = depend_waiting(c, what, &count), kept = UINT32_MAX;

	for (uint32_t i = 0; i < count; i++) {
		struct job *o = job_find(c, id[i]);
		bool named = what & DEPEND_BY_NAME;

		if (!o || !o->ties->dep_listed || (named && depend_name(o) != what) || came_as(o) >= kept)
			continue;
		wake_one(c, o, out);
		/* who keeps a job of that name back keeps all the later ones back as well */
		if (named && job_is_pending(o) && depend_singleton(c, o) == DEPEND_WAIT)
			kept = came_as(o);
	}
	free(id);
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
		wake_waiting(c, c->dep_woken[--c->dep_woken_count], out);
	c->dep_busy = false;
}

void depend_wake_soon(struct core *c, const struct job *j)
{
	if (!c->started || !c->dep_first)
		return;
	if (c->singletons)
		woken_add(c, depend_name(j));
	woken_add(c, j->id);
	if (j->array_job_id && j->array_job_id != j->id)
		woken_add(c, j->array_job_id);
	c->dep_later = c->wants_sched = true;
}

/* Whoever waits for an array looks at all of its tasks. */
static bool array_is_long(const struct core *c, uint32_t array_job_id)
{
	uint32_t n = 0;

	for (const struct job *t = job_array_first(c, array_job_id); t && n < WAKE_TASKS;
	     t = job_array_next(t))
		n++;
	return n == WAKE_TASKS;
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
		return;
	}
	depend_wake_soon(c, j);
	if (c->dep_bytes > WAKE_AT_ONCE || c->dep_busy || array_is_long(c, j->array_job_id))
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

	for (struct job *o = c->dep_first; o; o = next) {
		next = o->ties->dep_next;
		wake_one(c, o, out);
	}
	wake_run(c, 0, out);
	c->dep_later = false;
}
