/* SPDX-License-Identifier: Apache-2.0
 *
 * Preloaded: processes are bound to the TEST_CPUS processors of an imitated machine (slcpus.py).  The kernel is not
 * told; the file TEST_BOUND/PID lists the numbers. */
#define _GNU_SOURCE
#include <errno.h>
#include <limits.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static char directory[PATH_MAX - 16];
static int count;

/* A task has another environment before it is bound. */
__attribute__((constructor)) static void begin(void)
{
	const char *cpus = getenv("TEST_CPUS"), *bound = getenv("TEST_BOUND");

	count = cpus ? atoi(cpus) : 1;
	snprintf(directory, sizeof directory, "%s", bound ? bound : "/nowhere");
}

static FILE *list_open(pid_t pid, const char *mode)
{
	char path[PATH_MAX];

	snprintf(path, sizeof path, "%s/%d", directory, (int)(pid ? pid : getpid()));
	if (*mode == 'w')               /* it may be another user's */
		unlink(path);
	return fopen(path, mode);
}

int sched_setaffinity(pid_t pid, size_t size, const cpu_set_t *set)
{
	FILE *f = NULL;

	errno = EINVAL;
	for (int cpu = 0; cpu < count; cpu++)
		if (CPU_ISSET_S(cpu, size, set) && (f || (f = list_open(pid, "we"))))
			fprintf(f, "%d ", cpu);
	return f ? fclose(f) : -1;
}

int sched_getaffinity(pid_t pid, size_t size, cpu_set_t *set)
{
	FILE *f = list_open(pid, "re");
	int cpu;

	CPU_ZERO_S(size, set);
	for (cpu = 0; !f && cpu < count; cpu++)
		CPU_SET_S(cpu, size, set);
	while (f && fscanf(f, "%d", &cpu) == 1)
		CPU_SET_S(cpu, size, set);
	return f ? fclose(f) : 0;
}
