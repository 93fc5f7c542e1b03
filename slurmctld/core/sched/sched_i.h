/* SPDX-License-Identifier: Apache-2.0
 *
 * Between the scheduler's own files.  Not for the core. */
#ifndef SLURMCTLD_CORE_SCHED_SCHED_I_H
#define SLURMCTLD_CORE_SCHED_SCHED_I_H

#include <stddef.h>

#include "conf/suboptions.h"
#include "slurmctld/core/place/place.h"
#include "slurmctld/core/sched/bystanders.h"
#include "slurmctld/core/sched/gate.h"
#include "slurmctld/core/sched/sched.h"

static inline bool sched_has_backfill(const struct core *c)
{
	return c->conf->schedulertype && strstr(c->conf->schedulertype, "backfill") &&
		conf_sub_number(c->conf, CONF_SUB(schedulerparameters, bf_interval)) != -1;
}

/* Seconds; the default for bf_interval=0, and for -1, which turns backfill off. */
static inline int64_t sched_backfill_interval(const struct core *c)
{
	int64_t written = conf_sub_number(c->conf, CONF_SUB(schedulerparameters, bf_interval));

	return written > 0 ? written : 30;
}

/* ---- queue ------------------------------------------------------------- */
/* Place in the total order; the criteria are numbered in prio.c. */
#define TIER_EXPEDITED 0x30000u         /* above jobs for reservations, and like them in every partition at once */
#define TIER_RESERVED 0x10000u          /* above all tiers of partitions */
struct sched_key {
	uint32_t tier, priority, submitted, first, second;
};
/* The order, best first:
 *  1. it is for a reservation; then the higher priority tier of its partition (of a list the
 *     best that would have it)
 *  2. higher priority
 *  3. submitted or requeued earlier; in one second the lower id, an array's tasks by the id of the array
 *  4. lower array task; the record of the tasks not yet started comes last
 *  No two jobs are equal in all four.  With preempt/qos a job has its turn before those that it may preempt: lists.c. */
static inline int sched_key_compare(const struct sched_key *a, const struct sched_key *b)
{
	if (a->tier != b->tier)
		return a->tier > b->tier ? -1 : 1;
	if (a->priority != b->priority)
		return a->priority > b->priority ? -1 : 1;
	if (a->submitted != b->submitted)
		return a->submitted < b->submitted ? -1 : 1;
	if (a->first != b->first)
		return a->first < b->first ? -1 : 1;
	if (a->second != b->second)
		return a->second < b->second ? -1 : 1;
	return 0;
}
struct sched_key sched_job_key(const struct core *c, const struct job *j);
/* Where a component of a heterogeneous job would stand by itself. */
struct sched_key sched_component_key(const struct core *c, const struct job *j);

/* Node of a treap ordered by key. */
struct tree_node {
	struct sched_key key;
	uint32_t heap;
	struct tree_node *left, *right;
};

enum sched_where {
	Q_NONE,
	Q_ASIDE,        /* held or waiting for other jobs: never looked at */
	Q_TIMED,        /* waits for its begin time */
	Q_READY,        /* in its group */
	Q_RUNNING       /* holds resources */
};

/* What the scheduler knows about one job. */
struct sched_entry {
	union {                 /* which: see where */
		struct tree_node tree;  /* in group->jobs or sched->timed */
		struct holder holder;   /* while it holds resources */
	};
	struct job *job;
	struct sched_group *group;
	struct sched_entry *prev, *next;        /* fresh or aside list */
	struct job_wait wait;
	enum sched_where where;
	uint32_t stopped_at, stopped_left;      /* when others were last suspended for it, and how many tasks of it waited then */
	uint32_t evicted_at, evicted_left;      /* when others were last requeued or cancelled for it, and its tasks then */
	uint32_t named_pass;    /* the last main pass that sought victims on the nodes that the job names */
	uint8_t evicted_in_vain;        /* how often in a row that room went to jobs which had to leave in turn */
	bool fresh;             /* no reason was noted since it came */
	bool width_asked;       /* it is in sched->widths */
	bool stops_soon;        /* backfill is to have others give way: its nodes are not clean yet, or are held back */
};

