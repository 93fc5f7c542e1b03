/* SPDX-License-Identifier: Apache-2.0
 *
 * See used.h. */
#include "slurmd/cgroup/used.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "wire/base/mem.h"

struct counters {
	const char *file, *name[2];
};

/* A file has lines of a name and a number.  False: the first name is not there; the second counts as 0 then. */
static bool counters_read(const char *dir, const struct counters *c, uint64_t v[2])
{
	char *path = mem_printf("%s/%s", dir, c->file), line[128];
	FILE *f = fopen(path, "re");
	bool found = false;

	free(path);
	v[0] = v[1] = 0;
	if (!f)
		return false;
	while (fgets(line, sizeof line, f)) {
		size_t len = strcspn(line, " ");

		for (int i = 0; i < 2; i++)
			if (c->name[i] && strlen(c->name[i]) == len && !strncmp(line, c->name[i], len)) {
				v[i] = strtoull(line + len, NULL, 10);
				found |= i == 0;
			}
	}
	fclose(f);
	return found;
}

bool cgroup_used_time(const struct cgroups *g, const char *dir, uint64_t *user_usec, uint64_t *sys_usec)
{
	static const struct counters v1 = { "cpuacct.stat", { "user", "system" } }, v2 = { "cpu.stat", { "user_usec", "system_usec" } };
	uint64_t v[2], all;
	char nsec[32];

	if (!counters_read(dir, g->version == 2 ? &v2 : &v1, v))
		return false;
	if (g->version == 1) {          /* the parts are in ticks; only their sum is exact */
		if (!cgroup_read(dir, "cpuacct.usage", nsec, sizeof nsec))
			return false;
		all = strtoull(nsec, NULL, 10) / 1000;
		v[1] = !v[1] ? 0 : !v[0] ? all : (uint64_t)((double)all * (double)v[1] / (double)(v[0] + v[1]));
		v[0] = all - v[1];
	}
	*user_usec = v[0];
	*sys_usec = v[1];
	return true;
}

bool cgroup_used_memory(const struct cgroups *g, const char *dir, uint64_t *bytes)
{
	static const struct counters v1 = { "memory.stat", { "total_rss", "total_shmem" } }, v2 = { "memory.stat", { "anon", "shmem" } };
	uint64_t v[2];

	if (!counters_read(dir, g->version == 2 ? &v2 : &v1, v))
		return false;
	*bytes = v[0] + v[1];
	return true;
}

unsigned cgroup_oom_count(const struct cgroups *g, const char *dir)
{
	const struct counters c = { g->version == 2 ? "memory.events" : "memory.oom_control", { "oom_kill" } };
	uint64_t v[2];

	return counters_read(dir, &c, v) ? (unsigned)v[0] : 0;
}
