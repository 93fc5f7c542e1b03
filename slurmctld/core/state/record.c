/* SPDX-License-Identifier: Apache-2.0
 *
 * See record.h.  A record is the whole message in the newest release, with the number of that
 * release before it: the protocol is its layout, so that later programs read what is left of it.
 *
 * The service finds a job by a number of 64 bits that never comes back (db_index): the sluid, which
 * a job gets anew with every life in the queue, or one of its own after its size changed. */
#include "slurmctld/core/state/record.h"

#include <stdlib.h>

#include "conf/names.h"
#include "conf/suboptions.h"
#include "slurmctld/core/state/records.h"
#include "slurmctld/core/state/remark.h"
#include "slurmctld/core/state/resv.h"
#include "slurmctld/core/state/tres.h"
#include "wire/frame.h"
#include "wire/proto/base.h"
#include "wire/proto/dbd.h"
#include "wire/proto/step.h"

#define OWN_BATCH 1u                    /* job->own_steps */
#define OWN_EXTERN 2u
#define DB_STARTED_MASK 0x0eu           /* who started it: SUBMIT, SCHED, BACKFILL */
#define DB_SUBMIT 0x02u
#define DB_SCHED 0x04u
#define DB_BACKFILL 0x08u

struct record {
	uint64_t number;
	uint8_t *bytes;
	size_t len;
	struct record *next;
};

bool record_wanted(const struct conf *conf)
{
	return conf->accountingstoragetype &&
	       streq(conf->accountingstoragetype, "accounting_storage/slurmdbd");
}

/* ---- the rows ---------------------------------------------------------- */

/* AccountingStorageEnforce=nojobs, nosteps: the site wants none of them in its database. */
#define NO_JOBS 0x20u
#define NO_STEPS 0x40u

static bool step_is_wanted(const struct core *c, uint32_t id)
{
	return !(c->conf->accountingstorageenforce & NO_STEPS) &&
		(id >= STEP_MAX_NORMAL || id < conf_sub_number(c->conf, CONF_SUB(accountingstorageparameters, max_step_records)));
}

static bool is_wanted(const struct core *c, uint16_t type, const void *body)
{
	switch (type) {
	case DBD_JOB_START: case DBD_JOB_COMPLETE: case DBD_JOB_SUSPEND:
		return !(c->conf->accountingstorageenforce & NO_JOBS);
	case DBD_STEP_START:
		return step_is_wanted(c, ((const struct dbd_step_start *)body)->step_id.step_id);
	case DBD_STEP_COMPLETE:
		return step_is_wanted(c, ((const struct dbd_step_complete *)body)->step_id.step_id);
	default:
		return true;
	}
}

static void record_add(struct core *c, uint8_t *bytes, size_t len)
{
	struct record *r = mem_zalloc(sizeof(*r));

	r->number = c->record_next++;
	r->bytes = bytes;
	r->len = len;
	*(c->record_last ? &c->record_last->next : &c->record_list) = r;
	c->record_last = r;
}

void record_put(struct core *c, uint16_t type, const void *body)
{
	if (!is_wanted(c, type, body))
		return;
	c->pack.len = 0;
	wire_put(&c->pack, wire_version_number(WIRE_VERSION_KEPT), 2);
	if (wire_dbd_build(&c->pack, type, body, WIRE_VERSION_KEPT, false))
		record_add(c, memcpy(mem_alloc(c->pack.len), c->pack.base, c->pack.len),
			   c->pack.len);
}

/* 26.11 names who has cancelled a step.  The core looks nobody up: it knows root and the job's owner. */
static void killer_numbered(const struct core *c, struct dbd_step_complete *m)
{
	const struct job *j = job_find(c, m->step_id.job_id);

	if (streq(m->kill_user, "root"))
		m->req_uid = 0;
	else if (m->kill_user && j && streq(m->kill_user, job_str(j, JS_USER_NAME)))
		m->req_uid = j->uid;
}

bool record_relay(struct core *c, uint16_t type, enum wire_version v, const struct wire_mem *m)
{
	const struct wire_type *t = wire_dbd_type_find(type, v);
	struct wire_in in = { .p = m->p, .end = m->p + m->len, .mem = &c->record_mem };
	void *body;

	/* its own steps are all that a job may speak of */
	if (!c->records || !t || (type != DBD_STEP_START && type != DBD_STEP_COMPLETE))
		return true;
	/* Step managers repeat the type; older ones of ours do not.  Stock's also send the rest of a buffer after the record. */
	if (m->len >= 2 && (m->p[0] << 8 | m->p[1]) == type)
		in.p += 2;
	body = arena_alloc(&c->record_mem, t->body->size);
	(void)wire_unpack_body(&in, t->body, body, v);
	if (!in.failed && type == DBD_STEP_START) {
		struct dbd_step_start *start = body;

		start->tres_alloc_str = tres_gres_named(c, start->tres_alloc_str, &c->record_mem);
	}
	if (!in.failed && type == DBD_STEP_COMPLETE)
		killer_numbered(c, body);
	if (!in.failed)
		record_put(c, type, body);
	arena_reset(&c->record_mem);
	return !in.failed;
}

