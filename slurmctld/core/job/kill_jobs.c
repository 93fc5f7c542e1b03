/* SPDX-License-Identifier: Apache-2.0
 *
 * scancel --ctld: many jobs at once, by their numbers, by filters, or both.
 * All are looked at before any is signalled; array records come first, so that
 * none of their tasks starts meanwhile.  What a request may cost is bounded: see
 * WORK_MAX. */
#include <errno.h>
#include <stdlib.h>

#include "conf/names.h"
#include "slurmctld/core/job/jobs.h"
#include "slurmctld/core/job/orders.h"
#include "slurmctld/core/state/resv.h"
#include "wire/base/words.h"
#include "wire/proto/base.h"
#include "wire/proto/job.h"

/* What is to be signalled: a record, or tasks still inside one. */
struct mark {
	struct job *j;
	struct slurm_selected_step id;  /* as the client named it: tasks only */
	struct bitset *tasks;
	bool leader;
};

/* Records and tasks looked at, and bytes of answers, that one request may cause: about
 * a second.  One that names more is refused before anything is signalled. */
#define WORK_MAX (UINT64_C(1) << 22)
#define WORK_BYTES 16                   /* of an answer for one unit */
#define WORK_WALK 64                    /* numbers of tasks passed by for one unit */
#define NAME_LONGEST 1024               /* of a filter, as of the job's member */

struct sweep {
	uint64_t work;
	struct bitset *nodes;           /* of the filter; NULL none */
	struct core *c;
	const struct core_event *ev;
	const struct kill_jobs_msg *m;
	struct effects *out;
	struct arena mem, words;        /* words: why a job is not meant, until that is told */
	struct mark *mark;
	uint32_t marks, marks_cap;
	struct kill_jobs_item *item;
	uint32_t items, items_cap;
	uint32_t leader;                /* last one that is meant: its components go with it */
};

/* ---- answers ----------------------------------------------------------- */

static void id_init(struct slurm_selected_step *id, uint32_t job_id)
{
	wire_init(&slurm_selected_step_desc, id);
	id->step_id.job_id = job_id;
	id->step_id.step_id = id->step_id.step_het_comp = NO_VAL;
	id->array_task_id = id->het_job_offset = NO_VAL;
}

static void id_of_job(struct slurm_selected_step *id, const struct job *j)
{
	bool part = het_is_part(j);

	id_init(id, j->array_task_id != NO_VAL && j->array_job_id ? j->array_job_id :
		part ? j->rare->het_job_id : j->id);
	id->step_id.sluid = j->sluid;
	id->array_task_id = j->array_job_id ? j->array_task_id : NO_VAL;
	if (part)
		id->het_job_offset = j->rare->het_job_offset;
}

static void *kill_jobs_grown(struct arena *mem, void *v, uint32_t count, uint32_t *cap, size_t size)
{
	void *more;

	if (count < *cap)
		return v;
	*cap = *cap ? *cap * 2 : 16;
	more = arena_alloc(mem, *cap * size);
	if (count)
		memcpy(more, v, count * size);
	return more;
}

static void kill_jobs_answer(struct sweep *s, const struct slurm_selected_step *id, uint32_t job_id,
		   enum err rc, const char *text)
{
	struct kill_jobs_item *k;

	s->work += 1 + (text ? strlen(text) / WORK_BYTES : 0);
	s->item = kill_jobs_grown(&s->out->mem, s->item, s->items, &s->items_cap, sizeof(*s->item));
	k = &s->item[s->items++];
	wire_init(&kill_jobs_item_desc, k);
	k->id = *id;
	k->real_job_id = job_id;
	k->error_code = (uint32_t)rc;
	if (text)
		k->error_msg = arena_printf(&s->out->mem, "%s: %s", text, err_str((int)rc));
	else if (rc != E_OK)
		k->error_msg = arena_strdup(&s->out->mem, err_str((int)rc));
}

/* ---- filters ----------------------------------------------------------- */

static const char *or_null(const char *s)
{
	return s ? s : "(null)";
}

static bool in_part(const struct job *j, const char *name)
{
	if (job_is_pending(j))
		return words_have(job_str(j, JS_PARTITION), name);
	return streq(j->part ? j->part->name : job_str(j, JS_PARTITION), name);
}

