/* SPDX-License-Identifier: Apache-2.0
 *
 * Limits of associations and QOS.  The property: whatever is submitted, ended, suspended or changed
 * in whatever order, running jobs never exceed a limit, and when all have gone nothing is left in
 * the counters. */
#include "slurmctld/core/test/accounts.h"

#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/state/license.h"
#include "slurmctld/core/state/tres.h"
#include "wire/proto/assoc.h"
#include "wire/proto/job.h"

static const char *const conf_text =
	"ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\n"
	"SelectTypeParameters=CR_Core_Memory\nSlurmdTimeout=300\nReturnToService=1\nMinJobAge=60\n"
	"SchedulerType=sched/backfill\n"
	"AccountingStorageType=accounting_storage/slurmdbd\nAccountingStorageEnforce=safe,qos\n"
	"PriorityType=priority/multifactor\nPriorityWeightFairshare=1000\nPriorityDecayHalfLife=1-0\n"
	"Licenses=mat:4\nAccountingStorageTRES=license/mat,gres/gpu,gres/gpu:a100\n"
	"GresTypes=gpu\nNodeName=c[1-8] CPUs=8 RealMemory=8000 Gres=gpu:a100:4\n"
	"PartitionName=normal Nodes=c[1-8] Default=YES MaxTime=7200 DefMemPerCPU=500\n";

struct lists {
	struct slurmdb_assoc_rec a[6];
	struct slurmdb_qos_rec q[2];
	struct slurmdb_user_rec u[3];
};

/* root(1) with phys(2) and bio(3); 1000 and 1001 in phys, 1002 in bio */
static void lists_init(struct lists *l)
{
	static const char *const names[] = { "ann", "bob", "cid" };

	assoc(&l->a[0], 1, 0, "root", NULL, NO_VAL);
	assoc(&l->a[1], 2, 1, "phys", NULL, NO_VAL);
	assoc(&l->a[2], 3, 1, "bio", NULL, NO_VAL);
	assoc(&l->a[3], 4, 2, "phys", "ann", 1000);
	assoc(&l->a[4], 5, 2, "phys", "bob", 1001);
	assoc(&l->a[5], 6, 3, "bio", "cid", 1002);
	qos(&l->q[0], 1, "normal");
	qos(&l->q[1], 2, "high");
	for (uint32_t i = 0; i < 3; i++) {
		wire_init(&slurmdb_user_rec_desc, &l->u[i]);
		l->u[i].name = names[i];
		l->u[i].uid = 1000 + i;
		l->u[i].default_acct = i < 2 ? "phys" : "bio";
	}
}

static void lists_load(struct world *w, struct lists *l)
{
	struct accounts_lists all = { l->u, l->a, l->q, NULL, 3, 6, 2, 0, NULL, 0, NULL };
	struct core_event ev = { .kind = EV_ACCOUNTS, .accounts = &all };

	step(w, &ev);
}

static uint32_t submit_as(struct world *w, uint32_t uid, uint32_t cpus, const char *q)
{
	struct job_desc_msg *d;

	w->uid = uid;
	d = desc(w, true);
	d->num_tasks = d->min_cpus = cpus;
	d->qos = q;
	return submit(w, d);
}

/* Two components with so many CPUs each; the leader's id, or 0. */
static uint32_t submit_pair(struct world *w, uint32_t uid, uint32_t cpus, const char *q)
{
	struct job_desc_msg part[2];
	struct job_desc_list_msg m = { .cnt = 2, .tmp_msg = part };
	const struct submit_response_msg *r;

	w->uid = uid;
	for (int i = 0; i < 2; i++) {
		part[i] = *desc(w, true);
		part[i].num_tasks = part[i].min_cpus = cpus;
		part[i].qos = q;
	}
	rpc_as(w, uid, REQUEST_SUBMIT_BATCH_HET_JOB, &m);
	r = reply(w, RESPONSE_SUBMIT_BATCH_JOB);
	return r ? r->step_id.job_id : 0;
}

