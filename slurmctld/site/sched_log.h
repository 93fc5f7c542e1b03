/* SPDX-License-Identifier: Apache-2.0
 *
 * SlurmSchedLogFile: the lines of the core that begin with "sched", whatever SlurmctldDebug is. */
#ifndef SLURMCTLD_SITE_SCHED_LOG_H
#define SLURMCTLD_SITE_SCHED_LOG_H

#include "slurmctld/ctld.h"

/* Opens the file anew, or with level 0 closes it. */
void sched_log_set(struct ctld *c, uint16_t level);
void sched_log_offer(const struct ctld *c, const char *text);

#endif
