/* SPDX-License-Identifier: Apache-2.0
 *
 * What SPANK plugins are told about a step, and when they are called. */
#include "slurmd/stepd/task/plugins.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "auth/cred.h"
#include "conf/suboptions.h"
#include "slurmd/spank/plugstack.h"
#include "wire/base/log.h"
#include "wire/proto/alloc.h"
#include "wire/proto/cred.h"
#include "wire/proto/job.h"
#include "wire/proto/step.h"

#define OPTION_SPANK 0x4400

/* The step and the environment that a plugin changes: the step's, or in a task its own. */
static struct view {
	struct step *step;
	struct envv *env;
	struct plugstack_job job;
} view;

/* --- what plugins see --- */

static char **view_env(void *arg)
{
	const struct view *v = arg;

	return v->env->v;
}

static const char *view_env_get(void *arg, const char *name)
{
	const struct view *v = arg;

	return envv_get(v->env, name);
}

static void view_env_set(void *arg, const char *name, const char *value)
{
	struct view *v = arg;

	if (value)
		envv_set(v->env, name, "%s", value);
	else
		envv_unset(v->env, name);
}

static void task_fill(struct task *t, struct plugstack_task *out)
{
	*out = (struct plugstack_task){
		.id = t->ltid, .gtid = t->gtid, .pid = t->pid, .exited = t->reaped,
		.status = t->status,
	};
}

static bool view_task(void *arg, uint32_t id, struct plugstack_task *out)
{
	const struct view *v = arg;

	if (id >= v->step->task_count)
		return false;
	task_fill(&v->step->tasks[id], out);
	return true;
}

static void share_fill(struct step *s, struct plugstack_job *j)
{
	struct cred_node_share share = {0};
	struct err_text why;

	if (cred_node_share(s->cred, s->start.node_name, &s->mem, &share, &why) != E_OK)
		return;
	if (share.job_cores)
		j->job_cores = bitset_to_ranges(share.job_cores);
	if (share.step_cores)
		j->step_cores = bitset_to_ranges(share.step_cores);
	j->job_mem_mb = share.job_mem_mb;
	j->step_mem_mb = share.step_mem_mb;
}

static void view_fill(struct step *s)
{
	struct plugstack_job *j = &view.job;
	uint16_t per_task = s->launch ? s->cpus_per_task :
			    s->batch ? s->batch->cpus_per_task : 0;

	view.step = s;
	view.env = &s->env;
	*j = (struct plugstack_job){
		.uid = s->uid, .gid = s->gid, .gids = s->gids, .gid_count = (int)s->gid_count,
		.job_id = s->id.job_id, .step_id = s->id.step_id,
		.array_job_id = s->array_job_id, .array_task_id = s->array_task_id,
		.restarts = s->cred->job_restart_cnt, .nodes = s->node_count,
		.node_id = s->node_id, .tasks_here = s->task_count,
		.tasks = s->ntasks ? s->ntasks : s->task_count,
		.cpus_per_task = per_task && per_task != NO_VAL16 ? per_task : 1,
		.cpus = (uint16_t)s->cpus, .env = view_env, .env_get = view_env_get,
		.env_set = view_env_set, .task = view_task, .arg = &view,
	};
	j->argv = s->task_count ? s->tasks[0].argv : NULL;
	while (j->argv && j->argv[j->argc])
		j->argc++;
	share_fill(s, j);
}

/* slurm_load_job(), from whatever process of the step it is called in. */
static enum err job_ask(uint32_t job_id, uint16_t flags, struct arena *mem,
			const struct job_info_msg **out)
{
	struct rpc_ctld ctld = view.step->ctld;
	struct rpc_reply reply = {0};
	struct err_text why = {""};
	struct job_ready_msg m;
	struct job_info_msg *copy;
	enum err e;

	wire_init(&job_ready_msg_desc, &m);
	m.step_id.job_id = job_id;
	m.show_flags = flags;
	e = rpc_ctld_call(&ctld, REQUEST_JOB_INFO_SINGLE, &m, &reply, &why);
	if (!e && (!reply.type || reply.type->number != RESPONSE_JOB_INFO))
		e = rpc_reply_code(&reply);
	if (!e) {
		copy = arena_alloc(mem, sizeof *copy);
		wire_copy(&job_info_msg_desc, copy, reply.body, mem);
		*out = copy;
	}
	rpc_reply_fini(&reply);
	return e;
}

/* --- when --- */

