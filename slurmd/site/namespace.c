/* SPDX-License-Identifier: Apache-2.0
 *
 * See namespace.h.  BasePath/NODE/JOB is root's alone; in it .JOB is the user's with a directory
 * for each of Dirs, and .ns leads to the namespace: an open file of the process that holds it,
 * so that nothing stays mounted on the node, whatever becomes of us. */
#include "slurmd/site/namespace.h"

#include <ctype.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/nsfs.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "daemon/clock.h"
#include "daemon/descriptors.h"
#include "slurmd/site/own_dir.h"
#include "slurmd/site/spool.h"
#include "slurmd/site/site.h"
#include "wire/base/log.h"

#define INIT_SCRIPT_SEC 10
#define ASIDE ".old."                   /* files that are only left to be removed */

static int held;

/* ---- what is asked for ----------------------------------------------------- */

/* Is path this directory, or in it? */
static bool is_below(const char *path, const char *dir, size_t len)
{
	while (len > 1 && dir[len - 1] == '/')
		len--;
	return !strncmp(path, dir, len) && (path[len] == '/' || !path[len] || len == 1);
}

/* The k-th place where jobs have files, up to k == dir_count; NULL: that directory has none of its own. */
static const char *base_of(const struct namespaces *n, uint32_t k)
{
	return k == n->conf->dir_count ? n->base : n->dir_base[k];
}

#define FOR_EACH_BASE(base, n) \
	for (uint32_t at = 0; (n)->conf && at <= (n)->conf->dir_count; at++) \
		for (const char *base = base_of(n, at); base; base = NULL)

static const char *dirs_fault(const struct namespaces *n, const char *spool_dir, struct arena *mem)
{
	for (uint32_t k = 0; k < n->conf->dir_count; k++) {
		const char *d = n->conf->dir[k].path;

		if (*d != '/' || !d[1])
			return arena_printf(mem, "Dirs: %s is not the path of a directory", d);
		FOR_EACH_BASE(base, n)
			if (is_below(base, d, strlen(d)))
				return arena_printf(mem, "BasePath=%s is in %s of Dirs", base, d);
		/* a step would not find its socket and its script */
		if (is_below(spool_dir, d, strlen(d)))
			return arena_printf(mem, "SlurmdSpoolDir=%s is in %s of Dirs", spool_dir, d);
	}
	return NULL;
}

void namespaces_read(struct conf *c, const char *node, const char *host, const char *spool_dir,
		     struct arena *mem, struct namespaces *out)
{
	struct conf_problems problems = { 0 };
	const char *type = c->namespacetype;

	*out = (struct namespaces){ 0 };
	if (!type)
		return;
	if (!strstr(type, "tmpfs") && !streq(type, "namespace/linux")) {
		out->gap = arena_printf(mem, "%s is not known here", type);
		return;
	}
	if (conf_read_namespace(c, node, &problems))
		out->gap = arena_printf(mem, "%s:%u: %s", problems.v[problems.count - 1].file,
					problems.v[problems.count - 1].line,
					problems.v[problems.count - 1].text);
	conf_problems_fini(&problems);
	/* a node that no line speaks of, or that is told so, has none */
	if (out->gap || !c->ns.basepath || !strncasecmp(c->ns.basepath, "none", 4))
		return;
	out->conf = &c->ns;
	out->base = arena_printf(mem, "%s/%s", site_expand(mem, c->ns.basepath, node, host), node);
	out->dir_base = arena_zalloc(mem, (c->ns.dir_count + 1) * sizeof(*out->dir_base));
	for (uint32_t k = 0; k < c->ns.dir_count; k++)
		if (c->ns.dir[k].base_path && !c->ns.dir[k].tmpfs)
			out->dir_base[k] = arena_printf(mem, "%s/%s", site_expand(mem, c->ns.dir[k].base_path, node, host), node);
	out->gap = dirs_fault(out, spool_dir, mem);
}

/* ---- may we? --------------------------------------------------------------- */

static bool root_apart(bool shared)
{
	if (unshare(CLONE_NEWNS))
		return false;
	return mount(NULL, "/", NULL, (shared ? MS_SLAVE : MS_PRIVATE) | MS_REC, NULL) == 0;
}

