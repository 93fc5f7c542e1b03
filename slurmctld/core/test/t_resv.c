/* SPDX-License-Identifier: Apache-2.0
 *
 * Reservations and triggers over time and restarts. */
#include "slurmctld/core/sched/explain.h"
#include "slurmctld/core/state/resv.h"
#include "slurmctld/core/test/world.h"
#include "slurmctld/core/state/trigger.h"
#include "wire/proto/job.h"
#include "wire/proto/misc.h"
#include "wire/proto/node.h"
#include "wire/proto/resv.h"

static struct update_resv_msg blank(const char *name)
{
	struct update_resv_msg m;

	wire_init(&update_resv_msg_desc, &m);
	m.name = name;
	m.start_time = m.end_time = (int64_t)NO_VAL;
	m.duration = m.max_start_delay = m.purge_comp_time = NO_VAL;
	m.node_cnt = m.core_cnt = NO_VAL;
	m.flags = NO_VAL64;
	return m;
}

static void request(struct world *w, uint16_t type, const struct update_resv_msg *m)
{
	static const uint32_t uid = 1000;
	static const struct event_name alice = { "alice", true, &uid, 1 };
	struct core_event ev = {
		.kind = EV_RPC, .conn = 7, .type = type, .body = m, .names = &alice,
		.name_count = 1,
		.caller = { .root_or_slurm = true, .operator_ = true, .version = V24_11 },
	};

	step(w, &ev);
}

static void make(struct world *w, const char *name, int64_t start, uint32_t minutes,
		 uint64_t flags, const char *nodes)
{
	struct update_resv_msg m = blank(name);

	m.start_time = start;
	m.duration = minutes;
	m.flags = flags;
	m.node_list = nodes;
	m.users = "alice";
	request(w, REQUEST_CREATE_RESERVATION, &m);
}

#define SUMMER 1010000

static int32_t summer_time(int64_t at)
{
	return at < SUMMER ? 0 : 3600;
}

static void tick_in_zone(struct world *w, int64_t sec)
{
	w->now += sec;
	step(w, &(struct core_event){ .kind = EV_TICK, .utc_offset = summer_time(w->now), .utc_offset_at = summer_time });
}

static void summer_night(void)
{
	struct world w;

	world_begin(&w, "ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nNodeName=c[1-4]\nPartitionName=normal Nodes=c[1-4] Default=YES\n");
	register_all(&w);
	make(&w, "stored", SUMMER + 40000, 10, RESV_DAILY, "c4");
	tick_in_zone(&w, 0);
	ok(resv_find(w.c, "stored")->start == SUMMER + 40000 - 3600, "a repetition that an earlier version has stored without regard to summer time is mended");
	make(&w, "night", w.now + 60, 600, RESV_DAILY, "c1");
	make(&w, "short", w.now + 60, 10, RESV_DAILY, "c2");
	make(&w, "later", SUMMER + 50000, 10, RESV_WEEKLY, "c3");
	tick_in_zone(&w, 700);
	ok(resv_find(w.c, "short")->start == 1000060 + 23 * 3600, "the repetition behind the change has its hour before the change");
	tick_in_zone(&w, 600 * 60);
	ok(resv_find(w.c, "night")->start == 1000060 + 23 * 3600, "one that is under way when summer time begins keeps its hour");
	ok(resv_find(w.c, "night")->end == 1000060 + 34 * 3600, "and that of its end");
	ok(resv_find(w.c, "short")->start == 1000060 + 23 * 3600 && resv_find(w.c, "later")->start == SUMMER + 50000,
	   "the change moves none, also not one that was made for a day behind it");
	world_end(&w);
}

