/* SPDX-License-Identifier: Apache-2.0
 *
 * A waiting job keeps its place in one partition, and holds up no more than that needs in another.
 * These are no scenes of the twin: stock does not always come out the same. */
#include "slurmctld/core/test/world.h"

static struct world W;

static uint32_t put(const char *partitions, const char *node, uint16_t cpus, uint32_t minutes)
{
	struct job_desc_msg *d = desc(&W, true);
	uint32_t id;

	d->partition = partitions;
	d->req_nodes = node;
	d->min_cpus = d->pn_min_cpus = d->cpus_per_task = cpus;
	d->time_limit = minutes;
	id = submit(&W, d);
	tick(&W, 10);
	sched(&W);
	return id;
}

static void fits_one_of_two(void)
{
	uint32_t early, both;

	world_begin(&W, "ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\n"
		"SelectTypeParameters=CR_Core\nPriorityType=priority/basic\nNodeName=small CPUs=4\nNodeName=big CPUs=8\n"
		"PartitionName=main Nodes=small Default=YES\nPartitionName=wide Nodes=ALL PriorityTier=5\n");
	register_all(&W);
	early = put("wide", "big", 4, 10);
	both = put("main,wide", NULL, 8, 30);
	ok(state_of(&W, both) == JOB_PENDING, "a job waits for the one node that it fits");
	ok(state_of(&W, put("wide", "big", 1, 30)) == JOB_PENDING, "a later job for that node does not delay it");
	ok(state_of(&W, put("main", "small", 1, 30)) == JOB_RUNNING, "one in its other partition starts");
	batch_complete(&W, early, 0);
	clean(&W, early);
	tick(&W, 10);
	sched(&W);
	ok(state_of(&W, both) == JOB_RUNNING, "the job starts when its node is free");
	world_end(&W);
}

static void quota_is_promised(void)
{
	uint32_t early, first;

	world_begin(&W, "ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\n"
		"SelectTypeParameters=CR_Core\nPriorityType=priority/basic\nNodeName=n CPUs=16\n"
		"PartitionName=some Nodes=n Default=YES MaxCPUsPerNode=6\nPartitionName=all Nodes=n\n");
	register_all(&W);
	early = put("some", NULL, 4, 10);
	first = put("some", NULL, 6, 30);
	ok(state_of(&W, first) == JOB_PENDING, "a job waits for MaxCPUsPerNode");
	ok(state_of(&W, put("some", NULL, 2, 30)) == JOB_PENDING, "a later job of its partition does not use that up");
	ok(state_of(&W, put("all", NULL, 10, 30)) == JOB_RUNNING, "a job of another partition has the rest of the node");
	ok(state_of(&W, put("all", NULL, 1, 30)) == JOB_PENDING, "but nothing that was promised");
	batch_complete(&W, early, 0);
	clean(&W, early);
	tick(&W, 10);
	sched(&W);
	ok(state_of(&W, first) == JOB_RUNNING, "the job starts when it was promised to");
	world_end(&W);
}

int main(void)
{
	fits_one_of_two();
	quota_is_promised();
	return tap_done();
}
