/* SPDX-License-Identifier: Apache-2.0
 *
 * Not a test: a large site on an ordinary day, with everything at once.  Nodes of three kinds, some of them drained; limits,
 * fair share, reservations and licenses; jobs of which no two are alike.  Each second some jobs end, as many come, and somebody
 * looks at the queue.  Every three seconds a node is drained or reserved, or its slurmd restarts.  The scheduler has a third of
 * each second, as in slurmctld.  At last all nodes are maintained for an hour.  Prints the processor time of each kind of event.
 *
 *   bench_site [NODES [SECONDS [flat|tree|blocks [LINES [GRPTRES]]]]]
 *
 * LINES are added to slurm.conf.  GRPTRES is the limit of each user: with cpu=100 most jobs wait for it beside idle nodes. */
#include "compat-tests/bench/cluster.h"
#include "slurmctld/core/node/nodes.h"
#include "slurmctld/core/state/resv.h"
#include "slurmctld/core/test/network.h"

#define USERS 2000
#define SCHED_MS 333            /* of each second */

enum { SUBMIT, END, TICK, CHANGE, PEOPLE, PASS, SLICE, LOOK, KINDS };

static struct cost {
	const char *name;
	uint32_t count;
	double sum, longest;
} cost[KINDS] = { { .name = "submission" }, { .name = "end of a job" }, { .name = "tick" }, { .name = "change of a node" },
		  { .name = "change of accounts" }, { .name = "pass" }, { .name = "further slice" }, { .name = "look at the queue" } };

static double charge(uint32_t kind, double began)
{
	double ms = cpu_ms() - began;

	cost[kind].count++;
	cost[kind].sum += ms;
	if (ms > cost[kind].longest)
		cost[kind].longest = ms;
	return ms;
}

static uint32_t below(uint32_t n)
{
	static uint64_t state = 1;

	state = state * 6364136223846793005u + 1442695040888963407u;
	return (uint32_t)(state >> 33) % n;
}

/* A tenth of the nodes have GPUs, another tenth much memory. */
static void site_begin(uint32_t nodes, const char *more, const char *limits)
{
	uint32_t small = nodes / 10 * 8, plain = nodes / 10 * 9;
	char *text = mem_printf("ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSlurmdTimeout=0\n"
		"SelectType=select/cons_tres\nSelectTypeParameters=CR_Core_Memory\nMaxJobCount=2000000\nGresTypes=gpu\nDefMemPerCPU=1000\n"
		"Licenses=mat:500\n" ACCOUNTS "AccountingStorageEnforce=limits,safe,qos\n"
		"PriorityType=priority/multifactor\nPriorityWeightFairshare=10000\nPriorityWeightAge=1000\nPriorityWeightJobSize=1000\n"
		"NodeName=n[1-%u] Sockets=2 CoresPerSocket=16 RealMemory=128000 Feature=a\n"
		"NodeName=n[%u-%u] Sockets=2 CoresPerSocket=16 RealMemory=512000 Feature=b Weight=5\n"
		"NodeName=n[%u-%u] Sockets=2 CoresPerSocket=16 RealMemory=256000 Gres=gpu:4 Weight=9\n"
		"PartitionName=cpu Nodes=n[1-%u] Default=YES MaxTime=2-0\nPartitionName=gpu Nodes=n[%u-%u] MaxTime=2-0\n"
		"PartitionName=short Nodes=ALL MaxTime=60\n%s\n", small, small + 1, plain, plain + 1, nodes, plain, plain + 1, nodes, more);
	char name[32], node[32];

	world_begin(&W, text);
	free(text);
	W.rowless = true;
	register_all(&W);
	people(USERS, limits, 500, INFINITE);
	for (uint32_t i = 0; i < nodes / 100; i++)
		drain(W.c->node[below(nodes)]->name);
	reserve("maintenance", "ALL", W.now + 30 * 3600);
	for (uint32_t i = 1; i <= 20; i++) {
		snprintf(name, sizeof(name), "course%u", i);
		snprintf(node, sizeof(node), "n%u", i);
		reserve(name, node, W.now + i * 3600 - 3600);
	}
}

static void shape(struct job_desc_msg *d)
{
	uint32_t kind = below(100);

	if (kind < 12) {
		d->partition = "gpu";
		d->min_cpus = d->cpus_per_task = (uint16_t)(1 + below(8));
		*(below(2) ? &d->tres_per_node : &d->tres_per_job) = below(4) ? "gres/gpu:1" : "gres/gpu:4";
	} else if (kind < 15) {
		d->min_nodes = d->max_nodes = 2u << below(below(8) ? 3 : 7);
		d->ntasks_per_node = 32;
		d->min_cpus = d->num_tasks = 32 * d->min_nodes;
	} else if (kind < 25) {
		d->min_nodes = NO_VAL;
		d->min_cpus = d->num_tasks = 2 + below(63);
	} else {
		d->min_cpus = d->cpus_per_task = (uint16_t)(1 + below(12));
		d->pn_min_memory = 1000 * (1 + below(below(20) ? 40 : 300));
		d->features = below(10) ? NULL : "a|b";
		d->licenses = below(100) ? NULL : "mat:1";
		d->partition = d->time_limit <= 60 && below(2) ? "short,cpu" : NULL;
	}
}

