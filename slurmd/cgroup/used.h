/* SPDX-License-Identifier: Apache-2.0
 *
 * What the kernel has counted for a control group. */
#ifndef SLURMD_CGROUP_USED_H
#define SLURMD_CGROUP_USED_H

#include "slurmd/cgroup/group.h"

/* These two count the groups below dir, too.  False: the group has no such counter, and nothing is set. */
bool cgroup_used_time(const struct cgroups *g, const char *dir, uint64_t *user_usec, uint64_t *sys_usec);
/* Memory of processes and of files in tmpfs.  The cache of other files is left out: the kernel takes it back at will. */
bool cgroup_used_memory(const struct cgroups *g, const char *dir, uint64_t *bytes);

/* How many processes the kernel has ended for want of memory.  Version 1 does not count the groups below dir. */
unsigned cgroup_oom_count(const struct cgroups *g, const char *dir);

#endif
