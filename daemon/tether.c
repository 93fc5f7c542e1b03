/* SPDX-License-Identifier: Apache-2.0
 *
 * The tether is a pipe of which this process has both ends.  When the kernel closes one, the other sends its
 * O_ASYNC signal, here SIGKILL, to its owner, here the group.  Either end may be closed first, so both are armed.
 * The owner is the group itself, not its number: a later group with that number is safe. */
#include "daemon/tether.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/resource.h>
#include <unistd.h>

static bool end_arm(int fd, pid_t group)
{
	return !fcntl(fd, F_SETSIG, SIGKILL) && !fcntl(fd, F_SETOWN, -group) && !fcntl(fd, F_SETFL, O_ASYNC);
}

/* A new descriptor is the lowest that is free. */
static bool descriptors_are_scarce(int newest)
{
	struct rlimit files;

	return getrlimit(RLIMIT_NOFILE, &files) || (rlim_t)newest >= files.rlim_cur / 4;
}

bool tether_tie(struct tether *t, pid_t group)
{
	t->tied = !pipe2(t->fd, O_CLOEXEC);
	if (t->tied && (descriptors_are_scarce(t->fd[1]) || !end_arm(t->fd[0], group) || !end_arm(t->fd[1], group)))
		tether_release(t);
	return t->tied;
}

void tether_release(struct tether *t)
{
	if (!t->tied)
		return;
	fcntl(t->fd[0], F_SETFL, 0);
	fcntl(t->fd[1], F_SETFL, 0);
	close(t->fd[0]);
	close(t->fd[1]);
	t->tied = false;
}
