/* SPDX-License-Identifier: Apache-2.0
 *
 * Seeded runs of the virtual cluster.  t_sim [first seed [seeds [steps]]]; a
 * failing run is one number and fails the same way everywhere. */
#include "slurmctld/sim/vcluster.h"

static uint64_t run(uint64_t seed, uint32_t steps, bool tell)
{
	static struct vcluster v;
	uint64_t hash;
	uint32_t i;

	vcluster_begin(&v, seed);
	for (i = 0; i < steps && vcluster_step(&v); i++)
		;
	if (!v.fault[0])
		vcluster_settle(&v);
	if (tell)
		ok(!v.fault[0],
		   "seed %llu: %u steps, %u jobs, %u crashes, %u restarts, %u reservations%s%s",
		   (unsigned long long)seed, i, v.w.c->next_job_id - 1, v.crashes, v.restarts,
		   v.reservations,
		   v.fault[0] ? ": " : "", v.fault);
	hash = v.trace;
	vcluster_end(&v);
	return hash;
}

int main(int argc, char **argv)
{
	uint64_t first = argc > 1 ? strtoull(argv[1], NULL, 10) : 1;
	uint32_t seeds = argc > 2 ? (uint32_t)atoi(argv[2]) : 204;
	uint32_t steps = argc > 3 ? (uint32_t)atoi(argv[3]) : 600;

	for (uint64_t s = first; s < first + seeds; s++)
		run(s, steps, true);
	if (argc == 1) {
		run(439, steps, true);          /* a job is resumed on the cores of another, under MaxCPUsPerNode */
		run(1184, steps, true);         /* two reservations of GPUs have the same cores */
		run(1397, steps, true);         /* a whole node in a reservation of one of its GPUs */
		run(2110, steps, true);         /* a requeued job is cancelled before its script has ended */
		run(2318, steps, true);         /* the cores that victims leave cost more than a limit allows */
		run(3030, steps, true);         /* --ntasks-per-socket and --mincpus under MaxCPUsPerNode */
		run(3242, steps, true);         /* a reservation of whole nodes ends before one of cores begins */
		run(3730, steps, true);         /* as 3030, and the job holds up a partition without backfill */
		run(3976, steps, true);         /* the edit that adds nodes is drawn twice */
		run(30093, steps, true);        /* a partition with a QOS is created again under a running job */
		run(37127, steps, true);        /* a step of a shrunk job ends after a restart */
		run(40059, steps, true);        /* whole nodes are reserved over reserved cores */
		run(42231, steps, true);        /* a job is preempted that was suspended for longer than MinJobAge */
		run(50674, steps, true);        /* sched/builtin, and victims that are gone at once */
		run(62123, steps, true);        /* whole nodes, and one thread of each core */
		run(73407, steps, true);        /* whole nodes with specialized cores */
		run(7611162, steps, true);      /* a new limit takes a waiting job's AccrueTime away */
		for (uint64_t s = 0; s < 48; s++)
			if (vkind_of(BUFFER_SEEDS + s)->site)
				run(BUFFER_SEEDS + s, 2 * steps, true);
	}
	ok(run(first, steps, false) == run(first, steps, false), "a seed is a run");
	return tap_done();
}
