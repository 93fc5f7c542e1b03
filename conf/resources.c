/* SPDX-License-Identifier: Apache-2.0
 *
 * resources.yaml (25.05 and later): licenses that belong to parts of the cluster. */
#include "conf/parse.h"

#include <stdlib.h>

#include "conf/yread.h"
#include "wire/base/bitset.h"
#include "wire/base/strbuf.h"
#include "wire/consts.h"

#define RESOURCES_MOST 256

struct amounts {
	struct conf_amount *v;
	uint32_t count;
};

struct resources {
	struct parse *p;
	struct conf_resource *v;
	uint32_t count;
};

static bool amount_pair(struct yread *r, const char *key, yaml_node_t *n, void *arg)
{
	struct conf_amount *a = arg;

	if (streq(key, "name"))
		a->name = yread_text(r, n);
	else if (streq(key, "value"))
		a->value = yread_number(r, n, INT32_MAX);
	else
		return false;
	return true;
}

static void amount_item(struct yread *r, yaml_node_t *n, void *arg)
{
	struct amounts *all = arg;

	yread_map(r, n, amount_pair, &all->v[all->count]);
	if (!all->v[all->count++].name)
		yread_fail(r, n, "a value needs a name", NULL);
}

static struct amounts amounts_read(struct yread *r, yaml_node_t *n)
{
	struct amounts all = { .v = arena_zalloc(r->mem, (yread_size(n) + 1) * sizeof(*all.v)) };

	yread_list(r, n, amount_item, &all);
	return all;
}

static void nodes_item(struct yread *r, yaml_node_t *n, void *arg)
{
	struct conf_layer *l = arg;
	const char *text = yread_scalar(r, n);

	l->nodes = l->nodes ? arena_printf(r->mem, "%s,%s", l->nodes, text) :
		arena_strdup(r->mem, text);
}

static void idle_tell(struct yread *r, const char *key, const yaml_node_t *n, const char *instead)
{
	parse_problem_at(r->parse, r->path, (unsigned)n->start_mark.line + 1, false, "%s has no effect here: %s", key, instead);
}

static void disabled_tell(struct yread *r, const char *key, const yaml_node_t *n)
{
	if (yread_bool(r, n))
		idle_tell(r, key, n, "jobs go on getting the resource");
}

static bool layer_pair(struct yread *r, const char *key, yaml_node_t *n, void *arg)
{
	struct conf_layer *l = arg;

	if (streq(key, "nodes") && n->type == YAML_SCALAR_NODE) {
		l->nodes = yread_text(r, n);
	} else if (streq(key, "nodes")) {
		yread_list(r, n, nodes_item, l);
	} else if (streq(key, "layer_name")) {
		l->name = yread_text(r, n);
	} else if (streq(key, "parent_name")) {
		l->parent = yread_text(r, n);
	} else if (streq(key, "disable_layer")) {
		disabled_tell(r, key, n);
	} else if (streq(key, "count")) {
		l->total = streq(yread_scalar(r, n), "-1") ? INFINITE : yread_number(r, n, INT32_MAX);
	} else if (streq(key, "base")) {
		struct amounts base = amounts_read(r, n);

		for (uint32_t i = 0; i < base.count; i++)
			l->base += base.v[i].value;
	} else {
		return false;
	}
	return true;
}

static void layer_item(struct yread *r, yaml_node_t *n, void *arg)
{
	struct conf_resource *x = arg;
	struct conf_layer *l = &x->layer[x->layer_count++];

	l->total = NO_VAL;
	yread_map(r, n, layer_pair, l);
	if (l->total == NO_VAL)
		yread_fail(r, n, "a layer needs a count", NULL);
}

