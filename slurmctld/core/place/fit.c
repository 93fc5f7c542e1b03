/* SPDX-License-Identifier: Apache-2.0
 *
 * Which nodes a request could use, how much of each, and the placement that
 * follows from the nodes chosen (choose.c).  Changes nothing but scratch space. */
#include <stdlib.h>

#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/place/node_view.h"
#include "slurmctld/core/place/offer.h"
#include "slurmctld/core/state/license.h"
#include "slurmctld/core/state/tres.h"

void fit_scratch(struct core *c)
{
	struct placer *s = c->placer;

	if (s->cand_size >= c->node_count && s->usable && s->usable->bits == c->node_count)
		return;
	s->cand_size = c->node_count;
	s->cand = mem_realloc(s->cand, (c->node_count + 1) * sizeof(*s->cand));
	s->runs = mem_realloc(s->runs, (c->node_count + 1) * sizeof(struct run));
	memset(s->cand, 0, (c->node_count + 1) * sizeof(*s->cand));
	bitset_free(c->touched);
	c->touched = bitset_new(c->node_count);
	bitset_free(s->usable);
	s->usable = bitset_new(c->node_count);
	bitset_free(s->open);
	s->open = bitset_new(c->node_count);
	bitset_free(s->idle);
	s->idle = bitset_new(c->node_count);
	bitset_free(s->twins);
	s->twins = bitset_new(c->node_count);
	bitset_free(s->alike);
	s->alike = bitset_new(c->node_count);
	bitset_free(s->looked);
	s->looked = bitset_new(c->node_count);
	bitset_free(s->closed_nodes);
	s->closed_nodes = bitset_new(c->node_count);
	s->usable_valid = s->alike_valid = false;
}

/* ---- what is there ----------------------------------------------------- */
static uint64_t node_memory(const struct node *n)
{
	return n->real_memory_mb > n->mem_spec_limit_mb ?
		n->real_memory_mb - n->mem_spec_limit_mb : 0;
}

/* Cores reserved for others count as used.  Which cores a load has is not
 * known: those of the reserved that are in use now are taken to be in it, and
 * with a reservation of one's own all that can be. */
static void view_blocked(struct core *c, const struct requirements *r, const struct node *n,
		      enum fit_view view, struct core_view *v)
{
	const struct bitset *blocked = r->blocked_cores ? r->blocked_cores[n->index] : NULL;
	struct bitset *used;
	uint32_t count;

	if (!blocked)
		return;
	count = bitset_count(blocked);
	if (view == FIT_LOAD) {
		uint32_t both = 0;

		for (uint32_t i = 0; i < n->cores; i++)
			both += bitset_test(blocked, i) && (r->own ||
							    bitset_test(n->cores_used, i));
		v->used_cores += count - (both < v->used_cores ? both : v->used_cores);
		if (v->used_cores > n->cores)
			v->used_cores = n->cores;
		return;
	}
	used = arena_zalloc(&c->placer->mem, bitset_sizeof(n->cores));
	bitset_init(used, n->cores);
	for (uint32_t i = 0; i < n->cores; i++)
		if (bitset_test(blocked, i) || (v->used && bitset_test(v->used, i)))
			bitset_set(used, i);
	v->used = used;
	v->used_cores = bitset_count(used);
}

/* MaxCPUsPerSocket: cores of a socket beyond those that the partition's jobs may
 * have together are as good as used. */
static void view_socket_limit(struct core *c, const struct requirements *r, const struct node *n,
			      struct core_view *v)
{
	uint32_t cps = n->cores_per_socket, max = r->part->max_cpus_per_socket;
	struct bitset *used;

	if (max == INFINITE || max == NO_VAL || r->cr_type & CR_SOCKET)
		return;
	used = arena_zalloc(&c->placer->mem, bitset_sizeof(n->cores));
	bitset_init(used, n->cores);
	for (uint32_t s = 0; s < n->sockets; s++) {
		uint32_t left = max / node_tpc(n);

		for (uint32_t k = s * cps; k < (s + 1) * cps; k++)
			left -= left && bitset_test(v->part_used, k);
		for (uint32_t k = s * cps; k < (s + 1) * cps; k++) {
			if (bitset_test(v->used, k) || !left)
				bitset_set(used, k);
			else
				left--;
		}
	}
	v->used = used;
}

static void view_all(struct core *c, const struct requirements *r, const struct node *n,
		     enum fit_view view, struct core_view *v)
{
	struct placer *s = c->placer;

	memset(v, 0, sizeof(*v));
	v->mem_total = node_memory(n);
	v->gres.live = view == FIT_NOW;
	v->gres.closed = r->blocked_gres && r->blocked_gres[n->index] ?
		r->blocked_gres[n->index]->devs : NULL;
	if (view == FIT_EMPTY) {
		v->gres.used = s->zero_gres;
		return;
	}
	if (view == FIT_LOAD) {
		const struct load *l = &s->load[n->index];
		uint32_t tpc = node_tpc(n);

		v->used_cores = (l->cpus + tpc - 1) / tpc;
		v->mem_used = l->mem;
		v->jobs = l->jobs;
		v->gres.used = l->gres;
		return;
	}
	v->used = share_view(c, r, n);
	if (r->max_cpus_node != INFINITE || r->part->max_cpus_per_socket != INFINITE)
		v->part_used = share_part_cores(c, r->part, n);
	v->used_cores = bitset_count(v->used);
	view_socket_limit(c, r, n, v);
	v->mem_used = n->mem_alloc_mb;
	v->jobs = node_jobs_there(n);
	if (s->extra_counts && s->extra) {
		const struct load *x = &s->extra[n->index];

		v->reserved_cpus = x->cpus;
		v->mem_used += x->mem;
		v->jobs += x->jobs;
		v->gres.used = x->gres;         /* sum of both, made by the caller */
	}
}

