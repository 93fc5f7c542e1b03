/* SPDX-License-Identifier: Apache-2.0
 *
 * What follows from what is told of nodes and groups, where a second setting has a say. */
#include <signal.h>

#include "slurmctld/core/test/world.h"
#include "wire/proto/node.h"

static struct world W;

static void begin(const char *lines)
{
	char *text = mem_printf("%s%s", world_conf, lines);

	world_begin(&W, text);
	free(text);
	register_all(&W);
	tick(&W, 1);
}

static bool was_sent(uint16_t type)
{
	return find_effect(&W, EFF_NODES, type);
}

static void crashed(void)
{
	begin("");
	node_answer(&W, "c1", REQUEST_PING, 0, E_COMMUNICATIONS_CONNECTION_ERROR, 0);
	tick_through(&W, 400);
	ok(base(&W, "c1") == NODE_STATE_DOWN, "a silent node is DOWN");
	register_node(&W, "c1", 10, NULL, 0);
	tick(&W, 100);
	register_node(&W, "c1", 110, NULL, 0);
	ok(base(&W, "c1") == NODE_STATE_DOWN && streq(node_find(W.c, "c1")->reason, "Node unexpectedly rebooted"),
	   "ReturnToService=1: and stays so when it has booted meanwhile");
	world_end(&W);
}

/* A virtual machine is back within seconds, and the node may have answered just before. */
static void boots_at_once(void)
{
	begin("");
	W.slurmd_start_time = W.now;
	register_all(&W);
	tick(&W, 1);
	W.slurmd_start_time = W.now;
	register_node(&W, "c1", 0, NULL, 0);
	ok(base(&W, "c1") == NODE_STATE_DOWN, "a node that boots a second after its last answer has rebooted");
	register_node(&W, "c2", 5001, NULL, 0);
	ok(base(&W, "c2") == NODE_STATE_IDLE, "one whose daemon starts then has not");
	world_end(&W);
}

static void clock_is_set(void)
{
	uint32_t id;

	begin("");
	W.slurmd_start_time = W.now;
	register_all(&W);
	id = submit(&W, desc(&W, true));
	sched(&W);
	W.now += 6000;
	register_all(&W);
	ok(job_is_running(job_find(W.c, id)) && base(&W, "c1") != NODE_STATE_DOWN, "when our clock is set forward no node has rebooted");
	world_end(&W);
}

static void of_the_last_run(void)
{
	struct job_requeue_msg late = { .flags = JOB_LAUNCH_FAILED | JOB_REQUEUE_HOLD };
	struct job *j;

	begin("");
	j = job_find(W.c, submit(&W, desc(&W, true)));
	sched(&W);
	step_id_fill(j, NO_VAL, &late.step_id);
	rpc_as(&W, 0, REQUEST_JOB_REQUEUE, &(struct job_requeue_msg){ .step_id = late.step_id });
	node_answer(&W, "c1", REQUEST_TERMINATE_JOB, j->id, E_OK, E_D_KILL_JOB_ALREADY_COMPLETE);
	tick(&W, 125);
	sched(&W);
	rpc_as(&W, 0, REQUEST_JOB_REQUEUE, &late);
	ok(job_is_running(j) && j->run->restart_cnt == 1, "a failure of the last run does not end this one");
	rpc_as(&W, 0, REQUEST_KILL_JOB, &(struct job_step_kill_msg){ .step_id = late.step_id, .signal = SIGKILL });
	ok(job_is_running(j), "nor does the order to kill that run");
	step_id_fill(j, NO_VAL, &late.step_id);
	rpc_as(&W, 0, REQUEST_KILL_JOB, &(struct job_step_kill_msg){ .step_id = late.step_id, .signal = SIGKILL });
	ok(job_is_finished(j), "as that for its own does");
	world_end(&W);
}

static void script_rebooted(void)
{
	struct job_desc_msg *d;
	uint32_t id;

	begin("MaxBatchRequeue=1\n");
	d = desc(&W, true);
	d->min_nodes = d->min_cpus = 2;
	d->kill_on_node_fail = 0;
	id = submit(&W, d);
	sched(&W);
	node_answer(&W, "c1", REQUEST_BATCH_JOB_LAUNCH, id, E_OK, 0);
	tick(&W, 60);
	register_node(&W, "c1", 5, NULL, 0);
	ok(job_find(W.c, id)->run->restart_cnt == 1, "--no-kill: a job is requeued when the node of its script has rebooted");
	ok(job_find(W.c, id)->reason == WAIT_MAX_REQUEUE, "which counts for MaxBatchRequeue");
	world_end(&W);
}

