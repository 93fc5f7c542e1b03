/* SPDX-License-Identifier: Apache-2.0
 *
 * A job that names several QOS (--qos=high,normal) is in one of them at a time, and has its
 * priority and limits. */
#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/job/jobs.h"
#include "slurmctld/core/sched/gate.h"
#include "slurmctld/core/state/resv.h"
#include "wire/proto/assoc.h"

static bool lets_start(struct core *c, const struct job *j, const struct qos *q, bool in_pass)
{
	struct part *part[JOB_PARTS_MAX];
	struct job there = *j;
	uint32_t wait;

	if (resv_job_valid(c, j, job_str(j, JS_RESERVATION), q->rec->name) == E_RESERVATION_ACCESS)
		return false;
	there.qos_id = q->rec->id;
	assoc_time_follow(c, &there);
	wait = job_may_start_in_any(c, &there, part, job_parts(c, j, part, JOB_PARTS_MAX), true);
	there.priority = 1;     /* the choice does not hang on the priority that follows from it */
	return wait ? job_wait_is_planned(wait) : !in_pass || !sched_limit_refuses(c, &there);
}

void job_qos_take(struct core *c, struct job *j, const struct qos *q)
{
	j->qos_id = q->rec->id;
	job_str_set(j, JS_QOS, q->rec->name);
	assoc_time_follow(c, j);
	if (j->priority && j->priority != NO_VAL && !j->direct_prio && sched_is_multifactor(c))
		j->priority = sched_priority(c, j);
}

bool job_qos_choose(struct core *c, struct job *j, bool in_pass)
{
	const struct qos *named[JOB_QOS_MAX];
	uint32_t count = qos_ranked(c, job_str(j, JS_QOS_LIST), named), i = 0;

	while (i < count && !lets_start(c, j, named[i], in_pass))
		i++;
	if (i == count || named[i]->rec->id == j->qos_id)
		return false;
	job_qos_take(c, j, named[i]);
	return true;
}
