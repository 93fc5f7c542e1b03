/* SPDX-License-Identifier: Apache-2.0
 *
 * The parts of slurmstepd that only compute. */
#include <stdlib.h>
#include <string.h>

#include "slurmd/cgroup/group.h"
#include "slurmd/stepd/track/acct.h"
#include "slurmd/stepd/track/cgroup.h"
#include "slurmd/stepd/given/bind.h"
#include "slurmd/stepd/given/gresdev.h"
#include "slurmd/stepd/io/io.h"
#include "slurmd/stepd/io/pattern.h"
#include "slurmd/stepd/step.h"
#include "wire/base/log.h"
#include "wire/base/tap.h"
#include "wire/proto/step.h"

static void test_pattern(void)
{
	static const struct {
		const char *pattern, *batch, *step;
	} row[] = {
		{ "slurm-%j.out", "/w/slurm-12.out", "/w/slurm-12.out" },
		{ "/a/%5j", "/a/00012", "/a/00012" },
		{ "%J", "/w/12", "/w/12.3" },
		{ "%A_%a", "/w/10_7", "/w/10_7" },
		{ "%s-%3s", "/w/batch-batch", "/w/3-003" },
		{ "%n.%t.%2t", "/w/1.4.04", "/w/1.4.04" },
		{ "%N-%u-%x", "/w/c1-me-job", "/w/c1-me-job" },
		{ "%%j%%", "/w/%j%", "/w/%j%" },
		{ "%99j", "/w/0000000012", "/w/0000000012" },
		{ "%q%", "/w/%q%", "/w/%q%" },
		{ "a\\%j", "/w/a%j", "/w/a%j" },
		{ "%b", "/w/7", "/w/7" },
	};
	struct pattern_values v = {
		.job_id = 12, .array_job_id = 10, .array_task_id = 7, .node_id = 1,
		.task_id = 4, .node_name = "c1", .user = "me", .job_name = "job"
	};
	char *array;

	for (size_t i = 0; i < sizeof row / sizeof *row; i++) {
		char *s;

		v.step_id = STEP_BATCH;
		s = pattern_expand(row[i].pattern, "/w", &v);
		ok(streq(s, row[i].batch), "batch %s: %s", row[i].pattern, s);
		free(s);
		v.step_id = 3;
		s = pattern_expand(row[i].pattern, "/w", &v);
		ok(streq(s, row[i].step), "step %s: %s", row[i].pattern, s);
		free(s);
	}
	v.array_job_id = 0;
	array = pattern_expand("%A", "/", &v);
	ok(streq(array, "/12"), "no array: the job");
	free(array);
	ok(pattern_single_task("3") == 3 && pattern_single_task("3a") == -1 &&
	   pattern_single_task("") == -1, "a task's number alone");
}

/* Every node's parent counts it once, and no node waits for one that is not
 * there. */
static void test_tree(void)
{
	struct tree_place p;
	bool good = true;

	tree_place(3, 6, &p);
	ok(p.parent == -1 && p.children == 0, "six nodes: no tree");
	tree_place(0, 7, &p);
	ok(p.parent == -1 && p.children == 6, "seven nodes: the first waits for six");
	tree_place(6, 7, &p);
	ok(p.parent == 0 && p.children == 0 && p.depth == 1 && p.max_depth == 1, "a leaf");
	tree_place(1, 9, &p);
	ok(p.parent == 0 && p.children == 7, "nine nodes: the captured tree (1..8)");
	tree_place(8, 9, &p);
	ok(p.parent == 1 && p.children == 0 && p.depth == 2, "nine nodes: its last leaf");
	for (uint32_t n = 7; n <= 3000 && good; n = n * 5 / 4 + 1)
		for (uint32_t r = 0; r < n && good; r++) {
			struct tree_place up;

			tree_place(r, n, &p);
			good = r + p.children < n && p.depth <= p.max_depth;
			if (r == 0)
				good = good && p.parent == -1 && p.children == n - 1;
			if (p.parent < 0)
				continue;
			tree_place((uint32_t)p.parent, n, &up);
			good = good && p.parent < (int32_t)r && up.depth + 1 == p.depth &&
			       r + p.children <= (uint32_t)p.parent + up.children;
		}
	ok(good, "every size up to 3000 is a tree");
}

