/* SPDX-License-Identifier: Apache-2.0
 *
 * Changes to a job's size: nodes, CPUs, tasks, memory.  Of a running job nodes and memory
 * can be given back. */
#include <stdlib.h>

#include "slurmctld/core/place/task_cpus.h"
#include "slurmctld/core/sched/gate.h"
#include "slurmctld/core/submit/update_i.h"
#include "wire/proto/job.h"

bool update_names_size(const struct job_desc_msg *d)
{
	return d->min_cpus != NO_VAL || d->max_cpus != NO_VAL || d->min_nodes != NO_VAL ||
	       (d->max_nodes != NO_VAL && d->max_nodes) || d->num_tasks != NO_VAL ||
	       d->cpus_per_task != NO_VAL16 || d->pn_min_cpus != NO_VAL16 ||
	       d->pn_min_memory != NO_VAL64 || d->pn_min_tmp_disk != NO_VAL ||
	       d->ntasks_per_node != NO_VAL16 || d->ntasks_per_socket != NO_VAL16 ||
	       d->shared != NO_VAL16 || d->contiguous != NO_VAL16 || d->core_spec != NO_VAL16 ||
	       d->sockets_per_node != NO_VAL16 || d->cores_per_socket != NO_VAL16 ||
	       d->threads_per_core != NO_VAL16 || d->reboot != NO_VAL16;
}

/* Is the number of tasks that the job has all that the update says of its size? */
static bool names_own_tasks(const struct job *j, const struct job_desc_msg *d)
{
	struct job_desc_msg rest = *d;

	rest.num_tasks = NO_VAL;
	return d->num_tasks == j->num_tasks && !update_names_size(&rest);
}

bool update_holds_nodes(const struct job *j)
{
	return job_is_running(j) || job_base(j) == JOB_SUSPENDED;
}

bool update_nodes_are_fixed(const struct job *j)
{
	return (j->task_dist & DIST_NODE_MASK) == DIST_ARBITRARY;
}

uint32_t update_most_nodes(const struct job *j)
{
	if (j->max_nodes && j->max_nodes != NO_VAL)
		return j->max_nodes;
	return j->bitflags & JOB_NTASKS_SET && j->num_tasks > j->min_nodes ? j->num_tasks : j->min_nodes;
}

/* The tasks that the job will have: those it is told, or so many for each of its nodes where
 * their number is known. */
static uint32_t tasks_wanted(const struct job *j, const struct job_desc_msg *d)
{
	uint32_t min = d->min_nodes != NO_VAL ? d->min_nodes : j->min_nodes;
	uint32_t max = d->max_nodes != NO_VAL && d->max_nodes ? d->max_nodes :
		       d->min_nodes != NO_VAL ? d->min_nodes : update_most_nodes(j);
	uint16_t each = d->ntasks_per_node != NO_VAL16 ? d->ntasks_per_node : j->rare->ntasks_per_node;

	if (d->num_tasks != NO_VAL && d->num_tasks)
		return d->num_tasks;
	if ((d->min_nodes == NO_VAL && d->ntasks_per_node == NO_VAL16) || min != max || !each ||
	    each == NO_VAL16)
		return j->num_tasks;
	return min * each;
}

