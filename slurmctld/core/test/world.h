/* SPDX-License-Identifier: Apache-2.0
 *
 * A small cluster for tests of the core: events by hand, effects looked at,
 * journal rows kept as a store would. */
#ifndef CORE_TEST_WORLD_H
#define CORE_TEST_WORLD_H

#include <stdlib.h>
#include <stdio.h>

#include "slurmctld/core/internal.h"
#include "wire/base/tap.h"
#include "wire/proto/job.h"
#include "wire/proto/misc.h"
#include "wire/proto/node.h"
#include "wire/proto/part.h"
#include "wire/proto/resv.h"
#include "wire/proto/step.h"

#define ROWS 4096
struct row {
	enum journal_table table;
	uint64_t key;
	uint8_t *image;
	size_t len;
};

struct world {
	struct conf *conf;
	struct core *c;
	struct effects out;             /* of the last step */
	int64_t now;
	struct row row[ROWS];           /* what a journal would hold */
	uint32_t rows;
	bool rowless;                   /* it keeps none: for measurements */
	uint32_t uid;
	struct wire_mem gres_info;      /* what nodes say of their devices when they register */
	int64_t slurmd_start_time;      /* and of their daemons */
};

[[maybe_unused]]
static void store(struct world *w)
{
	for (uint32_t i = 0; i < w->out.count && !w->rowless; i++) {
		const struct effect *e = &w->out.v[i];
		uint32_t k = 0;

		if (e->kind != EFF_PUT && e->kind != EFF_DEL)
			continue;
		while (k < w->rows && (w->row[k].table != e->table || w->row[k].key != e->key))
			k++;
		if (k < w->rows)
			free(w->row[k].image);
		if (e->kind == EFF_DEL) {
			if (k < w->rows)
				w->row[k] = w->row[--w->rows];
			continue;
		}
		if (k == w->rows)
			w->rows++;
		if (w->rows > ROWS)
			abort();
		w->row[k] = (struct row){ e->table, e->key, malloc(e->image_len), e->image_len };
		memcpy(w->row[k].image, e->image, e->image_len);
	}
}

static void step(struct world *w, struct core_event *ev)
{
	ev->now = w->now;
	ev->now_usec = w->now * 1000000;
	effects_reset(&w->out);
	core_step(w->c, ev, &w->out);
	if (!w->rowless)
		core_save(w->c, &w->out);
	store(w);
}

/* A request as uid (0: root); the reply is found with reply(). */
[[maybe_unused]]
static void rpc_as(struct world *w, uint32_t uid, uint16_t type, const void *body)
{
	struct core_event ev = {
		.kind = EV_RPC, .conn = 7, .type = type, .body = body,
		.caller = { .buffer_vetted = true, .uid = uid, .gid = uid, .root_or_slurm = uid == 0, .super = uid == 0,
			    .operator_ = uid == 0, .version = V24_11,
			    .peer = { .family = 2, .ip = { 127, 0, 0, 1 } }, .host = "login" },
	};

	step(w, &ev);
}

[[maybe_unused]] static void tick(struct world *w, int64_t seconds)
{
	struct core_event ev = { .kind = EV_TICK };

	w->now += seconds;
	step(w, &ev);
}

/* Time passes as for a controller that is awake.  One long tick() is a controller that has stood still. */
[[maybe_unused]] static void tick_through(struct world *w, int64_t seconds)
{
	while (seconds-- > 0)
		tick(w, 1);
}

[[maybe_unused]] static void sched(struct world *w)
{
	struct core_event ev = { .kind = EV_SCHED };

	step(w, &ev);
}

[[maybe_unused]]
static const struct effect *find_effect(const struct world *w, enum effect_kind k, uint16_t type)
{
	for (uint32_t i = 0; i < w->out.count; i++)
		if (w->out.v[i].kind == k && (!type || w->out.v[i].type == type))
			return &w->out.v[i];
	return NULL;
}

[[maybe_unused]] static const void *reply(const struct world *w, uint16_t type)
{
	const struct effect *e = find_effect(w, EFF_REPLY, type);

	return e ? e->body : NULL;
}

[[maybe_unused]] static int reply_rc(const struct world *w)
{
	const struct return_code_msg *m = reply(w, RESPONSE_SLURM_RC);
	const struct return_code2_msg *t = reply(w, RESPONSE_SLURM_RC_MSG);

	return m ? (int)m->return_code : t ? (int)t->return_code : -999;
}

