/* SPDX-License-Identifier: Apache-2.0
 *
 * Jobs.  A struct job is compact: a site keeps 100,000 of them in memory, so
 * scalars are small and all strings of a job share one packed block.  Script
 * and environment are not here: they live in the journal's database only. */
#ifndef SLURMCTLD_CORE_JOB_H
#define SLURMCTLD_CORE_JOB_H

#include <stdint.h>

#include "wire/base/bitset.h"
#include "wire/member.h"
#include "wire/types.h"
#include "wire/states.h"

struct jobacctinfo;
struct step_id_members;

struct core;
struct step;
struct job;

/* The strings of a job: a row each, kept packed (job_str).  Times and sizes
 * never live here.  The place in this list is kept in the journal: new rows go
 * to the end, old ones are never removed. */
enum job_string {
#define TEXT(name, ...) JS_##name,
#include "slurmctld/core/state/job_texts.def"
#undef TEXT
	JS_COUNT
};

#define JOB_PARTS_MAX 256       /* partitions that a job may name */
#define GRES_DEVICES_MAX 64     /* of one name on a node; more are only counted */

/* One node's part of an allocation, in node order. */
struct job_share {
	uint32_t node;          /* index in core->node */
	uint16_t cpus;          /* logical CPUs charged */
	uint16_t tasks;         /* tasks the layout would put here; batch step: 1 */
	uint32_t core_off;      /* of this node's cores in job_alloc.cores */
	uint16_t cores;         /* number of cores the node has (not: allocated) */
	bool prolog_missed;     /* the order for the prolog never arrived there.  Not saved */
	uint64_t mem_mb;        /* charged */
	uint64_t step_mem_mb;   /* used by running steps */
	uint64_t *gres;         /* units per core->gres_type, NULL: none */
	uint64_t *gres_step;    /* of those, in use by running steps */
	uint64_t *devs;         /* which, by number (struct node_gres); with gres */
	uint64_t *devs_step;    /* of those, in use by running steps */
	uint64_t *split;        /* parts of each of GRES_DEVICES_MAX devices, where it has parts
				 * of several; NULL: all are of one */
};
/* Parts that it has of one of its devices of a shared type. */
static inline uint64_t share_parts(const struct job_share *s, uint32_t type, uint32_t device)
{
	return s->split && s->devs[type] & (s->devs[type] - 1) ? s->split[device] : s->gres[type];
}

/* A message about a step for the job's step manager, whose slurmd may be away (job/stepmgr_client.c). */
struct manager_order {
	struct manager_order *next;
	uint16_t type;
	uint32_t step_id, het_comp;
	uint32_t first, last, status;   /* REQUEST_STEP_COMPLETE */
	uint16_t signal, flags;         /* REQUEST_CANCEL_JOB_STEP */
	uint32_t time_limit_min;        /* REQUEST_UPDATE_JOB_STEP */
};

/* A signal that waits for these nodes (job/late_signals.c). */
struct late_signal {
	struct late_signal *next;
	struct bitset *nodes;
	uint32_t step_id, het_comp;
	uint16_t signal, flags;
};

/* In the state of a job that was completing at an import, and that Slurm would have requeued when clean.  Nobody is told of it. */
#define JOB_REQUEUE_DUE JOB_REQUEUE

/* One record of a job in the accounts.  A service finds it by the number, or before 24.11 by the time. */
struct record_key {
	uint64_t db_index;
	int64_t submit_time;
};

/* What the accounts know a run of a job by. */
struct run_keys {
	uint64_t sluid, db_index;       /* sluid 0: there is no such run */
	int64_t submit_time, resize_time, start_time;
	int64_t paused_end;             /* its end, if it was suspended then; else 0 */
	uint8_t own_steps;              /* OWN_*: those that have not told their end */
};

/* Resources held: from the moment a job is started until its last node has
 * cleaned up. */
