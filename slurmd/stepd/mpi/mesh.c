/* SPDX-License-Identifier: Apache-2.0
 *
 * Links to the other nodes' servers, made when there is something to say.  A link
 * carries frames both ways: u32 length | struct mpi_frame.  Making one blocks, so a
 * thread of its own does it and hands the descriptor back through a pipe.
 *
 * Keeps: frames to one node arrive in order; a length is limited before it is
 * believed.  May not: look into the data. */
#include "slurmd/stepd/mpi/mesh.h"

#include <arpa/inet.h>
#include <errno.h>
#include <event2/buffer.h>
#include <event2/bufferevent.h>
#include <event2/event.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

#include "auth/rpc.h"
#include "daemon/clock.h"
#include "slurmd/job/mpi_door.h"
#include "slurmd/stepd/given/abode.h"
#include "wire/base/log.h"
#include "wire/proto/mpi.h"
#include "wire/proto/step.h"

#define FRAME_MAX (UINT32_C(512) << 20)
#define READ_AT_ONCE (256 << 10)
#define DIAL_SEC 120            /* a node's step daemon may be slow to start */
#define DIAL_STEP_MS_MAX 500

struct link {
	struct link *next;
	struct mesh *m;
	uint32_t node;                  /* NO_VAL until its first frame tells */
	struct bufferevent *stream;     /* NULL while it is being made */
	struct evbuffer *early;         /* written until then */
};

struct mesh {
	struct mesh_config c;
	struct link *links;
	struct event *door, *made;
	int made_pipe[2];               /* pointers to struct dial */
	bool met;                       /* see mesh_met() */
};

/* One attempt to reach a node, in a thread. */
struct dial {
	struct link *link;
	const struct mesh_config *c;
	bool once;                      /* it will not start any more */
	int answer_fd;
	int fd;                         /* the result; -1 */
	struct err_text why;
};

/* --- the socket --- */

static bool door_address(struct sockaddr_un *a, const char *spool_dir, const char *node,
			 const struct world *w)
{
	char name[64];

	a->sun_family = AF_UNIX;
	mpi_door_name(name, sizeof name, w->job_id, w->step_id, w->here);
	return mpi_door_path(a->sun_path, sizeof a->sun_path, spool_dir, node, name) &&
	       (!w->claimed || mpi_door_of_user(a->sun_path, sizeof a->sun_path, w->uid));
}

int mesh_door(const char *spool_dir, const char *node, const struct world *w, uid_t uid)
{
	struct sockaddr_un a;
	mode_t mask;
	int fd, rc;

	if (!door_address(&a, spool_dir, node, w)) {
		errno = ENAMETOOLONG;
		return -1;
	}
	fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (fd < 0)
		return -1;
	(void)unlink(a.sun_path);
	mask = umask(0177);
	rc = bind(fd, (struct sockaddr *)&a, sizeof a);
	(void)umask(mask);
	if (rc == 0 && getuid() == 0)
		rc = lchown(a.sun_path, uid, (gid_t)-1);
	if (rc == 0)
		return fd;
	rc = errno;
	close(fd);
	errno = rc;
	return -1;
}

void mesh_door_remove(const char *spool_dir, const char *node, const struct world *w)
{
	struct sockaddr_un a;

	if (door_address(&a, spool_dir, node, w))
		(void)unlink(a.sun_path);
}

/* --- links --- */

static struct link *link_new(struct mesh *m, uint32_t node)
{
	struct link *l = mem_zalloc(sizeof *l);

	l->m = m;
	l->node = node;
	l->next = m->links;
	m->links = l;
	return l;
}

static void link_free(struct link *l)
{
	for (struct link **p = &l->m->links; *p; p = &(*p)->next)
		if (*p == l) {
			*p = l->next;
			break;
		}
	if (l->stream)
		bufferevent_free(l->stream);
	if (l->early)
		evbuffer_free(l->early);
	free(l);
}

static void link_lost(struct link *l, const char *why)
{
	struct mesh *m = l->m;
	uint32_t node = l->node;

	link_free(l);
	if (node != NO_VAL)
		m->c.lost(m->c.arg, node, why);
}

/* One frame, when it is there as a whole.  False: wait for more, or *bad. */
static bool link_frame(struct link *l, struct evbuffer *in, bool *bad)
{
	struct mesh *m = l->m;
	struct arena mem = {0};
	struct mpi_frame f;
	struct wire_in w;
	uint32_t n;

	if (evbuffer_copyout(in, &n, sizeof n) != sizeof n)
		return false;
	n = ntohl(n);
	*bad = n > FRAME_MAX;
	if (*bad || evbuffer_get_length(in) < sizeof n + n)
		return false;
	evbuffer_drain(in, sizeof n);
	w = (struct wire_in){ .p = evbuffer_pullup(in, n), .mem = &mem };
	w.end = w.p + n;
	wire_unpack(&w, &mpi_frame_desc, &f, m->c.version);
	*bad = w.failed || f.from >= m->c.world->node_count ||
	       (l->node != NO_VAL && l->node != f.from);
	if (!*bad) {
		l->node = f.from;
		m->c.got(m->c.arg, &f);
		evbuffer_drain(in, n);
	}
	arena_fini(&mem);
	return !*bad;
}

static void on_data(struct bufferevent *b, void *arg)
{
	struct link *l = arg;
	bool bad = false;

	while (link_frame(l, bufferevent_get_input(b), &bad))
		;
	if (bad)
		link_lost(l, "it sends what is no frame");
}

