/* SPDX-License-Identifier: Apache-2.0
 *
 * What the page shows.  Nodes and jobs come from the packed records that squeue
 * and sinfo are answered from; a worker reads them and writes JSON, so that a
 * page with 100,000 jobs costs the main thread what one squeue costs. */
#include "slurmctld/http/pages_i.h"

#include <json-c/json.h>
#include <stdlib.h>

#include "auth/auth.h"
#include "conf/suboptions.h"
#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/state/records.h"
#include "slurmctld/net/user_names.h"
#include "slurmctld/net/rpc.h"
#include "slurmctld/show/fill.h"
#include "slurmctld/show/view.h"
#include "wire/base/typed.h"
#include "wire/proto/job.h"
#include "wire/proto/node.h"

#define QUEUE_ROWS_MAX 500
#define HISTORY_MINUTES 360

bool page_allowed(const struct http_call *k)
{
	return k->local || k->uid != AUTH_NOBODY ||
	       conf_sub_set(k->ctld->conf, CONF_SUB(slurmctldparameters, http_open));
}

bool page_hides(const struct http_call *k, uint16_t what)
{
	return k->ctld->conf->privatedata & what && !k->operator_;
}

/* ---- the page itself ---------------------------------------------------- */

/* page.html, put into the program as it is. */
static const unsigned char http_page[] = {
#embed "page.html"
};

void page_html(struct http_call *k)
{
	k->status = 200;
	k->type = "text/html; charset=utf-8";
	strbuf_addn(&k->body, (const char *)http_page, sizeof http_page);
	http_answered(k);
}

void page_json(struct http_call *k, struct json_object *o)
{
	k->status = 200;
	k->type = "application/json";
	strbuf_add(&k->body, json_object_to_json_string_ext(o, JSON_C_TO_STRING_PLAIN));
	json_object_put(o);
	http_answered(k);
}

void put_text(struct json_object *o, const char *key, const char *value)
{
	size_t n = value ? typed_utf8(value, NULL, 0) : 0;
	char *text;

	if (!n)
		return;
	text = mem_alloc(n + 1);
	typed_utf8(value, text, n + 1);
	json_object_object_add(o, key, json_object_new_string(text));
	free(text);
}

void put_number(struct json_object *o, const char *key, uint64_t value)
{
	json_object_object_add(o, key, json_object_new_int64((int64_t)value));
}

void put_user(struct json_object *o, const char *key, uint32_t uid)
{
	char name[256];

	if (uid == NO_VAL || uid == UINT32_MAX)
		return;
	uname_of(uid, name, sizeof name);
	if (!name[0])
		snprintf(name, sizeof name, "%u", uid);
	put_text(o, key, name);
}

/* ---- the last hours ----------------------------------------------------- */

/* A ring, a sample a minute; main thread only. */
static struct history_sample {
	int64_t at;
	uint32_t cpus, cpus_used, running, waiting;
} history[HISTORY_MINUTES];
static unsigned history_next;

static void history_count(const struct core *c, struct history_sample *s)
{
	for (uint32_t i = 0; i < c->node_count; i++) {
		const struct node *n = c->node[i];
		uint32_t held = n ? node_cpus_held(n) : 0;

		if (!n || (!held && !node_base_up(n)))
			continue;
		s->cpus += core_spec_cpus_left(n);      /* jobs of a draining node run on */
		s->cpus_used += held;
	}
	for (const struct job *j = c->job_first; j; j = j->next) {
		s->running += job_is_running(j);
		if (job_is_pending(j))
			s->waiting += job_tasks(j);
	}
}

static struct watch history_watch;

static void history_note(void *arg, short what)
{
	struct history_sample *s = &history[history_next++ % HISTORY_MINUTES];
	struct ctld *c = arg;

	(void)what;
	*s = (struct history_sample){ .at = clock_wall_usec() / 1000000 };
	if (c->active)
		history_count(c->core, s);
	watch_wait(&history_watch, 0, 60 * INT64_C(1000000));
}

void page_history_begin(struct ctld *c)
{
	watch_init(&history_watch, c->loop, -1, history_note, c);
	history_note(c, 0);
}

