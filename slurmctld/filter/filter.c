/* SPDX-License-Identifier: Apache-2.0
 *
 * A request on its way through JobSubmitPlugins: copies are made of what a
 * script may read, the script runs in its thread, and the request goes on to
 * the core with what was changed, or back with what the script said. */
#include "slurmctld/filter/filter.h"

#include <stdlib.h>

#include "conf/suboptions.h"
#include "slurmctld/core/state/part_access.h"
#include "slurmctld/core/submit/submit.h"
#include "slurmctld/filter/shown.h"
#include "slurmctld/journal/scripts.h"
#include "slurmctld/net/conn.h"
#include "slurmctld/filter/throttle.h"
#include "slurmctld/net/user_names.h"
#include "slurmctld/net/rpc.h"
#include "slurmctld/show/view.h"
#include "wire/base/log.h"
#include "wire/proto/alloc.h"
#include "wire/proto/job.h"
#include "wire/proto/part.h"

#define PLUGINS_MAX 8

enum plugin { PLUGIN_LUA, PLUGIN_ALL_PARTITIONS, PLUGIN_REQUIRE_TIMELIMIT, PLUGIN_DEFAULTS, PLUGIN_PARTITION,
	      PLUGIN_THROTTLE, PLUGIN_LOGGING, PLUGIN_PBS };
static const char *const plugin_names[] = {
	[PLUGIN_LUA] = "lua", [PLUGIN_ALL_PARTITIONS] = "all_partitions",
	[PLUGIN_REQUIRE_TIMELIMIT] = "require_timelimit", [PLUGIN_PARTITION] = "partition",
	[PLUGIN_THROTTLE] = "throttle", [PLUGIN_LOGGING] = "logging", [PLUGIN_PBS] = "pbs",
	[PLUGIN_DEFAULTS] = "defaults", /* does nothing under Slurm either */
};

struct filter {
	unsigned refs;                  /* requests that are with it, and the daemon */
	enum plugin plugin[PLUGINS_MAX];
	unsigned plugins;
	struct script *script;
	struct pool *thread;            /* the controller's, if there is a script */
	struct throttle throttle;       /* of the thread in which plugins run */
};

/* ---- start -------------------------------------------------------------- */

static enum err plugin_add(struct filter *f, const char *name, struct err_text *why)
{
	if (!strncmp(name, "job_submit/", 11))
		name += 11;
	for (size_t i = 0; i < sizeof plugin_names / sizeof *plugin_names; i++)
		if (streq(name, plugin_names[i]) && f->plugins < PLUGINS_MAX) {
			f->plugin[f->plugins++] = (enum plugin)i;
			return E_OK;
		}
	return err_set(why, E_FAIL, "JobSubmitPlugins=%s: there is no such plugin here (lua, "
		       "all_partitions, partition, require_timelimit, throttle, logging, pbs and defaults are)", name);
}

static bool filter_has(const struct filter *f, enum plugin plugin)
{
	for (unsigned i = 0; i < f->plugins; i++)
		if (f->plugin[i] == plugin)
			return true;
	return false;
}

static enum err script_load(struct filter *f, const struct conf *conf, struct err_text *why)
{
	struct err_text own = { "" };
	enum err e = script_open(SCRIPT_JOB_SUBMIT, conf, &f->script, &own);

	return e ? err_set(why, e, "JobSubmitPlugins=lua: %s", own.text) : E_OK;
}

static enum err script_start(struct filter *f, struct ctld *c, const struct conf *conf,
			     struct err_text *why)
{
	enum err e = script_load(f, conf, why);

	if (e)
		return e;
	if (!c->lua)
		c->lua = pool_new(c->home, 1, "ctld-lua");
	f->thread = c->lua;
	return E_OK;
}

static enum err plugins_add(struct filter *f, const struct conf *conf, struct err_text *why)
{
	char *list = mem_strdup(conf->jobsubmitplugins), *save = NULL;
	enum err e = E_OK;

	for (char *name = list ? strtok_r(list, ",", &save) : NULL; name && !e; name = strtok_r(NULL, ",", &save))
		e = plugin_add(f, name, why);
	free(list);
	return e;
}

enum err filter_check(const struct conf *conf, struct err_text *why)
{
	struct filter f = { 0 };
	enum err e = plugins_add(&f, conf, why);

