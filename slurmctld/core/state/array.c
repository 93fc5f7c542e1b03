/* SPDX-License-Identifier: Apache-2.0
 *
 * Job arrays.  Tasks that have not started share one record, the head, whose
 * id is the array's.  A task gets a record and an id of its own when it starts
 * (or is changed alone); the last one keeps the head's. */
#include <stdlib.h>

#include "slurmctld/core/state/job_texts.h"
#include "slurmctld/core/state/records.h"

struct job_array *array_new(struct bitset *tasks)
{
	struct job_array *a = mem_zalloc(sizeof(*a));

	a->pending = tasks;
	a->total = a->left = bitset_count(tasks);
	a->first = bitset_next(tasks, 0);
	return a;
}

void array_drop(struct job_array *a, uint32_t task)
{
	a->left -= bitset_test(a->pending, task);
	bitset_clear(a->pending, task);
	if (task == a->first)
		a->first = bitset_next(a->pending, task);
}

void array_free(struct job_array *a)
{
	if (!a)
		return;
	bitset_free(a->pending);
	free(a);
}

static bool number(const char **p, uint32_t max, uint32_t *out)
{
	char *end;
	unsigned long v;

	*p += strspn(*p, " \t");        /* "1, 2" */
	*p += **p == '+';
	if (**p < '0' || **p > '9')
		return false;
	v = strtoul(*p, &end, 10);
	if (v >= max)
		return false;
	*p = end;
	*out = (uint32_t)v;
	return true;
}

/* "3", "1-7", "1-7:2" */
static bool array_range(const char **p, uint32_t max, struct bitset *set)
{
	uint32_t a, b, step = 1;

	if (!number(p, max, &a))
		return false;
	b = a;
	if (**p == '-') {
		++*p;
		if (!number(p, max, &b))
			return false;
		*p += (*p)[0] == ']' && (*p)[1] == ':';
		if (**p == ':') {
			++*p;
			if (!number(p, UINT32_MAX, &step) || !step)
				return false;
		}
	}
	if (b < a)
		return false;
	if (step == 1)
		bitset_set_range(set, a, b);
	for (uint64_t i = a; i <= b && step > 1; i += step)
		bitset_set(set, (uint32_t)i);
	return true;
}

/* One more than the largest number in the text, at most max: what is parsed takes room
 * for what it names, not for all that MaxArraySize allows. */
static uint32_t array_room(const char *text, uint32_t max)
{
	uint32_t most = 0;

	for (const char *p = text; *p; p++) {
		uint32_t v = 0;

		for (; *p >= '0' && *p <= '9'; p++)
			v = v < max ? v * 10 + (uint32_t)(*p - '0') : v;
		most = v > most ? v : most;
		if (!*p)
			break;
	}
	return most < max ? most + 1 : max;
}

/* One item with its brackets, "[1-3", "5]%2"; what follows a '%' says how many may run.  False: no item, or
 * something behind it. */
static bool array_item(const char **p, uint32_t max, struct job_array *a)
{
	*p += strspn(*p, ",");
	if (**p == '[')
		++*p;
	if (!array_range(p, max, a->pending))
		return false;
	if (**p == ']')
		++*p;
	if (**p == '%') {
		long most = strtol(*p + 1, NULL, 10);

		if (!a->max_running && most > 0 && most < INT32_MAX)
			a->max_running = (uint32_t)most;
		*p += strcspn(*p, ",");
	}
	return !**p || **p == ',';
}

uint32_t array_room_of(const struct core *c)
{
	return c->array_reach > c->conf->maxarraysize ? c->array_reach : c->conf->maxarraysize;
}

enum err array_parse(const char *text, uint32_t max, struct job_array **out)
{
	uint32_t last;
	struct job_array *a;
	struct bitset *set;
	const char *p = text;
	bool good;

