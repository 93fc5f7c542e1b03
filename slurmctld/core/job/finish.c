/* SPDX-License-Identifier: Apache-2.0
 *
 * Ends of jobs: final states, cleaning up on the nodes, requeueing, purging. */
#include <assert.h>
#include <stdlib.h>
#include <sys/wait.h>

#include "conf/names.h"
#include "conf/suboptions.h"
#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/job/jobs.h"
#include "slurmctld/core/state/license.h"
#include "slurmctld/core/state/resv.h"
#include "slurmctld/core/state/past.h"
#include "slurmctld/core/state/record.h"
#include "slurmctld/core/state/story.h"
#include "wire/frame.h"
#include "wire/proto/job.h"
#include "wire/proto/step.h"

/* Node daemons remember the credentials of an ended job: a job that starts
 * again under its id waits until those have expired. */

int64_t job_limit_end(const struct core *c, const struct job *j)
{
	uint32_t over = c->conf->overtimelimit;
	int64_t resv_end = c->resv_first ? resv_job_end(c, j) : NEVER, end;

	if (!j->run->end_time || j->time_limit_min == INFINITE)
		return resv_end;
	if (j->part && j->part->over_time_limit != NO_VAL16)
		over = j->part->over_time_limit;
	if (over == INFINITE16)
		return resv_end;
	end = j->run->end_time + (int64_t)over * 60;
	return end < resv_end ? end : resv_end;
}

/* ---- telling nodes and clients ----------------------------------------- */

/* The order to end the job, for no node yet. */
static struct effect *end_order(struct core *c, struct job *j, uint16_t type, struct effects *out)
{
	struct kill_job_msg *m = effects_body(out, type);
	struct effect *e;

	m->has_cred = 1;
	cred_fill_job(c, out, j, &m->cred.cred);
	/* why a requeued job waits now is not why its run has ended */
	m->details = job_is_pending(j) ? NULL : arena_strdup(&out->mem, job_str(j, JS_STATE_DESC));
	m->derived_ec = j->run->derived_ec;
	m->exit_code = j->run->exit_code;
	gres_prep_fill(c, out, j, &m->job_gres_prep, &m->job_gres_prep_count);
	job_list_split(&out->mem, j, JS_SPANK_ENV, &m->spank_job_env, &m->spank_job_env_count);
	step_id_fill(j, NO_VAL, &m->step_id);
	m->het_job_id = j->rare->het_job_id;
	/* by this state the node writes into the job's output that a node has failed */
	m->job_state = j->state | (job_is_pending(j) && record_state_back(j) == JOB_NODE_FAIL ? JOB_NODE_FAIL : 0);
	m->job_uid = j->uid;
	m->job_gid = j->gid;
	m->nodes = effects_job_nodes(c, out, j);
	m->start_time = j->start_time;
	m->time = m->cred.cred.ctime;   /* no credential of the job is younger */
	if (job_is_pending(j) && !j->start_time && j->rare->begin_time <= m->time) {
		job_rare(j)->begin_time = m->time + 1;  /* told once more: the node would refuse a new run of this second */
		job_dirty(c, j);
	}
	m->work_dir = arena_strdup(&out->mem, job_str(j, JS_WORK_DIR));
	e = effect_nodes(c, out, type, m);
	e->sign_cred = true;
	e->job_id = j->id;
	return e;
}

static void tell_nodes(struct core *c, struct job *j, uint16_t type, const struct bitset *nodes,
		       struct effects *out)
{
	struct effect *e = end_order(c, j, type, out);
	bool any = false;

	bitset_foreach(i, nodes) {
		if (!node_hears(c->node[i]))
			continue;
		effect_node_add(e, c->node[i]);
		any = true;
	}
	if (!any)
		out->count--;
}

void job_terminate_nodes(struct core *c, struct job *j, uint16_t type, struct effects *out)
{
	if (j->alloc && j->alloc->completing)
		tell_nodes(c, j, type, j->alloc->completing, out);
}

/* The order for a run that ends in this state: by it the node writes the cause into the job's output. */
static uint16_t order_for_end(uint32_t base)
{
	return base == JOB_PREEMPTED ? REQUEST_KILL_PREEMPTED : base == JOB_TIMEOUT ? REQUEST_KILL_TIMELIMIT : REQUEST_TERMINATE_JOB;
}

