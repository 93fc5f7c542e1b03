/* SPDX-License-Identifier: Apache-2.0
 *
 * Forwarding: a message whose header names further nodes is sent on, the same
 * credential and body under a new header, to the heads of up to TreeWidth
 * branches; their answers and those they collected go into ours.
 *
 * Keeps: every node named gets exactly one entry; a head that cannot be
 * reached does not cost its branch more than its own time-out: the rest is
 * then contacted by us.  May not: block; names are resolved in a worker. */
#include <arpa/inet.h>
#include <errno.h>
#include <netinet/in.h>
#include <poll.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include "daemon/clock.h"
#include "daemon/loop.h"
#include "slurmd/net/split.h"
#include "slurmd/net/req.h"
#include "wire/addr.h"
#include "wire/base/log.h"
#include "wire/proto/misc.h"

#define PATIENCE_MAX_MS 3600000u
#define RETRY_USEC 400000
#define RETRY_MAX_SEC 5
#define DIRECT_MAX 64           /* of an orphaned branch, contacted at once */

struct branch {
	struct work work;               /* resolving */
	struct req *q;
	char **names;                   /* head first; in q->fwd_mem */
	uint32_t count;
	uint16_t width, depth;
	struct wire_addr addr;
	enum err resolved;
	int fd;
	struct event *ev;
	struct wire_out out;
	size_t out_off;
	uint8_t head[4], *buf;          /* buf in q->fwd_mem once complete */
	size_t have, want, cap;
	bool in_body;
};

struct fwd {
	uint32_t pending;               /* branches under way */
	uint32_t unknown;               /* nodes without an address */
	int64_t retry_until;            /* by clock_mono_usec(): a node that refuses the connection is tried again */
};

static void fwd_end(struct req *q)
{
	if (q->fwd->unknown > 1)
		log_error("forward: no address for %u hosts of %.200s", q->fwd->unknown,
			  q->frame.header.fwd_nodes);
	free(q->fwd);
	q->fwd = NULL;
	if (q->working)
		return;
	if (q->silent)
		req_finish_silent(q);
	else
		req_flush(q);
}

/* Clients know the answers of other nodes as plain codes only: stock node
 * daemons pass an RC_MSG of a child on as an RC. */
static void ret_plain(struct req *q, struct wire_ret *r)
{
	const struct return_code2_msg *m = r->body;
	struct return_code_msg *code;

	if (r->type != RESPONSE_SLURM_RC_MSG || !m)
		return;
	code = arena_zalloc(&q->fwd_mem, sizeof *code);
	code->return_code = m->return_code;
	r->type = RESPONSE_SLURM_RC;
	r->desc = &return_code_msg_desc;
	r->body = code;
}

static void ret_add(struct req *q, const struct wire_ret *r)
{
	if (q->ret_count == q->ret_cap) {
		uint32_t cap = q->ret_cap ? 2 * q->ret_cap : 16;
		struct wire_ret *v = arena_alloc(&q->fwd_mem, cap * sizeof *v);

		if (q->ret_count)
			memcpy(v, q->ret, q->ret_count * sizeof *v);
		q->ret = v;
		q->ret_cap = cap;
	}
	if (q->ret_count == UINT16_MAX)
		return;
	q->ret[q->ret_count] = *r;
	ret_plain(q, &q->ret[q->ret_count++]);
}

static void ret_failed(struct req *q, const char *node, enum err e)
{
	struct wire_ret r = { .err = (uint32_t)e, .type = RESPONSE_FORWARD_FAILED,
			      .node_name = node };

	ret_add(q, &r);
}

static void branch_end(struct branch *b)
{
	struct req *q = b->q;

	if (b->ev)
		event_free(b->ev);
	if (b->fd >= 0)
		close(b->fd);
	wire_out_fini(&b->out);
	free(b->buf);
	free(b);
	if (--q->fwd->pending == 0)
		fwd_end(q);
	req_unref(q);
}

