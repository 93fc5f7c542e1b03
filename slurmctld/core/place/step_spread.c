/* SPDX-License-Identifier: Apache-2.0
 *
 * A step with a task for each core of a node runs on all cores that its job has there.  It pays for threads, and holds
 * only the cores that these fill: so a second step like it finds room beside it.  Other steps wait.  All that is as in Slurm. */
#include "slurmctld/core/place/step_i.h"
#include "slurmctld/core/place/steps.h"

/* Is the core near one of these devices, which may be none? */
static bool is_near(const struct core *c, const struct node *n, const uint64_t *devs, uint32_t core)
{
	bool none = true;

	for (uint32_t t = 0; devs && t < c->gres_type_count; t++)
		for (uint64_t left = devs[t]; left; left &= left - 1) {
			const struct bitset *near = gres_device_cores(n, t, bits_first(left));

			if (!near || bitset_test(near, core))
				return true;
			none = false;
		}
	return none;
}

/* The job's share of the step's node i, if the step runs on all of it; else NULL. */
static const struct job_share *spread_share(const struct core *c, const struct job *j, const struct step *s, uint32_t i)
{
	const struct node *n = c->node[s->node[i]];
	uint32_t k = s->tasks && s->tasks[i] == n->cores ? alloc_find(j->alloc, n->index) : UINT32_MAX;
	const struct job_share *here = k == UINT32_MAX ? NULL : &j->alloc->share[k];

	for (uint32_t core = 0; here && s->devs && j->bitflags & GRES_ENFORCE_BIND && core < here->cores; core++)
		if (bitset_test(j->alloc->cores, here->core_off + core) && !is_near(c, n, s->devs[i], core))
			return NULL;
	return here;
}

void step_cores_spread(const struct core *c, const struct job *j, const struct step *s, struct bitset *cores)
{
	for (uint32_t i = 0; cores && i < s->node_count; i++) {
		const struct job_share *here = spread_share(c, j, s, i);

		for (uint32_t core = 0; here && core < here->cores; core++)
			if (bitset_test(j->alloc->cores, here->core_off + core))
				bitset_set(cores, here->core_off + core);
	}
}

bool step_meets_spread(struct step_req *q, uint32_t k)
{
	const struct job_share *here = &q->alloc->share[k];
	struct bitset *nodes;

	if (q->overlap || here->cpus <= here->cores)    /* without spare threads a step holds what it runs on */
		return false;
	if (!q->spread) {
		q->spread = nodes = arena_alloc(q->mem, bitset_sizeof(q->c->node_count));
		bitset_init(nodes, q->c->node_count);
		for (const struct step *s = q->job->steps; s; s = s->next)
			for (uint32_t i = 0; !s->overlap && i < s->node_count; i++)
				if (spread_share(q->c, q->job, s, i))
					bitset_set(nodes, s->node[i]);
	}
	return bitset_test(q->spread, here->node) && bitset_count_range(q->alloc->cores_step, here->core_off, here->cores);
}
