/* SPDX-License-Identifier: Apache-2.0
 *
 * What a step used, as its nodes report it bit by bit.  Sums are added; of the largest and the
 * smallest the node and task that they belong to are kept.  A number that nobody measured is all
 * ones. */
#include <stdlib.h>

#include "slurmctld/core/state/records.h"
#include "wire/cpu_freq.h"
#include "wire/proto/base.h"

#define UNKNOWN UINT64_MAX

/* The sum and the memory that its arrays are in. */
struct usage {
	struct jobacctinfo sum;         /* first member */
	struct arena mem;
};

struct side {
	uint64_t *max, *max_node, *max_task, *min, *min_node, *min_task, *tot;
	uint32_t count;
};

static uint32_t usage_least(uint32_t a, uint32_t b)
{
	return a < b ? a : b;
}

#define SIDE(dir) \
static struct side side_##dir(const struct jobacctinfo *u) \
{ \
	struct side s = { u->tres_usage_##dir##_max, u->tres_usage_##dir##_max_nodeid, \
			  u->tres_usage_##dir##_max_taskid, u->tres_usage_##dir##_min, \
			  u->tres_usage_##dir##_min_nodeid, u->tres_usage_##dir##_min_taskid, \
			  u->tres_usage_##dir##_tot, u->dir##_max_count }; \
\
	/* whoever sent it chose the lengths */ \
	s.count = usage_least(s.count, u->dir##_max_nodeid_count); \
	s.count = usage_least(s.count, u->dir##_max_taskid_count); \
	s.count = usage_least(s.count, u->dir##_min_count); \
	s.count = usage_least(s.count, u->dir##_min_nodeid_count); \
	s.count = usage_least(s.count, u->dir##_min_taskid_count); \
	s.count = usage_least(s.count, u->dir##_tot_count); \
	s.count = usage_least(s.count, u->tres_ids_count); \
	return s; \
}
SIDE(in)
SIDE(out)

static void side_add(struct side *to, uint32_t i, const struct side *from, uint32_t k)
{
	if (from->max[k] != UNKNOWN && (to->max[i] == UNKNOWN || from->max[k] > to->max[i])) {
		to->max[i] = from->max[k];
		to->max_node[i] = from->max_node[k];
		to->max_task[i] = from->max_task[k];
	}
	if (from->min[k] != UNKNOWN && (to->min[i] == UNKNOWN || from->min[k] < to->min[i])) {
		to->min[i] = from->min[k];
		to->min_node[i] = from->min_node[k];
		to->min_task[i] = from->min_task[k];
	}
	if (from->tot[k] != UNKNOWN)
		to->tot[i] = to->tot[i] == UNKNOWN ? from->tot[k] : to->tot[i] + from->tot[k];
}

/* Each daemon has its own order of kinds. */
static void side_merge(const struct jobacctinfo *sum, struct side to,
		       const struct jobacctinfo *more, struct side from)
{
	for (uint32_t i = 0; i < to.count; i++)
		for (uint32_t k = 0; k < from.count; k++)
			if (sum->tres_ids[i] == more->tres_ids[k])
				side_add(&to, i, &from, k);
}

static void cpu_add(uint64_t *sec, uint32_t *usec, uint64_t more_sec, uint32_t more_usec)
{
	uint64_t all = (uint64_t)*usec + more_usec;

	*sec += more_sec + all / 1000000;
	*usec = (uint32_t)(all % 1000000);
}

void step_usage_add(struct jobacctinfo **usage, const struct jobacctinfo *more)
{
	struct jobacctinfo *sum = *usage;
	struct usage *u;

	if (!more->present)
		return;
	if (!sum) {
		u = mem_zalloc(sizeof(*u));
		wire_copy(&jobacctinfo_desc, &u->sum, more, &u->mem);
		*usage = &u->sum;
		return;
	}
	cpu_add(&sum->user_cpu_sec, &sum->user_cpu_usec, more->user_cpu_sec, more->user_cpu_usec);
	cpu_add(&sum->sys_cpu_sec, &sum->sys_cpu_usec, more->sys_cpu_sec, more->sys_cpu_usec);
	sum->act_cpufreq = cpu_freq_sum(sum->act_cpufreq, more->act_cpufreq);
	if (more->energy_consumed != NO_VAL64)
		sum->energy_consumed = sum->energy_consumed == NO_VAL64 ? more->energy_consumed :
			sum->energy_consumed + more->energy_consumed;
	side_merge(sum, side_in(sum), more, side_in(more));
	side_merge(sum, side_out(sum), more, side_out(more));
}

void step_usage_free(struct jobacctinfo **usage)
{
	struct usage *u = (struct usage *)*usage;

	if (!u)
		return;
	arena_fini(&u->mem);
	free(u);
	*usage = NULL;
}
