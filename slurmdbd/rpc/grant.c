/* SPDX-License-Identifier: Apache-2.0
 *
 * What a coordinator may give: places in his accounts, no limit above the one that holds, and
 * no QOS that the account lacks.  Operators give what they like. */
#include "slurmdbd/rpc/assoc.h"

#include "slurmdbd/rpc/limits.h"
#include "wire/proto/assoc.h"

/* Does the sender coordinate the account (*above), and has it every QOS that m names or adds? */
static bool within(struct request *r, const char *cluster, const char *account,
		   const struct slurmdb_assoc_rec *m, struct slurmdb_assoc_rec *above)
{
	if (r->set->disable_coord || !who_coordinates(r, account) ||
	    !assoc_row(r, cluster, account, NULL, NULL, above) || !assoc_whole(r, above, above))
		return false;
	for (uint32_t i = 0; i < m->qos_list_count; i++) {
		const char *p = m->qos_list[i];

		if (p && *p && *p != '-' && !assoc_has_qos(above, p + (*p == '+')))
			return false;
	}
	return true;
}

enum err grant_new(struct request *r, const struct slurmdb_assoc_rec *rec, const char *parent)
{
	struct slurmdb_assoc_rec above, there;

	if (who_is_operator(r))
		return E_OK;
	/* made again, an association would lose its limits, and an account come under his own */
	return within(r, rec->cluster, parent, rec, &above) &&
	       !assoc_row(r, rec->cluster, rec->acct, rec->user, rec->partition, &there) ?
		       E_OK : E_ACCESS_DENIED;
}

enum err grant_change(struct request *r, const struct slurmdb_assoc_rec *a,
		      const struct slurmdb_assoc_rec *m)
{
	struct slurmdb_assoc_rec above, now, plain = *m;

	if (who_is_operator(r))
		return E_OK;
	if (m->is_def == 1 && a->user && !streq(a->user, r->s->user))
		return E_ACCESS_DENIED;
	if (!within(r, a->cluster, a->user ? a->acct : a->parent_acct, m, &above) ||
	    (m->parent_acct && !who_coordinates(r, m->parent_acct)) || !assoc_whole(r, a, &now))
		return E_ACCESS_DENIED;
	limits_amend(assoc_limits, &plain, &now, r->version, r->mem);
	return limits_raised(&plain, &now, &above) ? E_COORD_NO_INCREASE_JOB_LIMIT : E_OK;
}

enum err grant_person(struct request *r, const struct slurmdb_user_rec *u, bool wckeys)
{
	if (u->admin_level >= ADMIN_SUPER && who_level(r) == ADMIN_OPERATOR) {
		r->comment = "Only Administrators can add an Administrator";
		return E_ACCESS_DENIED;
	}
	if (who_is_operator(r))
		return E_OK;
	if (u->admin_level != ADMIN_NOTSET) {
		r->comment = "Only admins/operators can add an admin/operator";
		return E_ACCESS_DENIED;
	}
	for (uint32_t i = 0; i < u->coord_accts_count; i++)
		if (!who_coordinates(r, u->coord_accts[i].name))
			return E_ACCESS_DENIED;
	return wckeys ? E_ACCESS_DENIED : E_OK;
}
