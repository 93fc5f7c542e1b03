/* SPDX-License-Identifier: Apache-2.0
 *
 * Node features: from an expression to the nodes that satisfy it.
 *
 *   expr    = item { ("&" | "," | "|") item } [ "&" | "|" ]
 *   item    = factor | "[" factor [ "*" count ] { ("&" | "|") ... } "]"
 *   factor  = name [ "*" count ] | "(" name { ("&" | "|") name } ")"
 *
 * Read from left to right: no operator binds more than another.  "[a|b]" asks
 * for nodes that are all alike: each side is an alternative of its own.  A
 * count restricts no node; it asks for that many of them, and stands within
 * brackets unless it is all there is.  One pair of brackets, and parentheses
 * hold no others; an operator at the very end means nothing. */
#include "conf/suboptions.h"
#include "slurmctld/core/place/modes.h"
#include "slurmctld/core/place/place.h"

struct feat_name {
	struct feat_name *next;
	const char *name;
	struct bitset *nodes;
};

struct parser {
	struct core *c;
	const char *p;
	bool bad, in_bracket, in_paren;
	uint32_t brackets, names;
	bool bare_count;                /* a count outside brackets */
	const char *unknown;
	struct feat_expr *out;
};

static bool list_has(const char *list, const char *name, size_t len)
{
	while (list && *list) {
		size_t n = strcspn(list, ",");

		if (n == len && memcmp(list, name, len) == 0)
			return true;
		list += n + (list[n] == ',');
	}
	return false;
}

struct bitset *feature_set_new(struct core *c)
{
	struct bitset *b = arena_zalloc(&c->placer->mem, bitset_sizeof(c->node_count));

	bitset_init(b, c->node_count);
	return b;
}

/* Nodes with a feature by name; kept until nodes change, unless no node has it: users
 * can think of any number of names. */
static const struct feat_name *name_nodes(struct core *c, const char *name, size_t len)
{
	struct placer *s = c->placer;
	struct feat_name *f;
	struct bitset *set;
	struct arena *mem;
	bool none;

	for (f = s->feat_names; f; f = f->next)
		if (strlen(f->name) == len && memcmp(f->name, name, len) == 0)
			return f;
	set = feature_set_new(c);
	for (uint32_t i = 0; i < c->node_count; i++) {
		const struct node *n = c->node[i];

		if (n && list_has(n->features_active, name, len))
			bitset_set(set, i);
	}
	none = bitset_next(set, 0) == UINT32_MAX;
	mem = none ? &s->mem : &s->feat_mem;
	f = arena_zalloc(mem, sizeof(*f));
	f->name = arena_strndup(mem, name, len);
	f->nodes = set;
	if (none)
		return f;
	f->nodes = arena_zalloc(mem, bitset_sizeof(c->node_count));
	bitset_init(f->nodes, c->node_count);
	bitset_copy(f->nodes, set);
	f->next = s->feat_names;
	s->feat_names = f;
	return f;
}

/* Does a node have the feature, be it not active now? */
static bool name_exists(struct core *c, const char *name, size_t len)
{
	bool found = bitset_next(name_nodes(c, name, len)->nodes, 0) != UINT32_MAX || list_has(c->conf->modes.names, name, len);

	for (uint32_t i = 0; i < c->node_count && !found; i++)
		found = c->node[i] && !c->node[i]->keep && list_has(c->node[i]->features, name, len);
	return found;
}

static struct bitset *parse_expr(struct parser *ps, char close);

static void need_add(struct parser *ps, struct bitset *nodes, uint32_t count)
{
	struct feat_expr *o = ps->out;
	struct feat_need *v = arena_alloc(&ps->c->placer->mem,
					  (o->need_count + 1) * sizeof(*v));

	if (o->need_count)
		memcpy(v, o->need, o->need_count * sizeof(*v));
	v[o->need_count++] = (struct feat_need){nodes, count};
	o->need = v;
}

/* A count after it: of these, so many; every node will do for the rest. */
static struct bitset *parse_count(struct parser *ps, struct bitset *set)
{
	uint32_t count = 0;