static bool has_wckey(const struct job *j, const char *want)
{
	const char *have = job_str(j, JS_WCKEY);

	if (have && *have == '*' && *want != '*')
		have++;
	return streq(have, want);
}

/* Why the job is not meant; NULL: it is. */
static const char *kill_jobs_misses(struct sweep *s, const struct job *j)
{
	const struct kill_jobs_msg *m = s->m;
	struct arena *mem = &s->words;

	if (m->account && !streq(m->account, job_str(j, JS_ACCOUNT)))
		return arena_printf(mem, "Job account %s != filter account %s",
				    or_null(job_str(j, JS_ACCOUNT)), m->account);
	if (m->job_name && !streq(m->job_name, job_str(j, JS_NAME)))
		return arena_printf(mem, "Job name %s != filter name %s",
				    or_null(job_str(j, JS_NAME)), m->job_name);
	if (m->partition && !in_part(j, m->partition))
		return arena_printf(mem, "Job partition %s does not include filter partition %s",
				    or_null(job_str(j, JS_PARTITION)), m->partition);
	if (m->qos && !streq(m->qos, job_str(j, JS_QOS)))
		return arena_printf(mem, "Job qos %s != filter qos %s",
				    job_str(j, JS_QOS) ? job_str(j, JS_QOS) : "NULL", m->qos);
	if (m->reservation && !words_have(resv_name_at(s->c, j), m->reservation))
		return arena_printf(mem,
				    "Job reservation %s does not include filter reservation %s",
				    or_null(job_str(j, JS_RESERVATION)), m->reservation);
	if ((m->state & JOB_STATE_BASE) < JOB_STATE_END && job_base(j) != m->state)
		return arena_printf(mem, "Job state %s != filter state %s",
				    job_state_text(job_base(j)), job_state_text(m->state));
	if (m->user_name && m->user_id != j->uid)
		return arena_printf(mem, "Job user id %u != filter user id %u", j->uid, m->user_id);
	if (m->nodelist && !j->alloc)
		return arena_printf(mem, "Job does not have nodes but filter has nodes %s",
				    m->nodelist);
	if (m->nodelist && !bitset_overlap(j->alloc->nodes, s->nodes))
		return arena_printf(mem, "Job nodes %s does not intersect with filter nodes %s",
				    or_null(job_str(j, JS_NODES)), m->nodelist);
	if (m->wckey && !has_wckey(j, m->wckey))
		return arena_printf(mem, "Job wckey %s != filter wckey %s",
				    or_null(job_str(j, JS_WCKEY)), m->wckey);
	return NULL;
}

/* Is the job meant, and may the caller signal it?  Jobs that were named are
 * answered for when not. */
static bool kill_jobs_wanted(struct sweep *s, const struct job *j,
			     const struct slurm_selected_step *id)
{
	struct slurm_selected_step own;
	const char *why;

	id_of_job(&own, j);
	if (job_is_finished(j) && !(j->state & JOB_STAGE_OUT && s->m->flags & KILL_HURRY)) {
		if (id)
			kill_jobs_answer(s, &own, j->id, E_ALREADY_DONE, NULL);
		return false;
	}
	why = kill_jobs_misses(s, j);
	if (why && id && s->c->conf->privatedata & PRIVATE_JOBS && !job_may_act(s->c, s->ev, j))
		kill_jobs_answer(s, id, j->id, E_ACCESS_DENIED, NULL);
	else if (why && id)
		kill_jobs_answer(s, &own, j->id, E_JOB_SIGNAL_FAILED, why);
	arena_reset(&s->words);
	if (why)
		return false;
	if (het_is_part(j) && s->leader == j->rare->het_job_id)
		return false;
	if (het_is_part(j) && (job_is_pending(j) || het_is_whole(s->c))) {
		kill_jobs_answer(s, &own, j->id, E_NOT_WHOLE_HET_JOB, !id ? NULL :
				 job_is_pending(j) ?
				 "Het job component cannot be signalled while pending" :
				 "slurm.conf whole_hetjob is set");
		return false;
	}
	if (!job_may_act(s->c, s->ev, j)) {
		kill_jobs_answer(s, id ? id : &own, j->id, E_ACCESS_DENIED, NULL);
		return false;
	}
	if (j->rare->het_job_id && !het_is_part(j))
		s->leader = j->id;
	return true;
}