void job_terminate_again(struct core *c, struct job *j, const struct node *n, bool runs, struct effects *out)
{
	uint32_t base = job_is_pending(j) ? record_state_back(j) : job_base(j);

	/* The order goes out even if the node is still marked as not responding: the node has just registered. */
	effect_node_add(end_order(c, j, runs ? order_for_end(base) : REQUEST_TERMINATE_JOB, out), n);
}

void job_abort_nodes(struct core *c, struct job *j, const struct bitset *nodes,
		     struct effects *out)
{
	tell_nodes(c, j, REQUEST_ABORT_JOB, nodes, out);
}

void step_tell_srun(const struct job *j, const struct step *s, uint16_t type, const void *body,
		    struct effects *out)
{
	struct effect *e;

	if (!s->port || !s->peer.family)
		return;
	e = effects_add(out, EFF_CLIENT);
	e->type = type;
	e->body = body;
	e->addr = s->peer;
	e->addr.port = s->port;
	e->client_version = s->start_protocol;
	e->job_id = j->id;
	e->step_id = s->id;
}

void step_tell_over(const struct job *j, const struct step *s, struct effects *out)
{
	struct step_id_members *id = effects_body(out, SRUN_JOB_COMPLETE);

	step_id_fill(j, NO_VAL, id);
	step_tell_srun(j, s, SRUN_JOB_COMPLETE, id, out);
}

void job_srun_complete(struct core *c, struct job *j, struct effects *out)
{
	struct step_id_members *all;

	/* The manager tells the job's own srun as well, but ends with the job:
	 * clients take the second word for the same. */
	if (job_is_managed(c, j)) {
		all = effects_body(out, SRUN_JOB_COMPLETE);
		step_id_fill(j, NO_VAL, all);
		(void)manager_pass(c, j, SRUN_JOB_COMPLETE, all, out);
	}
	if (!j->batch && j->other_port) {
		struct step_id_members *id = effects_body(out, SRUN_JOB_COMPLETE);

		step_id_fill(j, NO_VAL, id);
		job_tell_srun(c, j, SRUN_JOB_COMPLETE, id, out);
	}
	for (const struct step *s = j->steps; s; s = s->next)
		step_tell_over(j, s, out);
}

/* An srun or salloc without an allocation is told at two ports: at one it tells its user, at the other it stops waiting. */
static void waiting_srun_complete(struct core *c, struct job *j, struct effects *out)
{
	uint16_t port = j->other_port;

	job_srun_complete(c, j, out);
	j->other_port = j->alloc_resp_port;
	job_srun_complete(c, j, out);
	j->other_port = port;
}

/* ---- the end ----------------------------------------------------------- */

static void count_end(struct core *c, uint32_t base)
{
	/* "failed" are those that the system failed, not their scripts */
	if (base == JOB_CANCELLED)
		c->stats.canceled++;
	else if (base == JOB_NODE_FAIL || base == JOB_BOOT_FAIL)
		c->stats.failed++;
	else
		c->stats.completed++;
}

void array_task_ended(struct core *c, struct job *j)
{
	struct job *head = array_head(c, j);

	j->keeps_turn = false;
	c->wants_sched = true;
	if (!head || !head->ties->tasks_running)
		return;
	job_ties(head)->tasks_running--;
	if (head->array) {
		job_touch(c, head);
		sched_job_changed(c, head);
	}
}

static bool is_held(const struct job *j)
{
	return j->reason == WAIT_HELD || j->reason == WAIT_HELD_USER;
}

