/* SPDX-License-Identifier: Apache-2.0
 *
 * Backfill: who may pass whom; promises; estimates. */
#include "slurmctld/core/sched/test/world.h"
#include "wire/base/tap.h"

static const char conf_text[] =
	WORLD_HEAD "SelectTypeParameters=CR_CPU_Memory\nGresTypes=qpu\n"
	"NodeName=n[1-4] CPUs=4 RealMemory=4000\n"
	"NodeName=q1 CPUs=4 RealMemory=4000 Gres=qpu:2\n"
	"PartitionName=p Nodes=n[1-4] Default=YES DefMemPerCPU=100 MaxTime=INFINITE\n"
	"PartitionName=q Nodes=q1 DefMemPerCPU=100 MaxTime=INFINITE\n";

static void pass_later(void)
{
	W.c->now_usec += 60000000;
	world_pass();
}

static void simple(void)
{
	struct job *run, *top, *fits, *too_long, *small;

	world_new(conf_text, NULL);
	run = world_submit("-N3 -n12 -t 60");
	world_pass();
	top = world_submit("-N4 -n16 -t 60");
	too_long = world_submit("-n4 -t 120");
	fits = world_submit("-n2 -t 30");
	world_pass();
	ok(run->alloc && !top->alloc, "the top job waits");
	ok(top->reason == WAIT_RESOURCES, "for resources");
	ok(!too_long->alloc, "a longer one behind must not delay it");
	ok(fits->alloc, "a short one passes: %s", W.log.s);
	ok(top->start_time == W.c->now + 3600 && streq(job_str(top, JS_SCHED_NODES), "n[1-4]"),
	   "the top job is planned for the end of the first");
	ok(sched_outlook(W.c, &world_ops), "somebody wants to know about the others");
	ok(too_long->start_time == top->start_time + 3600,
	   "the long one after it: %lld", (long long)(too_long->start_time - W.c->now));
	small = world_submit("-n2 -t 61");
	pass_later();
	ok(!small->alloc, "one minute too long");
	world_free();
}

/* The promise needs only what the running job gives back: the rest of the
 * node is free for others, however long. */
static void beside(void)
{
	struct job *top, *beside_it;

	world_new(conf_text, NULL);
	world_submit("-N1 -n2 -w n1 -t 60");
	world_submit("-N1 -n4 -w n2 -t 6000");
	world_submit("-N1 -n4 -w n3 -t 6000");
	world_submit("-N1 -n4 -w n4 -t 6000");
	world_pass();
	top = world_submit("-N1 -n3 -t 60");
	world_pass();
	ok(!top->alloc && top->start_time == W.c->now + 3600, "three CPUs: at the end of the first");
	beside_it = world_submit("-n1 -t 6000");
	pass_later();
	ok(beside_it->alloc != NULL, "one CPU beside the three that are promised");
	beside_it = world_submit("-n1 -t 6000");
	pass_later();
	ok(!beside_it->alloc, "the other one is promised");
	world_free();
}

/* --time-min: who may end sooner does not wait, and gets what time there is. */
static void shorter(void)
{
	struct job *top, *too_long, *least, *some;

	world_new(conf_text, NULL);
	world_submit("-N3 -n12 -t 60");
	world_pass();
	top = world_submit("-N4 -n16 -t 60");
	too_long = world_submit("-n2 -t 120 --time-min=61");
	least = world_submit("-n2 -t 120 --time-min=60");
	some = world_submit("-n1 -t 600 --time-min=5");
	world_pass();
	ok(!top->alloc && !too_long->alloc, "61 minutes are one too many");
	ok(least->alloc && least->time_limit_min == 60, "60 fit: %u", least->time_limit_min);
	ok(some->alloc && some->time_limit_min == 60, "as many as there are: %u",
	   some->time_limit_min);
	world_free();
}

static void soft_limits(void)
{
	struct job *late, *passes;

	world_new(WORLD_HEAD "SchedulerParameters=time_min_as_soft_limit\nNodeName=n[1-2] CPUs=4 RealMemory=4000\n"
		  "PartitionName=p Nodes=ALL Default=YES DefMemPerCPU=100\n", NULL);
	world_submit("-N1 -n4 -t 600 --time-min=60");
	world_pass();
	world_submit("-N2 -n8 -t 60");
	late = world_submit("-n1 -t 120");
	passes = world_submit("-n1 -t 900 --time-min=30");
	world_pass();
	ok(!late->alloc, "a running job is planned to end at its soft limit");
	ok(passes->alloc && passes->time_limit_min == 900, "a job passes by its soft limit, and keeps its hard one: %u", passes->time_limit_min);
	world_free();
}

