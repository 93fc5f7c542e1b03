/* SPDX-License-Identifier: Apache-2.0
 *
 * See session.h. */
#include "slurmdbd/net/session.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include "auth/rpc.h"
#include "slurmdbd/net/spool.h"
#include "wire/base/log.h"
#include "wire/base/people.h"
#include "wire/proto/misc.h"

#define PERSIST_DBD 1
#define RC_USER_CASE 0x0008
#define RC_RESOURCE_CASE 0x0080
#define ACTIVE_MS 200 /* who says nothing for so long is asking his user */
#define SEND_MS 60000           /* without taking anything */
#define SEND_LEAST 20           /* bytes a millisecond that a client takes in all */
/* Before we know who it is; from a user; what he changes and does not commit. */
#define FIRST_MOST (256u << 10)
#define REQUEST_MOST (4u << 20)
#define KEPT_MOST (32u << 20)

bool session_is_slurm(const struct session *k)
{
	return k->uid == 0 || k->uid == k->svc->set->slurm_uid;
}

/* ---- transactions ------------------------------------------------------ */

/* Has the client gone, or is the service to end?  Then nobody waits for an answer. */
static bool session_vain(void *arg)
{
	const struct session *k = arg;
	struct pollfd p[2] = { { .fd = k->fd, .events = POLLRDHUP },
			       { .fd = k->svc->end_fd, .events = POLLIN } };

	return poll(p, 2, 0) > 0;
}

struct db *session_db(struct session *k)
{
	if (k->writing)
		return k->svc->write_db;
	if (!k->reader) {
		k->reader = service_reader_take(k->svc, k);
		if (k->reader)
			db_watch(k->reader, session_vain, k);
	}
	return k->reader;
}

/* There are few handles, and whoever waits for something needs none. */
static void session_reader_give(struct session *k)
{
	if (!k->reader)
		return;
	db_watch(k->reader, NULL, NULL);
	service_reader_give(k->svc, k->reader, k);
	k->reader = NULL;
}

bool session_write(struct session *k)
{
	if (k->writing)
		return true;
	session_reader_give(k);
	if (!service_writer_take(k->svc, k))
		return false;
	if (db_begin(k->svc->write_db)) {
		service_writer_give(k->svc, k);
		return false;
	}
	k->writing = true;
	return true;
}

static void requests_forget(struct session *k)
{
	k->requests = 0;
	k->kept_bytes = 0;
	arena_reset(&k->kept);
}

/* Out of the database, not out of mind. */
static void session_yield(struct session *k)
{
	if (!k->writing)
		return;
	db_rollback(k->svc->write_db);
	k->writing = false;
	changes_clear(&k->changes);
	service_writer_give(k->svc, k);
}

void session_rollback(struct session *k)
{
	session_yield(k);
	requests_forget(k);
}

enum err session_commit(struct session *k)
{
	struct changes told = k->changes;
	enum err e;

	requests_forget(k);
	if (!k->writing)
		return E_OK;
	e = db_commit(k->svc->write_db);
	if (e) {
		session_yield(k);
		return e;
	}
	k->writing = false;
	k->changes = (struct changes){ 0 };
	service_writer_give(k->svc, k);
	changes_push(k->svc, &told);
	changes_clear(&told);
	return E_OK;
}

/* ---- the first message ------------------------------------------------- */

static int64_t clock_ms(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return t.tv_sec * 1000 + t.tv_nsec / 1000000;
}

/* Until the client takes more of an answer.  Others need not wait for him. */
static bool session_takes(void *arg)
{
	struct session *k = arg;
	struct pollfd p[2] = { { .fd = k->fd, .events = POLLOUT },
			       { .fd = k->svc->end_fd, .events = POLLIN } };

	for (int64_t now = clock_ms(), end = now + SEND_MS; now < end; now = clock_ms()) {
		int got = poll(p, 2, now > k->send_end ? 0 : ACTIVE_MS);

		if ((got < 0 && errno != EINTR) || p[1].revents || now > k->send_end)
			return false;
		if (got > 0)
			return true;
		if (k->writing && service_writer_wanted(k->svc))
			session_yield(k);
	}
	return false;
}

static void session_answer(struct session *k, struct spool *s)
{
	enum err e;

	k->send_end = clock_ms() + SEND_MS + (int64_t)(spool_len(s) / SEND_LEAST);
	e = spool_send(s, k->fd, session_takes, k);
	if (e)
		log_info("an answer of %llu bytes to uid %u at %s is lost: %s",
			 (unsigned long long)spool_len(s), (unsigned)k->uid, k->peer, err_str(e));
}

