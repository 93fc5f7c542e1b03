/* SPDX-License-Identifier: Apache-2.0
 *
 * Reservations: nodes kept for some users for some time. */
#ifndef SLURMCTLD_CORE_STATE_RESV_H
#define SLURMCTLD_CORE_STATE_RESV_H

#include <stdint.h>

#include "slurmctld/core/state/event.h"
#include "wire/base/bitset.h"

struct core;
struct job;
struct node;
struct part;

/* Flags of a reservation; BIT(n + 1) of most takes BIT(n) away in an update. */
#define RESV_BIT(n)         (UINT64_C(1) << (n))
#define RESV_MAINT          RESV_BIT(0)
#define RESV_NO_MAINT       RESV_BIT(1)
#define RESV_DAILY          RESV_BIT(2)
#define RESV_NO_DAILY       RESV_BIT(3)
#define RESV_WEEKLY         RESV_BIT(4)
#define RESV_NO_WEEKLY      RESV_BIT(5)
#define RESV_IGN_JOBS       RESV_BIT(6)
#define RESV_NO_IGN_JOBS    RESV_BIT(7)
#define RESV_ANY_NODES      RESV_BIT(8)
#define RESV_NO_ANY_NODES   RESV_BIT(9)
#define RESV_STATIC         RESV_BIT(10)
#define RESV_NO_STATIC      RESV_BIT(11)
#define RESV_PART_NODES     RESV_BIT(12)
#define RESV_NO_PART_NODES  RESV_BIT(13)
#define RESV_OVERLAP        RESV_BIT(14)
#define RESV_SPEC_NODES     RESV_BIT(15)
#define RESV_TIME_FLOAT     RESV_BIT(17)
#define RESV_REPLACE        RESV_BIT(18)
#define RESV_ALL_NODES      RESV_BIT(19)
#define RESV_PURGE_COMP     RESV_BIT(20)
#define RESV_WEEKDAY        RESV_BIT(21)
#define RESV_NO_WEEKDAY     RESV_BIT(22)
#define RESV_WEEKEND        RESV_BIT(23)
#define RESV_NO_WEEKEND     RESV_BIT(24)
#define RESV_FLEX           RESV_BIT(25)
#define RESV_NO_FLEX        RESV_BIT(26)
#define RESV_DUR_PLUS       RESV_BIT(27)
#define RESV_DUR_MINUS      RESV_BIT(28)
#define RESV_NO_HOLD_JOBS   RESV_BIT(29)
#define RESV_REPLACE_DOWN   RESV_BIT(30)
#define RESV_NO_PURGE_COMP  RESV_BIT(31)
#define RESV_MAGNETIC       RESV_BIT(32)
#define RESV_NO_MAGNETIC    RESV_BIT(33)
#define RESV_SKIP           RESV_BIT(34)
#define RESV_HOURLY         RESV_BIT(35)
#define RESV_NO_HOURLY      RESV_BIT(36)
#define RESV_TRES_PER_NODE  RESV_BIT(38)
#define RESV_USER_DEL       RESV_BIT(39)
#define RESV_NO_USER_DEL    RESV_BIT(40)
#define RESV_FORCE_START    RESV_BIT(42)
#define RESV_REPEATS (RESV_HOURLY | RESV_DAILY | RESV_WEEKLY | RESV_WEEKDAY | RESV_WEEKEND)

#define RESV_NAMES_MAX 4096     /* in one list of users, groups or accounts */

enum resv_phase { PHASE_AHEAD, PHASE_BEGUN, PHASE_OVER };

struct resv {
	uint32_t id;
	char *name, *users, *groups, *accounts, *features, *licenses, *partition, *comment,
	     *qos, *allowed_parts, *burst_buffer;
	/* Its cores and gres, "c1:0-1/gpu:tesla:2;c2:3", or NULL: whole nodes. */
	char *core_text;
	/* Which devices those gres are, "c1/gpu:tesla=0-1/shard=2;c2/gpu=3"; NULL: they have no
	 * numbers, or none are known yet. */
	char *dev_text;
	uint64_t flags;
	int64_t start, end;
	int32_t utc_offset;             /* of local time at that start */
	uint32_t duration_min;          /* NO_VAL: the end was given */
	uint32_t max_start_delay, purge_comp_time;
	uint32_t watts;                 /* told by 22.05 to 23.11 only */
	char *node_text;                /* names of nodes, for the journal */
	struct bitset *nodes;           /* over core->node */
	struct bitset **cores;          /* per node of core_count; NULL: none of it */
	uint64_t **gres;                /* per node too: units by gres type; NULL: none of it */
	uint64_t **devs;                /* and which devices: there where gres is */
	uint32_t core_count, gres_types;
	uint32_t *uids;                 /* of users or groups, in their order */
	uint32_t uid_count;
	uint32_t *per_name;             /* how many of uids each name stands for */
	uint32_t name_count;
	bool user_not, account_not;     /* the lists are of those who may not */
	int64_t recorded;               /* the start of the last span that the accounting service was told; 0 none */
	uint64_t recorded_hash;         /* of what it held in that span; not kept over a restart */
	bool recorded_assocs;           /* the accounts had arrived, so the hash covers associations */
	int64_t idle_since;             /* no job of it runs or waits */
	uint32_t phase;                 /* enum resv_phase, as of its last prolog or epilog; NO_VAL: not known */
	bool dirty, gone;
	uint32_t held_in, held_by;      /* the last main pass in which a job waited for it, and the first such job */
	struct resv *next;              /* by id */
};

