/* SPDX-License-Identifier: Apache-2.0
 *
 * Between the ways to choose nodes: what one attempt has and still wants. */
#ifndef SLURMCTLD_CORE_SCHED_CHOOSE_I_H
#define SLURMCTLD_CORE_SCHED_CHOOSE_I_H

#include "conf/topo.h"
#include "slurmctld/core/place/offer.h"

struct attempt {
	struct core *c;
	struct requirements *r;
	struct cand *cand;
	enum fit_view view;
	struct bitset *taken;
	uint32_t taken_count;
	uint32_t want_nodes;            /* tried with; r's, or fewer */
	int64_t rem_cpus, rem_max, rem_nodes, rem_min, nodes_left;
	struct offers *of;              /* NULL: it asks for no gres */
	uint64_t *gres_left;            /* of each kind, what the whole job still wants */
	uint64_t tasks_left;
	bool first;                     /* cores near the devices, or none */
	struct bitset *gone;            /* nodes to try without from now on */
	struct bitset *give_up;         /* nodes to try without; NULL none in particular */
	uint32_t dropped;               /* nodes left out one by one, for their size */
	uint32_t shrunk;                /* how often want_nodes was lowered */
	bool largest_first;             /* nodes come by size, not as they stand */
	const struct conf_resource *per_node;   /* of which each node needs units_each */
	uint64_t units_each;
	uint64_t *layer_left;           /* of each of core->layer, when there is such a resource */
	bool one_by_one;                /* some are taken or given up: neighbours differ */
};

void attempt_restart(struct attempt *a);
/* Restart, and take the nodes that the job insists on. */
bool attempt_begin(struct attempt *a);
/* Is what was taken enough to start, if not all that a range of nodes wants? */
bool attempt_good(const struct attempt *a);
/* Take a node, or not (false). */
bool attempt_take(struct attempt *a, uint32_t i);
bool attempt_done(const struct attempt *a);
/* Weight of a node, higher for those that are off. */
uint64_t attempt_weight(const struct attempt *a, uint32_t i);
/* Are so many nodes and CPUs enough for what is left? */
bool attempt_enough(const struct attempt *a, uint64_t nodes, uint64_t cpus);
struct bitset *attempt_set(struct attempt *a);  /* empty, in scratch */
struct bitset *attempt_usable(struct attempt *a);       /* the nodes that have something for the job, in scratch */

static inline bool attempt_wants_more(const struct attempt *a)
{
	return a->nodes_left > 0 && !attempt_done(a);
}

/* All that the whole job still needs is on this one node. */
static inline bool job_gres_on(const struct attempt *a, uint32_t i)
{
	for (uint32_t k = 0; a->of && k < a->of->count; k++)
		if (a->gres_left[k] > a->of->now[i]->gres[k].units)
			return false;
	return true;
}

/* The last node from i on that is like it for this request (alike.c). */
static inline uint32_t stretch_last(const struct attempt *a, uint32_t i)
{
	return a->one_by_one ? i : a->cand[i].last;
}

/* Most jobs need few nodes: the best is searched for so often, then the rest is sorted. */
#define SEARCHES_MOST 8

/* What some nodes would give together.  Begins as zeros. */
struct tally {
	uint64_t nodes, cpus;
	uint64_t *units;                /* of each kind of gres, in scratch */
};
void tally_add(const struct attempt *a, struct tally *t, uint32_t node);
/* Is that enough for what is left, gres too? */
bool tally_enough(const struct attempt *a, const struct tally *t);
/* Have these nodes the gres that the job wants in all? */
bool attempt_gres_among(const struct attempt *a, const struct bitset *nodes);

/* Nodes of a set by weight, in classes: those of the lower weights are all
 * taken before any of a higher one. */
struct by_weight {
	struct bitset *best;            /* classes looked at so far */
	struct bitset *lower;           /* all of them but the last; NULL one was enough */
	bool enough;                    /* they can do */
	bool least;                     /* set by the caller: no further class than it takes to start */
};
/* Required nodes, which are taken already, are not among them. */
void attempt_by_weight(struct attempt *a, const struct bitset *from, struct by_weight *w);
/* Take nodes of set in order, those among the others if given; true: done. */
bool attempt_take_set(struct attempt *a, const struct bitset *set, const struct bitset *among);

/* Required nodes are taken and more is wanted.  False: not like this; whether
 * what was taken is enough is for the caller to see. */
void choose_runs(struct attempt *a);
bool choose_tree(struct attempt *a, const struct topo *t);
bool choose_dragonfly(struct attempt *a, const struct topo *t);
bool choose_block(struct attempt *a, const struct topo *t);
bool choose_cells(struct attempt *a, const struct topo *t);     /* rings and toruses */
/* Do the largest nodes have enough together, as many as the job may have?  Else no attempt is worth its time.
 * cpus: what each node had before any was left out. */
bool largest_enough(const struct attempt *a, const uint32_t *cpus);
/* What makes a node large: CPUs, GPUs, or the tasks that its other gres are enough for. */
enum largest { MOST_CPUS, MOST_GPUS, MOST_FED };
/* A whole attempt with these nodes. */
bool choose_largest(struct attempt *a, const uint32_t *cpus, enum largest by);
/* Begin an attempt of last resort: the nodes that were left out have their CPUs again. */
bool largest_begin(struct attempt *a, const uint32_t *cpus);
/* The last resort for a job whose nodes must be neighbours.  Not for one with required nodes, counted features or segments. */
bool choose_row(struct attempt *a, const uint32_t *cpus);
/* Leaf switches with nodes of the set. */
uint32_t tree_leaves(const struct topo *t, const struct bitset *set);
/* The most nodes that the attempt could have on so many leaf switches. */
uint32_t tree_most_nodes(struct attempt *a, uint32_t leaves);

#endif
