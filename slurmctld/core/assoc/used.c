/* SPDX-License-Identifier: Apache-2.0
 *
 * What jobs use of their association (and all accounts above it) and of their QOS.
 *
 * A job holds a copy of what was counted for it (struct job_charge): whatever changed since, the
 * same is taken back.  It is compared with the job after every event that touched it, and at once
 * when its state changes, so that the next job in the same pass of the scheduler meets the new
 * numbers. */
#include <stdlib.h>

#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/state/records.h"
#include "slurmctld/core/state/tres.h"
#include "wire/proto/assoc.h"

struct job_charge {
	uint32_t assoc_id, qos_id, part_qos_id;
	uint32_t first_qos_id;          /* where it counts as submitted: the highest that it named */
	uint32_t count;                 /* tasks of an array that wait; 0: the job has ended */
	uint32_t aging;                 /* those of them whose age counts: all or none */
	bool running;
	bool overdue;                   /* its end has passed: it has no minutes left to run */
	int64_t end;                    /* by its time limit */
	int64_t resized;                /* when it became what it is charged for */
	int64_t counted;                /* its usage is up to here */
	int64_t owes;                   /* seconds from there to its end, as they were added to used->owed */
	double factor;                  /* of its QOS */
	double cost;                    /* its billing, not rounded */
	struct bitset *nodes;           /* behind tres; NULL: not running */
	uint32_t *more_qos, more_count; /* there, too: of the other partitions that it waits in */
	uint64_t tres[];
};

/* ---- one record -------------------------------------------------------- */

static uint64_t *used_vector(const struct core *c, uint64_t **v)
{
	if (!*v)
		*v = mem_zalloc(c->tres_count * sizeof(**v));
	return *v;
}

static void used_move(uint64_t *at, uint64_t by, bool add)
{
	*at = add ? *at + by : *at - (*at < by ? *at : by);
}

/* A node that several jobs of the group have counts once. */
static void used_nodes(const struct core *c, struct used *u, const struct bitset *nodes, bool add)
{
	uint64_t *n = &used_vector(c, &u->tres)[TRES_NODE];

	if (!u->node_jobs) {
		u->node_jobs = mem_zalloc((c->node_count + 1) * sizeof(*u->node_jobs));
		u->nodes = bitset_new(c->node_count);
	}
	bitset_foreach(i, nodes) {
		uint16_t *jobs = &u->node_jobs[i];

		if (add && !(*jobs)++) {
			++*n;
			bitset_set(u->nodes, i);
		} else if (!add && *jobs && !--*jobs) {
			--*n;
			bitset_clear(u->nodes, i);
		}
	}
}

enum counted { AS_SUBMITTED = 1, AS_AGING = 2, AS_RUNNING = 4, AS_ACTIVE = AS_AGING | AS_RUNNING, AS_BOTH = AS_SUBMITTED | AS_ACTIVE };

static void used_count(const struct core *c, struct used *u, const struct job_charge *k, enum counted as, bool add)
{
	if (as & AS_SUBMITTED)
		u->submitted = add ? u->submitted + k->count : u->submitted - (u->submitted < k->count ? u->submitted : k->count);
	if (as & AS_AGING)
		u->aging = add ? u->aging + k->aging : u->aging - (u->aging < k->aging ? u->aging : k->aging);
	if (!(as & AS_RUNNING) || !k->running)
		return;
	u->jobs = add ? u->jobs + 1 : u->jobs - (u->jobs > 0);
	used_vector(c, &u->tres);
	if (!u->rate) {
		u->rate = mem_zalloc(c->tres_count * sizeof(*u->rate));
		u->until = mem_zalloc(c->tres_count * sizeof(*u->until));
		u->owed = mem_zalloc(c->tres_count * sizeof(*u->owed));
	}
	for (uint32_t i = 0; i < c->tres_count; i++) {
		long double r = k->overdue ? 0 : (long double)k->tres[i] * (add ? k->factor : -k->factor);

		if (i != TRES_NODE)
			used_move(&u->tres[i], k->tres[i], add);
		/* what rounding has left goes with the last job */
		u->rate[i] = u->jobs ? u->rate[i] + r : 0;
		u->until[i] = u->jobs ? u->until[i] + r * (k->end > c->used_base ? k->end - c->used_base : 0) : 0;
		u->owed[i] = u->jobs ? u->owed[i] + r * k->owes : 0;
	}
	used_nodes(c, u, k->nodes, add);
}

