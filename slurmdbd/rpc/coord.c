/* SPDX-License-Identifier: Apache-2.0
 *
 * Coordinators: users who may change an account and what is below it. */
#include "slurmdbd/rpc/rpc.h"
#include "wire/proto/assoc.h"
#include "wire/proto/dbd.h"
#include "wire/proto/dbd_cond.h"
#include "wire/proto/dbd_rec.h"

#include <stdlib.h>

/* ---- reading ----------------------------------------------------------- */

/* An account, with all that are below it on some cluster. */
struct tree {
	const char *account, **below;
	uint32_t count;
	struct tree *next;
};

struct coords {
	struct request *r;
	struct own {
		const char *user, *account;
	} *own; /* by user */
	uint32_t count, cap, at;
	const char **cluster;
	uint32_t clusters;
	struct tree *tree[256];
};

/* An account's coordinators are those that it was given and, where it is flagged so, all of
 * its users.  user NULL: of everybody. */
static struct coords *coords_read(struct request *r, const char *user)
{
	struct coords *c = arena_zalloc(r->mem, sizeof *c);
	struct query q;

	c->r = r;
	c->clusters = clusters_asked(r, NULL, 0, &c->cluster);
	query_begin(&q, r->db, "SELECT user, account FROM coordinator WHERE 1");
	if (user)
		query_str(&q, " AND user=", user);
	query_add(&q, " UNION SELECT u.user, u.acct FROM");
	/* from the side that is short */
	query_add(&q, user ? " assoc u CROSS JOIN assoc a" : " assoc a CROSS JOIN assoc u");
	query_add(&q, " ON a.cluster=u.cluster AND a.acct=u.acct WHERE a.user='' AND a.deleted=0"
		      " AND a.flags & 65536 AND u.deleted=0 AND u.user<>''");
	if (user)
		query_str(&q, " AND u.user=", user);
	query_add(&q, " ORDER BY 1, 2");
	while (query_next(&q)) {
		if (c->count == c->cap) {
			struct own *more;

			c->cap = c->cap ? c->cap * 2 : 8;
			more = arena_alloc(r->mem, c->cap * sizeof *more);
			if (c->count)
				memcpy(more, c->own, c->count * sizeof *more);
			c->own = more;
		}
		c->own[c->count++] = (struct own){ arena_strdup(r->mem, query_text(&q, 0)),
						   arena_strdup(r->mem, query_text(&q, 1)) };
	}
	query_end(&q);
	return c;
}

struct coords *coords_all(struct request *r)
{
	return coords_read(r, NULL);
}

/* Each question finds its rows by an index: one that joins clusters would look at all first. */
const char *account_lineage(struct request *r, const char *cluster, const char *account)
{
	struct query q;

	query_begin(&q, r->db, "SELECT lineage FROM assoc WHERE user='' AND partition='' AND"
			       " deleted=0 AND cluster=");
	query_str(&q, "", cluster);
	query_str(&q, " AND acct=", account);
	return query_string(&q, r->mem);
}

static int name_cmp(const void *a, const void *b)
{
	return strcmp(*(const char *const *)a, *(const char *const *)b);
}

static void tree_fill(struct coords *c, struct tree *t)
{
	uint32_t kept = 0;

	for (uint32_t i = 0; i < c->clusters; i++) {
		const char *lineage = account_lineage(c->r, c->cluster[i], t->account), **v, **all;
		struct query q;
		uint32_t n;

		if (!lineage)
			continue;
		query_begin(&q, c->r->db, "SELECT acct FROM assoc WHERE +user='' AND deleted=0 AND");
		query_str(&q, " cluster=", c->cluster[i]);
		query_str(&q, " AND lineage>", lineage);
		query_str(&q, " AND lineage<", lineage);
		query_add(&q, " || char(1114111)");
		n = query_names(&q, c->r->mem, &v);
		if (!n)
			continue;
		all = arena_alloc(c->r->mem, (t->count + n) * sizeof *all);
		if (t->count)
			memcpy(all, t->below, t->count * sizeof *all);
		memcpy(all + t->count, v, n * sizeof *all);
		t->below = all;
		t->count += n;
	}
	if (t->count)
		qsort(t->below, t->count, sizeof *t->below, name_cmp);
	for (uint32_t i = 0; i < t->count; i++)
		if (!kept || strcmp(t->below[kept - 1], t->below[i]))
			t->below[kept++] = t->below[i];
	t->count = kept;
}

/* What is below the account: asked for once, however many coordinate it. */
static const struct tree *tree_of(struct coords *c, const char *account)
{
	struct tree *t, **at;
	uint32_t h = 0;

	for (const char *p = account; *p; p++)
		h = h * 31 + (unsigned char)*p;
	at = &c->tree[h % 256];
	for (t = *at; t; t = t->next)
		if (streq(t->account, account))
			return t;
	t = arena_zalloc(c->r->mem, sizeof *t);
	t->account = account;
	t->next = *at;
	*at = t;
	tree_fill(c, t);
	return t;
}

/* By name, and what he was given himself before the same from above. */
static int coord_cmp(const void *a, const void *b)
{
	const struct slurmdb_coord_rec *x = a, *y = b;
	int by = strcmp(x->name, y->name);

	return by ? by : y->direct - x->direct;
}

