/* SPDX-License-Identifier: Apache-2.0
 *
 * The energy that this machine takes, from the counters that AcctGatherEnergyType names. */
#ifndef SLURMD_SITE_METER_H
#define SLURMD_SITE_METER_H

#include <stdint.h>

#include "wire/base/err.h"

/* A counter may begin again after some minutes: it is read at least so often. */
#define METER_READ_SEC 60

struct gpu_choice;
struct meter;

/* Since the meter was opened. */
struct meter_reading {
	uint64_t joules;
	uint32_t watts;                 /* of late */
	uint32_t mean_watts, least_watts, most_watts;
};

/* root is "" but in tests; times are in milliseconds of a clock that is never set.  NULL: nothing is measured.
 * why tells of a kind that is named and has no counter here.  gpus has to outlive the meter; with NULL neither GPUs
 * nor the BMC count, whose files are in its spool_dir. */
struct meter *meter_open(const char *root, const char *kinds, const struct gpu_choice *gpus, int64_t now_ms, struct err_text *why);
struct meter_reading meter_read(struct meter *m, int64_t now_ms);
void meter_close(struct meter *m);

#endif
