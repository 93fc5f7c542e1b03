/* SPDX-License-Identifier: Apache-2.0
 *
 * The standing of jobs: who may have whom give way, and what then becomes of him.
 * The choice among those who may be taken is preempt.c's. */
#include "conf/topo.h"
#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/sched/sched_i.h"
#include "slurmctld/core/sched/preempt.h"
#include "slurmctld/core/state/resv.h"
#include "wire/proto/assoc.h"

bool preempt_enabled(const struct core *c)
{
	const char *type = c->conf->preempttype;

	return type && !strstr(type, "none") &&
		c->conf->preemptmode & ~(uint32_t)PREEMPT_MODE_GANG;
}

bool preempt_by_qos(const struct core *c)
{
	return c->conf->preempttype && strstr(c->conf->preempttype, "qos");
}

uint64_t preempt_rights(const struct core *c, uint32_t qos_id)
{
	const struct qos *q = preempt_by_qos(c) && preempt_enabled(c) ? qos_find(c, qos_id) : NULL;
	uint64_t h = 0;

	if (!q || !q->rec->preempt_bitstr)
		return 0;
	bitset_foreach(i, q->rec->preempt_bitstr)
		h = (h ^ (i + 1)) * UINT64_C(0x9e3779b97f4a7c15);
	return h;
}

/* A QOS says whom it may preempt, and what becomes of its own jobs. */
static void rank_by_qos(const struct core *c, const struct job *j, struct preempt_rank *out,
			uint16_t *mode)
{
	const struct qos *q = qos_find(c, j->qos_id);

	if (!q)
		return;
	out->qos_id = q->rec->id;
	out->qos_below = q->rec->preempt_bitstr;
	out->rank = q->rec->priority == NO_VAL ? 0 : q->rec->priority;
	out->grace_sec = q->rec->grace_time == NO_VAL ? 0 : q->rec->grace_time;
	if (q->rec->preempt_mode && q->rec->preempt_mode != NO_VAL16)
		*mode = (uint16_t)(q->rec->preempt_mode |
				   (*mode & (PREEMPT_MODE_PRIORITY | PREEMPT_MODE_WITHIN)));
}

static uint32_t exempt_sec(const struct core *c, const struct job *j, const struct part *p)
{
	struct qos *q[2];

	qos_in_order(c, j, p, q);
	for (int i = 0; i < 2; i++)
		if (q[i] && q[i]->rec->preempt_exempt_time != NO_VAL &&
		    q[i]->rec->preempt_exempt_time != INFINITE)
			return q[i]->rec->preempt_exempt_time;
	return c->conf->preemptexempttime == INFINITE ? 0 : c->conf->preemptexempttime;
}

void preempt_rank_of(const struct core *c, const struct job *j, const struct part *p,
		     struct preempt_rank *out)
{
	uint16_t mode = (uint16_t)c->conf->preemptmode;

	p = p ? p : j->part;
	memset(out, 0, sizeof(*out));
	out->exempt_sec = exempt_sec(c, j, p);
	if (preempt_by_qos(c)) {
		rank_by_qos(c, j, out, &mode);
	} else if (p) {
		out->rank = p->priority_tier;
		out->grace_sec = p->grace_time_sec == NO_VAL ? 0 : p->grace_time_sec;
		out->protected_ = p->preempt_mode == PREEMPT_MODE_OFF;
		if (p->preempt_mode != NO_VAL16)
			mode = (uint16_t)(p->preempt_mode |
					  (c->conf->preemptmode & PREEMPT_MODE_PRIORITY));
	}
	out->flags = mode & (PREEMPT_MODE_PRIORITY | PREEMPT_MODE_WITHIN);
	out->mode = mode & (PREEMPT_MODE_SUSPEND | PREEMPT_MODE_REQUEUE | PREEMPT_MODE_CANCEL);
	/* --signal=R: it is told and leaves, so that it can be told again */
	if (j->rare->warn_flags & KILL_JOB_RESV && out->mode != PREEMPT_MODE_REQUEUE)
		out->mode = PREEMPT_MODE_CANCEL;
}

bool preempt_allowed(const struct core *c, const struct preempt_rank *a, uint32_t a_priority,
		     const struct preempt_rank *b, uint32_t b_priority)
{
	if (b->protected_)
		return false;
	if (!preempt_by_qos(c))
		return a->rank > b->rank &&
			(!(a->flags & PREEMPT_MODE_PRIORITY) || a_priority >= b_priority);
	if (!a->qos_id || !b->qos_id)
		return false;
	if (a->qos_id == b->qos_id)
		return a->flags & PREEMPT_MODE_WITHIN && a_priority > b_priority;
	return a->qos_below && b->qos_id < a->qos_below->bits &&
		bitset_test(a->qos_below, b->qos_id) &&
		(!(a->flags & PREEMPT_MODE_PRIORITY) || a_priority > b_priority);
}

