/* SPDX-License-Identifier: Apache-2.0
 *
 * Words inside keys.  Slurm looks for each with strstr(), so blanks and semicolons between
 * them do no harm there, and a number is read up to its first letter; here, too, but then it
 * is said what was taken. */
#include "conf/suboptions.h"

#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "conf/keys.h"
#include "conf/value.h"
#include "wire/base/words.h"

enum sub_type { SUB_WORD, SUB_NUM, SUB_SIZE, SUB_REAL, SUB_CHOICE, SUB_SPAN, SUB_TEXT };
enum sub_effect { HERE, USER, NONE };

#define COUNT   ""
#define SECONDS "seconds"
#define MINUTES "minutes"
#define MSEC    "milliseconds"
#define USEC    "microseconds"
#define WORD                SUB_WORD, NULL, 0, 0
#define TEXT                SUB_TEXT, NULL, 0, 0
#define SPAN                SUB_SPAN, NULL, 0, 0
#define NUM(unit, lo, hi)   SUB_NUM, unit, lo, hi
#define SIZE(lo, hi)        SUB_SIZE, "bytes", lo, hi
#define REAL(lo, hi)        SUB_REAL, "", lo, hi
#define CHOICE(words)       SUB_CHOICE, words, 0, 0

static const struct sub {
	const char *word;
	uint32_t key;                   /* enum conf_key_index */
	enum sub_type type;
	const char *unit;               /* of a CHOICE: the words */
	int64_t lo, hi;
	int64_t dflt;
	enum sub_effect effect;
} subs[] = {
#define SUB(key, word, type, dflt, effect) { #word, CONF_KEY_##key, type, dflt, effect },
#include "conf/suboptions.def"
#undef SUB
};

#define BETWEEN ",; \t\r\n"             /* words */

static const char *sub_list(const struct conf *c, uint32_t key)
{
	return *(char *const *)(const void *)((const char *)c + conf_slurm_table.keys[key].offset);
}

bool conf_sub_row(uint32_t key, enum conf_sub s, struct conf_sub_row *out)
{
	const struct sub *r = &subs[s];

	if (r->key != key)
		return false;
	*out = (struct conf_sub_row){ r->word, r->type == SUB_CHOICE ? NULL : r->unit, r->dflt, r->effect == HERE,
				      r->effect == USER };
	return true;
}

bool conf_mpi_ports(const struct conf *c, uint32_t *first, uint32_t *last)
{
	const char *v = conf_sub_text(c, CONF_SUB(mpiparams, ports));
	unsigned long a, b;
	char *end;

	if (!v || *v < '0' || *v > '9')
		return false;
	a = strtoul(v, &end, 10);
	if (*end != '-' || end[1] < '0' || end[1] > '9')
		return false;
	b = strtoul(end + 1, &end, 10);
	if (!a || b < a || b > UINT16_MAX || *end)
		return false;
	*first = (uint32_t)a;
	*last = (uint32_t)b;
	return true;
}

/* The row of a word of that key, or NULL. */
static const struct sub *sub_find(uint32_t key, const char *word)
{
	for (const struct sub *s = subs; s < subs + CONF_SUB_COUNT; s++)
		if (s->key == key && strcasecmp(s->word, word) == 0)
			return s;
	return NULL;
}

static const char *sub_nearest(uint32_t key, const char *word)
{
	const char *known[CONF_SUB_COUNT];
	uint32_t n = 0;

	for (const struct sub *s = subs; s < subs + CONF_SUB_COUNT; s++)
		if (s->key == key)
			known[n++] = s->word;
	return conf_word_nearest(known, n, word);
}

/* ---- values ------------------------------------------------------------ */

struct reading {
	struct conf *c;
	conf_sub_tell *tell;
	void *arg;
};

static void say(const struct reading *r, const struct sub *s, const char *value, const char *text)
{
	char *all = arena_printf(&r->c->mem, "%s: %s%s%s %s", conf_slurm_table.keys[s->key].name,
				 s->word, value ? "=" : "", value ? value : "", text);

	r->tell(r->arg, s->key, all);
}

/* "4M" of a SIZE; 1 without a unit, 0 for another letter. */
static int64_t size_unit(const char *end)
{
	static const char units[] = "KMG";
	const char *u = *end ? strchr(units, toupper((unsigned char)*end)) : NULL;

	if (!*end)
		return 1;
	return u && (!end[1] || !strcasecmp(end + 1, "b")) ? (int64_t)1 << 10 * (u - units + 1) : 0;
}

