/* SPDX-License-Identifier: Apache-2.0
 *
 * See document.h.  Thousands of jobs may end in one event, so the main thread only makes a list of values. */
#include "slurmctld/jobcomp/document.h"

#include <assert.h>
#include <json-c/json.h>
#include <stdlib.h>
#include <time.h>

#include "conf/suboptions.h"
#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/job/jobs.h"
#include "slurmctld/dbd/dbd.h"
#include "wire/base/people.h"
#include "wire/base/sluid.h"
#include "wire/base/strbuf.h"
#include "wire/base/typed.h"
#include "wire/proto/assoc.h"

#define MEMBERS_MAX 60

enum shown_as { AS_TEXT, AS_NUMBER, AS_TIME, AS_HOURS, AS_STATUS, AS_USER, AS_GROUP, AS_SLUID };

struct member {
	const char *name;
	enum shown_as as;
	union {
		const char *text;       /* NULL: null */
		int64_t number;
	};
};

struct document {
	struct arena *mem;
	unsigned count;
	struct member v[MEMBERS_MAX];
};

/* ---- what is told -------------------------------------------------------- */

static void number_add(struct document *d, const char *name, enum shown_as as, int64_t number)
{
	assert(d->count < MEMBERS_MAX);
	if (number || as != AS_TIME)
		d->v[d->count++] = (struct member){ .name = name, .as = as, .number = number };
}

static void text_add(struct document *d, const char *name, const char *text)
{
	assert(d->count < MEMBERS_MAX);
	d->v[d->count++] = (struct member){ .name = name, .as = AS_TEXT, .text = arena_strdup(d->mem, text) };
}

static void text_add_if(struct document *d, const char *name, const char *text)
{
	if (text)
		text_add(d, name, text);
}

static void ids_add(struct document *d, const struct job *j)
{
	number_add(d, "jobid", AS_NUMBER, j->id);
	number_add(d, "sluid", AS_SLUID, (int64_t)(j->run->db_index ? j->run->db_index : j->sluid));
	number_add(d, "original_sluid", AS_SLUID, (int64_t)j->sluid);
	number_add(d, "username", AS_USER, j->uid);
	number_add(d, "user_id", AS_NUMBER, j->uid);
	number_add(d, "groupname", AS_GROUP, j->gid);
	number_add(d, "group_id", AS_NUMBER, j->gid);
	number_add(d, "het_job_id", AS_NUMBER, j->rare->het_job_id);
	number_add(d, "het_job_offset", AS_NUMBER, j->rare->het_job_id ? j->rare->het_job_offset : 0);
	if (!j->array_job_id || j->array_task_id == NO_VAL)
		return;
	number_add(d, "array_job_id", AS_NUMBER, j->array_job_id);
	number_add(d, "array_task_id", AS_NUMBER, j->array_task_id);
}

static void request_add(struct document *d, const struct core *c, const struct job *j)
{
	static const struct { const char *name; enum job_string s; } texts[] = {
		{ "job_name", JS_NAME }, { "account", JS_ACCOUNT }, { "qos", JS_QOS }, { "wc_key", JS_WCKEY },
		{ "work_dir", JS_WORK_DIR }, { "std_in", JS_STD_IN }, { "std_err", JS_STD_ERR },
		{ "orig_dependency", JS_ORIG_DEPENDENCY }, { "excluded_nodes", JS_EXC_NODES }, { "features", JS_FEATURES },
		{ "reservation_name", JS_RESERVATION }, { "admin_comment", JS_ADMIN_COMMENT },
		{ "tres_req", JS_TRES_REQ }, { "tres_alloc", JS_TRES_ALLOC },
	};
	uint32_t limit = j->time_limit_min == NO_VAL && j->part ? j->part->max_time_min : j->time_limit_min;
	const uint16_t per_node = j->rare->ntasks_per_node, per_gpu = j->rare->ntasks_per_tres;

	for (size_t i = 0; i < sizeof texts / sizeof *texts; i++)
		text_add_if(d, texts[i].name, job_str(j, texts[i].s));
	text_add_if(d, "std_out", job_std_out(j));
	if (conf_sub_set(c->conf, CONF_SUB(jobcompparams, send_comment)))
		text_add_if(d, "comment", job_str(j, JS_COMMENT));
	text_add(d, "container", job_str(j, JS_CONTAINER));
	text_add(d, "alloc_node", job_str(j, JS_ALLOC_NODE));
	text_add(d, "partition", j->part ? j->part->name : job_str(j, JS_PARTITION));
	number_add(d, "priority", AS_NUMBER, j->priority);
	number_add(d, "ntasks", AS_NUMBER, j->num_tasks == NO_VAL ? 0 : j->num_tasks);
	number_add(d, "ntasks_per_node", AS_NUMBER, per_node == NO_VAL16 ? 0 : per_node);
	number_add(d, "ntasks_per_tres", AS_NUMBER, per_gpu == NO_VAL16 ? 0 : per_gpu);
	number_add(d, "cpus_per_task", AS_NUMBER, job_cpus_per_task(c, j));
	if (limit < NO_VAL)
		number_add(d, "time_limit", AS_NUMBER, limit * INT64_C(60));
}

