/* SPDX-License-Identifier: Apache-2.0
 *
 * Not a test: does any setting or option cost more than others on a large, full cluster?  Four jobs for each node are
 * submitted and started, one more for each node has to wait, jobs end one by one, and at last all run out.  Then, on such a
 * cluster each time, one order is given for every job that runs.  Prints the processor time of each of these.
 *
 *   bench_full [KIND|all [NODES]]      without: the kinds */
#include <signal.h>

#include "compat-tests/bench/cluster.h"
#include "slurmctld/core/test/devices.h"
#include "slurmctld/core/test/network.h"
#include "wire/proto/step.h"

#define ENDS 100

typedef void options(struct job_desc_msg *d, uint32_t i);

static char word[64];

static const char *numbered(const char *before, uint32_t n)
{
	snprintf(word, sizeof(word), "%s%u", before, n);
	return word;
}

static void gpu(struct job_desc_msg *d, uint32_t i)
{
	*(i % 2 ? &d->tres_per_node : &d->tres_per_job) = "gres/gpu:1";
}

static void on_one_socket(struct job_desc_msg *d, uint32_t i)
{
	(void)i;
	d->cores_per_socket = 8;
}

/* Each socket has two of the node's GPUs. */
static void near_gpu(struct job_desc_msg *d, uint32_t i)
{
	static const struct record halves[] = { { "gpu", NULL, 2, "0-15", CONF_GRES_FILE }, { "gpu", NULL, 2, "16-31", CONF_GRES_FILE } };

	for (uint32_t n = 0; !i && n < W.c->node_count; n++)
		register_with(&W, W.c->node[n]->name, halves, 2);
	gpu(d, i);
	d->bitflags |= GRES_ENFORCE_BIND;
}

static void own_nodes(struct job_desc_msg *d, uint32_t i)
{
	(void)i;
	d->shared = JOB_SHARED_USER;
}

static void labelled(struct job_desc_msg *d, uint32_t i)
{
	d->mcs_label = numbered("label", i % 40);
}

static void named_node(struct job_desc_msg *d, uint32_t i)
{
	d->req_nodes = numbered("n", 1 + i % (W.c->node_count - 1));
}

static void not_a_node(struct job_desc_msg *d, uint32_t i)
{
	d->exc_nodes = numbered("n", 1 + i % 50);
}

static void features(struct job_desc_msg *d, uint32_t i)
{
	*(i % 2 ? &d->features : &d->prefer) = "a";
}

static void licensed(struct job_desc_msg *d, uint32_t i)
{
	d->licenses = i % 2 ? "mat:1" : "mat:2";
}

static void in_a_hurry(struct job_desc_msg *d, uint32_t i)
{
	d->time_min = 5;
	d->deadline = W.now + 86400 + i % 100 * 60;
}

static void single(struct job_desc_msg *d, uint32_t i)
{
	d->name = numbered("name", i);
	d->dependency = "singleton";
}

static void reserved(struct job_desc_msg *d, uint32_t i)
{
	if (!i)
		reserve("r", strcat(strcpy(word + 32, numbered("n[1-", W.c->node_count / 2)), "]"), W.now);
	d->reservation = i % 2 ? "r" : NULL;
	d->user_id = d->group_id = i % 2 ? 1000 : d->user_id;
}

static void maintenance(struct job_desc_msg *d, uint32_t i)
{
	if (!i)
		reserve("r", "ALL", W.now + 86400);
	(void)d;
}

static void limited(struct job_desc_msg *d, uint32_t i)
{
	if (!i)
		people(40, "cpu=10000000,node=1000000", 1000000, INFINITE);
	(void)d;
}

static void many_people(struct job_desc_msg *d, uint32_t i)
{
	if (!i)
		people(W.c->node_count, "cpu=32", 1000, INFINITE);
	d->user_id = d->group_id = 1000 + i % W.c->node_count;
}

static void many_reserved(struct job_desc_msg *d, uint32_t i)
{
	char name[32];

	for (uint32_t n = 1; !i && n <= 200; n++) {
		snprintf(name, sizeof(name), "r%u", n);
		reserve(name, numbered("n", n), W.now + (n % 2) * 3600);
	}
	(void)d;
}

static void chained(struct job_desc_msg *d, uint32_t i)
{
	d->dependency = i >= 4 * W.c->node_count ? numbered("afterany:", W.c->next_job_id - 4 * W.c->node_count) : NULL;
}

static void later(struct job_desc_msg *d, uint32_t i)
{
	d->begin_time = i >= 4 * W.c->node_count ? W.now + 20 + i % 80 : 0;
}

static void all_unlike(struct job_desc_msg *d, uint32_t i)
{
	d->min_cpus = d->cpus_per_task = (uint16_t)(5 + i * 2654435761u % 7);
	d->pn_min_memory = 4000 + i * 40503u % 16000;
}

