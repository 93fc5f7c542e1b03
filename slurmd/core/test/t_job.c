/* SPDX-License-Identifier: Apache-2.0
 *
 * The job state machine: prolog gating, ends in every state, late comers. */
#include <string.h>

#include "slurmd/core/job.h"
#include "wire/base/err.h"
#include "wire/base/strbuf.h"
#include "wire/base/tap.h"

static struct node_jobs *jobs;
static struct node_job_policy policy;
static char trace[4096];

static const char *const names[] = {
	[NODE_JOB_DO_RUN_PROLOG] = "prolog", [NODE_JOB_DO_PROLOG_REPORT] = "report", [NODE_JOB_DO_START] = "start",
	[NODE_JOB_DO_START_EXTERN] = "extern", [NODE_JOB_DO_REPLY] = "reply", [NODE_JOB_DO_LAUNCH_FAILED] = "failed",
	[NODE_JOB_DO_STEPS_END] = "end", [NODE_JOB_DO_RUN_EPILOG] = "epilog",
	[NODE_JOB_DO_EPILOG_COMPLETE] = "complete", [NODE_JOB_DO_DROP] = "drop", [NODE_JOB_DO_TIMER] = "timer",
	[NODE_JOB_DO_FORGET] = "forget", [NODE_JOB_DO_NODE_FAILED] = "drain",
};

/* One event; the effects as text: "reply(1,0) drop(1)". */
static const char *feed(struct node_job_event ev)
{
	struct node_job_effects out = { 0 };
	size_t n = 0;

	ev.job_id = 7;
	node_job_step(jobs, &policy, &ev, &out);
	trace[0] = 0;
	for (size_t k = 0; k < out.count; k++) {
		const struct node_job_effect *e = &out.v[k];

		if (e->type == NODE_JOB_DO_TIMER)
			continue;
		n += (size_t)snprintf(trace + n, sizeof trace - n, "%s%s(%u", n ? " " : "",
				      names[e->type], e->ref);
		if (e->type == NODE_JOB_DO_REPLY || e->type == NODE_JOB_DO_PROLOG_REPORT ||
		    e->type == NODE_JOB_DO_LAUNCH_FAILED || e->type == NODE_JOB_DO_EPILOG_COMPLETE)
			n += (size_t)snprintf(trace + n, sizeof trace - n, ",%u", e->code);
		if (e->type == NODE_JOB_DO_STEPS_END)
			n += (size_t)snprintf(trace + n, sizeof trace - n, ",how%d", (int)e->how);
		n += (size_t)snprintf(trace + n, sizeof trace - n, ")");
	}
	node_job_effects_fini(&out);
	return trace;
}

static void fresh(bool prolog, bool epilog, bool alloc, bool contain)
{
	node_jobs_free(jobs);
	jobs = node_jobs_new();
	policy = (struct node_job_policy){ prolog, epilog, alloc, contain, 30, 20, 0, 60, 120, false };
}

#define EV(t, ...) feed((struct node_job_event){ .type = t, __VA_ARGS__ })
#define is(got, want, name) do { const char *g_ = (got); \
	ok(!strcmp(g_, want), "%s", name); \
	if (strcmp(g_, want)) printf("# got  %s\n# want %s\n", g_, want); } while (0)

static void plain(void)
{
	fresh(false, false, false, false);
	is(EV(NODE_JOB_LAUNCH, .ref = 1), "start(1)", "nothing to wait for");
	is(EV(NODE_JOB_STEP_UP, .ref = 1), "drop(1)", "it runs");
	is(EV(NODE_JOB_STEP_GONE), "", "its end is no news");
	is(EV(NODE_JOB_END, .ref = 2), "reply(2,4002) drop(2)", "nothing left: the reply says so");
	is(EV(NODE_JOB_END, .ref = 3), "reply(3,4002) drop(3)", "asked again");
	is(EV(NODE_JOB_LAUNCH, .ref = 4), "start(4)", "the same job again, requeued");
}

