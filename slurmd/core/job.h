/* SPDX-License-Identifier: Apache-2.0
 *
 * The life of jobs on one node, as a pure state machine: when the prolog runs
 * and who waits for it, when steps may start, how a job ends.  Events come in,
 * effects come out; requests are known by number only.  No clock, no I/O.
 *
 *   prolog:  NONE -> AWAITED -> RUNNING -> EXTERN -> DONE | FAILED
 *            (AWAITED: PrologFlags=Alloc, the controller will ask for it;
 *             EXTERN: PrologFlags=Contain, the extern step is starting)
 *   end:     NO -> ASKED -> STEPS -> EPILOG -> DONE
 *            (ASKED: the prolog still runs; STEPS: told to end, not gone yet) */
#ifndef SLURMD_CORE_JOB_H
#define SLURMD_CORE_JOB_H

#include <stddef.h>
#include <stdint.h>

enum node_job_prolog { PRO_NONE, PRO_AWAITED, PRO_RUNNING, PRO_EXTERN, PRO_DONE, PRO_FAILED };
enum node_job_end { END_NO, END_ASKED, END_STEPS, END_EPILOG, END_DONE };

/* How a job is asked to end. */
enum node_job_how { HOW_TERMINATE, HOW_ABORT, HOW_TIMELIMIT, HOW_PREEMPT, HOW_KILL };

/* From the configuration in force; passed with every event. */
struct node_job_policy {
	bool has_prolog, has_epilog;
	bool prolog_alloc, prolog_contain;      /* PrologFlags */
	uint32_t kill_wait_sec;
	uint32_t prolog_wait_sec;               /* for the controller's request */
	uint32_t step_wait_sec;                 /* of a step, which then has the prolog run; 0: it fails like a script */
	uint32_t unkillable_sec;
	uint32_t forget_sec;                    /* ended jobs are remembered */
	bool leaving;                   /* slurmd is about to end: the next one completes the jobs that end */
};

enum node_job_event_type {
	NODE_JOB_PROLOG_ASKED,        /* the controller: run the prolog */
	NODE_JOB_PROLOG_ENDED,        /* code: 0 or a wire error */
	NODE_JOB_LAUNCH,              /* a step or batch script wants to start */
	NODE_JOB_STEP_UP,             /* ref 0: found running at start */
	NODE_JOB_STEP_FAILED,         /* code: why it did not start */
	NODE_JOB_STEP_GONE,
	NODE_JOB_SUSPEND, NODE_JOB_RESUME,
	NODE_JOB_END,                 /* how */
	NODE_JOB_EPILOG_ENDED,        /* code */
	NODE_JOB_TIMER
};
struct node_job_event {
	enum node_job_event_type type;
	uint32_t job_id;
	uint32_t ref;           /* request number, 0 none */
	uint32_t code;
	enum node_job_how how;
	bool batch;             /* NODE_JOB_LAUNCH: answered at once, fails later */
	uint32_t restarts;      /* likewise, and NODE_JOB_PROLOG_ASKED: how often the job was requeued */
	bool prepared;          /* likewise: its prolog has run under an earlier slurmd */
	bool prepared_earlier;  /* likewise: the prolog that has run was that of another run */
	bool unallocated;       /* NODE_JOB_LAUNCH: no controller knows the job, or will ask for its prolog */
	bool revoked;           /* NODE_JOB_PROLOG_ASKED: the order to end this run has overtaken it */
	int64_t begun, ended;   /* NODE_JOB_END: the start of the run and the time of the order, by the controller's clock */
};

enum node_job_effect_type {
	NODE_JOB_DO_RUN_PROLOG, NODE_JOB_DO_PROLOG_REPORT,      /* code: result for the controller */
	NODE_JOB_DO_START, NODE_JOB_DO_START_EXTERN,
	NODE_JOB_DO_REPLY,                              /* code */
	NODE_JOB_DO_LAUNCH_FAILED,                      /* answered batch job will not run: code */
	NODE_JOB_DO_NODE_FAILED,                        /* the controller is to drain the node: code */
	NODE_JOB_DO_STEPS_SUSPEND,                      /* a step has come up in a suspended job */
	NODE_JOB_DO_STEPS_END,                          /* how */
	NODE_JOB_DO_RUN_EPILOG, NODE_JOB_DO_EPILOG_COMPLETE,    /* code */
	NODE_JOB_DO_DROP,                               /* request no longer needed */
	NODE_JOB_DO_TIMER,                              /* code: milliseconds from now, 0 off */
	NODE_JOB_DO_FORGET
};
struct node_job_effect {
	enum node_job_effect_type type;
	uint32_t job_id, ref, code;
	enum node_job_how how;
};
struct node_job_effects {
	struct node_job_effect *v;
	size_t count, cap;
};
void node_job_effects_fini(struct node_job_effects *e);

struct node_jobs;                                 /* every job of the node */
struct node_jobs *node_jobs_new(void);
void node_jobs_free(struct node_jobs *j);           /* NULL is a no-op */

/* Advance.  Appends to *out. */
void node_job_step(struct node_jobs *j, const struct node_job_policy *p, const struct node_job_event *ev,
	     struct node_job_effects *out);

/* For tests and status; NULL when unknown. */
struct node_job_state {
	enum node_job_prolog prolog;
	enum node_job_end end;
	uint32_t running, starting, waiting;
};
bool node_job_state(const struct node_jobs *j, uint32_t job_id, struct node_job_state *out);

/* Was the script of this run of the job started, though it may have ended since?  A controller that was
 * not told of its end, or a new one, may ask for it again. */
bool node_job_had_batch(const struct node_jobs *j, uint32_t job_id, uint32_t restarts);

/* Is it on its way out because the controller does not know it?  A controller without its old state
 * begins to number anew: what it launches under this number waits until the old job has gone. */
bool node_job_leaves(const struct node_jobs *j, uint32_t job_id);

#endif
