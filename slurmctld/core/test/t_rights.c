/* SPDX-License-Identifier: Apache-2.0
 *
 * What a user may not do to the cluster or to others: priorities, partitions, the
 * words that programs are given, and requests that cost more than they are worth. */
#include <errno.h>

#include "slurmctld/core/test/world.h"
#include "wire/base/strbuf.h"
#include "wire/proto/job.h"
#include "wire/proto/step.h"

static const char conf_text[] =
	"ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\n"
	"SelectTypeParameters=CR_Core\nMailProg=/bin/mail\nMaxArraySize=1000001\n"
	"MaxJobCount=100000\nPriorityType=priority/%s\nPriorityWeightAge=100000\n"
	"PriorityMaxAge=1-0\nPrivateData=jobs\nJobCompType=jobcomp/filetxt\n"
	"SchedulerParameters=enable_user_top\n"
	"NodeName=c[1-4] CPUs=4 RealMemory=4000\n"
	"PartitionName=short Nodes=c[1-2] Default=YES MaxTime=7200\n"
	"PartitionName=rooty Nodes=c[3-4] RootOnly=YES\n"
	"PartitionName=hosts Nodes=c[3-4] AllocNodes=front\n"
	"PartitionName=resv Nodes=c[3-4] ReqResv=YES\n";

static void begin(struct world *w, const char *priority)
{
	char text[2048];

	(void)snprintf(text, sizeof text, conf_text, priority);
	world_begin(w, text);
	register_all(w);
}

static struct job_desc_msg *change(struct world *w, uint32_t job_id)
{
	struct job_desc_msg *d = desc(w, false);

	d->min_nodes = d->min_cpus = d->num_tasks = d->time_limit = d->nice = NO_VAL;
	d->cpus_per_task = d->reboot = d->immediate = NO_VAL16;
	d->name = d->work_dir = d->std_out = d->alloc_node = NULL;
	d->step_id.job_id = job_id;
	return d;
}

static int updated(struct world *w, const struct job_desc_msg *d)
{
	rpc_as(w, w->uid, REQUEST_UPDATE_JOB, d);
	return reply_rc(w);
}

/* A job that waits: the node is full. */
static uint32_t waiting(struct world *w, const char *name)
{
	struct job_desc_msg *d = desc(w, true);

	d->name = name;
	d->begin_time = w->now + 86400 * 7;
	return submit(w, d);
}

/* ---- partitions -------------------------------------------------------- */

static void partitions(void)
{
	static const char *const alone[] = { "rooty", "hosts", "resv" };
	static const char *const lists[] = { "short,rooty", "short,hosts", "short,resv" };
	struct job_desc_msg *d;
	struct job *j;
	struct world w;
	uint32_t id;

	begin(&w, "basic");
	id = waiting(&w, "a");
	for (size_t i = 0; i < sizeof alone / sizeof *alone; i++) {
		d = change(&w, id);
		d->partition = alone[i];
		ok(updated(&w, d) == E_ACCESS_DENIED, "a job may not go to %s: %d", alone[i],
		   reply_rc(&w));
		ok(streq(job_str(job_find(w.c, id), JS_PARTITION), "short"), "... and stays");
		d = desc(&w, true);
		d->partition = alone[i];
		ok(!submit(&w, d) && reply_rc(&w) == E_ACCESS_DENIED, "nor begin there");
	}
	/* Beside one that it may use it is only passed over: while that is down the job waits. */
	part_find(w.c, "short")->state_up = PARTITION_DOWN;
	for (size_t i = 0; i < sizeof lists / sizeof *lists; i++) {
		d = desc(&w, true);
		d->partition = lists[i];
		id = submit(&w, d);
		sched(&w);
		ok(id && job_is_pending(job_find(w.c, id)), "no start in the second of %s", lists[i]);
	}
	part_find(w.c, "short")->state_up = PARTITION_UP;
	w.c->wants_sched = true;
	sched_nodes_changed(w.c);
	sched(&w);
	ok(job_is_running(job_find(w.c, id)) && streq(job_find(w.c, id)->part->name, "short"),
	   "but in the first");
	/* Rights that change while it waits, or that somebody else gave it */
	d = desc(&w, true);
	id = submit(&w, d);
	j = job_find(w.c, id);
	j->part->flags |= PART_FLAG_ROOT_ONLY;
	sched(&w);
	ok(job_is_pending(j) && j->reason == WAIT_PART_CONFIG, "no start where it may not run");
	j->part->flags &= ~PART_FLAG_ROOT_ONLY;
	w.c->wants_sched = true;
	sched_nodes_changed(w.c);
	sched(&w);
	ok(job_is_running(j), "it starts where it may");
	world_end(&w);
}

