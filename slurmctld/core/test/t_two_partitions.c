/* SPDX-License-Identifier: Apache-2.0
 *
 * A job for two partitions that fits a node of only one keeps its place there, and holds up nobody in the other.
 * This is no scene of the twin: stock does not always come out the same. */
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

int main(void)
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
	return tap_done();
}
