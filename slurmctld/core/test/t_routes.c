/* SPDX-License-Identifier: Apache-2.0
 *
 * A job gets the same, and the same limits hold it, by whichever route it has come to be what it is: a submission, an
 * update, a requeue, an edit of slurm.conf with a reconfigure or with a restart. */
#include "slurmctld/core/test/accounts.h"
#include "slurmctld/core/test/devices.h"
#include "wire/proto/alloc.h"

static const char conf_text[] =
	"ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\n"
	"SelectTypeParameters=CR_Core_Memory\nSlurmdTimeout=0\nMinJobAge=0\nMaxArraySize=5000\n"
	"AccountingStorageType=accounting_storage/slurmdbd\nAccountingStorageEnforce=limits,qos\n"
	"Licenses=Mat:4\nGresTypes=gpu\nDefMemPerCPU=300\n%s\n"
	"NodeName=g[1-2] CPUs=16 RealMemory=32000 Gres=gpu:A100:4\n"
	"PartitionName=p Nodes=ALL Default=YES MaxTime=120 %s\n"
	"PartitionName=other Nodes=ALL MaxTime=120 %s\n";
#define COUNTED "AccountingStorageTRES=gres/gpu"

static struct world W;
static struct slurmdb_qos_rec Q[2];     /* normal, high */

static void accounts_tell(void)
{
	static struct slurmdb_assoc_rec a[4];
	static struct slurmdb_user_rec u[2];
	struct accounts_lists all = { .user = u, .assoc = a, .qos = Q, .users = 2, .assocs = 4, .qoses = 2 };

	assoc(&a[0], 1, 0, "root", NULL, NO_VAL);
	assoc(&a[1], 2, 1, "phys", NULL, NO_VAL);
	for (uint32_t i = 0; i < 2; i++) {
		wire_init(&slurmdb_user_rec_desc, &u[i]);
		u[i].name = i ? "bob" : "ann";
		u[i].uid = 1000 + i;
		u[i].default_acct = "phys";
		assoc(&a[2 + i], 3 + i, 2, "phys", u[i].name, u[i].uid);
	}
	step(&W, &(struct core_event){ .kind = EV_ACCOUNTS, .accounts = &all });
}

static void nodes_register(void)
{
	static const struct record four = { "gpu", "A100", 4, NULL, CONF_GRES_FILE | CONF_GRES_TYPE };

	register_with(&W, "g1", &four, 1);
	register_with(&W, "g2", &four, 1);
}

static struct conf *conf_with(const char *keys, const char *p, const char *other)
{
	char *text = mem_printf(conf_text, keys, p, other);
	struct conf_problems problems = { 0 };
	struct conf *conf = NULL;

	if (conf_parse(text, NULL, NULL, &conf, &problems) != E_OK)
		abort();
	conf_problems_fini(&problems);
	free(text);
	return conf;
}

static void begin(const char *keys, const char *p, const char *other)
{
	world_begin_with(&W, conf_with(keys, p, other));
	qos(&Q[0], 1, "normal");
	qos(&Q[1], 2, "high");
	Q[1].priority = 10;
	accounts_tell();
	nodes_register();
}

static void edit(const char *keys, const char *p, bool restart)
{
	struct conf *old = W.conf;

	W.conf = conf_with(keys, p, "");
	if (restart)
		world_restart(&W);
	else
		step(&W, &(struct core_event){ .kind = EV_RECONFIG, .conf = W.conf });
	conf_unref(old);
}

static int update(uint32_t uid, const struct job_desc_msg *d)
{
	rpc_as(&W, uid, REQUEST_UPDATE_JOB, d);
	return reply_rc(&W);
}

static const char *text_of(uint32_t id, enum job_string s)
{
	const struct job *j = job_find(W.c, id);

	return j && job_str(j, s) ? job_str(j, s) : "";
}