/* The first in order is promised its start however far away; nobody else needs be. */
static void far_away(void)
{
	struct job *run, *top, *next, *j;

	world_new(conf_text, NULL);
	run = world_submit("-N1 -n4 -t 7200");          /* five days, the window is one */
	world_pass();
	top = world_submit("-N4 -n16 -t 60");
	next = world_submit("-N4 -n16 -t 61");
	j = world_submit("-N1 -n4 -t 7201");
	pass_later();
	ok(!top->alloc && top->start_time == W.c->now + 5 * 86400, "a start in five days is promised");
	ok(!j->alloc, "nobody is in its way then");
	ok(!next->start_time, "the next is promised nothing");
	j = world_submit("-N1 -n4 -t 7100");
	pass_later();
	ok(j->alloc != NULL, "who ends before it may pass");
	world_end(run);
	world_end(j);
	pass_later();
	ok(top->alloc != NULL, "it starts");
	world_free();
}

static char *conf_with(const char *parameters)
{
	return mem_printf("%sSchedulerParameters=%s\n", conf_text, parameters);
}

/* How many are promised their start, and who may be. */
static void how_many(void)
{
	static const struct {
		const char *parameters;
		bool second, low;       /* does the second, do those of low priority hold nodes? */
	} v[] = {
		{ "bf_interval=30", false, true },
		{ "bf_job_part_count_reserve=2", true, true },
		{ "bf_job_part_count_reserve=0", true, true },
		{ "bf_min_prio_reserve=4294967290", false, false },
		{ "bf_min_age_reserve=600", false, false },
	};

	for (size_t i = 0; i < sizeof(v) / sizeof(v[0]); i++) {
		char *text = conf_with(v[i].parameters);
		struct job *top, *long_one, *beside;

		world_new(text, NULL);
		world_submit("-N2 -n8 -t 60");
		world_pass();
		top = world_submit("-N3 -n12 -t 60");
		world_submit("-N4 -n16 -t 60");
		pass_later();
		beside = world_submit("-N2 -n8 -t 100");        /* in the way of the first */
		pass_later();
		ok(!top->alloc && (beside->alloc != NULL) == !v[i].low,
		   "%s: the first is %s", v[i].parameters, v[i].low ? "promised its start" : "not");
		long_one = world_submit("-N1 -n4 -t 130");      /* in the way of the second only */
		pass_later();
		ok(beside->alloc || (long_one->alloc != NULL) == !v[i].second,
		   "%s: the second is %s", v[i].parameters, v[i].second ? "promised its start" : "not");
		world_free();
		free(text);
	}
}

static void shortest_first(void)
{
	char *text = conf_with("bf_order=limit");
	struct job *long_one, *short_one;

	world_new(text, NULL);
	world_submit("-N3 -n12 -t 60");
	world_pass();
	world_submit("-N4 -n16 -t 60");
	W.c->now_usec += 60000000;
	long_one = world_job("-N1 -n4 -t 50");
	short_one = world_job("-N1 -n4 -t 10");
	sched_job_added(W.c, long_one);
	sched_job_added(W.c, short_one);
	world_pass();
	ok(!long_one->alloc && short_one->alloc, "the shortest passes first");
	world_free();
	free(text);
}

static void memory_and_gres(void)
{
	struct job *top, *j;

	world_new(conf_text, NULL);
	world_submit("-p q --gres=qpu:1 -n1 -t 60");
	world_pass();
	top = world_submit("-p q --gres=qpu:2 -n1 -t 60");
	j = world_submit("-p q --gres=qpu:1 -n1 -t 100");
	pass_later();
	ok(!top->alloc && !j->alloc, "the second unit is promised");
	j = world_submit("-p q --gres=qpu:1 -n1 -t 50");
	pass_later();
	ok(j->alloc != NULL, "to be used until then");
	j = world_submit("-p q -n1 -t 1000");
	pass_later();
	ok(j->alloc != NULL, "a job without gres does not mind");
	world_free();

	world_new(conf_text, NULL);
	world_submit("-p q --mem=3000 -n1 -t 60");
	world_pass();
	top = world_submit("-p q --mem=3500 -n1 -t 60");
	j = world_submit("-p q --mem=600 -n1 -t 100");
	pass_later();
	ok(!top->alloc && !j->alloc, "memory is promised as well");
	j = world_submit("-p q --mem=500 -n1 -t 100");
	pass_later();
	ok(j->alloc != NULL, "what is beside it is free");
	world_free();
}

