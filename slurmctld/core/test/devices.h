/* SPDX-License-Identifier: Apache-2.0
 *
 * Nodes of world.h that register with devices. */
#ifndef CORE_TEST_DEVICES_H
#define CORE_TEST_DEVICES_H

#include "slurmctld/core/test/world.h"

/* A line of gres.conf. */
struct record {
	const char *name, *type;
	uint64_t count;
	const char *cores;
	uint32_t flags;
};

static void register_with(struct world *w, const char *name, const struct record *r, uint32_t count)
{
	struct node_registration_status_msg m;
	const struct node *n = node_find(w->c, name);
	struct gres_conf_rec rec[8];
	struct gres_conf_info info = { .version = 0x2b00, .recs = rec, .recs_count = count };
	struct wire_out out = { 0 };

	for (uint32_t i = 0; i < count; i++) {
		wire_init(&gres_conf_rec_desc, &rec[i]);
		rec[i].name = r[i].name;
		rec[i].type_name = r[i].type;
		rec[i].count = r[i].count;
		rec[i].cpus = r[i].cores;
		rec[i].config_flags = r[i].flags;
	}
	wire_pack(&out, &gres_conf_info_desc, &info, WIRE_VERSION_NEWEST);
	wire_init(&node_registration_status_msg_desc, &m);
	m.node_name = m.hostname = name;
	m.cpus = n->conf->cpus;
	m.boards = n->conf->boards;
	m.sockets = n->conf->sockets;
	m.cores = n->conf->cores;
	m.threads = n->conf->threads;
	m.real_memory = n->conf->real_memory_mb;
	m.hash_val = NO_VAL;
	m.up_time = 5000;
	m.version = "24.11.5";
	m.gres_info = (struct wire_mem){ out.base, (uint32_t)out.len };
	m.gres_info_size = (uint32_t)out.len;
	rpc_as(w, 0, MESSAGE_NODE_REGISTRATION_STATUS, &m);
	wire_out_fini(&out);
}

#endif
