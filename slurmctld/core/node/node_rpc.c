/* SPDX-License-Identifier: Apache-2.0
 *
 * Changes to nodes on an admin's request. */
#include <stdlib.h>
#include <strings.h>

#include "conf/suboptions.h"
#include "slurmctld/core/node/nodes.h"
#include "slurmctld/core/place/extra.h"
#include "slurmctld/core/place/modes.h"
#include "slurmctld/core/state/node_names.h"
#include "slurmctld/core/state/record.h"
#include "slurmctld/core/state/story.h"
#include "wire/base/words.h"
#include "wire/proto/node.h"

static uint32_t base_of(const struct node *n)
{
	return n->state & NODE_STATE_BASE;
}

/* ---- states ------------------------------------------------------------ */

static enum power_deed deed_of(const struct update_node_msg *m)
{
	return m->node_state & NODE_STATE_POWER_DOWN ? DEED_DOWN : DEED_UP;
}

static bool has_program(const struct core *c, const struct update_node_msg *m)
{
	uint8_t missing = deed_of(m) == DEED_UP ? CONF_NO_RESUME_PROGRAM : CONF_NO_SUSPEND_PROGRAM;

	return power_action_valid(c, deed_of(m), m->power_action_name) && (m->power_action_name || !(c->conf->power_missing & missing));
}

static bool change_allowed(const struct core *c, const struct node *n, const struct update_node_msg *m)
{
	uint32_t base = base_of(n), want = m->node_state;
	bool inval = n->state & NODE_STATE_INVALID_REG;

	switch (want) {
	case NODE_STATE_DOWN:
	case NODE_STATE_DRAIN:
	case NODE_STATE_FAIL:
	case NODE_STATE_NO_RESPOND:
		return true;
	case NODE_STATE_UNDRAIN:
		return !inval;
	case NODE_RESUME:
		if (n->state & NODE_STATE_POWERING_DOWN)
			return true;
		return !inval && (base == NODE_STATE_DOWN || base == NODE_STATE_FUTURE ||
				  n->state & (NODE_STATE_DRAIN | NODE_STATE_FAIL |
					      NODE_STATE_REBOOT_REQUESTED));
	case NODE_STATE_IDLE:
		return !inval && !(n->state & NODE_STATE_REBOOT_ISSUED) &&
		       (base == NODE_STATE_DOWN || base == NODE_STATE_IDLE);
	case NODE_STATE_FUTURE:
		return base == NODE_STATE_DOWN || base == NODE_STATE_IDLE || (base == want && !(n->state & (NODE_STATE_DRAIN | NODE_STATE_FAIL)));
	case NODE_STATE_REBOOT_CANCEL:
		return n->state & NODE_STATE_REBOOT_REQUESTED;
	default:
		if (power_change_known(want))
			return has_program(c, m);
		return want == n->state;
	}
}

/* What clients of a release know of it. */
static enum err change_refusal(const struct core *c, const struct update_node_msg *m, enum wire_version client)
{
	if (m->node_state & (NODE_STATE_POWER_UP | NODE_STATE_POWER_DOWN) && !has_program(c, m) &&
	    wire_version_in(client, SINCE(26_05)))
		return E_INVALID_POWER_ACTION;
	return wire_version_in(client, SINCE(25_11)) ? E_INVALID_NODE_STATE_TRANSITION :
		E_INVALID_NODE_STATE;
}

static void make_available(struct core *c, struct node *n, uint32_t base, uint32_t clear)
{
	bool was_out = base != base_of(n) || n->state & clear & NODE_STATE_DRAIN;

	node_move(c, n, base | (n->state & ~NODE_STATE_BASE & ~clear));
	if (base == NODE_STATE_DOWN)
		return;
	/* The node's slurmd may not be back yet.  The caller asks the node to register, and jobs wait for that. */
	if (was_out && !n->run_jobs && node_worth_asking(n))
		node_move(c, n, n->state | NODE_STATE_NO_RESPOND);
	/* It has SlurmdTimeout again to show that it lives. */
	n->last_response = c->now;
	n->last_busy = n->state & NODE_STATE_POWERED_DOWN ? 0 : c->now;
	if (!(n->state & (NODE_STATE_DRAIN | NODE_STATE_FAIL)))
		node_reason(c, n, NULL, NO_VAL, 0);
	node_settle(c, n);
}

