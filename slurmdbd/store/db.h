/* SPDX-License-Identifier: Apache-2.0
 *
 * The database file: one handle that writes and a few that read, and statements
 * whose columns and parameters are the members of wire structures.
 *
 * A statement's text is put together from constant pieces; what comes from
 * outside is always bound, never part of the text.  Texts are prepared once a
 * handle. */
#ifndef SLURMDBD_STORE_DB_H
#define SLURMDBD_STORE_DB_H

#include <stdint.h>

#include "wire/base/err.h"
#include "wire/base/mem.h"
#include "wire/codec.h"

/* Is a job over?  Written like this everywhere, for the index on it. */
#define JOB_UNTIL "CASE j.end WHEN 0 THEN 4294967296000 ELSE j.end END"

struct db;              /* one handle; used by one thread at a time */

struct query_bind {
	enum { BIND_NULL, BIND_INT, BIND_REAL, BIND_TEXT, BIND_BLOB } kind;
	int64_t i;
	double d;
	const void *p;          /* borrowed until the query ends */
	uint32_t len;
};

/* One use of a statement.  Start with query_begin; every query ends with
 * query_end, or with query_run, which does both. */
struct query {
	struct db *db;
	char *text;
	size_t len, cap;
	struct query_bind *bind;
	uint32_t binds, bind_cap;
	const struct wire_desc *from_desc;      /* of :named parameters */
	const void *from;
	struct statement *st;
	enum err failed;
};

/* Open path, for reading or writing.  NULL: *why says what is wrong, in words an
 * administrator can act on (corrupt, of a newer release, read-only). */
struct db *db_open(const char *path, bool writer, struct err_text *why);
/* Open a database whose content can be had again from elsewhere (changes.h): its schema stays as it
 * is, and after a power cut the last transactions may be missing. */
struct db *db_open_copy(const char *path, struct err_text *why);
/* Make db a writer like that of db_open_copy() from now on. */
void db_relax(struct db *db);
/* The database has a place in no log any more (slurmctld/dbd/ledger_file.h), if it had one. */
enum err db_alone(struct db *db);
/* Is all that was committed before this call safe from a power cut now?  Readers may prevent it for a
 * while. */
bool db_settle(struct db *db);
/* Make an empty file for a database, which nobody else can read; (enum err)EEXIST when
 * there is one of that name. */
enum err db_file_new(const char *path);
void db_close(struct db *db);           /* NULL is a no-op */
/* While a statement runs, vain(arg) is asked now and then whether anybody still wants its
 * result; true ends it with an error.  NULL: nobody is asked. */
void db_watch(struct db *db, bool (*vain)(void *arg), void *arg);
/* Run one constant text without results ("BEGIN IMMEDIATE"). */
enum err db_exec(struct db *db, const char *text);
/* A transaction that changes something; one that cannot be committed is rolled back. */
enum err db_begin(struct db *db);
enum err db_commit(struct db *db);
/* What was wrong with the file when a statement of this thread failed last, in words for
 * a client; NULL: nothing, or it was asked before. */
const char *db_trouble(void);
/* Back to where the transaction began, if a failure has not done so. */
void db_rollback(struct db *db);
/* Is there room on the disk for some changes?  A commit that fails is something that
 * sacctmgr does not tell its user. */
bool db_has_room(struct db *db);
/* The row id that the last INSERT made, and how many rows the last statement changed. */
int64_t db_last_id(struct db *db);
int db_changes(struct db *db);
int64_t db_schema(struct db *db);       /* number of the file's schema */
/* Copy the whole database to path while it is used; fails when path exists. */
enum err db_backup(struct db *db, const char *path, struct err_text *why);

void query_begin(struct query *q, struct db *db, const char *text);
/* Append constant text. */
void query_add(struct query *q, const char *text);
/* Append text and a parameter with its value. */
void query_int(struct query *q, const char *text, int64_t value);
void query_real(struct query *q, const char *text, double value);
void query_str(struct query *q, const char *text, const char *value);   /* NULL binds NULL */
void query_blob(struct query *q, const char *text, const void *p, uint32_t len);
/* " AND (column IN (?,?,...))"; nothing for a list that is NULL or empty. */
void query_in(struct query *q, const char *column, const char *const *list, uint32_t count);
/* The same for texts that people choose and clients may send in small letters: they are compared
 * without case, as MariaDB does.  No index helps. */
void query_in_words(struct query *q, const char *column, const char *const *list, uint32_t count);
/* The test holds for one of the list, which it calls column1.  SQLite takes no chain of a thousand ORs. */
void query_any(struct query *q, const char *test, const char *const *list, uint32_t count);
/* Parameters written ":member" take that member of rec. */
void query_from(struct query *q, const struct wire_desc *d, const void *rec);

/* Next row?  The first call runs the statement. */
bool query_next(struct query *q);
/* Columns of the row, from 0. */
int64_t query_col(struct query *q, int column);
bool query_null(struct query *q, int column);
const char *query_text(struct query *q, int column);    /* valid until the next row; may be NULL */
struct wire_mem query_mem(struct query *q, int column); /* likewise */
/* Columns that are called like members of the structure are put into it (NULL
 * leaves a member as it is); strings are copied into mem, or with mem NULL valid until
 * the next row. */
void query_load(struct query *q, const struct wire_desc *d, void *rec, struct arena *mem);
/* E_OK, or why the statement failed (logged already). */
enum err query_end(struct query *q);
/* For statements without rows. */
enum err query_run(struct query *q);
/* First column of the first row, or otherwise when there is none; ends the query. */
int64_t query_value(struct query *q, int64_t otherwise);
/* The same for text, copied into mem; NULL when there is none. */
const char *query_string(struct query *q, struct arena *mem);
/* The first column of all rows, as a list in mem (NULL when there are none), and how many; ends the
 * query. */
uint32_t query_names(struct query *q, struct arena *mem, const char ***names);

#endif
