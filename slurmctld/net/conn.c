/* SPDX-License-Identifier: Apache-2.0
 *
 * A connection carries one request and one answer.  Until a frame is complete
 * a peer costs a small record, what it has sent so far (allocated as it
 * arrives, never as it announces) and MessageTimeout seconds. */
#include "slurmctld/net/conn.h"

#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stddef.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include "auth/rpc.h"
#include "conf/names.h"
#include "conf/suboptions.h"
#include "daemon/arrival.h"
#include "daemon/listener.h"
#include "slurmctld/net/replier.h"
#include "wire/base/log.h"
#include "wire/proto/misc.h"

#define LINGER_SEC 2
/* Memory for messages that are not complete. */
#define ARRIVING_BYTES ((size_t)1 << 30)
#define DEFER_SEC 1             /* a connection without a word is accepted after */
#define CONN_LOOK 6              /* first bytes that tell what is spoken */
#define BIG_ANSWER 65536        /* larger ones are written by the replier */

enum conn_state { CS_READING, CS_BUSY, CS_WRITING, CS_LINGER };

struct conn {
	uint64_t id;
	int fd;
	enum conn_state state;
	struct watch watch;
	struct ctld *ctld;
	struct wire_addr peer;
	int64_t deadline;               /* of reading or lingering, monotonic */
	struct arrival arrival;
	/* for the answer: */
	bool persistent;                /* more requests follow; see conn_persist */
	bool stands_for;                /* one more follows, of somebody else; see conn_stand_for */
	struct repeat asked;
	bool identified, authentic, global;
	enum wire_version version;
	uint16_t type;
	uid_t uid;
	uint8_t hash_type;
	uint32_t plugin;
	struct answer *answer;
	size_t sent;
};

struct conns {
	struct ctld *ctld;
	struct conn **slot;
	uint32_t *generation, *free_slot;
	uint32_t slots, free_count, open, persistent;
	struct arrivals arriving;
	struct listener *listener;      /* one for each port */
	unsigned listeners;
	bool (*take)(void *arg, uint64_t conn, const struct wire_addr *peer, uint8_t *bytes,
		     size_t len);       /* NULL: every request is served here */
	void *take_arg;
};

/* ---- records ----------------------------------------------------------- */

static struct conn *conn_find(struct ctld *c, uint64_t id)
{
	uint32_t i = (uint32_t)id;
	struct conns *s = c->conns;

	return i < s->slots && s->slot[i] && s->slot[i]->id == id ? s->slot[i] : NULL;
}

static uint32_t slot_take(struct conns *s)
{
	uint32_t old = s->slots;

	if (!s->free_count) {
		s->slots = old ? old * 2 : 64;
		s->slot = mem_realloc(s->slot, s->slots * sizeof *s->slot);
		s->generation = mem_realloc(s->generation, s->slots * sizeof *s->generation);
		s->free_slot = mem_realloc(s->free_slot, s->slots * sizeof *s->free_slot);
		for (uint32_t i = s->slots; i-- > old;) {
			s->slot[i] = NULL;
			s->generation[i] = 0;
			s->free_slot[s->free_count++] = i;
		}
	}
	return s->free_slot[--s->free_count];
}

static void conn_detach(struct conn *k)
{
	struct conns *s = k->ctld->conns;
	uint32_t i = (uint32_t)k->id;

	watch_stop(&k->watch);
	s->slot[i] = NULL;
	s->free_slot[s->free_count++] = i;
	s->open--;
	s->persistent -= k->persistent;
	arrival_end(&k->arrival);
	answer_free(k->answer);
	free(k);
}

static void conn_end(struct conn *k)
{
	close(k->fd);
	conn_detach(k);
}

static void wait_for(struct conn *k, short what, int sec)
{
	watch_wait(&k->watch, what, sec * INT64_C(1000000));
}

static int message_timeout(struct ctld *c)
{
	return c->conf->messagetimeout ? c->conf->messagetimeout : 10;
}

/* ---- reading ----------------------------------------------------------- */

/* The answer was sent, or there is none: let the peer finish, so that our
 * answer is not lost to a reset, but not for long, whatever he sends.  He is a
 * stranger still, and makes room when there are many. */
