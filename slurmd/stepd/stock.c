/* SPDX-License-Identifier: Apache-2.0
 *
 * The questions that Slurm's own programs on this node ask a step daemon at
 * its socket: scontrol listpids, pidinfo, and the slurmd of Slurm's own that
 * took this node over while the step ran.  They speak in native integers,
 * several questions a connection, and start with their protocol version,
 * which is never the length of a frame of ours.
 *
 * Keeps: only root's orders change the step; a caller that is silent is left.
 * Users ask from the loop, a question when it has arrived: they wait, not we. */
#include <arpa/inet.h>
#include <errno.h>
#include <event2/event.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "daemon/clock.h"
#include "slurmd/stepd/given/abode.h"
#include "slurmd/stepd/io/io.h"
#include "slurmd/site/pid_space.h"
#include "slurmd/stepd/track/proc.h"
#include "slurmd/stepd/step.h"
#include "slurmd/stepd/stepmgr_server.h"
#include "slurmd/stepd/x11.h"
#include "slurmd/job/stepd_api.h"
#include "wire/base/log.h"
#include "wire/base/strbuf.h"
#include "wire/frame.h"
#include "wire/proto/cred.h"
#include "wire/proto/misc.h"
#include "wire/proto/step.h"

#define IDLE_MS 2000            /* between questions of one caller: a busy node is slow */
#define QUESTIONS_MAX 64

#define TEXT_MAX 65536          /* details, messages, accounting records */

enum question {
	ASK_SLUID = 1, ASK_SIGNAL = 4, ASK_STATE, ASK_ATTACH = 7, ASK_PID_IN_STEP, ASK_DAEMON_PID,
	ASK_SUSPEND, ASK_RESUME, ASK_TERMINATE, ASK_TASKS = 14, ASK_PIDS, ASK_RECONFIGURE, ASK_STAT,
	ASK_COMPLETION, ASK_MEMORY, ASK_UID, ASK_NODE_ID, ASK_ADOPT, ASK_X11_DISPLAY,
	ASK_USER, ASK_GROUPS, ASK_NAMESPACE, ASK_HOST, ASK_NAMESPACES, ASK_NEW_MEMORY = 30,
	ASK_NOTIFY = REQUEST_JOB_NOTIFY
};

#define NAME_BYTES 256

/* A question's number.  What nss_slurm and scontrol getent ask has more: whom it
 * concerns, a user's or group's number (none with ASK_HOST), the length of a name and
 * the name. */
struct asked {
	int words[4 + NAME_BYTES / sizeof(int)];
};

/* One caller. */
struct caller {
	struct step *step;
	int fd;
	struct asked asked;
	enum wire_version version;
	struct arena mem;
};

static bool stock_readable(int fd, int ms)
{
	struct pollfd p = { .fd = fd, .events = POLLIN };

	return poll(&p, 1, ms) > 0;
}

static bool stock_get(int fd, void *to, size_t n)
{
	return stock_readable(fd, IDLE_MS) && recv(fd, to, n, MSG_WAITALL) == (ssize_t)n;
}

static bool stock_put(int fd, const void *from, size_t n)
{
	return send(fd, from, n, MSG_NOSIGNAL | MSG_DONTWAIT) == (ssize_t)n;
}

/* The words of a question before its name. */
static size_t asked_head(int question)
{
	return question == ASK_USER || question == ASK_GROUPS ? 4 : question == ASK_HOST ? 3 : 1;
}

/* How long a question is, as far as its first have bytes tell; SIZE_MAX: too long. */
static size_t asked_size(const struct asked *a, size_t have)
{
	size_t head = have < sizeof *a->words ? 1 : asked_head(*a->words);
	int name = head > 1 && have >= head * sizeof *a->words ? a->words[head - 1] : 0;

	return name < 0 || name >= NAME_BYTES ? SIZE_MAX : head * sizeof *a->words + (size_t)name;
}

