/* SPDX-License-Identifier: Apache-2.0
 *
 * A promise moves to idle nodes where that lets a job start which is too large for these. */
#include "slurmctld/core/test/world.h"

static struct world W;

static const char site[] =
	"ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\nSelectTypeParameters=CR_Core_Memory\n"
	"DefMemPerCPU=100\nNodeName=a[1-2] CPUs=8 RealMemory=8000 Weight=1\nNodeName=b[1-2] CPUs=16 RealMemory=8000 Weight=2\n"
	"PartitionName=main Nodes=ALL Default=YES\n";

static struct job_desc_msg *tasks(uint32_t count, uint32_t minutes)
{
	struct job_desc_msg *d = desc(&W, true);

	d->min_nodes = NO_VAL;
	d->num_tasks = d->min_cpus = count;
	d->bitflags |= JOB_NTASKS_SET;
	d->time_limit = minutes;
	return d;
}

static const struct job *put(struct job_desc_msg *d)
{
	const struct job *j = job_find(W.c, submit(&W, d));

	tick(&W, 10);
	sched(&W);
	return j;
}

int main(void)
{
	const struct job *first, *last;
	struct job_desc_msg *d;
	int64_t promised;

	world_begin(&W, site);
	register_all(&W);
	d = tasks(3, 10);
	d->req_nodes = "a1,b[1-2]";
	d->min_nodes = 3;
	promised = put(d)->run->end_time;
	d = tasks(3, 60);
	d->min_nodes = 3;
	d->pn_min_memory = 0;
	first = put(d);
	ok(job_is_pending(first), "a job waits for three nodes, and one is idle");
	last = put(tasks(12, 30));
	ok(job_is_running(last) && last->alloc->node_count == 1, "a longer job starts on a large node that is in use");
	ok(job_is_pending(put(tasks(12, 30))), "a second one would be in the way, and waits");
	tick(&W, promised - W.now - 1);
	batch_complete(&W, first->id - 1, 0);
	clean(&W, first->id - 1);
	sched(&W);
	ok(job_is_running(first), "the first job starts as promised");
	world_end(&W);
	return tap_done();
}
