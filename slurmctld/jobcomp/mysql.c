/* SPDX-License-Identifier: Apache-2.0
 *
 * jobcomp/mysql: each document becomes a row of jobcomp_table, which "sacct -c" reads by itself. */
#include <json-c/json.h>
#include <stdlib.h>
#include <time.h>

#include "conf/suboptions.h"
#include "daemon/optional.h"
#include "slurmctld/core/job/jobs.h"
#include "slurmctld/jobcomp/server.h"
#include "wire/base/strbuf.h"

#define DEFAULT_DATABASE "slurm_jobcomp_db"
#define SOCKET_PREFIX "unix:"
#define TIMEOUT_SEC 10u
#define TLS(word) conf_sub_text(conf, CONF_SUB(accountingstorageparameters, word))

/* Numbers of MariaDB's client library. */
enum { OPTION_CONNECT_TIMEOUT = 0, OPTION_READ_TIMEOUT = 11, OPTION_WRITE_TIMEOUT = 12 };
enum { ERROR_NO_COLUMN = 1054 };

static struct {
	void *(*mysql_init)(void *db);
	int (*mysql_options)(void *db, int option, const void *value);
	int (*mysql_ssl_set)(void *db, const char *key, const char *cert, const char *ca, const char *ca_dir, const char *cipher);
	void *(*mysql_real_connect)(void *db, const char *host, const char *user, const char *password, const char *database,
				    unsigned port, const char *socket, unsigned long flags);
	int (*mysql_select_db)(void *db, const char *database);
	int (*mysql_query)(void *db, const char *sql);
	int (*mysql_ping)(void *db);
	unsigned (*mysql_errno)(void *db);
	const char *(*mysql_error)(void *db);
	void (*mysql_close)(void *db);
} lib;

/* sacct adds the columns that it misses, and one before 26.05 drops the last two. */
static const struct column {
	const char *name, *member;
	enum { COLUMN_NUMBER, COLUMN_TIME, COLUMN_STATE, COLUMN_TEXT, COLUMN_MINUTES, COLUMN_LIST } kind;
} columns[] = {
	{ "jobid", "jobid", COLUMN_NUMBER }, { "uid", "user_id", COLUMN_NUMBER }, { "user_name", "username", COLUMN_TEXT },
	{ "gid", "group_id", COLUMN_NUMBER }, { "group_name", "groupname", COLUMN_TEXT }, { "name", "job_name", COLUMN_TEXT },
	{ "state", "state", COLUMN_STATE }, { "partition", "partition", COLUMN_TEXT }, { "timelimit", "time_limit", COLUMN_MINUTES },
	{ "starttime", "@start", COLUMN_TIME }, { "endtime", "@end", COLUMN_TIME }, { "nodelist", "nodes", COLUMN_LIST },
	{ "nodecnt", "total_nodes", COLUMN_NUMBER }, { "proc_cnt", "total_cpus", COLUMN_NUMBER },
	{ "sluid", "sluid", COLUMN_TEXT }, { "original_sluid", "original_sluid", COLUMN_TEXT },
};
#define COLUMNS (sizeof columns / sizeof *columns)
#define COLUMNS_OF_OLD (COLUMNS - 2)

struct database {
	const struct conf *conf;
	void *db;               /* NULL: not connected */
	bool (*cancelled)(void *arg);
	void *arg;
};

/* A path is left over from jobcomp/filetxt; sacct takes the default then, too. */
static const char *database_name(const struct conf *conf)
{
	return conf->jobcomploc && *conf->jobcomploc && !strpbrk(conf->jobcomploc, "./") ? conf->jobcomploc : DEFAULT_DATABASE;
}

static enum err database_check(const struct conf *conf, struct err_text *why)
{
	static const char *const files[] = { "libmariadb.so.3", NULL };
#define X OPTIONAL_SYMBOL
	static const struct optional_symbol symbols[] = {
		X(mysql_init) X(mysql_options) X(mysql_ssl_set) X(mysql_real_connect) X(mysql_select_db) X(mysql_query) X(mysql_ping)
		X(mysql_errno) X(mysql_error) X(mysql_close) { NULL, NULL }
	};

	if (strchr(database_name(conf), '`'))
		return err_set(why, E_FAIL, "JobCompLoc is not the name of a database");
	return optional_load(files, symbols, why);
}

/* Runs the statement and frees it. */
static bool execute(const struct database *d, struct strbuf *sql)
{
	bool done = !lib.mysql_query(d->db, sql->s);

	strbuf_fini(sql);
	return done;
}

static bool table_make(const struct database *d)
{
	const char *name = database_name(d->conf);
	struct strbuf base = { 0 }, table = { 0 };

	if (lib.mysql_select_db(d->db, name)) {
		strbuf_printf(&base, "CREATE DATABASE IF NOT EXISTS `%s`", name);
		if (!execute(d, &base) || lib.mysql_select_db(d->db, name))
			return false;
	}
	strbuf_printf(&table, "CREATE TABLE IF NOT EXISTS jobcomp_table (");
	for (const struct column *k = columns; k < columns + COLUMNS; k++)
		strbuf_printf(&table, "`%s` %s, ", k->name, k->kind < COLUMN_TEXT ? "INT UNSIGNED NOT NULL" : k->kind == COLUMN_LIST ? "TEXT" : "TINYTEXT");
	strbuf_printf(&table, "PRIMARY KEY (jobid, starttime, endtime))");
	return execute(d, &table);
}

