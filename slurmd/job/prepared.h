/* SPDX-License-Identifier: Apache-2.0
 *
 * For which jobs the prolog has run here, kept in the spool directory.  A slurmd that is started anew learns of other
 * jobs by their steps, but an allocation may have none on this node for hours.
 *
 * Likewise for which jobs the script has begun: a controller that has missed the answer sends the launch again, and the
 * step may have been killed since.
 *
 * And which process is a job's Prolog or Epilog now: it outlives a slurmd that is killed, or that has waited in vain. */
#ifndef SLURMD_PREPARED_H
#define SLURMD_PREPARED_H

#include "slurmd/net/req.h"

/* For the run of the job that the request's credential names. */
void prepared_note(const struct req *q);
bool prepared_is(const struct req *q);
void prepared_script_note(const struct req *q);
bool prepared_script_is(const struct req *q);
/* For another run, whose end this node has not heard of. */
bool prepared_earlier(const struct req *q);
void prepared_forget(const struct daemon *d, uint32_t job_id);
void prepared_program_note(const struct req *q, pid_t pid);
void prepared_program_forget(const struct req *q);
/* At start: forget those from before the machine's boot, or all.  A Prolog or Epilog that still runs is killed. */
void prepared_sweep(const struct daemon *d, bool all);

#endif
