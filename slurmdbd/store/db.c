/* SPDX-License-Identifier: Apache-2.0
 *
 * See db.h.  Nothing here knows what the tables hold (schema.c does). */
#include "slurmdbd/store/db_i.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <sqlite3.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "slurmdbd/store/schema.h"
#include "wire/base/log.h"

#define TEXT_KEPT 8192 /* longer ones are of one request, and take much memory */
#define ROOM_LEAST (8u << 20)
#define BUSY_MS 20000 /* another process holds the file */
#define OPEN_TRIES 40
#define OPEN_PAUSE_MS 50
#define WATCH_STEPS 2000000 /* of the database's machine: some hundredths of a second */

/* ---- handles ----------------------------------------------------------- */

static enum err open_failed(struct err_text *why, const char *path, sqlite3 *h)
{
	int code = h ? sqlite3_extended_errcode(h) : SQLITE_NOMEM;

	switch (code & 0xff) {
	case SQLITE_NOTADB:
	case SQLITE_CORRUPT:
		return err_set(why, E_FAIL,
			       "%s is damaged or no database of slurmdbd (%s); put back a"
			       " backup, or move it away to start anew",
			       path, sqlite3_errmsg(h));
	case SQLITE_READONLY:
	case SQLITE_PERM:
	case SQLITE_CANTOPEN:
		return err_set(why, E_FAIL,
			       "%s cannot be opened and written (%s): is its directory there,"
			       " and ours to write?",
			       path, sqlite3_errmsg(h));
	case SQLITE_FULL:
		return err_set(why, E_FAIL, "no space left for %s", path);
	default:
		return err_set(why, E_FAIL, "%s: %s", path, h ? sqlite3_errmsg(h) : "no memory");
	}
}

enum err db_file_new(const char *path)
{
	int fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);

	if (fd < 0)
		return (enum err)errno;
	close(fd);
	return E_OK;
}

/* sqlite makes the files beside a database as private as the database is.  One that is
 * there is not opened: closing it would give up the locks of others in this process. */
static void files_private(const char *path)
{
	static const char *const ends[] = { "", "-wal", "-shm" };

	for (size_t i = 0; i < sizeof ends / sizeof *ends; i++) {
		char *name = mem_printf("%s%s", path, ends[i]);
		struct stat st;

		if (stat(name, &st) == 0 && st.st_mode & 077 && chmod(name, 0600) < 0)
			log_error("%s can be read by others: %s", name, strerror(errno));
		free(name);
	}
}

/* SQLite would take a lock for each piece of memory, to count it.  In slurmctld the journal
 * may have started it before, and nothing changes. */
static void memory_uncounted(void)
{
	sqlite3_config(SQLITE_CONFIG_MEMSTATUS, 0);
}

/* The first statements open the files beside the database.  Where a program of root's makes these
 * at the same moment, they are root's until sqlite has handed them to the database's owner. */
static bool handle_prepare(sqlite3 *h, bool writer)
{
	const char *settings =
	    writer ? "PRAGMA journal_mode=WAL; PRAGMA synchronous=FULL; PRAGMA foreign_keys=OFF; PRAGMA"
		     " temp_store=MEMORY; PRAGMA wal_autocheckpoint=4000; PRAGMA cache_size=-4000"
		   : "PRAGMA temp_store=FILE; PRAGMA query_only=1; SELECT count(*) FROM sqlite_master;"
		     " PRAGMA cache_size=-2000";
	int code;

	sqlite3_busy_timeout(h, BUSY_MS);
	sqlite3_extended_result_codes(h, 1);
	for (int n = 1; (code = sqlite3_exec(h, settings, NULL, NULL, NULL) & 0xff) == SQLITE_CANTOPEN &&
			writer && n < OPEN_TRIES; n++)
		sqlite3_sleep(OPEN_PAUSE_MS);
	return code == SQLITE_OK;
}

/* upgrade: a writer's. */
static struct db *open_as(const char *path, bool writer, bool upgrade, struct err_text *why)
{
	struct db *db = mem_zalloc(sizeof *db);
	int flags = SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOMUTEX | (writer ? SQLITE_OPEN_CREATE : 0);
	static pthread_once_t once = PTHREAD_ONCE_INIT;
	enum err e = E_OK;