/* Specialized cores are as good as used, but nobody runs there. */
static void view_spec(struct core *c, const struct requirements *r, const struct node *n,
		      enum fit_view view, struct core_view *v)
{
	uint16_t own = r->job->rare->core_spec;
	struct bitset *spec, *used;

	if (own == NO_VAL16 && !n->conf->core_spec_cnt && !n->conf->cpu_spec_list)
		return;
	spec = arena_zalloc(&c->placer->mem, bitset_sizeof(n->cores));
	bitset_init(spec, n->cores);
	core_spec_of_job(n, own, spec);
	v->spec = spec;
	v->spec_cores = bitset_count(spec);
	if (own != NO_VAL16 && own & CORE_SPEC_THREAD && n->cpus > n->cores)
		v->spec_threads = own & ~CORE_SPEC_THREAD;
	if (view == FIT_LOAD)
		return;
	used = arena_zalloc(&c->placer->mem, bitset_sizeof(n->cores));
	bitset_init(used, n->cores);
	for (uint32_t k = 0; k < n->cores; k++)
		if (bitset_test(spec, k) || (v->used && bitset_test(v->used, k)))
			bitset_set(used, k);
	v->used = used;
}

/* Gres that is reserved for others counts as used. */
static void view_gres(struct core *c, const struct requirements *r, const struct node *n,
		      struct core_view *v)
{
	const struct gres_kept *kept = r->blocked_gres ? r->blocked_gres[n->index] : NULL;
	uint64_t *used;

	if (!kept)
		return;
	used = arena_alloc(&c->placer->mem, (c->gres_type_count + 1) * sizeof(*used));
	for (uint32_t t = 0; t < c->gres_type_count; t++) {
		used[t] = v->gres.used ? v->gres.used[t] : n->gres[t].used;
		used[t] += kept->units[t] + gres_shut(c, n, t, used[t], r->own, &v->gres);
	}
	v->gres.used = used;
}

/* Of the cores kept for jobs with GPUs this one has those of as many GPUs as it may get. */
static void view_gpu_cores(struct core *c, const struct requirements *r, const struct node *n,
			   enum fit_view view, struct core_view *v)
{
	struct bitset *used;
	uint8_t *gpu_of;
	uint64_t mine;

	if (!n->conf->restricted_cores_per_gpu || r->whole)
		return;
	gpu_of = arena_alloc(&c->placer->mem, n->cores + 1);
	if (!gpu_cores(c, n, gpu_of))
		return;
	mine = gres_gpus_for(c, r, n, v, gpu_of);
	used = arena_zalloc(&c->placer->mem, bitset_sizeof(n->cores));
	bitset_init(used, n->cores);
	if (v->used)
		bitset_copy(used, v->used);
	for (uint32_t k = 0; k < n->cores; k++) {
		if (gpu_of[k] == GPU_CORE_FREE || mine >> gpu_of[k] & 1)
			continue;
		if (view == FIT_LOAD)           /* knows numbers of cores only */
			v->spec_cores++;
		bitset_set(used, k);
	}
	if (view != FIT_LOAD)
		v->used = used;
}

void node_view(struct core *c, const struct requirements *r, const struct node *n,
	       enum fit_view view, struct core_view *v)
{
	view_all(c, r, n, view, v);
	view_spec(c, r, n, view, v);
	view_blocked(c, r, n, view, v);
	view_gres(c, r, n, v);
	view_gpu_cores(c, r, n, view, v);
}

/* May this user's job go there, whoever runs there now? */
static bool node_open(struct core *c, const struct requirements *r, const struct node *n)
{
	if (n->owner_uid != NO_VAL && n->owner_uid != r->uid && n->run_jobs + n->comp_jobs)
		return false;
	if (c->conf->mcsplugin && !mcs_node_open(c, r->job, n))
		return false;
	if (c->placer->keep_apart && share_mixed(c, r, n)) {
		c->placer->kept_apart = true;
		return false;
	}
	return !r->whole_user || !n->run_jobs || n->owner_uid == r->uid ||
		share_only_user(c, n, r->uid);
}

/* Nodes that the request may have, as far as sets can tell. */
static struct bitset *nodes_for(struct core *c, const struct requirements *r, enum fit_view view,
				const struct bitset *alt)
{
	const struct bitset *closed = alone_closed(c, r, view);
	struct bitset *set = arena_alloc(&c->placer->mem, bitset_sizeof(c->node_count));
	const struct placer *s = c->placer;

	bitset_init(set, c->node_count);
	bitset_copy(set, view == FIT_NOW ? fit_open_nodes(c, r) : r->cand);
	if (alt)
		bitset_and(set, alt);
	if (closed)
		bitset_and_not(set, closed);
	if (r->closed)
		bitset_and_not(set, r->closed);
	if (s->taken)
		bitset_and_not(set, s->taken);
	if (view != FIT_EMPTY)
		bitset_and(set, view == FIT_LOAD ? s->coming : s->usable);
	if (view == FIT_NOW && s->blocked)
		bitset_and_not(set, s->blocked);
	layers_close(c, r->job, view == FIT_EMPTY, set, NULL);
	return set;
}

