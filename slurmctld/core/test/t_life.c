/* SPDX-License-Identifier: Apache-2.0
 *
 * The life of jobs and steps, event by event. */
#include <signal.h>

#include "slurmctld/core/test/world.h"
#include "wire/proto/alloc.h"
#include "wire/proto/base.h"
#include "wire/proto/job.h"
#include "wire/proto/misc.h"
#include "wire/proto/step.h"

static void batch_life(void)
{
	struct world w;
	const struct effect *e;
	const struct batch_job_launch_msg *b;
	uint32_t id;

	world_begin(&w, NULL);
	ok(find_effect(&w, EFF_NODES, REQUEST_NODE_REGISTRATION_STATUS), "nodes are asked");
	ok(base(&w, "c1") == NODE_STATE_UNKNOWN, "unknown at first");
	register_all(&w);
	ok(reply(&w, RESPONSE_NODE_REGISTRATION), "registration answered");
	ok(base(&w, "c1") == NODE_STATE_IDLE, "idle after registering");
	id = submit(&w, desc(&w, true));
	ok(id == 1, "first job id (rc %d)", reply_rc(&w));
	ok(find_effect(&w, EFF_PUT, 0) && find_effect(&w, EFF_SCRIPT_PUT, 0),
	   "acknowledged with its rows and script");
	ok(state_of(&w, id) == JOB_PENDING && core_wants_sched(w.c), "pending");
	sched(&w);
	ok(state_of(&w, id) == JOB_RUNNING, "started");
	e = find_effect(&w, EFF_NODES, REQUEST_BATCH_JOB_LAUNCH);
	ok(e && e->sign_cred && e->add_script && e->script_id == id, "batch launch");
	b = e ? e->body : NULL;
	ok(b && streq(b->nodes, "c1") && b->cred.cred.tot_core_cnt == 4 &&
	   b->cred.cred.job_mem_alloc_size == 1, "launch holds the allocation");
	ok(base(&w, "c1") == NODE_STATE_MIXED, "node is mixed");
	node_answer(&w, "c1", REQUEST_BATCH_JOB_LAUNCH, id, E_OK, 0);
	ok(job_find(w.c, id)->run->launched, "launch confirmed");
	batch_complete(&w, id, 0);
	ok(reply_rc(&w) == 0 && state_of(&w, id) == (JOB_COMPLETE | JOB_COMPLETING),
	   "completing");
	ok(find_effect(&w, EFF_NODES, REQUEST_TERMINATE_JOB), "nodes told to clean up");
	batch_complete(&w, id, 0);
	ok(reply_rc(&w) == E_ALREADY_DONE, "second completion is refused");
	clean(&w, id);
	ok(state_of(&w, id) == JOB_COMPLETE && base(&w, "c1") == NODE_STATE_IDLE, "completed");
	tick(&w, 61);
	ok(!job_find(w.c, id), "purged after MinJobAge");
	ok(find_effect(&w, EFF_SCRIPT_DEL, 0) && find_effect(&w, EFF_DEL, 0), "rows go");
	id = submit(&w, desc(&w, true));
	ok(id == 2, "ids go on");
	world_end(&w);
}

/* A new world with one job, whose launch on c1 has got this answer. */
static uint32_t world_with_launch(struct world *w, uint32_t answer)
{
	uint32_t id;

	world_begin(w, NULL);
	register_all(w);
	id = submit(w, desc(w, true));
	sched(w);
	node_answer(w, "c1", REQUEST_BATCH_JOB_LAUNCH, id, answer, 0);
	return id;
}

/* MinJobAge counts from a job's real end, though the EndTime of a suspended job is that of its suspension. */
static void ends_suspended(void)
{
	struct suspend_msg m;
	struct world w;
	uint32_t id = world_with_launch(&w, E_OK);

	tick(&w, 1);
	wire_init(&suspend_msg_desc, &m);
	m.step_id.job_id = id;
	m.op = SUSPEND_JOB;
	rpc_as(&w, 0, REQUEST_SUSPEND, &m);
	tick(&w, 100);
	ok(state_of(&w, id) == JOB_SUSPENDED, "a job is suspended for longer than MinJobAge");
	world_cancel(&w, "1");
	clean(&w, id);
	tick(&w, 30);
	ok(job_find(w.c, id), "cancelled, it is still shown");
	tick(&w, 31);
	ok(!job_find(w.c, id), "until MinJobAge has passed");
	world_end(&w);
}

