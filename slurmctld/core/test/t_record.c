/* SPDX-License-Identifier: Apache-2.0
 *
 * Records for the accounting service: what a job's life tells, in the step that changes it, and
 * that they stay until they are acknowledged. */
#include "world.h"

#include "slurmctld/core/state/tres.h"
#include "wire/base/strbuf.h"
#include "wire/frame.h"
#include "wire/proto/dbd.h"
#include "wire/proto/job.h"
#include "wire/proto/node.h"
#include "wire/proto/resv.h"

static const char *const conf_text =
	"ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\n"
	"SelectTypeParameters=CR_Core_Memory\nSlurmdTimeout=300\nReturnToService=1\nMinJobAge=60\n"
	"AccountingStorageType=accounting_storage/slurmdbd\nPrologFlags=Contain\n"
	"NodeName=c[1-4] CPUs=4 RealMemory=4000\n"
	"PartitionName=normal Nodes=c[1-4] Default=YES MaxTime=7200 DefMemPerCPU=500\n";

static struct arena mem;

/* The n-th record of a type among the effects of the last step. */
static const void *record(const struct world *w, uint16_t type, uint32_t n)
{
	for (uint32_t i = 0; i < w->out.count; i++) {
		const struct effect *e = &w->out.v[i];
		const struct wire_type *t;
		void *body;

		if (e->kind != EFF_PUT || e->table != TAB_RECORD ||
		    wire_dbd_parse(e->image + 2, e->image_len - 2, WIRE_VERSION_NEWEST, &mem, &t,
				   &body) || t->number != type)
			continue;
		if (!n--)
			return body;
	}
	return NULL;
}

static uint32_t rows_left(const struct world *w)
{
	uint32_t n = 0;

	for (uint32_t i = 0; i < w->rows; i++)
		n += w->row[i].table == TAB_RECORD;
	return n;
}

static void test_life(struct world *w)
{
	uint32_t id = submit(w, desc(w, true));
	const struct dbd_job_start *s = record(w, DBD_JOB_START, 0);
	const struct dbd_job_complete *e;
	const struct dbd_step_start *st;
	const struct dbd_step_complete *se;
	uint64_t index;

	ok(s && s->job_id == id && (s->job_state & JOB_STATE_BASE) == JOB_PENDING && !s->start_time,
	   "a job is told in the step that answers its submission");
	index = s ? s->db_index : 0;
	sched(w);
	s = record(w, DBD_JOB_START, 0);
	ok(s && (s->job_state & JOB_STATE_BASE) == JOB_RUNNING && s->db_index == index &&
	   streq(s->nodes, "c1"), "its start, under the same number");
	ok(s && streq(s->tres_alloc_str, "1=1,2=500,4=1,5=1"), "with what it holds, by number");
	st = record(w, DBD_STEP_START, 0);
	ok(st && streq(st->name, "extern") && record(w, DBD_STEP_START, 1),
	   "and the steps it has by itself, once each");
	ok(!record(w, DBD_STEP_START, 2), "no others");
	batch_complete(w, id, 3 << 8);
	se = record(w, DBD_STEP_COMPLETE, 0);
	ok(se && se->step_id.step_id == STEP_BATCH && se->exit_code == 3 << 8, "the script's end");
	e = record(w, DBD_JOB_COMPLETE, 0);
	ok(e && e->job_state == JOB_FAILED && e->exit_code == 3 << 8 && e->db_index == index,
	   "the job's end");
	clean(w, id);
	se = record(w, DBD_STEP_COMPLETE, 0);
	ok(se && se->step_id.step_id == STEP_EXTERN,
	   "a step that nobody reported ends with what the job had there");
	tick(w, 1);
	ok(!record(w, DBD_JOB_START, 0) && !record(w, DBD_JOB_COMPLETE, 0), "nothing is told twice");
}

static void test_requeue(struct world *w)
{
	uint32_t id = submit(w, desc(w, true));
	struct job_requeue_msg m;
	const struct dbd_job_start *s;
	const struct dbd_job_complete *e;
	uint64_t index;

	sched(w);
	s = record(w, DBD_JOB_START, 0);
	index = s ? s->db_index : 0;
	wire_init(&job_requeue_msg_desc, &m);
	m.step_id.job_id = id;
	w->now += 5;
	rpc_as(w, 0, REQUEST_JOB_REQUEUE, &m);
	e = record(w, DBD_JOB_COMPLETE, 0);
	ok(e && e->job_state == JOB_REQUEUE && e->db_index == index, "requeued: that life is over");
	ok(!job_find(w->c, id)->run->own_steps, "with its steps");
	clean(w, id);
	s = record(w, DBD_JOB_START, 0);
	ok(s && s->db_index != index && (s->job_state & JOB_STATE_BASE) == JOB_PENDING,
	   "the next one has a number of its own");
}

