/* SPDX-License-Identifier: Apache-2.0
 *
 * See node.h.  The machine may have groups of version 1 or 2, none, a tree that may
 * only be read (a container), or systemd, which owns the tree of version 2 and gives
 * away a part of it when it is asked. */
#include "slurmd/cgroup/node.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "daemon/process.h"
#include "wire/base/strbuf.h"
#include "wire/base/words.h"

#define SCOPE_ASK_MS 60000      /* then slurmd starts without */

/* What a job can do when a kind is missing. */
static const char *const effect[CG_KINDS] = {
	"jobs are followed by their process tree", "jobs are not kept to their memory",
	"jobs are not kept to their cores", "jobs are not kept to their devices",
	"memory is measured by /proc", "processor time is measured by /proc",
};

static bool is_fence(int k)
{
	return k == CG_MEMORY || k == CG_CPUSET || k == CG_DEVICES;
}

static bool is_of_memory(int k)
{
	return k == CG_MEMORY || k == CG_MEMORY_USE;
}

struct finding {
	const struct conf *conf;
	const char *node, *stepd;
	struct arena *mem;
	struct cgroup_node *out;
	struct strbuf gap;
};

static void lack(struct finding *f, enum cgroup_kind k, const char *why)
{
	f->out->groups.have &= ~(1u << k);
	f->out->serious |= is_fence((int)k);
	strbuf_printf(&f->gap, "%s%s: %s", f->gap.len ? "; " : "", why, effect[k]);
}

static void lack_all(struct finding *f, const char *why)
{
	struct strbuf b = { 0 };

	for (int k = 0; k < CG_KINDS; k++)
		if (f->out->groups.have & 1u << k) {
			strbuf_sep(&b, ", ");
			strbuf_add(&b, effect[k]);
			f->out->serious |= is_fence(k);
		}
	strbuf_printf(&f->gap, "%s: %s", why, b.s);
	strbuf_fini(&b);
	f->out->groups.have = 0;
	f->out->groups.version = 0;
}

/* One that is there from before may lie where nothing can be written now. */
static bool dir_make(const char *path)
{
	return (process_mkdir(path) == 0 || errno == EEXIST) && access(path, W_OK) == 0;
}

/* ---- version 1 ------------------------------------------------------------- */

/* CgroupAutomount=yes, of releases up to 22.05 */
static bool tree_mount(const char *dir, const char *name)
{
	return dir_make(dir) && mount("cgroup", dir, "cgroup", MS_NOSUID | MS_NODEV | MS_NOEXEC, name) == 0;
}

static void open_v1(struct finding *f)
{
	struct cgroups *g = &f->out->groups;

	g->root = !f->node ? "slurm" : arena_printf(f->mem, "slurm_%s", f->node);
	for (int k = 0; k < CG_KINDS; k++) {
		const char *name = cgroup_kind_name((enum cgroup_kind)k);
		char *tree = arena_printf(f->mem, "%s/%s", g->mount, name);
		char *top = arena_printf(f->mem, "%s/%s", tree, g->root);

		if (!(g->have & 1u << k))
			continue;
		if (access(tree, F_OK) && !(f->conf->cgroup.cgroupautomount && tree_mount(tree, name))) {
			lack(f, (enum cgroup_kind)k, arena_printf(f->mem, "no control groups for %s%s", name,
				is_of_memory(k) ? " (cgroup_enable=memory on the kernel's command line)" : ""));
			continue;
		}
		if (!dir_make(top) || (k == CG_CPUSET && !cgroup_inherit(top, tree)))
			lack(f, (enum cgroup_kind)k, arena_printf(f->mem, "%s: %s", top, strerror(errno)));
		else if (is_of_memory(k))       /* before Linux 5.11 a limit need not hold for the groups below */
			(void)cgroup_write(top, "memory.use_hierarchy", "1");
	}
}

/* ---- version 2 ------------------------------------------------------------- */

/* A group whose children have controllers holds no processes itself. */
static bool leaf_move(const char *dir)
{
	char *leaf = mem_printf("%s/system", dir), text[16];
	bool good = dir_make(leaf);
	pid_t *v = NULL;
	uint32_t n = 0;

	cgroup_pids_here(dir, &v, &n);
	for (uint32_t i = 0; i < n && good; i++) {
		if (!v[i])              /* of the host: it cannot be moved, and 0 is ourselves */
			continue;
		(void)snprintf(text, sizeof text, "%d", (int)v[i]);
		good = cgroup_write(leaf, "cgroup.procs", text) || errno == ESRCH;
	}
	free(v);
	free(leaf);
	return good;
}

/* The process that keeps a scope alive belongs to nobody.  alive is closed when it or
 * systemd-run ends. */
