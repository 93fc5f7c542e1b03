/* SPDX-License-Identifier: Apache-2.0
 *
 * Generic resources in words: the forms in which clients ask for them, and the
 * text of what was given.
 *
 * Every type has an index in core->gres_type, and so has every name without
 * type: that asks for units of any type of the name. */
#include <stdlib.h>

#include "slurmctld/core/state/records.h"
#include "slurmctld/core/state/tres.h"
#include "wire/base/strbuf.h"
#include "wire/base/words.h"

/* Index of "name" or "name:type"; UINT32_MAX when nobody has it. */
static uint32_t type_find(const struct core *c, const char *name, size_t len)
{
	for (uint32_t t = 0; t < c->gres_type_count; t++)
		if (strlen(c->gres_type[t]) == len && memcmp(c->gres_type[t], name, len) == 0)
			return t;
	return UINT32_MAX;
}

/* Is the name, without what follows a colon, one of GresTypes? */
static bool name_known(const struct core *c, const char *name, size_t len)
{
	size_t n = 0;

	while (n < len && name[n] != ':' && name[n] != '=')
		n++;
	for (uint32_t t = 0; t < c->gres_type_count; t++)
		if (strlen(c->gres_name[t]) == n && memcmp(c->gres_name[t], name, n) == 0)
			return true;
	return false;
}

/* "4", "2k", "1M" ...; false when it is no number. */
static bool count_parse(const char *s, size_t len, uint64_t *out)
{
	uint64_t v = 0, unit;
	size_t i = 0;

	while (i < len && s[i] >= '0' && s[i] <= '9') {
		if (v > UINT64_MAX / 16 / 1024)
			return false;
		v = v * 10 + (uint64_t)(s[i++] - '0');
	}
	unit = words_unit(s + i, len - i);
	if (!i || !unit || v > UINT64_MAX / unit)
		return false;
	*out = v * unit;
	return true;
}

/* One item, without its "gres" prefix: name[:type][:count] or name=count. */
static enum err item_parse(const struct core *c, const char *item, size_t len,
			   uint64_t *units, struct err_text *why)
{
	const char *end = item + len, *cut = NULL;
	uint64_t count = 1;
	size_t name_len = len;
	uint32_t t;

	for (const char *p = item; p < end; p++)
		if (*p == ':' || *p == '=')
			cut = p;
	if (len == 1 && *item == '0')   /* Gres=0 takes all away */
		return E_OK;
	if (cut && count_parse(cut + 1, (size_t)(end - cut - 1), &count))
		name_len = (size_t)(cut - item);
	else if (cut && (*cut == '=' || (cut[1] >= '0' && cut[1] <= '9' && type_find(c, item, len) == UINT32_MAX)))
		return err_set(why, E_INVALID_GRES, "%.*s: no such count", (int)len, item);
	if (!count)             /* nothing of it, whatever it is */
		return E_OK;
	t = type_find(c, item, name_len);
	if (t == UINT32_MAX && name_known(c, item, name_len))
		return err_set(why, E_REQUESTED_NODE_CONFIG_UNAVAILABLE,
			       "no node has a gres '%.*s'", (int)name_len, item);
	if (t == UINT32_MAX)
		return err_set(why, E_INVALID_GRES, "no node has a gres '%.*s'",
			       (int)name_len, item);
	units[t] = count;       /* named twice (by options and by environment): the last */
	return E_OK;
}

static size_t prefix_len(const char *s)
{
	if (strncmp(s, "gres:", 5) == 0 || strncmp(s, "gres/", 5) == 0)
		return 5;
	return 0;
}

bool tres_is_named(const char *text)
{
	static const char *const known[] = { "gres", "cpu", "mem", "license", "node", "billing", "bb" };
	size_t n = text ? strcspn(text, "/:=") : 0;

	for (size_t i = 0; n && i < sizeof(known) / sizeof(*known); i++)
		if (strlen(known[i]) == n && strncmp(text, known[i], n) == 0)
			return true;
	return !n || streq(text, "0") || streq(text, "none");
}

