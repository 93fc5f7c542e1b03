/* SPDX-License-Identifier: Apache-2.0
 *
 * See dbd_relay.h.  Bytes go both ways as they are: who somebody is says his credential, to
 * slurmctld.  It may not take the port from a slurmdbd: it listens only after slurmctld has answered
 * as one, which it does not where it ever reached another. */
#include "slurmd/dbd_relay.h"

#include <errno.h>
#include <netinet/in.h>
#include <poll.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <stdatomic.h>
#include <sys/socket.h>
#include <unistd.h>

#include "auth/relay.h"
#include "auth/rpc.h"
#include "daemon/pool.h"
#include "wire/base/log.h"
#include "wire/messages.h"

#define LOOK_SEC 10
#define NAME_TRIES 30
#define ANSWER_MS 3000
#define PERSIST_DBD 1
#define PAIRS_MOST 100          /* clients at once; each is a thread */
#define FIRST_BYTES 6           /* by which slurmctld knows clients of the accounting service */

static _Atomic int pairs;
static struct site *_Atomic newer;      /* for the thread to take, with its reference */

/* ---- is it so? --------------------------------------------------------- */

/* A socket that has the address; -1 and errno: it is another machine's, or somebody has the port. */
static int address_take(const struct wire_addr *a)
{
	struct sockaddr_in v4 = { .sin_family = AF_INET, .sin_port = htons(a->port) };
	struct sockaddr_in6 v6 = { .sin6_family = AF_INET6, .sin6_port = htons(a->port) };
	bool six = a->family == AF_INET6;
	int fd = socket(six ? AF_INET6 : AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0), on = 1, e;

	if (fd < 0)
		return -1;
	memcpy(&v4.sin_addr, a->ip, 4);
	memcpy(&v6.sin6_addr, a->ip, 16);
	setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
	if (!bind(fd, six ? (const struct sockaddr *)&v6 : (const struct sockaddr *)&v4,
		  six ? sizeof v6 : sizeof v4))
		return fd;
	e = errno;
	close(fd);
	errno = e;
	return -1;
}

static int ctld_connect(const struct conf *c)
{
	struct wire_addr addr;
	int fd = -1;

	for (uint32_t i = 0; i < conf_caller_count(c) && fd < 0; i++)
		if (!rpc_resolve(conf_callers(c)[i], c->slurmctldport, &addr))
			fd = rpc_connect(&addr, ANSWER_MS);
	return fd;
}

/* Does the controller answer as slurmdbd does? */
static bool ctld_keeps_accounts(const struct site *s)
{
	struct wire_header h = { .flags = WIRE_FLAG_GLOBAL_AUTH_KEY | WIRE_FLAG_DBD };
	struct slurm_persist_init_req_msg m;
	const struct wire_type *t = NULL;
	struct err_text why = { "" };
	struct wire_out o = { 0 };
	struct arena mem = { 0 };
	int fd = ctld_connect(s->conf);
	uint8_t *bytes;
	size_t len;
	void *body;
	bool yes;

	wire_init(&slurm_persist_init_req_msg_desc, &m);
	m.version = wire_version_number(WIRE_VERSION_DAEMONS);
	m.cluster_name = s->conf->clustername;
	m.persist_type = PERSIST_DBD;
	yes = fd >= 0 &&
	      !rpc_frame_build(s->auth, &h, WIRE_VERSION_DAEMONS, AUTH_ANY_UID, REQUEST_PERSIST_INIT, &m,
			       &o, &why) &&
	      !rpc_send(fd, o.base, o.len, ANSWER_MS) &&
	      !rpc_recv(fd, &mem, &bytes, &len, ANSWER_MS) &&
	      !wire_dbd_parse(bytes, len, WIRE_VERSION_DAEMONS, &mem, &t, &body) && t->number == DBD_RC &&
	      !((const struct slurm_persist_rc_msg *)body)->rc;
	if (fd >= 0)
		close(fd);
	wire_out_fini(&o);
	arena_fini(&mem);
	return yes;
}