static int trial(int kinds)
{
	pid_t pid = fork();
	int status = 0;

	if (pid == 0)
		_exit(root_apart(false) && !unshare(kinds) ? 0 : errno);
	if (pid < 0 || waitpid(pid, &status, 0) != pid)
		return errno;
	return WIFEXITED(status) ? WEXITSTATUS(status) : EINTR;
}

static bool path_make(const char *path)
{
	char *copy = mem_strdup(path);
	bool good;

	for (char *p = strchr(copy + 1, '/'); p; p = strchr(p + 1, '/')) {
		*p = '\0';
		(void)mkdir(copy, 0755);
		*p = '/';
	}
	good = mkdir(copy, 0755) == 0 || errno == EEXIST;
	free(copy);
	return good;
}

void namespaces_open(struct conf *c, const char *node, const char *host, const char *spool_dir,
		     struct arena *mem, struct namespaces *out)
{
	int error, kinds;

	namespaces_read(c, node, host, spool_dir, mem, out);
	if (!out->conf || out->gap)
		return;
	FOR_EACH_BASE(base, out) {
		char *parent = arena_strndup(mem, base, (size_t)(strrchr(base, '/') - base));

		if (!out->conf->autobasepath && access(parent, F_OK))
			out->gap = arena_printf(mem, "BasePath=%s: %s", parent, strerror(errno));
		else if (!path_make(base))
			out->gap = arena_printf(mem, "%s: %s", base, strerror(errno));
	}
	kinds = (out->conf->own_pids ? CLONE_NEWPID : 0) | (out->conf->own_users ? CLONE_NEWUSER : 0);
	if (!out->gap && (error = trial(kinds)))
		out->gap = arena_printf(mem, "no %s of a job's own can be made: %s", kinds ? "namespaces" : "mount namespace",
					strerror(error));
}

/* ---- scripts of the site ----------------------------------------------------- */

struct site_script {
	const char *name, *path;
	uint32_t limit_sec;
	pid_t of;               /* SLURM_NS_PID; 0: none */
};

static char **script_env(const struct namespaces *n, const struct namespace_job *j, pid_t of, struct arena *mem)
{
	char **e = arena_zalloc(mem, 12 * sizeof *e);
	int k = 0;

	e[k++] = arena_strdup(mem, "PATH=/usr/sbin:/usr/bin:/sbin:/bin");
	e[k++] = arena_printf(mem, "SLURM_JOB_ID=%u", j->job_id);
	e[k++] = arena_printf(mem, "SLURM_JOB_UID=%u", j->uid);
	e[k++] = arena_printf(mem, "SLURM_JOB_GID=%u", j->gid);
	e[k++] = arena_printf(mem, "SLURM_JOB_USER=%s", j->user);
	e[k++] = arena_printf(mem, "SLURM_CONF=%s", j->conf_path);
	e[k++] = arena_printf(mem, "SLURMD_NODENAME=%s", n->conf->node);
	e[k++] = arena_printf(mem, "SLURM_JOB_WORK_DIR=%s", j->work_dir ? j->work_dir : "/");
	e[k++] = arena_printf(mem, "SLURM_JOB_MOUNTPOINT_SRC=%s/%u/.%u", n->base, j->job_id, j->job_id);
	if (of)
		e[k++] = arena_printf(mem, "SLURM_NS_PID=%d", (int)of);
	if (held)
		e[k++] = arena_printf(mem, "SLURM_NS=/proc/%d/fd/%d", (int)getpid(), held);
	return e;
}

static enum err site_script_run(const struct namespaces *n, const struct namespace_job *j,
				const struct site_script *s, struct err_text *why)
{
	struct arena mem = { 0 };
	time_t end = clock_mono_sec() + s->limit_sec;
	int status = 0;
	char **env;
	pid_t pid;

	if (!s->path || !*s->path)
		return E_OK;
	env = script_env(n, j, s->of, &mem);
	pid = fork();
	if (pid == 0) {
		char *argv[] = { (char *)(uintptr_t)s->path, NULL };

		int null = open("/dev/null", O_RDWR);

		(void)setpgid(0, 0);
		for (int fd = 0; fd < 3; fd++)  /* ours are no business of its */
			(void)dup2(null, fd);
		descriptors_close_at_exec();
		execve(s->path, argv, env);
		_exit(127);
	}
	while (pid > 0 && waitpid(pid, &status, WNOHANG) == 0) {
		const struct timespec pause = { 0, 10000000 };

		nanosleep(&pause, NULL);
		if (clock_mono_sec() >= end)
			(void)kill(-pid, SIGKILL);
	}
	arena_fini(&mem);
	if (pid > 0 && status == 0)
		return E_OK;
	return err_set(why, E_D_PROLOG_FAILED, "%s=%s failed: status %d:%d", s->name, s->path,
		       WIFEXITED(status) ? WEXITSTATUS(status) : 0,
		       WIFSIGNALED(status) ? WTERMSIG(status) : 0);
}

