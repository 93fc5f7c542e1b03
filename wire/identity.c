/* SPDX-License-Identifier: Apache-2.0
 *
 * See identity.h. */
#include "wire/identity.h"

#include <stdlib.h>
#include <string.h>

#include "wire/base/strbuf.h"

#define USER_LINES 4

static size_t identity_lines(const char *text)
{
	size_t lines = 1;

	for (; *text; text++)
		lines += *text == '\n';
	return lines;
}

char *identity_text(const struct identity *id)
{
	const char *user[USER_LINES] = { id->pw_name, id->pw_gecos, id->pw_dir, id->pw_shell };
	struct strbuf b = { 0 };

	if (!id->pw_name || !*id->pw_name)
		return NULL;
	for (size_t i = 0; i < USER_LINES; i++)
		strbuf_printf(&b, "%s%s", i ? "\n" : "", user[i] ? user[i] : "");
	for (uint32_t i = 0; i < id->gids_count; i++) {
		strbuf_printf(&b, "\n%u", id->gids[i]);
		if (i < id->gr_names_count && id->gr_names[i])
			strbuf_printf(&b, " %s", id->gr_names[i]);
	}
	if (identity_lines(b.s) == (size_t)USER_LINES + id->gids_count)
		return strbuf_take(&b);
	strbuf_fini(&b);
	return NULL;
}

struct identity identity_of(uint32_t uid, uint32_t gid, const char *text, struct arena *mem)
{
	struct identity id = { .uid = uid, .gid = gid };
	const char **user[USER_LINES] = { &id.pw_name, &id.pw_gecos, &id.pw_dir, &id.pw_shell };
	char *rest, *name;

	if (!text)
		return id;
	rest = arena_strdup(mem, text);
	for (size_t i = 0; i < USER_LINES; i++)
		*user[i] = strsep(&rest, "\n");
	id.gids = arena_alloc(mem, identity_lines(text) * sizeof *id.gids);
	id.gr_names = arena_alloc(mem, identity_lines(text) * sizeof *id.gr_names);
	while (rest) {
		id.gids[id.gids_count++] = (uint32_t)strtoul(strsep(&rest, "\n"), &name, 10);
		if (*name)
			id.gr_names[id.gr_names_count++] = name + 1;
	}
	if (id.gr_names_count != id.gids_count)
		id.gr_names_count = 0;
	return id;
}
