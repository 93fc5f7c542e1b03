/* SPDX-License-Identifier: Apache-2.0
 *
 * The gres that stock's records give to a node, and there to a job, a step or a reservation. */
#include <stdlib.h>

#include "slurmctld/core/state/resv.h"
#include "slurmctld/import/import_i.h"
#include "wire/proto/cred.h"
#include "wire/proto/node.h"
#include "wire/proto/saved.h"

/* The type that a record names, else the bare name; UINT32_MAX: there is no such gres.  gres_retype() then finds
 * the types that the devices have on their node. */
static uint32_t type_of(const struct core *c, uint32_t plugin, const char *type)
{
	uint32_t found = UINT32_MAX;

	for (uint32_t t = 0; t < c->gres_type_count; t++) {
		if (gres_id(c->gres_name[t]) != plugin)
			continue;
		if (streq(gres_type_name(c, t), type))
			return t;
		if (found == UINT32_MAX || gres_is_bare(c, t))
			found = t;
	}
	return found;
}

static uint64_t devices_of(const struct bitset *b)
{
	uint64_t v = 0;

	if (b && b->bits <= GRES_DEVICES_MAX)
		bitset_foreach(i, b)
			v |= UINT64_C(1) << i;
	return v;
}

static void split_add(const struct gres_job_rec *g, uint32_t at, struct arena *mem,
		      struct job_share *s)
{
	const struct gres_bit_counts *k = g->gres_per_bit_alloc ? &g->gres_per_bit_alloc[at] : NULL;

	if (!s->split)
		s->split = arena_zalloc(mem, GRES_DEVICES_MAX * sizeof *s->split);
	for (uint32_t b = 0; k && b < k->v_count && b < GRES_DEVICES_MAX; b++)
		s->split[b] += k->v[b];
}

void import_share_gres(const struct core *c, const struct job_record *m, uint32_t at,
		       struct arena *mem, struct job_share *s)
{
	if (!c->gres_type_count || !m->gres_alloc_count)
		return;
	s->gres = arena_zalloc(mem, c->gres_type_count * sizeof *s->gres);
	s->devs = arena_zalloc(mem, c->gres_type_count * sizeof *s->devs);
	for (uint32_t i = 0; i < m->gres_alloc_count; i++) {
		const struct gres_job_rec *g = &m->gres_alloc[i];
		uint64_t devs = g->has_bit_alloc && at < g->node_cnt ?
				devices_of(g->gres_bit_alloc[at]) : 0;
		uint32_t t = type_of(c, g->plugin_id, g->type_name);

		if (t == UINT32_MAX || at >= g->gres_cnt_node_alloc_count)
			continue;
		s->gres[t] += g->gres_cnt_node_alloc[at] == GRES_NOT_CONSUMED ? c->node[s->node]->gres[t].total : g->gres_cnt_node_alloc[at];
		s->devs[t] |= devs;
		if (conf_gres_shared(c->gres_name[t]) && devs & (devs - 1))
			split_add(g, at, mem, s);
	}
	gres_retype(c, c->node[s->node], s->gres, s->devs);
}

static void parts_add(const struct gres_bit_counts *k, struct step *s, uint32_t i)
{
	for (uint32_t b = 0; b < k->v_count && b < GRES_DEVICES_MAX; b++) {
		if (!s->parts)
			s->parts = mem_zalloc((size_t)s->node_count * GRES_DEVICES_MAX * sizeof *s->parts);
		s->parts[i * GRES_DEVICES_MAX + b] += k->v[b];
	}
}

void import_step_gres(const struct core *c, const struct step_record *r, uint32_t at, struct step *s, uint32_t i)
{
	if (!r->gres_alloc_count || !c->gres_type_count)
		return;
	if (!s->gres) {
		s->gres = mem_zalloc(s->node_count * sizeof *s->gres);
		s->devs = mem_zalloc(s->node_count * sizeof *s->devs);
	}
	s->gres[i] = gres_units_new(c);
	s->devs[i] = gres_units_new(c);
	for (const struct gres_step_rec *g = r->gres_alloc; g < r->gres_alloc + r->gres_alloc_count; g++) {
		uint64_t devs = g->has_bit_alloc && at < g->node_cnt ? devices_of(g->gres_bit_alloc[at]) : 0;
		uint32_t t = type_of(c, g->plugin_id, g->type_name);

		if (t == UINT32_MAX || at >= g->gres_cnt_node_alloc_count)
			continue;
		s->gres[i][t] += g->gres_cnt_node_alloc[at];
		s->devs[i][t] |= devs;
		if (devs && g->gres_per_bit_alloc && conf_gres_shared(c->gres_name[t]))
			parts_add(&g->gres_per_bit_alloc[at], s, i);
	}
	gres_retype(c, c->node[s->node[i]], s->gres[i], s->devs[i]);
}

void import_node_gres(struct core *c, const struct node_record *r, struct node *n)
{
	struct gres_conf_rec *told = mem_alloc((r->gres_list_count + 1) * sizeof *told);
	uint32_t names = 0;

	for (uint32_t i = 0; i < r->gres_list_count; i++) {
		const struct gres_node_rec *g = &r->gres_list[i];
		uint32_t t = type_of(c, g->plugin_id, NULL);

		if (t != UINT32_MAX && g->gres_bitmap_size && !conf_gres_shared(c->gres_name[t]))
			told[names++] = (struct gres_conf_rec){ .magic = GRES_MAGIC, .plugin_id = g->plugin_id, .name = c->gres_name[t],
								.count = g->gres_bitmap_size, .config_flags = CONF_GRES_FILE };
	}
	if (names) {
		node_gres_note(c, n, told, names);
		n->devices->outdated = true;
	}
	free(told);
}

uint32_t import_resv_place(const struct saved_resv *s, uint32_t at)
{
	for (; s->gres_count && at < s->gres->gres_cnt_node_alloc_count; at++)
		for (const struct gres_job_rec *g = s->gres; g < s->gres + s->gres_count; g++)
			if (at < g->gres_cnt_node_alloc_count && g->gres_cnt_node_alloc[at])
				return at;
	return at;
}

/* These records are of what was asked for: one without a type may have devices of several. */
void import_resv_gres(const struct core *c, const struct saved_resv *s, uint32_t at, struct resv *r, const struct node *n)
{
	for (uint32_t i = 0; i < s->gres_count; i++) {
		const struct gres_job_rec *g = &s->gres[i];
		uint32_t t = type_of(c, g->plugin_id, g->type_name);

		if (!g->gres_per_job && !g->gres_per_node)      /* it repeats others: see export_resv_gres() */
			continue;
		if (t == UINT32_MAX || at >= g->gres_cnt_node_alloc_count || !g->gres_cnt_node_alloc[at])
			continue;
		if (!resv_gres_of(r, n->index))
			resv_gres_alloc(c, r, n->index);
		r->gres[n->index][t] += g->gres_cnt_node_alloc[at];
		if (g->has_bit_alloc && at < g->node_cnt)
			r->devs[n->index][t] |= devices_of(g->gres_bit_alloc[at]);
	}
	if (resv_gres_of(r, n->index))
		gres_retype(c, n, r->gres[n->index], r->devs[n->index]);
}