static void requeue(uint32_t id)
{
	struct job_requeue_msg m;

	wire_init(&job_requeue_msg_desc, &m);
	m.step_id.job_id = id;
	rpc_as(&W, 0, REQUEST_JOB_REQUEUE, &m);
	clean(&W, id);
	tick(&W, 200);
}

/* ---- what a job gets ----------------------------------------------------- */

static const char *const sites[] = {
	"", "DefMemPerCPU=0", "DefMemPerCPU=700", "DefMemPerNode=5000", "DefMemPerGPU=2000", "DefCpuPerGPU=3 DefMemPerCPU=100",
	"DefMemPerCPU=200 MaxMemPerCPU=1000",
};
static const struct ask {
	const char *gres;
	uint64_t mem;
} asks[] = {
	{ NULL, NO_VAL64 }, { "gres/gpu:0", NO_VAL64 }, { "gres/gpu:2", NO_VAL64 }, { "gres/gpu:1", 900 }, { NULL, 3000 | MEM_PER_CPU },
};
enum route { DIRECT, MOVED, GRES_CHANGED, RECONFIGURED, RESTARTED, REQUEUED, LISTED, ROUTES };
static const char *const route_names[] = {
	"directly", "moved from another partition", "with other GPUs at first", "over a reconfigure", "over a restart",
	"requeued after an edit", "with a list of partitions",
};

/* What the job has in the end in a partition p with the options `site`; before that there were those of `was`. */
static char *given(enum route route, const struct ask *ask, const char *site, const char *was)
{
	bool edited = route == RECONFIGURED || route == RESTARTED || route == REQUEUED;
	char *other = mem_printf("%s%s", was, route == LISTED ? " State=DOWN" : ""), *got;
	struct job_desc_msg *d;
	uint32_t id;

	begin(COUNTED, edited ? was : site, other);
	d = desc(&W, true);
	d->cpus_per_task = NO_VAL16;
	d->partition = route == MOVED ? "other" : route == LISTED ? "other,p" : "p";
	d->tres_per_node = route == GRES_CHANGED ? "gres/gpu:3" : ask->gres;
	d->pn_min_memory = ask->mem;
	id = submit(&W, d);
	if (route == MOVED || route == GRES_CHANGED) {
		d = update_desc(&W, id);
		d->partition = "p";
		d->tres_per_node = route == MOVED ? NULL : ask->gres ? ask->gres : "";
		update(1000, d);
	}
	if (route == REQUEUED)
		sched(&W);
	if (edited)
		edit(COUNTED, site, route == RESTARTED);
	if (route == RESTARTED)
		nodes_register();
	if (route == REQUEUED)
		requeue(id);
	sched(&W);
	got = mem_strdup(state_of(&W, id) == JOB_RUNNING ? text_of(id, JS_TRES_ALLOC) : "nothing");
	world_end(&W);
	free(other);
	return got;
}

static void routes(void)
{
	const size_t count = sizeof(sites) / sizeof(*sites);

	for (size_t s = 0; s < count; s++)
		for (const struct ask *ask = asks; ask < asks + sizeof(asks) / sizeof(*asks); ask++) {
			char *direct = given(DIRECT, ask, sites[s], "");
			uint32_t others = 0;

			for (size_t i = count; i < ROUTES * count; i++) {
				char *got = given((enum route)(i / count), ask, sites[s], sites[i % count]);

				if (!streq(got, direct) && !others++)
					printf("# %s (%s): %s\n", route_names[i / count], sites[i % count], got);
				free(got);
			}
			ok(!others && strstr(direct, "mem=") && !strstr(direct, "mem=32000M"), "[%s] request %d has %s by every route",
			   sites[s], (int)(ask - asks), direct);
			free(direct);
		}
}

/* ---- limits -------------------------------------------------------------- */

static uint32_t job_with(uint32_t uid, const char *gres, const char *licenses, const char *qos_names)
{
	struct job_desc_msg *d;
	uint32_t id;

	W.uid = uid;
	d = desc(&W, true);
	d->tres_per_node = gres;
	d->licenses = licenses;
	d->qos = qos_names;
	id = submit(&W, d);
	sched(&W);
	return id;
}