static void shrink_to(struct world *w, uint32_t id, const char *nodes)
{
	struct job_desc_msg *d = update_desc(w, id);

	d->req_nodes = nodes;
	rpc_as(w, 0, REQUEST_UPDATE_JOB, d);
}

static struct dbd_step_start step_begun(struct world *w, uint32_t id)
{
	struct job_step_create_request_msg *m = step_desc(w, id);
	const struct dbd_step_start *s;

	m->node_list = "c1";
	rpc_as(w, w->uid, REQUEST_JOB_STEP_CREATE, m);
	s = record(w, DBD_STEP_START, 0);
	return s ? *s : (struct dbd_step_start){ 0 };
}

static bool ends_where_it_began(const struct world *w, const struct dbd_step_start *s)
{
	const struct dbd_step_complete *e = record(w, DBD_STEP_COMPLETE, 0);

	return e && e->step_id.step_id == s->step_id.step_id && e->db_index == s->db_index &&
	       e->job_submit_time == s->job_submit_time;
}

/* Slurm's service looks for a step only in the record of the job that its end names. */
static void test_steps_of_sizes(uint32_t sizes, int64_t queued_sec, int64_t gap_sec)
{
	struct dbd_step_start batch, begun[3];
	const struct dbd_step_start *again;
	struct update_job_step_msg longer;
	struct step_complete_msg done;
	struct job_desc_msg *d;
	struct world w;
	uint32_t id;

	world_begin(&w, conf_text);
	register_all(&w);
	d = desc(&w, true);
	d->min_nodes = d->min_cpus = d->num_tasks = 3;
	d->cpus_per_task = 3;
	id = submit(&w, d);
	w.now += queued_sec;
	sched(&w);
	batch = *(const struct dbd_step_start *)record(&w, DBD_STEP_START, 1);
	for (uint32_t i = 0; i < sizes; i++) {
		if (i)
			shrink_to(&w, id, i == 1 ? "c[1-2]" : "c1");
		begun[i] = step_begun(&w, id);
		w.now += gap_sec;
	}
	ok(begun[sizes - 1].db_index != begun[sizes - 2].db_index, "a step begins in the record of its job's present size");
	wire_init(&update_job_step_msg_desc, &longer);
	longer.step_id = begun[0].step_id;
	longer.time_limit = 10;
	rpc_as(&w, 0, REQUEST_UPDATE_JOB_STEP, &longer);
	again = record(&w, DBD_STEP_START, 0);
	ok(again && again->db_index == begun[0].db_index, "a step's new time limit goes to the record in which it began");
	wire_init(&step_complete_msg_desc, &done);
	done.step_id.job_id = id;
	for (uint32_t i = 0; i < sizes; i++) {
		done.step_id.step_id = i;
		rpc_as(&w, 0, REQUEST_STEP_COMPLETE, &done);
		ok(ends_where_it_began(&w, &begun[i]), "step %u ends in the record in which it began, %d s apart", i, (int)gap_sec);
	}
	batch_complete(&w, id, 0);
	ok(ends_where_it_began(&w, &batch), "so does the script");
	world_end(&w);
}

static void test_cancel_after_restart(void)
{
	const struct dbd_job_start *s;
	struct world w;
	struct job_desc_msg *d;
	struct job *j;
	char *text = mem_printf("%sPartitionName=other Nodes=c[1-4]\n", conf_text);

	world_begin(&w, text);
	d = desc(&w, true);
	d->partition = "normal,other";
	j = job_find(w.c, submit(&w, d));
	j->assoc_id = 1;        /* a job without one is told anew at the start */
	job_dirty(w.c, j);
	tick(&w, 1);
	world_restart(&w);
	world_cancel(&w, "1");
	s = record(&w, DBD_JOB_START, 0);
	ok(record(&w, DBD_JOB_COMPLETE, 0) && s && !s->start_time, "a waiting job that is cancelled after a restart has no start");
	ok(s && streq(s->partition, "normal,other"), "and keeps all its partitions");
	world_end(&w);
	free(text);
}