/* The running part of a job is over: state is what it becomes. */
static void run_over(struct core *c, struct job *j, uint32_t state, struct effects *out)
{
	if (job_base(j) == JOB_SUSPENDED) {
		job_run(j)->tot_sus_sec += c->now - j->run->suspend_time;
		job_run(j)->end_time = j->run->suspend_time;
	} else {
		job_run(j)->end_time = c->now;
	}
	j->time_last_active = c->now;
	j->bitflags &= ~JOB_WAS_RUNNING;
	/* Stock's word for steps that end with their job */
	if (j->steps || j->batch)
		j->bitflags |= TRES_STR_CALC;
	if (state != JOB_CANCELLED && job_is_running(j))
		sched_job_ran(c, j);
	job_srun_complete(c, j, out);
	if (!j->alloc) {
		array_task_ended(c, j);
		job_move(c, j, state);
		return;
	}
	alloc_complete(c, j);
	j->keeps_turn = j->array_job_id != 0;
	/* The next in line would start on worse nodes, or lose its room in a limit to a job that fits elsewhere.
	 * Not after srun or salloc: the next one may follow at once, with --immediate. */
	j->lingers = j->batch && (sched_ready(c) || (c->singletons && c->dep_first));
	job_move(c, j, state | JOB_COMPLETING);
}

/* Clean the nodes of a job whose run is over.  unheard: no node daemon was told of the job yet. */
static void run_clean(struct core *c, struct job *j, uint16_t message, bool unheard, struct effects *out)
{
	if (!j->alloc)
		return;
	prep_end(c, j, out);
	unheard |= !!(j->bitflags & EXTERNAL_JOB);
	if (!unheard)
		job_terminate_nodes(c, j, message, out);
	/* Nobody there will ever report. */
	for (uint32_t i = 0; j->alloc && i < j->alloc->node_count; i++) {
		struct node *n = c->node[j->alloc->share[i].node];

		if (unheard || (n->state & NODE_STATE_BASE) == NODE_STATE_DOWN ||
		    n->state & (NODE_STATE_POWERED_DOWN | NODE_STATE_POWERING_UP))
			job_node_clean(c, j, n, out);
	}
}

static void end_with(struct core *c, struct job *j, uint32_t state, uint16_t message,
		     struct effects *out)
{
	bool ran = job_is_running(j) || job_base(j) == JOB_SUSPENDED;

	assert(!job_is_finished(j));
	story_job_ended(j, state, out);
	count_end(c, state & JOB_STATE_BASE);
	if (ran) {
		bool unheard = j->state & JOB_CONFIGURING;

		run_over(c, j, state, out);
		run_clean(c, j, message, unheard, out);
	} else {
		j->start_time = job_run(j)->end_time = c->now;
		if (j->reason == WAIT_RESERVATION && resv_makes_eligible(j) && resv_is_to_come(c, j))
			j->eligible_time = j->accrue_time = 0;
		job_str_set(j, JS_SCHED_NODES, NULL);
		job_move(c, j, state | (j->state & JOB_COMPLETING));
		if (!j->batch)
			waiting_srun_complete(c, j, out);
	}
	if ((state & JOB_STATE_BASE) == JOB_COMPLETE)
		past_job_ran(c, j);
	mail_ended(c, j, state, out);
	jobcomp_note(c, j, state, out);
	depend_wake(c, j, out);
	if (!ran)
		het_pending_ended(c, j, state, out);
	else if (het_is_part(j))
		het_launch(c, j, out);
}

void job_end(struct core *c, struct job *j, uint32_t state, struct effects *out)
{
	end_with(c, j, state, REQUEST_TERMINATE_JOB, out);
}

void job_end_preempted(struct core *c, struct job *j, struct effects *out)
{
	end_with(c, j, JOB_PREEMPTED, REQUEST_KILL_PREEMPTED, out);
}

void job_timed_out(struct core *c, struct job *j, const char *why, struct effects *out)
{
	struct srun_timeout_msg *m = effects_body(out, SRUN_TIMEOUT);

	step_id_fill(j, NO_VAL, &m->step_id);
	m->timeout = c->now - 1;        /* salloc names the time limit only when that is past */
	(void)manager_pass(c, j, SRUN_TIMEOUT, m, out);
	job_tell_srun(c, j, SRUN_TIMEOUT, m, out);
	if (job_retry_timeout(c, j, out))
		return;
	job_reason(c, j, FAIL_TIMEOUT, why);
	end_with(c, j, JOB_TIMEOUT, REQUEST_KILL_TIMELIMIT, out);
	job_reason(c, j, FAIL_TIMEOUT, NULL);   /* its nodes were told; clients show TimeLimit */
}

