/* SPDX-License-Identifier: Apache-2.0
 *
 * Steps in jobs of every shape, which have started beside others and so have unequal shares of their nodes.
 * Jobs, load and steps are drawn at random.
 *
 *   t_sruns [SEED [JOBS]] */
#include "slurmctld/core/place/step_i.h"
#include "slurmctld/core/place/steps.h"
#include "slurmctld/core/test/requests.h"

enum law { PLAIN_STARTS, HAS_ASKED, NO_HANG, WAITS_ITS_TURN, ANY_NODES, LAWS };

static const char *const law_text[LAWS] = {
	"an srun with the options of its job does not start",
	"a step has less than it asked for",
	"a step waits though no other runs",
	"a step that would start alone is refused beside others",
	"a step that would start with -w does not without",
};
static uint32_t tried[LAWS], broken[LAWS];

/* The last two laws fail for a few steps in a million: not every choice of nodes is tried. */
#define ONE_IN 20000u

/* The options of an srun; 0 or NULL: not said. */
struct srun {
	uint32_t nodes, tasks, task_cpus, node_tasks, core_tasks, gpu_tasks, threads;
	const char *job_gpus, *node_gpus, *task_gpus, *socket_gpus, *gpu_cpus, *gpu_mem, *named;
	uint64_t mem;
	bool exact, overlap;
	char words[160], text[2][32];
};

static uint32_t said(uint16_t value)
{
	return value == NO_VAL16 || value == INFINITE16 ? 0 : value;
}

static uint32_t number_in(const char *text)
{
	return text ? (uint32_t)strtoul(strrchr(text, ':') + 1, NULL, 10) : 0;
}

/* What srun makes of its options. */
static struct job_step_create_request_msg *request_of(const struct srun *o, const struct job *j)
{
	static char of_step[64], of_task[64];
	struct job_step_create_request_msg *m = step_desc(&W, j->id);
	uint32_t tasks = o->tasks ? o->tasks : o->node_tasks ? o->node_tasks * o->nodes : o->task_cpus ? NO_VAL : o->nodes;
	uint32_t gpus = o->job_gpus ? number_in(o->job_gpus) : o->node_gpus ? o->nodes * number_in(o->node_gpus) :
		tasks * number_in(o->task_gpus);

	m->min_nodes = m->max_nodes = o->nodes;
	m->num_tasks = tasks;
	m->cpu_count = tasks == NO_VAL ? NO_VAL : o->task_cpus ? tasks * o->task_cpus : o->gpu_cpus ? gpus * number_in(o->gpu_cpus) : tasks;
	if (o->gpu_tasks && tasks < gpus * o->gpu_tasks) {
		m->num_tasks = gpus * o->gpu_tasks;
		m->cpu_count = m->num_tasks * (m->cpu_count / tasks) > m->cpu_count ? m->num_tasks * (m->cpu_count / tasks) : m->cpu_count;
	}
	snprintf(of_step, sizeof of_step, "cpu:%u%s%s", m->cpu_count, o->job_gpus ? "," : "", o->job_gpus ? o->job_gpus : "");
	snprintf(of_task, sizeof of_task, "%s%scpu:%u", o->task_gpus ? o->task_gpus : "", o->task_gpus ? "," : "", o->task_cpus);
	m->tres_per_step = of_step;
	m->tres_per_task = o->task_cpus ? of_task : o->task_gpus;
	m->tres_per_node = o->node_gpus;
	m->tres_per_socket = o->socket_gpus;
	m->cpus_per_tres = o->gpu_cpus;
	m->mem_per_tres = o->gpu_mem;
	m->node_list = o->named;
	m->pn_min_memory = o->mem;
	m->ntasks_per_tres = o->gpu_tasks ? (uint16_t)o->gpu_tasks : NO_VAL16;
	m->ntasks_per_core = o->core_tasks ? (uint16_t)o->core_tasks : INFINITE16;
	m->threads_per_core = o->threads ? (uint16_t)o->threads : NO_VAL16;
	m->plane_size = o->node_tasks ? (uint16_t)o->node_tasks : NO_VAL16;
	m->task_dist = m->num_tasks <= o->nodes ? DIST_CYCLIC : DIST_BLOCK;
	m->flags = (o->exact || o->task_cpus || o->gpu_cpus ? 0 : SSF_WHOLE) | (o->overlap ? SSF_OVERLAP_FORCE : 0);
	m->immediate = 1;
	return m;
}

