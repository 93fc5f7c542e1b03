/* SPDX-License-Identifier: Apache-2.0
 *
 * See node_functions.h. */
#include "slurmctld/core/state/node_functions.h"

#include "conf/topo.h"
#include "wire/base/hostlist.h"
#include "wire/base/words.h"

static bool units_add(const struct core *c, const char *arg, bool of_node, struct bitset *out)
{
	const struct topo *t = topo_named(c, NULL);
	const struct node *n = of_node ? node_find(c, arg) : NULL;
	bool found = n != NULL;

	if (n)
		bitset_set(out, n->index);
	for (uint32_t i = 0; t && i < t->base_count; i++) {
		const struct topo_unit *u = &t->unit[i];

		if (of_node ? !n || u->level || !bitset_test(u->nodes, n->index) : !streq(u->name, arg))
			continue;
		bitset_or(out, u->nodes);
		found = true;
	}
	return found;
}

/* The call is cut up.  False: there is no such function, unit or node. */
static bool function_add(const struct core *c, char *call, struct bitset *out)
{
	char *arg = strchr(call, '{'), *end = strchr(arg, '}');

	if (!end || end[1])
		return false;
	*arg++ = *end = '\0';
	if (words_have("switch,block,ring,torus,switchwith,blockwith,ringwith,toruswith", call))
		return units_add(c, arg, strstr(call, "with") != NULL, out);
	if (!streq(call, "feature"))
		return false;
	for (uint32_t i = 0; i < c->node_count; i++)
		if (!c->node[i]->keep && words_have(c->node[i]->features, arg))
			bitset_set(out, i);
	return true;
}

enum err node_functions_expand(const struct core *c, const char *text, struct arena *mem, char ***names, uint32_t *count,
			       struct err_text *why)
{
	enum err e = hostlist_expand(text, mem, names, count, why);
	uint32_t n = 0, calls = 0;
	struct bitset *nodes;
	char **all;

	if (e || !text || !strchr(text, '{'))
		return e;
	nodes = arena_zalloc(mem, bitset_sizeof(c->node_count));
	bitset_init(nodes, c->node_count);
	all = arena_alloc(mem, ((size_t)*count + c->node_count + 1) * sizeof(*all));
	for (char **name = *names; name < *names + *count; name++) {
		if (!strchr(*name, '{'))
			all[n++] = *name;
		else if (++calls > NODE_FUNCTIONS_MOST)
			return err_set(why, E_INVALID_NODE_NAME, "a list of nodes may have %d functions", NODE_FUNCTIONS_MOST);
		else if (!function_add(c, arena_strdup(mem, *name), nodes))
			return err_set(why, E_INVALID_NODE_NAME, "Invalid node name specified: %s", *name);
	}
	for (uint32_t i = 0; i < n; i++)
		if (node_find(c, all[i]))
			bitset_clear(nodes, node_find(c, all[i])->index);
	bitset_foreach(i, nodes)
		all[n++] = arena_strdup(mem, c->node[i]->name);
	*names = all;
	*count = n;
	return n ? E_OK : err_set(why, E_INVALID_NODE_NAME, "Invalid node name specified: %s has no node", text);
}
