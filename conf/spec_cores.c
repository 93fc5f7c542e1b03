/* SPDX-License-Identifier: Apache-2.0
 *
 * Which cores a node keeps for the system: controller and node daemon have to
 * choose the same ones, so both ask here.  No state, nothing is read. */
#include "conf/spec_cores.h"

#include <stdlib.h>

static uint32_t cores_of(const struct conf_node *n)
{
	uint32_t cores = (uint32_t)n->sockets * n->cores;

	return cores ? cores : n->cpus;
}

/* CPUs are counted by thread only where the node has more of them than cores. */
static uint32_t cpus_per_core(const struct conf_node *n)
{
	uint32_t cores = cores_of(n);

	return cores && n->cpus > cores ? n->cpus / cores : 1;
}

/* The last core of each socket first, beginning with the last socket; with spec_cores_first the other way round. */
void spec_cores_more(const struct conf_node *n, uint32_t count, struct bitset *set)
{
	for (uint32_t core = n->cores; core-- > 0 && count; )
		for (uint32_t s = n->sockets; s-- > 0 && count; ) {
			uint32_t k = s * n->cores + core;

			if (n->spec_cores_first)
				k = cores_of(n) - 1 - k;
			if (k >= set->bits || bitset_test(set, k))
				continue;
			bitset_set(set, k);
			count--;
		}
}

void spec_cores_kept(const struct conf_node *n, struct bitset *set)
{
	uint32_t per = cpus_per_core(n);
	struct bitset *cpus;

	if (!n->cpu_spec_list) {
		spec_cores_more(n, n->core_spec_cnt, set);
		return;
	}
	cpus = bitset_new(n->cpus);
	/* The parser has dropped a list that does not fit. */
	if (bitset_from_ranges(cpus, n->cpu_spec_list))
		bitset_foreach(k, cpus)
			bitset_set(set, k / per);
	bitset_free(cpus);
}

char *spec_cores_cpus(const struct conf_node *n)
{
	uint32_t per = cpus_per_core(n);
	struct bitset *cores, *cpus;
	char *text;

	if (!n->cpu_spec_list && !n->core_spec_cnt)
		return NULL;
	cores = bitset_new(cores_of(n));
	cpus = bitset_new(cores->bits * per);
	spec_cores_kept(n, cores);
	bitset_foreach(k, cores)
		bitset_set_range(cpus, k * per, k * per + per - 1);
	text = bitset_to_ranges(cpus);
	bitset_free(cpus);
	bitset_free(cores);
	return text;
}
