/* SPDX-License-Identifier: Apache-2.0
 *
 * Names of the sockets of MPI servers.  The name comes from another node: only
 * digits and dots of it get into a path. */
#include "slurmd/job/mpi_door.h"

#include <stdio.h>
#include <string.h>
#include <sys/un.h>

void mpi_door_name(char *out, size_t size, uint32_t job_id, uint32_t step_id, uint32_t node)
{
	(void)snprintf(out, size, MPI_DOOR_PREFIX "%u.%u.%u", job_id, step_id, node);
}

bool mpi_door_path(char *out, size_t size, const char *spool_dir, const char *node_name,
		   const char *name)
{
	size_t skip = strlen(MPI_DOOR_PREFIX);
	int n;

	if (!name || strncmp(name, MPI_DOOR_PREFIX, skip) || !name[skip] ||
	    name[skip + strspn(name + skip, "0123456789.")])
		return false;
	n = snprintf(out, size, "%s/stepd.mpi.%s.%s", spool_dir, node_name, name + skip);
	return n > 0 && (size_t)n < size &&
	       (size_t)n < sizeof ((struct sockaddr_un *)0)->sun_path;
}

bool mpi_door_of_user(char *path, size_t size, uint32_t uid)
{
	size_t len = strlen(path);

	return (size_t)snprintf(path + len, size - len, ".%u", uid) < size - len;
}
