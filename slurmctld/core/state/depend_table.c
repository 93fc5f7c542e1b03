/* SPDX-License-Identifier: Apache-2.0
 *
 * Who waits for what, and which jobs have one name: so that the end of a job costs as much as there are jobs whom it
 * may set free, however long the queue is.  Entries stay when they have ceased to be true; who reads them looks at the
 * job.  They go when a walk passes them, or when the table is full and made anew. */
#include <stdlib.h>

#include "slurmctld/core/state/depend_list.h"
#include "slurmctld/core/state/depend_table.h"
#include "slurmctld/core/state/records.h"

/* ---- a table ------------------------------------------------------------ */

/* A bucket is a ring in the order of arrival, and is known by its last entry. */
static uint32_t *bucket_of(const struct depend_table *t, uint64_t what)
{
	return &t->bucket[((what ^ what >> 29) * UINT64_C(0x9e3779b97f4a7c15) >> 32) & (t->cap - 1)];
}

static void table_clear(struct depend_table *t, uint32_t room)
{
	for (t->cap = 64; t->cap < 2 * room;)
		t->cap *= 2;
	t->count = 0;
	t->v = mem_realloc(t->v, (t->cap + 1) * sizeof(*t->v));
	free(t->bucket);
	t->bucket = mem_zalloc(t->cap * sizeof(*t->bucket));
}

static void table_add(struct depend_table *t, uint64_t what, uint32_t job_id)
{
	uint32_t *last = bucket_of(t, what), at = ++t->count;

	t->v[at] = (struct depend_entry){ what, job_id, *last ? t->v[*last].next : at };
	if (*last)
		t->v[*last].next = at;
	*last = at;
}

/* The next job under that key, oldest first; *before begins as 0.  Entries of jobs that are gone are taken out, and with
 * `waiters` those of jobs that wait for nothing: depend_link() makes them again. */
static struct job *table_next(const struct core *c, struct depend_table *t, uint64_t what, bool waiters, uint32_t *before)
{
	uint32_t *last = bucket_of(t, what);

	while (*last && *before != *last) {
		uint32_t prev = *before ? *before : *last, at = t->v[prev].next;
		struct job *j = t->v[at].what == what ? job_find(c, t->v[at].job_id) : NULL;

		if (t->v[at].what != what || (j && (!waiters || j->ties->dep_listed))) {
			*before = at;
			if (j)
				return j;
			continue;
		}
		t->v[prev].next = t->v[at].next;
		if (at == *last)
			*last = *before;
	}
	return NULL;
}

void depend_tables_free(struct core *c)
{
	free(c->depends.v);
	free(c->depends.bucket);
	free(c->namesakes.v);
	free(c->namesakes.bucket);
}

/* ---- jobs of one name --------------------------------------------------- */

uint64_t depend_name(const struct job *j)
{
	return DEPEND_BY_NAME | (name_key(job_str(j, JS_NAME)) ^
				 (uint64_t)j->uid * UINT64_C(0x9e3779b97f4a7c15));
}

static void namesakes_renew(struct core *c)
{
	table_clear(&c->namesakes, c->job_count);
	for (const struct job *j = c->job_first; j; j = j->next)
		table_add(&c->namesakes, depend_name(j), j->id);
}

void namesake_add(struct core *c, const struct job *j)
{
	if (c->namesakes.count < c->namesakes.cap)
		table_add(&c->namesakes, depend_name(j), j->id);
	else if (c->namesakes.cap)
		namesakes_renew(c);
}

const struct job *namesake_next(struct core *c, const struct job *j, struct namesakes *at)
{
	if (!c->namesakes.cap)          /* a site without singletons has no such table */
		namesakes_renew(c);
	if (!at->name)
		at->name = depend_name(j);
	return table_next(c, &c->namesakes, at->name, false, &at->before);
}

/* ---- who waits for whom ------------------------------------------------- */

struct waiting {
	struct core *c;
	const struct job *j;
	bool add;                       /* else its entries are only counted */
	uint32_t count;
};

static void waits_for(struct waiting *w, uint64_t what)
{
	w->count++;
	if (w->add)
		table_add(&w->c->depends, what, w->j->id);
}

static void waits_for_task(struct waiting *w, uint32_t array_job_id, uint32_t task)
{
	waits_for(w, depend_key(DEPEND_TASK, array_job_id, task));
	waits_for(w, depend_key(DEPEND_SOME_TASK, array_job_id, 0));
}

static void visit_keys(void *arg, const struct cond *d, const char *from, const char *to)
{
	struct waiting *w = arg;
	const struct job *j = w->j;

	(void)from;
	(void)to;
	if (d->kind == SINGLETON) {
		w->c->singletons = true;
		waits_for(w, depend_name(j));
		return;
	}
	if (d->kind == AFTER_CORR && j->array)
		waits_for(w, depend_key(DEPEND_EACH_TASK, d->job_id, 0));
	else if (d->kind == AFTER_CORR && j->array_job_id && j->array_task_id != NO_VAL)
		waits_for_task(w, d->job_id, j->array_task_id);
	if (d->task != NO_VAL && d->task != INFINITE)
		waits_for_task(w, d->job_id, d->task);
	else
		waits_for(w, depend_key(d->kind == AFTER ? DEPEND_BEGUN : DEPEND_ENDED, d->job_id, 0));
}

