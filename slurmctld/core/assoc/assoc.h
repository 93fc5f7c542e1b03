/* SPDX-License-Identifier: Apache-2.0
 *
 * Accounts, users, QOS and wckeys as the accounting database has them, what their jobs use, and
 * the limits that follow (AccountingStorageEnforce).
 *
 * The database's lists are read as a whole, whenever it says that something changed; what belongs
 * to the controller (use and usage) is carried over by the records' ids. */
#ifndef SLURMCTLD_CORE_ASSOC_H
#define SLURMCTLD_CORE_ASSOC_H

#include "conf/names.h"
#include "slurmctld/core/state/state.h"

struct slurmdb_assoc_rec;
struct slurmdb_qos_rec;
struct slurmdb_res_rec;
struct slurmdb_user_rec;
struct slurmdb_wckey_rec;

#define NO_LIMIT UINT64_MAX
#define SHARES_PARENT 0x7fffffffu       /* fairshare=parent */

/* Flags of a QOS */
#define QOS_PART_MIN_NODES BIT(0)       /* the partition's MinNodes, MaxNodes, MaxTime do not count */
#define QOS_PART_MAX_NODES BIT(1)
#define QOS_PART_TIME BIT(2)
#define QOS_USAGE_THRESHOLD BIT(3)      /* who has a lower fair share than UsageThreshold waits */
#define QOS_NO_RESERVE BIT(4)           /* its jobs keep no nodes from those behind them */
#define QOS_REQ_RESV BIT(5)
#define QOS_DENY_LIMIT BIT(6)           /* what exceeds a limit is refused, not queued */
#define QOS_OVER_PART_QOS BIT(7)        /* its limits come before those of the partition's QOS */
#define QOS_NO_DECAY BIT(8)
#define QOS_USAGE_FACTOR_SAFE BIT(9)    /* the usage factor counts for limits of time */
#define QOS_RELATIVE BIT(10)            /* its limits of resources are parts of a hundred */

#define ACCRUE_ALWAYS BIT(0)            /* PriorityFlags: age counts from the submission */
#define FAIR_TREE CONF_PRIORITY_FAIR_TREE

enum admin_level { ADMIN_NOTSET, ADMIN_NONE, ADMIN_OPERATOR, ADMIN_SUPER };

/* Limits of resources: a vector of c->tres_count numbers each (NO_LIMIT: none), or NULL when
 * nothing of it is limited.  Minutes are resources times minutes. */
enum limit {
	/* of all running jobs together; ever; still to run */
	LIMIT_GRP, LIMIT_GRP_MINS, LIMIT_GRP_RUN_MINS,
	LIMIT_JOB, LIMIT_NODE, LIMIT_JOB_MINS,          /* of one job; per node of it; ever */
	LIMIT_ACCT, LIMIT_USER,                         /* of a QOS: one account's jobs, one user's */
	LIMIT_ACCT_RUN_MINS, LIMIT_USER_RUN_MINS,
	LIMIT_MIN,                                      /* a job has at least */
	LIMIT_COUNT
};

static inline bool any_limit(const uint32_t *limit, size_t count)
{
	for (size_t i = 0; i < count; i++)
		if (limit[i] != NO_VAL && limit[i] != INFINITE)
			return true;
	return false;
}
/* Is one of these limits of jobs or of time set? */
#define ANY_LIMIT(...) any_limit((const uint32_t[]){ __VA_ARGS__ }, sizeof((const uint32_t[]){ __VA_ARGS__ }) / sizeof(uint32_t))

/* What jobs use now, of an association, a QOS, or one user or account in a QOS. */
struct used {
	uint32_t jobs, submitted;       /* running; those and the waiting ones */
	uint32_t aging;                 /* waiting ones whose age counts */
	uint64_t *tres;                 /* of running jobs; NULL nothing yet */
	long double *rate;              /* ... by the usage factor of their QOS */
	long double *until;             /* ... times the seconds from core->used_base to their ends */
	long double *owed;              /* ... times the seconds up to their ends that are not in their usage yet */
	uint16_t *node_jobs;            /* per node of the cluster: a node counts once */
	struct bitset *nodes;           /* those that have any; with node_jobs */
};

