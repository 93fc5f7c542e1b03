/* SPDX-License-Identifier: Apache-2.0
 *
 * Questions about jobs. */
#include <stdlib.h>

#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/sched/explain.h"
#include "slurmctld/core/state/records.h"
#include "slurmctld/net/conn.h"
#include "slurmctld/show/fill.h"
#include "slurmctld/net/rpc.h"
#include "slurmctld/show/view.h"
#include "wire/proto/base.h"
#include "wire/proto/container.h"
#include "wire/proto/job.h"
#include "wire/proto/step.h"

/* What a caller may see and asked for. */
struct wanted {
	uint32_t uid, gid;              /* who asks */
	uint32_t only_uid;              /* NO_VAL: everybody's */
	bool hide_parts, hide_others;
	bool by_label;                  /* others' are hidden by their MCS label */
	const char *labels;             /* which the caller may have */
	const uint32_t *ids;            /* sorted; NULL: all */
	uint32_t id_count;
};

static int by_number(const void *a, const void *b)
{
	uint32_t x = *(const uint32_t *)a, y = *(const uint32_t *)b;

	return x < y ? -1 : x > y;
}

/* A job does not vanish for its owner when it starts in the hidden one of its partitions, nor while it waits in several. */
static bool any_part_visible(const struct core *c, const struct job *j, const struct wanted *w)
{
	const char *names = job_str(j, j->uid == w->uid && job_str(j, JS_PARTITIONS) ? JS_PARTITIONS : JS_PARTITION);

	if (j->uid == w->uid && job_is_pending(j) && names && strchr(names, ','))
		return true;
	for (const struct part *p = j->part; p; p = part_next_named(c, &names))
		if (part_visible(p, w->uid, w->gid))
			return true;
	return false;
}

static enum view_choice choose(const struct core *c, const void *object, void *arg)
{
	const struct job *j = object;
	const struct wanted *w = arg;

	if (w->ids && !bsearch(&j->id, w->ids, w->id_count, sizeof *w->ids, by_number))
		return VIEW_SKIP;
	if (w->only_uid != NO_VAL && j->uid != w->only_uid)
		return VIEW_SKIP;
	if (w->hide_others && j->uid != w->uid &&
	    !(w->by_label ? assoc_opens_job(c, j, w->uid, w->labels) :
	      account_coordinates(c, w->uid, job_str(j, JS_ACCOUNT))))
		return VIEW_SKIP;
	if (w->hide_parts && j->part && !any_part_visible(c, j, w))
		return VIEW_SKIP;
	return VIEW_SHOW;
}

static bool parts_hidden(const struct core *c)
{
	for (uint32_t i = 0; i < c->part_count; i++)
		if (c->part[i] && !c->part[i]->deleted &&
		    (c->part[i]->flags & PART_FLAG_HIDDEN || c->part[i]->allow_groups))
			return true;
	return false;
}

static void wanted_init(struct ctld *c, const struct request *r, uint16_t flags,
			struct wanted *w)
{
	w->uid = r->caller.uid;
	w->gid = r->caller.gid;
	w->only_uid = NO_VAL;
	w->hide_parts = !r->caller.operator_ && !(flags & SHOW_ALL) && parts_hidden(c->core);
	w->hide_others = rpc_private(c, r, PRIVATE_JOBS);
	w->by_label = w->hide_others && mcs_is_private(c->core);
	w->labels = r->caller.labels;
	w->ids = NULL;
	w->id_count = 0;
}

static bool wants_filter(const struct wanted *w)
{
	return w->ids || w->hide_parts || w->hide_others || w->only_uid != NO_VAL;
}

/* Head of the message with a count, in a->head. */
static void head_pack(struct ctld *c, const struct request *r, uint32_t count, struct answer *a)
{
	struct job_info_msg m;
	struct wire_out o = { 0 };

	wire_init(&job_info_msg_desc, &m);
	m.record_count = count;
	m.last_update = clock_wall_usec() / 1000000;
	m.last_backfill = c->core->stats.bf_when;
	wire_pack_head(&o, &job_info_msg_desc, &m, r->version);
	a->head = o.base;
	a->head_len = o.len;
}