static bool asked_get(struct caller *c)
{
	size_t want;

	memset(&c->asked, 0, sizeof c->asked);
	for (size_t have = 0; have < (want = asked_size(&c->asked, have)); have = want)
		if (want == SIZE_MAX ||
		    !stock_get(c->fd, (char *)&c->asked + have, want - have))
			return false;
	return true;
}

bool stock_peek(int fd)
{
	enum wire_version v;
	int first;

	if (!stock_readable(fd, 2000) ||
	    recv(fd, &first, sizeof first, MSG_PEEK | MSG_WAITALL) != sizeof first)
		return false;
	return first > 0 && first <= UINT16_MAX && wire_version_find((uint16_t)first, &v);
}

/* Answers of many parts leave in one piece: the socket has room for some hundred, however
 * small they are, and nobody waits here until they are read. */
static void answer_add(struct strbuf *b, const void *from, size_t n)
{
	strbuf_addn(b, from, n);
}

static void answer_add_text(struct strbuf *b, const char *text)
{
	int n = (int)strlen(text);

	answer_add(b, &n, sizeof n);
	answer_add(b, text, (size_t)n);
}

static bool answer_put(int fd, struct strbuf *b)
{
	bool good = stock_put(fd, b->s, b->len);

	strbuf_fini(b);
	return good;
}

static bool answer_pids(int fd)
{
	struct strbuf b = { 0 };
	struct pid_list l;

	proc_list(&l);
	answer_add(&b, &l.n, sizeof l.n);
	for (uint32_t k = 0; k < l.n; k++)
		answer_add(&b, &l.v[k], sizeof l.v[k]);
	free(l.v);
	return answer_put(fd, &b);
}

static bool answer_pid_in_step(int fd)
{
	struct pid_list l;
	bool found = false;
	pid_t pid;

	if (!stock_get(fd, &pid, sizeof pid))
		return false;
	proc_list(&l);
	for (uint32_t k = 0; k < l.n; k++)
		found |= l.v[k] == pid;
	free(l.v);
	return stock_put(fd, &found, sizeof found);
}

static bool answer_tasks(const struct step *s, int fd)
{
	struct strbuf b = { 0 };

	answer_add(&b, &s->task_count, sizeof s->task_count);
	for (uint32_t k = 0; k < s->task_count; k++) {
		const struct task *t = &s->tasks[k];
		int id = (int)t->ltid, status = t->status;

		answer_add(&b, &id, sizeof id);
		answer_add(&b, &t->gtid, sizeof t->gtid);
		answer_add(&b, &t->pid, sizeof t->pid);
		answer_add(&b, &t->exited, sizeof t->exited);
		answer_add(&b, &status, sizeof status);
	}
	return answer_put(fd, &b);
}

/* ---- orders of a slurmd ------------------------------------------------- */

/* A text or packed record with its length before it. */
static bool get_text(struct caller *c, char **text, uint32_t *len)
{
	int n;

	if (!stock_get(c->fd, &n, sizeof n) || n < 0 || n > TEXT_MAX)
		return false;
	*text = arena_zalloc(&c->mem, (size_t)n + 1);
	*len = (uint32_t)n;
	return !n || stock_get(c->fd, *text, (size_t)n);
}

static bool put_result(int fd, enum err e)
{
	int rc = e ? -1 : 0, number = (int)e;

	return stock_put(fd, &rc, sizeof rc) && stock_put(fd, &number, sizeof number);
}

static enum err stock_order(struct caller *c, enum stepd_op op, uint32_t sig, uint32_t flags,
		      uint32_t uid)
{
	struct stepd_request q;
	struct stepd_reply r;
	enum err e;

	wire_init(&stepd_request_desc, &q);
	wire_init(&stepd_reply_desc, &r);
	q.op = (uint16_t)op;
	q.signal = sig;
	q.flags = flags;
	q.uid = uid;
	life_stock_orders(true);
	e = ctl_request(c->step, &q, &r, &c->mem, NULL);
	life_stock_orders(false);
	return e;
}

