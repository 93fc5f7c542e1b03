/* SPDX-License-Identifier: Apache-2.0
 *
 * Who must give way to a job that has waited for its turn (PreemptType). */
#ifndef SLURMCTLD_CORE_SCHED_PREEMPT_H
#define SLURMCTLD_CORE_SCHED_PREEMPT_H

#include "slurmctld/core/sched/earliest.h"

/* What a job's standing is made of: of its partition, or of its QOS. */
struct preempt_rank {
	uint32_t rank;                  /* PriorityTier, or the QOS's priority */
	uint32_t grace_sec;             /* between the warning and the end */
	uint32_t exempt_sec;            /* it runs at least so long; 0 no such right */
	uint16_t mode;                  /* one of PREEMPT_MODE_*, without its flags */
	bool protected_;                /* PreemptMode=OFF of its own */
	uint32_t qos_id;                /* 0: it has none */
	const struct bitset *qos_below; /* QOS that it may preempt, by id; NULL none */
	uint16_t flags;                 /* PREEMPT_MODE_PRIORITY, PREEMPT_MODE_WITHIN */
};

/* The standing of a job in a partition (NULL: where it runs). */
void preempt_rank_of(const struct core *c, const struct job *j, const struct part *p,
		     struct preempt_rank *out);
/* May a job of the first standing take the resources of one of the second?  Their
 * priorities count with the flags PRIORITY and WITHIN. */
bool preempt_allowed(const struct core *c, const struct preempt_rank *a, uint32_t a_priority,
		     const struct preempt_rank *b, uint32_t b_priority);
/* From when on the running job may have to give way, by PreemptExemptTime of its
 * partition's or its own QOS, or of all; 0: never. */
int64_t preempt_from(const struct core *c, const struct job *j);
/* With preempt/qos: a hash of the QOS that this one may preempt.  0: there are none. */
uint64_t preempt_rights(const struct core *c, uint32_t qos_id);
/* Is there any preemption at all? */
bool preempt_enabled(const struct core *c);
/* By the QOS of jobs, not by the tiers of partitions? */
bool preempt_by_qos(const struct core *c);
/* What becomes of the job, with all its components: the mildest of their modes. */
uint16_t preempt_mode_of(const struct core *c, const struct job *j);
/* Is the running job on its way out, by itself or since it was told? */
bool preempt_is_going(const struct job *j);
/* cleaning.c: from when on nobody counts on the room of a completing job, for it may never come.  INT64_MAX: it is not completing. */
int64_t cleaning_hangs_at(const struct core *c, const struct job *j);
/* Has the job anything that preempting it would take?  A suspended one has its memory and devices. */
bool preempt_would_free(const struct core *c, const struct job *j);
/* Does k run on nodes that the other's reservation has lent (--signal=R)?  It gives way, whatever its standing. */
bool preempt_borrows(const struct core *c, const struct job *k, const struct job *from);
/* Seconds between the warning and the end: the longest that a component has. */
uint32_t preempt_grace(const struct core *c, const struct job *k, const struct job *by);
/* From when on k has to give way to j, whose standing is `mine`; 0: never.
 * Every component of a heterogeneous job must be one that does. */
int64_t preempt_gives_way_from(const struct core *c, const struct preempt_rank *mine, const struct job *j, const struct job *k);
/* From when on j, in p, could have what the running job k has, by having it give way; 0: never.
 * p NULL: its components, each in its own. */
int64_t preempt_frees_at(const struct core *c, const struct job *j, const struct part *p, const struct job *k);
/* Is there anybody whom such a job in p might have give way? */
bool preempt_has_below(const struct core *c, const struct job *j, const struct part *p);

enum preempt_answer {
	PREEMPT_NONE,           /* nobody has to, or it would not help */
	PREEMPT_COMING,         /* enough is on its way already: those told before will do */
	PREEMPT_THESE           /* these make room */
};
/* A choice; in scratch space until the next one. */
struct victims {
	struct job **job;
	uint32_t count;
	bool going;                     /* others make room already */
	bool over;                      /* it passes some who were promised their start */
	uint32_t grace_sec;             /* the longest that they have */
	int64_t leave_sec;              /* so long it may take until all are gone */
	struct placement *place;        /* what it would get: one of each component */
};
/* Is that promise made to somebody who would have to give way as soon as he ran? */
bool preempt_ignores(const struct core *c, const struct job *j, const struct part *p,
		     const struct promise *m);
/* The fewest jobs, of those the least important, without which j would fit into p (the
 * components of a heterogeneous job: into their own partitions; p is NULL).  With a plan
 * it also must be in the way of none of its promises. */
enum preempt_answer preempt_choose(struct core *c, struct job *j, struct part *p,
				   const struct plan *plan, struct victims *out);

/* Can j have only nodes that it names, and is nobody there whom it could have give way now?  Looks at those nodes alone. */
bool preempt_finds_nobody(struct core *c, const struct job *j, const struct part *p);
/* Would a job that is not in the queue have others give way and so start now? */
bool preempt_would(struct core *c, struct job *j, struct victims *out);

/* ---- preempt_ground.c -------------------------------------------------- */
struct ground {
	struct bitset *nodes, *whole;           /* whole: those of them on which nobody else may be */
	const struct job_share **share;         /* by node; NULL where it has none */
};
/* The ground of j at a place, which has one placement for each of its components. */
void ground_take(struct core *c, struct arena *mem, const struct job *j, const struct placement *place, struct ground *g);
bool ground_is_touched(struct core *c, const struct ground *g, const struct job *k);
/* Is there enough on the nodes of k, by numbers alone, under loads that count k? */
bool ground_has_room(const struct core *c, const struct ground *g, const struct load *load, const struct job *k);

/* ---- stopped.c --------------------------------------------------------- */
/* After window_now() or window_set(): closes the cores of suspended jobs that the request may not preempt,
 * and those of jobs that were resumed beside others; opens those of suspended sharers that it may preempt. */
void stopped_keep_cores(struct core *c, struct requirements *r);
/* Copies r to sparing and closes there the cores of suspended jobs that wait to go on.  False: no job waits so. */
bool stopped_spare_cores(struct core *c, const struct requirements *r, struct requirements *sparing);

/* ---- preempt_pass.c: in a round of backfill ---------------------------- */
/* Has somebody make room for a job that is not the first of its partition: it starts as
 * soon as they are gone or nobody has to go.  *free_now: the room is there; else it is
 * promised in the plan, and kept for it in later rounds. */
enum preempt_answer preempt_behind(struct core *c, const struct sched_ops *ops, struct effects *out,
				   const struct part_queue *q, struct job *j,
				   const struct sched_key *key, struct plan *plan, bool *free_now);
/* A new round: what is kept is promised again. */
void rooms_promise(struct core *c, struct plan *plan);
/* After a main pass without backfill: room that is free and was not taken is kept no longer. */
void rooms_give_up(struct core *c);
/* Is room kept for this job (for a task of this array)?  Then the plan forgets it, so
 * that it can be tried. */
bool rooms_open(struct core *c, const struct job *j, struct plan *plan);
/* If that room is free: takes the promises for later on its nodes out of the plan, and returns them as a list. */
struct promise *rooms_lift_rivals(struct core *c, struct plan *plan);
/* It was tried.  True: it did not start, somebody is still leaving, and the room is promised
 * again.  False: it is kept no longer (plan NULL: the job has started). */
bool rooms_close(struct core *c, struct plan *plan);

#endif
