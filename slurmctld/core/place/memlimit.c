/* SPDX-License-Identifier: Apache-2.0
 *
 * MaxMemPerNode and MaxMemPerCPU: whether a request keeps to them, and what
 * becomes of one that wants more per CPU.  It gets more CPUs instead. */
#include "slurmctld/core/place/place.h"
#include "slurmctld/core/place/task_cpus.h"
#include "wire/proto/job.h"

struct ask {
	uint64_t mem;
	uint32_t tasks, min_nodes, max_nodes, min_cpus, max_cpus;
	uint32_t cpt, per_node;         /* 0: not said */
	uint32_t pn_cpus;
	bool whole;
};

static uint32_t memlimit_roundup(uint64_t a, uint64_t b)
{
	return b ? (uint32_t)((a + b - 1) / b) : 0;
}

static uint32_t memlimit_max32(uint32_t a, uint32_t b)
{
	return a > b ? a : b;
}

/* Request and limit are both per CPU.  Who wants three times the limit for each
 * CPU gets three CPUs for each, with a third of the memory: the sum is the same. */
static void more_cpus(struct ask *a, uint64_t limit)
{
	uint64_t mem = a->mem & ~MEM_PER_CPU;
	uint32_t ratio = memlimit_roundup(mem, limit), cpt = memlimit_max32(a->cpt, 1);

	if (mem <= limit)
		return;
	a->cpt = cpt * ratio;
	a->mem = memlimit_roundup(mem, ratio) | MEM_PER_CPU;
	if (!a->tasks) {        /* without -n, --mincpus says how many CPUs the job gets on a node */
		a->pn_cpus = a->pn_cpus > cpt * memlimit_max32(a->per_node, 1) ? a->pn_cpus * ratio : a->cpt;
		return;
	}
	a->min_cpus = a->tasks * a->cpt;
	if (a->max_cpus && a->max_cpus < a->min_cpus)
		a->max_cpus = a->min_cpus;
}

/* Memory of a node under a limit per CPU: as many CPUs as it takes, and for no task fewer than it asked for.
 * most: MaxCPUsPerNode. */
static void cpus_for_node(struct ask *a, uint64_t mem, uint64_t limit, uint32_t most)
{
	uint32_t cpus = memlimit_roundup(mem, limit);

	if (a->pn_cpus >= cpus)
		return;
	a->pn_cpus = cpus;
	if (cpus > a->min_cpus) {
		a->min_cpus = cpus;
		if (a->max_cpus)
			a->max_cpus = memlimit_max32(cpus, a->max_cpus);
	}
	if (a->per_node) {
		a->cpt = memlimit_max32(a->cpt, memlimit_roundup(a->pn_cpus, a->per_node));
		a->pn_cpus = memlimit_max32(a->cpt * a->per_node, a->pn_cpus);
	} else if (a->tasks && a->min_nodes) {
		uint32_t each = memlimit_roundup((uint64_t)cpus * a->min_nodes, a->tasks);
		uint32_t together = each * a->tasks / a->min_nodes;     /* larger tasks may lie on more nodes */

		a->cpt = memlimit_max32(a->cpt, each);
		a->pn_cpus = memlimit_max32(a->cpt, together <= most ? together : cpus);
		a->min_cpus = memlimit_max32(a->min_cpus, a->pn_cpus);
	} else {
		a->cpt = memlimit_max32(a->pn_cpus, a->cpt);
	}
}

static uint32_t cpus_on_node(const struct part *p, const struct ask *a)
{
	uint32_t n = a->per_node ? a->per_node : 1;

	if (!p->max_share || a->whole)
		return p->node_cpus;    /* it may get the largest */
	if (a->tasks && a->max_nodes)
		n = memlimit_max32(n, memlimit_roundup(a->tasks, a->max_nodes));
	if (a->cpt)
		n *= a->cpt;
	return memlimit_max32(n, a->pn_cpus);
}

static bool memlimit_within(const struct core *c, const struct part *p, struct ask *a)
{
	uint64_t max = p->max_mem ? p->max_mem : c->conf->max_mem_mb, mem = a->mem;
	uint64_t limit = max & ~MEM_PER_CPU;

	if (!limit || max == NO_VAL64)
		return true;
	if (mem & max & MEM_PER_CPU) {
		more_cpus(a, limit);
		return true;
	}
	if (!mem) {
		uint32_t first = bitset_next(p->nodes, 0);

		if (first != UINT32_MAX)
			mem = c->node[first]->real_memory_mb - c->node[first]->mem_spec_limit_mb;
	}
	if (!((mem | max) & MEM_PER_CPU))
		return mem <= limit;
	if (mem & MEM_PER_CPU)
		return (mem & ~MEM_PER_CPU) * cpus_on_node(p, a) <= limit;
	cpus_for_node(a, mem, limit, p->max_cpus_per_node);
	return true;
}

bool mem_limit_desc(const struct core *c, const struct part *p, const struct job_desc_msg *d,
		    uint64_t mem, uint32_t tasks)
{
	struct ask a = {
		.mem = mem, .tasks = value_or(tasks, 0), .min_nodes = value_or(d->min_nodes, 0),
		.max_nodes = value_or(d->max_nodes, 0), .cpt = value_or16(d->cpus_per_task, 0),
		.per_node = value_or16(d->ntasks_per_node, 0),
		.pn_cpus = value_or16(d->pn_min_cpus, 0),
		.whole = !d->shared,
	};

	return memlimit_within(c, p, &a);
}

