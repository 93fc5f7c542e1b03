/* SPDX-License-Identifier: Apache-2.0
 *
 * Records for the accounting service (slurmdbd): messages that tell it of jobs, steps, nodes and
 * reservations.  A record is made in the step that changes the object and kept in the journal, in
 * the same transaction, until the service has acknowledged it: docs/architecture.md.
 *
 * All functions do nothing when no accounting service is configured (core->records). */
#ifndef SLURMCTLD_CORE_RECORD_H
#define SLURMCTLD_CORE_RECORD_H

#include "slurmctld/core/state/state.h"

struct jobacctinfo;

/* Does the configuration name an accounting service? */
bool record_wanted(const struct conf *conf);

/* The job's state changed from the base state `from`, and all that its record tells is set:
 * started, suspended, resumed, ended, or back in the queue.  Called by job_move() alone. */
void record_job_moved(struct core *c, struct job *j, uint32_t from);
/* The next life of a job in the queue has a number of its own: its steps end under the old one.  To be called for
 * a finished job that is requeued, before it has the new number; record_job_moved() calls it for others. */
void record_back(struct core *c, struct job *j);
/* A finished job has got another comment. */
void record_job_end_again(struct core *c, struct job *j);
/* A job that was imported before the service had heard of it, or of its start. */
void record_job_untold(struct core *c, struct job *j);
/* All that the service takes for waiting or running end now. */
void record_jobs_forgotten(struct core *c);
/* The state in which a run has ended whose job is back in the queue. */
uint32_t record_state_back(const struct job *j);
/* Which scheduler started the job, in the words of sacct's Flags; NULL: none did. */
const char *record_started_by(const struct job *j);
/* job.record_hash of a waiting job after a restart: it was told, but with what is not known. */
#define RECORD_HASH_LOST 1
/* What users or admins may change was changed: compared with the last record and told if it
 * differs.  Called for every changed job at the end of an event. */
void record_job_follow(struct core *c, struct job *j);
/* Now, or a second after the last time under which the service has the job: it knows a life of a
 * job by its id and this time. */
int64_t record_new_time(const struct core *c, const struct job *j);
/* The job is about to have fewer nodes: what it was until now ends as a record of its own, and
 * record_job_resized() begins the next one once the job is as it will be. */
void record_job_resizing(struct core *c, struct job *j);
void record_job_resized(struct core *c, struct job *j);

/* A numbered or interactive step began; it ended (usage: what it used, may be NULL). */
void record_step_start(struct core *c, struct job *j, struct step *s);
void record_step_end(struct core *c, struct job *j, struct step *s);

/* The steps that a job has by itself, STEP_BATCH and STEP_EXTERN: told once each. */
void record_own_step_start(struct core *c, struct job *j, uint32_t step_id);
void record_own_step_end(struct core *c, struct job *j, uint32_t step_id, uint32_t status,
			 const struct jobacctinfo *usage);
/* Each node tells the end of the extern step by itself: the record has them all. */
struct step_complete_msg;
void record_extern_end(struct core *c, struct job *j, const struct step_complete_msg *m);
/* Nothing of the job is left on its nodes: what has not reported its end will not any more. */
void record_own_steps_over(struct core *c, struct job *j);

/* The node can no longer be used, or can again, or has another size. */
void record_node(struct core *c, const struct node *n);
/* The node is configured no more, and so it is not down any longer. */
void record_node_gone(struct core *c, struct node *n);
/* Tell the accounts a node's InstanceId and InstanceType, if it has one of them. */
void record_instance(struct core *c, const struct node *n);

/* Any message of the accounting protocol. */
void record_put(struct core *c, uint16_t type, const void *body);

/* Tells again which nodes are down. */
void record_nodes(struct core *c, bool those_up_too);
/* The service knows nothing of this cluster yet: tell all that is running or waiting
 * (or only the nodes that cannot be used). */
void record_everything(struct core *c, bool nodes_only);
/* Records up to this number are acknowledged: their rows go. */
void record_acknowledged(struct core *c, uint64_t number);
/* A row of a journal that is being loaded. */
void record_loaded(struct core *c, uint64_t number);

/* What a job's step manager tells of its steps (EV_RECORDED with a body, the packed message as
 * struct wire_mem of that type and release): passed on in its turn.  False: the record cannot be read. */
bool record_relay(struct core *c, uint16_t type, enum wire_version v, const struct wire_mem *m);

/* Move the records of this event to its effects. */
void record_flush(struct core *c, struct effects *out);
void record_free(struct core *c);

#endif
