/* SPDX-License-Identifier: Apache-2.0
 *
 * Choosing nodes, cores and gres for one job or step, now or with everything
 * idle.  Which job comes next is not decided here: see core/sched/. */
#ifndef SLURMCTLD_CORE_PLACE_PLACE_H
#define SLURMCTLD_CORE_PLACE_PLACE_H

#include "slurmctld/core/state/records.h"
#include "wire/consts.h"

struct job_desc_msg;

/* ---- requests ---------------------------------------------------------- */
struct gres_need {
	uint64_t node, task, socket, job;       /* units */
	uint64_t cpus_per, mem_per;             /* per unit */
};

struct feat_need {
	struct bitset *nodes;
	uint32_t count;
};

struct feat_expr {
	uint32_t alt_count;
	struct bitset **alt;
	const char **choice;            /* the features of each, where there are modes among them (modes.h) */
	uint32_t need_count;
	struct feat_need *need;         /* "a*4&b*2" */
	bool unknown;                   /* well written, but no node has one of them */
};

/* 0 for a number that was not given. */
static inline uint32_t requirements_set16(uint16_t v)
{
	return v == NO_VAL16 || v == INFINITE16 ? 0 : v;
}

static inline uint32_t requirements_set32(uint32_t v)
{
	return v == NO_VAL || v == INFINITE ? 0 : v;
}

/* What reservations keep from a request, of one node, by gres type: units of what is only
 * counted, and devices by number. */
struct gres_kept {
	uint64_t *units, *devs;
};

/* A job's request for one partition, with all defaults applied. */
struct resv;
struct requirements {
	const struct job *job;
	const struct part *part;
	uint32_t uid;
	uint32_t min_nodes, max_nodes, want_nodes;
	uint32_t nodes_found;           /* noted by a placement: the most that had anything for it */
	bool one_node;                  /* it may have no more */
	const struct bitset *sizes;     /* the numbers of nodes that it may have, or NULL: any */
	uint32_t min_cpus, max_cpus;    /* max: never NO_VAL, at least min */
	bool cpus_raised;               /* this partition's MaxMemPerCPU demands more CPUs than the job's record has */
	uint32_t tasks;                 /* 0: unknown */
	bool tasks_set;                 /* by the user; else they follow from the CPUs */
	uint32_t cpt, tpn, tps, tpcore; /* CPUs per task; tasks per node, socket, core; 0 unset */
	uint32_t pn_cpus;               /* least CPUs of a node used */
	uint32_t unit_cpus;             /* CPUs come in so many: a task's, or those of a GPU's tasks */
	uint32_t mem_cpus;              /* least CPUs to take of one, for its memory */
	uint32_t cfg_sockets, cfg_cores, cfg_threads;   /* least of a node's configuration */
	uint32_t use_threads;           /* threads used of a core; 0: all */
	bool all_threads;               /* whatever tpcore says: CR_ONE_TASK_PER_CORE, and CPUs come with its GPUs */
	uint32_t core_spec;
	uint64_t mem;                   /* MB; 0: all of the node */
	bool mem_per_cpu, mem_counts;
	bool mem_by_gres;               /* it comes with the devices, and mem does not count */
	uint32_t tmp_disk;
	uint16_t cr_type;
	bool mixes;                     /* it runs among jobs that share cores (job_mixes()) */
	bool whole, whole_user, share, overcommit, contiguous, lln, spread, serial_end, cyclic,
	     pack;
	uint32_t sharer_key;            /* not 0: it may have the cores of suspended sharers whose open_to is this */
	uint32_t kept_key;              /* not 0: suspended jobs whose closed_to is this keep their cores from it */
	uint16_t rows;                  /* jobs that may share a core */
	uint16_t plane;
	uint32_t max_cpus_node, max_cpus_socket;        /* of the partition's jobs together, or INFINITE */
	bool any_gres;
	bool by_number;                 /* also on an idle machine it wants certain devices */
	struct gres_need *gres;         /* per gres type */
	uint32_t gres_types;
	const struct bitset *cand;      /* nodes that match in name, features, partition */
	const struct bitset *unmet;     /* nodes whose Extra is not as it wants now (extra.c), or NULL */
	bool full_time;                 /* reservations must leave it all its time, whatever --time-min says */
	const struct bitset *counted;   /* nodes that cost it nothing under a limit on nodes, or NULL */
	const struct resv *own;         /* the reservation it would run in, or NULL */
	const struct bitset *closed;    /* reserved for others (window.c), or NULL */
	struct bitset **blocked_cores;           /* cores of other nodes that are, per node; or NULL */
	struct gres_kept **blocked_gres;        /* gres that is, per node; or NULL */
	const struct topo *topo;        /* the network, where it is not flat */
	uint32_t limit;                 /* of its association or QOS, that stops it: a reason; 0 none */
	uint32_t max_switches;          /* leaf switches it may have now; 0 any */
	bool dragonfly;                 /* on one leaf switch or evenly over all */
	uint32_t segment;               /* nodes that stay together in a block; 0 all */
	bool spread_segments;           /* each in blocks of its own */
	bool near_segments;             /* all in one block that is large enough for them */
	const struct topo *alone;       /* whose blocks it wants for itself (alone.c), or NULL */
	struct bitset *must;            /* -w, or NULL */
	struct bitset *among;           /* -w with more nodes than wanted, or NULL */
	const char *const *must_order;
	uint16_t *must_tasks;           /* arbitrary distribution: tasks per node of must, in index order */
	uint32_t feat_count;            /* counts to be reached: */
	struct feat_need *feat;
	uint32_t alt_count;             /* alternatives of the features, tried in turn */
	struct bitset **alt;
	const char **choice;            /* the features of each, where there are modes among them (modes.h) */
	bool prefers;                   /* --prefer: instead of these while it can be had */
	struct feat_expr prefer;
};
/* Load of a node that is not what runs there now. */
struct load {
	uint32_t cpus, jobs;
	uint64_t mem;
	uint64_t *gres;
};

