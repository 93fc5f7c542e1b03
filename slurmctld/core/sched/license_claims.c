/* SPDX-License-Identifier: Apache-2.0
 *
 * SchedulerParameters=bf_licenses: the first job that waits for a license claims all that it needs, for the time when
 * running jobs will have given enough back.  Those behind it get such a license if they end before, or leave enough.
 * No two claims name the same license, so no two jobs can keep from each other what both need. */
#include <stdlib.h>

#include "conf/suboptions.h"
#include "slurmctld/core/sched/sched_i.h"
#include "slurmctld/core/state/license.h"
#include "slurmctld/core/state/resv.h"

struct claimed {
	char *name;
	uint64_t want;
	uint64_t spare;                 /* for others, from the claim's time on */
};

struct license_claim {
	struct license_claim *next;
	uint32_t job_id, count;
	struct claimed *v;
	int64_t nodes_at;               /* when backfill has last found nodes for it; INT64_MAX: never */
	int64_t at;
	uint64_t turn;                  /* at and spare are of this license_turn, */
	int64_t when;                   /* and of this second */
};

static void claim_free(struct license_claim *k)
{
	for (uint32_t i = 0; i < k->count; i++)
		free(k->v[i].name);
	free(k->v);
	free(k);
}

void license_claims_free(struct sched *s)
{
	for (struct license_claim *k; (k = s->claims); claim_free(k))
		s->claims = k->next;
}

static const struct job *leader_of(const struct core *c, const struct job *j)
{
	const struct job *leader = het_is_part(j) ? het_leader(c, j) : NULL;

	return leader ? leader : j;
}

static uint64_t wanted(const struct core *c, const struct job *j, const char *name)
{
	uint64_t n = 0;

	for (j = leader_of(c, j); j; j = j->ties->het_next)
		n += licenses_wanted(c, j, name);
	return n;
}

/* A job in a reservation has licenses of its own, and comes first anyway. */
static bool takes_part(const struct core *c, const struct job *j)
{
	return !job_str(j, JS_RESERVATION) && conf_sub_set(c->conf, CONF_SUB(schedulerparameters, bf_licenses)) &&
	       sched_has_backfill(c);
}

/* The job of a claim; NULL: it has started, or waits for something that licenses do not bring nearer. */
static const struct job *claimant(const struct core *c, const struct license_claim *k)
{
	const struct job *j = job_find(c, k->job_id);

	if (!j || !group_of_job(j) || !job_is_pending(j) || !takes_part(c, j))
		return NULL;
	for (uint32_t i = 0; i < k->count; i++)
		if (wanted(c, j, k->v[i].name) != k->v[i].want)
			return NULL;
	if (j->reason == WAIT_RESOURCES || j->reason == WAIT_PRIORITY)  /* without a promise its nodes may never come */
		return j->start_time >= c->now ? j : NULL;
	return j->reason == WAIT_LICENSES ? j : NULL;
}

static bool is_named(const struct core *c, const struct license_claim *k, const struct job *j)
{
	for (uint32_t i = 0; i < k->count; i++)
		if (wanted(c, j, k->v[i].name))
			return true;
	return false;
}

/* ---- when ---------------------------------------------------------------- */

struct giving {
	int64_t end;
	const struct job *job;
};

static int giving_cmp(const void *x, const void *y)
{
	const struct giving *a = x, *b = y;

	return (a->end > b->end) - (a->end < b->end);
}

/* How many of a license are free now; less than none where a reservation's are in use. */
static int64_t free_now(const struct core *c, const char *name)
{
	size_t len = strlen(name);

	return (int64_t)(licenses_count(c, name, len) - licenses_in_use(c, name, len) - licenses_deficit(c, name, len) -
			 licenses_reserved(c, name, len));
}

/* The jobs that have licenses, in the order of their ends.  Heap. */
static struct giving *givings(const struct core *c, uint32_t *count)
{
	struct giving *v = mem_alloc((c->placer->holder_count + 1) * sizeof(*v));

	*count = 0;
	for (const struct holder *h = c->placer->holders; h; h = h->next)
		if ((job_is_running(h->job) || job_is_completing(h->job)) && licenses_taken(h->job))
			v[(*count)++] = (struct giving){ h->job->run->end_time, h->job };
	qsort(v, *count, sizeof(*v), giving_cmp);
	return v;
}

int64_t licenses_free_at(const struct core *c, const struct job *j)
{
	const struct job **gone;
	struct giving *v;
	uint32_t lo = 1, hi, n;
	int64_t at;

	if (licenses_free(c, j))
		return 0;
	v = givings(c, &n);
	gone = mem_alloc((n + 1) * sizeof(*gone));
	for (uint32_t i = 0; i < n; i++)
		gone[i] = v[i].job;
	for (hi = n; lo < hi;) {
		uint32_t mid = lo + (hi - lo) / 2;

		if (licenses_free_without(c, j, gone, mid))
			hi = mid;
		else
			lo = mid + 1;
	}
	at = n ? v[lo - 1].end : 0;
	free(gone);
	free(v);
	return at;
}

