/* SPDX-License-Identifier: Apache-2.0
 *
 * Which nodes a request could use, and how much of each; choose.c takes some of them, and allot.c
 * makes a placement of those.  Changes nothing but scratch space. */
#include <stdlib.h>

#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/place/modes.h"
#include "slurmctld/core/place/node_view.h"
#include "slurmctld/core/place/offer.h"
#include "slurmctld/core/state/burst.h"
#include "slurmctld/core/state/license.h"
#include "slurmctld/core/state/resv.h"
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
	bitset_free(s->no_gres);
	s->no_gres = bitset_new(c->node_count);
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
bool fit_node_open(struct core *c, const struct requirements *r, const struct node *n)
{
	if (node_in_epilog(c, n) || n->leaving)
		return false;
	if (n->owner_uid != NO_VAL && n->owner_uid != r->uid && n->run_jobs + n->comp_jobs)
		return false;
	if (c->conf->mcsplugin && !mcs_node_open(c, r->job, n))
		return false;
	if (c->placer->keep_apart && share_mixed(c, r, n)) {
		c->placer->kept_apart = true;
		return false;
	}
	return !r->whole_user || !(n->run_jobs + n->comp_jobs) || n->owner_uid == r->uid ||
		share_only_user(c, n, r->uid);
}

/* Does it matter in a trial of preemption whose jobs stay? */
static bool trial_minds_users(const struct core *c, const struct requirements *r)
{
	return c->placer->trial && (r->whole_user || c->placer->trial_owners || c->conf->mcsplugin);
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
	if (view != FIT_EMPTY && r->unmet)
		bitset_and_not(set, r->unmet);
	if (view == FIT_NOW && s->blocked)
		bitset_and_not(set, s->blocked);
	if (view == FIT_NOW && s->paused)
		bitset_and_not(set, s->paused);
	layers_close(c, r->job, view == FIT_EMPTY, set, NULL);
	/* No other node helps a job that lacks one which it named, or that has named all it can have. */
	if (r->must && (!bitset_subset(r->must, set) || bitset_count(r->must) == (r->one_node ? 1 : r->max_nodes)))
		bitset_and(set, r->must);
	return set;
}

#define TWINS_FEW 64            /* up to so many twins are looked at as quickly as they are left out */

/* Leaves out nodes that are of no use to the request whatever runs there: those without gres if it needs some, and long
 * stretches of twins that are too small.  Otherwise a job for rare nodes would look at all the others. */
static void leave_out_useless(struct core *c, const struct requirements *r, enum fit_view view, const struct offers *of,
			      struct bitset *set)
{
	struct placer *s = c->placer;
	struct bitset *useless = arena_alloc(&s->mem, bitset_sizeof(c->node_count));
	bool any = of && of->count;

	bitset_init(useless, c->node_count);
	if (any) {
		bitset_copy(useless, s->no_gres);
		bitset_and_not(useless, c->touched);
	}
	for (uint32_t i = bitset_next(set, 0), end; i != UINT32_MAX; i = bitset_next(set, end)) {
		end = bitset_next_not(s->twins, i + 1, true, c->node_count);
		if (end - i > TWINS_FEW && cores_never_avail(r, c->node[i])) {
			bitset_set_range(useless, i, end - 1);
			any = true;
		}
	}
	if (!any)
		return;
	if (view == FIT_LOAD || (view == FIT_NOW && s->extra))  /* these nodes still count as work: the caller has summed up their loads */
		s->work += bitset_count_and(set, useless);
	bitset_and_not(set, useless);
}

/* False: it is not open to the job. */
static bool node_see(struct core *c, const struct requirements *r, enum fit_view view, uint32_t i,
		     struct cand *k, struct offers *of)
{
	const struct node *n = c->node[i];
	struct core_view v;