static bool database_connect(struct database *d)
{
	static const int timeouts[] = { OPTION_CONNECT_TIMEOUT, OPTION_READ_TIMEOUT, OPTION_WRITE_TIMEOUT };
	const struct conf *conf = d->conf;
	const char *host = conf->jobcomphost;
	bool local = host && !strncmp(host, SOCKET_PREFIX, strlen(SOCKET_PREFIX));

	if (d->db)
		lib.mysql_close(d->db);
	d->db = lib.mysql_init(NULL);
	if (!d->db)
		return false;
	for (size_t i = 0; i < sizeof timeouts / sizeof *timeouts; i++)
		(void)lib.mysql_options(d->db, timeouts[i], &(unsigned){ TIMEOUT_SEC });
	if (TLS(SSL_KEY) || TLS(SSL_CERT) || TLS(SSL_CA) || TLS(SSL_CAPATH) || TLS(SSL_CIPHER))
		(void)lib.mysql_ssl_set(d->db, TLS(SSL_KEY), TLS(SSL_CERT), TLS(SSL_CA), TLS(SSL_CAPATH), TLS(SSL_CIPHER));
	/* without a strict mode a name that is too long for its column is cut, and the job is not lost */
	return lib.mysql_real_connect(d->db, local ? NULL : host, conf->jobcompuser, conf->jobcomppass, NULL, conf->jobcompport,
				      local ? host + strlen(SOCKET_PREFIX) : NULL, 0) &&
		!lib.mysql_query(d->db, "SET sql_mode='', autocommit=1") && table_make(d);
}

static void failure_tell(const struct database *d, struct err_text *why)
{
	err_set(why, E_FAIL, "%s", d->db ? lib.mysql_error(d->db) : "out of memory");
}

static void database_close(void *server)
{
	struct database *d = server;

	if (d->db)
		lib.mysql_close(d->db);
	free(d);
}

static void *database_open(const struct conf *conf, bool (*cancelled)(void *arg), void *arg, struct err_text *why)
{
	struct database *d;

	if (database_check(conf, why))
		return NULL;
	d = mem_alloc(sizeof *d);
	*d = (struct database){ .conf = conf, .cancelled = cancelled, .arg = arg };
	if (database_connect(d))
		return d;
	failure_tell(d, why);
	database_close(d);
	return NULL;
}

static uint32_t state_number(const char *text)
{
	for (uint32_t state = 0; state <= JOB_STATE_BASE; state++)
		if (streq(text, job_state_text(state)))
			return state;
	return JOB_RESIZING;
}

/* Texts go in hexadecimal, so nothing in them is ever read as SQL. */
static void value_put(struct strbuf *sql, const struct column *k, struct json_object *value)
{
	const char *text = json_object_get_string(value);
	long long number = json_object_get_int64(value);
	struct tm tm = { 0 };

	if (!text) {
		strbuf_printf(sql, "%s", k->kind < COLUMN_TEXT ? "0" : k->kind == COLUMN_MINUTES ? "'UNLIMITED'" : k->kind == COLUMN_LIST ? "NULL" : "''");
	} else if (k->kind == COLUMN_TIME) {
		strbuf_printf(sql, "%lld", strptime(text, "%FT%T", &tm) ? (long long)timegm(&tm) : 0);
	} else if (k->kind == COLUMN_STATE) {
		strbuf_printf(sql, "%u", state_number(text));
	} else if (k->kind == COLUMN_NUMBER || k->kind == COLUMN_MINUTES) {
		strbuf_printf(sql, "%lld", k->kind == COLUMN_MINUTES ? number / 60 : number);
	} else {
		strbuf_printf(sql, "_utf8mb4 x'");
		for (; *text; text++)
			strbuf_printf(sql, "%02x", (unsigned char)*text);
		strbuf_printf(sql, "'");
	}
}

/* A row that is sent twice is there once. */
static bool row_put(const struct database *d, struct json_object *job, size_t count)
{
	struct strbuf values = { 0 }, sql = { 0 };

	for (const struct column *k = columns; k < columns + count; k++) {
		strbuf_sep(&values, ", ");
		strbuf_printf(&values, "`%s`=", k->name);
		value_put(&values, k, json_object_object_get(job, k->member));
	}
	strbuf_printf(&sql, "INSERT INTO jobcomp_table SET %s ON DUPLICATE KEY UPDATE %s", values.s, values.s);
	strbuf_fini(&values);
	return execute(d, &sql);
}

static void database_send(void *server, struct spooled *v, unsigned count, struct err_text *why)
{
	struct database *d = server;
	bool good = !lib.mysql_ping(d->db) || database_connect(d);      /* the server hangs up on a quiet client */

	for (unsigned i = 0; good && i < count && !d->cancelled(d->arg); i++) {
		struct json_object *job = json_tokener_parse(v[i].text);

		if (job && !v[i].of_start)      /* a start is left over from jobcomp/kafka */
			good = row_put(d, job, COLUMNS) || (lib.mysql_errno(d->db) == ERROR_NO_COLUMN && row_put(d, job, COLUMNS_OF_OLD));
		if (!job)
			err_set(why, E_FAIL, "the document is damaged");
		if (good)
			v[i].outcome = job ? SPOOLED_TAKEN : SPOOLED_REFUSED;
		json_object_put(job);
	}
	if (!good)
		failure_tell(d, why);
}

const struct server_kind server_mysql = { "jobcomp/mysql", database_check, database_open, database_send, database_close };
