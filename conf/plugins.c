/* SPDX-License-Identifier: Apache-2.0 */
#include "conf/plugins.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "conf/parse.h"
#include "conf/print.h"

enum { C = CONF_READER_C, D = CONF_READER_D, SHORT = 16 };
enum how { SERVED, TOLD, REFUSED };

static const struct group {
	uint32_t key;
	const char *prefix;
	unsigned wants;
} groups[] = {
#define OF(key, prefix, wants) { CONF_KEY_##key, #prefix, wants },
#define PLUGIN(...)
#include "conf/plugins.def"
#undef OF
#undef PLUGIN
};
static const struct plugin {
	uint32_t key;
	const char *name;
	enum how how;
	const char *text;
} plugins[] = {
#define OF(...)
#define PLUGIN(key, name, how, text) { CONF_KEY_##key, #name, how, text },
#include "conf/plugins.def"
#undef OF
#undef PLUGIN
};
#define GROUPS  (sizeof(groups) / sizeof(*groups))
#define PLUGINS (sizeof(plugins) / sizeof(*plugins))

const char *conf_plugins_next(uint32_t key, uint32_t *at, bool *served)
{
	for (; *at < PLUGINS; ++*at)
		if (plugins[*at].key == key) {
			*served = plugins[*at].how == SERVED;
			return plugins[(*at)++].name;
		}
	return NULL;
}

/* "priority/multifactor" for "priority/multifactr"; NULL when none is near. */
static const char *plugin_nearest(const struct group *g, const char *name)
{
	const char *known[PLUGINS];
	uint32_t n = 0;

	for (const struct plugin *p = plugins; p < plugins + PLUGINS; p++)
		if (p->key == g->key)
			known[n++] = p->name;
	return conf_word_nearest(known, n, name);
}

/* Has the site put a plugin of its own there? */
static bool plugin_is_there(const struct conf *c, const struct group *g, const char *name)
{
	struct conf_runtime r;
	char path[4096];
	const char *dir;

	conf_runtime_probe(c, &r);
	for (dir = c->plugindir ? c->plugindir : r.plugin_dir; *dir; dir += *dir == ':') {
		int len = (int)strcspn(dir, ":");

		snprintf(path, sizeof path, "%.*s/%s_%s.so", len, dir, g->prefix, name);
		if (access(path, F_OK) == 0)
			return true;
		dir += len;
	}
	return false;
}

struct check {
	struct parse p;
	unsigned readers;
};

/* name "": the word has no prefix and would need it, so Slurm looks for no such file. */
static void name_unknown(struct check *k, const struct group *g, const char *word, const char *name)
{
	const struct conf_origin *o = &k->p.c->origin[g->key];
	const char *key = conf_slurm_table.keys[g->key].name, *near = plugin_nearest(g, *name ? name : word);

	if (*name && plugin_is_there(k->p.c, g, name))
		parse_problem_at(&k->p, o->file, o->line, false,
				 "%s=%s: this plugin of Slurm is not loaded here", key, word);
	else if (near)
		parse_problem_at(&k->p, o->file, o->line, g->wants & k->readers,
				 "%s=%s: there is no such plugin, did you mean %s/%s?", key, word,
				 g->prefix, near);
	else
		parse_problem_at(&k->p, o->file, o->line, g->wants & k->readers,
				 "%s=%s: there is no such plugin", key, word);
}

static void name_check(struct check *k, const struct group *g, const char *word)
{
	const struct conf_origin *o = &k->p.c->origin[g->key];
	const char *name = word;
	size_t prefix;

	/* the earlier key, which clients of all releases can read, takes the later names, too */
	if (g->key == CONF_KEY_jobcontainertype && !strncmp(word, "namespace/", 10))
		for (g = groups; g->key != CONF_KEY_namespacetype; g++)
			continue;
	prefix = strlen(g->prefix);
	if (strncmp(word, g->prefix, prefix) == 0 && word[prefix] == '/')
		name = word + prefix + 1;
	else if (g->key == CONF_KEY_credtype && !strncmp(word, "auth/", 5))
		name = word + 5;
	else if (!(g->wants & SHORT))
		name = "";
	for (const struct plugin *p = plugins; p < plugins + PLUGINS; p++) {
		if (p->key != g->key || strcmp(p->name, name) != 0)
			continue;
		if (p->how != SERVED && (k->readers & C || g->wants & k->readers))
			parse_problem_at(&k->p, o->file, o->line,
					 p->how == REFUSED && g->wants & k->readers,
					 "%s=%s is not served: %s",
					 conf_slurm_table.keys[g->key].name, word, p->text);
		return;
	}
	name_unknown(k, g, word, name);
}

enum err conf_plugins_check(const struct conf *c, unsigned readers, struct conf_problems *problems)
{
	struct check k = { .p = { .c = (struct conf *)(uintptr_t)c, .problems = problems },
			   .readers = readers };

	for (const struct group *g = groups; g < groups + GROUPS; g++) {
		const char *text = c->origin[g->key].text;
		char *copy, *save = NULL;

		if (!text || strcasestr(text, "none"))
			continue;
		copy = mem_strdup(text);
		/* a blank is a part of a name for Slurm, which no plugin has */
		for (char *w = strtok_r(copy, ",", &save); w; w = strtok_r(NULL, ",", &save))
			name_check(&k, g, w);
		free(copy);
	}
	return k.p.failed ? E_FAIL : E_OK;
}
