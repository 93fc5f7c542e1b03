/* SPDX-License-Identifier: Apache-2.0
 *
 * See past.h. */
#include "slurmctld/core/state/past.h"

#include <stdlib.h>

#include "conf/suboptions.h"
#include "slurmctld/core/state/records.h"

#define BUCKETS 4096u
#define ENTRIES_MAX 20000u
#define BYTES_MAX (16u << 20)

struct past_all {
	struct past *bucket[BUCKETS];
	struct past *newest, *oldest;
	uint32_t count, dirty;
	size_t bytes;
};

/* Names have the uppermost bit, arrays their number. */
static uint64_t key_of(uint32_t uid, const char *name)
{
	uint64_t h = UINT64_C(0xcbf29ce484222325) ^ uid;

	for (const char *p = name; *p; p++)
		h = (h ^ (uint8_t)*p) * UINT64_C(0x100000001b3);
	/* journals take signed numbers */
	return (h & (UINT64_MAX >> 1)) | UINT64_C(1) << 62;
}

static size_t past_size(const struct past *p)
{
	return sizeof(*p) + (p->name ? strlen(p->name) + 1 : 0) +
	       (p->failed ? bitset_sizeof(p->failed->bits) : 0);
}

static struct past **place_of(struct past_all *all, uint64_t key)
{
	struct past **at = &all->bucket[key % BUCKETS];

	while (*at && (*at)->key != key)
		at = &(*at)->hash_next;
	return at;
}

static void past_unlink(struct past_all *all, struct past *p)
{
	*(p->newer ? &p->newer->older : &all->newest) = p->older;
	*(p->older ? &p->older->newer : &all->oldest) = p->newer;
	p->newer = p->older = NULL;
}

static void past_link(struct past_all *all, struct past *p)
{
	p->older = all->newest;
	*(all->newest ? &all->newest->newer : &all->oldest) = p;
	all->newest = p;
}

static void past_free(struct past *p)
{
	free(p->name);
	bitset_free(p->failed);
	free(p);
}

static void past_drop(struct core *c, struct past *p)
{
	struct past_all *all = c->past;

	*place_of(all, p->key) = p->hash_next;
	past_unlink(all, p);
	all->count--;
	all->dirty -= p->dirty;
	all->bytes -= past_size(p);
	core_row_gone(c, TAB_PAST, p->key);
	past_free(p);
}

/* The entry is the newest now, and will be written. */
static void past_changed(struct core *c, struct past *p, size_t bytes_before)
{
	struct past_all *all = c->past;

	all->bytes += past_size(p) - bytes_before;
	all->dirty += !p->dirty;
	p->dirty = true;
	p->last = c->now;
	past_unlink(all, p);
	past_link(all, p);
	while (all->oldest != p && (all->count > ENTRIES_MAX || all->bytes > BYTES_MAX))
		past_drop(c, all->oldest);
}

static struct past *past_get(struct core *c, uint64_t key)
{
	struct past **at, *p;

	if (!c->past)
		c->past = mem_zalloc(sizeof(*c->past));
	at = place_of(c->past, key);
	p = *at;
	if (p)
		return p;
	*at = p = mem_zalloc(sizeof(*p));
	p->key = key;
	past_link(c->past, p);
	c->past->count++;
	c->past->bytes += past_size(p);
	return p;
}

/* Names that say nothing: those of commands that make jobs. */
static bool name_is_own(const char *name)
{
	static const char *const no[] = { "wrap", "sbatch", "interactive", "bash", "sh" };

	bool own = name && *name;

	for (size_t i = 0; i < sizeof(no) / sizeof(*no) && own; i++)
		own = strcmp(name, no[i]) != 0;
	return own;
}

void past_job_ran(struct core *c, const struct job *j)
{
	const char *name = job_str(j, JS_NAME);
	struct past *p;
	size_t size;

	/* what steps of a step manager use is not told here */
	if (!j->batch || !j->run->used_mem_mb || j->bitflags & STEPMGR_ENABLED || !name_is_own(name) ||
	    !conf_sub_set(c->conf, CONF_SUB(slurmctldparameters, learn_memory)))
		return;
	p = past_get(c, key_of(j->uid, name));
	size = past_size(p);
	if (p->name && (p->uid != j->uid || strcmp(p->name, name) != 0)) {
		free(p->name);          /* another name with the same key: it begins anew */
		p->name = NULL;
		p->runs = 0;
	}
	p->uid = j->uid;
	if (!p->name)
		p->name = mem_strdup(name);
	if (p->runs == PAST_RUNS)
		memmove(p->mem_mb, p->mem_mb + 1, --p->runs * sizeof(*p->mem_mb));
	p->mem_mb[p->runs++] = j->run->used_mem_mb;
	past_changed(c, p, size);
}

