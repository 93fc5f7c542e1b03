/* SPDX-License-Identifier: Apache-2.0
 *
 * Reading a YAML file: libyaml makes a tree of nodes of it; who reads it says what the tree may
 * hold.  After the first mistake nothing more is read. */
#ifndef CONF_YREAD_H
#define CONF_YREAD_H

#include <yaml.h>

#include "wire/base/mem.h"
#include "wire/base/err.h"

struct parse;

struct yread {
	yaml_document_t doc;
	struct parse *parse;            /* gets the warnings */
	struct arena *mem;              /* for what is kept */
	const char *path;
	struct err_text *why;           /* the first mistake, with its line */
	bool failed;
};

/* The whole file, a list; fn gets it.  what: of what, for messages; most: how many, 0 for a map instead.  E_FAIL: *why
 * says where and what. */
typedef void yread_all(struct yread *r, yaml_node_t *list, void *arg);
enum err yread_file(struct yread *r, const char *text, const char *what, uint32_t most,
		    yread_all *fn, void *arg);

void yread_fail(struct yread *r, const yaml_node_t *n, const char *what, const char *name);
/* A plain value; "" after saying that there is none. */
const char *yread_scalar(struct yread *r, const yaml_node_t *n);
/* In mem; null, ~ and nothing at all are not given: NULL. */
char *yread_text(struct yread *r, const yaml_node_t *n);
bool yread_bool(struct yread *r, const yaml_node_t *n);
uint32_t yread_number(struct yread *r, const yaml_node_t *n, uint32_t most);
uint32_t yread_size(const yaml_node_t *n);      /* of a list */
bool yread_is_empty(const yaml_node_t *n);      /* "{}" */

/* Each element of a list, each pair of a map (false: an unknown key, which is left out with a warning). */
typedef void yread_item(struct yread *r, yaml_node_t *n, void *arg);
typedef bool yread_pair(struct yread *r, const char *key, yaml_node_t *n, void *arg);
void yread_list(struct yread *r, yaml_node_t *n, yread_item *fn, void *arg);
void yread_map(struct yread *r, yaml_node_t *n, yread_pair *fn, void *arg);

#endif