static bool take_signal(struct caller *c)
{
	uint32_t len, uid;
	int sig, flags;
	char *details;

	if (!stock_get(c->fd, &sig, sizeof sig) || !stock_get(c->fd, &flags, sizeof flags) ||
	    !get_text(c, &details, &len) || !stock_get(c->fd, &uid, sizeof uid))
		return false;
	/* the end of the job, for which there is nothing to wait */
	if (sig == SIGKILL && c->step->kind == KIND_EXTERN)
		return put_result(c->fd, stock_order(c, STEPD_TERMINATE, SIGKILL, 0, uid));
	return put_result(c->fd, stock_order(c, STEPD_SIGNAL, (uint32_t)sig, (uint32_t)flags, uid));
}

static bool take_suspend(struct caller *c, enum stepd_op op)
{
	uint16_t specialized;

	if (wire_version_in(c->version, UNTIL(23_11)) &&
	    !stock_get(c->fd, &specialized, sizeof specialized))
		return false;
	return put_result(c->fd, stock_order(c, op, 0, 0, 0));
}

/* Nothing of a configuration concerns a step that runs. */
static bool take_reconfigure(struct caller *c)
{
	uint32_t len;
	char *text;

	if (wire_version_in(c->version, SINCE(23_11)) && !get_text(c, &text, &len))
		return false;
	return put_result(c->fd, E_OK);
}

static bool take_notify(struct caller *c)
{
	uint32_t len;
	char *text;
	int rc = 0;

	if (!get_text(c, &text, &len))
		return false;
	log_error("%s", text);
	return stock_put(c->fd, &rc, sizeof rc);
}

/* A child of the step's tree has ended, or a step that it manages. */
static bool take_completion(struct caller *c)
{
	struct stepd_request q;
	struct stepd_reply r;
	struct step_complete_msg m;
	struct wire_out o = { 0 }, answer = { 0 };
	struct wire_in in;
	enum err e = E_COMMUNICATIONS_RECEIVE_ERROR;
	bool manager = false;
	uint32_t len;
	char *acct;

	wire_init(&step_complete_msg_desc, &m);
	m.step_id = c->step->id;
	if (!stock_get(c->fd, &m.range_first, sizeof m.range_first) ||
	    !stock_get(c->fd, &m.range_last, sizeof m.range_last) ||
	    !stock_get(c->fd, &m.step_rc, sizeof m.step_rc))
		return false;
	if (wire_version_in(c->version, SINCE(24_05)) &&
	    (!stock_get(c->fd, &m.step_id.step_id, sizeof m.step_id.step_id) ||
	     !stock_get(c->fd, &manager, sizeof manager)))
		return false;
	if (!get_text(c, &acct, &len))
		return false;
	in = (struct wire_in){ .p = (uint8_t *)acct, .end = (uint8_t *)acct + len, .mem = &c->mem };
	wire_unpack(&in, &jobacctinfo_desc, &m.jobacct, c->version);
	m.send_to_stepmgr = manager;
	wire_pack(&o, &step_complete_msg_desc, &m, WIRE_VERSION_NEWEST);
	wire_init(&stepd_request_desc, &q);
	wire_init(&stepd_reply_desc, &r);
	q.op = manager ? STEPD_MANAGE : STEPD_COMPLETE;
	q.type = REQUEST_STEP_COMPLETE;
	q.version = wire_version_number(WIRE_VERSION_NEWEST);
	q.body = (struct wire_mem){ o.base, (uint32_t)o.len };
	if (!in.failed && !o.failed)
		e = ctl_request(c->step, &q, &r, &c->mem, &answer);
	wire_out_fini(&o);
	wire_out_fini(&answer);
	return put_result(c->fd, e);
}