static uint32_t reason(struct world *w, uint32_t id)
{
	const struct job *j = job_find(w->c, id);

	return j ? j->reason : 0;
}

/* Ends a job; a component ends with the other one of its pair. */
static void finish(struct world *w, uint32_t id)
{
	const struct job *j = job_find(w->c, id);
	uint32_t leader = j ? j->rare->het_job_id : 0;

	batch_complete(w, leader ? leader : id, 0);
	clean(w, leader ? leader : id);
	if (leader)
		clean(w, leader + 1);
}

/* One limit that has room for two jobs of two CPUs, and not for a third. */
static void pair_meets(struct world *w, struct lists *l, const char *limit)
{
	uint32_t one, pair;

	lists_load(w, l);
	one = submit_as(w, 1000, 2, NULL);
	pair = submit_pair(w, 1000, 2, NULL);
	sched(w);
	ok(pair && job_is_pending(job_find(w->c, pair)) && assoc_is_limit(reason(w, pair)),
	   "%s: components wait for what they need together (%u)", limit, reason(w, pair));
	finish(w, one);
	sched(w);
	ok(job_is_running(job_find(w->c, pair)), "%s: and start when that is there", limit);
	finish(w, pair);
	lists_init(l);
}

static void test_components(struct world *w, struct lists *l)
{
	uint32_t id;

	lists_init(l);
	l->a[1].grp_tres = "1=5";
	pair_meets(w, l, "GrpTRES of the account");
	l->a[3].max_jobs = 2;
	pair_meets(w, l, "MaxJobs");
	l->q[0].max_tres_pu = "1=4";
	pair_meets(w, l, "MaxTRESPerUser");
	l->q[0].grp_jobs = 2;
	pair_meets(w, l, "GrpJobs of the QOS");
	l->a[1].grp_tres = "4=1";
	lists_load(w, l);
	ok(!submit_pair(w, 1000, 1, NULL) && reply_rc(w) == E_ACCOUNTING_POLICY,
	   "components that are too much together are refused");
	lists_init(l);
	l->a[3].max_submit_jobs = 2;
	lists_load(w, l);
	id = submit_as(w, 1000, 1, NULL);
	ok(!submit_pair(w, 1000, 1, NULL) && reply_rc(w) == E_ACCOUNTING_POLICY, "each counts as a submitted job");
	sched(w);
	finish(w, id);
	lists_init(l);
	lists_load(w, l);
}

static void test_licenses(struct world *w, struct lists *l)
{
	uint32_t id[2];

	l->q[0].grp_tres = "license/mat=3";
	lists_load(w, l);
	for (int i = 0; i < 2; i++) {
		struct job_desc_msg *d = desc(w, true);

		w->uid = d->user_id = 1000;
		d->licenses = "mat:2";
		id[i] = submit(w, d);
		sched(w);
	}
	ok(job_is_running(job_find(w->c, id[0])) && job_is_pending(job_find(w->c, id[1])) &&
	   reason(w, id[1]) == 152, "a QOS limits licenses (%u)", reason(w, id[1]));
	finish(w, id[0]);
	sched(w);
	finish(w, id[1]);
	l->q[0].grp_tres = NULL;
	lists_load(w, l);
}

/* Who waits for licenses, and may not have that many CPUs, is told of the limit. */
static void test_limit_before_licenses(struct world *w, struct lists *l)
{
	uint32_t id[2];

	l->q[0].grp_tres = "1=4";
	lists_load(w, l);
	for (uint32_t i = 0; i < 2; i++) {
		struct job_desc_msg *d;

		w->uid = 1000 + i;
		d = desc(w, true);
		d->licenses = "mat:4";
		d->num_tasks = d->min_cpus = i ? 4 : 1;
		id[i] = submit(w, d);
		sched(w);
	}
	ok(reason(w, id[1]) == 40, "a limit is said before licenses (%u)", reason(w, id[1]));
	l->q[0].grp_tres = NULL;
	lists_load(w, l);
	sched(w);
	ok(reason(w, id[1]) == WAIT_LICENSES, "without it these are (%u)", reason(w, id[1]));
	for (int i = 0; i < 2; i++) {
		finish(w, id[i]);
		sched(w);
	}
	w->uid = 1000;
}