/* Pending jobs whose requests are equal: when one does not fit, none does. */
struct sched_group {
	struct tree_node tree;        /* in part_queue->groups, key of the best job */
	uint64_t hash;
	uint64_t kind;                  /* misses.c; 0 not yet known */
	struct sched_group *hash_next;
	struct part_queue *queue;
	struct tree_node *jobs;
	uint32_t count;
	struct sched_entry *lead;       /* its reason was noted as something but Priority */
	uint32_t common;                /* reason of all of them (partition down...), or 0 */
	char *desc;                     /* its words, or NULL */
	uint32_t node_gen;              /* looked at for nodes that are down */
	uint32_t fits_gen;              /* node_gen when the group last waited for licenses and was found possible */
	uint32_t down_gen;              /* node_gen when the group last waited for licenses and was found to name nodes that are down */
	uint32_t refused;               /* the limit that the nodes which backfill found for it would break, or 0 */
	uint32_t refused_gen;           /* placer->holders_gen when `refused` was set */
	uint32_t pass;                  /* the main pass that told its reason last */
	uint32_t starts;                /* how many jobs had been started then */
	struct bystander bystander[2];  /* asked in all its partitions, and in some */
	uint32_t first_at;              /* its place in sched->first and 1, or 0 */
	uint32_t later;                 /* its place among those put aside (backfill.c), or 0 */
	bool passed_over;               /* turns.c: a round that gives turns has none for its jobs ... */
	struct sched_key passed_from;   /* ... from this one on */
};

/* How far the main pass has come in a queue, with the place that one of its partitions gives the jobs. */
struct queue_turn {
	struct sched_key cursor;
	bool cursor_set;
	bool due;               /* the first always is; a later one when its partition was withheld from a job */
	bool closed;
};

/* Jobs of one partition (or of one list of partitions) that may preempt the same QOS. */
struct part_queue {
	char *text;             /* as the jobs name it */
	struct part **part;     /* tier order */
	uint32_t part_count;    /* those that a job is tried in: part_all, but for lists_withhold() */
	uint32_t part_all;
	bool of_resvs;          /* those of reservations that they name: these come in turn */
	uint64_t rights;        /* preempt_rights() of its jobs */
	uint32_t pulled_in;     /* the round of backfill in which its first job was taken out of turn */
	struct tree_node *groups;
	/* of the pass: */
	struct queue_turn *turns;       /* by partition; the first turn_count are in use */
	uint32_t turn_count;
	uint32_t turn;                  /* that of the group which queue_next() has named last */
	bool closed;                    /* the job that is tried holds back the rest of that turn */
	uint64_t bystander_work;        /* what its bystanders have cost */
	uint32_t spared, spared_in;     /* waiting jobs that have not closed it, and in which pass */
};

static inline bool queue_is_withheld(const struct part_queue *q)
{
	return q->part_count < q->part_all;
}

struct list_head {
	struct sched_entry *first, *last;
	uint32_t count;
};

/* Jobs whose number of nodes widths.c has yet to find, and its last answers. */
#define WIDTH_ANSWERS 256
struct widths {
	uint32_t *id, count, room;      /* the newest is looked at first */
	int64_t second;
	uint32_t spent;                 /* work in that second */
	struct width answer[WIDTH_ANSWERS];     /* by request: many jobs ask for the same */
};

/* The last sets of nodes that unavailable.c has put into words: thousands of jobs miss the same. */
#define DOWN_TEXTS 8
struct down_texts {
	struct down_text {
		struct bitset *nodes;
		char *text;
		uint32_t node_gen;
	} v[DOWN_TEXTS];
	uint32_t next;                  /* the one to be replaced */
};