static void conn_linger(struct conn *k)
{
	if (shutdown(k->fd, SHUT_WR) < 0) {
		conn_end(k);
		return;
	}
	k->state = CS_LINGER;
	k->deadline = clock_mono_usec() + LINGER_SEC * INT64_C(1000000);
	arrival_begin(&k->arrival, &k->ctld->conns->arriving, false);
	wait_for(k, LOOP_READ, LINGER_SEC);
}

static void linger_read(struct conn *k, short what)
{
	char sink[4096];

	if (!(what & LOOP_TIMEOUT) && clock_mono_usec() < k->deadline)
		for (int i = 0; i < 16; i++) {
			ssize_t n = recv(k->fd, sink, sizeof sink, MSG_DONTWAIT);

			if (n < 0 && (errno == EAGAIN || errno == EINTR)) {
				wait_for(k, LOOP_READ, LINGER_SEC);
				return;
			}
			if (n <= 0)
				break;
		}
	conn_end(k);
}

/* Refuse before a request exists. */
static void conn_refuse_early(struct conn *k)
{
	k->version = WIRE_VERSION_NEWEST;
	k->state = CS_BUSY;
	conn_reply_rc(k->ctld, k->id, E_PROTOCOL_AUTHENTICATION_ERROR);
}

static void frame_complete(struct conn *k)
{
	struct conns *s = k->ctld->conns;
	size_t len = k->arrival.size;
	uint8_t *bytes = arrival_take(&k->arrival);

	watch_stop(&k->watch);
	k->state = CS_BUSY;
	if (k->persistent)
		k->ctld->above->serve_persistent(k->ctld, k->id, bytes, len, k->version);
	else if (!s->take || !s->take(s->take_arg, k->id, &k->peer, bytes, len))
		request_start(k->ctld, k->id, &k->peer, bytes, len, &k->asked);
}

/* HTTP and clients of the accounting service come on the same port.  The socket goes on with all
 * its bytes unread, so the first are only looked at. */
static bool conn_is_other(struct conn *k)
{
	uint8_t first[CONN_LOOK];
	ssize_t n;

	if (k->persistent || k->arrival.have || k->arrival.size)
		return false;
	n = recv(k->fd, first, sizeof first, MSG_DONTWAIT | MSG_PEEK);
	if (n <= 0 || !k->ctld->above->take_other(k->ctld, k->fd, &k->peer, first, (size_t)n))
		return false;
	conn_end(k);
	return true;
}

/* A part of the message is here: wait for the rest. */
static void conn_read_on(struct conn *k)
{
	int64_t left = k->deadline - clock_mono_usec();

	if (k->persistent)
		watch_wait(&k->watch, LOOP_READ, -1);
	else if (left > 0)
		wait_for(k, LOOP_READ, (int)(left / 1000000) + 1);
	else
		conn_end(k);
}

static void conn_read(struct conn *k)
{
	if (conn_is_other(k))
		return;
	switch (arrival_read(&k->arrival, k->fd, k->persistent)) {
	case ARRIVED_PART:
		conn_read_on(k);
		break;
	case ARRIVED_WHOLE:
		frame_complete(k);
		break;
	case ARRIVED_EMPTY:
		arrival_end(&k->arrival);
		conn_refuse_early(k);
		break;
	case ARRIVED_LARGE:
		log_debug("%s announces a message of %zu bytes, closing",
			  request_addr_text(&k->peer), k->arrival.size);
		conn_end(k);
		break;
	case ARRIVED_END:       /* scanners and probes too: no word about them */
		conn_end(k);
		break;
	}
}

/* ---- writing ----------------------------------------------------------- */

/* Wait for the next request. */
static void conn_next(struct conn *k)
{
	answer_free(k->answer);
	k->answer = NULL;
	k->state = CS_READING;
	arrival_begin(&k->arrival, &k->ctld->conns->arriving, true);
	watch_wait(&k->watch, LOOP_READ, -1);
}

/* As if it had been accepted just now. */
static void conn_begin_again(struct conn *k)
{
	struct conns *s = k->ctld->conns;

	answer_free(k->answer);
	k->answer = NULL;
	k->stands_for = k->identified = k->authentic = k->global = false;
	k->state = CS_READING;
	k->deadline = clock_mono_usec() + message_timeout(k->ctld) * INT64_C(1000000);
	arrival_begin(&k->arrival, &s->arriving, false);
	wait_for(k, LOOP_READ, message_timeout(k->ctld));
}

