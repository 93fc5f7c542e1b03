/* SPDX-License-Identifier: Apache-2.0
 *
 * Messages of the step manager on their way: a few threads, so that one node
 * that does not answer holds nobody up. */
#ifndef STEPD_COURIER_H
#define STEPD_COURIER_H

#include "auth/rpc.h"

struct courier;

struct courier_to {
	const char *host;               /* with the port of addr; NULL: addr is all */
	struct wire_addr addr;
	uint32_t node;                  /* the sender's number for that host */
};

/* A REQUEST_LAUNCH_TASKS that its node has not taken. */
struct courier_miss {
	uint32_t step_id, node;
	enum err rc;
};

struct courier_config {
	struct auth *auth;
	int timeout_ms, launch_ms;
	int misses;                     /* a socket that gets each courier_miss as a packet */
	bool in_order;                  /* no message passes another */
	char **hosts;                   /* where there are any: a message goes to these in turn, until one takes it */
	uint32_t host_count;
};

struct courier *courier_new(const struct courier_config *cfg);
/* The message is copied, once for all of these. */
void courier_send(struct courier *c, const struct courier_to *to, uint32_t count, enum wire_version v, uid_t only_uid,
		  uint16_t type, const void *body);
/* Wait until all are out, at most so long; then end. */
void courier_free(struct courier *c, int wait_ms);

#endif
