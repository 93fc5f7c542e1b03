/* SPDX-License-Identifier: Apache-2.0
 *
 * The daemon around the core: who is who.  struct ctld belongs to the main
 * thread; the members marked "any" never change after start-up and may be read
 * by every thread. */
#ifndef SLURMCTLD_CTLD_H
#define SLURMCTLD_CTLD_H

#include <stdint.h>
#include <sys/types.h>

#include "auth/auth.h"
#include "conf/print.h"
#include "daemon/clock.h"
#include "daemon/pool.h"
#include "slurmctld/core/core.h"
#include "slurmctld/net/request.h"

struct journal;
struct agent;
struct views;
struct replier;
struct conns;
struct scripts;
struct stats;
struct http;
struct config_files;
struct filter;
struct commit_queue;
struct standby;
struct replicate;
struct lead;
struct lease;
struct dbd;
struct dbd_home;
struct ledger;
struct door;
struct last_answer;
struct programs;

/* What the command line said. */
struct ctld_options {
	const char *conf_path;
	const char *log_file;           /* -L */
	int verbose;                    /* -v count */
	int quiet;
	bool foreground;                /* -D */
	bool clean;                     /* -c */
	bool ignore_errors;             /* -i: leave out rows that cannot be read */
};

struct ctld;
struct commit;

/* How a room tells those above it (CONTRIBUTING.md, Rooms), all of whose functions it does not know.
 * ctld.c has those of the daemon, a test of a room its own. */
struct ctld_above {
	/* Any thread: find r->rpc; an error when the caller may not ask that. */
	enum err (*admit)(struct request *r);
	/* True: the caller's rights are not known yet, and done(arg) is called when they are, or soon. */
	bool (*introduce)(struct ctld *c, const struct caller *who, void (*done)(void *arg), void *arg);
	/* A decoded request, which is taken. */
	void (*serve)(struct ctld *c, struct request *r);
	/* A message on a connection that stays; bytes are taken. */
	void (*serve_persistent)(struct ctld *c, uint64_t conn, uint8_t *bytes, size_t len,
				 enum wire_version v);
	/* The first bytes of a connection, which are not read yet: true when they are no message of
	 * Slurm's, and the socket has been duplicated if somebody wants it. */
	bool (*take_other)(struct ctld *c, int fd, const struct wire_addr *peer,
			   const uint8_t *first, size_t len);
	/* The records of o are on disk: carry out its effects.  o is taken. */
	void (*carry_out)(struct ctld *c, struct commit *o);
	/* The accounting service has what the answer in o waited for.  o is taken. */
	void (*answer)(struct ctld *c, struct commit *o);
	/* Are requests answered here, by us or by handing them on to who has control?  *leader is then his
	 * place in the list, *why else what is missing. */
	bool (*answers)(const struct ctld *c, uint32_t *leader, struct err_text *why);
	/* True while we do not know whether we still have control: no connection is accepted.  May be NULL. */
	bool (*in_doubt)(struct ctld *c);
	/* These are described at ctld_lost and its neighbours below. */
	void (*lost)(struct ctld *c);
	void (*take_control)(struct ctld *c);
	void (*end)(struct ctld *c);
	enum err (*reconfigure)(struct ctld *c, struct err_text *why);
	enum err (*renew_nodes)(struct ctld *c, struct err_text *why);  /* after a change of the dynamic ones */
	void (*log_setup)(struct ctld *c);
};

struct ctld {
	const struct ctld_above *above; /* any */
	struct loop *loop;
	struct mailbox *home;
	struct pool *workers;           /* munge, decoding, packing for nodes */
	struct pool *slow;              /* what may hang: names, groups, files */
	struct pool *groups;            /* members of groups, for which a directory service may take minutes */
	struct auth *auth;              /* any */
	struct sack *sack;              /* with auth/slurm */
	struct auth *auth_global;       /* any: between clusters; may be the same */
	uid_t slurm_uid;                /* any */
	struct core *core;
	struct conf *conf;              /* one reference */
	struct conns *conns;
	struct replier *replier;
	struct journal *journal;
	struct lease *lease;            /* the right to write StateSaveLocation */
	struct standby *standby;        /* NULL: we are the only controller */
	struct replicate *replicate;    /* NULL: the state is this controller's alone (SlurmctldParameters) */
	struct lead *lead;              /* likewise */
	uint32_t index;                 /* in the list of SlurmctldHost */
	bool active;                    /* we have control: core and journal are there */
	bool again;                     /* after the end, begin anew in this process */
	bool dismissed;                 /* told to end, by signal or scontrol, which goes before again */
	struct conf *conf_at_start;
	bool lost;                      /* the lease: nothing may be written any more */
	struct dbd *dbd;                /* NULL: no accounting */
	struct dbd_home *dbd_home;      /* NULL: the accounting service is elsewhere */
	struct ledger *ledger;          /* NULL: no other controller keeps the same accounts */
	struct door *door;              /* likewise */
	struct last_answer *last_answers;   /* answers for when everything is written */
	struct agent *agent;
	struct views *views;
	struct stats *stats;
	struct http *http;              /* NULL: nobody has asked yet */
	struct programs *programs;
	struct joiners *joiners;        /* NULL: no node has asked to be added */
	struct jobcomp *jobcomp;        /* NULL: JobCompType has never needed it */
	struct calls *calls;            /* of burst_buffer.lua; NULL until we have control */
	struct pool *lua;               /* the one thread of job_submit.lua; NULL: there never was a script */
	struct filter *filter;          /* JobSubmitPlugins; NULL: none */
	uint32_t filter_calls;          /* work for the site's Lua scripts, which wait for their own children */
	struct scripts *scripts;        /* those just submitted */

	struct commit_queue *commits;            /* core steps on their way to durability */
	struct ctld_options opt;
	struct config_files *files;     /* for configless nodes and clients; NULL: not enabled */
	struct conf_runtime runtime;    /* what conf_to_wire needs of this machine */
	int64_t started;                /* when we took control */
	int log_level;                  /* setdebug; -1: as configured */
	uint64_t debug_flags;
	uint16_t sched_log_level;       /* site/sched_log.h */
	int sched_log_fd;               /* while that is not 0; -1: the file cannot be opened */
	bool log_is_open;
	bool up;
	bool ending;
	int64_t end_by;                 /* monotonic */
	struct watch end_timer;
	struct watch signals[6];
};


/* Start everything on an open listener; run until the end; fini. */
struct ctld *ctld_new(struct conf *conf, uint32_t index, const struct ctld_options *opt);
void ctld_run(struct ctld *c, void (*ready)(void *), void *arg);
void ctld_free(struct ctld *c);
/* Signals wait for the next ctld_run(); SIGTERM and SIGINT only with ends_too. */
void ctld_signals_hold(bool ends_too);
/* The lease is ours: read the state, begin to work. */
void ctld_take_control(struct ctld *c);
/* The lease was taken from us: end without writing. */
void ctld_lost(struct ctld *c);
/* Begin a clean end: no more requests, last records written. */
void ctld_end(struct ctld *c);
/* Re-read the configuration; *why says what is wrong with it. */
enum err ctld_reconfigure(struct ctld *c, struct err_text *why);
void ctld_log_setup(struct ctld *c);

#endif