	if (!e && filter_has(&f, PLUGIN_LUA))
		e = script_load(&f, conf, why);
	script_close(f.script);
	return e;
}

enum err filter_new(struct ctld *c, const struct conf *conf, struct filter **out,
		    struct err_text *why)
{
	struct filter *f = NULL;
	enum err e = E_OK;

	if (conf->jobsubmitplugins && *conf->jobsubmitplugins) {
		f = mem_zalloc(sizeof *f);
		f->refs = 1;
		f->throttle.per_hour = (uint32_t)conf_sub_number(conf, CONF_SUB(schedulerparameters, jobs_per_user_per_hour));
		e = plugins_add(f, conf, why);
	}
	if (f && !e && filter_has(f, PLUGIN_LUA))
		e = script_start(f, c, conf, why);
	if (e)
		filter_free(f);
	else
		*out = f;
	return e;
}

void filter_free(struct filter *f)
{
	if (!f || --f->refs)
		return;
	script_close(f->script);
	free(f->throttle.user);
	free(f);
}

/* Shared with answers to clients: only who asks for them decodes them. */
static struct answer *jobs_take(struct ctld *c, struct request *r, struct script_call *k)
{
	struct answer *a = answer_new();

	view_append(c, VIEW_JOBS, WIRE_VERSION_NEWEST, SHOW_DETAIL, NULL, NULL, a);
	k->jobs = arena_alloc(&r->mem, (a->spans + 1) * sizeof *k->jobs);
	for (uint32_t i = 0; i < a->spans; i++)
		k->jobs[k->job_pieces++] = (struct script_jobs){
			chunk_bytes(a->span[i].chunk) + a->span[i].off, a->span[i].len };
	return a;
}

/* ---- running ------------------------------------------------------------ */

/* A request among the filters; in the request's own memory. */
struct passage {
	struct work work;               /* first member */
	struct filter *filter;
	struct request *req;
	struct script_call *call;
	struct job_desc_msg *job;
	uint32_t jobs;
	const char **said;              /* to the user, about each of them; NULL nothing */
	const char **highest;           /* job_submit/partition: for each of them; NULL none */
	struct answer *others;          /* slurm.jobs; NULL: not read */
	enum err rc;
	uint32_t last;                  /* the job that was looked at last */
};

static void all_partitions(struct passage *p, struct job_desc_msg *j)
{
	struct script_call *k = p->call;
	const char *list = NULL;

	for (uint32_t i = 0; i < k->parts; i++)
		if (k->part[i].state_up & PARTITION_SUBMIT)
			list = list ? arena_printf(k->mem, "%s,%s", list, k->part[i].name) :
				      k->part[i].name;
	j->partition = list;
}

/* Whose job it is: root may name another. */
static uint32_t owner_of(const struct passage *p, const struct job_desc_msg *j)
{
	return j->user_id == NO_VAL || j->user_id == AUTH_NOBODY ? p->call->uid : j->user_id;
}

static bool memory_suits(const struct part *p, const struct job_desc_msg *j)
{
	return j->pn_min_memory == NO_VAL64 || !(p->max_mem & ~MEM_PER_CPU) ||
		(j->pn_min_memory ^ p->max_mem) & MEM_PER_CPU || j->pn_min_memory <= p->max_mem;
}

/* Of the partitions that would take the job the first of the highest tier.  In the main thread. */
static const char *highest_partition(const struct core *c, struct passage *p, const struct job_desc_msg *j)
{
	const struct part_user who = { .uid = owner_of(p, j), .gid = caller_gid_for(&p->req->caller, owner_of(p, j)),
				       .admin = p->req->caller.root_or_slurm,
				       .alloc_node = p->req->caller.host, .reservation = j->reservation };
	const struct part *best = NULL;

	for (uint32_t i = 0; i < c->part_count; i++) {
		const struct part *k = c->part[i];

		if (k && !k->deleted && k->state_up & PARTITION_SUBMIT && (!best || k->priority_tier > best->priority_tier) &&
		    memory_suits(k, j) && part_may_use(c, k, &who) == E_OK)
			best = k;
	}
	return best ? arena_strdup(&p->req->mem, best->name) : NULL;
}

static enum err throttle_ask(struct passage *p, const struct job_desc_msg *j)
{
	if (p->call->record || throttle_admits(&p->filter->throttle, owner_of(p, j), clock_mono_usec() / 1000000))
		return E_OK;
	p->call->user_msg = arena_strdup(p->call->mem, "Reached jobs per hour limit");
	return E_ACCOUNTING_POLICY;
}

