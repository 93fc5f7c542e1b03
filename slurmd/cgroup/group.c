/* SPDX-License-Identifier: Apache-2.0
 *
 * See group.h.  Nothing is logged here: who asks knows whether a failure matters. */
#include "slurmd/cgroup/group.h"

#include <ctype.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "conf/conf.h"
#include "conf/names.h"
#include "daemon/process.h"
#include "slurmd/core/step_name.h"
#include "wire/base/log.h"
#include "wire/base/mem.h"
#include "wire/consts.h"

static const char *const kind_name[CG_KINDS] = { "freezer", "memory", "cpuset", "devices", "memory", "cpuacct" };

const char *cgroup_kind_name(enum cgroup_kind k)
{
	return kind_name[k];
}

uint32_t cgroup_wanted(const struct conf *c)
{
	const struct conf_cgroup *g = &c->cgroup;
	uint32_t want = 0;

	if (g->cgroupplugin && strstr(g->cgroupplugin, "disabled")) {
		if (c->taskplugin && strstr(c->taskplugin, "cgroup"))
			log_info("cgroup.conf: nothing is constrained with CgroupPlugin=disabled");
		return 0;
	}
	if (c->proctracktype && strstr(c->proctracktype, "cgroup"))
		want |= 1u << CG_FREEZER;
	if (c->jobacctgathertype && strstr(c->jobacctgathertype, "cgroup"))
		want |= 1u << CG_MEMORY_USE | 1u << CG_CPU_USE;
	if (!c->taskplugin || !strstr(c->taskplugin, "cgroup")) {
		if (g->constraincores || g->constraindevices || g->constrainramspace || g->constrainswapspace)
			log_info("cgroup.conf: nothing is constrained without TaskPlugin=task/cgroup");
		return want;
	}
	if ((g->constrainramspace || g->constrainswapspace) && c->selecttypeparameters & CONF_SELECT_MEMORY)
		want |= 1u << CG_MEMORY;
	else if (g->constrainramspace || g->constrainswapspace)
		log_info("cgroup.conf: memory is not constrained, since SelectTypeParameters does not count it (CR_Core_Memory)");
	if (g->constraincores)
		want |= 1u << CG_CPUSET;
	if (g->constraindevices)
		want |= 1u << CG_DEVICES;
	return want;
}

bool cgroup_write(const char *dir, const char *file, const char *text)
{
	char path[4096];
	ssize_t n = -1;
	int fd, error;

	(void)snprintf(path, sizeof path, "%s/%s", dir, file);
	fd = open(path, O_WRONLY | O_CLOEXEC);
	if (fd < 0)
		return false;
	n = write(fd, text, strlen(text));
	error = errno;
	close(fd);
	errno = error;
	return n >= 0;
}

bool cgroup_read(const char *dir, const char *file, char *text, size_t size)
{
	char path[4096];
	ssize_t n = -1;
	int fd;

	(void)snprintf(path, sizeof path, "%s/%s", dir, file);
	fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd >= 0) {
		n = read(fd, text, size - 1);
		close(fd);
	}
	text[n > 0 ? n : 0] = '\0';
	text[strcspn(text, "\n")] = '\0';
	return n >= 0;
}

/* Below the group of all jobs: how deep steps are. */
#define LEVELS 3

void cgroup_step_name(struct cgroup_step *s, uint32_t step_id, uint32_t het_comp)
{
	char name[STEP_NAME];

	(void)snprintf(s->step, sizeof s->step, "%s",
		       strchr(step_name(0, step_id, het_comp, name), '.') + 1);
}

static void names_fill(const struct cgroups *g, const struct cgroup_step *s, char names[LEVELS][80])
{
	int at = 0;

	if (g->version == 1)
		(void)snprintf(names[at++], sizeof names[0], "uid_%u", s->uid);
	(void)snprintf(names[at++], sizeof names[0], "job_%u", s->job_id);
	(void)snprintf(names[at++], sizeof names[0], "step_%s", s->step);
	if (g->version == 2)
		(void)snprintf(names[at++], sizeof names[0], "user");
}

static char *top_path(const struct cgroups *g, enum cgroup_kind k)
{
	return g->version == 2 ? mem_strdup(g->root) :
				 mem_printf("%s/%s/%s", g->mount, kind_name[k], g->root);
}

char *cgroup_path(const struct cgroups *g, enum cgroup_kind k, const struct cgroup_step *s)
{
	char names[LEVELS][80], *top = top_path(g, k), *path;

	names_fill(g, s, names);
	path = mem_printf("%s/%s/%s/%s", top, names[0], names[1], names[2]);
	free(top);
	return path;
}

const char *cgroup_swap_file(const struct cgroups *g)
{
	return g->version == 2 ? "memory.swap.max" : "memory.memsw.limit_in_bytes";
}

char *cgroup_of_job(const struct cgroups *g, const char *step)
{
	char *path = mem_strdup(step);

	for (int i = g->version == 2 ? 2 : 1; i > 0; i--)
		*strrchr(path, '/') = '\0';
	return path;
}

