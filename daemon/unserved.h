/* SPDX-License-Identifier: Apache-2.0
 *
 * Options that came with Slurm 26.11 and do nothing here.  A request that has one is refused, by
 * slurmctld and by step managers alike, so that nobody believes in its effect. */
#ifndef DAEMON_UNSERVED_H
#define DAEMON_UNSERVED_H

#include <stdint.h>

#include "wire/base/mem.h"

/* What the sender of this decoded request is told, in mem.  NULL: it has no such option. */
const char *unserved_told(uint16_t type, const void *body, struct arena *mem);

#endif
