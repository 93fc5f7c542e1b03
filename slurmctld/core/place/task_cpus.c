/* SPDX-License-Identifier: Apache-2.0
 *
 * The CPUs among the items of TresPerTask.  Names of licenses and gres may have "cpu" in them, too. */
#include "slurmctld/core/place/task_cpus.h"

#include <stdlib.h>

#include "slurmctld/core/place/place.h"

const char *task_cpus_find(const char *text)
{
	for (const char *p = text; p && *p; p += strcspn(p, ","), p += *p == ',')
		if (!strncmp(p, "cpu=", 4) || !strncmp(p, "cpu:", 4))
			return p + 4;
	return NULL;
}

void task_cpus_tell(struct job *j, uint32_t cpus)
{
	const char *text = job_str(j, JS_TRES_PER_TASK), *at = task_cpus_find(text);
	char *now;

	if (!at)
		return;
	now = mem_printf("%.*s%u%s", (int)(at - text), text, cpus, at + strspn(at, "0123456789"));
	job_str_set(j, JS_TRES_PER_TASK, now);
	free(now);
}