uint32_t coords_next(struct coords *c, const char *user, struct slurmdb_coord_rec **list)
{
	struct slurmdb_coord_rec *v;
	uint32_t n = 0, room = 0, first, kept = 0;

	*list = NULL;
	while (c->at < c->count && strcmp(c->own[c->at].user, user) < 0)
		c->at++;
	for (first = c->at; c->at < c->count && streq(c->own[c->at].user, user); c->at++)
		room += 1 + tree_of(c, c->own[c->at].account)->count;
	if (!room)
		return 0;
	v = arena_alloc(c->r->mem, room * sizeof *v);
	for (uint32_t i = first; i < c->at; i++) {
		const struct tree *t = tree_of(c, c->own[i].account);

		wire_init(&slurmdb_coord_rec_desc, &v[n]);
		v[n].name = t->account;
		v[n++].direct = 1;
		for (uint32_t k = 0; k < t->count; k++) {
			wire_init(&slurmdb_coord_rec_desc, &v[n]);
			v[n].name = t->below[k];
			v[n++].direct = 0;
		}
	}
	qsort(v, n, sizeof *v, coord_cmp);
	for (uint32_t i = 0; i < n; i++)
		if (!kept || strcmp(v[kept - 1].name, v[i].name))
			v[kept++] = v[i];
	*list = v;
	return kept;
}

uint32_t coords_of(struct request *r, const char *user, struct slurmdb_coord_rec **list)
{
	return coords_next(coords_read(r, user), user, list);
}

/* ---- changing ---------------------------------------------------------- */

static void coord_tell(struct request *r, enum change_type type, const char *user)
{
	struct slurmdb_user_rec u;

	wire_init(&slurmdb_user_rec_desc, &u);
	u.present = true;
	u.name = user;
	u.uid = NO_VAL;
	u.coord_accts_count = coords_of(r, user, &u.coord_accts);
	change_add(r->changes, type, &u);
}

/* The account need not be there yet: sacctmgr load makes a known user the coordinator of a new account first. */
void coord_make(struct request *r, const char *user, const char *account)
{
	struct query q;

	query_begin(&q, r->db, "INSERT OR IGNORE INTO coordinator (account, user) VALUES (");
	query_str(&q, "", account);
	query_str(&q, ",", user);
	query_add(&q, ")");
	query_run(&q);
	txn_note(r, DBD_ADD_ACCOUNT_COORDS, NULL, user, account);
}

enum err coord_add(struct request *r)
{
	const struct dbd_account_coords *m = r->body;
	const struct slurmdb_assoc_cond *c = &m->cond.assoc_cond;

	if (!m->acct_list_count || !c->user_list_count)
		return E_FAIL;
	for (uint32_t i = 0; i < m->acct_list_count; i++)
		if (!who_is_operator(r) && !who_coordinates(r, m->acct_list[i]))
			return E_ACCESS_DENIED;
	for (uint32_t u = 0; u < c->user_list_count; u++) {
		for (uint32_t i = 0; i < m->acct_list_count; i++)
			coord_make(r, c->user_list[u], m->acct_list[i]);
		coord_tell(r, CHANGE_ADD_COORD, c->user_list[u]);
	}
	return E_OK;
}

enum err coord_remove(struct request *r)
{
	const struct dbd_account_coords *m = r->body;
	const struct slurmdb_assoc_cond *c = &m->cond.assoc_cond;
	const char **user, **account;
	uint32_t n = 0, cap = 16;
	struct query q;

	if (!m->acct_list_count && !c->user_list_count)
		return E_FAIL;
	user = arena_alloc(r->mem, cap * sizeof *user);
	account = arena_alloc(r->mem, cap * sizeof *account);
	query_begin(&q, r->db, "SELECT user, account FROM coordinator WHERE 1");
	query_in(&q, "user", LIST_OF(c, user));
	query_in(&q, "account", (const char *const *)m->acct_list, m->acct_list_count);
	query_add(&q, " ORDER BY user, account");
	while (query_next(&q)) {
		if (n == cap) {
			user = memcpy(arena_alloc(r->mem, 2 * cap * sizeof *user), user,
				      cap * sizeof *user);
			account = memcpy(arena_alloc(r->mem, 2 * cap * sizeof *user), account,
					 cap * sizeof *user);
			cap *= 2;
		}
		user[n] = arena_strdup(r->mem, query_text(&q, 0));
		account[n++] = arena_strdup(r->mem, query_text(&q, 1));
	}
	query_end(&q);
	answer_begin(r, DBD_GOT_LIST);
	for (uint32_t i = 0; i < n; i++) {
		if (!who_is_operator(r) && !who_coordinates(r, account[i]))
			return E_ACCESS_DENIED;
		query_begin(&q, r->db, "DELETE FROM coordinator WHERE user=");
		query_str(&q, "", user[i]);
		query_str(&q, " AND account=", account[i]);
		query_run(&q);
		txn_note(r, DBD_REMOVE_ACCOUNT_COORDS, NULL,
			 arena_printf(r->mem, "(user='%s') && (acct='%s')", user[i],
				      account[i]),
			 NULL);
		answer_name(r, arena_printf(r->mem, "U = %-9s A = %-10s", user[i], account[i]));
		if (i + 1 == n || !streq(user[i], user[i + 1]))
			coord_tell(r, CHANGE_REMOVE_COORD, user[i]);
	}
	answer_end(r, 0);
	return E_OK;
}
