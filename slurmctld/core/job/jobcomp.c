/* SPDX-License-Identifier: Apache-2.0
 *
 * JobCompType: what is kept of a job that has ended, in a file or by a program of the site's. */
#include "slurmctld/core/job/jobenv_i.h"
#include "slurmctld/core/state/record.h"
#include "wire/base/sluid.h"

#define SCRIPT_TIMEOUT_SEC 300

struct job_span jobcomp_span(const struct core *c, const struct job *j, uint32_t state)
{
	/* A job that was requeued after its end still shows the size of that run, which is not for the record of the next. */
	bool ran = job_str(j, JS_NODES);
	int64_t until = state == JOB_RESIZING ? c->now : j->run->end_time, resized = j->run->resize_time;

	if (until && resized > until)   /* The accounts may have put the change into the next second. */
		resized = until;
	return (struct job_span){
		.since = resized ? resized : j->start_time,
		.until = until,
		.cpus = ran ? j->run->total_cpus : 0, .nodes = ran ? j->run->total_nodes : 0,
	};
}

/* ---- jobcomp/filetxt ----------------------------------------------------- */

static const char *or_empty(const char *s)
{
	return s ? s : "";
}

static uint32_t limit_of(const struct job *j)
{
	return j->time_limit_min == NO_VAL && j->part ? j->part->max_time_min : j->time_limit_min;
}

static const char *limit_text(struct effects *out, const struct job *j)
{
	return limit_of(j) >= NO_VAL ? "UNLIMITED" : arena_printf(&out->mem, "%u", limit_of(j));
}

/* A user's words for a file of lines: no control characters, which would begin
 * another line or look like our marks. */
static const char *completed_word(struct effects *out, const char *text)
{
	char *copy = arena_strdup(&out->mem, text ? text : "");

	for (char *p = copy; *p; p++)
		if ((unsigned char)*p < ' ' || *p == 0x7f)
			*p = '?';
	return copy;
}

/* " ArrayJobId=5 ArrayTaskId=2", or those of a part of a heterogeneous job. */
static const char *completed_whole(const struct job *j, struct effects *out)
{
	const char *array = j->array_job_id && j->array_task_id != NO_VAL ?
		arena_printf(&out->mem, " ArrayJobId=%u ArrayTaskId=%u", j->array_job_id,
			     j->array_task_id) : "";

	return j->rare->het_job_id ? arena_printf(&out->mem, "%s HetJobId=%u HetJobOffset=%u", array,
					    j->rare->het_job_id, j->rare->het_job_offset) : array;
}

/* The line of jobcomp/filetxt; what only the shell knows (names, the zone of
 * times) is marked: the character 1, u uid, g gid or t time, and 1 again. */
static void completed_line(struct core *c, struct job *j, uint32_t state, struct effects *out)
{
	const char *nodes = job_str(j, JS_NODES);
	struct job_span span = jobcomp_span(c, j, state);
	struct effect *e;

	e = effects_add(out, EFF_COMPLETED);
	e->text = arena_printf(&out->mem,
		"JobId=%u UserId=\001u%u\001(%u) GroupId=\001g%u\001(%u) Name=%s JobState=%s Partition=%s "
		"TimeLimit=%s StartTime=\001t%lld\001 EndTime=\001t%lld\001 NodeList=%s NodeCnt=%u ProcCnt=%u "
		"WorkDir=%s ReservationName=%s Tres=%s Account=%s QOS=%s WcKey=%s Cluster=%s "
		"SubmitTime=\001t%lld\001 EligibleTime=\001t%lld\001%s DerivedExitCode=%u:%u ExitCode=%u:%u ",
		j->id, j->uid, j->uid, j->gid, j->gid, completed_word(out, job_str(j, JS_NAME)),
		job_state_text(state), or_empty(j->part ? j->part->name : job_str(j, JS_PARTITION)),
		limit_text(out, j), (long long)span.since, (long long)span.until,
		nodes ? nodes : "(null)", span.nodes, span.cpus,
		completed_word(out, job_str(j, JS_WORK_DIR)), or_empty(job_str(j, JS_RESERVATION)),
		or_empty(job_str(j, JS_TRES_REQ)), completed_word(out, job_str(j, JS_ACCOUNT)),
		or_empty(job_str(j, JS_QOS)), completed_word(out, job_str(j, JS_WCKEY)),
		or_empty(c->conf->clustername), (long long)j->submit_time,
		(long long)j->eligible_time, completed_whole(j, out), j->run->derived_ec >> 8 & 0xff, j->run->derived_ec & 0x7f,
		j->run->exit_code >> 8 & 0xff, j->run->exit_code & 0x7f);
}

/* ---- jobcomp/script ------------------------------------------------------ */

