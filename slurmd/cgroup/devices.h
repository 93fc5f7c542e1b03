/* SPDX-License-Identifier: Apache-2.0
 *
 * Devices that the processes of a group cannot open. */
#ifndef SLURMD_CGROUP_DEVICES_H
#define SLURMD_CGROUP_DEVICES_H

#include "slurmd/cgroup/group.h"

struct cgroup_device {
	bool block;
	uint32_t major, minor;
};

/* What a file is.  False: it is no device, or one that no program can do without
 * (/dev/null and its like stand in for GPUs on machines for trying things). */
bool cgroup_device_of(const char *path, struct cgroup_device *out);
/* Deny all of v to the group dir, and with it to those below.  False with errno. */
bool cgroup_deny(const struct cgroups *g, const char *dir, const struct cgroup_device *v, uint32_t n);
/* Deny v to processes that somebody puts into a job's group, beside its steps; each step may call this.  In version 1
 * that binds the steps, too.  False with errno. */
bool cgroup_deny_job(const struct cgroups *g, const char *dir, const struct cgroup_device *v, uint32_t n);
/* Version 1: allow v again, which an earlier run of the job may have left denied.  False with errno: the group above denies one. */
bool cgroup_allow(const char *dir, const struct cgroup_device *v, uint32_t n);

#endif
