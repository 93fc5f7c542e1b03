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

/* Two jobs end together, and the node of one is clean first. */
static void behind_one_about_to_start(void)
{
	uint32_t slow, quick, first, second, behind;

	world_begin(&W, SITE "SelectTypeParameters=CR_Core_Memory\nNodeName=n[1-4] CPUs=4 RealMemory=1000\nPartitionName=all Nodes=ALL\n");
	register_all(&W);
	slow = put(asking("all", 12, 100, 30));
	quick = put(asking("all", 4, 100, 30));
	first = put(asking("all", 8, 100, 60));
	second = put(asking("all", 8, 100, 60));
	behind = put(asking("all", 1, 100, 60));
	batch_complete(&W, slow, 0);
	batch_complete(&W, quick, 0);
	clean(&W, quick);
	tick(&W, 6);
	sched(&W);
	ok(state_of(&W, behind) == JOB_PENDING, "the second job is not passed while the first only waits for clean nodes");
	clean(&W, slow);
	sched(&W);
	ok(state_of(&W, first) == JOB_RUNNING && state_of(&W, second) == JOB_RUNNING, "both start when these are clean");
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

#define TWO_NODES "NodeName=n[1-2] CPUs=4 RealMemory=1000\nPartitionName=low Nodes=ALL\nPartitionName=high Nodes=ALL PriorityTier=5\n"
#define PREEMPTING(mode) SITE "SelectTypeParameters=CR_Core_Memory\nPreemptType=preempt/partition_prio\nPreemptMode=" mode "\n" TWO_NODES

static uint32_t put_on(const char *nodes, struct job_desc_msg *d)
{
	d->req_nodes = nodes;
	return put(d);
}

static void before_victims_end(const char *conf)
{
	uint32_t brief, wide, behind;

	world_begin(&W, conf);
	register_all(&W);
	put_on("n1", asking("low", 4, 100, 600));
	brief = put_on("n2", asking("high", 2, 100, 10));
	wide = put(asking("high", 8, 100, 10));
	behind = put_on("n2", asking("high", 2, 100, 100));
	ok(state_of(&W, behind) == JOB_PENDING && job_find(W.c, wide)->start_time <= job_find(W.c, brief)->run->end_time + 60,
	   "a job's promise does not wait for the end of one that it may preempt");
	world_end(&W);
}

/* One node is in use for ten minutes.  Is the other kept for a job that needs both? */
static bool wide_job_is_safe(void)
{
	put_on("n1", asking("low", 2, 100, 10));
	put(asking("low", 8, 1000, 10));
	return state_of(&W, put_on("n2", asking("low", 1, 100, 100))) == JOB_PENDING;
}

static void others_take_no_promise(void)
{
	static const char conf[] = SITE "SelectTypeParameters=CR_Core_Memory\nNodeName=n[1-3] CPUs=4 RealMemory=1000\n"
		"PartitionName=low Nodes=n[1-3]\nPartitionName=apart Nodes=n3 PriorityTier=5\n";
	struct job_desc_msg *d;

	world_begin(&W, conf);
	register_all(&W);
	world_reserve(&W, "later", "n3", NULL, 0, W.now + 60);
	d = asking("low", 1, 100, 10);
	d->reservation = "later";
	put(d);
	tick(&W, 60);
	d = asking("low", 4, 100, 10);
	d->reservation = "later";
	put(d);
	ok(wide_job_is_safe(), "a job that waits in a reservation does not take the promise of its partition");
	world_end(&W);

	world_begin(&W, conf);
	register_all(&W);
	node_move(W.c, node_find(W.c, "n3"), NODE_STATE_IDLE | NODE_STATE_DRAIN);
	for (uint32_t minutes = 1; minutes <= 101; minutes++)
		submit(&W, asking("apart", 1, 100, minutes));
	ok(wide_job_is_safe(), "nor do a hundred that wait for a drained node in another");
	world_end(&W);
}

static void beside_suspended(void)
{
	world_begin(&W, PREEMPTING("SUSPEND,GANG"));
	register_all(&W);
	put_on("n1", asking("low", 4, 100, 10));
	put_on("n1", asking("high", 1, 100, 5));
	put(asking("low", 8, 1000, 10));
	ok(state_of(&W, put_on("n2", asking("low", 1, 100, 100))) == JOB_PENDING, "the memory of a suspended job comes free in the plan");
	world_end(&W);
}

static void while_others_complete(void)
{
	uint32_t ending, top;

	world_begin(&W, PREEMPTING("SUSPEND,GANG") "CompleteWait=60\n");
	register_all(&W);
	put_on("n1", asking("low", 4, 100, 60));
	ending = put_on("n2", asking("low", 4, 100, 60));
	batch_complete(&W, ending, 0);
	top = put_on("n1", asking("high", 4, 100, 10));
	clean(&W, ending);
	tick(&W, 10);
	sched(&W);
	ok(state_of(&W, top) == JOB_RUNNING, "CompleteWait does not cost a job its right to suspend others");
	world_end(&W);
}

static void other_partition_has_room(void)
{
	uint32_t victim, id;

	world_begin(&W, PREEMPTING("CANCEL") "NodeName=n3 CPUs=4 RealMemory=1000\nPartitionName=top Nodes=n1 PriorityTier=9\n"
		    "PartitionName=mid Nodes=n3 PriorityTier=3\n");
	register_all(&W);
	victim = put_on("n1", asking("low", 4, 100, 60));
	put(asking("mid", 4, 100, 60));
	put(asking("mid", 4, 100, 60));
	id = put(asking("top,low", 1, 100, 10));
	ok(state_of(&W, id) == JOB_RUNNING && state_of(&W, victim) == JOB_RUNNING, "nobody gives way to a job that starts in its other partition");
	world_end(&W);
}

static void each_by_its_priority(void)
{
	static const uint32_t nice[] = { 1, 400, 400, 10 };
	uint32_t id[4];

	world_begin(&W, SITE "PriorityType=priority/multifactor\nPriorityWeightPartition=1000\nSelectTypeParameters=CR_Core_Memory\n" TWO_NODES);
	register_all(&W);
	put_on("n1", asking("low", 3, 100, 100));
	put_on("n2", asking("low", 3, 100, 100));
	put(asking("low", 8, 100, 10));
	for (uint32_t i = 0; i < 4; i++) {
		struct job_desc_msg *d = asking("low", 1, i < 3 ? 100 : 200, 10);

		d->nice = NICE_OFFSET + nice[i];
		id[i] = submit(&W, d);
	}
	tick(&W, 10);
	sched(&W);
	ok(state_of(&W, id[0]) == JOB_RUNNING && state_of(&W, id[3]) == JOB_RUNNING, "equal requests do not all pass with the priority of their best");
	world_end(&W);
}

int main(void)
{
	before_victims_end(PREEMPTING("REQUEUE"));
	before_victims_end(PREEMPTING("SUSPEND,GANG"));
	others_take_no_promise();
	beside_suspended();
	while_others_complete();
	other_partition_has_room();
	each_by_its_priority();
	before_suspending();
	behind_one_about_to_start();
	whole_sockets();
	return tap_done();
}