static void answer_all(struct ctld *c, struct request *r, uint16_t flags, struct wanted *w)
{
	struct answer *a;
	uint32_t n;

	if (!view_prepared(c, VIEW_JOBS, r->version, flags & SHOW_DETAIL, r))
		return;
	a = answer_new();
	n = view_append(c, VIEW_JOBS, r->version, flags & SHOW_DETAIL,
			wants_filter(w) ? choose : NULL, w, a);
	head_pack(c, r, n, a);
	conn_reply_packed(c, r->conn, RESPONSE_JOB_INFO, a);
	rpc_count(c, r);
	request_free(r);
}

/* Jobs that are told why they wait, when so few are asked about: each takes a look at
 * every node. */
#define EXPLAINED_MAX 4

/* A few records are packed for themselves; they do not deserve a view. */
static void answer_few(struct ctld *c, struct request *r, uint16_t flags, struct job *const *v,
		       uint32_t n)
{
	struct answer *a = answer_new();
	struct wire_out o = { 0 };

	head_pack(c, r, n, a);
	o.base = a->head;
	o.len = o.cap = a->head_len;
	for (uint32_t i = 0; i < n; i++) {
		if (flags & SHOW_DETAIL && n <= EXPLAINED_MAX && job_is_pending(v[i]))
			sched_explain(c->core, v[i], r->caller.operator_ ? 0 : c->conf->privatedata);
		view_pack_one(c, VIEW_JOBS, r->version, flags, v[i], &o);
	}
	sched_explain(c->core, NULL, 0); /* it is true now, and nothing for a view that is kept */
	a->head = o.base;
	a->head_len = o.len;
	conn_reply_packed(c, r->conn, RESPONSE_JOB_INFO, a);
	rpc_count(c, r);
	request_free(r);
}

void rpc_q_jobs(struct ctld *c, struct request *r)
{
	const struct job_info_request_msg *q = r->body;
	struct wanted w;

	core_outlook(c->core, clock_wall_usec());
	if (!q->job_ids_count && q->last_update - 1 >= c->core->last_job_update) {
		rpc_answer_rc(c, r, E_NO_CHANGE_IN_DATA);
		return;
	}
	wanted_init(c, r, q->show_flags, &w);
	if (q->job_ids_count && q->job_ids_count != NO_VAL) {
		qsort(q->job_ids, q->job_ids_count, sizeof *q->job_ids, by_number);
		w.ids = q->job_ids;
		w.id_count = q->job_ids_count;
	}
	if (w.ids && w.id_count <= 256) {
		struct job **v = arena_alloc(&r->mem, w.id_count * sizeof *v);
		uint32_t n = 0;

		for (uint32_t i = 0; i < w.id_count; i++) {
			struct job *j = job_find(c->core, w.ids[i]);

			if (j && (!i || w.ids[i] != w.ids[i - 1]) &&
			    choose(c->core, j, &w) == VIEW_SHOW)
				v[n++] = j;
		}
		answer_few(c, r, q->show_flags, v, n);
		return;
	}
	answer_all(c, r, q->show_flags, &w);
}

void rpc_q_jobs_user(struct ctld *c, struct request *r)
{
	const struct job_user_msg *q = r->body;
	struct wanted w;

	core_outlook(c->core, clock_wall_usec());
	wanted_init(c, r, q->show_flags, &w);
	w.only_uid = q->user_id;
	answer_all(c, r, q->show_flags, &w);
}

static int highest_id_first(const void *a, const void *b)
{
	return by_number(&(*(struct job *const *)b)->id, &(*(struct job *const *)a)->id);
}

static int lowest_id_first(const void *a, const void *b)
{
	return highest_id_first(b, a);
}

/* The records that a question is about. */
struct records {
	struct arena *mem;
	struct job **v;
	uint32_t count, room;
};

static void record_add(struct records *l, struct job *j)
{
	if (l->count == l->room) {
		struct job **more = arena_alloc(l->mem, (l->room = l->room ? 2 * l->room : 8) * sizeof(*more));

		l->v = l->count ? memcpy(more, l->v, l->count * sizeof(*more)) : more;
	}
	l->v[l->count++] = j;
}

/* Adds a job, or all records of an array or of a heterogeneous job, that of the id first.  The own id of a task or of a
 * later component names this one alone. */
static void records_add(const struct core *c, uint32_t id, struct records *l)
{
	struct job *j = job_find(c, id);

	if (j)
		record_add(l, j);
	for (struct job *k = j && j->rare->het_job_id == id ? j->ties->het_next : NULL; k; k = k->ties->het_next)
		record_add(l, k);
	for (struct job *k = job_array_first(c, id); k; k = job_array_next(k))
		if (k != j)
			record_add(l, k);
}

