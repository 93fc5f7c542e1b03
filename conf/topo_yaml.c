/* SPDX-License-Identifier: Apache-2.0
 *
 * Reading topology.yaml (25.05 and later): what it may hold.  Works on memory only. */
#include "conf/topo_yaml.h"

#include "conf/value.h"
#include "conf/yread.h"

#define TOPOS_MAX 64

/* ---- switches and blocks ----------------------------------------------- */

static bool switch_pair(struct yread *r, const char *key, yaml_node_t *n, void *arg)
{
	struct conf_topo_unit *u = arg;

	if (streq(key, "switch"))
		u->name = yread_text(r, n);
	else if (streq(key, "children"))
		u->children = yread_text(r, n);
	else if (streq(key, "nodes"))
		u->nodes = yread_text(r, n);
	else
		return false;
	return true;
}

static bool block_pair(struct yread *r, const char *key, yaml_node_t *n, void *arg)
{
	struct conf_topo_unit *u = arg;

	if (streq(key, "block"))
		u->name = yread_text(r, n);
	else if (streq(key, "nodes"))
		u->nodes = yread_text(r, n);
	else
		return false;
	return true;
}

static bool ring_pair(struct yread *r, const char *key, yaml_node_t *n, void *arg)
{
	return !streq(key, "block") && block_pair(r, streq(key, "ring") ? "block" : key, n, arg);
}

/* ---- toruses ----------------------------------------------------------- */

static bool xyz_pair(struct yread *r, const char *key, yaml_node_t *n, void *arg)
{
	struct topo_xyz *p = arg;

	if (key[0] < 'x' || key[0] > 'z' || key[1])
		return false;
	p->v[key[0] - 'x'] = (uint16_t)yread_number(r, n, UINT16_MAX);
	return true;
}

static bool region_pair(struct yread *r, const char *key, yaml_node_t *n, void *arg)
{
	struct conf_topo_box *box = arg;

	if (streq(key, "nodes"))
		box->nodes = yread_text(r, n);
	else if (streq(key, "anchor"))
		yread_map(r, n, xyz_pair, &box->at);
	else if (streq(key, "dims"))
		yread_map(r, n, xyz_pair, &box->size);
	else
		return false;
	return true;
}

static bool shape_pair(struct yread *r, const char *key, yaml_node_t *n, void *arg)
{
	struct conf_topo_box *box = arg;

	if (streq(key, "dims"))
		yread_map(r, n, xyz_pair, &box->size);
	else if (streq(key, "anchor_seed"))
		yread_map(r, n, xyz_pair, &box->at);
	else if (streq(key, "anchor_spacing"))
		yread_map(r, n, xyz_pair, &box->spacing);
	else
		return false;
	return true;
}

static void region_item(struct yread *r, yaml_node_t *n, void *arg)
{
	struct conf_topo_unit *u = arg;

	yread_map(r, n, region_pair, &u->region[u->region_count]);
	if (!u->region[u->region_count++].nodes)
		yread_fail(r, n, "a region needs nodes", NULL);
}

static void shape_item(struct yread *r, yaml_node_t *n, void *arg)
{
	struct conf_topo_unit *u = arg;

	yread_map(r, n, shape_pair, &u->shape[u->shape_count++]);
}

static bool torus_pair(struct yread *r, const char *key, yaml_node_t *n, void *arg)
{
	struct conf_topo_unit *u = arg;

	if (streq(key, "name")) {
		u->name = yread_text(r, n);
	} else if (streq(key, "nodes")) {
		u->nodes = yread_text(r, n);
	} else if (streq(key, "dims")) {
		yread_map(r, n, xyz_pair, &u->size);
	} else if (streq(key, "regions")) {
		u->region = arena_zalloc(r->mem, (yread_size(n) + 1) * sizeof(*u->region));
		yread_list(r, n, region_item, u);
	} else if (streq(key, "placements")) {
		u->shape = arena_zalloc(r->mem, (yread_size(n) + 1) * sizeof(*u->shape));
		yread_list(r, n, shape_item, u);
	} else {
		return false;
	}
	return true;
}

/* ---- units of all kinds ------------------------------------------------ */

static void unit_item(struct yread *r, yaml_node_t *n, void *arg)
{
	static yread_pair *const pair[] = {
		[CONF_TOPO_TREE] = switch_pair, [CONF_TOPO_BLOCK] = block_pair,
		[CONF_TOPO_RING] = ring_pair, [CONF_TOPO_TORUS] = torus_pair,
	};
	struct conf_topo *t = arg;
	struct conf_topo_unit *u = &t->unit[t->unit_count++];

	u->line = (unsigned)n->start_mark.line + 1;
	u->file = r->path;
	yread_map(r, n, pair[t->kind], u);
}

static void units_read(struct yread *r, yaml_node_t *n, struct conf_topo *t)
{
	t->unit = arena_zalloc(r->mem, (yread_size(n) + 1) * sizeof(*t->unit));
	t->unit_count = 0;
	yread_list(r, n, unit_item, t);
}

