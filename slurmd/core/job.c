/* SPDX-License-Identifier: Apache-2.0
 *
 * See job.h.  Keeps: every request named in an event is dropped or answered
 * exactly once; the prolog has ended before a step starts; the epilog runs
 * after the last step is gone, once.  May not: read a clock, log, do I/O. */
#include "slurmd/core/job.h"

#include <stdlib.h>
#include <string.h>

#include "wire/base/err.h"
#include "wire/base/mem.h"

/* The answer to a request to end the job waits for so long: when all is over by then, it
 * says so itself.  Of a job over thousands of nodes that is one answer a branch of the
 * tree, instead of a connection from each node. */
#define ANSWER_WAIT_MS 100

struct waiter {
	uint32_t ref;
	bool batch;
};

struct njob {
	uint32_t job_id;
	enum node_job_prolog prolog;
	enum node_job_end end;
	enum node_job_how how;
	uint32_t running, starting;
	uint32_t prolog_ref;            /* the controller's request to report on */
	uint32_t end_ref;               /* request with the epilog's facts */
	uint32_t end_code;              /* how the epilog of the last run has failed; 0: it has not */
	bool end_quiet;                 /* nobody waits for the epilog's message */
	bool end_unanswered;            /* end_ref is, until all is over or ANSWER_WAIT_MS */
	struct waiter *wait;
	uint32_t wait_count, wait_cap;
	bool unasked;                   /* its prolog was run for a step, and the controller's order may still come */
	bool suspended;
	bool batch;                     /* its script was started */
	uint32_t restarts;              /* in this run of the job */
	uint32_t runs;                  /* one more than the most restarts that a request has named; 0: none came */
	int64_t ended;                  /* when the controller ordered the end of the last run */
};

struct node_jobs {
	struct njob **v;
	size_t count, cap;
};

struct node_jobs *node_jobs_new(void)
{
	return mem_zalloc(sizeof(struct node_jobs));
}

static void job_free(struct njob *b)
{
	free(b->wait);
	free(b);
}

void node_jobs_free(struct node_jobs *j)
{
	if (!j)
		return;
	for (size_t k = 0; k < j->count; k++)
		job_free(j->v[k]);
	free(j->v);
	free(j);
}

void node_job_effects_fini(struct node_job_effects *e)
{
	free(e->v);
	memset(e, 0, sizeof *e);
}

static struct njob *job_find(const struct node_jobs *j, uint32_t job_id)
{
	for (size_t k = 0; k < j->count; k++)
		if (j->v[k]->job_id == job_id)
			return j->v[k];
	return NULL;
}

static struct njob *job_get(struct node_jobs *j, uint32_t job_id)
{
	struct njob *b = job_find(j, job_id);

	if (b)
		return b;
	if (j->count == j->cap) {
		j->cap = j->cap ? 2 * j->cap : 8;
		j->v = mem_realloc(j->v, j->cap * sizeof *j->v);
	}
	b = mem_zalloc(sizeof *b);
	b->job_id = job_id;
	j->v[j->count++] = b;
	return b;
}

static void job_forget(struct node_jobs *j, struct njob *b)
{
	for (size_t k = 0; k < j->count; k++) {
		if (j->v[k] != b)
			continue;
		j->v[k] = j->v[--j->count];
		job_free(b);
		return;
	}
}

bool node_job_state(const struct node_jobs *j, uint32_t job_id, struct node_job_state *out)
{
	const struct njob *b = job_find(j, job_id);

	if (!b)
		return false;
	*out = (struct node_job_state){ b->prolog, b->end, b->running, b->starting, b->wait_count };
	return true;
}

/* Its controller knows nothing of it and has ended it: a launch is of another job. */
static bool job_leaves(const struct njob *b)
{
	return b->end_quiet && !b->starting && (b->end == END_STEPS || b->end == END_EPILOG);
}