/* What the request makes of the number of CPUs. */
static void cpus_wanted(const struct job *j, const struct job_desc_msg *d, struct job *want)
{
	uint32_t per_task = d->cpus_per_task != NO_VAL16 ? d->cpus_per_task :
			    j->cpus_per_task ? j->cpus_per_task : 1;
	uint32_t per_node = d->pn_min_cpus != NO_VAL16 ? d->pn_min_cpus : j->pn_min_cpus;

	want->num_tasks = tasks_wanted(j, d);
	if (d->min_cpus != NO_VAL)
		want->min_cpus = d->min_cpus;
	else if (d->pn_min_cpus != NO_VAL16 && d->pn_min_cpus)
		want->min_cpus = d->pn_min_cpus * want->min_nodes;
	else if ((d->num_tasks != NO_VAL && d->num_tasks) || want->num_tasks != j->num_tasks)
		want->min_cpus = want->num_tasks;
	if (d->max_cpus != NO_VAL)
		want->max_cpus = d->max_cpus;
	if (d->min_nodes != NO_VAL) {
		uint64_t need, nodes = (uint64_t)per_node * d->min_nodes;
		uint32_t tasks = want->num_tasks < d->min_nodes ? d->min_nodes : want->num_tasks;

		if (want->num_tasks)            /* who named none has one on each node anyway */
			want->num_tasks = tasks;
		need = (uint64_t)tasks * per_task;
		need = need < nodes ? nodes : need;
		if (need > want->min_cpus)
			want->min_cpus = need < NO_VAL ? (uint32_t)need : NO_VAL - 1;
	}
}

static enum err size_allowed(const struct core *c, const struct job *j, const struct change *k)
{
	const struct job_desc_msg *d = k->d;

	if (d->core_spec != NO_VAL16 && !c->conf->allowspecresourcesusage)
		return E_ACCESS_DENIED;
	if (k->admin)
		return E_OK;
	/* Of what an operator decides a user may only give up neighbouring nodes. */
	if ((d->contiguous != NO_VAL16 && d->contiguous >= j->rare->contiguous) ||
	    d->shared != NO_VAL16 || d->ntasks_per_node != NO_VAL16 ||
	    d->ntasks_per_socket != NO_VAL16 || d->core_spec != NO_VAL16)
		return E_ACCESS_DENIED;
	return E_OK;
}

void update_note_who(struct job *j, const struct change *k, uint64_t what)
{
	j->bitflags = k->admin ? j->bitflags | what : j->bitflags & ~what;
	if (j->bitflags & JOB_LIFT_TIME)        /* there are no limits to follow any more */
		j->bitflags &= ~JOB_TIME_USUAL;
}

/* A task on each node at least; where the nodes are told, too, there will be as many tasks.
 * A job that named no tasks may be told to have none: nothing changes. */
static bool tasks_are_enough(const struct job *j, const struct job_desc_msg *d)
{
	if (d->num_tasks == NO_VAL || (!d->num_tasks && !(j->bitflags & JOB_NTASKS_SET)))
		return true;
	return d->num_tasks && (d->min_nodes != NO_VAL || d->num_tasks >= j->min_nodes);
}

static bool gives_nodes_back(const struct job *j, const struct change *k)
{
	return update_holds_nodes(j) && k->d->min_nodes != NO_VAL;
}

static bool gives_memory_back(const struct job *j, const struct change *k)
{
	return job_is_running(j) && k->d->pn_min_memory != NO_VAL64 && !wire_version_in(k->ev->caller.version, UNTIL(25_11));
}

enum err update_give_back(struct core *c, struct job *j, const struct change *k, struct effects *out)
{
	if (names_own_tasks(j, k->d))
		return E_OK;
	if (gives_nodes_back(j, k))
		return job_resize_count(c, j, k->d->min_nodes, out);
	return gives_memory_back(j, k) ? job_memory_lower(c, j, k->d->pn_min_memory, out) : E_OK;
}

enum err update_size(struct core *c, struct job *j, const struct change *k)
{
	const struct job_desc_msg *d = k->d;
	struct job want = *j;
	enum err rc;

