/* SPDX-License-Identifier: Apache-2.0
 *
 * What the kernel would be told about a step's memory, in a directory that looks like version 2 of control groups. */
#include <stdlib.h>

#include "conf/conf.h"
#include "slurmd/cgroup/group.h"
#include "slurmd/stepd/track/cgroup.h"
#include "wire/base/log.h"
#include "wire/base/tap.h"
#include "wire/proto/step.h"

static bool shell(const char *command, const char *root)
{
	char *line = mem_printf("cd %s && %s", root, command);
	bool good = system(line) == 0;

	free(line);
	return good;
}

static bool holds(const char *root, const char *group, const char *file, const char *want)
{
	char *dir = mem_printf("%s/%s", root, group), text[64] = "";

	(void)cgroup_read(dir, file, text, sizeof text);
	free(dir);
	return streq(text, want);
}

int main(void)
{
	static const char *const groups[] = { "job_7", "job_7/step_1/user" };
	char root[] = "/tmp/groups.XXXXXX";
	struct launch_tasks_request_msg m = { };
	struct conf conf = { .cgroup = { .constrainramspace = true, .maxrampercent = 100, .allowedramspace = 150 } };
	struct step s = { .conf = &conf, .launch = &m, .id = { .job_id = 7, .step_id = 1, .step_het_comp = NO_VAL },
			  .job_mem_mb = 2, .mem_mb = 2,
			  .start = { .node_name = "c1", .cgroup_version = 2, .cgroup_have = 1u << CG_MEMORY, .cgroup_root = root } };

	if (!ok(mkdtemp(root), "a directory"))
		return tap_done();
	ok(shell("mkdir -p job_7/step_1/user && for g in job_7 job_7/step_1/user; do touch $g/memory.max $g/memory.high; done", root),
	   "with groups");
	log_set_levels(LVL_QUIET, LVL_QUIET);   /* about the files that it lacks */
	cgroup_open(&s);
	for (size_t i = 0; i < sizeof groups / sizeof *groups; i++) {
		ok(holds(root, groups[i], "memory.max", "3145728"), "AllowedRAMSpace=150: the limit of %s", groups[i]);
		ok(holds(root, groups[i], "memory.high", ""), "and nothing that stalls it below that");
	}
	ok(shell("rm -r \"$PWD\"", root), "tidy");
	return tap_done();
}