/* ---- making one ---------------------------------------------------------------- */

/* Where a directory of the job's is: "/var/tmp" is _var_tmp below its .JOB. */
static char *source_path(const struct namespaces *n, uint32_t job_id, uint32_t k)
{
	const char *dir = n->conf->dir[k].path;
	char *path = n->dir_base[k] ? mem_printf("%s/%u/%s", n->dir_base[k], job_id, dir) :
		mem_printf("%s/%u/.%u/%s", n->base, job_id, job_id, dir);

	for (char *p = path + strlen(path) - strlen(dir); *p; p++)
		if (*p == '/')
			*p = '_';
	return path;
}

static bool dir_of_user(const char *path, uid_t uid)
{
	struct stat st;

	return (mkdir(path, 0700) == 0 || errno == EEXIST) && lstat(path, &st) == 0 &&
		S_ISDIR(st.st_mode) && lchown(path, uid, (gid_t)-1) == 0;
}

static bool files_make(const struct namespaces *n, const struct namespace_job *j)
{
	char *own = mem_printf("%s/%u/.%u", n->base, j->job_id, j->job_id);
	bool good = dir_of_user(own, j->uid);

	free(own);
	FOR_EACH_BASE(base, n) {
		char *job = mem_printf("%s/%u", base, j->job_id);

		good = good && (mkdir(job, 0700) == 0 || errno == EEXIST);
		free(job);
	}
	for (uint32_t k = 0; good && k < n->conf->dir_count; k++) {
		char *path = source_path(n, j->job_id, k);

		good = n->conf->dir[k].tmpfs || dir_of_user(path, j->uid);
		free(path);
	}
	return good;
}

/* In the new namespace.  What other jobs have is not to be seen there. */
static bool mounts_make(const struct namespaces *n, const struct namespace_job *j)
{
	bool good = true;

	for (uint32_t k = 0; good && k < n->conf->dir_count; k++) {
		char *from = source_path(n, j->job_id, k);

		good = own_dir_mount(&n->conf->dir[k], from, j);
		free(from);
	}
	/* with a /proc of the job's each task has a copy of this namespace: what one mounts, all are to see */
	return good && (!n->conf->own_pids || mount(NULL, "/", NULL, MS_SHARED | MS_REC, NULL) == 0);
}

/* A child makes it; ours as soon as its file is open. */
static int namespace_new(const struct namespaces *n, const struct namespace_job *j)
{
	int ready[2], go[2], error = EIO, fd = -1;
	char path[64];
	pid_t pid;

	if (pipe2(ready, O_CLOEXEC))
		return -1;
	if (pipe2(go, O_CLOEXEC)) {
		close(ready[0]);
		close(ready[1]);
		return -1;
	}
	pid = fork();
	if (pid == 0) {
		close(go[1]);
		error = root_apart(n->conf->shared) && mounts_make(n, j) ? 0 : errno;
		(void)!write(ready[1], &error, sizeof error);
		(void)!read(go[0], &error, 1);
		_exit(0);
	}
	close(ready[1]);
	close(go[0]);
	if (pid > 0 && read(ready[0], &error, sizeof error) == sizeof error && !error) {
		(void)snprintf(path, sizeof path, "/proc/%d/ns/mnt", (int)pid);
		fd = open(path, O_RDONLY | O_CLOEXEC);
		error = errno;
	}
	close(ready[0]);
	close(go[1]);
	if (pid > 0)
		(void)waitpid(pid, NULL, 0);
	errno = error;
	return fd;
}

