/* SPDX-License-Identifier: Apache-2.0
 *
 * Limits that sacctmgr has set hold no job without AccountingStorageEnforce=limits, and sacctmgr cannot know.  So the log says it. */
#include "slurmctld/core/assoc/assoc.h"
#include "wire/proto/assoc.h"

static bool limits_tres(uint64_t *const limit[LIMIT_COUNT])
{
	for (enum limit i = 0; i < LIMIT_COUNT; i++)
		if (limit[i])
			return true;
	return false;
}

/* The first QOS or association that has a limit, in words; NULL: none has. */
static const char *first_limited(const struct accounts *set, struct arena *mem)
{
	for (const struct qos *q = set->qos; q < set->qos + set->qos_count; q++) {
		const struct slurmdb_qos_rec *r = q->rec;

		if (limits_tres(q->limit) ||
		    ANY_LIMIT(r->grp_jobs, r->grp_jobs_accrue, r->grp_submit_jobs, r->grp_wall, r->max_jobs_pa, r->max_jobs_pu,
			      r->max_jobs_accrue_pa, r->max_jobs_accrue_pu, r->max_submit_jobs_pa, r->max_submit_jobs_pu, r->max_wall_pj))
			return arena_printf(mem, "QOS %s", r->name);
	}
	for (const struct assoc *a = set->assoc; a < set->assoc + set->assoc_count; a++) {
		const struct slurmdb_assoc_rec *r = a->rec;

		if (limits_tres(a->limit) ||
		    ANY_LIMIT(r->grp_jobs, r->grp_jobs_accrue, r->grp_submit_jobs, r->grp_wall, r->max_jobs, r->max_jobs_accrue,
			      r->max_submit_jobs, r->max_wall_pj))
			return r->user && *r->user ? arena_printf(mem, "user %s in account %s", r->user, r->acct) :
				arena_printf(mem, "account %s", r->acct);
	}
	return nullptr;
}

void assoc_unenforced_check(struct core *c, struct effects *out)
{
	const char *who;

	if (!c->accounts)
		return;
	who = c->conf->accountingstorageenforce & ENFORCE_LIMITS ? nullptr : first_limited(c->accounts, &out->mem);
	if (who && !c->accounts->told_unenforced)
		effect_log(out, 2, "limits in the accounts, such as those of %s, have no effect without AccountingStorageEnforce=limits", who);
	c->accounts->told_unenforced = who;
}
