/* SPDX-License-Identifier: Apache-2.0
 *
 * The file itself: opening, its tables, transactions.  Rows in sqlite3. */
#include "slurmctld/copy/store_i.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "wire/base/log.h"

#define CACHE_KB 512
#define WAL_BYTES (5 << 20)     /* of zeros to begin with */

/* A table is made for each the core has. */
const char *const store_table[TAB_COUNT] = { "meta", "job", "node", "part", "resv", "trigger",
					     "crontab", "sackd", "record", "accounts",
					     "past", "progress", "step" };

static const char schema[] =
	"CREATE TABLE IF NOT EXISTS script(job_id INTEGER PRIMARY KEY, script INTEGER, env INTEGER);"
	"CREATE TABLE IF NOT EXISTS blob(id INTEGER PRIMARY KEY, data BLOB);";

static const char *const fixed_sql[ST_COUNT] = {
	[ST_SCRIPT_PUT] = "INSERT OR REPLACE INTO script VALUES(?1, ?2, ?3)",
	[ST_SCRIPT_DEL] = "DELETE FROM script WHERE job_id = ?1",
	[ST_SCRIPT_GET] = "SELECT script, env FROM script WHERE job_id = ?1",
	[ST_BLOB_PUT] = "INSERT INTO blob VALUES(?1, ?2)",
	[ST_BLOB_GET] = "SELECT data FROM blob WHERE id = ?1",
	[ST_BEGIN] = "BEGIN IMMEDIATE",
	[ST_COMMIT] = "COMMIT",
	[ST_ROLLBACK] = "ROLLBACK",
	[ST_SWEEP] = "DELETE FROM blob WHERE id NOT IN "
		     "(SELECT script FROM script UNION SELECT env FROM script)",
	[ST_MARK] = "UPDATE copy SET applied = ?1, hash = ?2",
};

/* ---- words ------------------------------------------------------------- */

enum err store_fail(struct store *st, int rc, struct err_text *why)
{
	int primary = rc & 0xff, e = st->db ? sqlite3_system_errno(st->db) : 0;

	/* SQLite sets its errno only with these two results, and keeps it afterwards. */
	if ((primary == SQLITE_IOERR || primary == SQLITE_CANTOPEN) && (e == ENOSPC || e == EDQUOT))
		primary = SQLITE_FULL;
	st->full |= primary == SQLITE_FULL;
	st->useless |= primary == SQLITE_CONSTRAINT || primary == SQLITE_CORRUPT ||
		       primary == SQLITE_NOTADB;
	switch (primary) {
	case SQLITE_FULL:
		return err_set(why, E_FAIL, "%s: the disk is full", st->path);
	case SQLITE_READONLY:
		return err_set(why, E_FAIL, "%s: StateSaveLocation is read-only or belongs to "
			       "somebody else", st->path);
	case SQLITE_CANTOPEN:
	case SQLITE_PERM:
		if (access(st->dir, W_OK | X_OK) < 0)
			e = errno;
		return err_set(why, E_FAIL, "%s: %s (StateSaveLocation must belong to SlurmUser, "
			       "our uid is %u)", st->path, e ? strerror(e) : "cannot be opened",
			       (unsigned)geteuid());
	case SQLITE_BUSY:
	case SQLITE_LOCKED:
		return err_set(why, E_FAIL, "%s: in use by another slurmctld", st->path);
	case SQLITE_NOTADB:
	case SQLITE_CORRUPT:
		return err_set(why, E_FAIL, "%s: damaged (%s)", st->path, sqlite3_errmsg(st->db));
	default:
		return err_set(why, E_FAIL, "%s: %s%s%s", st->path,
			       st->db ? sqlite3_errmsg(st->db) : sqlite3_errstr(rc),
			       e ? ": " : "", e ? strerror(e) : "");
	}
}

enum err store_sql(struct store *st, const char *sql, struct err_text *why)
{
	int rc = sqlite3_exec(st->db, sql, NULL, NULL, NULL);

	return rc ? store_fail(st, rc, why) : E_OK;
}

/* Run a statement that returns no rows. */
enum err store_run(struct store *st, enum statement which, struct err_text *why)
{
	int rc = sqlite3_step(st->st[which]);

	sqlite3_reset(st->st[which]);
	return rc == SQLITE_DONE || rc == SQLITE_ROW ? E_OK : store_fail(st, rc, why);
}

/* ---- opening ----------------------------------------------------------- */

static int on_wal(void *arg, sqlite3 *db, const char *name, int pages)
{
	struct store *st = arg;

	(void)db;
	(void)name;
	st->wal = (size_t)pages * 4096;
	return SQLITE_OK;
}

