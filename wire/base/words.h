/* SPDX-License-Identifier: Apache-2.0
 *
 * Lists of words, "a,b,c", as configurations and requests have them. */
#ifndef WIRE_BASE_WORDS_H
#define WIRE_BASE_WORDS_H

#include <stdint.h>
#include <string.h>
#include <strings.h>

typedef int words_compare(const char *a, const char *b, size_t n);

/* Is the word of len bytes in the list, by compare (strncmp or strncasecmp)?  NULL
 * and "" are lists without words, and words that are in no list. */
static inline bool words_have_by(const char *list, const char *word, size_t len,
				 words_compare *compare)
{
	for (const char *p = list; len && p && *p; p += strcspn(p, ","), p += *p == ',')
		if (strcspn(p, ",") == len && compare(p, word, len) == 0)
			return true;
	return false;
}

/* The same for a whole string, letter by letter. */
static inline bool words_have(const char *list, const char *word)
{
	return words_have_by(list, word, word ? strlen(word) : 0, strncmp);
}

/* The same whether in capitals or not. */
static inline bool words_have_nocase(const char *list, const char *word)
{
	return words_have_by(list, word, word ? strlen(word) : 0, strncasecmp);
}

/* How many words of a list are among others. */
static inline size_t words_among(const char *list, const char *others)
{
	size_t n = 0;

	for (const char *p = list; p && *p; p += strcspn(p, ","), p += *p == ',')
		n += words_have_by(others, p, strcspn(p, ","), strncmp);
	return n;
}

/* The number of words in a list; empty ones count, too. */
static inline size_t words_count(const char *list)
{
	size_t n = 0;

	for (const char *p = list; p && *p; p += strcspn(p, ","), p += *p == ',')
		n++;
	return n;
}

/* What stands behind "word=" in the list, up to its next comma; "" for the word alone; NULL: it
 * is not there. */
static inline const char *words_value(const char *list, const char *word)
{
	size_t n = strlen(word);

	for (const char *p = list; p && *p; p += strcspn(p, ","), p += *p == ',') {
		size_t len = strcspn(p, ",=");

		if (len == n && strncasecmp(p, word, n) == 0)
			return p[n] == '=' ? p + n + 1 : "";
	}
	return NULL;
}

/* The factor that the letters behind a count stand for: "k" and "KiB" 1024, "KB" 1000, and so on to "P".  1 for none, 0 for others. */
static inline uint64_t words_unit(const char *s, size_t len)
{
	const char *all = "kmgtp", *last = len ? strchr(all, *s | 0x20) : NULL;
	bool decimal = len == 2 && !strncasecmp(s + 1, "b", 1);
	uint64_t unit = 1;

	if (!last || !(len == 1 || decimal || (len == 3 && !strncasecmp(s + 1, "ib", 2))))
		return !len;
	for (; all <= last; all++)
		unit *= decimal ? 1000 : 1024;
	return unit;
}

#endif
