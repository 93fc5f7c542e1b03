/* SPDX-License-Identifier: Apache-2.0
 *
 * A waiting job keeps its place in one partition, and holds up no more than that needs in another.
 * These are no scenes of the twin: stock does not always come out the same. */
#include "slurmctld/core/test/world.h"

#define SITE "ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\n" \
	"SelectTypeParameters=CR_Core\nPriorityType=priority/basic\n"

static struct world W;

static uint32_t submit_and_schedule(const struct job_desc_msg *d)
{
	uint32_t id = submit(&W, d);

	tick(&W, 10);
	sched(&W);
	return id;
}

static void end_and_schedule(uint32_t id)
{
	batch_complete(&W, id, 0);
	clean(&W, id);
	tick(&W, 10);
	sched(&W);
}

static uint32_t put(const char *partitions, const char *node, uint16_t cpus, uint32_t minutes)
{
	struct job_desc_msg *d = desc(&W, true);

	d->partition = partitions;
	d->req_nodes = node;
	d->min_cpus = d->pn_min_cpus = d->cpus_per_task = cpus;
	d->time_limit = minutes;
	return submit_and_schedule(d);
}

static void fits_one_of_two(void)
{
	uint32_t early, both;

	world_begin(&W, SITE "NodeName=small CPUs=4\nNodeName=big CPUs=8\n"
		"PartitionName=main Nodes=small Default=YES\nPartitionName=wide Nodes=ALL PriorityTier=5\n");
	register_all(&W);
	early = put("wide", "big", 4, 10);
	both = put("main,wide", NULL, 8, 30);
	ok(state_of(&W, both) == JOB_PENDING, "a job waits for the one node that it fits");
	ok(state_of(&W, put("wide", "big", 1, 30)) == JOB_PENDING, "a later job for that node does not delay it");
	ok(state_of(&W, put("main", "small", 1, 30)) == JOB_RUNNING, "one in its other partition starts");
	end_and_schedule(early);
	ok(state_of(&W, both) == JOB_RUNNING, "the job starts when its node is free");
	world_end(&W);
}

static void quota_is_promised(void)
{
	uint32_t early, first;

	world_begin(&W, SITE "NodeName=n CPUs=16\n"
		"PartitionName=some Nodes=n Default=YES MaxCPUsPerNode=6\nPartitionName=all Nodes=n\n");
	register_all(&W);
	early = put("some", NULL, 4, 10);
	first = put("some", NULL, 6, 30);
	ok(state_of(&W, first) == JOB_PENDING, "a job waits for MaxCPUsPerNode");
	ok(state_of(&W, put("some", NULL, 2, 30)) == JOB_PENDING, "a later job of its partition does not use that up");
	ok(state_of(&W, put("all", NULL, 10, 30)) == JOB_RUNNING, "a job of another partition has the rest of the node");
	ok(state_of(&W, put("all", NULL, 1, 30)) == JOB_PENDING, "but nothing that was promised");
	end_and_schedule(early);
	ok(state_of(&W, first) == JOB_RUNNING, "the job starts when it was promised to");
	world_end(&W);
}

/* -n1 --ntasks-per-socket=1 --mincpus=4: only a node with four sockets will do, whatever the partition allows. */
static void quota_changes_no_node(void)
{
	struct job_desc_msg *d;

	world_begin(&W, SITE "NodeName=two Sockets=2 CoresPerSocket=4\n"
		"PartitionName=some Nodes=two Default=YES MaxCPUsPerNode=4\nPartitionName=all Nodes=two\n");
	register_all(&W);
	for (int limited = 0; limited < 2; limited++) {
		d = desc(&W, true);
		d->partition = limited ? "some" : "all";
		d->num_tasks = d->ntasks_per_socket = 1;
		d->bitflags |= JOB_NTASKS_SET;
		d->pn_min_cpus = 4;
		ok(!submit_and_schedule(d), "-p %s: a job is refused whose --ntasks-per-socket leaves less than --mincpus", d->partition);
	}
	ok(state_of(&W, put("some", NULL, 1, 30)) == JOB_RUNNING, "it holds up nobody");
	world_end(&W);
}

/* -N3, with a CPU on each node or with whole nodes. */
static uint32_t put_wide(const char *partition, const char *nodes, bool whole, uint32_t minutes)
{
	struct job_desc_msg *d = desc(&W, true);

	d->partition = partition;
	d->req_nodes = nodes;
	d->min_nodes = d->max_nodes = d->min_cpus = d->num_tasks = 3;
	d->shared = whole ? JOB_SHARED_NONE : NO_VAL16;
	d->time_limit = minutes;
	return submit_and_schedule(d);
}

