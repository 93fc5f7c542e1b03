/* SPDX-License-Identifier: Apache-2.0
 *
 * Workload characterisation keys: names by which users sort their jobs. */
#include "slurmdbd/rpc/record.h"

#include "slurmdbd/rpc/usage.h"
#include "wire/base/log.h"
#include "wire/proto/assoc.h"
#include "wire/proto/dbd_cond.h"
#include "wire/proto/dbd_list.h"
#include "wire/proto/dbd_rec.h"

#define WCKEY_DELETED 1u

/* Its number; made when it is not there.  *made: it is new or was deleted. */
static int64_t wckey_make(struct request *r, const char *cluster, const char *user,
			  const char *name, bool *made)
{
	struct query q;
	int64_t id;

	*made = false;
	query_begin(&q, r->db, "SELECT id FROM wckey WHERE deleted=0 AND cluster=");
	query_str(&q, "", cluster);
	query_str(&q, " AND user=", user);
	query_str(&q, " AND name=", name);
	id = query_value(&q, 0);
	if (id)
		return id;
	*made = true;
	query_begin(&q, r->db, "UPDATE cluster SET next_wckey=next_wckey+1 WHERE name=");
	query_str(&q, "", cluster);
	query_add(&q, " RETURNING next_wckey-1");
	id = query_value(&q, 0);
	if (!id)
		return 0;
	query_begin(
	    &q, r->db,
	    "INSERT INTO wckey (cluster, user, name, id, creation_time, mod_time) VALUES (");
	query_str(&q, "", cluster);
	query_str(&q, ",", user);
	query_str(&q, ",", name);
	query_int(&q, ",", id);
	query_int(&q, ",", r->now);
	query_int(&q, ",", r->now);
	query_add(&q, ") ON CONFLICT (cluster, user, name) DO UPDATE SET deleted=0, is_def=0 RETURNING id");
	return query_value(&q, 0);
}

static void wckey_tell(struct request *r, enum change_type type, const char *cluster, int64_t id)
{
	struct slurmdb_wckey_rec rec;
	struct query q;

	query_begin(&q, r->db, "SELECT * FROM wckey WHERE cluster=");
	query_str(&q, "", cluster);
	query_int(&q, " AND id=", id);
	wire_init(&slurmdb_wckey_rec_desc, &rec);
	if (query_next(&q)) {
		query_load(&q, &slurmdb_wckey_rec_desc, &rec, r->mem);
		change_add(r->changes, type, &rec);
	}
	query_end(&q);
}

static enum err wckey_default(struct request *r, const char *cluster, const char *user,
			      const char *name)
{
	struct query q;

	query_begin(&q, r->db, "UPDATE wckey SET is_def=(name=");
	query_str(&q, "", name);
	query_int(&q, "), mod_time=", r->now);
	query_str(&q, " WHERE deleted=0 AND cluster=", cluster);
	query_str(&q, " AND user=", user);
	return query_run(&q);
}

bool wckey_choose(struct request *r, const char *cluster, const char *user, const char *name)
{
	struct query q;
	int64_t id;

	query_begin(&q, r->db, "SELECT id FROM wckey WHERE deleted=0 AND cluster=");
	query_str(&q, "", cluster);
	query_str(&q, " AND user=", user);
	query_str(&q, " AND name=", name);
	id = query_value(&q, 0);
	if (!id || wckey_default(r, cluster, user, name))
		return false;
	txn_note(r, TXN_MODIFY_WCKEYS, cluster, arena_printf(r->mem, "(id_wckey=%lld)", (long long)id), "is_def=1");
	wckey_tell(r, CHANGE_MODIFY_WCKEY, cluster, id);
	return true;
}

enum err wckey_give(struct request *r, const char *cluster, const char *user, const char *name,
		    bool as_default, bool *made)
{
	int64_t id = wckey_make(r, cluster, user, name, made), defaults;
	struct query q;

	if (!id)
		return E_INVALID_CLUSTER_NAME;
	query_begin(&q, r->db,
		    "SELECT count(*) FROM wckey WHERE deleted=0 AND is_def=1 AND cluster=");
	query_str(&q, "", cluster);
	query_str(&q, " AND user=", user);
	defaults = query_value(&q, 0);
	if (as_default || !defaults)
		wckey_default(r, cluster, user, name);
	if (*made)
		txn_note(r, DBD_ADD_WCKEYS, cluster,
			 arena_printf(r->mem, "id_wckey=%lld", (long long)id),
			 arena_printf(r->mem, "mod_time=%lld, wckey_name='%s', user='%s', is_def=%d",
				      (long long)r->now, name, user, as_default || !defaults));
	wckey_tell(r, *made ? CHANGE_ADD_WCKEY : CHANGE_MODIFY_WCKEY, cluster, id);
	return E_OK;
}

int64_t wckey_of_job(struct request *r, const char *cluster, uint32_t assoc, const char **name)
{
	const char *user, *own = NULL;
	struct query q;
	int64_t id;
	bool made;

	query_begin(&q, r->db, "SELECT user FROM assoc WHERE cluster=");
	query_str(&q, "", cluster);
	query_int(&q, " AND id=", assoc);
	user = query_string(&q, r->mem);
	if (!user || !user[0])
		return 0;
	if (!*name) { /* marked as not asked for */
		query_begin(&q, r->db,
			    "SELECT name FROM wckey WHERE deleted=0 AND is_def=1 AND cluster=");
		query_str(&q, "", cluster);
		query_str(&q, " AND user=", user);
		own = query_string(&q, r->mem);
		*name = arena_printf(r->mem, "*%s", own ? own : "");
	}
	id = wckey_make(r, cluster, user, *name, &made);
	if (!id || !made)
		return id;
	txn_note(r, DBD_ADD_WCKEYS, cluster, arena_printf(r->mem, "id_wckey=%lld", (long long)id),
		 arena_printf(r->mem, "mod_time=%lld, wckey_name='%s', user='%s', is_def=0",
			      (long long)r->now, *name, user));
	wckey_tell(r, CHANGE_ADD_WCKEY, cluster, id);
	return id;
}

