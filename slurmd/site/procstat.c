/* SPDX-License-Identifier: Apache-2.0
 *
 * See procstat.h.  proc(5) lists the fields. */
#include "slurmd/site/procstat.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

bool proc_stat_read(pid_t pid, struct proc_stat *out)
{
	char path[64], buf[1024], *p;
	int fd;
	ssize_t n;
	unsigned long utime, stime, vsize, majflt;
	unsigned long long start;
	long rss, cutime, cstime, threads;
	int ppid;

	snprintf(path, sizeof path, "/proc/%d/stat", (int)pid);
	fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return false;
	n = read(fd, buf, sizeof buf - 1);
	close(fd);
	if (n <= 0)
		return false;
	buf[n] = '\0';
	/* The name may hold blanks and brackets. */
	p = strrchr(buf, ')');
	if (!p || sscanf(p + 1, " %c %d %*d %*d %*d %*d %*u %*u %*u %lu %*u %lu %lu %ld %ld %*d %*d %ld %*d %llu %lu %ld"
			 " %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %u",
			 &out->state, &ppid, &majflt, &utime, &stime, &cutime,
			 &cstime, &threads, &start, &vsize, &rss, &out->processor) != 12)
		return false;
	if (out->state == 'Z' && threads > 1)   /* only its first thread has ended */
		out->state = 'S';
	out->ppid = (pid_t)ppid;
	out->start_ticks = start;
	out->utime_ticks = utime + (unsigned long)cutime;
	out->stime_ticks = stime + (unsigned long)cstime;
	out->pages = majflt;
	out->vsize = vsize;
	out->rss = rss > 0 ? (uint64_t)rss * (uint64_t)sysconf(_SC_PAGESIZE) : 0;
	return true;
}
