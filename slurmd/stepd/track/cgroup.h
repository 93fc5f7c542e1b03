/* SPDX-License-Identifier: Apache-2.0
 *
 * The control groups of a step.  With TaskPlugin=task/cgroup its processes cannot use
 * more memory, other cores or other devices than the step was given, as cgroup.conf
 * asks; with ProctrackType=proctrack/cgroup they are found by their group, wherever
 * they have gone in the tree of processes; with JobAcctGatherType=jobacct_gather/cgroup each
 * task has a group that counts its time and memory. */
#ifndef STEPD_CGROUP_H
#define STEPD_CGROUP_H

#include "slurmd/stepd/step.h"

/* Make the groups, before tasks are forked.  slurmd has said what this machine does
 * not let us do; the step runs without it.  False, here and below: something has failed
 * that CgroupPlugin=cgroup/v1 or v2 relies on, and nothing of the user's may run. */
bool cgroup_open(const struct step *s);
/* Limit the memory of the step and of its job.  False, whatever CgroupPlugin says: the kernel has refused. */
bool cgroup_memory(const struct step *s, uint64_t job_mb, uint64_t step_mb);
/* A process belongs to the step from now on. */
bool cgroup_add(pid_t pid);
/* The same for a forked task that still waits: it may have fewer devices. */
bool cgroup_add_task(const struct step *s, const struct task *t);
/* How many of its processes the kernel has ended because the memory was used up.  What happened
 * in other tasks than these may be missing. */
unsigned cgroup_oom_kills(const struct task *tasks, uint32_t count);
/* Do groups count the processor time of tasks? */
bool cgroup_times_tasks(void);
/* Set a task's group_user_usec and group_sys_usec, if its group counts them. */
void cgroup_task_time(struct task *t);
/* The memory that is charged to a task now.  False: no group counts it. */
bool cgroup_task_memory(const struct task *t, uint64_t *bytes);
/* Does a cgroup keep the step's processes on the step's CPUs? */
bool cgroup_confines(void);
/* Remove the groups when their processes are gone. */
void cgroup_close(void);

/* Does the group tell which processes are the step's?  If so: which, and let them
 * stand still or run. */
bool cgroup_tracks(void);
void cgroup_list(pid_t **v, uint32_t *n);
bool cgroup_freeze(bool still);

#endif