	*k = (struct cand){0};
	if (!n || (view == FIT_NOW && !fit_node_open(c, r, n)) ||
	    (view == FIT_LOAD && trial_minds_users(c, r) && share_stayer_shuts(c, r, n)))
		return false;
	node_view(c, r, n, view, &v);
	k->cpus = cores_avail(r, n, &v);
	k->tasks = UINT32_MAX;
	k->idle = r->lln ? cores_idle(r, n, &v) * node_tpc(n) : 0;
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
	struct node **devices;          /* see placer.load_devices */
	const struct bitset *first;     /* of its FLEX reservation; NULL: none */
	const struct bitset *counted;   /* see requirements */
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
		d.jobs = r->whole_user || r->sharer_key || r->max_cpus_node != INFINITE ||
			r->max_cpus_socket != INFINITE;
	} else {
		d.load = view == FIT_LOAD ? s->load : NULL;
		if (view == FIT_LOAD && s->load_cores)  /* the nodes with reserved cores are among these */
			d.cores = s->load_cores;
		d.devices = view == FIT_LOAD ? s->load_devices : NULL;
		if (!r->any_gres)       /* twins may differ in their gres */
			d.alike = s->twins;
		else if (s->trial_lifted || bitset_next(c->touched, 0) != UINT32_MAX)
			d.alike = NULL;
		d.idle = view == FIT_LOAD && s->busy_first;
		d.jobs = (s->trial && r->max_cpus_node != INFINITE) || s->trial_lifted || trial_minds_users(c, r);
	}
	d.first = r->own && r->own->flags & RESV_FLEX ? r->own->nodes : NULL;
	d.counted = r->counted;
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
	if (d->first)
		end = bitset_next_not(d->first, i + 1, bitset_test(d->first, i), end);
	if (d->counted)
		end = bitset_next_not(d->counted, i + 1, bitset_test(d->counted, i), end);
	return d->idle ? bitset_next_not(c->placer->idle, i + 1, fit_is_idle(c, i), end) : end;
}

/* Would the request see of such a node what it saw of the one before? */
static bool sees_alike(const struct core *c, const struct differences *d, uint32_t i)
{
	return (!d->load || loads_alike(&d->load[i - 1], &d->load[i], d->types)) &&
		(!d->cores || (!d->cores[i - 1] && !d->cores[i])) &&
		(!d->devices || (!d->devices[i - 1] && !d->devices[i])) &&
		(!d->gres || (!d->gres[i - 1] && !d->gres[i])) &&
		(!d->jobs || !(c->node[i]->run_jobs + c->node[i]->comp_jobs + c->node[i - 1]->run_jobs));
}

/* CPUs usable by this request, of all its nodes.  Number of nodes with any. */
static uint32_t look_at_nodes(struct core *c, struct requirements *r, enum fit_view view,
			      const struct bitset *alt, struct offers *of)
{
	struct bitset *nodes = nodes_for(c, r, view, alt);
	const struct differences d = differences_of(c, r, view);
	struct bitset *looked = c->placer->looked;
	struct cand *cand = c->placer->cand;
	uint32_t found = 0, end = 0;

	leave_out_useless(c, r, view, of, nodes);
	bitset_and_not(looked, nodes);
	bitset_foreach(i, looked) {
		cand[i].cpus = 0;
		if (of)         /* or the choice would count on the offer of an earlier look */
			of->node[i] = NULL;
	}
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
	r->nodes_found = found > r->nodes_found ? found : r->nodes_found;
	return found;
}

/* ---- ways to try ------------------------------------------------------- */
/* How often nodes are chosen for one request.  From the middle on, all nodes of a size are left out at once. */
#define CHOICES_MOST 9

/* The size of a node as look_at_nodes() saw it; the choice changes cand[].cpus of a job with gres. */
static uint64_t size_seen(const struct core *c, const struct offers *of, uint32_t i)
{
	const struct offer *o = of ? of->node[i] : NULL;

	return offer_size(o, o ? o->cpus : c->placer->cand[i].cpus);
}

/* The nodes of `from` without the smallest chosen node, or without all nodes of its size.  Returns NULL
 * when the job requires every chosen node. */
static const struct bitset *without_smallest(struct core *c, const struct requirements *r,
					     const struct offers *of, const struct bitset *chosen,
					     const struct bitset *from, bool all)
{
	uint32_t smallest = UINT32_MAX;
	struct bitset *rest;

	bitset_foreach(i, chosen)
		if (!(r->must && bitset_test(r->must, i)) &&
		    (smallest == UINT32_MAX || size_seen(c, of, i) < size_seen(c, of, smallest)))
			smallest = i;
	if (smallest == UINT32_MAX)
		return NULL;
	rest = arena_alloc(&c->placer->mem, bitset_sizeof(c->node_count));
	bitset_init(rest, c->node_count);
	bitset_foreach(i, from)
		if ((r->must && bitset_test(r->must, i)) ||
		    (i != smallest && !(all && size_seen(c, of, i) == size_seen(c, of, smallest))))
			bitset_set(rest, i);
	return rest;
}

