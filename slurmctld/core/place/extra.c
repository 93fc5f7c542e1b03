/* SPDX-License-Identifier: Apache-2.0
 *
 * Conditions on the Extra of nodes.  A condition is comparisons (key, sign, value), joined by & (or a comma) or by |,
 * one kind between a pair of parentheses.  Blanks and quotation marks are letters like others.  The type of the
 * node's member says how to compare; a missing member, or a value of another type, meets no comparison. */
#include "slurmctld/core/place/extra.h"

#include <json-c/json.h>
#include <math.h>
#include <stdlib.h>

#include "conf/suboptions.h"
#include "slurmctld/core/place/place.h"
#include "wire/base/words.h"

#define SIGNS "<>=!"
#define NO_WORD SIGNS ",&|()"
#define TEXT_MOST 1024          /* of a job (job_texts.def); that bounds the depth of parentheses, too */
#define SAME_NUMBER 0.00001
#define ANSWERS 64              /* conditions whose nodes are remembered */

struct parsed {
	char *text;
	struct json_object *json;
};

struct answer {
	char *condition;
	uint32_t node_gen;
	struct bitset *unmet;
};

struct extra_cache {
	struct parsed *node;
	uint32_t node_count;
	struct answer answer[ANSWERS];
};

bool extra_is_condition(const struct core *c)
{
	return conf_sub_set(c->conf, CONF_SUB(schedulerparameters, extra_constraints));
}

/* ---- one condition, one node -------------------------------------------- */

enum { LESS = 1, EQUAL = 2, MORE = 4 };

struct reading {
	const char *at;
	struct json_object *node;       /* NULL: only the form is looked at */
	bool bad;
	char word[TEXT_MOST + 1];
};

static unsigned order_of(double difference)
{
	return fabs(difference) < SAME_NUMBER ? EQUAL : difference < 0 ? LESS : MORE;
}

/* How a member stands to a value; 0: they cannot be compared. */
static unsigned member_order(struct json_object *member, const char *value)
{
	double number;
	char *end;
	bool yes;

	switch (json_object_get_type(member)) {
	case json_type_string:
		return order_of(strcmp(json_object_get_string(member), value));
	case json_type_boolean:
		number = strtod(value, &end);
		yes = *end ? !words_have_nocase("n,no,f,false,off,null,~", value) : number != 0;
		return order_of(json_object_get_boolean(member) - yes);
	case json_type_int:
	case json_type_double:
		number = strtod(value, &end);
		return *end || isnan(number) ? 0 : order_of(json_object_get_double(member) - number);
	default:
		return 0;
	}
}

static const char *word_read(struct reading *r)
{
	size_t n = strcspn(r->at, NO_WORD);

	r->bad |= !n;
	memcpy(r->word, r->at, n);
	r->word[n] = '\0';
	r->at += n;
	return r->word;
}

/* The orders that satisfy the sign. */
static unsigned sign_read(struct reading *r)
{
	static const char *const signs[] = {
		[LESS] = "<", [EQUAL] = "=", [LESS | EQUAL] = "<=", [MORE] = ">", [LESS | MORE] = "!=", [MORE | EQUAL] = ">=",
	};
	const char *sign = r->at;
	size_t n = strspn(sign, SIGNS);

	r->at += n;
	for (unsigned orders = LESS; orders <= (MORE | EQUAL); orders++)
		if (strlen(signs[orders]) == n && memcmp(signs[orders], sign, n) == 0)
			return orders;
	r->bad = true;
	return 0;
}

static bool comparison_holds(struct reading *r)
{
	struct json_object *member = NULL;
	bool there = json_object_object_get_ex(r->node, word_read(r), &member);
	unsigned orders = sign_read(r);
	const char *value = word_read(r);

	return there && orders & member_order(member, value);
}

/* Reads up to the letter `last`, and past it. */
static bool list_holds(struct reading *r, char last)
{
	bool all = true, any = false, ands = false, ors = false;

	while (!r->bad) {
		bool nested = *r->at == '(', holds;
		char next;

		r->at += nested;
		holds = nested ? list_holds(r, ')') : comparison_holds(r);
		all &= holds;
		any |= holds;
		next = *r->at;
		r->at += next != '\0';
		if (next == last)
			break;
		ands |= next == '&' || next == ',';
		ors |= next == '|';
		r->bad |= !next || !strchr("&,|", next) || (ands && ors);
	}
	return ors ? any : all;
}

static bool condition_is_good(const char *text)
{
	struct reading r = { .at = text, .bad = strlen(text) > TEXT_MOST };

	(void)list_holds(&r, '\0');
	return !r.bad;
}

enum err extra_job_valid(const struct core *c, const char *text)
{
	return !text || !*text || !extra_is_condition(c) || condition_is_good(text) ? E_OK : E_INVALID_EXTRA;
}

enum err extra_node_valid(const struct core *c, const char *text)
{
	enum json_tokener_error error = json_tokener_success;

	if (text && *text && extra_is_condition(c))
		json_object_put(json_tokener_parse_verbose(text, &error));
	return error == json_tokener_success ? E_OK : E_INVALID_EXTRA;
}

/* ---- all nodes ----------------------------------------------------------- */

static struct extra_cache *cache_of(struct core *c)
{
	struct extra_cache *x = c->placer->extra_cache;

	if (x && x->node_count == c->node_count)
		return x;
	extra_cache_free(x);
	x = c->placer->extra_cache = mem_zalloc(sizeof(*x));
	x->node = mem_zalloc((c->node_count + 1) * sizeof(*x->node));
	x->node_count = c->node_count;
	return x;
}

static struct json_object *json_of(struct parsed *p, const char *text)
{
	if (!text)
		return NULL;
	if (!streq(p->text, text)) {
		node_set_str(&p->text, text);
		json_object_put(p->json);
		p->json = json_tokener_parse(text);
	}
	return p->json;
}

static const struct bitset *nodes_unmet(struct core *c, const char *condition)
{
	struct extra_cache *x = cache_of(c);
	struct answer *a = &x->answer[name_key(condition) % ANSWERS];
	struct reading r = { 0 };

	if (a->node_gen == c->node_gen && streq(a->condition, condition))
		return a->unmet;
	node_set_str(&a->condition, condition);
	a->node_gen = c->node_gen;
	bitset_free(a->unmet);
	a->unmet = bitset_new(c->node_count);
	c->placer->work += c->node_count;
	for (uint32_t i = 0; i < c->node_count; i++) {
		r.at = condition;
		r.node = json_of(&x->node[i], c->node[i]->extra);
		if (!r.node || !list_holds(&r, '\0'))
			bitset_set(a->unmet, i);
	}
	return a->unmet;
}

const struct bitset *extra_unmet(struct core *c, const struct job *j)
{
	const char *text = job_str(j, JS_EXTRA);
	struct bitset *set;

	/* A job that came before the site had conditions may have any text. */
	if (!text || !extra_is_condition(c) || !condition_is_good(text))
		return NULL;
	set = arena_alloc(&c->placer->mem, bitset_sizeof(c->node_count));
	bitset_init(set, c->node_count);
	bitset_copy(set, nodes_unmet(c, text));
	return set;
}

void extra_cache_free(struct extra_cache *x)
{
	if (!x)
		return;
	for (uint32_t i = 0; i < x->node_count; i++) {
		free(x->node[i].text);
		json_object_put(x->node[i].json);
	}
	for (uint32_t i = 0; i < ANSWERS; i++) {
		free(x->answer[i].condition);
		bitset_free(x->answer[i].unmet);
	}
	free(x->node);
	free(x);
}
