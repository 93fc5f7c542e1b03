/* SPDX-License-Identifier: Apache-2.0
 *
 * Placing steps inside their jobs: nodes, cores, gres, tasks and ports. */
#ifndef SLURMCTLD_CORE_PLACE_STEPS_H
#define SLURMCTLD_CORE_PLACE_STEPS_H

#include "slurmctld/core/state/records.h"

struct job_desc_msg;
struct job_step_create_request_msg;

/* Place a step inside its job: nodes, tasks per node, cores, memory, gres, by
 * the create request.  Fills the step's fields (heap).  E_NODES_BUSY (try
 * later), E_REQUESTED_NODE_CONFIG_UNAVAILABLE, E_INVALID_NODE_COUNT ... */
enum err step_place(struct core *c, const struct job *j,
		    const struct job_step_create_request_msg *req, struct step *out,
		    struct err_text *why);
/* Place the shell of salloc: one task on the job's first node. */
enum err step_place_interactive(struct core *c, const struct job *j, struct step *out);
/* To a copy of the cores that a step holds, add the others that its tasks run on. */
void step_cores_spread(const struct core *c, const struct job *j, const struct step *s, struct bitset *cores);
/* --gres=none.  The srun of 22.05 writes that behind the --gpus-per-node that it has inherited. */
bool step_wants_no_gres(const struct job_step_create_request_msg *m);
/* Does the step ask for gres itself?  One that does not asks for those of its job. */
bool step_names_gres(const struct job_step_create_request_msg *m);
/* Ports for a step that was placed (ports.c), so many as asked; NO_VAL16: as many as it
 * needs where there are any.  E_PORTS_BUSY: srun tries again; E_PORTS_INVALID: more than
 * there are. */
enum err ports_take(struct core *c, const struct job *j, struct step *s, uint16_t asked);
/* May a job ask for as many ports?  E_PORTS_INVALID: there are not so many, or it gets no
 * step manager that could give them to its steps. */
enum err ports_check(const struct core *c, const struct job_desc_msg *d);
/* Are enough free for a job that would start there, if it has ports of its own?  Those
 * that its step manager shares out among its steps. */
bool ports_free_for(const struct core *c, const struct job *j, const struct placement *p);
/* The nodes where other jobs have left fewer ports than such a placement needs.  In scratch. */
struct bitset *ports_short(struct core *c, const struct job *j, const struct placement *p);
/* The job starts there and gets its ports (JS_RESV_PORTS). */
void ports_give(struct core *c, struct job *j, const struct placement *p);
/* How many ports the job has. */
uint16_t ports_count(const struct job *j);
/* For each node of a running job its rank in the network; NULL: nodes count as they are numbered. */
uint32_t *job_node_ranks(const struct core *c, const struct job *j, struct arena *mem);
/* Tasks a node, as if one step took the whole job: tasks has room for each. */
void job_layout_tasks(const struct core *c, const struct job *j, uint16_t *tasks,
		      struct arena *mem);
/* Global task ids per node for a distribution (block, cyclic, plane, arbitrary). */
void step_layout_tasks(uint32_t dist, uint16_t plane, uint32_t nodes, const uint16_t *tasks,
		       uint32_t num_tasks, uint32_t **tids /* out, each in mem */,
		       struct arena *mem);

#endif
