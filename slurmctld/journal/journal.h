/* SPDX-License-Identifier: Apache-2.0
 *
 * The journal: rows in a database in StateSaveLocation, written by one thread,
 * a transaction for everything that waits.  It writes only while the lease
 * (lease.h) is ours, which it looks at before every transaction. */
#ifndef SLURMCTLD_JOURNAL_H
#define SLURMCTLD_JOURNAL_H

#include "slurmctld/copy/store.h"
#include "slurmctld/ctld.h"

struct commit;
struct journal;

struct job_script;

/* Open (or make) the database in dir and start the thread.  E_FAIL with *why:
 * somebody else's directory, read-only, damaged, in use by another slurmctld. */
enum err journal_open(struct ctld *c, const char *dir, bool fresh, struct journal **out,
		      struct err_text *why);
/* store_nodes(); before journal_load. */
enum err journal_nodes(struct journal *j, store_node_fn *each, void *arg, struct err_text *why);
/* Feed all rows to the core; before any other use.  ignore: see store_load. */
enum err journal_load(struct journal *j, struct core *core, bool ignore, struct err_text *why);
/* Write the records of a list of steps in one transaction; done(arg) runs in
 * the main thread when they are durable.  One at a time. */
void journal_write(struct journal *j, struct commit *first, void (*done)(void *), void *arg);
/* Fetch a script; done gets it (NULL: there is none; else a reference of its
 * own) in the main thread. */
void journal_script(struct journal *j, uint32_t job_id,
		    void (*done)(void *arg, struct job_script *s), void *arg);
/* Read up to max records for the accounting service in order from the number first on; done gets
 * them in the main thread, before anything is reported that is written after this.  Their bytes are
 * freed after it. */
void journal_records(struct journal *j, uint64_t first, uint32_t max,
		     void (*done)(void *arg, const struct journal_record *list, uint32_t count),
		     void *arg);
/* r is asked again: give it the answer of an earlier leader, or, if he did not do it, call go_on (main
 * thread).  Takes r. */
void journal_answered(struct journal *j, struct request *r, void (*go_on)(struct ctld *, struct request *));
/* Several controllers share the log: add an entry without rows, to show that this one leads. */
void journal_touch(struct journal *j);
/* Copy the database to path while everything goes on; done hears whether it is there, or why
 * not.  bare: see store_copy_begin. */
void journal_copy(struct journal *j, const char *path, bool bare,
		  void (*done)(void *arg, enum err e, const char *why), void *arg);
/* May it be given rows of TAB_STEP?  Not while a controller that shares its log reads none.  Once true it stays so. */
bool journal_takes_steps(const struct journal *j);
/* The disk has not taken a record for some time. */
bool journal_stuck(const struct journal *j);
/* Count up in the lease that often, for those who watch it. */
void journal_beat_every(struct journal *j, int64_t sec);
/* Write what is queued, checkpoint, close. */
void journal_close(struct journal *j);
/* Close without a write: the lease is another's. */
void journal_abandon(struct journal *j);

#endif