/* Who waits for a reservation is not eligible before that begins. */
static void test_reserved(struct world *w)
{
	static const uint32_t uid = 1000;
	static const struct event_name alice = { "alice", true, &uid, 1 };
	struct job_desc_msg *d = desc(w, true);
	const struct dbd_job_start *s;
	struct update_resv_msg m;
	struct core_event ev = {
		.kind = EV_RPC, .conn = 7, .type = REQUEST_CREATE_RESERVATION, .body = &m,
		.names = &alice, .name_count = 1,
		.caller = { .root_or_slurm = true, .operator_ = true, .version = V24_11 },
	};
	uint32_t id;

	wire_init(&update_resv_msg_desc, &m);
	m.name = "later";
	m.users = "alice";
	m.node_list = "c1";
	m.start_time = w->now + 100;
	m.duration = 10;
	m.end_time = (int64_t)NO_VAL;
	m.max_start_delay = m.purge_comp_time = m.node_cnt = m.core_cnt = NO_VAL;
	m.flags = NO_VAL64;
	step(w, &ev);
	d->reservation = "later";
	d->time_limit = 5;
	id = submit(w, d);
	s = record(w, DBD_JOB_START, 0);
	ok(id && s && (uint32_t)s->eligible_time == INFINITE, "a job for a reservation that is to come");
	tick(w, 100);
	s = record(w, DBD_JOB_START, 0);
	ok(s && s->job_id == id && (uint32_t)s->eligible_time != INFINITE, "may begin with it");
	sched(w);
	batch_complete(w, id, 0);
	clean(w, id);
}

/* sacct tells a job that ran again because its node failed from one that somebody requeued. */
static void test_node_fail(struct world *w)
{
	uint32_t id = submit(w, desc(w, true));
	const struct dbd_job_complete *e;
	struct update_node_msg m;

	sched(w);
	wire_init(&update_node_msg_desc, &m);
	m.node_names = job_str(job_find(w->c, id), JS_NODES);
	m.node_state = NODE_STATE_DOWN;
	m.reason = "broken";
	rpc_as(w, 0, REQUEST_UPDATE_NODE, &m);
	e = record(w, DBD_JOB_COMPLETE, 0);
	ok(e && e->job_id == id && e->job_state == JOB_NODE_FAIL && e->exit_code == 1,
	   "requeued after its node failed: %u", e ? e->job_state : 0);
	ok(job_is_pending(job_find(w->c, id)) && !job_find(w->c, id)->run->exit_code, "it waits again");
}

static void test_dead_node(struct world *w)
{
	uint32_t id = submit(w, desc(w, true));
	const struct dbd_job_complete *e;

	sched(w);
	node_answer(w, job_str(job_find(w->c, id), JS_BATCH_HOST), REQUEST_BATCH_JOB_LAUNCH, id, E_COMMUNICATIONS_CONNECTION_ERROR, 0);
	e = record(w, DBD_JOB_COMPLETE, 0);
	ok(e && e->job_id == id && e->job_state == JOB_NODE_FAIL, "a run that was sent to a dead node ends as NODE_FAIL: %u", e ? e->job_state : 0);
	ok(job_is_pending(job_find(w->c, id)), "and the job waits again");
}

static void test_update(struct world *w)
{
	struct job_desc_msg *d = desc(w, true);
	const struct dbd_job_start *s;
	uint32_t id;

	d->priority = 0;
	id = submit(w, d);
	s = record(w, DBD_JOB_START, 0);
	ok(s && !s->eligible_time, "a held job is not eligible");
	d = desc(w, false);
	d->script = NULL;
	d->step_id.job_id = id;
	d->name = "other";
	d->min_nodes = d->min_cpus = d->num_tasks = d->user_id = d->group_id = NO_VAL;
	d->time_limit = 77;
	rpc_as(w, 0, REQUEST_UPDATE_JOB, d);
	s = record(w, DBD_JOB_START, 0);
	ok(s && s->timelimit == 77, "a change of a waiting job is told");
	tick(w, 1);
	ok(!record(w, DBD_JOB_START, 0), "once");
}

static void test_backlog(struct world *w)
{
	struct core_event ev = { .kind = EV_RECORDED };
	uint32_t before = rows_left(w);
	uint64_t next = w->c->record_next;

	ok(before > 5, "unacknowledged records stay in the journal");
	world_restart(w);
	ok(w->c->record_next >= next && w->c->record_first == 1,
	   "after a kill they are there, and numbers go on");
	ev.record = w->c->record_next - 2;
	step(w, &ev);
	ok(rows_left(w) == 1, "those that are acknowledged go");
	ev.record = w->c->record_next + 50;
	step(w, &ev);
	ok(rows_left(w) == 0, "a number that was never given is no trouble");
}