static void conn_write(struct conn *k)
{
	struct answer *a = k->answer;

	while (k->sent < a->head_len) {
		ssize_t n = send(k->fd, a->head + k->sent, a->head_len - k->sent,
				 MSG_DONTWAIT | MSG_NOSIGNAL);

		if (n < 0 && errno == EINTR)
			continue;
		if (n < 0 && errno == EAGAIN) {
			k->state = CS_WRITING;
			wait_for(k, LOOP_WRITE, message_timeout(k->ctld));
			return;
		}
		if (n <= 0) {
			conn_end(k);
			return;
		}
		k->sent += (size_t)n;
	}
	if (k->persistent)
		conn_next(k);
	else if (k->stands_for)
		conn_begin_again(k);
	else if (k->identified)
		conn_end(k);    /* the whole request was read: a plain close is safe */
	else
		conn_linger(k);
}

static void on_event(void *arg, short what)
{
	struct conn *k = arg;

	if (k->state == CS_LINGER) {
		linger_read(k, what);
		return;
	}
	if (what & LOOP_TIMEOUT) {
		log_debug("%s took too long to %s, closing", request_addr_text(&k->peer),
			  k->state == CS_READING ? "send its request" : "read its answer");
		conn_end(k);
		return;
	}
	if (k->state == CS_READING)
		conn_read(k);
	else if (k->state == CS_WRITING)
		conn_write(k);
}

/* Whole frame in a; big ones leave the main thread together with the socket. */
static void conn_send(struct conn *k, struct answer *a)
{
	if (a->total > BIG_ANSWER) {
		int fd = k->fd;
		struct ctld *c = k->ctld;

		conn_detach(k);
		replier_send(c->replier, fd, a, 0, message_timeout(c));
		return;
	}
	for (uint32_t i = 0; i < a->spans; i++) {
		struct span *s = &a->span[i];

		a->head = mem_realloc(a->head, a->head_len + s->len);
		memcpy(a->head + a->head_len, chunk_bytes(s->chunk) + s->off, s->len);
		a->head_len += s->len;
	}
	k->answer = a;
	k->sent = 0;
	conn_write(k);
}

/* ---- answers ----------------------------------------------------------- */

struct answer *answer_new(void)
{
	return mem_zalloc(sizeof(struct answer));
}

void answer_free(struct answer *a)
{
	if (!a)
		return;
	for (uint32_t i = 0; i < a->spans; i++)
		chunk_unref(a->span[i].chunk);
	free(a->span);
	free(a->head);
	free(a);
}

/* Signing an answer for a release that wants a credential on it.  The worker
 * owns the socket and sends what it has signed: nothing comes back. */
struct sign_work {
	struct work work;
	struct ctld *ctld;
	struct auth *auth;
	bool global;
	int fd, timeout_sec;
	enum wire_version version;
	uint16_t type;
	uid_t only_uid;
	uint8_t hash_type;
	uint32_t plugin;
	struct answer *body;
};

/* Put header and credential before the body in a->head. */
static void answer_frame(struct answer *a, enum wire_version v, uint16_t type,
			 bool global, uint32_t plugin, const char *cred)
{
	struct wire_out o = { 0 };
	struct wire_header h = { .version = v, .type = type,
				 .flags = global ? WIRE_FLAG_GLOBAL_AUTH_KEY : 0 };
	size_t body = a->head_len, spans = 0;

	for (uint32_t i = 0; i < a->spans; i++)
		spans += a->span[i].len;
	wire_frame_build_split(&o, &h, plugin, cred, a->head, body, spans);
	free(a->head);
	a->head = o.base;
	a->head_len = o.len;
	a->total = o.len + spans;
}

/* Most answers fit into the socket's buffer. */
static void send_and_close(struct ctld *c, int fd, struct answer *a, int timeout_sec)
{
	ssize_t n = 0;

	if (!a->spans && a->total <= BIG_ANSWER)
		n = send(fd, a->head, a->head_len, MSG_DONTWAIT | MSG_NOSIGNAL);
	if ((size_t)n == a->total || (n < 0 && errno != EAGAIN && errno != EINTR)) {
		close(fd);
		answer_free(a);
		return;
	}
	replier_send(c->replier, fd, a, n > 0 ? (size_t)n : 0, timeout_sec);
}

