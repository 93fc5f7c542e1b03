/* SPDX-License-Identifier: Apache-2.0
 *
 * Changes on request: jobs, nodes, partitions, the configuration. */
#include <signal.h>

#include <errno.h>

#include "slurmctld/core/test/world.h"
#include "wire/proto/job.h"
#include "wire/proto/node.h"
#include "wire/proto/part.h"

static struct job_desc_msg *change(struct world *w, uint32_t job_id)
{
	struct job_desc_msg *d = desc(w, false);

	d->min_nodes = d->min_cpus = d->num_tasks = d->time_limit = d->nice = NO_VAL;
	d->cpus_per_task = d->reboot = d->immediate = NO_VAL16;
	d->name = d->work_dir = d->std_out = d->alloc_node = NULL;
	d->step_id.job_id = job_id;
	return d;
}

static void gives_up_nodes(void)
{
	struct job_desc_msg *d;
	const struct job *j;
	struct world w;
	uint32_t id;

	world_begin(&w, NULL);
	register_all(&w);
	d = desc(&w, true);
	d->min_nodes = 4;
	d->min_cpus = d->num_tasks = 4;
	id = submit(&w, d);
	sched(&w);
	d = change(&w, id);
	d->min_nodes = 5;
	rpc_as(&w, w.uid, REQUEST_UPDATE_JOB, d);
	ok(reply_rc(&w) == E_NOT_SUPPORTED, "five of four: %d", reply_rc(&w));
	d->min_nodes = NO_VAL;
	d->req_nodes = "c[2-4]";
	rpc_as(&w, w.uid, REQUEST_UPDATE_JOB, d);
	ok(reply_rc(&w) == E_INVALID_NODE_NAME, "not without the script's node");
	d->req_nodes = "c[1,3-4]";
	rpc_as(&w, w.uid, REQUEST_UPDATE_JOB, d);
	j = job_find(w.c, id);
	ok(reply_rc(&w) == E_OK && streq(job_str(j, JS_NODES), "c[1,3-4]"), "c2 leaves");
	ok(find_effect(&w, EFF_NODES, REQUEST_ABORT_JOB), "and is told");
	ok(base(&w, "c2") == NODE_STATE_IDLE && !node_find(w.c, "c2")->cpus_alloc &&
	   !node_find(w.c, "c2")->mem_alloc_mb, "it holds nothing");
	ok(j->run->total_cpus == 3 && j->run->total_nodes == 3 && bitset_count(j->alloc->cores) == 3 &&
	   j->run->resize_time == w.now, "three of each");
	world_restart(&w);
	j = job_find(w.c, id);
	ok(j->alloc->node_count == 3 && j->alloc->share[1].core_off == 4 &&
	   streq(job_str(j, JS_NODES), "c[1,3-4]"), "after a restart as well");
	d->req_nodes = NULL;
	d->min_nodes = 1;
	rpc_as(&w, w.uid, REQUEST_UPDATE_JOB, d);
	j = job_find(w.c, id);
	ok(reply_rc(&w) == E_OK && streq(job_str(j, JS_NODES), "c1"), "down to one by count");
	node_answer(&w, "c1", REQUEST_BATCH_JOB_LAUNCH, id, E_OK, 0);
	batch_complete(&w, id, 0);
	epilog_complete(&w, id, "c1");
	ok(state_of(&w, id) == JOB_COMPLETE && base(&w, "c1") == NODE_STATE_IDLE, "ends on one");
	world_end(&w);
}

/* A running job of one task on each of so many nodes. */
static uint32_t runs_on(struct world *w, uint32_t nodes)
{
	struct job_desc_msg *d = desc(w, true);
	uint32_t id;

	d->min_nodes = d->min_cpus = d->num_tasks = nodes;
	id = submit(w, d);
	sched(w);
	return id;
}

static void keeps_nodes(struct world *w, uint32_t job_id, const char *nodes)
{
	struct job_desc_msg *d = change(w, job_id);

	d->req_nodes = nodes;
	rpc_as(w, 0, REQUEST_UPDATE_JOB, d);
}