static enum err time_limit_required(const struct passage *p, const struct job_desc_msg *j)
{
	if (j->time_limit == INFINITE)
		return E_INVALID_TIME_LIMIT;
	return j->time_limit == NO_VAL && !p->call->record ? E_MISSING_TIME_LIMIT : E_OK;
}

static const char *or_null(const char *text)
{
	return text ? text : "(null)";
}

static void request_note(const struct passage *p, const struct job_desc_msg *j)
{
	const struct script_call *k = p->call;

	log_info("Job %s request: account:%.200s begin_time:%lld dependency:%.1000s%s name:%.1000s partition:%.1000s qos:%.200s submit_uid:%u time_limit:%u%s",
		 k->record ? "modify" : "submit", or_null(j->account), (long long)j->begin_time, or_null(j->dependency),
		 k->record ? arena_printf(k->mem, " job_id:%u", k->record->step_id.job_id) : "", or_null(j->name), or_null(j->partition),
		 or_null(j->qos), k->uid, j->time_limit, k->record ? "" : arena_printf(k->mem, " user_id:%u", owner_of(p, j)));
}

/* For batch scripts, which alone bring an environment.  One that was inherited from another job gives way. */
static void variable_add(const struct passage *p, struct job_desc_msg *j, const char *name, const char *value)
{
	const char **all, *text;
	uint32_t n = 0;

	if (!value || !j->environment_count)
		return;
	text = arena_printf(p->call->mem, "%s=%s", name, value);
	all = arena_zalloc(p->call->mem, (j->environment_count + (size_t)2) * sizeof *all);
	for (uint32_t i = 0; i < j->environment_count; i++)
		if (j->environment[i] && strncmp(j->environment[i], text, strlen(name) + 1) != 0)
			all[n++] = j->environment[i];
	all[n++] = text;
	j->environment = all;
	j->environment_count = n;
}

/* i: which of the request's jobs. */
static enum err script_ask(struct passage *p, struct job_desc_msg *j, uint32_t i)
{
	struct script_call *k = p->call;
	uint32_t user = j->user_id;
	char name[256];
	enum err rc;

	/* Clients since 23.11 leave this to the controller; scripts read it. */
	if (k->record) {
		j->user_id = k->record->user_id;
	} else if (user == NO_VAL || user == AUTH_NOBODY) {
		j->user_id = k->uid;
		j->group_id = p->req->caller.gid;
	}
	j->alloc_node = arena_strdup(k->mem, p->req->caller.host);
	uname_of(j->user_id, name, sizeof name);
	k->job = j;
	k->het_offset = k->record ? 0 : p->jobs > 1 ? i : NO_VAL;
	k->user_name = arena_strdup(k->mem, name[0] ? name : NULL);
	rc = filter_script_run(p->filter->script, k);
	if (k->record)
		j->user_id = user;
	return rc;
}

static enum err plugin_run(struct passage *p, enum plugin plugin, uint32_t i)
{
	struct job_desc_msg *j = &p->job[i];

	switch (plugin) {
	case PLUGIN_LUA:
		return script_ask(p, j, i);
	case PLUGIN_ALL_PARTITIONS:
		if (!j->partition && !p->call->record)
			all_partitions(p, j);
		break;
	case PLUGIN_REQUIRE_TIMELIMIT:
		return time_limit_required(p, j);
	case PLUGIN_PARTITION:
		if (!j->partition && !p->call->record)
			j->partition = p->highest[i];
		break;
	case PLUGIN_THROTTLE:
		return throttle_ask(p, j);
	case PLUGIN_LOGGING:
		request_note(p, j);
		break;
	case PLUGIN_PBS:        /* core/submit/pbs.h has the rest */
		variable_add(p, j, "PBS_ACCOUNT", j->account);
		variable_add(p, j, "PBS_QUEUE", j->partition);
		break;
	case PLUGIN_DEFAULTS:
		break;
	}
	return E_OK;
}

/* In the script's thread, or in the main thread when there is no script. */
static void passage_run(struct work *w)
{
	struct passage *p = (struct passage *)w;

	for (uint32_t i = 0; i < p->jobs && !p->rc; i++) {
		p->call->user_msg = NULL;
		for (unsigned k = 0; k < p->filter->plugins && !p->rc; k++)
			p->rc = plugin_run(p, p->filter->plugin[k], i);
		p->said[i] = p->call->user_msg;
		p->last = i;
	}
}

