/* SPDX-License-Identifier: Apache-2.0
 *
 * From an effect to one event per node.
 *
 *   queued -> [script from the store] -> prepared by a worker (sign, pack)
 *          -> address found -> connect, write, read -> events
 *
 * A send belongs to the main thread except while a worker prepares it. */
#include "conf/suboptions.h"
#include "conf/topo.h"
#include "slurmctld/agent/agent.h"

#include <stdlib.h>

#include "slurmctld/agent/agent_i.h"
#include "slurmctld/agent/use.h"
#include "slurmctld/net/conn.h"
#include "auth/refusal.h"
#include "auth/signing.h"
#include "wire/base/log.h"
#include "wire/proto/alloc.h"
#include "wire/proto/misc.h"

#define ACTIVE_MAX 256          /* connections at a time */
/* Messages that users cause at will, to their clients and steps, are minor: they take at
 * most half of the slots, so that a launch always finds one. */
#define MINOR_MAX 128
/* Nodes of which no release is known are asked one by one, after all other messages.  While they
 * register unasked, as when a whole machine is switched on, this roll call rests. */
#define ROLL_MAX 64
#define ROLL_REST_USEC 100000
#define CLIENT_MAX 32           /* messages under way to one client; more are dropped */
#define TREE_OFF 0xfffd         /* TreeWidth that means no tree */

/* ---- life of a send ---------------------------------------------------- */

static void send_free(struct send *s)
{
	struct agent *a = s->agent;

	send_hang_up(s);
	if (s->prev)
		s->prev->next = s->next;
	else
		a->all = s->next;
	if (s->next)
		s->next->prev = s->prev;
	job_script_unref(s->script);
	commit_drop(s->out);
	wire_out_fini(&s->bytes);
	arena_fini(&s->mem);
	arena_fini(&s->keep);
	free(s->in);
	free(s->node);
	free(s);
}

static void prepare_run(struct work *w)
{
	struct send *s = (struct send *)w;
	struct auth *auth = s->agent->ctld->auth;
	const struct wire_type *t = wire_type_find(s->e->type, s->version);
	struct wire_header h = { .version = s->version, .type = s->e->type };
	struct wire_out body = { .tokens = auth_cred_tokens(auth) };
	void *copy = NULL;
	char *cred = NULL, *addrs = NULL;

	s->failed = E_OK;
	if (!t) {
		s->failed = err_set(&s->why, E_NOT_SUPPORTED, "release %s has no such message",
				    wire_version_name(s->version));
		return;
	}
	if (t->body && s->e->body) {
		copy = arena_alloc(&s->mem, t->body->size);
		memcpy(copy, s->e->body, t->body->size);
	}
	if (s->script && s->e->type == REQUEST_BATCH_JOB_LAUNCH) {
		struct batch_job_launch_msg *m = copy;
		uint32_t n = s->script->env_count + m->environment_count;
		const char **env = arena_alloc(&s->mem, (n + 1) * sizeof *env);

		memcpy(env, s->script->env, s->script->env_count * sizeof *env);
		if (m->environment_count)
			memcpy(env + s->script->env_count, m->environment,
			       m->environment_count * sizeof *env);
		m->environment = env;
		m->environment_count = m->envc = n;
		m->script = s->script->script;
		if (s->script->argv_count) {
			m->argv = s->script->argv;
			m->argv_count = m->argc = s->script->argv_count;
		}
	}
	if (s->e->sign_cred)
		s->failed = signing_prepare(auth, s->e->type, copy, s->version, &s->mem, &s->why);
	if (!s->failed) {
		wire_body_pack(&body, s->e->type, copy, s->version);
		if (body.failed)
			s->failed = err_set(&s->why, E_FAIL, "cannot be packed");
	}
	if (!s->failed)
		s->failed = auth_sign(auth, s->only_uid, s->e->type, 2, body.base, body.len, &cred,
				      &s->why);
	if (!s->failed && s->alias_count)
		s->failed = send_addrs_seal(s, &addrs);
	if (!s->failed) {
		s->alias_addrs_none = s->alias_count && !addrs;
		if (addrs)
			h.flags |= WIRE_FLAG_PACK_ADDRS;
		h.fwd_net_cred = addrs;
		h.fwd_cnt = (uint16_t)(s->count ? s->count - 1 : 0);
		h.fwd_nodes = s->fwd_nodes;
		h.fwd_timeout_ms = s->timeout_sec * 1000;
		h.fwd_tree_width = (uint16_t)s->tree_width;
		h.fwd_tree_depth = (uint16_t)s->depth;
		s->bytes.len = 0;
		wire_frame_build(&s->bytes, &h, auth_plugin(auth), cred, body.base, body.len);
		if (s->bytes.failed)
			s->failed = E_FAIL;
	}
	free(cred);
	free(addrs);
	wire_out_fini(&body);
}

