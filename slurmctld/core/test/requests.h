/* SPDX-License-Identifier: Apache-2.0
 *
 * A cluster of six unlike nodes, and requests for it that are drawn at random. */
#ifndef CORE_TEST_REQUESTS_H
#define CORE_TEST_REQUESTS_H

#include <signal.h>

#include "slurmctld/core/test/devices.h"
#include "wire/base/strbuf.h"
#include "wire/proto/step.h"

#define NODES 6

static const char conf_text[] =
	"ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\n"
	"SelectTypeParameters=%s\nGresTypes=gpu\nMinJobAge=2\nSlurmdTimeout=0\n"
	"NodeName=n1 Sockets=2 CoresPerSocket=4 RealMemory=8000 Weight=%u\n"
	"NodeName=n2 Sockets=1 CoresPerSocket=4 RealMemory=16000 Weight=%u Gres=gpu:a:2 Feature=f\n"
	"NodeName=n3 Sockets=2 CoresPerSocket=4 ThreadsPerCore=2 RealMemory=16000 Weight=%u\n"
	"NodeName=n[4-5] Sockets=2 CoresPerSocket=4 ThreadsPerCore=2 RealMemory=32000 Weight=%u Gres=gpu:a:4\n"
	"NodeName=n6 Sockets=2 CoresPerSocket=8 RealMemory=32000 Weight=%u Gres=gpu:a:2,gpu:b:2 Feature=f\n"
	"PartitionName=p Nodes=ALL Default=YES DefMemPerCPU=500\n";

/* For more partitions.  MinNodes is not among them: as in Slurm it raises the nodes of a job only at submission. */
[[maybe_unused]] static const char *const part_options[] = {
	"DefMemPerCPU=500", "DefMemPerNode=3000", "DefMemPerCPU=300 MaxMemPerCPU=1000", "DefMemPerCPU=200 DefCpuPerGPU=3",
	"DefMemPerCPU=100 DefMemPerGPU=2000", "DefMemPerCPU=200 MaxCPUsPerNode=6", "DefMemPerCPU=200 OverSubscribe=EXCLUSIVE",
	"DefMemPerCPU=200 MaxNodes=2", "DefMemPerCPU=200 MaxMemPerNode=8000",
	"DefMemPerCPU=200 MaxMemPerCPU=2000 DefCpuPerGPU=2 DefMemPerGPU=1000",
};
#define PART_OPTIONS (sizeof part_options / sizeof *part_options)

static struct world W;
static uint32_t seed;

static uint32_t rnd(uint32_t n)
{
	seed = seed * 1664525u + 1013904223u;
	return (seed >> 8) % n;
}

static bool chance(uint32_t percent)
{
	return rnd(100) < percent;
}

/* With `near`, gres.conf says which cores each GPU has. */
static void nodes_register(bool near)
{
	const uint32_t flags = CONF_GRES_FILE | CONF_GRES_TYPE;
	const struct record small[] = { { "gpu", "a", 2, near ? "0-3" : NULL, flags } };
	const struct record even[] = { small[0], { "gpu", "a", 2, near ? "4-7" : NULL, flags } };
	const struct record mixed[] = { { "gpu", "a", 2, near ? "0-7" : NULL, flags },
					{ "gpu", "b", 2, near ? "8-15" : NULL, flags } };

	register_node(&W, "n1", 5000, NULL, 0);
	register_with(&W, "n2", small, 1);
	register_node(&W, "n3", 5000, NULL, 0);
	register_with(&W, "n4", even, 2);
	register_with(&W, "n5", even, 2);
	register_with(&W, "n6", mixed, 2);
}

/* A cluster of six nodes. */
static void begin(const char *select, bool weights, bool near)
{
	char *text = mem_printf(conf_text, select, 1, 1 + weights, 1 + 2 * weights, 1 + 3 * weights, 1 + 4 * weights);

	world_begin(&W, text);
	W.rowless = true;
	nodes_register(near);
	free(text);
}

