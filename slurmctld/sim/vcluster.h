/* SPDX-License-Identifier: Apache-2.0
 *
 * A virtual cluster around the real core: nodes that crash and come back,
 * messages that are lost, late or repeated, a controller killed at any record.
 * Everything follows from one seed. */
#ifndef SLURMCTLD_SIM_VCLUSTER_H
#define SLURMCTLD_SIM_VCLUSTER_H

#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/test/world.h"

#define VNODES 6
#define VTASKS 64
#define VMAIL  1024
#define VREVOKED 128

/* A job on a node. */
struct vtask {
	uint32_t job_id;
	uint64_t sluid;
	bool batch;             /* has the script, else only the allocation */
	int64_t ends;
	uint32_t status;
};

struct vnode {
	const char *name;
	bool up;
	int64_t booted;
	struct vtask task[VTASKS];
	uint32_t tasks;
	uint64_t revoked[VREVOKED];     /* the sluids of the last jobs that were ended: they are launched no more */
	uint32_t revokes;
};

enum vmail_kind {
	MAIL_TO_NODE,           /* an effect for one node */
	MAIL_RESULT,            /* its answer */
	MAIL_BATCH_DONE, MAIL_PROLOG, MAIL_EPILOG, MAIL_REGISTER,
	MAIL_BUFFER,            /* a function of burst_buffer.lua returns: sluid is the number of the call */
	MAIL_PROGRAM            /* one at the controller has ended: type is its run_kind, sluid its number */
};

/* A message under way. */
struct vmail {
	enum vmail_kind kind;
	uint32_t node;
	uint16_t type;
	uint32_t job_id, status;
	uint64_t sluid;
	enum err result;
	bool batch_here;        /* the node is the job's batch host */
};

/* What a user asked for, to be held against what he gets. */
struct vwish {
	uint8_t acked;          /* 1 acknowledged, 2 seen finished */
	uint64_t ended_as;      /* the number under which the accounts have its last end */
	uint64_t step_ended_as;         /* the record under which step_ended, its last, has ended; 0: none */
	uint32_t step_ended;
	uint64_t ended_before;          /* the record that ended before ended_as */
	bool resized;           /* they have several records of one life */
	bool script;            /* is in the store */
	bool over, over_ok;             /* it ended (well), with all its tasks */
	uint32_t starts;                /* of the record with this id, that were looked at */
	bool after_ok;          /* it waits for the good end of that job */
	uint32_t after;         /* 0 none */
	int64_t begin;
	uint32_t rooms;         /* how often others were preempted for it since it last started, */
	int64_t room_at;        /* and when last */
	uint32_t in_vain;       /* how often it was suspended for a job that did not start */
	uint32_t throttle;      /* tasks at a time; 0 any */
	enum { DATA_NONE, DATA_ROOM, DATA_THERE, DATA_IN_USE } data;    /* in its burst buffer */
};

/* Configurations to live in: with what users can ask for there. */
struct vkind {
	const char *const *conf;        /* the first one, and others to change to; ends with NULL.  NULL: site_draw() */
	bool devices, licenses, high;   /* GPUs by number; lic and two; partition high */
	bool site;                      /* site.c */
	bool wild;                      /* wild.c */
};

/* Records of one kind as clients were last shown them, by key. */
struct vview {
	struct vshown *record;
	uint32_t count;
};

struct vcluster {
	struct world w;
	uint64_t seed;
	const struct vkind *kind;
	struct {
		struct vkind kind;
		const char *conf[3];
		char text[2][2560];
	} drawn;
	struct vnode node[VNODES];
	struct vmail mail[VMAIL];
	uint32_t mails;
	struct vwish *wish;     /* by job id */
	uint32_t wishes;
	uint64_t trace;         /* hash of everything that happened */
	char fault[400];        /* first broken invariant */
	bool calm;              /* no more trouble: let everything end */
	bool buffers;           /* there are burst buffers: from BUFFER_SEEDS on */
	bool limited;           /* the accounts have their limits */
	uint32_t restarts, crashes, reconfigs, reservations;
	struct vview jobs, nodes;
	struct vopen *open;     /* told.c */
	uint32_t opens;
	struct vopen *again;    /* steps whose end was told a second time */
	uint32_t agains;
	struct wire_out gres[VNODES];   /* what each says of its devices */
};

void vcluster_begin(struct vcluster *v, uint64_t seed);
void vcluster_end(struct vcluster *v);
/* One random happening.  False when an invariant broke (v->fault). */
bool vcluster_step(struct vcluster *v);
/* Trouble is over: true when every job that is not held comes to an end. */
bool vcluster_settle(struct vcluster *v);

/* ---- between the files of the virtual cluster -------------------------- */

