/* SPDX-License-Identifier: Apache-2.0
 *
 * What a node gives to a request for gres: how many units, how many tasks and CPUs with them, and
 * of which sockets the cores are.  The rules are Slurm's, so that a job has the same nodes, cores
 * and devices under either controller.
 *
 * Slurm tries twice.  At first only cores near the devices count, and where the numbers of tasks
 * and devices divide evenly each device comes with its part of the tasks' CPUs.  If the job cannot
 * be placed like that any cores will do, unless --gres-flags=enforce-binding forbids it. */
#include "slurmctld/core/place/offer.h"

#include "conf/names.h"

#define ANY_TASKS NO_VAL

static uint32_t offer_ceil(uint64_t a, uint64_t b)
{
	return b ? (uint32_t)((a + b - 1) / b) : 0;
}

static uint64_t least64(uint64_t a, uint64_t b)
{
	return a < b ? a : b;
}

static uint64_t most64(uint64_t a, uint64_t b)
{
	return a > b ? a : b;
}

static bool is_gpu(const struct core *c, uint32_t t)
{
	return streq(c->gres_name[t], "gpu");
}

/* ---- the request ------------------------------------------------------- */

/* "gres/gpu:2" is what the user said, "gpu:2" the partition's default, noted in the job. */
static bool said(const struct job *j, enum job_string s)
{
	const char *text = job_str(j, s);

	return text && strncmp(text, "gres", 4) == 0;
}

static uint64_t units_of_node(const struct requirements *r, const struct gres_need *g)
{
	uint64_t n = g->node ? g->node :
		g->socket ? g->socket * (r->cfg_sockets ? r->cfg_sockets : 1) : g->task * r->tpn;

	return n || g->task ? n : 1;
}

static uint64_t units_of_job(const struct requirements *r, const struct gres_need *g)
{
	return g->job ? g->job : units_of_node(r, g) * r->min_nodes;
}

static void offers_add(const struct core *c, struct offers *of, struct requirements *r, uint32_t t)
{
	struct gres_need *g = &of->need[of->count];
	/* who says -c has no use for the partition's CPUs per GPU */
	bool other = !of->by_user && !of->tasks_per_gpu && r->job->bitflags & JOB_CPUS_SET;
	uint32_t per = other ? 0 : (uint32_t)r->gres[t].cpus_per;

	*g = r->gres[t];
	if (!g->mem_per)
		g->mem_per = r->gres[gres_bare(c, t)].mem_per;
	if (g->task && !g->job)
		g->job = g->task * r->tasks;
	of->feeds |= g->task && !is_gpu(c, t);
	of->type[of->count] = t;
	of->cpus[of->count++] = per;
	if (per && is_gpu(c, t) && !of->by_user && !of->tasks_per_gpu && g->task * per > r->cpt)
		r->cpt = (uint32_t)(g->task * per);
}

struct offers *offers_new(struct core *c, struct requirements *r)
{
	struct arena *mem = &c->placer->mem;
	uint32_t most = c->gres_type_count + 1, per = r->job->rare->ntasks_per_tres;
	uint64_t node = 0, job = 0;
	struct offers *of;

	if (!r->any_gres)
		return NULL;
	of = arena_zalloc(mem, sizeof(*of));
	of->type = arena_alloc(mem, most * sizeof(*of->type));
	of->need = arena_alloc(mem, most * sizeof(*of->need));
	of->cpus = arena_alloc(mem, most * sizeof(*of->cpus));
	of->node = arena_zalloc(mem, 2 * (c->node_count + 1) * sizeof(*of->node));
	of->now = of->node + c->node_count + 1;
	of->by_user = said(r->job, JS_CPUS_PER_TRES);
	of->tasks_per_gpu = per == NO_VAL16 ? 0 : per;
	for (uint32_t t = 0; t < c->gres_type_count; t++) {
		const struct gres_need *g = &r->gres[t];

		if (g->node || g->task || g->socket || g->job)
			offers_add(c, of, r, t);
	}
	for (uint32_t i = 0; i < of->count; i++) {
		if (of->tasks_per_gpu && !of->by_user)
			break;
		node += units_of_node(r, &of->need[i]) * of->cpus[i];
		job += units_of_job(r, &of->need[i]) * of->cpus[i];
	}
	for (uint32_t i = 0; i < of->count; i++)
		r->mem_by_gres |= of->need[i].mem_per != 0;
	of->node_cpus = (uint32_t)node;
	of->job_cpus = (uint32_t)job;
	r->all_threads = node && r->cr_type & CONF_SELECT_ONE_TASK_PER_CORE;
	return of;
}

/* ---- what is free ------------------------------------------------------ */

