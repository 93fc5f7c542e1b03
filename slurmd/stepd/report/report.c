/* SPDX-License-Identifier: Apache-2.0
 *
 * The reporter threads.  A message to the controller is tried until it is
 * taken, at last every ten seconds; others wait their turn meanwhile but are not held up
 * by it: a failed message goes to the end of the queue with a time.
 *
 * Keeps: a message that was posted goes out, or the step would stay for ever.  A
 * system that has no room for a thread just then is asked again every second, and
 * meanwhile the main thread delivers one message at a time itself. */
#include "slurmd/stepd/report/report.h"

#include <event2/event.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "daemon/clock.h"
#include "slurmd/stepd/given/abode.h"
#include "slurmd/stepd/track/acct.h"
#include "wire/base/log.h"
#include "wire/proto/cred.h"
#include "wire/proto/job.h"
#include "wire/proto/node.h"
#include "wire/proto/step.h"
#include "wire/states.h"

#define PARENT_TRIES   9         /* within five seconds */
#define MANAGER_TRIES  28       /* in about four minutes */
#define CTLD_FIRST_SEC  5      /* how long a message to srun waits for those to the controller */
#define OUTAGE_SEC   3600      /* how long a message to srun waits for the network */
#define AUTH_WAIT_SEC 300      /* how long a peer's message waits for a credential */

struct message {
	struct message *next;
	struct arena mem;               /* owns body */
	uint16_t type;
	const void *body;
	bool to_ctld;
	struct wire_addr addr;          /* else where to; family 0: parent only */
	enum wire_version version;
	uid_t uid;
	const char *parent_host;        /* try this one first; NULL none */
	uint16_t parent_port;
	const char *manager_host;       /* the job's step manager, in the controller's place */
	uint16_t manager_port;
	struct step_complete_msg *complete;     /* body, when it is one */
	time_t ctld_first_until;        /* until then it lets messages to the controller go first */
	uint32_t delay_ms;              /* before its first try */
	time_t patient_until;           /* until then a host that is not reached is tried again */
	bool unreached;                 /* at the last try */
	uint32_t tries;                 /* failures so far */
	time_t not_before;
};

/* One queue and its thread.  srun must not wait for the controller, nor the
 * other way round. */
struct lane {
	atomic_uint pending;
	struct reporter *r;
	pthread_t thread;
	bool started;
	pthread_mutex_t lock;           /* protects head, stop */
	pthread_cond_t wake;
	struct message *head;
	bool stop;
};

struct reporter {
	struct step *step;              /* main thread only */
	void (*idle)(struct step *s);
	time_t oom_told;                /* main thread only: when report_out_of_memory() was called */
	struct event *ev;
	struct event *threadless;       /* a lane waits for its thread */
	int fd;
	struct lane peers, ctld_lane;
	atomic_bool job_over;           /* a step manager needs to know nothing more */
	atomic_bool suspended;
	/* constant for the thread */
	struct auth *auth;
	struct rpc_ctld ctld;
	int timeout_ms;
	const char *conf_path;
	struct conf *moved;             /* the thread's: slurm.conf as it was when the controller did not answer; or NULL */
	uid_t slurmd_uid;
	uint32_t nodes;
};

static void message_free(struct message *m)
{
	arena_fini(&m->mem);
	free(m);
}

static void message_queue(struct lane *r, struct message *m)
{
	struct message **p = &r->head;

	m->next = NULL;
	pthread_mutex_lock(&r->lock);
	while (*p)
		p = &(*p)->next;
	*p = m;
	pthread_cond_signal(&r->wake);
	pthread_mutex_unlock(&r->lock);
}

/* The first message whose time has come; waits, if that is wanted, until there is
 * one.  NULL: stop, or none. */
static struct message *message_take(struct lane *r, bool wait)
{
	struct message *m = NULL;

