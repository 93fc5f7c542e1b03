/* SPDX-License-Identifier: Apache-2.0
 *
 * What is remembered of jobs that are gone: how much memory a user's jobs of a name took, and
 * which tasks of an array failed.  Bounded: what was not needed for longest goes first. */
#ifndef SLURMCTLD_CORE_STATE_PAST_H
#define SLURMCTLD_CORE_STATE_PAST_H

#include "slurmctld/core/state/state.h"

struct jobacctinfo;

#define PAST_RUNS 12            /* of a name */

struct past {
	uint64_t key;                   /* of its row */
	uint32_t uid, array_id;         /* array_id 0: it is about a name */
	char *name;                     /* NULL: about an array */
	uint32_t mem_mb[PAST_RUNS], runs;       /* most on a node, the last run last */
	struct bitset *failed;
	int64_t last;
	struct past *hash_next, *newer, *older;
	bool dirty;
};

/* job_used.c: the step, or the job's script, has ended: add what it used to job->used_*. */
void job_used_step(struct job *j, const struct step *s);
void job_used_script(struct job *j, const struct jobacctinfo *u);

/* The job has ended well, with what it used; nothing happens unless SlurmctldParameters has
 * learn_memory. */
void past_job_ran(struct core *c, const struct job *j);
/* The record of a task that failed goes. */
void past_task_failed(struct core *c, const struct job *j);
/* A task that had no record of its own was cancelled; j: that of its array. */
void past_task_cancelled(struct core *c, const struct job *j, uint32_t task);
/* Some task of its array has failed: the state of Slurm says no more. */
void past_array_failed(struct core *c, const struct job *j);
/* Ids have gone round: this one is another array's now. */
void past_array_forget(struct core *c, uint32_t array_id);

/* NULL: nothing is known. */
const struct past *past_of_name(const struct core *c, uint32_t uid, const char *name);
const struct past *past_of_array(const struct core *c, uint32_t array_id);
uint32_t past_most_mb(const struct past *p);

/* Rows of what changed. */
struct past *past_next_dirty(struct core *c);
/* One from a row; takes over what it holds. */
void past_take(struct core *c, const struct past *row);
/* All rows are there: in the order of their times. */
void past_settle(struct core *c);
void past_free_all(struct core *c);

#endif
