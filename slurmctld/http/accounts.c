/* SPDX-License-Identifier: Apache-2.0
 *
 * What the page asks the accounting service, as sacct and sreport do: any service
 * that slurm.conf names can answer, stock's too.  A worker waits for it. */
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "slurmctld/dbd/adapt.h"
#include "slurmctld/dbd/dbd_conn.h"
#include "slurmctld/http/pages_i.h"
#include "wire/proto/assoc.h"
#include "wire/proto/base.h"
#include "wire/proto/dbd_cond.h"
#include "wire/proto/dbd_list.h"

#define ANSWER_MS     10000     /* somebody looks at the page */
#define ASK_MSEC      4000      /* to connect: slurmctld ends no sooner */
#define ASKERS        2
#define ASKING_MAX    8         /* more are told that nobody answers */
#define FLAGS_ANY     1u        /* no condition on a job's flags */
#define WITH_DELETED  0x001u    /* of associations: since 24.11 these are bits */
#define WITH_USAGE    0x002u
#define TRES_CPU      1

/* ---- asking ------------------------------------------------------------ */

/* The service is where slurm.conf says, or with this slurmctld in its place. */
static enum err service_open(struct http_call *k, struct dbd_conn *conn)
{
	const struct conf *conf = k->conf;
	const char *host[] = { conf->accountingstoragehost ? conf->accountingstoragehost :
			       "localhost", conf->accountingstoragebackuphost, "127.0.0.1" };
	enum err e = E_COMMUNICATIONS_CONNECTION_ERROR;

	for (size_t i = 0; i < sizeof host / sizeof *host && e; i++) {
		enum wire_version version = WIRE_VERSION_DAEMONS;
		struct err_text why = { "" };

		if (host[i])
			e = dbd_conn_open(conn, k->ctld->auth_global, conf, host[i], &version, &why);
	}
	conn->answer_ms = ANSWER_MS;
	return e;
}

/* The body of the answer, in k's memory; NULL when there is none of that type. */
static const void *service_ask(struct http_call *k, struct dbd_conn *conn, uint16_t type,
			       const void *body, uint16_t want)
{
	const struct wire_type *t;
	struct err_text why = { "" };
	void *reply;

	if (dbd_conn_ask(conn, type, body, &k->mem, &t, &reply, &why) || t->number != want) {
		k->away = true;
		return NULL;
	}
	return reply;
}

/* main thread; threads of their own, since the service may take its time */
static struct pool *askers;
static unsigned asking;

void accounts_end(void)
{
	if (askers)
		pool_free(askers);
	askers = NULL;
}

static void answered(struct work *w)
{
	struct http_call *k = (struct http_call *)w;

	asking--;
	k->then(k);
}

static void question_begin(struct http_call *k, void (*run)(struct work *w), accounts_then *then)
{
	k->then = then;
	k->found = NULL;
	k->away = k->ctld->dbd && asking == ASKING_MAX;
	if (!k->ctld->dbd || k->away) {
		then(k);
		return;
	}
	asking++;
	k->conf = conf_ref(k->ctld->conf);
	k->work.run = run;
	k->work.done = answered;
	if (!askers)
		askers = pool_new(k->ctld->home, ASKERS, "ctld-accounts");
	pool_submit(askers, &k->work);
}

/* ---- one job ----------------------------------------------------------- */

/* Resources beyond the first eight have numbers of the service's own: put their names there. */
static void name_resources(struct http_call *k, struct dbd_conn *conn, struct slurmdb_job_rec *j)
{
	struct dbd_names names = { 0 };
	const struct dbd_tres_list *l;
	struct slurmdb_tres_cond q;

	wire_init(&slurmdb_tres_cond_desc, &q);
	q.count = NO_VAL64;
	l = service_ask(k, conn, DBD_GET_TRES, &q, DBD_GOT_TRES);
	if (!l || l->count == NO_VAL)
		return;
	dbd_names_tres(&names, l->list, l->count);
	j->tres_alloc_str = dbd_tres_by_name(&names, j->tres_alloc_str, &k->mem);
	for (uint32_t i = 0; j->steps_count != NO_VAL && i < j->steps_count; i++) {
		const char **used = &j->steps[i].stats.tres_usage_in_tot;

		*used = dbd_tres_by_name(&names, *used, &k->mem);
	}
	dbd_names_fini(&names);
}

