/* SPDX-License-Identifier: Apache-2.0
 *
 * See earliest.h.  Changes nothing but the plan and scratch space. */
#include <stdlib.h>

#include "conf/topo.h"
#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/sched/preempt.h"
#include "wire/base/hostlist.h"
#include "slurmctld/core/state/license.h"
#include "slurmctld/core/state/resv.h"
#include "slurmctld/core/sched/earliest.h"
#include "slurmctld/core/sched/foresee.h"
#include "wire/proto/assoc.h"

#define TRIES_MAX 50            /* times tried one by one */
#define EVENT_WORK 8            /* an event of a profile costs as much as a look at so many nodes */
#define FAR_SEC   (10LL * 365 * 86400)

void plan_clear(struct plan *p)
{
	arena_reset(&p->mem);
	p->promises = NULL;
	p->end = &p->promises;
	p->count = 0;
}

void plan_fini(struct plan *p)
{
	profile_fini(&p->prof);
	arena_fini(&p->mem);
	arena_fini(&p->place);
}

void plan_renew(struct core *c, struct plan *p)
{
	profile_build(c, &p->prof, p->resolution_sec);
	for (const struct promise *m = p->promises; m; m = m->next)
		profile_add(c, &p->prof, m);
}

void plan_started(struct core *c, struct plan *p)
{
	if (!profile_started(c, &p->prof, p->resolution_sec))
		plan_renew(c, p);
}

int64_t plan_limit_sec(const struct core *c, const struct job *j, const struct part *part)
{
	uint32_t m = request_limit_min(c, j, part);
	int64_t soft = soft_limit_sec(c, j);

	if (soft)
		return soft;
	return m == INFINITE ? FAR_SEC : (int64_t)m * 60;
}

int64_t plan_length_sec(const struct core *c, const struct plan *p, const struct job *j,
			const struct part *part)
{
	int64_t limit = plan_limit_sec(c, j, part);

	return p->prof.expected ? foresee_length(c, j, limit) : limit;
}

static unsigned gres_flag(const struct requirements *r)
{
	return r->any_gres || r->whole ? PL_GRES : 0;
}

/* Nodes whose load decides: who wants blocks for himself asks for all that is in them. */
static const struct bitset *nodes_asked(struct core *c, const struct requirements *r,
					const struct bitset *cand)
{
	struct bitset *set;

	if (!r->alone)
		return cand;
	set = arena_zalloc(&c->placer->mem, bitset_sizeof(c->node_count));
	bitset_init(set, c->node_count);
	bitset_copy(set, cand);
	bitset_or(set, r->alone->nodes);
	return set;
}

/* Each partition counts its own sharers, so a sharing job takes no cores from those of other partitions.  Returns the nodes
 * with promises whose cores the request could take; NULL: it could take those of any promise. */
static const struct bitset *cores_contested(struct core *c, const struct plan *pl, const struct requirements *r, int64_t before)
{
	struct bitset *set;

	if (!share_crosses_parts(c, r) || r->whole_user || r->alone || c->conf->mcsplugin)
		return NULL;
	set = arena_zalloc(&c->placer->mem, bitset_sizeof(c->node_count));
	bitset_init(set, c->node_count);
	for (const struct promise *m = pl->promises; m; m = m->next)
		for (uint32_t i = 0; m->start < before && (!m->shares_in || m->shares_in == r->part->index + 1) && i < m->node_count; i++)
			bitset_set(set, m->node[i].node);
	return set;
}

/* Numbers do not protect a promise from a job that keeps its nodes for one user or label.  Nor do they on a node with
 * reserved cores: those that come free there may be of no use to who was promised. */
void promise_closes(struct core *c, const struct promise *m, const struct requirements *r, int64_t before, struct load *load)
{
	bool reserved = c->resv_first && r->blocked_cores && !r->own;
	const struct job *k = (r->whole_user || c->conf->mcsplugin || reserved) && m->start < before ? job_find(c, m->job_id) : NULL;
	bool shuts = k && share_job_shuts(c, r, k);

	for (const struct promise_node *n = m->node; k && n < m->node + m->node_count; n++)
		if (shuts || (reserved && r->blocked_cores[n->node] && !job_str(k, JS_RESERVATION)))
			load[n->node].cpus = c->node[n->node]->cpus;
}

