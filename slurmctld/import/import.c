/* SPDX-License-Identifier: Apache-2.0
 *
 * See import.h.  First everything is read and put into a core, then all its rows are written in
 * one transaction, and read again before it ends: what a slurmctld could not start with is never
 * there.  The directory that is read is not changed. */
#include "slurmctld/import/import.h"

#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "daemon/clock.h"
#include "daemon/process.h"
#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/state/past.h"
#include "slurmctld/import/export_i.h"
#include "slurmctld/import/import_i.h"
#include "slurmctld/import/made.h"
#include "slurmctld/import/running.h"
#include "slurmctld/copy/copy.h"
#include "wire/proto/saved.h"
#include "wire/proto/stepmgr.h"

static int import_fail(const char *what, const char *why)
{
	fprintf(stderr, "slurmctld: error: %s: %s\n", what, why);
	return 1;
}

void import_refuse(struct import *im, const char *fmt, ...)
{
	va_list args;

	va_start(args, fmt);
	fputs("cannot be taken: ", stdout);
	vprintf(fmt, args);
	putchar('\n');
	va_end(args);
	im->left_out++;
}

/* ---- reading ---------------------------------------------------------------------- */

/* The cluster whose state that is: "linux", or "linux|4012" since 24.11. */
static enum err cluster_check(const struct conf *conf, const char *dir, struct err_text *why)
{
	char *path = mem_printf("%s/clustername", dir);
	size_t len = 0;
	uint8_t *text = saved_read(path, &len);
	enum err e = E_OK;

	if (text)
		text[strcspn((char *)text, "|\n")] = '\0';
	if (text && !streq((char *)text, conf->clustername))
		e = err_set(why, E_FAIL, "%s: this is the state of cluster %s; slurm.conf says "
			    "ClusterName=%s", dir, text, conf->clustername);
	free(text);
	free(path);
	return e;
}

static enum err jobs_read(struct import *im, struct saved_file *f, struct err_text *why)
{
	struct saved_jobs head = { 0 };
	struct job_record *r = mem_alloc(sizeof *r);
	enum err e = E_OK;

	wire_unpack(&f->in, &saved_jobs_desc, &head, f->release);
	while (saved_next(f, &job_record_desc, r, &e, why)) {
		if (r->kv.len || r->layout || r->details.max_npids < NO_VAL || r->details.relay_io)
			printf("stays behind: --kv, --layout, --max-pids and --relay-io of job %u\n", r->step_id.job_id);
		(void)import_job(im, r);
	}
	import_scripts_held(im->core);
	if (head.next_job_id > im->core->next_job_id)
		im->core->next_job_id = head.next_job_id;
	free(r);
	return e;
}

/* What others refer to comes first. */
static enum err all_read(struct import *im, struct effects *rows, struct err_text *why)
{
	struct saved_file jobs;
	enum err e = saved_open(im->dir, "job_state", SAVED_HEAD, &jobs, why);

	if (!e && !jobs.bytes)
		e = err_set(why, E_FAIL, "%s: there is no job_state here: is it the "
			    "StateSaveLocation of a Slurm slurmctld?", im->dir);
	im->release = jobs.release;
	im->saved = jobs.written;
	if (!e)
		e = import_parts(im, why);
	if (!e)
		e = import_nodes(im, why);
	if (!e)
		e = import_accounts(im, rows, why);
	if (!e)
		e = import_usage(im, why);
	if (!e)
		e = import_resvs(im, why);
	if (!e)
		e = jobs_read(im, &jobs, why);
	assoc_take_back_ended(im->core);
	if (!e)
		e = import_triggers(im, why);
	if (!e)
		e = import_crontabs(im, why);
	if (!e)
		e = import_records(im, rows, why);
	saved_close(&jobs);
	return e;
}

/* ---- writing ------------------------------------------------------------------------ */

static enum err effects_write(struct store *st, struct effects *eff, struct err_text *why)
{
	enum err e = E_OK;

	for (uint32_t i = 0; i < eff->count && !e; i++)
		e = store_effect(st, &eff->v[i], why);
	effects_reset(eff);
	return e;
}

/* A job that has ended can be requeued, so it keeps its script.  One record of an array has the script of all: the first
 * that has not ended, or else the first. */
