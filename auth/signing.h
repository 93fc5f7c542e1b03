/* SPDX-License-Identifier: Apache-2.0
 *
 * What a worker adds to a message before it is packed: the user's groups and
 * the signature of a credential, for one release. */
#ifndef AUTH_SIGNING_H
#define AUTH_SIGNING_H

#include "auth/cred.h"
#include "wire/proto/base.h"

/* What credentials of this process say of a user besides his numbers: his name, home
 * and groups (at first, yes), and what these are called (at first, no).  Users are looked up anew from now on. */
void signing_configure(bool identity, bool group_names);

/* A user as this host knows him, with the names of his groups; the numbers alone if it does not. */
void signing_identity(uid_t uid, gid_t gid, struct identity *out, struct arena *mem);

/* body: a copy of the message's structure that may be changed; what is added
 * lives in mem.  v: release the message goes out in. */
enum err signing_prepare(struct auth *a, uint16_t type, void *body, enum wire_version v,
			 struct arena *mem, struct err_text *why);

#endif