struct sched {
	struct part_queue **queue;
	uint32_t queue_count;
	struct sched_group **hash;
	uint32_t hash_size, group_count;
	struct list_head fresh, aside;
	struct tree_node *timed;        /* by begin time */
	uint32_t ready;
	uint32_t node_gen, noted_gen;   /* core->node_gen as last seen; told up to */
	uint32_t noted_at, noted_left, noted_size;      /* reasons.c: the next bucket of `hash`, the buckets left, and hash_size then */
	uint32_t checks;                /* reasons.c: groups that were asked in this slice */
	bool notes_left;                /* jobs that the last pass has not come to are still to be told why they wait */
	uint32_t parts_gen;             /* sum of part->gen and of the rights of QOS, as last seen */
	uint32_t heap_seed;
	uint32_t cpus, nodes, cpus_gen; /* of all nodes, when core->node_gen was that */
	uint32_t basic_last;            /* lowest priority given (priority/basic) */
	uint32_t pass;                  /* counts main passes */
	uint32_t vain_looks;            /* how often this pass has asked reason_beside_licenses() */
	uint32_t starts;                /* and jobs that run since */
	uint32_t named_from;            /* the main pass since which jobs that name their nodes take turns to seek victims */
	uint64_t named_work;            /* what those jobs have cost in this pass */
	bool named_left;                /* some of those jobs had no turn in this pass */
	struct sched_group **first;     /* behind.c: whose best job has its turn; NULL: gone */
	uint32_t first_count, first_told, first_size;   /* first_told: before this pass */
	bool in_pass;                   /* the main pass or backfill runs, so no client is asking */
	bool main_left;                 /* the main pass was cut short: there may be more to start */
	struct arena out_mem;           /* placement handed to start() */
	struct backfill *bf;
	struct history *history;        /* history.c */
	struct arena preempt_mem;       /* preempt.c: one choice */
	struct profile *preempt_profile;
	struct license_claim *claims;   /* license_claims.c */
	struct room *rooms;             /* preempt_pass.c: kept for those whom others made room */
	struct room *room_open;         /* the one that is tried */
	struct bitset *shut;            /* answer of rooms_shut */
	bool blocked_told;              /* ops->blocked_nodes knows of some */
	int64_t again_at;               /* the next pass while jobs are ready, if nothing else asks for one */
	int64_t paused_until;           /* when nodes that cleaning.c keeps come free next */
	int64_t cancelled_until;        /* the latest of all nodes */
	uint32_t *cleaning, cleaning_count, cleaning_cap;       /* ids of jobs of which some nodes are clean */
	int64_t preempt_at;             /* when somebody may be preempted that may not yet */
	uint64_t **part_tres;           /* prio.c: by partition, as core->tres; NULL not asked yet */
	struct arena part_tres_mem;
	uint32_t part_tres_gen, part_tres_count;
	uint32_t why_job;               /* explain.c: the job last asked about, and the answer */
	char why[480];
	struct part_cover *covers;      /* maintenance.c: by partition */
	uint32_t cover_count;
	struct bystanders bystanders;
	struct widths widths;
	struct down_texts down_texts;
	struct outlook *outlook;        /* outlook.c */
	bool outlook_old;               /* something changed since */
};

static inline struct sched_entry *entry_of(struct tree_node *k)
{
	return (struct sched_entry *)(void *)k;
}
static inline struct sched_entry *entry_of_holder(struct holder *h)
{
	return (struct sched_entry *)(void *)((char *)h - offsetof(struct sched_entry, holder));
}
static inline struct sched_group *group_of(struct tree_node *k)
{
	return (struct sched_group *)(void *)k;
}

void tree_node_insert(struct tree_node **root, struct tree_node *n);
void tree_node_remove(struct tree_node **root, struct tree_node *n);
static inline struct tree_node *tree_node_first(struct tree_node *t)
{
	while (t && t->left)
		t = t->left;
	return t;
}
/* Lowest key above *after. */
struct tree_node *tree_node_above(struct tree_node *root, const struct sched_key *after);

/* entry_list.c */
void entry_list_add(struct list_head *l, struct sched_entry *e);
void entry_list_del(struct list_head *l, struct sched_entry *e);
void queue_fresh_done(struct sched *s, struct sched_entry *e);

/* queue.c */
void queue_fini(struct sched *s);
/* Begin times that have come. */
void queue_wake(struct core *c);
static inline struct sched_entry *group_head(const struct sched_group *g)
{
	return entry_of(tree_node_first(g->jobs));
}
/* The group of a job; NULL: it is not ready.  Ask anew after a preemption: the end of a task files its array
 * anew, that of any job those who depend on it, and a group that was empty for a moment is gone. */
static inline struct sched_group *group_of_job(const struct job *j)
{
	return j->queued && j->queued->where == Q_READY ? j->queued->group : NULL;
}
void queue_resolve(struct core *c);
/* Partitions were changed: those who wait for several may have another rank. */
void queue_rank_again(struct core *c);

/* part_order.c: with parts_of_text(), the two halves of job_parts(). */
#define PARTS_TEXT 4096         /* names of a job's partitions */
const char *text_of_resvs(const struct core *c, const struct job *j, char *text, size_t size);
/* Is a new job tried in partitions of one tier in the order named?  One of srun or salloc is, unless it has a deadline or a
 * magnetic reservation might draw it. */
bool goes_by_its_list(const struct core *c, const struct job *j);
/* job_parts(), but in that order for such a job of --test-only. */
uint32_t job_parts_if_sent(const struct core *c, const struct job *j, struct part **part, uint32_t max);
/* Places such a job (lists.c), with --prefer in the first partition that has what it prefers.  False for another job, or
 * where it finds no place so. */
