/* SPDX-License-Identifier: Apache-2.0
 *
 * What a job has, counted from its cores and devices, against what its options ask for and its partition allows.  And a
 * job that was taken does not wait for resources on the idle cluster.  Sites, requests and loads are drawn at random.
 * What is left out here is as in Slurm, and stands in docs/limits.md.
 *
 *   t_granted [SEED [SITES]] */
#include "slurmctld/core/test/requests.h"

#define JOBS 200                        /* of a site */
#define RUNNING_MOST 6
#define SOCKETS_MOST 2
#define ANY(...) ((const char *const[]){ __VA_ARGS__ })[rnd(sizeof((const char *const[]){ __VA_ARGS__ }) / sizeof(char *))]

enum law { STARTS, NODE_COUNT, NODE_SET, TASKS, CORE_TASKS, SOCKET_TASKS, GPUS, GPU_CPUS, SOCKET_GPUS, BOUND, MEMORY, SYSTEM_CORES,
	   SOCKETS, NODE_LIMIT, SOCKET_LIMIT, SPARE_CPUS, SPARE_GPUS, LAWS };
static const char *const law_text[LAWS] = {
	"a start on the idle cluster", "its number of nodes", "-w and --contiguous", "CPUs for its tasks", "cores for its tasks",
	"sockets for its tasks", "its GPUs", "--cpus-per-gpu", "--gpus-per-socket", "enforce-binding", "its memory", "CoreSpecCount",
	"CR_Socket", "MaxCPUsPerNode", "MaxCPUsPerSocket", "no more CPUs", "no more GPUs",
};
static uint32_t looked[LAWS], broken[LAWS];
static char site[256];
static bool gpus_near, dense;

static void site_begin(void)
{
	const char *select = ANY("CR_Core_Memory", "CR_Core_Memory", "CR_CPU_Memory", "CR_Socket_Memory",
				 "CR_Core_Memory,CR_ONE_TASK_PER_CORE", "CR_Core_Memory,CR_CORE_DEFAULT_DIST_BLOCK", "CR_Core_Memory,CR_LLN");
	const char *node = ANY("TmpDisk=0", "TmpDisk=0", "CoreSpecCount=1", "MemSpecLimit=3000");
	const char *part = ANY("State=UP", "State=UP", "MaxCPUsPerNode=6", "MaxCPUsPerSocket=4", "DefCpuPerGPU=3", "DefMemPerGPU=6000");
	char *lines = mem_printf("%s\nNodeName=DEFAULT %s\nPartitionName=DEFAULT %s", select, node, part);

	gpus_near = chance(60);
	snprintf(site, sizeof site, "%s %s %s%s", select, node, part, gpus_near ? " near" : "");
	begin(lines, chance(50), gpus_near);
	free(lines);
}

/* Options that draw() does not have. */
static void draw_way(struct request *q)
{
	struct job_desc_msg *d = &q->d;

	if (chance(15))
		strbuf_printf(&q->words, " -w %s", d->req_nodes = ANY("n2", "n4", "n5", "n6"));
	switch (rnd(10)) {
	case 0:
		d->bitflags |= SPREAD_JOB;
		strbuf_add(&q->words, " --spread-job");
		break;
	case 1:
		d->contiguous = 1;
		strbuf_add(&q->words, " --contiguous");
		break;
	case 2:
		d->cores_per_socket = option(q, "--cores-per-socket=", 5);
		break;
	case 3:
		d->task_dist = DIST_PLANE;
		d->plane_size = option(q, "-m plane=", 3);
		break;
	case 4:
		d->bitflags |= USE_MIN_NODES;
		strbuf_add(&q->words, " --use-min-nodes");
		break;
	default:
		break;
	}
}

