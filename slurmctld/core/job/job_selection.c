/* SPDX-License-Identifier: Apache-2.0
 *
 * "12", "12_3", "12_[1-4,7]", "12_*", "12+1", "s0123456789ABC": which records
 * (and which tasks still inside an array's pending record) a request means. */
#include <stdlib.h>

#include "slurmctld/core/job/jobs.h"
#include "slurmctld/core/job/orders.h"
#include "wire/base/sluid.h"
#include "wire/proto/base.h"
#include "wire/proto/job.h"

static void add(struct job_targets *t, struct arena *mem, struct job *j, uint32_t task)
{
	struct job_target *v;

	if ((t->count & (t->count - 1)) == 0) {
		v = arena_alloc(mem, (t->count ? t->count * 2 : 1) * sizeof(*v));
		if (t->count)
			memcpy(v, t->v, t->count * sizeof(*v));
		t->v = v;
	}
	t->v[t->count++] = (struct job_target){ j, task };
}

static enum err add_all(struct core *c, uint32_t id, struct arena *mem, struct job_targets *t)
{
	struct job *j = job_array_first(c, id);

	/* The id of one task names that task only. */
	if (!j) {
		j = job_find(c, id);
		if (!j)
			return E_INVALID_JOB_ID;
		t->part = het_is_part(j);
		for (; j; j = het_is_part(j) && t->part ? NULL : j->ties->het_next)
			add(t, mem, j, NO_VAL);
		return E_OK;
	}
	t->array = true;
	t->id = id;
	for (; j; j = job_array_next(j))
		add(t, mem, j, NO_VAL);
	return E_OK;
}

/* Are all tasks that are still in the array's own record among these? */
static bool names_all_of(const struct bitset *named, const struct job *j)
{
	bitset_foreach(i, j->array->pending)
		if (i >= named->bits || !bitset_test(named, i))
			return false;
	return true;
}

/* Tasks of a record that are all named stay together in it. */
static enum err add_tasks(struct core *c, uint32_t id, const char *text, struct arena *mem,
			  struct job_targets *t)
{
	struct job_array *a = NULL;
	const struct job *looked = NULL;
	enum err rc = array_parse(text, array_room_of(c), &a);
	bool whole = false;

	if (rc != E_OK)
		return E_INVALID_JOB_ID;
	t->array = true;
	t->id = id;
	t->walked += a->pending->bits + a->total;
	bitset_foreach(i, a->pending) {
		struct job *j = job_find_task(c, id, i);

		if (j && j->array) {
			bool first = looked != j;

			if (first)
				whole = names_all_of(a->pending, j);
			looked = j;
			if (first || !whole)
				add(t, mem, j, whole ? NO_VAL : i);
			continue;
		}
		if (j) {
			add(t, mem, j, NO_VAL);
			continue;
		}
		if (!t->missing) {
			t->missing = arena_alloc(mem, bitset_sizeof(a->pending->bits));
			bitset_init(t->missing, a->pending->bits);
		}
		bitset_set(t->missing, i);
	}
	array_free(a);
	return t->count ? E_OK : E_INVALID_JOB_ID;
}

/* "12+1" */
static enum err add_component(struct core *c, uint32_t id, const char *text, struct arena *mem,
			      struct job_targets *t)
{
	struct job *j;
	char *end;
	unsigned long offset;

	if (*text < '0' || *text > '9')
		return E_INVALID_JOB_ID;
	offset = strtoul(text, &end, 10);
	if (*end || offset >= NO_VAL)
		return E_INVALID_JOB_ID;
	j = het_find(c, id, (uint32_t)offset);
	if (!j)
		return E_INVALID_JOB_ID;
	add(t, mem, j, NO_VAL);
	t->part = het_is_part(j);
	t->by_offset = true;
	return E_OK;
}

static enum err add_sluid(struct core *c, const char *text, struct arena *mem,
			  struct job_targets *t)
{
	uint64_t sluid = sluid_parse(text);
	struct job *j = job_find_sluid(c, sluid);

	if (!sluid)
		return E_INVALID_SLUID;
	t->walked = c->job_count;
	if (!j)
		return E_INVALID_JOB_ID;
	if (j->rare->het_job_id)        /* as by its id: a leader stands for all components */
		return add_all(c, j->id, mem, t);
	add(t, mem, j, NO_VAL);
	return E_OK;
}

enum err job_targets_of(struct core *c, const char *text, const struct step_id_members *id,
			struct arena *mem, struct job_targets *t)
{
	struct job *j = text && *text ? NULL : job_find(c, id->job_id);

	if (!j || !j->array_job_id)
		return job_targets_find(c, text, id->job_id, mem, t);
	memset(t, 0, sizeof(*t));
	add(t, mem, j, NO_VAL);
	return E_OK;
}

enum err job_targets_find(struct core *c, const char *text, uint32_t id, struct arena *mem,
			  struct job_targets *t)
{
	char *end;
	unsigned long n;

