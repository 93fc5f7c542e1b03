/* SPDX-License-Identifier: Apache-2.0
 *
 * Heterogeneous jobs.  Each component is a job record of its own; the first,
 * the leader, holds the others in the order of their offsets.  They start
 * together and go from the records together; the leader's script or client ends
 * them all.  Here is what is done to all of them, and how they are found. */
#include <stdlib.h>

#include "conf/suboptions.h"
#include "slurmctld/core/job/jobs.h"
#include "slurmctld/core/state/resv.h"
#include "wire/proto/alloc.h"
#include "wire/proto/job.h"

bool het_is_whole(const struct core *c)
{
	return conf_sub_set(c->conf, CONF_SUB(schedulerparameters, whole_hetjob)) ||
	       conf_sub_set(c->conf, CONF_SUB(schedulerparameters, whole_pack));
}

/* ---- the queue --------------------------------------------------------- */

/* ---- the script -------------------------------------------------------- */

static bool script_may_go(const struct core *c, const struct job *l)
{
	bool prolog_first = c->conf->prologflags & PROLOG_FLAG_DEFER_BATCH;

	if (!job_is_running(l) || !l->alloc || l->sent || l->run->launched)
		return false;
	for (const struct job *k = l; k; k = k->ties->het_next) {
		if (job_is_pending(k) || (job_is_running(k) && k->state & JOB_CONFIGURING))
			return false;
		if (prolog_first && job_is_running(k) && k->alloc && k->alloc->prolog)
			return false;
	}
	return true;
}

void het_launch(struct core *c, struct job *j, struct effects *out)
{
	struct job *l = het_leader(c, j);

	if (l && l->batch && script_may_go(c, l))
		job_launch_batch(c, l, out);
}

static void env_put(struct effects *out, const char ***v, uint32_t *n, const char *name,
		    uint32_t offset, const char *value)
{
	if (!value)
		return;
	(*v)[(*n)++] = arena_printf(&out->mem, "%s_PACK_GROUP_%u=%s", name, offset, value);
	(*v)[(*n)++] = arena_printf(&out->mem, "%s_HET_GROUP_%u=%s", name, offset, value);
}

static void env_component(const struct core *c, struct effects *out, const struct job *j,
			  const char ***v,
			  uint32_t *n)
{
	uint32_t at = j->rare->het_job_offset;
	uint64_t mem = j->pn_min_memory & ~MEM_PER_CPU;

	env_put(out, v, n, "SLURM_JOB_ACCOUNT", at, job_str(j, JS_ACCOUNT));
	env_put(out, v, n, "SLURM_JOB_ID", at, arena_printf(&out->mem, "%u", j->id));
	env_put(out, v, n, "SLURM_JOB_NAME", at, job_str(j, JS_NAME));
	env_put(out, v, n, "SLURM_JOB_PARTITION", at,
		j->part ? j->part->name : job_str(j, JS_PARTITION));
	env_put(out, v, n, "SLURM_JOB_QOS", at, job_str(j, JS_QOS));
	env_put(out, v, n, "SLURM_JOB_RESERVATION", at, resv_name_at(c, j));
	if (mem)
		env_put(out, v, n, j->pn_min_memory & MEM_PER_CPU ? "SLURM_MEM_PER_CPU" :
			"SLURM_MEM_PER_NODE", at,
			arena_printf(&out->mem, "%llu", (unsigned long long)mem));
	if (j->rare->segment_size)
		env_put(out, v, n, "SLURM_JOB_SEGMENT_SIZE", at,
			arena_printf(&out->mem, "%u", j->rare->segment_size));
	if (!j->alloc)
		return;
	env_put(out, v, n, "SLURM_JOB_CPUS_PER_NODE", at, job_cpus_per_node(out, j));
	env_put(out, v, n, "SLURM_JOB_NODELIST", at, effects_job_nodes(c, out, j));
	env_put(out, v, n, "SLURM_JOB_NUM_NODES", at,
		arena_printf(&out->mem, "%u", j->alloc->node_count));
	env_put(out, v, n, "SLURM_TASKS_PER_NODE", at, job_tasks_per_node(c, out, j));
}

#define ENV_OF_COMPONENT 26     /* two names for each */

void het_environment(const struct core *c, struct effects *out, const struct job *j,
		     const char ***v, uint32_t *n)
{
	const struct job *l = het_leader(c, j);
	uint32_t count = het_count(l);

	*n = 0;
	*v = NULL;
	if (!l)
		return;
	*v = arena_alloc(&out->mem, (count * ENV_OF_COMPONENT + 2) * sizeof(**v));
	for (const struct job *k = l; k; k = k->ties->het_next)
		env_component(c, out, k, v, n);
	(*v)[(*n)++] = arena_printf(&out->mem, "SLURM_PACK_SIZE=%u", count);
	(*v)[(*n)++] = arena_printf(&out->mem, "SLURM_HET_SIZE=%u", count);
}

