/* SPDX-License-Identifier: Apache-2.0
 *
 * What has happened to a job or a node, for the log.  Where Slurm has a line for it, ours begins alike: sites search for those. */
#ifndef SLURMCTLD_CORE_STATE_STORY_H
#define SLURMCTLD_CORE_STATE_STORY_H

#include "slurmctld/core/state/event.h"

struct job;
struct node;

void story_job_started(const struct job *j, bool backfill, struct effects *out);
/* The wait status of its script, srun or salloc has come. */
void story_job_status(const struct job *j, uint32_t status, struct effects *out);
void story_job_ended(const struct job *j, uint32_t state, struct effects *out);
void story_job_requeued(const struct job *j, struct effects *out);
/* The node's state, and its reason if that is new. */
void story_node(struct node *n, struct effects *out);

#endif
