/* SPDX-License-Identifier: Apache-2.0
 *
 * Jobs that an accounting service has numbered itself.  After its upgrade to 24.11 or later it finds them only by those
 * numbers, so it is asked for them until none of these jobs is left.  Before the upgrade it needs the number for one
 * record: the end of a job's former size, which it would look for under the time of the new one. */
#include "slurmctld/dbd/dbd_i.h"

#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#include "wire/base/log.h"
#include "wire/proto/dbd.h"
#include "wire/proto/dbd_list.h"
#include "wire/proto/misc.h"

#define NUMBERED "slurm_acct_db.numbered"       /* in StateSaveLocation: the service has numbered jobs itself */
#define FAILURES_MAX 5
#define JOBS_UNFINISHED 0x0bu   /* slurmdb_job_cond.flags: all records of jobs that have no end, without steps */
#define JOBS_EVER 0x87u         /* slurmdb_job_cond.flags: all records of any time, without steps */

static struct conf *conf_held(struct dbd *d)
{
	struct conf *conf;

	pthread_mutex_lock(&d->lock);
	conf = conf_ref(d->conf);
	pthread_mutex_unlock(&d->lock);
	return conf;
}

/* Asks for the records of one job, or of the cluster's unfinished jobs if job_id is 0. */
static enum err ask_jobs(struct dbd *d, struct dbd_conn *k, uint32_t job_id, struct arena *mem,
			 const struct wire_type **t, void **reply, struct err_text *why)
{
	struct conf *conf = conf_held(d);
	const char *cluster = conf->clustername;
	struct slurm_selected_step one = { .step_id = { .job_id = job_id, .step_id = NO_VAL, .step_het_comp = NO_VAL },
					   .array_task_id = NO_VAL, .het_job_offset = NO_VAL };
	struct slurmdb_job_cond q;
	enum err e;

	wire_init(&slurmdb_job_cond_desc, &q);
	q.cluster_list = &cluster;
	q.cluster_list_count = 1;
	q.db_flags = 1;         /* jobs are not selected by their flags */
	q.flags = job_id ? JOBS_EVER : JOBS_UNFINISHED;
	if (job_id) {
		q.step_list = &one;
		q.step_list_count = 1;
	}
	e = dbd_conn_ask(k, DBD_GET_JOBS_COND, &q, mem, t, reply, why);
	conf_unref(conf);
	return e;
}

/* The end of a size that a stock controller has left unsent names only the time of the new size.  It is meant for the
 * job's last record before that time, unless that has its end. */
static uint64_t number_among(const struct dbd_job_list *l, const struct dbd_old_job *job)
{
	const struct slurmdb_job_rec *last = NULL;

	for (uint32_t i = 0; i < l->count && l->count != NO_VAL; i++) {
		const struct slurmdb_job_rec *r = &l->list[i];

		if (r->jobid != job->job_id || r->submit > job->submit)
			continue;
		if (r->submit == job->submit)
			return r->db_index;
		if (!last || r->submit > last->submit)
			last = r;
	}
	return last && !last->end ? last->db_index : 0;
}

enum err dbd_ask_number(struct dbd *d, struct dbd_conn *k, struct dbd_old_job *job, uint32_t *code, struct err_text *why)
{
	struct arena mem = { 0 };
	const struct wire_type *t;
	void *reply;
	enum err e;

	job->db_index = 0;
	*code = 0;
	if (d->number_failures >= FAILURES_MAX) {       /* other records must not wait for ever */
		d->number_failures = 0;
		return E_OK;
	}
	e = ask_jobs(d, k, job->job_id, &mem, &t, &reply, why);
	d->number_failures = e ? d->number_failures + 1 : 0;
	if (!e && t->number == DBD_GOT_JOBS) {
		job->db_index = number_among(reply, job);
	} else if (!e) {
		*code = t->number == DBD_RC ? ((const struct slurm_persist_rc_msg *)reply)->rc : (uint32_t)E_UNEXPECTED_MSG_ERROR;
	}
	arena_fini(&mem);
	return e;
}

static enum err ask_old_jobs(struct dbd *d, struct dbd_conn *k, struct err_text *why)
{
	struct arena mem = { 0 };
	const struct wire_type *t;
	void *reply;
	enum err e = ask_jobs(d, k, 0, &mem, &t, &reply, why);

	if (!e && t->number != DBD_GOT_JOBS)
		e = err_set(why, E_UNEXPECTED_MSG_ERROR, "its unfinished jobs are not told: %s", t->name);
	if (!e) {
		const struct dbd_job_list *l = reply;

		dbd_names_jobs(&d->names, l->list, l->count == NO_VAL ? 0 : l->count);
	}
	arena_fini(&mem);
	return e;
}

enum err dbd_load_old_jobs(struct dbd *d, struct dbd_conn *k, struct err_text *why)
{
	struct conf *conf = conf_held(d);
	char *mark = mem_printf("%s/" NUMBERED, conf->statesavelocation);
	enum err e = E_OK;

	if (dbd_numbers_jobs(k->version)) {
		int fd = open(mark, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);

		if (fd < 0 || close(fd))
			log_error("%s: %m", mark);
	} else if (d->old_jobs_failures >= FAILURES_MAX) {       /* other records must not wait for ever */
		log_error("slurmdbd does not tell its unfinished jobs: those from before its upgrade may get no end (see %s)", mark);
	} else if (!access(mark, F_OK)) {
		e = ask_old_jobs(d, k, why);
		d->old_jobs_failures = e ? d->old_jobs_failures + 1 : 0;
		if (!e && !d->names.old_count && unlink(mark))
			log_error("%s: %m", mark);
	}
	free(mark);
	conf_unref(conf);
	return e;
}