static void step_without_a_node(void)
{
	struct job_step_create_request_msg *m;
	const struct step *s;
	struct world w;
	uint32_t id;

	world_begin(&w, NULL);
	register_all(&w);
	id = runs_on(&w, 3);
	m = step_desc(&w, id);
	m->min_nodes = m->max_nodes = m->cpu_count = m->num_tasks = 3;
	m->flags = SSF_EXCLUSIVE | SSF_NO_KILL;
	rpc_as(&w, w.uid, REQUEST_JOB_STEP_CREATE, m);
	keeps_nodes(&w, id, "c[1,3]");
	world_restart(&w);
	s = job_find(w.c, id)->steps;
	ok(s && s->node_count == 3 && s->node[2] == node_find(w.c, "c3")->index,
	   "a step that has lost a node keeps the others through a restart");
	m->min_nodes = m->max_nodes = m->cpu_count = m->num_tasks = 1;
	rpc_as(&w, w.uid, REQUEST_JOB_STEP_CREATE, m);
	ok(!reply(&w, RESPONSE_JOB_STEP_CREATE), "and its CPUs there");
	world_end(&w);
}

static void gives_up_sleeping_node(void)
{
	char *text = mem_printf("%sSuspendProgram=/s\nResumeProgram=/r\nSuspendTime=100\nSuspendTimeout=10\n"
				"SuspendExcNodes=c1\n", world_conf);
	struct world w;
	uint32_t id;

	world_begin(&w, text);
	register_all(&w);
	tick(&w, 1);
	tick(&w, 102);
	tick(&w, 12);
	id = runs_on(&w, 2);
	ok(state_of(&w, id) & JOB_CONFIGURING, "a job waits for a node that is woken");
	keeps_nodes(&w, id, "c1");
	ok(state_of(&w, id) == JOB_RUNNING && find_effect(&w, EFF_NODES, REQUEST_BATCH_JOB_LAUNCH),
	   "and is launched when it gives that node up");
	world_end(&w);
	free(text);
}

static void shrinks_in_prolog(void)
{
	char *text = mem_printf("%sProlog=/p\nPrologFlags=Alloc,DeferBatch\n", world_conf);
	struct complete_prolog_msg done = { .node_name = "c1" };
	struct world w;

	world_begin(&w, text);
	register_all(&w);
	done.step_id.job_id = runs_on(&w, 3);
	keeps_nodes(&w, done.step_id.job_id, "c[1,3]");
	world_restart(&w);
	rpc_as(&w, 0, REQUEST_COMPLETE_PROLOG, &done);
	ok(job_find(w.c, done.step_id.job_id)->reason == WAIT_PROLOG, "a job that shrank waits for its prologs after a restart");
	done.node_name = "c3";
	rpc_as(&w, 0, REQUEST_COMPLETE_PROLOG, &done);
	ok(find_effect(&w, EFF_NODES, REQUEST_BATCH_JOB_LAUNCH), "and is launched when the last one is over");
	world_end(&w);
	free(text);
}

/* MaxCPUsPerNode counts the jobs of a node by their partitions. */
static void beside_job_without_partition(void)
{
	char *text = mem_printf("%sPartitionName=few Nodes=c1 MaxCPUsPerNode=2 DefMemPerCPU=500\n", world_conf);
	struct update_partition_msg m;
	struct job_desc_msg *d;
	struct world w;
	uint32_t first, id;

	world_begin(&w, text);
	register_all(&w);
	part_unchanged(&m);
	m.name = "new";
	m.nodes = "c1";
	m.def_mem_per_cpu = 500;
	rpc_as(&w, 0, REQUEST_CREATE_PARTITION, &m);
	d = desc(&w, true);
	d->partition = "new";
	first = submit(&w, d);
	sched(&w);
	step(&w, &(struct core_event){ .kind = EV_RECONFIG, .conf = w.conf });
	world_restart(&w);
	ok(!job_find(w.c, first)->part && job_find(w.c, first)->alloc, "a reconfigure takes a job's partition away");
	d->partition = "few";
	id = submit(&w, d);
	sched(&w);
	clean(&w, first);
	sched(&w);
	ok(state_of(&w, id) == JOB_RUNNING, "the next job on its node runs");
	world_end(&w);
	free(text);
}