uint64_t used_run_secs(const struct core *c, const struct used *u, uint32_t t)
{
	long double past;

	if (!u->until)
		return 0;
	past = c->now > c->used_base ? u->rate[t] * (c->now - c->used_base) : 0;
	return u->until[t] > past ? (uint64_t)(u->until[t] - past + 0.5L) : 0;
}

static struct used_by **by_bucket(const struct qos *q, uint32_t uid, const char *acct)
{
	uint64_t k = (acct ? name_key(acct) : uid) * UINT64_C(0x9e3779b97f4a7c15);

	return &q->by_hash[k >> 32 & (q->by_size - 1)];
}

static void by_grow(struct qos *q)
{
	q->by_size = q->by_size ? q->by_size * 2 : 16;
	free(q->by_hash);
	q->by_hash = mem_zalloc(q->by_size * sizeof(*q->by_hash));
	for (struct used_by *b = q->by; b; b = b->next) {
		struct used_by **at = by_bucket(q, b->uid, b->acct);

		b->hash_next = *at;
		*at = b;
	}
}

struct used_by *qos_used_by(struct qos *q, uint32_t uid, const char *acct)
{
	struct used_by *b, **at;

	if (q->by_count >= q->by_size)
		by_grow(q);
	at = by_bucket(q, uid, acct);
	for (b = *at; b; b = b->hash_next)
		if (acct ? streq(b->acct, acct) : !b->acct && b->uid == uid)
			return b;
	b = mem_zalloc(sizeof(*b));
	b->uid = uid;
	b->acct = mem_strdup(acct);
	b->next = q->by;
	b->hash_next = *at;
	q->by_count++;
	return q->by = *at = b;
}

bool used_is_of(const struct used *u, const struct assoc *own, struct qos *const q[2], uint32_t uid)
{
	for (const struct assoc *a = own; a; a = a->parent)
		if (u == &a->used)
			return true;
	for (int i = 0; i < 2; i++)
		if (q[i] && (u == &q[i]->used || u == &qos_used_by(q[i], uid, NULL)->used ||
			     (own && u == &qos_used_by(q[i], 0, own->rec->acct)->used)))
			return true;
	return false;
}

uint32_t charge_submitted(const struct core *c, const struct job *j, const struct used *u)
{
	const struct job_charge *k = j->charge;

	for (uint32_t i = 0; k && i <= k->more_count; i++) {
		struct qos *q[2] = { qos_find(c, k->first_qos_id), qos_find(c, i ? k->more_qos[i - 1] : k->part_qos_id) };

		if (used_is_of(u, assoc_find(c, k->assoc_id), q, j->uid))
			return k->count;
	}
	return 0;
}

uint64_t charge_of(const struct job_charge *k, uint32_t tres)
{
	return k->running ? k->tres[tres] : 0;
}

/* ---- one job ----------------------------------------------------------- */

static void qos_count(const struct core *c, uint32_t id, const struct job *j, const char *acct, enum counted as, bool add)
{
	struct qos *q = id ? qos_find(c, id) : NULL;

	if (!q)
		return;
	used_count(c, &q->used, j->charge, as, add);
	used_count(c, &qos_used_by(q, j->uid, NULL)->used, j->charge, as, add);
	if (acct)
		used_count(c, &qos_used_by(q, 0, acct)->used, j->charge, as, add);
}

static void charge_count(struct core *c, const struct job *j, bool add)
{
	struct job_charge *k = j->charge;
	struct assoc *a = assoc_find(c, k->assoc_id);
	const char *acct = a ? a->rec->acct : NULL;
	int64_t from = k->counted > j->start_time ? k->counted : j->start_time;

	if (add)
		k->owes = k->end > from ? k->end - from : 0;
	/* a job ages in its own QOS alone */
	qos_count(c, k->part_qos_id, j, acct, k->part_qos_id == k->qos_id ? AS_BOTH : AS_SUBMITTED | AS_RUNNING, add);
	if (k->qos_id != k->part_qos_id)
		qos_count(c, k->qos_id, j, acct, k->qos_id == k->first_qos_id ? AS_BOTH : AS_ACTIVE, add);
	if (k->first_qos_id != k->qos_id && k->first_qos_id != k->part_qos_id)
		qos_count(c, k->first_qos_id, j, acct, AS_SUBMITTED, add);
	for (uint32_t i = 0; i < k->more_count; i++)
		qos_count(c, k->more_qos[i], j, acct, AS_SUBMITTED, add);
	for (; a; a = a->parent)
		used_count(c, &a->used, k, AS_BOTH, add);
}

