/* SPDX-License-Identifier: Apache-2.0
 *
 * The one gate that every start goes through: the main pass, backfill, a request
 * that only asks when (--test-only), and preemption.  Whatever may keep a job
 * waiting though nodes are free is decided here and nowhere else, in this order,
 * and the first refusal is the reason that squeue shows:
 *
 *   partition     its state, the nodes, time and memory it allows
 *   account       jobs, minutes and nodes that the association and QOS allow
 *   people        the groups, accounts and QOS that the partition allows
 *   array         tasks at a time
 *   burst buffer  its data is staged in, where what it asks for is within the limits
 *   channel       of switch/nvidia_imex
 *   licenses      free now, where what it asks for is within the limits
 *   reservation   the job's own has begun, others leave nodes for it
 *   placement     nodes are free, and what they cost is within the limits */
#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/place/steps.h"
#include "slurmctld/core/sched/earliest.h"
#include "slurmctld/core/sched/gate.h"
#include "slurmctld/core/sched/preempt.h"
#include "slurmctld/core/sched/sched_i.h"
#include "slurmctld/core/state/burst.h"
#include "slurmctld/core/state/license.h"
#include "slurmctld/core/state/part_access.h"
#include "slurmctld/core/state/resv.h"

/* ---- before nodes are sought ------------------------------------------- */

static uint32_t gate_number(uint32_t v)
{
	return v == NO_VAL || v == INFINITE ? 0 : v;
}

/* The shortest run that is of use to a job. */
static int64_t least_sec(const struct job *j)
{
	uint32_t min = gate_number(j->rare->time_min_min);

	return (int64_t)(min ? min : gate_number(j->time_limit_min)) * 60;
}

static uint32_t part_nodes_refuse(const struct core *c, const struct job *j, const struct part *p)
{
	uint32_t min = gate_number(j->min_nodes), max = gate_number(j->max_nodes);
	uint32_t each = value_or16(j->rare->ntasks_per_node, 0), filled = each ? (gate_number(j->num_tasks) + each - 1) / each : 0;

	/* sbatch counts the nodes that the tasks fill, other users of libslurm do not */
	if (p->max_nodes != INFINITE && p->max_nodes != NO_VAL &&
	    !assoc_lifts(c, j, QOS_PART_MAX_NODES) && (min > p->max_nodes || (max ? max : filled) > p->max_nodes))
		return WAIT_PART_NODE_LIMIT;
	if (min > p->total_nodes)
		return WAIT_PART_NODE_LIMIT;
	/* A submission asks for MinNodes at least: it was raised since, or is another partition's */
	if (min && p->min_nodes != NO_VAL && min < p->min_nodes && !assoc_lifts(c, j, QOS_PART_MIN_NODES))
		return WAIT_PART_NODE_LIMIT;
	return 0;
}

static uint32_t part_shape_refuses(const struct core *c, const struct job *j, const struct part *p,
				   enum err access)
{
	uint32_t limit = j->rare->time_min_min && j->rare->time_min_min != NO_VAL ?
		j->rare->time_min_min : request_limit_min(c, j, p), wait;

	if (j->rare->deadline && j->rare->deadline < c->now + least_sec(j))
		return FAIL_DEADLINE;   /* its timer ends it */
	/* groups are told when nothing else of the partition is in the way */
	if (access != E_OK && access != E_JOB_MISSING_REQUIRED_PARTITION_GROUP)
		return WAIT_PART_CONFIG;
	if (!(p->state_up & PARTITION_SCHED))
		return p->state_up & PARTITION_SUBMIT ? WAIT_PART_DOWN : WAIT_PART_INACTIVE;
	if (gate_number(mem_limit_cpus_asked(j)) > part_most_cpus(p) && j->rare->overcommit != 1)
		return WAIT_PART_CONFIG;
	wait = part_nodes_refuse(c, j, p);
	if (wait)
		return wait;
	if (p->max_time_min != INFINITE && p->max_time_min != NO_VAL && limit > p->max_time_min &&
	    !(j->bitflags & JOB_LIFT_TIME) && !assoc_lifts(c, j, QOS_PART_TIME))
		return WAIT_PART_TIME_LIMIT;
	return mem_limit_job(c, p, j) ? 0 : WAIT_PN_MEM_LIMIT;
}

static uint32_t part_people_refuse(const struct core *c, const struct job *j, const struct part *p,
				   enum err access)
{
	uint32_t wait = assoc_part_refuses(c, j, p);