/* False: it is not open to the job. */
static bool node_see(struct core *c, const struct requirements *r, enum fit_view view, uint32_t i,
		     struct cand *k, struct offers *of)
{
	const struct node *n = c->node[i];
	struct core_view v;

	*k = (struct cand){0};
	if (!n || (view == FIT_NOW && !node_open(c, r, n)))
		return false;
	node_view(c, r, n, view, &v);
	k->cpus = cores_avail(r, n, &v);
	k->tasks = UINT32_MAX;
	if (of) {
		of->node[i] = k->cpus ? offer_new(c, of, r, n, &v, k->cpus) : NULL;
		k->cpus = of->node[i] ? of->node[i]->cpus : 0;
	}
	k->cap = k->cpus;
	return true;
}

/* How nodes that are alike may yet differ for this request. */
struct differences {
	const struct bitset *alike;     /* to the one before; NULL: look at each */
	const struct load *load;        /* beside what is in use there */
	struct gres_kept **gres;        /* reserved for others */
	struct bitset **cores;
	bool jobs;                      /* whose jobs run there matters */
	bool idle;                      /* whether any run there now */
	uint32_t types;                 /* of gres, when it asks for any */
};

static struct differences differences_of(const struct core *c, const struct requirements *r,
					 enum fit_view view)
{
	const struct placer *s = c->placer;
	struct differences d = {.alike = s->alike, .gres = r->blocked_gres, .cores = r->blocked_cores};

	if (view == FIT_NOW) {
		d.load = s->extra_counts ? s->extra : NULL;
		d.jobs = r->whole_user || r->max_cpus_node != INFINITE ||
			r->part->max_cpus_per_socket != INFINITE;
	} else {
		d.load = view == FIT_LOAD ? s->load : NULL;
		d.alike = r->any_gres ? NULL : s->twins;
		d.idle = view == FIT_LOAD && s->busy_first;
	}
	d.types = r->any_gres ? c->gres_type_count : 0;
	return d;
}

static bool loads_alike(const struct load *a, const struct load *b, uint32_t types)
{
	return a->cpus == b->cpus && a->jobs == b->jobs && a->mem == b->mem &&
		(!types || !a->gres == !b->gres) &&
		(!types || !a->gres || !memcmp(a->gres, b->gres, types * sizeof(*a->gres)));
}

/* The first node behind i that sets alone tell from it. */
static uint32_t alike_until(const struct core *c, const struct differences *d, const struct bitset *nodes,
			    uint32_t i)
{
	uint32_t end = d->alike ? bitset_next_not(d->alike, i + 1, true, c->node_count) : i + 1;

	end = bitset_next_not(nodes, i + 1, true, end);
	return d->idle ? bitset_next_not(c->placer->idle, i + 1, fit_is_idle(c, i), end) : end;
}

/* Would the request see of such a node what it saw of the one before? */
static bool sees_alike(const struct core *c, const struct differences *d, uint32_t i)
{
	return (!d->load || loads_alike(&d->load[i - 1], &d->load[i], d->types)) &&
		(!d->cores || (!d->cores[i - 1] && !d->cores[i])) &&
		(!d->gres || (!d->gres[i - 1] && !d->gres[i])) &&
		(!d->jobs || !(c->node[i]->run_jobs + c->node[i]->comp_jobs));
}

/* CPUs usable by this request, of all its nodes.  Number of nodes with any. */
static uint32_t look_at_nodes(struct core *c, struct requirements *r, enum fit_view view,
			      const struct bitset *alt, struct offers *of)
{
	const struct bitset *nodes = nodes_for(c, r, view, alt);
	const struct differences d = differences_of(c, r, view);
	struct bitset *looked = c->placer->looked;
	struct cand *cand = c->placer->cand;
	uint32_t found = 0, end = 0;

	bitset_and_not(looked, nodes);
	bitset_foreach(i, looked)
		cand[i].cpus = 0;
	bitset_copy(looked, nodes);
	for (uint32_t i = bitset_next(nodes, 0), last; i != UINT32_MAX;
	     i = bitset_next(nodes, last + 1)) {
		struct cand k;
		bool open = node_see(c, r, view, i, &k, of);

		last = i;
		end = i < end ? end : alike_until(c, &d, nodes, i);
		while (last + 1 < end && sees_alike(c, &d, last + 1))
			last++;
		k.last = last;
		for (uint32_t n = i; n <= last; n++)
			cand[n] = k;
		for (uint32_t n = i; of && n <= last; n++)
			of->node[n] = of->node[i];
		c->placer->work += open ? last - i + 1 : 0;
		found += k.cpus ? last - i + 1 : 0;
	}
	return found;
}

/* ---- the placement ----------------------------------------------------- */
/* Tasks and CPUs per node, for nodes with so many CPUs to take: one task
 * each, then what is left of cores begun, then a core's worth in turn. */
