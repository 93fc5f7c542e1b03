/* SPDX-License-Identifier: Apache-2.0
 *
 * Reservations and jobs: who may use which, where a job is tried that names some, and how
 * long it may stay there. */
#include "slurmctld/core/state/records.h"
#include "slurmctld/core/state/resv.h"

static bool uid_listed(const struct resv *r, uint32_t uid)
{
	for (uint32_t i = 0; i < r->uid_count; i++)
		if (r->uids[i] == uid)
			return true;
	return false;
}

bool resv_allows_user(const struct core *c, const struct resv *r, uint32_t uid)
{
	/* groups that have lost their members are not everybody */
	return uid == 0 || uid == c->conf->slurm_uid || (!r->uid_count && !r->groups) ||
		uid_listed(r, uid) != r->user_not;
}

/* Where associations are enforced an account stands for those below it, unless users are named with it: that makes pairs. */
static bool account_listed(const struct core *c, const struct resv *r, const char *account)
{
	bool pairs = (r->users || r->groups) && !r->user_not && !r->account_not;
	uint32_t most = c->conf->accountingstorageenforce & ENFORCE_ASSOCS && !pairs ? c->account_link_count : 0;

	for (uint32_t up = 0; account && up <= most; up++, account = account_above(c, account))
		if (resv_listed_nocase(r->accounts, account))
			return true;
	return false;
}

/* Of users and accounts both must be right. */
bool resv_allows(const struct core *c, const struct resv *r, uint32_t uid, const char *account)
{
	if (uid == 0 || uid == c->conf->slurm_uid)
		return true;
	return resv_allows_user(c, r, uid) &&
		(!r->accounts || account_listed(c, r, account) != r->account_not);
}

/* A list that begins with '-' names who is kept out. */
static bool list_admits(const char *list, bool listed)
{
	return !list || listed != (*list == '-');
}

/* Root's jobs go anywhere.  part: NULL for any. */
static bool allows_in(const struct core *c, const struct resv *r, const struct job *j, const char *part,
		      const char *qos)
{
	return j->uid == 0 || j->uid == c->conf->slurm_uid ||
		((!part || list_admits(r->allowed_parts, resv_listed(r->allowed_parts, part))) &&
		 list_admits(r->qos, resv_listed_nocase(r->qos, qos)));
}

static bool allows_in_any_part(const struct core *c, const struct resv *r, const struct job *j, const char *qos)
{
	const char *parts = job_str(j, JS_PARTITION);
	char one[256];

	if (!r->allowed_parts || !j->part || allows_in(c, r, j, j->part->name, qos))
		return allows_in(c, r, j, NULL, qos);
	for (const char *p = parts; p && *p; p += strcspn(p, ","), p += *p == ',') {
		snprintf(one, sizeof(one), "%.*s", (int)strcspn(p, ","), p);
		if (allows_in(c, r, j, one, qos))
			return true;
	}
	return false;
}

enum err resv_job_valid(const struct core *c, const struct job *j, const char *names, const char *qos)
{
	bool any = !names || !*names;

	for (const char *p = names; p && *p; p += strcspn(p, ","), p += *p == ',') {
		char one[256];
		const struct resv *r;

		if (*p == ',' && names[strspn(names, ",")])     /* an empty name among others */
			continue;
		snprintf(one, sizeof(one), "%.*s", (int)strcspn(p, ","), p);
		r = resv_find(c, one);
		if (!r)
			return E_RESERVATION_INVALID;
		if (r->flags & RESV_TIME_FLOAT || !resv_allows(c, r, j->uid, job_str(j, JS_ACCOUNT)))
			return E_RESERVATION_ACCESS;
		any |= allows_in_any_part(c, r, j, qos);
	}
	return any ? E_OK : E_RESERVATION_ACCESS;
}

bool resv_admits(const struct core *c, const struct resv *r, const struct job *j, const struct part *p)
{
	return !(r->flags & RESV_TIME_FLOAT) && resv_allows(c, r, j->uid, job_str(j, JS_ACCOUNT)) &&
		allows_in(c, r, j, p ? p->name : NULL, job_str(j, JS_QOS));
}

