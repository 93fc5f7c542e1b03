/* SPDX-License-Identifier: Apache-2.0
 *
 * Signals, suspension and the end of steps and jobs. */
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>

#include "slurmd/job/early.h"
#include "slurmd/job/ended.h"
#include "slurmd/job/jobs.h"
#include "slurmd/job/prepared.h"
#include "slurmd/rpc/rpc.h"
#include "slurmd/job/steps.h"
#include "wire/base/log.h"
#include "wire/proto/job.h"
#include "wire/states.h"
#include "wire/proto/step.h"

#define STARTING_PAUSE_MS 20            /* signals wait for a step that starts */
#define STARTING_TRIES    250

static void job_end(struct req *q, enum node_job_how how)
{
	const struct kill_job_msg *m = q->body;
	struct node_job_event ev = { .type = NODE_JOB_END, .job_id = m->step_id.job_id, .ref = q->ref,
			       .how = how, .begun = (int64_t)m->start_time, .ended = (int64_t)m->time };

	log_debug("%s for job %u, uid = %u", q->type->name, ev.job_id, q->who.uid);
	q->job_id = ev.job_id;
	q->cred = m->has_cred ? &m->cred.cred : NULL;
	cred_cache_revoke(q->d->creds, ev.job_id, (time_t)m->time, time(NULL));
	ended_add(q->d, ev.job_id, (time_t)m->time);
	prepared_forget(q->d, ev.job_id);
	early_forget(ev.job_id);
	bcast_job_ended(q->d, ev.job_id);
	req_ref(q);
	jobs_event(q->d, &ev);
}

void node_rpc_terminate_job(struct req *q)
{
	job_end(q, HOW_TERMINATE);
}

void node_rpc_abort_job(struct req *q)
{
	job_end(q, HOW_ABORT);
}

/* One step of the job is over its limit. */
static void step_limit(struct req *q, enum node_job_how how)
{
	const struct kill_job_msg *m = q->body;
	struct step *s = steps_find(q->d, m->step_id.job_id, m->step_id.step_id,
				    m->step_id.step_het_comp);
	struct ask *a;

	req_answer_rc(q, 0);
	a = ask_new(q->d, STEPD_TIMELIMIT, q->who.uid);
	a->q.signal = how == HOW_TIMELIMIT ? 0 : 1;
	if (s && s->up)
		ask_add(a, s);
	else
		early_keep(&a->q, m->step_id.job_id, m->step_id.step_id, m->step_id.step_het_comp);
	ask_start(a);
}

static void rpc_kill_limit(struct req *q, enum node_job_how how)
{
	const struct kill_job_msg *m = q->body;

	if (m->step_id.step_id != NO_VAL)
		step_limit(q, how);
	else
		job_end(q, how);
}

void node_rpc_time_limit(struct req *q)
{
	rpc_kill_limit(q, HOW_TIMELIMIT);
}

void node_rpc_preempted(struct req *q)
{
	rpc_kill_limit(q, HOW_PREEMPT);
}

/* 0, or why this sender may not touch the job. */
static enum err owner_check(const struct req *q, uint32_t job_id)
{
	const struct step *s = steps_of_job(q->d, job_id);

	if (!s)
		return E_INVALID_JOB_ID;
	if (q->who.uid != s->uid && !site_trusts(q->site, q->who.uid)) {
		log_debug("%s from uid %u for job %u owned by uid %u", q->type->name,
			  q->who.uid, job_id, s->uid);
		return E_USER_ID_MISSING;
	}
	return E_OK;
}

/* Which steps a signal of these flags is for. */
static bool signal_meant(const struct cancel_tasks_msg *m, const struct step *s)
{
	bool batch = s->step_id == STEP_BATCH;

	if (s->job_id != m->step_id.job_id)
		return false;
	/* other signals reach the steps through the script's sruns, which cannot hand these two on */
	if ((m->flags & (KILL_FULL_JOB | KILL_JOB_BATCH)) == KILL_FULL_JOB && (m->signal == SIGSTOP || m->signal == SIGCONT))
		return true;
	if (m->flags & (KILL_FULL_JOB | KILL_JOB_BATCH))
		return batch;
	if (m->flags & KILL_STEPS_ONLY)
		return !batch;
	return s->step_id == m->step_id.step_id &&
	       (s->het_comp == m->step_id.step_het_comp ||
		m->step_id.step_het_comp == NO_VAL);
}