struct spread {
	struct core *c;
	const struct requirements *r;
	struct job_share *share;
	uint32_t count;
	struct cand *cand;
	uint32_t tid, max;
};

static bool spread_task(struct spread *d, uint32_t i)
{
	struct job_share *s = &d->share[i];
	const struct cand *k = &d->cand[s->node];
	uint32_t cpt = d->r->cpt;

	if (d->tid >= d->max || k->cap < s->cpus + cpt || s->tasks >= k->tasks ||
	    (d->r->tpn && s->tasks >= d->r->tpn))
		return false;
	s->tasks++;
	s->cpus = (uint16_t)(s->cpus + cpt);
	d->tid++;
	return true;
}

static void spread_first(struct spread *d)
{
	for (uint32_t i = 0; i < d->count; i++) {
		struct job_share *s = &d->share[i];
		uint32_t cap = d->cand[s->node].cap;

		if (d->tid >= d->max)
			break;
		s->tasks = 1;
		s->cpus = (uint16_t)(d->r->cpt < cap ? d->r->cpt : cap);
		d->tid++;
	}
}

static void spread_plane(struct spread *d)
{
	bool moved = true;

	while (d->tid < d->max && moved) {
		moved = false;
		for (uint32_t i = 0; i < d->count; i++)
			for (uint32_t k = 0; k < d->r->plane && spread_task(d, i); k++)
				moved = true;
	}
}

static void spread_rounds(struct spread *d)
{
	bool moved = true;

	while (d->tid < d->max && moved) {
		moved = false;
		for (uint32_t i = 0; i < d->count; i++) {
			uint32_t tpc = node_tpc(d->c->node[d->share[i].node]);
			uint32_t n = tpc / d->r->cpt ? tpc / d->r->cpt : 1;

			while (n-- && spread_task(d, i))
				moved = true;
		}
	}
}

static void spread_tasks(struct spread *d)
{
	const struct requirements *r = d->r;

	if (r->plane && (r->job->task_dist & DIST_NODE_MASK) == DIST_PLANE) {
		spread_plane(d);
		return;
	}
	spread_first(d);
	if (r->overcommit)
		return;
	for (uint32_t i = 0; i < d->count; i++) {
		uint32_t tpc = node_tpc(d->c->node[d->share[i].node]);
		uint32_t fill = d->share[i].cpus % tpc / r->cpt;

		while (fill-- && spread_task(d, i))
			;
	}
	spread_rounds(d);
}

/* Whole nodes: tasks in turn over all CPUs. */
static void spread_whole(struct spread *d)
{
	const struct requirements *r = d->r;
	bool moved = true;

	for (uint32_t i = 0; i < d->count; i++) {
		d->share[i].tasks = 1;
		d->tid++;
	}
	while (d->tid < d->max && moved) {
		moved = false;
		for (uint32_t i = 0; i < d->count && d->tid < d->max; i++) {
			struct job_share *s = &d->share[i];

			if ((uint32_t)(s->tasks + 1) * r->cpt > d->c->node[s->node]->cpus)
				continue;
			s->tasks++;
			d->tid++;
			moved = true;
		}
	}
}

/* Tasks and CPUs that the devices of each node allow. */
static void spread_limit(struct spread *d, const struct offers *of, bool hard)
{
	for (uint32_t i = 0; of && i < d->count; i++) {
		uint32_t node = d->share[i].node;
		struct offer *o = of->now[node];
		uint64_t most = hard ? o->tasks : UINT32_MAX;

		for (uint32_t k = 0; k < of->count; k++)
			if (of->need[k].task) {
				uint64_t room = o->gres[k].units / of->need[k].task;

				most = room < most || k == 0 ? room : most;
			}
		d->cand[node].cap = offer_settle(d->r, d->c->node[node], o);
		d->cand[node].tasks = most < NO_VAL ? (uint32_t)most : UINT32_MAX;
	}
}

/* False: there is no room for all of them. */
static bool spread_all(struct spread *d, const struct offers *of)
{
	if (d->r->whole) {
		spread_whole(d);
		return true;
	}
	spread_limit(d, of, true);
	spread_tasks(d);
	if (d->tid < d->max && of && !d->r->overcommit) {       /* far from the devices, then */
		spread_limit(d, of, false);
		spread_rounds(d);
	}
	return d->tid >= d->max || d->r->overcommit;
}

static uint32_t placement_tasks(const struct requirements *r, const struct offers *of, uint32_t nodes)
{
	uint32_t cpus = nodes * (r->tpn ? r->tpn : 1);

	if (r->tpn && (of || !r->tasks_set))    /* with gres each node has room for as many */
		return r->tpn * nodes;
	if (r->tasks_set)
		return r->tasks;
	if (cpus < r->min_cpus)
		cpus = r->min_cpus;
	if (cpus < nodes * r->pn_cpus)
		cpus = nodes * r->pn_cpus;
	if (of && cpus < of->job_cpus)
		cpus = of->job_cpus;
	cpus /= r->cpt;
	return cpus ? cpus : 1;
}

static bool wants_parts(const struct core *c, const struct requirements *r)
{
	for (uint32_t t = 0; r->gres && t < c->gres_type_count; t++)
		if (conf_gres_shared(c->gres_name[t]) &&
		    (r->gres[t].node || r->gres[t].task || r->gres[t].socket || r->gres[t].job))
			return true;
	return false;
}

