/* SPDX-License-Identifier: Apache-2.0
 *
 * The machine.  hwloc is loaded by a short-lived child: its library and its
 * tables would be half of the daemon's memory, for five numbers. */
#include "slurmd/site/hw.h"

#include <dirent.h>
#include <dlfcn.h>
#include <hwloc.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/statvfs.h>
#include <sys/sysinfo.h>
#include <sys/wait.h>
#include <unistd.h>

#include "slurmd/site/cpu_order.h"
#include "wire/base/mem.h"

static long sys_number(const char *root, unsigned cpu, const char *leaf)
{
	char path[512];
	long v = -1;
	FILE *f;

	snprintf(path, sizeof path, "%s/sys/devices/system/cpu/cpu%u/topology/%s", root, cpu,
		 leaf);
	f = fopen(path, "re");
	if (!f)
		return -1;
	if (fscanf(f, "%ld", &v) != 1)
		v = -1;
	fclose(f);
	return v;
}

static int long_cmp(const void *a, const void *b)
{
	long x = *(const long *)a, y = *(const long *)b;

	return (x > y) - (x < y);
}

static unsigned hw_distinct(long *v, unsigned n)
{
	unsigned k = 0;

	qsort(v, n, sizeof *v, long_cmp);
	for (unsigned i = 0; i < n; i++)
		if (i == 0 || v[i] != v[i - 1])
			k++;
	return k;
}

static void read_sys(const char *root, struct hw *out, bool all)
{
	struct bitset *skip = all ? NULL : cpu_efficient(root);
	long *package = mem_alloc(CPUS_MAX * sizeof *package);
	long *core = mem_alloc(CPUS_MAX * sizeof *core);
	unsigned n = 0, sockets, cores;

	memset(out, 0, sizeof *out);
	for (unsigned cpu = 0; cpu < CPUS_MAX; cpu++) {
		long p = sys_number(root, cpu, "physical_package_id");
		long c = sys_number(root, cpu, "thread_siblings_list");         /* a core's first thread names it */

		if (p < 0 && c < 0) {
			if (cpu > n + 64)
				break;          /* holes are processors switched off */
			continue;
		}
		if (skip && bitset_test(skip, cpu)) {
			out->left_out++;
			continue;
		}
		package[n] = p;
		core[n++] = c;
	}
	if (n) {
		sockets = hw_distinct(package, n);
		cores = hw_distinct(core, n);
		out->cpus = (uint16_t)n;
		out->boards = 1;
		out->sockets = (uint16_t)sockets;
		out->cores = (uint16_t)(cores / sockets ? cores / sockets : 1);
		out->threads = (uint16_t)(n / cores ? n / cores : 1);
	}
	free(package);
	free(core);
	bitset_free(skip);
}

void hw_read_sys(const char *root, struct hw *out)
{
	read_sys(root, out, false);
}

/* hwloc through dlopen: only the calls needed. */
struct hwloc_calls {
	int (*init)(hwloc_topology_t *);
	int (*set_flags)(hwloc_topology_t, unsigned long);
	int (*set_filter)(hwloc_topology_t, enum hwloc_type_filter_e);
	int (*load)(hwloc_topology_t);
	int (*type_depth)(hwloc_topology_t, hwloc_obj_type_t);
	unsigned (*count)(hwloc_topology_t, int);
	/* NULL before 2.4 */
	int (*kinds)(hwloc_topology_t, unsigned long);
	int (*kind)(hwloc_topology_t, unsigned, hwloc_bitmap_t, int *, unsigned *, struct hwloc_info_s **,
		    unsigned long);
	int (*restrict_to)(hwloc_topology_t, hwloc_const_bitmap_t, unsigned long);
	hwloc_bitmap_t (*set_new)(void);
	int (*set_or)(hwloc_bitmap_t, hwloc_const_bitmap_t, hwloc_const_bitmap_t);
};

static bool calls_find(void *lib, struct hwloc_calls *h)
{
	*(void **)&h->init = dlsym(lib, "hwloc_topology_init");
	*(void **)&h->set_flags = dlsym(lib, "hwloc_topology_set_flags");
	*(void **)&h->set_filter = dlsym(lib, "hwloc_topology_set_io_types_filter");
	*(void **)&h->load = dlsym(lib, "hwloc_topology_load");
	*(void **)&h->type_depth = dlsym(lib, "hwloc_get_type_depth");
	*(void **)&h->count = dlsym(lib, "hwloc_get_nbobjs_by_depth");
	*(void **)&h->kinds = dlsym(lib, "hwloc_cpukinds_get_nr");
	*(void **)&h->kind = dlsym(lib, "hwloc_cpukinds_get_info");
	*(void **)&h->restrict_to = dlsym(lib, "hwloc_topology_restrict");
	*(void **)&h->set_new = dlsym(lib, "hwloc_bitmap_alloc");
	*(void **)&h->set_or = dlsym(lib, "hwloc_bitmap_or");
	return h->init && h->set_flags && h->set_filter && h->load && h->type_depth &&
	       h->count;
}

static unsigned count_of(const struct hwloc_calls *h, hwloc_topology_t t,
			 hwloc_obj_type_t type)
{
	int depth = h->type_depth(t, type);

	/* memory has a level of its own, with a negative number */
	return depth < 0 && depth != HWLOC_TYPE_DEPTH_NUMANODE ? 0 : h->count(t, depth);
}

static const char *info_find(const struct hwloc_info_s *v, unsigned n, const char *name)
{
	for (unsigned i = 0; i < n; i++)
		if (!strcasecmp(v[i].name, name))
			return v[i].value;
	return "";
}

#define CLOCKS_MAX 16

struct fast {
	hwloc_bitmap_t keep, set;
	const char *clock[CLOCKS_MAX];
	unsigned clocks;
	bool found;
};

