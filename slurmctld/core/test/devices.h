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
	wire_pack(&out, &gres_conf_info_desc, &info, WIRE_VERSION_KEPT);
	w->gres_info = (struct wire_mem){ out.base, (uint32_t)out.len };
	register_node(w, name, 5000, NULL, 0);
	w->gres_info = (struct wire_mem){ NULL, 0 };
	wire_out_fini(&out);
}

#endif
