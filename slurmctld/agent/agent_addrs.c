/* SPDX-License-Identifier: Apache-2.0
 *
 * Addresses that go with a message: the head of a branch cannot find nodes
 * which its slurm.conf does not name, or whose names only we can resolve
 * (dynamic and cloud nodes).  Sealed by us, so that node daemons believe them.
 *
 * Releases whose header has no room for them get such nodes addressed by us,
 * one by one. */
#include <stdlib.h>

#include "auth/cred.h"
#include "slurmctld/agent/agent_i.h"
#include "slurmctld/core/state/records.h"
#include "wire/base/log.h"
#include "wire/proto/misc.h"

bool agent_others_know(const struct ctld *c, const struct node *n)
{
	return remote_node_known(c->conf, n->state);
}

void send_addrs_note(struct send *s)
{
	struct ctld *c = s->agent->ctld;
	struct core *k = c->core;
	uint32_t n = 0;

	for (uint32_t i = 1; i < s->count; i++)
		n += !agent_others_know(c, k->node[s->node[i]]);
	if (!n)
		return;
	s->alias_addrs = arena_zalloc(&s->keep, n * sizeof *s->alias_addrs);
	for (uint32_t i = 1; i < s->count; i++) {
		const struct node *node = k->node[s->node[i]];

		if (agent_others_know(c, node))
			continue;
		s->alias_addrs[s->alias_count++] = (struct alias_addr){
			.name = arena_strdup(&s->keep, node->name),
			.host = arena_strdup(&s->keep, node->addr ? node->addr : node->name),
			.port = node->port ? node->port : c->conf->slurmdport,
		};
	}
}

static void one_found(void *arg, enum err e)
{
	struct send *s = arg;

	(void)e;                        /* an address without a family is none */
	if (--s->alias_pending == 0)
		s->alias_then(s);
}

void send_addrs_find(struct send *s, void (*then)(struct send *s))
{
	s->alias_then = then;
	s->alias_pending = s->alias_count + 1;
	for (uint32_t i = 0; i < s->alias_count; i++)
		names_find(s->agent->names, s->alias_addrs[i].host, s->alias_addrs[i].port, NULL,
			   &s->alias_addrs[i].addr, one_found, s);
	one_found(s, E_OK);
}

enum err send_addrs_seal(struct send *s, char **sealed)
{
	struct slurm_node_alias_addrs m;
	const char **names = arena_alloc(&s->mem, s->alias_count * sizeof *names);
	enum err e;

	wire_init(&slurm_node_alias_addrs_desc, &m);
	m.node_addrs = arena_zalloc(&s->mem, s->alias_count * sizeof *m.node_addrs);
	for (uint32_t i = 0; i < s->alias_count; i++) {
		if (!s->alias_addrs[i].addr.family)
			continue;
		names[m.node_cnt] = s->alias_addrs[i].name;
		m.node_addrs[m.node_cnt++] = s->alias_addrs[i].addr;
	}
	if (!m.node_cnt)
		return E_OK;
	m.node_addrs_count = m.node_cnt;
	/* in the order of the addresses, so not a sorted list */
	m.node_list = hostlist_compress(names, m.node_cnt);
	e = cred_net_sign(s->agent->ctld->auth, &m, s->version, sealed, &s->why);
	free((char *)m.node_list);
	return e;
}