static void send_each_alone(struct send *s);

static void agent_resolved(void *arg, enum err e)
{
	struct send *s = arg;

	if (e)
		send_finish(s, e);
	else
		send_connect(s);
}

static void agent_address(struct send *s)
{
	struct ctld *c = s->agent->ctld;
	struct core *k = c->core;
	struct node *n;

	s->state = SEND_RESOLVE;
	if (!s->count) {
		send_connect(s);
		return;
	}
	n = s->node[0] < k->node_count ? k->node[s->node[0]] : NULL;
	if (!n) {
		send_finish(s, E_UNKNOWN_FORWARD_ADDR);
		return;
	}
	names_find(s->agent->names, n->addr ? n->addr : n->name,
		   n->port ? n->port : c->conf->slurmdport, &n->peer, &s->addr, agent_resolved, s);
}

static void prepare_done(struct work *w)
{
	struct send *s = (struct send *)w;

	if (s->agent->ending && s->e->kind != EFF_CLIENT && s->e->type != REQUEST_SHUTDOWN) {
		send_finish(s, E_COMMUNICATIONS_SEND_ERROR);
		return;
	}
	if (s->failed) {
		refusal_say("here", s->e->type, s->why.text, "%s to %s: %s",
			    wire_type_name(s->e->type),
			    s->count ? s->agent->ctld->core->node[s->node[0]]->name : "a client",
			    s->why.text);
		if (!send_sign_later(s))
			send_finish(s, s->failed);
		return;
	}
	if (s->alias_addrs_none) {
		send_each_alone(s);
		return;
	}
	agent_address(s);
}

static void agent_prepare(struct send *s)
{
	s->state = SEND_PREPARE;
	s->work.run = prepare_run;
	s->work.done = prepare_done;
	pool_submit(s->agent->ctld->workers, &s->work);
}

static void on_script(void *arg, struct job_script *script)
{
	struct send *s = arg;

	s->script = script;
	if (!script) {
		log_error("JobId=%u has no script any more", s->e->job_id);
		send_finish(s, E_JOB_SCRIPT_MISSING);
		return;
	}
	agent_prepare(s);
}

static void begin_known(struct send *s)
{
	if (s->e->add_script) {
		s->state = SEND_SCRIPT;
		scripts_get(s->agent->ctld, s->e->script_id, on_script, s);
	} else {
		agent_prepare(s);
	}
}

static bool slot_free(const struct agent *a, enum send_rank rank)
{
	static const unsigned most[RANK_COUNT] = { ACTIVE_MAX, MINOR_MAX, ROLL_MAX };

	return a->active < ACTIVE_MAX && a->active_of[rank] < most[rank];
}

static void slot_give(struct send *s)
{
	s->agent->active -= s->slot;
	s->agent->active_of[s->rank] -= s->slot;
	s->slot = false;
}

static void agent_begin(struct send *s)
{
	s->slot = true;
	s->agent->active++;
	s->agent->active_of[s->rank]++;
	if (s->alias_count)
		send_addrs_find(s, begin_known);
	else
		begin_known(s);
}

static void node_event(struct send *s, uint32_t node, enum err result,
		       const struct wire_type *type, const void *body, enum wire_version v,
		       bool answered);

static bool agent_registered(const struct send *s)
{
	const struct core *k = s->agent->ctld->core;

	return (s->e->type == REQUEST_NODE_REGISTRATION_STATUS || s->e->type == REQUEST_PING) &&
	       s->node[0] < k->node_count && k->node[s->node[0]] &&
	       k->node[s->node[0]]->version_known;
}

