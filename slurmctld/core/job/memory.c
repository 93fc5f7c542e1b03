/* SPDX-License-Identifier: Apache-2.0
 *
 * Memory of jobs that ask for none: the default of their partition, also when that changes while
 * they wait. */
#include <stdlib.h>

#include "slurmctld/core/job/jobs.h"
#include "slurmctld/core/place/place.h"

static uint64_t memory_default(const struct core *c, const struct part *p)
{
	uint64_t mem = mem_default(c, p);

	return mem == MEM_PER_CPU ? 0 : mem;
}

void job_memory_follow(struct core *c, const struct part *p, uint64_t was)
{
	uint64_t now = memory_default(c, p);

	was = was == MEM_PER_CPU ? 0 : was;
	for (struct job *j = now == was ? NULL : c->job_first; j; j = j->next) {
		if (!job_is_pending(j) || j->part != p || j->bitflags & JOB_MEM_SET || j->pn_min_memory != was)
			continue;
		mem_limit_undo(j);
		j->pn_min_memory = now;
		mem_limit_apply(c, p, j);
		job_note_tres(c, j);
		job_dirty(c, j);
		if (j->listed)
			sched_job_changed(c, j);
	}
}

uint64_t *job_memory_defaults(const struct core *c)
{
	uint64_t *v = mem_alloc((c->part_count + 1) * sizeof(*v));

	for (uint32_t i = 0; i < c->part_count; i++)
		v[i] = mem_default(c, c->part[i]);
	return v;
}

void job_memory_follow_all(struct core *c, uint64_t *was, uint32_t count)
{
	for (uint32_t i = 0; i < count; i++)
		job_memory_follow(c, c->part[i], was[i]);
	free(was);
}
