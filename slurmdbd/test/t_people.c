/* SPDX-License-Identifier: Apache-2.0
 *
 * Lists of users and accounts: who coordinates what, whose associations are whose, and that
 * a site with ten times the people costs ten times the work, not a hundred times. */
#include <stdlib.h>
#include <unistd.h>

#include "slurmdbd/rpc/limits.h"
#include "slurmdbd/net/session.h"
#include "slurmdbd/test/books.h"
#include "wire/base/strbuf.h"
#include "wire/proto/assoc.h"
#include "wire/proto/dbd_cond.h"
#include "wire/proto/dbd_list.h"
#include "wire/proto/dbd_rec.h"
#include "wire/proto/misc.h"

/* phys with astro and its own stars; all users of bio coordinate it */
static const char content[] =
	"PRAGMA synchronous=OFF;"
	"INSERT INTO cluster (name) VALUES ('linux');"
	"INSERT INTO account (name, description, organization) VALUES ('phys', '', ''), ('astro', '', ''),"
	" ('stars', '', ''), ('bio', '', '');"
	"INSERT INTO user (name) VALUES ('alice'), ('bob'), ('carol'), ('dave');"
	"INSERT INTO coordinator (account, user) VALUES ('phys', 'bob'), ('stars', 'bob'), ('astro', 'alice');"
	"INSERT INTO assoc (cluster, id, acct, user, parent_acct, lineage, flags, is_def) VALUES"
	" ('linux', 1, 'root', '', '', '/', 0, 0),"
	" ('linux', 2, 'phys', '', 'root', '/phys/', 0, 0),"
	" ('linux', 3, 'astro', '', 'phys', '/phys/astro/', 0, 0),"
	" ('linux', 4, 'stars', '', 'astro', '/phys/astro/stars/', 0, 0),"
	" ('linux', 5, 'bio', '', 'root', '/bio/', 65536, 0),"
	" ('linux', 6, 'phys', 'alice', '', '/phys/0-alice/', 0, 1),"
	" ('linux', 7, 'bio', 'carol', '', '/bio/0-carol/', 0, 1),"
	" ('linux', 8, 'bio', 'alice', '', '/bio/0-alice/', 0, 0);";

static struct session session_of(enum wire_version v)
{
	return (struct session){ .svc = &svc, .fd = -1, .wake_fd = -1, .version = v,
				 .user = mem_strdup("root"), .cluster = mem_strdup("linux") };
}

static void session_over(struct session *k)
{
	if (k->reader)
		service_reader_give(&svc, k->reader, k);
	free(k->user);
	free(k->cluster);
}

/* The answer's body, in mem. */
static void *ask(struct session *k, uint16_t type, const void *cond, struct arena *mem)
{
	struct wire_out in = { 0 };
	struct spool out = { 0 };
	const struct wire_type *t;
	void *body = NULL;
	uint8_t *copy;

	wire_dbd_build(&in, type, cond, k->version, true);
	(void)rpc_serve(k, in.base + 4, in.len - 4, mem, &out, false);
	copy = memcpy(arena_alloc(mem, out.end.len + 1), out.end.base, out.end.len);
	if (out.filed || wire_dbd_parse(copy + 4, out.end.len - 4, k->version, mem, &t, &body))
		body = NULL;
	wire_out_fini(&in);
	spool_fini(&out);
	return body;
}

static void coords_add(struct strbuf *b, const struct slurmdb_coord_rec *v, uint32_t count)
{
	for (uint32_t i = 0; i < count; i++)
		strbuf_printf(b, " %s%s", v[i].name, v[i].direct ? "!" : "");
}

static void users(enum wire_version v)
{
	struct session k = session_of(v);
	struct arena mem = { 0 };
	struct strbuf b = { 0 };
	struct slurmdb_user_cond c;
	const struct dbd_user_list *l;

	wire_init(&slurmdb_user_cond_desc, &c);
	c.with_coords = c.with_assocs = 1;
	l = ask(&k, DBD_GET_USERS, &c, &mem);
	for (uint32_t i = 0; l && i < l->count; i++) {
		strbuf_printf(&b, "%s%s %u:", b.len ? "; " : "", l->list[i].name, l->list[i].assoc_list_count);
		coords_add(&b, l->list[i].coord_accts, l->list[i].coord_accts_count);
	}
	ok(b.s && streq(b.s, "alice 2: astro! bio! stars; bob 0: astro phys! stars!; carol 1: bio!; dave 0:;"
			     " root 0:"), "users and what they coordinate: %s", b.s ? b.s : "");
	strbuf_fini(&b);
	arena_fini(&mem);
	session_over(&k);
}

