/* SPDX-License-Identifier: Apache-2.0
 *
 * SLURM_GET_USER_ENV=1: start from what a login shell of the user sets, and
 * put the job's own environment over it.  Plain fork and exec: this must work
 * in a container that may make no namespaces. */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "conf/suboptions.h"
#include "daemon/clock.h"
#include "daemon/descriptors.h"
#include "daemon/process.h"
#include "slurmd/stepd/step.h"
#include "wire/base/log.h"

#define TIMEOUT_SEC 120
#define KILL_ROUNDS 20
#define OUTPUT_MAX  (4u << 20)
#define START "SLUICE-ENVIRONMENT-STARTS-HERE"
#define STOP  "SLUICE-ENVIRONMENT-STOPS-HERE"

static void child_shell(const char *user, int out)
{
	char *env[] = { "ENVIRONMENT=BATCH", NULL };
	int null = open("/dev/null", O_RDWR);
	sigset_t none;

	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
	for (int sig = 1; sig < NSIG; sig++)
		(void)signal(sig, SIG_DFL);
	dup2(null, 0);
	dup2(out, 1);
	dup2(null, 2);
	(void)setsid();
	process_oom_adjust(NULL, "0");
	descriptors_close(3, NULL, 0);
	execle("/bin/su", "su", "-", user, "-c",
	       "echo; echo " START "; /usr/bin/env -0; echo " STOP, (char *)NULL, env);
	_exit(127);
}

static bool read_all(int fd, struct strbuf *b)
{
	time_t end = clock_mono_sec() + TIMEOUT_SEC;

	for (;;) {
		struct pollfd p = { .fd = fd, .events = POLLIN };
		char buf[4096];
		time_t now = clock_mono_sec();
		ssize_t n;

		if (now >= end)
			return false;
		if (poll(&p, 1, (int)(end - now) * 1000) < 0 && errno != EINTR)
			return false;
		if (!p.revents)
			continue;
		n = read(fd, buf, sizeof buf);
		if (n == 0)
			return true;
		if (n < 0 && errno != EINTR)
			return false;
		if (n > 0)
			strbuf_addn(b, buf, (size_t)n);
		if (b->len > OUTPUT_MAX)
			return false;
		/* A profile may leave something running that holds the pipe. */
		if (b->len && memmem(b->s, b->len, "\0" STOP, sizeof STOP))
			return true;
	}
}

static bool loginenv_discarded(const char *entry)
{
	return !strncmp(entry, "DISPLAY=", 8) || !strncmp(entry, "ENVIRONMENT=", 12) ||
	       !strncmp(entry, "HOSTNAME=", 9);
}

static bool loginenv_parse(const struct strbuf *b, struct envv *e)
{
	const char *p = b->len ? memmem(b->s, b->len, "\n" START "\n",
					sizeof START + 1) : NULL;
	const char *end = b->s + b->len;

	if (!p)
		return false;
	for (p += sizeof START + 1; p < end;) {
		const char *nul = memchr(p, '\0', (size_t)(end - p));

		if (!nul)
			return e->n && !strncmp(p, STOP, strlen(STOP));
		if (!loginenv_discarded(p))
			envv_put(e, p);
		p = nul + 1;
	}
	return false;
}

/* The shell has a session of its own, and a profile may have started an agent.  Who was forking is found in the next round. */
static void descendants_end(void)
{
	for (uint32_t round = 0, left = 1; left && round < KILL_ROUNDS; round++) {
		struct pid_list l;

		proc_list(&l);
		for (uint32_t i = 0; i < l.n; i++)
			kill(l.v[i], SIGKILL);
		if (l.n)
			(void)poll(NULL, 0, 5);
		left = l.n;
		free(l.v);
	}
}

bool step_needs_login_env(const struct step *s)
{
	return conf_sub_set(s->conf, CONF_SUB(schedulerparameters, requeue_setup_env_fail)) ||
	       conf_sub_set(s->conf, CONF_SUB(schedulerparameters, no_env_cache));
}

bool step_login_env(struct step *s)
{
	const char *asked = envv_get(&s->env, "SLURM_GET_USER_ENV");
	struct envv merged = {0};
	struct strbuf out = {0};
	int fds[2];
	bool good = false;
	pid_t pid;

	if (!streq(asked, "1"))
		return true;
	if (pipe2(fds, O_CLOEXEC) < 0) {
		log_error("pipe: %s", strerror(errno));
		return false;
	}
	(void)prctl(PR_SET_CHILD_SUBREAPER, 1);
	pid = fork();
	if (pid == 0)
		child_shell(s->user, fds[1]);
	close(fds[1]);
	if (pid < 0)
		log_error("fork: %s", strerror(errno));
	else
		good = read_all(fds[0], &out) && loginenv_parse(&out, &merged);
	if (!good)
		log_error("Unable to get the login environment of %s%s", s->user,
			  step_needs_login_env(s) ? "" : "; the job runs with what was submitted");
	close(fds[0]);
	if (pid > 0) {
		kill(pid, SIGKILL);
		while (waitpid(pid, NULL, 0) < 0 && errno == EINTR)
			;
		descendants_end();
	}
	(void)prctl(PR_SET_CHILD_SUBREAPER, 0);
	strbuf_fini(&out);
	for (uint32_t i = 0; i < s->env.n; i++)
		envv_put(&merged, s->env.v[i]);
	envv_fini(&s->env);
	s->env = merged;
	return good;
}
