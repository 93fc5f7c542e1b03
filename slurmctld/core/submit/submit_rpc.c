/* SPDX-License-Identifier: Apache-2.0
 *
 * Requests that make jobs: batch scripts, allocations, "when would it run". */
#include <errno.h>
#include <stdlib.h>

#include "conf/suboptions.h"
#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/job/orders.h"
#include "slurmctld/core/sched/preempt.h"
#include "slurmctld/core/state/past.h"
#include "slurmctld/core/submit/advice.h"
#include "slurmctld/core/submit/pbs.h"
#include "slurmctld/core/submit/submit_i.h"
#include "wire/proto/alloc.h"
#include "wire/proto/job.h"

static uint32_t record_count(const struct job *j)
{
	return j->array ? j->array->total : 1;
}

/* Does it want more than the partition has, whatever that allows? */
static bool beyond_part(const struct core *c, const struct job *j)
{
	const struct part *p = j->part;

	if (p->max_nodes != INFINITE && j->min_nodes > p->max_nodes &&
	    !assoc_lifts(c, j, QOS_PART_MAX_NODES))
		return false;
	return j->min_nodes > p->total_nodes ||
		(j->rare->overcommit != 1 && mem_limit_cpus_asked(j) > part_most_cpus(p));
}

enum err submit_possible_in(struct core *c, const struct job *j, const struct part *p, struct err_text *why)
{
	enum err rc;

	/* a reservation changes without the nodes */
	if (!job_str(j, JS_RESERVATION) && possible_known(c, j, p))
		return E_OK;
	rc = sched_possible(c, j, p, why);
	if (rc == E_OK && !job_str(j, JS_RESERVATION) && !(job_str(j, JS_FEATURES) && features_may_come(c)))
		possible_note(c, j, p);
	return rc;
}

bool submit_kept_out(const struct core *c, const struct job *j, const struct part *p)
{
	return part_job_may_use(c, p, j) != E_OK || assoc_part_refuses(c, j, p) || job_may_start(c, j, p) == WAIT_PART_CONFIG;
}

/* Do the partition's limits keep the job out, whether or not its nodes would fit? */
static bool limits_exclude(const struct core *c, const struct job *j, const struct part *p)
{
	uint32_t wait = part_refuses(c, j, p);

	return wait == WAIT_PART_NODE_LIMIT || wait == WAIT_PART_CONFIG ||
		(c->conf->enforcepartlimits && (wait == WAIT_PART_TIME_LIMIT || wait == WAIT_PN_MEM_LIMIT));
}

/* EnforcePartLimits=ALL also holds for the memory that a job has by default. */
static bool memory_beyond_any(const struct core *c, const struct job *j, struct part *const *part, uint32_t parts)
{
	for (uint32_t i = 0; i < parts && c->conf->enforcepartlimits == ENFORCE_ALL; i++)
		if (part_refuses(c, j, part[i]) == WAIT_PN_MEM_LIMIT)
			return true;
	return false;
}

const struct part *submit_last_part(const struct core *c, const struct job *j)
{
	const struct part *last = j->part, *p;

	for (const char *names = job_str(j, JS_PARTITION); (p = part_next_named(c, &names)); )
		if (p->priority_tier <= last->priority_tier)
			last = p;
	return last;
}

/* The partition's nodes cannot run the job, for the reason `rc`.  Is the job queued all the same, because a limit of
 * accounts holds it?  A limit on the number of nodes excuses neither a job that no single node suits, nor one that names
 * a node outside its partition. */
static bool limit_comes_first(struct core *c, const struct job *j, const struct part *p, enum err rc)
{
	uint32_t wait = assoc_may_try(c, j, p), of_nodes = 0;

	if (!wait || j->min_nodes <= assoc_most_nodes(c, j, p, &of_nodes) || wait != of_nodes)
		return wait != 0;
	return rc != E_REQUESTED_NODES_NOT_IN_PARTITION && !unfit_everywhere(c, j, p);
}

