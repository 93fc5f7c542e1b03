/* SPDX-License-Identifier: Apache-2.0
 *
 * Users: their level, their default account and wckey, and the requests that make them
 * together with their associations. */
#include "slurmdbd/rpc/assoc.h"

#include <stdlib.h>
#include <strings.h>

#include "slurmdbd/rpc/limits.h"
#include "slurmdbd/rpc/owned.h"
#include "wire/proto/assoc.h"
#include "wire/proto/dbd_cond.h"
#include "wire/proto/dbd_list.h"
#include "wire/proto/dbd_rec.h"

#define USER_DELETED 1u

/* ---- reading ----------------------------------------------------------- */

/* Users who have one of these defaults, and what the condition says of themselves. */
static void user_cond_add(struct query *q, struct request *r, const struct slurmdb_user_cond *c)
{
	if (!c->with_deleted)
		query_add(q, " AND u.deleted=0");
	query_in(q, "u.name", LIST_OF(&c->assoc_cond, user));
	if (c->admin_level != ADMIN_NOTSET)
		query_int(q, " AND u.admin_level=", c->admin_level);
	if (c->def_acct_list_count) {
		query_add(q, " AND u.name IN (SELECT user FROM assoc WHERE deleted=0 AND is_def=1 "
			     "AND user<>''");
		query_in(q, "acct", LIST_OF(c, def_acct));
		query_in(q, "cluster", LIST_OF(&c->assoc_cond, cluster));
		query_add(q, ")");
	}
	if (c->def_wckey_list_count) {
		query_add(q, " AND u.name IN (SELECT user FROM wckey WHERE deleted=0 AND is_def=1");
		query_in(q, "name", LIST_OF(c, def_wckey));
		query_in(q, "cluster", LIST_OF(&c->assoc_cond, cluster));
		query_add(q, ")");
	}
	(void)r;
}

static void user_assocs(struct request *r, struct slurmdb_user_rec *u, struct owned **at, bool keep)
{
	uint32_t n = owned_next(at, u->name);

	if (keep && n)
		u->assoc_list = arena_alloc(r->mem, n * sizeof *u->assoc_list);
	for (uint32_t i = 0; i < n; i++) {
		const struct slurmdb_assoc_rec *a = (*at)[i].rec;

		if (!u->default_acct && a->is_def == 1)
			u->default_acct = a->acct;
		if (!u->def_qos_id)
			u->def_qos_id = a->def_qos_id;
		if (keep)
			u->assoc_list[u->assoc_list_count++] = *a;
	}
}

static void user_wckeys(struct request *r, struct slurmdb_user_rec *u, struct owned **at, bool keep)
{
	uint32_t n = owned_next(at, u->name);

	if (keep && n)
		u->wckey_list = arena_alloc(r->mem, n * sizeof *u->wckey_list);
	for (uint32_t i = 0; i < n; i++) {
		const struct slurmdb_wckey_rec *w = (*at)[i].rec;

		if (!u->default_wckey && w->is_def == 1)
			u->default_wckey = w->name;
		if (keep)
			u->wckey_list[u->wckey_list_count++] = *w;
	}
	if (!u->default_wckey)
		u->default_wckey = "";
}

enum err user_get(struct request *r)
{
	const struct slurmdb_user_cond *c = r->body;
	struct slurmdb_assoc_cond ac = c->assoc_cond;
	bool defs = assoc_cond_flags(&ac) & ASSOCCOND_ONLY_DEFS;
	bool assocs = c->with_assocs || defs, wckeys = c->with_wckeys || defs;
	struct slurmdb_user_cond narrowed = *c;
	struct slurmdb_wckey_cond wc;
	struct slurmdb_wckey_rec *w = NULL;
	struct assoc_list l = { 0 };
	struct owned *own, *own_keys;
	struct coords *coords = NULL;
	const char *none = NULL;
	uint32_t wn = 0;
	struct query q;
	enum err e = E_OK;

