/* SPDX-License-Identifier: Apache-2.0
 *
 * What the files of the service's thread share. */
#ifndef SLURMCTLD_DBD_DBD_I_H
#define SLURMCTLD_DBD_DBD_I_H

#include <pthread.h>

#include "slurmctld/dbd/accounts.h"
#include "slurmctld/dbd/adapt.h"
#include "slurmctld/dbd/dbd.h"
#include "slurmctld/dbd/dbd_conn.h"
#include "slurmctld/dbd/outbox.h"

#define MEET_MOST 64
#define DBD_BUNDLE 100                  /* records in one message */

/* Tells whether what the cluster has may be something else now. */
struct dbd_seen {
	int64_t parts, conf;            /* when they last changed */
	uint64_t nodes, cpus, memory_mb, gres;
};

struct dbd {
	struct ctld *ctld;
	struct external *external;
	struct watch look;
	int64_t looked;                 /* wall clock */
	struct dbd_seen seen;
	pthread_t thread;
	int wake;                       /* eventfd */
	pthread_mutex_t lock;
	/* under lock: */
	bool ending, again;
	bool telling;                   /* it waits for an answer that may need one of ours first */
	bool recording;                 /* the same, if a job has a new wckey */
	unsigned accounts_read_gen;
	int64_t read_next;              /* monotonic: the accounts are not read again before */
	bool urgent;                    /* ... unless somebody waits for it */
	struct met {
		char *name;
		uint32_t uid;
	} met[MEET_MOST];               /* they have come themselves */
	uint32_t met_count;
	unsigned accounts_gen;          /* counts what the service says has changed */
	char *nodes, *tres;
	unsigned tres_gen;
	struct conf *conf;              /* the thread's own reference */
	/* the thread's: */
	unsigned tres_sent;
	bool nodes_told;                /* the service has been told the nodes' states since the last answer that may be lost */
	int64_t read_usec;              /* what reading the accounts took last */
	enum wire_version version;
	bool complained;
	bool inside, considered;        /* the service is in this process, or shall not be */
	bool away;                      /* it is, though slurm.conf has it on another machine */
	struct dbd_home *home;          /* the same, where several controllers keep the accounts */
	bool accounts_before;           /* the journal had some */
	struct dbd_names names;
	struct uids uids;
	struct outbox_record *sending;  /* taken, not acknowledged yet; in order */
	unsigned refused;               /* how often the first of them was */
	int64_t refused_since;          /* monotonic: since when a database that can be written refuses that record */
	int64_t impatient_until;        /* monotonic: until then no record waits for room in the database */
	unsigned old_jobs_failures;     /* how often in a row the service has not told its unfinished jobs */
	unsigned number_failures;       /* how often in a row it has not answered dbd_ask_number() */
	struct outbox *box;
	int64_t begun;                  /* monotonic */
	int64_t refreshed;              /* the main thread's: when it last had the accounts read unasked */
	_Atomic bool missed;            /* the last try has not reached AccountingStorageHost */
	bool missed_told;               /* the main thread's: as triggers know it */
	struct change *changes;         /* main thread: who waits for the accounts to be read again */
};

/* Something changed in the service's database; it waits for our word that we know. */
struct change {
	unsigned gen;
	int64_t until;                  /* monotonic */
	void (*done)(void *arg);
	void *arg;
	struct change *next;
};

/* Until the main thread wants something, the connection (fd, -1: none) says something, or so many
 * seconds have passed (-1: without end).  True: the connection did. */
bool dbd_wait(struct dbd *d, int fd, int sec);
/* Learn the numbers that the service has for resources. */
enum err dbd_load_tres(struct dbd *d, struct dbd_conn *k, struct err_text *why);
/* Learn the numbers that the service gave to unfinished jobs before it was upgraded. */
enum err dbd_load_old_jobs(struct dbd *d, struct dbd_conn *k, struct err_text *why);
/* Sets job->db_index to the service's number for that record, 0 if it has none or never answers.  *code is the service's refusal, or 0. */
enum err dbd_ask_number(struct dbd *d, struct dbd_conn *k, struct dbd_old_job *job, uint32_t *code, struct err_text *why);
/* Send the first records of d->sending; those that were acknowledged are taken out of it. */
enum err dbd_send(struct dbd *d, struct dbd_conn *k, struct err_text *why);

#endif
