/* SPDX-License-Identifier: Apache-2.0
 *
 * The packed strings of a job: (id byte, text, NUL)... 0xff.  There are two such blocks: its own,
 * and one with the texts that are the same for many jobs (ALIKE in job_texts.def), which they
 * share. */
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include "slurmctld/core/state/job_texts.h"
#include "slurmctld/core/state/records.h"

#define STR_END 0xff
static_assert(JS_COUNT < STR_END, "string ids are a byte");

struct job_alike {
	uint32_t jobs;                  /* that have this block */
	char text[];
};

struct job_strings {
	struct job_alike *alike;        /* or NULL */
	uint64_t maybe;                 /* most that is asked for is not there: see text_bit() */
	char text[];
};

static const char *own_text(const struct job *j)
{
	return j->strings ? j->strings->text : NULL;
}

static const char *alike_text(const struct job *j)
{
	return j->strings && j->strings->alike ? j->strings->alike->text : NULL;
}

static uint64_t text_bit(uint8_t id)
{
	return UINT64_C(1) << id % 64;
}

static bool is_alike(uint8_t id)
{
	return id < JS_COUNT && job_texts[id].alike;
}

/* ---- a block ------------------------------------------------------------- */

static char *str_find(const char *block, uint8_t id)
{
	const char *p = block;

	if (!p)
		return NULL;
	while ((uint8_t)*p != STR_END && (uint8_t)*p != id)
		p += strlen(p + 1) + 2;
	return (char *)(uintptr_t)p;
}

static size_t block_size(const char *block)
{
	const char *p = block;

	if (!p)
		return 0;
	while ((uint8_t)*p != STR_END)
		p += strlen(p + 1) + 2;
	return (size_t)(p - block) + 1;
}

/* Set or unset (NULL) a text in strings that begin head bytes behind the start of their memory.
 * Returns where that is now. */
static void *block_set(void *mem, size_t head, uint8_t id, const char *value)
{
	char *block = mem ? (char *)mem + head : NULL, *p = str_find(block, id), *copy = NULL;
	size_t total = block_size(block), old_len = 0, new_len, at;

	if (!value && (!p || (uint8_t)*p != id))
		return mem;
	if (p && (uint8_t)*p == id)
		old_len = strlen(p + 1) + 2;
	/* value may point into the block that moves */
	if (value && block && value >= block && value < block + total)
		value = copy = mem_strdup(value);
	new_len = value ? strlen(value) + 2 : 0;
	at = p ? (size_t)(p - block) : 0;
	if (!mem) {
		mem = mem_zalloc(head + new_len + 1);
		total = 1;
		((char *)mem)[head] = (char)STR_END;
	} else if (new_len > old_len) {
		mem = mem_realloc(mem, head + total - old_len + new_len);
	}
	block = (char *)mem + head;
	memmove(block + at + new_len, block + at + old_len, total - at - old_len);
	if (value) {
		block[at] = (char)id;
		memcpy(block + at + 1, value, new_len - 1);
	}
	free(copy);
	return mem;
}

/* ---- texts that many jobs have ------------------------------------------- */

#define OWN_HEAD offsetof(struct job_strings, text)
#define ALIKE_HEAD offsetof(struct job_alike, text)

static void alike_leave(struct job_alike *a)
{
	if (a && !--a->jobs)
		free(a);
}

static void alike_set(struct job_alike **at, uint8_t id, const char *value)
{
	struct job_alike *old = *at;

	if (old && old->jobs > 1) {     /* theirs stays as it is, and so does a value in it */
		size_t n = ALIKE_HEAD + block_size(old->text);

		*at = memcpy(mem_alloc(n), old, n);
		old->jobs--;
	}
	*at = block_set(*at, ALIKE_HEAD, id, value);
	if (*at)
		(*at)->jobs = 1;
}

static struct job_alike **known_place(struct core *c, const char *text, size_t n)
{
	uint64_t h = 0;

	for (size_t i = 0; i < n; i += sizeof h) {
		uint64_t word = 0;

		if (n - i >= sizeof word)
			memcpy(&word, text + i, sizeof word);
		else
			memcpy(&word, text + i, n - i);
		h = (h ^ h >> 29 ^ word) * UINT64_C(0x9e3779b97f4a7c15);
	}
	return &c->alike_known[(h ^ h >> 32) % JOBS_KNOWN];
}

