/* SPDX-License-Identifier: Apache-2.0
 *
 * Between libmicrohttpd and the main thread.
 *
 * Its thread reads a request, suspends the connection and posts the call to the
 * main thread; whoever has the answer resumes it.  A slow or silent client
 * costs that thread a small buffer and nobody else anything. */
#include "slurmctld/http/http.h"

#include <arpa/inet.h>
#include <errno.h>
#include <microhttpd.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include "conf/suboptions.h"
#include "daemon/optional.h"
#include "slurmctld/http/pages.h"
#include "slurmctld/net/conn.h"
#include "wire/base/log.h"

#define CONNECTIONS_MAX 256
#define CONNECTIONS_OF_ONE_MAX 64
#define CONNECTION_MEMORY 16384         /* a request's line and headers */
#define TIMEOUT_SEC 10

/* The functions that are used, by name. */
#define MHD_FUNCTIONS(X) \
	X(MHD_start_daemon) X(MHD_stop_daemon) X(MHD_add_connection) X(MHD_suspend_connection) \
	X(MHD_resume_connection) X(MHD_create_response_from_buffer) X(MHD_add_response_header) \
	X(MHD_queue_response) X(MHD_destroy_response) X(MHD_lookup_connection_value) \
	X(MHD_get_connection_values) X(MHD_get_connection_info)
static struct {
	MHD_FUNCTIONS(OPTIONAL_MEMBER)
} mhd;

struct http {
	struct MHD_Daemon *shared;      /* connections of the controller's port */
	struct MHD_Daemon *own;         /* http_port */
	uint16_t port;
	/* Calls that are with the main thread or a worker; none begins once ending. */
	pthread_mutex_t lock;
	unsigned calls;
	bool ending;
};

static bool library_load(void)
{
	static const char *const files[] = { "libmicrohttpd.so.12", NULL };
#define X(f) { #f, &mhd.f },
	static const struct optional_symbol symbols[] = { MHD_FUNCTIONS(X) { NULL, NULL } };
#undef X
	static bool tried, loaded;
	struct err_text why = { "" };

	if (!tried && !(loaded = optional_load(files, symbols, &why) == E_OK))
		log_error("HTTP requests are not answered: %s", why.text);
	tried = true;
	return loaded;
}

/* ---- a request ---------------------------------------------------------- */

const char *http_arg(const struct http_call *k, const char *name)
{
	for (unsigned i = 0; i < k->args; i++)
		if (streq(k->arg[i].name, name))
			return k->arg[i].value ? k->arg[i].value : "";
	return NULL;
}

static enum MHD_Result arg_keep(void *arg, enum MHD_ValueKind kind, const char *name,
				const char *value)
{
	struct http_call *k = arg;

	(void)kind;
	if (k->args == HTTP_ARGS_MAX)
		return MHD_NO;
	k->arg[k->args].name = mem_strdup(name);
	k->arg[k->args++].value = mem_strdup(value);
	return MHD_YES;
}

static bool peer_is_local(const struct sockaddr *a)
{
	const struct in6_addr *six = &((const struct sockaddr_in6 *)a)->sin6_addr;

	if (a->sa_family == AF_INET)
		return (ntohl(((const struct sockaddr_in *)a)->sin_addr.s_addr) >> 24) == 127;
	return a->sa_family == AF_INET6 &&
	       (IN6_IS_ADDR_LOOPBACK(six) || (IN6_IS_ADDR_V4MAPPED(six) &&
					      six->s6_addr[12] == 127));
}

/* Did somebody on this machine ask, and not a web server here for somebody elsewhere?  Such a
 * server says for whom it asks; nginx does not unless it is told, but speaks HTTP/1.0. */
static bool came_directly(struct MHD_Connection *conn, const char *version)
{
	static const char *const said[] = {
		"Forwarded", "Via", "X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto",
		"X-Forwarded-Server", "X-Real-IP",
	};

	for (size_t i = 0; i < sizeof said / sizeof *said; i++)
		if (mhd.MHD_lookup_connection_value(conn, MHD_HEADER_KIND, said[i]))
			return false;
	return !streq(version, "HTTP/1.0");
}