/* Another has its cores by the time it is resumed: both run, as with stock */
static void resumed_beside(void)
{
	struct job_desc_msg *d;
	struct suspend_msg s;
	struct world w;
	uint32_t a, b;

	world_begin(&w, NULL);
	register_all(&w);
	d = desc(&w, true);
	d->req_nodes = "c1";
	d->min_cpus = d->num_tasks = 4;
	a = submit(&w, d);
	sched(&w);
	wire_init(&suspend_msg_desc, &s);
	s.step_id.job_id = a;
	rpc_as(&w, 0, REQUEST_SUSPEND, &s);
	b = submit(&w, d);
	sched(&w);
	ok(state_of(&w, a) == JOB_SUSPENDED && state_of(&w, b) == JOB_RUNNING, "its cores are given away");
	s.op = 1;
	rpc_as(&w, 0, REQUEST_SUSPEND, &s);
	ok(reply_rc(&w) == E_OK && state_of(&w, a) == JOB_RUNNING &&
	   find_effect(&w, EFF_NODES, REQUEST_SUSPEND_INT), "resumed all the same");
	ok(node_find(w.c, "c1")->cpus_alloc == 4, "and weighs nothing");
	s.op = 0;
	rpc_as(&w, 0, REQUEST_SUSPEND, &s);
	ok(node_find(w.c, "c1")->cpus_alloc == 4, "nor does it leave anything again");
	world_restart(&w);
	s.op = 1;
	rpc_as(&w, 0, REQUEST_SUSPEND, &s);
	node_answer(&w, "c1", REQUEST_BATCH_JOB_LAUNCH, b, E_OK, 0);
	batch_complete(&w, b, 0);
	epilog_complete(&w, b, "c1");
	ok(state_of(&w, a) == JOB_RUNNING && base(&w, "c1") != NODE_STATE_IDLE, "the other ends first");
	b = submit(&w, d);
	sched(&w);
	ok(state_of(&w, b) == JOB_PENDING && node_find(w.c, "c1")->cpus_alloc == 4, "then the cores are its own again");
	batch_complete(&w, a, 0);
	epilog_complete(&w, a, "c1");
	ok(state_of(&w, a) == JOB_COMPLETE && base(&w, "c1") == NODE_STATE_IDLE &&
	   !node_find(w.c, "c1")->cpus_alloc && !bitset_count(node_find(w.c, "c1")->cores_used),
	   "nothing is left of either");
	world_end(&w);
}

static void jobs(void)
{
	struct world w;
	struct job_desc_msg *d;
	struct job_requeue_msg q;
	struct suspend_msg s;
	uint32_t id;

	world_begin(&w, NULL);
	register_all(&w);
	d = desc(&w, true);
	d->priority = 0;
	id = submit(&w, d);
	sched(&w);
	ok(job_is_pending(job_find(w.c, id)) && job_find(w.c, id)->reason == WAIT_HELD_USER, "held");
	d = change(&w, id);
	d->comment = "a word";
	d->time_limit = 10;
	rpc_as(&w, w.uid, REQUEST_UPDATE_JOB, d);
	ok(reply_rc(&w) == 0 && job_find(w.c, id)->time_limit_min == 10 &&
	   streq(job_str(job_find(w.c, id), JS_COMMENT), "a word"), "changed by its owner");
	d = change(&w, id);
	d->comment = "another";
	rpc_as(&w, 4711, REQUEST_UPDATE_JOB, d);
	ok(reply_rc(&w) == E_USER_ID_MISSING, "not by others");
	d = change(&w, id);
	d->partition = "nope";
	rpc_as(&w, 0, REQUEST_UPDATE_JOB, d);
	ok(reply_rc(&w) == E_INVALID_PARTITION_NAME && reply(&w, RESPONSE_SLURM_RC),
	   "no such partition, without words");
	d = change(&w, id);
	d->priority = 5000;
	rpc_as(&w, 0, REQUEST_UPDATE_JOB, d);
	ok(reply_rc(&w) == E_JOB_HELD, "a held job has no priority");
	d = change(&w, id);
	d->priority = INFINITE;
	rpc_as(&w, w.uid, REQUEST_UPDATE_JOB, d);
	sched(&w);
	ok(job_is_running(job_find(w.c, id)), "released, runs");
	d = change(&w, id);
	d->num_tasks = 3;
	rpc_as(&w, w.uid, REQUEST_UPDATE_JOB, d);
	ok(reply_rc(&w) == E_JOB_NOT_PENDING, "too late for its size");
	d = change(&w, id);
	d->time_limit = 20;
	rpc_as(&w, w.uid, REQUEST_UPDATE_JOB, d);
	ok(reply_rc(&w) == E_ACCESS_DENIED, "its owner may not make it longer");
	rpc_as(&w, 0, REQUEST_UPDATE_JOB, d);
	ok(reply_rc(&w) == 0 && job_find(w.c, id)->run->end_time == w.now + 1200, "an admin may");

	wire_init(&suspend_msg_desc, &s);
	s.step_id.job_id = id;
	rpc_as(&w, 0, REQUEST_SUSPEND, &s);
	ok(state_of(&w, id) == JOB_SUSPENDED && find_effect(&w, EFF_NODES, REQUEST_SUSPEND_INT),
	   "suspended");
	w.now += 100;
	s.op = 1;
	rpc_as(&w, 0, REQUEST_SUSPEND, &s);
	ok(state_of(&w, id) == JOB_RUNNING && job_find(w.c, id)->run->tot_sus_sec == 100 &&
	   job_find(w.c, id)->run->end_time == w.now + 1200, "resumed with its time");
	rpc_as(&w, 0, REQUEST_SUSPEND, &s);
	ok(reply_rc(&w) == E_JOB_NOT_SUSPENDED, "once");

	wire_init(&job_requeue_msg_desc, &q);
	q.step_id.job_id = id;
	q.flags = JOB_REQUEUE_HOLD;
	rpc_as(&w, 0, REQUEST_JOB_REQUEUE, &q);
	ok(state_of(&w, id) == (JOB_PENDING | JOB_COMPLETING) && job_find(w.c, id)->run->restart_cnt == 1,
	   "queued again, cleaning up");
	sched(&w);
	ok(!job_is_running(job_find(w.c, id)), "not before it is clean");
	clean(&w, id);
	ok(state_of(&w, id) == JOB_PENDING && job_find(w.c, id)->priority == 0, "and held");
	world_end(&w);
}

