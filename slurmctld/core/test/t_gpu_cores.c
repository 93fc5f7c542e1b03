/* SPDX-License-Identifier: Apache-2.0
 *
 * RestrictedCoresPerGPU under random requests: a job has restricted cores only of its own GPUs, so one that wants no
 * more than a GPU and its cores starts wherever a GPU is free.  And who is taken starts on the idle cluster.
 *
 *   t_gpu_cores [SEED [JOBS]] */
#include "slurmctld/core/test/requests.h"

#define RUNNING_MOST 8
#define CORES_MOST 16

/* The cluster of requests.h, with so many restricted cores for each GPU. */
static void begin_restricted(const char *select, uint16_t each)
{
	begin(select, false, true);
	for (uint32_t i = 0; i < W.conf->node_count; i++)
		W.conf->nodes[i].restricted_cores_per_gpu = W.conf->nodes[i].gres ? each : 0;
	world_restart(&W);
	nodes_register(true);
}

static bool has_others_cores(const struct job *j)
{
	for (uint32_t i = 0; i < j->alloc->node_count; i++) {
		const struct job_share *s = &j->alloc->share[i];
		uint8_t gpu_of[CORES_MOST];
		uint64_t gpus = 0;

		gpu_cores(W.c, W.c->node[s->node], gpu_of);
		for (uint32_t t = 0; s->devs && t < W.c->gres_type_count; t++)
			gpus |= s->devs[t];
		for (uint32_t k = 0; k < s->cores; k++)
			if (bitset_test(j->alloc->cores, s->core_off + k) && gpu_of[k] != GPU_CORE_FREE && !(gpus >> gpu_of[k] & 1))
				return true;
	}
	return false;
}

/* (--ntasks-per-gpu has the last word on the number of tasks.) */
static bool lacks_cpus(const struct job *j, const struct job_desc_msg *d)
{
	return d->num_tasks != NO_VAL && d->ntasks_per_tres == NO_VAL16 && j->alloc->total_cpus < d->min_cpus;
}

static struct job_desc_msg on_node(const char *node, const char *gpus, uint32_t tasks)
{
	struct job_desc_msg d = *desc(&W, true);

	d.req_nodes = node;
	d.max_nodes = 1;
	d.min_cpus = d.num_tasks = tasks;
	d.bitflags |= JOB_NTASKS_SET;
	d.tres_per_job = gpus;
	d.pn_min_memory = 1;
	return d;
}

static bool starts(struct job_desc_msg d)
{
	const struct job *j = submit_and_look(d);
	bool runs = j && j->alloc;

	if (j)
		job_gone(j->id);
	return runs;
}

static bool gpu_is_stranded(const struct node *n, uint32_t each)
{
	uint64_t idle = 0;

	for (uint32_t t = 0; t < W.c->gres_type_count; t++)
		idle += n->gres[t].total - n->gres[t].used;
	return each && idle && n->mem_alloc_mb < n->real_memory_mb && !starts(on_node(n->name, "gres/gpu:1", each));
}

static void random_jobs(const char *select, uint16_t each, uint32_t slots, uint32_t jobs)
{
	uint32_t running[RUNNING_MOST] = { 0 }, started = 0, wrong = 0, stranded = 0;

	begin_restricted(select, each);
	while (jobs--) {
		uint32_t *slot = &running[rnd(slots)];
		const struct job *j;
		struct request q;

		draw(&q);
		j = next_job(slot, &q);
		started += *slot != 0;
		if (j && (*slot ? has_others_cores(j) || lacks_cpus(j, &q.d) : slots == 1 && j->reason != FAIL_BAD_CONSTRAINTS)) {
			printf("# %s: %s", q.words.s, *slot ? "wrong cores" : job_reason_text(j->reason));
			tell_load();
			wrong++;
		}
		if (j && !*slot)
			job_gone(j->id);
		stranded += gpu_is_stranded(W.c->node[rnd(NODES)], each);
		strbuf_fini(&q.words);
		if (jobs % 1000 == 999)         /* those that have ended make room under MaxJobCount */
			tick(&W, 3);
	}
	ok(started && !wrong && !stranded, "%s, %u cores a GPU, %u jobs at once: %u started, %u wrong, %u free GPUs without their cores",
	   select, each, slots, started, wrong, stranded);
	world_end(&W);
}

