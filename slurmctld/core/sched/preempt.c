/* SPDX-License-Identifier: Apache-2.0
 *
 * The choice of those who make room.  Candidates are put in order, least important
 * first; the shortest beginning of that list without which the job fits is found by
 * halving, and whoever of it is not needed after all is spared: by trials one by one,
 * and before that, where they are many, by where they run.  Changes nothing but
 * scratch space; what happens to them is the core's (core/job/preempt.c). */
#include <stdlib.h>

#include "conf/suboptions.h"
#include "conf/topo.h"
#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/sched/sched_i.h"
#include "slurmctld/core/sched/preempt.h"
#include "slurmctld/core/state/license.h"
#include "slurmctld/core/state/resv.h"

#define SPARE_TRIES 64          /* how many are tried to be spared */
#define ALONE_TRIES 32          /* candidates tried each by itself */
#define CLEAN_SEC   60          /* those who left are cleaned up after */

/* Where the job (one of its components) could run, and its standing there. */
struct claim {
	const struct job *job;
	const struct part *part;
	struct preempt_rank rank;
};

struct candidate {
	struct job *job;
	uint32_t rank, nodes;
	uint16_t mode;
	bool gone;                      /* as the trial has it */
	enum { ON_THE_GROUND, HAS_LICENSES, ELSEWHERE } use;    /* to the job, at the place that it would get */
	int64_t start;
};

/* A question: would it fit, were these gone? */
struct trial {
	struct core *c;
	struct job *job;
	struct part *part;              /* NULL: components, each in its own */
	struct requirements r;          /* of a single job */
	struct het het;                 /* of components */
	struct profile *p;
	const struct plan *plan;        /* promises that it must not be in the way of, or NULL */
	int64_t leave_sec;              /* they need that long to go */
	bool going;                     /* jobs make room already */
	bool over;                      /* so do some who were promised their start */
	bool licenses;                  /* it waits for some that others have */
	bool shared_or_stopped;         /* some job shares its cores, or has given them up */
	bool preferred;                 /* only the nodes of --prefer count */
	struct bitset *coming;          /* the usable nodes less those that hang in an Epilog or whose slurmd leaves; NULL: all */
	struct claim *claim;
	uint32_t claims;
	struct candidate *v;
	uint32_t all;
	struct placement *place;        /* where it fits, by the last trial that did */
};

/* ---- candidates -------------------------------------------------------- */
/* Least important first: lower rank; then fewer nodes, and of those the one that
 * loses least.  With youngest_first only the time counts. */
static int candidate_cmp(const void *x, const void *y)
{
	const struct candidate *a = x, *b = y;

	if (a->use != b->use)
		return a->use < b->use ? -1 : 1;
	if (a->rank != b->rank)
		return a->rank < b->rank ? -1 : 1;
	if (a->nodes != b->nodes)
		return a->nodes < b->nodes ? -1 : 1;
	if (a->start != b->start)
		return a->start > b->start ? -1 : 1;
	return a->job->id < b->job->id ? 1 : a->job->id > b->job->id ? -1 : 0;
}

static bool youngest_first(const struct core *c)
{
	return conf_sub_set(c->conf, CONF_SUB(preemptparameters, youngest_first)) ||
		conf_sub_set(c->conf, CONF_SUB(schedulerparameters, preempt_youngest_first));
}

static bool strict_order(const struct core *c)
{
	return conf_sub_set(c->conf, CONF_SUB(preemptparameters, strict_order)) ||
		conf_sub_set(c->conf, CONF_SUB(schedulerparameters, preempt_strict_order));
}

static bool may_take(const struct core *c, const struct preempt_rank *mine, const struct job *j,
		     const struct job *k)
{
	int64_t from = preempt_gives_way_from(c, mine, j, k);

	if (from > c->now && from < c->sched->preempt_at)       /* whoever waits for it is looked at again then */
		c->sched->preempt_at = from;
	return from == c->now;
}

/* Can only jobs on the nodes that the request names be in its way?  Licenses and whole blocks may be held elsewhere. */
static bool only_named_count(const struct core *c, const struct requirements *r)
{
	return r->must && bitset_count(r->must) == (r->one_node ? 1 : r->max_nodes) &&
		!job_str(r->job, JS_LICENSES) && !r->alone && !c->placer->alone_jobs;
}

static bool holds_in(const struct job *k, const struct part *p)
{
	for (; k; k = k->ties->het_next)
		if (k->alloc && bitset_overlap(k->alloc->nodes, p->nodes))
			return true;
	return false;
}

