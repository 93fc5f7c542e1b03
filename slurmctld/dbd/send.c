/* SPDX-License-Identifier: Apache-2.0
 *
 * Records to the accounting service, several in a message, and what it answers to each. */
#include "slurmctld/dbd/dbd_i.h"

#include <stdlib.h>

#include "slurmctld/core/state/record.h"
#include "slurmctld/core/state/tres.h"
#include "slurmctld/journal/scripts.h"
#include "wire/base/log.h"
#include "wire/base/strbuf.h"
#include "wire/proto/dbd.h"
#include "wire/proto/misc.h"

#define REFUSED_MAX 5
#define REFUSED_JOB_USEC INT64_C(900000000)     /* so long a refused record of a job or a step is offered again */
#define IMPATIENT_USEC INT64_C(3600000000)      /* after a record has waited in vain, none waits for this long */

static bool record_parse(const struct outbox_record *r, struct arena *mem, const struct wire_type **t, void **body)
{
	enum wire_version v;

	return r->len > 2 && wire_version_find((uint16_t)(r->bytes[0] << 8 | r->bytes[1]), &v) &&
	       !wire_dbd_parse(r->bytes + 2, r->len - 2, v, mem, t, body);
}

/* Is r the end of a job's former size, for a service that finds that record only by its own number?  Then *job names it. */
static bool needs_number(const struct dbd_conn *k, const struct outbox_record *r, struct dbd_old_job *job)
{
	struct arena mem = { 0 };
	const struct dbd_job_complete *end;
	const struct wire_type *t;
	void *body;
	bool needs;

	if (!dbd_numbers_jobs(k->version))
		return false;
	end = record_parse(r, &mem, &t, &body) && t->number == DBD_JOB_COMPLETE ? body : NULL;
	needs = end && end->job_state & JOB_RESIZING;
	if (needs)
		*job = (struct dbd_old_job){ end->job_id, end->submit_time, 0 };
	arena_fini(&mem);
	return needs;
}

/* A record in the service's own words; false: its release has no such record, or the row is
 * damaged.  `number` is 0 except for a record that needs_number(). */
static bool record_pack(struct dbd *d, struct dbd_conn *k, const struct outbox_record *r,
			bool alone, uint64_t number, struct wire_out *o)
{
	struct arena mem = { 0 };
	const struct wire_type *t;
	void *body;
	bool good = record_parse(r, &mem, &t, &body);

	if (good && t->number == DBD_NODE_STATE && wire_version_in(k->version, UNTIL(23_11)) &&
	    ((struct dbd_node_state *)body)->new_state == DBD_NODE_UPDATE) {
		arena_fini(&mem);
		return false;
	}
	if (good) {
		dbd_adapt(&d->names, t->number, body, k->version, &mem);
		if (number)
			((struct dbd_job_complete *)body)->db_index = number;
		good = wire_dbd_build(o, t->number, body, k->version, alone);
	}
	if (!good)
		log_error("slurmdbd: record %llu is damaged and left out",
			  (unsigned long long)r->number);
	arena_fini(&mem);
	return good;
}

static unsigned record_type(const struct outbox_record *r)
{
	return r->len >= 4 ? (unsigned)(r->bytes[2] << 8 | r->bytes[3]) : 0;
}

static void record_over(struct dbd *d)
{
	struct outbox_record *r = d->sending;

	d->sending = r->next;
	d->refused = 0;
	/* Slurm's service subtracts each time of a suspension or resumption from the sum before, so none may come twice. */
	outbox_acknowledge(d->box, r->number, !d->inside && record_type(r) == DBD_JOB_SUSPEND);
	outbox_record_free(r);
}

/* ---- scripts that the service does not have yet ------------------------- */

#define SEND_ENV UINT64_C(0x40)         /* dbd_id_rc.flags */
#define SEND_SCRIPT UINT64_C(0x800000000)

struct heavy_work {                     /* to the main thread */
	struct work work;               /* first member */
	struct dbd *dbd;
	uint32_t job_id;
	bool script, env;
};

static void heavy_got(void *arg, struct job_script *s)
{
	struct heavy_work *h = arg;
	const struct core *core = h->dbd->ctld->core;
	const struct job *j = job_find(core, h->job_id);
	struct wire_out o = { 0 };
	struct strbuf env = { 0 };
	struct dbd_job_heavy m;

	wire_init(&dbd_job_heavy_desc, &m);
	for (uint32_t i = 0; s && h->env && i < s->env_count; i++)
		strbuf_printf(&env, "%s\n", s->env[i]);
	if (s && j) {
		m.env = env.s;
		m.env_hash = h->env ? job_str(j, JS_ENV_HASH) : NULL;
		m.script = h->script ? s->script : NULL;
		m.script_hash = h->script ? job_str(j, JS_SCRIPT_HASH) : NULL;
		wire_put(&o, wire_version_number(WIRE_VERSION_KEPT), 2);
		if (wire_dbd_build(&o, DBD_JOB_HEAVY, &m, WIRE_VERSION_KEPT, false))
			outbox_put(h->dbd->box, 0, o.base, o.len);
	}
	wire_out_fini(&o);
	strbuf_fini(&env);
	if (s)
		job_script_unref(s);
	free(h);
}

