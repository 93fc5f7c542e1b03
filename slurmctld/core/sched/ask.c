/* SPDX-License-Identifier: Apache-2.0
 *
 * Questions about one job: could it ever run, and where could it start now? */
#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/sched/sched_i.h"
#include "slurmctld/core/state/resv.h"

/* ---- could it ever ----------------------------------------------------- */
static uint32_t cand_count(const struct requirements *r)
{
	struct bitset *all;
	uint32_t n = 0;

	if (!r->alt_count)
		return bitset_count(r->cand);
	for (uint32_t a = 0; a < r->alt_count; a++) {
		all = r->alt[a];
		n = bitset_count_and(all, r->cand) > n ? bitset_count_and(all, r->cand) : n;
	}
	return n;
}

/* Too large for the partition as a whole, which may grow, or for what its nodes
 * are? */
static enum err too_large(struct core *c, const struct requirements *r, struct err_text *why)
{
	uint32_t job_max = r->job->max_nodes;
	uint32_t for_tasks = r->tpn ? (r->tasks + r->tpn - 1) / r->tpn : 0;
	/* CPUs that only come with its memory (MaxMemPerCPU) say that the nodes are too small, not too few */
	uint32_t cpus = r->cpus_raised || r->job->rare->asked_cpus ? mem_limit_cpus_asked(r->job) : r->min_cpus;
	/* PartitionNodeLimit goes by the nodes that the job names, not by those that its tasks need */
	uint32_t nodes = r->min_nodes == for_tasks ? r->job->min_nodes : r->min_nodes;

	(void)c;
	if (job_max && job_max != NO_VAL && r->job->min_nodes != NO_VAL &&
	    job_max < r->job->min_nodes)
		return err_set(why, E_INVALID_NODE_COUNT, "%s", err_str(E_INVALID_NODE_COUNT));
	if (job_max && job_max < for_tasks)             /* they do not fit on so few nodes */
		return err_set(why, E_REQUESTED_NODE_CONFIG_UNAVAILABLE, "%s",
			       err_str(E_REQUESTED_NODE_CONFIG_UNAVAILABLE));
	if (r->max_nodes < r->min_nodes || nodes > r->part->total_nodes ||
	    (!r->overcommit && cpus > part_most_cpus(r->part)))
		return err_set(why, E_REQUESTED_PART_CONFIG_UNAVAILABLE, "%s",
			       err_str(E_REQUESTED_PART_CONFIG_UNAVAILABLE));
	return err_set(why, E_REQUESTED_NODE_CONFIG_UNAVAILABLE, "%s",
		       err_str(E_REQUESTED_NODE_CONFIG_UNAVAILABLE));
}

/* One of the reservations that a job names is enough. */
static bool own_fits(struct core *c, struct requirements *r)
{
	const char *names = job_str(r->job, JS_RESERVATION);

	if (!names || !strchr(names, ','))
		return window_own_fits(c, r);
	for (const struct resv *v = c->resv_first; v; v = v->next) {
		if (!resv_listed(names, v->name) || !resv_leads_to(c, r->job, v, r->part))
			continue;
		r->own = v;
		if (window_own_fits(c, r))
			return true;
	}
	return false;
}

/* pl: NULL if it does not matter where. */
static enum err place_when_empty(struct core *c, const struct job *j, const struct part *p, struct placement *pl,
				 struct err_text *why)
{
	struct requirements r;
	struct placement anywhere;
	enum err e;

