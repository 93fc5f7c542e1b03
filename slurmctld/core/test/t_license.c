/* SPDX-License-Identifier: Apache-2.0
 *
 * Requests for licenses: how they may be written, and that a name counts with all its items. */
#include "slurmctld/core/state/license.h"
#include "slurmctld/core/test/world.h"

static const char conf[] = "ClusterName=t\nSlurmctldHost=x\nNodeName=a CPUs=8 RealMemory=1000\n"
			   "PartitionName=p Nodes=a Default=YES\nDefMemPerCPU=10\nLicenses=lic:4,tool:2\n"
			   "AccountingStorageTRES=license/lic\n";

static void written(void)
{
	static const struct {
		const char *text;
		bool valid;
		const char *tres;
	} rows[] = {
		{ "lic", true, "license/lic=1" }, { "lic:4", true, "license/lic=4" }, { "lic=2", true, "license/lic=2" },
		{ "lic:1,lic:2", true, "license/lic=3" }, { "lic:3,lic:3", false, NULL }, { "lic:5", false, NULL },
		{ ",lic:1,,tool;", true, "license/lic=1" }, { "lic:0", true, "" }, { "lic:0,tool", true, "" },
		{ "lic:1x", false, NULL }, { "lic:x", false, NULL }, { "lic:", false, NULL }, { "lic:-1", false, NULL },
		{ "lic*1", false, NULL }, { ":2", false, NULL }, { "LIC", false, NULL }, { "lic :1", false, NULL },
		{ "lic:1|tool:2", true, NULL }, { "lic:4|lic:3", true, NULL }, { "lic:1|tool:2,lic:1", false, NULL },
	};
	struct world w;

	world_begin(&w, conf);
	for (size_t i = 0; i < sizeof(rows) / sizeof(*rows); i++) {
		char *tres = rows[i].tres ? licenses_tres(w.c, rows[i].text, NULL) : NULL;

		ok(licenses_valid(w.c, rows[i].text, 0) == rows[i].valid && (!tres || streq(tres, rows[i].tres)),
		   "-L \"%s\"%s%s", rows[i].text, tres ? ": " : "", tres ? tres : "");
		free(tres);
	}
	world_end(&w);
}

static void counted(void)
{
	struct world w;
	struct job_desc_msg *d;
	uint32_t a, b, c;

	world_begin(&w, conf);
	register_all(&w);
	d = desc(&w, true);
	d->licenses = "lic:1,lic:2";
	a = submit(&w, d);
	b = submit(&w, d);
	d->licenses = "lic:1";
	c = submit(&w, d);
	sched(&w);
	ok(job_is_running(job_find(w.c, a)) && streq(licenses_taken(job_find(w.c, a)), "lic:3"), "three are taken");
	ok(job_is_pending(job_find(w.c, b)) && job_find(w.c, b)->reason == WAIT_LICENSES, "one is not enough for three");
	ok(job_is_running(job_find(w.c, c)), "it is for one");
	world_end(&w);
}

/* Another job has lic:2,tool:1. */
static void chosen(void)
{
	static const struct {
		const char *asked, *taken;
		bool runs;
	} rows[] = {
		{ "lic:3|tool:1", "tool:1", true }, { "lic:3|lic:1", "lic:1", true }, { "lic:2|lic:2", "lic:2", true },
		{ "lic:0|tool:1", "tool:1", true }, { "lic:0|tool:2", NULL, false }, { "lic:0|tool:0", NULL, true },
	};

	for (size_t i = 0; i < sizeof(rows) / sizeof(*rows); i++) {
		struct world w;
		struct job_desc_msg *d;
		const struct job *j;

		world_begin(&w, conf);
		register_all(&w);
		d = desc(&w, true);
		d->licenses = "lic:2,tool:1";
		submit(&w, d);
		d->licenses = rows[i].asked;
		j = job_find(w.c, submit(&w, d));
		sched(&w);
		ok(j && job_is_running(j) == rows[i].runs && streq(licenses_taken(j), rows[i].taken), "-L \"%s\" %s", rows[i].asked,
		   !rows[i].runs ? "waits" : rows[i].taken ? rows[i].taken : "takes none");
		world_end(&w);
	}
}

int main(void)
{
	written();
	counted();
	chosen();
	return tap_done();
}
