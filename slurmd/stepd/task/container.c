/* SPDX-License-Identifier: Apache-2.0
 *
 * See container.h.  Files for the runtime are in a directory of the step, which is the
 * user's, and there in one for each task.  Nothing here follows a path of the user's, or
 * runs a command, with another identity than his. */
#include "slurmd/stepd/task/container.h"

#include <errno.h>
#include <fcntl.h>
#include <regex.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "slurmd/stepd/task/bundle.h"
#include "slurmd/stepd/task/runtime.h"
#include "slurmd/stepd/track/cgroup.h"
#include "wire/base/log.h"
#include "wire/proto/alloc.h"
#include "wire/proto/step.h"

/* Where a script and its files are inside; runtimes give each container a /tmp. */
#define INSIDE "/tmp/slurm/"
#define MAKE_TRIES 3

static struct box {
	bool wanted;
	enum err error;
	char *why;                      /* for the user; the node's log has more */
	struct runtime_step step;
	bool ours;                      /* its directory is in SlurmdSpoolDir */
	bool made;
	size_t first_made;              /* length of the topmost directory of ContainerPath that we made; 0: none */
	char *inside;                   /* where the step's directory is mounted */
	struct bundle_facts facts;
	pid_t cleaner;                  /* -1: done */
} box;

bool container_wanted(void)
{
	return box.wanted;
}

static void fail(enum err e, const char *why)
{
	box.error = e;
	box.why = mem_strdup(why);
}

/* The job has named a bundle or a runtime that is not there: any other node would say the same. */
static void refuse(struct step *s, const char *why)
{
	s->asked_wrong = true;
	fail(E_D_SETUP_ENVIRONMENT_ERROR, why);
}

/* --- the directory --- */

/* Whoever may write to a directory on the way may put another in the place of the next. */
static bool way_safe(const struct step *s, const char *path)
{
	char *copy = mem_strdup(path);
	bool safe = *path == '/';

	for (char *p = copy + 1; safe; p++) {
		char next = *p;
		struct stat st;

		if (next && next != '/')
			continue;
		*p = '\0';
		safe = lstat(copy, &st) == 0 && (st.st_uid == 0 || st.st_uid == s->uid) &&
			(S_ISLNK(st.st_mode) || !(st.st_mode & 022) || st.st_mode & S_ISVTX);
		*p = next;
		if (!next)
			break;
	}
	free(copy);
	return safe;
}

/* The way as it is written, and to where its links lead. */
static bool parent_safe(const struct step *s, const char *dir)
{
	char *real = realpath(dir, NULL);
	bool safe = real && way_safe(s, dir) && way_safe(s, real);

	free(real);
	return safe;
}

static void parents_make(const char *parent)
{
	for (size_t n = 1; parent[n - 1]; n++) {
		if (parent[n] && parent[n] != '/')
			continue;

		char *dir = mem_strndup(parent, n);

		if (mkdir(dir, 0750) == 0 && (!box.first_made || n < box.first_made))
			box.first_made = n;
		free(dir);
	}
}

/* With %j or %s in ContainerPath each step would leave some.  One that another step uses is not empty. */
static void parents_remove(void)
{
	char *dir = mem_strdup(box.step.dir);

	for (char *p; box.first_made && (p = strrchr(dir, '/')) && (size_t)(p - dir) >= box.first_made;) {
		*p = '\0';
		(void)rmdir(dir);
	}
	free(dir);
}

/* Has a user a say in where the directory is, or in whether it can be made?  Then a failure is not the node's. */
static bool users_decide(const char *pattern, const char *dir)
{
	bool yes = strstr(pattern, "%Z") || strstr(pattern, "%b") || strstr(pattern, "%r");
	char *way = mem_strdup(dir);
	struct stat st;

	for (char *p = way + strlen(way); p && !yes; p = strrchr(way, '/')) {
		*p = '\0';
		yes = lstat(way, &st) == 0 && st.st_uid != 0;
	}
	free(way);
	return yes;
}

/* Where the site wants it, and as the user. */
static bool directory_at(struct step *s, const char *parent, const char *dir)
{
	bool good = false;
	struct stat st;
	int error;

	if (user_enter(s) != E_OK)
		return false;
	/* a step that ends may take the parent away before we are in it */
	for (int i = 0; i < MAKE_TRIES && !good; i++) {
		parents_make(parent);
		errno = 0;
		good = parent_safe(s, parent) && (mkdir(dir, 0700) == 0 || errno == EEXIST) &&
			lstat(dir, &st) == 0 && S_ISDIR(st.st_mode) && st.st_uid == s->uid;
	}
	error = errno;
	if (!good)
		s->asked_wrong = users_decide(s->conf->oci.containerpath, dir);
	user_leave();
	errno = error;
	return good;
}