static bool holds_any_of(const struct job *k, const struct bitset *nodes)
{
	for (; k; k = k->ties->het_next)
		for (uint32_t i = 0; k->alloc && i < k->alloc->node_count; i++)
			if (bitset_test(nodes, k->alloc->share[i].node))
				return true;
	return false;
}

/* Whoever of the components might get something of it must have the right to. */
static bool may_go(const struct trial *t, const struct job *k)
{
	bool there = false;

	for (uint32_t i = 0; i < t->claims; i++) {
		const struct claim *m = &t->claim[i];
		bool in = holds_in(k, m->part);

		if ((in || t->licenses) && !may_take(t->c, &m->rank, m->job, k))
			return false;
		there |= in;
	}
	return there || (t->licenses && licenses_shared(t->job, k));
}

static void candidates_find(struct trial *t)
{
	struct core *c = t->c;
	const struct bitset *named = t->part && only_named_count(c, &t->r) ? t->r.must : NULL;
	bool youngest = youngest_first(c);

	t->v = arena_alloc(&c->sched->preempt_mem, (c->placer->holder_count + 1) * sizeof(*t->v));
	t->all = 0;
	for (const struct holder *e = c->placer->holders; e; e = e->next) {
		struct job *k = e->job;
		struct preempt_rank r;

		if ((named && !holds_any_of(k, named)) || !preempt_would_free(c, k) || het_is_part(k) || !may_go(t, k))
			continue;
		preempt_rank_of(c, k, NULL, &r);
		t->v[t->all++] = (struct candidate){
			.job = k, .rank = youngest ? 0 : r.rank, .mode = preempt_mode_of(c, k),
			.nodes = youngest ? 0 : k->alloc->node_count, .start = k->start_time};
		if (k->ties->het_next || k->rare->warn_flags & KILL_JOB_RESV)
			r.grace_sec = preempt_grace(c, k, t->job);
		if (r.grace_sec + CLEAN_SEC > t->leave_sec &&
		    t->v[t->all - 1].mode != PREEMPT_MODE_SUSPEND)
			t->leave_sec = r.grace_sec + CLEAN_SEC;
	}
	qsort(t->v, t->all, sizeof(*t->v), candidate_cmp);
}

/* ---- would it fit? ----------------------------------------------------- */
/* A suspended job keeps its memory and devices. */
static void trial_weigh(struct trial *t, struct candidate *v, bool there)
{
	v->gone = !there;
	t->c->placer->work += v->job->alloc->node_count;
	for (const struct job *k = v->job; k; k = k->ties->het_next)
		if (k->alloc) {
			profile_weigh(t->c, t->p, k, v->mode != PREEMPT_MODE_SUSPEND, there);
			k->alloc->gone_in = there ? 0 : t->c->placer->trials;
			k->alloc->gone_whole = v->mode != PREEMPT_MODE_SUSPEND;
		}
}

/* Numbers do not tell whether what is free is of use: shards keep a GPU from others, a GPU may be bound to
 * cores, and a job may want its cores on certain sockets. */
static void trial_lift(struct core *c, bool back)
{
	fit_prepare(c);         /* what is noted of the nodes outlasts the trial */
	for (const struct holder *e = c->placer->holders; e; e = e->next)
		if (e->job->alloc && e->job->alloc->gone_in == c->placer->trials)
			alloc_lift(c, e->job, e->job->alloc->gone_whole, back);
	c->placer->trial_lifted = !back;
}

static bool some_cores_are_reserved(const struct core *c)
{
	for (const struct resv *v = c->resv_first; v; v = v->next)
		if (v->core_text)
			return true;
	return false;
}

/* Does it matter which cores and devices are free, and not only how many? */
static bool must_lift(const struct trial *t, const struct requirements *r)
{
	return t->shared_or_stopped || r->any_gres || r->tps || r->cfg_cores > 1 || r->cfg_sockets > 1 || r->cr_type & CR_SOCKET ||
		r->max_cpus_socket != INFINITE || some_cores_are_reserved(t->c);
}

static void loads_with_promises(const struct trial *t, const struct requirements *r)
{
	struct core *c = t->c;
	int64_t end = c->now + plan_limit_sec(c, r->job, r->part) + t->leave_sec;

	profile_loads(c, t->p, r->part, r->alone ? r->alone->nodes : r->cand, c->now, end, PL_PROMISES | (r->any_gres || r->whole ? PL_GRES : 0));
	for (const struct promise *m = t->plan->promises; m; m = m->next)
		if (!t->over || !preempt_ignores(c, t->job, t->part, m))
			promise_closes(c, m, r, end, t->p->load);
}

