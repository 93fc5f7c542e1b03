/* SPDX-License-Identifier: Apache-2.0
 *
 * A buffer's life, from one function of burst_buffer.lua to the next.
 *
 *   pending       waits for its turn (turns.c)
 *   staging-in    setup, data_in, test_data_in, real_size, paths
 *   staged-in     the job may start
 *   pre-run       pre_run, while the job is CONFIGURING
 *   running
 *   post-run      post_run
 *   staging-out   data_out, test_data_out
 *   teardown      job_teardown; a job that has not run comes here from any state above
 *   complete      or pending again, for a job that is back in the queue
 *
 * A state is in the journal before its first function is called, and a buffer has one call at a time. */
#include <stdlib.h>

#include "conf/value.h"
#include "slurmctld/core/burst/buffers.h"
#include "slurmctld/core/job/jobs.h"

#define TEARDOWN_TRIES 3
#define TEARDOWN_PAUSE_SEC 10
#define CANCEL_PAUSE_SEC 2
#define CANCEL_PAUSES_SEC 20    /* all of them together */
#define COMMENT_MAX 1024        /* a SystemComment of that length gets no further failure */
#define STAGE_OUT_TEXT "burst_buffer/lua: Stage-out in progress"

static void state_set(struct core *c, struct job *j, enum burst_state state)
{
	burst_state_put(j, state);
	job_dirty(c, j);
	if (j->listed) {
		sched_job_changed(c, j);
		c->wants_sched = true;
	}
}

static uint32_t call_limit_sec(const struct core *c, enum burst_call call)
{
	if (call >= CALL_DATA_IN && call <= CALL_REAL_SIZE)
		return c->conf->burst.in_sec;
	return call == CALL_DATA_OUT || call == CALL_TEST_DATA_OUT ? c->conf->burst.out_sec : c->conf->burst.other_sec;
}

static void call_again(struct core *c, struct buffer *b, struct effects *out)
{
	struct effect *e = effects_add(out, EFF_BURST);

	b->due = 0;
	e->job_id = b->job->id;
	e->run = b->run = ++c->last_run;
	e->timeout_sec = call_limit_sec(c, b->call);
}

static void call_make(struct core *c, struct buffer *b, enum burst_call call, struct effects *out)
{
	b->call = call;
	b->since = c->now;
	b->failures = 0;
	call_again(c, b, out);
}

static void call_later(struct core *c, struct buffer *b, int64_t at)
{
	b->due = at;
	if (at < c->burst->call_at)
		c->burst->call_at = at;
}

void burst_run(struct core *c, struct effects *out)
{
	c->wants_sched |= c->burst->look_at <= c->now;
	if (c->burst->look_at <= c->now)
		c->burst->look_at = NEVER;
	if (c->burst->call_at > c->now)
		return;
	c->burst->call_at = NEVER;
	for (struct buffer *b = c->burst->held; b; b = b->next)
		if (time_due(b->due, c->now))
			call_again(c, b, out);
		else if (b->due)
			call_later(c, b, b->due);
}

/* ---- the beginnings of the stages ---- */

static void size_set(struct core *c, struct buffer *b, uint64_t bytes, int64_t created)
{
	struct burst_size size = burst_size_of(b->job);

	size.bytes = bytes;
	size.created = created ? created : size.created;
	burst_size_put(b->job, &size);
	buffer_take(c, b, bytes);
}

void buffer_begin(struct core *c, struct buffer *b, struct effects *out)
{
	size_set(c, b, b->bytes, c->now);
	state_set(c, b->job, BURST_STAGING_IN);
	call_make(c, b, CALL_SETUP, out);
}

static void stage_out(struct core *c, struct buffer *b, struct effects *out)
{
	struct job *j = b->job;

	if (job_is_finished(j) && (!job_str(j, JS_STATE_DESC) || j->reason == FAIL_BURST_CALL))
		job_reason(c, j, j->reason == FAIL_BURST_CALL ? WAIT_NO_REASON : j->reason, STAGE_OUT_TEXT);
	state_set(c, j, BURST_POST_RUN);
	call_make(c, b, CALL_POST_RUN, out);
}

