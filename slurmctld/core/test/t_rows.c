/* SPDX-License-Identifier: Apache-2.0
 *
 * Rows of jobs and nodes: what is written, and how much of it. */
#include "slurmctld/core/test/world.h"
#include "wire/proto/job.h"

#define NODES 200

/* As step(), but what is to be saved waits. */
static void event(struct world *w, struct core_event *ev)
{
	ev->now = w->now;
	ev->now_usec = w->now * 1000000;
	effects_reset(&w->out);
	core_step(w->c, ev, &w->out);
	store(w);
}

static void epilog(struct world *w, uint32_t job_id, uint32_t node)
{
	struct epilog_comp_msg m;
	struct core_event ev = {
		.kind = EV_RPC, .conn = 7, .type = MESSAGE_EPILOG_COMPLETE, .body = &m,
		.caller = { .root_or_slurm = true, .version = V24_11 },
	};

	wire_init(&epilog_comp_msg_desc, &m);
	m.step_id.job_id = job_id;
	m.node_name = w->c->node[node]->name;
	event(w, &ev);
}

static uint32_t rows_in(const struct effects *out, enum journal_table t, size_t *bytes)
{
	uint32_t n = 0;

	for (uint32_t i = 0; i < out->count; i++)
		if (out->v[i].kind == EFF_PUT && out->v[i].table == t) {
			n++;
			*bytes += out->v[i].image_len;
		}
	return n;
}

static void begin_wide(struct world *w, const char *more)
{
	char *text = mem_printf("ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nMinJobAge=60\n"
				"NodeName=n[1-%u] CPUs=4 RealMemory=4000\n"
				"PartitionName=p Nodes=ALL Default=YES\n%s", NODES, more);

	world_begin(w, text);
	free(text);
	register_all(w);
}

static uint32_t wide_job(struct world *w)
{
	struct job_desc_msg *d = desc(w, true);
	uint32_t id;

	d->min_nodes = d->num_tasks = NODES;
	d->min_cpus = NODES;
	id = submit(w, d);
	sched(w);
	return id;
}

/* All its nodes report between two batches: that is one small row, and not its own, which grows with
 * them. */
static void test_one_row(void)
{
	struct effects rows = { 0 };
	struct world w;
	size_t bytes = 0;
	uint32_t id, made = 0;
	size_t whole = 0, small = 0;

	begin_wide(&w, "");
	id = wide_job(&w);
	core_save(w.c, &rows);
	effects_reset(&rows);
	job_dirty(w.c, job_find(w.c, id));
	event(&w, &(struct core_event){ .kind = EV_TICK });
	core_save(w.c, &rows);
	ok(rows_in(&rows, TAB_JOB, &whole) == 1, "the row of a job over %u nodes", NODES);
	effects_reset(&rows);
	batch_complete(&w, id, 0);
	ok(job_is_completing(job_find(w.c, id)), "it ends");
	for (uint32_t i = 0; i + 1 < NODES; i++) {
		epilog(&w, id, i);
		made += rows_in(&w.out, TAB_JOB, &bytes) + rows_in(&w.out, TAB_NODE, &bytes);
	}
	ok(!made, "no node that reports makes a row by itself");
	ok(core_is_unsaved(w.c), "but there is something to be saved");
	core_save(w.c, &rows);
	ok(!rows_in(&rows, TAB_JOB, &bytes) && rows_in(&rows, TAB_PROGRESS, &small) == 1 &&
	   small < whole / 20, "one row for all of them, of %zu bytes instead of %zu", small, whole);
	ok(!core_is_unsaved(w.c), "which is all that was to be saved");
	effects_fini(&rows);
	world_end(&w);
}

static uint32_t kept(const struct world *w, enum journal_table t)
{
	uint32_t n = 0;

	for (uint32_t i = 0; i < w->rows; i++)
		n += w->row[i].table == t;
	return n;
}

static void prolog_complete(struct world *w, uint32_t job_id, uint32_t node)
{
	struct complete_prolog_msg m;

	wire_init(&complete_prolog_msg_desc, &m);
	m.step_id.job_id = job_id;
	m.node_name = w->c->node[node]->name;
	rpc_as(w, 0, REQUEST_COMPLETE_PROLOG, &m);
}

/* Who has reported is known after a restart, and the row of it goes when the job's own is written. */
static void test_progress(void)
{
	const struct job *j;
	struct world w;
	uint32_t id;

	begin_wide(&w, "PrologFlags=Alloc\n");
	id = wide_job(&w);
	for (uint32_t i = 0; i < 10; i++)
		prolog_complete(&w, id, i);
	ok(kept(&w, TAB_PROGRESS) == 1, "ten prologs are over");
	world_restart(&w);
	j = job_find(w.c, id);
	ok(j->alloc && j->alloc->prolog && bitset_count(j->alloc->prolog) == NODES - 10 &&
	   !bitset_test(j->alloc->prolog, 9), "which is known after a restart");
	for (uint32_t i = 10; i < NODES; i++)
		prolog_complete(&w, id, i);
	ok(!j->alloc->prolog && !kept(&w, TAB_PROGRESS), "all are over");
	batch_complete(&w, id, 0);
	for (uint32_t i = 0; i < 20; i++)
		epilog_complete(&w, id, w.c->node[2 * i]->name);
	ok(kept(&w, TAB_PROGRESS) == 1, "twenty nodes have cleaned up");
	world_restart(&w);
	j = job_find(w.c, id);
	ok(job_is_completing(j) && bitset_count(j->alloc->completing) == NODES - 20 &&
	   !bitset_test(j->alloc->completing, 38) && bitset_test(j->alloc->completing, 39) &&
	   !w.c->node[38]->comp_jobs && w.c->node[39]->comp_jobs, "a restart waits for the others");
	clean(&w, id);
	ok(!job_is_completing(job_find(w.c, id)) && !kept(&w, TAB_PROGRESS), "all have");
	id = wide_job(&w);
	prolog_complete(&w, id, 0);
	job_remove(w.c, job_find(w.c, id));
	tick(&w, 1);
	ok(!job_find(w.c, id) && !kept(&w, TAB_PROGRESS), "a job that is gone leaves no row");
	world_end(&w);
}