static bool brings_script(const struct core *c, const struct job *j)
{
	if (!j->batch || het_is_part(j))
		return false;
	if (!j->array_job_id)
		return true;
	if (job_is_finished(j) && job_array_first(c, j->array_job_id) != j)
		return false;
	for (struct job *t = job_array_first(c, j->array_job_id); t; t = job_array_next(t))
		if (!job_is_finished(t))
			return t == j;
	return true;
}

static enum err job_write(struct import *im, struct store *st, const struct job *j,
			  struct effects *eff, struct err_text *why)
{
	uint32_t script = j->array_job_id ? j->array_job_id : j->id;
	struct effect put;
	enum err e;

	image_put_job(im->core, eff, j);
	e = effects_write(st, eff, why);
	if (e || !brings_script(im->core, j))
		return e;
	e = script_read(im->dir, script, &eff->mem, &put, why);
	if (!e)
		e = store_effect(st, &put, why);
	else if (!job_is_pending(j))
		e = E_OK;               /* A job that runs or has ended needs no script now; it cannot be run again, though. */
	effects_reset(eff);
	return e;
}

static enum err all_write(struct import *im, struct store *st, struct effects *rows,
			  struct err_text *why)
{
	struct core *c = im->core;
	struct effects eff = { 0 };
	enum err e = effects_write(st, rows, why);

	image_put_meta(c, &eff);
	for (uint32_t i = 0; i < c->part_count; i++)
		if (c->part[i] && c->part[i]->dirty)
			image_put_part(c, &eff, c->part[i]);
	for (uint32_t i = 0; i < c->node_count; i++)
		image_put_node(c, &eff, c->node[i]);
	for (const struct resv *r = c->resv_first; r; r = r->next)
		image_put_resv(c, &eff, r);
	for (const struct trigger *t = c->trig_first; t; t = t->next)
		image_put_trigger(c, &eff, t);
	for (const struct crontab *t = c->crontabs; t; t = t->next)
		image_put_crontab(c, &eff, t);
	for (const struct sackd *s = c->sackd_first; s; s = s->next)
		image_put_sackd(c, &eff, s);
	for (const struct past *p; (p = past_next_dirty(c));)
		image_put_past(c, &eff, p);
	accounts_put_sums(c, &eff);
	if (!e)
		e = effects_write(st, &eff, why);
	for (const struct job *j = c->job_first; j && !e; j = j->next)
		e = job_write(im, st, j, &eff, why);
	effects_fini(&eff);
	return e;
}

/* Would a slurmctld find all jobs, with what they hold? */
static enum err rows_check(const struct import *im, struct store *st, struct err_text *why)
{
	struct core *c = NULL;
	enum err e = core_new(im->core->conf, im->core->now, 1, &c, why);

	if (!e)
		e = store_load(st, c, false, why);
	if (!e && c->job_count != im->core->job_count)
		e = err_set(why, E_FAIL, "only %u of %u jobs could be read again", c->job_count,
			    im->core->job_count);
	for (const struct job *j = e ? NULL : im->core->job_first; j && !e; j = j->next)
		if (j->alloc && (!job_find(c, j->id)->alloc || job_find(c, j->id)->alloc->hollow))
			e = err_set(why, E_FAIL, "JobId=%u lost its nodes on the way", j->id);
	core_free(c);
	return e;
}

/* ---- the journal's files --------------------------------------------------------------- */

static const char *const journal_file[] = { STORE_FILE_NAME, STORE_FILE_NAME "-wal",
					     "sluice.reserve" };
#define JOURNAL_FILES (sizeof journal_file / sizeof *journal_file)

static void files_settle(const struct conf *conf, bool keep)
{
	for (size_t i = 0; i < JOURNAL_FILES; i++) {
		char *path = mem_printf("%s/%s", conf->statesavelocation, journal_file[i]);

		if (!keep)
			(void)unlink(path);
		else if (geteuid() == 0 && chown(path, conf->slurm_uid, (gid_t)-1) < 0 &&
			 errno != ENOENT)
			import_fail(path, strerror(errno));
		free(path);
	}
}

static bool journal_exists(const struct conf *conf)
{
	char *path = mem_printf("%s/%s", conf->statesavelocation, STORE_FILE_NAME);
	bool there = access(path, F_OK) == 0;

	free(path);
	return there;
}

