/* SPDX-License-Identifier: Apache-2.0
 *
 * Who may use a partition: one function, asked when a job is submitted, when its
 * partition is changed, and again each time it might start. */
#ifndef SLURMCTLD_CORE_PART_ACCESS_H
#define SLURMCTLD_CORE_PART_ACCESS_H

#include <stdint.h>

#include "wire/base/err.h"

struct core;
struct job;
struct part;

/* EnforcePartLimits: what partitions refuse is refused at submission. */
enum { ENFORCE_NO, ENFORCE_ALL, ENFORCE_ANY };

/* What the rights of a job rest on; strings are borrowed and may be NULL. */
struct part_user {
	uint32_t uid, gid;              /* the job's owner */
	bool admin;                     /* root or SlurmUser asks, whoever the owner is */
	const char *alloc_node;         /* host the job was submitted from */
	const char *reservation;
};

/* ReqResv, RootOnly, DisableRootJobs, AllocNodes and AllowGroups, in this order.  E_OK, or the code that the user is told.
 * For the lists of accounts and QOS see assoc_part_refuses(). */
enum err part_may_use(const struct core *c, const struct part *p, const struct part_user *u);

/* The same for a job as it is now, by the rights of its owner alone. */
enum err part_job_may_use(const struct core *c, const struct part *p, const struct job *j);

#endif
