/* SPDX-License-Identifier: Apache-2.0
 *
 * The processes that make up one MPI program and the nodes they run on, as every
 * node of the step sees them.  The steps that one srun starts in the components
 * of a heterogeneous job are one program: its ranks count through all of them. */
#ifndef STEPD_MPI_WORLD_H
#define STEPD_MPI_WORLD_H

#include "slurmd/stepd/step.h"

struct world {
	uint32_t job_id, step_id;       /* the same on all nodes: of the first component */
	bool claimed;                   /* job_id is not the credential's: only the launch message says so */
	uint32_t uid;
	uint32_t node_count;
	uint32_t here;                  /* our place among the nodes */
	bool components;                /* several steps, each of which ends when it likes */
	char **node;                    /* names; one appears twice when two components share it */
	uint32_t *tasks;                /* how many each node runs */
	uint32_t **ranks;               /* and which */
	uint32_t ntasks;
	uint32_t *node_of;              /* of each rank */
	uint32_t app_count;             /* components, as MPI_APPNUM counts them */
	uint32_t *app_first;            /* the first rank of each, and then ntasks */
	uint32_t *app_of;               /* of each rank */
};

/* Everything in the step's memory.  E_FAIL with a reason when the launch message
 * does not give each rank one node. */
enum err world_load(struct step *s, struct world *w, struct err_text *why);
/* The placement of ranks as PMI programs read it: "(vector,(0,2,1))" is one task on
 * each of two nodes from node 0 on.  On the heap. */
char *world_mapping(const struct world *w);
/* "pmix.5.0" with this prefix: what names of this program begin with. */
char *world_name(const struct world *w, const char *prefix);
/* The name of the server's directory in SlurmdSpoolDir, which no step of another job can have.  On the heap. */
char *world_directory(const struct step *s, const struct world *w, const char *prefix);

#endif
