/* SPDX-License-Identifier: Apache-2.0
 *
 * srun --async (26.05): srun has gone when its step runs, so the job's step manager keeps
 * the request until there is room, and then launches the step in srun's place.
 *
 * Keeps: the launch is root's message, so nothing of the user's is in it that nodes grant to
 * root alone.  A step that waits has its number, and no node. */
#include <signal.h>
#include <string.h>

#include "slurmctld/core/job/orders.h"
#include "slurmctld/core/state/record.h"
#include "slurmctld/core/step/steps.h"
#include "wire/launch_flags.h"
#include "wire/proto/base.h"
#include "wire/proto/step.h"

#define MISSES_MAX 8            /* steps without room that those behind them may pass */
#define ORDERS_MAX_MB 1024      /* for the requests of a job's waiting steps: root's memory, outside the job's limits */

/* ---- the launch --------------------------------------------------------- */

/* Without `replace` a value that the user has given stays. */
static void launch_env_set(struct effects *out, struct launch_tasks_request_msg *m, const char *name, const char *value, bool replace)
{
	size_t len = strlen(name);
	uint32_t at = 0;

	while (at < m->env_count && (!m->env[at] || strncmp(m->env[at], name, len) || m->env[at][len] != '='))
		at++;
	if (!value || (at < m->env_count && !replace))
		return;
	m->env[at] = arena_printf(&out->mem, "%s=%s", name, value);
	m->env_count += at == m->env_count;
}

/* What srun tells its tasks about their step; the rest is the node's to add. */
static void launch_env(const struct core *c, const struct job *j, const struct step *s, const struct launch_params *p,
		       struct launch_tasks_request_msg *m, struct effects *out)
{
	const char *nodes = arena_printf(&out->mem, "%u", s->node_count), *tasks = arena_printf(&out->mem, "%u", s->num_tasks);
	const char *each = counts_text(out, s->tasks, s->node_count);
	const struct { const char *name, *value; bool replace; } own[] = {
		{ "SLURM_CLUSTER_NAME", c->conf->clustername, true },
		{ "SLURM_JOB_ACCOUNT", job_str(j, JS_ACCOUNT), true },
		{ "SLURM_JOB_NODELIST", s->node_list, false },
		{ "SLURM_STEP_NODELIST", s->node_list, true },
		{ "SLURM_STEP_NUM_NODES", nodes, true },
		{ "SLURM_STEP_NUM_TASKS", tasks, true },
		{ "SLURM_STEP_TASKS_PER_NODE", each, true },
		{ "SLURM_STEP_RESV_PORTS", s->resv_ports, true },
		{ "SLURM_STEP_LAUNCHER_PORT", "0", true },
		{ "SLURM_SRUN_COMM_PORT", "0", true },
		{ "SLURM_MPI_TYPE", "none", true },
		{ "SLURM_TASKS_PER_NODE", p->preserve_env ? NULL : each, true },
		{ "SLURM_NNODES", p->preserve_env ? NULL : nodes, true },
		{ "SLURM_NTASKS", p->preserve_env ? NULL : tasks, true },
		{ "SLURM_NPROCS", p->preserve_env ? NULL : tasks, true },
	};
	size_t count = sizeof(own) / sizeof(*own);

	m->env = arena_zalloc(&out->mem, (p->env_count + count) * sizeof(*m->env));
	for (m->env_count = 0; m->env_count < p->env_count; m->env_count++)
		m->env[m->env_count] = p->env[m->env_count];
	for (size_t i = 0; i < count; i++)
		launch_env_set(out, m, own[i].name, own[i].value, own[i].replace);
}

static uint32_t launch_flags_of(const struct job_step_create_request_msg *q)
{
	const struct launch_params *p = &q->launch_params;

	return LAUNCH_LOCAL_IO | (p->multi_prog ? LAUNCH_MULTI_PROG : 0) | (p->buffered_stdio ? LAUNCH_BUFFERED_IO : 0) |
	       (p->labelio ? LAUNCH_LABEL_IO : 0) | (q->flags & SSF_OVERCOMMIT ? LAUNCH_OVERCOMMIT : 0) |
	       (q->flags & SSF_EXT_LAUNCHER ? LAUNCH_EXT_LAUNCHER : 0) | (q->flags & SSF_TASK_SHARING ? LAUNCH_TASK_SHARING : 0) |
	       (q->flags & SSF_WAIT_FOR_CHILDREN ? LAUNCH_WAIT_FOR_CHILDREN : 0) |
	       (q->flags & SSF_KILL_ON_BAD_EXIT ? LAUNCH_KILL_ON_BAD_EXIT : 0);
}

