/* SPDX-License-Identifier: Apache-2.0
 *
 * What squeue and sinfo are shown is up to date.  The daemon packs a record anew only when its generation is another
 * or its time is over (show/view.c), and tells a client "nothing new" by the time of the last change.  So a record
 * must not change without them. */
#include "slurmctld/sim/vcluster.h"

#include "slurmctld/show/view.h"

struct vshown {
	uint64_t gen;
	int64_t at, expires;
	void *msg;
	struct arena mem;
};

static struct vshown *shown_at(struct vview *w, uint64_t key)
{
	if (key >= w->count) {
		uint32_t count = 2 * (uint32_t)key + 16;

		w->record = mem_realloc(w->record, count * sizeof(*w->record));
		memset(w->record + w->count, 0, (count - w->count) * sizeof(*w->record));
		w->count = count;
	}
	return &w->record[key];
}

static char *printed(const struct wire_desc *d, const void *msg)
{
	char *text;
	size_t len;
	FILE *f = open_memstream(&text, &len);

	wire_print(f, d, msg, WIRE_VERSION_NEWEST, 0);
	fclose(f);
	return text;
}

/* Names the first member that differs. */
static void tell_stale(struct vcluster *v, const struct wire_desc *d, const void *was, const void *is, const char *kind,
		       uint64_t key, const char *why)
{
	char *a = printed(d, was), *b = printed(d, is);
	size_t line = 0;

	for (size_t i = 0; a[i] && a[i] == b[i]; i++)
		line = a[i] == '\n' ? i + 1 : line;
	vcluster_fault(v, "%s %u %s: %.*s, now %.*s", kind, (uint32_t)key, why, (int)strcspn(a + line, "\n"), a + line,
		       (int)strcspn(b + line, "\n"), b + line);
	free(a);
	free(b);
}

/* When backfill has last looked at a job may be half a minute old.  Its priorities in other partitions are reckoned
 * anew when its own changes. */
static void looks_aside(struct job_info_members *m)
{
	m->last_sched_eval = 0;
	m->bitflags &= ~BACKFILL_SCHED;
	for (uint32_t i = 0; i < m->priority_array_count; i++)
		m->priority_array[i] = 0;
}

static void view_check(struct vcluster *v, struct vview *w, const struct view_source *s, const char *kind, int64_t changed)
{
	const struct core *c = v->w.c;
	struct arena scratch = { 0 };

	for (struct view_record at = { 0 }; s->next(c, &at); arena_reset(&scratch)) {
		struct vshown *was = shown_at(w, at.key);
		void *msg = arena_zalloc(&scratch, s->desc->size);
		bool kept = was->msg && was->expires > c->now, same;
		int64_t expires;

		wire_init(s->desc, msg);
		expires = s->fill(c, at.object, SHOW_DETAIL, WIRE_VERSION_NEWEST, msg, &scratch);
		if (s == &view_source_jobs)
			looks_aside(msg);
		if (s == &view_source_jobs && v->kind->wild)    /* a node may have other devices than its jobs got */
			((struct job_info_members *)msg)->gres_detail_str_count = 0;
		same = kept && wire_equal(s->desc, was->msg, msg, WIRE_VERSION_NEWEST);
		if (kept && !same && (was->gen == at.gen || changed < was->at))
			tell_stale(v, s->desc, was->msg, msg, kind, at.key,
				   was->gen == at.gen ? "is shown as it was" : "is not new to those who poll");
		if (same && was->gen == at.gen)
			continue;
		arena_reset(&was->mem);
		was->msg = arena_zalloc(&was->mem, s->desc->size);
		wire_copy(s->desc, was->msg, msg, &was->mem);
		was->gen = at.gen;
		was->at = c->now;
		was->expires = expires;
	}
	arena_fini(&scratch);
}

void shown_check(struct vcluster *v)
{
	view_check(v, &v->jobs, &view_source_jobs, "job", v->w.c->last_job_update);
	view_check(v, &v->nodes, &view_source_nodes, "node", v->w.c->last_node_update);
}

static void view_forget(struct vview *w)
{
	for (uint32_t i = 0; i < w->count; i++)
		arena_fini(&w->record[i].mem);
	free(w->record);
	*w = (struct vview){ 0 };
}

void shown_forget(struct vcluster *v)
{
	view_forget(&v->jobs);
	view_forget(&v->nodes);
}