static bool limit_holds(uint32_t id)
{
	return state_of(&W, id) == JOB_PENDING && assoc_is_limit(job_find(W.c, id)->reason);
}

static void counted_in_any_capitals(void)
{
	begin("AccountingStorageTRES=gres/gpu:a100,license/mat", "", "");
	Q[0].max_tres_pu = "gres/gpu:a100=2,license/mat=1";
	accounts_tell();
	ok(state_of(&W, job_with(1000, "gres/gpu:A100:2", "Mat", NULL)) == JOB_RUNNING, "a job has all that its user may have");
	ok(limit_holds(job_with(1000, "gres/gpu:A100:1", NULL, NULL)), "A100 counts as a100");
	ok(limit_holds(job_with(1000, NULL, "Mat", NULL)), "and Mat as mat");
	world_end(&W);
}

static void counted_since_an_edit(bool restart)
{
	uint32_t id;

	begin("", "", "");
	id = job_with(1000, "gres/gpu:2", NULL, NULL);
	edit(COUNTED, "", restart);
	Q[0].max_tres_pu = "gres/gpu=2";
	accounts_tell();
	ok(state_of(&W, id) == JOB_RUNNING && limit_holds(job_with(1000, "gres/gpu:1", NULL, NULL)),
	   "GPUs of a running job count from the %s on that names them", restart ? "start" : "reconfigure");
	world_end(&W);
}

/* Whole nodes have more GPUs than its user may have. */
static void never_keeps_nothing(bool het)
{
	struct job_desc_msg part[2], *d;
	uint32_t behind;

	begin(COUNTED, "", "");
	Q[0].max_tres_pu = "gres/gpu=2";
	accounts_tell();
	W.uid = 1001;
	d = desc(&W, true);
	d->min_nodes = d->min_cpus = d->num_tasks = 2;
	submit(&W, d);
	W.uid = 1000;
	part[0] = part[1] = *desc(&W, true);
	part[het].shared = JOB_SHARED_NONE;
	if (het)
		rpc_as(&W, 1000, REQUEST_SUBMIT_BATCH_HET_JOB, &(struct job_desc_list_msg){ .cnt = 2, .tmp_msg = part });
	else
		submit(&W, part);
	ok(reply(&W, RESPONSE_SUBMIT_BATCH_JOB), "a%s job for a whole node is taken", het ? " heterogeneous" : "");
	W.uid = 1001;
	d = desc(&W, true);
	d->min_nodes = d->min_cpus = d->num_tasks = 2;
	d->time_limit = 100;
	behind = submit(&W, d);
	sched(&W);
	ok(state_of(&W, behind) == JOB_RUNNING, "no node is kept for it");
	world_end(&W);
}

static void several_qos(void)
{
	begin("", "", "");
	Q[1].max_jobs_pu = 0;
	Q[1].max_submit_jobs_pu = 2;
	accounts_tell();
	for (int i = 0; i < 2; i++)
		ok(streq(text_of(job_with(1000, NULL, NULL, "normal,high,normal"), JS_QOS), "normal"), "a job runs in its second QOS");
	world_restart(&W);
	ok(!job_with(1000, NULL, NULL, "normal,high"), "and counts as submitted in the first");
	ok(job_with(1000, NULL, NULL, "normal"), "which is nothing to jobs of the second");
	world_end(&W);
}

/* `other` never takes the job, and in p it waits for its user's other job. */
static void limit_before_partition(const char *conf, const char *other, const char *parts)
{
	struct job_desc_msg *d;
	uint32_t id;

	begin(conf, "", other);
	Q[0].max_jobs_pu = 1;
	accounts_tell();
	job_with(1000, NULL, NULL, NULL);
	d = desc(&W, true);
	d->partition = parts;
	d->min_nodes = d->min_cpus = d->num_tasks = 2;
	d->time_limit = 100;
	id = submit(&W, d);
	sched(&W);
	ok(streq(assoc_reason_name(job_find(W.c, id)->reason), "QOSMaxJobsPerUserLimit"),
	   "in %s with %s a job tells the limit that it waits for", parts, other);
	world_end(&W);
}

