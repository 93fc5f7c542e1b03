/* SPDX-License-Identifier: Apache-2.0
 *
 * job_container.conf.  Keys alone on a line are for all nodes; what follows NodeName=
 * counts for these, and what follows BasePath= before what is said for all. */
#include "conf/parse.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "conf/token.h"
#include "wire/base/hostlist.h"

static void namespace_put(struct parse *p, const char *name, const char *value, bool own)
{
	const struct conf_key *k = conf_key_find(&conf_namespace_table, name);
	struct conf_origin *o;
	struct err_text why;

	if (!k) {
		parse_problem(p, true, "unknown key '%s'", name);
		return;
	}
	o = &p->origin[k - conf_namespace_table.keys];
	if (o->line && !own)
		return;
	if (conf_key_set(k, p->base, &p->c->mem, value, &why)) {
		parse_problem(p, true, "%s", why.text);
		return;
	}
	o->text = value;
	o->line = own ? p->line : 0;
}

static void namespace_line(struct parse *p, const char *key, const char *value, const char **s)
{
	const struct conf_namespace *n = p->base;
	bool node = strcasecmp(key, "NodeName") == 0;
	bool ours = !node || hostlist_has(value, n->node);
	bool own = node || strcasecmp(key, "BasePath") == 0;
	struct keyvalue kv;

	if (!node)
		namespace_put(p, key, value, own);
	while (keyvalue_next(s, &kv)) {
		char *name = arena_strndup(&p->c->mem, kv.key, kv.key_len);

		if (ours)
			namespace_put(p, name, arena_strndup(&p->c->mem, kv.value, kv.value_len), own);
	}
}

static void dirs_settle(struct conf_namespace *n, struct arena *mem)
{
	char *names = arena_strdup(mem, n->dirs && !n->dir ? n->dirs : ""), *save = NULL;

	if (!n->dir)
		n->dir = arena_zalloc(mem, (strlen(names) / 2 + 1) * sizeof(*n->dir));
	for (char *d = strtok_r(names, ", ", &save); d; d = strtok_r(NULL, ", ", &save))
		n->dir[n->dir_count++].path = d;
	for (uint32_t i = 0; i < n->dir_count; i++)
		n->dir[i].tmpfs |= streq(n->dir[i].path, "/dev/shm");
}

enum err conf_read_namespace(struct conf *c, const char *node, struct conf_problems *problems)
{
	const struct conf_table *t = &conf_namespace_table;
	struct parse p = { .reader = &conf_files, .problems = problems, .c = c, .base = &c->ns,
			   .other = namespace_line };
	bool yaml = streq(c->namespacetype, "namespace/linux"), there;
	const char *path = arena_printf(&c->mem, "%s/%s", c->dir, yaml ? "namespace.yaml" : "job_container.conf");

	c->ns = (struct conf_namespace){ .node = arena_strdup(&c->mem, node) };
	p.origin = arena_zalloc(&c->mem, t->count * sizeof(*p.origin));
	there = !yaml && parse_side_file(&p, "job_container.conf");
	conf_keys_default(t, &c->ns, p.origin, &c->mem);
	if (yaml ? !namespace_yaml_read(&p, path) : !there)
		parse_problem_at(&p, path, 0, true, "cannot be read, and NamespaceType=%s needs it", c->namespacetype);
	dirs_settle(&c->ns, &c->mem);
	return p.failed ? E_FAIL : E_OK;
}