/* ---- which ------------------------------------------------------------- */

static struct mark *mark_add(struct sweep *s, struct job *j)
{
	struct mark *k;

	s->mark = kill_jobs_grown(&s->mem, s->mark, s->marks, &s->marks_cap, sizeof(*s->mark));
	k = &s->mark[s->marks++];
	*k = (struct mark){ .j = j, .leader = j->array != NULL };
	return k;
}

/* A record is signalled once, however often it was named. */
static void mark_record(struct sweep *s, struct job *j)
{
	if (j->seen != s->c->looks)
		mark_add(s, j);
	j->seen = s->c->looks;
}

static struct bitset *task_set(struct sweep *s, uint32_t bits)
{
	struct bitset *b = arena_alloc(&s->out->mem, bitset_sizeof(bits));

	s->work += bits / WORK_WALK;
	bitset_init(b, bits);
	return b;
}

/* Tasks "12_3", "12_[3-5]": those inside the array's record are one mark. */
static void mark_tasks(struct sweep *s, const struct job_targets *t,
		       const struct slurm_selected_step *id)
{
	struct mark *inside = NULL;
	uint32_t bits = 0;
	bool looked = false;

	for (uint32_t i = 0; i < t->count; i++)
		if (t->v[i].task != NO_VAL && t->v[i].task >= bits)
			bits = t->v[i].task + 1;
	for (uint32_t i = 0; i < t->count; i++) {
		struct job *j = t->v[i].j;

		if (t->v[i].task == NO_VAL || !j->array) {
			if (kill_jobs_wanted(s, j, id))
				mark_record(s, j);
			continue;
		}
		if (!looked && kill_jobs_wanted(s, j, id)) {
			inside = mark_add(s, j);
			inside->id = *id;
			inside->tasks = task_set(s, bits);
		}
		looked = true;
		if (inside)
			bitset_set(inside->tasks, t->v[i].task);
	}
}

static void by_name(struct sweep *s, const char *text)
{
	struct slurm_selected_step id;
	struct job_targets t;
	const char *tasks = strchr(text, '_');
	enum err rc = job_targets_find(s->c, text, NO_VAL, &s->mem, &t);

	s->work += 1 + t.count + t.walked / WORK_WALK + strlen(text) / WORK_BYTES;
	id_init(&id, (uint32_t)strtoul(text, NULL, 10));
	if (!tasks || tasks[1] == '*') {
		if (rc != E_OK)
			kill_jobs_answer(s, &id, NO_VAL, rc, NULL);
		for (uint32_t i = 0; rc == E_OK && i < t.count; i++)
			if (kill_jobs_wanted(s, t.v[i].j, &id))
				mark_record(s, t.v[i].j);
		return;
	}
	if (tasks[1] != '[')
		id.array_task_id = (uint32_t)strtoul(tasks + 1, NULL, 10);
	if (rc != E_OK && !t.missing) {
		kill_jobs_answer(s, &id, NO_VAL, rc, NULL);
		return;
	}
	mark_tasks(s, &t, &id);
	if (!t.missing)
		return;
	if (tasks[1] == '[') {
		id.array_bitmap = task_set(s, t.missing->bits);
		bitset_foreach(b, t.missing)
			if (b < id.array_bitmap->bits)
				bitset_set(id.array_bitmap, b);
	}
	kill_jobs_answer(s, &id, NO_VAL, E_INVALID_JOB_ID, NULL);
}

/* ---- doing it ---------------------------------------------------------- */

static void kill_jobs_comment(struct sweep *s, struct job *j)
{
	if (!s->m->admin_comment)
		return;
	job_str_set(j, JS_ADMIN_COMMENT, s->m->admin_comment);
	job_dirty(s->c, j);
}

static void signal_record(struct sweep *s, struct job *j)
{
	struct job_target one = { j, NO_VAL };
	struct job_targets t = { .v = &one, .count = 1 };
	struct slurm_selected_step id;
	enum err rc;

	kill_jobs_comment(s, j);
	id_of_job(&id, j);
	if (j->rare->het_job_id && !het_is_part(j))
		job_targets_whole(s->c, &s->mem, &t);
	rc = job_targets_signal(s->c, s->ev, &t, s->m->signal, cron_kill_flags(s->ev, s->m->flags), s->out);
	if (rc != E_OK || s->m->flags & KILL_JOBS_VERBOSE)
		kill_jobs_answer(s, &id, j->id, rc, NULL);
}

