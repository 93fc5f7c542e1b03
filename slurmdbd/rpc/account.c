/* SPDX-License-Identifier: Apache-2.0
 *
 * Accounts (what associations name) and the requests that make them together with
 * their associations. */
#include "slurmdbd/rpc/assoc.h"

#include "slurmdbd/rpc/limits.h"
#include "slurmdbd/rpc/owned.h"
#include "wire/proto/assoc.h"
#include "wire/proto/dbd_cond.h"
#include "wire/proto/dbd_list.h"
#include "wire/proto/dbd_rec.h"

#define ACCT_DELETED 0x1u
#define ACCT_WITH_ASSOCS 0x2u
#define ACCT_WITH_COORDS 0x4u
#define ACCT_USER_COORD_NO 0x8u

static uint32_t account_cond_flags(const struct slurmdb_account_cond *c)
{
	return c->flags | (c->with_deleted ? ACCT_DELETED : 0) |
	       (c->with_assocs ? ACCT_WITH_ASSOCS : 0) | (c->with_coords ? ACCT_WITH_COORDS : 0);
}

static void account_cond_add(struct query *q, const struct slurmdb_account_cond *c)
{
	uint32_t flags = account_cond_flags(c);

	if (!(flags & ACCT_DELETED))
		query_add(q, " AND deleted=0");
	query_in(q, "name", LIST_OF(&c->assoc_cond, acct));
	query_in_words(q, "description", LIST_OF(c, description));
	query_in_words(q, "organization", LIST_OF(c, organization));
	if (flags & ACCT_USER_COORD_NO)
		query_int(q, " AND NOT flags & ", ASSOC_USER_COORD);
	else if (flags & ASSOC_USER_COORD)
		query_int(q, " AND flags & ", ASSOC_USER_COORD);
}

/* ---- reading ----------------------------------------------------------- */

/* "('astro','phys','astro')": an account, and each one in its lineages. */
static void lineages_add(struct query *q, struct request *r, const char *account,
			 const char *const *lineage, uint32_t count)
{
	query_str(q, "(", account);
	for (uint32_t i = 0; i < count; i++)
		for (const char *p = lineage[i]; p && *p; p += strcspn(p, "/")) {
			p += strspn(p, "/");
			if (*p)
				query_str(q, ",", arena_strndup(r->mem, p, strcspn(p, "/")));
		}
	query_add(q, ")");
}

/* Coordinators of an account and of those above it; of one that is flagged so, all its users. */
static void coordinators_load(struct request *r, struct slurmdb_account_rec *a,
			      const char *const *cluster, uint32_t clusters)
{
	struct slurmdb_coord_rec *v = NULL;
	const char **lineage = arena_zalloc(r->mem, clusters * sizeof *lineage + 1);
	uint32_t n = 0, cap = 0;
	struct query q;

	for (uint32_t i = 0; i < clusters; i++)
		lineage[i] = account_lineage(r, cluster[i], a->name);
	query_begin(&q, r->db, "SELECT user AS name, max(account=");
	query_str(&q, "", a->name);
	query_add(&q, ") AS direct FROM (SELECT user, account FROM coordinator WHERE account IN ");
	lineages_add(&q, r, a->name, lineage, clusters);
	for (uint32_t i = 0; i < clusters; i++) {
		query_str(&q, " UNION ALL SELECT u.user, a.acct FROM assoc a CROSS JOIN assoc u ON"
			      " u.cluster=a.cluster AND u.acct=a.acct WHERE a.user='' AND a.deleted=0 AND"
			      " a.flags & 65536 AND u.deleted=0 AND u.user<>'' AND a.cluster=", cluster[i]);
		query_add(&q, " AND a.acct IN ");
		lineages_add(&q, r, a->name, &lineage[i], 1);
	}
	query_add(&q, ") GROUP BY user ORDER BY user");
	while (query_next(&q)) {
		if (n == cap) {
			struct slurmdb_coord_rec *more;

			cap = cap ? cap * 2 : 4;
			more = arena_zalloc(r->mem, cap * sizeof *more);
			if (n)
				memcpy(more, v, n * sizeof *more);
			v = more;
		}
		query_load(&q, &slurmdb_coord_rec_desc, &v[n++], r->mem);
	}
	query_end(&q);
	a->coordinators = v;
	a->coordinators_count = n;
}

/* Associations of all accounts that are asked for. */
static enum err accounts_assocs(struct request *r, const struct slurmdb_account_cond *c,
				struct owned **own)
{
	struct slurmdb_assoc_cond cond = c->assoc_cond;
	struct assoc_list l = { 0 };
	enum err e;