enum err wckey_add(struct request *r)
{
	const struct dbd_wckey_list *m = r->body;
	enum err e = m->count ? E_OK : E_EMPTY_LIST;

	for (uint32_t i = 0; i < m->count && !e; i++) {
		const struct slurmdb_wckey_rec *w = &m->list[i];
		bool made;

		if (!w->cluster || !w->cluster[0] || !w->user || !w->user[0])
			e = E_FAIL;
		else
			e = wckey_give(r, w->cluster, w->user, w->name ? w->name : "",
				       w->is_def == 1, &made);
	}
	return e;
}

static void wckey_cond_add(struct query *q, const struct slurmdb_wckey_cond *c)
{
	if (!c->with_deleted)
		query_add(q, " AND deleted=0");
	if (c->only_defs)
		query_add(q, " AND is_def=1");
	query_any(q, "name COLLATE NOCASE IN (column1, '*' || column1)", LIST_OF(c, name));     /* as jobs have a default one */
	query_in(q, "id", LIST_OF(c, id));
	query_in(q, "user", LIST_OF(c, user));
}

enum err wckey_load(struct request *r, const struct slurmdb_wckey_cond *c,
		    struct slurmdb_wckey_rec **list, uint32_t *count)
{
	const char **cluster;
	uint32_t n = clusters_asked(r, LIST_OF(c, cluster), &cluster), cap = 0;
	enum err e = E_OK;

	*list = NULL;
	*count = 0;
	for (uint32_t i = 0; i < n && !e; i++) {
		uint32_t from = *count;
		struct query q;

		query_begin(&q, r->db, "SELECT deleted, * FROM wckey WHERE cluster=");
		query_str(&q, "", cluster[i]);
		wckey_cond_add(&q, c);
		query_add(&q, " ORDER BY name, user");
		while (query_next(&q)) {
			if (*count == cap) {
				struct slurmdb_wckey_rec *more;

				cap = cap ? cap * 2 : 16;
				more = arena_alloc(r->mem, cap * sizeof *more);
				if (*count)
					memcpy(more, *list, *count * sizeof *more);
				*list = more;
			}
			wire_init(&slurmdb_wckey_rec_desc, &(*list)[*count]);
			query_load(&q, &slurmdb_wckey_rec_desc, &(*list)[*count], r->mem);
			(*list)[(*count)++].flags = query_col(&q, 0) ? WCKEY_DELETED : 0;
		}
		e = query_end(&q);
		if (!e && c->with_usage)
			e = usage_of_wckeys(r, cluster[i], *list + from, *count - from,
					    c->usage_start, c->usage_end);
	}
	return e;
}

enum err wckey_get(struct request *r)
{
	struct slurmdb_wckey_rec *v;
	uint32_t n;
	enum err e = wckey_load(r, r->body, &v, &n);

	answer_begin(r, DBD_GOT_WCKEYS);
	for (uint32_t i = 0; i < n; i++)
		answer_add(r, &slurmdb_wckey_rec_desc, &v[i]);
	answer_end(r, 0);
	return e;
}

void wckeys_forget(struct request *r, const char *user)
{
	struct query q;

	young_begin(&q, r, "wckey");
	query_str(&q, " AND user=", user);
	query_add(&q, " AND NOT EXISTS (SELECT 1 FROM job j WHERE cl IN (SELECT c.id FROM cluster"
		      " c WHERE c.name=wckey.cluster) AND " JOB_UNTIL ">=wckey.creation_time AND"
		      " wckeyid=wckey.id)");
	query_run(&q);
}

enum err wckey_remove(struct request *r)
{
	const struct slurmdb_wckey_cond *c = r->body;
	struct slurmdb_wckey_rec *v;
	uint32_t n;
	enum err e = wckey_load(r, c, &v, &n);

	answer_begin(r, DBD_GOT_LIST);
	for (uint32_t i = 0; i < n && !e; i++) {
		struct query q;

		active_job_begin(&q, r);
		query_str(&q, " AND cl IN (SELECT id FROM cluster WHERE name=", v[i].cluster);
		query_int(&q, ") AND wckeyid=", v[i].id);
		if (active_job_refuses(&q, r, arena_printf(r->mem, " W = %-9s", v[i].name)))
			return E_OK;
		query_begin(&q, r->db, "UPDATE wckey SET deleted=1, is_def=0, mod_time=");
		query_int(&q, "", r->now);
		query_str(&q, " WHERE cluster=", v[i].cluster);
		query_int(&q, " AND id=", v[i].id);
		e = query_run(&q);
		wckeys_forget(r, v[i].user);
		change_add(r->changes, CHANGE_REMOVE_WCKEY, &v[i]);
		txn_note(r, DBD_REMOVE_WCKEYS, v[i].cluster,
			 arena_printf(r->mem, "id_wckey='%u'", v[i].id), NULL);
		answer_name(r, arena_printf(r->mem, "C = %-10s W = %-20s U = %-9s", v[i].cluster,
					    v[i].name, v[i].user));
	}
	answer_end(r, n ? 0 : (uint32_t)E_NO_CHANGE_IN_DATA);
	return e;
}
