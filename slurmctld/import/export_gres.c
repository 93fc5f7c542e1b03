/* SPDX-License-Identifier: Apache-2.0
 *
 * Gres as stock keeps them: what a job asks for, what its steps have of it, and what is reserved. */
#include "slurmctld/core/state/resv.h"
#include "slurmctld/core/state/stock_job.h"
#include "slurmctld/import/export_i.h"
#include "wire/proto/cred.h"
#include "wire/proto/saved.h"

static void bits_add(struct export *x, struct bitset **to, const struct bitset *more)
{
	if (!more)
		return;
	if (!*to)
		*to = effects_bitset(&x->eff, more->bits);
	bitset_or(*to, more);
}

static void parts_add(struct export *x, struct gres_bit_counts *to, const struct gres_bit_counts *more)
{
	if (more->present && !to->present) {
		*to = *more;
		to->v = arena_zalloc(&x->eff.mem, more->v_count * sizeof *to->v);
	}
	for (uint32_t b = 0; b < more->v_count && b < to->v_count; b++)
		to->v[b] += more->v[b];
}

/* Gives a record empty lists for n nodes. */
static void places_make(struct export *x, uint32_t n, struct gres_job_rec *g)
{
	struct arena *mem = &x->eff.mem;

	g->node_cnt = g->gres_cnt_node_alloc_count = n;
	g->has_cnt_node_alloc = g->has_bit_alloc = 1;
	g->gres_cnt_node_alloc = arena_zalloc(mem, n * sizeof *g->gres_cnt_node_alloc);
	g->gres_bit_alloc = arena_zalloc(mem, n * sizeof(struct bitset *));
	g->gres_per_bit_alloc = arena_zalloc(mem, n * sizeof *g->gres_per_bit_alloc);
	g->gres_per_bit_step_alloc = arena_zalloc(mem, n * sizeof *g->gres_per_bit_step_alloc);
}

/* ---- what a job asks for -------------------------------------------------------------- */

/* What one of the job's texts says of type t; or_name: or else of its name without a type. */
static uint64_t asked(struct export *x, const struct job *j, enum job_string which, uint32_t t, bool or_name)
{
	const struct core *c = x->core;
	uint64_t *units;

	if (!job_str(j, which))
		return 0;
	units = arena_zalloc(&x->eff.mem, c->gres_type_count * sizeof *units);
	(void)gres_parse(c, job_str(j, which), units, NULL);
	for (uint32_t k = 0; or_name && !units[t] && k < c->gres_type_count; k++)
		if (streq(c->gres_type[k], c->gres_name[t]))
			return units[k];
	return units[t];
}

/* Stock works out at the submission what follows from a request, and does not again.  least: for the whole job. */
static void request_add(struct export *x, const struct job *j, uint32_t t, uint64_t least, struct job_record *m)
{
	uint64_t nodes = j->min_nodes ? j->min_nodes : 1, sockets = j->rare->sockets_per_node;
	struct gres_job_rec g = {
		.magic = GRES_MAGIC, .plugin_id = gres_id(x->core->gres_name[t]), .type_name = gres_type_name(x->core, t),
		.gres_per_job = asked(x, j, JS_TRES_PER_JOB, t, false), .gres_per_node = asked(x, j, JS_TRES_PER_NODE, t, false),
		.gres_per_socket = asked(x, j, JS_TRES_PER_SOCKET, t, false), .gres_per_task = asked(x, j, JS_TRES_PER_TASK, t, false),
		.cpus_per_gres = j->bitflags & JOB_GPU_CPUS_USUAL ? 0 : (uint16_t)asked(x, j, JS_CPUS_PER_TRES, t, true),
		.mem_per_gres = j->bitflags & JOB_GPU_MEM_USUAL ? 0 : asked(x, j, JS_MEM_PER_TRES, t, true),
		.ntasks_per_gres = j->rare->ntasks_per_tres,
	};

	if (!g.gres_per_job)
		g.gres_per_job = g.gres_per_task ? g.gres_per_task * (j->num_tasks ? j->num_tasks : nodes) : least;
	g.total_gres = g.gres_per_job ? g.gres_per_job : nodes * (g.gres_per_node ? g.gres_per_node : g.gres_per_socket * sockets);
	if (g.total_gres)
		m->gres_req[m->gres_req_count++] = g;
}

static void requests_fill(struct export *x, const struct job *j, struct job_record *m)
{
	const struct core *c = x->core;
	bool by_tasks = m->details.ntasks_per_tres;     /* --ntasks-per-gpu is all that it says of GPUs */

	m->gres_req = arena_alloc(&x->eff.mem, (c->gres_type_count + 1) * sizeof *m->gres_req);
	m->gres_req_count = 0;
	for (uint32_t t = 0; t < c->gres_type_count; t++)
		request_add(x, j, t, 0, m);
	for (uint32_t i = 0; i < m->gres_req_count; i++)
		by_tasks &= m->gres_req[i].plugin_id != gres_id("gpu");
	for (uint32_t t = 0; by_tasks && t < c->gres_type_count; t++)
		if (streq(c->gres_type[t], "gpu"))
			request_add(x, j, t, j->num_tasks / m->details.ntasks_per_tres, m);
}

/* The request that a job's gres answer: that of their type, else that of their name.  For whole nodes only the first counts. */
static struct gres_job_rec *asked_for(struct job_record *m, const struct gres_job_rec *has)
{
	struct gres_job_rec *found = NULL;
	bool whole = m->details.whole_node == WHOLE_REQUIRED;

