/* SPDX-License-Identifier: Apache-2.0
 *
 * Who waits for what, and which jobs have one name. */
#ifndef SLURMCTLD_CORE_STATE_DEPEND_TABLE_H
#define SLURMCTLD_CORE_STATE_DEPEND_TABLE_H

#include <stdint.h>

struct core;
struct job;

/* What a job waits for of another job or array. */
enum depend_of {
	DEPEND_BEGUN,           /* its start; of an array that of all tasks */
	DEPEND_ENDED,           /* its end; of an array that of all tasks */
	DEPEND_TASK,            /* one task */
	DEPEND_SOME_TASK,       /* one task, whichever: tasks without a record may end all at once */
	DEPEND_EACH_TASK,       /* the waiting job is an array, whose tasks wait for those of their numbers (aftercorr) */
};

/* Higher task numbers share keys with lower ones. */
#define DEPEND_TASKS (UINT32_C(1) << 24)

static inline uint64_t depend_key(enum depend_of of, uint32_t job_id, uint32_t task)
{
	return ((uint64_t)of * DEPEND_TASKS + task % DEPEND_TASKS) << 32 | job_id;
}

static inline uint32_t depend_key_task(uint64_t key)
{
	return (uint32_t)(key >> 32) % DEPEND_TASKS;
}

static inline enum depend_of depend_key_of(uint64_t key)
{
	return (enum depend_of)((key >> 32) / DEPEND_TASKS);
}

/* The key of a singleton: it waits for all that have its user and name. */
uint64_t depend_name(const struct job *j);
#define DEPEND_BY_NAME (UINT64_C(1) << 63)      /* in what depend_name() says */

/* Ids of the jobs that wait under that key, ascending; some may wait for something else by now.  To be freed. */
uint32_t *depend_waiting(struct core *c, uint64_t what, uint32_t *count);
/* Is there any such job? */
bool depend_is_awaited(struct core *c, uint64_t what);
/* Does a job wait for the end of this one?  Those that have ended themselves do not count, and are unlinked. */
bool depend_has_successor(struct core *c, const struct job *j);

/* The job is in the list of jobs, and is new there or has a new name. */
void namesake_add(struct core *c, const struct job *j);
/* The jobs of j's user and name, as a rule oldest first, and some that have another name by now.  *at begins as zeros.
 * No job may be added meanwhile. */
struct namesakes {
	uint64_t name;
	uint32_t before;
};
const struct job *namesake_next(struct core *c, const struct job *j, struct namesakes *at);

void depend_tables_free(struct core *c);

#endif