static uint64_t units_join(const struct offer_gres *x, uint64_t a, uint64_t b)
{
	return x->of_one ? most64(a, b) : a + b;
}

/* The units near that socket are not to be had. */
static void socket_strike(const struct node *n, struct offer_gres *x, uint32_t socket)
{
	uint64_t rest = x->any;

	if (!x->of_one)
		x->units -= least64(x->units, x->near[socket]);
	x->near[socket] = 0;
	for (uint32_t k = 0; x->of_one && k < n->sockets; k++)
		rest = most64(rest, x->near[k]);
	if (x->of_one)
		x->units = least64(x->units, rest);
}

static void offer_places(const struct core *c, const struct offers *of, const struct node *n,
			 const struct gres_view *v, uint32_t i, bool alone, struct offer_gres *x)
{
	uint64_t sum = 0;
	uint32_t t = of->type[i];

	for (uint32_t d = 0; n->devices && d < n->devices->place_count; d++) {
		const struct gres_place *p = &n->devices->place[d];
		uint64_t open = gres_asked_by(c, p->type, t) ? p->devs & gres_open(c, n, p->type, v) : 0;
		bool shared = n->gres[p->type].shared;
		uint64_t units = !open ? 0 : shared ? gres_parts(p, v) : bits_count(open);

		x->placed |= gres_asked_by(c, p->type, t) && p->devs;
		if (!units || (shared && of->need[i].task > units))
			continue;
		if (shared && of->need[i].task) {
			uint64_t tasks = alone ? 1 : units / of->need[i].task;
			bool split = gres_may_split(c, n, p->type);

			x->parts = true;
			x->tasks = split ? x->tasks + tasks : most64(x->tasks, tasks);
		}
		x->of_one = shared && !gres_may_split(c, n, p->type);
		if (x->of_one && (v->live || v->later))
			x->most = most64(x->most, units);
		if (x->of_one)
			units = least64(units, x->units);
		sum = units_join(x, sum, units);
		if (!gres_has_sockets(n, p))
			x->any = units_join(x, x->any, units);
		else
			for (uint32_t k = 0; k < n->sockets; k++)
				x->near[k] = units_join(x, x->near[k], gres_near(n, p, k) ? units : 0);
	}
	if (!x->placed) {
		x->any = x->units;
		return;
	}
	/* which devices are promised to others is not known: those of the first sockets */
	for (uint32_t k = 0; k < n->sockets && sum > x->units; k++) {
		uint64_t gone = least64(x->near[k], sum - x->units);

		x->near[k] -= gone;
		sum -= gone;
	}
	x->any -= least64(x->any, sum > x->units ? sum - x->units : 0);
	x->units = least64(x->units, sum);
}

/* --gpus-per-socket: those with fewer give none, others no more. */
static void offer_by_socket(const struct node *n, uint64_t each, bool bound, struct offer *o,
			    struct offer_gres *x)
{
	for (uint32_t k = 0; each && x->placed && k < n->sockets; k++) {
		uint64_t keep = x->near[k] < each ? 0 : each;

		x->units -= least64(x->units, x->near[k] - keep);
		x->near[k] = keep;
		if (!keep && bound)
			o->sock[k] = 0;
	}
}

static bool offer_units(struct core *c, const struct offers *of, const struct requirements *r,
			const struct node *n, const struct core_view *v, uint32_t i,
			struct offer *o)
{
	const struct gres_need *g = &of->need[i];
	struct offer_gres *x = &o->gres[i];
	bool bound = gres_bound(c, r->job);
	uint64_t least = most64(most64(g->node, g->task), 1);

	x->units = gres_free(c, n, of->type[i], &v->gres);
	offer_places(c, of, n, &v->gres, i, r->job->bitflags & GRES_ONE_TASK_PER_SHARING, x);
	/* A cloud node that has never been up has told no devices.  Its GPUs have their say in tasks and CPUs all the same. */
	x->untold = !x->placed && is_gpu(c, of->type[i]) && (g->task || of->tasks_per_gpu || of->cpus[i]);
	x->placed |= x->untold;
	offer_by_socket(n, g->socket, bound, o, x);
	for (uint32_t k = 0; bound && k < n->sockets; k++)
		if (!o->sock[k])
			socket_strike(n, x, k);
	if (!x->placed)
		least = most64(least, g->socket);
	return x->units >= least;
}

/* ---- limits ------------------------------------------------------------ */

/* Sockets of a node that the tasks need; 0: any number. */
static uint32_t sockets_needed(const struct requirements *r)
{
	uint64_t cpus = most64(r->min_cpus, (uint64_t)r->tasks * r->cpt) / r->min_nodes;

	if (cpus <= 1)
		return 1;
	return r->tps ? offer_ceil(r->tasks / r->min_nodes, r->tps) : 0;
}