/* What they have used, decaying. */
struct usage_sum {
	long double raw;                /* billing seconds */
	long double *tres;              /* seconds of each resource; NULL: nothing yet */
	double wall;                    /* seconds */
	bool dirty;                     /* not as in the journal */
};

struct assoc {
	const struct slurmdb_assoc_rec *rec;    /* in the set's arena */
	struct assoc *parent;
	uint64_t *limit[LIMIT_COUNT];
	struct used used;
	struct usage_sum sum;
	uint32_t releases;              /* how often a running job of its own has given something back; 0 in a new set */
	/* fair share: share.c */
	double shares_norm, usage_norm, usage_efctv, level_fs, fs_factor;
	uint32_t level_shares;
	struct assoc *child, *sibling;
};

struct used_by {                        /* of one user (acct NULL) or one account, in a QOS */
	uint32_t uid;
	const char *acct;               /* heap */
	struct used used;
	struct used_by *next, *hash_next;
};

struct qos {
	const struct slurmdb_qos_rec *rec;
	uint64_t *limit[LIMIT_COUNT];
	struct used used;
	struct used_by *by;
	struct used_by **by_hash;       /* the same, found by user or account */
	uint32_t by_count, by_size;
	struct usage_sum sum;
	double norm_priority;
	uint64_t *percent[LIMIT_COUNT]; /* relative: what the limits are computed from */
	int64_t relative_at;            /* ... and when they were */
	uint32_t relative_gen;          /* ... with core->node_gen then */
};

struct accounts {
	struct arena mem;
	struct assoc *assoc;            /* by id */
	uint32_t assoc_count;
	uint32_t assoc_priority_most;   /* of those that have one */
	struct assoc **by_user;         /* those of users, by uid, account and partition */
	uint32_t by_user_count;
	struct assoc *root;             /* NULL: nothing was ever loaded */
	struct qos *qos;                /* by id */
	uint32_t qos_count;
	const struct slurmdb_user_rec **user;   /* by uid */
	uint32_t user_count;
	const struct slurmdb_wckey_rec **wckey;
	uint32_t wckey_count;
	uint64_t hash[5];               /* of the rows in the journal */
	struct license_part *license;   /* core->license_parts */
	bool limits_minutes;            /* ... of what running jobs use up */
	bool limits_aging;              /* there is a MaxJobsAccrue or one of its relatives */
	bool told_unenforced;           /* the log has said that its limits have no effect */
	const struct fellows *fellows;  /* NULL but while a heterogeneous job or a crontab is looked at */
};

/* Lists of the database; users, associations and wckeys have their uids (NO_VAL: unknown here). */
struct accounts_lists {
	struct slurmdb_user_rec *user;
	struct slurmdb_assoc_rec *assoc;
	struct slurmdb_qos_rec *qos;
	struct slurmdb_wckey_rec *wckey;
	uint32_t users, assocs, qoses, wckeys;
	struct slurmdb_res_rec *res;    /* resources of which this cluster has a part */
	uint32_t resources;
	const char *tres_ids;           /* as core->tres_ids, of all clusters; NULL: as before */
};

/* ---- part_names.c ------------------------------------------------------ */
/* Logs each QOS or account that a partition names and the accounts lack. */
void assoc_parts_check(const struct core *c, struct effects *out);

/* ---- unenforced.c ------------------------------------------------------ */
/* Logs, once, that the accounts have limits which are not enforced. */
void assoc_unenforced_check(struct core *c, struct effects *out);

/* ---- assoc.c ----------------------------------------------------------- */
/* Take over what the database has now; copied.  True: the QOS have changed. */
bool accounts_load(struct core *c, const struct accounts_lists *l, struct effects *out);
void accounts_free(struct core *c);
/* Another AccountingStorageTRES: build c->tres, and whatever has its length, anew. */
void accounts_follow_tres(struct core *c);
enum err accounts_load_row(struct core *c, uint64_t key, const uint8_t *image, size_t len,
			   struct err_text *why);
/* After all rows are loaded, before the first event. */
void accounts_settle(struct core *c);
/* Rows of sums that changed. */
void accounts_put_sums(struct core *c, struct effects *out);

