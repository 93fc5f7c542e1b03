/* SPDX-License-Identifier: Apache-2.0
 *
 * Making associations: DBD_ADD_ASSOCS of releases before 23.11, and what adding
 * accounts and users comes down to since. */
#include "slurmdbd/rpc/assoc.h"

#include "slurmdbd/rpc/limits.h"
#include "wire/base/log.h"
#include "wire/proto/assoc.h"
#include "wire/proto/dbd_cond.h"
#include "wire/proto/dbd_list.h"
#include "wire/proto/dbd_rec.h"

static const char *or_empty(const char *s)
{
	return s ? s : "";
}

/* "1","2" becomes ",1,2," and "+1","-2" the same in the column of changes. */
static void qos_set(struct request *r, struct slurmdb_assoc_rec *rec, struct words *info)
{
	bool changes = rec->qos_list_count && rec->qos_list[0] &&
		       (rec->qos_list[0][0] == '+' || rec->qos_list[0][0] == '-');
	struct words w = { .mem = r->mem };
	struct query q;

	for (uint32_t i = 0; i < rec->qos_list_count; i++)
		if (rec->qos_list[i] && rec->qos_list[i][0])
			words_add(&w, "%s%s,", w.len ? "" : ",", rec->qos_list[i]);
	query_begin(&q, r->db, "UPDATE assoc SET qos=");
	query_str(&q, "", changes ? "" : or_empty(w.text));
	query_str(&q, ", delta_qos=", changes ? or_empty(w.text) : "");
	query_str(&q, " WHERE cluster=", rec->cluster);
	query_int(&q, " AND id=", rec->id);
	query_run(&q);
	words_add(info, ", qos='%s', delta_qos='%s'", changes ? "" : or_empty(w.text),
		  changes ? or_empty(w.text) : "");
}

/* Its row, without limits: a new one or one that was deleted. */
static enum err row_make(struct request *r, struct slurmdb_assoc_rec *rec, const char *parent)
{
	struct query q;
	int64_t id;

	query_begin(&q, r->db, "SELECT id FROM assoc WHERE cluster=");
	query_str(&q, "", rec->cluster);
	query_str(&q, " AND acct=", rec->acct);
	query_str(&q, " AND user=", or_empty(rec->user));
	query_str(&q, " AND partition=", or_empty(rec->partition));
	id = query_value(&q, 0);
	if (!id) {
		query_begin(&q, r->db, "UPDATE cluster SET next_assoc=next_assoc+1 WHERE name=");
		query_str(&q, "", rec->cluster);
		query_add(&q, " RETURNING next_assoc-1");
		id = query_value(&q, 0);
	}
	if (!id)
		return E_INVALID_CLUSTER_NAME;
	rec->id = (uint32_t)id;
	query_begin(
	    &q, r->db,
	    "INSERT OR REPLACE INTO assoc (cluster, id, acct, user, partition, parent_id,"
	    " lineage, comment, flags, is_def, parent_acct, creation_time, mod_time) VALUES"
	    " (:cluster, :id, :acct, ?, ?, :parent_id, :lineage, :comment, ?, ?, ?, ifnull((SELECT"
	    " o.creation_time FROM assoc o WHERE o.cluster=:cluster AND o.id=:id), ?), ?)");
	query_from(&q, &slurmdb_assoc_rec_desc, rec);
	query_str(&q, NULL, or_empty(rec->user));
	query_str(&q, NULL, or_empty(rec->partition));
	query_int(&q, NULL, rec->flags & ASSOC_FLAGS_OURS);
	query_int(&q, NULL, rec->is_def == 1);
	query_str(&q, NULL, rec->user ? "" : parent);
	query_int(&q, NULL, r->now);
	query_int(&q, NULL, r->now);
	return query_run(&q);
}

static void lineage_set(struct request *r, struct slurmdb_assoc_rec *rec, const char *above)
{
	if (!rec->user)
		rec->lineage = arena_printf(r->mem, "%s%s/", above, rec->acct);
	else if (rec->partition && rec->partition[0])
		rec->lineage = arena_printf(r->mem, "%s0-%s/%s/", above, rec->user, rec->partition);
	else
		rec->lineage = arena_printf(r->mem, "%s0-%s/", above, rec->user);
}

/* Under AllowNoDefAcct only a user's first account becomes his default by itself. */
static bool default_lacks(struct request *r, const struct slurmdb_assoc_rec *rec)
{
	struct query q;

	query_begin(&q, r->db, "SELECT count(*) FROM assoc WHERE deleted=0 AND user=");
	query_str(&q, "", rec->user);
	if (!r->set->allow_no_def_acct)
		query_add(&q, " AND is_def=1");
	query_str(&q, " AND cluster=", rec->cluster);
	return !query_value(&q, 1);
}

/* Controllers get a new association with what it inherits.  A user must be able to use his default QOS. */
static enum err made_tell(struct request *r, const struct slurmdb_assoc_rec *rec)
{
	struct words lost = { .mem = r->mem };
	struct slurmdb_assoc_rec whole;