static void scope_start(struct finding *f, const char *slice, const char *unit, int alive)
{
	char *argv[] = { "systemd-run", "--scope", "--quiet", "--collect",
			 arena_printf(f->mem, "--unit=%s", unit), arena_printf(f->mem, "--slice=%s", slice),
			 "--property=Delegate=yes", "--property=TasksMax=infinity", (char *)f->stepd,
			 "infinity", NULL };
	pid_t pid = fork();

	if (pid == 0) {
		(void)setsid();
		if (fork() == 0) {
			(void)signal(SIGCHLD, SIG_DFL);
			(void)fcntl(alive, F_SETFD, 0);
			execvp(argv[0], argv);
		}
		_exit(0);
	}
	if (pid > 0)
		(void)waitpid(pid, NULL, 0);
}

/* At boot systemd may take many seconds.  It is waited for while systemd-run asks it, and
 * after that as long as SystemdTimeout says. */
static bool scope_wait(const char *path, int alive, uint64_t limit_ms)
{
	struct pollfd asks = { .fd = alive, .events = POLLIN };
	uint64_t after = 0;
	pid_t *v = NULL;
	uint32_t n = 0;

	for (uint64_t ms = 0; ms <= SCOPE_ASK_MS && after <= limit_ms && !n; ms += 10) {
		const struct timespec pause = { 0, 10000000 };

		cgroup_pids(path, &v, &n);
		if (n)
			break;
		if (poll(&asks, 1, 0) > 0)
			after += 10;
		nanosleep(&pause, NULL);
	}
	free(v);
	return n > 0;
}

/* Let controllers through to dir, from the mount point down. */
static void controllers_enable(const struct cgroups *g, const char *dir)
{
	size_t from = strlen(g->mount);
	char *path = mem_strdup(dir), *word, *save = NULL;

	for (char *end = path + from; end; end = strchr(end + 1, '/')) {
		char *words = mem_strdup(g->control);

		*end = '\0';
		for (word = strtok_r(words, " ", &save); word; word = strtok_r(NULL, " ", &save))
			(void)cgroup_write(path, "cgroup.subtree_control", word);
		*end = '/';
		free(words);
	}
	free(path);
}

static bool has_word(const char *list, const char *word)
{
	size_t n = strlen(word);

	for (const char *p = list; (p = strstr(p, word)); p += n)
		if ((p == list || p[-1] == ' ') && (!p[n] || p[n] == ' '))
			return true;
	return false;
}

/* "+memory +cpuset +io": what steps' groups shall have. */
static void controllers_list(struct finding *f)
{
	static const char *const more[] = { "io", "pids", "rdma", "hugetlb", "misc" };
	struct cgroups *g = &f->out->groups;
	const char *extra = f->conf->cgroup.enableextracontrollers;
	struct strbuf b = { 0 };

	if (g->have & (1u << CG_MEMORY | 1u << CG_MEMORY_USE))
		strbuf_add(&b, "+memory");
	if (g->have & 1u << CG_CPUSET)
		strbuf_printf(&b, "%s+cpuset", b.len ? " " : "");
	for (size_t i = 0; extra && i < sizeof more / sizeof *more; i++)
		if (words_have_nocase(extra, more[i]) || words_have_nocase(extra, "all"))
			strbuf_printf(&b, "%s+%s", b.len ? " " : "", more[i]);
	g->control = arena_strdup(f->mem, b.s ? b.s : "");
	strbuf_fini(&b);
}

/* Drop those that the top does not have. */
static void controllers_check(struct finding *f)
{
	struct cgroups *g = &f->out->groups;
	char have[512], *word, *save = NULL, *words = mem_strdup(g->control);
	struct strbuf b = { 0 };

	(void)cgroup_read(g->root, "cgroup.controllers", have, sizeof have);
	for (int k = 0; k < CG_KINDS; k++) {
		const char *name = cgroup_kind_name((enum cgroup_kind)k);

		if (g->have & 1u << k && (is_of_memory(k) || k == CG_CPUSET) && !has_word(have, name))
			lack(f, (enum cgroup_kind)k, arena_printf(f->mem, "%s has no controller for %s%s",
				g->root, name, is_of_memory(k) ?
				" (cgroup_enable=memory on the kernel's command line)" : ""));
	}
	for (word = strtok_r(words, " ", &save); word; word = strtok_r(NULL, " ", &save))
		if (has_word(have, word + 1))
			strbuf_printf(&b, "%s%s", b.len ? " " : "", word);
	g->control = arena_strdup(f->mem, b.s ? b.s : "");
	strbuf_fini(&b);
	free(words);
}