/* Options that seldom meet by chance, each of which keeps tasks apart or near their GPUs. */
static void draw_dense(struct request *q)
{
	struct job_desc_msg *d = &q->d;

	if (d->ntasks_per_core == NO_VAL16 && chance(30))
		d->ntasks_per_core = option(q, "--ntasks-per-core=", 1);
	if (d->ntasks_per_socket == NO_VAL16 && chance(20))
		d->ntasks_per_socket = option(q, "--ntasks-per-socket=", 4);
	if (*q->gpus && !(d->bitflags & GRES_ENFORCE_BIND) && chance(40)) {
		d->bitflags |= GRES_ENFORCE_BIND;
		strbuf_add(&q->words, " --gres-flags=enforce-binding");
	}
	if (d->task_dist != DIST_PLANE && chance(30)) {
		d->task_dist = DIST_BLOCK | DIST_BLOCK << 4;
		strbuf_add(&q->words, " -m block:block");
	}
	if (d->shared == NO_VAL16 && chance(15)) {
		d->shared = JOB_SHARED_NONE;
		strbuf_add(&q->words, " --exclusive");
	}
}

static void holds(enum law law, bool good, const struct request *q)
{
	looked[law]++;
	if (good)
		return;
	broken[law]++;
	printf("# %s: %s: %s", law_text[law], site, q->words.s);
	tell_load();
}

/* The number at the end of "gres/gpu:a:2"; 0 for NULL. */
static uint32_t count_of(const char *tres)
{
	return tres ? (uint32_t)atoi(strrchr(tres, ':') + 1) : 0;
}

/* What a job has of a node. */
struct had {
	uint32_t gpus, tasks;                   /* tasks: that find their CPUs and GPUs */
	uint32_t cores[SOCKETS_MOST], near[SOCKETS_MOST];
};

static struct had had_of(const struct job *j, const struct job_share *s, const struct job_desc_msg *d)
{
	const struct node *n = W.c->node[s->node];
	struct had h = { .tasks = s->cpus / value_or16(d->cpus_per_task, 1) };

	for (uint32_t k = 0; k < n->sockets; k++)
		h.cores[k] = bitset_count_range(j->alloc->cores, s->core_off + k * n->cores_per_socket, n->cores_per_socket);
	for (uint32_t t = 0; s->devs && t < W.c->gres_type_count; t++) {
		h.gpus += bits_count(s->devs[t]);
		h.near[0] += bits_count(s->devs[t] & 3);
		h.near[1] += bits_count(s->devs[t] & 12);
	}
	if (d->tres_per_task && h.tasks > h.gpus / count_of(d->tres_per_task))
		h.tasks = h.gpus / count_of(d->tres_per_task);
	return h;
}

static void node_holds(const struct job *j, const struct job_share *s, const struct had *h, const struct request *q)
{
	const struct job_desc_msg *d = &q->d;
	const struct node *n = W.c->node[s->node];
	uint32_t threads = d->threads_per_core == 1 ? 1 : node_tpc(n);
	bool whole = j->alloc->whole_node;

	holds(GPUS, h->gpus >= count_of(d->tres_per_node), q);
	if (d->cpus_per_tres && !whole && !d->tres_per_socket && d->ntasks_per_core == NO_VAL16)
		holds(GPU_CPUS, s->cpus >= h->gpus * count_of(d->cpus_per_tres), q);
	if (d->tres_per_socket)
		holds(SOCKET_GPUS, h->gpus >= count_of(d->tres_per_socket) * (h->cores[0] && h->cores[1] ? d->sockets_per_node : 1u), q);
	if (d->bitflags & GRES_ENFORCE_BIND && gpus_near)
		holds(BOUND, (h->cores[0] || !h->near[0]) && (h->cores[1] || !h->near[1]), q);
	if (d->pn_min_memory != NO_VAL64) {
		uint32_t cpus = s->cpus;

		/* With all the memory of a whole node, the CPUs that no task uses may be without any. */
		if (whole && s->mem_mb == node_memory(n))
			cpus = s->tasks * (d->cpus_per_task == NO_VAL16 ? 1u : d->cpus_per_task);
		holds(MEMORY, s->mem_mb >= (d->pn_min_memory & ~MEM_PER_CPU) * (d->pn_min_memory & MEM_PER_CPU ? cpus : 1), q);
	}
	holds(MEMORY, s->mem_mb >= (uint64_t)h->gpus * count_of(d->mem_per_tres) &&
	      ((whole && d->pn_min_memory == NO_VAL64) || n->mem_alloc_mb + n->mem_spec_limit_mb <= n->real_memory_mb), q);
	if (n->conf->core_spec_cnt)
		holds(SYSTEM_CORES, !bitset_test(j->alloc->cores, s->core_off + n->cores - 1), q);
	for (uint32_t k = 0; !whole && W.conf->selecttypeparameters & CR_SOCKET && k < n->sockets; k++)
		holds(SOCKETS, h->cores[k] % n->cores_per_socket == 0, q);
	if (whole || W.conf->selecttypeparameters & CR_SOCKET)
		return;
	if (j->part->max_cpus_per_node != INFINITE && d->ntasks_per_core == NO_VAL16 && !strstr(site, "ONE_TASK"))
		holds(NODE_LIMIT, s->cpus <= j->part->max_cpus_per_node, q);
	for (uint32_t k = 0; j->part->max_cpus_per_socket != INFINITE && k < n->sockets; k++)
		holds(SOCKET_LIMIT, h->cores[k] * threads <= j->part->max_cpus_per_socket, q);
}

