/* SPDX-License-Identifier: Apache-2.0
 *
 * See addr.h. */
#include "wire/addr.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

const char *wire_addr_ip(const struct wire_addr *a, char text[WIRE_ADDR_TEXT])
{
	if (!a->family ||
	    !inet_ntop(a->family == 10 ? AF_INET6 : AF_INET, a->ip, text, WIRE_ADDR_TEXT))
		(void)snprintf(text, WIRE_ADDR_TEXT, "?");
	return text;
}

bool wire_addr_parse(const char *text, struct wire_addr *a)
{
	bool six = strchr(text, ':');
	uint8_t ip[sizeof a->ip] = { 0 };

	if (inet_pton(six ? AF_INET6 : AF_INET, text, ip) != 1)
		return false;
	a->family = six ? 10 : 2;
	memcpy(a->ip, ip, sizeof ip);
	return true;
}

char *wire_host_port(char *text, uint16_t *port)
{
	char *colon = strrchr(text, ':'), *bracket = strchr(text, ']');

	if (colon && (!bracket || colon > bracket)) {
		unsigned long n = strtoul(colon + 1, NULL, 10);

		if (!n || n > UINT16_MAX)
			return NULL;
		*port = (uint16_t)n;
		*colon = 0;
	}
	if (*text != '[')
		return text;
	if (bracket)
		*bracket = 0;
	return text + 1;
}

const char *wire_addr_text(const struct wire_addr *a, char text[WIRE_ADDR_TEXT])
{
	char ip[WIRE_ADDR_TEXT];

	(void)snprintf(text, WIRE_ADDR_TEXT, "%.46s:%u", wire_addr_ip(a, ip), a->port);
	return text;
}

const char *wire_addr_brackets(const struct wire_addr *a, char text[WIRE_ADDR_TEXT])
{
	char ip[WIRE_ADDR_TEXT];

	(void)snprintf(text, WIRE_ADDR_TEXT, "[%.46s]:%u", wire_addr_ip(a, ip), a->port);
	return text;
}
