/* SPDX-License-Identifier: Apache-2.0
 *
 * The choice of nodes.  What stock's cons_tres chooses: nodes of the lowest
 * weight, as a rule in runs of neighbours (choose_runs.c).  A job that may not
 * have more than one node gets the first that can do.
 * Changes nothing but scratch space. */
#include <stdlib.h>

#include "slurmctld/core/place/choose_i.h"
#include "slurmctld/core/state/license.h"
#include "slurmctld/core/state/resv.h"

/* A job of a reservation with the flag FLEX goes beyond it only for what it does not find there. */
#define OUTSIDE_WEIGHT (UINT64_C(1) << 47)
/* Nodes that are up come first, whatever their weight. */
#define BOOTING_WEIGHT (UINT64_C(1) << 48)
#define BOOT_WEIGHT (UINT64_C(1) << 49)
/* For a start in the future those in use now come first: what is free now is of use
 * to others until then, and beyond. */
#define IDLE_WEIGHT (UINT64_C(1) << 50)
#define CLOSE_BITS 8            /* of a weight: how few GPUs are near free cores */

/* ---- gres -------------------------------------------------------------- */

static bool gres_done(const struct attempt *a)
{
	for (uint32_t k = 0; a->of && k < a->of->count; k++)
		if (a->gres_left[k])
			return false;
	return true;
}

/* What nodes from..to, which are alike, give now for so many tasks each; 0: for all that fit. */
static void offers_fit(struct attempt *a, uint32_t from, uint32_t to, uint32_t tasks)
{
	struct offers *of = a->of;
	struct offer_rest rest = { a->gres_left, a->rem_min > 1 ? (uint32_t)a->rem_min : 1, a->first, tasks };

	of->now[from] = offer_copy(a->c, of, of->node[from]);
	offer_fit(a->c, of, a->r, a->c->node[from], &rest, of->now[from]);
	for (uint32_t i = from; i <= to; i++) {
		of->now[i] = of->now[from];
		a->cand[i].cpus = of->now[i]->cpus;
	}
}

/* The same of all that are not taken. */
static void offers_fit_all(struct attempt *a)
{
	const struct bitset *looked = a->c->placer->looked;

	for (uint32_t i = bitset_next(looked, 0), last; i != UINT32_MAX;
	     i = bitset_next(looked, last + 1)) {
		last = a->one_by_one ? i : a->cand[i].last;
		if (a->cand[i].cpus && !bitset_test(a->taken, i))
			offers_fit(a, i, last, 0);
	}
}

/* As before the attempt: each with all that it has. */
static void offers_reset(struct attempt *a)
{
	if (!a->of)
		return;
	bitset_foreach(i, a->c->placer->looked)
		a->cand[i].cpus = a->of->node[i] && !bitset_test(a->gone, i) ?
			a->of->node[i]->cpus : 0;
}

/* Are so many units of each kind enough for what is left? */
static bool units_enough(const struct attempt *a, const uint64_t *units)
{
	for (uint32_t k = 0; a->of && k < a->of->count; k++)
		if (a->gres_left[k] > units[k])
			return false;
	return true;
}

/* Under CR_Socket whole sockets are kept back for later nodes, so what a node gives may end inside a task.  No task lies
 * on two nodes: round up. */
static uint32_t whole_tasks(const struct requirements *r, uint32_t cpus)
{
	return r->cr_type & CR_SOCKET && r->tasks_set && !r->mem_cpus && !r->overcommit ? (cpus + r->cpt - 1) / r->cpt * r->cpt : cpus;
}

/* CPUs to take of node i: as many as are left, less a core for each node that is still to come,
 * but those that its devices need. */
static uint32_t cpus_with_gres(const struct attempt *a, uint32_t i)
{
	const struct requirements *r = a->r;
	const struct offer *o = a->of->now[i];
	const struct node *n = a->c->node[i];
	int64_t each = r->tpcore || r->use_threads ? core_cpus(r, n) : node_tpc(n);
	int64_t left = a->rem_max, least = o->least ? o->least : a->of->node_cpus;

	if (r->whole)
		return o->cpus;
	if (r->cr_type & CR_SOCKET)
		each *= n->cores_per_socket;
	if (a->largest_first)
		each = r->cpt;
	if (a->rem_min > 1)
		left -= (a->rem_min - 1) * each;
	if ((int64_t)o->cpus <= left)
		return o->cpus;
	least = least > (int64_t)r->pn_cpus ? least : r->pn_cpus;
	left = whole_tasks(r, (uint32_t)(left > least ? left : least));
	return left < (int64_t)o->cpus ? (uint32_t)left : o->cpus;
}