/* All that is there, but for what must be asked for by name; no GPUs to whom
 * wants parts of one. */
static uint64_t whole_gres(const struct core *c, const struct requirements *r, const struct node *n,
			   uint32_t t, uint64_t want)
{
	const struct node_gres *g = &n->gres[t];

	if (g->shared || g->explicit_only || g->away)
		return want;
	return streq(c->gres_name[t], "gpu") && wants_parts(c, r) ? 0 : g->total;
}

static uint64_t gres_left(const struct node *n, uint32_t t, const uint64_t *used)
{
	uint64_t u = used ? used[t] : n->gres[t].used;

	return n->gres[t].total > u ? n->gres[t].total - u : 0;
}

/* Of what the whole job asks for: as much as there is, but one for each node that follows, and no
 * more than its cores come with. */
static uint64_t part_of_job(const struct offers *of, uint32_t k, const struct job_share *s,
			    uint64_t left, uint32_t later)
{
	uint64_t want = left > later ? left - later : 1, have = of->now[s->node]->gres[k].units;

	want = want < have ? want : have;
	if (of->cpus[k] && (of->by_user || of->tasks_per_gpu) && want > s->cpus / of->cpus[k])
		want = s->cpus / of->cpus[k];
	return want ? want : 1;
}

/* So many more units of a kind.  How many there were.  rest: wherever they are. */
static uint64_t gres_give(struct core *c, const struct requirements *r, const struct offers *of,
			  uint32_t k, uint64_t want, const struct gres_view *v,
			  const struct bitset *cores, struct job_share *s, bool rest)
{
	uint32_t t = of->type[k];
	uint64_t before = gres_asked_sum(c, t, s->gres), got = 0;

	if (want && (v->live || r->by_number))
		got = (rest ? devices_more : devices_take)(c, r, t, want, v, cores, s);
	if (want > got && !(got && of->now[s->node]->gres[k].placed))
		gres_take(c, c->node[s->node], t, want - got, v, s->gres);
	return gres_asked_sum(c, t, s->gres) - before;
}

static void share_whole(const struct core *c, const struct requirements *r, const struct gres_view *v,
			struct job_share *s)
{
	const struct node *n = c->node[s->node];

	for (uint32_t t = 0; t < c->gres_type_count; t++) {
		struct gres_need none = {0};
		const struct gres_need *g = r->gres ? &r->gres[t] : &none;

		/* shards that were asked for without a type come from the node's first type */
		if (r->gres && n->gres[t].shared && !gres_on_node(g, s->tasks, r->cfg_sockets) &&
		    t == gres_type_on(c, n, t, 0))
			g = &r->gres[gres_bare(c, t)];
		s->gres[t] = whole_gres(c, r, n, t, gres_on_node(g, s->tasks, r->cfg_sockets));
		if (r->blocked_gres && s->gres[t] > gres_left(n, t, v->used))
			s->gres[t] = gres_left(n, t, v->used);
	}
}

/* left: what the whole job still wants, by kind. */
static void share_gres(struct core *c, const struct requirements *r, const struct offers *of,
		       const struct bitset *cores, struct job_share *s, const struct gres_view *v,
		       uint64_t *left, uint32_t later, struct arena *mem)
{
	if (!of && !r->whole)
		return;
	s->gres = arena_zalloc(mem, (c->gres_type_count + 1) * sizeof(*s->gres));
	s->devs = arena_zalloc(mem, (c->gres_type_count + 1) * sizeof(*s->devs));
	if (r->whole)
		share_whole(c, r, v, s);
	for (uint32_t k = 0; of && k < of->count; k++) {
		const struct gres_need *g = &of->need[k];
		uint32_t t = of->type[k];
		uint64_t want = gres_on_node(g, s->tasks, r->cfg_sockets), got;

		if (!r->whole && !want)
			want = part_of_job(of, k, s, left[k], later);
		got = r->whole ? gres_asked_sum(c, t, s->gres) :
			gres_give(c, r, of, k, want, v, cores, s, false);
		left[k] -= got < left[k] ? got : left[k];
		for (uint32_t own = 0; !s->split && own < c->gres_type_count; own++)
			if (gres_may_split(c, c->node[s->node], own) && gres_asked_by(c, own, t))
				s->split = arena_zalloc(mem, GRES_DEVICES_MAX * sizeof(*s->split));
	}
}

/* What one node could not have beside its cores another one gives, whatever its cores are. */
static void share_rest(struct core *c, struct requirements *r, const struct offers *of,
		       enum fit_view view, const struct bitset *cores, struct job_share *share,
		       uint32_t count, uint64_t *left)
{
	for (uint32_t k = 0; of && !r->whole && k < of->count; k++)
		for (uint32_t i = 0; i < count && left[k] && !of->need[k].task; i++) {
			struct core_view v;
			uint64_t got;

			node_view(c, r, c->node[share[i].node], view, &v);
			got = gres_give(c, r, of, k, left[k], &v.gres, cores, &share[i], true);
			left[k] -= got < left[k] ? got : left[k];
		}
}