/* A limit on a type holds those who ask for it. */
static void test_typed(struct world *w, struct lists *l)
{
	static const char *const asked[] = { "gres/gpu:2", "gres/gpu:a100:2" };
	uint32_t last = 0;

	l->q[0].grp_tres = "gres/gpu:a100=1";
	lists_load(w, l);
	for (int i = 0; i < 2; i++) {
		struct job_desc_msg *d = desc(w, true);
		uint32_t id;

		w->uid = d->user_id = 1000;
		d->tres_per_node = asked[i];
		id = submit(w, d);
		sched(w);
		ok(id && job_is_running(job_find(w->c, id)) == !i, "%s beside a limit of one a100 (%u)",
		   asked[i], reason(w, id));
		if (!i)
			finish(w, id);
		last = id;
	}
	l->q[0].grp_tres = NULL;
	lists_load(w, l);
	sched(w);
	finish(w, last);
}

/* Tasks for each GPU say how many GPUs a job has: these count as well. */
static void test_tasks_per_gpu(struct world *w, struct lists *l)
{
	struct job_desc_msg *d = desc(w, true);
	const char *asked;
	uint32_t id;

	lists_load(w, l);
	w->uid = d->user_id = 1000;
	d->num_tasks = d->min_cpus = 4;
	d->ntasks_per_tres = 2;
	id = submit(w, d);
	asked = id ? job_str(job_find(w->c, id), JS_TRES_REQ) : NULL;
	ok(asked && strstr(asked, "gres/gpu=2"), "four tasks, two for each GPU: %s", asked ? asked : "refused");
	sched(w);
	finish(w, id);
}

static void test_reasons(struct world *w, struct lists *l)
{
	uint32_t a, b;

	l->a[3].max_jobs = 1;
	lists_load(w, l);
	a = submit_as(w, 1000, 1, NULL);
	b = submit_as(w, 1000, 1, NULL);
	sched(w);
	ok(job_is_running(job_find(w->c, a)) && reason(w, b) == 65, "MaxJobs: the second waits");
	finish(w, a);
	sched(w);
	ok(job_is_running(job_find(w->c, b)), "until the first is over");
	finish(w, b);
	l->a[3].max_jobs = INFINITE;
	l->a[1].grp_tres = "1=4";
	l->q[0].grp_tres = "1=6";
	lists_load(w, l);
	a = submit_as(w, 1000, 5, NULL);
	sched(w);
	b = submit_as(w, 1001, 2, NULL);
	sched(w);
	ok(job_is_running(job_find(w->c, a)), "a QOS hides the same limit of accounts");
	ok(reason(w, b) == 40, "and has its own reason (%u)", reason(w, b));
	finish(w, a);
	sched(w);
	finish(w, b);
	l->q[0].grp_tres = NULL;
	l->a[1].grp_tres = NULL;
	l->a[1].grp_tres_mins = "1=3";
	lists_load(w, l);
	a = submit_as(w, 1000, 1, NULL);        /* 5 minutes */
	sched(w);
	ok(a && reason(w, a) == 58, "more minutes than are left for the account (safe)");
	l->q[0].flags = QOS_DENY_LIMIT;
	lists_load(w, l);
	ok(!submit_as(w, 1000, 1, NULL) && reply_rc(w) == E_ACCOUNTING_POLICY,
	   "refused with DenyOnLimit");
	l->q[0].flags = 0;
	l->a[1].grp_tres_mins = NULL;
	lists_load(w, l);
	sched(w);
	finish(w, a);
}

