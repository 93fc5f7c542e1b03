/* SPDX-License-Identifier: Apache-2.0
 *
 * A job that can start does, though nothing else happens on the cluster.  The scheduler runs only when the core
 * asks for it, as in the daemon. */
#include "slurmctld/core/test/accounts.h"

#include "slurmctld/core/assoc/assoc.h"

#define SELDOM "SchedulerParameters=bf_interval=9000,sched_interval=9000\n"

static struct world W;

static void seconds_pass(int64_t seconds)
{
	int64_t end = W.now + seconds;

	for (;;) {
		int64_t next;

		while (core_wants_sched(W.c))
			sched(&W);
		next = core_next_time(W.c);
		if (next > end)
			break;
		tick(&W, next > W.now ? next - W.now : 0);
	}
	W.now = end;
}

static uint32_t job(uint32_t cpus, uint32_t minutes, uint32_t nice)
{
	struct job_desc_msg *d = desc(&W, true);
	uint32_t id;

	d->num_tasks = d->min_cpus = cpus;
	d->time_limit = minutes;
	d->nice += nice;
	id = submit(&W, d);
	seconds_pass(2);
	return id;
}

static void begin(const char *lines)
{
	char text[1024];

	snprintf(text, sizeof text, "ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\n"
		 "SelectTypeParameters=CR_Core\nSlurmdTimeout=0\nSchedulerType=sched/backfill\n%s"
		 "NodeName=c[1-2] CPUs=4\nPartitionName=normal Nodes=c[1-2] Default=YES\n", lines);
	world_begin(&W, text);
	register_all(&W);
}

/* c1 is busy for an hour, and the first job that waits is promised both nodes after that. */
static void first_waits(uint32_t nice)
{
	job(4, 60, 0);
	job(8, 60, nice);
}

static void after_epilog(void)
{
	uint32_t before, small;

	begin(SELDOM "Epilog=/bin/true\n");
	first_waits(0);
	before = job(1, 5, 0);
	batch_complete(&W, before, 0);
	small = job(1, 5, 0);
	ok(state_of(&W, small) == JOB_PENDING, "a job waits for an Epilog");
	clean(&W, before);
	seconds_pass(2);
	ok(state_of(&W, small) == JOB_RUNNING, "and passes the first when that has ended");
	world_end(&W);
}

static void limit_jobs(uint32_t most)
{
	struct slurmdb_assoc_rec a[3];
	struct slurmdb_qos_rec q;
	struct slurmdb_user_rec u[2];
	struct accounts_lists all = { u, a, &q, NULL, 2, 3, 1, 0, NULL, 0, NULL };

	assoc(&a[0], 1, 0, "root", NULL, NO_VAL);
	for (uint32_t i = 0; i < 2; i++) {
		wire_init(&slurmdb_user_rec_desc, &u[i]);
		u[i].name = i ? "bob" : "ann";
		u[i].uid = 1000 + i;
		u[i].default_acct = "root";
		assoc(&a[1 + i], 2 + i, 1, "root", u[i].name, u[i].uid);
	}
	a[2].max_jobs = most;
	qos(&q, 1, "normal");
	step(&W, &(struct core_event){ .kind = EV_ACCOUNTS, .accounts = &all });
	seconds_pass(2);
}

static void after_limit(void)
{
	uint32_t small;

	begin(SELDOM "AccountingStorageType=accounting_storage/slurmdbd\nAccountingStorageEnforce=limits\n");
	limit_jobs(1);
	first_waits(0);
	W.uid = 1001;
	job(1, 5, 0);
	small = job(1, 5, 0);
	ok(state_of(&W, small) == JOB_PENDING, "a job waits for MaxJobs");
	limit_jobs(2);
	ok(state_of(&W, small) == JOB_RUNNING, "and passes the first when that is raised");
	world_end(&W);
}

