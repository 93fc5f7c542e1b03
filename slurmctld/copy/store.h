/* SPDX-License-Identifier: Apache-2.0
 *
 * The journal's database: one file (and its write-ahead log), used by one
 * thread at a time. */
#ifndef SLURMCTLD_COPY_STORE_H
#define SLURMCTLD_COPY_STORE_H

#include "slurmctld/core/core.h"
#include "wire/entry_format.h"

struct entry_op;

struct store;

#define STORE_FILE_NAME "sluice.db"

/* fresh: forget everything but the meta rows (the next job id is one: job ids
 * are never reissued). */
enum err store_open(const char *dir, bool fresh, struct store **out, struct err_text *why);
void store_close(struct store *st);     /* checkpoints */
void store_abandon(struct store *st);   /* touches nothing */
/* ignore: leave out rows the core cannot read, with an error in the log. */
enum err store_load(struct store *st, struct core *core, bool ignore, struct err_text *why);

/* Tell the name of each node that has a row, and its line if it was made at run time (else NULL). */
typedef void store_node_fn(void *arg, const char *name, const char *made);
enum err store_nodes(struct store *st, store_node_fn *each, void *arg, struct err_text *why);

/* No job, reservation, trigger, crontab or record for the accounting service is there. */
bool store_is_unused(struct store *st);
/* Delete all rows, within a transaction. */
enum err store_clear(struct store *st, struct err_text *why);

/* Does the file's layout have rows of this table? */
bool store_has(const struct store *st, enum journal_table t);
/* Rewrite all rows in the layout of this number, which an older slurmctld reads. */
enum err store_layout(struct store *st, unsigned number, struct err_text *why);

enum err store_begin(struct store *st, struct err_text *why);
/* PUT, DEL, SCRIPT_PUT, SCRIPT_DEL; others are no-ops. */
enum err store_effect(struct store *st, const struct effect *e, struct err_text *why);
/* One operation of an entry. */
enum err store_op(struct store *st, const struct entry_op *op, struct err_text *why);
enum err store_commit(struct store *st, struct err_text *why);
void store_rollback(struct store *st);

/* A job's script and its environment, on the heap. */
struct store_script {
	char *script, *env;
	size_t script_len, env_len;
};
/* False: there is none, nothing was allocated. */
bool store_script(struct store *st, uint32_t job_id, struct store_script *out);

/* The disk is full: give up the reserve.  False: that was not the fault, or there is no
 * reserve any more. */
bool store_reserve_use(struct store *st);
/* Is there as much room again as the reserve needs?  True also when it was not used. */
bool store_reserve_back(struct store *st);

/* A record for the accounting service, as it was put. */
struct journal_record {
	uint64_t number;
	uint8_t *bytes;                 /* heap */
	size_t len;
};
/* Up to max rows of TAB_RECORD from the key first on, their bytes on the heap; their number. */
uint32_t store_records(struct store *st, uint64_t first, uint32_t max,
		       struct journal_record *list);

size_t store_wal_bytes(const struct store *st);
/* Checkpoint; drop scripts nobody refers to now and then. */
void store_tidy(struct store *st);

/* Copy the whole database while it is used: begin, then a piece a step until it
 * returns false; *e then tells whether path is there.  What is written between
 * two steps is in the copy too.  bare: a journal of its own, also when this file follows a log. */
enum err store_copy_begin(struct store *st, const char *path, bool bare, struct err_text *why);
bool store_copy_step(struct store *st, enum err *e, struct err_text *why);
/* Is path an undamaged copy that this slurmctld can read?  *why says what is wrong. */
enum err store_file_check(const char *path, struct err_text *why);
/* Put the file new in the place of the database in dir, which nobody has open; what was there is kept
 * as .replaced. */
enum err store_replace(const char *dir, const char *new, struct err_text *why);

#endif