static void promise_moves(const char *main_nodes, const char *waits_in, bool moves)
{
	char *conf = mem_printf(SITE "SlurmdTimeout=0\nNodeName=a[1-3],b[1-3] CPUs=8\n"
		"PartitionName=main Nodes=%s Default=YES\nPartitionName=side Nodes=b[1-3]\nPartitionName=tiny Nodes=a2\n", main_nodes);
	uint32_t early, first;

	world_begin(&W, conf);
	register_all(&W);
	early = put_wide("main", "a[2-3],b1", false, 30);
	first = put_wide(waits_in, NULL, true, 30);
	ok(state_of(&W, first) == JOB_PENDING, "a job waits for three whole nodes of %s", main_nodes);
	ok(state_of(&W, put_wide("side", NULL, false, 120)) == (moves ? JOB_RUNNING : JOB_PENDING),
	   "the first of another partition %s", moves ? "starts: the promise lies elsewhere" : "waits: the promise needs its nodes");
	if (moves)
		ok(state_of(&W, put("main", "a1", 1, 120)) == JOB_PENDING, "a later job does not take what is promised now");
	end_and_schedule(early);
	ok(state_of(&W, first) == JOB_RUNNING, "the job starts when it was promised to");
	world_end(&W);
	free(conf);
}

/* The promise has taken the busy node that a later job of the same partition names. */
static void promise_takes_idle_node(void)
{
	uint32_t early, first, second;

	world_begin(&W, SITE "SlurmdTimeout=0\nNodeName=a[1-4] CPUs=8\n"
		"PartitionName=main Nodes=ALL Default=YES\n");
	register_all(&W);
	early = put_wide("main", "a[2-4]", false, 30);
	first = put_wide("main", NULL, true, 30);
	ok(state_of(&W, put("main", "a4", 1, 120)) == JOB_RUNNING, "a job starts on a promised node: the promise takes the idle one");
	second = put("main", "a3", 1, 120);
	ok(state_of(&W, second) == JOB_PENDING, "the next waits: no idle node is left");
	end_and_schedule(early);
	ok(state_of(&W, first) == JOB_RUNNING, "the promise is kept");
	world_end(&W);
}

/* A promise for --exclusive=user keeps the whole node, also when it is tried whether it could move. */
static void promise_of_user_stays(void)
{
	struct job_desc_msg *d;
	uint32_t early, alone;

	world_begin(&W, SITE "SlurmdTimeout=0\nNodeName=a[1-2] CPUs=8\nPartitionName=main Nodes=ALL Default=YES\n");
	register_all(&W);
	early = put("main", "a1", 1, 10);
	W.uid++;
	d = desc(&W, true);
	d->req_nodes = "a1";
	d->shared = JOB_SHARED_USER;
	alone = submit_and_schedule(d);
	W.uid--;
	ok(state_of(&W, put("main", "a1", 1, 60)) == JOB_PENDING, "another user's job does not delay one with --exclusive=user");
	end_and_schedule(early);
	ok(state_of(&W, alone) == JOB_RUNNING, "that one starts when it was promised to");
	world_end(&W);
}

/* By their numbers both jobs would fit on the promised node. */
static void whole_promise_moves(void)
{
	struct job_desc_msg *d;
	uint32_t early, first;

	world_begin(&W, SITE "SlurmdTimeout=0\nNodeName=a[1-3] Sockets=2 CoresPerSocket=4\nNodeName=a4 Sockets=2 CoresPerSocket=4 Weight=9\n"
		"PartitionName=main Nodes=ALL Default=YES\n");
	register_all(&W);
	d = desc(&W, true);
	d->min_nodes = 3;
	d->min_cpus = d->num_tasks = 21;
	d->ntasks_per_node = 7;
	d->time_limit = 30;
	early = submit_and_schedule(d);
	d = desc(&W, true);
	d->min_nodes = 3;
	d->min_cpus = d->num_tasks = 6;
	d->ntasks_per_socket = 2;
	d->ntasks_per_node = 2;
	first = submit_and_schedule(d);
	ok(state_of(&W, first) == JOB_PENDING, "a job with --ntasks-per-socket is promised whole nodes");
	ok(state_of(&W, put("main", "a3", 1, 120)) == JOB_RUNNING, "a later one starts on one of them: the promise takes the idle node");
	end_and_schedule(early);
	ok(state_of(&W, first) == JOB_RUNNING, "the promise is kept");
	world_end(&W);
}

