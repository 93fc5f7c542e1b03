/* SPDX-License-Identifier: Apache-2.0
 *
 * Values of a script as JSON and YAML, and back.  Between the two stands a tree of
 * json-c, for an error of Lua leaves a function at once and would lose what was
 * allocated: trees are made and freed before errors are raised. */
#include <errno.h>
#include <json-c/json.h>
#include <stdlib.h>
#include <yaml.h>

#include "slurmctld/filter/script_i.h"

#define DEPTH_MAX 32
#define NODES_MAX 1000000               /* aliases of YAML can stand for any number of them */

/* ---- Lua to a tree ------------------------------------------------------ */

static bool tree_from(lua_State *l, int at, int depth, struct json_object **out);

/* Are the keys 1 to n?  An empty table is a list, too. */
static bool is_list(lua_State *l, int at)
{
	size_t n = lua_rawlen(l, at), keys = 0;

	for (lua_pushnil(l); lua_next(l, at); lua_pop(l, 1), keys++)
		if (!lua_isinteger(l, -2) || (lua_Unsigned)lua_tointeger(l, -2) - 1 >= n) {      /* the length may count holes */
			lua_pop(l, 2);
			return false;
		}
	return keys == n;
}

static bool list_from(lua_State *l, int at, int depth, struct json_object *o)
{
	size_t n = lua_rawlen(l, at);
	struct json_object *v;
	bool good = true;

	for (size_t i = 1; i <= n && good; i++) {
		lua_rawgeti(l, at, (lua_Integer)i);
		good = tree_from(l, lua_gettop(l), depth + 1, &v);
		if (good)
			json_object_array_add(o, v);
		lua_pop(l, 1);
	}
	return good;
}

static bool map_from(lua_State *l, int at, int depth, struct json_object *o)
{
	struct json_object *v;

	for (lua_pushnil(l); lua_next(l, at); lua_pop(l, 1)) {
		/* of a copy: a key that becomes a text would end the walk */
		lua_pushvalue(l, -2);
		if (!lua_isstring(l, -1) || !tree_from(l, lua_gettop(l) - 1, depth + 1, &v)) {
			lua_pop(l, 3);
			return false;
		}
		json_object_object_add(o, lua_tostring(l, -1), v);
		lua_pop(l, 1);
	}
	return true;
}

/* False for what has no place in a text: functions, records. */
static bool tree_from(lua_State *l, int at, int depth, struct json_object **out)
{
	const char *text;
	size_t len;
	bool list;

	*out = NULL;
	if (depth > DEPTH_MAX || !lua_checkstack(l, 8))
		return false;
	switch (lua_type(l, at)) {
	case LUA_TNIL:
		return true;
	case LUA_TBOOLEAN:
		*out = json_object_new_boolean(lua_toboolean(l, at));
		return true;
	case LUA_TNUMBER:
		*out = lua_isinteger(l, at) ? json_object_new_int64(lua_tointeger(l, at)) :
					      json_object_new_double(lua_tonumber(l, at));
		return true;
	case LUA_TSTRING:
		text = lua_tolstring(l, at, &len);
		*out = json_object_new_string_len(text, (int)len);
		return true;
	case LUA_TTABLE:
		list = is_list(l, at);
		*out = list ? json_object_new_array() : json_object_new_object();
		if (list ? list_from(l, at, depth, *out) : map_from(l, at, depth, *out))
			return true;
		json_object_put(*out);
		*out = NULL;
		return false;
	default:
		return false;
	}
}

static struct json_object *argument(lua_State *l, const char *format)
{
	struct json_object *o;

	lua_settop(l, 1);
	if (!tree_from(l, 1, 0, &o))
		luaL_error(l, "Conversion to %s failed: it holds what is neither a text, a number, a "
			   "boolean nor a table of them, or more than %d tables within each other", format, DEPTH_MAX);
	return o;
}

/* ---- a tree to Lua ------------------------------------------------------ */

