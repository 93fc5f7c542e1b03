/* SPDX-License-Identifier: Apache-2.0
 *
 * The database file: new, again, of others, broken, full; limits of TRES; what steps
 * used; usage by the hour; a dump of a stock database. */
#include <sqlite3.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "slurmdbd/import/import.h"
#include "slurmdbd/roll/purge.h"
#include "slurmdbd/roll/roll.h"
#include "slurmdbd/rpc/limits.h"
#include "slurmdbd/store/schema.h"
#include "slurmdbd/store/usage.h"
#include "wire/base/log.h"
#include "wire/base/tap.h"
#include "wire/proto/dbd_cond.h"

#define is_int(got, want, ...) int_is((int64_t)(got), (want), __LINE__, __VA_ARGS__)
#define is_str(got, want, ...) str_is((got), (want), __LINE__, __VA_ARGS__)

__attribute__((format(printf, 4, 5)))
static void int_is(int64_t got, int64_t want, int line, const char *fmt, ...)
{
	char name[200];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(name, sizeof name, fmt, ap);
	va_end(ap);
	if (!tap_ok(got == want, __FILE__, line, "%s", name))
		printf("# %lld, not %lld\n", (long long)got, (long long)want);
}

static void str_is(const char *got, const char *want, int line, const char *name)
{
	if (!tap_ok(got && !strcmp(got, want), __FILE__, line, "%s", name))
		printf("# \"%s\", not \"%s\"\n", got ? got : "(null)", want);
}

static char dir[] = "/tmp/t_storeXXXXXX";

static const char *path_of(const char *name)
{
	static char path[64];

	snprintf(path, sizeof path, "%s/%s", dir, name);
	return path;
}

static void file_write(const char *name, const char *text)
{
	FILE *f = fopen(path_of(name), "w");

	fputs(text, f);
	fclose(f);
}

static int64_t value_of(struct db *db, const char *text)
{
	struct query q;

	query_begin(&q, db, text);
	return query_value(&q, -1);
}

/* ---- the file ---------------------------------------------------------- */

static void opened(void)
{
	struct err_text why = { "" };
	struct db *db = db_open(path_of("a"), true, &why);
	struct query q;

	ok(db, "a new file: %s", why.text);
	query_begin(&q, db, "INSERT INTO account (name) VALUES (");
	query_str(&q, "", "x'; DROP TABLE account; --");
	query_add(&q, ")");
	is_int(query_run(&q), E_OK, "a quote is a quote");
	is_int(value_of(db, "SELECT count(*) FROM account"), 2, "and the table is there");
	is_int(db_backup(db, path_of("copy"), &why), E_OK, "a copy of it while it is open");
	db_close(db);
	db = db_open(path_of("copy"), false, &why);
	is_int(db ? value_of(db, "SELECT count(*) FROM account") : 0, 2, "the copy has the same");
	db_close(db);
	db = db_open(path_of("a"), true, &why);
	is_int(db ? db_exec(db, "PRAGMA user_version=999") : E_FAIL, E_OK, "as if it were newer");
	db_close(db);
	db = db_open(path_of("a"), true, &why);
	ok(!db && strstr(why.text, "newer"), "is refused: %s", why.text);
	db_close(db);
}

/* How SQLite looks for jobs: an index that does not begin with what was asked for goes
 * through all of a cluster's. */
static bool found_by(struct db *db, const char *where, const char *index)
{
	struct query q;
	bool found;

	query_begin(&q, db, "EXPLAIN QUERY PLAN SELECT * FROM job WHERE cl=1 AND ");
	query_add(&q, where);
	found = query_next(&q) && strstr(query_text(&q, 3), index);
	query_end(&q);
	return found;
}

