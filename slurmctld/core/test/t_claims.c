/* SPDX-License-Identifier: Apache-2.0
 *
 * bf_licenses: who may have a license for which a job waits. */
#include "slurmctld/core/test/world.h"

static struct world W;

static void begin(const char *words)
{
	char *text = mem_printf("ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\n"
		"SelectTypeParameters=CR_Core\nPriorityType=priority/basic\nLicenses=a:4,b:2\nSchedulerParameters=%s\n"
		"NodeName=c[1-4] CPUs=4 RealMemory=4000\nPartitionName=p Nodes=ALL Default=YES\n", words);

	world_begin(&W, text);
	register_all(&W);
	free(text);
}

/* The scheduler has looked at it afterwards. */
static uint32_t put(const char *licenses, uint32_t minutes, uint32_t cpus)
{
	struct job_desc_msg *d = desc(&W, true);
	uint32_t id;

	d->licenses = licenses;
	d->time_limit = minutes;
	d->num_tasks = d->min_cpus = cpus;
	id = submit(&W, d);
	tick(&W, 10);
	sched(&W);
	return id;
}

static bool runs(uint32_t id)
{
	return job_is_running(job_find(W.c, id));
}

static void ends(uint32_t id)
{
	batch_complete(&W, id, 0);
	clean(&W, id);
	tick(&W, 10);
	sched(&W);
}

static void passing(const char *words, bool kept)
{
	uint32_t early, first, longer, shorter;

	begin(words);
	early = put("a:2", 60, 1);
	first = put("a:4", 60, 1);
	longer = put("a:1", 120, 1);
	shorter = put("a:1", 30, 1);
	ok(runs(longer) != kept, "%s: a job that would have a license for longer %s", words, kept ? "waits" : "passes");
	ok(runs(shorter) && runs(put("b:1", 120, 1)), "one that ends in time passes, and one with other licenses");
	ends(shorter);
	ends(early);
	ok(runs(first) == kept, "the first %s", kept ? "starts when it was meant to" : "goes on waiting");
	world_end(&W);
}

static void spare(void)
{
	begin("bf_licenses");
	put("a:2", 60, 1);
	put("a:3", 60, 1);
	ok(runs(put("a:1", 120, 1)), "what the first leaves may be had for any time");
	ok(!runs(put("a:1", 120, 1)), "once");
	ok(runs(put("b:1|a:1", 120, 1)), "of a choice that one counts which the job would take");
	world_end(&W);
}

static void given_up(void)
{
	uint32_t first, later;

	begin("bf_licenses");
	put("a:2", 60, 1);
	first = put("a:4", 60, 1);
	later = put("a:1", 120, 1);
	job_find(W.c, first)->priority = 0;
	job_queue_follow(W.c, job_find(W.c, first));
	sched(&W);
	ok(runs(later), "a job that is held keeps nothing");
	world_end(&W);
}

static void crosswise(void)
{
	uint32_t has_a, has_b, first, second;

	begin("bf_licenses");
	has_a = put("a:1", 60, 1);
	has_b = put("b:1", 90, 1);
	first = put("a:4,b:1", 60, 1);
	second = put("b:2,a:1", 60, 1);
	ends(has_b);
	ends(has_a);
	ok(runs(first), "two jobs that need the same two licenses: the first starts");
	ends(first);
	ok(runs(second), "then the second");
	world_end(&W);
}

int main(void)
{
	passing("bf_interval=30", false);
	passing("bf_licenses", true);
	spare();
	given_up();
	crosswise();
	return tap_done();
}