	sched_follow(c);
	placer_reset(c);
	if (resv_one_is_to_come(c, j))  /* it is looked at when that begins */
		return E_OK;
	if (!window_has_named(c, j, p, why))
		return E_REQUESTED_NODE_CONFIG_UNAVAILABLE;
	e = request_build(c, j, p, &r, why);
	if (e)
		return e;
	if (r.prefers && !conf_sub_set(c->conf, CONF_SUB(schedulerparameters, ignore_prefer_validation)))
		request_prefer(&r);
	if (r.max_nodes < r.min_nodes || cand_count(&r) < r.min_nodes)
		return too_large(c, &r, why);
	if (pl || !fit_on_few(c, &r)) {
		c->placer->topo_never = false;
		e = fit_request(c, &r, FIT_EMPTY, &c->placer->mem, pl ? pl : &anywhere);
	}
	if (e && c->placer->topo_never)
		return err_set(why, E_REQUESTED_TOPO_CONFIG_UNAVAILABLE, "%s",
			       err_str(E_REQUESTED_TOPO_CONFIG_UNAVAILABLE));
	if (e)
		return too_large(c, &r, why);
	return own_fits(c, &r) ? E_OK : E_REQUESTED_NODE_CONFIG_UNAVAILABLE;
}

enum err sched_possible(struct core *c, const struct job *j, const struct part *p,
			struct err_text *why)
{
	return place_when_empty(c, j, p, NULL, why);
}

struct job_size sched_size_when_empty(struct core *c, const struct job *j)
{
	struct placement pl = { 0 };
	struct job probe = *j;

	probe.wait = NULL;      /* this look does not begin the job's wait for --switches */
	if (!j->part || place_when_empty(c, &probe, j->part, &pl, NULL) != E_OK)
		return (struct job_size){ 0 };
	return (struct job_size){ pl.node_count, pl.total_cpus };
}

/* ---- now --------------------------------------------------------------- */
/* Does the job name reservations, and may it have no node of p in any of them? */
static bool has_none_of_its_own(const struct core *c, const struct job *j, const struct part *p)
{
	const char *names = job_str(j, JS_RESERVATION);

	for (const struct resv *v = names ? c->resv_first : NULL; v; v = v->next)
		if (resv_listed(names, v->name) &&
		    (!v->nodes || v->flags & (RESV_FLEX | RESV_ANY_NODES) || !bitset_count(v->nodes) || bitset_overlap(v->nodes, p->nodes)))
			return false;
	return names;
}

/* In one partition after the other; the last one's refusal is told, but see job_wait_among(). */
static enum err place_parts(struct core *c, const struct job *j, struct part *const *part,
			    uint32_t parts, struct gate_ask *t)
{
	enum err e = E_REQUESTED_PART_CONFIG_UNAVAILABLE;
	bool busy = false;              /* it waits for nodes in one of them */
	bool few = false;               /* its reservation has too few nodes in one of them */
	bool shut = false;              /* one of them keeps it waiting, whatever its nodes are */

	t->looked = false;
	t->reason = WAIT_PART_DOWN;
	if (t->desc)
		t->desc->text[0] = '\0';
	for (uint32_t i = 0; i < parts && e != E_OK; i++) {
		uint32_t wait = job_may_start(c, j, part[i]);
		struct err_text own = { "" };
		struct requirements r;

		if (!wait && gate_limits_first(c, j))
			wait = assoc_may_ask(c, j, part[i]);
		part[i]->shut_to = j->id;
		if (wait) {
			t->reason = resv_is_to_come(c, j) ? WAIT_RESERVATION : job_wait_among(t->reason, wait);
			if (t->reason == WAIT_QOS || t->reason == WAIT_ACCOUNT)
				assoc_part_words(c, j, part[i], t->desc);
			if (e == E_REQUESTED_PART_CONFIG_UNAVAILABLE && assoc_is_limit(wait))
				e = E_ACCOUNTING_POLICY;
			shut = true;
			continue;
		}
		placer_reset(c);
		/* such as nodes that are in another of its partitions: that one says why it waits */
		if (request_build(c, j, part[i], &r, &own)) {
			if (t->looked || shut)
				continue;
			t->reason = resv_is_to_come(c, j) ? WAIT_RESERVATION : FAIL_BAD_CONSTRAINTS;
			if (t->desc && t->reason != WAIT_RESERVATION)
				*t->desc = own;
			e = E_REQUESTED_NODE_CONFIG_UNAVAILABLE;
			continue;
		}
		/* and so does the one that has the nodes of its reservation */
		if (shut && has_none_of_its_own(c, j, part[i]))
			continue;
		t->looked = true;
		c->sched->bystanders.now.searches++;
		if (t->desc)
			t->desc->text[0] = '\0';
		e = gate_place(c, &r, t);
		if (e != E_RESERVATION_BUSY && (e != E_ACCOUNTING_POLICY || conf_sub_set(c->conf, CONF_SUB(schedulerparameters, assoc_limit_stop))))
			part[i]->shut_to = 0;
		if (e && t->reason == FAIL_BAD_CONSTRAINTS && busy) {
			t->reason = WAIT_RESOURCES;     /* nothing is bad: it will run in the other one */
			e = E_NODES_BUSY;
			if (t->desc)
				t->desc->text[0] = '\0';
		} else if (e && t->reason == FAIL_BAD_CONSTRAINTS && few) {
			t->reason = WAIT_RESOURCES;
		} else if (e && t->reason == WAIT_RESOURCES) {
			busy |= e == E_NODES_BUSY;
			few |= job_str(j, JS_RESERVATION) != NULL;
		}
	}
	t->busy = e != E_OK && busy;
	/* the job keeps its place where it can run, though it never could in another partition */
	return t->busy && (t->reason == WAIT_RESOURCES || t->reason == WAIT_NODE_NOT_AVAIL) ?
		E_NODES_BUSY : e;
}

