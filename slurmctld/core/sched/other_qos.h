/* SPDX-License-Identifier: Apache-2.0
 *
 * Jobs for several QOS.  Such a job waits in one of them.  Another may open a partition or a reservation to it
 * (AllowQos, a reservation's QOS): there it has a further turn, at the place in the queue which that QOS gives it.
 * It changes its QOS only by starting, or all that wait would go where there is room for one. */
#ifndef SLURMCTLD_CORE_SCHED_OTHER_QOS_H
#define SLURMCTLD_CORE_SCHED_OTHER_QOS_H

#include "slurmctld/core/sched/earliest.h"

#define QOS_TURNS_MAX 64        /* turns that are still to come; backfill tries further jobs at the end of its round */

struct qos_turn {
	struct sched_key key;
	uint32_t job_id, qos_id, part;
};

struct qos_turns {
	struct qos_turn v[QOS_TURNS_MAX];
	uint32_t count;
};

/* A turn that has come. */
struct qos_visit {
	struct job *job;
	struct job there;               /* the job as it would be in that QOS */
	struct part *part;
	struct part_queue queue;        /* of that partition alone */
	struct sched_key key;
};

bool has_other_qos(const struct job *j);
/* Notes the further turns of a job that waits in the queue. */
void qos_turns_add(struct core *c, struct qos_turns *all, const struct job *j);
/* Takes the first turn that comes before `next`; NULL: any.  After true, qos_visit_end() is due. */
bool qos_visit_begin(struct core *c, struct qos_turns *all, const struct sched_key *next, struct qos_visit *out);
void qos_visit_end(struct qos_visit *v);

/* plan_job() in each QOS of the job but its present one.  out->start is the start to beat, or INT64_MAX; true: it was. */
bool plan_in_other_qos(struct core *c, struct plan *p, const struct job *j, struct part *const *part, uint32_t parts,
		       bool later, struct plan_answer *out);

#endif