/* The choice of nodes goes by sums.  Where tasks, devices and memory then do not come out on these
 * nodes, they may on others.  among: NULL for all. */
static enum err fit_choices(struct core *c, struct requirements *r, enum fit_view view,
			    const struct bitset *among, struct offers *of, struct arena *mem,
			    struct placement *out)
{
	for (uint32_t choice = 0; look_at_nodes(c, r, view, among, of) >= r->min_nodes; ) {
		const struct bitset *nodes = choose_among(c, r, view, of);

		if (nodes && place_on(c, r, view, of, nodes, mem, out) == E_OK)
			return E_OK;
		if (of && restricted_again(of))
			continue;
		among = nodes && ++choice < CHOICES_MOST ?
			without_smallest(c, r, of, nodes, c->placer->looked, 2 * choice > CHOICES_MOST) : NULL;
		if (!among)
			break;
	}
	return E_NODES_BUSY;
}

/* The cores near the devices may satisfy the choice of nodes and still be too few for the tasks, as with --mincpus.  Then
 * the same nodes are tried with all their cores. */
static enum err fit_among(struct core *c, struct requirements *r, enum fit_view view,
			  const struct bitset *among, struct offers *of, struct arena *mem,
			  struct placement *out)
{
	enum err e;

	if (of)
		of->chosen_near = of->skip_near = false;
	e = fit_choices(c, r, view, among, of, mem, out);
	if (e == E_OK || !of || !of->chosen_near)
		return e;
	of->skip_near = true;
	return fit_choices(c, r, view, among, of, mem, out);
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
	for (uint32_t a = 0; r->choice && a < 2 * alts && e; a++)
		e = fit_among(c, r, view, modes_nodes(c, r, a % alts, a >= alts, view), of, mem, out);
	for (uint32_t a = 0; !r->choice && a < alts && e; a++)
		e = fit_among(c, r, view, r->alt_count ? r->alt[a] : NULL, of, mem, out);
	c->placer->devices_back = false;
	return e;
}

/* A job that shares takes the cores that the fewest others use: free ones if there are enough, then
 * those of one job, and so on. */
static enum err fit_shared(struct core *c, struct requirements *r, enum fit_view view,
			   struct arena *mem, struct placement *out)
{
	uint16_t most = r->rows, too_few = 1, enough = most;
	struct placement flatter;
	enum err e;

	fit_scratch(c);
	if (most < 2 || view != FIT_NOW)
		return fit_features(c, r, view, mem, out);
	r->rows = 1;
	e = fit_features(c, r, view, mem, out);
	r->rows = most;
	if (e == E_OK || (e = fit_features(c, r, view, mem, out)) != E_OK)
		return e;
	while (enough - too_few > 1) {
		r->rows = (uint16_t)(3 * too_few < enough ? 2 * too_few : (too_few + enough) / 2);
		if (fit_features(c, r, view, mem, &flatter) == E_OK) {
			*out = flatter;
			enough = r->rows;
		} else {
			too_few = r->rows;
		}
	}
	r->rows = most;
	return E_OK;
}

/* Jobs that share cores and those that do not keep to nodes of their own while there are
 * enough of them. */
static enum err fit_apart(struct core *c, struct requirements *r, enum fit_view view,
			  struct arena *mem, struct placement *out)
{
	struct placer *s = c->placer;
	enum err e;

	s->kept_apart = s->met_other_part = false;
	s->keep_apart = view == FIT_NOW;
	e = fit_shared(c, r, view, mem, out);
	s->keep_apart = false;
	if (e && s->kept_apart)
		e = fit_shared(c, r, view, mem, out);
	s->across_parts = e && s->met_other_part && share_crosses_parts(c, r);
	if (s->across_parts)
		e = fit_shared(c, r, view, mem, out);
	s->across_parts = false;
	return e;
}

/* With --ntasks-per-node and without -N a job gets just the nodes that its tasks fill, and waits for them.  It gets more
 * only in a reservation, or if so few can never do, as for "--gpus=6" on nodes of four: without -n each further node
 * brings further tasks.  A job that has counted its tasks gets no more nodes than tasks.  A count of one node's tasks
 * says nothing, because srun sends that without -n, too. */