static void records_add_all(const struct core *c, struct records *l)
{
	l->v = arena_alloc(l->mem, (l->room = c->job_count + 1) * sizeof(*l->v));
	for (struct job *j = c->job_first; j; j = j->next)
		record_add(l, j);
}

/* In the order of their ids, and each once. */
static void records_sort(struct records *l)
{
	uint32_t n = 0;

	if (l->count)
		qsort(l->v, l->count, sizeof(*l->v), lowest_id_first);
	for (uint32_t i = 0; i < l->count; i++)
		if (!n || l->v[n - 1] != l->v[i])
			l->v[n++] = l->v[i];
	l->count = n;
}

/* The last task of an array has the id of all, but a SLUID of its own. */
static bool other_task(const struct job *j, const struct step_id_members *id)
{
	return id->sluid && j->array_job_id && j->id != id->job_id;
}

void rpc_q_job(struct ctld *c, struct request *r)
{
	const struct job_ready_msg *q = r->body;
	struct records l = { .mem = &r->mem };
	uint32_t shown = 0;
	struct wanted w;

	core_outlook(c->core, clock_wall_usec());
	wanted_init(c, r, q->show_flags, &w);
	w.hide_parts = false;
	records_add(c->core, q->step_id.job_id, &l);
	if (l.count && l.v[0]->array_job_id) {
		uint32_t head = l.v[0]->id == q->step_id.job_id;

		qsort(l.v + head, l.count - head, sizeof(*l.v), highest_id_first);
	}
	for (uint32_t i = 0; i < l.count; i++)
		if (!other_task(l.v[i], &q->step_id) && choose(c->core, l.v[i], &w) == VIEW_SHOW)
			l.v[shown++] = l.v[i];
	if (!shown) {
		rpc_answer_rc(c, r, E_INVALID_JOB_ID);
		return;
	}
	answer_few(c, r, q->show_flags, l.v, shown);
}

/* ---- states only ------------------------------------------------------- */

static void state_of(const struct job *j, struct job_state_item *it)
{
	it->job_id = j->id;
	it->array_job_id = j->array_job_id;
	it->array_task_id = j->array_job_id ? j->array_task_id : NO_VAL;
	it->array_task_id_bitmap = j->array ? j->array->pending : NULL;
	it->het_job_id = j->rare->het_job_id;
	it->state = job_state_shown(j);
}

/* What is asked for, sorted: a question costs a search for each job, however many
 * ids it names.  "12" comes before "12_3", and before "12+1". */
static int item_cmp(const void *va, const void *vb)
{
	const struct job_state_request_item *a = va, *b = vb;

	if (a->job_id != b->job_id)
		return a->job_id < b->job_id ? -1 : 1;
	if (a->array_task_id != b->array_task_id)       /* + 1: all tasks (NO_VAL) first */
		return a->array_task_id - NO_VAL < b->array_task_id - NO_VAL ? -1 : 1;
	if (a->het_job_offset != b->het_job_offset)
		return a->het_job_offset - NO_VAL < b->het_job_offset - NO_VAL ? -1 : 1;
	return 0;
}

static bool state_asked(const struct job_state_request_msg *q, uint32_t id, uint32_t task,
			uint32_t offset)
{
	const struct job_state_request_item key = {
		.job_id = id, .array_task_id = task, .het_job_offset = offset,
	};

	return bsearch(&key, q->items, q->count, sizeof key, item_cmp);
}

static bool state_matches(const struct job *j, const struct job_state_request_msg *q)
{
	if (!q->count || state_asked(q, j->id, NO_VAL, NO_VAL))
		return true;
	if (j->rare->het_job_id)
		return state_asked(q, j->rare->het_job_id, NO_VAL, NO_VAL) ||
		       state_asked(q, j->rare->het_job_id, NO_VAL, j->rare->het_job_offset);
	if (!j->array_job_id)
		return false;
	if (state_asked(q, j->array_job_id, NO_VAL, NO_VAL) ||
	    state_asked(q, j->array_job_id, j->array_task_id, NO_VAL))
		return true;
	if (j->array)
		bitset_foreach(i, j->array->pending)
			if (state_asked(q, j->array_job_id, i, NO_VAL))
				return true;
	return false;
}