/* A step manager's answer may be longer than the socket has room for.  A slow reader gets IDLE_MS for all of it. */
static bool put_long(int fd, const uint8_t *from, size_t n)
{
	struct pollfd p = { .fd = fd, .events = POLLOUT };
	int64_t end = clock_mono_usec() / 1000 + IDLE_MS;

	while (n) {
		int64_t left = end - clock_mono_usec() / 1000;
		ssize_t sent = left > 0 && poll(&p, 1, (int)left) > 0 ? send(fd, from, n, MSG_NOSIGNAL | MSG_DONTWAIT) : -1;

		if (sent <= 0)
			return false;
		from += sent;
		n -= (size_t)sent;
	}
	return true;
}

/* The manager's answer goes out as a frame without a credential. */
static bool put_managed(int fd, enum wire_version v, enum err e, struct stepd_reply *r)
{
	struct wire_header h = { .version = v, .type = r->type };
	struct wire_out code = { 0 }, frame = { 0 };
	bool good;

	if (e || !r->type) {
		h.type = RESPONSE_SLURM_RC;
		wire_body_pack(&code, h.type, &(struct return_code_msg){ .return_code = (uint32_t)(e ? e : E_FAIL) }, v);
		r->body = (struct wire_mem){ code.base, (uint32_t)code.len };
	} else if (r->version) {
		(void)wire_version_find(r->version, &h.version);
	}
	wire_frame_build(&frame, &h, 0, NULL, r->body.p, r->body.len);
	good = !frame.failed && put_long(fd, frame.base, frame.len);
	wire_out_fini(&code);
	wire_out_fini(&frame);
	return good;
}

/* The manager's answer goes to the descriptor `to`.  Who may ask is for slurmd to decide, which does not name the caller. */
static bool serve_managed(struct caller *c, uint16_t type, uint16_t version, int to)
{
	struct wire_out o = { 0 };
	struct stepd_request q;
	struct stepd_reply r;
	enum wire_version v;
	uint32_t len;
	uint8_t *body;
	enum err e;
	bool good;

	if (!wire_version_find(version, &v) || !stock_get(c->fd, &len, sizeof len) || len > WIRE_FRAME_MAX_UNAUTH)
		return false;
	body = arena_alloc(&c->mem, (size_t)len + 1);
	if (len && !stock_get(c->fd, body, len))
		return false;
	wire_init(&stepd_request_desc, &q);
	wire_init(&stepd_reply_desc, &r);
	q.op = STEPD_MANAGE;
	q.type = type;
	q.version = version;
	q.uid = type == REQUEST_JOB_STEP_CREATE || type == REQUEST_JOB_SBCAST_CRED ? c->step->uid : 0;
	q.body = (struct wire_mem){ body, len };
	e = ctl_request(c->step, &q, &r, &c->mem, &o);
	good = !wire_message_answered(type, v) || put_managed(to, v, e, &r);
	if (!good)
		manage_take_back();
	wire_out_fini(&o);
	return good;
}

/* A request for the job's step manager.  Before 25.05 slurmd hands over the client's connection, too. */
static bool take_managed(struct caller *c, uint16_t type)
{
	uint16_t version;
	int client;
	bool good;

	if (!stock_get(c->fd, &version, sizeof version))
		return false;
	if (wire_version_in(c->version, SINCE(25_05)))
		return serve_managed(c, type, version, c->fd);
	client = stock_readable(c->fd, IDLE_MS) ? stepd_take_fd(c->fd) : -1;
	if (client < 0)
		return false;
	good = serve_managed(c, type, version, client);
	close(client);
	return good;
}

/* What slurmd looks after (JobAcctGatherParams=OverMemoryKill): of the job, and
 * until 26.05 of the step. */
static bool answer_memory(const struct caller *c)
{
	uint64_t job_mb = c->step->job_mem_mb, mb = c->step->mem_mb;

	return stock_put(c->fd, &job_mb, sizeof job_mb) &&
	       (wire_version_in(c->version, SINCE(26_05)) || stock_put(c->fd, &mb, sizeof mb));
}

