/* SPDX-License-Identifier: Apache-2.0
 *
 * Nodes and partitions. */
#ifndef SLURMCTLD_CORE_NODE_H
#define SLURMCTLD_CORE_NODE_H

#include <stdint.h>

#include "conf/conf.h"
#include "wire/base/bitset.h"
#include "wire/types.h"
#include "wire/states.h"

struct gres_conf_rec;
struct gres_node_rec;

struct core;

/* Why a node's devices cannot be used for a while (device_state.c). */
enum gres_away { GRES_HERE, GRES_OFFLINE, GRES_CALIBRATING, GRES_UNCONFIRMED, GRES_AWAY_COUNT };

/* Gres of one type on a node: configured, in use.  Devices have numbers among
 * all of their name, from 0; what has none is only counted. */
struct node_gres {
	uint64_t total, used;
	uint64_t devs, devs_used;       /* bit n: device n is of this type; is given away */
	uint32_t bits;                  /* numbers of devices of the name: 0 to bits - 1 */
	bool shared;                    /* parts of the GPUs: see gres_place.parts */
	bool one;                       /* only one device at a time is divided into parts */
	bool explicit_only;             /* not part of a whole node */
	bool no_consume;                /* as many jobs as like may have it at once */
	enum gres_away away;            /* cannot be given now, whoever has it */
};

/* Devices of one type that lie near the same cores. */
struct gres_place {
	uint32_t type;
	uint64_t devs;
	struct bitset *cores;           /* over the node's; NULL: none is nearer */
	uint64_t parts, parts_used;     /* of the one device, when the type is shared */
	const int32_t *links;           /* from each of them to every device of the name; NULL */
};

/* What a node daemon said of its gres, and what follows. */
struct node_devices {
	struct arena mem;
	struct gres_conf_rec *rec;
	uint32_t rec_count;
	struct arena place_mem;
	struct gres_place *place;
	uint32_t place_count;
	bool outdated;                  /* the node has, or is about to have, other numbers than rec says */
	bool deferred;                  /* jobs have the old ones: it is asked again when no job has a device */
};