static enum err prepare_all(struct store *st, struct err_text *why)
{
	for (int i = 0; i < (st->follows ? ST_COUNT : ST_MARK); i++) {
		char sql[128];
		const char *text = fixed_sql[i];
		int rc;

		if (i < ST_PUT + TAB_COUNT) {
			snprintf(sql, sizeof sql, "INSERT OR REPLACE INTO %s VALUES(?1, ?2)",
				 store_table[i - ST_PUT]);
			text = sql;
		} else if (i < ST_DEL + TAB_COUNT) {
			snprintf(sql, sizeof sql, "DELETE FROM %s WHERE id = ?1",
				 store_table[i - ST_DEL]);
			text = sql;
		}
		rc = sqlite3_prepare_v3(st->db, text, -1, SQLITE_PREPARE_PERSISTENT, &st->st[i],
					NULL);
		if (rc)
			return store_fail(st, rc, why);
	}
	return E_OK;
}

int64_t store_number(struct store *st, const char *sql)
{
	sqlite3_stmt *s;
	int64_t v = -1;

	if (sqlite3_prepare_v2(st->db, sql, -1, &s, NULL))
		return -1;
	if (sqlite3_step(s) == SQLITE_ROW)
		v = sqlite3_column_int64(s, 0);
	sqlite3_finalize(s);
	return v;
}

enum err store_set_layout(struct store *st, enum wire_version layout, struct err_text *why)
{
	char sql[48];

	snprintf(sql, sizeof sql, "PRAGMA user_version=%u", state_layout_number(layout) +
		 (st->follows ? FOLLOWS : 0));
	return store_sql(st, sql, why);
}

/* All rows of the file are of one layout, which user_version tells. */
static enum err check_identity(struct store *st, struct err_text *why)
{
	const int64_t oldest = state_layout_number(STATE_LAYOUT_OLDEST),
		      newest = state_layout_number(STATE_LAYOUT_NEWEST);
	int64_t id = store_number(st, "PRAGMA application_id");
	int64_t v = store_number(st, "PRAGMA user_version");
	char sql[48];

	st->follows = id == APP_ID && v > FOLLOWS;
	if (st->follows)
		v -= FOLLOWS;
	if (id && id != APP_ID)
		return err_set(why, E_FAIL, "%s: some other program's database", st->path);
	if (st->follows && v > newest)
		return err_set(why, E_FAIL, "%s: the controllers write layout %lld of rows, this "
			       "slurmctld reads up to %lld: it has to be upgraded, too", st->path,
			       (long long)v, (long long)newest);
	if (id == APP_ID && v > newest)
		return err_set(why, E_FAIL, "%s: written by a newer slurmctld (its rows have "
			       "layout %lld, this one knows up to %lld): 'slurmctld --layout %lld' "
			       "of the newer one makes it readable here",
			       st->path, (long long)v, (long long)newest, (long long)newest);
	if (id == APP_ID && v < oldest)
		return err_set(why, E_FAIL, "%s: written by a slurmctld that is too old (its rows "
			       "have layout %lld, this one knows %lld and newer)",
			       st->path, (long long)v, (long long)oldest);
	st->layout = STATE_LAYOUT_NEWEST;
	if (id == APP_ID) {
		st->layout = (enum wire_version)(STATE_LAYOUT_OLDEST + (v - oldest));
		return E_OK;
	}
	snprintf(sql, sizeof sql, "PRAGMA application_id=%d", APP_ID);
	if (store_sql(st, sql, why))
		return E_FAIL;
	return store_set_layout(st, st->layout, why);
}

/* ---- is the file still there? ------------------------------------------ */

static void file_note(struct store *st)
{
	struct stat s = { 0 };

	(void)stat(st->path, &s);
	st->dev = s.st_dev;
	st->ino = s.st_ino;
	st->size = s.st_size;
}

/* A file that was removed or emptied while it is open takes writes without a word,
 * and gives nothing back after a restart. */
static enum err file_check(struct store *st, bool *gone, struct err_text *why)
{
	struct stat s;

	*gone = stat(st->path, &s) < 0 && errno == ENOENT;
	if (*gone)
		return err_set(why, E_FAIL, "%s: somebody removed it", st->path);
	if (s.st_dev != st->dev || s.st_ino != st->ino)
		return err_set(why, E_FAIL, "%s: somebody put another file in its place", st->path);
	if (s.st_size < st->size)
		return err_set(why, E_FAIL, "%s: somebody emptied it or cut it short (%lld bytes "
			       "of %lld are left)", st->path, (long long)s.st_size,
			       (long long)st->size);
	st->size = s.st_size;
	return E_OK;
}

