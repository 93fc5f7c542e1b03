/* SPDX-License-Identifier: Apache-2.0
 *
 * Nodes by name, and by the names of node sets; and the names of nodes. */
#include "slurmctld/core/state/node_names.h"

#include <stdlib.h>

#include "slurmctld/core/state/node_functions.h"
#include "slurmctld/core/state/records.h"
#include "wire/base/hostlist.h"
#include "wire/base/strbuf.h"
#include "wire/base/words.h"

static const struct conf_nodeset *nodeset_named(const struct core *c, const char *name)
{
	for (uint32_t i = 0; i < c->conf->nodeset_count; i++)
		if (streq(c->conf->nodesets[i].name, name))
			return &c->conf->nodesets[i];
	return NULL;
}

bool node_names_is_set(const struct core *c, const char *name)
{
	return nodeset_named(c, name) || strcasecmp(name, "ALL") == 0;
}

/* The nodes that have its feature now, and those that it names. */
static void nodeset_members(const struct core *c, const struct conf_nodeset *s, struct bitset *out)
{
	bitset_clear_all(out);
	if (s->nodes)
		nodes_parse(c, s->nodes, out, NULL);
	for (uint32_t i = 0; s->feature && i < c->node_count; i++)
		if (!c->node[i]->keep && words_have(c->node[i]->features, s->feature))
			bitset_set(out, i);
}

/* Room for all that the names stand for. */
static uint32_t names_most(const struct core *c, char *const *names, uint32_t count)
{
	uint64_t most = count;

	for (uint32_t i = 0; i < count; i++)
		if (!node_find(c, names[i]) && nodeset_named(c, names[i]))
			most += c->node_count;
	return most < HOSTLIST_MAX + c->node_count ? (uint32_t)most : 0;
}

static enum err names_replace(const struct core *c, char *const *from, uint32_t n, struct arena *mem,
			      char **to, uint32_t *count, struct strbuf *sets, struct err_text *why)
{
	struct bitset *members = arena_zalloc(mem, bitset_sizeof(c->node_count));

	bitset_init(members, c->node_count);
	*count = 0;
	for (uint32_t i = 0; i < n; i++) {
		const struct conf_nodeset *s;

		if (node_find(c, from[i])) {
			to[(*count)++] = from[i];
			continue;
		}
		s = nodeset_named(c, from[i]);
		if (!s)
			return err_set(why, E_INVALID_NODE_NAME, "Invalid node name specified: %s", from[i]);
		if (sets) {
			strbuf_sep(sets, ",");
			strbuf_add(sets, s->name);
		}
		nodeset_members(c, s, members);
		bitset_foreach(k, members)
			to[(*count)++] = arena_strdup(mem, c->node[k]->name);
	}
	return E_OK;
}

enum err node_names_expand(const struct core *c, const char *text, struct arena *mem, char ***names,
			   uint32_t *count, struct strbuf *sets, struct err_text *why)
{
	char **typed = NULL;
	uint32_t n = 0, most;

	if (text && strcasecmp(text, "ALL") == 0) {
		*names = arena_alloc(mem, c->node_count * sizeof(**names) + 1);
		*count = 0;
		for (uint32_t i = 0; i < c->node_count; i++)
			if (!c->node[i]->keep)
				(*names)[(*count)++] = arena_strdup(mem, c->node[i]->name);
		if (sets)
			strbuf_add(sets, "ALL");
		return E_OK;
	}
	if (node_functions_expand(c, text, mem, &typed, &n, why) != E_OK)
		return E_INVALID_NODE_NAME;
	most = names_most(c, typed, n);
	if (n && !most)
		return err_set(why, E_INVALID_NODE_NAME, "too many names");
	*names = arena_alloc(mem, most * sizeof(**names) + 1);
	return names_replace(c, typed, n, mem, *names, count, sets, why);
}

enum err node_names_parse(const struct core *c, const char *text, struct bitset *out, struct strbuf *sets,
			  struct err_text *why)
{
	struct arena mem = { 0 };
	char **names;
	uint32_t count;
	enum err rc = node_names_expand(c, text, &mem, &names, &count, sets, why);

	for (uint32_t i = 0; rc == E_OK && i < count; i++)
		bitset_set(out, node_find(c, names[i])->index);
	arena_fini(&mem);
	return rc;
}

static const char *host_of(const struct node *n)
{
	return n->hostname && !n->keep ? n->hostname : "";
}

static int by_host(const void *a, const void *b)
{
	const struct node *x = *(const struct node *const *)a, *y = *(const struct node *const *)b;

	return strcmp(host_of(x), host_of(y));
}

static int is_host(const void *name, const void *node)
{
	return strcmp(name, host_of(*(const struct node *const *)node));
}

enum err node_names_of_hosts(const struct core *c, const char *text, struct arena *mem, char ***names, uint32_t *count)
{
	const size_t size = sizeof(struct node *);
	const struct node **sorted = memcpy(arena_alloc(mem, (c->node_count + 1) * size), c->node, c->node_count * size);

	if (hostlist_expand(text, mem, names, count, NULL) != E_OK)
		return E_INVALID_NODE_NAME;
	qsort(sorted, c->node_count, size, by_host);
	for (char **name = *names; name < *names + *count; name++) {
		const struct node **at = node_find(c, *name) ? NULL : bsearch(*name, sorted, c->node_count, size, is_host);

		if (at && (at == sorted || by_host(at - 1, at)) && (at + 1 == sorted + c->node_count || by_host(at, at + 1)))
			*name = arena_strdup(mem, (*at)->name);
		if (!node_find(c, *name))
			return E_INVALID_NODE_NAME;
	}
	return E_OK;
}

/* ---- the other way ------------------------------------------------------- */

struct spans {
	struct hostlist_span *v;
	uint32_t count, cap, next;      /* next: the node that would make the last one longer */
};

static void span_add(const struct core *c, struct spans *s, uint32_t node)
{
	if (s->count && node == s->next++ && c->node_follows && bitset_test(c->node_follows, node)) {
		s->v[s->count - 1].more++;
		return;
	}
	if (s->count == s->cap) {
		s->cap = s->cap ? 2 * s->cap : 16;
		s->v = mem_realloc(s->v, s->cap * sizeof(*s->v));
	}
	s->v[s->count++] = (struct hostlist_span){ c->node[node]->name, 0 };
	s->next = node + 1;
}

static char *spans_text(struct spans *s, bool sorted)
{
	char *text = hostlist_compress_spans(s->v, s->count, sorted);

	free(s->v);
	return text;
}

char *node_set_text(const struct core *c, const struct bitset *nodes, bool sorted)
{
	struct spans s = { 0 };

	bitset_foreach(i, nodes)
		if (i < c->node_count)
			span_add(c, &s, i);
	return spans_text(&s, sorted);
}

char *node_shares_text(const struct core *c, const struct job_share *share, uint32_t count, bool sorted)
{
	struct spans s = { 0 };

	for (uint32_t i = 0; i < count; i++)
		span_add(c, &s, share[i].node);
	return spans_text(&s, sorted);
}
