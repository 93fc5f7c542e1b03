/* SPDX-License-Identifier: Apache-2.0
 *
 * The clocks of the machine. */
#include "daemon/clock.h"

static int64_t clock_usec(clockid_t clock)
{
	struct timespec t;

	clock_gettime(clock, &t);
	return (int64_t)t.tv_sec * 1000000 + t.tv_nsec / 1000;
}

int64_t clock_mono_usec(void)
{
	return clock_usec(CLOCK_MONOTONIC);
}

int64_t clock_wall_usec(void)
{
	return clock_usec(CLOCK_REALTIME);
}

struct timespec clock_in(int64_t msec)
{
	int64_t at = clock_mono_usec() + msec * 1000;

	return (struct timespec){ at / 1000000, at % 1000000 * 1000 };
}

time_t clock_mono_sec(void)
{
	return (time_t)(clock_mono_usec() / 1000000);
}

int32_t clock_utc_offset(int64_t at)
{
	time_t t = (time_t)at;
	struct tm tm = { 0 };

	localtime_r(&t, &tm);
	return (int32_t)tm.tm_gmtoff;
}