static enum err make_table(struct store *st, int t, struct err_text *why)
{
	char sql[96];

	snprintf(sql, sizeof sql,
		 "CREATE TABLE IF NOT EXISTS %s(id INTEGER PRIMARY KEY, image BLOB)",
		 store_table[t]);
	return store_sql(st, sql, why);
}

enum err store_empty(struct store *st, int t, struct err_text *why)
{
	char sql[64];

	snprintf(sql, sizeof sql, "DELETE FROM %s", store_table[t]);
	return store_sql(st, sql, why);
}

/* slurmctld -c */
static enum err forget(struct store *st, struct err_text *why)
{
	enum err e = store_sql(st, "INSERT OR REPLACE INTO meta"   /* ids are not issued again */
			       " SELECT 1, CAST(id AS TEXT) FROM job ORDER BY id DESC LIMIT 1;"
			       "DELETE FROM script; DELETE FROM blob", why);

	for (int t = 0; t < TAB_COUNT && !e; t++)
		/* what users wrote, and what the accounting service has to hear */
		if (t != TAB_META && t != TAB_CRONTAB && t != TAB_RECORD &&
		    t != TAB_ACCOUNTS && t != TAB_PAST)
			e = store_empty(st, t, why);
	return e;
}

static enum err prepare_db(struct store *st, bool fresh, struct err_text *why)
{
	char sql[64];
	enum err e;

	/* EXCLUSIVE before WAL: no shared memory file, and no second slurmctld. */
	e = store_sql(st, "PRAGMA locking_mode=EXCLUSIVE", why);
	snprintf(sql, sizeof sql, "PRAGMA cache_size=-%d", CACHE_KB);
	if (!e)
		e = store_sql(st, sql, why);
	if (!e)
		e = store_sql(st, "PRAGMA journal_mode=WAL", why);
	if (!e)
		e = store_sql(st, "PRAGMA synchronous=FULL; PRAGMA temp_store=MEMORY", why);
	if (!e)
		e = check_identity(st, why);
	if (!e && st->follows)
		e = store_sql(st, "PRAGMA synchronous=NORMAL", why);
	if (!e)
		e = store_sql(st, "BEGIN IMMEDIATE", why);
	if (!e)
		e = store_sql(st, schema, why);
	for (int t = 0; t < TAB_COUNT && !e; t++)
		e = make_table(st, t, why);
	if (!e && fresh)
		e = forget(st, why);
	if (!e)
		e = store_sql(st, "COMMIT", why);
	return e;
}

/* A log that has its size is only written over: a commit then costs the file
 * system no change of the inode.  Zeros are no valid frame, nor a header. */
static void wal_extend(struct store *st)
{
	static const char zeros[65536];
	char *path = mem_printf("%s-wal", st->path);
	int fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
	off_t at = fd < 0 ? WAL_BYTES : lseek(fd, 0, SEEK_END);

	while (at >= 0 && at < WAL_BYTES) {
		ssize_t n = pwrite(fd, zeros, sizeof zeros, at);

		if (n <= 0)     /* it grows as it is used, then */
			break;
		at += n;
	}
	if (fd >= 0)
		close(fd);
	free(path);
}

static enum err store_connect(struct store *st, bool fresh, struct err_text *why)
{
	mode_t old = umask(077);        /* scripts and environments are private */
	int rc = sqlite3_open_v2(st->path, &st->db, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE |
				 SQLITE_OPEN_NOMUTEX, NULL);
	enum err e = rc ? store_fail(st, rc, why) : E_OK;

	/* sqlite opens what it may not write for reading, and says so much later */
	if (!e && sqlite3_db_readonly(st->db, "main") == 1)
		e = err_set(why, E_FAIL, "%s: it may only be read (our uid is %u)", st->path,
			    (unsigned)geteuid());
	if (!e) {
		sqlite3_extended_result_codes(st->db, 1);
		e = prepare_db(st, fresh, why);
	}
	if (!e)
		e = prepare_all(st, why);
	if (!e && st->follows)
		e = mark_read(st, why);
	umask(old);
	if (e)
		return e;
	st->last_blob = (uint64_t)store_number(st, "SELECT coalesce(max(id), 0) FROM blob");
	wal_extend(st);
	sqlite3_wal_hook(st->db, on_wal, st);   /* replaces automatic checkpoints */
	file_note(st);
	return E_OK;
}

enum err store_open(const char *dir, bool fresh, struct store **out, struct err_text *why)
{
	struct store *st = mem_zalloc(sizeof *st);
	static bool configured;
	enum err e;