static void sign_run(struct work *w)
{
	struct sign_work *s = (struct sign_work *)w;
	struct answer *a = s->body;
	struct err_text why = { "" };
	char *cred = NULL;

	/* A shared body is not hashed: the credential then covers the type only,
	 * which every release accepts by default. */
	auth_sign_answer(s->auth, s->plugin, s->only_uid, s->type, a->spans ? 1 : s->hash_type,
			 a->head, a->spans ? 0 : a->head_len, &cred, &why);
	if (cred) {
		answer_frame(a, s->version, s->type, s->global, s->plugin, cred);
		send_and_close(s->ctld, s->fd, a, s->timeout_sec);
	} else {
		log_error("cannot sign %s: %s", wire_type_name(s->type), why.text);
		close(s->fd);
		answer_free(a);
	}
	free(cred);
	free(s);
}

static void conn_answer(struct conn *k, uint16_t type, struct answer *a)
{
	struct ctld *c = k->ctld;
	struct sign_work *s;

	if (!wire_reply_needs_cred(k->version)) {
		answer_frame(a, k->version, type, k->global, 0, NULL);
		conn_send(k, a);
		return;
	}
	if (!k->authentic) {    /* as that release: no word to strangers */
		answer_free(a);
		conn_linger(k);
		return;
	}
	s = mem_zalloc(sizeof *s);
	s->work.run = sign_run;
	s->ctld = c;
	s->auth = k->global ? c->auth_global : c->auth;
	s->global = k->global;
	s->fd = k->fd;
	s->timeout_sec = message_timeout(c);
	s->version = k->version;
	s->type = type;
	s->hash_type = k->hash_type;
	s->plugin = k->plugin;
	s->only_uid = k->uid == 0 || k->uid == c->slurm_uid ? AUTH_ANY_UID : k->uid;
	s->body = a;
	conn_detach(k);
	pool_submit(c->workers, &s->work);
}

void conn_reply_packed(struct ctld *c, uint64_t conn, uint16_t type, struct answer *a)
{
	struct conn *k = conn_find(c, conn);

	if (k)
		conn_answer(k, type, a);
	else
		answer_free(a);
}

void conn_reply(struct ctld *c, uint64_t conn, uint16_t type, const void *body)
{
	struct conn *k = conn_find(c, conn);
	struct wire_out o = { .tokens = auth_cred_tokens(c->auth) };
	struct answer *a;

	if (!k)
		return;
	if (!wire_type_find(type, k->version)) {
		log_error("no %s for a peer of release %s", wire_type_name(type),
			  wire_version_name(k->version));
		conn_reply_rc(c, conn, E_NOT_SUPPORTED);
		return;
	}
	wire_body_pack(&o, type, body, k->version);
	if (o.failed) {
		log_error("%s cannot be packed for %s", wire_type_name(type),
			  wire_version_name(k->version));
		wire_out_fini(&o);
		conn_end(k);
		return;
	}
	a = answer_new();
	a->head = o.base;
	a->head_len = o.len;
	conn_answer(k, type, a);
}

void conn_reply_rc(struct ctld *c, uint64_t conn, enum err rc)
{
	struct return_code_msg m = { .return_code = (uint32_t)rc };

	conn_reply(c, conn, RESPONSE_SLURM_RC, &m);
}

void conn_reply_rc_msg(struct ctld *c, uint64_t conn, enum err rc, const char *text)
{
	struct return_code2_msg m = { .return_code = (uint32_t)rc, .err_msg = text };

	conn_reply(c, conn, RESPONSE_SLURM_RC_MSG, &m);
}

bool conn_version(struct ctld *c, uint64_t conn, enum wire_version *v)
{
	struct conn *k = conn_find(c, conn);

	if (k)
		*v = k->version;
	return k;
}

bool conn_hung_up(struct ctld *c, uint64_t conn)
{
	const struct conn *k = conn_find(c, conn);

	return !k || poll(&(struct pollfd){ .fd = k->fd, .events = POLLRDHUP }, 1, 0) > 0;
}

void conn_speak(struct ctld *c, uint64_t conn, enum wire_version v)
{
	struct conn *k = conn_find(c, conn);

	if (k)
		k->version = v;
}