	pthread_once(&once, memory_uncounted);
	if (writer && db_file_new(path) == (enum err)EEXIST)
		files_private(path);
	if (sqlite3_open_v2(path, &db->h, flags, NULL) != SQLITE_OK || !handle_prepare(db->h, writer))
		e = open_failed(why, path, db->h);
	if (!e && upgrade) {
		e = schema_upgrade(db, path, why);
		if (e == E_FAIL && !why->text[0])
			e = open_failed(why, path, db->h);
	}
	if (!e)
		return db;
	db_close(db);
	return NULL;
}

struct db *db_open(const char *path, bool writer, struct err_text *why)
{
	return open_as(path, writer, writer, why);
}

struct db *db_open_copy(const char *path, struct err_text *why)
{
	struct db *db = open_as(path, true, false, why);

	if (db)
		db_relax(db);
	return db;
}

void db_relax(struct db *db)
{
	db_exec(db, "PRAGMA synchronous=NORMAL");
}

enum err db_alone(struct db *db)
{
	return db_exec(db, "DROP TABLE IF EXISTS copy");
}

bool db_settle(struct db *db)
{
	struct query q;
	bool all;

	query_begin(&q, db, "PRAGMA wal_checkpoint(PASSIVE)");
	all = query_next(&q) && !query_col(&q, 0) && query_col(&q, 1) == query_col(&q, 2);
	return !query_end(&q) && all;
}

static void statement_drop(struct statement *st)
{
	sqlite3_finalize(st->s);
	free(st->text);
	free(st->column);
	free(st->param);
	*st = (struct statement){ 0 };
}

void db_close(struct db *db)
{
	if (!db)
		return;
	for (int i = 0; i < STATEMENTS_MAX; i++)
		statement_drop(&db->st[i]);
	changes_end(db);
	sqlite3_close(db->h);
	free(db);
}

static int watch(void *arg)
{
	struct db *db = arg;

	return db->vain(db->vain_arg);
}

void db_watch(struct db *db, bool (*vain)(void *arg), void *arg)
{
	db->vain = vain;
	db->vain_arg = arg;
	sqlite3_progress_handler(db->h, vain ? WATCH_STEPS : 0, vain ? watch : NULL, db);
}

static thread_local const char *trouble;
static const char no_space[] = "No space left on the disk of the accounting database";

const char *db_trouble(void)
{
	const char *s = trouble;

	trouble = NULL;
	return s;
}

enum err db_error(struct db *db, const char *text)
{
	return db_failed(sqlite3_errcode(db->h), sqlite3_errmsg(db->h), text);
}

enum err db_failed(int code, const char *message, const char *text)
{
	code &= 0xff;
	trouble = code == SQLITE_FULL	     ? no_space
		  : code == SQLITE_CORRUPT  ? "The accounting database is damaged: put back a backup"
		  : code == SQLITE_IOERR    ? "The disk of the accounting database has errors"
		  : code == SQLITE_READONLY ? "The accounting database cannot be written"
					    : NULL;

	if (code == SQLITE_INTERRUPT)
		log_debug("accounting database: nobody waits for the result [%.200s]", text);
	else if (code == SQLITE_FULL)
		log_error("no space left on the disk of the accounting database");
	else
		log_error("accounting database: %s [%.200s]", message, text);
	return code == SQLITE_BUSY || code == SQLITE_NOMEM || code == SQLITE_FULL || code == SQLITE_IOERR ||
		       code == SQLITE_READONLY || code == SQLITE_CORRUPT
		   ? E_DB_CONNECTION
		   : E_FAIL;
}

enum err db_exec(struct db *db, const char *text)
{
	return sqlite3_exec(db->h, text, NULL, NULL, NULL) == SQLITE_OK ? E_OK : db_error(db, text);
}

void db_rollback(struct db *db)
{
	changes_end(db);
	if (!sqlite3_get_autocommit(db->h))
		db_exec(db, "ROLLBACK");
}

