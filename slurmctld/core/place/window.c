/* SPDX-License-Identifier: Apache-2.0
 *
 * What reservations leave of the nodes for one request at one time. */
#include "slurmctld/core/state/resv.h"
#include "slurmctld/core/place/node_view.h"

#define YEAR_MIN (365 * 1440)

int64_t window_length_sec(const struct core *c, const struct requirements *r)
{
	int64_t deadline = r->job->rare->deadline;      /* beside a deadline --time-min does not count */
	uint32_t least = r->full_time || deadline ? 0 : r->job->rare->time_min_min;
	int64_t m = least && least != NO_VAL ? least : request_limit_min(c, r->job, r->part);

	if (deadline > c->now && (deadline - c->now) / 60 < m)
		m = (deadline - c->now) / 60;
	/* who takes turns with others is there so many times as long */
	if (c->conf->preemptmode & PREEMPT_MODE_GANG && r->part->max_share & ~SHARED_FORCE)
		m *= r->part->max_share & ~SHARED_FORCE;
	return (m > YEAR_MIN ? YEAR_MIN : m) * 60;
}

static void blocked_begin(struct core *c, struct requirements *r, struct resv_blocked *s)
{
	s->mem = &c->placer->mem;
	s->nodes = arena_zalloc(s->mem, bitset_sizeof(c->node_count));
	bitset_init(s->nodes, c->node_count);
	s->cores = NULL;
	s->whole = r->whole;
}

/* ---- gres -------------------------------------------------------------- */

/* Does the reservation know which devices of the type it has there?  That it has none is known
 * as well. */
static bool by_number(const struct node *n, uint32_t t, const uint64_t *kept, const uint64_t *devs)
{
	return devs && (n->gres[t].shared || n->gres[t].devs) && (!kept[t] || devs[t]);
}

/* Of a node's parts of devices nobody else gets any where devices are reserved, and it is not
 * known which. */
static bool kept_whole(const struct core *c, const struct node *n, uint32_t t, const uint64_t *kept,
		       const uint64_t *devs)
{
	for (uint32_t i = 0; n->gres[t].shared && i < c->gres_type_count; i++)
		if (kept[i] && streq(c->gres_name[i], "gpu") && !by_number(n, i, kept, devs))
			return true;
	return false;
}

/* Parts left of those devices of a shared type. */
static uint64_t parts_of(const struct node *n, uint32_t t, uint64_t devs, bool now)
{
	const struct gres_view v = {.live = now};
	uint64_t left = 0;

	for (uint32_t i = 0; n->gres[t].shared && i < n->devices->place_count; i++)
		if (n->devices->place[i].type == t && n->devices->place[i].devs & devs)
			left += gres_parts(&n->devices->place[i], &v);
	return left;
}

/* What a reservation keeps from this request, of one node.  Its own jobs have what it
 * reserves and no more, together; the others what it does not need. */
static void gres_keep(struct core *c, struct requirements *r, const struct resv *v, uint32_t i,
		      bool now)
{
	const struct node *n = c->node[i];
	const uint64_t *kept = resv_gres_of(v, i), *devs = resv_devs_of(v, i);
	const uint64_t *held = now ? share_resv_gres(c, v, n) : c->placer->zero_gres;
	struct gres_kept *block = r->blocked_gres[i];

	if (!block)
		block = r->blocked_gres[i] = gres_kept_new(c, &c->placer->mem);
	for (uint32_t t = 0; t < c->gres_type_count; t++) {
		uint64_t due = kept[t] > held[t] ? kept[t] - held[t] : 0;
		uint64_t used = now ? n->gres[t].used : 0, total = n->gres[t].total;
		uint64_t left = total > used ? total - used : 0;

		if (by_number(n, t, kept, devs) && r->own == v) {
			block->devs[t] |= ~devs[t];
			left = parts_of(n, t, devs[t], now);
			block->units[t] += left > due ? left - due : 0;
		} else if (by_number(n, t, kept, devs)) {
			gres_close(c, t, devs[t], block->devs);
		} else if (r->own != v) {
			block->units[t] += kept_whole(c, n, t, kept, devs) ? total : due;
		} else if (left > due && left - due > block->units[t]) {
			block->units[t] = left - due;
		}
	}
}