/* Under DenyOnLimit: do its CPUs, memory or devices need more nodes than a limit allows, though it names fewer? */
static bool denied_its_nodes(struct core *c, const struct job *j, const struct part *p, struct err_text *why)
{
	uint32_t reason, most = assoc_most_nodes(c, j, p, &reason);
	struct job probe;

	if (most >= p->total_nodes || most < j->min_nodes || (j->max_nodes && j->max_nodes <= most) ||
	    job_str(j, JS_QOS_LIST) || !assoc_denies(c, j, p))
		return false;
	probe = *j;
	probe.max_nodes = most;
	probe.bitflags |= USE_MIN_NODES;
	if (submit_possible_in(c, &probe, p, &(struct err_text){ "" }) != E_REQUESTED_NODE_CONFIG_UNAVAILABLE)
		return false;
	if (conf_hints(c->conf))
		err_set(why, E_OK, "hint: it needs more nodes than the %u that %s allows", most, assoc_reason_name(reason));
	return true;
}

/* Could it run in any of its partitions, ever?  *later: it stays queued with
 * this code (limits or states that may change), E_OK when nothing is amiss. */
static enum err ever_possible(struct core *c, struct job *j, enum wire_version client,
			      enum err *later, struct err_text *why)
{
	struct part *part[JOB_PARTS_MAX];
	uint32_t parts = job_parts(c, j, part, JOB_PARTS_MAX);
	enum err rc = E_REQUESTED_PART_CONFIG_UNAVAILABLE;
	struct err_text own = { "" }, hint = { "" };
	bool excluded = false;          /* the limits of some partition keep the job out */

	*later = E_OK;
	if (memory_beyond_any(c, j, part, parts))
		return rc;
	for (uint32_t i = 0; i < parts && rc != E_OK; i++) {
		enum err before = rc;

		rc = submit_possible_in(c, j, part[i], &own);
		if (rc == E_OK && denied_its_nodes(c, j, part[i], &hint))
			rc = E_REQUESTED_NODE_CONFIG_UNAVAILABLE;
		/* EnforcePartLimits asks for limits before nodes; another QOS of the job may lift them */
		if ((rc == E_OK || (rc == E_REQUESTED_NODE_CONFIG_UNAVAILABLE && c->conf->enforcepartlimits)) &&
		    !job_str(j, JS_QOS_LIST) && limits_exclude(c, j, part[i])) {
			excluded = true;
			rc = before;
			continue;
		}
		if (rc == E_REQUESTED_NODE_CONFIG_UNAVAILABLE && submit_kept_out(c, j, part[i]))
			rc = E_REQUESTED_PART_CONFIG_UNAVAILABLE;
		if (rc == E_REQUESTED_NODE_CONFIG_UNAVAILABLE && job_may_start(c, j, part[i]) == WAIT_PART_DOWN && part[i] == submit_last_part(c, j))
			return E_OK;
		if (rc != E_OK && rc != E_INVALID_FEATURE && limit_comes_first(c, j, part[i], rc)) {
			if (parts == 1 && rc == E_REQUESTED_PART_CONFIG_UNAVAILABLE && beyond_part(c, j))
				*later = rc;
			return E_OK;
		}
		/* a partition that is too small for it does not undo what the nodes of another lack */
		if (before == E_REQUESTED_NODE_CONFIG_UNAVAILABLE && rc == E_REQUESTED_PART_CONFIG_UNAVAILABLE &&
		    limits_exclude(c, j, part[i]))
			rc = before;
	}
	if (excluded && rc == E_REQUESTED_PART_CONFIG_UNAVAILABLE)
		return c->conf->enforcepartlimits ? rc : E_OK;
	/* Held: looked at when it is released, names apart. */
	if (!j->priority && rc != E_INVALID_FEATURE)
		return E_OK;
	switch (rc) {
	case E_REQUESTED_PART_CONFIG_UNAVAILABLE:
		/* 24.11 refuses what the others let wait for more nodes */
		if (beyond_part(c, j) && wire_version_in(client, ONLY(24_11))) {
			unfit_words(c, j, why);
			return E_REQUESTED_NODE_CONFIG_UNAVAILABLE;
		}
		if (c->conf->enforcepartlimits)
			return rc;
		*later = rc;
		return E_OK;
	case E_NODES_BUSY:
	case E_PARTITION_DOWN:
		return E_OK;
	case E_REQUESTED_NODES_NOT_IN_PARTITION:
		unfit_words(c, j, why);
		return E_REQUESTED_NODE_CONFIG_UNAVAILABLE;
	case E_REQUESTED_NODE_CONFIG_UNAVAILABLE:
		/* only what it says of a reservation is for the user */
		if (strncmp(own.text, "Problem", 7) == 0)
			err_set(why, E_OK, "%s", own.text);
		else if (*hint.text)
			err_set(why, E_OK, "%s", hint.text);
		else
			unfit_words(c, j, why);
		return rc;
	case E_NODE_NOT_AVAIL:
		*later = rc;
		return E_OK;
	default:
		return rc;
	}
}

