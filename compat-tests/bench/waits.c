/* SPDX-License-Identifier: Apache-2.0
 *
 * Preloaded into srun: how long it waits for daemons before a step of one node runs.  That is the
 * time for which a connection to the controller (port WAITS_PORT) is open, and that from the
 * connection to the node until the node has called back twice, with the streams and with its
 * answer.  Microseconds are appended to the file WAITS_FILE when srun ends. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <netinet/in.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#define FDS 1024

static _Atomic long opened[FDS], waited, launched, calls;

static long usec(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return t.tv_sec * 1000000 + t.tv_nsec / 1000;
}

int connect(int fd, __CONST_SOCKADDR_ARG to, socklen_t len)
{
	const struct sockaddr_in *in = to.__sockaddr_in__;
	const char *port = getenv("WAITS_PORT");

	if (port && in->sin_family == AF_INET && fd >= 0 && fd < FDS) {
		if (ntohs(in->sin_port) == atoi(port))
			opened[fd] = launched ? 0 : usec();
		else if (!launched)
			launched = usec();
	}
	return (int)syscall(SYS_connect, fd, in, len);
}

int close(int fd)
{
	long since = fd >= 0 && fd < FDS ? atomic_exchange(&opened[fd], 0) : 0;

	if (since)
		waited += usec() - since;
	return (int)syscall(SYS_close, fd);
}

static int called(int fd)
{
	if (fd >= 0 && launched && ++calls == 2)
		waited += usec() - launched;
	return fd;
}

int accept4(int fd, __SOCKADDR_ARG from, socklen_t *len, int flags)
{
	int (*next)(int, __SOCKADDR_ARG, socklen_t *, int) = dlsym(RTLD_NEXT, "accept4");

	return called(next(fd, from, len, flags));
}

int accept(int fd, __SOCKADDR_ARG from, socklen_t *len)
{
	return accept4(fd, from, len, 0);
}

static __attribute__((destructor)) void tell(void)
{
	const char *path = getenv("WAITS_FILE");
	FILE *f = path && calls >= 2 ? fopen(path, "a") : NULL;

	if (f) {
		fprintf(f, "%ld\n", (long)waited);
		fclose(f);
	}
}
