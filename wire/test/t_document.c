/* SPDX-License-Identifier: Apache-2.0
 *
 * The end of a document is found, and no count or depth in a bad one is believed. */
#include <string.h>

#include "wire/base/tap.h"
#include "wire/document.h"

/* Bytes that it takes of n; -1: refused. */
static long taken(const uint8_t *p, size_t n)
{
	struct wire_in in = { .p = p, .end = p + n };
	struct wire_mem m = wire_get_document(&in);

	return in.failed ? -1 : (long)m.len;
}

#define TAKEN(...) taken((const uint8_t[]){ __VA_ARGS__ }, sizeof((const uint8_t[]){ __VA_ARGS__ }))

static long nested(size_t depth)
{
	uint8_t p[64];

	for (size_t k = 0; k < depth; k++)
		memcpy(p + 2 * k, "\x02\x01", 2);
	p[2 * depth] = WIRE_DOCUMENT_NULL;
	return taken(p, 2 * depth + 1);
}

int main(void)
{
	/* {"a": [1, 258, true, "xy"], "": null}, and a byte of the next field */
	static const uint8_t whole[] = { 0x06, 0, 2, 1, 'a', 0x02, 4, 0x08, 1, 0x09, 1, 2, 0x0e, 1, 0x0c, 2, 'x', 'y', 0, 0x01, 0xaa };
	bool cuts_refused = true;

	ok(taken(whole, sizeof whole) == sizeof whole - 1, "a document ends before what follows it");
	for (size_t n = 0; n < sizeof whole - 1; n++)
		cuts_refused &= taken(whole, n) < 0;
	ok(cuts_refused, "and is refused wherever it is cut");
	ok(TAKEN(0x01, 0xaa) == 0, "null is no document");
	ok(TAKEN(0x00) < 0 && TAKEN(0x0f) < 0 && TAKEN(0xff) < 0, "unknown tags are refused");
	ok(TAKEN(0x04, 0xff, 0xff, 0xff, 0xff, 0x01) < 0, "a count of four thousand million is not waited for");
	ok(TAKEN(0x0c, 0x84, 0xff, 0xff, 0xff, 0xff, 'x') < 0, "nor is a text of that length");
	ok(TAKEN(0x0c, 0x80) < 0 && TAKEN(0x0c, 0x85, 0, 0, 0, 0, 0) < 0, "a length has one to four bytes");
	ok(nested(16) == 33 && nested(17) < 0, "sixteen lists may lie in each other");
	return tap_done();
}
