/* SPDX-License-Identifier: Apache-2.0
 *
 * See children.h.  Children are started and reaped by the loop thread alone,
 * so an exit is never seen before the child is in the table. */
#include "slurmd/job/children.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "daemon/program.h"
#include "wire/base/log.h"

#define OUTPUT_KEPT 1024
#define TRAP_USEC 200000        /* between SIGTERM and SIGKILL: time for a script to remove its lock */
#define KILLED_SEC 10           /* how long a script is waited for after SIGKILL */

struct child {
	struct child *next;
	pid_t pid;
	void (*exited)(void *arg, int status);
	void *arg;
};

struct children {
	struct child *first;
	struct event *ev;
};

static void children_reap(evutil_socket_t sig, short what, void *arg)
{
	struct children *k = arg;
	int status;
	pid_t pid;

	(void)sig;
	(void)what;
	while ((pid = waitpid(-1, &status, WNOHANG)) > 0) {
		struct child **p = &k->first, *c;

		while (*p && (*p)->pid != pid)
			p = &(*p)->next;
		c = *p;
		if (!c)
			continue;               /* an orphan of someone else's */
		*p = c->next;
		if (c->exited)
			c->exited(c->arg, status);
		free(c);
	}
}

struct children *children_new(struct daemon *d)
{
	struct children *k = mem_zalloc(sizeof *k);

	k->ev = evsignal_new(d->base, SIGCHLD, children_reap, k);
	event_add(k->ev, NULL);
	return k;
}

static void set_defaults(posix_spawnattr_t *a)
{
	sigset_t set;

	sigfillset(&set);
	sigdelset(&set, SIGKILL);
	sigdelset(&set, SIGSTOP);
	posix_spawnattr_setsigdefault(a, &set);
	sigemptyset(&set);
	posix_spawnattr_setsigmask(a, &set);
	posix_spawnattr_setflags(a, POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSIGMASK |
				    POSIX_SPAWN_SETSID);
}

static void child_note(struct daemon *d, pid_t pid, void (*exited)(void *arg, int status), void *arg)
{
	struct child *c = mem_zalloc(sizeof *c);

	*c = (struct child){ .next = d->children->first, .pid = pid, .exited = exited, .arg = arg };
	d->children->first = c;
}

pid_t children_start(struct daemon *d, const char *path, char *const argv[],
		     char *const env[], int fd0, int out,
		     void (*exited)(void *arg, int status), void *arg)
{
	posix_spawn_file_actions_t f;
	posix_spawnattr_t a;
	pid_t pid;
	int e;

	posix_spawn_file_actions_init(&f);
	posix_spawnattr_init(&a);
	set_defaults(&a);
	if (fd0 >= 0)
		posix_spawn_file_actions_adddup2(&f, fd0, 0);
	else
		posix_spawn_file_actions_addopen(&f, 0, "/dev/null", O_RDONLY, 0);
	for (int fd = 1; fd <= 2; fd++) {
		if (out >= 0)
			posix_spawn_file_actions_adddup2(&f, out, fd);
		else
			posix_spawn_file_actions_addopen(&f, fd, "/dev/null", O_WRONLY, 0);
	}
	(void)posix_spawn_file_actions_addclosefrom_np(&f, 3);
	e = posix_spawn(&pid, path, &f, &a, argv, env);
	posix_spawn_file_actions_destroy(&f);
	posix_spawnattr_destroy(&a);
	if (e) {
		errno = e;
		return -1;
	}
	child_note(d, pid, exited, arg);
	return pid;
}

/* ---- scripts ----------------------------------------------------------- */

struct script {
	struct daemon *d;
	char *path;
	pid_t pid;
	int fd;                         /* its output; -1 closed */
	struct event *read_ev, *limit_ev;
	char output[OUTPUT_KEPT + 1];
	size_t have;
	bool timed_out, killed, guarded;
	int error;
	int *exec_errno;                /* shared with the child: why it could not become the script, or 0 */
	void (*done)(void *arg, const struct script_result *r);
	void *arg;
};

static void script_end(struct script *s, int status)
{
	struct script_result r = { .status = status, .timed_out = s->timed_out,
				   .output = s->output, .error = s->error };

	while (s->have && s->output[s->have - 1] == '\n')
		s->output[--s->have] = 0;
	s->done(s->arg, &r);
	if (s->read_ev)
		event_free(s->read_ev);
	if (s->limit_ev)
		event_free(s->limit_ev);
	if (s->fd >= 0)
		close(s->fd);
	if (s->exec_errno != MAP_FAILED)
		munmap(s->exec_errno, sizeof *s->exec_errno);
	free(s->path);
	free(s);
}

static void script_not_run(struct script *s, int error)
{
	(void)snprintf(s->output, sizeof s->output, "%s: %s", s->path,
		       error == SCRIPT_WRITABLE ? "others than its owner may write it" : strerror(error));
	s->error = error;
	s->have = strlen(s->output);
	script_end(s, -1);
}

static void children_drain(struct script *s)
{
	char buf[4096];
	ssize_t n = -1;

	/* a child that the script left behind may print without end */
	for (int turns = 0; turns < 64 && (n = read(s->fd, buf, sizeof buf)) > 0; turns++) {
		size_t room = OUTPUT_KEPT - s->have;
		size_t k = (size_t)n < room ? (size_t)n : room;

		memcpy(s->output + s->have, buf, k);
		s->have += k;
	}
	if (n == 0)
		event_del(s->read_ev);
}

