/* SPDX-License-Identifier: Apache-2.0
 *
 * Reservations of some cores of nodes: which, and how they are chosen - as those
 * of a job with one task on each. */
#include <stdlib.h>

#include "slurmctld/core/place/node_view.h"
#include "slurmctld/core/resv/resv_i.h"
#include "wire/base/strbuf.h"

/* ---- the record -------------------------------------------------------- */

char *resv_gres_text(const struct core *c, const uint64_t *units)
{
	struct strbuf b = {0};

	for (uint32_t t = 0; units && t < c->gres_type_count; t++)
		if (units[t])
			strbuf_printf(&b, "%s%s:%llu", b.len ? "," : "", c->gres_type[t],
				      (unsigned long long)units[t]);
	return strbuf_take(&b);
}

/* "c1/gpu:tesla=0-1/shard=2" of one node, behind those before it. */
static void devs_add(const struct core *c, const char *name, const uint64_t *devs, struct strbuf *b)
{
	struct bitset *set = bitset_new(GRES_DEVICES_MAX);

	for (uint32_t t = 0; devs && t < c->gres_type_count; t++) {
		char *ranges;

		if (!devs[t])
			continue;
		bitset_clear_all(set);
		for (uint32_t d = 0; d < GRES_DEVICES_MAX; d++)
			if (devs[t] >> d & 1)
				bitset_set(set, d);
		ranges = bitset_to_ranges(set);
		strbuf_printf(b, "%s%s/%s=%s", name && b->len ? ";" : "", name ? name : "",
			      c->gres_type[t], ranges);
		name = NULL;
		free(ranges);
	}
	bitset_free(set);
}

void resv_texts_make(const struct core *c, struct resv *r)
{
	struct strbuf cores = {0}, devs = {0};

	bitset_foreach(i, r->nodes) {
		char *ranges = bitset_to_ranges(r->cores[i]);
		char *gres = resv_gres_text(c, resv_gres_of(r, i));
		const char *name = c->node[i]->name;

		strbuf_printf(&cores, "%s%s:%s%s%s", cores.len ? ";" : "", name, ranges,
			      *gres ? "/" : "", gres);
		devs_add(c, name, resv_devs_of(r, i), &devs);
		free(gres);
		free(ranges);
	}
	free(r->core_text);
	free(r->dev_text);
	r->core_text = strbuf_take(&cores);
	r->dev_text = devs.len ? strbuf_take(&devs) : NULL;
}

/* Devices of a type that no other reservation has, the lowest first. */
static uint64_t devices_for(struct core *c, const struct resv *r, uint32_t node, uint32_t t)
{
	uint64_t *closed = arena_zalloc(&c->scratch, (c->gres_type_count + 1) * sizeof(*closed));
	const struct gres_view v = {.closed = closed};
	uint64_t open, got = 0;

	for (const struct resv *o = c->resv_first; o; o = o->next)
		for (uint32_t i = 0; o != r && resv_devs_of(o, node) && i < c->gres_type_count; i++)
			gres_close(c, i, o->devs[node][i], closed);
	c->placer->devices_back = true;
	open = gres_open(c, c->node[node], t, &v);
	c->placer->devices_back = false;
	for (; open && bits_count(got) < r->gres[node][t]; open &= open - 1)
		got |= open & (~open + 1);
	return bits_count(got) == r->gres[node][t] ? got : 0;
}

void resv_number_devices(struct core *c, struct resv *r)
{
	bool any = false;

	for (uint32_t i = 0; i < r->core_count && r->nodes; i++)
		for (uint32_t t = 0; resv_gres_of(r, i) && t < r->gres_types; t++) {
			if (!r->gres[i][t] || r->devs[i][t] || !c->node[i] ||
			    !c->node[i]->gres[t].devs || c->node[i]->gres[t].shared)
				continue;
			r->devs[i][t] = devices_for(c, r, i, t);
			any |= r->devs[i][t] != 0;
		}
	if (!any)
		return;
	resv_texts_make(c, r);
	resv_dirty(c, r);
}

/* ---- choosing ---------------------------------------------------------- */

/* So many of each node, as lists of 22.05 have it: the lowest that are free. */
static enum err cores_each(struct change *k, const struct bitset *named, const struct resv_try *t)
{
	uint32_t at = 0;

	resv_cores_alloc(k->r, k->c->node_count);
	bitset_foreach(i, named) {
		const struct node *n = k->c->node[i];
		struct bitset *set = k->r->cores[i] = bitset_new(n->cores);
		uint32_t want = k->core_each[at++];

		for (uint32_t b = 0; b < n->cores && want; b++) {
			if (t->taken[i] && bitset_test(t->taken[i], b))
				continue;
			bitset_set(set, b);
			want--;
		}
		if (want || !bitset_test(t->nodes, i))
			return E_NODES_BUSY;
	}
	return E_OK;
}

