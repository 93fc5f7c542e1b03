/* SPDX-License-Identifier: Apache-2.0
 *
 * How long a step has run, and when its time is over: its clock stands while its job is suspended. */
#include "slurmctld/core/job/jobs.h"
#include "wire/proto/job.h"

int64_t step_ran(const struct core *c, const struct job *j, const struct step *s)
{
	bool still = job_base(j) == JOB_SUSPENDED;
	int64_t ran = s->pre_sus_sec;

	if (!s->start_time)
		return 0;
	if (!still)
		ran += c->now - (j->run->suspend_time > s->start_time ? j->run->suspend_time :
				 s->start_time);
	return ran > 0 ? ran : 0;
}

void step_limit_follow(const struct core *c, const struct job *j, struct step *s)
{
	s->kill_time = s->time_limit_min == INFINITE ? 0 : c->now + (int64_t)s->time_limit_min * 60 - step_ran(c, j, s);
}

void steps_stop_clocks(const struct core *c, struct job *j)
{
	for (struct step *s = j->steps; s; s = s->next)
		s->pre_sus_sec = step_ran(c, j, s);
}
