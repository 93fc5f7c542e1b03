/* SPDX-License-Identifier: Apache-2.0
 *
 * What becomes of a job's steps: they end, run out of time, lose a node, and
 * those that wait for room are told to ask again. */
#include <signal.h>

#include "conf/suboptions.h"
#include "slurmctld/core/job/jobs.h"
#include "slurmctld/core/job/orders.h"
#include "wire/proto/job.h"
#include "wire/proto/step.h"

/* An srun that found no room waits at its port to be told to ask again: so many are, and all that wait since old. */
static void steps_wake_some(struct core *c, struct job *j, int64_t count, int64_t old, struct effects *out)
{
	struct step **p = &j->steps;

	while (*p) {
		struct step *s = *p;
		struct job_step_kill_msg *m;

		if (s->id != STEP_PENDING || (count-- <= 0 && s->start_time > old)) {
			p = &s->next;
			continue;
		}
		m = effects_body(out, SRUN_STEP_SIGNAL);
		step_id_fill(j, s->id, &m->step_id);
		step_tell_srun(j, s, SRUN_STEP_SIGNAL, m, out);
		*p = s->next;
		step_row_drop(c, j, s);
		step_free(s);
	}
}

void steps_wake(struct core *c, struct job *j, struct effects *out)
{
	steps_wake_some(c, j, INT64_MAX, 0, out);
}

void step_ended(struct core *c, struct job *j, struct step *s, struct effects *out)
{
	int64_t count = s->cpu_count + conf_sub_number(c->conf, CONF_SUB(schedulerparameters, step_retry_count));
	uint32_t code = s->exit_code == NO_VAL ? 0 : s->exit_code;

	if ((s->id < STEP_MAX_NORMAL || s->id == STEP_INTERACTIVE) && (code == SIG_OOM || code > j->run->derived_ec))
		job_run(j)->derived_ec = code;
	j->time_last_active = c->now;
	step_remove(c, j, s);
	/* thousands may wait, and each would ask again at every end */
	steps_wake_some(c, j, count, c->now - conf_sub_number(c->conf, CONF_SUB(schedulerparameters, step_retry_time)), out);
}

/* All of its components, which have one number in all parts of a heterogeneous job. */
static void step_abort(struct core *c, struct job *j, uint32_t id, struct effects *out)
{
	struct job *leader = het_leader(c, j);

	for (struct job *k = leader ? leader : j; k; k = leader ? k->ties->het_next : NULL)
		for (struct step *s = k->steps; s; s = s->next) {
			if (s->id != id)
				continue;
			step_tell_over(k, s, out);
			step_signal(c, k, s, SIG_ABORT, 0, NULL, out);
			s->terminated = true;
			step_dirty(c, k, s);
		}
}

void step_orphaned(struct core *c, struct job *j, struct step *s, uint32_t rank, struct effects *out)
{
	struct task_exit_msg *m = effects_body(out, MESSAGE_TASK_EXIT);

	effect_log(out, 2, "StepId=%u.%u has lost its slurmstepd on node %s", j->id, s->id, c->node[s->node[rank]]->name);
	if (s->tids) {
		size_t bytes = s->tasks[rank] * sizeof(uint32_t);

		step_id_fill(j, s->id, &m->step_id);
		m->step_id.step_het_comp = s->het_comp;
		m->return_code = SIGKILL;
		m->num_tasks = m->task_id_list_count = s->tasks[rank];
		m->task_id_list = memcpy(arena_alloc(&out->mem, bytes + 1), s->tids[rank], bytes);
		step_tell_srun(j, s, MESSAGE_TASK_EXIT, m, out);
	}
	if (s->flags & SSF_NO_KILL)
		return;
	step_abort(c, j, s->id, out);
	if (s->node_count >= STEP_TREE_WIDTH)   /* the dead one may have held the reports of others */
		bitset_set_range(s->done, 0, s->node_count - 1);
}

void step_limit_kill(struct core *c, const struct job *j, const struct step *s, const struct node *only, struct effects *out)
{
	struct kill_job_msg *m = effects_body(out, REQUEST_KILL_TIMELIMIT);
	struct effect *e;

	step_id_fill(j, s->id, &m->step_id);
	m->step_id.step_het_comp = s->het_comp;
	m->het_job_id = j->rare->het_job_id;
	m->job_state = j->state;
	m->job_uid = j->uid;
	m->job_gid = j->gid;
	m->nodes = effects_job_nodes(c, out, j);
	m->time = c->now;
	m->start_time = j->start_time;
	e = effect_nodes(c, out, REQUEST_KILL_TIMELIMIT, m);
	for (uint32_t i = 0; i < s->node_count; i++)
		if (!only || s->node[i] == only->index)
			effect_node_add(e, c->node[s->node[i]]);
	e->job_id = j->id;
	e->step_id = s->id;
}

void steps_go_on(struct core *c, struct job *j, struct effects *out)
{
	for (struct step *s = j->steps; s; s = s->next)
		if (s->kill_time)
			step_limit_follow(c, j, s);
	steps_wake(c, j, out);
}

void steps_time_limits(struct core *c, struct job *j, struct effects *out)
{
	for (struct step *s = j->steps; s; s = s->next) {
		struct srun_timeout_msg *m;

		if (!time_due(s->kill_time, c->now))
			continue;
		s->kill_time = 0;
		step_dirty(c, j, s);
		m = effects_body(out, SRUN_TIMEOUT);
		step_id_fill(j, s->id, &m->step_id);
		m->timeout = c->now;
		step_tell_srun(j, s, SRUN_TIMEOUT, m, out);
		s->state = JOB_TIMEOUT;
		step_limit_kill(c, j, s, NULL, out);
	}
}

void job_tell_node_fail(struct core *c, struct job *j, const struct node *n,
			struct effects *out)
{
	struct srun_node_fail_msg *m = effects_body(out, SRUN_NODE_FAIL);

	step_id_fill(j, NO_VAL, &m->step_id);
	m->nodelist = arena_strdup(&out->mem, n->name);
	if (!streq(n->name, job_str(j, JS_BATCH_HOST)) &&
	    manager_pass(c, j, SRUN_NODE_FAIL, m, out))
		return;
	job_tell_srun(c, j, SRUN_NODE_FAIL, m, out);
	for (const struct step *s = j->steps; s; s = s->next) {
		bool here = false;

		for (uint32_t i = 0; i < s->node_count; i++)
			here |= s->node[i] == n->index;
		if (here)
			step_tell_srun(j, s, SRUN_NODE_FAIL, m, out);
	}
}
