/* SPDX-License-Identifier: Apache-2.0
 *
 * See stock_stepd.h.  The socket speaks native integers: both sides name their
 * release, then questions by number, several a connection.
 *
 * Keeps: never blocks longer than the caller allows. */
#include "slurmd/job/stock_stepd.h"

#include <errno.h>
#include <signal.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/un.h>
#include <unistd.h>

#include "wire/proto/base.h"
#include "wire/proto/local.h"
#include "wire/proto/step.h"
#include "wire/states.h"

#define PIDS_MAX 1000000u

enum question {
	ASK_SLUID = 1, ASK_SIGNAL = 4, ASK_DAEMON_PID = 9, ASK_SUSPEND, ASK_RESUME, ASK_TERMINATE,
	ASK_PIDS = 15, ASK_COMPLETION = 18, ASK_UID = 20, ASK_NODE_ID, ASK_X11_DISPLAY = 23
};

struct link {
	int fd;
	enum wire_version version;      /* the step daemon's */
	bool broken;
};

static void stock_stepd_put(struct link *l, const void *from, size_t n)
{
	if (!l->broken && send(l->fd, from, n, MSG_NOSIGNAL) != (ssize_t)n)
		l->broken = true;
}

static void put_int(struct link *l, int v)
{
	stock_stepd_put(l, &v, sizeof v);
}

static void stock_stepd_get(struct link *l, void *to, size_t n)
{
	memset(to, 0, n);
	if (!l->broken && recv(l->fd, to, n, MSG_WAITALL) != (ssize_t)n)
		l->broken = true;
}

static int get_int(struct link *l)
{
	int v;

	stock_stepd_get(l, &v, sizeof v);
	return v;
}

/* The end of most answers. */
static enum err get_result(struct link *l)
{
	int rc = get_int(l), number = get_int(l);

	if (l->broken)
		return E_D_JOB_NOTRUNNING;
	if (rc == 0)
		return E_OK;
	return rc > 0 ? (enum err)rc : number > 0 ? (enum err)number : E_FAIL;
}

static enum err ask_signal(struct link *l, int sig, uint32_t flags, uint32_t uid)
{
	put_int(l, ASK_SIGNAL);
	put_int(l, sig);
	put_int(l, (int)flags);
	put_int(l, 0);          /* no details */
	stock_stepd_put(l, &uid, sizeof uid);
	return get_result(l);
}

static enum err ask_plain(struct link *l, enum question what)
{
	uint16_t specialized = 0;

	put_int(l, (int)what);
	if (what != ASK_TERMINATE && wire_version_in(l->version, UNTIL(23_11)))
		stock_stepd_put(l, &specialized, sizeof specialized);
	return get_result(l);
}

static enum err ask_info(struct link *l, struct stepd_reply *r, struct arena *mem)
{
	struct stepd_place place;
	struct stepd_run run = { 0 };
	struct wire_out o = { 0 };
	uint32_t uid;
	pid_t pid;

	put_int(l, ASK_DAEMON_PID);
	stock_stepd_get(l, &pid, sizeof pid);
	put_int(l, ASK_UID);
	stock_stepd_get(l, &uid, sizeof uid);
	put_int(l, ASK_NODE_ID);
	stock_stepd_get(l, &place.node_rank, sizeof place.node_rank);
	if (wire_version_in(l->version, SINCE(26_05))) {
		put_int(l, ASK_SLUID);
		stock_stepd_get(l, &run.sluid, sizeof run.sluid);
	}
	wire_pack(&o, &stepd_place_desc, &place, WIRE_VERSION_KEPT);
	wire_pack(&o, &stepd_run_desc, &run, WIRE_VERSION_KEPT);
	r->body = (struct wire_mem){ memcpy(arena_alloc(mem, o.len), o.base, o.len), (uint32_t)o.len };
	wire_out_fini(&o);
	r->pid = (uint32_t)pid;
	r->uid = uid;
	return l->broken ? E_D_JOB_NOTRUNNING : E_OK;
}

