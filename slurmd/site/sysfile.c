/* SPDX-License-Identifier: Apache-2.0
 *
 * See sysfile.h. */
#include "slurmd/site/sysfile.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "wire/base/mem.h"

static int sysfile_open(const char *dir, const char *name, int how)
{
	char *path = mem_printf("%s/%s", dir, name);
	int fd = open(path, how | O_CLOEXEC), error = errno;

	free(path);
	errno = error;
	return fd;
}

/* After a read or write that has returned n. */
static bool sysfile_close(int fd, ssize_t n)
{
	int error = errno;

	if (fd >= 0)
		close(fd);
	errno = error;
	return n >= 0;
}

bool sysfile_text(const char *dir, const char *name, char *text, size_t size)
{
	int fd = sysfile_open(dir, name, O_RDONLY);
	ssize_t n = fd < 0 ? -1 : read(fd, text, size - 1);

	if (!sysfile_close(fd, n))
		return false;
	text[n] = '\0';
	text[strcspn(text, "\n")] = '\0';
	return true;
}

bool sysfile_number(const char *dir, const char *name, uint64_t *out)
{
	char text[64];

	if (!sysfile_text(dir, name, text, sizeof text))
		return false;
	if (*text < '0' || *text > '9') {
		errno = EINVAL;
		return false;
	}
	*out = strtoull(text, NULL, 10);
	return true;
}

bool sysfile_write(const char *dir, const char *name, const char *line)
{
	int fd = sysfile_open(dir, name, O_WRONLY | O_TRUNC);

	return sysfile_close(fd, fd < 0 ? -1 : dprintf(fd, "%s\n", line));
}