	if (!configured) {
		sqlite3_config(SQLITE_CONFIG_MEMSTATUS, 0);
		sqlite3_config(SQLITE_CONFIG_LOOKASIDE, 128, 64);
	}
	configured = true;
	st->dir = mem_strdup(dir);
	st->path = mem_printf("%s/%s", dir, STORE_FILE_NAME);
	e = store_connect(st, fresh, why);
	if (e) {
		store_close(st);
		return e;
	}
	st->reserve_used = !reserve_make(st);
	st->script_dels = SWEEP_AFTER - 1;      /* earlier lives may have left some: the first to go takes them along */
	*out = st;
	return E_OK;
}

static void store_disconnect(struct store *st)
{
	store_copy_drop(st);
	for (int i = 0; i < ST_COUNT; i++) {
		sqlite3_finalize(st->st[i]);
		st->st[i] = NULL;
	}
	sqlite3_close(st->db);
	st->db = NULL;
	st->wal = 0;
}

enum err store_reconnect(struct store *st, struct err_text *why)
{
	store_disconnect(st);
	return store_connect(st, false, why);
}

/* The file was removed, but it is still open: write what it holds where it was. */
static enum err store_restore(struct store *st, struct err_text *why)
{
	char *copy = mem_printf("%s.new", st->path), *wal = mem_printf("%s-wal", st->path);
	char *sql = sqlite3_mprintf("VACUUM INTO %Q", copy);
	enum err e;
	int fd;

	(void)unlink(copy);
	e = store_sql(st, sql, why);
	fd = e ? -1 : open(copy, O_RDONLY | O_CLOEXEC);
	if (!e && (fd < 0 || fsync(fd)))
		e = err_set(why, E_FAIL, "%s: %s", copy, strerror(errno));
	if (fd >= 0)
		close(fd);
	if (!e) {       /* the log belongs to the file that is gone */
		sqlite3_db_config(st->db, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, NULL);
		store_disconnect(st);
		(void)unlink(wal);
		if (rename(copy, st->path))
			e = err_set(why, E_FAIL, "%s: %s", copy, strerror(errno));
	}
	if (!e)
		e = store_connect(st, false, why);
	sqlite3_free(sql);
	free(copy);
	free(wal);
	return e;
}

void store_close(struct store *st)
{
	if (!st)
		return;
	store_disconnect(st);
	strbuf_fini(&st->env);
	free(st->last_script.bytes);
	free(st->last_env.bytes);
	free(st->dir);
	free(st->path);
	free(st);
}

void store_abandon(struct store *st)
{
	if (!st)
		return;
	sqlite3_db_config(st->db, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, NULL);
	store_close(st);
}

/* ---- writing ----------------------------------------------------------- */

enum err store_begin(struct store *st, struct err_text *why)
{
	bool gone = false;
	enum err e;

	st->layout_before = st->layout;         /* store_rollback comes also when this fails */
	e = st->db ? file_check(st, &gone, why) : store_connect(st, false, why);
	if (e && st->db && gone) {
		log_error("%s; writing it again from what is still open", why->text);
		e = store_restore(st, why);
	}
	if (e)
		return e;
	st->layout_before = st->layout;
	return store_run(st, ST_BEGIN, why);
}

enum err store_commit(struct store *st, struct err_text *why)
{
	enum err e = store_run(st, ST_COMMIT, why);

	st->full &= e != E_OK;
	return e;
}

void store_rollback(struct store *st)
{
	if (st->db && !sqlite3_get_autocommit(st->db))
		store_run(st, ST_ROLLBACK, NULL);
	st->layout = st->layout_before;
	blobs_forget(st);
}

/* ---- upkeep ------------------------------------------------------------ */

size_t store_wal_bytes(const struct store *st)
{
	return st->wal;
}

void store_tidy(struct store *st)
{
	struct err_text why;
	int rc, pages = 0, done = -1;

	if (!st->follows && st->script_dels >= SWEEP_AFTER) {
		st->script_dels = 0;
		blobs_forget(st);
		if (store_run(st, ST_SWEEP, &why))
			log_error("sweeping old scripts: %s", why.text);
	}
	/* Not TRUNCATE: see wal_extend. */
	rc = sqlite3_wal_checkpoint_v2(st->db, NULL, SQLITE_CHECKPOINT_PASSIVE, &pages, &done);
	if (rc)
		log_error("checkpoint: %s", sqlite3_errmsg(st->db));
	else if (pages == done)
		st->durable = st->mark.applied;
	st->wal = 0;
	sqlite3_db_release_memory(st->db);
}