/* An older job waits in a third partition, so the turn of a job for two comes later in its second. */
static void keeps_turn_in_second(const char *first_nodes)
{
	char *conf = mem_printf(SITE "SlurmdTimeout=0\nNodeName=n[1-3] CPUs=8\nNodeName=small CPUs=4\n"
		"PartitionName=high Nodes=%s PriorityTier=5\nPartitionName=main Nodes=n2\nPartitionName=other Nodes=n1,n3\n", first_nodes);
	uint32_t early, both;

	world_begin(&W, conf);
	register_all(&W);
	put("other", "n1", 8, 600);
	put("other", "n3", 8, 600);
	put("other", "n3", 8, 600);
	early = put("main", NULL, 4, 10);
	both = put("high,main", NULL, 8, 30);
	ok(state_of(&W, put("main", NULL, 2, 60)) == JOB_PENDING, "first partition on %s: a later job of the second does not delay it", first_nodes);
	end_and_schedule(early);
	ok(state_of(&W, both) == JOB_RUNNING, "the job starts in its second partition");
	world_end(&W);
	free(conf);
}

static uint32_t rnd(uint32_t n)
{
	static uint32_t seed = 1;

	seed = seed * 1664525u + 1013904223u;
	return (seed >> 8) % n;
}

static uint32_t put_any(void)
{
	static const char *const partitions[] = { "left", "right", "all" };
	struct job_desc_msg *d = desc(&W, true);

	d->partition = partitions[rnd(3)];
	d->min_nodes = d->max_nodes = d->num_tasks = 1 + rnd(3);
	d->pn_min_cpus = d->cpus_per_task = (uint16_t)(1 + rnd(4));
	d->min_cpus = d->num_tasks * d->cpus_per_task;
	d->time_limit = 1 + rnd(20);
	return submit(&W, d);
}

/* Random jobs of three partitions that overlap use all of their time. */
static void oldest_is_never_late(void)
{
	uint32_t oldest = 1, last = 0, promised = 0, late = 0;
	int64_t told = 0;

	world_begin(&W, SITE "SlurmdTimeout=0\nNodeName=n[1-7] CPUs=4\n"
		"PartitionName=left Nodes=n[1-5]\nPartitionName=right Nodes=n[4-7]\nPartitionName=all Nodes=ALL\n");
	W.rowless = true;
	register_all(&W);
	for (uint32_t minute = 0; minute < 8000; minute++) {
		const struct job *j;

		W.now += 60;
		for (uint32_t id = last > 200 ? last - 200 : 1; id <= last; id++)
			if ((j = job_find(W.c, id)) && job_is_running(j) && j->run->end_time <= W.now) {
				batch_complete(&W, id, 0);
				clean(&W, id);
			}
		if (last < oldest + 10 && !rnd(2))
			last = put_any();
		tick(&W, 0);
		sched(&W);
		for (; oldest <= last && state_of(&W, oldest) != JOB_PENDING; told = 0, oldest++)
			late += told && W.now > told;
		if (oldest <= last && !told && job_str(job_find(W.c, oldest), JS_SCHED_NODES)) {
			told = job_find(W.c, oldest)->start_time;
			promised++;
		}
	}
	ok(promised > 500 && !late, "%u of %u oldest jobs start later than they were promised", late, promised);
	world_end(&W);
}

static void promise_is_void(void)
{
	struct job_desc_msg *d;
	uint32_t behind, both;

	world_begin(&W, SITE "NodeName=n[1-5] CPUs=4\nPartitionName=high Nodes=n[1-3] PriorityTier=5\n"
		"PartitionName=low Nodes=n[3-5] Default=YES\nPartitionName=side Nodes=n2\n");
	register_all(&W);
	put("high", "n1", 4, 10);
	d = desc(&W, true);
	d->partition = "side";
	d->min_cpus = d->pn_min_cpus = d->cpus_per_task = 4;
	d->time_limit = 60;
	behind = submit(&W, d);
	d = desc(&W, true);
	d->partition = "low,high";
	d->min_nodes = 3;
	d->min_cpus = 12;
	d->pn_min_cpus = d->cpus_per_task = 4;
	d->time_limit = 60;
	both = submit(&W, d);
	sched(&W);
	ok(state_of(&W, both) == JOB_RUNNING, "a job starts in its second partition");
	tick(&W, 0);
	if (W.c->wants_sched)
		sched(&W);
	ok(state_of(&W, behind) == JOB_RUNNING, "the node that it was promised in the first is given to another at once");
	world_end(&W);
}

int main(void)
{
	fits_one_of_two();
	quota_is_promised();
	quota_changes_no_node();
	promise_takes_idle_node();
	promise_of_user_stays();
	keeps_turn_in_second("n1");
	keeps_turn_in_second("small");
	promise_moves("a[1-3],b[1-2]", "main", true);
	promise_moves("a[2-3],b[1-2]", "main", false);
	promise_moves("a[1-3],b[1-2]", "tiny,main", true);
	promise_moves("a[2-3],b[1-2]", "tiny,main", false);
	whole_promise_moves();
	promise_is_void();
	oldest_is_never_late();
	return tap_done();
}
