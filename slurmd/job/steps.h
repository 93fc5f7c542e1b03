/* SPDX-License-Identifier: Apache-2.0
 *
 * The step daemons of this node, whoever started them: known by their sockets,
 * watched through their process descriptors. */
#ifndef SLURMD_STEPS_H
#define SLURMD_STEPS_H

#include "slurmd/daemon.h"
#include "slurmd/job/stepd_api.h"
#include "wire/proto/local.h"

struct req;

struct step {
	struct step *next;
	struct daemon *d;
	uint32_t job_id, step_id, het_comp;
	uint64_t sluid;                 /* the job's SLUID; 0 if unknown, as for a step that an earlier build has started */
	uint32_t uid;
	uint32_t node_rank;             /* this node's in the step; NO_VAL not known */
	uint32_t job_mb;                /* the job's memory, if that was lowered while the step started; else 0 */
	pid_t pid;                      /* of slurmstepd; 0 while it starts */
	bool up;
	bool stock;                     /* its slurmstepd is Slurm's own, from before us */
	bool drained;                   /* the node was drained because the step does not end */
	int64_t dead_by;                /* SIGKILL must have ended it by then (clock_mono_sec()); 0: slurmd has sent none */
	int pidfd;
	struct event *ev;
};

struct steps *steps_new(void);
/* Has the job's adopted extern step run the Epilog?  The answer is yes only once. */
bool steps_ran_epilog(struct daemon *d, uint32_t job_id);
/* A step is about to start; NULL when there is one of that name already. */
struct step *steps_reserve(struct daemon *d, uint32_t job_id, uint32_t step_id,
			   uint32_t het_comp, uint32_t uid);
void steps_drop(struct daemon *d, struct step *s);      /* it did not start */
/* It runs: watch it; its end becomes an event of the job. */
void steps_up(struct daemon *d, struct step *s, pid_t pid);
/* slurmd has sent SIGKILL to the step's processes or its slurmstepd.  Is UnkillableStepTimeout over since the first time? */
bool steps_kill_overdue(struct step *s);
/* For children_start(): a step daemon has ended. */
void steps_reaped(void *daemon, int status);
struct step *steps_first(const struct daemon *d);
struct step *steps_find(const struct daemon *d, uint32_t job_id, uint32_t step_id,
			uint32_t het_comp);
/* Where the request names a job of this node by its SLUID alone, the id is put beside it. */
void steps_name_job(struct req *q);
/* Any step of the job; its owner is the job's. */
const struct step *steps_of_job(const struct daemon *d, uint32_t job_id);

/* At start: take over the steps whose sockets answer; end: or end them, and
 * clear what they left. */
void steps_scan(struct daemon *d, bool end);

/* Ask several steps the same question, side by side; done runs in the loop when
 * all have answered or failed.  A step daemon that its user made slow delays
 * only who asks for it. */
struct ask_part;
struct ask {
	struct daemon *d;
	struct site *site;
	struct arena mem;               /* for q */
	struct stepd_request q;
	uint32_t (*ids)[5];             /* job, step, het of each; is it stock's; uid */
	struct ask_part *parts;
	struct stepd_reply *replies;
	enum err *results;
	uint32_t count, cap, open;      /* open: have not answered yet */
	int timeout_ms;
	void (*done)(struct ask *a);    /* NULL: nobody waits */
	void *arg;
};
struct ask *ask_new(struct daemon *d, enum stepd_op op, uint32_t uid);
void ask_add(struct ask *a, const struct step *s);
void ask_start(struct ask *a);
void ask_free(struct ask *a);            /* instead of starting it */

#endif
