/* SPDX-License-Identifier: Apache-2.0
 *
 * For sdiag: the messages that wait for a free slot, or for another try. */
#include "slurmctld/agent/agent_i.h"
#include "slurmctld/net/conn.h"
#include "wire/proto/misc.h"

#define TYPES_MAX 64            /* more than a controller sends */
#define NAMED_MAX 25            /* so many messages are listed with their receivers */

static const char *receivers_of(const struct send *s, struct arena *mem)
{
	const char *head = s->count ? s->agent->ctld->core->node[s->node[0]]->name : request_addr_text(&s->addr);

	return s->fwd_nodes ? arena_printf(mem, "%s,%s", head, s->fwd_nodes) : arena_strdup(mem, head);
}

void agent_pending_fill(const struct agent *a, struct stats_response_msg *m, struct arena *mem)
{
	uint32_t types = 0, named = 0;

	m->rpc_queue_type_id = arena_alloc(mem, TYPES_MAX * sizeof(*m->rpc_queue_type_id));
	m->rpc_queue_count = arena_zalloc(mem, TYPES_MAX * sizeof(*m->rpc_queue_count));
	m->rpc_dump_types = arena_alloc(mem, NAMED_MAX * sizeof(*m->rpc_dump_types));
	m->rpc_dump_hostlist = arena_alloc(mem, NAMED_MAX * sizeof(*m->rpc_dump_hostlist));
	for (const struct send *s = a->all; s; s = s->next) {
		uint32_t at = 0;

		if (s->state != SEND_QUEUED && !s->attempts)
			continue;
		while (at < types && m->rpc_queue_type_id[at] != s->e->type)
			at++;
		if (at == TYPES_MAX)
			continue;
		types += at == types;
		m->rpc_queue_type_id[at] = s->e->type;
		m->rpc_queue_count[at]++;
		if (named < NAMED_MAX) {
			m->rpc_dump_types[named] = s->e->type;
			m->rpc_dump_hostlist[named++] = receivers_of(s, mem);
		}
	}
	m->rpc_queue_type_id_count = m->rpc_queue_count_count = types;
	m->rpc_dump_types_count = m->rpc_dump_hostlist_count = named;
}