	if (!ac.cluster_list_count && !c->with_assocs && !c->with_wckeys && defs) {
		ac.cluster_list = (const char **)&r->s->cluster;
		ac.cluster_list_count = 1;
	}
	if (!ac.user_list)
		ac.user_list = &none; /* an empty list: users, but no accounts */
	ac.flags |= c->with_deleted ? ASSOCCOND_DELETED : 0;
	if (assocs)
		e = assoc_load(r, &ac, &l);
	wire_init(&slurmdb_wckey_cond_desc, &wc);
	wc.user_list = ac.user_list;
	wc.user_list_count = ac.user_list_count;
	wc.cluster_list = ac.cluster_list;
	wc.cluster_list_count = ac.cluster_list_count;
	wc.only_defs = defs;
	if (!e && wckeys)
		e = wckey_load(r, &wc, &w, &wn);
	if (e)
		return e;
	own = owned_sort(r, l.v, l.count, sizeof *l.v, offsetof(struct slurmdb_assoc_rec, user));
	own_keys = owned_sort(r, w, wn, sizeof *w, offsetof(struct slurmdb_wckey_rec, user));
	if (c->with_coords)
		coords = coords_all(r);
	query_begin(&q, r->db, "SELECT deleted, name, admin_level FROM user u WHERE 1");
	narrowed.assoc_cond.cluster_list = ac.cluster_list;
	narrowed.assoc_cond.cluster_list_count = ac.cluster_list_count;
	user_cond_add(&q, r, &narrowed);
	if (r->set->hide & PRIVATE_USERS && !who_is_operator(r))
		query_str(&q, " AND u.name=", r->s->user);
	query_add(&q, " ORDER BY name");
	answer_begin(r, DBD_GOT_USERS);
	while (query_next(&q)) {
		struct slurmdb_user_rec u;

		wire_init(&slurmdb_user_rec_desc, &u);
		u.present = true;
		query_load(&q, &slurmdb_user_rec_desc, &u, r->mem);
		u.flags = query_col(&q, 0) ? USER_DELETED : 0;
		if (coords)
			u.coord_accts_count = coords_next(coords, u.name, &u.coord_accts);
		if (assocs)
			user_assocs(r, &u, &own, c->with_assocs);
		if (wckeys)
			user_wckeys(r, &u, &own_keys, c->with_wckeys);
		answer_add(r, &slurmdb_user_rec_desc, &u);
	}
	answer_end(r, 0);
	return query_end(&q);
}

/* ---- making ------------------------------------------------------------ */

static void user_tell(struct request *r, enum change_type type, const char *name, uint16_t level,
		      const char *default_acct)
{
	struct slurmdb_user_rec u;

	wire_init(&slurmdb_user_rec_desc, &u);
	u.present = true;
	u.name = name;
	u.uid = NO_VAL;
	u.admin_level = level;
	u.default_acct = default_acct;
	u.coord_accts_count = coords_of(r, name, &u.coord_accts);
	change_add(r->changes, type, &u);
}

/* True: he was not there. */
static bool user_make(struct request *r, const char *name, uint16_t level, const char *default_acct)
{
	struct query q;

	query_begin(&q, r->db, "SELECT count(*) FROM user WHERE deleted=0 AND name=");
	query_str(&q, "", name);
	if (query_value(&q, 0))
		return false;
	query_begin(
	    &q, r->db,
	    "INSERT OR REPLACE INTO user (name, admin_level, creation_time, mod_time) VALUES (");
	query_str(&q, "", name);
	query_int(&q, ",", level == ADMIN_NOTSET ? ADMIN_NONE : level);
	query_int(&q, ",", r->now);
	query_int(&q, ",", r->now);
	query_add(&q, ")");
	query_run(&q);
	txn_note(r, DBD_ADD_USERS, NULL, name,
		 level == ADMIN_NOTSET ? NULL : arena_printf(r->mem, "admin_level=%u", level));
	user_tell(r, CHANGE_ADD_USER, name, level == ADMIN_NOTSET ? ADMIN_NONE : level,
		  default_acct);
	return true;
}

enum err user_add(struct request *r)
{
	const struct dbd_user_list *m = r->body;
	enum err e = m->count ? E_OK : E_EMPTY_LIST;