/* ---- requests ---------------------------------------------------------- */

/* A request as sbatch sends it, and the options that ask for it. */
struct request {
	struct job_desc_msg d;
	struct strbuf words;
	char gpus[32], with_gpu[32];
};

static uint16_t option(struct request *q, const char *name, uint32_t most)
{
	uint32_t n = 1 + rnd(most);

	strbuf_printf(&q->words, " %s%u", name, n);
	return (uint16_t)n;
}

static void draw_gpus(struct request *q)
{
	static const struct { const char *name, *type; uint32_t most; } kinds[] = {
		{ "--gpus=", "", 7 }, { "--gpus=a:", "a:", 5 }, { "--gpus-per-node=", "", 4 },
		{ "--gpus-per-node=b:", "b:", 2 }, { "--gpus-per-task=", "", 2 }, { "--gpus-per-socket=", "", 2 },
	};
	struct job_desc_msg *d = &q->d;
	const char **field[] = { &d->tres_per_job, &d->tres_per_node, &d->tres_per_task, &d->tres_per_socket };
	uint32_t k = rnd(6);

	snprintf(q->gpus, sizeof q->gpus, "gres/gpu:%s%u", kinds[k].type, option(q, kinds[k].name, kinds[k].most));
	*field[k < 4 ? k / 2 : k - 2] = q->gpus;
	if (d->tres_per_socket)
		d->sockets_per_node = option(q, "--sockets-per-node=", 2);
	if (d->cpus_per_task == NO_VAL16 && chance(25)) {
		snprintf(q->with_gpu, sizeof q->with_gpu, "gres/gpu:%u", option(q, "--cpus-per-gpu=", 5));
		d->cpus_per_tres = q->with_gpu;
	} else if (d->pn_min_memory == NO_VAL64 && chance(20)) {
		snprintf(q->with_gpu, sizeof q->with_gpu, "gres/gpu:%u", 1024u * option(q, "--mem-per-gpu=", 12));
		strbuf_add(&q->words, "G");
		d->mem_per_tres = q->with_gpu;
	}
	if (k < 4 && chance(12))
		d->ntasks_per_tres = option(q, "--ntasks-per-gpu=", 3);
	if (chance(12)) {
		d->bitflags |= GRES_ENFORCE_BIND;
		strbuf_add(&q->words, " --gres-flags=enforce-binding");
	}
}

static void draw_shape(struct request *q)
{
	struct job_desc_msg *d = &q->d;

	if (chance(40)) {
		d->min_nodes = d->max_nodes = option(q, "-N", 3);
		if (chance(40))
			strbuf_printf(&q->words, "-%u", d->max_nodes += 1 + rnd(2));
	}
	if (chance(60)) {
		uint32_t least = d->min_nodes == NO_VAL ? 1 : d->min_nodes;

		strbuf_printf(&q->words, " -n%u", d->num_tasks = least + rnd(10));
		d->bitflags |= JOB_NTASKS_SET;
	}
	if (chance(35)) {
		d->pn_min_cpus = d->cpus_per_task = option(q, "-c", 5);
		d->bitflags |= JOB_CPUS_SET;
	}
	switch (rnd(12)) {
	case 0:
	case 1:
		d->ntasks_per_node = option(q, "--ntasks-per-node=", 5);
		break;
	case 2:
		d->ntasks_per_socket = option(q, "--ntasks-per-socket=", 3);
		break;
	case 3:
		d->ntasks_per_core = option(q, "--ntasks-per-core=", 2);
		break;
	case 4:
		d->pn_min_cpus = option(q, "--mincpus=", 12);
		break;
	case 5:
		d->threads_per_core = option(q, "--threads-per-core=", 1);
		break;
	default:
		break;
	}
	d->min_cpus = d->num_tasks != NO_VAL ? d->num_tasks : d->min_nodes != NO_VAL ? d->min_nodes : 1;
	d->min_cpus *= d->cpus_per_task == NO_VAL16 ? 1 : d->cpus_per_task;
}

