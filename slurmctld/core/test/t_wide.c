/* SPDX-License-Identifier: Apache-2.0
 *
 * Jobs of many nodes on a cluster with gaps: they get the nodes that the rules say, which are followed here one node or
 * run at a time, and no request makes the controller take much memory. */
#include "slurmctld/core/place/place.h"
#include "slurmctld/core/test/devices.h"
#include "slurmctld/core/test/network.h"
#include "wire/proto/alloc.h"

#define NODES 2000
#define LIGHT 600               /* the first nodes have a lower weight */
#define SCRATCH_MOST_MB 16

static struct world W;
static bool free_[NODES + 1];

/* About a third of the nodes are drained. */
static void begin(const char *select, uint32_t seed)
{
	char *text = mem_printf("ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\n"
		"SelectTypeParameters=%s\nNodeName=n[1-%u] CPUs=4\nNodeName=n[%u-%u] CPUs=4 Weight=9\n"
		"PartitionName=p Nodes=ALL Default=YES\n", select, LIGHT, LIGHT + 1, NODES);

	world_begin(&W, text);
	W.rowless = true;
	register_all(&W);
	for (uint32_t i = 0; i < NODES; i++) {
		seed = seed * 1664525u + 1013904223u;
		free_[i] = (seed >> 8) % 3;
		if (!free_[i])
			node_move(W.c, W.c->node[i], W.c->node[i]->state | NODE_STATE_DRAIN);
	}
	sched_nodes_changed(W.c);
	free(text);
}

static struct job_desc_msg *of_nodes(uint32_t least, uint32_t most)
{
	struct job_desc_msg *d = desc(&W, true);

	d->min_nodes = d->min_cpus = least;
	d->max_nodes = most;
	d->num_tasks = NO_VAL;
	return d;
}

static const struct bitset *start(struct job_desc_msg *d)
{
	const struct job *j = job_find(W.c, submit(&W, d));

	sched(&W);
	return j && j->alloc ? j->alloc->nodes : NULL;
}

/* Take the smallest run among the nodes from..to that is enough, else the largest.  Returns how many are still wanted. */
static uint32_t by_runs(uint32_t from, uint32_t to, uint32_t want, struct bitset *taken)
{
	for (uint32_t best = 1, at = 0; want && best; ) {
		best = 0;
		for (uint32_t i = from, n; i < to; i += n + 1) {
			for (n = 0; i + n < to && free_[i + n] && !bitset_test(taken, i + n); )
				n++;
			if (best < want ? n > best : n >= want && n < best) {
				best = n;
				at = i;
			}
		}
		for (uint32_t k = 0; k < best && want; k++, want--)
			bitset_set(taken, at + k);
	}
	return want;
}

static void runs(uint32_t want)
{
	struct bitset *expected = bitset_new(NODES);
	const struct bitset *got;

	begin("CR_Core", want);
	by_runs(LIGHT, NODES, by_runs(0, LIGHT, want, expected), expected);
	got = start(of_nodes(want, want));
	ok(got && bitset_equal(got, expected), "%u nodes in runs", want);
	bitset_free(expected);
	world_end(&W);
}

static void least_loaded(void)
{
	struct bitset *expected = bitset_new(NODES);

	begin("CR_Core,CR_LLN", 1);
	for (uint32_t want = 7; want < 400; want += 120) {
		const struct bitset *got;

		bitset_clear_all(expected);
		for (uint32_t used = 0, n = 0; used < 4; used++)
			for (uint32_t i = 0; i < LIGHT; i++)
				if (free_[i] && W.c->node[i]->cpus_alloc == used && n++ < want)
					bitset_set(expected, i);
		got = start(of_nodes(want, want));
		ok(got && bitset_equal(got, expected), "the %u least loaded nodes", want);
	}
	bitset_free(expected);
	world_end(&W);
}

static void is_frugal(const char *what, bool done)
{
	size_t scratch = 0;

	for (const struct arena *a = &W.c->placer->mem; a; a = a->next)
		scratch += a->cap;
	ok(done && scratch >> 20 < SCRATCH_MOST_MB, "%s, with %zu MB of scratch space", what, scratch >> 20);
}

