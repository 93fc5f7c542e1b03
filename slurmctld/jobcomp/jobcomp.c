/* SPDX-License-Identifier: Apache-2.0
 *
 * See jobcomp.h.  Copies wait in one queue, and go to the thread in batches, one batch at a time. */
#include "slurmctld/jobcomp/jobcomp.h"

#include <stdatomic.h>
#include <stdlib.h>

#include "conf/suboptions.h"
#include "slurmctld/filter/shown.h"
#include "slurmctld/jobcomp/document.h"
#include "slurmctld/jobcomp/sender.h"
#include "slurmctld/journal/commit.h"
#include "slurmctld/journal/scripts.h"
#include "wire/base/log.h"

#define WAITING_MAX 200000
#define BATCH_MAX 512
#define SCRIPTS_MAX 32          /* of one batch: each may have megabytes */
/* A usual copy fits into one block of these sizes. */
#define DOCUMENT_BYTES 2400
#define CALL_BYTES 3600

/* A job as it was when it ended or started. */
struct copy {
	struct copy *next;
	struct jobcomp *all;
	struct arena mem;
	uint32_t job_id, restarts;
	bool of_start;
	struct script_call *call;       /* for jobcomp.lua, or else: */
	struct document *document;
	uint32_t script_id;             /* 0: its batch script is not wanted */
	struct job_script *script;
};

struct jobcomp {
	struct work work;               /* first member: the batch in the thread */
	struct ctld *ctld;
	struct pool *thread;
	struct sender *sender;          /* NULL: no server was ever named */
	struct copy *first, **last;
	uint32_t waiting, released;     /* so many of the first are in the journal */
	bool script_stale;              /* jobcomp.lua is to be loaded anew */
	bool stopped;                   /* core and journal may be gone */

	struct conf *conf;              /* of the batch; NULL: there is none */
	struct copy *batch[BATCH_MAX];
	unsigned count, unready;        /* unready: answers that it waits for before it goes to the thread */
	bool reloads;
	atomic_bool running;
	struct script *script;          /* the thread's */
};

static bool is_lua(const struct conf *conf)
{
	return streq(conf->jobcomptype, "jobcomp/lua");
}

enum err jobcomp_check(const struct conf *conf, struct err_text *why)
{
	struct script *s = NULL;
	enum err e;

	if (!is_lua(conf))
		return sender_kind(conf) ? sender_kind(conf)->check(conf, why) : E_OK;
	e = script_open(SCRIPT_JOBCOMP, conf, &s, why);
	script_close(s);
	return e;
}

/* ---- in the thread ------------------------------------------------------- */

static void script_reload(struct jobcomp *all)
{
	struct script *old = all->script;
	struct err_text why = { "" };

	if (script_open(SCRIPT_JOBCOMP, all->conf, &all->script, &why))
		log_error("jobcomp/lua: %s%s", why.text, old ? "; the script as it was before goes on" : "");
	else
		script_close(old);
}

static void script_tell(struct jobcomp *all, const struct copy *k)
{
	if (!all->script)
		script_reload(all);
	shown_script_add(k->call, k->script);
	if (!all->script || script_log_record(all->script, k->call))
		log_error("JobId=%u: jobcomp.lua has not recorded it", k->job_id);
}

static void batch_run(struct work *w)
{
	struct jobcomp *all = (struct jobcomp *)w;
	struct spooled v[BATCH_MAX];
	struct err_text why = { "" };
	unsigned count = 0;
	bool lost;

	if (all->reloads)
		script_reload(all);
	for (unsigned i = 0; i < all->count; i++) {
		const struct copy *k = all->batch[i];

		if (k->call)
			script_tell(all, k);
		else
			v[count++] = (struct spooled){ .job_id = k->job_id, .of_start = k->of_start,
						       .text = document_text(k->document, k->script ? k->script->script : NULL) };
	}
	lost = count && sender_add(all->sender, v, count, &why);
	for (unsigned i = 0; i < count; i++) {
		if (lost)
			log_error("JobId=%u: no record of JobCompType: %s", v[i].job_id, why.text);
		free(v[i].text);
	}
	all->running = false;
}

/* ---- batches ------------------------------------------------------------- */

static struct copy *copy_next(struct jobcomp *all)
{
	struct copy *k = all->first;

	all->first = k->next;
	if (!all->first)
		all->last = &all->first;
	all->waiting--;
	return k;
}

static void copy_free(struct copy *k)
{
	job_script_unref(k->script);
	arena_fini(&k->mem);
	free(k);
}

static void batch_clear(struct jobcomp *all)
{
	while (all->count)
		copy_free(all->batch[--all->count]);
	conf_unref(all->conf);
	all->conf = NULL;
}

static void batch_answered(struct jobcomp *all)
{
	if (--all->unready)
		return;
	all->ctld->filter_calls++;
	all->running = true;
	pool_submit(all->thread, &all->work);
}

