/* SPDX-License-Identifier: Apache-2.0
 *
 * Calls of burst_buffer.lua: they wait for a place in their lane, and run in a process each.  Main thread only. */
#ifndef SLURMCTLD_BURST_CALLS_H
#define SLURMCTLD_BURST_CALLS_H

#include "slurmctld/burst/burst.h"
#include "slurmctld/core/state/burst.h"
#include "wire/base/strbuf.h"

struct job_script;

/* The process has these arguments; those of `scontrol show bbstat` follow them. */
enum { ARG_FUNCTION = 1, ARG_JOB, ARG_UID, ARG_GID, ARG_POOL, ARG_BYTES, ARG_HURRY, ARG_DIR, ARG_CONF, ARG_CLUSTER, ARG_COUNT };
/* The process finds the job's script, a NUL and the job's record in its stdin.  On this socket it writes texts with a NUL behind
 * each: lines for the log, behind the digit of their level, and last what was returned, behind one of these. */
#define CALL_SOCKET 3
#define SAID_GOOD '+'
#define SAID_BAD '-'
#define SAID_MAX (1 << 20)

/* Data that takes hours does not keep jobs from starting, nor users who ask from submitting. */
enum call_lane { LANE_IN, LANE_OUT, LANE_OTHER, LANE_SUBMIT, LANE_STATUS, LANE_COUNT };

struct call {
	enum burst_call function;
	uint32_t job_id;                /* 0: of no buffer */
	uint64_t run;
	uint32_t timeout_sec;           /* from its start; 0: none */
	struct request *request;        /* that waits for it, or NULL */
	uint32_t component;             /* of that request */
	/* Runs when the lane has room for the call, and has to lead to call_start() or call_end(), now or later. */
	void (*turn)(struct call *k);
	void (*returned)(struct call *k, bool good, const char *said);
	/* jobs.c, while the call waits for the fence: */
	struct job_script *script;
	struct watch fence_timer;
	/* calls.c: */
	struct ctld *ctld;
	struct call *next;
	struct process *process;
};

struct calls {
	struct call_queue {
		struct call *first, **last, *begun;
		unsigned waiting, running;
		bool moving;
	} lane[LANE_COUNT];
	struct watch pools_timer;       /* pools.c */
	bool pools_asked;
	char *pools_trouble;            /* what was last logged */
};

struct call_input {
	const struct job *job;          /* or NULL */
	const char *script;
	const char *const *words;       /* further arguments */
	uint32_t word_count;
};

/* k is copied.  False: too many calls of users wait already. */
bool call_queue(struct ctld *c, const struct call *k);
void call_start(struct call *k, const struct call_input *in);
/* Kills the call's process and frees the call; returned() is not run. */
void call_end(struct call *k);
/* Ends the call that runs for the job's buffer. */
void calls_kill(struct ctld *c, uint32_t job_id);

/* pools.c: tells the core what slurm_bb_pools has returned. */
void pools_returned(struct ctld *c, bool good, const char *said);

/* lines.c: the lines for buffers in the head of a batch script.  With rest only those of the first component; *rest is
 * then where the next one begins. */
const char *lines_of_script(const char *script, const char *directive, const char **rest, struct arena *mem);
/* The script with these lines behind its first. */
const char *lines_into_script(const char *script, const char *lines, struct arena *mem);
/* A script of nothing but the job's lines; filled: with values for %j and its like. */
const char *lines_as_script(const struct job *j, bool filled, struct arena *mem);

#endif