void plan_loads(struct core *c, struct plan *pl, const struct requirements *r, int64_t limit)
{
	struct profile *p = &pl->prof;
	const struct bitset *contested = cores_contested(c, pl, r, c->now + limit);
	const struct bitset *set = nodes_asked(c, r, fit_open_nodes(c, r));

	profile_loads(c, p, r->part, set, c->now, c->now + limit, PL_PROMISES | gres_flag(r));
	bitset_foreach(i, set) {
		struct load *l = &p->load[i];
		const struct load *base = &p->base[i];

		l->cpus = l->cpus > base->cpus ? l->cpus - base->cpus : 0;
		l->mem = l->mem > base->mem ? l->mem - base->mem : 0;
		l->jobs = l->jobs > base->jobs ? l->jobs - base->jobs : 0;
		/* Joining others on their cores would keep these in use beyond those others' ends. */
		if (r->share && c->node[i]->sharing_jobs && profile_is_promised(p, i, c->now + limit))
			l->cpus = c->node[i]->cpus;
		if (contested && !bitset_test(contested, i))
			l->cpus = 0;
	}
	for (const struct promise *m = pl->promises; m; m = m->next)
		promise_closes(c, m, r, c->now + limit, p->load);
	c->placer->extra = p->load;
}

/* Now, for so long, beside all promises. */
static enum err plan_now(struct core *c, struct plan *p, struct requirements *r, int64_t limit_sec,
			 struct placement *out)
{
	struct gate_ask t = { .mem = &p->place, .place = out, .plan = p, .limit_sec = limit_sec };
	enum err e = gate_place(c, r, &t);

	if (e == E_ACCOUNTING_POLICY)
		p->refused = t.reason;
	return e;
}

/* In r->own, or outside of all reservations. */
static enum err request_in(struct core *c, struct plan *p, struct requirements *r, int64_t at,
			   int64_t limit, struct placement *out)
{
	struct arena_mark before;
	enum err e;

	r->closed = NULL;
	r->blocked_cores = NULL;
	r->blocked_gres = NULL;
	if (limit && !window_set(c, r, at))
		return E_NODES_BUSY;
	before = arena_mark(&c->placer->mem);
	profile_loads(c, &p->prof, r->part, nodes_asked(c, r, r->cand), at, limit ? at + limit : at + 1,
		      gres_flag(r) | (limit ? PL_PROMISES : 0) | (r->share ? PL_SHARES : 0));
	profile_loads_for(c, &p->prof, r, at);
	c->placer->load = p->prof.load;
	c->placer->load_cores = profile_cores_at(c, &p->prof, r, at);
	c->placer->load_devices = profile_devices_at(c, &p->prof, r, at);
	c->placer->coming = profile_nodes_at(c, &p->prof, at);
	c->placer->busy_first = p->busy_first;
	e = fit_request(c, r, FIT_LOAD, &p->place, out);
	c->placer->busy_first = false;
	c->placer->load = NULL;
	c->placer->load_cores = NULL;
	c->placer->load_devices = NULL;
	arena_back(&c->placer->mem, before);
	return e;
}

/* In any reservation that is open to it then.  limit 0: at that time, were nothing promised or reserved. */
static enum err request_at(struct core *c, struct plan *p, struct requirements *r, int64_t at,
			   int64_t limit, struct placement *out)
{
	struct resv_choice in = { .when = at };
	const struct resv *first = r->own;
	enum err e = E_NODES_BUSY;

	if (!limit || !c->resv_first)
		return request_in(c, p, r, at, limit, out);
	in.magnets = conf_sub_set(c->conf, CONF_SUB(schedulerparameters, bf_allow_magnetic_slot));
	while (e != E_OK && window_next_own(c, r, &in))
		if (licenses_free_in(c, r->job, r->own) || !licenses_free(c, r->job))
			e = request_in(c, p, r, at, limit, out);
	r->own = first;
	return e;
}

