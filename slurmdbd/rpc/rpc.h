/* SPDX-License-Identifier: Apache-2.0
 *
 * A request of the slurmdbd protocol and its answer.  Who may ask for what, and
 * which function answers, is in table.def. */
#ifndef SLURMDBD_RPC_RPC_H
#define SLURMDBD_RPC_RPC_H

#include "slurmdbd/net/session.h"
#include "slurmdbd/net/spool.h"
#include "wire/consts.h"
#include "wire/proto/dbd_cond.h"

struct slurmdb_coord_rec;
struct slurmdb_wckey_cond;
struct slurmdb_wckey_rec;

enum admin_level { ADMIN_NOTSET, ADMIN_NONE, ADMIN_OPERATOR, ADMIN_SUPER };

struct request {
	struct service *svc;
	struct session *s;
	const struct settings *set;
	struct db *db;                  /* sees what the session has changed */
	struct arena *mem;
	enum wire_version version;
	uint16_t type;
	const void *body;
	int64_t now;
	struct spool *spool;            /* the answer */
	struct wire_out *out;           /* its end */
	const char *comment;            /* goes with an error */
	uint32_t count;
	struct changes *changes;
	struct {
		struct arena mem;
		const char **name;
		uint32_t count;
	} coordinated;                  /* the caller's accounts, as who_coordinates() has last read them */
	bool undo;                      /* the answer stands, what was changed does not */
};

/* Answer one message (type and body); *out gets the frame with its length.  again:
 * it was answered before, and only its changes count.  AFTER_KEEP: it changed
 * something that is not committed yet. */
enum rpc_after rpc_serve(struct session *k, const uint8_t *bytes, size_t len, struct arena *mem,
			 struct spool *out, bool again);

/* A controller's connection has ended. */
void rpc_ctld_gone(struct session *k);

/* ---- answers ----------------------------------------------------------- */

/* A list answer (DBD_GOT_...): begin, each record or name, end.  Records are packed
 * at once, and many of them leave memory (spool.h).  False: the answer has become
 * impossible, and its error is given instead of it. */
void answer_begin(struct request *r, uint16_t type);
bool answer_add(struct request *r, const struct wire_desc *d, const void *rec);
void answer_name(struct request *r, const char *name);
void answer_end(struct request *r, uint32_t return_code);
/* Any other message. */
void answer_body(struct request *r, uint16_t type, const void *body);
/* Forget what was written. */
void answer_drop(struct request *r);

/* Text that grows at its end, in r's memory. */
struct words {
	struct arena *mem;
	char *text;             /* NULL: nothing yet */
	size_t len, cap;
};
void words_add(struct words *w, const char *fmt, ...) __attribute__((format(printf, 2, 3)));

/* ---- who he is --------------------------------------------------------- */

/* Root and SlurmUser are administrators. */
enum admin_level who_level(struct request *r);
/* Is that user an administrator, and the caller none? */
bool who_is_below(struct request *r, const char *user);
bool who_is_slurm(const struct request *r);
static inline bool who_is_operator(struct request *r) { return who_level(r) >= ADMIN_OPERATOR; }
/* Does he coordinate the account, or one above it?  any: is he a coordinator at all? */
bool who_coordinates(struct request *r, const char *account);
bool who_coordinates_any(struct request *r);
/* The accounts of which a user is coordinator, and those below them. */
uint32_t coords_of(struct request *r, const char *user, struct slurmdb_coord_rec **list);
/* The same for many users, who come by name, with one look at the database for all. */
struct coords *coords_all(struct request *r);
uint32_t coords_next(struct coords *c, const char *user, struct slurmdb_coord_rec **list);
/* "/phys/astro/": the account's place in the tree of a cluster; NULL: it is not there. */
const char *account_lineage(struct request *r, const char *cluster, const char *account);
/* " AND (...)": of the associations a only his own, and those of accounts that he
 * coordinates, with all below. */
void who_sees_add(struct query *q, struct request *r);

/* A name list as SQL wants it. */
#define LIST_OF(c, member) (const char *const *)(c)->member##_list, (c)->member##_list_count

/* Actions of transactions that are no types of messages. */
enum { TXN_MODIFY_WCKEYS = 1456, TXN_REMOVE_CLUSTER_RES = 1483, TXN_MODIFY_CLUSTER_RES = 1484 };
/* Note what was done, for sacctmgr list transactions. */
void txn_note(struct request *r, uint16_t action, const char *cluster, const char *name,
	      const char *info);

/* One transaction for all of a cluster that were changed alike. */
struct txn_change {
	const char *cluster;            /* NULL: of none */
	const char *which;              /* "id_assoc=5" */
	const char *info;               /* NULL: it was not changed.  All are NULL afterwards */
};
void txn_note_alike(struct request *r, uint16_t action, struct txn_change *v, uint32_t count);

/* Begin to take removed rows of a table away for good, of those that were made within a
 * day: the caller adds which, and that nothing has used them. */
void young_begin(struct query *q, struct request *r, const char *table);

/* Begin to look for a job that is not over: the caller adds " AND ...".  True from the second: there is one, the answer
 * names it with `more` behind, and the request is undone. */
void active_job_begin(struct query *q, struct request *r);
bool active_job_refuses(struct query *q, struct request *r, const char *more);

/* Names of the clusters that a condition names, or of all; at most max are put into
 * list.  The second gives a cluster's number, 0 when there is none. */
uint32_t clusters_asked(struct request *r, const char *const *list, uint32_t count,
			const char ***names);
int64_t cluster_number(struct request *r, const char *name);

/* Make a user coordinator of an account, if there is such an account. */
void coord_make(struct request *r, const char *user, const char *account);
/* The numbers of the QOS of new clusters, and how many they are; those that DefaultQOS names are made. */
enum err qos_defaults(struct request *r, const char ***ids, uint32_t *count);
/* Make a wckey that a user has his default; false: he does not have it. */
bool wckey_choose(struct request *r, const char *cluster, const char *user, const char *name);
/* Give him one; *made: he did not have it. */
enum err wckey_give(struct request *r, const char *cluster, const char *user, const char *name,
		    bool as_default, bool *made);
/* Take away those of a user's removed wckeys that are young and were not used. */
void wckeys_forget(struct request *r, const char *user);
enum err wckey_load(struct request *r, const struct slurmdb_wckey_cond *c,
		    struct slurmdb_wckey_rec **list, uint32_t *count);

/* Handlers: table.def. */
#define RPC(type, function, mode, who) enum err function(struct request *r);
#include "slurmdbd/rpc/table.def"
#undef RPC

#endif
