/* SPDX-License-Identifier: Apache-2.0
 *
 * See id_claim.h. */
#include "auth/id_claim.h"

#include <json-c/json.h>
#include <stdlib.h>

#include "auth/jws.h"
#include "wire/base/vouched.h"
#include "wire/consts.h"

/* Identity providers also write numbers as texts.  json-c would read a word as 0, which is root. */
static bool id_number(struct json_object *v, uint32_t *out)
{
	const char *text = json_object_get_string(v);
	unsigned long long n;

	if (!text || !*text || text[strspn(text, "0123456789")])
		return false;
	n = strtoull(text, NULL, 10);
	*out = (uint32_t)n;
	return n < NO_VAL;
}

static bool id_gids(struct json_object *list, struct identity *id, struct arena *mem)
{
	bool good = json_object_is_type(list, json_type_array);

	id->gids_count = good ? (uint32_t)json_object_array_length(list) : 0;
	id->gids = arena_zalloc(mem, id->gids_count * sizeof *id->gids + 1);
	for (uint32_t k = 0; k < id->gids_count; k++)
		good &= id_number(json_object_array_get_idx(list, k), &id->gids[k]);
	return good;
}

static bool id_groups(struct json_object *map, struct identity *id, struct arena *mem)
{
	bool good = true;
	size_t room;

	if (!json_object_is_type(map, json_type_object))
		return false;
	room = (size_t)json_object_object_length(map) + 1;
	id->gids = arena_zalloc(mem, room * sizeof *id->gids);
	id->gr_names = arena_zalloc(mem, room * sizeof *id->gr_names);
	json_object_object_foreach(map, name, gid) {
		id->gr_names[id->gr_names_count++] = arena_strdup(mem, name);
		good &= id_number(gid, &id->gids[id->gids_count++]);
	}
	return good;
}

bool id_claim_read(struct json_object *claims, struct identity *id, struct arena *mem)
{
	struct json_object *o = json_object_object_get(claims, "id"), *list;

	*id = (struct identity){ 0 };
	if (!id_number(json_object_object_get(claims, "uid"), &id->uid) || !id_number(json_object_object_get(claims, "gid"), &id->gid) ||
	    !json_object_is_type(o, json_type_object))
		return false;
	id->pw_name = arena_strdup(mem, jws_text(o, "name"));
	id->pw_gecos = arena_strdup(mem, jws_text(o, "gecos"));
	id->pw_dir = arena_strdup(mem, jws_text(o, "dir"));
	id->pw_shell = arena_strdup(mem, jws_text(o, "shell"));
	if (json_object_object_get_ex(o, "groups", &list))
		return id_groups(list, id, mem);
	return !json_object_object_get_ex(o, "gids", &list) || id_gids(list, id, mem);
}

bool id_claim_vouch(const struct identity *id)
{
	char *text = identity_text(id);

	if (!text)
		return false;
	vouched_note(id->uid, id->gid, text);
	free(text);
	return true;
}
