/* SPDX-License-Identifier: Apache-2.0
 *
 * The reason that squeue shows is what keeps a job from starting.  A job with every
 * combination of obstacles: what is stated is one of them, and is taken away; when none is
 * left the job starts, and not before. */
#include "slurmctld/core/test/world.h"
#include "wire/proto/job.h"
#include "wire/proto/node.h"
#include "wire/proto/part.h"

enum obstacle { HELD, BEGIN, DEPENDS, LICENSES, PART_OFF, TOO_LONG, DRAINED, BUSY, OBSTACLES };

static const struct {
	const char *name;
	uint32_t reason;
} told[] = {
	[HELD] = { "JobHeldUser", WAIT_HELD_USER },
	[BEGIN] = { "BeginTime", WAIT_TIME },
	[DEPENDS] = { "Dependency", WAIT_DEPENDENCY },
	[LICENSES] = { "Licenses", WAIT_LICENSES },
	[PART_OFF] = { "PartitionDown", WAIT_PART_DOWN },
	[TOO_LONG] = { "PartitionTimeLimit", WAIT_PART_TIME_LIMIT },
	[DRAINED] = { "ReqNodeNotAvail", WAIT_NODE_NOT_AVAIL },
	[BUSY] = { "Resources", WAIT_RESOURCES },
};

static const char conf_text[] =
	"ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\n"
	"SelectTypeParameters=CR_Core\nSchedulerType=sched/backfill\nLicenses=lic:1\n"
	"NodeName=c[1-3] CPUs=4 RealMemory=4000\n"
	"PartitionName=p Nodes=c[1-2] Default=YES\nPartitionName=other Nodes=c3\n";

static struct world W;
static uint32_t helper[OBSTACLES];      /* jobs that are in the way */

static void partition(uint16_t state, uint32_t max_time)
{
	struct update_partition_msg m;

	part_unchanged(&m);
	m.name = "p";
	m.state_up = state;
	m.max_time = max_time;
	rpc_as(&W, 0, REQUEST_UPDATE_PARTITION, &m);
}

static void node(uint32_t state)
{
	struct update_node_msg m;

	wire_init(&update_node_msg_desc, &m);
	m.node_names = "c1";
	m.node_state = state;
	m.reason = "test";
	rpc_as(&W, 0, REQUEST_UPDATE_NODE, &m);
}

/* Somebody who has what the job wants. */
static void run_helper(enum obstacle o, const char *part, const char *licenses, uint32_t nodes)
{
	struct job_desc_msg *d = desc(&W, true);

	d->partition = part;
	d->licenses = licenses;
	d->min_nodes = d->max_nodes = nodes;
	d->num_tasks = d->min_cpus = nodes * (nodes > 1 ? 4 : 1);
	d->time_limit = 600;
	helper[o] = submit(&W, d);
	sched(&W);
}

static uint32_t submit_with(uint32_t set)
{
	struct job_desc_msg *d;
	char after[40];

	if (set & 1 << DEPENDS)
		run_helper(DEPENDS, "other", NULL, 1);
	if (set & 1 << LICENSES)
		run_helper(LICENSES, "other", "lic:1", 1);
	if (set & 1 << BUSY)
		run_helper(BUSY, "p", NULL, 2);
	if (set & 1 << DRAINED)
		node(NODE_STATE_DRAIN);
	partition(set & 1 << PART_OFF ? PARTITION_DOWN : PARTITION_UP, set & 1 << TOO_LONG ? 3 : 1000);
	d = desc(&W, true);
	d->req_nodes = "c1";
	d->licenses = "lic:1";
	if (set & 1 << HELD)
		d->priority = 0;
	if (set & 1 << BEGIN)
		d->begin_time = W.now + 100;
	if (set & 1 << DEPENDS) {
		snprintf(after, sizeof(after), "afterany:%u", helper[DEPENDS]);
		d->dependency = after;
	}
	return submit(&W, d);
}

static void release(uint32_t id)
{
	struct job_desc_msg *d = desc(&W, false);

	d->min_nodes = d->min_cpus = d->num_tasks = d->time_limit = d->nice = NO_VAL;
	d->cpus_per_task = d->reboot = d->immediate = NO_VAL16;
	d->name = d->work_dir = d->std_out = d->alloc_node = NULL;
	d->step_id.job_id = id;
	d->priority = INFINITE;
	rpc_as(&W, 0, REQUEST_UPDATE_JOB, d);
}

static void take_away(enum obstacle o, uint32_t id, uint32_t left)
{
	switch (o) {
	case HELD:
		release(id);
		break;
	case BEGIN:
		tick(&W, 100);
		break;
	case PART_OFF:
		partition(PARTITION_UP, left & 1 << TOO_LONG ? 3 : 1000);
		break;
	case TOO_LONG:
		partition(left & 1 << PART_OFF ? PARTITION_DOWN : PARTITION_UP, 1000);
		break;
	case DRAINED:
		node(NODE_RESUME);
		register_all(&W);
		break;
	default:
		batch_complete(&W, helper[o], 0);
		clean(&W, helper[o]);
		break;
	}
}

