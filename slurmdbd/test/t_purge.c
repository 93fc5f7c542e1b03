/* SPDX-License-Identifier: Apache-2.0
 *
 * PurgeXAfter of slurmdbd.conf: of each kind the old rows go and no others, and those
 * that were archived come back. */
#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "slurmdbd/roll/purge.h"
#include "wire/base/log.h"
#include "wire/base/tap.h"
#include "wire/proto/dbd_cond.h"

#define NOW 1750000000 /* 15 June 2025, 15:06:40 */
#define DAY 86400

static char dir[] = "/tmp/t_purge-XXXXXX";

/* Two rows that are old enough, one that is not over and one that has ended too lately. */
static const struct {
	const char *key, *archive, *age, *table, *columns;
	const char *old, *older, *open, *young;
} kinds[] = {
	{ "PurgeEventAfter", "ArchiveEvents", "2days", "event", "cl, node_name, period_start, period_end",
	  "1, 'a', 1749700000, 1749700100", "1, '', 1649700000, 1749700000",
	  "1, 'b', 1749700000, 0", "1, 'a', 1649950000, 1749950100" },
	{ "PurgeResvAfter", "ArchiveResvs", "12hours", "resv", "cl, id, time_start, time_end",
	  "1, 1, 1749900000, 1749950000", "1, 1, 1649900000, 1649950000",
	  "1, 2, 1749900000, 0", "1, 3, 1749900000, 1749999000" },
	{ "PurgeSuspendAfter", "ArchiveSuspend", "1month", "suspend", "db_index, start, end",
	  "7, 1745000000, 1745000100", "7, 1645000000, 1645000100", "8, 1745000000, 0",
	  "7, 1649000000, 1749000100" },
	{ "PurgeTXNAfter", "ArchiveTXN", "3", "txn", "timestamp, action", "1740000000, 1", "1640000000, 1",
	  "1748000000, 1", "1749000000, 1" },
	{ "PurgeUsageAfter", "ArchiveUsage", "24hours", "usage",
	  "cl, kind, period, start, id, tres, alloc_secs",
	  "1, 0, 0, 1749906000, 1, 1, 5", "1, 0, 2, 1649906000, 1, 1, 5",
	  "1, 0, 0, 1749913200, 1, 1, 5", "1, 0, 0, 1749996000, 1, 1, 5" },
	{ "PurgeStepAfter", "ArchiveSteps", "1days", "step", "db_index, step_id, het_comp, start, end",
	  "7, 0, 0, 1749800000, 1749800100", "7, 1, 0, 1649800000, 1749800000",
	  "7, 2, 0, 1749800000, 0", "7, 3, 0, 1649999000, 1749999100" },
	{ "PurgeJobAfter", "ArchiveJobs", "1days", "job",
	  "db_index, cl, jobid, uid, gid, jobname, state, eligible, submit, end",
	  "7, 1, 7, 1, 1, 'x', 3, 5, 1749800000, 1749800100",
	  "6, 1, 6, 1, 1, 'x', 3, 5, 1649800000, 1749800000",
	  "8, 1, 8, 1, 1, 'x', 1, 5, 1749800000, 0",
	  "9, 1, 9, 1, 1, 'x', 3, 5, 1649999000, 1749999100" },
};
#define KINDS (sizeof kinds / sizeof kinds[0])

static int64_t rows_of(struct db *db, const char *table)
{
	struct query q;

	query_begin(&q, db, "SELECT count(*) FROM ");
	query_add(&q, table);
	return query_value(&q, -1);
}

static void row_add(struct db *db, size_t k, const char *values)
{
	char *text = mem_printf("INSERT INTO %s (%s) VALUES (%s)", kinds[k].table, kinds[k].columns,
				values);

	ok(!db_exec(db, text), "%s", text);
	free(text);
}

/* slurmdbd.conf that purges one kind, and archives it. */
static void settings_of(struct settings *s, size_t k)
{
	char *path = mem_printf("%s/slurmdbd.conf", dir);
	struct err_text why = { "" };
	FILE *f = fopen(path, "w");

	fprintf(f,
		"SlurmUser=%u\nDbdHost=localhost\nStorageType=accounting_storage/mysql\n"
		"ArchiveDir=%s\n%s=yes\n%s=%s\n",
		(unsigned)getuid(), dir, kinds[k].archive, kinds[k].key, kinds[k].age);
	fclose(f);
	chmod(path, 0600);
	ok(!settings_read(s, path, &why), "%s=%s: %s", kinds[k].key, kinds[k].age, why.text);
	free(path);
}