	for (struct gres_job_rec *g = m->gres_req; g < m->gres_req + m->gres_req_count; g++)
		if (g->plugin_id == has->plugin_id && (streq(g->type_name, has->type_name) || (!g->type_name && !found && !whole)))
			found = g;
	return found;
}

static void unconsumed_mark(const struct core *c, const struct job_alloc *a, struct gres_job_rec *has)
{
	for (uint32_t t = 0; t < c->gres_type_count; t++)
		for (uint32_t i = 0; i < has->node_cnt && gres_id(c->gres_name[t]) == has->plugin_id; i++)
			if (has->gres_cnt_node_alloc[i] && c->node[a->share[i].node]->gres[t].no_consume)
				has->total_gres = has->gres_cnt_node_alloc[i] = GRES_NOT_CONSUMED;
}

/* Stock finds what is in use on its nodes by the requests, so each also has what it was given. */
void export_gres_asked(struct export *x, const struct job *j, struct job_record *m)
{
	requests_fill(x, j, m);
	for (uint32_t k = 0; k < m->gres_alloc_count; k++) {
		struct gres_job_rec *has = &m->gres_alloc[k];
		struct gres_job_rec *g = asked_for(m, has);

		if (!g) {
			g = &m->gres_req[m->gres_req_count++];
			*g = (struct gres_job_rec){ .magic = GRES_MAGIC, .plugin_id = has->plugin_id, .type_name = has->type_name };
		}
		if (!g->node_cnt) {
			places_make(x, has->node_cnt, g);
			g->total_gres = 0;
		}
		g->total_gres += has->total_gres;
		for (uint32_t i = 0; i < has->node_cnt; i++) {
			g->gres_cnt_node_alloc[i] += has->gres_cnt_node_alloc[i];
			bits_add(x, &g->gres_bit_alloc[i], has->gres_bit_alloc[i]);
			parts_add(x, &g->gres_per_bit_alloc[i], &has->gres_per_bit_alloc[i]);
		}
		unconsumed_mark(x->core, j->alloc, has);
	}
}

/* ---- steps ----------------------------------------------------------------------------- */

/* Stock does not add up its steps again: the job's record says what they have together. */
static void step_charge(struct export *x, const struct gres_step_rec *s, struct gres_job_rec *g)
{
	if (g->plugin_id != s->plugin_id || !streq(g->type_name, s->type_name))
		return;
	bitset_foreach(i, s->node_in_use) {
		g->gres_cnt_step_alloc[i] += s->gres_cnt_node_alloc[i];
		bits_add(x, &g->gres_bit_step_alloc[i], s->gres_bit_alloc[i]);
		parts_add(x, &g->gres_per_bit_step_alloc[i], &s->gres_per_bit_alloc[i]);
	}
}

void export_step_gres(struct export *x, const struct job *j, const struct step *s, struct job_record *m, struct step_record *r)
{
	step_gres_fill(x->core, &x->eff, j, s, &r->gres_alloc, &r->gres_alloc_count);
	r->gres_req = r->gres_alloc;
	r->gres_req_count = r->gres_alloc_count;
	for (uint32_t i = 0; i < r->gres_alloc_count && !s->overlap && !s->external; i++)
		for (uint32_t k = 0; k < m->gres_alloc_count; k++)
			step_charge(x, &r->gres_alloc[i], &m->gres_alloc[k]);
}

/* ---- reservations: with a place for every node that the cluster may have ----------------- */

static void reserved_begin(struct export *x, uint32_t t, struct gres_job_rec *g)
{
	const struct core *c = x->core;
	uint32_t most = c->conf->maxnodecount, n = most != NO_VAL && most > c->node_count ? most : c->node_count;

	wire_init(&gres_job_rec_desc, g);
	g->magic = GRES_MAGIC;
	g->plugin_id = gres_id(c->gres_name[t]);
	g->type_name = gres_type_name(c, t);
	places_make(x, n, g);
}

/* Adds what is reserved of type t, and returns how much that is. */
static uint64_t reserved_add(struct export *x, const struct resv *r, uint32_t t, struct gres_job_rec *g)
{
	uint64_t sum = 0;

	bitset_foreach(i, r->nodes) {
		if (!resv_gres_of(r, i))
			continue;
		sum += r->gres[i][t];
		g->gres_cnt_node_alloc[i] += r->gres[i][t];
		bits_add(x, &g->gres_bit_alloc[i], job_device_bits(x->core, &x->eff, i, t, resv_devs_of(r, i)));
	}
	return sum;
}

/* Stock shows a job only the record of the very type that it names.  So that of the bare name repeats the devices
 * of all types, and asks for none. */
void export_resv_gres(struct export *x, const struct resv *r, struct saved_resv *s)
{
	const struct core *c = x->core;

	s->gres = arena_alloc(&x->eff.mem, (c->gres_type_count + 1) * sizeof *s->gres);
	for (uint32_t t = 0; r->gres && t < r->gres_types; t++) {
		struct gres_job_rec *g = &s->gres[s->gres_count];

		reserved_begin(x, t, g);
		g->total_gres = g->gres_per_job = reserved_add(x, r, t, g);
		for (uint32_t k = 0; k < r->gres_types && !g->type_name && !g->gres_per_job; k++)
			if (streq(c->gres_name[k], c->gres_name[t]))
				g->total_gres += reserved_add(x, r, k, g);
		s->gres_count += g->total_gres != 0;
	}
	if (s->gres_count)
		s->flags |= RESV_HAS_GRES;
}