static void heavy_done(struct work *w)
{
	struct heavy_work *h = (struct heavy_work *)w;
	struct ctld *c = h->dbd->ctld;
	const struct job *j = c->active && !c->ending ? job_find(c->core, h->job_id) : NULL;

	if (j)
		scripts_get(c,
			    j->rare->het_job_id     ? j->rare->het_job_id
			    : j->array_job_id ? j->array_job_id
					      : j->id,
			    heavy_got, h);
	else
		free(h);
}

static void heavy_wanted(struct dbd *d, const struct dbd_id_rc *rc)
{
	struct heavy_work *h;

	if (rc->return_code || !(rc->flags & (SEND_ENV | SEND_SCRIPT)))
		return;
	h = mem_zalloc(sizeof *h);
	h->work.done = heavy_done;
	h->dbd = d;
	h->job_id = rc->job_id;
	h->script = rc->flags & SEND_SCRIPT;
	h->env = rc->flags & SEND_ENV;
	mailbox_post(d->ctld->home, &h->work);
}

static uint32_t answer_code(struct dbd *d, const struct wire_type *t, const void *body)
{
	const struct slurm_persist_rc_msg *rc = body;
	const struct dbd_id_rc *id = body;

	if (t->number == DBD_RC)
		return rc->rc;
	if (t->number == DBD_ID_RC)
		heavy_wanted(d, id);
	return t->number == DBD_ID_RC ? id->return_code : (uint32_t)E_UNEXPECTED_MSG_ERROR;
}

/* Slurm's service has one code for a bad record and for a database that cannot be written.  The return of a node that
 * does not exist changes nothing, and is refused only in the second case: then *code becomes E_DB_CONNECTION. */
static enum err writing_try(struct dbd *d, struct dbd_conn *k, uint32_t *code, struct err_text *why)
{
	struct arena mem = { 0 };
	struct dbd_node_state m;
	const struct wire_type *t;
	void *reply;
	enum err e;

	wire_init(&dbd_node_state_desc, &m);
	m.hostlist = "(no node)";
	m.new_state = DBD_NODE_UP;
	m.event_time = time(NULL);
	e = dbd_conn_ask(k, DBD_NODE_STATE, &m, &mem, &t, &reply, why);
	if (!e && answer_code(d, t, reply))
		*code = E_DB_CONNECTION;
	arena_fini(&mem);
	return e;
}

/* On a full disk Slurm's database takes what needs no room, such as the question of writing_try(), and refuses the
 * rows of jobs and steps with the code of a bad record.  Many records that are really bad must not each hold up the others. */
static bool may_lack_room(const struct dbd *d, uint32_t code)
{
	unsigned type = record_type(d->sending);

	return code == (uint32_t)E_FAIL && !d->inside && clock_mono_usec() >= d->impatient_until &&
	       (type == DBD_JOB_START || type == DBD_JOB_COMPLETE || type == DBD_STEP_START || type == DBD_STEP_COMPLETE);
}

/* The first record was refused.  As long as the database is away all are: nothing is lost by
 * waiting.  Nor where it is there, and cannot be written: its disk is full, or no majority of controllers
 * accepts the change.  One that a working database keeps refusing is given up, or nothing after it would
 * ever arrive. */
static enum err record_refused(struct dbd *d, struct dbd_conn *k, uint32_t code,
			       struct err_text *why)
{
	enum err e = dbd_load_tres(d, k, why);
	bool waits;

	if (!e && code != E_DB_CONNECTION)
		e = writing_try(d, k, &code, why);
	if (e)
		return e;
	if (!d->refused || code == E_DB_CONNECTION)
		d->refused_since = clock_mono_usec();
	waits = code == E_DB_CONNECTION ||
		(may_lack_room(d, code) && clock_mono_usec() - d->refused_since < REFUSED_JOB_USEC);
	if (!d->refused++ && waits)
		log_error("slurmdbd cannot write now: the records wait");
	if (waits)
		d->refused = 1;
	if (d->refused < REFUSED_MAX) {
		dbd_wait(d, -1, 1);
		return E_OK;
	}
	log_error("slurmdbd refuses record %llu: %s; it is left out",
		  (unsigned long long)d->sending->number, err_str((int)code));
	if (may_lack_room(d, code))
		d->impatient_until = clock_mono_usec() + IMPATIENT_USEC;
	record_over(d);
	return E_OK;
}