static void on_output(evutil_socket_t fd, short what, void *arg)
{
	(void)fd;
	(void)what;
	children_drain(arg);
}

static void on_limit(evutil_socket_t fd, short what, void *arg)
{
	struct script *s = arg;

	(void)fd;
	(void)what;
	if (program_has_ended(s->pid))  /* slurmd has stood still, and SIGCHLD waits */
		return;
	if (s->killed) {                /* it waits in the kernel, for a file server or a device */
		for (struct child *c = s->d->children->first; c; c = c->next)
			if (c->pid == s->pid)
				c->exited = NULL;
		log_error("process %d cannot be killed and is left", (int)s->pid);
		script_end(s, SIGKILL);
		return;
	}
	s->killed = s->timed_out;
	s->timed_out = true;
	event_add(s->limit_ev, s->killed ? &(struct timeval){ .tv_sec = KILLED_SEC } : &(struct timeval){ .tv_usec = TRAP_USEC });
	kill(-s->pid, s->killed ? SIGKILL : SIGTERM);   /* its session is its process group */
}

static void script_exited(void *arg, int status)
{
	struct script *s = arg;

	if (s->timed_out && !s->killed)         /* what it has started may not have minded SIGTERM */
		kill(-s->pid, SIGKILL);
	children_drain(s);
	if (*s->exec_errno)
		script_not_run(s, *s->exec_errno);
	else
		script_end(s, status);
}

/* In the copy of a process that has threads: system calls alone.  Returns why it has failed. */
static int script_become(char *const argv[], char *const env[], int out, bool guarded)
{
	int null = open("/dev/null", O_RDONLY | O_CLOEXEC);
	struct stat st;
	sigset_t none;

	if (null < 0 || setsid() < 0 || dup2(null, 0) < 0 || dup2(out, 1) < 0 || dup2(out, 2) < 0)
		return errno;
	closefrom(3);
	for (int sig = 1; sig < NSIG; sig++)
		(void)signal(sig, SIG_DFL);
	sigemptyset(&none);
	(void)sigprocmask(SIG_SETMASK, &none, NULL);
	if (guarded && stat(argv[0], &st))
		return errno;
	if (guarded && st.st_mode & (S_IWGRP | S_IWOTH))
		return SCRIPT_WRITABLE;
	execve(argv[0], argv, env);
	return errno;
}

/* posix_spawn() would wait until the program has been read, and a site's scripts may lie on a file server that hangs. */
static pid_t script_fork(const struct script *s, char *const argv[], char *const env[], int out)
{
	sigset_t all, before;
	pid_t pid;

	sigfillset(&all);               /* the loop's handlers are not for the child */
	pthread_sigmask(SIG_SETMASK, &all, &before);
	pid = fork();
	if (!pid) {
		*s->exec_errno = script_become(argv, env, out, s->guarded);
		_exit(127);
	}
	pthread_sigmask(SIG_SETMASK, &before, NULL);
	return pid;
}

static pid_t script_start(struct daemon *d, char *const argv[], char *const env[], uint32_t limit_sec, bool guarded,
			  void (*done)(void *arg, const struct script_result *r), void *arg)
{
	struct script *s = mem_zalloc(sizeof *s);
	struct timeval tv = { .tv_sec = limit_sec };
	int p[2], error;

	*s = (struct script){ .d = d, .path = mem_strdup(argv[0]), .fd = -1, .guarded = guarded, .done = done, .arg = arg };
	s->exec_errno = mmap(NULL, sizeof *s->exec_errno, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (s->exec_errno == MAP_FAILED || pipe2(p, O_CLOEXEC)) {
		script_not_run(s, errno);
		return -1;
	}
	s->pid = script_fork(s, argv, env, p[1]);
	error = errno;
	close(p[1]);
	s->fd = p[0];
	if (s->pid < 0) {
		script_not_run(s, error);
		return -1;
	}
	child_note(d, s->pid, script_exited, s);
	(void)fcntl(s->fd, F_SETFL, O_NONBLOCK);
	s->read_ev = event_new(d->base, s->fd, EV_READ | EV_PERSIST, on_output, s);
	event_add(s->read_ev, NULL);
	if (limit_sec) {
		s->limit_ev = event_new(d->base, -1, 0, on_limit, s);
		event_add(s->limit_ev, &tv);
	}
	return s->pid;
}

void script_run(struct daemon *d, const char *path, char *const env[], uint32_t limit_sec,
		void (*done)(void *arg, const struct script_result *r), void *arg)
{
	char *argv[] = { (char *)path, NULL };

	script_run_args(d, argv, env, limit_sec, done, arg);
}

pid_t script_run_args(struct daemon *d, char *const argv[], char *const env[],
		      uint32_t limit_sec,
		      void (*done)(void *arg, const struct script_result *r), void *arg)
{
	return script_start(d, argv, env, limit_sec, false, done, arg);
}

void script_run_guarded(struct daemon *d, char *const argv[], char *const env[],
			void (*done)(void *arg, const struct script_result *r), void *arg)
{
	script_start(d, argv, env, 0, true, done, arg);
}
