/* SPDX-License-Identifier: Apache-2.0
 *
 * A step manager's records for the accounting service, which the controller passes on, ours or Slurm's. */
#ifndef SLURMD_STEPD_REPORT_RELAY_H
#define SLURMD_STEPD_REPORT_RELAY_H

#include <stddef.h>
#include <stdint.h>

struct courier;
struct manage_config;

/* row: of the core's TAB_RECORD.  Two bytes with the release, two with the type, then the body. */
void relay_record(struct courier *by, const struct manage_config *cfg, const uint8_t *row, size_t len);

#endif