	for (uint32_t i = 0; i < m->count && !e; i++) {
		const struct slurmdb_user_rec *u = &m->list[i];

		if (!u->name || !u->name[0])
			return E_FAIL;
		e = grant_person(r, u, u->wckey_list_count);
		if (e)
			return e;
		user_make(r, u->name, u->admin_level, u->default_acct);
		for (uint32_t k = 0; k < u->coord_accts_count; k++)
			coord_make(r, u->name, u->coord_accts[k].name);
		for (uint32_t k = 0; k < u->assoc_list_count && !e; k++) {
			struct slurmdb_assoc_rec rec = u->assoc_list[k];

			e = assoc_make(r, &rec);
		}
		for (uint32_t k = 0; k < u->wckey_list_count && !e; k++) {
			const struct slurmdb_wckey_rec *w = &u->wckey_list[k];
			bool made;

			e = wckey_give(r, w->cluster, u->name, w->name, w->is_def == 1, &made);
		}
	}
	return e;
}

/* One association, unless it is there; *w is told. */
static enum err user_place(struct request *r, struct slurmdb_assoc_rec *rec, struct words *w,
			   bool *any)
{
	struct slurmdb_assoc_rec found;
	enum err e;

	if (assoc_row(r, rec->cluster, rec->acct, rec->user, rec->partition, &found))
		return E_OK;
	e = assoc_make(r, rec);
	if (e)
		return e;
	if (!*any)
		words_add(w, " Associations =\n");
	*any = true;
	words_add(w, "  C = %-10s A = %-20s U = %-9s%s%s\n", rec->cluster, rec->acct, rec->user,
		  rec->partition && rec->partition[0] ? " P = " : "",
		  rec->partition ? rec->partition : "");
	return E_OK;
}

static enum err users_place(struct request *r, const struct dbd_add_users *m, const char *cluster,
			    struct words *w, bool *any, size_t *skipped)
{
	const struct slurmdb_add_assoc_cond *c = &m->cond;
	const char *whole = NULL;
	const char *const *part = c->partition_list_count ? (const char *const *)c->partition_list
							  : &whole;
	uint32_t parts = c->partition_list_count ? c->partition_list_count : 1;
	struct slurmdb_assoc_rec found;

	for (uint32_t a = 0; a < c->acct_list_count; a++) {
		if (!assoc_row(r, cluster, c->acct_list[a], NULL, NULL, &found)) {
			size_t before = w->text ? strlen(w->text) : 0;

			words_add(w, "No account %s on cluster %s, skipping.\n", c->acct_list[a],
				  cluster);
			*any = true;    /* stock has no title after that */
			*skipped += strlen(w->text) - before;
			continue;
		}
		for (uint32_t u = 0; u < c->user_list_count; u++)
			for (uint32_t p = 0; p < parts; p++) {
				struct slurmdb_assoc_rec rec = c->assoc;
				enum err e;

				rec.cluster = cluster;
				rec.acct = c->acct_list[a];
				rec.user = c->user_list[u];
				rec.partition = part[p];
				rec.parent_acct = NULL;
				rec.is_def = m->rec.default_acct &&
					     !strcasecmp(rec.acct, m->rec.default_acct) && !p;
				e = user_place(r, &rec, w, any);
				if (e)
					return e;
			}
	}
	return E_OK;
}

static enum err users_wckeys(struct request *r, const struct dbd_add_users *m, const char *cluster,
			     struct words *w, bool *any)
{
	for (uint32_t k = 0; k < m->cond.wckey_list_count; k++)
		for (uint32_t u = 0; u < m->cond.user_list_count; u++) {
			const char *name = m->cond.wckey_list[k];
			bool def = m->rec.default_wckey && !strcmp(name, m->rec.default_wckey),
			     made;
			enum err e = wckey_give(r, cluster, m->cond.user_list[u], name, def, &made);

			if (e)
				return e;
			if (!made)
				continue;
			words_add(w, "%s  C = %-10s W = %-10s U = %-9s\n",
				  *any ? "" : " Wckey(s)\n", cluster, name, m->cond.user_list[u]);
			*any = true;
		}
	return E_OK;
}

static const char *level_text(uint16_t level)
{
	return level == ADMIN_SUPER      ? "Administrator"
	       : level == ADMIN_OPERATOR ? "Operator"
					 : "None";
}

