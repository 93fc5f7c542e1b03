/* SPDX-License-Identifier: Apache-2.0
 *
 * What a step gets on the nodes that steps.c has chosen: tasks, cores, memory and gres. */
#include <stdlib.h>

#include "wire/base/hostlist.h"
#include "conf/names.h"
#include "slurmctld/core/place/step_i.h"
#include "slurmctld/core/place/steps.h"
#include "slurmctld/core/place/task_cpus.h"
#include "slurmctld/core/state/job_texts.h"
#include "wire/proto/step.h"

static void fill_nodes(struct step_req *q, struct step *out, uint32_t *share)
{
	const char **names = arena_alloc(q->mem, (q->n + 1) * sizeof(*names));
	uint32_t n = 0;

	out->node_count = step_count_nodes(q, q->picked);
	out->node = mem_zalloc((out->node_count + 1) * sizeof(uint32_t));
	for (uint32_t k = 0; k < q->n; k++) {
		if (!q->picked[k])
			continue;
		share[n] = k;
		out->node[n] = q->alloc->share[k].node;
		names[n] = q->c->node[out->node[n]]->name;
		n++;
	}
	out->node_list = hostlist_compress(names, n);
}

/* Arbitrary: the list says where each task goes. */
static enum err tasks_by_list(struct step_req *q, struct step *out, const uint32_t *share)
{
	uint32_t *count = arena_zalloc(q->mem, q->n * sizeof(*count));
	uint32_t **next = arena_zalloc(q->mem, q->n * sizeof(*next));   /* both by node of the job */

	if (q->list_count < out->num_tasks)
		return E_BAD_TASK_COUNT;
	for (uint32_t t = 0; t < out->num_tasks; t++)
		count[q->list[t]]++;
	for (uint32_t i = 0; i < out->node_count; i++) {
		if (!count[share[i]] || count[share[i]] > UINT16_MAX)
			return E_BAD_TASK_COUNT;
		out->tasks[i] = (uint16_t)count[share[i]];
		next[share[i]] = out->tids[i] = mem_alloc(out->tasks[i] * sizeof(uint32_t));
	}
	for (uint32_t t = 0; t < out->num_tasks; t++)
		if (next[q->list[t]])
			*next[q->list[t]]++ = t;
	return E_OK;
}

/* --ntasks-per-node holds where that leaves room for all tasks.  Else, as in Slurm, a node with CPUs for them may have
 * that number times -c. */
static void slots_limit(uint32_t *slots, const struct step *s, uint32_t per_node, uint32_t cpt)
{
	uint64_t room = 0, most = per_node;

	for (uint32_t i = 0; i < s->node_count; i++)
		room += slots[i] < most ? slots[i] : most;
	if (room < s->num_tasks && cpt)
		most *= cpt;
	for (uint32_t i = 0; i < s->node_count; i++)
		slots[i] = slots[i] < most ? slots[i] : (uint32_t)most;
}

/* Tasks that overcommit are laid out by CPUs, too.  Where that gives a node more than it has gres for, and the gres of all
 * nodes are enough, these become the slots.  False: the layout stays. */
static bool slots_by_gres(const struct step_req *q, const struct step *s, const uint32_t *share, const uint32_t *order,
			  const uint16_t *tasks, uint32_t *slots, uint32_t per_node)
{
	uint64_t room = 0;
	bool lacks = false;

	for (uint32_t i = 0; i < s->node_count; i++) {
		slots[i] = step_gres_tasks(q, share[order[i]]);
		lacks |= slots[i] < tasks[i];
		slots[i] = slots[i] < per_node ? slots[i] : per_node;
		room += slots[i];
	}
	return lacks && room >= s->num_tasks;
}

static enum err fill_tasks(struct step_req *q, struct step *out, const uint32_t *share)
{
	uint32_t *slots = arena_zalloc(q->mem, (out->node_count + 1) * sizeof(*slots)), **tids;
	uint32_t plane = q->msg->plane_size == NO_VAL16 ? 0 : q->msg->plane_size;
	/* 22.05 does not say it again for a step */
	uint16_t per_core = requirements_set16(q->msg->ntasks_per_core) ? q->msg->ntasks_per_core :
		q->job->rare->ntasks_per_core;
	bool is_plane = (out->task_dist & DIST_NODE_MASK) == DIST_PLANE;
	bool pack = q->c->conf->selecttypeparameters & CONF_SELECT_PACK_NODES;
	const uint32_t *order = step_node_order(q, share, out->node_count, (out->task_dist & DIST_NODE_MASK) == DIST_BLOCK);
	uint16_t *tasks = arena_alloc(q->mem, (out->node_count + 1) * sizeof(*tasks));

