/* SPDX-License-Identifier: Apache-2.0
 *
 * A job's way into the queue: what a request asks for, checked and turned into a
 * record; changes of waiting jobs; crontabs. */
#ifndef SLURMCTLD_CORE_SUBMIT_SUBMIT_H
#define SLURMCTLD_CORE_SUBMIT_SUBMIT_H

#include "slurmctld/core/job/jobs.h"

#define COMPONENTS_MAX 128      /* of a heterogeneous job, as Slurm's commands have it */

struct job_desc_msg;

/* Validate and build a job record that is in no list yet.  The job is heap;
 * NULL on failure. */
enum err submit_build(struct core *c, const struct core_event *ev, const struct job_desc_msg *d,
		      bool batch, struct job **out, struct err_text *why);
/* submit_build and whether the job could ever run: *later is a code for the
 * user though it stays queued. */
enum err submit_prepare(struct core *c, const struct core_event *ev, const struct job_desc_msg *d,
			bool batch, struct job **out, enum err *later, struct err_text *why);
/* MaxJobCount: is there room for so many more?  If not, clients say that the queue is full, and
 * try again. */
enum err submit_room(const struct core *c, const struct core_event *ev, uint32_t more);
/* The job gets its id and is in the queue; leader: of the heterogeneous job it is
 * a component of, or NULL. */
void submit_enter(struct core *c, const struct job_desc_msg *d, struct job *j,
		  const struct job *leader);
/* The same two steps for a batch job.  *later: why it may have to wait. */
enum err submit_batch_prepare(struct core *c, const struct core_event *ev, struct job **out,
			      enum err *later, struct err_text *why);
void submit_batch_enter(struct core *c, const struct job_desc_msg *d, struct job *j,
			struct effects *out);
/* learnt.c: what its owner is told of the memory he asked for; NULL: nothing. */
const char *memory_remark(const struct core *c, const struct job *j, struct effects *out);
/* Its script and environment go to the journal's database. */
void submit_keep_script(const struct job_desc_msg *d, const struct job *j, struct effects *out);
/* Are the script's arguments kept with it, and not in the job's row? */
bool submit_argv_is_long(const struct job_desc_msg *d);
/* What only operators and root may ask for; of others priorities are dropped.  Scripts of the site
 * may ask for all of it afterwards. */
enum err submit_rights(const struct caller *who, struct job_desc_msg *d, struct err_text *why);
/* As whom does the caller submit?  Only root and SlurmUser may name others. */
enum err submit_valid_id(const struct core_event *ev, const struct job_desc_msg *d, uint32_t *uid,
			 uint32_t *gid);

core_rpc rpc_submit_batch, rpc_alloc, rpc_will_run, rpc_submit_het, rpc_alloc_het;
core_rpc rpc_update_job, rpc_top_job;
/* Jobs that were held with BadConstraints wait again. */
void jobs_release_impossible(struct core *c);
core_rpc rpc_crontab, rpc_update_crontab;

#endif
