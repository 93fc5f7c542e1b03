/* SPDX-License-Identifier: Apache-2.0
 *
 * See listen.h. */
#include "daemon/listen.h"

#include <errno.h>
#include <limits.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "wire/base/log.h"

#define BACKLOG 4096
#ifndef SO_BINDTOIFINDEX
#define SO_BINDTOIFINDEX 62
#endif

static int listen_at(const struct sockaddr *address, socklen_t size)
{
	int on = 1, off = 0, e;
	int fd = socket(address->sa_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);

	if (fd < 0)
		return -1;
	(void)setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
	(void)setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);        /* connections inherit it */
	if (address->sa_family == AF_INET6)
		(void)setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &off, sizeof off);
	if (!bind(fd, address, size) && !listen(fd, BACKLOG))
		return fd;
	e = errno;
	close(fd);
	errno = e;
	return -1;
}

int listen_open(uint16_t port, bool ipv6)
{
	struct sockaddr_in6 any6 = { .sin6_family = AF_INET6, .sin6_port = htons(port) };
	struct sockaddr_in any4 = { .sin_family = AF_INET, .sin_port = htons(port) };

	return ipv6 ? listen_at((struct sockaddr *)&any6, sizeof any6) : listen_at((struct sockaddr *)&any4, sizeof any4);
}

int listen_open_own(uint16_t port, int family)
{
	const struct addrinfo hints = { .ai_family = family, .ai_socktype = SOCK_STREAM };
	char host[256] = "", service[8];
	struct addrinfo *found;
	int fd, e;

	(void)snprintf(service, sizeof service, "%u", port);
	(void)gethostname(host, sizeof host - 1);
	e = getaddrinfo(host, service, &hints, &found);
	if (e) {
		log_error("CommunicationParameters wants the address of this host's name, '%s': %s", host, gai_strerror(e));
		errno = EADDRNOTAVAIL;
		return -1;
	}
	fd = listen_at(found->ai_addr, found->ai_addrlen);
	e = errno;
	freeaddrinfo(found);
	errno = e;
	return fd;
}

/* An IPv4 address that came to a socket of both kinds is told as what it is. */
static void addr_from(struct wire_addr *a, const struct sockaddr_storage *from)
{
	const struct sockaddr_in *in = (const void *)from;
	const struct sockaddr_in6 *in6 = (const void *)from;

	memset(a, 0, sizeof *a);
	if (from->ss_family == AF_INET6) {
		bool mapped = IN6_IS_ADDR_V4MAPPED(&in6->sin6_addr);

		a->family = mapped ? 2 : 10;
		a->port = ntohs(in6->sin6_port);
		memcpy(a->ip, in6->sin6_addr.s6_addr + (mapped ? 12 : 0), mapped ? 4 : 16);
	} else if (from->ss_family == AF_INET) {
		a->family = 2;
		a->port = ntohs(in->sin_port);
		memcpy(a->ip, &in->sin_addr, 4);
	}
}

/* A socket that is tied to an interface which no host has gets no new connections.  Those that have begun are found
 * by their own addresses. */
void listen_take_no_more(int fd)
{
	const int nowhere = INT_MAX;

	if (setsockopt(fd, SOL_SOCKET, SO_BINDTOIFINDEX, &nowhere, sizeof nowhere))
		log_verbose("new connections cannot be refused before the port is closed: %m");
}

bool listen_has_half_open(int fd)
{
	struct sockaddr_storage own;
	socklen_t len = sizeof own;
	struct wire_addr at;
	unsigned port, state;
	bool found = false;
	char line[256];
	FILE *f;

	if (getsockname(fd, (struct sockaddr *)&own, &len))
		return false;
	addr_from(&at, &own);
	/* A socket of both kinds has clients in both files. */
	for (int six = 0; six <= (own.ss_family == AF_INET6) && !found; six++) {
		f = fopen(six ? "/proc/self/net/tcp6" : "/proc/self/net/tcp", "re");
		if (!f)
			continue;
		while (!found && fgets(line, sizeof line, f))
			found = sscanf(line, "%*s %*[^:]:%x %*s %x", &port, &state) == 2 && port == at.port && state == TCP_SYN_RECV;
		fclose(f);
	}
	return found;
}

int listen_accept(int listening, struct wire_addr *peer)
{
	struct sockaddr_storage from;
	int fd;

	do {
		socklen_t len = sizeof from;

		fd = accept4(listening, (struct sockaddr *)&from, &len,
			     SOCK_NONBLOCK | SOCK_CLOEXEC);
	} while (fd < 0 && (errno == EINTR || errno == ECONNABORTED));
	if (fd < 0)
		return -1;
	addr_from(peer, &from);
	return fd;
}
