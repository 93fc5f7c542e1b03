/* SPDX-License-Identifier: Apache-2.0
 *
 * A job may wait though a node has CPUs for it: for the partition's share of that node, or because of whose jobs are
 * there.  Its start is planned for when those jobs end, and until then others have the idle CPUs. */
#include "slurmctld/core/test/world.h"

static struct world W;

static void begin(const char *first, const char *more)
{
	char *text = mem_printf("ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\n"
		"SelectTypeParameters=CR_Core\nPriorityType=priority/basic\nNodeName=n Sockets=2 CoresPerSocket=8\nNodeName=m CPUs=1\n"
		"PartitionName=first Nodes=n PriorityTier=9 %s\nPartitionName=rest Nodes=n\n%s", first, more);

	world_begin(&W, text);
	register_all(&W);
	free(text);
}

static const struct job *put(uint32_t uid, const char *partitions, uint32_t tasks, uint32_t minutes)
{
	struct job_desc_msg *d;
	const struct job *j;

	W.uid = uid;
	d = desc(&W, true);
	d->partition = partitions;
	d->min_cpus = d->num_tasks = tasks;
	d->time_limit = minutes;
	j = job_find(W.c, submit(&W, d));
	tick(&W, 10);
	sched(&W);
	return j;
}

static void idle_cpus(const char *rule)
{
	const struct job *running, *waiting;

	begin(rule, "");
	running = put(1000, "first", 4, 60);
	put(1000, "rest", 1, 2);
	waiting = put(1001, "first", 4, 60);
	ok(job_is_pending(waiting) && waiting->start_time >= running->run->end_time, "%s: a start is planned for when it can be", rule);
	ok(job_is_running(put(1000, "rest", 2, 30)), "a job that is over by then starts");
	world_end(&W);
}

static void own_promise(void)
{
	const struct job *both;

	begin("MaxCPUsPerNode=4", "PartitionName=between Nodes=m PriorityTier=5\n");
	put(1000, "first", 4, 10);
	put(1000, "between", 1, 60);
	put(1000, "between", 1, 60);
	both = put(1000, "first,rest", 4, 60);
	ok(job_is_running(both) && streq(both->part->name, "rest"), "what is promised to a job in one partition does not keep it from another");
	world_end(&W);
}

int main(void)
{
	idle_cpus("MaxCPUsPerNode=6");
	idle_cpus("MaxCPUsPerSocket=2");
	idle_cpus("ExclusiveUser=YES");
	own_promise();
	return tap_done();
}
