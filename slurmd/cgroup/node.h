/* SPDX-License-Identifier: Apache-2.0
 *
 * What slurmd does for the groups of its steps: find out which there are on this
 * machine, and make the one that holds them all. */
#ifndef SLURMD_CGROUP_NODE_H
#define SLURMD_CGROUP_NODE_H

#include "conf/conf.h"
#include "slurmd/cgroup/group.h"

struct cgroup_node {
	struct cgroups groups;
	/* What the configuration asks for and this machine does not let us do, in
	 * words; NULL: nothing. */
	const char *gap;
	bool serious;                   /* jobs could get at what is not theirs */
};

/* node: the name in paths, or NULL for none.  stepd: the program that keeps a scope of systemd alive.  Strings are in mem. */
void cgroup_node_open(const struct conf *c, const char *node, const char *stepd, struct arena *mem,
		      struct cgroup_node *out);

#endif
