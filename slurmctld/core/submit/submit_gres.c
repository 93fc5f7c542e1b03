/* SPDX-License-Identifier: Apache-2.0
 *
 * What a request for gres (GPUs above all) implies for the numbers of nodes,
 * tasks and CPUs, and where the two contradict each other.  Pure arithmetic:
 * whether any node has so much is for the scheduler. */
#include <stdlib.h>

#include "slurmctld/core/submit/submit_i.h"
#include "wire/base/strbuf.h"

static bool gres_set16(uint16_t v)
{
	return v && v != NO_VAL16;
}

/* Parse one of the request's texts into the member at `at` of each need. */
static enum err gres_read(const struct core *c, const char *text, size_t at,
			  struct gres_need *need, struct err_text *why)
{
	uint64_t *units = mem_zalloc((c->gres_type_count + 1) * sizeof(*units));
	enum err rc = text && *text ? gres_parse(c, text, units, why) : E_OK;

	for (uint32_t t = 0; rc == E_OK && t < c->gres_type_count; t++)
		memcpy((char *)&need[t] + at, &units[t], sizeof(units[t]));
	free(units);
	return rc;
}

static bool gres_counted(const struct gres_need *g)
{
	return g->job || g->node || g->socket || g->task;
}

/* Units that the whole job comes to, as far as its numbers are known. */
static uint64_t gres_total(const struct gres_need *g, const struct gres_shape *s)
{
	uint64_t nodes = s->min_nodes == NO_VAL ? 1 : s->min_nodes, sum = g->job, part;

	part = g->node * nodes;
	sum = part > sum ? part : sum;
	part = g->socket * (gres_set16(s->sockets_per_node) ? nodes * s->sockets_per_node : 1);
	sum = part > sum ? part : sum;
	part = g->task * (s->num_tasks == NO_VAL ? 1 : s->num_tasks);
	return part > sum ? part : sum;
}

/* GPUs of the job and tasks per GPU are one number: the one that is given
 * makes the other. */
static enum err gres_tasks_per_gpu(const struct core *c, struct gres_need *need,
				   struct gres_shape *s)
{
	uint64_t gpus = 0;
	uint32_t bare = UINT32_MAX;

	if (!gres_set16(s->ntasks_per_tres))
		return E_OK;
	for (uint32_t t = 0; t < c->gres_type_count; t++) {
		if (!streq(c->gres_name[t], "gpu"))
			continue;
		bare = gres_bare(c, t);
		gpus += gres_total(&need[t], s);
	}
	if (gpus) {
		s->num_tasks = (uint32_t)(gpus * s->ntasks_per_tres);
		return E_OK;
	}
	if (bare == UINT32_MAX || !s->num_tasks || s->num_tasks == NO_VAL ||
	    s->num_tasks % s->ntasks_per_tres)
		return E_INVALID_GRES;
	need[bare].job = s->num_tasks / s->ntasks_per_tres;
	return E_OK;
}

/* So many units of the job, so many of each node: that many nodes. */
static bool gres_fit_nodes(const struct gres_need *g, struct gres_shape *s)
{
	uint64_t nodes;

	if (!g->job || !g->node)
		return true;
	nodes = g->job / g->node;
	if (g->job % g->node || (s->min_nodes != NO_VAL && nodes < s->min_nodes) ||
	    nodes > s->max_nodes)
		return false;
	s->min_nodes = s->max_nodes = (uint32_t)nodes;
	return true;
}

/* A whole divided into parts: *count is their number, unless it says another. */
static bool gres_fit_parts(uint64_t whole, uint64_t part, uint16_t *count)
{
	if (!whole || !part)
		return true;
	if (whole % part || (gres_set16(*count) && *count != whole / part))
		return false;
	*count = (uint16_t)(whole / part);
	return true;
}

static bool gres_fit_tasks(struct gres_need *g, struct gres_shape *s)
{
	if (!g->task)
		return true;
	if (!g->job) {
		if (s->num_tasks == NO_VAL)
			return false;
		g->job = s->num_tasks * g->task;
	} else {
		if (g->job % g->task)
			return false;
		if (s->num_tasks == NO_VAL)
			s->num_tasks = (uint32_t)(g->job / g->task);
		else
			g->job = s->num_tasks * g->task;
	}
	return gres_fit_parts(g->node, g->task, &s->ntasks_per_node) &&
		gres_fit_parts(g->socket, g->task, &s->ntasks_per_socket) &&
		gres_fit_parts(g->cpus_per * g->task, 1, &s->cpus_per_task);
}

