/* SPDX-License-Identifier: Apache-2.0
 *
 * See service.h: the listener, the threads, and who may use which handle. */
#include "slurmdbd/net/service_i.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include "auth/rpc.h"
#include "daemon/listen.h"
#include "slurmdbd/net/session.h"
#include "slurmdbd/store/changes.h"
#include "wire/addr.h"
#include "wire/base/log.h"

/* Each is a thread.  Controllers find a place whatever others do. */
#define SESSIONS_MAX 1000
#define STRANGERS_MAX 300               /* who have not said yet who they are */
#define USERS_MAX 500                   /* neither root nor SlurmUser */
#define USER_MAX 100                    /* of one of them */
#define STACK_BYTES (512 * 1024)

/* ---- handles ----------------------------------------------------------- */

/* Under the lock.  May he have one more?  Users wait for users, what root runs for what he
 * runs, and a controller for nobody; who asks for one job does not wait for those who want
 * all of a month. */
static bool reader_allowed(const struct service *s, const struct session *k)
{
	uint32_t own = 0, all = 0, most = k->wide ? READERS_WIDE : READERS_MOST;
	bool slurm = session_is_slurm(k);

	for (const struct session *o = s->sessions; o; o = o->next)
		if (o->reading && !o->ctld_port && o->wide == k->wide &&
		    session_is_slurm(o) == slurm) {
			all++;
			own += o->uid == k->uid;
		}
	return k->ctld_port || (all < most && (slurm || own < most / 2));
}

struct db *service_reader_take(struct service *s, struct session *k)
{
	struct err_text why = { "" };
	struct db *db = NULL;

	pthread_mutex_lock(&s->lock);
	while (k && !reader_allowed(s, k) && !s->ending)
		pthread_cond_wait(&s->changed, &s->lock);
	if (k)
		k->reading = true;
	if (s->readers)
		db = s->reader[--s->readers];
	pthread_mutex_unlock(&s->lock);
	if (!db) {
		db = db_open(s->set->database, false, &why);
		if (!db)
			log_error("%s", why.text);
	}
	if (!db)
		service_reader_give(s, NULL, k);
	return db;
}

void service_reader_give(struct service *s, struct db *db, struct session *k)
{
	pthread_mutex_lock(&s->lock);
	if (k) {
		k->reading = false;
		pthread_cond_broadcast(&s->changed);
	}
	if (db && s->readers < READERS_KEPT) {
		s->reader[s->readers++] = db;
		db = NULL;
	}
	pthread_mutex_unlock(&s->lock);
	db_close(db);
}

bool service_long_begin(struct service *s, struct session *k)
{
	uint32_t own = 0;

	pthread_mutex_lock(&s->lock);
	for (struct session *o = s->sessions; o; o = o->next)
		own += o->lengthy && o != k && o->uid == k->uid;
	k->lengthy = session_is_slurm(k) || own < LONG_OWN;
	pthread_mutex_unlock(&s->lock);
	return k->lengthy;
}

void service_long_end(struct service *s, struct session *k)
{
	pthread_mutex_lock(&s->lock);
	k->lengthy = false;
	pthread_mutex_unlock(&s->lock);
}

static void eventfd_raise(int fd)
{
	uint64_t one = 1;

	if (write(fd, &one, sizeof one) < 0 && errno != EAGAIN)
		log_error("eventfd: %m");
}

bool service_writer_take(struct service *s, struct session *k)
{
	uint64_t number;
	bool got;

	pthread_mutex_lock(&s->lock);
	number = s->writer == k ? s->writer_turn : s->writer_next++;
	s->writers_waiting++;
	while (s->writer != k && (s->writer || s->writer_turn != number) && !s->ending) {
		if (s->writer && s->writer->wake_fd >= 0)
			eventfd_raise(s->writer->wake_fd);
		pthread_cond_wait(&s->changed, &s->lock);
	}
	s->writers_waiting--;
	got = !s->ending;
	if (got && s->writer != k)
		s->writer_turn++;
	if (got)
		s->writer = k;
	pthread_mutex_unlock(&s->lock);
	return got;
}

void service_writer_give(struct service *s, struct session *k)
{
	pthread_mutex_lock(&s->lock);
	if (s->writer == k)
		s->writer = NULL;
	pthread_cond_broadcast(&s->changed);
	pthread_mutex_unlock(&s->lock);
}

bool service_writer_turn(struct service *s, struct session *k)
{
	service_writer_give(s, k);
	return service_writer_take(s, k);
}

