/* SPDX-License-Identifier: Apache-2.0
 *
 * The gate before a start: which limit a job waits for, that all jobs with the same request say
 * so, and that who waits for a limit keeps no place from others. */
#include "slurmctld/core/test/accounts.h"
#include "wire/proto/assoc.h"
#include "wire/proto/job.h"

/* No backfill: what starts, the main pass has let through. */
#define SITE \
	"ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\n" \
	"SelectTypeParameters=CR_Core\nSchedulerType=sched/builtin\nMinJobAge=60\n" \
	"AccountingStorageType=accounting_storage/slurmdbd\nAccountingStorageEnforce=limits,qos\n" \
	"NodeName=c[1-8] CPUs=8 RealMemory=8000\nLicenses=lic:1\n" \
	"PartitionName=normal Nodes=c[1-8] Default=YES MaxTime=7200\n"

static struct world W;
static struct slurmdb_assoc_rec A[4];   /* root, phys, and ann and bob in it */
static struct slurmdb_qos_rec Q[2];
static struct slurmdb_user_rec U[2];

static void load(uint32_t qoses)
{
	struct accounts_lists all = { U, A, Q, NULL, 2, 4, qoses, 0, NULL, 0, NULL };
	struct core_event ev = { .kind = EV_ACCOUNTS, .accounts = &all };

	step(&W, &ev);
}

static void site(const char *conf)
{
	static const char *const names[] = { "ann", "bob" };

	world_begin(&W, conf);
	register_all(&W);
	assoc(&A[0], 1, 0, "root", NULL, NO_VAL);
	assoc(&A[1], 2, 1, "phys", NULL, NO_VAL);
	qos(&Q[0], 1, "normal");
	qos(&Q[1], 2, "high");
	for (uint32_t i = 0; i < 2; i++) {
		assoc(&A[2 + i], 3 + i, 2, "phys", names[i], 1000 + i);
		wire_init(&slurmdb_user_rec_desc, &U[i]);
		U[i].name = names[i];
		U[i].uid = 1000 + i;
		U[i].default_acct = "phys";
	}
	load(2);
}

static struct job_desc_msg *asks(uint32_t uid, uint32_t cpus, uint32_t nodes)
{
	struct job_desc_msg *d;

	W.uid = uid;
	d = desc(&W, true);
	d->num_tasks = d->min_cpus = cpus;
	d->min_nodes = nodes;
	return d;
}

static const struct job *job(uint32_t id)
{
	static const struct job none = { .rare = &job_rare_none, .run = &job_run_none,
					 .ties = &job_ties_none };
	const struct job *j = job_find(W.c, id);

	return j ? j : &none;
}

static void over(uint32_t id)
{
	batch_complete(&W, id, 0);
	clean(&W, id);
	sched(&W);
}

static void reasons(void)
{
	uint32_t id[3], full;

	site(SITE);
	A[2].max_jobs = 1;
	load(2);
	for (int i = 0; i < 3; i++)
		id[i] = submit(&W, asks(1000, 1, 1));
	sched(&W);
	ok(job_is_running(job(id[0])) && job(id[1])->reason == 65 && job(id[2])->reason == 65,
	   "MaxJobs: each job that waits says so (%u, %u)", job(id[1])->reason, job(id[2])->reason);
	A[2].max_jobs = INFINITE;
	A[2].max_tres_pj = "1=4";
	load(2);
	sched(&W);
	full = submit(&W, asks(1001, 61, 8));
	sched(&W);
	ok(job_is_running(job(full)), "three CPUs and the rest of the cluster are in use");
	id[0] = submit(&W, asks(1000, 5, 1));
	id[1] = submit(&W, asks(1000, 5, 1));
	sched(&W);
	ok(job(id[0])->reason == 66 && job(id[1])->reason == 66,
	   "MaxTRESPerJob, though nodes are busy, too (%u, %u)", job(id[0])->reason,
	   job(id[1])->reason);
	world_end(&W);
}

static void holds_nobody_up(void)
{
	uint32_t busy, large, small;

	site(SITE);
	A[2].grp_tres = "1=16";
	load(2);
	busy = submit(&W, asks(1001, 8, 1));
	sched(&W);
	large = submit(&W, asks(1000, 64, 8));
	small = submit(&W, asks(1001, 8, 1));
	sched(&W);
	ok(job_is_running(job(busy)) && job(large)->reason == 57,
	   "GrpTRES holds a job whose nodes are busy as well (%u)", job(large)->reason);
	ok(job_is_running(job(small)), "and others do not wait behind it");
	world_end(&W);
}

