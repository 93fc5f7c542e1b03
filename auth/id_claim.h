/* SPDX-License-Identifier: Apache-2.0
 *
 * Reading the claim "id", which describes a user in tokens of auth/slurm and auth/jwt:
 * {"name", "gecos", "dir", "shell", and "gids": [GID] or "groups": {NAME: GID}}. */
#ifndef AUTH_ID_CLAIM_H
#define AUTH_ID_CLAIM_H

#include "wire/identity.h"

struct json_object;

/* The claims "uid", "gid" and "id" of a token, in mem.  False: one is missing or malformed. */
bool id_claim_read(struct json_object *claims, struct identity *id, struct arena *mem);
/* Make the user of a verified token known to this process (vouched.h).  False: the description cannot be kept. */
bool id_claim_vouch(const struct identity *id);

#endif