/* A number below n, from the seed. */
uint32_t vcluster_rnd(struct vcluster *v, uint32_t n);
#define ANY_OF(v, type, ...) ((type[]){ __VA_ARGS__ })[vcluster_rnd(v, sizeof((type[]){ __VA_ARGS__ }) / sizeof(type))]
#define ONE_OF(v, ...) ANY_OF(v, const char *, __VA_ARGS__)
/* A request, and what follows from it. */
void vcluster_send(struct vcluster *v, uint32_t uid, uint16_t type, const void *body);
/* What the last step wants done.  lost: the controller died before it was. */
void vcluster_collect(struct vcluster *v, bool lost);

/* users.c */
const struct vkind *vkind_of(uint64_t seed);
/* NULL: there is none. */
struct job *any_job(struct vcluster *v);
/* An update of j that changes nothing yet. */
struct job_desc_msg *change_desc(struct vcluster *v, const struct job *j);
void user_submits(struct vcluster *v);
void user_submits_het(struct vcluster *v);
void user_cancels(struct vcluster *v, const struct job *j, uint16_t flags);
/* Cancel, requeue, suspend, hold, another limit. */
void user_changes(struct vcluster *v);
void admin_reserves(struct vcluster *v);
/* Nothing is held or suspended any more. */
void users_release(struct vcluster *v);

/* site.c */
#define SITE_UID 1000           /* and two more */
#define SITE_SINGLETON "one"    /* the name of jobs with --dependency=singleton */
extern const char *const site_plain[], *const site_requeueing[], *const site_suspending[];
/* Makes a slurm.conf from the seed, for wild.c maybe two; v->kind has them then. */
void site_draw(struct vcluster *v);
void site_accounts(struct vcluster *v, bool limited);
/* More options of a submission. */
void site_wants(struct vcluster *v, struct job_desc_msg *d);
/* d is an update of j that changes nothing yet. */
void site_owner_changes(struct vcluster *v, const struct job *j, struct job_desc_msg *d);
/* A node is drained, set down or resumed, a partition is set down or up. */
void site_admin_orders(struct vcluster *v);
/* All nodes and partitions work, and nobody has limits. */
void site_opens(struct vcluster *v);
/* site_laws.c: after each happening, */
void site_check_books(struct vcluster *v);
/* and of a job that has just started. */
void site_check_start(struct vcluster *v, const struct job *j, const struct vwish *w);

/* wild.c: more lines of slurm.conf; an edit of its nodes or partitions; one more option of a submission; one of the rarer orders. */
#define WILD_ALWAYS "ScronParameters=enable\nMailProg=/m\nJobCompType=jobcomp/script\nJobCompLoc=/c\n"
const char *wild_keys(struct vcluster *v);
void wild_edits(struct vcluster *v, char *text, size_t size);
void wild_wants(struct vcluster *v, struct job_desc_msg *d);
void wild_acts(struct vcluster *v);

/* orders.c: one more kind of order, about that job or none; other limits, and associations and QOS that are gone. */
void orders_give(struct vcluster *v, const struct job *j);
void accounts_change(struct vcluster *v, struct accounts_lists *all, struct slurmdb_assoc_rec *a, struct slurmdb_qos_rec *q);

/* files.c: that slurm.conf, with topology.yaml if it names a Topology=, and resources.yaml if it has this line. */
#define WITH_RESOURCES "# resources.yaml\n"
struct conf *files_read(const char *slurm_conf);

/* buffers.c */
#define BUFFER_SEEDS 10000000
/* files_read(), with a BurstBufferType where v has buffers. */
struct conf *buffers_conf(const struct vcluster *v, const char *slurm_conf);
/* slurm_bb_pools answers. */
void buffers_report(struct vcluster *v);
void buffers_want(struct vcluster *v, struct job_desc_msg *d);
/* An effect that is carried out. */
void buffers_note(struct vcluster *v, const struct effect *e);
void buffers_return(struct vcluster *v, const struct vmail *m);
/* When all jobs are over. */
void buffers_check_gone(struct vcluster *v);

/* told.c: an effect that may be for the accounts or the store of scripts; do they agree with the jobs? */
void told_note(struct vcluster *v, const struct effect *e);
void told_check(struct vcluster *v);
/* After a start with other nodes: the steps of jobs that have lost theirs are not told to have ended. */
void told_forget_steps(struct vcluster *v);

/* shown.c: squeue and sinfo look; the daemon that kept records for them is gone. */
void shown_check(struct vcluster *v);
void shown_forget(struct vcluster *v);

/* Note a broken law; the first one counts. */
void vcluster_fault(struct vcluster *v, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
/* Room for what is kept of that job id. */
struct vwish *wish_at(struct vcluster *v, uint32_t id);
/* A line of the controller's log. */
void laws_note_log(struct vcluster *v, const char *text);
/* Look for one: after each happening (laws.c). */
void laws_check(struct vcluster *v);

#endif