static int node_update(struct world *w, const char *names, uint32_t state, const char *reason)
{
	struct update_node_msg m;

	wire_init(&update_node_msg_desc, &m);
	m.node_names = names;
	m.node_state = state;
	m.reason = reason;
	rpc_as(w, 0, REQUEST_UPDATE_NODE, &m);
	return reply_rc(w);
}

static void nodes(void)
{
	struct world w;
	struct job_desc_msg *d;
	struct update_node_msg m;
	uint32_t id, other;

	world_begin(&w, NULL);
	register_all(&w);
	id = submit(&w, desc(&w, true));
	sched(&w);
	node_find(w.c, "c1")->cpu_bind = 4;
	ok(node_update(&w, "c[1-2]", NODE_STATE_DRAIN, "disk") == 0 &&
	   node_find(w.c, "c1")->state == (NODE_STATE_MIXED | NODE_STATE_DRAIN) &&
	   streq(node_find(w.c, "c2")->reason, "disk"), "draining");
	ok(node_find(w.c, "c1")->cpu_bind == 4, "and nothing else about it changes");
	d = desc(&w, true);
	d->req_nodes = "c2";
	other = submit(&w, d);
	sched(&w);
	ok(job_is_running(job_find(w.c, id)) && job_is_pending(job_find(w.c, other)),
	   "what runs goes on, nothing starts");
	ok(job_find(w.c, other)->reason == WAIT_NODE_NOT_AVAIL ||
	   job_find(w.c, other)->reason == WAIT_RESOURCES, "and says why");
	world_restart(&w);
	ok(node_find(w.c, "c2")->state & NODE_STATE_DRAIN &&
	   streq(node_find(w.c, "c2")->reason, "disk"), "a restart keeps it");
	register_all(&w);
	ok(node_update(&w, "c2", NODE_RESUME, NULL) == 0 && !node_find(w.c, "c2")->reason, "resumed");
	register_all(&w);
	sched(&w);
	ok(job_is_running(job_find(w.c, other)), "the other runs");
	ok(node_update(&w, "c2", NODE_STATE_DOWN, "broken") == 0 && base(&w, "c2") == NODE_STATE_DOWN,
	   "set down");
	ok(state_of(&w, other) == JOB_PENDING, "its job is queued again");
	ok(!job_str(job_find(w.c, other), JS_FAILED_NODE), "as if it had never run");
	ok(node_update(&w, "c9", NODE_STATE_DOWN, "x") == E_INVALID_NODE_NAME, "no such node");
	ok(node_update(&w, "c3", NODE_STATE_POWER_DOWN, NULL) == E_INVALID_NODE_STATE,
	   "no power saving");
	wire_init(&update_node_msg_desc, &m);
	m.node_names = "c3";
	m.node_state = NODE_STATE_DRAIN;
	rpc_as(&w, 1000, REQUEST_UPDATE_NODE, &m);
	ok(reply_rc(&w) == E_USER_ID_MISSING, "not by users");
	m.node_names = "c[2-4]";
	m.node_state = NO_VAL;
	m.instance_id = "i-[7-9]";
	m.instance_type = "large";
	rpc_as(&w, 0, REQUEST_UPDATE_NODE, &m);
	ok(reply_rc(&w) == 0 && streq(node_find(w.c, "c3")->instance_id, "i-8") &&
	   streq(node_find(w.c, "c4")->instance_type, "large"), "an id for each, one type for all");
	m.instance_id = "i-7,i-8";
	rpc_as(&w, 0, REQUEST_UPDATE_NODE, &m);
	ok(reply_rc(&w) == E_INVALID_NODE_NAME && streq(node_find(w.c, "c3")->instance_id, "i-8"),
	   "two for three nodes");
	world_end(&w);
}

