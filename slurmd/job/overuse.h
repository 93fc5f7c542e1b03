/* SPDX-License-Identifier: Apache-2.0
 *
 * JobAcctGatherParams=OverMemoryKill: a job whose steps here have more memory together than it was given is ended.
 * Each slurmstepd holds its own step to its limit. */
#ifndef SLURMD_JOB_OVERUSE_H
#define SLURMD_JOB_OVERUSE_H

#include "slurmd/daemon.h"

/* At the start, and with every new configuration. */
void overuse_follow(struct daemon *d);

#endif
