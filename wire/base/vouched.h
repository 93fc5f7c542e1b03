/* SPDX-License-Identifier: Apache-2.0
 *
 * Users whom a verified credential has described (use_client_ids), for a host that may not know them.  people.h asks
 * here when the host knows nobody.  A description is a text of wire/identity.h.  For any thread. */
#ifndef WIRE_BASE_VOUCHED_H
#define WIRE_BASE_VOUCHED_H

#include <pwd.h>

/* Takes the place of an earlier description of that uid. */
void vouched_note(uid_t uid, gid_t gid, const char *description);
/* The latest description, on the heap; NULL: there is none. */
char *vouched_description(uid_t uid);
/* By name, or by uid if name is NULL.  One block of the heap; NULL: nobody. */
struct passwd *vouched_user(uid_t uid, const char *name);

#endif
