/* SPDX-License-Identifier: Apache-2.0
 *
 * Preemption: who makes room, how, and what becomes of them. */
#include "slurmctld/core/test/world.h"

#include "slurmctld/core/node/nodes.h"
#include "slurmctld/core/sched/preempt.h"
#include "wire/proto/job.h"

static const char head[] =
	"ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\n"
	"SelectTypeParameters=CR_Core\nPriorityType=priority/basic\n"
	"PreemptType=preempt/partition_prio\n"
	"NodeName=c[1-4] CPUs=4 RealMemory=4000\n";

static struct world W;

static void begin(const char *more)
{
	char *text = mem_printf("%s%s", head, more);

	world_begin(&W, text);
	register_all(&W);
	free(text);
}

static uint32_t put(const char *part, uint32_t nodes, uint32_t cpus, bool requeue)
{
	struct job_desc_msg *d = desc(&W, true);

	d->partition = part;
	d->min_nodes = d->max_nodes = nodes;
	d->num_tasks = d->min_cpus = cpus;
	d->time_limit = 60;
	d->requeue = requeue;
	return submit(&W, d);
}

static uint32_t base_of(uint32_t id)
{
	return state_of(&W, id) & JOB_STATE_BASE;
}

#define PARTS "PartitionName=low Nodes=ALL Default=YES PriorityTier=1 %s\n" \
	"PartitionName=high Nodes=ALL PriorityTier=2\n"

static void with(const char *mode, const char *low)
{
	char *parts = mem_printf(PARTS, low), *text = mem_printf("PreemptMode=%s\n%s", mode, parts);

	begin(text);
	free(parts);
	free(text);
}

static void cancel(void)
{
	uint32_t small, large, next, high;

	with("CANCEL", "");
	large = put("low", 3, 12, true);
	sched(&W);
	small = put("low", 1, 4, true);
	sched(&W);
	next = put("low", 1, 4, true);
	high = put("high", 1, 4, true);
	sched(&W);
	ok(base_of(small) == JOB_PREEMPTED && base_of(large) == JOB_RUNNING,
	   "the smaller one makes room, no other");
	ok(find_effect(&W, EFF_NODES, REQUEST_KILL_PREEMPTED) != NULL, "and its user is told why");
	sched(&W);
	ok(base_of(large) == JOB_RUNNING, "nobody else has to while it cleans up");
	clean(&W, small);
	sched(&W);
	ok(base_of(high) == JOB_RUNNING && base_of(next) == JOB_PENDING,
	   "who made it go has its nodes");
	next = put("low", 4, 16, true);
	sched(&W);
	ok(base_of(high) == JOB_RUNNING && base_of(large) == JOB_RUNNING, "never the other way");
	world_end(&W);
}

static void requeue(void)
{
	uint32_t again, never, high;

	with("REQUEUE", "");
	again = put("low", 2, 8, true);
	never = put("low", 2, 8, false);
	sched(&W);
	high = put("high", 4, 16, true);
	sched(&W);
	ok(base_of(again) == JOB_PENDING && job_find(W.c, again)->run->restart_cnt == 1,
	   "goes back to the queue");
	ok(base_of(never) == JOB_PREEMPTED, "who may not be requeued is ended");
	clean(&W, again);
	clean(&W, never);
	sched(&W);
	ok(base_of(high) == JOB_RUNNING, "the other one runs");
	world_end(&W);
}

static void suspend(void)
{
	uint32_t low, high, third;

	with("SUSPEND,GANG", "");
	low = put("low", 4, 16, true);
	sched(&W);
	high = put("high", 2, 8, true);
	sched(&W);
	ok(base_of(low) == JOB_SUSPENDED && base_of(high) == JOB_RUNNING, "at once");
	third = put("low", 2, 8, true);
	sched(&W);
	ok(base_of(low) == JOB_SUSPENDED, "it waits for its own cores");
	batch_complete(&W, high, 0);
	clean(&W, high);
	if (base_of(third) == JOB_RUNNING) {
		batch_complete(&W, third, 0);
		clean(&W, third);
	}
	sched(&W);
	ok(base_of(low) == JOB_RUNNING, "and goes on when they are free");
	world_end(&W);
}

