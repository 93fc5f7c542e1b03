/* SPDX-License-Identifier: Apache-2.0
 *
 * A connection: who is at its other end, and what he has changed and not yet
 * committed.
 *
 * sacctmgr changes things, shows what would come out, and asks its user for half a
 * minute whether to commit.  Only one session can hold changes in the database, and
 * a controller must not wait for that user.  So a session that waits for its client
 * gives way: it rolls back, keeps its requests, and does them again before its next
 * one. */
#ifndef SLURMDBD_SESSION_H
#define SLURMDBD_SESSION_H

#include <netinet/in.h>

#include "slurmdbd/net/change.h"
#include "slurmdbd/net/service_i.h"
#include "wire/addr.h"

struct session {
	struct session *next;
	struct service *svc;
	pthread_t thread;
	/* under the service's lock: */
	bool over;                      /* the thread may be joined, fd is closed */
	bool known;                     /* who it is has been said and proved */
	bool dropped;                   /* asked to end, for others */
	bool reading, lengthy;          /* has a handle; an answer in a file */
	bool wide;                      /* asks for jobs without naming them */
	int fd, wake_fd;                /* wake_fd: somebody else wants to write */
	char peer[WIRE_ADDR_TEXT];
	bool handed;                    /* came in by another door than our port */
	/* from the first message on: */
	enum wire_version version;
	uid_t uid;
	char *user;                     /* his name, or his number as text */
	char *cluster;
	uint16_t ctld_port;             /* not 0: a controller that has registered */
	bool told;                      /* under the service's lock: its cluster's controller */

	struct db *reader;              /* while a request is served */
	int64_t send_end;               /* when an answer must have been taken */
	bool writing;                   /* holds the right to write, in a transaction */
	struct changes changes;         /* for controllers, when this is committed */
	struct arena kept;              /* requests to do again */
	struct wire_mem *request;
	uint32_t requests, request_cap;
	size_t kept_bytes;
};

/* Is it root or SlurmUser, as controllers are? */
bool session_is_slurm(const struct session *k);
/* The thread's function. */
void *session_main(void *session);

/* The handle that sees what this session has changed; NULL: no database.  Until the
 * request has been answered. */
struct db *session_db(struct session *k);
/* Start to change things; false: not possible now. */
bool session_write(struct session *k);
enum err session_commit(struct session *k);
void session_rollback(struct session *k);

#endif
