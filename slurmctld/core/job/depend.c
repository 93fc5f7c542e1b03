/* SPDX-License-Identifier: Apache-2.0
 *
 * Dependencies: the text is kept as it is shown, "afterok:12_3(unfulfilled)",
 * a condition each (those that are met leave it), and looked at again when a
 * job it names starts or ends (depend_wake.c). */
#include <stdlib.h>

#include "conf/suboptions.h"
#include "slurmctld/core/job/depend_i.h"
#include "slurmctld/core/state/depend_list.h"
#include "slurmctld/core/state/past.h"
#include "wire/base/strbuf.h"

#define EXPANDED_MAX (1 << 20)          /* bytes that "12_[1-9]" may become */
#define CIRCLE_BYTES (16 << 20)

static bool depend_ended(const struct job *j)
{
	return job_is_finished(j) && !job_is_completing(j);
}

/* A job has begun when it has started and its nodes are up. */
static bool depend_begun(const struct job *j)
{
	return !job_is_pending(j) && !(job_is_running(j) && j->state & JOB_CONFIGURING);
}

static bool delay_is_over(const struct core *c, const struct cond *d, int64_t start)
{
	return c->now >= start + (int64_t)d->delay_min * 60;
}

/* Not in the way its user wanted: scontrol requeuehold state=SpecialExit.  Of an array the record counts that
 * had all tasks at first. */
static bool ended_special(const struct job *j)
{
	return j && j->state & JOB_SPECIAL_EXIT;
}

/* ---- all tasks of an array ---------------------------------------------- */

#define SUMS (sizeof(c->dep_sums.v) / sizeof(*c->dep_sums.v))

void depend_sums_keep(struct core *c, bool keep)
{
	if (keep)
		c->dep_sums.keepers++;
	else if (!--c->dep_sums.keepers)
		c->dep_sums = (struct array_sums){ 0 };
}

void depend_sum_forget(struct core *c, uint32_t array_job_id)
{
	for (size_t i = 0; i < SUMS; i++)
		if (c->dep_sums.v[i].job_id == array_job_id)
			c->dep_sums.v[i].job_id = 0;
}

static struct array_sum sum_of(struct core *c, uint32_t array_job_id)
{
	const struct job *head = job_find(c, array_job_id);
	struct array_sum s = { .job_id = array_job_id, .begun = true, .ended = true, .ok = true, .torn_down = true };

	if (head && job_is_pending(head))       /* it starts last, and would be the last to be looked at */
		return (struct array_sum){ .job_id = array_job_id };
	for (size_t i = 0; i < SUMS; i++)
		if (c->dep_sums.v[i].job_id == array_job_id)
			return c->dep_sums.v[i];
	for (const struct job *t = job_array_first(c, array_job_id); t && s.begun; t = job_array_next(t)) {
		s.begun &= depend_begun(t);
		s.ended &= depend_ended(t);
		s.torn_down &= burst_is_over(c, t);
		s.ok &= depend_ended(t) && job_base(t) == JOB_COMPLETE;
		s.last_start = t->start_time > s.last_start ? t->start_time : s.last_start;
	}
	if (c->dep_sums.keepers)
		c->dep_sums.v[c->dep_sums.next++ % SUMS] = s;
	return s;
}

/* Whoever asks only whether all have ended stops at the first task that has not. */
static bool all_ended(struct core *c, uint32_t array_job_id)
{
	const struct job *head = job_find(c, array_job_id);

	if (head && !depend_ended(head))
		return false;
	for (const struct job *t = job_array_first(c, array_job_id); t; t = job_array_next(t))
		if (!depend_ended(t))
			return false;
	return true;
}

/* Was that task one of the array's?  Records of tasks that have ended go, but the first tells which there were. */
static bool array_had(struct core *c, uint32_t array_job_id, uint32_t task)
{
	const struct job *head = job_find(c, array_job_id);
	const struct job_array *a = head ? array_submitted(c, head) : NULL;

	return a && bitset_test(a->pending, task);
}

bool depend_may_be_met(struct core *c, enum depend_of of, uint32_t job_id)
{
	if (!job_array_first(c, job_id))
		return true;
	return of == DEPEND_BEGUN ? sum_of(c, job_id).begun : ended_special(job_find(c, job_id)) || all_ended(c, job_id);
}

/* ---- one condition ------------------------------------------------------ */

/* A job that is being submitted has no id yet: all others came before it. */
static bool came_before(const struct job *o, const struct job *j)
{
	return !j->id || (came_as(o) == came_as(j) ? o->id < j->id : came_as(o) < came_as(j));
}

enum depend_result depend_singleton(struct core *c, const struct job *j)
{
	struct namesakes at = { 0 };

	for (const struct job *o; (o = namesake_next(c, j, &at));) {
		bool in_the_way = job_is_running(o) || job_base(o) == JOB_SUSPENDED || (o->lingers && job_is_completing(o)) ||
			(job_is_pending(o) && came_before(o, j));

		if (in_the_way && o != j && o->uid == j->uid && streq(job_str(o, JS_NAME), job_str(j, JS_NAME)) &&
		    (!j->rare->het_job_id || o->rare->het_job_id != j->rare->het_job_id))
			return DEPEND_WAIT;
	}
	return DEPEND_MET;
}

