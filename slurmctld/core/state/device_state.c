/* SPDX-License-Identifier: Apache-2.0
 *
 * Devices that are offline or being calibrated.  A node's Extra text tells, as an object of JSON:
 * {"qpu":"offline","qpu_reason":"cryostat warm"}.  Node daemons write it (slurmd/devcheck.c), an
 * admin may do so with scontrol, it is kept with the node and every client shows it: there is no
 * second place for the state.  docs/devices.md has the words.  Devices are away as well while they
 * are in doubt (device_doubt.c). */
#include <string.h>
#include <strings.h>

#include "slurmctld/core/state/records.h"

static const char *const away_words[GRES_AWAY_COUNT] = {
	[GRES_HERE] = "available", [GRES_OFFLINE] = "offline", [GRES_CALIBRATING] = "calibrating",
	[GRES_UNCONFIRMED] = "unconfirmed",
};

const char *gres_away_word(enum gres_away away)
{
	return away_words[away];
}

/* Behind the string that begins at s, or at the end of the text. */
static const char *string_skip(const char *s)
{
	for (s++; *s && *s != '"'; s++)
		if (*s == '\\' && s[1])
			s++;
	return *s ? s + 1 : s;
}

static const char *space_skip(const char *s)
{
	return s + strspn(s, " \t\r\n");
}

/* The string that a member of the object has, without its quotation marks; NULL: there is no
 * such member or it is something else. */
static const char *member_find(const char *s, const char *name, size_t *len)
{
	size_t n = strlen(name);
	int depth = 0;

	while (*s) {
		const char *key = s, *end;

		if (*s != '"') {
			depth += *s == '{' || *s == '[' ? 1 : *s == '}' || *s == ']' ? -1 : 0;
			s++;
			continue;
		}
		end = string_skip(s);
		s = space_skip(end);
		if (depth != 1 || *s != ':')
			continue;
		s = space_skip(s + 1);
		if (*s != '"' || (size_t)(end - key) != n + 2 || strncasecmp(key + 1, name, n) != 0)
			continue;
		end = string_skip(s);
		*len = (size_t)(end - s) - (end[-1] == '"' && end - s > 1 ? 2 : 1);
		return s + 1;
	}
	return NULL;
}

/* For "gpu:tesla" the word of that type counts, else that of all GPUs. */
static const char *word_find(const struct core *c, const struct node *n, uint32_t t,
			     const char *what, size_t *len)
{
	const char *names[] = { c->gres_type[t], c->gres_name[t] }, *found = NULL;
	char key[256];

	for (int i = 0; i < 2 && !found; i++) {
		snprintf(key, sizeof key, "%s%s%s", names[i], what ? "_" : "", what ? what : "");
		found = member_find(n->extra, key, len);
	}
	return found;
}

char *node_devices_word(const struct core *c, const struct node *n, uint32_t t, const char *what,
			struct arena *mem)
{
	size_t len = 0;
	const char *s = n->extra ? word_find(c, n, t, what, &len) : NULL;

	return s ? arena_strndup(mem, s, len) : NULL;
}

bool node_devices_away(struct core *c, struct node *n)
{
	bool object = n->extra && *space_skip(n->extra) == '{', moved = false;

	for (uint32_t t = 0; t < c->gres_type_count; t++) {
		enum gres_away away = node_gres_in_doubt(c, n, t) ? GRES_UNCONFIRMED : GRES_HERE;
		size_t len = 0;
		const char *s = object && n->gres[t].total ? word_find(c, n, t, NULL, &len) : NULL;

		for (int k = GRES_OFFLINE; s && k <= GRES_CALIBRATING; k++)
			if (strlen(away_words[k]) == len && strncasecmp(s, away_words[k], len) == 0)
				away = (enum gres_away)k;
		moved |= n->gres[t].away != away;
		n->gres[t].away = away;
		c->devices_away |= away != GRES_HERE;
	}
	return moved;
}