enum err submit_room(const struct core *c, const struct core_event *ev, uint32_t more)
{
	uint64_t jobs = (uint64_t)c->job_count + more;

	if (wire_version_in(ev->caller.version, SINCE(26_05)))
		return jobs > c->conf->maxjobcount ? E_ERROR_ON_DESC_TO_RECORD_COPY : E_OK;
	return jobs >= c->conf->maxjobcount ? (enum err)EAGAIN : E_OK;
}

/* All checks; *out is not in any list yet. */
enum err submit_prepare(struct core *c, const struct core_event *ev, const struct job_desc_msg *d,
			bool batch, struct job **out, enum err *later, struct err_text *why)
{
	struct job *j = NULL;
	enum err rc;

	*out = NULL;
	rc = submit_build(c, ev, d, batch, &j, why);
	if (rc != E_OK)
		return rc;
	rc = submit_room(c, ev, record_count(j));
	if (rc == E_OK)
		rc = ever_possible(c, j, ev->caller.version, later, why);
	if (rc != E_OK) {
		job_free(j);
		return rc;
	}
	*out = j;
	return E_OK;
}

/* leader: of a heterogeneous job; j is its next component, or itself. */
void submit_enter(struct core *c, const struct job_desc_msg *d, struct job *j,
		  const struct job *leader)
{
	j->id = d->step_id.job_id != NO_VAL ? d->step_id.job_id : job_next_id(c);
	j->sluid = job_next_sluid(c);
	if (j->array) {
		j->array_job_id = j->id;
		past_array_forget(c, j->id);
	}
	if (leader) {
		job_rare(j)->het_job_id = leader->id;
		if (!job_str(j, JS_DEPENDENCY))
			j->bitflags &= ~JOB_DEPENDENT;
	}
	job_add(c, j);
	job_dirty(c, j);
	c->stats.submitted += record_count(j);
	c->wants_sched = true;
}

/* sbatch before 25.11.3 hands on the step manager of the job that it runs in: the new job's sruns would ask that node. */
static bool names_manager(const char *variable)
{
	return variable && !strncmp(variable, "SLURM_STEPMGR=", strlen("SLURM_STEPMGR="));
}

void submit_keep_script(const struct job_desc_msg *d, const struct job *j, struct effects *out)
{
	struct effect *e = effects_add(out, EFF_SCRIPT_PUT);
	uint32_t args = submit_argv_is_long(d) ? d->argv_count : 0, n = 0;
	const char **env = arena_alloc(&out->mem, ((size_t)args + d->environment_count + 1) *
				       sizeof(*env));

	for (uint32_t i = 0; i < args; i++)
		env[n++] = arena_printf(&out->mem, "%c%s", SCRIPT_ARG,
					d->argv[i] ? d->argv[i] : "");
	for (uint32_t i = 0; i < d->environment_count; i++)
		if (!names_manager(d->environment[i]))
			env[n++] = arena_strdup(&out->mem, d->environment[i]);
	env[n] = NULL;
	e->job_id = e->script_id = j->id;
	e->script = arena_strdup(&out->mem, d->script);
	e->env = env;
	e->env_count = n;
}

enum err submit_batch_prepare(struct core *c, const struct core_event *ev, struct job **out,
			      enum err *later, struct err_text *why)
{
	const struct job_desc_msg *d = ev->body;
	enum err rc = submit_prepare(c, ev, d, true, out, later, why);

