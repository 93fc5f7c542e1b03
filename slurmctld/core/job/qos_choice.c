/* SPDX-License-Identifier: Apache-2.0
 *
 * A job that names several QOS (--qos=high,normal) is in one of them at a time, and has its
 * priority and limits. */
#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/job/jobs.h"
#include "slurmctld/core/sched/gate.h"
#include "slurmctld/core/state/job_texts.h"
#include "slurmctld/core/state/resv.h"
#include "wire/proto/assoc.h"

static bool lets_start(struct core *c, const struct job *j, const struct qos *q, bool in_pass)
{
	struct part *part[JOB_PARTS_MAX];
	struct job there;
	uint32_t wait;
	bool lets;

	if (resv_job_valid(c, j, job_str(j, JS_RESERVATION), q->rec->name) == E_RESERVATION_ACCESS)
		return false;
	job_as_in_qos(c, j, q, &there);
	wait = job_may_start_in_any(c, &there, part, job_parts(c, j, part, JOB_PARTS_MAX), true);
	there.priority = 1;     /* the choice does not hang on the priority that follows from it */
	lets = wait ? job_wait_is_planned(wait) || wait == burst_wait(c, j) : !in_pass || !sched_limit_refuses(c, &there);
	job_texts_free(&there);
	return lets;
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
