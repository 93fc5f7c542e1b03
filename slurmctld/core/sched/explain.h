/* SPDX-License-Identifier: Apache-2.0
 *
 * Why a job waits, in words. */
#ifndef SLURMCTLD_CORE_SCHED_EXPLAIN_H
#define SLURMCTLD_CORE_SCHED_EXPLAIN_H

#include "slurmctld/core/state/state.h"

/* Work out why a pending job waits: how many nodes each of its requirements rules out.
 * Looks at every node of its partition.  NULL: forget the last answer.
 * hidden: what of PrivateData holds for the reader. */
void sched_explain(struct core *c, const struct job *j, uint16_t hidden);
/* What sched_explain() found for this job, if it was the last one asked about; else NULL. */
const char *sched_why(const struct core *c, const struct job *j);

#endif
