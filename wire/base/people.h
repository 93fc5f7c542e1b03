/* SPDX-License-Identifier: Apache-2.0
 *
 * Users and groups as this host knows them, of any size.  For any thread; a directory service may
 * keep the caller waiting.  All answers are one block of the heap, to be freed; NULL: there is none. */
#ifndef WIRE_BASE_PEOPLE_H
#define WIRE_BASE_PEOPLE_H

#include <grp.h>
#include <pwd.h>
#include <stdint.h>

struct passwd *people_user_of_host(uid_t uid);
/* These also find the users of vouched.h. */
struct passwd *people_user(uid_t uid);
struct passwd *people_user_named(const char *name);
struct group *people_group(gid_t gid);
struct group *people_group_named(const char *name);
char *people_user_name(uid_t uid);
char *people_group_name(gid_t gid);
/* A user's number; UINT32_MAX: nobody has that name. */
uint32_t people_uid(const char *name);
/* The uid that a text stands for, a name or digits.  UINT32_MAX: no text, or nobody has that name. */
uint32_t people_uid_written(const char *text);

/* The groups of a user who works in the group gid (newgrp): that one, his primary group, and those that list him.
 * Never NULL.  No more than a process can have. */
gid_t *people_groups_of(const struct passwd *user, gid_t gid, uint32_t *count);
/* The uids of those whom the group lists and those whose primary group it is, ascending, each once. */
uint32_t *people_members(const char *group, uint32_t *count);

/* Has the last question of this thread failed, rather than found nobody?  Such an answer is kept only so long. */
bool people_away(void);
#define PEOPLE_AWAY_SEC 5

#endif
