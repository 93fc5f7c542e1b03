/* SPDX-License-Identifier: Apache-2.0
 *
 * "#SLUICE retry=oom:2,time:5": a job that ran out of memory runs again with half as much more,
 * one whose time is up goes on.  It keeps its id; each run is one of its own for sacct. */
#include <stdlib.h>

#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/job/jobs.h"
#include "wire/base/words.h"

static uint32_t wished(const struct job *j, const char *what)
{
	const char *n = words_value(job_str(j, JS_WISHES), what);

	return n ? (uint32_t)strtoul(n, NULL, 10) : 0;
}

/* ---- more memory ----------------------------------------------------------- */

/* The job's memory as it has asked for it: for each GPU, each CPU (MEM_PER_CPU) or each node. */
struct memory {
	uint64_t mb, per_cpu;
	bool per_gpu;
};

static struct memory memory_asked(const struct core *c, const struct job *j)
{
	char buf[40];
	const char *per_gpu = j->bitflags & JOB_MEM_SET ? NULL : job_per_gpu(c, j, true, buf);
	uint64_t mem = mem_asked(c, j->part, j);

	if (per_gpu && strchr(per_gpu, ':'))
		return (struct memory){ .mb = strtoull(strrchr(per_gpu, ':') + 1, NULL, 10), .per_gpu = true };
	return (struct memory){ .mb = mem & ~MEM_PER_CPU, .per_cpu = mem & MEM_PER_CPU };
}

static void memory_set(struct core *c, struct job *j, const struct memory *kind, uint64_t mb)
{
	char text[40];

	(void)snprintf(text, sizeof(text), "gres/gpu:%llu", (unsigned long long)mb);
	if (kind->per_gpu)
		job_str_set(j, JS_MEM_PER_TRES, text);
	else
		j->pn_min_memory = mb | kind->per_cpu;
	job_note_tres(c, j);
}

/* Could it run in its partition with that much?  The record has it afterwards. */
static bool memory_fits(struct core *c, struct job *j, const struct memory *kind, uint64_t mb)
{
	struct err_text why;
	struct limit_hit hit;

	memory_set(c, j, kind, mb);
	return mem_limit_job(c, j->part, j) && sched_possible(c, j, j->part, &why) == E_OK &&
	       assoc_may_submit(c, j, j->part, 0, &hit);
}

/* Half as much more, or what there is; 0: it had all already. */
static uint64_t memory_more(struct core *c, struct job *j, const struct memory *was)
{
	uint64_t kept = j->pn_min_memory, least = was->mb, most = least + (least + 1) / 2;

	if (!least)                     /* whole nodes */
		return 0;
	if (memory_fits(c, j, was, most))
		least = most;
	while (most - least > 1) {
		uint64_t half = least + (most - least) / 2;

		if (memory_fits(c, j, was, half))
			least = half;
		else
			most = half;
	}
	j->pn_min_memory = kept;
	if (was->per_gpu)
		memory_set(c, j, was, was->mb);
	else
		job_note_tres(c, j);
	return least > was->mb ? least : 0;
}

/* ---- again ----------------------------------------------------------------- */

static void tell(struct job *j, struct effects *out, const char *text)
{
	job_str_set(j, JS_SYSTEM_COMMENT, text);
	effect_log(out, 3, "JobId=%u: %s", j->id, text);
}

static void run_again(struct core *c, struct job *j, uint32_t state, uint32_t status,
		      struct effects *out)
{
	job_run(j)->exit_code = status;
	job_run(j)->state_back = state;
	j->open_mode = j->open_mode ? j->open_mode : OPEN_MODE_APPEND;
	job_requeue(c, j, state, job_requeue_delay(c), out);
	job_run(j)->state_back = 0;
}

static bool with_more_memory(struct core *c, struct job *j, uint32_t status, struct effects *out)
{
	uint32_t most = wished(j, "oom");
	struct memory was = memory_asked(c, j);
	uint64_t mem;
	char text[160];

	if (j->run->retried_oom >= most)
		return false;
	mem = memory_more(c, j, &was);
	if (!mem) {
		tell(j, out, "ran out of memory; its partition and limits have no more for it");
		return false;
	}
	job_run(j)->retried_oom++;
	(void)snprintf(text, sizeof(text), "ran out of memory with %lluM%s: again with %lluM (%u of %u)",
		       (unsigned long long)was.mb, was.per_gpu ? " per GPU" : was.per_cpu ? " per CPU" : "",
		       (unsigned long long)mem, j->run->retried_oom, most);
	tell(j, out, text);
	job_rare(j)->asked_cpus = 0;            /* mem is for the CPUs that it has now */
	j->bitflags |= was.per_gpu ? 0 : JOB_MEM_SET;
	j->bitflags &= ~JOB_GPU_MEM_USUAL;     /* or the requeue would give it the default again */
	run_again(c, j, JOB_OOM, status, out);
	memory_set(c, j, &was, mem);
	sched_job_changed(c, j);
	job_dirty(c, j);
	return true;
}

static bool with_more_time(struct core *c, struct job *j, uint32_t status, struct effects *out)
{
	uint32_t most = wished(j, "time");
	char text[80];

	if (j->run->retried_time >= most)
		return false;
	job_run(j)->retried_time++;
	(void)snprintf(text, sizeof(text), "its time was up: it goes on (%u of %u)", j->run->retried_time, most);
	tell(j, out, text);
	run_again(c, j, JOB_TIMEOUT, status, out);
	return true;
}

bool job_retry_status(struct core *c, struct job *j, uint32_t status, struct effects *out)
{
	if (!job_str(j, JS_WISHES) || !j->batch || !job_is_running(j) || !status || j->run->preempt_time)
		return false;
	if ((status & 0xff) == SIG_OOM || j->run->out_of_memory)
		return with_more_memory(c, j, status, out);
	/* it was warned (--signal), saved its state and ended with another code than 0 */
	return j->run->warned && with_more_time(c, j, status, out);
}

bool job_retry_timeout(struct core *c, struct job *j, struct effects *out)
{
	return job_str(j, JS_WISHES) && j->batch && with_more_time(c, j, 0, out);
}