enum fit_view {
	FIT_NOW,        /* what is free now, less s->extra when set */
	FIT_EMPTY,      /* nothing runs anywhere, all nodes up */
	FIT_LOAD        /* s->load */
};

/* One node seen by one request. */
struct cand {
	uint32_t cpus;          /* usable for this job; 0: not this node */
	uint32_t cap;           /* what the choice will take of it */
	uint32_t tasks;         /* gres' limit on tasks, UINT32_MAX none */
	uint32_t idle;          /* LLN: CPUs of the cores that are free for this job */
	uint32_t last;          /* all from this one to that see the same, for the first of them */
};

/* Neighbouring usable nodes of one weight. */
struct run {
	uint32_t first, last;           /* last: inclusive */
	uint32_t nodes;
	uint64_t cpus, weight;
	uint32_t must;                  /* a required node among them, or UINT32_MAX */
	uint64_t *units;                /* of each kind of gres; NULL: not counted yet */
};

/* A node, or a place among nodes, to be sorted: by weight, then by number. */
struct weighed {
	uint64_t weight;
	uint32_t node;
};
int weighed_cmp(const void *x, const void *y);

/* The size to try for a job that takes fewer nodes than it wants, after so many tries: each one at first, then in
 * strides of an eighth, for every try looks at all nodes. */
static inline uint32_t size_below(uint32_t size, uint32_t least, uint32_t tries)
{
	return size - 1 - (tries < 32 ? 0 : (size - least) / 8);
}

/* A job that holds resources. */
struct holder {
	struct holder *prev, *next;
	struct job *job;
	bool alone;                     /* counted in alone_jobs */
	bool listed;                    /* in placer->stopped */
	uint32_t link_first, links;     /* in placer->link, while that is valid */
};

/* Room for one question, kept so that the next need not allocate, and what is
 * known of the nodes until they change. */
