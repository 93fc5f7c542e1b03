/* SPDX-License-Identifier: Apache-2.0
 *
 * Questions about the daemon and about things this cluster may not have. */
#include <stdlib.h>

#include "conf/print.h"
#include "slurmctld/core/state/license.h"
#include "slurmctld/core/state/node_functions.h"
#include "slurmctld/site/config_files.h"
#include "slurmctld/net/conn.h"
#include "slurmctld/core/state/records.h"
#include "slurmctld/show/fill.h"
#include "slurmctld/net/rpc.h"
#include "slurmctld/site/sackds.h"
#include "slurmctld/stats/stats.h"
#include "daemon/version.h"
#include "wire/base/log.h"
#include "wire/proto/assoc.h"
#include "wire/proto/conf.h"
#include "wire/proto/misc.h"
#include "wire/proto/node.h"
#include "wire/proto/resv.h"

void rpc_q_ping(struct ctld *c, struct request *r)
{
	rpc_answer_rc(c, r, E_OK);
}

void rpc_q_build(struct ctld *c, struct request *r)
{
	const struct last_update_msg *q = r->body;
	struct conf_runtime rt = c->runtime;
	struct slurm_ctl_conf_msg m;
	char version[32];

	if (q->last_update - 1 >= c->core->last_conf_update) {
		rpc_answer_rc(c, r, E_NO_CHANGE_IN_DATA);
		return;
	}
	rt.release = r->version;
	version_for_client(r->version, version, sizeof(version));
	rt.version = version;
	rt.now = clock_wall_usec() / 1000000;
	rt.boot_time = c->started;
	rt.next_job_id = c->core->next_job_id;
	wire_init(&slurm_ctl_conf_msg_desc, &m);
	conf_to_wire(c->conf, &rt, &m, &r->mem);
	if (c->log_level >= 0)
		m.slurmctld_debug = (uint16_t)c->log_level;
	m.sched_log_level = c->sched_log_level;
	m.debug_flags = c->debug_flags;
	m.suspend_exc_nodes = c->core->power.exc[EXC_NODES];
	m.suspend_exc_parts = c->core->power.exc[EXC_PARTS];
	m.suspend_exc_states = c->core->power.exc[EXC_STATES];
	if (c->core->dampening)
		m.fs_dampening_factor = c->core->dampening;
	rpc_answer(c, r, RESPONSE_BUILD_INFO, &m);
}

void rpc_q_stats(struct ctld *c, struct request *r)
{
	const struct stats_request_msg *q = r->body;
	struct stats_response_msg m;

	if (!q->command_id) {   /* reset */
		if (!r->caller.operator_) {
			log_error("Security violation: REQUEST_STATS_INFO reset from uid=%u",
				  (unsigned)r->caller.uid);
			rpc_answer_rc(c, r, E_ACCESS_DENIED);
			return;
		}
		memset(&c->core->stats, 0, sizeof c->core->stats);
		c->core->stats.since = clock_wall_usec() / 1000000;
		stats_reset(c->stats);
		rpc_answer_rc(c, r, E_OK);
		return;
	}
	wire_init(&stats_response_msg_desc, &m);
	fill_stats(c, &m, &r->mem);
	rpc_answer(c, r, RESPONSE_STATS_INFO, &m);
}

void rpc_q_fed(struct ctld *c, struct request *r)
{
	struct slurmdb_federation_rec m;

	wire_init(&slurmdb_federation_rec_desc, &m);    /* no federation */
	rpc_answer(c, r, RESPONSE_FED_INFO, &m);
}

static void license_use(const struct core *c, struct license_item *it, const char *name)
{
	it->name = name;
	it->in_use = (uint32_t)licenses_in_use(c, name, strlen(name));
	it->reserved = (uint32_t)licenses_reserved(c, name, strlen(name));
}