bool resv_names_parts(const struct core *c, const struct job *j)
{
	const char *names = c->resv_first && j->bitflags & JOB_PART_ASSIGNED ?
		job_str(j, JS_RESERVATION) : NULL;

	return names && strchr(names, ',');
}

static struct part *part_of(const struct core *c, const struct job *j, const struct resv *r)
{
	struct part *p = r->partition ? part_find(c, r->partition) : NULL;

	return p ? p : part_find(c, job_str(j, JS_PARTITION));
}

uint32_t resv_parts(const struct core *c, const struct job *j, struct part **part, uint32_t max)
{
	uint32_t n = 0;

	for (const struct resv *r = c->resv_first; r && n < max; r = r->next) {
		struct part *p = resv_listed(job_str(j, JS_RESERVATION), r->name) ?
			part_of(c, j, r) : NULL;
		bool seen = !p || p->deleted;

		for (uint32_t i = 0; i < n; i++)
			seen |= part[i] == p;
		if (!seen)
			part[n++] = p;
	}
	return n;
}

bool resv_leads_to(const struct core *c, const struct job *j, const struct resv *r,
		   const struct part *p)
{
	return !r || ((!resv_names_parts(c, j) || part_of(c, j, r) == p) &&
		      allows_in(c, r, j, p->name, job_str(j, JS_QOS)));
}

/* Of the reservations that a job names: the one where the job runs, else an active one, else the first. */
struct resv *resv_of_job_in(const struct core *c, const struct job *j, const struct part *p)
{
	const char *names = c->resv_first ? resv_name_at(c, j) : NULL;
	struct resv *first = NULL;

	for (struct resv *r = c->resv_first; names && r; r = r->next) {
		if (!resv_listed(names, r->name) || (p && !resv_leads_to(c, j, r, p)))
			continue;
		if (resv_is_active(c, r))
			return r;
		if (!first)
			first = r;
	}
	return first;
}

struct resv *resv_of_job(const struct core *c, const struct job *j)
{
	return resv_of_job_in(c, j, NULL);
}

bool resv_makes_eligible(const struct job *j)
{
	return j->rare->begin_time <= j->submit_time;
}

bool resv_is_to_come_in(const struct core *c, const struct job *j, const struct part *p)
{
	const struct resv *r = resv_of_job_in(c, j, p);

	return r && !(r->flags & RESV_FLEX) && resv_start(c, r) > c->now;
}

bool resv_is_to_come(const struct core *c, const struct job *j)
{
	return resv_is_to_come_in(c, j, NULL);
}

bool resv_one_is_to_come(const struct core *c, const struct job *j)
{
	const char *names = job_str(j, JS_RESERVATION);

	for (const struct resv *r = names ? c->resv_first : NULL; r; r = r->next)
		if (resv_listed(names, r->name) && !(r->flags & RESV_FLEX) && resv_start(c, r) > c->now)
			return true;
	return false;
}

/* With FLEX a job may start before its reservation does. */
static bool is_open_at(const struct core *c, const struct resv *r, int64_t when)
{
	return (r->flags & RESV_FLEX || resv_start(c, r) <= when) && when < r->end;
}

bool resv_draws(const struct core *c, const struct resv *r, const struct job *j, int64_t from, int64_t to)
{
	return r->flags & RESV_MAGNETIC && !j->rare->het_job_id && resv_admits(c, r, j, NULL) &&
		is_open_at(c, r, from) && (r->flags & RESV_FLEX || to <= r->end);
}

bool resv_next_choice(const struct core *c, const struct job *j, struct resv_choice *at)
{
	const char *names = c->resv_first ? job_str(j, JS_RESERVATION) : NULL;

	if (at->last)
		return false;
	for (const struct resv *r = at->own ? at->own->next : c->resv_first; r; r = r->next)
		if (names ? resv_listed(names, r->name) && is_open_at(c, r, at->when) :
		    at->magnets && resv_draws(c, r, j, at->when, at->when + at->length_sec)) {
			at->own = r;
			return true;
		}
	if (names && at->own)
		return false;
	at->own = resv_of_job(c, j);
	at->last = true;
	return true;
}

