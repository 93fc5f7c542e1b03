/* SPDX-License-Identifier: Apache-2.0
 *
 * The journal's row of a job, with its allocation and steps.  The members are listed once, in
 * wire/proto/state_job.def and state_step.def, and copied by including those files here. */
#include <stdlib.h>

#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/core_i.h"
#include "slurmctld/core/state/job_texts.h"
#include "wire/base/hostlist.h"
#include "wire/proto/base.h"
#include "wire/proto/state.h"

#define OR(v)

/* ---- allocation -------------------------------------------------------- */

static void alloc_to_row(struct core *c, const struct job_alloc *a, struct job_state_alloc *r)
{
	struct arena *m = &c->scratch;
	uint32_t n = a->node_count, types = c->gres_type_count;
	bool any_gres = false;

	r->nodes_count = r->cpus_count = r->tasks_count = r->cores_count = r->mem_count = n;
	r->nodes = arena_alloc(m, n * sizeof(*r->nodes) + 1);
	r->cpus = arena_alloc(m, n * sizeof(*r->cpus) + 1);
	r->tasks = arena_alloc(m, n * sizeof(*r->tasks) + 1);
	r->cores = arena_alloc(m, n * sizeof(*r->cores) + 1);
	r->mem = arena_alloc(m, n * sizeof(*r->mem) + 1);
	for (uint32_t i = 0; i < n; i++) {
		r->nodes[i] = c->node[a->share[i].node]->name;
		r->cpus[i] = a->share[i].cpus;
		r->tasks[i] = a->share[i].tasks;
		r->cores[i] = a->share[i].cores;
		r->mem[i] = a->share[i].mem_mb;
		any_gres |= a->share[i].gres != NULL;
	}
	if (any_gres) {
		r->gres_types = (const char **)(uintptr_t)c->gres_type;
		r->gres_types_count = types;
		r->units_count = n * types;
		r->units = arena_zalloc(m, r->units_count * sizeof(*r->units) + 1);
		r->devs_count = r->units_count;
		r->devs = arena_zalloc(m, r->devs_count * sizeof(*r->devs) + 1);
		for (uint32_t i = 0; i < n; i++) {
			if (!a->share[i].gres)
				continue;
			memcpy(r->units + i * types, a->share[i].gres, types * sizeof(*r->units));
			memcpy(r->devs + i * types, a->share[i].devs, types * sizeof(*r->devs));
		}
	}
	for (uint32_t i = 0; i < n; i++) {
		if (!a->share[i].split)
			continue;
		r->split_count = n * GRES_DEVICES_MAX;
		if (!r->split)
			r->split = arena_zalloc(m, r->split_count * sizeof(*r->split));
		memcpy(r->split + i * GRES_DEVICES_MAX, a->share[i].split,
		       GRES_DEVICES_MAX * sizeof(*r->split));
	}
	r->core_bits = a->cores;
	r->completing = progress_completing(m, a);
	r->prolog = a->prolog;
	r->total_cpus = a->total_cpus;
	r->whole_node = a->whole_node;
	r->shares = a->shares;
	r->parked = a->yields_cores;
}

/* Amounts or devices by the types of the row, which may be others now; NULL: the
 * row has none. */
static uint64_t *gres_from_row(const struct core *c, const struct job_state_alloc *r,
			       const uint64_t *units)
{
	uint64_t *g = gres_units_new(c);

	for (uint32_t t = 0; units && t < r->gres_types_count; t++) {
		uint32_t k = gres_kept_type(c, r->gres_types[t]);

		if (k != UINT32_MAX)
			g[k] += units[t];       /* no device is of two types */
	}
	return g;
}

/* NULL when the nodes are not the same any more. */
static struct job_alloc *alloc_from_row(struct core *c, const struct job_state_alloc *r)
{
	uint32_t n = r->nodes_count, off = 0;
	struct job_alloc *a;

