/* SPDX-License-Identifier: Apache-2.0
 *
 * Choosing: which job next, which nodes, cores and gres, and when a job could
 * start.  Pure.  Holds its own queue and indices in struct sched; reads jobs,
 * nodes and partitions; changes nothing but struct sched: the core acts on
 * the choice (job_start in core/). */
#ifndef SLURMCTLD_CORE_SCHED_SCHED_H
#define SLURMCTLD_CORE_SCHED_SCHED_H

#include "slurmctld/core/state/state.h"

struct placement;               /* core/place/place.h */

/* The scheduler of a core; it is freed before the core's jobs are. */
struct sched *sched_new(struct core *c);
void sched_free(struct core *c);
/* What it has learnt of run times and starts, for the next one of the same core. */
struct sched_past {
	struct history *history;
	struct foresight *foresight;
};
struct sched_past sched_past_take(struct core *c);
void sched_past_give(struct core *c, struct sched_past past);

/* The pending queue, in priority order: one total order (sched_compare, the
 * criteria numbered there: partition tier, priority, submit order...). */
void sched_job_added(struct core *c, struct job *j);
/* No longer pending: started (it holds resources: kept as running), or gone.
 * To be called again when its allocation is freed and when its record is. */
void sched_job_removed(struct core *c, struct job *j);
/* A node of an ended job is clean, and the job is not yet.  True: the node waits for the rest of it. */
bool sched_keeps_clean(struct core *c, struct job *j);
/* Jobs that wait for this cancelled one are not looked at before then.  Nobody takes its nodes meanwhile. */
void sched_keep_for_successors(struct core *c, const struct job *j, int64_t until);
/* Its priority, size, partition or anything else that matters here changed. */
void sched_job_changed(struct core *c, struct job *j);
/* States of nodes, partitions or the configuration changed. */
void sched_nodes_changed(struct core *c);
/* The state's rooms only mark jobs and nodes that changed: look at these now.
 * Whoever asks the scheduler something need not call this. */
void sched_follow(struct core *c);
/* A running job is over, by itself or at its limit: others of its kind may take as long. */
void sched_job_ran(struct core *c, const struct job *j);
/* How many records wait for nothing but their turn, a limit or room. */
uint32_t sched_ready(const struct core *c);
/* Which of the two comes first: below 0 it is a. */
int sched_compare(const struct job *a, const struct job *b);
/* Priority for a new job (priority/basic: falls from 4294901760; multifactor:
 * weights of the configuration). */
uint32_t sched_priority(struct core *c, const struct job *j);
/* The priority of a job that named several partitions, in the one where it starts. */
uint32_t sched_priority_there(const struct core *c, const struct job *j);
/* What each factor adds under priority/multifactor now (sprio). */
struct sched_factors {
	double age, size, part, fs, qos, assoc;
};
void sched_factors(const struct core *c, const struct job *j, struct sched_factors *out);
/* What PriorityWeightTRES adds.  each and weight, where given, are filled by the index of core->tres. */
double sched_factor_tres(const struct core *c, const struct job *j, double *each, double *weight);
bool sched_is_multifactor(const struct core *c);
/* Whether the job's priority is kept up to date: it is not held, and it waits or runs under CALCULATE_RUNNING. */
bool sched_priority_lives(const struct core *c, const struct job *j);

/* Could this request ever run, with all nodes up and empty (E_OK), and if not,
 * stock's error (E_REQUESTED_NODE_CONFIG_UNAVAILABLE, E_INVALID_NODE_COUNT,
 * E_TOO_MANY_REQUESTED_CPUS, E_REQUESTED_NODES_NOT_IN_PARTITION ...). */
enum err sched_possible(struct core *c, const struct job *j, const struct part *p,
			struct err_text *why);
/* A hash that changes when the job's request or its partition does. */
uint32_t sched_request_there(const struct core *c, const struct job *j);
/* What the job would get if its partition were empty; 0: it would not start. */
struct job_size {
	uint32_t nodes, cpus;
};
struct job_size sched_size_when_empty(struct core *c, const struct job *j);
/* widths.c.  Works out job_wait.width of jobs that have come or changed; and when it has more of them to do. */
void widths_find(struct core *c);
int64_t widths_due(const struct core *c);
/* In the main pass: would the nodes that are free give the job more, or less, than a limit of accounts allows? */
bool sched_limit_refuses(struct core *c, const struct job *j);
struct qos;
/* Move the job to q, one of the QOS that it names, with the priority that follows. */
void job_qos_take(struct core *c, struct job *j, const struct qos *q);
/* Makes `there` a copy of the job as it would be in QOS q.  The caller frees it with job_texts_free(). */
void job_as_in_qos(struct core *c, const struct job *j, const struct qos *q, struct job *there);
/* possible.c.  Was a request like the job's found possible there since nodes or the partition
 * changed; and: it was. */