	out->tasks = mem_zalloc((out->node_count + 1) * sizeof(uint16_t));
	out->tids = mem_zalloc((out->node_count + 1) * sizeof(uint32_t *));
	if ((out->task_dist & DIST_NODE_MASK) == DIST_ARBITRARY && q->list)
		return tasks_by_list(q, out, share);
	for (uint32_t i = 0; i < out->node_count; i++) {
		uint32_t k = share[order[i]], most = step_threads_asked(q, k, q->alloc->share[k].cpus);      /* --overlap has counted all threads */

		slots[i] = (q->usable[k] < most ? q->usable[k] : most) / step_task_cpus(q, k, q->by_tasks ? 0 : per_core);
		if (!slots[i])
			slots[i] = 1;
	}
	if (plane && !is_plane)         /* with other distributions the plane is ntasks-per-node */
		slots_limit(slots, out, plane, q->cpt);
	layout_count(out->task_dist, plane, pack, out->node_count, slots, out->num_tasks, tasks);
	if (q->overcommit && slots_by_gres(q, out, share, order, tasks, slots, plane && !is_plane ? plane : UINT32_MAX))
		layout_count(out->task_dist, plane, pack, out->node_count, slots, out->num_tasks, tasks);
	tids = arena_alloc(q->mem, (out->node_count + 1) * sizeof(*tids));
	step_layout_tasks(out->task_dist, (uint16_t)plane, out->node_count, tasks, out->num_tasks, tids, q->mem);
	for (uint32_t i = 0; i < out->node_count; i++) {
		size_t size = tasks[i] * sizeof(uint32_t);

		if (!tasks[i])
			return E_BAD_TASK_COUNT;
		out->tasks[order[i]] = tasks[i];
		out->tids[order[i]] = memcpy(mem_alloc(size), tids[i], size);
	}
	return E_OK;
}

/* Memory on a node of the step.  None asked: all of the job's, and nobody else
 * is kept from it. */
static uint64_t step_mem(struct step_req *q, struct step *out, uint32_t k, uint32_t cpus)
{
	uint64_t all = q->alloc->share[k].mem_mb;

	if (!q->mem_counts)
		return 0;
	if (!q->mem_mb && q->gpu_mem_mb && q->gpus)
		return q->gpu_mem_mb * q->gpus;
	if (!q->mem_mb) {
		out->flags |= SSF_MEM_ZERO;
		return all;
	}
	if (q->mem_mb & MEM_PER_CPU)
		return (q->mem_mb & ~MEM_PER_CPU) * cpus;
	return q->mem_mb;
}

/* The job's CPUs on its node k, with the threads that it leaves of its last core under CR_CPU. */
static uint32_t cpus_of_cores(const struct step_req *q, uint32_t k)
{
	uint32_t per = step_core_cpus(q, k);

	return (q->alloc->share[k].cpus + per - 1) / per * per;
}

/* So many CPUs with the threads of their cores that the step leaves unused. */
static uint32_t with_idle_threads(const struct step_req *q, uint32_t k, uint32_t cpus)
{
	uint32_t per = step_core_cpus(q, k), use = requirements_set16(q->msg->threads_per_core);

	if (!use || use >= per || (cpus + use - 1) / use * per > cpus_of_cores(q, k))
		return cpus;
	return (cpus + use - 1) / use * per;
}

/* A job with --threads-per-core has fewer CPUs of a core than it is charged for: so is its step. */
static uint32_t cpus_charged(const struct step_req *q, uint32_t k, uint32_t cpus)
{
	uint32_t per = step_core_cpus(q, k), all = node_tpc(q->c->node[q->alloc->share[k].node]);

	if (!requirements_set16(q->job->rare->threads_per_core) || per >= all || !job_pays_for_cores(q->c, q->job))
		return cpus;
	return (cpus + per - 1) / per * all;
}

/* Are so many CPUs free on the job's node k, and memory for them and for the GPUs that were just given? */
static bool has_room(const struct step_req *q, uint32_t k, uint32_t cpus)
{
	const struct job_share *s = &q->alloc->share[k];
	uint64_t for_gpus = q->mem_counts && !q->mem_mb ? q->gpus * q->gpu_mem_mb : 0;

	return cpus <= step_cpus_by_mem(q, k, step_threads_asked(q, k, s->cpus - step_cpus_taken(q, k)), false) &&
		(!for_gpus || for_gpus + (q->overlap ? 0 : s->step_mem_mb) <= s->mem_mb);
}

