/* SPDX-License-Identifier: Apache-2.0
 *
 * See ctld.h.  Keeps: a message that ends a job's stay here is repeated until
 * the controller has it; the lock protects what is known of its release. */
#include "slurmd/net/ctld.h"

#include <errno.h>
#include <pthread.h>
#include <signal.h>
#include <stddef.h>
#include <stdlib.h>

#include "conf/suboptions.h"
#include "slurmd/site/spool.h"
#include "wire/base/log.h"
#include "wire/proto/job.h"
#include "wire/proto/misc.h"
#include "wire/proto/node.h"
#include "wire/proto/step.h"
#include "wire/states.h"

#define CTLD_THREADS 2
#define TRIES_TOLD 6                    /* the log has the first ones */
#define LOOK_SEC 5                      /* between two looks for another controller */

struct ctld {
	struct pool *pool;
	pthread_mutex_t lock;
	bool version_known, seen;       /* seen: version holds the last one known */
	enum wire_version version;
	uint32_t last_host;
	/* in the loop: since when it is in control, and when it was last asked */
	time_t in_control, asked;
};

struct ctld *ctld_calls_new(struct daemon *d)
{
	struct ctld *c = mem_zalloc(sizeof *c);

	pthread_mutex_init(&c->lock, NULL);
	c->pool = pool_new(d->home, CTLD_THREADS, "controller");
	return c;
}

uint16_t ctld_version_number(struct daemon *d)
{
	struct ctld *c = d->ctld;
	uint16_t n;

	pthread_mutex_lock(&c->lock);
	n = c->version_known ? wire_version_number(c->version) : 0;
	pthread_mutex_unlock(&c->lock);
	return n;
}

void ctld_version_forget(struct daemon *d)
{
	pthread_mutex_lock(&d->ctld->lock);
	d->ctld->version_known = false;
	pthread_mutex_unlock(&d->ctld->lock);
}

static void version_learn(struct ctld *k, const struct rpc_ctld *peer)
{
	pthread_mutex_lock(&k->lock);
	if (k->seen && peer->version != k->version)
		log_info("the controller speaks release %s now, %s before",
			 wire_version_name(peer->version), wire_version_name(k->version));
	k->seen = true;
	k->version_known = peer->version_known;
	k->version = peer->version;
	pthread_mutex_unlock(&k->lock);
}

static void host_learn(struct ctld *k, const struct rpc_ctld *peer)
{
	pthread_mutex_lock(&k->lock);
	k->last_host = peer->last_host;
	pthread_mutex_unlock(&k->lock);
}

struct ctld_call *ctld_call_new(struct daemon *d, uint16_t type)
{
	struct ctld_call *c = mem_zalloc(sizeof *c);

	c->d = d;
	c->site = site_ref(d->site);
	c->type = type;
	return c;
}

static void call_free(struct ctld_call *c)
{
	if (c->replied)
		rpc_reply_fini(&c->reply);
	if (c->retry)
		event_free(c->retry);
	arena_fini(&c->mem);
	site_unref(c->site);
	free(c);
}

static void call_run(struct work *w)
{
	struct ctld_call *c = work_of(w, struct ctld_call, work);
	const struct conf *conf = c->site->conf;
	struct ctld *k = c->d->ctld;
	struct rpc_ctld peer = {
		.auth = c->site->auth,
		.hosts = conf_callers(conf),
		.host_count = conf_caller_count(conf),
		.port = conf->slurmctldport,
		.port_count = conf->slurmctldport_count,
		.slurm_uid = conf->slurm_uid,
		.timeout_ms = conf->messagetimeout * 1000,
	};

	pthread_mutex_lock(&k->lock);
	peer.version_known = k->version_known;
	peer.version = k->version;
	peer.last_host = k->last_host;
	pthread_mutex_unlock(&k->lock);
	c->why.text[0] = 0;
	c->result = rpc_ctld_call(&peer, c->type, c->body, &c->reply, &c->why);
	c->delivered = c->result == E_OK;
	c->replied = c->delivered && c->reply.type;
	if (c->delivered || c->result == E_PROTOCOL_SOCKET_IMPL_TIMEOUT)
		host_learn(k, &peer);
	if (c->delivered)
		version_learn(k, &peer);
	else if (c->result == E_CTLD_COMMUNICATIONS_CONNECTION_ERROR)
		ctld_version_forget(c->d);      /* what comes back may be another release */
	if (!c->replied)
		return;
	if (c->reply.frame.header.type == RESPONSE_SLURM_RC ||
	    c->reply.frame.header.type == RESPONSE_SLURM_RC_MSG)
		c->result = rpc_reply_code(&c->reply);
}