/* Units of one kind that bring memory along: of a whole node all that it has of the name. */
static uint64_t units_with_mem(const struct core *c, const struct requirements *r,
			       const struct offers *of, uint32_t k, const struct job_share *s)
{
	if (!r->whole)
		return gres_asked_sum(c, of->type[k], s->gres);
	for (uint32_t i = 0; i < k; i++)
		if (of->need[i].mem_per && gres_same_name(c, of->type[i], of->type[k]))
			return 0;       /* counted already */
	return gres_sum(c, of->type[k], s->gres);
}

static uint64_t share_mem(const struct core *c, const struct requirements *r,
			  const struct offers *of, const struct node *n, const struct job_share *s)
{
	uint64_t per_gres = 0;

	if (!r->mem_counts)
		return 0;
	for (uint32_t k = 0; of && k < of->count; k++)
		per_gres += of->need[k].mem_per * units_with_mem(c, r, of, k, s);
	if (per_gres)
		return per_gres;
	if (!r->mem)
		return node_memory(n);
	if (!r->mem_per_cpu)
		return r->mem;
	return r->mem * s->cpus;
}

/* A job has what it asked for, or does not start: whatever the choice of nodes thought. */
static bool share_enough(const struct core *c, const struct requirements *r, const struct offers *of,
			 const struct job_share *s, const struct core_view *v)
{
	for (uint32_t k = 0; of && k < of->count; k++) {
		const struct gres_need *g = &of->need[k];
		uint64_t want = g->node > g->task * s->tasks ? g->node : g->task * s->tasks;

		if (gres_asked_sum(c, of->type[k], s->gres) < want)
			return false;
	}
	return !r->mem_counts || (r->whole && !v->jobs) || v->mem_used + s->mem_mb <= v->mem_total;
}

/* Of the CPUs of its cores a job that wants fewer threads of each has so many. */
static uint16_t threads_used(const struct requirements *r, const struct node *n, uint16_t cpus)
{
	uint32_t tpc = node_tpc(n);

	if (!r->use_threads || r->use_threads >= tpc || !(r->cr_type & (CR_CORE | CR_SOCKET)))
		return cpus;
	return (uint16_t)(cpus / tpc * r->use_threads);
}

/* Only the cores of the offer are to be had. */
static void view_offer(struct core *c, const struct offer *o, struct core_view *v)
{
	struct bitset *used = arena_alloc(&c->placer->mem, bitset_sizeof(o->cores->bits));

	bitset_init(used, o->cores->bits);
	bitset_set_all(used);
	bitset_and_not(used, o->cores);
	v->used = used;
	v->used_cores = bitset_count(used);
}

/* CPUs to take of a node. */
static uint32_t share_cpus(const struct requirements *r, const struct offers *of,
			   const struct job_share *s, uint32_t cap)
{
	uint32_t cpus = s->cpus, floor = r->pn_cpus;

	/* --mincpus says which nodes will do; tasks say how much is taken of them */
	if (r->tasks_set)
		floor = r->mem_cpus > r->cpt ? r->mem_cpus : r->cpt;
	if (of && !r->mem_cpus && s->cpus)
		floor = of->now[s->node]->least < cap ? of->now[s->node]->least : cap;
	if (cpus < floor)
		cpus = floor;
	if (of && cpus > cap)
		cpus = cap;
	return r->overcommit && cpus < cap ? cap : cpus;
}

static uint32_t share_cores(const struct job_share *s, const struct bitset *cores)
{
	uint32_t n = 0;

	for (uint32_t k = 0; k < s->cores; k++)
		n += bitset_test(cores, s->core_off + k);
	return n;
}

/* Cores and gres of one node.  False: there are not so many cores. */
static bool share_fill(struct core *c, struct requirements *r, enum fit_view view,
		       const struct offers *of, struct job_share *s, uint64_t *left, uint32_t later,
		       struct arena *mem, struct placement *out)
{
	const struct node *n = c->node[s->node];
	uint32_t cpus = share_cpus(r, of, s, c->placer->cand[s->node].cap);
	struct core_view v;

	node_view(c, r, n, view, &v);
	if (of && !r->whole)
		view_offer(c, of->now[s->node], &v);
	s->cpus = (uint16_t)cores_pick(r, n, &v, cpus, out->cores, s->core_off);
	/* charged are whole cores, and what it leaves of whole nodes */
	out->total_cpus += r->whole ? core_spec_cpus_left(n) : s->cpus;
	s->cpus = threads_used(r, n, s->cpus);
	share_gres(c, r, of, out->cores, s, &v.gres, left, later, mem);
	return share_cores(s, out->cores) * node_tpc(n) >= s->cpus;
}

/* Of the many nodes of a wide job most are like the one before, and are to give the same.  cpus: what
 * the tasks of that one wanted. */
static bool share_repeats(const struct cand *cand, const struct job_share *s, uint16_t cpus)
{
	const struct cand *a = &cand[s[-1].node], *b = &cand[s->node];

	return a->last == b->last && a->cap == b->cap && s->cpus == cpus && s->tasks == s[-1].tasks;
}

static void share_repeat(struct job_share *s, struct bitset *cores)
{
	s->cpus = s[-1].cpus;
	for (uint32_t k = 0; k < s->cores; k++)
		if (bitset_test(cores, s[-1].core_off + k))
			bitset_set(cores, s->core_off + k);
}

/* Cores and gres of all nodes. */
static bool shares_fill(struct core *c, struct requirements *r, enum fit_view view,
			const struct offers *of, struct job_share *share, uint32_t count, uint64_t *left,
			struct arena *mem, struct placement *out)
{
	uint32_t charged = 0;
	uint16_t wanted = 0;

