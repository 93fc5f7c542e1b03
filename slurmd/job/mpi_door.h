/* SPDX-License-Identifier: Apache-2.0
 *
 * Where slurmd and the MPI server of a step meet (slurmd/stepd/mpi/mesh.h): the name
 * that other nodes use, "mpi:JOB.STEP.NODE" with the node's number in the MPI
 * program, and the socket in slurmd's spool directory that it stands for.
 *
 * JOB is the leader of a heterogeneous job, and no credential says which that is.  A server in another
 * component therefore has its user's number at the end of its socket: it cannot take the place of another user's. */
#ifndef SLURMD_MPI_DOOR_H
#define SLURMD_MPI_DOOR_H

#include <stddef.h>
#include <stdint.h>

#define MPI_DOOR_PREFIX "mpi:"

void mpi_door_name(char *out, size_t size, uint32_t job_id, uint32_t step_id, uint32_t node);
/* The socket's path for such a name on the node called node_name; false when the
 * name is not one, or too long for a socket. */
bool mpi_door_path(char *out, size_t size, const char *spool_dir, const char *node_name,
		   const char *name);
/* Adds the user's number to such a path; false when there is no room. */
bool mpi_door_of_user(char *path, size_t size, uint32_t uid);

#endif
