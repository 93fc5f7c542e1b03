/* SPDX-License-Identifier: Apache-2.0
 *
 * Forking.  All tasks are forked first and wait for a byte; they exec
 * together, when process groups are set and everybody can be signalled. */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>
#include <utmp.h>

#include "daemon/clock.h"
#include "daemon/descriptors.h"
#include "daemon/process.h"
#include "slurmd/site/pid_space.h"
#include "slurmd/stepd/mpi/mpi.h"
#include "slurmd/stepd/step.h"
#include "slurmd/stepd/task/plugins.h"
#include "slurmd/stepd/track/cgroup.h"
#include "slurmd/stepd/track/proc.h"
#include "wire/base/log.h"
#include "wire/proto/step.h"

#define OUTPUT_MAX (1u << 20)           /* bytes kept of a script's output */
#define LAST_WORDS_SEC 3

void signals_reset(void)
{
	struct {
		unsigned long handler, flags, restorer, mask[2];
	} fresh = { 0 }, now;           /* the kernel's structure; 0 is the default action */
	sigset_t none;

	for (int sig = 1; sig < NSIG; sig++)
		(void)signal(sig, SIG_DFL);
	/* The C library keeps two for its threads and will not reset them.  Its handlers stay until exec:
	 * setuid() signals every thread that a plugin has started in this child. */
	for (int sig = 32; sig <= 33; sig++)
		if (!syscall(SYS_rt_sigaction, sig, NULL, &now, 8) && now.handler == (unsigned long)SIG_IGN)
			(void)syscall(SYS_rt_sigaction, sig, &fresh, NULL, 8);
	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
}

static void task_stdio(const struct step *s, const struct task *t)
{
	if (s->flags & LAUNCH_PTY && t->gtid == 0) {
		if (login_tty(t->in_fd) < 0)
			log_error("login_tty: %s", strerror(errno));
		return;
	}
	if (dup2(t->in_fd, 0) < 0 || dup2(t->out_fd, 1) < 0 || dup2(t->err_fd, 2) < 0)
		_exit(1);
}

static enum log_level shown = LVL_ERROR;        /* to the user */

/* Waits until slurmstepd lets the task begin, by sending a NUL-terminated text, which the task prints to its stderr.
 * slurmstepd could block if it wrote there itself: it is the only reader. */
static bool go_wait(int go)
{
	struct strbuf text = { 0 };
	char piece[4096];
	ssize_t n;

	do {
		n = read(go, piece, sizeof piece);
		if (n > 0)
			strbuf_addn(&text, piece, (size_t)n);
	} while (n > 0 && piece[n - 1]);
	if (n > 0 && *text.s)
		dprintf(STDERR_FILENO, "%s", text.s);
	strbuf_fini(&text);
	return n > 0;
}

static void task_child(struct step *s, struct task *t, int go)
{
	signals_reset();
	task_stdio(s, t);
	if (!pid_space_see()) {
		log_error("the job's own /proc: %m");
		_exit(1);
	}
	if (!plugins_any()) {
		descriptors_close(3, (int[]){ go, mpi_task_fd(t), pid_space_users_fd() }, 3);
		log_set_levels(shown, LVL_QUIET);
	} else {
		/* plugins may use what they opened until the program begins */
		descriptors_close_at_exec();
		log_set_levels(shown, log_level_file());
		if (!plugins_task_privileged(s, t)) {
			log_error("spank_task_init_privileged failed");
			_exit(1);
		}
	}
	if (!go_wait(go))
		_exit(1);       /* the step was given up */
	close(go);
	child_exec(s, t);
}

/* Said for the step and for each task, on the stream of the first. */
static void cwd_check(struct step *s)
{
	int rc = 0;

	if (user_enter(s) != E_OK)
		return;
	if (chdir(s->cwd) < 0)
		rc = errno;
	user_leave();
	for (uint32_t i = 0; rc && i <= s->task_count; i++)
		log_error("couldn't chdir to `%s': %s: going to /tmp instead", s->cwd,
			  strerror(rc));
	(void)!chdir("/");
}

/* srun --slurmd-debug: how much of what we log is for the user, too. */
static enum log_level level_asked(const struct step *s)
{
	uint32_t asked = s->launch ? s->launch->slurmd_debug : LVL_ERROR;

	if (asked <= LVL_ERROR)
		return LVL_ERROR;
	if (s->uid && s->uid != s->conf->slurm_uid) {
		log_error("Use of --slurmd-debug is allowed only for root and SlurmUser(%s), ignoring it",
			  s->conf->slurmuser ? s->conf->slurmuser : "root");
		return LVL_ERROR;
	}
	return asked < LVL_DEBUG2 ? (enum log_level)asked : LVL_DEBUG2;
}

/* The task ignores what we do until signals_reset(), and may be signalled before it has run at all.  A blocked
 * signal waits, though it is ignored. */
static pid_t task_fork(void)
{
	sigset_t all, before;
	pid_t pid;

	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &before);
	pid = pid_space_fork();
	if (pid)
		pthread_sigmask(SIG_SETMASK, &before, NULL);
	return pid;
}