/* The job gives memory back. */
static bool take_memory(struct caller *c)
{
	uint64_t mb;
	int rc;

	if (!stock_get(c->fd, &mb, sizeof mb))
		return false;
	rc = mb > UINT32_MAX || stock_order(c, STEPD_MEMORY, 0, (uint32_t)mb, 0) ? -1 : 0;
	return stock_put(c->fd, &rc, sizeof rc);
}

/* What the step uses is asked for sstat, and for the sum of a job that OverMemoryKill looks at. */
static bool answer_stat(struct caller *c)
{
	struct wire_out o = { 0 };
	struct strbuf b = { 0 };
	struct job_step_stat st;
	int len;

	ctl_usage(c->step, &st, &c->mem);
	wire_pack(&o, &jobacctinfo_desc, &st.jobacct, c->version);
	len = (int)o.len;
	answer_add(&b, &len, sizeof len);
	answer_add(&b, o.base, o.len);
	answer_add(&b, &st.num_tasks, sizeof st.num_tasks);
	wire_out_fini(&o);
	return answer_put(c->fd, &b);
}

static bool get_addr(const struct caller *c, struct wire_addr *a)
{
	union {
		struct sockaddr_storage any;
		struct sockaddr_in four;
		struct sockaddr_in6 six;
	} u;

	if (!stock_get(c->fd, &u, sizeof u))
		return false;
	*a = (struct wire_addr){ .family = u.any.ss_family, .port = ntohs(u.four.sin_port) };
	if (u.any.ss_family == AF_INET6)
		memcpy(a->ip, &u.six.sin6_addr, sizeof u.six.sin6_addr);
	else
		memcpy(a->ip, &u.four.sin_addr, sizeof u.four.sin_addr);
	return true;
}

/* The answer to sattach lists the tasks' pids, then their numbers, then their programs. */
static bool put_attached(const struct step *s, int fd, int rc)
{
	struct strbuf b = { 0 };
	uint32_t n = rc ? 0 : s->task_count;

	answer_add(&b, &rc, sizeof rc);
	if (!rc)
		answer_add(&b, &n, sizeof n);
	for (uint32_t k = 0; k < n; k++)
		answer_add(&b, &s->tasks[k].pid, sizeof s->tasks[k].pid);
	for (uint32_t k = 0; k < n; k++)
		answer_add(&b, &s->tasks[k].gtid, sizeof s->tasks[k].gtid);
	for (uint32_t k = 0; k < n; k++) {
		const char *name = s->tasks[k].argv ? s->tasks[k].argv[0] : "";
		int len = (int)strlen(name) + 1;

		answer_add(&b, &len, sizeof len);
		answer_add(&b, name, (size_t)len);
	}
	return answer_put(fd, &b);
}

static bool take_attach(struct caller *c)
{
	struct peer p = { 0 };
	char *certificate, *key;
	uint16_t version;
	uint32_t len;

	if (!wire_version_in(c->version, SINCE(24_11)) ||
	    (wire_version_in(c->version, SINCE(25_05)) && !get_text(c, &certificate, &len)) ||
	    !get_addr(c, &p.io) || !get_addr(c, &p.resp) || !get_text(c, &key, &len) ||
	    !stock_get(c->fd, &p.uid, sizeof p.uid) || !stock_get(c->fd, &version, sizeof version))
		return false;
	if (!wire_version_find(version, &p.version))
		p.version = c->step->version;
	p.key = key;
	return put_attached(c->step, c->fd, (int)ctl_attach(c->step, &p));
}

/* pam_slurm_adopt: somebody who has a job here logs in, and what he does there
 * belongs to the job and ends with it. */
static bool take_adopted(struct caller *c)
{
	int rc = 0;
	pid_t pid;

	if (!stock_get(c->fd, &pid, sizeof pid))
		return false;
	if (c->step->kind != KIND_EXTERN || c->step->state != STATE_RUNNING || pid <= 1 ||
	    !life_adopt(c->step, pid))
		rc = -1;
	log_info("process %d %s", (int)pid, rc ? "is not adopted" : "belongs to the job now");
	return stock_put(c->fd, &rc, sizeof rc);
}

