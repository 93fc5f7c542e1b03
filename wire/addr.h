/* SPDX-License-Identifier: Apache-2.0
 *
 * Addresses as people read them. */
#ifndef WIRE_ADDR_H
#define WIRE_ADDR_H

#include "wire/codec.h"

#define WIRE_ADDR_TEXT 64       /* room for the longest */

/* "192.0.2.1", "2001:db8::1"; "?" for no address.  Returns text. */
const char *wire_addr_ip(const struct wire_addr *a, char text[WIRE_ADDR_TEXT]);
/* Reads what wire_addr_ip() writes; the port stays.  False, with a as it was: the text is no address. */
bool wire_addr_parse(const char *text, struct wire_addr *a);
/* Cuts "host", "host:6817", "[::1]" or "[::1]:6817" down to the host; *port changes only if one is named.  NULL: that is no port. */
char *wire_host_port(char *text, uint16_t *port);
/* "192.0.2.1:6817" */
const char *wire_addr_text(const struct wire_addr *a, char text[WIRE_ADDR_TEXT]);
/* "[192.0.2.1]:6817", as stock daemons write it where they refuse a message. */
const char *wire_addr_brackets(const struct wire_addr *a, char text[WIRE_ADDR_TEXT]);

#endif