enum err gres_parse(const struct core *c, const char *text, uint64_t *units,
		    struct err_text *why)
{
	while (text && *text) {
		size_t len = strcspn(text, ","), skip = prefix_len(text);
		enum err e;

		if (len == skip + 4 && strncmp(text + skip, "none", 4) == 0)
			skip = len;
		/* CPUs, licenses and the like are TRES too, but no gres */
		if (!skip && (strncmp(text, "cpu", 3) == 0 || strncmp(text, "license", 7) == 0) &&
		    strchr(":/=", text[strcspn(text, ":/=,")]))
			skip = len;
		if (len > skip) {
			e = item_parse(c, text + skip, len - skip, units, why);
			if (e)
				return e;
		}
		text += len + (text[len] == ',');
	}
	return E_OK;
}

enum err gres_mixed(const struct core *c, const uint64_t *units)
{
	bool parts = false, whole = false;

	for (uint32_t t = 0; t < c->gres_type_count; t++) {
		uint32_t bare = gres_bare(c, t);

		if (!units[t])
			continue;
		parts |= conf_gres_shared(c->gres_name[t]);
		whole |= streq(c->gres_name[t], "gpu");
		if (bare != t && units[bare])
			return E_INVALID_GRES_TYPE;
	}
	return parts && whole ? E_INVALID_GRES : E_OK;
}

/* ---- text -------------------------------------------------------------- */
static void add_count(struct strbuf *b, const char *what, uint64_t v)
{
	if (!v)
		return;
	strbuf_sep(b, ",");
	strbuf_add(b, what);
	strbuf_addu(b, v);
}

/* The sum of units for a name of AccountingStorageTRES ("gpu", "gpu:a100"), whatever its capitals. */
static uint64_t units_named(const struct core *c, const uint64_t *units, const char *name)
{
	uint64_t sum = 0;

	for (uint32_t t = 0; t < c->gres_type_count; t++)
		if (units[t] && (!strcasecmp(c->gres_type[t], name) || !strcasecmp(c->gres_name[t], name)))
			sum += units[t];
	return sum;
}

char *tres_format(const struct core *c, uint64_t cpus, uint64_t mem_mb, uint32_t nodes,
		  const uint64_t *gres, uint64_t billing)
{
	struct strbuf b = {0};

	add_count(&b, "cpu=", cpus);
	if (mem_mb) {
		strbuf_sep(&b, ",");
		tres_megabytes(&b, "mem", mem_mb);
	}
	add_count(&b, "node=", nodes);
	add_count(&b, "billing=", billing);
	for (uint32_t i = TRES_FIXED; gres && i < c->tres_count; i++) {
		uint64_t sum = strncasecmp(c->tres[i], "gres/", 5) ? 0 : units_named(c, gres, c->tres[i] + 5);

		if (!sum)
			continue;
		strbuf_sep(&b, ",");
		strbuf_printf(&b, "%s=%llu", c->tres[i], (unsigned long long)sum);
	}
	return strbuf_take(&b);
}

uint32_t gres_bare(const struct core *c, uint32_t t)
{
	for (uint32_t k = 0; k < c->gres_type_count; k++)
		if (gres_is_bare(c, k) && gres_same_name(c, k, t))
			return k;
	return t;
}

bool gres_is_bare(const struct core *c, uint32_t t)
{
	return streq(c->gres_type[t], c->gres_name[t]);
}

bool gres_same_name(const struct core *c, uint32_t a, uint32_t b)
{
	return streq(c->gres_name[a], c->gres_name[b]);
}

uint64_t gres_sum(const struct core *c, uint32_t t, const uint64_t *v)
{
	uint64_t sum = 0;

	for (uint32_t k = 0; k < c->gres_type_count; k++)
		if (gres_same_name(c, k, t))
			sum += v[k];
	return sum;
}