	pthread_mutex_lock(&r->lock);
	while (!r->stop && !m) {
		time_t now = clock_mono_sec(), next = 0;

		for (struct message **p = &r->head; *p; p = &(*p)->next) {
			if ((*p)->not_before <= now) {
				m = *p;
				*p = m->next;
				break;
			}
			if (!next || (*p)->not_before < next)
				next = (*p)->not_before;
		}
		if (!m && !wait)
			break;
		if (!m && next) {
			struct timespec until = { .tv_sec = next };

			pthread_cond_clockwait(&r->wake, &r->lock, CLOCK_MONOTONIC, &until);
		} else if (!m) {
			pthread_cond_wait(&r->wake, &r->lock);
		}
	}
	pthread_mutex_unlock(&r->lock);
	return m;
}

static enum err send_once(struct reporter *r, const struct wire_addr *a,
			  enum wire_version v, uid_t uid, struct message *m)
{
	struct rpc_reply reply = {0};
	struct err_text why = {""};
	enum err e = rpc_call(r->auth, a, v, uid, m->type, m->body, r->timeout_ms, &reply,
			      &why);

	m->unreached = reply.unreached;
	if (e == E_OK) {
		e = rpc_reply_code(&reply);
		rpc_reply_fini(&reply);
	}
	if (e != E_OK)
		log_debug("%s not delivered: %s", wire_type_name(m->type),
			  why.text[0] ? why.text : err_str(e));
	return e;
}

static void send_peer(struct reporter *r, struct message *m)
{
	time_t end = clock_mono_sec() + AUTH_WAIT_SEC;
	uint32_t tries = r->nodes / 1024 + 5;
	useconds_t delay = 100000;
	enum err e;

	while (atomic_load(&r->ctld_lane.pending) && clock_mono_sec() < m->ctld_first_until)
		usleep(10000);
	if (m->delay_ms)
		usleep(m->delay_ms * 1000);
	for (uint32_t i = 1;; i++) {
		e = send_once(r, &m->addr, m->version, m->uid, m);
		if (e == E_OK)
			return;
		for (; e == E_PROTOCOL_SOCKET_IMPL_TIMEOUT && r->suspended && !r->job_over; i = 0)
			sleep(1);
		if ((e == E_PROTOCOL_SOCKET_IMPL_TIMEOUT || m->unreached) && r->job_over)        /* such an srun does not keep the node */
			break;
		if (m->unreached && clock_mono_sec() < m->patient_until)
			i = 0;
		if (i >= tries && (e != E_PROTOCOL_AUTHENTICATION_ERROR || clock_mono_sec() >= end))
			break;
		usleep(delay);
		if (delay < 800000)
			delay *= 2;
	}
	log_error("Failed to send %s", wire_type_name(m->type));
}

static bool send_parent(struct reporter *r, struct message *m)
{
	struct wire_addr a;

	if (rpc_resolve(m->parent_host, m->parent_port, &a) != E_OK)
		return false;
	for (int i = 0; i < PARENT_TRIES; i++) {
		/* The parent may just not have started yet: soon at first. */
		if (i)
			usleep(i < 5 ? 50000u << (i - 1) : 1000000u);
		if (send_once(r, &a, m->version, r->slurmd_uid, m) == E_OK)
			return true;
	}
	return false;
}

/* To the slurmd of the job's first node.  A job whose step manager is gone has
 * ended, or will: nobody else wants to know. */
static bool send_manager(struct reporter *r, struct message *m)
{
	enum err e;

	m->complete->send_to_stepmgr = true;
	e = rpc_resolve(m->manager_host, m->manager_port, &m->addr);
	if (!e)
		e = send_once(r, &m->addr, m->version, r->slurmd_uid, m);
	if (!e || e == E_INVALID_JOB_ID || e == E_ALREADY_DONE || (++m->tries >= MANAGER_TRIES && !m->unreached) ||
	    atomic_load(&r->job_over)) {
		if (e)
			log_verbose("%s to step manager %s: %s", wire_type_name(m->type),
				    m->manager_host, err_str((int)e));
		return true;
	}
	m->not_before = clock_mono_sec() + rpc_ctld_pause(m->tries);
	return false;
}

