/* SPDX-License-Identifier: Apache-2.0
 *
 * Records on their way from the journal to the accounting service.  The main thread puts in what is
 * durable, the thread of dbd.c takes it out in order and says what was acknowledged.  Only so much
 * is held in memory: the rest stays in the journal and is read when there is room, so that a
 * service may be away for as long as the disk lasts. */
#ifndef SLURMCTLD_DBD_OUTBOX_H
#define SLURMCTLD_DBD_OUTBOX_H

#include "slurmctld/ctld.h"

struct outbox;
struct commit;

struct outbox_record {
	uint64_t number;
	uint8_t *bytes;                 /* as state/record.c makes them; heap */
	size_t len;
	struct outbox_record *next;
};

/* ready(arg) is called in the main thread when there is something to take. */
struct outbox *outbox_new(struct ctld *c, void (*ready)(void *arg), void *arg);
void outbox_free(struct outbox *b);

/* ---- main thread ------------------------------------------------------- */

/* A record is durable.  bytes are copied. */
void outbox_put(struct outbox *b, uint64_t number, const uint8_t *bytes, size_t len);
uint32_t outbox_backlog(const struct outbox *b);
/* Would an answer that waits for the last record come soon?  False when the service is away or has
 * much to catch up with: nobody waits for it then. */
bool outbox_is_prompt(const struct outbox *b);
/* The answer in o is sent when the service has that record, or after a moment if it is slow. */
void outbox_await(struct outbox *b, uint64_t number, struct commit *o);

/* ---- the service's thread ---------------------------------------------- */

/* Up to max records, in order; the caller frees them (outbox_record_free).  NULL: none now. */
struct outbox_record *outbox_take(struct outbox *b, uint32_t max);
void outbox_record_free(struct outbox_record *r);
/* Everything up to this number is in the service's database.  at_once: the journal forgets it without delay. */
void outbox_acknowledge(struct outbox *b, uint64_t number, bool at_once);
/* The connection stands, or is gone. */
void outbox_connected(struct outbox *b, bool yes);

#endif