/* Whoever wants whole nodes gets those of suspended jobs as well. */
static void suspend_for_whole_nodes(void)
{
	struct job_desc_msg *d;
	uint32_t low, high;

	with("SUSPEND,GANG", "");
	low = put("low", 4, 16, true);
	sched(&W);
	d = desc(&W, true);
	d->partition = "high";
	d->shared = JOB_SHARED_NONE;
	high = submit(&W, d);
	sched(&W);
	ok(base_of(low) == JOB_SUSPENDED && base_of(high) == JOB_RUNNING,
	   "--exclusive: the job before is suspended");
	batch_complete(&W, high, 0);
	clean(&W, high);
	sched(&W);
	ok(base_of(low) == JOB_RUNNING, "and goes on afterwards");
	world_end(&W);
}

static void suspend_sharers(void)
{
	uint32_t low[2], high;

	with("SUSPEND,GANG", "OverSubscribe=FORCE:2");
	for (int i = 0; i < 2; i++) {
		low[i] = put("low", 4, 16, true);
		sched(&W);
	}
	tick(&W, 40);
	high = put("high", 1, 4, true);
	sched(&W);
	tick(&W, 40);
	ok(base_of(high) == JOB_RUNNING && base_of(low[0]) == JOB_SUSPENDED && base_of(low[1]) == JOB_SUSPENDED,
	   "jobs that share cores give way, too");
	batch_complete(&W, high, 0);
	clean(&W, high);
	tick(&W, 0);
	ok((base_of(low[0]) == JOB_RUNNING) != (base_of(low[1]) == JOB_RUNNING), "and take their turns again at once");
	world_end(&W);
}

static void suspend_not_in_vain(void)
{
	uint32_t low, ending, high;

	with("SUSPEND,GANG", "");
	ending = put("low", 1, 4, true);
	low = put("low", 3, 12, true);
	sched(&W);
	batch_complete(&W, ending, 0);
	high = put("high", 4, 16, true);
	sched(&W);
	ok(base_of(low) == JOB_RUNNING && !job_find(W.c, low)->run->suspend_time, "nobody is suspended while another node cleans up");
	clean(&W, ending);
	sched(&W);
	ok(base_of(low) == JOB_SUSPENDED && base_of(high) == JOB_RUNNING, "but when that helps");
	world_end(&W);
}

static void rights(void)
{
	uint32_t low, high;

	with("CANCEL", "PreemptMode=OFF");
	low = put("low", 4, 16, true);
	sched(&W);
	high = put("high", 1, 1, true);
	sched(&W);
	ok(base_of(low) == JOB_RUNNING && base_of(high) == JOB_PENDING,
	   "PreemptMode=OFF of its partition protects it");
	world_end(&W);

	with("CANCEL\nPreemptExemptTime=00:05:00", "");
	low = put("low", 4, 16, true);
	sched(&W);
	high = put("high", 1, 1, true);
	sched(&W);
	ok(base_of(low) == JOB_RUNNING, "PreemptExemptTime: not yet");
	ok(core_next_time(W.c) <= W.now + 300, "the scheduler comes back for it");
	tick(&W, 300);
	if (core_wants_sched(W.c))
		sched(&W);
	ok(base_of(low) == JOB_PREEMPTED, "now");
	world_end(&W);

	with("CANCEL", "GraceTime=100");
	low = put("low", 4, 16, true);
	sched(&W);
	high = put("high", 1, 1, true);
	sched(&W);
	ok(base_of(low) == JOB_RUNNING && job_find(W.c, low)->run->preempt_time == W.now &&
	   job_find(W.c, low)->run->end_time == W.now + 100 &&
	   find_effect(&W, EFF_NODES, REQUEST_SIGNAL_TASKS), "GraceTime: it is warned");
	tick(&W, 99);
	ok(base_of(low) == JOB_RUNNING, "it has its time");
	tick(&W, 1);
	ok(base_of(low) == JOB_PREEMPTED, "and no more");
	world_end(&W);
}

