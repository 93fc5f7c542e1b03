/* SPDX-License-Identifier: Apache-2.0
 *
 * What nodes say of the energy that they take: asked for every AcctGatherNodeFreq seconds, shown, and not saved. */
#include "slurmctld/core/node/nodes.h"
#include "wire/proto/node.h"

void node_energy_note(struct core *c, struct node *n, const struct acct_gather_energy *e)
{
	if (n->joules == e->consumed_energy && n->watts == e->current_watts && n->mean_watts == e->ave_watts)
		return;
	n->joules = e->consumed_energy;
	n->watts = e->current_watts;
	n->mean_watts = e->ave_watts;
	node_touch(c, n);
}

void energy_answer(struct core *c, struct node *n, const struct core_event *ev)
{
	const struct acct_gather_node_resp_msg *m = ev->reply;

	if (m && ev->reply_type == RESPONSE_ACCT_GATHER_UPDATE && m->sensor_cnt)
		node_energy_note(c, n, m->e);
}

void energy_run(struct core *c, struct effects *out)
{
	struct effect *e = NULL;

	if (!c->conf->acctgathernodefreq || !c->conf->acctgatherenergytype || c->shutting_down) {
		c->energy_at = NEVER;
		return;
	}
	if (c->now < c->energy_at)
		return;
	c->energy_at = c->now + c->conf->acctgathernodefreq;
	for (uint32_t i = 0; i < c->node_count; i++) {
		const struct node *n = c->node[i];

		if (!node_worth_asking(n) || n->state & NODE_STATE_NO_RESPOND || (n->state & NODE_STATE_BASE) == NODE_STATE_UNKNOWN)
			continue;
		e = e ? e : effect_nodes(c, out, REQUEST_ACCT_GATHER_UPDATE, NULL);
		effect_node_add(e, c->node[i]);
	}
}