static void tear_down(struct core *c, struct buffer *b, bool hurry, struct effects *out)
{
	b->hurry = hurry;
	state_set(c, b->job, BURST_TEARDOWN);
	call_make(c, b, CALL_TEARDOWN, out);
}

static void complete(struct core *c, struct buffer *b, struct effects *out)
{
	struct job *j = b->job;

	buffer_drop(c, b);
	j->bitflags &= ~JOB_KILL_HURRY;
	job_str_set(j, JS_BURST_ENV, NULL);
	state_set(c, j, BURST_COMPLETE);
	c->wants_sched = true;
	if (!job_is_finished(j))
		return;
	mail_staged_out(c, j, out);
	depend_wake(c, j, out);
}

/* ---- what the job does ---- */

/* The size by the job's lines: slurm_bb_real_size may have raised it for the last run, and an imported job has none. */
static void size_renew(struct core *c, struct job *j)
{
	struct burst_size size;

	if (burst_size_read(c, job_str(j, JS_BURST_BUFFER), false, &size, NULL) != E_OK)
		return;         /* Directive= was changed since: the size stays */
	size.created = c->now;
	burst_size_put(j, &size);
}

static void stage_out_show(struct core *c, struct job *j, bool on)
{
	job_move(c, j, on ? j->state | JOB_STAGE_OUT : j->state & ~(uint32_t)JOB_STAGE_OUT);
	if (!on && streq(job_str(j, JS_STATE_DESC), STAGE_OUT_TEXT))
		job_reason(c, j, j->reason, NULL);
}

static bool is_staging_out(enum burst_state state)
{
	return state == BURST_POST_RUN || state == BURST_STAGING_OUT;
}

/* scancel takes jobs one by one.  Without a pause each would hand its place to the next, whose data would come just to go again. */
static void looks_put_off(struct core *c)
{
	struct burst *all = c->burst;

	if (!all->cancels_since || all->cancels_since > c->now)
		all->cancels_since = c->now;
	if (c->now < all->cancels_since + CANCEL_PAUSES_SEC && all->rested_at < c->now + CANCEL_PAUSE_SEC)
		all->rested_at = c->now + CANCEL_PAUSE_SEC;
}

static void before_run(struct core *c, struct buffer *b, enum burst_state state, struct effects *out)
{
	struct job *j = b->job;
	bool waits = job_is_pending(j);

	if (job_base(j) == JOB_CANCELLED)
		looks_put_off(c);
	if (state == BURST_PENDING) {
		if (!waits)
			complete(c, b, out);
	} else if (job_is_finished(j) || (state == BURST_PRE_RUN && waits) || (b->failures && j->priority)) {
		tear_down(c, b, true, out);     /* the last: released after a failure */
	} else if (state == BURST_STAGED_IN && !waits) {
		state_set(c, j, BURST_PRE_RUN);
		if (c->burst->waiting)  /* the job has left its place in the queue to another */
			c->burst->look_at = c->now;
	} else if (state == BURST_PRE_RUN && !b->run && j->alloc && prep_nodes_ready(c, j)) {
		call_make(c, b, CALL_PRE_RUN, out);
	}
}

void burst_follow(struct core *c, struct job *j, struct effects *out)
{
	enum burst_state state = burst_state_of(j);
	bool ended = job_is_pending(j) || job_is_finished(j);
	struct buffer *b;

	if (state == BURST_COMPLETE && job_is_pending(j)) {
		size_renew(c, j);
		state_set(c, j, BURST_PENDING);
	}
	if (state == BURST_NONE || state == BURST_COMPLETE)
		return;
	b = buffer_of(c, j);
	if (state < BURST_RUNNING)
		before_run(c, b, state, out);
	else if (state != BURST_TEARDOWN && ended && j->bitflags & JOB_KILL_HURRY)
		tear_down(c, b, true, out);
	else if ((state == BURST_RUNNING && ended) || (is_staging_out(state) && b->failures && job_is_pending(j) && j->priority))
		stage_out(c, b, out);
	stage_out_show(c, j, is_staging_out(burst_state_of(j)));
}