void node_resume(struct core *c, struct node *n)
{
	uint32_t base = base_of(n) == NODE_STATE_DOWN || base_of(n) == NODE_STATE_FUTURE ? NODE_STATE_IDLE : base_of(n);

	make_available(c, n, base, NODE_STATE_DRAIN | NODE_STATE_FAIL | NODE_STATE_REBOOT_REQUESTED |
		       (n->can_resume ? NODE_STATE_REBOOT_ISSUED : NODE_BOOTS_FOR_JOB));
	n->next_state = NO_VAL;
	if (n->state & NODE_STATE_POWERING_DOWN)
		power_is_down(c, n);
}

static void node_leave_host(struct node *n)
{
	node_set_str(&n->addr, n->name);
	node_set_str(&n->hostname, n->name);
	node_set_str(&n->instance_id, NULL);
	node_set_str(&n->instance_type, NULL);
}

static void change_state(struct core *c, struct node *n, uint32_t want, uint32_t uid,
			 struct bitset *ask, struct effects *out)
{
	if ((want == NODE_STATE_DOWN || want == NODE_STATE_DRAIN || want == NODE_STATE_FAIL) &&
	    !(n->state & (NODE_STATE_REBOOT_REQUESTED | NODE_STATE_REBOOT_ISSUED)))
		n->next_state = NO_VAL;         /* of a reboot that has timed out */
	switch (want) {
	case NODE_STATE_DOWN:
		node_down(c, n, NULL, out);
		break;
	case NODE_STATE_FUTURE:
		node_down(c, n, NULL, out);
		if (n->state & NODE_STATE_DYNAMIC_FUTURE)       /* the next slurmd -F may be on another machine */
			node_leave_host(n);
		node_move(c, n, NODE_STATE_FUTURE | (n->state & NODE_STATE_DYNAMIC_NORM));
		break;
	case NODE_STATE_DRAIN:
	case NODE_STATE_FAIL:
		if (n->run_jobs && n->state & (NODE_STATE_POWERED_DOWN | NODE_STATE_POWERING_UP))
			node_kill_jobs(c, n, out);
		node_move(c, n, (n->state & ~(uint32_t)(NODE_STATE_DRAIN | NODE_STATE_FAIL)) |
			  want);
		break;
	case NODE_STATE_UNDRAIN:
		/* stock takes an idle node's other mark away as well */
		make_available(c, n, base_of(n), NODE_STATE_DRAIN | (base_of(n) == NODE_STATE_IDLE ? NODE_STATE_FAIL : 0));
		if (node_worth_asking(n))
			bitset_set(ask, n->index);
		break;
	case NODE_RESUME:
	case NODE_STATE_IDLE:
		if (want == NODE_STATE_IDLE && n->state & (NODE_STATE_POWERING_DOWN | NODE_STATE_REBOOT_REQUESTED))
			make_available(c, n, NODE_STATE_IDLE, NODE_STATE_DRAIN | NODE_STATE_FAIL);      /* the power-down or reboot goes on */
		else
			node_resume(c, n);
		if (want == NODE_RESUME)
			trigger_node_resumed(c, n);
		if (node_worth_asking(n))
			bitset_set(ask, n->index);
		break;
	case NODE_STATE_NO_RESPOND:
		node_move(c, n, n->state | NODE_STATE_NO_RESPOND);
		break;
	case NODE_STATE_REBOOT_CANCEL:
		node_move(c, n, n->state & ~(uint32_t)(NODE_STATE_REBOOT_REQUESTED |
			  (n->next_state != NO_VAL && n->next_state & NODE_STATE_UNDRAIN ?
			   NODE_STATE_DRAIN : 0)));
		n->next_state = NO_VAL;
		if (!(n->state & (NODE_STATE_DRAIN | NODE_STATE_FAIL)) && (n->state & NODE_STATE_BASE) != NODE_STATE_DOWN)
			node_reason(c, n, NULL, NO_VAL, 0);
		break;
	default:
		if (power_change_known(want))
			power_change(c, n, want, uid, out);
		break;
	}
	node_dirty(c, n);
}

