/* SPDX-License-Identifier: Apache-2.0
 *
 * Links= of gres.conf: however a job asks for GPUs, it gets those that are linked best. */
#include "slurmctld/core/test/devices.h"

#define GPUS 8

/* Pairs 0-3, 1-2, 4-7 and 5-6, in two rings of four. */
static const char *const links[GPUS] = {
	"-1,1,1,2,0,0,0,0", "1,-1,2,1,0,0,0,0", "1,2,-1,1,0,0,0,0", "2,1,1,-1,0,0,0,0",
	"0,0,0,0,-1,1,1,2", "0,0,0,0,1,-1,2,1", "0,0,0,0,1,2,-1,1", "0,0,0,0,2,1,1,-1",
};
static struct world W;

static void begin(void)
{
	struct gres_conf_rec rec[GPUS];
	struct gres_conf_info info = { .version = 0x2b00, .recs = rec, .recs_count = GPUS };
	struct wire_out out = { 0 };

	world_begin(&W, "ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\nGresTypes=gpu\n"
		    "SelectTypeParameters=CR_Core\nNodeName=g Sockets=1 CoresPerSocket=16 Gres=gpu:a:8\n"
		    "PartitionName=p Nodes=g Default=YES\n");
	for (uint32_t i = 0; i < GPUS; i++) {
		wire_init(&gres_conf_rec_desc, &rec[i]);
		rec[i].name = "gpu";
		rec[i].type_name = "a";
		rec[i].count = 1;
		rec[i].links = links[i];
		rec[i].config_flags = CONF_GRES_FILE | CONF_GRES_TYPE;
	}
	wire_pack(&out, &gres_conf_info_desc, &info, WIRE_VERSION_KEPT);
	W.gres_info = (struct wire_mem){ out.base, (uint32_t)out.len };
	register_node(&W, "g", 5000, NULL, 0);
	wire_out_fini(&out);
}

/* The GPUs that a job gets, a bit for each. */
static uint64_t gets(const char *per_node, const char *per_task, uint32_t tasks)
{
	struct job_desc_msg *d = desc(&W, true);
	const struct job *j;
	uint64_t devs = 0;

	d->tres_per_node = per_node;
	d->tres_per_task = per_task;
	d->min_cpus = d->num_tasks = tasks;
	j = job_find(W.c, submit(&W, d));
	sched(&W);
	for (uint32_t t = 0; j && j->alloc && t < W.c->gres_type_count; t++)
		devs |= j->alloc->share[0].devs[t];
	return devs;
}

/* Devices are sorted by the same means for LL_SHARED_GRES. */
static void least_loaded(void)
{
	const struct record r[] = { { "gpu", NULL, 1, NULL, CONF_GRES_FILE }, { "gpu", NULL, 1, NULL, CONF_GRES_FILE },
				    { "shard", NULL, 4, NULL, CONF_GRES_FILE | CONF_GRES_SHARED },
				    { "shard", NULL, 4, NULL, CONF_GRES_FILE | CONF_GRES_SHARED } };

	world_begin(&W, "ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\nGresTypes=gpu,shard\n"
		    "SelectTypeParameters=CR_Core,LL_SHARED_GRES\nNodeName=g Sockets=1 CoresPerSocket=16 Gres=gpu:2,shard:8\n"
		    "PartitionName=p Nodes=g Default=YES\n");
	register_with(&W, "g", r, 4);
	ok(gets("gres/shard:2", NULL, 1) == 1 && gets("gres/shard:1", NULL, 1) == 2 && gets("gres/shard:1", NULL, 1) == 2,
	   "LL_SHARED_GRES: shards come from the GPU with most left");
	world_end(&W);
}

int main(void)
{
	begin();
	ok(gets("gres/gpu:2", NULL, 1) == 0x09, "--gres=gpu:2 gets a pair");
	ok(gets(NULL, "gres/gpu:1", 2) == 0x06, "and so do two tasks with a GPU each");
	ok(gets("gres/gpu:3", NULL, 1) == 0xb0, "three are a pair and a neighbour");
	ok(gets("gres/gpu:1", NULL, 1) == 0x40, "the last one is still to be had");
	world_end(&W);
	begin();
	ok(gets("gres/gpu:4", NULL, 1) == 0x0f, "four are a ring");
	world_end(&W);
	least_loaded();
	return tap_done();
}
