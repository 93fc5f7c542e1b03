/* SPDX-License-Identifier: Apache-2.0
 *
 * A listening socket in an event loop. */
#ifndef DAEMON_LISTENER_H
#define DAEMON_LISTENER_H

#include "daemon/listen.h"
#include "daemon/loop.h"

struct listener {
	/* fd is non-blocking, and the function's. */
	void (*accepted)(void *arg, int fd, const struct wire_addr *peer);
	/* Optional.  While it says true, connections wait in the kernel. */
	bool (*hesitates)(void *arg);
	void *arg;
	struct watch watch, resume;
	bool open, paused, closing;
	unsigned calm;          /* so many more times one connection is accepted without asking for a second */
};

/* Call accepted for every connection that comes to fd, which is l's now. */
void listener_start(struct listener *l, struct loop *loop, int fd,
		    void (*accepted)(void *, int, const struct wire_addr *), void *arg);
/* Accept nothing until listener_go_on: connections wait in the kernel. */
void listener_pause(struct listener *l);
void listener_go_on(struct listener *l);
/* Close the socket.  Harmless on a listener that was never started. */
void listener_stop(struct listener *l);
/* Close it as soon as all who have connected are accepted: clients try again when they are refused, but fail when
 * a connection breaks.  Call it until it returns true. */
bool listener_wind_up(struct listener *l);

#endif
