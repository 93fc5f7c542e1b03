/* SPDX-License-Identifier: Apache-2.0
 *
 * Preemption by QOS: also for jobs that are not the first in line, and what became free for
 * them is theirs. */
#include "slurmctld/core/test/accounts.h"
#include "wire/proto/assoc.h"
#include "wire/proto/job.h"

static const char conf_text[] =
	"ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\n"
	"SelectTypeParameters=CR_Core\nPriorityType=priority/basic\n"
	"AccountingStorageType=accounting_storage/slurmdbd\nAccountingStorageEnforce=qos\n"
	"PreemptType=preempt/qos\nPreemptMode=CANCEL\n"
	"NodeName=c[1-4] CPUs=4 RealMemory=4000\nPartitionName=p Nodes=ALL Default=YES\n";

static struct world W;

/* "urgent" may preempt "cheap"; "firm" has to do with nobody. */
static void begin_with(const char *text)
{
	static const char *const all_ids[] = { "1", "2", "3" };
	struct slurmdb_assoc_rec a[3];
	struct slurmdb_user_rec u;
	struct slurmdb_qos_rec q[3];
	struct accounts_lists all = { &u, a, q, NULL, 1, 3, 3, 0, NULL, 0, NULL };
	struct core_event ev = { .kind = EV_ACCOUNTS, .accounts = &all };
	struct bitset *below = bitset_new(4);

	world_begin(&W, text);
	assoc(&a[0], 1, 0, "root", NULL, NO_VAL);
	assoc(&a[1], 2, 1, "phys", NULL, NO_VAL);
	assoc(&a[2], 3, 2, "phys", "ann", 1000);
	for (uint32_t i = 0; i < 3; i++) {
		a[i].qos_list = (const char **)(uintptr_t)all_ids;
		a[i].qos_list_count = 3;
	}
	qos(&q[0], 1, "cheap");
	qos(&q[1], 2, "firm");
	qos(&q[2], 3, "urgent");
	bitset_set(below, 1);
	q[2].preempt_bitstr = below;
	wire_init(&slurmdb_user_rec_desc, &u);
	u.name = "ann";
	u.uid = 1000;
	u.default_acct = "phys";
	step(&W, &ev);
	bitset_free(below);
	register_all(&W);
	W.uid = 1000;
}

static void begin(void)
{
	begin_with(conf_text);
}

static uint32_t put_for(const char *name, uint32_t nodes, uint32_t minutes)
{
	struct job_desc_msg *d = desc(&W, true);

	d->qos = name;
	d->min_nodes = d->max_nodes = nodes;
	d->num_tasks = d->min_cpus = 4 * nodes;
	d->time_limit = minutes;
	d->pn_min_memory = minutes;     /* so that requests are of different kinds */
	return submit(&W, d);
}

static uint32_t put(const char *name, uint32_t nodes)
{
	return put_for(name, nodes, 60);
}

static void array(const char *tasks)
{
	struct job_desc_msg *d = desc(&W, true);

	d->qos = "urgent";
	d->array_inx = tasks;
	d->num_tasks = d->min_cpus = 4;
	d->time_limit = 60;
	submit(&W, d);
}

/* A full cluster has a round of backfill every few seconds. */
static void later(void)
{
	tick(&W, 10);
	sched(&W);
}

static bool runs(uint32_t id)
{
	return (state_of(&W, id) & JOB_STATE_BASE) == JOB_RUNNING;
}

static uint32_t gone(const uint32_t *id, uint32_t n, bool clean_up)
{
	uint32_t count = 0;

	for (uint32_t i = 0; i < n; i++) {
		if ((state_of(&W, id[i]) & JOB_STATE_BASE) != JOB_PREEMPTED)
			continue;
		count++;
		if (clean_up)
			clean(&W, id[i]);
	}
	return count;
}

