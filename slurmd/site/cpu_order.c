/* SPDX-License-Identifier: Apache-2.0
 *
 * Processors that share something (a package, memory, a cache, a core) stand together; of two such groups
 * inside a larger one that with the lowest processor comes first.  The kernel's core_id says nothing of that:
 * it repeats on each die of some packages, and goes to and fro between the memory nodes of others.
 *
 * Every step with bound tasks asks, so this reads /sys itself: loading hwloc takes longer than most launches. */
#include "slurmd/site/cpu_order.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "wire/base/mem.h"

#define CPU_DIR "/sys/devices/system/cpu"
#define NODE_DIR "/sys/devices/system/node"

static const char *const shared_by[] = {
	"topology/thread_siblings_list", "cache/index2/shared_cpu_list", "topology/cluster_cpus_list",
	"cache/index3/shared_cpu_list", "topology/die_cpus_list", "topology/core_siblings_list",
};
#define OF_MEMORY (sizeof shared_by / sizeof *shared_by)
#define LEVELS (OF_MEMORY + 1)

struct processor {
	int id;
	struct level {
		uint32_t size, first;   /* of the group that it is in; size 0: not known */
	} in[LEVELS];
};

struct bitset *cpu_list_read(const char *root, const char *format, ...)
{
	char name[256], *path, *text = NULL;
	struct bitset *set = NULL;
	size_t size = 0;
	va_list ap;
	FILE *f;

	va_start(ap, format);
	(void)vsnprintf(name, sizeof name, format, ap);
	va_end(ap);
	path = mem_printf("%s%s", root, name);
	f = fopen(path, "re");
	free(path);
	if (!f)
		return NULL;
	if (getline(&text, &size, f) > 0 && *text != '\n') {
		text[strcspn(text, "\n")] = '\0';
		set = bitset_new(CPUS_MAX);
	}
	if (set && !bitset_from_ranges(set, text)) {
		bitset_free(set);
		set = NULL;
	}
	free(text);
	fclose(f);
	return set;
}

struct bitset *cpu_efficient(const char *root)
{
	return cpu_list_read(root, "/sys/devices/cpu_atom/cpus");
}

/* Notes a group in each of its processors, and frees it.  v is by the kernel's numbers. */
static void group_note(struct processor *v, const struct bitset *online, size_t level, struct bitset *group)
{
	struct level l;

	if (!group)
		return;
	bitset_and(group, online);
	l = (struct level){ bitset_count(group), bitset_next(group, 0) };
	bitset_foreach(id, group)
		v[id].in[level] = l;
	bitset_free(group);
}

static void groups_read(const char *root, const struct bitset *online, struct processor *v)
{
	struct bitset *nodes = cpu_list_read(root, NODE_DIR "/online");

	for (size_t level = 0; level < OF_MEMORY; level++)
		bitset_foreach(id, online)
			if (!v[id].in[level].size)
				group_note(v, online, level, cpu_list_read(root, CPU_DIR "/cpu%u/%s", id, shared_by[level]));
	if (!nodes)
		return;
	bitset_foreach(node, nodes)
		group_note(v, online, OF_MEMORY, cpu_list_read(root, NODE_DIR "/node%u/cpulist", node));
	bitset_free(nodes);
}

static int larger_first(const void *a, const void *b)
{
	const struct level *x = a, *y = b;

	return (x->size < y->size) - (x->size > y->size);
}

static int by_groups(const void *a, const void *b)
{
	const struct processor *x = a, *y = b;

	for (size_t i = 0; i < LEVELS; i++) {
		uint32_t p = x->in[i].size ? x->in[i].first : (uint32_t)x->id;
		uint32_t q = y->in[i].size ? y->in[i].first : (uint32_t)y->id;

		if (p != q)
			return p < q ? -1 : 1;
	}
	return x->id - y->id;
}

/* The processors that are counted where so many are asked for; NULL: /sys does not tell. */
static struct bitset *counted(const char *root, uint32_t count)
{
	struct bitset *online = cpu_list_read(root, CPU_DIR "/online"), *slow = cpu_efficient(root);

	if (online && slow && count <= bitset_count(online) - bitset_count_and(online, slow))
		bitset_and_not(online, slow);
	bitset_free(slow);
	return online;
}

int *cpu_order(const char *root, uint32_t count)
{
	struct bitset *online = counted(root, count);
	int *order = mem_alloc((count + 1) * sizeof *order);
	struct processor *v = NULL;
	uint32_t n = 0, room = 0;

	if (online) {
		bitset_foreach(id, online)
			room = id + 1;
		v = mem_zalloc((room + 1) * sizeof *v);
		groups_read(root, online, v);
		bitset_foreach(id, online) {
			v[n] = v[id];
			v[n].id = (int)id;
			qsort(v[n++].in, LEVELS, sizeof *v->in, larger_first);
		}
		qsort(v, n, sizeof *v, by_groups);
	}
	for (uint32_t i = 0; i < count; i++)
		order[i] = n ? v[i % n].id : (int)i;
	bitset_free(online);
	free(v);
	return order;
}