/* --spread-job: of these CPUs no more than the node's even part, unless its devices bring them. */
static uint32_t cpus_spread(const struct attempt *a, uint32_t i, uint32_t cpus)
{
	uint32_t most = a->of->by_user && !gres_bound(a->c, a->r->job) ? a->of->node_cpus : a->of->now[i]->least;

	most = most > a->cand[i].cpus ? most : a->cand[i].cpus;
	return a->r->spread && most < cpus ? most : cpus;
}

/* CPUs that come of the node; 0: it would be of no use. */
static uint32_t offer_accept(struct attempt *a, uint32_t i)
{
	struct offer *o;
	uint32_t later = a->rem_min > 1 ? (uint32_t)a->rem_min - 1 : 0, cpus;

	cpus = a->r->must_tasks && a->r->must_tasks[i] ? a->r->must_tasks[i] * a->r->cpt :
		cpus_spread(a, i, cpus_with_gres(a, i));
	if (a->r->must_tasks && cpus < a->of->now[i]->least)    /* --cpus-per-gpu may be more than its tasks there have */
		cpus = a->of->now[i]->least < a->of->now[i]->cpus ? a->of->now[i]->least : a->of->now[i]->cpus;
	if (!cpus || cpus > a->of->now[i]->cpus)
		return 0;
	o = a->of->now[i] = offer_copy(a->c, a->of, a->of->now[i]);
	o->cpus = cpus;
	return offer_take(a->of, a->r, o, later, a->gres_left, &a->tasks_left) ? o->cpus : 0;
}

/* ---- nodes one by one -------------------------------------------------- */

bool attempt_done(const struct attempt *a)
{
	return a->rem_nodes <= 0 && a->rem_cpus <= 0 && gres_done(a);
}

/* CPUs to take of a node: the job's largest count, less a core or a task's
 * CPUs for each node that is still to come; whole tasks. */
static uint32_t cpus_to_take(const struct attempt *a, uint32_t i)
{
	const struct requirements *r = a->r;
	const struct node *n = a->c->node[i];
	uint32_t cpus = a->cand[i].cpus;
	uint32_t each = r->tpcore || r->use_threads ? core_cpus(r, n) : node_tpc(n);
	uint32_t least = r->pn_cpus > r->unit_cpus ? r->pn_cpus : r->unit_cpus;
	int64_t left = a->rem_max;

	if (r->must_tasks && r->must_tasks[i]) {
		uint32_t want = (r->overcommit && !job_str(r->job, JS_TRES_PER_TASK) ? 1 : r->must_tasks[i]) * r->cpt;

		return want > cpus && !r->overcommit ? 0 : want < cpus && !r->whole ? want : cpus;
	}
	if (r->whole)
		return cpus;
	if (r->cr_type & CR_SOCKET)
		each *= n->cores_per_socket;
	if (each < r->unit_cpus)
		each = r->unit_cpus;
	if (a->largest_first)           /* those to come have less than this one */
		each = least;
	if (a->rem_min > 1)
		left -= (a->rem_min - 1) * (int64_t)each;
	if (cpus > left) {
		cpus = left > (int64_t)least ? (uint32_t)left : least;
		if (cpus > r->unit_cpus)
			cpus -= cpus % r->unit_cpus;
		cpus = whole_tasks(r, cpus < r->pn_cpus ? r->pn_cpus : cpus);
	}
	return cpus < a->cand[i].cpus ? cpus : a->cand[i].cpus;
}

/* What the resource has left in every layer of the node: enough for one more? */
static bool layers_give(struct attempt *a, uint32_t i)
{
	const struct core *c = a->c;

	for (uint32_t k = 0; a->per_node && k < c->layer_count; k++)
		if (c->layer[k].of == a->per_node && bitset_test(c->layer[k].nodes, i) &&
		    a->layer_left[k] < a->units_each)
			return false;
	for (uint32_t k = 0; a->per_node && k < c->layer_count; k++)
		if (c->layer[k].of == a->per_node && bitset_test(c->layer[k].nodes, i))
			a->layer_left[k] -= a->units_each;
	return true;
}

static void layers_look(struct attempt *a)
{
	const struct core *c = a->c;

	for (uint32_t k = 0; a->per_node && k < c->layer_count; k++)
		a->layer_left[k] = layer_left(c, &c->layer[k], a->r->job, a->view == FIT_EMPTY, NULL);
}

bool attempt_take(struct attempt *a, uint32_t i)
{
	uint32_t cpus = a->of ? offer_accept(a, i) : cpus_to_take(a, i);

	if (!cpus || !layers_give(a, i))
		return false;
	a->cand[i].cap = cpus;
	bitset_set(a->taken, i);
	a->taken_count++;
	a->rem_cpus -= cpus;
	a->rem_max -= cpus;
	a->rem_nodes--;
	a->rem_min--;
	a->nodes_left--;
	return true;
}