/* ---- other members ----------------------------------------------------- */

static bool features_subset(const char *active, const char *all)
{
	for (const char *p = active; p && *p; p += strcspn(p, ","), p += *p == ',')
		if (!words_have_by(all, p, strcspn(p, ","), strncmp))
			return false;
	return true;
}

static enum err change_features(struct core *c, struct node *n,
				const struct update_node_msg *m)
{
	const char *all = m->features ? m->features : n->features;
	const char *active = m->features_act ? m->features_act : n->features_active;
	char *before;

	if (!m->features && !m->features_act)
		return E_OK;
	if (!features_subset(active, all))
		return E_ACTIVE_FEATURE_NOT_SUBSET;
	if (m->features)
		node_set_str(&n->features, m->features);
	before = mem_strdup(active);
	node_set_str(&n->features_active, m->features_act ? m->features_act : m->features);
	if (!m->features_act)
		modes_put(c, &n->features_active, before);
	free(before);
	c->features_changed = true;
	sched_nodes_changed(c);
	node_dirty(c, n);
	return E_OK;
}

/* All nodes of the message or none: a refused change leaves no trace in any of them. */
static enum err change_gres(struct core *c, char **names, uint32_t count, const char *text)
{
	const uint64_t *units = gres_update_read(c, text);
	enum err rc = E_OK;

	for (uint32_t i = 0; text && rc == E_OK && i < count; i++)
		rc = gres_update_check(c, node_find(c, names[i]), units);
	for (uint32_t i = 0; text && rc == E_OK && i < count; i++) {
		struct node *n = node_find(c, names[i]);

		node_set_str(&n->gres_text, text);
		gres_update_apply(c, n, units);
		n->gres_updated = true;
		sched_nodes_changed(c);
	}
	return rc;
}

/* What the message has for each of its nodes: NULL where it has none. */
struct each_node {
	char **addr, **hostname, **instance_id, **instance_type;
};

static void change_members(struct core *c, struct node *n, const struct update_node_msg *m,
			   const struct each_node *e, uint32_t i)
{
	if (e->addr)
		node_set_str(&n->addr, e->addr[i]);
	if (e->hostname)
		node_set_str(&n->hostname, e->hostname[i]);
	if (m->instance_id)
		node_set_str(&n->instance_id, e->instance_id ? e->instance_id[i] : NULL);
	if (m->instance_type)
		node_set_str(&n->instance_type, e->instance_type ? e->instance_type[i] : NULL);
	if (m->weight != NO_VAL) {
		n->weight = m->weight;
		sched_nodes_changed(c);
	}
	if (m->cpu_bind)
		n->cpu_bind = m->cpu_bind == CPU_BIND_OFF ? 0 : m->cpu_bind;
	if (m->comment)
		node_set_str(&n->comment, m->comment);
	if (m->extra)
		node_set_str(&n->extra, m->extra);
	if (m->instance_id || m->instance_type || m->extra)
		record_instance(c, n);
	node_dirty(c, n);
}

static bool is_out_already(const struct node *n, uint32_t want)
{
	return want == NODE_STATE_DOWN ? base_of(n) == NODE_STATE_DOWN :
		(want == NODE_STATE_DRAIN || want == NODE_STATE_FAIL) && (n->state & want);
}

