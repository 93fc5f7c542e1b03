/* SPDX-License-Identifier: Apache-2.0
 *
 * The connection with the accounting service (slurmdbd): open as long as we
 * have control, made again when it breaks.  One thread of its own; the
 * functions here are the main thread's. */
#ifndef SLURMCTLD_DBD_H
#define SLURMCTLD_DBD_H

#include "slurmctld/ctld.h"

struct dbd;

/* NULL without AccountingStorageType=accounting_storage/slurmdbd. */
struct dbd *dbd_new(struct ctld *c);
void dbd_free(struct dbd *d);           /* NULL is a no-op */
/* The service asks for it: tell again where we are and what the cluster has. */
void dbd_register(struct dbd *d);
/* slurm.conf may be another: the service is told of new nodes and resources.  NULL is a no-op. */
void dbd_follow_conf(struct dbd *d);

/* The service says that its accounts changed: done(arg) is called when we know them, or soon.  wckeys:
 * there are some more and nothing else, as when it hears of a job that has a new one. */
void dbd_changed(struct dbd *d, bool wckeys, void (*done)(void *arg), void *arg);
/* True: the accounts have the caller's name without a uid.  done(arg) is called when they have both, or soon. */
bool dbd_introduce(struct dbd *d, const struct caller *who, void (*done)(void *arg), void *arg);
/* Somebody submits, under that account (NULL: his default).  True: the accounts, or his uid, are
 * not known as they are now, and done(arg) is called when they are, or soon. */
bool dbd_meets(struct dbd *d, const struct caller *who, const char *account,
	       void (*done)(void *arg), void *arg);
/* A record for the service (state/record.h) is durable: it is sent in its turn. */
void dbd_record(struct dbd *d, uint64_t number, const uint8_t *bytes, size_t len);
/* Records that the service has not acknowledged. */
uint32_t dbd_backlog(const struct dbd *d);
/* "cpu=4,gres/gpu=2" as "1=4,1001=2", in mem.  What the service has not numbered is left out; NULL: nothing is left. */
const char *dbd_tres_numbered(const struct ctld *c, const char *text, struct arena *mem);
/* An answer that waits for a record: see outbox.h. */
struct commit;
bool dbd_is_prompt(const struct dbd *d);
void dbd_await(struct dbd *d, uint64_t number, struct commit *o);

/* ---- pure, for tests --------------------------------------------------- */
/* Which release to try after v was refused; false: none is left. */
bool dbd_next_version(enum wire_version *v);
/* Seconds to wait before the n-th attempt. */
int dbd_pause_sec(unsigned attempt);

#endif
