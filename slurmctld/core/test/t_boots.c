/* SPDX-License-Identifier: Apache-2.0
 *
 * A job with --reboot boots no node under another job. */
#include "slurmctld/core/test/crowd.h"

static void site(const char *sharing, const char *more)
{
	char *text = mem_printf("ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\n"
		"SelectTypeParameters=CR_Core\nRebootProgram=/sbin/reboot\nNodeName=n CPUs=4\nPartitionName=DEFAULT Nodes=n OverSubscribe=%s\n"
		"PartitionName=high PriorityTier=9\nPartitionName=low\n%s", sharing, more);

	world_begin(&W, text);
	register_all(&W);
	free(text);
}

static const struct job *put(const char *partition, bool reboot)
{
	struct job_desc_msg *d;
	uint32_t id;

	W.uid = 0;
	d = desc(&W, true);
	d->partition = partition;
	d->reboot = reboot;
	id = submit(&W, d);
	tick(&W, 10);
	passes();
	return job_find(W.c, id);
}

static void waits_for(const struct job *other, const char *partition, const char *what)
{
	uint32_t before = other->state;
	const struct job *j = put(partition, true);

	ok(job_is_pending(j) && other->state == before, "it waits for %s", what);
	if (job_is_running(other))
		ok(j->start_time >= other->run->end_time, "and is planned for its end");
	job_gone(other->id);
	tick(&W, 10);
	passes();
	ok(job_is_running(j), "then it starts");
	crowd_end();
}

static const struct job *suspended(const char *partition)
{
	const struct job *j = put(partition, false);

	crowd_suspend(j->id);
	return j;
}

int main(void)
{
	const char *requeue = "PreemptType=preempt/partition_prio\nPreemptMode=REQUEUE\n";
	const struct job *other;

	site("NO", "");
	waits_for(suspended("low"), "low", "a suspended job");
	site("FORCE:4", "");
	waits_for(put("low", false), "low", "a job that shares its cores");
	for (int shares = 0; shares < 2; shares++) {
		site(shares ? "FORCE:2" : "NO", "PreemptType=preempt/partition_prio\nPreemptMode=SUSPEND,GANG\n");
		waits_for(put("low", false), "high", "a job that others would suspend");
	}

	site("NO", "");
	suspended("low");
	put("low", true);
	ok(job_is_running(put("low", false)), "nothing is kept for it beside a suspended job");
	crowd_end();

	site("NO", requeue);
	suspended("high");
	other = put("low", false);
	ok(job_is_pending(put("high", true)) && job_is_running(other), "nobody is requeued where a suspended job would stay");
	crowd_end();

	site("NO", requeue);
	suspended("low");
	other = put("high", true);
	passes();
	ok(job_is_running(other) && W.c->node[0]->run_jobs == 1, "a suspended job that it may requeue leaves");
	crowd_end();
	return tap_done();
}