/* Add the processors of a kind when it is a fast one, or has the clock of one. */
static void kind_add(const struct hwloc_calls *h, hwloc_topology_t t, unsigned kind, bool by_clock,
		     struct fast *f)
{
	struct hwloc_info_s *v = NULL;
	unsigned count = 0;
	const char *mhz;
	bool fast;

	if (h->kind(t, kind, f->set, NULL, &count, &v, 0))
		return;
	mhz = info_find(v, count, "FrequencyMaxMHz");
	fast = !by_clock && !strcasecmp(info_find(v, count, "CoreType"), "IntelCore");
	if (fast && *mhz && f->clocks < CLOCKS_MAX)
		f->clock[f->clocks++] = mhz;
	for (unsigned k = 0; by_clock && k < f->clocks; k++)
		fast |= streq(f->clock[k], mhz);
	f->found |= fast;
	if (fast)
		h->set_or(f->keep, f->keep, f->set);
}

/* Of processors with two kinds of cores keep the fast ones.  Where slurmd may not use all
 * processors, hwloc knows some by their clock only. */
static void fast_cores_keep(const struct hwloc_calls *h, hwloc_topology_t t)
{
	int n = h->kinds && h->kind && h->restrict_to && h->set_new && h->set_or ? h->kinds(t, 0) : 0;
	struct fast f = { .clocks = 0 };

	if (n < 1)
		return;
	f.keep = h->set_new();
	f.set = h->set_new();
	for (int i = 0; i < n; i++)
		kind_add(h, t, (unsigned)i, false, &f);
	for (int i = 0; f.found && i < n; i++)
		kind_add(h, t, (unsigned)i, true, &f);
	if (f.found)
		h->restrict_to(t, f.keep, 0);
}

static bool read_hwloc(struct hw *out, bool all)
{
	void *lib = dlopen("libhwloc.so.15", RTLD_NOW | RTLD_LOCAL);
	struct hwloc_calls h;
	hwloc_topology_t t;
	unsigned cpus, cores, sockets;

	if (!lib || !calls_find(lib, &h) || h.init(&t))
		return false;
	h.set_flags(t, HWLOC_TOPOLOGY_FLAG_INCLUDE_DISALLOWED);
	h.set_filter(t, HWLOC_TYPE_FILTER_KEEP_NONE);   /* no devices */
	if (h.load(t))
		return false;
	out->left_out = (uint16_t)count_of(&h, t, HWLOC_OBJ_PU);
	if (!all)
		fast_cores_keep(&h, t);
	cpus = count_of(&h, t, HWLOC_OBJ_PU);
	out->left_out = (uint16_t)(out->left_out - cpus);
	cores = count_of(&h, t, HWLOC_OBJ_CORE);
	sockets = count_of(&h, t, HWLOC_OBJ_PACKAGE);
	if (!cpus)
		return false;
	if (!cores)
		cores = cpus;
	if (!sockets)
		sockets = 1;
	out->cpus = (uint16_t)cpus;
	out->boards = 1;
	out->sockets = (uint16_t)sockets;
	out->cores = (uint16_t)(cores / sockets ? cores / sockets : 1);
	out->threads = (uint16_t)(cpus / cores ? cpus / cores : 1);
	out->numa_nodes = (uint16_t)count_of(&h, t, HWLOC_OBJ_NUMANODE);
	out->l3_caches = (uint16_t)count_of(&h, t, HWLOC_OBJ_L3CACHE);
	return true;
}

static uint64_t memory_mb(void)
{
	long pages = sysconf(_SC_PHYS_PAGES), size = sysconf(_SC_PAGE_SIZE);

	return pages < 1 ? 1 : (uint64_t)pages * (uint64_t)size >> 20;
}

static void hw_look(struct hw *out, bool all)
{
	int p[2];
	pid_t pid;

	memset(out, 0, sizeof *out);
	if (!pipe(p)) {
		pid = fork();
		if (pid == 0) {
			struct hw h = { 0 };

			if (!read_hwloc(&h, all))
				_exit(1);
			_exit(write(p[1], &h, sizeof h) != sizeof h);
		}
		close(p[1]);
		if (pid > 0) {
			if (read(p[0], out, sizeof *out) != sizeof *out)
				memset(out, 0, sizeof *out);
			waitpid(pid, NULL, 0);
		}
		close(p[0]);
	}
	if (!out->cpus)
		read_sys("", out, all);
	if (!out->cpus) {
		long n = sysconf(_SC_NPROCESSORS_ONLN);

		out->cpus = out->sockets = (uint16_t)(n > 0 ? n : 1);
		out->boards = out->cores = out->threads = 1;
	}
	out->memory_mb = memory_mb();
}

void hw_read(struct hw *out)
{
	hw_look(out, false);
}

void hw_read_all(struct hw *out)
{
	hw_look(out, true);
}

uint32_t hw_tmp_disk_mb(const char *dir)
{
	struct statvfs s;

	if (statvfs(dir && *dir ? dir : "/tmp", &s))
		return 0;
	return (uint32_t)((uint64_t)s.f_blocks * s.f_frsize >> 20);
}

uint32_t hw_up_time_sec(void)
{
	struct sysinfo s;

	return sysinfo(&s) ? 0 : (uint32_t)s.uptime;
}

uint32_t hw_cpu_load(void)
{
	struct sysinfo s;

	return sysinfo(&s) ? 0 : (uint32_t)((double)s.loads[1] / (1 << SI_LOAD_SHIFT) * 100);
}

uint64_t hw_free_mem_mb(void)
{
	struct sysinfo s;

	return sysinfo(&s) ? 0 : (uint64_t)s.freeram * s.mem_unit >> 20;
}