/* A file as a service of that schema has left it, with a job. */
static bool old_make(const char *path, unsigned version)
{
	char *end = mem_printf("PRAGMA user_version=%u; INSERT INTO cluster (name) VALUES ('c');"
			       "INSERT INTO job (db_index, cl, jobid, uid, gid, jobname, state, submit,"
			       " eligible) VALUES (1, 1, 5, 7, 7, 'kept', 3, 10, 10)", version);
	sqlite3 *h = NULL;
	bool good = sqlite3_open(path, &h) == SQLITE_OK;

	for (unsigned k = 0; k < version && good; k++)
		good = sqlite3_exec(h, schema_step(k), NULL, NULL, NULL) == SQLITE_OK;
	good = good && sqlite3_exec(h, end, NULL, NULL, NULL) == SQLITE_OK;
	sqlite3_close(h);
	free(end);
	return good;
}

/* Tables, indices and what is said of them, as one text. */
static const char *shape_of(struct db *db, struct arena *mem)
{
	struct query q;

	query_begin(&q, db, "SELECT (SELECT group_concat(sql, ';') FROM (SELECT sql FROM"
		    " sqlite_master ORDER BY type, name)) || (SELECT group_concat(idx || stat) FROM"
		    " (SELECT * FROM sqlite_stat1 ORDER BY idx))");
	return query_string(&q, mem);
}

/* Files of each earlier schema become what a new one is, and keep what they hold. */
static void upgraded(void)
{
	struct err_text why = { "" };
	struct db *db = db_open(path_of("new"), true, &why);
	struct arena mem = { 0 };
	const char *shape = db ? shape_of(db, &mem) : NULL;

	ok(shape && found_by(db, "jobid=5", "job_id (cl=? AND jobid=?)"), "one job");
	ok(shape && found_by(db, "array_job_id>0 AND array_job_id IN (5,6)", "AND array_job_id=?)"),
	   "the tasks of an array");
	ok(shape && found_by(db, "uid=5 AND CASE end WHEN 0 THEN 4294967296000 ELSE end END>7",
			     "job_user (cl=? AND uid=?"),
	   "a user's jobs of some time");
	db_close(db);
	for (unsigned v = 1; v < schema_newest(); v++) {
		unlink(path_of("old"));
		ok(old_make(path_of("old"), v), "a file of schema %u", v);
		db = db_open(path_of("old"), true, &why);
		ok(db && streq(shape_of(db, &mem), shape), "is a new one when it was opened: %s",
		   why.text);
		is_int(db ? db_schema(db) : 0, schema_newest(), "and says so");
		is_int(db ? value_of(db, "SELECT jobid FROM job WHERE jobname='kept'") : 0, 5,
		       "with its job");
		db_close(db);
	}
	arena_fini(&mem);
}

static void refused(void)
{
	struct err_text why = { "" };
	struct db *db;

	file_write("b", "this is no database, and it is long enough to be looked at as if it "
			"were one: a header has one hundred bytes.  So these are more.");
	db = db_open(path_of("b"), true, &why);
	ok(!db && why.text[0], "another kind of file is refused: %s", why.text);
	db_close(db);
	why.text[0] = '\0';
	db = db_open(path_of("none/x"), true, &why);
	ok(!db && why.text[0], "so is a directory that is not there: %s", why.text);
	db_close(db);
}

/* ---- limits and usage -------------------------------------------------- */

static void merged(void)
{
	struct arena mem = { 0 };

	is_str(tres_merge("1=5,2=-1", "1=3,2=7,4=1", false, &mem), "1=5,4=1", "entry by entry");
	is_str(tres_merge("0=9,1=5", NULL, false, &mem), "1=5", "0 is no resource");
	is_str(tres_merge("4=2", NULL, false, &mem), "4=2", "the first one");
	ok(!tres_merge("4=-1", "4=2", false, &mem), "the last one goes");
	is_str(tres_merge("4=-1", "4=2", true, &mem), "4=-1", "controllers are told of it");
	arena_fini(&mem);
}

