/* SPDX-License-Identifier: Apache-2.0
 *
 * Nodes that are off, or on their way up or down, over a restart or a reconfigure. */
#include "slurmctld/core/test/world.h"

static struct world W;

static char *conf_text(const char *more)
{
	return mem_printf("%sSuspendProgram=/s\nResumeProgram=/r\nSuspendTime=1000\nSuspendTimeout=10\nResumeTimeout=60\n"
			  "NodeName=k1 CPUs=4 RealMemory=4000 %s\nPartitionName=sky Nodes=k1 DefMemPerCPU=500\n", world_conf, more);
}

static void begin(const char *more)
{
	char *text = conf_text(more);

	world_begin(&W, text);
	free(text);
}

static struct node *k1(void)
{
	return node_find(W.c, "k1");
}

/* slurmctld starts with a state that Slurm has saved, as after --import. */
static void start_with(uint32_t state)
{
	begin("");
	k1()->state = state;
	k1()->power_time = state & NODE_STATE_POWERED_DOWN ? 0 : W.now;
	node_dirty(W.c, k1());
	sched(&W);
	world_restart(&W);
}

static bool is_woken_by_a_job(void)
{
	struct job_desc_msg *d = desc(&W, true);

	d->partition = "sky";
	submit(&W, d);
	sched(&W);
	tick(&W, 1);
	return k1()->state & NODE_STATE_POWERING_UP;
}

static void from_slurm(void)
{
	start_with(NODE_STATE_UNKNOWN | NODE_STATE_POWERED_DOWN);
	ok(is_woken_by_a_job(), "UNKNOWN+POWERED_DOWN: a job wakes the node");
	world_end(&W);
	start_with(NODE_STATE_UNKNOWN | NODE_STATE_POWERING_DOWN);
	tick_through(&W, 15);
	ok(is_woken_by_a_job(), "UNKNOWN+POWERING_DOWN: so it does when the node is off");
	world_end(&W);
	start_with(NODE_STATE_IDLE | NODE_STATE_POWERED_DOWN | NODE_STATE_NO_RESPOND);
	ok(k1()->state == (NODE_STATE_IDLE | NODE_STATE_POWERED_DOWN), "a node that is off is not shown as silent");
	world_end(&W);
	start_with(NODE_STATE_UNKNOWN | NODE_STATE_POWERING_UP);
	tick_through(&W, 70);
	ok(k1()->state == (NODE_STATE_DOWN | NODE_STATE_POWERED_DOWN), "POWERING_UP without NOT_RESPONDING: ResumeTimeout holds");
	world_end(&W);
}

static void of_ours(const char *line, bool restart)
{
	struct update_node_msg m;

	begin(line);
	if (!*line)
		register_node(&W, "k1", 5000, NULL, 0);
	tick_through(&W, 1030);
	wire_init(&update_node_msg_desc, &m);
	m.node_names = "k1";
	m.node_state = NODE_STATE_DRAIN;
	m.reason = "look";
	rpc_as(&W, 0, REQUEST_UPDATE_NODE, &m);
	m.node_state = NODE_RESUME;
	m.reason = NULL;
	rpc_as(&W, 0, REQUEST_UPDATE_NODE, &m);
	world_edit(&W, conf_text(line), restart);
	ok((k1()->state & ~NODE_STATE_CLOUD) == (NODE_STATE_IDLE | NODE_STATE_POWERED_DOWN) && is_woken_by_a_job(),
	   "'%s', %s: a node that was resumed while off is woken", line, restart ? "restart" : "reconfigure");
	world_edit(&W, conf_text(line), restart);
	tick_through(&W, 70);
	ok(base(&W, "k1") == NODE_STATE_DOWN, "and given up after ResumeTimeout");
	world_end(&W);
}

int main(void)
{
	from_slurm();
	for (int i = 0; i < 4; i++)
		of_ours(i & 2 ? "State=CLOUD" : "", i & 1);
	return tap_done();
}