void job_texts_share(struct core *c, struct job *j)
{
	struct job_alike **mine = j->strings ? &j->strings->alike : NULL, **known;
	size_t n;

	if (!mine || !*mine || (*mine)->jobs > 1)
		return;
	n = block_size((*mine)->text);
	known = known_place(c, (*mine)->text, n);
	if (*known && block_size((*known)->text) == n && !memcmp((*known)->text, (*mine)->text, n)) {
		alike_leave(*mine);
		*mine = *known;
	} else {
		alike_leave(*known);
		*known = *mine;
	}
	(*mine)->jobs++;
}

void job_texts_forget(struct core *c)
{
	for (uint32_t i = 0; i < JOBS_KNOWN; i++) {
		alike_leave(c->alike_known[i]);
		c->alike_known[i] = NULL;
	}
}

/* ---- of a job ------------------------------------------------------------ */

const char *job_str(const struct job *j, enum job_string s)
{
	const char *p;

	if (!j->strings || !(j->strings->maybe & text_bit((uint8_t)s)))
		return NULL;
	p = str_find(is_alike((uint8_t)s) ? alike_text(j) : own_text(j), (uint8_t)s);
	return p && (uint8_t)*p == s ? p + 1 : NULL;
}

void job_str_set(struct job *j, enum job_string s, const char *value)
{
	const char *now = job_str(j, s);

	if (value && !*value)
		value = NULL;
	if (value == now || (value && now && strcmp(value, now) == 0))
		return;
	if (!j->strings) {
		j->strings = mem_zalloc(OWN_HEAD + 1);
		j->strings->text[0] = (char)STR_END;
	}
	j->strings->maybe |= text_bit((uint8_t)s);
	if (is_alike((uint8_t)s))
		alike_set(&j->strings->alike, (uint8_t)s, value);
	else
		j->strings = block_set(j->strings, OWN_HEAD, (uint8_t)s, value);
}

/* First those of the job alone, then the others. */
const char *job_text_next(const struct job *j, const char *text, enum job_string *s)
{
	const char *p = text ? text + strlen(text) + 1 : own_text(j);

	if (p && (uint8_t)*p == STR_END && (!text || !is_alike((uint8_t)text[-1])))
		p = alike_text(j);
	if (!p || (uint8_t)*p == STR_END)
		return NULL;
	*s = (enum job_string)(uint8_t)*p;
	return p + 1;
}

void job_texts_copied(struct job *j)
{
	size_t n = OWN_HEAD + block_size(own_text(j));

	if (!j->strings)
		return;
	j->strings = memcpy(mem_alloc(n), j->strings, n);
	if (j->strings->alike)
		j->strings->alike->jobs++;
}

void job_texts_free(struct job *j)
{
	if (j->strings)
		alike_leave(j->strings->alike);
	free(j->strings);
	j->strings = NULL;
}

/* ---- in the journal: one block ------------------------------------------- */

size_t job_texts_size(const struct job *j)
{
	size_t alike = block_size(alike_text(j)), n = block_size(own_text(j)) + (alike ? alike - 1 : 0);

	return n > 1 ? n : 0;
}

void job_texts_pack(const struct job *j, uint8_t *to)
{
	size_t own = block_size(own_text(j)), alike = block_size(alike_text(j));

	if (own)
		memcpy(to, own_text(j), own);
	if (alike)
		memcpy(to + own - 1, alike_text(j), alike);
}

bool job_strings_valid(const uint8_t *p, size_t n)
{
	const uint8_t *end = p + n;

	while (p < end && *p != STR_END) {
		const uint8_t *z = memchr(p + 1, 0, (size_t)(end - p - 1));

		if (!z)
			return false;
		p = z + 1;
	}
	return p + 1 == end;
}

void job_texts_unpack(struct job *j, const uint8_t *packed)
{
	size_t size[2] = { 0 };         /* its own, and alike */
	uint64_t maybe = 0;
	const char *p;
	char *to[2];

	for (p = (const char *)packed; (uint8_t)*p != STR_END;) {
		size_t len = strlen(p + 1) + 2;

		maybe |= text_bit((uint8_t)*p);
		size[is_alike((uint8_t)*p)] += len;
		p += len;
	}
	j->strings = mem_alloc(OWN_HEAD + size[0] + 1);
	j->strings->maybe = maybe;
	j->strings->alike = mem_alloc(ALIKE_HEAD + size[1] + 1);
	j->strings->alike->jobs = 1;
	to[0] = j->strings->text;
	to[1] = j->strings->alike->text;
	for (p = (const char *)packed; (uint8_t)*p != STR_END;) {
		char **at = &to[is_alike((uint8_t)*p)], *from = *at;

		*from = *p;
		*at = stpcpy(from + 1, p + 1) + 1;
		p += *at - from;
	}
	*to[0] = *to[1] = (char)STR_END;
}