static void signal_tasks(struct sweep *s, struct mark *k)
{
	enum err rc = E_OK;

	kill_jobs_comment(s, k->j);
	bitset_foreach(b, k->tasks) {
		struct job_target t = { k->j, b };
		enum err one = array_task_signal(s->c, &t, s->m->signal, s->ev->caller.uid, s->out);

		rc = one != E_OK ? one : rc;
	}
	k->id.array_bitmap = k->tasks;
	if (rc != E_OK || s->m->flags & KILL_JOBS_VERBOSE)
		kill_jobs_answer(s, &k->id, k->j->id, rc, NULL);
}

static void signal_all(struct sweep *s)
{
	for (int pass = 0; pass < 3; pass++)
		for (uint32_t i = 0; i < s->marks; i++) {
			struct mark *k = &s->mark[i];

			if (pass == 1 && k->tasks)
				signal_tasks(s, k);
			else if (pass != 1 && !k->tasks && k->leader == (pass == 0))
				signal_record(s, k->j);
		}
}

/* The filters, before any job is compared with them. */
static enum err filters_check(struct sweep *s)
{
	const struct kill_jobs_msg *m = s->m;
	const char *const names[] = { m->account, m->admin_comment, m->job_name, m->partition,
				      m->qos, m->reservation, m->user_name, m->wckey };

	if (m->admin_comment && !s->ev->caller.root_or_slurm && !s->ev->caller.super)
		return E_USER_ID_MISSING;
	for (size_t i = 0; i < sizeof(names) / sizeof(*names); i++)
		if (names[i] && strlen(names[i]) > NAME_LONGEST)
			return E_PATHNAME_TOO_LONG;
	if (!m->nodelist)
		return E_OK;
	s->nodes = bitset_new(s->c->node_count);
	/* A name that does not exist is nobody's.  So are ALL and functions: stock cancels nothing for them. */
	if (strcasecmp(m->nodelist, "ALL") && !strchr(m->nodelist, '{'))
		nodes_parse(s->c, m->nodelist, s->nodes, NULL);
	return E_OK;
}

/* Everybody that is meant is marked; E2BIG: they are too many to look at. */
static enum err mark_all(struct sweep *s)
{
	const struct kill_jobs_msg *m = s->m;

	s->c->looks++;
	for (uint32_t i = 0; i < m->jobs_array_count && s->work <= WORK_MAX; i++)
		by_name(s, m->jobs_array[i] ? m->jobs_array[i] : "");
	for (struct job *j = m->jobs_array_count ? NULL : s->c->job_first; j; j = j->next)
		if (kill_jobs_wanted(s, j, NULL))
			mark_record(s, j);
	return s->work > WORK_MAX ? (enum err)E2BIG : E_OK;
}

void rpc_kill_jobs(struct core *c, const struct core_event *ev, struct effects *out)
{
	const struct kill_jobs_msg *m = ev->body;
	struct sweep s = { .c = c, .ev = ev, .m = m, .out = out };
	bool any = m->account || m->job_name || m->partition || m->qos || m->reservation ||
		   m->wckey || m->nodelist || m->user_name ||
		   (m->state & JOB_STATE_BASE) < JOB_STATE_END;
	struct kill_jobs_resp_msg *r;
	enum err rc;

	if (!m->jobs_array_count && !any) {
		effect_reply_rc(out, ev, E_SIGNAL_JOBS_INVALID);
		return;
	}
	rc = filters_check(&s);
	if (rc == E_OK)
		rc = mark_all(&s);
	if (rc == E_OK) {
		signal_all(&s);
		r = effect_reply(out, ev, RESPONSE_KILL_JOBS);
		r->items = s.item;
		r->jobs_cnt = s.items;
	} else {
		effect_reply_rc(out, ev, rc);
	}
	bitset_free(s.nodes);
	arena_fini(&s.words);
	arena_fini(&s.mem);
}