static struct http_call *call_new(struct ctld *c, struct MHD_Connection *conn, const char *url,
				  const char *version)
{
	struct http_call *k = mem_zalloc(sizeof *k);
	const union MHD_ConnectionInfo *info =
		mhd.MHD_get_connection_info(conn, MHD_CONNECTION_INFO_CLIENT_ADDRESS);
	const union MHD_ConnectionInfo *via =
		mhd.MHD_get_connection_info(conn, MHD_CONNECTION_INFO_DAEMON);
	const char *bearer =
		mhd.MHD_lookup_connection_value(conn, MHD_HEADER_KIND, "Authorization");
	const char *token =
		mhd.MHD_lookup_connection_value(conn, MHD_HEADER_KIND, "X-SLURM-USER-TOKEN");
	const char *accept = mhd.MHD_lookup_connection_value(conn, MHD_HEADER_KIND, "Accept");

	k->ctld = c;
	k->conn = conn;
	k->path = mem_strdup(url);
	k->local = info && info->client_addr && peer_is_local(info->client_addr) &&
		   came_directly(conn, version);
	k->own_port = via && via->daemon == c->http->own;
	if (bearer && strncasecmp(bearer, "Bearer ", 7) == 0)
		token = bearer + 7;
	k->token = mem_strdup(token);
	k->html = accept && strstr(accept, "text/html");
	mhd.MHD_get_connection_values(conn, MHD_GET_ARGUMENT_KIND, arg_keep, k);
	return k;
}

static void call_free(struct http_call *k)
{
	for (unsigned i = 0; i < k->args; i++) {
		free(k->arg[i].name);
		free(k->arg[i].value);
	}
	strbuf_fini(&k->body);
	answer_free(k->records);
	conf_unref(k->conf);
	arena_fini(&k->mem);
	free(k->dir);
	free(k->location);
	free(k->token);
	free(k->path);
	free(k);
}

void http_answered(struct http_call *k)
{
	struct http *h = k->ctld->http;

	/* from here on the call is libmicrohttpd's thread's */
	mhd.MHD_resume_connection(k->conn);
	pthread_mutex_lock(&h->lock);
	h->calls--;
	pthread_mutex_unlock(&h->lock);
}

static void call_arrived(struct work *w)
{
	http_route((struct http_call *)w);
}

/* False: we are ending, and nobody would answer. */
static bool call_post(struct http_call *k)
{
	struct http *h = k->ctld->http;
	bool ending;

	pthread_mutex_lock(&h->lock);
	ending = h->ending;
	h->calls += !ending;
	pthread_mutex_unlock(&h->lock);
	if (ending)
		return false;
	k->work.done = call_arrived;
	mhd.MHD_suspend_connection(k->conn);
	mailbox_post(k->ctld->home, &k->work);
	return true;
}

static enum MHD_Result call_respond(struct MHD_Connection *conn, const struct http_call *k)
{
	struct MHD_Response *r;
	enum MHD_Result rc;

	r = mhd.MHD_create_response_from_buffer(k->body.len, k->body.s ? k->body.s : (char *)"",
						MHD_RESPMEM_MUST_COPY);
	if (!r)
		return MHD_NO;
	if (k->body.len)
		mhd.MHD_add_response_header(r, "Content-Type", k->type ? k->type : "text/plain");
	if (k->location)
		mhd.MHD_add_response_header(r, "Location", k->location);
	/* what the page may load and who may frame it */
	mhd.MHD_add_response_header(r, "Content-Security-Policy",
				    "default-src 'self' 'unsafe-inline'; img-src data:; frame-ancestors 'none'");
	mhd.MHD_add_response_header(r, "X-Content-Type-Options", "nosniff");
	mhd.MHD_add_response_header(r, "Cache-Control", "no-store");
	rc = mhd.MHD_queue_response(conn, k->status, r);
	mhd.MHD_destroy_response(r);
	return rc;
}

/* Called for the headers, then for the (empty) body, then once more when the
 * call was answered.  A body that somebody sends is read and dropped. */
static enum MHD_Result on_request(void *arg, struct MHD_Connection *conn, const char *url,
				  const char *method, const char *version, const char *data,
				  size_t *size, void **state)
{
	struct http_call *k = *state;

	(void)data;
	if (!k) {
		*state = call_new(arg, conn, url, version);
		return MHD_YES;
	}
	if (*size) {
		*size = 0;
		return MHD_YES;
	}
	if (!k->status && !streq(method, "GET") && !streq(method, "HEAD")) {
		k->status = MHD_HTTP_METHOD_NOT_ALLOWED;
		strbuf_add(&k->body, "only GET is served here\n");
	}
	if (!k->status && call_post(k))
		return MHD_YES;
	if (!k->status)
		k->status = MHD_HTTP_SERVICE_UNAVAILABLE;
	return call_respond(conn, k);
}

static void on_completed(void *arg, struct MHD_Connection *conn, void **state,
			 enum MHD_RequestTerminationCode why)
{
	(void)arg, (void)conn, (void)why;
	if (*state)
		call_free(*state);
	*state = NULL;
}

/* ---- listening ---------------------------------------------------------- */

static struct http *http_get(struct ctld *c)
{
	if (!c->http) {
		c->http = mem_zalloc(sizeof *c->http);
		pthread_mutex_init(&c->http->lock, NULL);
		page_history_begin(c);
	}
	return c->http;
}

