/* SPDX-License-Identifier: Apache-2.0
 *
 * Packing, written once over rows and plans.  May not: know any message. */
#include <endian.h>
#include <stdio.h>
#include <string.h>

#include "wire/codec_i.h"
#include "wire/consts.h"
#include "wire/document.h"
#include "wire/plan.h"

/* ---- single values ----------------------------------------------------- */

static void put_bits(struct wire_out *o, const struct bitset *b)
{
	static const char digit[] = "0123456789ABCDEF";
	uint32_t n;

	if (!b) {
		wire_put(o, NO_VAL, 4);
		return;
	}
	n = (b->bits + 3) / 4;
	wire_put(o, b->bits, 4);
	wire_put(o, (uint64_t)n + 3, 4);
	if (!codec_room(o, (size_t)n + 3))
		return;
	o->base[o->len++] = '0';
	o->base[o->len++] = 'x';
	for (uint32_t k = n; k-- > 0;)
		o->base[o->len++] = (uint8_t)digit[b->word[k / 16] >> (k % 16 * 4) & 15];
	o->base[o->len++] = '\0';
}

static void put_float(struct wire_out *o, double v, unsigned n)
{
	v *= 1000000.0;
	if (n == 8) {
		uint64_t u;

		memcpy(&u, &v, 8);
		wire_put(o, u, 8);
	} else {
		float f = (float)v;
		uint32_t u;

		memcpy(&u, &f, 4);
		wire_put(o, u, 4);
	}
}

static void put_value(struct wire_out *o, unsigned codec, const void *p, unsigned size)
{
	const char *s;

	switch (codec) {
	case C_str:
		s = *(const char *const *)p;
		wire_put_str(o, s == codec_no_text ? NULL : s);
		break;
	case C_mem: {
		const struct wire_mem *m = p;

		wire_put(o, m->len, 4);
		wire_put_bytes(o, m->p, m->len);
		break;
	}
	case C_doc:
	case C_rest: {
		const struct wire_mem *m = p;

		if (codec == C_doc && !m->len)
			wire_put(o, WIRE_DOCUMENT_NULL, 1);
		wire_put_bytes(o, m->p, m->len);
		break;
	}
	case C_bits:
		put_bits(o, *(struct bitset *const *)p);
		break;
	case C_addr:
		wire_put_addr(o, p);
		break;
	case C_f64:
	case C_f32:
		put_float(o, *(const double *)p, codec_wire_width[codec]);
		break;
	case C_ld: {
		char text[5120];

		(void)snprintf(text, sizeof text, "%Lf", *(const long double *)p);
		wire_put_str(o, text);
		break;
	}
	case C_flag:
		wire_put(o, wire_load(p, size) != 0, 1);
		break;
	default:
		wire_put(o, wire_load(p, size), codec_wire_width[codec]);
	}
}

/* ---- rows -------------------------------------------------------------- */

static void pack_gap(struct wire_out *o, const struct wire_field *f)
{
	if (f->codec == C_str)
		wire_put(o, 0, 4);
	else
		wire_put(o, f->dflt, codec_wire_width[f->codec]);
}

static void pack_records(struct wire_out *o, const struct wire_field *f, const void *msg,
			 uint32_t n, enum wire_version v)
{
	const char *e = *(char *const *)((const char *)msg + f->off);
	const struct wire_desc *d = wire_sub(f);

	for (uint32_t k = 0; e && k < n; k++, e += d->size)
		if (!codec_hidden(f, msg, k))
			wire_pack(o, d, e, v);
}

/* Each record behind a mark, and 0 after the last. */
static void pack_chain(struct wire_out *o, const struct wire_field *f, const void *msg,
		       enum wire_version v)
{
	const char *e = *(char *const *)((const char *)msg + f->off);
	uint32_t n = e ? codec_count_of(f, msg) : 0;
	const struct wire_desc *d = wire_sub(f);

	for (uint32_t k = 0; k < n; k++, e += d->size) {
		wire_put(o, f->dflt, 2);
		wire_pack(o, d, e, v);
	}
	wire_put(o, 0, 2);
}

static void pack_items(struct wire_out *o, const struct wire_field *f, const void *msg,
		       uint32_t n)
{
	const char *e = *(char *const *)((const char *)msg + f->off);

	for (uint32_t k = 0; e && k < n; k++, e += codec_host_width[f->elem])
		put_value(o, f->elem, e, codec_host_width[f->elem]);
}

/* A string whose NUL may be missing on the wire; in memory it is there. */
static void pack_text(struct wire_out *o, const struct wire_field *f, const void *msg)
{
	const char *s = *(const char *const *)((const char *)msg + f->off);
	bool bare = *(const bool *)((const char *)msg + f->bare_off - 1);
	size_t n = s ? strlen(s) + !bare : 0;

	wire_put(o, n, 4);
	wire_put_bytes(o, s, n);
}

static void pack_row(struct wire_out *o, const struct wire_field *f, const void *msg,
		     enum wire_version v)
{
	const char *p = (const char *)msg + f->off;
	const void *list;
	uint32_t n;