static void out_of_order(void)
{
	fresh(true, false, true, false);
	EV(NODE_JOB_END, .ref = 1);
	is(EV(NODE_JOB_PROLOG_ASKED, .ref = 2, .revoked = true), "report(2,0) drop(2)", "no prolog after the job's end");
	fresh(true, false, false, false);
	EV(NODE_JOB_LAUNCH, .ref = 1);
	EV(NODE_JOB_PROLOG_ENDED, .code = 1);
	is(EV(NODE_JOB_LAUNCH, .ref = 2, .restarts = 1), "prolog(2)", "a new run has its own prolog, though the last one's end was not heard");
	fresh(true, false, false, false);
	EV(NODE_JOB_STEP_UP, .ref = 0);
	EV(NODE_JOB_STEP_GONE, .ref = 0);
	is(EV(NODE_JOB_LAUNCH, .ref = 1, .restarts = 1, .prepared_earlier = true), "prolog(1)", "also where the last one was found running");
}

static void ending(void)
{
	fresh(false, true, false, false);
	EV(NODE_JOB_LAUNCH, .ref = 1, .batch = true);
	EV(NODE_JOB_STEP_UP, .ref = 1);
	EV(NODE_JOB_STEP_UP, .ref = 0);
	is(EV(NODE_JOB_END, .ref = 2), "end(2,how0)", "running steps are told");
	is(EV(NODE_JOB_END, .ref = 3), "reply(2,0) reply(3,0) drop(3)",
	   "a second request is only acknowledged, and so is the first");
	is(EV(NODE_JOB_LAUNCH, .ref = 4), "reply(4,4008) drop(4)", "no launch meanwhile");
	is(EV(NODE_JOB_STEP_GONE), "", "one is left");
	is(EV(NODE_JOB_TIMER), "end(2,how4)", "it takes too long");
	is(EV(NODE_JOB_STEP_GONE), "epilog(2)", "the last one has gone");
	is(EV(NODE_JOB_END, .ref = 5), "reply(5,0) drop(5)", "asked during the epilog");
	is(EV(NODE_JOB_EPILOG_ENDED, .code = 0), "complete(2,0) drop(2)", "and is reported");
	is(EV(NODE_JOB_END, .ref = 6, .how = HOW_TIMELIMIT), "reply(6,0) complete(6,0) drop(6)",
	   "a late time limit gets the message it waits for");
	is(EV(NODE_JOB_TIMER), "forget(0)", "forgotten in the end");
}

/* Who asks for the end learns of it from the answer, if it is near. */
static void ending_soon(void)
{
	fresh(false, true, false, false);
	EV(NODE_JOB_STEP_UP);
	is(EV(NODE_JOB_END, .ref = 2), "end(2,how0)", "the answer waits");
	is(EV(NODE_JOB_STEP_GONE), "epilog(2)", "for the steps and the epilog");
	is(EV(NODE_JOB_EPILOG_ENDED), "reply(2,4002) drop(2)", "and says that all is over");
	is(EV(NODE_JOB_TIMER), "forget(0)", "once");
	fresh(false, true, false, false);
	EV(NODE_JOB_STEP_UP);
	EV(NODE_JOB_END, .ref = 2);
	EV(NODE_JOB_STEP_GONE);
	is(EV(NODE_JOB_EPILOG_ENDED, .code = 1), "reply(2,0) complete(2,1) drop(2)",
	   "an epilog that failed has a message of its own");
	is(EV(NODE_JOB_END, .ref = 3), "reply(3,0) complete(3,1) drop(3)", "a controller that asks again gets that message again");
	EV(NODE_JOB_LAUNCH, .ref = 4, .batch = true, .restarts = 1);
	EV(NODE_JOB_STEP_UP, .ref = 4);
	EV(NODE_JOB_END, .ref = 5);
	EV(NODE_JOB_STEP_GONE);
	EV(NODE_JOB_EPILOG_ENDED);
	is(EV(NODE_JOB_END, .ref = 6), "reply(6,4002) drop(6)", "the failure does not hold for the job's next run");
	fresh(false, true, false, false);
	EV(NODE_JOB_STEP_UP);
	EV(NODE_JOB_END, .ref = 2);
	is(EV(NODE_JOB_TIMER), "reply(2,0)", "the answer does not wait for long");
	is(EV(NODE_JOB_TIMER), "end(2,how4)", "steps have their own time");
	EV(NODE_JOB_STEP_GONE);
	is(EV(NODE_JOB_EPILOG_ENDED), "complete(2,0) drop(2)", "and the end is a message");
}

static void aborted(void)
{
	fresh(false, true, false, false);
	EV(NODE_JOB_STEP_UP);
	is(EV(NODE_JOB_END, .ref = 2, .how = HOW_ABORT), "reply(2,0) end(2,how1)", "abort");
	is(EV(NODE_JOB_STEP_GONE), "epilog(2)", "still runs the epilog");
	is(EV(NODE_JOB_EPILOG_ENDED), "drop(2)", "and tells nobody");
}