static void branch_start(struct req *q, char **names, uint32_t count, uint16_t width);

static void branches_start(struct req *q, char **names, uint32_t count, uint16_t width)
{
	uint32_t n = count ? split_branches(count, width) : 0;

	for (uint32_t k = 0; k < n; k++) {
		uint32_t first, size;

		split_branch(count, n, k, &first, &size);
		branch_start(q, names + first, size, width);
	}
}

/* The head hands nothing on.  The nodes behind it may be well: they are told directly,
 * unless they are too many. */
static void branch_bypass(struct branch *b)
{
	if (b->count > 1) {
		uint16_t width = b->count - 1 <= DIRECT_MAX ? SPLIT_NO_TREE : b->width;

		branches_start(b->q, b->names + 1, b->count - 1, width);
	}
	branch_end(b);
}

static void branch_fail(struct branch *b, enum err e)
{
	log_debug("forward: %s to %s failed: %s", wire_type_name(b->q->frame.header.type),
		  b->names[0], err_str(e));
	ret_failed(b->q, b->names[0], e);
	branch_bypass(b);
}

/* ---- the answer -------------------------------------------------------- */

static bool refuses_credential(const struct wire_frame *f, const struct return_code_msg *m)
{
	return f->header.type == RESPONSE_SLURM_RC && m->return_code == E_PROTOCOL_AUTHENTICATION_ERROR;
}

static bool answered_for(const struct req *q, uint32_t from, const char *name)
{
	for (uint32_t k = from; k < q->ret_count; k++)
		if (streq(q->ret[k].node_name, name))
			return true;
	return false;
}

static void answer_take(struct branch *b)
{
	struct req *q = b->q;
	uint32_t from = q->ret_count;
	uint8_t *bytes = arena_alloc(&q->fwd_mem, b->want);
	struct wire_frame f;
	struct wire_ret own = { .node_name = b->names[0] };
	const struct wire_type *type;

	memcpy(bytes, b->buf, b->want);
	if (wire_answer_parse(bytes, b->want, &q->fwd_mem, &f) ||
	    f.header.version != q->frame.header.version ||
	    wire_body_unpack(&f, &q->fwd_mem, &type, &own.body)) {
		branch_fail(b, E_COMMUNICATIONS_RECEIVE_ERROR);
		return;
	}
	own.type = f.header.type;
	own.desc = type->body;
	ret_add(q, &own);
	if (!f.header.ret_cnt && refuses_credential(&f, own.body)) {
		branch_bypass(b);
		return;
	}
	for (uint16_t k = 0; k < f.header.ret_cnt; k++)
		ret_add(q, &f.header.ret[k]);
	for (uint32_t k = 1; k < b->count; k++)
		if (!answered_for(q, from, b->names[k]))
			ret_failed(q, b->names[k], E_COMMUNICATIONS_CONNECTION_ERROR);
	branch_end(b);
}

static void on_answer(evutil_socket_t fd, short what, void *arg)
{
	struct branch *b = arg;
	ssize_t n;

	if (what & EV_TIMEOUT && !loop_is_ready(fd, LOOP_READ)) {
		branch_fail(b, E_PROTOCOL_SOCKET_IMPL_TIMEOUT);
		return;
	}
	for (;;) {
		if (!b->in_body)
			n = read(fd, b->head + b->have, 4 - b->have);
		else
			n = read(fd, b->buf + b->have, b->cap - b->have);
		if (n < 0 && (errno == EAGAIN || errno == EINTR))
			return;
		if (n <= 0) {
			branch_fail(b, E_COMMUNICATIONS_RECEIVE_ERROR);
			return;
		}
		b->have += (size_t)n;
		if (!b->in_body) {
			if (b->have < 4)
				continue;
			b->want = (size_t)b->head[0] << 24 | (size_t)b->head[1] << 16 |
				  (size_t)b->head[2] << 8 | b->head[3];
			if (!b->want || b->want > WIRE_FRAME_MAX_UNAUTH) {
				branch_fail(b, E_COMMUNICATIONS_RECEIVE_ERROR);
				return;
			}
			b->in_body = true;
			b->have = 0;
		}
		if (b->have == b->want)
			break;
		if (b->have == b->cap) {
			b->cap = b->cap ? 2 * b->cap : 1024;
			if (b->cap > b->want)
				b->cap = b->want;
			b->buf = mem_realloc(b->buf, b->cap);
		}
	}
	event_del(b->ev);
	answer_take(b);
}