/* A busy node starts the script, and says so too late: it must not run again. */
static void late_answer(void)
{
	struct step_id_members step;
	struct world w;
	uint32_t id = world_with_launch(&w, E_COMMUNICATIONS_READ_TIMEOUT);

	ok(state_of(&w, id) == JOB_RUNNING, "a launch without an answer may have been done");
	node_answer(&w, "c1", REQUEST_PING, 0, 0, 0);   /* and the node is not silent any more */
	tick(&w, 6);
	ok(find_effect(&w, EFF_NODES, REQUEST_NODE_REGISTRATION_STATUS), "the node is asked");
	register_node(&w, "c1", 5000, NULL, 0);
	ok(find_effect(&w, EFF_NODES, REQUEST_BATCH_JOB_LAUNCH), "it knows nothing of the job, and gets it again");
	node_answer(&w, "c1", REQUEST_BATCH_JOB_LAUNCH, id, E_COMMUNICATIONS_READ_TIMEOUT, 0);
	wire_init(&step_id_members_desc, &step);
	step.job_id = id;
	step.step_id = STEP_BATCH;
	register_node(&w, "c1", 5000, &step, 1);
	ok(!find_effect(&w, EFF_NODES, REQUEST_BATCH_JOB_LAUNCH) && job_find(w.c, id)->run->launched,
	   "it runs the job: that is all there is to know");
	node_answer(&w, "c1", REQUEST_BATCH_JOB_LAUNCH, id, E_COMMUNICATIONS_CONNECTION_ERROR, 0);
	ok(state_of(&w, id) != JOB_RUNNING, "one that cannot be reached runs nothing");
	world_end(&w);
}

static void alloc_and_step(void)
{
	struct world w;
	struct job_desc_msg *d;
	const struct resource_allocation_response_msg *a;
	const struct job_step_create_response_msg *s;
	struct job_step_create_request_msg c;
	struct complete_job_allocation_msg done;
	struct step_complete_msg sc;
	struct job_ready_msg ready;
	uint32_t id;

	world_begin(&w, NULL);
	register_all(&w);
	d = desc(&w, false);
	d->min_nodes = d->max_nodes = 2;
	d->num_tasks = d->min_cpus = 2;
	d->alloc_resp_port = 5000;
	d->other_port = 5001;
	rpc_as(&w, w.uid, REQUEST_RESOURCE_ALLOCATION, d);
	a = reply(&w, RESPONSE_RESOURCE_ALLOCATION);
	ok(a && a->node_cnt == 2 && streq(a->node_list, "c[1-2]"), "granted at once: %s",
	   a && a->node_list ? a->node_list : "-");
	id = a ? a->step_id.job_id : 0;
	wire_init(&job_ready_msg_desc, &ready);
	ready.step_id.job_id = id;
	rpc_as(&w, w.uid, REQUEST_JOB_READY, &ready);
	ok(reply(&w, RESPONSE_JOB_READY) &&
	   ((const struct return_code_msg *)reply(&w, RESPONSE_JOB_READY))->return_code == 7,
	   "ready");
	wire_init(&job_step_create_request_msg_desc, &c);
	c.step_id.job_id = id;
	c.step_id.step_id = NO_VAL;
	c.user_id = w.uid;
	c.min_nodes = c.max_nodes = 2;
	c.cpu_count = c.num_tasks = 2;
	c.name = "hostname";
	c.host = "login";
	c.port = 6000;
	c.task_dist = DIST_BLOCK;
	c.plane_size = c.relative = c.resv_port_cnt = NO_VAL16;
	c.ntasks_per_core = INFINITE16;
	c.ntasks_per_tres = c.threads_per_core = NO_VAL16;
	c.time_limit = NO_VAL;
	c.step_het_comp_cnt = 0;
	rpc_as(&w, w.uid, REQUEST_JOB_STEP_CREATE, &c);
	s = reply(&w, RESPONSE_JOB_STEP_CREATE);
	ok(s && s->step_layout.node_cnt == 2 && s->step_layout.task_cnt == 2,
	   "step made (rc %d)", reply_rc(&w));
	ok(s && s->use_protocol_ver == wire_version_number(V24_11) &&
	   streq(s->cred.cred.step_hostlist, "c[1-2]"), "credential and version");
	rpc_as(&w, 99999, REQUEST_JOB_STEP_CREATE, &c);
	ok(reply_rc(&w) == E_ACCESS_DENIED, "not by others");
	wire_init(&step_complete_msg_desc, &sc);
	sc.step_id.job_id = id;
	sc.step_id.step_id = 0;
	sc.range_first = sc.range_last = 0;
	rpc_as(&w, 0, REQUEST_STEP_COMPLETE, &sc);
	ok(step_find(job_find(w.c, id), &(struct step_id_members){ .step_id = 0,
	   .step_het_comp = NO_VAL }), "half of the step is done");
	sc.range_first = sc.range_last = 1;
	rpc_as(&w, 0, REQUEST_STEP_COMPLETE, &sc);
	ok(!step_find(job_find(w.c, id), &(struct step_id_members){ .step_id = 0,
	   .step_het_comp = NO_VAL }), "step is done");
	wire_init(&complete_job_allocation_msg_desc, &done);
	done.step_id.job_id = id;
	rpc_as(&w, w.uid, REQUEST_COMPLETE_JOB_ALLOCATION, &done);
	ok(reply_rc(&w) == 0, "allocation given back");
	clean(&w, id);
	ok(state_of(&w, id) == JOB_COMPLETE, "completed");
	world_end(&w);
}

