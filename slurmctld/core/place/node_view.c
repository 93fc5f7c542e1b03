/* SPDX-License-Identifier: Apache-2.0
 *
 * See node_view.h: what counts as used on a node, for one request. */
#include "slurmctld/core/place/node_view.h"

uint32_t node_cpus_closed(const struct core *c, const struct node *n, const struct bitset *set, uint32_t first, uint32_t count)
{
	uint32_t unit = c->conf->selecttypeparameters & CR_SOCKET && n->cores_per_socket ? n->cores_per_socket : 1, cores = 0;

	if (unit == 1)
		return bitset_count_range(set, first, count) * node_tpc(n);
	for (uint32_t k = 0; k < count; k++)
		if (bitset_test(set, first + k)) {
			cores += unit;
			k += unit - 1 - k % unit;
		}
	return cores * node_tpc(n);
}

/* `cores` may be of another size than `to`. */
static void cores_add(struct bitset *to, const struct bitset *cores)
{
	if (cores->bits == to->bits)
		bitset_or(to, cores);
	else
		bitset_foreach(k, cores)
			bitset_set(to, k);
}

/* In the view these cores are used, too. */
static void view_use(struct core *c, const struct node *n, const struct bitset *cores, struct core_view *v)
{
	struct bitset *used = arena_zalloc(&c->placer->mem, bitset_sizeof(n->cores));

	bitset_init(used, n->cores);
	cores_add(used, cores);
	if (v->used)
		cores_add(used, v->used);
	v->used = used;
}

/* Cores reserved for others count as used.  On such a node it is always known which cores a load has. */
static void view_blocked(struct core *c, const struct requirements *r, const struct node *n, struct core_view *v)
{
	if (!r->blocked_cores || !r->blocked_cores[n->index])
		return;
	view_use(c, n, r->blocked_cores[n->index], v);
	v->used_cores = bitset_count(v->used);
}

/* MaxCPUsPerSocket: cores of a socket beyond those that the partition's jobs may
 * have together are as good as used.  Those for everybody stay open first: which restricted ones the job may have
 * depends on the GPUs that it will get. */
static void view_socket_limit(struct core *c, const struct requirements *r, const struct node *n,
			      struct core_view *v)
{
	uint32_t cps = n->cores_per_socket, max = r->max_cpus_socket;
	struct bitset *used;

	if (max == INFINITE || max == NO_VAL || r->cr_type & CR_SOCKET)
		return;
	used = arena_zalloc(&c->placer->mem, bitset_sizeof(n->cores));
	bitset_init(used, n->cores);
	for (uint32_t s = 0; s < n->sockets; s++) {
		uint32_t left = max / node_tpc(n);

		for (uint32_t k = s * cps; k < (s + 1) * cps; k++)
			left -= left && bitset_test(v->part_used, k);
		for (int restricted = 0; restricted < 2; restricted++)
			for (uint32_t k = s * cps; k < (s + 1) * cps; k++) {
				if ((v->gpu_of && v->gpu_of[k] != GPU_CORE_FREE) != restricted)
					continue;
				if (bitset_test(v->used, k) || !left)
					bitset_set(used, k);
				else
					left--;
			}
	}
	v->used = used;
}

static uint32_t cores_left(uint32_t max_cpus, const struct node *n, uint32_t had)
{
	uint32_t most = value_or(max_cpus, INFINITE) / node_tpc(n);

	return most > had ? most - had : 0;
}

/* The limits count cores, however many jobs share them.  A job that may join others of its partition finds their
 * cores open, and of the rest as many as the limits leave.  own: the partition's; those that it may join are taken out. */
static void view_joining(struct core *c, const struct requirements *r, const struct node *n, struct bitset *own,
			 struct core_view *v)
{
	uint32_t cps = n->cores_per_socket, in_node = cores_left(r->max_cpus_node, n, bitset_count(own));
	struct bitset *beyond = arena_zalloc(&c->placer->mem, bitset_sizeof(n->cores));
	bool joins = false;

	bitset_init(beyond, n->cores);
	for (uint32_t first = 0; first < n->sockets * cps; first += cps) {
		uint32_t in_socket = cores_left(r->max_cpus_socket, n, bitset_count_range(own, first, cps));

		for (uint32_t k = first; k < first + cps; k++) {
			if (bitset_test(v->used, k))
				continue;
			if (bitset_test(own, k)) {
				bitset_clear(own, k);
				joins = true;
			} else if (in_node && in_socket) {
				in_node--;
				in_socket--;
			} else {
				bitset_set(beyond, k);
			}
		}
	}
	if (joins)
		view_use(c, n, beyond, v);
}

/* The cores that jobs have, now or else `later`, and those that count against the partition's limits. */
static void view_cores(struct core *c, const struct requirements *r, const struct node *n, const struct bitset *later,
		       struct core_view *v)
{
	v->used = later ? later : share_view(c, r, n);
	v->used_cores = bitset_count(v->used);
	if (r->max_cpus_node != INFINITE || r->max_cpus_socket != INFINITE) {
		struct bitset *own = share_part_cores(c, r->part, n, r->kept_key);

		if (later)
			bitset_and(own, later);
		else if (r->share && r->rows > 1 && !r->whole)
			view_joining(c, r, n, own, v);
		v->part_used = own;
	}
}

