/* SPDX-License-Identifier: Apache-2.0
 *
 * Orders of users to jobs: which jobs are meant, who may give them, and signals. */
#ifndef SLURMCTLD_CORE_JOB_ORDERS_H
#define SLURMCTLD_CORE_JOB_ORDERS_H

#include "slurmctld/core/state/records.h"

/* ---- job_selection.c: which jobs an order means --------------------------------- */

struct job_target {
	struct job *j;
	uint32_t task;          /* one task still inside j->array, or NO_VAL: all of j */
};
struct job_targets {
	struct job_target *v;
	uint32_t count;
	bool part;              /* one component of a heterogeneous job, not its leader */
	bool by_offset;         /* it was named as "12+1" */
	bool array;             /* an array or tasks of one were named, not a job */
	uint32_t id;            /* ... the array's */
	struct bitset *missing; /* ... tasks that do not exist; NULL none */
	uint64_t walked;        /* numbers of tasks that finding them passed by: what it cost */
};
/* "12", "12_3", "12_[1-4]", "12+1".  E_INVALID_JOB_ID also when none of an
 * array's named tasks exists; t tells which those are then. */
enum err job_targets_find(struct core *c, const char *text, uint32_t id, struct arena *mem,
			  struct job_targets *t);
/* The jobs that a request names.  A number without a text means one record, even if an array has that id. */
enum err job_targets_of(struct core *c, const char *text, const struct step_id_members *id,
			struct arena *mem, struct job_targets *t);
/* PrivateData=jobs: what is another's is not told. */
bool job_is_hidden(const struct core *c, const struct core_event *ev, const struct job *j);
/* One component was named, all are meant. */
void job_targets_whole(struct core *c, struct arena *mem, struct job_targets *t);
/* The answer to an order to several: a code, or of an array each code with the
 * tasks that got it.  rc: of each target; why: words for E_NOT_SUPPORTED. */
void job_targets_reply(struct core *c, const struct core_event *ev, const struct job_targets *t,
		       const enum err *rc, const char *why, struct effects *out);
/* Signal all.  Best answer for a set: success when one succeeded, unless all had
 * ended. */
enum err job_targets_signal(struct core *c, const struct core_event *ev, struct job_targets *t,
			    uint16_t signal, uint16_t flags, struct effects *out);
/* A record of its own for that task. */
struct job *job_target_alone(struct core *c, const struct job_target *t);

/* The owner, who coordinates the job's account, operators and root. */
bool job_may_act(const struct core *c, const struct core_event *ev, const struct job *j);

/* ---- kill.c ------------------------------------------------------------------ */

/* scancel: a signal, or the end (SIGKILL) of the job. */
enum err job_signal(struct core *c, struct job *j, uint16_t signal, uint16_t flags,
		    uint32_t uid, struct effects *out);
/* A task that never got a record of its own just leaves the array. */
enum err array_task_signal(struct core *c, const struct job_target *t, uint16_t signal,
			   uint32_t uid, struct effects *out);
/* A step's tasks, on all its nodes (NULL) or those of them; SIGKILL ends it there. */
void step_signal(struct core *c, const struct job *j, const struct step *s, uint16_t signal,
		 uint16_t flags, const struct bitset *nodes, struct effects *out);
/* A message with a signal, to be given its nodes. */
struct effect *signal_new(struct core *c, struct effects *out, uint16_t type, const struct job *j,
			  uint32_t step_id, uint32_t het_comp, uint16_t signal, uint16_t flags);
/* The message itself, for a step or (NO_VAL) the whole job. */
void effect_signal(struct core *c, struct effects *out, const struct job *j, uint32_t step_id,
		   uint16_t signal, uint16_t flags, const struct bitset *nodes);

#endif
