/* SPDX-License-Identifier: Apache-2.0
 *
 * The tree of accounts by their names, for rooms that may not look at associations. */
#include <stdlib.h>
#include <strings.h>

#include "slurmctld/core/state/records.h"

static int link_cmp(const void *va, const void *vb)
{
	const struct account_link *a = va, *b = vb;

	return strcasecmp(a->name, b->name);
}

void account_links_set(struct core *c, struct account_link *v, uint32_t count)
{
	qsort(v, count, sizeof(*v), link_cmp);
	c->account_links = v;
	c->account_link_count = count;
}

const char *account_above(const struct core *c, const char *name)
{
	const struct account_link key = { name, NULL }, *found = NULL;

	if (c->account_link_count)
		found = bsearch(&key, c->account_links, c->account_link_count, sizeof(key), link_cmp);
	return found ? found->above : NULL;
}