/* What tres_megabytes() writes, and users type, is read as the same number of megabytes. */
static void test_units(struct world *w)
{
	static const struct {
		const char *text;
		uint64_t mb;
	} is[] = {
		{ "mem=700", 700 }, { "mem=2048K", 2 }, { "mem=700M", 700 }, { "mem=1.50G", 1536 },
		{ "mem=62.50G,node=2", 64000 }, { "mem=4G", 4096 }, { "mem=1.50T", 1536 << 10 },
		{ "mem=2P", 2ULL << 30 },
	};
	uint64_t *v = mem_alloc(w->c->tres_count * sizeof(*v));

	for (size_t i = 0; i < sizeof(is) / sizeof(*is); i++) {
		tres_parse(w->c, is[i].text, 0, v);
		ok(v[TRES_MEM] == is[i].mb, "%s is %llu MB", is[i].text, (unsigned long long)v[TRES_MEM]);
	}
	for (uint64_t mb = 1; mb < 1ULL << 40; mb = mb * 3 / 2 + 1) {
		struct strbuf b = { 0 };

		tres_megabytes(&b, "mem", mb);
		tres_parse(w->c, b.s, 0, v);
		if (v[TRES_MEM] != mb)
			ok(false, "%s is %llu MB", b.s, (unsigned long long)mb);
		strbuf_fini(&b);
	}
	free(v);
}

/* What the accounts are told of a job's eligibility by an update of its dependency or priority; -1: nothing. */
static int64_t eligible_after(struct world *w, uint32_t id, const char *dependency, uint32_t priority)
{
	struct job_desc_msg *d = desc(w, false);
	const struct dbd_job_start *s;

	d->script = NULL;
	d->step_id.job_id = id;
	d->min_nodes = d->min_cpus = d->num_tasks = d->user_id = d->group_id = NO_VAL;
	d->time_limit = job_find(w->c, id)->time_limit_min == 77 ? 78 : 77;     /* so there is something to tell */
	d->dependency = dependency;
	d->priority = priority;
	rpc_as(w, 0, REQUEST_UPDATE_JOB, d);
	s = record(w, DBD_JOB_START, 0);
	return s ? s->eligible_time : -1;
}

static void test_later_dependency(void)
{
	struct job_desc_msg *d;
	uint32_t id, other;
	struct world w;
	int64_t came;

	world_begin(&w, conf_text);
	submit(&w, desc(&w, true));
	id = submit(&w, desc(&w, true));
	came = job_find(w.c, id)->submit_time;
	d = desc(&w, true);
	d->dependency = "afterok:1";
	other = submit(&w, d);
	tick(&w, 10);
	ok(eligible_after(&w, id, "afterok:1", NO_VAL) == came && !job_find(w.c, id)->eligible_time,
	   "a job that gets a dependency stays eligible, in the accounts alone");
	ok(!eligible_after(&w, other, "afterany:1", NO_VAL), "a job that came with a dependency does not become eligible by another");
	world_restart(&w);
	ok(eligible_after(&w, id, "afterany:1", NO_VAL) == came, "the first stays eligible after a restart and a further dependency");
	ok(eligible_after(&w, id, "", NO_VAL) == w.c->now, "without the dependency it is eligible from now on");
	eligible_after(&w, id, "afterok:1", NO_VAL);
	ok(!eligible_after(&w, id, NULL, 0) && !eligible_after(&w, id, NULL, INFINITE), "a hold ends that, also beyond its release");
	world_end(&w);
}

static void test_begin_time(void)
{
	struct job_desc_msg *d;
	uint32_t depends, held;
	struct world w;
	int64_t begin;

	world_begin(&w, conf_text);
	submit(&w, desc(&w, true));
	d = desc(&w, true);
	d->begin_time = begin = w.c->now + 60;
	d->dependency = "afterok:1";
	depends = submit(&w, d);
	d = desc(&w, true);
	d->begin_time = begin;
	d->priority = 0;
	held = submit(&w, d);
	ok(eligible_after(&w, depends, NULL, NO_VAL) == begin, "a job with a dependency is eligible from its begin time in the accounts");
	ok(eligible_after(&w, held, NULL, NO_VAL) == begin, "so is a held job");
	tick(&w, 100);
	world_restart(&w);
	ok(eligible_after(&w, depends, NULL, NO_VAL) == begin && eligible_after(&w, held, NULL, NO_VAL) == begin,
	   "both stay so when that time has passed");
	ok(!eligible_after(&w, depends, NULL, 0), "a hold after that time ends it");
	ok(eligible_after(&w, held, NULL, INFINITE) == w.c->now, "a job that is released after that time is eligible from now on");
	world_end(&w);
}

int main(void)
{
	struct world w;

	world_begin(&w, conf_text);
	register_all(&w);
	test_units(&w);
	test_life(&w);
	test_requeue(&w);
	test_reserved(&w);
	test_update(&w);
	test_backlog(&w);
	world_end(&w);
	world_begin(&w, conf_text);
	register_all(&w);
	test_node_fail(&w);
	test_dead_node(&w);
	world_end(&w);
	test_steps_of_sizes(2, 0, 0);
	test_steps_of_sizes(2, 5, 0);
	test_steps_of_sizes(3, 5, 0);
	test_steps_of_sizes(3, 5, 5);
	test_cancel_after_restart();
	test_later_dependency();
	test_begin_time();
	arena_fini(&mem);
	return tap_done();
}