/* The end of the victim files the array anew while the scheduler is at it.  ahead: it is backfill that does. */
static void own_task(bool ahead)
{
	struct job_desc_msg *d = desc(&W, true);
	struct job *rest;
	uint32_t id, preempted = 0;

	begin();
	d->qos = "cheap";
	d->array_inx = "0-5";
	d->num_tasks = d->min_cpus = 4;
	d->user_id = d->group_id = W.uid;
	id = submit(&W, d);
	sched(&W);
	rest = job_find(W.c, id);
	rest->qos_id = 3;
	rest->priority -= 2 * ahead;
	sched_job_changed(W.c, rest);
	put("firm", 1);
	for (uint32_t round = 0; round < 4; round++) {
		later();
		for (uint32_t task = 0; task < 4; task++) {
			uint32_t its = job_find_task(W.c, id, task)->id;

			preempted += gone(&its, 1, true) && round == 3;
		}
	}
	ok(preempted == 2 && runs(id), "the rest of an array preempts its own tasks%s: %u", ahead ? ", behind another job" : "", preempted);
	world_end(&W);
}

static uint32_t put_tasks(const char *name, uint32_t tasks)
{
	struct job_desc_msg *d = desc(&W, true);

	d->qos = name;
	d->num_tasks = d->min_cpus = tasks;
	return submit(&W, d);
}

/* The node has cores for all, and the partition may use half of them. */
static void test_suspended_within(const char *limit)
{
	char text[512];
	uint32_t cheap, urgent, other;

	snprintf(text, sizeof(text), "ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\n"
		 "SelectTypeParameters=CR_Core\nPriorityType=priority/basic\nPreemptType=preempt/qos\nPreemptMode=SUSPEND,GANG\n"
		 "AccountingStorageType=accounting_storage/slurmdbd\nAccountingStorageEnforce=qos\n"
		 "NodeName=c1 Sockets=1 CoresPerSocket=8 RealMemory=4000\nPartitionName=p Nodes=ALL Default=YES %s=4\n", limit);
	begin_with(text);
	cheap = put_tasks("cheap", 4);
	sched(&W);
	urgent = put_tasks("urgent", 2);
	later();
	later();
	ok(runs(urgent) && job_base(job_find(W.c, cheap)) == JOB_SUSPENDED, "%s: who was suspended does not go on beyond it", limit);
	other = put_tasks("firm", 2);
	later();
	ok(!runs(other), "%s: nobody else takes its share meanwhile", limit);
	batch_complete(&W, urgent, 0);
	clean(&W, urgent);
	later();
	ok(runs(cheap) && !runs(other), "%s: it goes on afterwards", limit);
	world_end(&W);
}

int main(void)
{
	uint32_t cheap[4], firm, wide, urgent, more;

	own_task(false);
	own_task(true);
	begin();
	for (uint32_t i = 0; i < 4; i++)
		cheap[i] = put("cheap", 1);
	sched(&W);
	firm = put("firm", 1);
	sched(&W);
	urgent = put("urgent", 1);
	later();
	ok(gone(cheap, 4, false) == 1, "one that is not the first in line has somebody make room");
	more = put("urgent", 1);
	later();
	ok(gone(cheap, 4, true) == 2, "each has one");
	later();
	ok(runs(urgent) && runs(more) && !runs(firm),
	   "the room is theirs, not that of who is ahead and could not have it made");
	batch_complete(&W, urgent, 0);
	clean(&W, urgent);
	later();
	ok(runs(firm), "who gets the next node");
	world_end(&W);

	begin();
	for (uint32_t i = 0; i < 4; i++)
		cheap[i] = put("cheap", 1);
	sched(&W);
	array("0-9%3");
	later();
	ok(gone(cheap, 4, false) == 3, "so many as there are tasks of an array that may run");
	world_end(&W);

	begin();
	for (uint32_t i = 0; i < 4; i++)
		cheap[i] = put("cheap", 1);
	sched(&W);
	for (uint32_t i = 0; i < 45; i++)
		put_for("cheap", 1, 10 + i);
	put("urgent", 1);
	later();
	ok(gone(cheap, 4, false) == 1, "those who may ask nobody leave it its turn");
	world_end(&W);

	begin();
	cheap[0] = put("cheap", 1);
	sched(&W);
	wide = put("cheap", 4);
	later();
	urgent = put("urgent", 3);
	later();
	ok(runs(urgent) && runs(cheap[0]), "nodes that wait for a job that would have to give way are used");
	ok(!runs(wide), "it waits on");
	world_end(&W);

	test_suspended_within("MaxCPUsPerNode");
	test_suspended_within("MaxCPUsPerSocket");
	return tap_done();
}