void rpc_q_job_state(struct ctld *c, struct request *r)
{
	const struct job_state_request_msg *q = r->body;
	struct records l = { .mem = &r->mem };
	struct job_state_response_msg m;
	struct wanted w;

	wire_init(&job_state_response_msg_desc, &m);
	wanted_init(c, r, SHOW_ALL, &w);
	for (struct job_state_request_item *it = q->items; it && it < q->items + q->count; it++) {
		const struct job *j = it->sluid ? job_find_sluid(c->core, it->sluid) : NULL;

		if (j)
			it->job_id = j->id;
	}
	if (q->count) {
		qsort(q->items, q->count, sizeof *q->items, item_cmp);
		for (uint32_t i = 0; i < q->count; i++)
			if (!i || q->items[i].job_id != q->items[i - 1].job_id)
				records_add(c->core, q->items[i].job_id, &l);
		records_sort(&l);
	} else {
		records_add_all(c->core, &l);
	}
	m.jobs = arena_zalloc(&r->mem, (l.count + 1) * sizeof *m.jobs);
	for (uint32_t i = 0; i < l.count; i++)
		if (state_matches(l.v[i], q) && choose(c->core, l.v[i], &w) == VIEW_SHOW)
			state_of(l.v[i], &m.jobs[m.jobs_count++]);
	rpc_answer(c, r, RESPONSE_JOB_STATE, &m);
}

/* ---- steps ------------------------------------------------------------- */

static void fill_own_step(const struct core *c, const struct job *j, uint32_t id,
			  struct job_step_info_members *m, struct arena *mem)
{
	show_step(c, j, show_own_step(c, j, id, mem), m, mem);
	if (id == STEP_BATCH) {
		m->container = job_str(j, JS_CONTAINER);
		m->container_id = job_str(j, JS_CONTAINER_ID);
	}
}

static bool job_matches(const struct job *j, const struct step_id_members *id)
{
	return id->job_id == NO_VAL || !id->job_id || j->id == id->job_id ||
	       (j->array_job_id && j->array_job_id == id->job_id && !other_task(j, id)) ||
	       (j->rare->het_job_id && j->rare->het_job_id == id->job_id);
}

/* Where to ask on for the steps of one job; 1 when there is somebody.  Not for
 * all jobs at once: the client would ask each. */
static uint32_t manager_show(const struct core *c, const struct job *j,
			     const struct job_step_info_req_msg *q,
			     struct job_step_info_response_msg *m)
{
	struct slurm_stepmgr_job_info *i;

	if (!q->step_id.job_id || q->step_id.job_id == NO_VAL || !job_is_managed(c, j) ||
	    !job_is_running(j))
		return 0;
	if (!m)
		return 1;
	i = &m->stepmgr_jobs[m->stepmgr_jobs_count++];
	wire_init(&slurm_stepmgr_job_info_desc, i);
	i->step_id.sluid = j->sluid;
	i->step_id.job_id = j->id;
	i->step_id.step_id = q->step_id.step_id;
	i->stepmgr = job_str(j, JS_BATCH_HOST);
	return 1;
}

/* sstat asks the nodes in the release of the step's srun, which may be one that it does not
 * know: nodes of ours speak its own as well. */
static void step_for_client(struct job_step_info_members *m, struct request *r)
{
	enum wire_version v;

	if (!wire_version_find(m->start_protocol_ver, &v) || !wire_stock_speaks(r->version, v))
		m->start_protocol_ver = wire_version_number(r->version);
	fill_gres_spelling((const char **[]){ &m->cpus_per_tres, &m->mem_per_tres, &m->tres_per_step, &m->tres_per_node,
					      &m->tres_per_socket, &m->tres_per_task, NULL }, r->version, &r->mem);
}

