/* SPDX-License-Identifier: Apache-2.0
 *
 * A node that is powered up for the first time has jobs before it has said which devices it has.  These have
 * only a count of them until it registers, which is before they are launched. */
#include "slurmctld/core/place/node_view.h"

/* The devices that its units of a type can be, of those that nobody has; 0: there are too few. */
static uint64_t devices_for(const struct core *c, const struct node *n, uint32_t t, uint64_t units)
{
	uint64_t open = node_gres_open(c, n, t), devs = 0;

	for (uint32_t i = 0; n->gres[t].shared && i < n->devices->place_count; i++) {
		const struct gres_place *p = &n->devices->place[i];

		if (p->type == t && p->devs & open && p->parts - p->parts_used >= units)
			return p->devs;
	}
	for (; !n->gres[t].shared && open && bits_count(devs) < units; open &= open - 1)
		devs |= open & (~open + 1);
	return bits_count(devs) == units ? devs : 0;
}

static void number_share(struct core *c, struct job *j, struct node *n, bool shared)
{
	struct job_share *s = &j->alloc->share[alloc_find(j->alloc, n->index)];

	for (uint32_t t = 0; s->gres && s->devs && t < c->gres_type_count; t++) {
		if (!s->gres[t] || s->devs[t] || n->gres[t].shared != shared || n->gres[t].no_consume)
			continue;
		node_gres_use(c, n, t, s, false);
		s->devs[t] = devices_for(c, n, t, s->gres[t]);
		node_gres_use(c, n, t, s, true);
		if (s->devs[t])
			job_dirty(c, j);
	}
}

static struct job *job_there(const struct core *c, uint32_t id, const struct node *n)
{
	struct job *j = share_job(c, id, n);

	return j && (j->alloc->counted || bitset_test(j->alloc->completing, n->index)) ? j : NULL;
}

/* A device that was away for a while has forgotten which of its parts are in use: all are given back, and taken again. */
static void parts_recount(struct core *c, struct node *n, const uint32_t *id, uint32_t count)
{
	for (int add = 0; add < 2; add++)
		for (uint32_t i = 0; i < count; i++) {
			const struct job *j = job_there(c, id[i], n);
			const struct job_share *s = j ? &j->alloc->share[alloc_find(j->alloc, n->index)] : NULL;

			for (uint32_t t = 0; s && s->gres && t < c->gres_type_count; t++)
				if (n->gres[t].shared)
					node_gres_use(c, n, t, s, add);
		}
}

void devices_number_late(struct core *c, struct node *n)
{
	struct arena mem = { 0 };
	uint32_t *id, count = n->run_jobs + n->comp_jobs && n->devices ? share_jobs(c, n, &mem, &id) : 0;

	if (count)
		parts_recount(c, n, id, count);
	/* whole ones first: shards would spread over them */
	for (int shared = 0; shared < 2; shared++)
		for (uint32_t i = 0; i < count; i++) {
			struct job *j = job_there(c, id[i], n);

			if (j)
				number_share(c, j, n, shared);
		}
	arena_fini(&mem);
}