/* What anybody on the node may know; answered without waiting. */
static bool stock_public(int question)
{
	return question == ASK_SLUID || question == ASK_STATE || question == ASK_DAEMON_PID ||
	       question == ASK_TASKS || question == ASK_PIDS || question == ASK_UID ||
	       question == ASK_NODE_ID || asked_head(question) > 1;
}

static bool answer_display(int fd)
{
	const char *keys = "";
	int display = x11_display(&keys), n = *keys ? (int)strlen(keys) + 1 : 0;

	return stock_put(fd, &display, sizeof display) && stock_put(fd, &n, sizeof n) &&
	       (!n || stock_put(fd, keys, (size_t)n));
}

/* pam_slurm_adopt takes a login to the job's own directories. */
static bool answer_namespace(int fd)
{
	int ns = namespace_held();

	return stock_put(fd, &ns, sizeof ns) && (!ns || stepd_pass_fd(fd, ns, NULL));
}

/* The same since 25.11: how many there are, and the kind of each before it. */
static bool answer_namespaces(int fd)
{
	int ns[PID_SPACE_KINDS], kind[PID_SPACE_KINDS], count = pid_space_for_login(ns, kind);
	bool good = stock_put(fd, &count, sizeof count);

	for (int i = 0; good && i < count; i++)
		good = stock_put(fd, &kind[i], sizeof *kind) && stepd_pass_fd(fd, ns[i], NULL);
	return good;
}

/* Is who asks a process of this step? */
static bool caller_in_step(const struct caller *c)
{
	struct ucred peer;
	socklen_t n = sizeof peer;
	struct pid_list l;
	bool found = false;

	if (getsockopt(c->fd, SOL_SOCKET, SO_PEERCRED, &peer, &n))
		return false;
	proc_list(&l);
	for (uint32_t k = 0; k < l.n; k++)
		found |= l.v[k] == peer.pid;
	free(l.v);
	return found;
}

/* Whom nss_slurm wants to know: who is named, if he asks from within the step; the
 * step's own, whoever asks; the step's own, if he asks from within it.  A group that is
 * named is told to everybody before 26.05, as by Slurm's own step daemons. */
enum match { MATCH_NAMED, MATCH_ALWAYS, MATCH_CALLER };

/* The user of the step as the credential has him. */
static bool answer_user(const struct caller *c)
{
	const struct identity *id = &c->step->cred->id;
	const int *w = c->asked.words;
	bool named = (uint32_t)w[2] == id->uid || (w[3] && id->pw_name &&
						   streq((const char *)&w[4], id->pw_name));
	int found = id->pw_name && id->pw_gecos && id->pw_dir && id->pw_shell &&
		    (w[1] == MATCH_ALWAYS || ((w[1] == MATCH_CALLER || (w[1] == MATCH_NAMED && named)) &&
					      caller_in_step(c)));
	struct strbuf b = { 0 };

	answer_add(&b, &found, sizeof found);
	if (found) {
		answer_add_text(&b, id->pw_name);
		answer_add_text(&b, "*");
		answer_add(&b, &id->uid, sizeof id->uid);
		answer_add(&b, &id->gid, sizeof id->gid);
		answer_add_text(&b, id->pw_gecos);
		answer_add_text(&b, id->pw_dir);
		answer_add_text(&b, id->pw_shell);
	}
	return answer_put(c->fd, &b);
}