/* Is it choose_spread() that takes the required nodes, so that they get no more than the others? */
static bool must_is_spread(const struct attempt *a)
{
	const struct requirements *r = a->r;

	return r->spread && !a->largest_first && !r->one_node && !r->must_tasks && !r->feat_count &&
		(!r->topo || r->topo->kind == CONF_TOPO_TREE);
}

/* Take all of these nodes.  Each gives what those before it have left. */
static bool take_each(struct attempt *a, const struct bitset *nodes)
{
	bitset_foreach(i, nodes) {
		if (a->of && a->cand[i].cpus && !a->largest_first)
			offers_fit(a, i, i, 0);
		if (a->nodes_left <= 0 || !a->cand[i].cpus || !attempt_take(a, i))
			return false;
	}
	return true;
}

/* Nodes for the k-th count of the constraint, beside those that stand for earlier ones.  Those that are taken already
 * come first; the last resort leaves to later counts what these could use. */
static bool take_count(struct attempt *a, uint32_t k, struct bitset *counted, struct weighed *v)
{
	const struct feat_need *f = a->r->feat;
	uint32_t n = 0, have = 0;

	bitset_foreach(i, f[k].nodes) {
		uint64_t weight;

		if (!a->cand[i].cpus || bitset_test(counted, i))
			continue;
		weight = bitset_test(a->taken, i) ? 0 : a->largest_first ? UINT32_MAX - a->cand[i].cpus : attempt_weight(a, i) + 1;
		for (uint32_t later = k + 1; a->largest_first && later < a->r->feat_count; later++)
			weight += (uint64_t)bitset_test(f[later].nodes, i) << 32;
		v[n++] = (struct weighed){ weight, i };
	}
	qsort(v, n, sizeof(*v), weighed_cmp);
	for (uint32_t at = 0; at < n && have < f[k].count; at++)
		if (bitset_test(a->taken, v[at].node) || (a->nodes_left > 0 && attempt_take(a, v[at].node))) {
			bitset_set(counted, v[at].node);
			have++;
		}
	return have == f[k].count;
}

/* "[a*4&b*2]": that many nodes with each feature, before any others.  A node stands for one count alone, unless the job
 * may not have as many nodes as they are together. */
static bool take_counted(struct attempt *a)
{
	struct weighed *v = arena_alloc(&a->c->placer->mem, (a->c->node_count + 1) * sizeof(*v));
	struct bitset *counted = attempt_set(a);
	uint64_t sum = 0;

	for (uint32_t k = 0; k < a->r->feat_count; k++)
		sum += a->r->feat[k].count;
	for (uint32_t k = 0; k < a->r->feat_count; k++) {
		if (!take_count(a, k, counted, v))
			return false;
		if (sum > a->r->max_nodes)
			bitset_clear_all(counted);
	}
	return true;
}

/* --contiguous goes before weights, and has no effect beside --spread-job, nor in blocks, rings and tori. */
static bool wants_row(const struct requirements *r, uint32_t node)
{
	return r->contiguous && !r->spread && !(r->topo && r->topo->kind != CONF_TOPO_TREE && bitset_test(r->topo->nodes, node));
}

uint64_t attempt_weight(const struct attempt *a, uint32_t i)
{
	const struct node *n = a->c->node[i];
	const struct resv *own = a->r->own;
	uint64_t weight = n->weight;

	if (wants_row(a->r, i))
		return 0;
	if (a->r->counted)
		weight = weight << 1 | !bitset_test(a->r->counted, i);
	if (a->of)      /* of those of one weight the ones with more GPUs near free cores */
		weight = weight << CLOSE_BITS | (a->of->node[i] ? 255 - a->of->node[i]->close : 255);
	if (own && own->flags & RESV_FLEX && own->nodes && !bitset_test(own->nodes, i))
		weight |= OUTSIDE_WEIGHT;
	if (a->view == FIT_LOAD && a->c->placer->busy_first && fit_is_idle(a->c, i))
		return weight | IDLE_WEIGHT;
	return weight | (n->state & NODE_STATE_POWERED_DOWN ? BOOT_WEIGHT : n->state & NODE_STATE_POWERING_UP ? BOOTING_WEIGHT : 0);
}

bool attempt_enough(const struct attempt *a, uint64_t nodes, uint64_t cpus)
{
	int64_t need = a->rem_nodes;

	if (a->want_nodes > a->r->min_nodes)
		need -= a->want_nodes - a->r->min_nodes;
	return (int64_t)cpus >= a->rem_cpus && (int64_t)nodes >= need;
}

