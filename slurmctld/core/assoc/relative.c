/* SPDX-License-Identifier: Apache-2.0
 *
 * A relative QOS (Flags=Relative): its limits of resources are parts of a hundred of what the
 * cluster has, or of what the partition has whose QOS it is.  They follow the nodes. */
#include "slurmctld/core/assoc/assoc.h"

#include <stdlib.h>

#include "slurmctld/core/state/records.h"
#include "slurmctld/core/state/tres.h"
#include "wire/proto/assoc.h"

const struct part *qos_part(const struct core *c, const struct qos *q)
{
	for (uint32_t i = 0; i < c->part_count; i++)
		if (c->part[i] && !c->part[i]->deleted && c->part[i]->qos &&
		    qos_named(c, c->part[i]->qos) == q)
			return c->part[i];
	return NULL;
}

/* What all nodes have, or those of a partition. */
static void resources_of(const struct core *c, const struct part *p, uint64_t *v)
{
	struct bitset *all = bitset_new(c->node_count);

	for (uint32_t i = 0; i < c->node_count; i++)
		if (c->node[i])
			bitset_set(all, i);
	tres_of_nodes(c, p ? p->nodes : all, p, v);
	bitset_free(all);
}

void qos_follow_nodes(const struct core *c, struct qos *q)
{
	uint64_t *has;

	if (!(q->rec->flags & QOS_RELATIVE) || (q->relative_at > c->last_node_update && q->relative_gen == c->node_gen))
		return;
	/* Each start and end of a job is an update of nodes: those alone cost one walk over all nodes a second. */
	if (q->relative_at == c->now && q->relative_gen == c->node_gen)
		return;
	has = mem_zalloc(c->tres_count * sizeof(*has));
	resources_of(c, qos_part(c, q), has);
	for (int k = 0; k < LIMIT_COUNT; k++)
		for (uint32_t t = 0; q->limit[k] && t < c->tres_count; t++) {
			uint64_t hundredths = q->percent[k][t];

			if (hundredths != NO_LIMIT)
				q->limit[k][t] = (hundredths < 100 ? hundredths : 100) * has[t] / 100;
		}
	free(has);
	q->relative_at = c->now;
	q->relative_gen = c->node_gen;
}
