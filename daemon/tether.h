/* SPDX-License-Identifier: Apache-2.0
 *
 * A process group that the kernel kills when this process ends, however that comes about.  PR_SET_PDEATHSIG
 * reaches a script, but not the commands that it has started. */
#ifndef DAEMON_TETHER_H
#define DAEMON_TETHER_H

#include <sys/types.h>

struct tether {
	bool tied;
	int fd[2];
};

/* A tether takes two descriptors.  False, and nothing is tied, when a quarter of those that the process may have are in use. */
bool tether_tie(struct tether *t, pid_t group);
/* The group lives on.  Harmless for a tether that is not tied. */
void tether_release(struct tether *t);

#endif