static void refused(void)
{
	struct world w;
	struct job_desc_msg *d;

	world_begin(&w, NULL);
	register_all(&w);
	d = desc(&w, true);
	d->partition = "nope";
	submit(&w, d);
	ok(reply_rc(&w) == E_INVALID_PARTITION_NAME, "no such partition");
	d = desc(&w, true);
	d->user_id = 1;
	submit(&w, d);
	ok(reply_rc(&w) == E_USER_ID_MISSING, "someone else's name");
	d = desc(&w, true);
	d->script = NULL;
	submit(&w, d);
	ok(reply_rc(&w) == E_JOB_SCRIPT_MISSING, "no script");
	d = desc(&w, true);
	d->pn_min_memory = 100000;
	submit(&w, d);
	ok(reply_rc(&w) == E_REQUESTED_NODE_CONFIG_UNAVAILABLE &&
	   reply(&w, RESPONSE_SLURM_RC_MSG), "too much memory: %d", reply_rc(&w));
	d = desc(&w, true);
	d->tres_per_node = "gres:gpu:1";
	submit(&w, d);
	ok(reply_rc(&w) == E_INVALID_GRES, "gres nobody has: %d", reply_rc(&w));
	d = desc(&w, true);
	d->licenses = "matlab";
	submit(&w, d);
	ok(reply_rc(&w) == E_INVALID_LICENSES, "unknown license");
	d = desc(&w, true);
	d->array_inx = "5-1";
	submit(&w, d);
	ok(reply_rc(&w) == E_INVALID_ARRAY, "bad array");
	d = desc(&w, true);
	d->dependency = "afterok:99";
	submit(&w, d);
	ok(reply_rc(&w) == E_DEPENDENCY, "dependency on nothing");
	d = desc(&w, true);
	d->nice = NICE_OFFSET - 5;
	submit(&w, d);
	ok(reply_rc(&w) == E_INVALID_NICE, "negative nice");
	ok(w.c->job_count == 0 && w.c->next_job_id == 1, "nothing was left behind");
	world_end(&w);
}

static void array_texts(void)
{
	static const struct {
		const char *text;
		uint32_t tasks, most;           /* tasks 0: refused */
	} rows[] = {
		{ "1-3", 3, 0 }, { "0-9:3%1", 4, 1 }, { "1,,2,", 2, 0 }, { ",5", 1, 0 }, { "[1-3,5]%2", 4, 2 },
		{ "1%2,5", 2, 2 }, { "1-2%x", 2, 0 }, { "1-2%0", 2, 0 }, { "5-1", 0, 0 }, { "1-5:0", 0, 0 },
		{ "1-", 0, 0 }, { "-1", 0, 0 }, { "x", 0, 0 }, { "1-2x", 0, 0 }, { "2000", 0, 0 }, { ",", 0, 0 },
	};
	struct world w;

	world_begin(&w, NULL);
	for (size_t i = 0; i < sizeof(rows) / sizeof(*rows); i++) {
		struct job_array *a = NULL;
		enum err rc = array_parse(rows[i].text, w.c->conf->maxarraysize, &a);

		ok(rows[i].tasks ? rc == E_OK && a->total == rows[i].tasks && a->max_running == rows[i].most :
		   rc == E_INVALID_ARRAY, "--array=%s", rows[i].text);
		array_free(a);
	}
	world_end(&w);
}