/* A later run of the job is here, so the controller has learnt by asking that the earlier one is over.  It would
 * take the report for that of the later run, and free the node during the Epilog.  A failure must still drain the node. */
static bool is_overtaken(const struct ctld_call *c)
{
	const struct epilog_comp_msg *m = c->type == MESSAGE_EPILOG_COMPLETE ? c->body : NULL;
	struct node_job_state is;

	return m && !m->return_code && node_job_state(c->d->jobs, m->step_id.job_id, &is) && is.end != END_DONE;
}

static void on_retry(evutil_socket_t fd, short what, void *arg)
{
	struct ctld_call *c = arg;

	(void)fd;
	(void)what;
	if (is_overtaken(c)) {
		call_free(c);
		return;
	}
	site_unref(c->site);
	c->site = site_ref(c->d->site);
	pool_submit(c->d->ctld->pool, &c->work);
}

static void call_retry(struct ctld_call *c)
{
	unsigned sec = rpc_ctld_pause(++c->tries);
	struct timeval tv = { .tv_sec = sec };

	log_line(c->tries > TRIES_TOLD ? LVL_DEBUG : LVL_INFO,
		 "%s to the controller failed (retry in %us): %s", wire_type_name(c->type), sec,
		 c->why.text[0] ? c->why.text : err_str(c->result));
	if (!c->retry)
		c->retry = event_new(c->d->base, -1, 0, on_retry, c);
	event_add(c->retry, &tv);
}

static void call_done(struct work *w)
{
	struct ctld_call *c = work_of(w, struct ctld_call, work);

	/* An answer, whatever it says, means that it was delivered. */
	if (c->insist && !c->delivered) {
		call_retry(c);
		return;
	}
	if (c->done)
		c->done(c);
	call_free(c);
}

void ctld_call_start(struct ctld_call *c)
{
	c->work = (struct work){ .run = call_run, .done = call_done };
	pool_submit(c->d->ctld->pool, &c->work);
}

static void status_done(struct ctld_call *c)
{
	struct ctld *k = c->d->ctld;
	const struct control_status_msg *m = c->reply.body;

	if (!c->replied || c->reply.frame.header.type != RESPONSE_CONTROL_STATUS)
		return;
	if (k->in_control && m->control_time != k->in_control) {
		ctld_version_forget(c->d);
		c->d->above->show_up(c->d, 0, true);
	}
	k->in_control = m->control_time;
}

/* A controller speaks to a node in what the node last spoke to it, so nothing
 * that it sends tells of an upgrade; but since when it is in control does. */
static void ctld_look(struct daemon *d)
{
	struct ctld *k = d->ctld;
	uint16_t number = ctld_version_number(d);
	time_t now = time(NULL);
	struct ctld_call *c;

	if (!number || number == wire_version_number(WIRE_VERSION_DAEMONS) ||
	    now - k->asked < LOOK_SEC)
		return;
	k->asked = now;
	c = ctld_call_new(d, REQUEST_CONTROL_STATUS);
	c->done = status_done;
	ctld_call_start(c);
}

void ctld_heard(struct daemon *d, uint16_t type, enum wire_version v)
{
	struct ctld *k = d->ctld;

	pthread_mutex_lock(&k->lock);
	if (k->version_known && wire_version_to_daemon(v) > k->version)
		k->version_known = false;
	pthread_mutex_unlock(&k->lock);
	if (type == REQUEST_PING)
		ctld_look(d);
}

/* The controller is told of the prolog before it is asked for a requeue: the
 * other way round the failure would be taken for one of the job's next run. */
static void prolog_told(struct ctld_call *c)
{
	const struct complete_prolog_msg *m = c->body;

	ctld_launch_failed(c->d, &m->step_id, (uint32_t)(uintptr_t)c->arg, m->prolog_rc);
}