/* Fills `full` with the partitions that give a job all the time it asks for, and returns their number.  Returns 0
 * unless other partitions give less and the job would take that (--time-min). */
static uint32_t parts_of_full_time(const struct core *c, const struct job *j, struct part *const *part,
				   uint32_t parts, struct part **full)
{
	uint32_t n = 0, least = j->rare->time_min_min;

	for (uint32_t i = 0; i < parts && parts > 1 && least && least != NO_VAL; i++)
		if (request_limit_min(c, j, part[i]) <= part[i]->max_time_min)
			full[n++] = part[i];
	return n < parts ? n : 0;
}

/* One job, all its partitions: what it prefers in any of them before others, and where it has
 * all its time before where it has less. */
enum err place_job(struct core *c, const struct job *j, struct part *const *part, uint32_t parts, struct gate_ask *t)
{
	struct part *full[JOB_PARTS_MAX];
	uint32_t n = prefers_among_parts(c, j, part, parts);

	if (n) {
		enum err e;

		c->placer->preferred_only = true;
		e = place_parts(c, j, part, n, t);
		c->placer->preferred_only = false;
		if (e == E_OK)
			return e;
	}
	n = parts_of_full_time(c, j, part, parts, full);
	if (n && place_parts(c, j, full, n, t) == E_OK)
		return E_OK;
	return place_parts(c, j, part, parts, t);
}

enum err sched_place(struct core *c, const struct job *j, struct arena *mem,
		     struct placement *out, uint32_t *reason, struct err_text *desc)
{
	struct gate_ask t = { .mem = mem, .place = out, .desc = desc };
	struct part *part[JOB_PARTS_MAX];
	enum err e;

	sched_follow(c);
	c->placer->usable_valid = false;
	c->placer->blocked = NULL;
	c->placer->extra_counts = false;
	e = place_job(c, j, part, job_parts(c, j, part, JOB_PARTS_MAX), &t);
	*reason = t.reason;
	return e;
}

bool sched_limit_refuses(struct core *c, const struct job *j)
{
	const struct bitset *blocked = c->placer->blocked;
	struct arena mem = { 0 };
	struct placement pl;
	struct gate_ask t = { .mem = &mem, .place = &pl };
	struct part *part[JOB_PARTS_MAX];
	bool refused;

	c->placer->blocked = NULL;      /* the answer is the same wherever the job stands in the queue */
	refused = place_job(c, j, part, job_parts(c, j, part, JOB_PARTS_MAX), &t) != E_OK && assoc_is_limit(t.reason);
	c->placer->blocked = blocked;
	arena_fini(&mem);
	return refused;
}