static uint64_t least_there(const struct requirements *r, const struct gres_need *g)
{
	uint32_t sockets = sockets_needed(r);
	uint64_t least = most64(g->node, 1);

	least = most64(least, g->socket * (sockets ? sockets : 1));
	return most64(least, g->task * r->tpn);
}

static void limit_most(struct offer_gres *x, uint64_t v)
{
	if (v && (!x->most || x->most > v))
		x->most = v;
}

/* --gpus-per-socket: each socket where the job has a core brings GPUs, and these their memory.  It gets cores of so many
 * sockets alone: of those with GPUs, the ones with the most. */
static void limit_sockets(const struct requirements *r, const struct node *n, uint64_t most, struct offer *o, struct offer_gres *x)
{
	for (;;) {
		uint32_t open = 0, worst = 0, least = UINT32_MAX;

		for (uint32_t k = 0; k < n->sockets; k++) {
			uint32_t worth = o->sock[k] + (x->near[k] ? n->cores : 0);

			open += o->sock[k] != 0;
			if (o->sock[k] && worth < least) {
				least = worth;
				worst = k;
			}
		}
		if (open <= most)
			return;
		for (uint32_t k = 0; k < n->cores_per_socket; k++)
			bitset_clear(o->cores, worst * n->cores_per_socket + k);
		o->sock[worst] = 0;
		x->near[worst] = 0;
		o->cpus = (uint32_t)least64(o->cpus, bitset_count(o->cores) * core_cpus(r, n));
	}
}

static bool offer_limits(const struct core *c, const struct offers *of,
			 const struct requirements *r, const struct node *n,
			 const struct core_view *v, uint32_t i, struct offer *o)
{
	const struct gres_need *g = &of->need[i];
	struct offer_gres *x = &o->gres[i];
	uint32_t per = of->cpus[i], cores = bitset_count(o->cores) * node_tpc(n);
	uint64_t free_mb = v->mem_total > v->mem_used ? v->mem_total - v->mem_used : 0;
	/* who has the whole node has all of its devices, and pays for them */
	uint64_t least = r->whole ? most64(x->units, least_there(r, g)) : least_there(r, g);
	uint64_t near = x->units, cpu_most = per ? o->cpus / per : 0;

	if (per && (!cpu_most || most64(most64(g->node, g->task), g->socket) > cpu_most))
		return false;
	if (g->mem_per && r->mem_counts) {
		if (g->mem_per > free_mb)
			return false;
		if (g->socket && !g->node && x->placed && !r->whole && gres_free(c, n, of->type[i], &v->gres) > free_mb / g->mem_per)
			limit_sockets(r, n, free_mb / g->mem_per / g->socket, o, x);
		limit_most(x, free_mb / g->mem_per);
		x->units = least64(x->units, free_mb / g->mem_per);
	}
	for (uint32_t k = 0; k < n->sockets; k++)
		near -= o->sock[k] ? 0 : least64(near, x->near[k]);
	if (!r->whole)
		limit_most(x, g->node ? g->node : g->job);
	if (per && !(r->whole && of->tasks_per_gpu)) {
		if (cores < per)
			return false;
		limit_most(x, cores / per);
	}
	if (x->units < least || (x->most && x->most < least))
		return false;
	if (is_gpu(c, of->type[i])) {
		o->gpus += (uint32_t)x->units;
		o->close += (uint32_t)least64(near, x->most ? x->most : near);
	} else if (g->task) {
		o->fed = (uint16_t)least64(x->units / g->task, o->fed ? o->fed : UINT16_MAX);
	}
	return true;
}

/* A job with the whole node has all devices of each type that it names, and the memory of them all. */
static bool whole_has_memory(const struct offers *of, const struct requirements *r, const struct core_view *v, const struct offer *o)
{
	uint64_t mb = v->mem_used;

	for (uint32_t i = 0; i < of->count; i++)
		mb += o->gres[i].units * of->need[i].mem_per;
	return of->count < 2 || !r->mem_counts || !r->mem_by_gres || mb <= v->mem_total;
}

static struct offer *offer_empty(struct core *c, const struct offers *of, uint32_t cores, uint32_t sockets)
{
	struct arena *mem = &c->placer->mem;
	struct offer *o = arena_zalloc(mem, sizeof(*o) + of->count * sizeof(*o->gres));
	uint64_t *near = arena_zalloc(mem, sockets * (of->count * sizeof(*near) + sizeof(*o->sock)));

