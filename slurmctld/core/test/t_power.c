/* SPDX-License-Identifier: Apache-2.0
 *
 * Power saving: which nodes are suspended and resumed, and when. */
#include "slurmctld/core/test/world.h"
#include "wire/proto/node.h"

#define CONF "SuspendProgram=/s\nResumeProgram=/r\nResumeFailProgram=/f\nSuspendTime=100\n" \
	"SuspendTimeout=10\nResumeTimeout=60\nSuspendRate=0\nResumeRate=0\n"

static void begin(struct world *w, const char *lines)
{
	char text[2048];

	snprintf(text, sizeof(text), "%s%s%s", world_conf, CONF, lines);
	world_begin(w, text);
	register_all(w);
	tick(w, 1);
}

/* The nodes a program was given in the last step, "" none. */
static const char *given(const struct world *w, const char *program)
{
	for (uint32_t i = 0; i < w->out.count; i++) {
		const struct effect *e = &w->out.v[i];

		if (e->kind == EFF_RUN && e->run_kind == RUN_POWER && streq(e->argv[0], program))
			return e->argv[1];
	}
	return "";
}

static bool is(const struct world *w, const char *node, uint32_t base_state, uint32_t flags)
{
	return node_find(w->c, node)->state == (base_state | flags);
}

static void boot(struct world *w, const char *node)
{
	register_node(w, node, 0, NULL, 0);
}

static void ask(struct world *w, const char *node, uint32_t state)
{
	struct update_node_msg m;

	wire_init(&update_node_msg_desc, &m);
	m.node_names = node;
	m.node_state = state;
	rpc_as(w, 0, REQUEST_UPDATE_NODE, &m);
}

static void life(void)
{
	struct world w;
	uint32_t id;

	begin(&w, "SuspendExcParts=quantum\n");
	tick(&w, 99);
	ok(streq(given(&w, "/s"), ""), "not before its time");
	tick(&w, 3);
	ok(streq(given(&w, "/s"), "c[1-4]"), "idle nodes are suspended: %s", given(&w, "/s"));
	ok(is(&w, "c1", NODE_STATE_IDLE, NODE_STATE_POWERING_DOWN) &&
	   is(&w, "q1", NODE_STATE_IDLE, 0), "all but the excluded");
	id = submit(&w, desc(&w, true));
	sched(&w);
	ok(state_of(&w, id) == JOB_PENDING, "nothing starts on the way down");
	tick(&w, 12);
	ok(is(&w, "c1", NODE_STATE_IDLE, NODE_STATE_POWERED_DOWN), "down");
	sched(&w);
	ok(state_of(&w, id) == (JOB_RUNNING | JOB_CONFIGURING | JOB_POWER_UP_NODE),
	   "then it waits for a node");
	tick(&w, 0);
	ok(streq(given(&w, "/r"), "c1"), "which is resumed: %s", given(&w, "/r"));
	world_restart(&w);
	ok(is(&w, "c1", NODE_STATE_MIXED, NODE_STATE_POWERING_UP | NODE_STATE_NO_RESPOND) &&
	   is(&w, "c2", NODE_STATE_IDLE, NODE_STATE_POWERED_DOWN), "a restart knows all that");
	register_node(&w, "c1", 5000, NULL, 0);
	ok(state_of(&w, id) & JOB_CONFIGURING, "a daemon that was only restarted does not count");
	tick(&w, 20);
	boot(&w, "c1");
	ok(state_of(&w, id) == JOB_RUNNING && job_find(w.c, id)->start_time == w.now &&
	   find_effect(&w, EFF_NODES, REQUEST_BATCH_JOB_LAUNCH), "it starts when the node has booted");
	id = submit(&w, desc(&w, true));
	sched(&w);
	ok(state_of(&w, id) == JOB_RUNNING && streq(job_str(job_find(w.c, id), JS_NODES), "c1"),
	   "the next goes where a node is up");
	world_end(&w);
}

static void failing(void)
{
	struct world w;
	uint32_t id;

	begin(&w, "");
	tick(&w, 102);
	tick(&w, 12);
	id = submit(&w, desc(&w, true));
	sched(&w);
	tick(&w, 0);
	tick(&w, 62);
	ok(is(&w, "c1", NODE_STATE_DOWN, NODE_STATE_POWERED_DOWN) &&
	   streq(node_find(w.c, "c1")->reason, "ResumeTimeout reached"), "a node that does not come");
	ok(streq(given(&w, "/f"), "c1"), "ResumeFailProgram is told");
	ok(state_of(&w, id) == JOB_PENDING && job_find(w.c, id)->run->restart_cnt == 1,
	   "its job is requeued");
	ask(&w, "c1", NODE_RESUME);
	ok(is(&w, "c1", NODE_STATE_IDLE, NODE_STATE_POWERED_DOWN), "resumed by an admin");
	world_end(&w);
}

