/* SPDX-License-Identifier: Apache-2.0
 *
 * The accounting service on threads of this process, for clusters that have no
 * slurmdbd: slurm.conf asks for accounting_storage/slurmdbd on this machine, no
 * slurmdbd.conf is beside it, and nothing answers there. */
#ifndef SLURMCTLD_DBD_HOME_H
#define SLURMCTLD_DBD_HOME_H

#include "auth/auth.h"
#include "conf/conf.h"

struct dbd_home;

/* NULL: it is not asked for, or cannot run (logged).  conf is not kept. */
struct dbd_home *dbd_home_start(const struct conf *conf, const char *conf_path, struct auth *auth);
/* The same where the service is to be on another machine, and is not: it serves those whom node daemons
 * there send on.  core_known: the journal has accounts.  NULL: they are another service's, which may
 * come back, or it cannot run.  Another service is gone for good when the name service does not know
 * its host any more; where accounts are enforced, never.  Blocks. */
struct dbd_home *dbd_home_start_away(const struct conf *conf, const char *conf_path,
				     struct auth *auth, bool core_known);
/* Has this controller kept the accounts before, and no other service since? */
bool dbd_home_was(const struct conf *conf);
/* Another service has them. */
void dbd_home_is_elsewhere(const struct conf *conf, const char *host);
/* slurmctld --keep-accounts: the other service is gone for good, and the next start waits for none.  Blocks. */
enum err dbd_home_claim(const struct conf *conf, const char *conf_path, struct err_text *why);

/* ---- with SlurmctldParameters=replicate: the controllers keep them together ------------ */

struct ledger;
struct home_group {
	const struct conf *conf;
	const char *conf_path;
	struct auth *auth;
	struct ledger *ledger;
	uint32_t index;                 /* ours in the list of controllers, which we lead */
	bool core_known;                /* as above */
	int64_t waited_sec;             /* since this controller leads */
};
/* No other service answers.  NULL: not here, or not yet; *again: ask later, something may change.
 * Blocks. */
struct dbd_home *dbd_home_start_group(const struct home_group *g, bool *again);
/* Is a slurmdbd.conf beside slurm.conf?  Then slurmdbd is a program of its own. */
bool dbd_home_is_apart(const char *conf_path);
/* Is this host one of the controllers, or any? */
bool dbd_home_is_ours(const struct conf *conf, const char *host);
/* The file of the accounts, on the heap, and whether it is there and no other service has them. */
char *dbd_home_database(const struct conf *conf);
bool dbd_home_has(const struct conf *conf, const char *conf_path);

/* A client that came to the controller's port; fd becomes the service's. */
void dbd_home_take(struct dbd_home *h, int fd, const struct wire_addr *peer);
/* A connection to it, from any thread: a socket, or -1 and errno. */
int dbd_home_connect(struct dbd_home *h);
/* The configuration is another one. */
void dbd_home_follow(struct dbd_home *h, const struct conf *conf);      /* NULL is a no-op */
void dbd_home_stop(struct dbd_home *h);         /* NULL is a no-op */

#endif
