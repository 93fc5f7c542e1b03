/* SPDX-License-Identifier: Apache-2.0
 *
 * What each of the chosen nodes gives to a job: tasks, cores, gres and memory. */
#include "slurmctld/core/place/offer.h"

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

/* The task that each node has already is of its first plane. */
static void spread_plane(struct spread *d)
{
	bool moved = true;

	for (uint32_t has = 1; d->tid < d->max && moved; has = 0) {
		moved = has;
		for (uint32_t i = 0; i < d->count; i++)
			for (uint32_t k = has; k < d->r->plane && spread_task(d, i); k++)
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

	spread_first(d);
	if (r->plane && (r->job->task_dist & DIST_NODE_MASK) == DIST_PLANE) {
		spread_plane(d);
		return;
	}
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

/* Has the node the devices for one more task? */
static bool devices_for_task(const struct offers *of, const struct job_share *s)
{
	for (uint32_t k = 0; of && k < of->count; k++)
		if (of->need[k].task * (s->tasks + 1u) > of->node[s->node]->gres[k].units)
			return false;
	return true;
}

/* Has the whole node the memory for one more?  The choice has not counted that of CPUs beyond a partition's limit. */
static bool memory_for_task(const struct spread *d, const struct job_share *s)
{
	const struct requirements *r = d->r;

	return !r->mem_counts || !r->mem_per_cpu || r->mem_by_gres || r->mem * r->cpt * (s->tasks + 1u) <= node_memory(d->c->node[s->node]);
}

/* How many of these CPUs a job uses that has asked for fewer threads than a core has. */
static uint16_t threads_used(const struct requirements *r, const struct node *n, uint16_t cpus)
{
	uint32_t tpc = node_tpc(n);

	if (!r->use_threads || r->use_threads >= tpc || !(r->whole || r->cr_type & (CR_CORE | CR_SOCKET)))
		return cpus;
	return (uint16_t)(cpus / tpc * r->use_threads);
}

/* The CPUs that a job uses of a whole node with this view.  Threads that it leaves idle count for --thread-spec. */
static uint16_t unspecialized_used(const struct requirements *r, const struct node *n, const struct core_view *v)
{
	uint32_t all = n->cpus - v->spec_cores * node_tpc(n), used = threads_used(r, n, (uint16_t)all);

	return (uint16_t)(used + v->spec_threads > all ? all - v->spec_threads : used);
}

/* The CPUs that a job uses of a whole node. */
static uint16_t whole_cpus(struct core *c, const struct requirements *r, const struct node *n)
{
	struct core_view v;

	if (!r->core_spec && !n->conf->core_spec_cnt && !n->conf->cpu_spec_list)
		return threads_used(r, n, n->cpus);
	node_view(c, r, n, FIT_EMPTY, &v);
	return unspecialized_used(r, n, &v);
}

/* Whole nodes: tasks in turn over all devices, and all CPUs that the job uses. */
static void spread_whole(struct spread *d, const struct offers *of)
{
	const struct requirements *r = d->r;
	bool moved = true;

	for (uint32_t i = 0; i < d->count; i++) {
		d->share[i].tasks = 1;
		d->share[i].cpus = whole_cpus(d->c, r, d->c->node[d->share[i].node]);
		d->tid++;
	}
	while (d->tid < d->max && moved) {
		moved = false;
		for (uint32_t i = 0; i < d->count && d->tid < d->max; i++) {
			struct job_share *s = &d->share[i];

			if ((uint32_t)(s->tasks + 1) * r->cpt > s->cpus || !devices_for_task(of, s) || !memory_for_task(d, s))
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

/* --overcommit: tasks need no CPUs of their own, but their devices. */
static void spread_to_devices(struct spread *d)
{
	for (uint32_t i = 0; i < d->count && d->tid < d->max; i++) {
		struct job_share *s = &d->share[i];
		uint32_t room = d->cand[s->node].tasks;

		for (; room != UINT32_MAX && s->tasks < room && d->tid < d->max; d->tid++)
			s->tasks++;
	}
}

/* False: there is no room for all of them. */
static bool spread_all(struct spread *d, const struct offers *of)
{
	if (d->r->whole) {
		spread_whole(d, of);
		return d->tid >= d->r->tasks || !d->r->tasks_set || d->r->overcommit;
	}
	spread_limit(d, of, true);
	spread_tasks(d);
	if (d->tid < d->max && of) {    /* far from the devices, then */
		spread_limit(d, of, false);
		(d->r->overcommit ? spread_to_devices : spread_rounds)(d);
	}
	/* beside -n, --ntasks-per-node is a maximum: the last node may have fewer */
	return d->tid >= d->max || d->r->overcommit || (d->r->tasks_set && d->tid >= d->r->tasks);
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
	if (cpus < nodes * (r->pn_cpus - r->pn_cpus % r->cpt))  /* no task lies on two nodes */
		cpus = nodes * (r->pn_cpus - r->pn_cpus % r->cpt);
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

	if (g->explicit_only && !g->shared)     /* share_gres() gives that */
		return 0;
	if (g->shared || (g->away && !c->placer->devices_back))
		return want;
	return streq(c->gres_name[t], "gpu") && wants_parts(c, r) ? 0 : g->total;
}

static uint64_t gres_left(const struct node *n, uint32_t t, const uint64_t *used)
{
	uint64_t u = used ? used[t] : n->gres[t].used;

	return n->gres[t].total > u ? n->gres[t].total - u : 0;
}

/* One node's part of gres that is asked for the whole job: as much as the node has, less one unit for
 * each node that follows, and no more than the job's CPUs there come with. */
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
	const struct offer_gres *x = &of->now[s->node]->gres[k];
	uint32_t t = of->type[k];
	uint64_t before = gres_asked_sum(c, t, s->gres), got = 0;
	bool numbered = v->live || r->by_number;
	bool near_only = numbered && gres_bound(c, r->job) && !conf_gres_shared(c->gres_name[t]);

	if (want && numbered)
		got = (rest ? devices_more : devices_take)(c, r, t, want, v, cores, s);
	if (want > got && !((got || near_only) && x->placed && !x->untold))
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

/* Has the job all of that kind there with the node?  Not where a type of it must be asked for. */
static bool comes_with_node(const struct core *c, const struct requirements *r, const struct job_share *s, uint32_t t)
{
	const struct node_gres *g = c->node[s->node]->gres;

	for (uint32_t k = 0; r->whole && k < c->gres_type_count; k++)
		if (g[k].explicit_only && !g[k].shared && gres_asked_by(c, k, t))
			return false;
	return r->whole;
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
		bool all = comes_with_node(c, r, s, t);

		if (!all && !want)
			want = part_of_job(of, k, s, left[k], later);
		got = all ? gres_asked_sum(c, t, s->gres) :
			gres_give(c, r, of, k, want, v, cores, s, false);
		left[k] -= got < left[k] ? got : left[k];
		for (uint32_t own = 0; !s->split && own < c->gres_type_count; own++)
			if (gres_may_split(c, c->node[s->node], own) && gres_asked_by(c, own, t))
				s->split = arena_zalloc(mem, GRES_DEVICES_MAX * sizeof(*s->split));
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
	/* The choice has not counted the threads of a whole node that --ntasks-per-core leaves idle. */
	if (r->whole && r->mem * s->cpus > node_memory(n))
		return node_memory(n);
	return r->mem * s->cpus;
}

/* How many more units of a kind the node has the memory for. */
static uint64_t units_with_room(const struct core *c, const struct requirements *r, const struct offers *of,
				uint32_t k, const struct core_view *v, const struct job_share *s)
{
	uint64_t used;

	if (!r->mem_counts || !of->need[k].mem_per)
		return UINT64_MAX;
	used = v->mem_used + share_mem(c, r, of, c->node[s->node], s);
	return v->mem_total > used ? (v->mem_total - used) / of->need[k].mem_per : 0;
}

/* How many more units of a kind the job has the CPUs for on that node (--cpus-per-gpu). */
static uint64_t units_with_cpus(const struct core *c, const struct requirements *r, const struct offers *of, uint32_t k,
				const struct job_share *s)
{
	uint64_t has = gres_asked_sum(c, of->type[k], s->gres);

	if (!of->by_user || !of->cpus[k] || r->overcommit || (r->tpcore && !r->all_threads))
		return UINT64_MAX;
	return s->cpus / of->cpus[k] > has ? s->cpus / of->cpus[k] - has : 0;
}

/* What one node could not have beside its cores another one gives: whatever its cores are, unless binding is enforced. */
static void share_rest(struct core *c, struct requirements *r, const struct offers *of,
		       enum fit_view view, const struct bitset *cores, struct job_share *share,
		       uint32_t count, uint64_t *left)
{
	for (uint32_t k = 0; of && k < of->count; k++)
		for (uint32_t i = 0; i < count && left[k] && !of->need[k].task; i++) {
			struct core_view v;
			uint64_t want, most, got;

			if (comes_with_node(c, r, &share[i], of->type[k]))
				continue;
			node_view(c, r, c->node[share[i].node], view, &v);
			want = units_with_room(c, r, of, k, &v, &share[i]);
			most = units_with_cpus(c, r, of, k, &share[i]);
			want = want < most ? want : most;
			got = gres_give(c, r, of, k, want < left[k] ? want : left[k], &v.gres, cores, &share[i], true);
			left[k] -= got < left[k] ? got : left[k];
		}
}

/* The sockets that --gpus-per-socket has to serve on a node: those where the job has cores, up to --sockets-per-node. */
static uint32_t sockets_served(const struct requirements *r, const struct node *n, const struct bitset *cores, const struct job_share *s)
{
	uint32_t count = 0;

	for (uint32_t k = 0; k < n->sockets && count < r->cfg_sockets; k++)
		count += bitset_count_range(cores, s->core_off + k * n->cores_per_socket, n->cores_per_socket) != 0;
	return count;
}

/* A job has what it asked for, or does not start: whatever the choice of nodes thought. */
static bool share_enough(const struct core *c, const struct requirements *r, const struct offers *of,
			 const struct bitset *cores, const struct job_share *s, const struct core_view *v)
{
	for (uint32_t k = 0; of && k < of->count; k++) {
		const struct gres_need *g = &of->need[k];
		uint64_t has = gres_asked_sum(c, of->type[k], s->gres);

		if (has < g->node || has < g->task * s->tasks ||
		    (g->socket && has < g->socket * sockets_served(r, c->node[s->node], cores, s)))
			return false;
	}
	return !r->mem_counts || (r->whole && !v->mem_used) || v->mem_used + s->mem_mb <= v->mem_total;
}

/* Only the cores of the offer are to be had. */
static void view_offer(struct core *c, const struct requirements *r, const struct offer *o, struct core_view *v)
{
	struct bitset *used = arena_alloc(&c->placer->mem, bitset_sizeof(o->cores->bits));

	bitset_init(used, o->cores->bits);
	bitset_set_all(used);
	bitset_and_not(used, o->cores);
	v->used = used;
	v->used_cores = bitset_count(used);
	v->bound = o->least && gres_bound(c, r->job);
}

/* Leaves the offer the restricted cores of as many GPUs as the node is going to give.  Returns how many of these CPUs
 * are left.  When they are too few the placement goes on, to find all such nodes, and fails in the end. */
static uint32_t share_restrict(const struct core *c, const struct requirements *r, struct offers *of, struct job_share s,
			       uint32_t cpus, const uint64_t *left, uint32_t later)
{
	const struct node *n = c->node[s.node];
	struct offer *o = of->now[s.node];
	uint32_t had = bitset_count(o->cores), cores = had, least = s.cpus > r->mem_cpus ? s.cpus : r->mem_cpus, with_gpus = 0;
	uint32_t for_tasks = cores_of_tasks(r, n, s.tasks * r->cpt < s.cpus ? s.tasks * r->cpt : s.cpus);
	uint64_t *units = arena_alloc(&c->placer->mem, of->count * sizeof(*units));

	s.cpus = (uint16_t)cpus;
	for (uint32_t k = 0; k < of->count; k++) {
		units[k] = gres_on_node(&of->need[k], s.tasks, n->sockets);
		units[k] = units[k] ? units[k] : part_of_job(of, k, &s, left[k], later);
		with_gpus += (uint32_t)units[k] * of->cpus[k];
		cores = restricted_limit(of, o, k, units[k], NULL);
	}
	if (cores >= had || (cores >= for_tasks && cores >= cores_for_cpus(r, n, cpus)))
		return cpus;
	cpus = cores * core_cpus(r, n);
	if (cores < for_tasks || cpus < least || cpus < with_gpus)
		restricted_learn(c, of, s.node, units);
	return cpus;
}

/* CPUs to take of a node. */
static uint32_t share_cpus(const struct requirements *r, const struct offers *of,
			   const struct job_share *s, uint32_t cap)
{
	uint32_t cpus = s->cpus, floor = r->pn_cpus;

	/* --mincpus says which nodes will do; tasks say how much is taken of them */
	if (r->tasks_set)
		floor = r->mem_cpus > r->cpt ? r->mem_cpus : r->cpt;
	if (of && s->cpus && (!r->mem_cpus || floor < of->now[s->node]->least))
		floor = of->now[s->node]->least < cap ? of->now[s->node]->least : cap;
	/* each node has room for all of --ntasks-per-node, also where -n leaves it fewer */
	if ((!of || of->now[s->node]->plain) && !r->overcommit && floor < r->tpn * r->cpt && r->tpn * r->cpt <= cap)
		floor = r->tpn * r->cpt;
	if (cpus < floor)
		cpus = floor;
	if (of && cpus > cap)
		cpus = cap;
	return r->overcommit && cpus < cap ? cap : cpus;
}

uint32_t share_cores(const struct job_share *s, const struct bitset *cores)
{
	uint32_t n = 0;

	for (uint32_t k = 0; k < s->cores; k++)
		n += bitset_test(cores, s->core_off + k);
	return n;
}

/* CR_Socket: the cores of all sockets where the job or another has one. */
static uint32_t sockets_closed(const struct node *n, const struct job_share *s, const struct bitset *cores)
{
	uint32_t cps = n->cores_per_socket ? n->cores_per_socket : 1, closed = 0;

	for (uint32_t k = 0; k < n->cores; k += cps)
		if (bitset_next(n->cores_used, k) < k + cps || bitset_next(cores, s->core_off + k) < s->core_off + k + cps)
			closed += cps;
	return closed;
}

/* CR_Socket: a job has all free cores of its sockets, also those that its offer had no use for.  Returns their CPUs. */
static uint16_t sockets_fill(const struct node *n, const struct bitset *used, const struct job_share *s, struct bitset *cores)
{
	for (uint32_t k = 0; k < n->cores; k++)
		if (!(used && bitset_test(used, k)) &&
		    bitset_count_range(cores, s->core_off + k - k % n->cores_per_socket, n->cores_per_socket))
			bitset_set(cores, s->core_off + k);
	return (uint16_t)(share_cores(s, cores) * node_tpc(n));
}

/* Cores and gres of one node.  False: there are not so many cores, or whole sockets reach into what is promised to others. */
static bool share_fill(struct core *c, struct requirements *r, enum fit_view view,
		       struct offers *of, struct job_share *s, uint64_t *left, uint32_t later,
		       struct arena *mem, struct placement *out)
{
	const struct node *n = c->node[s->node];
	uint32_t cpus = share_cpus(r, of, s, c->placer->cand[s->node].cap);
	struct core_view v, of_node;

	node_view(c, r, n, view, &v);
	of_node = v;
	if (v.gpu_of)
		cpus = share_restrict(c, r, of, *s, cpus, left, later);
	if (of && !r->whole)
		view_offer(c, r, of->now[s->node], &v);
	s->cpus = (uint16_t)cores_pick(r, n, &v, cpus, out->cores, s->core_off);
	if (of && !r->whole && r->cr_type & CR_SOCKET && n->cpus >= n->cores)
		s->cpus = sockets_fill(n, of_node.used, s, out->cores);
	/* charged are whole cores, and what it leaves of whole nodes */
	out->total_cpus += r->whole ? core_spec_cpus_left(n) : s->cpus;
	s->cpus = r->whole ? unspecialized_used(r, n, &v) : threads_used(r, n, s->cpus);
	share_gres(c, r, of, out->cores, s, &v.gres, left, later, mem);
	if (v.reserved_cpus && r->cr_type & CR_SOCKET && sockets_closed(n, s, out->cores) * node_tpc(n) + v.reserved_cpus > n->cpus)
		return false;
	cpus = share_cores(s, out->cores) * node_tpc(n);
	return cpus && cpus >= s->cpus && (!v.reserved_cpus || of_node.used_cores * node_tpc(n) + cpus + v.reserved_cpus <= n->cpus);
}

/* Can this node give the same cores as the node before it?  Most nodes of a wide job can.  cpus: what
 * the tasks on the node before wanted. */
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

/* Returns how many of the job's --gpus a node needs so that its tasks there have cores: one, unless cores are restricted. */
static uint32_t gpus_for_cores(struct core *c, const struct requirements *r, const struct offers *of, const struct job_share *s)
{
	const struct offer *o = of->now[s->node];
	uint32_t gpus = 1;

	while (o->restricted && of->count == 1 && of->need->job && gpus < of->node[s->node]->gres->units &&
	       restricted_limit(of, offer_copy(c, of, o), 0, gpus, NULL) < cores_of_tasks(r, c->node[s->node], s->cpus))
		gpus++;
	return gpus;
}

/* Cores and gres of all nodes. */
static bool shares_fill(struct core *c, struct requirements *r, enum fit_view view,
			struct offers *of, struct job_share *share, uint32_t count, uint64_t *left,
			struct arena *mem, struct placement *out)
{
	uint32_t charged = 0, spare = 0;        /* GPUs to leave to later nodes, beyond one for each */
	uint16_t wanted = 0;

	for (uint32_t i = 0; of && i < count; i++)
		spare += gpus_for_cores(c, r, of, &share[i]) - 1;
	if (spare + count > left[0])
		spare = 0;
	for (uint32_t i = 0; i < count; i++) {
		uint32_t before = out->total_cpus;

		if (i && !of && !r->whole && share_repeats(c->placer->cand, &share[i], wanted)) {
			share_repeat(&share[i], out->cores);
			out->total_cpus += charged;
			continue;
		}
		wanted = share[i].cpus;
		if (spare) {
			uint64_t *units = &of->now[share[i].node]->gres->units;
			uint32_t gpus = gpus_for_cores(c, r, of, &share[i]);

			*units = gpus > *units ? gpus : *units;
			spare -= gpus - 1;
		}
		if (!share_fill(c, r, view, of, &share[i], left, count - 1 - i + spare, mem, out))
			return false;
		charged = out->total_cpus - before;
	}
	return true;
}

/* Nothing is handed out twice, whatever was noted of a node and its neighbours. */
static bool share_is_free(const struct node *n, const struct job_share *s, const struct bitset *cores)
{
	bitset_foreach(k, n->cores_used)
		if (bitset_test(cores, s->core_off + k))
			return false;
	return true;
}

/* The rest, when all nodes have their parts. */
static bool share_finish(struct core *c, struct requirements *r, enum fit_view view,
			 const struct offers *of, struct job_share *s, struct placement *out)
{
	const struct node *n = c->node[s->node];
	struct core_view v;

	if (view == FIT_NOW && n->cpus_alloc && !share_is_free(n, s, out->cores))
		return false;
	/* The choice has looked at the memory, but for that of CPUs which come on top of the tasks' own. */
	if (!of && !r->whole && (!r->mem_per_cpu || s->cpus <= c->placer->cand[s->node].cpus)) {
		s->mem_mb = share_mem(c, r, of, n, s);
		return true;
	}
	node_view(c, r, n, view, &v);
	if ((of || r->whole) && (view == FIT_NOW || r->by_number) && !devices_number(c, r, &v.gres, out->cores, s))
		return false;
	if (v.gpu_of && (view == FIT_NOW || r->by_number) && !restricted_devices(c, of, out->cores, s))
		return false;
	s->mem_mb = share_mem(c, r, of, n, s);
	return share_enough(c, r, of, out->cores, s, &v);
}

static enum err allot(struct core *c, struct requirements *r, enum fit_view view, struct offers *of,
		      const struct bitset *nodes, struct arena *mem, struct placement *out)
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
	if (!shares_fill(c, r, view, of, share, count, left, mem, out) || (of && of->miscounted))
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
	out->kept = view == FIT_LOAD ? kept_for(c, r, of, out, mem) : NULL;
	return E_OK;
}

enum err place_on(struct core *c, struct requirements *r, enum fit_view view,
		  struct offers *of, const struct bitset *nodes, struct arena *mem,
		  struct placement *out)
{
	enum err e = allot(c, r, view, of, nodes, mem, out);

	/* Cores in a block may all lie on one socket, and under enforce-binding the devices of the others are not to be had then. */
	if (e && of && !r->cyclic && !r->whole && gres_bound(c, r->job)) {
		r->cyclic = true;
		e = allot(c, r, view, of, nodes, mem, out);
		r->cyclic = false;
	}
	return e;
}

void placement_copy(struct core *c, struct arena *mem, const struct placement *p,
		    struct placement *out)
{
	size_t gres = (c->gres_type_count + 1) * sizeof(uint64_t);
	size_t devs = (c->gres_type_count + 1) * sizeof(uint64_t);
	size_t split = GRES_DEVICES_MAX * sizeof(uint64_t);
	size_t size = p->node_count * sizeof(*p->share);

	*out = *p;
	out->kept = NULL;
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
