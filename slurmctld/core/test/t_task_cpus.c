/* SPDX-License-Identifier: Apache-2.0
 *
 * The CPUs in TresPerTask are not mistaken for a license or gres that has "cpu" in its name. */
#include "slurmctld/core/test/world.h"

static struct world W;

static uint32_t two_cpus(uint64_t mb_each)
{
	struct job_desc_msg *d = desc(&W, true);

	d->partition = "lean";
	d->tres_per_task = "license/solver_cpu=1,cpu=2";
	d->min_cpus = d->pn_min_cpus = d->cpus_per_task = 2;
	d->pn_min_memory = MEM_PER_CPU | mb_each;
	d->bitflags |= JOB_CPUS_SET;
	return submit(&W, d);
}

static void shows(uint32_t id, const char *text, const char *name)
{
	const char *got = id ? job_str(job_find(W.c, id), JS_TRES_PER_TASK) : err_str(reply_rc(&W));

	ok(streq(got, text), "%s: %s", name, got);
}

int main(void)
{
	char *text = mem_printf("%sLicenses=solver_cpu:9\nAccountingStorageTRES=license/solver_cpu\n"
				"PartitionName=lean Nodes=c[1-4] MaxMemPerCPU=500\n", world_conf);
	struct job_desc_msg *d;
	uint32_t id;

	world_begin(&W, text);
	free(text);
	register_all(&W);
	shows(two_cpus(1000), "license/solver_cpu=1,cpu=4", "MaxMemPerCPU raises the CPUs alone");
	id = two_cpus(100);
	d = update_desc(&W, id);
	d->cpus_per_task = 3;
	rpc_as(&W, 0, REQUEST_UPDATE_JOB, d);
	shows(id, "license/solver_cpu=1,cpu=3", "so does an update");
	world_end(&W);
	return tap_done();
}