	o->gres = (struct offer_gres *)(o + 1);
	for (uint32_t i = 0; i < of->count; i++, near += sockets)
		o->gres[i].near = near;
	o->sock = (uint16_t *)near;
	o->sockets = sockets;
	o->cores = arena_alloc(mem, bitset_sizeof(cores));
	bitset_init(o->cores, cores);
	return o;
}

struct offer *offer_new(struct core *c, const struct offers *of, const struct requirements *r,
			const struct node *n, const struct core_view *v, uint32_t cpus)
{
	struct offer *o = offer_empty(c, of, n->cores, n->sockets);

	o->cpus = cpus;
	o->tasks = ANY_TASKS;
	cores_open(r, n, v, o->cores, o->sock);
	if (r->tps && !r->whole)        /* --ntasks-per-socket has left only these cores */
		o->cpus = (uint32_t)least64(cpus, bitset_count(o->cores) * core_cpus(r, n));
	if (v->gpu_of)
		restricted_begin(c, of, n, v, o);
	for (uint32_t i = 0; i < of->count; i++)
		if (!offer_units(c, of, r, n, v, i, o))
			return NULL;
	for (uint32_t i = 0; i < of->count; i++)
		if (!offer_limits(c, of, r, n, v, i, o))
			return NULL;
	if (r->whole && !whole_has_memory(of, r, v, o))
		return NULL;
	o->close = o->close < 255 ? o->close : 255;
	o->plain = true;
	for (uint32_t i = 0; i < of->count; i++)
		o->plain &= !o->gres[i].placed && !of->need[i].job && !of->need[i].task && !of->cpus[i];
	return o;
}

struct offer *offer_copy(struct core *c, const struct offers *of, const struct offer *from)
{
	struct offer *to = offer_empty(c, of, from->cores->bits, from->sockets), own = *to;

	*to = *from;
	to->cores = own.cores;
	bitset_copy(to->cores, from->cores);
	to->sock = memcpy(own.sock, from->sock, from->sockets * sizeof(*to->sock));
	to->gres = own.gres;
	for (uint32_t i = 0; i < of->count; i++) {
		uint64_t *near = to->gres[i].near;

		to->gres[i] = from->gres[i];
		to->gres[i].near = memcpy(near, from->gres[i].near, from->sockets * sizeof(*near));
	}
	return to;
}

/* ---- what the job can use ---------------------------------------------- */

struct fitting {
	const struct core *c;
	const struct offers *of;
	const struct requirements *r;
	const struct node *n;
	const struct offer_rest *rest;
	struct offer *o;
	bool bound;                     /* cores near the devices or none, whatever the try */
	bool with_gres;                 /* CPUs come with the devices, not with the tasks */
	uint32_t per_core;              /* CPUs of a core */
	uint32_t step;                  /* tasks come in so many */
	uint32_t least, most;           /* tasks there */
	uint32_t cores, left;           /* of all sockets; of those that are still looked at */
	uint32_t least_cores;
	bool *needed;                   /* by socket: the job's devices are near */
};

static bool shares_gpu(const struct fitting *f, uint32_t t)
{
	return f->of->tasks_per_gpu && is_gpu(f->c, f->of->type[t]);
}

static bool near_counts(const struct fitting *f)
{
	return f->bound || f->rest->first;
}

static void cpus_follow(struct fitting *f, uint32_t cores)
{
	if (cores * f->per_core < f->o->cpus)
		f->o->cpus = cores * f->per_core;
}

/* The last free cores of a socket are of no use, down to so many of the node. */
static void cores_drop(struct fitting *f, uint32_t socket, uint32_t *count, uint32_t least)
{
	uint32_t cps = f->n->cores_per_socket;

	for (uint32_t k = (socket + 1) * cps; k-- > socket * cps && f->o->sock[socket] &&
	     *count > least; ) {
		if (!bitset_test(f->o->cores, k))
			continue;
		bitset_clear(f->o->cores, k);
		f->o->sock[socket]--;
		--*count;
		cpus_follow(f, *count);
	}
	for (uint32_t k = socket * cps; !f->o->sock[socket] && k < (socket + 1) * cps; k++)
		bitset_clear(f->o->cores, k);
}

/* The job gets no more than so many units there, and restricted cores only with them. */
static void cores_follow_units(struct fitting *f, uint32_t t, uint64_t units)
{
	if (!f->o->restricted)
		return;
	f->left = restricted_limit(f->of, f->o, t, units, f->needed);
	cpus_follow(f, f->left);
}