const struct resv *resv_of_id(const struct core *c, uint32_t id)
{
	const struct resv *r = id ? c->resv_first : NULL;

	while (r && r->id != id)
		r = r->next;
	return r;
}

void resv_draw_in(struct core *c, struct job *j, uint32_t id)
{
	const struct resv *r = resv_of_id(c, id);
	const char *names = job_str(j, JS_RESERVATION);

	if (names || job_str(j, JS_RESV_TAKEN))
		job_str_set(j, JS_RESV_TAKEN, r && names && strchr(names, ',') ? r->name : NULL);
	if (!id && j->bitflags & JOB_MAGNETIC) {
		job_str_set(j, JS_RESERVATION, NULL);
		j->bitflags &= ~JOB_MAGNETIC;
	}
	if (r && !job_str(j, JS_RESERVATION)) {
		job_str_set(j, JS_RESERVATION, r->name);
		j->bitflags |= JOB_MAGNETIC;
	}
}

void resv_job_over(struct core *c, const struct job *j)
{
	const char *names = job_str(j, JS_RESERVATION);

	for (struct resv *r = names ? c->resv_first : NULL; r; r = r->next)
		if (r->idle_since && resv_listed(names, r->name)) {
			r->idle_since = 0;
			resv_dirty(c, r);
		}
}

/* How many of the job's cores the reservation has. */
static uint32_t cores_within(const struct resv *r, const struct job_alloc *a)
{
	uint32_t n = 0;

	for (const struct job_share *s = a->share; s < a->share + a->node_count; s++) {
		const struct bitset *some = resv_cores_of(r, s->node);

		for (uint32_t k = 0; k < s->cores && bitset_test(r->nodes, s->node); k++)
			n += bitset_test(a->cores, s->core_off + k) && (some ? bitset_test(some, k) : !r->core_text);
	}
	return n;
}

const char *resv_name_at(const struct core *c, const struct job *j)
{
	const char *names = job_str(j, JS_RESERVATION), *taken;
	const struct resv *best = NULL;

	if (!names || !strchr(names, ','))
		return names;
	taken = j->alloc || !job_is_pending(j) ? job_str(j, JS_RESV_TAKEN) : NULL;      /* an older version's requeue leaves it */
	if (taken && resv_listed(names, taken))
		return taken;
	if (!j->alloc)
		return names;
	/* Guess: an older version has started the job, or an update has given it other reservations since. */
	for (const struct resv *r = c->resv_first; r; r = r->next)
		if (r->nodes && resv_listed(names, r->name) && resv_start(c, r) <= c->now && r->end > j->start_time &&
		    bitset_overlap(r->nodes, j->alloc->nodes) && (!best || cores_within(r, j->alloc) > cores_within(best, j->alloc)))
			best = r;
	if (best)
		return best->name;
	for (const struct resv *r = c->resv_first; r; r = r->next)      /* it may run beside these */
		if (r->flags & (RESV_FLEX | RESV_ANY_NODES) && resv_listed(names, r->name))
			return r->name;
	return names;
}

int64_t resv_job_end(const struct core *c, const struct job *j)
{
	const struct resv *r = resv_of_job(c, j);
	uint16_t over = c->conf->resvoverrun;

	for (const struct resv *o = r && strchr(job_str(j, JS_RESERVATION), ',') ? c->resv_first : NULL; o; o = o->next)
		if (o->end > r->end && resv_is_active(c, o) && resv_listed(job_str(j, JS_RESERVATION), o->name))
			r = o;          /* of several it has the longest, wherever it runs */
	if (!r || r->flags & RESV_FLEX || over == INFINITE16)
		return NEVER;
	return r->end + (int64_t)over * 60;
}
