/* SPDX-License-Identifier: Apache-2.0
 *
 * A step manager's records for the accounting service, which the controller passes on, ours or Slurm's. */
#ifndef SLURMD_STEPD_REPORT_RELAY_H
#define SLURMD_STEPD_REPORT_RELAY_H

#include <stddef.h>
#include <stdint.h>

#include "conf/conf.h"
#include "wire/proto/stepmgr.h"

struct courier;

/* The controller. */
struct relay_to {
	const struct conf *conf;
	const struct job_record *job;   /* as it has sent that to the manager */
	const char *tres;               /* stepd_start.tres */
	enum wire_version version;
};

/* row: of the core's TAB_RECORD.  Two bytes with the release, two with the type, then the body. */
void relay_record(struct courier *by, const struct relay_to *to, const uint8_t *row, size_t len);

#endif