static uint32_t larger(uint32_t a, uint32_t b)
{
	return a > b ? a : b;
}

/* The job keeps nothing from others that no option of it explains. */
static void job_is_modest(const struct job *j, uint32_t gpus, const struct request *q)
{
	const struct job_desc_msg *d = &q->d;
	uint32_t nodes = j->alloc->node_count, each = value_or16(d->cpus_per_task, 1), cpus = 0, by_nodes = 0;
	uint32_t of_node = larger(count_of(d->tres_per_node), d->tres_per_job != NULL);
	uint32_t tasks = larger(value_or(d->num_tasks, 1), nodes * value_or16(d->ntasks_per_node, 1));
	bool by_core = d->ntasks_per_core != NO_VAL16 || strstr(site, "ONE_TASK");
	bool by_gpus = gpus && (d->cpus_per_tres || strstr(site, "DefCpuPerGPU") || d->bitflags & GRES_ENFORCE_BIND);

	if (j->alloc->whole_node || d->tres_per_socket || d->ntasks_per_tres != NO_VAL16)
		return;
	holds(SPARE_GPUS, gpus <= larger(count_of(d->tres_per_job), nodes * of_node) + tasks * count_of(d->tres_per_task), q);
	for (const struct job_share *s = j->alloc->share; s < j->alloc->share + nodes; s++) {
		uint32_t threads = node_tpc(W.c->node[s->node]);

		cpus += by_core ? s->cpus / threads : s->cpus - (threads - 1);
		by_nodes += larger(s->tasks * each, value_or16(d->pn_min_cpus, 1));
	}
	if (!(W.conf->selecttypeparameters & CR_SOCKET) && !by_gpus)
		holds(SPARE_CPUS, cpus <= larger(tasks * each, by_nodes), q);
}

/* How many tasks fit the job's share of a node when a core takes at most per_core of them. */
static uint32_t tasks_by_cores(const struct had *h, const struct node *n, const struct job_desc_msg *d, uint32_t per_core)
{
	uint32_t threads = d->threads_per_core == 1 ? 1 : node_tpc(n), cores = h->cores[0] + h->cores[1];
	uint32_t tasks = per_core > 1 ? cores * per_core : cores / ((value_or16(d->cpus_per_task, 1) + threads - 1) / threads);

	return tasks < h->tasks ? tasks : h->tasks;
}

/* How many tasks fit the job's sockets of a node under --ntasks-per-socket.  As in Slurm, that limit is rounded up to whole cores. */
static uint32_t tasks_by_sockets(const struct had *h, const struct node *n, const struct job_desc_msg *d)
{
	uint32_t each = value_or16(d->cpus_per_task, 1), threads = node_tpc(n), cpus = 0;
	uint32_t most = (d->ntasks_per_socket * each + threads - 1) / threads * threads;

	for (uint32_t k = 0; k < n->sockets; k++)
		cpus += h->cores[k] ? most : 0;
	return cpus / each;
}