static void test_env(void)
{
	struct envv e = {0}, c;

	envv_put(&e, "A=1");
	envv_put(&e, "AB=2");
	envv_put(&e, "=x");
	envv_put(&e, "none");
	envv_set(&e, "A", "%d", 3);
	ok(e.n == 2 && streq(envv_get(&e, "A"), "3") && streq(envv_get(&e, "AB"), "2") &&
	   !envv_get(&e, "B"), "names are unique");
	envv_copy(&c, &e);
	envv_unset(&e, "A");
	ok(!envv_get(&e, "A") && streq(envv_get(&c, "A"), "3") && !e.v[e.n], "copy, unset");
	envv_unset_prefix(&c, "A");
	ok(c.n == 0 && !c.v[0], "unset by prefix");
	envv_fini(&e);
	envv_fini(&c);
}

static void test_lines(void)
{
	char big[3000];

	memset(big, 'x', sizeof big);
	ok(io_line_cut("ab", 2, true, false) == 0, "part of a line waits");
	ok(io_line_cut("ab", 2, true, true) == 2, "not at the end");
	ok(io_line_cut("ab", 2, false, false) == 2, "nor when unbuffered");
	ok(io_line_cut("a\nb\nc", 5, true, false) == 4, "whole lines go together");
	ok(io_line_cut(big, 1023, true, false) == 0 &&
	   io_line_cut(big, 1024, true, false) == 1024, "a long line goes in pieces");
	big[1500] = '\n';
	ok(io_line_cut(big, sizeof big, true, true) == 1024, "never more than a packet");
}

static void test_multiprog(void)
{
	static const char conf[] =
		"# comment\n\n0-1,5  first %t %o\n"
		" 2 second 'two words' a\\ b \\\n  more\n* rest %o\n";
	char *extra[] = { "x", NULL };
	struct arena mem = {0};
	const char *why;
	char **v;

	v = multiprog_argv(conf, 5, extra, &mem, &why);
	ok(v && streq(v[0], "first") && streq(v[1], "5") && streq(v[2], "2") &&
	   streq(v[3], "x") && !v[4], "rank and offset");
	v = multiprog_argv(conf, 2, NULL, &mem, &why);
	ok(v && streq(v[1], "two words") && streq(v[2], "a b") && streq(v[3], "more") &&
	   !v[4], "quotes and continuation");
	v = multiprog_argv(conf, 4, NULL, &mem, &why);
	ok(v && streq(v[0], "rest") && streq(v[1], "4"), "all others");
	v = multiprog_argv("0 a\n", 1, NULL, &mem, &why);
	ok(!v && streq(why, "Program for task rank 1 not specified."), "nothing for a rank");
	v = multiprog_argv("0 a 'b\n", 0, NULL, &mem, &why);
	ok(!v && why, "open quote");
	arena_fini(&mem);
}

static void test_bind(void)
{
	struct bind_text t;

	bind_cpu_text(CPU_BIND_NONE, NULL, &t);
	ok(streq(t.all, "quiet,none") && streq(t.type, "none") && !*t.list, "none");
	bind_text_fini(&t);
	bind_cpu_text(CPU_BIND_VERBOSE | CPU_BIND_CORES | CPU_BIND_MASK, "0x1,0x2", &t);
	ok(streq(t.all, "verbose,cores,mask_cpu:0x1,0x2") && streq(t.type, "cores,mask_cpu:"),
	   "masks: %s", t.all);
	bind_text_fini(&t);
	bind_mem_text(0x81 | 0x20, NULL, &t);
	ok(streq(t.all, "verbose,prefer,local"), "memory: %s", t.all);
	bind_text_fini(&t);
	for (uint32_t i = 0; i < 3; i++) {
		char *entry = bind_list_entry("0,2*2,7", i + 2);
		static const char *const want[] = { "2", "7", "0" };

		ok(streq(entry, want[i]), "entry %u of a list: %s", i + 2, entry);
		free(entry);
	}
	ok(!bind_list_entry("", 0), "an empty list has none");
}

