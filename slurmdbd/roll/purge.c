/* SPDX-License-Identifier: Apache-2.0
 *
 * See purge.h. */
#include "slurmdbd/roll/purge.h"

#include <errno.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

#include "slurmdbd/roll/roll.h"
#include "wire/base/log.h"
#include "wire/consts.h"
#include "wire/proto/dbd_cond.h"

/* Their use is noted once a day (job_record.c); a job that was submitted long ago uses them until its end. */
#define TEXT_OLD(kind, hash)                                                                       \
	"kind=" kind " AND last_used<?1-86400 AND hash NOT IN (SELECT ifnull(j." hash ", '') FROM" \
	" job j WHERE j.cl IN (SELECT id FROM cluster) AND " JOB_UNTIL ">=?1 AND j.submit<?1)"

/* A kind of rows: its table with its key, which rows are older than ?1, and where its age is.  Scripts and
 * environments that have none go with their jobs. */
static const struct kind {
	const char *name, *table, *key, *old;
	size_t age, or_age;
} kinds[] = {
#define AGE(m) offsetof(struct slurmdb_archive_cond, purge_##m)
	{ "step", "step", "db_index, step_id, het_comp", "end>0 AND end<?1 AND start<?1", AGE(step), 0 },
	{ "suspend", "suspend", "db_index, start", "end>0 AND end<?1 AND start<?1", AGE(suspend), 0 },
	{ "job", "job", "db_index", "end>0 AND end<?1 AND submit<?1", AGE(job), 0 },
	{ "event", "event", "cl, node_name, period_start", "period_end>0 AND period_end<?1 AND period_start<?1", AGE(event), 0 },
	{ "resv", "resv", "cl, id, time_start", "time_end>0 AND time_end<?1 AND time_start<?1", AGE(resv), 0 },
	{ "txn", "txn", "id", "timestamp<?1", AGE(txn), 0 },
	{ "usage", "usage", "cl, kind, period, start, id, id_alt, tres", "start<?1", AGE(usage), 0 },
	{ "cluster_usage", "cluster_usage", "cl, period, start, tres", "start<?1", AGE(usage), 0 },
	{ "job_script", "text", "cl, kind, hash", TEXT_OLD("1", "script_hash"), AGE(jobscript),
	  AGE(job) },
	{ "job_env", "text", "cl, kind, hash", TEXT_OLD("0", "env_hash"), AGE(jobenv), AGE(job) },
#undef AGE
};
#define KINDS (sizeof kinds / sizeof kinds[0])

int64_t purge_time(int64_t now, uint32_t age)
{
	uint32_t n = age & PURGE_NUMBER;
	time_t t = now;
	struct tm tm;

	if (!n || age == NO_VAL)
		return 0;
	if (age & PURGE_HOURS)
		return roll_floor(now, ROLL_HOUR) - (int64_t)n * 3600;
	localtime_r(&t, &tm);
	tm.tm_sec = tm.tm_min = tm.tm_hour = 0;
	tm.tm_isdst = -1;
	if (age & PURGE_DAYS) {
		tm.tm_mday -= (int)n;
	} else {
		tm.tm_mday = 1;
		tm.tm_mon -= (int)n;
	}
	return mktime(&tm);
}

void purge_from_settings(const struct settings *set, struct slurmdb_archive_cond *c)
{
	wire_init(&slurmdb_archive_cond_desc, c);
	c->archive_dir = set->archive_dir;
	c->purge_event = set->purge_event;
	c->purge_job = set->purge_job;
	c->purge_resv = set->purge_resv;
	c->purge_step = set->purge_step;
	c->purge_suspend = set->purge_suspend;
	c->purge_txn = set->purge_txn;
	c->purge_usage = set->purge_usage;
	c->purge_jobscript = set->purge_jobscript;
	c->purge_jobenv = set->purge_jobenv;
}

/* " AND cl IN (...)" for tables that know their cluster by number. */
static void cluster_add(struct query *q, const struct kind *k, const struct slurmdb_job_cond *c)
{
	bool of_job = !strcmp(k->table, "step") || !strcmp(k->table, "suspend");

	if (!c->cluster_list_count)
		return;
	if (!strcmp(k->table, "txn")) {
		query_in(q, "cluster", (const char *const *)c->cluster_list, c->cluster_list_count);
		return;
	}
	if (of_job)
		query_add(q, " AND db_index IN (SELECT db_index FROM main.job WHERE 1");
	query_add(q, " AND cl IN (SELECT id FROM cluster WHERE 1");
	query_in(q, "name", (const char *const *)c->cluster_list, c->cluster_list_count);
	query_add(q, of_job ? "))" : ")");
}

/* The next old rows, as many as are taken at once; q ends in front of the columns. */
static void old_add(struct query *q, const struct kind *k, const char *columns,
		    const struct purge *p, int64_t before)
{
	query_add(q, columns);
	query_add(q, " FROM main.");
	query_add(q, k->table);
	query_add(q, " WHERE ");
	query_add(q, k->old);
	query_int(q, NULL, before);
	cluster_add(q, k, &p->cond->job_cond);
	query_add(q, " ORDER BY ");
	query_add(q, k->key);
	query_int(q, " LIMIT ", p->most ? p->most : UINT32_MAX);
}

static enum err kind_archive(struct db *db, const struct kind *k, const struct purge *p,
			     int64_t before, uint32_t *rows)
{
	struct query q;
	enum err e;

	query_begin(&q, db, "CREATE TABLE archive.");
	query_add(&q, k->table);
	query_add(&q, " AS SELECT ");
	old_add(&q, k, "*", p, before);
	e = query_run(&q);
	query_begin(&q, db, "SELECT count(*) FROM archive.");
	query_add(&q, k->table);
	if (!e)
		*rows = (uint32_t)query_value(&q, 0);
	else
		query_end(&q);
	return e;
}