/* Only promises are known by number.  Where there is one, a job joins no others on their cores: see plan_loads(). */
static void view_lifted(struct core *c, const struct requirements *r, const struct node *n, const struct load *l, struct core_view *v)
{
	uint32_t held = node_cpus_closed(c, n, n->cores_used, 0, n->cores_used->bits);

	v->gres.live = true;
	view_cores(c, r, n, NULL, v);
	if (l->cpus > held)
		v->reserved_cpus = r->share && n->sharing_jobs && l->jobs > 1 ? n->cpus : l->cpus - held;
}

static void view_later(struct core *c, const struct requirements *r, const struct node *n, const struct load *l, struct core_view *v)
{
	const struct bitset *later = c->placer->load_cores[n->index];
	uint32_t held = node_cpus_closed(c, n, later, 0, later->bits);

	view_cores(c, r, n, later, v);
	v->reserved_cpus = l->cpus > held ? l->cpus - held : 0;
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
		v->gres.later = s->load_devices ? s->load_devices[n->index] : NULL;
		if (s->trial_lifted)
			view_lifted(c, r, n, l, v);
		else if (s->load_cores && s->load_cores[n->index])
			view_later(c, r, n, l, v);
		else if (s->trial && r->max_cpus_node != INFINITE)
			v->part_used = share_part_cores(c, r->part, n, r->kept_key);
		return;
	}
	view_cores(c, r, n, NULL, v);
	v->mem_used = n->mem_alloc_mb;
	v->jobs = r->sharer_key && !v->used_cores && !n->cpus_alloc ? n->comp_jobs : node_jobs_there(n);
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
	struct bitset *spec;

	if (own == NO_VAL16 && !n->conf->core_spec_cnt && !n->conf->cpu_spec_list)
		return;
	spec = arena_zalloc(&c->placer->mem, bitset_sizeof(n->cores));
	bitset_init(spec, n->cores);
	core_spec_of_job(n, own, spec);
	v->spec = spec;
	v->spec_cores = bitset_count(spec);
	/* the node's own cores may be threads enough */
	if (own != NO_VAL16 && own & CORE_SPEC_THREAD && n->cpus > n->cores && (own & ~CORE_SPEC_THREAD) > v->spec_cores * node_tpc(n))
		v->spec_threads = own & ~CORE_SPEC_THREAD;
	if (view != FIT_LOAD)
		view_use(c, n, spec, v);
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

/* Restricted cores of GPUs that the job cannot get are as good as used. */
static void view_gpu_cores(struct core *c, const struct requirements *r, const struct node *n,
			   enum fit_view view, struct core_view *v)
{
	bool counted = view == FIT_LOAD && v->used_cores;       /* which cores a load has is not known */
	struct bitset *used;
	uint8_t *gpu_of;
	uint64_t mine;

	if (!n->conf->restricted_cores_per_gpu || r->whole)
		return;
	gpu_of = arena_alloc(&c->placer->mem, n->cores + 1);
	if (!gpu_cores(c, n, gpu_of))
		return;
	mine = restricted_open(c, r, n, &v->gres, counted);
	used = arena_zalloc(&c->placer->mem, bitset_sizeof(n->cores));
	bitset_init(used, n->cores);
	if (v->used || v->spec)
		bitset_copy(used, v->used ? v->used : v->spec);
	for (uint32_t k = 0; k < n->cores; k++) {
		if (gpu_of[k] == GPU_CORE_FREE || mine >> gpu_of[k] & 1)
			continue;
		v->spec_cores += counted;
		bitset_set(used, k);
	}
	if (counted)
		return;
	v->used = used;
	v->gpu_of = mine && mine != RESTRICTED_ALL ? gpu_of : NULL;
}

/* Which suspended jobs stay in a trial of preemption is for stopped_keep_cores(). */
static bool boot_would_kill(const struct core *c, const struct node *n, enum fit_view view, const struct core_view *v)
{
	bool only_suspended = n->run_jobs && node_jobs_there(n) == n->comp_jobs;

	return v->jobs || (view == FIT_NOW && n->run_jobs) || (view == FIT_LOAD && only_suspended && !c->placer->trial);
}

void node_view(struct core *c, const struct requirements *r, const struct node *n,
	       enum fit_view view, struct core_view *v)
{
	bool by_core;

	view_all(c, r, n, view, v);
	by_core = v->used;
	v->boot_kills = r->whole && job_reboots_nodes(c, r->job) && boot_would_kill(c, n, view, v);
	if (view == FIT_LOAD && v->used)
		view = FIT_NOW;
	view_spec(c, r, n, view, v);
	view_blocked(c, r, n, v);
	view_gres(c, r, n, v);
	view_gpu_cores(c, r, n, view, v);
	if (by_core)            /* last: cores that the job cannot have do not use up the limit */
		view_socket_limit(c, r, n, v);
}