static const char world_conf[] =
	"ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\n"
	"SelectTypeParameters=CR_Core_Memory\nSlurmdTimeout=300\nReturnToService=1\n"
	"GresTypes=qpu\nMinJobAge=60\n"
	"NodeName=c[1-4] CPUs=4 RealMemory=4000\n"
	"NodeName=q1 CPUs=2 RealMemory=2000 Gres=qpu:1\n"
	"PartitionName=normal Nodes=c[1-4] Default=YES MaxTime=7200 DefMemPerCPU=500\n"
	"PartitionName=quantum Nodes=q1 MaxTime=60 DefMemPerCPU=500\n";

static void core_begin(struct world *w)
{
	struct err_text why = { "" };

	if (core_new(w->conf, w->now, 42, &w->c, &why) != E_OK) {
		printf("Bail out! core_new: %s\n", why.text);
		exit(1);
	}
	for (uint32_t i = 0; i < 2 * w->rows; i++) {    /* steps first */
		const struct row *r = &w->row[i % w->rows];

		if ((r->table == TAB_STEP) == (i < w->rows) && core_load(w->c, r->table, r->key, r->image, r->len, &why) != E_OK) {
			printf("Bail out! core_load: %s\n", why.text);
			exit(1);
		}
	}
	effects_reset(&w->out);
	core_start(w->c, w->now, &w->out);
	core_save(w->c, &w->out);
	store(w);
}

static void world_begin_with(struct world *w, struct conf *conf)
{
	memset(w, 0, sizeof(*w));
	w->now = 1000000;
	w->uid = 1000;
	w->conf = conf;
	w->rowless = conf->node_count > ROWS;   /* the rows of so many nodes would not fit */
	core_begin(w);
}

[[maybe_unused]] static void world_begin(struct world *w, const char *text)
{
	struct conf_problems p = { 0 };
	struct conf *conf;

	if (conf_parse(text ? text : world_conf, NULL, NULL, &conf, &p) != E_OK) {
		printf("Bail out! conf: %s\n", p.count ? p.v[0].text : "?");
		exit(1);
	}
	conf_problems_fini(&p);
	world_begin_with(w, conf);
}

/* kill -9 and start: everything that is not in a row is gone. */
[[maybe_unused]] static void world_restart(struct world *w)
{
	core_free(w->c);
	core_begin(w);
}

/* Lines that the last event has logged with these words. */
[[maybe_unused]] static uint32_t lines_with(const struct world *w, const char *words)
{
	uint32_t n = 0;

	for (uint32_t i = 0; i < w->out.count; i++)
		n += w->out.v[i].kind == EFF_LOG && strstr(w->out.v[i].text, words);
	return n;
}

/* slurm.conf is this text from now on, by a restart or else by a reconfigure.  The text is freed. */
[[maybe_unused]] static void world_edit(struct world *w, char *text, bool restart)
{
	struct core_event ev = { .kind = EV_RECONFIG };

	if (conf_parse(text, NULL, NULL, &ev.conf, NULL))
		exit(1);
	free(text);
	if (!restart)
		step(w, &ev);
	conf_unref(w->conf);
	w->conf = ev.conf;
	if (restart)
		world_restart(w);
}

[[maybe_unused]] static void world_end(struct world *w)
{
	core_free(w->c);
	conf_unref(w->conf);
	effects_fini(&w->out);
	for (uint32_t i = 0; i < w->rows; i++)
		free(w->row[i].image);
}

[[maybe_unused]]
static void register_node(struct world *w, const char *name, uint32_t up_time,
			  const struct step_id_members *steps, uint32_t count)
{
	struct node_registration_status_msg m;
	const struct node *n = node_find(w->c, name);

	wire_init(&node_registration_status_msg_desc, &m);
	m.node_name = m.hostname = name;
	m.cpus = n->conf->cpus;
	m.boards = n->conf->boards;
	m.sockets = n->conf->sockets;
	m.cores = n->conf->cores;
	m.threads = n->conf->threads;
	m.real_memory = n->conf->real_memory_mb;
	m.tmp_disk = n->conf->tmp_disk_mb;
	m.hash_val = NO_VAL;
	m.up_time = up_time;
	m.slurmd_start_time = w->slurmd_start_time;
	m.flags = SLURMD_REG_FLAG_RESP;
	m.version = "24.11.5";
	m.step_id = (struct step_id_members *)(uintptr_t)steps;
	m.job_count = count;
	m.gres_info = w->gres_info;
	m.gres_info_size = w->gres_info.len;
	rpc_as(w, 0, MESSAGE_NODE_REGISTRATION_STATUS, &m);
}