/* --exclusive=user: his other jobs do not keep the node for him when that one has ended */
static void owner_leaves(void)
{
	struct job_desc_msg *d;
	struct world w;
	uint32_t own, plain;

	world_begin(&w, NULL);
	register_all(&w);
	d = desc(&w, true);
	d->req_nodes = "c1";
	plain = submit(&w, d);
	d->shared = JOB_SHARED_USER;
	own = submit(&w, d);
	sched(&w);
	ok(job_is_running(job_find(w.c, own)) && node_find(w.c, "c1")->owner_uid == w.uid, "he has the node");
	batch_complete(&w, own, 0);
	clean(&w, own);
	ok(job_is_running(job_find(w.c, plain)) && node_find(w.c, "c1")->owner_uid == NO_VAL, "and gives it back");
	world_restart(&w);
	ok(node_find(w.c, "c1")->owner_uid == NO_VAL, "for good");
	world_end(&w);
}

static void low_memory(void)
{
	struct world w;
	struct node_registration_status_msg m;
	struct node *n;

	world_begin(&w, NULL);
	wire_init(&node_registration_status_msg_desc, &m);
	m.node_name = "c1";
	m.cpus = 4;
	m.boards = 1;
	m.sockets = 4;
	m.cores = m.threads = 1;
	m.real_memory = 3000;
	m.hash_val = NO_VAL;
	m.up_time = 100;
	rpc_as(&w, 0, MESSAGE_NODE_REGISTRATION_STATUS, &m);
	n = node_find(w.c, "c1");
	ok(n->state & NODE_STATE_INVALID_REG && n->state & NODE_STATE_DRAIN &&
	   streq(n->reason, "Low RealMemory (reported:3000 < 100.00% of configured:4000)"),
	   "less than configured: %s", n->reason ? n->reason : "-");
	m.node_name = "c2";
	node_move(w.c, node_find(w.c, "c2"), NODE_STATE_DOWN);
	rpc_as(&w, 0, MESSAGE_NODE_REGISTRATION_STATUS, &m);
	ok((node_find(w.c, "c2")->state & (NODE_STATE_INVALID_REG | NODE_STATE_DRAIN)) == NODE_STATE_INVALID_REG,
	   "one that is down is not drained for that");
	rpc_as(&w, 1000, MESSAGE_NODE_REGISTRATION_STATUS, &m);
	ok(reply_rc(&w) == E_USER_ID_MISSING, "users are no nodes");
	m.node_name = "c77";
	rpc_as(&w, 0, MESSAGE_NODE_REGISTRATION_STATUS, &m);
	ok(reply_rc(&w) == E_INVALID_NODE_NAME, "nor are strangers");
	world_end(&w);
}

static void part_update_begin(struct update_partition_msg *m, const char *name)
{
	part_unchanged(m);
	m->name = name;
}

