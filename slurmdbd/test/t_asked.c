/* SPDX-License-Identifier: Apache-2.0
 *
 * What users ask the accounting service for: long lists of jobs, the usage of others,
 * and results that nobody waits for any more; and records that come late or twice. */
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include "slurmdbd/roll/roll.h"
#include "slurmdbd/rpc/jobs_cond.h"
#include "slurmdbd/rpc/rpc.h"
#include "slurmdbd/net/session.h"
#include "slurmdbd/test/books.h"
#include "wire/base/strbuf.h"
#include "wire/proto/dbd.h"
#include "wire/proto/dbd_cond.h"
#include "wire/proto/dbd_list.h"
#include "wire/proto/dbd_rec.h"
#include "wire/proto/misc.h"
#include "wire/states.h"

static const char content[] =
	"PRAGMA synchronous=OFF;"
	"INSERT INTO cluster (name) VALUES ('linux');"
	"INSERT INTO assoc (id, cluster, acct, user, partition, lineage) VALUES"
	" (71, 'linux', 'physics', 'daemon', '', '/physics/0-daemon/'),"
	" (72, 'linux', 'physics', 'bin', '', '/physics/0-bin/');"
	"WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i+1 FROM n WHERE i<5000)"
	" INSERT INTO job (db_index, cl, jobid, associd, uid, gid, jobname, state, submit, eligible, start, end,"
	" array_job_id, array_task_id, nodes)"
	" SELECT i, (SELECT id FROM cluster WHERE name='linux'), i, 71, 1, 1, 'j', 3, 1000, 1000, 1000,"
	" 2000, iif(i>2500, 2500, 0), iif(i>2500, i-2500, 4294967294), 'n' || i FROM n;";

static struct session session_of(const char *user, uid_t uid)
{
	return (struct session){ .svc = &svc, .fd = -1, .wake_fd = -1, .uid = uid,
				 .version = WIRE_VERSION_NEWEST, .user = mem_strdup(user),
				 .cluster = mem_strdup("linux") };
}

static void session_over(struct session *k)
{
	if (k->reader)
		service_reader_give(&svc, k->reader, k);
	free(k->user);
	free(k->cluster);
}

static uint8_t answer_byte(const struct spool *s, uint64_t at)
{
	uint8_t b = 0;

	if (at >= s->filed)
		return at < spool_len(s) ? s->end.base[at - s->filed] : 0;
	return pread(s->file, &b, 1, (off_t)at) == 1 ? b : 0;
}

/* The answer's type and the number that follows: of records, or the error. */
static uint16_t ask(struct session *k, uint16_t type, const void *body, uint32_t *number)
{
	struct wire_out in = { 0 };
	struct spool out = { 0 };
	struct arena mem = { 0 };
	const struct wire_type *t;
	uint16_t got;
	void *rc;

	wire_dbd_build(&in, type, body, k->version, true);
	(void)rpc_serve(k, in.base + 4, in.len - 4, &mem, &out, false);
	got = (uint16_t)(answer_byte(&out, 4) << 8 | answer_byte(&out, 5));
	*number = 0;
	for (int i = 6; got && i < 10; i++)
		*number = *number << 8 | answer_byte(&out, (uint64_t)i);
	if (got == DBD_RC && !wire_dbd_parse(out.end.base + 4, out.end.len - 4, k->version, &mem, &t, &rc))
		*number = ((struct slurm_persist_rc_msg *)rc)->rc;
	wire_out_fini(&in);
	spool_fini(&out);
	arena_fini(&mem);
	return got;
}

static void jobs_are(struct session *k, const struct slurmdb_job_cond *c, uint32_t want,
		     const char *name)
{
	uint32_t n;
	uint16_t type = ask(k, DBD_GET_JOBS_COND, c, &n);

	ok(type == DBD_GOT_JOBS && n == want, "%s (%u)", name, n);
}

