/* SPDX-License-Identifier: Apache-2.0
 *
 * Keys of slurm.conf whose effect takes minutes or days to see. */
#include "slurmctld/core/test/accounts.h"

#include "slurmctld/core/place/place.h"
#include "slurmctld/core/sched/sched_i.h"
#include "slurmctld/core/state/resv.h"
#include "wire/proto/assoc.h"
#include "wire/proto/job.h"
#include "wire/proto/node.h"
#include "wire/proto/resv.h"

static struct world W;

static const char head[] =
	"ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\n"
	"SelectTypeParameters=CR_Core\nNodeName=c[1-4] CPUs=4 RealMemory=4000\n"
	"PartitionName=normal Nodes=ALL Default=YES\nPartitionName=few Nodes=c4 AllowGroups=users\n";

static void with(const char *keys)
{
	char *text = mem_printf("%s%s\n", head, keys);

	world_begin(&W, text);
	register_all(&W);
	free(text);
}

static uint32_t base_of(uint32_t id)
{
	return state_of(&W, id) & JOB_STATE_BASE;
}

/* ---- jobs that run too long -------------------------------------------- */

static void overtime(void)
{
	struct job_desc_msg *d;
	uint32_t id;

	with("OverTimeLimit=2");
	d = desc(&W, true);
	d->time_limit = 1;
	id = submit(&W, d);
	sched(&W);
	tick(&W, 170);
	ok(base_of(id) == JOB_RUNNING, "OverTimeLimit: a job goes on behind its limit");
	tick(&W, 20);
	ok(base_of(id) == JOB_TIMEOUT, "OverTimeLimit: so many minutes");
	world_end(&W);
}

static uint32_t reserved_job(void)
{
	static const uint32_t uid = 1000;
	static const struct event_name alice = { "alice", true, &uid, 1 };
	struct core_event ev = {
		.kind = EV_RPC, .conn = 7, .type = REQUEST_CREATE_RESERVATION, .names = &alice,
		.name_count = 1,
		.caller = { .root_or_slurm = true, .operator_ = true, .version = V24_11 },
	};
	struct update_resv_msg m;
	struct job_desc_msg *d;

	wire_init(&update_resv_msg_desc, &m);
	m.name = "r";
	m.max_start_delay = m.purge_comp_time = m.node_cnt = m.core_cnt = NO_VAL;
	m.start_time = W.now;
	m.end_time = (int64_t)NO_VAL;
	m.duration = 10;
	m.flags = 0;
	m.node_list = "c1";
	m.users = "alice";
	ev.body = &m;
	step(&W, &ev);
	d = desc(&W, true);
	d->time_limit = 5;
	d->reservation = "r";
	return submit(&W, d);
}

static void overrun(void)
{
	struct job *j;
	uint32_t id;

	with("ResvOverRun=3");
	id = reserved_job();
	sched(&W);
	j = job_find(W.c, id);
	ok(job_is_running(j), "a job in a reservation");
	ok(resv_job_end(W.c, j) == W.now + 13 * 60,
	   "ResvOverRun: it may have so many minutes more than the reservation");
	world_end(&W);
}

/* ---- nodes and groups --------------------------------------------------- */

static void memory(void)
{
	static const char *const keys[] = { "", "SlurmctldParameters=node_reg_mem_percent=50" };

	for (int i = 0; i < 2; i++) {
		struct node_registration_status_msg m;
		const struct node *n;

		with(keys[i]);
		n = node_find(W.c, "c1");
		wire_init(&node_registration_status_msg_desc, &m);
		m.node_name = m.hostname = "c1";
		m.cpus = m.sockets = 4;
		m.boards = m.cores = m.threads = 1;
		m.real_memory = 2100;           /* of 4000 */
		m.hash_val = NO_VAL;
		m.flags = SLURMD_REG_FLAG_RESP;
		m.version = "24.11.5";
		rpc_as(&W, 0, MESSAGE_NODE_REGISTRATION_STATUS, &m);
		ok(!(n->state & (NODE_STATE_DRAIN | NODE_STATE_INVALID_REG)) == (i == 1),
		   "node_reg_mem_percent: a node with half its memory is %s", i ? "taken" : "not");
		world_end(&W);
	}
}

static void groups(void)
{
	with("GroupUpdateTime=300");
	tick(&W, 400);
	tick(&W, 100);
	ok(!find_effect(&W, EFF_GROUPS, 0), "GroupUpdateTime: members of groups are kept");
	tick(&W, 300);
	ok(find_effect(&W, EFF_GROUPS, 0) != NULL, "GroupUpdateTime: and asked for again");
	world_end(&W);
}

/* ---- heterogeneous jobs -------------------------------------------------- */

static void het_priority(void)
{
	static const struct { const char *word; uint32_t want; } all[] = {
		{ "min", 100 }, { "avg", 200 }, { "max", 300 },
	};

	for (size_t i = 0; i < sizeof all / sizeof *all; i++) {
		char *key = mem_printf("SchedulerParameters=bf_hetjob_prio=%s", all[i].word);
		struct job_rare first = { .het_job_id = 1 }, second = { .het_job_id = 1, .het_job_offset = 1 };
		struct job b = { .id = 2, .priority = 300, .rare = &second, .run = &job_run_none,
				 .ties = &job_ties_none };
		struct job_ties more = { .het_next = &b };
		struct job a = { .id = 1, .priority = 100, .rare = &first, .run = &job_run_none,
				 .ties = &more };

		with(key);
		ok(sched_job_key(W.c, &a).priority == all[i].want, "bf_hetjob_prio=%s: %u", all[i].word,
		   sched_job_key(W.c, &a).priority);
		world_end(&W);
		free(key);
	}
}

