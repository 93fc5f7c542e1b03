/* SPDX-License-Identifier: Apache-2.0 */
#include "daemon/descriptors.h"

#include <dirent.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/close_range.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <unistd.h>

static void one_close(int fd, bool at_exec)
{
	(void)(at_exec ? fcntl(fd, F_SETFD, FD_CLOEXEC) : close(fd));
}

/* Closes the descriptors that /proc lists.  False: there is no such list. */
static bool listed_close(int first, int last, bool at_exec)
{
	int dir = open("/proc/self/fd", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	alignas(struct dirent64) char buf[4096];
	ssize_t n;

	if (dir < 0)
		return false;
	while ((n = getdents64(dir, buf, sizeof buf)) > 0)
		for (ssize_t at = 0; at < n; ) {
			const struct dirent64 *e = (const void *)(buf + at);
			int fd = e->d_name[0] == '.' ? -1 : atoi(e->d_name);

			if (fd >= first && fd <= last && fd != dir)
				one_close(fd, at_exec);
			at += e->d_reclen;
		}
	close(dir);
	return n == 0;
}

static void range_close(int first, int last, bool at_exec)
{
	struct rlimit r = { 0 };

	if (close_range((unsigned)first, (unsigned)last, at_exec ? CLOSE_RANGE_CLOEXEC : 0) == 0 ||
	    listed_close(first, last, at_exec))
		return;
	(void)getrlimit(RLIMIT_NOFILE, &r);
	for (rlim_t fd = (rlim_t)first; fd <= (rlim_t)last && fd < r.rlim_max; fd++)
		one_close((int)fd, at_exec);
}

void descriptors_close(int first, const int *keep, size_t count)
{
	for (;;) {
		int next = INT_MAX;

		for (size_t i = 0; i < count; i++)
			if (keep[i] >= first && keep[i] < next)
				next = keep[i];
		if (next > first)
			range_close(first, next - 1, false);
		if (next == INT_MAX)
			return;
		first = next + 1;
	}
}

void descriptors_close_at_exec(void)
{
	range_close(3, INT_MAX, true);
}