static bool ask_at(struct core *c, struct plan *p, const struct ask *k, int64_t at, bool promises)
{
	if (k->het)
		return plan_het(c, p, k->het, at, promises);
	return request_at(c, p, k->r, at, promises ? k->limit : 0, k->out) == E_OK;
}

static int64_t promise_end_after(const struct plan *p, int64_t after)
{
	int64_t best = INT64_MAX;

	for (const struct promise *m = p->promises; m; m = m->next)
		if (m->end > after && m->end < best)
			best = m->end;
	return best;
}

/* The next time after t at which more may be free. */
static int64_t change_after(const struct core *c, const struct plan *p, int64_t t, uint32_t *at)
{
	const struct profile *f = &p->prof;
	int64_t next = promise_end_after(p, t), edge = resv_next_edge(c, t);

	while (*at < f->time_count && f->time[*at] <= t)
		(*at)++;
	if (*at < f->time_count && f->time[*at] < next)
		next = f->time[*at];
	return edge < next ? edge : next;
}

/* The first end at which there may be enough CPUs, on whatever nodes: a sum is cheaper than to look
 * at the nodes. */
static uint32_t first_chance(const struct core *c, struct plan *p, const struct ask *k)
{
	const struct requirements *r = k->r;

	if (k->het || !p->prof.time_count || r->overcommit || r->share || r->rows > 1 ||
	    c->placer->alone_jobs)
		return 0;
	return profile_first_with(c, &p->prof, r->min_cpus);
}

static int64_t horizon_of(const struct core *c, const struct plan *p, const struct ask *k)
{
	return c->now + (k->must ? FAR_SEC : p->window_sec);
}

/* All ends after t are tried, and when it must be, after many of them in growing strides.  lo: no end before
 * that one is later than t. */
static enum err first_after(struct core *c, struct plan *p, const struct ask *k, int64_t t, uint32_t lo, int64_t *start)
{
	int64_t horizon = horizon_of(c, p, k), stride = 60;

	for (uint32_t tries = 0; tries < TRIES_MAX || k->must; tries++) {
		int64_t next = change_after(c, p, t, &lo);

		if (next == INT64_MAX || next > horizon)
			return E_NODES_BUSY;
		if (tries >= TRIES_MAX) {
			if (next < t + stride)
				next = t + stride;
			stride *= 2;
		}
		t = next;
		if (ask_at(c, p, k, t, true)) {
			*start = t;
			return E_OK;
		}
	}
	return E_NODES_BUSY;
}

/* Were there no promises, more would be free at every later end: the first end that
 * can do is found by halving, and the search goes on from there. */
enum err plan_earliest(struct core *c, struct plan *p, const struct ask *k, int64_t *start)
{
	const struct profile *f = &p->prof;
	uint32_t lo = 0, hi = f->time_count;
	int64_t t = c->now, horizon = horizon_of(c, p, k);

	if (k->from > c->now) {
		*start = k->from;
		return k->from <= horizon && ask_at(c, p, k, k->from, true) ? E_OK : first_after(c, p, k, k->from, 0, start);
	}
	lo = first_chance(c, p, k);
	if (lo < hi && ask_at(c, p, k, f->time[lo], false)) {   /* nearly always it is that one */
		*start = f->time[lo];
		/* where nothing is promised or reserved, to ask beside all that is to ask again */
		if (!p->promises && !c->resv_first && !k->het && *start <= horizon)
			return E_OK;
		hi = lo;
	} else if (lo < hi) {
		lo++;
	}
	while (lo < hi) {
		uint32_t mid = lo + (hi - lo) / 2;

		if (ask_at(c, p, k, f->time[mid], false))
			hi = mid;
		else
			lo = mid + 1;
	}
	/* it may fit now but for a promise: then its end is what counts */
	if (lo > 0)
		t = f->time[lo - 1];
	return first_after(c, p, k, t, lo, start);
}

