/* SPDX-License-Identifier: Apache-2.0
 *
 * --profile: what a step uses, sample by sample, for AcctGatherProfileType.  Without a profile all calls do nothing. */
#ifndef SLURMD_STEPD_PROFILE_PROFILE_H
#define SLURMD_STEPD_PROFILE_PROFILE_H

#include "slurmd/stepd/step.h"

/* Start the process that writes.  Call it while there is one thread, and no file of the user's is open. */
void profile_open(struct step *s);
/* Start sampling once the tasks run; take the last sample once they have ended. */
void profile_begin(void);
void profile_end(void);
/* Is a file unfinished that the user may read as soon as the step has ended? */
bool profile_is_awaited(void);
void profile_give_up(void);
/* A child has ended.  True: it was the writer. */
bool profile_reaped(pid_t pid, int status);

#endif