	if (!assoc_whole(r, rec, &whole))
		return E_FAIL;
	/* Root comes with a new cluster, whose QOS are often given next.  Since 23.11 only sacctmgr load and the like send
	 * lists, which have to bring back whatever a dump has. */
	if (whole.user && r->type != DBD_ADD_CLUSTERS && (r->type == DBD_ADD_USERS_COND || wire_version_in(r->version, UNTIL(23_02))))
		assoc_default_qos_check(r, &whole, &lost);
	if (lost.text)
		return E_NO_REMOVE_DEFAULT_QOS;
	change_add(r->changes, CHANGE_ADD_ASSOC, &whole);
	return E_OK;
}

/* slurmrestd passes on the empty texts with which it shows an account's own association. */
static const char *parent_settle(struct slurmdb_assoc_rec *rec)
{
	if (rec->user && *rec->user)
		return rec->acct;
	rec->user = rec->partition = NULL;
	return rec->parent_acct && *rec->parent_acct ? rec->parent_acct : "root";
}

enum err assoc_make(struct request *r, struct slurmdb_assoc_rec *rec)
{
	const char *parent = parent_settle(rec);
	bool root = !rec->user && streq(rec->acct, "root");
	struct slurmdb_assoc_rec above;
	struct words info = { .mem = r->mem };
	struct query q;
	enum err e = grant_new(r, rec, root ? NULL : parent);

	if (e)
		return e;
	if (root) {
		rec->lineage = "/";
		parent = "";
	} else if (!assoc_row(r, rec->cluster, parent, NULL, NULL, &above)) {
		return E_INVALID_PARENT_ACCOUNT;
	} else {
		rec->parent_id = above.id;
		lineage_set(r, rec, above.lineage);
	}
	limits_none(assoc_limits, rec);
	limits_amend(assoc_limits, rec, NULL, r->version, r->mem);
	/* a coordinator does not draw another account's user over to his own */
	if (rec->user && (rec->is_def != 1 || !who_is_operator(r)))
		rec->is_def = default_lacks(r, rec);
	e = row_make(r, rec, parent);
	if (e)
		return e;
	words_add(&info, "mod_time=%lld, acct='%s', is_def=%u, ", (long long)r->now, rec->acct,
		  rec->is_def);
	if (rec->user)
		words_add(&info, "user='%s', `partition`='%s', ", rec->user,
			  or_empty(rec->partition));
	else
		words_add(&info, "parent_acct='%s', user='', ", parent);
	words_add(&info, "id_parent='%u', lineage='%s'", rec->parent_id, rec->lineage);
	query_begin(&q, r->db, "UPDATE assoc SET mod_time=mod_time");
	limits_change(&q, assoc_limits, rec, NULL, &info, r->mem);
	query_str(&q, " WHERE cluster=", rec->cluster);
	query_int(&q, " AND id=", rec->id);
	e = query_run(&q);
	qos_set(r, rec, &info);
	if (!e && rec->is_def == 1 && rec->user)
		e = assoc_default(r, rec->cluster, rec->user, rec->acct);
	if (!root) /* that one comes with its cluster */
		txn_note(r, DBD_ADD_ASSOCS, rec->cluster,
			 arena_printf(r->mem, "id_assoc=%u", rec->id), info.text);
	return e || rec->flags & ASSOC_NO_UPDATE ? e : made_tell(r, rec);
}

enum err assoc_default(struct request *r, const char *cluster, const char *user, const char *acct)
{
	struct slurmdb_assoc_rec rec;
	struct query q;

	/* controllers are told of those that are it no more */
	query_begin(&q, r->db, "SELECT id FROM assoc WHERE deleted=0 AND is_def=1 AND user=");
	query_str(&q, "", user);
	query_str(&q, " AND cluster=", cluster);
	query_str(&q, " AND acct<>", acct);
	while (query_next(&q)) {
		wire_init(&slurmdb_assoc_rec_desc, &rec);
		limits_unset(assoc_limits, &rec);
		rec.cluster = cluster;
		rec.id = (uint32_t)query_col(&q, 0);
		rec.is_def = 0;
		change_add(r->changes, CHANGE_MODIFY_ASSOC, &rec);
	}
	query_end(&q);
	query_begin(&q, r->db, "UPDATE assoc SET is_def=(acct=");
	query_str(&q, "", acct);
	query_int(&q, "), mod_time=", r->now);
	query_str(&q, " WHERE deleted=0 AND user=", user);
	query_str(&q, " AND cluster=", cluster);
	return query_run(&q);
}

/* ---- DBD_ADD_ASSOCS ---------------------------------------------------- */

enum err assoc_add(struct request *r)
{
	const struct dbd_assoc_list *m = r->body;
	enum err e = m->count ? E_OK : E_EMPTY_LIST;
	struct arena own = { 0 }, *mem = r->mem;

	/* of ten thousand, each forgets what it needed */
	r->mem = &own;
	for (uint32_t i = 0; i < m->count && !e; i++) {
		struct slurmdb_assoc_rec rec = m->list[i];

		if (!rec.cluster || !rec.cluster[0] || !rec.acct || !rec.acct[0])
			e = E_FAIL;
		else
			e = assoc_make(r, &rec);
		r->comment = arena_strdup(mem, r->comment);
		arena_reset(&own);
	}
	r->mem = mem;
	arena_fini(&own);
	return e;
}