static void with_age(void)
{
	uint32_t later;

	begin(SELDOM "PriorityType=priority/multifactor\nPriorityWeightAge=1000\nPriorityMaxAge=10\nPriorityCalcPeriod=1\n");
	first_waits(300);
	seconds_pass(700);
	later = job(4, 120, 0);
	ok(state_of(&W, later) == JOB_PENDING, "a long job waits behind an older one");
	seconds_pass(600);
	ok(state_of(&W, later) == JOB_RUNNING, "and starts when its age has made it the first");
	world_end(&W);
}

static void in_time(const char *words)
{
	char line[200];
	struct job_desc_msg *d;
	uint32_t small[2];

	snprintf(line, sizeof line, "SchedulerParameters=bf_max_job_start=1,%s\n", words);
	begin(line);
	first_waits(0);
	d = desc(&W, true);
	small[0] = submit(&W, d);
	small[1] = submit(&W, d);
	seconds_pass(5);
	ok(state_of(&W, small[0]) == JOB_RUNNING && state_of(&W, small[1]) == JOB_PENDING, "%s: a round starts one job", words);
	seconds_pass(6);
	ok(state_of(&W, small[1]) == JOB_RUNNING, "%s: the next comes by itself", words);
	world_end(&W);
}

static void passing(const char *words, bool passes)
{
	char line[200];
	uint32_t small;

	snprintf(line, sizeof line, "SchedulerParameters=%s\n", words);
	begin(line);
	first_waits(0);
	small = job(1, 5, 0);
	seconds_pass(200);
	ok((state_of(&W, small) == JOB_RUNNING) == passes, "%s: backfill is %s", words, passes ? "on" : "off");
	world_end(&W);
}

/* A job of two nodes ends, and they report one after the other.  The next in line needs both, and its license or its end. */
static void nodes_come_together(const char *what, bool slow)
{
	uint32_t first, next, behind;
	struct job_desc_msg *d;

	begin(SELDOM "Licenses=lic:1\n");
	d = desc(&W, true);
	d->num_tasks = d->min_cpus = 8;
	d->licenses = streq(what, "license") ? "lic" : NULL;
	first = submit(&W, d);
	seconds_pass(2);
	d->dependency = d->licenses ? NULL : "afterok:1";
	next = submit(&W, d);
	behind = job(1, 60, 0);
	batch_complete(&W, first, 0);
	seconds_pass(30);
	epilog_complete(&W, first, "c1");
	seconds_pass(slow ? 2 : 0);
	if (slow)
		ok(state_of(&W, behind) == JOB_RUNNING, "a clean node does not wait long for the other of its job");
	epilog_complete(&W, first, "c2");
	seconds_pass(0);
	if (!slow)
		ok(state_of(&W, next) == JOB_RUNNING, "who waits for a job's %s is not passed while its nodes are cleaned", what);
	world_end(&W);
}

/* The next job of a chain does not go to the other node, which may be worse or asleep. */
static void singleton_follows(bool slow)
{
	struct job_desc_msg *d;
	uint32_t first, next;

	begin(SELDOM);
	d = desc(&W, true);
	d->num_tasks = d->min_cpus = 4;
	d->dependency = "singleton";
	first = submit(&W, d);
	next = submit(&W, d);
	seconds_pass(2);
	batch_complete(&W, first, 0);
	seconds_pass(slow ? 2 : 0);
	if (!slow)
		clean(&W, first);
	seconds_pass(0);
	ok(streq(job_str(job_find(W.c, next), JS_NODES), slow ? "c2" : "c1"), "a singleton %s",
	   slow ? "does not wait for a slow node" : "gets the node of the last one");
	world_end(&W);
}

int main(void)
{
	singleton_follows(false);
	singleton_follows(true);
	nodes_come_together("license", false);
	nodes_come_together("end", false);
	nodes_come_together("end", true);
	after_epilog();
	after_limit();
	with_age();
	in_time("bf_interval=10");
	in_time("sched_interval=10");
	passing("bf_interval=-1", false);
	passing("bf_interval=-1,sched_interval=0", false);
	passing("bf_interval=0,sched_interval=0", true);
	return tap_done();
}