	cond.flags |= account_cond_flags(c) & ACCT_DELETED ? ASSOCCOND_DELETED : 0;
	e = assoc_load(r, &cond, &l);
	*own = owned_sort(r, l.v, l.count, sizeof *l.v, offsetof(struct slurmdb_assoc_rec, acct));
	return e;
}

static void account_assocs(struct request *r, struct slurmdb_account_rec *a, struct owned **own)
{
	uint32_t n = owned_next(own, a->name);

	a->assoc_list = arena_alloc(r->mem, n * sizeof *a->assoc_list + 1);
	a->assoc_list_count = n;
	for (uint32_t i = 0; i < n; i++)
		a->assoc_list[i] = *(const struct slurmdb_assoc_rec *)(*own)[i].rec;
}

enum err account_get(struct request *r)
{
	const struct slurmdb_account_cond *c = r->body;
	uint32_t flags = account_cond_flags(c);
	struct slurmdb_coord_rec *coord = NULL;
	uint32_t clusters, n = 0;
	struct owned *own = NULL;
	const char **cluster;
	struct query q;
	enum err e = E_OK;

	if (r->set->hide & PRIVATE_ACCOUNTS && !who_is_operator(r)) {
		n = r->set->disable_coord ? 0 : coords_of(r, r->s->user, &coord);
		if (!n)
			return E_ACCESS_DENIED;
	}
	clusters = clusters_asked(r, NULL, 0, &cluster);
	if (flags & ACCT_WITH_ASSOCS)
		e = accounts_assocs(r, c, &own);
	if (e)
		return e;
	query_begin(&q, r->db,
		    "SELECT deleted, name, description, organization, flags FROM account WHERE 1");
	account_cond_add(&q, c);
	for (uint32_t i = 0; i < n; i++)
		query_str(&q, i ? "," : " AND name IN (", coord[i].name);
	query_add(&q, n ? ")" : "");
	query_add(&q, " ORDER BY name");
	answer_begin(r, DBD_GOT_ACCOUNTS);
	while (query_next(&q)) {
		struct slurmdb_account_rec rec;

		wire_init(&slurmdb_account_rec_desc, &rec);
		query_load(&q, &slurmdb_account_rec_desc, &rec, r->mem);
		rec.flags |= query_col(&q, 0) ? ACCT_DELETED : 0;
		if (flags & ACCT_WITH_COORDS)
			coordinators_load(r, &rec, cluster, clusters);
		if (own)
			account_assocs(r, &rec, &own);
		answer_add(r, &slurmdb_account_rec_desc, &rec);
	}
	answer_end(r, 0);
	return query_end(&q);
}

/* ---- making ------------------------------------------------------------ */

/* True: it was not there. */
static bool account_make(struct request *r, const char *name, const char *description,
			 const char *organization, uint32_t flags)
{
	struct query q;

	query_begin(&q, r->db, "SELECT count(*) FROM account WHERE deleted=0 AND name=");
	query_str(&q, "", name);
	if (query_value(&q, 0))
		return false;
	query_begin(&q, r->db,
		    "INSERT OR REPLACE INTO account (name, description, organization, flags,"
		    " creation_time, mod_time) VALUES (");
	query_str(&q, "", name);
	query_str(&q, ",", description);
	query_str(&q, ",", organization);
	query_int(&q, ",", flags & ASSOC_FLAGS_OURS);
	query_int(&q, ",", r->now);
	query_int(&q, ",", r->now);
	query_add(&q, ")");
	query_run(&q);
	txn_note(r, DBD_ADD_ACCOUNTS, NULL, name,
		 arena_printf(r->mem, "description='%s', organization='%s', flags='%u'",
			      description, organization, flags & ASSOC_FLAGS_OURS));
	return true;
}

enum err account_add(struct request *r)
{
	const struct dbd_account_list *m = r->body;
	enum err e = m->count ? E_OK : E_EMPTY_LIST;

	for (uint32_t i = 0; i < m->count && !e; i++) {
		const struct slurmdb_account_rec *a = &m->list[i];

		if (!a->name || !a->name[0] || !a->description || !a->organization)
			return E_FAIL;
		account_make(r, a->name, a->description, a->organization, a->flags);
		for (uint32_t k = 0; k < a->assoc_list_count && !e; k++) {
			struct slurmdb_assoc_rec rec = a->assoc_list[k];

			e = assoc_make(r, &rec);
		}
	}
	return e;
}