struct assoc *assoc_find(const struct core *c, uint32_t id);            /* may be NULL, as all */
struct assoc *assoc_of_user(const struct core *c, uint32_t uid, const char *acct,
			    const char *part);
/* Every association of a user, one after the other. */
struct assoc *const *assoc_all_of_user(const struct core *c, uint32_t uid, uint32_t *count);
struct qos *qos_find(const struct core *c, uint32_t id);
struct qos *qos_named(const struct core *c, const char *name);
/* The job's QOS and that of the partition (NULL: none): what the first says counts. */
void qos_in_order(const struct core *c, const struct job *j, const struct part *p,
		  struct qos *out[2]);
const struct slurmdb_user_rec *account_user(const struct core *c, uint32_t uid);
/* Operator, administrator? ADMIN_NONE for those who are not in the database. */
enum admin_level account_admin_level(const struct core *c, uint32_t uid);
/* Does the user coordinate that account? */
bool account_coordinates(const struct core *c, uint32_t uid, const char *acct);
/* The default account of the user whose associations are `own`; NULL: he has none. */
const char *assoc_default_account(const struct core *c, uint32_t uid, struct assoc *const *own, uint32_t count);
/* The user's default wckey; NULL: there is none. */
const char *account_wckey(const struct core *c, uint32_t uid);
bool assoc_allows_qos(const struct assoc *a, uint32_t qos_id);

/* ---- entry.c ----------------------------------------------------------- */
/* The bits of assoc_job_enter's `how`. */
enum {
	ENTER_KEEPS_QOS = 1,    /* the job's QOS is not chosen anew */
	ENTER_MAY_WAIT = 2,     /* a partition that denies the job's account or QOS is no error, whatever EnforcePartLimits says */
};
/* Find the association and QOS of a job (new, or changed by its owner or an admin), fill in the
 * defaults, and refuse what may not be: E_INVALID_ACCOUNT, E_INVALID_QOS, E_INVALID_WCKEY.
 * A job that keeps its QOS waits (InvalidQOS) in an association that lacks it. */
enum err assoc_job_enter(struct core *c, const struct core_event *ev, struct job *j, unsigned how);
/* Do the limits of its association and QOS take the job, in each of its partitions?  E_ACCOUNTING_POLICY. */
enum err assoc_job_limits(const struct core *c, const struct job *j, struct err_text *why);
/* A waiting job whose time nobody chose has what its account and QOS allow.  True: that is another now. */
bool assoc_time_follow(const struct core *c, struct job *j);

/* May the user submit with this account (NULL: his own)? */
bool assoc_is_known(const struct core *c, uint32_t uid, const char *acct, const char *part);
/* Could the user, who may have these labels (struct caller), have the job's MCS label?  With
 * MCSPlugin=mcs/account the label is an account. */
bool assoc_opens_job(const struct core *c, const struct job *j, uint32_t uid, const char *labels);
/* Could the user run a job in the reservation, with any account of his? */
bool assoc_opens_resv(const struct core *c, const struct resv *r, uint32_t uid);
/* Are there these QOS ("high,normal"; NULL: the usual one), or does the site not care? */
bool assoc_knows_qos(const struct core *c, const char *names);
/* Could the caller give these QOS to the job, if it still waited? */
bool assoc_grants_qos(const struct core *c, const struct core_event *ev, const struct job *j, const char *names);
/* Is one of these names no QOS, at a site that keeps accounts and does not enforce QOS? */
bool assoc_ignores_qos(const struct core *c, const char *names);
/* Does QOS=name stand for the QOS that the job has?  The empty name stands for its user's default. */
bool assoc_is_own_qos(const struct core *c, const struct job *j, const char *name);
/* Has the user this wckey, or does the site not care? */
bool assoc_wckey_open(const struct core *c, uint32_t uid, const char *key);

/* AllowAccounts, AllowQos and their opposites: WAIT_ACCOUNT, WAIT_QOS or 0. */
uint32_t assoc_part_refuses(const struct core *c, const struct job *j, const struct part *p);

/* Why it is WAIT_QOS, or that the user is in none of its groups, as squeue says it. */
void assoc_part_words(const struct core *c, const struct job *j, const struct part *p,
		      struct err_text *desc);