bool node_job_leaves(const struct node_jobs *j, uint32_t job_id)
{
	const struct njob *b = job_find(j, job_id);

	return b && job_leaves(b);
}

bool node_job_had_batch(const struct node_jobs *j, uint32_t job_id, uint32_t restarts)
{
	const struct njob *b = job_find(j, job_id);

	return b && b->batch && b->end != END_DONE && b->restarts == restarts && !job_leaves(b);
}

/* ---- effects ----------------------------------------------------------- */

struct run {                    /* one call of node_job_step */
	const struct node_job_policy *p;
	struct node_job_effects *out;
	struct njob *b;
};

static struct node_job_effect *job_emit(struct run *r, enum node_job_effect_type type, uint32_t ref,
			      uint32_t code)
{
	struct node_job_effects *o = r->out;
	struct node_job_effect *e;

	if (o->count == o->cap) {
		o->cap = o->cap ? 2 * o->cap : 8;
		o->v = mem_realloc(o->v, o->cap * sizeof *o->v);
	}
	e = &o->v[o->count++];
	*e = (struct node_job_effect){ .type = type, .job_id = r->b->job_id, .ref = ref,
				 .code = code };
	return e;
}

static void emit_how(struct run *r, enum node_job_how how)
{
	job_emit(r, NODE_JOB_DO_STEPS_END, r->b->end_ref, 0)->how = how;
}

static void job_do_timer(struct run *r, uint32_t sec)
{
	job_emit(r, NODE_JOB_DO_TIMER, 0, sec > 4000000 ? 4000000000u : sec * 1000);
}

static void reply_drop(struct run *r, uint32_t ref, uint32_t code)
{
	job_emit(r, NODE_JOB_DO_REPLY, ref, code);
	job_emit(r, NODE_JOB_DO_DROP, ref, 0);
}

/* ---- starting ---------------------------------------------------------- */

static void wait_add(struct njob *b, uint32_t ref, bool batch)
{
	if (b->wait_count == b->wait_cap) {
		b->wait_cap = b->wait_cap ? 2 * b->wait_cap : 4;
		b->wait = mem_realloc(b->wait, b->wait_cap * sizeof *b->wait);
	}
	b->wait[b->wait_count++] = (struct waiter){ ref, batch };
}

/* Everyone who waited for the prolog starts, or learns why not. */
static void wait_release(struct run *r, uint32_t code)
{
	struct njob *b = r->b;

	for (uint32_t k = 0; k < b->wait_count; k++) {
		struct waiter w = b->wait[k];

		if (!code) {
			b->starting++;
			job_emit(r, NODE_JOB_DO_START, w.ref, 0);
		} else if (w.batch) {
			b->batch = false;
			job_emit(r, NODE_JOB_DO_LAUNCH_FAILED, w.ref, code);
			job_emit(r, NODE_JOB_DO_DROP, w.ref, 0);
		} else {
			reply_drop(r, w.ref, code);
		}
	}
	b->wait_count = 0;
}

static void end_proceed(struct run *r);

static void prolog_finish(struct run *r, uint32_t code)
{
	struct njob *b = r->b;

	b->prolog = code ? PRO_FAILED : PRO_DONE;
	if (b->prolog_ref) {
		job_emit(r, NODE_JOB_DO_PROLOG_REPORT, b->prolog_ref, code);
		job_emit(r, NODE_JOB_DO_DROP, b->prolog_ref, 0);
		b->prolog_ref = 0;
	} else if (code == E_D_PROLOG_FAILED && b->end == END_ASKED) {  /* no launch is left that would tell of it */
		job_emit(r, NODE_JOB_DO_NODE_FAILED, 0, code);
	}
	if (b->end == END_ASKED) {
		wait_release(r, E_D_CREDENTIAL_REVOKED);
		end_proceed(r);
	} else {
		wait_release(r, code);
	}
}