/* What the nodes are told as srun has said it. */
static void launch_wishes(const struct core *c, const struct launch_params *p, struct launch_tasks_request_msg *m)
{
	m->argv = p->argv;
	m->argv_count = p->argv_count;
	m->spank_job_env = p->spank_job_env;
	m->spank_job_env_count = p->spank_job_env_count;
	m->container = p->container;
	m->runtime = p->runtime;
	m->cwd = p->cwd;
	m->ntasks_per_board = p->ntasks_per_board;
	m->ntasks_per_core = p->ntasks_per_core;
	m->ntasks_per_tres = p->ntasks_per_tres;
	m->ntasks_per_socket = p->ntasks_per_socket;
	m->cpus_per_task = p->cpus_per_task;
	m->threads_per_core = p->threads_per_core;
	m->task_dist = p->task_dist;
	m->accel_bind_type = p->accel_bind_type;
	m->cpu_bind_type = p->cpu_bind_type;
	m->cpu_bind = p->cpu_bind;
	m->mem_bind_type = p->mem_bind_type;
	m->mem_bind = p->mem_bind;
	m->tres_bind = p->tres_bind;
	m->tres_freq = p->tres_freq;
	m->cpu_freq_min = p->cpu_freq_min;
	m->cpu_freq_max = p->cpu_freq_max;
	m->cpu_freq_gov = p->cpu_freq_gov;
	m->ifname = p->input_filename;
	m->ofname = p->output_filename ? p->output_filename : "slurm-%J.out";
	m->efname = p->error_filename ? p->error_filename : m->ofname;
	m->open_mode = p->open_mode;
	m->profile = p->profile;
	m->acctg_freq = p->acctg_freq;
	m->task_prolog = p->task_prolog;
	m->task_epilog = p->task_epilog;
	m->slurmd_debug = (uint16_t)p->slurmd_debug;
	m->oom_kill_step = p->oom_kill_step == NO_VAL16 ? (c->conf->taskpluginparam & OOM_KILL_STEP) != 0 : p->oom_kill_step == 1;
}

static void async_launch(struct core *c, struct job *j, const struct step *s, const struct job_step_create_request_msg *asked,
			 struct effects *out)
{
	struct launch_tasks_request_msg *m = effects_body(out, REQUEST_LAUNCH_TASKS);
	struct job_step_create_request_msg q;
	struct step_layout l = { 0 };
	struct effect *e;

	wire_copy(&job_step_create_request_msg_desc, &q, asked, &out->mem);
	launch_wishes(c, &q.launch_params, m);
	launch_env(c, j, s, &q.launch_params, m, out);
	m->flags = launch_flags_of(&q);
	m->tres_per_task = q.tres_per_task;
	m->mpi_plugin_id = MPI_PLUGIN_NONE;     /* srun refuses --async with any other */
	m->options.tag = "job_options";
	m->het_job_step_cnt = m->het_job_id = m->het_job_nnodes = m->het_job_ntasks = NO_VAL;
	m->het_job_offset = m->het_job_node_offset = m->het_job_task_offset = NO_VAL;
	m->stepmgr = arena_strdup(&out->mem, job_str(j, JS_BATCH_HOST));
	step_id_fill(j, s->id, &m->step_id);
	step_layout_fill(out, s, s->start_protocol, &l);
	m->complete_nodelist = l.node_list;
	m->nnodes = l.node_cnt;
	m->ntasks = l.task_cnt;
	m->node_tasks = arena_zalloc(&out->mem, l.node_cnt * sizeof(*m->node_tasks));
	for (uint32_t i = 0; i < l.node_cnt; i++)
		m->node_tasks[i] = (struct launch_node_tasks){ .count = (uint16_t)l.tids[i].v_count, .gtids = l.tids[i].v,
							       .gtids_count = l.tids[i].v_count };
	m->cred_version = s->start_protocol;
	cred_fill_step(c, out, j, s, &m->cred.cred);
	e = effect_nodes(c, out, REQUEST_LAUNCH_TASKS, m);
	for (uint32_t i = 0; i < s->node_count; i++)
		effect_node_add(e, c->node[s->node[i]]);
	e->sign_cred = true;
	e->client_version = s->start_protocol;
	e->job_id = j->id;
	e->step_id = s->id;
}

void async_launch_failed(struct core *c, struct job *j, uint32_t step_id, uint32_t node, enum err rc, struct effects *out)
{
	struct step_id_members id = { .step_id = step_id, .step_het_comp = NO_VAL };
	struct step *s = step_find(j, &id);

	if (!s || !s->done)
		return;
	effect_log(out, 3, "StepId=%u.%u cannot be launched on %s: %s", j->id, s->id, c->node[node]->name, err_str((int)rc));
	if (s->state == JOB_RUNNING)
		step_signal(c, j, s, SIGKILL, 0, NULL, out);
	s->state = JOB_FAILED;
	s->exit_code = 1 << 8;
	for (uint32_t i = 0; i < s->node_count; i++)
		if (s->node[i] == node)
			bitset_set(s->done, i);
	if (bitset_count(s->done) == s->node_count)
		step_ended(c, j, s, out);
}

/* ---- the queue ---------------------------------------------------------- */

/* A placed step that all its nodes can run without an srun. */
static enum err async_place(struct core *c, const struct core_event *ev, struct job *j, struct step **s, struct err_text *why)
{
	enum err rc = step_make(c, ev, j, s, why);
	enum wire_version v;

