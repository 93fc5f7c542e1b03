/* SPDX-License-Identifier: Apache-2.0
 *
 * What one wide job costs, with each way to choose its nodes, and one wide step of it.  Not a test: prints
 * milliseconds of CPU, which should grow as the nodes do.
 *
 *   bench_wide [NODES [WORD]]      NODES: a multiple of 40; only the rows with that word */
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "compat-tests/bench/cpu_clock.h"
#include "slurmctld/core/test/devices.h"
#include "slurmctld/core/test/network.h"

static struct world W;
static uint32_t nodes;
static struct arena mem;

/* With "gaps" every other node is drained; with "uneven" three of four are smaller. */
static void cluster(const char *row)
{
	const struct record gpus[] = { { "gpu", NULL, 2, "0-3", CONF_GRES_FILE }, { "gpu", NULL, 2, "4-7", CONF_GRES_FILE } };

	world_begin(&W, arena_printf(&mem, "ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\n"
		"SelectTypeParameters=CR_Core%s\n%sGresTypes=gpu\nNodeName=DEFAULT Gres=gpu:4 Feature=f CoresPerSocket=4\n"
		"NodeName=n[1-%u] Sockets=4\nNodeName=n[%u-%u] Sockets=%u\nPartitionName=p Nodes=ALL Default=YES PriorityTier=2\n"
		"PartitionName=low Nodes=ALL\n", strstr(row, "LLN") ? ",CR_LLN" : "",
		strstr(row, "dragonfly") ? "TopologyParam=Dragonfly\n" : strstr(row, "Prolog") ? "PrologFlags=Contain\n" :
		strstr(row, "preempts") ? "PreemptType=preempt/partition_prio\nPreemptMode=CANCEL\n" : "",
		nodes / 4, nodes / 4 + 1, nodes, strstr(row, "uneven") ? 2 : 4));
	W.rowless = true;
	for (uint32_t i = 0; i < nodes; i++) {
		struct node *n = W.c->node[i];

		register_with(&W, n->name, gpus, 2);
		if (i % 2 && strstr(row, "gaps"))
			node_move(W.c, n, n->state | NODE_STATE_DRAIN);
	}
	if (strstr(row, "tree") || strstr(row, "block"))
		network(W.c, strstr(row, "tree") ? CONF_TOPO_TREE : CONF_TOPO_BLOCK);
	sched_nodes_changed(W.c);
}

/* Jobs of a lower tier have three GPUs of every node, and end one after the other. */
static void fill(void)
{
	for (uint32_t i = 0; i < nodes / 40; i++) {
		struct job_desc_msg *d = desc(&W, true);

		d->min_nodes = d->num_tasks = d->min_cpus = 40;
		d->partition = "low";
		d->tres_per_node = "gres/gpu:3";
		d->time_limit = 10 + i;
		submit(&W, d);
		sched(&W);
	}
	tick(&W, 10);
}

/* Submit a job for half of all nodes. */
static uint32_t job_of(const char *row)
{
	struct job_desc_msg *d = desc(&W, true);

	d->min_nodes = d->max_nodes = d->num_tasks = d->min_cpus = nodes / 2;
	d->bitflags = strstr(row, "--spread-job") ? SPREAD_JOB : 0;
	d->shared = strstr(row, "--exclusive=topo") ? JOB_SHARED_TOPO : strstr(row, "--exclusive") ? JOB_SHARED_NONE : NO_VAL16;
	d->segment_size = strstr(row, "--segment=2") ? 2 : NO_VAL16;
	d->contiguous = strstr(row, "--contiguous") != NULL;
	d->features = strstr(row, "-C") ? arena_printf(&mem, "f*%u", nodes / 4) : NULL;
	d->req_nodes = strstr(row, "-w") ? arena_printf(&mem, "n[1-%u]", nodes / 2) : NULL;
	d->tres_per_job = strstr(row, "--gpus") ? arena_printf(&mem, "gres/gpu:%u", 2 * nodes) : NULL;
	if (strstr(row, "sizes")) {
		d->min_nodes = d->min_cpus = 1;
		d->num_tasks = NO_VAL;
		d->max_nodes = nodes;
		d->job_size_str = arena_printf(&mem, "1-%u", nodes);
	}
	if (strstr(row, "--switches")) {
		d->num_tasks = NO_VAL;
		d->min_cpus = 2;
		d->min_nodes = 2;
		d->req_switch = 1;
		d->wait4switch = 300;
	}
	return submit(&W, d);
}