static bool link_set(const struct namespaces *n, uint32_t job_id, int fd)
{
	char *link = mem_printf("%s/%u/.ns", n->base, job_id), to[64];
	bool good;

	(void)snprintf(to, sizeof to, "/proc/%d/fd/%d", (int)getpid(), fd);
	(void)unlink(link);
	good = symlink(to, link) == 0;
	free(link);
	return good;
}

enum err namespace_make(const struct namespaces *n, const struct namespace_job *j, struct err_text *why)
{
	const struct site_script first = { "InitScript", n->conf->initscript, INIT_SCRIPT_SEC, 0 },
		after = { "CloneNSScript", n->conf->clonensscript, n->conf->clonensscript_wait, 0 };
	char *job = mem_printf("%s/%u", n->base, j->job_id);
	bool good = mkdir(job, 0700) == 0 || errno == EEXIST;
	enum err e = good ? site_script_run(n, j, &first, why) : E_OK;  /* it may mount what is to hold the files */

	free(job);
	if (e)
		return e;
	if (!good || !files_make(n, j))
		return err_set(why, E_D_PROLOG_FAILED, "%s/%u: %s", n->base, j->job_id, strerror(errno));
	held = namespace_new(n, j);
	if (held < 0 || !link_set(n, j->job_id, held)) {
		held = 0;
		return err_set(why, E_D_PROLOG_FAILED, "no mount namespace of job %u's own: %s", j->job_id,
			       strerror(errno));
	}
	return site_script_run(n, j, &after, why);
}

enum err namespace_map_users(const struct namespaces *n, const struct namespace_job *j, pid_t pid, struct err_text *why)
{
	const struct site_script map = { "user_ns_script", n->conf->user_ns_script, INIT_SCRIPT_SEC, pid };

	return site_script_run(n, j, &map, why);
}

bool namespace_call(bool (*f)(void))
{
	int back, root, cwd;
	bool there, good;

	if (!held)
		return f();
	/* setns() puts the root and the working directory at the root of the namespace */
	back = open("/proc/self/ns/mnt", O_RDONLY | O_CLOEXEC);
	root = open("/", O_PATH | O_CLOEXEC);
	cwd = open(".", O_PATH | O_CLOEXEC);
	there = back >= 0 && root >= 0 && cwd >= 0 && !unshare(CLONE_FS) && !setns(held, CLONE_NEWNS);
	if (!there)
		log_error("the job's mount namespace cannot be entered: %m");
	good = there && f();
	if (there && (setns(back, CLONE_NEWNS) || fchdir(root) || chroot(".") || fchdir(cwd)))
		abort();
	close(back);
	close(root);
	close(cwd);
	return good;
}

int namespace_held(void)
{
	return held;
}

void namespace_end(const struct namespaces *n, const struct namespace_job *j)
{
	const struct site_script last = { "CloneNSEpilog", n->conf->clonensepilog, n->conf->clonensepilog_wait, 0 };
	struct err_text why = { "" };

	if (held && site_script_run(n, j, &last, &why))
		log_error("%s", why.text);
}

/* ---- entering it ------------------------------------------------------------------ */

/* The number of a process that has ended may have become that of another job's step: are the
 * directories there this job's? */
static bool inside_of(const struct namespaces *n, const struct stat *want)
{
	for (uint32_t k = 0; k < n->conf->dir_count; k++) {
		const struct conf_own_dir *d = &n->conf->dir[k];
		struct stat st;

		if (!d->tmpfs && !strchr(d->path, '%') &&
		    (stat(d->path, &st) || st.st_dev != want[k].st_dev || st.st_ino != want[k].st_ino))
			return false;
	}
	return true;
}

static struct stat *sources_stat(const struct namespaces *n, uint32_t job_id)
{
	struct stat *v = mem_zalloc((n->conf->dir_count + 1) * sizeof *v);

	for (uint32_t k = 0; k < n->conf->dir_count; k++) {
		char *path = source_path(n, job_id, k);

		(void)stat(path, &v[k]);
		free(path);
	}
	return v;
}

static int link_open(const struct namespaces *n, uint32_t job_id)
{
	char *link = mem_printf("%s/%u/.ns", n->base, job_id);
	int fd = open(link, O_RDONLY | O_CLOEXEC | O_NONBLOCK);

	free(link);
	if (fd >= 0 && ioctl(fd, NS_GET_NSTYPE) != CLONE_NEWNS) {
		close(fd);
		fd = -1;
	}
	return fd;
}