void conn_identify(struct ctld *c, const struct request *r)
{
	struct conn *k = conn_find(c, r->conn);

	if (!k)
		return;
	k->identified = true;
	k->authentic = r->authentic;
	k->version = r->version;
	k->type = r->frame.header.type;
	k->global = r->frame.header.flags & WIRE_FLAG_GLOBAL_AUTH_KEY;
	k->uid = r->id.uid;
	k->hash_type = r->id.hash_type;
	k->plugin = r->id.plugin;
}

void conn_stand_for(struct ctld *c, uint64_t conn, const struct wire_addr *origin)
{
	struct conn *k = conn_find(c, conn);

	if (!k)
		return;
	k->peer = *origin;
	k->stands_for = true;
	conn_reply_rc(c, conn, E_OK);
}

void conn_ask(struct ctld *c, uint64_t conn, const struct repeat *as)
{
	struct conn *k = conn_find(c, conn);

	if (k)
		k->asked = *as;
}

int conn_take_socket(struct ctld *c, uint64_t conn)
{
	struct conn *k = conn_find(c, conn);
	int fd = k ? k->fd : -1;

	if (k)
		conn_detach(k);
	return fd;
}

void conn_close(struct ctld *c, uint64_t conn)
{
	struct conn *k = conn_find(c, conn);

	if (k)
		conn_end(k);
}

/* ---- persistent connections -------------------------------------------- */

void conn_persist(struct ctld *c, uint64_t conn, enum wire_version v)
{
	struct conn *k = conn_find(c, conn);
	int on = 1;

	if (!k || k->persistent)
		return;
	setsockopt(k->fd, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof on);
	k->persistent = true;
	k->version = v;
	c->conns->persistent++;
}

void conn_persist_reply(struct ctld *c, uint64_t conn, uint16_t type, const void *body)
{
	struct conn *k = conn_find(c, conn);
	struct wire_out o = { 0 };

	if (!k)
		return;
	wire_body_pack(&o, type, body, k->version);
	k->answer = answer_new();
	if (o.failed) {
		conn_end(k);
	} else {
		struct wire_out frame = { 0 };

		wire_persist_build(&frame, type, o.base, o.len);
		k->answer->head = frame.base;
		k->answer->head_len = k->answer->total = frame.len;
		k->sent = 0;
		conn_write(k);
	}
	wire_out_fini(&o);
}

/* ---- the last word ----------------------------------------------------- */

struct last_answer {
	struct last_answer *next;
	int fd;
	struct answer *answer;
};

void conn_reply_at_end(struct ctld *c, const struct request *r)
{
	struct conn *k = conn_find(c, r->conn);
	struct return_code_msg m = { .return_code = E_OK };
	struct wire_out o = { 0 };
	struct err_text why = { "" };
	struct last_answer *p;
	char *cred = NULL;

	if (!k)
		return;
	wire_body_pack(&o, RESPONSE_SLURM_RC, &m, k->version);
	if (wire_reply_needs_cred(k->version) &&
	    auth_sign_answer(c->auth, k->plugin, AUTH_ANY_UID, RESPONSE_SLURM_RC, k->hash_type,
			     o.base, o.len, &cred, &why))
		log_error("Munge encode failed: %s", why.text);
	p = mem_zalloc(sizeof *p);
	p->answer = answer_new();
	p->answer->head = o.base;
	p->answer->head_len = o.len;
	answer_frame(p->answer, k->version, RESPONSE_SLURM_RC, k->global, k->plugin, cred);
	free(cred);
	p->fd = k->fd;
	p->next = c->last_answers;
	c->last_answers = p;
	conn_detach(k);
}

void last_answers_send(struct ctld *c)
{
	struct last_answer *p;

	while ((p = c->last_answers)) {
		c->last_answers = p->next;
		if (send(p->fd, p->answer->head, p->answer->head_len, MSG_NOSIGNAL) < 0)
			log_debug("the answer to REQUEST_CONTROL: %m");
		close(p->fd);
		answer_free(p->answer);
		free(p);
	}
}

/* ---- listening --------------------------------------------------------- */

