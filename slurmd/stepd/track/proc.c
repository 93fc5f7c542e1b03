/* SPDX-License-Identifier: Apache-2.0
 *
 * The processes of the step: everything below us in the process tree.  With
 * ProctrackType=proctrack/linuxproc an orphan leaves the tree, as in stock
 * (a worker left behind on purpose survives its step); for other types we
 * are the reaper of orphans, so nothing gets away. */
#include <ctype.h>
#include <dirent.h>
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "slurmd/stepd/track/cgroup.h"
#include "slurmd/stepd/track/proc.h"
#include "slurmd/stepd/step.h"

static pid_t spared[5];         /* 0 none */
static struct pid_list shielded;

void proc_spare(pid_t pid)
{
	size_t i = 0;

	while (i + 1 < sizeof spared / sizeof *spared && spared[i])
		i++;
	spared[i] = pid;
}

void proc_gone(pid_t pid)
{
	for (size_t i = 0; i < sizeof spared / sizeof *spared; i++)
		if (spared[i] == pid)
			spared[i] = 0;
	for (uint32_t i = shielded.n; i-- > 0;)
		if (shielded.v[i] == pid)
			shielded.v[i] = shielded.v[--shielded.n];
}

static int proc_cmp(const void *a, const void *b)
{
	const struct proc *x = a, *y = b;

	return x->pid < y->pid ? -1 : x->pid > y->pid;
}

uint32_t proc_snapshot(struct proc **out)
{
	struct proc *v = NULL;
	uint32_t n = 0, cap = 0;
	DIR *d = opendir("/proc");
	struct dirent *de;

	while (d && (de = readdir(d))) {
		struct proc p;

		if (!isdigit((unsigned char)de->d_name[0]))
			continue;
		p.pid = (pid_t)strtol(de->d_name, NULL, 10);
		if (!proc_stat_read(p.pid, &p.st) || p.st.state == 'Z' || p.st.state == 'X')
			continue;
		if (n == cap) {
			cap = cap ? cap * 2 : 256;
			v = mem_realloc(v, cap * sizeof *v);
		}
		v[n++] = p;
	}
	if (d)
		closedir(d);
	if (n)
		qsort(v, n, sizeof *v, proc_cmp);
	*out = v;
	return n;
}

const struct proc *proc_find(const struct proc *v, uint32_t n, pid_t pid)
{
	struct proc key = { .pid = pid };

	return n ? bsearch(&key, v, n, sizeof *v, proc_cmp) : NULL;
}

static void list_add(struct pid_list *l, pid_t pid)
{
	if (l->n == l->cap) {
		l->cap = l->cap ? l->cap * 2 : 16;
		l->v = mem_realloc(l->v, l->cap * sizeof *l->v);
	}
	l->v[l->n++] = pid;
}

/* Processes that came from elsewhere: known by their start, for numbers are given
 * again. */
static struct adopted {
	pid_t pid;
	uint64_t start_ticks;
} *adopted;
static uint32_t adopted_count;

static uint64_t start_ticks(pid_t pid)
{
	struct proc_stat st;

	return proc_stat_read(pid, &st) ? st.start_ticks : 0;
}

bool proc_adopt(pid_t pid)
{
	uint64_t start = start_ticks(pid);

	if (!start)
		return false;
	adopted = mem_realloc(adopted, (adopted_count + 1) * sizeof *adopted);
	adopted[adopted_count++] = (struct adopted){ pid, start };
	return true;
}

/* Forget those that have ended. */
static void adopted_tidy(void)
{
	uint32_t left = 0;

	for (uint32_t i = 0; i < adopted_count; i++)
		if (start_ticks(adopted[i].pid) == adopted[i].start_ticks)
			adopted[left++] = adopted[i];
	adopted_count = left;
}

static bool is_spared(pid_t pid)
{
	for (size_t i = 0; i < sizeof spared / sizeof *spared; i++)
		if (spared[i] == pid)
			return true;
	return false;
}

/* Is it below top?  The tree is shallow; a loop (pids reused while we read)
 * ends by the depth. */
static bool proc_below(const struct proc *v, uint32_t n, const struct proc *p, pid_t top)
{
	for (int depth = 0; p && !is_spared(p->pid) && depth < 1000; depth++) {
		if (p->st.ppid == top)
			return true;
		p = proc_find(v, n, p->st.ppid);
	}
	return false;
}

static bool proc_ours(const struct proc *v, uint32_t n, const struct proc *p, pid_t me)
{
	bool ours = proc_below(v, n, p, me);

	for (uint32_t i = 0; i < adopted_count && !ours; i++)
		ours = p->pid == adopted[i].pid || proc_below(v, n, p, adopted[i].pid);
	return ours;
}

static int pid_cmp(const void *a, const void *b)
{
	pid_t x = *(const pid_t *)a, y = *(const pid_t *)b;

	return x < y ? -1 : x > y;
}

/* Those of the step's control group that are no descendants of ours. */
static void group_merge(struct pid_list *l)
{
	uint32_t n = 0, left = 0;
	pid_t *v = NULL;

	cgroup_list(&v, &n);
	for (uint32_t i = 0; i < n; i++)
		list_add(l, v[i]);
	free(v);
	if (!l->n)
		return;
	qsort(l->v, l->n, sizeof *l->v, pid_cmp);
	for (uint32_t i = 0; i < l->n; i++)
		if (!left || l->v[i] != l->v[left - 1])
			l->v[left++] = l->v[i];
	l->n = left;
}

void proc_list_of(const struct proc *v, uint32_t n, struct pid_list *out)
{
	pid_t me = getpid();

	*out = (struct pid_list){0};
	adopted_tidy();
	for (uint32_t i = 0; i < n; i++)
		if (proc_ours(v, n, &v[i], me))
			list_add(out, v[i].pid);
	if (cgroup_tracks())
		group_merge(out);
}