struct job_alloc {
	uint32_t node_count;
	struct job_share *share;        /* by node number at its start; they keep that order when the numbers change */
	struct bitset *cores;           /* allocated, over the nodes' cores one after another */
	struct bitset *cores_step;      /* of those, in use by steps that do not overlap */
	uint32_t next_step;             /* the share that the next step begins with */
	struct bitset *nodes;           /* over core->node */
	struct bitset *completing;      /* nodes that still have to report epilog complete */
	struct bitset *prolog;          /* over share: prolog not reported yet; NULL none awaited */
	struct bitset *extern_done;     /* ranks that have told the end of the extern step; NULL none.  Not saved, */
	struct jobacctinfo *extern_usage;       /* nor is what they used */
	uint32_t extern_status;
	struct late_signal *late_signals;       /* not saved */
	struct manager_order *late_orders;      /* not saved */
	char *nodes_failed, *nodes_given_up;    /* host lists for its step manager; NULL none.  Not saved */
	uint32_t mem_awaited;           /* answers of nodes about its memory (job/less_memory.c); none of this is saved */
	uint64_t mem_used_mb, mem_to_mb;        /* the most that one has told; the limit that they are setting, or 0 */
	int64_t cred_from;              /* nodes refuse earlier credentials: they have set that limit, or ended its last run */
	int64_t together_until;         /* its clean nodes wait for the others; 0: none is clean yet.  Not saved */
	bool mem_failed, mem_looked;
	enum { ORDER_UNKNOWN, ORDER_SENT, ORDER_UNSENT } prolog_order;  /* unknown after a start; unsent: it could not be signed */
	uint32_t total_cpus;
	uint32_t open_to;               /* of a suspended sharer: the sharer_key of the request that may have its cores */
	uint32_t closed_to;             /* of a suspended job that shares no cores: the kept_key of a request that may not have them */
	int64_t completing_since;       /* 0: since before the last start.  Not saved */
	struct run_keys requeued;       /* of a job that waits again, for what its nodes have yet to tell.  Not saved */
	uint32_t gone_in;               /* the trial of preemption that takes it for gone */
	bool gone_whole;                /* ... from its nodes, not only from its cores */
	bool whole_node;
	bool yields_cores;              /* it was suspended: others may have its cores */
	bool stands_aside;              /* it shares cores, and an administrator has suspended it.  Not saved */
	bool shares_cores;              /* it runs again, on cores that others took meanwhile */
	bool hollow;                    /* its nodes were edited while slurmctld was away: it has nothing on them, and must end */
	bool charged;                   /* alloc_charge ran */
	bool shares;                    /* was charged as sharing: as job_shares() said then */
	bool apart;                     /* was charged as one that keeps away from sharers */
	bool counted;                   /* nodes count it as running (run_jobs), else completing */
};
/* Cut the memory of the job and of its steps to mb on each node; the nodes have the rest free again. */
void alloc_memory_lower(struct core *c, struct job *j, uint64_t mb);
/* Are its nodes still there, as they were? */
bool alloc_is_whole(const struct core *c, const struct job_alloc *a);
/* Does another sharing job have a core of this allocation?  The allocation must be charged already. */
bool alloc_meets_sharers(const struct core *c, const struct job_alloc *a);
/* Its part on the node where the script runs: the first, or the one of --batch. */
const struct job_share *job_batch_share(const struct core *c, const struct job *j);
/* The node where the script runs.  A job with --no-kill may have lost that one, and has no share there then. */
uint32_t job_batch_node(const struct core *c, const struct job *j);
/* Does it keep to the partition's MaxMemPerNode and MaxMemPerCPU? */
struct part;
bool mem_limit_job(const struct core *c, const struct part *p, const struct job *j);
/* JOB_SHARED_*, or NO_VAL16: as its partition has it. */
uint16_t job_shared(const struct job *j);
/* How it shares, in the two numbers of 26.05. */
uint16_t job_exclusive(const struct job *j);
uint16_t job_oversubscribe(const struct job *j);
/* Does it leave its cores to other sharing jobs as well (OverSubscribe)?  What
 * holds resources stays with the answer it was charged by. */
bool job_shares(const struct job *j);
/* Does it keep other users from its nodes? */
bool job_owns(const struct job *j);
/* Does it run among sharers there?  All jobs of a partition with FORCE do, FORCE:1 as well. */
bool job_mixes(const struct job *j, const struct part *p);
/* Will a suspended job go on by itself?  One that an administrator has suspended has no priority.  scontrol release gives it
 * one, which is no resume, except that PreemptMode=GANG then gives it turns. */
bool stopped_goes_on(const struct core *c, const struct job *k);

/* Array bookkeeping of the record that stands for tasks not yet started.
 * A task gets a record of its own when it starts. */