/* Asked for a sign of life, and has given one while the question waited for its turn. */
static bool is_needless(const struct send *s)
{
	return s->guessed && s->count == 1 && agent_registered(s);
}

static void start_waiting(struct agent *a)
{
	for (enum send_rank q = 0; q < (a->roll.armed ? RANK_ROLL : RANK_COUNT); q++)
		while (a->waiting[q] && slot_free(a, q)) {
			struct send *s = a->waiting[q];

			a->waiting[q] = s->queue_next;
			if (!a->waiting[q])
				a->waiting_last[q] = &a->waiting[q];
			a->queued--;
			if (!is_needless(s)) {
				agent_begin(s);
				continue;
			}
			node_event(s, s->node[0], E_OK, NULL, NULL, s->version, false);
			send_free(s);
		}
}

static void on_rested(void *arg, short what)
{
	struct agent *a = arg;

	(void)what;
	watch_stop(&a->roll);
	start_waiting(a);
	commit_flush(a->ctld);
}

void agent_node_registers(struct agent *a)
{
	if (a->called)
		a->called--;
	else if (a->waiting[RANK_ROLL])
		watch_wait(&a->roll, 0, ROLL_REST_USEC);
}

void send_written(struct send *s)
{
	s->agent->called += s->rank == RANK_ROLL;
	if (s->count)
		return;
	slot_give(s);
	start_waiting(s->agent);
}

/* What one step says to a client arrives in that order. */
static bool wait_behind(struct send *s)
{
	struct agent *a = s->agent;
	struct send *last = a->last_client;

	if (s->count)
		return false;
	a->last_client = s;
	if (!last || last->out != s->out ||
	    memcmp(&last->e->addr, &s->e->addr, sizeof s->e->addr) != 0)
		return false;
	last->behind = s;
	s->state = SEND_QUEUED;
	return true;
}

static void agent_launch(struct send *s)
{
	struct agent *a = s->agent;

	if (slot_free(a, s->rank)) {
		agent_begin(s);
		return;
	}
	s->state = SEND_QUEUED;
	*a->waiting_last[s->rank] = s;
	a->waiting_last[s->rank] = &s->queue_next;
	a->queued++;
}

/* ---- what comes back --------------------------------------------------- */

static void node_event(struct send *s, uint32_t node, enum err result,
		       const struct wire_type *type, const void *body, enum wire_version v,
		       bool answered)
{
	struct core_event ev = {
		.kind = EV_NODE_RESULT,
		.node = node,
		.sent_type = s->e->type,
		.sent = s->e->body,
		.result = result,
		.job_id = s->e->job_id,
		.step_id = s->e->step_id,
		.reply = body,
		.reply_type = type ? type->number : 0,
		.reply_version = v,
		.reply_version_known = answered && !s->guessed,
		.unsent = s->failed != E_OK,
	};

	/* a slurmstepd that stands still says nothing about its node */
	if (s->e->type == REQUEST_JOB_STEP_STAT)
		uses_answer(s->agent->uses, node, ev.job_id, ev.step_id, type, body);
	else if (!s->e->no_reply)
		commit_run(s->agent->ctld, &ev, NULL);
}

static enum err code_of(uint16_t type, const void *body)
{
	if (type == RESPONSE_SLURM_RC)
		return (enum err)((const struct return_code_msg *)body)->return_code;
	if (type == RESPONSE_SLURM_RC_MSG)
		return (enum err)((const struct return_code2_msg *)body)->return_code;
	return E_OK;
}

static void release(struct send *s)
{
	struct agent *a = s->agent;
	struct send *behind = s->behind;

	slot_give(s);
	if (a->last_client == s)
		a->last_client = NULL;
	send_free(s);
	if (behind)
		agent_launch(behind);
	start_waiting(a);
}

static void send_group(struct agent *a, const struct effect *e, struct commit *o,
		       enum wire_version v, bool guessed, uint32_t *node, uint32_t count);