static void long_lists(void)
{
	struct session k = session_of("root", 0);
	struct slurm_selected_step *step = mem_zalloc(2500 * sizeof *step);
	struct slurmdb_job_cond c;

	wire_init(&slurmdb_job_cond_desc, &c);
	for (uint32_t i = 0; i < 2500; i++) {
		wire_init(&slurm_selected_step_desc, &step[i]);
		step[i].step_id.job_id = i + 1;
		step[i].step_id.step_id = step[i].array_task_id = step[i].het_job_offset = NO_VAL;
	}
	c.flags = JOBCOND_NO_DEFAULT_TIME;
	c.db_flags = 1;
	c.step_list = step;
	c.step_list_count = 2400;
	jobs_are(&k, &c, 2400, "2400 jobs in one question");
	for (uint32_t i = 0; i < 2400; i++) {
		step[i].step_id.job_id = 2500;
		step[i].array_task_id = i + 1;
	}
	step[2400].step_id.job_id = 7;
	c.step_list_count = 2401;
	jobs_are(&k, &c, 2401, "2400 tasks of an array and a job");
	c.step_list_count = 0;
	c.used_nodes = "n[5,3000-3009],x[1-60000]";
	jobs_are(&k, &c, 11, "jobs of some of very many nodes");
	free(step);
	session_over(&k);
}

/* Records of one id: of a job that was requeued, and of one that changed its size twice. */
static void lives(void)
{
	static const char rows[] =
		"INSERT INTO job (db_index, cl, jobid, uid, gid, jobname, state, submit, eligible, start, end)"
		" SELECT column1, 1, column2, 1, 1, 'lives', column3, column4, 1, 1, 2 FROM (VALUES"
		" (90001, 20001, 5, 10), (90002, 20001, 3, 20), (90003, 20002, 8192, 10),"
		" (90004, 20002, 8192, 20), (90005, 20002, 3, 30), (90006, 20003, 3, 10));";
	static const struct {
		uint32_t flags;
		const char *order;
	} want[] = { { 0, " 3 4 2 5 6" }, { JOBCOND_DUP, " 3 4 1 2 5 6" } };
	struct session k = session_of("root", 0);
	const char *name = "lives";
	struct slurmdb_job_cond c;

	ok(!db_exec(svc.write_db, rows), "jobs with several records");
	wire_init(&slurmdb_job_cond_desc, &c);
	c.db_flags = 1;
	c.jobname_list = &name;
	c.jobname_list_count = 1;
	for (int i = 0; i < 2; i++) {
		struct wire_out in = { 0 };
		struct spool out = { 0 };
		struct arena mem = { 0 };
		const struct wire_type *t;
		const struct dbd_job_list *l;
		struct strbuf got = { 0 };
		void *body = NULL;

		c.flags = JOBCOND_NO_DEFAULT_TIME | JOBCOND_NO_STEP | want[i].flags;
		wire_dbd_build(&in, DBD_GET_JOBS_COND, &c, k.version, true);
		(void)rpc_serve(&k, in.base + 4, in.len - 4, &mem, &out, false);
		if (!wire_dbd_parse(out.end.base + 4, out.end.len - 4, k.version, &mem, &t, &body))
			for (l = body; got.len < 2 * l->count;)
				strbuf_printf(&got, " %d",
					      (int)(l->list[got.len / 2].db_index - 90000));
		ok(got.s && streq(got.s, want[i].order), "their order%s:%s",
		   i ? " with -D" : "", got.s ? got.s : "");
		strbuf_fini(&got);
		wire_out_fini(&in);
		spool_fini(&out);
		arena_fini(&mem);
	}
	session_over(&k);
}