static void ranges(void)
{
	struct job_desc_msg *d;
	uint32_t id;

	site(SITE);
	A[2].max_tres_pj = "4=7";
	load(2);
	d = asks(1000, 1, 1);
	d->num_tasks = NO_VAL;
	d->max_nodes = 8;
	id = submit(&W, d);
	sched(&W);
	ok(job_is_running(job(id)) && job(id)->run->total_nodes == 7,
	   "-N1-8 has the 7 nodes that MaxTRES allows (%u)", job(id)->run->total_nodes);
	id = submit(&W, asks(1000, 8, 8));
	sched(&W);
	ok(job(id)->reason == 68, "-N8 waits for the limit (%u)", job(id)->reason);
	id = submit(&W, asks(1000, 60, 1));
	sched(&W);
	ok(job_is_pending(job(id)) && id, "a job whose tasks need 8 nodes is taken, and waits");
	Q[0].flags = QOS_DENY_LIMIT;
	load(2);
	ok(!submit(&W, asks(1000, 60, 1)) && reply_rc(&W) == E_REQUESTED_NODE_CONFIG_UNAVAILABLE, "DenyOnLimit refuses that job");
	ok(submit(&W, asks(1000, 56, 1)), "and takes one that fits on 7 nodes");
	d = asks(1000, 8, 2);
	d->max_nodes = 8;
	d->job_size_str = "2,4,8";
	ok(submit(&W, d), "or of whose sizes some do");
	ok(submit(&W, asks(1001, 60, 1)), "or whose owner has no such limit");
	world_end(&W);
}

static uint32_t minutes_of(uint32_t cpus, uint32_t limit)
{
	struct job_desc_msg *d = asks(1000, cpus, 1);
	uint32_t id;

	d->time_limit = limit;
	id = submit(&W, d);
	return id ? job(id)->time_limit_min : 0;
}

static void time_limits(void)
{
	site(SITE "PartitionName=quick Nodes=c[1-8] QOS=high Default=YES\n");
	Q[1].max_wall_pj = 30;
	load(2);
	ok(minutes_of(1, NO_VAL) == 30, "MaxWall of the partition's QOS is the limit of who asks for none");
	Q[0].flags = QOS_DENY_LIMIT;
	Q[0].max_tres_mins_pj = "1=40";
	load(2);
	ok(minutes_of(4, NO_VAL) == 10, "with DenyOnLimit it asks for the minutes that MaxTRESMins leaves");
	ok(!minutes_of(4, 11) && reply_rc(&W) == E_ACCOUNTING_POLICY, "more are refused");
	world_end(&W);
}

static void qos_gone(void)
{
	struct job_desc_msg *d;
	uint32_t id;

	site(SITE);
	d = asks(1000, 1, 1);
	d->qos = "high";
	d->begin_time = W.now + 100;
	id = submit(&W, d);
	load(1);
	tick(&W, 100);
	sched(&W);
	ok(job(id)->reason == FAIL_QOS, "a job whose QOS was deleted does not start (%u)",
	   job(id)->reason);
	world_end(&W);
}

static void lists_of_partitions(void)
{
	static const struct { const char *enforce, *parts; bool taken; } all[] = {
		{ "ALL", "normal,only", false },
		{ "ALL", "only,normal", false },
		{ "ANY", "normal,only", true },
		{ "ANY", "only,normal", true },
		{ "ANY", "only", false },
		{ "NO", "only", true },
	};
	char text[2000];

	for (size_t i = 0; i < sizeof(all) / sizeof(*all); i++) {
		struct job_desc_msg *d;

		snprintf(text, sizeof(text), "%sEnforcePartLimits=%s\nPartitionName=only Nodes=c1 "
			 "AllowQos=high\n", SITE, all[i].enforce);
		site(text);
		d = asks(1000, 1, 1);
		d->partition = all[i].parts;
		ok(!!submit(&W, d) == all[i].taken, "EnforcePartLimits=%s: -p %s, of which one wants another QOS",
		   all[i].enforce, all[i].parts);
		if (i + 1 == sizeof(all) / sizeof(*all)) {
			sched(&W);
			ok(streq(job_str(job(1), JS_STATE_DESC), "Job's QOS not permitted to use this "
				 "partition (only allows high not normal)"), "told in words: %s",
			   job_str(job(1), JS_STATE_DESC));
		}
		world_end(&W);
	}
}