static bool number_listed(const char *list, uint32_t n)
{
	unsigned long first, last;

	for (const char *p = list; p && *p; p += strcspn(p, ", "), p += *p != '\0')
		if (conf_exit_codes(p, &first, &last) && n >= first && n <= last)
			return true;
	return false;
}

bool job_exit_is_listed(const struct core *c, uint32_t code)
{
	return number_listed(c->conf->requeueexit, code) || number_listed(c->conf->requeueexithold, code);
}

bool job_requeue_by_exit(struct core *c, struct job *j, uint32_t code, struct effects *out)
{
	const struct job *rest = j->array_job_id ? job_find(c, j->array_job_id) : NULL;
	uint32_t flags = 0;

	/* earlier releases do so in spite of --no-requeue */
	if (!j->batch || (!j->requeue && wire_version_in(wire_version_nearest(j->start_protocol), SINCE(24_11))))
		return false;
	if (rest && rest->array && job_base(rest) == JOB_CANCELLED)     /* the tasks that waited were cancelled */
		return false;
	if (code && j->bitflags & EXPEDITED_REQUEUE &&
	    !conf_sub_set(c->conf, CONF_SUB(slurmctldparameters, expedited_requeue_node_fail_only))) {
		job_requeue(c, j, JOB_EXPEDITING, 0, out);
		return true;
	}
	if (!number_listed(c->conf->requeueexit, code)) {
		if (!number_listed(c->conf->requeueexithold, code))
			return false;
		flags = JOB_REQUEUE_HOLD | JOB_SPECIAL_EXIT;
	}
	for (struct job *k = j->ties->het_next; k; k = k->ties->het_next)       /* for the accounts */
		job_run(k)->exit_code = j->run->exit_code;
	het_requeue(c, j, flags | (code ? JOB_FAILED : JOB_COMPLETE), job_requeue_delay(c), out);
	for (struct job *k = flags ? j : NULL; k; k = k->ties->het_next)
		if (job_is_pending(k))
			job_reason(c, k, WAIT_HELD_USER, NULL);
	return true;
}

void job_end_status(struct core *c, struct job *j, uint32_t status, struct effects *out)
{
	char desc[80];

	if (job_retry_status(c, j, status, out))
		return;
	if (j->run->preempt_time && job_is_running(j)) {     /* it heeded the warning */
		job_run(j)->exit_code = status;
		if (!job_requeue_preempted(c, j, out))
			job_end_preempted(c, j, out);
		if (job_is_finished(j) && WIFEXITED((int)status))
			job_requeue_by_exit(c, j, (uint32_t)WEXITSTATUS((int)status), out);
	} else if ((status & 0xff) == SIG_OOM) {
		job_run(j)->exit_code = status;
		job_reason(c, j, FAIL_OOM, NULL);
		job_end(c, j, JOB_OOM, out);
	} else if (WIFEXITED((int)status) && WEXITSTATUS((int)status)) {
		job_run(j)->exit_code = status;
		if (job_requeue_by_exit(c, j, (uint32_t)WEXITSTATUS((int)status), out)) {
			for (struct job *k = j; k; k = k->ties->het_next)
				job_run(k)->exit_code = status; /* it says why, until the next run */
			return;
		}
		job_reason(c, j, FAIL_EXIT_CODE, NULL);
		job_end(c, j, JOB_FAILED, out);
	} else if (WIFSIGNALED((int)status)) {
		job_run(j)->exit_code = status;
		snprintf(desc, sizeof(desc), "RaisedSignal:%d(%s)", WTERMSIG((int)status),
			 strsignal(WTERMSIG((int)status)));
		job_reason(c, j, FAIL_SIGNAL, desc);
		job_end(c, j, JOB_FAILED, out);
	} else if (job_is_running(j) && c->now > job_limit_end(c, j) && c->now > job_heard_by(c, j)) {
		job_reason(c, j, FAIL_TIMEOUT, NULL);
		job_end(c, j, JOB_TIMEOUT, out);
	} else {
		job_run(j)->exit_code = status;
		if (!job_is_running(j) || !job_requeue_by_exit(c, j, 0, out))
			job_end(c, j, JOB_COMPLETE, out);
	}
}

