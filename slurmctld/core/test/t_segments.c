/* SPDX-License-Identifier: Apache-2.0
 *
 * DefSegmentSize, and updates of a job's segments.  Each block has two nodes. */
#define LEAF 2
#include "slurmctld/core/test/network.h"

static struct world W;

static void site(enum conf_topo_kind kind)
{
	world_begin(&W, "ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\n"
		    "SelectTypeParameters=CR_Core\nDefSegmentSize=2\nNodeName=n[1-8] CPUs=1\n"
		    "PartitionName=usual Nodes=n[1-8] Default=YES\nPartitionName=whole Nodes=n[1-8] DefSegmentSize=0\n"
		    "PartitionName=single Nodes=n[1-8] DefSegmentSize=1\n");
	network(W.c, kind);
	register_all(&W);
}

static struct job *job_of(const char *partition, uint32_t nodes, uint16_t segment, bool held)
{
	struct job_desc_msg *d = desc(&W, true);
	uint32_t id;

	d->partition = partition;
	d->min_nodes = d->max_nodes = d->min_cpus = d->num_tasks = nodes;
	d->segment_size = segment;
	d->priority = held ? 0 : NO_VAL;
	id = submit(&W, d);
	sched(&W);
	return job_find(W.c, id);
}

static uint16_t size_of(const struct job *j)
{
	return job_segment_size(W.c, j, j->part);
}

static enum err update(const struct job *j, enum wire_version client, uint16_t segment, uint64_t flags)
{
	struct job_desc_msg *d = update_desc(&W, j->id);
	struct core_event ev = {
		.kind = EV_RPC, .conn = 7, .type = REQUEST_UPDATE_JOB, .body = d, .caller = { .uid = W.uid, .version = client },
	};

	d->segment_size = segment;
	d->bitflags = flags;
	step(&W, &ev);
	return reply_rc(&W);
}

static void part_default(const char *text, enum err expected)
{
	struct update_partition_msg m;

	part_unchanged(&m);
	m.name = "usual";
	m.job_defaults_str = text;
	rpc_as(&W, 0, REQUEST_UPDATE_PARTITION, &m);
	ok(reply_rc(&W) == expected, "JobDefaults=%s: %s", text, err_str(reply_rc(&W)));
}

static void defaults(void)
{
	struct job *runs, *waits;

	site(CONF_TOPO_BLOCK);
	ok(size_of(job_of("whole", 4, 0, true)) == 0, "a partition opts out");
	ok(size_of(job_of("single", 4, 0, true)) == 1, "a partition has its own size");
	ok(size_of(job_of("single", 4, 4, true)) == 4, "--segment comes first");
	ok(!job_of("usual", 3, 0, false), "a job that the size does not divide is refused");
	ok(job_is_running(job_of("usual", 1, 0, false)), "a smaller one runs");
	runs = job_of("usual", 4, 0, false);
	waits = job_of("usual", 4, 0, true);
	if (ok(job_is_running(runs), "a job of two segments runs"))
		ok(!bitset_test(runs->alloc->nodes, 1), "in whole blocks, not beside the busy node");
	part_default("DefSegmentSize=65534", E_INVALID_JOB_DEFAULTS);
	part_default("DefSegmentSize=4", E_OK);
	ok(size_of(runs) == 2 && size_of(waits) == 4, "only the job that waits follows a new default");
	job_requeue(W.c, runs, 0, 0, &W.out);
	clean(&W, runs->id);
	ok(size_of(runs) == 4, "a job that waits again follows it");
	world_end(&W);

	site(CONF_TOPO_TREE);
	runs = job_of("usual", 3, 0, false);
	ok(runs && job_is_running(runs) && size_of(runs) == 0, "a tree has no segments");
	world_end(&W);
}

static void updates(void)
{
	struct job *j, *runs;
	uint32_t id;

	site(CONF_TOPO_BLOCK);
	j = job_of("usual", 4, 0, true);
	runs = job_of("usual", 2, 0, false);
	ok(update(j, V26_05, 0, 0) == E_OK && size_of(j) == 2, "the 0 that an older client sends changes nothing");
	ok(update(runs, V26_05, 0, 0) == E_OK, "nor does it keep him from a job that runs");
	ok(update(runs, V26_11, 1, 0) == E_JOB_NOT_PENDING, "a job that runs keeps its segments");
	ok(update(j, V26_11, 3, 0) == E_INVALID_NODE_COUNT && size_of(j) == 2, "a size has to divide the nodes");
	ok(update(j, V26_11, 1, SPREAD_SEGMENTS) == E_OK && size_of(j) == 1 && j->bitflags & SPREAD_SEGMENTS, "size and flag are set");
	ok(update(j, V26_11, NO_VAL16, RESET_SPREAD_SEGMENTS | CONSOLIDATE_SEGMENTS) == E_OK && size_of(j) == 1 &&
	   (j->bitflags & (SPREAD_SEGMENTS | CONSOLIDATE_SEGMENTS)) == CONSOLIDATE_SEGMENTS, "one flag goes, the other comes");
	ok(update(j, V26_11, NO_VAL16, SPREAD_SEGMENTS | RESET_SPREAD_SEGMENTS) == E_NOT_SUPPORTED, "not both at once");
	ok(update(j, V26_11, 0, 0) == E_OK && size_of(j) == 0, "SegmentSize=0 exempts from the default");
	id = j->id;
	world_restart(&W);
	ok(size_of(job_find(W.c, id)) == 0, "also after a restart");
	world_end(&W);
}

int main(void)
{
	defaults();
	updates();
	return tap_done();
}
