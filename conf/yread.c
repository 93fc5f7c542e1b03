/* SPDX-License-Identifier: Apache-2.0
 *
 * Reading a YAML file (topology.yaml, resources.yaml).  Works on memory only. */
#include "conf/yread.h"

#include <strings.h>

#include "conf/parse.h"

void yread_fail(struct yread *r, const yaml_node_t *n, const char *what,
			   const char *name)
{
	if (!r->failed)
		err_set(r->why, E_FAIL, "line %zu: %s%s%s", n ? n->start_mark.line + 1 : 1, what,
			name ? " " : "", name ? name : "");
	r->failed = true;
}

const char *yread_scalar(struct yread *r, const yaml_node_t *n)
{
	if (n->type != YAML_SCALAR_NODE) {
		yread_fail(r, n, "a plain value is expected here", NULL);
		return "";
	}
	return (const char *)n->data.scalar.value;
}

char *yread_text(struct yread *r, const yaml_node_t *n)
{
	const char *s = yread_scalar(r, n);

	if (n->type == YAML_SCALAR_NODE && n->data.scalar.style == YAML_PLAIN_SCALAR_STYLE &&
	    (!*s || streq(s, "~") || strcasecmp(s, "null") == 0))
		return NULL;
	return arena_strdup(r->mem, s);
}

bool yread_bool(struct yread *r, const yaml_node_t *n)
{
	static const char *const yes[] = { "true", "yes", "on", "y" };
	static const char *const no[] = { "false", "no", "off", "n" };
	const char *s = yread_scalar(r, n);

	for (int i = 0; i < 4; i++) {
		if (strcasecmp(s, yes[i]) == 0)
			return true;
		if (strcasecmp(s, no[i]) == 0)
			return false;
	}
	yread_fail(r, n, "true or false is expected, not", s);
	return false;
}

void yread_list(struct yread *r, yaml_node_t *n, yread_item *fn, void *arg)
{
	if (n->type != YAML_SEQUENCE_NODE) {
		yread_fail(r, n, "a list is expected here", NULL);
		return;
	}
	for (yaml_node_item_t *i = n->data.sequence.items.start;
	     i < n->data.sequence.items.top && !r->failed; i++)
		fn(r, yaml_document_get_node(&r->doc, *i), arg);
}

void yread_map(struct yread *r, yaml_node_t *n, yread_pair *fn, void *arg)
{
	if (n->type == YAML_SCALAR_NODE && !yread_text(r, n))
		return;
	if (n->type != YAML_MAPPING_NODE) {
		yread_fail(r, n, "keys and values are expected here", NULL);
		return;
	}
	for (yaml_node_pair_t *p = n->data.mapping.pairs.start;
	     p < n->data.mapping.pairs.top && !r->failed; p++) {
		yaml_node_t *key = yaml_document_get_node(&r->doc, p->key);
		yaml_node_t *value = yaml_document_get_node(&r->doc, p->value);

		if (!fn(r, yread_scalar(r, key), value, arg))
			parse_problem_at(r->parse, r->path, (unsigned)key->start_mark.line + 1, false,
					 "unknown key '%s' is left out", yread_scalar(r, key));
	}
}

uint32_t yread_size(const yaml_node_t *n)
{
	return n->type != YAML_SEQUENCE_NODE ? 0 :
		(uint32_t)(n->data.sequence.items.top - n->data.sequence.items.start);
}

uint32_t yread_number(struct yread *r, const yaml_node_t *n, uint32_t most)
{
	uint64_t v = 0;

	if (value_number(yread_scalar(r, n), most, &v))
		yread_fail(r, n, "a number is expected, not", yread_scalar(r, n));
	return (uint32_t)v;
}

bool yread_is_empty(const yaml_node_t *n)
{
	return n->type == YAML_MAPPING_NODE &&
	       n->data.mapping.pairs.start == n->data.mapping.pairs.top;
}

enum err yread_file(struct yread *r, const char *text, const char *what, uint32_t most,
		    yread_all *fn, void *arg)
{
	yaml_parser_t parser;
	yaml_node_t *root;

	if (!yaml_parser_initialize(&parser))
		return err_set(r->why, E_FAIL, "out of memory");
	yaml_parser_set_input_string(&parser, (const unsigned char *)text, strlen(text));
	if (!yaml_parser_load(&parser, &r->doc)) {
		err_set(r->why, E_FAIL, "line %zu: %s", parser.problem_mark.line + 1,
			parser.problem ? parser.problem : "is not YAML");
		yaml_parser_delete(&parser);
		return E_FAIL;
	}
	root = yaml_document_get_root_node(&r->doc);
	if (!most && (!root || root->type != YAML_MAPPING_NODE))
		yread_fail(r, root, "keys and values are expected of", what);
	else if (most && (!root || !yread_size(root)))
		yread_fail(r, root, "a list is expected of", what);
	else if (yread_size(root) > most)
		yread_fail(r, root, "there are too many", what);
	if (!r->failed)
		fn(r, root, arg);
	yaml_document_delete(&r->doc);
	yaml_parser_delete(&parser);
	return r->failed ? E_FAIL : E_OK;
}
