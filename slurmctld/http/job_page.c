/* SPDX-License-Identifier: Apache-2.0
 *
 * One job, for the page: from the controller's record as long as it has one, and
 * when it is over from the accounts, which know what it used. */
#include <stdlib.h>
#include <string.h>

#include "conf/names.h"
#include "slurmctld/core/sched/explain.h"
#include "slurmctld/core/sched/foresee.h"
#include "slurmctld/http/pages_i.h"
#include "slurmctld/net/user_names.h"
#include "slurmctld/show/fill.h"
#include "wire/base/strbuf.h"
#include "wire/proto/dbd_rec.h"
#include "wire/proto/job.h"
#include "wire/states.h"

#define TRES_CPU_ID 1
#define TRES_MEM_ID 2
#define GPU_USE "gres/gpuutil="  /* the mean over the step's time */
#define GPUS "gres/gpu="

/* ---- what the controller has ------------------------------------------- */

static void job_details(void *arg, const void *msg)
{
	const struct job_info_members *j = msg;
	struct json_object **out = arg, *o;
	char id[128], user[256];

	job_id_text(j, id, sizeof id);
	uname_of(j->user_id, user, sizeof user);
	*out = o = job_json(j, id, user);
	put_text(o, "why", j->state_desc);
	put_text(o, "qos", j->qos);
	put_text(o, "dependency", j->dependency);
	put_text(o, "features", j->features);
	put_text(o, "tres", j->tres_alloc_str ? j->tres_alloc_str : j->tres_req_str);
	put_text(o, "workdir", j->work_dir);
	put_text(o, "command", j->command);
	put_text(o, "out", j->std_out_told ? j->std_out_told : j->std_out);
	put_text(o, "err", j->std_err);
	put_text(o, "comment", j->comment);
	put_text(o, "system", j->system_comment);
	put_text(o, "reservation", j->resv_name);
	put_text(o, "licenses", j->licenses);
	put_text(o, "host", j->batch_host);
	put_number(o, "restarts", j->restart_cnt);
	put_number(o, "exit", j->exit_code);
	if (j->array_job_id) {
		put_number(o, "array", j->array_job_id);
		if (j->array_task_id != NO_VAL)
			put_number(o, "task", j->array_task_id);
	}
}

static struct json_object *job_record(struct ctld *c, const struct job *j, uint16_t hidden)
{
	const struct job_alloc *had = job_last_alloc(j);
	struct json_object *o = NULL;
	struct wire_out out = { 0 };
	struct answer *a = answer_new();
	struct forecast f;
	uint64_t mb = 0;

	view_pack_one(c, VIEW_JOBS, WIRE_VERSION_NEWEST, 0, j, &out);
	a->span = mem_zalloc(sizeof *a->span);
	a->span[a->spans++] = (struct span){ chunk_new(out.base, out.len), 0, (uint32_t)out.len };
	records_read(a, &job_info_members_desc, job_details, &o);
	answer_free(a);
	wire_out_fini(&out);
	if (!o)
		return json_object_new_object();
	for (uint32_t i = 0; had && i < had->node_count; i++)
		mb += had->share[i].mem_mb;
	if (mb)
		put_number(o, "mem", mb << 20);
	if (job_is_pending(j)) {
		sched_explain(c->core, j, hidden);
		put_text(o, "explain", sched_why(c->core, j));
		if (sched_forecast(c->core, j, &f)) {
			put_number(o, "early", (uint64_t)f.early);
			put_number(o, "late", (uint64_t)f.late);
		}
		sched_explain(c->core, NULL, 0);
	}
	if (job_base(j) == JOB_CANCELLED)
		put_user(o, "by", j->run->req_uid);
	return o;
}

/* ---- what the accounts have -------------------------------------------- */

/* The number of one kind in "1=4,2=1500,1001=2". */
static uint64_t tres_number(const char *text, uint32_t id)
{
	for (const char *p = text; p && *p; p = strchr(p, ',') ? strchr(p, ',') + 1 : NULL) {
		char *end;

		if (strtoul(p, &end, 10) == id && *end == '=')
			return strtoull(end + 1, NULL, 10);
	}
	return 0;
}

static uint64_t tres_named(const char *text, const char *name)
{
	const char *p = text ? strstr(text, name) : NULL;

	return p ? strtoull(p + strlen(name), NULL, 10) : 0;
}

const char *page_step_name(uint32_t id, char *text, size_t size)
{
	switch (id) {
	case STEP_BATCH:
		return "batch";
	case STEP_EXTERN:
		return "extern";
	case STEP_INTERACTIVE:
		return "interactive";
	default:
		snprintf(text, size, "%u", id);
		return text;
	}
}

static struct json_object *step_json(const struct slurmdb_step_rec *s)
{
	struct json_object *o = json_object_new_object();
	char number[16];

	put_text(o, "step", page_step_name(s->step_id.step_id, number, sizeof number));
	put_text(o, "name", s->stepname);
	put_text(o, "state", job_state_text(s->state));
	put_text(o, "nodes", s->nodes);
	put_number(o, "tasks", s->ntasks);
	put_number(o, "exit", s->exitcode);
	put_number(o, "elapsed", s->elapsed);
	put_number(o, "cpu", s->tot_cpu_sec);
	put_number(o, "mem", tres_number(s->stats.tres_usage_in_tot, TRES_MEM_ID));
	return o;
}

/* Steps of a job may run one after another or beside each other: its peak is that of the
 * largest, and its processor time that of all. */
