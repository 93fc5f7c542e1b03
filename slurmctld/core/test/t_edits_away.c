/* SPDX-License-Identifier: Apache-2.0
 *
 * slurm.conf is edited under jobs and reservations, mostly while slurmctld is away. */
#include "slurmctld/core/test/world.h"

#define SITE "ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\nSelectTypeParameters=CR_Core\n"
#define ONE_PART "PartitionName=all Nodes=ALL Default=YES\n"

static struct world W;

static void edit(const char *lines, bool restart)
{
	world_edit(&W, mem_printf(SITE "%s", lines), restart);
}

static uint32_t put_on(const char *nodes, uint32_t count, const char *partition)
{
	struct job_desc_msg *d = desc(&W, true);
	uint32_t id;

	d->req_nodes = nodes;
	d->min_nodes = d->num_tasks = d->min_cpus = count;
	d->partition = partition;
	id = submit(&W, d);
	sched(&W);
	return id;
}

static void other_cores(void)
{
	const struct job *j;
	uint32_t id;

	world_begin(&W, SITE "NodeName=n[1-3] CPUs=4\n" ONE_PART);
	register_all(&W);
	id = put_on("n[1-3]", 3, NULL);
	edit("NodeName=n1 CPUs=4\nNodeName=n2 CPUs=2\n" ONE_PART, true);
	ok(find_effect(&W, EFF_NODES, REQUEST_TERMINATE_JOB) && node_find(W.c, "n1")->comp_jobs && node_find(W.c, "n2")->comp_jobs,
	   "a job whose nodes were edited is ended on those that are left");
	clean(&W, id);
	j = job_find(W.c, id);
	ok(j->state == JOB_PENDING && !job_str(j, JS_NODES) && !node_find(W.c, "n1")->comp_jobs, "then it waits, and has none");
	world_end(&W);
}

/* The later job has lost its only node while it was completing, and the earlier one's end concerns it. */
static void completing_without_nodes(void)
{
	struct job_requeue_msg m;
	struct job *later;
	uint32_t first;
	char text[40];

	world_begin(&W, SITE "DependencyParameters=kill_invalid_depend\nJobRequeue=0\nNodeName=n[1-2] CPUs=4\n" ONE_PART);
	register_all(&W);
	first = put_on("n1", 1, NULL);
	later = job_find(W.c, put_on("n1", 1, NULL));
	later->requeue = 1;
	wire_init(&job_requeue_msg_desc, &m);
	m.step_id.job_id = later->id;
	(void)snprintf(text, sizeof(text), "afterok:%u", first);
	job_str_set(later, JS_DEPENDENCY, text);
	rpc_as(&W, 0, REQUEST_JOB_REQUEUE, &m);
	ok(job_is_completing(later), "a job is requeued");
	edit("DependencyParameters=kill_invalid_depend\nJobRequeue=0\nNodeName=n2 CPUs=4\n" ONE_PART, true);
	ok(state_of(&W, first) == JOB_NODE_FAIL && state_of(&W, m.step_id.job_id) == JOB_CANCELLED, "slurmctld starts without its node");
	world_end(&W);
}

static void partition_comes_back(void)
{
	uint32_t id;

	world_begin(&W, SITE "NodeName=n1 CPUs=1\nPartitionName=other Nodes=n1\n" ONE_PART);
	id = put_on(NULL, 1, "other");
	edit("NodeName=n1 CPUs=1\n" ONE_PART, true);
	edit("NodeName=n1 CPUs=1\nPartitionName=other Nodes=n1\n" ONE_PART, false);
	register_all(&W);
	sched(&W);
	ok(state_of(&W, id) == JOB_RUNNING, "a job whose partition was missing at a start runs when that is back");
	world_end(&W);
}

static void node_comes_back(void)
{
	world_begin(&W, SITE "NodeName=n[1-2] CPUs=1\n" ONE_PART);
	node_move(W.c, node_find(W.c, "n2"), NODE_STATE_IDLE | NODE_STATE_DRAIN);
	tick(&W, 1);
	edit("NodeName=n1 CPUs=1\n" ONE_PART, true);
	edit("NodeName=n[1-2] CPUs=1\n" ONE_PART, true);
	ok(!(node_find(W.c, "n2")->state & NODE_STATE_DRAIN), "a new node has nothing of an earlier one of its name");
	world_end(&W);
}

static void ids_run_out(void)
{
	uint32_t running = 0;

	world_begin(&W, SITE "FirstJobId=1\nMaxJobId=13\nNodeName=n1 CPUs=24\n" ONE_PART);
	for (int i = 0; i < 3; i++) {
		struct job_desc_msg *d = desc(&W, true);

		d->array_inx = "1-8";
		submit(&W, d);
	}
	register_all(&W);
	sched(&W);
	for (const struct job *j = W.c->job_first; j; j = j->next)
		running += job_is_running(j);
	ok(running == 24, "tasks that were taken start when MaxJobId has no more ids (%u)", running);
	world_end(&W);
}

int main(void)
{
	other_cores();
	completing_without_nodes();
	partition_comes_back();
	node_comes_back();
	ids_run_out();
	return tap_done();
}
