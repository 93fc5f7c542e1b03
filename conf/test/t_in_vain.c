/* SPDX-License-Identifier: Apache-2.0
 *
 * Settings that do not do what they say are told, and their good neighbours are not. */
#include "conf/in_vain.h"
#include "conf/test/util.h"

#define SITE HEAD "SelectType=select/cons_tres\nGresTypes=gpu\nNodeName=n[1-2] Sockets=2 CoresPerSocket=2 Gres=gpu:2\n" \
	"NodeSet=both Nodes=n[1-2]\nPartitionName=p Nodes=both\n"
#define BOOKS "AccountingStorageType=accounting_storage/slurmdbd\n"

struct edit {
	const char *slurm, *cgroup, *gres;
};

/* How many warnings have these words; -1: the files are refused. */
static int warnings(const struct edit *e, const char *words)
{
	char *all = mem_printf(SITE "%s\n", e->slurm ? e->slurm : "");
	struct test_files files = { .slurm = all, .cgroup = e->cgroup, .gres = e->gres };
	struct conf_problems ps = { 0 };
	struct conf *c = NULL;
	int n = test_parse(&files, &c, &ps) ? -1 : 0;

	if (!n)
		conf_in_vain_check(c, &ps);
	for (uint32_t i = 0; n >= 0 && i < ps.count; i++)
		n += strstr(ps.v[i].text, words) != NULL;
	conf_problems_fini(&ps);
	conf_unref(c);
	free(all);
	return n;
}