/* Tokens that were given out stay good: their key moves along. */
static enum err key_copy(const struct conf *conf, const char *dir, struct err_text *why)
{
	static const char name[] = "jwt_hs256.key";
	char *from = mem_printf("%s/%s", dir, name),
	     *to = mem_printf("%s/%s", conf->statesavelocation, name);
	size_t len = 0;
	uint8_t *key = access(to, F_OK) ? saved_read(from, &len) : NULL;
	enum err e = E_OK;

	if (key)
		e = saved_write(conf->statesavelocation, name, key, len, why);
	if (key && !e && geteuid() == 0 && chown(to, conf->slurm_uid, (gid_t)-1) < 0)
		e = err_set(why, E_FAIL, "%s: %s", to, strerror(errno));
	if (key && !e)
		e = saved_sync(conf->statesavelocation, why);
	free(key);
	free(from);
	free(to);
	return e;
}

/* ---- the command ------------------------------------------------------------------------- */

static enum err journal_fill(struct import *im, struct effects *rows, struct err_text *why)
{
	const struct conf *conf = im->core->conf;
	bool was_there = journal_exists(conf);
	struct store *st = NULL;
	enum err e = process_own_dir("StateSaveLocation", conf->statesavelocation, conf->slurm_uid,
				     why);

	if (!e)
		e = store_open(conf->statesavelocation, false, &st, why);
	if (!e && !store_is_unused(st))
		e = err_set(why, E_FAIL, "%s/%s has jobs or reservations already: move it away, "
			    "only an empty journal is filled", conf->statesavelocation, STORE_FILE_NAME);
	if (!e)         /* the engine's log has nothing of this: slurmctld --found begins another */
		e = copy_leave(st, why);
	if (!e)
		e = store_begin(st, why);
	if (!e) {
		e = store_clear(st, why);
		if (!e)
			e = all_write(im, st, rows, why);
		if (!e)
			e = rows_check(im, st, why);
		if (!e)
			e = store_commit(st, why);
		if (e)
			store_rollback(st);
	}
	store_close(st);
	if (!e)
		mark_drop(conf);
	if (!e)
		e = key_copy(conf, im->dir, why);
	files_settle(conf, !e || was_there);
	return e;
}

static void import_tell(const struct import *im)
{
	char when[32];
	struct tm tm;

	strftime(when, sizeof when, "%F %T", localtime_r(&im->saved, &tm));
	printf("%s: state of slurmctld %s, saved %s\n"
	       "%u waiting and %u running jobs (%u steps), %u that have ended; the next is JobId=%u\n"
	       "%u nodes, %u partitions that differ from slurm.conf, %u reservations, %u triggers, "
	       "%u crontabs, %u messages for slurmdbd\n", im->dir, wire_version_name(im->release),
	       when, im->waiting, im->running, im->steps, im->ended, im->core->next_job_id,
	       im->nodes, im->parts, im->resvs, im->triggers, im->crontabs, im->records);
}

static int import_end(struct import *im, const struct import_options *opt, struct effects *rows)
{
	struct err_text why = { "" };

	import_tell(im);
	if (opt->look_only) {
		printf("nothing was written\n");
		return im->left_out && !opt->leave_out;
	}
	if (im->left_out && !opt->leave_out)
		return import_fail("nothing was written", "some of it cannot be taken: mend that, or "
				   "leave it behind with -i");
	if (journal_fill(im, rows, &why))
		return import_fail("nothing was written", why.text);
	printf("slurmctld starts with this now\n");
	return 0;
}

int stock_import(struct conf *conf, const char *dir, const struct import_options *opt)
{
	struct import im = { .dir = dir, .leave_out = opt->leave_out };
	struct effects rows = { 0 };
	struct err_text why = { "" };
	time_t now = time(NULL);
	int rc = 1;
	enum err e;

	if (cluster_check(conf, dir, &why) || (!opt->look_only && controller_runs(conf, &why)))
		return import_fail("nothing was written", why.text);
	conf = made_in_stock(conf, dir);
	e = core_new(conf, now, 1, &im.core, &why);
	conf_unref(conf);
	if (e)
		return import_fail("nothing was written", why.text);
	im.core->utc_offset = clock_utc_offset(now);
	im.core->utc_offset_at = clock_utc_offset;
	if (all_read(&im, &rows, &why))
		import_fail("nothing was written", why.text);
	else
		rc = import_end(&im, opt, &rows);
	effects_fini(&rows);
	dbd_names_fini(&im.names);
	core_free(im.core);
	return rc;
}
