/* SPDX-License-Identifier: Apache-2.0
 *
 * The name of the host a credential was made on. */
#ifndef SLURMCTLD_ORIGIN_H
#define SLURMCTLD_ORIGIN_H

#include <stddef.h>

#include "wire/addr.h"

/* Any thread.  The name without its domain when a look-up gave one in time, else the
 * address as text: a name service that is dead delays a worker for a second, and
 * then for an instant with each new address. */
void origin_name(const struct wire_addr *from, char *out, size_t size);

#endif
