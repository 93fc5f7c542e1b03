/* SPDX-License-Identifier: Apache-2.0
 *
 * A growing string.  Zero-initialised is empty. */
#ifndef WIRE_BASE_STRBUF_H
#define WIRE_BASE_STRBUF_H

#include <stddef.h>
#include <stdint.h>

struct strbuf {
	char *s;                /* NUL terminated once anything was added */
	size_t len, cap;
};

void strbuf_add(struct strbuf *b, const char *s);
void strbuf_addn(struct strbuf *b, const char *s, size_t n);
void strbuf_addc(struct strbuf *b, char c);
void strbuf_addu(struct strbuf *b, uint64_t v);         /* in digits */
void strbuf_printf(struct strbuf *b, const char *fmt, ...)
	__attribute__((format(printf, 2, 3)));
/* Add sep first unless the buffer is empty. */
void strbuf_sep(struct strbuf *b, const char *sep);
/* Add to a list "a,b" those words of list that it lacks, and that are among others (or, if !inside, are not). */
void strbuf_add_words(struct strbuf *b, const char *list, bool inside, const char *others);
char *strbuf_take(struct strbuf *b);    /* heap string, caller frees; never NULL */
void strbuf_fini(struct strbuf *b);

#endif