	switch (f->codec) {
	case C_nest:
		wire_pack(o, wire_sub(f), p, codec_part_version(f, msg, v, NULL));
		break;
	case C_verbatim: {
		const struct wire_mem *raw = (const void *)((const char *)msg + f->count_off);

		if (o->tokens)
			break;
		if (raw->len)
			wire_put_bytes(o, raw->p, raw->len);
		else
			wire_pack(o, wire_sub(f), p, v);
		break;
	}
	case C_list:
	case C_list16:
	case C_array:
	case C_nlist:
		list = *(void *const *)p;
		n = list ? codec_count_of(f, msg) : 0;
		if (!list && (f->codec == C_list || f->codec == C_nlist))
			n = NO_VAL;
		wire_put(o, n, f->codec == C_list16 ? 2 : 4);
		if (!list)
			break;
		if (f->sub)
			pack_records(o, f, msg, n, v);
		else
			pack_items(o, f, msg, n);
		break;
	case C_rep:
		pack_records(o, f, msg, codec_count_of(f, msg), v);
		break;
	case C_items:
		pack_items(o, f, msg, codec_count_of(f, msg));
		break;
	case C_chain:
		pack_chain(o, f, msg, v);
		break;
	default:
		if (f->bare_off)
			pack_text(o, f, msg);
		else
			put_value(o, f->codec, p, f->size);
	}
}

static void pack_if_present(struct wire_out *o, const struct wire_field *f, const void *msg,
			    enum wire_version v)
{
	if (!codec_present(f, msg, v))
		return;
	if (f->gap)
		pack_gap(o, f);
	else
		pack_row(o, f, msg, v);
}

/* Takes room for eight bytes, whatever the width. */
static inline uint8_t *put_number(uint8_t *at, uint64_t v, unsigned width)
{
	v = htobe64(v << (64 - 8 * width));
	memcpy(at, &v, 8);
	return at + width;
}

/* The string at *at, and room for what may follow it.  False: no memory. */
static bool pack_str_at(struct wire_out *o, uint8_t **at, const char *s, uint32_t follows)
{
	uint32_t n = s && s != codec_no_text ? (uint32_t)strlen(s) + 1 : 0;

	*at = put_number(*at, n, 4);
	if (!n)
		return true;
	o->len = (size_t)(*at - o->base);
	if (!codec_room(o, (size_t)n + follows))
		return false;
	memcpy(o->base + o->len, s, n);
	*at = o->base + o->len + n;
	return true;
}

/* There is always room for all numbers of the plan. */
static void pack_steps(struct wire_out *o, const struct plan *p, const char *msg,
		       enum wire_version v)
{
	uint8_t *at;

	if (!codec_room(o, p->fixed))
		return;
	at = o->base + o->len;
	for (const struct plan_step *s = p->step;; s++) {
		const char *m = msg + s->off;

		switch (s->op) {
		case STEP_U8:
			*at++ = *(const uint8_t *)m;
			continue;
		case STEP_U16:
			at = put_number(at, *(const uint16_t *)m, 2);
			continue;
		case STEP_U32:
			at = put_number(at, *(const uint32_t *)m, 4);
			continue;
		case STEP_U64:
			at = put_number(at, *(const uint64_t *)m, 8);
			continue;
		case STEP_FLAG:
			*at++ = *(const uint8_t *)m != 0;
			continue;
		case STEP_NUMBER:
			at = put_number(at, wire_load(m, s->size), s->width);
			continue;
		case STEP_GAP:
			memcpy(at, &p->gap[s->off], 8);
			at += s->width;
			continue;
		case STEP_STR:
			if (!pack_str_at(o, &at, *(const char *const *)m, p->fixed))
				return;
			continue;
		case STEP_IF:
			s += codec_present(p->row[s->n], m, v) ? 0 : s->size;
			continue;
		case STEP_ROW:
			o->len = (size_t)(at - o->base);
			pack_if_present(o, p->row[s->n], m, v);
			if (!codec_room(o, p->fixed))
				return;
			at = o->base + o->len;
			continue;
		default:
			o->len = (size_t)(at - o->base);
			return;
		}
	}
}

void wire_pack(struct wire_out *o, const struct wire_desc *d, const void *msg,
	       enum wire_version v)
{
	const struct plan *p = plan_find(d, v, PLAN_PACK);
	const struct wire_field *end;

	if (p) {
		pack_steps(o, p, msg, v);
		return;
	}
	for (const struct wire_field *f = codec_rows(d, v, &end); f < end; f++)
		pack_if_present(o, f, msg, v);
}

void wire_pack_head(struct wire_out *o, const struct wire_desc *d, const void *msg,
		    enum wire_version v)
{
	const struct wire_field *end;

	for (const struct wire_field *f = codec_rows(d, v, &end); f < end; f++) {
		if (f->codec == C_rep && codec_present(f, msg, v))
			return;
		pack_if_present(o, f, msg, v);
	}
}