static void take_number(const struct reading *r, const struct sub *s, struct conf_sub_value *v)
{
	char *end, text[160];
	int64_t n, unit = 1;

	errno = 0;
	n = strtoll(v->text, &end, 10);
	if (s->type == SUB_SIZE)
		unit = size_unit(end);
	if (unit > 1 && n <= s->hi / unit)
		n *= unit;
	else if (unit > 1)
		n = INT64_MAX;
	if (end == v->text || errno || n < s->lo || n > s->hi) {
		snprintf(text, sizeof text, "is no number from %lld to %lld%s%s: %lld counts",
			 (long long)s->lo, (long long)s->hi, *s->unit ? " " : "", s->unit,
			 (long long)s->dflt);
		say(r, s, v->text, text);
		v->set = false;
		return;
	}
	if (*end) {
		snprintf(text, sizeof text, "is taken for %lld%s%s: write the number alone%s",
			 (long long)n, *s->unit ? " " : "", s->unit,
			 unit > 1 ? ", for Slurm reads no unit here" : "");
		say(r, s, v->text, text);
	}
	v->number = n;
}

static void take_real(const struct reading *r, const struct sub *s, struct conf_sub_value *v)
{
	char *end, text[100];
	double n = strtod(v->text, &end);

	v->set = end != v->text && !*end && n >= (double)s->lo && n <= (double)s->hi;
	if (v->set) {
		v->real = n;
		v->number = (int64_t)n;
		return;
	}
	snprintf(text, sizeof text, "is no number from %lld to %lld: %lld counts",
		 (long long)s->lo, (long long)s->hi, (long long)s->dflt);
	say(r, s, v->text, text);
}

static void take_span(const struct reading *r, const struct sub *s, struct conf_sub_value *v)
{
	uint32_t sec;

	v->set = value_seconds(v->text, &sec);
	if (v->set)
		v->number = sec;
	else
		say(r, s, v->text, "is no time such as 10 (minutes) or 1:30:00, and does not count");
}

static void take_choice(const struct reading *r, const struct sub *s, struct conf_sub_value *v)
{
	char text[100];

	if (words_have_nocase(s->unit, v->text))
		return;
	snprintf(text, sizeof text, "is none of %s, and does not count", s->unit);
	say(r, s, v->text, text);
	v->set = false;
	v->text = NULL;
}

static void take_value(const struct reading *r, const struct sub *s, struct conf_sub_value *v)
{
	v->set = true;
	if (!v->text && s->type != SUB_WORD && s->type != SUB_TEXT) {
		say(r, s, NULL, "wants a value behind it (=), and does not count");
		v->set = false;
		return;
	}
	switch (s->type) {
	case SUB_WORD:
		if (v->text)
			say(r, s, v->text, "has no value: the word alone switches it on, without it it is off");
		break;
	case SUB_TEXT:
		v->text = v->text ? v->text : "";
		break;
	case SUB_CHOICE:
		take_choice(r, s, v);
		break;
	case SUB_SPAN:
		take_span(r, s, v);
		break;
	case SUB_REAL:
		take_real(r, s, v);
		break;
	default:
		take_number(r, s, v);
	}
}

/* ---- words ------------------------------------------------------------- */

static void word_unknown(const struct reading *r, uint32_t key, const char *word)
{
	const char *near = sub_nearest(key, word), *name = conf_slurm_table.keys[key].name;

	r->tell(r->arg, key, near ?
		arena_printf(&r->c->mem, "%s: unknown option %s, did you mean %s?", name, word,
			     near) :
		arena_printf(&r->c->mem, "%s: unknown option %s", name, word));
}

/* The first one counts, as with Slurm. */
static void word_read(const struct reading *r, uint32_t key, struct conf_sub_value *all, char *word)
{
	char *value = strchr(word, '=');
	const struct sub *s;

	if (value)
		*value++ = '\0';
	s = sub_find(key, word);
	if (!s && *word == '/' && key == CONF_KEY_authinfo)
		return;         /* the spelling of old: a bare path */
	if (!s) {
		word_unknown(r, key, word);
		return;
	}
	if (all[s - subs].set)
		return;
	all[s - subs].text = value;
	take_value(r, s, &all[s - subs]);
	if (s->effect == NONE)
		say(r, s, NULL, "has no effect in these daemons");
}

void conf_subs_read(struct conf *c, conf_sub_tell *tell, void *arg)
{
	struct conf_sub_value *all = arena_zalloc(&c->mem, CONF_SUB_COUNT * sizeof(*all));
	struct reading r = { c, tell, arg };
	uint32_t key = UINT32_MAX;

	for (const struct sub *s = subs; s < subs + CONF_SUB_COUNT; s++) {
		all[s - subs].number = s->dflt;
		all[s - subs].real = (double)s->dflt;
	}
	/* rows of one key stand together */
	for (const struct sub *s = subs; s < subs + CONF_SUB_COUNT; s++) {
		const char *list = sub_list(c, s->key);
		char *copy, *save = NULL;

		if (s->key == key)
			continue;
		key = s->key;
		copy = arena_strdup(&c->mem, list ? list : "");
		for (char *w = strtok_r(copy, BETWEEN, &save); w; w = strtok_r(NULL, BETWEEN, &save))
			word_read(&r, key, all, w);
	}
	c->subs = all;
}