static enum err fit_unsized(struct core *c, struct requirements *r, enum fit_view view,
			    struct arena *mem, struct placement *out)
{
	uint32_t most = r->max_nodes;
	struct requirements few;
	enum err e;

	if (!r->tpn || r->spread || r->max_nodes <= r->min_nodes || value_or(r->job->max_nodes, 0))
		return fit_apart(c, r, view, mem, out);
	few = *r;
	few.max_nodes = few.want_nodes = r->min_nodes;
	few.one_node = r->min_nodes == 1;
	e = fit_apart(c, &few, view, mem, out);
	if (e == E_OK || (!r->own && fit_alone(c, &few)))
		return e;
	if (r->tasks_set && r->tasks != r->tpn && r->tasks < most)
		r->max_nodes = r->tasks > r->min_nodes ? r->tasks : r->min_nodes;
	e = fit_apart(c, r, view, mem, out);
	r->max_nodes = most;
	return e;
}

/* "--nodes=1,3,8": the largest of these that can be had. */
static enum err fit_sized(struct core *c, struct requirements *r, enum fit_view view,
			  struct arena *mem, struct placement *out)
{
	uint32_t most = r->max_nodes, tries = 0, least;
	struct requirements one;

	if (!r->sizes)
		return fit_unsized(c, r, view, mem, out);
	one = *r;
	one.nodes_found = 0;
	least = bitset_next(r->sizes, r->min_nodes);
	for (uint32_t n = r->sizes->bits; n-- > least; ) {
		if (!bitset_test(r->sizes, n) || n > most)
			continue;
		one.min_nodes = one.want_nodes = one.max_nodes = n;
		if (fit_apart(c, &one, view, mem, out) == E_OK)
			return E_OK;
		most = one.nodes_found < n ? one.nodes_found : size_below(n, least, tries++);
	}
	return E_NODES_BUSY;
}

/* What a limit counts of a type: a job that names none is not held by the type it would get, unless types
 * alone are counted. */
static uint32_t limited_as(const struct core *c, const struct requirements *r, uint32_t t)
{
	const struct gres_need *g = r->gres ? &r->gres[t] : NULL;
	uint32_t bare = gres_bare(c, t);

	return r->whole || (g && (g->node || g->task || g->socket || g->job)) || tres_of_gres(c, c->gres_name[t]) == NO_VAL ? t : bare;
}

static struct bitset *nodes_of(struct core *c, const struct placement *p)
{
	struct bitset *nodes = arena_alloc(&c->placer->mem, bitset_sizeof(c->node_count));

	bitset_init(nodes, c->node_count);
	for (uint32_t i = 0; i < p->node_count; i++)
		bitset_set(nodes, p->share[i].node);
	return nodes;
}

/* The gres of a placement into v: those that it takes from others, or those that it does not (no_consume). */
static void gres_count(const struct core *c, const struct requirements *r, const struct placement *p, bool no_consume,
		       uint64_t *v)
{
	for (const struct job_share *s = p->share; s < p->share + p->node_count; s++)
		for (uint32_t t = 0; s->gres && t < c->gres_type_count; t++)
			if (s->gres[t] && c->node[s->node]->gres[t].no_consume == no_consume)
				tres_add_gres(c, limited_as(c, r, t), s->gres[t], v);
}

uint32_t fit_limit_broken(struct core *c, const struct requirements *r, struct arena *mem, struct placement *p)
{
	const char *licenses = job_str(r->job, JS_LICENSES);
	uint64_t *v;

	if (!c->accounts || !c->conf->accountingstorageenforce || c->placer->limits_aside)
		return 0;
	v = arena_zalloc(c->placer->taken ? mem : &c->placer->mem, c->tres_count * sizeof(*v));
	p->tres = c->placer->taken ? v : NULL;
	if (licenses) {
		char *tres = licenses_tres(c, licenses, NULL);

		tres_parse(c, tres, 0, v);
		free(tres);
	}
	if (tres_of_buffers(c) != NO_VAL)
		v[tres_of_buffers(c)] = burst_size_of(r->job).bytes >> 20;
	v[TRES_CPU] = p->total_cpus;
	v[TRES_NODE] = p->node_count;
	for (uint32_t i = 0; i < p->node_count; i++)
		v[TRES_MEM] += p->share[i].mem_mb;
	gres_count(c, r, p, false, v);
	v[TRES_BILLING] = tres_billing(c, r->part, v);
	gres_count(c, r, p, true, v);   /* free of charge, but limited */
	return assoc_may_have(c, r->job, r->part, v, nodes_of(c, p));
}