/* Four jobs of a node each that started one after the other, and one that wants two nodes. */
static uint32_t who_goes(const char *keys, const char *low)
{
	uint32_t one[4], gone = 0;
	char *mode = mem_printf("CANCEL\n%s", keys);

	with(mode, low);
	free(mode);
	for (int i = 0; i < 4; i++) {
		one[i] = put("low", 1, 4, true);
		sched(&W);
		W.now += 10;
	}
	put("high", 2, 8, true);
	sched(&W);
	for (int i = 0; i < 4; i++)
		gone |= base_of(one[i]) == JOB_PREEMPTED ? 1u << i : 0;
	return gone;
}

static void words(void)
{
	static const char *const young[] = {
		"PreemptParameters=youngest_first", "SchedulerParameters=preempt_youngest_first",
	};

	for (int i = 0; i < 2; i++) {
		ok(who_goes(young[i], "") == 0xc, "%s: those that lose least", young[i]);
		world_end(&W);
	}
	ok(who_goes("PreemptParameters=min_exempt_priority=1000", "") == 0,
	   "min_exempt_priority: nobody above it makes room");
	world_end(&W);
}

/* Two of one node come before one of two nodes, which alone would do. */
static void strict(void)
{
	static const char *const keys[] = {
		"PreemptParameters=strict_order", "SchedulerParameters=preempt_strict_order",
	};

	for (int i = 0; i < 2; i++) {
		char *mode = mem_printf("CANCEL\n%s", keys[i]);
		uint32_t one[2], wide;

		with(mode, "");
		free(mode);
		for (int k = 0; k < 2; k++)
			one[k] = put("low", 1, 4, true);
		wide = put("low", 2, 8, true);
		sched(&W);
		put("high", 2, 8, true);
		sched(&W);
		ok(base_of(wide) == JOB_RUNNING && base_of(one[0]) == JOB_PREEMPTED &&
		   base_of(one[1]) == JOB_PREEMPTED, "%s: the first in order, however many", keys[i]);
		world_end(&W);
	}
}

/* The signal that --signal names, not SIGTERM. */
static void own_signal(void)
{
	static const char *const keys[] = {
		"", "PreemptParameters=send_user_signal", "SlurmctldParameters=preempt_send_user_signal",
	};

	for (int i = 0; i < 3; i++) {
		char *mode = mem_printf("CANCEL\n%s", keys[i]);
		struct job_desc_msg *d;
		uint32_t id;

		with(mode, "GraceTime=100");
		free(mode);
		d = desc(&W, true);
		d->partition = "low";
		d->min_nodes = 4;
		d->min_cpus = d->num_tasks = 16;
		d->warn_signal = 10;
		d->warn_time = 60;
		id = submit(&W, d);
		sched(&W);
		put("high", 4, 16, true);
		sched(&W);
		ok(job_find(W.c, id)->run->warned == (i > 0), "%s: a job gets %s", i ? keys[i] : "without send_user_signal",
		   i ? "the signal it asked for" : "SIGTERM");
		world_end(&W);
	}
}

static void fewest(void)
{
	uint32_t one[4], wide;

	with("CANCEL", "");
	for (int i = 0; i < 2; i++)
		one[i] = put("low", 1, 4, true);
	sched(&W);
	W.now += 10;
	wide = put("low", 2, 8, true);
	sched(&W);
	put("high", 2, 8, true);
	sched(&W);
	ok(base_of(wide) == JOB_PREEMPTED && base_of(one[0]) == JOB_RUNNING &&
	   base_of(one[1]) == JOB_RUNNING, "one of two nodes rather than two of one");
	world_end(&W);

	words();
}

/* Which of three that want all nodes run. */
static uint32_t who_runs(const uint32_t *id, uint32_t n)
{
	uint32_t set = 0;

	for (uint32_t i = 0; i < n; i++)
		if (base_of(id[i]) == JOB_RUNNING)
			set |= 1u << i;
	return set;
}