	if (*ps->p != '*')
		return set;
	for (ps->p++; *ps->p >= '0' && *ps->p <= '9'; ps->p++)
		count = count < 1000000 ? count * 10 + (uint32_t)(*ps->p - '0') : count;
	if (!count || ps->in_paren)
		ps->bad = true;
	ps->bare_count |= !ps->in_bracket;
	need_add(ps, set, count);
	set = feature_set_new(ps->c);
	bitset_set_all(set);
	return set;
}

static struct bitset *parse_name(struct parser *ps)
{
	size_t len = strcspn(ps->p, "&|,*()[]");
	struct bitset *set = feature_set_new(ps->c);

	if (!len) {
		ps->bad = true;
		return set;
	}
	bitset_copy(set, name_nodes(ps->c, ps->p, len)->nodes);
	if (bitset_next(set, 0) == UINT32_MAX && !ps->unknown && !name_exists(ps->c, ps->p, len))
		ps->unknown = arena_strndup(&ps->c->placer->mem, ps->p, len);
	ps->names++;
	ps->p += len;
	return parse_count(ps, set);
}

static struct bitset *parse_nested(struct parser *ps, bool *inside, char close)
{
	struct bitset *set;

	if (*inside || ps->in_paren) {
		ps->bad = true;
		return feature_set_new(ps->c);
	}
	*inside = true;
	ps->p++;
	set = parse_expr(ps, close);
	*inside = false;
	if (*ps->p != close)
		ps->bad = true;
	else
		ps->p++;
	return set;
}

static struct bitset *parse_factor(struct parser *ps)
{
	if (*ps->p == '(')
		return parse_count(ps, parse_nested(ps, &ps->in_paren, ')'));
	if (*ps->p != '[')
		return parse_name(ps);
	if (ps->brackets++)
		ps->bad = true;
	return parse_nested(ps, &ps->in_bracket, ']');
}

static void alternatives_note(struct parser *ps, struct bitset **alt, uint32_t n)
{
	struct feat_expr *o = ps->out;

	if (n < 2 || o->alt)
		return;
	o->alt = alt;
	o->alt_count = n;
}

/* Up to the end or a closing sign. */
static struct bitset *parse_expr(struct parser *ps, char close)
{
	struct bitset *set = feature_set_new(ps->c);
	struct bitset **alt = close == ']' ? arena_alloc(&ps->c->placer->mem, (strlen(ps->p) + 1) * sizeof(*alt)) : NULL;
	uint32_t n = 0, counts = ps->out->need_count;
	char op = '|';

	for (;;) {
		struct bitset *t = parse_factor(ps);

		if (op == '|') {
			bitset_or(set, t);
			if (alt)
				alt[n++] = t;
		} else {
			bitset_and(set, t);
			if (alt)
				bitset_and(alt[n - 1], t);
		}
		if (ps->bad || (*ps->p != '|' && *ps->p != '&' && *ps->p != ','))
			break;
		op = *ps->p++;
		if (!close && !*ps->p)
			break;
	}
	if (!alt)
		return set;
	ps->bad |= n > 1 && ps->out->need_count > counts;       /* "[a*1|b*1]": counts hold for the whole job, not for a choice */
	alternatives_note(ps, alt, n);
	bitset_clear_all(set);
	for (uint32_t i = 0; i < n; i++)
		bitset_or(set, alt[i]);
	return set;
}

/* --batch: words of the constraint, each or one of them some node's. */
enum err feature_batch_valid(struct core *c, const char *batch, const char *constraint)
{
	bool any = strchr(batch, '|') != NULL, one = false, all = true;

	if (!constraint || !*constraint)
		return E_BATCH_CONSTRAINT;
	for (const char *p = batch; *p; p += *p != '\0') {
		size_t len = strcspn(p, "&|");
		const char *q = constraint;
		bool named = false;

		while (*q && !named) {
			size_t n = strcspn(q, "&|,*()[]");

			named = n == len && memcmp(p, q, n) == 0;
			q += n + (q[n] != '\0');
		}
		if (len && !named)
			return E_BATCH_CONSTRAINT;
		if (len) {
			named = name_exists(c, p, len);
			one |= named;
			all &= named;
		}
		p += len;
	}
	return (any ? one : all) ? E_OK : E_BATCH_CONSTRAINT;
}