static void lead_nobody(struct send *s)
{
	s->count = 1;
	s->depth = 0;
	s->fwd_nodes = NULL;
	s->alias_count = 0;
	s->alias_addrs_none = false;
}

/* The head of a branch cannot be reached: the rest does not wait for it, and
 * goes in branches of its own, for the next of them may be lost as well. */
void send_without_rest(struct send *s)
{
	if (s->count < 2)
		return;
	send_group(s->agent, s->e, s->out, s->version, s->guessed, s->node + 1, s->count - 1);
	lead_nobody(s);
}

/* Their addresses cannot be told (CredType=cred/none seals none): nobody can
 * hand the message on. */
static void send_each_alone(struct send *s)
{
	for (uint32_t i = 1; i < s->count; i++)
		send_group(s->agent, s->e, s->out, s->version, s->guessed, &s->node[i], 1);
	lead_nobody(s);
	send_again(s);
}

/* Another attempt, with what has to be said now. */
void send_again(struct send *s)
{
	arena_reset(&s->mem);
	agent_prepare(s);
}

static bool next_guess(struct send *s)
{
	uint32_t node = s->count ? s->node[0] : 0;
	struct agent *a = s->agent;

	if (!s->guessed || s->count != 1 || node >= a->guess_count)
		return false;
	if (s->tries + 1 >= WIRE_VERSION_GUESSES)
		return false;
	s->tries++;
	a->guess[node] = (uint8_t)((a->guess[node] + 1) % WIRE_VERSION_GUESSES);
	s->version = wire_version_guess(a->guess[node]);
	send_again(s);
	return true;
}

/* Daemons that end or start over because of a message may not answer it. */
static bool ends_in_silence(uint16_t type)
{
	return type == REQUEST_SHUTDOWN || type == REQUEST_RECONFIGURE ||
	       type == REQUEST_RECONFIGURE_WITH_CONFIG || type == REQUEST_REBOOT_NODES;
}

/* Did the client fail to answer?  A successful send proves nothing: the kernel accepts data for a stopped or dying client. */
static bool is_unanswered(enum err e)
{
	return e == E_COMMUNICATIONS_CONNECTION_ERROR || e == E_COMMUNICATIONS_SEND_ERROR ||
	       e == E_COMMUNICATIONS_RECEIVE_ERROR || e == E_COMMUNICATIONS_READ_TIMEOUT;
}

static void client_pinged(struct send *s, enum err e)
{
	struct core_event ev = { .kind = EV_CLIENT_PINGED, .job_id = s->e->job_id, .step_id = s->e->step_id, .result = e };

	if (s->no_socket)
		return;
	if (s->e->tell_failure && is_unanswered(e)) {
		ev.kind = EV_CLIENT_MISSED;
		ev.sent_type = s->e->type;
	}
	if (s->e->kind == EFF_CLIENT_PING || ev.kind == EV_CLIENT_MISSED)
		commit_run(s->agent->ctld, &ev, NULL);
}

void send_finish(struct send *s, enum err e)
{
	send_hang_up(s);
	/* A node that has registered meanwhile is there. */
	if (e && is_needless(s)) {
		node_event(s, s->node[0], E_OK, NULL, NULL, s->version, false);
		release(s);
		return;
	}
	/* Refused without a word: perhaps it does not know this release. */
	if (e == E_COMMUNICATIONS_RECEIVE_ERROR && next_guess(s))
		return;
	client_pinged(s, e);
	if (e == E_COMMUNICATIONS_RECEIVE_ERROR && ends_in_silence(s->e->type))
		e = E_OK;
	if (s->count) {
		struct core *k = s->agent->ctld->core;

		log_debug("agent/is_node_resp: node:%s RPC:%s : %s",
			  s->node[0] < k->node_count ? k->node[s->node[0]]->name : "?",
			  wire_type_name(s->e->type), err_str(e));
		if (e == E_COMMUNICATIONS_CONNECTION_ERROR || e == E_UNKNOWN_FORWARD_ADDR ||
		    e == E_COMMUNICATIONS_READ_TIMEOUT || e == E_COMMUNICATIONS_RECEIVE_ERROR ||
		    (e == E_COMMUNICATIONS_SEND_ERROR && !s->agent->ending)) {
			send_without_rest(s);
			node_event(s, s->node[0], e, NULL, NULL, s->version, false);
		} else {        /* a silent end shows only that the first node is there */
			for (uint32_t i = 0; i < (!e && ends_in_silence(s->e->type) ? 1 : s->count); i++)
				node_event(s, s->node[i], e, NULL, NULL, s->version, false);
		}
	}
	release(s);
}

