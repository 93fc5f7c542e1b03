/* SPDX-License-Identifier: Apache-2.0
 *
 * Between steps.c, step_answer.c, step_cores.c, step_fill.c, step_gres.c, step_spread.c, ranks.c and layout.c. */
#ifndef SLURMCTLD_CORE_SCHED_STEP_I_H
#define SLURMCTLD_CORE_SCHED_STEP_I_H

#include "slurmctld/core/place/place.h"

struct job_step_create_request_msg;

/* Bits for step_try(); without any a step is placed as Slurm does. */
enum step_way {
	STEP_BY_TASKS = 1,              /* nodes count with the tasks that each can hold, not with their CPUs */
	STEP_ALONE = 2,                 /* as if the job had no other step */
	STEP_NO_MEMORY = 4,             /* as if memory were not counted */
	STEP_LARGEST = 8,               /* the nodes with the most CPUs for it, whoever's turn it is; tasks share none */
};
/* One attempt of step_place(). */
enum err step_try(struct core *c, const struct job *j, const struct job_step_create_request_msg *req, uint32_t way,
		  struct step *out, struct err_text *why);

/* A step request against its job.  Arrays are over the job's nodes. */
struct step_req {
	struct core *c;
	const struct job *job;
	struct job_alloc *alloc;
	const struct job_step_create_request_msg *msg;
	struct arena *mem;
	uint32_t flags;
	bool overlap, external, whole, overcommit, by_tasks, largest;
	bool cores_taken;       /* a chosen node has the CPUs, but other steps have the cores that --ntasks-per-core takes */
	uint32_t n;                     /* nodes of the job */
	uint32_t min_nodes, max_nodes, tasks, cpus, cpt;
	uint64_t mem_mb;                /* with MEM_PER_CPU; 0 all of the job's */
	bool mem_counts;
	uint32_t *usable;               /* CPUs */
	bool *avail, *idle, *picked;
	const uint32_t *rank;           /* job_node_ranks() */
	const uint32_t *order;          /* the job's nodes by rank */
	uint32_t from, next;            /* nodes are looked at from this place in that order on; the next step's */
	uint32_t job_blocked_nodes, job_blocked_cpus, mem_blocked_nodes, mem_blocked_cpus;
	struct gres_need *gres;         /* NULL: none */
	uint64_t *gres_given;           /* of each type, on the nodes before */
	uint32_t tasks_per_gpu;         /* 0: the GPUs do not follow from the tasks */
	uint32_t gpu_cpus;              /* --cpus-per-gpu, --mem-per-gpu; 0 not said */
	uint64_t gpu_mem_mb;
	uint64_t gpus;                  /* on the node that was given last */
	uint32_t gres_impossible;       /* nodes that can never give the gres */
	const struct bitset *near;      /* the only cores of the node to be picked now; NULL all */
	const struct bitset *spread;    /* nodes where another step runs on all cores (step_spread.c); NULL: not looked at yet */
	const uint32_t *list;           /* arbitrary: job node index per task */
	uint32_t list_count;
};

void layout_count(uint32_t dist, uint32_t plane, bool pack, uint32_t nodes,
		  const uint32_t *slots, uint32_t tasks, uint16_t *out);

/* Cores of the job on its node k; CPUs that one stands for. */
uint32_t step_core_cpus(const struct step_req *q, uint32_t k);
uint32_t step_cores_used(const struct step_req *q, uint32_t k);
/* Take cores for the tasks of node i of the step, which is node k of the job: those near the
 * devices that it has there first.  E_NODES_BUSY, E_TOO_MANY_REQUESTED_CPUS. */
enum err step_cores_pick(struct step_req *q, uint32_t k, uint32_t cpus, struct step *out,
			 uint32_t i);
/* ---- steps.c ---- */
/* How many of these CPUs on the job's node k the step can use under --threads-per-core. */
uint32_t step_threads_asked(const struct step_req *q, uint32_t k, uint32_t cpus);
/* CPUs of the job's node k that other steps keep from this one. */
uint32_t step_cpus_taken(const struct step_req *q, uint32_t k);
/* CPUs under the memory asked for; idle: were no other step there. */
uint32_t step_cpus_by_mem(const struct step_req *q, uint32_t k, uint32_t cpus, bool idle);
/* CPUs that a task takes of the job's node k: with so many tasks to a core, whole parts of one. */
uint32_t step_task_cpus(const struct step_req *q, uint32_t k, uint16_t per_core);
uint32_t step_count_nodes(const struct step_req *q, const bool *set);
/* ---- step_fill.c ---- */
/* Give the step its tasks, cores, memory and gres on the nodes of q->picked.  After an error `out` holds none of them. */
enum err step_fill(struct step_req *q, struct step *out);
/* ---- step_spread.c ---- */
/* Does another step run on all cores of the job's node k, also on those that it does not hold? */
bool step_meets_spread(struct step_req *q, uint32_t k);
/* ---- ranks.c ---- */
/* 0 to count - 1, by the ranks of those nodes of the job (NULL: its first) if `ranked`.  In scratch. */
uint32_t *step_node_order(const struct step_req *q, const uint32_t *share, uint32_t count, bool ranked);
/* Where the next step begins after one that ends at this place: in the next switch or block, if the job has another. */
uint32_t step_place_after(const struct step_req *q, uint32_t place);
/* ---- step_gres.c ---- */
/* What it asks for, in words of its own or its job's.  May change q->tasks and q->cpus. */
enum err step_gres_parse(struct step_req *q, struct err_text *why);
void step_gres_all(struct step_req *q);
/* CPUs usable on node k under the gres asked for; idle: with no other step there. */
uint32_t step_gres_limit(const struct step_req *q, uint32_t k, uint32_t cpus, bool idle);
/* Tasks that find their gres on node k, whatever its CPUs; UINT32_MAX: any number. */
uint32_t step_gres_tasks(const struct step_req *q, uint32_t k);
/* Of the nodes that may be used leave those that have what is asked for the whole step, and as
 * few as will do; all where they have not. */
void step_gres_nodes(struct step_req *q);
/* Fill out->gres for node i of the step, which is node k of the job.  E_NODES_BUSY: other steps
 * have it; E_INSUFFICIENT_GRES. */
enum err step_gres_give(struct step_req *q, struct step *out, uint32_t i, uint32_t k);
#endif
