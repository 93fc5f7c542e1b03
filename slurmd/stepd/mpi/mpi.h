/* SPDX-License-Identifier: Apache-2.0
 *
 * What srun --mpi=TYPE asks for.  MPI programs find each other through a server on
 * each node, which speaks the protocol of their library (PMIx, or PMI-1 and PMI-2)
 * with the tasks there.  It runs in a process of its own, as the job's user: what
 * tasks say to it and what it loads (libpmix) touches neither slurmstepd nor other
 * users, and steps without MPI pay nothing. */
#ifndef STEPD_MPI_H
#define STEPD_MPI_H

#include "slurmd/stepd/step.h"

/* Start the server that the step asks for, if any.  Before any thread is started.
 * E_MPI_PLUGIN_NAME_INVALID: this node has no such type (the user is told). */
enum err mpi_start(struct step *s);
/* Wait until tasks may start; its words go to the user. */
enum err mpi_wait(struct step *s);
/* In a task: add what it has to know. */
void mpi_env_task(const struct task *t, struct envv *e);
/* The descriptor that this task inherits, or -1. */
int mpi_task_fd(const struct task *t);
/* All tasks are forked: their descriptors are theirs alone. */
void mpi_tasks_forked(void);
/* A child of ours ended: was it the server? */
bool mpi_reaped(pid_t pid);
/* A task has ended with an error or by a signal. */
void mpi_task_failed(void);
/* The tasks of this node have ended, by themselves or cancelled.  Those of other nodes may
 * still need the server. */
void mpi_tasks_ended(bool cancelled);
/* They do not: it ends when it has sent what it owes them. */
void mpi_stop(void);
/* Wait for that and clear what is left of it. */
void mpi_fini(struct step *s);

#endif