/* An order for the state that the node has, with another reason for instance, leaves ResumeAfter as it is. */
static void change_resume(struct core *c, struct node *n, const struct update_node_msg *m)
{
	if (m->resume_after != NO_VAL && (m->node_state == NODE_STATE_DOWN ||
					  m->node_state == NODE_STATE_DRAIN))
		n->resume_after = m->resume_after == INFINITE ? 0 : c->now + m->resume_after;
	else if (!is_out_already(n, m->node_state))
		n->resume_after = 0;
	if (n->resume_after && c->ping_at > n->resume_after)
		c->ping_at = n->resume_after;
}

static enum err change_node(struct core *c, const struct core_event *ev, struct node *n,
			    struct bitset *ask, struct effects *out)
{
	const struct update_node_msg *m = ev->body;
	/* health checks repeat their orders: the reason keeps the time of the first */
	bool again = is_out_already(n, m->node_state), news = !streq(n->reason, m->reason);
	enum err rc = change_features(c, n, m);

	if (m->topology_str && node_topology_set(c, n, m->topology_str))
		rc = E_REQUESTED_TOPO_CONFIG_UNAVAILABLE;
	if (m->reason && *m->reason && (news || !again))
		node_reason(c, n, m->reason, ev->caller.uid, c->now);
	if (m->node_state == NO_VAL)
		return rc;
	if (!change_allowed(c, n, m)) {
		effect_log(out, 3, "Invalid node state transition requested for node %s", n->name);
		return change_refusal(c, m, ev->caller.version);
	}
	change_resume(c, n, m);
	change_state(c, n, m->node_state, ev->caller.uid, ask, out);
	if (again && news)
		trigger_node_again(c, n, m->node_state);
	story_node(n, out);
	effect_log(out, 3, "update_node: node %s state set by uid=%u", n->name, ev->caller.uid);
	return rc;
}

/* A list for as many nodes as are named, or nothing. */
static enum err name_list(const char *text, uint32_t want, struct arena *mem, char ***v)
{
	uint32_t n = 0;

	*v = NULL;
	if (!text)
		return E_OK;
	if (hostlist_expand(text, mem, v, &n, NULL) != E_OK || n != want)
		return E_INVALID_NODE_NAME;
	return E_OK;
}

/* The same; one is for all of them, and an empty text for none. */
static enum err word_list(const char *text, uint32_t want, struct arena *mem, char ***v)
{
	uint32_t n = 0;
	char **all;

	*v = NULL;
	if (!text || !*text)
		return E_OK;
	if (hostlist_expand(text, mem, v, &n, NULL) != E_OK || (n != want && n != 1))
		return E_INVALID_NODE_NAME;
	if (n == want)
		return E_OK;
	all = arena_alloc(mem, want * sizeof(*all));
	for (uint32_t i = 0; i < want; i++)
		all[i] = (*v)[0];
	*v = all;
	return E_OK;
}

static enum err each_node_read(const struct update_node_msg *m, uint32_t count, struct arena *mem,
			       struct each_node *e)
{
	enum err rc = name_list(m->node_addr, count, mem, &e->addr);

	if (rc == E_OK)
		rc = name_list(m->node_hostname, count, mem, &e->hostname);
	if (rc == E_OK)
		rc = word_list(m->instance_id, count, mem, &e->instance_id);
	return rc == E_OK ? word_list(m->instance_type, count, mem, &e->instance_type) : rc;
}

static bool too_many_powered(struct core *c, char **names, uint32_t count)
{
	struct bitset *set = arena_alloc(&c->scratch, bitset_sizeof(c->node_count));

	bitset_init(set, c->node_count);
	for (uint32_t i = 0; i < count; i++)
		bitset_set(set, node_find(c, names[i])->index);
	return powered_enough(c, set);
}

/* Drops the names that have come before, as those of two node sets may.  Returns how many are left. */
static uint32_t each_once(struct core *c, char **names, uint32_t count)
{
	bool *seen = arena_zalloc(&c->scratch, c->node_count + 1);
	uint32_t left = 0;

	for (uint32_t i = 0; i < count; i++) {
		uint32_t at = node_find(c, names[i])->index;

		if (!seen[at])
			names[left++] = names[i];
		seen[at] = true;
	}
	return left;
}

