/* SPDX-License-Identifier: Apache-2.0
 *
 * Removing associations: by themselves, or with their account, user or cluster.  What
 * jobs have used stays theirs, so rows are only marked; the number is given again
 * when the association comes back.  Those of today that no job has used go for good. */
#include "slurmdbd/rpc/assoc.h"

#include "slurmdbd/rpc/limits.h"
#include "slurmdbd/rpc/owned.h"
#include "wire/proto/assoc.h"
#include "wire/proto/dbd_cond.h"
#include "wire/proto/dbd_rec.h"

struct victim {
	const char *cluster, *acct, *user, *partition, *parent;
	uint32_t id;
	const char *lineage;
	bool is_def;
};

struct victims {
	struct victim *v;
	uint32_t count, cap;
};

static const char *victim_text(const struct victim *v, struct arena *mem)
{
	if (v->partition[0])
		return arena_printf(mem, "C = %-10s A = %-10s U = %-9s P = %s", v->cluster, v->acct,
				    v->user, v->partition);
	if (v->user[0])
		return arena_printf(mem, "C = %-10s A = %-10s U = %-9s", v->cluster, v->acct,
				    v->user);
	if (v->parent[0])
		return arena_printf(mem, "C = %-10s A = %s of %s", v->cluster, v->acct, v->parent);
	return arena_printf(mem, "C = %-10s A = %s", v->cluster, v->acct);
}

/* What is asked for, with everything below it; where a partition is named, or none, that alone. */
static enum err victims_find(struct request *r, void (*cond)(struct query *q, void *arg), void *arg,
			     struct victims *out)
{
	const struct slurmdb_assoc_cond *c = r->type == DBD_REMOVE_ASSOCS ? r->body : NULL;
	struct query q;

	query_begin(&q, r->db, "WITH top AS (SELECT a.cluster AS c, a.lineage AS l, a.user<>'' AND ");
	query_int(&q, "", c && c->partition_list_count);
	query_add(&q, " AS alone FROM assoc a WHERE a.deleted=0");
	cond(&q, arg);
	query_add(
	    &q,
	    ") SELECT DISTINCT a.cluster, a.acct, a.user, a.partition, a.parent_acct, a.id,"
	    " a.lineage, a.is_def FROM top JOIN assoc a ON a.cluster=top.c AND a.lineage >= top.l AND"
	    " a.lineage < top.l || char(1114111) WHERE a.deleted=0 AND (a.lineage=top.l OR NOT top.alone)"
	    " ORDER BY a.cluster, a.lineage");
	while (query_next(&q)) {
		struct victim *v;

		if (out->count == out->cap) {
			out->cap = out->cap ? out->cap * 2 : 16;
			v = arena_alloc(r->mem, out->cap * sizeof *v);
			if (out->count)
				memcpy(v, out->v, out->count * sizeof *v);
			out->v = v;
		}
		v = &out->v[out->count++];
		v->cluster = arena_strdup(r->mem, query_text(&q, 0));
		v->acct = arena_strdup(r->mem, query_text(&q, 1));
		v->user = arena_strdup(r->mem, query_text(&q, 2));
		v->partition = arena_strdup(r->mem, query_text(&q, 3));
		v->parent = arena_strdup(r->mem, query_text(&q, 4));
		v->id = (uint32_t)query_col(&q, 5);
		v->lineage = arena_strdup(r->mem, query_text(&q, 6));
		v->is_def = query_col(&q, 7) == 1;
	}
	return query_end(&q);
}

/* Jobs that are not over: the answer names them instead, and nothing is removed. */
static bool jobs_running(struct request *r, const struct victims *f)
{
	bool any = false;

	for (uint32_t i = 0; i < f->count; i++) {
		const struct victim *v = &f->v[i];
		struct query q;

		if (!v->user[0])
			continue;
		query_begin(&q, r->db,
			    "SELECT jobid, (SELECT name FROM qos WHERE qos.id=j.qosid), iif(j.wckeyid, j.wckey, NULL) FROM job j "
			    "WHERE j.state<3 AND " JOB_UNTIL "=4294967296000 AND j.cl=");
		query_int(&q, "", cluster_number(r, v->cluster));
		query_int(&q, " AND j.associd=", v->id);
		while (query_next(&q)) {
			const char *qos = query_text(&q, 1), *key = query_text(&q, 2);

			if (!any)
				answer_begin(r, DBD_GOT_LIST);
			any = true;
			answer_name(
			    r, arena_printf(r->mem,
					    "JobID = %-10lld C = %-10s A = %-10s U = %-9s%s%s%s%s",
					    (long long)query_col(&q, 0), v->cluster, v->acct,
					    v->user, v->partition[0] ? " P = " : "", v->partition,
					    qos ? arena_printf(r->mem, " Q = %-9s", qos) : "",
					    key ? arena_printf(r->mem, " W = %-9s", key) : ""));
		}
		query_end(&q);
	}
	return any;
}