static enum obstacle stated(const struct job *j)
{
	uint32_t o = 0;

	while (o < OBSTACLES && told[o].reason != j->reason)
		o++;
	return o;
}

/* NULL: every reason was true. */
static const char *try_set(uint32_t set)
{
	static char why[200];
	uint32_t id, left = set;
	const struct job *j;

	world_begin(&W, conf_text);
	register_all(&W);
	id = submit_with(set);
	j = job_find(W.c, id);
	why[0] = '\0';
	for (uint32_t i = 0; j && i <= OBSTACLES && !why[0]; i++) {
		enum obstacle o;

		sched(&W);
		if (job_is_running(j))
			break;
		o = stated(j);
		if (o == OBSTACLES || !(left & 1u << o)) {
			snprintf(why, sizeof(why), "reason %u (%s), while %x of %x is in the way",
				 j->reason, o < OBSTACLES ? told[o].name : "?", left, set);
			break;
		}
		left &= ~(1u << o);
		take_away(o, id, left);
	}
	if (!why[0] && (!j || !job_is_running(j) || left))
		snprintf(why, sizeof(why), "%s with %x left of %x", !j ? "refused" :
			 job_is_running(j) ? "runs" : "waits", left, set);
	world_end(&W);
	return why[0] ? why : NULL;
}

/* Who waits in a partition of a higher tier keeps all its nodes: the first of another one that
 * has only these is told. */
static void kept_nodes(void)
{
	static const char text[] =
		"ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\n"
		"SelectTypeParameters=CR_Core\nSchedulerType=sched/backfill\n"
		"NodeName=c[1-2] CPUs=4 RealMemory=4000\n"
		"PartitionName=p Nodes=c[1-2] Default=YES\nPartitionName=high Nodes=c[1-2] PriorityTier=2\n";
	const char *const part[] = { "p", "high", "p" };
	const struct job *j = NULL;
	const char *desc_text;

	world_begin(&W, text);
	register_all(&W);
	for (int i = 0; i < 3; i++) {
		struct job_desc_msg *d = desc(&W, true);

		d->partition = part[i];
		d->min_nodes = d->max_nodes = 2;
		d->num_tasks = d->min_cpus = 8;
		j = job_find(W.c, submit(&W, d));
		sched(&W);
	}
	desc_text = j ? job_str(j, JS_STATE_DESC) : NULL;
	ok(desc_text && strstr(desc_text, "reserved for jobs in higher priority partitions"),
	   "behind a job of a higher tier: %s", desc_text ? desc_text : "no words");
	world_end(&W);
}

/* The node of its second partition lacks the disk, those of its first are busy. */
static void busy_in_one(void)
{
	struct job_desc_msg *d;
	uint32_t id;

	world_begin(&W, "ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\n"
		    "NodeName=c[1-2] CPUs=4 TmpDisk=100\nNodeName=c3 CPUs=4\n"
		    "PartitionName=p Nodes=c[1-2] Default=YES\nPartitionName=other Nodes=c3\n");
	register_all(&W);
	run_helper(BUSY, "p", NULL, 2);
	d = desc(&W, true);
	d->partition = "p,other";
	d->pn_min_tmp_disk = 50;
	id = submit(&W, d);
	sched(&W);
	ok(job_find(W.c, id)->reason == WAIT_RESOURCES, "a job that will run in one of its partitions has no bad constraints: %s",
	   job_reason_text(job_find(W.c, id)->reason));
	world_end(&W);
}

/* Licenses that come free would not help jobs whose node is drained. */
static void licenses_and_node(void)
{
	const struct job *j[2];

	world_begin(&W, conf_text);
	register_all(&W);
	j[0] = job_find(W.c, submit_with(1 << LICENSES));
	j[1] = job_find(W.c, submit_with(0));
	sched(&W);
	node(NODE_STATE_DRAIN);
	for (int i = 0; i < 3; i++) {
		sched(&W);
		ok(j[0]->reason == WAIT_NODE_NOT_AVAIL && j[1]->reason == WAIT_NODE_NOT_AVAIL &&
		   streq(job_str(j[1], JS_STATE_DESC), "ReqNodeNotAvail, UnavailableNodes:c1"),
		   "a drained node is named before licenses: %s", job_reason_text(j[1]->reason));
		tick(&W, 31);
	}
	take_away(DRAINED, 0, 0);
	sched(&W);
	ok(j[0]->reason == WAIT_LICENSES && j[1]->reason == WAIT_LICENSES, "the licenses are named when the node is back");
	world_end(&W);
}

int main(void)
{
	uint32_t bad = 0;

	kept_nodes();
	busy_in_one();
	licenses_and_node();

	for (uint32_t o = 0; o < OBSTACLES; o++) {
		const char *why = try_set(1u << o);

		ok(!why, "%s: without it the job starts %s", told[o].name, why ? why : "");
	}
	for (uint32_t set = 0; set < 1u << OBSTACLES; set++) {
		const char *why = try_set(set);

		if (why && bad++ < 10)
			printf("# %s\n", why);
	}
	ok(!bad, "all combinations: the reason is one that is there");
	return tap_done();
}
