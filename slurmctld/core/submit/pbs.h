/* SPDX-License-Identifier: Apache-2.0
 *
 * JobSubmitPlugins=pbs, as far as it needs other jobs or the job's id.  A job with the dependency "on:2" is held until two
 * jobs with "beforeok:ID" or its relatives have come, for which it then waits.  Its comment has the count, and its output file. */
#ifndef SLURMCTLD_CORE_SUBMIT_PBS_H
#define SLURMCTLD_CORE_SUBMIT_PBS_H

#include "slurmctld/core/state/records.h"

struct job_desc_msg;

/* Takes those dependencies out of a request of that user; new texts are in mem.  E_DEPENDENCY: one names no waiting job of his. */
enum err pbs_request(const struct core *c, struct job_desc_msg *d, uint32_t uid, struct arena *mem);
/* The job has its id.  d is the request as it came. */
void pbs_entered(struct core *c, const struct job_desc_msg *d, struct job *j, struct effects *out);

#endif