enum err step_spawn(struct step *s)
{
	shown = level_asked(s);
	log_set_levels(shown, log_level_file());
	cwd_check(s);
	log_verbose("starting %u tasks", s->task_count);
	for (uint32_t i = 0; i < s->task_count; i++) {
		struct task *t = &s->tasks[i];
		int go[2];

		if (pipe2(go, O_CLOEXEC) < 0)
			return E_D_FORK_FAILED;
		t->pid = task_fork();
		if (t->pid == 0) {
			close(go[1]);
			task_child(s, t, go[0]);
		}
		close(go[0]);
		if (t->pid < 0) {
			log_error("child fork: %s", strerror(errno));
			t->pid = 0;
			close(go[1]);
			return E_D_FORK_FAILED;
		}
		log_verbose("task %u (%d) started", t->gtid, (int)t->pid);
		t->go_fd = go[1];
		s->task_alive++;
		proc_is_task(t->pid);
		if (!cgroup_add_task(s, t)) {   /* first: it resets the affinity */
			log_error("task %u cannot enter its control groups on %s, whose log says why", t->gtid, s->start.node_name);
			return E_D_SETUP_ENVIRONMENT_ERROR;
		}
		step_bind(s, t);
		if (i == 0)
			s->pgid = t->pid;
		/* login_tty() makes a session, and with it the group. */
		if (!(s->flags & LAUNCH_PTY) && setpgid(t->pid, s->pgid) < 0)
			log_error("Unable to put task %u (pid %d) into pgrp %d: %s", i,
				  (int)t->pid, (int)s->pgid, strerror(errno));
	}
	mpi_tasks_forked();
	s->launched = true;
	return E_OK;
}

void step_go(struct step *s)
{
	for (uint32_t i = 0; i < s->task_count; i++) {
		struct task *t = &s->tasks[i];

		if (t->go_fd < 0)
			continue;
		dprintf(t->go_fd, "%s%c", !i && s->bound.len ? s->bound.s : "", '\0');
		close(t->go_fd);
		t->go_fd = -1;
	}
}

/* both: its errors are read with its output, and not the user's. */
static void script_child(const struct step *s, const char *path, const struct envv *env,
			 int out, bool both)
{
	char *argv[] = { (char *)path, NULL };
	int null = open("/dev/null", O_RDWR);

	signals_reset();
	(void)setpgid(0, 0);
	if (user_become(s) != E_OK)
		_exit(127);
	if (chdir(s->cwd) < 0)
		(void)!chdir("/tmp");
	dup2(null, 0);
	dup2(out, 1);
	if (both)
		dup2(out, 2);
	descriptors_close(3, NULL, 0);
	process_env_fit(env->v);
	execve(path, argv, env->v);
	log_error("execve(%s): %s", path, strerror(errno));
	_exit(127);
}

/* What is there to read now.  False: the other end is closed. */
static bool script_take(int fd, struct strbuf *out)
{
	char buf[4096];
	ssize_t n;

	/* a child that it left behind may print without end */
	for (size_t all = 0; all < OUTPUT_MAX; all += (size_t)n) {
		n = read(fd, buf, sizeof buf);
		if (n < 0 && errno == EINTR) {
			n = 0;
			continue;
		}
		if (n <= 0)
			return n < 0;
		if (out && out->len < OUTPUT_MAX)
			strbuf_addn(out, buf, (size_t)n);
	}
	return true;
}

/* Its end counts, not that of the pipe: whatever it leaves running holds that, too. */
int step_child_wait(int fd, pid_t pid, int max_sec, struct strbuf *out)
{
	time_t end = clock_mono_sec() + max_sec;
	int over = (int)syscall(SYS_pidfd_open, pid, 0), status = 0;
	bool killed = false, open = true;

	(void)fcntl(fd, F_SETFL, O_NONBLOCK);
	for (;;) {
		struct pollfd p[2] = { { .fd = open ? fd : -1, .events = POLLIN },
				       { .fd = over, .events = POLLIN } };
		pid_t got = waitpid(pid, &status, WNOHANG);

		if (open)
			open = script_take(fd, out);
		if (got == pid || (got < 0 && errno != EINTR))
			break;
		if (max_sec > 0 && clock_mono_sec() >= end && !killed) {
			kill(-pid, SIGKILL);
			killed = true;
		}
		/* without pidfd_open (an old kernel): look now and then */
		(void)poll(p, 2, over < 0 ? 20 : 500);
	}
	if (over >= 0)
		close(over);
	return status;
}

/* A script may print through a child (`exec > >(tee log)`), which ends a moment after it. */
static void script_rest_take(int fd, struct strbuf *out)
{
	time_t end = clock_mono_sec() + LAST_WORDS_SEC;

	while (script_take(fd, out) && clock_mono_sec() < end)
		(void)poll(&(struct pollfd){ .fd = fd, .events = POLLIN }, 1, 200);
}

int step_script_run(const struct step *s, const char *what, const char *path,
	       const struct envv *env, int max_sec, struct strbuf *output)
{
	int fds[2], status = 0;
	pid_t pid;

	log_debug("running %s [%s]", what, path);
	if (pipe2(fds, O_CLOEXEC) < 0)
		return -1;
	pid = fork();
	if (pid == 0)
		script_child(s, path, env, fds[1], output);
	close(fds[1]);
	if (pid > 0) {
		status = step_child_wait(fds[0], pid, max_sec, output);
		if (output)
			script_rest_take(fds[0], output);
		kill(-pid, SIGKILL);
	}
	close(fds[0]);
	return pid < 0 ? -1 : status;
}
