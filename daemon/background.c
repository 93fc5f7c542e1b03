/* SPDX-License-Identifier: Apache-2.0 */
#include "daemon/background.h"

#include <errno.h>
#include <fcntl.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include "wire/base/log.h"

static int ready_fd = -1;               /* to the parent that waits */

[[noreturn]] static void background_parent(int fd, pid_t child)
{
	char served = 0;
	int status;

	while (read(fd, &served, 1) < 0 && errno == EINTR)
		;
	if (served)
		_exit(0);
	while (waitpid(child, &status, 0) < 0 && errno == EINTR)
		;
	_exit(WIFEXITED(status) && WEXITSTATUS(status) ? WEXITSTATUS(status) : 1);
}

void background_enter(void)
{
	int fd[2];
	pid_t pid;

	if (pipe2(fd, O_CLOEXEC) < 0)
		log_fatal("pipe: %m");
	pid = fork();
	if (pid < 0)
		log_fatal("fork: %m");
	if (pid) {
		close(fd[1]);
		background_parent(fd[0], pid);
	}
	close(fd[0]);
	ready_fd = fd[1];
	(void)setsid();
}

void background_ready(void)
{
	int null;

	if (ready_fd < 0)
		return;
	/* First the streams: who reads our output sees its end when we serve. */
	null = open("/dev/null", O_RDWR | O_CLOEXEC);
	for (int fd = 0; fd < 3 && null >= 0; fd++)
		(void)dup2(null, fd);
	if (null > 2)
		close(null);
	if (write(ready_fd, "1", 1) < 0)
		log_debug("nobody waits for our start");
	close(ready_fd);
	ready_fd = -1;
}