/* ---- sending ----------------------------------------------------------- */

/* What the sender allows for one hop, times the hops below the head, so that
 * we always wait longer than those we wait for. */
static struct timeval fwd_patience(const struct branch *b)
{
	uint32_t hop = b->q->site->conf->messagetimeout * 1000u;
	const struct wire_header *in = &b->q->frame.header;
	uint64_t ms, allowed = in->fwd_timeout_ms;

	/* a sender that tells the tree's depth waits just so long for all of it */
	if (in->fwd_tree_depth > b->depth + 1u)
		allowed = allowed * (b->depth + 1u) / in->fwd_tree_depth;
	if (hop < 1000)
		hop = 10000;
	ms = (uint64_t)hop * (b->depth + 1u);
	if (ms < allowed)
		ms = allowed;
	if (ms > PATIENCE_MAX_MS)
		ms = PATIENCE_MAX_MS;
	return (struct timeval){ .tv_sec = (time_t)(ms / 1000), .tv_usec = 0 };
}

static void branch_connect(struct branch *b);

static void on_retry(evutil_socket_t fd, short what, void *arg)
{
	struct branch *b = arg;

	(void)fd, (void)what;
	event_free(b->ev);
	b->ev = NULL;
	branch_connect(b);
}

static void connect_failed(struct branch *b, int e)
{
	if (e != ECONNREFUSED || clock_mono_usec() >= b->q->fwd->retry_until) {
		branch_fail(b, E_COMMUNICATIONS_CONNECTION_ERROR);
		return;
	}
	if (b->ev)
		event_free(b->ev);
	close(b->fd);
	b->fd = -1;
	b->ev = evtimer_new(b->q->d->base, on_retry, b);
	event_add(b->ev, &(struct timeval){ .tv_usec = RETRY_USEC });
}

static void on_sendable(evutil_socket_t fd, short what, void *arg)
{
	struct branch *b = arg;
	struct timeval limit;
	int e = 0;
	socklen_t n = sizeof e;
	ssize_t k;

	if (what & EV_TIMEOUT && !loop_is_ready(fd, LOOP_WRITE)) {
		branch_fail(b, E_COMMUNICATIONS_CONNECTION_ERROR);
		return;
	}
	if (!b->out_off && (getsockopt(fd, SOL_SOCKET, SO_ERROR, &e, &n) || e)) {
		connect_failed(b, e);
		return;
	}
	k = send(fd, b->out.base + b->out_off, b->out.len - b->out_off, MSG_NOSIGNAL);
	if (k < 0 && errno != EAGAIN && errno != EINTR) {
		branch_fail(b, E_COMMUNICATIONS_SEND_ERROR);
		return;
	}
	if (k > 0)
		b->out_off += (size_t)k;
	if (b->out_off < b->out.len)
		return;
	event_del(b->ev);
	if (b->q->rpc && !b->q->rpc->answers) { /* nor are these */
		branch_end(b);
		return;
	}
	limit = fwd_patience(b);
	event_assign(b->ev, b->q->d->base, fd, EV_READ | EV_PERSIST, on_answer, b);
	event_add(b->ev, &limit);
}