bool possible_known(struct core *c, const struct job *j, const struct part *p);
void possible_note(struct core *c, const struct job *j, const struct part *p);
/* Place the job now on what is free.  E_NODES_BUSY: not now; *reason then says
 * why it waits (WAIT_RESOURCES, WAIT_NODE_NOT_AVAIL, ...), *desc in words. */
enum err sched_place(struct core *c, const struct job *j, struct arena *mem,
		     struct placement *out, uint32_t *reason, struct err_text *desc);
/* Partitions of a job in the order they are tried. */
uint32_t job_parts(const struct core *c, const struct job *j, struct part **part, uint32_t max);
/* The partitions of a list of names, in the order in which a job is tried in them.
 * tiers_alone: their PriorityJobFactor does not count. */
uint32_t parts_of_text(const struct core *c, const char *text, bool tiers_alone, struct part **part, uint32_t max);
/* How many of the job's first partitions give it the same rank, so that --prefer decides between them; 0: no two do. */
uint32_t prefers_among_parts(const struct core *c, const struct job *j, struct part *const *part, uint32_t parts);
/* When and where it could start, considering running jobs' ends (and the
 * jobs ahead of it in the queue when with_queue).  Where there is no other answer, the place is
 * in a partition that refuses the job (part_refuses()). */
enum err sched_estimate(struct core *c, const struct job *j, bool with_queue,
			struct arena *mem, int64_t *start, struct placement *out);

/* One scheduling pass: calls start() for each job to be started now, in order
 * (start applies it at once, so later choices see it), and notes the reasons
 * of the others through reason().  Main pass in priority order, then backfill
 * with a time profile; bounded work: returns true when a backfill slice is
 * left (EV_SCHED_SLICE continues it). */
struct sched_ops {
	void (*start)(struct core *c, struct job *j, const struct placement *p, bool backfill,
		      struct effects *out);
	void (*reason)(struct core *c, struct job *j, uint32_t reason, const char *desc);
	/* expected start and nodes of a pending job (squeue --start) */
	void (*planned)(struct core *c, struct job *j, int64_t start, const char *nodes);
	/* all nodes that waiting jobs are planned on; may be NULL */
	void (*planned_nodes)(struct core *c, const struct bitset *nodes);
	/* a running job has to make room; mode: PREEMPT_MODE_*.  True: its cores are
	 * free at once.  May be NULL: nobody has to */
	bool (*preempt)(struct core *c, struct job *victim, const struct job *by, uint16_t mode,
			struct effects *out);
	/* it was suspended for another one and goes on */
	void (*go_on)(struct core *c, struct job *j, struct effects *out);
	/* all nodes in blocks of jobs that are alone there, or NULL; may be NULL */
	void (*blocked_nodes)(struct core *c, const struct bitset *nodes);
	/* it is the turn of a job with several QOS.  True: it has another place now.  May be NULL */
	bool (*choose_qos)(struct core *c, struct job *j);
};
bool sched_pass(struct core *c, const struct sched_ops *ops, struct effects *out, bool slice);
/* Work out when the jobs at the head of the queue will start, and tell through
 * ops->planned.  False: nothing has changed since, or it is too soon after a long one. */
bool sched_outlook(struct core *c, const struct sched_ops *ops);
/* When the scheduler wants another pass though nothing happens before: a begin
 * time, a delayed backfill round.  Wall clock seconds, INT64_MAX never: the core
 * counts it into core_next_time() and sets wants_sched when it is due. */
int64_t sched_next_time(const struct core *c);
/* Has none of its partitions the nodes for a job, even when others end, because these are down or reserved? */
bool sched_lacks_nodes(struct core *c, const struct job *j);
bool sched_lacks_nodes_in(struct core *c, const struct job *j, struct part *p);

#endif