static void used(void)
{
	uint32_t ids[] = { 1, 2, 3 };
	uint64_t max[] = { 20, 4096, UINT64_MAX }, tot[] = { 40, 8192, UINT64_MAX };
	struct jobacctinfo a = { .tres_ids = ids, .tres_ids_count = 3, .tres_usage_in_max = max,
		.in_max_count = 3, .tres_usage_in_tot = tot, .in_tot_count = 3 };
	struct slurmdb_stats s = { 0 };
	struct arena mem = { 0 };

	usage_unpack(usage_pack(&a, &mem), 2, &s, &mem);
	is_str(s.tres_usage_in_max, "1=20,2=4096", "what was not measured is not there");
	is_str(s.tres_usage_in_ave, "1=20,2=4096", "averages are of the tasks");
	is_str(s.tres_usage_out_max, "", "nothing written");
	usage_unpack((struct wire_mem){ (const uint8_t *)"\xff\xff\xff", 3 }, 2, &s, &mem);
	ok(true, "noise is not read beyond its end");
	arena_fini(&mem);
}

/* ---- by the hour ------------------------------------------------------- */

/* Four CPUs for two hours; a job with two of them for 90 minutes from the start, and
 * a node with one down for the second hour. */
static void rolled(void)
{
	static const char *const rows =
		"INSERT INTO cluster (id, name) VALUES (1, 'c');INSERT INTO event (cl,"
		" node_name, period_start, tres_str) VALUES (1, '', 7200, '1=4,4=2');INSERT INTO"
		" event (cl, node_name, period_start, period_end, state, tres_str) VALUES (1,"
		" 'n', 10800, 14400, 1, '1=1');INSERT INTO job (db_index, cl, jobid, associd,"
		" uid, gid, jobname, state, submit, eligible, start, end, tres_alloc_str) VALUES"
		" (1, 1, 1, 7, 1, 1, 'j', 3, 7200, 7200, 7200, 12600, '1=2,4=1');";
	struct err_text why = { "" };
	struct db *db = db_open(path_of("r"), true, &why);
	struct slurmdb_archive_cond old;
	struct settings set;

	settings_init(&set);
	is_int(db_exec(db, rows), E_OK, "a cluster, its job and a node that was down");
	is_int(roll_span(db, &set, 1, 7200, 14400), E_OK, "two hours are added up");
	is_int(value_of(db, "SELECT alloc_secs FROM usage WHERE kind=0 AND period=0 AND id=7 AND "
			    "tres=1 AND start=7200"), 7200, "the job's first hour");
	is_int(value_of(db, "SELECT alloc_secs FROM usage WHERE kind=0 AND period=0 AND id=7 AND "
			    "tres=1 AND start=10800"), 3600, "and its half one");
	is_int(value_of(db, "SELECT down_secs FROM cluster_usage WHERE period=0 AND tres=1 AND "
			    "start=10800"), 3600, "the node's hour");
	is_int(value_of(db, "SELECT sum(alloc_secs+down_secs+pdown_secs+idle_secs+plan_secs) FROM "
			    "cluster_usage WHERE period=0 AND tres=1"), 4 * 7200, "nothing is lost");
	is_int(value_of(db, "SELECT count(*) FROM cluster_usage WHERE tres=4"), 0, "a cluster is not measured in nodes, which jobs share");
	is_int(value_of(db, "SELECT sum(alloc_secs) FROM usage WHERE kind=0 AND period=0 AND tres=4"), 5400, "an account is");
	is_int(db_exec(db, "INSERT INTO event (cl, node_name, period_start, period_end, state, tres_str) VALUES (1, '', 9000, 10800, 1, '1=4')") ||
	       roll_span(db, &set, 1, 7200, 14400), 0, "its controller was away for half an hour");
	is_int(value_of(db, "SELECT down_secs FROM cluster_usage WHERE period=0 AND tres=1 AND start=7200"), 2 * 1800,
	       "the CPUs of a job that ran on were not down");
	purge_from_settings(&(struct settings){ .purge_job = 1 | PURGE_HOURS }, &old);
	is_int(purge_run(db, &(struct purge){ .cond = &old, .now = 36000 }) || value_of(db, "SELECT count(*) FROM job"), 0, "the job is purged");
	is_int(roll_span(db, &set, 1, 7200, 14400), E_OK, "its hours are added up again");
	is_int(value_of(db, "SELECT sum(alloc_secs) FROM usage WHERE kind=0 AND period=0 AND id=7 AND tres=1"), 10800, "its account keeps the usage");
	is_int(value_of(db, "SELECT sum(alloc_secs) FROM cluster_usage WHERE period=0 AND tres=1"), 10800, "and so does the cluster");
	settings_fini(&set);
	db_close(db);
}