/* "matlab:10,ansys:4" of Licenses=, less what running jobs have. */
void rpc_q_licenses(struct ctld *c, struct request *r)
{
	const struct license_info_request_msg *q = r->body;
	struct license_info_msg m;
	const char *text = c->conf->licenses ? c->conf->licenses : "", *name;
	uint64_t total;
	size_t len;

	if (q->last_update - 1 >= c->core->last_conf_update &&
	    q->last_update - 1 >= c->core->last_resv_update &&
	    q->last_update - 1 >= c->core->last_job_update) {
		rpc_answer_rc(c, r, E_NO_CHANGE_IN_DATA);
		return;
	}
	wire_init(&license_info_msg_desc, &m);
	m.last_update = clock_wall_usec() / 1000000;
	m.items = arena_zalloc(&r->mem, (strlen(text) / 2 + 1 + c->core->license_part_count +
					 c->core->layer_count) * sizeof *m.items);
	for (const char *p = text; license_sum(&p, text, &name, &len, &total);) {
		struct license_item *it = &m.items[m.num_lic++];

		wire_init(&license_item_desc, it);
		it->total = (uint32_t)total;
		license_use(c->core, it, arena_strndup(&r->mem, name, len));
	}
	for (uint32_t i = 0; i < c->core->layer_count; i++) {
		const struct layer *l = &c->core->layer[i];
		struct license_item *it = &m.items[m.num_lic++];

		wire_init(&license_item_desc, it);
		it->name = l->of->name;
		it->total = l->conf->total;
		it->in_use = (uint32_t)layer_used(c->core, l, NULL);
		it->reserved = (uint32_t)layer_reserved(c->core, l);
		it->mode = (uint8_t)l->of->mode;
		it->nodes = it->layer_name = l->conf->nodes;   /* ours have no other name */
		it->base_usage = l->conf->base;
	}
	for (uint32_t i = 0; i < c->core->license_part_count; i++) {
		const struct license_part *part = &c->core->license_parts[i];
		struct license_item *it = &m.items[m.num_lic++];

		wire_init(&license_item_desc, it);
		it->total = part->total;
		it->remote = 1;
		it->last_consumed = part->consumed;
		it->last_deficit = (uint32_t)licenses_deficit(c->core, part->name, strlen(part->name));
		it->last_update = part->consumed_at;
		license_use(c->core, it, part->name);
	}
	for (struct license_item *it = m.items; it < m.items + m.num_lic; it++)
		it->conf_total = it->total == INFINITE ? INFINITE : it->total + it->base_usage;
	rpc_answer(c, r, RESPONSE_LICENSE_INFO, &m);
}

void rpc_q_control(struct ctld *c, struct request *r)
{
	struct control_status_msg m;

	wire_init(&control_status_msg_desc, &m);
	m.backup_inx = (uint16_t)c->index;
	m.control_time = c->started;
	rpc_answer(c, r, RESPONSE_CONTROL_STATUS, &m);
}

void rpc_q_hostlist(struct ctld *c, struct request *r)
{
	const struct hostlist_expansion_request *q = r->body;
	struct hostlist_expansion_response m;
	struct bitset *b;
	char **name;
	uint32_t n;

	if (rpc_private(c, r, PRIVATE_NODES)) {
		rpc_answer_rc(c, r, E_ACCESS_DENIED);
		return;
	}
	if (node_functions_expand(c->core, q->data, &r->mem, &name, &n, NULL)) {
		rpc_answer_rc(c, r, E_INVALID_NODE_NAME);
		return;
	}
	b = arena_zalloc(&r->mem, bitset_sizeof(c->core->node_count));
	bitset_init(b, c->core->node_count);
	for (uint32_t i = 0; i < n; i++) {
		const struct node *nd = node_find(c->core, name[i]);

		if (!nd) {
			rpc_answer_rc(c, r, E_INVALID_NODE_NAME);
			return;
		}
		bitset_set(b, nd->index);
	}
	wire_init(&hostlist_expansion_response_desc, &m);
	m.data = show_nodes_in_order(c->core, b, &r->mem);
	if (!m.data)
		m.data = "";
	rpc_answer(c, r, RESPONSE_HOSTLIST_EXPANSION, &m);
}

static void whoami(struct ctld *c, struct request *r)
{
	const struct caller *who = &r->caller;
	struct whoami_msg m = {
		.uid = who->uid,
		.gid = who->gid,
		.level = who->root_or_slurm ? 4 : who->super ? 3 : who->operator_ ? 2 : 1,
		.user_name = who->user,
	};

	rpc_answer(c, r, RESPONSE_WHOAMI, &m);
}

void rpc_q_front_end(struct ctld *c, struct request *r)
{
	struct front_end_info_msg m;

	if (!r->body) {
		whoami(c, r);
		return;
	}
	wire_init(&front_end_info_msg_desc, &m);
	m.last_update = clock_wall_usec() / 1000000;
	rpc_answer(c, r, RESPONSE_FRONT_END_INFO, &m);
}

#define CONFIG_FOR_NODE  1
#define CONFIG_FOR_SACKD 2

void rpc_q_config(struct ctld *c, struct request *r)
{
	const struct config_request_msg *q = r->body;
	struct config_response_msg m;

	if (!c->files) {
		log_error("Rejected request as configless is disabled");
		rpc_answer_rc(c, r, E_CONFIGLESS_DISABLED);
		return;
	}
	if (q->flags & CONFIG_FOR_NODE && !r->caller.root_or_slurm) {
		log_error("Rejected request for slurmd configs by uid=%u",
			  (unsigned)r->caller.uid);
		rpc_answer_rc(c, r, E_USER_ID_MISSING);
		return;
	}
	config_files_fill(c->files, q->flags & CONFIG_FOR_NODE, &m, &r->mem);
	if (q->flags & CONFIG_FOR_SACKD)
		sackds_add(c, &r->caller, q->port);
	rpc_answer(c, r, RESPONSE_CONFIG, &m);
}
