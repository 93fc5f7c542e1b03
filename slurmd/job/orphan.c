/* SPDX-License-Identifier: Apache-2.0
 *
 * See orphan.h.  The tasks are known by the session, which the step daemon made,
 * or by the environment that they were started with. */
#include "slurmd/job/orphan.h"

#include <ctype.h>
#include <dirent.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "slurmd/core/step_name.h"
#include "slurmd/net/ctld.h"
#include "slurmd/site/procstat.h"
#include "slurmd/site/spool.h"
#include "wire/base/log.h"
#include "wire/proto/job.h"
#include "wire/proto/step.h"
#include "wire/states.h"

#define ENVIRON_MAX 131072

/* The value of a variable in "A=1\0B=2\0", or NULL. */
static const char *env_value(const char *env, size_t len, const char *name)
{
	size_t n = strlen(name);

	for (const char *p = env; p < env + len; p += strlen(p) + 1)
		if (!strncmp(p, name, n) && p[n] == '=')
			return p + n + 1;
	return NULL;
}

static bool orphan_belongs(const char *env, size_t len, const char *node, uint32_t job_id,
		    uint32_t step_id)
{
	const char *job = env_value(env, len, "SLURM_JOB_ID");
	const char *step = env_value(env, len, "SLURM_STEP_ID");
	const char *where = env_value(env, len, "SLURMD_NODENAME");
	const char *script = env_value(env, len, "SLURM_SCRIPT_CONTEXT");

	if (streq(script, "prolog_slurmd") || streq(script, "epilog_slurmd"))   /* its node would be drained */
		return false;
	if (!job || !where || !streq(where, node) || strtoul(job, NULL, 10) != job_id)
		return false;
	/* "-5" is the batch step's, in some releases; in others it has none */
	if (!step)
		return step_id > STEP_MAX_NORMAL;
	return (uint32_t)strtoll(step, NULL, 10) == step_id;
}

static pid_t session_of(const char *pid)
{
	return getsid((pid_t)atoi(pid));
}

/* The first process of a container may never reap one that has ended. */
static bool has_ended(pid_t pid)
{
	struct proc_stat st;

	return !proc_stat_read(pid, &st) || st.state == 'Z';
}

/* Root's, so that no user's program can pass for one. */
static bool is_step_daemon(pid_t pid)
{
	static const char name[] = "/slurmstepd";
	char path[64], exe[4096], *p;
	struct stat st;
	ssize_t n;

	snprintf(path, sizeof path, "/proc/%d/exe", (int)pid);
	n = readlink(path, exe, sizeof exe - 1);
	exe[n > 0 ? n : 0] = 0;
	p = strrchr(exe, '/');                  /* " (deleted)" may follow after an upgrade */
	*strrchr(path, '/') = 0;
	return p && !strncmp(p, name, sizeof name - 1) && !stat(path, &st) && st.st_uid == 0;
}

/* A machine that serves two clusters may have a job and a node of the same names in both: what
 * is below a step daemon has somebody who looks after it. */
static bool has_step_daemon(pid_t pid)
{
	struct proc_stat st;

	for (int depth = 0; pid > 1 && depth < 1000 && proc_stat_read(pid, &st); depth++) {
		pid = st.ppid;
		if (pid > 1 && is_step_daemon(pid))
			return true;
	}
	return false;
}

static bool orphan_found(const char *pid, const struct step *s, char *env)
{
	char path[280];
	ssize_t n;
	int fd;

	if (s->pid > 0 && session_of(pid) == s->pid)
		return atoi(pid) != s->pid;     /* that is the dead one itself */
	snprintf(path, sizeof path, "/proc/%s/environ", pid);
	fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return false;
	n = read(fd, env, ENVIRON_MAX);
	close(fd);
	if (n <= 0)
		return false;
	env[n] = 0;
	return orphan_belongs(env, (size_t)n, s->d->site->name, s->job_id, s->step_id) &&
		!has_step_daemon((pid_t)atoi(pid));
}

/* How many were there; with living, without those that have ended and are not reaped yet. */
static unsigned tasks_kill(const struct step *s, bool living)
{
	char *env = mem_alloc(ENVIRON_MAX + 1);
	DIR *proc = opendir("/proc");
	struct dirent *f;
	unsigned killed = 0;

	while (proc && (f = readdir(proc)))
		if (isdigit((unsigned char)f->d_name[0]) && orphan_found(f->d_name, s, env) &&
		    kill((pid_t)atoi(f->d_name), SIGKILL) == 0)
			killed += !living || !has_ended((pid_t)atoi(f->d_name));
	if (proc)
		closedir(proc);
	free(env);
	return killed;
}

