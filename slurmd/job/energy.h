/* SPDX-License-Identifier: Apache-2.0
 *
 * The energy that the node has taken since slurmd began to measure it. */
#ifndef SLURMD_JOB_ENERGY_H
#define SLURMD_JOB_ENERGY_H

#include "slurmd/daemon.h"

struct acct_gather_energy;

/* At the start, and with every new configuration. */
void energy_follow(struct daemon *d);
/* In the loop alone: a reconfigure closes the meter. */
void energy_fill(const struct daemon *d, struct acct_gather_energy *out);

#endif