static void kind_purged(struct db *db, size_t k)
{
	char *pattern = mem_printf("%s/*_archive_*", dir);
	struct slurmdb_archive_cond c;
	struct err_text why = { "" };
	struct purge p = { .cond = &c, .now = NOW };
	struct settings s;
	glob_t found;

	settings_of(&s, k);
	purge_from_settings(&s, &c);
	c.job_cond.cluster_list = (const char *[]){ "another" };
	c.job_cond.cluster_list_count = 1;
	ok(!purge_run(db, &p) && rows_of(db, kinds[k].table) == 4, "%s: none goes with those of another cluster", kinds[k].table);
	c.job_cond.cluster_list_count = 0;
	p.last = NOW - 1;
	ok(!purge_run(db, &p) && rows_of(db, kinds[k].table) == 4, "nor while the limit has not moved");
	p.last = 0;
	ok(!purge_run(db, &p), "%s: purged", kinds[k].table);
	ok(rows_of(db, kinds[k].table) == 2, "two of %s are old", kinds[k].table);
	for (size_t i = 0; i < KINDS; i++)
		ok(i == k || rows_of(db, kinds[i].table) == 4, "nothing else goes: %s",
		   kinds[i].table);
	ok(!glob(pattern, 0, NULL, &found) && found.gl_pathc == 1, "one archive");
	ok(!purge_load(db, found.gl_pathv[0], &why), "which can be loaded: %s", why.text);
	ok(rows_of(db, kinds[k].table) == 4, "all %s are there again", kinds[k].table);
	unlink(found.gl_pathv[0]);
	globfree(&found);
	free(pattern);
	settings_fini(&s);
}

/* MaxPurgeLimit=1: an archive for each row, and a turn for others between them. */
static bool turn(void *count)
{
	++*(int *)count;
	return true;
}

static void in_pieces(struct db *db, size_t k)
{
	char *pattern = mem_printf("%s/*_archive_*", dir);
	struct slurmdb_archive_cond c;
	struct err_text why = { "" };
	int turns = 0;
	struct purge p = { .cond = &c, .now = NOW, .most = 1, .turn = turn, .arg = &turns };
	struct settings s;
	glob_t found;

	settings_of(&s, k);
	purge_from_settings(&s, &c);
	ok(!purge_run(db, &p) && rows_of(db, kinds[k].table) == 2 && turns == 2,
	   "%s: purged one by one", kinds[k].table);
	ok(!glob(pattern, 0, NULL, &found) && found.gl_pathc == 2, "two archives");
	for (size_t i = 0; i < found.gl_pathc; i++) {
		ok(!purge_load(db, found.gl_pathv[i], &why), "loaded: %s", why.text);
		unlink(found.gl_pathv[i]);
	}
	ok(rows_of(db, kinds[k].table) == 4, "all are there again");
	globfree(&found);
	free(pattern);
	settings_fini(&s);
}

/* Scripts go with the last job that had them. */
static void texts(struct db *db)
{
	static const char rows[] =
		"DELETE FROM job; INSERT INTO cluster (id, name) VALUES (1, 'c');"
		"INSERT INTO job (db_index, cl, jobid, uid, gid, jobname, state, eligible, submit, end, script_hash)"
		" VALUES (7, 1, 7, 1, 1, 'x', 3, 5, 1649800000, 1649800100, 'old'),"
		" (8, 1, 8, 1, 1, 'x', 1, 5, 1649800000, 0, 'runs'), (9, 1, 9, 1, 1, 'x', 3, 5, 1649800000, 1749999000, 'long');"
		"INSERT INTO text (cl, kind, hash, last_used) VALUES (1, 1, 'old', 1649800000),"
		" (1, 1, 'runs', 1649800000), (1, 1, 'long', 1649800000), (1, 1, 'new', 1749999000);";
	struct slurmdb_archive_cond c;
	struct purge p = { .cond = &c, .now = NOW };
	struct settings s;
	struct query q;

	settings_init(&s);
	s.purge_job = 1 | PURGE_DAYS;
	purge_from_settings(&s, &c);
	ok(!db_exec(db, rows) && !purge_run(db, &p), "jobs with scripts are purged");
	query_begin(&q, db, "SELECT count(*) FROM text WHERE hash IN ('runs', 'long', 'new')");
	ok(query_value(&q, 0) == 3 && rows_of(db, "text") == 3, "and the scripts of those only");
	settings_fini(&s);
}

int main(void)
{
	struct err_text why = { "" };
	char *path, *end;
	struct db *db;

	setenv("TZ", "UTC", 1);
	log_init("t_purge");
	log_set_levels(LVL_QUIET, LVL_QUIET);
	if (!mkdtemp(dir))
		return 1;
	path = mem_printf("%s/db", dir);
	db = db_open(path, true, &why);
	for (size_t k = 0; k < KINDS && db; k++) {
		row_add(db, k, kinds[k].old);
		row_add(db, k, kinds[k].older);
		row_add(db, k, kinds[k].open);
		row_add(db, k, kinds[k].young);
	}
	for (size_t k = 0; k < KINDS && db; k++) {
		kind_purged(db, k);
		in_pieces(db, k);
	}
	texts(db);
	db_close(db);
	free(path);
	end = mem_printf("rm -r %s", dir);
	if (system(end))
		fprintf(stderr, "%s stays\n", dir);
	free(end);
	return tap_done();
}
