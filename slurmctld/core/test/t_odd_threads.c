/* SPDX-License-Identifier: Apache-2.0
 *
 * Tasks of three CPUs with cores of their own pay --mem-per-cpu for four, also in a job with GPUs. */
#include "slurmctld/core/test/requests.h"

int main(void)
{
	begin("CR_Core_Memory,CR_ONE_TASK_PER_CORE", false, true);
	for (uint32_t tasks = 3; tasks <= 7; tasks++) {         /* a node has cores for four, and memory for three */
		struct job_desc_msg d = *desc(&W, true);
		const struct job *j;

		d.min_nodes = NO_VAL;
		d.num_tasks = tasks;
		d.min_cpus = 3 * tasks;
		d.pn_min_cpus = d.cpus_per_task = 3;
		d.bitflags |= JOB_CPUS_SET | JOB_NTASKS_SET;
		d.pn_min_memory = MEM_PER_CPU | 2048;
		d.tres_per_node = "gres/gpu:3";
		d.exc_nodes = "n6";
		j = submit_and_look(d);
		ok(tasks <= 6 ? j && j->alloc && j->alloc->node_count == (tasks + 2) / 3 : !j, "%u tasks", tasks);
		if (j)
			job_gone(j->id);
	}
	world_end(&W);
	return tap_done();
}