/* dir/KIND_archive_FROM_TO: a file that exists only when it is whole.  More than one at a
 * time are counted. */
static enum err archive_write(struct db *db, const struct kind *k, const struct purge *p,
			      int64_t before, uint32_t piece)
{
	char path[4096], part[4110], day[32], more[16] = "";
	const char *where = p->cond->archive_dir;
	time_t t = before;
	uint32_t rows = 0;
	struct query q;
	struct tm tm;
	enum err e;

	localtime_r(&t, &tm);
	strftime(day, sizeof day, "%Y-%m-%dT%H:%M:%S", &tm);
	if (piece > 1)
		snprintf(more, sizeof more, ".%u", piece);
	snprintf(path, sizeof path, "%s/%s_archive_%s_%lld%s.sqlite", where ? where : "/tmp",
		 k->name, day, (long long)p->now, more);
	snprintf(part, sizeof part, "%s.part", path);
	/* the directory may be everybody's: what is there already is not ours */
	unlink(part);
	if (db_file_new(part))
		return (enum err)EACCES;
	query_begin(&q, db, "ATTACH ? AS archive");
	query_str(&q, NULL, part);
	e = query_run(&q);
	if (e)
		return (enum err)EACCES;
	e = kind_archive(db, k, p, before, &rows);
	if (!e)
		e = db_exec(db, "PRAGMA archive.user_version=1");
	db_exec(db, "DETACH archive");
	if (!e && rows && rename(part, path) < 0)
		e = (enum err)EACCES;
	if (e || !rows)
		unlink(part);
	else
		log_info("archived %u rows of %s in %s", rows, k->name, path);
	return e;
}

static uint32_t kind_age(const struct kind *k, const struct slurmdb_archive_cond *c)
{
	uint32_t age = *(const uint32_t *)((const char *)c + k->age);

	if ((age && age != NO_VAL) || !k->or_age)
		return age;
	return *(const uint32_t *)((const char *)c + k->or_age);
}

/* In pieces, each archived and then removed; others may write between them. */
static enum err kind_purge(struct db *db, const struct kind *k, const struct purge *p)
{
	uint32_t age = kind_age(k, p->cond), piece = 0;
	int64_t before = purge_time(p->now, age);
	uint64_t all = 0;
	int gone = 0;
	enum err e;

	if (!before || (p->last && before == purge_time(p->last, age)))
		return E_OK;
	do {
		struct query q;

		e = age & PURGE_ARCHIVE ? archive_write(db, k, p, before, ++piece) : E_OK;
		if (e)
			break;
		e = db_begin(db);
		if (e)
			break;
		query_begin(&q, db, "DELETE FROM main.");
		query_add(&q, k->table);
		query_add(&q, " WHERE (");
		query_add(&q, k->key);
		query_add(&q, ") IN (SELECT ");
		old_add(&q, k, k->key, p, before);
		query_add(&q, ")");
		e = query_run(&q);
		gone = e ? 0 : db_changes(db);
		if (gone && streq(k->table, "job"))
			e = roll_jobs_gone(db, before);
		if (e)
			db_rollback(db);
		else
			e = db_commit(db);
		gone = e ? 0 : gone;
		all += (uint64_t)gone;
	} while (gone && p->most && (uint32_t)gone == p->most && (!p->turn || p->turn(p->arg)));
	if (all)
		log_info("purged %llu rows of %s", (unsigned long long)all, k->name);
	return e;
}

enum err purge_run(struct db *db, const struct purge *p)
{
	enum err e = E_OK;

	for (size_t i = 0; i < KINDS && !e; i++)
		e = kind_purge(db, &kinds[i], p);
	return e;
}

/* The archive's columns may be those of an older schema: only shared ones are taken. */
static enum err table_load(struct db *db, const char *table, struct arena *mem)
{
	const char *columns = NULL;
	struct query q;

	query_begin(&q, db, "SELECT group_concat('\"' || a.name || '\"') FROM pragma_table_info(");
	query_str(&q, "", table);
	query_str(&q, ", 'archive') a JOIN pragma_table_info(", table);
	query_add(&q, ", 'main') m ON m.name=a.name");
	columns = query_string(&q, mem);
	if (!columns)
		return E_OK;
	query_begin(&q, db, "INSERT OR IGNORE INTO main.");
	query_add(&q, table);
	query_add(&q, " (");
	query_add(&q, columns); /* names of our own columns */
	query_add(&q, ") SELECT ");
	query_add(&q, columns);
	query_add(&q, " FROM archive.");
	query_add(&q, table);
	return query_run(&q);
}

enum err purge_load(struct db *db, const char *path, struct err_text *why)
{
	struct arena mem = { 0 };
	struct query q;
	enum err e;

	if (access(path, R_OK) < 0)
		return err_set(why, (enum err)ENOENT, "%s: %m", path);
	query_begin(&q, db, "ATTACH ? AS archive");
	query_str(&q, NULL, path);
	e = query_run(&q);
	if (e)
		return err_set(why, e, "%s is no archive", path);
	e = db_begin(db);
	for (size_t i = 0; i < KINDS && !e; i++) {
		query_begin(
		    &q, db,
		    "SELECT count(*) FROM archive.sqlite_master WHERE type='table' AND name=");
		query_str(&q, "", kinds[i].table);
		if (query_value(&q, 0))
			e = table_load(db, kinds[i].table, &mem);
	}
	if (e)
		db_rollback(db);
	else
		e = db_commit(db);
	db_exec(db, "DETACH archive");
	arena_fini(&mem);
	return e ? err_set(why, e, "%s cannot be loaded", path) : E_OK;
}
