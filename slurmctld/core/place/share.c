/* SPDX-License-Identifier: Apache-2.0
 *
 * Nodes whose cores several jobs use at once (OverSubscribe).  A node's
 * cores_used holds the cores of jobs that do not share; this adds the others:
 * to a job that does not share all of them are taken, to one that shares those
 * that are used by as many jobs as its partition allows, and at first those
 * of sharing jobs in other partitions. */
#include <stdlib.h>

#include "slurmctld/core/place/place.h"
#include "slurmctld/core/state/resv.h"

#define CORES_MAX 4096

/* A running job's share of one node; next: of the same node. */
struct share_link {
	const struct job *job;
	const struct job_share *share;
	uint32_t node, next;
};

void links_add(struct placer *s, struct holder *h)
{
	const struct job_alloc *a = h->job->alloc;

	h->link_first = s->link_count + 1;
	h->links = 0;
	if (a && a->node_count && bitset_last(a->nodes) >= s->links_nodes)
		s->links_valid = false;
	if (!a || !s->links_valid)
		return;
	if (s->link_count + a->node_count >= s->link_cap) {
		s->link_cap = 2 * (s->link_count + a->node_count) + 1;
		s->link = mem_realloc(s->link, s->link_cap * sizeof(*s->link));
	}
	for (; h->links < a->node_count; h->links++) {
		uint32_t node = a->share[h->links].node;

		s->link[++s->link_count] = (struct share_link){h->job, &a->share[h->links], node, s->link_head[node]};
		s->link_head[node] = s->link_count;
	}
}

void links_remove(struct placer *s, const struct holder *h)
{
	for (uint32_t i = h->link_first; s->links_valid && i < h->link_first + h->links; i++) {
		uint32_t *at = &s->link_head[s->link[i].node];

		while (*at != i)
			at = &s->link[*at].next;
		*at = s->link[i].next;
	}
	s->links_gone += h->links;
	s->links_valid &= s->links_gone <= s->link_count / 2;
}

/* Who is where.  Made when somebody asks, and kept up until half of its places are those of jobs that went. */
static void links_build(struct core *c)
{
	struct placer *s = c->placer;

	if (s->links_valid && s->links_nodes == c->node_count)
		return;
	s->link_head = mem_realloc(s->link_head, (c->node_count + 1) * sizeof(uint32_t));
	memset(s->link_head, 0, (c->node_count + 1) * sizeof(uint32_t));
	s->link_count = s->links_gone = 0;
	s->links_nodes = c->node_count;
	s->links_valid = true;
	for (struct holder *e = s->holders; e; e = e->next)
		links_add(s, e);
}

/* The first link from i on whose job weighs on the node: a job that is ending has left the nodes that are clean. */
static uint32_t link_from(const struct placer *s, uint32_t i)
{
	while (i && !s->link[i].job->alloc->counted && !bitset_test(s->link[i].job->alloc->completing, s->link[i].node))
		i = s->link[i].next;
	return i;
}

#define links_foreach(i, s, n) \
	for (uint32_t i = link_from(s, (s)->link_head[(n)->index]); i; i = link_from(s, (s)->link[i].next))

bool share_crosses_parts(const struct core *c, const struct requirements *r)
{
	return r->share && r->rows > 1 && !c->conf->preemptmode && !c->conf->preempttype;
}

static void add_job(struct placer *s, const struct requirements *r, const struct job *j,
		    const struct job_share *sh)
{
	bool same = j->part == r->part && r->share;

	if (!same && s->across_parts)
		return;
	for (uint32_t k = 0; k < sh->cores && k < CORES_MAX; k++) {
		if (!bitset_test(j->alloc->cores, sh->core_off + k))
			continue;
		s->met_other_part |= !same;
		if (!same || ++s->share_count[k] >= r->rows)
			bitset_set(s->share_used, k);
	}
}

const struct bitset *share_view(struct core *c, const struct requirements *r, const struct node *n)
{
	struct placer *s = c->placer;

	if (!n->sharing_jobs)
		return n->cores_used;
	if (!s->share_used || s->share_used->bits < n->cores) {
		bitset_free(s->share_used);
		s->share_used = bitset_new(CORES_MAX);
		s->share_count = mem_realloc(s->share_count, CORES_MAX * sizeof(*s->share_count));
	}
	bitset_clear_all(s->share_used);
	memset(s->share_count, 0, (n->cores < CORES_MAX ? n->cores : CORES_MAX) * sizeof(*s->share_count));
	bitset_foreach(k, n->cores_used)
		bitset_set(s->share_used, k);
	links_build(c);
	links_foreach(i, s, n) {
		const struct job *k = s->link[i].job;

		if (job_base(k) == JOB_SUSPENDED && k->bitflags & JOB_STOPPED_FOR_GOOD)         /* the job's cores are free meanwhile */
			continue;
		if (job_shares(k) && !(r->sharer_key && k->alloc->open_to == r->sharer_key) && !gone_in_trial(s, k->alloc))
			add_job(s, r, k, s->link[i].share);
	}
	return s->share_used;
}

bool share_mixed(struct core *c, const struct requirements *r, const struct node *n)
{
	struct placer *s = c->placer;

	if (r->mixes)
		return n->apart_jobs;
	if (!n->sharing_jobs)
		return false;
	links_build(c);
	links_foreach(i, s, n) {
		const struct job *j = s->link[i].job;

		if (j->alloc->shares && !j->alloc->yields_cores && j->part != r->part)
			return true;
	}
	return false;
}

