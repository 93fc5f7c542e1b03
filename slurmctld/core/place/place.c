/* SPDX-License-Identifier: Apache-2.0
 *
 * Room to work in for one question about nodes, and questions asked with some of
 * the nodes left out. */
#include <stdlib.h>

#include "conf/suboptions.h"
#include "slurmctld/core/place/extra.h"
#include "slurmctld/core/place/place.h"

struct placer *placer_new(void)
{
	struct placer *p = mem_zalloc(sizeof(*p));

	p->switches_at = INT64_MAX;
	return p;
}

void placer_free(struct placer *p)
{
	if (!p)
		return;
	arena_fini(&p->feat_mem);
	extra_cache_free(p->extra_cache);
	arena_fini(&p->mem);
	free(p->cand);
	free(p->runs);
	free(p->zero_gres);
	free(p->share_count);
	free(p->stopped);
	free(p->link);
	free(p->link_head);
	bitset_free(p->channels);
	bitset_free(p->share_used);
	bitset_free(p->usable);
	bitset_free(p->open);
	bitset_free(p->idle);
	bitset_free(p->no_gres);
	bitset_free(p->looked);
	bitset_free(p->twins);
	bitset_free(p->alike);
	bitset_free(p->closed_nodes);
	bitset_free(p->shut);
	free(p);
}

static bool is_stopped(const struct job *j)
{
	return job_base(j) == JOB_SUSPENDED || (j->alloc && j->alloc->shares_cores);
}

void holder_add(struct placer *p, struct holder *h)
{
	h->listed = false;
	h->prev = p->holder_last;
	h->next = NULL;
	*(h->prev ? &h->prev->next : &p->holders) = h;
	p->holder_last = h;
	p->holder_count++;
	h->alone = h->job->shared == JOB_SHARED_TOPO;
	p->alone_jobs += h->alone;
	links_add(p, h);
	p->holders_gen++;
	p->stopped_valid &= !is_stopped(h->job);
}

void holder_remove(struct placer *p, struct holder *h)
{
	*(h->prev ? &h->prev->next : &p->holders) = h->next;
	*(h->next ? &h->next->prev : &p->holder_last) = h->prev;
	p->holder_count--;
	p->alone_jobs -= h->alone;
	links_remove(p, h);
	p->holders_gen++;
	p->stopped_valid &= !h->listed;
}

uint32_t holders_stopped(struct placer *p)
{
	if (p->stopped_valid)
		return p->stopped_count;
	p->stopped = mem_realloc(p->stopped, (p->holder_count + 1) * sizeof(*p->stopped));
	p->stopped_count = p->resumed_count = 0;
	p->stopped_valid = true;
	for (struct holder *h = p->holders; h; h = h->next) {
		h->listed = is_stopped(h->job);
		if (h->listed)
			p->stopped[p->stopped_count++] = h;
		p->resumed_count += h->listed && job_is_running(h->job);
	}
	return p->stopped_count;
}

void holders_shrunk(struct placer *p)
{
	p->holders_gen++;
	p->links_valid = false;
}

bool powered_enough(const struct core *c, const struct bitset *more)
{
	bool any = false;
	int64_t left;

	if (!conf_sub_set(c->conf, CONF_SUB(slurmctldparameters, max_powered_nodes)))
		return false;
	left = conf_sub_number(c->conf, CONF_SUB(slurmctldparameters, max_powered_nodes));
	for (uint32_t i = 0; i < c->node_count; i++) {
		const struct node *n = c->node[i];
		bool down = n->state & (NODE_STATE_POWERED_DOWN | NODE_STATE_POWERING_DOWN);

		any |= down && bitset_test(more, i);
		left -= bitset_test(more, i) ||
			(!down && (n->state & NODE_STATE_BASE) != NODE_STATE_FUTURE);
	}
	return any && left < 0;
}

void placer_nodes_changed(struct placer *p)
{
	arena_reset(&p->feat_mem);
	p->feat_names = NULL;
	p->usable_valid = p->alike_valid = false;
	p->shut_valid = false;
}

void placer_reset(struct core *c)
{
	struct placer *s = c->placer;

	arena_reset(&s->mem);
	if (s->gres_size != c->gres_type_count + 1) {
		s->gres_size = c->gres_type_count + 1;
		free(s->zero_gres);
		s->zero_gres = mem_zalloc(s->gres_size * sizeof(uint64_t));
	}
	fit_scratch(c);
}