/* Nodes of a partition as an administrator types them */
static void nodes_typed(void)
{
	static const struct { const char *typed; int rc; const char *nodes, *sets; } row[] = {
		{ "a1,a3", E_OK, "a[1,3]", NULL },
		{ "+a2,-a[1,3]", E_OK, "a2", NULL },
		{ "+a1,b1", E_INVALID_NODE_NAME, "a2", NULL },
		{ "a1,nosuch", E_INVALID_NODE_NAME, "a2", NULL },
		{ "fast", E_OK, "a[1-2]", "fast" },
		{ "b1,rest", E_OK, "a3,b[1-2]", "rest" },
		{ "-rest", E_OK, "b1", NULL },
		{ "ALL", E_OK, "a[1-3],b[1-2]", "ALL" },
		{ "", E_OK, NULL, NULL },
	};
	struct update_partition_msg m;
	struct world w;

	world_begin(&w, "ClusterName=t\nSlurmctldHost=x\nNodeName=a[1-2] Feature=x,quick\nNodeName=a3,b[1-2]\n"
		    "NodeSet=fast Feature=quick\nNodeSet=rest Nodes=a3,b2\nPartitionName=p Nodes=a1 Default=YES\n");
	part_update_begin(&m, "p");
	for (size_t i = 0; i < sizeof row / sizeof *row; i++) {
		const struct part *p = part_find(w.c, "p");

		m.nodes = row[i].typed;
		rpc_as(&w, 0, REQUEST_UPDATE_PARTITION, &m);
		ok(reply_rc(&w) == row[i].rc && streq(p->node_text, row[i].nodes) && streq(p->nodesets, row[i].sets),
		   "nodes=%s: %d %s %s", row[i].typed, reply_rc(&w), p->node_text ? p->node_text : "-",
		   p->nodesets ? p->nodesets : "-");
	}
	ok(node_update(&w, "fast", NODE_STATE_DRAIN, "x") == 0 && node_find(w.c, "a2")->state & NODE_STATE_DRAIN &&
	   !(node_find(w.c, "a3")->state & NODE_STATE_DRAIN), "a set of nodes drains");
	world_end(&w);
}

static void partitions(void)
{
	struct world w;
	struct update_partition_msg m;
	struct delete_partition_msg del = { .name = "new" };
	struct job_desc_msg *d;
	uint32_t id;

	world_begin(&w, NULL);
	register_all(&w);
	part_update_begin(&m, "new");
	m.nodes = "c[3-4]";
	m.max_time = 5;
	rpc_as(&w, 1000, REQUEST_CREATE_PARTITION, &m);
	ok(reply_rc(&w) == E_USER_ID_MISSING, "users make no partitions");
	rpc_as(&w, 0, REQUEST_CREATE_PARTITION, &m);
	ok(reply_rc(&w) == 0 && part_find(w.c, "new")->total_nodes == 2, "made");
	d = desc(&w, true);
	d->partition = "new";
	id = submit(&w, d);
	sched(&w);
	ok(job_is_running(job_find(w.c, id)) && streq(job_str(job_find(w.c, id), JS_NODES), "c3"),
	   "a job runs there");
	rpc_as(&w, 0, REQUEST_DELETE_PARTITION, &del);
	ok(reply_rc(&w) == E_PARTITION_IN_USE, "not while it is used");
	world_restart(&w);
	ok(part_find(w.c, "new") && job_find(w.c, id)->part == part_find(w.c, "new"),
	   "a restart keeps both");
	batch_complete(&w, id, 0);
	clean(&w, id);
	rpc_as(&w, 0, REQUEST_DELETE_PARTITION, &del);
	ok(reply_rc(&w) == 0 && !part_find(w.c, "new"), "deleted");
	m.name = "normal";
	m.nodes = NULL;
	m.max_time = NO_VAL;
	d = desc(&w, true);
	d->begin_time = w.now + 3600;
	id = submit(&w, d);
	m.def_mem_per_cpu = 70;
	rpc_as(&w, 0, REQUEST_UPDATE_PARTITION, &m);
	ok(job_find(w.c, id)->pn_min_memory == 70, "a job that asks for no memory has the default of today");
	d->pn_min_memory = 50;
	id = submit(&w, d);
	m.def_mem_per_cpu = 80;
	rpc_as(&w, 0, REQUEST_UPDATE_PARTITION, &m);
	ok(job_find(w.c, id)->pn_min_memory == 50, "another what it asks for");
	m.def_mem_per_cpu = NO_VAL64;
	m.max_share = 0;
	rpc_as(&w, 0, REQUEST_UPDATE_PARTITION, &m);
	id = submit(&w, desc(&w, true));
	sched(&w);
	m.max_share = 1;
	rpc_as(&w, 0, REQUEST_UPDATE_PARTITION, &m);
	ok(job_is_running(job_find(w.c, id)) && job_shared(job_find(w.c, id)) == JOB_SHARED_NONE,
	   "who got whole nodes keeps them when the partition gives CPUs again");
	m.max_share = NO_VAL16;
	m.state_up = PARTITION_DRAIN;
	rpc_as(&w, 0, REQUEST_UPDATE_PARTITION, &m);
	submit(&w, desc(&w, true));
	ok(reply_rc(&w) == E_PARTITION_NOT_AVAIL, "a draining partition takes nothing");
	world_end(&w);
}

