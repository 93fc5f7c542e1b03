/* SPDX-License-Identifier: Apache-2.0
 *
 * See story.h. */
#include "slurmctld/core/state/story.h"

#include <sys/wait.h>

#include "slurmctld/core/state/records.h"

/* "12", "12_3(15)", "12_*" or "12+1(13)": a search for either number finds it. */
static const char *job_label(const struct job *j, struct effects *out)
{
	if (j->rare->het_job_id)
		return arena_printf(&out->mem, "%u+%u(%u)", j->rare->het_job_id, j->rare->het_job_offset, j->id);
	if (j->array_job_id && !j->array)
		return arena_printf(&out->mem, "%u_%u(%u)", j->array_job_id, j->array_task_id, j->id);
	return arena_printf(&out->mem, "%u%s", j->id, j->array ? "_*" : "");
}

void story_job_started(const struct job *j, bool backfill, struct effects *out)
{
	if (backfill)
		effect_log(out, 3, "sched/backfill: _start_job: Started JobId=%s in %s on %s", job_label(j, out), j->part->name, job_str(j, JS_NODES));
	else
		effect_log(out, 3, "sched: Allocate JobId=%s NodeList=%.700s #CPUs=%u Partition=%s", job_label(j, out), job_str(j, JS_NODES),
			   j->run->total_cpus, j->part->name);
}

void story_job_status(const struct job *j, uint32_t status, struct effects *out)
{
	if (status == NO_VAL)
		effect_log(out, 3, "_job_complete: JobId=%u cancelled by its srun or salloc", j->id);
	else if ((status & 0xff) == SIG_OOM)
		effect_log(out, 3, "_job_complete: JobId=%u OOM failure", j->id);
	else if (WIFSIGNALED((int)status))
		effect_log(out, 3, "_job_complete: JobId=%u WTERMSIG %d", j->id, WTERMSIG((int)status));
	else
		effect_log(out, 3, "_job_complete: JobId=%u WEXITSTATUS %u", j->id, status >> 8);
	effect_log(out, 3, "_job_complete: JobId=%u done", j->id);
}

void story_job_ended(const struct job *j, uint32_t state, struct effects *out)
{
	uint32_t base = state & JOB_STATE_BASE;

	if (base == JOB_TIMEOUT && j->reason == FAIL_TIMEOUT)
		effect_log(out, 3, "Time limit exhausted for JobId=%s", job_label(j, out));
	else if (base == JOB_CANCELLED && j->run->req_uid < NO_VAL)
		effect_log(out, 3, "JobId=%s ends as CANCELLED by uid %u", job_label(j, out), j->run->req_uid);
	else if (base != JOB_COMPLETE)
		effect_log(out, 3, "JobId=%s ends as %s, Reason=%s", job_label(j, out), job_state_text(base), job_reason_text(j->reason));
}

void story_job_requeued(const struct job *j, struct effects *out)
{
	effect_log(out, 3, "Requeuing JobId=%s", job_label(j, out));
}

static const char *node_label(const struct node *n)
{
	uint32_t base = n->state & NODE_STATE_BASE;
	bool busy = n->run_jobs || n->comp_jobs;

	if (base == NODE_STATE_DOWN)
		return "DOWN";
	if (n->state & NODE_STATE_DRAIN)
		return busy ? "DRAINING" : "DRAINED";
	if (n->state & NODE_STATE_FAIL)
		return busy ? "FAILING" : "FAIL";
	return base == NODE_STATE_FUTURE ? "FUTURE" : base == NODE_STATE_UNKNOWN ? "UNKNOWN" : busy ? "ALLOCATED" : "IDLE";
}

void story_node(struct node *n, struct effects *out)
{
	if (n->reason_untold && n->reason)
		effect_log(out, 3, "update_node: node %s reason set to: %s", n->name, n->reason);
	n->reason_untold = false;
	effect_log(out, 3, "update_node: node %s state set to %s", n->name, node_label(n));
}