void tally_add(const struct attempt *a, struct tally *t, uint32_t node)
{
	if (!a->cand[node].cpus)
		return;
	t->nodes++;
	t->cpus += a->cand[node].cpus;
	if (a->of && !t->units)
		t->units = arena_zalloc(&a->c->placer->mem, (a->of->count + 1) * sizeof(*t->units));
	for (uint32_t k = 0; a->of && k < a->of->count; k++)
		t->units[k] += a->of->now[node]->gres[k].units;
}

bool tally_enough(const struct attempt *a, const struct tally *t)
{
	return attempt_enough(a, t->nodes, t->cpus) && (t->units ? units_enough(a, t->units) : gres_done(a));
}

bool attempt_gres_among(const struct attempt *a, const struct bitset *nodes)
{
	for (uint32_t k = 0; a->of && k < a->of->count; k++) {
		uint64_t units = 0;

		bitset_foreach(i, nodes)
			units += a->of->now[i]->gres[k].units;
		if (a->gres_left[k] > units)
			return false;
	}
	return true;
}

struct loaded {
	uint64_t weight, idle;          /* idle: the share of its CPUs, in 2^-32 */
	uint32_t node;
};

/* Least loaded: of the lowest weight the largest share of idle CPUs, then the lowest index. */
static int loaded_cmp(const void *x, const void *y)
{
	const struct loaded *a = x, *b = y;

	if (a->weight != b->weight)
		return a->weight < b->weight ? -1 : 1;
	if (a->idle != b->idle)
		return a->idle > b->idle ? -1 : 1;
	return (a->node > b->node) - (a->node < b->node);
}

static void choose_least_loaded(struct attempt *a)
{
	struct loaded *v = mem_alloc((a->c->node_count + 1) * sizeof(*v));
	uint32_t count = 0;

	bitset_foreach(i, a->c->placer->looked) {
		const struct node *n = a->c->node[i];
		uint64_t idle = a->cand[i].cpus ? ((uint64_t)a->cand[i].idle << 32) / n->cpus : 0;

		if (a->cand[i].cpus && !bitset_test(a->taken, i))
			v[count++] = (struct loaded){ attempt_weight(a, i), idle, i };
	}
	for (uint32_t at = 0; at < count && attempt_wants_more(a); at++) {
		uint32_t best = at;

		if (at == SEARCHES_MOST)
			qsort(v + at, count - at, sizeof(*v), loaded_cmp);
		for (uint32_t k = at + 1; at < SEARCHES_MOST && k < count; k++)
			best = loaded_cmp(&v[k], &v[best]) < 0 ? k : best;
		if (!attempt_take(a, v[best].node))
			a->cand[v[best].node].cpus = 0;
		v[best] = v[at];
	}
	free(v);
}

int weighed_cmp(const void *x, const void *y)
{
	const struct weighed *a = x, *b = y;

	if (a->weight != b->weight)
		return a->weight < b->weight ? -1 : 1;
	return (a->node > b->node) - (a->node < b->node);
}

/* A task to each node in turn, as long as more CPUs are wanted. */
static void spread_tasks(const struct attempt *a, const struct weighed *v, uint32_t nodes,
			 uint32_t *cpus)
{
	int64_t want = a->rem_cpus;
	uint32_t each = a->r->cpt;

	if (a->of && !a->r->overcommit && (int64_t)a->r->tasks * each > a->r->min_cpus)         /* DefCpuPerGPU has raised -c */
		want += (int64_t)a->r->tasks * each - a->r->min_cpus;
	for (bool more = true; more && want > 0; ) {
		more = false;
		for (uint32_t k = 0; k < nodes && want > 0; k++) {
			uint32_t has = a->cand[v[k].node].cpus;

			if (cpus[k] >= has)
				continue;
			cpus[k] += each;
			want -= each;
			more = true;
		}
	}
}

/* An offer brings the CPUs for all tasks and devices that the node could have.  It is made anew for the node's even part,
 * where that still gives so many CPUs. */
static void offer_for_part(struct attempt *a, uint32_t i, uint32_t cpus)
{
	struct offer *all = a->of->now[i];

	if (all->least <= cpus)
		return;
	offers_fit(a, i, i, (cpus + a->r->cpt - 1) / a->r->cpt);
	if (a->cand[i].cpus >= cpus)
		return;
	if (a->cand[i].cpus && !gres_bound(a->c, a->r->job))    /* its tasks need more than its devices bring */
		all->least = a->of->now[i]->least;
	a->of->now[i] = all;
	a->cand[i].cpus = all->cpus;
}