static void accounts(enum wire_version v)
{
	struct session k = session_of(v);
	struct arena mem = { 0 };
	struct strbuf b = { 0 };
	struct slurmdb_account_cond c;
	const struct dbd_account_list *l;

	wire_init(&slurmdb_account_cond_desc, &c);
	c.with_coords = c.with_assocs = 1;
	c.flags = 6;    /* the same since 23.11 */
	l = ask(&k, DBD_GET_ACCOUNTS, &c, &mem);
	for (uint32_t i = 0; l && i < l->count; i++) {
		strbuf_printf(&b, "%s%s %u:", b.len ? "; " : "", l->list[i].name, l->list[i].assoc_list_count);
		coords_add(&b, l->list[i].coordinators, l->list[i].coordinators_count);
	}
	ok(b.s && streq(b.s, "astro 1: alice! bob; bio 3: alice! carol!; phys 2: bob!; root 1:; stars 1: alice bob!"),
	   "accounts and their coordinators: %s", b.s ? b.s : "");
	strbuf_fini(&b);
	arena_fini(&mem);
	session_over(&k);
}

/* Old clients draw the tree by numbers, whether they ask for all of it or for one. */
static void places(void)
{
	struct session k = session_of(WIRE_VERSION_OLDEST);
	struct arena mem = { 0 };
	struct slurmdb_assoc_cond c;
	const struct dbd_assoc_list *all, *one;
	uint32_t same = 0;

	wire_init(&slurmdb_assoc_cond_desc, &c);
	all = ask(&k, DBD_GET_ASSOCS, &c, &mem);
	for (uint32_t i = 0; all && i < all->count; i += all->count / 10) {
		const char *id = arena_printf(&mem, "%u", all->list[i].id);

		c.id_list = &id;
		c.id_list_count = 1;
		one = ask(&k, DBD_GET_ASSOCS, &c, &mem);
		same += one && one->count == 1 && one->list[0].lft == all->list[i].lft &&
			one->list[0].rgt == all->list[i].rgt;
	}
	ok(same >= 10, "the place in the tree of one association is that of the whole list");
	arena_fini(&mem);
	session_over(&k);
}

/* What bob, who coordinates phys, is answered; nothing of it is kept. */
static uint32_t bob_asks(uint16_t type, const void *body)
{
	struct session k = session_of(WIRE_VERSION_OLDEST);
	struct arena mem = { 0 };
	const struct slurm_persist_rc_msg *said;
	uint32_t rc;

	free(k.user);
	k.user = mem_strdup("bob");
	k.uid = 1001;
	said = ask(&k, type, body, &mem);
	rc = said ? said->rc : NO_VAL;
	session_rollback(&k);
	arena_fini(&mem);
	session_over(&k);
	return rc;
}

static uint32_t bob_places(const char *acct, const char *user, const char *parent)
{
	struct slurmdb_assoc_rec a;
	struct slurmdb_account_rec account;
	struct dbd_account_list l;

	wire_init(&slurmdb_assoc_rec_desc, &a);
	limits_unset(assoc_limits, &a);
	a.cluster = "linux";
	a.acct = acct;
	a.user = user;
	a.parent_acct = parent;
	wire_init(&slurmdb_account_rec_desc, &account);
	account.name = account.description = account.organization = acct;
	account.assoc_list = &a;
	account.assoc_list_count = 1;
	wire_init(&dbd_account_list_desc, &l);
	l.list = &account;
	l.count = 1;
	return bob_asks(DBD_ADD_ACCOUNTS, &l);
}

static uint32_t bob_appoints(const char *acct)
{
	struct slurmdb_coord_rec coord = { .name = acct };
	struct slurmdb_user_rec u;
	struct dbd_user_list l;

	wire_init(&slurmdb_user_rec_desc, &u);
	u.present = true;
	u.name = "bob";
	u.coord_accts = &coord;
	u.coord_accts_count = 1;
	wire_init(&dbd_user_list_desc, &l);
	l.list = &u;
	l.count = 1;
	return bob_asks(DBD_ADD_USERS, &l);
}

static uint32_t bob_rewrites_usage(void)
{
	struct dbd_modify_job m;

	wire_init(&dbd_modify_job_desc, &m);
	m.rec.tres_alloc_str = "5=0";
	return bob_asks(DBD_MODIFY_JOB, &m);
}