static void one_comes(void)
{
	struct job_desc_msg *d = desc(&W, true);
	char after[32];
	double began;

	d->user_id = d->group_id = 1000 + below(1 + below(USERS));
	d->time_limit = 10 * (1 + below(1 + below(280)));
	shape(d);
	snprintf(after, sizeof(after), "afterany:%u", W.c->next_job_id - 1);
	d->dependency = W.c->job_count && !below(20) ? after : NULL;
	began = cpu_ms();
	send(d);
	charge(SUBMIT, began);
}

static void one_ends(void)
{
	for (uint32_t tries = 0; tries < 100; tries++) {
		const struct job *j = job_find(W.c, 1 + below(W.c->next_job_id));

		if (j && job_is_running(j)) {
			double began = cpu_ms();

			end_job(j->id);
			charge(END, began);
			return;
		}
	}
}

/* Until the scheduler has nothing left to do, or has used so much time. */
static void schedule(double ms)
{
	while (ms > 0 && (core_wants_sched(W.c) || W.c->stats.bf_active)) {
		bool fresh = core_wants_sched(W.c);
		struct core_event ev = { .kind = fresh ? EV_SCHED : EV_SCHED_SLICE };
		double began = cpu_ms();

		step(&W, &ev);
		ms -= charge(fresh ? PASS : SLICE, began);
	}
}

static void something_changes(uint32_t turn)
{
	struct node *n = W.c->node[below(W.c->node_count)];
	double began = cpu_ms();
	char name[32];

	snprintf(name, sizeof(name), "repair%u", turn);
	if (turn % 3 == 0) {
		drain(n->name);
	} else if (turn % 3 == 1) {
		reserve(name, n->name, W.now + 3 * 86400);
	} else {        /* its slurmd is restarted */
		node_set_leaving(W.c, n, true);
		node_set_leaving(W.c, n, false);
	}
	charge(CHANGE, began);
}

static void accounts_change(const char *limits)
{
	double began = cpu_ms();

	people(USERS, limits, 500, INFINITE);
	charge(PEOPLE, began);
}

static void one_second(uint32_t jobs)
{
	double began = cpu_ms();

	tick(&W, 1);
	charge(TICK, began);
	if (W.now % 3 == 0)
		something_changes((uint32_t)(W.now / 3));
	for (uint32_t i = 0; i < jobs; i++) {
		one_ends();
		one_comes();
	}
	schedule(SCHED_MS);
	began = cpu_ms();
	core_outlook(W.c, W.now * 1000000);
	charge(LOOK, began);
}

static void tell(const char *when)
{
	uint64_t used = 0, all = 0;

	for (uint32_t i = 0; i < W.c->node_count; i++) {
		used += W.c->node[i]->cpus_alloc;
		all += W.c->node[i]->cpus;
	}
	printf("%s: %u jobs run, %u could, %.1f %% of the CPUs are in use\n%-20s %8s %10s %10s %10s\n", when, W.c->placer->holder_count,
	       sched_ready(W.c), 100. * (double)used / (double)all, "ms", "how many", "together", "each", "longest");
	for (struct cost *k = cost; k < cost + KINDS; k++) {
		if (k->count)
			printf("%-20s %8u %10.0f %10.2f %10.1f\n", k->name, k->count, k->sum, k->sum / k->count, k->longest);
		*k = (struct cost){ .name = k->name };
	}
}

int main(int argc, char **argv)
{
	uint32_t nodes = argc > 1 ? (uint32_t)atoi(argv[1]) : 2000, seconds = argc > 2 ? (uint32_t)atoi(argv[2]) : 60;
	const char *net = argc > 3 ? argv[3] : "flat", *limits = argc > 5 ? argv[5] : "cpu=20000";

	if (nodes < 200 || (strcmp(net, "flat") && strcmp(net, "tree") && strcmp(net, "blocks"))) {
		fprintf(stderr, "usage: bench_site [NODES [SECONDS [flat|tree|blocks [LINES [GRPTRES]]]]], with 200 nodes or more\n");
		return 2;
	}
	setvbuf(stdout, NULL, _IONBF, 0);
	site_begin(nodes, argc > 4 ? argv[4] : "", limits);
	if (strcmp(net, "flat"))
		network(W.c, strcmp(net, "tree") ? CONF_TOPO_BLOCK : CONF_TOPO_TREE);
	for (uint32_t i = 0; i < 5 * nodes; i++)
		one_comes();
	schedule(1e9);
	tell("filled");
	for (uint32_t i = 0; i < seconds; i++)
		one_second(1 + nodes / 1000);
	for (uint32_t i = 0; i < 3; i++)
		accounts_change(limits);
	tell("later");
	world_reserve(&W, "urgent", "ALL", NULL, RESV_MAINT | RESV_IGN_JOBS, W.now + 1800);
	for (uint32_t i = 0; i < 5; i++)
		one_second(1 + nodes / 1000);
	tell("half an hour before a maintenance");
	tick(&W, 1800);
	for (uint32_t i = 0; i < 5; i++)
		one_second(1 + nodes / 1000);
	tell("in the maintenance");
	tick(&W, 3600);
	schedule(1e9);
	tell("at its end");
	world_end(&W);
	return 0;
}