/* ---- updates ------------------------------------------------------------- */

static void refused_update(void)
{
	struct job_desc_msg *d;
	uint32_t id;

	begin(COUNTED ",license/mat", "", "");
	d = desc(&W, true);
	d->tres_per_node = "gres/gpu:1";
	d->licenses = "Mat:1";
	id = submit(&W, d);
	d = update_desc(&W, id);
	d->tres_per_node = "gres/gpu:3";
	d->licenses = "Mat:4";
	d->time_limit = 5000;
	ok(update(1000, d) == E_ACCESS_DENIED, "an update is refused for its time");
	sched(&W);
	ok(strstr(text_of(id, JS_TRES_ALLOC), "gres/gpu=1,license/mat=1"), "its gres and licenses do not count: %s",
	   text_of(id, JS_TRES_ALLOC));
	world_end(&W);
}

static void tasks_follow_gpus(void)
{
	struct job_desc_msg *d;
	uint32_t id;

	begin(COUNTED, "", "");
	d = desc(&W, true);
	d->tres_per_job = "gres/gpu:2";
	d->ntasks_per_tres = 2;
	d->num_tasks = d->min_cpus = 4;
	id = submit(&W, d);
	d = update_desc(&W, id);
	d->tres_per_job = "gres/gpu:3";
	update(1000, d);
	sched(&W);
	ok(streq(text_of(id, JS_TRES_ALLOC), "cpu=6,mem=1800M,node=1,billing=6,gres/gpu=3"),
	   "with --ntasks-per-gpu another GPU brings its tasks: %s", text_of(id, JS_TRES_ALLOC));
	world_end(&W);
}

/* Four tasks whose GPUs are named in two ways, and an update of one of the numbers. */
static void gpus_of_tasks(void)
{
	static const struct {
		const char *job, *node, *task;          /* submitted */
		uint16_t per_gpu;
		uint32_t new_tasks, new_nodes;
		const char *new_job, *new_task;
		int rc;
		uint32_t has_tasks, has_gpus;
	} row[] = {
		{ .job = "gres/gpu:4", .task = "gres/gpu:1", .new_tasks = 2, .has_tasks = 2, .has_gpus = 2 },
		{ .job = "gres/gpu:4", .task = "gres/gpu:1", .new_tasks = 6, .has_tasks = 6, .has_gpus = 6 },
		{ .job = "gres/gpu:4", .task = "gres/gpu:1", .new_job = "gres/gpu:6", .has_tasks = 6, .has_gpus = 6 },
		{ .job = "gres/gpu:4", .task = "gres/gpu:1", .new_job = "gres/gpu:3", .has_tasks = 3, .has_gpus = 3 },
		{ .job = "gres/gpu:4", .task = "gres/gpu:1", .new_task = "gres/gpu:2", .has_tasks = 4, .has_gpus = 8 },
		{ .job = "gres/gpu:2", .per_gpu = 2, .new_tasks = 2, .has_tasks = 2, .has_gpus = 2 },
		{ .job = "gres/gpu:2", .per_gpu = 2, .new_task = "gres/gpu:1", .has_tasks = 4, .has_gpus = 4 },
		{ .job = "gres/gpu:2", .per_gpu = 2, .new_nodes = 3, .rc = E_INVALID_GRES, .has_tasks = 4, .has_gpus = 2 },
		{ .node = "gres/gpu:2", .per_gpu = 2, .new_nodes = 2, .has_tasks = 8, .has_gpus = 4 },
		{ .per_gpu = 2, .new_tasks = 6, .has_tasks = 6, .has_gpus = 3 },
		{ .per_gpu = 2, .new_tasks = 3, .rc = E_INVALID_GRES, .has_tasks = 4, .has_gpus = 2 },
	};

	for (size_t i = 0; i < sizeof(row) / sizeof(*row); i++) {
		struct job_desc_msg *d;
		char gpus[24];
		uint32_t id;
		int rc;

		begin(COUNTED, "", "");
		d = desc(&W, true);
		d->tres_per_job = row[i].job;
		d->tres_per_node = row[i].node;
		d->tres_per_task = row[i].task;
		d->ntasks_per_tres = row[i].per_gpu ? row[i].per_gpu : NO_VAL16;
		d->num_tasks = d->min_cpus = 4;
		id = submit(&W, d);
		d = update_desc(&W, id);
		d->num_tasks = row[i].new_tasks ? row[i].new_tasks : NO_VAL;
		d->min_nodes = d->max_nodes = row[i].new_nodes ? row[i].new_nodes : NO_VAL;
		d->tres_per_job = row[i].new_job;
		d->tres_per_task = row[i].new_task;
		rc = update(1000, d);
		sched(&W);
		snprintf(gpus, sizeof(gpus), "gres/gpu=%u", row[i].has_gpus);
		ok(rc == row[i].rc && job_find(W.c, id)->num_tasks == row[i].has_tasks && strstr(text_of(id, JS_TRES_REQ), gpus) &&
		   strstr(text_of(id, JS_TRES_ALLOC), gpus), "row %zu: %u tasks ask for and have %s: error %d, %s, %s", i, row[i].has_tasks,
		   gpus, rc, text_of(id, JS_TRES_REQ), text_of(id, JS_TRES_ALLOC));
		world_end(&W);
	}
}

