/* SPDX-License-Identifier: Apache-2.0
 *
 * BurstBufferType=burst_buffer/lua.  The core decides which function of the site's script a job needs next
 * (core/burst/); here each call gets a process of its own, which can take days or be killed. */
#ifndef SLURMCTLD_BURST_BURST_H
#define SLURMCTLD_BURST_BURST_H

#include "slurmctld/ctld.h"

/* The name under which slurmctld is such a process, and its main(). */
#define BURST_PROGRAM "slurmctld-burst-buffer"
int burst_main(int argc, char **argv);

/* When the core has started, and after a reconfigure. */
void burst_configure(struct ctld *c);
/* Kills the calls: the core makes them again after a start. */
void burst_stop(struct ctld *c);
/* EFF_BURST */
void burst_call(struct ctld *c, const struct effect *e);
/* Does the script have to see r first?  Then r goes on, or back to its sender, by itself. */
bool burst_take(struct ctld *c, struct request *r);

#endif