/* The cores for jobs that are near these gres of a node, or where that is all the same every one; on the heap. */
static struct bitset *cores_beside(const struct node *n, const uint64_t *units, const uint64_t *devs)
{
	struct bitset *set = bitset_new(n->cores), *spec = bitset_new(n->cores);

	core_spec_of_node(n, spec);
	for (uint32_t b = 0; b < n->cores; b++) {
		bool near = !n->devices;

		for (uint32_t i = 0; !near && i < n->devices->place_count; i++) {
			const struct gres_place *p = &n->devices->place[i];

			near = (devs[p->type] ? devs[p->type] & p->devs : units[p->type]) &&
				(!p->cores || bitset_test(p->cores, b));
		}
		if (near && !bitset_test(spec, b))
			bitset_set(set, b);
	}
	bitset_free(spec);
	return set;
}

bool resv_shares_cores(const struct change *k, const struct resv *o, uint32_t node)
{
	struct bitset *near;
	bool all;

	if (!k->gres || k->core_cnt != NO_VAL || !resv_gres_of(o, node))
		return false;
	near = cores_beside(k->c->node[node], resv_gres_of(o, node), resv_devs_of(o, node));
	all = bitset_subset(near, resv_cores_of(o, node));
	bitset_free(near);
	return all;
}

static void gres_of_placement(struct change *k, const struct resv_try *t, const struct job_share *s)
{
	const struct core *c = k->c;
	uint64_t *units = resv_gres_alloc(c, k->r, s->node), *devs = k->r->devs[s->node];
	struct bitset *near;

	memcpy(units, s->gres, c->gres_type_count * sizeof(*units));
	memcpy(devs, s->devs, c->gres_type_count * sizeof(*devs));
	if (k->core_cnt != NO_VAL || k->flags & RESV_TRES_PER_NODE)
		return;
	/* A reservation of gres alone gets the cores near them that nobody else has. */
	near = cores_beside(c->node[s->node], units, devs);
	if (t->taken[s->node])
		bitset_and_not(near, t->taken[s->node]);
	bitset_or(k->r->cores[s->node], near);
	bitset_free(near);
}

static void cores_of_placement(struct change *k, const struct resv_try *t,
			       const struct placement *pl)
{
	struct resv *r = k->r;

	resv_cores_alloc(r, k->c->node_count);
	if (!r->nodes)
		r->nodes = bitset_new(k->c->node_count);
	bitset_clear_all(r->nodes);
	for (uint32_t i = 0; i < pl->node_count; i++) {
		const struct job_share *s = &pl->share[i];
		struct bitset *set = r->cores[s->node] = bitset_new(s->cores);

		for (uint32_t b = 0; b < s->cores; b++)
			if (bitset_test(pl->cores, s->core_off + b))
				bitset_set(set, b);
		bitset_set(r->nodes, s->node);
		if (k->gres && s->gres)
			gres_of_placement(k, t, s);
	}
}

/* A job with a task for each core of the request, on `least` to `most` nodes; with NO_VAL for `most` on as few as will do. */
static struct job *as_job(struct change *k, uint32_t least, uint32_t most)
{
	struct job *j = job_new();

	j->min_cpus = k->core_cnt == NO_VAL ? least : k->core_cnt;
	j->num_tasks = k->core_cnt == NO_VAL && most == NO_VAL ? 0 : j->min_cpus;       /* gres alone decide on the nodes */
	j->max_cpus = NO_VAL;
	j->min_nodes = least;
	j->max_nodes = most;
	j->cpus_per_task = job_rare(j)->ntasks_per_core = job_rare(j)->threads_per_core = 1;
	j->pn_min_cpus = (uint16_t)(k->per_node ? k->per_node : 1);
	if (k->per_node || (k->flags & RESV_TRES_PER_NODE && k->core_cnt == NO_VAL))
		job_rare(j)->ntasks_per_node = j->pn_min_cpus;
	j->pn_min_memory = NO_VAL64;
	j->shared = NO_VAL16;
	j->bitflags = JOB_NTASKS_SET;
	j->batch = 1;
	j->bitflags |= k->gres ? GRES_ENFORCE_BIND : 0;
	job_str_set(j, k->flags & RESV_TRES_PER_NODE ? JS_TRES_PER_NODE : JS_TRES_PER_JOB, k->gres);
	return j;
}