static void size_item(struct yread *r, yaml_node_t *n, void *arg)
{
	struct conf_topo *t = arg;
	uint64_t v = 0;

	if (value_number(yread_scalar(r, n), UINT32_MAX, &v) || !v)
		yread_fail(r, n, "Invalid BlockSizes value", yread_scalar(r, n));
	t->size[t->size_count++] = (uint32_t)v;
}

/* Trees, rings and toruses have a list of these and nothing else. */
static bool list_pair(struct yread *r, const char *key, yaml_node_t *n, void *arg)
{
	static const char *const list[] = {
		[CONF_TOPO_TREE] = "switches", [CONF_TOPO_RING] = "rings",
		[CONF_TOPO_TORUS] = "toruses",
	};
	struct conf_topo *t = arg;

	if (!streq(key, list[t->kind]))
		return false;
	units_read(r, n, t);
	return true;
}

static bool blocks_pair(struct yread *r, const char *key, yaml_node_t *n, void *arg)
{
	struct conf_topo *t = arg;

	if (streq(key, "blocks")) {
		units_read(r, n, t);
	} else if (streq(key, "block_sizes")) {
		t->size = arena_zalloc(r->mem, (yread_size(n) + 1) * sizeof(*t->size));
		t->size_count = 0;
		yread_list(r, n, size_item, t);
	} else {
		return false;
	}
	return true;
}

static bool flat_pair(struct yread *r, const char *key, yaml_node_t *n, void *arg)
{
	struct conf_topo *t = arg;

	if (!streq(key, "alpha_step_rank"))
		return false;
	t->step_rank_given = true;
	t->step_rank = yread_bool(r, n);
	return true;
}

/* ---- a topology -------------------------------------------------------- */

#define ONE_KIND "a topology is only one of flat, tree, block, ring and torus3d"

static void kind_set(struct yread *r, const yaml_node_t *n, struct conf_topo *t, enum conf_topo_kind kind)
{
	if (t->kind != CONF_TOPO_FLAT)
		yread_fail(r, n, ONE_KIND, NULL);
	t->kind = kind;
}

static bool topo_pair(struct yread *r, const char *key, yaml_node_t *n, void *arg)
{
	struct conf_topo *t = arg;

	if (streq(key, "topology")) {
		t->name = yread_text(r, n);
	} else if (streq(key, "enable_one_node_select")) {
		return !yread_bool(r, n);       /* false is how nodes are chosen here */
	} else if (streq(key, "cluster_default")) {
		t->cluster_default = yread_bool(r, n);
	} else if (streq(key, "tree") || streq(key, "ring") || streq(key, "torus3d")) {
		if (yread_is_empty(n))
			return true;            /* the same as not given */
		kind_set(r, n, t, *key == 'r' ? CONF_TOPO_RING : key[1] == 'r' ? CONF_TOPO_TREE : CONF_TOPO_TORUS);
		yread_map(r, n, list_pair, t);
	} else if (streq(key, "block")) {
		if (yread_is_empty(n))
			return true;
		kind_set(r, n, t, CONF_TOPO_BLOCK);
		yread_map(r, n, blocks_pair, t);
	} else if (streq(key, "flat")) {
		if (n->type == YAML_MAPPING_NODE) {
			t->step_rank_given = true;
			yread_map(r, n, flat_pair, t);
		} else {
			t->flat_given = yread_bool(r, n);
		}
	} else {
		return false;
	}
	return true;
}

struct topos {
	struct conf_topo *v;
	uint32_t count;
};

static void topo_item(struct yread *r, yaml_node_t *n, void *arg)
{
	struct topos *all = arg;
	struct conf_topo *t = &all->v[all->count];

	t->yaml = true;
	t->file = r->path;
	yread_map(r, n, topo_pair, t);
	if (t->kind != CONF_TOPO_FLAT && (t->flat_given || t->step_rank))
		yread_fail(r, n, ONE_KIND, NULL);
	if (!t->name || !*t->name || strpbrk(t->name, ",:"))
		yread_fail(r, n, "a topology needs a name without ',' and ':'", NULL);
	for (uint32_t i = 0; i < all->count; i++)
		if (streq(all->v[i].name, t->name))
			yread_fail(r, n, "there are two topologies named", t->name);
	all->count++;
}

static void topos_read(struct yread *r, yaml_node_t *list, void *arg)
{
	struct topos *all = arg;

	all->v = arena_zalloc(r->mem, (yread_size(list) + 1) * sizeof(*all->v));
	yread_list(r, list, topo_item, all);
}

enum err conf_topo_yaml_parse(struct parse *p, const char *text, const char *path, struct err_text *why)
{
	struct yread r = { .parse = p, .mem = &p->c->mem, .path = path, .why = why };
	struct topos all = { 0 };

	if (yread_file(&r, text, "topologies", TOPOS_MAX, topos_read, &all))
		return E_FAIL;
	p->c->topos = all.v;
	p->c->topo_count = all.count;
	return E_OK;
}
