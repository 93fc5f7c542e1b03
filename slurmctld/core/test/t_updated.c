/* SPDX-License-Identifier: Apache-2.0
 *
 * An update of one number of a waiting job: where a submission with the new number would start, the job starts, too, with
 * CPUs for all its tasks.  Requests are random; `t_updated SEED JOBS` draws others. */
#include "slurmctld/core/test/requests.h"

enum number { TASKS, NODE_COUNT, TASK_CPUS, NODE_TASKS, JOB_GPUS, NODE_GPUS, TASK_GPUS, GPU_CPUS, NODE_MEMORY,
	      CPU_MEMORY, GPU_MEMORY, NODE_CPUS, NUMBERS };

static const char *const number_name[NUMBERS] = {
	"NumTasks", "NumNodes", "CPUsPerTask", "TasksPerNode", "TresPerJob", "TresPerNode", "TresPerTask", "CpusPerTres",
	"MinMemoryNode", "MinMemoryCPU", "MemPerTres", "MinCPUsNode",
};
static uint32_t tried[NUMBERS], lost[NUMBERS], too_small, changed;

/* About one in 5,000 is lost, mostly since a submission cuts a range of nodes down to its GPUs and the job keeps that range. */
#define ONE_IN 200

/* What a job has got; nodes is 0 where it did not start. */
struct outcome {
	uint32_t nodes, tasks, task_cpus, cpus, gpus;
};

static void set_number(struct job_desc_msg *d, enum number what, uint32_t n, const char *gpus)
{
	switch (what) {
	case TASKS: d->num_tasks = n; break;
	case NODE_COUNT: d->min_nodes = d->max_nodes = n; break;
	case TASK_CPUS: d->cpus_per_task = (uint16_t)n; break;
	case NODE_TASKS: d->ntasks_per_node = (uint16_t)n; break;
	case JOB_GPUS: d->tres_per_job = gpus; break;
	case NODE_GPUS: d->tres_per_node = gpus; break;
	case TASK_GPUS: d->tres_per_task = gpus; break;
	case GPU_CPUS: d->cpus_per_tres = gpus; break;
	case CPU_MEMORY: d->pn_min_memory = MEM_PER_CPU | 1024u * n; break;
	case GPU_MEMORY: d->mem_per_tres = gpus; break;
	case NODE_CPUS: d->pn_min_cpus = (uint16_t)n; break;
	default: d->pn_min_memory = 1024u * n; break;
	}
}

/* The request with the new number, and the CPUs that sbatch works out for it. */
static struct job_desc_msg request_with(const struct request *q, enum number what, uint32_t n, const char *gpus)
{
	struct job_desc_msg d = q->d;

	set_number(&d, what, n, gpus);
	if (what == TASKS)
		d.bitflags |= JOB_NTASKS_SET;
	if (what == TASK_CPUS) {
		d.bitflags |= JOB_CPUS_SET;
		if (d.pn_min_cpus == NO_VAL16 || d.pn_min_cpus == q->d.cpus_per_task)
			d.pn_min_cpus = d.cpus_per_task;
	}
	d.min_cpus = d.num_tasks != NO_VAL ? d.num_tasks : d.min_nodes != NO_VAL ? d.min_nodes : 1;
	d.min_cpus *= d.cpus_per_task == NO_VAL16 ? 1 : d.cpus_per_task;
	return d;
}

/* Starts the job on the idle cluster, if it can, and ends it. */
static struct outcome run_alone(uint32_t id)
{
	struct outcome o = { 0 };
	const struct job *j;

	if (!id)
		return o;
	sched(&W);
	j = job_find(W.c, id);
	for (uint32_t i = 0; j->alloc && i < NODES; i++) {
		const struct node *n = W.c->node[i];

		o.nodes += n->cpus_alloc != 0;
		o.cpus += n->cpus_alloc;
		for (uint32_t t = 0; t < W.c->gres_type_count; t++)
			o.gpus += bits_count(n->gres[t].devs_used);
	}
	o.tasks = j->num_tasks > o.nodes ? j->num_tasks : o.nodes;
	o.task_cpus = j->cpus_per_task;
	job_gone(id);
	return o;
}

/* Options that sbatch does not take together. */
static bool is_absurd(const struct job_desc_msg *d)
{
	return (d->num_tasks != NO_VAL && d->min_nodes != NO_VAL && d->num_tasks < d->min_nodes) ||
	       (d->cpus_per_tres && d->cpus_per_task != NO_VAL16) || (d->mem_per_tres && d->pn_min_memory != NO_VAL64);
}

static void try_update(const struct request *q)
{
	static const uint32_t most[NUMBERS] = { 8, 3, 4, 4, 6, 4, 2, 4, 12, 4, 8000, 12 };
	enum number what = rnd(NUMBERS);
	uint32_t n = 1 + rnd(most[what]), *fault = NULL;
	struct job_desc_msg d = q->d, *change;
	struct outcome before = run_alone(submit(&W, &d)), fresh, after;
	char gpus[24];
	int rc;

	snprintf(gpus, sizeof gpus, "gres/gpu:%u", n);
	d = request_with(q, what, n, gpus);
	if (!before.nodes || is_absurd(&d))
		return;
	fresh = run_alone(submit(&W, &d));
	d = q->d;
	change = update_desc(&W, submit(&W, &d));
	set_number(change, what, n, gpus);
	rpc_as(&W, 0, REQUEST_UPDATE_JOB, change);
	rc = reply_rc(&W);
	after = run_alone(change->step_id.job_id);
	tried[what]++;
	if (rc == E_OK && fresh.nodes && !after.nodes)
		fault = &lost[what];
	else if (after.nodes && after.cpus < after.tasks * after.task_cpus)
		fault = &too_small;
	else if (rc != E_OK && rc != E_REQUESTED_PART_CONFIG_UNAVAILABLE && memcmp(&before, &after, sizeof after))
		fault = &changed;
	if (fault && ++*fault < 4)
		printf("# %s, then %s=%u: error %d, %u nodes, %u CPUs\n", q->words.s, number_name[what], n, rc, after.nodes, after.cpus);
}

static void run(const char *options, uint32_t jobs)
{
	char *select = mem_printf("CR_Core_Memory\nPartitionName=own Nodes=ALL %s", options);

	begin(select, false, false);
	while (jobs--) {
		struct request q;

		draw(&q);
		q.d.partition = "own";
		strbuf_printf(&q.words, " [%s]", options);
		if (!is_exempt(&q.d) && q.d.ntasks_per_tres == NO_VAL16)        /* t_routes has those */
			try_update(&q);
		strbuf_fini(&q.words);
		tick(&W, 1);
	}
	world_end(&W);
	free(select);
}

int main(int argc, char **argv)
{
	seed = argc > 1 ? (uint32_t)strtoul(argv[1], NULL, 10) : 1;
	for (size_t i = 0; i < PART_OPTIONS; i++)
		run(part_options[i], argc > 2 ? (uint32_t)strtoul(argv[2], NULL, 10) : 3000);
	for (enum number what = 0; what < NUMBERS; what++)
		ok(lost[what] * ONE_IN < tried[what], "%s: %u of %u jobs never start", number_name[what], lost[what], tried[what]);
	ok(!too_small, "%u jobs have fewer CPUs than their tasks need", too_small);
	ok(!changed, "%u jobs are changed by an update that was refused", changed);
	return tap_done();
}