static void by_sockets(void)
{
	struct job_desc_msg d;

	begin_restricted("CR_Core_Memory", 1);
	d = on_node("n6", "gres/gpu:a:1,gres/gpu:b:1", 1);
	d.cores_per_socket = 8;
	ok(starts(d), "--cores-per-socket counts the cores of all free GPUs");
	d = on_node("n6", "gres/gpu:1", 4);
	d.ntasks_per_socket = 2;
	ok(starts(d), "--ntasks-per-socket finds cores behind the restricted ones");
	ok(starts(on_node("n6", "gres/gpu:1", 13)) && !submit_and_look(on_node("n6", "gres/gpu:1", 14)), "one GPU adds one core to the twelve for all");
	world_end(&W);
	begin_restricted("CR_Core_Memory", 2);
	d = on_node("n4,n5", "gres/gpu:4", 2);
	d.min_nodes = d.max_nodes = 2;
	d.cpus_per_task = d.pn_min_cpus = 5;
	d.min_cpus = 10;
	d.bitflags |= JOB_CPUS_SET;
	ok(starts(d), "--gpus leaves the second node as many as its task needs for its cores");
	world_end(&W);
	begin_restricted("CR_Socket_Memory", 1);
	ok(starts(on_node("n6", "gres/gpu:1", 1)), "CR_Socket: one GPU is enough for a socket that has two");
	world_end(&W);
}

/* With one GPU, n4 and n5 have five cores each: ten CPUs, but room for only two tasks that need two cores. */
static void own_cores(void)
{
	struct job_desc_msg d;
	const struct job *j;
	uint32_t room = 0;

	begin_restricted("CR_Core_Memory,CR_ONE_TASK_PER_CORE", 1);
	d = on_node(NULL, "gres/gpu:2", 4);
	d.exc_nodes = "n2,n6";
	d.min_nodes = d.max_nodes = NO_VAL;
	d.cpus_per_task = d.pn_min_cpus = 3;
	d.min_cpus = 12;
	d.bitflags |= JOB_CPUS_SET;
	j = submit_and_look(d);
	for (uint32_t i = 0; j && j->alloc && i < j->alloc->node_count; i++)
		room += bitset_count_range(j->alloc->cores, j->alloc->share[i].core_off, j->alloc->share[i].cores) / 2;
	ok(room == 4, "one task a core and -c3: the job has cores for %u of its 4 tasks", room);
	world_end(&W);
}

/* Each of 200 nodes has 8 cores for all, and 2 with each of its 4 GPUs. */
static void wide(void)
{
	static const struct { uint32_t nodes, tasks; const char *gpus; } job[] = {
		{ 100, 900, "gres/gpu:200" }, { 100, 1200, "gres/gpu:200" }, { NO_VAL, 1500, "gres/gpu:200" }, { NO_VAL, 2000, "gres/gpu:50" },
	};
	const struct record gpus[] = { { "gpu", NULL, 2, "0-7", CONF_GRES_FILE }, { "gpu", NULL, 2, "8-15", CONF_GRES_FILE } };

	world_begin(&W, "ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nGresTypes=gpu\nSelectTypeParameters=CR_Core\n"
		    "NodeName=n[1-200] Sockets=2 CoresPerSocket=8 Gres=gpu:4 RestrictedCoresPerGPU=2\nPartitionName=p Nodes=ALL Default=YES\n");
	for (uint32_t i = 0; i < W.c->node_count; i++)
		register_with(&W, W.c->node[i]->name, gpus, 2);
	for (size_t i = 0; i < sizeof job / sizeof *job; i++) {
		struct job_desc_msg d = on_node(NULL, job[i].gpus, job[i].tasks);
		const struct job *j;

		d.min_nodes = d.max_nodes = job[i].nodes;
		j = submit_and_look(d);
		ok(j && j->alloc && !has_others_cores(j) && !lacks_cpus(j, &d), "%u tasks with %s on many nodes", job[i].tasks, job[i].gpus);
		if (j) {
			job_gone(j->id);
			clean(&W, j->id);
		}
	}
	world_end(&W);
}

int main(int argc, char **argv)
{
	seed = argc > 1 ? (uint32_t)atoi(argv[1]) : 1;
	for (uint32_t i = 0; i < 12; i++)
		random_jobs(i & 2 ? "CR_CPU_Memory" : "CR_Core_Memory", (uint16_t)(i / 4), i & 1 ? 1 : RUNNING_MOST, argc > 2 ? (uint32_t)atoi(argv[2]) : 2000);
	by_sockets();
	own_cores();
	wide();
	return tap_done();
}