void record_flush(struct core *c, struct effects *out)
{
	while (c->record_list) {
		struct record *r = c->record_list;
		struct effect *e = effects_add(out, EFF_PUT);

		e->table = TAB_RECORD;
		e->key = r->number;
		e->image = memcpy(arena_alloc(&out->mem, r->len), r->bytes, r->len);
		e->image_len = r->len;
		c->record_list = r->next;
		free(r->bytes);
		free(r);
	}
	c->record_last = NULL;
}

void record_free(struct core *c)
{
	while (c->record_list) {
		struct record *r = c->record_list;

		c->record_list = r->next;
		free(r->bytes);
		free(r);
	}
}

void record_loaded(struct core *c, uint64_t number)
{
	if (c->record_next == 1 || number < c->record_first)
		c->record_first = number;
	if (number >= c->record_next)
		c->record_next = number + 1;
}

void record_acknowledged(struct core *c, uint64_t number)
{
	for (; c->record_first <= number && c->record_first < c->record_next; c->record_first++)
		core_row_gone(c, TAB_RECORD, c->record_first);
}

/* ---- jobs -------------------------------------------------------------- */

static uint64_t record_index(const struct job *j)
{
	return j->run->db_index ? j->run->db_index : j->sluid;
}

/* The time under which the service has the job: that of its last change of size, or submission. */
static int64_t record_submit(const struct job *j)
{
	return j->run->resize_time ? j->run->resize_time : j->submit_time;
}

int64_t record_new_time(const struct core *c, const struct job *j)
{
	return c->records && c->now <= record_submit(j) ? record_submit(j) + 1 : c->now;
}

static const char *tres_text(struct core *c, const char *list)
{
	uint64_t *v = arena_alloc(&c->record_mem, c->tres_count * sizeof(*v));

	tres_parse(c, list, 0, v);
	return tres_numbers(c, v, false, &c->record_mem);
}

static const char *record_std_out(struct core *c, const struct job *j)
{
	const char *text = job_str(j, JS_STD_OUT), *dir = job_str(j, JS_WORK_DIR);

	if (text || !j->batch)
		return text;
	text = job_std_out(j);
	return wire_version_in(wire_version_nearest(j->start_protocol), SINCE(25_11)) ? text :
		arena_printf(&c->record_mem, "%s/%s", dir ? dir : "", text);
}

static void start_sizes(struct core *c, const struct job *j, struct dbd_job_start *m)
{
	const struct resv *r = c->resv_first ? resv_of_job(c, j) : NULL;

	m->alloc_nodes = j->alloc ? j->run->total_nodes : 0;
	m->req_cpus = j->min_cpus;
	m->req_mem = j->pn_min_memory;
	m->nodes = job_str(j, JS_NODES);
	/* since its size changed it asks for what it has */
	m->tres_req_str = tres_text(c, job_str(j, j->run->resize_time ? JS_TRES_ALLOC : JS_TRES_REQ));
	m->tres_alloc_str = tres_text(c, job_str(j, JS_TRES_ALLOC));
	m->resv_id = r ? r->id : 0;
	m->resv_req = j->bitflags & JOB_MAGNETIC ? NULL : job_str(j, JS_RESERVATION);
	m->segment_size = j->rare->segment_size;
	m->licenses = job_str(j, JS_LICENSES);
	m->constraints = job_str(j, j->bitflags & JOB_PREFER_MET && !job_is_pending(j) ? JS_PREFER : JS_FEATURES);
	m->exclusive = (uint8_t)job_exclusive(j);
	m->oversubscribe = (uint8_t)job_oversubscribe(j);
}