static bool fits_in_any_window(const struct trial *t, struct requirements *r, struct placement *out)
{
	struct core *c = t->c;

	for (struct resv_choice at = { .when = c->now, .magnets = true }; window_next_own(c, r, &at);) {
		if (!window_set(c, r, c->now) || (!t->licenses && !licenses_free_in(c, r->job, r->own)))
			continue;
		stopped_keep_cores(c, r);
		if (t->plan)
			loads_with_promises(t, r);
		if (fit_request(c, r, FIT_LOAD, &c->sched->preempt_mem, out) == E_OK)
			return true;
	}
	return false;
}

/* One request beside what is left. */
static bool request_fits(struct trial *t, struct requirements r, struct placement *out)
{
	bool exact = must_lift(t, &r), fits;
	struct core *c = t->c;
	const struct arena_mark before = arena_mark(&c->placer->mem);

	if (t->preferred && r.prefers)
		request_prefer(&r);
	c->placer->load = t->plan ? t->p->load : t->p->base;
	c->placer->coming = t->coming ? t->coming : c->placer->usable;
	c->placer->trial = c->placer->trials;
	if (exact)
		trial_lift(c, false);
	fits = fits_in_any_window(t, &r, out);
	if (exact)
		trial_lift(c, true);
	c->placer->trial = 0;
	c->placer->load = NULL;
	arena_back(&c->placer->mem, before);
	return fits;
}

static bool component_fits(struct core *c, struct job *j, struct placement *out, void *arg)
{
	struct part *part[JOB_PARTS_MAX];
	uint32_t n = job_parts(c, j, part, JOB_PARTS_MAX);

	for (uint32_t i = 0; i < n; i++) {
		uint32_t wait = job_may_start(c, j, part[i]);
		struct requirements r;

		arena_reset(&c->placer->mem);
		if ((!wait || job_wait_is_planned(wait)) &&
		    !request_build(c, j, part[i], &r, NULL) && request_fits(arg, r, out))
			return true;
	}
	return false;
}

/* Whoever waits for the room of a completing job is looked at again when that counts as hung. */
static bool hangs(struct core *c, const struct job *j)
{
	int64_t due = cleaning_hangs_at(c, j);

	if (due > c->now && due < c->sched->preempt_at)
		c->sched->preempt_at = due;
	return due <= c->now;
}

/* The trial's own set of nodes, from which some are to be taken. */
static struct bitset *coming_of(struct trial *t)
{
	struct core *c = t->c;

	if (!t->coming) {
		t->coming = arena_alloc(&c->sched->preempt_mem, bitset_sizeof(c->node_count));
		bitset_init(t->coming, c->node_count);
		bitset_copy(t->coming, c->placer->usable);
	}
	return t->coming;
}

/* A job may wait for a node whose slurmd is about to end, but nobody gives way for that node: no new slurmd may come. */
static void close_leaving_nodes(struct trial *t)
{
	bitset_foreach(i, t->c->placer->usable)
		if (t->c->node[i]->leaving)
			bitset_clear(coming_of(t), i);
}

/* Those who were stopped keep their licenses. */
static bool licenses_suffice(struct trial *t)
{
	struct core *c = t->c;
	const struct job **gone = arena_alloc(&c->sched->preempt_mem,
					      (c->placer->holder_count + 1) * sizeof(*gone));
	uint32_t n = 0;

	for (const struct holder *e = c->placer->holders; e; e = e->next)
		if (preempt_is_going(e->job) && !hangs(c, e->job))
			gone[n++] = e->job;
	for (uint32_t i = 0; i < t->all; i++)
		for (const struct job *k = t->v[i].job; k && t->v[i].gone &&
		     t->v[i].mode != PREEMPT_MODE_SUSPEND; k = k->ties->het_next)
			gone[n++] = k;
	for (const struct job *k = t->job; k; k = k->ties->het_next)
		if (!licenses_free_without(c, k, gone, n))
			return false;
	return true;
}

static bool trial_fits(struct trial *t)
{
	struct placement pl;

	if (t->licenses && !licenses_suffice(t))
		return false;
	if (t->part) {
		if (!request_fits(t, t->r, &pl))
			return false;
		t->place[0] = pl;
		return true;
	}
	if (!het_place(t->c, &t->het, component_fits, t))
		return false;
	memcpy(t->place, t->het.pl, t->het.count * sizeof(*t->place));
	return true;
}

