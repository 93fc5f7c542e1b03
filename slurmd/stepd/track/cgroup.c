/* SPDX-License-Identifier: Apache-2.0
 *
 * See cgroup.h, and slurmd/cgroup/group.h for where the groups are.  What fails here
 * goes to the node's log: the user's stderr is not the place for it. */
#include "slurmd/stepd/track/cgroup.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "conf/keys.h"
#include "daemon/process.h"
#include "slurmd/cgroup/devices.h"
#include "slurmd/cgroup/used.h"
#include "slurmd/stepd/given/gresdev.h"
#include "wire/base/log.h"
#include "wire/proto/alloc.h"
#include "wire/proto/cred.h"
#include "wire/proto/step.h"
#include "wire/states.h"

static struct cgroups groups;
/* Where the step's group is for each kind; NULL: it has none.  Kinds of one tree have the
 * same pointer: in version 2 all. */
static char *group[CG_KINDS];
static bool required;
static bool per_task;           /* each task is measured in a group of its own */

static bool unified(void)
{
	return groups.version == 2;
}

static bool measures(int k)
{
	return k == CG_MEMORY_USE || k == CG_CPU_USE;
}

static bool put(const char *dir, const char *file, const char *text)
{
	if (cgroup_write(dir, file, text))
		return true;
	if (errno != ESRCH)             /* a process that has ended is no loss */
		log_info("cgroup: cannot write %s to %s/%s: %s", text, dir, file, strerror(errno));
	return false;
}

/* ---- limits ------------------------------------------------------------- */

static uint64_t percent_of(uint64_t bytes, double percent)
{
	return (uint64_t)((double)bytes * percent / 100);
}

static uint64_t between(uint64_t v, uint64_t least, uint64_t most)
{
	return v < least ? least : v > most ? most : v;
}

static bool put_number(const char *dir, const char *file, uint64_t n)
{
	char text[32];

	(void)snprintf(text, sizeof text, "%llu", (unsigned long long)n);
	return put(dir, file, text);
}

/* Limits in bytes of somebody who was given mb (0: no limit of his own) on a node with
 * node_mb. */
struct memory {
	uint64_t ram, soft, both;       /* both: with swap */
};

static struct memory memory_of(const struct conf_cgroup *c, uint64_t mb, uint64_t node_mb)
{
	uint64_t given = (mb ? mb : node_mb) << 20, least = c->minramspace << 20,
		 most = percent_of(node_mb << 20, c->maxrampercent);
	/* with ConstrainSwapSpace alone it is the sum that counts */
	double allowed = c->constrainramspace && mb ? c->allowedramspace : 100;
	struct memory m;

	most = most > least ? most : least;
	m.ram = between(percent_of(given, allowed), least, most);
	m.soft = between(given, least, m.ram);
	m.both = between(m.ram + percent_of(given, c->allowedswapspace), m.ram,
			 most + percent_of(node_mb << 20, c->maxswappercent));
	if (!c->constrainramspace)
		m.ram = m.both;
	return m;
}

/* False: the limit of RAM was refused.  A kernel that does not count swap was told of when slurmd started. */
static bool memory_limit(const struct step *s, const char *dir, uint64_t mb)
{
	const struct conf_cgroup *c = &s->conf->cgroup;
	const struct conf_node *n = conf_node_find(s->conf, s->start.node_name);
	struct memory m = memory_of(c, mb, n && n->real_memory_mb ? n->real_memory_mb :
				    (uint64_t)sysconf(_SC_PHYS_PAGES) * (uint64_t)sysconf(_SC_PAGESIZE) >> 20);
	const char *ram = unified() ? "memory.max" : "memory.limit_in_bytes";
	bool good = put_number(dir, ram, m.ram);

	/* version 1 counts memory and swap together, and takes no limit of RAM above that of both */
	if (c->constrainswapspace && put_number(dir, cgroup_swap_file(&groups), unified() ? m.both - m.ram : m.both) && !good)
		good = put_number(dir, ram, m.ram);
	/* version 2 has no soft limit: above memory.high a process is slowed down until it stands, and never killed */
	if (good && m.soft < m.ram && !unified())
		(void)put_number(dir, "memory.soft_limit_in_bytes", m.soft);
	if (c->constrainswapspace && !unified() && s->conf->cgroup_origin[CONF_CGROUP_KEY_memoryswappiness].text)
		(void)put_number(dir, "memory.swappiness", between(c->memoryswappiness, 0, 100));
	return good;
}

