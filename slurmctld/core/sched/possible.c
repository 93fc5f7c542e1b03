/* SPDX-License-Identifier: Apache-2.0
 *
 * Requests that were found possible: thousands of jobs ask for the same, and to find out means to
 * look at all nodes.  A request may be in one of a few places, so that two that are asked for in
 * turn do not displace each other. */
#include "slurmctld/core/place/place.h"
#include "slurmctld/core/sched/sched.h"

#define PLACES 8

static struct possible *places_of(struct core *c, uint64_t request)
{
	if (!c->possible)
		c->possible = mem_zalloc(POSSIBLE_NOTED * sizeof(*c->possible));
	return &c->possible[request % (POSSIBLE_NOTED / PLACES) * PLACES];
}

bool possible_known(struct core *c, const struct job *j, const struct part *p)
{
	uint64_t request = request_hash(c, j);
	const struct possible *k = places_of(c, request);

	for (uint32_t i = 0; i < PLACES; i++)
		if (k[i].request == request && k[i].part == p && k[i].part_gen == p->gen &&
		    k[i].node_gen == c->node_gen)
			return true;
	return false;
}

void possible_note(struct core *c, const struct job *j, const struct part *p)
{
	uint64_t request = request_hash(c, j);
	struct possible *k = places_of(c, request);

	memmove(k + 1, k, (PLACES - 1) * sizeof(*k));   /* the oldest goes */
	k[0] = (struct possible){ request, p, p->gen, c->node_gen };
}
