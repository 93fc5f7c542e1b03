/* SPDX-License-Identifier: Apache-2.0
 *
 * What a node or the controller has missed while it was away. */
#include <signal.h>

#include "slurmctld/core/state/license.h"
#include "slurmctld/core/test/world.h"

static struct world W;

static void begin(const char *lines)
{
	char *text = mem_printf("%s%s", world_conf, lines);

	world_begin(&W, text);
	free(text);
	register_all(&W);
}

static uint32_t started(const struct job_desc_msg *d)
{
	uint32_t id = submit(&W, d);

	sched(&W);
	node_answer(&W, "c1", REQUEST_BATCH_JOB_LAUNCH, id, E_OK, 0);
	return id;
}

/* c1 registers, with that job's script or without any; the order of this type that it gets, or NULL. */
static const struct kill_job_msg *order_after_report(uint32_t id, uint16_t type)
{
	const struct step_id_members script = { .job_id = id, .step_id = STEP_BATCH, .step_het_comp = NO_VAL };
	const struct effect *e;

	register_node(&W, "c1", 5000, &script, id != 0);
	e = find_effect(&W, EFF_NODES, type);
	return e ? e->body : NULL;
}

static void missed_end(void)
{
	const struct kill_job_msg *m;
	uint32_t id;

	begin("SlurmdTimeout=0\n");
	id = started(desc(&W, true));
	tick(&W, 301);
	ok(order_after_report(id, REQUEST_KILL_TIMELIMIT) != NULL, "a node that has missed a time limit is told that cause");
	m = order_after_report(0, REQUEST_TERMINATE_JOB);
	ok(m && m->has_cred && streq(m->cred.cred.job_partition, "normal"), "and its Epilog all about the job");
	world_end(&W);
}

static void lost_node(void)
{
	struct update_node_msg down;
	struct job_desc_msg *d;
	uint32_t id;

	begin("SlurmdTimeout=0\n");
	d = desc(&W, true);
	d->min_nodes = d->min_cpus = d->num_tasks = 2;
	d->kill_on_node_fail = 0;
	id = started(d);
	wire_init(&update_node_msg_desc, &down);
	down.node_names = "c1";
	down.node_state = NODE_STATE_DOWN;
	down.reason = "away";
	rpc_as(&W, 0, REQUEST_UPDATE_NODE, &down);
	tick(&W, 301);
	clean(&W, id);
	ok(state_of(&W, id) == JOB_TIMEOUT, "a job with --no-kill ends without one of its nodes");
	ok(order_after_report(id, REQUEST_TERMINATE_JOB) != NULL, "which comes back at once: the script there is ended");
	world_end(&W);
}

static void missed_launch(enum err result, uint32_t state, const char *what)
{
	uint32_t id;

	begin("JobRequeue=0\n");
	id = submit(&W, desc(&W, true));
	sched(&W);
	node_answer(&W, "c1", REQUEST_BATCH_JOB_LAUNCH, id, result, 0);
	ok((state_of(&W, id) & JOB_STATE_BASE) == state, "--no-requeue: %s", what);
	world_end(&W);
}

static void idle_time(void)
{
	uint32_t id;

	begin("SuspendProgram=/s\nResumeProgram=/r\nSuspendTime=100\nSlurmdTimeout=0\n");
	id = started(desc(&W, true));
	tick(&W, 200);
	batch_complete(&W, id, 0);
	clean(&W, id);
	world_restart(&W);
	tick(&W, 50);
	ok(!(node_find(W.c, "c1")->state & NODE_POWER_AWAY), "after a restart a node is idle since its last job");
	tick(&W, 60);
	ok(node_find(W.c, "c1")->state & NODE_STATE_POWERING_DOWN, "and is powered down after SuspendTime");
	world_end(&W);
}

static void requeue(uint32_t id)
{
	struct job_requeue_msg m;

	wire_init(&job_requeue_msg_desc, &m);
	m.step_id.job_id = id;
	rpc_as(&W, 0, REQUEST_JOB_REQUEUE, &m);
}

