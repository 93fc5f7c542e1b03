/* SPDX-License-Identifier: Apache-2.0
 *
 * Why unlike jobs wait on a large cluster: a few nodes answer that for most, and the rare node is not overlooked. */
#include "slurmctld/core/place/place.h"
#include "slurmctld/core/sched/preempt.h"
#include "slurmctld/core/sched/sched.h"
#include "slurmctld/core/test/world.h"

#define NODES 4000
#define JOBS 500

static struct world W;

/* One node in the middle has much memory and a GPU.  All are reserved from an hour on. */
static void begin(void)
{
	world_begin(&W, "ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\nSlurmdTimeout=0\n"
		"SelectTypeParameters=CR_Core_Memory\nSchedulerType=sched/builtin\nNodeName=n[1-2000,2002-4000] CPUs=4 RealMemory=8000\n"
		"NodeName=n2001 CPUs=4 RealMemory=64000 Gres=gpu:1\nGresTypes=gpu\nPartitionName=p Nodes=ALL Default=YES\n");
	W.rowless = true;
	register_all(&W);
	world_reserve(&W, "r", "ALL", NULL, RESV_MAINT, W.now + 3600);
}

static const struct job *comes(uint32_t minutes, uint64_t mb)
{
	struct job_desc_msg *d = desc(&W, true);

	d->time_limit = minutes;
	d->pn_min_memory = mb;
	d->user_id = d->group_id = W.uid = 1001;
	return job_find(W.c, submit(&W, d));
}

static void drain(const char *name)
{
	struct node *n = node_find(W.c, name);

	node_move(W.c, n, n->state | NODE_STATE_DRAIN);
	sched_nodes_changed(W.c);
}

static bool waits_for(const struct job *j, const char *words)
{
	return j->reason == WAIT_NODE_NOT_AVAIL && job_str(j, JS_STATE_DESC) && strstr(job_str(j, JS_STATE_DESC), words);
}

static void too_long_for_now(void)
{
	const struct job *first, *rare;
	uint64_t work;

	begin();
	first = comes(120, 1000);
	for (uint32_t i = 1; i < JOBS; i++)
		comes(120 + i, 1000 + i);
	rare = comes(120, 50000);
	sched(&W);
	drain("n7");
	work = W.c->placer->work;
	sched(&W);
	work = W.c->placer->work - work;
	ok(work < JOBS * NODES / 10, "a pass before a maintenance does not look at all nodes for each job: %llu", (unsigned long long)work);
	ok(waits_for(first, "maintenance"), "they wait for the maintenance");
	ok(waits_for(rare, "maintenance"), "and so does a job that only one node can hold");
	world_end(&W);
}

static void rare_node_is_drained(void)
{
	const struct job *rare, *plain;

	begin();
	drain("n2001");
	rare = comes(10, 50000);
	plain = comes(10, 1000);
	sched(&W);
	ok(waits_for(rare, "n2001") && job_is_running(plain), "a job names the one node that can hold it when that is drained");
	world_end(&W);
}

static void many_need_the_drained_node(void)
{
	const struct job *large = NULL, *with_gpu = NULL;
	uint64_t work;

	begin();
	comes(10, 1000);
	drain("n2001");
	drain("n7");
	for (uint32_t i = 0; i < JOBS; i++) {
		struct job_desc_msg *d;

		large = comes(10, 50000 + i);
		d = desc(&W, true);
		d->pn_min_memory = 1000 + i;
		d->tres_per_node = "gres/gpu:1";
		with_gpu = job_find(W.c, submit(&W, d));
	}
	sched(&W);
	ok(waits_for(large, "n[7,2001]") && waits_for(with_gpu, "n[7,2001]"), "jobs that need the memory or the GPU of a drained node say so");
	work = W.c->placer->work;
	ok(sched_lacks_nodes(W.c, large) && sched_lacks_nodes(W.c, with_gpu) && W.c->placer->work - work < NODES / 10,
	   "to find that out they do not look at the other nodes");
	drain("n9");
	sched(&W);
	ok(waits_for(large, "n[7,9,2001]"), "the list follows the nodes");
	world_end(&W);
}

static void short_ones_behind_many(void)
{
	const struct job *last = NULL;

	begin();
	drain("n2001");
	for (uint32_t i = 0; i < JOBS; i++)
		comes(10, 50000 + i);
	for (uint32_t i = 0; i < 100; i++)
		last = comes(10, 1000);
	sched(&W);
	ok(job_is_running(last), "jobs that wait for a drained node do not use up the pass of those behind them");
	world_end(&W);
}

static const struct job *comes_for(uint32_t node, const char *part)
{
	struct job_desc_msg *d = desc(&W, true);

	d->req_nodes = W.c->node[node]->name;
	d->partition = part;
	d->min_cpus = d->cpus_per_task = 4;
	return job_find(W.c, submit(&W, d));
}

/* placer->trials counts the choices of victims, each of which looks at all nodes. */
static void a_job_for_each_node(void)
{
	const struct job *victim[2 * JOBS];
	uint32_t going = 0, trials;

	world_begin(&W, "ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\nSlurmdTimeout=0\n"
		"SchedulerType=sched/builtin\nPreemptType=preempt/partition_prio\nPreemptMode=CANCEL\nNodeName=n[1-4000] CPUs=4\n"
		"SelectTypeParameters=CR_Core\nPartitionName=low Nodes=ALL Default=YES\nPartitionName=high Nodes=ALL PriorityTier=2\n");
	W.rowless = true;
	register_all(&W);
	for (uint32_t i = 0; i < 2 * JOBS; i++)
		victim[i] = comes_for(i, "low");
	sched(&W);
	for (uint32_t i = 0; i < 2 * JOBS; i++)
		comes_for(i, "low");
	trials = W.c->placer->trials;
	sched(&W);
	ok(job_is_running(victim[2 * JOBS - 1]) && W.c->placer->trials == trials, "jobs that name nodes where nobody would give way seek no victims");
	for (uint32_t i = 0; i < 2 * JOBS; i++)
		comes_for(i, "high");
	trials = W.c->placer->trials;
	sched(&W);
	ok(W.c->placer->trials - trials < JOBS, "one pass seeks victims for some of a thousand that name their nodes");
	ok(sched_next_time(W.c) <= W.now + 1, "the next pass comes soon");
	for (uint32_t i = 0; i < 4; i++)
		sched(&W);
	for (uint32_t i = 0; i < 2 * JOBS; i++)
		going += preempt_is_going(victim[i]);
	ok(going == 2 * JOBS, "a few more go on with the others: %u", going);
	world_end(&W);
}

int main(void)
{
	too_long_for_now();
	rare_node_is_drained();
	many_need_the_drained_node();
	short_ones_behind_many();
	a_job_for_each_node();
	return tap_done();
}