/* Ask for a step on all CPUs of the job.  Returns whether the step has begun. */
static bool step_of(const char *row, const struct job *j)
{
	struct job_step_create_request_msg *m = step_desc(&W, j->id);

	m->min_nodes = m->max_nodes = j->alloc->node_count;
	m->num_tasks = m->cpu_count = j->alloc->total_cpus;
	if (strstr(row, "no -n"))
		m->num_tasks = m->cpu_count = NO_VAL;
	if (strstr(row, "arbitrary")) {
		m->task_dist = DIST_ARBITRARY;
		m->node_list = job_str(j, JS_NODES);
	}
	rpc_as(&W, W.uid, REQUEST_JOB_STEP_CREATE, m);
	return reply(&W, RESPONSE_JOB_STEP_CREATE) != NULL;
}

static void prologs_end(const struct job *j)
{
	struct complete_prolog_msg m;

	wire_init(&complete_prolog_msg_desc, &m);
	m.step_id.job_id = j->id;
	for (uint32_t i = 0; j->alloc && j->alloc->prolog && i < j->alloc->node_count; i++) {
		m.node_name = W.c->node[j->alloc->share[i].node]->name;
		rpc_as(&W, 0, REQUEST_COMPLETE_PROLOG, &m);
	}
}

static long peak_mb(void)
{
	struct rusage used;

	return getrusage(RUSAGE_SELF, &used) ? 0 : used.ru_maxrss / 1024;
}

static void measure(const char *row)
{
	const struct job *j;
	double began, started, stepped;
	bool runs;
	long mb;

	cluster(row);
	if (strstr(row, "waits") || strstr(row, "preempts"))
		fill();
	mb = peak_mb();
	began = cpu_ms();
	j = job_find(W.c, job_of(row));
	if (!j)
		abort();
	sched(&W);
	prologs_end(j);
	started = cpu_ms();
	runs = j->alloc && step_of(row, j);
	stepped = cpu_ms();
	if (runs) {
		batch_complete(&W, j->id, 0);
		clean(&W, j->id);
	}
	printf("%-28s %8.0f %8.0f %8.0f %8ld%s\n", row, started - began, stepped - started, cpu_ms() - stepped, peak_mb() - mb,
	       runs ? "" : "  has not begun");
}

int main(int argc, char **argv)
{
	static const char *const rows[] = {
		"plain", "gaps", "--gpus", "gaps --gpus", "LLN", "--spread-job", "--contiguous", "-C", "-w", "tree", "tree --gpus",
		"tree --switches", "tree dragonfly", "block", "block --segment=2", "block --exclusive=topo",
		"gaps sizes", "gaps sizes --contiguous", "uneven --exclusive", "no -n", "arbitrary", "Prolog --gpus",
		"waits --gpus", "tree waits --gpus", "preempts --gpus",
	};

	nodes = argc > 1 ? (uint32_t)strtoul(argv[1], NULL, 10) : 4000;
	printf("%-28s %8s %8s %8s %8s\n", "ms", "job", "step", "end", "more MB");
	for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
		int status = 0;

		if (argc > 2 && !strstr(rows[i], argv[2]))
			continue;
		fflush(stdout);
		if (!fork()) {          /* each row has its own peak of memory */
			measure(rows[i]);
			return 0;
		}
		if (wait(&status) < 0 || status)
			printf("%-28s failed\n", rows[i]);
	}
	return 0;
}
