/* SPDX-License-Identifier: Apache-2.0
 *
 * Between the files of the journal's database. */
#ifndef SLURMCTLD_COPY_STORE_I_H
#define SLURMCTLD_COPY_STORE_I_H

#include <sqlite3.h>
#include <sys/types.h>

#include "slurmctld/copy/copy.h"
#include "wire/base/strbuf.h"

#define APP_ID 0x534c4331       /* "SLC1" */
/* The number of a copy's layout is so much higher: builds that know no copies leave it alone. */
#define FOLLOWS 1000
#define RECENT 256              /* power of two */
#define SWEEP_AFTER 2000        /* deleted scripts */

enum statement {
	ST_PUT,                                 /* + table */
	ST_DEL = ST_PUT + TAB_COUNT,            /* + table */
	ST_SCRIPT_PUT = ST_DEL + TAB_COUNT, ST_SCRIPT_DEL, ST_SCRIPT_GET, ST_BLOB_PUT, ST_BLOB_GET,
	ST_BEGIN, ST_COMMIT, ST_ROLLBACK, ST_SWEEP,
	ST_MARK, ST_COUNT                       /* ST_MARK: in copies only */
};

struct recent {
	uint8_t hash[32];
	uint64_t id;                    /* 0: empty */
};

/* The one before, by its bytes: cheaper to compare than to hash. */
struct last_blob {
	void *bytes;
	size_t len;
	uint64_t id;                    /* 0: none */
};

struct store {
	sqlite3 *db;
	char *dir, *path;
	sqlite3_stmt *st[ST_COUNT];
	struct recent recent[RECENT];
	struct last_blob last_script, last_env;
	uint64_t last_blob;             /* the highest number that one has */
	size_t wal;
	enum wire_version layout;       /* of the rows */
	enum wire_version layout_before;        /* this transaction */
	bool follows;                   /* it is a copy: its place in the log, and ... */
	struct copy_mark mark;
	uint64_t durable;               /* ... up to where it is on the disk */
	uint32_t script_dels;
	struct strbuf env;
	dev_t dev;                      /* the file as it was opened */
	ino_t ino;
	off_t size;                     /* it never shrinks by itself */
	bool full;                      /* the disk was, since the last commit */
	bool reserve_used;
	bool useless;                   /* damaged, or rows were there that should not be */
	sqlite3_backup *copy;           /* under way, into copy_db */
	sqlite3 *copy_db;
	char *copy_path;
	bool copy_bare;
};

/* By enum journal_table. */
extern const char *const store_table[TAB_COUNT];

/* ---- store.c -------------------------------------------------------------- */
enum err store_fail(struct store *st, int rc, struct err_text *why);
enum err store_sql(struct store *st, const char *sql, struct err_text *why);
/* Run a statement that returns no rows. */
enum err store_run(struct store *st, enum statement which, struct err_text *why);
/* The first number of a query's answer; -1: there is none. */
int64_t store_number(struct store *st, const char *sql);
enum err store_set_layout(struct store *st, enum wire_version layout, struct err_text *why);

/* Close the file and open it again. */
enum err store_reconnect(struct store *st, struct err_text *why);
enum err store_empty(struct store *st, int t, struct err_text *why);

/* ---- store_rows.c ---------------------------------------------------------- */
/* Rewrite all rows within a transaction. */
enum err store_rewrite(struct store *st, unsigned number, struct err_text *why);
/* The job's row as it is in the file, with its row of TAB_PROGRESS or its rows of TAB_STEP in it, appended to *out.
 * Without that job nothing is. */
enum err store_merge(struct store *st, enum journal_table t, const struct core_image *row, uint32_t count,
		     struct wire_out *out, struct err_text *why);

/* ---- copy.c ------------------------------------------------------------------ */
enum err mark_read(struct store *st, struct err_text *why);

/* ---- ops.c ------------------------------------------------------------------ */
/* The numbers of scripts and environments may name rows that are gone. */
void blobs_forget(struct store *st);

/* ---- store_file.c ------------------------------------------------------------ */
bool reserve_make(struct store *st);
/* Give up the copy that is being made, if there is one. */
void store_copy_drop(struct store *st);

#endif
