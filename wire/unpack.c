/* SPDX-License-Identifier: Apache-2.0
 *
 * Unpacking, written once over rows and plans.
 *
 * Keeps: nothing is read outside [p, end); nothing is allocated before its
 * count was checked against the bytes left, and never more than the budget of
 * the message (WIRE_BUDGET_*).  May not: know any message. */
#include <endian.h>
#include <stdlib.h>
#include <string.h>

#include "wire/codec_i.h"
#include "wire/consts.h"
#include "wire/document.h"
#include "wire/plan.h"

/* ---- single values ----------------------------------------------------- */

static int codec_hex(char c)
{
	if (c >= '0' && c <= '9')
		return c - '0';
	if (c >= 'A' && c <= 'F')
		return c - 'A' + 10;
	return c >= 'a' && c <= 'f' ? c - 'a' + 10 : -1;
}

/* The count is believed only as far as the digits reach. */
static struct bitset *get_bits(struct wire_in *i)
{
	uint32_t bits = (uint32_t)wire_get(i, 4);
	const char *s;
	struct bitset *b;
	size_t n;

	if (i->failed || bits == NO_VAL)
		return NULL;
	s = wire_get_str(i);
	if (!s) {
		i->failed = true;
		return NULL;
	}
	if (s[0] == '0' && s[1] == 'x')
		s += 2;
	n = strlen(s);
	if (n != ((size_t)bits + 3) / 4) {
		i->failed = true;
		return NULL;
	}
	b = wire_in_alloc(i, bitset_sizeof(bits));
	if (!b)
		return NULL;
	bitset_init(b, bits);
	for (size_t k = 0; k < n; k++) {
		int v = codec_hex(s[n - 1 - k]);

		if (v < 0 || (k == n - 1 && bits % 4 && v >> (bits % 4))) {
			i->failed = true;
			return b;
		}
		b->word[k / 16] |= (uint64_t)v << (k % 16 * 4);
	}
	return b;
}

static double get_float(struct wire_in *i, unsigned n)
{
	uint64_t u = wire_get(i, n);
	double v;

	if (n == 8) {
		memcpy(&v, &u, 8);
	} else {
		uint32_t w = (uint32_t)u;
		float f;

		memcpy(&f, &w, 4);
		v = (double)f;
	}
	return v / 1000000.0;
}

static void get_value(struct wire_in *i, unsigned codec, void *p, unsigned size)
{
	switch (codec) {
	case C_str:
		*(const char **)p = wire_get_str(i);
		break;
	case C_mem: {
		struct wire_mem *m = p;
		uint32_t n = (uint32_t)wire_get(i, 4);

		m->p = n ? wire_get_bytes(i, n) : NULL;
		m->len = m->p ? n : 0;
		break;
	}
	case C_rest: {
		struct wire_mem *m = p;
		size_t n = i->failed ? 0 : codec_left(i);

		m->p = n ? wire_get_bytes(i, n) : NULL;
		m->len = (uint32_t)n;
		break;
	}
	case C_doc:
		*(struct wire_mem *)p = wire_get_document(i);
		break;
	case C_bits:
		*(struct bitset **)p = get_bits(i);
		break;
	case C_addr:
		wire_get_addr(i, p);
		break;
	case C_f64:
	case C_f32:
		*(double *)p = get_float(i, codec_wire_width[codec]);
		break;
	case C_ld: {
		const char *s = wire_get_str(i);

		*(long double *)p = s ? strtold(s, NULL) : 0.0L;
		break;
	}
	case C_flag:
		wire_store(p, size, wire_get(i, 1) != 0);
		break;
	default:
		wire_store(p, size, wire_get(i, codec_wire_width[codec]));
	}
}

static void unpack_text(struct wire_in *i, const struct wire_field *f, void *msg)
{
	uint32_t n = (uint32_t)wire_get(i, 4);
	const uint8_t *p = n ? wire_get_bytes(i, n) : NULL;
	bool bare = p && p[n - 1] != '\0';

	/* one that ends early could not be written again */
	if (p && memchr(p, '\0', n - !bare)) {
		i->failed = true;
		return;
	}
	if (bare) {
		char *copy = wire_in_alloc(i, (size_t)n + 1);

		if (!copy)
			return;
		p = memcpy(copy, p, n);
	}
	*(bool *)((char *)msg + f->bare_off - 1) = bare;
	*(const char **)((char *)msg + f->off) = (const char *)p;
}

