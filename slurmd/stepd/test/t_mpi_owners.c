/* SPDX-License-Identifier: Apache-2.0
 *
 * A launch that calls another user's job its leader leaves the socket and the directory of that job's MPI server alone. */
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "slurmd/stepd/mpi/mesh.h"
#include "slurmd/stepd/mpi/world.h"
#include "wire/base/tap.h"
#include "wire/proto/step.h"

/* Step 0 of the job, with one task on c1. */
static void step_fill(struct step *s, struct world *w, uint32_t job_id, uint32_t leader, uint32_t uid)
{
	static uint32_t rank;
	static struct launch_node_tasks tasks = { .count = 1, .gtids = &rank, .gtids_count = 1 };
	static const struct launch_tasks_request_msg launch = {
		.nnodes = 1, .ntasks = 1, .node_tasks = &tasks, .complete_nodelist = "c1", .het_job_nnodes = NO_VAL,
	};
	struct err_text why;

	*s = (struct step){ .launch = &launch, .id = { .job_id = job_id }, .job_id = leader, .uid = uid };
	ok(world_load(s, w, &why) == E_OK, "job %u has its ranks", job_id);
}

static ino_t inode_of(const char *path)
{
	struct stat st;

	return lstat(path, &st) ? 0 : st.st_ino;
}

int main(void)
{
	char spool[] = "/tmp/t_mpi_owners.XXXXXX";
	struct step own, other;
	struct world owns, others;

	if (!mkdtemp(spool))
		return 1;
	step_fill(&own, &owns, 5, 5, 1000);
	step_fill(&other, &others, 6, 5, 1001);

	char *door = mem_printf("%s/stepd.mpi.c1.5.0.0", spool);
	int first = mesh_door(spool, "c1", &owns, own.uid);
	ino_t was = inode_of(door);
	int second = mesh_door(spool, "c1", &others, other.uid);

	ok(first >= 0 && second >= 0 && was, "both have a socket");
	ok(inode_of(door) == was, "the first is not replaced");
	mesh_door_remove(spool, "c1", &others);
	ok(inode_of(door) == was, "nor removed when the second ends");
	mesh_door_remove(spool, "c1", &owns);
	ok(!rmdir(spool), "each has removed its own");

	char *dir = world_directory(&own, &owns, "pmix"), *others_dir = world_directory(&other, &others, "pmix");

	ok(streq(dir, "pmix.5.0") && streq(others_dir, "pmix.6.0"), "a directory is named after the job of the credential");
	free(others_dir);
	free(dir);
	free(door);
	close(first);
	close(second);
	arena_fini(&own.mem);
	arena_fini(&other.mem);
	return tap_done();
}