/* What keeps a job is another limit once others have used that up. */
static void test_reason_follows(struct world *w, struct lists *l)
{
	uint32_t a, b;

	l->a[3].max_jobs = 1;
	l->q[0].max_tres_pj = "1=3";
	lists_load(w, l);
	a = submit_as(w, 1000, 4, NULL);
	sched(w);
	ok(reason(w, a) == 48, "more CPUs than a job of the QOS may have (%u)", reason(w, a));
	b = submit_as(w, 1000, 1, NULL);
	tick(w, 60);
	sched(w);
	ok(job_is_running(job_find(w->c, b)) && reason(w, a) == 65,
	   "and then more jobs than the user may have (%u)", reason(w, a));
	l->a[3].max_jobs = INFINITE;
	l->q[0].max_tres_pj = NULL;
	lists_load(w, l);
	finish(w, b);
	sched(w);
	finish(w, a);
}

/* Who wants a whole node can never have it, also while others are there. */
static void test_whole_nodes(struct world *w, struct lists *l)
{
	struct job_desc_msg *d;
	uint32_t a, b;

	l->a[3].max_tres_pn = "1=2";
	lists_load(w, l);
	a = submit_as(w, 1001, 64, NULL);
	sched(w);
	w->uid = 1000;
	d = desc(w, true);
	d->shared = JOB_SHARED_NONE;
	b = submit(w, d);
	sched(w);
	ok(job_is_running(job_find(w->c, a)) && reason(w, b) == 84,
	   "MaxTRESPerNode keeps a job from a whole node (%u)", reason(w, b));
	l->a[3].max_tres_pn = NULL;
	lists_load(w, l);
	finish(w, a);
	sched(w);
	finish(w, b);
}

/* Only an administrator lifts a limit, not who says that one did. */
static void test_lifted(struct world *w, struct lists *l)
{
	struct job_desc_msg *d;
	uint32_t a;

	l->a[3].max_tres_pj = "1=2";
	lists_load(w, l);
	w->uid = 1000;
	d = desc(w, true);
	d->num_tasks = d->min_cpus = 4;
	d->bitflags = JOB_NOTES;
	a = submit(w, d);
	sched(w);
	ok(!a || job_is_pending(job_find(w->c, a)), "a client's flags lift no limit");
	l->a[3].max_tres_pj = NULL;
	lists_load(w, l);
	sched(w);
	if (a)
		finish(w, a);
}

/* Nodes are counted by their number, which is higher than any that was there before. */
static void test_more_nodes(struct world *w, struct lists *l)
{
	struct core_event ev = { .kind = EV_RECONFIG };
	uint32_t old = submit_as(w, 1001, 1, NULL), id[2];
	char text[2048];
	struct conf *conf;

	sched(w);
	snprintf(text, sizeof text, "%sNodeName=d[1-60] CPUs=8 RealMemory=8000\n"
		 "PartitionName=more Nodes=d[1-60] DefMemPerCPU=500\n", conf_text);
	ok(conf_parse(text, NULL, NULL, &conf, NULL) == E_OK, "slurm.conf has more nodes");
	ev.conf = conf;
	step(w, &ev);
	conf_unref(w->conf);
	w->conf = conf;
	register_all(w);
	l->a[3].grp_tres = "4=1";
	lists_load(w, l);
	for (int i = 0; i < 2; i++) {
		struct job_desc_msg *d;

		w->uid = 1000;
		d = desc(w, true);
		d->partition = "more";
		d->req_nodes = "d60";
		id[i] = submit(w, d);
		sched(w);
	}
	ok(job_is_running(job_find(w->c, id[0])) && job_is_running(job_find(w->c, id[1])),
	   "GrpTRES=node=1: two jobs on one of the new nodes have one node");
	for (int i = 0; i < 2; i++)
		finish(w, id[i]);
	finish(w, old);
}

static uint32_t any_running(const struct world *w, uint32_t skip)
{
	for (const struct job *j = w->c->job_first; j; j = j->next)
		if (job_is_running(j) && !skip--)
			return j->id;
	return 0;
}

static uint32_t aging(const struct world *w)
{
	uint32_t n = 0;

	for (const struct job *j = w->c->job_first; j; j = j->next)
		n += job_is_pending(j) && j->accrue_time;
	return n;
}