static void asked_done(struct ask *a)
{
	struct req *q = a->arg;
	enum err e = a->count ? E_D_JOB_NOTRUNNING : E_INVALID_JOB_ID;

	for (uint32_t k = 0; k < a->count; k++)
		if (e && k == 0)
			e = a->results[0];
		else if (!a->results[k])
			e = E_OK;
	req_answer_rc(q, (uint32_t)e);
	req_flush(q);
	req_unref(q);
}

static void on_later(evutil_socket_t fd, short what, void *arg)
{
	struct req *q = arg;

	(void)fd;
	(void)what;
	q->rpc->serve(q);
	if (q->answered)
		req_flush(q);
	req_unref(q);
}

/* The step is not there yet, but will be in a moment. */
static void tasks_later(struct req *q)
{
	struct timeval moment = { .tv_usec = STARTING_PAUSE_MS * 1000 };

	event_base_once(q->d->base, -1, EV_TIMEOUT, on_later, req_ref(q), &moment);
}

static void keep_for_absent(const struct cancel_tasks_msg *m, const struct stepd_request *order)
{
	if (m->flags & (KILL_FULL_JOB | KILL_JOB_BATCH))
		early_keep(order, m->step_id.job_id, STEP_BATCH, NO_VAL);
	else if (!(m->flags & KILL_STEPS_ONLY) && m->step_id.step_id != NO_VAL)
		early_keep(order, m->step_id.job_id, m->step_id.step_id, m->step_id.step_het_comp);
}

static void tasks_ask(struct req *q, enum stepd_op op)
{
	const struct cancel_tasks_msg *m = q->body;
	enum err e = owner_check(q, m->step_id.job_id);
	bool whole = m->flags & (KILL_FULL_JOB | KILL_JOB_BATCH | KILL_STEPS_ONLY);
	bool trusted = site_trusts(q->site, q->who.uid), starting = false;
	struct ask *a;

	if (e && !trusted) {
		req_answer_rc(q, (uint32_t)e);
		return;
	}
	a = ask_new(q->d, op, q->who.uid);
	if (op == STEPD_SIGNAL) {
		a->q.signal = m->signal;
		a->q.flags = m->flags;
	} else {
		a->q.signal = SIGKILL;
	}
	for (struct step *s = steps_first(q->d); s; s = s->next) {
		if (!signal_meant(m, s))
			continue;
		starting |= !s->up;
		if (s->up || !trusted)
			ask_add(a, s);
		else
			early_keep(&a->q, s->job_id, s->step_id, s->het_comp);
	}
	if (trusted && !starting && !a->count)
		keep_for_absent(m, &a->q);
	/* A user's own orders wait instead: they could push others out. */
	if (starting && !trusted && q->tries++ < STARTING_TRIES) {
		ask_free(a);
		tasks_later(q);
		return;
	}
	if (starting)
		req_answer_rc(q, trusted ? 0 : E_TRANSITION_STATE_NO_UPDATE);
	else if (!a->count)
		req_answer_rc(q, whole ? e : E_INVALID_JOB_ID);
	a->done = asked_done;
	a->arg = req_ref(q);
	ask_start(a);
}

void node_rpc_signal_tasks(struct req *q)
{
	tasks_ask(q, STEPD_SIGNAL);
}

void node_rpc_terminate_tasks(struct req *q)
{
	tasks_ask(q, STEPD_TERMINATE);
}

void node_rpc_suspend(struct req *q)
{
	const struct suspend_int_msg *m = q->body;

	if (m->op != SUSPEND_JOB && m->op != RESUME_JOB) {
		log_error("REQUEST_SUSPEND_INT: bad op code %u", m->op);
		req_answer_rc(q, E_NOT_SUPPORTED);
		return;
	}
	req_answer_rc(q, 0);            /* the controller does not wait for the steps */
	early_resumed(m->step_id.job_id);
	if (m->op == SUSPEND_JOB && !steps_of_job(q->d, m->step_id.job_id))
		early_keep(&(struct stepd_request){ .op = STEPD_SUSPEND }, m->step_id.job_id, NO_VAL, NO_VAL);
	jobs_suspend(q->d, m->step_id.job_id, m->op == SUSPEND_JOB);
}