[[maybe_unused]] static void register_all(struct world *w)
{
	for (uint32_t i = 0; i < w->c->node_count; i++)
		register_node(w, w->c->node[i]->name, 5000, NULL, 0);
}

[[maybe_unused]] static struct job_desc_msg *desc(struct world *w, bool batch)
{
	static struct job_desc_msg d;
	static const char *env[] = { "PATH=/bin", "HOME=/" };
	static const char *argv[] = { "job.sh" };
	const struct wire_desc *t = &job_desc_msg_desc;

	wire_init(t, &d);
	for (const struct wire_field *f = t->field; f < t->field + t->count; f++) {
		if (f->codec == C_u32)
			wire_store((char *)&d + f->off, 4, NO_VAL);
		else if (f->codec == C_u16)
			wire_store((char *)&d + f->off, 2, NO_VAL16);
		else if (f->codec == C_u64)
			wire_store((char *)&d + f->off, 8, NO_VAL64);
		else if (f->codec == C_u8)
			wire_store((char *)&d + f->off, 1, NO_VAL8);
	}
	d.bitflags = 0;
	d.fed_siblings_active = d.fed_siblings_viable = 0;
	d.user_id = d.group_id = w->uid;
	d.min_nodes = d.min_cpus = d.num_tasks = 1;
	d.cpus_per_task = 1;
	d.name = "job";
	d.work_dir = "/tmp";
	d.alloc_node = "login";
	d.std_out = "/tmp/out";
	d.immediate = 0;
	d.x11 = 0;
	d.reboot = 0;
	d.nice = NICE_OFFSET;
	d.time_limit = 5;
	d.warn_flags = d.warn_signal = d.warn_time = 0;
	d.begin_time = d.end_time = d.deadline = 0;
	d.environment_count = d.spank_job_env_count = d.argv_count = 0;
	d.alloc_resp_port = d.other_port = 0;
	d.priority = NO_VAL;
	if (batch) {
		d.script = "#!/bin/sh\ntrue\n";
		d.environment = env;
		d.environment_count = 2;
		d.argv = argv;
		d.argv_count = 1;
	}
	return &d;
}

/* A step of one task, as srun asks for it. */
[[maybe_unused]] static struct job_step_create_request_msg *step_desc(const struct world *w, uint32_t job_id)
{
	static struct job_step_create_request_msg m;

	wire_init(&job_step_create_request_msg_desc, &m);
	m.step_id.job_id = job_id;
	m.step_id.step_id = m.time_limit = NO_VAL;
	m.user_id = w->uid;
	m.min_nodes = m.max_nodes = m.cpu_count = m.num_tasks = 1;
	m.name = "step";
	m.host = "login";
	m.port = 6000;
	m.task_dist = DIST_BLOCK;
	m.plane_size = m.relative = m.resv_port_cnt = m.ntasks_per_tres = m.threads_per_core = NO_VAL16;
	m.ntasks_per_core = INFINITE16;
	return &m;
}

/* An update that says nothing yet. */
[[maybe_unused]] static struct job_desc_msg *update_desc(struct world *w, uint32_t id)
{
	struct job_desc_msg *d = desc(w, false);

	d->step_id.job_id = id;
	d->min_nodes = d->min_cpus = d->num_tasks = d->time_limit = d->nice = NO_VAL;
	d->cpus_per_task = d->reboot = NO_VAL16;
	d->name = d->work_dir = d->std_out = NULL;
	return d;
}

/* scancel by root, of "12" or "12_3". */
[[maybe_unused]] static void world_cancel(struct world *w, const char *which)
{
	struct job_step_kill_msg m;

	wire_init(&job_step_kill_msg_desc, &m);
	m.sjob_id = which;
	m.step_id.job_id = m.step_id.step_id = NO_VAL;
	m.signal = 9;
	rpc_as(w, 0, REQUEST_KILL_JOB, &m);
}

/* The accounts have all records. */
[[maybe_unused]] static void acknowledge(struct world *w)
{
	struct core_event ev = { .kind = EV_RECORDED, .record = w->c->record_next - 1 };

	if (w->c->record_next > 1)
		step(w, &ev);
}