/* Where those of each victim's user begin in a list by users. */
static const struct owned **victims_by_user(struct request *r, const struct victims *f)
{
	struct owned *own = owned_sort(r, f->v, f->count, sizeof *f->v,
				       offsetof(struct victim, user));
	const struct owned **first = arena_alloc(r->mem, f->count * sizeof *first + 1), *start = own;

	for (; own->owner; own++) {
		if (strcmp(own->owner, start->owner))
			start = own;
		first[(const struct victim *)own->rec - f->v] = start;
	}
	return first;
}

/* A user keeps an association with his default account as long as he has others. */
static bool default_removed(struct request *r, const struct victims *f)
{
	const struct owned **first = victims_by_user(r, f);
	bool any = false;

	for (uint32_t i = 0; i < f->count && !r->set->allow_no_def_acct; i++) {
		const struct victim *v = &f->v[i];
		struct query q;
		bool bad;

		if (!v->user[0])
			continue;
		query_begin(&q, r->db,
			    "SELECT count(*) AND NOT sum(o.is_def) FROM assoc a JOIN assoc o ON"
			    " o.cluster=a.cluster AND o.user=a.user AND o.deleted=0 WHERE"
			    " a.is_def=1 AND a.cluster=");
		query_str(&q, "", v->cluster);
		query_int(&q, " AND a.id=", v->id);
		for (const struct owned *o = first[i]; o->owner && streq(o->owner, v->user); o++) {
			const struct victim *own = o->rec;

			if (streq(own->cluster, v->cluster))
				query_int(&q, " AND o.id<>", own->id);
		}
		bad = query_value(&q, 0) > 0;
		if (!bad)
			continue;
		if (!any)
			answer_begin(r, DBD_GOT_LIST);
		any = true;
		answer_name(r, arena_printf(r->mem, "C = %-15s A = %-10s U = %-9s%s%s", v->cluster,
					    v->acct, v->user, v->partition[0] ? " P = " : "",
					    v->partition));
	}
	return any;
}

/* What is left of a user's default account is his default, too. */
static void default_pass(struct request *r, const struct victim *v)
{
	struct slurmdb_assoc_rec rec;
	struct query q;

	query_begin(&q, r->db, "UPDATE assoc SET is_def=1 WHERE deleted=0 AND is_def=0 AND cluster=");
	query_str(&q, "", v->cluster);
	query_str(&q, " AND acct=", v->acct);
	query_str(&q, " AND user=", v->user);
	query_add(&q, " RETURNING cluster, id, acct, user, is_def");
	while (query_next(&q)) {
		wire_init(&slurmdb_assoc_rec_desc, &rec);
		limits_unset(assoc_limits, &rec);
		query_load(&q, &slurmdb_assoc_rec_desc, &rec, r->mem);
		change_add(r->changes, CHANGE_MODIFY_ASSOC, &rec);
	}
	query_end(&q);
}

static enum err victim_remove(struct request *r, const struct victim *v)
{
	struct query q;

	query_begin(
	    &q, r->db,
	    "UPDATE assoc SET deleted=1, def_qos_id=NULL, shares_raw=1, max_jobs=NULL,"
	    " max_jobs_accrue=NULL, min_prio_thresh=NULL, max_submit_jobs=NULL,"
	    " max_wall_pj=NULL, max_tres_pj=NULL, max_tres_pn=NULL, max_tres_mins_pj=NULL,"
	    " max_tres_run_mins=NULL, grp_jobs=NULL, grp_submit_jobs=NULL, grp_jobs_accrue=NULL,"
	    " grp_wall=NULL, grp_tres=NULL, grp_tres_mins=NULL, grp_tres_run_mins=NULL, qos='',"
	    " delta_qos='', priority=NULL, is_def=0, comment=NULL, flags=0");
	query_int(&q, ", mod_time=", r->now);
	query_str(&q, " WHERE cluster=", v->cluster);
	query_int(&q, " AND id=", v->id);
	return query_run(&q);
}