static void prolog_ran(struct run *r, uint32_t code)
{
	struct njob *b = r->b;

	if (!code && r->p->prolog_contain && b->prolog_ref && b->end == END_NO) {
		b->prolog = PRO_EXTERN;
		b->starting++;
		job_emit(r, NODE_JOB_DO_START_EXTERN, b->prolog_ref, 0);
		return;
	}
	prolog_finish(r, code);
}

static void prolog_begin(struct run *r, uint32_t ref)
{
	if (r->p->has_prolog) {
		r->b->prolog = PRO_RUNNING;
		job_emit(r, NODE_JOB_DO_RUN_PROLOG, ref, 0);
	} else {
		prolog_ran(r, 0);
	}
}

/* The same job id comes back after its end: a requeued job. */
static void job_reopen(struct run *r)
{
	struct njob *b = r->b;

	if (b->end != END_DONE)
		return;
	b->prolog = PRO_NONE;
	b->end = END_NO;
	b->end_quiet = false;
	b->end_code = 0;
	b->batch = b->suspended = b->unasked = false;
	job_emit(r, NODE_JOB_DO_TIMER, 0, 0);
}

/* The last run may have ended while the node was DOWN, of which no word comes. */
static void run_note(struct njob *b, const struct node_job_event *ev)
{
	if (ev->restarts < b->runs)
		return;
	if ((b->runs || ev->prepared_earlier) && b->end == END_NO && !b->running && !b->starting &&
	    (b->prolog == PRO_DONE || b->prolog == PRO_FAILED))
		b->end = END_DONE;
	b->runs = ev->restarts + 1;
}

static void on_prolog_asked(struct run *r, const struct node_job_event *ev)
{
	struct njob *b = r->b;

	run_note(b, ev);
	if (!ev->revoked || b->how == HOW_ABORT)        /* an orphan's number may be given anew */
		job_reopen(r);
	if (job_leaves(b) && !b->prolog_ref) {
		b->prolog_ref = ev->ref;
		return;
	}
	if (b->end != END_NO) {         /* came too late: nothing to prepare */
		job_emit(r, NODE_JOB_DO_PROLOG_REPORT, ev->ref, 0);
		job_emit(r, NODE_JOB_DO_DROP, ev->ref, 0);
		return;
	}
	if (b->prolog == PRO_NONE && ev->prepared)
		b->prolog = PRO_DONE;
	if (b->prolog == PRO_DONE && b->unasked) {      /* the extern step is still missing */
		b->unasked = false;
		b->prolog_ref = ev->ref;
		prolog_ran(r, 0);
		return;
	}
	b->unasked = false;
	switch (b->prolog) {
	case PRO_AWAITED:
		job_do_timer(r, 0);
		[[fallthrough]];
	case PRO_NONE:
		b->prolog_ref = ev->ref;
		prolog_begin(r, ev->ref);
		return;
	case PRO_RUNNING:
	case PRO_EXTERN:
		if (b->prolog_ref)
			job_emit(r, NODE_JOB_DO_DROP, ev->ref, 0);  /* asked again; reported once */
		else
			b->prolog_ref = ev->ref;
		return;
	case PRO_DONE:
	case PRO_FAILED:
		job_emit(r, NODE_JOB_DO_PROLOG_REPORT, ev->ref,
		     b->prolog == PRO_DONE ? 0 : E_D_PROLOG_FAILED);
		job_emit(r, NODE_JOB_DO_DROP, ev->ref, 0);
		return;
	}
}

/* The job of a step may have started before PrologFlags had Alloc: then no order comes. */
static bool goes_on_unasked(const struct run *r)
{
	return r->p->step_wait_sec && r->b->wait_count && !r->b->wait[0].batch;
}