static void groups(void)
{
	struct world w;
	struct core_event ev = { .kind = EV_GROUPS };
	uint32_t uids[] = { 1000 };
	uint32_t id;

	world_begin(&w, "ClusterName=t\nSlurmctldHost=x\nNodeName=a CPUs=2 RealMemory=1000\n"
		    "EnforcePartLimits=ALL\n"
		    "PartitionName=p Nodes=a Default=YES AllowGroups=users\n");
	ok(find_effect(&w, EFF_GROUPS, 0), "groups are asked for");
	register_all(&w);
	submit(&w, desc(&w, true));
	ok(reply_rc(&w) == EAGAIN, "until they are known clients ask again");
	ev.uids = uids;
	ev.uid_count = 1;
	step(&w, &ev);
	id = submit(&w, desc(&w, true));
	sched(&w);
	ok(id && job_is_running(job_find(w.c, id)), "a member may");
	world_end(&w);
}

static void requeue_by_exit(void)
{
	struct world w;
	uint32_t id;

	world_begin(&w, "ClusterName=t\nSlurmctldHost=x\nNodeName=a CPUs=2 RealMemory=1000\n"
		    "RequeueExit=3,10-12\nRequeueExitHold=20\n"
		    "PartitionName=p Nodes=a Default=YES\n");
	register_all(&w);
	id = submit(&w, desc(&w, true));
	sched(&w);
	batch_complete(&w, id, 11 << 8);
	clean(&w, id);
	ok(state_of(&w, id) == JOB_PENDING && job_find(w.c, id)->rare->begin_time > w.now,
	   "again after exit 11");
	tick(&w, 200);
	sched(&w);
	ok(job_is_running(job_find(w.c, id)), "runs again");
	batch_complete(&w, id, 20 << 8);
	clean(&w, id);
	ok(state_of(&w, id) == (JOB_PENDING | JOB_SPECIAL_EXIT) && !job_find(w.c, id)->priority,
	   "held after exit 20");
	world_end(&w);
}

static void deadline_without_limit(void)
{
	struct world w;
	struct job_desc_msg *d;
	const struct job *j;

	world_begin(&w, "ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nNodeName=a CPUs=4 RealMemory=4000\n"
		    "PartitionName=p Nodes=a Default=YES MaxTime=120\n");
	register_all(&w);
	d = desc(&w, true);
	d->time_limit = INFINITE;
	j = job_find(w.c, submit(&w, d));
	d = update_desc(&w, j->id);
	d->deadline = w.now + 86400;
	rpc_as(&w, 0, REQUEST_UPDATE_JOB, d);
	sched(&w);
	ok(job_is_running(j) && j->time_limit_min == 120, "an administrator's deadline gives a job without a limit MaxTime, not a day");
	world_end(&w);
}

int main(void)
{
	resumed_beside();
	jobs();
	gives_up_nodes();
	step_without_a_node();
	gives_up_sleeping_node();
	shrinks_in_prolog();
	beside_job_without_partition();
	nodes();
	low_memory();
	owner_leaves();
	partitions();
	nodes_typed();
	groups();
	requeue_by_exit();
	deadline_without_limit();
	return tap_done();
}
