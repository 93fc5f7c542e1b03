/* SPDX-License-Identifier: Apache-2.0
 *
 * Which nodes of a job still have to report its prolog or its end.  Each of thousands reports by itself,
 * and the job's row grows with them: what changes is written in a small row beside it, until something
 * else of the job changes and its own row is written again. */
#include <stdlib.h>

#include "slurmctld/core/core_i.h"
#include "wire/proto/state.h"

struct progress {
	struct progress *next;
	uint32_t job_id;
	struct bitset *completing, *prolog;     /* over the job's shares; NULL: none is awaited */
};

struct bitset *progress_completing(struct arena *mem, const struct job_alloc *a)
{
	struct bitset *b;

	if (!a->completing)
		return NULL;
	b = arena_alloc(mem, bitset_sizeof(a->node_count));
	bitset_init(b, a->node_count);
	for (uint32_t i = 0; i < a->node_count; i++)
		if (bitset_test(a->completing, a->share[i].node))
			bitset_set(b, i);
	return b;
}

void progress_put(struct core *c, struct job *j, struct effects *out)
{
	struct job_progress_row r;

	wire_init(&job_progress_row_desc, &r);
	r.id = j->id;
	r.completing = progress_completing(&c->scratch, j->alloc);
	r.prolog = j->alloc->prolog;
	j->has_progress = true;
	row_put(c, out, TAB_PROGRESS, j->id, &job_progress_row_desc, &r);
}

void progress_drop(struct job *j, struct effects *out)
{
	struct effect *e;

	if (!j->has_progress)
		return;
	j->has_progress = false;
	e = effects_add(out, EFF_DEL);
	e->table = TAB_PROGRESS;
	e->key = j->id;
}

enum err progress_load(struct core *c, struct wire_in *in, uint64_t key, struct err_text *why)
{
	struct job_progress_row r;
	struct progress *p;

	wire_unpack(in, &job_progress_row_desc, &r, STATE_LAYOUT_NEWEST);
	if (in->failed || r.id != key)
		return err_set(why, E_FAIL, "progress row %llu is damaged", (unsigned long long)key);
	p = mem_zalloc(sizeof(*p));
	p->job_id = r.id;
	p->completing = bitset_dup(r.completing);
	p->prolog = bitset_dup(r.prolog);
	p->next = c->progress;
	c->progress = p;
	return E_OK;
}

static void progress_one(struct job *j, const struct progress *p)
{
	struct job_alloc *a = j->alloc;

	j->has_progress = true;
	if (!a || (p->completing && p->completing->bits != a->node_count) ||
	    (p->prolog && p->prolog->bits != a->node_count))
		return;
	if (p->completing && a->completing) {
		bitset_clear_all(a->completing);
		bitset_foreach(i, p->completing)
			bitset_set(a->completing, a->share[i].node);
	}
	bitset_free(a->prolog);
	a->prolog = bitset_dup(p->prolog);
}

void progress_settle(struct core *c)
{
	for (const struct progress *p = c->progress; p; p = p->next) {
		struct job *j = job_find(c, p->job_id);

		if (j)
			progress_one(j, p);
		else
			core_row_gone(c, TAB_PROGRESS, p->job_id);
	}
	progress_free(c);
}

void progress_free(struct core *c)
{
	while (c->progress) {
		struct progress *p = c->progress;

		c->progress = p->next;
		bitset_free(p->completing);
		bitset_free(p->prolog);
		free(p);
	}
}

/* ---- layouts without that row ------------------------------------------------------ */

enum err core_row_merge(const struct core_image *job, const struct core_image *progress,
			struct wire_out *out, struct err_text *why)
{
	struct job_progress_row p;
	struct job_state_row r;
	struct arena mem = { 0 };
	enum err rc = E_FAIL;

	if (row_unpack(job, &job_state_row_desc, &r, &mem, why) &&
	    row_unpack(progress, &job_progress_row_desc, &p, &mem, why)) {
		r.alloc.completing = p.completing;
		r.alloc.prolog = p.prolog;
		wire_pack(out, &job_state_row_desc, &r, job->layout);
		rc = E_OK;
	}
	arena_fini(&mem);
	return rc;
}