static void endless(void)
{
	const struct effect *e;
	struct world w;

	begin(&w, "PartitionName=spot Nodes=c1 ResumeTimeout=INFINITE\n");
	tick(&w, 102);
	tick(&w, 12);
	ask(&w, "c1", NODE_STATE_POWER_UP);
	tick(&w, 0);
	e = find_effect(&w, EFF_RUN, 0);
	ok(e && streq(e->argv[0], "/r") && !e->timeout_sec, "with ResumeTimeout=INFINITE ResumeProgram is never killed");
	world_end(&w);
}

static void asked(void)
{
	struct world w;
	uint32_t id;

	begin(&w, "");
	id = submit(&w, desc(&w, true));
	sched(&w);
	ask(&w, "c1", NODE_STATE_POWER_DOWN | NODE_STATE_POWER_DRAIN);
	tick(&w, 1);
	ok(state_of(&w, id) == JOB_RUNNING &&
	   is(&w, "c1", NODE_STATE_MIXED, NODE_STATE_POWER_DOWN | NODE_STATE_DRAIN),
	   "power_down_asap waits for the job");
	batch_complete(&w, id, 0);
	clean(&w, id);
	tick(&w, 0);
	ok(streq(given(&w, "/s"), "c1") &&
	   is(&w, "c1", NODE_STATE_IDLE, NODE_STATE_POWERING_DOWN), "then it goes");
	tick(&w, 12);
	ask(&w, "c1", NODE_STATE_POWER_UP);
	tick(&w, 0);
	ok(streq(given(&w, "/r"), "c1"), "power_up");
	boot(&w, "c1");
	id = submit(&w, desc(&w, true));
	sched(&w);
	ask(&w, "c1", NODE_STATE_POWER_DOWN | NODE_STATE_POWERED_DOWN);
	ok(job_is_pending(job_find(w.c, id)) && job_find(w.c, id)->run->restart_cnt == 1,
	   "power_down_force requeues the job");
	tick(&w, 0);
	ok(!(node_find(w.c, "c1")->state & NODE_STATE_POWERING_DOWN), "the node stays on for its Epilog");
	ask(&w, "c1", NODE_STATE_POWER_DOWN | NODE_STATE_POWERED_DOWN);
	tick(&w, 0);
	ok(node_find(w.c, "c1")->state & NODE_STATE_POWERING_DOWN, "but not for one that hangs when the order comes");
	ask(&w, "c1", NODE_RESUME);
	ok(is(&w, "c1", NODE_STATE_IDLE, NODE_STATE_POWERED_DOWN), "resume: it is down already");
	world_end(&w);
	world_begin(&w, NULL);
	ask(&w, "c1", NODE_STATE_POWER_DOWN);
	ok(reply_rc(&w) == E_INVALID_NODE_STATE, "not without power saving");
	world_end(&w);
}

/* A node that was down is idle again when it is asked to power down. */
static void idle_asleep(void)
{
	static const char *const words[] = { "", "SlurmctldParameters=idle_on_node_suspend\n" };

	for (int i = 0; i < 2; i++) {
		struct world w;

		begin(&w, words[i]);
		ask(&w, "c1", NODE_STATE_DOWN);
		ask(&w, "c1", NODE_STATE_POWER_DOWN);
		tick(&w, 2);
		ok((node_find(w.c, "c1")->state & NODE_STATE_BASE) == (i ? NODE_STATE_IDLE : NODE_STATE_DOWN) &&
		   node_find(w.c, "c1")->state & NODE_STATE_POWERING_DOWN,
		   "idle_on_node_suspend: a node that goes to sleep is %s", i ? "idle" : "down without");
		world_end(&w);
	}
}