static void on_end(struct bufferevent *b, short what, void *arg)
{
	struct link *l = arg;

	(void)b;
	if (!(what & (BEV_EVENT_EOF | BEV_EVENT_ERROR)))
		return;
	/* Two nodes that have dialled each other have two links: the last frames may still be on the other. */
	for (const struct link *o = l->m->links; o && what & BEV_EVENT_EOF; o = o->next)
		if (o != l && o->node == l->node && o->stream)
			l->node = NO_VAL;
	link_lost(l, "its server has ended");
}

static void link_up(struct link *l, int fd)
{
	l->stream = bufferevent_socket_new(l->m->c.base, fd, BEV_OPT_CLOSE_ON_FREE);
	bufferevent_setcb(l->stream, on_data, NULL, on_end, l);
	(void)bufferevent_set_max_single_read(l->stream, READ_AT_ONCE);
	(void)bufferevent_set_max_single_write(l->stream, READ_AT_ONCE);
	if (l->early) {
		bufferevent_write_buffer(l->stream, l->early);
		evbuffer_free(l->early);
		l->early = NULL;
	}
	bufferevent_enable(l->stream, EV_READ | EV_WRITE);
}

/* slurmd brings a connection. */
static void on_door(evutil_socket_t door, short what, void *arg)
{
	int fd = stepd_take_fd((int)door);

	(void)what;
	if (fd < 0)
		return;
	(void)evutil_make_socket_nonblocking(fd);
	link_up(link_new(arg, NO_VAL), fd);
}

/* --- reaching a node --- */

static enum err dial_once(struct dial *d, const char *host, uint16_t port,
			  const struct forward_data_msg *m)
{
	const struct mesh_config *c = d->c;
	struct wire_addr a;
	enum err e = rpc_resolve(host, port, &a);

	if (e)
		return err_set(&d->why, e, "no address for %s", host);
	return rpc_open(c->auth, &a, c->version, c->conf->slurmd_uid, REQUEST_FORWARD_DATA, m,
			(int)c->conf->messagetimeout * 1000, &d->fd, &d->why);
}

static void *dial_main(void *arg)
{
	struct dial *d = arg;
	const struct world *w = d->c->world;
	struct abode at;
	time_t end = clock_mono_sec() + DIAL_SEC;
	struct forward_data_msg m;
	char address[64];
	enum err e;

	wire_init(&forward_data_msg_desc, &m);
	mpi_door_name(address, sizeof address, w->job_id, w->step_id, d->link->node);
	m.address = address;
	(void)abode_find(d->c->conf, d->c->cred, w->node[d->link->node], &at);
	for (useconds_t ms = 5;; ms = ms * 2 < DIAL_STEP_MS_MAX ? ms * 2 : DIAL_STEP_MS_MAX) {
		d->why.text[0] = '\0';
		e = dial_once(d, at.host, at.port, &m);
		if (!e || d->once || clock_mono_sec() > end)
			break;
		usleep(ms * 1000);
	}
	if (e && !d->why.text[0])
		err_set(&d->why, e, "%s", err_str((int)e));
	(void)!write(d->answer_fd, &d, sizeof d);
	return NULL;
}

static void on_made(evutil_socket_t fd, short what, void *arg)
{
	struct dial *d;

	(void)what, (void)arg;
	if (read((int)fd, &d, sizeof d) != sizeof d)
		return;
	if (d->fd >= 0)
		link_up(d->link, d->fd);
	else
		link_lost(d->link, d->why.text);
	free(d);
}

static void link_dial(struct link *l)
{
	struct dial *d = mem_zalloc(sizeof *d);
	pthread_attr_t a;
	pthread_t t;

	l->early = evbuffer_new();
	*d = (struct dial){ .link = l, .c = &l->m->c, .once = l->m->met,
			    .answer_fd = l->m->made_pipe[1], .fd = -1 };
	pthread_attr_init(&a);
	pthread_attr_setdetachstate(&a, PTHREAD_CREATE_DETACHED);
	if (pthread_create(&t, &a, dial_main, d)) {
		err_set(&d->why, E_FAIL, "no thread to connect with");
		(void)!write(d->answer_fd, &d, sizeof d);
	}
	pthread_attr_destroy(&a);
}

static void out_free(const void *data, size_t len, void *arg)
{
	(void)data, (void)len;
	free(arg);
}

void mesh_send(struct mesh *m, uint32_t node, struct mpi_frame *f)
{
	struct wire_out o = {0};
	struct evbuffer *to;
	struct link *l = m->links;
	uint32_t n;

	while (l && l->node != node)
		l = l->next;
	if (!l) {
		l = link_new(m, node);
		link_dial(l);
	}
	f->from = m->c.world->here;
	wire_pack(&o, &mpi_frame_desc, f, m->c.version);
	n = htonl((uint32_t)o.len);
	to = l->stream ? bufferevent_get_output(l->stream) : l->early;
	evbuffer_add(to, &n, sizeof n);
	evbuffer_add_reference(to, o.base, o.len, out_free, o.base);
}

void mesh_met(struct mesh *m)
{
	m->met = true;
}

bool mesh_busy(const struct mesh *m)
{
	for (const struct link *l = m->links; l; l = l->next)
		if (l->early || evbuffer_get_length(bufferevent_get_output(l->stream)))
			return true;
	return false;
}

struct mesh *mesh_new(const struct mesh_config *c)
{
	struct mesh *m = mem_zalloc(sizeof *m);

	m->c = *c;
	if (pipe2(m->made_pipe, O_CLOEXEC) < 0) {
		free(m);
		return NULL;
	}
	m->made = event_new(c->base, m->made_pipe[0], EV_READ | EV_PERSIST, on_made, m);
	event_add(m->made, NULL);
	m->door = event_new(c->base, c->door, EV_READ | EV_PERSIST, on_door, m);
	event_add(m->door, NULL);
	return m;
}
