/* SPDX-License-Identifier: Apache-2.0
 *
 * The shell around core/job.c: events in, effects carried out. */
#ifndef SLURMD_JOBS_H
#define SLURMD_JOBS_H

#include "slurmd/net/req.h"

struct job_shell *jobs_new(struct daemon *d);
/* Feed one event and carry out what follows from it. */
void jobs_event(struct daemon *d, const struct node_job_event *ev);
/* Suspend or resume the job's steps, and those that come up later. */
void jobs_suspend(struct daemon *d, uint32_t job_id, bool suspend);

/* launch.c: start slurmstepd for a request; its outcome becomes an event. */
void launch_start(struct req *q, bool extern_step);
/* Make the control groups of the extern step that q asks for, with their limits, and start no step. */
void launch_groups(struct req *q, void (*done)(void *arg, enum err e), void *arg);

#endif