static void put_used(struct json_object *o, const struct slurmdb_job_rec *j)
{
	struct json_object *steps = json_object_new_array(), *used = json_object_new_object();
	uint64_t cpu_usec = 0, peak = 0, gpu_percent_sec = 0;
	bool gpus = false;

	for (uint32_t i = 0; j->steps_count != NO_VAL && i < j->steps_count; i++) {
		const struct slurmdb_step_rec *s = &j->steps[i];
		uint64_t mem = tres_number(s->stats.tres_usage_in_tot, TRES_MEM_ID);

		cpu_usec += s->tot_cpu_sec * 1000000 + s->tot_cpu_usec;
		peak = mem > peak ? mem : peak;
		gpu_percent_sec += tres_named(s->stats.tres_usage_in_tot, GPU_USE) * s->elapsed;
		gpus |= s->stats.tres_usage_in_tot && strstr(s->stats.tres_usage_in_tot, GPU_USE);
		json_object_array_add(steps, step_json(s));
	}
	put_number(used, "elapsed", j->elapsed);
	put_number(used, "cpu", (cpu_usec + 500000) / 1000000);
	put_number(used, "mem", peak);
	if (gpus && j->elapsed)
		put_number(used, "gpu", gpu_percent_sec / j->elapsed);
	json_object_object_add(o, "used", used);
	json_object_object_add(o, "steps", steps);
}

/* The accounts' record as the controller's would be. */
static void job_of_accounts(const struct slurmdb_job_rec *r, struct job_info_members *j)
{
	wire_init(&job_info_members_desc, j);
	j->step_id.job_id = r->jobid;
	j->array_job_id = r->array_job_id;
	j->array_task_id = r->array_task_id;
	j->array_task_str = r->array_task_str;
	j->het_job_id = r->het_job_id;
	j->het_job_offset = r->het_job_offset;
	j->user_id = r->uid;
	j->name = r->jobname;
	j->account = r->account;
	j->partition = r->partition;
	j->job_state = r->state;
	j->nodes = r->nodes;
	j->num_nodes = r->alloc_nodes;
	j->num_cpus = (uint32_t)tres_number(r->tres_alloc_str, TRES_CPU_ID);
	j->time_limit = r->timelimit;
	j->submit_time = r->submit;
	j->start_time = r->start;
	j->end_time = r->end;
	j->priority = r->priority;
	j->exit_code = r->exitcode;
	j->work_dir = r->work_dir;
	j->std_out = r->std_out;
	j->std_err = r->std_err;
	j->command = r->submit_line;
	j->system_comment = r->system_comment;
	j->restart_cnt = r->restart_cnt == NO_VAL16 ? 0 : r->restart_cnt;
}

static struct json_object *job_past(const struct slurmdb_job_rec *r)
{
	uint64_t mb = tres_number(r->tres_alloc_str, TRES_MEM_ID);
	struct job_info_members j;
	struct json_object *o = NULL;

	job_of_accounts(r, &j);
	job_details(&o, &j);
	if (mb)
		put_number(o, "mem", mb << 20);
	if (tres_named(r->tres_alloc_str, GPUS))
		put_number(o, "gpus", tres_named(r->tres_alloc_str, GPUS));
	if ((r->state & JOB_STATE_BASE) == JOB_CANCELLED)
		put_user(o, "by", r->requid);
	put_text(o, "failed", r->failed_node);
	return o;
}

/* As queue_choose, of a job that the controller no longer has. */
static bool past_visible(const struct http_call *k, const struct slurmdb_job_rec *r)
{
	const struct part *p = r->partition ? part_find(k->ctld->core, r->partition) : NULL;

	return page_shows_job(k, r->uid, r->account, p);
}

/* ---- the answer -------------------------------------------------------- */

static void job_refuse(struct http_call *k, bool unknown)
{
	k->status = unknown && k->away ? 503 : 404;
	strbuf_add(&k->body, k->status == 404 ? "Invalid job id specified\n" :
		   "slurmctld has forgotten this job, and the accounting service, which may know "
		   "it, does not answer\n");
	http_answered(k);
}

static void job_answer(struct http_call *k)
{
	const struct core *c = k->ctld->core;
	const struct job *j = k->task == NO_VAL ? job_find(c, k->job) :
			      job_find_task(c, k->job, k->task);
	const struct slurmdb_job_rec *past = k->found;
	struct json_object *o = NULL;

	if (j && queue_choose(c, j, k) == VIEW_SHOW)
		live_put(k, o = job_record(k->ctld, j, k->operator_ ? 0 : c->conf->privatedata), j);
	else if (!j && past && past_visible(k, past))
		o = job_past(past);
	if (!o) {
		job_refuse(k, !j);
		return;
	}
	if (past)
		put_used(o, past);
	if (k->away)
		put_number(o, "away", 1);
	page_json(k, o);
}

/* "123", or "120_3": a task of an array. */
void page_job(struct http_call *k)
{
	const char *id = http_arg(k, "id"), *task = id ? strchr(id, '_') : NULL;
	const struct job *j;

	core_outlook(k->ctld->core, clock_wall_usec());
	k->job = (uint32_t)arg_number(k, "id", 0);
	k->task = task && task[1] ? (uint32_t)strtoul(task + 1, NULL, 10) : NO_VAL;
	j = k->task == NO_VAL ? job_find(k->ctld->core, k->job) :
	    job_find_task(k->ctld->core, k->job, k->task);
	if (j && job_is_running(j) && queue_choose(k->ctld->core, j, k) == VIEW_SHOW)
		live_ask(k, j, job_answer);
	else if (j && !job_is_finished(j))
		job_answer(k);
	else
		accounts_job(k, k->job, k->task, job_answer);
}