/* A job that names neither tasks nor nodes is spread over as many nodes as its --gpus can be shared out among. */
static uint32_t spread_nodes_of_gres(const struct attempt *a)
{
	uint64_t nodes = 0;

	if (!a->of || a->r->tasks_set || a->r->tpn || requirements_set32(a->r->job->max_nodes))
		return 0;
	for (uint32_t k = 0; k < a->of->count; k++) {
		const struct gres_need *need = &a->of->need[k];

		if (!need->node && !need->socket && !need->task && need->job > nodes)
			nodes = need->job;
	}
	return nodes < a->c->node_count ? (uint32_t)nodes : a->c->node_count;
}

static bool gres_follow_tasks(const struct offers *of)
{
	for (uint32_t k = 0; of && k < of->count; k++)
		if (of->need[k].task)
			return true;
	return false;
}

/* Under --ntasks-per-node a node gives the CPUs of that many tasks.  Must it leave a task to each later node, because
 * every task brings devices? */
static bool spread_leaves_tasks(const struct attempt *a)
{
	return a->r->tpn && a->r->tasks_set && gres_follow_tasks(a->of);
}

/* srun starts --ntasks-per-node on each node that it gets, and the job has gres for the tasks of its least nodes alone. */
static bool spread_lacks_gres(const struct attempt *a)
{
	const struct requirements *r = a->r;

	return !r->whole && !r->job->batch && r->tasks == r->tpn * r->min_nodes && gres_follow_tasks(a->of);
}

/* Over as many nodes as there are tasks, and evenly. */
static void choose_spread(struct attempt *a)
{
	const struct requirements *r = a->r;
	uint32_t n = 0, *cpus, least = r->pn_cpus > r->cpt ? r->pn_cpus : r->cpt;
	uint32_t nodes = r->tasks_set ? r->tasks : r->tpn ? r->tpn * r->min_nodes : r->want_nodes;
	struct weighed *v = arena_alloc(&a->c->placer->mem, (a->c->node_count + 1) * sizeof(*v));

	for (uint32_t i = 0; i < a->c->node_count; i++)
		if (a->cand[i].cpus && !bitset_test(a->taken, i))
			v[n++] = (struct weighed){ r->must && bitset_test(r->must, i) ? 0 : attempt_weight(a, i) + 1, i };
	qsort(v, n, sizeof(*v), weighed_cmp);
	if (r->tpn && nodes < r->want_nodes)    /* the tasks were counted for the lower end of a range */
		nodes = r->want_nodes;
	if (nodes < spread_nodes_of_gres(a))
		nodes = spread_nodes_of_gres(a);
	if (nodes < r->min_nodes || spread_lacks_gres(a))
		nodes = r->min_nodes;
	if (nodes > r->max_nodes)
		nodes = r->max_nodes;
	nodes = nodes > a->taken_count ? nodes - a->taken_count : 0;
	if (nodes > n)
		nodes = n;
	cpus = arena_zalloc(&a->c->placer->mem, (nodes + 1) * sizeof(*cpus));
	spread_tasks(a, v, nodes, cpus);
	for (uint32_t k = 0; k < nodes; k++) {
		struct cand *at = &a->cand[v[k].node];
		uint32_t want = cpus[k] > least ? cpus[k] : least;

		a->rem_min = nodes - k;
		if (a->of && !r->whole && !r->overcommit)
			offer_for_part(a, v[k].node, want);
		if (!r->whole && at->cpus > want)
			at->cpus = want;
		a->rem_min = spread_leaves_tasks(a) ? nodes - k : 0;
		attempt_take(a, v[k].node);
	}
}

/* Take one node that holds the whole job: the first of the lowest weight, or with `last` the last. */
static void choose_one(struct attempt *a, bool last)
{
	const struct bitset *looked = a->c->placer->looked;
	uint32_t best = UINT32_MAX;
	uint64_t least = UINT64_MAX;

	for (uint32_t i = bitset_next(looked, 0); i != UINT32_MAX;
	     i = bitset_next(looked, stretch_last(a, i) + 1)) {
		uint64_t weight;

		if (!a->cand[i].cpus || (int64_t)a->cand[i].cpus < a->rem_cpus || !job_gres_on(a, i))
			continue;
		weight = attempt_weight(a, i) >> (a->of ? CLOSE_BITS : 0);
		if (weight < least || (last && weight == least)) {
			least = weight;
			best = last ? stretch_last(a, i) : i;
		}
	}
	if (best != UINT32_MAX)
		attempt_take(a, best);
}

bool attempt_good(const struct attempt *a)
{
	if (!gres_done(a) || a->rem_cpus > 0 || a->taken_count < a->r->min_nodes)
		return false;
	return true;
}

struct bitset *attempt_set(struct attempt *a)
{
	struct bitset *b = arena_zalloc(&a->c->placer->mem, bitset_sizeof(a->c->node_count));

	bitset_init(b, a->c->node_count);
	return b;
}

/* ---- by the network ---------------------------------------------------- */