bool service_writer_wanted(struct service *s)
{
	bool yes;

	pthread_mutex_lock(&s->lock);
	yes = s->writers_waiting;
	pthread_mutex_unlock(&s->lock);
	return yes;
}

static void stat_count(struct service_stat *v, int max, uint32_t id, uint64_t usec)
{
	for (int i = 0; i < max; i++)
		if (!v[i].count || v[i].id == id) {
			v[i].id = id;
			v[i].count++;
			v[i].usec += usec;
			return;
		}
}

void service_count(struct service *s, uint16_t type, uid_t uid, uint64_t usec)
{
	pthread_mutex_lock(&s->lock);
	stat_count(s->type, STAT_TYPES, type, usec);
	stat_count(s->user, STAT_USERS, uid, usec);
	pthread_mutex_unlock(&s->lock);
}

void service_count_rolls(struct service *s, int64_t cl, const uint64_t usec[3])
{
	int k = cl != 0;

	pthread_mutex_lock(&s->lock);
	while (cl && k < STAT_ROLLS && s->rolls[k].cl && s->rolls[k].cl != cl)
		k++;
	for (int i = 0; k < STAT_ROLLS && i < 3; i++) {
		struct slurmdb_rollup_stat *r = &s->rolls[k].of[i];

		if (!usec[i])
			continue;
		s->rolls[k].cl = cl;
		r->count++;
		r->timestamp = time(NULL);
		r->time_last = usec[i];
		r->time_total += usec[i];
		if (usec[i] > r->time_max)
			r->time_max = usec[i];
	}
	pthread_mutex_unlock(&s->lock);
}

/* ---- connections ------------------------------------------------------- */

static void session_free(struct session *k)
{
	close(k->wake_fd);
	changes_clear(&k->changes);
	arena_fini(&k->kept);
	free(k->request);
	free(k->user);
	free(k->cluster);
	free(k);
}

/* Threads that are done: join them.  all: and those that are not yet, which read nothing
 * any more; what they were about to say is still sent. */
static void sessions_reap(struct service *s, bool all)
{
	struct session **p, *k;

	pthread_mutex_lock(&s->lock);
	for (k = all ? s->sessions : NULL; k; k = k->next)
		if (!k->over)
			shutdown(k->fd, SHUT_RD);
	for (p = &s->sessions; (k = *p);) {
		if (!k->over && !all) {
			p = &k->next;
			continue;
		}
		*p = k->next;
		s->session_count--;
		pthread_mutex_unlock(&s->lock);
		pthread_join(k->thread, NULL);
		session_free(k);
		pthread_mutex_lock(&s->lock);
		if (all || *p != k) /* the list may have changed */
			p = &s->sessions;
	}
	pthread_mutex_unlock(&s->lock);
}

/* Under the lock.  Beyond so many the stranger that has been silent longest makes room. */
static void strangers_thin(struct service *s)
{
	struct session *oldest = NULL;
	uint32_t n = 0;

	for (struct session *k = s->sessions; k; k = k->next)
		if (!k->known && !k->over && !k->dropped) {
			oldest = k;     /* new ones are put in front */
			n++;
		}
	if (n < STRANGERS_MAX)
		return;
	oldest->dropped = true;
	shutdown(oldest->fd, SHUT_RDWR);
}

bool service_session_known(struct service *s, struct session *k)
{
	uint32_t own = 0, all = 0;

	pthread_mutex_lock(&s->lock);
	for (struct session *o = s->sessions; o; o = o->next)
		if (o->known && !o->over && !session_is_slurm(o)) {
			all++;
			own += o->uid == k->uid;
		}
	k->known = session_is_slurm(k) || (own < USER_MAX && all < USERS_MAX);
	pthread_mutex_unlock(&s->lock);
	return k->known;
}

static void session_start(struct service *s, int fd, const struct wire_addr *peer, bool handed)
{
	struct session *k = mem_zalloc(sizeof *k);
	pthread_attr_t attr;
	int on = 1, e;

	k->svc = s;
	k->fd = fd;
	k->handed = handed;
	k->wake_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	wire_addr_ip(peer, k->peer);
	setsockopt(fd, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof on);
	pthread_attr_init(&attr);
	pthread_attr_setstacksize(&attr, STACK_BYTES);
	pthread_mutex_lock(&s->lock);
	strangers_thin(s);
	e = s->session_count >= SESSIONS_MAX ? EAGAIN
					     : pthread_create(&k->thread, &attr, session_main, k);
	if (!e) {
		k->next = s->sessions;
		s->sessions = k;
		s->session_count++;
	}
	pthread_mutex_unlock(&s->lock);
	pthread_attr_destroy(&attr);
	if (e) {
		log_error("a connection from %s is refused: %s", k->peer, strerror(e));
		close(fd);
		session_free(k);
	}
}