static void add_record_ids(struct env *e, const struct job *j)
{
	char sluid[SLUID_TEXT];

	add_number(e, "JOBID", j->id);
	add(e, "SLUID", sluid_text(j->run->db_index ? j->run->db_index : j->sluid, sluid));
	add(e, "ORIGINAL_SLUID", sluid_text(j->sluid, sluid));
	add_number(e, "ARRAYJOBID", j->array_job_id);
	add_number(e, "ARRAYTASKID", j->array_job_id ? j->array_task_id : NO_VAL);
	add_number(e, "UID", j->uid);
	add_number(e, "GID", j->gid);
	if (!j->rare->het_job_id)
		return;
	add_number(e, "HETJOBID", j->rare->het_job_id);
	add_number(e, "HETJOBOFFSET", j->rare->het_job_offset);
	add_number(e, "PACKJOBID", j->rare->het_job_id);
	add_number(e, "PACKJOBOFFSET", j->rare->het_job_offset);
}

static void add_record_times(struct env *e, const struct job *j, const struct job_span *span)
{
	uint32_t limit = limit_of(j);

	add_number(e, "SUBMIT", j->submit_time);
	add_number(e, "ELIGIBLE", j->eligible_time);
	add_number(e, "START", span->since);
	add_number(e, "END", span->until);
	add(e, "LIMIT", limit >= NO_VAL ? "UNLIMITED" : span_text(&e->out->mem, limit * INT64_C(60)));
}

static const char **record_environment(struct core *c, struct effects *out, const struct job *j, uint32_t state)
{
	static const struct { const char *name; enum job_string s; } texts[] = {
		{ "JOBNAME", JS_NAME }, { "ACCOUNT", JS_ACCOUNT }, { "QOS", JS_QOS }, { "NODES", JS_NODES },
		{ "CONSTRAINTS", JS_FEATURES }, { "DEPENDENCY", JS_ORIG_DEPENDENCY },
		{ "RESERVATION", JS_RESERVATION }, { "WORK_DIR", JS_WORK_DIR },
	};
	const char *by = record_started_by(j);
	struct job_span span = jobcomp_span(c, j, state);
	struct env e = { .out = out, .cap = NAMES_MAX };

	e.v = arena_zalloc(&out->mem, (e.cap + 1) * sizeof(*e.v));
	e.v[e.n++] = DEFAULT_PATH;
	add_record_ids(&e, j);
	add_record_times(&e, j, &span);
	for (size_t i = 0; i < sizeof(texts) / sizeof(*texts); i++)     /* these are there also when empty */
		add(&e, texts[i].name, job_str(j, texts[i].s) ? job_str(j, texts[i].s) : "");
	add(&e, "CLUSTER", c->conf->clustername);
	add(&e, "PARTITION", j->part ? j->part->name : job_str(j, JS_PARTITION));
	add(&e, "JOBSTATE", job_state_text(state));
	add(&e, "STATEREASONPREV", job_reason_text(j->reason_prev));
	add(&e, "EXITCODE", status_text(out, j->run->exit_code));
	add(&e, "DERIVED_EC", status_text(out, j->run->derived_ec));
	add(&e, "BATCH", j->batch ? "yes" : "no");
	add(&e, "DB_FLAGS", !c->records ? (by ? by : "None") :
	    arena_printf(&out->mem, "%s%sStartReceived", by ? by : "", by ? "," : ""));
	add_number(&e, "PROCS", span.cpus);
	add_number(&e, "NODECNT", span.nodes);
	add(&e, "STDIN", job_str(j, JS_STD_IN));
	add(&e, "STDOUT", job_std_out(j));
	add(&e, "STDERR", job_str(j, JS_STD_ERR));
	return e.v;
}

static void completed_script(struct core *c, const struct job *j, uint32_t state, struct effects *out)
{
	const char **argv = arena_zalloc(&out->mem, 2 * sizeof(*argv));
	struct effect *e;

	argv[0] = arena_strdup(&out->mem, c->conf->jobcomploc);
	e = effect_run(out, RUN_RECORD, argv);
	e->env = record_environment(c, out, j, state);
	e->env_names = true;
	e->env_uid = j->uid;
	e->env_gid = j->gid;
	e->job_id = j->id;
	e->timeout_sec = SCRIPT_TIMEOUT_SEC;
}

/* ---- other types: slurmctld/jobcomp --------------------------------------- */

static void watcher_show(struct core *c, const struct job *j, uint32_t state, struct effects *out)
{
	if (c->watcher && c->watcher(c->watcher_arg, j, state))
		effects_add(out, EFF_WATCHED);
}

void jobcomp_started(struct core *c, const struct job *j, struct effects *out)
{
	watcher_show(c, j, JOB_RUNNING, out);
}

void jobcomp_comment(struct core *c, const struct core_event *ev)
{
	struct job *j = job_find(c, ev->job_id);

	if (!j)
		return;
	job_str_set(j, JS_ADMIN_COMMENT, *ev->text ? ev->text : NULL);
	job_dirty(c, j);
	if (job_is_finished(j) && j->run->restart_cnt == ev->run)
		record_job_end_again(c, j);
}

void jobcomp_note(struct core *c, struct job *j, uint32_t state, struct effects *out)
{
	const char *type = c->conf->jobcomptype;

	state = state == JOB_RESIZING ? state : state & JOB_STATE_BASE;
	if (type && strstr(type, "filetxt"))
		completed_line(c, j, state, out);
	else if (type && strstr(type, "script") && c->conf->jobcomploc && *c->conf->jobcomploc)
		completed_script(c, j, state, out);
	else
		watcher_show(c, j, state, out);
}