static bool is_het(const struct request *r)
{
	return r->frame.header.type == REQUEST_SUBMIT_BATCH_HET_JOB ||
		r->frame.header.type == REQUEST_HET_JOB_ALLOCATION;
}

/* All that was said, as one text: of a heterogeneous job each line begins with the component's
 * number. */
static const char *said_together(const struct passage *p)
{
	struct arena *mem = p->call->mem;
	const char *all = NULL;

	for (uint32_t i = 0; i < p->jobs; i++)
		for (const char *s = p->said[i], *end; s; s = *end ? end + 1 : NULL) {
			char number[16] = "";

			if (is_het(p->req))
				(void)snprintf(number, sizeof number, "%u: ", i);
			end = s + strcspn(s, "\n");
			all = arena_printf(mem, "%s%s%s%.*s", all ? all : "", all ? "\n" : "", number,
					   (int)(end - s), s);
		}
	return all;
}

/* scrontab marks the lines of the entry that was refused. */
static void crontab_refuse(struct ctld *c, const struct passage *p)
{
	const struct cron_entry *e = &p->job[p->last].crontab_entry;
	struct crontab_update_response_msg m;

	wire_init(&crontab_update_response_msg_desc, &m);
	m.return_code = p->rc;
	m.err_msg = p->req->user_msg;
	m.failed_lines = arena_printf(&p->req->mem, "%u-%u", e->line_start, e->line_end);
	conn_reply(c, p->req->conn, RESPONSE_UPDATE_CRONTAB, &m);
}

static void passage_done(struct work *w)
{
	struct passage *p = (struct passage *)w;
	struct request *r = p->req;
	struct ctld *c = r->ctld;

	c->filter_calls -= p->filter->thread != NULL;
	r->user_msg = said_together(p);
	r->user_msgs = p->said;
	if (p->others)
		answer_free(p->others);
	p->others = NULL;
	filter_free(p->filter);
	if (!p->rc) {
		c->above->serve(c, r);
		return;
	}
	rpc_count(c, r);
	if (r->frame.header.type == REQUEST_UPDATE_CRONTAB)
		crontab_refuse(c, p);
	else if (r->user_msg)
		conn_reply_rc_msg(c, r->conn, p->rc, r->user_msg);
	else
		conn_reply_rc(c, r->conn, p->rc);
	request_free(r);
}

uint32_t filter_jobs_of(struct request *r, struct job_desc_msg **job)
{
	struct job_desc_list_msg *list = r->body;

	switch (r->frame.header.type) {
	case REQUEST_SUBMIT_BATCH_JOB:
	case REQUEST_RESOURCE_ALLOCATION:
	case REQUEST_JOB_WILL_RUN:
	case REQUEST_UPDATE_JOB:
		*job = r->body;
		return 1;
	case REQUEST_SUBMIT_BATCH_HET_JOB:
	case REQUEST_HET_JOB_ALLOCATION:
		*job = list->tmp_msg;
		return list->cnt;
	case REQUEST_UPDATE_CRONTAB:
		*job = ((struct crontab_update_request_msg *)r->body)->jobs.tmp_msg;
		return ((struct crontab_update_request_msg *)r->body)->jobs.cnt;
	default:
		return 0;
	}
}

static void passage_begin(struct passage *p)
{
	if (p->filter->thread) {
		p->req->ctld->filter_calls++;
		pool_submit(p->filter->thread, &p->work);
		return;
	}
	passage_run(&p->work);
	passage_done(&p->work);
}

/* The script and the arguments of the job that is changed are in the journal. */
static void on_job_script(void *arg, struct job_script *s)
{
	struct passage *p = arg;

	shown_script_add(p->call, s);
	job_script_unref(s);
	passage_begin(p);
}

/* Entries of a crontab are its owner's, whatever they say themselves. */
static void cron_entries_own(const struct request *r, struct job_desc_msg *job, uint32_t jobs)
{
	const struct crontab_update_request_msg *q = r->body;

	for (uint32_t i = 0; r->frame.header.type == REQUEST_UPDATE_CRONTAB && i < jobs; i++) {
		job[i].user_id = r->caller.root_or_slurm ? q->uid : r->caller.uid;
		job[i].group_id = r->caller.root_or_slurm ? q->gid : r->caller.gid;
	}
}

