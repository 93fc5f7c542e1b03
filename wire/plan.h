/* SPDX-License-Identifier: Apache-2.0
 *
 * What packing or unpacking a structure in one release comes to, as short steps.
 *
 * A record of a job has 170 rows of a hundred bytes each, many for other releases:
 * looking through them takes longer than moving the values.  A structure that is
 * used again gets a plan: its numbers and strings, those of the structures in it too, one
 * step of eight bytes each.  All that is rarer stays a row (STEP_ROW). */
#ifndef WIRE_PLAN_H
#define WIRE_PLAN_H

#include "wire/codec.h"

enum plan_op {
	STEP_END,
	STEP_U8, STEP_U16, STEP_U32, STEP_U64,  /* as wide in memory as on the wire */
	STEP_NUMBER,            /* size bytes in memory, width on the wire */
	STEP_FLAG,
	STEP_GAP,               /* width bytes that no member has; off: where they are in gap */
	STEP_STR,
	STEP_ROW,               /* row[n], of the structure at off */
	STEP_IF,                /* unless the conditions of row[n] hold, size steps are left out */
	STEP_NEED,              /* when unpacking: n bytes are read before the next of these */
};
struct plan_step {
	uint8_t op, size, width;
	uint16_t off, n;
};
enum plan_use { PLAN_PACK, PLAN_UNPACK };
struct plan {
	const struct plan_step *step;
	const struct wire_field **row;
	const uint8_t *gap;     /* constants, and eight bytes more */
	uint32_t fixed;         /* bytes of all but strings and rows, and eight more */
};

/* NULL: it was not used often enough to deserve one. */
const struct plan *plan_find(const struct wire_desc *d, enum wire_version v, enum plan_use use);

#endif