static void charge_drop(struct job *j)
{
	free(j->charge);
	j->charge = NULL;
}

static bool holds(const struct job *j)
{
	return j->alloc && !job_is_completing(j) &&
	       (job_is_running(j) || job_base(j) == JOB_SUSPENDED);
}

static uint32_t part_qos_id(const struct core *c, const struct part *p)
{
	const struct qos *q = p && p->qos ? qos_named(c, p->qos) : NULL;

	return q ? q->rec->id : 0;
}

/* The highest QOS that the job names.  The job counts as submitted there, to whichever QOS it has gone since. */
static uint32_t first_qos_id(const struct core *c, const struct job *j)
{
	const struct qos *named[JOB_QOS_MAX];

	return qos_ranked(c, job_str(j, JS_QOS_LIST), named) ? named[0]->rec->id : j->qos_id;
}

/* The QOS of a waiting job's partitions, each once, beside its first and that of j->part. */
static uint32_t more_qos_of(const struct core *c, const struct job *j, uint32_t id[JOB_PARTS_MAX])
{
	const char *names = job_str(j, JS_PARTITION);
	const struct part *p;
	uint32_t n = 0;

	if (!job_is_pending(j) || !names || !strchr(names, ','))
		return 0;
	while (n < JOB_PARTS_MAX && (p = part_next_named(c, &names))) {
		uint32_t at = 0;

		id[n] = part_qos_id(c, p);
		while (id[at] != id[n])
			at++;
		n += at == n && id[n] && id[n] != first_qos_id(c, j) && id[n] != part_qos_id(c, j->part);
	}
	return n;
}

static uint32_t job_aging(const struct job *j)
{
	if (!job_is_pending(j) || !j->accrue_time)
		return 0;
	return job_tasks(j);
}

static bool charge_is_right(const struct core *c, const struct job *j)
{
	const struct job_charge *k = j->charge;
	uint32_t more[JOB_PARTS_MAX];

	return k && k->assoc_id == j->assoc_id && k->qos_id == j->qos_id && k->first_qos_id == first_qos_id(c, j) &&
	       k->more_count == more_qos_of(c, j, more) && !memcmp(k->more_qos, more, k->more_count * sizeof(*more)) &&
	       k->part_qos_id == part_qos_id(c, j->part) && k->running == holds(j) &&
	       k->count == job_tasks(j) &&
	       k->aging == job_aging(j) &&
	       (!k->running || (k->end == j->run->end_time && k->resized == j->run->resize_time &&
				bitset_count(k->nodes) == j->run->total_nodes));
}

static void charge_price(const struct core *c, const struct job *j, struct job_charge *k)
{
	tres_parse(c, job_str(j, JS_TRES_ALLOC), 0, k->tres);
	k->tres[TRES_ENERGY] = 0;       /* nobody holds that */
	k->cost = tres_cost(c, j->part, k->tres);
	if ((uint64_t)k->cost != k->tres[TRES_BILLING])         /* the weights were others at its start */
		k->cost = (double)k->tres[TRES_BILLING];
}

/* One block, so that the job's record can be freed without knowing what is in it. */
static void charge_new(struct core *c, struct job *j)
{
	size_t nodes = holds(j) ? bitset_sizeof(j->alloc->nodes->bits) : 0;
	uint32_t more[JOB_PARTS_MAX], n = more_qos_of(c, j, more);
	struct job_charge *k = mem_zalloc(sizeof(*k) + c->tres_count * sizeof(*k->tres) + nodes + n * sizeof(*more));
	const struct qos *q = qos_find(c, j->qos_id);

	k->more_qos = memcpy(&k->tres[c->tres_count], more, n * sizeof(*more));
	k->more_count = n;
	k->assoc_id = j->assoc_id;
	k->qos_id = j->qos_id;
	k->first_qos_id = first_qos_id(c, j);
	k->part_qos_id = part_qos_id(c, j->part);
	k->count = job_tasks(j);
	k->aging = job_aging(j);
	k->running = nodes > 0;
	k->counted = c->now;
	k->factor = q && q->rec->usage_factor >= 0 ? q->rec->usage_factor : 1;
	if (k->running) {
		k->end = j->run->end_time;
		k->resized = j->run->resize_time;
		k->nodes = memcpy(&k->tres[c->tres_count], j->alloc->nodes, nodes);
		charge_price(c, j, k);
	}
	j->charge = k;
}

/* Dependent or held.  A job for which no node will do has no priority either, but it ages. */
static bool kept_back(const struct job *j)
{
	return j->bitflags & JOB_DEPENDENT || (!j->priority && j->reason != FAIL_BAD_CONSTRAINTS);
}