/* The first launch of a job: who has asked for its prolog, or will? */
static void first_launch(struct run *r, uint32_t ref)
{
	if (r->p->prolog_alloc) {
		r->b->prolog = PRO_AWAITED;
		job_do_timer(r, goes_on_unasked(r) ? r->p->step_wait_sec : r->p->prolog_wait_sec);
	} else {
		prolog_begin(r, ref);
	}
}

/* The job of this number that was on its way out has gone, another was waiting for that. */
static void next_begin(struct run *r)
{
	struct njob *b = r->b;

	if (!b->wait_count && !b->prolog_ref)
		return;
	job_reopen(r);
	for (uint32_t k = 0; k < b->wait_count; k++)
		b->batch |= b->wait[k].batch;
	if (b->prolog_ref)
		prolog_begin(r, b->prolog_ref);
	else
		first_launch(r, b->wait[0].ref);
}

static void on_launch(struct run *r, const struct node_job_event *ev)
{
	struct njob *b = r->b;

	run_note(b, ev);
	job_reopen(r);
	if (job_leaves(b)) {
		if (ev->batch) {
			b->restarts = ev->restarts;
			job_emit(r, NODE_JOB_DO_REPLY, ev->ref, 0);
		}
		wait_add(b, ev->ref, ev->batch);
		return;
	}
	if (b->end != END_NO) {
		reply_drop(r, ev->ref, E_D_CREDENTIAL_REVOKED);
		return;
	}
	if (b->prolog == PRO_FAILED) {
		reply_drop(r, ev->ref, E_D_PROLOG_FAILED);
		return;
	}
	if (ev->batch) {
		b->batch = true;
		b->restarts = ev->restarts;
		job_emit(r, NODE_JOB_DO_REPLY, ev->ref, 0);
	}
	if (b->prolog == PRO_NONE && ev->prepared)
		b->prolog = PRO_DONE;
	if (b->prolog == PRO_DONE) {
		b->starting++;
		job_emit(r, NODE_JOB_DO_START, ev->ref, 0);
		return;
	}
	wait_add(b, ev->ref, ev->batch);
	if (b->prolog == PRO_NONE && ev->unallocated)
		prolog_begin(r, ev->ref);
	else if (b->prolog == PRO_NONE)
		first_launch(r, ev->ref);
}

static void on_step_up(struct run *r, const struct node_job_event *ev)
{
	struct njob *b = r->b;
	bool external = b->prolog == PRO_EXTERN && ev->ref && ev->ref == b->prolog_ref;

	b->running++;
	if (ev->ref && b->starting)
		b->starting--;
	if (!ev->ref && b->prolog == PRO_NONE)
		b->prolog = PRO_DONE;           /* found running at start */
	if (b->end == END_STEPS)
		emit_how(r, b->how);            /* it missed the call */
	else if (b->suspended && b->end == END_NO)
		job_emit(r, NODE_JOB_DO_STEPS_SUSPEND, 0, 0);
	if (external)
		prolog_finish(r, 0);            /* drops the request */
	else if (ev->ref)
		job_emit(r, NODE_JOB_DO_DROP, ev->ref, 0);
}

/* ---- ending ------------------------------------------------------------ */

static void end_answer(struct run *r, uint32_t code)
{
	if (r->b->end_unanswered)
		job_emit(r, NODE_JOB_DO_REPLY, r->b->end_ref, code);
	r->b->end_unanswered = false;
}

/* There is one timer a job: for the answer first, then for steps that do not end. */
static void end_timer(struct run *r)
{
	const struct njob *b = r->b;

	if (b->end_unanswered)
		return;
	if (b->end == END_STEPS && b->running)
		job_do_timer(r, r->p->kill_wait_sec + 5);
	else
		job_emit(r, NODE_JOB_DO_TIMER, 0, 0);
}