static void options_give(const struct step *s)
{
	const struct job_options *o = s->launch ? &s->launch->options : NULL;

	for (uint32_t i = 0; o && i < o->count; i++)
		if (o->job_option_info[i].type == OPTION_SPANK && o->job_option_info[i].option)
			plugstack_option(o->job_option_info[i].option,
					 o->job_option_info[i].optarg);
	plugstack_options_env(&view.job);
}

const char *plugins_file(struct step *s)
{
	const char *own = s->conf->plugstackconfig, *path = own ? own : arena_printf(&s->mem, "%s/plugstack.conf", s->conf->dir);

	return access(path, F_OK) == 0 ? path : NULL;
}

enum err plugins_begin(struct step *s)
{
	const char *path = plugins_file(s);
	enum err e = path ? plugstack_load(path, s->conf->plugindir, PLUGSTACK_STEP) : E_OK;

	if (!e && !plugstack_has(HOOK_COUNT))
		return E_OK;
	(void)setenv("SLURM_CONF", s->start.conf_path, 1);
	(void)setenv("SLURMD_NODENAME", s->start.node_name, 1);
	plugstack_job_ask = job_ask;
	view_fill(s);
	if (!e && !plugstack_call(HOOK_INIT, &view.job, NULL))
		e = plugstack_job_fault() ? E_SPANK_JOB_FAILURE : E_PLUGIN_NAME_INVALID;
	if (!e) {
		options_give(s);
		if (!plugstack_call(HOOK_INIT_POST_OPT, &view.job, NULL))
			e = E_PLUGIN_NAME_INVALID;
	}
	if (e)
		log_error("Plugin stack initialization failed.");
	return e;
}

bool plugins_any(void)
{
	return plugstack_has(HOOK_COUNT);
}

enum err plugins_user(struct step *s)
{
	bool good;

	if (!plugstack_has(HOOK_USER_INIT))
		return E_OK;
	if (user_enter(s) != E_OK)
		return E_D_SET_UID_OR_GID_ERROR;
	if (chdir(s->cwd) < 0)
		(void)!chdir("/tmp");
	good = plugstack_call(HOOK_USER_INIT, &view.job, NULL);
	user_leave();
	(void)!chdir("/");
	if (good)
		return E_OK;
	log_error("spank_user failed.");
	return E_D_EXECVE_FAILED;
}

bool plugins_task_privileged(struct step *s, struct task *t)
{
	struct plugstack_task p;

	(void)s;
	if (!plugstack_has(HOOK_TASK_INIT_PRIVILEGED))
		return true;
	t->pid = getpid();
	task_fill(t, &p);
	p.argv = &t->argv;
	return plugstack_call(HOOK_TASK_INIT_PRIVILEGED, &view.job, &p);
}

static bool extern_forked(void)
{
	return plugstack_call(HOOK_TASK_POST_FORK, &view.job, NULL);
}

bool plugins_tasks_forked(struct step *s)
{
	bool contain = conf_sub_set(s->conf, CONF_SUB(slurmdparameters, contain_spank));
	struct plugstack_task p;

	if (!plugstack_has(HOOK_TASK_POST_FORK))
		return true;
	if (s->kind == KIND_EXTERN && !(contain ? namespace_call(extern_forked) : extern_forked())) {
		log_error("spank extern task post-fork failed");
		return false;
	}
	for (uint32_t i = 0; i < s->task_count; i++) {
		task_fill(&s->tasks[i], &p);
		if (!plugstack_call(HOOK_TASK_POST_FORK, &view.job, &p)) {
			log_error("spank task %u post-fork failed", i);
			return false;
		}
	}
	return true;
}

bool plugins_task_begin(struct step *s, struct task *t, struct envv *env)
{
	struct plugstack_task p;

	(void)s;
	if (!plugstack_has(HOOK_TASK_INIT))
		return true;
	view.env = env;
	t->pid = getpid();
	task_fill(t, &p);
	p.argv = &t->argv;
	return plugstack_call(HOOK_TASK_INIT, &view.job, &p);
}

void plugins_task_ended(struct step *s, struct task *t)
{
	struct plugstack_task p;

	(void)s;
	if (!plugstack_has(HOOK_TASK_EXIT))
		return;
	task_fill(t, &p);
	if (!plugstack_call(HOOK_TASK_EXIT, &view.job, &p))
		log_error("Unable to spank task %u at exit", t->ltid);
}

void plugins_end(struct step *s)
{
	(void)s;
	if (!plugstack_has(HOOK_COUNT))
		return;
	if (!plugstack_call(HOOK_EXIT, &view.job, NULL))
		log_error("spank_fini failed");
	plugstack_unload();
}
