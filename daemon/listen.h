/* SPDX-License-Identifier: Apache-2.0
 *
 * Where connections come in: a port of this host. */
#ifndef DAEMON_LISTEN_H
#define DAEMON_LISTEN_H

#include "wire/codec.h"

/* A socket that listens on all addresses, non-blocking, closed on exec.  ipv6: for IPv6 as well as
 * IPv4.  -1 and errno when the port cannot be had. */
int listen_open(uint16_t port, bool ipv6);
/* A listening socket on one address alone, the first that the host's name has in that family (AF_UNSPEC: any). */
int listen_open_own(uint16_t port, int family);
/* The next connection of it and who it is from; -1 and errno.  EAGAIN: none is
 * there; EMFILE or ENFILE: no descriptor is left for it. */
int listen_accept(int fd, struct wire_addr *peer);
/* Refuse new connections; those that have begun can still be accepted.  Needs Linux 5.7, or 5.0 for root. */
void listen_take_no_more(int fd);
/* Does somebody hold a connection that listen_accept cannot give yet?  False where /proc does not tell. */
bool listen_has_half_open(int fd);

#endif
