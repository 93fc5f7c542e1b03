/* SPDX-License-Identifier: Apache-2.0
 *
 * A running job gives memory back: by scontrol update, or by itself with --mem-update, to what it uses then and a margin.
 *
 * Keeps: others get that memory only when every node of the job has lowered its limit.  Until then nothing of it is
 * saved: a controller that starts meanwhile counts what the job had. */
#include "slurmctld/core/job/jobs.h"
#include "wire/proto/job.h"
#include "wire/proto/misc.h"

#define LEAST_PART 10           /* --mem-update leaves a job a tenth */

static uint64_t most_memory(const struct job_alloc *a)
{
	uint64_t most = 0;

	for (uint32_t i = 0; i < a->node_count; i++)
		most = a->share[i].mem_mb > most ? a->share[i].mem_mb : most;
	return most;
}

/* Nodes answer for a job by its extern step, and have these messages since 26.05. */
static enum err nodes_can(const struct core *c, const struct job *j)
{
	if (j->alloc->mem_awaited || j->alloc->prolog || j->state & JOB_CONFIGURING)
		return E_TRANSITION_STATE_NO_UPDATE;
	if (!(c->conf->prologflags & PROLOG_FLAG_CONTAIN))
		return E_EXTERN_ONLY;
	bitset_foreach(i, j->alloc->nodes)
		if (!c->node[i]->version_known || !wire_version_in(c->node[i]->version, SINCE(26_05)))
			return E_NOT_SUPPORTED;
	return E_OK;
}

static void nodes_ask(struct core *c, struct job *j, uint16_t type, const void *body, struct effects *out)
{
	struct effect *e = effect_nodes(c, out, type, body);

	e->job_id = j->id;
	bitset_foreach(i, j->alloc->nodes)
		effect_node_add(e, c->node[i]);
	j->alloc->mem_awaited = j->alloc->node_count;
	j->alloc->mem_used_mb = 0;
	j->alloc->mem_failed = false;
}

enum err job_memory_lower(struct core *c, struct job *j, uint64_t mb, struct effects *out)
{
	enum err e = nodes_can(c, j);
	struct update_job_mem_msg *m;

	if (e != E_OK)
		return e;
	if (!mb || mb & MEM_PER_CPU || mb >= most_memory(j->alloc))
		return E_INVALID_TASK_MEMORY;
	m = effects_body(out, REQUEST_UPDATE_JOB_MEM);
	step_id_fill(j, NO_VAL, &m->step_id);
	m->job_mem_per_node = mb;
	nodes_ask(c, j, REQUEST_UPDATE_JOB_MEM, m, out);
	j->alloc->mem_to_mb = mb;
	j->alloc->cred_from = c->now + 1;
	return E_OK;
}

int64_t job_memory_due(const struct job *j)
{
	uint16_t minutes = j->rare->mem_update_delay;
	int64_t due = j->start_time + minutes * 60;

	/* a job that became smaller after that time may have done so for this */
	return !minutes || minutes == NO_VAL16 || !j->alloc || j->alloc->mem_looked || j->run->resize_time >= due ? NEVER : due;
}

void job_memory_look(struct core *c, struct job *j, struct effects *out)
{
	struct job_mem_usage_msg *m;
	enum err e;

	if (c->now < job_memory_due(j) || (e = nodes_can(c, j)) == E_TRANSITION_STATE_NO_UPDATE)
		return;
	j->alloc->mem_looked = true;
	if (e != E_OK || !c->conf->jobacctgathertype) {
		effect_log(out, 2, "JobId=%u: --mem-update has no effect without PrologFlags=Contain, a JobAcctGatherType and "
			   "nodes of 26.05 or later", j->id);
		return;
	}
	m = effects_body(out, REQUEST_JOB_MEM_USAGE);
	step_id_fill(j, NO_VAL, &m->step_id);
	nodes_ask(c, j, REQUEST_JOB_MEM_USAGE, m, out);
}

static void use_known(struct core *c, struct job *j, struct effects *out)
{
	uint64_t margin = j->rare->mem_update_margin == NO_VAL16 ? 0 : j->rare->mem_update_margin;
	uint64_t mb = j->alloc->mem_used_mb * (100 + margin) / 100, least = most_memory(j->alloc) / LEAST_PART;

	/* refused where it uses about what it has */
	(void)job_memory_lower(c, j, mb > least ? mb : least, out);
}

/* The limit that a node gets back.  A step manager takes that of its own node for all nodes of the job, and has been told mem_to_mb. */
static uint64_t limit_back(const struct core *c, const struct job *j, const struct job_share *s)
{
	bool manages = job_is_managed(c, j) && streq(c->node[s->node]->name, job_str(j, JS_BATCH_HOST));

	return manages && s->mem_mb < j->alloc->mem_to_mb ? j->alloc->mem_to_mb : s->mem_mb;
}

/* Gives the nodes their old limits back, for some may have lowered them.  mem_failed stays set, so their answers change nothing. */
static void limits_restore(struct core *c, struct job *j, struct effects *out)
{
	struct job_alloc *a = j->alloc;
	struct effect *e = NULL;

	for (uint32_t i = 0; i < a->node_count; i++) {
		if (!e || limit_back(c, j, &a->share[i]) != limit_back(c, j, &a->share[i - 1])) {
			struct update_job_mem_msg *m = effects_body(out, REQUEST_UPDATE_JOB_MEM);

			step_id_fill(j, NO_VAL, &m->step_id);
			m->job_mem_per_node = limit_back(c, j, &a->share[i]);
			e = effect_nodes(c, out, REQUEST_UPDATE_JOB_MEM, m);
			e->job_id = j->id;
		}
		effect_node_add(e, c->node[a->share[i].node]);
	}
	a->mem_awaited = a->node_count;
	a->cred_from = c->now + 1;
}

void job_memory_answer(struct core *c, struct job *j, const struct node *n, const struct core_event *ev, uint32_t code,
		       struct effects *out)
{
	struct job_alloc *a = j->alloc;
	bool looked = ev->sent_type == REQUEST_JOB_MEM_USAGE;
	const struct job_mem_usage_resp_msg *use = ev->reply_type == RESPONSE_JOB_MEM_USAGE ? ev->reply : NULL;

	if (!a || !a->mem_awaited)
		return;
	if (looked ? !use || !use->mem_usage || use->mem_usage > UINT32_MAX : code != E_OK) {
		if (!a->mem_failed)
			effect_log(out, 2, "JobId=%u keeps its memory: node %s %s", j->id, n->name,
				   looked ? "has not told its use" : "has not lowered its limit");
		else if (!looked && !a->mem_to_mb)
			effect_log(out, 2, "JobId=%u may have a lower memory limit on node %s, which has not set the old one again", j->id, n->name);
		a->mem_failed = true;
	} else if (looked) {
		a->mem_used_mb = use->mem_usage > a->mem_used_mb ? use->mem_usage : a->mem_used_mb;
	} else {
		a->cred_from = c->now + 1;
	}
	if (--a->mem_awaited)
		return;
	if (a->mem_to_mb && (job_is_running(j) || job_base(j) == JOB_SUSPENDED)) {
		if (a->mem_failed)
			limits_restore(c, j, out);
		else
			job_shrink_memory(c, j, a->mem_to_mb, out);
	}
	a->mem_to_mb = 0;
	if (!a->mem_failed && looked && job_is_running(j))
		use_known(c, j, out);
}
