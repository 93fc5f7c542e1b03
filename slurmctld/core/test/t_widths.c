/* SPDX-License-Identifier: Apache-2.0
 *
 * What is shown of a waiting job's size: the nodes that it needs, and the gres that it has asked for. */
#include "slurmctld/core/test/network.h"

static struct world W;

static void begin(const char *more)
{
	char *conf = mem_printf("ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\nSlurmdTimeout=0\n"
		"SelectTypeParameters=CR_Core_Memory\nGresTypes=gpu,nic\nDefMemPerCPU=100\n%s"
		"NodeName=n[1-40] Sockets=2 CoresPerSocket=4 RealMemory=8000 Gres=gpu:4,nic:4\n"
		"PartitionName=all Nodes=ALL Default=YES\nPartitionName=thin Nodes=ALL MaxCPUsPerNode=2\n", more);

	world_begin(&W, conf);
	register_all(&W);
	free(conf);
}

/* A request that begins in an hour. */
static struct job_desc_msg *later(uint32_t tasks)
{
	struct job_desc_msg *d = desc(&W, true);

	d->min_nodes = NO_VAL;
	d->min_cpus = d->num_tasks = tasks;
	d->begin_time = W.now + 3600;
	return d;
}

static uint32_t width_of(uint32_t id)
{
	const struct job *j = job_find(W.c, id);

	return j && j->wait ? j->wait->width.nodes : 0;
}

static void follows_the_request(void)
{
	struct job_desc_msg *d;
	uint32_t by_gpus, by_memory, moved;

	begin("");
	d = later(4);
	d->tres_per_job = "gres/gpu:10";
	by_gpus = submit(&W, d);
	d = later(8);
	d->pn_min_memory = MEM_PER_CPU | 4000;
	by_memory = submit(&W, d);
	moved = submit(&W, later(10));
	sched(&W);
	ok(width_of(by_gpus) == 3, "ten GPUs need three nodes of four: %u", width_of(by_gpus));
	ok(width_of(by_memory) == 4, "eight tasks with half a node's memory need four: %u", width_of(by_memory));
	ok(width_of(moved) == 2, "ten tasks need two nodes of eight CPUs: %u", width_of(moved));
	d = update_desc(&W, moved);
	d->partition = "thin";
	rpc_as(&W, 0, REQUEST_UPDATE_JOB, d);
	sched(&W);
	ok(width_of(moved) == 5, "and five under MaxCPUsPerNode=2: %u", width_of(moved));
	world_restart(&W);
	sched(&W);
	ok(width_of(by_gpus) == 3 && width_of(by_memory) == 4 && width_of(moved) == 5, "a restart finds the same");
	world_end(&W);
}

static void long_queue_takes_seconds(void)
{
	uint32_t id[300], wrong = 0;

	begin("");
	for (uint32_t i = 0; i < 300; i++)
		id[i] = submit(&W, later(2 + i));
	sched(&W);
	ok(width_of(id[299]) && !width_of(id[0]), "of many different requests the newest come first");
	ok(core_next_time(W.c) <= W.now + 1, "the others are due in the next second");
	for (uint32_t second = 0; second < 10; second++)
		tick(&W, 1);
	for (uint32_t i = 0; i < 300; i++)
		wrong += width_of(id[i]) != (2 + i + 7) / 8;
	ok(!wrong && widths_due(W.c) == NEVER, "then all are known: %u wrong", wrong);
	world_end(&W);
}

static void large_cluster_sizes_fewer_at_once(void)
{
	uint32_t id[50], known = 0;

	begin("NodeName=m[1-8000] Sockets=2 CoresPerSocket=4 RealMemory=8000\n");
	for (uint32_t i = 0; i < 50; i++)
		id[i] = submit(&W, later(2 + i));
	sched(&W);
	for (uint32_t i = 0; i < 50; i++)
		known += width_of(id[i]) != 0;
	ok(known >= 10 && known <= 16, "each request takes a look at 8,000 nodes, so few are sized in one second: %u", known);
	for (uint32_t second = 0; second < 5; second++)
		tick(&W, 1);
	ok(width_of(id[0]) == 1 && widths_due(W.c) == NEVER, "the others follow");
	world_end(&W);
}

static void switches_wait_for_the_turn(void)
{
	struct job_desc_msg *d;
	uint32_t id;

	begin("PriorityType=priority/multifactor\nPriorityWeightJobSize=1000\nPriorityFlags=ACCRUE_ALWAYS\n");
	network(W.c, CONF_TOPO_TREE);
	d = later(16);
	d->req_switch = 1;
	id = submit(&W, d);
	sched(&W);
	tick(&W, 400);
	ok(width_of(id) == 2 && job_find(W.c, id)->wait->cpus == 16, "the size of a job with --switches is known");
	ok(!job_find(W.c, id)->wait->switches_since, "its wait for few switches has not begun before its begin time");
	world_end(&W);
}

static void gres_of_sockets(void)
{
	struct job_desc_msg *d;
	const struct job *j;
	const char *asked;

	begin("AccountingStorageTRES=gres/gpu,gres/nic\n");
	d = later(4);
	d->min_nodes = d->max_nodes = d->sockets_per_node = 2;
	d->tres_per_job = "gres/gpu:2";
	d->tres_per_socket = "gres/nic:1";
	j = job_find(W.c, submit(&W, d));
	asked = j ? job_str(j, JS_TRES_REQ) : "refused";
	ok(strstr(asked, "gres/gpu=2") && strstr(asked, "gres/nic=4"), "beside --gpus another gres counts for each socket: %s", asked);
	world_end(&W);
}

int main(void)
{
	follows_the_request();
	long_queue_takes_seconds();
	large_cluster_sizes_fewer_at_once();
	switches_wait_for_the_turn();
	gres_of_sockets();
	return tap_done();
}
