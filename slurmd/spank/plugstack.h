/* SPDX-License-Identifier: Apache-2.0
 *
 * SPANK: plugins of the site that take part in the life of a step.  plugstack.conf names
 * them; they are loaded into slurmstepd for each step (so an edited file counts for the
 * next one), into slurmd, and into a process of their own around prolog and epilog.
 * They run with the rights that the hook has by its contract, most as root.
 *
 * The plugins call back through the functions of slurm/spank.h, which the program that
 * loads them exports (api_*.c, exports.list). */
#ifndef SLURMD_PLUGSTACK_H
#define SLURMD_PLUGSTACK_H

#include <stdint.h>
#include <sys/types.h>

#include "wire/base/err.h"

/* Where plugins are loaded: their numbers are those of enum spank_context. */
enum plugstack_context {
	PLUGSTACK_NONE = 0, PLUGSTACK_STEP = 2, PLUGSTACK_SLURMD = 4, PLUGSTACK_SCRIPT = 5
};

/* In the order of a step's life. */
enum plugstack_hook {
	HOOK_INIT, HOOK_INIT_POST_OPT, HOOK_USER_INIT, HOOK_TASK_INIT_PRIVILEGED,
	HOOK_TASK_POST_FORK, HOOK_TASK_INIT, HOOK_TASK_EXIT, HOOK_EXIT,
	HOOK_JOB_PROLOG, HOOK_JOB_EPILOG, HOOK_SLURMD_EXIT, HOOK_COUNT
};

/* One task, as plugins may ask about it. */
struct plugstack_task {
	uint32_t id, gtid;              /* on this node; in the step */
	pid_t pid;
	bool exited;
	int status;                     /* of wait */
	char ***argv;                   /* a plugin may put words before them; NULL: not now */
};

/* What plugins may ask about a step or, around prolog and epilog, of a job. */
struct plugstack_job {
	uid_t uid;
	gid_t gid;
	gid_t *gids;
	int gid_count;
	uint32_t job_id, step_id, array_job_id, array_task_id, restarts;
	uint32_t nodes, node_id, tasks_here, tasks, cpus_per_task;
	uint16_t cpus;
	char **argv;                    /* NULL terminated */
	int argc;
	char *job_cores, *step_cores;   /* "0-3" */
	uint64_t job_mem_mb, step_mem_mb;
	/* The environment of the tasks: to read as a whole, to look up, and to change
	 * (value NULL: take out). */
	char **(*env)(void *arg);
	const char *(*env_get)(void *arg, const char *name);
	void (*env_set)(void *arg, const char *name, const char *value);
	/* False: there is no such task here. */
	bool (*task)(void *arg, uint32_t id, struct plugstack_task *out);
	void *arg;
};

/* Load what the file names; a missing file names nothing.  dirs: where plugins without a
 * directory are ("/a:/b", as PluginDir has it).  E_PLUGIN_NAME_INVALID: a
 * required plugin cannot be loaded (said in the log). */
enum err plugstack_load(const char *path, const char *dirs, enum plugstack_context where);
/* Has plugstack_load() succeeded, and does the file still name the same plugins and arguments? */
bool plugstack_is_current(const char *path, const char *dirs);
/* Is there a plugin with this hook?  HOOK_COUNT: any plugin at all. */
bool plugstack_has(enum plugstack_hook hook);
/* Call a hook of all plugins in order.  task: the one it is about, or NULL.  False: a
 * required plugin failed, and the ones after it were not called. */
bool plugstack_call(enum plugstack_hook hook, const struct plugstack_job *job,
		    const struct plugstack_task *task);
/* After HOOK_INIT has failed: the plugin says that this is the job's fault, not the node's. */
bool plugstack_job_fault(void);
/* An option that the user gave ("NAME:PLUGIN"), and those in the environment of the
 * tasks, which are taken out of it.  Between HOOK_INIT and HOOK_INIT_POST_OPT. */
void plugstack_option(const char *option, const char *value);
void plugstack_options_env(const struct plugstack_job *job);
void plugstack_unload(void);

/* How slurm_load_job() asks the controller: for the release of a job's record.  The
 * program that loads plugins sets it; NULL: it cannot. */
struct job_info_msg;
struct arena;
extern enum err (*plugstack_job_ask)(uint32_t job_id, uint16_t flags, struct arena *mem,
				     const struct job_info_msg **out);

#endif
