/* SPDX-License-Identifier: Apache-2.0
 *
 * SchedulerParameters=extra_constraints: a job's --extra is a condition on the object of JSON that nodes have
 * as their Extra, such as "(load<0.5&ssd=true)|rack=r7". */
#ifndef SLURMCTLD_CORE_PLACE_EXTRA_H
#define SLURMCTLD_CORE_PLACE_EXTRA_H

#include "slurmctld/core/state/records.h"

struct extra_cache;

bool extra_is_condition(const struct core *c);
/* E_INVALID_EXTRA for a job's text that is no condition, or a node's that is no JSON.  Any text is good
 * without extra_constraints. */
enum err extra_job_valid(const struct core *c, const char *text);
enum err extra_node_valid(const struct core *c, const char *text);
/* The nodes that do not meet the job's condition, in the placer's scratch space; NULL: it has none. */
const struct bitset *extra_unmet(struct core *c, const struct job *j);
void extra_cache_free(struct extra_cache *x);

#endif
