/* SPDX-License-Identifier: Apache-2.0
 *
 * Texts that grow while a request is served: comments of answers, notes of transactions. */
#include "slurmdbd/rpc/rpc.h"

#include <stdarg.h>
#include <stdio.h>

void words_add(struct words *w, const char *fmt, ...)
{
	va_list ap, again;
	size_t n;

	va_start(ap, fmt);
	va_copy(again, ap);
	n = (size_t)vsnprintf(NULL, 0, fmt, ap);
	va_end(ap);
	if (w->len + n + 1 > w->cap) {
		char *more;

		w->cap = (w->len + n + 1) * 2;
		more = arena_alloc(w->mem, w->cap);
		if (w->len)
			memcpy(more, w->text, w->len);
		w->text = more;
	}
	vsnprintf(w->text + w->len, n + 1, fmt, again);
	va_end(again);
	w->len += n;
}
