/* SPDX-License-Identifier: Apache-2.0
 *
 * Who may use a partition.  Nothing else compares a user, host or account with what
 * a partition allows. */
#include "slurmctld/core/state/part_access.h"

#include <strings.h>

#include "slurmctld/core/state/records.h"
#include "wire/base/words.h"

static bool access_all(const char *list)
{
	return !list || !*list || strcasecmp(list, "ALL") == 0;
}

/* Hosts are known without their domain; the list may have one. */
static bool host_allowed(const struct part *p, const char *host)
{
	struct arena mem = { 0 };
	char **names = NULL;
	uint32_t count = 0;
	bool found = false;

	if (access_all(p->alloc_nodes) && !streq(p->alloc_nodes, ""))
		return true;
	if (!host || hostlist_expand(p->alloc_nodes, &mem, &names, &count, NULL) != E_OK)
		count = 0;
	for (uint32_t i = 0; i < count && !found; i++)
		found = strncmp(names[i], host, strlen(host)) == 0 && strchr(".", names[i][strlen(host)]);      /* matches the NUL, too */
	arena_fini(&mem);
	return found;
}

enum err part_may_use(const struct core *c, const struct part *p, const struct part_user *u)
{
	if (p->flags & PART_FLAG_REQ_RESV && (!u->reservation || !*u->reservation))
		return E_ACCESS_DENIED;
	if (p->flags & PART_FLAG_ROOT_ONLY && !u->admin)
		return E_ACCESS_DENIED;
	if (u->uid == 0 && p->flags & PART_FLAG_NO_ROOT)
		return E_USER_ID_MISSING;
	if (!host_allowed(p, u->alloc_node))
		return E_ACCESS_DENIED;
	return part_user_allowed(c, p, u->uid, u->gid) ? E_OK : E_JOB_MISSING_REQUIRED_PARTITION_GROUP;
}

enum err part_job_may_use(const struct core *c, const struct part *p, const struct job *j)
{
	struct part_user u = {
		.uid = j->uid, .gid = j->gid, .admin = j->uid == 0 || j->uid == c->conf->slurm_uid,
		.alloc_node = job_str(j, JS_ALLOC_NODE), .reservation = job_str(j, JS_RESERVATION),
	};

	return part_may_use(c, p, &u);
}