struct node {
	uint32_t index;                 /* in core->node; never changes while running */
	const struct conf_node *conf;   /* borrowed from core->conf */
	const char *name;               /* conf->name */
	struct wire_addr peer;          /* where it registered from */
	char *hostname, *addr;          /* as registered or updated; start from conf */
	uint16_t port;
	uint32_t state;                 /* base | flags; node_move() only */
	uint32_t next_state;
	uint32_t gen;                   /* counts changes that others may see (node_touch) */
	uint32_t resv_id;               /* of resv_of_node() when it was last looked for; 0 none */
	/* what is scheduled with (configured; see config_overrides) */
	uint16_t cpus, boards, sockets, cores_per_socket, threads;      /* sockets: total */
	uint32_t cores;                 /* sockets * cores_per_socket */
	uint64_t real_memory_mb;
	uint32_t tmp_disk_mb, weight;
	uint32_t cpu_bind;              /* NO_VAL: as configured */
	/* in use */
	struct bitset *cores_used;      /* by jobs that do not share */
	uint32_t *core_sharers;         /* by core: jobs that share and have it; NULL until the first comes */
	uint16_t cpus_alloc;
	uint64_t mem_alloc_mb;
	struct node_gres *gres;         /* one per core->gres_type */
	struct node_devices *devices;   /* NULL: nothing was said yet */
	uint32_t run_jobs, comp_jobs;   /* jobs here running/suspended; completing */
	uint32_t sharing_jobs;          /* of run_jobs, in OverSubscribe partitions */
	uint32_t sharers_aside;         /* of those, suspended by an administrator: their cores are free for anybody */
	uint32_t sharing_part;          /* the partition of the sharing jobs; NO_VAL: several, or one is suspended or has the whole node */
	uint32_t apart_jobs;            /* of all but suspended ones, those that want no sharers beside them */
	bool modes_due;                 /* a job has just changed its modes: the order to reboot names them */
	uint32_t overlaid_jobs;         /* resumed on cores that others took meanwhile */
	uint32_t *core_overlays;        /* by core: of those, the jobs that have it; NULL while there are none */
	uint32_t owner_uid;             /* exclusive=user: NO_VAL nobody */
	uint32_t owner_jobs;            /* of run_jobs and comp_jobs, those that make him the owner */
	/* from registrations and updates */
	enum wire_version version;      /* of the node daemon (see wire_version_to_daemon); valid when version_known */
	bool version_known;
	bool takes_verdict;             /* of health checks, unasked; not stored */
	char *version_text, *arch, *os, *parameters, *features, *features_active, *gres_text, *comment,
	     *extra, *instance_id, *instance_type, *reason, *mcs_label, *cpu_spec_list,
	     *topology;                 /* "name:unit,...": slurm.conf's or an admin's; NULL: the network's */
	bool in_no_topology;            /* an admin took it out of the network; until a reconfigure */
	uint8_t gres_updated;           /* gres_text is all that it has; updates of older versions left the rest alone */
	char *up_action, *down_action, *reboot_action;  /* PowerAction of an order that stands; NULL: the usual one */
	uint32_t reason_uid, cpu_load /* x100 */, tmp_disk_found;
	uint64_t free_mem_mb;           /* NO_VAL64 unknown */
	uint64_t joules;                /* since its daemon began to measure */
	uint32_t watts, mean_watts;
	uint16_t reg_cpus, reg_sockets, reg_cores, reg_threads, reg_boards, core_spec_cnt;
	uint64_t reg_memory_mb, mem_spec_limit_mb;
	int64_t boot_time, slurmd_start_time, last_response, last_busy, reason_time,
		resume_after, ping_sent, power_time, reboot_time;   /* reboot_time: ordered then */
	bool missed_orders;             /* about jobs that go on; they are repeated when it registers */
	bool leaving;                   /* slurmd is about to end: no job starts here until a new one registers or ask_at is reached */
	int64_t ask_at;                 /* shall register again then; 0 need not */
	bool can_resume;                /* power saving brings it up */
	uint32_t not_responding_logged;
	struct conf *keep;              /* owner of conf when that is no longer core->conf */
	struct bitset *parts;           /* over core->part */
	uint32_t record_reason;         /* a hash of the reason that the accounting service has */
	uint32_t record_state;          /* the accounting service was told that it is lost ... */
	bool record_lost;               /* ... in this state */
	uint32_t cancelled_job;         /* the last one here whose successors were left waiting, */
	int64_t cancelled_until;        /* and until when: sched/cleaning.c */
	bool dirty;
	struct node *dirty_next;
	bool reason_untold;             /* the reason has changed since story_node() */
	bool unsaved;                   /* in core->unsaved_nodes */
	struct node *unsaved_next;
};

/* The one place where a node's state changes (drawing in node.c). */
void node_move(struct core *c, struct node *n, uint32_t new_state);
void node_dirty(struct core *c, struct node *n);
/* CpuBind: an admin's word, else slurm.conf's. */
uint32_t node_cpu_bind(const struct node *n);
/* Is the node to be told that work of its own ends?  One that somebody has set DOWN still has processes, and
 * an epilog to run, though nobody waits for its report.  One that does not answer is told when it registers. */
bool node_hears(const struct node *n);
/* Recompute ALLOCATED/MIXED/IDLE and COMPLETING from what runs there. */
void node_settle(struct core *c, struct node *n);
/* The node shall register again at that time: its last registration may have been too early to judge by. */
void node_ask_later(struct core *c, struct node *n, int64_t when);
/* Set or clear (NULL) the reason with who and when. */
void node_reason(struct core *c, struct node *n, const char *reason, uint32_t uid, int64_t when);
struct node *node_find(const struct core *c, const char *name);
/* Like node_find(), but also finds a node that was deleted, or left slurm.conf, since the start. */
struct node *node_find_ever(const struct core *c, const char *name);
/* May new work start here now (state only)? */
bool node_usable(const struct node *n);
/* Memory that jobs may have of the node. */
uint64_t node_memory(const struct node *n);
/* While an Epilog runs there no job starts: it may clear up the whole node, or drain it. */
bool node_in_epilog(const struct core *c, const struct node *n);
/* The marks of a node that reboots for a job (--reboot); one that does so for an administrator is DOWN. */
#define NODE_BOOTS_FOR_JOB (NODE_STATE_REBOOT_ISSUED | NODE_STATE_POWERING_UP)
bool node_boots_for_job(const struct node *n);
/* Is the node out of service only for a reboot with nextstate=resume: drained for it, or booting? */
bool node_resumes_after_reboot(const struct node *n);
/* ResumeTimeout or SuspendTimeout of a node, in seconds. */
int64_t power_timeout(const struct core *c, const struct node *n, bool resume);
/* Is a node in this state drained or failing, and left by its last job?  Only then the accounts count it as down. */
bool node_is_emptied(uint32_t state);
/* Will it come back without an admin (counts for "can ever run")? */
bool node_base_up(const struct node *n);