/* Of several partitions the one is tried first where the job is more important. */
static void best_partition(void)
{
	struct job_desc_msg *d;
	uint32_t id;

	site(SITE "PriorityType=priority/multifactor\nPriorityWeightPartition=1000\n"
	     "PartitionName=best Nodes=c[1-8] PriorityJobFactor=10\n");
	d = asks(1000, 1, 1);
	d->partition = "normal,best";
	id = submit(&W, d);
	ok(job(id)->priority == 1000, "-p normal,best has the priority of the better one (%u)",
	   job(id)->priority);
	sched(&W);
	ok(job_is_running(job(id)) && streq(job(id)->part->name, "best"), "and runs there");
	world_end(&W);
}

static void hold(uint32_t id, uint32_t task, uint32_t priority)
{
	struct job_desc_msg *d = desc(&W, false);
	char text[40];

	snprintf(text, sizeof(text), "%u_%u", id, task);
	d->min_nodes = d->min_cpus = d->num_tasks = d->time_limit = d->nice = NO_VAL;
	d->cpus_per_task = d->reboot = d->immediate = NO_VAL16;
	d->name = d->work_dir = d->std_out = d->alloc_node = NULL;
	d->job_id_str = text;
	d->priority = priority;
	rpc_as(&W, 0, REQUEST_UPDATE_JOB, d);
}

/* The throttle is the array's, whatever record a task has. */
static void throttle(void)
{
	struct job_desc_msg *d;
	uint32_t id, held;

	site(SITE);
	d = asks(1000, 1, 1);
	d->array_inx = "0-2%1";
	id = submit(&W, d);
	hold(id, 1, 0);
	sched(&W);
	held = job_find_task(W.c, id, 1)->id;
	hold(id, 1, INFINITE);
	sched(&W);
	ok(job_is_running(job_find_task(W.c, id, 0)) && job(held)->reason == WAIT_ARRAY_TASK_LIMIT,
	   "--array=0-2%%1: a task that was held waits as the others do (%u)", job(held)->reason);
	hold(id, 1, 0);
	over(job_find_task(W.c, id, 0)->id);
	ok(job_is_running(job_find_task(W.c, id, 2)), "the last of the others runs");
	hold(id, 1, INFINITE);
	sched(&W);
	ok(job(held)->reason == WAIT_ARRAY_TASK_LIMIT, "and the held one waits for it (%u)",
	   job(held)->reason);
	over(id);
	ok(job_is_running(job(held)), "then it runs");
	world_end(&W);
}

static void throttle_outlives_last_task(void)
{
	struct job_desc_msg *d;
	uint32_t id;

	site(SITE);
	d = asks(1000, 1, 1);
	d->array_inx = "0-2%1";
	d->time_limit = 60;
	id = submit(&W, d);
	hold(id, 0, 0);
	hold(id, 1, 0);
	sched(&W);
	over(id);
	tick(&W, W.c->conf->minjobage + 1);
	hold(id, 0, INFINITE);
	hold(id, 1, INFINITE);
	sched(&W);
	ok(job_is_running(job_find_task(W.c, id, 0)) && job_find_task(W.c, id, 1)->reason == WAIT_ARRAY_TASK_LIMIT,
	   "the throttle holds when the last task has ended long ago");
	over(job_find_task(W.c, id, 0)->id);
	over(job_find_task(W.c, id, 1)->id);
	tick(&W, W.c->conf->minjobage + 1);
	tick(&W, 1);                    /* the first record goes last */
	ok(!W.c->job_count, "then all are forgotten");
	world_end(&W);
}