static int id_cmp(const void *a, const void *b)
{
	uint32_t x = *(const uint32_t *)a, y = *(const uint32_t *)b;

	return (x > y) - (x < y);
}

uint32_t share_jobs(struct core *c, const struct node *n, struct arena *mem, uint32_t **id)
{
	struct placer *s = c->placer;
	uint32_t count = 0;

	links_build(c);
	for (uint32_t i = s->link_head[n->index]; i; i = s->link[i].next)
		count++;
	*id = arena_alloc(mem, (count + 1) * sizeof(**id));
	count = 0;
	for (uint32_t i = s->link_head[n->index]; i; i = s->link[i].next)
		(*id)[count++] = s->link[i].job->id;
	if (count)
		qsort(*id, count, sizeof(**id), id_cmp);
	return count;
}

struct job *share_job(const struct core *c, uint32_t id, const struct node *n)
{
	struct job *j = job_find(c, id);

	return j && j->alloc && bitset_test(j->alloc->nodes, n->index) ? j : NULL;
}

bool share_only_user(struct core *c, const struct node *n, uint32_t uid)
{
	struct placer *s = c->placer;

	links_build(c);
	links_foreach(i, s, n)
		if (s->link[i].job->uid != uid)
			return false;
	return true;
}

bool share_job_shuts(struct core *c, const struct requirements *r, const struct job *k)
{
	return (k->uid != r->uid && (r->whole_user || job_owns(k))) || !mcs_may_meet(c, r->job, k);
}

bool share_stayer_shuts(struct core *c, const struct requirements *r, const struct node *n)
{
	struct placer *s = c->placer;

	links_build(c);
	links_foreach(i, s, n) {
		const struct job *k = s->link[i].job;

		if (gone_in_trial(s, k->alloc) && k->alloc->gone_whole)
			continue;
		if (r->alone || share_job_shuts(c, r, k))
			return true;
	}
	return false;
}

const uint64_t *share_resv_gres(struct core *c, const struct resv *v, const struct node *n)
{
	struct placer *s = c->placer;
	uint64_t *units = arena_zalloc(&s->mem, (c->gres_type_count + 1) * sizeof(*units));

	links_build(c);
	links_foreach(i, s, n) {
		const uint64_t *has = s->link[i].share->gres;
		const struct job *k = s->link[i].job;

		if (!has || resv_of_job(c, k) != v || (gone_in_trial(s, k->alloc) && k->alloc->gone_whole))
			continue;
		for (uint32_t t = 0; t < c->gres_type_count; t++)
			units[t] += has[t];
	}
	return units;
}

struct bitset *share_part_cores(struct core *c, const struct part *p, const struct node *n, uint32_t kept_key)
{
	struct placer *s = c->placer;
	struct bitset *set = arena_zalloc(&s->mem, bitset_sizeof(n->cores));

	bitset_init(set, n->cores);
	links_build(c);
	links_foreach(i, s, n) {
		const struct job_share *sh = s->link[i].share;
		const struct job_alloc *a = s->link[i].job->alloc;
		bool yields = a->yields_cores && !a->shares_cores && !(kept_key && a->closed_to == kept_key);

		if (!s->link[i].job->part || s->link[i].job->part->index != p->index || yields || gone_in_trial(s, a))
			continue;
		for (uint32_t k = 0; k < sh->cores && k < n->cores; k++)
			if (bitset_test(a->cores, sh->core_off + k))
				bitset_set(set, k);
	}
	return set;
}

/* Would the job's cores and those of others, from `first` on, be more than `most` CPUs?  Alone a job always has room. */
static bool is_beyond(const struct job_alloc *a, const struct job_share *sh, const struct node *n, const struct bitset *others,
		      uint32_t first, uint32_t count, uint32_t most)
{
	uint32_t theirs = bitset_count_range(others, first, count);
	uint32_t own = first + count <= sh->cores ? bitset_count_range(a->cores, sh->core_off + first, count) : 0;

	return theirs && own && (theirs + own) * node_tpc(n) > most;
}

bool share_part_has_room(struct core *c, const struct job *j)
{
	uint32_t of_node = j->part ? part_cpu_limit(c, j->part->max_cpus_per_node) : INFINITE;
	uint32_t of_socket = j->part ? part_cpu_limit(c, j->part->max_cpus_per_socket) : INFINITE;
	struct arena_mark before = arena_mark(&c->placer->mem);
	bool beyond = false;

	for (uint32_t i = 0; (of_node != INFINITE || of_socket != INFINITE) && i < j->alloc->node_count && !beyond; i++) {
		const struct job_share *sh = &j->alloc->share[i];
		const struct node *n = c->node[sh->node];
		const struct bitset *others = share_part_cores(c, j->part, n, 0);

		beyond = is_beyond(j->alloc, sh, n, others, 0, n->cores, of_node);
		for (uint32_t s = 0; s < n->sockets; s++)
			beyond |= is_beyond(j->alloc, sh, n, others, s * n->cores_per_socket, n->cores_per_socket, of_socket);
	}
	arena_back(&c->placer->mem, before);
	return !beyond;
}