/* MaxJobsAccrue: so many waiting jobs grow older, the next one when there is room. */
static void test_aging(struct world *w, struct lists *l)
{
	struct job_desc_msg *d;
	uint32_t id[4];

	l->a[3].max_jobs_accrue = 2;
	l->a[3].grp_jobs = 0;
	lists_load(w, l);
	for (int i = 0; i < 3; i++)
		id[i] = submit_as(w, 1000, 1, NULL);
	ok(job_find(w->c, id[0])->accrue_time && job_find(w->c, id[1])->accrue_time &&
	   !job_find(w->c, id[2])->accrue_time, "MaxJobsAccrue: the third does not age");
	w->uid = 1000;
	d = desc(w, true);
	d->array_inx = "0-4";
	id[3] = submit(w, d);
	ok(aging(w) == 2, "nor does an array");
	l->a[3].max_jobs_accrue = 5;
	lists_load(w, l);
	tick(w, 1);
	ok(aging(w) == 5 && job_find(w->c, id[3])->array &&
	   bitset_count(job_find(w->c, id[3])->array->pending) == 3,
	   "with more room as many of its tasks as there is room for (%u)", aging(w));
	l->a[3].grp_jobs = INFINITE;
	l->a[3].max_jobs_accrue = INFINITE;
	lists_load(w, l);
	sched(w);
	for (uint32_t n = 0; n < 8 && any_running(w, 0); n++)
		finish(w, any_running(w, 0));
	ok(!aging(w) && !assoc_find(w->c, 4)->used.aging, "nothing is left in the counters");
}

/* A place that is free is taken at once, not at the next PriorityCalcPeriod. */
static void test_aging_at_once(struct world *w, struct lists *l)
{
	struct job_desc_msg *d;

	l->a[3].max_jobs_accrue = 3;
	l->a[3].grp_jobs = 0;
	lists_load(w, l);
	tick(w, 1);
	w->uid = 1000;
	d = desc(w, true);
	d->begin_time = w->now + 5;
	submit(w, d);
	tick(w, 5);
	ok(aging(w) == 1, "MaxJobsAccrue: a job ages from its begin time");
	d = desc(w, true);
	d->array_inx = "0-4";
	submit(w, d);
	tick(w, 0);
	ok(aging(w) == 3, "and tasks of a new array have the other places before later jobs");
	l->a[3].grp_jobs = l->a[3].max_jobs_accrue = INFINITE;
	lists_load(w, l);
	sched(w);
	for (uint32_t n = 0; n < 6 && any_running(w, 0); n++)
		finish(w, any_running(w, 0));
}

static void test_flags(struct world *w, struct lists *l)
{
	struct job_desc_msg *d;
	uint32_t id;

	l->q[1].flags = QOS_RELATIVE;
	l->q[1].grp_tres = "1=50";              /* of 64 CPUs */
	lists_load(w, l);
	id = submit_as(w, 1000, 33, "high");
	sched(w);
	ok(reason(w, id) == 40, "relative QOS: not more than half (%u)", reason(w, id));
	l->q[1].grp_tres = "1=52";
	lists_load(w, l);
	sched(w);
	ok(job_is_running(job_find(w->c, id)), "half and one are 52 of a hundred");
	finish(w, id);
	l->q[1].grp_tres = NULL;
	l->q[1].flags = QOS_USAGE_THRESHOLD;
	l->q[1].usage_thres = 1.5 * w->c->conf->priorityweightfairshare;
	lists_load(w, l);
	id = submit_as(w, 1000, 1, "high");
	sched(w);
	ok(reason(w, id) == WAIT_QOS_THRES, "UsageThreshold");
	l->q[1].usage_thres = INFINITE;
	lists_load(w, l);
	sched(w);
	ok(job_is_running(job_find(w->c, id)), "without one it runs");
	finish(w, id);
	w->uid = 1000;
	d = desc(w, true);
	d->time_limit = 8000;
	d->qos = "high";
	id = submit(w, d);
	sched(w);
	ok(!id || reason(w, id) == WAIT_PART_TIME_LIMIT, "MaxTime of the partition");
	l->q[1].flags = QOS_PART_TIME;
	lists_load(w, l);
	if (!id)
		id = submit(w, d);
	sched(w);
	ok(id && job_is_running(job_find(w->c, id)), "counts not for a QOS with PartitionTimeLimit");
	finish(w, id);
	l->q[1].flags = 0;
	l->q[1].grp_wall = 600;
	l->a[3].max_wall_pj = 30;
	lists_load(w, l);
	d->time_limit = NO_VAL;
	id = submit(w, d);
	sched(w);
	ok(id && job_is_running(job_find(w->c, id)) && job_find(w->c, id)->time_limit_min == 30,
	   "a job without a time has its MaxWall, also beside the GrpWall of a QOS");
	finish(w, id);
	l->q[1].grp_wall = l->a[3].max_wall_pj = INFINITE;
	lists_load(w, l);
}