static uint32_t node_of(const struct send *s, const char *name)
{
	const struct node *n = name ? node_find_ever(s->agent->ctld->core, name) : NULL;

	if (n)
		for (uint32_t i = 1; i < s->count; i++)
			if (s->node[i] == n->index)
				return i;
	return 0;
}

static void answers_of_others(struct send *s, const struct wire_frame *f)
{
	bool *seen = mem_zalloc(s->count * sizeof *seen);
	unsigned strange = 0;

	for (uint16_t i = 0; i < f->header.ret_cnt; i++) {
		const struct wire_ret *r = &f->header.ret[i];
		uint32_t k = node_of(s, r->node_name);
		bool reached = r->type != RESPONSE_FORWARD_FAILED;
		enum err e = (enum err)r->err;

		if (!k || seen[k]) {
			if (!strange++)
				log_error("%s: an answer in the name of %.64s, which was not asked",
					  wire_type_name(s->e->type),
					  r->node_name ? r->node_name : "nobody");
			continue;
		}
		seen[k] = true;
		if (ends_in_silence(s->e->type) && !reached)    /* it may be dead as well */
			continue;
		if (ends_in_silence(s->e->type))
			e = E_OK;
		else if (!e && !reached)
			e = E_COMMUNICATIONS_CONNECTION_ERROR;
		if (!e && r->body)
			e = code_of(r->type, r->body);
		/* who was not reached has answered nothing: that is what makes a node DOWN */
		node_event(s, s->node[k], e,
			   reached ? wire_type_find(r->type, f->header.version) : NULL,
			   reached ? r->body : NULL, f->header.version, !e);
	}
	if (strange > 1)
		log_error("%s: %u such answers", wire_type_name(s->e->type), strange);
	for (uint32_t k = 1; k < s->count && !ends_in_silence(s->e->type); k++)
		if (!seen[k])
			node_event(s, s->node[k], E_COMMUNICATIONS_RECEIVE_ERROR, NULL, NULL, s->version, false);
	free(seen);
}

void send_answered(struct send *s)
{
	const struct wire_type *type = NULL;
	struct wire_frame f;
	void *body = NULL;
	enum err e, rc;

	send_hang_up(s);
	e = wire_answer_parse(s->in, s->in_len, &s->mem, &f);
	if (!e)
		e = wire_body_unpack(&f, &s->mem, &type, &body);
	if (e) {
		if (!next_guess(s))
			send_finish(s, E_COMMUNICATIONS_RECEIVE_ERROR);
		return;
	}
	rc = code_of(f.header.type, body);
	if (rc == E_PROTOCOL_AUTHENTICATION_ERROR && next_guess(s))
		return;
	/* A node that refuses the credential has not handed the message on. */
	if (rc == E_PROTOCOL_AUTHENTICATION_ERROR && !f.header.ret_cnt)
		send_without_rest(s);
	if (s->count) {
		node_event(s, s->node[0], rc, type, body, f.header.version, true);
		if (s->count > 1)
			answers_of_others(s, &f);
	}
	client_pinged(s, E_OK);
	release(s);
}

/* ---- what goes out ----------------------------------------------------- */

/* Messages a node may hand on to step daemons of other users. */
static bool for_anyone(uint16_t type)
{
	return type == REQUEST_BATCH_JOB_LAUNCH || type == REQUEST_LAUNCH_PROLOG ||
	       type == REQUEST_LAUNCH_TASKS;
}

static struct send *send_new(struct agent *a, const struct effect *e, struct commit *o,
			     enum wire_version v, const uint32_t *node, uint32_t count)
{
	struct send *s = mem_zalloc(sizeof *s);
	struct conf *conf = a->ctld->conf;
	uint32_t timeout = e->timeout_sec ? e->timeout_sec : conf->messagetimeout;

