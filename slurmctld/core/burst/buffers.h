/* SPDX-License-Identifier: Apache-2.0
 *
 * Burst buffers follow their jobs.  The rooms below call nothing here: they change a job, and at the end of
 * the event its buffer does what that asks for. */
#ifndef SLURMCTLD_CORE_BURST_BUFFERS_H
#define SLURMCTLD_CORE_BURST_BUFFERS_H

#include "slurmctld/core/state/burst.h"

/* ---- room.c: pools, and what buffers take of them ---- */
/* The buffer of a job whose state says that it has one; made when there is none yet. */
struct buffer *buffer_of(struct core *c, struct job *j);
/* The buffer has that many bytes of its pool from now on, in place of what it had. */
void buffer_take(struct core *c, struct buffer *b, uint64_t bytes);
void buffer_drop(struct core *c, struct buffer *b);
/* What slurm_bb_pools has reported. */
void burst_pools_take(struct core *c, const struct burst_pool *first);
void burst_free(struct core *c);

/* ---- life.c: from one function of the script to the next ---- */
/* At a start and after a reconfigure.  retry: data that could not be staged out gets another try. */
void burst_settle(struct core *c, bool retry, struct effects *out);
/* The job has changed. */
void burst_follow(struct core *c, struct job *j, struct effects *out);
void buffer_begin(struct core *c, struct buffer *b, struct effects *out);
/* EV_BURST */
void burst_returned(struct core *c, const struct core_event *ev, struct effects *out);
/* Make the calls that are due again. */
void burst_run(struct core *c, struct effects *out);

/* ---- turns.c: which of the waiting jobs get a buffer ---- */
void burst_look(struct core *c, struct effects *out);

#endif