/* A server's licenses of which this cluster has a part. */
static void test_parts(struct world *w, struct lists *l)
{
	struct slurmdb_clus_res_rec part = { .cluster = "test", .allowed = 50 };
	struct slurmdb_res_rec res;
	struct accounts_lists all = { l->u, l->a, l->q, NULL, 3, 6, 2, 0, &res, 1, NULL };
	struct core_event ev = { .kind = EV_ACCOUNTS, .accounts = &all };
	struct job_desc_msg *d;
	uint32_t a, b;

	wire_init(&slurmdb_res_rec_desc, &res);
	res.name = "cad";
	res.server = "flex";
	res.count = 6;
	res.clus_res_list = &part;
	res.clus_res_list_count = 1;
	step(w, &ev);
	w->uid = 1000;
	d = desc(w, true);
	d->licenses = "cad@flex:4";
	ok(!submit(w, d), "half of 6 are not 4");
	d->licenses = "cad@flex:2";
	a = submit(w, d);
	b = submit(w, d);
	sched(w);
	ok(a && job_is_running(job_find(w->c, a)) && reason(w, b) == WAIT_LICENSES, "2 of 3");
	world_restart(w);
	register_all(w);
	ok(licenses_count(w->c, "cad@flex", 8) == 3, "known after a restart");
	finish(w, a);
	sched(w);
	finish(w, b);
	lists_load(w, l);
	ok(!licenses_count(w->c, "cad@flex", 8), "and gone with its resource");
}

/* Sum of CPUs of running jobs that f picks. */
static uint64_t running(const struct world *w, uint32_t uid, uint32_t other, uint32_t qos_id,
			uint32_t *jobs)
{
	uint64_t cpus = 0;

	*jobs = 0;
	for (const struct job *j = w->c->job_first; j; j = j->next) {
		if (!job_is_running(j) || (uid && j->uid != uid && j->uid != other) ||
		    (qos_id && j->qos_id != qos_id))
			continue;
		cpus += j->run->total_cpus;
		++*jobs;
	}
	return cpus;
}

static bool limits_hold(const struct world *w)
{
	uint32_t jobs;
	/* account phys; its GrpJobs=6 is hidden from those in a QOS that has one, at most 4 */
	bool good = running(w, 1000, 1001, 0, &jobs) <= 20 && jobs <= 6 + 4;

	good &= running(w, 1002, 0, 0, &jobs) <= 64 && jobs <= 3;               /* bio: MaxJobs */
	for (uint32_t u = 1000; u < 1003; u++)
		good &= running(w, u, 0, 2, &jobs) <= 5;                        /* high: per user */
	return good && running(w, 0, 0, 2, &jobs) <= 64 && jobs <= 4;           /* high: GrpJobs */
}

