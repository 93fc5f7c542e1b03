/* SPDX-License-Identifier: Apache-2.0
 *
 * Jobs that come back as a line of their user's crontab says: what cancelling one
 * means for that line. */
#include <stdlib.h>

#include "conf/suboptions.h"
#include "slurmctld/core/job/jobs.h"

uint16_t cron_kill_flags(const struct core_event *ev, uint16_t flags)
{
	return wire_version_in(ev->caller.version, UNTIL(24_05)) && !(flags & KILL_NO_CRON) ? flags | KILL_CRON : flags;
}

bool cron_job_kept(const struct core *c, const struct job *j, uint16_t flags)
{
	return j->bitflags & CRON_JOB && !(flags & KILL_CRON) &&
		conf_sub_set(c->conf, CONF_SUB(scronparameters, explicit_scancel));
}

void cron_job_cancelled(struct core *c, struct job *j, struct effects *out)
{
	struct crontab *t = crontab_find(c, j->uid);
	char *list;

	if (!(j->bitflags & CRON_JOB))
		return;
	j->bitflags &= ~CRON_JOB;
	effect_log(out, 2, "cancelling cron job JobId=%u, lines %u %u of the crontab of uid=%u",
		   j->id, j->rare->cron_line_start, j->rare->cron_line_end, j->uid);
	if (!t)
		return;
	list = mem_printf("%s%s%u-%u", t->disabled ? t->disabled : "", t->disabled ? "," : "",
			  j->rare->cron_line_start, j->rare->cron_line_end);
	free(t->disabled);
	t->disabled = list;
	t->dirty = true;
	c->dirty_crontabs = true;
}