static uint64_t bound(const char *bind, uint32_t ltid, const struct gres_near *near)
{
	static const uint32_t v[] = { 0, 1, 4, 5 };

	return gres_bind(bind, "gpu", ltid, v, 4, near);
}

static void test_gres(void)
{
	/* two tasks: the CPUs of the first are near the devices 2 and 3 */
	static const struct gres_near near[] = {
		{ .near = 0xc, .whole = 0x8 }, { .near = 0x3, .whole = 0x3 }, { .near = 0xf },
	}, mixed[] = { { .near = 0x8, .open = 0x1 } };

	ok(bound("gpu:per_task:2", 1, NULL) == 0xc, "two devices a task");
	ok(bound("gres/gpu:verbose,per_task:2", 1, NULL) == 0xc, "and words about it");
	ok(bound("gpu:per_task:a100:2", 1, NULL) == 0xc && bound("gpu:per_task:2080ti:1", 1, NULL) == 0x2, "with a type, as 22.05 says it");
	ok(bound("gres/gpu:single:2", 3, NULL) == 0x2, "two tasks a device");
	ok(bound("gpu:per_task:3", 1, NULL) == 0x8 && !bound("gpu:per_task:3", 2, NULL),
	   "too few devices");
	ok(bound("gpu:closest", 1, NULL) == 0xf && bound("gres/gpu:none", 1, NULL) == 0xf &&
	   bound("gres/nic:closest", 1, near) == 0xf, "all for everybody");
	ok(bound("gpu:closest", 0, near) == 0xc && bound("gpu:closest", 1, near) == 0x3 &&
	   bound("gpu:closest", 0, mixed) == 0x9, "those near a task");
	ok(bound("gpu:per_task:1", 0, near) == 0x4 && bound("gpu:per_task:1", 2, near) == 0x2 &&
	   bound("gpu:per_task:3", 0, near) == 0xd, "a task's own, near it if that can be");
	ok(bound("gpu:single:1", 0, near) == 0x8 && bound("gpu:single:1", 1, near) == 0x1 &&
	   bound("gpu:single:1", 2, near) == 0x2 && bound("gpu:single:2", 0, mixed) == 0x8,
	   "one whose CPUs are all the task's comes first");
	ok(bound("gres/gpu:verbose,map:4,1", 0, NULL) == 0x4 &&
	   bound("gres/gpu:mask:0x3,0x30", 1, NULL) == 0xc, "the words of 23.11 and later");
	ok(gres_bind_parts("gres/shard:per_task:2", 1, (uint64_t[]){ 3, 1, 2 }, 3, NULL) == 0x4 &&
	   gres_bind_parts("gres/shard:per_task:2", 1, (uint64_t[]){ 3, 1 }, 2, NULL) == 0x3,
	   "parts of one device, or of what is left");
	ok(gres_bind_parts("gres/shard:per_task:1", 0, (uint64_t[]){ 1, 1, 2, 2 }, 4, near) == 0x4 &&
	   gres_bind_parts("gres/shard:per_task:2", 1, (uint64_t[]){ 1, 1, 2, 2 }, 4, near) == 0x8,
	   "near the task, but rather of one device");
	ok(bound("gpu:map_gpu:4,1", 0, NULL) == 0x4 && bound("gpu:map_gpu:4,1", 3, NULL) == 0x2 &&
	   bound("gpu:map_gpu:0*2,5", 1, NULL) == 0x1 && bound("gpu:map_gpu:0*2,5", 2, NULL) == 0x8,
	   "a device by its number");
	ok(!bound("gpu:map_gpu:7", 0, NULL), "none, when it has none of that number");
	ok(bound("gpu:map_gpu:0,1*18446744073709551615", 5, NULL) == 0x2,
	   "a number of tasks that no list can have");
	ok(bound("gpu:verbose,mask_gpu:0x3,0x30", 1, NULL) == 0xc, "devices by a mask");
	ok(bound("gpu:single:0", 1, NULL) == 0x2 && !bound("gpu:per_task:0", 1, NULL) &&
	   bound("gpu:map_gpu:", 1, NULL) == 0x1 && !bound("gpu:mask_gpu:x", 1, NULL),
	   "nonsense is harmless");
}

