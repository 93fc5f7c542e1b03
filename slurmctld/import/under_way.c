/* SPDX-License-Identifier: Apache-2.0
 *
 * Jobs that were on their way in or out when the state was saved: Slurm does some things later than we do. */
#include <sys/wait.h>

#include "slurmctld/core/job/jobs.h"
#include "slurmctld/core/place/place.h"
#include "slurmctld/import/import_i.h"

/* Has Slurm yet to begin the job's next run?  One that we have requeued before an export has no start any more. */
static bool requeue_is_due(const struct core *c, const struct job *j)
{
	int status = (int)j->run->exit_code;

	if (job_is_pending(j))
		return j->start_time;
	return (job_base(j) == JOB_COMPLETE || job_base(j) == JOB_FAILED) && WIFEXITED(status) && job_exit_is_listed(c, (uint32_t)WEXITSTATUS(status));
}

void import_under_way(struct core *c, struct job *j)
{
	if (job_is_running(j) && !job_str(j, JS_BATCH_HOST))
		job_str_set(j, JS_BATCH_HOST, c->node[feature_batch_node(c, job_str(j, JS_BATCH_FEATURES), j->alloc->nodes)]->name);
	j->state &= ~JOB_REQUEUE_DUE;
	if (job_is_completing(j) && requeue_is_due(c, j))
		j->state |= JOB_REQUEUE_DUE;
}

void import_scripts_held(struct core *c)
{
	for (const struct job *j = c->job_first; j; j = j->next) {
		struct job *leader = j->rare->het_job_id && job_is_running(j) && !j->run->launched ? job_find(c, j->rare->het_job_id) : NULL;

		if (leader)
			job_run(leader)->launched = false;
	}
}