	return wait || access == E_OK ? wait : WAIT_ACCOUNT;
}

uint32_t part_refuses(const struct core *c, const struct job *j, const struct part *p)
{
	enum err access = part_job_may_use(c, p, j);
	uint32_t wait = part_shape_refuses(c, j, p, access);

	return wait ? wait : part_people_refuse(c, j, p, access);
}

bool sched_holds_place(const struct core *c, const struct job *j)
{
	int64_t prio = assoc_min_prio(c, j), age;

	if (assoc_lifts(c, j, QOS_NO_RESERVE) && sched_has_backfill(c))
		return false;
	if (!c->conf->schedulerparameters)
		return j->priority >= prio;
	if (!prio)
		prio = conf_sub_number(c->conf, CONF_SUB(schedulerparameters, bf_min_prio_reserve));
	age = conf_sub_number(c->conf, CONF_SUB(schedulerparameters, bf_min_age_reserve));
	return j->priority >= prio && (!age || c->now - j->eligible_time >= age);
}

void job_claims_licenses(struct core *c, const struct job *j)
{
	struct sched_key key = sched_job_key(c, j);

	if (sched_holds_place(c, j))
		license_claims_note(c, j, &key);
}

bool job_licenses_are_kept(const struct core *c, const struct job *j, const struct part *p)
{
	const struct job *leader = het_is_part(j) ? het_leader(c, j) : NULL;
	struct sched_key key;

	if (!c->sched->claims || !job_str(j, JS_LICENSES))
		return false;
	key = sched_job_key(c, leader ? leader : j);
	return license_claims_forbid(c, j, &key, plan_limit_sec(c, j, p));
}

uint32_t job_may_start(const struct core *c, const struct job *j, const struct part *p)
{
	enum err access = part_job_may_use(c, p, j);
	uint32_t wait = c->placer->part_aside ? 0 : part_shape_refuses(c, j, p, access);

	if (!wait && !c->placer->limits_aside)
		wait = assoc_may_try(c, j, p);
	if (!wait && !c->placer->part_aside)
		wait = part_people_refuse(c, j, p, access);
	if (!wait && array_is_full(c, j))
		wait = WAIT_ARRAY_TASK_LIMIT;
	if (!wait && c->burst && burst_wait(c, j)) {
		wait = assoc_may_ask(c, j, p);
		return wait ? wait : burst_wait(c, j);
	}
	if (!wait && conf_has_imex(c->conf) && !channels_suffice(c, j))
		wait = WAIT_CHANNELS;
	if (!wait && !c->placer->licenses_aside && (!licenses_free(c, j) || job_licenses_are_kept(c, j, p))) {
		wait = assoc_may_ask(c, j, p);  /* what nobody gives back is said first */
		wait = wait ? wait : WAIT_LICENSES;
	}
	return wait;
}

uint32_t job_wait_among(uint32_t before, uint32_t wait)
{
	bool of_part = wait == WAIT_PART_NODE_LIMIT || wait == WAIT_PART_TIME_LIMIT || wait == WAIT_PN_MEM_LIMIT ||
		wait == WAIT_PART_CONFIG || wait == WAIT_PART_DOWN || wait == WAIT_PART_INACTIVE;

	return of_part && assoc_is_limit(before) ? before : wait;
}

uint32_t job_may_start_in_any(const struct core *c, const struct job *j, struct part *const *part,
			      uint32_t parts, bool with_size)
{
	uint32_t wait = WAIT_PART_DOWN;

	for (uint32_t i = 0; i < parts && wait; i++) {
		wait = job_wait_among(wait, job_may_start(c, j, part[i]));
		if (!wait && with_size)
			wait = assoc_may_ask(c, j, part[i]);
	}
	return wait;
}

bool job_wait_is_planned(uint32_t wait)
{
	return wait == WAIT_LICENSES;
}

/* ---- nodes ------------------------------------------------------------- */

/* Are nodes that it requires kept for somebody ahead? */
static bool required_are_kept(const struct core *c, const struct requirements *r)
{
	return r->must && c->placer->blocked && bitset_overlap(r->must, c->placer->blocked);
}

/* Its CPUs or devices may need more nodes than it says, and than its account or QOS allow: the
 * reason for that, or 0. */
static uint32_t nodes_beyond_limit(struct core *c, const struct requirements *r)
{
	uint32_t reason;

	if (assoc_most_nodes(c, r->job, r->part, &reason) != r->max_nodes || !reason)
		return 0;
	return fit_alone(c, r) ? 0 : reason;
}