/* Takes the first n candidates out of the trial, and puts back the others up to `among`. */
static void first_go(struct trial *t, uint32_t n, uint32_t among)
{
	for (uint32_t i = 0; i < among; i++)
		if (t->v[i].gone != (i < n))
			trial_weigh(t, &t->v[i], i >= n);
}

/* One that does it alone is better than several, if it is no more important than they
 * are.  n of them are gone before; afterwards that one is, or nobody. */
static uint32_t one_alone(struct trial *t, uint32_t n)
{
	struct candidate *v = t->v;
	uint32_t rank = v[n - 1].rank;

	first_go(t, 0, n);
	for (uint32_t i = 0; i < t->all && i < ALONE_TRIES && v[i].rank <= rank; i++) {
		bool fits;

		trial_weigh(t, &v[i], false);
		fits = trial_fits(t);
		if (fits) {
			struct candidate first = v[0];

			v[0] = v[i];
			v[i] = first;
			return 1;
		}
		trial_weigh(t, &v[i], true);
	}
	return n;
}

/* The most important are spared first. */
static uint32_t spare_some(struct trial *t, uint32_t n)
{
	struct candidate *v = t->v;
	uint32_t tries = 0;

	first_go(t, n, n);
	for (uint32_t i = n; i-- > 0 && n > 1 && tries < SPARE_TRIES; tries++) {
		struct candidate spared;

		trial_weigh(t, &v[i], true);
		if (!trial_fits(t)) {
			trial_weigh(t, &v[i], false);
			continue;
		}
		spared = v[i];
		memmove(&v[i], &v[i + 1], (n - i - 1) * sizeof(*v));
		v[--n] = spared;
	}
	return n;
}

/* How many candidates, from the first on, have to go, where lo do not suffice and hi do. */
static uint32_t fewest_of(struct trial *t, uint32_t lo, uint32_t hi)
{
	uint32_t among = hi;

	while (hi - lo > 1) {
		uint32_t mid = lo + (hi - lo) / 2;

		first_go(t, mid, among);
		if (trial_fits(t))
			hi = mid;
		else
			lo = mid;
	}
	first_go(t, hi, among);
	return hi;
}

/* How many candidates, from the first on, have to go; 0: not even all would do. */
static uint32_t enough_of(struct trial *t)
{
	first_go(t, 1, 1);
	if (trial_fits(t))
		return 1;
	first_go(t, t->all, t->all);
	return t->all > 1 && trial_fits(t) ? fewest_of(t, 1, t->all) : 0;
}

/* Moves the candidates that are gone, of the first n, to the front of the list; returns how many they are. */
static uint32_t gone_first(struct trial *t, uint32_t n)
{
	uint32_t gone = 0;

	for (uint32_t i = 0; i < n; i++)
		if (t->v[i].gone) {
			struct candidate there = t->v[gone];

			t->v[gone++] = t->v[i];
			t->v[i] = there;
		}
	return gone;
}

/* Spares candidates that do not run on the job's ground: before one node of thousands is empty, the list has taken
 * a job from most of the others. */
static uint32_t spare_elsewhere(struct trial *t, uint32_t n, const struct ground *g)
{
	uint32_t near = 0;

	for (struct candidate *v = t->v; v < t->v + n; v++) {
		v->use = ground_is_touched(t->c, g, v->job) ? ON_THE_GROUND :
			t->licenses && licenses_shared(t->job, v->job) ? HAS_LICENSES : ELSEWHERE;
		near += v->use == ON_THE_GROUND;
	}
	qsort(t->v, n, sizeof(*t->v), candidate_cmp);
	first_go(t, near, n);
	n = trial_fits(t) ? near : fewest_of(t, near, n);
	for (uint32_t i = 0; i < n; i++)
		t->v[i].use = ON_THE_GROUND;
	qsort(t->v, n, sizeof(*t->v), candidate_cmp);
	return n;
}

/* Spares candidates that leave enough of their nodes by numbers, if one trial for all of them agrees. */
static uint32_t spare_beside(struct trial *t, uint32_t n, const struct ground *g)
{
	for (uint32_t i = n; i-- > 0;) {
		struct candidate *v = &t->v[i];

		if (t->licenses && licenses_shared(t->job, v->job))
			continue;
		trial_weigh(t, v, true);
		if (!ground_has_room(t->c, g, t->p->base, v->job))
			trial_weigh(t, v, false);
	}
	if (!trial_fits(t))
		first_go(t, n, n);
	return gone_first(t, n);
}

