/* SPDX-License-Identifier: Apache-2.0
 *
 * See misses.h.  A request that is equal but for its size (same partitions, user,
 * features, gres, shape ...) is of one kind; of each kind a few sizes that failed
 * are kept, none of which covers another. */
#include "slurmctld/core/sched/misses.h"

#include "conf/topo.h"

void misses_clear(struct misses *m)
{
	m->round++;
}

static struct miss_size size_of(const struct job *j)
{
	return (struct miss_size){
		.nodes = j->min_nodes, .cpus = j->min_cpus, .tasks = j->num_tasks,
		/* the partition's own limit is part of the kind */
		.minutes = j->time_limit_min == NO_VAL ? 0 : j->time_limit_min,
	};
}

static bool at_least(const struct miss_size *a, const struct miss_size *b)
{
	return a->nodes >= b->nodes && a->cpus >= b->cpus && a->tasks >= b->tasks &&
		a->minutes >= b->minutes;
}

/* Somewhere it matters which nodes a job gets together. */
static bool network_matters(const struct core *c)
{
	for (uint32_t i = 0; i < c->topo_count; i++)
		if (c->topo[i]->kind != CONF_TOPO_FLAT)
			return true;
	return false;
}

/* 0: its size alone does not tell (the network has a say, or time). */
static uint64_t kind_of(const struct core *c, struct sched_group *g, const struct job *j)
{
	if (network_matters(c) || j->rare->het_job_id || j->rare->req_switch || j->rare->segment_size)
		return 0;
	if (g->kind)            /* its jobs are equal in all that counts here */
		return g->kind;
	g->kind = request_kind(c, j) ^ (uint64_t)(uintptr_t)g->queue * 31;
	if (job_str(j, JS_TRES_PER_JOB))        /* with more tasks its GPUs may lie on more nodes */
		g->kind ^= ((uint64_t)j->num_tasks << 32 ^ (uint64_t)j->min_nodes << 16 ^ j->min_cpus) * UINT64_C(0x9e3779b97f4a7c15);
	return g->kind;
}

static uint32_t slot_of(uint64_t kind)
{
	return (uint32_t)(kind >> 32 ^ kind) & (MISSES_KINDS - 1);
}

bool misses_cover(const struct core *c, const struct misses *m, struct sched_group *g,
		  const struct job *j)
{
	uint64_t kind = kind_of(c, g, j);
	const struct miss_kind *k = &m->v[slot_of(kind)];
	struct miss_size s = size_of(j);

	if (!kind || k->kind != kind || k->round != m->round)
		return false;
	for (uint32_t i = 0; i < k->count; i++)
		if (at_least(&s, &k->size[i]) && s.nodes < k->size[i].other_part)
			return true;
	return false;
}

void misses_add(const struct core *c, struct misses *m, struct sched_group *g,
		const struct job *j)
{
	uint64_t kind = kind_of(c, g, j);
	struct miss_kind *k = &m->v[slot_of(kind)];
	struct miss_size s = size_of(j);
	uint32_t n = 0;

	if (!kind || queue_is_withheld(g->queue))
		return;
	s.other_part = UINT32_MAX;
	for (uint32_t i = 0; i < g->queue->part_count; i++)
		if (g->queue->part[i]->min_nodes > s.nodes && g->queue->part[i]->min_nodes < s.other_part)
			s.other_part = g->queue->part[i]->min_nodes;
	if (k->kind != kind || k->round != m->round)
		*k = (struct miss_kind){.kind = kind, .round = m->round};
	for (uint32_t i = 0; i < k->count; i++)
		if (!at_least(&k->size[i], &s))
			k->size[n++] = k->size[i];
	/* full: the newest replaces the last, which is as good as any */
	if (n == MISSES_EACH)
		n--;
	k->size[n++] = s;
	k->count = n;
}
