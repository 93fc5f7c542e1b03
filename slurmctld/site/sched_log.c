/* SPDX-License-Identifier: Apache-2.0
 *
 * See sched_log.h. */
#include "slurmctld/site/sched_log.h"

#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#include "wire/base/log.h"

void sched_log_set(struct ctld *c, uint16_t level)
{
	const char *path = c->conf->slurmschedlogfile;

	if (c->sched_log_level && c->sched_log_fd >= 0)
		close(c->sched_log_fd);
	c->sched_log_level = path ? level : 0;
	if (!c->sched_log_level)
		return;
	c->sched_log_fd = open(path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0600);
	if (c->sched_log_fd < 0)
		log_error("cannot open SlurmSchedLogFile %s: %m", path);
}

void sched_log_offer(const struct ctld *c, const char *text)
{
	if (c->sched_log_level && c->sched_log_fd >= 0 && !strncmp(text, "sched", 5))
		log_aside(c->sched_log_fd, text);
}
