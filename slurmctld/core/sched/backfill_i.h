/* SPDX-License-Identifier: Apache-2.0
 *
 * A round of backfill and a walk through the queue, for backfill.c, later.c and outlook.c. */
#ifndef SLURMCTLD_CORE_SCHED_BACKFILL_I_H
#define SLURMCTLD_CORE_SCHED_BACKFILL_I_H

#include "slurmctld/core/sched/earliest.h"
#include "slurmctld/core/sched/misses.h"
#include "slurmctld/core/sched/other_qos.h"

#define AHEAD_MAX 64    /* groups with several jobs among the promised */

/* A way through the pending jobs in order: of each group of equal requests the best
 * job, and the further jobs of those whose best was promised. */
struct walk {
	struct sched_key last;                  /* done up to here */
	bool last_set;
	struct sched_group *ahead[AHEAD_MAX];   /* groups to go through job by job */
	uint32_t ahead_count;
};
/* The next job, or NULL at the end. */
struct sched_entry *walk_next(struct sched *s, const struct walk *w);
/* Go through this group's other jobs as well; no longer. */
void walk_ahead(struct walk *w, struct sched_group *g);
void walk_drop(struct walk *w, const struct sched_group *g);

/* In which order those are tried who are promised nothing (bf_order=).  The tier of
 * their partition always comes first. */
enum bf_order {
	BF_BY_DEFAULT,          /* by priority, and of equal ones the shortest first, as expected;
				 * priority/basic only says who came first: all are equal */
	BF_BY_PRIORITY,         /* as they stand in the queue */
	BF_BY_LIMIT,            /* the shortest time limit first */
	BF_BY_EXPECTED          /* the shortest first, by how long such jobs ran before */
};

/* A group that waits for its turn. */
struct later {
	struct sched_group *group;              /* NULL: gone meanwhile */
	uint32_t priority;                      /* as far as it counts */
	int64_t length_sec;
	struct sched_key key;
};

#define COMEBACKS_MAX 32        /* groups that get such turns in one round; the others come last */

/* The turn that a group has in partitions that were withheld from it, when the walk has passed those who are ahead there. */
struct comeback {
	uint32_t later;                         /* the group's place in backfill.later */
	uint32_t turn;                          /* the first of these partitions; 0: none is left */
	struct sched_key key;                   /* the place of the group's best job there */
};

struct backfill {
	uint64_t told;                  /* hash of the nodes last promised, and to whom */
	bool active, dirty;             /* within a round; something changed since the last */
	uint32_t round;                 /* counts them */
	struct walk walk;
	struct plan plan;
	struct misses misses;           /* of this slice */
	uint32_t attempts;              /* at a promise, in this round */
	uint32_t preempts;              /* at making others give way */
	uint32_t moves;                 /* attempts at moving the promises for a job */
	uint32_t move_looks;            /* jobs without a promise for which a move was considered */
	uint32_t spare, spare_beside;   /* plan_spare_nodes(), and how many promises there were then */
	uint32_t starts;                /* of this round */
	struct part_round {
		uint32_t promised;      /* to jobs without a reservation */
		uint32_t imminent;      /* promises for the next second; the first IMMINENT_MAX are not counted in `promised` */
		uint32_t attempts;
		uint32_t stopped_qos;   /* assoc_limit_stop: a job waits for a group limit of this QOS, or 0 ... */
		struct sched_key stopped_at;    /* ... at this place */
	} *of_part;                     /* in this round, by partition */
	uint32_t parts;
	struct later *later;
	uint32_t later_count, later_cap, later_at;
	struct comeback comeback[COMEBACKS_MAX];
	uint32_t comeback_count;
	struct qos_turns qos_turns;
	bool later_sorted;              /* the walk is done: now these */
	bool turns;                     /* not everybody is looked at in this round */
	uint64_t round_work;
	int64_t due_usec;               /* no new round before */
	int64_t free_due_usec;          /* the same, when something is free */
	int64_t end_usec;               /* of the last round */
	struct bitset *planned;         /* nodes last told as planned */
	int64_t planned_since;          /* some were promised all the time; 0 none */
	bool planned_told;
	/* SchedulerParameters: */
	int64_t interval_sec;
	uint32_t part_promises;         /* of each partition; 0 all */
	uint32_t tested;                /* requests of this round that count for depth_max */
	uint32_t depth_max, starts_max; /* jobs looked at and started in a round; 0 any */
	enum bf_order order;
	bool limit_stop;
};

/* later.c.  Groups are added during the walk; later_next() then gives the job whose turn it is, or NULL at the end. */
void later_add(struct core *c, struct backfill *b, struct sched_entry *e);
struct sched_entry *later_next(struct backfill *b);
void later_sink(const struct core *c, struct backfill *b);

/* Notes which jobs this round does not look at (bf_max_job_user and the like); returns how many it has counted for that.
 * 0: the round looks at all, and nothing was noted.  A job has no turn in a partition that `refuses` it. */
typedef uint32_t turn_refusal(const struct core *c, const struct job *j, const struct part *p);
uint32_t turns_give(struct core *c, turn_refusal *refuses);
bool turns_pass_over(const struct sched_entry *e);

/* How far and how exactly to look ahead. */
void plan_options(const struct core *c, struct plan *p);

#endif
