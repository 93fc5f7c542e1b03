/* SPDX-License-Identifier: Apache-2.0
 *
 * Addresses for those whose slurm.conf does not have them.  Clients of other clusters (srun -M)
 * know neither us nor our nodes, so the answer to their allocation names both.  Nobody knows
 * where cloud and dynamic nodes are, so a job's credentials say it. */
#include <stdlib.h>

#include "conf/suboptions.h"
#include "slurmctld/core/state/records.h"
#include "wire/addr.h"
#include "wire/base/strbuf.h"
#include "wire/proto/alloc.h"
#include "wire/proto/assoc.h"
#include "wire/proto/cred.h"

#define ALIASES_MAX 100000      /* Linux starts no program that has a variable of 128 kB */

bool remote_cluster(const struct core *c, const char *name)
{
	return name && *name && c->conf->clustername && !streq(name, c->conf->clustername);
}

/* NodeAddr if it is one, else where the node registered from. */
static void node_addr(const struct core *c, const struct node *n, struct wire_addr *a)
{
	*a = n->peer;
	if (n->addr)
		(void)wire_addr_parse(n->addr, a);
	a->port = n->port ? n->port : c->conf->slurmdport;
}

static struct wire_addr *job_addrs(const struct core *c, struct effects *out, const struct job *j)
{
	struct wire_addr *a = arena_zalloc(&out->mem, j->alloc->node_count * sizeof *a);

	for (uint32_t i = 0; i < j->alloc->node_count; i++)
		node_addr(c, c->node[j->alloc->share[i].node], &a[i]);
	return a;
}

bool remote_node_known(const struct conf *conf, uint32_t state)
{
	if (state & (NODE_STATE_DYNAMIC_FUTURE | NODE_STATE_DYNAMIC_NORM))
		return false;
	return !(state & NODE_STATE_CLOUD) || conf_sub_set(conf, CONF_SUB(slurmctldparameters, cloud_dns));
}

static const char *aliases_text(const struct core *c, struct effects *out, const struct job *j, bool all_components)
{
	const struct job *leader = all_components ? het_leader(c, j) : NULL;
	struct strbuf b = { 0 };
	const char *text;

	for (const struct job *k = leader ? leader : j; k; k = leader ? k->ties->het_next : NULL)
		for (uint32_t i = 0; k->alloc && i < k->alloc->node_count; i++) {
			const struct node *n = c->node[k->alloc->share[i].node];

			if (remote_node_known(c->conf, n->state) || n->state & NODE_POWER_AWAY)
				continue;
			strbuf_sep(&b, ",");
			strbuf_printf(&b, "%s:[%s]:%s", n->name, n->addr ? n->addr : n->name, n->hostname ? n->hostname : n->name);
		}
	text = arena_strdup(&out->mem, b.s);
	strbuf_fini(&b);
	return text;
}

const char *remote_aliases(const struct core *c, struct effects *out, const struct job *j)
{
	const char *text = aliases_text(c, out, j, false);

	return text && strlen(text) <= ALIASES_MAX ? text : NULL;
}

bool remote_aliases_to_come(const struct core *c, const struct job *j)
{
	for (uint32_t i = 0; i < j->alloc->node_count; i++) {
		const struct node *n = c->node[j->alloc->share[i].node];

		if (!remote_node_known(c->conf, n->state) && n->state & (NODE_POWER_AWAY | NODE_STATE_POWERING_UP))
			return true;
	}
	return false;
}

void remote_cred_fill(const struct core *c, struct effects *out, const struct job *j, struct cred *cr)
{
	struct wire_addr *a;

	cr->job_alias_list = aliases_text(c, out, j, true);     /* one MPI world may span the components */
	if (!cr->job_alias_list)
		return;
	a = job_addrs(c, out, j);
	for (uint32_t i = 0; i < j->alloc->node_count; i++)
		if (!a[i].family)       /* a stock step daemon would believe it */
			return;
	cr->job_node_addrs = a;
	cr->job_node_addrs_count = j->alloc->node_count;
}

void remote_fill(const struct core *c, struct effects *out, const struct job *j,
		 struct resource_allocation_response_msg *m)
{
	struct slurmdb_cluster_rec *r = &m->working_cluster_rec;

	if (!j->alloc || c->control_index >= c->conf->control_count)
		return;
	m->has_node_addr = 1;
	m->node_addr = job_addrs(c, out, j);
	m->node_addr_count = j->alloc->node_count;
	m->has_cluster = 1;
	wire_init(&slurmdb_cluster_rec_desc, r);
	r->present = true;
	r->name = c->conf->clustername;
	r->control_host = c->conf->slurmctldaddr ? c->conf->slurmctldaddr : c->conf->control_addrs[c->control_index];
	r->control_port = c->conf->slurmctldport;
	r->dimensions = 1;
	r->flags = CLUSTER_FLAG_MULTSD;
	r->plugin_id_select = SELECT_CONS_TRES;
	r->rpc_version = j->start_protocol;
}