void ctld_prolog_complete(struct daemon *d, const struct step_id_members *run, uint32_t leader_id, uint32_t code)
{
	struct ctld_call *c = ctld_call_new(d, REQUEST_COMPLETE_PROLOG);
	struct complete_prolog_msg *m = arena_alloc(&c->mem, sizeof *m);

	wire_init(&complete_prolog_msg_desc, m);
	m->step_id.job_id = run->job_id;
	m->step_id.sluid = run->sluid;
	m->prolog_rc = code;
	m->node_name = arena_strdup(&c->mem, d->site->name);
	c->body = m;
	c->insist = true;
	c->done = code ? prolog_told : NULL;
	c->arg = (void *)(uintptr_t)leader_id;
	ctld_call_start(c);
}

void ctld_epilog_complete(struct daemon *d, uint32_t job_id, uint32_t code)
{
	struct ctld_call *c = ctld_call_new(d, MESSAGE_EPILOG_COMPLETE);
	struct epilog_comp_msg *m = arena_alloc(&c->mem, sizeof *m);

	wire_init(&epilog_comp_msg_desc, m);
	m->step_id.job_id = job_id;
	m->return_code = code;
	m->node_name = arena_strdup(&c->mem, d->site->name);
	c->body = m;
	c->insist = true;
	ctld_call_start(c);
}

static void kill_start(struct daemon *d, uint32_t job_id, uint64_t sluid)
{
	struct ctld_call *c = ctld_call_new(d, REQUEST_KILL_JOB);
	struct job_step_kill_msg *m = arena_alloc(&c->mem, sizeof *m);

	wire_init(&job_step_kill_msg_desc, m);
	m->step_id.job_id = job_id;
	m->step_id.sluid = sluid;
	m->sjob_id = arena_printf(&c->mem, "%u", job_id);
	m->signal = SIGKILL;
	m->flags = KILL_ARRAY_TASK;
	c->body = m;
	c->insist = true;
	ctld_call_start(c);
}

static void kill_told(struct ctld_call *c)
{
	const struct job_notify *m = c->body;

	kill_start(c->d, m->step_id.job_id, m->step_id.sluid);
}

static void notify_start(struct daemon *d, uint32_t job_id, uint64_t sluid, const char *text, void (*done)(struct ctld_call *c))
{
	struct ctld_call *c = ctld_call_new(d, REQUEST_JOB_NOTIFY);
	struct job_notify *m = arena_alloc(&c->mem, sizeof *m);

	wire_init(&job_notify_desc, m);
	m->step_id.job_id = job_id;
	m->step_id.sluid = sluid;
	m->step_id.step_id = m->step_id.step_het_comp = NO_VAL;
	m->message = arena_strdup(&c->mem, text);
	c->body = m;
	c->done = done;
	ctld_call_start(c);
}

void ctld_job_kill(struct daemon *d, uint32_t job_id, uint64_t sluid, const char *why)
{
	notify_start(d, job_id, sluid, why, kill_told);
}

void ctld_job_tell(struct daemon *d, uint32_t job_id, const char *text)
{
	notify_start(d, job_id, 0, text, NULL);
}

static void requeue_done(struct ctld_call *c);

/* sluid: of the run that has failed, so that a late word does not hit the next one; 0: whichever runs. */
static void requeue_start(struct daemon *d, uint32_t job_id, uint64_t sluid, uint32_t code)
{
	bool nohold = conf_sub_set(d->site->conf, CONF_SUB(schedulerparameters, nohold_on_prolog_fail));
	struct ctld_call *c = ctld_call_new(d, REQUEST_JOB_REQUEUE);
	struct job_requeue_msg *m = arena_alloc(&c->mem, sizeof *m);

	wire_init(&job_requeue_msg_desc, m);
	m->step_id.job_id = job_id;
	m->step_id.sluid = sluid;
	/* controllers of before 24.05 hold it only when they are told to */
	m->flags = JOB_LAUNCH_FAILED | (nohold ? 0 : JOB_REQUEUE_HOLD);
	if (code == E_D_SETUP_ENVIRONMENT_ERROR)
		m->flags |= JOB_GETENV_FAILED;
	c->body = m;
	c->insist = true;
	c->done = requeue_done;
	c->arg = (void *)(uintptr_t)code;
	ctld_call_start(c);
}

/* Only what cannot go back to the queue is ended: of a job that was requeued for
 * another node's failure there is nothing left to do. */