uint64_t mem_default(const struct core *c, const struct part *p)
{
	return p->def_mem & ~MEM_PER_CPU && p->def_mem != NO_VAL64 ? p->def_mem : c->conf->def_mem_mb;
}

/* The record has the default of the partition that stands in it. */
uint64_t mem_asked(const struct core *c, const struct part *p, const struct job *j)
{
	uint64_t mem = j->pn_min_memory;

	if (mem == NO_VAL64 || (!(j->bitflags & JOB_MEM_SET) && j->part && j->part != p))
		mem = mem_default(c, p);
	return mem == MEM_PER_CPU ? 0 : mem;
}

static void ask_of_job(const struct core *c, const struct part *p, const struct job *j, struct ask *a)
{
	*a = (struct ask){
		.mem = mem_asked(c, p, j), .tasks = value_or(j->num_tasks, 0),
		.min_nodes = value_or(j->min_nodes, 0), .max_nodes = value_or(j->max_nodes, 0),
		.min_cpus = value_or(j->min_cpus, 0), .max_cpus = value_or(j->max_cpus, 0),
		.cpt = value_or16(j->cpus_per_task, 0),
		.per_node = value_or16(j->rare->ntasks_per_node, 0),
		.pn_cpus = value_or16(j->pn_min_cpus, 0),
		.whole = !j->shared && j->rare->core_spec == NO_VAL16,  /* as in stock, --core-spec counts the CPUs asked for */
	};
}

static bool memory_goes_by_gpus(const struct core *c, const struct job *j)
{
	char buf[40];

	return !(j->bitflags & JOB_MEM_SET) && job_per_gpu(c, j, true, buf);
}

uint64_t mem_usual(const struct core *c, const struct job *j, bool single)
{
	uint64_t mem = mem_default(c, j->part);

	return mem == MEM_PER_CPU || (single && memory_goes_by_gpus(c, j)) ? 0 : mem;
}

/* A job whose memory goes by its GPUs has 0 in its record, which does not mean a whole node's.  As in Slurm it has no limit. */
bool mem_limit_job(const struct core *c, const struct part *p, const struct job *j)
{
	struct job there;
	struct ask a;

	ask_of_job(c, p, j, &a);
	if (memlimit_within(c, p, &a))
		return true;
	there = *j;
	there.part = c->part[p->index];
	return memory_goes_by_gpus(c, &there);
}

/* "cpu=2" of TresPerTask. */
static void tell_cpus(struct job *j, uint32_t cpt)
{
	if (j->bitflags & JOB_CPUS_SET)
		task_cpus_tell(j, cpt);
}

/* What the limit of that partition makes of the job.  False: it stays as it is. */
static bool ask_raised(const struct core *c, const struct part *p, const struct job *j, struct ask *a)
{
	struct ask was;

	ask_of_job(c, p, j, a);
	was = *a;
	if (!memlimit_within(c, p, a) || (a->mem == was.mem && a->pn_cpus == was.pn_cpus &&
				  a->cpt == was.cpt && a->min_cpus == was.min_cpus))
		return false;
	return a->cpt < NO_VAL16 && a->pn_cpus < NO_VAL16;      /* no node has so many: it is refused as it stands */
}

void mem_limit_request(const struct core *c, struct requirements *r)
{
	struct ask a;

	if (!ask_raised(c, r->part, r->job, &a) || memory_goes_by_gpus(c, r->job))
		return;
	r->cpus_raised = true;
	r->cpt = memlimit_max32(a.cpt, 1);
	r->pn_cpus = a.pn_cpus;
	r->min_cpus = memlimit_max32(r->min_cpus, a.min_cpus);
}

bool mem_limit_raises(const struct core *c, const struct part *p, const struct job *j)
{
	struct ask a;

	return ask_raised(c, p, j, &a) && !memory_goes_by_gpus(c, j);
}

void mem_limit_apply(const struct core *c, const struct part *p, struct job *j)
{
	uint32_t cpt = value_or16(j->cpus_per_task, 0);
	struct ask a;

	if (memory_goes_by_gpus(c, j)) {
		j->pn_min_memory = 0;   /* as users and srun see it: there is no other */
		return;
	}
	if (!ask_raised(c, p, j, &a))
		return;
	if (!j->rare->asked_cpus) {
		struct job_rare *r = job_rare(j);

		r->asked_mem = j->pn_min_memory;
		r->asked_cpus = j->min_cpus;
		r->asked_task_cpus = j->cpus_per_task;
		r->asked_node_cpus = j->pn_min_cpus;
	}
	j->pn_min_memory = a.mem;
	j->cpus_per_task = (uint16_t)a.cpt;
	j->pn_min_cpus = (uint16_t)a.pn_cpus;
	j->min_cpus = a.min_cpus;
	if (value_or(j->max_cpus, 0))
		j->max_cpus = a.max_cpus;
	if (a.cpt != cpt)
		tell_cpus(j, a.cpt);
}

uint32_t mem_limit_cpus_asked(const struct job *j)
{
	return j->rare->asked_cpus ? j->rare->asked_cpus : j->min_cpus;
}

bool mem_limit_undo(struct job *j)
{
	const struct job_rare *r = j->rare;

	if (!r->asked_cpus)
		return false;
	j->pn_min_memory = r->asked_mem;
	j->min_cpus = r->asked_cpus;
	j->cpus_per_task = r->asked_task_cpus;
	j->pn_min_cpus = r->asked_node_cpus;
	tell_cpus(j, value_or16(j->cpus_per_task, 1));
	job_rare(j)->asked_cpus = 0;
	return true;
}
