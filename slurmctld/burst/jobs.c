/* SPDX-License-Identifier: Apache-2.0
 *
 * The calls that the core wants for the buffers of jobs. */
#include "slurmctld/burst/calls.h"
#include "slurmctld/engine/replicate.h"
#include "slurmctld/journal/commit.h"
#include "slurmctld/journal/journal.h"
#include "slurmctld/journal/scripts.h"

/* NULL: the core wants another call by now. */
static const struct job *job_of(const struct ctld *c, uint32_t job_id, uint64_t run)
{
	const struct job *j = job_find(c->core, job_id);

	return j && j->ties->buffer && j->ties->buffer->run == run ? j : NULL;
}

static void job_returned(struct call *k, bool good, const char *said)
{
	struct core_event ev = { .kind = EV_BURST, .job_id = k->job_id, .run = k->run, .status = !good, .text = said };

	if (!k->ctld->ending)
		commit_run(k->ctld, &ev, NULL);
}

/* As under Slurm, only the functions that move data get values for %j and its like. */
static bool gets_values(const struct call *k, const struct job *j)
{
	const char *lines = job_str(j, JS_BURST_BUFFER);

	return lines && strchr(lines, '%') && k->function != CALL_PATHS && k->function != CALL_PRE_RUN && k->function != CALL_TEARDOWN;
}

/* A call starts only shortly after the engine has accepted an entry (engine/fence.h): a new leader makes the call itself,
 * and may be at a later stage of the buffer by now. */
static void on_fence(void *arg, short what)
{
	struct call *k = arg;
	struct ctld *c = k->ctld;
	const struct job *j = c->ending ? NULL : job_of(c, k->job_id, k->run);
	struct job_script *s = k->script;
	struct arena mem = { 0 };

	(void)what;
	if (j && c->replicate && !fence_is_open(&c->replicate->fence)) {
		journal_touch(c->journal);
		watch_wait(&k->fence_timer, 0, FENCE_LOOK_USEC);
		return;
	}
	k->script = NULL;
	if (j)
		call_start(k, &(struct call_input){ .job = j, .script = s ? s->script : lines_as_script(j, gets_values(k, j), &mem) });
	else
		call_end(k);
	job_script_unref(s);
	arena_fini(&mem);
}

static void on_script(void *arg, struct job_script *s)
{
	struct call *k = arg;

	k->script = s;
	watch_init(&k->fence_timer, k->ctld->loop, -1, on_fence, k);
	on_fence(k, 0);
}

static void job_turn(struct call *k)
{
	const struct job *j = job_of(k->ctld, k->job_id, k->run);

	if (j && j->batch && !j->rare->het_job_id && !gets_values(k, j))
		scripts_get(k->ctld, j->array_job_id ? j->array_job_id : j->id, on_script, k);
	else
		on_script(k, NULL);
}

void burst_call(struct ctld *c, const struct effect *e)
{
	const struct job *j = job_of(c, e->job_id, e->run);

	if (!j)
		return;
	calls_kill(c, j->id);
	(void)call_queue(c, &(struct call){ .function = j->ties->buffer->call, .job_id = j->id, .run = e->run,     /* no limit for these */
					    .timeout_sec = e->timeout_sec, .turn = job_turn, .returned = job_returned });
}