/* The controller may have moved since the step began. */
static void ctld_look_again(struct reporter *r)
{
	struct conf_problems problems = { 0 };
	struct conf *now = NULL;

	if (conf_load_step(r->conf_path, &(struct conf_texts){ 0 }, &now, &problems) == E_OK) {
		r->ctld.hosts = conf_callers(now);
		r->ctld.host_count = conf_caller_count(now);
		r->ctld.port = now->slurmctldport;
		r->ctld.port_count = now->slurmctldport_count;
		r->ctld.last_host = 0;
		conf_unref(r->moved);
		r->moved = now;
	}
	conf_problems_fini(&problems);
}

/* False: try again later. */
static bool send_ctld(struct reporter *r, struct message *m)
{
	struct rpc_reply reply = {0};
	struct err_text why = {""};
	enum err e;

	if (m->parent_host) {
		if (send_parent(r, m))
			return true;
		m->parent_host = NULL;
	}
	if (m->manager_host)
		return send_manager(r, m);
	e = rpc_ctld_call(&r->ctld, m->type, m->body, &reply, &why);
	if (e != E_OK) {
		if (!m->tries++)
			log_error("cannot send %s to slurmctld, retrying: %s",
				  wire_type_name(m->type), why.text[0] ? why.text : err_str(e));
		if (m->tries % 4 == 2 && r->conf_path)
			ctld_look_again(r);
		m->not_before = clock_mono_sec() + rpc_ctld_pause(m->tries);
		return false;
	}
	e = rpc_reply_code(&reply);
	if (e != E_OK)
		log_debug("%s: %s", wire_type_name(m->type), err_str(e));
	if (m->tries)
		log_info("sent %s to slurmctld", wire_type_name(m->type));
	rpc_reply_fini(&reply);
	return true;
}

static void message_deliver(struct lane *l, struct message *m)
{
	struct reporter *r = l->r;

	if (!m->to_ctld) {
		send_peer(r, m);
	} else if (!send_ctld(r, m)) {
		message_queue(l, m);
		return;
	}
	message_free(m);
	if (atomic_fetch_sub(&l->pending, 1) == 1)
		(void)eventfd_write(r->fd, 1);
}

static void *lane_main(void *arg)
{
	struct lane *l = arg;
	struct message *m;

	while ((m = message_take(l, true)))
		message_deliver(l, m);
	return NULL;
}

static void lane_start(struct lane *l)
{
	static const struct timeval second = { .tv_sec = 1 };
	int rc;

	if (l->started)
		return;
	rc = pthread_create(&l->thread, NULL, lane_main, l);
	l->started = rc == 0;
	if (rc && !event_pending(l->r->threadless, EV_TIMEOUT, NULL)) {
		log_error("cannot create a thread for messages: %s", strerror(rc));
		event_add(l->r->threadless, &second);
	}
}

static void on_threadless(evutil_socket_t fd, short what, void *arg)
{
	struct reporter *r = arg;
	struct lane *lanes[] = { &r->peers, &r->ctld_lane };

	(void)fd, (void)what;
	for (int k = 0; k < 2; k++) {
		struct message *m;

		if (lanes[k]->started || !lanes[k]->head)
			continue;
		lane_start(lanes[k]);
		m = lanes[k]->started ? NULL : message_take(lanes[k], false);
		if (m)
			message_deliver(lanes[k], m);
	}
}

static void report_post(struct step *s, struct message *m)
{
	struct reporter *r = s->reporter;
	struct lane *l = m->to_ctld ? &r->ctld_lane : &r->peers;

	atomic_fetch_add(&l->pending, 1);
	message_queue(l, m);
	lane_start(l);
}

static void on_idle(evutil_socket_t fd, short what, void *arg)
{
	struct reporter *r = arg;
	eventfd_t n;

	(void)fd, (void)what;
	(void)eventfd_read(r->fd, &n);
	if (report_idle(r))
		r->idle(r->step);
}

