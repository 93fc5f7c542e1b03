/* SPDX-License-Identifier: Apache-2.0
 *
 * What time it is, in microseconds. */
#ifndef DAEMON_CLOCK_H
#define DAEMON_CLOCK_H

#include <stdint.h>
#include <time.h>

/* Since some moment in the past, whatever is done to the clock of the machine: for durations. */
int64_t clock_mono_usec(void);
time_t clock_mono_sec(void);
/* Since 1970. */
int64_t clock_wall_usec(void);
/* By how many seconds local time is ahead of UTC at that time. */
int32_t clock_utc_offset(int64_t at);
/* In so many milliseconds, of CLOCK_MONOTONIC: until when to wait. */
struct timespec clock_in(int64_t msec);

#endif