/* Spares candidates where there are more than can be tried one by one. */
static uint32_t spare_many(struct trial *t, uint32_t n)
{
	struct ground g;

	ground_take(t->c, &t->c->sched->preempt_mem, t->job, t->place, &g);
	n = spare_elsewhere(t, n, &g);
	if (n <= SPARE_TRIES)
		return n;
	ground_take(t->c, &t->c->sched->preempt_mem, t->job, t->place, &g);
	return spare_beside(t, n, &g);
}

static void claims_find(struct trial *t)
{
	struct core *c = t->c;
	uint32_t components = 0, most = t->part ? 1 : c->part_count < JOB_PARTS_MAX ? c->part_count : JOB_PARTS_MAX;

	for (const struct job *k = t->job; k; k = k->ties->het_next)
		components++;
	t->place = arena_zalloc(&c->sched->preempt_mem, components * sizeof(*t->place));
	t->claim = arena_alloc(&c->sched->preempt_mem, components * most * sizeof(*t->claim));
	t->claims = 0;
	for (const struct job *k = t->job; k; k = k->ties->het_next) {
		struct part *part[JOB_PARTS_MAX] = { t->part };
		uint32_t n = t->part ? 1 : job_parts(c, k, part, most);

		for (uint32_t i = 0; i < n; i++) {
			struct claim *m = &t->claim[t->claims++];

			m->job = k;
			m->part = part[i];
			preempt_rank_of(c, k, part[i], &m->rank);
		}
	}
}

bool preempt_ignores(const struct core *c, const struct job *j, const struct part *p,
		     const struct promise *m)
{
	const struct job *k = job_find(c, m->job_id);
	struct preempt_rank mine, its;

	/* By tiers whoever is ahead cannot be one who gives way. */
	if (!k || !preempt_by_qos(c))
		return false;
	preempt_rank_of(c, j, p, &mine);
	preempt_rank_of(c, k, NULL, &its);
	return its.mode && preempt_allowed(c, &mine, j->priority, &its, k->priority);
}

/* What is in use, without those who are leaving. */
static void trial_loads(struct trial *t)
{
	struct core *c = t->c;
	struct sched *s = c->sched;

	if (!s->preempt_profile)
		s->preempt_profile = mem_zalloc(sizeof(*s->preempt_profile));
	t->p = s->preempt_profile;
	profile_build(c, t->p, 1);
	c->placer->trials += c->placer->trials == UINT32_MAX ? 2 : 1;
	c->placer->trial_owners = false;
	for (const struct holder *e = c->placer->holders; e && !t->shared_or_stopped; e = e->next)
		t->shared_or_stopped = e->job->alloc && (e->job->alloc->shares || e->job->alloc->yields_cores);
	if (t->shared_or_stopped)
		profile_weigh_anew(c, t->p);
	for (const struct holder *e = c->placer->holders; e; e = e->next) {
		c->placer->trial_owners |= job_owns(e->job);
		if (!preempt_is_going(e->job) || !e->job->alloc)
			continue;
		if (hangs(c, e->job)) {
			if (c->conf->epilog.count && e->job->alloc->completing)
				bitset_and_not(coming_of(t), e->job->alloc->completing);
			continue;
		}
		profile_weigh(c, t->p, e->job, true, false);
		e->job->alloc->gone_in = c->placer->trials;
		e->job->alloc->gone_whole = true;
		t->going = true;
	}
	if (!t->plan)
		return;
	/* As if nobody ended: then no promise is found to have more room than it has. */
	profile_forget_ends(t->p);
	for (const struct promise *m = t->plan->promises; m; m = m->next) {
		if (preempt_ignores(c, t->job, t->part, m))
			t->over = true;
		else
			profile_add(c, t->p, m);
	}
}

/* Do reservations leave the request anything to look for? */
static bool has_window(struct core *c, struct requirements r)
{
	for (struct resv_choice at = { .when = c->now, .magnets = true }; window_next_own(c, &r, &at);)
		if (window_set(c, &r, c->now))
			return true;
	return false;
}