/* One type of gres against the numbers of the request. */
static bool gres_consistent(struct gres_need *g, struct gres_shape *s)
{
	if (g->job && (g->node > g->job || g->task > g->job || g->socket > g->job))
		return false;
	if (g->node && (g->task > g->node || g->socket > g->node))
		return false;
	if (g->socket && s->sockets_per_node == NO_VAL16)
		return false;
	if (!gres_fit_nodes(g, s) || !gres_fit_parts(g->node, g->socket, &s->sockets_per_node))
		return false;
	if (gres_set16(s->ntasks_per_tres) && gres_counted(g) && s->num_tasks != NO_VAL &&
	    s->num_tasks % s->ntasks_per_tres)
		return false;
	if (!gres_fit_tasks(g, s))
		return false;
	if (g->job && s->min_nodes != NO_VAL && g->job < s->min_nodes)
		return false;
	if (g->job && s->max_nodes != NO_VAL && g->job < s->max_nodes)
		s->max_nodes = (uint32_t)g->job;
	return true;
}

/* Without a number of tasks, nodes that are fixed in number say it. */
static void gres_tasks_implied(const struct gres_texts *x, struct gres_shape *s)
{
	if ((!x->per_task && !gres_set16(s->ntasks_per_tres)) || s->num_tasks != NO_VAL ||
	    s->min_nodes == NO_VAL || s->min_nodes != s->max_nodes)
		return;
	if (gres_set16(s->ntasks_per_tres))
		s->num_tasks = s->min_nodes * s->ntasks_per_tres;
	else if (s->ntasks_per_node != NO_VAL16)
		s->num_tasks = s->min_nodes * s->ntasks_per_node;
	else if (s->cpus_per_task == NO_VAL16)
		s->num_tasks = s->min_nodes;
}

static enum err gres_shape_check(struct core *c, struct gres_need *need, struct gres_shape *s)
{
	uint64_t cpus_per = 0, cpus = 0;
	uint64_t *units = mem_zalloc((c->gres_type_count + 1) * sizeof(*units));
	enum err rc = gres_tasks_per_gpu(c, need, s);
	bool gpu = false, per = false;

	for (uint32_t t = 0; t < c->gres_type_count; t++) {
		gpu |= streq(c->gres_name[t], "gpu") && gres_counted(&need[t]);
		per |= need[t].cpus_per || need[t].mem_per;
		cpus_per = need[t].cpus_per > cpus_per ? need[t].cpus_per : cpus_per;
		units[t] = gres_counted(&need[t]);
	}
	/* CPUs or memory per GPU mean nothing without a GPU */
	if (rc == E_OK && per && !gpu)
		rc = E_INVALID_GRES;
	for (uint32_t t = 0; rc == E_OK && t < c->gres_type_count; t++) {
		uint64_t total = gres_total(&need[t], s);

		if (!gres_counted(&need[t]) && !need[t].cpus_per && !need[t].mem_per)
			continue;
		if (!gres_consistent(&need[t], s))
			rc = E_INVALID_GRES;
		if (streq(c->gres_name[t], "gpu"))
			cpus += cpus_per * total;
	}
	if (rc == E_OK)
		rc = gres_mixed(c, units);
	free(units);
	if (rc == E_OK && cpus > (s->min_cpus == NO_VAL ? 0 : s->min_cpus) && cpus < NO_VAL)
		s->min_cpus = (uint32_t)cpus;
	return rc;
}

enum err gres_shape_settle(struct core *c, const struct gres_texts *x, struct gres_shape *s,
			   struct err_text *why)
{
	const struct { const char *text; size_t at; } all[] = {
		{ x->cpus_per, offsetof(struct gres_need, cpus_per) },
		{ x->per_job, offsetof(struct gres_need, job) },
		{ x->per_node, offsetof(struct gres_need, node) },
		{ x->per_socket, offsetof(struct gres_need, socket) },
		{ x->per_task, offsetof(struct gres_need, task) },
		{ x->mem_per, offsetof(struct gres_need, mem_per) },
	};
	struct gres_need *need = mem_zalloc((c->gres_type_count + 1) * sizeof(*need));
	enum err rc = E_OK;
	bool any = gres_set16(s->ntasks_per_tres);

	for (size_t i = 0; rc == E_OK && i < sizeof(all) / sizeof(*all); i++) {
		any |= all[i].text != NULL;
		rc = gres_read(c, all[i].text, all[i].at, need, why);
	}
	if (rc == E_OK && any) {
		gres_tasks_implied(x, s);
		rc = gres_shape_check(c, need, s);
	}
	free(need);
	return rc;
}

const char *tres_named(const char *text, enum wire_version client, struct arena *mem)
{
	struct strbuf b = { 0 };
	const char *named;

	if (!text || !*text || !strcasecmp(text, "none"))
		return text;
	for (const char *p = text; *p; p += strcspn(p, ","), p += *p == ',') {
		strbuf_sep(&b, ",");
		strbuf_printf(&b, "%s%.*s", *p == ',' || tres_is_named(p) ? "" : wire_version_in(client, SINCE(23_11)) ? "gres/" : "gres:",
			      (int)strcspn(p, ","), p);
	}
	named = arena_strdup(mem, b.s);
	strbuf_fini(&b);
	return named;
}
