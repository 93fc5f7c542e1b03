/* SPDX-License-Identifier: Apache-2.0
 *
 * A reservation with OVERLAP and FLEX: its jobs have what it holds, whoever else does, and what nobody has reserved. */
#include "slurmctld/core/state/resv.h"
#include "slurmctld/core/test/world.h"

static struct world W;

static void begin(void)
{
	world_begin(&W, "ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\n"
		    "SelectTypeParameters=CR_Core\nSchedulerType=sched/backfill\nGresTypes=qpu\nLicenses=lic:2\n"
		    "AccountingStorageTRES=gres/qpu,license/lic\nNodeName=c[1-4] CPUs=4 Gres=qpu:2\nPartitionName=p Nodes=ALL Default=YES\n");
	register_all(&W);
}

static void reserve(const char *name, const char *nodes, const char *tres, uint64_t flags, int64_t in_sec)
{
	world_reserve(&W, name, nodes, tres, flags, W.now + in_sec);
	if (!resv_find(W.c, name))
		ok(false, "reservation %s is refused: %d", name, reply_rc(&W));
}

static struct job_desc_msg *on_node(const char *node, uint32_t cpus)
{
	struct job_desc_msg *d = desc(&W, true);

	d->reservation = "own";
	d->req_nodes = node;
	d->max_nodes = 1;
	d->min_cpus = d->num_tasks = cpus;
	return d;
}

/* The time limit that the job starts with, or 0.  It is gone afterwards. */
static uint32_t starts(const struct job_desc_msg *d)
{
	uint32_t id = submit(&W, d), minutes;
	char text[16];

	sched(&W);
	minutes = state_of(&W, id) == JOB_RUNNING ? job_find(W.c, id)->time_limit_min : 0;
	snprintf(text, sizeof text, "%u", id);
	world_cancel(&W, text);
	clean(&W, id);
	return minutes;
}

static void whole_nodes(void)
{
	begin();
	reserve("other", "c[1-2]", NULL, 0, 0);
	reserve("own", "c[2-3]", NULL, RESV_OVERLAP | RESV_FLEX, 0);
	ok(starts(on_node("c2", 4)), "a node of both reservations");
	ok(starts(on_node("c4", 4)), "a node of none");
	ok(!starts(on_node("c1", 1)), "not one of the other alone");
	world_end(&W);
}

static void cores(void)
{
	begin();
	reserve("other", "c1", "cpu=2", 0, 0);
	reserve("again", "c2", "cpu=2", 0, 0);
	reserve("own", "c2", NULL, RESV_OVERLAP | RESV_FLEX, 0);
	ok(starts(on_node("c2", 4)), "the other's cores on its own node");
	ok(starts(on_node("c1", 2)) && !starts(on_node("c1", 3)), "elsewhere only those that are left");
	world_end(&W);
	begin();
	reserve("other", "c1", NULL, 0, 0);
	reserve("own", "c1", "cpu=2", RESV_OVERLAP | RESV_FLEX, 0);
	ok(starts(on_node("c1", 2)) && !starts(on_node("c1", 3)), "of the other's node only its own cores");
	world_end(&W);
}

static void gres(void)
{
	struct job_desc_msg *d;

	begin();
	reserve("other", "c1", "cpu=1,gres/qpu=1", 0, 0);
	reserve("again", "c2", "cpu=1,gres/qpu=1", 0, 0);
	reserve("own", "c2", NULL, RESV_OVERLAP | RESV_FLEX, 0);
	d = on_node("c2", 1);
	d->tres_per_node = "gres/qpu:2";
	ok(starts(d), "the other's gres on its own node");
	d->req_nodes = "c1";
	ok(!starts(d), "not elsewhere");
	world_end(&W);
}

static void later(void)
{
	struct job_desc_msg *d;

	begin();
	reserve("other", "c[1-2]", NULL, 0, 1200);
	reserve("own", "c2", NULL, RESV_OVERLAP | RESV_FLEX, 0);
	d = on_node("c2", 1);
	d->time_limit = 30;
	d->time_min = 10;
	ok(starts(d) == 30, "--time-min: all of its time on a node of both");
	d->req_nodes = "c1";
	ok(starts(d) == 20, "on the other's node until that begins");
	world_end(&W);
}

static void later_cores(void)
{
	struct job_desc_msg *d;

	begin();
	reserve("other", "c1", "cpu=2", 0, 1200);
	d = on_node("c1", 2);
	d->reservation = NULL;
	d->time_limit = 30;
	d->time_min = 10;
	ok(starts(d) == 30, "--time-min: all of its time beside cores that will be reserved");
	d->min_cpus = d->num_tasks = 3;
	ok(starts(d) == 20, "with one of those until then");
	world_end(&W);
}

static void without_nodes(void)
{
	begin();
	reserve("other", "c1", NULL, 0, 0);
	reserve("own", NULL, "license/lic=1", RESV_OVERLAP | RESV_FLEX | RESV_ANY_NODES, 0);
	ok(starts(on_node("c1", 4)), "as in Slurm, one without nodes overlaps all");
	world_end(&W);
}

int main(void)
{
	whole_nodes();
	cores();
	gres();
	later();
	later_cores();
	without_nodes();
	return tap_done();
}
