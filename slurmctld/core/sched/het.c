/* SPDX-License-Identifier: Apache-2.0
 *
 * Heterogeneous jobs: all components are placed at once or none is, and no
 * node is in two of them.  The leader stands for the job in the queue. */
#include "conf/suboptions.h"
#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/sched/sched_i.h"

#define VAIN_TRIES 4            /* orders in a row in which no more components found nodes than before */

/* Who would come first in the queue chooses its nodes first. */
static bool component_precedes(const struct core *c, const struct job *a, const struct job *b)
{
	struct sched_key x = sched_component_key(c, a), y = sched_component_key(c, b);

	x.priority = a->priority;
	y.priority = b->priority;
	return sched_key_compare(&x, &y) < 0;
}

static void order_by_rank(const struct core *c, struct het *h)
{
	if (conf_sub_text(c->conf, CONF_SUB(schedulerparameters, bf_hetjob_prio)))
		return;                 /* they have one priority together */
	for (uint32_t i = 1; i < h->count; i++) {
		uint32_t k = h->order[i], at = i;

		for (; at && component_precedes(c, h->job[k], h->job[h->order[at - 1]]); at--)
			h->order[at] = h->order[at - 1];
		h->order[at] = k;
	}
}

void het_gather(struct core *c, struct job *leader, struct arena *mem, struct het *h)
{
	uint32_t n = 0;

	for (struct job *k = leader; k; k = k->ties->het_next)
		n++;
	h->count = n;
	h->job = arena_alloc(mem, n * sizeof(*h->job));
	h->pl = arena_zalloc(mem, n * sizeof(*h->pl));
	h->order = arena_alloc(mem, n * sizeof(*h->order));
	h->fellow = arena_alloc(mem, n * sizeof(*h->fellow));
	h->taken = arena_zalloc(mem, bitset_sizeof(c->node_count));
	bitset_init(h->taken, c->node_count);
	h->failed = 0;
	n = 0;
	for (struct job *k = leader; k; k = k->ties->het_next) {
		h->order[n] = n;
		h->job[n++] = k;
	}
	order_by_rank(c, h);
}

uint32_t het_component_barred(struct core *c, const struct job *k)
{
	struct part *part[JOB_PARTS_MAX];
	uint32_t wait = 0;

	for (uint32_t i = 0, n = job_parts(c, k, part, JOB_PARTS_MAX); i < n; i++) {
		wait = job_may_start_in_any(c, k, &part[i], 1, true);
		if (!wait || job_wait_is_planned(wait))
			return 0;
	}
	return wait;
}

/* Number of those placed, in the present order. */
static uint32_t place_in_order(struct core *c, struct het *h, het_try *one, void *arg)
{
	struct fellows before = { .v = h->fellow };

	bitset_clear_all(h->taken);
	c->placer->taken = h->taken;
	assoc_fellows_set(c, &before);
	while (before.count < h->count) {
		struct job *j = h->job[h->order[before.count]];
		struct placement *pl = &h->pl[h->order[before.count]];

		pl->tres = NULL;
		if (!one(c, j, pl, arg))
			break;
		for (uint32_t i = 0; i < pl->node_count; i++)
			bitset_set(h->taken, pl->share[i].node);
		before.v[before.count++] = (struct fellow){ j, pl->part, pl->tres, pl, request_limit_min(c, j, pl->part), 0 };
	}
	assoc_fellows_set(c, NULL);
	c->placer->taken = NULL;
	return before.count;
}

/* What one takes may be all that another could have: then that one chooses
 * before it.  A component that finds nothing though it chooses first ends it. */
bool het_place(struct core *c, struct het *h, het_try *one, void *arg)
{
	for (uint32_t tries = 0, most = 0, vain = 0; tries < h->count && vain < VAIN_TRIES; tries++) {
		uint32_t n = place_in_order(c, h, one, arg), k;

		if (n == h->count)
			return true;
		vain = n > most ? 0 : vain + 1;
		most = n > most ? n : most;
		k = h->failed = h->order[n];
		if (!n)
			return false;
		for (; n; n--)
			h->order[n] = h->order[n - 1];
		h->order[0] = k;
	}
	return false;
}