static void requeue_done(struct ctld_call *c)
{
	const struct job_requeue_msg *m = c->body;

	/* Slurm's controller goes by the SLUID alone, and has found a component of this run. */
	if (c->result == E_NOT_HET_JOB_LEADER && m->step_id.sluid) {
		requeue_start(c->d, m->step_id.job_id, 0, (uint32_t)(uintptr_t)c->arg);
		return;
	}
	if (c->result != E_DISABLED && c->result != E_BATCH_ONLY)
		return;
	log_info("Could not launch job %u and not able to requeue it, cancelling job",
		 m->step_id.job_id);
	if ((uintptr_t)c->arg == E_D_PROLOG_FAILED)
		ctld_job_kill(c->d, m->step_id.job_id, m->step_id.sluid,
			      arena_printf(&c->mem, "Prolog failure on node %s", c->d->site->name));
	else
		kill_start(c->d, m->step_id.job_id, m->step_id.sluid);
}

/* As stock: the controller drains the node and lets the job try another one. */
static void script_failed(struct daemon *d, uint32_t job_id, uint64_t sluid, uint32_t code)
{
	struct ctld_call *c = ctld_call_new(d, REQUEST_COMPLETE_BATCH_SCRIPT);
	struct complete_batch_script_msg *m = arena_alloc(&c->mem, sizeof *m);

	wire_init(&complete_batch_script_msg_desc, m);
	m->step_id.job_id = job_id;
	m->step_id.sluid = sluid;
	m->step_id.step_id = STEP_BATCH;
	m->job_rc = 1 << 8;     /* a job that is not requeued fails */
	m->slurm_rc = code;
	m->node_name = arena_strdup(&c->mem, d->site->name);
	c->body = m;
	c->insist = true;
	ctld_call_start(c);
}

static void spool_told(struct ctld_call *c)
{
	const struct step_id_members *run = c->arg;

	script_failed(c->d, run->job_id, run->sluid, E_D_CREATE_BATCH_SCRIPT_ERROR);
}

struct ctld_call *ctld_update_new(struct daemon *d, struct update_node_msg **m)
{
	struct ctld_call *c = ctld_call_new(d, REQUEST_UPDATE_NODE);

	*m = arena_alloc(&c->mem, sizeof **m);
	wire_init(&update_node_msg_desc, *m);
	(*m)->node_names = arena_strdup(&c->mem, d->site->name);
	c->body = *m;
	c->insist = true;
	return c;
}

static struct ctld_call *drain_call(struct daemon *d, const char *reason)
{
	struct update_node_msg *m;
	struct ctld_call *c = ctld_update_new(d, &m);

	m->node_state = NODE_STATE_DRAIN;
	m->reason = arena_strdup(&c->mem, reason);
	return c;
}

void ctld_drain(struct daemon *d, const char *reason)
{
	ctld_call_start(drain_call(d, reason));
}

/* First the reason, for the node keeps the first one that it is given. */
static void spool_failed(struct daemon *d, uint32_t job_id, uint64_t sluid, const char *reason)
{
	struct ctld_call *c = drain_call(d, reason);
	struct step_id_members *run = arena_alloc(&c->mem, sizeof *run);

	*run = (struct step_id_members){ .job_id = job_id, .sluid = sluid };
	c->done = spool_told;
	c->arg = run;
	ctld_call_start(c);
}

void ctld_launch_failed(struct daemon *d, const struct step_id_members *run, uint32_t job_id, uint32_t code)
{
	/* The controller has ended this run in between, and may have put the job back into its queue. */
	if (code == E_D_CREDENTIAL_REVOKED) {
		log_info("job %u was ended before its script began", job_id);
		return;
	}
	if (spool_fault(code)) {
		spool_failed(d, job_id, run->sluid, spool_fault(code));
		return;
	}
	if (code == E_D_CREATE_BATCH_DIR_ERROR || code == E_D_CREATE_BATCH_SCRIPT_ERROR ||
	    code == E_D_MODIFY_BATCH_SCRIPT_ERROR) {
		script_failed(d, job_id, run->sluid, code);
		return;
	}
	requeue_start(d, job_id, run->sluid, code);
	if (code == E_D_PROLOG_FAILED || code == E_D_SETUP_ENVIRONMENT_ERROR)
		d->above->show_up(d, code, false);  /* the controller drains us */
}