/* Associations of the accounts on each cluster; *w is told of them. */
static enum err accounts_place(struct request *r, const struct dbd_add_accounts *m,
			       const char *const *cluster, uint32_t clusters, struct words *w,
			       uint32_t *placed)
{
	const char *parent = m->cond.assoc.parent_acct ? m->cond.assoc.parent_acct : "root";
	struct words added = { .mem = r->mem };
	struct slurmdb_assoc_rec found;

	for (uint32_t c = 0; c < clusters; c++) {
		if (!assoc_row(r, cluster[c], parent, NULL, NULL, &found)) {
			r->comment =
			    !strcmp(parent, "root")
				? arena_printf(
				      r->mem,
				      "Cluster '%s' has not been added yet, please contact your"
				      " admin before adding accounts to it",
				      cluster[c])
				: arena_printf(r->mem, "No parent account '%s' on cluster '%s'",
					       parent, cluster[c]);
			return !strcmp(parent, "root") ? E_INVALID_CLUSTER_NAME
						       : E_INVALID_PARENT_ACCOUNT;
		}
		for (uint32_t i = 0; i < m->cond.acct_list_count; i++) {
			struct slurmdb_assoc_rec rec = m->cond.assoc;
			enum err e;

			rec.cluster = cluster[c];
			rec.acct = m->cond.acct_list[i];
			rec.parent_acct = parent;
			rec.user = rec.partition = NULL;
			rec.is_def = 0;
			rec.flags |= m->rec.flags & ASSOC_USER_COORD;
			if (assoc_row(r, cluster[c], rec.acct, NULL, NULL, &found)) {
				words_add(&added, "Already existing account %s on cluster %s\n",
					  rec.acct, cluster[c]);
				continue;
			}
			e = assoc_make(r, &rec);
			if (e)
				return e;
			(*placed)++;
			if (!added.len)         /* as stock: no title after "Already existing" */
				words_add(&added, " Associations =\n");
			words_add(&added, "  C = %-10s A = %-20s\n", rec.cluster, rec.acct);
		}
	}
	if (added.text)
		words_add(w, "%s", added.text);
	return E_OK;
}

enum err account_add_cond(struct request *r)
{
	const struct dbd_add_accounts *m = r->body;
	const char *parent = m->cond.assoc.parent_acct, **cluster;
	struct words w = { .mem = r->mem };
	uint32_t made = 0, placed = 0, n;
	enum err e;

	if (!m->cond.acct_list_count)
		return E_EMPTY_LIST;
	if (!who_is_operator(r) && !who_coordinates(r, parent))
		return E_ACCESS_DENIED;
	for (uint32_t i = 0; i < m->cond.acct_list_count; i++) {
		const char *name = m->cond.acct_list[i], *org = m->rec.organization;

		if (!name || !name[0])
			return E_FAIL;
		if (!org)
			org = parent && strcmp(parent, "root") ? parent : name;
		if (!account_make(r, name, m->rec.description ? m->rec.description : name, org,
				  m->rec.flags))
			continue;
		words_add(&w, "%s  %s\n", made++ ? "" : " Adding Account(s)\n", name);
	}
	if (made)
		words_add(&w, " Settings\n  Description     = %s\n  Organization    = %s\n",
			  m->rec.description ? m->rec.description : "Account Name",
			  m->rec.organization ? m->rec.organization : "Parent/Account Name");
	if (m->cond.cluster_list_count) { /* also those that are not there, to say so */
		cluster = (const char **)m->cond.cluster_list;
		n = m->cond.cluster_list_count;
	} else {
		n = clusters_asked(r, NULL, 0, &cluster);
	}
	e = accounts_place(r, m, cluster, n, &w, &placed);
	if (e)
		return e;
	r->comment = w.text;
	return made || placed ? E_OK : E_NO_CHANGE_IN_DATA;
}

/* ---- changing and removing --------------------------------------------- */

static uint32_t accounts_found(struct request *r, const struct slurmdb_account_cond *c,
			       const char ***names)
{
	struct query q;

	query_begin(&q, r->db, "SELECT name FROM account WHERE deleted=0");
	account_cond_add(&q, c);
	query_add(&q, " ORDER BY name");
	return query_names(&q, r->mem, names);
}