static void lane_init(struct lane *l, struct reporter *r)
{
	l->r = r;
	pthread_mutex_init(&l->lock, NULL);
	pthread_cond_init(&l->wake, NULL);
}

static void lane_fini(struct lane *l)
{
	pthread_mutex_lock(&l->lock);
	l->stop = true;
	pthread_cond_signal(&l->wake);
	pthread_mutex_unlock(&l->lock);
	if (l->started)
		pthread_join(l->thread, NULL);
	while (l->head) {
		struct message *m = l->head;

		l->head = m->next;
		message_free(m);
	}
}

struct reporter *report_new(struct step *s, void (*idle)(struct step *s))
{
	struct reporter *r = mem_zalloc(sizeof *r);

	r->step = s;
	r->idle = idle;
	r->auth = s->auth;
	r->ctld = s->ctld;
	r->conf_path = s->ns.conf ? NULL : s->start.conf_path;  /* in a job's own mounts the file may be the user's */
	r->timeout_ms = (int)s->conf->messagetimeout * 1000;
	r->slurmd_uid = s->conf->slurmd_uid;
	r->nodes = s->node_count;
	lane_init(&r->peers, r);
	lane_init(&r->ctld_lane, r);
	r->fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	r->threadless = event_new(s->base, -1, 0, on_threadless, r);
	r->ev = event_new(s->base, r->fd, EV_READ | EV_PERSIST, on_idle, r);
	event_add(r->ev, NULL);
	return r;
}

void report_suspended(const struct step *s)
{
	if (s->reporter)
		s->reporter->suspended = s->suspended;
}

void report_job_over(struct reporter *r)
{
	struct lane *l = &r->ctld_lane;

	atomic_store(&r->job_over, true);
	pthread_mutex_lock(&l->lock);
	for (struct message *m = l->head; m; m = m->next)
		if (m->manager_host)
			m->not_before = 0;
	pthread_cond_signal(&l->wake);
	pthread_mutex_unlock(&l->lock);
}

bool report_idle(const struct reporter *r)
{
	return report_peers_idle(r) && atomic_load(&r->ctld_lane.pending) == 0;
}

bool report_peers_idle(const struct reporter *r)
{
	return atomic_load(&r->peers.pending) == 0;
}

void report_free(struct reporter *r)
{
	if (!r)
		return;
	lane_fini(&r->peers);
	lane_fini(&r->ctld_lane);
	conf_unref(r->moved);
	event_free(r->threadless);
	event_free(r->ev);
	close(r->fd);
	free(r);
}

/* --- the messages --- */

static struct message *message_new(uint16_t type, const struct wire_desc *d, void **body)
{
	struct message *m = mem_zalloc(sizeof *m);

	m->type = type;
	*body = arena_alloc(&m->mem, d->size);
	wire_init(d, *body);
	m->body = *body;
	return m;
}

static struct message *message_for_ctld(const struct step *s, uint16_t type, const struct wire_desc *d, void **body)
{
	struct message *m = message_new(type, d, body);

	m->to_ctld = true;
	m->version = s->version;
	return m;
}

static void to_peer(struct step *s, struct message *m, const struct peer *p)
{
	m->addr = p->resp;
	m->version = p->version;
	m->uid = p->uid;
	if (p == s->peers)              /* srun would wait for ever; an sattach must not hold up its messages */
		m->patient_until = clock_mono_sec() + OUTAGE_SEC;
	report_post(s, m);
}

static bool report_hears(const struct peer *p)
{
	return p && p->resp.family && p->resp.port;
}