static void arrays(void)
{
	struct world w;
	struct job_desc_msg *d;
	struct job *t;
	struct job_step_kill_msg k;
	uint32_t id, running = 0;

	world_begin(&w, NULL);
	register_all(&w);
	d = desc(&w, true);
	d->array_inx = "1-5%2";
	id = submit(&w, d);
	sched(&w);
	for (struct job *j = w.c->job_first; j; j = j->next)
		running += job_is_running(j);
	ok(running == 2, "two of five run: %u", running);
	t = job_find_task(w.c, id, 1);
	ok(t && t->id != id && t->array_task_id == 1, "task 1 has a record of its own");
	ok(job_find(w.c, id)->array && bitset_count(job_find(w.c, id)->array->pending) == 3,
	   "three wait");
	world_restart(&w);
	ok(job_find(w.c, id)->ties->tasks_running == 2, "counted again after a restart");
	register_all(&w);
	t = job_find_task(w.c, id, 1);
	batch_complete(&w, t->id, 0);
	clean(&w, t->id);
	sched(&w);
	ok(job_is_running(job_find_task(w.c, id, 3)), "the next one starts");
	wire_init(&job_step_kill_msg_desc, &k);
	k.signal = SIGKILL;
	k.step_id.job_id = NO_VAL;
	k.step_id.step_id = NO_VAL;
	k.sjob_id = mem_printf("%u_5", id);
	rpc_as(&w, w.uid, REQUEST_KILL_JOB, &k);
	ok(reply_rc(&w) == 0 && !bitset_test(job_find(w.c, id)->array->pending, 5),
	   "a waiting task is cancelled alone");
	free((char *)(uintptr_t)k.sjob_id);
	k.sjob_id = mem_printf("%u", id);
	rpc_as(&w, w.uid, REQUEST_KILL_JOB, &k);
	ok(reply_rc(&w) == 0, "all others with the array's id");
	running = 0;
	for (struct job *j = w.c->job_first; j; j = j->next)
		running += !job_is_finished(j);
	ok(running == 0, "nothing goes on");
	free((char *)(uintptr_t)k.sjob_id);
	world_end(&w);
}

static void dependencies(void)
{
	struct world w;
	struct job_desc_msg *d;
	uint32_t a, b, n;
	char text[40];

	world_begin(&w, NULL);
	register_all(&w);
	a = submit(&w, desc(&w, true));
	snprintf(text, sizeof(text), "afterok:%u", a);
	d = desc(&w, true);
	d->dependency = text;
	b = submit(&w, d);
	ok(job_find(w.c, b)->reason == WAIT_DEPENDENCY, "waits");
	snprintf(text, sizeof(text), "afternotok:%u", a);
	n = submit(&w, d);
	sched(&w);
	ok(job_is_running(job_find(w.c, a)) && job_is_pending(job_find(w.c, b)), "order kept");
	batch_complete(&w, a, 0);
	clean(&w, a);
	sched(&w);
	ok(job_is_running(job_find(w.c, b)), "afterok runs");
	ok(job_find(w.c, n)->reason == WAIT_DEP_INVALID, "afternotok never will");
	world_end(&w);
}

/* after:12+1 with an array: a minute after the last of its tasks began; afternotok also after an
 * end that its user called special. */
static void begun_and_special(void)
{
	struct world w;
	struct job_desc_msg *d;
	uint32_t a, after, not, one;
	char text[4000];

	snprintf(text, sizeof(text), "%sRequeueExitHold=20\n", world_conf);
	world_begin(&w, text);
	register_all(&w);
	d = desc(&w, true);
	d->array_inx = "1-2";
	a = submit(&w, d);
	d = desc(&w, true);
	d->dependency = text;
	snprintf(text, sizeof(text), "after:%u+1", a);
	after = submit(&w, d);
	snprintf(text, sizeof(text), "afternotok:%u", a);
	not = submit(&w, d);
	sched(&w);
	one = job_find_task(w.c, a, 2)->id;
	ok(job_is_running(job_find(w.c, one)) && job_is_pending(job_find(w.c, after)), "after:+1 waits");
	tick(&w, 70);
	sched(&w);
	ok(job_is_running(job_find(w.c, after)), "for a minute");
	batch_complete(&w, one, 20 << 8);
	clean(&w, one);
	sched(&w);
	ok(job_is_running(job_find(w.c, not)), "afternotok runs after a special exit");
	world_end(&w);
}

/* --dependency=aftercorr: each task follows its own, also where that has failed. */
static void task_by_task(void)
{
	struct world w;
	struct job_desc_msg *d;
	uint32_t a, b, all;
	char text[40];

	world_begin(&w, NULL);
	register_all(&w);
	d = desc(&w, true);
	d->array_inx = "1-3";
	a = submit(&w, d);
	snprintf(text, sizeof(text), "aftercorr:%u", a);
	d->dependency = text;
	d->array_inx = "1-4";
	b = submit(&w, d);
	d = desc(&w, true);
	snprintf(text, sizeof(text), "afterok:%u", a);
	d->dependency = text;
	all = submit(&w, d);
	sched(&w);
	for (uint32_t i = 1; i < 3; i++) {
		uint32_t id = job_find_task(w.c, a, i)->id;

		batch_complete(&w, id, i == 1 ? 1 << 8 : 0);
		clean(&w, id);
	}
	sched(&w);
	ok(job_find_task(w.c, b, 1)->reason == WAIT_DEP_INVALID &&
	   job_is_running(job_find_task(w.c, b, 2)) &&
	   job_find_task(w.c, b, 3)->reason == WAIT_DEPENDENCY,
	   "aftercorr: one never, one runs, one waits (%u, %u, %u)", job_find_task(w.c, b, 1)->reason,
	   job_find_task(w.c, b, 2)->reason, job_find_task(w.c, b, 3)->reason);
	ok(job_find(w.c, all)->reason == WAIT_DEPENDENCY,
	   "afterok of an array waits until all of it is over");
	ok(job_find_task(w.c, b, 4)->reason == WAIT_DEPENDENCY, "so does a task without one of its number there");
	batch_complete(&w, job_find_task(w.c, a, 3)->id, 0);
	clean(&w, job_find_task(w.c, a, 3)->id);
	sched(&w);
	ok(job_is_running(job_find_task(w.c, b, 3)) &&
	   job_find(w.c, all)->reason == WAIT_DEP_INVALID &&
	   job_find_task(w.c, b, 4)->reason == WAIT_DEP_INVALID, "then it is known");
	world_end(&w);
}