/* Is the job counted among those that gain age?  A move to another account or QOS ends that. */
static bool has_place_to_age(const struct job *j)
{
	return j->charge && j->charge->aging && j->charge->assoc_id == j->assoc_id && j->charge->qos_id == j->qos_id;
}

/* sched/aging.c is to hand out free places. */
static void aging_ask(struct core *c)
{
	if (c->aging_at > c->aging_rested)
		c->aging_at = c->aging_rested > c->now ? c->aging_rested : c->now;
}

/* As in stock, a job's age begins anew only where limits are enforced. */
void assoc_job_age(struct core *c, struct job *j)
{
	bool limited = c->accounts && c->accounts->limits_aging;

	if (!job_is_pending(j) || c->conf->priorityflags & ACCRUE_ALWAYS)
		return;
	/* Without limits a job ages from its --begin, or from when it was first eligible, whatever holds it later. */
	if (!limited && !(c->conf->accountingstorageenforce & ENFORCE_LIMITS)) {
		if (!j->accrue_time)
			j->accrue_time = kept_back(j) ? j->rare->begin_time : j->eligible_time;
		return;
	}
	if (kept_back(j))
		j->accrue_time = 0;
	else if (j->rare->begin_time > c->now)
		j->accrue_time = limited ? 0 : j->rare->begin_time;
	else if (limited && !has_place_to_age(j) &&
		 assoc_room_to_age(c, j) < job_tasks(j))
		j->accrue_time = 0;
	else if (!j->accrue_time || j->accrue_time > c->now)
		j->accrue_time = c->now;
	if (limited && j->array && !j->accrue_time && j->priority && !kept_back(j) && j->rare->begin_time <= c->now &&
	    assoc_room_to_age(c, j))
		aging_ask(c);           /* there is room for some of its tasks */
}

/* The job stays counted as running, but not as submitted, and uses no more minutes. */
static void charge_linger(struct core *c, struct job *j)
{
	share_count_job(c, j);
	charge_count(c, j, false);
	j->charge->count = 0;
	j->charge->end = c->now;
	j->charge->overdue = true;
	charge_count(c, j, true);
}

/* A waiting job whose association is gone takes the one that its user, account and partition have now. */
static void assoc_replace(struct core *c, struct job *j)
{
	const struct assoc *a;

	if (!c->accounts || !j->assoc_id || !job_is_pending(j) || assoc_find(c, j->assoc_id))
		return;
	a = assoc_of_user(c, j->uid, job_str(j, JS_ACCOUNT), j->part ? j->part->name : NULL);
	if (!a)
		return;
	j->assoc_id = a->rec->id;
	job_touch(c, j);
}

void assoc_job_follow(struct core *c, struct job *j)
{
	int64_t counted = 0, accrued = j->accrue_time;

	assoc_replace(c, j);
	if (c->started)
		assoc_job_age(c, j);
	if (j->accrue_time != accrued)
		job_touch(c, j);
	if (!c->accounts || !c->started || (!j->charge && job_is_finished(j)) ||
	    (!job_is_finished(j) && charge_is_right(c, j)))
		return;
	if (j->lingers && job_is_finished(j) && job_is_completing(j) && j->charge->running &&
	    j->charge->part_qos_id == part_qos_id(c, j->part)) {
		charge_linger(c, j);
		return;
	}
	if (j->charge) {
		struct assoc *own = j->charge->running ? assoc_find(c, j->charge->assoc_id) : NULL;

		if (own)
			own->releases++;
		share_count_job(c, j);
		counted = j->charge->counted;
		charge_count(c, j, false);
		/* its place is for another now */
		if (c->accounts->limits_aging && j->charge->aging)
			aging_ask(c);
		charge_drop(j);
	}
	if (job_is_finished(j))
		return;
	charge_new(c, j);
	if (counted)
		j->charge->counted = counted;
	charge_count(c, j, true);
}

void assoc_job_overdue(struct core *c, struct job *j)
{
	struct job_charge *k = j->charge;

	if (!k || !k->running || k->overdue == (k->end <= c->now))
		return;
	share_count_job(c, j);
	charge_count(c, j, false);
	k->overdue = !k->overdue;
	charge_count(c, j, true);
}

void assoc_job_forget(struct core *c, struct job *j)
{
	if (j->charge && c->accounts)
		charge_count(c, j, false);
	charge_drop(j);
}