/* His groups, each with him alone in it.  They have names with enable_nss_slurm only. */
static bool answer_groups(const struct caller *c)
{
	const struct identity *id = &c->step->cred->id;
	const int *w = c->asked.words;
	uint32_t first = 0, end = id->pw_name ? id->gr_names_count : 0;
	struct strbuf b = { 0 };
	int found;

	if (end != id->gids_count || (w[1] == MATCH_NAMED && wire_version_in(c->version, SINCE(26_05)) && !caller_in_step(c)))
		end = 0;
	if (w[1] == MATCH_NAMED) {
		while (first < end && (uint32_t)w[2] != id->gids[first] &&
		       !(w[3] && streq((const char *)&w[4], id->gr_names[first])))
			first++;
		end = first < end ? first + 1 : first;
	} else if (w[1] != MATCH_ALWAYS && !(w[1] == MATCH_CALLER && caller_in_step(c))) {
		end = 0;
	}
	found = (int)(end - first);
	answer_add(&b, &found, sizeof found);
	for (; first < end; first++) {
		answer_add_text(&b, id->gr_names[first]);
		answer_add_text(&b, "*");
		answer_add(&b, &id->gids[first], sizeof *id->gids);
		answer_add_text(&b, id->pw_name);
	}
	return answer_put(c->fd, &b);
}

#define HOST_ANY_CALLER 1       /* not only processes of the step may ask */

/* The address of a node, as slurm.conf or the credential has it.  One that is given there as a name is for
 * the resolver to find, which is about to ask us again. */
static bool answer_host(const struct caller *c)
{
	const int *w = c->asked.words;
	const char *name = (const char *)&w[3];
	struct abode at;
	const char *text = abode_find(c->step->conf, c->step->cred, name, &at) ? at.host : "";
	int found = 1, family = AF_INET, len = 4;
	struct strbuf b = { 0 };
	uint8_t addr[16];

	if (inet_pton(AF_INET, text, addr) != 1) {
		family = AF_INET6;
		len = 16;
		found = inet_pton(AF_INET6, text, addr) == 1;
	}
	found = found && (w[1] & HOST_ANY_CALLER || caller_in_step(c));
	answer_add(&b, &found, sizeof found);
	if (found) {
		answer_add_text(&b, name);
		answer_add(&b, &found, sizeof found);   /* one other name, which is the same */
		answer_add_text(&b, name);
		answer_add(&b, &family, sizeof family);
		answer_add(&b, &len, sizeof len);
		answer_add(&b, addr, (size_t)len);
	}
	return answer_put(c->fd, &b);
}

static bool stock_answer(struct caller *c)
{
	const struct step *s = c->step;
	uint32_t word = 2;              /* "running" */
	uint64_t sluid = s->id.sluid;
	pid_t pid = getpid();
	int fd = c->fd, question = *c->asked.words;

	switch (question) {
	case ASK_USER:
		return answer_user(c);
	case ASK_GROUPS:
		return answer_groups(c);
	case ASK_HOST:
		return answer_host(c);
	case ASK_SLUID:
		return stock_put(fd, &sluid, sizeof sluid);
	case ASK_SIGNAL:
		return take_signal(c);
	case ASK_STATE:
		return stock_put(fd, &word, sizeof word);
	case ASK_ATTACH:
		return take_attach(c);
	case ASK_PID_IN_STEP:
		return answer_pid_in_step(fd);
	case ASK_DAEMON_PID:
		return stock_put(fd, &pid, sizeof pid);
	case ASK_SUSPEND:
		return take_suspend(c, STEPD_SUSPEND);
	case ASK_RESUME:
		return take_suspend(c, STEPD_RESUME);
	case ASK_TERMINATE:
		return put_result(fd, stock_order(c, STEPD_TERMINATE, SIGKILL, 0, 0));
	case ASK_TASKS:
		return answer_tasks(s, fd);
	case ASK_PIDS:
		return answer_pids(fd);
	case ASK_RECONFIGURE:
		return take_reconfigure(c);
	case ASK_STAT:
		return answer_stat(c);
	case ASK_COMPLETION:
		return take_completion(c);
	case ASK_MEMORY:
		return answer_memory(c);
	case ASK_NEW_MEMORY:
		return take_memory(c);
	case ASK_UID:
		word = s->uid;
		return stock_put(fd, &word, sizeof word);
	case ASK_NODE_ID:
		word = s->node_id;
		return stock_put(fd, &word, sizeof word);
	case ASK_ADOPT:
		return take_adopted(c);
	case ASK_X11_DISPLAY:
		return answer_display(fd);
	case ASK_NAMESPACE:
		return answer_namespace(fd);
	case ASK_NAMESPACES:
		return answer_namespaces(fd);
	case ASK_NOTIFY:
		return take_notify(c);
	case REQUEST_JOB_STEP_CREATE: case REQUEST_JOB_STEP_INFO: case REQUEST_STEP_LAYOUT:
	case REQUEST_CANCEL_JOB_STEP: case REQUEST_UPDATE_JOB_STEP: case REQUEST_JOB_SBCAST_CRED:
	case REQUEST_HET_JOB_ALLOC_INFO: case REQUEST_STEPS_DRAINED_SUBSCRIBE: case REQUEST_STEPMGR_RESIZE_KILL_STEPS:
	case SRUN_JOB_COMPLETE: case SRUN_TIMEOUT: case SRUN_NODE_FAIL:
		return take_managed(c, (uint16_t)question);
	default:
		log_verbose("question %d of a program of Slurm's own is not answered", question);
		return false;
	}
}