static void excluding(void)
{
	struct world w;
	struct suspend_exc_update_msg m = { .update_str = "c2", .mode = 2 };

	begin(&w, "SuspendExcNodes=c[1-4]:3,q1\n");
	tick(&w, 102);
	ok(streq(given(&w, "/s"), "c4"), "three of four are kept: %s", given(&w, "/s"));
	rpc_as(&w, 0, REQUEST_SET_SUSPEND_EXC_NODES, &m);
	ok(reply_rc(&w) == E_INVALID_NODE_NAME, "a count can only be assigned");
	m = (struct suspend_exc_update_msg){ .update_str = "c[1-3]", .mode = 0 };
	rpc_as(&w, 0, REQUEST_SET_SUSPEND_EXC_NODES, &m);
	ok(reply_rc(&w) == 0 && streq(w.c->power.exc[EXC_NODES], "c[1-3]"), "assigned");
	m = (struct suspend_exc_update_msg){ .update_str = "c2", .mode = 2 };
	rpc_as(&w, 0, REQUEST_SET_SUSPEND_EXC_NODES, &m);
	ok(streq(w.c->power.exc[EXC_NODES], "c[1,3]"), "one less");
	tick(&w, 1);
	ok(streq(given(&w, "/s"), "c2,q1"), "takes effect: %s", given(&w, "/s"));
	m = (struct suspend_exc_update_msg){ .update_str = "quantum,normal", .mode = 1 };
	rpc_as(&w, 0, REQUEST_SET_SUSPEND_EXC_PARTS, &m);
	ok(streq(w.c->power.exc[EXC_PARTS], "normal,quantum"), "partitions are added");
	m = (struct suspend_exc_update_msg){ .update_str = "normal", .mode = 2 };
	rpc_as(&w, 0, REQUEST_SET_SUSPEND_EXC_PARTS, &m);
	ok(streq(w.c->power.exc[EXC_PARTS], "quantum"), "and removed");
	m = (struct suspend_exc_update_msg){ .update_str = "drain", .mode = 0 };
	rpc_as(&w, 0, REQUEST_SET_SUSPEND_EXC_STATES, &m);
	ask(&w, "c1", NODE_STATE_DRAIN);
	m = (struct suspend_exc_update_msg){ .update_str = "", .mode = 0 };
	rpc_as(&w, 0, REQUEST_SET_SUSPEND_EXC_NODES, &m);
	tick(&w, 1);
	ok(streq(given(&w, "/s"), "c3"), "a state is excluded: %s", given(&w, "/s"));
	world_end(&w);
}

static void excluded_after_reconfigure(const char *keys, const char *want)
{
	struct suspend_exc_update_msg m = { .update_str = "c2", .mode = 0 };
	struct core_event ev = { .kind = EV_RECONFIG };
	struct world w;

	begin(&w, keys);
	rpc_as(&w, 0, REQUEST_SET_SUSPEND_EXC_NODES, &m);
	ev.conf = w.conf;
	step(&w, &ev);
	ok(streq(w.c->power.exc[EXC_NODES], want), "a reconfigure leaves %s excluded", want);
	world_end(&w);
}

static void rates(void)
{
	struct world w;
	char text[2048];

	snprintf(text, sizeof(text), "%sSuspendProgram=/s\nResumeProgram=/r\nSuspendTime=100\n"
		 "SuspendRate=6\n", world_conf);
	world_begin(&w, text);
	register_all(&w);
	tick(&w, 1);
	tick(&w, 102);
	ok(streq(given(&w, "/s"), "c1"), "six a minute: %s", given(&w, "/s"));
	tick(&w, 5);
	ok(streq(given(&w, "/s"), ""), "not yet");
	tick(&w, 6);
	ok(streq(given(&w, "/s"), "c2"), "one more: %s", given(&w, "/s"));
	world_end(&w);
}

static void sets_are_kept(void)
{
	struct world w;

	begin(&w, "NodeSet=keep Nodes=c[1-2]\nSuspendExcNodes=keep,q1\nPartitionName=slow Nodes=c4 SuspendTimeout=600\n");
	tick(&w, 102);
	ok(streq(given(&w, "/s"), "c[3-4]"), "SuspendExcNodes names a NodeSet: %s", given(&w, "/s"));
	ok(find_effect(&w, EFF_RUN, 0)->timeout_sec == 600, "the program has the longest SuspendTimeout");
	world_end(&w);
}

/* Without a SuspendTime, and c1 is on its way up. */
static void begin_booting(struct world *w)
{
	begin(w, "SuspendTime=INFINITE\nResumeTimeout=600\nSlurmdTimeout=0\n");
	ask(w, "c1", NODE_STATE_POWER_DOWN);
	tick(w, 1);
	ok(streq(given(w, "/s"), "c1"), "orders switch nodes without a SuspendTime");
	tick(w, 12);
	ask(w, "c1", NODE_STATE_POWER_UP);
	tick(w, 1);
}

static void one_boots(void)
{
	struct job_desc_msg *d;
	struct world w;
	uint32_t id;

	begin_booting(&w);
	id = submit(&w, desc(&w, true));
	sched(&w);
	ok(state_of(&w, id) == JOB_RUNNING, "a node that is up comes before one that boots");
	ask(&w, "c4", NODE_STATE_POWER_DOWN);
	tick(&w, 1);
	tick(&w, 12);
	d = desc(&w, true);
	d->min_nodes = d->min_cpus = 4;
	id = submit(&w, d);
	sched(&w);
	tick(&w, 1);
	boot(&w, "c1");
	ok(state_of(&w, id) & JOB_CONFIGURING, "a script does not start while another of its nodes boots");
	boot(&w, "c4");
	ok(state_of(&w, id) == JOB_RUNNING, "but then");
	world_end(&w);
}