/* ---- cleaned up -------------------------------------------------------- */

static void job_forget_nodes(struct job *j)
{
	job_str_set(j, JS_NODES, NULL);
	job_str_set(j, JS_BATCH_HOST, NULL);
	job_str_set(j, JS_TRES_ALLOC, NULL);
	job_str_set(j, JS_LICENSES_ALLOC, NULL);
	job_str_set(j, JS_RESV_PORTS, NULL);
	job_str_set(j, JS_FAILED_NODE, NULL);
}

/* --requeue=expedite: where no node and no Epilog has failed, the job has failed by itself, and is held. */
static uint32_t state_when_clean(struct core *c, struct job *j)
{
	bool own_fault = j->state & JOB_EXPEDITING && !(j->bitflags & JOB_NODE_FAULT);

	j->bitflags &= ~JOB_NODE_FAULT;
	if (!own_fault)
		return j->state & ~(JOB_COMPLETING | JOB_REQUEUE_DUE);
	j->priority = 0;
	j->eligible_time = j->accrue_time = job_rare(j)->begin_time = 0;
	job_reason(c, j, WAIT_HELD_USER, "job requeued in held state");
	return JOB_PENDING | JOB_REQUEUE_HOLD;
}

static void job_cleaned(struct core *c, struct job *j, struct effects *out)
{
	bool due = j->state & JOB_REQUEUE_DUE && job_is_finished(j) && !het_is_part(j);

	if (j->keeps_turn)
		array_task_ended(c, j);
	steps_remove_all(c, j);
	record_own_steps_over(c, j);
	job_past(j, j->alloc);
	j->alloc = NULL;
	sched_job_removed(c, j);
	if (job_is_pending(j) || j->bitflags & CRON_JOB) {
		job_past(j, NULL);
		job_forget_nodes(j);
		job_run(j)->total_cpus = job_run(j)->total_nodes = 0;
	}
	if (j->bitflags & EXPEDITED_REQUEUE && job_is_pending(j) && j->rare->begin_time <= c->now)
		job_rare(j)->begin_time = c->now + 1;   /* nodes refuse a credential of the second in which the job ended */
	job_move(c, j, state_when_clean(c, j));
	if (j->state & JOB_EXPEDITING)
		c->expedited_at = c->now + 1;
	if (j->bitflags & CRON_JOB && job_is_finished(j))
		job_requeue(c, j, 0, 0, out);
	else if (due)
		job_requeue_by_exit(c, j, (uint32_t)WEXITSTATUS((int)j->run->exit_code), out);
	if (job_is_pending(j))
		depend_refresh(c, j, out);
	depend_wake(c, j, out);
}

void job_note_node_fault(struct core *c, struct job *j)
{
	if (!(j->bitflags & EXPEDITED_REQUEUE) || !j->alloc)
		return;
	j->bitflags |= JOB_NODE_FAULT;
	job_dirty(c, j);
}

void job_node_clean(struct core *c, struct job *j, struct node *n, struct effects *out)
{
	uint32_t k = alloc_find(j->alloc, n->index);
	bool wanted = c->wants_sched;

	if (k == UINT32_MAX || !job_is_completing(j))
		return;
	if ((n->state & NODE_STATE_BASE) == NODE_STATE_DOWN)
		job_note_node_fault(c, j);
	job_progress(c, j);
	if (alloc_release_node(c, j, k) && !j->run->epilog_ctld)
		job_cleaned(c, j, out);
	else if ((n->state & NODE_STATE_BASE) != NODE_STATE_DOWN && sched_keeps_clean(c, j))
		c->wants_sched = wanted;        /* a pass now would only send jobs to other nodes */
}

void job_clean_check(struct core *c, struct job *j, struct effects *out)
{
	if (job_is_completing(j) && !j->run->epilog_ctld &&
	    bitset_next(j->alloc->completing, 0) == UINT32_MAX)
		job_cleaned(c, j, out);
}

/* ---- again ------------------------------------------------------------- */