/* Who is not the first of his partition preempts as well, but never what the first waits for. */
static void behind(void)
{
	uint32_t low[4], first, second, third, wide;

	with("CANCEL", "");
	for (uint32_t i = 0; i < 4; i++)
		low[i] = put("low", 1, 4, false);
	sched(&W);
	first = put("high", 1, 4, true);
	second = put("high", 1, 4, true);
	third = put("high", 1, 2, true);
	sched(&W);
	ok(who_runs(low, 4) && bits_count(who_runs(low, 4)) == 1, "three make room for three: %x", who_runs(low, 4));
	for (uint32_t i = 0; i < 4; i++)
		if (base_of(low[i]) == JOB_PREEMPTED)
			clean(&W, low[i]);
	sched(&W);
	ok(base_of(first) == JOB_RUNNING && base_of(second) == JOB_RUNNING &&
	   base_of(third) == JOB_RUNNING, "all three run");
	ok(bits_count(who_runs(low, 4)) == 1, "nobody else had to go: %x", who_runs(low, 4));
	wide = put("high", 4, 16, true);
	second = put("high", 1, 4, true);
	sched(&W);
	ok(base_of(wide) == JOB_PENDING && base_of(second) == JOB_PENDING,
	   "they wait for others of their own partition");
	world_end(&W);

	with("SUSPEND,GANG", "");
	for (uint32_t i = 0; i < 4; i++)
		low[i] = put("low", 1, 4, false);
	sched(&W);
	first = put("high", 1, 4, true);
	second = put("high", 1, 4, true);
	sched(&W);
	ok(base_of(first) == JOB_RUNNING && base_of(second) == JOB_RUNNING &&
	   bits_count(who_runs(low, 4)) == 2, "suspended: at once");
	world_end(&W);
}

static void gang(void)
{
	uint32_t id[3], seen = 0, alone = 0;

	begin("PreemptType=preempt/none\nPreemptMode=GANG\nSchedulerTimeSlice=10\n"
	      "PartitionName=p Nodes=ALL Default=YES OverSubscribe=FORCE:3\n");
	for (uint32_t i = 0; i < 3; i++)
		id[i] = put("p", i == 2 ? 4 : 2, i == 2 ? 16 : 8, true);
	sched(&W);
	ok(who_runs(id, 3) == 7, "all have started");
	for (uint32_t i = 0; i < 6; i++) {
		tick(&W, 10);
		seen |= who_runs(id, 3);
		alone += who_runs(id, 3) == 4;
	}
	ok(seen == 7 && alone == 3, "the wide one has every other slice: %u %u", seen, alone);
	while (base_of(id[2]) != JOB_RUNNING)
		tick(&W, 10);
	batch_complete(&W, id[2], 0);
	clean(&W, id[2]);
	tick(&W, 1);
	ok(who_runs(id, 3) == 3, "the others go on as soon as it ends");
	world_end(&W);
}

/* The decision takes standings, whatever they are made of. */
static void by_qos(void)
{
	struct bitset *below = bitset_new(4);
	struct preempt_rank a = { .qos_id = 1, .qos_below = below }, b = { .qos_id = 2 };

	begin("PreemptMode=CANCEL\nPartitionName=p Nodes=ALL Default=YES\n");
	W.c->conf->preempttype = (char *)(uintptr_t)"preempt/qos";
	ok(!preempt_allowed(W.c, &a, 9, &b, 1), "a QOS that is not in its list");
	bitset_set(below, 2);
	ok(preempt_allowed(W.c, &a, 1, &b, 9), "one that is");
	a.flags = PREEMPT_MODE_PRIORITY;
	ok(!preempt_allowed(W.c, &a, 1, &b, 9) && preempt_allowed(W.c, &a, 9, &b, 1),
	   "PRIORITY: only who has the higher one");
	b.qos_id = 1;
	ok(!preempt_allowed(W.c, &a, 9, &b, 1), "not within a QOS");
	a.flags = PREEMPT_MODE_WITHIN;
	ok(preempt_allowed(W.c, &a, 9, &b, 1) && !preempt_allowed(W.c, &a, 1, &b, 1),
	   "but with WITHIN, by priority");
	bitset_free(below);
	world_end(&W);
}

