/* SPDX-License-Identifier: Apache-2.0
 *
 * A queue and the threads that empty it.  A message is sent once, but waits
 * some seconds for a slurmd that restarts.
 * May not: touch anything but its own messages. */
#include "slurmd/stepd/report/courier.h"

#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include "daemon/clock.h"
#include "wire/base/log.h"
#include "wire/proto/step.h"

#define THREADS_MAX 8
#define RESTART_MAX_MS 10000
#define RESTART_PAUSE_USEC 400000

/* A message, kept once for all to whom it goes. */
struct cargo {
	atomic_uint users;
	struct arena mem;               /* owns body, and the hosts of its parcels */
	enum wire_version version;
	uid_t only_uid;
	uint16_t type;
	const void *body;
	int64_t made;                   /* by clock_mono_usec() */
};

struct parcel {
	struct parcel *next;
	struct cargo *cargo;
	struct courier_to to;
};

struct courier {
	struct courier_config cfg;
	pthread_mutex_t lock;           /* protects everything below */
	pthread_cond_t wake, quiet;
	struct parcel *first, **last;
	unsigned waiting, busy;
	atomic_bool stop;
	atomic_uint failures;           /* says which of cfg.hosts is next */
	pthread_t threads[THREADS_MAX];
	unsigned thread_count;
};

struct courier *courier_new(const struct courier_config *cfg)
{
	struct courier *c = mem_zalloc(sizeof *c);

	c->cfg = *cfg;
	c->last = &c->first;
	pthread_mutex_init(&c->lock, NULL);
	pthread_cond_init(&c->wake, NULL);
	pthread_cond_init(&c->quiet, NULL);
	return c;
}

static void parcel_free(struct parcel *p)
{
	if (atomic_fetch_sub(&p->cargo->users, 1) == 1) {
		arena_fini(&p->cargo->mem);
		free(p->cargo);
	}
	free(p);
}

/* Has nobody taken the message, as far as its sender can tell?  That may be otherwise later or elsewhere. */
static bool is_untaken(enum err e)
{
	switch (e) {
	case E_UNKNOWN_FORWARD_ADDR:
	case E_COMMUNICATIONS_CONNECTION_ERROR:
	case E_COMMUNICATIONS_SEND_ERROR:
	case E_COMMUNICATIONS_RECEIVE_ERROR:
	case E_PROTOCOL_SOCKET_IMPL_TIMEOUT:
	case E_PROTOCOL_SOCKET_ZERO_BYTES_SENT:
	case E_PROTOCOL_AUTHENTICATION_ERROR:
	case E_IN_STANDBY_MODE:
	case E_IN_STANDBY_USE_BACKUP:
		return true;
	default:
		return false;
	}
}

/* Has a slurmd refused the connection, and may it be back in time?  The time counts from the making of the message, so
 * a dead node holds the threads up only once, however many messages wait for it. */
static bool may_restart(const struct courier *c, const struct parcel *p, enum err e, const struct rpc_reply *reply)
{
	int64_t most_ms = c->cfg.timeout_ms < RESTART_MAX_MS ? c->cfg.timeout_ms : RESTART_MAX_MS;

	return e == E_COMMUNICATIONS_CONNECTION_ERROR && !reply->unreached && p->to.host && !c->cfg.host_count && !c->stop &&
	       clock_mono_usec() - p->cargo->made < most_ms * 1000;
}

/* False: the message is worth another try. */
static bool courier_deliver(struct courier *c, struct parcel *p)
{
	const struct cargo *m = p->cargo;
	struct rpc_reply reply = { 0 };
	struct err_text why = { "" };
	bool answered = wire_message_answered(m->type, m->version);
	const struct launch_tasks_request_msg *launch = m->type == REQUEST_LAUNCH_TASKS ? m->body : NULL;
	enum err e = E_OK;

	if (c->cfg.host_count)
		p->to.host = c->cfg.hosts[c->failures % c->cfg.host_count];
	if (p->to.host)
		e = rpc_resolve(p->to.host, p->to.addr.port, &p->to.addr);
	for (bool again = !e; again;) {
		e = rpc_call(c->cfg.auth, &p->to.addr, m->version, m->only_uid, m->type, m->body,
			     launch ? c->cfg.launch_ms : c->cfg.timeout_ms, answered ? &reply : NULL, &why);
		again = may_restart(c, p, e, &reply);
		if (again) {
			why.text[0] = '\0';
			usleep(RESTART_PAUSE_USEC);
		}
	}
	if (!e && answered) {
		e = rpc_reply_code(&reply);
		rpc_reply_fini(&reply);
	}
	if (e)
		log_verbose("%s to %s: %s", wire_type_name(m->type),
			    p->to.host ? p->to.host : "a client",
			    why.text[0] ? why.text : err_str((int)e));
	if (e && launch) {
		struct courier_miss miss = { .step_id = launch->step_id.step_id, .node = p->to.node, .rc = e };

		(void)!send(c->cfg.misses, &miss, sizeof miss, MSG_NOSIGNAL);
	}
	return !is_untaken(e);
}

