/* SPDX-License-Identifier: Apache-2.0
 *
 * Between depend.c, which judges a job's conditions, and depend_wake.c, which acts on that. */
#ifndef SLURMCTLD_CORE_JOB_DEPEND_I_H
#define SLURMCTLD_CORE_JOB_DEPEND_I_H

#include "slurmctld/core/job/jobs.h"
#include "slurmctld/core/state/depend_table.h"

/* A task came with its array, though it got its id later. */
static inline uint32_t came_as(const struct job *j)
{
	return j->array_job_id ? j->array_job_id : j->id;
}

/* May the job run, as far as the others of its user and name go? */
enum depend_result depend_singleton(struct core *c, const struct job *j);
/* False: it is an array of which not all tasks have begun (DEPEND_BEGUN) or ended (DEPEND_ENDED). */
bool depend_may_be_met(struct core *c, enum depend_of of, uint32_t job_id);
/* Between true and false no task starts, and only dependencies end one: each array is gone through once. */
void depend_sums_keep(struct core *c, bool keep);
/* A task of that array has ended meanwhile. */
void depend_sum_forget(struct core *c, uint32_t array_job_id);
/* A long list of which all must be met is not gone through for one job or task (NO_VAL: none) that it names: the
 * conditions about that one leave it if they are met.  False: the job needs depend_refresh(). */
bool depend_strike(struct core *c, struct job *j, uint32_t job_id, uint32_t task);
/* What is met leaves the text of a job that waits on. */
void depend_show_again(struct core *c, struct job *j);

#endif