static void job_ask(struct work *w)
{
	struct http_call *k = (struct http_call *)w;
	const char *cluster = k->conf->clustername;
	const struct dbd_job_list *list;
	struct slurmdb_job_rec *found = NULL;
	struct slurm_selected_step step;
	struct slurmdb_job_cond c;
	struct dbd_conn conn = { .fd = -1, .timeout_ms = ASK_MSEC };

	if (service_open(k, &conn)) {
		k->away = true;
		return;
	}
	wire_init(&slurm_selected_step_desc, &step);
	step.step_id.job_id = k->job;
	step.step_id.step_id = step.step_id.step_het_comp = NO_VAL;
	step.array_task_id = k->task;
	step.het_job_offset = NO_VAL;
	wire_init(&slurmdb_job_cond_desc, &c);
	c.cluster_list = &cluster;
	c.cluster_list_count = 1;
	c.step_list = &step;
	c.step_list_count = 1;
	c.db_flags = FLAGS_ANY;
	list = service_ask(k, &conn, DBD_GET_JOBS_COND, &c, DBD_GOT_JOBS);
	/* the number of an array is also that of its last task */
	for (uint32_t i = 0; list && list->count != NO_VAL && i < list->count; i++)
		if (k->task != NO_VAL || list->list[i].jobid == k->job)
			found = &list->list[i];
	if (found)
		name_resources(k, &conn, found);
	k->found = found;
	dbd_conn_close(&conn);
}

void accounts_job(struct http_call *k, uint32_t id, uint32_t task, accounts_then *then)
{
	k->job = id;
	k->task = task;
	question_begin(k, job_ask, then);
}

/* ---- who used the machine ---------------------------------------------- */

enum since { THIS_HOUR, THIS_DAY, THIS_MONTH };

static int64_t begin_of(int64_t now, enum since what)
{
	time_t t = (time_t)now;
	struct tm tm;

	localtime_r(&t, &tm);
	if (what == THIS_HOUR)
		return now - tm.tm_min * 60 - tm.tm_sec;
	tm.tm_sec = tm.tm_min = tm.tm_hour = 0;
	tm.tm_mday = what == THIS_MONTH ? 1 : tm.tm_mday;
	tm.tm_isdst = -1;
	return mktime(&tm);
}

static bool is_gpu(const struct slurmdb_tres_rec *t)
{
	return t->type && t->name && streq(t->type, "gres") && streq(t->name, "gpu");
}

static struct usage_row *used_new(struct http_call *k, struct used_list *l, uint32_t *cap,
			     const struct slurmdb_assoc_rec *a)
{
	if (l->count == *cap) {
		struct usage_row *more;

		*cap = *cap ? *cap * 2 : 64;
		more = arena_alloc(&k->mem, *cap * sizeof *more);
		if (l->count)
			memcpy(more, l->v, l->count * sizeof *more);
		l->v = more;
	}
	l->v[l->count] = (struct usage_row){ .user = a->user, .account = a->acct };
	return &l->v[l->count++];
}

/* Sums of full hours of today, or of full days before. */
static void usage_add(struct http_call *k, struct dbd_conn *conn, struct used_list *l,
		      uint32_t *cap, int64_t from, int64_t to, bool today)
{
	const char *cluster = k->conf->clustername, *none = NULL;
	const struct dbd_assoc_list *list;
	struct slurmdb_assoc_cond c;

	if (from >= to || k->away)
		return;
	wire_init(&slurmdb_assoc_cond_desc, &c);
	c.cluster_list = &cluster;
	c.cluster_list_count = 1;
	c.user_list = &none;            /* an empty list: all users, and no accounts */
	c.with_usage = c.with_deleted = 1;
	c.flags = WITH_USAGE | WITH_DELETED;
	c.usage_start = from;
	c.usage_end = to;
	list = service_ask(k, conn, DBD_GET_ASSOCS, &c, DBD_GOT_ASSOCS);
	for (uint32_t i = 0; list && list->count != NO_VAL && i < list->count; i++) {
		const struct slurmdb_assoc_rec *a = &list->list[i];
		struct usage_row *u;

		if (!a->user || !*a->user || !a->accounting_list_count ||
		    a->accounting_list_count == NO_VAL)
			continue;
		u = used_new(k, l, cap, a);
		for (uint32_t n = 0; n < a->accounting_list_count; n++) {
			const struct slurmdb_accounting_rec *r = &a->accounting_list[n];
			uint64_t cpus = r->tres_rec.id == TRES_CPU ? r->alloc_secs : 0;
			uint64_t gpus = is_gpu(&r->tres_rec) ? r->alloc_secs : 0;

			u->month += cpus;
			u->gpu_month += gpus;
			u->today += today ? cpus : 0;
			u->gpu_today += today ? gpus : 0;
		}
	}
}

static void usage_ask(struct work *w)
{
	struct http_call *k = (struct http_call *)w;
	int64_t now = k->asked_at, day = begin_of(now, THIS_DAY);
	struct used_list *l = arena_zalloc(&k->mem, sizeof *l);
	struct dbd_conn conn = { .fd = -1, .timeout_ms = ASK_MSEC };
	uint32_t cap = 0;

	if (service_open(k, &conn)) {
		k->away = true;
		return;
	}
	l->month_from = begin_of(now, THIS_MONTH);
	l->until = begin_of(now, THIS_HOUR);
	usage_add(k, &conn, l, &cap, day, l->until, true);
	usage_add(k, &conn, l, &cap, l->month_from, day, false);
	dbd_conn_close(&conn);
	if (!k->away)
		k->found = l;
}

void accounts_usage(struct http_call *k, accounts_then *then)
{
	k->asked_at = clock_wall_usec() / 1000000;
	question_begin(k, usage_ask, then);
}