static void gres_keep_all(struct core *c, struct requirements *r, const struct resv *v, int64_t from)
{
	if (!r->blocked_gres)
		r->blocked_gres = arena_zalloc(&c->placer->mem, (c->node_count + 1) *
					       sizeof(*r->blocked_gres));
	bitset_foreach(i, v->nodes)
		if (resv_gres_of(v, i) && (v == r->own || !resv_goes_over(r->own, v, i)))
			gres_keep(c, r, v, i, from == c->now);
}

static void window_gres(struct core *c, struct requirements *r, int64_t from, int64_t to)
{
	const struct resv *own = r->own;

	if (!r->any_gres && !r->whole)
		return;
	for (const struct resv *v = c->resv_first; v; v = v->next)
		if (v != own && v->gres && v->nodes && resv_start(c, v) < to && resv_end(c, v) > from)
			gres_keep_all(c, r, v, from);
	/* A whole node comes with all its devices, also those that the job's reservation has left to nobody. */
	if (own && own->gres && own->nodes && !(own->flags & RESV_FLEX) && !r->whole)
		gres_keep_all(c, r, own, from);
}

static enum resv_answer window_ask(struct core *c, struct requirements *r, int64_t at)
{
	struct resv_blocked s;
	enum resv_answer a;

	r->closed = NULL;
	r->blocked_cores = NULL;
	r->blocked_gres = NULL;
	if (!c->resv_first && !job_str(r->job, JS_RESERVATION))
		return RESV_FREE;
	blocked_begin(c, r, &s);
	a = resv_window(c, r->job, r->part, r->own, at,
			at + window_length_sec(c, r), &s);
	if (a == RESV_CLOSED) {
		r->closed = s.nodes;
		r->blocked_cores = s.cores;
		window_gres(c, r, at, at + window_length_sec(c, r));
	}
	return a;
}

bool window_set(struct core *c, struct requirements *r, int64_t at)
{
	enum resv_answer a = window_ask(c, r, at);

	return a == RESV_FREE || a == RESV_CLOSED;
}

bool window_next_own(const struct core *c, struct requirements *r, struct resv_choice *at)
{
	at->length_sec = c->resv_first ? window_length_sec(c, r) : 0;
	while (resv_next_choice(c, r->job, at))
		if (resv_leads_to(c, r->job, at->own, r->part)) {
			r->own = at->own;
			return true;
		}
	return false;
}

uint32_t window_now(struct core *c, struct requirements *r, struct err_text *desc)
{
	switch (window_ask(c, r, c->now)) {
	case RESV_LATER:
	case RESV_OVER:
		return WAIT_RESERVATION;
	case RESV_MAINTAINED:
		err_set(desc, E_OK, "%s", NODES_MAINTAINED_TEXT);
		return WAIT_NODE_NOT_AVAIL;
	case RESV_FREE:
	case RESV_CLOSED:
		break;
	}
	if (r->closed && job_str(r->job, JS_RESERVATION) && bitset_subset(r->cand, r->closed)) {
		err_set(desc, E_OK, "%s", NODES_MAINTAINED_TEXT);
		return WAIT_NODE_NOT_AVAIL;
	}
	if (!r->closed || !r->must || !bitset_overlap(r->must, r->closed))
		return 0;
	if (job_str(r->job, JS_RESERVATION))
		return WAIT_RESERVATION;
	err_set(desc, E_OK, "ReqNodeNotAvail, May be reserved for other job");
	return WAIT_NODE_NOT_AVAIL;
}

/* Whose nodes is the job bound to? */
static bool resv_binds(const struct core *c, const struct resv *own)
{
	return own && own->nodes && !(own->flags & (RESV_FLEX | RESV_ANY_NODES)) &&
	       resv_is_active(c, own);
}

bool window_has_named(const struct core *c, const struct job *j, const struct part *p,
		      struct err_text *why)
{
	const char *names = job_str(j, JS_RESERVATION), *nodes = job_str(j, JS_REQ_NODES);
	struct bitset *set;
	bool has = false, some;