struct job_array {
	struct bitset *pending;         /* task ids still in this record; set by array_new() and array_drop() alone */
	uint32_t left, first;           /* how many these are, and the lowest */
	uint32_t total;                 /* tasks at submission */
	uint32_t max_running;           /* %N, 0 no limit */
};

/* What is noted of a waiting job as it is looked at; the scheduler's. */
struct job_wait {
	int64_t switches_since;         /* it waits for fewer switches; 0 not looked at */
	uint32_t cpus;                  /* CPUs that the job would get in its empty partition; 0 unknown */
	uint32_t cpus_request;          /* sched_request_there() when aging.c found them */
	struct width {                  /* the same for its nodes, by widths.c */
		uint32_t request, nodes;
	} width;
};

/* What few requests set.  Jobs that set the same share one. */
struct job_rare {
#define FIELD(codec, name, ...) CTYPE_##codec name;
#define STATE_JOB_RARE
#include "wire/proto/state_job.def"
#undef STATE_JOB_RARE
#undef FIELD
	uint32_t jobs;                  /* that have this one; 0: the defaults, which all may have */
};

/* What a job has once it has run, or was ended. */
struct job_run {
#define FIELD(codec, name, ...) CTYPE_##codec name;
#define EARLY(codec, name, ...)
#define STATE_JOB_RUN
#include "wire/proto/state_job.def"
#undef STATE_JOB_RUN
#undef FIELD
	/* not persistent: */
	uint32_t state_back;            /* how this run ends, while it goes back to the queue; 0 requeued */
	uint64_t prep_run;              /* programs at the controller that run for it now */
	bool prep_failed;               /* one of them did */
	struct job_alloc *past;         /* what it held before it ended, to be shown */
};

/* How a job hangs together with others: of an array, a heterogeneous job, or that it waits for. */
struct job_ties {
	struct job *array_next;         /* records of the same array */
	struct job **array_back;        /* what points to this one there */
	struct job *task_next;          /* in the same place of the hash of tasks */
	struct job *het_next;           /* next component of a heterogeneous job */
	struct job *dep_prev, *dep_next;/* those that wait for others */
	struct buffer *buffer;          /* its burst buffer, or NULL */
	uint32_t dep_bytes;             /* of its text, as counted in core->dep_bytes */
	uint32_t tasks_running;         /* of an array, in the record with its id: those that count against its throttle */
	bool dep_listed;                /* among those that wait for others */
};

struct job {
	/* What the journal keeps, a member for each row there. */
#define FIELD(codec, name, ...) CTYPE_##codec name;
#define STATE_JOB_BASE
#include "wire/proto/state_job.def"
#undef STATE_JOB_BASE
#undef FIELD
#define FIELD(codec, name, ...)
#define EARLY(codec, name, ...) CTYPE_##codec name;
#define STATE_JOB_RUN
#include "wire/proto/state_job.def"
#undef STATE_JOB_RUN
#undef FIELD
	const struct job_rare *rare;    /* never NULL; changed by job_rare() */
	const struct job_run *run;      /* never NULL; changed by job_run() */
	int64_t last_sched_eval;
	struct job_charge *charge;      /* what limits count for it, in one block; assoc/used.c */
	uint64_t record_hash;           /* of the last JOB_START record; 0 none */
	uint64_t spec_hash;             /* of what it asks for: the scheduler groups equal jobs */

	struct job_strings *strings;    /* packed; see job_str */
	struct job_alloc *alloc;        /* NULL unless it holds resources */
	struct job_array *array;        /* of the pending record, else NULL */
	struct step *steps;             /* list, by id */
	struct part *part;              /* first or chosen partition */

