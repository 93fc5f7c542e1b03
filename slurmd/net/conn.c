/* SPDX-License-Identifier: Apache-2.0
 *
 * Connections: accept, read one frame, later write one frame, close.
 *
 * A peer that says nothing, or reads nothing, is closed after the message
 * time-out, and one that is slow when its message could have arrived.  May not:
 * look into frames. */
#include <errno.h>
#include <stddef.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include "auth/rpc.h"
#include "conf/suboptions.h"
#include "daemon/arrival.h"
#include "daemon/clock.h"
#include "slurmd/net/probe.h"
#include "slurmd/net/req.h"
#include "wire/base/log.h"

#define BYTES_PER_SEC (UINT32_C(512) << 10)     /* slower than any cluster's network */
#define CONN_MAX 4096           /* more wait in the kernel's queue */

struct conn {
	struct daemon *d;
	struct watch watch;
	struct wire_addr peer;
	struct arrival arrival;
	struct strbuf probe;            /* an HTTP request so far */
	struct wire_out out;
	size_t out_off;
	time_t deadline;                /* for the whole request to arrive */
	bool sized;                     /* the deadline knows how long it is */
};

static void conn_drop(struct arrival *a);

static struct arrivals arriving = {     /* loop only */
	.count_max = 1000, .bytes_max = (size_t)256 << 20, .drop = conn_drop
};

static void conn_free(struct conn *c)
{
	struct daemon *d = c->d;

	arrival_end(&c->arrival);
	watch_stop(&c->watch);
	close(c->watch.fd);
	wire_out_fini(&c->out);
	strbuf_fini(&c->probe);
	free(c);
	if (d->conn_count-- == CONN_MAX)
		listener_go_on(&d->listener);
}

static void conn_drop(struct arrival *a)
{
	conn_free((struct conn *)(void *)((char *)a - offsetof(struct conn, arrival)));
}

static void frame_done(struct conn *c)
{
	size_t len = c->arrival.size;
	uint8_t *bytes = arrival_take(&c->arrival);

	watch_stop(&c->watch);
	req_start(req_new(c->d, c, &c->peer, bytes, len));
}

static void conn_wait(struct conn *c, short what)
{
	watch_wait(&c->watch, what, c->d->site->conf->messagetimeout * INT64_C(1000000));
}

static bool conn_is_probe(const struct conn *c)
{
	uint8_t first[4];

	return c->probe.len || (!c->arrival.have && !c->arrival.size &&
				recv(c->watch.fd, first, sizeof first, MSG_DONTWAIT | MSG_PEEK) == sizeof first && arrival_is_http(first) &&
				!conf_sub_set(c->d->site->conf, CONF_SUB(communicationparameters, disable_http)));
}

static void conn_probe(struct conn *c)
{
	struct wire_out answer = { 0 };

	if (clock_mono_sec() > c->deadline || !probe_read(c->watch.fd, &c->probe)) {
		conn_free(c);
	} else if (probe_answer(c->probe.s, !c->d->stopping, &answer)) {
		watch_stop(&c->watch);
		conn_write(c, &answer);
	} else {
		conn_wait(c, LOOP_READ);
	}
}

static void on_readable(void *arg, short what)
{
	struct conn *c = arg;
	enum arrived got;

	if (!(what & LOOP_TIMEOUT) && conn_is_probe(c)) {
		conn_probe(c);
		return;
	}
	got = what & LOOP_TIMEOUT ? ARRIVED_END : arrival_read(&c->arrival, c->watch.fd, false);
	if (got == ARRIVED_WHOLE) {
		frame_done(c);
		return;
	}
	if (c->arrival.size && !c->sized) {
		c->sized = true;
		c->deadline += (time_t)(c->arrival.size / BYTES_PER_SEC);
	}
	if (got == ARRIVED_PART && clock_mono_sec() <= c->deadline)
		conn_wait(c, LOOP_READ);
	else
		conn_free(c);
}

static void on_writable(void *arg, short what)
{
	struct conn *c = arg;
	ssize_t n;

	if (what & LOOP_TIMEOUT) {
		conn_free(c);
		return;
	}
	n = send(c->watch.fd, c->out.base + c->out_off, c->out.len - c->out_off, MSG_NOSIGNAL);
	if (n > 0)
		c->out_off += (size_t)n;
	if ((n < 0 && errno != EAGAIN && errno != EINTR) || c->out_off == c->out.len)
		conn_free(c);
	else
		conn_wait(c, LOOP_WRITE);
}

int conn_fd(const struct conn *c)
{
	return c->watch.fd;
}

void conn_write(struct conn *c, struct wire_out *frame)
{
	if (!frame || frame->failed) {
		if (frame)
			wire_out_fini(frame);
		conn_free(c);
		return;
	}
	c->out = *frame;
	c->out_off = 0;
	watch_init(&c->watch, c->d->loop, c->watch.fd, on_writable, c);
	on_writable(c, LOOP_WRITE);     /* nearly always all of it at once */
}

static void conn_new(void *arg, int fd, const struct wire_addr *peer)
{
	struct daemon *d = arg;
	struct conn *c = mem_zalloc(sizeof *c);

	c->d = d;
	c->peer = *peer;
	c->deadline = clock_mono_sec() + d->site->conf->messagetimeout;
	watch_init(&c->watch, d->loop, fd, on_readable, c);
	arrival_begin(&c->arrival, &arriving, false);
	conn_wait(c, LOOP_READ);
	if (++d->conn_count == CONN_MAX)
		listener_pause(&d->listener);
}

enum err conn_listen(struct daemon *d)
{
	bool ipv6 = conf_sub_set(d->site->conf, CONF_SUB(communicationparameters, EnableIPv6));
	bool own = conf_sub_set(d->site->conf, CONF_SUB(communicationparameters, NoInAddrAny));
	int fd = own ? listen_open_own(d->site->port, rpc_family()) : listen_open(d->site->port, ipv6);

	if (fd < 0) {
		log_error("Unable to bind listen port (%u): %m", d->site->port);
		return E_COMMUNICATIONS_CONNECTION_ERROR;
	}
	listener_start(&d->listener, d->loop, fd, conn_new, d);
	return E_OK;
}