int64_t plan_gap_sec(struct core *c, struct plan *p, struct requirements *r, int64_t least_sec,
		     int64_t most_sec)
{
	int64_t can = least_sec;
	struct placement pl;

	if (can >= most_sec || !p->promises || plan_now(c, p, r, can, &pl))
		return 0;
	for (const struct promise *m = p->promises; m; m = m->next) {
		int64_t sec = (m->start - c->now) / 60 * 60;

		if (sec > can && sec < most_sec && plan_now(c, p, r, sec, &pl) == E_OK)
			can = sec;
	}
	return can;
}

/* --time-min: place the request now though others are in its way later, for as long as
 * they leave it.  E_NODES_BUSY: not even for that, or it has a deadline, which alone shortens it. */
static enum err plan_shorter(struct core *c, struct plan *p, struct requirements *r,
			     int64_t *limit_sec, struct placement *out)
{
	uint32_t least = r->job->rare->time_min_min;
	int64_t can = least && least != NO_VAL && !r->job->rare->deadline ?
		plan_gap_sec(c, p, r, (int64_t)least * 60, *limit_sec) : 0;

	if (!can || plan_now(c, p, r, can, out))
		return E_NODES_BUSY;
	*limit_sec = can;
	out->limit_min = (uint32_t)(can / 60);
	return E_OK;
}

/* NoReserve: it is there to be preempted, so it may start on what is promised to others. */
static bool fills_gaps(const struct core *c, const struct job *j)
{
	return assoc_lifts(c, j, QOS_NO_RESERVE) && preempt_enabled(c);
}

/* Now, for all its time or else for less. */
static enum err plan_start(struct core *c, struct plan *p, struct requirements *r, int64_t *limit_sec, struct placement *out)
{
	return plan_now(c, p, r, fills_gaps(c, r->job) ? 60 : *limit_sec, out) == E_OK ? E_OK : plan_shorter(c, p, r, limit_sec, out);
}

/* Nodes are not kept for a job that would be refused them: whole nodes may be more than it may have, and what it asks
 * for less than it must. */
static bool within_limits(struct core *c, struct plan *p, const struct requirements *r, struct placement *pl)
{
	uint32_t reason = fit_limit_broken(c, r, &p->place, pl);

	if (reason)
		p->refused = reason;
	return !reason;
}

static int64_t turn_in(const struct plan *p, const struct part *part)
{
	int64_t t = p->not_before;

	for (const struct promise *m = p->in_order ? p->promises : NULL; m; m = m->next)
		for (uint32_t i = 0; m->start > t && i < m->node_count; i++)
			if (bitset_test(part->nodes, m->node[i].node))
				t = m->start;
	return t;
}

static bool may_preempt_any(struct core *c, const struct job *j, const struct part *part)
{
	if (!preempt_enabled(c) || (part && !preempt_has_below(c, j, part)))
		return false;
	for (const struct holder *h = c->placer->holders; h; h = h->next) {
		c->placer->work++;
		if (preempt_frees_at(c, j, part, h->job))
			return true;
	}
	return false;
}

enum err plan_earliest_of(struct core *c, struct plan *p, const struct ask *k, int64_t *start)
{
	const struct job *j = k->het ? k->het->job[0] : k->r->job;
	const struct part *part = k->het ? NULL : k->r->part;
	enum err e;

	if (!k->must || !p->preempts || !may_preempt_any(c, j, part))
		return plan_earliest(c, p, k, start);
	p->prof.claimant = j;
	p->prof.claimant_in = part;
	plan_renew(c, p);
	e = plan_earliest(c, p, k, start);
	p->prof.claimant = NULL;
	plan_renew(c, p);
	c->placer->work += 2 * (c->node_count + (uint64_t)p->prof.ev_count * EVENT_WORK);
	return e;
}

static enum err plan_parts(struct core *c, struct plan *p, const struct job *j,
			   struct part *const *part, uint32_t parts, bool later, bool must,
			   struct plan_answer *out)
{
	struct placement pl;
	int64_t start;

