/* SPDX-License-Identifier: Apache-2.0
 *
 * Thousands of unlike jobs that wait beside idle nodes and hold nobody back: no event seeks nodes for all of them, they start in
 * their order when they can, and none is overlooked. */
#include "slurmctld/core/place/place.h"
#include "slurmctld/core/sched/sched.h"
#include "slurmctld/core/test/accounts.h"

#define NODES 500               /* of four CPUs; a search for two nodes looks at all */
#define JOBS 6000
#define WORK_MOST (JOBS * NODES / 4)
#define EVENTS_MOST 200

enum { ANN = 1000, BOB };

static struct world W;
static uint32_t id[JOBS];
static uint64_t longest;        /* the work of one event */

/* Only Ann has the limit. */
static void begin(const char *limit, const char *scheduler)
{
	struct slurmdb_assoc_rec a[3];
	struct slurmdb_qos_rec q[2];
	struct accounts_lists all = { .assoc = a, .assocs = 3, .qos = q, .qoses = 2 };
	char *text = mem_printf("ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\nSlurmdTimeout=0\n"
		"SelectTypeParameters=CR_Core_Memory\nDefMemPerCPU=10\nAccountingStorageType=accounting_storage/slurmdbd\n"
		"AccountingStorageEnforce=limits\nSchedulerType=sched/%s\nNodeName=n[1-%u] CPUs=4 RealMemory=80000\n"
		"NodeName=x[1-2] CPUs=4 RealMemory=80000 Feature=x\nNodeName=y[1-2] CPUs=4 RealMemory=80000 Feature=y\n"
		"PartitionName=p Nodes=ALL Default=YES\nPartitionName=q Nodes=ALL\n", scheduler, NODES);

	world_begin(&W, text);
	free(text);
	W.rowless = true;
	register_all(&W);
	assoc(&a[0], 1, 0, "root", NULL, NO_VAL);
	assoc(&a[1], 2, 1, "root", "ann", ANN);
	assoc(&a[2], 3, 1, "root", "bob", BOB);
	a[1].grp_tres = limit;
	qos(&q[0], 1, "normal");
	qos(&q[1], 2, "high");
	step(&W, &(struct core_event){ .kind = EV_ACCOUNTS, .accounts = &all });
	longest = 0;
}

/* No two are alike. */
static struct job_desc_msg *wish(uint32_t uid, uint32_t nodes, uint16_t cpus_each)
{
	struct job_desc_msg *d = desc(&W, true);

	d->user_id = d->group_id = W.uid = uid;
	d->account = "root";
	d->time_limit = 60;
	d->pn_min_memory = 100 + W.c->next_job_id;
	d->min_nodes = d->max_nodes = d->num_tasks = nodes;
	d->cpus_per_task = d->pn_min_cpus = cpus_each;
	d->min_cpus = nodes * cpus_each;
	return d;
}

static void event(enum event_kind kind)
{
	uint64_t before = W.c->placer->work;

	step(&W, &(struct core_event){ .kind = kind });
	if (W.c->placer->work - before > longest)
		longest = W.c->placer->work - before;
}

/* False: the slices do not end. */
static bool settles(void)
{
	event(EV_SCHED);
	for (uint32_t i = 0; i < EVENTS_MOST && W.c->stats.bf_active; i++)
		event(EV_SCHED_SLICE);
	return !W.c->stats.bf_active;
}

static bool runs(uint32_t job_id)
{
	return job_is_running(job_find(W.c, job_id));
}

static void ends(uint32_t job_id)
{
	batch_complete(&W, job_id, 0);
	clean(&W, job_id);
}

static uint32_t waiting_for(const char *limit)
{
	uint32_t n = 0;

	for (const struct job *j = W.c->job_first; j; j = j->next)
		n += job_is_pending(j) && streq(assoc_reason_name(j->reason), limit);
	return n;
}

static void set_drained(const char *nodes, bool drained)
{
	struct update_node_msg m;

	wire_init(&update_node_msg_desc, &m);
	m.node_names = nodes;
	m.node_state = drained ? NODE_STATE_DRAIN : NODE_RESUME;
	m.reason = drained ? "fan" : NULL;
	rpc_as(&W, 0, REQUEST_UPDATE_NODE, &m);
	if (!drained)           /* they have to answer first */
		register_all(&W);
}

/* Each of Ann's jobs needs two nodes and six CPUs, and the limit has room for one such job. */
static void beyond_a_limit(const char *scheduler, const char *limit, const char *reason, const char *partitions)
{
	bool in_order = true, settled;
	uint32_t other;

	begin(limit, scheduler);
	for (uint32_t i = 0; i < JOBS; i++) {
		struct job_desc_msg *d = wish(ANN, 2, 3);

		d->partition = partitions;
		id[i] = submit(&W, d);
	}
	other = submit(&W, wish(BOB, 2, 3));
	settled = settles();
	ok(settled && runs(id[0]) && runs(other) && waiting_for(reason) == JOBS - 1,
	   "%s, %s in %s: all learn the limit, and a job behind them starts", scheduler, limit, partitions);
	other = submit(&W, wish(BOB, 2, 3));
	event(EV_SCHED);
	ok(runs(other), "a new one starts in the first pass");
	for (uint32_t i = 0; i < 3; i++) {
		ends(id[i]);
		event(EV_SCHED);
		in_order &= runs(id[i + 1]);
	}
	ok(in_order, "when a job ends, the next starts in the first pass");
	settled = settles();
	ok(settled && waiting_for(reason) == JOBS - 4 && longest < WORK_MOST, "no event has much to do: %llu", (unsigned long long)longest);
	world_end(&W);
}