bool db_has_room(struct db *db)
{
	struct statvfs v;

	if (statvfs(sqlite3_db_filename(db->h, "main"), &v) < 0 ||
	    (uint64_t)v.f_bavail * v.f_frsize >= ROOM_LEAST)
		return true;
	trouble = no_space;
	log_error("no space left on the disk of the accounting database");
	return false;
}

int64_t db_last_id(struct db *db)
{
	return sqlite3_last_insert_rowid(db->h);
}

int db_changes(struct db *db)
{
	return sqlite3_changes(db->h);
}

int64_t db_schema(struct db *db)
{
	struct query q;

	query_begin(&q, db, "PRAGMA user_version");
	return query_value(&q, 0);
}

enum err db_backup(struct db *db, const char *path, struct err_text *why)
{
	sqlite3 *to = NULL;
	sqlite3_backup *b;
	int rc = SQLITE_OK;

	enum err e = db_file_new(path);

	if (e == (enum err)EEXIST)
		return err_set(why, e, "%s exists", path);
	if (e)
		return err_set(why, e, "%s: %s", path, strerror((int)e));
	if (sqlite3_open(path, &to) != SQLITE_OK ||
	    !(b = sqlite3_backup_init(to, "main", db->h, "main"))) {
		err_set(why, E_FAIL, "%s: %s", path, sqlite3_errmsg(to));
		sqlite3_close(to);
		return E_FAIL;
	}
	/* all pages in one step are one moment; readers and writers go on */
	while ((rc = sqlite3_backup_step(b, -1)) == SQLITE_BUSY || rc == SQLITE_LOCKED)
		sqlite3_sleep(50);
	sqlite3_backup_finish(b);
	if (rc != SQLITE_DONE)
		err_set(why, E_FAIL, "%s: %s", path, sqlite3_errmsg(to));
	sqlite3_close(to);
	return rc == SQLITE_DONE ? E_OK : E_FAIL;
}

/* ---- building ---------------------------------------------------------- */

void query_begin(struct query *q, struct db *db, const char *text)
{
	*q = (struct query){ .db = db };
	query_add(q, text);
}

void query_add(struct query *q, const char *text)
{
	size_t n = strlen(text);

	if (q->len + n + 1 > q->cap) {
		q->cap = (q->len + n + 1) * 2 + 200;
		q->text = mem_realloc(q->text, q->cap);
	}
	memcpy(q->text + q->len, text, n + 1);
	q->len += n;
}

static struct query_bind *bind_new(struct query *q, const char *text)
{
	if (text) {
		query_add(q, text);
		query_add(q, "?");
	}
	if (q->binds == q->bind_cap) {
		q->bind_cap = q->bind_cap ? q->bind_cap * 2 : 16;
		q->bind = mem_realloc(q->bind, q->bind_cap * sizeof *q->bind);
	}
	q->bind[q->binds] = (struct query_bind){ 0 };
	return &q->bind[q->binds++];
}

void query_int(struct query *q, const char *text, int64_t value)
{
	struct query_bind *b = bind_new(q, text);

	b->kind = BIND_INT;
	b->i = value;
}

void query_real(struct query *q, const char *text, double value)
{
	struct query_bind *b = bind_new(q, text);

	b->kind = BIND_REAL;
	b->d = value;
}

void query_str(struct query *q, const char *text, const char *value)
{
	struct query_bind *b = bind_new(q, text);

	b->kind = value ? BIND_TEXT : BIND_NULL;
	b->p = value;
}

void query_blob(struct query *q, const char *text, const void *p, uint32_t len)
{
	struct query_bind *b = bind_new(q, text);

	b->kind = p ? BIND_BLOB : BIND_NULL;
	b->p = p;
	b->len = len;
}

static void list_bind(struct query *q, const char *column, const char *in, const char *const *list,
		      uint32_t count)
{
	if (!list || !count)
		return;
	query_add(q, " AND ");
	query_add(q, column);
	for (uint32_t i = 0; i < count; i++)
		query_str(q, i ? "," : in, list[i] ? list[i] : "");
	query_add(q, ")");
}