/* How many entries the job has. */
static uint32_t waiting_walk(struct core *c, const struct job *j, bool add)
{
	struct waiting w = { .c = c, .j = j, .add = add };
	bool any;

	if (job_str(j, JS_DEPENDENCY))
		depend_walk(job_str(j, JS_DEPENDENCY), &any, visit_keys, &w);
	return w.count;
}

void depend_table_renew(struct core *c)
{
	uint32_t live = 0;

	for (const struct job *j = c->dep_first; j; j = j->ties->dep_next)
		live += waiting_walk(c, j, false);
	table_clear(&c->depends, live);
	for (const struct job *j = c->dep_first; j; j = j->ties->dep_next)
		waiting_walk(c, j, true);
}

static void waiting_add(struct core *c, const struct job *j)
{
	if (c->depends.count + waiting_walk(c, j, false) > c->depends.cap)
		depend_table_renew(c);          /* j is in the list */
	else
		waiting_walk(c, j, true);
}

static int waiting_cmp(const void *a, const void *b)
{
	uint32_t x = *(const uint32_t *)a, y = *(const uint32_t *)b;

	return (x > y) - (x < y);
}

bool depend_is_awaited(struct core *c, uint64_t what)
{
	uint32_t before = 0;

	return c->depends.cap && table_next(c, &c->depends, what, true, &before);
}

#define HOPELESS_MOST 8         /* waiters that can never start are passed by; beyond so many, any may be one that can */

static bool is_still_awaited(struct core *c, uint64_t what)
{
	uint32_t before = 0, passed = 0;
	struct job *o;

	while ((o = table_next(c, &c->depends, what, true, &(uint32_t){ 0 })) && job_is_finished(o))
		depend_unlink(c, o);
	while ((o = table_next(c, &c->depends, what, true, &before)) && o->reason == WAIT_DEP_INVALID && passed < HOPELESS_MOST)
		passed++;
	return o;
}

bool depend_has_successor(struct core *c, const struct job *j)
{
	uint32_t array = j->array_job_id;

	if (!c->depends.cap)
		return false;
	if (is_still_awaited(c, depend_key(DEPEND_ENDED, j->id, 0)) || (c->singletons && is_still_awaited(c, depend_name(j))))
		return true;
	return array && (is_still_awaited(c, depend_key(DEPEND_ENDED, array, 0)) ||
			 is_still_awaited(c, depend_key(DEPEND_TASK, array, j->array_task_id)));
}

uint32_t *depend_waiting(struct core *c, uint64_t what, uint32_t *count)
{
	uint32_t before = 0, n = 0, room = 0, *id = NULL;
	bool sorted = true;

	for (const struct job *j; c->depends.cap && (j = table_next(c, &c->depends, what, true, &before));) {
		if (n == room) {
			room = room ? 2 * room : 16;
			id = mem_realloc(id, room * sizeof(*id));
		}
		sorted &= !n || id[n - 1] <= j->id;
		id[n++] = j->id;
	}
	if (!sorted)
		qsort(id, n, sizeof(*id), waiting_cmp);
	*count = 0;
	for (uint32_t i = 0; i < n; i++)
		if (!i || id[i] != id[i - 1])
			id[(*count)++] = id[i];
	return id;
}

static void length_note(struct core *c, struct job_ties *t, size_t bytes)
{
	c->dep_bytes += bytes - t->dep_bytes;
	t->dep_bytes = (uint32_t)bytes;
}

void depend_link(struct core *c, struct job *j)
{
	struct job_ties *t;

	if (!job_str(j, JS_DEPENDENCY))
		return;
	t = job_ties(j);
	length_note(c, t, strlen(job_str(j, JS_DEPENDENCY)));
	if (t->dep_listed)
		return;
	t->dep_listed = true;
	t->dep_prev = NULL;
	t->dep_next = c->dep_first;
	if (c->dep_first)
		job_ties(c->dep_first)->dep_prev = j;
	c->dep_first = j;
	if (c->started)
		waiting_add(c, j);
}

void depend_unlink(struct core *c, struct job *j)
{
	struct job_ties *t;

	if (!j->ties->dep_listed)
		return;
	t = job_ties(j);
	length_note(c, t, 0);
	t->dep_listed = false;
	*(t->dep_prev ? &job_ties(t->dep_prev)->dep_next : &c->dep_first) = t->dep_next;
	if (t->dep_next)
		job_ties(t->dep_next)->dep_prev = t->dep_prev;
}