static enum err ask_pids(struct link *l, struct stepd_reply *r, struct arena *mem)
{
	uint32_t n;

	put_int(l, ASK_PIDS);
	stock_stepd_get(l, &n, sizeof n);
	if (l->broken || n > PIDS_MAX)
		return E_D_JOB_NOTRUNNING;
	r->pids = arena_alloc(mem, (n + 1) * sizeof *r->pids);
	for (r->pids_count = 0; r->pids_count < n; r->pids_count++)
		stock_stepd_get(l, &r->pids[r->pids_count], sizeof *r->pids);
	return l->broken ? E_D_JOB_NOTRUNNING : E_OK;
}

/* A child of its tree has ended, or a step that it manages. */
static enum err ask_completion(struct link *l, const struct stepd_request *q, struct arena *mem)
{
	struct wire_in in = { .p = q->body.p, .end = q->body.p + q->body.len, .mem = mem };
	struct step_complete_msg m;
	struct wire_out acct = { 0 };
	enum wire_version v;

	wire_init(&step_complete_msg_desc, &m);
	if (!wire_version_find(q->version, &v))
		return E_PROTOCOL_VERSION_ERROR;
	wire_unpack(&in, &step_complete_msg_desc, &m, v);
	wire_pack(&acct, &jobacctinfo_desc, &m.jobacct, l->version);
	if (in.failed || acct.failed) {
		wire_out_fini(&acct);
		return E_COMMUNICATIONS_RECEIVE_ERROR;
	}
	put_int(l, ASK_COMPLETION);
	put_int(l, (int)m.range_first);
	put_int(l, (int)m.range_last);
	put_int(l, (int)m.step_rc);
	if (wire_version_in(l->version, SINCE(24_05))) {
		bool manager = m.send_to_stepmgr;

		stock_stepd_put(l, &m.step_id.step_id, sizeof m.step_id.step_id);
		stock_stepd_put(l, &manager, sizeof manager);
	}
	put_int(l, (int)acct.len);
	stock_stepd_put(l, acct.base, acct.len);
	wire_out_fini(&acct);
	return get_result(l);
}

static enum err ask_notify(struct link *l, const char *text)
{
	size_t size = strlen(text) + 1;

	put_int(l, REQUEST_JOB_NOTIFY);
	put_int(l, (int)size);
	stock_stepd_put(l, text, size);
	return get_int(l) || l->broken ? E_D_JOB_NOTRUNNING : E_OK;
}

/* At once, or so that it can end by itself.  A suspended step takes no signal but SIGKILL. */
static enum err ask_end(struct link *l, uint32_t sig, uint32_t word, uint32_t uid)
{
	if (word)
		(void)ask_signal(l, (int)word, 0, uid);
	if (sig == SIGKILL || ask_signal(l, SIGCONT, 0, uid) == E_D_STEP_SUSPENDED) {
		(void)ask_signal(l, SIGKILL, 0, uid);
		return ask_plain(l, ASK_TERMINATE);
	}
	return ask_signal(l, SIGTERM, 0, uid);
}

static enum err ask_any(struct link *l, const struct stepd_request *q, struct stepd_reply *r,
			struct arena *mem)
{
	static const uint32_t words[] = { SIG_TIME_LIMIT, SIG_PREEMPTED, SIG_NODE_FAIL };

	switch (q->op) {
	case STEPD_INFO:
		return ask_info(l, r, mem);
	case STEPD_SIGNAL:
		return ask_signal(l, (int)q->signal, q->flags, q->uid);
	case STEPD_TERMINATE:
		return ask_end(l, q->signal, 0, q->uid);
	case STEPD_TIMELIMIT:
		return ask_end(l, SIGTERM, q->signal < 3 ? words[q->signal] : 0, q->uid);
	case STEPD_SUSPEND:
		return ask_plain(l, ASK_SUSPEND);
	case STEPD_RESUME:
		return ask_plain(l, ASK_RESUME);
	case STEPD_PIDS:
		return ask_pids(l, r, mem);
	case STEPD_NOTIFY:
		return ask_notify(l, q->text ? q->text : "");
	case STEPD_COMPLETE:
		return ask_completion(l, q, mem);
	case STEPD_MANAGE:
		if (q->type == REQUEST_STEP_COMPLETE)
			return ask_completion(l, q, mem);
		[[fallthrough]];
	default:
		r->why = "The step was started by another slurmd: its slurmstepd cannot be asked for this";
		return E_NOT_SUPPORTED;
	}
}