/* The first time from `at` on when no reservation leaves the job too few of a license while it runs. */
static int64_t after_reservations(const struct core *c, const struct license_claim *k, const struct job *j, int64_t at)
{
	int64_t length = j->part ? request_limit_min(c, j, j->part) * INT64_C(60) : 0, before;

	do {
		before = at;
		for (const struct resv *r = c->resv_first; r && at != INT64_MAX; r = r->next)
			for (const struct claimed *l = k->v; r->licenses && l < k->v + k->count; l++)
				if (resv_start(c, r) < at + length && resv_end(c, r) > at &&
				    licenses_listed(r->licenses, l->name) + l->want > licenses_count(c, l->name, strlen(l->name)))
					at = resv_end(c, r);
	} while (at != before);
	return at;
}

static void claim_reckon(const struct core *c, struct license_claim *k, const struct job *j)
{
	uint32_t n;
	struct giving *v = givings(c, &n);

	k->at = j->start_time > c->now ? j->start_time : c->now;        /* it has no nodes before */
	if (j->reason == WAIT_LICENSES && k->nodes_at > k->at)
		k->at = k->nodes_at;
	for (struct claimed *l = k->v; l < k->v + k->count; l++) {
		int64_t have = free_now(c, l->name);

		for (uint32_t i = 0; i < n && have < (int64_t)l->want; i++) {
			have += (int64_t)licenses_held(v[i].job, l->name);
			k->at = v[i].end > k->at ? v[i].end : k->at;
		}
		if (have < (int64_t)l->want)    /* nobody knows when */
			k->at = INT64_MAX;
	}
	k->at = after_reservations(c, k, j, k->at);
	for (struct claimed *l = k->v; l < k->v + k->count; l++) {
		int64_t have = free_now(c, l->name) - (int64_t)l->want;

		for (uint32_t i = 0; i < n && v[i].end <= k->at; i++)
			have += (int64_t)licenses_held(v[i].job, l->name);
		l->spare = have > 0 ? (uint64_t)have : 0;
	}
	k->turn = c->license_turn;
	k->when = c->now;
	free(v);
}

/* The claimant's place is taken anew: an update or its age may have moved that job since it was last tried. */
static bool comes_before(const struct core *c, const struct sched_key *key, const struct job *first)
{
	struct sched_key its = sched_job_key(c, first);

	return sched_key_compare(key, &its) < 0;
}

bool license_claims_forbid(const struct core *c, const struct job *j, const struct sched_key *key, int64_t limit_sec)
{
	for (struct license_claim *k = takes_part(c, j) ? c->sched->claims : NULL; k; k = k->next) {
		const struct job *first = is_named(c, k, j) ? claimant(c, k) : NULL;

		if (!first || first == leader_of(c, j) || comes_before(c, key, first))
			continue;
		if (k->turn != c->license_turn || k->when != c->now)
			claim_reckon(c, k, first);
		for (uint32_t i = 0; i < k->count && c->now + limit_sec > k->at; i++)
			if (wanted(c, j, k->v[i].name) > k->v[i].spare)
				return true;
	}
	return false;
}

/* ---- who ----------------------------------------------------------------- */

static void claim_name(struct license_claim *k, const struct license_text *t)
{
	for (uint32_t i = 0; i < k->count; i++)
		if (license_is(t, k->v[i].name))
			return;
	k->v = mem_realloc(k->v, (k->count + 1) * sizeof(*k->v));
	k->v[k->count++] = (struct claimed){ .name = mem_strndup(t->name, t->len) };
}

/* Each license is counted once, however often the job and its components name it. */
static void claim_fill(const struct core *c, struct license_claim *k, const struct job *j)
{
	struct license_text t;
	uint32_t kept = 0;

	for (const struct job *part = j; part; part = part->ties->het_next)
		for (const char *p = job_str(part, JS_LICENSES); license_next(&p, &t);)
			if (licenses_count(c, t.name, t.len))   /* not those that go by nodes */
				claim_name(k, &t);
	for (uint32_t i = 0; i < k->count; i++) {
		k->v[i].want = wanted(c, j, k->v[i].name);
		if (k->v[i].want)
			k->v[kept++] = k->v[i];
		else
			free(k->v[i].name);
	}
	k->count = kept;
}

static struct license_claim *claim_of(const struct core *c, const struct job *j)
{
	struct license_claim *k = c->sched->claims;

	while (k && k->job_id != j->id)
		k = k->next;
	return k;
}

bool license_claims_has(const struct core *c, const struct job *j)
{
	return claim_of(c, j);
}

void license_claims_nodes_at(struct core *c, const struct job *j, int64_t at)
{
	struct license_claim *k = claim_of(c, j);

	k->nodes_at = at;
	k->when = 0;
}

void license_claims_note(struct core *c, const struct job *j, const struct sched_key *key)
{
	struct license_claim **at = &c->sched->claims, *k;

	if (!takes_part(c, j))
		return;
	for (k = *at; k; k = k->next) {
		const struct job *first = is_named(c, k, j) ? claimant(c, k) : NULL;

		if (first == j || (first && !comes_before(c, key, first)))
			return;
	}
	while ((k = *at)) {
		if (claimant(c, k) && !is_named(c, k, j)) {
			at = &k->next;
			continue;
		}
		*at = k->next;
		claim_free(k);
	}
	*at = k = mem_zalloc(sizeof(*k));
	k->job_id = j->id;
	claim_fill(c, k, j);
}