/* By its name; NULL: there is none. */
struct resv *resv_find(const struct core *c, const char *name);
/* For a record that is in no list.  NULL is a no-op. */
void resv_free(struct resv *r);
/* Changed: to be kept in the journal and shown. */
void resv_dirty(struct core *c, struct resv *r);
/* Floating ones begin so many seconds from now, always. */
int64_t resv_start(const struct core *c, const struct resv *r);
int64_t resv_end(const struct core *c, const struct resv *r);
/* Has it begun, and not ended? */
bool resv_is_active(const struct core *c, const struct resv *r);
/* The reservation that holds a node now, for display. */
const struct resv *resv_of_node(const struct core *c, const struct node *n);

/* Cores of a node that are reserved; NULL: none of it, or whole nodes are. */
const struct bitset *resv_cores_of(const struct resv *r, uint32_t node);
/* Units by type that are reserved of a node; NULL: none in particular. */
const uint64_t *resv_gres_of(const struct resv *r, uint32_t node);
/* Which devices these are, by type; 0 for a type of which it has units: not known. */
const uint64_t *resv_devs_of(const struct resv *r, uint32_t node);
/* All its cores and the CPUs they have. */
void resv_count_cores(const struct core *c, const struct resv *r, uint32_t *cores,
		      uint32_t *cpus);
/* Its CPUs, gres and licenses, by core->tres. */
void resv_tres(const struct core *c, const struct resv *r, uint64_t *v);
/* What a reservation holds, as "cpu=4,gres/gpu=1"; NULL for nothing. */
char *resv_tres_text(const struct core *c, const struct resv *v, struct arena *mem);
/* From core_text and dev_text, for the nodes as they are now. */
void resv_cores_settle(const struct core *c, struct resv *r);
/* The sets of cores: freed, or copied from another record. */
void resv_cores_free(struct resv *r);
void resv_cores_copy(struct resv *to, const struct resv *from);
/* Room for the cores of so many nodes; none is reserved. */
void resv_cores_alloc(struct resv *r, uint32_t nodes);
/* The units of a node (and in r->devs the devices), all 0, to be filled in. */
uint64_t *resv_gres_alloc(const struct core *c, struct resv *r, uint32_t node);
/* Is the name in a list "a,b" or "-a,-b"? */
bool resv_listed(const char *list, const char *name);
/* resv_listed() for accounts and QOS, whose names may be written in capitals. */
bool resv_listed_nocase(const char *list, const char *name);
/* Seconds by which local time is ahead of UTC at that time. */
int32_t resv_utc_offset(const struct core *c, int64_t at);
/* Move start and end to the next repetition: days are those of the calendar, with 23 to 25 hours. */
void resv_next_times(const struct core *c, uint64_t flags, int64_t *start, int64_t *end);

/* Do two, with all their repetitions, ever meet? */
bool resv_times_meet(const struct core *c, int64_t s1, int64_t e1, uint64_t f1, int64_t s2,
		     int64_t e2, uint64_t f2);
/* Is it for this user; and for him with that account? */
bool resv_allows_user(const struct core *c, const struct resv *r, uint32_t uid);
bool resv_allows(const struct core *c, const struct resv *r, uint32_t uid, const char *account);

/* May the job name these reservations?  All are open to its user and account, and one to that QOS and
 * one of its partitions.  E_OK when it names none. */