/* An srun that has the options of its job, as one has that made the allocation itself. */
static void plain(struct srun *o, const struct job_desc_msg *d, const struct job *j)
{
	*o = (struct srun){
		.nodes = j->alloc->node_count, .tasks = d->num_tasks == NO_VAL ? 0 : d->num_tasks,
		.task_cpus = said(d->cpus_per_task) ? j->cpus_per_task : 0, .node_tasks = said(d->ntasks_per_node),
		.core_tasks = said(d->ntasks_per_core), .gpu_tasks = said(d->ntasks_per_tres), .threads = said(d->threads_per_core),
		.job_gpus = d->tres_per_job, .node_gpus = d->tres_per_node, .task_gpus = d->tres_per_task,
		.socket_gpus = d->tres_per_socket, .gpu_cpus = d->cpus_per_tres, .gpu_mem = d->mem_per_tres,
		.mem = j->bitflags & JOB_MEM_SET ? j->pn_min_memory : 0, .words = "srun",
	};
}

static uint32_t typed(struct srun *o, const char *name, uint32_t n)
{
	size_t len = strlen(o->words);

	snprintf(o->words + len, sizeof o->words - len, n ? " %s%u" : " %s", name, n);
	return n ? n : 1;
}

static const char *typed_gpus(struct srun *o, int place, const char *name, uint32_t n)
{
	snprintf(o->text[place], sizeof o->text[place], "gres/gpu:%u", typed(o, name, n));
	return o->text[place];
}

/* An srun with options of its own. */
static void draw_srun(struct srun *o, const struct job *j, bool has_gpus)
{
	*o = (struct srun){ .words = "srun" };
	o->nodes = typed(o, "-N", 1 + rnd(j->alloc->node_count));
	if (chance(85))
		o->tasks = typed(o, "-n", o->nodes + rnd(chance(50) ? 2 : 6));
	if (chance(35))
		o->task_cpus = typed(o, "-c", 1 + rnd(4));
	if (has_gpus && chance(75)) {
		uint32_t kind = rnd(o->tasks ? 3 : 2);

		if (kind == 0)
			o->job_gpus = typed_gpus(o, 0, "-G", o->nodes + rnd(3));
		else if (kind == 1)
			o->node_gpus = typed_gpus(o, 0, "--gpus-per-node=", 1 + rnd(2));
		else
			o->task_gpus = typed_gpus(o, 0, "--gpus-per-task=", 1 + rnd(2));
		if (!o->task_cpus && chance(25))
			o->gpu_cpus = typed_gpus(o, 1, "--cpus-per-gpu=", 1 + rnd(3));
		else if (chance(15))
			o->gpu_mem = typed_gpus(o, 1, "--mem-per-gpu=", 500 * (1 + rnd(4)));
	}
	if (!o->gpu_mem && chance(40))
		o->mem = chance(50) ? MEM_PER_CPU | typed(o, "--mem-per-cpu=", 250 * (1 + rnd(4))) : typed(o, "--mem=", 500 * (1 + rnd(4)));
	if (chance(60))
		o->exact = typed(o, "--exact", 0);
	if (chance(10))
		o->overlap = typed(o, "--overlap", 0);
	if (chance(10))
		o->threads = typed(o, "--threads-per-core=", 1);
	else if (chance(10))
		o->core_tasks = typed(o, "--ntasks-per-core=", 1);
	o->exact |= o->threads != 0;    /* srun implies that */
}

static uint32_t gpus_in(const uint64_t *units)
{
	uint64_t sum = 0;

	for (uint32_t t = 0; units && t < W.c->gres_type_count; t++)
		sum += units[t];
	return (uint32_t)sum;
}

static uint32_t cores_on(const struct job_share *s, const struct bitset *cores)
{
	uint32_t n = 0;

	for (uint32_t i = 0; i < s->cores; i++)
		n += bitset_test(cores, s->core_off + i);
	return n;
}

/* The cores that so many tasks need on a node by --threads-per-core=1 or --ntasks-per-core=1; 0 where neither says that.  As in
 * Slurm, a step makes do with the cores of its job if it takes these all, has a task for each core of the node, or more tasks than
 * the job has CPUs for there. */
