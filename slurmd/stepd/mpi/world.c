/* SPDX-License-Identifier: Apache-2.0
 *
 * From the launch message to the places of all ranks.  May not: ask anybody. */
#include "slurmd/stepd/mpi/world.h"

#include <stdlib.h>

#include "wire/base/hostlist.h"
#include "wire/proto/step.h"

/* Each rank needs exactly one place. */
static enum err world_place(struct step *s, struct world *w, struct err_text *why)
{
	uint32_t placed = 0;

	w->node_of = arena_alloc(&s->mem, (w->ntasks + 1) * sizeof *w->node_of);
	for (uint32_t r = 0; r < w->ntasks; r++)
		w->node_of[r] = NO_VAL;
	for (uint32_t n = 0; n < w->node_count; n++)
		for (uint32_t i = 0; i < w->tasks[n]; i++) {
			uint32_t r = w->ranks[n][i];

			if (r >= w->ntasks || w->node_of[r] != NO_VAL)
				return err_set(why, E_FAIL, "task %u has no place of its own", r);
			w->node_of[r] = n;
			placed++;
		}
	if (placed != w->ntasks)
		return err_set(why, E_FAIL, "%u of %u tasks have a place", placed, w->ntasks);
	return E_OK;
}

static void world_size(struct step *s, struct world *w, uint32_t nodes)
{
	w->node_count = nodes;
	w->tasks = arena_zalloc(&s->mem, (nodes + 1) * sizeof *w->tasks);
	w->ranks = arena_zalloc(&s->mem, (nodes + 1) * sizeof *w->ranks);
}

static void world_load_plain(struct step *s, struct world *w)
{
	const struct launch_tasks_request_msg *m = s->launch;

	world_size(s, w, m->nnodes);
	w->ntasks = m->ntasks;
	w->here = s->node_id;
	for (uint32_t n = 0; n < m->nnodes; n++) {
		w->tasks[n] = m->node_tasks[n].count;
		w->ranks[n] = m->node_tasks[n].gtids;
		if (w->tasks[n] > m->node_tasks[n].gtids_count)
			w->tasks[n] = m->node_tasks[n].gtids_count;
	}
}

/* All components; a node that two of them share is there twice. */
static void world_load_het(struct step *s, struct world *w)
{
	const struct launch_tasks_request_msg *m = s->launch;
	uint32_t mine = s->tasks[0].gtid + s->task_offset;

	world_size(s, w, m->het_job_nnodes);
	w->ntasks = m->het_job_ntasks;
	w->here = NO_VAL;
	for (uint32_t n = 0; n < w->node_count; n++) {
		w->tasks[n] = m->het_job_tids[n].v_count;
		w->ranks[n] = m->het_job_tids[n].v;
		for (uint32_t i = 0; i < w->tasks[n]; i++)
			if (w->ranks[n][i] == mine)
				w->here = n;
	}
}

/* srun tells of each rank in which component it is, by the job's numbers of them, which may have gaps. */
static void world_load_apps(struct step *s, struct world *w)
{
	const uint32_t *of_rank = w->components ? s->launch->het_job_tid_offsets : NULL;

	w->app_of = arena_zalloc(&s->mem, (w->ntasks + 1) * sizeof *w->app_of);
	w->app_first = arena_zalloc(&s->mem, ((of_rank ? w->ntasks : 0) + 2) * sizeof *w->app_first);
	w->app_count = 1;
	for (uint32_t r = 1; of_rank && r < w->ntasks; r++) {
		if (of_rank[r] != of_rank[r - 1])
			w->app_first[w->app_count++] = r;
		w->app_of[r] = w->app_count - 1;
	}
	w->app_first[w->app_count] = w->ntasks;
}

enum err world_load(struct step *s, struct world *w, struct err_text *why)
{
	const struct launch_tasks_request_msg *m = s->launch;
	bool het = m->het_job_nnodes != NO_VAL && m->het_job_ntasks != NO_VAL &&
		   m->het_job_nnodes && m->het_job_tids && m->het_job_node_list;
	const char *list = het ? m->het_job_node_list : m->complete_nodelist;
	uint32_t named = 0;

	*w = (struct world){ .job_id = s->job_id, .step_id = s->id.step_id,
			     .claimed = s->job_id != s->id.job_id, .uid = s->uid, .components = het };
	if (het)
		world_load_het(s, w);
	else
		world_load_plain(s, w);
	if (hostlist_expand(list, &s->mem, &w->node, &named, NULL) != E_OK ||
	    named != w->node_count || w->here >= named)
		return err_set(why, E_FAIL, "%s does not name the %u nodes of the step",
			       list ? list : "(null)", w->node_count);
	world_load_apps(s, w);
	return world_place(s, w, why);
}

/* How many ranks from r on follow each other on one node. */
static uint32_t world_run(const struct world *w, uint32_t r)
{
	uint32_t n = 0;

	while (r + n < w->ntasks && w->node_of[r + n] == w->node_of[r])
		n++;
	return n;
}

/* Each block: first node, how many nodes, ranks on each. */
char *world_mapping(const struct world *w)
{
	struct strbuf b = {0};

	strbuf_add(&b, "(vector");
	for (uint32_t r = 0; r < w->ntasks;) {
		uint32_t first = w->node_of[r], each = world_run(w, r), nodes = 0;

		do {
			nodes++;
			r += each;
		} while (r < w->ntasks && w->node_of[r] == first + nodes &&
			 world_run(w, r) == each);
		strbuf_printf(&b, ",(%u,%u,%u)", first, nodes, each);
	}
	strbuf_add(&b, ")");
	return strbuf_take(&b);
}

char *world_name(const struct world *w, const char *prefix)
{
	return mem_printf("%s.%u.%u", prefix, w->job_id, w->step_id);
}

char *world_directory(const struct step *s, const struct world *w, const char *prefix)
{
	/* two components of one job may share the node */
	if (w->components)
		return mem_printf("%s.%u.%u.%u", prefix, s->id.job_id, w->step_id, w->here);
	return mem_printf("%s.%u.%u", prefix, s->id.job_id, w->step_id);
}