static void repeats(void)
{
	struct core_event clock = { .kind = EV_TICK, .utc_offset = 3600 };
	struct world w;
	struct resv *r;
	struct job_desc_msg *d;
	uint32_t id, unlimited;
	const char *why;

	world_begin(&w, "ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\n"
		    "SelectType=select/cons_tres\nSelectTypeParameters=CR_Core\n"
		    "NodeName=c[1-4] CPUs=4\nPartitionName=normal Nodes=c[1-4] Default=YES\n");
	register_all(&w);
	make(&w, "day", w.now + 60, 10, RESV_DAILY, "c1");
	r = resv_find(w.c, "day");
	ok(r && !resv_is_active(w.c, r), "made, for later");
	tick(&w, 60);
	ok(node_find(w.c, "c1")->state & NODE_STATE_RES, "its node is reserved in time");
	world_restart(&w);
	r = resv_find(w.c, "day");
	ok(r && r->uid_count == 1 && r->uids[0] == 1000 && streq(r->users, "alice") &&
	   bitset_count(r->nodes) == 1, "it is there after a restart");
	ok(node_find(w.c, "c1")->state & NODE_STATE_RES, "so is the node's mark");
	id = r->id;
	w.uid = 1001;
	d = desc(&w, true);
	d->req_nodes = "c1";
	d->time_limit = NO_VAL;
	unlimited = submit(&w, d);
	tick(&w, 601);
	r = resv_find(w.c, "day");
	ok(r && r->start == 1000060 + 86400 && r->id != id, "comes again the next day");
	ok(!(node_find(w.c, "c1")->state & NODE_STATE_RES), "the node is free meanwhile");
	sched(&w);
	sched_explain(w.c, job_find(w.c, unlimited), 0);
	why = sched_why(w.c, job_find(w.c, unlimited));
	ok(why && strstr(why, "1 are reserved (day), and the job has no time limit"),
	   "a job without a time limit is told what it never gets past: %s", why ? why : "-");
	make(&w, "later", r->start + 5 * 86400, 5, 0, "c1");
	ok(reply_rc(&w) == E_RESERVATION_OVERLAP, "another one would meet it on the sixth day");
	clock.now = w.now += 10;
	effects_reset(&w.out);
	clock.now_usec = w.now * 1000000;
	core_step(w.c, &clock, &w.out);
	ok(resv_find(w.c, "day")->start == 1000060 + 86400 - 3600, "clocks change: the same hour");
	world_end(&w);
}

static void ends(void)
{
	struct update_resv_msg m = blank("short");
	struct job_desc_msg *d;
	struct world w;
	uint32_t id, other;

	world_begin(&w, NULL);
	register_all(&w);
	make(&w, "short", w.now, 10, 0, "c[1-4]");
	d = desc(&w, true);
	d->time_limit = 60;
	other = submit(&w, d);
	d->reservation = "short";
	id = submit(&w, d);
	sched(&w);
	ok(job_is_running(job_find(w.c, id)), "a job of it runs");
	ok(job_is_pending(job_find(w.c, other)) &&
	   job_find(w.c, other)->reason == WAIT_NODE_NOT_AVAIL, "another does not");
	m.users = "-alice";
	request(&w, REQUEST_UPDATE_RESERVATION, &m);
	ok(reply_rc(&w) == E_RESERVATION_EMPTY, "it needs users");
	d->reservation = "nope";
	rpc_as(&w, w.uid, REQUEST_SUBMIT_BATCH_JOB, d);
	ok(reply_rc(&w) == E_RESERVATION_INVALID, "no such reservation");
	tick(&w, 601);
	ok(!job_is_running(job_find(w.c, id)), "its end is the job's end");
	tick(&w, 10);
	ok(!resv_find(w.c, "short"), "it is gone");
	world_restart(&w);
	ok(!resv_find(w.c, "short"), "for good");
	world_end(&w);
}