/* ---- a dump ------------------------------------------------------------ */

static const char dump[] =
	"-- MariaDB dump\n"
	"CREATE TABLE `acct_table` (\n  `deleted` tinyint(4),\n  `name` tinytext,\n"
	"  `description` text,\n  `organization` text,\n  PRIMARY KEY (`name`(42))\n) ENGINE=InnoDB;\n"
	"INSERT INTO `acct_table` VALUES\n(0,'phys','it\\'s, (good)\\n;','uni'),\n(1,'old','','');\n"
	"CREATE TABLE `cluster_table` (\n  `name` tinytext,\n  `classification` int(5)\n) ENGINE=InnoDB;\n"
	"INSERT INTO `cluster_table` VALUES ('c',0);\n"
	"CREATE TABLE `c_assoc_table` (\n  `id_assoc` int,\n  `user` tinytext,\n  `acct` tinytext,\n"
	"  `partition` tinytext,\n  `parent_acct` tinytext,\n  `shares` int,\n  `is_def` int\n) ENGINE=x;\n"
	"INSERT INTO `c_assoc_table` VALUES (1,'','root','','',1,0),(5,'','phys','','root',1,0),"
	"(9,'ann','phys','','',3,1);\n";

static void imported(void)
{
	struct err_text why = { "" };
	struct db *db = db_open(path_of("i"), true, &why);
	struct arena mem = { 0 };
	unsigned long rows = 0;
	struct query q;

	file_write("dump", dump);
	is_int(import_run(db, path_of("dump"), &rows, &why), E_OK, "a dump: %s", why.text);
	is_int((int64_t)rows, 6, "its rows");
	query_begin(&q, db, "SELECT description FROM account WHERE name='phys'");
	is_str(query_string(&q, &mem), "it's, (good)\n;", "a text with everything in it");
	query_begin(&q, db, "SELECT lineage FROM assoc WHERE id=9");
	is_str(query_string(&q, &mem), "/phys/0-ann/", "places in the tree");
	is_int(value_of(db, "SELECT next_assoc FROM cluster"), 10, "the next number");
	ok(import_run(db, path_of("dump"), &rows, &why), "not a second time: %s", why.text);
	db_close(db);
	db = db_open(path_of("j"), true, &why);
	file_write("dump", "CREATE TABLE `acct_table` (\n  `name` text\n);\n"
			   "INSERT INTO `acct_table` VALUES ('a','b');\n");
	ok(import_run(db, path_of("dump"), &rows, &why), "a row too long: %s", why.text);
	file_write("dump", "");
	ok(import_run(db, path_of("dump"), &rows, &why), "nothing in it: %s", why.text);
	is_int(value_of(db, "SELECT count(*) FROM account"), 1, "and nothing changed");
	db_close(db);
	arena_fini(&mem);
}

int main(void)
{
	char *end;

	setenv("TZ", "UTC", 1);
	log_init("t_store");
	log_set_levels(LVL_QUIET, LVL_QUIET);
	if (!mkdtemp(dir))
		return 1;
	opened();
	upgraded();
	refused();
	merged();
	used();
	rolled();
	imported();
	end = mem_printf("rm -r %s", dir);
	if (system(end))
		fprintf(stderr, "%s stays\n", dir);
	free(end);
	return tap_done();
}
