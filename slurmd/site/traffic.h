/* SPDX-License-Identifier: Apache-2.0
 *
 * What this machine moves over its network and to Lustre: AcctGatherInterconnectType, AcctGatherFilesystemType. */
#ifndef SLURMD_SITE_TRAFFIC_H
#define SLURMD_SITE_TRAFFIC_H

#include "conf/conf.h"

enum traffic_kind { TRAFFIC_LUSTRE, TRAFFIC_OFED, TRAFFIC_SYSFS, TRAFFIC_KINDS };
/* The counts are packets, or reads and writes. */
enum { TRAFFIC_COUNT_IN, TRAFFIC_COUNT_OUT, TRAFFIC_BYTES_IN, TRAFFIC_BYTES_OUT, TRAFFIC_NUMBERS };

struct traffic_sum {
	uint64_t v[TRAFFIC_NUMBERS];
};

struct traffic;

/* NULL: the configuration, which has to outlive it, does not name this kind. */
struct traffic *traffic_open(const struct conf *conf, enum traffic_kind kind);
/* Adds what was moved since it was opened to *sum.  False: no counter was ever found, or t is NULL. */
bool traffic_add(struct traffic *t, struct traffic_sum *sum);
/* Log each kind that the configuration names and that has no counter here. */
void traffic_check(const struct conf *conf);

#endif