/* All users of an account coordinate it, or do no more: its associations say so. */
static void coord_flag(struct request *r, const char *account, uint32_t flags)
{
	struct query q;

	query_begin(&q, r->db,
		    flags & ACCT_USER_COORD_NO
			? "UPDATE assoc SET flags=flags & ~65536 WHERE"
			  " user='' AND deleted=0 AND acct="
			: "UPDATE assoc SET flags=flags | 65536 WHERE user=''"
			  " AND deleted=0 AND acct=");
	query_str(&q, "", account);
	query_run(&q);
	query_begin(&q, r->db,
		    "SELECT cluster, id, flags FROM assoc WHERE user='' AND deleted=0 AND acct=");
	query_str(&q, "", account);
	while (query_next(&q)) {
		struct slurmdb_assoc_rec rec;

		wire_init(&slurmdb_assoc_rec_desc, &rec);
		limits_unset(assoc_limits, &rec);
		rec.is_def = NO_VAL16;
		query_load(&q, &slurmdb_assoc_rec_desc, &rec, r->mem);
		change_add(r->changes, CHANGE_MODIFY_ASSOC, &rec);
	}
	query_end(&q);
}

enum err account_modify(struct request *r)
{
	const struct dbd_modify_accounts *m = r->body;
	uint32_t coord = m->rec.flags & (ASSOC_USER_COORD | ACCT_USER_COORD_NO);
	const char **name;
	uint32_t n;

	if (!m->rec.description && !m->rec.organization && !coord)
		return E_NO_CHANGE_IN_DATA;
	n = accounts_found(r, &m->cond, &name);
	answer_begin(r, DBD_GOT_LIST);
	for (uint32_t i = 0; i < n; i++) {
		struct words info = { .mem = r->mem };
		struct query q;

		query_begin(&q, r->db, "UPDATE account SET mod_time=");
		query_int(&q, "", r->now);
		if (m->rec.description) {
			query_str(&q, ", description=", m->rec.description);
			words_add(&info, "description='%s'", m->rec.description);
		}
		if (m->rec.organization) {
			query_str(&q, ", organization=", m->rec.organization);
			words_add(&info, "%sorganization='%s'", info.len ? ", " : "",
				  m->rec.organization);
		}
		if (coord) {
			const char *flags = coord & ACCT_USER_COORD_NO ? "flags=flags&~65536" : "flags=flags|65536";

			query_add(&q, ", ");
			query_add(&q, flags);
			words_add(&info, "%s%s", info.len ? ", " : "", flags);
		}
		query_str(&q, " WHERE name=", name[i]);
		query_run(&q);
		if (coord)
			coord_flag(r, name[i], m->rec.flags);
		txn_note(r, DBD_MODIFY_ACCOUNTS, NULL, arena_printf(r->mem, "(name='%s')", name[i]),
			 info.text);
		answer_name(r, name[i]);
	}
	answer_end(r, n ? 0 : (uint32_t)E_NO_CHANGE_IN_DATA);
	return E_OK;
}

struct named {
	const char **name;
	uint32_t count;
};

static void account_below(struct query *q, void *arg)
{
	const struct named *all = arg;

	query_add(q, " AND a.user=''");
	query_in(q, "a.acct", all->name, all->count);
}

enum err account_remove(struct request *r)
{
	const char **name;
	uint32_t n = accounts_found(r, r->body, &name), rc = 0;
	enum err e = E_OK;
	size_t len;

	answer_begin(r, DBD_GOT_LIST);
	len = r->out->len;
	if (n)          /* all at once: a user may lose his default account with all his others */
		e = assoc_drop(r, account_below, &(struct named){ name, n }, true, &rc);
	if (!rc) {      /* the accounts are named, not their associations */
		r->count = 0;
		r->out->len = len;
	}
	for (uint32_t i = 0; i < n && !e && !rc; i++) {
		struct query q;

		query_begin(&q, r->db, "DELETE FROM coordinator WHERE account=");
		query_str(&q, "", name[i]);
		query_run(&q);
		query_begin(&q, r->db, "UPDATE account SET deleted=1, mod_time=");
		query_int(&q, "", r->now);
		query_str(&q, " WHERE name=", name[i]);
		e = query_run(&q);
		young_begin(&q, r, "account");
		query_str(&q, " AND name=", name[i]);
		query_add(&q, " AND NOT EXISTS (SELECT 1 FROM assoc WHERE acct=account.name)");
		query_run(&q);
		txn_note(r, DBD_REMOVE_ACCOUNT_COORDS, NULL,
			 arena_printf(r->mem, "(acct='%s')", name[i]), NULL);
		txn_note(r, DBD_REMOVE_ACCOUNTS, NULL,
			 arena_printf(r->mem, "name in('%s')", name[i]), NULL);
		answer_name(r, name[i]);
	}
	answer_end(r, n ? rc : (uint32_t)E_NO_CHANGE_IN_DATA);     /* an empty list without a code crashes slurmrestd */
	return e;
}
