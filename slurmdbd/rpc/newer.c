/* SPDX-License-Identifier: Apache-2.0
 *
 * See newer.h. */
#include "slurmdbd/rpc/newer.h"

#include <stdlib.h>

#include "slurmdbd/rpc/jobs_cond.h"
#include "slurmdbd/rpc/limits.h"
#include "wire/base/people.h"
#include "wire/proto/dbd.h"
#include "wire/proto/dbd_cond.h"
#include "wire/proto/dbd_list.h"

#define REASON_USERS_MOST 100

const char *newer_name(struct request *r, struct newer_name *last, uint32_t uid)
{
	if (uid >= NO_VAL || !wire_version_in(r->version, SINCE(26_11)))
		return NULL;
	if (!last->name || last->uid != uid) {
		char *name = people_user_name(uid);

		last->uid = uid;
		last->name = name ? arena_strdup(r->mem, name) : arena_printf(r->mem, "%u", uid);
		free(name);
	}
	return last->name;
}

/* Any user may ask, and each name may cost a question to a directory service. */
static const char *reason_users_numbered(struct request *r, struct slurmdb_event_cond *c)
{
	if (c->reason_uid_list_count > REASON_USERS_MOST)
		return arena_printf(r->mem, "A request for events may name %d users at the most", REASON_USERS_MOST);
	for (uint32_t k = 0; k < c->reason_uid_list_count; k++)
		c->reason_uid_list[k] = arena_printf(r->mem, "%u", people_uid_written(c->reason_uid_list[k]));
	return NULL;
}

/* One that is left out would pass for limits of 0. */
static const char *limits_refused(bool present, const char *half_life)
{
	if (!present)
		return "The request has no record";
	return half_life && *half_life ? "TresDecayHalfLife is not supported by Sluice" : NULL;
}

static const char *assoc_refused(const struct slurmdb_assoc_rec *v, uint32_t count)
{
	const char *why = NULL;

	for (uint32_t k = 0; k < count && !why; k++)
		why = limits_refused(v[k].present, v[k].tres_decay_hl);
	return why;
}

static const char *qos_refused(const struct slurmdb_qos_rec *v, uint32_t count)
{
	const char *why = NULL;

	for (uint32_t k = 0; k < count && !why; k++)
		why = limits_refused(v[k].present, v[k].tres_decay_hl);
	return why;
}

/* A cluster may come without a root association: that one has no limits. */
static const char *roots_made(struct dbd_cluster_list *m)
{
	const char *why = NULL;

	for (uint32_t k = 0; k < m->count && !why; k++) {
		struct slurmdb_assoc_rec *root = &m->list[k].root_assoc;

		if (!root->present)
			limits_unset(assoc_limits, root);
		root->present = true;
		why = assoc_refused(root, 1);
	}
	return why;
}

const char *newer_request(struct request *r, void *body)
{
	if (!wire_version_in(r->version, SINCE(26_11)))
		return NULL;
	switch (r->type) {
	case DBD_JOB_COMPLETE: {
		struct dbd_job_complete *m = body;

		m->req_uid = people_uid_written(m->kill_user);
		return NULL;
	}
	case DBD_STEP_COMPLETE: {
		struct dbd_step_complete *m = body;

		m->req_uid = people_uid_written(m->kill_user);
		return NULL;
	}
	case DBD_GET_EVENTS:
		return reason_users_numbered(r, body);
	case DBD_GET_JOBS_COND:
		return ((struct slurmdb_job_cond *)body)->flags & JOBCOND_KV ? "Sluice keeps no KV documents" : NULL;
	case DBD_ADD_CLUSTERS:
		return roots_made(body);
	case DBD_ADD_ASSOCS:
		return assoc_refused(((struct dbd_assoc_list *)body)->list, ((struct dbd_assoc_list *)body)->count);
	case DBD_ADD_ACCOUNTS_COND:
		return assoc_refused(&((struct dbd_add_accounts *)body)->cond.assoc, 1);
	case DBD_ADD_USERS_COND:
		return assoc_refused(&((struct dbd_add_users *)body)->cond.assoc, 1);
	case DBD_MODIFY_ASSOCS:
		return assoc_refused(&((struct dbd_modify_assocs *)body)->rec, 1);
	case DBD_ADD_QOS:
		return qos_refused(((struct dbd_qos_list *)body)->list, ((struct dbd_qos_list *)body)->count);
	case DBD_MODIFY_QOS:
		return qos_refused(&((struct dbd_modify_qos *)body)->rec, 1);
	default:
		return NULL;
	}
}
