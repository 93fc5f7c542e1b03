/* SPDX-License-Identifier: Apache-2.0
 *
 * Thousands of unlike jobs around a maintenance: no event asks them all, none that can start is overlooked, and all learn why
 * they wait. */
#include "slurmctld/core/place/place.h"
#include "slurmctld/core/sched/gate.h"
#include "slurmctld/core/sched/sched.h"
#include "slurmctld/core/state/resv.h"
#include "slurmctld/core/test/world.h"

#define JOBS 9500
#define TURN 10                 /* passes after which each was asked */

static struct world W;

static struct job_desc_msg *wish(uint32_t minutes, uint64_t mb, uint32_t uid)
{
	struct job_desc_msg *d = desc(&W, true);

	d->time_limit = minutes;
	d->pn_min_memory = mb;
	d->user_id = d->group_id = W.uid = uid;
	return d;
}

static const struct job *comes(struct job_desc_msg *d)
{
	return job_find(W.c, submit(&W, d));
}

/* Returns the number of events. */
static uint32_t pass_and_slices(void)
{
	uint32_t events = 1;

	for (sched(&W); W.c->stats.bf_active; events++)
		step(&W, &(struct core_event){ .kind = EV_SCHED_SLICE });
	return events;
}

static uint64_t pass_work(void)
{
	uint64_t before = W.c->placer->work;

	sched_nodes_changed(W.c);       /* nothing is remembered of the submissions */
	pass_and_slices();
	return W.c->placer->work - before;
}

static void drain(const char *name)
{
	struct node *n = node_find(W.c, name);

	node_move(W.c, n, n->state | NODE_STATE_DRAIN);
	sched_nodes_changed(W.c);
}

static uint32_t waiting_for(uint32_t reason, const char *words)
{
	uint32_t n = 0;

	for (const struct job *j = W.c->job_first; j; j = j->next)
		n += job_is_pending(j) && j->reason == reason && (!words || streq(job_str(j, JS_STATE_DESC), words));
	return n;
}

static uint32_t for_reservations(bool at_once)
{
	return waiting_for(WAIT_NODE_NOT_AVAIL, at_once ? NODES_MAINTAINED_TEXT : NODES_KEPT_TEXT);
}

/* The nodes of p are reserved from ten minutes on, by one reservation or by two; q has others. */
static void begin(bool at_once)
{
	world_begin(&W, "ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\nSlurmdTimeout=0\n"
		"SelectTypeParameters=CR_Core_Memory\nSchedulerType=sched/builtin\nNodeName=n[1-10] CPUs=1 RealMemory=80000\n"
		"PartitionName=p Nodes=n[1-9] Default=YES\nPartitionName=q Nodes=n10\n");
	W.rowless = true;
	register_all(&W);
	world_reserve(&W, "r", at_once ? "n[1-9]" : "n[1-4]", NULL, RESV_MAINT, W.now + 600);
	if (!at_once)
		world_reserve(&W, "s", "n[5-9]", NULL, 0, W.now + 600);
	for (uint32_t i = 0; i < JOBS; i++)
		comes(wish(120, 1000 + i, 1001));
}

static void state_of_p(uint16_t state)
{
	struct update_partition_msg m;

	part_unchanged(&m);
	m.name = "p";
	m.state_up = state;
	rpc_as(&W, 0, REQUEST_UPDATE_PARTITION, &m);
}

static void few_are_asked(bool at_once)
{
	uint64_t work, all = JOBS * (at_once ? 25 : 75);        /* the work of asking each */
	bool steady = true;

	begin(at_once);
	work = pass_work();
	ok(work < all / 3 && for_reservations(at_once) == JOBS, "few new jobs are asked, and all are told: work %llu", (unsigned long long)work);
	drain("n9");
	work = pass_work();
	ok(work < all / 6 && for_reservations(at_once) == JOBS, "the next pass asks fewer, and all keep that reason: work %llu",
	   (unsigned long long)work);
	state_of_p(PARTITION_SUBMIT);
	for (uint32_t i = 0; i < TURN; i++)
		pass_and_slices();
	for (uint32_t i = 0; i < TURN; i++) {
		steady &= waiting_for(WAIT_PART_DOWN, NULL) == JOBS;
		pass_and_slices();
	}
	ok(steady, "a reason that comes before it reaches all in their turn, and stays");
	state_of_p(PARTITION_SUBMIT | PARTITION_SCHED);
	for (uint32_t i = 0; i < TURN; i++)
		pass_and_slices();
	ok(for_reservations(at_once) == JOBS, "and it goes again");
	world_end(&W);
}