/* A job of two components, each of so many whole nodes, in two partitions. */
static uint32_t put_two(const char *part, uint32_t nodes, const char *part2, uint32_t nodes2)
{
	struct job_desc_msg d[2];
	struct job_desc_list_msg m = { .cnt = 2, .tmp_msg = d };
	const struct submit_response_msg *r;

	for (uint32_t i = 0; i < 2; i++) {
		d[i] = *desc(&W, !i);
		d[i].partition = i ? part2 : part;
		d[i].min_nodes = d[i].max_nodes = i ? nodes2 : nodes;
		d[i].num_tasks = d[i].min_cpus = 4 * d[i].min_nodes;
		d[i].time_limit = 60;
		d[i].requeue = 1;
	}
	rpc_as(&W, W.uid, REQUEST_SUBMIT_BATCH_HET_JOB, &m);
	r = reply(&W, RESPONSE_SUBMIT_BATCH_JOB);
	return r ? r->step_id.job_id : 0;
}

static void components(void)
{
	uint32_t low[4], two, het;

	with("CANCEL", "");
	for (uint32_t i = 0; i < 4; i++)
		low[i] = put("low", 1, 4, false);
	sched(&W);
	het = put_two("high", 1, "high", 2);
	sched(&W);
	ok(bits_count(who_runs(low, 4)) == 1, "as many make room as both components need: %x",
	   who_runs(low, 4));
	for (uint32_t i = 0; i < 4; i++)
		if (base_of(low[i]) == JOB_PREEMPTED)
			clean(&W, low[i]);
	sched(&W);
	ok(base_of(het) == JOB_RUNNING && base_of(het + 1) == JOB_RUNNING, "they start together");
	world_end(&W);

	with("CANCEL", "");
	put("high", 2, 8, false);
	low[0] = put("low", 2, 8, false);
	sched(&W);
	het = put_two("high", 2, "low", 1);
	sched(&W);
	ok(base_of(low[0]) == JOB_RUNNING && base_of(het) == JOB_PENDING,
	   "not where one of them has no right to");
	world_end(&W);

	with("SUSPEND,GANG", "");
	het = put_two("low", 1, "low", 3);
	sched(&W);
	two = put("high", 1, 4, true);
	sched(&W);
	ok(base_of(het) == JOB_SUSPENDED && base_of(het + 1) == JOB_SUSPENDED &&
	   base_of(two) == JOB_RUNNING, "both are suspended for one node");
	batch_complete(&W, two, 0);
	clean(&W, two);
	sched(&W);
	ok(base_of(het) == JOB_RUNNING && base_of(het + 1) == JOB_RUNNING, "and go on together");
	world_end(&W);

	with("REQUEUE", "PreemptMode=CANCEL");
	het = put_two("low", 1, "high", 1);
	sched(&W);
	put("high", 4, 16, true);
	sched(&W);
	ok(base_of(het) == JOB_RUNNING, "nobody is taken of whom a component is as important");
	world_end(&W);

	with("CANCEL", "GraceTime=100");
	het = put_two("low", 1, "low", 3);
	sched(&W);
	job_run(job_find(W.c, het + 1))->end_time = W.now + 10;
	put("high", 4, 16, true);
	sched(&W);
	tick(&W, 10);
	ok(base_of(het) == JOB_PREEMPTED && base_of(het + 1) == JOB_PREEMPTED,
	   "the limit of a component ends within the GraceTime: all go then");
	world_end(&W);
}

static void turns_together(void)
{
	uint32_t one, het, seen = 0, apart = 0;

	begin("PreemptType=preempt/none\nPreemptMode=GANG\nSchedulerTimeSlice=10\n"
	      "PartitionName=p Nodes=ALL Default=YES OverSubscribe=FORCE:2\n");
	het = put_two("p", 2, "p", 2);
	one = put("p", 1, 4, true);
	sched(&W);
	for (uint32_t i = 0; i < 6; i++) {
		const uint32_t id[3] = { het, het + 1, one };
		uint32_t now;

		tick(&W, 10);
		now = who_runs(id, 3);
		apart += now != 3 && now != 4;
		seen |= now;
	}
	ok(seen == 7 && !apart, "components have their turns together: %u %u", seen, apart);
	world_end(&W);
}

