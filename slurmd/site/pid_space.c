/* SPDX-License-Identifier: Apache-2.0
 *
 * See pid_space.h.  Two bytes of BasePath/NODE/JOB/.keeper are locked: the first by the keeper, so that the kernel
 * tells its id, the second by every slurmstepd, and the keeper waits to get that one alone. */
#include "slurmd/site/pid_space.h"

#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "daemon/descriptors.h"

enum { BYTE_KEEPER, BYTE_STEPS };

static struct { int mounts, pids, users, node_pids; } space = { -1, -1, -1, -1 };

static bool byte_lock(int fd, int command, short type, off_t byte)
{
	struct flock l = { .l_type = type, .l_whence = SEEK_SET, .l_start = byte, .l_len = 1 };

	return fcntl(fd, command, &l) == 0;
}

/* 0: there is none. */
static pid_t keeper_of(int fd)
{
	struct flock l = { .l_type = F_WRLCK, .l_whence = SEEK_SET, .l_start = BYTE_KEEPER, .l_len = 1 };

	return fcntl(fd, F_GETLK, &l) || l.l_type == F_UNLCK ? 0 : l.l_pid;
}

static bool proc_mount(void)
{
	return !unshare(CLONE_NEWNS) && !mount(NULL, "/proc", NULL, MS_PRIVATE | MS_REC, NULL) &&
		!mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, NULL);
}

/* ready: errno, or 0, is written there. */
static void keeper_run(const struct conf_namespace *conf, const char *path, int ready)
{
	bool good = !namespace_held() || !setns(namespace_held(), CLONE_NEWNS);
	int fd, error;

	descriptors_close(0, &ready, 1);
	(void)prctl(PR_SET_NAME, "slurm-keeper");
	(void)signal(SIGCHLD, SIG_IGN); /* the job's orphans come here */
	fd = open(path, O_RDWR);
	good = good && (!conf->own_pids || proc_mount()) && (!conf->own_users || !unshare(CLONE_NEWUSER)) &&
		byte_lock(fd, F_SETLK, F_WRLCK, BYTE_KEEPER);
	error = good ? 0 : errno;
	(void)!write(ready, &error, sizeof error);
	close(ready);
	while (good && !byte_lock(fd, F_SETLKW, F_WRLCK, BYTE_STEPS) && errno == EINTR)
		continue;
	_exit(0);
}

/* As a grandchild that nobody takes for a process of this step.  Returns errno. */
static int keeper_start(const struct conf_namespace *conf, const char *path)
{
	int ready[2], error;
	pid_t pid;

	if (pipe2(ready, O_CLOEXEC))
		return errno;
	pid = fork();
	if (pid == 0) {
		(void)setsid();
		pid = conf->own_pids && unshare(CLONE_NEWPID) ? -1 : fork();
		if (pid == 0)
			keeper_run(conf, path, ready[1]);
		if (pid < 0)
			(void)!write(ready[1], &errno, sizeof errno);
		_exit(0);
	}
	error = pid < 0 ? errno : EIO;
	close(ready[1]);
	if (pid > 0) {
		(void)!read(ready[0], &error, sizeof error);
		(void)waitpid(pid, NULL, 0);
	}
	close(ready[0]);
	return error;
}

static int proc_open(pid_t pid, const char *name, int flags)
{
	char path[64];

	(void)snprintf(path, sizeof path, "/proc/%d/%s", (int)pid, name);
	return open(path, flags | O_CLOEXEC);
}

/* Every id is itself. */
static bool ids_map(pid_t pid, const char *file)
{
	int fd = proc_open(pid, file, O_WRONLY);
	bool good = fd >= 0 && dprintf(fd, "0 0 %u\n", UINT32_MAX) > 0;

	if (fd >= 0)
		close(fd);
	return good;
}

static bool spaces_take(const struct conf_namespace *conf, pid_t keeper)
{
	if (conf->own_users && (space.users = proc_open(keeper, "ns/user", O_RDONLY)) < 0)
		return false;
	return !conf->own_pids || ((space.mounts = proc_open(keeper, "ns/mnt", O_RDONLY)) >= 0 &&
				   (space.pids = proc_open(keeper, "ns/pid", O_RDONLY)) >= 0 &&
				   (space.node_pids = proc_open(getpid(), "ns/pid", O_RDONLY)) >= 0);
}

enum err pid_space_open(const struct namespaces *n, const struct namespace_job *j, struct err_text *why)
{
	const struct conf_namespace *conf = n->conf;
	int fd, error;
	bool fresh;
	char *path;
	pid_t pid;

	if (!conf->own_pids && !conf->own_users)
		return E_OK;
	path = mem_printf("%s/%u/.keeper", n->base, j->job_id);
	fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);    /* stays open: the lock goes with this process */
	error = fd >= 0 && byte_lock(fd, F_SETLKW, F_RDLCK, BYTE_STEPS) ? 0 : errno;
	fresh = !error && !keeper_of(fd);
	if (fresh)
		error = keeper_start(conf, path);
	free(path);
	pid = error ? 0 : keeper_of(fd);
	if (!error && fresh && conf->own_users) {
		if (namespace_map_users(n, j, pid, why))
			return E_D_PROLOG_FAILED;
		error = conf->user_ns_script || (ids_map(pid, "uid_map") && ids_map(pid, "gid_map")) ? 0 : errno;
	}
	if (!error)
		error = !spaces_take(conf, pid) ? errno : keeper_of(fd) != pid ? ESRCH : 0;
	return error ? err_set(why, E_D_PROLOG_FAILED, "no namespaces of job %u's own: %s", j->job_id, strerror(error)) : E_OK;
}

pid_t pid_space_fork(void)
{
	pid_t pid;

	if (space.pids < 0)
		return fork();
	if (setns(space.pids, CLONE_NEWPID))
		return -1;
	pid = fork();
	if (pid && setns(space.node_pids, CLONE_NEWPID))
		abort();        /* this thread could make no threads, and would start root's programs among the job's */
	return pid;
}

bool pid_space_see(void)
{
	return space.pids < 0 || proc_mount();
}

bool pid_space_join_users(void)
{
	return space.users < 0 || !setns(space.users, CLONE_NEWUSER);
}

int pid_space_users_fd(void)
{
	return space.users;
}

int pid_space_for_login(int fd[PID_SPACE_KINDS], int kind[PID_SPACE_KINDS])
{
	const int all[PID_SPACE_KINDS][2] = {
		{ space.mounts >= 0 ? space.mounts : namespace_held(), CLONE_NEWNS }, { space.pids, CLONE_NEWPID }, { space.users, CLONE_NEWUSER },
	};
	int count = 0;

	for (int i = 0; namespace_held() && i < PID_SPACE_KINDS; i++)
		if (all[i][0] >= 0) {
			fd[count] = all[i][0];
			kind[count++] = all[i][1];
		}
	return count;
}