enum err resv_job_valid(const struct core *c, const struct job *j, const char *names, const char *qos);
/* May the job run in the reservation, in that partition?  p: NULL for any. */
bool resv_admits(const struct core *c, const struct resv *r, const struct job *j, const struct part *p);
/* First of those it names that still exists. */
struct resv *resv_of_job(const struct core *c, const struct job *j);
/* The same, of those with which it would run in that partition; NULL: any. */
struct resv *resv_of_job_in(const struct core *c, const struct job *j, const struct part *p);
/* Has the one it waits for not begun? */
bool resv_is_to_come(const struct core *c, const struct job *j);
/* Has the reservation that leads the job to partition p not begun? */
bool resv_is_to_come_in(const struct core *c, const struct job *j, const struct part *p);
/* Is the job eligible only from its reservation's start?  With a begin time of its own, by --begin or a requeue, it is from then. */
bool resv_makes_eligible(const struct job *j);
/* Has any of the reservations that the job names not begun yet? */
bool resv_one_is_to_come(const struct core *c, const struct job *j);

/* ---- for the scheduler ------------------------------------------------- */
enum resv_answer {
	RESV_FREE,      /* nothing in the way */
	RESV_CLOSED,    /* the nodes of *closed are not for this job */
	RESV_LATER,     /* its own reservation has not begun (or has no nodes) */
	RESV_OVER,      /* its own reservation has ended or is not for it */
	RESV_MAINTAINED /* all nodes of the partition are reserved */
};
/* What is not for the job. */
struct resv_blocked {
	struct bitset *nodes;           /* over core->node; all clear to begin with */
	struct bitset **cores;          /* per node, of nodes that are not; NULL: none */
	struct arena *mem;              /* of cores */
	bool whole;                     /* the job takes no part of a node */
};
/* From when to when is the job wanted to run; own: the reservation it would run
 * in, NULL outside of all. */
enum resv_answer resv_window(const struct core *c, const struct job *j, const struct part *p,
			     const struct resv *own, int64_t from, int64_t to,
			     struct resv_blocked *s);
/* A job outside of reservations that starts now and runs past these times gets no node of the partition; INT64_MAX: never. */
struct resv_cover {
	int64_t by_any;                 /* each node is in some reservation */
	int64_t by_one;                 /* a single reservation has all nodes, for which resv_window() says RESV_MAINTAINED */
};
struct resv_cover resv_cover_of(const struct core *c, const struct part *p);
/* Reservations to try the job in, in turn; NULL for outside.  At least one.  False: there is no more. */
struct resv_choice {
	int64_t when, length_sec;       /* the job's start, and its time */
	bool magnets;                   /* magnetic reservations count for a job that names none */
	const struct resv *own;         /* the answer; zero at first, like `last` */
	bool last;
};
bool resv_next_choice(const struct core *c, const struct job *j, struct resv_choice *at);
/* Who names several reservations and no partition is tried in each one's own: are these the
 * job's?  Which are they, and does this reservation lead to that one, and let the job in there? */
bool resv_names_parts(const struct core *c, const struct job *j);
uint32_t resv_parts(const struct core *c, const struct job *j, struct part **part, uint32_t max);
bool resv_leads_to(const struct core *c, const struct job *j, const struct resv *r,
		   const struct part *p);
const struct resv *resv_of_id(const struct core *c, uint32_t id);       /* NULL: none has it */
/* The job starts in this one, which it has named or which draws it.  0: in none, or it is to run again. */
void resv_draw_in(struct core *c, struct job *j, uint32_t id);
/* PURGE_COMP: its reservations were not idle, even if the job has come and gone between two looks. */
void resv_job_over(struct core *c, const struct job *j);
/* May jobs of own (NULL: of none) have what r holds of this node? */
bool resv_goes_over(const struct resv *own, const struct resv *r, uint32_t node);
/* A magnetic reservation takes in jobs that did not ask for it, if they end
 * before it does. */
bool resv_draws(const struct core *c, const struct resv *r, const struct job *j, int64_t from, int64_t to);
/* The reservation where the job runs; all that it named while it has no nodes. */
const char *resv_name_at(const struct core *c, const struct job *j);
/* Next moment after t at which an answer of resv_window may change. */
int64_t resv_next_edge(const struct core *c, int64_t t);

/* The members of one of its groups, of which there may be others now. */
void resv_group_is(struct core *c, uint32_t id, uint32_t index, const uint32_t *uids,
		   uint32_t count);
/* A job that may end sooner (--time-min) does so before its nodes are reserved. */
void resv_shorten(const struct core *c, struct job *j);
/* Latest moment a job may run for its reservation's sake, or INT64_MAX. */
int64_t resv_job_end(const struct core *c, const struct job *j);
/* When the core ends. */
void resv_free_all(struct core *c);

#endif