static void start_names(struct core *c, const struct job *j, struct dbd_job_start *m)
{
	m->account = job_str(j, JS_ACCOUNT);
	m->container = job_str(j, JS_CONTAINER);
	m->mcs_label = job_str(j, JS_MCS_LABEL);
	m->name = job_str(j, JS_NAME);
	m->partition = job_is_pending(j) || !j->part ? job_str(j, JS_PARTITION) : j->part->name;
	if (!(c->conf->accountingstoreflags & CONF_FLAG_NO_STDIO)) {
		m->std_in = job_str(j, JS_STD_IN);
		m->std_out = record_std_out(c, j);
		m->std_err = job_str(j, JS_STD_ERR);
	}
	m->submit_line = job_str(j, JS_SUBMIT_LINE);
	m->wckey = job_str(j, JS_WCKEY);
	m->work_dir = job_str(j, JS_WORK_DIR);
	m->qos_req = j->bitflags & USE_DEFAULT_QOS ? NULL :
		job_str(j, job_str(j, JS_QOS_LIST) ? JS_QOS_LIST : JS_QOS);
	m->script_hash = job_str(j, JS_SCRIPT_HASH);
	m->env_hash = job_str(j, JS_ENV_HASH);
}

/* Does the job have a begin time that counts though it is held or waits for others?  A later hold ends one that has passed. */
static bool begin_counts(const struct core *c, const struct job *j)
{
	if (!j->rare->begin_time)
		return false;
	if (j->priority)
		return j->bitflags & JOB_DEPENDENT;
	return !j->run->restart_cnt && (j->rare->begin_time > c->now || !(j->bitflags & JOB_HELD_LATER));
}

/* A job with --begin, and one that gets a dependency by an update, is eligible in the accounts, as in stock: plain sacct would
 * leave it out. */
static int64_t eligible_told(const struct core *c, const struct job *j)
{
	if (j->eligible_time || !(begin_counts(c, j) || (j->bitflags & JOB_DEPENDS_LATER && j->priority)))
		return j->eligible_time;
	return j->rare->begin_time > j->submit_time ? j->rare->begin_time : j->submit_time;
}

static void start_fill(struct core *c, const struct job *j, struct dbd_job_start *m)
{
	wire_init(&dbd_job_start_desc, m);
	start_names(c, j, m);
	start_sizes(c, j, m);
	m->job_id = j->id;
	m->array_job_id = j->array_job_id;
	m->array_task_id = j->array_task_id;
	if (j->array) {
		m->array_task_str = array_mask(j->array, &c->record_mem);
		m->array_max_tasks = j->array->max_running;
		m->array_task_pending = j->array->left;
	}
	m->het_job_id = j->rare->het_job_id;
	m->het_job_offset = j->rare->het_job_id ? j->rare->het_job_offset : NO_VAL;
	m->assoc_id = j->assoc_id;
	m->qos_id = j->qos_id;
	m->uid = j->uid;
	m->gid = j->gid;
	/* An imported job has one flag more, with which Slurm's service adds no record.  A requeued one has that of its last run. */
	m->db_flags = job_is_pending(j) ? 0 : j->run->db_flags & DB_STARTED_MASK;
	m->db_index = record_index(j);
	m->sluid = j->sluid;
	m->eligible_time = j->run->resize_time ? j->run->resize_time : eligible_told(c, j);
	/* these do not wait for room */
	if (j->reason == WAIT_ARRAY_TASK_LIMIT || (job_is_pending(j) && resv_is_to_come(c, j) && resv_makes_eligible(j)))
		m->eligible_time = INFINITE;
	/* Only the first record of a new size has the time of submission: Slurm's service takes a later one with it for the old size's. */
	m->submit_time = j->state & JOB_RESIZING ? j->submit_time : record_submit(j);
	m->start_time = job_is_pending(j) ? 0 : j->run->resize_time ? j->run->resize_time : j->start_time;
	m->job_state = j->state;
	m->state_reason_prev = j->reason_prev;
	m->priority = j->priority;
	m->timelimit = j->time_limit_min;
	m->restart_cnt = j->run->restart_cnt;
}

static uint64_t record_hash(const struct core *c)
{
	uint64_t h = UINT64_C(0xcbf29ce484222325);

	for (size_t i = 0; i < c->pack.len; i++)
		h = (h ^ c->pack.base[i]) * UINT64_C(0x100000001b3);
	return h;
}

static void record_job_start(struct core *c, struct job *j)
{
	struct dbd_job_start m;

	start_fill(c, j, &m);
	record_put(c, DBD_JOB_START, &m);
	j->record_hash = record_hash(c);
	arena_reset(&c->record_mem);
}

/* Tells of a job that has waited since before a restart and now ends, in case the service has not heard of it.
 * It is told as it has waited, with all its partitions: a restart changes nothing in the accounts. */
static void record_job_unstarted(struct core *c, struct job *j)
{
	const uint32_t state = j->state;
	struct dbd_job_start m;

	j->state = JOB_PENDING;
	start_fill(c, j, &m);
	m.job_state = j->state = state;
	record_put(c, DBD_JOB_START, &m);
	arena_reset(&c->record_mem);
}

