/* SPDX-License-Identifier: Apache-2.0
 *
 * Slurm takes a blank for a part of a name, and does not start. */
#include "conf/amounts.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "wire/base/words.h"

/* Does the name, which ends at one of the letters, stand for something that is counted? */
static bool resource_known(const char *name, size_t len)
{
	static const char *const whole[] = { "cpu", "mem", "energy", "node", "billing", "vmem", "pages" };
	static const char *const kinds[] = { "fs/", "gres/", "license/", "bb/", "ic/" };

	for (size_t i = 0; i < sizeof whole / sizeof *whole; i++)
		if (strlen(whole[i]) == len && strncasecmp(name, whole[i], len) == 0)
			return true;
	for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++)
		if (len > strlen(kinds[i]) && strncasecmp(name, kinds[i], strlen(kinds[i])) == 0)
			return true;
	return false;
}

static const char *name_fault(const char *name, size_t len, struct arena *mem)
{
	for (size_t i = 0; i < len; i++)
		if (isspace((unsigned char)name[i]))
			return arena_printf(mem, "has a blank at '%.*s': write the list without blanks",
					    (int)len, name);
	return arena_printf(mem, "has '%.*s', which is no resource (cpu, mem, node, energy, billing, "
			    "vmem, pages, gres/NAME, license/NAME, fs/NAME, ic/NAME)", (int)len, name);
}

const char *amounts_names_fault(const char *list, struct arena *mem)
{
	for (const char *p = list; p && *p; p += strcspn(p, ","), p += *p == ',') {
		size_t n = strcspn(p, ",");

		if (n && !resource_known(p, n))
			return name_fault(p, n, mem);
	}
	return NULL;
}

const char *amounts_weights_fault(const char *list, struct arena *mem)
{
	for (const char *p = list; p && *p; p += strcspn(p, ","), p += *p == ',') {
		size_t len = strcspn(p, ","), n = strcspn(p, "=,");
		char *end;

		if (!len)
			continue;
		if (p[n] != '=')
			return arena_printf(mem, "has '%.*s' without '=': it wants NAME=NUMBER,... with a "
					    "decimal point", (int)len, p);
		if (!resource_known(p, n))
			return name_fault(p, n, mem);
		strtod(p + n + 1, &end);
		if (end == p + n + 1 || end > p + len ||
		    (end < p + len && !strchr("KMGTPE", toupper((unsigned char)*end))))
			return arena_printf(mem, "has '%.*s', which has no number", (int)len, p);
	}
	return NULL;
}

const char *amounts_uncounted(const char *weights, const char *counted, struct arena *mem)
{
	for (const char *p = weights; p && *p; p += strcspn(p, ","), p += *p == ',') {
		size_t n = strcspn(p, "=,");

		if (memchr(p, '/', n) && !words_have_by("fs/disk", p, n, strncasecmp) && !words_have_by(counted, p, n, strncasecmp))
			return arena_strndup(mem, p, n);
	}
	return NULL;
}

const char *amounts_licenses_fault(const char *list, struct arena *mem)
{
	static const char between[] = ",;|";

	for (const char *p = list; p && *p; p += strcspn(p, between), p += *p != '\0') {
		size_t len = strcspn(p, between), n = strcspn(p, ":=,;|");
		char *end = NULL;

		for (size_t i = 0; i < len; i++)
			if (isspace((unsigned char)p[i]))
				return arena_printf(mem, "has a blank at '%.*s': write the list without "
						    "blanks", (int)len, p);
		if (n >= len)
			continue;
		if (n && strtol(p + n + 1, &end, 10) >= 0 && end == p + len && end > p + n + 1)
			continue;
		return arena_printf(mem, "has '%.*s': it wants NAME:NUMBER,...", (int)len, p);
	}
	return NULL;
}