/* Under PrivateData a user sees his own jobs, and a coordinator those of his accounts. */
static void private_jobs(void)
{
	static const char many[] =
		"INSERT INTO coordinator (account, user) VALUES ('physics', 'games');"
		"INSERT INTO assoc (id, cluster, acct, user, partition, lineage) VALUES"
		" (70, 'linux', 'physics', '', '', '/physics/');"
		"WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i+1 FROM n WHERE i<2000)"
		" INSERT INTO assoc (id, cluster, acct, user, partition, lineage)"
		" SELECT i+100, 'linux', 'p' || i, '', '', '/physics/p' || i || '/' FROM n;";
	struct session own = session_of("daemon", 1), other = session_of("bin", 2),
		       coord = session_of("games", 5);
	struct slurmdb_job_cond c;

	ok(!db_exec(svc.write_db, many), "an account with 2000 below it");
	wire_init(&slurmdb_job_cond_desc, &c);
	c.flags = JOBCOND_NO_DEFAULT_TIME;
	c.db_flags = 1;
	set.hide = PRIVATE_JOBS;
	jobs_are(&own, &c, 5000, "a user's own jobs");
	jobs_are(&other, &c, 0, "none of another's");
	jobs_are(&coord, &c, 5000, "a coordinator sees those of his accounts");
	set.hide = 0;
	session_over(&own);
	session_over(&other);
	session_over(&coord);
}

static void usage_of_others(void)
{
	struct session k = session_of("daemon", 1);
	struct dbd_assoc_usage m;
	uint16_t type;
	uint32_t n;

	wire_init(&dbd_assoc_usage_desc, &m);
	m.rec.cluster = "linux";
	m.rec.user = "daemon";
	m.rec.acct = "physics";
	m.rec.id = 71;
	set.hide = PRIVATE_USAGE;
	ok(ask(&k, DBD_GET_ASSOC_USAGE, &m, &n) == DBD_GOT_ASSOC_USAGE, "a user's own usage");
	m.rec.id = 72;
	type = ask(&k, DBD_GET_ASSOC_USAGE, &m, &n);
	ok(type == DBD_RC && n == E_ACCESS_DENIED,
	   "that of another under his own name is private");
	set.hide = 0;
	ok(ask(&k, DBD_GET_ASSOC_USAGE, &m, &n) == DBD_GOT_ASSOC_USAGE, "unless it is nobody's secret");
	session_over(&k);
}

/* A question that takes for ever ends when its client is gone. */
static void in_vain(void)
{
	struct session k = session_of("daemon", 1);
	struct query q;
	int pair[2];

	if (socketpair(AF_UNIX, SOCK_STREAM, 0, pair))
		return;
	k.fd = pair[0];
	close(pair[1]);
	query_begin(&q, session_db(&k), "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i+1"
		    " FROM n) SELECT count(*) FROM n");
	ok(query_run(&q) != E_OK, "nothing is looked for when nobody waits");
	close(pair[0]);
	session_over(&k);
}

static int64_t value_of(const char *select)
{
	struct query q;

	query_begin(&q, svc.write_db, select);
	return query_value(&q, -1);
}

/* From when usage is added up again after a start that is older than jobs are kept. */
static int64_t rolled_after_start(struct session *k, uint32_t cpus)
{
	struct dbd_job_start m;
	uint32_t n;

	wire_init(&dbd_job_start_desc, &m);
	m.db_index = m.job_id = 9000;
	m.submit_time = m.eligible_time = m.start_time = 7200;
	m.req_cpus = cpus;
	m.name = "j";
	db_exec(svc.write_db, "UPDATE cluster SET rolled_hour=4000000000");
	ask(k, DBD_JOB_START, &m, &n);
	return value_of("SELECT rolled_hour FROM cluster WHERE name='linux'");
}

static void late_and_twice(void)
{
	struct session k = session_of("root", 0);
	struct dbd_job_suspend m;
	uint32_t n;

	set.purge_job = PURGE_HOURS | 12;
	ok(rolled_after_start(&k, 1) == 7200, "a start that comes late is counted");
	ok(llabs(time(NULL) - rolled_after_start(&k, 2)) < 86400, "told again with a change, it leaves the hours of purged jobs alone");
	wire_init(&dbd_job_suspend_desc, &m);
	m.db_index = m.job_id = 9000;
	for (int i = 0; i < 4; i++) {
		m.job_state = i < 2 ? JOB_SUSPENDED : JOB_RUNNING;
		m.suspend_time = i < 2 ? 8000 : 8060;
		ask(&k, DBD_JOB_SUSPEND, &m, &n);
	}
	ok(value_of("SELECT time_suspended FROM job WHERE jobid=9000") == 60, "a suspension that is told twice counts once");
	session_over(&k);
}