static uint32_t cores_needed(const struct srun *o, const struct step *s, const struct job_share *share, uint32_t tasks)
{
	uint32_t each = o->task_cpus ? o->task_cpus : 1, threads = node_tpc(W.c->node[share->node]);

	if (s->whole || tasks == share->cores || tasks * each > share->cpus)
		return 0;
	return o->threads == 1 ? tasks * each : o->core_tasks == 1 ? tasks * ((each + threads - 1) / threads) : 0;
}

/* What the step lacks; NULL: nothing.  Without `strict` its tasks may share CPUs and their memory, as Slurm lets them on unequal nodes. */
static const char *lack_of(const struct srun *o, const struct job *j, const struct step *s, bool strict)
{
	uint32_t all = 0;

	for (uint32_t i = 0; i < s->node_count; i++) {
		const struct job_share *share = &j->alloc->share[alloc_find(j->alloc, s->node[i])];
		uint32_t gpus = s->gres ? gpus_in(s->gres[i]) : 0;
		uint32_t threads = cores_on(share, s->cores) * node_tpc(W.c->node[s->node[i]]);
		uint32_t cpus = threads < share->cpus ? threads : share->cpus;
		uint64_t mem = o->mem & MEM_PER_CPU ? (o->mem & ~MEM_PER_CPU) * s->tasks[i] : o->mem + gpus * number_in(o->gpu_mem);

		all += gpus;
		if (gpus < number_in(o->node_gpus) || gpus < s->tasks[i] * number_in(o->task_gpus))
			return "GPUs on a node";
		if (cores_on(share, s->cores) < cores_needed(o, s, share, s->tasks[i]))
			return "cores for its tasks";
		if (strict && cpus < s->tasks[i] * (o->task_cpus ? o->task_cpus : 1))
			return "CPUs for its tasks";
		if (strict && cpus < gpus * number_in(o->gpu_cpus))
			return "CPUs for its GPUs";
		if (strict && mem + (o->overlap || !mem ? 0 : share->step_mem_mb) > share->mem_mb)
			return "memory of the job";
		if (s->mem_mb[i] < (strict || !(o->mem & MEM_PER_CPU) ? mem : 0))
			return "memory";
	}
	return s->node_count != o->nodes ? "nodes" : all < number_in(o->job_gpus) ? "GPUs" : NULL;
}

static const struct request *request;
static struct strbuf running;           /* the steps of its job, as they were typed */

static void judge(enum law law, bool holds, const struct job *j, const struct srun *o, const char *remark)
{
	tried[law]++;
	if (holds || ++broken[law] > 4)
		return;
	printf("# %s: %s;%s %s: %s; the job has", law_text[law], request->words.s, running.s ? running.s : "", o->words, remark);
	for (uint32_t k = 0; k < j->alloc->node_count; k++) {
		const struct job_share *s = &j->alloc->share[k];

		printf(" n%u:%u/%u/%lluM", s->node + 1, s->cpus, gpus_in(s->gres), (unsigned long long)s->mem_mb);
	}
	printf("\n");
}

/* The answer to that srun now.  The step does not start. */
static enum err answer(const struct srun *o, const struct job *j)
{
	struct step *s = step_new(), *usual = step_new();
	enum err e = step_place(W.c, j, request_of(o, j), s, NULL);
	const char *lack = e ? NULL : lack_of(o, j, s, step_try(W.c, j, request_of(o, j), 0, usual, NULL));

	if (!e)
		judge(HAS_ASKED, !lack, j, o, lack);
	step_free(usual);
	step_free(s);
	return e;
}

/* Is there a choice of nodes for -w on which the step has all that it asked for? */
static bool starts_on_some(struct srun o, const struct job *j)
{
	bool starts = false;

	for (uint32_t some = 1; !starts && some < 1u << j->alloc->node_count; some++) {
		uint32_t set = 0;
		struct step *s;

		if (bits_count(some) != o.nodes)
			continue;
		for (uint32_t k = 0; k < j->alloc->node_count; k++)
			set |= (some >> k & 1) << j->alloc->share[k].node;
		o.named = nodes_of(set);
		s = step_new();
		starts = !step_place(W.c, j, request_of(&o, j), s, NULL) && !lack_of(&o, j, s, true);
		step_free(s);
	}
	return starts;
}