static void newcomer_waits(void)
{
	uint32_t id[3];

	begin("PreemptType=preempt/none\nPreemptMode=GANG\nSchedulerTimeSlice=600\n"
	      "PartitionName=p Nodes=ALL Default=YES OverSubscribe=FORCE:3\n");
	for (uint32_t i = 0; i < 3; i++) {
		id[i] = put("p", 4, 16, false);
		sched(&W);
		tick(&W, 1);
	}
	ok(who_runs(id, 3) == 1, "jobs that start on cores in use wait for their turn at once");
	tick(&W, 600);
	ok(who_runs(id, 3) == 2, "which comes when the slice is over");
	world_end(&W);
}

static uint32_t put_licensed(const char *part, const char *licenses)
{
	struct job_desc_msg *d = desc(&W, true);

	d->partition = part;
	d->num_tasks = d->min_cpus = 1;
	d->time_limit = 60;
	d->licenses = licenses;
	return submit(&W, d);
}

static void licenses(void)
{
	static const char *const more[] = { "", "PreemptParameters=reclaim_licenses\n" };

	for (int i = 0; i < 2; i++) {
		char *mode = mem_printf("CANCEL\nLicenses=lic:2,other:1\n%s", more[i]);
		uint32_t with_it, without, high;

		with(mode, "");
		free(mode);
		with_it = put_licensed("low", "lic:2");
		without = put_licensed("low", "other:1");
		sched(&W);
		high = put_licensed("high", "lic:1");
		sched(&W);
		sched(&W);
		ok(base_of(high) == JOB_PENDING, "a license is not free before its job is gone");
		clean(&W, with_it);
		sched(&W);
		ok(base_of(without) == JOB_RUNNING &&
		   base_of(with_it) == (i ? JOB_PREEMPTED : JOB_RUNNING) &&
		   base_of(high) == (i ? JOB_RUNNING : JOB_PENDING), i ?
		   "reclaim_licenses: who has the license makes room" : "else nobody does for licenses");
		world_end(&W);
	}
}

static void warned_and_requeued(void)
{
	uint32_t low;

	with("REQUEUE", "GraceTime=100");
	low = put("low", 4, 16, true);
	sched(&W);
	put("high", 4, 16, true);
	sched(&W);
	batch_complete(&W, low, 15);
	ok(base_of(low) == JOB_PENDING && job_find(W.c, low)->run->restart_cnt == 1,
	   "who heeds the warning of a GraceTime waits to start again");
	world_end(&W);
}

/* Jobs of one CPU fill 200 nodes; which of them is the younger has nothing to do with their nodes. */
static void among_many(const char *what, uint32_t nodes, uint32_t cpus, uint16_t shared, const char *licenses, uint32_t want)
{
	enum { JOBS = 4 * 200 };
	uint32_t low[JOBS], high, gone = 0;
	struct job_desc_msg *d;

	with("CANCEL\nNodeName=d[1-196] CPUs=4 RealMemory=4000\nLicenses=lic:100\nPreemptParameters=reclaim_licenses", "");
	for (uint32_t i = 0; i < JOBS; i++)
		low[i] = put_licensed("low", i < 100 ? "lic:1" : NULL);
	sched(&W);
	for (uint32_t i = 0; i < JOBS; i++)
		job_find(W.c, low[i])->start_time -= i < 100 ? 100 : i * 2654435761u % 97;
	d = desc(&W, true);
	d->partition = "high";
	d->min_nodes = d->max_nodes = d->num_tasks = nodes;
	d->cpus_per_task = (uint16_t)cpus;
	d->min_cpus = nodes * cpus;
	d->shared = shared;
	d->licenses = licenses;
	high = submit(&W, d);
	sched(&W);
	for (uint32_t i = 0; i < JOBS; i++)
		if (base_of(low[i]) == JOB_PREEMPTED)
			clean(&W, low[i]);
	sched(&W);
	for (uint32_t i = 0; i < JOBS; i++)
		gone += base_of(low[i]) != JOB_RUNNING;
	ok(base_of(high) == JOB_RUNNING && gone == want, "of hundreds %u make room for %s: %u did", want, what, gone);
	world_end(&W);
}

