/* SPDX-License-Identifier: Apache-2.0
 *
 * Clusters.  Controllers add theirs themselves when they register; federations are
 * refused in words. */
#include "slurmdbd/rpc/cluster.h"

#include "slurmdbd/rpc/assoc.h"
#include "slurmdbd/rpc/limits.h"
#include "slurmdbd/rpc/usage.h"
#include "wire/proto/assoc.h"
#include "wire/proto/dbd_cond.h"
#include "wire/proto/dbd_list.h"
#include "wire/proto/dbd_rec.h"

#define CLUSTER_DELETED 0x2u
#define SELECT_CONS_TRES 109 /* clients before 24.05 load that plugin to talk to the cluster */
#define ID_MAX 4095 /* what fits into the job numbers that controllers make */

static int64_t number_free(struct request *r, uint16_t wanted)
{
	struct query q;

	if (wanted) {
		query_begin(&q, r->db, "SELECT count(*) FROM cluster WHERE id=");
		query_int(&q, "", wanted);
		if (!query_value(&q, 1))
			return wanted;
	}
	query_begin(&q, r->db, "SELECT ifnull(max(id), 0) + 1 FROM cluster WHERE id<");
	query_int(&q, "", ID_MAX);
	return query_value(&q, 1);
}

static enum err row_make(struct request *r, struct slurmdb_cluster_rec *rec)
{
	struct query q;
	int64_t id;

	query_begin(&q, r->db, "SELECT id FROM cluster WHERE name=");
	query_str(&q, "", rec->name);
	id = query_value(&q, 0);
	if (!id)
		id = number_free(r, rec->id);
	rec->id = (uint16_t)id;
	query_begin(
	    &q, r->db,
	    "INSERT INTO cluster (id, name, classification, creation_time, mod_time) VALUES"
	    " (:id, :name, :classification, ?1, ?1) ON CONFLICT (name) DO UPDATE SET deleted=0,"
	    " flags=iif(deleted, 0, flags), mod_time=excluded.mod_time, classification=excluded.classification");
	query_from(&q, &slurmdb_cluster_rec_desc, rec);
	query_int(&q, NULL, r->now);
	return query_run(&q);
}

/* Adds a cluster's DefaultQOS to the QOS that its root may use: otherwise nobody could be added to the cluster. */
static void default_qos_allow(struct request *r, struct slurmdb_assoc_rec *root)
{
	const char *id = arena_printf(r->mem, "%u", root->def_qos_id), **list;

	if (!root->def_qos_id || root->def_qos_id >= NO_VAL)
		return;
	list = arena_alloc(r->mem, (root->qos_list_count + 1) * sizeof(*list));
	for (uint32_t i = 0; i < root->qos_list_count; i++) {
		list[i] = root->qos_list[i];
		if (list[i] && streq(list[i] + (*list[i] == '+'), id))
			return;
	}
	list[root->qos_list_count++] = id;
	root->qos_list = list;
}

enum err cluster_make(struct request *r, struct slurmdb_cluster_rec *rec, bool registers)
{
	struct slurmdb_assoc_rec root = rec->root_assoc, user;
	enum err e = row_make(r, rec);

	if (e)
		return e;
	txn_note(r, DBD_ADD_CLUSTERS, NULL, rec->name,
		 arena_printf(r->mem, "classification=%u", rec->classification));
	if (registers && rec->flags == CLUSTER_FLAG_EXTERNAL)
		return E_OK;
	if (registers)
		limits_unset(assoc_limits, &root);
	root.cluster = rec->name;
	root.acct = "root";
	root.user = root.partition = root.parent_acct = NULL;
	root.is_def = 0;
	root.flags = registers ? ASSOC_NO_UPDATE : 0; /* the controller is about to ask */
	e = root.qos_list_count ? E_OK : qos_defaults(r, &root.qos_list, &root.qos_list_count);
	default_qos_allow(r, &root);
	if (!e)
		e = assoc_make(r, &root);
	if (e)
		return e;
	wire_init(&slurmdb_assoc_rec_desc, &user);
	limits_unset(assoc_limits, &user);
	user.cluster = rec->name;
	user.acct = user.user = "root";
	user.is_def = 1;
	user.flags = registers ? ASSOC_NO_UPDATE : 0;
	e = assoc_make(r, &user);
	return e;
}

enum err cluster_add(struct request *r)
{
	const struct dbd_cluster_list *m = r->body;
	enum err e = m->count ? E_OK : E_EMPTY_LIST;

	for (uint32_t i = 0; i < m->count && !e; i++) {
		struct slurmdb_cluster_rec rec = m->list[i];

		if (!rec.name || !rec.name[0])
			e = E_FAIL;
		else if (rec.fed_name && rec.fed_name[0])
			return federation_refuse(r);
		else
			e = cluster_make(r, &rec, false);
	}
	if (e)
		r->comment = "Failed to add cluster.";
	return e;
}

static void cluster_cond_add(struct query *q, const struct slurmdb_cluster_cond *c)
{
	if (!c->with_deleted)
		query_add(q, " AND deleted=0");
	query_in(q, "name", LIST_OF(c, cluster));
	query_in(q, "rpc_version", LIST_OF(c, rpc_version));
	if (c->federation_list_count) /* there is none */
		query_add(q, " AND 0");
	if (c->classification)
		query_int(q, " AND classification & ", c->classification);
	if (c->flags != NO_VAL)
		query_int(q, " AND flags & ", c->flags);
}

