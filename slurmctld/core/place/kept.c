/* SPDX-License-Identifier: Apache-2.0
 *
 * What must be free on its nodes for a job to start there later.  That can be more than the job
 * takes: it uses one thread of each core, or a node counts only with room for --mincpus or for all
 * of --ntasks-per-node. */
#include "slurmctld/core/place/node_view.h"
#include "slurmctld/core/place/offer.h"

static uint32_t round_up(uint32_t n, uint32_t unit)
{
	return (n + unit - 1) / unit * unit;
}

/* A node without room for so many tasks is of no use to the request. */
static uint32_t tasks_least(const struct requirements *r)
{
	return r->overcommit ? 1 : r->tpn ? r->tpn : r->tps ? r->tps : r->tpcore ? r->tpcore : 1;
}

/* The CPUs of each node, counted as the request counts them, in kept[].cpus. */
static void cpus_count(const struct core *c, const struct requirements *r, const struct placement *p,
		       struct share_kept *kept)
{
	uint32_t sum = 0;

	for (uint32_t i = 0; i < p->node_count; i++) {
		uint32_t tasks = r->overcommit || p->share[i].tasks < tasks_least(r) ? tasks_least(r) : p->share[i].tasks;

		kept[i].cpus = tasks * r->cpt > r->pn_cpus ? tasks * r->cpt : round_up(r->pn_cpus, r->cpt);
		sum += kept[i].cpus;
	}
	for (uint32_t i = 0; i < p->node_count && sum < r->min_cpus && !r->overcommit; i++) {
		uint32_t seen = c->placer->cand[p->share[i].node].cpus;
		uint32_t more = seen > kept[i].cpus ? seen - kept[i].cpus : 0;

		more = more < r->min_cpus - sum ? more : round_up(r->min_cpus - sum, r->cpt);
		kept[i].cpus += more;
		sum += more;
	}
}

/* Where devices and CPUs decide about each other, the numbers that the job takes do not say what it needs. */
static bool needs_node(const struct requirements *r, const struct offers *of, const struct placement *p,
		       const struct job_share *s)
{
	if (!of)
		return false;
	return of->tasks_per_gpu || r->tpcore || s->tasks < tasks_least(r) || r->pn_cpus > tasks_least(r) * r->cpt ||
		(p->node_count > 1 && of->job_cpus);
}

const struct share_kept *kept_for(const struct core *c, const struct requirements *r, const struct offers *of,
				  const struct placement *p, struct arena *mem)
{
	struct share_kept *kept = arena_zalloc(mem, (p->node_count + 1) * sizeof(*kept));

	cpus_count(c, r, p, kept);
	for (uint32_t i = 0; i < p->node_count; i++) {
		const struct job_share *s = &p->share[i];
		const struct node *n = c->node[s->node];
		uint32_t cores = cores_for_cpus(r, n, kept[i].cpus), taken = share_cores(s, p->cores);
		uint64_t mb = r->mem_counts && r->mem_per_cpu && !r->mem_by_gres ? r->mem * cpus_charged(r, n, kept[i].cpus) : 0;

		cores = cores > taken ? cores : taken;
		mb = mb < node_memory(n) ? mb : node_memory(n);
		kept[i].cpus = cores >= n->cores || r->whole || needs_node(r, of, p, s) ? n->cpus : cores * node_tpc(n);
		kept[i].mem_mb = mb > s->mem_mb ? mb : s->mem_mb;
	}
	return kept;
}