/* ---- sending on -------------------------------------------------------- */

struct pair {
	int fd[2];
};

static void *pair_main(void *arg)
{
	struct pair *p = arg;

	if (relay_first(p->fd[0], p->fd[1], FIRST_BYTES))
		relay_run(p->fd[0], p->fd[1]);
	close(p->fd[0]);
	close(p->fd[1]);
	free(p);
	pairs--;
	return NULL;
}

/* False: the controller is not there. */
static bool pair_start(const struct site *s, int client)
{
	struct pair *p;
	pthread_t t;
	int fd = pairs < PAIRS_MOST ? ctld_connect(s->conf) : -1;

	if (fd < 0) {
		close(client);
		return pairs >= PAIRS_MOST;
	}
	p = mem_alloc(sizeof *p);
	*p = (struct pair){ { client, fd } };
	pairs++;
	if (!thread_start(&t, "slurmd-dbd", pair_main, p)) {
		pthread_detach(t);
		return true;
	}
	pairs--;
	close(client);
	close(fd);
	free(p);
	return true;
}

/* Take up a reconfigure.  False: clients look elsewhere now. */
static bool site_follow(struct site **s)
{
	struct site *next = atomic_exchange(&newer, NULL);
	bool same;

	if (!next)
		return true;
	same = streq(next->conf->accountingstoragehost, (*s)->conf->accountingstoragehost) &&
		next->conf->accountingstorageport == (*s)->conf->accountingstorageport;
	site_unref(*s);
	*s = next;
	return same;
}

/* As long as the controller is there. */
static void clients_serve(struct site **s, int listener)
{
	struct pollfd p = { .fd = listener, .events = POLLIN };
	bool go_on = true;

	while (go_on) {
		int got = poll(&p, 1, LOOK_SEC * 1000);
		int fd = got > 0 ? accept4(listener, NULL, NULL, SOCK_CLOEXEC) : -1;

		go_on = site_follow(s);
		if (fd >= 0)
			go_on &= pair_start(*s, fd);
		else if (!got)
			go_on &= ctld_keeps_accounts(*s) || ctld_keeps_accounts(*s);       /* it may be busy */
	}
}

static atomic_bool begun;       /* the thread runs */

static void *relay_main(void *arg)
{
	struct site *s = arg;
	bool told = false;
	int unknown = 0;

	for (;; sleep(LOOK_SEC)) {
		struct wire_addr addr;
		const struct conf *c;
		int fd;

		(void)site_follow(&s);
		c = s->conf;
		/* Most nodes look once: it is no address of theirs.  Names may come after us. */
		if (rpc_resolve(c->accountingstoragehost, c->accountingstorageport, &addr)) {
			if (++unknown == NAME_TRIES)
				break;
			continue;
		}
		fd = address_take(&addr);
		if (fd < 0 && errno == EADDRINUSE)
			continue;
		if (fd < 0)
			break;
		if (!ctld_keeps_accounts(s) || listen(fd, 64)) {
			close(fd);
			continue;
		}
		if (!told)
			log_info("no slurmdbd is here, on %s port %u: its clients are sent on to slurmctld",
				 c->accountingstoragehost, c->accountingstorageport);
		told = true;
		clients_serve(&s, fd);
		close(fd);
	}
	site_unref(s);
	begun = false;
	return NULL;
}

void dbd_relay_start(struct site *s)
{
	const struct conf *c = s->conf;
	pthread_t t;

	if (!c->accountingstoragehost || !c->accountingstoragetype ||
	    strcasecmp(c->accountingstoragetype, "accounting_storage/slurmdbd"))
		return;
	site_unref(atomic_exchange(&newer, site_ref(s)));
	if (atomic_exchange(&begun, true))
		return;
	if (thread_start(&t, "slurmd-relay", relay_main, site_ref(s)))
		log_error("cannot start a thread for clients of slurmdbd");
	else
		pthread_detach(t);
}
