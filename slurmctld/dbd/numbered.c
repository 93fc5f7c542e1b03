/* SPDX-License-Identifier: Apache-2.0
 *
 * Jobs that an accounting service has numbered itself.  After its upgrade to 24.11 or later it finds them only by those
 * numbers, so it is asked for them until none of these jobs is left. */
#include "slurmctld/dbd/dbd_i.h"

#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#include "wire/base/log.h"
#include "wire/proto/dbd.h"
#include "wire/proto/dbd_list.h"

#define NUMBERED "slurm_acct_db.numbered"       /* in StateSaveLocation: the service has numbered jobs itself */
#define FAILURES_MAX 5
#define JOBS_UNFINISHED 0x0bu   /* slurmdb_job_cond.flags: all records of jobs that have no end, without steps */

static enum err ask_old_jobs(struct dbd *d, struct dbd_conn *k, const char *cluster, struct err_text *why)
{
	struct slurmdb_job_cond q;
	struct arena mem = { 0 };
	const struct wire_type *t;
	void *reply;
	enum err e;

	wire_init(&slurmdb_job_cond_desc, &q);
	q.cluster_list = &cluster;
	q.cluster_list_count = 1;
	q.db_flags = 1;         /* jobs are not selected by their flags */
	q.flags = JOBS_UNFINISHED;
	e = dbd_conn_ask(k, DBD_GET_JOBS_COND, &q, &mem, &t, &reply, why);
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
	struct conf *conf;
	enum err e = E_OK;
	char *mark;

	pthread_mutex_lock(&d->lock);
	conf = conf_ref(d->conf);
	pthread_mutex_unlock(&d->lock);
	mark = mem_printf("%s/" NUMBERED, conf->statesavelocation);
	if (dbd_numbers_jobs(k->version)) {
		int fd = open(mark, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);

		if (fd < 0 || close(fd))
			log_error("%s: %m", mark);
	} else if (d->old_jobs_failures >= FAILURES_MAX) {       /* other records must not wait for ever */
		log_error("slurmdbd does not tell its unfinished jobs: those from before its upgrade may get no end (see %s)", mark);
	} else if (!access(mark, F_OK)) {
		e = ask_old_jobs(d, k, conf->clustername, why);
		d->old_jobs_failures = e ? d->old_jobs_failures + 1 : 0;
		if (!e && !d->names.old_count && unlink(mark))
			log_error("%s: %m", mark);
	}
	free(mark);
	conf_unref(conf);
	return e;
}