struct placer {
	struct arena feat_mem;          /* nodes per feature, until nodes change */
	struct feat_name *feat_names;
	struct extra_cache *extra_cache;
	/* scratch of one question; reused */
	struct arena mem;
	struct cand *cand;              /* per node */
	struct run *runs;               /* choose.c */
	uint64_t work;                  /* nodes looked at, ever */
	const struct bitset *coming;    /* nodes that view FIT_LOAD counts on */
	bool busy_first;                /* and it rather takes nodes that are in use now */
	uint32_t sharer_key;            /* the last requirements.sharer_key or kept_key that was given out */
	uint32_t trials;                /* number of the last trial of preemption (job_alloc.gone_in) */
	uint32_t trial;                 /* the same while that trial asks, by FIT_LOAD; else 0 */
	bool trial_lifted;              /* its victims are off the nodes: which cores and devices are free is known */
	bool trial_owners;              /* some job keeps other users from its nodes */
	uint32_t cand_size;
	struct load *load;              /* per node: view FIT_LOAD */
	struct bitset **load_cores;     /* per node: which cores the jobs of that load have; NULL where that is not known */
	struct node **load_devices;     /* per node: a copy in which the jobs of that load alone have devices; NULL where that is not known */
	struct load *extra;             /* per node: reserved for others (backfill) */
	bool extra_counts;              /* ... and this question respects it */
	bool licenses_aside;            /* it only asks when its nodes come */
	bool limits_aside;              /* those of accounts and QOS do not count: it only asks when */
	bool part_aside;                /* the partition's state, limits and access lists do not count (--test-only) */
	bool preferred_only;            /* FIT_NOW: nodes with the features of --prefer or none */
	const struct bitset *blocked;   /* nodes of partitions closed in this pass */
	struct bitset *paused;          /* nodes that take no job in this pass (sched/cleaning.c), or NULL */
	bool devices_stay_away;         /* also where the question is an idle machine */
	bool devices_back;              /* this question takes those that are away for working */
	bool topo_never;                /* the network cannot hold such a job */
	int64_t switches_at;            /* when a job has waited long enough for them, or for --delay-boot */
	bool keep_apart;                /* sharers and others are not put on one node */
	bool kept_apart;                /* ... and that has closed one */
	bool met_other_part;            /* cores were taken by sharers of another partition */
	bool across_parts;              /* those do not count */
	const struct bitset *taken;     /* chosen for other components of the same job */
	struct bitset *usable;          /* node_usable() of all nodes */
	struct bitset *open;            /* of those, with CPUs that nobody has */
	struct bitset *idle;            /* and of those, all of them */
	struct bitset *no_gres;         /* nodes that have none of any type */
	struct bitset *looked;          /* nodes whose cand was written for the last request */
	struct bitset *twins;           /* made like the node before (alike.c) */
	struct bitset *alike;           /* and used like it */
	bool alike_valid;
	struct bitset *closed_nodes;    /* down or drained: no reason to wait for them */
	bool usable_valid;

	struct holder *holders, *holder_last;   /* as they came; the scheduler's queue keeps them */
	uint32_t holder_count;
	struct bitset *channels;        /* channels.c: those that were free at channels_gen of the holders; or NULL */
	uint32_t channels_gen;
	uint32_t holders_gen;           /* changes when one comes, goes or has less */
	const struct holder **stopped;  /* holders_stopped(): those that are suspended, or were resumed on cores of others */
	uint32_t stopped_count, resumed_count;  /* all of them; the second kind */
	bool stopped_valid;             /* job_move() resets this */
	uint32_t alone_jobs;            /* of them, with --exclusive=topo */
	struct bitset *shut;            /* alone.c; NULL: no node is */
	uint32_t shut_gen;
	bool shut_valid;
	struct share_link *link;        /* share.c: jobs per node */
	uint32_t *link_head;
	uint32_t link_count, link_cap, links_gone, links_nodes;
	bool links_valid;
	struct bitset *share_used;      /* cores of one node, of jobs that share too */
	uint16_t *share_count;
	uint64_t *zero_gres;            /* none in use */
	uint32_t gres_size;
};

