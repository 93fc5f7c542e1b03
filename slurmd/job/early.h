/* SPDX-License-Identifier: Apache-2.0
 *
 * Orders that come before their step runs.  A launch is srun's message and an order the controller's, so either
 * may be first; and a step may wait long for its job's Prolog. */
#ifndef SLURMD_EARLY_H
#define SLURMD_EARLY_H

#include "slurmd/job/steps.h"

/* Keep the question for that step; with step_id NO_VAL for the job's next.  Only for senders whom the site trusts. */
void early_keep(const struct stepd_request *q, uint32_t job_id, uint32_t step_id, uint32_t het_comp);
/* The step runs: give it the orders that have come since its credential was made. */
void early_deliver(const struct step *s, time_t granted);
void early_resumed(uint32_t job_id);
void early_forget(uint32_t job_id);

#endif
