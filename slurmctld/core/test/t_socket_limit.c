/* SPDX-License-Identifier: Apache-2.0
 *
 * MaxCPUsPerSocket beside cores that a job cannot have: those do not use up what the limit leaves. */
#include "slurmctld/core/test/devices.h"

static struct world W;

/* Two sockets of eight cores with two GPUs each, of which a job may have three cores each. */
static void begin(const char *node)
{
	const struct record gpus[] = { { "gpu", NULL, 2, "0-7", CONF_GRES_FILE }, { "gpu", NULL, 2, "8-15", CONF_GRES_FILE } };
	char *text = mem_printf("ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nGresTypes=gpu\nSelectTypeParameters=CR_Core\n"
				"NodeName=n1 Sockets=2 CoresPerSocket=8 Gres=gpu:4 %s\n"
				"PartitionName=p Nodes=ALL Default=YES MaxCPUsPerSocket=3\n", node);

	world_begin(&W, text);
	free(text);
	register_with(&W, "n1", gpus, 2);
}

static bool starts(uint32_t tasks, const char *gpus)
{
	struct job_desc_msg *d = desc(&W, true);
	uint32_t id;

	d->min_cpus = d->num_tasks = tasks;
	d->bitflags |= JOB_NTASKS_SET;
	d->tres_per_node = gpus;
	id = submit(&W, d);
	sched(&W);
	return state_of(&W, id) == JOB_RUNNING;
}

static void six_and_no_more(const char *what, const char *gpus)
{
	ok(starts(6, gpus) && !starts(1, NULL), "%s: a job%s has what the limit allows", what, gpus ? " with a GPU" : "");
	world_end(&W);
}

int main(void)
{
	for (int i = 0; i < 2; i++) {
		const char *gpus = i ? "gres/gpu:1" : NULL;

		begin("RestrictedCoresPerGPU=2");
		six_and_no_more("RestrictedCoresPerGPU", gpus);
		begin("CpuSpecList=0-1");
		six_and_no_more("CpuSpecList", gpus);
		begin("");
		world_reserve(&W, "some", "n1", "cpu=2", 0, W.now);
		six_and_no_more("reserved cores", gpus);
	}
	return tap_done();
}
