/* SPDX-License-Identifier: Apache-2.0
 *
 * namespace.yaml: `defaults`, and over these the options of the first of `node_confs` that names the node. */
#include <stdlib.h>
#include <strings.h>

#include "conf/parse.h"
#include "conf/yread.h"
#include "wire/base/hostlist.h"

#define DIRS_MOST 256

/* A list, or its only element. */
static void one_or_list(struct yread *r, yaml_node_t *n, yread_item *fn, void *arg)
{
	if (n->type != YAML_SCALAR_NODE)
		yread_list(r, n, fn, arg);
	else if (yread_text(r, n))
		fn(r, n, arg);
}

static bool dir_pair(struct yread *r, const char *key, yaml_node_t *n, void *arg)
{
	struct conf_own_dir *d = arg;

	if (streq(key, "path"))
		d->path = yread_text(r, n);
	else if (streq(key, "base_path"))
		d->base_path = yread_text(r, n);
	else if (streq(key, "options"))
		d->options = yread_text(r, n);
	else if (streq(key, "tmpfs"))
		d->tmpfs = yread_bool(r, n);
	else
		return false;
	return true;
}

static void dir_item(struct yread *r, yaml_node_t *n, void *arg)
{
	struct conf_namespace *ns = arg;
	struct conf_own_dir d = { 0 };

	yread_map(r, n, dir_pair, &d);
	if (!d.path)
		yread_fail(r, n, "a directory needs a", "path");
	if (ns->dir_count == DIRS_MOST)
		yread_fail(r, n, "there are more than 256", "dir_confs");
	for (uint32_t i = 0; i < ns->dir_count; i++)
		if (streq(ns->dir[i].path, d.path))
			yread_fail(r, n, "this path stands twice:", d.path);
	if (!r->failed)
		ns->dir[ns->dir_count++] = d;
}

static void flag_item(struct yread *r, yaml_node_t *n, void *arg)
{
	char *words = yread_text(r, n), *save = NULL;
	struct conf_namespace *ns = arg;

	for (const char *w = words ? strtok_r(words, ", ", &save) : NULL; w; w = strtok_r(NULL, ", ", &save))
		if (!strcasecmp(w, "CLONE_NEWPID"))
			ns->own_pids = true;
		else if (!strcasecmp(w, "CLONE_NEWUSER"))
			ns->own_users = true;
		else if (strcasecmp(w, "CLONE_NEWNS"))
			yread_fail(r, n, "CLONE_NEWNS, CLONE_NEWPID or CLONE_NEWUSER is expected, not", w);
}

static bool text_option(struct yread *r, const char *key, const yaml_node_t *n, struct conf_namespace *ns)
{
	const struct { const char *key; char **to; } texts[] = {
		{ "base_path", &ns->basepath }, { "clone_ns_script", &ns->clonensscript }, { "clone_ns_epilog", &ns->clonensepilog },
		{ "dirs", &ns->dirs }, { "init_script", &ns->initscript }, { "user_ns_script", &ns->user_ns_script },
	};

	for (size_t i = 0; i < sizeof(texts) / sizeof(*texts); i++)
		if (streq(key, texts[i].key)) {
			char *text = yread_text(r, n);

			*texts[i].to = text ? text : *texts[i].to;
			return true;
		}
	return false;
}

static void seconds_read(struct yread *r, const yaml_node_t *n, uint32_t *to)
{
	uint32_t seconds = yread_number(r, n, INT32_MAX);

	*to = seconds ? seconds : *to;
}

static bool option_pair(struct yread *r, const char *key, yaml_node_t *n, void *arg)
{
	struct conf_namespace *ns = arg;

	if (streq(key, "auto_base_path")) {
		ns->autobasepath = yread_bool(r, n);
	} else if (streq(key, "shared")) {
		ns->shared = yread_bool(r, n);
	} else if (streq(key, "disable_bpf_token")) {
		(void)yread_bool(r, n);         /* slurmstepd stays outside of the user namespace, and needs no token */
	} else if (streq(key, "clone_ns_script_wait")) {
		seconds_read(r, n, &ns->clonensscript_wait);
	} else if (streq(key, "clone_ns_epilog_wait")) {
		seconds_read(r, n, &ns->clonensepilog_wait);
	} else if (streq(key, "clone_ns_flags")) {
		ns->own_pids = ns->own_users = false;
		one_or_list(r, n, flag_item, ns);
	} else if (streq(key, "dir_confs")) {
		ns->dir = arena_zalloc(r->mem, (yread_size(n) + 1) * sizeof(*ns->dir));
		ns->dir_count = 0;
		yread_list(r, n, dir_item, ns);
	} else {
		return text_option(r, key, n, ns);
	}
	return true;
}

struct reading {
	struct conf_namespace *ns;
	yaml_node_t *options, *own;     /* of the element that is being read; of the node's */
	bool named;                     /* that element names the node */
};

static void nodes_item(struct yread *r, yaml_node_t *n, void *arg)
{
	struct reading *k = arg;

	k->named |= hostlist_has(yread_scalar(r, n), k->ns->node);
}

static bool node_pair(struct yread *r, const char *key, yaml_node_t *n, void *arg)
{
	if (streq(key, "nodes"))
		one_or_list(r, n, nodes_item, arg);
	else if (streq(key, "options"))
		((struct reading *)arg)->options = n;
	else
		return false;
	return true;
}

static void node_item(struct yread *r, yaml_node_t *n, void *arg)
{
	struct reading *k = arg;

	k->named = false;
	k->options = NULL;
	yread_map(r, n, node_pair, k);
	if (k->named && !k->own)
		k->own = k->options;
}

static bool top_pair(struct yread *r, const char *key, yaml_node_t *n, void *arg)
{
	struct reading *k = arg;

	if (streq(key, "defaults"))
		yread_map(r, n, option_pair, k->ns);
	else if (streq(key, "node_confs"))
		one_or_list(r, n, node_item, k);
	else
		return streq(key, "disable_bpf_token");
	return true;
}

static void top_read(struct yread *r, yaml_node_t *n, void *arg)
{
	struct reading k = { .ns = arg };

	yread_map(r, n, top_pair, &k);
	if (k.own)
		yread_map(r, k.own, option_pair, k.ns);
}

bool namespace_yaml_read(struct parse *p, const char *path)
{
	struct err_text why = { "" };
	struct yread r = { .parse = p, .mem = &p->c->mem, .path = path, .why = &why };
	char *text = NULL;
	enum err e = p->reader->read(p->reader->ctx, path, &text, &why);

	if (!e && !text)
		return false;
	if (e || yread_file(&r, text, "options", 0, top_read, &p->c->ns))
		parse_problem_at(p, path, 0, true, "%s", why.text);
	free(text);
	return true;
}
