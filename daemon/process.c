/* SPDX-License-Identifier: Apache-2.0 */
#include "daemon/process.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <pwd.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include "wire/base/log.h"

#define END_SOON_SEC 3

void process_become(const char *name, uid_t uid)
{
	struct passwd *pw;

	if (geteuid() == uid)
		return;
	if (geteuid() != 0)
		log_fatal("You are running %s as something other than user %s (SlurmUser, "
			  "uid %u); our uid is %u", log_name(), name, (unsigned)uid,
			  (unsigned)geteuid());
	pw = getpwuid(uid);
	if (!pw)
		log_fatal("SlurmUser %s is not known here", name);
	if (initgroups(pw->pw_name, pw->pw_gid) < 0 || setgid(pw->pw_gid) < 0 ||
	    setuid(uid) < 0)
		log_fatal("cannot become %s: %m", pw->pw_name);
	/* setuid() has forbidden core dumps, and closed our /proc/PID/fd to the programs that we start */
	(void)prctl(PR_SET_DUMPABLE, 1);
	log_debug("running as %s uid=%u", pw->pw_name, (unsigned)uid);
}

void process_begin(void)
{
	sigset_t none;
	int fd;

	do
		fd = open("/dev/null", O_RDWR);
	while (fd >= 0 && fd <= STDERR_FILENO);
	if (fd >= 0)
		close(fd);
	(void)signal(SIGCHLD, SIG_DFL);
	sigemptyset(&none);
	(void)sigprocmask(SIG_SETMASK, &none, NULL);
}

static void end_early(int sig)
{
	(void)sig;
	_exit(0);
}

void process_end_early(void)
{
	signal(SIGTERM, end_early);
	signal(SIGINT, end_early);
}

static volatile sig_atomic_t end_put_off;

static void end_soon(int sig)
{
	if (end_put_off)
		return;
	end_put_off = sig;
	signal(SIGALRM, end_early);
	alarm(END_SOON_SEC);
}

void process_end_soon(void)
{
	signal(SIGTERM, end_soon);
	signal(SIGINT, end_soon);
}

void process_end_pass_on(void)
{
	if (!end_put_off)
		return;
	signal(SIGALRM, SIG_IGN);
	raise(end_put_off);
}

void process_work_dir(const char *log_path, const char *otherwise)
{
	char dir[4096], *slash;

	snprintf(dir, sizeof dir, "%s", log_path ? log_path : otherwise);
	slash = log_path ? strrchr(dir, '/') : NULL;
	if (slash)
		*slash = 0;
	if (chdir(dir) && chdir("/var/tmp"))
		log_error("chdir(%s): %m", dir);
}

void process_limits_raise(void)
{
	struct rlimit r;

	if (!getrlimit(RLIMIT_NOFILE, &r) && r.rlim_cur < r.rlim_max) {
		r.rlim_cur = r.rlim_max;
		setrlimit(RLIMIT_NOFILE, &r);
	}
	if (!getrlimit(RLIMIT_CORE, &r) && r.rlim_cur < r.rlim_max) {
		r.rlim_cur = r.rlim_max;
		setrlimit(RLIMIT_CORE, &r);
	}
	signal(SIGPIPE, SIG_IGN);
	/* Slurm's daemons live on after these; administrators send SIGPROF for a line in the log */
	signal(SIGPROF, SIG_IGN);
	signal(SIGALRM, SIG_IGN);
	signal(SIGXCPU, SIG_IGN);
	/* between two lives of the loop, which has handlers for these */
	signal(SIGHUP, SIG_IGN);
	signal(SIGUSR1, SIG_IGN);
	signal(SIGUSR2, SIG_IGN);
	umask(022);
}

void process_own_log(const char *path, uid_t owner)
{
	struct stat st;
	int fd;

	if (geteuid() != 0 || !path || !*path)
		return;
	fd = open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC | O_NOCTTY | O_NOFOLLOW, 0600);
	if (fd < 0)
		return;         /* said when it is really opened */
	if (!fstat(fd, &st) && S_ISREG(st.st_mode) && st.st_uid != owner &&
	    fchown(fd, owner, (gid_t)-1) < 0)
		log_error("chown of %s: %m", path);
	close(fd);
}

enum err process_own_dir(const char *key, const char *dir, uid_t owner, struct err_text *why)
{
	struct stat st;

	if (stat(dir, &st) < 0) {
		if (errno != ENOENT)
			return err_set(why, E_FAIL, "%s %s: %s", key, dir,
				       strerror(errno));
		if (mkdir(dir, 0755) < 0)
			return err_set(why, E_FAIL, "cannot make %s %s: %s", key, dir,
				       strerror(errno));
		if (geteuid() == 0 && chown(dir, owner, (gid_t)-1) < 0)
			return err_set(why, E_FAIL, "%s %s: %s", key, dir,
				       strerror(errno));
		return E_OK;
	}
	if (!S_ISDIR(st.st_mode))
		return err_set(why, E_FAIL, "%s %s is not a directory", key, dir);
	return E_OK;
}

int process_mkdir(const char *path)
{
	return mkdir(path, 0755) < 0 ? -1 : chmod(path, 0755);
}

void process_oom_adjust(const char *variable, const char *usual)
{
	const char *text = variable && getenv(variable) ? getenv(variable) : usual;
	int fd = text ? open("/proc/self/oom_score_adj", O_WRONLY | O_CLOEXEC) : -1;

	if (fd < 0)
		return;
	(void)!write(fd, text, strlen(text));
	close(fd);
}

uint32_t process_env_fit(char **env)
{
	size_t most = 32 * (size_t)sysconf(_SC_PAGESIZE);       /* MAX_ARG_STRLEN of execve(2) */
	uint32_t n = 0;

	if (!env)
		return 0;
	for (char **p = env; *p; p++)
		if (strlen(*p) < most)
			env[n++] = *p;
		else
			log_error("environment variable %.*s is too long", (int)strcspn(*p, "="), *p);
	env[n] = NULL;
	return n;
}

void process_spank_fit(char **env, uint32_t job_id)
{
	size_t room = (size_t)sysconf(_SC_ARG_MAX) / 4 * 3, n = 0;

	for (char **p = env; *p; p++) {
		size_t size = strncmp(*p, "SPANK_", 6) ? 0 : strlen(*p) + 1 + sizeof *p;

		if (size > room)
			continue;
		room -= size;
		env[n++] = *p;
	}
	if (env[n])
		log_error("no room for all SPANK variables job_id=%u", job_id);
	env[n] = NULL;
}