/* With proctrack/cgroup they are found wherever they went; and nobody else removes the
 * step's groups. */
static unsigned group_kill(const struct step *s, bool remove)
{
	const struct cgroups *g = &s->d->site->cgroup.groups;
	struct cgroup_step name = { .uid = s->uid == NO_VAL ? cgroup_job_owner(g, s->job_id) : s->uid,
				    .job_id = s->job_id };

	cgroup_step_name(&name, s->step_id, s->het_comp);
	return cgroup_kill(g, &name, remove);
}

static void batch_report(const struct step *s, int status)
{
	struct daemon *d = s->d;
	struct ctld_call *c = ctld_call_new(d, REQUEST_COMPLETE_BATCH_SCRIPT);
	struct complete_batch_script_msg *m = arena_alloc(&c->mem, sizeof *m);

	wire_init(&complete_batch_script_msg_desc, m);
	m->step_id.job_id = s->job_id;
	m->step_id.sluid = s->sluid;
	m->step_id.step_id = STEP_BATCH;
	m->job_rc = (uint32_t)status;
	m->node_name = arena_strdup(&c->mem, d->site->name);
	c->body = m;
	c->insist = true;
	ctld_call_start(c);
}

static void step_report(const struct step *s, int status)
{
	struct ctld_call *c = ctld_call_new(s->d, REQUEST_STEP_COMPLETE);
	struct step_complete_msg *m = arena_alloc(&c->mem, sizeof *m);

	wire_init(&step_complete_msg_desc, m);
	m->step_id.job_id = s->job_id;
	m->step_id.sluid = s->sluid;
	m->step_id.step_id = s->step_id;
	m->step_id.step_het_comp = s->het_comp;
	m->range_first = m->range_last = s->node_rank;
	m->step_rc = (uint32_t)status;
	c->body = m;
	c->insist = true;
	ctld_call_start(c);
}

/* The socket and the directory of its MPI server. */
static void mpi_files_remove(const struct step *s)
{
	const struct site *site = s->d->site;
	char *door = mem_printf("stepd.mpi.%s.%u.%u.*", site->name, s->job_id, s->step_id);
	char *own = mem_printf("pmi[2x].%u.%u", s->job_id, s->step_id);
	DIR *dir = opendir(site->spool_dir);
	struct dirent *f;

	while (dir && (f = readdir(dir)))
		if (!fnmatch(door, f->d_name, 0))
			(void)unlinkat(dirfd(dir), f->d_name, 0);
		else if (!fnmatch(own, f->d_name, 0))
			spool_remove(site->spool_dir, f->d_name);
	if (dir)
		closedir(dir);
	free(door);
	free(own);
}

unsigned orphan_clean(const struct step *s)
{
	char files[512];
	unsigned n = 0;

	/* again, for one may have been forking */
	for (int turn = 0, last = 1; turn < 5 && last && s->step_id != STEP_EXTERN; turn++)
		n += (unsigned)(last = (int)(tasks_kill(s, false) + group_kill(s, false)));
	(void)group_kill(s, true);
	stepd_container_dir(files, sizeof files, s->d->site->name, s->job_id, s->step_id, s->het_comp);
	spool_remove(s->d->site->spool_dir, files);
	mpi_files_remove(s);
	return n;
}

bool orphan_remains(const struct step *s)
{
	return (s->step_id != STEP_EXTERN && tasks_kill(s, true)) || group_kill(s, false);
}

void orphan_drain(struct step *s)
{
	char name[STEP_NAME], reason[128];

	if (s->drained)
		return;
	s->drained = true;
	(void)step_name(s->job_id, s->step_id, s->het_comp, name);
	log_error("step %s has processes that do not end with signals", name);
	snprintf(reason, sizeof reason, "%s (JobId=%u StepId=%s)", err_str(E_D_KILL_TASK_FAILED), s->job_id, strchr(name, '.') + 1);
	ctld_drain(s->d, reason);
}

void orphan_step(const struct step *s)
{
	unsigned n = orphan_clean(s);
	char name[STEP_NAME];

	log_error("slurmstepd of step %s was killed; %u of its processes were ended",
		  step_name(s->job_id, s->step_id, s->het_comp, name), n);
	if (s->step_id == STEP_BATCH)
		batch_report(s, SIGKILL);
	else if (s->node_rank != NO_VAL)
		step_report(s, STEP_RC_ORPHANED);
}