static void component_boots(void)
{
	struct job_desc_msg part[2];
	struct job_desc_list_msg m = { .cnt = 2, .tmp_msg = part };
	struct world w;
	uint32_t id;

	begin_booting(&w);
	for (int i = 0; i < 2; i++) {
		part[i] = *desc(&w, true);
		part[i].req_nodes = i ? "c1" : "c2";
		part[i].time_limit = 2;
	}
	rpc_as(&w, w.uid, REQUEST_SUBMIT_BATCH_HET_JOB, &m);
	id = w.c->job_first->id;
	sched(&w);
	tick(&w, 180);
	boot(&w, "c1");
	tick(&w, 110);
	ok(state_of(&w, id) == JOB_RUNNING, "a component's time begins when the nodes of all are up");
	tick(&w, 20);
	ok((state_of(&w, id) & JOB_STATE_BASE) == JOB_TIMEOUT, "and ends");
	world_end(&w);
}

static void first_registration(void)
{
	struct world w;

	world_begin(&w, NULL);
	node_move(w.c, node_find(w.c, "c1"), NODE_STATE_UNKNOWN | NODE_STATE_NO_RESPOND);
	for (int i = 0; i < 10; i++)
		tick(&w, 100);
	boot(&w, "c1");
	ok(is(&w, "c1", NODE_STATE_IDLE, 0), "a node that comes late for the first time has not failed");
	node_move(w.c, node_find(w.c, "c1"), NODE_STATE_IDLE | NODE_STATE_DRAIN);
	ask(&w, "c1", NODE_RESUME);
	ok(is(&w, "c1", NODE_STATE_IDLE, NODE_STATE_NO_RESPOND), "one that is resumed gets no job before it has answered");
	world_end(&w);
}

static void not_called(void)
{
	struct world w;

	begin(&w, "");
	world_edit(&w, mem_printf("%s%sNodeName=x1 CPUs=1 State=CLOUD\n", world_conf, CONF), true);
	world_edit(&w, mem_printf("%s%sNodeName=x1 CPUs=1 State=CLOUD\n", world_conf, CONF), false);
	ok(!bitset_test(find_effect(&w, EFF_NODES, REQUEST_RECONFIGURE)->nodes, node_find(w.c, "x1")->index),
	   "a reconfigure calls no cloud node that is powered down");
	world_end(&w);
}

static void late_from_reboot(void)
{
	const struct reboot_msg m = { .node_list = "c1", .next_state = NO_VAL, .flags = 1 };      /* ASAP */
	struct world w;

	begin(&w, "RebootProgram=/b\nReturnToService=2\nSuspendExcNodes=c1\n");
	rpc_as(&w, 0, REQUEST_REBOOT_NODES, &m);
	for (int i = 0; i < 4; i++)
		tick(&w, 100);
	boot(&w, "c1");
	ok(is(&w, "c1", NODE_STATE_IDLE, 0), "a node that is late from reboot ASAP is not left drained");
	world_end(&w);
}

/* c1 is woken for a job; then slurm.conf is this. */
static uint32_t woken(struct world *w, const char *lines, bool with_power)
{
	struct job_desc_msg *d;
	uint32_t id;

	begin(w, lines);
	ask(w, "c1", NODE_STATE_POWER_DOWN);
	tick(w, 1);
	tick(w, 12);
	d = desc(w, true);
	d->req_nodes = "c1";
	id = submit(w, d);
	sched(w);
	tick(w, 1);
	if (!with_power)
		world_edit(w, mem_printf("%sReturnToService=2\n", world_conf), false);
	return id;
}

static void long_boots(void)
{
	struct world w;
	uint32_t id = woken(&w, "ResumeTimeout=INFINITE\n", true);

	tick(&w, 70000);
	ok(state_of(&w, id) & JOB_CONFIGURING, "ResumeTimeout=INFINITE has no end");
	world_end(&w);
	id = woken(&w, "", false);
	w.slurmd_start_time = w.now;
	boot(&w, "c1");
	ok(state_of(&w, id) == JOB_RUNNING, "a job starts whose node was booting when power saving was switched off");
	world_end(&w);
}

int main(void)
{
	first_registration();
	not_called();
	late_from_reboot();
	long_boots();
	life();
	failing();
	endless();
	asked();
	excluding();
	excluded_after_reconfigure("SuspendExcNodes=c1\n", "c1");
	excluded_after_reconfigure("SuspendExcNodes=c1\nReconfigFlags=KeepPowerSaveSettings\n", "c2");
	idle_asleep();
	rates();
	sets_are_kept();
	one_boots();
	component_boots();
	return tap_done();
}