bool resv_pick_as_job(struct change *k, const struct part *p, const struct bitset *from, uint32_t count)
{
	struct job *j = as_job(k, count, count);
	struct placement pl;
	enum err rc;

	rc = sched_place_cores(k->c, j, p, from, NULL, NULL, NULL, &k->out->mem, &pl);
	job_free(j);
	for (uint32_t i = 0; rc == E_OK && i < pl.node_count; i++)
		bitset_set(k->r->nodes, pl.share[i].node);
	return rc == E_OK;
}

/* Are the cores for a partition whose jobs take whole nodes?  None of them could use a part of a node.  Devices that
 * are calibrated run no job. */
static bool needs_whole_nodes(const struct change *k, const struct part *p, const struct bitset *nodes)
{
	return !(p->max_share & ~SHARED_FORCE) && bitset_subset(nodes, p->nodes) && !(k->gres && k->r->flags & RESV_MAINT);
}

static enum err cores_fit_on(struct change *k, const struct part *p, struct bitset *named,
			     const struct resv_try *t, uint32_t least, uint32_t most)
{
	struct placement pl;
	struct feat_expr f;
	struct job *j;
	enum err rc;

	rc = resv_features(k, &f);
	if (rc != E_OK || f.need_count)
		return rc != E_OK ? rc : E_INVALID_FEATURE;
	if (k->node_cnt != NO_VAL && resv_lacks_features(k, &f, t->nodes, least))
		return E_REQUESTED_NODE_CONFIG_UNAVAILABLE;
	j = as_job(k, least, most);
	if (needs_whole_nodes(k, p, t->nodes))
		j->shared = JOB_SHARED_NONE;
	if (k->r->features)
		job_str_set(j, JS_FEATURES, k->r->features);
	rc = sched_place_cores(k->c, j, p, t->nodes, named, t->taken, t->gres,
			       &k->out->mem, &pl);
	job_free(j);
	if (rc == E_OK)
		cores_of_placement(k, t, &pl);
	return rc;
}

/* A number of cores alone lies on as many nodes as there are, as in 26.05; else on few. */
static enum err cores_fit(struct change *k, const struct part *p, struct bitset *named,
			  const struct resv_try *t)
{
	uint32_t nodes = named ? bitset_count(named) : k->node_cnt == NO_VAL ? 1 : k->node_cnt;
	uint32_t many = bitset_count(t->nodes);
	enum err rc = E_NODES_BUSY;

	if (k->core_each)
		return cores_each(k, named, t);
	many = k->core_cnt < many ? k->core_cnt : many;
	if (!named && k->node_cnt == NO_VAL && !k->gres && many > 1 && !needs_whole_nodes(k, p, t->nodes))
		rc = cores_fit_on(k, p, named, t, 1, many);
	return rc == E_OK ? rc : cores_fit_on(k, p, named, t, nodes, k->node_cnt == NO_VAL ? NO_VAL : nodes);
}

/* Slurm takes idle nodes for gres alone.  It does for cores, too, where a job would have all memory of its node by
 * default; a partition's default counts only when the request has named it.  Here nodes in use come after those. */
static enum resv_spares spares_first(const struct change *k)
{
	const struct core *c = k->c;
	const struct part *p = k->r->partition ? part_find(c, k->r->partition) : NULL;
	bool all_memory = c->conf->selecttypeparameters & CR_MEMORY && !((p ? mem_default(c, p) : c->conf->def_mem_mb) & ~MEM_PER_CPU);

	return k->core_cnt == NO_VAL || all_memory ? RESV_SPARES_NODES : RESV_SPARES_CORES;
}

enum err resv_pick_cores(struct change *k, struct bitset *named, const struct bitset *but)
{
	enum resv_spares first = spares_first(k);
	const struct part *p = NULL;
	enum err rc = resv_pick_partition(k, &p);
	struct bitset *from;
	struct resv_try t;

	if (rc != E_OK)
		return rc;
	if (named && k->core_each && k->each_count != bitset_count(named))
		return E_INVALID_CORE_CNT;
	if ((k->node_cnt != NO_VAL && k->node_cnt > k->core_cnt) || (named && !k->core_cnt))
		return E_INVALID_CORE_CNT;
	if (!k->core_cnt || (!named && !k->node_cnt))
		return E_NODES_BUSY;
	from = bitset_dup(named ? named : p->nodes);
	if (but)
		bitset_and_not(from, but);
	rc = E_NODES_BUSY;
	for (enum resv_try_kind n = 0; n < RESV_TRIES && rc != E_OK; n++)
		for (enum resv_spares spares = first; spares < RESV_SPARES_COUNT && rc != E_OK; spares++)
			if (resv_try_make(k, from, n, true, spares, &t))
				rc = cores_fit(k, p, named, &t);
	bitset_free(from);
	if (rc == E_OK)
		resv_texts_make(k->c, k->r);
	return rc;
}