	for (uint32_t i = 0; i < count; i++) {
		uint32_t before = out->total_cpus;

		if (i && !of && !r->whole && share_repeats(c->placer->cand, &share[i], wanted)) {
			share_repeat(&share[i], out->cores);
			out->total_cpus += charged;
			continue;
		}
		wanted = share[i].cpus;
		if (!share_fill(c, r, view, of, &share[i], left, count - 1 - i, mem, out))
			return false;
		charged = out->total_cpus - before;
	}
	return true;
}

/* The rest, when all nodes have their parts. */
static bool share_finish(struct core *c, struct requirements *r, enum fit_view view,
			 const struct offers *of, struct job_share *s, struct placement *out)
{
	const struct node *n = c->node[s->node];
	struct core_view v;

	if (!of && !r->whole) {
		s->mem_mb = share_mem(c, r, of, n, s);
		return true;
	}
	node_view(c, r, n, view, &v);
	if ((view == FIT_NOW || r->by_number) && !devices_number(c, r, &v.gres, out->cores, s))
		return false;
	s->mem_mb = share_mem(c, r, of, n, s);
	return share_enough(c, r, of, s, &v);
}

/* Fill in what the chosen nodes give. */
static enum err place_on(struct core *c, struct requirements *r, enum fit_view view,
			 const struct offers *of, const struct bitset *nodes, struct arena *mem,
			 struct placement *out)
{
	uint32_t count = bitset_count(nodes), at = 0, off = 0;
	struct job_share *share = arena_zalloc(mem, (count + 1) * sizeof(*share));
	struct spread d = {.c = c, .r = r, .share = share, .count = count,
			   .cand = c->placer->cand, .max = placement_tasks(r, of, count)};
	uint64_t *left = arena_zalloc(&c->placer->mem, (c->gres_type_count + 1) * sizeof(*left));

	bitset_foreach(i, nodes) {
		share[at].node = i;
		share[at].core_off = off;
		share[at].cores = (uint16_t)c->node[i]->cores;
		off += c->node[i]->cores;
		at++;
	}
	if (r->must_tasks) {
		spread_limit(&d, of, true);
		for (uint32_t i = 0; i < count; i++) {
			share[i].tasks = r->must_tasks[share[i].node];
			share[i].cpus = (uint16_t)d.cand[share[i].node].cap;
		}
	} else if (!spread_all(&d, of)) {
		return E_NODES_BUSY;
	}
	for (uint32_t k = 0; of && k < of->count; k++)
		left[k] = of->need[k].job;
	memset(out, 0, sizeof(*out));
	out->cores = arena_zalloc(mem, bitset_sizeof(off));
	bitset_init(out->cores, off);
	if (!shares_fill(c, r, view, of, share, count, left, mem, out))
		return E_NODES_BUSY;
	share_rest(c, r, of, view, out->cores, share, count, left);
	for (uint32_t k = 0; of && k < of->count; k++)
		if (left[k])
			return E_NODES_BUSY;
	for (uint32_t i = 0; i < count; i++)
		if (!share_finish(c, r, view, of, &share[i], out))
			return E_NODES_BUSY;
	out->node_count = count;
	out->share = share;
	out->whole_node = r->whole;
	out->part = c->part[r->part->index];
	return E_OK;
}

static enum err fit_features(struct core *c, struct requirements *r, enum fit_view view,
			     struct arena *mem, struct placement *out)
{
	uint32_t alts = r->alt_count ? r->alt_count : 1;
	struct offers *of = offers_new(c, r);
	enum err e = E_NODES_BUSY;

	fit_prepare(c);
	c->placer->work += 16;
	c->placer->devices_back = view == FIT_EMPTY && !c->placer->devices_stay_away;
	for (uint32_t a = 0; a < alts && e; a++) {
		uint32_t found = look_at_nodes(c, r, view, r->alt_count ? r->alt[a] : NULL, of);
		struct bitset *nodes;

		if (found < r->min_nodes)
			continue;
		nodes = choose_among(c, r, view, of);
		if (nodes)
			e = place_on(c, r, view, of, nodes, mem, out);
	}
	c->placer->devices_back = false;
	return e ? E_NODES_BUSY : E_OK;
}

/* A job that shares takes free cores if there are enough, else those that
 * others use as well. */
static enum err fit_shared(struct core *c, struct requirements *r, enum fit_view view,
			   struct arena *mem, struct placement *out)
{
	uint16_t rows = r->rows;
	enum err e;

	fit_scratch(c);
	if (rows < 2 || view != FIT_NOW)
		return fit_features(c, r, view, mem, out);
	r->rows = 1;
	e = fit_features(c, r, view, mem, out);
	r->rows = rows;
	return e ? fit_features(c, r, view, mem, out) : E_OK;
}

/* Jobs that share cores and those that do not keep to nodes of their own while there are
 * enough of them. */
static enum err fit_apart(struct core *c, struct requirements *r, enum fit_view view,
			  struct arena *mem, struct placement *out)
{
	struct placer *s = c->placer;
	enum err e;

	s->kept_apart = false;
	s->keep_apart = view == FIT_NOW;
	e = fit_shared(c, r, view, mem, out);
	s->keep_apart = false;
	return e && s->kept_apart ? fit_shared(c, r, view, mem, out) : e;
}

