/* SPDX-License-Identifier: Apache-2.0
 *
 * Jobs whose steps are not the controller's but their step manager's, on the
 * job's first node (SlurmctldParameters=enable_stepmgr, --stepmgr; stepmgr.h).
 *
 * A job gets one when its client and all of its nodes can: node daemons and
 * commands of 24.05 and newer.  Others go on as without the option. */
#include <signal.h>
#include <stdlib.h>

#include "conf/suboptions.h"
#include "slurmctld/core/job/jobs.h"
#include "wire/frame.h"
#include "wire/proto/alloc.h"
#include "wire/proto/step.h"

#define LATE_ORDERS_MAX 4096    /* that one job keeps for its step manager */

static bool stepmgr_client_knows(enum wire_version v)
{
	return wire_version_in(v, SINCE(24_05));
}

static const struct node *manager_node(const struct core *c, const struct job *j)
{
	const char *host = job_str(j, JS_BATCH_HOST);

	return host ? node_find(c, host) : NULL;
}

void manager_wish(struct core *c, const struct core_event *ev, struct job *j)
{
	bool always = conf_sub_set(c->conf, CONF_SUB(slurmctldparameters, enable_stepmgr));

	if ((always || j->bitflags & STEPMGR_ENABLED) && stepmgr_client_knows(ev->caller.version) &&
	    c->conf->prologflags & PROLOG_FLAG_CONTAIN && j->rare->het_job_offset == NO_VAL)
		j->bitflags |= STEPMGR_ENABLED;
	else
		j->bitflags &= ~STEPMGR_ENABLED;
}

enum wire_version manager_release(const struct core *c, const struct job *j)
{
	enum wire_version v = WIRE_VERSION_DAEMONS;

	(void)wire_version_of_daemon(j->start_protocol, &v);
	bitset_foreach(i, j->alloc->nodes)
		if (c->node[i]->version_known)
			v = wire_version_min(v, c->node[i]->version);
	return v;
}

/* Every node must understand what the step manager is and says, and the job's
 * commands must be able to speak to its node. */
static bool nodes_can(const struct core *c, const struct job *j, enum wire_version client,
		      const struct node **cannot)
{
	const struct node *m = manager_node(c, j);
	enum wire_version v = manager_release(c, j);

	*cannot = m;
	if (!m || !m->version_known)
		return false;
	if (!node_is_ours(m) && !wire_stock_speaks(m->version, client))
		return false;
	bitset_foreach(i, j->alloc->nodes) {
		const struct node *n = c->node[i];

		*cannot = n;
		if (!n->version_known || !stepmgr_client_knows(n->version) ||
		    (!node_is_ours(n) && !wire_stock_speaks(n->version, v)))
			return false;
	}
	return true;
}

void manager_choose(struct core *c, struct job *j, struct effects *out)
{
	enum wire_version client = WIRE_VERSION_NEWEST;
	const struct node *cannot = NULL;

	(void)wire_version_find(j->start_protocol, &client);
	if (!(c->conf->prologflags & PROLOG_FLAG_CONTAIN))      /* edited since: no extern step could manage them */
		j->bitflags &= ~STEPMGR_ENABLED;
	if (!(j->bitflags & STEPMGR_ENABLED) || nodes_can(c, j, client, &cannot))
		return;
	if (cannot && !cannot->version_known && cannot->state & NODE_POWER_AWAY)
		return;         /* decided when the job's nodes have woken and told their releases */
	effect_log(out, 3, "JobId=%u: its steps stay with slurmctld, node %s cannot take part in a step manager for a client of release %s",
		   j->id, cannot ? cannot->name : "?", wire_version_name(client));
	j->bitflags &= ~STEPMGR_ENABLED;
}

bool job_is_managed(const struct core *c, const struct job *j)
{
	return !c->stepmgr && j->bitflags & STEPMGR_ENABLED && j->alloc && !(j->state & JOB_POWER_UP_NODE) &&
	       (job_is_running(j) || job_base(j) == JOB_SUSPENDED || job_is_completing(j));
}

bool manager_starts(const struct core *c, const struct job *j)
{
	const struct node *n = manager_node(c, j);
	uint32_t k = n && job_is_managed(c, j) ? alloc_find(j->alloc, n->index) : UINT32_MAX;

	return k != UINT32_MAX && j->alloc->prolog && bitset_test(j->alloc->prolog, k);
}

bool manager_is_lost(const struct core *c, const struct job *j)
{
	const struct node *n = manager_node(c, j);

	return !n || alloc_find(j->alloc, n->index) == UINT32_MAX;
}

