/* SPDX-License-Identifier: Apache-2.0
 *
 * How slurmd and slurmstepd talk, on one node, as root.
 *
 * Start: slurmd forks and executes the slurmstepd beside its own binary, with
 * a socket pair as descriptor 0, and sends one local frame holding struct
 * stepd_start.  slurmstepd verifies nothing again (slurmd has), sets itself
 * up, creates its control socket, and answers one frame with struct
 * stepd_started: rc 0 once the step is set up as far as it can fail, before
 * any task runs.  Descriptor 0 is then closed on both sides; slurmstepd lives
 * on without slurmd, which may restart.
 *
 * Control: SOCK_STREAM at  <spool_dir>/<node>_<job>.<step>[.<het>], orders from
 * root only; step is decimal, so the batch step is 4294967291.  One
 * stepd_request and one stepd_reply a connection.  slurmd finds running steps
 * by listing the sockets.
 *
 * Local frame: u32 length | packed structure.
 *
 * The two may be of different builds, either the older one: steps outlive an upgrade of
 * their slurmd, and files are replaced under a slurmd that runs.  So the structures have
 * layouts (wire/node_layout.h).  An order tells its own; one
 * that is not understood is given again in the layout before.  Everything else has had one
 * layout from the beginning, and has no room for another. */
#ifndef SLURMD_STEPD_API_H
#define SLURMD_STEPD_API_H

#include "wire/base/err.h"
#include "wire/types.h"
#include "wire/node_layout.h"

struct stepd_reply;
struct stepd_request;
struct stepd_start;

enum stepd_op {
	STEPD_INFO = 1,         /* who are you */
	STEPD_SIGNAL,           /* signal, flags (KILL_* of the wire) to the tasks */
	STEPD_TERMINATE,        /* end the step: TERM, CONT, then KILL after KillWait (signal 0) or at once
				 * (signal KILL); flag KILL_FULL_JOB here and below: its job ends too */
	STEPD_SUSPEND,
	STEPD_RESUME,
	STEPD_STAT,             /* reply body: job_step_stat */
	STEPD_PIDS,             /* pids of every process of the step */
	STEPD_REATTACH,         /* body: REQUEST_REATTACH_TASKS */
	STEPD_COMPLETE,         /* body: REQUEST_STEP_COMPLETE of a child in the reverse tree */
	STEPD_NOTIFY,           /* text for the batch script's or srun's stderr */
	STEPD_TIMELIMIT,        /* say why, then end it: text, with KILL_FULL_JOB, is more about it; signal: 0 time limit, 1 preempted, 2 node fail,
				 * 3 requeued, 4 the job has failed */
	STEPD_SET_DEBUG,        /* flags: level */
	STEPD_MANAGE,           /* extern step, the job's step manager: type, body: any of its requests */
	STEPD_MEMORY,           /* the job has less memory now; flags: MB */
	STEPD_WEIGH             /* reply body: stepd_weight */
};

/* From TERM to KILL when a job ends or a step's time is up: KillWait, but five seconds at least. */
static inline unsigned stepd_grace_sec(unsigned kill_wait_sec)
{
	return kill_wait_sec > 5 ? kill_wait_sec : 5;
}

/* Build the socket's path. */
void stepd_socket_path(char *path, size_t size, const char *spool_dir, const char *node,
		       uint32_t job_id, uint32_t step_id, uint32_t het_comp);
/* The directory of its container's files.  Components of a heterogeneous job, and nodes, may
 * share the one that it is in. */
void stepd_container_dir(char *name, size_t size, const char *node, uint32_t job_id,
			 uint32_t step_id, uint32_t het_comp);
/* The reverse of the socket's path; false when name is not a step socket of this node. */
bool stepd_socket_parse(const char *name, const char *node, uint32_t *job_id,
			uint32_t *step_id, uint32_t *het_comp);

/* Send a descriptor with one byte; to: where, NULL for the other end.  False with errno. */
struct sockaddr_un;
bool stepd_pass_fd(int socket, int fd, struct sockaddr_un *to);
/* Receive a descriptor that stepd_pass_fd() has sent; -1 when none has come. */
int stepd_take_fd(int socket);
/* Blocking local frames with a time limit. */
enum err stepd_send(int fd, const struct wire_desc *d, const void *msg);
enum err stepd_recv(int fd, const struct wire_desc *d, void *msg, struct arena *mem,
		    int timeout_ms);
/* An order in one of its layouts.  Receiving takes all that there are: *layout says which came.
 * E_PROTOCOL_VERSION_ERROR: it is none of them. */
enum err stepd_order_send(int fd, const struct stepd_start *m, enum wire_version layout);
enum err stepd_order_recv(int fd, struct stepd_start *m, struct arena *mem, int timeout_ms,
			  enum wire_version *layout);
/* One request to a step's socket. E_D_JOB_NOTRUNNING: nobody listens. */
enum err stepd_ask(const char *path, const struct stepd_request *q, struct stepd_reply *r,
		   struct arena *mem, int timeout_ms);

#endif
