/* SPDX-License-Identifier: Apache-2.0
 *
 * A job's lists of resources (ReqTRES, AllocTRES).  Limits count what these name, so they follow
 * AccountingStorageTRES. */
#include <stdlib.h>

#include "slurmctld/core/job/jobs.h"
#include "slurmctld/core/state/license.h"
#include "slurmctld/core/state/tres.h"

static char *tres_given(struct core *c, const struct job *j)
{
	uint32_t types = c->gres_type_count;
	uint64_t mem = 0, billing, *gres = mem_zalloc((types + 1) * sizeof(*gres));
	char *s;

	for (uint32_t i = 0; i < j->alloc->node_count; i++) {
		const struct job_share *sh = &j->alloc->share[i];

		mem += sh->mem_mb;
		for (uint32_t t = 0; sh->gres && t < types; t++)
			gres[t] += c->node[sh->node]->gres[t].no_consume ? 0 : sh->gres[t];
	}
	s = licenses_tres(c, licenses_taken(j), burst_tres(c, j, tres_format(c, j->alloc->total_cpus, mem, j->alloc->node_count, gres, 0)));
	billing = tres_billing_of(c, j->part, s);
	free(s);
	s = tres_format(c, j->alloc->total_cpus, mem, j->alloc->node_count, gres, billing);
	free(gres);
	return licenses_tres(c, licenses_taken(j), burst_tres(c, j, s));
}

void job_tres_note(struct core *c, struct job *j)
{
	char *s = tres_given(c, j);

	job_str_set(j, JS_TRES_ALLOC, s);
	free(s);
}

/* The list becomes `now`, which is freed, if that has a gres or license that it lacks. */
static bool list_complete(struct core *c, struct job *j, enum job_string which, char *now)
{
	uint64_t *had = mem_alloc(2 * c->tres_count * sizeof(*had)), *has = had + c->tres_count;
	bool lacks = false;

	tres_parse(c, job_str(j, which), 0, had);
	tres_parse(c, now, 0, has);
	for (uint32_t t = TRES_FIXED; t < c->tres_count; t++)
		lacks |= has[t] && !had[t];
	if (lacks)
		job_str_set(j, which, now);
	free(now);
	free(had);
	return lacks;
}

bool job_tres_complete(struct core *c, struct job *j)
{
	if (c->tres_count == TRES_FIXED || job_is_finished(j))
		return false;
	if (job_is_pending(j))
		return list_complete(c, j, JS_TRES_REQ, job_tres_asked(c, j));
	return j->alloc && list_complete(c, j, JS_TRES_ALLOC, tres_given(c, j));
}