static const char rank_conf[] =
	"ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\n"
	"SelectTypeParameters=CR_Core\nPriorityType=priority/%s\nPriorityWeightPartition=1000\n"
	"EnforcePartLimits=%s\nNodeName=c[1-4] CPUs=4 RealMemory=4000\n"
	"PartitionName=short Nodes=c1 Default=YES\n"
	"PartitionName=rooty Nodes=c[1-4] RootOnly=YES PriorityTier=9 PriorityJobFactor=9\n"
	"PartitionName=group Nodes=c[2-4] AllowGroups=users PriorityTier=9\n";

static uint32_t submit_to(struct world *w, uint32_t uid, const char *parts)
{
	struct job_desc_msg *d;
	uint32_t id;

	w->uid = uid;
	d = desc(w, true);
	d->min_cpus = d->num_tasks = 4;
	d->partition = parts;
	id = submit(w, d);
	w->uid = 1000;
	return id;
}

/* A partition that one may not use gives a job neither its rank nor its nodes. */
static void no_rank_without_right(const char *type)
{
	uint32_t run, first, second, root;
	char text[2048];
	struct world w;

	(void)snprintf(text, sizeof text, rank_conf, type, "NO");
	world_begin(&w, text);
	register_all(&w);
	run = submit_to(&w, 1000, "short");
	sched(&w);
	first = submit_to(&w, 1000, "short");
	second = submit_to(&w, 1001, "short,rooty");
	sched(&w);
	root = submit_to(&w, 0, "group");
	sched(&w);
	ok(job_is_running(job_find(w.c, root)), "%s: it keeps no nodes of others", type);
	batch_complete(&w, run, 0);
	clean(&w, run);
	sched(&w);
	ok(job_is_running(job_find(w.c, first)) && job_is_pending(job_find(w.c, second)),
	   "%s: nor does it pass who was first", type);
	part_find(w.c, "rooty")->flags &= ~PART_FLAG_ROOT_ONLY;
	part_find(w.c, "rooty")->gen++;
	sched_nodes_changed(w.c);
	w.c->wants_sched = true;
	sched(&w);
	ok(job_is_running(job_find(w.c, second)), "%s: it starts there when it may", type);
	world_end(&w);
}

/* Groups are limits of a partition: they are enforced as the others are. */
static void groups_are_limits(void)
{
	static const struct {
		const char *enforce, *parts;
		bool taken;
	} all[] = {
		{ "NO", "group", true }, { "NO", "short,group", true }, { "ANY", "short,group", true },
		{ "ANY", "group", false }, { "ALL", "short,group", false }, { "ALL", "group", false },
	};

	for (size_t i = 0; i < sizeof all / sizeof *all; i++) {
		char text[2048];
		struct world w;
		uint32_t id;

		(void)snprintf(text, sizeof text, rank_conf, "basic", all[i].enforce);
		world_begin(&w, text);
		register_all(&w);
		step(&w, &(struct core_event){ .kind = EV_GROUPS, .part = part_find(w.c, "group")->index });
		id = submit_to(&w, 1000, all[i].parts);
		ok(all[i].taken ? id != 0 : !id && reply_rc(&w) == E_JOB_MISSING_REQUIRED_PARTITION_GROUP,
		   "EnforcePartLimits=%s, -p %s", all[i].enforce, all[i].parts);
		sched(&w);
		ok(!id || job_is_running(job_find(w.c, id)) == (strchr(all[i].parts, ',') != NULL),
		   "... and starts only where it may");
		world_end(&w);
	}
}

