/* SPDX-License-Identifier: Apache-2.0
 *
 * A job keeps its nodes in the order in which it got them, also when a restart has numbered
 * them anew.  Stock reads what a job has on each node in the order of the numbers. */
#include <stdlib.h>

#include "slurmctld/import/export_i.h"

static int by_node(const void *a, const void *b)
{
	const struct job_share *x = a, *y = b;

	return (x->node > y->node) - (x->node < y->node);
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

static void prolog_sort(struct job_alloc *a)
{
	struct bitset *old = a->prolog;

	a->prolog = bitset_new(a->node_count);
	bitset_foreach(i, old)
		bitset_set(a->prolog, bitset_count_below(a->nodes, a->share[i].node));
	bitset_free(old);
}

void export_shares_sort(struct core *c, struct job *j)
{
	struct job_alloc *a = j->alloc;
	uint32_t off = 0;
	char *nodes;

	if (!a)
		return;
	if (a->prolog)
		prolog_sort(a);
	qsort(a->share, a->node_count, sizeof *a->share, by_node);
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