uint32_t cgroup_job_owner(const struct cgroups *g, uint32_t job_id)
{
	uint32_t found = NO_VAL, uid;

	for (int k = 0; g->version == 1 && k < CG_KINDS && found == NO_VAL; k++) {
		char *top = top_path(g, (enum cgroup_kind)k);
		DIR *d = opendir(top);
		struct dirent *f;

		while (d && found == NO_VAL && (f = readdir(d))) {
			char *job;

			if (sscanf(f->d_name, "uid_%u", &uid) != 1)
				continue;
			job = mem_printf("%s/%s/job_%u", top, f->d_name, job_id);
			if (!access(job, F_OK))
				found = uid;
			free(job);
		}
		if (d)
			closedir(d);
		free(top);
	}
	return found;
}

bool cgroup_inherit(const char *dir, const char *above)
{
	static const char *const file[] = { "cpuset.cpus", "cpuset.mems" };
	char text[4096];

	for (int i = 0; i < 2; i++)
		if (!cgroup_read(above, file[i], text, sizeof text) || !cgroup_write(dir, file[i], text))
			return false;
	return true;
}

static bool level_make(const struct cgroups *g, enum cgroup_kind k, const char *above,
		       const char *dir)
{
	char mems[256];

	if (g->version == 2 && *g->control && !cgroup_write(above, "cgroup.subtree_control", g->control))
		return false;
	if (process_mkdir(dir) < 0 && errno != EEXIST)
		return false;
	/* another step may have made it a moment ago, and not filled it yet */
	return g->version == 2 || k != CG_CPUSET || (cgroup_read(dir, "cpuset.mems", mems, sizeof mems) && isdigit((unsigned char)*mems)) ||
		cgroup_inherit(dir, above);
}

char *cgroup_make(const struct cgroups *g, enum cgroup_kind k, const struct cgroup_step *s)
{
	char names[LEVELS][80];

	names_fill(g, s, names);
	/* the end of another step may take the job's group away before ours is in it, and its start may take
	 * CPUs from the job's group that ours was about to inherit (EACCES) */
	for (int turn = 0; turn < 100; turn++) {
		char *dir = top_path(g, k);
		int i;

		for (i = 0; i < LEVELS; i++) {
			char *next = mem_printf("%s/%s", dir, names[i]);
			bool good = level_make(g, k, dir, next);

			free(dir);
			dir = next;
			if (!good)
				break;
		}
		if (i == LEVELS)
			return dir;
		free(dir);
		if (errno != ENOENT && errno != ENODEV && errno != EACCES)
			break;
	}
	return NULL;
}

/* A process that has just ended may still be counted there.  *pauses: how often a step's groups may still be waited for. */
static void remove_soon(const char *dir, int *pauses)
{
	const struct timespec pause = { 0, 10000000 };

	for (; rmdir(dir) < 0 && errno == EBUSY && *pauses > 0; --*pauses)
		nanosleep(&pause, NULL);
}

void cgroup_remove(const char *dir)
{
	char *at = mem_strdup(dir);
	DIR *d = opendir(dir);
	struct dirent *f;
	int pauses = 50;

	while (d && (f = readdir(d)))           /* of tasks */
		if (f->d_type == DT_DIR && f->d_name[0] != '.') {
			char *below = mem_printf("%s/%s", dir, f->d_name);

			remove_soon(below, &pauses);
			free(below);
		}
	if (d)
		closedir(d);
	remove_soon(at, &pauses);
	for (int n = 1; n < LEVELS; n++) {
		*strrchr(at, '/') = '\0';
		if (rmdir(at) < 0)
			break;
	}
	free(at);
}

void cgroup_pids_here(const char *dir, pid_t **v, uint32_t *n)
{
	char path[4096];
	FILE *f;
	int pid;

	(void)snprintf(path, sizeof path, "%s/cgroup.procs", dir);
	f = fopen(path, "re");
	while (f && fscanf(f, "%d", &pid) == 1) {
		if ((*n & (*n - 1)) == 0)       /* a power of two is full */
			*v = mem_realloc(*v, (*n ? *n * 2 : 1) * sizeof **v);
		(*v)[(*n)++] = pid;
	}
	if (f)
		fclose(f);
}

void cgroup_pids(const char *dir, pid_t **v, uint32_t *n)
{
	DIR *d = opendir(dir);
	struct dirent *f;

	cgroup_pids_here(dir, v, n);
	while (d && (f = readdir(d)))
		if (f->d_type == DT_DIR && f->d_name[0] != '.') {
			char *below = mem_printf("%s/%s", dir, f->d_name);

			cgroup_pids(below, v, n);
			free(below);
		}
	if (d)
		closedir(d);
}

unsigned cgroup_kill(const struct cgroups *g, const struct cgroup_step *s, bool remove)
{
	unsigned killed = 0;

	for (int k = 0; g->version && k < CG_KINDS; k++) {
		char *path = cgroup_path(g, (enum cgroup_kind)k, s);
		pid_t *v = NULL;
		uint32_t n = 0;

		cgroup_pids(path, &v, &n);
		for (uint32_t i = 0; i < n; i++)
			killed += v[i] > 1 && kill(v[i], SIGKILL) == 0;
		if (n && k == CG_FREEZER && g->version == 1)    /* those of a suspended job die only when they may run */
			(void)cgroup_write(path, "freezer.state", "THAWED");
		if (remove && !access(path, F_OK))
			cgroup_remove(path);
		free(v);
		free(path);
	}
	return killed;
}