/* ---- fair share ---------------------------------------------------------- */

static const char shares[] =
	"AccountingStorageType=accounting_storage/slurmdbd\nPriorityType=priority/multifactor\n"
	"PriorityWeightFairshare=1000\nPriorityFlags=NO_FAIR_TREE\n";

static struct assoc *used_up(const char *more)
{
	struct slurmdb_assoc_rec a[4];
	struct slurmdb_qos_rec q[1];
	struct slurmdb_user_rec u[2];
	struct accounts_lists all = { u, a, q, NULL, 2, 4, 1, 0, NULL, 0, NULL };
	struct core_event ev = { .kind = EV_ACCOUNTS, .accounts = &all };
	char *keys = mem_printf("%s%s", shares, more);
	struct job_desc_msg *d;

	with(keys);
	free(keys);
	assoc(&a[0], 1, 0, "root", NULL, NO_VAL);
	assoc(&a[1], 2, 1, "phys", NULL, NO_VAL);
	assoc(&a[2], 3, 2, "phys", "ann", 1000);
	assoc(&a[3], 4, 2, "phys", "bob", 1001);
	qos(&q[0], 1, "normal");
	for (uint32_t i = 0; i < 2; i++) {
		wire_init(&slurmdb_user_rec_desc, &u[i]);
		u[i].name = i ? "bob" : "ann";
		u[i].uid = 1000 + i;
		u[i].default_acct = "phys";
	}
	step(&W, &ev);
	d = desc(&W, true);
	d->time_limit = 500;
	ok(submit(&W, d), "a job of ann");
	sched(&W);
	tick(&W, 3600);
	return assoc_find(W.c, 3);
}

#define YEARLY "PriorityDecayHalfLife=0\nPriorityUsageResetPeriod=YEARLY\n"

static void usage(void)
{
	struct assoc *ann = used_up(YEARLY "FairShareDampeningFactor=1");
	double one = ann->fs_factor, three;

	ok(ann->sum.raw > 3000 && one > 0 && one < .5, "ann used all there was: %g", one);
	W.c->dampening = 3;
	tick(&W, 300);
	ok(ann->fs_factor > one * 1.5, "scontrol fsdampeningfactor counts: %g", ann->fs_factor);
	world_end(&W);
	three = used_up(YEARLY "FairShareDampeningFactor=3")->fs_factor;
	ok(three * three * three > one * .99 && three * three * three < one * 1.01,
	   "FairShareDampeningFactor: the cube root with 3: %g", three);
	world_end(&W);

	ann = used_up("PriorityUsageResetPeriod=DAILY");
	tick(&W, 86400);
	ok(ann->sum.raw < 1000, "PriorityUsageResetPeriod=DAILY: all begins anew (%g)", (double)ann->sum.raw);
	world_end(&W);
	ann = used_up("PriorityUsageResetPeriod=NOW");
	ok(ann->sum.raw > 3000, "PriorityUsageResetPeriod=NOW: what is used later counts");
	world_restart(&W);
	ok(assoc_find(W.c, 3)->sum.raw < 1, "PriorityUsageResetPeriod=NOW: a start forgets");
	world_end(&W);
}

static void features_to_come(void)
{
	struct core_event ev = {
		.kind = EV_RPC, .conn = 7, .type = REQUEST_UPDATE_NODE, .caller = { .root_or_slurm = true, .version = V24_11 },
	};
	struct update_node_msg m;
	struct job_desc_msg *d;
	uint32_t id, other;

	with("SchedulerParameters=ignore_constraint_validation");
	d = desc(&W, true);
	d->features = "fast";
	id = submit(&W, d);
	other = submit(&W, desc(&W, true));
	sched(&W);
	ok(id && job_find(W.c, id)->reason == WAIT_CONSTRAINTS && base_of(other) == JOB_RUNNING,
	   "ignore_constraint_validation: a job waits for a feature, and holds up nobody");
	wire_init(&update_node_msg_desc, &m);
	m.node_state = m.weight = m.resume_after = NO_VAL;
	m.node_names = "c3";
	m.features = m.features_act = "fast";
	ev.body = &m;
	step(&W, &ev);
	sched(&W);
	ok(id && streq(job_str(job_find(W.c, id), JS_NODES), "c3"), "ignore_constraint_validation: it starts when a node has that");
	world_end(&W);
}

static void backup(void)
{
	for (uint32_t index = 0; index < 2; index++) {
		uint32_t id;

		with("SchedulerParameters=no_backup_scheduling");
		W.c->control_index = index;
		id = submit(&W, desc(&W, true));
		tick(&W, 61);
		sched(&W);
		ok(base_of(id) == (index ? JOB_PENDING : JOB_RUNNING) && sched_next_time(W.c) > W.now,
		   "no_backup_scheduling: %s", index ? "a backup takes a job, and rests" : "the primary starts a job");
		world_end(&W);
	}
}

int main(void)
{
	backup();
	overtime();
	features_to_come();
	overrun();
	memory();
	groups();
	het_priority();
	usage();
	return tap_done();
}
