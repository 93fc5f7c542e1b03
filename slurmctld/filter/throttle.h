/* SPDX-License-Identifier: Apache-2.0
 *
 * job_submit/throttle: how many jobs each user may still submit. */
#ifndef SLURMCTLD_FILTER_THROTTLE_H
#define SLURMCTLD_FILTER_THROTTLE_H

#include <stdint.h>

struct throttle {
	uint32_t per_hour;              /* 0: any number */
	struct throttle_user *user;     /* those who have submitted within an hour; heap */
	uint32_t users;
};

/* May the user submit one more now (seconds)?  It is counted then. */
bool throttle_admits(struct throttle *t, uint32_t uid, int64_t now);

#endif