void record_job_follow(struct core *c, struct job *j)
{
	struct dbd_job_start m;

	if (!c->records || job_is_finished(j) || (!job_is_pending(j) && !j->updated) ||
	    (job_is_pending(j) && job_is_completing(j)))
		return;
	j->updated = false;
	start_fill(c, j, &m);
	c->pack.len = 0;
	wire_put(&c->pack, wire_version_number(WIRE_VERSION_KEPT), 2);
	(void)wire_dbd_build(&c->pack, DBD_JOB_START, &m, WIRE_VERSION_KEPT, false);
	if (record_hash(c) != j->record_hash) {
		record_put(c, DBD_JOB_START, &m);
		j->record_hash = record_hash(c);
	}
	arena_reset(&c->record_mem);
}

/* state: a final state, JOB_REQUEUE or JOB_RESIZING. */
static void record_job_end(struct core *c, struct job *j, uint32_t state, int64_t end)
{
	struct dbd_job_complete m;

	wire_init(&dbd_job_complete_desc, &m);
	m.admin_comment = job_str(j, JS_ADMIN_COMMENT);
	m.system_comment = remark_shown(j, &c->record_mem);
	if (c->conf->accountingstoreflags & CONF_FLAG_STORE_COMMENT)
		m.comment = job_str(j, JS_COMMENT);
	if (c->conf->accountingstoreflags & CONF_FLAG_STORE_EXTRA)
		m.extra = job_str(j, JS_EXTRA);
	m.assoc_id = j->assoc_id;
	m.db_index = record_index(j);
	m.derived_ec = j->run->derived_ec;
	m.exit_code = j->run->exit_code;
	m.failed_node = job_str(j, JS_FAILED_NODE);
	m.job_id = j->id;
	m.job_state = state;
	m.nodes = job_str(j, JS_NODES);
	m.req_uid = j->run->req_uid == NO_VAL ? UINT32_MAX : j->run->req_uid;
	m.start_time = j->run->resize_time ? j->run->resize_time : j->start_time;
	m.submit_time = record_submit(j);
	m.end_time = end;
	m.tres_alloc_str = tres_text(c, job_str(j, JS_TRES_ALLOC));
	record_put(c, DBD_JOB_COMPLETE, &m);
	arena_reset(&c->record_mem);
}

void record_job_end_again(struct core *c, struct job *j)
{
	if (c->records)
		record_job_end(c, j, job_base(j), j->run->end_time);
}

void record_job_untold(struct core *c, struct job *j)
{
	if (c->records)
		record_job_start(c, j);
	if (job_is_finished(j))
		record_job_end_again(c, j);
}

static void record_pause(struct core *c, struct job *j, uint32_t state, int64_t since)
{
	struct dbd_job_suspend m;

	wire_init(&dbd_job_suspend_desc, &m);
	m.assoc_id = j->assoc_id;
	m.db_index = record_index(j);
	m.job_id = j->id;
	m.job_state = state;
	m.submit_time = record_submit(j);
	m.suspend_time = since;
	record_put(c, DBD_JOB_SUSPEND, &m);
}

/* A record that began when its job became smaller has no pause before that. */
static void record_suspend(struct core *c, struct job *j)
{
	record_pause(c, j, job_base(j), j->run->suspend_time > j->run->resize_time ? j->run->suspend_time : j->run->resize_time);
}

/* How a life ends after which the job waits again: 1 is the exit code of one that lost its node. */
uint32_t record_state_back(const struct job *j)
{
	if (j->run->state_back)
		return j->run->state_back;
	if (j->run->preempt_time)
		return JOB_PREEMPTED;
	return j->run->exit_code == 1 && job_str(j, JS_FAILED_NODE) ? JOB_NODE_FAIL : JOB_REQUEUE;
}

static bool is_requeued(const struct job *j)
{
	return j->alloc && j->alloc->requeued.sluid;
}

/* The keys of the run that the job's steps belong to. */
static struct run_keys run_keys_of(const struct job *j)
{
	return is_requeued(j) ? j->alloc->requeued :
		(struct run_keys){ j->sluid, record_index(j), j->submit_time, j->run->resize_time, j->start_time,
				   job_ended_suspended(j) ? j->run->end_time : 0, j->run->own_steps };
}

/* Steps are closed at once, for a crash forgets this run.  They are told once more when their nodes say what they have used. */
void record_back(struct core *c, struct job *j)
{
	const struct run_keys run = run_keys_of(j);

	if (!c->records)
		return;
	for (struct step *s = j->steps; s; s = s->next)
		record_step_end(c, j, s);
	record_own_steps_over(c, j);
	if (j->alloc)
		j->alloc->requeued = run;
	if (!job_is_finished(j))
		record_job_end(c, j, record_state_back(j), j->run->end_time);
	j->record_hash = 0;             /* the service does not know the next life yet */
}

