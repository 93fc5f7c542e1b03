/* SPDX-License-Identifier: Apache-2.0
 *
 * See document.h.  A value is a tag and what the tag announces.  Each takes a byte at least, so
 * no count makes the walk longer than the input. */
#include "wire/document.h"

#define DEPTH_MAX 16

enum {
	TAG_LIST = 0x02,        /* with a count of one byte; the next two tags: of two and four */
	TAG_MAP = 0x05,         /* likewise; a text stands before each value */
	TAG_INTEGER = 0x08,     /* of one byte; the next three tags: of two, four and eight */
	TAG_TEXT = 0x0c,
	TAG_FLOAT = 0x0d,
	TAG_BOOL = 0x0e,
};

/* A length below 128 is one byte.  Otherwise that byte's low bits count the bytes of the length. */
static void text_skip(struct wire_in *i)
{
	uint64_t n = wire_get(i, 1);

	if (n > 0x80 && n <= 0x84)
		n = wire_get(i, (unsigned)n - 0x80);
	else if (n >= 0x80)
		i->failed = true;
	(void)wire_get_bytes(i, n);
}

static void value_skip(struct wire_in *i, unsigned depth)
{
	unsigned tag = (unsigned)wire_get(i, 1);

	if (tag >= TAG_LIST && tag < TAG_INTEGER && depth < DEPTH_MAX) {
		bool keys = tag >= TAG_MAP;

		for (uint64_t n = wire_get(i, 1u << (tag - (keys ? TAG_MAP : TAG_LIST))); n && !i->failed; n--) {
			if (keys)
				text_skip(i);
			value_skip(i, depth + 1);
		}
	} else if (tag >= TAG_INTEGER && tag < TAG_TEXT) {
		(void)wire_get(i, 1u << (tag - TAG_INTEGER));
	} else if (tag == TAG_TEXT) {
		text_skip(i);
	} else if (tag == TAG_FLOAT || tag == TAG_BOOL) {
		(void)wire_get(i, tag == TAG_FLOAT ? 8 : 1);
	} else if (tag != WIRE_DOCUMENT_NULL) {
		i->failed = true;
	}
}

struct wire_mem wire_get_document(struct wire_in *i)
{
	const uint8_t *start = i->p;

	value_skip(i, 0);
	if (i->failed || *start == WIRE_DOCUMENT_NULL)
		return (struct wire_mem){ 0 };
	return (struct wire_mem){ start, (uint32_t)(i->p - start) };
}
