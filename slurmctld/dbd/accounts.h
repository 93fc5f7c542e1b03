/* SPDX-License-Identifier: Apache-2.0
 *
 * Reading accounts, users, QOS and wckeys from the accounting service. */
#ifndef SLURMCTLD_DBD_ACCOUNTS_H
#define SLURMCTLD_DBD_ACCOUNTS_H

#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/dbd/adapt.h"
#include "slurmctld/dbd/dbd_conn.h"

struct slurmdb_user_rec;

/* Uids of names.  A directory service may take minutes for some ten thousand, and nobody waits for
 * that: a list is good with those that are known, and the others are asked for little by little. */
struct uids {
	struct uid_of_name {
		char *name;
		uint32_t uid;           /* NO_VAL: not known, or nobody here has that name */
		bool asked;             /* since the last hour began */
	} *v;                           /* by name */
	uint32_t count, left;           /* left: not asked for yet */
	int64_t since;
	bool news;                      /* something was found that no list has yet */
};

/* At a start: what the journal knew counts until it has been asked for again. */
void uids_begin(struct uids *u, const struct slurmdb_user_rec *const *user, uint32_t count);
/* The uids of users, who are in order of their names; for so long at most others are asked for. */
void uids_find(struct uids *known, struct slurmdb_user_rec *user, uint32_t count, int64_t usec);
/* Go on asking, for so long. */
void uids_ask(struct uids *u, int64_t usec);
/* Somebody who has that name has come himself. */
void uids_met(struct uids *u, const char *name, uint32_t uid);
void uids_fini(struct uids *u);

/* Limits of "1001=2" are made "gres/gpu=2": the service numbers what a cluster counts. */
void accounts_name_tres(const struct dbd_names *names, struct arena *mem, struct accounts_lists *l);
/* Limits of "gres/gpu=2" are made "1001=2" again, for --export. */
void accounts_number_tres(const struct dbd_names *names, struct arena *mem, struct accounts_lists *l);
/* All of them, in mem, with the uids that this host has for their names.  Blocks. */
enum err accounts_read(struct dbd_conn *k, const struct conf *conf, struct uids *known,
		       struct arena *mem, struct accounts_lists *out, struct err_text *why);

#endif
