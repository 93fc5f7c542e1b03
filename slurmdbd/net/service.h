/* SPDX-License-Identifier: Apache-2.0
 *
 * The accounting service: answers the slurmdbd protocol from a database file.
 * It runs as the program slurmdbd, or on threads of its own inside slurmctld.
 *
 * One thread a connection (session.c).  Readers have handles of their own and wait
 * for nobody; one session at a time may write. */
#ifndef SLURMDBD_SERVICE_H
#define SLURMDBD_SERVICE_H

#include "auth/auth.h"
#include "wire/addr.h"
#include "slurmdbd/settings.h"

struct service;
struct session;
struct spool;
struct arena;

/* What to do with a session after an answer.  AFTER_KEEP: it changed something that is not
 * committed yet. */
enum rpc_after { AFTER_GO_ON, AFTER_KEEP, AFTER_CLOSE };

/* How connections tell the rooms above them, whose functions they do not know. */
struct service_above {
	enum rpc_after (*serve)(struct session *k, const uint8_t *bytes, size_t len,
				struct arena *mem, struct spool *out, bool again);
	void (*ctld_gone)(struct session *k);
	enum err (*reread)(const struct settings *_Atomic *in_force);
	void *(*clock)(void *service);          /* a thread of its own */
};

/* Open the database and listen, unless set has port 0.  set and auth stay the caller's and must outlive
 * the service.  NULL: why says what is wrong; E_COMMUNICATIONS_CONNECTION_ERROR in
 * *code (may be NULL) when something else has the port. */
struct service *service_open(const struct settings *set, struct auth *auth,
			     const struct service_above *above, enum err *code,
			     struct err_text *why);
/* Somebody who has come in by another door; fd becomes the service's.  Any thread. */
void service_take(struct service *s, int fd, const struct wire_addr *peer);
/* Ends sessions where they are (what was not committed is rolled back), then the
 * threads, then closes the database.  NULL is a no-op. */
void service_stop(struct service *s);
/* Becomes readable when a client has asked for the end (sacctmgr shutdown). */
int service_end_fd(struct service *s);
/* settings_reread() for the service. */
enum err service_reread(struct service *s);

#endif