	/* not persistent: */
	struct job *hash_next, *prev, *next;    /* all jobs, by id */
	const struct job_ties *ties;    /* never NULL; changed by job_ties() */
	struct sched_entry *queued;     /* the scheduler's; NULL in a new record */
	struct job_wait *wait;          /* what a look at it has shown; NULL: not in the queue */
	struct job *sched_next;         /* in core->sched_marks */
	struct job *dirty_next;
	int64_t timer;                  /* when it next needs a look; INT64_MAX never */
	uint32_t gen;                   /* changes with every visible change (views) */
	uint32_t seen;                  /* number of the look (core->looks) that met it last */
	/* Together, for there may be a million jobs: */
	bool updated;                   /* an admin or its owner changed it */
	bool sched_marked;              /* in core->sched_marks */
	bool removed;                   /* in no list but that one: freed from there */
	bool dirty;                     /* in core->dirty of this event */
	uint8_t unsaved;                /* enum job_rows; any: in core->unsaved_job */
	bool has_progress;              /* the journal has a row of its progress */
	bool steps_saved;               /* false: all rows of its steps are out of date, whatever step.saved says */
	bool sent;                      /* batch launch went out in this life of the core */
	bool listed;                    /* in the scheduler's queue */
	bool keeps_turn;                /* a task that has ended: the next one waits for its nodes a little */
	bool lingers;                   /* the job has ended: limits and singletons take it for running until it is clean */
};

/* These members, to be written: from the first call on the job has a block of its own. */
struct job_rare *job_rare(struct job *j);
struct job_run *job_run(struct job *j);
struct job_ties *job_ties(struct job *j);

/* String of a job; NULL when unset.  Valid until the job's next job_str_set. */
const char *job_str(const struct job *j, enum job_string s);
void job_str_set(struct job *j, enum job_string s, const char *value);  /* copies; NULL unsets */

void job_reason(struct core *c, struct job *j, uint32_t reason, const char *desc);
/* What the job waits for now becomes its Reason in the accounts, unless that is only room. */
void job_reason_note(struct job *j);
void job_dirty(struct core *c, struct job *j);
/* As job_dirty(), where no step but s (NULL: none) has changed and the job has the same nodes: the others are not written again. */
void step_dirty(struct core *c, struct job *j, struct step *s);
/* Only what its nodes have reported changed (job_alloc.completing, .prolog). */
void job_progress(struct core *c, struct job *j);
/* Which of its rows core_save() has to make. */
enum job_rows { JOB_ROWS_SAVED, JOB_ROWS_PROGRESS, JOB_ROWS_ALL };
void job_save_later(struct core *c, struct job *j, enum job_rows what);

/* Has the job ended while it was suspended?  Its EndTime is then that of its suspension. */
bool job_ended_suspended(const struct job *j);
/* The time by which the job's script has reported, if it ended while slurmctld was away.  0: the job has started since, or has no script. */
int64_t job_heard_by(const struct core *c, const struct job *j);

/* Its steps are its step manager's now (managed.c). */
bool job_is_managed(const struct core *c, const struct job *j);

/* "RUNNING": without what flags say. */
const char *job_state_text(uint32_t state);
/* A reason as squeue prints it. */
const char *job_reason_text(uint32_t reason);
/* The job's channel of switch/nvidia_imex, or 0. */
uint32_t job_channel(const struct job *j);
void job_channel_set(struct job *j, uint32_t channel);
/* Where the job's output goes, as a pattern; NULL: it is no batch job, and names no file. */
const char *job_std_out(const struct job *j);

static inline uint32_t job_base(const struct job *j) { return j->state & JOB_STATE_BASE; }
static inline bool job_is_pending(const struct job *j) { return job_base(j) == JOB_PENDING; }
static inline bool job_is_running(const struct job *j) { return job_base(j) == JOB_RUNNING; }
static inline bool job_is_completing(const struct job *j) { return j->state & JOB_COMPLETING; }
static inline bool job_is_finished(const struct job *j) { return job_base(j) > JOB_SUSPENDED; }
/* What it holds, or has held last; NULL: nothing yet. */
static inline const struct job_alloc *job_last_alloc(const struct job *j) { return j->alloc ? j->alloc : j->run->past; }
/* How many jobs the record stands for. */
static inline uint32_t job_tasks(const struct job *j) { return j->array ? j->array->left : 1; }
/* The state that clients are told: they would print CONFIGURING for a job that is suspended while its nodes get ready. */
static inline uint32_t job_state_shown(const struct job *j)
{
	return j->state & ~(uint32_t)(JOB_REQUEUE_DUE | (job_base(j) == JOB_SUSPENDED ? JOB_CONFIGURING : 0));
}

struct job *job_find(const struct core *c, uint32_t id);
/* It looks at every job: few ask in this way, and a table would cost each job memory. */
struct job *job_find_sluid(const struct core *c, uint64_t sluid);