void stock_serve(struct step *s, int fd)
{
	struct caller c = { .step = s, .fd = fd };
	int version;

	if (!stock_get(fd, &version, sizeof version) ||
	    !wire_version_find((uint16_t)version, &c.version) ||
	    !stock_put(fd, &version, sizeof version))
		return;
	for (int k = 0; k < QUESTIONS_MAX; k++)
		if (!asked_get(&c) || !stock_answer(&c))
			break;
	arena_fini(&c.mem);
}

/* ---- users -------------------------------------------------------------- */

#define VISITORS_MAX 16         /* beside one for each task: they all look up their user at once */
#define VISIT_SEC    5

struct visitor {
	struct caller caller;
	struct event *ev;
	unsigned count;                 /* of questions */
	size_t have;                    /* bytes that have arrived of the next one */
};

static unsigned visitors;

static void visitor_free(struct visitor *v)
{
	event_free(v->ev);
	close(v->caller.fd);
	arena_fini(&v->caller.mem);
	free(v);
	visitors--;
}

/* First their release, then questions. */
static bool visitor_answer(struct visitor *v)
{
	struct caller *c = &v->caller;
	int word = *c->asked.words;

	if (!v->count++)
		return word > 0 && word <= UINT16_MAX &&
		       wire_version_find((uint16_t)word, &c->version) &&
		       stock_put(c->fd, &word, sizeof word);
	return v->count <= QUESTIONS_MAX && stock_public(word) && stock_answer(c);
}

/* Some of a question has come; false: they are not served on. */
static bool visitor_more(struct visitor *v, size_t n)
{
	struct asked *a = &v->caller.asked;
	size_t want = asked_size(a, v->have += n);

	if (v->have < want)
		return want != SIZE_MAX;
	if (!visitor_answer(v))
		return false;
	memset(a, 0, sizeof *a);
	v->have = 0;
	return true;
}

static void on_visitor(evutil_socket_t fd, short what, void *arg)
{
	struct visitor *v = arg;
	struct asked *a = &v->caller.asked;
	ssize_t n = 0;

	if (!(what & EV_TIMEOUT))
		n = recv((int)fd, (char *)a + v->have, asked_size(a, v->have) - v->have,
			 MSG_DONTWAIT);
	if (n < 0 && (errno == EAGAIN || errno == EINTR))
		return;
	if (n <= 0 || !visitor_more(v, (size_t)n))
		visitor_free(v);
}

void stock_visit(struct step *s, int fd)
{
	static const struct timeval limit = { .tv_sec = VISIT_SEC };
	struct visitor *v;

	if (visitors >= VISITORS_MAX + s->task_count) {
		close(fd);
		return;
	}
	visitors++;
	v = mem_zalloc(sizeof *v);
	v->caller = (struct caller){ .step = s, .fd = fd };
	v->ev = event_new(s->base, fd, EV_READ | EV_PERSIST, on_visitor, v);
	event_add(v->ev, &limit);
}