void assoc_clock_back(struct core *c, int64_t now)
{
	if (!c->accounts || now >= c->used_base)
		return;
	for (struct job *j = c->job_first; j; j = j->next)
		if (j->charge)
			charge_count(c, j, false);
	c->used_base = now;
	for (struct job *j = c->job_first; j; j = j->next)
		if (j->charge)
			charge_count(c, j, true);
}

void assoc_parts_follow(struct core *c)
{
	for (struct job *j = c->job_first; j; j = j->next)
		assoc_job_follow(c, j);
}

/* The job has waited for a place among those that age, and needs none any more. */
static bool age_limit_lifted(const struct core *c, const struct job *j)
{
	return job_is_pending(j) && !j->accrue_time && j->eligible_time && j->eligible_time <= c->now && !kept_back(j) &&
	       (!c->accounts->limits_aging || assoc_room_to_age(c, j) == UINT32_MAX);
}

void assoc_recount(struct core *c)
{
	const struct assoc *a;

	c->used_base = c->now;
	/* the counters are new: nothing is in them */
	for (struct job *j = c->job_first; j; j = j->next) {
		int64_t counted = j->charge ? j->charge->counted : c->now;

		charge_drop(j);
		if (job_is_finished(j))
			continue;
		if (!j->assoc_id && (a = assoc_of_user(c, j->uid, job_str(j, JS_ACCOUNT), NULL)))
			j->assoc_id = a->rec->id;       /* it came before the database did */
		assoc_replace(c, j);
		if (c->started && age_limit_lifted(c, j)) {
			j->accrue_time = j->eligible_time;
			job_dirty(c, j);
		}
		charge_new(c, j);
		j->charge->counted = counted;
		charge_count(c, j, true);
	}
}

/* ---- usage ------------------------------------------------------------- */

static void sum_add(const struct core *c, struct usage_sum *s, const struct job_charge *k,
		    double sec)
{
	if (!s->tres)
		s->tres = mem_zalloc(c->tres_count * sizeof(*s->tres));
	for (uint32_t i = 0; i < c->tres_count; i++)
		s->tres[i] += (long double)((double)k->tres[i] * sec);
	s->raw += (long double)(k->cost * sec);
	s->wall += sec;
	s->dirty = true;
}

/* A job whose nodes had to boot starts when they are up. */
static void charge_until(struct core *c, const struct job *j, int64_t until)
{
	struct job_charge *k = j->charge;
	double sec = (double)(until - (k->counted > j->start_time ? k->counted : j->start_time)) * k->factor;
	struct qos *q, *p;

	k->counted = c->now;
	if (sec * k->factor <= 0 || j->state & JOB_POWER_UP_NODE)      /* the factor is negative to take back */
		return;
	q = qos_find(c, k->qos_id);
	p = k->part_qos_id != k->qos_id ? qos_find(c, k->part_qos_id) : NULL;
	if (q)
		sum_add(c, &q->sum, k, sec);
	if (p)
		sum_add(c, &p->sum, k, sec);
	for (struct assoc *a = assoc_find(c, k->assoc_id); a; a = a->parent)
		sum_add(c, &a->sum, k, sec);
}

void share_count_job(struct core *c, struct job *j)
{
	bool safe = c->conf->accountingstorageenforce & ENFORCE_SAFE;   /* nothing else reads what jobs owe */

	if (!j->charge || !j->charge->running || !j->charge->count)
		return;
	if (safe)
		charge_count(c, j, false);
	charge_until(c, j, job_base(j) == JOB_SUSPENDED && j->run->suspend_time < c->now ? j->run->suspend_time : c->now);
	if (safe)
		charge_count(c, j, true);
}

static void charge_ended(struct core *c, struct job *j, int sign)
{
	if (j->run->end_time <= c->share_last || !job_str(j, JS_TRES_ALLOC))
		return;
	charge_new(c, j);
	charge_price(c, j, j->charge);
	j->charge->counted = c->share_last;
	j->charge->factor *= sign;
	charge_until(c, j, j->run->end_time);
	charge_drop(j);
}

void assoc_catch_up(struct core *c)
{
	for (struct job *j = c->job_first; j && c->share_last; j = j->next)
		if (j->charge)
			j->charge->counted = c->share_last;
		else
			charge_ended(c, j, 1);
}

void assoc_take_back_ended(struct core *c)
{
	for (struct job *j = c->job_first; j && c->accounts && c->share_last; j = j->next)
		if (job_is_finished(j) && !j->charge)
			charge_ended(c, j, -1);
}
