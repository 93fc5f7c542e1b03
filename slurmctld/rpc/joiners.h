/* SPDX-License-Identifier: Apache-2.0
 *
 * Registrations of nodes.  One that slurm.conf does not name says itself what it is (slurmd -Z).  To add a node takes
 * time in proportion to the cluster, so those that come together are added together. */
#ifndef SLURMCTLD_RPC_JOINERS_H
#define SLURMCTLD_RPC_JOINERS_H

#include "slurmctld/ctld.h"

/* Drops the registrations that still wait: their nodes ask again.  NULL is a no-op. */
void joiners_free(struct joiners *all);

#endif