void page_history_end(void)
{
	watch_stop(&history_watch);
}

static struct json_object *history_sample_json(const struct history_sample *s)
{
	struct json_object *row = json_object_new_array();

	json_object_array_add(row, json_object_new_int64(s->at));
	json_object_array_add(row, json_object_new_int64(s->cpus));
	json_object_array_add(row, json_object_new_int64(s->cpus_used));
	json_object_array_add(row, json_object_new_int64(s->running));
	json_object_array_add(row, json_object_new_int64(s->waiting));
	return row;
}

/* ---- the cluster -------------------------------------------------------- */

static const char *part_state_text(const struct part *p)
{
	switch (p->state_up) {
	case PARTITION_UP:
		return "UP";
	case PARTITION_DOWN:
		return "DOWN";
	case PARTITION_DRAIN:
		return "DRAIN";
	default:
		return "INACTIVE";
	}
}

static struct json_object *part_json(const struct core *c, const struct part *p)
{
	struct json_object *o = json_object_new_object();
	uint64_t used = 0;

	for (uint32_t i = 0; i < c->node_count; i++)
		if (c->node[i] && bitset_test(p->nodes, i))
			used += node_cpus_held(c->node[i]);
	put_text(o, "name", p->name);
	put_text(o, "state", part_state_text(p));
	put_number(o, "nodes", p->total_nodes);
	put_number(o, "cpus", p->all_cpus);
	put_number(o, "used", used);
	if (p->max_time_min != INFINITE)
		put_number(o, "limit", p->max_time_min);
	if (p->flags & PART_FLAG_DEFAULT)
		put_number(o, "default", 1);
	return o;
}

void page_cluster(struct http_call *k)
{
	const struct core *c = k->ctld->core;
	struct json_object *o = json_object_new_object(), *parts = json_object_new_array(),
			   *past = json_object_new_array();
	struct history_sample now = { .at = clock_wall_usec() / 1000000 };

	history_count(c, &now);
	put_text(o, "name", c->conf->clustername);
	put_number(o, "time", (uint64_t)now.at);
	put_number(o, "cpus", now.cpus);
	put_number(o, "used", now.cpus_used);
	put_number(o, "running", now.running);
	put_number(o, "waiting", now.waiting);
	for (uint32_t i = 0; i < c->part_count; i++)
		if (c->part[i] && !c->part[i]->deleted && !page_hides(k, PRIVATE_PARTS) &&
		    (k->operator_ || part_visible(c->part[i], k->uid, NO_VAL)))
			json_object_array_add(parts, part_json(c, c->part[i]));
	json_object_object_add(o, "partitions", parts);
	for (unsigned i = 0; i < HISTORY_MINUTES; i++) {
		const struct history_sample *s = &history[(history_next + i) % HISTORY_MINUTES];

		if (s->at)
			json_object_array_add(past, history_sample_json(s));
	}
	json_object_array_add(past, history_sample_json(&now));
	json_object_object_add(o, "history", past);
	json_object_object_add(o, "unused", gpus_unused_json(k));
	page_json(k, o);
}

/* ---- packed records, read by a worker ----------------------------------- */

void records_read(const struct answer *a, const struct wire_desc *d,
			 void (*each)(void *arg, const void *msg), void *arg)
{
	struct arena mem = { 0 };
	void *msg = mem_alloc(d->size);

	for (uint32_t i = 0; i < a->spans; i++) {
		const uint8_t *p = chunk_bytes(a->span[i].chunk) + a->span[i].off;
		struct wire_in in = { .p = p, .end = p + a->span[i].len, .mem = &mem };

		while (in.p < in.end && !in.failed) {
			arena_reset(&mem);
			wire_unpack(&in, d, msg, WIRE_VERSION_NEWEST);
			if (!in.failed)
				each(arg, msg);
		}
	}
	free(msg);
	arena_fini(&mem);
}

static void worker_start(struct http_call *k, void (*run)(struct work *w))
{
	k->work.run = run;
	k->work.done = NULL;
	pool_submit(k->ctld->workers, &k->work);
}

/* ---- nodes -------------------------------------------------------------- */