static void no_more_than_needed(void)
{
	among_many("one node", 1, 4, NO_VAL16, NULL, 4);
	among_many("30 nodes", 30, 4, NO_VAL16, NULL, 120);
	among_many("halves of 150 nodes", 150, 2, NO_VAL16, NULL, 300);
	among_many("30 nodes that it shares with nobody", 30, 1, 0, NULL, 120);
	among_many("a CPU and two licenses", 1, 1, NO_VAL16, "lic:2", 2);
}

/* No job starts on a node whose slurmd is about to end, so nobody gives way there. */
static void slurmd_leaves(const char *mode, uint32_t gone)
{
	uint32_t small, large, high;

	with(mode, "");
	large = put("low", 3, 12, true);
	sched(&W);
	small = put("low", 1, 4, true);
	sched(&W);
	node_set_leaving(W.c, W.c->node[job_find(W.c, small)->alloc->share[0].node], true);
	high = put("high", 4, 16, true);
	sched(&W);
	ok(base_of(small) == JOB_RUNNING && base_of(large) == JOB_RUNNING && !job_find(W.c, large)->run->suspend_time,
	   "%s: nobody gives way to a job that needs a node whose slurmd leaves", mode);
	node_set_leaving(W.c, W.c->node[job_find(W.c, small)->alloc->share[0].node], false);
	sched(&W);
	ok(base_of(small) == gone && base_of(large) == gone, "%s: they give way when a new slurmd is there", mode);
	if (gone == JOB_PREEMPTED) {
		clean(&W, small);
		clean(&W, large);
		sched(&W);
	}
	ok(base_of(high) == JOB_RUNNING, "%s: and the job starts", mode);
	world_end(&W);
}

/* The job that waits for a license has looked at no node in this pass before victims are sought. */
static void drained_meanwhile(void)
{
	struct job_desc_msg *d;
	uint32_t low;

	with("CANCEL\nLicenses=lic:1\nPreemptParameters=reclaim_licenses", "");
	low = put_licensed("low", "lic:1");
	sched(&W);
	d = desc(&W, true);
	d->partition = "high";
	d->min_nodes = d->max_nodes = d->num_tasks = d->min_cpus = 3;
	d->licenses = "lic:1";
	submit(&W, d);
	node_set_leaving(W.c, node_find(W.c, "c4"), true);
	for (uint32_t i = 1; i <= 2; i++)
		node_move(W.c, W.c->node[i], W.c->node[i]->state | NODE_STATE_DRAIN);
	sched(&W);
	ok(base_of(low) == JOB_RUNNING, "nobody gives a license to a job whose nodes have just been drained");
	world_end(&W);
}

/* A node that is idle needs no victim, and its slurmd is soon back as a rule. */
static void slurmd_of_idle_node_leaves(void)
{
	uint32_t low;

	with("CANCEL", "");
	low = put("low", 3, 12, true);
	sched(&W);
	node_set_leaving(W.c, node_find(W.c, "c4"), true);
	put("high", 1, 4, true);
	sched(&W);
	ok(base_of(low) == JOB_RUNNING, "nobody gives way while the slurmd of an idle node is restarted");
	world_end(&W);
}

int main(void)
{
	no_more_than_needed();
	components();
	turns_together();
	newcomer_waits();
	licenses();
	warned_and_requeued();
	cancel();
	requeue();
	suspend();
	suspend_for_whole_nodes();
	suspend_sharers();
	suspend_not_in_vain();
	slurmd_leaves("CANCEL", JOB_PREEMPTED);
	slurmd_leaves("SUSPEND,GANG", JOB_SUSPENDED);
	slurmd_of_idle_node_leaves();
	drained_meanwhile();
	rights();
	fewest();
	strict();
	own_signal();
	by_qos();
	behind();
	gang();
	return tap_done();
}
