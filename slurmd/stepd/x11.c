/* SPDX-License-Identifier: Apache-2.0
 *
 * See x11.h.  A process that is nothing but the user listens, writes the file of keys and
 * carries the bytes, a thread for each connection.  It lives until the step daemon closes
 * their common socket.
 *
 * Keeps: only the user's programs on this node get through.  The listener is on both
 * loopback addresses, so that nobody else can take the other one and be shown the key.
 * Connections go where the controller says that srun is, with the target that srun named;
 * srun asks for the user's identity. */
#include "slurmd/stepd/x11.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "conf/suboptions.h"
#include "daemon/descriptors.h"
#include "slurmd/job/stock_stepd.h"
#include "slurmd/stepd/track/proc.h"
#include "wire/base/log.h"
#include "wire/proto/alloc.h"
#include "wire/proto/cred.h"
#include "wire/proto/step.h"

#define PORT_BASE 6000          /* of display 0 */
#define DISPLAY_FIRST 20        /* ssh begins at 10 */
#define DISPLAY_LAST 99
#define TUNNELS_MAX 256         /* as many clients as an X server has */
#define READY_MS 30000          /* xauth waits for a lock in the home directory */
#define ASK_MS 40000
#define END_TRIES 500           /* 10 ms each */

/* An address of IPv4 among those of IPv6, in the kernel's tables; on a big-endian machine
 * the words are written the other way round. */
#if __BYTE_ORDER__ == __ORDER_LITTLE_ENDIAN__
#define MAPPED "0000000000000000FFFF0000"
#else
#define MAPPED "00000000000000000000FFFF"
#endif

/* Nodes of the job where programs find a display. */
enum x11_where { X11_ALL = 1, X11_BATCH = 2, X11_FIRST = 4, X11_LAST = 8 };

static struct x11 {
	pid_t pid;                      /* 0: no forwarding */
	int control;                    /* closed: the end */
	int display;
	char keys[512];
} x11 = { .control = -1 };

/* What the process works with. */
static struct x11_server {
	const struct step *step;
	const char *tmp_fs;
	struct wire_addr srun;
	int control, listener[2];       /* IPv4, IPv6 (-1 where there is none) */
	atomic_int tunnels;
} server;

static bool wanted_here(struct step *s)
{
	uint16_t where = s->cred->job_x11;
	uint32_t n = 0, here;

	if (!where || where & X11_ALL)
		return where;
	here = step_node_index(s, s->cred->job_hostlist, &n, NULL, -1);
	return (where & (X11_FIRST | X11_BATCH) && here == 0) ||
	       (where & X11_LAST && here != NO_VAL && here + 1 == n);
}

/* --- the listener --- */

static int loopback_listen(int family, int port)
{
	struct sockaddr_in v4 = { .sin_family = AF_INET, .sin_port = htons((uint16_t)port),
				  .sin_addr.s_addr = htonl(INADDR_LOOPBACK) };
	struct sockaddr_in6 v6 = { .sin6_family = AF_INET6, .sin6_port = htons((uint16_t)port),
				   .sin6_addr = IN6ADDR_LOOPBACK_INIT };
	const struct sockaddr *a = family == AF_INET ? (void *)&v4 : (void *)&v6;
	int fd = socket(family, SOCK_STREAM | SOCK_CLOEXEC, 0), on = 1, rc;

	if (fd < 0)
		return -1;
	(void)setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
	if (bind(fd, a, family == AF_INET ? sizeof v4 : sizeof v6) == 0 && listen(fd, 64) == 0)
		return fd;
	rc = errno;
	close(fd);
	errno = rc;
	return -1;
}

/* The first display whose port is free; 0 none. */
static int display_open(int listener[2])
{
	for (int d = DISPLAY_FIRST; d <= DISPLAY_LAST; d++) {
		listener[0] = loopback_listen(AF_INET, PORT_BASE + d);
		if (listener[0] < 0)
			continue;
		listener[1] = loopback_listen(AF_INET6, PORT_BASE + d);
		if (listener[1] >= 0 || errno != EADDRINUSE)
			return d;
		close(listener[0]);
	}
	return 0;
}

