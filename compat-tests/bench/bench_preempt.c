/* SPDX-License-Identifier: Apache-2.0
 *
 * What preemption costs: jobs of a higher tier come to a cluster that small jobs fill.  Not a test: prints figures.
 *
 *   bench_preempt [NODES [JOBS [OPTIONS]]]    JOBS of the higher tier, with these options of sbatch */
#include "compat-tests/bench/cpu_clock.h"
#include "slurmctld/core/sched/test/world.h"

#define ON_A_NODE 4

static struct job **leaving;
static uint32_t leaving_count, victims;

static bool preempt(struct core *c, struct job *j, const struct job *by, uint16_t mode, struct effects *out)
{
	(void)by, (void)mode, (void)out;
	job_run(j)->preempt_time = job_run(j)->end_time = c->now;
	leaving[leaving_count++] = j;
	victims++;
	return false;
}

/* A main pass and a round of backfill; returns the longest time for which no request was served. */
static double passes(const struct sched_ops *ops)
{
	double longest = 0;
	bool more = false;

	W.c->now += 10;
	W.c->now_usec = W.c->now * 1000000;
	do {
		double began = cpu_ms();

		more = sched_pass(W.c, ops, &W.out, more);
		if (cpu_ms() - began > longest)
			longest = cpu_ms() - began;
	} while (more);
	return longest;
}

int main(int argc, char **argv)
{
	uint32_t nodes = argc > 1 ? (uint32_t)atoi(argv[1]) : 1000, jobs = argc > 2 ? (uint32_t)atoi(argv[2]) : 100;
	char *text = mem_printf(WORLD_HEAD "SelectTypeParameters=CR_Core_Memory\n"
		"PreemptType=preempt/partition_prio\nPreemptMode=CANCEL\n"
		"NodeName=n[1-%u] Sockets=2 CoresPerSocket=16 RealMemory=64000\n"
		"PartitionName=low Nodes=ALL Default=YES DefMemPerCPU=100 MaxTime=INFINITE\n"
		"PartitionName=high Nodes=ALL PriorityTier=2 DefMemPerCPU=100 MaxTime=INFINITE\n", nodes);
	struct sched_ops ops = world_ops;
	double began, longest = 0;
	uint32_t rounds = 0;
	char args[256];

	if (!world_new(text, NULL))
		return 1;
	ops.preempt = preempt;
	leaving = mem_alloc(nodes * ON_A_NODE * sizeof(*leaving));
	for (uint32_t i = 0; i < nodes * ON_A_NODE; i++) {
		snprintf(args, sizeof(args), "-c%d -t %u", 32 / ON_A_NODE, 1000 + i % 7);
		world_submit(args);
	}
	passes(&ops);
	/* they have not started in the order of their nodes */
	for (const struct holder *h = W.c->placer->holders; h; h = h->next)
		h->job->start_time -= h->job->id * 2654435761u % 10000;
	snprintf(args, sizeof(args), "-p high -t 60 %s", argc > 3 ? argv[3] : "-c32");
	for (uint32_t i = 0; i < jobs; i++)
		world_submit(args);
	began = cpu_ms();
	do {
		double one;

		while (leaving_count)
			world_end(leaving[--leaving_count]);
		one = passes(&ops);
		longest = one > longest ? one : longest;
		rounds++;
	} while (leaving_count);
	printf("%u of %u started in %u rounds, %u made room; %.0f ms, the longest slice %.0f ms\n",
	       jobs - sched_ready(W.c), jobs, rounds, victims, cpu_ms() - began, longest);
	return 0;
}
