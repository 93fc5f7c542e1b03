/* SPDX-License-Identifier: Apache-2.0
 *
 * Records at odd moments: events of a node within one second, a step that never ran, a job that is told again, and one
 * that was lost while it was suspended. */
#include "slurmdbd/net/session.h"
#include "slurmdbd/rpc/rpc.h"
#include "slurmdbd/test/books.h"
#include "wire/proto/dbd.h"
#include "wire/proto/dbd_list.h"
#include "wire/proto/dbd_rec.h"
#include "wire/states.h"

static constexpr int64_t T = 1'500'000'000;
static constexpr uint32_t DRAINED = NODE_STATE_IDLE | NODE_STATE_DRAIN;

static struct session root = { .svc = &svc, .fd = -1, .wake_fd = -1, .version = WIRE_VERSION_NEWEST,
			       .user = (char[]){ "root" }, .cluster = (char[]){ "linux" } };

static void tell(uint16_t type, const void *body)
{
	struct wire_out in = { 0 };
	struct spool out = { 0 };
	struct arena mem = { 0 };

	wire_dbd_build(&in, type, body, root.version, true);
	(void)rpc_serve(&root, in.base + 4, in.len - 4, &mem, &out, false);
	wire_out_fini(&in);
	spool_fini(&out);
	arena_fini(&mem);
}

static int64_t value(const char *select)
{
	struct query q;

	query_begin(&q, svc.write_db, select);
	return query_value(&q, -1);
}

/* Without a reason the node is up.  The state is also the number of the user who has set it. */
static void node_is(const char *name, uint32_t state, const char *reason, int64_t when)
{
	struct dbd_node_state m;

	wire_init(&dbd_node_state_desc, &m);
	m.hostlist = name;
	m.new_state = reason ? DBD_NODE_DOWN : DBD_NODE_UP;
	m.state = m.reason_uid = state;
	m.reason = reason;
	m.event_time = when;
	m.tres_str = reason ? "1=4" : nullptr;
	tell(DBD_NODE_STATE, &m);
}

static void within_a_second(void)
{
	node_is("a", NODE_STATE_DOWN, "first", T);
	node_is("a", DRAINED, "second", T);
	ok(value("SELECT state FROM event WHERE node_name='a' AND reason='second' AND reason_uid=state") == DRAINED,
	   "down, then drained: the event is the drain");
	node_is("b", NODE_STATE_DOWN, "first", T);
	node_is("b", NODE_STATE_IDLE, nullptr, T);
	node_is("b", DRAINED, "second", T);
	ok(value("SELECT state FROM event WHERE node_name='b' AND reason='second' AND reason_uid=state AND period_end=0") == DRAINED,
	   "also when it was up in between");
}

static void instance_is(const char *name, const char *id)
{
	struct dbd_node_state m;

	wire_init(&dbd_node_state_desc, &m);
	m.hostlist = name;
	m.new_state = DBD_NODE_UPDATE;
	m.instance_id = id;
	m.tres_str = "1=4";
	tell(DBD_NODE_STATE, &m);
}

static void instances(void)
{
	node_is("c", DRAINED, "disk", T);
	instance_is("c", "i-1");
	ok(value("SELECT period_end FROM event WHERE node_name='c' AND reason='disk'") == 0, "a node that gets an instance stays drained");
	ok(value("SELECT count(*) FROM event WHERE node_name='c' AND instance_id='i-1' AND period_end>0") == 1, "and the instance is kept");
	node_is("d", DRAINED, "disk", time(nullptr));
	instance_is("d", "i-2");
	ok(value("SELECT count(*) FROM event WHERE node_name='d' AND reason='disk' AND period_end=0") == 1, "also in the second of the drain");
	ok(value("SELECT count(*) FROM event WHERE node_name='d' AND instance_id='i-2' AND period_end>0") == 1, "with its instance");
}

static void job_runs(uint32_t id, uint32_t assoc)
{
	struct dbd_job_start m;

	wire_init(&dbd_job_start_desc, &m);
	m.db_index = m.job_id = id;
	m.assoc_id = assoc;
	m.submit_time = m.eligible_time = m.start_time = T;
	m.job_state = JOB_RUNNING;
	m.tres_alloc_str = "1=4";
	tell(DBD_JOB_START, &m);
}

static void step_ends(uint32_t job, uint32_t exit_code)
{
	struct dbd_step_complete m;

	wire_init(&dbd_step_complete_desc, &m);
	m.db_index = m.step_id.job_id = job;
	m.end_time = T + 5;
	m.exit_code = exit_code;
	m.job_tres_alloc_str = "1=4";
	tell(DBD_STEP_COMPLETE, &m);
}

static void step_never_ran(void)
{
	job_runs(1, 7);
	step_ends(1, 3 << 8);
	step_ends(1, NO_VAL);
	ok(value("SELECT derived_ec FROM job WHERE jobid=1") == 3 << 8, "a step without an exit code hides no other's");
}

static void job_told_again(void)
{
	job_runs(2, 7);
	db_exec(svc.write_db, "UPDATE cluster SET rolled_hour=1600000000");
	job_runs(2, 7);
	ok(value("SELECT rolled_hour FROM cluster") == 1'600'000'000, "usage is not counted anew for a job that is told again");
	job_runs(2, 8);
	ok(value("SELECT rolled_hour FROM cluster") == T, "unless it is another association's now");
}

static void lost_while_suspended(void)
{
	struct dbd_job_suspend pause;
	struct slurmdb_job_rec job;
	const struct dbd_job_list lost = { .list = &job, .count = 1 };

	job_runs(3, 7);
	db_exec(svc.write_db, "INSERT INTO step (db_index, step_id, het_comp, start, state) VALUES (3, 0, 0, 1500000000, 1)");
	wire_init(&dbd_job_suspend_desc, &pause);
	pause.db_index = pause.job_id = 3;
	pause.job_state = JOB_SUSPENDED;
	pause.suspend_time = T + 60;
	tell(DBD_JOB_SUSPEND, &pause);
	wire_init(&slurmdb_job_rec_desc, &job);
	job.db_index = 3;
	job.cluster = "linux";
	tell(DBD_FIX_RUNAWAY_JOB, &lost);
	ok(value("SELECT time_suspended FROM job WHERE jobid=3 AND end>0") == 0, "a lost job that has run for no time was suspended for none");
	ok(value("SELECT time_suspended FROM step WHERE db_index=3 AND end>0") == 0, "nor was its step");
	ok(value("SELECT count(*) FROM suspend WHERE end=0") == 0, "and it does not stay suspended");
}

static void tests(void)
{
	within_a_second();
	instances();
	step_never_ran();
	job_told_again();
	lost_while_suspended();
	session_rollback(&root);
}

int main(void)
{
	return books_test("t_odd_records", "PRAGMA synchronous=OFF; INSERT INTO cluster (name) VALUES ('linux')", tests);
}
