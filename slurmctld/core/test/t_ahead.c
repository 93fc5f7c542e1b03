/* SPDX-License-Identifier: Apache-2.0
 *
 * Backfill takes nothing from the job that is ahead. */
#include "slurmctld/core/test/world.h"

#define SITE "ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\nPriorityType=priority/basic\n"

static struct world W;

static struct job_desc_msg *asking(const char *partition, uint32_t tasks, uint64_t mb, uint32_t minutes)
{
	struct job_desc_msg *d = desc(&W, true);

	d->partition = partition;
	d->min_cpus = d->num_tasks = tasks;
	d->pn_min_memory = mb;
	d->time_limit = minutes;
	return d;
}

static uint32_t put(const struct job_desc_msg *d)
{
	uint32_t id = submit(&W, d);

	tick(&W, 10);
	sched(&W);
	return id;
}

/* Two nodes become clean one after the other. */
static void before_suspending(void)
{
	uint32_t top, first, behind;

	world_begin(&W, SITE "SelectTypeParameters=CR_Core_Memory\nPreemptType=preempt/partition_prio\nPreemptMode=SUSPEND,GANG\n"
		    "NodeName=n[1-2] CPUs=4 RealMemory=1000\nPartitionName=low Nodes=ALL\nPartitionName=high Nodes=ALL PriorityTier=5\n");
	register_all(&W);
	put(asking("low", 2, 100, 60));
	top = put(asking("high", 6, 100, 30));
	first = put(asking("high", 8, 600, 30));
	behind = put(asking("low", 1, 500, 5));
	batch_complete(&W, top, 0);
	epilog_complete(&W, top, "n1");
	tick(&W, 6);
	sched(&W);
	ok(state_of(&W, behind) == JOB_PENDING, "nobody takes the memory of a job that is about to suspend others");
	clean(&W, top);
	sched(&W);
	ok(state_of(&W, first) == JOB_RUNNING, "that job starts when its nodes are clean");
	world_end(&W);
}

static void whole_sockets(void)
{
	struct job_desc_msg *d;
	uint32_t first;

	world_begin(&W, SITE "SelectTypeParameters=CR_Socket_Memory\nGresTypes=gpu\n"
		    "NodeName=n[1-2] Sockets=2 CoresPerSocket=4 RealMemory=1000 Gres=gpu:2\nPartitionName=all Nodes=ALL\n");
	register_all(&W);
	put(asking("all", 8, 100, 10));
	first = put(asking("all", 12, 100, 30));
	d = asking("all", 2, 100, 60);
	d->ntasks_per_socket = 1;
	d->tres_per_node = "gres/gpu:1";
	ok(state_of(&W, put(d)) == JOB_PENDING && state_of(&W, first) == JOB_PENDING,
	   "CR_Socket: a job with GPUs and a core on each socket does not close one that is promised");
	ok(state_of(&W, put(asking("all", 1, 100, 60))) == JOB_RUNNING, "one that needs only the other socket starts");
	world_end(&W);
}

int main(void)
{
	before_suspending();
	whole_sockets();
	return tap_done();
}
