/* SPDX-License-Identifier: Apache-2.0
 *
 * What counts only beside another setting is told without it, and not with it. */
#include "conf/needs.h"
#include "conf/test/util.h"

#define SITE HEAD "NodeName=n[1-2]\nPartitionName=p Nodes=ALL\n"
#define BOOKS "AccountingStorageType=accounting_storage/slurmdbd\n"
#define SWITCHES "SwitchName=s Nodes=n[1-2]\n"
#define BLOCKS "BlockName=b Nodes=n[1-2]\nBlockSizes=2\n"
#define CGROUPS "TaskPlugin=task/cgroup\n"

struct files {
	const char *slurm, *cgroup, *topology;
};

static const struct {
	int count;              /* of the settings in `alone` that do nothing */
	const char *lack;
	struct files alone, with;
} all[] = {
	{ 11, "AccountingStorageType", { .slurm = "AccountingStorageHost=db\nAccountingStorageBackupHost=db2\nAccountingStorageEnforce=limits\n"
		"AccountingStoreFlags=job_script\nAccountingStorageParameters=max_step_records=3\nLicenseParameters=RemoteFuzzyMatch\n"
		"PriorityWeightAssoc=1\nPriorityWeightFairshare=1\nPriorityWeightQOS=1\nPriorityDecayHalfLife=1-0\nPriorityUsageResetPeriod=DAILY" },
	  { .slurm = BOOKS } },
	{ 1, "Enforce=limits", { .slurm = BOOKS "SchedulerParameters=assoc_limit_stop" }, { .slurm = "AccountingStorageEnforce=safe" } },
	{ 4, "priority/multifactor", { .slurm = "PriorityType=priority/basic\nPriorityWeightAge=1\nPriorityWeightJobSize=1\nPriorityWeightPartition=1\n"
		"PriorityWeightTRES=cpu=1" }, { .slurm = "PriorityType=priority/multifactor" } },
	{ 1, "PriorityWeightAge", { .slurm = "PriorityMaxAge=1-0" }, { .slurm = "PriorityWeightAge=5" } },
	{ 1, "PriorityWeightJobSize", { .slurm = "PriorityFavorSmall=YES" }, { .slurm = "PriorityWeightJobSize=5" } },
	{ 1, "NO_FAIR_TREE", { .slurm = BOOKS "FairShareDampeningFactor=5" }, { .slurm = "PriorityFlags=DEPTH_OBLIVIOUS" } },
	{ 9, "sched/backfill", { .slurm = "SchedulerType=sched/builtin\nSchedulerParameters=bf_interval=5,bf_job_part_count_reserve=2,bf_licenses,"
		"bf_max_job_assoc=1,bf_max_job_part=1,bf_max_job_start=1,bf_max_job_test=1,bf_max_job_user=1,bf_max_job_user_part=1" },
	  { .slurm = "SchedulerType=sched/backfill" } },
	{ 1, "BurstBufferType", { .slurm = "SchedulerParameters=bb_array_stage_cnt=3" }, { .slurm = "BurstBufferType=burst_buffer/lua" } },
	{ 1, "throttle", { .slurm = "SchedulerParameters=jobs_per_user_per_hour=3" }, { .slurm = "JobSubmitPlugins=lua,throttle" } },
	{ 9, "PreemptType", { .slurm = "PreemptExemptTime=5\nPreemptParameters=min_exempt_priority=4,reclaim_licenses,send_user_signal,strict_order,youngest_first\n"
		"SchedulerParameters=preempt_strict_order,preempt_youngest_first\nSlurmctldParameters=preempt_send_user_signal" },
	  { .slurm = "PreemptType=preempt/partition_prio\nPreemptMode=CANCEL" } },
	{ 1, "GANG", { .slurm = "SchedulerTimeSlice=10" }, { .slurm = "PreemptMode=GANG" } },
	{ 2, "of blocks", { .slurm = "DefSegmentSize=2\nTopologyParam=BlockAsNodeRank" }, { .slurm = "TopologyPlugin=topology/block", .topology = BLOCKS } },
	{ 3, "of switches", { .slurm = "TopologyParam=Dragonfly,SwitchAsNodeRank,TopoOptional" }, { .slurm = "TopologyPlugin=topology/tree", .topology = SWITCHES } },
	{ 2, "nvidia_imex", { .slurm = "SwitchParameters=imex_channel_count=5,imex_dev_major=7" }, { .slurm = "SwitchType=switch/nvidia_imex" } },
	{ 1, "AcctGatherEnergyType", { .slurm = "AcctGatherNodeFreq=30" }, { .slurm = "AcctGatherEnergyType=acct_gather_energy/rapl" } },
	{ 4, "JobAcctGatherType", { .slurm = "JobAcctGatherParams=DisableGPUAcct,NoShared,OverMemoryKill\nSlurmctldParameters=learn_memory" },
	  { .slurm = "JobAcctGatherType=jobacct_gather/linux" } },
	{ 1, "JobAcctGatherType", { .slurm = "JobAcctGatherType=jobacct_gather/none\nJobAcctGatherParams=UsePss" }, { .slurm = "JobAcctGatherType=jobacct_gather/cgroup" } },
	{ 1, "JobCompType", { .slurm = "JobCompType=jobcomp/none\nJobCompLoc=/x" }, { .slurm = "JobCompType=jobcomp/filetxt" } },
	{ 9, "jobcomp/mysql", { .slurm = "JobCompType=jobcomp/filetxt\nJobCompHost=db\nJobCompPass=x\nJobCompPort=1\nJobCompUser=u\n"
		"AccountingStorageParameters=SSL_CA=a,SSL_CAPATH=b,SSL_CERT=c,SSL_CIPHER=d,SSL_KEY=e" }, { .slurm = "JobCompType=jobcomp/mysql" } },
	{ 3, "jobcomp/elasticsearch", { .slurm = "JobCompParams=ca_file=/x,send_comment,send_script" }, { .slurm = "JobCompType=jobcomp/elasticsearch" } },
	{ 2, "jobcomp/kafka", { .slurm = "JobCompParams=enable_job_start,topic=t" }, { .slurm = "JobCompType=jobcomp/kafka" } },
	{ 1, "enable_job_start", { .slurm = "JobCompType=jobcomp/kafka\nJobCompParams=topic_job_start=t" }, { .slurm = "JobCompParams=topic_job_start=t,enable_job_start" } },
	{ 1, "CompleteWait", { .slurm = "SchedulerParameters=reduce_completing_frag" }, { .slurm = "CompleteWait=32" } },
	{ 3, "GresTypes=gpu", { .slurm = "GresTypes=qpu\nDefCpuPerGPU=2\nDefMemPerGPU=900\nGpuFreqDef=high" }, { .slurm = "GresTypes=qpu,gpu" } },
	{ 1, "word unused_gpus", { .slurm = "SlurmctldParameters=unused_gpus_percent=9" }, { .slurm = "SlurmctldParameters=unused_gpus_percent=9,unused_gpus=5" } },
	{ 3, "ResumeProgram", { .slurm = "ResumeRate=5\nSuspendRate=5\nSlurmctldParameters=idle_on_node_suspend" }, { .slurm = "ResumeProgram=/bin/true" } },
	{ 4, "HealthCheckProgram", { .slurm = "HealthCheckInterval=5\nHealthCheckNodeState=IDLE\nHealthCheckTimeout=5\n"
		"SlurmctldParameters=health_check_report" }, { .slurm = "HealthCheckProgram=/bin/true" } },
	{ 3, "SuspendProgram", { .slurm = "SuspendExcNodes=n1\nSuspendExcParts=p\nSuspendExcStates=down" }, { .slurm = "SuspendProgram=/bin/true" } },
	{ 1, "auth/jwt", { .slurm = "AuthAltParameters=jwt_key=/x" }, { .slurm = "AuthAltTypes=jwt" } },
	{ 1, "word enable", { .slurm = "ScronParameters=explicit_scancel" }, { .slurm = "ScronParameters=explicit_scancel,enable" } },
	{ 1, "enable_expedited_requeue", { .slurm = "SlurmctldParameters=expedited_requeue_node_fail_only" },
	  { .slurm = "SlurmctldParameters=expedited_requeue_node_fail_only,enable_expedited_requeue" } },
	{ 2, "word replicate", { .slurm = "SlurmctldParameters=replicate_log=9,replicate_silence=900" }, { .slurm = "SlurmctldParameters=replicate_log=9,replicate_silence=900,replicate" } },
	{ 5, "rl_enable", { .slurm = "SlurmctldParameters=rl_bucket_size=1,rl_log_freq=1,rl_refill_period=1,rl_refill_rate=1,rl_table_size=1" },
	  { .slurm = "SlurmctldParameters=rl_bucket_size=1,rl_log_freq=1,rl_refill_period=1,rl_refill_rate=1,rl_table_size=1,rl_enable" } },
	{ 2, "PrologFlags", { .slurm = "PrologFlags=Alloc\nLaunchParameters=ulimit_pam_adopt\nX11Parameters=home_xauthority" }, { .slurm = "PrologFlags=X11" } },
	{ 2, "task/cgroup", { .slurm = "TaskPlugin=task/affinity", .cgroup = "ConstrainCores=yes\nConstrainDevices=yes" }, { .slurm = CGROUPS } },
	{ 2, "memory in Select", { .slurm = CGROUPS "SelectTypeParameters=CR_Core", .cgroup = "ConstrainRAMSpace=yes\nConstrainSwapSpace=yes" },
	  { .slurm = "SelectTypeParameters=CR_CPU_Memory" } },
	{ 3, "ConstrainRAMSpace", { .slurm = CGROUPS, .cgroup = "AllowedRAMSpace=90\nMaxRAMPercent=90\nMinRAMSpace=9" }, { .cgroup = "ConstrainRAMSpace=yes" } },
	{ 3, "ConstrainSwapSpace", { .slurm = CGROUPS, .cgroup = "ConstrainRAMSpace=yes\nAllowedSwapSpace=9\nMaxSwapPercent=9\nMemorySwappiness=9" },
	  { .cgroup = "ConstrainSwapSpace=yes" } },
};

