/* SPDX-License-Identifier: Apache-2.0
 *
 * What the living processes of a step use, task by task.
 *
 * Processor time counts children that have ended, too.  Memory of a task with one process is
 * its resident memory, with the peak that the kernel remembers; where processes fork, pages that
 * they share are counted once (PSS), for their sum would say many times what the node gave.
 * JobAcctGatherParams=UsePss divides shared pages for any task, NoShared leaves them out; the kernel
 * remembers no peak of either.  Without these words a task's control group, if it has one, tells its memory. */
#include <fcntl.h>
#include <linux/kcmp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#include "conf/suboptions.h"
#include "slurmd/site/cpufreq.h"
#include "slurmd/stepd/step.h"
#include "slurmd/stepd/track/acct.h"
#include "slurmd/stepd/track/cgroup.h"
#include "slurmd/stepd/track/proc.h"

/* At most a thousandth of a processor is spent on looking. */
#define COST_FACTOR 1000
#define SOONEST_MS 100

static size_t file_read(pid_t pid, const char *name, char *buf, size_t size)
{
	char path[64];
	ssize_t n;
	int fd;

	(void)snprintf(path, sizeof path, "/proc/%d/%s", (int)pid, name);
	fd = open(path, O_RDONLY | O_CLOEXEC);
	n = fd < 0 ? 0 : read(fd, buf, size - 1);
	if (fd >= 0)
		close(fd);
	buf[n > 0 ? n : 0] = '\0';
	return n > 0 ? (size_t)n : 0;
}

/* The number behind a word at the beginning of a line; 0: it is not there. */
static uint64_t file_number(const char *text, const char *word)
{
	const char *p = strstr(text, word);

	return p ? strtoull(p + strlen(word), NULL, 10) : 0;
}

/* Sums over one task's processes. */
struct use {
	uint64_t rss, vsize, rd, wr, pages, utime, stime;
	uint64_t peak;                  /* of the largest process, ever */
	uint64_t pss;                   /* with what is shared divided */
	uint64_t own;                   /* without files and shared memory */
	uint32_t processes;
	uint64_t busiest;               /* ticks of the process that has used most, */
	uint32_t processor;             /* and where that ran last */
	bool grouped;                   /* its control group has told its memory */
	uint64_t largest;               /* share of one process that is still there */
	uint64_t gone;                  /* memory of those that ended meanwhile, which others may have told as theirs alone */
};

static void use_add(struct use *u, const struct proc *p)
{
	char text[4096];
	uint64_t peak;

	if (!u->processes++ || p->st.utime_ticks + p->st.stime_ticks > u->busiest) {
		u->busiest = p->st.utime_ticks + p->st.stime_ticks;
		u->processor = p->st.processor;
	}
	u->rss += p->st.rss;
	u->vsize += p->st.vsize;
	u->pages += p->st.pages;
	u->utime += p->st.utime_ticks;
	u->stime += p->st.stime_ticks;
	if (file_read(p->pid, "io", text, sizeof text)) {
		u->rd += file_number(text, "rchar: ");
		u->wr += file_number(text, "wchar: ");
	}
	if (file_read(p->pid, "status", text, sizeof text)) {
		peak = file_number(text, "\nVmHWM:") << 10;
		u->own += file_number(text, "\nRssAnon:") << 10;
		u->peak = peak > u->peak ? peak : u->peak;
	}
}

static uint64_t share_of(const struct proc *p)
{
	char text[2048];

	/* A container's root may not read that file, and kernels before 4.14 have none. */
	return file_read(p->pid, "smaps_rollup", text, sizeof text) ? file_number(text, "\nPss:") << 10 : p->st.rss;
}

/* A process gives its memory back before it is a zombie, and has no size from then on. */
static bool is_over(pid_t pid)
{
	struct proc_stat st;

	return !proc_stat_read(pid, &st) || !st.vsize;
}

/* A child of vfork() or posix_spawn() lives in the memory of its parent until it starts a program, and
 * /proc tells all of that memory for both. */
static bool is_guest(const struct proc *p, const struct proc *parent)
{
	return parent && parent->st.vsize == p->st.vsize &&
		syscall(SYS_kcmp, p->pid, parent->pid, KCMP_VM, 0UL, 0UL) == 0;
}

static struct timeval ticks_time(uint64_t ticks, uint64_t hz)
{
	return (struct timeval){ (time_t)(ticks / hz),
				 (suseconds_t)(ticks % hz * 1000000 / hz) };
}

static uint64_t sample_more(uint64_t a, uint64_t b)
{
	return a > b ? a : b;
}

#define GATHERS(s, word) conf_sub_set((s)->conf, CONF_SUB(jobacctgatherparams, word))

static bool counts_shared_whole(const struct step *s)
{
	return !GATHERS(s, UsePss) && !GATHERS(s, NoShared);
}

uint64_t acct_peak(const struct step *s, uint64_t resident)
{
	return counts_shared_whole(s) ? resident : 0;
}

/* True: the group has told the task's memory. */
static bool group_keep(const struct step *s, struct task *t)
{
	cgroup_task_time(t);
	if (!counts_shared_whole(s) || !cgroup_task_memory(t, &t->rss))
		return false;
	t->max_rss = sample_more(t->max_rss, t->rss);
	return true;
}

void acct_sample_groups(struct step *s)
{
	for (uint32_t i = 0; i < s->task_count; i++)
		(void)group_keep(s, &s->tasks[i]);
}

static void use_add_share(struct use *u, const struct proc *p, uint64_t share)
{
	if (is_over(p->pid)) {
		u->gone += p->st.rss;
		return;
	}
	u->pss += share;
	u->largest = sample_more(u->largest, share);
}