/* Does the job get as many nodes as it has tasks, by -N, by -w or by the counts of its constraint? */
static bool has_node_for_each_task(const struct requirements *r)
{
	uint64_t counted = 0;

	if (r->tasks == 1 || (r->tasks && r->tasks == r->job->min_nodes && r->tasks == r->job->max_nodes))
		return true;
	for (uint32_t k = 0; k < r->feat_count; k++)
		counted += r->feat[k].count;
	return r->tasks_set && ((r->must && r->tasks == r->min_nodes) || (r->tasks == counted && counted <= r->max_nodes));
}

/* How many tasks the request puts on a node. */
static void tasks_there(struct fitting *f)
{
	const struct requirements *r = f->r;
	uint32_t cpt = r->cpt, fit = f->o->cpus / cpt;

	f->least = 1;
	f->most = ANY_TASKS;
	if (r->tpn) {
		f->least = f->most = r->tpn;
	} else if (r->tps) {
		f->least = r->tps;
		f->most = r->tps * f->n->sockets;
	} else if (r->tpcore) {
		f->least = r->tpcore;
		f->most = r->tpcore * f->n->cores;
	} else if (f->of->tasks_per_gpu && r->job->min_nodes && r->job->min_nodes == r->job->max_nodes) {
		f->least = f->most = r->tasks / r->job->min_nodes;
	} else if (f->of->tasks_per_gpu) {
		f->least = f->of->tasks_per_gpu;
		f->most = r->tasks;
	} else if (r->job->max_nodes == 1 && r->tasks) {
		f->least = f->most = r->tasks;
	} else if (has_node_for_each_task(r)) {
		f->most = 1;
	}
	f->least = f->least ? f->least : 1;
	if (!r->overcommit)
		f->most = fit < f->least ? 0 : fit < f->most ? fit : f->most;
	if (r->tasks && r->tasks < f->most && !(f->o->plain && r->tpn && !r->overcommit))
		f->most = r->tasks;
	if (f->o->fed)
		f->most = (uint32_t)least64(f->most, most64(f->o->fed, f->least));
	if (f->rest->tasks)
		f->most = (uint32_t)least64(f->most, most64(f->rest->tasks, f->least));
	f->step = f->least;
}

/* Units that this node shall have at the most, so that those to come have one each; 0: nobody
 * minds. */
static bool units_most(struct fitting *f, uint32_t t, const struct offer_gres *x, uint64_t *most)
{
	const struct gres_need *g = &f->of->need[t];
	uint32_t sockets = f->r->cfg_sockets ? f->r->cfg_sockets : 1, later = f->rest->nodes - 1;
	uint64_t want = 0;

	if (g->job && f->rest->left[t] > later)
		want = f->rest->left[t] - later;
	else if (g->job && f->rest->left[t])
		want = UINT64_MAX;      /* fewer than nodes: each has one */
	else if (g->job)
		want = g->node ? g->node : most64(most64(g->task, 1), g->socket * sockets);
	if (g->task && f->most != ANY_TASKS) {
		if (g->task * f->least > want)
			return false;
		want = least64(want, g->task * f->most);
	}
	*most = x->most ? want && want < x->most ? want : x->most : 0;
	return !*most || (g->node <= *most && g->socket * sockets <= *most);
}

/* CPUs that come with units of the other kinds, as "--gpus=a100:1,v100:1" has two. */
static uint32_t cpus_of_others(struct fitting *f, uint32_t t)
{
	uint64_t sum = 0, most;

	for (uint32_t i = 0; i < f->of->count; i++) {
		const struct offer_gres *x = &f->o->gres[i];
		const struct gres_need *g = &f->of->need[i];

		if (i == t || !f->of->cpus[i])
			continue;
		most = g->node ? g->node : g->job ? f->rest->left[i] : g->task * f->least;
		if (!g->node && g->job && most >= f->rest->nodes)
			most -= f->rest->nodes - 1;
		sum += least64(x->units, most64(most, 1)) * f->of->cpus[i];
	}
	return (uint32_t)least64(sum, f->o->cpus);
}

/* CPUs for each unit.  On the first try an even share of the tasks', where there is one. */
static uint32_t cpus_for_unit(struct fitting *f, uint32_t t)
{
	const struct requirements *r = f->r;
	uint64_t job = f->of->need[t].job, each;

	if (f->of->cpus[t]) {
		f->with_gres |= !f->of->tasks_per_gpu || f->of->by_user;
		return f->of->cpus[t];
	}
	if (!f->rest->first || !job || !r->tasks || conf_gres_shared(f->c->gres_name[f->of->type[t]]))
		return 0;
	if (r->tasks >= job && r->tasks % job == 0)
		return (uint32_t)(r->tasks / job) * r->cpt;
	each = job / r->tasks;
	return job % r->tasks == 0 && r->cpt % each == 0 ? (uint32_t)(r->cpt / each) : 0;
}