uint16_t preempt_mode_of(const struct core *c, const struct job *j)
{
	static const uint16_t mildest[] = { PREEMPT_MODE_SUSPEND, PREEMPT_MODE_REQUEUE };
	struct preempt_rank r;

	for (uint32_t i = 0; i < 2 && j->ties->het_next; i++)
		for (const struct job *k = j; k; k = k->ties->het_next) {
			preempt_rank_of(c, k, NULL, &r);
			if (r.mode == mildest[i])
				return r.mode;
		}
	preempt_rank_of(c, j, NULL, &r);
	return r.mode;
}

/* Has a reservation that j names lent nodes to k (MaxStartDelay)?  k NULL: may it lend any? */
static bool lends_to(const struct core *c, const struct job *j, const struct job *k)
{
	for (struct resv_choice at = { .when = c->now }; resv_next_choice(c, j, &at);) {
		const struct resv *v = at.own;

		if (v && v->max_start_delay && v->nodes &&
		    (!k || (v != resv_of_job(c, k) && k->rare->warn_time <= v->max_start_delay && bitset_overlap(k->alloc->nodes, v->nodes))))
			return true;
	}
	return false;
}

bool preempt_borrows(const struct core *c, const struct job *k, const struct job *from)
{
	return k->rare->warn_flags & KILL_JOB_RESV && k->alloc && lends_to(c, from, k);
}

uint32_t preempt_grace(const struct core *c, const struct job *k, const struct job *by)
{
	uint32_t most = 0;

	for (; k; k = k->ties->het_next) {
		struct preempt_rank r;

		preempt_rank_of(c, k, NULL, &r);
		if (preempt_borrows(c, k, by))
			r.grace_sec = k->rare->warn_time;
		most = r.grace_sec > most ? r.grace_sec : most;
	}
	return most;
}

bool preempt_has_below(const struct core *c, const struct job *j, const struct part *p)
{
	struct preempt_rank r;

	if (lends_to(c, j, NULL))
		return true;
	preempt_rank_of(c, j, p, &r);
	if (preempt_by_qos(c))
		return r.flags & PREEMPT_MODE_WITHIN ||
			(r.qos_below && bitset_next(r.qos_below, 0) != UINT32_MAX);
	for (uint32_t i = 0; i < c->part_count; i++)
		if (c->part[i] && c->part[i]->priority_tier < p->priority_tier)
			return true;
	return false;
}

int64_t preempt_from(const struct core *c, const struct job *j)
{
	struct preempt_rank r;

	if (job_is_pending(j) || !j->start_time || !preempt_enabled(c))
		return 0;
	preempt_rank_of(c, j, NULL, &r);
	return r.mode && !r.protected_ ? j->start_time + r.exempt_sec : 0;
}

bool preempt_is_going(const struct job *j)
{
	return job_is_completing(j) || (j->run->preempt_time && !job_is_pending(j) && !job_is_finished(j));
}

bool preempt_would_free(const struct core *c, const struct job *j)
{
	return j->alloc && !preempt_is_going(j) &&
		(job_is_running(j) || (job_base(j) == JOB_SUSPENDED && preempt_mode_of(c, j) != PREEMPT_MODE_SUSPEND));
}

int64_t preempt_gives_way_from(const struct core *c, const struct preempt_rank *mine, const struct job *j, const struct job *k)
{
	const enum conf_sub least = CONF_SUB(preemptparameters, min_exempt_priority);
	int64_t from = c->now;

	if (job_reboots_nodes(c, j) && preempt_mode_of(c, k) == PREEMPT_MODE_SUSPEND)
		return 0;
	for (; k; k = k->ties->het_next) {
		struct preempt_rank r;

		preempt_rank_of(c, k, NULL, &r);
		if (!r.mode || !(preempt_allowed(c, mine, j->priority, &r, k->priority) || preempt_borrows(c, k, j)) ||
		    (conf_sub_set(c->conf, least) && conf_sub_number(c->conf, least) < k->priority))
			return 0;
		if (r.exempt_sec && k->start_time + r.exempt_sec > from)
			from = k->start_time + r.exempt_sec;
	}
	return from;
}

int64_t preempt_frees_at(const struct core *c, const struct job *j, const struct part *p, const struct job *k)
{
	const struct job *leader = het_is_part(k) ? het_leader(c, k) : k;
	int64_t from = 0;

	if (!leader || !preempt_would_free(c, k))
		return 0;
	for (const struct job *m = j; m; m = p ? NULL : m->ties->het_next) {
		const struct part *in = p ? p : m->part;
		struct preempt_rank mine;
		int64_t own;

		if (!in || !bitset_overlap(k->alloc->nodes, in->nodes))
			continue;
		preempt_rank_of(c, m, in, &mine);
		own = preempt_gives_way_from(c, &mine, m, leader);
		if (!own)
			return 0;
		from = own > from ? own : from;
	}
	return from && preempt_mode_of(c, leader) != PREEMPT_MODE_SUSPEND ? from + preempt_grace(c, leader, j) : from;
}