static void cores(void)
{
	struct update_resv_msg m = blank("two");
	struct job_desc_msg *d;
	struct world w;
	struct resv *r;
	uint32_t a, b;

	world_begin(&w, NULL);
	register_all(&w);
	m.start_time = w.now;
	m.duration = 60;
	m.flags = 0;
	m.users = "alice";
	m.node_list = "c1";
	m.core_cnt = 2;
	request(&w, REQUEST_CREATE_RESERVATION, &m);
	world_restart(&w);
	r = resv_find(w.c, "two");
	ok(r && resv_cores_of(r, 0) && bitset_count(resv_cores_of(r, 0)) == 2 &&
	   bitset_test(resv_cores_of(r, 0), 0) && !resv_cores_of(r, 1),
	   "two cores of c1, after a restart too");
	register_all(&w);
	d = desc(&w, true);
	d->req_nodes = "c1";
	d->num_tasks = d->min_cpus = 2;
	d->time_limit = 10;
	a = submit(&w, d);
	d->reservation = "two";
	b = submit(&w, d);
	sched(&w);
	ok(job_is_running(job_find(w.c, a)) &&
	   !bitset_overlap(job_find(w.c, a)->alloc->cores, resv_cores_of(r, 0)),
	   "a job beside it");
	ok(job_is_running(job_find(w.c, b)) &&
	   bitset_equal(job_find(w.c, b)->alloc->cores, resv_cores_of(r, 0)), "a job in it");
	m.name = "more";
	m.core_cnt = 1;
	request(&w, REQUEST_CREATE_RESERVATION, &m);
	ok(reply_rc(&w) == E_NODES_BUSY, "no core is left");
	world_end(&w);
}

static void replaced(void)
{
	struct update_resv_msg m = blank("one");
	struct update_node_msg down;
	struct world w;

	world_begin(&w, NULL);
	register_all(&w);
	m.start_time = w.now;
	m.duration = 60;
	m.flags = 0;
	m.users = "alice";
	m.partition = "normal";
	m.node_cnt = 1;
	request(&w, REQUEST_CREATE_RESERVATION, &m);
	ok(streq(resv_find(w.c, "one")->node_text, "c1"), "some node");
	wire_init(&update_node_msg_desc, &down);
	down.node_names = "c1";
	down.node_state = NODE_STATE_DOWN;
	down.reason = "test";
	rpc_as(&w, 0, REQUEST_UPDATE_NODE, &down);
	ok(streq(resv_find(w.c, "one")->node_text, "c2"), "another for the one that is down");
	ok(node_find(w.c, "c2")->state & NODE_STATE_RES &&
	   !(node_find(w.c, "c1")->state & NODE_STATE_RES), "and its mark");
	world_restart(&w);
	ok(streq(resv_find(w.c, "one")->node_text, "c2"), "for good");
	world_end(&w);
}

/* One that names two of them and no partition is tried in each one's own. */
static void several(void)
{
	struct update_resv_msg m = blank("first");
	struct job_desc_msg *d;
	uint32_t a, b;
	struct world w;

	world_begin(&w, "ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\n"
		    "SelectType=select/cons_tres\nSelectTypeParameters=CR_Core\n"
		    "NodeName=c[1-4] CPUs=4\nPartitionName=normal Nodes=c[1-2] Default=YES\n"
		    "PartitionName=other Nodes=c[3-4]\n");
	register_all(&w);
	m.start_time = w.now;
	m.duration = 60;
	m.users = "alice";
	m.partition = "other";
	m.node_cnt = 1;
	request(&w, REQUEST_CREATE_RESERVATION, &m);
	make(&w, "second", w.now, 60, 0, "c1");
	d = desc(&w, true);
	d->partition = NULL;
	d->reservation = "second,first";
	d->time_limit = 10;
	d->shared = JOB_SHARED_NONE;
	a = submit(&w, d);
	b = submit(&w, d);
	ok(streq(job_str(job_find(w.c, b), JS_PARTITION), "normal"), "two are named, and no partition");
	sched(&w);
	ok(job_is_running(job_find(w.c, a)) && job_is_running(job_find(w.c, b)), "there is room in both");
	ok(job_find(w.c, a)->part != job_find(w.c, b)->part, "each is another partition's");
	make(&w, "later", w.now + 7200, 60, 0, "c2");
	d->reservation = "later";
	d->min_nodes = d->max_nodes = 2;
	d->num_tasks = d->min_cpus = 20;
	ok(submit(&w, d), "more than there is, for one that is to come: looked at then");
	world_end(&w);
}

