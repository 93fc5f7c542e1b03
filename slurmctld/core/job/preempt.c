/* SPDX-License-Identifier: Apache-2.0
 *
 * What happens to a job that has to make room: a warning and its GraceTime, then it
 * is requeued or ended; or it is suspended until its cores are free again.  Who that
 * is was chosen in core/sched/preempt.c. */
#include <signal.h>
#include <stdlib.h>

#include "conf/suboptions.h"
#include "slurmctld/core/job/jobs.h"
#include "slurmctld/core/job/orders.h"
#include "slurmctld/core/sched/preempt.h"

static bool has_own_signal(const struct core *c, const struct job *j)
{
	return j->rare->warn_signal && !j->run->warned &&
	       (conf_sub_set(c->conf, CONF_SUB(preemptparameters, send_user_signal)) ||
		conf_sub_set(c->conf, CONF_SUB(slurmctldparameters, preempt_send_user_signal)));
}

/* A stopped program does not hear, hence SIGCONT first. */
static void preempt_warn(struct core *c, struct job *j, struct effects *out)
{
	uint16_t signal = SIGTERM, flags = KILL_STEPS_ONLY;

	effect_signal(c, out, j, NO_VAL, SIGCONT, KILL_STEPS_ONLY, j->alloc->nodes);
	if (has_own_signal(c, j)) {
		signal = j->rare->warn_signal;
		flags = j->rare->warn_flags & 1 ? KILL_JOB_BATCH : KILL_STEPS_ONLY;
		job_run(j)->warned = 1;
	}
	effect_signal(c, out, j, NO_VAL, signal, flags, j->alloc->nodes);
}

bool job_requeue_preempted(struct core *c, struct job *j, struct effects *out)
{
	const struct job *l = het_leader(c, j);

	if (preempt_mode_of(c, l ? l : j) != PREEMPT_MODE_REQUEUE || !j->batch ||
	    !het_may_requeue(c, j))
		return false;
	effect_log(out, 3, "preempted JobId=%u has been requeued to reclaim resources", j->id);
	het_requeue(c, j, JOB_PREEMPTED, job_requeue_delay(c), out);
	return true;
}

static void preempt_now(struct core *c, struct job *j, struct effects *out)
{
	if (job_requeue_preempted(c, j, out))
		return;
	effect_log(out, 3, "preempted JobId=%u has been killed to reclaim resources", j->id);
	for (struct job *k = j, *next; k; k = next) {
		next = k->ties->het_next;
		if (!job_is_finished(k))
			job_end_preempted(c, k, out);
	}
}

bool job_preempt(struct core *c, struct job *j, const struct job *by, uint16_t mode,
		 struct effects *out)
{
	uint32_t grace = preempt_grace(c, j, by);

	effect_log(out, 3, "JobId=%u makes room for JobId=%u", j->id, by->id);
	if (mode == PREEMPT_MODE_SUSPEND) {
		for (struct job *k = j; k; k = k->ties->het_next)
			if (job_is_running(k))
				job_suspend(c, k, false, out);
		c->gang_waiting += j->alloc && j->alloc->shares;        /* it goes on as soon as its cores are free */
		return true;
	}
	for (struct job *k = j; k; k = k->ties->het_next) {
		if (job_is_finished(k))
			continue;
		job_run(k)->preempt_time = c->now;
		if (c->now + grace < k->run->end_time || !job_is_running(k))   /* a suspended job's end is out of date */
			job_run(k)->end_time = c->now + grace;
		job_dirty(c, k);
		if ((grace || has_own_signal(c, k)) && k->alloc)
			preempt_warn(c, k, out);
	}
	if (!grace)
		preempt_now(c, j, out);
	return false;
}

void job_preempt_due(struct core *c, struct job *j, struct effects *out)
{
	struct job *leader = het_leader(c, j);

	/* Components go together, also where the limit of one is over before the GraceTime. */
	preempt_now(c, leader ? leader : j, out);
}

void job_go_on(struct core *c, struct job *j, struct effects *out)
{
	effect_log(out, 3, "JobId=%u goes on: its cores are free again", j->id);
	job_resume(c, j, out);
}
