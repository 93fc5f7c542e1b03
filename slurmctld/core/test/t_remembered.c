/* SPDX-License-Identifier: Apache-2.0
 *
 * Small things that the next slurmctld has to know. */
#include "slurmctld/core/state/resv.h"
#include "slurmctld/core/test/world.h"

#define KEEPS "ReconfigFlags=KeepPowerSaveSettings\n"

static struct world W;

static void edit(const char *keys, const char *excluded, bool restart)
{
	world_edit(&W, mem_printf("%s%sSuspendExcNodes=%s\n", world_conf, keys, excluded), restart);
}

static void exclude_c2(const char *keys)
{
	world_begin(&W, world_conf);
	edit(keys, "c1", true);
	rpc_as(&W, 0, REQUEST_SET_SUSPEND_EXC_NODES, &(struct suspend_exc_update_msg){ .update_str = "c2" });
}

static void start_finds(const char *excluded, const char *what)
{
	world_restart(&W);
	ok(streq(W.c->power.exc[EXC_NODES], excluded), "SuspendExcNodes of scontrol: %s", what);
	world_end(&W);
}

static void exclusions(void)
{
	const char *two = "SlurmctldHost=other\n";

	exclude_c2("");
	start_finds("c1", "a restart ends it, as in Slurm");
	exclude_c2(KEEPS);
	start_finds("c2", "not with KeepPowerSaveSettings");
	exclude_c2(two);
	start_finds("c2", "nor where another controller may take over");
	exclude_c2(two);
	edit(two, "c1", false);
	start_finds("c1", "a reconfigure ends it for good");
	exclude_c2(KEEPS);
	edit(KEEPS, "c3", false);
	start_finds("c3", "an edited key counts from the next start on");
	exclude_c2(KEEPS);
	edit(KEEPS, "c3", true);
	edit(KEEPS, "c1", true);
	start_finds("c1", "and it does not come back with the old line");
}

static void reservation_numbers(void)
{
	world_begin(&W, world_conf);
	register_all(&W);
	world_reserve(&W, "old", "c1", NULL, 0, W.c->now);
	tick(&W, 100 * 86400);
	ok(!W.c->resv_first, "a reservation is over");
	world_restart(&W);
	register_all(&W);
	world_reserve(&W, "new", "c1", NULL, 0, W.c->now);
	ok(W.c->resv_first && W.c->resv_first->id == 2, "the accounts get its number for no other");
	world_end(&W);
}

static void earlier_reason(void)
{
	struct job_desc_msg *d;
	uint32_t id;

	world_begin(&W, world_conf);
	register_all(&W);
	d = desc(&W, true);
	d->begin_time = W.c->now + 5;
	id = submit(&W, d);
	tick(&W, 10);
	sched(&W);
	world_restart(&W);
	ok(state_of(&W, id) == JOB_RUNNING && job_find(W.c, id)->reason_prev == WAIT_TIME, "what a running job has waited for");
	world_end(&W);
}

int main(void)
{
	exclusions();
	reservation_numbers();
	earlier_reason();
	return tap_done();
}
