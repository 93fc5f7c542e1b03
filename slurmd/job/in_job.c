/* SPDX-License-Identifier: Apache-2.0
 *
 * See in_job.h. */
#include "slurmd/job/in_job.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "wire/consts.h"
#include "wire/states.h"

bool in_job_wanted(const struct site *s)
{
	return s->conf->prologflags & PROLOG_FLAG_RUN_IN_JOB && s->cgroup.groups.have;
}

static struct cgroup_step extern_name(uint32_t uid, uint32_t job_id)
{
	struct cgroup_step name = { .uid = uid, .job_id = job_id };

	cgroup_step_name(&name, STEP_EXTERN, NO_VAL);
	return name;
}

char **in_job_command(const struct site *s, uint32_t uid, uint32_t job_id, char **argv, struct arena *mem)
{
	const struct cgroups *g = &s->cgroup.groups;
	const struct cgroup_step name = extern_name(uid, job_id);
	size_t n = 0, words = 0;
	char **out;

	while (argv[words])
		words++;
	out = arena_zalloc(mem, (CG_KINDS + words + 4) * sizeof *out);
	out[n++] = arena_strdup(mem, s->stepd_path);
	out[n++] = arena_strdup(mem, "within");
	for (int k = 0; k < CG_KINDS; k++) {
		char *path = cgroup_path(g, (enum cgroup_kind)k, &name);

		if (!streq(path, out[n - 1]) && !access(path, F_OK))
			out[n++] = arena_strdup(mem, path);
		free(path);
	}
	if (n == 2)
		return argv;
	out[n++] = arena_strdup(mem, "--");
	memcpy(out + n, argv, words * sizeof *out);
	return out;
}

void in_job_clear(const struct site *s, uint32_t job_id)
{
	const struct cgroups *g = &s->cgroup.groups;
	const struct cgroup_step name = extern_name(cgroup_job_owner(g, job_id), job_id);

	(void)cgroup_kill(g, &name, true);
}