static void exclusive(void)
{
	struct job *top, *j;

	world_new(conf_text, NULL);
	world_submit("-N4 -n4 -t 60");
	world_pass();
	top = world_submit("-N4 --exclusive -t 60");
	j = world_submit("-n1 -t 90");
	pass_later();
	ok(!top->alloc && top->start_time == W.c->now + 3600, "whole nodes, once they are empty");
	ok(!j->alloc, "nothing stays on them beyond that");
	j = world_submit("-n1 -t 59");
	pass_later();
	ok(j->alloc != NULL, "something shorter may");
	world_free();
}

static void partitions(void)
{
	struct job *top, *other;

	world_new(conf_text, NULL);
	world_submit("-N4 -n16 -t 60");
	world_pass();
	top = world_submit("-N4 -n16 -t 60");
	other = world_submit("-p q -n1");
	world_pass();
	ok(!top->alloc && other->alloc, "a full partition does not stop another");
	world_free();
}

static void estimates(void)
{
	struct job *j;
	struct arena mem = {0};
	struct placement pl;
	int64_t start = 0;

	world_new(conf_text, NULL);
	world_submit("-N2 -n8 -t 60");
	world_submit("-N2 -n8 -t 30");
	world_pass();
	j = world_job("-N1 -n1");
	ok(sched_estimate(W.c, j, false, &mem, &start, &pl) == E_OK &&
	   start == W.c->now + 1800 && pl.share[0].node == 2, "one CPU: n3, in 30 minutes");
	j = world_job("-N3 -n3");
	ok(sched_estimate(W.c, j, false, &mem, &start, &pl) == E_OK &&
	   start == W.c->now + 3600, "three nodes: in 60");
	world_submit("-N4 -n16 -t 100");
	pass_later();
	j = world_job("-N1 -n1 -t 40");
	ok(sched_estimate(W.c, j, true, &mem, &start, &pl) == E_OK &&
	   start == W.c->now + 3600 + 6000, "behind the queue: later, %lld",
	   (long long)(start - W.c->now));
	j = world_job("-N1 -n1 -t 20");
	ok(sched_estimate(W.c, j, true, &mem, &start, &pl) == E_OK &&
	   start == W.c->now + 1800, "a short one before the next");
	j = world_job("-N5 -n5");
	ok(sched_estimate(W.c, j, false, &mem, &start, &pl) != E_OK, "never");
	arena_fini(&mem);
	world_free();
}

static uint32_t planned_count;

static void note_planned(struct core *c, const struct bitset *nodes)
{
	(void)c;
	planned_count = bitset_count(nodes);
}

static void planned(void)
{
	struct sched_ops ops = world_ops;
	struct job *run, *top;

	ops.planned_nodes = note_planned;
	world_new(conf_text, NULL);
	run = world_submit("-N1 -n4 -t 60");
	sched_pass(W.c, &ops, &W.out, false);
	top = world_submit("-N4 -n16 -t 60");
	sched_pass(W.c, &ops, &W.out, false);
	ok(!top->alloc && planned_count == 0 && sched_next_time(W.c) == W.c->now + 30,
	   "not yet planned, in 30 s");
	W.c->now += 30;
	W.c->now_usec += 30000000;
	sched_pass(W.c, &ops, &W.out, false);
	ok(planned_count == 4 && sched_next_time(W.c) > W.c->now, "four nodes are planned");
	world_end(run);
	sched_pass(W.c, &ops, &W.out, false);
	ok(top->alloc && planned_count == 0, "and not when the job has them");
	world_free();
}