/* What an administrator holds while it runs is his to release when it waits again. */
static void hold_of_a_running_job(void)
{
	struct job_requeue_msg m;
	struct job_desc_msg *d;
	struct world w;
	uint32_t id;

	begin(&w, "basic");
	id = submit(&w, desc(&w, true));
	sched(&w);
	job_find(w.c, id)->reason = WAIT_PROLOG;
	d = change(&w, id);
	d->priority = 0;
	rpc_as(&w, 0, REQUEST_UPDATE_JOB, d);
	wire_init(&job_requeue_msg_desc, &m);
	m.step_id.job_id = id;
	m.step_id.step_id = NO_VAL;
	rpc_as(&w, w.uid, REQUEST_JOB_REQUEUE, &m);
	clean(&w, id);
	d = change(&w, id);
	d->priority = INFINITE;
	ok(job_is_pending(job_find(w.c, id)) && updated(&w, d) == E_ACCESS_DENIED && !job_find(w.c, id)->priority,
	   "its owner does not release it: %d", reply_rc(&w));
	rpc_as(&w, 0, REQUEST_UPDATE_JOB, d);
	ok(job_find(w.c, id)->priority, "an administrator does");
	world_end(&w);
}

/* ---- priority ---------------------------------------------------------- */

static void nice_there_and_back(const char *type)
{
	struct job_desc_msg *d;
	struct world w;
	uint32_t first, own, before;

	begin(&w, type);
	first = waiting(&w, "other");
	own = waiting(&w, "own");
	before = job_find(w.c, own)->priority;
	for (uint32_t nice = 1000000; nice; nice = nice < 2000000000 ? nice * 2000 : 0) {
		d = change(&w, own);
		d->nice = NICE_OFFSET + (nice < 2147483000 ? nice : 2147483000);
		updated(&w, d);
		d->nice = NICE_OFFSET;
		ok(updated(&w, d) == E_OK && job_find(w.c, own)->priority <= before,
		   "%s: nice there and back: %u, was %u", type, job_find(w.c, own)->priority, before);
	}
	ok(job_find(w.c, own)->priority <= job_find(w.c, first)->priority, "not before the first");
	world_end(&w);
}

static void top(void)
{
	struct top_job_msg m;
	struct world w;
	uint32_t id[3], most = 0, now = 0;
	char text[16];

	begin(&w, "basic");
	for (int i = 0; i < 3; i++) {
		id[i] = waiting(&w, "x");
		most = job_find(w.c, id[i])->priority > most ? job_find(w.c, id[i])->priority : most;
	}
	wire_init(&top_job_msg_desc, &m);
	m.job_id_str = text;
	for (int i = 0; i < 100; i++) {
		(void)snprintf(text, sizeof text, "%u", id[2 - i % 2]);
		rpc_as(&w, w.uid, REQUEST_TOP_JOB, &m);
	}
	for (int i = 0; i < 3; i++)
		now = job_find(w.c, id[i])->priority > now ? job_find(w.c, id[i])->priority : now;
	ok(now == most && job_find(w.c, id[1])->priority == most,
	   "top orders a user's own jobs: %u, at most %u", now, most);
	world_end(&w);
}