/* Reserves nodes or TRES for an hour, for the user with uid 1000. */
[[maybe_unused]]
static void world_reserve(struct world *w, const char *name, const char *nodes, const char *tres, uint64_t flags,
			  int64_t start)
{
	static const uint32_t uid = 1000;
	static const struct event_name alice = { "alice", true, &uid, 1 };
	struct update_resv_msg m;
	struct core_event ev = {
		.kind = EV_RPC, .conn = 7, .type = REQUEST_CREATE_RESERVATION, .body = &m,
		.names = &alice, .name_count = 1,
		.caller = { .root_or_slurm = true, .operator_ = true, .version = V24_11 },
	};

	wire_init(&update_resv_msg_desc, &m);
	m.name = name;
	m.start_time = start;
	m.end_time = (int64_t)NO_VAL;
	m.duration = 60;
	m.max_start_delay = m.purge_comp_time = m.node_cnt = m.core_cnt = NO_VAL;
	m.node_list = nodes;
	m.tres_str = tres;
	m.users = "alice";
	m.flags = flags;
	step(w, &ev);
}

/* An update of a partition that changes nothing yet. */
[[maybe_unused]] static void part_unchanged(struct update_partition_msg *m)
{
	const struct wire_desc *t = &update_partition_msg_desc;

	wire_init(t, m);
	for (const struct wire_field *f = t->field; f < t->field + t->count; f++)
		if (f->codec == C_u32 || f->codec == C_u16 || f->codec == C_u64)
			wire_store((char *)m + f->off, f->size, f->size == 2 ? NO_VAL16 :
				   f->size == 4 ? NO_VAL : NO_VAL64);
	m->flags = m->cpu_bind = 0;
}

/* Job id, or 0 (then see reply_rc). */
[[maybe_unused]] static uint32_t submit(struct world *w, const struct job_desc_msg *d)
{
	const struct submit_response_msg *m;

	rpc_as(w, w->uid, REQUEST_SUBMIT_BATCH_JOB, d);
	m = reply(w, RESPONSE_SUBMIT_BATCH_JOB);
	return m ? m->step_id.job_id : 0;
}

[[maybe_unused]]
static void batch_complete(struct world *w, uint32_t job_id, uint32_t status)
{
	const struct job *j = job_find(w->c, job_id);
	struct complete_batch_script_msg m;

	wire_init(&complete_batch_script_msg_desc, &m);
	m.step_id.job_id = job_id;
	m.step_id.step_id = STEP_BATCH;
	m.job_rc = status;
	m.node_name = j ? job_str(j, JS_BATCH_HOST) : NULL;
	rpc_as(w, 0, REQUEST_COMPLETE_BATCH_SCRIPT, &m);
}

[[maybe_unused]]
static void epilog_complete(struct world *w, uint32_t job_id, const char *node)
{
	struct epilog_comp_msg m;

	wire_init(&epilog_comp_msg_desc, &m);
	m.step_id.job_id = job_id;
	m.node_name = node;
	rpc_as(w, 0, MESSAGE_EPILOG_COMPLETE, &m);
}

/* Every node that is still cleaning up after the job reports. */
[[maybe_unused]] static void clean(struct world *w, uint32_t job_id)
{
	for (uint32_t i = 0; i < w->c->node_count; i++) {
		const struct job *j = job_find(w->c, job_id);

		if (j && j->alloc && j->alloc->completing && bitset_test(j->alloc->completing, i))
			epilog_complete(w, job_id, w->c->node[i]->name);
	}
}

[[maybe_unused]]
static void node_answer(struct world *w, const char *node, uint16_t sent, uint32_t job_id,
			enum err result, uint32_t rc)
{
	struct return_code_msg m = { .return_code = rc };
	struct core_event ev = {
		.kind = EV_NODE_RESULT, .node = node_find_ever(w->c, node)->index, .sent_type = sent,
		.job_id = job_id, .step_id = NO_VAL, .result = result, .reply = result ? NULL : &m,
		.reply_type = result ? 0 : RESPONSE_SLURM_RC,
	};

	step(w, &ev);
}

[[maybe_unused]] static uint32_t base(const struct world *w, const char *node)
{
	return node_find_ever(w->c, node)->state & NODE_STATE_BASE;
}

[[maybe_unused]] static uint32_t state_of(const struct world *w, uint32_t job_id)
{
	const struct job *j = job_find(w->c, job_id);

	return j ? j->state : UINT32_MAX;
}

#endif