static bool victims_used(struct request *r, const struct victims *f)
{
	bool used = false;

	for (uint32_t i = 0; i < f->count && !used; i++) {
		struct query q;

		query_begin(&q, r->db, "SELECT 1 FROM job WHERE cl=");
		query_int(&q, "", cluster_number(r, f->v[i].cluster));
		query_int(&q, " AND associd=", f->v[i].id);
		query_add(&q, " LIMIT 1");
		used = query_value(&q, 0);
	}
	return used;
}

/* Removed associations of which no job tells, from below: an account stays while one under
 * it does. */
static void victims_forget(struct request *r, const struct victims *f)
{
	if (victims_used(r, f))
		return;
	for (uint32_t i = f->count; i-- > 0;) {
		struct query q;

		young_begin(&q, r, "assoc");
		query_str(&q, " AND cluster=", f->v[i].cluster);
		query_int(&q, " AND id=", f->v[i].id);
		query_add(&q, " AND NOT EXISTS (SELECT 1 FROM assoc b WHERE b.cluster=assoc.cluster"
			      " AND b.lineage > assoc.lineage AND b.lineage < assoc.lineage ||"
			      " char(1114111))");
		query_run(&q);
	}
}

/* Controllers want what is below first. */
static void victims_tell(struct request *r, const struct victims *f)
{
	for (uint32_t i = f->count; i-- > 0;) {
		struct slurmdb_assoc_rec rec;

		wire_init(&slurmdb_assoc_rec_desc, &rec);
		rec.id = f->v[i].id;
		rec.cluster = f->v[i].cluster;
		rec.flags = ASSOC_DELETED;
		change_add(r->changes, CHANGE_REMOVE_ASSOC, &rec);
	}
}

enum err assoc_drop(struct request *r, void (*cond)(struct query *q, void *arg), void *arg,
		    bool names, uint32_t *rc)
{
	struct victims f = { 0 };
	enum err e = victims_find(r, cond, arg, &f);

	for (uint32_t i = 0; i < f.count && !e && !who_is_operator(r); i++)
		if (!who_coordinates(r, f.v[i].acct))
			e = E_ACCESS_DENIED;
	if (e || !f.count)
		return e;
	if (jobs_running(r, &f))
		*rc = E_JOBS_RUNNING_ON_ASSOC;
	else if (names && default_removed(r, &f))
		*rc = E_NO_REMOVE_DEFAULT_ACCOUNT;
	if (*rc) {
		r->undo = true;
		return E_OK;
	}
	for (uint32_t i = 0; i < f.count && !e; i++) {
		e = victim_remove(r, &f.v[i]);
		if (names)
			answer_name(r, victim_text(&f.v[i], r->mem));
		if (r->type == DBD_REMOVE_ASSOCS) /* else what they belonged to is noted */
			txn_note(r, DBD_REMOVE_ASSOCS, f.v[i].cluster,
				 arena_printf(r->mem, "id_assoc=%u", f.v[i].id), NULL);
	}
	for (uint32_t i = 0; i < f.count && !e; i++)
		if (f.v[i].is_def && f.v[i].user[0])
			default_pass(r, &f.v[i]);
	if (!e)
		victims_forget(r, &f);
	victims_tell(r, &f);
	return e;
}

struct removal {
	struct request *r;
	const struct slurmdb_assoc_cond *c;
	struct assoc_list with_qos;     /* those that have a QOS of the condition's, also by inheritance */
};

static void removal_cond(struct query *q, void *arg)
{
	const struct removal *m = arg;

	query_in(q, "a.cluster", LIST_OF(m->c, cluster));
	assoc_cond_add(q, m->c);
	if (!m->c->qos_list_count)
		return;
	query_add(q, " AND a.id || ' ' || a.cluster IN (''");
	for (uint32_t i = 0; i < m->with_qos.count; i++)
		query_str(q, ",", arena_printf(m->r->mem, "%u %s", m->with_qos.v[i].id,
					       m->with_qos.v[i].cluster));
	query_add(q, ")");
}

enum err assoc_remove(struct request *r)
{
	struct removal m = { r, r->body, { 0 } };
	uint32_t rc = 0;
	enum err e = m.c->qos_list_count ? assoc_load(r, m.c, &m.with_qos) : E_OK;

	if (e)
		return e;
	answer_begin(r, DBD_GOT_LIST);
	e = assoc_drop(r, removal_cond, &m, true, &rc);
	/* an empty list that says so: "Nothing deleted" */
	answer_end(r, rc || r->count ? rc : (uint32_t)E_NO_CHANGE_IN_DATA);
	return e;
}