static const struct {
	const char *words;
	struct edit bad, good;
} all[] = {
	{ "no job is confined", { .slurm = "TaskPlugin=task/cgroup", .cgroup = "CgroupPlugin=disabled" },
	  { .slurm = "ProctrackType=proctrack/pgid", .cgroup = "CgroupPlugin=disabled" } },
	{ "is none of autodetect", { .cgroup = "CgroupPlugin=cgroupv2" }, { .cgroup = "CgroupPlugin=cgroup/v2" } },
	{ "binds no task", { .slurm = "TaskPlugin=task/cgroup\nTaskPluginParam=autobind=cores" },
	  { .slurm = "TaskPlugin=task/affinity\nTaskPluginParam=Cores" } },
	{ "MCSParameters: ", { .slurm = "MCSPlugin=mcs/user\nMCSParameters=enforce,select" },
	  { .slurm = "MCSPlugin=mcs/group\nMCSParameters=\"enforced; select, privatedata:a|b\"" } },
	{ "memory is not counted", { .slurm = "SelectTypeParameters=CR_LLN" }, { .slurm = "SelectTypeParameters=CR_Core,CR_LLN" } },
	{ "gives whole nodes", { .slurm = "SelectType=select/linear\nSelectTypeParameters=CR_Core" },
	  { .slurm = "SelectType=select/linear\nSelectTypeParameters=CR_Memory" } },
	{ "keep no CPU from a job", { .slurm = "SelectType=select/linear\nPartitionName=few MaxCPUsPerNode=2" },
	  { .slurm = "PartitionName=few MaxCPUsPerNode=2" } },
	{ "is no exit code", { .slurm = "RequeueExit=[3-5]" }, { .slurm = "RequeueExit=1,3-5" } },
	{ "is no exit code", { .slurm = "RequeueExitHold=none" }, { .slurm = "RequeueExitHold=7" } },
	{ "Enforce has no effect", { .slurm = "AccountingStorageEnforce=limits" },
	  { .slurm = "AccountingStorageEnforce=limits\nAccountingStorageType=accounting_storage/slurmdbd" } },
	{ "there is no QOS", { .slurm = "PartitionName=q Nodes=n1 QOS=small" }, { .slurm = "PartitionName=q Nodes=n1 AllowQos=ALL" } },
	{ "AllowAccounts has no effect", { .slurm = "PartitionName=q Nodes=n1 AllowAccounts=a" }, { .slurm = "PartitionName=q Nodes=n1 AllowAccounts=ALL" } },
	{ "DenyAccounts has no effect", { .slurm = "PartitionName=q Nodes=n1 DenyAccounts=a\n" BOOKS },
	  { .slurm = "PartitionName=q Nodes=n1 DenyAccounts=a\n" BOOKS "AccountingStorageEnforce=limits" } },
	{ "WeightAge has no effect without PriorityType", { .slurm = "PriorityType=priority/basic\nPriorityWeightAge=5" }, { .slurm = "PriorityWeightAge=5" } },
	{ "WeightTRES has no effect", { .slurm = "PriorityType=priority/basic\nPriorityWeightTRES=cpu=5" }, { .slurm = "PriorityWeightTRES=cpu=5" } },
	{ "WeightFairshare has no effect without Accounting", { .slurm = "PriorityWeightFairshare=5" }, { .slurm = BOOKS "PriorityWeightFairshare=5" } },
	{ "WeightQOS has no effect", { .slurm = "PriorityWeightQOS=5" }, { .slurm = "PriorityWeightQOS=0" } },
	{ "qos preempts no job", { .slurm = "PreemptType=preempt/qos\nPreemptMode=CANCEL" }, { .slurm = BOOKS "PreemptType=preempt/qos\nPreemptMode=CANCEL" } },
	{ "its PreemptMode", { .slurm = "PartitionName=q Nodes=n1 PreemptMode=CANCEL" }, { .slurm = "PartitionName=q Nodes=n1 PreemptMode=OFF" } },
	{ "OverMemoryKill has no effect", { .slurm = "JobAcctGatherParams=OverMemoryKill" },
	  { .slurm = "JobAcctGatherParams=OverMemoryKill\nJobAcctGatherType=jobacct_gather/linux" } },
	{ "never runs", { .slurm = "HealthCheckProgram=/bin/true" }, { .slurm = "HealthCheckProgram=/bin/true\nHealthCheckNodeState=START_ONLY" } },
	{ "HealthCheckInterval has no effect", { .slurm = "HealthCheckInterval=9" }, { .slurm = "HealthCheckInterval=9\nHealthCheckProgram=/bin/true" } },
	{ "powers no node down", { .slurm = "SuspendTime=60\nSuspendProgram=/bin/true" }, { .slurm = "SuspendTime=-1\nSuspendProgram=/bin/true" } },
	{ "powers no node down", { .slurm = "SuspendTime=60" }, { .slurm = "SuspendTime=60\nSuspendProgram=/bin/true\nResumeProgram=/bin/true" } },
	{ "the other words", { .slurm = "HealthCheckNodeState=START_ONLY,IDLE" }, { .slurm = "HealthCheckNodeState=START_ONLY" } },
	{ "there is no node", { .slurm = "SuspendExcNodes=n[1-2]:1,m1" }, { .slurm = "SuspendExcNodes=n[1-2]:1,both" } },
	{ "there is no partition", { .slurm = "SuspendExcParts=p,q" }, { .slurm = "SuspendExcParts=p" } },
	{ "is no state", { .slurm = "SuspendExcStates=down,reservation" }, { .slurm = "SuspendExcStates=down,maint,drained" } },
	{ "no others count", { .gres = "Name=gpu File=/dev/x[0-1] Cores=2-7" }, { .gres = "Name=gpu File=/dev/x[0-1] Cores=0,2-3" } },
	{ "none is kept from it", { .gres = "Name=gpu File=/dev/x[0-3]" }, { .gres = "Name=gpu File=/dev/x[0-1]" } },
	{ "jobs get none", { .slurm = "SelectTypeParameters=CR_Socket\nNodeName=s Sockets=2 CoresPerSocket=2 CoreSpecCount=2" },
	  { .slurm = "SelectTypeParameters=CR_Socket\nNodeName=s Sockets=2 CoresPerSocket=2 CoreSpecCount=1" } },
};

int main(void)
{
	for (size_t i = 0; i < sizeof all / sizeof *all; i++) {
		int bad = warnings(&all[i].bad, all[i].words), good = warnings(&all[i].good, all[i].words);

		ok(bad == 1 && good == 0, "\"%s\" is said once, and only of the fault (%d, %d)", all[i].words, bad, good);
	}
	return tap_done();
}
