/* SPDX-License-Identifier: Apache-2.0
 *
 * GPUs near a job's cores are a wish: where only others are left, the job starts with those. */
#include "slurmctld/core/test/requests.h"

/* A job of tasks with so many CPUs, and GPUs for the whole of it, on some of the nodes. */
static const struct job *started(const char *without, uint16_t per_node, uint16_t each, const char *gpus, const char *mem)
{
	struct job_desc_msg *d = desc(&W, true);
	const struct job *j;

	d->min_nodes = d->num_tasks = NO_VAL;
	d->exc_nodes = without;
	d->ntasks_per_node = per_node;
	d->min_cpus = d->pn_min_cpus = d->cpus_per_task = each;
	d->bitflags |= JOB_CPUS_SET;
	d->tres_per_job = gpus;
	d->mem_per_tres = mem;
	j = job_find(W.c, submit(&W, d));
	sched(&W);
	return j && job_is_running(j) ? j : NULL;
}

int main(void)
{
	const struct job *j;

	begin("CR_Core_Memory", false, true);
	j = started("n4,n6", 1, 1, "gres/gpu:a:4", "gres/gpu:8192");
	ok(j && j->alloc->node_count == 2 && j->alloc->share[0].mem_mb == 8192 && j->alloc->share[1].mem_mb == 3 * 8192,
	   "--mem-per-gpu: the GPU that is far from the cores is one of the node with memory for it");
	world_end(&W);

	begin("CR_Core_Memory", false, true);
	ok(started("n2,n4,n6", 1, 1, "gres/gpu:a:3", NULL), "one GPU of a node is left");
	j = started("n2,n6", 3, 4, "gres/gpu:a:5", NULL);
	ok(j && j->alloc->node_count == 2 && j->alloc->share[1].tasks == 3,
	   "--ntasks-per-node: the node is taken though its tasks need both sockets");
	world_end(&W);
	return tap_done();
}