void service_take(struct service *s, int fd, const struct wire_addr *peer)
{
	session_start(s, fd, peer, true);
}

static void *accept_main(void *arg)
{
	struct service *s = arg;
	struct pollfd p[2] = { { .fd = s->listen_fd, .events = POLLIN },
			       { .fd = s->end_fd, .events = POLLIN } };

	while (!p[1].revents) {
		struct wire_addr peer;
		int fd;

		if (poll(p, 2, 2000) <= 0) {
			sessions_reap(s, false);
			continue;
		}
		if (!p[0].revents)
			continue;
		fd = listen_accept(s->listen_fd, &peer);
		if (fd >= 0) {
			session_start(s, fd, &peer, false);
		} else if (errno == EMFILE || errno == ENFILE) {
			log_error("accept: %m");
			usleep(100000);
		}
		sessions_reap(s, false);
	}
	return NULL;
}

/* On IPv6 as well, where this host has it. */
static int port_open(const struct settings *set, struct err_text *why)
{
	bool own = !set->controller && set->comm_params && strcasestr(set->comm_params, "NoInAddrAny");
	int fd = own ? listen_open_own((uint16_t)set->dbd_port, rpc_family()) : listen_open((uint16_t)set->dbd_port, true);

	if (fd < 0 && errno == EAFNOSUPPORT && !own)
		fd = listen_open((uint16_t)set->dbd_port, false);
	if (fd < 0)
		err_set(why, E_COMMUNICATIONS_CONNECTION_ERROR, "cannot listen on port %u: %m",
			set->dbd_port);
	return fd;
}

static struct db *database_open(const struct settings *set, struct err_text *why)
{
	struct db *db = db_open(set->database, true, why);

	if (db && set->log) {
		db_relax(db);
		changes_log(db, set->log);
	} else if (db && db_alone(db)) {
		err_set(why, E_FAIL, "%s cannot be written: the log says why", set->database);
		db_close(db);
		db = NULL;
	}
	return db;
}

/* ---- start and end ----------------------------------------------------- */

enum err service_reread(struct service *s)
{
	return s->above->reread(&s->set);
}

int service_end_fd(struct service *s)
{
	return s->asked_fd;
}

struct service *service_open(const struct settings *set, struct auth *auth,
			     const struct service_above *above, enum err *code,
			     struct err_text *why)
{
	struct service *s = mem_zalloc(sizeof *s);
	int e;

	s->above = above;
	s->set = set;
	s->auth = auth;
	s->started = time(NULL);
	s->end_fd = eventfd(0, EFD_CLOEXEC);
	s->asked_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	pthread_mutex_init(&s->lock, NULL);
	pthread_cond_init(&s->changed, NULL);
	s->listen_fd = set->dbd_port ? port_open(set, why) : -1;
	if (code)
		*code = set->dbd_port && s->listen_fd < 0 ? E_COMMUNICATIONS_CONNECTION_ERROR : E_FAIL;
	if (!set->dbd_port || s->listen_fd >= 0)
		s->write_db = database_open(set, why);
	if (!s->write_db) {
		if (s->listen_fd >= 0)
			close(s->listen_fd);
		close(s->end_fd);
		close(s->asked_fd);
		free(s);
		return NULL;
	}
	e = pthread_create(&s->accept_thread, NULL, accept_main, s);
	if (!e)
		e = pthread_create(&s->clock_thread, NULL, above->clock, s);
	if (e)
		log_fatal("cannot start a thread: %s", strerror(e));
	if (set->dbd_port)
		log_info("accounting: serving %s on port %u", set->database, set->dbd_port);
	else
		log_info("accounting: serving %s", set->database);
	return s;
}

void service_stop(struct service *s)
{
	if (!s)
		return;
	pthread_mutex_lock(&s->lock);
	s->ending = true;
	pthread_cond_broadcast(&s->changed);
	pthread_mutex_unlock(&s->lock);
	eventfd_raise(s->end_fd);
	pthread_join(s->accept_thread, NULL);
	pthread_join(s->clock_thread, NULL);
	sessions_reap(s, true);
	if (s->listen_fd >= 0)
		close(s->listen_fd);
	close(s->end_fd);
	close(s->asked_fd);
	while (s->readers)
		db_close(s->reader[--s->readers]);
	db_close(s->write_db);
	pthread_mutex_destroy(&s->lock);
	pthread_cond_destroy(&s->changed);
	free(s);
}