static void tree_push(lua_State *l, struct json_object *o)
{
	luaL_checkstack(l, 8, NULL);
	switch (json_object_get_type(o)) {
	case json_type_null:
		lua_pushnil(l);
		break;
	case json_type_boolean:
		lua_pushboolean(l, json_object_get_boolean(o));
		break;
	case json_type_int:
		lua_pushinteger(l, json_object_get_int64(o));
		break;
	case json_type_double:
		lua_pushnumber(l, json_object_get_double(o));
		break;
	case json_type_string:
		lua_pushlstring(l, json_object_get_string(o),
				(size_t)json_object_get_string_len(o));
		break;
	case json_type_array:
		lua_newtable(l);
		for (size_t i = 0; i < json_object_array_length(o); i++) {
			tree_push(l, json_object_array_get_idx(o, i));
			lua_rawseti(l, -2, (lua_Integer)i + 1);
		}
		break;
	case json_type_object:
		lua_newtable(l);
		json_object_object_foreach(o, key, value) {
			tree_push(l, value);
			lua_setfield(l, -2, key);
		}
	}
}

/* Called by pcall, so that the tree can be freed whatever happens. */
static int tree_push_called(lua_State *l)
{
	tree_push(l, lua_touserdata(l, 1));
	return 1;
}

static int result(lua_State *l, struct json_object *o, const char *format, bool good)
{
	int rc;

	if (!good)
		return luaL_error(l, "Conversion from %s failed: the text is not well-formed, or too deep", format);
	lua_pushcfunction(l, tree_push_called);
	lua_pushlightuserdata(l, o);
	rc = lua_pcall(l, 1, 1, 0);
	json_object_put(o);
	return rc ? lua_error(l) : 1;
}

/* ---- JSON --------------------------------------------------------------- */

int convert_to_json(lua_State *l)
{
	struct json_object *o = argument(l, "application/json");

	lua_pushstring(l, json_object_to_json_string_ext(o, JSON_C_TO_STRING_PRETTY |
							    JSON_C_TO_STRING_SPACED));
	json_object_put(o);
	return 1;
}

int convert_from_json(lua_State *l)
{
	size_t len;
	const char *text = luaL_checklstring(l, 1, &len);
	struct json_tokener *t = json_tokener_new_ex(DEPTH_MAX);
	/* with its NUL, after which a lone number is known to have ended */
	struct json_object *o = json_tokener_parse_ex(t, text, (int)len + 1);
	bool good = json_tokener_get_error(t) == json_tokener_success;

	json_tokener_free(t);
	if (!good)
		json_object_put(o);
	return result(l, o, "application/json", good);
}

/* ---- YAML --------------------------------------------------------------- */

/* Its number in the document; 0: it has a text that is not UTF-8, as a user may have sent. */
static int yaml_of(yaml_document_t *d, struct json_object *o)
{
	static const char *const tags[] = {
		[json_type_null] = YAML_NULL_TAG, [json_type_boolean] = YAML_BOOL_TAG,
		[json_type_int] = YAML_INT_TAG, [json_type_double] = YAML_FLOAT_TAG,
		[json_type_string] = YAML_STR_TAG,
	};
	enum json_type type = json_object_get_type(o);
	int at, name, item;
	const char *text;

	if (type == json_type_array) {
		at = yaml_document_add_sequence(d, NULL, YAML_ANY_SEQUENCE_STYLE);
		for (size_t i = 0; i < json_object_array_length(o); i++) {
			item = yaml_of(d, json_object_array_get_idx(o, i));
			if (!item || !yaml_document_append_sequence_item(d, at, item))
				return 0;
		}
		return at;
	}
	if (type == json_type_object) {
		at = yaml_document_add_mapping(d, NULL, YAML_ANY_MAPPING_STYLE);
		json_object_object_foreach(o, key, value) {
			name = yaml_document_add_scalar(d, NULL, (const yaml_char_t *)key, -1,
							YAML_ANY_SCALAR_STYLE);
			item = yaml_of(d, value);
			if (!name || !item || !yaml_document_append_mapping_pair(d, at, name, item))
				return 0;
		}
		return at;
	}
	text = o ? json_object_get_string(o) : "null";
	return yaml_document_add_scalar(d, (const yaml_char_t *)tags[type],
					(const yaml_char_t *)text, -1, YAML_ANY_SCALAR_STYLE);
}

static int on_yaml(void *arg, unsigned char *p, size_t n)
{
	FILE *f = arg;

	return fwrite(p, 1, n, f) == n;
}