static void shared(struct job_desc_msg *d, uint32_t i)
{
	(void)i;
	d->partition = "twice";
}

static void capped(struct job_desc_msg *d, uint32_t i)
{
	(void)i;
	d->partition = "capped";
}

static void both_parts(struct job_desc_msg *d, uint32_t i)
{
	d->partition = i % 2 ? "p,high" : "high";
}

/* A few of those who come late are more important. */
static void urgent(struct job_desc_msg *d, uint32_t i)
{
	d->partition = i >= 4 * W.c->node_count && i < 4 * W.c->node_count + 50 ? "high" : NULL;
}

static void wide(struct job_desc_msg *d, uint32_t i)
{
	if (i >= 4 * W.c->node_count && i % 100 == 0)
		d->min_nodes = d->num_tasks = W.c->node_count / 10;
}

static void several(struct job_desc_msg *d, uint32_t i)
{
	d->min_nodes = d->max_nodes = d->num_tasks = i % 8 ? 1 : 2 + i / 8 % 15;
}

static void in_tree(struct job_desc_msg *d, uint32_t i)
{
	if (!i)
		network(W.c, CONF_TOPO_TREE);
	several(d, i);
}

static void in_blocks(struct job_desc_msg *d, uint32_t i)
{
	if (!i)
		network(W.c, CONF_TOPO_BLOCK);
	several(d, i);
}

#define HIGH "PartitionName=high Nodes=ALL DefMemPerCPU=100 PriorityTier=2\n"
#define TIERS HIGH "PreemptType=preempt/partition_prio\n"
#define TWICE "PartitionName=twice Nodes=ALL DefMemPerCPU=100 OverSubscribe=FORCE:2\n"
#define LIMITS ACCOUNTS "AccountingStorageEnforce=limits,safe,qos\n"
#define FAIRSHARE "PriorityType=priority/multifactor\nPriorityWeightFairshare=1000\nPriorityWeightAge=1000\n"

static const struct kind {
	const char *name;
	options *options;
	const char *conf;
	uint32_t components;
} kinds[] = {
	{ "plain", NULL, "", 1 },
	{ "gpu", gpu, "", 1 },
	{ "sockets", on_one_socket, "", 1 },
	{ "near", near_gpu, "", 1 },
	{ "user", own_nodes, "", 1 },
	{ "mcs", labelled, "MCSPlugin=mcs/label\nMCSParameters=ondemand,select\n", 1 },
	{ "nodelist", named_node, "", 1 },
	{ "exclude", not_a_node, "", 1 },
	{ "features", features, "", 1 },
	{ "licenses", licensed, "Licenses=mat:1000000\n", 1 },
	{ "deadline", in_a_hurry, "", 1 },
	{ "singleton", single, "", 1 },
	{ "reserved", reserved, "", 1 },
	{ "maintenance", maintenance, "", 1 },
	{ "limits", limited, LIMITS, 1 },
	{ "fairshare", limited, LIMITS FAIRSHARE, 1 },
	{ "people", many_people, LIMITS FAIRSHARE, 1 },
	{ "reservations", many_reserved, "", 1 },
	{ "after", chained, "", 1 },
	{ "begin", later, "", 1 },
	{ "unlike", all_unlike, "", 1 },
	{ "power", NULL, "SuspendTime=30\nSuspendProgram=/bin/true\nResumeProgram=/bin/true\n", 1 },
	{ "prolog", NULL, "PrologFlags=Alloc\n", 1 },
	{ "shared", shared, TWICE, 1 },
	{ "gang", shared, TWICE "PreemptMode=GANG\n", 1 },
	{ "capped", capped, "PartitionName=capped Nodes=ALL DefMemPerCPU=100 MaxCPUsPerNode=24\n", 1 },
	{ "partitions", both_parts, HIGH, 1 },
	{ "cancel", urgent, TIERS "PreemptMode=CANCEL\n", 1 },
	{ "suspend", urgent, TIERS "PreemptMode=SUSPEND,GANG\n", 1 },
	{ "wide", wide, "", 1 },
	{ "several", several, "", 1 },
	{ "tree", in_tree, "", 1 },
	{ "blocks", in_blocks, "", 1 },
	{ "least-loaded", NULL, "SelectTypeParameters=CR_Core_Memory,CR_LLN\n", 1 },
	{ "components", NULL, "", 2 },
	{ "components-100", NULL, "", 100 },
	{ "components-limits", limited, LIMITS, 100 },
};