	if (r->cpus_count != n || r->tasks_count != n || r->cores_count != n ||
	    r->mem_count != n || !r->core_bits ||
	    (r->units_count && r->units_count != n * r->gres_types_count))
		return NULL;
	a = mem_zalloc(sizeof(*a));
	a->share = mem_zalloc((n ? n : 1) * sizeof(*a->share));
	a->nodes = bitset_new(c->node_count);
	a->node_count = n;
	for (uint32_t i = 0; i < n; i++) {
		struct job_share *s = &a->share[i];
		const struct node *nd = node_find(c, r->nodes[i]);

		if (!nd || nd->cores != r->cores[i]) {
			alloc_free(a);
			return NULL;
		}
		s->node = nd->index;
		s->cpus = r->cpus[i];
		s->tasks = r->tasks[i];
		s->cores = r->cores[i];
		s->core_off = off;
		s->mem_mb = r->mem[i];
		off += s->cores;
		bitset_set(a->nodes, s->node);
		if (r->units_count) {
			s->gres = gres_from_row(c, r, r->units + i * r->gres_types_count);
			s->devs = gres_from_row(c, r, r->devs_count == r->units_count ?
						r->devs + i * r->gres_types_count : NULL);
			gres_retype(c, nd, s->gres, s->devs);
			s->devs_step = gres_units_new(c);
			s->gres_step = gres_units_new(c);
		}
		if (r->units_count && r->split_count == n * GRES_DEVICES_MAX)
			s->split = memcpy(mem_alloc(GRES_DEVICES_MAX * sizeof(*s->split)),
					  r->split + i * GRES_DEVICES_MAX,
					  GRES_DEVICES_MAX * sizeof(*s->split));
	}
	if (r->core_bits->bits != off || (r->completing && r->completing->bits != n)) {
		alloc_free(a);
		return NULL;
	}
	a->cores = bitset_dup(r->core_bits);
	a->cores_step = bitset_new(off);
	if (r->completing) {
		a->completing = bitset_new(c->node_count);
		bitset_foreach(i, r->completing)
			bitset_set(a->completing, a->share[i].node);
	}
	if (r->prolog && r->prolog->bits == n)
		a->prolog = bitset_dup(r->prolog);
	a->total_cpus = r->total_cpus;
	a->whole_node = r->whole_node;
	a->shares = r->shares;
	a->yields_cores = r->parked;
	a->charged = true;
	return a;
}

/* For a job that alloc_from_row() has failed: nothing on each of its nodes that is left, so that it is ended there as
 * any other.  NULL: none is left. */
static struct job_alloc *alloc_hollow(struct core *c, const struct job_state_alloc *r)
{
	struct job_alloc *a = mem_zalloc(sizeof(*a));
	uint32_t off = 0;

	a->share = mem_zalloc((r->nodes_count + 1) * sizeof(*a->share));
	a->nodes = bitset_new(c->node_count);
	a->completing = r->completing ? bitset_new(c->node_count) : NULL;
	for (uint32_t i = 0; i < r->nodes_count; i++) {
		const struct node *n = node_find(c, r->nodes[i]);

		if (!n || bitset_test(a->nodes, n->index))
			continue;
		a->share[a->node_count++] = (struct job_share){ .node = n->index, .cores = (uint16_t)n->cores, .core_off = off };
		off += n->cores;
		bitset_set(a->nodes, n->index);
		if (r->completing && i < r->completing->bits && bitset_test(r->completing, i))
			bitset_set(a->completing, n->index);
	}
	a->cores = bitset_new(off);
	a->cores_step = bitset_new(off);
	a->charged = a->hollow = true;
	if (a->node_count)
		return a;
	alloc_free(a);
	return NULL;
}

/* ---- steps ------------------------------------------------------------- */

static void step_to_row(struct core *c, const struct job *j, const struct step *s,
			struct step_state *r)
{
	struct arena *m = &c->scratch;
	uint32_t n = s->node_count, types = c->gres_type_count;

	wire_init(&step_state_desc, r);
#define FIELD(codec, name, ...) r->name = s->name;
#define STATE_STEP_STRINGS
#define STATE_STEP_SCALARS
#include "wire/proto/state_step.def"
#undef STATE_STEP_STRINGS
#undef STATE_STEP_SCALARS
#undef FIELD
	r->node_cnt = r->nodes_count = n;
	r->nodes = arena_alloc(m, n * sizeof(*r->nodes) + 1);
	for (uint32_t i = 0; i < n; i++)
		r->nodes[i] = alloc_find(j->alloc, s->node[i]);
	r->tasks_count = s->tasks ? n : 0;
	r->tasks = s->tasks;
	r->tids = arena_zalloc(m, n * sizeof(*r->tids) + 1);
	for (uint32_t i = 0; s->tids && i < n; i++) {
		r->tids[i].v = s->tids[i];
		r->tids[i].v_count = s->tasks[i];
	}
	r->mem_count = s->mem_mb ? n : 0;
	r->mem = s->mem_mb;
	if (s->gres && types) {
		r->units_count = n * types;
		r->units = arena_zalloc(m, r->units_count * sizeof(*r->units));
		r->devs_count = r->units_count;
		r->devs = arena_zalloc(m, r->devs_count * sizeof(*r->devs));
		for (uint32_t i = 0; i < n; i++) {
			if (!s->gres[i])
				continue;
			memcpy(r->units + i * types, s->gres[i], types * sizeof(*r->units));
			memcpy(r->devs + i * types, s->devs[i], types * sizeof(*r->devs));
		}
		r->parts_count = s->parts ? n * GRES_DEVICES_MAX : 0;
		r->parts = s->parts;
	}
	r->core_bits = s->cores;
	r->done = s->done;
	r->recorded = s->recorded;
	if (s->usage)
		r->usage = *s->usage;
}