/* The new users, and what they were given. */
static void users_make(struct request *r, const struct dbd_add_users *m, struct words *w)
{
	const char *acct = m->rec.default_acct ? m->rec.default_acct :
			   m->cond.acct_list_count ? m->cond.acct_list[0] : NULL;
	bool any = false;

	for (uint32_t i = 0; i < m->cond.user_list_count; i++) {
		if (!user_make(r, m->cond.user_list[i], m->rec.admin_level, acct))
			continue;
		for (uint32_t k = 0; k < m->rec.coord_accts_count; k++)
			coord_make(r, m->cond.user_list[i], m->rec.coord_accts[k].name);
		words_add(w, "%s  %s\n", any ? "" : " Adding User(s)\n", m->cond.user_list[i]);
		any = true;
	}
	if (!any)
		return;
	words_add(w, " Settings\n");
	if (m->rec.default_acct)
		words_add(w, "  Default Account = %s\n", m->rec.default_acct);
	if (m->rec.default_wckey)
		words_add(w, "  Default WCKey   = %s\n", m->rec.default_wckey);
	if (m->rec.admin_level != ADMIN_NOTSET)
		words_add(w, "  Admin Level     = %s\n", level_text(m->rec.admin_level));
}

/* Is there any of the accounts on any of the clusters?  If not, *w names them. */
static bool accounts_known(struct request *r, const struct dbd_add_users *m,
			   const char *const *cluster, uint32_t n, struct words *w)
{
	struct slurmdb_assoc_rec found;

	for (uint32_t i = 0; i < n; i++)
		for (uint32_t a = 0; a < m->cond.acct_list_count; a++) {
			if (assoc_row(r, cluster[i], m->cond.acct_list[a], NULL, NULL, &found))
				return true;
			words_add(w, "No account %s on cluster %s, skipping.\n",
				  m->cond.acct_list[a], cluster[i]);
		}
	return false;
}

enum err user_add_cond(struct request *r)
{
	const struct dbd_add_users *m = r->body;
	struct words w = { .mem = r->mem }, unknown = w;
	const char **cluster;
	bool assocs = false, wckeys = false;
	size_t skipped = 0;             /* of the words, those about accounts that are not there */
	uint32_t n = clusters_asked(r, LIST_OF(&m->cond, cluster), &cluster);
	enum err e;

	if (!m->cond.user_list_count)
		return E_EMPTY_LIST;
	for (uint32_t i = 0; i < m->cond.user_list_count; i++)
		if (!m->cond.user_list[i] || !m->cond.user_list[i][0])
			return E_USER_ID_MISSING;
	e = grant_person(r, &m->rec, m->cond.wckey_list_count);
	if (e)
		return e;
	for (uint32_t i = 0; i < m->cond.acct_list_count; i++)
		if (!who_is_operator(r) && !who_coordinates(r, m->cond.acct_list[i]))
			return E_ACCESS_DENIED;
	if (m->cond.acct_list_count && !accounts_known(r, m, cluster, n, &unknown)) {
		r->comment = unknown.text;
		return E_NO_CHANGE_IN_DATA;
	}
	if (!n && m->cond.cluster_list_count)
		return E_INVALID_CLUSTER_NAME;
	users_make(r, m, &w);
	for (uint32_t i = 0; i < n && !e; i++)
		e = users_place(r, m, cluster[i], &w, &assocs, &skipped);
	/* as stock: wckeys do not come alone then */
	if (!e && m->cond.acct_list_count && (!w.text || strlen(w.text) == skipped)) {
		r->comment = w.text;
		return E_NO_CHANGE_IN_DATA;
	}
	for (uint32_t i = 0; i < n && !e; i++)
		e = users_wckeys(r, m, cluster[i], &w, &wckeys);
	if (e)
		return e;
	r->comment = w.text;
	return w.text ? E_OK : E_NO_CHANGE_IN_DATA;
}

/* ---- changing and removing --------------------------------------------- */

static uint32_t users_found(struct request *r, const struct slurmdb_user_cond *c,
			    const char ***names)
{
	struct query q;

	query_begin(&q, r->db, "SELECT name FROM user u WHERE deleted=0");
	/* a condition that says nothing of users means none of them, not all */
	if (!c->assoc_cond.user_list_count && c->admin_level == ADMIN_NOTSET && !c->def_acct_list_count && !c->def_wckey_list_count)
		query_add(&q, " AND 0");
	user_cond_add(&q, r, c);
	query_add(&q, " ORDER BY name");
	return query_names(&q, r->mem, names);
}