static bool trial_begin(struct trial *t)
{
	struct core *c = t->c;
	struct job *j = t->job;
	uint32_t wait = t->part ? job_may_start(c, j, t->part) : 0;

	arena_reset(&c->sched->preempt_mem);
	placer_reset(c);
	for (const struct job *k = j; k; k = k->ties->het_next) {
		if (job_licenses_are_kept(c, k, t->part ? t->part : k->part))
			return false;
		t->licenses |= !licenses_free(c, k);
	}
	if (t->licenses && !conf_sub_set(c->conf, CONF_SUB(preemptparameters, reclaim_licenses)))
		return false;
	if (t->part && ((wait && !job_wait_is_planned(wait)) || request_build(c, j, t->part, &t->r, NULL) || !has_window(c, t->r)))
		return false;
	if (!t->part)
		het_gather(c, j, &c->sched->preempt_mem, &t->het);
	fit_prepare(c);         /* the trial may copy the set of usable nodes */
	claims_find(t);
	trial_loads(t);
	return true;
}

/* Nobody gives way for --prefer alone.  But where some have to, they are sought on the preferred nodes first. */
static bool fits_already(struct trial *t)
{
	if (trial_fits(t))
		return true;
	for (const struct job *k = t->job; k; k = k->ties->het_next)
		t->preferred |= job_str(k, JS_PREFER) != NULL;
	return t->preferred && trial_fits(t);
}

static uint32_t enough_anywhere(struct trial *t)
{
	uint32_t n = enough_of(t);

	if (n || !t->preferred)
		return n;
	t->preferred = false;
	first_go(t, 0, t->all);
	return enough_of(t);
}

enum preempt_answer preempt_choose(struct core *c, struct job *j, struct part *p,
				   const struct plan *plan, struct victims *out)
{
	struct trial t = {.c = c, .job = j, .part = p, .plan = plan};
	enum preempt_answer answer = PREEMPT_COMING;
	uint32_t n = 0;

	out->count = out->grace_sec = 0;
	if (!trial_begin(&t))
		return PREEMPT_NONE;
	if (!fits_already(&t)) {
		candidates_find(&t);
		if (t.all)
			close_leaving_nodes(&t);
		n = t.all ? enough_anywhere(&t) : 0;
		if (!n)
			return PREEMPT_NONE;
		if (n > 1 && !youngest_first(c) && !strict_order(c))
			n = one_alone(&t, n);
		if (n > SPARE_TRIES)
			n = spare_many(&t, n);
		n = spare_some(&t, n);
		answer = PREEMPT_THESE;
	}
	out->job = arena_alloc(&c->sched->preempt_mem, (n + 1) * sizeof(*out->job));
	for (uint32_t i = 0; i < n; i++) {
		uint32_t grace = preempt_grace(c, t.v[i].job, j);

		out->job[i] = t.v[i].job;
		if (grace > out->grace_sec && t.v[i].mode != PREEMPT_MODE_SUSPEND)
			out->grace_sec = grace;
	}
	out->count = n;
	out->going = t.going;
	out->over = t.over;
	out->place = t.place;
	out->leave_sec = t.leave_sec;
	return answer;
}

static bool somebody_may_go(struct core *c, const struct preempt_rank *mine, const struct job *j, const struct node *n)
{
	uint32_t *id, count = share_jobs(c, n, &c->placer->mem, &id);

	for (uint32_t i = 0; i < count; i++) {
		const struct job *k = share_job(c, id[i], n);

		if (k && preempt_is_going(k))
			(void)hangs(c, k);
		if (k && (het_is_part(k) || (preempt_would_free(c, k) && may_take(c, mine, j, k))))
			return true;
	}
	return false;
}

bool preempt_finds_nobody(struct core *c, const struct job *j, const struct part *p)
{
	struct preempt_rank mine;
	struct requirements r;

	placer_reset(c);
	if (request_build(c, j, p, &r, NULL))
		return true;
	if (!only_named_count(c, &r))
		return false;
	preempt_rank_of(c, j, p, &mine);
	bitset_foreach(i, r.must)
		if (somebody_may_go(c, &mine, j, c->node[i]))
			return false;
	return true;
}

bool preempt_would(struct core *c, struct job *j, struct victims *out)
{
	struct part *part[JOB_PARTS_MAX];
	uint32_t n = preempt_enabled(c) ? job_parts(c, j, part, JOB_PARTS_MAX) : 0;

	for (uint32_t i = 0; i < n; i++)
		if (preempt_choose(c, j, part[i], NULL, out) == PREEMPT_THESE)
			return true;
	return false;
}
