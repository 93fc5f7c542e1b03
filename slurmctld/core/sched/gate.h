/* SPDX-License-Identifier: Apache-2.0
 *
 * May a job start now?  See gate.c for the order in which that is asked. */
#ifndef SLURMCTLD_CORE_SCHED_GATE_H
#define SLURMCTLD_CORE_SCHED_GATE_H

#include "slurmctld/core/place/place.h"

/* Stock's words for nodes that are there, and kept for others. */
#define NODES_KEPT_TEXT "ReqNodeNotAvail, May be reserved for other job"

struct plan;

/* What partition p itself, whatever is free, has against the job: 0, or the reason to wait. */
uint32_t part_refuses(const struct core *c, const struct job *j, const struct part *p);
/* As far as it is not a matter of nodes, may the job start in partition p now?  0, or why it
 * waits (WAIT_*).  WAIT_LICENSES: nothing else is in its way. */
uint32_t job_may_start(const struct core *c, const struct job *j, const struct part *p);
/* The reason of a job that has met `before` in one partition and `wait` in the next.  It is `wait`, unless that only says
 * that the next partition is not for the job and `before` is a limit of its account or QOS. */
uint32_t job_wait_among(uint32_t before, uint32_t wait);
/* job_may_start() for several partitions: 0 when one of them will do, else the reason that job_wait_among() leaves.
 * with_size: its association and QOS may also have as much as it asks for. */
uint32_t job_may_start_in_any(const struct core *c, const struct job *j, struct part *const *part,
			      uint32_t parts, bool with_size);
/* Does what it waits for come back as other jobs end, so that it may make others give way and
 * is told when it could start?  Else it is passed over. */
bool job_wait_is_planned(uint32_t wait);

/* Where could a job start now that may start (job_may_start)? */
struct gate_ask {
	struct arena *mem;              /* of what *place points to */
	struct placement *place;
	struct plan *plan;              /* its promises are taken for limit_sec; NULL: nothing is */
	int64_t limit_sec;
	/* why it cannot, without a plan: */
	uint32_t reason;                /* WAIT_* */
	struct err_text *desc;          /* in words; may be NULL */
	bool by_node;                   /* the job waits for nodes that it named, and needs no others */
	bool looked;                    /* nodes were sought in one of its partitions */
	bool busy;                      /* the job waits for nodes in one of its partitions */
	bool busy_in_resv;              /* or in a reservation that it names or that draws it */
};
/* Is a limit that stops the job whatever nodes it gets told without a search for them?  The search might name another. */
bool gate_limits_first(const struct core *c, const struct job *j);
/* E_RESERVATION_BUSY, E_ACCOUNTING_POLICY, E_PORTS_BUSY, E_NODES_BUSY: not now. */
enum err gate_place(struct core *c, struct requirements *r, struct gate_ask *t);

#endif