static void node_json(void *arg, const void *msg)
{
	const struct node_info_members *n = msg;
	struct json_object *o;

	if (!n->name)
		return;
	o = json_object_new_object();
	put_text(o, "name", n->name);
	put_number(o, "state", n->node_state);
	put_number(o, "cpus", n->cpus_efctv);
	put_number(o, "used", n->alloc_cpus);
	put_number(o, "mem", n->real_memory);
	put_number(o, "memused", n->alloc_memory);
	put_text(o, "gres", n->gres);
	put_text(o, "gresused", n->gres_used);
	if (n->reason && *n->reason) {
		put_text(o, "reason", n->reason);
		put_number(o, "since", (uint64_t)n->reason_time);
		put_user(o, "by", n->reason_uid);
	}
	json_object_array_add(arg, o);
}

static void nodes_write(struct work *w)
{
	struct http_call *k = (struct http_call *)w;
	struct json_object *all = json_object_new_array();

	records_read(k->records, &node_info_members_desc, node_json, all);
	page_json(k, all);
}

static enum view_choice node_choose(const struct core *c, const void *object, void *arg)
{
	const struct http_call *k = arg;

	return node_hidden(c, object, k->uid, NO_VAL) ? VIEW_SKIP : VIEW_SHOW;
}

void page_nodes(struct http_call *k)
{
	k->records = answer_new();
	if (!page_hides(k, PRIVATE_NODES))
		view_append(k->ctld, VIEW_NODES, WIRE_VERSION_NEWEST, 0, k->operator_ ? NULL : node_choose, k, k->records);
	worker_start(k, nodes_write);
}

/* ---- the queue ---------------------------------------------------------- */

bool page_shows_job(const struct http_call *k, uint32_t owner, const char *account, const struct part *p)
{
	const struct core *c = k->ctld->core;

	if (k->operator_ || owner == k->uid)
		return true;
	if (page_hides(k, PRIVATE_JOBS) && (mcs_is_private(c) || !account_coordinates(c, k->uid, account)))
		return false;
	return !p || part_visible(p, k->uid, NO_VAL);
}

enum view_choice queue_choose(const struct core *c, const void *object, void *arg)
{
	const struct job *j = object;

	(void)c;
	return page_shows_job(arg, j->uid, job_str(j, JS_ACCOUNT), j->part) ? VIEW_SHOW : VIEW_SKIP;
}

/* One request for a piece of the queue, in a worker. */
struct queue_want {
	const char *text;               /* found in name, user, partition or id */
	const char *state;              /* "R", "PD", "E" (over) or "" */
	uint64_t from, rows, found;
	struct json_object *list;
};

/* "0x1E%2", the tasks that wait as a number with a bit each, to "1-4%2"; what
 * does not fit ends with "...". */
static void tasks_text(const char *hex, char *text, size_t size)
{
	size_t digits = strcspn(hex, "%"), len = 0;
	long first = -1;

	for (long bit = 0; bit <= (long)digits * 4; bit++) {
		char c = bit / 4 < (long)digits ? hex[digits - 1 - (size_t)(bit / 4)] : '0';
		int digit = c >= '0' && c <= '9' ? c - '0' : c >= 'A' && c <= 'F' ? c - 'A' + 10 : 0;

		if (digit >> (bit & 3) & 1) {
			if (first < 0)
				first = bit;
			continue;
		}
		if (first < 0)
			continue;
		if (len + 48 > size) {
			snprintf(text + len, size - len, "...");
			return;
		}
		len += (size_t)snprintf(text + len, size - len, first < bit - 1 ? "%s%ld-%ld" : "%s%ld",
					len ? "," : "", first, bit - 1);
		first = -1;
	}
	snprintf(text + len, size - len, "%s", hex + digits);
}