/* The options that say how close tasks may lie leave room for all of them. */
static void tasks_have_room(const struct job *j, uint32_t wanted, const struct request *q)
{
	const struct job_desc_msg *d = &q->d;
	bool with_gpus = *q->gpus && (d->cpus_per_tres || strstr(site, "DefCpuPerGPU"));
	uint32_t per_core = value_or16(d->ntasks_per_core, strstr(site, "ONE_TASK") != NULL), by_cores = 0, by_sockets = 0;

	for (const struct job_share *s = j->alloc->share; s < j->alloc->share + j->alloc->node_count; s++) {
		struct had h = had_of(j, s, d);
		const struct node *n = W.c->node[s->node];
		uint32_t most = tasks_by_sockets(&h, n, d);

		by_cores += tasks_by_cores(&h, n, d, per_core);
		by_sockets += most < h.tasks ? most : h.tasks;
	}
	if (per_core && !with_gpus && !(*q->gpus && W.conf->selecttypeparameters & CR_CPU))
		holds(CORE_TASKS, by_cores >= wanted, q);
	if (d->ntasks_per_socket != NO_VAL16 && !(with_gpus && d->ntasks_per_core != NO_VAL16))        /* its GPUs decide the cores */
		holds(SOCKET_TASKS, by_sockets >= wanted, q);
}

static void job_holds(const struct job *j, const struct request *q)
{
	const struct job_desc_msg *d = &q->d;
	uint32_t nodes = j->alloc->node_count, tasks = 0, gpus = 0;
	uint32_t wanted = value_or(d->num_tasks, nodes * value_or16(d->ntasks_per_node, 1));

	for (uint32_t i = 0; i < nodes; i++) {
		struct had h = had_of(j, &j->alloc->share[i], d);

		node_holds(j, &j->alloc->share[i], &h, q);
		tasks += h.tasks;
		gpus += h.gpus;
	}
	holds(GPUS, gpus >= count_of(d->tres_per_job), q);
	job_is_modest(j, gpus, q);
	holds(NODE_COUNT, nodes >= value_or(d->min_nodes, 1) && nodes <= d->max_nodes, q);
	if (d->req_nodes)
		holds(NODE_SET, bitset_test(j->alloc->nodes, node_find(W.c, d->req_nodes)->index), q);
	if (d->contiguous == 1)
		holds(NODE_SET, j->alloc->share[nodes - 1].node - j->alloc->share[0].node == nodes - 1, q);
	if (d->ntasks_per_tres != NO_VAL16)
		return;
	holds(TASKS, tasks >= wanted, q);
	tasks_have_room(j, wanted, q);
}

static void site_run(uint32_t slots)
{
	uint32_t running[RUNNING_MOST] = { 0 };

	site_begin();
	for (uint32_t i = 0; i < JOBS; i++) {
		uint32_t *slot = &running[rnd(slots)];
		const struct job *j;
		struct request q;

		draw(&q);
		draw_way(&q);
		if (dense)
			draw_dense(&q);
		j = next_job(slot, &q);
		if (j && slots == 1)
			holds(STARTS, j->alloc || j->reason != WAIT_RESOURCES, &q);
		if (j && j->alloc)
			job_holds(j, &q);
		else if (j)
			job_gone(j->id);
		strbuf_fini(&q.words);
	}
	world_end(&W);
}

int main(int argc, char **argv)
{
	seed = argc > 1 ? (uint32_t)atoi(argv[1]) : 1;
	for (int round = 0; round < 2; round++, dense = !dense)
		for (int sites = argc > 2 ? atoi(argv[2]) : 300; sites > 0; sites--)
			site_run(sites % 2 ? 1 : RUNNING_MOST);
	seed = 1425205550;      /* under enforce-binding, the last GPU of --gpus is free only on a socket without the job's cores */
	site_run(RUNNING_MOST);
	seed = 2080877016;      /* under MaxCPUsPerSocket a whole node has CPUs for more tasks than it has memory for */
	site_run(1);
	for (enum law law = 0; law < LAWS; law++)
		ok(looked[law] && !broken[law], "%s: wrong %u times in %u", law_text[law], broken[law], looked[law]);
	return tap_done();
}
