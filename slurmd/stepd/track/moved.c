/* SPDX-License-Identifier: Apache-2.0
 *
 * What the node moves while a step runs, as fs/lustre, ic/ofed and ic/sysfs.
 *
 * The units are those of Slurm since 26.05.6: each task has the traffic of its whole node, in megabytes for Lustre
 * and in bytes for networks. */
#include "slurmd/site/traffic.h"
#include "slurmd/stepd/step.h"
#include "slurmd/stepd/track/acct.h"

static const struct {
	enum acct_tres tres;
	int in, out, shift;
} counted[TRAFFIC_KINDS] = {
	[TRAFFIC_LUSTRE] = { ACCT_LUSTRE, TRAFFIC_BYTES_IN, TRAFFIC_BYTES_OUT, 20 },
	[TRAFFIC_OFED] = { ACCT_OFED, TRAFFIC_BYTES_IN, TRAFFIC_BYTES_OUT, 0 },
	[TRAFFIC_SYSFS] = { ACCT_SYSFS, TRAFFIC_BYTES_IN, TRAFFIC_BYTES_OUT, 0 },
};

static struct {
	struct traffic *counters;       /* NULL: not measured */
	struct traffic_sum sum;
	bool found;
} moved[TRAFFIC_KINDS];

void acct_moved_start(const struct step *s)
{
	for (enum traffic_kind kind = 0; kind < TRAFFIC_KINDS; kind++)
		if (acct_wanted(counted[kind].tres))
			moved[kind].counters = traffic_open(s->conf, kind);
}

void acct_moved_sample(void)
{
	for (int kind = 0; kind < TRAFFIC_KINDS; kind++) {
		moved[kind].sum = (struct traffic_sum){ { 0 } };
		moved[kind].found = traffic_add(moved[kind].counters, &moved[kind].sum);
	}
}

bool acct_moved(enum acct_tres tres, uint64_t *in, uint64_t *out)
{
	for (int kind = 0; kind < TRAFFIC_KINDS; kind++)
		if (counted[kind].tres == tres && moved[kind].found) {
			*in = moved[kind].sum.v[counted[kind].in] >> counted[kind].shift;
			*out = moved[kind].sum.v[counted[kind].out] >> counted[kind].shift;
			return true;
		}
	return false;
}