static void none_is_overlooked(bool at_once)
{
	const struct job *brief[2], *elsewhere[2], *drawn;

	begin(at_once);
	for (uint32_t i = 0; i < 2; i++) {
		struct job_desc_msg *d = wish(5, 500 + i, 1001);

		d->req_nodes = "n1";
		brief[i] = comes(d);
		d = wish(120, 600 + i, 1001);
		d->partition = "p,q";
		elsewhere[i] = comes(d);
	}
	drawn = comes(wish(30, 700, 1000));
	pass_and_slices();
	ok(job_is_running(brief[0]) && job_is_running(elsewhere[0]) && job_is_pending(brief[1]) && job_is_pending(elsewhere[1]) &&
	   job_is_pending(drawn), "behind them start a job that ends in time, and one that has another partition");
	for (uint32_t i = 0; i < 2; i++) {
		const struct job *j = i ? brief[0] : elsewhere[0];

		batch_complete(&W, j->id, 0);
		epilog_complete(&W, j->id, i ? "n1" : "n10");
	}
	sched(&W);
	ok(job_is_running(brief[1]) && job_is_running(elsewhere[1]), "so do such jobs that have waited, in the first pass that has room");
	world_reserve(&W, "own", "n2", NULL, RESV_MAINT | RESV_MAGNETIC, W.now);
	sched(&W);
	ok(job_is_running(drawn), "and a job that a magnetic reservation takes in");
	world_end(&W);
}

static void one_is_reserved_later(void)
{
	struct update_partition_msg m;

	begin(false);
	world_reserve(&W, "t", "n10", NULL, 0, W.now + 3 * 3600);
	pass_and_slices();
	part_unchanged(&m);
	m.name = "p";
	m.nodes = "ALL";
	rpc_as(&W, 0, REQUEST_UPDATE_PARTITION, &m);
	sched(&W);
	ok(job_is_running(W.c->job_first), "the first job gets a node that is reserved only after its end");
	world_end(&W);
}

static void afterwards(void)
{
	uint32_t events;

	begin(true);
	pass_and_slices();
	tick(&W, 600 + 3600 + 1);
	drain("n9");
	sched(&W);
	ok(W.c->placer->holder_count == 8, "when it is over, the first pass fills the nodes");
	ok(W.c->stats.bf_active && for_reservations(true) > JOBS / 2, "it leaves most of those that wait on to further slices");
	for (uint32_t i = 0; i < TURN; i++) {
		sched_nodes_changed(W.c);
		sched(&W);
	}
	ok(!for_reservations(true) && waiting_for(WAIT_PRIORITY, NULL) == JOBS - 9, "all are told, also while nodes keep changing");
	for (uint32_t i = 0; i < JOBS / 25; i++)
		comes(wish(120, 20000 + i, 1001));
	events = pass_and_slices();
	ok(events == 1 && !waiting_for(WAIT_NO_REASON, NULL), "hundreds of new jobs are told in one event");
	world_end(&W);
}

static void many_new_ones(void)
{
	begin(true);
	tick(&W, 600 + 3600 + 1);
	ok(pass_and_slices() > 2 && waiting_for(WAIT_PRIORITY, NULL) == JOBS - 10, "thousands are told in several");
	world_end(&W);
}

int main(void)
{
	for (int at_once = 0; at_once < 2; at_once++) {
		few_are_asked(at_once);
		none_is_overlooked(at_once);
	}
	one_is_reserved_later();
	afterwards();
	many_new_ones();
	return tap_done();
}