/* One for each core; NULL is a no-op for placer_free. */
struct placer *placer_new(void);
void placer_free(struct placer *p);
/* A job got resources, or has none any more; h is its owner's. */
void holder_add(struct placer *p, struct holder *h);
void holder_remove(struct placer *p, struct holder *h);
/* A holder has given up nodes. */
void holders_shrunk(struct placer *p);
/* share.c keeps its list of the jobs on each node by these. */
void links_add(struct placer *s, struct holder *h);
void links_remove(struct placer *s, const struct holder *h);
/* Makes p->stopped right; returns how many they are. */
uint32_t holders_stopped(struct placer *p);
/* Would these nodes, some of which are powered down, be too many beside those that are
 * up (SlurmctldParameters=max_powered_nodes)? */
bool powered_enough(const struct core *c, const struct bitset *more);
/* States, features or partitions of nodes changed: what is known of them is not
 * true any more. */
void placer_nodes_changed(struct placer *p);

/* Everything a placement depends on, but for the partition. */
uint64_t request_hash(const struct core *c, const struct job *j);
/* The same but for the request's size and time limit. */
uint64_t request_kind(const struct core *c, const struct job *j);

enum err request_build(struct core *c, const struct job *j, const struct part *p,
		       struct requirements *r, struct err_text *why);
/* What the job prefers takes the place of its constraint. */
void request_prefer(struct requirements *r);
/* Minutes a job may run in this partition; INFINITE. */
uint32_t request_limit_min(const struct core *c, const struct job *j, const struct part *p);

/* Features: nodes that satisfy expr.  *alts: alternatives ("[a|b]"), each a
 * set; without brackets one. */
enum err feature_parse(struct core *c, const char *expr, struct feat_expr *out,
		       struct err_text *why);
/* SchedulerParameters=ignore_constraint_validation: jobs wait for nodes with features that none has yet. */
bool features_may_come(const struct core *c);
/* An empty set of nodes in the placer's memory. */
struct bitset *feature_set_new(struct core *c);
/* feature_parse() for a job's --constraint.  accepted: it was good once, and stays so while "a|b" finds nodes without a. */
enum err feature_constraint(struct core *c, const char *expr, bool accepted, struct feat_expr *out, struct err_text *why);
/* Parse the --prefer of an accepted job; expr may be NULL.  False: the job prefers nothing. */
bool feature_preferred(struct core *c, const char *expr, struct feat_expr *out);
/* What the job's nodes were chosen for: its --prefer if they are such, else its --constraint; NULL neither. */
const char *job_features_had(struct core *c, const struct job *j);
/* --prefer: E_INVALID_PREFER, unless ignore_prefer_validation lets it name what no node has. */
enum err feature_prefer_valid(struct core *c, const char *expr);
/* --batch beside --constraint: E_BATCH_CONSTRAINT unless it is a part of it. */
enum err feature_batch_valid(struct core *c, const char *batch, const char *constraint);
/* The first of a job's nodes that --batch (or NULL) names; where none is, the first. */
uint32_t feature_batch_node(struct core *c, const char *batch, const struct bitset *nodes);

/* channels.c, under switch/nvidia_imex: is a channel free for each component of the job? */
bool channels_suffice(const struct core *c, const struct job *j);
/* The job starts, with that plugin or without. */
void channel_give(struct core *c, struct job *j);

/* Which nodes take work now. */
void fit_prepare(struct core *c);
/* The same for the nodes of a job that has just started there. */
void fit_started(struct core *c, const struct placement *p);
/* Nobody has CPUs of the node now, and it takes work. */
static inline bool fit_is_idle(const struct core *c, uint32_t i)
{
	return bitset_test(c->placer->idle, i);
}
/* Is it known to be made and used like the node before it? */
static inline bool fit_is_as_before(const struct core *c, uint32_t i)
{
	const struct placer *s = c->placer;

	return s->alike_valid && bitset_test(s->alike, i) && !bitset_test(c->touched, i) &&
	       !bitset_test(c->touched, i - 1);
}
/* Nodes that the request may have and that have CPUs for it now.  In scratch space. */
const struct bitset *fit_open_nodes(struct core *c, const struct requirements *r);
void placement_copy(struct core *c, struct arena *mem, const struct placement *p,
		    struct placement *out);