static void batch_twice(void)
{
	fresh(false, false, false, false);
	EV(NODE_JOB_LAUNCH, .ref = 1, .batch = true, .restarts = 3);
	EV(NODE_JOB_STEP_UP, .ref = 1);
	EV(NODE_JOB_STEP_GONE);
	ok(node_job_had_batch(jobs, 7, 3), "a script that ended is known until the job ends");
	ok(!node_job_had_batch(jobs, 7, 4) && !node_job_had_batch(jobs, 8, 3),
	   "that of a requeued job is another, and that of another job");
	EV(NODE_JOB_LAUNCH, .ref = 2, .batch = true, .restarts = 4);
	EV(NODE_JOB_STEP_FAILED, .ref = 2, .batch = true, .code = E_FAIL);
	ok(!node_job_had_batch(jobs, 7, 4), "a script that did not start may come again");
}

/* A controller without its old state has ended job 7 and launches another job 7. */
static void next_of_number(void)
{
	fresh(false, false, false, false);
	EV(NODE_JOB_LAUNCH, .ref = 1, .batch = true);
	EV(NODE_JOB_STEP_UP, .ref = 1);
	ok(!node_job_leaves(jobs, 7), "a job that runs is not replaced");
	EV(NODE_JOB_END, .ref = 2, .how = HOW_ABORT);
	ok(node_job_leaves(jobs, 7) && !node_job_had_batch(jobs, 7, 0), "one that was aborted is");
	is(EV(NODE_JOB_LAUNCH, .ref = 3, .batch = true), "reply(3,0)", "the next one waits");
	is(EV(NODE_JOB_END, .ref = 4, .how = HOW_ABORT), "reply(4,0) end(2,how1) drop(4)",
	   "aborted again: the old one is meant");
	is(EV(NODE_JOB_STEP_GONE), "drop(2) start(3)", "and starts when the old one has gone");
	ok(node_job_had_batch(jobs, 7, 0), "it is known as started");
	EV(NODE_JOB_STEP_UP, .ref = 3);
	is(EV(NODE_JOB_STEP_GONE), "", "it ends");
	is(EV(NODE_JOB_END, .ref = 5), "reply(5,4002) drop(5)", "as any other");

	fresh(true, true, true, false);
	EV(NODE_JOB_STEP_UP);
	EV(NODE_JOB_END, .ref = 1, .how = HOW_ABORT);
	is(EV(NODE_JOB_PROLOG_ASKED, .ref = 2), "", "its prolog waits, too");
	EV(NODE_JOB_LAUNCH, .ref = 3, .batch = true);
	EV(NODE_JOB_STEP_GONE);
	is(EV(NODE_JOB_EPILOG_ENDED), "drop(1) prolog(2)", "until the old one's epilog has ended");
	is(EV(NODE_JOB_PROLOG_ENDED), "report(2,0) drop(2) start(3)", "then it starts");

	fresh(false, false, false, false);
	EV(NODE_JOB_STEP_UP);
	EV(NODE_JOB_END, .ref = 1, .how = HOW_ABORT);
	EV(NODE_JOB_LAUNCH, .ref = 2, .batch = true);
	is(EV(NODE_JOB_END, .ref = 3), "reply(3,0) failed(2,4008) drop(2) drop(3)", "cancelled while it waits");
	is(EV(NODE_JOB_STEP_GONE), "complete(1,0) drop(1)", "the controller hears when the number is free");
}

static void prolog(void)
{
	fresh(true, false, false, false);
	is(EV(NODE_JOB_LAUNCH, .ref = 1, .batch = true), "reply(1,0) prolog(1)",
	   "a batch job is answered before its prolog");
	is(EV(NODE_JOB_LAUNCH, .ref = 2), "", "a step waits");
	is(EV(NODE_JOB_PROLOG_ENDED, .code = 0), "start(1) start(2)", "both start");
	fresh(true, false, false, false);
	EV(NODE_JOB_LAUNCH, .ref = 1, .batch = true);
	EV(NODE_JOB_LAUNCH, .ref = 2);
	is(EV(NODE_JOB_PROLOG_ENDED, .code = E_D_PROLOG_FAILED),
	   "failed(1,4022) drop(1) reply(2,4022) drop(2)", "the prolog failed");
	is(EV(NODE_JOB_LAUNCH, .ref = 3), "reply(3,4022) drop(3)", "and stays failed");
	fresh(true, false, false, false);
	EV(NODE_JOB_LAUNCH, .ref = 1, .batch = true);
	EV(NODE_JOB_END, .ref = 2, .how = HOW_TERMINATE);
	ok(strstr(EV(NODE_JOB_PROLOG_ENDED, .code = E_D_PROLOG_FAILED), "drain(0)") != NULL,
	   "a prolog that fails after its job was cancelled drains the node");
}

