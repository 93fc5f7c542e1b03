/* SPDX-License-Identifier: Apache-2.0
 *
 * When a controller that leads may tell nodes to do something.  A node cannot tell an old leader from
 * the new one, so the old one is silent before the new one speaks: messages leave within
 * FENCE_OPEN_MSEC after an entry was sent that the engine accepted, and a new leader waits
 * FENCE_QUIET_MSEC after the term became its own.  No clock is compared with another machine's. */
#ifndef SLURMCTLD_ENGINE_FENCE_H
#define SLURMCTLD_ENGINE_FENCE_H

#include <stdatomic.h>
#include <stdint.h>

#define FENCE_OPEN_MSEC 400
#define FENCE_QUIET_MSEC 500
#define FENCE_DOUBT_MSEC 2000
#define FENCE_LOOK_USEC 5000            /* between two looks whether an entry was accepted */

struct fence {
	_Atomic int64_t quiet_until, open_until;        /* fence_now's */
	_Atomic int64_t silent_since;   /* the engine answers the journal no more, or names another; 0: it does */
	_Atomic int64_t pulse;          /* when this process was last seen to run */
	_Atomic int64_t stood, woke;    /* the beginning and end of its last standstill */
};

/* Microseconds that also pass while the machine sleeps. */
int64_t fence_now(void);

/* The term became ours; it was asked for at the time sent. */
void fence_begin(struct fence *f, int64_t now);
/* An entry was accepted that was sent at this time. */
void fence_entry(struct fence *f, int64_t sent);
/* The engine does not answer, or does again. */
void fence_silent(struct fence *f, bool yes);

/* How long to wait before a message may leave: 0: now; INT64_MAX: until another entry is accepted. */
int64_t fence_wait(const struct fence *f, int64_t now);
/* Was an entry accepted so lately that a program may start which acts on nodes or jobs? */
bool fence_is_open(const struct fence *f);
/* So long the engine has not answered. */
int64_t fence_silence(const struct fence *f, int64_t now);

/* This process runs.  FENCE_OPEN_MSEC without a call are a standstill, in which another may have taken the lead. */
void fence_pulse(struct fence *f, int64_t now);
/* A pulse, and how long ago a standstill began after which no entry was accepted yet.  0: there is none, or it
 * has been over for FENCE_DOUBT_MSEC. */
int64_t fence_doubt(struct fence *f, int64_t now);
/* May another controller lead by now, because this one has stood still or does not hear the engine? */
bool fence_is_unsure(struct fence *f);

#endif