/* Theirs below our own number is refused by some: say the newest first. */
static enum err stock_stepd_hello(struct link *l, enum wire_version ours)
{
	int theirs;

	errno = 0;
	put_int(l, wire_version_number(ours));
	theirs = get_int(l);
	if (l->broken && errno == EAGAIN)
		return E_COMMUNICATIONS_READ_TIMEOUT;
	if (l->broken || theirs <= 0 || theirs > UINT16_MAX ||
	    !wire_version_find((uint16_t)theirs, &l->version))
		return E_PROTOCOL_VERSION_ERROR;
	return E_OK;
}

/* Connect and greet; *l is open after E_OK only. */
static enum err link_open(struct link *l, const char *path, enum wire_version ours, int timeout_ms)
{
	struct timeval limit = { .tv_sec = timeout_ms / 1000,
				 .tv_usec = timeout_ms % 1000 * 1000 };
	struct sockaddr_un a = { .sun_family = AF_UNIX };
	enum err e;

	if (strlen(path) >= sizeof a.sun_path)
		return E_D_INVALID_SOCKET_NAME_LEN;
	strcpy(a.sun_path, path);
	l->fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
	if (l->fd < 0)
		return E_D_JOB_NOTRUNNING;
	(void)setsockopt(l->fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
	(void)setsockopt(l->fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);
	if (connect(l->fd, (struct sockaddr *)&a, sizeof a))    /* a step daemon that stands still may have its queue full */
		e = errno == EAGAIN ? E_COMMUNICATIONS_WRITE_TIMEOUT : E_D_JOB_NOTRUNNING;
	else
		e = stock_stepd_hello(l, ours);
	if (e)
		close(l->fd);
	return e;
}

/* Theirs says its own release, ours the one that it was greeted with. */
bool stock_stepd_is(const char *path, int timeout_ms)
{
	for (unsigned k = 0; k < 2; k++) {
		enum wire_version greeting = wire_version_guess(k);
		struct link l = { .broken = false };

		if (link_open(&l, path, greeting, timeout_ms))
			return false;
		close(l.fd);
		if (l.version != greeting)
			return true;
	}
	return false;
}

enum err stock_stepd_ask(const char *path, const struct stepd_request *q,
			 struct stepd_reply *r, struct arena *mem, int timeout_ms)
{
	struct link l = { .broken = false };
	enum err e;

	wire_init(&stepd_reply_desc, r);
	e = link_open(&l, path, WIRE_VERSION_KEPT, timeout_ms);
	if (e)
		return e;
	e = ask_any(&l, q, r, mem);
	close(l.fd);
	return e;
}

enum err stock_stepd_display(const char *path, int *display, char *keys, size_t size,
			     int timeout_ms)
{
	struct link l = { .broken = false };
	enum err e = link_open(&l, path, WIRE_VERSION_KEPT, timeout_ms);
	int n;

	if (e)
		return e;
	put_int(&l, ASK_X11_DISPLAY);
	*display = get_int(&l);
	n = get_int(&l);
	*keys = '\0';
	if (n < 0 || (size_t)n > size)
		l.broken = true;
	else if (n)
		stock_stepd_get(&l, keys, (size_t)n);
	if (n > 0 && !l.broken)
		keys[n - 1] = '\0';
	close(l.fd);
	return l.broken ? E_COMMUNICATIONS_RECEIVE_ERROR : E_OK;
}
