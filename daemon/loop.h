/* SPDX-License-Identifier: Apache-2.0
 *
 * The event loop of a daemon: one thread waits for descriptors, timers and
 * signals, and calls the function that belongs to each. */
#ifndef DAEMON_LOOP_H
#define DAEMON_LOOP_H

#include <stdint.h>

struct loop;

enum { LOOP_TIMEOUT = 1, LOOP_READ = 2, LOOP_WRITE = 4, LOOP_SIGNAL = 8, LOOP_PERSIST = 16 };

/* A file descriptor, a timer or a signal being waited for.  Lives in its
 * owner's record; the owner stops it before the record goes. */
struct watch {
	void (*fn)(void *arg, short what);
	void *arg;
	struct loop *loop;
	int fd;
	bool armed;
	uint64_t opaque[24];
};

/* A new loop; a daemon that cannot have one ends. */
struct loop *loop_new(void);
/* All watches are stopped before; NULL is a no-op. */
void loop_free(struct loop *l);
/* Serve until loop_break; with nothing to wait for, wait all the same. */
void loop_run(struct loop *l);
/* Leave loop_run when the function that runs now has returned. */
void loop_break(struct loop *l);
/* The same, so many microseconds from now. */
void loop_break_in(struct loop *l, int64_t usec);

struct event_base;
/* libevent's own handle, for code that uses libevent itself. */
struct event_base *loop_base(struct loop *l);

/* Prepare w to call fn(arg, LOOP_* bits) for fd; fd -1: a timer.  Nothing is
 * waited for yet. */
void watch_init(struct watch *w, struct loop *l, int fd, void (*fn)(void *, short), void *arg);
/* Wait for what, LOOP_* bits, which replaces an earlier wait; LOOP_TIMEOUT is
 * reported after usec microseconds, never when usec < 0. */
void watch_wait(struct watch *w, short what, int64_t usec);
/* Is fd ready for what, LOOP_READ or LOOP_WRITE?  After a pause of the daemon a timeout fires first, though the peer
 * was in time. */
bool loop_is_ready(int fd, short what);
/* Wait no longer.  Harmless when nothing is waited for. */
void watch_stop(struct watch *w);
/* Call fn for every arrival of the signal, until watch_stop. */
void watch_signal(struct watch *w, struct loop *l, int signo, void (*fn)(void *, short),
		  void *arg);

#endif