uint32_t feature_batch_node(struct core *c, const char *batch, const struct bitset *nodes)
{
	uint32_t first = bitset_next(nodes, 0), found;
	struct bitset *set;
	char op = '&';

	if (!batch || !*batch)
		return first;
	set = feature_set_new(c);
	bitset_copy(set, nodes);
	for (const char *p = batch; *p; p += *p != '\0') {
		size_t len = strcspn(p, "&|");
		const struct bitset *named = name_nodes(c, p, len)->nodes;

		if (op == '&')
			bitset_and(set, named);
		else
			bitset_or(set, named);
		p += len;
		op = *p;
	}
	bitset_and(set, nodes);
	found = bitset_next(set, 0);
	return found == UINT32_MAX ? first : found;
}

enum err feature_parse(struct core *c, const char *expr, struct feat_expr *out,
		       struct err_text *why)
{
	struct parser ps = {.c = c, .p = expr, .out = out};
	struct bitset *set;

	memset(out, 0, sizeof(*out));
	set = parse_expr(&ps, 0);
	if (ps.bad || *ps.p || (ps.bare_count && ps.names > 1))
		return err_set(why, E_INVALID_FEATURE, "%s", err_str(E_INVALID_FEATURE));
	out->unknown = ps.unknown;
	for (uint32_t i = 0; i < out->alt_count; i++)
		bitset_and(out->alt[i], set);
	if (!out->alt) {
		out->alt = arena_alloc(&c->placer->mem, sizeof(struct bitset *));
		out->alt[0] = set;
		out->alt_count = 1;
	}
	return ps.unknown ? err_set(why, E_INVALID_FEATURE, "no node has the feature '%s'", ps.unknown) : E_OK;
}

bool features_may_come(const struct core *c)
{
	return conf_sub_set(c->conf, CONF_SUB(schedulerparameters, ignore_constraint_validation));
}

/* Are there nodes for it, though it names a feature that none has? */
static bool does_without(const struct feat_expr *f)
{
	for (uint32_t a = 0; f->unknown && a < f->alt_count; a++)
		if (bitset_next(f->alt[a], 0) != UINT32_MAX)
			return true;
	return false;
}

enum err feature_constraint(struct core *c, const char *expr, bool accepted, struct feat_expr *out, struct err_text *why)
{
	struct err_text own = { "" };
	enum err e = feature_parse(c, expr, out, &own);

	if (e && !(out->unknown && features_may_come(c)) && !(accepted && does_without(out)))
		return features_may_come(c) ? e : err_set(why, e, "%s", own.text);
	return modes_named(c, expr) ? modes_spell_out(c, expr, out, why) : E_OK;
}

bool feature_preferred(struct core *c, const char *expr, struct feat_expr *out)
{
	return expr && *expr && (feature_parse(c, expr, out, NULL) == E_OK || does_without(out));
}

enum err feature_prefer_valid(struct core *c, const char *expr)
{
	struct feat_expr f;

	if (feature_parse(c, expr, &f, NULL) == E_OK)
		return E_OK;
	return f.unknown && conf_sub_set(c->conf, CONF_SUB(schedulerparameters,
							   ignore_prefer_validation)) ?
		E_OK : E_INVALID_PREFER;
}

const char *job_features_had(struct core *c, const struct job *j)
{
	const char *prefer = job_str(j, JS_PREFER);
	struct feat_expr f;
	bool met = false;

	if (!j->alloc || !feature_preferred(c, prefer, &f))
		return job_str(j, JS_FEATURES);
	for (uint32_t a = 0; a < f.alt_count; a++)
		met |= bitset_subset(j->alloc->nodes, f.alt[a]);
	for (uint32_t k = 0; k < f.need_count; k++) {
		uint32_t have = 0;

		bitset_foreach(i, j->alloc->nodes)
			have += bitset_test(f.need[k].nodes, i);
		met &= have >= f.need[k].count;
	}
	return met ? prefer : job_str(j, JS_FEATURES);
}