/* --- the file of keys --- */

/* One command of xauth's, which keeps others from the file meanwhile. */
static bool xauth_run(const char *file, const char *command)
{
	char *argv[] = { "xauth", "-q", "-f", (char *)(uintptr_t)file, "source", "-", NULL };
	size_t len = strlen(command);
	int p[2], status = -1;
	pid_t pid;

	if (pipe(p) < 0)
		return false;
	pid = fork();
	if (pid == 0) {
		(void)dup2(p[0], 0);
		descriptors_close(3, NULL, 0);
		execvpe(argv[0], argv, (char *[]){ "PATH=/usr/bin:/bin:/usr/local/bin", NULL });
		_exit(127);
	}
	close(p[0]);
	if (pid > 0 && write(p[1], command, len) != (ssize_t)len)
		status = -1;
	close(p[1]);
	return pid > 0 && waitpid(pid, &status, 0) == pid && status == 0;
}

static bool own_file(const struct step *s)
{
	/* a job with a /tmp of its own would not see it */
	return !s->ns.conf && !conf_sub_set(s->conf, CONF_SUB(x11parameters, home_xauthority));
}

static bool keys_write(const struct step *s, int display, char *file, size_t size)
{
	const char *cookie = s->prolog->x11_magic_cookie;
	char host[256] = "", *command;
	bool good;
	int fd, n;

	/* else it would be a command of its own to xauth */
	if (!cookie || !*cookie || cookie[strspn(cookie, "0123456789abcdefABCDEF")])
		return false;
	n = own_file(s) ? snprintf(file, size, "%s/.Xauthority-XXXXXX", server.tmp_fs) :
	    snprintf(file, size, "%s/.Xauthority", s->home ? s->home : "");
	if (n < 0 || (size_t)n >= size)
		return false;
	if (own_file(s)) {
		fd = mkstemp(file);
		if (fd < 0)
			return false;
		close(fd);
	}
	(void)gethostname(host, sizeof host - 1);
	command = mem_printf("add %s/unix:%d . %s\n", host, display, cookie);
	good = xauth_run(file, command);
	free(command);
	if (!good && own_file(s))
		(void)unlink(file);
	return good;
}

static void keys_clear(const struct step *s, int display, const char *file)
{
	char host[256] = "", *command;

	if (own_file(s)) {
		(void)unlink(file);
		return;
	}
	(void)gethostname(host, sizeof host - 1);
	command = mem_printf("remove %s/unix:%d\n", host, display);
	(void)xauth_run(file, command);
	free(command);
}

/* --- connections --- */

/* Bytes on their way in one direction. */
struct flow {
	int from, to;
	char buf[32768];
	size_t at, len;
	bool over;
};

/* What can be done now.  False: the connection is broken. */
static bool flow_move(struct flow *f)
{
	ssize_t n;

	if (f->at == f->len) {
		n = recv(f->from, f->buf, sizeof f->buf, MSG_DONTWAIT);
		if (n < 0)
			return errno == EAGAIN || errno == EINTR;
		f->at = 0;
		f->len = (size_t)n;
		if (n == 0) {
			f->over = true;
			return shutdown(f->to, SHUT_WR) == 0;
		}
	}
	n = send(f->to, f->buf + f->at, f->len - f->at, MSG_DONTWAIT | MSG_NOSIGNAL);
	if (n < 0)
		return errno == EAGAIN || errno == EINTR;
	f->at += (size_t)n;
	return true;
}

static void carry(int a, int b)
{
	struct flow *f = mem_zalloc(2 * sizeof *f);
	bool good = true;

	f[0].from = f[1].to = a;
	f[1].from = f[0].to = b;
	while (good && !(f[0].over && f[1].over)) {
		struct pollfd p[2];

		for (int i = 0; i < 2; i++) {
			bool full = f[i].at < f[i].len;

			p[i] = (struct pollfd){
				.fd = f[i].over ? -1 : full ? f[i].to : f[i].from,
				.events = full ? POLLOUT : POLLIN,
			};
		}
		if (poll(p, 2, -1) < 0 && errno != EINTR)
			break;
		for (int i = 0; i < 2 && good; i++)
			if (p[i].fd >= 0 && p[i].revents)
				good = flow_move(&f[i]);
	}
	free(f);
}