/* A task that was cancelled has not ended well, though it leaves no record. */
static void one_cancelled(void)
{
	struct world w;
	struct job_desc_msg *d;
	struct job_step_kill_msg k;
	uint32_t a, b;
	char text[40], task[40];

	world_begin(&w, NULL);
	register_all(&w);
	d = desc(&w, true);
	d->array_inx = "1-3%1";
	a = submit(&w, d);
	d = desc(&w, true);
	snprintf(text, sizeof(text), "afterok:%u", a);
	d->dependency = text;
	b = submit(&w, d);
	wire_init(&job_step_kill_msg_desc, &k);
	snprintf(task, sizeof(task), "%u_2", a);
	k.signal = SIGKILL;
	k.step_id.job_id = k.step_id.step_id = NO_VAL;
	k.sjob_id = task;
	rpc_as(&w, w.uid, REQUEST_KILL_JOB, &k);
	for (uint32_t i = 1; i <= 3; i += 2) {
		uint32_t id;

		sched(&w);
		id = job_find_task(w.c, a, i)->id;
		batch_complete(&w, id, 0);
		clean(&w, id);
	}
	ok(job_find(w.c, b)->reason == WAIT_DEP_INVALID, "afterok: one task of the array was cancelled");
	world_end(&w);
}

/* correspond_after_task_cnt: so many of them have records of their own before they may run. */
static void waits_task_by_task(void)
{
	struct world w;
	struct job_desc_msg *d;
	char text[4000];
	uint32_t a, b;

	snprintf(text, sizeof(text), "%sSchedulerParameters=correspond_after_task_cnt=3\n", world_conf);
	world_begin(&w, text);
	register_all(&w);
	d = desc(&w, true);
	d->array_inx = "1-5";
	d->priority = 0;
	a = submit(&w, d);
	snprintf(text, sizeof(text), "aftercorr:%u", a);
	d->dependency = text;
	d->priority = NO_VAL;
	b = submit(&w, d);
	ok(job_find(w.c, b)->array && bitset_count(job_find(w.c, b)->array->pending) == 3 &&
	   job_find_task(w.c, b, 2)->reason == WAIT_DEPENDENCY && !job_find_task(w.c, b, 2)->array,
	   "aftercorr: two tasks and the rest have records");
	world_end(&w);
}

/* --dependency=singleton: one job of a name after the other, also when the earlier ones still
 * wait at the time of submission. */
static void singletons(void)
{
	struct world w;
	struct job_desc_msg *d;
	uint32_t chain[3], running;

	world_begin(&w, NULL);
	register_all(&w);
	d = desc(&w, true);
	d->begin_time = w.now + 100;
	chain[0] = submit(&w, d);
	d->begin_time = 0;
	d->dependency = "singleton";
	chain[1] = submit(&w, d);
	chain[2] = submit(&w, d);
	ok(job_find(w.c, chain[1])->reason == WAIT_DEPENDENCY &&
	   job_find(w.c, chain[2])->reason == WAIT_DEPENDENCY, "singletons wait for a job that waits");
	for (uint32_t i = 0; i < 3; i++) {
		tick(&w, 100);
		sched(&w);
		running = 0;
		for (const struct job *j = w.c->job_first; j; j = j->next)
			running += job_is_running(j);
		ok(running == 1 && job_is_running(job_find(w.c, chain[i])),
		   "singletons run one by one: number %u", i);
		batch_complete(&w, chain[i], 0);
		clean(&w, chain[i]);
	}
	world_end(&w);
}

static void job_scancel(struct world *w, uint32_t id)
{
	struct job_step_kill_msg k;

	wire_init(&job_step_kill_msg_desc, &k);
	k.step_id.job_id = id;
	k.signal = SIGKILL;
	rpc_as(w, w->uid, REQUEST_KILL_JOB, &k);
}