static bool names_all_nodes(const struct requirements *r)
{
	return r->must && bitset_count(r->must) >= r->job->min_nodes;
}

/* Nothing that is free will do: is it a limit, a reservation, nodes that are away, or others
 * who have them? */
static enum err why_no_nodes(struct core *c, struct requirements *r, struct gate_ask *t)
{
	bool passed;

	/* Who may not have that much keeps no place for it. */
	t->reason = assoc_may_ask(c, r->job, r->part);
	if (t->reason)
		return E_ACCOUNTING_POLICY;
	t->reason = nodes_beyond_limit(c, r);
	if (t->reason)
		return E_ACCOUNTING_POLICY;
	if (window_too_small(c, r)) {
		struct requirements afterwards = *r;    /* the end of a reservation does not help where its nodes are down */

		afterwards.closed = NULL;
		afterwards.blocked_cores = NULL;
		afterwards.blocked_gres = NULL;
		t->reason = job_str(r->job, JS_RESERVATION) ? WAIT_RESERVATION : sched_unavailable(c, &afterwards, true, t->desc, &passed);
		if (!t->reason) {
			t->reason = WAIT_NODE_NOT_AVAIL;
			err_set(t->desc, E_OK, "%s", NODES_KEPT_TEXT);
		}
		return E_RESERVATION_BUSY;
	}
	t->reason = fit_reason(c, r, t->desc, &passed);
	if (t->reason == WAIT_RESOURCES && window_gres_maintained(c, r, t->desc))
		t->reason = WAIT_NODE_NOT_AVAIL;
	if (t->reason == WAIT_RESOURCES && t->desc && !*t->desc->text && required_are_kept(c, r)) {
		t->reason = WAIT_NODE_NOT_AVAIL;
		err_set(t->desc, E_OK, "%s", NODES_KEPT_TEXT);
	}
	t->by_node = names_all_nodes(r);
	return passed ? E_RESERVATION_BUSY : E_NODES_BUSY;
}

/* Nodes are kept for others: who may not have that much anyway is told so, and so is who has named one that is down. */
static enum err why_reserved(struct core *c, struct requirements *r, struct gate_ask *t)
{
	uint32_t limit = t->plan || job_str(r->job, JS_RESERVATION) ? 0 : assoc_may_ask(c, r->job, r->part);
	struct err_text down;
	bool by_device;

	if (!limit && t->desc && streq(t->desc->text, NODES_KEPT_TEXT) &&
	    sched_unavailable(c, r, true, &down, &by_device) == WAIT_NODE_NOT_AVAIL)
		*t->desc = down;
	if (!limit)
		return E_RESERVATION_BUSY;
	t->reason = limit;
	if (t->desc)
		t->desc->text[0] = '\0';
	return E_ACCOUNTING_POLICY;
}

/* A job that fits takes cores that are nobody's before those of suspended jobs, which it would keep from going on. */
static void spare_stopped(struct core *c, const struct requirements *r, struct gate_ask *t)
{
	struct requirements sparing;
	struct placement beside;

	if (stopped_spare_cores(c, r, &sparing) && fit_request(c, &sparing, FIT_NOW, t->mem, &beside) == E_OK)
		*t->place = beside;
}

/* A job whose first choice of nodes lacks ports tries those that have enough. */
static bool place_has_ports(struct core *c, const struct requirements *r, struct gate_ask *t)
{
	struct requirements elsewhere = *r;
	struct bitset *closed;

	if (ports_free_for(c, r->job, t->place))
		return true;
	closed = ports_short(c, r->job, t->place);
	if (r->closed)
		bitset_or(closed, r->closed);
	elsewhere.closed = closed;
	return fit_request(c, &elsewhere, FIT_NOW, t->mem, t->place) == E_OK && ports_free_for(c, r->job, t->place);
}

bool gate_limits_first(const struct core *c, const struct job *j)
{
	return c->sched->in_pass && bystanders_need_haste(&c->sched->bystanders) && !c->placer->limits_aside && !c->placer->trial &&
		!job_str(j, JS_RESERVATION) && !conf_sub_set(c->conf, CONF_SUB(schedulerparameters, assoc_limit_stop));
}