	s->agent = a;
	s->out = o;
	commit_hold(o);
	s->e = e;
	s->version = v;
	s->fd = -1;
	s->next = a->all;
	if (a->all)
		a->all->prev = s;
	a->all = s;
	s->count = count;
	s->rank = !count || e->type == REQUEST_JOB_NOTIFY || e->type == REQUEST_SIGNAL_TASKS ||
		  e->type == REQUEST_JOB_STEP_STAT ? RANK_MINOR : RANK_MAJOR;
	s->tree_width = conf->treewidth ? conf->treewidth : 16;
	s->timeout_sec = timeout;
	s->only_uid = e->kind == EFF_NODES && !for_anyone(e->type) ? conf->slurmd_uid
								   : AUTH_ANY_UID;
	if (!count)
		return s;
	s->node = mem_alloc(count * sizeof *s->node);
	memcpy(s->node, node, count * sizeof *s->node);
	if (count > 1) {
		const char **names = mem_alloc(count * sizeof *names);
		char *text;

		for (uint32_t i = 1; i < count; i++)
			names[i - 1] = a->ctld->core->node[node[i]]->name;
		text = hostlist_compress(names, count - 1);
		s->fwd_nodes = arena_strdup(&s->keep, text);
		free(text);
		free(names);
		s->depth = agent_tree_depth(count - 1, s->tree_width);
		send_addrs_note(s);
	}
	return s;
}

/* What messages go along besides TreeWidth: partitions (RoutePart) or leaf switches
 * (RouteTree).  NULL: nothing. */
static const struct bitset **routes_new(const struct ctld *ctld, uint32_t *count)
{
	const struct core *k = ctld->core;
	const struct topo *t = k->topo_count ? k->topo[0] : NULL;
	const struct bitset **way;

	*count = 0;
	if (conf_sub_set(ctld->conf, CONF_SUB(topologyparam, RoutePart))) {
		way = mem_alloc((k->part_count + 1) * sizeof *way);
		for (uint32_t i = 0; i < k->part_count; i++)
			if (k->part[i] && !k->part[i]->deleted)
				way[(*count)++] = k->part[i]->nodes;
		return way;
	}
	if (!t || t->kind != CONF_TOPO_TREE ||
	    !conf_sub_set(ctld->conf, CONF_SUB(topologyparam, RouteTree)))
		return NULL;
	way = mem_alloc((t->unit_count + 1) * sizeof *way);
	for (uint32_t i = 0; i < t->unit_count; i++)
		if (!t->unit[i].level)
			way[(*count)++] = t->unit[i].nodes;
	return way;
}

/* Branches of one group of nodes; start is to be freed. */
static uint32_t branches_of(struct agent *a, bool each_alone, uint32_t *node, uint32_t count,
			    uint32_t **start)
{
	uint32_t width = a->ctld->conf->treewidth ? a->ctld->conf->treewidth : 16, ways, n;
	bool tree = count > 1 && !each_alone && width != TREE_OFF;
	const struct bitset **way = tree ? routes_new(a->ctld, &ways) : NULL;

	*start = mem_alloc((count + 2) * sizeof **start);
	n = way ? agent_tree_routes(way, ways, node, count, *start)
		: agent_tree_split(count, tree && width < count ? width : count, *start);
	free(way);
	return n;
}

static void send_group(struct agent *a, const struct effect *e, struct commit *o,
		       enum wire_version v, bool guessed, uint32_t *node, uint32_t count)
{
	uint32_t *start, branches = branches_of(a, e->each_alone || guessed, node, count, &start);

	for (uint32_t i = 0; i < branches; i++) {
		struct send *s = send_new(a, e, o, v, node + start[i], start[i + 1] - start[i]);

		s->guessed = guessed;
		if (guessed && e->type == REQUEST_NODE_REGISTRATION_STATUS)
			s->rank = RANK_ROLL;
		agent_launch(s);
	}
	free(start);
}