/* The pause after a cancellation costs the next job of a chain no turn, and others no time once the chain is gone. */
static void successor_keeps_its_turn(bool singleton, bool cancelled_too)
{
	uint32_t first, next, other;
	struct job_desc_msg *d;
	struct world w;
	char after[32];

	world_begin(&w, NULL);
	register_all(&w);
	d = desc(&w, true);
	d->req_nodes = w.c->node[0]->name;
	d->shared = 0;
	first = submit(&w, d);
	sched(&w);
	snprintf(after, sizeof after, "afterany:%u", first);
	d->dependency = singleton ? "singleton" : after;
	next = submit(&w, d);
	d->dependency = NULL;
	d->name = "other";
	other = submit(&w, d);
	job_scancel(&w, first);
	clean(&w, first);
	sched(&w);
	ok(job_is_pending(job_find(w.c, next)) && job_is_pending(job_find(w.c, other)), "the node of a cancelled job waits for its successor");
	if (cancelled_too)
		job_scancel(&w, next);
	else
		tick(&w, 2);
	sched(&w);
	ok(job_is_running(job_find(w.c, cancelled_too ? other : next)), cancelled_too ? "until that is cancelled, too" : "which then gets it");
	world_end(&w);
}

/* scancel ends a chain of jobs one by one: none may start between two orders. */
static void chain_is_cancelled(void)
{
	char dependency[32];
	struct world w;
	struct job_desc_msg *d;
	uint32_t a, b, c;

	world_begin(&w, NULL);
	register_all(&w);
	d = desc(&w, true);
	d->begin_time = w.now + 1000;
	a = submit(&w, d);
	d->begin_time = 0;
	d->dependency = dependency;
	snprintf(dependency, sizeof(dependency), "afterany:%u", a);
	b = submit(&w, d);
	snprintf(dependency, sizeof(dependency), "afterany:%u", b);
	c = submit(&w, d);
	job_scancel(&w, a);
	sched(&w);
	ok(job_is_pending(job_find(w.c, b)), "a job waits on when the one before it was cancelled");
	job_scancel(&w, b);
	sched(&w);
	ok(core_next_time(w.c) <= w.now + 2, "a look at the next is due");
	tick(&w, 3);
	sched(&w);
	ok(job_is_running(job_find(w.c, c)), "who is not cancelled soon starts");
	snprintf(dependency, sizeof(dependency), "afterany:%u", c);
	a = submit(&w, d);
	job_scancel(&w, c);
	tick(&w, 3);
	ok(job_is_pending(job_find(w.c, a)), "a job waits until the nodes of the one before it are clean");
	clean(&w, c);
	ok(!job_str(job_find(w.c, a), JS_DEPENDENCY), "the pause counts from the end, as after a restart");
	world_end(&w);
}

static void limits_and_signals(void)
{
	struct world w;
	struct job_step_kill_msg k;
	struct job_desc_msg *d;
	uint32_t id;

	world_begin(&w, NULL);
	register_all(&w);
	d = desc(&w, true);
	d->time_limit = 1;
	id = submit(&w, d);
	sched(&w);
	ok(core_next_time(w.c) <= w.now + 60, "a look is due");
	tick(&w, 61);
	ok(state_of(&w, id) == (JOB_TIMEOUT | JOB_COMPLETING) &&
	   find_effect(&w, EFF_NODES, REQUEST_KILL_TIMELIMIT), "time limit");
	clean(&w, id);
	id = submit(&w, desc(&w, true));
	sched(&w);
	wire_init(&job_step_kill_msg_desc, &k);
	k.step_id.job_id = id;
	k.signal = SIGUSR1;
	k.flags = KILL_JOB_BATCH;
	rpc_as(&w, w.uid, REQUEST_KILL_JOB, &k);
	ok(find_effect(&w, EFF_NODES, REQUEST_SIGNAL_TASKS) && job_is_running(job_find(w.c, id)),
	   "a signal for the script");
	k.signal = SIGKILL;
	k.flags = 0;
	rpc_as(&w, 4242, REQUEST_KILL_JOB, &k);
	ok(reply_rc(&w) == E_ACCESS_DENIED, "not by others");
	rpc_as(&w, w.uid, REQUEST_KILL_JOB, &k);
	ok(state_of(&w, id) == (JOB_CANCELLED | JOB_COMPLETING), "cancelled");
	node_answer(&w, "c1", REQUEST_TERMINATE_JOB, id, E_OK, 4002);
	ok(state_of(&w, id) == JOB_CANCELLED, "nothing was left on the node");
	rpc_as(&w, w.uid, REQUEST_KILL_JOB, &k);
	ok(reply_rc(&w) == E_ALREADY_DONE, "once is enough");
	world_end(&w);
}