	if (rc != E_OK || (wire_version_find((*s)->start_protocol, &v) && wire_version_in(v, SINCE(26_05))))
		return rc;
	step_free(*s);
	return err_set(why, E_NOT_SUPPORTED, "srun --async needs node daemons of 26.05 or newer");
}

static enum err async_may_wait(const struct job *j, struct err_text *why)
{
	size_t kept = 0;

	for (const struct step *s = j->steps; s; s = s->next)
		for (const struct arena *a = s->order ? &s->order->mem : NULL; a; a = a->next)
			kept += a->cap;
	if (kept >> 20 < ORDERS_MAX_MB)
		return E_OK;
	return err_set(why, E_STEP_LIMIT, "the waiting steps of this job take %d MB: submit more when some have started", ORDERS_MAX_MB);
}

static uint32_t async_wait(struct core *c, const struct core_event *ev, struct job *j)
{
	struct step *s = step_waiting(c, ev, j);

	s->id = step_next_id(c, j);
	s->start_time = 0;
	s->order = mem_zalloc(sizeof(*s->order));
	s->order->version = ev->caller.version;
	s->order->asked = arena_alloc(&s->order->mem, sizeof(*s->order->asked));
	wire_copy(&job_step_create_request_msg_desc, s->order->asked, ev->body, &s->order->mem);
	step_add(j, s);
	record_step_start(c, j, s);
	return s->id;
}

static enum err async_allowed(const struct job_step_create_request_msg *m, struct err_text *why)
{
	const struct launch_params *p = &m->launch_params;

	if (m->immediate || m->flags & SSF_INTERACTIVE || !p->present || !p->argv_count || p->pty || p->no_alloc || p->parallel_debug)
		return E_INVALID_FEATURE;
	if (p->mpi_plugin_name && !streq(p->mpi_plugin_name, "none"))
		return err_set(why, E_NOT_SUPPORTED, "srun --async makes no MPI step");
	if (m->step_id.step_id != NO_VAL || m->step_id.step_het_comp != NO_VAL)
		return err_set(why, E_NOT_SUPPORTED, "srun --async cannot make a step of several components");
	return E_OK;
}

void async_create(struct core *c, const struct core_event *ev, struct job *j, struct effects *out)
{
	struct job_step_create_response_msg *r;
	struct err_text why = { "" };
	struct step *s = NULL;
	enum err rc = async_allowed(ev->body, &why);
	uint32_t id;
	bool waits;

	if (rc == E_OK)
		rc = async_place(c, ev, j, &s, &why);
	if (rc == E_OK && job_base(j) == JOB_SUSPENDED) {
		step_free(s);
		rc = E_NODES_BUSY;
	}
	waits = step_lacks_room(rc);
	if (waits)
		rc = async_may_wait(j, &why);
	if (rc != E_OK) {
		effect_reply_rc_msg(out, ev, rc, why.text[0] ? why.text : NULL);
		return;
	}
	if (!waits) {
		id = s->id = step_next_id(c, j);
		step_begin(c, j, s);
		async_launch(c, j, s, ev->body, out);
	} else {
		id = async_wait(c, ev, j);
	}
	/* In both cases the launch is still to come, and srun needs no credential. */
	r = effect_reply(out, ev, RESPONSE_JOB_STEP_CREATE);
	step_id_fill(j, id, &r->step_id);
	r->state = JOB_PENDING;
}

/* Launch a waiting step, or fail it if it can never start.  False: the step has no room yet. */
static bool async_try(struct core *c, struct job *j, struct step *waiting, struct effects *out)
{
	const struct core_event ev = { .body = waiting->order->asked, .caller = { .uid = j->uid, .version = waiting->order->version } };
	struct err_text why = { "" };
	struct step *s = NULL;
	enum err rc = async_place(c, &ev, j, &s, &why);

	if (step_lacks_room(rc))
		return false;
	if (rc == E_OK) {
		s->id = waiting->id;
		s->time_limit_min = waiting->time_limit_min;    /* scontrol may have changed that */
		step_limit_follow(c, j, s);
		s->told = waiting->told;                        /* The waiting step's record goes on. */
		s->recorded = waiting->recorded;
		waiting->recorded = false;
		step_begin(c, j, s);
		async_launch(c, j, s, ev.body, out);
	} else {
		effect_log(out, 3, "StepId=%u.%u can no longer start: %s", j->id, waiting->id, why.text[0] ? why.text : err_str((int)rc));
		waiting->state = JOB_FAILED;
		waiting->exit_code = 1 << 8;
	}
	step_remove(c, j, waiting);
	return true;
}

void async_run(struct core *c, struct job *j, struct effects *out)
{
	uint32_t misses = 0;

	for (struct step *s = job_is_running(j) ? j->steps : NULL, *next; s && misses < MISSES_MAX; s = next) {
		next = s->next;
		misses += s->order && !async_try(c, j, s, out);
	}
}

void async_drop(struct core *c, struct job *j)
{
	for (struct step *s = j->steps, *next; s; s = next) {
		next = s->next;
		if (s->order)
			step_remove(c, j, s);
	}
}