static void reasons(void)
{
	struct job *j;

	world_new(conf_text, NULL);
	W.c->node[1]->state = NODE_STATE_DOWN;
	sched_nodes_changed(W.c);
	j = world_submit("-N1 -n1 -w n2");
	world_pass();
	ok(j->reason == WAIT_NODE_NOT_AVAIL &&
	   streq(job_str(j, JS_STATE_DESC), "ReqNodeNotAvail, UnavailableNodes:n2"),
	   "%s", job_str(j, JS_STATE_DESC));
	world_end(j);
	j = world_submit("-N4 -n4");
	world_pass();
	ok(j->reason == WAIT_RESOURCES && job_str(j, JS_STATE_DESC) &&
	   strstr(job_str(j, JS_STATE_DESC), "DOWN, DRAINED"), "%s", job_str(j, JS_STATE_DESC));
	world_end(j);
	j = world_submit("-N3 -n3");
	world_pass();
	ok(j->alloc != NULL, "three are up");
	W.c->part[0]->state_up = PARTITION_DOWN;
	j = world_submit("-n1");
	world_pass();
	ok(j->reason == WAIT_PART_DOWN, "partition down");
	W.c->part[0]->state_up = PARTITION_UP;
	W.c->part[0]->max_time_min = 10;
	world_end(j);
	j = world_submit("-n1 -t 20");
	world_pass();
	ok(j->reason == WAIT_PART_TIME_LIMIT, "partition time limit");
	world_end(j);
	W.c->part[0]->max_nodes = 2;
	j = world_submit("-N3 -n3 -t 5");
	world_pass();
	ok(j->reason == WAIT_PART_NODE_LIMIT, "partition node limit");
	world_free();
}

/* A partition that has less time than it asks for is not its first choice. */
static void least_time(void)
{
	struct job *j;

	world_new(WORLD_HEAD "NodeName=n[1-2] CPUs=2 RealMemory=1000\n"
		  "PartitionName=short Nodes=ALL PriorityTier=2 MaxTime=30 DefMemPerCPU=1\n"
		  "PartitionName=long Nodes=ALL Default=YES DefMemPerCPU=1\n", NULL);
	j = world_submit("-n1 -t 60 --time-min=10 -p short,long");
	world_pass();
	ok(j->alloc && streq(j->part->name, "long") && j->time_limit_min == 60,
	   "--time-min is for backfill");
	world_free();
}

/* Two small jobs could start beside one that waits. */
static void test_starts(void)
{
	static const char *const words[] = { "bf_interval=30", "bf_max_job_start=1" };

	for (int i = 0; i < 2; i++) {
		char *text = conf_with(words[i]);
		struct job *small[2];

		world_new(text, NULL);
		world_submit("-N2 -n8 -t 60");
		world_pass();
		world_submit("-N3 -n12 -t 60");
		world_pass();
		for (int k = 0; k < 2; k++)
			small[k] = world_submit("-N1 -n4 -t 5");
		pass_later();
		ok(small[0]->alloc && (small[1]->alloc != NULL) == (i == 0), "%s: %s start in one pass",
		   words[i], i ? "one" : "both");
		world_free();
		free(text);
	}
}

/* Jobs that share cores must not keep them in use for ever, one joining the other. */
static void sharers(void)
{
	struct job *top, *joins, *fits;

	world_new(WORLD_HEAD "NodeName=n1 CPUs=4 RealMemory=4000\nPartitionName=DEFAULT Nodes=n1 DefMemPerCPU=100\n"
		  "PartitionName=p Default=YES OverSubscribe=FORCE:3\nPartitionName=high PriorityTier=2\n", NULL);
	world_submit("-n4 -t 60");
	world_pass();
	top = world_submit("-p high -n4 -t 60");
	joins = world_submit("-n1 -t 120");
	fits = world_submit("-n1 -t 30");
	pass_later();
	ok(!top->alloc && !joins->alloc, "no job joins cores that are promised before its end");
	ok(fits->alloc, "a short one does");
	world_free();
}

static void sharers_of_two_partitions(void)
{
	struct job *waits, *beside, *large;

	world_new(WORLD_HEAD "NodeName=n1 CPUs=1 RealMemory=1000\nPartitionName=DEFAULT Nodes=n1 DefMemPerCPU=100 OverSubscribe=FORCE:2\n"
		  "PartitionName=p Default=YES\nPartitionName=other\n", NULL);
	world_submit("-t 60");
	world_submit("-t 60");
	waits = world_submit("--mem=600 -t 60");
	world_pass();
	beside = world_submit("-p other -t 120");
	large = world_submit("-p other --mem=500 -t 120");
	pass_later();
	ok(!waits->alloc && beside->alloc, "a job shares a core that is promised to a sharer of another partition");
	ok(!large->alloc, "but takes no memory that is promised");
	world_free();
}

int main(void)
{
	simple();
	sharers();
	sharers_of_two_partitions();
	shorter();
	soft_limits();
	beside();
	far_away();
	how_many();
	shortest_first();
	memory_and_gres();
	exclusive();
	partitions();
	estimates();
	planned();
	reasons();
	test_starts();
	least_time();
	return tap_done();
}