static void on_script(void *arg, struct job_script *s)
{
	struct copy *k = arg;

	k->script = s;
	batch_answered(k->all);
}

static void batch_begin(struct jobcomp *all)
{
	if (all->stopped || all->conf || (!all->released && !all->script_stale))
		return;
	all->conf = conf_ref(all->ctld->conf);
	all->reloads = all->script_stale;
	all->script_stale = false;
	all->unready = 1;
	for (unsigned scripts = 0; all->released && all->count < BATCH_MAX && scripts < SCRIPTS_MAX; all->released--) {
		struct copy *k = all->batch[all->count++] = copy_next(all);

		if (!k->script_id)
			continue;
		scripts++;
		all->unready++;
		scripts_get(all->ctld, k->script_id, on_script, k);
	}
	batch_answered(all);
}

static void batch_done(struct work *w)
{
	struct jobcomp *all = (struct jobcomp *)w;

	all->ctld->filter_calls--;
	for (unsigned i = 0; i < all->count && !all->stopped && !all->ctld->lost; i++) {
		const struct copy *k = all->batch[i];

		if (k->call && k->call->admin_comment)
			commit_run(all->ctld, &(struct core_event){ .kind = EV_ADMIN_COMMENT, .job_id = k->job_id,
				   .run = k->restarts, .text = k->call->admin_comment }, NULL);
	}
	batch_clear(all);
	batch_begin(all);
}

/* ---- for the daemon ------------------------------------------------------ */

static bool on_job(void *arg, const struct job *j, uint32_t state)
{
	struct jobcomp *all = arg;
	const struct conf *conf = all->ctld->conf;
	struct copy *k;

	if (state == JOB_RUNNING &&
	    (sender_kind(conf) != &server_kafka || !conf_sub_set(conf, CONF_SUB(jobcompparams, enable_job_start))))
		return false;
	if (all->waiting == WAITING_MAX) {
		log_error("JobId=%u: no record of JobCompType, %u wait for their turn", j->id, all->waiting);
		return false;
	}
	k = mem_alloc(sizeof *k);
	*k = (struct copy){ .all = all, .mem.cap = is_lua(conf) ? CALL_BYTES : DOCUMENT_BYTES, .job_id = j->id,
			    .restarts = j->run->restart_cnt, .of_start = state == JOB_RUNNING };
	if (is_lua(conf))
		k->call = shown_ended(all->ctld, j, state, &k->mem);
	else
		k->document = document_new(all->ctld, j, state, &k->mem);
	if (j->batch && (k->call || conf_sub_set(conf, CONF_SUB(jobcompparams, send_script))))
		k->script_id = j->array_job_id ? j->array_job_id : j->rare->het_job_id ? j->rare->het_job_id : j->id;
	*all->last = k;
	all->last = &k->next;
	all->waiting++;
	return true;
}

void jobcomp_release(struct jobcomp *all)
{
	all->released++;
	batch_begin(all);
}

void jobcomp_follow(struct ctld *c)
{
	bool wanted = is_lua(c->conf) || sender_kind(c->conf);
	struct jobcomp *all = c->jobcomp;

	/* A follower still sends what it has from the time when it led; a standby would share the leader's spool. */
	if (!all && (!wanted || !(c->core || conf_sub_set(c->conf, CONF_SUB(slurmctldparameters, replicate)))))
		return;
	if (!all) {
		all = c->jobcomp = mem_zalloc(sizeof *all);
		all->work = (struct work){ .run = batch_run, .done = batch_done };
		all->ctld = c;
		all->last = &all->first;
		all->thread = pool_new(c->home, 1, "ctld-jobcomp");
	}
	if (all->sender)
		sender_follow(all->sender, c->conf);
	else if (sender_kind(c->conf))
		all->sender = sender_new(c->conf);
	if (!c->core)
		return;
	c->core->watcher = wanted ? on_job : NULL;
	c->core->watcher_arg = all;
	all->script_stale = is_lua(c->conf);
	batch_begin(all);
}

bool jobcomp_idle(const struct jobcomp *all)
{
	return !all || !all->conf;
}

void jobcomp_stop(struct jobcomp *all)
{
	if (all)
		all->stopped = true;
}

void jobcomp_free(struct jobcomp *all)
{
	bool hangs;

	if (!all)
		return;
	hangs = all->running;
	for (unsigned i = 0; (hangs || all->unready) && i < all->count; i++)
		log_error("JobId=%u: perhaps no record of JobCompType, slurmctld ends", all->batch[i]->job_id);
	while (all->first) {
		log_error("JobId=%u: no record of JobCompType, slurmctld ends", all->first->job_id);
		copy_free(copy_next(all));
	}
	if (all->sender && sender_stop(all->sender) && !hangs)
		sender_free(all->sender);
	if (hangs) {                    /* the thread keeps what it works on */
		pool_abandon(all->thread);
		return;
	}
	pool_free(all->thread);
	if (all->conf)
		batch_clear(all);
	script_close(all->script);
	free(all);
}
