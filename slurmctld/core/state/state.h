/* SPDX-License-Identifier: Apache-2.0
 *
 * All that the controller knows.  The core's rooms decide on it; only the main
 * thread may touch it. */
#ifndef SLURMCTLD_CORE_STATE_STATE_H
#define SLURMCTLD_CORE_STATE_STATE_H

#include "conf/conf.h"
#include "slurmctld/core/state/cron.h"
#include "slurmctld/core/state/event.h"
#include "slurmctld/core/state/job.h"
#include "slurmctld/core/state/node.h"
#include "slurmctld/core/state/trigger.h"
#include "wire/base/histogram.h"

#define NEVER INT64_MAX

/* What sdiag shows; plain counters, reset by RPC and each day. */
struct core_stats {
	int64_t since;
	uint32_t submitted, started, completed, canceled, failed;
	uint32_t cycle_max_us, cycle_last_us, cycle_count, cycle_depth, cycle_queue;
	uint64_t cycle_sum_us;
	uint32_t bf_het_started, bf_started, bf_started_last, bf_cycles, bf_last_us, bf_max_us, bf_depth,
		 bf_depth_try, bf_queue, bf_depth_sum, bf_depth_try_sum, bf_queue_sum, bf_table,
		 bf_table_sum;
	uint64_t bf_sum_us;
	int64_t bf_when;
	bool bf_active;
	struct histogram wait;          /* from being eligible to the start */
};

struct core_row {
	enum journal_table table;
	uint64_t key;
};
struct core_timer {
	int64_t at;
	uint32_t job_id;
};

/* Power saving: power.c. */
struct power_rate {
	int64_t since;                  /* microseconds */
	uint32_t count;
};
enum power_exclusion { EXC_NODES, EXC_PARTS, EXC_STATES, EXC_COUNT };     /* the journal has these numbers */
struct core_power {
	int64_t at;                     /* next look at all nodes */
	char *exc[EXC_COUNT];           /* as configured or changed since */
	uint64_t exc_line[EXC_COUNT];   /* name_key() of what was configured then */
	struct power_rate suspend, resume;
};

struct topo;                            /* conf/topo.h */
struct placer;
struct sched;

/* A login host that has its configuration from us. */
struct sackd {
	struct sackd *next;
	uint32_t id;
	char *host;
	struct wire_addr addr;          /* where it listens */
	uint16_t version;               /* number of its release */
};

/* Requests that were found possible (submit_rpc.c): thousands ask for the same, and to answer
 * means to look at every node. */
#define POSSIBLE_NOTED 1024
struct possible {
	uint64_t request;               /* its hash */
	const struct part *part;
	uint32_t part_gen, node_gen;    /* as they were; other ones: look again */
};

#define LICENSES_NOTED 16
/* What running jobs have of some licenses, valid until a job ends (license.c). */
struct license_use {
	uint64_t turn;                  /* of license_turn, when it was counted */
	uint32_t count;
	struct {
		char name[64];
		uint64_t in_use;
	} v[LICENSES_NOTED];
	const struct job **holder;      /* the jobs that have any license now */
	uint32_t holders, room;
	bool listed;                    /* holder is right; else the next who asks goes through all jobs */
};

/* An account of the database, and the one above it (NULL: none). */
struct account_link {
	const char *name, *above;
};

#define JOBS_KNOWN 128                  /* kinds of requests whose data jobs share */
#define ARRAY_TEXTS 13                  /* arrays whose --array is kept in parsed form, by their ids modulo this prime */

struct core {
	struct conf *conf;              /* one reference */
	int64_t now, now_usec;          /* of the event being handled */
	uint64_t rand_state;            /* seed given at start: no other randomness */

	struct node **node;             /* by index */
	uint32_t node_count;
	uint32_t *node_hash;            /* open addressing by name; node.c */
	uint32_t node_hash_size;
	struct bitset *node_follows;    /* whose name follows that of the node before; may be NULL */
	struct part **part;             /* in configuration order; deleted ones stay as holes */
	uint32_t part_count;
	struct part *default_part;
	char **gres_type;               /* "qpu", "gpu:tesla" ...; index used everywhere */
	char **gres_name;               /* name without type, per gres_type */
	uint32_t gres_type_count;
	bool devices_away;              /* some are, or were: it is worth looking */
	char **tres;                    /* names of what is accounted for; state/tres.h */
	uint32_t tres_count;
	char *tres_ids;                 /* "gres/gpu=1001": their numbers in the accounts, for --export; NULL: not known */

	struct job **job_hash;          /* by id */
	const struct job_rare *rare_known[JOBS_KNOWN];  /* for other jobs that ask the same */
	struct job_alike *alike_known[JOBS_KNOWN];      /* their texts */
	uint32_t job_hash_size, job_count;
	struct job *job_first, *job_last;       /* by id, ascending */
	uint32_t array_reach;           /* above every index that a task here has had */
	struct job **array_hash;        /* by array_job_id, same size */
	struct job **task_hash;         /* by array_job_id and array_task_id, same size */
	uint32_t next_job_id;           /* persistent, never goes back */
	uint64_t license_turn;          /* moves when jobs take or give back licenses */
	struct license_use *license_use;
	uint64_t next_sluid;