static void rc_answer(struct session *k, uint32_t rc, const char *comment, uint16_t info)
{
	struct slurm_persist_rc_msg m;
	struct spool s = { 0 };
	const char *p = k->svc->set->parameters;

	wire_init(&slurm_persist_rc_msg_desc, &m);
	m.rc = rc;
	m.comment = comment;
	m.ret_info = info;
	if (p && strcasestr(p, "PreserveCaseAll"))
		m.flags |= RC_USER_CASE | RC_RESOURCE_CASE;
	if (p && strcasestr(p, "PreserveCaseUser"))
		m.flags |= RC_USER_CASE;
	if (p && strcasestr(p, "PreserveCaseResource"))
		m.flags |= RC_RESOURCE_CASE;
	wire_dbd_welcome(&s.end, &m, k->version, !k->handed);
	session_answer(k, &s);
	spool_fini(&s);
}

static char *user_name(uid_t uid)
{
	char *name = people_user_name(uid);

	return name ? name : mem_printf("%u", (unsigned)uid);
}

/* Who is it, and which release does he speak? */
static bool session_init(struct session *k, uint8_t *bytes, size_t len, struct arena *mem)
{
	struct err_text why = { "" }, lines = { "" };
	const struct slurm_persist_init_req_msg *m;
	struct auth_identity id;
	struct wire_frame f = { 0 };
	const struct wire_type *t;
	void *body = NULL;
	enum err e;

	k->version = WIRE_VERSION_OLDEST;
	/* the type stands in front of the header */
	if (len < 2 || (bytes[0] << 8 | bytes[1]) != REQUEST_PERSIST_INIT)
		return false;
	e = wire_frame_parse(bytes + 2, len - 2, mem, &f);
	if (e == E_PROTOCOL_VERSION_ERROR) {
		log_error("%s speaks a release that we do not (%u)", k->peer, f.version_number);
		rc_answer(k, E_PROTOCOL_VERSION_ERROR, err_str(E_PROTOCOL_VERSION_ERROR), 0);
		return false;
	}
	if (e)
		return false;
	k->version = f.header.version;
	e = auth_verify(k->svc->auth, &f, &id, &why, &lines);
	if (e) {
		auth_refusal_log(&f, k->peer, e, &why, &lines);
		rc_answer(k, E_PROTOCOL_AUTHENTICATION_ERROR,
			  err_str(E_PROTOCOL_AUTHENTICATION_ERROR), 0);
		return false;
	}
	if (wire_body_unpack(&f, mem, &t, &body) || t->number != REQUEST_PERSIST_INIT)
		return false;
	m = body;
	/* "sacctmgr ping" says no kind of connection */
	if (!wire_version_find(m->version, &k->version)) {
		rc_answer(k, E_PROTOCOL_VERSION_ERROR, err_str(E_PROTOCOL_VERSION_ERROR),
			  m->version);
		return false;
	}
	k->uid = id.uid;
	if (!service_session_known(k->svc, k)) {
		log_error("a connection of uid %u from %s is refused: there are too many of users",
			  (unsigned)k->uid, k->peer);
		rc_answer(k, EAGAIN, "too many connections of users", m->version);
		return false;
	}
	k->user = user_name(id.uid);
	k->cluster = mem_strdup(m->cluster_name);
	log_debug("REQUEST_PERSIST_INIT: CLUSTER:%s VERSION:%u UID:%u IP:%s", k->cluster,
		  m->version, (unsigned)k->uid, k->peer);
	rc_answer(k, 0, NULL, m->version);
	return true;
}

/* ---- the others -------------------------------------------------------- */

/* Until the client says something.  False: the service ends. */
static bool session_wait(struct session *k)
{
	struct pollfd p[3] = { { .fd = k->fd, .events = POLLIN },
			       { .fd = k->svc->end_fd, .events = POLLIN },
			       { .fd = k->wake_fd, .events = POLLIN } };
	uint64_t n;

	for (;;) {
		bool wanted = k->writing && service_writer_wanted(k->svc);
		int got = poll(p, k->writing && !wanted ? 3 : 2, wanted ? ACTIVE_MS : -1);

		if (got < 0 && errno != EINTR)
			return false;
		if (p[1].revents)
			return false;
		if (p[0].revents)
			return true;
		if (p[2].revents && read(k->wake_fd, &n, sizeof n) < 0 && errno != EAGAIN)
			log_error("eventfd: %m");
		if (!got && wanted)
			session_yield(k);
	}
}

