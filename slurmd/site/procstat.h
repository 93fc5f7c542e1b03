/* SPDX-License-Identifier: Apache-2.0
 *
 * What /proc/PID/stat says of one process. */
#ifndef SLURMD_PROCSTAT_H
#define SLURMD_PROCSTAT_H

#include <stdint.h>
#include <sys/types.h>

struct proc_stat {
	char state;                             /* the letter that ps shows, but Z only when all threads have ended */
	pid_t ppid;
	uint64_t start_ticks;                   /* since the boot: tells processes apart that get the same number */
	uint64_t utime_ticks, stime_ticks;      /* with those of children that have ended */
	uint64_t vsize, rss, pages;
	uint32_t processor;                     /* where it ran last */
};

/* False: there is no such process. */
bool proc_stat_read(pid_t pid, struct proc_stat *out);

#endif