static enum wire_version release_of(struct agent *a, const struct node *n, bool *guessed)
{
	if (n->version_known) {
		*guessed = false;
		return wire_version_to_daemon(n->version);
	}
	if (n->index >= a->guess_count) {
		uint32_t old = a->guess_count;

		a->guess_count = a->ctld->core->node_count;
		a->guess = mem_realloc(a->guess, a->guess_count);
		memset(a->guess + old, 0, a->guess_count - old);
	}
	*guessed = true;
	return wire_version_guess(a->guess[n->index]);
}

/* The release to speak with a node in this matter. */
static enum wire_version release_for(struct agent *a, const struct effect *e,
				     const struct node *n, bool *guessed)
{
	enum wire_version v = release_of(a, n, guessed), most;

	return e->client_version && wire_version_find(e->client_version, &most) && most < v ?
	       most : v;
}

static void send_nodes(struct agent *a, const struct effect *e, struct commit *o)
{
	struct core *k = a->ctld->core;
	uint32_t count = bitset_count(e->nodes);
	uint32_t *group = mem_alloc((count + 1) * sizeof *group);

	for (int known = 1; known >= 0; known--)
		for (int v = 0; v < WIRE_VERSION_COUNT; v++) {
			uint32_t n = 0;

			bitset_foreach(i, e->nodes) {
				bool guessed;

				if (i >= k->node_count || !k->node[i] ||
				    (int)release_for(a, e, k->node[i], &guessed) != v ||
				    guessed == (bool)known)
					continue;
				if (!wire_forwards_addrs((enum wire_version)v) &&
				    !agent_others_know(a->ctld, k->node[i]))
					send_group(a, e, o, (enum wire_version)v, !known, &i, 1);
				else
					group[n++] = i;
			}
			if (n)
				send_group(a, e, o, (enum wire_version)v, !known, group, n);
		}
	free(group);
}

/* A client that is stopped takes connections and answers none.  What goes out with o has had no chance yet, and the end
 * of a job is always told. */
static bool client_is_deaf(const struct agent *a, const struct effect *e, const struct commit *o)
{
	unsigned n = 0;

	if (e->type == SRUN_JOB_COMPLETE)
		return false;
	for (const struct send *s = a->all; s && n < CLIENT_MAX; s = s->next)
		n += !s->count && s->out != o && memcmp(&s->e->addr, &e->addr, sizeof e->addr) == 0;
	if (n < CLIENT_MAX)
		return false;
	log_debug("%s to %s is dropped: %u messages before it have no answer",
		  wire_type_name(e->type), request_addr_text(&e->addr), n);
	return true;
}

void agent_send(struct agent *a, const struct effect *e, struct commit *o)
{
	enum wire_version v = WIRE_VERSION_NEWEST;
	struct send *s;

	if (e->kind == EFF_NODES) {
		if (e->nodes)
			send_nodes(a, e, o);
		return;
	}
	if (e->client_version && !wire_version_find(e->client_version, &v))
		return;
	if (!e->addr.family || !e->addr.port || client_is_deaf(a, e, o))
		return;
	s = send_new(a, e, o, v, NULL, 0);
	s->addr = e->addr;
	if (!wait_behind(s))
		agent_launch(s);
}

unsigned agent_queued(const struct agent *a)
{
	return a->queued;
}

unsigned agent_active(const struct agent *a)
{
	return a->active;
}

void agent_forget_names(struct agent *a)
{
	names_forget(a->names);
	uses_configure(a->uses);
}

struct agent *agent_new(struct ctld *c)
{
	struct agent *a = mem_zalloc(sizeof *a);

	a->ctld = c;
	for (int q = 0; q < RANK_COUNT; q++)
		a->waiting_last[q] = &a->waiting[q];
	watch_init(&a->roll, c->loop, -1, on_rested, a);
	a->names = names_new(c);
	a->uses = uses_new(c);
	return a;
}

void agent_free(struct agent *a)
{
	if (!a)
		return;
	a->ending = true;
	watch_stop(&a->roll);
	for (struct send *s = a->all; s; s = s->next)
		send_hang_up(s);        /* workers may still hold some */
	names_free(a->names);
	uses_free(a->uses);
	free(a->guess);
	free(a);
}