const char *record_started_by(const struct job *j)
{
	uint32_t by = j->run->db_flags;

	return by & DB_SUBMIT ? "SchedSubmit" : by & DB_SCHED ? "SchedMain" : by & DB_BACKFILL ? "SchedBackfill" : NULL;
}

void record_job_moved(struct core *c, struct job *j, uint32_t from)
{
	uint32_t to = job_base(j);

	if (to == JOB_RUNNING && from == JOB_PENDING)
		job_run(j)->db_flags = (j->run->db_flags & ~DB_STARTED_MASK) |
			(j->bitflags & BACKFILL_SCHED ? DB_BACKFILL :
			 c->alloc_reply_job == j->id ? DB_SUBMIT : DB_SCHED);
	if (!c->records || from == to)
		return;
	if (from == JOB_SUSPENDED && to != JOB_RUNNING)         /* the pause ends with it */
		record_suspend(c, j);
	if (to == JOB_RUNNING && from == JOB_PENDING) {
		job_run(j)->own_steps = 0;
		record_job_start(c, j);
	} else if (to == JOB_SUSPENDED || to == JOB_RUNNING) {
		record_suspend(c, j);
	} else if (to == JOB_PENDING) {
		if (from == JOB_RUNNING || from == JOB_SUSPENDED)
			record_back(c, j);
	} else {
		/* one that ends in the event that made it is not known yet */
		if (!j->record_hash && from == JOB_PENDING)
			record_job_start(c, j);
		else if (j->record_hash == RECORD_HASH_LOST && from == JOB_PENDING)
			record_job_unstarted(c, j);
		record_job_end(c, j, to, j->run->end_time);
	}
}

void record_jobs_forgotten(struct core *c)
{
	const struct dbd_cluster_tres m = { .event_time = c->now };

	if (c->records)
		record_put(c, DBD_FLUSH_JOBS, &m);
}

void record_job_resizing(struct core *c, struct job *j)
{
	if (!c->records)
		return;
	if (job_base(j) == JOB_SUSPENDED)       /* the pause goes on in the next record */
		record_pause(c, j, JOB_RUNNING, c->now);
	record_job_end(c, j, JOB_RESIZING, c->now);
}

void record_job_resized(struct core *c, struct job *j)
{
	uint32_t state = j->state;

	if (!c->records)
		return;
	job_run(j)->db_index = job_next_sluid(c);
	j->state |= JOB_RESIZING;               /* tells the service to count from now */
	record_job_start(c, j);
	j->state = state;
	if (job_base(j) == JOB_SUSPENDED)
		record_suspend(c, j);
}

/* ---- steps ------------------------------------------------------------- */

/* The record of a run's first size, or of its present one. */
static struct record_key run_record(struct run_keys run, bool first)
{
	return first ? (struct record_key){ run.sluid, run.submit_time } :
		(struct record_key){ run.db_index, run.resize_time ? run.resize_time : run.submit_time };
}

/* The script and the extern step begin with their run, so they belong to its first size. */
static struct record_key own_step_record(const struct job *j)
{
	const struct run_keys run = run_keys_of(j);

	return run_record(run, run.resize_time && run.start_time <= run.resize_time);
}

/* A step ends in the record in which it began.  Where a restart has forgotten that one, the times tell. */
static struct record_key step_record(const struct job *j, const struct step *s)
{
	const struct run_keys run = run_keys_of(j);

	return s->told.submit_time ? s->told : run_record(run, s->start_time && s->start_time < run.resize_time);
}

static void step_start_put(struct core *c, const struct job *j, struct record_key key, struct dbd_step_start *m)
{
	m->assoc_id = j->assoc_id;
	m->db_index = key.db_index;
	m->job_submit_time = key.submit_time;
	if (m->start_time && m->start_time < j->run->resize_time && key.submit_time == j->run->resize_time)
		m->start_time = j->run->resize_time;
	m->state = m->start_time ? JOB_RUNNING : JOB_PENDING;
	m->step_id.job_id = j->id;
	m->step_id.sluid = j->sluid;
	record_put(c, DBD_STEP_START, m);
	arena_reset(&c->record_mem);
}

