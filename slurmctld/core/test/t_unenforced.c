/* SPDX-License-Identifier: Apache-2.0
 *
 * The log says, once, that limits in the accounts hold no job. */
#include "slurmctld/core/test/accounts.h"

#define SITE "ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nAccountingStorageType=accounting_storage/slurmdbd\n" \
	"NodeName=c1 CPUs=8\nPartitionName=normal Nodes=c1 Default=YES\n"
#define SAID "have no effect without AccountingStorageEnforce=limits"

static struct world w;
static struct slurmdb_assoc_rec a[2];
static struct slurmdb_qos_rec q;

static void without_limits(void)
{
	assoc(&a[0], 1, 0, "root", nullptr, NO_VAL);
	assoc(&a[1], 2, 1, "root", "ann", 1000);
	qos(&q, 1, "normal");
}

static void load(void)
{
	struct accounts_lists all = { .assoc = a, .assocs = 2, .qos = &q, .qoses = 1 };

	step(&w, &(struct core_event){ .kind = EV_ACCOUNTS, .accounts = &all });
}

int main(void)
{
	world_begin(&w, SITE "AccountingStorageEnforce=associations,qos\n");
	without_limits();
	load();
	ok(!lines_with(&w, SAID), "accounts without limits are no matter");
	q.max_tres_pu = "1=4";
	load();
	ok(lines_with(&w, "QOS normal, " SAID) == 1, "a limit of resources in a QOS is named");
	a[1].max_jobs = 2;
	load();
	ok(!lines_with(&w, SAID), "and not again with each change");
	world_restart(&w);
	ok(lines_with(&w, SAID) == 1, "but with each start");
	without_limits();
	load();
	a[1].max_jobs = 2;
	load();
	ok(lines_with(&w, "user ann in account root, " SAID) == 1, "a user's limit of jobs is named");
	world_edit(&w, mem_strdup(SITE "AccountingStorageEnforce=safe\n"), false);
	ok(!lines_with(&w, SAID), "limits that are enforced are not");
	world_edit(&w, mem_strdup(SITE), false);
	ok(lines_with(&w, SAID) == 1, "until a reconfigure ends that");
	world_end(&w);
	return tap_done();
}
