/* SPDX-License-Identifier: Apache-2.0
 *
 * What the files of this room share: the loaded plugins, and the structures that plugins
 * were compiled with. */
#ifndef SPANK_STACK_H
#define SPANK_STACK_H

#include "slurmd/spank/plugstack.h"

struct spank_handle;
typedef int spank_hook_fn(struct spank_handle *spank, int argc, char *argv[]);

/* As plugins have it. */
struct spank_option {
	char *name, *arginfo, *usage;
	int has_arg;
	int val;
	int (*cb)(int val, const char *optarg, int remote);
};

struct plugin {
	struct plugin *next;
	char *path;
	const char *name;               /* in the plugin */
	uint32_t version;               /* that it was built for: 0x180b05 is 24.11.5 */
	bool required;
	int argc;
	char **argv;
	spank_hook_fn *fn[HOOK_COUNT];
	const int *init_failure;        /* in the plugin: whose fault that is; or NULL */
	void *so;
};

struct option_entry {
	struct option_entry *next;
	struct plugin *plugin;
	struct spank_option opt;        /* a copy: its strings are ours */
	bool given, disabled;
	char *value;
};

#define SPANK_MAGIC 0x51ab5a4b
struct spank_handle {
	uint32_t magic;
	struct plugin *plugin;
	enum plugstack_hook hook;
	const struct plugstack_job *job;
	const struct plugstack_task *task;
};

extern struct stack {
	enum plugstack_context where;
	struct plugin *plugins;
	struct option_entry *options;
	struct plugin *current;         /* whose function runs */
	bool job_fault;
	char *lines;                    /* what was loaded, to tell an edit by; NULL: that has failed */
} stack;

/* Numbers of the interface: enum spank_err_t begins at 3000. */
enum spank_err {
	SPANK_ERROR = 3000, SPANK_BAD_ARG, SPANK_NOT_TASK, SPANK_ENV_EXISTS, SPANK_ENV_NOEXIST,
	SPANK_NOSPACE, SPANK_NOT_REMOTE, SPANK_NOEXIST, SPANK_NOT_EXECD, SPANK_NOT_AVAIL,
	SPANK_NOT_LOCAL, SPANK_NODE_FAILURE, SPANK_JOB_FAILURE
};

/* options.c: an option of a plugin; enum spank_err or 0. */
int option_register(struct plugin *p, const struct spank_option *opt);
struct option_entry *option_find(const char *name);
/* "_SLURM_SPANK_OPTION_plugin_name"; on the heap. */
char *option_variable(const struct plugin *p, const char *name);
void options_free(void);

/* Referring to these is what links the files that only plugins call. */
void api_spank_link(void);
void api_slurm_link(void);
void api_list_link(void);
void api_job_link(void);

#endif