static void age(void)
{
	struct world w;
	struct job_desc_msg *d;
	struct job *j;
	uint32_t young;

	begin(&w, "multifactor");
	d = desc(&w, true);
	d->partition = "short";
	d->min_nodes = 2;
	d->min_cpus = d->num_tasks = 8;
	d->time_limit = 7000;
	ok(submit(&w, d), "one that takes all");
	sched(&w);
	j = job_find(w.c, submit(&w, d));
	young = j->priority;
	tick(&w, 43200);
	ok(j->priority >= young + 49000 && j->priority <= young + 51000,
	   "half of PriorityMaxAge is half of the weight: %u, was %u", j->priority, young);
	world_end(&w);
}

/* ---- words ------------------------------------------------------------- */

static void words(void)
{
	static const char *const bad[] = { "--exec=/bin/sh", "-F", "|sh", "/tmp/x", "a,-b",
					   "a\nBcc: b", " -x" };
	struct job_desc_msg *d;
	const struct effect *e;
	struct world w;
	uint32_t id;
	struct job *j;

	begin(&w, "basic");
	for (size_t i = 0; i < sizeof bad / sizeof *bad; i++) {
		d = desc(&w, true);
		d->mail_user = bad[i];
		ok(!submit(&w, d) && reply_rc(&w) == EINVAL, "no mail to case %zu", i);
	}
	ok(mail_address_valid("alice") && mail_address_valid("a.b+c@x-y.org,o'brien@z"), "to people");
	ok(mail_address_harmless("a@b;x") && !mail_address_valid("a@b;x"), "what is no address gets no mail, and costs no job");
	d = desc(&w, true);
	d->mail_user = "a@b";
	d->mail_type = MAIL_BEGIN;
	d->name = "x\nBcc: you \1u0\1";
	j = job_find(w.c, submit(&w, d));
	sched(&w);
	e = find_effect(&w, EFF_RUN, 0);
	ok(e && !strchr(e->argv[2], '\n') && streq(e->argv[3], "a@b"), "a name is no header: %s",
	   e ? e->argv[2] : "no mail");
	node_answer(&w, job_str(j, JS_BATCH_HOST), REQUEST_BATCH_JOB_LAUNCH, j->id, E_OK, 0);
	batch_complete(&w, j->id, 0);
	e = find_effect(&w, EFF_COMPLETED, 0);
	ok(e && !strchr(e->text, '\n') && !strstr(e->text, "you \1"), "nor a second record");
	d = desc(&w, true);
	d->array_inx = "3";
	id = submit(&w, d);
	sched(&w);
	j = job_find(w.c, id);
	node_answer(&w, job_str(j, JS_BATCH_HOST), REQUEST_BATCH_JOB_LAUNCH, j->id, E_OK, 0);
	batch_complete(&w, j->id, 0);
	e = find_effect(&w, EFF_COMPLETED, 0);
	ok(e && strstr(e->text, arena_printf(&w.c->record_mem, "\1 ArrayJobId=%u ArrayTaskId=3 DerivedExitCode=", id)),
	   "a task is told by its number: %s", e ? e->text : "");
	world_end(&w);
}

/* ---- cost -------------------------------------------------------------- */

/* The answer is the test: each of these took minutes, and the limit of time of the
 * test programs would end this one. */