/* Start it, and count its nodes on each leaf.  Returns the leaves that have any. */
static uint32_t start_frugally(const char *what, struct job_desc_msg *d, uint32_t *on_leaf)
{
	const struct bitset *got = start(d);
	uint32_t leaves = 0;

	is_frugal(what, got != NULL);
	memset(on_leaf, 0, NODES / LEAF * sizeof(*on_leaf));
	for (uint32_t i = 0; got && i < NODES; i++)
		leaves += bitset_test(got, i) && !on_leaf[i / LEAF]++;
	world_end(&W);
	return leaves;
}

static uint32_t with_gpus(uint32_t nodes, const char *gpus, uint32_t minutes)
{
	struct job_desc_msg *d = of_nodes(nodes, nodes);
	uint32_t id;

	d->tres_per_job = gpus;
	d->time_limit = minutes;
	id = submit(&W, d);
	sched(&W);
	return id;
}

static void gpus(void)
{
	const struct record near[] = { { "gpu", NULL, 2, "0-31", CONF_GRES_FILE }, { "gpu", NULL, 2, "32-63", CONF_GRES_FILE } };
	struct job_step_create_request_msg *m;
	uint32_t id;

	world_begin(&W, "ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\nSelectTypeParameters=CR_Core\n"
		"GresTypes=gpu\nNodeName=n[1-2000] Sockets=2 CoresPerSocket=32 Gres=gpu:4\nPartitionName=p Nodes=ALL Default=YES\n");
	W.rowless = true;
	for (uint32_t i = 0; i < NODES; i++)
		register_with(&W, W.c->node[i]->name, near, 2);
	m = step_desc(&W, with_gpus(1000, "gres/gpu:4000", 100));
	m->min_nodes = m->max_nodes = m->num_tasks = m->cpu_count = 1000;
	rpc_as(&W, W.uid, REQUEST_JOB_STEP_CREATE, m);
	is_frugal("a step on 1000 nodes with GPUs near cores", reply(&W, RESPONSE_JOB_STEP_CREATE) != NULL);
	for (uint32_t i = 0; i < 250; i++)
		with_gpus(4, "gres/gpu:7", 10 + i);
	tick(&W, 10);
	id = with_gpus(1700, "gres/gpu:6800", 10);
	is_frugal("a plan for 6800 GPUs", job_find(W.c, id)->start_time > W.now);
	world_end(&W);
}

static void networks(void)
{
	uint32_t on_leaf[NODES / LEAF], sum = 0, broken = 0;
	struct job_desc_msg *d;

	begin("CR_Core", 1);
	network(W.c, CONF_TOPO_TREE);
	d = of_nodes(2, NODES);
	d->req_switch = 3;
	d->wait4switch = 300;
	ok(start_frugally("-N2-2000 --switches=3", d, on_leaf) == 3, "on three switches");
	begin("CR_Core", 1);
	network(W.c, CONF_TOPO_BLOCK);
	d = of_nodes(1000, 1000);
	d->segment_size = 4;
	start_frugally("-N1000 --segment=4", d, on_leaf);
	for (uint32_t i = 0; i < NODES / LEAF; i++) {
		sum += on_leaf[i];
		broken += on_leaf[i] % 4;
	}
	ok(sum == 1000 && !broken, "each segment in one block");
}

/* The credential has the addresses of any number of dynamic nodes; the environment has them while they fit. */
static void aliases(uint32_t nodes, bool fit)
{
	const struct batch_job_launch_msg *m = NULL;

	begin("CR_Core", 1);
	for (uint32_t i = 0; i < NODES; i++) {
		W.c->node[i]->state |= NODE_STATE_DYNAMIC_NORM;
		free(W.c->node[i]->hostname);
		W.c->node[i]->hostname = mem_printf("host%0120u", i);
	}
	start(of_nodes(nodes, nodes));
	for (uint32_t i = 0; i < W.out.count; i++)
		if (W.out.v[i].kind == EFF_NODES && W.out.v[i].type == REQUEST_BATCH_JOB_LAUNCH)
			m = W.out.v[i].body;
	ok(m && m->cred.cred.job_alias_list && streq(m->alias_list, fit ? m->cred.cred.job_alias_list : NULL),
	   "SLURM_NODE_ALIASES of %u dynamic nodes", nodes);
	world_end(&W);
}

int main(void)
{
	for (uint32_t want = 3; want < 1200; want += 61)
		runs(want);
	least_loaded();
	networks();
	gpus();
	aliases(10, true);
	aliases(1200, false);
	return tap_done();
}