/* ---- rows -------------------------------------------------------------- */

static void unpack_gap(struct wire_in *i, const struct wire_field *f)
{
	if (f->codec == C_str) {
		(void)wire_get_str(i);
	} else if (wire_get(i, codec_wire_width[f->codec]) != f->dflt && f->refuse) {
		i->failed = true;
	}
}

/* Read n elements of row f into the arena.  True when the array was made. */
static bool unpack_elements(struct wire_in *i, const struct wire_field *f, void *msg,
			    uint32_t n, enum wire_version v)
{
	const struct wire_desc *d = wire_sub(f);
	size_t host = d ? d->size : codec_host_width[f->elem];
	uint32_t on_wire = n;
	size_t least = 1;
	const char *s;
	char *e;

	if (f->hidden_off && n) {
		const struct bitset *b =
			*(struct bitset **)((char *)msg + f->hidden_off - 1);

		/* A hidden record takes no bytes, but its bit did. */
		if (b)
			bitset_foreach(k, b)
				on_wire -= k < n;
	}
	if (on_wire)
		least = d ? codec_least(d, v) : codec_wire_width[f->elem];
	if (i->failed || on_wire > codec_left(i) / least) {
		i->failed = true;
		return false;
	}
	e = wire_in_alloc(i, (size_t)n * host + 1);
	if (!e)
		return false;
	*(char **)((char *)msg + f->off) = e;
	for (uint32_t k = 0; k < n && !i->failed; k++, e += host) {
		if (!d && f->elem == C_str)
			*(const char **)e = (s = wire_get_str(i)) ? s : codec_no_text;
		else if (!d)
			get_value(i, f->elem, e, (unsigned)host);
		else if (codec_hidden(f, msg, k))
			wire_init(d, e);
		else
			wire_unpack(i, d, e, v);
	}
	/* Rest of a failed array: safe to walk. */
	return true;
}

static void unpack_chain(struct wire_in *i, const struct wire_field *f, void *msg,
			 enum wire_version v)
{
	const struct wire_desc *d = wire_sub(f);
	uint32_t n = 0, cap = 0;
	char *all = NULL, *more;
	uint64_t mark;

	while ((mark = wire_get(i, 2)) && !i->failed) {
		if (n == cap) {
			cap = cap ? cap * 2 : 4;
			more = wire_in_alloc(i, cap * (size_t)d->size);
			if (!more)
				break;
			if (n)
				memcpy(more, all, n * (size_t)d->size);
			all = more;
		}
		i->failed |= mark != f->dflt;
		wire_unpack(i, d, all + n * (size_t)d->size, v);
		n++;
	}
	*(char **)((char *)msg + f->off) = all;
	wire_store((char *)msg + f->count_off, f->count_size, n);
}

static void unpack_rows(struct wire_in *i, const struct wire_desc *d, void *msg,
			enum wire_version v);

static void unpack_row(struct wire_in *i, const struct wire_field *f, void *msg,
		       enum wire_version v)
{
	char *p = (char *)msg + f->off;
	uint32_t n;

	switch (f->codec) {
	case C_nest: {
		bool bad = false;
		enum wire_version pv = codec_part_version(f, msg, v, &bad);

		if (bad)
			i->failed = true;
		else
			unpack_rows(i, wire_sub(f), p, pv);
		break;
	}
	case C_verbatim: {
		struct wire_mem *raw = (void *)((char *)msg + f->count_off);
		const uint8_t *start = i->p;

		if (i->tokens)
			break;
		unpack_rows(i, wire_sub(f), p, v);
		raw->p = start;
		raw->len = i->failed ? 0 : (uint32_t)(i->p - start);
		break;
	}
	case C_list:
	case C_list16:
	case C_array:
	case C_nlist:
		n = (uint32_t)wire_get(i, f->codec == C_list16 ? 2 : 4);
		if (i->failed)
			break;
		if (n == NO_VAL && (f->codec == C_list || f->codec == C_nlist))
			break;
		if (!n && (f->codec == C_array || f->codec == C_list16))
			break;
		if (unpack_elements(i, f, msg, n, v))
			wire_store((char *)msg + f->count_off, f->count_size, n);
		break;
	case C_rep:
	case C_items:
		n = codec_count_of(f, msg);
		if (n && !unpack_elements(i, f, msg, n, v))
			wire_store((char *)msg + f->count_off, f->count_size, 0);
		break;
	case C_chain:
		unpack_chain(i, f, msg, v);
		break;
	default:
		if (f->bare_off)
			unpack_text(i, f, msg);
		else
			get_value(i, f->codec, p, f->size);
	}
}

