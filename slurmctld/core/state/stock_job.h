/* SPDX-License-Identifier: Apache-2.0
 *
 * A job's numbers and texts as a stock controller records them, for step managers
 * and for moving between the two.  What it holds, its steps and its array are not
 * looked at. */
#ifndef SLURMCTLD_CORE_STATE_STOCK_JOB_H
#define SLURMCTLD_CORE_STATE_STOCK_JOB_H

#include "slurmctld/core/state/job.h"

struct job_record;

enum { WHOLE_REQUIRED = 1, WHOLE_USER = 2, WHOLE_MCS = 4, WHOLE_TOPO = 8 };     /* whole_node, from 24.05 on */
enum { FEATURES_ASKED = 1, FEATURES_PREFERRED };                                /* features_use */

/* j: new.  saved: when the record was made; what begins later has not begun. */
void job_from_record(const struct core *c, struct job *j, const struct job_record *m, int64_t saved);
/* m: initialised; its texts are copies in mem. */
void job_to_record(const struct core *c, const struct job *j, struct job_record *m, struct arena *mem);

#endif
