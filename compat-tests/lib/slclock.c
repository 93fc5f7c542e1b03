/* SPDX-License-Identifier: Apache-2.0
 *
 * For LD_PRELOAD: a program's wall clock is ahead by the seconds in the file TEST_CLOCK, which a test may
 * write at any time.  What waits until a time of that clock follows it; what waits for a while does not notice. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/sysinfo.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#define WALL_LEAST 1000000000   /* earlier times are of a clock that began with the machine */

static const int64_t none;
static const volatile int64_t *ahead = &none;
static int (*real_gettime)(clockid_t, struct timespec *);

__attribute__((constructor)) static void begin(void)
{
	const char *path = getenv("TEST_CLOCK");
	int fd = path ? open(path, O_RDONLY | O_CLOEXEC) : -1;
	void *p = fd < 0 ? MAP_FAILED : mmap(NULL, sizeof *ahead, PROT_READ, MAP_SHARED, fd, 0);

	if (p != MAP_FAILED)
		ahead = p;
	if (fd >= 0)
		close(fd);
	real_gettime = dlsym(RTLD_NEXT, "clock_gettime");
}

int clock_gettime(clockid_t id, struct timespec *t)
{
	int rc = real_gettime ? real_gettime(id, t) : (int)syscall(SYS_clock_gettime, id, t);

	if (!rc && (id == CLOCK_REALTIME || id == CLOCK_REALTIME_COARSE))
		t->tv_sec += *ahead;
	return rc;
}

time_t time(time_t *out)
{
	struct timespec t;

	clock_gettime(CLOCK_REALTIME, &t);
	if (out)
		*out = t.tv_sec;
	return t.tv_sec;
}

int gettimeofday(struct timeval *out, void *zone)
{
	struct timespec t;

	(void)zone;
	clock_gettime(CLOCK_REALTIME, &t);
	out->tv_sec = t.tv_sec;
	out->tv_usec = t.tv_nsec / 1000;
	return 0;
}

/* The machine has not booted anew for that. */
int sysinfo(struct sysinfo *out)
{
	int rc = (int)syscall(SYS_sysinfo, out);

	out->uptime += *ahead > 0 ? *ahead : 0;
	return rc;
}

/* Waits a second at a time, to see whether the clock was set. */
int pthread_cond_timedwait(pthread_cond_t *cond, pthread_mutex_t *mutex, const struct timespec *until)
{
	if (until->tv_sec < WALL_LEAST)
		return pthread_cond_clockwait(cond, mutex, CLOCK_MONOTONIC, until);
	for (;;) {
		struct timespec end = { until->tv_sec - *ahead, until->tv_nsec }, soon;
		int rc;

		syscall(SYS_clock_gettime, CLOCK_REALTIME, &soon);
		soon.tv_sec++;
		if (end.tv_sec <= soon.tv_sec)
			return pthread_cond_clockwait(cond, mutex, CLOCK_REALTIME, &end);
		rc = pthread_cond_clockwait(cond, mutex, CLOCK_REALTIME, &soon);
		if (rc != ETIMEDOUT)
			return rc;
	}
}

int timer_settime(timer_t timer, int flags, const struct itimerspec *value, struct itimerspec *old)
{
	int (*real)(timer_t, int, const struct itimerspec *, struct itimerspec *) = dlsym(RTLD_NEXT, "timer_settime");
	struct itimerspec at = *value;

	if (flags & TIMER_ABSTIME && at.it_value.tv_sec >= WALL_LEAST)
		at.it_value.tv_sec -= *ahead;
	return real(timer, flags, &at, old);
}
