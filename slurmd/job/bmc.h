/* SPDX-License-Identifier: Apache-2.0
 *
 * acct_gather_energy/ipmi and xcc: asking the board's management controller for the node's power.  Programs of FreeIPMI
 * do that, so a controller that hangs holds up nothing here.  Readings go to site/bmcpower.h. */
#ifndef SLURMD_JOB_BMC_H
#define SLURMD_JOB_BMC_H

#include "slurmd/daemon.h"

struct bmc;

struct bmc *bmc_new(struct daemon *d);
/* At the start, and with every new configuration: asks now and every EnergyIPMIFrequency, if that wants it. */
void bmc_follow(struct bmc *b);

#endif
