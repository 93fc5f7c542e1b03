/* SPDX-License-Identifier: Apache-2.0
 *
 * Programs of Slurm 26.11 name people where earlier ones number them, may leave a record out, and
 * have options that do nothing here.  The handlers and the database know numbers alone. */
#ifndef SLURMDBD_NEWER_H
#define SLURMDBD_NEWER_H

#include "slurmdbd/rpc/rpc.h"

/* Makes a decoded request of 26.11 say what an earlier one would.  Not NULL: why it is refused. */
const char *newer_request(struct request *r, void *body);

/* The last user whose name was asked for: a list of jobs has few who cancelled them. */
struct newer_name {
	uint32_t uid;
	const char *name;
};
/* The name that r's sender wants for a uid, in r->mem; its number when this host has none.
 * NULL: nobody, or the sender takes numbers. */
const char *newer_name(struct request *r, struct newer_name *last, uint32_t uid);

#endif