static void end_done(struct run *r, uint32_t code)
{
	struct njob *b = r->b;

	b->end_quiet |= b->end_unanswered && !code;
	end_answer(r, code ? 0 : E_D_KILL_JOB_ALREADY_COMPLETE);
	if (!b->end_quiet)
		job_emit(r, NODE_JOB_DO_EPILOG_COMPLETE, b->end_ref, code);
	job_emit(r, NODE_JOB_DO_DROP, b->end_ref, 0);
	b->end_ref = 0;
	b->end_code = b->end_quiet ? 0 : code;
	b->end = END_DONE;
	job_do_timer(r, r->p->forget_sec);
	next_begin(r);
}

static void end_check(struct run *r)
{
	struct njob *b = r->b;

	if (b->end != END_STEPS || b->running || b->starting)
		return;
	if (r->p->leaving && !b->end_quiet) {   /* the next slurmd completes the job: a freed node would get new ones */
		end_timer(r);
		return;
	}
	if (!r->p->has_epilog) {
		end_done(r, 0);
		return;
	}
	b->end = END_EPILOG;
	end_timer(r);
	job_emit(r, NODE_JOB_DO_RUN_EPILOG, b->end_ref, 0);
}

static void end_proceed(struct run *r)
{
	struct njob *b = r->b;

	b->end = END_STEPS;
	if (b->running)
		emit_how(r, b->how);
	end_timer(r);
	end_check(r);
}

/* Nothing runs and nothing will: the reply itself tells the controller. */
static bool end_trivial(const struct run *r)
{
	const struct njob *b = r->b;

	return !b->running && !b->starting && b->prolog != PRO_RUNNING &&
	       !r->p->has_epilog && !r->p->leaving;
}

/* A job is ended before it began: another of its number is still on its way out. */
static void next_revoke(struct run *r)
{
	struct njob *b = r->b;

	b->end_quiet = false;           /* the controller waits for the epilog of the number */
	if (b->prolog_ref && b->prolog != PRO_RUNNING && b->prolog != PRO_EXTERN) {
		job_emit(r, NODE_JOB_DO_PROLOG_REPORT, b->prolog_ref, 0);
		job_emit(r, NODE_JOB_DO_DROP, b->prolog_ref, 0);
		b->prolog_ref = 0;
	}
	wait_release(r, E_D_CREDENTIAL_REVOKED);
}

static void on_end(struct run *r, const struct node_job_event *ev)
{
	struct njob *b = r->b;
	bool asks = ev->how == HOW_TERMINATE;   /* waits for the answer's meaning */

	if (b->ended && ev->begun > b->ended && ev->begun <= ev->ended)     /* a later run, that has started nothing here */
		job_reopen(r);
	if (b->end == END_DONE) {
		/* A controller that asks has not heard of a failed epilog yet.  "Already complete" would free the node. */
		job_emit(r, NODE_JOB_DO_REPLY, ev->ref, asks && !b->end_code ? E_D_KILL_JOB_ALREADY_COMPLETE : 0);
		if (ev->how == HOW_TIMELIMIT || ev->how == HOW_PREEMPT || (asks && b->end_code))
			job_emit(r, NODE_JOB_DO_EPILOG_COMPLETE, ev->ref, b->end_code);
		job_emit(r, NODE_JOB_DO_DROP, ev->ref, 0);
		return;
	}
	if (b->end != END_NO) {                 /* under way */
		if (b->end_unanswered) {        /* who asked first may be gone: a message is sure */
			end_answer(r, 0);
			end_timer(r);
		}
		job_emit(r, NODE_JOB_DO_REPLY, ev->ref, 0);
		if (ev->how != HOW_ABORT)       /* the one that waits for this one's end, if any */
			next_revoke(r);
		if (b->end == END_STEPS && ev->how == HOW_ABORT)
			emit_how(r, HOW_ABORT);
		job_emit(r, NODE_JOB_DO_DROP, ev->ref, 0);
		return;
	}
	wait_release(r, E_D_CREDENTIAL_REVOKED);
	b->how = ev->how;
	b->ended = ev->ended;
	b->end_ref = ev->ref;
	b->end_quiet = ev->how == HOW_ABORT;
	if (b->prolog == PRO_AWAITED)
		b->prolog = PRO_NONE;
	b->end_unanswered = asks;
	if (asks && end_trivial(r)) {
		end_done(r, 0);
		return;
	}
	if (asks)
		job_emit(r, NODE_JOB_DO_TIMER, 0, ANSWER_WAIT_MS);
	else
		job_emit(r, NODE_JOB_DO_REPLY, ev->ref, 0);
	if (b->prolog == PRO_RUNNING) {
		b->end = END_ASKED;
		end_timer(r);
	} else {
		end_proceed(r);
	}
}

