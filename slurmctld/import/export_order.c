/* SPDX-License-Identifier: Apache-2.0
 *
 * A job keeps its nodes in the order in which it got them, also when a restart has numbered
 * them anew.  Stock reads what a job has on each node in the order of its own numbers. */
#include <stdlib.h>

#include "slurmctld/import/export_i.h"

/* Stock numbers dynamic nodes behind those of slurm.conf. */
static uint64_t place_of(const struct core *c, const struct job_share *s)
{
	return s->node + (c->node[s->node]->conf->state & NODE_STATE_DYNAMIC_NORM ? c->node_count : 0);
}

static int by_place(const void *a, const void *b, void *core)
{
	uint64_t x = place_of(core, a), y = place_of(core, b);

	return (x > y) - (x < y);
}

/* The shares are sorted, and still say where their cores were. */
static void cores_follow(const struct job_alloc *a, struct bitset **set)
{
	struct bitset *old = *set;
	uint32_t to = 0;

	if (!old || old->bits != a->cores->bits)
		return;
	*set = bitset_new(old->bits);
	for (const struct job_share *s = a->share; s < a->share + a->node_count; to += s++->cores)
		for (uint32_t k = 0; k < s->cores; k++)
			if (bitset_test(old, s->core_off + k))
				bitset_set(*set, to + k);
	bitset_free(old);
}

static void shares_sort(struct core *c, struct job_alloc *a)
{
	struct bitset *awaited = bitset_new(c->node_count);

	if (a->prolog) {
		bitset_foreach(i, a->prolog)
			bitset_set(awaited, a->share[i].node);
		bitset_clear_all(a->prolog);
	}
	qsort_r(a->share, a->node_count, sizeof *a->share, by_place, c);
	bitset_foreach(node, awaited)
		bitset_set(a->prolog, alloc_find(a, node));
	bitset_free(awaited);
}

void export_shares_sort(struct core *c, struct job *j)
{
	struct job_alloc *a = j->alloc;
	uint32_t off = 0;
	char *nodes;

	if (!a)
		return;
	shares_sort(c, a);
	cores_follow(a, &a->cores);
	cores_follow(a, &a->cores_step);
	for (struct step *s = j->steps; s; s = s->next)
		cores_follow(a, &s->cores);
	for (uint32_t i = 0; i < a->node_count; off += a->share[i++].cores)
		a->share[i].core_off = off;
	nodes = job_nodes_text(c, j);
	job_str_set(j, JS_NODES, nodes);
	free(nodes);
}