	if (!update_names_size(d) || (!job_is_pending(j) && names_own_tasks(j, d)))
		return E_OK;
	if (d->reboot != NO_VAL16 && !k->ev->caller.super)
		return E_ACCESS_DENIED;
	if (d->min_nodes != NO_VAL && update_nodes_are_fixed(j))
		return E_NOT_SUPPORTED;
	if (gives_nodes_back(j, k) || gives_memory_back(j, k)) {        /* nodes or memory, and no other size */
		struct job_desc_msg rest = *d;

		if (!gives_nodes_back(j, k))
			rest.pn_min_memory = NO_VAL64;
		else if (d->max_nodes == NO_VAL || d->max_nodes <= d->min_nodes)
			rest.min_nodes = rest.max_nodes = NO_VAL;
		if (update_names_size(&rest))
			return E_JOB_NOT_PENDING;
		return gives_nodes_back(j, k) ? job_resize_allowed(c, j, d->min_nodes) : E_OK;
	}
	if (!job_is_pending(j))
		return E_JOB_NOT_PENDING;
	if (d->min_cpus != NO_VAL && !d->min_cpus)
		return E_INVALID_CPU_COUNT;
	if (!tasks_are_enough(j, d))
		return E_BAD_TASK_COUNT;
	if (!d->cpus_per_task)
		return E_INVALID_CPU_COUNT;
	rc = size_allowed(c, j, k);
	if (rc != E_OK)
		return rc;
	if (d->min_nodes != NO_VAL) {
		uint32_t max = d->max_nodes != NO_VAL ? d->max_nodes : 0;

		if (!d->min_nodes || (max && max < d->min_nodes))
			return E_INVALID_NODE_COUNT;
		want.min_nodes = d->min_nodes;
		want.max_nodes = max;
	} else if (d->max_nodes != NO_VAL && d->max_nodes) {    /* no command sends it alone */
		if (d->max_nodes < j->min_nodes)
			return E_INVALID_NODE_COUNT;
		want.max_nodes = d->max_nodes;
	}
	cpus_wanted(j, d, &want);
	if (want.max_cpus && want.max_cpus != NO_VAL && want.max_cpus < want.min_cpus)
		return E_INVALID_CPU_COUNT;
	if (d->min_nodes != NO_VAL)
		job_str_set(j, JS_JOB_SIZE, d->job_size_str);
	if (want.min_nodes != j->min_nodes || (j->max_nodes && want.max_nodes && want.max_nodes != j->max_nodes))
		update_note_who(j, k, JOB_LIFT_NODE);
	if (want.min_cpus != j->min_cpus || want.max_cpus != j->max_cpus || (d->cpus_per_task != NO_VAL16 && !k->admin))
		update_note_who(j, k, JOB_LIFT_CPUS);
	j->min_nodes = want.min_nodes;
	j->max_nodes = want.max_nodes;
	j->min_cpus = want.min_cpus;
	j->max_cpus = want.max_cpus;
	j->num_tasks = want.num_tasks;
	if (d->num_tasks != NO_VAL && d->num_tasks)
		j->bitflags |= JOB_NTASKS_SET;
#define SET16(to, from) if (d->from != NO_VAL16) to = d->from;
	SET16(j->cpus_per_task, cpus_per_task)
	if (d->cpus_per_task != NO_VAL16)
		task_cpus_tell(j, j->cpus_per_task);
	if (d->pn_min_cpus)             /* none is no news */
		SET16(j->pn_min_cpus, pn_min_cpus)
	SET16(job_rare(j)->ntasks_per_node, ntasks_per_node)
	if (d->ntasks_per_node != NO_VAL16 && j->pn_min_cpus < j->rare->ntasks_per_node)
		j->pn_min_cpus = j->rare->ntasks_per_node;
	SET16(job_rare(j)->ntasks_per_socket, ntasks_per_socket)
	if (d->shared && d->shared != NO_VAL16)
		j->shared = JOB_SHARED_OK;
	else if (!d->shared && j->shared == JOB_SHARED_OK)
		j->shared = NO_VAL16;           /* no CPUs are shared: not nodes of its own */
	SET16(job_rare(j)->contiguous, contiguous)
	if (d->core_spec != NO_VAL16)
		job_rare(j)->core_spec = d->core_spec == INFINITE16 ? NO_VAL16 : d->core_spec;
	if (d->core_spec < NO_VAL16)
		j->shared = JOB_SHARED_NONE;    /* such jobs have whole nodes */
	SET16(job_rare(j)->sockets_per_node, sockets_per_node)
	SET16(job_rare(j)->cores_per_socket, cores_per_socket)
	SET16(job_rare(j)->threads_per_core, threads_per_core)
	SET16(job_rare(j)->reboot, reboot)
#undef SET16
	if (d->pn_min_memory != NO_VAL64) {
		if (d->pn_min_memory != j->pn_min_memory)
			update_note_who(j, k, JOB_LIFT_MEM);
		j->pn_min_memory = d->pn_min_memory == MEM_PER_CPU ? 0 : d->pn_min_memory;
		j->bitflags |= JOB_MEM_SET;
	}
	if (d->pn_min_tmp_disk != NO_VAL)
		job_rare(j)->pn_min_tmp_disk = d->pn_min_tmp_disk;
	return E_OK;
}