/* Ten sruns wait so many seconds for a job's only CPU.  The result is how many are woken when it becomes free. */
static unsigned sruns_woken(int64_t waited)
{
	struct job_step_create_request_msg *m;
	struct step_complete_msg end;
	unsigned left = 0;
	uint32_t id;

	begin("SchedulerParameters=step_retry_count=2,step_retry_time=20\n");
	id = submit(&W, desc(&W, true));
	sched(&W);
	m = step_desc(&W, id);
	m->min_nodes = m->max_nodes = m->cpu_count = m->num_tasks = 1;
	m->flags = SSF_EXCLUSIVE;
	m->host = "login";
	for (m->port = 7000; m->port <= 7010; m->port++)
		rpc_as(&W, W.uid, REQUEST_JOB_STEP_CREATE, m);
	W.now += waited;
	wire_init(&step_complete_msg_desc, &end);
	end.step_id.job_id = id;
	end.step_id.step_id = end.range_first = end.range_last = 0;
	rpc_as(&W, 0, REQUEST_STEP_COMPLETE, &end);
	for (const struct step *s = job_find(W.c, id)->steps; s; s = s->next)
		left += s->id == STEP_PENDING;
	world_end(&W);
	return 10 - left;
}

/* The status of a step whose nodes have told these two, in this order. */
static uint32_t status_after(uint32_t first, uint32_t second)
{
	struct job_step_create_request_msg *m;
	struct step_complete_msg end;
	struct job_desc_msg *d;
	uint32_t status;

	begin("");
	d = desc(&W, true);
	d->min_nodes = d->min_cpus = 3;
	wire_init(&step_complete_msg_desc, &end);
	end.step_id.job_id = submit(&W, d);
	sched(&W);
	m = step_desc(&W, end.step_id.job_id);
	m->min_nodes = m->max_nodes = m->cpu_count = m->num_tasks = 3;
	rpc_as(&W, W.uid, REQUEST_JOB_STEP_CREATE, m);
	end.step_id.step_id = 0;
	for (uint32_t rank = 0; rank < 2; rank++) {
		end.range_first = end.range_last = rank;
		end.step_rc = rank ? second : first;
		rpc_as(&W, 0, REQUEST_STEP_COMPLETE, &end);
	}
	status = job_find(W.c, end.step_id.job_id)->steps->exit_code;
	world_end(&W);
	return status;
}

static void another_answers(void)
{
	begin("");
	step(&W, &(struct core_event){ .kind = EV_NODE_RESULT, .sent_type = REQUEST_PING, .reply_type = RESPONSE_PING_SLURMD,
				       .reply = &(struct ping_slurmd_resp){ .node_name = "c2" } });
	ok(node_find(W.c, "c1")->state & NODE_STATE_NO_RESPOND, "a ping that another node answers is no sign of life");
	world_end(&W);
}

static void without_timeout(void)
{
	begin("SlurmdTimeout=0\n");
	tick(&W, 200);
	ok(!was_sent(0), "SlurmdTimeout=0: nobody is pinged");
	node_answer(&W, "c1", REQUEST_HEALTH_CHECK, 0, E_COMMUNICATIONS_CONNECTION_ERROR, 0);
	tick(&W, 200);
	ok(was_sent(REQUEST_NODE_REGISTRATION_STATUS) && base(&W, "c1") == NODE_STATE_IDLE, "but a silent node is asked again");
	world_end(&W);
}

static void asked_again(void)
{
	uint32_t asked = 0;

	begin("");
	for (int round = 0; round < 40; round++) {
		tick(&W, 100);
		asked += was_sent(REQUEST_NODE_REGISTRATION_STATUS);
	}
	ok(asked == 2, "nodes that answer register again in one round of twenty: %u", asked);
	world_end(&W);
}