void query_in(struct query *q, const char *column, const char *const *list, uint32_t count)
{
	list_bind(q, column, " IN (", list, count);
}

void query_in_words(struct query *q, const char *column, const char *const *list, uint32_t count)
{
	list_bind(q, column, " COLLATE NOCASE IN (", list, count);
}

void query_any(struct query *q, const char *test, const char *const *list, uint32_t count)
{
	if (!list || !count)
		return;
	for (uint32_t i = 0; i < count; i++)
		query_str(q, i ? "),(" : " AND EXISTS (SELECT 1 FROM (VALUES (", list[i] ? list[i] : "");
	query_add(q, ")) WHERE ");
	query_add(q, test);
	query_add(q, ")");
}

void query_from(struct query *q, const struct wire_desc *d, const void *rec)
{
	q->from_desc = d;
	q->from = rec;
}

/* ---- statements -------------------------------------------------------- */

static const struct wire_field *field_find(const struct wire_desc *d, const char *name)
{
	for (const struct wire_field *f = d->field; f < d->field + d->count; f++)
		if (!f->gap && !f->part && f->codec <= C_str && !strcmp(f->name, name))
			return f;
	return NULL;
}

/* A statement that nobody uses: the same text, or the one unused for longest. */
static struct statement *statement_find(struct db *db, const char *text)
{
	struct statement *oldest = NULL;

	for (int i = 0; i < STATEMENTS_MAX; i++) {
		struct statement *st = &db->st[i];

		if (st->busy)
			continue;
		if (st->text && !strcmp(st->text, text))
			return st;
		if (!oldest || st->used < oldest->used)
			oldest = st;
	}
	if (!oldest)
		return NULL;
	statement_drop(oldest);
	if (sqlite3_prepare_v2(db->h, text, -1, &oldest->s, NULL) != SQLITE_OK)
		return NULL;
	oldest->text = mem_strdup(text);
	return oldest;
}

static void bind_field(sqlite3_stmt *s, int i, const struct wire_field *f, const void *rec)
{
	const char *p = (const char *)rec + f->off;

	if (f->codec == C_str) {
		const char *text = *(const char *const *)p;

		if (text)
			sqlite3_bind_text(s, i, text, -1, SQLITE_STATIC);
	} else if (f->codec == C_f64 || f->codec == C_f32) {
		sqlite3_bind_double(s, i, *(const double *)p);
	} else if (f->codec < C_ld) {
		sqlite3_bind_int64(s, i, (int64_t)wire_load(p, f->size));
	}
}

static void statement_params(struct statement *st, const struct wire_desc *d)
{
	int n = sqlite3_bind_parameter_count(st->s);

	free(st->param);
	st->param = mem_zalloc(((size_t)n + 1) * sizeof *st->param);
	for (int i = 1; i <= n; i++) {
		const char *name = sqlite3_bind_parameter_name(st->s, i);

		if (name && name[0] == ':' && !(st->param[i] = field_find(d, name + 1)))
			log_error("%s has no member %s", d->name, name + 1);
	}
	st->from = d;
}

static void query_bind_all(struct query *q)
{
	sqlite3_stmt *s = q->st->s;
	int n = sqlite3_bind_parameter_count(s);
	uint32_t k = 0;

	if (q->from_desc && q->st->from != q->from_desc)
		statement_params(q->st, q->from_desc);
	for (int i = 1; i <= n; i++) {
		const char *name = sqlite3_bind_parameter_name(s, i);
		const struct query_bind *b;

		if (name && name[0] == ':') {
			if (q->from && q->st->param[i])
				bind_field(s, i, q->st->param[i], q->from);
			continue;
		}
		if (k == q->binds)
			break;
		b = &q->bind[k++];
		if (b->kind == BIND_INT)
			sqlite3_bind_int64(s, i, b->i);
		else if (b->kind == BIND_REAL)
			sqlite3_bind_double(s, i, b->d);
		else if (b->kind == BIND_TEXT)
			sqlite3_bind_text(s, i, b->p, -1, SQLITE_STATIC);
		else if (b->kind == BIND_BLOB)
			sqlite3_bind_blob(s, i, b->p, (int)b->len, SQLITE_STATIC);
	}
}

