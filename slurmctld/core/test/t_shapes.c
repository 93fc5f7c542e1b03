/* SPDX-License-Identifier: Apache-2.0
 *
 * Requests whose options each change what the others mean: the CPUs and nodes that come of them. */
#include "slurmctld/core/test/world.h"

static const char conf_text[] =
	"ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\n"
	"SelectTypeParameters=CR_Core_Memory\n"
	"NodeName=a[1-2] Sockets=2 CoresPerSocket=4 ThreadsPerCore=1 RealMemory=8000\n"
	"NodeName=b[1-2] Sockets=2 CoresPerSocket=4 ThreadsPerCore=2 RealMemory=16000\n"
	"PartitionName=capped Nodes=a[1-2] Default=YES MaxMemPerCPU=800\nPartitionName=threads Nodes=b[1-2]\n";

static const struct {
	const char *what, *part;
	uint32_t tasks;
	uint16_t each, per_core;
	uint64_t mem;
	bool exclusive;
	uint32_t nodes, cpus;           /* 0: refused */
} row[] = {
	{ "MaxMemPerCPU does not lower -c", "capped", 2, 4, NO_VAL16, 4096, false, 1, 8 },
	{ "MaxMemPerCPU raises -c", "capped", 2, 2, NO_VAL16, 4096, false, 1, 6 },
	{ "tasks with cores of their own", "threads", 4, 3, 1, MEM_PER_CPU | 250, false, 1, 16 },
	{ "the same on a whole node", "threads", 4, 3, 1, MEM_PER_CPU | 250, true, 1, 16 },
	{ "one more takes a second node", "threads", 5, 3, 1, MEM_PER_CPU | 250, true, 2, 32 },
	{ "both nodes are full", "threads", 8, 3, 1, MEM_PER_CPU | 250, true, 2, 32 },
	{ "no core for the last task", "threads", 9, 3, 1, MEM_PER_CPU | 250, true, 0, 0 },
};

int main(void)
{
	for (size_t i = 0; i < sizeof(row) / sizeof(row[0]); i++) {
		struct world w;
		struct job_desc_msg *d;
		const struct job *j;

		world_begin(&w, conf_text);
		register_all(&w);
		d = desc(&w, true);
		d->partition = row[i].part;
		d->bitflags |= JOB_NTASKS_SET | JOB_CPUS_SET | JOB_MEM_SET;
		d->num_tasks = row[i].tasks;
		d->cpus_per_task = d->pn_min_cpus = row[i].each;
		d->min_cpus = row[i].tasks * row[i].each;
		d->ntasks_per_core = row[i].per_core;
		d->pn_min_memory = row[i].mem;
		if (row[i].exclusive)
			d->shared = JOB_SHARED_NONE;
		j = job_find(w.c, submit(&w, d));
		sched(&w);
		ok(row[i].nodes ? j && j->alloc && j->alloc->node_count == row[i].nodes && j->alloc->total_cpus == row[i].cpus : !j,
		   "%s", row[i].what);
		world_end(&w);
	}
	return tap_done();
}
