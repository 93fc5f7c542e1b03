/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SLURMCTLD_CORE_SHOW_H
#define SLURMCTLD_CORE_SHOW_H

#include "slurmctld/core/state/state.h"

struct job_resources;
struct job_step_info_members;

/* "n[1-4]" in mem, by name; NULL for none. */
const char *show_nodes(const struct core *c, const struct bitset *nodes, struct arena *mem);
/* The same in the order of their numbers. */
const char *show_nodes_in_order(const struct core *c, const struct bitset *nodes,
				struct arena *mem);
/* Steps that every job of a kind has, STEP_BATCH and STEP_EXTERN: shown, but nothing is kept of them. */
bool shows_own_step(const struct core *c, const struct job *j, uint32_t id);
/* One of these, in mem, without a layout. */
struct step *show_own_step(const struct core *c, const struct job *j, uint32_t id, struct arena *mem);
/* Both fill initialised structures, borrowing from the core. */
void show_step(const struct core *c, const struct job *j, const struct step *s,
	       struct job_step_info_members *m, struct arena *mem);
/* What the job holds; it has an allocation. */
void show_resources(const struct core *c, const struct job *j, struct job_resources *r,
		    struct arena *mem);
/* A step's list of TRES, sorted by name as scontrol shows it: "cpu=2,gres/gpu=1,mem=1G,node=1". */
const char *tres_by_name(const char *tres, struct arena *mem);

#endif