void record_step_start(struct core *c, struct job *j, struct step *s)
{
	struct dbd_step_start m;

	if (!c->records)
		return;
	wire_init(&dbd_step_start_desc, &m);
	m.container = s->container;
	m.name = s->name;
	m.nodes = s->node_list ? s->node_list : job_str(j, JS_NODES);
	m.node_cnt = s->node_count;
	m.start_time = s->start_time;
	m.req_cpufreq_min = s->cpu_freq_min;
	m.req_cpufreq_max = s->cpu_freq_max;
	m.req_cpufreq_gov = s->cpu_freq_gov;
	m.step_id.step_id = s->id;
	m.step_id.step_het_comp = s->het_comp;
	m.cwd = s->cwd;
	if (!(c->conf->accountingstoreflags & CONF_FLAG_NO_STDIO)) {
		m.std_err = s->std_err;
		m.std_in = s->std_in;
		m.std_out = s->std_out;
	}
	m.submit_line = s->submit_line;
	m.task_dist = s->task_dist;
	m.time_limit = s->time_limit_min;
	m.total_tasks = s->num_tasks;
	m.tres_alloc_str = tres_text(c, s->tres_alloc);
	if (!s->recorded)
		s->told = (struct record_key){ record_index(j), record_submit(j) };
	step_start_put(c, j, step_record(j, s), &m);
	s->recorded = true;
	s->saved = false;
}

/* A job has taken what its steps have, the script not counted, for it runs beside them; where it has an extern step,
 * which lasts as long as it does, what that has.  It stands among its resources. */
static void energy_charge(struct core *c, struct job *j, const struct dbd_step_complete *m)
{
	uint64_t joules = m->jobacct.present ? m->jobacct.energy_consumed : 0, *v;

	if (!joules || joules >= NO_VAL64 || !job_str(j, JS_TRES_ALLOC) || m->step_id.step_id == STEP_BATCH ||
	    (c->conf->prologflags & PROLOG_FLAG_CONTAIN && m->step_id.step_id != STEP_EXTERN))
		return;
	v = arena_alloc(&c->record_mem, c->tres_count * sizeof(*v));
	tres_parse(c, job_str(j, JS_TRES_ALLOC), 0, v);
	v[TRES_ENERGY] += joules;
	job_str_set(j, JS_TRES_ALLOC, tres_show(c, v, &c->record_mem));
	step_dirty(c, j, NULL);
	arena_reset(&c->record_mem);
	if (job_is_finished(j))         /* its own end was told without */
		record_job_end(c, j, job_base(j), j->run->end_time);
}

static void step_end_put(struct core *c, struct job *j, struct record_key key, struct dbd_step_complete *m,
			 const struct jobacctinfo *usage)
{
	const struct run_keys run = run_keys_of(j);

	m->assoc_id = j->assoc_id;
	m->db_index = key.db_index;
	/* the last pause of a job that ends suspended counts as none */
	m->end_time = run.paused_end > m->start_time ? run.paused_end : c->now;
	if (usage)
		m->jobacct = *usage;
	/* the accounts keep the mean of what nodes have summed */
	m->jobacct.act_cpufreq = m->jobacct.act_cpufreq == UINT32_MAX || !m->total_tasks ? 0 : m->jobacct.act_cpufreq / m->total_tasks;
	m->job_submit_time = key.submit_time;
	m->step_id.job_id = j->id;
	m->step_id.sluid = run.sluid;
	record_put(c, DBD_STEP_COMPLETE, m);
	if (!is_requeued(j))
		energy_charge(c, j, m);
}

void record_step_end(struct core *c, struct job *j, struct step *s)
{
	const struct record_key first = run_record(run_keys_of(j), true);
	struct dbd_step_complete m;

	if (!c->records || !(s->recorded || (is_requeued(j) && s->exit_code != NO_VAL)) || s->id == STEP_PENDING)
		return;
	s->recorded = false;
	wire_init(&dbd_step_complete_desc, &m);
	/* nobody reported: it was ended with its job, or is about to get SIGTERM because that is requeued */
	m.exit_code = s->exit_code != NO_VAL ? s->exit_code : s->state != JOB_RUNNING ? 9 : job_is_pending(j) ? 15 : 0;
	m.state = (uint16_t)(s->exit_code == NO_VAL && (s->state == JOB_RUNNING || s->order) ? JOB_CANCELLED :
			     s->state);
	m.start_time = s->start_time;
	m.step_id.step_id = s->id;
	m.step_id.step_het_comp = s->het_comp;
	m.total_tasks = s->num_tasks;
	m.req_uid = s->req_uid;
	step_end_put(c, j, step_record(j, s), &m, s->usage);
	/* After a restart step_record() only guesses, so the job's first record is told, too.  A stock controller of 26.05
	 * keeps all steps of a run there. */
	if (!s->told.submit_time && m.job_submit_time != first.submit_time) {
		m.db_index = first.db_index;
		m.job_submit_time = first.submit_time;
		record_put(c, DBD_STEP_COMPLETE, &m);
	}
}