/* Licenses for a time are given to several reservations as long as there are any. */
static void licensed(void)
{
	static const struct {
		const char *name, *licenses;
		int64_t later;
		enum err rc;
	} rows[] = {
		{ "first", "lic:3", 0, E_OK }, { "second", "lic:2", 0, E_INVALID_LICENSES }, { "third", "lic:1", 0, E_OK },
		{ "fourth", "lic:1|tool:1", 0, E_INVALID_LICENSES }, { "fifth", "lic:4", 7200, E_OK },
	};
	struct world w;

	world_begin(&w, "ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nLicenses=lic:4,tool:1\n"
		    "NodeName=c1 CPUs=4\nPartitionName=normal Nodes=c1 Default=YES\n");
	register_all(&w);
	for (size_t i = 0; i < sizeof(rows) / sizeof(*rows); i++) {
		struct update_resv_msg m = blank(rows[i].name);

		m.start_time = w.now + rows[i].later;
		m.duration = 60;
		m.users = "alice";
		m.licenses = rows[i].licenses;
		m.flags = RESV_ANY_NODES;
		request(&w, REQUEST_CREATE_RESERVATION, &m);
		ok(rows[i].rc == E_OK ? reply(&w, RESPONSE_CREATE_RESERVATION) != NULL : reply_rc(&w) == rows[i].rc,
		   "%s: %s", rows[i].name, rows[i].licenses);
	}
	world_end(&w);
}

static uint32_t runs_on(struct world *w, const char *node, const char *reservation)
{
	struct job_desc_msg *d = desc(w, true);
	uint32_t id;

	d->req_nodes = node;
	d->reservation = reservation;
	id = submit(w, d);
	sched(w);
	return id;
}

/* A cluster with the reservation "r" of any one node. */
static void begin_with_one_node(struct world *w, uint64_t flags)
{
	struct update_resv_msg m = blank("r");

	world_begin(w, NULL);
	register_all(w);
	m.start_time = w->now;
	m.duration = 60;
	m.node_cnt = 1;
	m.users = "alice";
	m.flags = flags;
	request(w, REQUEST_CREATE_RESERVATION, &m);
}

/* Flags=REPLACE wants idle nodes.  One whose job is ending is none. */
static void replaced_once(void)
{
	struct world w;
	uint32_t ending;

	begin_with_one_node(&w, RESV_REPLACE);
	runs_on(&w, "c2", NULL);
	runs_on(&w, "c3", NULL);
	ending = runs_on(&w, "c4", NULL);
	batch_complete(&w, ending, 0);
	runs_on(&w, "c1", "r");
	ok(streq(resv_find(w.c, "r")->node_text, "c1"), "no busy node takes the place of another: %s", resv_find(w.c, "r")->node_text);
	clean(&w, ending);
	ok(streq(resv_find(w.c, "r")->node_text, "c4") && node_find(w.c, "c4")->state & NODE_STATE_RES &&
	   !(node_find(w.c, "c1")->state & NODE_STATE_RES), "an idle one does");
	world_end(&w);
}

static void replaced_outside_partition(void)
{
	struct update_partition_msg p;
	struct world w;

	begin_with_one_node(&w, RESV_REPLACE_DOWN);
	part_unchanged(&p);
	p.name = "normal";
	p.nodes = "c[2-4]";
	rpc_as(&w, 0, REQUEST_UPDATE_PARTITION, &p);
	ok(streq(resv_find(w.c, "r")->node_text, "c2"), "a node that leaves the partition is replaced at once: %s", resv_find(w.c, "r")->node_text);
	world_end(&w);
}