struct part {
	uint32_t index;
	const struct conf_part *conf;   /* NULL: created by scontrol */
	char *name, *node_text, *allow_groups, *allow_accounts, *deny_accounts, *allow_qos,
	     *deny_qos, *alloc_nodes, *alternate, *qos, *billing_weights, *job_defaults,
	     *nodesets, *topology;
	uint32_t flags;                 /* PART_FLAG_* */
	uint32_t max_time_min, default_time_min, max_nodes, min_nodes, grace_time_sec,
		 max_cpus_per_node, max_cpus_per_socket, cpu_bind, suspend_time_sec;
	uint64_t def_mem, max_mem;
	uint16_t max_share, over_time_limit, preempt_mode, priority_job_factor, priority_tier,
		 state_up, cr_type, resume_timeout, suspend_timeout;
	struct bitset *nodes;           /* over core->node */
	char *node_names;               /* of these, as clients are shown them; part_count() */
	uint32_t total_nodes;
	uint32_t total_cpus;            /* without those that are for the system */
	uint32_t all_cpus;
	uint64_t all_memory_mb;
	uint32_t node_cpus, node_cores; /* the most that one of its nodes has; at least 1 */
	uint32_t least_cpus;            /* that jobs get with any of its nodes */
	uint32_t *allow_uids;           /* of AllowGroups, sorted; the shell has resolved them; NULL: not yet */
	uint32_t allow_uid_count;
	uint32_t *allow_gids, allow_gid_count;  /* those groups themselves; looked at only beside allow_uids */
	uint32_t gen;
	bool deleted;
	bool dirty;
	struct part *dirty_next;
	uint32_t held_in;               /* the main pass in which a waiting job last held its nodes back */
	uint32_t shut_to;               /* the job last tried here, if something else than busy nodes kept it out */
	uint32_t held_by;               /* the first job that did so in that pass */
};
struct part *part_find(const struct core *c, const char *name);
/* Does a job get whole nodes there, by its own wish or the partition's? */
bool part_gives_whole_nodes(const struct part *p, const struct job *j);
/* Such a job starts only where no other is, not even one that is suspended or shares its cores. */
bool job_reboots_nodes(const struct core *c, const struct job *j);
/* CPUs that one job could have: all, or what MaxCPUsPerNode leaves of them. */
uint64_t part_most_cpus(const struct part *p);
/* Was he found in one of AllowGroups? */
bool part_groups_have(const struct part *p, uint32_t uid, uint32_t gid);
/* AllowGroups: everybody, or the users found in those groups. */
bool part_user_allowed(const struct core *c, const struct part *p, uint32_t uid, uint32_t gid);
/* The next one of "a,b" that exists, or NULL; *names goes on behind it. */
struct part *part_next_named(const struct core *c, const char **names);
/* The highest MaxTime of the partitions "a,b". */
uint32_t part_longest_time(const struct core *c, const char *names);

/* A daemon of ours speaks every release. */
bool node_is_ours(const struct node *n);
/* Can a client of that release speak to the node's daemon? */
bool node_meets_client(const struct node *n, enum wire_version client);

/* CPUs that one core stands for: its threads, or 1. */
static inline uint32_t node_tpc(const struct node *n)
{
	return n->cores && n->cpus > n->cores ? n->cpus / n->cores : 1;
}
/* CPUs that nobody else can have: a core is held as a whole. */
uint16_t node_cpus_held(const struct node *n);
/* Forget the jobs that core_sharers and core_overlays count. */
void node_core_counts_free(struct node *n);

#define GPU_CORE_FREE UINT8_MAX
/* RestrictedCoresPerGPU: the number of the GPU for whose jobs each core is kept, GPU_CORE_FREE:
 * for all jobs.  Returns how many each GPU has; fewer than configured: none are kept. */
uint32_t gpu_cores(const struct core *c, const struct node *n, uint8_t *gpu_of);
/* Why the node cannot keep as many as it should; an empty text stays so if it can. */
void gpu_cores_faults(const struct core *c, const struct node *n, char *why, size_t size);