bool filter_take(struct ctld *c, struct request *r)
{
	struct job_desc_msg *job = NULL;
	const struct job *changed = NULL;
	struct script_call *call;
	struct passage *p;
	unsigned reads;
	uint32_t jobs;

	if (!c->filter || r->filtered)
		return false;
	jobs = filter_jobs_of(r, &job);
	if (!jobs)
		return false;
	reads = c->filter->script ? script_reads(c->filter->script) : 0;
	if (reads & SCRIPT_READS_JOBS &&
	    !view_prepared(c, VIEW_JOBS, WIRE_VERSION_NEWEST, SHOW_DETAIL, r))
		return true;            /* it comes again when they are packed */
	r->filtered = true;
	cron_entries_own(r, job, jobs);
	call = shown_new(c, r, job);
	if (!call)
		return false;
	if (r->frame.header.type == REQUEST_UPDATE_CRONTAB)
		call->uid = job->user_id;
	p = arena_zalloc(&r->mem, sizeof *p);
	*p = (struct passage){ .work = { .run = passage_run, .done = passage_done },
			       .filter = c->filter, .req = r, .call = call, .job = job, .jobs = jobs,
			       .said = arena_zalloc(&r->mem, jobs * sizeof *p->said),
			       .others = reads & SCRIPT_READS_JOBS ? jobs_take(c, r, call) : NULL };
	c->filter->refs++;
	for (uint32_t i = 0; !call->record && i < jobs && !p->rc; i++) {
		struct err_text why = { "" };

		job[i].site_factor = NO_VAL;    /* that is for plugins to say */
		p->rc = submit_rights(&r->caller, &job[i], &why);
		p->said[i] = why.text[0] ? arena_strdup(&r->mem, why.text) : NULL;
		p->last = i;
	}
	p->highest = arena_zalloc(&r->mem, jobs * sizeof *p->highest);
	for (uint32_t i = 0; !call->record && filter_has(p->filter, PLUGIN_PARTITION) && i < jobs; i++)
		p->highest[i] = highest_partition(c->core, p, &job[i]);
	r->caller.vetted = !call->record || job->site_factor == NO_VAL;
	if (call->record && reads & SCRIPT_READS_SCRIPTS)
		changed = shown_job(c->core, job);
	if (changed && changed->batch)
		scripts_get(c, changed->array_job_id ? changed->array_job_id : changed->id,
			    on_job_script, p);
	else
		passage_begin(p);
	return true;
}

const char *filter_message_before(const struct request *r, const char *text, struct arena *mem)
{
	return !r || !r->user_msg ? text :
		text ? arena_printf(mem, "%s\n%s", r->user_msg, text) : r->user_msg;
}

void filter_message_add(struct request *r, uint16_t type, void *body)
{
	struct job_info_list_msg *list = body;
	struct submit_response_msg *batch = body;
	struct will_run_response_msg *trial = body;
	struct job_array_resp_msg *tasks = body;

	if (!r->user_msg)
		return;
	switch (type) {
	case RESPONSE_HET_JOB_ALLOCATION:
		for (uint32_t i = 0; i < list->cnt; i++)
			list->resp[i].job_submit_user_msg = r->user_msgs[i];
		break;
	case RESPONSE_SUBMIT_BATCH_JOB:
		batch->job_submit_user_msg = filter_message_before(r, batch->job_submit_user_msg, &r->mem);
		break;
	case RESPONSE_RESOURCE_ALLOCATION:
		((struct resource_allocation_response_msg *)body)->job_submit_user_msg =
			r->user_msg;
		break;
	case RESPONSE_JOB_WILL_RUN:
		trial->job_submit_user_msg = filter_message_before(r, trial->job_submit_user_msg, &r->mem);
		break;
	case RESPONSE_JOB_ARRAY_ERRORS:
		for (uint32_t i = 0; i < tasks->job_array_count; i++)
			tasks->items[i].err_msg = filter_message_before(r, tasks->items[i].err_msg, &r->mem);
		break;
	case RESPONSE_UPDATE_CRONTAB:
		((struct crontab_update_response_msg *)body)->job_submit_user_msg = r->user_msg;
		break;
	default:
		break;
	}
}
