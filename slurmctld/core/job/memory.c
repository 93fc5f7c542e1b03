/* SPDX-License-Identifier: Apache-2.0
 *
 * What a waiting job has of its partition: memory where it asks for none, and the CPUs that
 * MaxMemPerCPU adds.  Both are derived anew from the request, whatever has changed: the job, the
 * partition or slurm.conf. */
#include "slurmctld/core/job/jobs.h"
#include "slurmctld/core/sched/gate.h"

static bool has_one_partition(const struct job *j)
{
	const char *names = job_str(j, JS_PARTITION);

	return names && !strchr(names, ',');
}

void job_memory_first(struct core *c, struct job *j)
{
	mem_limit_apply(c, j->part, j);
	if (j->rare->asked_cpus && part_refuses(c, j, j->part))
		mem_limit_undo(j);
}

static bool is_eligible(const struct core *c, const struct job *j)
{
	return j->priority && !job_str(j, JS_DEPENDENCY) && j->rare->begin_time <= c->now;
}

bool job_memory_raise(struct core *c, struct job *j, bool updated)
{
	if (!job_is_pending(j) || !j->part || j->rare->asked_cpus || !(updated || is_eligible(c, j)) || !has_one_partition(j) ||
	    !mem_limit_raises(c, j->part, j) || part_refuses(c, j, j->part))
		return false;
	mem_limit_apply(c, j->part, j);
	return true;
}

static bool memory_follow(struct core *c, struct job *j, bool of_gpus)
{
	uint64_t mem = j->pn_min_memory;
	uint32_t cpus = j->min_cpus;
	uint16_t of_node = j->pn_min_cpus, of_task = j->cpus_per_task;
	bool single = has_one_partition(j), raised, other;

	if (!job_is_pending(j) || !j->part)
		return false;
	raised = mem_limit_undo(j);
	other = !(j->bitflags & JOB_MEM_SET) && j->pn_min_memory != mem_usual(c, j, single);
	if (other)
		j->pn_min_memory = mem_usual(c, j, single);
	if (other || of_gpus) {
		uint64_t before = name_key(job_str(j, JS_TRES_REQ));

		job_note_tres(c, j);
		other |= before != name_key(job_str(j, JS_TRES_REQ));
	}
	if (single && (raised || other))
		mem_limit_apply(c, j->part, j);
	if (raised)
		job_parts_settle(c, j);
	return other || mem != j->pn_min_memory || cpus != j->min_cpus || of_node != j->pn_min_cpus ||
	       of_task != j->cpus_per_task;
}

bool job_memory_follow(struct core *c, struct job *j)
{
	return memory_follow(c, j, false);
}

bool job_part_defaults_follow(struct core *c, struct job *j)
{
	bool changed = memory_follow(c, j, job_asks_for_gpu(j));

	return job_memory_raise(c, j, false) || changed;
}
