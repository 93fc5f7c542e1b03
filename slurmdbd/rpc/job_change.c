/* SPDX-License-Identifier: Apache-2.0
 *
 * sacctmgr modify job, and jobs that were lost while nobody looked ("runaway"). */
#include "slurmdbd/rpc/jobs.h"

#include <time.h>

#include "slurmdbd/rpc/jobs_cond.h"
#include "slurmdbd/rpc/limits.h"
#include "slurmdbd/rpc/record.h"
#include "wire/proto/dbd_cond.h"
#include "wire/proto/dbd_list.h"
#include "wire/states.h"

#define JOB_ALTERED 0x20u

static const char *time_text(int64_t t, struct arena *mem)
{
	char *text = arena_alloc(mem, 32);
	time_t at = t;
	struct tm tm;

	localtime_r(&at, &tm);
	strftime(text, 32, "%Y-%m-%dT%H:%M:%S", &tm);
	return text;
}

static void info_text(struct query *q, struct words *info, const char *column, const char *name,
		      const char *v)
{
	if (!v)
		return;
	query_add(q, ", ");
	query_add(q, column);
	query_str(q, "=", v);
	words_add(info, "%s%s='%s'", info->len ? ", " : "", name, v);
}

static enum err job_modify_one(struct request *r, const struct slurmdb_job_rec *job, void *arg)
{
	const struct slurmdb_job_rec *m = arg;
	struct words info = { .mem = r->mem };
	int64_t cl = cluster_number(r, job->cluster), wckey = 0;
	struct query q;
	enum err e;

	if (job->uid != r->s->uid && !who_is_operator(r))
		return E_ACCESS_DENIED;
	if (m->wckey) {
		const char *name = m->wckey;

		wckey = wckey_of_job(r, job->cluster, job->associd, &name);
		if (!wckey)
			return E_FAIL;
	}
	query_begin(&q, r->db, "UPDATE job SET jobid=jobid");
	if (m->derived_ec != NO_VAL) {
		query_int(&q, ", derived_ec=", m->derived_ec);
		words_add(&info, "derived_ec=%u", m->derived_ec);
	}
	info_text(&q, &info, "derived_es", "derived_es", m->derived_es);
	info_text(&q, &info, "admin_comment", "admin_comment", m->admin_comment);
	info_text(&q, &info, "system_comment", "system_comment", m->system_comment);
	info_text(&q, &info, "extra", "extra", m->extra);
	info_text(&q, &info, "wckey", "wckey", m->wckey);
	if (m->wckey)
		query_int(&q, ", wckeyid=", wckey);
	if (m->tres_alloc_str) {
		info_text(&q, &info, "tres_alloc_str", "tres_alloc",
			  tres_merge(m->tres_alloc_str, job->tres_alloc_str, false, r->mem));
		roll_again(r, cl, job->start);
	}
	query_int(&q, " WHERE db_index=", (int64_t)job->db_index);
	e = query_run(&q);
	if (m->wckey)
		roll_again(r, cl, job->start);
	txn_note(r, DBD_MODIFY_JOB, job->cluster,
		 arena_printf(r->mem, "job_db_inx=%llu", (unsigned long long)job->db_index),
		 info.text);
	answer_name(r, arena_printf(r->mem, "%u submitted at %s", job->jobid,
				    time_text(job->submit, r->mem)));
	return e;
}

enum err job_modify(struct request *r)
{
	const struct dbd_modify_job *m = r->body;
	struct slurmdb_job_cond c = m->cond;
	struct slurmdb_job_rec rec = m->rec;
	enum err e;

	/* stock lets an owner rewrite what his job is billed for */
	if ((rec.admin_comment || rec.system_comment || rec.tres_alloc_str) && !who_is_operator(r))
		return E_ACCESS_DENIED;
	if (rec.derived_ec == NO_VAL && !rec.derived_es && !rec.admin_comment &&
	    !rec.system_comment && !rec.extra && !rec.tres_alloc_str && !rec.wckey)
		return E_NO_CHANGE_IN_DATA;
	c.flags |= JOBCOND_NO_STEP | JOBCOND_NO_DEFAULT_TIME;
	answer_begin(r, DBD_GOT_LIST);
	e = jobs_each(r, &c, job_modify_one, &rec);
	answer_end(r, 0);
	if (!e && !r->count)
		return E_NO_CHANGE_IN_DATA;
	if (c.flags & JOBCOND_NO_WAIT) /* a controller that wants a return code */
		answer_drop(r);
	return e;
}

/* They ended when they started: nobody knows more. */
enum err job_fix_runaway(struct request *r)
{
	const struct dbd_job_list *m = r->body;
	enum err e = E_OK;
	/* The first job carries EndState= for all; without the flag its state is that which it had. */
	uint32_t state = m->count && m->list[0].flags & JOB_ALTERED && m->list[0].state == JOB_FAILED ? JOB_FAILED : JOB_COMPLETE;

	for (uint32_t i = 0; i < m->count && !e; i++) {
		const struct slurmdb_job_rec *j = &m->list[i];
		struct query q;

		query_begin(&q, r->db, "UPDATE job SET end=max(start, iif(eligible=4294967295, 0, eligible), submit),"
				       " time_suspended=0, state=");
		query_int(&q, "", state);
		query_int(&q, ", flags=flags | ", JOB_ALTERED);
		query_int(&q, " WHERE end=0 AND db_index=", (int64_t)j->db_index);
		e = query_run(&q);
		query_begin(&q, r->db, "UPDATE step SET end=start, time_suspended=0, state=");
		query_int(&q, "", state);
		query_int(&q, " WHERE end=0 AND db_index=", (int64_t)j->db_index);
		query_run(&q);
		query_begin(&q, r->db, "UPDATE suspend SET end=start");
		query_int(&q, " WHERE end=0 AND db_index=", (int64_t)j->db_index);
		query_run(&q);
		roll_again(r, cluster_number(r, j->cluster), j->start ? j->start : j->submit);
	}
	return e;
}