/* Both, trying all alternatives of the features.  E_OK: *out filled in mem. */
enum err fit_request(struct core *c, struct requirements *r, enum fit_view view,
		     struct arena *mem, struct placement *out);
/* The limit of its association or QOS that forbids the job this placement beside what runs now, or 0. */
uint32_t fit_limit_broken(struct core *c, const struct requirements *r, struct arena *mem, struct placement *p);
void fit_scratch(struct core *c);
/* A new question: scratch space is empty again, nodes are as they are. */
void placer_reset(struct core *c);

/* share.c: cores in use as this request sees them, with the rows of partitions
 * that share.  Scratch space of one node. */
const struct bitset *share_view(struct core *c, const struct requirements *r, const struct node *n);
/* Are there both jobs that share cores and jobs that do not, were this one there as well? */
bool share_mixed(struct core *c, const struct requirements *r, const struct node *n);
/* Cores of a node that jobs of one partition use, for its MaxCPUsPerNode and
 * MaxCPUsPerSocket.  In scratch space.  Suspended jobs count if their closed_to is kept_key: else they might never go on. */
struct bitset *share_part_cores(struct core *c, const struct part *p, const struct node *n, uint32_t kept_key);
/* Do those limits leave room for the cores of this suspended job? */
bool share_part_has_room(struct core *c, const struct job *j);
/* Units by type that jobs of a reservation have of a node now.  In scratch space. */
const uint64_t *share_resv_gres(struct core *c, const struct resv *v, const struct node *n);
/* Ids of the jobs that hold something of the node, ascending, in mem. */
uint32_t share_jobs(struct core *c, const struct node *n, struct arena *mem, uint32_t **id);
/* One of these jobs, as long as it has the node; else NULL. */
struct job *share_job(const struct core *c, uint32_t id, const struct node *n);
/* The node has said which devices it has: its jobs that have only a count get theirs (devices_late.c). */
void devices_number_late(struct core *c, struct node *n);
/* Nothing runs on the node but this user's jobs. */
bool share_only_user(struct core *c, const struct node *n, uint32_t uid);
/* Is a trial of preemption being asked, in which that job has given way? */
static inline bool gone_in_trial(const struct placer *s, const struct job_alloc *a)
{
	return s->trial && a->gone_in == s->trial;
}
/* In a trial of preemption: does a job that stays keep the request from the node, by its user or label,
 * or since the request wants its block alone?  Suspended jobs stay. */
bool share_stayer_shuts(struct core *c, const struct requirements *r, const struct node *n);
/* Does this job keep the request from its nodes, for its user or label? */
bool share_job_shuts(struct core *c, const struct requirements *r, const struct job *k);
/* May the request have cores of other partitions' sharing jobs?  Each partition counts its own sharers, unless jobs give way to each other. */
bool share_crosses_parts(const struct core *c, const struct requirements *r);

/* alone.c: the network in whose blocks a job of this partition wants to be alone, or NULL. */
const struct topo *alone_in(const struct core *c, const struct job *j, const struct part *p);
/* Add these nodes and all others of their blocks. */
void alone_widen(const struct topo *t, const struct bitset *from, struct bitset *out);
/* Nodes in the blocks of jobs that are alone there now, their own too; NULL none. */
const struct bitset *alone_shut(struct core *c);
/* Nodes that a request may not have because of that, or NULL. */
const struct bitset *alone_closed(struct core *c, const struct requirements *r, enum fit_view view);