/* The CPUs that the job's tasks need on a node: its MinCPUsNode, unless it has named more. */
static uint32_t cpus_of_node(const struct job *j)
{
	uint32_t tasks = j->rare->overcommit == 1 ? 0 : value_or16(j->rare->ntasks_per_node, 0);

	return (tasks ? tasks : 1) * j->cpus_per_task;
}

/* The CPUs that all of the job's tasks need: its NumCPUs, unless it has named more. */
static uint64_t cpus_of_job(const struct job *j)
{
	return (uint64_t)(j->num_tasks > j->min_nodes && j->rare->overcommit != 1 ? j->num_tasks : j->min_nodes) * j->cpus_per_task;
}

void update_note_before(const struct job *j, struct change *k)
{
	k->tasks_before = j->num_tasks;
	k->cpus_named = j->min_cpus > cpus_of_job(j) && !job_str(j, JS_CPUS_PER_TRES);
	k->node_cpus_named = k->d->pn_min_cpus != NO_VAL16 || j->pn_min_cpus > cpus_of_node(j);
}

static bool could_start(struct core *c, const struct job *j)
{
	struct part *part[JOB_PARTS_MAX];
	uint32_t parts = job_parts(c, j, part, JOB_PARTS_MAX);

	for (uint32_t i = 0; i < parts; i++)
		if (submit_possible_in(c, j, part[i], NULL) == E_OK)
			return true;
	return false;
}

/* The tasks and CPUs that follow from the job's size.  CPUs that were named are not lowered. */
static void derive_numbers(struct job *j, const struct change *k)
{
	uint32_t each = value_or16(j->rare->ntasks_per_node, 0), of_node = cpus_of_node(j);
	const char *per_task = job_str(j, JS_TRES_PER_TASK);
	bool licensed = per_task && strstr(per_task, "license");        /* its licenses have been counted by its tasks */
	uint64_t cpus;

	if (update_tasks_follow_nodes(j) && !licensed && (each || job_text_names_gpu(per_task)))
		j->num_tasks = j->min_nodes * (each ? each : 1);
	if (of_node < NO_VAL16 && (j->pn_min_cpus < of_node || !k->node_cpus_named))
		j->pn_min_cpus = (uint16_t)of_node;
	cpus = cpus_of_job(j);
	if (cpus < NO_VAL && k->d->min_cpus == NO_VAL && (j->min_cpus < cpus || !k->cpus_named))
		j->min_cpus = (uint32_t)cpus;
}

void update_rescue(struct core *c, struct job *j, const struct change *k)
{
	const struct job_desc_msg *d = k->d;
	uint32_t tasks = j->num_tasks, cpus = j->min_cpus;
	uint16_t node_cpus = j->pn_min_cpus;
	bool named = d->min_nodes != NO_VAL || d->num_tasks != NO_VAL || d->cpus_per_task != NO_VAL16 ||
		     d->ntasks_per_node != NO_VAL16 || d->pn_min_cpus != NO_VAL16 || d->tres_per_task;

	if (!named || !job_is_pending(j) || could_start(c, j))
		return;
	derive_numbers(j, k);
	if (could_start(c, j)) {
		if (j->min_cpus > cpus && !k->admin)
			update_note_who(j, k, JOB_LIFT_CPUS);
		if (d->ntasks_per_node != NO_VAL16 && j->num_tasks)     /* else slurmstepd counts tasks by the old SLURM_NTASKS_PER_NODE */
			j->bitflags |= JOB_NTASKS_SET;
		return;
	}
	j->num_tasks = tasks;
	j->min_cpus = cpus;
	j->pn_min_cpus = node_cpus;
}

