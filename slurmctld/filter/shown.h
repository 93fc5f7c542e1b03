/* SPDX-License-Identifier: Apache-2.0
 *
 * Copies of what a script may look at, for it runs beside the main thread. */
#ifndef SLURMCTLD_FILTER_SHOWN_H
#define SLURMCTLD_FILTER_SHOWN_H

#include "slurmctld/filter/script.h"
#include "slurmctld/net/conn.h"

struct job_desc_msg;
struct job_script;

/* first: the first job of the request.  NULL: it is about a job that is not there, has ended, or is not the
 * caller's to change. */
struct script_call *shown_new(struct ctld *c, struct request *r, const struct job_desc_msg *first);
/* For jobcomp.lua: a job whose run ends in that state. */
struct script_call *shown_ended(struct ctld *c, const struct job *j, uint32_t state, struct arena *mem);
/* The batch script and arguments of k->record, which are in the journal.  s may be NULL. */
void shown_script_add(struct script_call *k, const struct job_script *s);
/* The job that a change is for, of several one that is not over; NULL: none. */
const struct job *shown_job(struct core *c, const struct job_desc_msg *m);

#endif