#define CORE_SPEC_THREAD 0x8000u        /* in a job's core_spec: it counts threads */
/* Cores that the node keeps from all jobs (CoreSpecCount, CpuSpecList): added to
 * set, which is over its cores. */
void core_spec_of_node(const struct node *n, struct bitset *set);
/* Cores of the node that a job with this --core-spec does not get; NO_VAL16: it
 * asks for none to be left, the node's own are kept from it. */
void core_spec_of_job(const struct node *n, uint16_t core_spec, struct bitset *set);
/* CPUs of the node that jobs can have. */
uint16_t core_spec_cpus_left(const struct node *n);

/* How long a node may be idle before it is powered down, in seconds. */
int64_t power_idle_limit(const struct core *c, const struct node *n);
/* Registered or loaded: the devices are these.  True when that is new. */
bool node_gres_note(struct core *c, struct node *n, const struct gres_conf_rec *rec,
		    uint32_t count);
/* n->gres is new: what the devices mean for it. */
void node_gres_apply(struct core *c, struct node *n);

/* Units of all types of t's name that n is configured with. */
uint64_t gres_name_units(const struct core *c, const struct node *n, uint32_t t);

/* device_doubt.c: units of that name in what a node has told. */
uint64_t gres_told_units(const struct gres_conf_rec *rec, uint32_t count, const char *name);
/* Does the node's word on type t disagree with the configuration, or is it outdated? */
bool node_gres_in_doubt(const struct core *c, const struct node *n, uint32_t t);
/* The first such type; UINT32_MAX: none. */
uint32_t node_gres_first_in_doubt(const struct core *c, const struct node *n);
/* Has a job a device with a number, or a part of one? */
bool node_devices_in_use(const struct core *c, const struct node *n);
/* Has a job one that the node has not under that type?  It would count as free. */
bool node_devices_astray(const struct core *c, const struct node *n);
/* Would the numbers that jobs have mean other devices, were the node's these? */
bool node_gres_renumbered(const struct core *c, const struct node *n, const struct gres_conf_rec *rec, uint32_t count);
/* The node has been loaded, reconfigured or powered down.  edited: its Gres= is another. */
void node_gres_doubt(struct core *c, struct node *n, bool edited);

/* device_state.c: which devices are away, by the node's Extra text or in doubt.  True: it has changed. */
bool node_devices_away(struct core *c, struct node *n);
/* What that text has beside type t's state ("reason", "jobs"), in mem; NULL: nothing. */
char *node_devices_word(const struct core *c, const struct node *n, uint32_t t, const char *what,
			struct arena *mem);
const char *gres_away_word(enum gres_away away);
void node_gres_free(struct node *n);
/* Why a node that tells these may not be used, as stock has it: fewer than configured.  `enough` (or NULL) has
 * counts with which the node is accepted, even if they are below its totals. */
void node_gres_faults(const struct core *c, const struct node *n, const struct gres_conf_rec *rec, uint32_t count,
		      const uint64_t *enough, char *why, size_t size);
/* Give away or take back what a job has of a type. */
struct job_share;
void node_gres_use(struct core *c, struct node *n, uint32_t type, const struct job_share *s,
		   bool add);
/* Cores near a device, over the node's; NULL: it is not known, or near all of them. */
const struct bitset *gres_device_cores(const struct node *n, uint32_t type, uint32_t device);
/* In a step manager: where the devices are, as the controller's record of the node says. */
void node_gres_load(struct core *c, struct node *n, const struct gres_node_rec *rec, uint32_t count);
/* Nothing of it is given away (the counts are cleared with n->gres). */
void node_gres_idle(struct node *n);
/* Devices that are free now; of shared types: that have parts left. */
uint64_t node_gres_open(const struct core *c, const struct node *n, uint32_t type);
/* Have both the same devices, near the same cores, and the same of them given away? */
bool node_gres_alike(const struct core *c, const struct node *a, const struct node *b);
uint32_t bits_count(uint64_t v);
uint32_t bits_first(uint64_t v);        /* GRES_DEVICES_MAX: none */

/* Jobs that keep others from having the node to themselves: not those that are suspended and
 * have given up their cores. */
static inline uint32_t node_jobs_there(const struct node *n)
{
	return (n->cpus_alloc || n->sharing_jobs > n->sharers_aside ? n->run_jobs : 0) + n->comp_jobs;
}

#endif