static void unpack_if_present(struct wire_in *i, const struct wire_field *f, void *msg,
			      enum wire_version v)
{
	if (!codec_present(f, msg, v))
		return;
	if (f->gap)
		unpack_gap(i, f);
	else
		unpack_row(i, f, msg, v);
}

/* STEP_NEED looks whether the numbers that follow it are all there. */
static void unpack_steps(struct wire_in *i, const struct plan *p, char *msg, enum wire_version v)
{
	for (const struct plan_step *s = p->step; !i->failed; s++) {
		char *m = msg + s->off;

		switch (s->op) {
		case STEP_NEED:
			i->failed = codec_left(i) < s->n;
			continue;
		case STEP_U8:
			*(uint8_t *)m = *i->p++;
			continue;
		case STEP_U16: {
			uint16_t u;

			memcpy(&u, i->p, 2);
			*(uint16_t *)m = be16toh(u);
			i->p += 2;
			continue;
		}
		case STEP_U32: {
			uint32_t u;

			memcpy(&u, i->p, 4);
			*(uint32_t *)m = be32toh(u);
			i->p += 4;
			continue;
		}
		case STEP_U64: {
			uint64_t u;

			memcpy(&u, i->p, 8);
			*(uint64_t *)m = be64toh(u);
			i->p += 8;
			continue;
		}
		case STEP_FLAG:
			*(uint8_t *)m = *i->p++ != 0;
			continue;
		case STEP_NUMBER:
			wire_store(m, s->size, wire_get(i, s->width));
			continue;
		case STEP_GAP:
			i->p += s->width;
			continue;
		case STEP_STR:
			if (memcmp(i->p, "\0\0\0", 4)) {
				*(const char **)m = wire_get_str(i);
			} else {
				*(const char **)m = NULL;
				i->p += 4;
			}
			continue;
		case STEP_IF:
			s += codec_present(p->row[s->n], m, v) ? 0 : s->size;
			continue;
		case STEP_ROW:
			unpack_if_present(i, p->row[s->n], m, v);
			continue;
		default:
			return;
		}
	}
}

/* The members of msg are as wire_init leaves them. */
static void unpack_rows(struct wire_in *i, const struct wire_desc *d, void *msg,
			enum wire_version v)
{
	const struct plan *p = plan_find(d, v, PLAN_UNPACK);
	const struct wire_field *end;

	if (p) {
		unpack_steps(i, p, msg, v);
		return;
	}
	for (const struct wire_field *f = codec_rows(d, v, &end); f < end && !i->failed; f++)
		unpack_if_present(i, f, msg, v);
}

void wire_unpack(struct wire_in *i, const struct wire_desc *d, void *msg,
		 enum wire_version v)
{
	if (!i->budget)
		i->budget = WIRE_BUDGET_BASE + WIRE_BUDGET_TIMES * codec_left(i);
	wire_init(d, msg);
	unpack_rows(i, d, msg, v);
}

/* All tries live on one budget.  True: it fits to the last byte. */
static bool body_try(struct wire_in *i, const uint8_t *start, const struct wire_desc *d, void *msg,
		     enum wire_version v)
{
	i->p = start;
	i->failed = false;
	wire_unpack(i, d, msg, v);
	return !i->failed && !codec_left(i);
}

enum wire_version wire_unpack_body(struct wire_in *i, const struct wire_desc *d, void *msg,
				   enum wire_version v)
{
	const uint8_t *start = i->p;

	if (body_try(i, start, d, msg, v) || v != V26_11)
		return v;
	if (body_try(i, start, d, msg, V_DRAFT))
		return V_DRAFT;
	(void)body_try(i, start, d, msg, v);    /* some callers take bytes behind a body */
	return v;
}