static void without_allocation(void)
{
	const struct step_id_members id = { .job_id = 0xffff0007 };

	begin("");
	register_node(&W, "c1", 5001, &id, 1);
	ok(!was_sent(REQUEST_ABORT_JOB), "a step of srun --no-allocate is no orphan");
	world_end(&W);
}

static void slow_reboot(void)
{
	const struct reboot_msg m = { .node_list = "c1", .next_state = NODE_RESUME };

	begin("RebootProgram=/r\nPartitionName=slow Nodes=c1 ResumeTimeout=900\n");
	rpc_as(&W, 0, REQUEST_REBOOT_NODES, &m);
	tick(&W, 300);
	register_node(&W, "c1", 10, NULL, 0);
	ok(base(&W, "c1") == NODE_STATE_IDLE, "a reboot may take its partition's ResumeTimeout");
	world_end(&W);
}

static void fails_everywhere(void)
{
	uint32_t id;

	begin("MaxBatchRequeue=2\n");
	id = submit(&W, desc(&W, true));
	for (int i = 0; i < 2; i++) {
		struct complete_batch_script_msg m = { .step_id.job_id = id, .job_rc = 1, .slurm_rc = E_D_CREATE_BATCH_DIR_ERROR };

		sched(&W);
		m.node_name = i ? "c2" : "c1";
		rpc_as(&W, 0, REQUEST_COMPLETE_BATCH_SCRIPT, &m);
		clean(&W, id);
		tick(&W, 130);
	}
	ok(job_find(W.c, id)->reason == WAIT_MAX_REQUEUE, "a job that drains node after node is held at MaxBatchRequeue");
	world_end(&W);
}

static bool offers_after(const char *gres)
{
	struct job_desc_msg *d = desc(&W, true);
	struct update_node_msg m;

	wire_init(&update_node_msg_desc, &m);
	m.node_names = "g1";
	m.node_state = m.weight = m.resume_after = NO_VAL;
	m.gres = gres;
	rpc_as(&W, 0, REQUEST_UPDATE_NODE, &m);
	d->tres_per_node = "gres/gpu:2";
	return submit(&W, d);
}

static void gres_withdrawn(void)
{
	begin("GresTypes=gpu,qpu\nNodeName=g1 Gres=gpu:a:2,qpu:1\nPartitionName=g Nodes=g1 Default=YES\n");
	ok(!offers_after("qpu:no_consume:3"), "GPUs that an update leaves out are gone");
	world_restart(&W);
	ok(!offers_after(NULL), "also after a restart");
	ok(!offers_after("gpu:3"), "they cannot become more");
	ok(offers_after("gpu:b:2(S:0,1),qpu:1"), "but come back");
	register_all(&W);
	sched(&W);
	ok(offers_after("gpu:0"), "and stay while a job has them");
	world_end(&W);
}

static void primary_group(void)
{
	const uint32_t listed = 7, gid = 1000;
	struct core_event ev = { .kind = EV_GROUPS, .part = 2, .uids = &listed, .uid_count = 1, .gids = &gid, .gid_count = 1 };

	begin("EnforcePartLimits=ALL\nPartitionName=some Nodes=c1 AllowGroups=g Default=YES\n");
	step(&W, &ev);
	ok(submit(&W, desc(&W, true)), "AllowGroups: a user whose own group it is, though no list has him");
	W.uid = 1001;
	ok(!submit(&W, desc(&W, true)), "and no other");
	world_end(&W);
}

int main(void)
{
	crashed();
	boots_at_once();
	clock_is_set();
	of_the_last_run();
	script_rebooted();
	ok(status_after(1 << 8, SIG_OOM) == SIG_OOM && status_after(SIG_OOM, 1 << 8) == SIG_OOM, "an OOM kill on any node is the status of a step");
	ok(status_after(2 << 8, 1 << 8) == 2 << 8, "and else the highest");
	another_answers();
	ok(sruns_woken(5) == 3, "step_retry_count: so many more sruns ask again than CPUs became free");
	ok(sruns_woken(25) == 10, "step_retry_time: and all that have waited longer");
	without_timeout();
	asked_again();
	without_allocation();
	slow_reboot();
	fails_everywhere();
	gres_withdrawn();
	primary_group();
	return tap_done();
}
