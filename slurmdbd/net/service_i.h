/* SPDX-License-Identifier: Apache-2.0
 *
 * What the files of the service share. */
#ifndef SLURMDBD_SERVICE_I_H
#define SLURMDBD_SERVICE_I_H

#include <pthread.h>

#include "slurmdbd/net/service.h"
#include "slurmdbd/store/db.h"
#include "wire/proto/dbd_rec.h"
#include "wire/types.h"

#define READERS_KEPT 8
#define READERS_MOST 12 /* for users, half of them for one, and for root: each takes two megabytes */
#define READERS_WIDE 6  /* for lists of jobs, beside them */
#define LONG_OWN 4      /* answers in files that a user has not taken yet */
#define STAT_TYPES 128
#define STAT_USERS 64
#define STAT_ROLLS 64   /* the whole, and so many clusters less one */

/* Requests of one type, or of one user, since the start. */
struct service_stat {
	uint32_t id, count;
	uint64_t usec;
};

/* How long adding up usage took. */
struct service_rolls {
	int64_t cl;                     /* 0: all clusters together, by the service's clock and for
					 * users; else one cluster's hours, days and months */
	struct slurmdb_rollup_stat of[3];
};

struct session;
struct service {
	const struct service_above *above;
	const struct settings *_Atomic set;
	struct auth *auth;
	int listen_fd;
	int end_fd;                     /* eventfd: the service ends */
	int asked_fd;                   /* eventfd: a client wants it to */
	pthread_t accept_thread, clock_thread;
	int64_t started;
	int64_t purged_at;                      /* the clock thread's: its last purge, */
	const struct settings *purged_by;       /* and by which settings; NULL: it failed */

	pthread_mutex_t lock;
	pthread_cond_t changed;
	/* under lock: */
	bool ending;
	struct session *sessions;       /* all, by session->next */
	uint32_t session_count;
	struct db *reader[READERS_KEPT];
	uint32_t readers;               /* kept */
	struct session *writer;         /* who may write now */
	uint32_t writers_waiting;
	uint64_t writer_next, writer_turn; /* numbers of those who wait, in order */
	struct service_stat type[STAT_TYPES], user[STAT_USERS];
	struct service_rolls rolls[STAT_ROLLS]; /* the first is the whole; count 0 and cl 0: the end */

	struct db *write_db;            /* the writer's */
};

/* A handle for reading, from those kept or new; NULL: no database (logged).  Who is
 * no controller waits until few others have one.  k: whose; NULL: the service's own. */
struct db *service_reader_take(struct service *s, struct session *k);
void service_reader_give(struct service *s, struct db *db, struct session *k);
/* An answer to k has become so long that it takes room on the disk; false: too many of this
 * user's do.  It ends when it has been sent. */
bool service_long_begin(struct service *s, struct session *k);
void service_long_end(struct service *s, struct session *k);

/* k has proved who it is.  False: an ordinary user, and there are enough of them. */
bool service_session_known(struct service *s, struct session *k);

/* Wait until k may write; false when the service ends. */
bool service_writer_take(struct service *s, struct session *k);
void service_writer_give(struct service *s, struct session *k);
/* Let those who wait write before k goes on; false when the service ends. */
bool service_writer_turn(struct service *s, struct session *k);
/* Does somebody else want to write?  The one who holds the right and waits for his
 * client then gives it up. */
bool service_writer_wanted(struct service *s);

/* Count a request for sacctmgr show stats. */
void service_count(struct service *s, uint16_t type, uid_t uid, uint64_t usec);
/* The same of adding up usage; 0 microseconds: it was not done. */
void service_count_rolls(struct service *s, int64_t cl, const uint64_t usec[3]);

#endif
