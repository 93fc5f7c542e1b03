/* SPDX-License-Identifier: Apache-2.0
 *
 * Reboots of nodes: for an administrator (scontrol reboot), when their jobs have ended; for a job (--reboot),
 * which is CONFIGURING meanwhile. */
#include "slurmctld/core/node/nodes.h"
#include "slurmctld/core/state/node_names.h"
#include "slurmctld/core/state/trigger.h"
#include "wire/proto/node.h"

#define REBOOT_ASAP 0x0001
#define REBOOT_FORCE 0x0002     /* whatever runs there, and whatever its power does */
#define REBOOT_POWER (NODE_STATE_POWER_DOWN | NODE_STATE_POWERED_DOWN | NODE_STATE_POWERING_DOWN | \
		      NODE_STATE_POWERING_UP)

static bool may_reboot(const struct node *n, bool force)
{
	return (n->state & NODE_STATE_BASE) != NODE_STATE_FUTURE &&
	       (force || !(n->state & (NODE_STATE_REBOOT_REQUESTED | NODE_STATE_REBOOT_ISSUED |
				       (REBOOT_POWER & ~NODE_STATE_POWERING_UP))));
}

static void reboot_mark(struct core *c, struct node *n, const struct reboot_msg *m, uint32_t uid)
{
	bool asap = m->flags & REBOOT_ASAP;

	n->next_state = m->next_state;
	if (m->reason)
		node_reason(c, n, m->reason, uid, c->now);
	else if (!n->reason)
		node_reason(c, n, asap ? "Reboot ASAP" : "reboot requested", uid, c->now);
	/* Whoever drained the node earlier undrains it; a drain of ours ends. */
	if (asap && !(n->state & NODE_STATE_DRAIN))
		n->next_state = n->next_state == NO_VAL ? NODE_STATE_UNDRAIN :
				n->next_state | NODE_STATE_UNDRAIN;
	node_move(c, n, n->state | NODE_STATE_REBOOT_REQUESTED | (asap ? NODE_STATE_DRAIN : 0));
	node_set_str(&n->reboot_action, m->power_action_name);
}

/* m: the request, NULL when it was made earlier. */
void nodes_reboot(struct core *c, const struct bitset *set, const struct reboot_msg *m,
		  struct effects *out)
{
	const struct power_order o = {
		.deed = DEED_REBOOT, .timeout_sec = c->conf->resumetimeout,
		.features = m ? m->features : NULL, .next_state = m ? m->next_state : NO_VAL,
	};

	power_action_run(c, &o, set, out);
	bitset_foreach(i, set) {
		struct node *n = c->node[i];

		node_reason_add(c, n, "reboot issued");
		n->reboot_time = c->now;
		c->reboots_over = false;
		node_move(c, n, NODE_STATE_DOWN | NODE_STATE_REBOOT_ISSUED |
			  (n->state & ~(uint32_t)(NODE_STATE_BASE | NODE_STATE_REBOOT_REQUESTED)));
	}
}