/* "--nodes=1,3,8": the largest of these that can be had. */
static enum err fit_sized(struct core *c, struct requirements *r, enum fit_view view,
			  struct arena *mem, struct placement *out)
{
	struct requirements one = *r;

	if (!r->sizes)
		return fit_apart(c, r, view, mem, out);
	for (uint32_t n = r->sizes->bits; n-- > 1 && n >= r->min_nodes; ) {
		if (!bitset_test(r->sizes, n) || n > r->max_nodes)
			continue;
		one.min_nodes = one.want_nodes = one.max_nodes = n;
		if (fit_apart(c, &one, view, mem, out) == E_OK)
			return E_OK;
	}
	return E_NODES_BUSY;
}

/* What a limit counts of a type: a job that names none is not held by the type it would get. */
static uint32_t limited_as(const struct core *c, const struct requirements *r, uint32_t t)
{
	const struct gres_need *g = r->gres ? &r->gres[t] : NULL;

	return r->whole || (g && (g->node || g->task || g->socket || g->job)) ? t : gres_bare(c, t);
}

/* May its association and QOS have that much, and may so many nodes be up?  r->limit
 * says why not. */
static enum err fit_limits(struct core *c, struct requirements *r, const struct placement *p)
{
	const char *licenses = job_str(r->job, JS_LICENSES);
	struct bitset *nodes;
	uint64_t *v;

	nodes = arena_alloc(&c->placer->mem, bitset_sizeof(c->node_count));
	bitset_init(nodes, c->node_count);
	for (uint32_t i = 0; i < p->node_count; i++)
		bitset_set(nodes, p->share[i].node);
	r->limit = powered_enough(c, nodes) ? WAIT_MAX_POWERED_NODES : 0;
	if (r->limit)
		return E_MAX_POWERED_NODES;
	if (!c->accounts || !c->conf->accountingstorageenforce || c->placer->limits_aside)
		return E_OK;
	v = arena_zalloc(&c->placer->mem, c->tres_count * sizeof(*v));
	if (licenses) {
		char *tres = licenses_tres(c, licenses, NULL);

		tres_parse(c, tres, 0, v);
		free(tres);
	}
	v[TRES_CPU] = p->total_cpus;
	v[TRES_NODE] = p->node_count;
	for (uint32_t i = 0; i < p->node_count; i++) {
		const struct job_share *s = &p->share[i];

		v[TRES_MEM] += s->mem_mb;
		for (uint32_t t = 0; s->gres && t < c->gres_type_count; t++)
			if (!c->node[s->node]->gres[t].no_consume)
				tres_add_gres(c, limited_as(c, r, t), s->gres[t], v);
	}
	v[TRES_BILLING] = tres_billing(c, r->part, v);
	r->limit = assoc_may_have(c, r->job, r->part, v, nodes);
	return r->limit ? E_ACCOUNTING_POLICY : E_OK;
}

enum err fit_request(struct core *c, struct requirements *r, enum fit_view view,
		     struct arena *mem, struct placement *out)
{
	struct requirements liked;
	enum err e;

	if (r->prefers && view == FIT_NOW) {
		liked = *r;
		liked.alt = r->prefer.alt;
		liked.alt_count = r->prefer.alt_count;
		liked.feat = r->prefer.need;
		liked.feat_count = r->prefer.need_count;
		if (fit_sized(c, &liked, view, mem, out) == E_OK)
			return fit_limits(c, r, out);
	}
	if (c->placer->preferred_only && view == FIT_NOW)
		return E_NODES_BUSY;
	e = fit_sized(c, r, view, mem, out);
	return e == E_OK && view == FIT_NOW ? fit_limits(c, r, out) : e;
}

bool fit_alone(struct core *c, const struct requirements *r)
{
	struct requirements alone = *r;
	struct placement pl;

	alone.closed = NULL;
	alone.blocked_cores = NULL;
	alone.blocked_gres = NULL;
	return fit_request(c, &alone, FIT_EMPTY, &c->placer->mem, &pl) == E_OK;
}

void placement_copy(struct core *c, struct arena *mem, const struct placement *p,
		    struct placement *out)
{
	size_t gres = (c->gres_type_count + 1) * sizeof(uint64_t);
	size_t devs = (c->gres_type_count + 1) * sizeof(uint64_t);
	size_t split = GRES_DEVICES_MAX * sizeof(uint64_t);
	size_t size = p->node_count * sizeof(*p->share);

	*out = *p;
	out->share = memcpy(arena_alloc(mem, size + 1), p->share, size);
	out->cores = arena_zalloc(mem, bitset_sizeof(p->cores->bits));
	bitset_init(out->cores, p->cores->bits);
	bitset_copy(out->cores, p->cores);
	for (uint32_t i = 0; i < p->node_count; i++) {
		if (p->share[i].gres)
			out->share[i].gres = memcpy(arena_alloc(mem, gres), p->share[i].gres,
						    gres);
		if (p->share[i].devs)
			out->share[i].devs = memcpy(arena_alloc(mem, devs), p->share[i].devs,
						    devs);
		if (p->share[i].split)
			out->share[i].split = memcpy(arena_alloc(mem, split), p->share[i].split,
						     split);
	}
}