static inline void draw(struct request *q)
{
	struct job_desc_msg *d = &q->d;

	*q = (struct request){ .d = *desc(&W, true) };
	d->min_nodes = d->num_tasks = NO_VAL;
	d->cpus_per_task = NO_VAL16;
	d->time_limit = 60000;
	strbuf_add(&q->words, "sbatch");
	draw_shape(q);
	if (chance(25)) {
		bool each = chance(50);

		d->pn_min_memory = each ? MEM_PER_CPU | 1024u * option(q, "--mem-per-cpu=", 4) : 1024u * option(q, "--mem=", 12);
		strbuf_add(&q->words, "G");
	}
	if (chance(8)) {
		d->shared = JOB_SHARED_NONE;
		strbuf_add(&q->words, " --exclusive");
	}
	if (chance(60))
		draw_gpus(q);
}

static const char *nodes_of(uint32_t set)
{
	static char text[4 * NODES];
	size_t len = 0;

	for (uint32_t i = 0; i < NODES; i++)
		if (set >> i & 1)
			len += (size_t)snprintf(text + len, sizeof text - len, "%sn%u", len ? "," : "", i + 1);
	return text;
}

static inline void job_gone(uint32_t id)
{
	struct job *j = job_find(W.c, id);
	struct job_step_kill_msg m;

	wire_init(&job_step_kill_msg_desc, &m);
	m.step_id = (struct step_id_members){ .job_id = id, .step_id = NO_VAL, .step_het_comp = NO_VAL };
	m.signal = SIGKILL;
	rpc_as(&W, 0, REQUEST_CANCEL_JOB_STEP, &m);
	for (uint32_t i = 0; j->alloc && i < NODES; i++)
		epilog_complete(&W, id, nodes_of(1u << i));
}

/* Submits the request and lets the scheduler look.  Returns the job, or NULL when it was refused. */
static inline const struct job *submit_and_look(struct job_desc_msg d)
{
	const struct job *j = job_find(W.c, submit(&W, &d));

	sched(&W);
	return j;
}

/* Ends the job in *slot, and submits the request; *slot has its id if it starts.  Returns as submit_and_look(). */
static inline const struct job *next_job(uint32_t *slot, const struct request *q)
{
	const struct job *j;

	if (*slot)
		job_gone(*slot);
	j = submit_and_look(q->d);
	*slot = j && j->alloc ? j->id : 0;
	return j;
}

/* The nodes that a waiting job would start on, a bit for each. */
static inline uint32_t would_get(const struct job *j)
{
	struct placement pl;
	struct arena mem = { 0 };
	uint32_t reason, set = 0;

	if (sched_place(W.c, j, &mem, &pl, &reason, NULL) == E_OK)
		for (uint32_t i = 0; i < pl.node_count; i++)
			set |= 1u << pl.share[i].node;
	arena_fini(&mem);
	return set;
}

/* End a remark with the CPUs, GPUs and memory that each node has given out. */
static inline void tell_load(void)
{
	printf("; in use:");
	for (uint32_t i = 0; i < NODES; i++) {
		const struct node *n = W.c->node[i];
		uint64_t gpus = 0;

		for (uint32_t t = 0; t < W.c->gres_type_count; t++)
			gpus |= n->gres[t].devs_used;
		printf(" %u/%llx/%lluG", n->cpus_alloc, (unsigned long long)gpus, (unsigned long long)n->mem_alloc_mb >> 10);
	}
	printf("\n");
}

/* Laws about the choice of nodes have exceptions, about one in a thousand, where GPUs are tied to sockets, and
 * where -n and --ntasks-per-gpu contradict each other.  Such jobs are only the load of others. */
static inline bool is_exempt(const struct job_desc_msg *d)
{
	return d->tres_per_socket || d->bitflags & GRES_ENFORCE_BIND ||
		(d->ntasks_per_tres != NO_VAL16 && d->num_tasks != NO_VAL);
}

#endif