/* The job's group has a limit too: its script and its steps share what it was given. */
bool cgroup_memory(const struct step *s, uint64_t job_mb, uint64_t step_mb)
{
	char *job;
	bool good;

	if (!group[CG_MEMORY])
		return true;
	job = cgroup_of_job(&groups, group[CG_MEMORY]);
	good = memory_limit(s, job, job_mb) && memory_limit(s, group[CG_MEMORY], step_mb);
	free(job);
	return good;
}

/* --oom-kill-step: where one process of a step finds no memory, the kernel ends all of them. */
static void together(const struct step *s)
{
	const char *dir = group[CG_MEMORY];

	if (!dir || !unified() || !(s->launch ? s->launch->oom_kill_step : s->batch && s->batch->oom_kill_step))
		return;
	(void)put(dir, "memory.oom.group", "1");
}

/* "0,1,4,": the kernel takes a comma at the end.  False with errno. */
static bool cpus_write(const char *dir, const cpu_set_t *set)
{
	char text[CPU_SETSIZE * sizeof "1023"] = "";
	size_t len = 0;

	for (int i = 0; i < CPU_SETSIZE; i++)
		if (CPU_ISSET(i, set))
			len += (size_t)snprintf(text + len, sizeof text - len, "%d,", i);
	return cgroup_write(dir, "cpuset.cpus", text);
}

/* A group of version 1 gets no CPU that the one above lacks, and an earlier run may have left the job's with others. */
static bool job_cores_widen(const char *job)
{
	char *above = mem_printf("%s/..", job);
	bool good = !unified() && cgroup_inherit(job, above);

	free(above);
	return good;
}

/* The step's group is the fence.  The job's is where monitors look which cores the job has. */
static bool cores_limit(const struct step *s)
{
	const char *dir = group[CG_CPUSET];
	cpu_set_t own, all;
	char *job;
	bool good;

	if (!dir || !step_cpus_given(s, &own) || !CPU_COUNT(&own))
		return true;
	job = cgroup_of_job(&groups, dir);
	good = cpus_write(dir, &own) || (job_cores_widen(job) && cpus_write(dir, &own));
	if (!good)
		log_info("cgroup: cannot write %s/cpuset.cpus: %s", dir, strerror(errno));
	if (step_cpus_of_job(s, &all)) {
		CPU_OR(&all, &all, &own);
		/* EBUSY: another step is starting and still has all CPUs; it will write the job's itself */
		if (!cpus_write(job, &all) && errno != EBUSY)
			log_info("cgroup: cannot write %s/cpuset.cpus: %s", job, strerror(errno));
	}
	free(job);
	return good;
}

static void own_devices_allow(const char *dir, const struct gres_files *f)
{
	if (!unified() && !cgroup_allow(dir, f->own, f->own_count))
		log_info("cgroup: %s cannot be given its devices: %s", dir, strerror(errno));
}

static bool devices_limit(const char *dir, const struct step *s, const struct task *t)
{
	struct gres_files f = gres_files(s, t);
	bool good = cgroup_deny(&groups, dir, f.denied, f.denied_count);

	if (!good)
		log_error("devices cannot be kept from %s: %s", s->name, strerror(errno));
	own_devices_allow(dir, &f);
	gres_files_free(&f);
	return good;
}

/* Monitors find a job's GPUs by trying them from inside its group. */
static void job_devices_limit(const struct step *s)
{
	struct gres_files f = gres_files_of_job(s);
	char *job = cgroup_of_job(&groups, group[CG_DEVICES]);

	own_devices_allow(job, &f);
	if ((f.denied_count || f.own_count) && !cgroup_deny_job(&groups, job, f.denied, f.denied_count))
		log_info("cgroup: devices cannot be kept from %s: %s", job, strerror(errno));
	free(job);
	gres_files_free(&f);
}

