/* SPDX-License-Identifier: Apache-2.0
 *
 * scontrol show topology and topoconf.  Changes nothing. */
#include "conf/topo.h"

#include <stdlib.h>

#include "slurmctld/core/state/records.h"
#include "slurmctld/net/rpc.h"
#include "wire/proto/node.h"

enum { TOPO_FLAT = 100, TOPO_TORUS = 101, TOPO_TREE = 102, TOPO_BLOCK = 103, TOPO_RING = 104 };

static const char *node_name(const void *ctx, uint32_t i)
{
	const struct core *c = ctx;

	return c->node[i]->name;
}

static char *nodes_of(const struct core *c, const struct topo *t, const struct topo_unit *u,
		      struct arena *mem)
{
	char *text = topo_unit_nodes(t, u, node_name, c), *copy = arena_strdup(mem, text);

	free(text);
	return copy;
}

static void fill_switches(const struct core *c, const struct topo *t, struct topo_info_msg *m,
			  struct arena *mem)
{
	m->plugin_id = TOPO_TREE;
	m->switches = arena_zalloc(mem, (t->unit_count + 1) * sizeof(*m->switches));
	m->record_count = t->unit_count;
	for (uint32_t i = 0; i < t->unit_count; i++) {
		struct topo_switch *s = &m->switches[i];

		s->level = (uint16_t)t->unit[i].level;
		s->link_speed = t->unit[i].link_speed;
		s->name = t->unit[i].name;
		s->nodes = nodes_of(c, t, &t->unit[i], mem);
		s->switches = t->unit[i].children;
	}
}

static uint32_t block_size(const struct topo *t, const struct topo_unit *u)
{
	uint32_t n = 0;

	for (uint32_t l = 0; l < TOPO_BLOCK_SIZES; l++)
		if (t->block_levels & 1u << l && n++ == u->level)
			return t->block_nodes << l;
	return t->block_nodes;
}

/* Before 24.11 only blocks themselves are listed. */
static void fill_blocks(const struct core *c, const struct topo *t, struct topo_info_msg *m,
			enum wire_version v, struct arena *mem)
{
	uint32_t n = wire_version_in(v, SINCE(24_11)) ? t->unit_count : t->base_count;

	m->plugin_id = TOPO_BLOCK;
	m->blocks = arena_zalloc(mem, (n + 1) * sizeof(*m->blocks));
	m->block_count = n;
	for (uint32_t i = 0; i < n; i++) {
		struct topo_block *b = &m->blocks[i];

		b->aggregated = i >= t->base_count;
		b->block_index = (uint16_t)t->unit[i].index;
		b->name = t->unit[i].name;
		b->nodes = nodes_of(c, t, &t->unit[i], mem);
		b->size = block_size(t, &t->unit[i]);
	}
}

static void fill_rings(const struct core *c, const struct topo *t, struct topo_info_msg *m,
		       struct arena *mem)
{
	m->plugin_id = TOPO_RING;
	m->rings = arena_zalloc(mem, (t->unit_count + 1) * sizeof(*m->rings));
	m->ring_count = t->unit_count;
	for (uint32_t i = 0; i < t->unit_count; i++) {
		struct topo_ring *r = &m->rings[i];

		r->name = t->unit[i].name;
		r->nodes = nodes_of(c, t, &t->unit[i], mem);
		r->ring_index = (uint16_t)i;
		r->size = (uint16_t)t->unit[i].cells;
	}
}

static void fill_toruses(const struct core *c, const struct topo *t, struct topo_info_msg *m,
			 struct arena *mem)
{
	m->plugin_id = TOPO_TORUS;
	m->toruses = arena_zalloc(mem, (t->unit_count + 1) * sizeof(*m->toruses));
	m->torus_count = t->unit_count;
	for (uint32_t i = 0; i < t->unit_count; i++) {
		const struct topo_unit *u = &t->unit[i];
		struct topo_torus *r = &m->toruses[i];

		r->name = u->name;
		r->nodes = nodes_of(c, t, u, mem);
		r->x_size = u->size.v[0];
		r->y_size = u->size.v[1];
		r->z_size = u->size.v[2];
		r->placements = arena_zalloc(mem, (u->shape_count + 1) * sizeof(*r->placements));
		r->placement_count = u->shape_count;
		for (uint32_t k = 0; k < u->shape_count; k++)
			r->placements[k] = (struct topo_shape_info){
				u->shape[k].size.v[0], u->shape[k].size.v[1], u->shape[k].size.v[2],
				u->shape[k].places };
	}
}

void rpc_q_topo(struct ctld *c, struct request *r)
{
	const struct topo_info_request_msg *q = r->body;
	const struct topo *t = topo_named(c->core, q ? q->name : NULL);
	struct topo_info_msg m;

	if (!t) {
		rpc_answer_rc(c, r, E_REQUESTED_TOPO_CONFIG_UNAVAILABLE);
		return;
	}
	wire_init(&topo_info_msg_desc, &m);
	m.plugin_id = TOPO_FLAT;
	switch (t->kind) {
	case CONF_TOPO_FLAT: m.alpha_step_rank = t->by_name; break;
	case CONF_TOPO_TREE: fill_switches(c->core, t, &m, &r->mem); break;
	case CONF_TOPO_BLOCK: fill_blocks(c->core, t, &m, r->version, &r->mem); break;
	case CONF_TOPO_RING: fill_rings(c->core, t, &m, &r->mem); break;
	case CONF_TOPO_TORUS: fill_toruses(c->core, t, &m, &r->mem); break;
	}
	rpc_answer(c, r, RESPONSE_TOPO_INFO, &m);
}

void rpc_q_topo_config(struct ctld *c, struct request *r)
{
	struct topo_config_msg m;
	char *text = topo_yaml(c->conf, c->core->topo, node_name, c->core,
			       wire_version_in(r->version, SINCE(26_05)));

	wire_init(&topo_config_msg_desc, &m);
	m.config = text;
	rpc_answer(c, r, RESPONSE_TOPO_CONFIG, &m);
	free(text);
}