static enum err answers_take(struct dbd *d, struct dbd_conn *k, const struct wire_type *t,
			     const void *reply, struct err_text *why)
{
	const struct dbd_packed_list *l = reply;
	struct arena mem = { 0 };
	uint32_t code = 0;
	enum err e = E_OK;

	if (t->number != DBD_GOT_MULT_MSG) {
		code = answer_code(d, t, reply);
		if (!code)
			record_over(d);
		return code ? record_refused(d, k, code, why) : E_OK;
	}
	for (uint32_t i = 0; i < l->count && l->count != NO_VAL && d->sending && !code; i++) {
		const struct wire_mem *m = &l->list[i].bytes;
		const struct wire_type *one;
		void *body;

		if (wire_dbd_parse(m->p, m->len, k->version, &mem, &one, &body))
			e = err_set(why, E_UNEXPECTED_MSG_ERROR, "an answer cannot be decoded");
		code = e ? (uint32_t)e : answer_code(d, one, body);
		if (!code)
			record_over(d);
	}
	arena_fini(&mem);
	return e || !code ? e : record_refused(d, k, code, why);
}

static enum err send_one(struct dbd *d, struct dbd_conn *k, struct err_text *why)
{
	struct wire_out o = { 0 };
	struct arena mem = { 0 };
	struct dbd_old_job job = { 0 };
	const struct wire_type *t;
	uint32_t code;
	void *reply;
	enum err e;

	if (needs_number(k, d->sending, &job)) {
		e = dbd_ask_number(d, k, &job, &code, why);
		if (e || code)
			return e ? e : record_refused(d, k, code, why);
		if (!job.db_index) {    /* The service would end the record of the new size instead. */
			log_error("slurmdbd tells no record of the former size of job %u: its end is left out", job.job_id);
			record_over(d);
			return E_OK;
		}
	}
	if (!record_pack(d, k, d->sending, true, job.db_index, &o)) {
		wire_out_fini(&o);
		record_over(d);
		return E_OK;
	}
	e = dbd_conn_ask_packed(k, &o, &mem, &t, &reply, why);
	if (!e)
		e = answers_take(d, k, t, reply, why);
	wire_out_fini(&o);
	arena_fini(&mem);
	return e;
}

/* Several in one message: the service commits them together. */
static enum err send_bundle(struct dbd *d, struct dbd_conn *k, struct err_text *why)
{
	struct dbd_packed part[DBD_BUNDLE];
	struct wire_out out[DBD_BUNDLE] = { { 0 } };
	struct dbd_packed_list l = { .list = part };
	struct arena mem = { 0 };
	const struct wire_type *t;
	void *reply;
	enum err e;

	for (const struct outbox_record *r = d->sending; r && l.count < DBD_BUNDLE; r = r->next) {
		struct wire_out *o = &out[l.count];
		struct dbd_old_job job;

		if (needs_number(k, r, &job) || !record_pack(d, k, r, false, 0, o))
			break;
		part[l.count++].bytes = (struct wire_mem){ .p = o->base, .len = (uint32_t)o->len };
	}
	if (l.count < 2) {              /* a record that is damaged or goes alone is first by now */
		e = send_one(d, k, why);
	} else {
		e = dbd_conn_ask(k, DBD_SEND_MULT_MSG, &l, &mem, &t, &reply, why);
		if (!e)
			e = answers_take(d, k, t, reply, why);
	}
	for (int i = 0; i < DBD_BUNDLE; i++)
		wire_out_fini(&out[i]);
	arena_fini(&mem);
	return e;
}

static void set_recording(struct dbd *d, bool on)
{
	pthread_mutex_lock(&d->lock);
	d->recording = on;
	pthread_mutex_unlock(&d->lock);
}

enum err dbd_send(struct dbd *d, struct dbd_conn *k, struct err_text *why)
{
	enum err e;

	set_recording(d, true);
	/* the first again after it was refused, alone */
	e = !d->sending->next || d->refused ? send_one(d, k, why) : send_bundle(d, k, why);
	set_recording(d, false);
	return e;
}

const char *dbd_tres_numbered(const struct ctld *c, const char *text, struct arena *mem)
{
	uint64_t *v = arena_alloc(mem, c->core->tres_count * sizeof *v);

	tres_parse(c->core, text, 0, v);
	text = tres_numbers(c->core, v, false, mem);
	if (!c->dbd)
		return dbd_adapt_tres(&(struct dbd_names){ 0 }, text, mem);
	pthread_mutex_lock(&c->dbd->lock);
	text = dbd_adapt_tres(&c->dbd->names, text, mem);
	pthread_mutex_unlock(&c->dbd->lock);
	return text;
}
