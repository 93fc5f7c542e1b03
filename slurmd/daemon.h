/* SPDX-License-Identifier: Apache-2.0
 *
 * The parts of slurmd and how they meet.  Everything here belongs to the loop
 * thread unless a comment says otherwise. */
#ifndef SLURMD_DAEMON_H
#define SLURMD_DAEMON_H

#include <event2/event.h>
#include <time.h>

#include "auth/cred.h"
#include "daemon/lanes.h"
#include "daemon/listener.h"
#include "daemon/pidfile.h"
#include "daemon/pool.h"
#include "slurmd/core/job.h"
#include "slurmd/site/options.h"
#include "slurmd/site/site.h"

struct req;
struct steps;
struct ctld;
struct children;
struct job_shell;
struct bcast;
struct registration;
struct device_checks;
struct node_energy;

/* Memory that is free is given back from these sizes on. */
#define DAEMON_TRIM_BYTES (64 * 1024)
#define DAEMON_MMAP_BYTES (128 * 1024)

struct daemon;
struct rpc;

/* How a room tells those above it (CONTRIBUTING.md, Rooms), all of whose functions it does not know. */
struct daemon_above {
	/* Who serves a message; NULL: nobody. */
	const struct rpc *(*find)(uint16_t type);
	/* register_send */
	void (*show_up)(struct daemon *d, uint32_t status, bool want_tres);
	void (*reconfigure)(struct daemon *d);
	void (*log_setup)(struct daemon *d);
	void (*stop)(struct daemon *d);
};

struct daemon {
	const struct daemon_above *above;       /* any thread */
	struct loop *loop;
	struct event_base *base;        /* the loop, as libevent knows it */
	struct mailbox *home;           /* what workers have finished */
	struct options opt;
	struct site *site;              /* the one in force; requests hold their own */
	struct hw hw;
	const char *stepd_file;         /* slurmstepd where it was when we started */
	struct pool *pool;              /* munge, step daemons, files */
	struct lanes *lanes;            /* the same, where a user can make it slow */
	struct lanes *files;            /* of sbcast: a file server that hangs must not hold up that user's epilogs */
	struct ctld *ctld;              /* calls to the controller, with threads of its own */
	struct registration *reg;
	char *tres;                     /* stepd_start.tres; NULL: the controller has not said */
	struct device_checks *checks;   /* NULL: gres.conf has none */
	struct node_energy *energy;
	struct event *overuse;          /* when jobs are weighed (job/overuse.c), */
	uint32_t weighing;              /* and how many have not been yet */
	struct children *children;      /* processes we started */
	struct steps *steps;            /* step daemons on this node */
	bool wiped;                     /* at the start all steps were dead, or the spool directory was new */
	struct node_jobs *jobs;
	struct job_shell *shell;        /* what effects of the jobs need */
	struct sack *sack;              /* with auth/slurm */
	struct cred_cache *creds;
	struct bcast *bcast;
	struct req *requests;
	uint32_t next_ref;
	uint32_t conn_count;
	struct listener listener;
	struct event *sig_ev[8];
	time_t started, last_ctld_msg, foreign_seen;
	int64_t boot_usec;              /* wall time of -b, or of a change of features without a reboot; 0: the machine's boot counts */
	unsigned mode_changes;          /* how often helpers have switched features without a reboot */
	int extra_verbose;              /* set by REQUEST_SET_DEBUG_LEVEL, or -1 */
	struct pidfile pid;
	uint32_t preps;                 /* prologs, epilogs and orders to reboot or switch off that run */
	bool was_busy;                  /* with them or with launches, when our end last looked */
	bool end_told;                  /* the daemon has registered as leaving */
	int64_t leave_by;               /* until when the end waits for them, by clock_mono_usec() */
	int64_t answer_by;              /* and for the last clients; 0 until the port begins to close */
	struct watch leave_timer;
	bool stopping, health_running;
	bool health_first;              /* the check of the start runs: the node neither registers nor takes requests */
};

/* Without a file here the controller is asked for the configuration.  *cache: where it lies then, else NULL. */
enum err daemon_conf_fetch(struct options *o, bool once, struct arena *mem, const char **cache);
/* Everything after the options.  Returns the exit code. */
int daemon_run(const struct options *o);
void daemon_stop(struct daemon *d);     /* leave the loop soon */
void daemon_reconfigure(struct daemon *d);
void daemon_log_setup(struct daemon *d);

/* net/conn.c: serve the node's port; listener_stop ends that. */
enum err conn_listen(struct daemon *d);

#endif
