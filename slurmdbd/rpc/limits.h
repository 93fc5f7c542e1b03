/* SPDX-License-Identifier: Apache-2.0
 *
 * Limits of associations and QOS.  Messages say NO_VAL (-1 as a real number's) for
 * "as it was" and INFINITE for "none", which the database keeps as NULL.  Limits of
 * TRES are texts ("1=100,1001=4"), changed entry by entry; -1 takes an entry away. */
#ifndef SLURMDBD_RPC_LIMITS_H
#define SLURMDBD_RPC_LIMITS_H

#include "slurmdbd/rpc/rpc.h"

struct slurmdb_assoc_rec;

struct limit {
	const char *column;     /* also the member's name */
	uint16_t off;
	uint8_t kind;           /* enum limit_kind */
	bool inherited;         /* an association without it has its parent's */
};
enum limit_kind { LIMIT_NUM, LIMIT_TRES, LIMIT_REAL };

extern const struct limit assoc_limits[], qos_limits[];         /* end with column NULL */

/* Does rec say anything about this limit? */
bool limit_said(const struct limit *l, const void *rec);
/* Every number NO_VAL, every text NULL: a change that changes nothing. */
void limits_unset(const struct limit *t, void *rec);
/* What a new record has where nothing was said, or as in Slurm a time below zero: no limit. */
void limits_none(const struct limit *t, void *rec);
/* For a controller, to which NULL means "as before": "" where no resource is limited. */
void limits_spell_out(const struct limit *t, void *rec);
/* What a client has said as "cpu+=4" or "cpu-=4" becomes a plain number, given the record as it is
 * now (NULL: a new one). */
void limits_amend(const struct limit *t, void *rec, const void *now, enum wire_version client,
		  struct arena *mem);
/* False for a change to a time below -1. */
bool limits_valid(const struct limit *t, const void *rec);
/* Append ",column=?" for what rec changes, given the record as it is now; *info gets
 * "column=value, ..." for the list of transactions.  True: something changes. */
bool limits_change(struct query *q, const struct limit *t, const void *rec, const void *now,
		   struct words *info, struct arena *mem);
/* Does the change m make a limit of an association higher than it is now?  One that is taken
 * away becomes that of the account above; none at all is no higher one, as in stock. */
bool limits_raised(const struct slurmdb_assoc_rec *m, const struct slurmdb_assoc_rec *now,
		   const struct slurmdb_assoc_rec *above);
/* What rec does not have it gets from its parent. */
void limits_inherit(const struct limit *t, void *rec, const void *parent, struct arena *mem);

/* "1=5,2=-1" over "1=3,2=7,4=1": "1=5,4=1", sorted by number; NULL when nothing is
 * left.  keep: -1 stays in the text, for controllers that are told of a change. */
const char *tres_merge(const char *change, const char *now, bool keep, struct arena *mem);

#endif