int convert_to_yaml(lua_State *l)
{
	struct json_object *o = argument(l, "application/x-yaml");
	yaml_emitter_t e;
	yaml_document_t d;
	char *text = NULL;
	size_t len = 0;
	FILE *f = open_memstream(&text, &len);
	bool good;

	yaml_emitter_initialize(&e);
	yaml_emitter_set_output(&e, on_yaml, f);
	yaml_emitter_set_unicode(&e, 1);
	yaml_document_initialize(&d, NULL, NULL, NULL, 1, 1);
	good = yaml_of(&d, o);
	if (good)
		yaml_emitter_dump(&e, &d);      /* and frees d */
	else
		yaml_document_delete(&d);
	yaml_emitter_delete(&e);
	fclose(f);
	json_object_put(o);
	lua_pushlstring(l, text, len);
	free(text);
	return good ? 1 : luaL_error(l, "Conversion to application/x-yaml failed: it holds a text that "
					"is not UTF-8");
}

/* A value without a tag is a text, as it is for scripts under Slurm: "1" and "yes", too. */
static struct json_object *yaml_scalar(const yaml_node_t *n)
{
	const char *tag = (const char *)n->tag, *text = (const char *)n->data.scalar.value;

	if (streq(tag, YAML_NULL_TAG))
		return NULL;
	if (streq(tag, YAML_BOOL_TAG))
		return json_object_new_boolean(strchr("tTyY", text[0]) && text[0]);
	if (streq(tag, YAML_INT_TAG))
		return json_object_new_int64(strtoll(text, NULL, 0));
	if (streq(tag, YAML_FLOAT_TAG))
		return json_object_new_double(strtod(text, NULL));
	return json_object_new_string_len(text, (int)n->data.scalar.length);
}

/* left: how many nodes it may still become. */
static bool yaml_tree(yaml_document_t *d, int at, int depth, unsigned *left,
		      struct json_object **out)
{
	yaml_node_t *n = yaml_document_get_node(d, at), *key;
	struct json_object *v;
	bool good = true;

	*out = NULL;
	if (!n || depth > DEPTH_MAX || !*left)
		return false;
	--*left;
	if (n->type == YAML_SCALAR_NODE) {
		*out = yaml_scalar(n);
		return true;
	}
	*out = n->type == YAML_SEQUENCE_NODE ? json_object_new_array() : json_object_new_object();
	if (n->type == YAML_SEQUENCE_NODE)
		for (yaml_node_item_t *i = n->data.sequence.items.start;
		     good && i < n->data.sequence.items.top; i++) {
			good = yaml_tree(d, *i, depth + 1, left, &v);
			json_object_array_add(*out, v);
		}
	else
		for (yaml_node_pair_t *p = n->data.mapping.pairs.start;
		     good && p < n->data.mapping.pairs.top; p++) {
			key = yaml_document_get_node(d, p->key);
			v = NULL;
			good = key->type == YAML_SCALAR_NODE &&
			       yaml_tree(d, p->value, depth + 1, left, &v);
			if (good)
				json_object_object_add(*out, (const char *)key->data.scalar.value, v);
			else
				json_object_put(v);
		}
	return good;
}

/* Looked at before the text is loaded: libyaml takes the square of the depth in time, and no limit of the script holds there. */
static bool yaml_is_shallow(const char *text, size_t len)
{
	yaml_parser_t p;
	yaml_event_t e;
	int depth = 0;
	bool over = false;

	yaml_parser_initialize(&p);
	yaml_parser_set_input_string(&p, (const unsigned char *)text, len);
	while (!over && depth <= DEPTH_MAX + 1 && yaml_parser_parse(&p, &e)) {
		depth += e.type == YAML_SEQUENCE_START_EVENT || e.type == YAML_MAPPING_START_EVENT;
		depth -= e.type == YAML_SEQUENCE_END_EVENT || e.type == YAML_MAPPING_END_EVENT;
		over = e.type == YAML_DOCUMENT_END_EVENT || e.type == YAML_STREAM_END_EVENT;
		yaml_event_delete(&e);
	}
	yaml_parser_delete(&p);
	return over;
}

int convert_from_yaml(lua_State *l)
{
	size_t len;
	const char *text = luaL_checklstring(l, 1, &len);
	struct json_object *o = NULL;
	unsigned left = NODES_MAX;
	yaml_parser_t p;
	yaml_document_t d;
	bool good;

	yaml_parser_initialize(&p);
	yaml_parser_set_input_string(&p, (const unsigned char *)text, len);
	good = yaml_is_shallow(text, len) && yaml_parser_load(&p, &d);
	if (good) {
		good = yaml_document_get_root_node(&d) && yaml_tree(&d, 1, 0, &left, &o);
		yaml_document_delete(&d);
	}
	yaml_parser_delete(&p);
	if (!good)
		json_object_put(o);
	return result(l, o, "application/x-yaml", good);
}
