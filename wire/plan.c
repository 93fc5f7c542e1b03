/* SPDX-License-Identifier: Apache-2.0
 *
 * Making plans from rows, and finding them.  They are made once and stay. */
#include "wire/plan.h"

#include <endian.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

#include "wire/codec_i.h"

#define PLAN_AFTER 2            /* uses: most messages of a short process come once or twice */
#define SLACK 8                 /* numbers are written eight bytes at a time */

struct plan_slot {
	const struct wire_desc *desc;
	struct plan_slot *next;
	enum wire_version version;
	enum plan_use use;
	_Atomic uint32_t used;
	_Atomic(const struct plan *) plan;
};

/* ---- making one --------------------------------------------------------- */

struct plan_draft {
	struct plan plan;
	struct plan_step *step;
	uint8_t *gap;
	uint16_t steps, rows, gaps;
	enum wire_version version;
	enum plan_use use;
	uint16_t need;          /* step that counts what the current run reads */
};

static struct plan_step *step_add(struct plan_draft *p, struct plan_step s)
{
	p->step = mem_realloc(p->step, (p->steps + 1u) * sizeof(s));
	p->step[p->steps] = s;
	return &p->step[p->steps++];
}

/* Numbers behind each other are asked for at once. */
static void bytes_add(struct plan_draft *p, unsigned n)
{
	p->plan.fixed += n;
	if (p->use == PLAN_PACK)
		return;
	if (!p->need) {
		step_add(p, (struct plan_step){ .op = STEP_NEED });
		p->need = p->steps;
	}
	p->step[p->need - 1].n = (uint16_t)(p->step[p->need - 1].n + n);
}

static void row_add(struct plan_draft *p, const struct wire_field *f, uint16_t base)
{
	p->plan.row = mem_realloc(p->plan.row, (p->rows + 1u) * sizeof(f));
	p->plan.row[p->rows] = f;
	step_add(p, (struct plan_step){ .op = STEP_ROW, .off = base, .n = p->rows++ });
	p->need = 0;
}

static void gap_add(struct plan_draft *p, const struct wire_field *f)
{
	uint8_t width = codec_wire_width[f->codec];
	uint64_t v = f->codec == C_str ? 0 : htobe64(f->dflt << (64 - 8 * width));

	bytes_add(p, width);
	step_add(p, (struct plan_step){ .op = STEP_GAP, .width = width, .off = p->gaps });
	p->gap = mem_realloc(p->gap, p->gaps + SLACK + 8u);
	memcpy(p->gap + p->gaps, &v, 8);
	p->gaps = (uint16_t)(p->gaps + 8);
}

static void number_add(struct plan_draft *p, const struct wire_field *f, uint16_t base)
{
	static const uint8_t same[] = { [1] = STEP_U8, [2] = STEP_U16, [4] = STEP_U32,
					[8] = STEP_U64 };
	uint8_t size = (uint8_t)f->size, width = codec_wire_width[f->codec];
	uint8_t op = size == width ? same[size] : STEP_NUMBER;

	bytes_add(p, width);
	step_add(p, (struct plan_step){ .op = f->codec == C_flag ? STEP_FLAG : op, .size = size,
					.width = width, .off = (uint16_t)(base + f->off) });
}

static bool is_plain(const struct plan_draft *p, const struct wire_field *f)
{
	if (f->bare_off || f->codec == C_f64 || f->codec == C_f32)
		return false;
	if (f->gap)
		return p->use == PLAN_PACK || !(f->refuse || f->codec == C_str);
	return f->codec <= C_flag || f->codec == C_str;
}

static void plain_add(struct plan_draft *p, const struct wire_field *f, uint16_t base)
{
	if (f->gap) {
		gap_add(p, f);
	} else if (f->codec <= C_flag) {
		number_add(p, f, base);
	} else {
		bytes_add(p, 4);
		step_add(p, (struct plan_step){ .op = STEP_STR, .off = (uint16_t)(base + f->off) });
		p->need = 0;
	}
}

