/* SPDX-License-Identifier: Apache-2.0
 *
 * Connections between the MPI servers of a step (slurmd/stepd/mpi/mesh.h): slurmd takes
 * them in and hands them on.  Its own descriptor is closed after the answer, the
 * server's is not. */
#include <errno.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "slurmd/job/asuser.h"
#include "slurmd/job/mpi_door.h"
#include "slurmd/job/stepd_api.h"
#include "slurmd/rpc/rpc.h"

uint32_t mpi_deliver(const struct req *q, const char *name)
{
	struct sockaddr_un a = { .sun_family = AF_UNIX }, of_user;
	struct timeval limit = { .tv_sec = 10 };
	int fd;
	uint32_t code = 0;
	struct asuser u;
	enum err e;

	if (!mpi_door_path(a.sun_path, sizeof a.sun_path, q->site->spool_dir, q->site->name, name))
		return EINVAL;
	of_user = a;
	if (mpi_door_of_user(of_user.sun_path, sizeof of_user.sun_path, q->who.uid) && !access(of_user.sun_path, F_OK))
		a = of_user;
	e = asuser_begin(&u, q->who.uid, q->who.gid, &q->who.gid, 1);   /* his own socket: no question to the directory service */
	if (e)
		return (uint32_t)e;
	fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	if (fd >= 0)
		(void)setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);
	if (fd < 0 || !stepd_pass_fd(fd, conn_fd(q->conn), &a))
		code = (uint32_t)errno;
	asuser_end(&u);
	if (fd >= 0)
		close(fd);
	return code;
}