/* Others than operators change their own defaults only. */
static enum err modify_refuse(struct request *r, const struct dbd_modify_users *m)
{
	const struct slurmdb_assoc_cond *c = &m->cond.assoc_cond;

	if (m->rec.admin_level != ADMIN_NOTSET && who_is_operator(r) &&
	    who_level(r) < ADMIN_SUPER) {
		r->comment = "You must be a super user to modify a users admin level";
		return E_ACCESS_DENIED;
	}
	if (who_is_operator(r))
		return E_OK;
	if (c->user_list_count != 1 || !streq(c->user_list[0], r->s->user))
		return E_ACCESS_DENIED;
	if (m->rec.admin_level != ADMIN_NOTSET || m->rec.name) {
		r->comment =
		    "You can only change your own default account, default wckey nothing else";
		return E_ACCESS_DENIED;
	}
	return E_OK;
}

static enum err user_rename(struct request *r, const char *old, const char *name)
{
	static const char *const texts[] = {
		"UPDATE user SET name=?2 WHERE name=?1",
		("UPDATE assoc SET user=?2, lineage=replace(lineage, '/0-' || ?1 || '/', '/0-' ||"
		 " ?2 || '/') WHERE user=?1"),
		"UPDATE coordinator SET user=?2 WHERE user=?1",
		"UPDATE wckey SET user=?2 WHERE user=?1",
	};
	struct slurmdb_user_rec u;
	enum err e = E_OK;

	for (int i = 0; i < 4 && !e; i++) {
		struct query q;

		query_begin(&q, r->db, texts[i]);
		query_str(&q, NULL, old);
		query_str(&q, NULL, name);
		e = query_run(&q);
	}
	txn_note(r, DBD_MODIFY_USERS, NULL, arena_printf(r->mem, "(name='%s')", old),
		 arena_printf(r->mem, "name='%s'", name));
	wire_init(&slurmdb_user_rec_desc, &u);
	u.present = true;
	u.name = name;
	u.old_name = old;
	u.uid = NO_VAL;
	change_add(r->changes, CHANGE_MODIFY_USER, &u);
	return e;
}

/* His association with that account, or one of those for partitions. */
static bool any_row(struct request *r, const char *cluster, const char *acct, const char *user,
		    struct slurmdb_assoc_rec *out)
{
	struct query q;

	query_begin(&q, r->db, "SELECT partition FROM assoc WHERE deleted=0 AND cluster=");
	query_str(&q, "", cluster);
	query_str(&q, " AND acct=", acct);
	query_str(&q, " AND user=", user);
	query_add(&q, " ORDER BY partition LIMIT 1");
	return assoc_row(r, cluster, acct, user, query_string(&q, r->mem), out);
}

/* Clients look afterwards whether he has what he was given, and undo the change if not. */
static enum err user_defaults(struct request *r, const struct dbd_modify_users *m, const char *user)
{
	const char **cluster;
	uint32_t n = clusters_asked(r, LIST_OF(&m->cond.assoc_cond, cluster), &cluster);

	for (uint32_t i = 0; i < n; i++) {
		struct slurmdb_assoc_rec found;

		if (m->rec.default_wckey)
			wckey_choose(r, cluster[i], user, m->rec.default_wckey);
		if (!m->rec.default_acct)
			continue;
		if (!m->rec.default_acct[0]) {
			if (!r->set->allow_no_def_acct)
				return E_NO_REMOVE_DEFAULT_ACCOUNT;
			assoc_default(r, cluster[i], user, "");
		} else if (any_row(r, cluster[i], m->rec.default_acct, user, &found)) {
			assoc_default(r, cluster[i], user, m->rec.default_acct);
			limits_unset(assoc_limits, &found);     /* the row lacks what is inherited */
			found.is_def = 1;
			found.user = user;
			change_add(r->changes, CHANGE_MODIFY_ASSOC, &found);
			txn_note(r, DBD_MODIFY_ASSOCS, cluster[i],
				 arena_printf(r->mem, "(id_assoc=%u)", found.id), "is_def=1");
		}
	}
	return E_OK;
}

