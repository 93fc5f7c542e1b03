/* SPDX-License-Identifier: Apache-2.0
 *
 * When could a job start, beside what runs and what is promised to others? */
#ifndef SLURMCTLD_CORE_SCHED_EARLIEST_H
#define SLURMCTLD_CORE_SCHED_EARLIEST_H

#include "slurmctld/core/sched/profile.h"

/* One picture of the future: what runs now and when it ends, and promises. */
struct plan {
	struct profile prof;
	struct promise *promises, **end;        /* in mem */
	uint32_t count;                         /* of them */
	struct arena mem;
	struct arena place;                     /* one placement; reset by who asks */
	int64_t window_sec;             /* nothing is promised beyond, unless it must be */
	int64_t resolution_sec;         /* ends are rounded up to it */
	bool busy_first;                /* promise nodes that are in use now before idle ones */
	bool preempts;                  /* a job that must be planned counts on those that it may preempt: that takes time */
	bool in_order;                  /* no job starts before one that is promised nodes of its partition */
	int64_t not_before;             /* of the job that is asked about */
	uint32_t refused;               /* the limit that plan_job() met, or 0 */
};

/* No promises. */
void plan_clear(struct plan *p);
void plan_fini(struct plan *p);
/* What runs has changed: read it anew, keep the promises. */
void plan_renew(struct core *c, struct plan *p);
/* The same after a start, when nothing else has changed. */
void plan_started(struct core *c, struct plan *p);
/* Seconds that a job may run in this partition; ten years when there is no limit. */
int64_t plan_limit_sec(const struct core *c, const struct job *j, const struct part *part);
/* The same as this plan has it: by limits, or as long as such jobs run. */
int64_t plan_length_sec(const struct core *c, const struct plan *p, const struct job *j,
			const struct part *part);
/* For how long could the request have its nodes from now on, beside what is promised?  At least
 * so long, and less than most_sec; 0: not even for that. */
int64_t plan_gap_sec(struct core *c, struct plan *p, struct requirements *r, int64_t least_sec,
		     int64_t most_sec);
/* What is promised of each node for so long, beyond what is in use now: placer->extra. */
void plan_loads(struct core *c, struct plan *pl, const struct requirements *r, int64_t limit_sec);
/* Fills in `load` those nodes of a promise on which the request may not be at all until `before`. */
void promise_closes(struct core *c, const struct promise *m, const struct requirements *r, int64_t before, struct load *load);

/* What is to be placed: a request for so long, or all components of a job. */
struct ask {
	int64_t from;                   /* not before; 0: any time after now */
	struct requirements *r;
	int64_t limit;
	struct placement *out;
	struct het *het;
	bool must;              /* however far away it is */
};
/* Earliest start after now; E_NODES_BUSY: there is none within the window. */
enum err plan_earliest(struct core *c, struct plan *p, const struct ask *k, int64_t *start);

/* As plan_earliest(); with plan->preempts, jobs that would have to give way count as gone. */
enum err plan_earliest_of(struct core *c, struct plan *p, const struct ask *k, int64_t *start);

/* Places the components of a heterogeneous job; at 0: now. */
bool plan_het(struct core *c, struct plan *p, struct het *h, int64_t at, bool promises);

/* Where a job fits best: now, or when. */
struct plan_answer {
	int64_t start;                  /* c->now: it can start at once */
	int64_t limit_sec;
	struct placement place;
};
/* Looks at all partitions that the job names.  later: if it cannot start now, say
 * when it could; must as in struct ask.  Not for heterogeneous jobs.  E_NODES_BUSY: not
 * now, and no time is known. */
enum err plan_job(struct core *c, struct plan *p, const struct job *j, struct part *const *part,
		  uint32_t parts, bool later, bool must, struct plan_answer *out);

/* From now on that time and place are taken. */
struct promise *plan_promise(struct core *c, struct plan *p, const struct job *j,
			     const struct sched_key *key, const struct placement *pl,
			     int64_t start, int64_t limit_sec);
/* The same for a promise made elsewhere, which must last as long as the plan. */
void plan_add(struct core *c, struct plan *p, struct promise *m);
/* As if it had never been made, from the next plan_renew() on. */
void plan_remove(struct plan *p, const struct promise *m);
/* Are promises that might lie elsewhere all that keeps the job from starting now, on at most so many nodes or with their CPUs?  Cheap. */
bool plan_could_move(struct core *c, struct plan *p, const struct sched_entry *e, uint32_t most_nodes);
/* How many idle nodes that are promised to nobody lie in the partitions of promised jobs. */
uint32_t plan_spare_nodes(struct core *c, const struct plan *p);
/* Looks for other nodes for the promises.  True: the job is to start at *out, and p has the same promises beside it, none of them later. */
bool plan_move(struct core *c, struct plan *p, const struct sched_entry *e, struct plan_answer *out);
/* Names of a placement's nodes as a host list.  Heap. */
char *placement_nodes(struct core *c, const struct placement *pl);

#endif