static void long_requests(void)
{
	struct kill_jobs_msg k;
	struct job_desc_msg *d;
	struct strbuf dep = { 0 };
	struct world w;
	const char **names = mem_alloc(200000 * sizeof *names);
	uint32_t id, array;

	begin(&w, "basic");
	id = waiting(&w, "first");
	d = desc(&w, true);
	d->array_inx = "0-9999";
	d->begin_time = w.now + 86400;
	array = submit(&w, d);
	ok(array, "an array");

	strbuf_printf(&dep, "after:%u", id);
	for (uint32_t i = 1; dep.len < 130000; i++)
		strbuf_printf(&dep, ":%u+%u", id, i);
	d = desc(&w, true);
	d->dependency = dep.s;
	id = submit(&w, d);
	ok(id && strlen(job_str(job_find(w.c, id), JS_DEPENDENCY)) < 100,
	   "one job is one dependency: %.100s", job_str(job_find(w.c, id), JS_DEPENDENCY));
	d->dependency = "afterok:1000(";
	ok(!submit(&w, d) && reply_rc(&w) == E_DEPENDENCY, "an open bracket has no end");
	d->dependency = "after:1_[0-1000000]:1_[0-1000000]";
	ok(!submit(&w, d) && reply_rc(&w) == E_DEPENDENCY, "a short text with a long meaning");
	strbuf_fini(&dep);

	wire_init(&kill_jobs_msg_desc, &k);
	k.signal = 10;
	k.state = k.user_id = NO_VAL;
	k.jobs_array = names;
	k.jobs_array_count = 200000;
	for (uint32_t i = 0; i < k.jobs_array_count; i++)
		names[i] = "2_[0-9999]";
	rpc_as(&w, w.uid, REQUEST_KILL_JOBS, &k);
	ok(reply_rc(&w) == E2BIG, "200,000 times an array: %d", reply_rc(&w));
	for (uint32_t i = 0; i < k.jobs_array_count; i++)
		names[i] = "1";
	rpc_as(&w, w.uid, REQUEST_KILL_JOBS, &k);
	ok(reply(&w, RESPONSE_KILL_JOBS), "200,000 times a job is once");
	free(names);
	world_end(&w);
}

/* Numbers that stand for much work. */
static void large_numbers(void)
{
	struct job_step_create_request_msg s;
	struct job_desc_list_msg het;
	struct job_desc_msg *d;
	struct world w;
	uint32_t id;

	begin(&w, "basic");
	d = desc(&w, true);
	d->num_tasks = 4000000000u;
	d->overcommit = 1;
	d->min_cpus = 1;
	id = submit(&w, d);
	sched(&w);
	ok(!id || job_find(w.c, id), "a job of four thousand million tasks is looked at: %d", reply_rc(&w));
	id = submit(&w, desc(&w, true));
	sched(&w);
	wire_init(&job_step_create_request_msg_desc, &s);
	s.step_id.job_id = id;
	s.step_id.step_id = NO_VAL;
	s.user_id = w.uid;
	s.min_nodes = s.max_nodes = s.cpu_count = 1;
	s.num_tasks = 4000000000u;
	s.flags = SSF_OVERCOMMIT;
	s.name = "many";
	s.host = "login";
	s.task_dist = DIST_BLOCK;
	s.plane_size = s.relative = s.resv_port_cnt = s.ntasks_per_tres = s.threads_per_core = NO_VAL16;
	s.ntasks_per_core = INFINITE16;
	s.time_limit = NO_VAL;
	rpc_as(&w, w.uid, REQUEST_JOB_STEP_CREATE, &s);
	ok(reply_rc(&w) == E_BAD_TASK_COUNT, "a step has at most MaxTasksPerNode: %d", reply_rc(&w));
	wire_init(&job_desc_list_msg_desc, &het);
	het.cnt = 10000;
	het.tmp_msg = mem_alloc(het.cnt * sizeof *het.tmp_msg);
	for (uint32_t i = 0; i < het.cnt; i++) {
		het.tmp_msg[i] = *desc(&w, true);
		het.tmp_msg[i].req_nodes = "c1";
	}
	rpc_as(&w, w.uid, REQUEST_SUBMIT_BATCH_HET_JOB, &het);
	ok(reply_rc(&w) == E2BIG, "10,000 components: %d", reply_rc(&w));
	free(het.tmp_msg);
	world_end(&w);
}