/* ---- the groups ----------------------------------------------------------- */

/* A process that has outlived the job's last run keeps a group of this name.  That group has counted the last run's
 * OOM kills, and allows only its GPUs.  Where the Prolog runs in the extern step's groups, slurmd has cleared those. */
static void earlier_run_clear(const struct step *s, const struct cgroup_step *name)
{
	if (!s->cred || !s->cred->job_restart_cnt || (s->kind == KIND_EXTERN && s->conf->prologflags & PROLOG_FLAG_RUN_IN_JOB))
		return;
	if (cgroup_kill(&groups, name, true))
		log_info("cgroup: processes of an earlier run of %s were killed", s->name);
}

static void groups_make(const struct step *s)
{
	struct cgroup_step name = { .uid = s->uid, .job_id = s->id.job_id };

	cgroup_step_name(&name, s->id.step_id, s->id.step_het_comp);
	earlier_run_clear(s, &name);
	for (int k = 0; k < CG_KINDS; k++) {
		char *first = k == CG_MEMORY_USE ? group[CG_MEMORY] : NULL;

		if (!(groups.have & 1u << k))
			continue;
		for (int i = 0; unified() && i < k && !first; i++)
			first = group[i];
		group[k] = first ? first : cgroup_make(&groups, (enum cgroup_kind)k, &name);
		if (!group[k])
			log_error("cgroup: no group for %s: %s", cgroup_kind_name((enum cgroup_kind)k),
				  strerror(errno));
	}
}

/* Kinds may share a group.  True for the first of them, so that each group is visited once. */
static bool leads_tree(int k)
{
	for (int i = 0; i < k; i++)
		if (group[i] == group[k])
			return false;
	return group[k];
}

/* Who names a version in cgroup.conf relies on the groups; with autodetect a step runs without what is not to be had. */
static bool good_enough(bool good)
{
	return good || !required;
}

bool cgroup_open(const struct step *s)
{
	bool good;

	groups = (struct cgroups){
		.version = s->start.cgroup_version, .have = s->start.cgroup_have,
		.root = s->start.cgroup_root ? s->start.cgroup_root : "",
		.mount = s->start.cgroup_mount ? s->start.cgroup_mount : "",
		.control = s->start.cgroup_control ? s->start.cgroup_control : "",
	};
	required = s->conf->cgroup.cgroupplugin && strstr(s->conf->cgroup.cgroupplugin, "/v");
	if (!groups.version || !groups.have)
		return true;
	if (unified()) {                /* whatever becomes of slurmd's own group */
		char *system = mem_printf("%s/system", groups.root), pid[16];

		(void)snprintf(pid, sizeof pid, "%d", (int)getpid());
		(void)put(system, "cgroup.procs", pid);
		free(system);
	}
	groups_make(s);
	good = cgroup_memory(s, s->job_mem_mb, s->mem_mb);
	together(s);
	good &= cores_limit(s);
	if (group[CG_DEVICES]) {
		job_devices_limit(s);
		good &= devices_limit(group[CG_DEVICES], s, NULL);
	}
	for (int k = 0; k < CG_KINDS; k++)
		good &= group[k] || !(groups.have & 1u << k) || measures(k);
	/* what a login has taken before its adoption is charged elsewhere */
	per_task = s->kind != KIND_EXTERN && (group[CG_MEMORY_USE] || group[CG_CPU_USE]);
	if (per_task && unified() && group[CG_MEMORY_USE])
		(void)put(group[CG_MEMORY_USE], "cgroup.subtree_control", "+memory");
	return good_enough(good);
}

static bool add_to(const char *dir, pid_t pid)
{
	char text[16];

	(void)snprintf(text, sizeof text, "%d", (int)pid);
	return put(dir, "cgroup.procs", text);
}

bool cgroup_confines(void)
{
	return group[CG_CPUSET];
}

/* The group of a task below the step's; without t, that of the step's other processes.  Heap. */
static char *task_path(int k, const struct task *t)
{
	return t ? mem_printf("%s/task_%u", group[k], t->gtid) : mem_printf("%s/task_special", group[k]);
}