/* Two runs of a job: the first is suspended twice and requeued, the second is suspended and ends. */
static const struct told {
	uint16_t type;
	uint32_t run, state;
} story[] = {
	{ DBD_JOB_START, 0, JOB_PENDING }, { DBD_JOB_START, 0, JOB_RUNNING }, { DBD_STEP_START, 0, JOB_RUNNING },
	{ DBD_JOB_SUSPEND, 0, JOB_SUSPENDED }, { DBD_JOB_SUSPEND, 0, JOB_RUNNING },
	{ DBD_JOB_SUSPEND, 0, JOB_SUSPENDED }, { DBD_JOB_SUSPEND, 0, JOB_RUNNING },
	{ DBD_STEP_COMPLETE, 0, JOB_CANCELLED }, { DBD_JOB_COMPLETE, 0, JOB_REQUEUE },
	{ DBD_JOB_START, 1, JOB_RUNNING }, { DBD_STEP_START, 1, JOB_RUNNING },
	{ DBD_JOB_SUSPEND, 1, JOB_SUSPENDED }, { DBD_JOB_SUSPEND, 1, JOB_RUNNING },
	{ DBD_STEP_COMPLETE, 1, JOB_COMPLETE }, { DBD_JOB_COMPLETE, 1, JOB_COMPLETE },
};

/* Tells record `at` of the story for this job. */
static void tell(struct session *k, uint32_t job, uint32_t at)
{
	const struct told *t = &story[at];
	const int64_t submit = 10000 + 900 * t->run, start = submit + 100, now = 10000 + 100 * at;
	const uint64_t inx = 2 * job + t->run;
	const struct step_id_members step = { .job_id = job, .step_het_comp = NO_VAL };
	const uint32_t status = t->state == JOB_COMPLETE ? 0 : 15;
	const struct dbd_job_start job_start = { .db_index = inx, .job_id = job, .job_state = t->state, .submit_time = submit,
						 .eligible_time = submit, .start_time = t->state ? start : 0 };
	const struct dbd_job_complete job_end = { .db_index = inx, .job_id = job, .job_state = t->state, .submit_time = submit,
						  .start_time = start, .end_time = now, .exit_code = status };
	const struct dbd_job_suspend pause = { .db_index = inx, .job_id = job, .job_state = t->state, .submit_time = submit,
					       .suspend_time = now };
	const struct dbd_step_start step_start = { .db_index = inx, .step_id = step, .state = t->state, .job_submit_time = submit,
						   .start_time = start, .name = "s", .nodes = "n1" };
	const struct dbd_step_complete step_end = { .db_index = inx, .step_id = step, .state = t->state, .job_submit_time = submit,
						    .start_time = start, .end_time = now, .exit_code = status };
	uint32_t n;

	ask(k, t->type, t->type == DBD_JOB_START ? (const void *)&job_start : t->type == DBD_JOB_COMPLETE ? (const void *)&job_end :
	    t->type == DBD_JOB_SUSPEND ? (const void *)&pause : t->type == DBD_STEP_START ? (const void *)&step_start : &step_end, &n);
}

static bool same_books(uint32_t a, uint32_t b)
{
	static const char rows[] =
		"SELECT db_index%%2, j.state, j.start, j.end, j.exitcode, j.time_suspended, s.state, s.start, s.end, s.exitcode,"
		" s.time_suspended, (SELECT group_concat(start || '-' || end) FROM suspend p WHERE p.db_index=j.db_index)"
		" FROM job j LEFT JOIN step s USING (db_index) WHERE jobid=%u";
	char *of_a = mem_printf(rows, a), *of_b = mem_printf(rows, b), *select = mem_printf("SELECT count(*) FROM (%s EXCEPT %s)", of_a, of_b);
	bool same = !value_of(select);

	free(of_a);
	free(of_b);
	free(select);
	return same;
}