void attempt_by_weight(struct attempt *a, const struct bitset *from, struct by_weight *w)
{
	uint32_t n = 0, most = bitset_count(from), at = 0;
	struct weighed *v = arena_alloc(&a->c->placer->mem, (most + 1) * sizeof(*v));
	struct tally sum = { 0 };
	bool all = false, sorted = true;

	w->best = attempt_set(a);
	w->lower = NULL;
	bitset_foreach(i, from)
		if (a->cand[i].cpus && !bitset_test(a->taken, i)) {
			v[n] = (struct weighed){ attempt_weight(a, i), i };
			sorted &= !n || v[n - 1].weight <= v[n].weight;
			n++;
		}
	if (!sorted)
		qsort(v, n, sizeof(*v), weighed_cmp);
	while (!all && at < n) {
		uint64_t weight = v[at].weight;

		if (sum.nodes && !w->lower)
			w->lower = attempt_set(a);
		if (sum.nodes)
			bitset_or(w->lower, w->best);
		for (; at < n && v[at].weight == weight; at++) {
			bitset_set(w->best, v[at].node);
			tally_add(a, &sum, v[at].node);
		}
		all = tally_enough(a, &sum) && (w->least || (int64_t)sum.nodes >= a->rem_nodes);
	}
	w->enough = tally_enough(a, &sum);
}

bool attempt_take_set(struct attempt *a, const struct bitset *set, const struct bitset *among)
{
	bitset_foreach(i, set) {
		if (a->nodes_left <= 0)
			break;
		if ((among && !bitset_test(among, i)) || bitset_test(a->taken, i) || !a->cand[i].cpus || !attempt_take(a, i))
			continue;
		if (attempt_done(a))
			return true;
	}
	return false;
}

/* Other ways of choosing nodes go before the tree, and then --switches does not count. */
static bool follows_tree(const struct requirements *r)
{
	return r->topo && r->topo->kind == CONF_TOPO_TREE && !r->contiguous && !r->must_tasks && !r->spread && !r->lln;
}

/* True: the network decides, *good tells whether it could. */
static bool choose_by_network(struct attempt *a, bool *good)
{
	const struct topo *t = a->r->topo;

	if (!follows_tree(a->r) || (a->r->serial_end && a->r->min_cpus == 1 && a->want_nodes == 1))
		return false;
	*good = a->r->dragonfly ? choose_dragonfly(a, t) : choose_tree(a, t);
	return true;
}

struct bitset *attempt_usable(struct attempt *a)
{
	struct bitset *b = attempt_set(a);

	bitset_foreach(i, a->c->placer->looked)
		if (a->cand[i].cpus)
			bitset_set(b, i);
	return b;
}

static void gres_restart(struct attempt *a)
{
	const struct requirements *r = a->r;
	const struct offers *of = a->of;
	int64_t least = (int64_t)of->node_cpus * (a->rem_nodes > 1 ? a->rem_nodes : 1);

	for (uint32_t k = 0; k < of->count; k++)
		a->gres_left[k] = of->need[k].job;
	a->rem_max = least > a->rem_max ? least : a->rem_max;
	a->rem_max = (int64_t)of->job_cpus > a->rem_max ? of->job_cpus : a->rem_max;
	/* no more nodes than tasks; on the first try also where nobody counted them */
	if ((a->first || r->tasks_set) && r->tasks && !r->tpn && a->nodes_left > r->tasks)
		a->nodes_left = r->tasks > r->min_nodes ? r->tasks : r->min_nodes;
	a->tasks_left = (uint64_t)a->rem_max;
	if (!r->overcommit && r->cpt > 1)
		a->tasks_left = r->tpn ? (uint64_t)r->tpn * (uint64_t)a->nodes_left :
			(uint64_t)a->rem_max / r->cpt;
	/* The CPUs of a job that overcommits do not count its tasks.  Slurm goes by them all the same, and gives each node the
	 * GPUs of one task.  So does the first try, unless --ntasks-per-node says how many a node has. */
	if (r->overcommit && r->tasks_set && a->tasks_left < r->tasks && (r->tpn || !a->first) && gres_follow_tasks(of))
		a->tasks_left = r->tasks;
}

/* Nothing is taken: what the whole job wants is left. */
void attempt_restart(struct attempt *a)
{
	const struct requirements *r = a->r;

	bitset_clear_all(a->taken);
	a->taken_count = 0;
	a->rem_cpus = r->min_cpus;
	a->rem_max = r->max_cpus;
	a->rem_nodes = a->want_nodes;
	a->give_up = NULL;
	a->rem_min = r->min_nodes;
	a->nodes_left = r->max_nodes;
	if (r->overcommit && !r->pn_cpus)
		a->rem_cpus = r->min_nodes;
	layers_look(a);
	if (a->of)
		gres_restart(a);
}