static bool resource_pair(struct yread *r, const char *key, yaml_node_t *n, void *arg)
{
	static const char *const mode[] = { "MODE_1", "MODE_2", "MODE_3" };
	struct conf_resource *x = arg;

	if (streq(key, "resource")) {
		x->name = yread_text(r, n);
	} else if (streq(key, "mode")) {
		for (int i = 0; i < 3; i++)
			if (yread_scalar(r, n) && !strcasecmp(yread_scalar(r, n), mode[i]))
				x->mode = (enum conf_mode)(CONF_MODE_ONE + i);
	} else if (streq(key, "variables")) {
		struct amounts all = amounts_read(r, n);

		x->amount = all.v;
		x->amount_count = all.count;
	} else if (streq(key, "disable_hres")) {
		disabled_tell(r, key, n);
	} else if (streq(key, "plugin")) {
		idle_tell(r, key, n, "the resource is only counted");
	} else if (streq(key, "layers")) {
		x->layer = arena_zalloc(r->mem, (yread_size(n) + 1) * sizeof(*x->layer));
		yread_list(r, n, layer_item, x);
	} else {
		return streq(key, "topology");  /* a hint; blocks are chosen without it */
	}
	return true;
}

/* ---- what belongs together --------------------------------------------- */

static struct conf_layer *layer_named(const struct conf_resource *x, const char *name)
{
	for (uint32_t i = 0; i < x->layer_count; i++)
		if (x->layer[i].name && !strcasecmp(x->layer[i].name, name))
			return &x->layer[i];
	return NULL;
}

/* A layer without nodes of its own has those of all that descend from it by parent_name. */
static void parents_fill(struct yread *r, const yaml_node_t *n, struct conf_resource *x)
{
	struct strbuf *below = mem_zalloc((x->layer_count + 1) * sizeof(*below));

	for (uint32_t i = 0; i < x->layer_count && !r->failed; i++) {
		const struct conf_layer *l = &x->layer[i];

		for (uint32_t depth = 0; l->parent && !r->failed; depth++) {
			const struct conf_layer *up = layer_named(x, l->parent);

			if (!up || depth == x->layer_count) {
				yread_fail(r, n, up ? "a layer descends from itself:" : "there is no layer", l->parent);
				break;
			}
			l = up;
			if (x->layer[i].nodes) {
				strbuf_sep(&below[l - x->layer], ",");
				strbuf_add(&below[l - x->layer], x->layer[i].nodes);
			}
		}
	}
	for (uint32_t i = 0; i < x->layer_count; i++) {
		if (!x->layer[i].nodes && below[i].len)
			x->layer[i].nodes = arena_strdup(r->mem, below[i].s);
		if (!x->layer[i].nodes && !r->failed)
			yread_fail(r, n, "a layer needs nodes", NULL);
		strbuf_fini(&below[i]);
	}
	free(below);
}

static void layer_nodes(struct yread *r, const yaml_node_t *n, struct parse *p,
			struct conf_layer *l)
{
	struct bitset *set = bitset_new(p->c->node_count);
	struct arena mem = { 0 };
	char **names = NULL, *text;
	uint32_t count = 0;

	if (hostlist_expand(parts_features_expand(p->c, l->nodes), &mem, &names, &count, NULL))
		yread_fail(r, n, "Invalid nodes", l->nodes);
	for (uint32_t i = 0; i < count && !r->failed; i++) {
		uint32_t at = nodes_index(p->c, names[i]);

		if (at == UINT32_MAX)
			yread_fail(r, n, "there is no node", names[i]);
		else
			bitset_set(set, at);
	}
	text = hostlist_compress((const char *const *)names, count);
	if (!strchr(l->nodes, '{'))     /* a layer of a feature keeps its name when nodes come and go */
		l->nodes = arena_strdup(r->mem, text);
	free(text);
	l->node_index = arena_alloc(r->mem, (bitset_count(set) + 1) * sizeof(*l->node_index));
	bitset_foreach(i, set)
		l->node_index[l->node_count++] = i;
	bitset_free(set);
	arena_fini(&mem);
}

