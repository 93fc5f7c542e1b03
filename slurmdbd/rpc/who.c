/* SPDX-License-Identifier: Apache-2.0
 *
 * Levels, who coordinates what, and which clusters a request is about. */
#include "slurmdbd/rpc/rpc.h"
#include "wire/proto/assoc.h"

#include <strings.h>

#define YOUNG 86400 /* seconds */

bool who_is_slurm(const struct request *r)
{
	return session_is_slurm(r->s);
}

static enum admin_level level_of(struct request *r, const char *user)
{
	struct query q;

	query_begin(&q, r->db, "SELECT admin_level FROM user WHERE deleted=0");
	query_str(&q, " AND name=", user);
	return (enum admin_level)query_value(&q, ADMIN_NOTSET);
}

enum admin_level who_level(struct request *r)
{
	return who_is_slurm(r) ? ADMIN_SUPER : level_of(r, r->s->user);
}

bool who_is_below(struct request *r, const char *user)
{
	return who_level(r) < ADMIN_SUPER && level_of(r, user) >= ADMIN_SUPER;
}

/* A coordinator near the root has thousands of accounts: a list, no chain of ORs. */
void who_sees_add(struct query *q, struct request *r)
{
	struct slurmdb_coord_rec *coord;
	uint32_t n = r->set->disable_coord ? 0 : coords_of(r, r->s->user, &coord);

	query_str(q, " AND (a.user=", r->s->user);
	for (uint32_t i = 0; i < n; i++)
		query_str(q, i ? "," : " OR a.acct IN (", coord[i].name);
	query_add(q, n ? "))" : ")");
}

bool who_coordinates_any(struct request *r)
{
	struct slurmdb_coord_rec *list;

	return coords_of(r, r->s->user, &list) > 0;
}

static bool was_coordinated(const struct request *r, const char *account)
{
	for (uint32_t i = 0; account && i < r->coordinated.count; i++)
		if (!strcasecmp(r->coordinated.name[i], account))
			return true;
	return false;
}

/* One request may ask about thousands of accounts.  The list is read again for an account that it lacks, which the request may have added. */
bool who_coordinates(struct request *r, const char *account)
{
	struct slurmdb_coord_rec *list;

	if (was_coordinated(r, account))
		return true;
	arena_reset(&r->coordinated.mem);
	r->coordinated.count = coords_of(r, r->s->user, &list);
	r->coordinated.name = arena_alloc(&r->coordinated.mem, (r->coordinated.count + 1) * sizeof(*r->coordinated.name));
	for (uint32_t i = 0; i < r->coordinated.count; i++)
		r->coordinated.name[i] = arena_strdup(&r->coordinated.mem, list[i].name);
	return was_coordinated(r, account);
}

uint32_t clusters_asked(struct request *r, const char *const *list, uint32_t count,
			const char ***names)
{
	struct query q;

	query_begin(&q, r->db, "SELECT name FROM cluster c WHERE deleted=0");
	query_int(&q, " AND (NOT flags & ", CLUSTER_FLAG_EXTERNAL);     /* an external one is just an address */
	query_add(&q, " OR EXISTS (SELECT 1 FROM assoc WHERE cluster=c.name AND deleted=0))");
	query_in(&q, "name", list, count);
	query_add(&q, " ORDER BY name");
	return query_names(&q, r->mem, names);
}

int64_t cluster_number(struct request *r, const char *name)
{
	struct query q;

	query_begin(&q, r->db, "SELECT id FROM cluster WHERE deleted=0");
	query_str(&q, " AND name=", name);
	return query_value(&q, 0);
}

/* As stock: what is taken back so soon was a mistake, and nobody asks for it later. */
void young_begin(struct query *q, struct request *r, const char *table)
{
	query_begin(q, r->db, "DELETE FROM ");
	query_add(q, table);
	query_int(q, " WHERE deleted=1 AND creation_time>", r->now - YOUNG);
}

void active_job_begin(struct query *q, struct request *r)
{
	query_begin(q, r->db,
		    "SELECT (SELECT printf('JobID = %-10d C = %-10s A = %-10s U = %-9s%s Q = %-9s', jobid, c.name,"
		    " a.acct, a.user, iif(a.partition<>'', ' P = ' || a.partition, ''),"
		    " (SELECT name FROM qos WHERE qos.id=j.qosid)) FROM cluster c"
		    " LEFT JOIN assoc a ON a.cluster=c.name AND a.id=j.associd WHERE c.id=j.cl)"
		    " FROM job j WHERE " JOB_UNTIL "=4294967296000 AND cl IN (SELECT id FROM cluster)");
}

bool active_job_refuses(struct query *q, struct request *r, const char *more)
{
	const char *job = query_string(q, r->mem);

	if (!job)
		return false;
	answer_begin(r, DBD_GOT_LIST);
	answer_name(r, arena_printf(r->mem, "%s%s", job, more));
	answer_end(r, E_JOBS_RUNNING_ON_ASSOC);
	r->undo = true;
	return true;
}

void txn_note(struct request *r, uint16_t action, const char *cluster, const char *name,
	      const char *info)
{
	struct query q;

	query_begin(&q, r->db,
		    "INSERT INTO txn (timestamp, action, cluster, name, actor, info) VALUES (");
	query_int(&q, "", r->now);
	query_int(&q, ",", action);
	query_str(&q, ",", cluster ? cluster : "");
	query_str(&q, ",", name);
	query_str(&q, ",", r->s->user);
	query_str(&q, ",", info);
	query_add(&q, ")");
	query_run(&q);
}

void txn_note_alike(struct request *r, uint16_t action, struct txn_change *v, uint32_t count)
{
	for (uint32_t i = 0; i < count; i++) {
		const char *info = v[i].info;
		struct words which = { .mem = r->mem };

		if (!info)
			continue;
		for (uint32_t k = i; k < count; k++) {
			if (!streq(v[k].info, info) || !streq(v[k].cluster, v[i].cluster))
				continue;
			words_add(&which, "%s%s", which.len ? " || " : "(", v[k].which);
			v[k].info = NULL;
		}
		words_add(&which, ")");
		txn_note(r, action, v[i].cluster, which.text, info);
	}
}
