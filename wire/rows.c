/* SPDX-License-Identifier: Apache-2.0
 *
 * Which rows of a structure a release carries, and how wide they are. */
#include <stdatomic.h>
#include <stdint.h>

#include "wire/base/bitset.h"
#include "wire/codec_i.h"
#include "wire/consts.h"

/* Fewest bytes on the wire, and host size, of an element of each codec. */
const uint8_t codec_wire_width[] = {
	[C_u8] = 1, [C_u16] = 2, [C_u32] = 4, [C_u64] = 8, [C_time] = 8, [C_flag] = 1,
	[C_f64] = 8, [C_f32] = 4, [C_ld] = 4, [C_str] = 4, [C_mem] = 4, [C_bits] = 4,
	[C_addr] = 2, [C_rest] = 0, [C_list] = 4, [C_list16] = 2, [C_array] = 4, [C_nlist] = 4,
	[C_layout] = 0, [C_chain] = 2, [C_doc] = 1,
};
const uint8_t codec_host_width[] = {
	[C_u8] = 1, [C_u16] = 2, [C_u32] = 4, [C_u64] = 8, [C_time] = 8,
	[C_flag] = sizeof(bool), [C_f64] = sizeof(double), [C_f32] = sizeof(double),
	[C_ld] = sizeof(long double), [C_str] = sizeof(char *),
	[C_mem] = sizeof(struct wire_mem), [C_bits] = sizeof(struct bitset *),
	[C_addr] = sizeof(struct wire_addr), [C_rest] = sizeof(struct wire_mem), [C_layout] = 0,
	[C_chain] = 0, [C_doc] = sizeof(struct wire_mem),
};

/* First row of the layout that version v uses; *end is set past its last. */
const struct wire_field *codec_rows(const struct wire_desc *d, enum wire_version v,
				     const struct wire_field **end)
{
	/* Most have one layout: that is found out once, for rows are long. */
	static _Atomic(const struct wire_desc *) plain[CODEC_KINDS];
	const struct wire_field *f = d->field, *last = f + d->count, *start = f;

	if (atomic_load_explicit(&plain[codec_kind(d)], memory_order_relaxed) == d) {
		*end = last;
		return start;
	}
	for (; f < last; f++)
		if (f->codec == C_layout && wire_version_in(v, f->when))
			start = f + 1;
	for (f = start; f < last && f->codec != C_layout; f++)
		;
	if (start == d->field && f == last)
		atomic_store_explicit(&plain[codec_kind(d)], d, memory_order_relaxed);
	*end = f;
	return start;
}

static bool cond_holds(const struct wire_cond *c, const void *msg)
{
	uint64_t v = wire_load((const char *)msg + c->off, c->size);

	switch (c->op) {
	case COND_SET: return v != 0;
	case COND_UNSET: return v == 0;
	case COND_VAL: return v != NO_VAL;
	case COND_BELOW: return v < NO_VAL;
	case COND_ONE_OF: return v < 32 && c->value >> v & 1;
	case COND_BIT: return v & c->value;
	default: return v == c->value;
	}
}

bool codec_present(const struct wire_field *f, const void *msg, enum wire_version v)
{
	if (!wire_version_in(v, f->when))
		return false;
	for (int k = 0; k < 2; k++)
		if (f->cond[k].op != COND_NONE && !cond_holds(&f->cond[k], msg))
			return false;
	return true;
}

/* Version of a part that carries its own number; the message's when the
 * number is 0 or unknown (an unknown one fails the reading, see below). */
enum wire_version codec_part_version(const struct wire_field *f, const void *msg,
				      enum wire_version v, bool *bad)
{
	bool draft = v == V_DRAFT;
	uint16_t number;

	if (!f->at_off)
		return v;
	number = (uint16_t)wire_load((const char *)msg + f->at_off - 1, 2);
	if (number && !wire_version_find(number, &v) && bad)
		*bad = true;
	return draft && v == V26_11 ? V_DRAFT : v;
}

bool codec_hidden(const struct wire_field *f, const void *msg, uint32_t k)
{
	const struct bitset *b;

	if (!f->hidden_off)
		return false;
	b = *(struct bitset *const *)((const char *)msg + f->hidden_off - 1);
	return b && bitset_test(b, k);
}

/* Fewest bytes one record can take: bounds what a count may claim. */
size_t codec_least(const struct wire_desc *d, enum wire_version v)
{
	const struct wire_field *end;
	size_t n = 0;

	for (const struct wire_field *f = codec_rows(d, v, &end); f < end; f++) {
		if (!wire_version_in(v, f->when) || f->cond[0].op != COND_NONE ||
		    f->codec == C_rep || f->codec == C_items)
			continue;
		if (f->codec == C_nest || f->codec == C_verbatim)
			n += f->at_off ? 1 : codec_least(wire_sub(f), v);
		else
			n += codec_wire_width[f->codec];
	}
	return n ? n : 1;
}

uint32_t codec_count_of(const struct wire_field *f, const void *msg)
{
	return (uint32_t)wire_load((const char *)msg + f->count_off, f->count_size);
}
