/* SPDX-License-Identifier: Apache-2.0
 *
 * What came into the files with 26.11 is served, or told, or refused with its reason. */
#include "conf/plugins.h"
#include "conf/test/util.h"

#define GPUS "GresTypes=gpu\nNodeName=a Gres=gpu:2\n"
#define FOUR "NodeName=n[1-4]\n"
#define POWER(layers) "- resource: power\n  mode: MODE_3\n  layers:\n" layers
#define LAYER(name, rest) "  - {layer_name: " name ", count: 9" rest "}\n"

/* The configuration, or NULL where a daemon does not start.  words: of what is told; NULL: nothing is. */
static struct conf *read_with(struct test_files files, bool starts, const char *words)
{
	char *text = mem_printf(HEAD "%s", files.slurm);
	struct conf_problems ps = { 0 };
	struct conf *c = NULL;
	bool started, said;

	files.slurm = text;
	files.more_name = "/etc/x/resources.yaml";
	started = !test_parse(&files, &c, &ps) && !conf_plugins_check(c, CONF_READER_C, &ps);
	said = !words && !ps.count;
	for (uint32_t i = 0; i < ps.count; i++) {
		said |= words && strstr(ps.v[i].text, words);
		started &= !ps.v[i].fatal;      /* a mistake in gres.conf stops only the nodes */
	}
	if (!ok(started == starts && said, "%s: %s", starts ? "starts" : "refused", words ? words : "without a word"))
		problems_show(&ps);
	conf_problems_fini(&ps);
	free(text);
	return c;
}

static void told_or_refused(void)
{
	static const struct { struct test_files files; bool starts; const char *words; } rows[] = {
		{ { .slurm = "NodeName=a MaxDrainedTres=cpu:4\n" }, true, "MaxDrainedTres has no effect" },
		{ { .slurm = "NodeName=a HRES=[]\n" }, true, "HRES has no effect" },
		{ { .slurm = "AccountingStoreFlags=job_kv\n" }, true, "job_kv has no effect" },
		{ { .slurm = "SlurmctldParameters=drain_absent_gres\n" }, true, "drain_absent_gres" },
		{ { .slurm = "SwitchType=switch/lua\n" }, true, "switch/lua is not served" },
		{ { .slurm = "TaskPlugin=task/affinity,task/resctrl\n" }, true, "task/resctrl is not served" },
		{ { .slurm = "JobSubmitPlugins=tpu\n" }, false, "tpu is not served" },
		{ { .slurm = "ResumeTimeout=65536\n" }, false, "ResumeTimeout" },
		{ { .slurm = "PartitionName=p DefSegmentSize=65534\n" }, false, "DefSegmentSize" },
		{ { .slurm = "", .cgroup = "ConstrainDeviceMemory=yes\n" }, true, "ConstrainDeviceMemory has no effect" },
		{ { .slurm = GPUS, .gres = "Name=gpu File=/dev/g[0-1] ChunkSizes=1,2\n" }, true, "ChunkSizes has no effect" },
		{ { .slurm = GPUS, .gres = "Name=gpu File=/dev/g[0-1] ChunkOrder=1,0\n" }, true, "ChunkOrder has no effect" },
		{ { .slurm = GPUS, .gres = "Name=gpu File=/dev/g[0-1] DmemRegion=off\n" }, true, "DmemRegion has no effect" },
		{ { .slurm = GPUS, .gres = "Name=gpu File=/dev/g[0-1] UUID=GPU-1\n" }, false, "one device" },
		{ { .slurm = GPUS, .gres = "Name=gpu File=/dev/g0 UUID=a,b\n" }, false, "comma" },
		{ { .slurm = GPUS, .gres = "AutoDetect=amd\n" }, true, "read as rsmi" },
		{ { .slurm = GPUS, .gres = "AutoDetect=tpu\n" }, true, "read as off" },
		{ { .slurm = FOUR, .more = POWER(LAYER("a", ", nodes: n1, parent_name: b")) }, false, "there is no layer b" },
		{ { .slurm = FOUR, .more = POWER(LAYER("a", ", nodes: n1, parent_name: A")) }, false, "descends from itself" },
		{ { .slurm = FOUR, .more = POWER(LAYER("a", "")) }, false, "needs nodes" },
		{ { .slurm = FOUR, .more = POWER(LAYER("a", ", nodes: n1, disable_layer: true")) }, true, "disable_layer has no effect" },
		{ { .slurm = FOUR, .more = POWER(LAYER("a", ", nodes: n1")) "  disable_hres: true\n" }, true, "disable_hres has no effect" },
		{ { .slurm = FOUR, .more = POWER(LAYER("a", ", nodes: n1")) "  plugin: {type: hres/lua}\n" }, true, "plugin has no effect" },
	};

	for (size_t i = 0; i < sizeof rows / sizeof *rows; i++)
		conf_unref(read_with(rows[i].files, rows[i].starts, rows[i].words));
}

int main(void)
{
	struct conf *c;

	told_or_refused();
	c = read_with((struct test_files){ .slurm = "MailProg=None\nLogTimeFormat=rfc5424_us\n"
					   "SelectType=select/cons_tres\nSelectTypeParameters=CR_Core,CR_NO_DIST_TOPO\n" }, true, NULL);
	ok(c && !c->mailprog, "MailProg=None: there is no program");
	ok(c && c->logtimeformat == 9, "rfc5424_us is not taken for rfc5424");
	ok(c && c->selecttypeparameters & CONF_SELECT_NO_DIST_TOPO, "CR_NO_DIST_TOPO");
	conf_unref(c);
	c = read_with((struct test_files){ .slurm = "AccountingStorageTRES=cpu,pids,license/x\n" }, true, "pids has no effect");
	ok(c && streq(c->accountingstoragetres, "cpu,mem,energy,node,billing,fs/disk,vmem,pages,license/x"), "the others are counted");
	conf_unref(c);
	c = read_with((struct test_files){ .slurm = GPUS, .gres = "Name=gpu File=/dev/g0 UUID=GPU-a\nName=gpu File=/dev/g1 UUID=GPU-b\n" }, true, NULL);
	ok(c && c->nodes[0].gres_count == 2 && streq(c->nodes[0].gres_list[1].id, "GPU-b"), "a device has its UUID");
	conf_unref(c);
	c = read_with((struct test_files){ .slurm = FOUR, .more = POWER(LAYER("site", ", disable_layer: false") LAYER("row", ", parent_name: site")
		LAYER("r1", ", parent_name: row, nodes: n1") LAYER("r2", ", parent_name: row, nodes: n2")
		LAYER("r3", ", parent_name: SITE, nodes: [n3, n4]")) }, true, NULL);
	ok(c && streq(c->resources[0].layer[2].nodes, "n[1-2]") && streq(c->resources[0].layer[4].nodes, "n[1-4]"),
	   "a layer has the nodes of those below it");
	conf_unref(c);
	return tap_done();
}