static uint8_t own_bit(uint32_t step_id)
{
	return step_id == STEP_BATCH ? OWN_BATCH : step_id == STEP_EXTERN ? OWN_EXTERN : 0;
}

/* A job that leaves threads of its cores unused is charged with them, and so is its script. */
static uint64_t batch_cpus(const struct core *c, const struct job *j, const struct job_share *s)
{
	uint32_t used = 0, cores = 0;
	bool fewer = j->rare->threads_per_core && j->rare->threads_per_core < node_tpc(c->node[s->node]);

	if (j->rare->core_spec != NO_VAL16 && j->rare->core_spec & CORE_SPEC_THREAD && !fewer)  /* the job leaves those threads to the system */
		return s->cpus;
	for (uint32_t i = 0; i < j->alloc->node_count; i++)
		used += j->alloc->share[i].cpus;
	for (uint32_t k = 0; used < j->run->total_cpus && k < s->cores; k++)
		cores += bitset_test(j->alloc->cores, s->core_off + k);
	return cores ? cores * node_tpc(c->node[s->node]) : s->cpus;
}

void record_own_step_start(struct core *c, struct job *j, uint32_t step_id)
{
	bool batch = step_id == STEP_BATCH;
	struct dbd_step_start m;
	uint64_t *v;

	if (!c->records || j->run->own_steps & own_bit(step_id))
		return;
	job_run(j)->own_steps |= own_bit(step_id);
	job_dirty(c, j);
	wire_init(&dbd_step_start_desc, &m);
	m.name = batch ? "batch" : "extern";
	m.container = batch ? job_str(j, JS_CONTAINER) : NULL;
	m.nodes = job_str(j, batch ? JS_BATCH_HOST : JS_NODES);
	m.node_cnt = batch ? 1 : j->run->total_nodes;
	m.total_tasks = m.node_cnt;
	m.time_limit = INFINITE;
	m.start_time = j->start_time;
	m.step_id.step_id = step_id;
	v = arena_zalloc(&c->record_mem, c->tres_count * sizeof(*v));
	tres_parse(c, job_str(j, JS_TRES_ALLOC), 0, v);
	if (batch) {    /* what the job has where its script runs */
		const struct job_share *s = job_batch_share(c, j);

		memset(v, 0, c->tres_count * sizeof(*v));
		v[TRES_CPU] = batch_cpus(c, j, s);
		v[TRES_MEM] = s->mem_mb;
		v[TRES_NODE] = 1;
		for (uint32_t t = 0; s->gres && t < c->gres_type_count; t++)
			tres_add_gres(c, t, c->node[s->node]->gres[t].no_consume ? 0 : s->gres[t], v);
	}
	m.tres_alloc_str = tres_numbers(c, v, false, &c->record_mem);
	step_start_put(c, j, own_step_record(j), &m);
}

void record_own_step_end(struct core *c, struct job *j, uint32_t step_id, uint32_t status,
			 const struct jobacctinfo *usage)
{
	struct dbd_step_complete m;

	if (!c->records || !(run_keys_of(j).own_steps & own_bit(step_id)))
		return;
	if (is_requeued(j))
		j->alloc->requeued.own_steps &= (uint8_t)~own_bit(step_id);
	job_run(j)->own_steps &= (uint8_t)~own_bit(step_id);
	job_dirty(c, j);
	wire_init(&dbd_step_complete_desc, &m);
	m.exit_code = status;
	m.req_uid = UINT32_MAX;
	m.state = JOB_RUNNING;          /* the service judges by the status */
	m.start_time = run_keys_of(j).start_time;
	m.step_id.step_id = step_id;
	m.total_tasks = step_id == STEP_BATCH ? 1 : j->run->total_nodes;
	step_end_put(c, j, own_step_record(j), &m, usage);
}

static void extern_over(struct core *c, struct job *j)
{
	struct job_alloc *a = j->alloc;

	record_own_step_end(c, j, STEP_EXTERN, a ? a->extern_status : 0, a ? a->extern_usage : NULL);
	if (!a)
		return;
	step_usage_free(&a->extern_usage);
	bitset_free(a->extern_done);
	a->extern_done = NULL;
}