static bool by_systemd(struct finding *f, const char *slice, const char *unit)
{
	const struct conf_cgroup *c = &f->conf->cgroup;
	int alive[2];
	bool given;

	if (c->ignoresystemd || access("/run/systemd/system", F_OK))
		return false;
	if (!access(f->out->groups.root, F_OK))
		return true;
	if (pipe2(alive, O_CLOEXEC) < 0)
		return false;
	scope_start(f, slice, unit, alive[1]);
	close(alive[1]);
	given = scope_wait(f->out->groups.root, alive[0], c->systemdtimeout);
	close(alive[0]);
	return given;
}

/* Without systemd the tree is ours.  In a container its top is a group like any
 * other, and has processes. */
static bool by_hand(struct finding *f, const char *slice)
{
	struct cgroups *g = &f->out->groups;
	char *top = mem_printf("%s/%s", g->mount, slice), *type = mem_printf("%s/cgroup.type", g->mount);
	bool good = (access(type, F_OK) || leaf_move(g->mount)) && dir_make(top) && dir_make(g->root);
	int error = errno;

	free(top);
	free(type);
	errno = error;
	return good;
}

static void open_v2(struct finding *f)
{
	const struct conf_cgroup *c = &f->conf->cgroup;
	const char *slice = c->cgroupslice ? c->cgroupslice : "system.slice";
	const char *unit = !f->node ? "slurmstepd.scope" : arena_printf(f->mem, "%s_slurmstepd.scope", f->node);
	struct cgroups *g = &f->out->groups;
	bool given;

	g->root = arena_printf(f->mem, "%s/%s/%s", g->mount, slice, unit);
	controllers_list(f);
	given = by_systemd(f, slice, unit);
	if (!given && !access("/run/systemd/system", F_OK) && !c->ignoresystemd && !c->ignoresystemdonfailure) {
		lack_all(f, arena_printf(f->mem, "systemd has not made %s (SystemdTimeout, "
			 "IgnoreSystemdOnFailure)", unit));
		return;
	}
	if (!given && !by_hand(f, slice)) {
		lack_all(f, arena_printf(f->mem, "%s: %s", g->root, strerror(errno)));
		return;
	}
	if (!leaf_move(g->root)) {
		lack_all(f, arena_printf(f->mem, "%s/system: %s", g->root, strerror(errno)));
		return;
	}
	if (!given || c->enablecontrollers)
		controllers_enable(g, g->root);
	controllers_check(f);
}

/* ---- both ------------------------------------------------------------------ */

static uint8_t version_find(const char *mount)
{
	static const char *const trees[] = { "memory", "freezer", "cpuset", "devices" };
	char path[4096];

	(void)snprintf(path, sizeof path, "%s/cgroup.controllers", mount);
	if (!access(path, F_OK))
		return 2;
	for (size_t i = 0; i < sizeof trees / sizeof *trees; i++) {
		(void)snprintf(path, sizeof path, "%s/%s", mount, trees[i]);
		if (!access(path, F_OK))
			return 1;
	}
	return 0;
}

/* Jobs are kept to their memory all the same, so the node serves. */
static void swap_check(struct finding *f)
{
	const struct cgroups *g = &f->out->groups;
	const char *file = cgroup_swap_file(g);

	if (f->conf->cgroup.constrainswapspace && g->have & 1u << CG_MEMORY &&
	    access(g->version == 2 ? arena_printf(f->mem, "%s/%s", g->root, file) :
		   arena_printf(f->mem, "%s/memory/%s/%s", g->mount, g->root, file), F_OK))
		strbuf_printf(&f->gap, "%sthe kernel does not count swap (swapaccount=1 on its command line): ConstrainSwapSpace has no effect",
			      f->gap.len ? "; " : "");
}

void cgroup_node_open(const struct conf *c, const char *node, const char *stepd, struct arena *mem,
		      struct cgroup_node *out)
{
	struct finding f = { .conf = c, .node = node, .stepd = stepd, .mem = mem, .out = out };
	const char *plugin = c->cgroup.cgroupplugin;
	struct cgroups *g = &out->groups;

	memset(out, 0, sizeof *out);
	g->control = g->root = "";
	g->mount = arena_strdup(mem, c->cgroup.cgroupmountpoint);
	g->have = cgroup_wanted(c);
	if (!g->have)
		return;
	g->version = version_find(g->mount);
	if (!g->version && c->cgroup.cgroupautomount)
		g->version = 1;
	if (!g->version)
		lack_all(&f, arena_printf(mem, "no control groups at %s", g->mount));
	else if (plugin && strstr(plugin, "/v") && plugin[strlen(plugin) - 1] != '0' + g->version)
		lack_all(&f, arena_printf(mem, "CgroupPlugin=%s, but %s has version %u", plugin, g->mount,
					  g->version));
	else if (g->version == 1)
		open_v1(&f);
	else
		open_v2(&f);
	swap_check(&f);
	if (f.gap.len)
		out->gap = arena_strdup(mem, f.gap.s);
	strbuf_fini(&f.gap);
}
