/* SPDX-License-Identifier: Apache-2.0
 *
 * The commands of oci.conf: their text for one task, and when each is called.  Run in
 * processes that are nothing but the user. */
#ifndef STEPD_RUNTIME_H
#define STEPD_RUNTIME_H

#include "slurmd/stepd/step.h"

#define RUNTIME_ENV_FILE "environment"

/* What is the same for all tasks. */
struct runtime_step {
	const struct step *step;
	const char *spool;              /* SlurmdSpoolDir */
	char *bundle, *dir;             /* the user's, and where we put files */
	const char *root;
	bool written;                   /* tasks have a bundle of their own */
};

/* Patterns, expressions and words of oci.conf are good; what is not is logged. */
bool runtime_config(const struct conf_oci *o);
bool runtime_env_file(const struct conf_oci *o);
/* Drop the variables that an expression finds; NULL: none. */
void runtime_env_exclude(struct envv *e, const char *expression);

/* A pattern with its letters replaced; t NULL: none is meant.  Heap. */
char *runtime_text(const struct runtime_step *r, const struct task *t, const char *pattern);
char *runtime_task_dir(const struct runtime_step *r, const struct task *t);

/* In the task: be the runtime, or watch over what it starts. */
[[noreturn]] void runtime_start(const struct runtime_step *r, struct task *t);
/* End and forget a task's container if it is still there. */
void runtime_end(const struct runtime_step *r, const struct task *t);

#endif