static void on_a_counted_node(void)
{
	uint32_t small;

	begin("node=2", "builtin");
	for (uint32_t i = 0; i < JOBS; i++)
		submit(&W, wish(ANN, 2, 3));
	small = submit(&W, wish(ANN, 1, 1));
	ok(settles() && runs(small), "the last job starts on a node that counts against the limit already");
	world_end(&W);
}

/* Bob's first jobs, up to `others`, need the nodes x, and the rest y.  All four are drained. */
static bool without_nodes(const char *scheduler, uint32_t others, const char *partition_of_rest)
{
	begin("node=2", scheduler);
	set_drained("x[1-2],y[1-2]", true);
	for (uint32_t i = 0; i < JOBS; i++) {
		struct job_desc_msg *d = wish(BOB, 2, 4);

		d->features = i < others ? "x" : "y";
		d->partition = i < others ? "p" : partition_of_rest;
		id[i] = submit(&W, d);
	}
	return settles();
}

static void nodes_come_back(const char *scheduler)
{
	bool settled = without_nodes(scheduler, JOBS / 2, "q");

	set_drained("y[1-2]", false);
	event(EV_SCHED);
	ok(settled && runs(id[JOBS / 2]), "%s: the first job of a partition gets its nodes back in the first pass", scheduler);
	world_end(&W);
	settled = without_nodes(scheduler, JOBS - 1, "p");
	for (uint32_t i = 0; i < 3; i++)        /* in the middle of a sweep, wherever that is */
		event(EV_SCHED);
	set_drained("y[1-2]", false);
	settled &= settles();
	ok(settled && runs(id[JOBS - 1]), "the last of a long queue gets them in its turn");
	world_end(&W);
}

/* Ann's jobs come after thousands of Bob's, so none of them is among the first of the queue. */
static void order_deep_in_the_queue(void)
{
	bool in_order = without_nodes("builtin", JOBS, "p");
	uint32_t own[JOBS / 4];

	for (uint32_t i = 0; i < JOBS / 4; i++)
		own[i] = submit(&W, wish(ANN, 2, 3));
	in_order &= settles();
	for (uint32_t i = 0; i < 5; i++) {
		in_order &= runs(own[i]) && !runs(own[i + 1]);
		ends(own[i]);
		event(EV_SCHED);
	}
	ok(in_order, "a user's jobs keep their order under a limit behind thousands of others");
	world_end(&W);
}

/* As above, but the job that ends makes room for several. */
static void several_for_one(void)
{
	bool in_order = without_nodes("builtin", JOBS, "p");
	uint32_t large = submit(&W, wish(ANN, 2, 3)), own[JOBS / 4];

	for (uint32_t i = 0; i < JOBS / 4; i++)
		own[i] = submit(&W, wish(ANN, 1, 2));
	in_order &= settles();
	ends(large);
	event(EV_SCHED);
	for (uint32_t i = 0; i < 4; i++)
		in_order &= runs(own[i]);
	ok(in_order, "the end of a large job lets the next four start in the first pass");
	world_end(&W);
}

/* Ann has two reservations, which her first job in each fills.  Nearly all her jobs wait for the first. */
static void in_reservations(void)
{
	uint32_t second[3];
	bool settled;

	begin(NULL, "builtin");
	world_reserve(&W, "one", "n[1-400]", NULL, 0, W.now);
	world_reserve(&W, "two", "n[401-402]", NULL, 0, W.now);
	set_drained("n400", true);
	for (uint32_t i = 0; i < JOBS + 3; i++) {
		struct job_desc_msg *d = wish(ANN, i ? 2 : 399, 4);

		d->time_limit = 10;
		d->reservation = i < JOBS ? "one" : "two";
		*(i < JOBS ? &id[i] : &second[i - JOBS]) = submit(&W, d);
	}
	settled = settles();
	ok(settled && runs(id[0]) && runs(second[0]) && longest < WORK_MOST, "those behind the first of a reservation are not all asked: %llu",
	   (unsigned long long)longest);
	ends(second[0]);
	event(EV_SCHED);
	ok(runs(second[1]) && job_find(W.c, second[2])->reason == WAIT_RESOURCES, "another reservation goes on in its order");
	world_end(&W);
}

int main(void)
{
	for (int backfill = 0; backfill < 2; backfill++) {
		const char *scheduler = backfill ? "backfill" : "builtin";

		beyond_a_limit(scheduler, "cpu=8", "AssocGrpCpuLimit", "p");
		beyond_a_limit(scheduler, "node=2", "AssocGrpNodeLimit", backfill ? "p" : "p,q");
		beyond_a_limit(scheduler, "node=3", "AssocGrpNodeLimit", backfill ? "p,q" : "p");
		nodes_come_back(scheduler);
	}
	on_a_counted_node();
	order_deep_in_the_queue();
	several_for_one();
	in_reservations();
	return tap_done();
}
