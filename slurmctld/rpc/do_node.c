/* SPDX-License-Identifier: Apache-2.0
 *
 * Nodes that come and go. */
#include <stdlib.h>

#include "auth/cred.h"
#include "auth/rpc.h"
#include "conf/hostlist.h"
#include "slurmctld/core/state/records.h"
#include "slurmctld/core/state/trigger.h"
#include "slurmctld/journal/commit.h"
#include "slurmctld/net/conn.h"
#include "slurmctld/site/dynamic.h"
#include "slurmctld/net/rpc.h"
#include "wire/addr.h"
#include "wire/base/log.h"
#include "wire/base/strbuf.h"
#include "wire/proto/misc.h"
#include "wire/proto/node.h"

/* Answer once the rows of the nodes are durable: another controller must know what we have acknowledged. */
static void answer(struct ctld *c, struct request *r, enum err e, const struct err_text *why)
{
	struct effects eff = { 0 };

	if (e)
		log_info("%s: %s", wire_type_name(r->frame.header.type), why->text);
	else
		commit_run(c, &(struct core_event){ .kind = EV_TOLD, .triggers = TRIGGER_RECONFIG }, NULL);
	effect_reply_rc_msg(&eff, &(struct core_event){ .conn = r->conn }, e, e ? why->text : NULL);
	commit_answer(c, r, &eff);
}

void rpc_do_create_node(struct ctld *c, struct request *r)
{
	const struct update_node_msg *m = r->body;
	struct err_text why = { "" };
	enum err e = dynamic_create(c, m->extra, &why);

	if (!e)
		log_info("uid=%u creates %s", (unsigned)r->caller.uid, m->extra);
	/* Clients of 22.05 and 23.02 have no words for these. */
	if ((e == E_NODE_TABLE_FULL || e == E_NODE_ALREADY_EXISTS) &&
	    wire_version_in(r->version, UNTIL(23_11)))
		e = E_INVALID_NODE_NAME;
	answer(c, r, e, &why);
}

void rpc_do_delete_node(struct ctld *c, struct request *r)
{
	const struct update_node_msg *m = r->body;
	struct err_text why = { "" };
	enum err e = dynamic_delete(c, m->node_names, &why);

	if (!e)
		log_info("uid=%u deletes NodeName=%s", (unsigned)r->caller.uid, m->node_names);
	answer(c, r, e, &why);
}

/* ---- where nodes are that a client's slurm.conf does not name ----------- */

struct addrs_work {
	struct work work;
	struct ctld *ctld;
	uint64_t conn;
	enum wire_version version;
	struct arena mem;
	const char **host;
	struct slurm_node_alias_addrs m;
	char *sealed;
	enum err rc;
	struct err_text why;
};

/* Sealed by us, so that node daemons believe what the client hands on. */
static void addrs_run(struct work *w)
{
	struct addrs_work *k = (struct addrs_work *)w;

	for (uint32_t i = 0; i < k->m.node_cnt; i++) {
		uint16_t port = k->m.node_addrs[i].port;

		if (rpc_resolve(k->host[i], port, &k->m.node_addrs[i]))
			log_error("no address of %s", k->host[i]);
		k->m.node_addrs[i].port = port;
	}
	k->rc = cred_net_sign(k->ctld->auth, &k->m, k->version, &k->sealed, &k->why);
}

static void addrs_done(struct work *w)
{
	struct addrs_work *k = (struct addrs_work *)w;
	struct node_alias_addrs_resp_msg m;

	if (k->rc) {
		log_error("addresses of %s: %s", k->m.node_list, k->why.text);
		conn_reply_rc(k->ctld, k->conn, k->rc);
	} else {
		wire_init(&node_alias_addrs_resp_msg_desc, &m);
		m.tmp_str = k->sealed;
		conn_reply(k->ctld, k->conn, RESPONSE_NODE_ALIAS_ADDRS, &m);
	}
	free(k->sealed);
	arena_fini(&k->mem);
	free(k);
}

void rpc_do_node_addrs(struct ctld *c, struct request *r)
{
	const struct slurm_node_alias_addrs *m = r->body;
	struct addrs_work *k = mem_zalloc(sizeof *k);
	char **names = NULL;
	uint32_t n = 0, known = 0;
	struct strbuf list = { 0 };
	bool ok = m->node_list && !hostlist_expand(m->node_list, &k->mem, &names, &n, NULL);

	wire_init(&slurm_node_alias_addrs_desc, &k->m);
	n = ok ? n : 0;
	/* A node that was deleted meanwhile does not cost the addresses of the others. */
	for (uint32_t i = 0; i < n; i++)
		if (node_find(c->core, names[i]))
			names[known++] = names[i];
	if (!known || known > c->core->node_count) {    /* each is looked up */
		rpc_answer_rc(c, r, E_INVALID_NODE_NAME);
		arena_fini(&k->mem);
		free(k);
		return;
	}
	k->host = arena_zalloc(&k->mem, known * sizeof *k->host);
	k->m.node_addrs = arena_zalloc(&k->mem, known * sizeof *k->m.node_addrs);
	for (uint32_t i = 0; i < known; i++) {
		const struct node *node = node_find(c->core, names[i]);

		k->host[i] = arena_strdup(&k->mem, node->addr);
		k->m.node_addrs[i].port = node->port ? node->port : c->conf->slurmdport;
		strbuf_printf(&list, "%s%s", i ? "," : "", names[i]);
	}
	k->m.node_cnt = k->m.node_addrs_count = known;
	k->m.node_list = arena_strdup(&k->mem, known == n ? m->node_list : list.s);
	strbuf_fini(&list);
	k->work.run = addrs_run;
	k->work.done = addrs_done;
	k->ctld = c;
	k->conn = r->conn;
	k->version = r->version;
	rpc_count(c, r);
	request_free(r);
	pool_submit(c->slow, &k->work);
}
