/* SPDX-License-Identifier: Apache-2.0
 *
 * Jobs that were on their way in or out when the state was saved: Slurm does some things later than we do. */
#include "slurmctld/core/job/jobs.h"
#include "slurmctld/core/place/place.h"
#include "slurmctld/core/state/record.h"
#include "slurmctld/import/import_i.h"

/* Else the next run would begin at once, and take the place of the last one in the accounts. */
static void next_run_begins(struct core *c, struct job *j)
{
	int64_t soon = c->now + job_requeue_delay(c);

	j->submit_time = record_new_time(c, j);
	j->sluid = job_next_sluid(c);
	j->updated = true;
	j->start_time = job_run(j)->end_time = job_run(j)->preempt_time = job_run(j)->resize_time = 0;
	job_run(j)->db_index = 0;
	job_run(j)->next_step_id = 0;
	if (j->rare->begin_time < soon)
		job_rare(j)->begin_time = soon;
	j->eligible_time = j->accrue_time = j->rare->begin_time;
	if (j->priority)
		j->reason = WAIT_TIME;
}

void import_under_way(struct core *c, struct job *j)
{
	if (job_is_running(j) && !job_str(j, JS_BATCH_HOST))
		job_str_set(j, JS_BATCH_HOST, c->node[feature_batch_node(c, job_str(j, JS_BATCH_FEATURES), j->alloc->nodes)]->name);
	if (!job_is_completing(j))
		return;
	if (job_is_pending(j) && j->start_time)
		next_run_begins(c, j);
	else if ((job_base(j) == JOB_COMPLETE || job_base(j) == JOB_FAILED) && (c->conf->requeueexit || c->conf->requeueexithold))
		j->state |= JOB_EXIT_UNJUDGED;
}

void import_scripts_held(struct core *c)
{
	for (const struct job *j = c->job_first; j; j = j->next) {
		struct job *leader = j->rare->het_job_id && job_is_running(j) && !j->run->launched ? job_find(c, j->rare->het_job_id) : NULL;

		if (leader)
			job_run(leader)->launched = false;
	}
}
