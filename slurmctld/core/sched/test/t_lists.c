/* SPDX-License-Identifier: Apache-2.0
 *
 * A job for several partitions has in each of them the place that its own jobs have there. */
#include "slurmctld/core/sched/test/world.h"
#include "wire/base/tap.h"

#define NODES "NodeName=n[1-4] CPUs=2 RealMemory=1000\n" \
	"PartitionName=DEFAULT DefMemPerCPU=1 MaxTime=INFINITE\nPartitionName=low Nodes=ALL Default=YES\n"
#define TIERS NODES "PartitionName=own Nodes=n1 PriorityTier=3\nPartitionName=mid Nodes=n2 PriorityTier=2\n"
#define FACTORS "PriorityType=priority/multifactor\nPriorityWeightPartition=1000\n" NODES \
	"PartitionName=own Nodes=n1 PriorityJobFactor=9\nPartitionName=mid Nodes=n2 PriorityJobFactor=5\n"

static const struct { const char *name, *text; } sites[] = {
	{ "tiers", WORLD_HEAD TIERS },
	{ "tiers, no backfill", WORLD_HEAD "SchedulerType=sched/builtin\n" TIERS },
	{ "factors", WORLD_HEAD FACTORS },
};

static struct job *submit_to(const char *parts, const char *args)
{
	struct job *j = world_job(args);

	job_str_set(j, JS_PARTITION, parts);
	j->priority = sched_priority(W.c, j);
	sched_job_added(W.c, j);
	return j;
}

static void pass_later(void)
{
	W.c->now_usec += 60000000;
	world_pass();
}

static bool runs_in(const struct job *j, const char *part)
{
	return j->alloc && streq(j->part->name, part);
}

/* n1 and n2 are taken for long.  Returns the job that has the others. */
static struct job *fill(const char *text)
{
	struct job *rest;

	world_new(text, NULL);
	world_submit("-p own -n2 -t 600");
	world_submit("-p mid -n2 -t 600");
	rest = world_submit("-N2 -n4 -t 60");
	world_pass();
	return rest;
}

static void behind_older(const char *name, const char *text)
{
	struct job *rest = fill(text), *older = world_submit("-N2 -n4 -t 60"), *listed = submit_to("own,low", "-n2 -t 60");

	world_end(rest);
	pass_later();
	ok(older->alloc && !listed->alloc, "%s: the older job of the lower partition starts first", name);
	ok(listed->reason == WAIT_RESOURCES, "%s: and the other waits for resources", name);
	world_end(older);
	pass_later();
	ok(runs_in(listed, "low"), "%s: then it is that one's turn", name);
	world_free();
}

static void ahead_of_younger(const char *name, const char *text)
{
	struct job *rest = fill(text), *middle = world_submit("-p mid -n2 -t 60");
	struct job *listed = submit_to("own,mid,low", "-n2 -t 60"), *younger = world_submit("-N2 -n4 -t 60");

	world_end(rest);
	pass_later();
	ok(!middle->alloc && runs_in(listed, "low") && !younger->alloc, "%s: in its third partition it is ahead of a younger job", name);
	world_free();
}

static void beside_older(const char *name, const char *text)
{
	struct job *rest = fill(text), *older = world_submit("-n2 -t 60"), *listed = submit_to("own,low", "-n2 -t 60");

	world_end(rest);
	world_pass();
	ok(older->alloc && runs_in(listed, "low"), "%s: both start in one pass where there is room", name);
	world_free();
}

static void only_in_lower(const char *name, const char *text)
{
	struct job *older, *listed;

	world_new(text, NULL);
	older = world_submit("-w n4 -t 60");
	listed = submit_to("own,low", "-N4 -t 60");
	world_pass();
	ok(older->alloc && runs_in(listed, "low"), "%s: too large for its first partition, it gets that one's node in the second", name);
	world_free();
}

/* The first job of low is promised its start, and the listed one passes only where it is not in the way. */
static void in_backfill(const char *name, const char *text)
{
	struct job *one, *older, *too_long, *fits;

	world_new(text, NULL);
	world_submit("-p own -n2 -t 600");
	one = world_submit("-w n2 -n2 -t 60");
	world_pass();
	older = world_submit("-N3 -n6 -t 60");
	too_long = submit_to("own,low", "-n2 -t 120");
	fits = submit_to("own,low", "-n2 -t 30");
	pass_later();
	ok(one->alloc && !too_long->alloc && runs_in(fits, "low"), "%s: backfill starts only the short one", name);
	ok(older->start_time == one->start_time + 3600, "%s: the older job has its promise", name);
	world_free();
}

static struct job *submit_nice(const char *parts, const char *args, uint32_t nice)
{
	struct job *j = submit_to(parts, args);

	j->nice = NICE_OFFSET + nice;
	j->priority = sched_priority(W.c, j);
	sched_job_changed(W.c, j);
	return j;
}

/* The first job holds nobody back in `own`, where it cannot run, and a job of `mid` comes between its turns. */
static void ahead_of_own_list(void)
{
	struct job *rest = fill(WORLD_HEAD FACTORS), *listed = submit_to("own,low", "-w n3 -n2 -t 60");
	struct job *less = submit_nice("low", "-w n3 -n2 -t 60", 10), *least = submit_nice("own,low", "-n2 -t 60", 950);

	world_submit("-p mid -n2 -t 60");
	world_end(rest);
	world_pass();
	ok(runs_in(listed, "low") && !less->alloc, "its second turn does not wait for less important jobs with the same list");
	ok(runs_in(least, "low"), "and these have theirs, too");
	world_free();
}

int main(void)
{
	ahead_of_own_list();
	for (size_t i = 0; i < sizeof(sites) / sizeof(*sites); i++) {
		behind_older(sites[i].name, sites[i].text);
		ahead_of_younger(sites[i].name, sites[i].text);
		beside_older(sites[i].name, sites[i].text);
		only_in_lower(sites[i].name, sites[i].text);
		if (!strstr(sites[i].text, "builtin"))
			in_backfill(sites[i].name, sites[i].text);
	}
	return tap_done();
}