static void prolog_alloc(void)
{
	fresh(true, false, true, true);
	is(EV(NODE_JOB_LAUNCH, .ref = 1), "", "waits for the controller's request");
	is(EV(NODE_JOB_PROLOG_ASKED, .ref = 2), "prolog(2)", "which comes");
	is(EV(NODE_JOB_PROLOG_ASKED, .ref = 3), "drop(3)", "twice");
	is(EV(NODE_JOB_PROLOG_ENDED, .code = 0), "extern(2)", "then the extern step");
	is(EV(NODE_JOB_STEP_UP, .ref = 2), "report(2,0) drop(2) start(1)", "then all others");
	is(EV(NODE_JOB_PROLOG_ASKED, .ref = 4), "report(4,0) drop(4)", "asked once more");
	fresh(true, false, true, false);
	EV(NODE_JOB_LAUNCH, .ref = 1);
	is(EV(NODE_JOB_TIMER), "reply(1,4022) drop(1)", "the request never came");
	fresh(true, false, true, true);
	policy.step_wait_sec = 5;
	EV(NODE_JOB_LAUNCH, .ref = 1);
	is(EV(NODE_JOB_TIMER), "prolog(1)", "a step may have the prolog run itself then");
	is(EV(NODE_JOB_PROLOG_ENDED), "start(1)", "and starts");
	is(EV(NODE_JOB_PROLOG_ASKED, .ref = 2), "extern(2)", "a request that was only late still brings the extern step");
	is(EV(NODE_JOB_STEP_UP, .ref = 2), "report(2,0) drop(2)", "and is answered");
	fresh(true, false, true, true);
	policy.step_wait_sec = 5;
	EV(NODE_JOB_LAUNCH, .ref = 1, .batch = true);
	is(EV(NODE_JOB_TIMER), "failed(1,4022) drop(1)", "a script does not: its job is new");
	fresh(true, false, true, false);
	EV(NODE_JOB_PROLOG_ASKED, .ref = 1);
	EV(NODE_JOB_LAUNCH, .ref = 2);
	is(EV(NODE_JOB_END, .ref = 3), "reply(2,4008) drop(2)", "ended during the prolog");
	is(EV(NODE_JOB_PROLOG_ENDED), "report(1,0) drop(1) reply(3,4002) drop(3)",
	   "done when the prolog is");
	is(EV(NODE_JOB_PROLOG_ASKED, .ref = 9), "prolog(9)", "a requeued job has a prolog again");
}

static void starting(void)
{
	fresh(false, false, false, false);
	EV(NODE_JOB_LAUNCH, .ref = 1);
	is(EV(NODE_JOB_END, .ref = 2), "", "ended while a step starts");
	is(EV(NODE_JOB_STEP_UP, .ref = 1), "end(2,how0) drop(1)", "it is told as soon as it is up");
	is(EV(NODE_JOB_STEP_GONE), "reply(2,4002) drop(2)", "and then it is over");
	fresh(false, false, false, false);
	EV(NODE_JOB_LAUNCH, .ref = 1);
	EV(NODE_JOB_END, .ref = 2);
	is(EV(NODE_JOB_STEP_FAILED, .ref = 1, .code = 4020),
	   "reply(1,4020) drop(1) reply(2,4002) drop(2)", "or it never came up");
	fresh(false, false, false, false);
	EV(NODE_JOB_LAUNCH, .ref = 1, .batch = true);
	is(EV(NODE_JOB_STEP_FAILED, .ref = 1, .code = 4020, .batch = true),
	   "failed(1,4020) drop(1)", "a batch job that cannot start");
}

int main(void)
{
	plain();
	out_of_order();
	ending();
	ending_soon();
	aborted();
	batch_twice();
	next_of_number();
	prolog();
	prolog_alloc();
	starting();
	node_jobs_free(jobs);
	return tap_done();
}