void job_id_text(const struct job_info_members *j, char *id, size_t size)
{
	char tasks[100];

	if (j->array_task_str && !strncmp(j->array_task_str, "0x", 2)) {
		tasks_text(j->array_task_str + 2, tasks, sizeof tasks);
		snprintf(id, size, "%u_[%s]", j->array_job_id, tasks);
	} else if (j->array_task_str && *j->array_task_str)
		snprintf(id, size, "%u_[%s]", j->array_job_id, j->array_task_str);
	else if (j->array_job_id)
		snprintf(id, size, "%u_%u", j->array_job_id, j->array_task_id);
	else if (j->het_job_id)
		snprintf(id, size, "%u+%u", j->het_job_id, j->het_job_offset);
	else
		snprintf(id, size, "%u", j->step_id.job_id);
}

static bool job_wanted(const struct queue_want *q, const struct job_info_members *j,
		       const char *id, const char *user)
{
	uint32_t base = j->job_state & JOB_STATE_BASE;

	if (streq(q->state, "R") && base != JOB_RUNNING)
		return false;
	if (streq(q->state, "PD") && base != JOB_PENDING)
		return false;
	if (streq(q->state, "E") && base <= JOB_SUSPENDED)
		return false;
	return !*q->text || strstr(id, q->text) || strstr(user, q->text) ||
	       (j->name && strcasestr(j->name, q->text)) ||
	       (j->partition && strstr(j->partition, q->text)) ||
	       (j->account && strstr(j->account, q->text));
}

struct json_object *job_json(const struct job_info_members *j, const char *id,
				    const char *user)
{
	struct json_object *o = json_object_new_object();

	put_text(o, "id", id);
	put_number(o, "job", j->step_id.job_id);
	put_text(o, "name", j->name);
	put_text(o, "user", user);
	put_text(o, "account", j->account);
	put_text(o, "partition", j->partition);
	put_text(o, "state", job_state_text(j->job_state));
	if (j->state_reason)
		put_text(o, "reason", job_reason_text(j->state_reason));
	put_text(o, "nodes", j->nodes);
	put_number(o, "nnodes", j->num_nodes);
	put_number(o, "cpus", j->num_cpus);
	if (j->time_limit != INFINITE && j->time_limit != NO_VAL)
		put_number(o, "limit", j->time_limit);
	put_number(o, "submit", (uint64_t)j->submit_time);
	put_number(o, "start", (uint64_t)j->start_time);
	put_number(o, "end", (uint64_t)j->end_time);
	put_number(o, "priority", j->priority);
	return o;
}

static void queue_row(void *arg, const void *msg)
{
	const struct job_info_members *j = msg;
	struct queue_want *q = arg;
	char id[128], user[256];

	job_id_text(j, id, sizeof id);
	uname_of(j->user_id, user, sizeof user);
	if (!user[0])
		snprintf(user, sizeof user, "%u", j->user_id);
	if (!job_wanted(q, j, id, user))
		return;
	if (q->found++ >= q->from && q->found <= q->from + q->rows)
		json_object_array_add(q->list, job_json(j, id, user));
}

uint64_t arg_number(const struct http_call *k, const char *name, uint64_t otherwise)
{
	const char *text = http_arg(k, name);

	return text ? strtoull(text, NULL, 10) : otherwise;
}

static void queue_write(struct work *w)
{
	struct http_call *k = (struct http_call *)w;
	struct json_object *o = json_object_new_object();
	struct queue_want q = { .text = http_arg(k, "text"), .state = http_arg(k, "state"),
				.from = arg_number(k, "from", 0), .rows = arg_number(k, "rows",
										     100),
				.list = json_object_new_array() };

	q.text = q.text ? q.text : "";
	q.state = q.state ? q.state : "";
	if (q.rows > QUEUE_ROWS_MAX)
		q.rows = QUEUE_ROWS_MAX;
	records_read(k->records, &job_info_members_desc, queue_row, &q);
	put_number(o, "total", q.found);
	put_number(o, "from", q.from);
	json_object_object_add(o, "jobs", q.list);
	page_json(k, o);
}

void page_queue(struct http_call *k)
{
	bool all = k->operator_;

	core_outlook(k->ctld->core, clock_wall_usec());
	k->records = answer_new();
	view_append(k->ctld, VIEW_JOBS, WIRE_VERSION_NEWEST, 0, all ? NULL : queue_choose, k,
		    k->records);
	worker_start(k, queue_write);
}