/* A cron job waits for the next time of its entry, never the same minute. */
static int64_t begin_again(const struct core *c, const struct job *j, int64_t delay_sec)
{
	int64_t soon = c->now + delay_sec, minute = (c->now / 60 + 1) * 60;
	int64_t due = cron_job_next(c, j, soon - soon % 60 > minute ? soon - soon % 60 : minute);

	/* --begin still holds for who was cancelled before it */
	return due ? due : j->rare->begin_time > soon ? j->rare->begin_time : soon;
}

/* A waiting job whose licenses the cluster has no more would wait for ever, and not say why. */
static void hold_unlicensed(struct core *c, struct job *j, bool remote, struct effects *out)
{
	unsigned allowed = conf_sub_set(c->conf, CONF_SUB(schedulerparameters, allow_zero_lic)) ? LICENSES_BEYOND : 0;
	const char *want = job_str(j, JS_LICENSES);

	if (!want || !job_is_pending(j) || !j->priority || (!remote && strchr(want, '@')) || licenses_valid(c, want, allowed))
		return;
	j->priority = 0;
	effect_log(out, 2, "JobId=%u is held: the cluster no longer has the licenses %s", j->id, want);
	job_reason(c, j, WAIT_HELD, arena_printf(&out->mem, "License request '%s' is no longer valid, holding job", want));
	job_dirty(c, j);
	if (j->listed)
		sched_job_changed(c, j);
}

int64_t job_requeue_delay(const struct core *c)
{
	const enum conf_sub own = CONF_SUB(schedulerparameters, requeue_delay);

	if (conf_sub_set(c->conf, own))
		return conf_sub_number(c->conf, own) + 1;
	return conf_cred_expire_sec(c->conf) + 1;
}

/* The next run has no times yet, and no record of a smaller size. */
static void run_times_forget(struct job *j)
{
	j->start_time = job_run(j)->end_time = job_run(j)->preempt_time = job_run(j)->resize_time = 0;
	job_run(j)->db_index = 0;
}

void job_requeue(struct core *c, struct job *j, uint32_t flags, int64_t delay_sec,
		 struct effects *out)
{
	bool ran = job_is_running(j) || job_base(j) == JOB_SUSPENDED;
	bool finished = job_is_finished(j), unheard = j->state & JOB_CONFIGURING;
	int64_t submit_time = record_new_time(c, j);    /* while it is known when the job last became smaller */
	uint32_t keep = flags & (JOB_SPECIAL_EXIT | JOB_EXPEDITING);
	uint32_t base = flags & JOB_STATE_BASE;
	uint16_t message = order_for_end(base);