/* sacctmgr looks before it asks for these; a program with libslurm need not. */
static void coordinator(void)
{
	ok(bob_places("new", NULL, "phys") == E_OK, "a coordinator makes an account below his own");
	ok(bob_places("bio", NULL, "phys") == E_ACCESS_DENIED, "he does not bring another there");
	ok(bob_places("bio", "bob", "phys") == E_ACCESS_DENIED, "nor make himself a user of another");
	ok(bob_places("phys", "alice", "phys") == E_ACCESS_DENIED, "nor make a user again, without her limits");
	ok(bob_appoints("astro") == E_OK, "he appoints a coordinator below his account");
	ok(bob_appoints("bio") == E_ACCESS_DENIED, "and none elsewhere");
	ok(bob_rewrites_usage() == E_ACCESS_DENIED, "he changes nothing that a job is billed for");
}

static bool step_count(void *arg)
{
	++*(unsigned *)arg;
	return false;
}

/* How much the database does for a list, in steps of its own that do not depend on the machine. */
static unsigned work_for(uint16_t type, const void *cond)
{
	struct session k = session_of(WIRE_VERSION_OLDEST);
	struct arena mem = { 0 };
	unsigned steps = 0;

	db_watch(session_db(&k), step_count, &steps);
	(void)ask(&k, type, cond, &mem);
	arena_fini(&mem);
	session_over(&k);
	return steps;
}

static void crowd(int from, int to)
{
	char text[1200];

	(void)snprintf(text, sizeof text,
		"WITH RECURSIVE n(i) AS (SELECT %d UNION ALL SELECT i+1 FROM n WHERE i<%d) INSERT INTO account"
		" (name, description, organization) SELECT 'x' || i, '', '' FROM n;"
		"WITH RECURSIVE n(i) AS (SELECT %d UNION ALL SELECT i+1 FROM n WHERE i<%d) INSERT INTO assoc"
		" (cluster, id, acct, parent_acct, lineage) SELECT 'linux', 2*i, 'x' || i, 'root', '/x' || i || '/' FROM n;"
		"WITH RECURSIVE n(i) AS (SELECT %d UNION ALL SELECT i+1 FROM n WHERE i<%d) INSERT INTO assoc"
		" (cluster, id, acct, user, lineage, is_def) SELECT 'linux', 2*i+1, 'x' || i, 'u' || i,"
		" '/x' || i || '/0-u' || i || '/', 1 FROM n;"
		"WITH RECURSIVE n(i) AS (SELECT %d UNION ALL SELECT i+1 FROM n WHERE i<%d) INSERT INTO user (name)"
		" SELECT 'u' || i FROM n;"
		"INSERT INTO coordinator (account, user) SELECT name, 'u' || substr(name, 2) FROM account"
		" WHERE name LIKE 'x%%' ON CONFLICT DO NOTHING;",
		from, to, from, to, from, to, from, to);
	ok(!db_exec(svc.write_db, text), "%d users, each with an account of his own", to - 100);
}

static void grow(void)
{
	struct slurmdb_user_cond u;
	struct slurmdb_account_cond a;
	unsigned users_few, accounts_few, users_many, accounts_many;

	wire_init(&slurmdb_user_cond_desc, &u);
	wire_init(&slurmdb_account_cond_desc, &a);
	u.with_coords = u.with_assocs = a.with_coords = a.with_assocs = 1;
	crowd(101, 140);
	places();
	crowd(141, 600);
	users_few = work_for(DBD_GET_USERS, &u);
	accounts_few = work_for(DBD_GET_ACCOUNTS, &a);
	crowd(601, 5100);
	users_many = work_for(DBD_GET_USERS, &u);
	accounts_many = work_for(DBD_GET_ACCOUNTS, &a);
	ok(users_many < users_few * 20 + 20, "ten times the users: %u steps, then %u", users_few, users_many);
	ok(accounts_many < accounts_few * 20 + 20, "ten times the accounts: %u steps, then %u",
	   accounts_few, accounts_many);
}

static void tests(void)
{
	users(WIRE_VERSION_OLDEST);
	users(WIRE_VERSION_NEWEST);
	accounts(WIRE_VERSION_OLDEST);
	accounts(WIRE_VERSION_NEWEST);
	coordinator();
	grow();
}

int main(void)
{
	return books_test("t_people", content, tests);
}