void proc_list(struct pid_list *out)
{
	struct proc *v;
	uint32_t n = proc_snapshot(&v);

	proc_list_of(v, n, out);
	free(v);
}

/* Cheap: without children of our own there is no tree. */
bool proc_any(void)
{
	struct pid_list l;
	siginfo_t si = {0};
	bool any;

	if (!cgroup_tracks() && !adopted_count &&
	    waitid(P_ALL, 0, &si, WEXITED | WNOHANG | WNOWAIT) < 0 && errno == ECHILD)
		return false;
	proc_list(&l);
	any = l.n > 0;
	free(l.v);
	return any;
}

static struct pid_list tasks;   /* orphans become our children, too */

void proc_is_task(pid_t pid)
{
	list_add(&tasks, pid);
}

/* proctrack/cgroup sends signals to the tasks alone, and what must reach everybody to
 * everybody; SignalChildrenProcesses=yes sends all of them to all. */
static bool reaches(pid_t pid, int sig, bool children)
{
	bool task = false;

	if (!cgroup_tracks() || children || sig == SIGKILL)
		return true;
	for (uint32_t i = 0; i < tasks.n && !task; i++)
		task = tasks.v[i] == pid;
	return task;
}

/* Processes of one group get a signal together, as from stock's killpg: one after the other, a shell
 * could go on behind its command, which the signal ended, before it has the signal itself. */
struct groups {
	const struct pid_list *l;       /* all that are meant */
	struct pid_list done;
};

/* Is one of those that are spared in this group? */
static bool has_spared(pid_t group)
{
	for (size_t i = 0; i < sizeof spared / sizeof *spared; i++)
		if (spared[i] && getpgid(spared[i]) == group)
			return true;
	return false;
}

static int signal_with_group(struct groups *g, pid_t pid, int sig)
{
	pid_t group = getpgid(pid);

	/* Below us and led by one of them: all of the group are meant. */
	if (adopted_count || group <= 1 || group == getpgid(0) || has_spared(group) ||
	    !bsearch(&group, g->l->v, g->l->n, sizeof group, pid_cmp))
		return kill(pid, sig);
	for (uint32_t i = g->done.n; i-- > 0;)
		if (g->done.v[i] == group)
			return 0;
	list_add(&g->done, group);
	return kill(-group, sig);
}

/* Numbers are given in turn and begin anew: in a sorted list those below our own came last. */
static uint32_t oldest_of(const struct pid_list *l)
{
	pid_t me = getpid();
	uint32_t i = 0;

	while (i < l->n && l->v[i] < me)
		i++;
	return i;
}

void proc_shield(pid_t pid)
{
	list_add(&shielded, pid);
}

bool proc_any_shielded(void)
{
	return shielded.n > 0;
}

void proc_shields_down(void)
{
	shielded.n = 0;
}

static bool behind_shield(const struct proc *v, uint32_t n, pid_t pid)
{
	for (uint32_t i = 0; i < shielded.n; i++)
		if (pid == shielded.v[i] || proc_below(v, n, proc_find(v, n, pid), shielded.v[i]))
			return true;
	return false;
}

/* The processes that get this signal: all but the shielded, which are only suspended and resumed with the step. */
static void addressees_list(int sig, struct pid_list *l)
{
	struct proc *v;
	uint32_t n = proc_snapshot(&v), left = 0;

	proc_list_of(v, n, l);
	for (uint32_t i = 0; i < l->n; i++)
		if (sig == SIGTSTP || sig == SIGSTOP || sig == SIGCONT || !behind_shield(v, n, l->v[i]))
			l->v[left++] = l->v[i];
	l->n = left;
	free(v);
}

/* A process that writes its core file ends by itself; SIGKILL would cut the file short. */
static bool dumps_core(pid_t pid)
{
	char path[64], line[128];
	bool dumps = false;
	FILE *f;

	(void)snprintf(path, sizeof path, "/proc/%d/status", (int)pid);
	f = fopen(path, "re");
	while (f && !dumps && fgets(line, sizeof line, f))
		dumps = !strcmp(line, "CoreDumping:\t1\n");
	if (f)
		fclose(f);
	return dumps;
}

int proc_signal(int sig, bool children)
{
	struct groups g = {0};
	struct pid_list l;
	uint32_t oldest;
	int rc = ESRCH;
	bool singly = cgroup_tracks() && !children;

	if (!proc_any())
		return ESRCH;
	if (cgroup_tracks() && sig == SIGSTOP)
		return cgroup_freeze(true) ? 0 : errno;
	if (cgroup_tracks() && (sig == SIGCONT || sig == SIGKILL))
		(void)cgroup_freeze(false);     /* they could not take it */
	addressees_list(sig, &l);
	for (uint32_t i = 0; i < l.n && sig == SIGKILL && !singly; i++)
		singly = dumps_core(l.v[i]);
	g.l = &l;
	oldest = oldest_of(&l);
	for (uint32_t i = 0; i < l.n; i++) {
		/* The youngest first: a shell sees its command end before it ends.  Not with KILL, which
		 * no shell waits for: the script would go on behind the command that was killed. */
		pid_t pid = l.v[(oldest + (sig == SIGKILL ? i : l.n - 1 - i)) % l.n];

		if (!reaches(pid, sig, children) || (sig == SIGKILL && singly && dumps_core(pid)))
			continue;
		if ((singly ? kill(pid, sig) : signal_with_group(&g, pid, sig)) == 0)
			rc = rc == ESRCH ? 0 : rc;
		else if (errno != ESRCH)
			rc = errno;
	}
	free(g.done.v);
	free(l.v);
	return rc;
}