/* All nodes of a are in b, too. */
static bool layer_within(const struct conf_layer *a, const struct conf_layer *b)
{
	uint32_t k = 0;

	for (uint32_t i = 0; i < a->node_count; i++) {
		while (k < b->node_count && b->node_index[k] < a->node_index[i])
			k++;
		if (k == b->node_count || b->node_index[k] != a->node_index[i])
			return false;
	}
	return true;
}

/* What a part always uses, the parts that it is in use as well. */
static void bases_subtract(struct yread *r, const yaml_node_t *n, struct conf_resource *x)
{
	bool root = x->mode != CONF_MODE_NODES;

	for (uint32_t i = 0; i < x->layer_count; i++) {
		struct conf_layer *l = &x->layer[i];
		uint64_t base = 0;
		uint32_t within = 0;

		for (uint32_t k = 0; k < x->layer_count; k++) {
			bool in = k == i || layer_within(&x->layer[k], l);

			within += in;
			if (k == i || (in && x->mode == CONF_MODE_NODES))
				base += x->layer[k].base;
		}
		root |= within == x->layer_count;
		if (l->total == INFINITE)
			continue;
		if (base > l->total)
			yread_fail(r, n, "more than there is is always used of", x->name);
		else
			l->total -= (uint32_t)base;
	}
	if (!root)
		yread_fail(r, n, "no layer has all nodes of", x->name);
}

/* Within each other, the smaller ones come first. */
static void layers_sort(struct conf_resource *x)
{
	for (uint32_t i = 1; i < x->layer_count; i++) {
		struct conf_layer l = x->layer[i];
		uint32_t k = i;

		for (; k > 0 && x->layer[k - 1].node_count > l.node_count; k--)
			x->layer[k] = x->layer[k - 1];
		x->layer[k] = l;
	}
}

static void resource_item(struct yread *r, yaml_node_t *n, void *arg)
{
	struct resources *all = arg;
	struct conf_resource *x = &all->v[all->count];

	yread_map(r, n, resource_pair, x);
	if (!r->failed && (!x->name || !*x->name || strpbrk(x->name, ",;|:=*() ")))
		yread_fail(r, n, "a resource needs a name", NULL);
	if (!r->failed && (!x->mode || !x->layer_count))
		yread_fail(r, n, "a mode (MODE_1, MODE_2, MODE_3) and layers are needed by", x->name);
	for (uint32_t i = 0; i < all->count && !r->failed; i++)
		if (streq(all->v[i].name, x->name))
			yread_fail(r, n, "there are two resources named", x->name);
	parents_fill(r, n, x);
	for (uint32_t i = 0; i < x->layer_count && !r->failed; i++)
		layer_nodes(r, n, all->p, &x->layer[i]);
	if (!r->failed)
		bases_subtract(r, n, x);
	if (x->mode == CONF_MODE_NODES)
		layers_sort(x);
	all->count++;
}

static void resources_read(struct yread *r, yaml_node_t *list, void *arg)
{
	struct resources *all = arg;

	all->v = arena_zalloc(r->mem, (yread_size(list) + 1) * sizeof(*all->v));
	yread_list(r, list, resource_item, all);
}

void conf_resources_read(struct parse *p)
{
	char *path = arena_printf(&p->c->mem, "%s/resources.yaml", p->c->dir), *text;
	struct err_text why = { "" };
	struct yread r = { .parse = p, .mem = &p->c->mem, .path = path, .why = &why };
	struct resources all = { .p = p };

	if (p->reader->read(p->reader->ctx, path, &text, &why)) {
		parse_problem_at(p, path, 0, true, "%s", why.text);
		return;
	}
	if (!text)
		return;
	if (yread_file(&r, text, "resources", RESOURCES_MOST, resources_read, &all)) {
		parse_problem_at(p, path, 0, true, "%s", why.text);
	} else {
		p->c->resources = all.v;
		p->c->resource_count = all.count;
	}
	free(text);
}