void rpc_q_steps(struct ctld *c, struct request *r)
{
	const struct job_step_info_req_msg *q = r->body;
	struct records l = { .mem = &r->mem };
	struct job_step_info_response_msg m;
	struct wanted w;
	uint32_t n = 0, managers = 0;
	bool known = false;

	if (q->last_update - 1 >= c->core->last_job_update) {
		rpc_answer_rc(c, r, E_NO_CHANGE_IN_DATA);
		return;
	}
	wire_init(&job_step_info_response_msg_desc, &m);
	wanted_init(c, r, q->show_flags, &w);
	if (q->step_id.job_id && q->step_id.job_id != NO_VAL) {
		records_add(c->core, q->step_id.job_id, &l);
		records_sort(&l);
	} else {
		records_add_all(c->core, &l);
	}
	for (int pass = 0; pass < 2; pass++) {
		if (pass && managers)
			m.stepmgr_jobs = arena_zalloc(&r->mem, managers * sizeof *m.stepmgr_jobs);
		if (pass)
			m.job_steps = arena_zalloc(&r->mem, (n + 1) * sizeof *m.job_steps);
		for (uint32_t i = 0; i < l.count; i++) {
			const struct job *j = l.v[i];

			if (!job_matches(j, &q->step_id))
				continue;
			known = true;
			if (choose(c->core, j, &w) != VIEW_SHOW)
				continue;
			managers += manager_show(c->core, j, q, pass ? &m : NULL);
			for (uint32_t id = STEP_EXTERN; id >= STEP_BATCH; id--) {
				if (!shows_own_step(c->core, j, id) ||
				    (q->step_id.step_id != NO_VAL && id != q->step_id.step_id))
					continue;
				if (!pass) {
					n++;
					continue;
				}
				wire_init(&job_step_info_members_desc,
					  &m.job_steps[m.job_step_count]);
				fill_own_step(c->core, j, id, &m.job_steps[m.job_step_count], &r->mem);
				step_for_client(&m.job_steps[m.job_step_count++], r);
			}
			for (const struct step *s = j->steps; s; s = s->next) {
				if (q->step_id.step_id != NO_VAL && !step_matches(s, &q->step_id))
					continue;
				if (!pass) {
					n++;
					continue;
				}
				wire_init(&job_step_info_members_desc,
					  &m.job_steps[m.job_step_count]);
				show_step(c->core, j, s, &m.job_steps[m.job_step_count],
					  &r->mem);
				step_for_client(&m.job_steps[m.job_step_count++], r);
			}
		}
	}
	if (!m.job_step_count && !known && c->core->job_count && q->step_id.job_id != NO_VAL &&
	    q->step_id.job_id) {
		rpc_answer_rc(c, r, E_INVALID_JOB_ID);
		return;
	}
	m.last_update = clock_wall_usec() / 1000000;
	if (!m.stepmgr_jobs_count)
		m.stepmgr_jobs_count = NO_VAL;
	rpc_answer(c, r, RESPONSE_JOB_STEP_INFO, &m);
}

/* Counts the step, and lists it once there is room. */
static void container_step_add(struct container_id_response_msg *m, const struct job *j, uint32_t id, uint32_t het_comp)
{
	if (m->steps) {
		step_id_fill(j, id, &m->steps[m->steps_count].step);
		m->steps[m->steps_count].step.step_het_comp = het_comp;
	}
	m->steps_count++;
}

static void container_steps_find(struct ctld *c, struct request *r, struct container_id_response_msg *m)
{
	const struct container_id_request_msg *q = r->body;
	struct wanted w;

	wanted_init(c, r, SHOW_ALL, &w);
	m->steps_count = 0;
	for (const struct job *j = c->core->job_first; j; j = j->next) {
		if (!j->alloc || (q->uid != AUTH_NOBODY && q->uid != NO_VAL && q->uid != j->uid) || choose(c->core, j, &w) != VIEW_SHOW)
			continue;
		if (shows_own_step(c->core, j, STEP_BATCH) && streq(job_str(j, JS_CONTAINER_ID), q->container_id))
			container_step_add(m, j, STEP_BATCH, NO_VAL);
		for (const struct step *s = j->steps; s; s = s->next)
			if (streq(s->container_id, q->container_id))
				container_step_add(m, j, s->id, s->het_comp);
	}
}

void rpc_q_container(struct ctld *c, struct request *r)
{
	const struct container_id_request_msg *q = r->body;
	struct container_id_response_msg m;

	if (!q->container_id || !q->container_id[0]) {
		rpc_answer_rc(c, r, E_INVALID_CONTAINER_ID);
		return;
	}
	wire_init(&container_id_response_msg_desc, &m);
	container_steps_find(c, r, &m);
	m.steps = arena_zalloc(&r->mem, (m.steps_count + 1) * sizeof *m.steps);
	container_steps_find(c, r, &m);
	rpc_answer(c, r, RESPONSE_STEP_BY_CONTAINER_ID, &m);
}
