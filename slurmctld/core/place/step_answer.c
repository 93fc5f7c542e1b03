/* SPDX-License-Identifier: Apache-2.0
 *
 * Does a step start, wait or fail?  Where Slurm would start it, it gets the same here.  Else it starts if its job has
 * room for it all the same, waits if other steps have that room, and fails if there is nothing to wait for. */
#include "slurmctld/core/place/step_i.h"
#include "slurmctld/core/place/steps.h"

static bool others_run(const struct job *j)
{
	for (const struct step *s = j->steps; s; s = s->next)
		if (s->id < STEP_MAX_NORMAL && !s->external && s->state != JOB_PENDING)
			return true;
	return false;
}

static bool has_node_down(const struct core *c, const struct job *j)
{
	for (uint32_t k = 0; k < j->alloc->node_count; k++)
		if ((c->node[j->alloc->share[k].node]->state & NODE_STATE_BASE) == NODE_STATE_DOWN)
			return true;
	return false;
}

/* What an attempt of that way would come to. */
static enum err probe(struct core *c, const struct job *j, const struct job_step_create_request_msg *req, uint32_t way)
{
	struct step *s = step_new();
	enum err e = step_try(c, j, req, way, s, NULL);

	step_free(s);
	return e;
}

/* Why a step that finds its job's nodes busy with nothing can never start. */
static enum err what_lacks(struct core *c, const struct job *j, const struct job_step_create_request_msg *req)
{
	enum err e = probe(c, j, req, STEP_NO_MEMORY);

	return !e ? E_INVALID_TASK_MEMORY : e == E_NODES_BUSY ? E_REQUESTED_NODE_CONFIG_UNAVAILABLE : e;
}

enum err step_place(struct core *c, const struct job *j, const struct job_step_create_request_msg *req, struct step *out,
		    struct err_text *why)
{
	enum err e;
	bool beside;

	if (!j->alloc || !j->alloc->node_count)
		return E_REQUESTED_NODE_CONFIG_UNAVAILABLE;
	e = step_try(c, j, req, 0, out, why);
	if (!e)
		return E_OK;
	beside = others_run(j);
	if (beside && (e == E_NODES_BUSY || !probe(c, j, req, STEP_ALONE)))
		return E_NODES_BUSY;
	if (!step_try(c, j, req, STEP_BY_TASKS, out, NULL))
		return E_OK;
	if (!step_try(c, j, req, STEP_LARGEST, out, NULL))
		return E_OK;
	if (beside)
		return probe(c, j, req, STEP_ALONE | STEP_BY_TASKS) && probe(c, j, req, STEP_ALONE | STEP_LARGEST) ? e : E_NODES_BUSY;
	return e == E_NODES_BUSY && !has_node_down(c, j) ? what_lacks(c, j, req) : e;
}