static void named_cpus_stay(void)
{
	struct job_desc_msg *d;
	uint32_t id;

	begin(COUNTED, "", "");
	d = desc(&W, true);
	d->num_tasks = NO_VAL;
	id = submit(&W, d);
	d = update_desc(&W, id);
	d->min_cpus = 24;
	update(1000, d);
	d = update_desc(&W, id);
	d->min_nodes = d->max_nodes = 1;
	update(1000, d);
	sched(&W);
	ok(state_of(&W, id) == JOB_PENDING && job_find(W.c, id)->min_cpus == 24, "a job does not start with less than the NumCPUs that were named");
	world_end(&W);
}

static void denied_by_new_size(void)
{
	static const struct { uint32_t cpus, minutes, new_cpus, new_minutes; const char *gres; int rc; } row[] = {
		{ 8, 100, 2, 10, NULL, E_OK }, { 2, 10, 8, 10, NULL, E_ACCOUNTING_POLICY },
		{ 2, 10, 2, 100, NULL, E_ACCOUNTING_POLICY }, { 2, 10, 2, 10, "gres/gpu:2", E_ACCOUNTING_POLICY },
		{ 2, 100, 2, NO_VAL, NULL, E_OK }, { 8, 10, 8, NO_VAL, NULL, E_ACCOUNTING_POLICY },
	};

	begin(COUNTED, "", "");
	Q[1].flags = QOS_DENY_LIMIT;
	Q[1].max_tres_pj = "1=4,gres/gpu=1";
	Q[1].max_wall_pj = 60;
	accounts_tell();
	for (size_t i = 0; i < sizeof(row) / sizeof(*row); i++) {
		struct job_desc_msg *d = desc(&W, true);

		d->min_cpus = row[i].cpus;
		d->time_limit = row[i].minutes;
		d = update_desc(&W, submit(&W, d));
		d->qos = "high";
		d->min_cpus = row[i].new_cpus;
		d->time_limit = row[i].new_minutes;
		d->tres_per_node = row[i].gres;
		ok(update(1000, d) == row[i].rc, "DenyOnLimit goes by what an update makes of the job, row %zu", i);
	}
	world_end(&W);
}

