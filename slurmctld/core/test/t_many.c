/* SPDX-License-Identifier: Apache-2.0
 *
 * What is remembered or put together because there are thousands of nodes holds all the same. */
#include "slurmctld/core/place/place.h"
#include "slurmctld/core/state/tres.h"
#include "slurmctld/core/test/world.h"
#include "wire/proto/job.h"
#include "wire/proto/node.h"
#include "wire/proto/part.h"

#define NODES 300

static struct world w;

static void begin(const char *more)
{
	char *text = mem_printf("ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSlurmdTimeout=60\n"
				"NodeName=n[1-%u] CPUs=4 RealMemory=4000 Feature=old\n"
				"PartitionName=p Nodes=ALL Default=YES\n%s", NODES, more);

	world_begin(&w, text);
	free(text);
	register_all(&w);
}

/* A switch fails: its nodes fall silent one by one, and make one line. */
static void test_silence(void)
{
	uint32_t lines = 0;

	begin("");
	for (uint32_t i = 0; i < NODES; i++) {
		node_answer(&w, w.c->node[i]->name, REQUEST_PING, 0, E_COMMUNICATIONS_CONNECTION_ERROR, 0);
		lines += lines_with(&w, "not responding");
	}
	ok(!lines, "a node that falls silent is not named at once");
	ok(core_next_time(w.c) <= w.now + 2, "but soon");
	tick(&w, 2);
	ok(lines_with(&w, "Nodes n[1-300] not responding") == 1 && lines_with(&w, "not responding") == 1,
	   "all together");
	tick(&w, 2);
	ok(!lines_with(&w, "not responding"), "and once");
	for (int i = 0; i < 60 && !lines_with(&w, "setting DOWN"); i++)
		tick(&w, 1);
	ok(lines_with(&w, "Nodes n[1-300] not responding, setting DOWN") == 1 &&
	   lines_with(&w, "not responding") == 1, "the same when they go down");
	world_end(&w);
}

static uint32_t ask(const char *features, uint32_t nodes)
{
	struct job_desc_msg *d = desc(&w, true);

	d->features = features;
	d->min_nodes = d->min_cpus = d->num_tasks = nodes;
	return submit(&w, d);
}

/* That a request was possible a moment ago is of no use when nodes or partitions changed. */
static void test_possible(void)
{
	struct update_node_msg m;
	struct update_partition_msg p;

	begin("EnforcePartLimits=ALL\n");
	ok(ask("old", 2) && ask("old", 2), "nodes with a feature are there, twice asked for");
	wire_init(&update_node_msg_desc, &m);
	m.node_names = "n[1-300]";
	m.features = m.features_act = "new";
	m.node_state = m.weight = m.cpu_bind = m.resume_after = NO_VAL;
	rpc_as(&w, 0, REQUEST_UPDATE_NODE, &m);
	ok(reply_rc(&w) == E_OK, "they lose it");
	ok(!ask("old", 2), "the same request is refused");
	ok(ask("new", 2) != 0, "the other one is not");
	ok(ask(NULL, 200) != 0, "200 nodes are there");
	wire_init(&update_partition_msg_desc, &p);
	p.name = "p";
	p.nodes = "n[1-100]";
	rpc_as(&w, 0, REQUEST_UPDATE_PARTITION, &p);
	ok(reply_rc(&w) == E_OK, "the partition becomes smaller");
	ok(!ask(NULL, 200), "they are not any more");
	world_end(&w);
}

/* Nodes looked at for so many different requests. */
static uint64_t looks_for(uint32_t requests)
{
	uint64_t before = w.c->placer->work;

	for (uint32_t i = 0; i < requests; i++) {
		struct job_desc_msg *d = desc(&w, true);

		d->time_limit = 1 + i;
		submit(&w, d);
	}
	return w.c->placer->work - before;
}

/* Hundreds of requests that come again and again do not displace each other. */
static void test_possible_many(void)
{
	uint64_t first;

	begin("");
	first = looks_for(300);
	ok(first >= 300 * 16 && first < 300 * NODES / 4, "a few nodes are looked at for a new request");
	ok(looks_for(300) < first / 20, "and for hardly any that was there before");
	world_end(&w);
}

/* A partition keeps what its nodes are and have: the same as theirs, one by one. */
static bool part_is_counted(const struct part *p, const char *names)
{
	struct bitset *same = bitset_dup(p->nodes);
	uint64_t kept[64] = { 0 }, counted[64] = { 0 };

	tres_of_nodes(w.c, p->nodes, p, kept);
	tres_of_nodes(w.c, same, p, counted);
	bitset_free(same);
	return streq(p->node_names, names) && memcmp(kept, counted, sizeof(kept)) == 0;
}

static void test_partition(void)
{
	struct update_partition_msg p;

	begin("PartitionName=q Nodes=n300,n[2-9],n[1-2]\n");
	ok(part_is_counted(part_find(w.c, "p"), "n[1-300]"), "a partition knows its nodes");
	ok(part_is_counted(part_find(w.c, "q"), "n[1-9,300]"), "in their order");
	wire_init(&update_partition_msg_desc, &p);
	p.name = "p";
	p.nodes = "-n[11-300]";
	rpc_as(&w, 0, REQUEST_UPDATE_PARTITION, &p);
	ok(part_is_counted(part_find(w.c, "p"), "n[1-10]"), "and which it has lost");
	world_end(&w);
}

int main(void)
{
	test_silence();
	test_possible();
	test_possible_many();
	test_partition();
	return tap_done();
}