/* May so many nodes be up, and may its association and QOS have that much?  r->limit says why not. */
static enum err fit_limits(struct core *c, struct requirements *r, struct arena *mem, struct placement *p)
{
	r->limit = powered_enough(c, nodes_of(c, p)) ? WAIT_MAX_POWERED_NODES : 0;
	if (r->limit)
		return E_MAX_POWERED_NODES;
	r->limit = fit_limit_broken(c, r, mem, p);
	return r->limit ? E_ACCOUNTING_POLICY : E_OK;
}

static enum err fit_within_limits(struct core *c, struct requirements *r, enum fit_view view, struct arena *mem,
				  struct placement *out)
{
	struct requirements liked;
	struct placement plain;
	enum err e = E_NODES_BUSY;

	if (r->max_nodes < r->min_nodes)
		return E_NODES_BUSY;
	if (r->prefers && view == FIT_NOW) {
		liked = *r;
		request_prefer(&liked);
		e = fit_sized(c, &liked, view, mem, out);
		if (e == E_OK)
			e = fit_limits(c, r, mem, out);
	}
	/* where those that it prefers cost more than it may have, others may not */
	if (e == E_OK || (c->placer->preferred_only && view == FIT_NOW) || fit_sized(c, r, view, mem, &plain) != E_OK)
		return e;
	*out = plain;
	return view == FIT_NOW || c->placer->trial ? fit_limits(c, r, mem, out) : E_OK;
}

/* The nodes closed to the request, plus the placement's nodes that are still being cleaned.  NULL: none is being cleaned. */
static struct bitset *closed_while_cleaned(struct core *c, const struct requirements *r, const struct placement *p)
{
	struct bitset *set = arena_alloc(&c->placer->mem, bitset_sizeof(c->node_count));

	bitset_init(set, c->node_count);
	for (uint32_t i = 0; i < p->node_count; i++)
		if (c->node[p->share[i].node]->comp_jobs)
			bitset_set(set, p->share[i].node);
	if (!bitset_count(set))
		return NULL;
	if (r->closed)
		bitset_or(set, r->closed);
	return set;
}

/* A job has one of its --gpus on each node, so --spread-job may give it more than it has asked for.  Where a limit forbids
 * that, it is spread over no more nodes than it has asked for GPUs. */
static enum err fit_spread_within_limits(struct core *c, struct requirements *r, enum fit_view view, struct arena *mem,
					 struct placement *out)
{
	enum err e = fit_within_limits(c, r, view, mem, out);
	struct requirements few;
	struct placement p;

	if (e != E_ACCOUNTING_POLICY || !r->spread || !r->gres)
		return e;
	few = *r;
	for (uint32_t t = 0; t < r->gres_types; t++)
		if (r->gres[t].job && r->gres[t].job < few.max_nodes)
			few.max_nodes = (uint32_t)r->gres[t].job;
	if (few.max_nodes >= out->node_count)
		return e;
	few.want_nodes = few.want_nodes < few.max_nodes ? few.want_nodes : few.max_nodes;
	few.one_node = few.max_nodes == 1;
	if (fit_within_limits(c, &few, view, mem, &p) != E_OK)
		return e;
	*out = p;
	r->limit = 0;
	return E_OK;
}

/* What is left of a node that is being cleaned spreads a job over more nodes, which may cost more than its limits allow
 * (GPUs for each node).  Those behind it would then use up the limit, so it is tried once more without such nodes.
 * A job with a range of nodes is not spread while it has no more than it wants: another try would only give it fewer. */
enum err fit_request(struct core *c, struct requirements *r, enum fit_view view, struct arena *mem, struct placement *out)
{
	enum err e = fit_spread_within_limits(c, r, view, mem, out);
	struct requirements clean;

	if (e != E_ACCOUNTING_POLICY || view != FIT_NOW || out->node_count <= r->want_nodes)
		return e;
	clean = *r;
	clean.closed = closed_while_cleaned(c, r, out);
	if (!clean.closed)
		return e;
	clean.limit = 0;
	e = fit_within_limits(c, &clean, view, mem, out);
	r->limit = clean.limit;
	return e;
}