/* sbatch itself works out the nodes of -n with --ntasks-per-node, which draw() does not.
 * As in Slurm, --ntasks-per-gpu with --gpus-per-node brings CPUs for the least number of nodes.
 * A job with --ntasks-per-core may have too few cores for its tasks under CR_CPU, or beside --cpus-per-gpu. */
static bool is_odd(const struct job_desc_msg *d, const struct job *j)
{
	return d->num_tasks < j->alloc->node_count ||
	       (said(d->ntasks_per_tres) && d->tres_per_node && j->alloc->node_count > j->min_nodes) ||
	       (said(d->ntasks_per_core) && (d->cpus_per_tres || W.c->conf->selecttypeparameters & CR_CPU));
}

#define SRUNS 6

static void try_steps(const struct request *q, const struct job *j)
{
	struct srun o[SRUNS];
	enum err alone[SRUNS], e;

	request = q;
	plain(o, &q->d, j);
	e = answer(o, j);
	if (!is_odd(&q->d, j))
		judge(PLAIN_STARTS, !e, j, o, err_str(e));
	for (uint32_t i = 0; i < SRUNS; i++) {
		draw_srun(&o[i], j, *q->gpus);
		alone[i] = answer(&o[i], j);
		judge(NO_HANG, alone[i] != E_NODES_BUSY, j, &o[i], "");
		judge(ANY_NODES, !alone[i] || !starts_on_some(o[i], j), j, &o[i], err_str(alone[i]));
	}
	for (uint32_t i = 0; i < SRUNS; i++) {
		if (alone[i])
			continue;
		e = answer(&o[i], j);
		judge(WAITS_ITS_TURN, !e || e == E_NODES_BUSY, j, &o[i], err_str(e));
		if (e)
			continue;
		rpc_as(&W, W.uid, REQUEST_JOB_STEP_CREATE, request_of(&o[i], j));
		strbuf_printf(&running, " %s &", o[i].words);
	}
	strbuf_fini(&running);
}

#define LOAD 4

static void run(const char *select, bool near, uint32_t jobs)
{
	uint32_t id[LOAD] = { 0 };

	begin(select, false, near);
	while (jobs--) {
		uint32_t *place = &id[rnd(LOAD)];
		const struct job *j;
		struct request q;

		if (*place)
			job_gone(*place);
		draw(&q);
		*place = submit(&W, &q.d);
		sched(&W);
		j = job_find(W.c, *place);
		if (j && j->alloc && !is_exempt(&q.d))
			try_steps(&q, j);
		if (j && !j->alloc) {
			job_gone(*place);
			*place = 0;
		}
		strbuf_fini(&q.words);
		tick(&W, 1);
	}
	world_end(&W);
}

/* The node whose turn it is has the GPU, but one CPU for two tasks. */
static void larger_node(void)
{
	const struct srun o = { .nodes = 1, .tasks = 2, .job_gpus = "gres/gpu:1", .core_tasks = 1 };
	struct step *s = step_new();
	struct job_desc_msg *d;
	const struct job *j;

	begin("CR_Core_Memory", false, false);
	d = desc(&W, true);
	d->req_nodes = "n[2,4]";
	d->tres_per_node = "gres/gpu:1";
	d->min_nodes = d->max_nodes = 2;
	d->min_cpus = d->num_tasks = 2;
	j = job_find(W.c, submit(&W, d));
	sched(&W);
	ok(!step_place(W.c, j, request_of(&o, j), s, NULL) && streq(s->node_list, "n4"), "a step takes the node of its job that is large enough");
	step_free(s);
	world_end(&W);
}

int main(int argc, char **argv)
{
	uint32_t jobs = argc > 2 ? (uint32_t)strtoul(argv[2], NULL, 10) : 5000;

	seed = argc > 1 ? (uint32_t)strtoul(argv[1], NULL, 10) : 1;
	run("CR_Core_Memory", false, jobs);
	run("CR_Core_Memory", true, jobs);
	run("CR_CPU_Memory", false, jobs);
	run("CR_Core_Memory,CR_ONE_TASK_PER_CORE", true, jobs);
	larger_node();
	for (enum law law = 0; law < LAWS; law++)
		ok(law < WAITS_ITS_TURN ? !broken[law] : broken[law] <= tried[law] / ONE_IN, "%u of %u times %s", broken[law], tried[law], law_text[law]);
	return tap_done();
}