/* Our own munged is away: that is no node's silence. */
static void nobody_asked(void)
{
	struct world w;
	struct core_event ev = { .kind = EV_NODE_RESULT, .sent_type = REQUEST_PING, .unsent = true,
				 .result = E_PROTOCOL_AUTHENTICATION_ERROR, .step_id = NO_VAL };

	world_begin(&w, NULL);
	register_all(&w);
	for (int i = 0; i < 10; i++) {
		tick(&w, 100);
		for (ev.node = 0; ev.node < w.c->node_count; ev.node++)
			step(&w, &ev);
	}
	ok(node_find(w.c, "c1")->state == NODE_STATE_IDLE, "it could not be asked: idle");
	tick(&w, 6);
	ok(find_effect(&w, EFF_NODES, REQUEST_PING), "asked again soon");
	node_answer(&w, "c1", REQUEST_PING, 0, E_COMMUNICATIONS_CONNECTION_ERROR, 0);
	tick(&w, 6);
	ok(node_find(w.c, "c1")->state == (NODE_STATE_IDLE | NODE_STATE_NO_RESPOND),
	   "its silence begins now");
	tick_through(&w, 300);
	ok(base(&w, "c1") == NODE_STATE_DOWN, "and makes it DOWN");
	world_end(&w);
}

static void node_dies(void)
{
	struct world w;
	struct job_desc_msg *d;
	uint32_t id;

	world_begin(&w, NULL);
	register_all(&w);
	d = desc(&w, true);
	d->time_limit = 100;
	id = submit(&w, d);
	sched(&w);
	node_answer(&w, "c1", REQUEST_BATCH_JOB_LAUNCH, id, E_OK, 0);
	tick(&w, 101);
	ok(find_effect(&w, EFF_NODES, REQUEST_PING), "pinged");
	node_answer(&w, "c1", REQUEST_PING, 0, E_COMMUNICATIONS_CONNECTION_ERROR, 0);
	ok(node_find(w.c, "c1")->state == (NODE_STATE_MIXED | NODE_STATE_NO_RESPOND), "mixed*");
	for (int i = 0; i < 3; i++) {
		tick(&w, 100);
		for (int k = 2; k <= 4; k++) {
			char n[8];

			snprintf(n, sizeof(n), "c%d", k);
			node_answer(&w, n, REQUEST_PING, 0, E_OK, 0);
		}
	}
	ok(base(&w, "c1") == NODE_STATE_DOWN && streq(node_find(w.c, "c1")->reason,
						      "Not responding"), "down*");
	ok(base(&w, "c2") == NODE_STATE_IDLE, "others live");
	ok(state_of(&w, id) == JOB_PENDING && job_find(w.c, id)->run->restart_cnt == 1 &&
	   job_find(w.c, id)->rare->begin_time > w.now, "its job waits to start again: state %x, %u, %d",
	   state_of(&w, id), job_find(w.c, id)->run->restart_cnt,
	   (int)(job_find(w.c, id)->rare->begin_time - w.now));
	register_node(&w, "c1", 5400, NULL, 0);
	ok(base(&w, "c1") == NODE_STATE_IDLE && !node_find(w.c, "c1")->reason,
	   "back with ReturnToService=1");
	tick(&w, 130);
	sched(&w);
	ok(job_is_running(job_find(w.c, id)), "and runs again");
	world_end(&w);
}

/* ReturnToService=2: a node that was set DOWN is asked to register when it answers anything. */
static void node_set_down(void)
{
	struct update_node_msg m;
	struct world w;

	world_begin(&w, NULL);
	w.conf->returntoservice = 2;
	register_all(&w);
	wire_init(&update_node_msg_desc, &m);
	m.node_names = "c1";
	m.node_state = NODE_STATE_DOWN;
	m.reason = "disk";
	rpc_as(&w, 0, REQUEST_UPDATE_NODE, &m);
	ok(base(&w, "c1") == NODE_STATE_DOWN, "a node is set DOWN");
	node_answer(&w, "c1", REQUEST_TERMINATE_JOB, 0, E_OK, 0);
	tick(&w, 1);
	ok(find_effect(&w, EFF_NODES, REQUEST_NODE_REGISTRATION_STATUS), "it answers, and is asked to register");
	register_node(&w, "c1", 5000, NULL, 0);
	ok(base(&w, "c1") == NODE_STATE_IDLE, "and serves again");
	world_end(&w);
}

