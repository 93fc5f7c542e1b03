/* SPDX-License-Identifier: Apache-2.0
 *
 * See program.h. */
#include "daemon/program.h"

#include <signal.h>
#include <spawn.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "daemon/clock.h"

int program_start(const char *path, char *const env[], pid_t *pid)
{
	const char *base = strrchr(path, '/');
	char *argv[] = { (char *)(base ? base + 1 : path), NULL };
	posix_spawnattr_t attr;
	sigset_t none, all;
	int e;

	posix_spawnattr_init(&attr);
	sigemptyset(&none);
	sigfillset(&all);
	posix_spawnattr_setsigmask(&attr, &none);
	posix_spawnattr_setsigdefault(&attr, &all);
	posix_spawnattr_setflags(&attr, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF |
				 POSIX_SPAWN_SETPGROUP);
	e = posix_spawn(pid, path, NULL, &attr, argv, env ? env : environ);
	posix_spawnattr_destroy(&attr);
	return e;
}

void program_await(pid_t pid, int64_t until_usec)
{
	while (pid > 0 && !waitpid(pid, NULL, WNOHANG) && clock_mono_usec() < until_usec)
		usleep(1000);
}

bool program_has_ended(pid_t pid)
{
	siginfo_t info = { 0 };

	return !waitid(P_PID, (id_t)pid, &info, WEXITED | WNOHANG | WNOWAIT) && info.si_pid;
}
