/* SPDX-License-Identifier: Apache-2.0
 *
 * Changes of associations that sacctmgr does not ask for, or only after long work: a user's flags
 * on his own, and a tree of accounts that is very deep. */
#include "slurmdbd/rpc/assoc.h"
#include "slurmdbd/rpc/limits.h"
#include "slurmdbd/test/books.h"
#include "wire/proto/assoc.h"
#include "wire/proto/dbd_list.h"
#include "wire/proto/dbd_rec.h"

/* Account 1 is above 2, and so on to 800.  alice is in the first. */
static const char content[] =
	"PRAGMA synchronous=OFF;"
	"INSERT INTO cluster (name) VALUES ('linux');"
	"INSERT INTO user (name) VALUES ('alice');"
	"INSERT INTO assoc (cluster, id, acct, user, parent_id, lineage) VALUES"
	" ('linux', 1, 'root', '', 0, '/'), ('linux', 9000, '1', 'alice', 2, '/1/0-alice/');"
	"WITH RECURSIVE n(i, way) AS (SELECT 1, '/1/' UNION ALL SELECT i+1, way || (i+1) || '/' FROM n WHERE i<800)"
	" INSERT INTO assoc (cluster, id, acct, parent_acct, parent_id, lineage)"
	" SELECT 'linux', i+1, i, iif(i=1, 'root', i-1), i, way FROM n;";

/* The change is made and taken back.  Returns what the query found meanwhile. */
static int64_t after_change(const char *user, uid_t uid, const struct dbd_modify_assocs *m, const char *select)
{
	struct session k = { .svc = &svc, .fd = -1, .wake_fd = -1, .uid = uid, .version = WIRE_VERSION_NEWEST,
			     .user = mem_strdup(user), .cluster = mem_strdup("linux") };
	struct wire_out in = { 0 };
	struct spool out = { 0 };
	struct arena mem = { 0 };
	struct query q;
	int64_t found;

	wire_dbd_build(&in, DBD_MODIFY_ASSOCS, m, k.version, true);
	(void)rpc_serve(&k, in.base + 4, in.len - 4, &mem, &out, false);
	query_begin(&q, svc.write_db, select);
	found = query_value(&q, -1);
	session_rollback(&k);
	if (k.reader)
		service_reader_give(&svc, k.reader, &k);
	wire_out_fini(&in);
	spool_fini(&out);
	arena_fini(&mem);
	free(k.user);
	free(k.cluster);
	return found;
}

static void change_begin(struct dbd_modify_assocs *m)
{
	wire_init(&dbd_modify_assocs_desc, m);
	limits_unset(assoc_limits, &m->rec);
}

static void own_flags(void)
{
	const char *alice = "alice";
	struct dbd_modify_assocs m;

	change_begin(&m);
	m.cond.user_list = &alice;
	m.cond.user_list_count = 1;
	m.rec.def_qos_id = INFINITE;
	m.rec.is_def = 1;
	ok(after_change(alice, 1001, &m, "SELECT is_def FROM assoc WHERE id=9000") == 1, "a user sets her own defaults");
	m.rec.flags = ASSOC_USER_COORD;
	ok(after_change(alice, 1001, &m, "SELECT flags FROM assoc WHERE id=9000") == 0, "but not the flag that makes coordinators");
}

static void *deep_tree(void *)
{
	const char *top = "1";
	struct dbd_modify_assocs m;

	change_begin(&m);
	m.cond.acct_list = &top;
	m.cond.acct_list_count = 1;
	m.rec.max_jobs = 5;
	ok(after_change("root", 0, &m, "SELECT max_jobs FROM assoc WHERE id=2") == 5, "a limit for 800 accounts below each other");
	return nullptr;
}

/* An eighth of a session's stack, which stands for eight times the depth. */
static void with_small_stack(void *(*test)(void *))
{
	pthread_attr_t attr;
	pthread_t thread;

	pthread_attr_init(&attr);
	pthread_attr_setstacksize(&attr, 64 << 10);
	if (pthread_create(&thread, &attr, test, nullptr))
		ok(false, "a thread");
	else
		pthread_join(thread, nullptr);
	pthread_attr_destroy(&attr);
}

static void tests(void)
{
	own_flags();
	with_small_stack(deep_tree);
}

int main(void)
{
	return books_test("t_accounts_tree", content, tests);
}
