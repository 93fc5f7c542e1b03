/* SPDX-License-Identifier: Apache-2.0
 *
 * Associations: who may use which account on which cluster, with which limits.
 *
 * An account's association has no user.  lineage is the path of accounts from the
 * root ("/phys/astro/"), a user's ends in "0-name/" and his partition's in one more
 * part: everything below an association has its lineage as a prefix. */
#ifndef SLURMDBD_RPC_ASSOC_H
#define SLURMDBD_RPC_ASSOC_H

#include "slurmdbd/rpc/rpc.h"

struct slurmdb_assoc_cond;
struct slurmdb_assoc_rec;
struct slurmdb_user_rec;

#define ASSOC_DELETED       0x00001u
#define ASSOC_NO_UPDATE     0x00002u
#define ASSOC_USER_COORD_NO 0x00008u
#define ASSOC_FLAGS_OURS    0xffff0000u         /* kept in the database */
#define ASSOC_USER_COORD    0x10000u

#define ASSOCCOND_DELETED   0x001u
#define ASSOCCOND_USAGE     0x002u
#define ASSOCCOND_ONLY_DEFS 0x004u
#define ASSOCCOND_RAW_QOS   0x008u
#define ASSOCCOND_SUB_ACCTS 0x010u
#define ASSOCCOND_NO_PARENT_INFO   0x020u
#define ASSOCCOND_NO_PARENT_LIMITS 0x040u
#define ASSOCCOND_QOS_USAGE 0x080u
#define ASSOCCOND_NG_USAGE  0x100u

/* Flags of a condition, from a release that has members for them as well. */
uint32_t assoc_cond_flags(const struct slurmdb_assoc_cond *c);
/* Append the condition's " AND ..." about association a. */
void assoc_cond_add(struct query *q, const struct slurmdb_assoc_cond *c);

struct assoc_list {
	struct slurmdb_assoc_rec *v;
	uint32_t count, cap;
	bool answered;          /* each is put into the answer and forgotten */
};
/* Associations that meet c, with what they inherit; by cluster and lineage. */
enum err assoc_load(struct request *r, const struct slurmdb_assoc_cond *c, struct assoc_list *out);

/* What assoc_place() has learnt of one cluster.  Begins as zeros; mem is the caller's to end. */
struct assoc_places {
	struct arena mem;
	const char **lineage;   /* of all, in order; NULL: not read yet */
	uint32_t count, asked;
};
/* The `lft` that clients before 23.11 are told of an association; 0 for NULL. */
uint32_t assoc_place(struct request *r, struct assoc_places *all, const char *cluster, const char *lineage);

/* One association by its parts (user and partition "" for none), as it is in the
 * database, without what it inherits; false: there is none. */
bool assoc_row(struct request *r, const char *cluster, const char *acct, const char *user,
		const char *partition, struct slurmdb_assoc_rec *out);

/* The association with a's cluster and id, with what it inherits; false: there is none. */
bool assoc_whole(struct request *r, const struct slurmdb_assoc_rec *a, struct slurmdb_assoc_rec *out);
/* About an association with what it inherits: may it use the QOS with this number?  If not
 * its default QOS, it is named in *lost. */
bool assoc_has_qos(const struct slurmdb_assoc_rec *a, const char *id);
void assoc_default_qos_check(struct request *r, const struct slurmdb_assoc_rec *a, struct words *lost);

/* May the sender make rec below the account parent, change a as m says, add the user u (with
 * wckeys)?  E_OK, or why not. */
enum err grant_new(struct request *r, const struct slurmdb_assoc_rec *rec, const char *parent);
enum err grant_change(struct request *r, const struct slurmdb_assoc_rec *a,
		      const struct slurmdb_assoc_rec *m);
enum err grant_person(struct request *r, const struct slurmdb_user_rec *u, bool wckeys);

/* Make one, or bring a deleted one back; rec holds who and the limits (NO_VAL where
 * nothing was said); id and lineage are filled in.  E_ACCESS_DENIED,
 * E_INVALID_PARENT_ACCOUNT, E_NO_REMOVE_DEFAULT_QOS. */
enum err assoc_make(struct request *r, struct slurmdb_assoc_rec *rec);
/* The user's default account on a cluster is this one from now on. */
enum err assoc_default(struct request *r, const char *cluster, const char *user, const char *acct);

/* Remove all associations for which " AND ..." holds of a; their descriptions go to the
 * answer (a list that was begun).  With running jobs nothing is removed, and the jobs
 * are named: E_JOBS_RUNNING_ON_ASSOC in *rc. */
enum err assoc_drop(struct request *r, void (*cond)(struct query *q, void *arg), void *arg,
		    bool names, uint32_t *rc);

#endif
