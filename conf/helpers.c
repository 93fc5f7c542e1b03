/* SPDX-License-Identifier: Apache-2.0
 *
 * helpers.conf, of NodeFeaturesPlugins=node_features/helpers. */
#include <ctype.h>
#include <stdlib.h>

#include "conf/parse.h"
#include "conf/token.h"
#include "wire/base/strbuf.h"
#include "wire/base/words.h"

#define EXEC_SEC 10

struct reading {
	struct strbuf names;
	struct conf_mode_line **last;
};

static bool names_are_good(const char *names)
{
	for (const char *s = names; *s; s++)
		if (!isalnum((unsigned char)*s) && !strchr("_.=-,", *s))
			return false;
	return *names && *names != '-' && !strstr(names, ",-");
}

static void users_read(struct parse *p, const char *value)
{
	char *names = arena_strdup(&p->c->mem, value), *save = NULL;
	struct conf_modes *m = &p->c->modes;

	m->user_count = 0;
	m->user = strcasecmp(value, "ALL") ? arena_alloc(&p->c->mem, (strlen(value) + 1) * sizeof(*m->user)) : NULL;
	for (char *w = strtok_r(names, ", ", &save); w && m->user; w = strtok_r(NULL, ", ", &save))
		if (p->reader->uid(p->reader->ctx, w, &m->user[m->user_count]))
			m->user_count++;
		else
			parse_problem(p, false, "AllowUserBoot: there is no user %s", w);
}

static void seconds_read(struct parse *p, const char *value)
{
	char *end;
	unsigned long seconds = strtoul(value, &end, 10);

	if (*end || !seconds || seconds > UINT16_MAX)
		parse_problem(p, true, "ExecTime=%s: seconds from 1 to 65535 are expected", value);
	p->c->modes.exec_sec = (uint32_t)seconds;
}

static void exclusive_add(struct conf *c, const char *names)
{
	struct conf_mode_line *l = arena_alloc(&c->mem, sizeof(*l));

	*l = (struct conf_mode_line){ .next = c->modes.exclusive, .names = names };
	c->modes.exclusive = l;
}

static void pair_read(struct parse *p, struct conf_mode_line *l, const char *key, const char *value)
{
	if (!strcasecmp(key, "NodeName"))
		l->nodes = value;
	else if (!strcasecmp(key, "Feature"))
		l->names = value;
	else if (!strcasecmp(key, "Helper"))
		l->helper = value;
	else if (!strcasecmp(key, "Flags") && !strcasecmp(value, "rebootless"))
		l->rebootless = true;
	else if (!strcasecmp(key, "MutuallyExclusive"))
		exclusive_add(p->c, value);
	else if (!strcasecmp(key, "AllowUserBoot"))
		users_read(p, value);
	else if (!strcasecmp(key, "ExecTime"))
		seconds_read(p, value);
	else if (!strcasecmp(key, "BootTime"))
		parse_problem(p, false, "BootTime has no effect in these daemons: a node has ResumeTimeout to come back");
	else
		parse_problem(p, strcasecmp(key, "Flags") != 0, "%s=%s is not known", key, value);
}

static void helpers_line(struct parse *p, const char *key, const char *value, const char **s)
{
	struct arena *mem = &p->c->mem;
	struct conf_mode_line *l = arena_zalloc(mem, sizeof(*l));
	struct reading *r = p->base;
	struct keyvalue kv;

	pair_read(p, l, key, value);
	while (keyvalue_next(s, &kv))
		pair_read(p, l, arena_strndup(mem, kv.key, kv.key_len), arena_strndup(mem, kv.value, kv.value_len));
	if (!l->names && !l->helper && !l->nodes)
		return;
	if (!l->names || !names_are_good(l->names)) {
		parse_problem(p, true, "Feature= is expected, with names of letters, digits and _ . = -");
		return;
	}
	strbuf_add_words(&r->names, l->names, false, NULL);
	if (!l->helper)         /* a controller's file needs the names alone */
		return;
	*r->last = l;
	r->last = &l->next;
}

static char *without_modes(struct conf *c, char *features)
{
	struct strbuf b = { 0 };

	if (!words_among(features, c->modes.names))
		return features;
	strbuf_add_words(&b, features, false, c->modes.names);
	features = arena_strdup(&c->mem, b.s);
	strbuf_fini(&b);
	return features;
}

void conf_helpers_read(struct parse *p)
{
	struct conf *c = p->c;
	struct reading r = { .last = &c->modes.helpers };
	struct parse own = { .reader = p->reader, .problems = p->problems, .c = c, .base = &r, .other = helpers_line };

	if (!c->nodefeaturesplugins || !strstr(c->nodefeaturesplugins, "helpers"))
		return;
	c->modes.exec_sec = EXEC_SEC;
	if (!parse_side_file(&own, "helpers.conf"))
		parse_problem_at(p, c->path, 0, false, "NodeFeaturesPlugins has no effect without a helpers.conf");
	p->failed |= own.failed;
	c->modes.names = arena_strdup(&c->mem, r.names.s);
	strbuf_fini(&r.names);
	for (uint32_t i = 0; i < c->node_count; i++)
		c->nodes[i].fixed_features = without_modes(c, c->nodes[i].features);
}