static void task_counts_once(void)
{
	struct job_desc_msg *d;
	char task[40];

	begin("", "", "");
	Q[0].max_submit_jobs_pu = Q[1].max_submit_jobs_pu = 3;
	Q[1].flags = QOS_DENY_LIMIT;
	Q[1].max_wall_pj = 1;
	accounts_tell();
	d = desc(&W, true);
	d->array_inx = "1-3";
	snprintf(task, sizeof(task), "%u_2", submit(&W, d));
	d = update_desc(&W, NO_VAL);
	d->job_id_str = task;
	d->qos = "high";
	d->time_limit = 5;
	update(1000, d);
	ok(streq(job_str(W.c->job_last, JS_QOS), "normal"), "a task of a full array is within the limits, and has to stay so");
	task[strlen(task) - 1] = '3';
	update(0, d);
	ok(streq(job_str(W.c->job_last, JS_QOS), "high"), "an operator may move one, as any other job");
	world_end(&W);
}

static void again_at_once(void)
{
	const struct kill_job_msg *order;
	const struct effect *launch;
	struct job_desc_msg *d;
	int64_t revoked;
	uint32_t id;

	begin("", "", "");
	id = job_with(1000, NULL, NULL, NULL);
	tick(&W, 30);
	rpc_as(&W, 0, REQUEST_JOB_REQUEUE, &(struct job_requeue_msg){ .step_id.job_id = id });
	order = find_effect(&W, EFF_NODES, REQUEST_TERMINATE_JOB)->body;
	revoked = order->time;
	clean(&W, id);
	d = update_desc(&W, id);
	d->begin_time = W.now;
	update(0, d);
	sched(&W);
	launch = find_effect(&W, EFF_NODES, REQUEST_BATCH_JOB_LAUNCH);
	ok(launch && ((const struct batch_job_launch_msg *)launch->body)->cred.cred.ctime > revoked,
	   "a job that starts in the second of its requeue has a credential that its node takes");
	world_end(&W);
}

/* ---- what a start must not lose ------------------------------------------ */

static void closed_partition(void)
{
	struct update_partition_msg m;

	begin("", "AllowGroups=\"\"", "");
	part_unchanged(&m);
	m.name = "p";
	m.max_time = 100;
	rpc_as(&W, 0, REQUEST_UPDATE_PARTITION, &m);
	world_restart(&W);
	ok(state_of(&W, job_with(1000, NULL, NULL, NULL)) == JOB_PENDING, "an empty AllowGroups lets no user in, also after a start");
	edit("", "", true);
	ok(state_of(&W, job_with(1000, NULL, NULL, NULL)) == JOB_RUNNING, "until it leaves slurm.conf");
	world_end(&W);
}

static uint32_t priority_of(uint32_t id)
{
	return job_find(W.c, id)->priority;
}

/* Two nodes of 16 CPUs: a node is half of the cluster, and so are its CPUs. */
static void size_as_it_will_be(void)
{
	static const char keys[] = "PriorityType=priority/multifactor\nPriorityWeightJobSize=6400\nPriorityCalcPeriod=1";
	struct job_desc_msg *d;
	uint32_t whole, small;

	begin(keys, "", "");
	d = desc(&W, true);
	d->min_nodes = d->min_cpus = 2;
	d->shared = JOB_SHARED_NONE;
	submit(&W, d);
	sched(&W);
	small = submit(&W, desc(&W, true));
	d = desc(&W, true);
	d->shared = JOB_SHARED_NONE;
	whole = submit(&W, d);
	ok(priority_of(small) == 1700 && priority_of(whole) == 1700, "new jobs are weighed by the CPUs that they ask for");
	tick(&W, 61);
	ok(priority_of(small) == 1700 && priority_of(whole) == 3200, "after a period --exclusive weighs as a whole node: %u", priority_of(whole));
	edit(keys, "OverSubscribe=EXCLUSIVE", false);
	tick(&W, 1);
	ok(priority_of(small) == 3200, "so does any job when its partition gives whole nodes: %u", priority_of(small));
	edit(keys, "", true);
	tick(&W, 61);
	ok(priority_of(small) == 1700 && priority_of(whole) == 3200, "and both are found again after a restart");
	world_end(&W);
}