/* What was changed before others were let in, once more. */
static bool requests_again(struct session *k)
{
	if (k->writing || !k->requests)
		return true;
	if (!session_write(k))
		return false;
	for (uint32_t i = 0; i < k->requests; i++) {
		struct spool s = { 0 };
		struct arena mem = { 0 };

		k->svc->above->serve(k, k->request[i].p, k->request[i].len, &mem, &s, true);
		spool_fini(&s);
		arena_fini(&mem);
	}
	return true;
}

/* False: more than anybody needs who commits now and then. */
static bool request_keep(struct session *k, const uint8_t *bytes, size_t len)
{
	k->kept_bytes += len + sizeof *k->request;
	if (k->kept_bytes > KEPT_MOST && !session_is_slurm(k)) {
		log_error("uid %u from %s changes too much without a commit: the connection ends",
			  (unsigned)k->uid, k->peer);
		return false;
	}
	if (k->requests == k->request_cap) {
		k->request_cap = k->request_cap ? k->request_cap * 2 : 8;
		k->request = mem_realloc(k->request, k->request_cap * sizeof *k->request);
	}
	k->request[k->requests++] = (struct wire_mem){
		memcpy(arena_alloc(&k->kept, len + 1), bytes, len), (uint32_t)len
	};
	return true;
}

/* Half a message may stay half for long: is all of it here soon?  Only a session that
 * changes something has to know. */
static bool message_is_whole(int fd)
{
	uint8_t b[4];
	int have = 0;

	for (int ms = 0; ms < ACTIVE_MS; ms += 10) {
		ssize_t n = recv(fd, b, sizeof b, MSG_PEEK | MSG_DONTWAIT);

		if (!n || (n < 0 && errno != EAGAIN))
			return true; /* it ends, which is soon told */
		if (n == 4 && !ioctl(fd, FIONREAD, &have) &&
		    (uint64_t)have >= 4 + ((uint64_t)b[0] << 24 | (uint64_t)b[1] << 16 |
					   (uint64_t)b[2] << 8 | b[3]))
			return true;
		usleep(10000);
	}
	return false;
}

static void session_serve(struct session *k)
{
	struct arena mem = { 0 };
	bool go_on = true;

	while (go_on && session_wait(k)) {
		struct spool s = { 0 };
		enum rpc_after after;
		uint8_t *bytes;
		size_t len;

		if (k->writing && !message_is_whole(k->fd))
			session_yield(k);
		if (rpc_recv_most(k->fd, &mem, &bytes, &len,
				  session_is_slurm(k) ? WIRE_FRAME_MAX_UNAUTH : REQUEST_MOST,
				  SEND_MS))
			break;
		if (!requests_again(k))
			break;
		after = k->svc->above->serve(k, bytes, len, &mem, &s, false);
		session_reader_give(k);
		go_on = after != AFTER_CLOSE &&
			(after != AFTER_KEEP || request_keep(k, bytes, len));
		if (spool_len(&s))
			session_answer(k, &s);
		spool_fini(&s);
		if (k->lengthy)
			service_long_end(k->svc, k);
		arena_reset(&mem);
	}
	arena_fini(&mem);
}

/* A controller may register again while its old connection waits for the right to write.  That connection
 * therefore looks only afterwards whether it is still the controller's. */
static void session_controller_gone(struct session *k)
{
	bool told;

	if (!k->ctld_port || !service_writer_take(k->svc, k))
		return;
	pthread_mutex_lock(&k->svc->lock);
	told = k->told;
	k->told = false;
	pthread_mutex_unlock(&k->svc->lock);
	if (told)
		k->svc->above->ctld_gone(k);
	service_writer_give(k->svc, k);
}

void *session_main(void *arg)
{
	struct session *k = arg;
	struct arena mem = { 0 };
	struct service *s = k->svc;
	struct pollfd p[2] = { { .fd = k->fd, .events = POLLIN },
			       { .fd = s->end_fd, .events = POLLIN } };
	uint8_t *bytes;
	size_t len;
	bool known = false;

	/* who connects and says nothing (a test of the port) costs a thread for a while */
	if (poll(p, 2, (int)s->set->message_timeout * 1000) > 0 && !p[1].revents &&
	    !rpc_recv_most(k->fd, &mem, &bytes, &len, FIRST_MOST,
			   (int)s->set->message_timeout * 1000))
		known = session_init(k, bytes, len, &mem);
	arena_fini(&mem);
	if (known)
		session_serve(k);
	session_rollback(k);
	session_controller_gone(k);
	session_reader_give(k);
	pthread_mutex_lock(&s->lock);
	close(k->fd);
	k->over = true;
	pthread_mutex_unlock(&s->lock);
	return NULL;
}