static void *courier_main(void *arg)
{
	struct courier *c = arg;

	pthread_mutex_lock(&c->lock);
	while (!c->stop || c->first) {
		struct parcel *p = c->first;

		if (!p) {
			pthread_cond_wait(&c->wake, &c->lock);
			continue;
		}
		c->first = p->next;
		if (!c->first)
			c->last = &c->first;
		c->waiting--;
		c->busy++;
		pthread_mutex_unlock(&c->lock);
		while (!courier_deliver(c, p) && c->cfg.host_count && !c->stop)
			if (++c->failures % c->cfg.host_count == 0)
				sleep(1);
		parcel_free(p);
		pthread_mutex_lock(&c->lock);
		if (!--c->busy && !c->first)
			pthread_cond_broadcast(&c->quiet);
	}
	pthread_mutex_unlock(&c->lock);
	return NULL;
}

static void courier_queue(struct courier *c, struct parcel *p)
{
	pthread_mutex_lock(&c->lock);
	*c->last = p;
	c->last = &p->next;
	c->waiting++;
	if (c->waiting + c->busy > c->thread_count && c->thread_count < (c->cfg.in_order ? 1 : THREADS_MAX) &&
	    pthread_create(&c->threads[c->thread_count], NULL, courier_main, c) == 0)
		c->thread_count++;
	pthread_cond_signal(&c->wake);
	if (c->thread_count) {
		pthread_mutex_unlock(&c->lock);
		return;
	}
	/* No room for a thread: then it is done here, however long that takes. */
	while ((p = c->first)) {
		c->first = p->next;
		c->waiting--;
		pthread_mutex_unlock(&c->lock);
		courier_deliver(c, p);
		parcel_free(p);
		pthread_mutex_lock(&c->lock);
	}
	c->last = &c->first;
	pthread_mutex_unlock(&c->lock);
}

void courier_send(struct courier *c, const struct courier_to *to, uint32_t count, enum wire_version v, uid_t only_uid,
		  uint16_t type, const void *body)
{
	const struct wire_type *t = wire_type_find(type, v);
	struct cargo *m;

	if (!t)
		log_verbose("%s is unknown to a peer of release %s", wire_type_name(type), wire_version_name(v));
	if (!t || !count)
		return;
	m = mem_zalloc(sizeof *m);
	*m = (struct cargo){ .users = count, .version = v, .only_uid = only_uid, .type = type, .made = clock_mono_usec() };
	if (t->body && body) {
		void *copy = arena_alloc(&m->mem, t->body->size);

		wire_copy(t->body, copy, body, &m->mem);
		m->body = copy;
	}
	for (uint32_t i = 0; i < count; i++) {
		struct parcel *p = mem_alloc(sizeof *p);

		*p = (struct parcel){ .cargo = m, .to = to[i] };
		p->to.host = to[i].host ? arena_strdup(&m->mem, to[i].host) : NULL;
		courier_queue(c, p);
	}
}

void courier_free(struct courier *c, int wait_ms)
{
	struct timespec until;
	bool late = false;

	if (!c)
		return;
	clock_gettime(CLOCK_REALTIME, &until);
	until.tv_sec += wait_ms / 1000;
	pthread_mutex_lock(&c->lock);
	while ((c->first || c->busy) && c->thread_count && !late)
		late = pthread_cond_timedwait(&c->quiet, &c->lock, &until) != 0;
	while (c->first) {
		struct parcel *p = c->first;

		c->first = p->next;
		parcel_free(p);
	}
	c->last = &c->first;
	c->stop = true;
	pthread_cond_broadcast(&c->wake);
	pthread_mutex_unlock(&c->lock);
	for (unsigned i = 0; i < c->thread_count; i++)
		pthread_join(c->threads[i], NULL);
	free(c);
}
