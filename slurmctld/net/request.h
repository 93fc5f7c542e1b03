/* SPDX-License-Identifier: Apache-2.0
 *
 * A request from its last byte to its answer. */
#ifndef SLURMCTLD_REQUEST_H
#define SLURMCTLD_REQUEST_H

#include "auth/auth.h"
#include "slurmctld/core/state/event.h"
#include "daemon/pool.h"

struct ctld;
struct rpc;

/* A controller that follows handed a request on, and asks the next leader if this one dies before it
 * has answered (journal/answers.h). */
struct repeat {
	uint64_t id;                    /* random; 0: nobody will ask again */
	uint64_t after;                 /* it was asked first after this entry of the log */
	bool again;                     /* an earlier leader may have done it */
};

struct request {
	struct work work;               /* first member */
	struct ctld *ctld;
	uint64_t conn;
	uint8_t *bytes;                 /* the frame without its length; heap */
	size_t len;
	struct arena mem;
	struct wire_frame frame;
	struct auth_identity id;
	struct caller caller;
	const struct rpc *rpc;
	void *body;
	int64_t start_usec;             /* monotonic, when the frame was complete */
	/* what the worker found: */
	bool close;                     /* no answer, as stock */
	enum err rc;                    /* a refusal */
	bool authentic;
	bool introduced;                /* it has waited once for the accounts to learn its sender's uid */
	enum wire_version version;      /* to answer in */
	struct repeat asked;
	/* by JobSubmitPlugins (filter/filter.h): */
	bool filtered;
	const char *user_msg;           /* for the user; in mem */
	const char **user_msgs;         /* the same about each job of the request */
};

/* Takes bytes.  Submits to the workers; ends in request_done. */
void request_start(struct ctld *c, uint64_t conn, const struct wire_addr *peer,
		   uint8_t *bytes, size_t len, const struct repeat *as);
void request_free(struct request *r);

/* The request as the core gets it. */
static inline struct core_event request_event(const struct request *r)
{
	return (struct core_event){
		.kind = EV_RPC,
		.conn = r->conn,
		.caller = r->caller,
		.type = r->frame.header.type,
		.body = r->body,
	};
}

/* "192.168.4.1:6817"; static storage per thread. */
const char *request_addr_text(const struct wire_addr *a);

#endif