static void test_acct(void)
{
	struct acct_task one = { .node = 0, .task = 1, .user_usec = 2500000, .rss = 100 };
	struct acct_task two = { .node = 1, .task = 2, .sys_usec = 1000000, .rss = 300 };
	struct acct a, b, c;
	struct arena mem = {0};
	struct jobacctinfo w;

	acct_init(&a);
	acct_init(&b);
	acct_add_task(&a, &one);
	acct_add_task(&b, &two);
	acct_merge(&a, &b);
	ok(a.in.max[ACCT_MEM] == 300 && a.in.max_task[ACCT_MEM] == 2 &&
	   a.in.min[ACCT_MEM] == 100 && a.in.min_node[ACCT_MEM] == 0 &&
	   a.in.tot[ACCT_MEM] == 400 && a.in.tot[ACCT_CPU] == 3500, "two nodes");
	acct_to_wire(&a, &w, true, &mem);
	ok(w.user_cpu_sec == 2 && w.user_cpu_usec == 500000 && w.sys_cpu_sec == 1 &&
	   w.tres_ids[7] == 8 && w.tres_usage_in_max[ACCT_NODE] == INFINITE64 &&
	   streq(w.tres_list[5].name, "disk"), "on the wire");
	acct_from_wire(&c, &w);
	ok(!memcmp(&a, &c, sizeof a), "and back");
	acct_kinds("1=cpu,1001=gres/gpu,1007=gres/gpuutil,1006=gres/gpumem");
	two = (struct acct_task){ .task = 2, .gpus = true, .gpu_mem = 5, .gpu_most = 90, .gpu_mean = 40 };
	acct_add_task(&a, &two);
	acct_to_wire(&a, &w, true, &mem);
	ok(w.tres_ids_count == 4 && w.in_max_count == 4 && w.tres_ids[2] == 1007 &&
	   w.tres_usage_in_max[2] == 90 && w.tres_usage_in_tot[2] == 40 && w.tres_usage_in_max[3] == 5 &&
	   w.tres_usage_in_max[1] == INFINITE64, "GPUs, by the controller's numbers and in its order");
	acct_from_wire(&c, &w);
	ok(c.in.tot[ACCT_GPU_UTIL] == 40 && c.in.max_task[ACCT_GPU_MEM] == 2, "and back");
	arena_fini(&mem);
}

/* What the kernel would be told, in a directory that looks like its second version. */
static void test_oom_group(void)
{
	static const char *const files[] = { "memory.max", "memory.oom.group", "cgroup.procs" };
	char root[] = "/tmp/groups.XXXXXX", text[64] = "";
	struct launch_tasks_request_msg m = { .oom_kill_step = true };
	struct conf conf = { .cgroup.constrainramspace = true, .cgroup.maxrampercent = 100 };
	struct step s = { .conf = &conf, .launch = &m, .id = { .job_id = 7, .step_id = 1, .step_het_comp = NO_VAL },
			  .start = { .cgroup_version = 2, .cgroup_have = 1u << CG_MEMORY, .cgroup_root = root } };
	char *dir, *command;

	if (!mkdtemp(root))
		return;
	dir = mem_printf("%s/job_7/step_1/user", root);
	command = mem_printf("mkdir -p %s", dir);
	ok(system(command) == 0, "a group");
	free(command);
	for (size_t i = 0; i < sizeof files / sizeof *files; i++) {
		command = mem_printf("touch %s/%s", dir, files[i]);
		ok(system(command) == 0, "with %s", files[i]);
		free(command);
	}
	log_set_levels(LVL_QUIET, LVL_QUIET);   /* about the groups above it */
	cgroup_open(&s);
	ok(cgroup_read(dir, "memory.oom.group", text, sizeof text) && streq(text, "1"),
	   "--oom-kill-step: the kernel ends all processes of the step: %s", text);
	command = mem_printf("rm -r %s", root);
	ok(system(command) == 0, "tidy");
	free(command);
	free(dir);
}

int main(void)
{
	test_pattern();
	test_tree();
	test_env();
	test_lines();
	test_multiprog();
	test_bind();
	test_acct();
	test_gres();
	test_oom_group();
	return tap_done();
}