enum err user_modify(struct request *r)
{
	const struct dbd_modify_users *m = r->body;
	struct slurmdb_user_cond whom = m->cond;
	enum err e = modify_refuse(r, m);
	const char **name;
	uint32_t n;

	if (e)
		return e;
	if (!m->rec.name && m->rec.admin_level == ADMIN_NOTSET && !m->rec.default_acct &&
	    !m->rec.default_wckey)
		return E_NO_CHANGE_IN_DATA;
	/* sacctmgr -i sends "where name=ann account=new" as a condition on her default account, which it is to become. */
	if (whom.assoc_cond.user_list_count)
		whom.def_acct_list_count = 0;
	n = users_found(r, &whom, &name);
	if (m->rec.name && n > 1)
		return E_ONE_CHANGE;
	if (m->rec.name && n && who_is_below(r, name[0]))       /* the new name would be an administrator's */
		return E_ACCESS_DENIED;
	answer_begin(r, DBD_GOT_LIST);
	for (uint32_t i = 0; i < n && !e; i++) {
		answer_name(r, name[i]);
		if (m->rec.admin_level != ADMIN_NOTSET) {
			struct query q;

			query_begin(&q, r->db, "UPDATE user SET admin_level=");
			query_int(&q, "", m->rec.admin_level);
			query_int(&q, ", mod_time=", r->now);
			query_str(&q, " WHERE name=", name[i]);
			query_run(&q);
			txn_note(r, DBD_MODIFY_USERS, NULL,
				 arena_printf(r->mem, "(name='%s')", name[i]),
				 arena_printf(r->mem, "admin_level=%u", m->rec.admin_level));
			user_tell(r, CHANGE_MODIFY_USER, name[i], m->rec.admin_level, NULL);
		}
		e = user_defaults(r, m, name[i]);
		if (!e && m->rec.name)
			e = user_rename(r, name[i], m->rec.name);
	}
	answer_end(r, 0);
	return e;
}

static void user_of(struct query *q, void *arg)
{
	query_str(q, " AND a.user=", arg);
}

/* A removed user of whom no association is left, and his wckeys. */
static void user_forget(struct request *r, const char *name)
{
	struct query q;

	wckeys_forget(r, name);
	young_begin(&q, r, "user");
	query_str(&q, " AND name=", name);
	query_add(&q, " AND NOT EXISTS (SELECT 1 FROM assoc WHERE assoc.user=user.name)");
	query_run(&q);
}

enum err user_remove(struct request *r)
{
	static const char *const rest[] = {
		"DELETE FROM coordinator WHERE user=", "UPDATE wckey SET deleted=1 WHERE user=",
		"UPDATE user SET deleted=1, admin_level=1 WHERE name="
	};
	const char **name;
	uint32_t n = users_found(r, r->body, &name), rc = 0;
	enum err e = E_OK;

	for (uint32_t i = 0; i < n; i++)
		if (who_is_below(r, name[i]))
			return E_ACCESS_DENIED;
	answer_begin(r, DBD_GOT_LIST);
	for (uint32_t i = 0; i < n && !e && !rc; i++) {
		struct slurmdb_user_rec u;

		e = assoc_drop(r, user_of, (void *)(uintptr_t)name[i], false, &rc);
		if (e || rc)
			break;
		for (int k = 0; k < 3 && !e; k++) {
			struct query q;

			query_begin(&q, r->db, rest[k]);
			query_str(&q, "", name[i]);
			e = query_run(&q);
		}
		user_forget(r, name[i]);
		wire_init(&slurmdb_user_rec_desc, &u);
		u.present = true;
		u.name = name[i];
		change_add(r->changes, CHANGE_REMOVE_USER, &u);
		txn_note(r, DBD_REMOVE_ACCOUNT_COORDS, NULL,
			 arena_printf(r->mem, "(user='%s')", name[i]), NULL);
		txn_note(r, DBD_REMOVE_USERS, NULL, arena_printf(r->mem, "name in('%s')", name[i]),
			 NULL);
		answer_name(r, name[i]);
	}
	answer_end(r, n ? rc : (uint32_t)E_NO_CHANGE_IN_DATA);
	return e;
}
