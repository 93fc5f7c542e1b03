/* SPDX-License-Identifier: Apache-2.0
 *
 * Between jobenv.c and jobcomp.c: a list of variables for a program of the site's. */
#ifndef SLURMCTLD_CORE_JOB_JOBENV_I_H
#define SLURMCTLD_CORE_JOB_JOBENV_I_H

#include <sys/wait.h>

#include "slurmctld/core/job/jobs.h"

#define DEFAULT_PATH "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
#define NAMES_MAX 64

struct env {
	struct effects *out;
	const char **v;
	size_t n, cap;
};

static inline void add(struct env *e, const char *name, const char *value)
{
	if (value && e->n < e->cap)
		e->v[e->n++] = arena_printf(&e->out->mem, "%s=%s", name, value);
}

static inline void add_number(struct env *e, const char *name, long long v)
{
	if (e->n < e->cap)
		e->v[e->n++] = arena_printf(&e->out->mem, "%s=%lld", name, v);
}

/* "1:0": exit code and signal. */
static inline const char *status_text(struct effects *out, uint32_t wait_status)
{
	int status = (int)wait_status;

	return arena_printf(&out->mem, "%d:%d", WIFEXITED(status) ? WEXITSTATUS(status) : 0,
			    WIFSIGNALED(status) ? WTERMSIG(status) : 0);
}

#endif