	if (!p || !max)
		return E_INVALID_ARRAY;
	a = mem_zalloc(sizeof(*a));
	set = a->pending = bitset_new(array_room(p, max));
	do
		good = array_item(&p, max, a);
	while (good && p[strspn(p, ",")]);
	last = bitset_last(set);
	if (!good || last == UINT32_MAX) {
		array_free(a);
		return E_INVALID_ARRAY;
	}
	/* No larger than needed. */
	set = bitset_new(last + 1);
	memcpy(set->word, a->pending->word, bitset_sizeof(last + 1) - sizeof(*set));
	*out = array_new(set);
	(*out)->max_running = a->max_running;
	array_free(a);
	return E_OK;
}

static void text_forget(struct array_text *t)
{
	free(t->text);
	array_free(t->tasks);
	*t = (struct array_text){ 0 };
}

const struct job_array *array_submitted(struct core *c, const struct job *j)
{
	struct array_text *t = &c->array_texts[j->array_job_id % ARRAY_TEXTS];
	const char *text = j->array_job_id ? job_str(j, JS_ARRAY_INX) : NULL;

	if (!text)
		return NULL;
	if (!streq(text, t->text)) {
		text_forget(t);
		if (array_parse(text, ARRAY_ROOM_MAX, &t->tasks) == E_OK)
			t->text = mem_strdup(text);
	}
	return t->tasks;
}

void arrays_submitted_free(struct core *c)
{
	for (uint32_t i = 0; i < ARRAY_TEXTS; i++)
		text_forget(&c->array_texts[i]);
}

const char *array_mask(const struct job_array *a, struct arena *mem)
{
	uint32_t n = (a->pending->bits + 3) / 4;
	char *s = arena_alloc(mem, n + 3);

	s[0] = '0';
	s[1] = 'x';
	for (uint32_t i = 0; i < n; i++) {
		uint32_t bit = (n - 1 - i) * 4;

		s[2 + i] = "0123456789ABCDEF"[a->pending->word[bit / 64] >> (bit % 64) & 15];
	}
	s[n + 2] = '\0';
	return s;
}

struct job *array_head(const struct core *c, const struct job *j)
{
	return j->array_job_id ? job_find(c, j->array_job_id) : NULL;
}

uint32_t array_most_running(const struct job *head)
{
	const char *inx = job_str(head, JS_ARRAY_INX), *most = inx ? strchr(inx, '%') : NULL;

	return head->array ? head->array->max_running :
		most ? (uint32_t)strtoul(most + 1, NULL, 10) : 0;
}

bool array_is_full(const struct core *c, const struct job *j)
{
	const struct job *head = array_head(c, j);
	uint32_t most = head ? array_most_running(head) : 0;

	return most && head->ties->tasks_running >= most;
}

static struct job *copy_of(struct core *c, const struct job *head)
{
	struct job *j = job_new();

	*j = *head;
	job_parts_copied(j);
	job_texts_copied(j);
	j->alloc = NULL;
	j->array = NULL;
	j->steps = NULL;
	j->hash_next = j->prev = j->next = NULL;
	j->queued = NULL;
	j->wait = NULL;
	j->sched_next = NULL;
	j->sched_marked = false;
	j->charge = NULL;
	j->record_hash = 0;
	j->dirty = j->listed = j->has_progress = j->keeps_turn = j->lingers = false;
	j->unsaved = JOB_ROWS_SAVED;
	j->dirty_next = NULL;
	j->seen = 0;
	j->timer = NEVER;
	j->id = job_next_id(c);
	j->sluid = job_next_sluid(c);
	if (j->run->db_index)           /* of an array that was imported */
		job_run(j)->db_index = 0;
	return j;
}

struct job *array_split(struct core *c, struct job *head, uint32_t task)
{
	struct job *j;

	if (head->array->left <= 1) {
		head->array_task_id = task;
		job_task_link(c, head);
		array_free(head->array);
		head->array = NULL;
		head->record_hash = 0;          /* the accounts have the record with its mask, and it may end in this event */
		job_dirty(c, head);
		return head;
	}
	j = copy_of(c, head);
	array_drop(head->array, task);
	j->array_task_id = task;
	job_add(c, j);
	job_dirty(c, j);
	job_dirty(c, head);
	return j;
}