/* ---- allocations ------------------------------------------------------- */

struct job_info_list_msg *het_response(struct core *c, struct effects *out, struct job *l, bool granted,
				       struct job_info_list_msg *m)
{
	m->resp = arena_alloc(&out->mem, het_count(l) * sizeof(*m->resp));
	m->cnt = 0;
	for (struct job *k = l; k; k = k->ties->het_next) {
		wire_init(&resource_allocation_response_msg_desc, &m->resp[m->cnt]);
		alloc_response_fill(c, out, k, granted, &m->resp[m->cnt++]);
	}
	return m;
}

void het_notify_alloc(struct core *c, struct job *j, struct effects *out)
{
	struct job *l = het_leader(c, j);

	if (!l || l->batch || !l->alloc_resp_port)
		return;
	for (const struct job *k = l; k; k = k->ties->het_next)
		if (job_is_pending(k))
			return;
	job_tell_srun(c, l, RESPONSE_HET_JOB_ALLOCATION,
		      het_response(c, out, l, true, effects_body(out, RESPONSE_HET_JOB_ALLOCATION)),
		      out);
}

/* ---- ends -------------------------------------------------------------- */

bool het_may_requeue(const struct core *c, const struct job *j)
{
	const struct job *l = het_leader(c, j);

	return l ? l->requeue && (j == l || !job_is_finished(l)) : j->requeue;
}

/* What no component can do without the others: when one of them fails, or
 * goes back to the queue, all do. */
void het_requeue(struct core *c, struct job *j, uint32_t flags, int64_t delay_sec,
		 struct effects *out)
{
	struct job *l = het_leader(c, j);

	for (struct job *k = l ? l : j; k; k = l ? k->ties->het_next : NULL)
		job_requeue(c, k, flags, delay_sec, out);
}

void het_requeue_node_failed(struct core *c, struct job *j, struct effects *out)
{
	job_run(j)->state_back = JOB_NODE_FAIL;
	het_requeue(c, j, 0, job_requeue_delay(c), out);
	job_run(j)->state_back = 0;
}

void het_end(struct core *c, struct job *j, uint32_t state, struct effects *out)
{
	het_end_but(c, j, state, NULL, out);
}

void het_end_but(struct core *c, struct job *j, uint32_t state, bool (*spared)(const struct job *), struct effects *out)
{
	struct job *l = het_leader(c, j);
	uint32_t reason = j->reason, code = j->run->exit_code;
	char *desc = mem_strdup(job_str(j, JS_STATE_DESC));

	for (struct job *k = l ? l : j; k; k = l ? k->ties->het_next : NULL) {
		if (job_is_finished(k) || (k != j && spared && spared(k)))
			continue;
		if (k != j) {
			job_run(k)->exit_code = code;
			job_run(k)->req_uid = j->run->req_uid;
			job_reason(c, k, reason, desc);
		}
		job_end(c, k, state, out);
	}
	free(desc);
}

/* One that never started will not: nor will those that wait with it. */
void het_pending_ended(struct core *c, struct job *j, uint32_t state, struct effects *out)
{
	struct job *l = het_leader(c, j);

	for (struct job *k = l; k; k = k->ties->het_next)
		if (k != j && job_is_pending(k)) {
			job_run(k)->exit_code = j->run->exit_code;
			job_run(k)->req_uid = j->run->req_uid;
			if (state != JOB_CANCELLED || j->reason == WAIT_DEP_INVALID)    /* else each keeps what it waited for */
				job_reason(c, k, j->reason, job_str(j, JS_STATE_DESC));
			job_end(c, k, state, out);
		}
}

/* ---- going ------------------------------------------------------------- */

/* When a job has really ended, which may be long after its EndTime. */
static int64_t ended_at(const struct job *j)
{
	return job_ended_suspended(j) && j->time_last_active > j->run->end_time ? j->time_last_active : j->run->end_time;
}

int64_t het_purge_at(const struct core *c, const struct job *l)
{
	int64_t last = burst_is_over(c, l) ? ended_at(l) : c->now;

	for (const struct job *k = l->ties->het_next; k; k = k->ties->het_next) {
		if (!job_is_finished(k) || job_is_completing(k) || !burst_is_over(c, k))
			last = c->now;
		last = ended_at(k) > last ? ended_at(k) : last;
	}
	return last + c->conf->minjobage;
}
