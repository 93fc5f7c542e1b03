/* SPDX-License-Identifier: Apache-2.0
 *
 * What did not fit in this round: who asks for the same or more, for as long or
 * longer, need not be tried. */
#ifndef SLURMCTLD_CORE_SCHED_MISSES_H
#define SLURMCTLD_CORE_SCHED_MISSES_H

#include "slurmctld/core/sched/sched_i.h"

#define MISSES_KINDS 1024       /* remembered at a time; a power of two */
#define MISSES_EACH  8          /* sizes of one kind */

struct miss_size {
	uint32_t nodes, cpus, tasks, minutes;
	uint32_t other_part;    /* from so many nodes on the MinNodes of a further partition is met */
};
struct misses {
	struct miss_kind {
		uint64_t kind;
		uint32_t round, count;
		struct miss_size size[MISSES_EACH];
	} v[MISSES_KINDS];
	uint32_t round;
};

/* Something may have become free: forget all. */
void misses_clear(struct misses *m);
/* Is it hopeless to try this job? */
bool misses_cover(const struct core *c, const struct misses *m, struct sched_group *g,
		  const struct job *j);
/* This job found no place now. */
void misses_add(const struct core *c, struct misses *m, struct sched_group *g,
		const struct job *j);

#endif