static bool counters_empty(const struct core *c)
{
	bool empty = true;

	for (uint32_t i = 0; i < c->accounts->assoc_count; i++) {
		const struct used *u = &c->accounts->assoc[i].used;

		empty &= !u->jobs && !u->submitted;
		for (uint32_t t = 0; u->tres && t < c->tres_count; t++)
			empty &= u->tres[t] == 0 && u->until[t] == 0 && u->rate[t] == 0;
	}
	for (uint32_t i = 0; i < c->accounts->qos_count; i++)
		for (const struct used_by *b = c->accounts->qos[i].by; b; b = b->next)
			empty &= !b->used.jobs && !b->used.submitted;
	return empty;
}

static void test_random(struct world *w, struct lists *l, uint64_t seed)
{
	uint64_t r = seed;
	bool good = true, all = true;
	uint32_t id;

	l->a[1].grp_tres = "1=20";
	l->a[1].grp_jobs = 6;
	l->a[5].max_jobs = 3;
	l->q[1].max_tres_pu = "1=5";
	l->q[1].grp_jobs = 4;
	lists_load(w, l);
	for (int i = 0; i < 600 && good; i++) {
		r = r * UINT64_C(6364136223846793005) + 1442695040888963407;
		switch (r >> 60) {
		case 0: case 1: case 2: case 3: case 4: case 5: case 6:
			submit_as(w, 1000 + (uint32_t)(r >> 40) % 3, 1 + (uint32_t)(r >> 33) % 5,
				  r >> 32 & 1 ? "high" : NULL);
			break;
		case 7: case 8: case 9: case 10:
			id = any_running(w, (uint32_t)(r >> 34) % 5);
			if (id)
				finish(w, id);
			break;
		case 11:
			tick(w, (int64_t)(r >> 40) % 60);
			break;
		case 12:
			world_restart(w);
			register_all(w);
			break;
		case 13:
			lists_load(w, l);
			break;
		case 14:
			submit_pair(w, 1000 + (uint32_t)(r >> 40) % 3, 1 + (uint32_t)(r >> 33) % 4, r >> 32 & 1 ? "high" : NULL);
			break;
		default:
			break;
		}
		acknowledge(w);
		sched(w);
		good = limits_hold(w);
	}
	ok(good, "seed %llu: no limit is ever exceeded", (unsigned long long)seed);
	for (int i = 0; i < 2000 && w->c->job_count; i++) {
		acknowledge(w);
		sched(w);
		id = any_running(w, 0);
		if (id)
			finish(w, id);
		else
			tick(w, 100);
	}
	for (const struct job *j = w->c->job_first; j; j = j->next)
		all &= job_is_finished(j);
	ok(all, "every job has run");
	ok(counters_empty(w->c), "and nothing is left in the counters");
}

static void test_share(struct world *w, struct lists *l)
{
	double ann, cid;
	uint32_t id;

	lists_init(l);
	lists_load(w, l);
	id = submit_as(w, 1000, 4, NULL);
	sched(w);
	tick(w, 240);
	finish(w, id);
	tick(w, 400);
	ann = assoc_find(w->c, 4)->fs_factor;
	cid = assoc_find(w->c, 6)->fs_factor;
	ok(assoc_find(w->c, 2)->sum.raw > 900, "an account has what its users used");
	ok(cid > ann, "who used less comes first (%g, %g)", cid, ann);
	ok(assoc_find(w->c, 5)->fs_factor < cid, "and so does his account");
	world_restart(w);
	register_all(w);
	ok(assoc_find(w->c, 2)->sum.raw > 900, "a restart forgets nothing of it");
}

/* Minutes that running jobs have left are right after the clock was set back, for those that ran and
 * for those that began since. */
static void test_clock_back(struct world *w, struct lists *l)
{
	const struct used *u;
	uint32_t id[2];

	lists_load(w, l);
	u = &assoc_find(w->c, 2)->used;
	id[0] = submit_as(w, 1000, 1, NULL);
	sched(w);
	tick(w, -7200);
	id[1] = submit_as(w, 1000, 1, NULL);
	sched(w);
	tick(w, 60);
	for (int i = 0; i < 2; i++) {
		uint64_t left = 0;

		for (int k = i; k < 2; k++)
			left += (uint64_t)(job_find(w->c, id[k])->run->end_time - w->now) *
				job_find(w->c, id[k])->run->total_cpus;
		ok(job_is_running(job_find(w->c, id[i])) && used_run_secs(w->c, u, TRES_CPU) == left,
		   "seconds that are left: %llu, counted %llu", (unsigned long long)left,
		   (unsigned long long)used_run_secs(w->c, u, TRES_CPU));
		finish(w, id[i]);
	}
	ok(!used_run_secs(w->c, u, TRES_CPU), "and nothing in the end");
}