/* Room for a task, by steps: arrays may be large, and few of their tasks fail. */
static void tasks_grow(struct bitset **set, uint32_t task)
{
	struct bitset *was = *set;

	if (was && task < was->bits)
		return;
	*set = bitset_new((task / 1024 + 1) * 1024);
	if (was)
		memcpy((*set)->word, was->word, bitset_sizeof(was->bits) - sizeof(*was));
	bitset_free(was);
}

/* task: NO_VAL if it is not known which. */
static void failure_note(struct core *c, const struct job *j, uint32_t task)
{
	struct past *p = past_get(c, j->array_job_id);
	size_t size = past_size(p);

	if (p->uid != j->uid) {
		bitset_free(p->failed);
		p->failed = NULL;
	}
	p->uid = j->uid;
	p->array_id = j->array_job_id;
	tasks_grow(&p->failed, task == NO_VAL ? 0 : task);
	if (task != NO_VAL)
		bitset_set(p->failed, task);
	past_changed(c, p, size);
}

void past_task_cancelled(struct core *c, const struct job *j, uint32_t task)
{
	if (task != NO_VAL && task <= array_room_of(c))
		failure_note(c, j, task);
}

void past_array_failed(struct core *c, const struct job *j)
{
	failure_note(c, j, NO_VAL);
}

void past_array_forget(struct core *c, uint32_t array_id)
{
	if (past_of_array(c, array_id))
		past_drop(c, *place_of(c->past, array_id));
}

void past_task_failed(struct core *c, const struct job *j)
{
	past_task_cancelled(c, j, j->array_task_id);
	if (j->array)
		bitset_foreach(task, j->array->pending)
			past_task_cancelled(c, j, task);
}

const struct past *past_of_name(const struct core *c, uint32_t uid, const char *name)
{
	const struct past *p = c->past && name ? *place_of(c->past, key_of(uid, name)) : NULL;

	return p && p->name && p->uid == uid && !strcmp(p->name, name) ? p : NULL;
}

const struct past *past_of_array(const struct core *c, uint32_t array_id)
{
	return c->past ? *place_of(c->past, array_id) : NULL;
}

uint32_t past_most_mb(const struct past *p)
{
	uint32_t most = 0;

	for (uint32_t i = 0; i < p->runs; i++)
		most = p->mem_mb[i] > most ? p->mem_mb[i] : most;
	return most;
}

/* ---- rows ---------------------------------------------------------------- */

struct past *past_next_dirty(struct core *c)
{
	struct past_all *all = c->past;

	if (!all || !all->dirty)
		return NULL;
	/* what changed last is first */
	for (struct past *p = all->newest; p; p = p->older)
		if (p->dirty) {
			p->dirty = false;
			all->dirty--;
			return p;
		}
	return NULL;
}

void past_take(struct core *c, const struct past *row)
{
	struct past *p = past_get(c, row->key);
	struct past_all *all = c->past;
	size_t size = past_size(p);

	p->uid = row->uid;
	p->array_id = row->array_id;
	p->name = row->name;
	p->failed = row->failed;
	p->runs = row->runs;
	memcpy(p->mem_mb, row->mem_mb, sizeof(p->mem_mb));
	p->last = row->last;
	all->bytes += past_size(p) - size;
}

static int past_later(const void *a, const void *b)
{
	const struct past *const *x = a, *const *y = b;

	return ((*x)->last > (*y)->last) - ((*x)->last < (*y)->last);
}

void past_settle(struct core *c)
{
	struct past_all *all = c->past;
	struct past **v;
	uint32_t n = 0;

	if (!all)
		return;
	v = mem_alloc(all->count * sizeof(*v));
	for (struct past *p = all->newest; p; p = p->older)
		v[n++] = p;
	qsort(v, n, sizeof(*v), past_later);
	all->newest = all->oldest = NULL;
	for (uint32_t i = 0; i < n; i++) {
		v[i]->newer = v[i]->older = NULL;
		past_link(all, v[i]);
	}
	free(v);
}

void past_free_all(struct core *c)
{
	while (c->past && c->past->newest) {
		struct past *p = c->past->newest;

		c->past->newest = p->older;
		past_free(p);
	}
	free(c->past);
	c->past = NULL;
}