void report_launch(struct step *s, uint32_t rc)
{
	struct launch_tasks_response_msg *b;
	struct message *m;
	void *body;

	if (s->kind != KIND_TASKS || !report_hears(s->peers))
		return;
	m = message_new(RESPONSE_LAUNCH_TASKS, &launch_tasks_response_msg_desc, &body);
	b = body;
	b->step_id = s->id;
	b->return_code = rc;
	b->node_name = arena_strdup(&m->mem, s->start.node_name);
	b->count_of_pids = b->local_pids_count = b->task_ids_count = s->task_count;
	b->local_pids = arena_zalloc(&m->mem, s->task_count * sizeof *b->local_pids);
	b->task_ids = arena_zalloc(&m->mem, s->task_count * sizeof *b->task_ids);
	for (uint32_t i = 0; i < s->task_count; i++) {
		b->local_pids[i] = (uint32_t)s->tasks[i].pid;
		/* Without the offset of a heterogeneous job: srun adds it. */
		b->task_ids[i] = s->tasks[i].gtid;
	}
	to_peer(s, m, s->peers);
}

static void exit_message(struct step *s, const struct peer *p, const uint32_t *ids,
			 uint32_t n, int status)
{
	struct task_exit_msg *b;
	struct message *m;
	void *body;

	m = message_new(MESSAGE_TASK_EXIT, &task_exit_msg_desc, &body);
	b = body;
	b->step_id = s->id;
	b->return_code = (uint32_t)status;
	if (WIFSIGNALED(status) && s->flags & LAUNCH_NO_SIG_FAIL)
		b->return_code = 0;
	if (s->out_of_memory) {
		b->return_code = SIG_OOM;
		m->ctld_first_until = s->reporter->oom_told + CTLD_FIRST_SEC;
	}
	if (p == s->peers && !s->task_alive)
		m->delay_ms = s->end_delay_ms;
	b->num_tasks = b->task_id_list_count = n;
	b->task_id_list = arena_alloc(&m->mem, n * sizeof *ids);
	memcpy(b->task_id_list, ids, n * sizeof *ids);
	to_peer(s, m, p);
}

/* One message for all unreported tasks with one status; 0 when none is left. */
static uint32_t report_exit_group(struct step *s)
{
	uint32_t *ids = mem_alloc(s->task_count * sizeof *ids);
	uint32_t n = 0;
	int status = 0;

	for (uint32_t i = 0; i < s->task_count; i++) {
		struct task *t = &s->tasks[i];

		if (!t->exited || t->exit_sent || (n && t->status != status))
			continue;
		status = t->status;
		ids[n++] = t->gtid;
		t->exit_sent = true;
	}
	for (const struct peer *p = s->peers; n && p; p = p->next)
		if (report_hears(p))
			exit_message(s, p, ids, n, status);
	free(ids);
	return n;
}

void report_exits(struct step *s)
{
	while (report_exit_group(s))
		;
}

/* Steps that a step manager made end there.  The launch message names it, so it
 * has to be a node of the job: nobody else shall get what root signs. */
static void manager_find(const struct step *s, struct message *m)
{
	const char *name = s->launch ? s->launch->stepmgr : NULL;
	struct abode at;

	if (!name || !*name || !hostlist_has(s->cred->job_hostlist, name))
		return;
	(void)abode_find(s->conf, s->cred, name, &at);
	m->manager_host = arena_strdup(&m->mem, at.host);
	m->manager_port = at.port;
}

static struct message *completion_new(const struct step *s, uint32_t first, uint32_t last, uint32_t rc)
{
	void *body;
	struct message *m = message_for_ctld(s, REQUEST_STEP_COMPLETE, &step_complete_msg_desc, &body);

	m->complete = body;
	m->complete->step_id = s->id;
	m->complete->range_first = first;
	m->complete->range_last = last;
	m->complete->step_rc = rc;
	return m;
}

static void complete_message(struct step *s, uint32_t first, uint32_t last, uint32_t rc,
			     const struct acct *a)
{
	struct message *m = completion_new(s, first, last, rc);
	struct abode parent;

	acct_to_wire(a, &m->complete->jobacct, false, &m->mem);
	manager_find(s, m);
	if (s->tree.parent >= 0 && s->parent_node && abode_find(s->conf, s->cred, s->parent_node, &parent)) {
		m->parent_host = arena_strdup(&m->mem, parent.host);
		m->parent_port = parent.port;
	}
	report_post(s, m);
}

