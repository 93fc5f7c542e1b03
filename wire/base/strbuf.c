/* SPDX-License-Identifier: Apache-2.0
 *
 * A growing string. */
#include "wire/base/strbuf.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "wire/base/mem.h"
#include "wire/base/words.h"

#define CAP_LEAST 40            /* what malloc gives for a few bytes, nearly */

static void strbuf_room(struct strbuf *b, size_t n)
{
	if (b->cap - b->len > n)
		return;
	b->cap = (b->cap + n + 1) * 2;
	if (b->cap < CAP_LEAST)
		b->cap = CAP_LEAST;
	b->s = mem_realloc(b->s, b->cap);
}

void strbuf_addn(struct strbuf *b, const char *s, size_t n)
{
	strbuf_room(b, n);
	memcpy(b->s + b->len, s, n);
	b->len += n;
	b->s[b->len] = '\0';
}

void strbuf_add(struct strbuf *b, const char *s)
{
	if (s)
		strbuf_addn(b, s, strlen(s));
}

void strbuf_addc(struct strbuf *b, char c)
{
	strbuf_addn(b, &c, 1);
}

void strbuf_addu(struct strbuf *b, uint64_t v)
{
	char digits[20], *p = digits + sizeof(digits);

	do
		*--p = (char)('0' + v % 10);
	while (v /= 10);
	strbuf_addn(b, p, (size_t)(digits + sizeof(digits) - p));
}

void strbuf_printf(struct strbuf *b, const char *fmt, ...)
{
	size_t room = b->cap - b->len;
	va_list ap;
	int n;

	va_start(ap, fmt);
	n = vsnprintf(room ? b->s + b->len : NULL, room, fmt, ap);
	va_end(ap);
	if (n < 0)
		abort();
	if ((size_t)n >= room) {        /* it did not fit: once more */
		strbuf_room(b, (size_t)n);
		va_start(ap, fmt);
		(void)vsnprintf(b->s + b->len, b->cap - b->len, fmt, ap);
		va_end(ap);
	}
	b->len += (size_t)n;
}

void strbuf_sep(struct strbuf *b, const char *sep)
{
	if (b->len)
		strbuf_add(b, sep);
}

char *strbuf_take(struct strbuf *b)
{
	char *s = b->s ? b->s : mem_strdup("");

	*b = (struct strbuf){0};
	return s;
}

void strbuf_fini(struct strbuf *b)
{
	free(b->s);
	*b = (struct strbuf){0};
}

void strbuf_add_words(struct strbuf *b, const char *list, bool inside, const char *others)
{
	for (const char *p = list; p && *p; p += *p == ',') {
		size_t len = strcspn(p, ",");

		if (len && words_have_by(others, p, len, strncmp) == inside && !words_have_by(b->s, p, len, strncmp)) {
			strbuf_sep(b, ",");
			strbuf_addn(b, p, len);
		}
		p += len;
	}
}