/* False: this process is where it was. */
static bool go_to(const struct namespaces *n, int fd, int back, const struct stat *want)
{
	if (fd < 0 || setns(fd, CLONE_NEWNS))
		return false;
	if (inside_of(n, want))
		return true;
	if (setns(back, CLONE_NEWNS))
		abort();
	errno = ESTALE;
	return false;
}

enum err namespace_enter(const struct namespaces *n, const struct namespace_job *j, struct err_text *why)
{
	int fd = link_open(n, j->job_id), back = open("/proc/self/ns/mnt", O_RDONLY | O_CLOEXEC);
	struct stat *want = sources_stat(n, j->job_id);
	bool there = go_to(n, fd, back, want);

	if (fd >= 0)
		close(fd);
	if (!there && files_make(n, j)) {
		log_info("the extern step has gone: the job's directories are mounted again for this step");
		free(want);
		want = sources_stat(n, j->job_id);
		fd = namespace_new(n, j);
		there = go_to(n, fd, back, want);
		if (fd >= 0)
			close(fd);
	}
	if (!there)
		err_set(why, E_D_SETUP_ENVIRONMENT_ERROR, "the mount namespace of job %u cannot be entered: %s",
			j->job_id, strerror(errno));
	if (back >= 0)
		close(back);
	free(want);
	return there ? E_OK : E_D_SETUP_ENVIRONMENT_ERROR;
}

int namespace_visit(const struct namespaces *n, uint32_t job_id)
{
	struct stat *want;
	int fd, back;

	if (!n->conf)
		return -1;
	fd = link_open(n, job_id);
	back = open("/proc/thread-self/ns/mnt", O_RDONLY | O_CLOEXEC);
	want = sources_stat(n, job_id);
	/* only a thread with a working directory of its own may change */
	if (back >= 0 && (unshare(CLONE_FS) || !go_to(n, fd, back, want))) {
		close(back);
		back = -1;
	}
	if (fd >= 0)
		close(fd);
	free(want);
	return back;
}

void namespace_return(int back)
{
	if (back < 0)
		return;
	if (setns(back, CLONE_NEWNS)) {
		log_line(LVL_FATAL, "cannot leave a job's mount namespace: %m");
		abort();
	}
	close(back);
}

/* ---- the end --------------------------------------------------------------------------- */

void namespace_remove(const struct namespaces *n, uint32_t job_id)
{
	char name[16];

	(void)snprintf(name, sizeof name, "%u", job_id);
	FOR_EACH_BASE(base, n)
		spool_remove(base, name);
}

void namespace_set_aside(const struct namespaces *n, uint32_t job_id)
{
	FOR_EACH_BASE(base, n) {
		char *from = mem_printf("%s/%u", base, job_id);
		char *to = mem_printf("%s/" ASIDE "%u.%lld", base, job_id, (long long)time(NULL));

		if (rename(from, to) && errno != ENOENT)        /* several directories may have one base */
			log_error("%s: %m", from);
		free(from);
		free(to);
	}
}

void namespace_sweep(const struct namespaces *n)
{
	FOR_EACH_BASE(base, n) {
		DIR *d = opendir(base);
		struct dirent *f;

		while (d && (f = readdir(d)))
			if (!strncmp(f->d_name, ASIDE, strlen(ASIDE)))
				spool_remove(base, f->d_name);
		if (d)
			closedir(d);
	}
}

uint32_t namespace_jobs(const struct namespaces *n, uint32_t **v)
{
	DIR *d = n->conf ? opendir(n->base) : NULL;
	uint32_t count = 0, cap = 0;
	struct dirent *f;

	*v = NULL;
	while (d && (f = readdir(d))) {
		char *end;
		unsigned long id = strtoul(f->d_name, &end, 10);

		if (!isdigit((unsigned char)*f->d_name) || *end || id > UINT32_MAX)
			continue;
		if (count == cap) {
			cap = cap ? 2 * cap : 8;
			*v = mem_realloc(*v, cap * sizeof **v);
		}
		(*v)[count++] = (uint32_t)id;
	}
	if (d)
		closedir(d);
	return count;
}