static void restart(void)
{
	struct world w;
	struct job_desc_msg *d;
	struct step_id_members there = { .job_id = 0, .step_id = STEP_BATCH };
	uint32_t run, wait, rows;
	uint16_t cpus;

	world_begin(&w, NULL);
	register_all(&w);
	run = submit(&w, desc(&w, true));
	d = desc(&w, true);
	d->min_nodes = 1;
	d->priority = 0;
	d->comment = "held one";
	wait = submit(&w, d);
	sched(&w);
	node_answer(&w, "c1", REQUEST_BATCH_JOB_LAUNCH, run, E_OK, 0);
	cpus = node_find(w.c, "c1")->cpus_alloc;
	rows = w.rows;
	world_restart(&w);
	ok(w.rows == rows, "no row was lost");
	ok(job_is_running(job_find(w.c, run)) && job_is_pending(job_find(w.c, wait)), "all there");
	ok(streq(job_str(job_find(w.c, wait), JS_COMMENT), "held one") &&
	   job_find(w.c, wait)->reason == WAIT_HELD_USER, "with what it said");
	ok(node_find(w.c, "c1")->cpus_alloc == cpus && base(&w, "c1") == NODE_STATE_MIXED,
	   "charged again");
	there.job_id = run;
	register_node(&w, "c1", 5000, &there, 1);
	ok(!find_effect(&w, EFF_NODES, REQUEST_ABORT_JOB) && job_is_running(job_find(w.c, run)),
	   "goes on");
	batch_complete(&w, run, 3 << 8);
	clean(&w, run);
	ok(state_of(&w, run) == JOB_FAILED && job_find(w.c, run)->run->exit_code == 3 << 8, "failed 3:0");
	there.job_id = 4711;
	register_node(&w, "c2", 5000, &there, 1);
	ok(find_effect(&w, EFF_NODES, REQUEST_ABORT_JOB), "unknown work is ended");
	ok(submit(&w, desc(&w, true)) == 3, "ids are not given twice");
	world_end(&w);
}

static void lost_launch(void)
{
	struct world w;
	uint32_t id;

	world_begin(&w, NULL);
	register_all(&w);
	id = submit(&w, desc(&w, true));
	sched(&w);
	world_restart(&w);
	register_node(&w, "c1", 5000, NULL, 0);
	ok(find_effect(&w, EFF_NODES, REQUEST_BATCH_JOB_LAUNCH) && job_is_running(job_find(w.c, id)),
	   "a launch that was never sent is sent");
	register_node(&w, "c1", 5000, NULL, 0);
	ok(!find_effect(&w, EFF_NODES, REQUEST_BATCH_JOB_LAUNCH), "but once");
	world_end(&w);
}

/* slurmstepd tells of an OOM kill while the job is suspended; the script fails later. */
static void oom_while_suspended(void)
{
	struct step_complete_msg kill;
	struct suspend_msg order;
	struct job_desc_msg *d;
	struct world w;
	uint32_t id;

	world_begin(&w, NULL);
	register_all(&w);
	d = desc(&w, true);
	d->script = "#!/bin/sh\n#SLUICE retry=oom:1\ntrue\n";
	d->pn_min_memory = 100;
	id = submit(&w, d);
	sched(&w);
	rpc_as(&w, w.uid, REQUEST_JOB_STEP_CREATE, step_desc(&w, id));
	ok(reply(&w, RESPONSE_JOB_STEP_CREATE), "a job has a step");
	wire_init(&suspend_msg_desc, &order);
	order.step_id.job_id = id;
	order.op = SUSPEND_JOB;
	rpc_as(&w, 0, REQUEST_SUSPEND, &order);
	ok(state_of(&w, id) == JOB_SUSPENDED, "it is suspended");
	wire_init(&step_complete_msg_desc, &kill);
	kill.step_id.job_id = id;
	kill.step_id.step_id = 0;
	kill.step_id.step_het_comp = NO_VAL;
	kill.range_first = 1;
	kill.range_last = 0;
	kill.step_rc = SIG_OOM;
	rpc_as(&w, 0, REQUEST_STEP_COMPLETE, &kill);
	ok(reply_rc(&w) == E_OK, "the OOM kill is heard (error %d)", reply_rc(&w));
	order.op = RESUME_JOB;
	rpc_as(&w, 0, REQUEST_SUSPEND, &order);
	batch_complete(&w, id, 1 << 8);
	clean(&w, id);
	ok(state_of(&w, id) == JOB_PENDING && job_find(w.c, id)->pn_min_memory == 150, "after an OOM kill in that time it runs again with more");
	world_end(&w);
}

int main(void)
{
	batch_life();
	ends_suspended();
	late_answer();
	alloc_and_step();
	refused();
	array_texts();
	arrays();
	dependencies();
	singletons();
	for (int i = 0; i < 4; i++)
		successor_keeps_its_turn(i & 1, i & 2);
	chain_is_cancelled();
	begun_and_special();
	task_by_task();
	one_cancelled();
	waits_task_by_task();
	limits_and_signals();
	nobody_asked();
	node_dies();
	node_set_down();
	restart();
	lost_launch();
	oom_while_suspended();
	return tap_done();
}
