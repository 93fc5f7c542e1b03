/* SPDX-License-Identifier: Apache-2.0
 *
 * The clock by which the core is measured. */
#ifndef COMPAT_TESTS_BENCH_CPU_CLOCK_H
#define COMPAT_TESTS_BENCH_CPU_CLOCK_H

#include <time.h>

static inline double cpu_ms(void)
{
	struct timespec t;

	clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &t);
	return (double)t.tv_sec * 1e3 + (double)t.tv_nsec / 1e6;
}

#endif
