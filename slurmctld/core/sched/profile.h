/* SPDX-License-Identifier: Apache-2.0
 *
 * What will be in use on each node, over time: from what runs now, when it
 * ends, and what is promised to waiting jobs. */
#ifndef SLURMCTLD_CORE_SCHED_PROFILE_H
#define SLURMCTLD_CORE_SCHED_PROFILE_H

#include "slurmctld/core/sched/sched_i.h"

/* Something that begins or ends on a node. */
struct profile_event {
	int64_t at;
	uint32_t next;                  /* of the same node, by time; 0 none */
	int32_t cpus, jobs;
	uint32_t rest, rest_in;         /* copied from promise_node and promise; rest counts times sign */
	int64_t mem;
	const uint64_t *gres;           /* times sign, per type; or NULL */
	const struct job_share *share;  /* the share of a job that ends, which names its devices */
	const struct job *job;          /* that ends; NULL for a promise */
	int32_t sign;
	bool promised;
	bool of_sharer;                 /* the job that ends may share its cores with others */
	bool shared;                    /* of a first one: other nodes have this list, too */
};

/* What a running job gives back, on all its nodes. */
struct profile_end {
	int64_t at;
	uint64_t cpus;
};

/* When a node that reboots with nextstate=resume serves again at the latest. */
struct profile_return {
	struct profile_return *next;
	int64_t at;
	uint32_t node;
};

/* The jobs of a node that share cores.  Until `sum` has fallen below `held`, the end of one is not sure to free any. */
struct profile_sharers {
	uint32_t held;                  /* CPUs of all their cores, each counted once */
	uint32_t sum;                   /* the same, counted for each job */
};

struct profile {
	bool expected;                  /* jobs end when they probably do, not at their limits */
	const struct job *claimant;     /* not NULL: jobs that have to give way to it in claimant_in end when they would */
	const struct part *claimant_in;
	bool owners;                    /* some job keeps other users from its nodes */
	struct arena mem;
	uint32_t node_count;
	struct load *base;              /* now; gres always set */
	struct profile_sharers *sharers;        /* by node */
	uint32_t *head;                 /* first event of each node */
	struct profile_event *ev;       /* from 1 on */
	uint32_t ev_count, ev_cap;
	int64_t *time;                  /* when running jobs end or nodes return, ascending, distinct */
	uint32_t time_count, time_cap;
	struct profile_return *returns; /* in mem */
	struct profile_end *end;        /* in no order */
	uint32_t end_count, end_cap;
	uint64_t *free_cpus;            /* of all nodes, at each of `time`; in mem.  NULL: not summed up since the last change */
	struct load *load;              /* answer of profile_loads */
	uint32_t holder_count, holders_gen;     /* of the placer, as they were */
};

/* Promise to a waiting job. */
struct promise {
	struct promise *next;
	uint32_t job_id;
	uint32_t made_in;               /* 1 + index of the partition where the job is to start; 0: none */
	uint32_t shares_in;             /* 1 + index of the partition in which the job will share its cores; 0: it will not */
	uint32_t rest_in;               /* 1 + index of the job's partition if that has MaxCPUsPerNode, else 0 */
	struct sched_key key;
	int64_t start, end;
	uint32_t node_count;
	struct promise_node {
		uint32_t node;
		uint16_t cpus;
		uint16_t rest;          /* the node's other CPUs: closed to jobs of rest_in, which would use up its limit */
		uint64_t mem;
		uint64_t *gres;
	} node[];
};

/* With time_min_as_soft_limit: the job's --time-min, which plans then take for its length.  Else 0. */
int64_t soft_limit_sec(const struct core *c, const struct job *j);

/* What runs now.  resolution_sec: ends are rounded up to it. */
void profile_build(struct core *c, struct profile *p, int64_t resolution_sec);
/* Jobs have started since, and nothing else has changed: add them.  False: it cannot be
 * done that way, build it anew. */
bool profile_started(struct core *c, struct profile *p, int64_t resolution_sec);
void profile_fini(struct profile *p);
/* As if none of the running jobs ever ended; promises are forgotten too. */
void profile_forget_ends(struct profile *p);
/* The first of p->time at which so many CPUs are free on all nodes together, or p->time_count. */
uint32_t profile_first_with(const struct core *c, struct profile *p, uint64_t cpus);
void profile_add(struct core *c, struct profile *p, const struct promise *pr);
/* All nodes of the blocks that a job has to itself; in scratch space.  NULL: it has none. */
struct bitset *profile_alone_nodes(struct core *c, const struct job *j, const struct part *p, const struct bitset *nodes);
/* What is in use now, as if this job were (not) there; all: its memory and gres too. */
void profile_weigh(struct core *c, struct profile *p, const struct job *j, bool all, bool there);
/* profile_weigh() counts neither shared cores nor suspended jobs.  Where there are any, this has to come first. */
void profile_weigh_anew(struct core *c, struct profile *p);
/* For all nodes of set: the highest load in [from, to) into p->load, for a request in that partition.
 * PL_GRES: gres too, else NULL. */
#define PL_GRES     1u
#define PL_PROMISES 2u          /* promises count */
#define PL_SHARES   4u          /* for a job that may join those of its partition on their cores */
void profile_loads(struct core *c, struct profile *p, const struct part *part, const struct bitset *set,
		   int64_t from, int64_t to, unsigned what);
/* Add to p->load what the jobs that still run at that time close to this request beyond their own CPUs: the rest of
 * a node that is for one user or label, and what is beyond MaxCPUsPerNode of its partition. */
void profile_loads_for(struct core *c, struct profile *p, const struct requirements *r, int64_t at);
/* By node, in scratch space: the cores that are still in use at that time, where reserved cores, MaxCPUsPerSocket, devices or
 * what the job asks of sockets make it matter to the request which they are.  NULL where it does not. */
struct bitset **profile_cores_at(struct core *c, const struct profile *p, const struct requirements *r, int64_t at);
/* By node, in scratch space: a copy of the node with the devices that are still in use at that time, where it matters to the
 * request which they are.  NULL where it does not. */
struct node **profile_devices_at(struct core *c, const struct profile *p, const struct requirements *r, int64_t at);
/* The nodes that serve at that time: those that do now, and those that are back from a reboot.  May be in scratch space. */
const struct bitset *profile_nodes_at(struct core *c, const struct profile *p, int64_t at);
/* Does a promise of the node begin before that time? */
bool profile_is_promised(const struct profile *p, uint32_t node, int64_t before);
struct promise *promise_new(struct core *c, struct arena *mem, const struct job *j,
			    const struct sched_key *key, const struct placement *pl,
			    int64_t start, int64_t end);
#endif