/* Does a trigger of that type for a running job go off, when its node goes down or else its time is up? */
static bool job_trigger_fires(uint32_t type)
{
	struct event_name runnable = { .found = true };
	struct trigger_item item;
	struct trigger_msg m = { .record_count = 1, .items = &item };
	struct job_desc_msg *d;
	struct update_node_msg u;
	struct world w;
	char id[16];
	bool fired;

	world_begin(&w, NULL);
	register_all(&w);
	d = desc(&w, true);
	d->req_nodes = "c1";
	d->time_limit = 1;
	(void)snprintf(id, sizeof id, "%u", submit(&w, d));
	sched(&w);
	wire_init(&trigger_item_desc, &item);
	item.res_type = TRIGGER_RES_JOB;
	item.res_id = id;
	item.trig_type = type;
	item.offset = TRIGGER_OFFSET;
	item.program = "/bin/tell";
	step(&w, &(struct core_event){ .kind = EV_RPC, .conn = 7, .type = REQUEST_TRIGGER_SET, .body = &m, .names = &runnable, .name_count = 1,
				       .caller = { .root_or_slurm = true, .operator_ = true, .version = V24_11 } });
	fired = w.c->trig_first;
	wire_init(&update_node_msg_desc, &u);
	u.node_names = "c1";
	u.node_state = NODE_STATE_DOWN;
	u.reason = "test";
	if (type == TRIGGER_DOWN)
		rpc_as(&w, 0, REQUEST_UPDATE_NODE, &u);
	else
		tick(&w, 60);
	fired &= !w.c->trig_first;
	world_end(&w);
	return fired;
}

static void triggers(void)
{
	struct event_name runnable = { .found = true };
	struct trigger_item item;
	struct trigger_msg m = { .record_count = 1, .items = &item };
	struct core_event ev = {
		.kind = EV_RPC, .conn = 7, .type = REQUEST_TRIGGER_SET, .body = &m,
		.names = &runnable, .name_count = 1,
		.caller = { .root_or_slurm = true, .operator_ = true, .version = V24_11 },
	};
	const struct effect *e;
	struct update_node_msg u;
	struct world w;

	world_begin(&w, NULL);
	register_all(&w);
	wire_init(&trigger_item_desc, &item);
	item.res_type = TRIGGER_RES_NODE;
	item.res_id = "c[1-2]";
	item.trig_type = TRIGGER_DOWN;
	item.offset = TRIGGER_OFFSET + 5;
	item.program = "/bin/tell down";
	step(&w, &ev);
	ok(reply_rc(&w) == 0 && w.c->trig_first, "set");
	step(&w, &ev);
	ok(reply_rc(&w) == E_TRIGGER_DUP, "not twice");
	world_restart(&w);
	register_all(&w);
	wire_init(&update_node_msg_desc, &u);
	u.node_names = "c2";
	u.node_state = NODE_STATE_DOWN;
	u.reason = "test";
	rpc_as(&w, 0, REQUEST_UPDATE_NODE, &u);
	ok(!find_effect(&w, EFF_RUN, 0) && w.c->trig_first->arg, "goes off, in five seconds");
	world_restart(&w);
	tick(&w, 5);
	e = find_effect(&w, EFF_RUN, 0);
	ok(e && streq(e->argv[0], "/bin/tell") && streq(e->argv[1], "down") &&
	   streq(e->argv[2], "c2") && !e->argv[3], "its program is told the node");
	ok(!w.c->trig_first, "and it is gone");
	world_restart(&w);
	ok(!w.c->trig_first, "for good");
	world_end(&w);
}