/* "/root/phys/phys": the last is the user's own association. */
static void accounts_add(struct document *d, const struct core *c, const struct job *j)
{
	const char *path = "";

	for (const struct assoc *a = assoc_find(c, j->assoc_id); a; a = a->parent)
		path = arena_printf(d->mem, "/%s%s", a->rec->acct, path);
	if (!*path)
		return;
	text_add(d, "parent_accounts", path);
	text_add(d, "cluster", c->conf->clustername);
}

static void start_add(struct document *d, const struct job *j, const struct job_span *span)
{
	int64_t eligible = j->eligible_time ? j->eligible_time : j->rare->begin_time;

	number_add(d, "@submit", AS_TIME, j->submit_time);
	number_add(d, "@eligible", AS_TIME, eligible);
	number_add(d, "@start", AS_TIME, span->since);
	if (eligible && j->start_time >= eligible)
		number_add(d, "@queue_wait", AS_NUMBER, j->start_time - eligible);
	text_add(d, "nodes", job_str(j, JS_NODES));
	number_add(d, "total_cpus", AS_NUMBER, span->cpus);
	number_add(d, "total_nodes", AS_NUMBER, span->nodes);
}

static void end_add(struct document *d, const struct job *j, const struct job_span *span)
{
	int64_t elapsed = span->since && span->until > span->since ? span->until - span->since : 0;

	number_add(d, "@end", AS_TIME, span->until);
	number_add(d, "elapsed", AS_NUMBER, elapsed);
	number_add(d, "cpu_hours", AS_HOURS, elapsed * span->cpus);
	number_add(d, "exit_code", AS_STATUS, j->run->exit_code);
	number_add(d, "derived_ec", AS_STATUS, j->run->derived_ec);
	text_add(d, "failed_node", job_str(j, JS_FAILED_NODE));
	number_add(d, "pack_job_id", AS_NUMBER, j->rare->het_job_id);
	number_add(d, "pack_job_offset", AS_NUMBER, j->rare->het_job_id ? j->rare->het_job_offset : 0);
}

struct document *document_new(struct ctld *c, const struct job *j, uint32_t state, struct arena *mem)
{
	struct document *d = arena_zalloc(mem, sizeof *d);
	struct job_span span = jobcomp_span(c->core, j, state);

	d->mem = mem;
	ids_add(d, j);
	request_add(d, c->core, j);
	text_add_if(d, "tres_req_raw", dbd_tres_numbered(c, job_str(j, JS_TRES_REQ), mem));
	text_add_if(d, "tres_alloc_raw", dbd_tres_numbered(c, job_str(j, JS_TRES_ALLOC), mem));
	accounts_add(d, c->core, j);
	start_add(d, j, &span);
	text_add(d, "state", state == JOB_RUNNING ? NULL : job_state_text(state));
	if (state != JOB_RUNNING)
		end_add(d, j, &span);
	return d;
}

/* ---- as JSON ------------------------------------------------------------- */

/* A server refuses a whole document for one byte that is not UTF-8.  Tabs and line ends stay. */
static struct json_object *text_value(const char *text)
{
	char *copy = mem_strdup(text), *clean = mem_alloc(3 * strlen(text) + 1), *to = clean, end;
	struct json_object *o;
	char *piece = copy;

	do {
		size_t len = strcspn(piece, "\t\n\r");

		end = piece[len];
		piece[len] = '\0';
		to += typed_utf8(piece, to, 3 * len + 1);
		*to++ = end;
		piece += len + 1;
	} while (end);
	o = json_object_new_string(clean);
	free(clean);
	free(copy);
	return o;
}

static struct json_object *name_value(const struct member *m)
{
	char *name = m->as == AS_USER ? people_user_name((uid_t)m->number) : people_group_name((gid_t)m->number);
	struct json_object *o = text_value(name ? name : "nobody");

	free(name);
	return o;
}

static struct json_object *member_value(const struct member *m)
{
	char text[64];
	struct tm tm;

	switch (m->as) {
	case AS_TEXT:
		return m->text ? text_value(m->text) : NULL;
	case AS_NUMBER:
		return json_object_new_int64(m->number);
	case AS_HOURS:
		return json_object_new_double((double)m->number / 3600);
	case AS_USER:
	case AS_GROUP:
		return name_value(m);
	case AS_SLUID:
		return json_object_new_string(sluid_text((uint64_t)m->number, text));
	case AS_STATUS:
		snprintf(text, sizeof text, "%d:%d", (int)(m->number >> 8 & 0xff), (int)(m->number & 0x7f));
		return json_object_new_string(m->number == NO_VAL ? "0:0" : text);
	case AS_TIME:
		break;
	}
	if (!gmtime_r(&(time_t){ (time_t)m->number }, &tm) || !strftime(text, sizeof text, "%FT%T", &tm))
		return NULL;
	return json_object_new_string(text);
}

char *document_text(const struct document *d, const char *script)
{
	struct json_object *o = json_object_new_object();
	char *text;

	for (unsigned i = 0; i < d->count; i++)
		json_object_object_add(o, d->v[i].name, member_value(&d->v[i]));
	if (script)
		json_object_object_add(o, "script", text_value(script));
	text = mem_strdup(json_object_to_json_string_ext(o, JSON_C_TO_STRING_PLAIN));
	json_object_put(o);
	return text;
}
