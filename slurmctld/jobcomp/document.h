/* SPDX-License-Identifier: Apache-2.0
 *
 * A job in JSON, with the members that indexes and dashboards know from Slurm. */
#ifndef SLURMCTLD_JOBCOMP_DOCUMENT_H
#define SLURMCTLD_JOBCOMP_DOCUMENT_H

#include "slurmctld/ctld.h"

struct document;

/* Copy what is told of the job.  state: as for core.watcher.  Main thread. */
struct document *document_new(struct ctld *c, const struct job *j, uint32_t state, struct arena *mem);
/* One line, on the heap.  script may be NULL.  Any thread; it may wait for the directory service. */
char *document_text(const struct document *d, const char *script);

#endif
