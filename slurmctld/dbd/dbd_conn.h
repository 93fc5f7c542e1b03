/* SPDX-License-Identifier: Apache-2.0
 *
 * One persistent connection to slurmdbd, blocking. */
#ifndef SLURMCTLD_DBD_CONN_H
#define SLURMCTLD_DBD_CONN_H

#include "auth/auth.h"
#include "conf/conf.h"
#include "wire/types.h"

struct dbd_conn {
	int fd;
	enum wire_version version;      /* agreed: the newest that the service speaks */
	uint16_t port;                  /* 0: AccountingStoragePort */
	int timeout_ms;
	int answer_ms;                  /* the database may be busy: a minute */
};

/* Connect and agree on a release; *known is tried first, and remembers it. */
enum err dbd_conn_open(struct dbd_conn *k, struct auth *auth, const struct conf *conf,
		       const char *host, enum wire_version *known, struct err_text *why);
/* Agree on a release over a socket, which is taken, to a service in this process. */
enum err dbd_conn_begin(struct dbd_conn *k, struct auth *auth, const struct conf *conf, int fd,
			struct err_text *why);
/* Send one message and read its answer (in mem). */
enum err dbd_conn_ask(struct dbd_conn *k, uint16_t type, const void *body, struct arena *mem,
		      const struct wire_type **reply_type, void **reply, struct err_text *why);
/* The same for a message that is packed already, with its length. */
enum err dbd_conn_ask_packed(struct dbd_conn *k, const struct wire_out *o, struct arena *mem,
			     const struct wire_type **reply_type, void **reply,
			     struct err_text *why);
void dbd_conn_close(struct dbd_conn *k);
/* The message by which a controller says where it listens. */
struct dbd_register_ctld;
void dbd_conn_registration(const struct conf *conf, struct dbd_register_ctld *m);

#endif