static void conn_new(void *arg, int fd, const struct wire_addr *peer)
{
	struct conns *s = arg;
	struct conn *k = mem_zalloc(sizeof *k);
	uint32_t i = slot_take(s);

	k->ctld = s->ctld;
	k->fd = fd;
	k->id = (uint64_t)++s->generation[i] << 32 | i;
	s->slot[i] = k;
	s->open++;
	k->peer = *peer;
	k->deadline = clock_mono_usec() + message_timeout(s->ctld) * INT64_C(1000000);
	watch_init(&k->watch, s->ctld->loop, fd, on_event, k);
	arrival_begin(&k->arrival, &s->arriving, false);
	conn_read(k);           /* the request is often there already */
}

static bool conns_hesitate(void *arg)
{
	struct ctld *c = ((struct conns *)arg)->ctld;

	return c->above->in_doubt && c->above->in_doubt(c);
}

/* A socket or -1 for each port.  Only a restart changes the ports. */
static int *bequeathed;
static unsigned bequeathed_count;

void conns_bequeath(const struct conns *s)
{
	bequeathed_count = s->listeners;
	bequeathed = mem_alloc(s->listeners * sizeof *bequeathed);
	for (unsigned i = 0; i < s->listeners; i++)
		bequeathed[i] = fcntl(s->listener[i].watch.fd, F_DUPFD_CLOEXEC, 0);
}

int conns_listen(struct conns *s, uint16_t first, uint16_t count)
{
	bool ipv6 = s->ctld->conf->conf_flags & CONF_FLAG_IPV6;
	bool own = conf_sub_set(s->ctld->conf, CONF_SUB(communicationparameters, NoCtldInAddrAny));
	int defer = DEFER_SEC;

	count = count ? count : 1;
	conns_stop_listening(s);
	s->listener = mem_zalloc(count * sizeof *s->listener);
	for (unsigned i = 0; i < count; i++) {
		int fd = i < bequeathed_count ? bequeathed[i] : -1;

		if (fd >= 0)
			bequeathed[i] = -1;
		else
			fd = own ? listen_open_own((uint16_t)(first + i), rpc_family()) : listen_open((uint16_t)(first + i), ipv6);
		if (fd < 0)
			return errno;
		/* Clients connect, then ask munge, then send: wake up once, not twice. */
		setsockopt(fd, IPPROTO_TCP, TCP_DEFER_ACCEPT, &defer, sizeof defer);
		listener_start(&s->listener[s->listeners++], s->ctld->loop, fd, conn_new, s);
		s->listener[i].hesitates = conns_hesitate;
	}
	free(bequeathed);
	bequeathed = NULL;
	bequeathed_count = 0;
	return 0;
}

void conns_stop_listening(struct conns *s)
{
	while (s->listeners)
		listener_stop(&s->listener[--s->listeners]);
	free(s->listener);
	s->listener = NULL;
}

bool conns_wind_up(struct conns *s)
{
	bool closed = true;

	for (unsigned i = 0; i < s->listeners; i++)
		closed &= listener_wind_up(&s->listener[i]);
	return closed;
}

void conns_hand_over(struct conns *s, bool (*take)(void *, uint64_t, const struct wire_addr *,
						   uint8_t *, size_t), void *arg)
{
	s->take = take;
	s->take_arg = arg;
}

unsigned conns_open(const struct conns *s)
{
	return s->open - s->persistent;
}

static void conn_drop(struct arrival *a)
{
	struct conn *k = (struct conn *)(void *)((char *)a - offsetof(struct conn, arrival));

	log_debug("%s is slow while many others are, closing", request_addr_text(&k->peer));
	conn_end(k);
}

struct conns *conns_new(struct ctld *c)
{
	struct conns *s = mem_zalloc(sizeof *s);
	struct rlimit files = { .rlim_cur = 1024 };

	s->ctld = c;
	/* the other half is for those who are being served */
	(void)getrlimit(RLIMIT_NOFILE, &files);
	s->arriving = (struct arrivals){ .count_max = (unsigned)(files.rlim_cur / 2),
					 .bytes_max = ARRIVING_BYTES, .drop = conn_drop };
	return s;
}

void conns_free(struct conns *s)
{
	if (!s)
		return;
	conns_stop_listening(s);
	for (uint32_t i = 0; i < s->slots; i++)
		if (s->slot[i])
			conn_end(s->slot[i]);
	free(s->slot);
	free(s->generation);
	free(s->free_slot);
	free(s);
}
