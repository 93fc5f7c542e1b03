/* SPDX-License-Identifier: Apache-2.0
 *
 * Which steps have rows of their own.  A job may run thousands side by side, and each starts and ends by itself: the
 * job's row holds one of them, and the others are written only when they change.  A step's row counts nodes and types
 * of gres as its job's does, so it is read together with that. */
#include <stdlib.h>

#include "slurmctld/core/core_i.h"
#include "wire/proto/state.h"

void step_rows_put(struct core *c, struct job *j, struct effects *out)
{
	uint32_t last = 0, within = 0;

	if (c->no_step_rows)
		return;
	for (const struct step *s = j->steps; s; s = s->next)
		last = s->row > last ? s->row : last;
	for (struct step *s = j->steps; s; s = s->next) {
		if (s->row ? s->saved && j->steps_saved : !within++)
			continue;
		s->row = s->row ? s->row : ++last;
		s->saved = true;
		image_put_step(c, out, j, s);
	}
	j->steps_saved = true;
}

/* ---- loading ----------------------------------------------------------- */

struct step_rows {
	struct arena mem;
	struct step_row *v;
	uint32_t count, room;
	bool sorted;
};

enum err step_row_load(struct core *c, uint64_t key, const uint8_t *image, size_t len, struct err_text *why)
{
	struct step_rows *l = c->step_rows = c->step_rows ? c->step_rows : mem_zalloc(sizeof(*l));
	uint8_t *copy = arena_alloc(&l->mem, len + 1);  /* the row's texts point into it */
	struct step_state *r = arena_alloc(&l->mem, sizeof(*r));

	if (len)
		memcpy(copy, image, len);
	if (!row_unpack(&(struct core_image){ key, copy, len, STATE_LAYOUT_NEWEST }, &step_state_desc, r, &l->mem, why))
		return E_FAIL;
	if (l->count == l->room) {
		l->room = l->room ? 2 * l->room : 64;
		l->v = mem_realloc(l->v, l->room * sizeof(*l->v));
	}
	l->v[l->count++] = (struct step_row){ .key = key, .state = r };
	l->sorted = false;
	return E_OK;
}

static int by_key(const void *x, const void *y)
{
	const struct step_row *a = x, *b = y;

	return (a->key > b->key) - (a->key < b->key);
}

/* How many rows have a lower key. */
static uint32_t rows_below(const struct step_rows *l, uint64_t key)
{
	uint32_t low = 0, high = l->count;

	while (low < high) {
		uint32_t mid = low + (high - low) / 2;

		if (l->v[mid].key < key)
			low = mid + 1;
		else
			high = mid;
	}
	return low;
}

uint32_t step_rows_of(struct core *c, uint32_t job_id, struct step_row **first)
{
	struct step_rows *l = c->step_rows;
	uint32_t from;

	if (!l || !l->count)
		return 0;
	if (!l->sorted)
		qsort(l->v, l->count, sizeof(*l->v), by_key);
	l->sorted = true;
	from = rows_below(l, step_row_key(job_id, 1));
	*first = l->v + from;
	return rows_below(l, step_row_key(job_id + 1, 0)) - from;
}

void step_rows_settle(struct core *c)
{
	for (uint32_t i = 0; c->step_rows && i < c->step_rows->count; i++)
		if (!c->step_rows->v[i].taken)
			core_row_gone(c, TAB_STEP, c->step_rows->v[i].key);
	step_rows_free(c);
}

void step_rows_free(struct core *c)
{
	if (!c->step_rows)
		return;
	arena_fini(&c->step_rows->mem);
	free(c->step_rows->v);
	free(c->step_rows);
	c->step_rows = NULL;
}

/* ---- layouts without such rows ----------------------------------------- */

enum err core_steps_merge(const struct core_image *job, const struct core_image *step, uint32_t count,
			  struct wire_out *out, struct err_text *why)
{
	struct arena mem = { 0 };
	struct job_state_row r;
	bool good = row_unpack(job, &job_state_row_desc, &r, &mem, why);

	if (good) {
		struct step_state *all = arena_alloc(&mem, ((size_t)r.steps_count + count + 1) * sizeof(*all));

		for (uint32_t i = 0; i < r.steps_count; i++)
			all[i] = r.steps[i];
		r.steps = all;
	}
	for (uint32_t i = 0; good && i < count; i++)
		good = row_unpack(&step[i], &step_state_desc, &r.steps[r.steps_count++], &mem, why);
	if (good)
		wire_pack(out, &job_state_row_desc, &r, job->layout);
	arena_fini(&mem);
	return good ? E_OK : E_FAIL;
}