/* Heterogeneous jobs (het.c): a record for each component; the leader is the
 * first and holds the others (het_next). */
/* The first component of the job that j is one of; NULL when it is none. */
struct job *het_leader(const struct core *c, const struct job *j);
/* A component that is not the leader. */
bool het_is_part(const struct job *j);
int64_t het_begin(const struct job *leader);            /* latest of the begin times */
bool het_all_pending(const struct job *leader);
/* "12", "12_3", "12_[1-4,7]", "12+1": resolve for update/kill/show.  For an
 * array task still inside the pending record, *task gets its id, else NO_VAL. */
struct job *job_find_task(const struct core *c, uint32_t array_job_id, uint32_t task_id);

/* ---- steps ------------------------------------------------------------- */
/* What srun --async has asked for, kept while its step waits.  In a step manager alone, and never stored. */
struct step_order {
	struct arena mem;
	struct job_step_create_request_msg *asked;
	enum wire_version version;
};

struct step {
	uint32_t id, het_comp;
	uint32_t next_step;             /* what job_alloc has when it has started */
	uint32_t state;                 /* job state numbers */
	uint32_t uid;
	uint32_t flags;                 /* SSF_* of the create request */
	uint32_t num_tasks, cpu_count, time_limit_min, task_dist, srun_pid;
	uint32_t cpu_freq_min, cpu_freq_max, cpu_freq_gov;
	uint16_t cpus_per_task, port, start_protocol, plane_size;
	uint64_t pn_min_memory;
	int64_t start_time, pre_sus_sec, tot_sus_sec, kill_time;
	uint32_t exit_code;
	uint32_t req_uid;               /* who killed it alone; UINT32_MAX nobody */
	bool terminated;                /* it was sent SIG_TERM_KILL, as by srun -K */
	char *name, *host, *network, *tres_per_step, *tres_per_node, *tres_per_socket,
	     *tres_per_task, *cpus_per_tres, *mem_per_tres, *tres_bind, *tres_freq,
	     *submit_line, *container, *container_id, *cwd, *std_in, *std_out, *std_err,
	     *tres_alloc;
	uint32_t node_count;
	uint32_t *node;                 /* indices into core->node, in layout order */
	char *node_list;                /* host list in layout order */
	char *resv_ports;               /* "12001-12002": its own on all of its nodes; ports.c */
	uint16_t *tasks;                /* per node of the step */
	uint16_t *task_cpus;            /* of each task there, under --cpus-per-gpu; NULL: cpus_per_task.  Not saved */
	uint32_t **tids;                /* global task ids per node */
	struct bitset *cores;           /* over the job's cores */
	uint64_t *mem_mb;               /* per node of the step */
	uint64_t **gres;                /* per node of the step: units per gres type; NULL none */
	uint64_t **devs;                /* and which: there where gres is */
	uint64_t *parts;                /* of each of GRES_DEVICES_MAX devices, node by node, where
					 * its job has parts of several; NULL: all are of one */
	struct bitset *done;            /* ranks that reported completion */
	bool overlap, external, whole;
	bool recorded;                  /* its start was told to the accounting service */
	bool saved;                     /* its own row is up to date */
	struct record_key told;         /* the record of its job that got its start; 0 after a restart, for it is not saved */
	uint32_t row;                   /* the number of its own row; 0: its job's row holds it */
	struct jobacctinfo *usage;      /* sum of what its nodes reported; NULL nothing yet */
	struct step_order *order;       /* of a waiting step of srun --async; else NULL */
	struct wire_addr peer;
	struct step *next;
};
/* Add what some of its nodes report to the usage of a step. */
void step_usage_add(struct jobacctinfo **usage, const struct jobacctinfo *more);
void step_usage_free(struct jobacctinfo **usage);
/* Parts that it has of a device of a shared type, on its i-th node. */
static inline uint64_t step_parts(const struct step *s, uint32_t i, uint32_t type, uint32_t device)
{
	if (!s->devs || !s->devs[i] || !(s->devs[i][type] >> device & 1))
		return 0;
	return s->parts ? s->parts[i * GRES_DEVICES_MAX + device] : s->gres[i][type];
}
/* A component that is not named (NO_VAL) is any. */
bool step_matches(const struct step *s, const struct step_id_members *id);
struct step *step_find(const struct job *j, const struct step_id_members *id);

#endif