/* What the task's processes have at least: OverMemoryKill goes by it. */
static uint64_t use_divided(const struct use *u)
{
	return sample_more(u->largest, u->pss > u->gone ? u->pss - u->gone : 0);
}

static bool use_is_divided(const struct step *s, const struct use *u)
{
	return GATHERS(s, UsePss) || (u->processes > 1 && !u->grouped && !GATHERS(s, NoShared));
}

/* AveCPUFreq: the time that a task has used since the last look counts at the speed of this one. */
static void speed_keep(struct task *t, const struct use *u)
{
	uint64_t ticks = sample_more(t->ticks, u->utime + u->stime);
	uint32_t khz = ticks > t->ticks || !t->khz ? cpufreq_now(u->processor) : t->khz;

	t->khz_ticks += (ticks - t->ticks) * khz;
	t->ticks = ticks;
	t->khz = ticks ? (uint32_t)(t->khz_ticks / ticks) : khz;
}

static void use_keep(const struct step *s, struct task *t, const struct use *u)
{
	uint64_t hz = (uint64_t)sysconf(_SC_CLK_TCK), peak = acct_peak(s, u->peak);

	if (!u->grouped) {
		t->rss = use_is_divided(s, u) ? use_divided(u) : GATHERS(s, NoShared) ? u->own : u->rss;
		t->max_rss = sample_more(t->max_rss, t->rss);
	}
	t->max_rss = sample_more(t->max_rss, peak);
	if (s->kind != KIND_EXTERN)
		speed_keep(t, u);
	t->vsize = u->vsize;
	t->max_vsize = sample_more(t->max_vsize, u->vsize);
	t->pages = sample_more(t->pages, u->pages);
	t->read_bytes = sample_more(t->read_bytes, u->rd);
	t->write_bytes = sample_more(t->write_bytes, u->wr);
	if (t->reaped)
		return;
	t->rusage.ru_utime = ticks_time(u->utime, hz);
	t->rusage.ru_stime = ticks_time(u->stime, hz);
}

/* A process that has lost its parents belongs to the task in whose control group it is, or else to the first. */
static uint32_t task_of_orphan(const struct task *tasks, uint32_t count, pid_t pid)
{
	char text[4096];
	uint64_t gtid;

	if (count < 2 || !cgroup_times_tasks() || !file_read(pid, "cgroup", text, sizeof text))
		return 0;
	gtid = file_number(text, "/task_");
	for (uint32_t i = 0; i < count; i++)
		if (tasks[i].gtid == gtid)
			return i;
	return 0;
}

/* The task whose process this is, or is an ancestor. */
static uint32_t task_of(const struct task *tasks, uint32_t count, const struct proc *v, uint32_t n,
			const struct proc *p)
{
	pid_t pid = p->pid;

	for (int depth = 0; p && depth < 1000; depth++) {
		for (uint32_t i = 0; i < count; i++)
			if (tasks[i].pid == p->pid)
				return i;
		p = proc_find(v, n, p->st.ppid);
	}
	return task_of_orphan(tasks, count, pid);
}

void acct_sample(struct step *s)
{
	bool logins = s->kind == KIND_EXTERN;
	struct task *tasks = logins ? s->logins : s->tasks;
	uint32_t count = logins ? s->login_count : s->task_count;
	struct use *use = mem_zalloc(((size_t)count + 1) * sizeof *use);
	struct pid_list mine;
	struct proc *v;
	uint32_t n = proc_snapshot(&v), *owner;
	uint64_t *share;

	acct_moved_sample();
	proc_list_of(v, n, &mine);
	owner = mem_zalloc((mine.n + 1) * sizeof *owner);
	share = mem_zalloc((mine.n + 1) * sizeof *share);
	for (uint32_t i = 0; i < mine.n; i++) {
		const struct proc *p = proc_find(v, n, mine.v[i]);
		bool counts = p && p->st.vsize && !is_guest(p, proc_find(v, n, p->st.ppid));

		owner[i] = counts ? task_of(tasks, count, v, n, p) : count;
		if (owner[i] < count)
			use_add(&use[owner[i]], p);
	}
	for (uint32_t i = 0; i < count; i++) {
		if (!use[i].processes)
			tasks[i].rss = tasks[i].vsize = 0;
		use[i].grouped = group_keep(s, &tasks[i]);
	}
	for (uint32_t i = 0; i < mine.n; i++)
		if (owner[i] < count && use_is_divided(s, &use[owner[i]]))
			share[i] = share_of(proc_find(v, n, mine.v[i]));
	for (uint32_t i = 0; i < mine.n; i++)
		if (owner[i] < count && use_is_divided(s, &use[owner[i]]))
			use_add_share(&use[owner[i]], proc_find(v, n, mine.v[i]), share[i]);
	for (uint32_t i = count; i-- > 0;)
		if (tasks[i].pid && use[i].processes)
			use_keep(s, &tasks[i], &use[i]);
		else if (logins)
			acct_login_ended(s, i);
	free(share);
	free(owner);
	free(mine.v);
	free(v);
	free(use);
}

static long sample_ms(clockid_t clock)
{
	struct timespec t;

	(void)clock_gettime(clock, &t);
	return t.tv_sec * 1000 + t.tv_nsec / 1000000;
}

long acct_sample_next(struct step *s, long most_ms)
{
	static long begun;
	long cpu = sample_ms(CLOCK_THREAD_CPUTIME_ID), now = sample_ms(CLOCK_MONOTONIC), next;

	if (!begun)
		begun = now;
	else
		acct_sample(s);
	next = (sample_ms(CLOCK_THREAD_CPUTIME_ID) - cpu) * COST_FACTOR;
	if (next < (now - begun) / 20)
		next = (now - begun) / 20;
	return next < SOONEST_MS ? SOONEST_MS : next < most_ms ? next : most_ms;
}