/* fd -1: connections come by http_take only. */
static struct MHD_Daemon *daemon_start(struct ctld *c, int fd)
{
	unsigned flags = MHD_USE_EPOLL_INTERNAL_THREAD | MHD_ALLOW_SUSPEND_RESUME | MHD_USE_ITC;
	struct MHD_Daemon *d;
	sigset_t all, was;

	/* signals are for the main thread */
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &was);
	d = mhd.MHD_start_daemon(fd < 0 ? flags | MHD_USE_NO_LISTEN_SOCKET : flags, 0, NULL, NULL,
				 on_request, c,
				 MHD_OPTION_NOTIFY_COMPLETED, on_completed, c,
				 MHD_OPTION_CONNECTION_LIMIT, (unsigned)CONNECTIONS_MAX,
				 MHD_OPTION_PER_IP_CONNECTION_LIMIT,
				 (unsigned)CONNECTIONS_OF_ONE_MAX,
				 MHD_OPTION_CONNECTION_MEMORY_LIMIT, (size_t)CONNECTION_MEMORY,
				 MHD_OPTION_CONNECTION_TIMEOUT, (unsigned)TIMEOUT_SEC,
				 fd < 0 ? MHD_OPTION_END : MHD_OPTION_LISTEN_SOCKET, fd,
				 MHD_OPTION_END);
	pthread_sigmask(SIG_SETMASK, &was, NULL);
	if (!d)
		log_error("HTTP: cannot start: %m");
	return d;
}

/* On all addresses; -1 and a line in the log when that fails. */
static int port_open(uint16_t port)
{
	struct sockaddr_in6 six = { .sin6_family = AF_INET6, .sin6_port = htons(port) };
	struct sockaddr_in four = { .sin_family = AF_INET, .sin_port = htons(port) };
	int on = 1, off = 0, fd = socket(AF_INET6, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	bool ok;

	if (fd >= 0) {
		setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &off, sizeof off);
		setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
		ok = !bind(fd, (struct sockaddr *)&six, sizeof six);
	} else {
		fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
		if (fd >= 0)
			setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
		ok = fd >= 0 && !bind(fd, (struct sockaddr *)&four, sizeof four);
	}
	if (ok && !listen(fd, 64))
		return fd;
	log_error("HTTP: cannot listen on port %u (SlurmctldParameters=http_port): %m", port);
	if (fd >= 0)
		close(fd);
	return -1;
}

void http_configure(struct ctld *c)
{
	uint16_t port = (uint16_t)conf_sub_number(c->conf, CONF_SUB(slurmctldparameters, http_port));
	struct http *h;
	int fd;

	if (!port && !c->http)
		return;
	h = http_get(c);
	if (h->port == port || !library_load())
		return;
	if (h->own) {   /* calls may be under way in it */
		log_info("SlurmctldParameters=http_port changes when slurmctld is started again");
		return;
	}
	h->port = port;
	fd = port_open(h->port);
	if (fd < 0)
		return;
	h->own = daemon_start(c, fd);
	if (h->own)
		log_info("HTTP: health, metrics and the cluster's page on port %u", h->port);
	else
		close(fd);
}

void http_take(struct ctld *c, int fd, const struct wire_addr *peer)
{
	struct http *h = http_get(c);
	struct sockaddr_storage a;
	socklen_t len = sizeof a;

	(void)peer;
	if (!library_load() || (!h->shared && !(h->shared = daemon_start(c, -1))) ||
	    getpeername(fd, (struct sockaddr *)&a, &len) < 0) {
		close(fd);
		return;
	}
	/* on failure the socket is closed there */
	if (mhd.MHD_add_connection(h->shared, fd, (struct sockaddr *)&a, len) != MHD_YES)
		log_debug("HTTP: too many connections");
}

void http_free(struct ctld *c)
{
	struct http *h = c->http;
	bool left = true;

	if (!h)
		return;
	page_history_end();
	metrics_forget();
	pthread_mutex_lock(&h->lock);
	h->ending = true;
	pthread_mutex_unlock(&h->lock);
	while (left) {  /* what is with us or a worker is answered first */
		mailbox_drain(c->home);
		live_end();
		pthread_mutex_lock(&h->lock);
		left = h->calls;
		pthread_mutex_unlock(&h->lock);
		if (left)
			usleep(1000);
	}
	accounts_end();
	page_usage_forget();
	if (h->own)
		mhd.MHD_stop_daemon(h->own);
	if (h->shared)
		mhd.MHD_stop_daemon(h->shared);
	pthread_mutex_destroy(&h->lock);
	free(h);
	c->http = NULL;
}