/* Sockets, those with the most cores first. */
static void sockets_order(const struct fitting *f, uint32_t *order)
{
	for (uint32_t i = 0; i < f->n->sockets; i++) {
		uint32_t at = i;

		for (; at && f->o->sock[order[at - 1]] < f->o->sock[i]; at--)
			order[at] = order[at - 1];
		order[at] = i;
	}
}

/* Which sockets give units, and how many come together.  *needed: their number. */
static uint64_t units_found(struct fitting *f, uint32_t t, struct offer_gres *x, uint64_t most,
			    uint32_t per, uint32_t *needed)
{
	const struct gres_need *g = &f->of->need[t];
	uint32_t *order = arena_alloc(&f->c->placer->mem, f->n->sockets * sizeof(*order)), least;
	uint64_t sum = x->any;
	bool enough = false;

	least = offer_ceil((uint64_t)f->least * f->r->cpt, f->per_core);
	sockets_order(f, order);
	f->left = 0;
	*needed = 0;
	for (uint32_t i = 0; i < f->n->sockets; i++) {
		uint32_t k = order[i];
		uint64_t here = x->near[k];

		if (near_counts(f) && per)
			here = least64(here, f->o->sock[k] * f->per_core / per);
		if (g->socket > x->any + here || !(x->any + here)) {
			if (g->socket > x->any + here || f->bound)
				socket_strike(f->n, x, k);
			if (f->rest->first)
				cores_drop(f, k, &f->cores, least);
		}
		f->left += f->o->sock[k];
		if (near_counts(f) && !f->o->sock[k])
			continue;
		sum = units_join(x, sum, here);
		if ((!enough && here) || x->any) {
			f->needed[k] = true;
			++*needed;
		}
		enough |= (most && sum >= most) || (g->node && sum >= g->node);
	}
	return sum;
}

/* So many units, and no more tasks than they are for.  What is left of the units. */
static uint64_t units_for_tasks(struct fitting *f, uint32_t t, const struct offer_gres *x,
				uint64_t units, uint32_t per, uint32_t others)
{
	const struct requirements *r = f->r;
	const struct gres_need *g = &f->of->need[t];
	uint64_t most;

	if (!units || g->node > units || g->task > units)
		f->most = 0;
	if (per && units) {
		uint64_t cpus = per * units + others;

		if (cpus < (uint64_t)f->least * r->cpt || cpus < r->pn_cpus)
			f->most = f->least;
		else
			f->most = (uint32_t)least64(f->most, cpus / r->cpt);
	}
	if (g->task) {
		most = x->parts ? x->tasks : units / g->task;
		f->most = (uint32_t)least64(f->most, most);
		if (!g->node)
			units = least64(units, f->most * g->task);
	}
	if (shares_gpu(f, t)) {
		for (most = units * f->of->tasks_per_gpu; most > f->most && most >= f->of->tasks_per_gpu; ) {
			most -= f->of->tasks_per_gpu;
			units -= !g->node && units;
		}
		f->most = (uint32_t)least64(f->most, most);
	}
	f->least = f->least / f->step * f->step;
	f->most = f->most == ANY_TASKS ? f->most : f->most / f->step * f->step;
	return units;
}

/* Cores for the tasks; fewer tasks where there are not so many. */
static uint32_t cores_for_tasks(struct fitting *f, uint32_t t, uint64_t *units)
{
	const struct requirements *r = f->r;
	const struct gres_need *g = &f->of->need[t];
	uint32_t cpt = r->cpt, cores;

	if (r->tpcore == 1 && cpt % f->per_core)
		cpt = offer_ceil(cpt, f->per_core) * f->per_core;
	while ((cores = offer_ceil((uint64_t)f->most * cpt, f->per_core)) > f->left &&
	       f->most >= f->least && f->most) {
		f->most--;
		if (!g->node && g->task)
			*units = least64(*units, f->most * g->task);
		else if (!g->node && shares_gpu(f, t))
			*units = least64(*units, f->most / f->of->tasks_per_gpu);
		cores_follow_units(f, t, *units);
	}
	return cores;
}

static uint32_t cores_for_units(struct fitting *f, uint32_t t, uint64_t units, uint32_t per,
				uint32_t others, uint32_t sockets)
{
	const struct gres_need *g = &f->of->need[t];
	uint64_t n = g->node ? g->node : g->socket ? g->socket * sockets :
		g->task ? g->task * f->most : units ? units : 1;

	f->most = (uint32_t)least64(n * per + others, f->most);
	return offer_ceil(n * per + others, f->per_core);
}

