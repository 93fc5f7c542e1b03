/* SPDX-License-Identifier: Apache-2.0
 *
 * PrologFlags=RunInJob: the Prolog runs in the control groups of its job's extern step.  They are made for it (launch_groups),
 * and the step takes them over.  The Epilog comes after their end, as in Slurm. */
#ifndef SLURMD_IN_JOB_H
#define SLURMD_IN_JOB_H

#include "slurmd/site/site.h"

/* Is RunInJob set, on a node that has control groups? */
bool in_job_wanted(const struct site *s);
/* The command that runs argv in the job's groups, in mem; argv itself if the job has none here. */
char **in_job_command(const struct site *s, uint32_t uid, uint32_t job_id, char **argv, struct arena *mem);
/* End what is left in the groups, and remove them: for a job whose extern step does not run. */
void in_job_clear(const struct site *s, uint32_t job_id);

#endif
