/* SPDX-License-Identifier: Apache-2.0
 *
 * Names in host lists that stand for several nodes: feature{NAME}; switch{NAME}, block{}, ring{} and torus{} of the
 * cluster's default topology; and switchwith{NODE} with its relatives, for the lowest units that have this node. */
#ifndef SLURMCTLD_CORE_NODE_FUNCTIONS_H
#define SLURMCTLD_CORE_NODE_FUNCTIONS_H

#include "slurmctld/core/state/records.h"

#define NODE_FUNCTIONS_MOST 256         /* in one list: each may cost a walk over all nodes */

/* hostlist_expand(), after which the names of their nodes take the place of the functions, behind the other names. */
enum err node_functions_expand(const struct core *c, const char *text, struct arena *mem, char ***names, uint32_t *count,
			       struct err_text *why);

#endif