void rpc_reboot_nodes(struct core *c, const struct core_event *ev, struct effects *out)
{
	const struct reboot_msg *m = ev->body;
	struct bitset *set = effects_bitset(out, c->node_count), *now, *skipped;

	if (!ev->caller.root_or_slurm && !ev->caller.operator_) {
		effect_reply_rc(out, ev, E_ACCESS_DENIED);
		return;
	}
	if (!power_action_valid(c, DEED_REBOOT, m->power_action_name)) {
		if (m->power_action_name)
			effect_reply_rc(out, ev, E_INVALID_POWER_ACTION);
		else
			effect_reply_rc_msg(out, ev, E_DISABLED, "RebootProgram isn't defined");
		return;
	}
	if (node_names_parse(c, m->node_list, set, NULL, NULL) != E_OK) {
		effect_reply_rc(out, ev, E_INVALID_NODE_NAME);
		return;
	}
	now = effects_bitset(out, c->node_count);
	skipped = effects_bitset(out, c->node_count);
	bitset_foreach(i, set) {
		struct node *n = c->node[i];

		if (!may_reboot(n, m->flags & REBOOT_FORCE)) {
			bitset_set(skipped, i);
			continue;
		}
		if (m->flags & REBOOT_FORCE) {
			node_kill_jobs(c, n, out);
			node_move(c, n, n->state & ~(uint32_t)(NODE_STATE_REBOOT_REQUESTED | NODE_STATE_REBOOT_ISSUED |
							       REBOOT_POWER));
		}
		reboot_mark(c, n, m, ev->caller.uid);
		if (node_can_reboot(n) || m->flags & REBOOT_FORCE)
			bitset_set(now, i);
		else
			c->reboot_waiting = true;
	}
	if (bitset_next(skipped, 0) != UINT32_MAX)
		effect_reply_rc_msg(out, ev, E_OK, arena_printf(&out->mem,
				    "Skipping reboot of nodes %s due to current node state.",
				    effects_hostlist(c, out, skipped)));
	else
		effect_reply_rc(out, ev, E_OK);
	if (bitset_next(now, 0) != UINT32_MAX)
		nodes_reboot(c, now, m, out);
}

void reboot_overdue(struct core *c, struct effects *out)
{
	if (c->reboots_over)
		return;
	c->reboots_over = true;
	for (uint32_t i = 0; i < c->node_count; i++) {
		struct node *n = c->node[i];

		c->reboots_over &= !(n->state & NODE_STATE_REBOOT_ISSUED);
		if (!(n->state & NODE_STATE_REBOOT_ISSUED) || !n->reboot_time ||
		    c->now < n->reboot_time + power_timeout(c, n, true))
			continue;
		if (node_boots_for_job(n) && n->can_resume && n->power_time)    /* power saving gives such a node up */
			continue;
		n->reboot_time = 0;
		node_move(c, n, n->state & ~(uint32_t)NODE_BOOTS_FOR_JOB);
		node_down(c, n, "reboot timed out", out);
		trigger_node_again(c, n, NODE_STATE_DOWN);
	}
}

bool node_can_reboot(const struct node *n)
{
	return !n->run_jobs && !n->comp_jobs &&
		((n->state & NODE_STATE_BASE) == NODE_STATE_DOWN || !(n->state & (NODE_STATE_POWERING_UP | NODE_STATE_NO_RESPOND)));
}

/* An admin asked for a reboot while jobs ran there. */
void reboot_idle(struct core *c, struct effects *out)
{
	struct bitset *set;
	bool waiting = false;

	c->reboot_due = false;
	if (!c->reboot_waiting)
		return;
	set = effects_bitset(out, c->node_count);
	for (uint32_t i = 0; i < c->node_count; i++) {
		const struct node *n = c->node[i];

		if (!(n->state & NODE_STATE_REBOOT_REQUESTED))
			continue;
		if (!node_can_reboot(n))
			waiting = true;
		else
			bitset_set(set, i);
	}
	c->reboot_waiting = waiting;
	if (bitset_next(set, 0) != UINT32_MAX)
		nodes_reboot(c, set, NULL, out);
}

void reboot_for_jobs(struct core *c, struct effects *out)
{
	const struct power_order o = { .deed = DEED_REBOOT, .timeout_sec = c->conf->resumetimeout, .next_state = NO_VAL };
	struct bitset *set = effects_bitset(out, c->node_count);

	c->job_reboots = c->reboots_over = false;
	for (uint32_t i = 0; i < c->node_count; i++) {
		struct node *n = c->node[i];

		if (!node_boots_for_job(n) || n->reboot_time)
			continue;
		n->reboot_time = n->power_time = c->now;
		node_dirty(c, n);
		bitset_set(set, i);
	}
	effect_log(out, 3, "rebooting nodes %s for their jobs", effects_hostlist(c, out, set));
	power_action_run(c, &o, set, out);
}
