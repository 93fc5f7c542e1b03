/* SPDX-License-Identifier: Apache-2.0
 *
 * Calls over gRPC to a server behind a socket of this machine.  Several may be under way; the
 * thread that waits for one moves them all. */
#ifndef SLURMCTLD_ENGINE_GRPC_H
#define SLURMCTLD_ENGINE_GRPC_H

#include <stddef.h>
#include <stdint.h>

#include "wire/base/err.h"

/* Results of gRPC that we tell apart. */
enum {
	GRPC_OK = 0, GRPC_UNKNOWN = 2, GRPC_INVALID = 3, GRPC_EXHAUSTED = 8, GRPC_PRECONDITION = 9,
	GRPC_OUT_OF_RANGE = 11, GRPC_UNIMPLEMENTED = 12, GRPC_DATA_LOSS = 15, GRPC_UNAUTHENTICATED = 16
};

struct grpc;
struct grpc_call;

struct grpc *grpc_new(const char *path);
void grpc_free(struct grpc *g);

/* Begin a call of a method ("/package.Service/Name"); takes message, which is on the heap with
 * GRPC_HEAD free bytes before its content, len bytes in all.  NULL: there is no connection. */
#define GRPC_HEAD 5
struct grpc_call *grpc_begin(struct grpc *g, const char *method, uint8_t *message, size_t len,
			     int64_t until, struct err_text *why);
/* Wait for its end, until monotonic microseconds at the most.  False: there was no answer, *why says
 * what happened instead. */
bool grpc_wait(struct grpc_call *c, int64_t until, struct err_text *why);
/* Of a call that has ended: its result and the server's words; the message. */
int grpc_status(const struct grpc_call *c, const char **text);
const uint8_t *grpc_message(const struct grpc_call *c, size_t *len);
/* Also one that is under way: its answer is not waited for. */
void grpc_end(struct grpc_call *c);

#endif