/* The minutes that a reservation of Duration=INFINITE lasts after this update of its duration or start. */
static int64_t endless_after(uint64_t flags, uint32_t minutes, int64_t later_sec)
{
	struct update_resv_msg m = blank("endless");
	const struct resv *r;
	struct world w;
	int64_t length;

	world_begin(&w, "ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nNodeName=c1\nPartitionName=normal Nodes=c1 Default=YES\n");
	register_all(&w);
	make(&w, m.name, w.now + 60, INFINITE, NO_VAL64, "c1");
	m.flags = flags;
	m.duration = minutes;
	if (later_sec)
		m.start_time = w.now + later_sec;
	request(&w, REQUEST_UPDATE_RESERVATION, &m);
	r = resv_find(w.c, m.name);
	length = r && reply_rc(&w) == 0 ? (r->end - r->start) / 60 : -1;
	world_end(&w);
	return length;
}

/* A job names two reservations on the same node, and needs a license that only the second has. */
static void taken_of_several(void)
{
	char *text = mem_printf("%sLicenses=lic:2\n", world_conf);
	struct update_resv_msg m = blank("b");
	struct job_desc_msg *d;
	struct world w;
	uint32_t id;

	world_begin(&w, text);
	free(text);
	register_all(&w);
	make(&w, "a", w.c->now, 60, RESV_OVERLAP, "c1");
	make(&w, "b", w.c->now, 60, RESV_OVERLAP, "c1");
	m.licenses = "lic:2";
	request(&w, REQUEST_UPDATE_RESERVATION, &m);
	d = desc(&w, true);
	d->reservation = "a,b";
	d->licenses = "lic";
	id = submit(&w, d);
	sched(&w);
	ok(streq(resv_name_at(w.c, job_find(w.c, id)), "b"), "a job is in the reservation that has let it start");
	world_restart(&w);
	m = blank("b");
	m.duration = 90;
	request(&w, REQUEST_UPDATE_RESERVATION, &m);
	ok(reply_rc(&w) == 0, "and is not in its way");
	batch_complete(&w, id, 0);
	clean(&w, id);
	ok(streq(resv_name_at(w.c, job_find(w.c, id)), "b"), "that is known after a restart, and after its end");
	world_end(&w);
}

static bool starts_after_overlap(uint64_t flag)
{
	struct job_desc_msg *d;
	struct world w;
	uint32_t id;
	bool waited, runs;

	world_begin(&w, "ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nNodeName=c[1-2]\nPartitionName=normal Nodes=ALL Default=YES\n");
	register_all(&w);
	make(&w, "own", w.now, 100, NO_VAL64, "c[1-2]");
	make(&w, "other", w.now, 1, flag, "c2");
	d = desc(&w, true);
	d->reservation = "own";
	d->min_nodes = 2;
	d->time_limit = 10;
	id = submit(&w, d);
	sched(&w);
	waited = id && state_of(&w, id) == JOB_PENDING;
	tick(&w, 61);
	sched(&w);
	runs = waited && state_of(&w, id) == JOB_RUNNING;
	world_end(&w);
	return runs;
}

int main(void)
{
	ok(starts_after_overlap(RESV_MAINT), "a job waits for nodes of its reservation that a maintenance has, and then starts");
	ok(starts_after_overlap(RESV_OVERLAP), "so it does beside OVERLAP");
	taken_of_several();
	ok(endless_after(RESV_DUR_PLUS, 60, 0) == 365 * 1440 + 60, "an hour is added to a reservation without an end");
	ok(endless_after(RESV_DUR_MINUS, 60, 0) == 365 * 1440 - 60, "an hour is taken from it");
	ok(endless_after(NO_VAL64, NO_VAL, 3600) == 365 * 1440, "it keeps its length when it begins later");
	repeats();
	summer_night();
	ends();
	cores();
	replaced();
	several();
	licensed();
	replaced_once();
	replaced_outside_partition();
	triggers();
	ok(job_trigger_fires(TRIGGER_TIME), "a trigger for the time limit goes off in the second in which the job is ended");
	ok(job_trigger_fires(TRIGGER_DOWN), "and one for a lost node when the job has gone back to the queue");
	return tap_done();
}