/* Jobs that are not eligible keep their words. */
static bool reason_stays(const struct job *j)
{
	return j->reason == WAIT_HELD || j->reason == WAIT_HELD_USER || j->reason == WAIT_RESV_DELETED ||
	       j->reason == WAIT_TIME || j->reason == WAIT_DEPENDENCY || j->reason == WAIT_DEP_INVALID;
}

/* A job that runs shows why its partition would not have it now, until an update finds it good. */
enum err update_fits_part(struct core *c, struct job *j)
{
	struct part *part[JOB_PARTS_MAX];
	uint32_t parts = job_parts(c, j, part, JOB_PARTS_MAX), refuse = 0, reason = 0;

	for (uint32_t i = 0; i < parts; i++) {
		uint32_t wait = part_refuses(c, j, part[i]);

		if (c->conf->enforcepartlimits && (wait == WAIT_ACCOUNT || wait == WAIT_QOS))
			wait = WAIT_PART_CONFIG;
		if (wait != WAIT_PART_CONFIG && wait != WAIT_PART_INACTIVE && wait != WAIT_PN_MEM_LIMIT)
			continue;
		refuse++;
		reason = wait;
	}
	if (parts && refuse == parts) {
		if (!reason_stays(j))
			job_reason(c, j, reason, NULL);
		return E_REQUESTED_PART_CONFIG_UNAVAILABLE;
	}
	if (!job_is_pending(j) && (j->reason == WAIT_PART_CONFIG || j->reason == WAIT_PART_INACTIVE ||
				   j->reason == WAIT_PN_MEM_LIMIT))
		job_reason(c, j, WAIT_NO_REASON, NULL);
	return E_OK;
}

void update_note_tres(struct core *c, struct job *j, const struct job_desc_msg *d)
{
	if (job_is_pending(j) && (d->licenses || update_names_size(d) || update_asks_gres(d)))
		job_note_tres(c, j);
}

/* Each of these flags of a job, and what takes it away in an update. */
static const struct { uint64_t set, reset; } segment_flags[] = {
	{ SPREAD_SEGMENTS, RESET_SPREAD_SEGMENTS }, { CONSOLIDATE_SEGMENTS, RESET_CONSOLIDATE_SEGMENTS },
};

bool update_asks_segments(const struct change *k)
{
	if (!wire_version_in(k->ev->caller.version, SINCE(26_11)))      /* earlier clients send a size of 0 with every update */
		return false;
	return k->d->segment_size != NO_VAL16 ||
	       k->d->bitflags & (SPREAD_SEGMENTS | RESET_SPREAD_SEGMENTS | CONSOLIDATE_SEGMENTS | RESET_CONSOLIDATE_SEGMENTS);
}

enum err update_segments(struct job *j, const struct job_desc_msg *d)
{
	if (d->segment_size != NO_VAL16 && d->segment_size && j->min_nodes > d->segment_size && j->min_nodes % d->segment_size)
		return E_INVALID_NODE_COUNT;
	for (size_t i = 0; i < 2; i++)
		if (d->bitflags & segment_flags[i].set && d->bitflags & segment_flags[i].reset)
			return E_NOT_SUPPORTED;
	for (size_t i = 0; i < 2; i++)
		if (d->bitflags & (segment_flags[i].set | segment_flags[i].reset))
			j->bitflags = (j->bitflags & ~segment_flags[i].set) | (d->bitflags & segment_flags[i].set);
	if (d->segment_size != NO_VAL16) {
		job_rare(j)->segment_size = d->segment_size;
		j->bitflags = (j->bitflags & ~JOB_SEGMENT_NONE) | (d->segment_size ? 0 : JOB_SEGMENT_NONE);
	}
	return E_OK;
}