/* The QOS that a request will get, before there is a job; may be NULL. */
const struct qos *assoc_qos_asked(const struct core *c, uint32_t uid, const char *acct,
				  const char *part, const char *names);
/* Does the partition allow the account and QOS of such a request? */
enum err assoc_part_takes(const struct core *c, const struct part *p, uint32_t uid, const char *acct, const char *qos_names);
/* Does the job's QOS lift a limit of partitions (QOS_PART_*)? */
bool assoc_lifts(const struct core *c, const struct job *j, uint32_t flag);

/* ---- used.c ------------------------------------------------------------ */
/* The job's state, size or time limit may have changed: count it as it is now. */
void assoc_job_follow(struct core *c, struct job *j);
/* A waiting job's age counts from now on, when there is room for it. */
void assoc_job_age(struct core *c, struct job *j);
/* The record goes. */
void assoc_job_forget(struct core *c, struct job *j);
/* How much of a resource the running job holds. */
uint64_t charge_of(const struct job_charge *k, uint32_t tres);
/* Is it one of the counters of that association and the accounts above it, or of the user in these QOS? */
bool used_is_of(const struct used *u, const struct assoc *own, struct qos *const q[2], uint32_t uid);
/* How many of the counter's submitted jobs this record is. */
uint32_t charge_submitted(const struct core *c, const struct job *j, const struct used *u);
/* The QOS of a partition may have changed: count each job in the one that its partition has now. */
void assoc_parts_follow(struct core *c);
/* Count everything anew. */
void assoc_recount(struct core *c);
/* At a start: the saved sums are of the last PriorityCalcPeriod, and jobs have run since. */
void assoc_catch_up(struct core *c);
/* Sums of Slurm have the jobs that have ended since share_last, which assoc_catch_up() would add again. */
void assoc_take_back_ended(struct core *c);
/* The clock is set back: minutes that are left are counted from now. */
void assoc_clock_back(struct core *c, int64_t now);
/* Resource seconds that running jobs may still use. */
uint64_t used_run_secs(const struct core *c, const struct used *u, uint32_t tres);
struct used_by *qos_used_by(struct qos *q, uint32_t uid, const char *acct);

/* ---- limits.c, limits_submit.c ----------------------------------------- */
/* Why the job may not start now in that partition whatever nodes there are (a reason of enum
 * job_reason), or 0. */
uint32_t assoc_may_try(const struct core *c, const struct job *j, const struct part *p);
/* The same for what it would get: v of c->tres_count; nodes over core->node. */
uint32_t assoc_may_have(const struct core *c, const struct job *j, const struct part *p,
			const uint64_t *v, const struct bitset *nodes);
/* The first QOS of "high,normal", or NULL; *names goes on to the next. */
struct qos *qos_next_named(const struct core *c, const char **names);
#define JOB_QOS_MAX 512         /* as many names as fit in a request */
/* Fill v with the existing QOS of a list "a,b", each once, the highest priority first.  Returns their number. */
uint32_t qos_ranked(const struct core *c, const char *names, const struct qos *v[JOB_QOS_MAX]);
/* The nodes that already count against the node limits of the job's user, account and QOS, in mem; NULL: none. */
const struct bitset *assoc_nodes_counted(const struct core *c, const struct job *j, const struct part *p, struct arena *mem);
/* The reason of a limit that lets the job have no node but those in *held, which count against it already; or 0. */
uint32_t assoc_nodes_used_up(const struct core *c, const struct job *j, const struct part *p, struct arena *mem,
			     const struct bitset **held);
/* The time limit with which a job starts: its own, or with --time-min as many minutes as limits such as
 * GrpTRESRunMins leave.  The job has its nodes, and is not counted against the limits yet. */
uint32_t assoc_minutes_left(const struct core *c, const struct job *j);
/* As assoc_may_have() for what it asks for, before nodes are known: it may come to more. */
uint32_t assoc_may_ask(const struct core *c, const struct job *j, const struct part *p);
/* Nodes that one such job can ever have at a time, UINT32_MAX any; and the reason of who wants
 * more. */
