/* SPDX-License-Identifier: Apache-2.0
 *
 * From "has its nodes" to "runs", and the controller's part of the end.
 *
 * A job that has been given nodes is CONFIGURING while PrologSlurmctld or slurm_bb_pre_run runs or
 * nodes boot; only then do node daemons hear of it.  One that ended stays
 * COMPLETING until EpilogSlurmctld is over, too.  Programs that a restart
 * finds unfinished are run again. */
#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/wait.h>

#include "slurmctld/core/job/jobs.h"
#include "wire/proto/step.h"

/* ---- programs ---------------------------------------------------------- */

uint32_t prep_timeout_sec(const struct core *c, bool prolog)
{
	uint16_t own = prolog ? c->conf->prologtimeout : c->conf->epilogtimeout;        /* PrologEpilogTimeout where they are not given */

	return own == NO_VAL16 || own == INFINITE16 ? 0 : own;
}

static uint8_t start_all(struct core *c, struct job *j, enum run_kind kind,
			 const struct conf_strings *list, struct effects *out)
{
	const char *context = kind == RUN_PROLOG ? "SLURM_SCRIPT_CONTEXT=prolog_slurmctld" :
		"SLURM_SCRIPT_CONTEXT=epilog_slurmctld";
	const char **env = job_environment(c, out, j, kind == RUN_EPILOG), **all;
	uint32_t n = 0;

	while (env[n])
		n++;
	all = arena_alloc(&out->mem, (n + 2) * sizeof(*all));
	memcpy(all, env, n * sizeof(*all));
	all[n] = context;
	all[n + 1] = NULL;
	job_run(j)->prep_run = ++c->last_run;
	for (uint32_t i = 0; i < list->count && i < UINT8_MAX; i++) {
		const char **argv = arena_zalloc(&out->mem, 2 * sizeof(*argv));
		struct effect *e = effect_run(out, kind, argv);

		argv[0] = arena_strdup(&out->mem, list->v[i]);
		e->env = all;
		e->env_names = true;
		e->env_uid = j->uid;
		e->env_gid = j->gid;
		e->job_id = j->id;
		e->run = j->run->prep_run;
		e->timeout_sec = prep_timeout_sec(c, kind == RUN_PROLOG);
	}
	job_dirty(c, j);
	return (uint8_t)(list->count < UINT8_MAX ? list->count : UINT8_MAX);
}

/* ---- before ------------------------------------------------------------ */

bool prep_nodes_ready(const struct core *c, const struct job *j)
{
	for (uint32_t i = 0; i < j->alloc->node_count; i++)
		if (c->node[j->alloc->share[i].node]->state & NODE_POWER_AWAY)
			return false;
	return true;
}

/* The job's time limit counts from now, as do the limits of components that have waited for the job. */
static void limits_begin(struct core *c, struct job *j)
{
	struct job *leader = het_leader(c, j);

	for (struct job *k = leader ? leader : j; k; k = k->ties->het_next)
		if (job_is_running(k) && k->time_limit_min != INFINITE && !k->run->preempt_time) {
			job_run(k)->end_time = c->now + (int64_t)k->time_limit_min * 60;
			job_dirty(c, k);
		}
}

static void prolog_configured(struct core *c, struct job *j, struct effects *out)
{
	int64_t took = c->now - j->start_time;

	if (j->state & JOB_POWER_UP_NODE) {
		j->start_time = c->now;
		j->updated = true;      /* the accounts do not charge the boot either */
	} else {
		job_run(j)->tot_sus_sec = took;
	}
	limits_begin(c, j);
	if (took)
		effect_log(out, 3, "Configuration for JobId=%u is complete, after %lld seconds",
			   j->id, (long long)took);
	job_move(c, j, j->state & ~(uint32_t)(JOB_CONFIGURING | JOB_POWER_UP_NODE));
	manager_choose(c, j, out);
	job_launch(c, j, out);
	depend_wake(c, j, out);
}

void prep_check(struct core *c, struct job *j, struct effects *out)
{
	if (!(j->state & JOB_CONFIGURING) || !job_is_running(j) || j->run->prolog_ctld || !prep_nodes_ready(c, j))
		return;
	if (burst_is_awaited(c, j))
		job_dirty(c, j);        /* its buffer may have waited for the nodes */
	else
		prolog_configured(c, j, out);
}

