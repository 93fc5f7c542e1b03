/* SPDX-License-Identifier: Apache-2.0
 *
 * Requests of administrators to the daemon itself. */
#include <errno.h>

#include "slurmctld/journal/commit.h"
#include "slurmctld/net/conn.h"
#include "slurmctld/net/rpc.h"
#include "slurmctld/site/sched_log.h"
#include "slurmctld/standby/standby.h"
#include "wire/base/log.h"
#include "wire/proto/misc.h"
#include "wire/proto/node.h"

void rpc_do_reconfigure(struct ctld *c, struct request *r)
{
	struct err_text why = { "" };
	enum err e;

	log_info("Processing Reconfiguration Request");
	e = c->above->reconfigure(c, &why);
	if (e)
		log_error("reconfigure: %s", why.text);
	/* clients print a text of their own for each code: one that fits */
	rpc_answer_rc(c, r, e == E_FAIL ? E_REST_FAIL_PARSING : e);
}

void rpc_do_control(struct ctld *c, struct request *r)
{
	standby_give_up(c, r);
}

void rpc_do_takeover(struct ctld *c, struct request *r)
{
	log_info("Performing RPC: REQUEST_TAKEOVER : already in controller mode - skipping");
	rpc_answer_rc(c, r, E_OK);
}

void rpc_do_debug_level(struct ctld *c, struct request *r)
{
	static const char *const names[] = {
		"quiet", "fatal", "error", "info", "verbose", "debug", "debug2", "debug3",
		"debug4", "debug5"
	};
	const struct set_debug_level_msg *q = r->body;
	uint32_t level = q->debug_level > LVL_DEBUG5 ? LVL_DEBUG5 : q->debug_level;

	c->log_level = (int)level;
	c->above->log_setup(c);
	log_info("Set debug level to '%s'", names[level]);
	c->core->last_conf_update = clock_wall_usec() / 1000000;
	rpc_answer_rc(c, r, E_OK);
}

void rpc_do_debug_flags(struct ctld *c, struct request *r)
{
	const struct set_debug_flags_msg *q = r->body;

	c->debug_flags &= ~q->debug_flags_minus;
	c->debug_flags |= q->debug_flags_plus;
	log_info("Set DebugFlags to %#llx", (unsigned long long)c->debug_flags);
	c->core->last_conf_update = clock_wall_usec() / 1000000;
	rpc_answer_rc(c, r, E_OK);
}

/* Takes effect with accounting only; shown by "scontrol show config". */
void rpc_do_dampening(struct ctld *c, struct request *r)
{
	const struct set_fs_dampening_factor_msg *q = r->body;

	c->core->dampening = q->dampening_factor;
	log_info("Set FairShareDampeningFactor to %u", q->dampening_factor);
	c->core->last_conf_update = clock_wall_usec() / 1000000;
	rpc_answer_rc(c, r, E_OK);
}

void rpc_do_schedlog(struct ctld *c, struct request *r)
{
	const struct set_debug_level_msg *q = r->body;

	sched_log_set(c, q->debug_level > 0);
	c->core->last_conf_update = clock_wall_usec() / 1000000;
	rpc_answer_rc(c, r, c->conf->slurmschedlogfile ? E_OK : E_DISABLED);
}

/* ---- what this controller is not --------------------------------------- */

/* Siblings of a federation speak over persistent connections only. */
void rpc_do_sibling(struct ctld *c, struct request *r)
{
	log_error("Security violation, %s RPC from uid=%u",
		  wire_type_name(r->frame.header.type), (unsigned)r->caller.uid);
	rpc_answer_rc(c, r, E_ACCESS_DENIED);
}

/* There is no certmgr plugin. */
void rpc_do_tls_cert(struct ctld *c, struct request *r)
{
	const struct tls_cert_request_msg *m = r->body;

	if (!r->caller.root_or_slurm) {
		log_error("Security violation, REQUEST_TLS_CERT from uid=%u",
			  (unsigned)r->caller.uid);
		rpc_answer_rc(c, r, E_ACCESS_DENIED);
		return;
	}
	log_error("node %s asks for a certificate: there is no CertmgrType here",
		  m->node_name ? m->node_name : "?");
	rpc_answer_rc(c, r, E_FAIL);
}

/* No front end nodes in this build. */
void rpc_do_front_end(struct ctld *c, struct request *r)
{
	rpc_answer_rc(c, r, E_INVALID_NODE_NAME);
}

/* What a step manager has for the accounting service.  Others are not even
 * answered. */
void rpc_do_dbd_relay(struct ctld *c, struct request *r)
{
	const struct dbd_relay *m = r->body;
	struct core_event ev = { .kind = EV_RECORDED };

	if (!r->caller.root_or_slurm) {
		log_error("Security violation, REQUEST_DBD_RELAY RPC from uid=%u",
			  (unsigned)r->caller.uid);
		conn_close(c, r->conn);
		request_free(r);
		return;
	}
	ev.type = m->msg_type;
	ev.body = &m->data;
	ev.reply_version = r->version;
	commit_run(c, &ev, NULL);
	rpc_answer_rc(c, r, E_OK);
}