/* The call that was under way has ended with the last slurmctld. */
static void resume(struct core *c, struct job *j, struct effects *out)
{
	enum burst_state state = burst_state_of(j);
	bool imported = !job_str(j, JS_BURST_SIZE);

	if (imported)
		size_renew(c, j);
	if (state == BURST_STAGING_IN && !j->priority && j->reason == FAIL_BURST_CALL)
		buffer_of(c, j)->failures = 1;          /* it stays to be examined */
	else if (state == BURST_STAGING_IN || (state == BURST_STAGED_IN && imported))   /* Slurm has not asked for its paths */
		tear_down(c, buffer_of(c, j), true, out);
	else if (is_staging_out(state))
		stage_out(c, buffer_of(c, j), out);
	else if (state == BURST_TEARDOWN)
		tear_down(c, buffer_of(c, j), false, out);
	burst_follow(c, j, out);
}

/* BurstBufferType was taken out of slurm.conf. */
static void abandon(struct core *c, struct job *j, struct effects *out)
{
	if (burst_state_of(j) != BURST_COMPLETE)
		effect_log(out, 2, "JobId=%u goes on without its burst buffer, which is left as it is (%s): "
			   "BurstBufferType is not burst_buffer/lua", j->id, job_str(j, JS_BURST_STATE));
	state_set(c, j, BURST_NONE);
	stage_out_show(c, j, false);
	prep_check(c, j, out);
	depend_wake(c, j, out);
}

void burst_settle(struct core *c, bool retry, struct effects *out)
{
	bool wanted = c->conf->burst.directive && !c->stepmgr, fresh = wanted && !c->burst;

	if (!wanted)
		burst_free(c);
	if (fresh) {
		c->burst = mem_zalloc(sizeof(*c->burst));
		c->burst->call_at = c->burst->look_at = NEVER;
	}
	for (struct job *j = c->stepmgr ? NULL : c->job_first; j; j = j->next) {
		if (!job_str(j, JS_BURST_STATE))
			continue;
		if (!wanted)
			abandon(c, j, out);
		else if (fresh)
			resume(c, j, out);
		else if (retry && is_staging_out(burst_state_of(j)) && buffer_of(c, j)->failures)
			stage_out(c, buffer_of(c, j), out);
	}
}

/* ---- what the script returns ---- */

static void comment_add(struct core *c, struct job *j, const char *name, const char *said, struct effects *out)
{
	const char *before = job_str(j, JS_SYSTEM_COMMENT);
	int64_t local = c->now + c->utc_offset;
	struct date d = date_of(local / 86400);

	if (before && strlen(before) >= COMMENT_MAX)
		return;
	job_str_set(j, JS_SYSTEM_COMMENT,
		    arena_printf(&out->mem, "%s%s%02d/%02d/%02d %s burst_buffer/lua: %s: %s", before ? before : "", before ? "\n" : "",
				 (int)(d.months % 12 + 1), d.day, (int)(d.months / 12 % 100), span_text(&out->mem, local % 86400), name, said));
}

static void pre_run_failed(struct core *c, struct job *j, const char *text, struct effects *out)
{
	if (j->batch) {         /* with --no-requeue, too: nothing of it has run */
		job_launch_again(c, j, job_requeue_delay(c), out);
		return;
	}
	job_tell_owner(c, j, text, out);
	job_run(j)->exit_code = 1;
	het_end(c, j, JOB_FAILED, out);
}