static void header_make(struct branch *b, struct wire_header *h)
{
	const struct wire_header *in = &b->q->frame.header;

	*h = *in;
	h->ret_cnt = 0;
	h->ret = NULL;
	if (!h->orig_addr.family)
		h->orig_addr = b->q->peer;
	h->fwd_cnt = (uint16_t)(b->count - 1);
	h->fwd_nodes = NULL;
	h->fwd_tree_width = b->width == SPLIT_NO_TREE ? in->fwd_tree_width : b->width;
	h->fwd_tree_depth = b->depth;
	h->fwd_timeout_ms = (uint32_t)((uint64_t)in->fwd_timeout_ms * b->depth /
				       (in->fwd_tree_depth > b->depth ? in->fwd_tree_depth : b->depth + 1u));
	if (h->fwd_cnt) {
		char *text = hostlist_compress((const char *const *)b->names + 1,
					       b->count - 1);

		h->fwd_nodes = arena_strdup(&b->q->fwd_mem, text);
		free(text);
	}
}

static void branch_connect(struct branch *b)
{
	struct sockaddr_in a4 = { .sin_family = AF_INET, .sin_port = htons(b->addr.port) };
	struct sockaddr_in6 a6 = { .sin6_family = AF_INET6, .sin6_port = htons(b->addr.port) };
	struct timeval limit = { .tv_sec = b->q->site->conf->tcptimeout };
	struct wire_header h;
	bool v6 = b->addr.family == 10;
	int rc;

	memcpy(&a4.sin_addr, b->addr.ip, 4);
	memcpy(&a6.sin6_addr, b->addr.ip, 16);
	if (!b->out.len) {
		header_make(b, &h);
		wire_frame_forward(&b->out, &b->q->frame, &h);
	}
	b->fd = socket(v6 ? AF_INET6 : AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (b->fd < 0 || b->out.failed) {
		branch_fail(b, E_COMMUNICATIONS_CONNECTION_ERROR);
		return;
	}
	rc = v6 ? connect(b->fd, (struct sockaddr *)&a6, sizeof a6)
		: connect(b->fd, (struct sockaddr *)&a4, sizeof a4);
	if (rc && errno != EINPROGRESS) {
		connect_failed(b, errno);
		return;
	}
	b->ev = event_new(b->q->d->base, b->fd, EV_WRITE | EV_PERSIST, on_sendable, b);
	event_add(b->ev, &limit);
}

static void resolve_run(struct work *w)
{
	struct branch *b = work_of(w, struct branch, work);

	b->resolved = site_node_addr(b->q->site, b->names[0],
				     b->q->frame.header.flags & WIRE_FLAG_BCAST_NETWORK,
				     &b->addr);
}

static void resolve_done(struct work *w)
{
	struct branch *b = work_of(w, struct branch, work);

	if (b->resolved) {
		/* a line for each would fill the disk: the list may be anybody's */
		if (!b->q->fwd->unknown++)
			log_error("forward: can't find address for host %.64s, check slurm.conf",
				  b->names[0]);
		branch_fail(b, E_UNKNOWN_FORWARD_ADDR);
	} else {
		branch_connect(b);
	}
}

/* A numeric address needs no worker. */
static bool resolve_now(struct branch *b)
{
	const struct conf_node *n = conf_node_find(b->q->site->conf, b->names[0]);

	for (uint32_t k = 0; k < b->q->alias_count; k++)
		if (streq(b->q->alias_names[k], b->names[0])) {
			b->addr = b->q->alias_addrs[k];
			return b->addr.family != 0;
		}
	if (!n || !n->addr || b->q->frame.header.flags & WIRE_FLAG_BCAST_NETWORK ||
	    !wire_addr_parse(n->addr, &b->addr))
		return false;
	b->addr.port = n->port ? n->port : b->q->site->conf->slurmdport;
	return true;
}

static void branch_start(struct req *q, char **names, uint32_t count, uint16_t width)
{
	struct branch *b = mem_zalloc(sizeof *b);

	b->q = req_ref(q);
	b->fd = -1;
	b->names = names;
	b->count = count;
	b->width = width;
	b->depth = split_depth(count - 1, width);
	q->fwd->pending++;
	if (resolve_now(b)) {
		branch_connect(b);
		return;
	}
	b->work = (struct work){ .run = resolve_run, .done = resolve_done };
	lanes_submit(q->d->lanes, &b->work, q->who.uid);
}

static int name_cmp(const void *a, const void *b)
{
	return strcmp(*(char *const *)a, *(char *const *)b);
}

static bool node_known(const struct req *q, const char *name)
{
	for (uint32_t k = 0; k < q->alias_count; k++)
		if (streq(q->alias_names[k], name))
			return true;
	return conf_node_find(q->site->conf, name) != NULL;
}

/* Names that nobody knows, or that come twice, cost no work: anybody can write
 * them.  They are answered for, and one line tells of them. */
static uint32_t names_sift(struct req *q, char **names, uint32_t count)
{
	char **sorted = mem_alloc((count + 1) * sizeof *sorted);
	uint32_t left = 0, strange = 0;
	const char *first = NULL;

	memcpy(sorted, names, count * sizeof *sorted);
	qsort(sorted, count, sizeof *sorted, name_cmp);
	for (uint32_t k = 0; k < count; k++) {
		char **at = bsearch(&names[k], sorted, count, sizeof *sorted, name_cmp);

		while (at > sorted && streq(at[-1], names[k]))
			at--;
		if (*at == names[k] && node_known(q, names[k])) {
			names[left++] = names[k];
			continue;
		}
		if (*at == names[k])
			ret_failed(q, names[k], E_UNKNOWN_FORWARD_ADDR);
		first = first ? first : names[k];
		strange++;
	}
	free(sorted);
	if (strange)
		log_error("forward: %u names of uid %u are not nodes, or come twice; the first is %.64s",
			  strange, q->who.uid, first);
	return left;
}

/* What fails as a whole without one of its nodes, or is never repeated, waits for a slurmd that restarts: for less
 * than its sender waits. */
static int64_t retry_sec(const struct req *q)
{
	uint16_t type = q->frame.header.type, half = q->site->conf->messagetimeout / 2;

	if (type != REQUEST_LAUNCH_TASKS && type != REQUEST_LAUNCH_PROLOG && type != REQUEST_FILE_BCAST &&
	    type != REQUEST_SIGNAL_TASKS && type != REQUEST_ABORT_JOB)
		return 0;
	return half < RETRY_MAX_SEC ? half : RETRY_MAX_SEC;
}

/* A sender that has waited for this node in vain has told the nodes behind it by another way.  A second copy would
 * reach them after newer orders: it could suspend a job that was resumed, or end the next run of a job. */
static bool sender_gave_up(const struct req *q)
{
	return q->rpc && q->rpc->answers && q->conn && q->who.encoded &&
	       time(NULL) - q->who.encoded >= q->site->conf->messagetimeout &&
	       poll(&(struct pollfd){ .fd = conn_fd(q->conn), .events = POLLRDHUP }, 1, 0) > 0;
}

void fwd_start(struct req *q)
{
	uint16_t width = q->frame.header.fwd_tree_width;
	struct err_text why;
	uint32_t count = 0;
	char **names;

	if (sender_gave_up(q)) {
		log_info("forward: %s is not handed on, for its sender waits no longer", wire_type_name(q->frame.header.type));
		return;
	}
	if (!width)
		width = q->site->conf->treewidth;
	if (hostlist_expand(q->frame.header.fwd_nodes, &q->fwd_mem, &names, &count, &why) ||
	    count > q->frame.header.fwd_cnt) {
		log_error("forward: bad node list: %s", count ? "more names than it says" : why.text);
		return;
	}
	count = names_sift(q, names, count);
	if (!count)
		return;
	q->fwd = mem_zalloc(sizeof *q->fwd);
	q->fwd->retry_until = clock_mono_usec() + retry_sec(q) * 1000000;
	q->fwd->pending = 1;            /* until all branches are started */
	branches_start(q, names, count, width);
	if (--q->fwd->pending == 0)
		fwd_end(q);
}
