/* SPDX-License-Identifier: Apache-2.0
 *
 * InactiveLimit: an allocation ends when its srun or salloc is gone. */
#include "slurmctld/core/job/jobs.h"

#define PERIOD_MIN_SEC 2

static bool is_idle(const struct core *c, const struct job *j)
{
	return c->conf->inactivelimit && job_is_running(j) && !j->batch && j->other_port &&
		!(j->part && j->part->flags & PART_FLAG_ROOT_ONLY) &&
		c->now - j->time_last_active >= c->conf->inactivelimit;
}

int64_t inactive_period(const struct core *c, int64_t most)
{
	int64_t third = c->conf->inactivelimit / 3;

	if (!c->conf->inactivelimit || third > most)
		return most;
	return third > PERIOD_MIN_SEC ? third : PERIOD_MIN_SEC;
}

void inactive_ping(struct core *c, struct effects *out)
{
	for (const struct job *j = c->job_first; j && c->conf->inactivelimit; j = j->next) {
		struct effect *e;

		if (!is_idle(c, j))
			continue;
		e = effects_add(out, EFF_CLIENT_PING);
		e->type = SRUN_PING;
		e->addr = j->peer;
		e->addr.port = j->other_port;
		e->client_version = j->start_protocol;
		e->job_id = j->id;
		e->step_id = NO_VAL;
	}
}

/* The client's machine may have died, its port may be held by a child of its own, or the network is away for a
 * moment: it is gone when it has been silent for another InactiveLimit. */
void inactive_pinged(struct core *c, const struct core_event *ev, struct effects *out)
{
	struct job *j = job_find(c, ev->job_id);
	bool silent = ev->result == E_COMMUNICATIONS_READ_TIMEOUT || ev->result == E_COMMUNICATIONS_CONNECTION_ERROR;
	int64_t since;

	if (!j || !is_idle(c, j))
		return;
	if (!silent) {
		j->time_last_active = c->now;
		return;
	}
	/* answers from before our start are not in the journal */
	since = j->time_last_active > c->start_time ? j->time_last_active : c->start_time;
	if (c->now - since < 2 * (int64_t)c->conf->inactivelimit + c->conf->messagetimeout)
		return;
	effect_log(out, 3, "JobId=%u: its srun or salloc is gone, InactiveLimit", j->id);
	job_reason(c, j, FAIL_INACTIVE_LIMIT, NULL);
	job_end(c, j, JOB_TIMEOUT, out);
}

void job_client_missed(struct core *c, const struct core_event *ev, struct effects *out)
{
	struct job *j = job_find(c, ev->job_id);

	if (!j || !job_is_running(j) || j->steps)
		return;
	/* It may have asked for the allocation itself, and listen at its other port alone. */
	if (ev->sent_type != SRUN_PING && j->other_port) {
		job_tell_srun(c, j, SRUN_PING, NULL, out);
		return;
	}
	effect_log(out, 3, "Killing interactive JobId=%u: its srun or salloc is gone", j->id);
	job_run(j)->exit_code = 1 << 8;
	job_reason(c, j, FAIL_EXIT_CODE, NULL);
	het_end(c, j, JOB_FAILED, out);
}