/* fenced: the task's step, if the task has fewer devices than that. */
static bool add_below(int k, pid_t pid, const struct task *t, const struct step *fenced)
{
	char *dir = task_path(k, t);
	bool good = process_mkdir(dir) == 0 || errno == EEXIST;

	if (good) {
		good = !fenced || devices_limit(dir, fenced, t);
		good &= add_to(dir, pid);
	} else {
		log_info("cgroup: cannot make %s: %s", dir, strerror(errno));
		good = add_to(group[k], pid) && !fenced;
	}
	free(dir);
	return good;
}

bool cgroup_add(pid_t pid)
{
	bool good = true;

	/* in version 2 a group whose children have controllers holds no processes itself */
	for (int k = 0; k < CG_KINDS; k++)
		if (leads_tree(k))
			good &= per_task && unified() ? add_below(k, pid, NULL, NULL) : add_to(group[k], pid);
	return good_enough(good);
}

bool cgroup_add_task(const struct step *s, const struct task *t)
{
	bool good = true;

	for (int k = 0; k < CG_KINDS; k++) {
		if (!leads_tree(k))
			continue;
		if (group[k] == group[CG_DEVICES] && gres_devices_differ(s, t))
			good &= add_below(k, t->pid, t, s);
		else if (group[k] == group[CG_MEMORY_USE] || group[k] == group[CG_CPU_USE])
			good &= add_below(k, t->pid, t, NULL);
		else
			good &= add_to(group[k], t->pid);
	}
	return good_enough(good);
}

/* Processes may outlive a step that no group tracks.  They stay behind its fences, but leave a group that only measures. */
static void survivors_release(int k)
{
	char *outside = unified() ? mem_printf("%s/system", groups.root) : mem_printf("%s/%s", groups.mount, cgroup_kind_name((enum cgroup_kind)k));
	pid_t *v = NULL;
	uint32_t n = 0;

	cgroup_pids(group[k], &v, &n);
	for (uint32_t i = 0; i < n; i++)
		(void)add_to(outside, v[i]);
	free(v);
	free(outside);
}

void cgroup_close(void)
{
	for (int k = CG_KINDS; k-- > 0;) {
		if (leads_tree(k)) {
			if (measures(k) && !cgroup_tracks())
				survivors_release(k);
			cgroup_remove(group[k]);
			free(group[k]);
		}
		group[k] = NULL;
	}
}

/* ---- what was used ---------------------------------------------------------- */

unsigned cgroup_oom_kills(const struct task *tasks, uint32_t count)
{
	unsigned n;

	if (!group[CG_MEMORY])
		return 0;
	n = cgroup_oom_count(&groups, group[CG_MEMORY]);
	for (uint32_t i = 0; i < count && !unified() && group[CG_MEMORY_USE]; i++) {
		char *dir = task_path(CG_MEMORY_USE, &tasks[i]);

		n += cgroup_oom_count(&groups, dir);
		free(dir);
	}
	return n;
}

void cgroup_task_time(struct task *t)
{
	char *dir = cgroup_times_tasks() ? task_path(CG_CPU_USE, t) : NULL;

	if (dir)
		(void)cgroup_used_time(&groups, dir, &t->group_user_usec, &t->group_sys_usec);
	free(dir);
}

bool cgroup_task_memory(const struct task *t, uint64_t *bytes)
{
	char *dir = per_task && group[CG_MEMORY_USE] ? task_path(CG_MEMORY_USE, t) : NULL;
	bool good = dir && cgroup_used_memory(&groups, dir, bytes);

	free(dir);
	return good;
}

bool cgroup_times_tasks(void)
{
	return per_task && group[CG_CPU_USE];
}

/* ---- which processes -------------------------------------------------------- */

bool cgroup_tracks(void)
{
	return group[CG_FREEZER] != NULL;
}

void cgroup_list(pid_t **v, uint32_t *n)
{
	cgroup_pids(group[CG_FREEZER], v, n);
}

bool cgroup_freeze(bool still)
{
	if (unified())
		return put(group[CG_FREEZER], "cgroup.freeze", still ? "1" : "0");
	return put(group[CG_FREEZER], "freezer.state", still ? "FROZEN" : "THAWED");
}