static void missed_requeue(void)
{
	uint32_t id;

	begin("SchedulerParameters=requeue_delay=0\n");
	id = started(desc(&W, true));
	requeue(id);
	tick(&W, 5);
	ok(order_after_report(id, REQUEST_TERMINATE_JOB) != NULL, "a node that has missed a requeue is told again");
	clean(&W, id);
	sched(&W);
	ok(state_of(&W, id) == JOB_PENDING, "the job does not start in that second, whose credentials the node refuses");
	tick(&W, 2);
	sched(&W);
	ok(state_of(&W, id) == JOB_RUNNING, "but then");
	world_end(&W);
}

static void licenses_given_up(void)
{
	struct job_desc_msg *d;
	uint32_t id, holders;

	begin("Licenses=lic:2\n");
	d = desc(&W, true);
	d->licenses = "lic";
	id = started(d);
	requeue(id);
	d = update_desc(&W, id);
	d->licenses = "";
	rpc_as(&W, 0, REQUEST_UPDATE_JOB, d);
	(void)licenses_holders(W.c, &holders);
	ok(holders == 1, "a requeued job holds its licenses until its nodes are clean");
	clean(&W, id);
	(void)licenses_holders(W.c, &holders);
	ok(holders == 0, "and no longer, though it names none by then");
	world_end(&W);
}

static void plan_of_before(void)
{
	struct job_desc_msg *d;
	char wide[16];

	begin("");
	(void)started(desc(&W, true));
	d = desc(&W, true);
	d->min_nodes = 4;
	d->min_cpus = d->num_tasks = 16;
	snprintf(wide, sizeof wide, "%u", started(d));
	tick(&W, 40);
	sched(&W);
	ok(node_find(W.c, "c2")->state & NODE_STATE_PLANNED, "a node is planned for a wide job");
	world_cancel(&W, wide);
	step(&W, &(struct core_event){ .kind = EV_RECONFIG, .conf = W.conf });
	tick(&W, 40);
	sched(&W);
	ok(!(node_find(W.c, "c2")->state & NODE_STATE_PLANNED), "and not when that has gone just before a reconfigure");
	world_end(&W);
}

/* What c1 is sent when it registers after a signal for it has twice come to that result; 0 nothing. */
static uint16_t signal_after(uint16_t signal, enum err result, bool this_run)
{
	struct cancel_tasks_msg m = { .signal = signal };
	const struct effect *e;
	uint32_t id;

	begin("SlurmdTimeout=0\n");
	id = started(desc(&W, true));
	step_id_fill(job_find(W.c, id), NO_VAL, &m.step_id);
	m.step_id.sluid -= !this_run;
	for (int i = 0; i < 2; i++)
		step(&W, &(struct core_event){ .kind = EV_NODE_RESULT, .node = node_find(W.c, "c1")->index, .job_id = id,
					       .sent_type = REQUEST_SIGNAL_TASKS, .sent = &m, .result = result });
	(void)order_after_report(id, REQUEST_TERMINATE_JOB);
	e = find_effect(&W, EFF_NODES, REQUEST_SIGNAL_TASKS);
	signal = e ? ((const struct cancel_tasks_msg *)e->body)->signal : 0;
	ok(!job_find(W.c, id)->alloc->late_signals, "no signal waits after the node's return");
	world_end(&W);
	return signal;
}

int main(void)
{
	ok(signal_after(SIGUSR1, E_COMMUNICATIONS_CONNECTION_ERROR, true) == SIGUSR1, "a signal that has not arrived comes later");
	ok(!signal_after(SIGUSR1, E_COMMUNICATIONS_READ_TIMEOUT, true), "not one that may have");
	ok(!signal_after(SIGUSR1, E_COMMUNICATIONS_CONNECTION_ERROR, false), "nor one for an earlier run");
	ok(!signal_after(SIGSTOP, E_COMMUNICATIONS_CONNECTION_ERROR, true), "nor SIGSTOP for a job that is to go on");
	missed_requeue();
	licenses_given_up();
	plan_of_before();
	missed_end();
	lost_node();
	missed_launch(E_COMMUNICATIONS_CONNECTION_ERROR, JOB_PENDING, "a job whose node was not reached waits again");
	missed_launch(E_COMMUNICATIONS_SEND_ERROR, JOB_NODE_FAIL, "one whose script may have begun does not");
	idle_time();
	return tap_done();
}
