/* SPDX-License-Identifier: Apache-2.0
 *
 * What a waiting job has of its partition: memory where it asks for none, and the CPUs that
 * MaxMemPerCPU adds.  Both are derived anew from the request, whatever has changed: the job, the
 * partition or slurm.conf. */
#include "slurmctld/core/job/jobs.h"
#include "slurmctld/core/place/place.h"

static bool memory_follow(struct core *c, struct job *j, bool of_gpus)
{
	uint64_t mem = j->pn_min_memory;
	uint32_t cpus = j->min_cpus;
	uint16_t of_node = j->pn_min_cpus, of_task = j->cpus_per_task;
	const char *names = job_str(j, JS_PARTITION);
	bool single = names && !strchr(names, ','), raised, other;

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
	return memory_follow(c, j, job_asks_for_gpu(j));
}
