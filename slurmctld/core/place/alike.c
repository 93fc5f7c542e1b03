/* SPDX-License-Identifier: Apache-2.0
 *
 * Which nodes take work now, and which are like their neighbour.  Most nodes of a machine
 * are: bought together and idle, or used by the same job.  A request that has seen the
 * first of a stretch of them has seen them all (fit.c). */
#include "slurmctld/core/place/place.h"

/* Nothing that a job could ask for tells them apart.  Those of one line of slurm.conf
 * have the same words; what was registered or changed since is compared. */
static bool made_alike(const struct node *a, const struct node *b)
{
	return a->conf && b->conf && a->conf->line && a->conf->line == b->conf->line &&
	       a->conf->file == b->conf->file && !a->conf->restricted_cores_per_gpu &&
	       a->cpus == b->cpus && a->sockets == b->sockets &&
	       a->cores_per_socket == b->cores_per_socket && a->threads == b->threads &&
	       a->cores == b->cores && a->real_memory_mb == b->real_memory_mb &&
	       a->mem_spec_limit_mb == b->mem_spec_limit_mb && a->tmp_disk_mb == b->tmp_disk_mb &&
	       a->weight == b->weight && !((a->state ^ b->state) & (NODE_STATE_POWERED_DOWN | NODE_STATE_POWERING_UP));
}

static bool shared_alike(const struct node *a, const struct node *b)
{
	if (!a->sharing_jobs || !b->sharing_jobs)
		return a->sharing_jobs == b->sharing_jobs;
	return a->sharing_part != NO_VAL && a->sharing_part == b->sharing_part && a->core_sharers && b->core_sharers &&
	       !memcmp(a->core_sharers, b->core_sharers, a->cores * sizeof(*a->core_sharers));
}

/* As much of both is in use, in the same places. */
static bool used_alike(const struct core *c, const struct node *a, const struct node *b)
{
	return shared_alike(a, b) && a->cpus_alloc == b->cpus_alloc &&
	       a->mem_alloc_mb == b->mem_alloc_mb && a->run_jobs == b->run_jobs && a->leaving == b->leaving &&
	       a->comp_jobs == b->comp_jobs && a->apart_jobs == b->apart_jobs && a->owner_uid == b->owner_uid &&
	       streq(a->mcs_label, b->mcs_label) && bitset_equal(a->cores_used, b->cores_used) &&
	       node_gres_alike(c, a, b);
}

static void alike_note(struct core *c, uint32_t i)
{
	const struct node *a = i ? c->node[i - 1] : NULL, *b = i < c->node_count ? c->node[i] : NULL;
	struct placer *s = c->placer;
	bool made = a && b && made_alike(a, b);

	bitset_clear(s->twins, i);
	bitset_clear(s->alike, i);
	if (made)
		bitset_set(s->twins, i);
	if (made && used_alike(c, a, b))
		bitset_set(s->alike, i);
}

/* Jobs that share cores count their CPUs each, so the sum may reach the node's while some cores are nobody's. */
static bool has_free_core(const struct node *n)
{
	for (uint32_t k = 0; n->sharing_jobs && n->core_sharers && k < n->cores; k++)
		if (!n->core_sharers[k] && !bitset_test(n->cores_used, k))
			return true;
	return n->cpus_alloc < n->cpus;
}

static bool has_gres(const struct core *c, const struct node *n)
{
	for (uint32_t t = 0; t < c->gres_type_count; t++)
		if (n->gres[t].total)
			return true;
	return n->devices && n->devices->place_count;
}

static void node_look(struct core *c, uint32_t i)
{
	const struct node *n = c->node[i];
	struct placer *s = c->placer;

	bitset_clear(s->usable, i);
	bitset_clear(s->open, i);
	bitset_clear(s->idle, i);
	(n && has_gres(c, n) ? bitset_clear : bitset_set)(s->no_gres, i);
	if (!n || !node_usable(n))
		return;
	bitset_set(s->usable, i);
	if (has_free_core(n))
		bitset_set(s->open, i);
	if (n->cpus && !n->cpus_alloc)
		bitset_set(s->idle, i);
}

static void look_again(struct core *c, uint32_t i)
{
	node_look(c, i);
	alike_note(c, i);
	alike_note(c, i + 1);
	bitset_clear(c->touched, i);
}

void fit_started(struct core *c, const struct placement *p)
{
	for (uint32_t k = 0; k < p->node_count && c->placer->usable_valid; k++) {
		uint32_t i = p->share[k].node;

		look_again(c, i);
	}
}

/* With every pass, so that its cost must not be that of all nodes. */
void fit_prepare(struct core *c)
{
	struct placer *s = c->placer;

	if (s->usable_valid)
		return;
	for (uint32_t i = 0; i < c->node_count && !s->alike_valid; i++) {
		node_look(c, i);
		alike_note(c, i);
	}
	if (!s->alike_valid)
		bitset_clear_all(c->touched);
	bitset_foreach(i, c->touched)
		look_again(c, i);
	s->usable_valid = s->alike_valid = true;
}

const struct bitset *fit_open_nodes(struct core *c, const struct requirements *r)
{
	struct bitset *set;

	fit_prepare(c);
	if (r->rows >= 2)       /* it may run on CPUs that others have */
		return r->cand;
	set = arena_alloc(&c->placer->mem, bitset_sizeof(c->node_count));
	bitset_init(set, c->node_count);
	bitset_copy(set, r->cand);
	bitset_and(set, c->placer->open);
	return set;
}