static void directory_make(struct step *s)
{
	char *parent = NULL, name[512];

	stepd_container_dir(name, sizeof name, s->start.node_name, s->id.job_id, s->id.step_id,
			    s->id.step_het_comp);
	box.step.spool = s->start.spool_dir;
	if (s->conf->oci.containerpath)
		parent = runtime_text(&box.step, NULL, s->conf->oci.containerpath);
	box.ours = !parent;
	box.step.dir = mem_printf("%s/%s", parent ? parent : s->start.spool_dir, name);
	box.made = parent ? directory_at(s, parent, box.step.dir) :
			    user_directory_make(s, box.step.dir) == E_OK;
	if (!box.made) {
		log_info("container: %s is no directory for the files of uid %u: %s",
			 box.step.dir, s->uid, errno ? strerror(errno) : "others may change it");
		fail(E_D_SETUP_ENVIRONMENT_ERROR, "no directory for the container's files");
	}
	free(parent);
}

/* --- begin --- */

static bool config_read(struct step *s)
{
	struct conf_problems problems = {0};
	enum err e = conf_read_oci(s->conf, &problems);
	const struct conf_oci *o = &s->conf->oci;

	for (uint32_t i = 0; i < problems.count; i++)
		log_info("%s:%u: %s", problems.v[i].file, problems.v[i].line, problems.v[i].text);
	conf_problems_fini(&problems);
	box.wanted = e != E_CONTAINER_NOT_CONFIGURED;
	if (!box.wanted)
		return false;
	if (e == E_OK && !runtime_config(o))
		e = E_FAIL;
	if (e == E_OK)
		return true;
	fail(E_D_CONTAINER_RUNTIME_INVALID, "oci.conf of this node is not valid");
	return false;
}

/* How the job wants its container started (--runtime), else as the site does. */
static const char *runtime_of(const struct step *s)
{
	const char *own = s->launch ? s->launch->runtime : s->batch ? s->batch->runtime : NULL;

	return own && *own ? own : s->conf->defruntimeplugin;
}

void container_begin(struct step *s)
{
	const char *runtime = runtime_of(s);
	const char *bundle = s->launch ? s->launch->container : s->batch ? s->batch->container :
			     NULL;
	const struct conf_oci *o = &s->conf->oci;
	struct err_text why = {""};

	if (runtime && strcmp(runtime, "runtime/none") == 0) {
		if (bundle && *bundle)
			log_info("container: %.200s is not used: the runtime is runtime/none", bundle);
		return;
	}
	if (runtime && strcmp(runtime, "runtime/oci") != 0) {
		log_error("there is no plugin %.100s on this node", runtime);
		refuse(s, "--runtime: oci and none are there");
		return;
	}
	if (!bundle || !*bundle)
		return;
	if (!config_read(s)) {
		if (!box.wanted)
			log_info("No oci.conf file: container %s is ignored", bundle);
		return;
	}
	box.step.step = s;
	box.step.bundle = *bundle == '/' ? mem_strdup(bundle) :
					   mem_printf("%s/%s", s->cwd, bundle);
	if (o->ignorefileconfigjson) {
		box.facts.root = mem_strdup(box.step.bundle);
	} else if (bundle_read(s, box.step.bundle, &box.facts, &why) != E_OK) {
		refuse(s, why.text);
		return;
	}
	box.step.root = box.facts.root;
	for (uint32_t i = 0; i < box.facts.env.n; i++)
		envv_put(&s->env, box.facts.env.v[i]);
	directory_make(s);
	box.inside = o->mountspooldir ? runtime_text(&box.step, &s->tasks[0], o->mountspooldir) :
					mem_strdup(box.step.dir);
}

enum err container_ready(const struct step *s)
{
	(void)s;
	if (box.error)
		log_error("container: %s", box.why);
	return box.error;
}

/* --- a task --- */

[[noreturn]] static void give_up(const char *what, const char *why)
{
	log_error("container: %s: %s", what, why);
	_exit(1);
}