void record_extern_end(struct core *c, struct job *j, const struct step_complete_msg *m)
{
	struct job_alloc *a = j->alloc;

	if (!a || !(run_keys_of(j).own_steps & OWN_EXTERN))
		return;
	if (!a->extern_done)
		a->extern_done = bitset_new(c->node_count);
	if (m->range_first > m->range_last || m->range_last >= a->extern_done->bits || bitset_test(a->extern_done, m->range_first))
		return;
	for (uint32_t rank = m->range_first; rank <= m->range_last; rank++)
		bitset_set(a->extern_done, rank);
	step_usage_add(&a->extern_usage, &m->jobacct);
	if (m->step_rc != NO_VAL && m->step_rc > a->extern_status)
		a->extern_status = m->step_rc;
	/* of a job that has become smaller also nodes that have left are among them: it is over when it is clean */
	if (!run_keys_of(j).resize_time && bitset_count(a->extern_done) >= j->run->total_nodes)
		extern_over(c, j);
}

void record_own_steps_over(struct core *c, struct job *j)
{
	if (!is_requeued(j))    /* else they are closed, and only what nodes have said is news */
		record_own_step_end(c, j, STEP_BATCH, job_base(j) == JOB_COMPLETE ? 0 : 15, NULL);
	if (!is_requeued(j) || j->alloc->extern_done)
		extern_over(c, j);
}

/* ---- nodes ------------------------------------------------------------- */

static const char *node_tres_text(struct core *c, const struct node *n)
{
	uint64_t *v = arena_alloc(&c->record_mem, c->tres_count * sizeof(*v));

	tres_of_node(c, n, false, v);
	return tres_numbers(c, v, false, &c->record_mem);
}

static bool node_is_lost(const struct node *n)
{
	return (n->state & NODE_STATE_BASE) == NODE_STATE_DOWN || n->state & NODE_STATE_POWERED_DOWN || node_is_emptied(n->state);
}

void record_instance(struct core *c, const struct node *n)
{
	struct dbd_node_state m;

	if (!c->records || (!n->instance_id && !n->instance_type))
		return;
	wire_init(&dbd_node_state_desc, &m);
	m.hostlist = n->name;
	m.new_state = DBD_NODE_UPDATE;
	m.extra = n->extra;
	m.instance_id = n->instance_id;
	m.instance_type = n->instance_type;
	m.tres_str = node_tres_text(c, n);
	record_put(c, DBD_NODE_STATE, &m);
	arena_reset(&c->record_mem);
}

void record_node(struct core *c, const struct node *n)
{
	struct node *own = c->node[n->index];
	struct dbd_node_state m;
	bool lost = node_is_lost(n);
	uint32_t reason = lost && n->reason ? (uint32_t)name_key(n->reason) : 0;

	if (!c->records || (n->state & NODE_STATE_BASE) == NODE_STATE_FUTURE ||
	    (lost == own->record_lost && !(lost && (own->record_state != n->state || own->record_reason != reason))))
		return;
	own->record_reason = reason;
	own->record_lost = lost;
	own->record_state = n->state;
	if (!c->started)
		return;
	wire_init(&dbd_node_state_desc, &m);
	m.hostlist = n->name;
	m.new_state = lost ? DBD_NODE_DOWN : DBD_NODE_UP;
	m.event_time = c->now;
	if (lost) {
		m.reason = !n->reason && n->state & NODE_STATE_POWERED_DOWN ? "Powered down" : n->reason;
		m.reason_uid = n->reason_uid;
		m.state = n->state;
		m.tres_str = node_tres_text(c, n);
	}
	record_put(c, DBD_NODE_STATE, &m);
	arena_reset(&c->record_mem);
}

void record_node_gone(struct core *c, struct node *n)
{
	struct dbd_node_state m;

	if (!c->records || !n->record_lost)
		return;
	n->record_lost = false;
	wire_init(&dbd_node_state_desc, &m);
	m.hostlist = n->name;
	m.new_state = DBD_NODE_UP;
	m.event_time = c->now;
	record_put(c, DBD_NODE_STATE, &m);
	arena_reset(&c->record_mem);
}

/* ---- all --------------------------------------------------------------- */

void record_nodes(struct core *c, bool those_up_too)
{
	for (uint32_t i = 0; c->records && i < c->node_count; i++) {
		c->node[i]->record_lost = those_up_too && !node_is_lost(c->node[i]);
		record_node(c, c->node[i]);
	}
}

void record_everything(struct core *c, bool nodes_only)
{
	if (!c->records)
		return;
	for (struct job *j = c->job_first; j && !nodes_only; j = j->next) {
		if (job_is_finished(j))
			continue;
		record_job_start(c, j);
		for (struct step *s = j->steps; s; s = s->next) {
			if (s->id == STEP_PENDING)
				continue;
			s->recorded = false;    /* The service knows only the record of the job's present size. */
			record_step_start(c, j, s);
		}
		if (job_base(j) == JOB_SUSPENDED)       /* its steps are with it */
			record_suspend(c, j);
	}
	record_nodes(c, false);
}
