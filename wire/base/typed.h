/* SPDX-License-Identifier: Apache-2.0
 *
 * What editors, mail programs and other systems make of a text file, and what a reader would
 * silently take for something else. */
#ifndef WIRE_BASE_TYPED_H
#define WIRE_BASE_TYPED_H

#include <stddef.h>
#include <stdint.h>

/* The text behind a byte order mark, with which some editors begin a file. */
const char *typed_begin(const char *text);

/* The number of the first line that ends in CR alone, as on old systems; 0: none does.
 * Readers take all of such a file for one line. */
unsigned typed_lone_cr(const char *text);

/* The first character outside of "..." that looks like a plain one and is none: a no-break
 * space, a curly quotation mark, a long dash, a wide letter.  False: there is none. */
struct typed_odd {
	uint32_t code;          /* U+... */
	char meant;             /* what it looks like */
};
bool typed_odd(const char *line, struct typed_odd *out);

/* Texts of users for readers that refuse what is no UTF-8 (JSON, Prometheus): each byte that
 * begins no character, and each control character, becomes U+FFFD.  Ends between two characters,
 * with at most size - 1 bytes in out, which may be NULL; returns how many the whole text makes. */
size_t typed_utf8(const char *text, char *out, size_t size);

#endif