void report_complete(struct step *s, uint32_t rc)
{
	uint32_t rank = s->node_id, n = s->children ? s->children->bits : 0;
	struct acct a, none;

	acct_step(s, &a, false);
	acct_init(&none);
	if (s->acct_children)
		acct_merge(&a, s->acct_children);
	/* Ranges of ranks heard of; ours is before the first child's. */
	for (uint32_t first = 0; first <= n;) {
		uint32_t last = first;

		while (last < n && bitset_test(s->children, last))
			last++;
		complete_message(s, rank + first, rank + last, rc, first ? &none : &a);
		for (first = last; first < n && !bitset_test(s->children, first); first++)
			;
		first++;
	}
}

/* What kept the script from starting, where that is not the job's own doing: the controller takes
 * the node out of service, or the next job would end as quickly.  A plugin may say that it was the
 * job; the word for that is known since 25.05. */
static uint32_t node_fault(const struct step *s)
{
	if (s->setup_rc == E_D_IO_ERROR || s->asked_wrong ||
	    (s->setup_rc == E_SPANK_JOB_FAILURE && !wire_version_in(s->release, SINCE(25_05))))
		return 0;
	return s->setup_rc;
}

void report_batch(struct step *s, uint32_t job_rc)
{
	struct complete_batch_script_msg *b;
	struct message *m;
	struct acct a;
	void *body;

	m = message_for_ctld(s, REQUEST_COMPLETE_BATCH_SCRIPT, &complete_batch_script_msg_desc, &body);
	b = body;
	acct_step(s, &a, false);
	acct_to_wire(&a, &b->jobacct, false, &m->mem);
	b->step_id = s->id;
	b->job_rc = job_rc;
	b->slurm_rc = node_fault(s);
	b->user_id = s->uid;
	b->node_name = arena_strdup(&m->mem, s->start.node_name);
	report_post(s, m);
}

/* As stock has it: the controller tells srun, and has the step killed. */
void report_kill_step(struct step *s, uint16_t signal)
{
	struct job_step_kill_msg *kill_it;
	struct message *m;
	void *body;

	m = message_for_ctld(s, REQUEST_CANCEL_JOB_STEP, &job_step_kill_msg_desc, &body);
	kill_it = body;
	kill_it->step_id = s->id;
	kill_it->signal = signal;
	report_post(s, m);
}

/* Sent as a completion with an empty range of ranks, so the step goes on.  A stock controller only logs it. */
void report_out_of_memory(struct step *s)
{
	s->reporter->oom_told = clock_mono_sec();
	report_post(s, completion_new(s, 1, 0, SIG_OOM));
}

void report_over_memory(struct step *s)
{
	struct job_notify *say;
	struct message *m;
	void *body;

	m = message_for_ctld(s, REQUEST_JOB_NOTIFY, &job_notify_desc, &body);
	say = body;
	say->step_id = s->id;
	say->message = "Exceeded job memory limit";
	report_post(s, m);
	report_kill_step(s, SIGKILL);
}

void report_epilog(struct step *s, enum err e)
{
	struct epilog_comp_msg *b;
	struct message *m;
	void *body;

	m = message_for_ctld(s, MESSAGE_EPILOG_COMPLETE, &epilog_comp_msg_desc, &body);
	b = body;
	b->step_id = s->id;
	b->node_name = arena_strdup(&m->mem, s->start.node_name);
	b->return_code = (uint32_t)e;
	report_post(s, m);
}

void report_drain(struct step *s, const char *reason)
{
	struct update_node_msg *b;
	struct message *m;
	void *body;

	m = message_for_ctld(s, REQUEST_UPDATE_NODE, &update_node_msg_desc, &body);
	b = body;
	b->node_names = arena_strdup(&m->mem, s->start.node_name);
	b->node_state = NODE_STATE_DRAIN;
	b->reason = arena_strdup(&m->mem, reason);
	report_post(s, m);
}