static void test_types_alone(struct world *w, struct lists *l)
{
	char *text = mem_printf("%sAccountingStorageTRES=gres/gpu:a100\n", conf_text);
	struct job_desc_msg *d;
	uint32_t id;

	world_begin(w, text);
	free(text);
	register_all(w);
	lists_init(l);
	l->q[0].grp_tres = "gres/gpu:a100=3";
	lists_load(w, l);
	for (int i = 0; i < 2; i++) {
		d = desc(w, true);
		d->tres_per_node = "gres/gpu:2";
		id = submit(w, d);
		sched(w);
		ok(id && job_is_running(job_find(w->c, id)) == !i, "where only the type is counted its limit holds every job (%d)", i);
	}
	world_end(w);
}

static void test_unknown_qos(struct world *w, struct lists *l)
{
	char *typo = mem_printf("%sPartitionName=p Nodes=c1 QOS=hihg AllowQos=normal,low DenyQos=high DenyAccounts=bio,fys\n", conf_text);

	world_begin(w, conf_text);
	lists_init(l);
	lists_load(w, l);
	world_edit(w, typo, false);
	ok(lines_with(w, "p: QOS=hihg: there is no such QOS") && lines_with(w, "AllowQos=low") && lines_with(w, "no such QOS") == 2,
	   "a reconfigure names each QOS of a partition that does not exist");
	ok(lines_with(w, "DenyAccounts=fys") && lines_with(w, "no such account") == 1, "and each account that it would deny");
	l->q[1].name = "hihg";
	lists_load(w, l);
	ok(lines_with(w, "DenyQos=high") && !lines_with(w, "QOS=hihg"), "and so does a change in the accounts");
	world_restart(w);
	ok(lines_with(w, "DenyQos=high"), "and a start");
	l->q[1].flags |= QOS_RELATIVE;
	lists_load(w, l);
	ok(!lines_with(w, "is relative"), "a relative QOS may be that of one partition");
	world_edit(w, mem_printf("%sPartitionName=p Nodes=c1 QOS=hihg\nPartitionName=q Nodes=c1 QOS=hihg\n", conf_text), false);
	ok(lines_with(w, "QOS=hihg is relative to partition") == 1, "and the log says that a second one has the first one's shares");
	world_end(w);
}

int main(void)
{
	struct lists l;
	struct world w;

	world_begin(&w, conf_text);
	register_all(&w);
	ok(!submit_as(&w, 1000, 1, NULL) && reply_rc(&w) == E_INVALID_ACCOUNT,
	   "before the accounts are known nobody has one");
	test_share(&w, &l);
	lists_init(&l);
	test_licenses(&w, &l);
	test_limit_before_licenses(&w, &l);
	test_components(&w, &l);
	test_typed(&w, &l);
	test_tasks_per_gpu(&w, &l);
	test_reasons(&w, &l);
	test_reason_follows(&w, &l);
	test_whole_nodes(&w, &l);
	test_lifted(&w, &l);
	test_aging(&w, &l);
	test_aging_at_once(&w, &l);
	test_flags(&w, &l);
	test_parts(&w, &l);
	lists_init(&l);
	test_clock_back(&w, &l);
	for (uint64_t seed = 1; seed <= 4; seed++)
		test_random(&w, &l, seed * 1000003);
	lists_init(&l);
	test_more_nodes(&w, &l);
	world_end(&w);
	test_types_alone(&w, &l);
	test_unknown_qos(&w, &l);
	return tap_done();
}
