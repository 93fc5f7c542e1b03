/* SPDX-License-Identifier: Apache-2.0
 *
 * Components that name several partitions, against the limits on submitted jobs of each partition's QOS. */
#include "slurmctld/core/test/accounts.h"

static struct world W;

static void begin(uint32_t most)
{
	struct slurmdb_assoc_rec a[2];
	struct slurmdb_qos_rec q[2];
	struct slurmdb_user_rec u;
	struct accounts_lists all = { &u, a, q, NULL, 1, 2, 2, 0, NULL, 0, NULL };
	struct core_event ev = { .kind = EV_ACCOUNTS, .accounts = &all };

	world_begin(&W, "ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSchedulerType=sched/backfill\n"
		    "AccountingStorageType=accounting_storage/slurmdbd\nAccountingStorageEnforce=limits\nNodeName=c[1-4] CPUs=4\n"
		    "PartitionName=open Nodes=ALL Default=YES\nPartitionName=few Nodes=ALL QOS=few\n");
	register_all(&W);
	assoc(&a[0], 1, 0, "root", NULL, NO_VAL);
	assoc(&a[1], 2, 1, "root", "ann", 1000);
	qos(&q[0], 1, "normal");
	qos(&q[1], 2, "few");
	q[1].max_submit_jobs_pu = most;
	wire_init(&slurmdb_user_rec_desc, &u);
	u.name = "ann";
	u.uid = 1000;
	u.default_acct = "root";
	step(&W, &ev);
}

static bool is_taken(uint32_t most, const char *first, const char *second)
{
	struct job_desc_msg part[2];
	struct job_desc_list_msg m = { .cnt = 2, .tmp_msg = part };
	bool taken;

	begin(most);
	part[0] = part[1] = *desc(&W, true);
	part[0].partition = first;
	part[1].partition = second;
	rpc_as(&W, W.uid, REQUEST_SUBMIT_BATCH_HET_JOB, &m);
	taken = reply(&W, RESPONSE_SUBMIT_BATCH_JOB);
	world_end(&W);
	return taken;
}

int main(void)
{
	ok(!is_taken(1, "few", "few"), "two components are two jobs");
	ok(!is_taken(1, "open,few", "open,few"), "also in their second partition");
	ok(is_taken(2, "open,few", "few,open"), "each counts once there");
	ok(is_taken(1, "open", "open,few"), "and not where it does not wait");
	return tap_done();
}
