/* SPDX-License-Identifier: Apache-2.0
 *
 * A Prolog that cannot be started drains the node: no amount of a user's SPANK variables may cause that. */
#include <spawn.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "slurmd/job/prolog.h"
#include "wire/base/tap.h"

/* Does a script start and find the job's number and the first variable, with `count` of them of `size` bytes each? */
static bool prolog_runs(uint32_t count, size_t size)
{
	struct conf conf = { .clustername = "lab" };
	const struct site site = { .conf = &conf, .name = "n1" };
	struct arena mem = { 0 };
	const char **spank = arena_alloc(&mem, (count + 1) * sizeof *spank);
	const struct prep_job j = { .job_id = 12, .release = WIRE_VERSION_NEWEST, .spank_env = spank, .spank_env_count = count + 1 };
	char *argv[] = { "sh", "-c", "test $SLURM_JOB_ID.$SPANK_FIRST = 12.1", NULL };
	char *text = memset(arena_zalloc(&mem, size + 1), 'x', size);
	int status = -1;
	pid_t pid;

	text[1] = '=';
	spank[0] = "FIRST=1";
	for (uint32_t i = 1; i <= count; i++)
		spank[i] = text;
	if (!posix_spawn(&pid, "/bin/sh", NULL, NULL, argv, prep_env(&site, &j, false, &mem)))
		(void)waitpid(pid, &status, 0);
	arena_fini(&mem);
	return !status;
}

int main(void)
{
	ok(prolog_runs(3, 100), "a few variables");
	ok(prolog_runs(1, 1'000'000), "one that is too long");
	ok(prolog_runs(70, 100'000), "long ones that are too much together");
	ok(prolog_runs(500'000, 2), "short ones that are too many");
	return tap_done();
}