static bool has_condition(const struct wire_field *f)
{
	return f->cond[0].op != COND_NONE || f->cond[1].op != COND_NONE;
}

/* Rows from f on that have its conditions: these are asked once for all.  Returns the last of them. */
static const struct wire_field *group_add(struct plan_draft *p, const struct wire_field *f,
					  const struct wire_field *end, uint16_t base)
{
	const struct wire_field *first = f, *last = f;
	uint16_t head = p->steps;

	row_add(p, f, base);
	for (; f < end && p->steps - head < UINT8_MAX - 2; f++) {
		if (!wire_version_in(p->version, f->when))
			continue;
		if (!is_plain(p, f) || memcmp(f->cond, first->cond, sizeof(f->cond)))
			break;
		plain_add(p, last = f, base);
		if (!f->gap && (f->off == f->cond[0].off || f->off == f->cond[1].off))
			break;          /* they may hold no longer */
	}
	p->step[head].op = STEP_IF;
	p->step[head].size = (uint8_t)(p->steps - head - 1);
	p->need = 0;
	return last;
}

static void rows_add(struct plan_draft *p, const struct wire_desc *d, uint16_t base)
{
	const struct wire_field *end;

	for (const struct wire_field *f = codec_rows(d, p->version, &end); f < end; f++) {
		if (!wire_version_in(p->version, f->when))
			continue;
		if (is_plain(p, f) && has_condition(f))
			f = group_add(p, f, end, base);
		else if (is_plain(p, f))
			plain_add(p, f, base);
		else if (f->codec == C_nest && !f->at_off && !f->gap && !has_condition(f))
			rows_add(p, wire_sub(f), (uint16_t)(base + f->off));
		else
			row_add(p, f, base);
	}
}

static const struct plan *plan_make(const struct wire_desc *d, enum wire_version v,
				    enum plan_use use)
{
	struct plan_draft p = { .version = v, .use = use, .plan.fixed = SLACK };
	struct plan *made = mem_alloc(sizeof(*made));

	rows_add(&p, d, 0);
	step_add(&p, (struct plan_step){ .op = STEP_END });
	*made = p.plan;
	made->step = p.step;
	made->gap = p.gap;
	return made;
}

static void plan_free(const struct plan *p)
{
	free((void *)(uintptr_t)p->step);
	free(p->row);
	free((void *)(uintptr_t)p->gap);
	free((void *)(uintptr_t)p);
}

/* ---- finding it --------------------------------------------------------- */

static const struct plan *slot_plan(struct plan_slot *s)
{
	const struct plan *p = atomic_load_explicit(&s->plan, memory_order_acquire), *mine;

	if (p || atomic_fetch_add_explicit(&s->used, 1, memory_order_relaxed) < PLAN_AFTER)
		return p;
	mine = plan_make(s->desc, s->version, s->use);
	if (atomic_compare_exchange_strong(&s->plan, &p, mine))
		return mine;
	plan_free(mine);        /* another thread was quicker */
	return p;
}

const struct plan *plan_find(const struct wire_desc *d, enum wire_version v, enum plan_use use)
{
	/* Descriptions stand behind each other in memory: few share a place. */
	static _Atomic(struct plan_slot *) slots[512];
	_Atomic(struct plan_slot *) *at = &slots[(uintptr_t)d / sizeof(*d) % 512];
	struct plan_slot *first = atomic_load_explicit(at, memory_order_acquire), *s;

	for (s = first; s; s = s->next)
		if (s->desc == d && s->version == v && s->use == use)
			return slot_plan(s);
	s = mem_zalloc(sizeof(*s));
	s->desc = d;
	s->version = v;
	s->use = use;
	s->used = 1;
	s->next = first;
	if (!atomic_compare_exchange_strong(at, &s->next, s))
		free(s);        /* the next use adds it */
	return NULL;
}