	if (rc == E_OK && !d->environment_count && !d->container && !(d->bitflags & EXTERNAL_JOB)) {
		job_free(*out);
		rc = E_ENVIRONMENT_MISSING;
	}
	return rc;
}

void submit_batch_enter(struct core *c, const struct job_desc_msg *d, struct job *j,
			struct effects *out)
{
	submit_enter(c, d, j, NULL);
	pbs_entered(c, d, j, out);
	if (d->script)
		submit_keep_script(d, j, out);
}

/* The field `immediate` of a batch job, which sbatch does not set: is there room now, beside the jobs ahead? */
static bool would_start_now(struct core *c, const struct job *j)
{
	struct placement p = { 0 };
	int64_t start = 0;
	bool now = j->priority && !j->array && !(j->bitflags & JOB_DEPENDENT) && !assoc_may_try(c, j, j->part) &&
		   sched_estimate(c, j, true, &c->scratch, &start, &p) == E_OK && start <= c->now &&
		   !part_refuses(c, j, p.part ? p.part : j->part);

	arena_reset(&c->scratch);
	return now;
}

void rpc_submit_batch(struct core *c, const struct core_event *ev, struct effects *out)
{
	const struct job_desc_msg *d = ev->body;
	struct submit_response_msg *m;
	struct err_text why = { "" };
	enum err later, rc;
	struct job *j;

	rc = submit_batch_prepare(c, ev, &j, &later, &why);
	if (rc == E_OK && d->immediate && d->immediate != NO_VAL16 && !would_start_now(c, j)) {
		job_free(j);
		rc = E_CAN_NOT_START_IMMEDIATELY;
	}
	if (rc != E_OK) {
		advice_add(c, ev, d, rc, &why);
		effect_reply_rc_msg(out, ev, rc, why.text);
		return;
	}
	submit_batch_enter(c, d, j, out);
	m = effect_reply(out, ev, RESPONSE_SUBMIT_BATCH_JOB);
	step_id_fill(j, STEP_BATCH, &m->step_id);
	m->error_code = (uint32_t)(!j->priority && !later ? E_JOB_HELD : later);
	m->job_submit_user_msg = memory_remark(c, j, out);
	effect_log(out, 3, "sched: submitted JobId=%u InitPrio=%u usec=0", j->id, j->priority);
	if (job_str(j, JS_DEPENDENCY))
		depend_refresh(c, j, out);
}

/* ---- allocations ------------------------------------------------------- */

void rpc_alloc(struct core *c, const struct core_event *ev, struct effects *out)
{
	const struct job_desc_msg *d = ev->body;
	struct resource_allocation_response_msg *m;
	struct err_text why = { "" };
	bool immediate = d->immediate && d->immediate != NO_VAL16;
	enum err later, rc;
	struct job *j;

	rc = submit_prepare(c, ev, d, false, &j, &later, &why);
	if (rc != E_OK) {
		advice_add(c, ev, d, rc, &why);
		effect_reply_rc_msg(out, ev, rc, why.text);
		return;
	}
	submit_enter(c, d, j, NULL);
	pbs_entered(c, d, j, out);
	c->alloc_reply_job = j->id;
	sched_pass(c, &core_sched_ops, out, false);
	c->alloc_reply_job = 0;
	if (!j->alloc && immediate) {
		rc = alloc_not_now_code(c, j, ev->caller.version, later);
		job_reason(c, j, FAIL_BAD_CONSTRAINTS, NULL);
		j->alloc_resp_port = j->other_port = 0;
		job_run(j)->exit_code = 1;
		if (!job_is_finished(j))
			job_end(c, j, JOB_FAILED, out);
		effect_reply_rc(out, ev, rc);
		return;
	}
	if (!j->alloc)
		j->accrue_time = j->eligible_time;
	m = effect_reply(out, ev, RESPONSE_RESOURCE_ALLOCATION);
	alloc_response_fill(c, out, j, true, m);
	if (j->bitflags & JOB_REMOTE)
		remote_fill(c, out, j, m);
	m->error_code = (uint32_t)alloc_waiting_code(c, j, ev->caller.version, later);
	effect_log(out, 3, "sched: JobId=%u %s NodeList=%s", j->id,
		   j->alloc ? "allocated" : "queued", m->node_list ? m->node_list : "(null)");
	depend_refresh(c, j, out);
}

