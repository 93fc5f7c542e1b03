/* SPDX-License-Identifier: Apache-2.0
 *
 * acct_gather_energy/ipmi and xcc: the file SlurmdSpoolDir/bmc_power, in which slurmd keeps what the board's management
 * controller has told it (job/bmc.h), for itself and for steps.  A reading holds until the next. */
#ifndef SLURMD_SITE_BMCPOWER_H
#define SLURMD_SITE_BMCPOWER_H

#include <stdint.h>

/* The energy up to now, which never goes back, and the power.  False: there is no such file (yet). */
bool bmc_power_read(const char *spool_dir, uint64_t *microjoules, uint64_t *microwatts);
/* The power from now on, for hold_sec at most.  False, with errno: the file cannot be written. */
bool bmc_power_note(const char *spool_dir, uint64_t microwatts, uint64_t hold_sec);

#endif