static void stays_suspended(void)
{
	struct suspend_msg m;
	struct job_desc_msg *d;
	uint32_t id;

	begin("PreemptType=preempt/partition_prio\nPreemptMode=REQUEUE", "", "");
	id = job_with(1000, NULL, NULL, NULL);
	wire_init(&suspend_msg_desc, &m);
	m.op = SUSPEND_JOB;
	m.step_id.job_id = id;
	rpc_as(&W, 0, REQUEST_SUSPEND, &m);
	d = update_desc(&W, id);
	d->priority = INFINITE;
	update(0, d);
	world_restart(&W);
	sched(&W);
	ok(state_of(&W, id) == JOB_SUSPENDED, "neither a release nor a start resumes what an administrator has suspended");
	world_end(&W);
}

static void array_stays_one(void)
{
	struct job_desc_msg *d;
	char after[40];
	uint32_t id;

	begin("", "", "");
	id = job_with(1000, NULL, NULL, NULL);
	snprintf(after, sizeof(after), "aftercorr:%u", id);
	d = desc(&W, true);
	d->array_inx = "1-3000";
	d->dependency = after;
	submit(&W, d);
	batch_complete(&W, id, 0);
	clean(&W, id);
	tick(&W, 1);
	sched(&W);
	ok(W.c->job_count < 100 && W.c->stats.started == 33, "tasks that are all free at once start without %u records", 3000);
	world_end(&W);
}

/* MaxMemPerCPU turns memory into CPUs: the job has all that it asked for, in one partition as in several. */
static void memory_as_cpus(const char *partitions)
{
	struct job_desc_msg *d;
	uint32_t id;

	begin("MaxMemPerCPU=1500", "MaxCPUsPerNode=6", "MaxCPUsPerNode=6");
	d = desc(&W, true);
	d->partition = partitions;
	d->num_tasks = NO_VAL;
	d->pn_min_cpus = 3;
	d->pn_min_memory = 2500 | MEM_PER_CPU;
	id = submit(&W, d);
	sched(&W);
	ok(strstr(text_of(id, JS_TRES_ALLOC), "cpu=6,mem=7500M"), "-p %s: --mincpus has the memory of each CPU: %s", partitions,
	   text_of(id, JS_TRES_ALLOC));
	batch_complete(&W, id, 0);
	clean(&W, id);
	d = desc(&W, true);
	d->partition = partitions;
	d->min_nodes = NO_VAL;
	d->num_tasks = d->min_cpus = 8;
	d->bitflags = JOB_NTASKS_SET;
	d->pn_min_memory = 8192;
	id = submit(&W, d);
	sched(&W);
	ok(strstr(text_of(id, JS_TRES_ALLOC), "cpu=12,mem=16G"), "-p %s: tasks beyond MaxCPUsPerNode go to a second node: %s", partitions,
	   text_of(id, JS_TRES_ALLOC));
	world_end(&W);
}

int main(void)
{
	routes();
	counted_in_any_capitals();
	counted_since_an_edit(false);
	counted_since_an_edit(true);
	never_keeps_nothing(false);
	never_keeps_nothing(true);
	several_qos();
	limit_before_partition("", "MaxNodes=1", "p,other");
	limit_before_partition("", "MaxNodes=1", "other,p");
	limit_before_partition("SchedulerType=sched/builtin", "MaxTime=60", "p,other");
	limit_before_partition("", "State=DOWN", "p,other");
	refused_update();
	tasks_follow_gpus();
	gpus_of_tasks();
	named_cpus_stay();
	denied_by_new_size();
	task_counts_once();
	again_at_once();
	closed_partition();
	size_as_it_will_be();
	stays_suspended();
	array_stays_one();
	memory_as_cpus("p");
	memory_as_cpus("p,other");
	return tap_done();
}