/* The reason of a limit of nodes that is used up, if the nodes that count against it have no room for the job; or 0. */
static uint32_t no_room_on_counted(struct core *c, const struct requirements *r)
{
	const struct bitset *held;
	uint32_t reason = r->counted ? assoc_nodes_used_up(c, r->job, r->part, &c->placer->mem, &held) : 0;
	struct requirements there = *r;
	struct placement unused;
	struct bitset *closed;

	if (!reason)
		return 0;
	closed = arena_alloc(&c->placer->mem, bitset_sizeof(c->node_count));
	bitset_init(closed, c->node_count);
	bitset_set_all(closed);
	bitset_and_not(closed, held);
	if (r->closed)
		bitset_or(closed, r->closed);
	there.closed = closed;
	return fit_request(c, &there, FIT_NOW, &c->placer->mem, &unused) == E_OK ? 0 : reason;
}

/* In one reservation, or outside of all. */
static enum err gate_place_in(struct core *c, struct requirements *r, struct gate_ask *t)
{
	bool promised = t->plan && t->plan->promises, ports;
	enum err e;

	t->reason = window_now(c, r, t->desc);
	if (t->reason)
		return why_reserved(c, r, t);
	if (!c->placer->licenses_aside && !licenses_free_in(c, r->job, r->own)) {
		t->reason = WAIT_LICENSES;
		return E_RESERVATION_BUSY;
	}
	t->reason = gate_limits_first(c, r->job) ? no_room_on_counted(c, r) : 0;
	if (t->reason)
		return E_ACCOUNTING_POLICY;
	stopped_keep_cores(c, r);
	if (promised)
		plan_loads(c, t->plan, r, t->limit_sec);
	r->limit = 0;
	c->placer->extra_counts = promised;
	e = fit_request(c, r, FIT_NOW, t->mem, t->place);
	if (e == E_OK)
		spare_stopped(c, r, t);
	ports = e == E_OK && place_has_ports(c, r, t);
	c->placer->extra_counts = false;
	c->placer->extra = NULL;
	if (e == E_OK) {
		t->place->resv_id = r->own ? r->own->id : 0;
		if (ports)
			return E_OK;
		t->reason = WAIT_MPI_PORTS_BUSY;
		return E_PORTS_BUSY;
	}
	t->reason = r->limit;
	if (t->reason)
		return E_ACCOUNTING_POLICY;
	/* the main pass has said why */
	return t->plan ? E_NODES_BUSY : why_no_nodes(c, r, t);
}

static enum err gate_place_any(struct core *c, struct requirements *r, struct gate_ask *t)
{
	const struct resv *first = r->own;
	enum err e = E_RESERVATION_BUSY;        /* where none lets it in, it keeps no nodes from others */
	uint32_t beyond;

	t->reason = WAIT_RESERVATION;
	for (struct resv_choice at = { .when = c->now, .magnets = true }; e != E_OK && window_next_own(c, r, &at);) {
		e = gate_place_in(c, r, t);
		t->busy_in_resv |= at.own && e == E_NODES_BUSY;
	}
	r->own = first;
	t->by_node |= (e == E_PORTS_BUSY || e == E_ACCOUNTING_POLICY) && names_all_nodes(r);
	/* The end of a reservation will not help a job for which no nodes do. */
	if (e == E_RESERVATION_BUSY && t->reason == WAIT_NODE_NOT_AVAIL && t->desc && !t->plan &&
	    (streq(t->desc->text, NODES_MAINTAINED_TEXT) || streq(t->desc->text, NODES_KEPT_TEXT)) && fit_is_hopeless(c, r)) {
		t->reason = FAIL_BAD_CONSTRAINTS;
		t->desc->text[0] = '\0';
	}
	/* A job whose own reservation has the wrong nodes, or too few, waits neither for its start nor for a maintenance. */
	if (e == E_RESERVATION_BUSY && (t->reason == WAIT_RESERVATION || t->reason == WAIT_NODE_NOT_AVAIL) && t->desc && !t->plan &&
	    (beyond = fit_beyond_own(c, r))) {
		t->reason = beyond;
		t->desc->text[0] = '\0';
	}
	return e;
}

/* Nodes where it has all its time come before those that a reservation takes earlier. */
enum err gate_place(struct core *c, struct requirements *r, struct gate_ask *t)
{
	if (c->resv_first && gate_number(r->job->rare->time_min_min)) {
		struct gate_ask full = *t;
		struct err_text unsaid = { "" };
		enum err e;

		full.desc = &unsaid;
		r->full_time = true;
		e = gate_place_any(c, r, &full);
		r->full_time = false;
		t->reason = full.reason;
		if (e == E_OK)
			return e;
	}
	return gate_place_any(c, r, t);
}
