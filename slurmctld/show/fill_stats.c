/* SPDX-License-Identifier: Apache-2.0
 *
 * What sdiag shows, from the rooms that count it. */
#include "slurmctld/agent/agent.h"
#include "slurmctld/dbd/dbd.h"
#include "slurmctld/net/conn.h"
#include "slurmctld/show/fill.h"
#include "slurmctld/stats/stats.h"
#include "wire/proto/misc.h"

void fill_stats(struct ctld *c, struct stats_response_msg *m, struct arena *mem)
{
	stats_fill(c->stats, c->core, m, mem);
	m->server_thread_count = conns_open(c->conns);
	m->agent_queue_size = agent_queued(c->agent);
	m->agent_count = agent_active(c->agent);
	m->agent_thread_count = agent_active(c->agent);
	m->dbd_agent_queue_size = c->dbd ? dbd_backlog(c->dbd) : 0;
	agent_pending_fill(c->agent, m, mem);
}
