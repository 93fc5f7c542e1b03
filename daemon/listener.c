/* SPDX-License-Identifier: Apache-2.0
 *
 * See listener.h. */
#include "daemon/listener.h"

#include <errno.h>
#include <poll.h>
#include <unistd.h>

#include "wire/base/log.h"

#define PAUSE_USEC 100000       /* without descriptors: wait for some, without spinning */
#define HESITATE_USEC 5000
#define ROUND 64                /* accepted before others in the loop have their turn */
/* Asking for a connection that is not there costs the kernel a socket, and the loop tells of one that is. */
#define CALM 8

static void on_resume(void *arg, short what)
{
	(void)what;
	listener_go_on(arg);
}

static void on_connection(void *arg, short what)
{
	struct listener *l = arg;

	(void)what;
	if (l->hesitates && l->hesitates(l->arg)) {
		listener_pause(l);
		watch_wait(&l->resume, 0, HESITATE_USEC);
		return;
	}
	for (int i = 0; i < ROUND && l->open && !l->paused; i++) {
		struct wire_addr peer;
		int fd = listen_accept(l->watch.fd, &peer);

		if (fd >= 0) {
			l->accepted(l->arg, fd, &peer);
			if (!l->calm)
				continue;
			l->calm--;
			return;
		}
		l->calm = i == 1 ? CALM : 0;
		if (errno != EAGAIN) {
			log_error("accept: %m");
			listener_pause(l);
			watch_wait(&l->resume, 0, PAUSE_USEC);
		}
		return;
	}
}

void listener_start(struct listener *l, struct loop *loop, int fd,
		    void (*accepted)(void *, int, const struct wire_addr *), void *arg)
{
	l->accepted = accepted;
	l->arg = arg;
	l->open = l->paused = true;
	watch_init(&l->watch, loop, fd, on_connection, l);
	watch_init(&l->resume, loop, -1, on_resume, l);
	listener_go_on(l);
}

void listener_pause(struct listener *l)
{
	if (!l->open)
		return;
	l->paused = true;
	watch_stop(&l->watch);
}

void listener_go_on(struct listener *l)
{
	if (!l->open || !l->paused)
		return;
	l->paused = false;
	watch_stop(&l->resume);
	watch_wait(&l->watch, LOOP_READ | LOOP_PERSIST, -1);
}

void listener_stop(struct listener *l)
{
	if (!l->open)
		return;
	l->open = false;
	watch_stop(&l->watch);
	watch_stop(&l->resume);
	close(l->watch.fd);
}

bool listener_wind_up(struct listener *l)
{
	struct pollfd queue = { .fd = l->watch.fd, .events = POLLIN };

	if (!l->open)
		return true;
	if (!l->closing)
		listen_take_no_more(queue.fd);
	l->closing = true;
	if (!listen_has_half_open(queue.fd) && poll(&queue, 1, 0) <= 0)
		listener_stop(l);
	return !l->open;
}
