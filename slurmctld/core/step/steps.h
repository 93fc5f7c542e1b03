/* SPDX-License-Identifier: Apache-2.0
 *
 * Requests of srun and of step daemons about steps.  The step manager of a job
 * (stepmgr.h) answers them too. */
#ifndef SLURMCTLD_CORE_STEP_STEPS_H
#define SLURMCTLD_CORE_STEP_STEPS_H

#include "slurmctld/core/job/jobs.h"

core_rpc rpc_step_create, rpc_step_complete, rpc_step_layout, rpc_update_step;

/* ---- step_rpc.c, for async.c; ev has the request for a step ---- */

struct step_layout;

/* A step with its place and without a number; nothing is taken before step_begin. */
enum err step_make(struct core *c, const struct core_event *ev, struct job *j, struct step **made, struct err_text *why);
static inline bool step_lacks_room(enum err rc)
{
	return rc == E_NODES_BUSY || rc == E_PORTS_BUSY;
}
void step_begin(struct core *c, struct job *j, struct step *s);
/* The record of a step that has no place yet; not among the job's. */
struct step *step_waiting(struct core *c, const struct core_event *ev, const struct job *j);
uint32_t step_next_id(struct core *c, struct job *j);
void step_layout_fill(struct effects *out, const struct step *s, uint16_t release, struct step_layout *l);

/* ---- async.c: srun --async, in a step manager alone ---- */

void async_create(struct core *c, const struct core_event *ev, struct job *j, struct effects *out);
/* Launch the waiting steps for which there is room. */
void async_run(struct core *c, struct job *j, struct effects *out);
/* The job ends: waiting steps are cancelled. */
void async_drop(struct core *c, struct job *j);
/* That node (of core->node) has not taken the step: the step fails, and is killed on the others. */
void async_launch_failed(struct core *c, struct job *j, uint32_t step_id, uint32_t node, enum err rc, struct effects *out);

#endif