enum err cluster_get(struct request *r)
{
	const struct slurmdb_cluster_cond *c = r->body;
	struct slurmdb_assoc_cond roots;
	struct assoc_list l = { 0 };
	const char *root = "root", *nobody = "";
	struct query q;
	enum err e;

	wire_init(&slurmdb_assoc_cond_desc, &roots);
	roots.flags = c->with_deleted ? ASSOCCOND_DELETED : 0;
	roots.acct_list = &root;
	roots.user_list = &nobody;
	roots.acct_list_count = roots.user_list_count = 1;
	e = assoc_load(r, &roots, &l);
	if (e)
		return e;
	answer_begin(r, DBD_GOT_CLUSTERS);
	query_begin(
	    &q, r->db,
	    "SELECT deleted, cluster.*, cluster_nodes AS nodes, tres_str FROM cluster LEFT JOIN"
	    " event ON cl=cluster.id AND period_end=0 AND node_name='' AND state=0 WHERE 1");
	cluster_cond_add(&q, c);
	query_add(&q, " ORDER BY name");
	while (query_next(&q) && !e) {
		struct slurmdb_cluster_rec rec;

		wire_init(&slurmdb_cluster_rec_desc, &rec);
		rec.present = true;
		rec.fed_name = "";
		rec.plugin_id_select = SELECT_CONS_TRES;
		query_load(&q, &slurmdb_cluster_rec_desc, &rec, r->mem);
		rec.flags |= query_col(&q, 0) ? CLUSTER_DELETED : 0;
		for (uint32_t i = 0; i < l.count; i++)
			if (streq(l.v[i].cluster, rec.name))
				rec.root_assoc = l.v[i];
		if (c->with_usage)
			e = usage_of_cluster(r, &rec, c->usage_start, c->usage_end);
		answer_add(r, &slurmdb_cluster_rec_desc, &rec);
	}
	answer_end(r, 0);
	return query_end(&q) ? E_FAIL : e;
}

static uint32_t clusters_found(struct request *r, const struct slurmdb_cluster_cond *c,
			       const char ***names)
{
	struct query q;

	query_begin(&q, r->db, "SELECT name FROM cluster WHERE deleted=0");
	cluster_cond_add(&q, c);
	query_add(&q, " ORDER BY name");
	return query_names(&q, r->mem, names);
}

enum err cluster_modify(struct request *r)
{
	const struct dbd_modify_clusters *m = r->body;
	const char **name;
	uint32_t n;

	if ((m->rec.fed_name && m->rec.fed_name[0]) || m->rec.fed_feature_list_count)
		return federation_refuse(r);
	if (!m->rec.classification)
		return E_NO_CHANGE_IN_DATA;
	n = clusters_found(r, &m->cond, &name);
	answer_begin(r, DBD_GOT_LIST);
	for (uint32_t i = 0; i < n; i++) {
		struct query q;

		query_begin(&q, r->db, "UPDATE cluster SET classification=");
		query_int(&q, "", m->rec.classification);
		query_int(&q, ", mod_time=", r->now);
		query_str(&q, " WHERE name=", name[i]);
		query_run(&q);
		txn_note(r, DBD_MODIFY_CLUSTERS, NULL, name[i],
			 arena_printf(r->mem, "classification=%u", m->rec.classification));
		answer_name(r, name[i]);
	}
	answer_end(r, 0);
	return n ? E_OK : E_NO_CHANGE_IN_DATA;
}

static void cluster_all(struct query *q, void *arg)
{
	query_str(q, " AND a.cluster=", arg);
}

enum err cluster_remove(struct request *r)
{
	const struct slurmdb_cluster_cond *c = r->body;
	const char **name;
	uint32_t n = c->cluster_list_count ? clusters_found(r, c, &name) : 0, rc = 0;
	enum err e = E_OK;

	answer_begin(r, DBD_GOT_LIST);
	for (uint32_t i = 0; i < n && !e && !rc; i++) {
		struct query q;

		e = assoc_drop(r, cluster_all, (void *)(uintptr_t)name[i], false, &rc);
		if (e || rc)
			break;
		query_begin(&q, r->db, "UPDATE wckey SET deleted=1, is_def=0, mod_time=");
		query_int(&q, "", r->now);
		query_str(&q, " WHERE deleted=0 AND cluster=", name[i]);
		query_run(&q);
		/* its history stays, in case it comes back */
		query_begin(&q, r->db, "UPDATE cluster SET deleted=1, mod_time=");
		query_int(&q, "", r->now);
		query_str(&q, " WHERE name=", name[i]);
		e = query_run(&q);
		txn_note(r, DBD_REMOVE_CLUSTERS, NULL, arena_printf(r->mem, "name='%s'", name[i]),
			 NULL);
		change_add(r->changes, CHANGE_REMOVE_CLUSTER, NULL);
		answer_name(r, name[i]);
	}
	/* an empty list that says so: "Nothing deleted" */
	answer_end(r, n ? rc : (uint32_t)E_NO_CHANGE_IN_DATA);
	return e;
}

/* ---- federations ------------------------------------------------------- */

enum err federation_refuse(struct request *r)
{
	r->comment = "Federations are not supported by this slurmdbd";
	return E_NOT_SUPPORTED;
}

enum err federation_get(struct request *r)
{
	answer_begin(r, DBD_GOT_FEDERATIONS);
	answer_end(r, 0);
	return E_OK;
}