bool manager_reroute(struct core *c, const struct core_event *ev, const struct job *j,
		     struct effects *out)
{
	struct reroute_msg *m;

	if (!job_is_managed(c, j))
		return false;
	if (!stepmgr_client_knows(ev->caller.version)) {
		effect_reply_rc_msg(out, ev, E_NOT_SUPPORTED,
				    "The steps of this job are managed on its first node (--stepmgr); commands older than Slurm 24.05 cannot reach them");
		return true;
	}
	m = effect_reply(out, ev, RESPONSE_SLURM_REROUTE_MSG);
	m->stepmgr = arena_strdup(&out->mem, job_str(j, JS_BATCH_HOST));
	return true;
}

bool manager_pass(struct core *c, const struct job *j, uint16_t type, const void *body,
		  struct effects *out)
{
	const struct node *n = job_is_managed(c, j) ? manager_node(c, j) : NULL;
	struct effect *e;

	if (!n || !n->version_known || !wire_type_find(type, n->version) ||
	    (n->state & NODE_STATE_BASE) == NODE_STATE_DOWN)
		return false;
	e = effect_nodes(c, out, type, body);
	effect_node_add(e, n);
	e->no_reply = !wire_message_answered(type, n->version);
	e->job_id = j->id;
	return true;
}

/* ---- orders about steps ------------------------------------------------ */

bool manager_order_send(struct core *c, const struct job *j, const struct manager_order *o, struct effects *out)
{
	void *body = effects_body(out, o->type);
	struct step_id_members id;

	step_id_fill(j, o->step_id, &id);
	id.step_het_comp = o->het_comp;
	if (o->type == REQUEST_STEP_COMPLETE) {
		struct step_complete_msg *m = body;

		m->step_id = id;
		m->range_first = o->first;
		m->range_last = o->last;
		m->step_rc = o->status;
		m->send_to_stepmgr = true;
	} else if (o->type == REQUEST_CANCEL_JOB_STEP) {
		struct job_step_kill_msg *m = body;

		m->step_id = id;
		m->signal = o->signal;
		m->flags = o->flags;
	} else {
		struct update_job_step_msg *m = body;

		m->step_id = id;
		m->time_limit = o->time_limit_min;
	}
	return manager_pass(c, j, o->type, body, out);
}

/* The order that manager_order_send() has sent.  False: it is for another run of the job, or is a signal that must
 * not come twice. */
static bool order_of(const struct job *j, const struct core_event *ev, struct manager_order *o)
{
	const struct step_id_members *id;

	*o = (struct manager_order){ .type = ev->sent_type };
	if (o->type == REQUEST_STEP_COMPLETE) {
		const struct step_complete_msg *m = ev->sent;

		id = &m->step_id;
		o->first = m->range_first;
		o->last = m->range_last;
		o->status = m->step_rc;
	} else if (o->type == REQUEST_CANCEL_JOB_STEP) {
		const struct job_step_kill_msg *m = ev->sent;

		if (m->signal != SIGKILL && m->signal != SIG_TERM_KILL)
			return false;
		id = &m->step_id;
		o->signal = m->signal;
		o->flags = m->flags;
	} else {
		const struct update_job_step_msg *m = ev->sent;

		id = &m->step_id;
		o->time_limit_min = m->time_limit;
	}
	o->step_id = id->step_id;
	o->het_comp = id->step_het_comp;
	return id->sluid == j->sluid;
}

/* Messages overtake each other, so only the last time limit of a step is kept. */
static bool is_replaced(const struct manager_order *old, const struct manager_order *o)
{
	return old->type == o->type && o->type != REQUEST_STEP_COMPLETE && old->step_id == o->step_id &&
	       old->het_comp == o->het_comp && old->signal == o->signal;
}

void manager_order_missed(struct job *j, const struct core_event *ev)
{
	struct manager_order o, **at;
	uint32_t count = 0;

	if (!ev->sent || !j->alloc || !order_of(j, ev, &o))
		return;
	for (at = &j->alloc->late_orders; *at && !is_replaced(*at, &o); at = &(*at)->next)
		if (++count == LATE_ORDERS_MAX)
			return;
	if (*at)
		o.next = (*at)->next;
	else
		*at = mem_alloc(sizeof(**at));
	**at = o;
}

void manager_orders_again(struct core *c, struct job *j, const struct node *n, struct effects *out)
{
	for (struct manager_order *o; (o = j->alloc->late_orders) && n == manager_node(c, j);) {
		(void)manager_order_send(c, j, o, out);
		j->alloc->late_orders = o->next;
		free(o);
	}
}