/* The nodes for the counts of a constraint are found one by one, each as if it had to bring all devices and their CPUs.
 * Once they are known they are taken anew, as if --nodelist had named them. */
static bool take_again(struct attempt *a)
{
	struct bitset *nodes = attempt_set(a);
	int64_t count = a->taken_count;

	bitset_copy(nodes, a->taken);
	offers_reset(a);
	attempt_restart(a);
	a->rem_min = count > a->rem_min ? count : a->rem_min;
	if (!take_each(a, nodes))
		return false;
	offers_fit_all(a);
	return true;
}

bool attempt_begin(struct attempt *a)
{
	attempt_restart(a);
	if (a->of && a->largest_first)  /* the last resort sees each node as it would without --nodelist */
		offers_fit_all(a);
	if (a->r->must && !must_is_spread(a) && !take_each(a, a->r->must))
		return false;
	if (a->of && !a->largest_first)
		offers_fit_all(a);
	return !a->r->feat_count || (take_counted(a) && (!a->of || a->largest_first || take_again(a)));
}

/* The network decides: of these kinds, where any of its nodes is free. */
static bool network_rules(struct attempt *a)
{
	const struct topo *t = a->r->topo;

	return t && t->kind != CONF_TOPO_TREE && bitset_overlap(t->nodes, attempt_usable(a));
}

/* It may have one node alone, and no rule of its own says which. */
static bool one_node(const struct attempt *a)
{
	const struct requirements *r = a->r;

	return r->one_node && !a->taken_count && !r->lln && !(r->serial_end && r->min_cpus == 1) &&
		!(a->view == FIT_LOAD && a->c->placer->busy_first);
}

static bool attempt_run(struct attempt *a)
{
	const struct requirements *r = a->r;
	bool good;

	if (!attempt_begin(a))
		return false;
	if (network_rules(a) && !(one_node(a) && r->topo->kind != CONF_TOPO_TORUS))
		return (r->topo->kind == CONF_TOPO_BLOCK ? choose_block : choose_cells)(a, r->topo) &&
			attempt_good(a);
	if (!one_node(a) && choose_by_network(a, &good))
		return good && attempt_good(a);
	if (attempt_done(a))
		return true;
	if (one_node(a)) {
		choose_one(a, false);
	} else if (r->spread) {
		choose_spread(a);
		if (r->must && !bitset_subset(r->must, a->taken))
			return false;
	} else if (r->lln) {
		choose_least_loaded(a);
		if (r->contiguous && a->taken_count && bitset_last(a->taken) - bitset_next(a->taken, 0) >= a->taken_count) {
			offers_reset(a);        /* those are no neighbours */
			if (!attempt_begin(a))
				return false;
			choose_runs(a);
		}
	} else if (r->serial_end && r->min_cpus == 1 && r->want_nodes == 1 && !a->taken_count) {
		choose_one(a, true);
		if (!attempt_done(a))   /* its GPUs are those of several nodes */
			choose_runs(a);
	} else {
		choose_runs(a);
	}
	return attempt_good(a);
}

/* Can the rest do, by numbers alone?  Saves attempts that must fail. */
static bool enough_in_sum(const struct attempt *a)
{
	const struct bitset *looked = a->c->placer->looked;
	uint64_t cpus = 0;
	uint32_t nodes = 0;

	for (uint32_t i = bitset_next(looked, 0), last; i != UINT32_MAX;
	     i = bitset_next(looked, last + 1)) {
		last = stretch_last(a, i);
		cpus += (uint64_t)a->cand[i].cpus * (last - i + 1);
		nodes += a->cand[i].cpus ? last - i + 1 : 0;
	}
	return nodes >= a->r->min_nodes && (a->r->overcommit || cpus >= a->r->min_cpus);
}

static uint64_t node_size(const struct attempt *a, uint32_t i)
{
	return offer_size(a->of ? a->of->node[i] : NULL, a->cand[i].cpus);
}

static void node_leave_out(struct attempt *a, uint32_t i)
{
	a->cand[i].cpus = 0;
	if (a->of)
		bitset_set(a->gone, i);
}

#define DROPS_MOST 32           /* nodes that are left out one by one */

/* Leave the smallest node out, the first of its size, for a job that may not have more nodes;
 * after many all of one size.  False: they are all alike, or it needs each of them. */
