/* SPDX-License-Identifier: Apache-2.0
 *
 * The processes that slurmstepd sees, and which of its children are the step's. */
#ifndef STEPD_PROC_H
#define STEPD_PROC_H

#include <stdint.h>
#include <sys/types.h>

#include "slurmd/site/procstat.h"

/* This child of ours serves the step and is none of its processes: it is not listed,
 * signalled or waited for. */
void proc_spare(pid_t pid);
/* This child of ours is one of the step's tasks. */
void proc_is_task(pid_t pid);
/* One of our children was reaped: its number may come again. */
void proc_gone(pid_t pid);

/* One process of a snapshot. */
struct proc {
	pid_t pid;
	struct proc_stat st;
};
/* All processes, ascending by pid; free(*v).  Zombies are left out. */
uint32_t proc_snapshot(struct proc **v);
const struct proc *proc_find(const struct proc *v, uint32_t n, pid_t pid);

#endif
