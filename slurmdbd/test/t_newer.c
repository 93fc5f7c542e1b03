/* SPDX-License-Identifier: Apache-2.0
 *
 * Requests of Slurm 26.11: people have names, a record may be left out, and a new limit is refused. */
#include "slurmdbd/net/session.h"
#include "slurmdbd/test/books.h"
#include "wire/proto/dbd.h"
#include "wire/proto/dbd_list.h"
#include "wire/proto/misc.h"
#include "wire/states.h"

#define NOBODYS 4000000u        /* a uid without a name */

static struct session root = { .svc = &svc, .fd = -1, .wake_fd = -1, .user = (char[]){ "root" }, .cluster = (char[]){ "linux" } };
static struct arena mem;

/* The body of the answer. */
static const void *ask(enum wire_version v, uint16_t type, const void *body)
{
	struct wire_out in = { 0 };
	struct spool out = { 0 };
	const struct wire_type *t;
	void *answer = NULL;

	root.version = v;
	wire_dbd_build(&in, type, body, v, false);
	(void)rpc_serve(&root, in.base, in.len, &mem, &out, false);
	(void)session_commit(&root);
	if (wire_dbd_parse(memcpy(arena_alloc(&mem, out.end.len), out.end.base + 4, out.end.len - 4), out.end.len - 4, v, &mem, &t, &answer))
		abort();
	wire_out_fini(&in);
	spool_fini(&out);
	return answer;
}

static uint32_t code(uint16_t type, const void *body)
{
	return ((const struct slurm_persist_rc_msg *)ask(V26_11, type, body))->rc;
}

static void cancelled_by(const char *name, uint32_t uid)
{
	struct dbd_job_complete end;
	struct slurmdb_job_cond all;
	const struct dbd_job_list *now, *before;

	wire_init(&dbd_job_complete_desc, &end);
	end.db_index = end.job_id = 1;
	end.job_state = JOB_CANCELLED;
	end.end_time = 1500000060;
	end.kill_user = name;
	(void)code(DBD_JOB_COMPLETE, &end);
	wire_init(&slurmdb_job_cond_desc, &all);
	all.usage_start = 1400000000;
	all.db_flags = 1;       /* not set: any */
	now = ask(V26_11, DBD_GET_JOBS_COND, &all);
	before = ask(V26_05, DBD_GET_JOBS_COND, &all);
	ok(now->count == 1 && streq(now->list->kill_user, name) && before->count == 1 && before->list->requid == uid,
	   "cancelled by %s: 26.11 is told the name, 26.05 the number", name ? name : "nobody");
}

static void events(void)
{
	const char *who[101];
	struct slurmdb_event_cond by;
	const struct dbd_event_list *got;

	for (size_t i = 0; i < 101; i++)
		who[i] = "root";
	wire_init(&slurmdb_event_cond_desc, &by);
	by.reason_uid_list = who;
	by.reason_uid_list_count = 1;
	got = ask(V26_11, DBD_GET_EVENTS, &by);
	ok(got->count == 1 && streq(got->list->node_name, "a") && streq(got->list->reason_user, "root"), "events are found by a name, and tell it");
	by.reason_uid_list_count = 100;
	got = ask(V26_11, DBD_GET_EVENTS, &by);
	ok(got->count == 1, "100 names are looked up");
	by.reason_uid_list_count = 101;
	ok(code(DBD_GET_EVENTS, &by) == E_NOT_SUPPORTED, "more are refused");
}

static void records(void)
{
	struct slurmdb_cluster_rec cluster;
	struct dbd_modify_qos change;
	struct query q;

	wire_init(&slurmdb_cluster_rec_desc, &cluster);
	cluster.present = true;
	cluster.name = "west";
	cluster.root_assoc.present = false;
	ok(code(DBD_ADD_CLUSTERS, &(struct dbd_cluster_list){ .list = &cluster, .count = 1 }) == E_OK, "a cluster comes without a root association");
	query_begin(&q, svc.write_db, "SELECT count(*) FROM assoc WHERE cluster='west' AND user='' AND coalesce(max_jobs, grp_jobs) IS NULL");
	ok(query_value(&q, -1) == 1, "which then has no limits");

	wire_init(&dbd_modify_qos_desc, &change);
	change.rec.tres_decay_hl = "1=60";
	ok(code(DBD_MODIFY_QOS, &change) == E_NOT_SUPPORTED, "TresDecayHalfLife is refused");
	change.rec.present = false;
	ok(code(DBD_MODIFY_QOS, &change) == E_NOT_SUPPORTED, "so is a change without a record, which would set every limit to 0");
}

static void resources(void)
{
	struct slurmdb_tres_cond all = { 0 };
	const struct dbd_tres_list *now = ask(V26_11, DBD_GET_TRES, &all), *before = ask(V26_05, DBD_GET_TRES, &all);

	ok(now->count == 9 && now->list[8].id == 9 && streq(now->list[8].type, "pids") && before->count == 8, "26.11 alone is told of pids");
}

static void tests(void)
{
	cancelled_by("root", 0);
	cancelled_by(arena_printf(&mem, "%u", NOBODYS), NOBODYS);
	cancelled_by(NULL, UINT32_MAX);
	events();
	records();
	resources();
	arena_fini(&mem);
}

int main(void)
{
	return books_test("t_newer", "PRAGMA synchronous=OFF; INSERT INTO cluster (name) VALUES ('linux');"
			  "INSERT INTO job (cl, db_index, jobid, uid, gid, jobname, submit, eligible, start, state)"
			  " VALUES (1, 1, 1, 0, 0, 'j', 1500000000, 1500000000, 1500000000, 1);"
			  "INSERT INTO event (cl, node_name, period_start, reason_uid) VALUES (1, 'a', 1500000000, 0), (1, 'b', 1500000000, 7)", tests);
}