	int64_t last_job_update, last_node_update, last_part_update, last_conf_update;
	uint32_t settings_gen;          /* counts the calls of settings_touch() */
	struct job *dirty_jobs;         /* changed during this event */
	struct node *dirty_nodes;
	struct bitset *touched;         /* nodes changed since the placer looked; NULL: it has not yet */
	bool resv_look;                 /* nodes changed: some reservation may want others */
	struct part *dirty_parts;
	struct job *dep_first;          /* jobs with dependencies; depend_table.c */
	struct depend_table {           /* depend_table.c */
		struct depend_entry {
			uint64_t what;
			uint32_t job_id, next;
		} *v;                           /* from 1 on */
		uint32_t count, cap, *bucket;
	} depends, namesakes;           /* what each of them waits for; all jobs by user and name */
	struct array_sums {             /* how far arrays are, while many that wait for them are looked at; depend.c */
		struct array_sum {
			uint32_t job_id;        /* 0: free */
			bool begun, ended, ok, torn_down;       /* of all tasks */
			int64_t last_start;
		} v[4];
		uint32_t next, keepers;
	} dep_sums;
	struct array_text {             /* the lists that array_submitted() has parsed last, by the array's id */
		char *text;
		struct job_array *tasks;
	} array_texts[ARRAY_TEXTS];
	uint64_t *dep_woken;            /* what has begun or ended: those that wait for it are next */
	uint32_t dep_woken_count, dep_woken_cap;
	struct core_timer *dep_cancelled;       /* who waits for these is woken a little later */
	uint32_t dep_cancelled_count, dep_cancelled_cap;
	bool dep_busy, singletons;
	size_t dep_bytes;               /* length of all their texts */
	bool dep_later;                 /* they are to be looked at before the next pass */
	bool dirty_meta;
	uint32_t *unsaved_job, unsaved_jobs, unsaved_jobs_cap;  /* ids; rows that core_save() makes */
	struct node *unsaved_nodes;
	struct progress *progress;      /* rows that were read; while loading */
	struct step_rows *step_rows;    /* rows of steps that wait for their jobs' rows; while loading */
	bool no_step_rows;              /* the journal's layout has no TAB_STEP yet */
	struct core_power power;
	struct burst *burst;            /* burst.h; NULL: there are no burst buffers */
	uint64_t last_run;              /* number of programs begun, of this life */
	struct topo **topo;             /* the network; topo.c */
	uint32_t topo_count;
	struct layer *layer;            /* of resources.yaml; layers.c */
	uint32_t layer_count;
	struct resv *resv_first;        /* by id; resv.c */
	uint32_t next_resv_id;
	int64_t resv_at;                /* next look at them */
	bool dirty_resvs;
	int64_t last_resv_update;
	int32_t utc_offset;             /* of local time */
	int32_t (*utc_offset_at)(int64_t at);   /* see core_event */
	struct cron_zone zone;          /* local time, for crontabs */
	struct crontab *crontabs;       /* crontab.c */
	bool dirty_crontabs;
	struct past_all *past;          /* what is remembered of jobs that are gone; past.c */
	struct sackd *sackd_first;      /* sackd.c */
	uint32_t last_sackd_id;
	uint32_t port_last;             /* port that was given to a step or job last; 0 none yet */
	struct trigger *trig_first;     /* trigger.c */
	uint32_t next_trigger_id, trig_any;     /* of this event */
	struct bitset *trig_nodes[TRIGGER_NODE_EVENTS];   /* nodes to which what happened */
	bool had_external_nodes;        /* spares clusters without State=EXTERNAL a walk over their nodes */
	bool mcs_lacks_groups;          /* the system knows none of those that mcs/group names */
	bool records;                   /* jobs are told to the accounting service */
	uint64_t record_first, record_next;     /* numbers of records it has not acknowledged */
	struct record *record_list, *record_last;       /* made in this event; record.c */
	struct arena record_mem;        /* within one record */
	const struct license_part *license_parts;       /* see job.h; of accounts */
	uint32_t license_part_count;
	const struct account_link *account_links;       /* by name; of accounts */
	uint32_t account_link_count;
	struct accounts *accounts;      /* of the accounting database; assoc/assoc.h; NULL: never seen */
	struct accounts_rows *accounts_rows;    /* while loading */
	int64_t used_base;              /* limits count running time from here */
	uint16_t dampening;             /* FairShareDampeningFactor as scontrol has set it; 0: as configured */
	int64_t share_at, share_last;   /* next look at what was used, and the last */
	int64_t used_up_at;             /* next look at minutes that accounts have left */
	struct core_row *gone;          /* rows to delete at the end of this event */
	uint32_t gone_count, gone_cap;
	struct core_timer *timers;      /* heap; see timer.c */
	uint32_t timer_count, timer_cap;
	int64_t ping_at, sweep_at;      /* next look at all nodes */
	struct bitset *silent;          /* nodes that do not answer, still to be told; NULL: none */
	int64_t silent_at, silent_since;        /* when they are */
	int64_t mute_at;                /* when we could last not speak to a node, by our own fault */
	int64_t gang_at;                /* the next time slice; gang.c */
	uint32_t gang_waiting;          /* jobs without cores of their own; maybe, at start */
	bool gang_newcomer;             /* a job was launched on cores that others have */
	uint32_t gang_gen;              /* placer->holders_gen as last seen */
	int64_t energy_at;              /* when nodes are next asked for the energy that they take */
	int64_t roll_at;                /* when the next nodes register again */
	uint32_t roll_turn;
	int64_t health_at;              /* next HealthCheckProgram; 0 not yet begun */
	uint32_t health_part;
	uint32_t looks;                 /* walks over jobs that mark those they met */
	int64_t aging_at;               /* next look at priorities; aging.c */
	int64_t aging_rested;           /* no earlier than this for a place among those that age: it walks the whole queue */
	int64_t clock_back_from;        /* the latest time that the clock showed before it was set back, or 0 */
	uint32_t clock_back_id;         /* the id that was next then */
	uint32_t aging_next;            /* id of the job to go on with */
	bool features_changed;          /* since the last sweep: jobs that were held as impossible get another look */
	bool topo_stale;                /* in this event: nodes went back to their configured places */
	bool parts_changed;             /* in this event: time limits and timers of jobs follow */
	int64_t idle_look_at;           /* triggers for idle nodes are not tested before */
	bool reboot_waiting;            /* a node is to reboot when its jobs have ended */
	bool reboot_due;                /* such a node has no jobs any more, or may answer again */
	bool job_reboots;               /* a job has just got nodes that are to reboot for it */
	int64_t expedited_at;           /* a job with --requeue=expedite can start then, and none before it */
	bool reboots_over;              /* none was told to, when all were last looked at */
	int64_t groups_at;              /* AllowGroups are resolved again */
	bool started;                   /* core_start ran */
	int64_t start_time;             /* when */
	uint32_t control_index;         /* ours in the list of controllers; set before core_start */
	bool cleared;                   /* slurmctld -c; set before core_start */
	bool recovered;                 /* there was a state to load */
	bool took_over;                 /* from a primary that is gone; set before core_start */
	/* Is shown a job that starts (JOB_RUNNING), shrinks (JOB_RESIZING) or ends a run in that state: by the end of the
	 * event a requeued job has forgotten the run.  It changes nothing here.  True: EFF_WATCHED follows.  May be NULL. */
	bool (*watcher)(void *arg, const struct job *j, uint32_t state);
	void *watcher_arg;
	uint32_t alloc_reply_job;       /* its allocation is in the answer being made */
	struct arena scratch;           /* within one function */
	struct wire_out pack;           /* likewise: images */
	struct job *sched_marks, *sched_mark_last;      /* changed since the scheduler looked */
	uint32_t node_gen;              /* changes when nodes take work that did not, or the reverse */
	bool wants_sched;               /* something changed that may let a job start */
	struct placer *placer;          /* room to choose nodes in: core/place/ */
	struct sched *sched;            /* the queue and plans: core/sched/ */
	struct possible *possible;      /* POSSIBLE_NOTED of them, by hash; NULL: none yet */
	struct core_stats stats;
	bool shutting_down;
	bool stepmgr;                   /* no controller: one job's steps (stepmgr.h) */
	uint32_t *node_ranks;           /* stepmgr.c: in the network, as the controller has told them; or NULL */
	struct stepmgr_waiter *waiters; /* stepmgr.c: who waits for the end of all steps */
	uint32_t waiter_count;
};

/* Handles one request of a client or a node; its answer is among the effects. */
typedef void core_rpc(struct core *c, const struct core_event *ev, struct effects *out);

struct date {
	int64_t months;         /* since year 0 */
	int day;                /* of the month, from 1 */
};
/* days: since 1970 */
static inline struct date date_of(int64_t days)
{
	int64_t z = days + 719468, era = z / 146097, doe = z % 146097;
	int64_t yoe = (doe - doe / 1460 + doe / 36524 - doe / 146096) / 365;
	int64_t doy = doe - (365 * yoe + yoe / 4 - yoe / 100), mp = (5 * doy + 2) / 153;

	return (struct date){ (yoe + era * 400) * 12 + mp + 2, (int)(doy - (153 * mp + 2) / 5 + 1) };   /* years begin in March there */
}

/* Is a moment that may be unset (0) over? */
static inline bool time_due(int64_t t, int64_t now) { return t && t <= now; }

#endif
