/* SPDX-License-Identifier: Apache-2.0
 *
 * UsePAM=1: the tasks of a step have a session of PAM's service "slurm", whose modules may
 * limit what they use.  Without UsePAM nothing happens here. */
#ifndef STEPD_SESSION_H
#define STEPD_SESSION_H

#include "slurmd/stepd/step.h"

/* As root, before the files of the tasks are opened.  E_D_EXECVE_FAILED: the system gives none. */
enum err step_session_open(struct step *s);
/* In a child that is root still: the session's limits become its own. */
void step_session_limits(void);
void step_session_close(void);

#endif