/* Are the CPUs there, but not under --threads-per-core?  The choice of nodes goes by sums, and tasks may not divide
 * so.  A step that runs on all cores makes do with them. */
static bool lacks_cores(const struct step_req *q, uint32_t k, uint32_t tasks, uint32_t cpus)
{
	const struct job_share *s = &q->alloc->share[k];

	if (q->overcommit || q->external || q->whole || tasks == s->cores)
		return false;
	return cpus <= s->cpus && cpus > step_threads_asked(q, k, cpus_of_cores(q, k));
}

/* The tasks ask for `cpus`, and take `rounded` with the threads that --ntasks-per-core leaves idle.  Do other steps leave
 * fewer than that on the job's node k? */
static bool cores_are_taken(const struct step_req *q, uint32_t k, uint32_t cpus, uint32_t rounded)
{
	if (q->whole || q->overcommit || q->external || !step_cpus_taken(q, k))
		return false;
	return rounded > cpus && rounded > cpus_of_cores(q, k) - step_cpus_taken(q, k);
}

/* --cpus-per-gpu: the tasks of the step's node i have so many each. */
static void task_cpus_note(struct step *out, uint32_t i, uint16_t cpus)
{
	if (!out->task_cpus)
		out->task_cpus = mem_zalloc(out->node_count * sizeof(*out->task_cpus));
	out->task_cpus[i] = cpus;
	if (!i || cpus < out->cpus_per_task)
		out->cpus_per_task = cpus;
}

static enum err fill_resources(struct step_req *q, struct step *out, const uint32_t *share)
{
	enum err e = E_OK;
	bool all = !q->overcommit && !q->external && !q->by_tasks && q->cpus == q->alloc->total_cpus;
	bool by_core = requirements_set16(q->msg->ntasks_per_core);

	out->mem_mb = mem_zalloc((out->node_count + 1) * sizeof(uint64_t));
	out->cores = bitset_new(q->alloc->cores->bits);
	out->cpu_count = 0;
	for (uint32_t i = 0; i < out->node_count && !e; i++) {
		uint32_t k = share[i], cpus = out->tasks[i] * (q->cpt ? q->cpt : 1);
		uint32_t rounded = out->tasks[i] * step_task_cpus(q, k, q->msg->ntasks_per_core);
		const struct job_share *s = &q->alloc->share[k];

		/* gres limit the tasks, not the threads that each leaves idle */
		if (rounded <= q->usable[k] || q->by_tasks || (q->gres && rounded <= step_cpus_by_mem(q, k, s->cpus - step_cpus_taken(q, k), false)))
			cpus = rounded;
		else if (rounded > cpus_of_cores(q, k) && by_core && !q->whole && !q->overcommit && !q->external && out->tasks[i] != s->cores)
			return E_TOO_MANY_REQUESTED_CPUS;       /* a core would get more tasks than --ntasks-per-core; Slurm allows it with one for each core of the node */
		else if ((q->cores_taken = cores_are_taken(q, k, cpus, rounded)))
			return E_NODES_BUSY;
		e = step_gres_give(q, out, i, k);
		if (e)
			break;
		if (q->gpu_cpus && q->gpus * q->gpu_cpus > cpus)
			cpus = (uint32_t)(q->gpus * q->gpu_cpus);
		if (q->gpu_cpus && !q->cpt && out->tasks[i])
			task_cpus_note(out, i, (uint16_t)(cpus / out->tasks[i]));
		if (lacks_cores(q, k, out->tasks[i], cpus))
			return E_TOO_MANY_REQUESTED_CPUS;
		if ((q->by_tasks || q->largest) && !has_room(q, k, cpus))
			return E_TOO_MANY_REQUESTED_CPUS;
		if (q->whole || (all && !(by_core && cpus > s->cpus)))
			cpus = s->cpus;
		if (q->overcommit && cpus > s->cpus)
			cpus = s->cpus;
		out->mem_mb[i] = step_mem(q, out, k, q->whole ? step_threads_asked(q, k, cpus) : cpus);
		/* The job may lack the memory, or under CR_CPU the thread, that goes with idle threads: the tasks have their cores all the same. */
		if (cpus < rounded && rounded <= cpus_of_cores(q, k) && !q->overcommit && !q->external)
			cpus = rounded < s->cpus ? rounded : s->cpus;
		e = step_cores_pick(q, k, with_idle_threads(q, k, cpus), out, i);
		if (job_pays_for_cores(q->c, q->job))
			cpus = with_idle_threads(q, k, cpus);
		out->cpu_count += q->external ? 0 : cpus_charged(q, k, cpus);
	}
	return e;
}

