/* SPDX-License-Identifier: Apache-2.0
 *
 * See imex.h. */
#include "wire/imex.h"

#include "wire/base/hostlist.h"
#include "wire/consts.h"

#define PLUGIN_ID 105

uint32_t imex_channel_in(struct wire_mem bytes, const char *node)
{
	struct wire_in in = { .p = bytes.p };
	uint32_t number;

	if (bytes.len < 8)
		return 0;
	in.end = bytes.p + bytes.len;
	if (wire_get(&in, 4) != PLUGIN_ID)
		return 0;
	number = (uint32_t)wire_get(&in, 4);
	if (in.p == in.end)
		return number == NO_VAL ? 0 : number;
	while (number-- && !in.failed) {
		uint32_t channel = (uint32_t)wire_get(&in, 4);
		const char *nodes = wire_get_str(&in);

		if (!in.failed && channel != NO_VAL && (!node || !nodes || hostlist_has(nodes, node)))
			return channel;
	}
	return 0;
}

struct wire_mem imex_bytes(uint32_t channel, enum wire_version v, struct arena *mem)
{
	bool list = wire_version_in(v, SINCE(25_11));
	const uint32_t word[] = { PLUGIN_ID, list ? 1 : channel, channel, 0 };  /* the last is a text that names no nodes */
	uint32_t len = !channel ? 0 : list ? 16 : 8;
	uint8_t *p = len ? arena_alloc(mem, len) : NULL;

	for (uint32_t i = 0; i < len; i++)
		p[i] = (uint8_t)(word[i / 4] >> (24 - i % 4 * 8));
	return (struct wire_mem){ p, len };
}
