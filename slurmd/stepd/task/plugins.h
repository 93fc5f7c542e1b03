/* SPDX-License-Identifier: Apache-2.0
 *
 * SPANK plugins (slurmd/spank/plugstack.h) in the life of a step.  Without a
 * plugstack.conf nothing of this does anything. */
#ifndef STEPD_PLUGINS_H
#define STEPD_PLUGINS_H

#include "slurmd/stepd/step.h"

/* Load them, hand them their options and let them begin, as root.
 * E_PLUGIN_NAME_INVALID: a required one failed. */
enum err plugins_begin(struct step *s);
/* The site's plugstack.conf; NULL: there is none. */
const char *plugins_file(struct step *s);
/* Before the tasks are forked, as the user in the working directory. */
enum err plugins_user(struct step *s);
bool plugins_any(void);
/* In a new task, still as root. */
bool plugins_task_privileged(struct step *s, struct task *t);
/* In the step daemon, when all tasks are forked and none runs yet. */
bool plugins_tasks_forked(struct step *s);
/* In the task, as the user, just before its prologs; env is its own. */
bool plugins_task_begin(struct step *s, struct task *t, struct envv *env);
/* In the step daemon: it has ended, with t->status. */
void plugins_task_ended(struct step *s, struct task *t);
/* All processes are gone. */
void plugins_end(struct step *s);

#endif