static void call_failed(struct core *c, struct buffer *b, const char *said, struct effects *out)
{
	bool holds = b->call != CALL_PRE_RUN && b->call != CALL_TEARDOWN;
	const char *name = burst_call_name[b->call], *text;
	struct job *j = b->job;

	said = arena_printf(&out->mem, "%.*s", COMMENT_MAX, said);
	text = arena_printf(&out->mem, "burst_buffer/lua: %s%s failed: %s", holds ? "JobHeldAdmin: " : "", name, said);
	effect_log(out, 2, "%s for JobId=%u failed: %s", name, j->id, said);
	trigger_event(c, TRIGGER_BURST_BUFFER);
	comment_add(c, j, name, said, out);
	b->failures++;
	if (b->call == CALL_PRE_RUN)
		pre_run_failed(c, j, text, out);
	if (holds)
		j->priority = 0;
	if (b->call != CALL_TEARDOWN || job_is_finished(j))
		job_reason(c, j, FAIL_BURST_CALL, text);
	state_set(c, j, burst_state_of(j));
	if (holds && c->conf->burst.flags & BURST_TEARDOWN_FAILURE)
		tear_down(c, b, b->call < CALL_POST_RUN, out);
	else if (b->call == CALL_TEARDOWN && b->failures < TEARDOWN_TRIES)
		call_later(c, b, c->now + TEARDOWN_PAUSE_SEC);
	else if (b->call == CALL_TEARDOWN)
		complete(c, b, out);
}

static void real_size_take(struct core *c, struct buffer *b, const char *said, struct effects *out)
{
	uint64_t bytes = 0;

	if (*said && (!value_count(said, &bytes) || bytes > BURST_BYTES_MAX))
		effect_log(out, 2, "slurm_bb_real_size for JobId=%u: \"%.40s\" is no number of bytes", b->job->id, said);
	else if (bytes > b->bytes)
		size_set(c, b, bytes, 0);
}

static void call_done(struct core *c, struct buffer *b, const char *said, struct effects *out)
{
	struct job *j = b->job;

	switch (b->call) {
	case CALL_TEST_DATA_IN:
		call_make(c, b, b->bytes ? CALL_REAL_SIZE : CALL_PATHS, out);
		break;
	case CALL_REAL_SIZE:
		real_size_take(c, b, said, out);
		call_make(c, b, CALL_PATHS, out);
		break;
	case CALL_PATHS:
		job_str_set(j, JS_BURST_ENV, said);
		state_set(c, j, BURST_STAGED_IN);
		break;
	case CALL_PRE_RUN:
		state_set(c, j, BURST_RUNNING);
		prep_check(c, j, out);
		break;
	case CALL_POST_RUN:
		state_set(c, j, BURST_STAGING_OUT);
		call_make(c, b, CALL_DATA_OUT, out);
		break;
	case CALL_TEST_DATA_OUT:
		tear_down(c, b, false, out);
		break;
	case CALL_TEARDOWN:
		complete(c, b, out);
		break;
	default:
		call_make(c, b, b->call + 1, out);
	}
}

void burst_returned(struct core *c, const struct core_event *ev, struct effects *out)
{
	const struct job *j = job_find(c, ev->job_id);
	struct buffer *b = j ? j->ties->buffer : NULL;

	if (!b || b->run != ev->run)
		return;
	b->run = 0;
	if (ev->status)
		call_failed(c, b, ev->text, out);
	else if ((b->call != CALL_TEST_DATA_IN && b->call != CALL_TEST_DATA_OUT) || strcasecmp(ev->text, "BUSY") != 0)
		call_done(c, b, ev->text, out);
	else if (call_limit_sec(c, b->call) && c->now - b->since >= call_limit_sec(c, b->call))
		call_failed(c, b, "Poll exceeded time limit", out);
	else
		call_later(c, b, c->now + (c->conf->burst.poll_sec ? c->conf->burst.poll_sec : 1));
}
