/* SPDX-License-Identifier: Apache-2.0
 *
 * Burst buffers: room for a job's data, which burst_buffer.lua fills before the job and empties after it.
 * The journal has what a job's texts say (JS_BURST_*); everything else here is made from them. */
#ifndef SLURMCTLD_CORE_STATE_BURST_H
#define SLURMCTLD_CORE_STATE_BURST_H

#include "slurmctld/core/state/state.h"

enum burst_state {
	BURST_NONE,             /* the job has not asked for a buffer */
	BURST_PENDING, BURST_STAGING_IN, BURST_STAGED_IN, BURST_PRE_RUN, BURST_RUNNING, BURST_POST_RUN,
	BURST_STAGING_OUT, BURST_TEARDOWN, BURST_COMPLETE
};

/* The functions of the script; those of a buffer in the order of its life. */
enum burst_call {
	CALL_SETUP, CALL_DATA_IN, CALL_TEST_DATA_IN, CALL_REAL_SIZE, CALL_PATHS, CALL_PRE_RUN, CALL_POST_RUN,
	CALL_DATA_OUT, CALL_TEST_DATA_OUT, CALL_TEARDOWN, CALL_JOB_PROCESS, CALL_POOLS, CALL_GET_STATUS, CALL_COUNT
};
extern const char *const burst_call_name[CALL_COUNT];

#define BURST_BYTES_MAX (UINT64_C(1) << 60)     /* of a pool or a buffer */

struct burst_pool {
	struct burst_pool *next;
	const char *name;
	uint64_t total, granularity;    /* bytes */
	uint64_t used;                  /* by buffers */
	uint64_t unfree;                /* as the script has said, and what buffers have changed since; NO_VAL64 in a report: not said */
	bool reported;                  /* else only jobs know its name */
	bool closed;                    /* within a look at the queue: a job waits for room here */
};

/* What a job asks for, or has. */
struct burst_size {
	uint64_t bytes;
	int64_t created;                /* 0: not yet */
	char pool[128];                 /* empty: no room is counted */
};

/* A job has this record while its buffer is in a state from BURST_PENDING to BURST_TEARDOWN. */
struct buffer {
	struct buffer *next, **back;
	struct job *job;
	struct burst_pool *pool;        /* or NULL */
	uint64_t bytes, taken;          /* that it needs of the pool, and that it has */
	enum burst_call call;           /* under way, due, or the last one */
	uint64_t run;                   /* number of the call under way; 0: none is */
	int64_t due;                    /* when the call is made again; 0: it is not */
	int64_t since;                  /* when it was first made */
	uint32_t failures;              /* of that call */
	uint32_t tasks_ahead;           /* within a look at the queue: waiting tasks that have left this record of an array */
	bool hurry;                     /* teardown is not to wait for data */
};

struct burst {
	struct burst_pool *pools;
	bool pools_known;               /* slurm_bb_pools has answered */
	struct buffer *waiting, *held;  /* in BURST_PENDING, and beyond */
	int64_t call_at;                /* the earliest buffer.due, or before */
	int64_t look_at, rested_at;     /* the next look at the queue is due; none comes sooner than this */
	int64_t cancels_since;          /* the first cancel of a waiting job since the last look; 0: none */
};

enum burst_state burst_state_of(const struct job *j);
void burst_state_put(struct job *j, enum burst_state state);
struct burst_size burst_size_of(const struct job *j);
void burst_size_put(struct job *j, const struct burst_size *size);
struct burst_pool *burst_pool_find(const struct core *c, const char *name);
/* What the lines of a request come to.  known: each pool must be one that the script has reported. */
enum err burst_size_read(const struct core *c, const char *lines, bool known, struct burst_size *size, struct err_text *why);

/* Why a waiting job cannot start yet, or 0. */
uint32_t burst_wait(const struct core *c, const struct job *j);
/* Does a job that has its nodes still wait for slurm_bb_pre_run? */
bool burst_is_awaited(const struct core *c, const struct job *j);
/* Is nothing left of the buffer of a job that has ended? */
bool burst_is_over(const struct core *c, const struct job *j);

/* tres, a list on the heap which is taken, with the job's buffer. */
char *burst_tres(const struct core *c, const struct job *j, char *tres);

#endif