uint32_t assoc_most_nodes(const struct core *c, const struct job *j, const struct part *p,
			  uint32_t *reason);
/* Does a QOS of the job have DenyOnLimit? */
bool assoc_denies(const struct core *c, const struct job *j, const struct part *p);
/* A limit's reason as squeue spells it. */
const char *assoc_reason_name(uint32_t reason);
/* Is it the reason of a limit, which others wait behind only with assoc_limit_stop? */
bool assoc_is_limit(uint32_t reason);
/* How many more of such waiting jobs may age now (MaxJobsAccrue, GrpJobsAccrue)? */
uint32_t assoc_room_to_age(const struct core *c, const struct job *j);
/* The priority below which a job holds up nobody (MinPrioThreshold); 0: none is set. */
uint32_t assoc_min_prio(const struct core *c, const struct job *j);
/* Are there limits that a running job may reach? */
bool assoc_minutes_limited(const struct core *c);
/* Has a running job used up its minutes (MaxTRESMins), or its account or QOS theirs (GrpTRESMins,
 * GrpWall)?  It ends then, and why names the limit. */
bool assoc_is_used_up(const struct core *c, const struct job *j, struct err_text *why);
/* The time limit of a job that asks for none, where its QOS, partition's QOS or association limit
 * it; INFINITE: they do not. */
uint32_t assoc_usual_minutes(const struct core *c, const struct job *j, const struct part *p);
/* Which limit a submission breaks, and what that allows. */
struct limit_hit {
	uint32_t reason;
	uint64_t bound;
	const char *unit;
};
/* May it be submitted?  *hit says why not. */
bool assoc_may_submit(const struct core *c, const struct job *j, const struct part *p,
		      uint32_t count, struct limit_hit *hit);

/* The limit that a submitted job breaks with its fellows though nothing else ran, or 0. */
uint32_t assoc_never_runs(const struct core *c, const struct job *j, const struct part *p);

/* ---- fellows.c --------------------------------------------------------- */
struct fellow {
	const struct job *job;
	const struct part *part;
	const uint64_t *tres;           /* NULL: it counts as a job only */
	const struct placement *place;  /* NULL: nodes are not chosen yet */
	uint32_t minutes;
	uint32_t more;                  /* jobs like it, which count as jobs only */
};
struct fellows {
	struct fellow *v;
	uint32_t count;
};
struct fellows_use {
	uint32_t jobs;
	uint64_t tres, minutes;
};
/* From now on limits count these beside any job that is asked about; NULL: no longer. */
void assoc_fellows_set(struct core *c, const struct fellows *f);
/* What they add to a group's jobs, and to its use of one resource. */
struct fellows_use fellows_in(const struct core *c, const struct used *u, uint32_t tres);
/* How many fellows a group counts as submitted.  A fellow counts in the QOS of each partition that it names. */
uint32_t fellows_submitted(const struct core *c, const struct used *u);

/* ---- relative.c -------------------------------------------------------- */
/* The partition whose QOS it is; NULL: none. */
const struct part *qos_part(const struct core *c, const struct qos *q);
/* The limits of a relative QOS, from what nodes there are now. */
void qos_follow_nodes(const struct core *c, struct qos *q);

/* ---- share.c ----------------------------------------------------------- */
/* With PriorityUsageResetPeriod=NOW a start and a new configuration forget what was used. */
void share_reset(struct core *c);
/* Count what ran since the last time, let it decay, compute shares.  Due at c->share_at. */
/* True: it was time. */
bool share_run(struct core *c, struct effects *out);
/* Add what one has used to another, or take it away. */
void sum_shift(const struct core *c, struct usage_sum *to, const struct usage_sum *from, int sign);
/* ACCOUNTING_UPDATE_MSG of "sacctmgr modify ... set rawusage=": what was used is forgotten. */
void rpc_usage_set(struct core *c, const struct core_event *ev, struct effects *out);
/* A running job's use until now goes to its association and QOS. */
void share_count_job(struct core *c, struct job *j);
/* A job past its time limit stops counting down the minutes that jobs have left to run. */
void assoc_job_overdue(struct core *c, struct job *j);
double share_factor(const struct core *c, const struct job *j);         /* 0 to 1 */

#endif
