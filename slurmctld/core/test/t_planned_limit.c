/* SPDX-License-Identifier: Apache-2.0
 *
 * The first job in line waits for busy nodes, and what it would get of them is beyond a limit: it is told the limit. */
#include "slurmctld/core/test/crowd.h"

static void limit_cpus_per_node(const char *limit)
{
	struct slurmdb_assoc_rec a[2];
	struct slurmdb_qos_rec q;
	struct accounts_lists all = { NULL, a, &q, NULL, 0, 2, 1, 0, NULL, 0, NULL };

	assoc(&a[0], 1, 0, "root", NULL, NO_VAL);
	assoc(&a[1], 2, 1, "root", "ann", 1000);
	qos(&q, 1, "cheap");
	q.max_tres_pn = limit;
	step(&W, &(struct core_event){ .kind = EV_ACCOUNTS, .accounts = &all });
	passes();
}

static const struct job *put(uint32_t cpus)
{
	struct job_desc_msg *d = desc(&W, true);
	uint32_t id;

	d->partition = "one";
	d->qos = "cheap";
	d->num_tasks = d->min_cpus = cpus;
	d->time_limit = 10;
	id = submit(&W, d);
	passes();
	return job_find(W.c, id);
}

int main(void)
{
	const struct job *running, *first, *second;
	uint32_t gen;

	begin("CR_Core_Memory\nDefMemPerCPU=100\nAccountingStorageType=accounting_storage/slurmdbd\n"
	      "AccountingStorageEnforce=limits\nPartitionName=one Nodes=n1", false, false);
	limit_cpus_per_node(NULL);
	running = put(8);
	first = put(4);
	second = put(2);
	ok(job_is_running(running) && first->reason == WAIT_RESOURCES, "without a limit the job waits for Resources");
	limit_cpus_per_node("1=3");
	ok(streq(assoc_reason_name(first->reason), "QOSMaxCpuPerNode"), "with one that its nodes would break, for that");
	gen = first->gen;
	tick(&W, 100);
	passes();
	ok(streq(assoc_reason_name(first->reason), "QOSMaxCpuPerNode") && first->gen == gen, "later passes leave its record alone");
	ok(second->reason == WAIT_RESOURCES, "the next job is the first in line");
	limit_cpus_per_node("1=4");
	ok(first->reason == WAIT_RESOURCES, "under a wider limit the job waits for Resources again");
	tick(&W, 100);
	passes();
	ok(second->reason == WAIT_PRIORITY, "and the next one behind it");
	job_gone(running->id);
	passes();
	ok(job_is_running(first), "it starts when the node is free");
	crowd_end();
	return tap_done();
}