void prep_reboot(struct core *c, const struct job *j, struct effects *out)
{
	bool all = job_reboots_nodes(c, j);

	if (j->rare->reboot && !all)
		effect_log(out, 2, "JobId=%u: without a RebootProgram its nodes are not rebooted", j->id);
	bitset_foreach(i, j->alloc->nodes) {
		struct node *n = c->node[i];

		if (n->state & NODE_POWER_AWAY || !(all || n->modes_due))       /* a node that is away boots anyway */
			continue;
		n->reboot_time = 0;
		node_move(c, n, n->state | NODE_BOOTS_FOR_JOB | NODE_STATE_NO_RESPOND);
		c->job_reboots = true;
	}
}

void prep_begin(struct core *c, struct job *j, struct effects *out)
{
	bool ready = prep_nodes_ready(c, j);

	job_run(j)->prep_failed = false;
	job_run(j)->prolog_ctld = 0;
	if (c->conf->prologslurmctld.count)
		job_run(j)->prolog_ctld = start_all(c, j, RUN_PROLOG, &c->conf->prologslurmctld, out);
	if (!j->run->prolog_ctld && ready && !burst_is_awaited(c, j)) {
		job_launch(c, j, out);
		return;
	}
	if (!ready)
		power_wanted(c);
	job_move(c, j, j->state | JOB_CONFIGURING | (ready ? 0 : JOB_POWER_UP_NODE));
}

void job_tell_owner(struct core *c, struct job *j, const char *text, struct effects *out)
{
	struct srun_user_msg *m = effects_body(out, SRUN_USER_MSG);

	step_id_fill(j, NO_VAL, &m->step_id);
	m->msg = text;
	job_tell_srun(c, j, SRUN_USER_MSG, m, out);
}

static void prolog_failed(struct core *c, struct job *j, struct effects *out)
{
	job_run(j)->prep_failed = false;
	if (j->batch && het_may_requeue(c, j)) {
		het_requeue(c, j, 0, job_requeue_delay(c), out);
		return;
	}
	effect_log(out, 3, "unable to requeue JobId=%u: %s", j->id,
		   err_str(j->batch ? E_DISABLED : E_BATCH_ONLY));
	job_tell_owner(c, j, "PrologSlurmctld failed, job killed", out);
	job_run(j)->req_uid = 0;
	het_end(c, j, JOB_CANCELLED, out);
}

static void prolog_over(struct core *c, struct job *j, const struct core_event *ev,
			struct effects *out)
{
	if (!j->run->prolog_ctld)
		return;
	/* Killed but for its time: somebody ended the job, or us. */
	if (ev->timed_out || (WIFEXITED(ev->status) && WEXITSTATUS(ev->status))) {
		effect_log(out, 2, "PrologSlurmctld of JobId=%u failed", j->id);
		job_run(j)->prep_failed = true;
	}
	if (--job_run(j)->prolog_ctld)
		return;
	job_dirty(c, j);
	if (j->run->prep_failed)
		prolog_failed(c, j, out);
	else
		prep_check(c, j, out);
}

/* ---- after ------------------------------------------------------------- */

void prep_end(struct core *c, struct job *j, struct effects *out)
{
	if (j->run->prolog_ctld)
		effects_add(out, EFF_RUN_KILL)->job_id = j->id;
	job_run(j)->prolog_ctld = 0;
	job_run(j)->epilog_ctld = 0;
	if (c->conf->epilogslurmctld.count)
		job_run(j)->epilog_ctld = start_all(c, j, RUN_EPILOG, &c->conf->epilogslurmctld, out);
}

static void epilog_over(struct core *c, struct job *j, struct effects *out)
{
	if (!j->run->epilog_ctld || --job_run(j)->epilog_ctld)
		return;
	job_dirty(c, j);
	job_clean_check(c, j, out);
}

void prep_program(struct core *c, const struct core_event *ev, struct effects *out)
{
	struct job *j = job_find(c, ev->job_id);

	/* Of an earlier life of the job. */
	if (!j || j->run->prep_run != ev->run)
		return;
	if (ev->run_kind == RUN_PROLOG)
		prolog_over(c, j, ev, out);
	else if (ev->run_kind == RUN_EPILOG)
		epilog_over(c, j, out);
}

void prep_restart(struct core *c, struct job *j, struct effects *out)
{
	if (job_is_completing(j) && j->run->epilog_ctld) {
		prep_end(c, j, out);
		job_clean_check(c, j, out);
	} else if (j->state & JOB_CONFIGURING && j->run->prolog_ctld) {
		job_move(c, j, j->state & ~(uint32_t)JOB_CONFIGURING);
		prep_begin(c, j, out);
	} else {
		prep_check(c, j, out);
	}
}
