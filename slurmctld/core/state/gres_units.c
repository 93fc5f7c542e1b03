/* SPDX-License-Identifier: Apache-2.0
 *
 * Amounts of gres.  Whatever counts them has an array with a place for each type
 * of core->gres_type, in 64 bits.  The list of types only grows, when the
 * configuration is read again: then all these arrays grow here.  Where a node's line
 * has other types now, what was given away there follows. */
#include <stdlib.h>

#include "slurmctld/core/state/records.h"

uint64_t *gres_units_new(const struct core *c)
{
	return mem_zalloc((c->gres_type_count + 1) * sizeof(uint64_t));
}

static void units_widen(uint64_t **units, uint32_t was, uint32_t is)
{
	if (!*units)
		return;
	*units = mem_realloc(*units, (is + 1) * sizeof(**units));
	memset(*units + was, 0, (is + 1 - was) * sizeof(**units));
}

static void alloc_widen(struct job_alloc *a, uint32_t was, uint32_t is)
{
	for (uint32_t i = 0; a && i < a->node_count; i++) {
		units_widen(&a->share[i].gres, was, is);
		units_widen(&a->share[i].gres_step, was, is);
		units_widen(&a->share[i].devs, was, is);
		units_widen(&a->share[i].devs_step, was, is);
	}
}

static void step_widen(struct step *s, uint32_t was, uint32_t is)
{
	for (uint32_t i = 0; i < s->node_count; i++) {
		if (s->gres)
			units_widen(&s->gres[i], was, is);
		if (s->devs)
			units_widen(&s->devs[i], was, is);
	}
}

uint32_t gres_kept_type(const struct core *c, const char *type)
{
	size_t name = strcspn(type, ":");
	uint32_t bare = UINT32_MAX;

	for (uint32_t t = 0; t < c->gres_type_count; t++) {
		if (streq(c->gres_type[t], type))
			return t;
		if (!strncmp(c->gres_type[t], type, name) && !c->gres_type[t][name])
			bare = t;
	}
	return bare;
}

uint32_t gres_type_on(const struct core *c, const struct node *n, uint32_t t, uint64_t d)
{
	uint32_t first = t;

	for (uint32_t i = 0; n->conf && i < n->conf->gres_count; i++) {
		const struct conf_gres *g = &n->conf->gres_list[i];
		uint32_t k = gres_type_of(c, g);

		if (k == UINT32_MAX || !gres_same_name(c, k, t) || !g->count)
			continue;
		if (d < g->count)
			return k;
		d -= g->count;
		first = first == t ? k : first;
	}
	return first;
}

void gres_retype(const struct core *c, const struct node *n, uint64_t *units, uint64_t *devs)
{
	for (uint32_t t = 0; units && devs && t < c->gres_type_count; t++) {
		uint64_t left = units[t], each = devs[t];
		uint32_t k;

		if (!left || n->gres[t].total)
			continue;
		units[t] = devs[t] = 0;
		for (; each && left && !conf_gres_shared(c->gres_name[t]); each &= each - 1, left--) {
			k = gres_type_on(c, n, t, bits_first(each));
			units[k]++;
			devs[k] |= each & (~each + 1);
		}
		k = gres_type_on(c, n, t, 0);
		units[k] += left;
		devs[k] |= each;
	}
}

void job_gres_retype(const struct core *c, struct job *j)
{
	for (uint32_t i = 0; i < j->alloc->node_count; i++) {
		struct job_share *s = &j->alloc->share[i];

		gres_retype(c, c->node[s->node], s->gres, s->devs);
		gres_retype(c, c->node[s->node], s->gres_step, s->devs_step);
	}
	j->steps_saved = false;
	for (struct step *s = j->steps; s; s = s->next)
		for (uint32_t i = 0; s->gres && s->devs && i < s->node_count; i++)
			gres_retype(c, c->node[s->node[i]], s->gres[i], s->devs[i]);
}

void gres_types_grown(struct core *c, uint32_t was)
{
	uint32_t is = c->gres_type_count;

	if (is <= was)
		return;
	for (struct job *j = c->job_first; j; j = j->next) {
		alloc_widen(j->alloc, was, is);
		alloc_widen(j->run->past, was, is);
		j->steps_saved = false;
		for (struct step *s = j->steps; s; s = s->next)
			step_widen(s, was, is);
	}
	for (uint32_t i = 0; i < c->node_count; i++) {
		struct node *n = c->node[i];

		if (!n || !n->gres)
			continue;
		n->gres = mem_realloc(n->gres, is * sizeof(*n->gres));
		memset(n->gres + was, 0, (is - was) * sizeof(*n->gres));
	}
}