	memset(t, 0, sizeof(*t));
	if (!text || !*text)
		return id && id != NO_VAL ? add_all(c, id, mem, t) : E_INVALID_JOB_ID;
	if (*text == 's')
		return add_sluid(c, text, mem, t);
	n = strtoul(text, &end, 10);
	if (end == text || !n || n >= NO_VAL)
		return E_INVALID_JOB_ID;
	if (!*end)
		return add_all(c, (uint32_t)n, mem, t);
	if (streq(end, "_*") || streq(end, "_[*]"))
		return add_all(c, (uint32_t)n, mem, t);
	if (*end == '_')
		return add_tasks(c, (uint32_t)n, end + 1, mem, t);
	if (*end == '+')
		return add_component(c, (uint32_t)n, end + 1, mem, t);
	return E_INVALID_JOB_ID;
}

/* The same for the whole job. */
void job_targets_whole(struct core *c, struct arena *mem, struct job_targets *t)
{
	struct job *l = het_leader(c, t->v[0].j);

	if (!l)
		return;
	t->count = 0;
	t->part = t->by_offset = false;
	for (struct job *k = l; k; k = k->ties->het_next)
		add(t, mem, k, NO_VAL);
}

struct job *job_target_alone(struct core *c, const struct job_target *t)
{
	return t->task == NO_VAL || !t->j->array ? t->j : array_split(c, t->j, t->task);
}

/* ---- answers ----------------------------------------------------------- */

static struct bitset *of_array(struct arena *mem, const struct core *c)
{
	uint32_t bits = array_room_of(c) + 1;
	struct bitset *b = arena_alloc(mem, bitset_sizeof(bits));

	bitset_init(b, bits);
	return b;
}

static void job_selection_mark(struct bitset *set, uint32_t task)
{
	if (task < set->bits)
		bitset_set(set, task);
}

/* The tasks that got this code. */
static struct bitset *job_selection_who(struct arena *mem, const struct core *c,
					const struct job_targets *t,
			  const enum err *rc, enum err code)
{
	struct bitset *set = of_array(mem, c);

	for (uint32_t i = 0; i < t->count; i++) {
		const struct job *j = t->v[i].j;

		if (rc[i] != code)
			continue;
		if (j->array && t->v[i].task == NO_VAL)
			bitset_foreach(b, j->array->pending)
				job_selection_mark(set, b);
		else
			job_selection_mark(set, t->v[i].task != NO_VAL ? t->v[i].task : j->array_task_id);
	}
	if (t->missing && code == E_INVALID_JOB_ID)
		bitset_foreach(b, t->missing)
			job_selection_mark(set, b);
	return set;
}

void job_targets_reply(struct core *c, const struct core_event *ev, const struct job_targets *t,
		       const enum err *rc, const char *why, struct effects *out)
{
	const char *form = wire_version_in(ev->caller.version, SINCE(26_05)) ? "%u_[%s]" : "%u_%s";
	uint32_t n = t->count + (t->missing != NULL), codes = 0;
	struct bitset **set;
	struct job_array_resp_msg *r;
	enum err *code;

	if (!t->array) {        /* of components the last failure */
		uint32_t i = t->count ? t->count - 1 : 0;

		while (i && rc[i] == E_OK)
			i--;
		effect_reply_rc_msg(out, ev, t->count ? rc[i] : E_INVALID_JOB_ID,
				    t->count && rc[i] == E_NOT_SUPPORTED ? why : NULL);
		return;
	}
	set = arena_alloc(&out->mem, n * sizeof(*set) + 1);
	code = arena_alloc(&out->mem, n * sizeof(*code) + 1);
	for (uint32_t i = 0; i < n; i++) {
		enum err one = i < t->count ? rc[i] : E_INVALID_JOB_ID;
		struct bitset *of;
		uint32_t k = 0;

		while (k < codes && code[k] != one)
			k++;
		if (k < codes)
			continue;
		of = job_selection_who(&out->mem, c, t, rc, one);
		/* In order of the first task. */
		for (k = codes++; k && bitset_next(of, 0) < bitset_next(set[k - 1], 0); k--) {
			set[k] = set[k - 1];
			code[k] = code[k - 1];
		}
		set[k] = of;
		code[k] = one;
	}
	r = effect_reply(out, ev, RESPONSE_JOB_ARRAY_ERRORS);
	r->items = arena_zalloc(&out->mem, codes * sizeof(*r->items) + 1);
	r->job_array_count = codes;
	for (uint32_t k = 0; k < codes; k++) {
		char *ranges = bitset_to_ranges(set[k]);

		r->items[k].error_code = (uint32_t)code[k];
		r->items[k].err_msg = code[k] == E_NOT_SUPPORTED ? why : NULL;
		r->items[k].job_array_id = arena_printf(&out->mem, form, t->id, ranges);
		free(ranges);
	}
}