/* Reasons tell why a node is out of service: one in service keeps none that comes with a change. */
static void drop_reason(struct core *c, struct node *n, const struct update_node_msg *m)
{
	if (m->reason && !power_change_known(m->node_state) && base_of(n) != NODE_STATE_DOWN &&
	    !(n->state & (NODE_STATE_DRAIN | NODE_STATE_FAIL)))
		node_reason(c, n, NULL, NO_VAL, 0);
}

/* The node waits to be switched: by the PowerAction of this order, or by the usual one. */
static void note_action(struct core *c, struct node *n, const struct update_node_msg *m)
{
	bool down = deed_of(m) == DEED_DOWN;

	if (!power_change_known(m->node_state) || !(n->state & (down ? NODE_STATE_POWER_DOWN : NODE_STATE_POWER_UP)))
		return;
	node_set_str(down ? &n->down_action : &n->up_action, m->power_action_name);
	node_dirty(c, n);
}

static enum err update_nodes(struct core *c, const struct core_event *ev, struct effects *out)
{
	const struct update_node_msg *m = ev->body;
	struct bitset *ask = effects_bitset(out, c->node_count);
	struct each_node each;
	char **names = NULL;
	struct arena *mem = &c->scratch;
	enum err rc = E_OK, one;
	uint32_t count = 0;

	if (!m->node_names || !*m->node_names)
		return E_INVALID_NODE_NAME;
	if (node_names_expand(c, m->node_names, mem, &names, &count, NULL, NULL) != E_OK &&
	    node_names_of_hosts(c, m->node_names, mem, &names, &count) != E_OK)
		return E_INVALID_NODE_NAME;
	if (!m->node_addr && !m->node_hostname && !(m->instance_id && *m->instance_id) && !(m->instance_type && *m->instance_type))
		count = each_once(c, names, count);
	if (!count || each_node_read(m, count, mem, &each) != E_OK)
		return E_INVALID_NODE_NAME;
	if (m->power_action_name && !power_action_valid(c, deed_of(m), m->power_action_name))
		return E_INVALID_POWER_ACTION;
	if (power_change_known(m->node_state) && deed_of(m) == DEED_UP && too_many_powered(c, names, count))
		return E_MAX_POWERED_NODES;
	rc = extra_node_valid(c, m->extra);
	if (rc == E_OK)
		rc = change_gres(c, names, count, m->gres);
	if (rc != E_OK)
		return rc;
	for (uint32_t i = 0; i < count; i++) {
		struct node *n = node_find(c, names[i]);

		change_members(c, n, m, &each, i);
		node_devices_follow(c, n, out);
		if (m->extra && (c->devices_away || extra_is_condition(c)))
			sched_nodes_changed(c);         /* jobs tell why devices are away, or wait for the text */
		one = change_node(c, ev, n, ask, out);
		if (one == E_OK)
			note_action(c, n, m);
		drop_reason(c, n, m);
		rc = one != E_OK ? one : rc;
	}
	node_ask_register(c, ask, out);
	c->wants_sched = true;
	return rc;
}

void rpc_update_node(struct core *c, const struct core_event *ev, struct effects *out)
{
	enum err rc;

	if (!ev->caller.root_or_slurm && !ev->caller.operator_) {
		effect_log(out, 2, "Security violation, UPDATE_NODE RPC from uid=%u",
			   ev->caller.uid);
		effect_reply_rc(out, ev, E_USER_ID_MISSING);
		return;
	}
	rc = update_nodes(c, ev, out);
	arena_reset(&c->scratch);
	trigger_event(c, TRIGGER_RECONFIG);     /* strigger(1): also when the state of a node is changed */
	effect_reply_rc(out, ev, rc);
}
