/* SPDX-License-Identifier: Apache-2.0
 *
 * A program of the administrator that a daemon starts beside itself. */
#ifndef DAEMON_PROGRAM_H
#define DAEMON_PROGRAM_H

#include <stdint.h>
#include <sys/types.h>

/* Start path without arguments, in a process group of its own and with signals as they are
 * in a new process.  env NULL: ours.  0, or an errno. */
int program_start(const char *path, char *const env[], pid_t *pid);
/* Wait for a child's end, until clock_mono_usec() says until_usec.  No wait for pid 0. */
void program_await(pid_t pid, int64_t until_usec);
/* Whether a child has ended; it is left to be reaped. */
bool program_has_ended(pid_t pid);

#endif