static void on_step_failed(struct run *r, const struct node_job_event *ev)
{
	struct njob *b = r->b;

	if (b->starting)
		b->starting--;
	if (b->prolog == PRO_EXTERN && ev->ref == b->prolog_ref) {
		prolog_finish(r, ev->code);
	} else if (ev->batch) {
		b->batch = false;
		job_emit(r, NODE_JOB_DO_LAUNCH_FAILED, ev->ref, ev->code);
		job_emit(r, NODE_JOB_DO_DROP, ev->ref, 0);
	} else {
		reply_drop(r, ev->ref, ev->code);
	}
	end_check(r);
}

static void on_timer(struct node_jobs *j, struct run *r)
{
	struct njob *b = r->b;

	if (b->prolog == PRO_AWAITED && goes_on_unasked(r)) {
		b->unasked = true;
		prolog_begin(r, b->wait[0].ref);
	} else if (b->prolog == PRO_AWAITED) {
		b->prolog = PRO_NONE;
		wait_release(r, E_D_PROLOG_FAILED);
	} else if (b->end_unanswered) {
		end_answer(r, 0);
		end_timer(r);
	} else if (b->end == END_STEPS) {
		emit_how(r, HOW_KILL);
		job_do_timer(r, r->p->unkillable_sec > 5 ? r->p->unkillable_sec : 5);
	} else if (b->end == END_DONE) {
		job_emit(r, NODE_JOB_DO_FORGET, 0, 0);
		job_forget(j, b);
	}
}

void node_job_step(struct node_jobs *j, const struct node_job_policy *p,
		   const struct node_job_event *ev,
	     struct node_job_effects *out)
{
	bool creates = ev->type == NODE_JOB_PROLOG_ASKED || ev->type == NODE_JOB_LAUNCH ||
		       ev->type == NODE_JOB_END || ev->type == NODE_JOB_STEP_UP;
	struct run r = { p, out, creates ? job_get(j, ev->job_id) : job_find(j, ev->job_id) };

	if (!r.b)
		return;
	switch (ev->type) {
	case NODE_JOB_PROLOG_ASKED:
		on_prolog_asked(&r, ev);
		break;
	case NODE_JOB_PROLOG_ENDED:
		if (r.b->prolog == PRO_RUNNING)
			prolog_ran(&r, ev->code);
		break;
	case NODE_JOB_LAUNCH:
		on_launch(&r, ev);
		break;
	case NODE_JOB_STEP_UP:
		on_step_up(&r, ev);
		break;
	case NODE_JOB_STEP_FAILED:
		on_step_failed(&r, ev);
		break;
	case NODE_JOB_STEP_GONE:
		if (r.b->running)
			r.b->running--;
		end_check(&r);
		break;
	case NODE_JOB_SUSPEND:
	case NODE_JOB_RESUME:
		r.b->suspended = ev->type == NODE_JOB_SUSPEND;
		break;
	case NODE_JOB_END:
		on_end(&r, ev);
		break;
	case NODE_JOB_EPILOG_ENDED:
		if (r.b->end == END_EPILOG)
			end_done(&r, ev->code);
		break;
	case NODE_JOB_TIMER:
		on_timer(j, &r);
		break;
	}
}
