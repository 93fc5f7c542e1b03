/* SPDX-License-Identifier: Apache-2.0
 *
 * Steps with --container where there is an oci.conf: their tasks are started, watched and
 * ended by the commands of that file, which run as the user. */
#ifndef STEPD_CONTAINER_H
#define STEPD_CONTAINER_H

#include "slurmd/stepd/step.h"

/* Read oci.conf and the bundle; its environment goes below what the node adds. */
void container_begin(struct step *s);
/* What came of it, told to the user.  E_OK also for steps without a container. */
enum err container_ready(const struct step *s);
bool container_wanted(void);
/* Instead of exec, in a task: its program in its container. */
[[noreturn]] void container_exec(struct step *s, struct task *t, struct envv *e);
/* All processes have ended: clear up.  True when nothing of it is left; else ask again
 * when a process of ours has ended or something changed. */
bool container_over(struct step *s);
/* It takes too long. */
void container_abandon(void);
/* Was that the process that clears up? */
bool container_reaped(pid_t pid);

#endif