/* More cores than the job has use for: none of the sockets without its devices, then one of the
 * fullest socket after the other. */
static void cores_trim(struct fitting *f, uint32_t cores, uint32_t sockets)
{
	uint32_t n = f->n->sockets;

	for (uint32_t k = 0; k < n && !near_counts(f) && sockets != n && f->left > cores; k++) {
		uint32_t gone = f->needed[k] ? 0 : f->left - cores;

		gone = gone < f->o->sock[k] ? gone : f->o->sock[k];
		f->o->sock[k] = (uint16_t)(f->o->sock[k] - gone);
		f->left -= gone;
	}
	while (sockets && f->left > cores) {
		uint32_t full = UINT32_MAX;

		for (uint32_t k = 0; k < n; k++)
			if (f->needed[k] && f->o->sock[k] &&
			    (full == UINT32_MAX || f->o->sock[full] < f->o->sock[k]))
				full = k;
		if (full == UINT32_MAX)
			break;
		f->o->sock[full]--;
		f->left--;
	}
	cpus_follow(f, f->left);
}

/* False: the node is of no use. */
static bool fit_one(struct fitting *f, uint32_t t, struct offer_gres *x)
{
	const struct requirements *r = f->r;
	const struct gres_need *g = &f->of->need[t];
	uint32_t per, needed, cores, others;
	uint64_t most, units;

	if (!x->placed)
		return true;
	if (!units_most(f, t, x, &most))
		return false;
	if (g->node && g->task) {
		uint64_t tasks = g->node / g->task;

		if (!tasks || tasks > f->most || tasks < f->least)
			return false;
		f->most = (uint32_t)least64(f->most, tasks);
	}
	per = cpus_for_unit(f, t);
	others = per ? cpus_of_others(f, t) : 0;
	units = units_found(f, t, x, most, per, &needed);
	if (per)
		most = least64(most ? most : UINT64_MAX, (f->o->cpus - others) / per);
	if (most || per)
		units = least64(units, most);
	units = units_for_tasks(f, t, x, g->node ? least64(units, g->node) : units, per, others);
	if (!f->most)
		return false;
	for (uint32_t k = 0; near_counts(f) && needed != f->n->sockets && k < f->n->sockets;
	     k++)
		if (!f->needed[k])
			cores_drop(f, k, &f->left, 0);
	cores_follow_units(f, t, units);
	if (f->most == ANY_TASKS) {
		if (per)
			x->units = least64(x->units, (f->o->cpus - others) / per);
		return true;
	}
	cores = cores_for_tasks(f, t, &units);
	if ((f->rest->first || r->whole) && r->tpn && !r->tasks_set && !r->overcommit && f->most < f->least)
		return false;   /* too few cores: near the devices, and the next try has the others too; or on a whole node */
	if (per) {
		uint32_t more = cores_for_units(f, t, units, per, others, needed);

		cores = more > cores ? more : cores;
	}
	if (f->bound && cores < needed)
		cores = needed;
	if (cores > f->left || (f->bound && cores * f->per_core > f->o->cpus))
		return false;
	if (!(r->cr_type & CR_SOCKET))
		cores_trim(f, cores, needed);
	if (per) {
		x->units = least64(x->units, (f->o->cpus - others) / per);
		if (g->node > x->units || g->task > x->units)
			return false;
	}
	x->units = least64(x->units, units);
	if (f->bound || f->with_gres)
		f->least_cores = cores < f->least_cores ? cores : f->least_cores;
	return f->most;
}

static uint32_t cores_left(const struct offer *o)
{
	uint32_t cores = 0;

	for (uint32_t k = 0; k < o->sockets; k++)
		cores += o->sock[k];
	return cores;
}

/* What the cores that are left come to when no two tasks share one: the odd thread of a task is nobody's. */
static uint32_t cpus_of_own_cores(const struct fitting *f)
{
	uint32_t cores = cores_left(f->o), each = offer_ceil(f->r->cpt, f->per_core);

	return cores / each * f->r->cpt + cores % each * f->per_core;
}