	/* A suspended job waits with its own priority again */
	if (job_base(j) == JOB_SUSPENDED && !j->priority) {
		j->priority = 1;
		j->priority = sched_priority(c, j);
	}
	j->bitflags &= ~TRES_STR_CALC;
	if (flags & (JOB_REQUEUE_HOLD | JOB_SPECIAL_EXIT)) {
		j->priority = 0;
		job_reason(c, j, WAIT_HELD_USER, flags & JOB_REQUEUE_HOLD ?
			   "job requeued in held state" : "job requeued in special exit state");
	} else if (j->priority) {
		job_reason(c, j, WAIT_NO_REASON, NULL);
	} else if (!is_held(j)) {       /* nobody knows who did it: an administrator releases it */
		job_reason(c, j, WAIT_HELD, NULL);
	}
	if (!ran && !finished) {
		sched_job_changed(c, j);
		job_move(c, j, JOB_PENDING | (j->state & JOB_COMPLETING) | keep);
		job_dirty(c, j);
		return;
	}
	story_job_requeued(j, out);
	if (base != JOB_PREEMPTED)      /* something else has come before the end of its GraceTime */
		job_run(j)->preempt_time = 0;
	if (ran) {
		bool by_exit = (base == JOB_FAILED || base == JOB_COMPLETE) && !j->run->state_back;

		run_over(c, j, JOB_PENDING | keep, out);
		if (by_exit)
			mail_run_ended(c, j, base, out);
		else
			mail_requeued(c, j, record_state_back(j), out);
		jobcomp_note(c, j, by_exit ? base : record_state_back(j), out);
	}
	j->reason_prev = WAIT_NO_REASON;
	job_run(j)->restart_cnt++;      /* by it epilogs know that the job comes again */
	if (ran)
		run_clean(c, j, message, unheard, out);
	resv_draw_in(c, j, 0);
	if (finished) {
		record_back(c, j);
		job_past(j, NULL);
		if (j->bitflags & CRON_JOB)     /* MaxBatchRequeue counts anew for each run of a scrontab entry */
			j->batch = 1;
	}
	if (!j->alloc)
		job_forget_nodes(j);
	job_run(j)->launched = false;
	if (!finished)
		job_run(j)->exit_code = job_run(j)->derived_ec = 0;
	job_run(j)->warned = 0;
	job_run(j)->out_of_memory = false;
	job_run(j)->used_mem_mb = 0;
	job_run(j)->used_cpu_ms = 0;
	run_times_forget(j);
	job_run(j)->suspend_time = job_run(j)->tot_sus_sec = job_run(j)->pre_sus_sec = 0;
	j->submit_time = submit_time;
	job_rare(j)->begin_time = begin_again(c, j, j->bitflags & EXPEDITED_REQUEUE ? 0 : delay_sec);
	j->eligible_time = j->rare->begin_time;
	j->accrue_time = j->rare->begin_time;
	job_run(j)->next_step_id = 0;
	if (j->priority)
		job_reason(c, j, WAIT_TIME, NULL);
	j->sluid = job_next_sluid(c);
	if (j->priority && !j->direct_prio)
		j->priority = sched_priority(c, j);
	if (finished)
		job_move(c, j, JOB_PENDING | (j->state & JOB_COMPLETING) | keep);
	if (j->bitflags & JOB_TIME_USUAL)       /* the next run may be in another partition */
		j->time_limit_min = NO_VAL;
	job_per_gpu_forget(j);
	job_segment_forget(j);
	job_part_first(c, j);
	job_memory_follow(c, j);
	job_tres_complete(c, j);
	assoc_time_follow(c, j);
	job_dirty(c, j);
	if (j->listed)
		sched_job_changed(c, j);
	hold_unlicensed(c, j, false, out);
	depend_refresh(c, j, out);
	if (keep & JOB_SPECIAL_EXIT)    /* afternotok does not wait for its nodes */
		depend_wake(c, j, out);
}

void job_requeue_imported(struct core *c, struct job *j)
{
	int64_t submit_time = record_new_time(c, j);

	record_back(c, j);
	j->state &= ~JOB_REQUEUE_DUE;
	j->submit_time = submit_time;
	j->sluid = job_next_sluid(c);
	run_times_forget(j);
	job_run(j)->next_step_id = 0;
	job_rare(j)->begin_time = begin_again(c, j, job_requeue_delay(c));
	j->eligible_time = j->accrue_time = j->rare->begin_time;
	if (j->priority)
		job_reason(c, j, WAIT_TIME, NULL);
	job_dirty(c, j);
}

void job_launch_again(struct core *c, struct job *j, int64_t delay_sec, struct effects *out)
{
	bool enough = job_launch_failed(c, j);

	het_requeue(c, j, enough ? JOB_REQUEUE_HOLD : 0, delay_sec, out);
	if (enough)
		job_reason(c, j, WAIT_MAX_REQUEUE, NULL);
}

void jobs_hold_unlicensed(struct core *c, bool remote, struct effects *out)
{
	for (struct job *j = c->job_first; j; j = j->next)
		hold_unlicensed(c, j, remote, out);
}

void job_purge(struct core *c, struct job *j, struct effects *out)
{
	uint32_t script = j->array_job_id ? j->array_job_id : j->id;
	bool batch = j->batch;

	while (!het_is_part(j) && j->ties->het_next)
		job_remove(c, j->ties->het_next);
	if (j->array_job_id && job_base(j) != JOB_COMPLETE)
		past_task_failed(c, j);
	job_remove(c, j);
	/* Tasks of an array share one script. */
	if (batch && !job_find(c, script) && !job_array_first(c, script))
		effects_add(out, EFF_SCRIPT_DEL)->script_id = script;
}