static void submit_some(const struct kind *k, uint32_t from, uint32_t to)
{
	struct job_desc_msg *d = mem_alloc(k->components * sizeof(*d));
	struct job_desc_list_msg all = { .cnt = (uint16_t)k->components, .tmp_msg = d };

	for (uint32_t i = from; i < to; i += k->components) {
		d[0] = *like(i);
		d->num_tasks = 1;
		d->min_cpus = d->cpus_per_task = 8;
		if (k->options)
			k->options(d, i);
		for (uint32_t n = 1; n < k->components; n++) {
			d[n] = d[0];
			d[n].script = NULL;
		}
		if (k->components == 1)
			send(d);
		else
			rpc_as(&W, d->user_id, REQUEST_SUBMIT_BATCH_HET_JOB, &all);
	}
	free(d);
}

/* No large cluster has all its nodes: the last one is drained. */
static void begin_kind(const struct kind *k, uint32_t nodes)
{
	begin(nodes, k->conf);
	drain(numbered("n", nodes));
}

/* Milliseconds since it was last asked. */
static double lap(void)
{
	static double last;
	double before = last;

	last = cpu_ms();
	return last - before;
}

/* ---- orders for each job that runs, or each node ----------------------- */

static void cancel(const struct job *j)
{
	struct job_step_kill_msg m;

	wire_init(&job_step_kill_msg_desc, &m);
	m.step_id.job_id = j->id;
	m.signal = SIGKILL;
	rpc_as(&W, 0, REQUEST_KILL_JOB, &m);
}

static void requeue(const struct job *j)
{
	struct job_requeue_msg m;

	wire_init(&job_requeue_msg_desc, &m);
	m.step_id.job_id = j->id;
	rpc_as(&W, 0, REQUEST_JOB_REQUEUE, &m);
}

static void suspend(const struct job *j)
{
	struct suspend_msg m;

	wire_init(&suspend_msg_desc, &m);
	m.step_id.job_id = j->id;
	rpc_as(&W, 0, REQUEST_SUSPEND, &m);
}

static void node_fails(const struct job *j)
{
	struct update_node_msg m;

	wire_init(&update_node_msg_desc, &m);
	m.node_names = W.c->node[j->alloc->share[0].node]->name;
	m.node_state = NODE_STATE_DOWN;
	m.reason = "power";
	rpc_as(&W, 0, REQUEST_UPDATE_NODE, &m);
}

static void node_reboots(const struct job *j)
{
	register_node(&W, W.c->node[j->alloc->share[0].node]->name, 1, NULL, 0);
}

static const struct storm {
	const char *name;
	void (*order)(const struct job *j);
} storms[] = { { "cancel", cancel }, { "requeue", requeue }, { "suspend", suspend }, { "down", node_fails }, { "reboot", node_reboots } };

/* The scheduler has its turn after every hundred. */
static void measure_storm(const struct kind *k, const struct storm *s, uint32_t nodes)
{
	uint32_t orders = 0, last;

	begin_kind(k, nodes);
	submit_some(k, 0, 5 * nodes);
	passes();
	tick(&W, 10);
	last = W.c->next_job_id - nodes;
	lap();
	for (uint32_t id = 1; id < last; id++) {
		const struct job *j = job_find(W.c, id);

		if (!j || !job_is_running(j))
			continue;
		s->order(j);
		if (++orders % 100 == 0)
			passes();
	}
	printf(" %8.0f", lap());
	world_end(&W);
}

static void measure(const struct kind *k, uint32_t nodes)
{
	begin_kind(k, nodes);
	lap();
	submit_some(k, 0, 4 * nodes);
	printf("%-18s %8.0f", k->name, lap());
	passes();
	printf(" %8.0f %8u", lap(), W.c->placer->holder_count);
	submit_some(k, 4 * nodes, 5 * nodes);
	tick(&W, 10);
	passes();
	printf(" %8.0f", lap());
	for (uint32_t i = 0; i < ENDS && W.c->placer->holders; i++) {
		end_job(W.c->placer->holders->job->id);
		tick(&W, 1);
		passes();
	}
	printf(" %8.1f", lap() / ENDS);
	run_out();
	printf(" %8.0f", lap());
	world_end(&W);
	for (size_t i = 0; i < sizeof(storms) / sizeof(*storms); i++)
		measure_storm(k, &storms[i], nodes);
	printf("\n");
}

int main(int argc, char **argv)
{
	setvbuf(stdout, NULL, _IONBF, 0);
	if (argc > 1) {
		printf("%-18s %8s %8s %8s %8s %8s %8s", "ms", "submit", "start", "(run)", "wait", "an end", "run out");
		for (size_t i = 0; i < sizeof(storms) / sizeof(*storms); i++)
			printf(" %8s", storms[i].name);
		printf("\n");
	}
	for (const struct kind *k = kinds; k < kinds + sizeof(kinds) / sizeof(*kinds); k++)
		if (argc < 2)
			printf("%s\n", k->name);
		else if (!strcmp(argv[1], "all") || !strcmp(argv[1], k->name))
			measure(k, argc > 2 ? (uint32_t)atoi(argv[2]) : 5000);
	return 0;
}