bool query_next(struct query *q)
{
	int rc;

	if (q->failed)
		return false;
	if (!q->st) {
		q->st = statement_find(q->db, q->text);
		if (!q->st) {
			q->failed = db_error(q->db, q->text);
			return false;
		}
		q->st->busy = true;
		q->st->used = ++q->db->clock;
		query_bind_all(q);
	}
	rc = sqlite3_step(q->st->s);
	if (rc != SQLITE_ROW && rc != SQLITE_DONE)
		q->failed = db_error(q->db, q->text);
	return rc == SQLITE_ROW;
}

enum err query_end(struct query *q)
{
	enum err e = q->failed;

	if (q->st) {
		sqlite3_reset(q->st->s);
		sqlite3_clear_bindings(q->st->s);
		q->st->busy = false;
		if (q->len > TEXT_KEPT)
			statement_drop(q->st);
	}
	free(q->text);
	free(q->bind);
	*q = (struct query){ .db = q->db, .failed = e };
	return e;
}

enum err query_run(struct query *q)
{
	while (query_next(q))
		;
	return query_end(q);
}

/* ---- results ----------------------------------------------------------- */

int64_t query_col(struct query *q, int column)
{
	return sqlite3_column_int64(q->st->s, column);
}

bool query_null(struct query *q, int column)
{
	return sqlite3_column_type(q->st->s, column) == SQLITE_NULL;
}

const char *query_text(struct query *q, int column)
{
	return (const char *)sqlite3_column_text(q->st->s, column);
}

struct wire_mem query_mem(struct query *q, int column)
{
	const void *p = sqlite3_column_blob(q->st->s, column);

	return (struct wire_mem){ p, (uint32_t)sqlite3_column_bytes(q->st->s, column) };
}

void query_load(struct query *q, const struct wire_desc *d, void *rec, struct arena *mem)
{
	struct statement *st = q->st;
	int n = sqlite3_column_count(st->s);

	if (st->to != d) {
		free(st->column);
		st->column = mem_zalloc(((size_t)n + 1) * sizeof *st->column);
		for (int i = 0; i < n; i++)
			st->column[i] = field_find(d, sqlite3_column_name(st->s, i));
		st->to = d;
	}
	for (int i = 0; i < n; i++) {
		const struct wire_field *f = st->column[i];
		sqlite3_value *v;
		char *p;

		/* one look at the column: a handle is used by one thread */
		if (!f || sqlite3_value_type(v = sqlite3_column_value(st->s, i)) == SQLITE_NULL)
			continue;
		p = (char *)rec + f->off;
		if (f->codec == C_str) {
			const char *text = (const char *)sqlite3_value_text(v);

			*(const char **)p = mem ? arena_strdup(mem, text) : text;
		} else if (f->codec == C_f64 || f->codec == C_f32) {
			*(double *)p = sqlite3_value_double(v);
		} else {
			wire_store(p, f->size, (uint64_t)sqlite3_value_int64(v));
		}
	}
}

int64_t query_value(struct query *q, int64_t otherwise)
{
	int64_t v = query_next(q) && !query_null(q, 0) ? query_col(q, 0) : otherwise;

	query_end(q);
	return v;
}

const char *query_string(struct query *q, struct arena *mem)
{
	const char *s = query_next(q) ? arena_strdup(mem, query_text(q, 0)) : NULL;

	query_end(q);
	return s;
}

uint32_t query_names(struct query *q, struct arena *mem, const char ***names)
{
	const char **list = NULL, **more;
	uint32_t n = 0, cap = 0;

	while (query_next(q)) {
		if (n == cap) {
			cap = cap ? cap * 2 : 16;
			more = arena_alloc(mem, cap * sizeof *more);
			if (n)
				memcpy(more, list, n * sizeof *more);
			list = more;
		}
		list[n++] = arena_strdup(mem, query_text(q, 0));
	}
	query_end(q);
	*names = list;
	return n;
}