/* empty.c.  Would it fit were nothing running, down or reserved? */
bool fit_alone(struct core *c, const struct requirements *r);
/* Were it alone, without these nodes (NULL: none): would it fit? */
bool fit_up_possible(struct core *c, const struct requirements *r, const struct bitset *without);
/* Would the request fit on a small sample of its nodes, were they empty?  If not, it may still fit on all of them. */
bool fit_on_few(struct core *c, const struct requirements *r);
/* What a node alone has too little of for a job, in stock's words; NULL: nothing. */
const char *node_lacks(const struct job *j, const struct node *n);

/* window.c: reservations.  Sets r->closed for a start at that time; false when
 * it cannot start then. */
bool window_set(struct core *c, struct requirements *r, int64_t at);
/* Sets r->own to the next of the reservations in which the request is tried, or to NULL for outside.  The caller sets
 * `when` and `magnets` of *at, and zeroes the rest.  False: there is no more. */
struct resv_choice;
bool window_next_own(const struct core *c, struct requirements *r, struct resv_choice *at);
/* Seconds the job is wanted for at least. */
int64_t window_length_sec(const struct core *c, const struct requirements *r);
#define NODES_MAINTAINED_TEXT "ReqNodeNotAvail, Reserved for maintenance"
/* The same for now: 0, or why it waits. */
uint32_t window_now(struct core *c, struct requirements *r, struct err_text *desc);
/* The job's own reservation has begun: could its nodes hold the job? */
bool window_own_fits(struct core *c, struct requirements *r);
/* Are the nodes that a job names those of its reservation? */
bool window_has_named(const struct core *c, const struct job *j, const struct part *p,
		      struct err_text *why);
/* What is not reserved could not hold it even when empty. */
bool window_too_small(struct core *c, struct requirements *r);
/* It waits for the end of a maintenance that has the gres alone: desc says of which. */
bool window_gres_maintained(struct core *c, struct requirements *r, struct err_text *desc);

/* May --tres-bind have this text?  NULL may. */
bool tres_bind_valid(const char *text);
/* --tres-per-task=cpu:3,license/a:2: CPUs and licenses have a number and no type. */
bool per_task_is_counted(const char *per_task);
/* Licenses per task and the like are counted only where they are a TRES.  text may be NULL. */
bool licenses_are_tres(const struct core *c, const char *text);
/* Cores for a reservation: of these nodes, of all of must when it is set, but not
 * those taken (per node, NULL: none), and not those units of gres; whatever runs there. */
enum err sched_place_cores(struct core *c, const struct job *like, const struct part *p,
			   const struct bitset *nodes, struct bitset *must,
			   struct bitset **taken, struct gres_kept **gres, struct arena *mem,
			   struct placement *out);

/* ---- memlimit.c: MaxMemPerNode, MaxMemPerCPU ------------------------------- */

/* Does a request keep to them?  mem: as in job_desc_msg, by default the
 * partition's. */
bool mem_limit_desc(const struct core *c, const struct part *p, const struct job_desc_msg *d,
		    uint64_t mem, uint32_t tasks);
/* What a job that says nothing of memory gets in a partition, as pn_min_memory tells it. */
uint64_t mem_default(const struct core *c, const struct part *p);
/* The pn_min_memory of a job that asks for no memory; single: it names no other partition than j->part. */
uint64_t mem_usual(const struct core *c, const struct job *j, bool single);
/* What a job would get in one of its partitions, as pn_min_memory tells it. */
uint64_t mem_asked(const struct core *c, const struct part *p, const struct job *j);
/* Would mem_limit_apply() give the job more CPUs? */
bool mem_limit_raises(const struct core *c, const struct part *p, const struct job *j);
/* A job that wants more per CPU gets more CPUs. */
void mem_limit_apply(const struct core *c, const struct part *p, struct job *j);
/* Restores the job's request as it was before mem_limit_apply().  False: the request was never raised. */
bool mem_limit_undo(struct job *j);
/* The job's CPUs without those that mem_limit_apply() has added. */
uint32_t mem_limit_cpus_asked(const struct job *j);
/* Gives a request the CPUs that MaxMemPerCPU demands.  The record of a job for several partitions
 * gets them only when the job starts. */
void mem_limit_request(const struct core *c, struct requirements *r);

#endif