	out->start = INT64_MAX;
	for (uint32_t i = 0; i < parts; i++) {
		int64_t limit = plan_length_sec(c, p, j, part[i]);
		struct requirements r;
		struct ask k = {.from = turn_in(p, part[i]), .r = &r, .limit = limit, .out = &pl, .must = must};
		uint32_t wait = job_may_start(c, j, part[i]);

		if (wait && !job_wait_is_planned(wait))
			continue;
		arena_reset(&c->placer->mem);
		if (request_build(c, j, part[i], &r, NULL))
			continue;
		if (!wait && k.from <= c->now && plan_start(c, p, &r, &limit, &pl) == E_OK) {
			*out = (struct plan_answer){c->now, limit, pl};
			return E_OK;
		}
		if (later && plan_earliest_of(c, p, &k, &start) == E_OK && start < out->start && within_limits(c, p, &r, &pl))
			*out = (struct plan_answer){start, limit, pl};
	}
	return out->start == INT64_MAX ? E_NODES_BUSY : E_OK;
}

enum err plan_job(struct core *c, struct plan *p, const struct job *j, struct part *const *part,
		  uint32_t parts, bool later, bool must, struct plan_answer *out)
{
	uint32_t alike = prefers_among_parts(c, j, part, parts);

	p->refused = 0;
	if (alike) {
		enum err e;

		c->placer->preferred_only = true;
		e = plan_parts(c, p, j, part, alike, false, must, out);
		c->placer->preferred_only = false;
		if (e == E_OK)
			return e;
	}
	return plan_parts(c, p, j, part, parts, later, must, out);
}

/* ---- heterogeneous jobs ------------------------------------------------ */
struct het_when {
	struct plan *p;
	int64_t at;                     /* 0: now */
	bool promises;
};

static bool het_one(struct core *c, struct job *j, struct placement *pl, void *arg)
{
	const struct het_when *w = arg;
	struct part *part[JOB_PARTS_MAX];
	uint32_t n = job_parts(c, j, part, JOB_PARTS_MAX);

	for (uint32_t i = 0; i < n; i++) {
		int64_t limit = plan_length_sec(c, w->p, j, part[i]);
		uint32_t wait = job_may_start(c, j, part[i]);
		struct requirements r;
		enum err e;

		arena_reset(&c->placer->mem);
		if ((wait && (!w->at || !job_wait_is_planned(wait))) ||
		    request_build(c, j, part[i], &r, NULL))
			continue;
		if (!w->at)
			e = plan_start(c, w->p, &r, &limit, pl);
		else
			e = request_at(c, w->p, &r, w->at, w->promises ? limit : 0, pl);
		if (e == E_OK && (!w->at || !w->promises || within_limits(c, w->p, &r, pl)))
			return true;
	}
	return false;
}

bool plan_het(struct core *c, struct plan *p, struct het *h, int64_t at, bool promises)
{
	struct het_when w = {p, at, promises};

	return het_place(c, h, het_one, &w);
}

/* ---- promises ---------------------------------------------------------- */
void plan_add(struct core *c, struct plan *p, struct promise *m)
{
	m->next = NULL;
	*p->end = m;
	p->end = &m->next;
	p->count++;
	profile_add(c, &p->prof, m);
}

void plan_remove(struct plan *p, const struct promise *m)
{
	struct promise **at = &p->promises;

	while (*at && *at != m)
		at = &(*at)->next;
	if (!*at)
		return;
	*at = m->next;
	if (!*at)
		p->end = at;
	p->count--;
}

struct promise *plan_promise(struct core *c, struct plan *p, const struct job *j,
			     const struct sched_key *key, const struct placement *pl,
			     int64_t start, int64_t limit_sec)
{
	struct promise *m = promise_new(c, &p->mem, j, key, pl, start, start + limit_sec);

	plan_add(c, p, m);
	return m;
}

char *placement_nodes(struct core *c, const struct placement *pl)
{
	return node_shares_text(c, pl->share, pl->node_count, true);
}