static const char *text(const char *s)
{
	return s ? s : "";
}

/* How many warnings name the lack, with the lines of `more` behind those of `f`; -1: refused, or something else is told. */
static int told(const struct files *f, const struct files *more, const char *lack)
{
	struct arena mem = { 0 };
	struct test_files files = {
		.slurm = arena_printf(&mem, SITE "%s\n%s\n", text(f->slurm), text(more->slurm)),
		.cgroup = arena_printf(&mem, "%s\n%s\n", text(f->cgroup), text(more->cgroup)),
		.more_name = "/etc/x/topology.conf", .more = more->topology,
	};
	struct conf_problems of_parser = { 0 }, ps = { 0 };
	struct conf *c = NULL;
	int n = test_parse(&files, &c, &of_parser) ? -1 : 0;

	if (n)
		problems_show(&of_parser);
	else
		conf_needs_check(c, &ps);
	for (uint32_t i = 0; n >= 0 && i < ps.count; i++)
		n = strstr(strstr(ps.v[i].text, "has no effect without"), lack) ? n + 1 : -1;
	conf_problems_fini(&of_parser);
	conf_problems_fini(&ps);
	conf_unref(c);
	arena_fini(&mem);
	return n;
}

int main(void)
{
	static const struct files none, generated = {
		.slurm = "AccountingStorageHost=localhost\nAccountingStorageEnforce=none\nJobCompUser=root\nPriorityFavorSmall=NO\n"
		"SchedulerTimeSlice=30\nHealthCheckInterval=0\nPriorityWeightQOS=0", .cgroup = "ConstrainCores=no\nAllowedSwapSpace=0" };
	int rows = 0, tried = 0;

	for (size_t i = 0; i < sizeof all / sizeof *all; i++) {
		int alone = told(&all[i].alone, &none, all[i].lack), with = told(&all[i].alone, &all[i].with, "");

		ok(alone == all[i].count && with == 0, "%d are told to lack %s (%d), and none beside it (%d)", all[i].count, all[i].lack, alone, with);
		tried += all[i].count;
	}
#define OF_KEY(...) rows++;
#define OF_WORD OF_KEY
#define OF_CGROUP OF_KEY
#include "conf/needs.def"
	ok(tried == rows, "every row is tried (%d of %d)", tried, rows);
	ok(told(&generated, &none, "") == 0, "defaults that are spelt out are not told");
	return tap_done();
}