bool place_by_its_list(struct core *c, const struct job *j, const struct part_queue *q, struct arena *mem, struct placement *out);

/* ask.c.  Where could the job start now, in one of these partitions? */
enum err place_job(struct core *c, const struct job *j, struct part *const *part, uint32_t parts, struct gate_ask *t);

/* lists.c.  The best group that the main pass has not passed, of all queues `but` one, and its place there;
 * NULL when the pass is done. */
struct sched_group *queue_next(const struct core *c, const struct part_queue *but, struct sched_key *key);
void queue_rewind(struct sched *s);
/* The partitions from this one on were withheld from a job: the queue has another turn for them. */
void queue_turn_due(struct part_queue *q, uint32_t turn);
/* The main pass is done with q for this turn, and so with the other queues for the same partitions. */
void queue_turn_close(struct sched *s, struct part_queue *q);
/* The first job of another queue that stands behind e and may preempt it, of those not yet pulled in that round; or NULL. */
struct sched_entry *queue_preemptor_of(const struct core *c, const struct sched_entry *e, uint32_t round);
/* The job's place in the queue, were p its only partition; never before the place that it has. */
struct sched_key lists_key_in(const struct core *c, const struct sched_entry *e, struct part *p);
/* Lowers part_count of the job's queue to leave out the partitions behind `turn` in which a job at `rival` is ahead
 * of it.  The caller sets the count back. */
void lists_withhold(const struct core *c, const struct sched_entry *e, uint32_t turn, const struct sched_key *rival);

/* behind.c.  Who was told that it is his turn learns it when somebody came ahead of him. */
void behind_note(struct sched *s, struct sched_group *g);
void behind_forget(struct sched *s, struct sched_group *g);
void behind_tell(struct core *c, const struct sched_ops *ops);

/* maintenance.c.  True: all nodes are reserved for the group, which has been told a reason and needs no asking in this pass. */
bool maintenance_passes_over(struct core *c, const struct sched_ops *ops, struct sched_group *g);

/* The job's priority in the best of these partitions, and `most` at most. */
uint32_t sched_priority_among(const struct core *c, const struct job *j, struct part *const *part, uint32_t parts,
			      uint32_t most);
void sched_priority_seen(struct sched *s, const struct job *j);

/* unavailable.c.  Why not now: for a request that does not fit.  *passed: others need not wait
 * behind it. */
uint32_t fit_reason(struct core *c, struct requirements *r, struct err_text *desc, bool *passed);
/* Takes the network out of the request.  Would it fit now? */
bool fit_without_network(struct core *c, struct requirements *r);
/* Would the request have the reason FAIL_BAD_CONSTRAINTS even if no node were reserved? */
bool fit_is_hopeless(struct core *c, const struct requirements *r);
/* Is none of the request's nodes as it wants each to be?  among: only these count; NULL: all. */
bool no_node_suits(const struct core *c, const struct requirements *r, const struct bitset *among);
/* The reason of a job whose reservations have begun, and could not hold it even if they were empty; or 0. */
uint32_t fit_beyond_own(struct core *c, const struct requirements *r);
/* Does it wait for nodes or devices that are not there?  first: it would be its turn. */
uint32_t sched_unavailable(struct core *c, struct requirements *r, bool first,
			   struct err_text *desc, bool *by_device);

/* het.c: the components of a heterogeneous job, placed together. */
struct het {
	uint32_t count;
	struct job **job;               /* by offset */
	struct placement *pl;           /* of each */
	uint32_t *order;                /* in which they choose */
	struct bitset *taken;
	struct fellow *fellow;          /* those that have chosen, for limits */
	uint32_t failed;                /* the one that found nothing */
};
/* Place one component; the nodes of those before it are closed (sched->taken). */
typedef bool het_try(struct core *c, struct job *j, struct placement *pl, void *arg);
static inline bool sched_is_het(const struct job *j)
{
	return j->rare->het_job_id && j->rare->het_job_id == j->id;
}
void het_gather(struct core *c, struct job *leader, struct arena *mem, struct het *h);
/* Why its partitions or a limit would not let a component start even on free nodes, or 0. */
uint32_t het_component_barred(struct core *c, const struct job *k);
/* All, in some order: h->pl is filled. */
bool het_place(struct core *c, struct het *h, het_try *one, void *arg);
void het_start(struct core *c, const struct sched_ops *ops, struct effects *out,
	       const struct het *h, bool backfill);

/* May a job that waits keep nodes from those behind it (bf_min_prio_reserve,
 * bf_min_age_reserve)? */