static bool drop_smallest(struct attempt *a)
{
	uint32_t smallest = UINT32_MAX, left = 0;
	uint64_t low = UINT64_MAX, high = 0;

	for (uint32_t i = 0; i < a->c->node_count; i++) {
		uint64_t size = node_size(a, i);

		left += size != 0;
		if (!size || (a->r->must && bitset_test(a->r->must, i)))
			continue;
		smallest = size < low ? i : smallest;
		low = size < low ? size : low;
		high = size > high ? size : high;
	}
	if (low >= high || left <= a->r->min_nodes)
		return false;
	if (a->dropped++ < DROPS_MOST) {
		a->one_by_one = true;
		node_leave_out(a, smallest);
		return true;
	}
	for (uint32_t i = 0; i < a->c->node_count; i++)
		if (node_size(a, i) == low && !(a->r->must && bitset_test(a->r->must, i)))
			node_leave_out(a, i);
	return true;
}

/* Could not: leave out nodes that cannot help, or those with the fewest CPUs. */
static bool attempt_reduce(struct attempt *a)
{
	if (!a->give_up)
		return drop_smallest(a);
	a->one_by_one = true;
	bitset_foreach(i, a->give_up)
		node_leave_out(a, i);
	return true;
}

/* More leaf switches than the job asks for: with fewer nodes, where a range
 * allows it; else it waits for a better time. */
static bool switches_good(struct attempt *a, bool *again)
{
	uint32_t most;

	*again = false;
	if (!a->r->max_switches || !follows_tree(a->r) ||
	    tree_leaves(a->r->topo, a->taken) <= a->r->max_switches)
		return true;
	most = a->want_nodes > a->r->min_nodes ? tree_most_nodes(a, a->r->max_switches) : 0;
	*again = most >= a->r->min_nodes;
	if (*again)
		a->want_nodes = most < a->want_nodes ? most : size_below(a->want_nodes, a->r->min_nodes, a->shrunk++);
	return false;
}

static uint32_t *cpus_keep(const struct attempt *a)
{
	uint32_t *cpus = arena_alloc(&a->c->placer->mem, a->c->node_count * sizeof(*cpus));

	for (uint32_t i = 0; i < a->c->node_count; i++)
		cpus[i] = a->cand[i].cpus;
	return cpus;
}

/* --contiguous has no effect in blocks and tori, nor beside --spread-job. */
static bool needs_neighbours(const struct requirements *r)
{
	if (r->topo && r->topo->kind != CONF_TOPO_TREE)
		return r->topo->kind == CONF_TOPO_RING;
	return r->contiguous && !r->spread;
}

struct bitset *choose_among(struct core *c, struct requirements *r, enum fit_view view,
			    struct offers *of)
{
	struct attempt a = {.c = c, .r = r, .cand = c->placer->cand, .view = view, .of = of,
			    .want_nodes = r->want_nodes, .first = of && !of->skip_near,
			    .one_by_one = r->must || r->feat_count || r->spread || r->lln};
	uint32_t *cpus = NULL;
	bool again;

	if (r->topo && r->topo->kind != CONF_TOPO_TREE)
		a.want_nodes = r->min_nodes;    /* no more than it needs */
	a.taken = attempt_set(&a);
	a.per_node = layers_per_node(c, r->job, &a.units_each);
	if (a.per_node)
		a.layer_left = arena_alloc(&c->placer->mem, c->layer_count * sizeof(uint64_t));
	if (of) {
		a.gone = attempt_set(&a);
		a.gres_left = arena_zalloc(&c->placer->mem, (of->count + 1) * sizeof(uint64_t));
		for (uint32_t k = 0; k < of->count; k++)
			if (of->need[k].job)
				a.want_nodes = r->min_nodes;    /* as few as have the devices */
	}
	while (enough_in_sum(&a)) {
		const struct arena_mark before = arena_mark(&c->placer->mem);
		const bool kept = cpus != NULL;

		if (attempt_run(&a)) {
			if (a.first)
				of->chosen_near = true;
			if (view == FIT_EMPTY || switches_good(&a, &again))
				return a.taken;
			offers_reset(&a);
			arena_back(&c->placer->mem, before);
			if (again)
				continue;
			cpus = cpus ? cpus : cpus_keep(&a);
			break;
		}
		offers_reset(&a);
		if (!cpus) {
			cpus = cpus_keep(&a);
			if (!largest_enough(&a, cpus))
				return NULL;
		}
		if (a.first)
			a.first = false;
		else if (!attempt_reduce(&a))
			break;
		if (kept)               /* nothing of a failed attempt is needed any more */
			arena_back(&c->placer->mem, before);
	}
	if (cpus && needs_neighbours(r))
		return choose_row(&a, cpus) ? a.taken : NULL;
	for (enum largest by = MOST_CPUS; cpus && by <= (!of ? MOST_CPUS : of->feeds ? MOST_FED : MOST_GPUS); by++)
		if (choose_largest(&a, cpus, by))
			return a.taken;
	return NULL;
}
