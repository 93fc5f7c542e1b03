/* SPDX-License-Identifier: Apache-2.0
 *
 * A job with --reboot boots no node under another job.  Promises count on nodes that reboot with nextstate=resume. */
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

static const struct job *put_whole(uint32_t nodes, const char *named, uint32_t minutes)
{
	struct job_desc_msg *d = desc(&W, true);
	uint32_t id;

	d->min_nodes = d->min_cpus = d->num_tasks = nodes;
	d->shared = JOB_SHARED_NONE;
	d->req_nodes = named;
	d->time_limit = minutes;
	id = submit(&W, d);
	tick(&W, 10);
	passes();
	return job_find(W.c, id);
}

/* The cluster has four nodes.  Node n1 runs a job of 30 minutes and then reboots, which may take ten.  Node n4 runs a job of
 * two hours.  The function returns the job of n1. */
static const struct job *rolling(uint32_t next_state)
{
	const struct reboot_msg m = { .node_list = "n1", .next_state = next_state, .flags = 1 };       /* ASAP */
	const struct job *j;

	world_begin(&W, "ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\nSlurmdTimeout=0\n"
		    "RebootProgram=/sbin/reboot\nResumeTimeout=600\nNodeName=n[1-4] CPUs=4\nPartitionName=all Nodes=ALL Default=YES\n");
	register_all(&W);
	j = put_whole(1, "n1", 30);
	put_whole(1, "n4", 120);
	rpc_as(&W, 0, REQUEST_REBOOT_NODES, &m);
	return j;
}

static void reboots_are_planned(void)
{
	const struct job *last = rolling(NODE_RESUME), *wide = put_whole(3, NULL, 60), *brief;

	ok(job_is_pending(put_whole(1, NULL, 100)), "a promise counts on a node that is drained for its reboot");
	brief = put_whole(1, NULL, 35);
	ok(job_is_running(brief), "a job that ends within ResumeTimeout passes");
	job_gone(brief->id);
	job_gone(last->id);
	ok(job_is_pending(put_whole(1, NULL, 90)) && job_is_pending(wide), "the promise stays while the node boots");
	tick(&W, 60);
	register_node(&W, "n1", 1, NULL, 0);
	passes();
	ok(job_is_running(wide), "and is kept when the node is back");
	crowd_end();

	job_gone(rolling(NODE_RESUME)->id);
	put_whole(3, NULL, 60);
	tick(&W, 700);
	ok(job_is_running(put_whole(1, NULL, 100)), "nothing is kept for a node whose reboot has timed out");
	crowd_end();

	crowd_suspend(rolling(NODE_RESUME)->id);
	put_whole(3, NULL, 60);
	ok(job_is_running(put_whole(1, NULL, 100)), "nor for one whose reboot waits for a suspended job");
	crowd_end();

	rolling(NODE_STATE_DOWN);
	put_whole(3, NULL, 60);
	ok(job_is_running(put_whole(1, NULL, 100)), "nor for one that is to stay down");
	crowd_end();

	rolling(NODE_RESUME);
	put_whole(1, "n1", 500);
	put_whole(3, NULL, 60);
	ok(job_is_pending(put_whole(1, NULL, 200)), "a job that names the node leaves the next one its promise");
	crowd_end();
}

static bool says_rebooting(const struct job *j)
{
	return job_str(j, JS_STATE_DESC) && strstr(job_str(j, JS_STATE_DESC), "REBOOTING");
}

static void reboots_are_shown(void)
{
	const struct job *last = rolling(NODE_RESUME), *wide = put_whole(4, NULL, 60);
	const struct node *n = node_find(W.c, "n1");

	job_gone(last->id);
	tick(&W, 60);
	passes();
	ok(n->state & NODE_STATE_REBOOT_ISSUED && n->state & NODE_STATE_PLANNED, "a node is shown as planned while it boots");
	ok(says_rebooting(wide), "and the job's reason speaks of the reboot");
	tick(&W, 700);
	passes();
	ok(!(n->state & NODE_STATE_PLANNED) && !says_rebooting(wide), "both end when the reboot has timed out");
	crowd_end();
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
	reboots_are_planned();
	reboots_are_shown();
	return tap_done();
}