/* The kernel's table of connections has a line for the other end of this one; ends are the
 * two addresses as it writes them.  False: no such line. */
static bool peer_find(const char *table, const char *ends, unsigned *uid)
{
	FILE *f = fopen(table, "re");
	bool found = false;
	char line[512];

	while (f && !found && fgets(line, sizeof line, f)) {
		const char *p = strstr(line, ends);

		/* 01: open; what is left of a closed one would be root's */
		found = p && sscanf(p + strlen(ends), " 01 %*s %*s %*s %u", uid) == 1;
	}
	if (f)
		fclose(f);
	return found;
}

/* Many X servers let in whoever has the user's identity, and srun has it: then the key
 * keeps nobody out, and others on this node must not get as far. */
static bool peer_welcome(int fd)
{
	union {
		struct sockaddr any;
		struct sockaddr_in v4;
		struct sockaddr_in6 v6;
	} a[2];                         /* theirs, ours */
	char text[2][48], ends[100], mapped[160];
	socklen_t n = sizeof *a, m = sizeof *a;
	unsigned uid = 0;
	bool known;

	if (getpeername(fd, &a[0].any, &n) || getsockname(fd, &a[1].any, &m))
		return false;
	for (int i = 0; i < 2; i++) {
		const uint32_t *w = a[i].v6.sin6_addr.s6_addr32;

		if (a[i].any.sa_family == AF_INET)
			(void)snprintf(text[i], sizeof *text, "%08X:%04X", a[i].v4.sin_addr.s_addr,
				       ntohs(a[i].v4.sin_port));
		else
			(void)snprintf(text[i], sizeof *text, "%08X%08X%08X%08X:%04X", w[0], w[1],
				       w[2], w[3], ntohs(a[i].v6.sin6_port));
	}
	(void)snprintf(ends, sizeof ends, " %s %s", text[0], text[1]);
	(void)snprintf(mapped, sizeof mapped, " " MAPPED "%s " MAPPED "%s", text[0], text[1]);
	if (a[0].any.sa_family == AF_INET)
		known = peer_find("/proc/net/tcp", ends, &uid) ||
			peer_find("/proc/net/tcp6", mapped, &uid);
	else
		known = peer_find("/proc/net/tcp6", ends, &uid);
	return known && (uid == server.step->uid || uid == 0);
}

