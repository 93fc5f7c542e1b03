/* SPDX-License-Identifier: Apache-2.0
 *
 * Names of plugins: served, told, refused, unknown; and lists of resources with amounts. */
#include "conf/keys.h"
#include "conf/plugins.h"
#include "conf/test/util.h"

enum { FINE, SAID, ENDS };

/* What a daemon makes of a line: does it start, and what does it say? */
static int taken(const char *line, unsigned reader, const char *text)
{
	char *all = mem_printf("%sGresTypes=gpu\nNodeName=n1 Gres=gpu:1\nPartitionName=p Nodes=n1\n%s\n", HEAD, line);
	struct test_files files = { .slurm = all };
	struct conf_problems ps = { 0 };
	struct conf *c = NULL;
	enum err e = test_parse(&files, &c, &ps);
	int is = FINE;

	if (!e)
		e = conf_plugins_check(c, reader, &ps);
	for (uint32_t i = 0; i < ps.count; i++)
		if (strstr(ps.v[i].text, text))
			is = e ? ENDS : SAID;
	if (e && is != ENDS)
		problems_show(&ps);
	conf_problems_fini(&ps);
	conf_unref(c);
	free(all);
	return is;
}

int main(void)
{
	enum { C = CONF_READER_C, D = CONF_READER_D };
	static const struct { const char *line, *text; int ctld, node; } all[] = {
		{ "SchedulerType=sched/backfill", "SchedulerType", FINE, FINE },
		{ "SchedulerType=sched/backfil", "did you mean sched/backfill?", ENDS, SAID },
		{ "SchedulerType=backfill", "did you mean sched/backfill?", ENDS, SAID },
		{ "SelectType=select/cons_trees", "did you mean select/cons_tres?", ENDS, ENDS },
		{ "SelectType=select/CONS_TRES", "did you mean", ENDS, ENDS },
		{ "PriorityType=priority/multifactr", "did you mean priority/multifactor?", ENDS, SAID },
		{ "AccountingStorageType=accounting_storage/slurmdb", "did you mean accounting_storage/slurmdbd?", ENDS, SAID },
		{ "AccountingStorageType=accounting_storage/none", "AccountingStorageType", FINE, FINE },
		{ "ProctrackType=proctrack/linux", "there is no such plugin", SAID, ENDS },
		{ "TaskPlugin=task/cgroup,task/afinity", "did you mean task/affinity?", SAID, ENDS },
		{ "TaskPlugin=\"task/cgroup, task/affinity\"", "there is no such plugin", SAID, ENDS },
		{ "JobSubmitPlugins=\"defaults, lua\"", "there is no such plugin", ENDS, SAID },
		/* words that stock leaves out */
		{ "PrivateData=jobs,foo", "unknown word 'foo' is left out", SAID, SAID },
		{ "HealthCheckNodeState=\"IDLE, ALLOC\"", "left out", FINE, FINE },
		{ "LogTimeFormat=foo", "unknown word 'foo' is left out", SAID, SAID },
		{ "PrologFlags=foo", "unknown word 'foo'", ENDS, ENDS },
		{ "TaskPlugin=affinity", "TaskPlugin", FINE, FINE },
		{ "JobSubmitPlugins=lua", "JobSubmitPlugins", FINE, FINE },
		{ "JobSubmitPlugins=job_submit/cray_aries", "is not served", ENDS, FINE },
		{ "JobSubmitPlugins=own", "there is no such plugin", ENDS, SAID },
		{ "BurstBufferType=burst_buffer/datawarp", "is not served: jobs get no", SAID, FINE },
		{ "JobCompType=jobcomp/x", "there is no such plugin", SAID, SAID },
		{ "AcctGatherProfileType=acct_gather_profile/hdf5", "without ProfileHDF5Dir", SAID, SAID },
		{ "AcctGatherProfileType=acct_gather_profile/influxdb", "without ProfileInfluxDBHost", SAID, SAID },
		{ "AcctGatherInterconnectType=acct_gather_interconnect/sysfs", "without SysfsInterfaces", SAID, SAID },
		{ "SwitchType=switch/hpe_slingshot", "is not served", SAID, SAID },
		{ "TLSType=tls/s2n", "only tls/none is", ENDS, ENDS },
		{ "TopologyPlugin=topology/hypercube", "as if the network were flat", SAID, SAID },
		{ "MpiDefault=pmix_v5", "MpiDefault", FINE, FINE },
		/* lists of resources */
		{ "AccountingStorageTRES=gres/gpu\nPriorityWeightTRES=CPU=1000,GRES/gpu=5000", "PriorityWeightTRES", FINE, FINE },
		{ "PriorityWeightTRES=CPU=1000,GRES/gpu=5000", "GRES/gpu has no effect", SAID, SAID },
		{ "PriorityWeightTRES=\"CPU=1000, Mem=5\"", "write the list without blanks", ENDS, ENDS },
		{ "PriorityWeightTRES=CPU:1000", "without '='", ENDS, ENDS },
		{ "AccountingStorageTRES=gres/gpu\nPartitionName=q Nodes=n1 TRESBillingWeights=\"CPU=1.0,Mem=0.25G,GRES/gpu=2\"",
		  "Weights", FINE, FINE },
		{ "PartitionName=q Nodes=n1 TRESBillingWeights=CPU=1.0,GRES/gpu=2", "GRES/gpu has no effect", SAID, SAID },
		{ "PartitionName=q Nodes=n1 AllowGroups=\"\"", "root and SlurmUser alone", SAID, SAID },
		{ "PartitionName=q Nodes=n1 AllocNodes=\"\"", "from no host", SAID, SAID },
		{ "PartitionName=q Nodes=n1 TRESBillingWeights=\"CPU=1.0, Mem=0.25G\"", "write the list without blanks", ENDS, ENDS },
		{ "PartitionName=q Nodes=n1 TRESBillingWeights=CPU=1,5", "'5' without '='", ENDS, ENDS },
		{ "PartitionName=q Nodes=n1 TRESBillingWeights=CPU=x", "has no number", ENDS, ENDS },
		{ "PartitionName=q Nodes=n1 TRESBillingWeights=cores=1", "which is no resource", ENDS, ENDS },
		{ "Licenses=matlab:10,ansys;foo=3", "Licenses", FINE, FINE },
		{ "Licenses=matlab:many", "it wants NAME:NUMBER", ENDS, ENDS },
		{ "Licenses=matlab:-1", "it wants NAME:NUMBER", ENDS, ENDS },
		{ "Licenses=\"matlab:1, ansys:2\"", "write the list without blanks", ENDS, ENDS },
		{ "AccountingStorageTRES=gres/gpu,license/matlab", "AccountingStorageTRES", FINE, FINE },
		{ "AccountingStorageTRES=gpu", "which is no resource", ENDS, ENDS },
	};

	for (size_t i = 0; i < sizeof all / sizeof *all; i++) {
		int ctld = taken(all[i].line, C, all[i].text), node = taken(all[i].line, D, all[i].text);

		ok(ctld == all[i].ctld && node == all[i].node, "%s (%d, %d)", all[i].line, ctld, node);
	}
	return tap_done();
}
