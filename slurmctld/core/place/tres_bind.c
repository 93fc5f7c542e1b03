/* SPDX-License-Identifier: Apache-2.0
 *
 * Whether the text of --tres-bind and --gpu-bind says something: node daemons take what they
 * do not know for no binding at all. */
#include <ctype.h>
#include <stdlib.h>

#include "slurmctld/core/place/place.h"
#include "slurmctld/core/state/tres.h"

static bool starts(const char *text, const char *with, const char **rest)
{
	size_t n = strlen(with);

	if (strncasecmp(text, with, n))
		return false;
	*rest = text + n;
	return true;
}

/* "0*2,0x3", up to the next gres. */
static bool numbers_valid(const char *p, bool hex)
{
	while (*p && *p != '+') {
		const char *from;

		if (hex && p[0] == '0' && p[1] == 'x')
			p += 2;
		for (from = p; hex ? isxdigit((unsigned char)*p) : isdigit((unsigned char)*p); p++)
			;
		if (p == from)
			return false;
		if (*p == '*')
			for (p++; isdigit((unsigned char)*p); p++)
				;
		if (*p != ',' && *p != '+' && *p)
			return false;
		p += *p == ',';
	}
	return true;
}

static bool word_valid(const char *p, bool shared)
{
	const char *rest = p;

	if (starts(p, "verbose,", &rest))
		p = rest;
	if (starts(p, "none", &rest))
		return true;
	if (starts(p, "per_task:", &rest))
		return *rest != '-';
	if (shared)
		return false;
	if (starts(p, "single:", &rest))
		return *rest != '-';
	if (starts(p, "map_gpu:", &rest) || starts(p, "map:", &rest))
		return numbers_valid(rest, false);
	if (starts(p, "mask_gpu:", &rest) || starts(p, "mask:", &rest))
		return numbers_valid(rest, true);
	return starts(p, "closest", &rest);
}

bool tres_bind_valid(const char *text)
{
	for (const char *p = text; p && *p; p += strcspn(p, "+"), p += *p == '+') {
		const char *colon = strchr(p, ':'), *name = p;
		char word[64];

		(void)starts(p, "gres/", &name);        /* older clients leave that out */
		if (!colon || colon < name || colon > p + strcspn(p, "+"))
			return false;
		(void)snprintf(word, sizeof(word), "%.*s", (int)(colon - name), name);
		if (!word_valid(colon + 1, conf_gres_shared(word)))
			return false;
	}
	return true;
}

bool per_task_is_counted(const char *per_task)
{
	for (const char *p = per_task; p && *p; p += strcspn(p, ","), p += *p == ',') {
		size_t name = strcspn(p, ":=,"), n;

		if ((p[name] != ':' && p[name] != '=') || (strncmp(p, "license/", 8) != 0 && (name != 3 || strncmp(p, "cpu", 3) != 0)))
			continue;
		p += name + 1;
		n = strspn(p, "0123456789");
		if (!n || (p[n] && p[n] != ','))
			return false;
	}
	return true;
}

bool licenses_are_tres(const struct core *c, const char *text)
{
	for (const char *at = text; at && (at = strstr(at, "license/")); at++)
		if (tres_find(c, at, strcspn(at, "=:,")) == NO_VAL)
			return false;
	return true;
}