void image_put_step(struct core *c, struct effects *out, const struct job *j, const struct step *s)
{
	struct step_state r;

	step_to_row(c, j, s, &r);
	row_put(c, out, TAB_STEP, step_row_key(j->id, s->row), &step_state_desc, &r);
}

/* A row has the nodes of a step by their places in the job; those that the job has given up since are found by
 * name.  Returns their number, or 0 when one is there no more. */
static uint32_t step_nodes_from_row(struct core *c, const struct job *j, const struct step_state *r, uint32_t *node)
{
	char **names = NULL;
	uint32_t named = 0;

	for (uint32_t i = 0; i < r->nodes_count; i++) {
		const struct node *left;

		if (r->nodes[i] < j->alloc->node_count) {
			node[i] = j->alloc->share[r->nodes[i]].node;
			continue;
		}
		if (!names && (!r->node_list || hostlist_expand(r->node_list, &c->scratch, &names, &named, NULL)))
			return 0;
		left = named == r->nodes_count ? node_find(c, names[i]) : NULL;
		if (!left)
			return 0;
		node[i] = left->index;
	}
	return r->nodes_count;
}

/* row: as in struct step.  False: the step is left out. */
static bool step_from_row(struct core *c, struct job *j, const struct job_state_row *jr,
			  const struct step_state *r, uint32_t row)
{
	struct step *s = step_new();
	uint32_t n;

#define FIELD(codec, name, ...) s->name = mem_strdup(r->name);
#define STATE_STEP_STRINGS
#include "wire/proto/state_step.def"
#undef STATE_STEP_STRINGS
#undef FIELD
#define FIELD(codec, name, ...) s->name = r->name;
#define STATE_STEP_SCALARS
#include "wire/proto/state_step.def"
#undef STATE_STEP_SCALARS
#undef FIELD
	s->node = mem_alloc(r->nodes_count * sizeof(*s->node) + 1);
	s->node_count = n = step_nodes_from_row(c, j, r, s->node);
	if (r->nodes_count && !n) {     /* a node that it had lost is not in slurm.conf any more: its end could not be counted */
		step_free(s);
		return false;
	}
	if (n && r->tasks_count == n) {
		s->tasks = mem_dup(r->tasks, n * sizeof(*s->tasks));
		s->tids = mem_zalloc(n * sizeof(*s->tids));
		for (uint32_t i = 0; i < n; i++)
			if (r->tids && r->tids[i].v_count == s->tasks[i])
				s->tids[i] = mem_dup(r->tids[i].v, s->tasks[i] * sizeof(uint32_t));
	}
	if (r->mem_count == n)
		s->mem_mb = mem_dup(r->mem, n * sizeof(*s->mem_mb));
	if (r->units_count && r->units_count == n * jr->alloc.gres_types_count) {
		s->gres = mem_zalloc(n * sizeof(*s->gres));
		s->devs = mem_zalloc(n * sizeof(*s->devs));
		for (uint32_t i = 0; i < n; i++) {
			uint32_t at = i * jr->alloc.gres_types_count;

			s->gres[i] = gres_from_row(c, &jr->alloc, r->units + at);
			s->devs[i] = gres_from_row(c, &jr->alloc, r->devs_count == r->units_count ?
						   r->devs + at : NULL);
			gres_retype(c, c->node[s->node[i]], s->gres[i], s->devs[i]);
		}
		if (r->parts_count == n * GRES_DEVICES_MAX)
			s->parts = mem_dup(r->parts, r->parts_count * sizeof(*s->parts));
	}
	s->cores = bitset_dup(r->core_bits);
	s->done = bitset_dup(r->done);
	s->recorded = r->recorded;
	if (r->usage.present)
		step_usage_add(&s->usage, &r->usage);
	s->row = row;
	step_add(j, s);
	step_use(c, j, s, true);
	return true;
}

