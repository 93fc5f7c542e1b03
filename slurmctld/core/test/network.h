/* SPDX-License-Identifier: Apache-2.0
 *
 * A regular network for a large cluster of world.h. */
#ifndef CORE_TEST_NETWORK_H
#define CORE_TEST_NETWORK_H

#include "conf/topo.h"
#include "slurmctld/core/test/world.h"

#ifndef LEAF
#define LEAF 20                 /* nodes of a switch or block */
#endif
#define WRITABLE(s) ((char *)(uintptr_t)(s))

/* Leaves of the nodes n1, n2 and so on, and for a tree one switch above them. */
static inline void network(struct core *c, enum conf_topo_kind kind)
{
	static uint32_t sizes[] = { LEAF, 4 * LEAF };
	static struct conf_topo t;
	static struct arena mem;
	uint32_t leaves = c->node_count / LEAF;

	arena_reset(&mem);
	t = (struct conf_topo){ .name = WRITABLE("default"), .kind = kind, .unit_count = leaves + (kind == CONF_TOPO_TREE),
				.unit = arena_zalloc(&mem, (leaves + 1) * sizeof(*t.unit)), .size = sizes, .size_count = 2 };
	for (uint32_t i = 0; i < leaves; i++)
		t.unit[i] = (struct conf_topo_unit){ .name = arena_printf(&mem, "s%u", i),
						     .nodes = arena_printf(&mem, "n[%u-%u]", i * LEAF + 1, (i + 1) * LEAF) };
	t.unit[leaves] = (struct conf_topo_unit){ .name = WRITABLE("top"), .children = arena_printf(&mem, "s[0-%u]", leaves - 1) };
	c->conf->topos = &t;
	c->conf->topo_count = 1;
	topo_build_all(c);
}

#endif