/* CreateEnvFile. */
static void env_file(const struct conf_oci *o, const char *dir, const struct envv *e)
{
	const char *kind = o->createenvfile;
	bool lines = kind && strcasecmp(kind, "newline") == 0;
	char *path = mem_printf("%s/" RUNTIME_ENV_FILE, dir);
	FILE *f;
	int fd;

	if (!runtime_env_file(o)) {
		free(path);
		return;
	}
	fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0600);
	f = fd < 0 ? NULL : fdopen(fd, "w");
	for (uint32_t i = 0; f && i < e->n; i++) {
		if (lines && strchr(e->v[i], '\n'))
			continue;
		fputs(e->v[i], f);
		fputc(lines ? '\n' : '\0', f);
	}
	if (!f || fclose(f))
		give_up(path, strerror(errno));
	free(path);
}

/* A script and its files come from outside of the container. */
static unsigned mounts_fill(const struct step *s, struct task *t, struct bundle_mount *m)
{
	const char *const name[] = { t->ifname, t->ofname, t->efname };
	static const char *const there[] = { INSIDE "stdin", INSIDE "stdout", INSIDE "stderr" };
	unsigned n = 0;

	m[n++] = (struct bundle_mount){ box.step.dir, box.inside, false };
	if (s->kind != KIND_BATCH)
		return n;
	for (int i = 0; i < 3; i++)
		if (name[i] && !streq(name[i], "/dev/null"))
			m[n++] = (struct bundle_mount){ name[i], there[i], false };
	m[n++] = (struct bundle_mount){ t->argv[0], INSIDE "startup", true };
	return n;
}

static void bundle_make(const struct step *s, struct task *t, const char *dir,
			const struct envv *e)
{
	struct bundle_mount mounts[5];
	struct bundle_task b = {
		.env = e->v, .root = box.step.root, .hooks_off = s->conf->oci.disablehooks,
		.mounts = mounts, .terminal = s->flags & LAUNCH_PTY && t->gtid == 0,
	};
	struct err_text why = {""};

	b.mount_count = mounts_fill(s, t, mounts);
	if (s->kind == KIND_BATCH)
		t->argv[0] = mem_strdup(INSIDE "startup");
	b.argv = t->argv;
	if (bundle_write(box.step.bundle, dir, &b, &why) != E_OK)
		give_up("no bundle for the task", why.text);
}

void container_exec(struct step *s, struct task *t, struct envv *e)
{
	const struct conf_oci *o = &s->conf->oci;
	char *dir = runtime_task_dir(&box.step, t);

	t->pid = getpid();
	runtime_env_exclude(e, o->envexclude);
	if (mkdir(dir, 0700) < 0 && errno != EEXIST)
		give_up(dir, strerror(errno));
	env_file(o, dir, e);
	if (!o->ignorefileconfigjson) {
		bundle_make(s, t, dir, e);
		box.step.written = true;
	}
	runtime_start(&box.step, t);
}

/* --- the end --- */

[[noreturn]] static void cleaner(struct step *s)
{
	(void)cgroup_add(getpid());     /* what the container has left is removed anyway */
	user_server(s, NULL, 0);
	if (chdir("/") < 0)
		_exit(1);
	box.step.written = !s->conf->oci.ignorefileconfigjson;
	for (uint32_t i = 0; i < s->task_count; i++)
		if (s->tasks[i].pid)
			runtime_end(&box.step, &s->tasks[i]);
	if (!s->conf->oci.disablecleanup) {
		user_directory_clear(box.step.dir);
		parents_remove();
	}
	_exit(0);
}

bool container_over(struct step *s)
{
	if (!box.made || box.cleaner < 0)
		return true;
	if (box.cleaner == 0) {
		box.cleaner = fork();
		if (box.cleaner == 0)
			cleaner(s);
	}
	if (box.cleaner > 0)
		return false;
	return true;
}

void container_abandon(void)
{
	log_info("container: its runtime does not end");
	if (box.cleaner > 0)
		(void)kill(-box.cleaner, SIGKILL);
	box.cleaner = -1;
}

bool container_reaped(pid_t pid)
{
	if (box.cleaner <= 0 || pid != box.cleaner)
		return false;
	(void)kill(-pid, SIGKILL);
	box.cleaner = -1;
	if (box.ours)                   /* what the user has emptied */
		(void)rmdir(box.step.dir);
	return true;
}
