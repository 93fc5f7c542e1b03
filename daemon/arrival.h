/* SPDX-License-Identifier: Apache-2.0
 *
 * Messages that are on their way to us.  Nobody is known before his message is
 * whole.  So memory grows only with bytes that have come, never with what a
 * sender announces, and when too many are slow at once, those that have been at
 * it longest make room: who sends his message at once is always heard.
 *
 * One thread; the records live in their owners' (a connection's). */
#ifndef DAEMON_ARRIVAL_H
#define DAEMON_ARRIVAL_H

#include <stddef.h>
#include <stdint.h>

struct arrival {
	uint8_t *buf;                   /* the message so far, without its length */
	size_t have, size;              /* of it; of the message, 0: the length is not whole */
	/* private: */
	struct arrivals *all;
	uint8_t length[4];
	size_t room;
	bool waits;                     /* in the list of those that may have to make room */
	struct arrival *older, *newer;
};

/* What is on its way together, and its bounds. */
struct arrivals {
	unsigned count_max;
	size_t bytes_max;
	/* Close the connection of a: others need its room.  Calls arrival_end. */
	void (*drop)(struct arrival *a);
	/* private: */
	struct arrival *oldest, *newest;
	unsigned count;
	size_t bytes;
};

enum arrived {
	ARRIVED_PART,           /* wait for more */
	ARRIVED_WHOLE,          /* a->buf has a->size bytes; take them with arrival_take */
	ARRIVED_END,            /* the sender is gone, or there is no room */
	ARRIVED_EMPTY,          /* a message of no bytes */
	ARRIVED_LARGE           /* it announces more than anybody may send (a->size) */
};

/* A message may come from now on.  known: who sends it has said who he is, and
 * may take his time; his bytes count all the same. */
void arrival_begin(struct arrival *a, struct arrivals *all, bool known);
/* Read from the non-blocking fd what is there of this message, and nothing behind it
 * when exact (the next one may have come already, and waits for its turn). */
enum arrived arrival_read(struct arrival *a, int fd, bool exact);
/* The message: the caller frees it.  a is as after arrival_end. */
uint8_t *arrival_take(struct arrival *a);
/* Nothing comes any more; what has come is freed.  Harmless when repeated. */
void arrival_end(struct arrival *a);
/* The first bytes of a connection are those of an HTTP request. */
bool arrival_is_http(const uint8_t bytes[4]);

#endif