	if (!names || !nodes)
		return true;
	set = bitset_new(c->node_count);
	nodes_parse(c, nodes, set, NULL);
	some = bitset_count(set) > requirements_set32(j->min_nodes);    /* more nodes than the job wants: none is required */
	for (const struct resv *v = c->resv_first; v && !has; v = v->next)
		has = resv_listed(names, v->name) && resv_leads_to(c, j, v, p) &&
			(some || !resv_binds(c, v) || bitset_subset(set, v->nodes));
	bitset_free(set);
	if (!has)
		err_set(why, E_OK, "Problem using reservation");
	return has;
}

bool window_own_fits(struct core *c, struct requirements *r)
{
	const struct resv *own = job_str(r->job, JS_RESERVATION) ? r->own : NULL;
	struct placement pl;
	struct resv_blocked s;
	bool fits;

	/* what others have reserved of it may be given back */
	if (!resv_binds(c, own))
		return true;
	blocked_begin(c, r, &s);
	bitset_set_all(s.nodes);
	bitset_and_not(s.nodes, own->nodes);
	r->closed = s.nodes;
	fits = fit_request(c, r, FIT_EMPTY, &c->placer->mem, &pl) == E_OK;
	r->closed = NULL;
	return fits;
}

bool window_too_small(struct core *c, struct requirements *r)
{
	struct bitset **blocked = r->blocked_cores;
	struct gres_kept **gres = r->blocked_gres;
	bool small;

	r->blocked_cores = NULL;         /* for cores and gres a job only waits */
	r->blocked_gres = NULL;
	small = r->closed && bitset_overlap(r->cand, r->closed) &&
		!fit_up_possible(c, r, r->closed);
	r->blocked_cores = blocked;
	r->blocked_gres = gres;
	return small;
}

/* A type that the request asks for and the reservation keeps, or NULL. */
static const char *gres_kept(const struct core *c, const struct requirements *r,
			     const struct resv *v)
{
	bitset_foreach(i, r->cand) {
		const uint64_t *kept = resv_gres_of(v, i);

		for (uint32_t t = 0; kept && t < c->gres_type_count; t++) {
			const struct gres_need *g = &r->gres[t], *all = &r->gres[gres_bare(c, t)];

			if (kept[t] && (g->node || g->task || g->socket || g->job || all->node ||
					all->task || all->socket || all->job))
				return c->gres_name[t];
		}
	}
	return NULL;
}

bool window_gres_maintained(struct core *c, struct requirements *r, struct err_text *desc)
{
	struct gres_kept **gres = r->blocked_gres;
	bool kept;

	if (!gres || r->own || !r->any_gres || fit_up_possible(c, r, r->closed))
		return false;
	r->blocked_gres = NULL;
	kept = fit_up_possible(c, r, r->closed);
	r->blocked_gres = gres;
	for (const struct resv *v = c->resv_first; kept && v; v = v->next) {
		const char *name = v->flags & RESV_MAINT && v->gres && resv_is_active(c, v) ?
			gres_kept(c, r, v) : NULL;

		if (!name)
			continue;
		err_set(desc, E_OK, "ReqNodeNotAvail, gres/%s reserved for maintenance: %s", name,
			v->name);
		return true;
	}
	return false;
}

enum err sched_place_cores(struct core *c, const struct job *like, const struct part *p,
			   const struct bitset *nodes, struct bitset *must,
			   struct bitset **taken, struct gres_kept **gres, struct arena *mem,
			   struct placement *out)
{
	struct requirements r;
	enum err rc;

	c->placer->usable_valid = false;
	placer_reset(c);
	rc = request_build(c, like, p, &r, NULL);
	if (rc != E_OK)
		return rc;
	r.cand = nodes;
	r.must = must;
	r.blocked_cores = taken;
	r.blocked_gres = gres;
	r.own = NULL;
	r.by_number = true;
	r.whole = like->shared == JOB_SHARED_NONE;
	r.whole_user = r.share = false;
	r.rows = 1;
	r.min_nodes = like->min_nodes;
	r.max_nodes = like->max_nodes == NO_VAL ? UINT32_MAX : like->max_nodes;
	r.want_nodes = like->max_nodes == NO_VAL ? r.min_nodes : r.max_nodes;
	r.one_node = r.max_nodes == 1;
	r.max_cpus_node = INFINITE;
	return fit_request(c, &r, FIT_EMPTY, mem, out);
}