static void kill_comment(void)
{
	struct kill_jobs_msg k;
	const char *name = "1";
	struct world w;

	begin(&w, "basic");
	waiting(&w, "secret");
	wire_init(&kill_jobs_msg_desc, &k);
	k.signal = 9;
	k.state = k.user_id = NO_VAL;
	k.jobs_array = &name;
	k.jobs_array_count = 1;
	k.admin_comment = "by the admin";
	rpc_as(&w, w.uid, REQUEST_KILL_JOBS, &k);
	ok(reply_rc(&w) == E_USER_ID_MISSING && job_is_pending(job_find(w.c, 1)),
	   "AdminComment is no user's");
	k.admin_comment = NULL;
	k.job_name = "guess";
	rpc_as(&w, 4711, REQUEST_KILL_JOBS, &k);
	ok(reply(&w, RESPONSE_KILL_JOBS) &&
	   !strstr(((const struct kill_jobs_resp_msg *)reply(&w, RESPONSE_KILL_JOBS))->items[0].error_msg,
		   "secret"), "nor does the answer tell a stranger the job's name");
	world_end(&w);
}

/* ---- private jobs, long arguments --------------------------------------- */

static void private_jobs(void)
{
	static const uint16_t types[] = { REQUEST_JOB_ALLOCATION_INFO, REQUEST_JOB_END_TIME };
	struct job_alloc_info_msg m;
	struct job_ready_msg r;
	struct world w;
	uint32_t id;

	begin(&w, "basic");
	id = submit(&w, desc(&w, true));
	sched(&w);
	wire_init(&job_alloc_info_msg_desc, &m);
	wire_init(&job_ready_msg_desc, &r);
	m.step_id.job_id = r.step_id.job_id = id;
	for (size_t i = 0; i < sizeof types / sizeof *types; i++) {
		rpc_as(&w, 4711, types[i], &m);
		ok(reply_rc(&w) == E_ACCESS_DENIED, "%s is not for others", wire_type_name(types[i]));
		rpc_as(&w, w.uid, types[i], &m);
		ok(reply_rc(&w) == -999, "... but for the owner");
	}
	rpc_as(&w, 4711, REQUEST_JOB_READY, &r);
	ok(reply_rc(&w) == E_INVALID_JOB_ID, "nor is its state, and they are told so that they do not ask again");
	world_end(&w);
}

static void long_arguments(void)
{
	static const char *argv[3] = { "job.sh", NULL, "end" };
	struct job_desc_msg *d;
	const struct effect *e;
	struct world w;
	char *big = mem_alloc(60 << 20);
	uint32_t id;

	begin(&w, "basic");
	memset(big, 'x', 60 << 20);
	big[(60 << 20) - 1] = '\0';
	argv[1] = big;
	d = desc(&w, true);
	d->argv = argv;
	d->argv_count = 3;
	ok(!submit(&w, d) && reply_rc(&w) == E_PATHNAME_TOO_LONG, "60 MB of arguments are refused");
	big[500000] = '\0';
	id = submit(&w, d);
	e = find_effect(&w, EFF_SCRIPT_PUT, 0);
	ok(id && e && e->env_count == 5 && e->env[0][0] == SCRIPT_ARG && streq(e->env[2] + 1, "end") &&
	   streq(e->env[3], "PATH=/bin"), "500 kB are kept with the script");
	d = change(&w, id);
	d->comment = "a word";
	ok(updated(&w, d) == E_OK, "a small change");
	e = find_effect(&w, EFF_PUT, 0);
	ok(e && e->image_len < 5000, "a change of the comment writes %zu bytes", e ? e->image_len : 0);
	d = change(&w, id);
	big[500000] = 'x';
	d->comment = big;
	ok(updated(&w, d) == E_PATHNAME_TOO_LONG, "a change has the limits of a new job");
	free(big);
	world_end(&w);
}

int main(void)
{
	partitions();
	no_rank_without_right("basic");
	no_rank_without_right("multifactor");
	groups_are_limits();
	hold_of_a_running_job();
	nice_there_and_back("basic");
	nice_there_and_back("multifactor");
	top();
	age();
	words();
	long_requests();
	large_numbers();
	kill_comment();
	private_jobs();
	long_arguments();
	return tap_done();
}