bool sched_holds_place(const struct core *c, const struct job *j);
void outlook_free(struct sched *s);
/* Does the job wait, and may it need more nodes than it has named? */
bool width_is_open(const struct job *j);
/* A main pass begins. */
void preempt_pass_begin(struct sched *s);
/* Is preempt_make_room() to be asked in this pass for a job that waits for the nodes that it names? */
bool preempt_named_has_turn(struct core *c, const struct part_queue *q, const struct job *j);
/* Make room for the best job of a group, if somebody has to give way.  True: it may
 * fit now. */
bool preempt_make_room(struct core *c, const struct sched_ops *ops, struct effects *out,
		       const struct part_queue *q, struct job *j);
/* Nodes closed to this job in the main pass: those blocked, and those that are kept for
 * somebody else without its having had the same right. */
const struct bitset *rooms_shut(struct core *c, const struct part_queue *q, const struct job *j,
				const struct bitset *blocked);
bool rooms_kept_for(const struct core *c, const struct job *j);
bool rooms_kept_in(const struct core *c, const struct job *j, const struct part *p);
/* The main pass has started that job, or a task of it: room that is free is kept for it no longer. */
void rooms_used(struct core *c, uint32_t job_id);

/* ---- stopped.c --------------------------------------------------------- */
/* Jobs that were resumed on cores of others are counted on their nodes again once these have left. */
void stopped_take_back(struct core *c);

/* ---- license_claims.c -------------------------------------------------- */
/* The job, or the leader of components, was found to wait for licenses; key is its place in the queue. */
void license_claims_note(struct core *c, const struct job *j, const struct sched_key *key);
bool license_claims_has(const struct core *c, const struct job *j);
/* A job that has a claim could have its nodes from then on; INT64_MAX: never. */
void license_claims_nodes_at(struct core *c, const struct job *j, int64_t at);
/* Would the job have licenses, for so long, that are kept for one ahead of it? */
bool license_claims_forbid(const struct core *c, const struct job *j, const struct sched_key *key, int64_t limit_sec);
/* When running jobs have given back the licenses that j needs, or else all of theirs; 0: it need not wait. */
int64_t licenses_free_at(const struct core *c, const struct job *j);
void license_claims_free(struct sched *s);
/* gate.c calls license_claims_note() and license_claims_forbid() with the job's own key, and its time limit in p. */
void job_claims_licenses(struct core *c, const struct job *j);
bool job_licenses_are_kept(const struct core *c, const struct job *j, const struct part *p);
/* Jobs that were suspended for others go on where their cores are free again: before
 * anybody starts who is less important or as important.  before: the next in the queue,
 * and its tier; NULL: nobody.  True: some may have, and sched_follow() is due. */
bool preempt_go_on(struct core *c, const struct sched_ops *ops, struct effects *out,
		   const struct job *before, uint32_t tier);
void preempt_free(struct sched *s);

/* ---- reasons.c --------------------------------------------------------- */
/* Tell the reason of a group's best job; the one that had it before is
 * now behind.  by_node: it waits for nodes that it named, and so are all of its group kept from
 * those. */
void note_head(struct core *c, const struct sched_ops *ops, struct sched_entry *e, uint32_t reason, const char *desc, bool by_node);
/* Tells some of the jobs that the main pass has not come to: new ones, and those that wait for nodes.  False: more are left. */
bool note_unreached(struct core *c, const struct sched_ops *ops);
/* Has reason_beside_licenses() told the group of nodes that are down, and does that still hold? */
bool group_lacks_nodes(const struct core *c, const struct sched_group *g);
/* Backfill has looked for a start of the group's best job.  limit: what refuses it the nodes that were found, or 0. */
void group_note_refused(struct core *c, const struct sched_ops *ops, struct sched_group *g, uint32_t limit);
/* The main pass did not come to the group: all of its jobs wait for this, or (0) for their turn. */
void group_note_wait(struct core *c, const struct sched_ops *ops, struct sched_group *g,
		     uint32_t wait);

bool backfill_pass(struct core *c, const struct sched_ops *ops, struct effects *out, bool slice);
void backfill_free(struct sched *s);
void backfill_dirty(struct sched *s);
void backfill_group_gone(struct sched *s, const struct sched_group *g);
int64_t backfill_due(const struct sched *s);
/* Nobody waits: no node is planned any more. */
void backfill_idle(struct core *c, const struct sched_ops *ops);

/* cleaning.c: sets placer->paused for this pass. */
void cleaning_keep_nodes(struct core *c);

#endif
