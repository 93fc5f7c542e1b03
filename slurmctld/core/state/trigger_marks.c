/* SPDX-License-Identifier: Apache-2.0
 *
 * What happened that a trigger may wait for: noted here as the state changes,
 * looked at once at the end of the event (core/trigger.c). */
#include "slurmctld/core/state/records.h"
#include "slurmctld/core/state/trigger.h"

const uint32_t trigger_node_event[TRIGGER_NODE_EVENTS] = {
	TRIGGER_DOWN, TRIGGER_DRAINED, TRIGGER_FAIL, TRIGGER_UP, TRIGGER_DRAINING, TRIGGER_RESUME
};

bool trigger_drained(uint32_t state)
{
	uint32_t base = state & NODE_STATE_BASE;

	return state & NODE_STATE_DRAIN && !(state & NODE_STATE_COMPLETING) &&
		base != NODE_STATE_ALLOCATED && base != NODE_STATE_MIXED;
}

static void note_node(struct core *c, uint32_t event, const struct node *n)
{
	for (uint32_t e = 0; e < TRIGGER_NODE_EVENTS; e++) {
		if (trigger_node_event[e] != event)
			continue;
		if (!c->trig_nodes[e])
			c->trig_nodes[e] = bitset_new(c->node_count);
		bitset_set(c->trig_nodes[e], n->index);
	}
	c->trig_any |= event;
}

void trigger_node(struct core *c, const struct node *n, uint32_t old)
{
	uint32_t was = old & NODE_STATE_BASE, is = n->state & NODE_STATE_BASE;
	uint32_t set = n->state & ~old, cleared = old & ~n->state;
	/* a job has left a node that takes no new ones */
	bool empties = cleared & NODE_STATE_COMPLETING && n->state & (NODE_STATE_DRAIN | NODE_STATE_FAIL) && is != NODE_STATE_DOWN;

	if (!c->trig_first || set & (NODE_STATE_REBOOT_REQUESTED | NODE_STATE_REBOOT_ISSUED))  /* a reboot is no failure */
		return;
	if (is == NODE_STATE_DOWN && was != NODE_STATE_DOWN)
		note_node(c, TRIGGER_DOWN, n);
	if (was == NODE_STATE_DOWN && (is == NODE_STATE_IDLE || is == NODE_STATE_ALLOCATED ||
				       is == NODE_STATE_MIXED))
		note_node(c, TRIGGER_UP, n);
	if (set & NODE_STATE_DRAIN || empties)
		note_node(c, TRIGGER_DRAINING, n);
	if ((trigger_drained(n->state) && !trigger_drained(old)) || (empties && is == NODE_STATE_IDLE))
		note_node(c, TRIGGER_DRAINED, n);
	if (set & NODE_STATE_FAIL)
		note_node(c, TRIGGER_FAIL, n);
}

void trigger_node_again(struct core *c, const struct node *n, uint32_t state)
{
	trigger_node(c, n, state == NODE_STATE_DOWN ? (n->state & ~NODE_STATE_BASE) | NODE_STATE_IDLE : n->state & ~state);
}

void trigger_node_back(struct core *c, const struct node *n)
{
	if (c->trig_first)
		note_node(c, TRIGGER_UP, n);
}

void trigger_node_resumed(struct core *c, const struct node *n)
{
	if (c->trig_first)
		note_node(c, TRIGGER_RESUME, n);
}

void trigger_job_lost_node(struct core *c, uint32_t job_id)
{
	for (struct trigger *t = c->trig_first; t; t = t->next)
		t->node_lost |= t->res_type == TRIGGER_RES_JOB && t->job_id == job_id && t->trig_type & TRIGGER_DOWN && !t->arg;
}

void trigger_event(struct core *c, uint32_t types)
{
	if (c->trig_first)
		c->trig_any |= types;
}

const struct bitset *trigger_happened(const struct core *c, uint32_t event)
{
	for (uint32_t e = 0; e < TRIGGER_NODE_EVENTS; e++)
		if (trigger_node_event[e] == event && c->trig_any & event)
			return c->trig_nodes[e];
	return NULL;
}
