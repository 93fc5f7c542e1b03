/* SPDX-License-Identifier: Apache-2.0
 *
 * What limits.c shares with limits_submit.c: whose limits hold for a job, and when one is broken. */
#ifndef SLURMCTLD_CORE_ASSOC_LIMITS_I_H
#define SLURMCTLD_CORE_ASSOC_LIMITS_I_H

#include "slurmctld/core/assoc/assoc.h"

enum reason_row {
#define REASONS(row, ...) REASONS_##row,
#include "slurmctld/core/assoc/reasons.def"
#undef REASONS
};

/* Reasons where it is no resource that is short. */
enum {
	QOS_GRP_JOB = 43, QOS_GRP_SUBMIT = 46, QOS_GRP_WALL = 47, QOS_JOB_WALL = 51,
	QOS_USER_JOBS = 53, QOS_USER_SUBMIT = 55, ASSOC_GRP_JOB = 60, ASSOC_GRP_SUBMIT = 63,
	ASSOC_GRP_WALL = 64, ASSOC_JOBS = 65, ASSOC_JOB_WALL = 69, ASSOC_SUBMIT = 70,
	QOS_ACCT_JOBS = 176, QOS_ACCT_SUBMIT = 177
};

struct gate {
	const struct core *c;
	const struct job *j;
	const struct part *p;
	struct assoc *assoc;
	struct qos *qos[2], *own;       /* in their order; the job's */
	bool safe;                      /* only what can run to its end starts */
	bool alone;                     /* what other jobs use, and have used, is left out */
	bool minutes_only;              /* of the limits of resources only those count that a shorter time can meet */
	bool new_node_only;             /* only limits of groups count, which one more node can break */
	const struct used *full;        /* the group whose limit was broken last, or NULL */
	double factor;                  /* LimitFactor of a QOS: for resources of associations */
	uint32_t minutes;               /* the job's limit, by the usage factor */
	struct limit_hit hit;           /* the last limit that was broken */
	bool no_grp_jobs, no_grp_wall, no_wall, no_grp_submit;
	bool no_acct_jobs, no_user_jobs, no_acct_submit, no_user_submit;        /* either hides the association's */
};

struct want {
	const uint64_t *tres;
	const struct bitset *nodes;     /* NULL: not chosen yet */
	bool least;                     /* it may come to more */
};

/* False: no limits hold for the job. */
bool gate_open(struct gate *g, const struct core *c, const struct job *j, const struct part *p);
/* A time limit, or for NO_VAL what the partition gives. */
uint32_t limit_minutes_asked(const struct gate *g, uint32_t m);
/* The first resource beyond a limit, or NO_VAL. */
uint32_t limit_broken(struct gate *g, enum limit kind, const uint64_t *limit,
		      const struct used *u, const struct usage_sum *s, const struct want *w, bool of_qos);
uint32_t limit_reason(const struct core *c, enum reason_row row, uint32_t tres);

static inline bool limit_is(uint32_t v)
{
	return v != INFINITE && v != NO_VAL;
}

/* True when the limit is set here; from then on the others' is hidden. */
static inline bool limit_takes(uint32_t v, bool *hidden)
{
	if (*hidden || !limit_is(v))
		return false;
	return *hidden = true;
}

#endif