/* A controller that has crashed tells again all records since the last that it knows to have arrived. */
static void told_again(void)
{
	const uint32_t count = sizeof story / sizeof *story, once = 100000;
	struct session k = session_of("root", 0);
	uint32_t job = once, wrong = 0;

	for (uint32_t last = 0; last < count; last++) {
		tell(&k, once, last);
		for (uint32_t from = 0; from <= last; from++) {
			job++;
			for (uint32_t at = 0; at <= last; at++)
				tell(&k, job, at);
			for (uint32_t at = from; at <= last; at++)
				tell(&k, job, at);
			if (!same_books(once, job)) {
				printf("# records %u to %u\n", from, last);
				wrong++;
			}
		}
	}
	ok(value_of("SELECT sum(s.time_suspended) FROM step s JOIN job USING (db_index) WHERE jobid=100000 AND s.end") == 300,
	   "the steps of two runs have their pauses");
	ok(!wrong, "records that are told again change nothing (%u times they did)", wrong);
	for (uint32_t at = 0; at < count; at++)
		if (story[at].type == DBD_STEP_START)
			tell(&k, job, at);
	ok(same_books(once, job), "a step that has ended stays so when only its start is told again");
	session_over(&k);
}

static int64_t unused_at(int64_t now)
{
	uint64_t usec[3] = { 0 };

	while (roll_step(svc.write_db, &set, 2, now, usec))
		;
	return value_of("SELECT unused_wall FROM resv WHERE cl=2");
}

/* A reservation of four CPUs lasts for 100 hours, and a job has two of them for the first two hours. */
static void unused_once(void)
{
	static const char rows[] =
		"INSERT INTO cluster (id, name) VALUES (2, 'second');"
		"INSERT INTO event (cl, period_start, tres_str) VALUES (2, 1080000000, '1=8');"
		"INSERT INTO resv (cl, id, time_start, time_end, tres_str) VALUES (2, 1, 1080000000, 1080360000, '1=4');"
		"INSERT INTO job (db_index, cl, jobid, uid, gid, jobname, state, submit, eligible, start, end, resvid, tres_alloc_str)"
		" VALUES (80001, 2, 1, 1, 1, 'j', 3, 1, 1, 1080000000, 1080007200, 1, '1=2');";
	static const char late[] =
		"UPDATE job SET end=end+7200 WHERE db_index=80001; UPDATE cluster SET rolled_hour=1080007200 WHERE id=2;";
	const int64_t start = 1080000000, hour = 3600;

	setenv("TZ", "UTC", 1);
	tzset();
	ok(!db_exec(svc.write_db, rows) && unused_at(start + 60 * hour) == 59 * hour, "the unused time of a reservation");
	roll_span(svc.write_db, &set, 2, start + 5 * hour, start + 60 * hour);
	ok(unused_at(start + 60 * hour) == 59 * hour, "stays when its last hours are counted again");
	roll_span(svc.write_db, &set, 2, start, start + 3 * hour);
	ok(unused_at(start + 60 * hour) == 59 * hour, "or its first ones");
	ok(!db_exec(svc.write_db, late) && unused_at(start + 61 * hour) == 59 * hour, "takes in a late record, and a new hour");
	db_exec(svc.write_db, "DELETE FROM job WHERE cl=2; UPDATE cluster SET rolled_hour=1080036000 WHERE id=2");
	roll_jobs_gone(svc.write_db, start + 10 * hour);
	ok(unused_at(start + 200 * hour) == 98 * hour, "and does not grow by jobs that were purged");
}

static void tests(void)
{
	long_lists();
	lives();
	private_jobs();
	usage_of_others();
	in_vain();
	late_and_twice();
	told_again();
	unused_once();
}

int main(void)
{
	return books_test("t_asked", content, tests);
}
