/* SPDX-License-Identifier: Apache-2.0
 *
 * What a controller has noted of a job since it came: who chose its limits, what was raised, and what it got of its
 * choices.  Stock and we keep that in different ways.  Both functions follow those of stock_job.h. */
#ifndef SLURMCTLD_IMPORT_NOTES_H
#define SLURMCTLD_IMPORT_NOTES_H

#include "slurmctld/core/core_i.h"
#include "slurmctld/core/state/stock_job.h"

void notes_read(const struct core *c, struct job *j, const struct job_record *m, enum wire_version release);
void notes_write(const struct core *c, const struct job *j, struct job_record *m, enum wire_version release, struct arena *mem);
/* A record's whole_node as WHOLE_*. */
uint8_t notes_whole_read(uint8_t whole, enum wire_version release);

#endif
