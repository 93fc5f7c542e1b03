/* SPDX-License-Identifier: Apache-2.0
 *
 * srun --mem-bind: from which NUMA nodes a task gets its memory.  Asked of the kernel
 * without libnuma, as two numbers and a mask are all there is to it.  A set of NUMA nodes
 * is kept as a set of CPUs is: up to 1024 numbers. */
#include <errno.h>
#include <linux/mempolicy.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "slurmd/site/cpu_order.h"
#include "slurmd/stepd/step.h"
#include "slurmd/stepd/given/bind.h"
#include "wire/base/bitset.h"
#include "wire/base/log.h"
#include "wire/proto/step.h"

#define NODE_DIR "/sys/devices/system/node"

/* A list such as "0-3,7" from a file of the kernel's. */
static bool numbers_read(const char *path, cpu_set_t *out)
{
	struct bitset *b = cpu_list_read("", "%s", path);

	CPU_ZERO(out);
	if (!b)
		return false;
	bitset_foreach (i, b)
		if (i < CPU_SETSIZE)
			CPU_SET(i, out);
	bitset_free(b);
	return true;
}

/* The NUMA nodes of the CPUs that the task may use. */
static void nodes_local(const cpu_set_t *there, cpu_set_t *out)
{
	cpu_set_t mine, cpus;
	char path[64];

	CPU_ZERO(out);
	if (sched_getaffinity(0, sizeof mine, &mine) < 0)
		return;
	for (int n = 0; n < CPU_SETSIZE; n++) {
		if (!CPU_ISSET(n, there))
			continue;
		(void)snprintf(path, sizeof path, NODE_DIR "/node%d/cpulist", n);
		if (!numbers_read(path, &cpus))
			continue;
		CPU_AND(&cpus, &cpus, &mine);
		if (CPU_COUNT(&cpus))
			CPU_SET(n, out);
	}
}

static bool node_take(const cpu_set_t *there, long node, const struct task *t, const char *how,
		      cpu_set_t *out)
{
	if (node < 0 || node >= CPU_SETSIZE || !CPU_ISSET((size_t)node, there)) {
		log_error("NUMA node %ld does not exist; cannot bind local task %u to it "
			  "(--mem-bind=%s)", node, t->ltid, how);
		return false;
	}
	CPU_SET((size_t)node, out);
	return true;
}

/* The entry of map_mem: or mask_mem: that is this task's. */
static bool nodes_listed(uint16_t type, const char *entry, const cpu_set_t *there,
			 const struct task *t, cpu_set_t *out)
{
	cpu_set_t asked;
	char *end;
	long node;

	if (type & MEM_BIND_MAP) {
		node = strtol(entry, &end, strncmp(entry, "0x", 2) ? 10 : 16);
		if (end != entry && !*end)
			return node_take(there, node, t, "map_mem", out);
		log_error("--mem-bind=map_mem:%s contained non-numeric values for local task %u",
			  entry, t->ltid);
		return false;
	}
	if (!bind_mask_parse(entry, &asked) || !CPU_COUNT(&asked)) {
		log_error("NUMA node mask is NULL (0x0). Must bind at least one NUMA node to "
			  "local task %u (--mem-bind=mask_mem)", t->ltid);
		return false;
	}
	for (int n = 0; n < CPU_SETSIZE; n++)
		if (CPU_ISSET(n, &asked) && !node_take(there, n, t, "mask_mem", out))
			return false;
	return true;
}

static bool nodes_choose(const struct step *s, const struct task *t, const cpu_set_t *there,
			 cpu_set_t *out)
{
	uint16_t type = s->launch->mem_bind_type;
	uint32_t threads = s->start.threads ? s->start.threads : 1;
	char *entry;
	bool good;

	CPU_ZERO(out);
	if (type & MEM_BIND_LOCAL) {
		nodes_local(there, out);
		return true;
	}
	if (type & MEM_BIND_RANK)
		return node_take(there, (long)(t->ltid % ((s->cpus ? s->cpus : 1) * threads)), t,
				 "rank", out);
	entry = s->launch->mem_bind ? bind_list_entry(s->launch->mem_bind, t->ltid) : NULL;
	if (!entry) {
		log_error("--mem-bind value '%s' is malformed for local task %u",
			  s->launch->mem_bind ? s->launch->mem_bind : "", t->ltid);
		return false;
	}
	good = nodes_listed(type, entry, there, t, out);
	free(entry);
	return good;
}

static void mem_bind_tell(const struct step *s, const struct task *t, const cpu_set_t *nodes)
{
	uint16_t type = s->launch->mem_bind_type;
	const char *how = type & MEM_BIND_NONE ? "NONE" : type & MEM_BIND_RANK ? "RANK" :
			  type & MEM_BIND_LOCAL ? "LOC" : type & MEM_BIND_MAP ? "MAP" :
			  type & MEM_BIND_MASK ? "MASK" : type & ~MEM_BIND_VERBOSE ? "UNK" : "NULL";
	bool set = !(type & MEM_BIND_NONE) && type & ~MEM_BIND_VERBOSE;
	char *mask = bind_mask_text(nodes);

	(void)dprintf(STDERR_FILENO, "mem-bind%s%s - %s, task %2u %2u [%d]: mask %s%s\n",
		      set && type & MEM_BIND_PREFER ? " PREFER " : "=", how, s->start.node_name,
		      t->gtid, t->ltid, (int)getpid(), mask, set ? " set" : "");
	free(mask);
}

bool step_bind_memory(const struct step *s, const struct task *t)
{
	uint16_t type = s->launch ? s->launch->mem_bind_type : 0;
	uint16_t what = type & (MEM_BIND_RANK | MEM_BIND_MAP | MEM_BIND_MASK | MEM_BIND_LOCAL);
	bool good = true;
	cpu_set_t there, nodes;

	if (!type || !s->binds || !numbers_read(NODE_DIR "/has_memory", &there))
		return true;
	nodes = there;
	if (what && !(type & MEM_BIND_NONE)) {
		good = nodes_choose(s, t, &there, &nodes);
		if (good && syscall(SYS_set_mempolicy,
				    type & MEM_BIND_PREFER ? MPOL_PREFERRED : MPOL_BIND, &nodes,
				    CPU_SETSIZE + 1) < 0)
			log_error("--mem-bind: set_mempolicy: %s", strerror(errno));
	}
	if (type & MEM_BIND_VERBOSE)
		mem_bind_tell(s, t, &nodes);
	return good;
}