static void fill_tres(struct step_req *q, struct step *out)
{
	uint64_t mem = 0, *gres;

	if (q->external)
		return;
	gres = arena_zalloc(q->mem, (q->c->gres_type_count + 1) * sizeof(*gres));
	for (uint32_t i = 0; i < out->node_count; i++) {
		mem += out->mem_mb[i];
		for (uint32_t t = 0; out->gres && out->gres[i] && t < q->c->gres_type_count; t++)
			gres[t] += out->gres[i][t];
	}
	out->tres_alloc = tres_format(q->c, out->cpu_count, mem, out->node_count, gres, 0);
}

static void fill_undo(struct step *out)
{
	for (uint32_t i = 0; i < out->node_count; i++) {
		if (out->tids)
			free(out->tids[i]);
		if (out->gres)
			free(out->gres[i]);
		if (out->devs)
			free(out->devs[i]);
	}
	free(out->node);
	free(out->node_list);
	free(out->tasks);
	free(out->tids);
	free(out->mem_mb);
	free(out->task_cpus);
	free(out->gres);
	free(out->devs);
	free(out->parts);
	bitset_free(out->cores);
	out->node_count = 0;
	out->node = NULL;
	out->node_list = NULL;
	out->tasks = NULL;
	out->tids = NULL;
	out->mem_mb = NULL;
	out->task_cpus = NULL;
	out->gres = NULL;
	out->devs = NULL;
	out->parts = NULL;
	out->cores = NULL;
}

static bool too_many_tasks(const struct step_req *q, const struct step *out)
{
	uint64_t each = q->c->conf->maxtaskspernode ? q->c->conf->maxtaskspernode : UINT16_MAX;

	return !q->external && out->num_tasks > each * out->node_count;
}

enum err step_fill(struct step_req *q, struct step *out)
{
	uint32_t *share = arena_alloc(q->mem, (q->n + 1) * sizeof(*share));
	uint32_t dist = q->msg->task_dist;
	enum err e;

	if ((dist & 0xffff) == 0 || (dist & DIST_UNKNOWN))
		dist = (dist & 0xff0000) | DIST_BLOCK;
	fill_nodes(q, out, share);
	out->flags = q->flags;
	out->next_step = q->next;
	out->overlap = q->overlap;
	out->external = q->external;
	out->whole = q->whole;
	out->task_dist = dist;
	out->plane_size = q->msg->plane_size;
	out->pn_min_memory = q->mem_mb;
	out->cpus_per_task = (uint16_t)q->cpt;
	out->num_tasks = q->external ? out->node_count : q->tasks;
	if (q->external)
		out->task_dist = DIST_BLOCK;
	e = !out->node_count || too_many_tasks(q, out) ? E_BAD_TASK_COUNT : fill_tasks(q, out, share);
	if (!e)
		e = fill_resources(q, out, share);
	if (e) {
		fill_undo(out);
		return e;
	}
	fill_tres(q, out);
	return E_OK;
}

/* The shell that salloc starts on the job's first node (use_interactive_step):
 * it sees all that the job has and takes nothing from other steps. */
enum err step_place_interactive(struct core *c, const struct job *j, struct step *out)
{
	const struct job_share *s = j->alloc && j->alloc->node_count ? j->alloc->share : NULL;

	if (!s)
		return E_REQUESTED_NODE_CONFIG_UNAVAILABLE;
	out->node_count = 1;
	out->node = mem_alloc(sizeof(*out->node));
	out->node[0] = s->node;
	out->node_list = mem_strdup(c->node[s->node]->name);
	out->num_tasks = 1;
	out->tasks = mem_alloc(sizeof(*out->tasks));
	out->tasks[0] = 1;
	out->tids = mem_alloc(sizeof(*out->tids));
	out->tids[0] = mem_zalloc(sizeof(**out->tids));
	out->mem_mb = mem_alloc(sizeof(*out->mem_mb));
	out->mem_mb[0] = c->conf->selecttypeparameters & CR_MEMORY ? s->mem_mb : 0;
	out->cores = bitset_new(j->alloc->cores->bits);
	bitset_copy(out->cores, j->alloc->cores);
	out->overlap = out->external = true;
	return E_OK;
}
