/* SPDX-License-Identifier: Apache-2.0
 *
 * Specialized cores: those that a node keeps for the system (CoreSpecCount,
 * CpuSpecList), and those that a job leaves alone by itself (--core-spec). */
#include "conf/spec_cores.h"
#include "slurmctld/core/state/records.h"

void core_spec_of_node(const struct node *n, struct bitset *set)
{
	if (n->conf)
		spec_cores_kept(n->conf, set);
}

void core_spec_of_job(const struct node *n, uint16_t core_spec, struct bitset *set)
{
	uint32_t want = core_spec & ~CORE_SPEC_THREAD, have;

	if (core_spec != NO_VAL16 && !want)
		return;         /* it may have them all */
	core_spec_of_node(n, set);
	if (core_spec == NO_VAL16)
		return;
	/* threads are kept free one by one where a core has several */
	if (core_spec & CORE_SPEC_THREAD && n->cpus > n->cores)
		return;
	have = bitset_count(set);
	if (want > have && n->conf)
		spec_cores_more(n->conf, want - have, set);
	for (; have > want; have--)     /* the job's number takes the place of the node's */
		bitset_clear(set, bitset_last(set));
}

uint16_t core_spec_cpus_left(const struct node *n)
{
	uint32_t per = n->cores && n->cpus > n->cores ? n->cpus / n->cores : 1, kept;
	struct bitset *set;

	if (!n->conf || (!n->conf->cpu_spec_list && !n->conf->core_spec_cnt))
		return n->cpus;
	set = bitset_new(n->cores);
	core_spec_of_node(n, set);
	kept = bitset_count(set) * per;
	bitset_free(set);
	return kept < n->cpus ? (uint16_t)(n->cpus - kept) : n->cpus;
}