/* Others might have to go for it: then it starts at once, or after their GraceTime. */
static void will_preempt(struct core *c, struct job *j, struct effects *out, int64_t *start,
			 struct placement *p, struct will_run_response_msg *m)
{
	struct victims v;
	uint32_t *id;

	if (*start <= c->now || j->rare->begin_time > c->now || !preempt_would(c, j, &v))
		return;
	*start = c->now + v.grace_sec;
	*p = v.place[0];
	id = arena_alloc(&out->mem, v.count * sizeof(*id));
	for (uint32_t i = 0; i < v.count; i++)
		id[i] = v.job[i]->id;
	m->preemptee_job_id = id;
	m->preemptee_count = v.count;
}

#define UNKNOWN_START_SEC (365 * 86400)

/* Answer when and where the job would start, if it ever does. */
static enum err will_start(struct core *c, const struct core_event *ev, struct job *j, uint32_t id,
			   struct effects *out)
{
	struct placement p = { 0 };
	int64_t start = 0;
	enum err rc = sched_estimate(c, j, true, &c->scratch, &start, &p);

	if (rc == E_OK) {
		struct will_run_response_msg *m = effect_reply(out, ev, RESPONSE_JOB_WILL_RUN);
		struct bitset *set = effects_bitset(out, c->node_count);
		const struct part *part = p.part ? p.part : j->part;
		uint32_t wait = p.qos_id ? 0 : part_refuses(c, j, part);

		if (wait)               /* Slurm tells a start, too; this one makes sbatch -M choose another cluster */
			start = c->now + UNKNOWN_START_SEC;
		else
			will_preempt(c, j, out, &start, &p, m);
		if (wait && conf_hints(c->conf))
			m->job_submit_user_msg = arena_printf(&out->mem, "hint: the job would wait until its partition changes: %s",
							      job_reason_text(wait));
		m->step_id.job_id = id;
		m->step_id.step_id = NO_VAL;
		m->start_time = start;
		m->proc_cnt = p.total_cpus;
		m->part_name = arena_strdup(&out->mem, part->name);
		for (uint32_t i = 0; i < p.node_count; i++)
			bitset_set(set, p.share[i].node);
		m->node_list = effects_hostlist(c, out, set);
	}
	arena_reset(&c->scratch);
	return rc == E_NODES_BUSY ? E_REQUESTED_NODE_CONFIG_UNAVAILABLE : rc;   /* the nodes are out of service or reserved */
}

/* srun --test-only --jobid: about one that waits already. */
static enum err will_start_queued(struct core *c, const struct core_event *ev, uint32_t id,
				  struct effects *out)
{
	struct job *j = job_find(c, id);

	if (!j)
		return E_INVALID_JOB_ID;
	if (job_is_hidden(c, ev, j))
		return E_ACCESS_DENIED;
	if (!job_is_pending(j) || job_is_completing(j) || !j->part)
		return E_DISABLED;
	return will_start(c, ev, j, id, out);
}

void rpc_will_run(struct core *c, const struct core_event *ev, struct effects *out)
{
	const struct job_desc_msg *d = ev->body;
	struct err_text why = { "" };
	enum err later, rc;
	struct job *j;

	if (d->step_id.job_id != NO_VAL) {
		rc = will_start_queued(c, ev, d->step_id.job_id, out);
		if (rc != E_OK)
			effect_reply_rc(out, ev, rc);
		return;
	}
	rc = submit_prepare(c, ev, d, d->script != NULL, &j, &later, &why);
	if (rc == E_OK) {
		rc = will_start(c, ev, j, c->next_job_id, out);
		if (rc != E_OK && later == E_REQUESTED_PART_CONFIG_UNAVAILABLE) {
			rc = E_REQUESTED_NODE_CONFIG_UNAVAILABLE;       /* never, as it is */
			unfit_words(c, j, &why);
		}
		job_free(j);
	}
	if (rc != E_OK) {
		arena_reset(&c->scratch);
		advice_add(c, ev, d, rc, &why);
		effect_reply_rc_msg(out, ev, rc, why.text);
	}
}