static void steps_from_rows(struct core *c, struct job *j, const struct job_state_row *jr)
{
	struct step_row *own = NULL;
	uint32_t count = step_rows_of(c, j->id, &own);

	for (uint32_t i = 0; i < jr->steps_count; i++)
		(void)step_from_row(c, j, jr, &jr->steps[i], 0);
	for (uint32_t i = 0; i < count; i++)
		own[i].taken = step_from_row(c, j, jr, own[i].state, (uint32_t)own[i].key);
}

/* ---- jobs -------------------------------------------------------------- */

void image_put_job(struct core *c, struct effects *out, const struct job *j)
{
	struct job_state_row r;
	uint8_t *texts;
	uint32_t n = 0;

	wire_init(&job_state_row_desc, &r);
#define FIELD(codec, name, ...) r.base.name = j->name;
#define STATE_JOB_BASE
#include "wire/proto/state_job.def"
#undef STATE_JOB_BASE
#undef FIELD
#define FIELD(codec, name, ...) r.rare.name = j->rare->name; r.has_rare |= r.rare.name != job_rare_none.name;
#define STATE_JOB_RARE
#include "wire/proto/state_job.def"
#undef STATE_JOB_RARE
#undef FIELD
#define FIELD(codec, name, ...) r.run.name = j->run->name; r.has_run |= r.run.name != job_run_none.name;
#define EARLY(codec, name, ...) r.run.name = j->name; r.has_run |= r.run.name != 0;
#define STATE_JOB_RUN
#include "wire/proto/state_job.def"
#undef STATE_JOB_RUN
#undef FIELD
	r.strings.len = (uint32_t)job_texts_size(j);
	r.strings.p = texts = arena_alloc(&c->scratch, r.strings.len + 1);
	job_texts_pack(j, texts);
	if (j->array) {
		r.array_pending = j->array->pending;
		r.array_total = j->array->total;
		r.array_max_running = j->array->max_running;
	}
	if (j->alloc || (j->run->past && alloc_is_whole(c, j->run->past))) {
		r.has_alloc = true;
		alloc_to_row(c, job_last_alloc(j), &r.alloc);
	}
	for (const struct step *s = j->steps; s; s = s->next)
		n += !s->row;
	r.steps = arena_alloc(&c->scratch, n * sizeof(*r.steps) + 1);
	for (const struct step *s = j->steps; r.steps_count < n; s = s->next)
		if (!s->row)
			step_to_row(c, j, s, &r.steps[r.steps_count++]);
	row_put(c, out, TAB_JOB, j->id, &job_state_row_desc, &r);
}

enum err image_load_job(struct core *c, struct wire_in *in, uint64_t key, struct err_text *why)
{
	struct job_state_row r;
	struct job *j;

	wire_unpack(in, &job_state_row_desc, &r, STATE_LAYOUT_NEWEST);
	if (in->failed || r.base.id != key ||
	    (r.strings.len && !job_strings_valid(r.strings.p, r.strings.len)) ||
	    (r.base.state & JOB_STATE_BASE) >= JOB_STATE_END)
		return err_set(why, E_FAIL, "job row %llu is damaged", (unsigned long long)key);
	if (job_find(c, r.base.id))
		return err_set(why, E_FAIL, "job %u is there twice", r.base.id);
	j = job_new();
#define FIELD(codec, name, ...) j->name = r.base.name;
#define STATE_JOB_BASE
#include "wire/proto/state_job.def"
#undef STATE_JOB_BASE
#undef FIELD
#define FIELD(codec, name, ...) if (r.has_rare) job_rare(j)->name = r.rare.name;
#define STATE_JOB_RARE
#include "wire/proto/state_job.def"
#undef STATE_JOB_RARE
#undef FIELD
#define FIELD(codec, name, ...) if (r.has_run) job_run(j)->name = r.run.name;
#define EARLY(codec, name, ...) j->name = r.run.name;
#define STATE_JOB_RUN
#include "wire/proto/state_job.def"
#undef STATE_JOB_RUN
#undef FIELD
	if (r.strings.len)
		job_texts_unpack(j, r.strings.p);
	if (r.array_pending) {
		j->array = array_new(bitset_dup(r.array_pending));
		j->array->total = r.array_total;
		j->array->max_running = r.array_max_running;
	}
	if (r.has_alloc)
		j->alloc = alloc_from_row(c, &r.alloc);
	if (j->alloc)
		steps_from_rows(c, j, &r);
	if (r.has_alloc && !j->alloc && (job_is_running(j) || job_base(j) == JOB_SUSPENDED || job_is_completing(j)))
		j->alloc = alloc_hollow(c, &r.alloc);
	j->last_sched_eval = j->start_time ? j->start_time : j->submit_time;
	job_add(c, j);
	return E_OK;
}