static enum depend_result one_job(struct core *c, const struct cond *d, const struct job *o)
{
	switch (d->kind) {
	case AFTER:
		return depend_begun(o) && delay_is_over(c, d, o->start_time) ? DEPEND_MET : DEPEND_WAIT;
	case AFTER_BURST:
		return depend_ended(o) && burst_is_over(c, o) ? DEPEND_MET : DEPEND_WAIT;
	case AFTER_ANY:
		return depend_ended(o) ? DEPEND_MET : DEPEND_WAIT;
	case AFTER_NOT_OK:
		if (ended_special(o))
			return DEPEND_MET;
		if (!depend_ended(o))
			return DEPEND_WAIT;
		return job_base(o) == JOB_COMPLETE ? DEPEND_NEVER : DEPEND_MET;
	default:
		if (!depend_ended(o))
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

static enum depend_result whole_array(struct core *c, const struct cond *d)
{
	struct array_sum all = sum_of(c, d->job_id);
	bool ok = all.ok && !failed_and_gone(c, d);

	if (d->kind == AFTER)
		return all.begun && delay_is_over(c, d, all.last_start) ? DEPEND_MET : DEPEND_WAIT;
	if (d->kind == AFTER_NOT_OK && ended_special(job_find(c, d->job_id)))
		return DEPEND_MET;
	if (!all.ended)                 /* a task that failed may run again */
		return DEPEND_WAIT;
	if (d->kind == AFTER_ANY || d->kind == AFTER_BURST)
		return d->kind == AFTER_ANY || all.torn_down ? DEPEND_MET : DEPEND_WAIT;
	return ok != (d->kind == AFTER_NOT_OK) ? DEPEND_MET : DEPEND_NEVER;
}

/* aftercorr: does a task of this number wait for its counterpart, which may be long gone?  Else it waits for all of the
 * array, as one does whose counterpart was cancelled before it had a record. */
static bool follows_task(struct core *c, const struct cond *d, uint32_t task)
{
	if (job_find_task(c, d->job_id, task))
		return true;
	if (!job_array_first(c, d->job_id))
		return !job_find(c, d->job_id);
	return !task_failed(c, d, task) && array_had(c, d->job_id, task);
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
	if (d->kind == AFTER_CORR && j->array && (job_array_first(c, d->job_id) || (!o && past_of_array(c, d->job_id))))
		return DEPEND_WAIT;     /* refresh_tasks() asks for each task */
	if (d->kind == AFTER_CORR && j->array_job_id && j->array_task_id != NO_VAL && follows_task(c, d, j->array_task_id))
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
		return (task_failed(c, d, task) ? d->kind == AFTER_OK || d->kind == AFTER_CORR : d->kind == AFTER_NOT_OK) ?
			DEPEND_NEVER : DEPEND_MET;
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
	else if (d->kind != SINGLETON && ((s->judge && d->task == INFINITE) || job_array_first(s->c, d->job_id)))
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
	if (!j->id)             /* the job is being submitted */
		return d->job_id == c->next_job_id && !depend_known(c, d);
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
	if (names_itself(k->c, k->j, d))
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

void depend_show_again(struct core *c, struct job *j)
{
	char *now = text_show(c, j, job_str(j, JS_DEPENDENCY), true);

	if (now && !streq(now, job_str(j, JS_DEPENDENCY))) {
		job_str_set(j, JS_DEPENDENCY, now);
		job_dirty(c, j);
	}
	free(now);
}

#define LONG_LIST 1024          /* bytes */

/* The next condition in the text, from `at` on, that has this ":12" or ":12_3" in it.  *end: behind its comma. */
static const char *cond_naming(const char *text, const char *at, const char *name, const char **end)
{
	size_t len = strlen(name);

	while ((at = strstr(at, name)) && at[len] >= '0' && at[len] <= '9')
		at += len;
	if (!at)
		return NULL;
	*end = at + strcspn(at, ",");
	*end += **end == ',';
	while (at > text && at[-1] != ',')
		at--;
	return at;
}

bool depend_strike(struct core *c, struct job *j, uint32_t job_id, uint32_t task)
{
	const char *text = job_str(j, JS_DEPENDENCY), *rest = text, *from, *to;
	struct check k = { .c = c, .j = j };
	struct strbuf left = { 0 };
	char name[32], one[80];
	bool any, done;

	if (!text || j->ties->dep_bytes < LONG_LIST || strchr(text, '?') || strstr(text, "aftercorr"))
		return false;
	snprintf(name, sizeof(name), task == NO_VAL ? ":%u" : ":%u_%u", job_id, task);
	for (const char *at = text; (from = cond_naming(text, at, name, &to)); at = to) {
		snprintf(one, sizeof(one), "%.*s", (int)strcspn(from, ","), from);
		k.met = false;
		k.never |= !depend_walk(one, &any, visit_test, &k);
		if (k.met) {
			strbuf_addn(&left, rest, (size_t)(from - rest));
			rest = to;
		}
	}
	strbuf_add(&left, rest);
	done = !k.never && left.len;
	if (done && rest != text) {
		left.s[left.len - (left.s[left.len - 1] == ',')] = '\0';
		job_str_set(j, JS_DEPENDENCY, left.s);
		depend_link(c, j);
		job_dirty(c, j);
	}
	strbuf_fini(&left);
	return done;
}