/* Who needs nodes that somebody ahead waits for by name is told so, be he alike or not. */
static void kept_nodes(void)
{
	uint32_t id[4];

	site(SITE);
	for (int i = 0; i < 4; i++) {
		struct job_desc_msg *d = asks(1000, i == 3 ? 1 : 8, 1);

		d->req_nodes = "c1";
		id[i] = submit(&W, d);
		sched(&W);
	}
	ok(job_is_running(job(id[0])) && job(id[1])->reason == WAIT_RESOURCES, "-w: the first waits for the node");
	for (int i = 2; i < 4; i++)
		ok(job(id[i])->reason == WAIT_NODE_NOT_AVAIL &&
		   streq(job_str(job(id[i]), JS_STATE_DESC), "ReqNodeNotAvail, May be reserved for other job"),
		   "and it is kept from %s", i == 2 ? "one that is alike" : "another");
	world_end(&W);
}

/* One job at a time: the next in line needs the nodes of the one that ends, and one behind it fits on another. */
static void room_in_limit(bool slow_epilog)
{
	struct job_desc_msg *d;
	uint32_t first, next, last;

	site(SITE "NodeName=x1 CPUs=8\nPartitionName=other Nodes=x1\n");
	A[2].max_jobs = 1;
	A[2].max_submit_jobs = 3;
	load(2);
	first = submit(&W, asks(1000, 64, 8));
	next = submit(&W, asks(1000, 64, 8));
	d = asks(1000, 1, 1);
	d->partition = "other";
	last = submit(&W, d);
	sched(&W);
	batch_complete(&W, first, 0);
	sched(&W);
	ok(job_is_pending(job(last)), "the room in a limit is not given away before the nodes of an ended job are clean");
	ok(submit(&W, asks(1000, 1, 1)), "that job no longer counts as submitted");
	if (slow_epilog) {
		tick(&W, 2);
		sched(&W);
		ok(job_is_running(job(last)), "after two seconds the room is for a job that can start");
	} else {
		clean(&W, first);
		sched(&W);
		ok(job_is_running(job(next)) && job_is_pending(job(last)), "the next in line has the room and the nodes");
	}
	world_end(&W);
}

/* Nobody knows when a drained node comes back. */
static void waits_for_drained(void)
{
	struct job_desc_msg *d;
	uint32_t stuck, behind;

	site(SITE "NodeName=x1 CPUs=64 Feature=rare State=DRAIN Reason=away\nNodeName=x2 CPUs=1 Weight=9\n"
	     "PartitionName=all Nodes=ALL\nPartitionName=lost Nodes=x[1-2]\n");
	d = asks(1000, 1, 1);
	d->partition = "all";
	d->features = "rare";
	stuck = submit(&W, d);
	d->features = NULL;
	behind = submit(&W, d);
	sched(&W);
	ok(job(stuck)->reason == WAIT_NODE_NOT_AVAIL && job_is_running(job(behind)), "a job that needs a drained node holds up nobody");
	d = asks(1000, 64, 1);
	d->partition = "normal,lost";
	stuck = submit(&W, d);
	behind = submit(&W, asks(1000, 1, 1));
	sched(&W);
	ok(job_is_pending(job(stuck)) && job_is_pending(job(behind)), "it keeps its place in another partition, where it can run");
	world_end(&W);
}

/* The main pass ends before these jobs. */
static void told_though_behind(void)
{
	struct job_desc_msg *d;
	uint32_t large, endless, plain;

	site(SITE);
	A[3].max_tres_pj = "1=4";
	load(2);
	submit(&W, asks(1000, 64, 8));
	submit(&W, asks(1000, 63, 8));
	large = submit(&W, asks(1001, 5, 1));
	plain = submit(&W, asks(1001, 1, 1));
	d = asks(1000, 1, 1);
	d->time_limit = 9000;
	endless = submit(&W, d);
	sched(&W);
	ok(job(large)->reason == 66 && job(endless)->reason == WAIT_PART_TIME_LIMIT && job(plain)->reason == WAIT_PRIORITY,
	   "without backfill a job behind is told what it can never have (%u, %u, %u)", job(large)->reason, job(endless)->reason,
	   job(plain)->reason);
	world_end(&W);
}

int main(void)
{
	told_though_behind();
	waits_for_drained();
	room_in_limit(false);
	room_in_limit(true);
	kept_nodes();
	reasons();
	holds_nobody_up();
	ranges();
	time_limits();
	qos_gone();
	lists_of_partitions();
	best_partition();
	throttle();
	throttle_outlives_last_task();
	return tap_done();
}
