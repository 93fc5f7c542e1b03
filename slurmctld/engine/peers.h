/* SPDX-License-Identifier: Apache-2.0
 *
 * Which members of the engine the one on this host hears.  It tells that among its metrics only, over
 * HTTP on the socket that also takes calls. */
#ifndef SLURMCTLD_ENGINE_PEERS_H
#define SLURMCTLD_ENGINE_PEERS_H

#include <stdint.h>

#include "wire/base/err.h"

#define PEERS_MAX 16

struct peers {
	uint64_t heard[PEERS_MAX];      /* their numbers */
	uint32_t count;
};

/* until: monotonic microseconds.  False: it does not tell. */
bool peers_read(const char *path, int64_t until, struct peers *out, struct err_text *why);
bool peers_has(const struct peers *p, uint64_t id);

#endif
