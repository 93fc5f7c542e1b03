/* SPDX-License-Identifier: Apache-2.0
 *
 * See external.h. */
#include "slurmctld/dbd/external.h"

#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "daemon/pool.h"
#include "slurmctld/dbd/dbd_conn.h"
#include "wire/addr.h"
#include "wire/base/log.h"
#include "wire/proto/dbd.h"
#include "wire/proto/misc.h"

#define LOOK_MS 5000
#define PATIENCE_MS 3000        /* the end of slurmctld waits for an attempt */

struct foreign_service {
	struct foreign_service *next;
	const char *host;
	struct dbd_conn conn;
	bool complained;        /* since it last worked */
};

struct external {
	struct conf *conf;
	struct auth *auth;
	struct fence *fence;    /* NULL: no other controller takes the lead unasked */
	struct arena mem;
	struct foreign_service *first;
	pthread_t thread;
	int stop;               /* an eventfd */
};

static bool readable(int fd, int ms)
{
	return poll(&(struct pollfd){ .fd = fd, .events = POLLIN }, 1, ms) > 0;
}

/* A leader that was replaced would take the new one's place at the service, and leave that place empty as it ends. */
static bool may_register(const struct external *x)
{
	return !x->fence || !fence_is_unsure(x->fence);
}

static enum err introduce(const struct external *x, struct foreign_service *s, struct err_text *why)
{
	enum wire_version version = WIRE_VERSION_DAEMONS;
	const struct slurm_persist_rc_msg *answer;
	struct dbd_register_ctld m;
	const struct wire_type *t;
	struct arena mem = { 0 };
	void *reply = NULL;
	enum err e = dbd_conn_open(&s->conn, x->auth, x->conf, s->host, &version, why);

	if (e)
		return e;
	if (!may_register(x))
		return err_set(why, E_FAIL, "another controller may lead by now");
	dbd_conn_registration(x->conf, &m);
	m.flags |= CLUSTER_FLAG_EXTERNAL;
	s->conn.answer_ms = PATIENCE_MS;
	e = dbd_conn_ask(&s->conn, DBD_REGISTER_CTLD, &m, &mem, &t, &reply, why);
	answer = reply;
	if (!e && t->number != DBD_RC)
		e = err_set(why, E_UNEXPECTED_MSG_ERROR, "unexpected answer %s", t->name);
	else if (!e && (answer->comment || (int32_t)answer->rc > 0))    /* newer releases refuse in words alone, with code 0 */
		e = err_set(why, E_FAIL, "%s", answer->comment ? answer->comment : err_str((int)answer->rc));
	arena_fini(&mem);
	return e;
}

/* A service says nothing by itself, so a connection that can be read has ended. */
static void keep_registered(const struct external *x, struct foreign_service *s)
{
	struct err_text why = { "" };

	if (s->conn.fd >= 0 && !readable(s->conn.fd, 0))
		return;
	dbd_conn_close(&s->conn);
	if (!introduce(x, s, &why)) {
		log_info("registered with the external accounting service on %s", s->host);
		s->complained = false;
		return;
	}
	dbd_conn_close(&s->conn);
	if (!s->complained)
		log_error("AccountingStorageExternalHost: not registered on %s, port %u: %s", s->host, s->conn.port, why.text);
	s->complained = true;
}

static void *external_main(void *arg)
{
	const struct external *x = arg;

	do {
		for (struct foreign_service *s = x->first; s && !readable(x->stop, 0); s = s->next)
			keep_registered(x, s);
	} while (!readable(x->stop, LOOK_MS));
	return NULL;
}

struct external *external_start(struct conf *conf, struct auth *auth, struct fence *fence)
{
	struct external *x;
	char *rest = NULL;

	if (!conf->accountingstorageexternalhost)
		return NULL;
	x = mem_zalloc(sizeof *x);
	x->conf = conf_ref(conf);
	x->auth = auth;
	x->fence = fence;
	for (char *w = strtok_r(arena_strdup(&x->mem, conf->accountingstorageexternalhost), ",", &rest); w; w = strtok_r(NULL, ",", &rest)) {
		struct foreign_service *s = arena_zalloc(&x->mem, sizeof *s);

		s->conn = (struct dbd_conn){ .fd = -1, .timeout_ms = PATIENCE_MS, .port = conf->accountingstorageport };
		s->host = wire_host_port(w, &s->conn.port);
		if (!s->host) {
			log_error("AccountingStorageExternalHost: '%s' is neither host nor host:port", w);
			continue;
		}
		s->next = x->first;
		x->first = s;
	}
	x->stop = eventfd(0, EFD_CLOEXEC);
	if (x->stop < 0 || thread_start(&x->thread, "ctld-external", external_main, x))
		log_fatal("AccountingStorageExternalHost: cannot start a thread");
	return x;
}

void external_stop(struct external *x)
{
	if (!x)
		return;
	(void)eventfd_write(x->stop, 1);
	pthread_join(x->thread, NULL);
	for (struct foreign_service *s = x->first; s; s = s->next)
		dbd_conn_close(&s->conn);
	close(x->stop);
	conf_unref(x->conf);
	arena_fini(&x->mem);
	free(x);
}
