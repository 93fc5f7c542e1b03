/* SPDX-License-Identifier: Apache-2.0
 *
 * See asuser.h.  On Linux credentials belong to threads; the C library makes
 * them look like the process's by changing all threads.  The system calls used
 * here change this thread alone.  The effective ids are the user's, so that no
 * capability of root's is left; the real and the saved one stay root's, so that
 * the user can neither signal nor trace us, and we can come back. */
#include "slurmd/job/asuser.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "daemon/thread_ids.h"
#include "wire/base/log.h"
#include "wire/base/mem.h"
#include "wire/base/people.h"

static bool ids_set(uid_t uid, gid_t gid)
{
	const uid_t same = (uid_t)-1;

	/* the group first: only root may change it */
	if (uid == 0)
		return syscall(THREAD_SETRESUID, same, uid, same) == 0 &&
		       syscall(THREAD_SETRESGID, same, gid, same) == 0;
	return syscall(THREAD_SETRESGID, same, gid, same) == 0 &&
	       syscall(THREAD_SETRESUID, same, uid, same) == 0;
}

/* The groups that this system knows of him; heap, NULL: he is not known. */
static gid_t *groups_known(uid_t uid, gid_t gid, uint32_t *count)
{
	struct passwd *pw = people_user(uid);
	gid_t *v = pw ? people_groups_of(pw, gid, count) : NULL;

	free(pw);
	return v;
}

enum err asuser_begin(struct asuser *u, uid_t uid, gid_t gid, const uint32_t *gids,
		      uint32_t count)
{
	gid_t *known = NULL;
	bool good;

	*u = (struct asuser){ .uid = geteuid(), .gid = getegid() };
	if (u->uid != 0)
		return uid == u->uid ? E_OK : (enum err)EPERM;
	if (!gids || !count) {
		count = 0;
		known = groups_known(uid, gid, &count);
		gids = known;
	}
	u->group_count = getgroups(0, NULL);
	if (u->group_count < 0) {
		free(known);
		return (enum err)errno;
	}
	u->groups = mem_alloc(((size_t)u->group_count + 1) * sizeof *u->groups);
	u->group_count = getgroups(u->group_count, u->groups);
	u->changed = true;
	good = syscall(THREAD_SETGROUPS, (size_t)count, gids) == 0 && ids_set(uid, gid);
	free(known);
	if (!good) {
		asuser_end(u);
		return (enum err)EPERM;
	}
	return E_OK;
}

void asuser_end(struct asuser *u)
{
	if (u->changed &&
	    (!ids_set(u->uid, u->gid) ||
	     syscall(THREAD_SETGROUPS, (size_t)u->group_count, u->groups))) {
		log_line(LVL_FATAL, "cannot take back a user's identity: %m");
		abort();
	}
	free(u->groups);
}