/* A program has connected: ask srun for a connection to the real display. */
static void *tunnel_main(void *arg)
{
	const struct step *s = server.step;
	int here = (int)(intptr_t)arg, there = -1, on = 1;
	struct net_forward_msg m;
	struct err_text why = {""};

	if (!peer_welcome(here)) {
		close(here);
		atomic_fetch_sub(&server.tunnels, 1);
		return NULL;
	}
	wire_init(&net_forward_msg_desc, &m);
	m.step_id = s->id;
	m.port = s->prolog->x11_target_port;
	m.target = s->prolog->x11_target;
	if (rpc_open(s->auth, &server.srun, s->version, s->uid, SRUN_NET_FORWARD, &m,
		     (int)s->conf->messagetimeout * 1000, &there, &why) == E_OK) {
		(void)setsockopt(here, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
		(void)setsockopt(there, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
		carry(here, there);
		close(there);
	}
	close(here);
	atomic_fetch_sub(&server.tunnels, 1);
	return NULL;
}

static void tunnel_start(int listener)
{
	int fd = accept4(listener, NULL, NULL, SOCK_CLOEXEC);
	pthread_t t;

	if (fd < 0)
		return;
	if (atomic_fetch_add(&server.tunnels, 1) < TUNNELS_MAX &&
	    pthread_create(&t, NULL, tunnel_main, (void *)(intptr_t)fd) == 0) {
		(void)pthread_detach(t);
		return;
	}
	atomic_fetch_sub(&server.tunnels, 1);
	close(fd);
}

/* --- the process --- */

[[noreturn]] static void server_run(int display);
static void server_run(int display)
{
	const int keep[] = { server.control, server.listener[0], server.listener[1] };
	struct pollfd p[3] = { { .fd = server.control, .events = POLLIN },
			       { .fd = server.listener[0], .events = POLLIN },
			       { .fd = server.listener[1], .events = POLLIN } };
	char file[sizeof x11.keys] = "";

	user_server(server.step, keep, 3);
	if (!keys_write(server.step, display, file, sizeof file))
		_exit(1);
	(void)send(server.control, file, strlen(file) + 1, MSG_NOSIGNAL);
	while (!p[0].revents) {
		if (poll(p, 3, -1) < 0)
			continue;
		for (int i = 1; i < 3; i++)
			if (p[i].revents)
				tunnel_start(p[i].fd);
	}
	keys_clear(server.step, display, file);
	_exit(0);
}

/* The process is there when it has told the name of its file. */
static bool server_ready(void)
{
	struct pollfd p = { .fd = x11.control, .events = POLLIN };
	ssize_t n = poll(&p, 1, READY_MS) > 0 ? recv(x11.control, x11.keys, sizeof x11.keys, 0) : -1;

	if (n > 0 && !x11.keys[n - 1])
		return true;
	x11.keys[0] = '\0';
	return false;
}

static bool server_start(struct step *s)
{
	int p[2];

	if (rpc_resolve(s->prolog->x11_alloc_host, s->prolog->x11_alloc_port, &server.srun)) {
		log_error("X11 forwarding: no address for %s", s->prolog->x11_alloc_host);
		return false;
	}
	server.step = s;
	server.tmp_fs = step_tmp_fs(s);
	x11.display = display_open(server.listener);
	if (!x11.display || socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, p) < 0) {
		log_error("X11 forwarding: no port is free: %s", strerror(errno));
		return false;
	}
	server.control = p[1];
	x11.control = p[0];
	x11.pid = fork();
	if (x11.pid == 0)
		server_run(x11.display);
	close(p[1]);
	for (int i = 0; i < 2; i++)
		if (server.listener[i] >= 0)
			close(server.listener[i]);
	if (x11.pid > 0)
		proc_spare(x11.pid);
	if (x11.pid > 0 && server_ready())
		return true;
	log_error("X11 forwarding: the key cannot be written for uid %u (is xauth installed?)", s->uid);
	return false;
}

void x11_start(struct step *s)
{
	if (s->kind != KIND_EXTERN || !s->prolog->x11 || !wanted_here(s))
		return;
	if (server_start(s)) {
		log_info("X11 forwarding established on DISPLAY=localhost:%d.0", x11.display);
		return;
	}
	x11_stop();
	x11.display = 0;
}

void x11_stop(void)
{
	if (x11.control >= 0)
		close(x11.control);
	x11.control = -1;
	if (x11.pid <= 0)
		return;
	for (int i = 0; i < END_TRIES; i++) {
		if (waitpid(x11.pid, NULL, WNOHANG) != 0) {     /* or somebody else did */
			x11.pid = 0;
			return;
		}
		usleep(10000);
	}
	(void)kill(x11.pid, SIGKILL);
	x11.pid = 0;
}

int x11_display(const char **keys)
{
	*keys = x11.keys;
	return x11.display;
}

/* --- the tasks' side --- */

void x11_env(struct step *s)
{
	char path[256], keys[sizeof x11.keys] = "";
	int display = 0;
	enum err e;

	if (!wanted_here(s))
		return;
	stepd_socket_path(path, sizeof path, s->start.spool_dir, s->start.node_name, s->id.job_id,
			  STEP_EXTERN, NO_VAL);
	e = stock_stepd_display(path, &display, keys, sizeof keys, ASK_MS);
	if (e || !display) {
		log_error("X11 forwarding is not there on node %s%s%s", s->start.node_name,
			  e ? ": " : "", e ? err_str((int)e) : "");
		envv_set(&s->env, "DISPLAY", "SLURM_X11_SETUP_FAILED");
		return;
	}
	envv_set(&s->env, "DISPLAY", "localhost:%d.0", display);
	if (*keys)
		envv_set(&s->env, "XAUTHORITY", "%s", keys);
}
