/* SPDX-License-Identifier: Apache-2.0
 *
 * A job's own process ids and users: CLONE_NEWPID and CLONE_NEWUSER of namespace.yaml.
 *
 * Only tasks and adopted logins go there; slurmstepd stays outside and knows them by the node's ids.  A keeper, the
 * first process of these namespaces, lives as long as any slurmstepd of the job; what is left of the job ends with it.
 * Without those flags these functions do nothing of their own. */
#ifndef SLURMD_SITE_PID_SPACE_H
#define SLURMD_SITE_PID_SPACE_H

#include "slurmd/site/namespace.h"

/* Find the job's keeper, or start it.  After namespace_make() or namespace_enter(); one thread only. */
enum err pid_space_open(const struct namespaces *n, const struct namespace_job *j, struct err_text *why);
/* fork() for a task. */
pid_t pid_space_fork(void);
/* In that child: it gets the job's /proc.  False and errno. */
bool pid_space_see(void);
/* In that child, when it needs root's rights on the node no more.  False and errno. */
bool pid_space_join_users(void);

#define PID_SPACE_KINDS 3
/* The namespaces that a login enters, in this order: descriptors and their CLONE_NEW*.  Returns how many. */
int pid_space_for_login(int fd[PID_SPACE_KINDS], int kind[PID_SPACE_KINDS]);
/* The descriptor that pid_space_join_users() needs, or -1. */
int pid_space_users_fd(void);

#endif
