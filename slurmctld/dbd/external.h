/* SPDX-License-Identifier: Apache-2.0
 *
 * AccountingStorageExternalHost: accounting services of other clusters are told where we are, so that their users can
 * name us with -M.  They get no records and give no accounts. */
#ifndef SLURMCTLD_DBD_EXTERNAL_H
#define SLURMCTLD_DBD_EXTERNAL_H

#include "auth/auth.h"
#include "conf/conf.h"
#include "slurmctld/engine/fence.h"

struct external;

/* Registers, in a thread, and does so again whenever a connection has broken.  NULL: conf names no such service.
 * With a fence, which may be NULL, it does that only while this controller is sure to lead. */
struct external *external_start(struct conf *conf, struct auth *auth, struct fence *fence);
/* The services forget our address as the connections close.  NULL is a no-op. */
void external_stop(struct external *x);

#endif