/* A task has a row of its own, also when it begins before that of its array was made. */
static void test_task(void)
{
	struct effects rows = { 0 };
	struct job_desc_msg *d;
	struct core_event ev = {
		.kind = EV_RPC, .conn = 7, .type = REQUEST_SUBMIT_BATCH_JOB,
		.caller = { .uid = 1000, .gid = 1000, .version = V24_11, .host = "login" },
	};
	struct world w;
	uint32_t jobs = 0, made = 0;
	size_t bytes;

	begin_wide(&w, "");
	d = desc(&w, true);
	d->array_inx = "1-3";
	ev.body = d;
	event(&w, &ev);
	event(&w, &(struct core_event){ .kind = EV_SCHED });
	core_save(w.c, &rows);
	for (const struct job *j = w.c->job_first; j; j = j->next)
		jobs++;
	made = rows_in(&rows, TAB_JOB, &bytes);
	ok(jobs == 3 && made == jobs, "%u tasks begin, and have %u rows", jobs, made);
	effects_fini(&rows);
	world_end(&w);
}

/* What is gone before its row is made has none afterwards. */
static void test_gone(void)
{
	struct conf *conf;
	struct core_event ev = { .kind = EV_RECONFIG };
	struct effects rows = { 0 };
	struct world w;
	uint32_t id, nodes = 0, jobs = 0;

	begin_wide(&w, "");
	id = wide_job(&w);
	batch_complete(&w, id, 0);
	for (uint32_t i = 0; i < NODES; i++)
		epilog(&w, id, i);
	w.now += 61;
	ev.kind = EV_TICK;
	event(&w, &ev);
	ok(!job_find(w.c, id), "the job is forgotten");
	ok(conf_parse("ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\n"
		      "NodeName=n[1-3] CPUs=4 RealMemory=4000\n"
		      "PartitionName=p Nodes=ALL Default=YES\n", NULL, NULL, &conf, NULL) == E_OK,
	   "slurm.conf has three nodes left");
	ev.kind = EV_RECONFIG;
	ev.conf = conf;
	event(&w, &ev);
	core_save(w.c, &rows);
	for (uint32_t i = 0; i < rows.count; i++) {
		nodes += rows.v[i].table == TAB_NODE;
		jobs += rows.v[i].table == TAB_JOB;
	}
	ok(nodes == 3 && !jobs, "only their rows are made");
	effects_fini(&rows);
	conf_unref(w.conf);
	w.conf = conf;
	world_restart(&w);
	world_end(&w);
}

/* slurmctld starts with other cores in the lines of a job's nodes. */
static void test_other_cores(void)
{
	struct world w;
	uint32_t id;

	begin_wide(&w, "");
	id = wide_job(&w);
	conf_unref(w.conf);
	ok(conf_parse("ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\n"
		      "NodeName=n[1-200] CPUs=8 RealMemory=4000\n"
		      "PartitionName=p Nodes=ALL Default=YES\n", NULL, NULL, &w.conf, NULL) == E_OK,
	   "slurm.conf has more cores");
	world_restart(&w);
	ok(job_is_pending(job_find(w.c, id)) && job_find(w.c, id)->run->restart_cnt == 1,
	   "the job that ran there waits again");
	world_end(&w);
}

static uint32_t steps_of(const struct world *w, uint32_t id)
{
	uint32_t n = 0;

	for (const struct step *s = job_find(w->c, id)->steps; s; s = s->next)
		n++;
	return n;
}

/* Bytes in the rows that the last event has made. */
static size_t written(const struct world *w)
{
	size_t bytes = 0;

	rows_in(&w->out, TAB_JOB, &bytes);
	rows_in(&w->out, TAB_STEP, &bytes);
	return bytes;
}

static void test_steps(void)
{
	struct step_complete_msg over;
	size_t second = 0;
	struct world w;
	uint32_t id;

	begin_wide(&w, "");
	id = wide_job(&w);
	for (uint32_t i = 0; i < NODES; i++) {
		rpc_as(&w, w.uid, REQUEST_JOB_STEP_CREATE, step_desc(&w, id));
		second = i == 1 ? written(&w) : second;
	}
	ok(steps_of(&w, id) == NODES && written(&w) < second + 8, "the last of %u steps writes as much as the second", NODES);
	wire_init(&step_complete_msg_desc, &over);
	over.step_id.job_id = id;
	over.step_id.step_id = 7;
	rpc_as(&w, 0, REQUEST_STEP_COMPLETE, &over);
	ok(written(&w) < second && kept(&w, TAB_STEP) == NODES - 2, "the end of one writes less, and deletes its row");
	world_restart(&w);
	ok(steps_of(&w, id) == NODES - 1 && bitset_count(job_find(w.c, id)->alloc->cores_step) == NODES - 1,
	   "the others have their cores after a restart");
	world_edit(&w, mem_strdup("ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nNodeName=n1 CPUs=4\n"
				  "PartitionName=p Nodes=ALL\n"), true);
	ok(!steps_of(&w, id) && !kept(&w, TAB_STEP), "steps whose nodes were taken out of slurm.conf leave no rows");
	world_end(&w);
}

int main(void)
{
	test_one_row();
	test_progress();
	test_task();
	test_gone();
	test_other_cores();
	test_steps();
	return tap_done();
}