void offer_fit(const struct core *c, const struct offers *of, const struct requirements *r,
	       const struct node *n, const struct offer_rest *rest, struct offer *o)
{
	struct fitting f = { .c = c, .of = of, .r = r, .n = n, .rest = rest, .o = o, .least_cores = UINT32_MAX,
			     .bound = gres_bound(c, r->job), .per_core = node_tpc(n) };
	bool good;

	f.needed = arena_zalloc(&c->placer->mem, n->sockets * sizeof(*f.needed));
	if (r->use_threads && r->use_threads < f.per_core)
		f.per_core = r->use_threads;
	tasks_there(&f);
	f.cores = cores_left(o);
	good = f.most;
	/* those that want certain sockets come first */
	for (int pass = 0; pass < 2; pass++)
		for (uint32_t i = 0; i < of->count && good; i++)
			if ((pass == 0) == (of->need[i].socket != 0))
				good = fit_one(&f, i, &o->gres[i]);
	/* gres that are only counted have not cut the tasks to the cores */
	if (!f.with_gres && r->tpcore == 1 && !r->overcommit)
		f.most = (uint32_t)least64(f.most, cores_left(o) / offer_ceil(r->cpt, f.per_core));
	if (!good || !f.most) {
		o->cpus = 0;
		return;
	}
	f.least_cores = f.least_cores == UINT32_MAX ? 0 : f.least_cores;
	if ((r->whole && r->tps) || (!f.with_gres && (r->cpt > 1 || !(r->cr_type & CONF_SELECT_ONE_TASK_PER_CORE))))
		o->cpus = (uint32_t)least64(o->cpus, most64((uint64_t)f.most * r->cpt,
							    r->whole && r->tpcore == 1 ? 0 : f.least_cores * f.per_core));
	if (!f.with_gres && r->tpcore == 1 && !r->overcommit)
		o->cpus = (uint32_t)least64(o->cpus, cpus_of_own_cores(&f));
	o->tasks = f.most;
	o->least = f.least_cores * core_cpus(r, n);
}

/* ---- taking ------------------------------------------------------------ */

/* Fewer tasks come than the node has room for: the units of the others are not taken. */
static void tasks_reduce(const struct offers *of, struct offer *o, uint64_t *tasks)
{
	for (uint32_t i = 0; i < of->count; i++) {
		const struct gres_need *g = &of->need[i];
		uint64_t units = *tasks * g->task;

		if (g->node || (!g->task && !of->tasks_per_gpu))
			continue;
		if (!g->task) {
			units = *tasks / of->tasks_per_gpu;
			*tasks = units * of->tasks_per_gpu;
		}
		o->gres[i].units = least64(o->gres[i].units, units);
	}
	o->tasks = (uint32_t)*tasks;
}

/* Without devices that the whole job counts, the CPUs that are taken of a node alone limit its tasks. */
static bool any_for_job(const struct offers *of)
{
	for (uint32_t i = 0; i < of->count; i++)
		if (of->need[i].job || of->need[i].task)
			return true;
	return false;
}

bool offer_take(const struct offers *of, const struct requirements *r, struct offer *o,
		uint32_t later, uint64_t *left, uint64_t *tasks)
{
	uint64_t here = *tasks > later ? *tasks - later : 1, least, with_gres = 0;

	if (!r->overcommit)
		here = least64(here, o->cpus / r->cpt);
	here = here ? here : 1;
	if (here < o->tasks && any_for_job(of))
		tasks_reduce(of, o, &here);
	here = least64(here, o->tasks);
	least = most64(r->overcommit ? r->cpt : r->cpt * here, r->mem_cpus);
	if (!here || o->cpus < least)   /* --mincpus was asked of the node, before the offer was cut to the tasks */
		return false;
	least = most64(least, r->pn_cpus);
	for (uint32_t i = 0; i < of->count; i++) {
		const struct gres_need *g = &of->need[i];
		uint64_t units = o->gres[i].units, min = most64(g->node, 1);

		if (!g->job)
			continue;
		if (of->cpus[i] && of->by_user) {
			units = least64(units, (o->cpus - with_gres) / of->cpus[i]);
			with_gres += units * of->cpus[i];
		}
		if (g->task || of->tasks_per_gpu)
			min = units;
		units = most64(left[i] ? least64(units, left[i]) : units, min);
		o->gres[i].units = units;
		left[i] -= least64(left[i], units);
	}
	if (with_gres && with_gres < o->cpus && with_gres > least)
		o->cpus = (uint32_t)with_gres;
	*tasks -= least64(*tasks, here);
	return true;
}

uint32_t offer_settle(const struct requirements *r, const struct node *n, struct offer *o)
{
	uint32_t cps = n->cores_per_socket, per = node_tpc(n), cpus;

	for (uint32_t s = 0; s < n->sockets; s++) {
		uint32_t have = 0;

		for (uint32_t k = s * cps; k < (s + 1) * cps; k++) {
			if (!bitset_test(o->cores, k))
				continue;
			if (have < o->sock[s])
				have++;
			else
				bitset_clear(o->cores, k);
		}
	}
	cpus = bitset_count(o->cores) * per;
	if (cpus < o->cpus && !r->whole)
		o->cpus = cpus;
	return o->cpus;
}
