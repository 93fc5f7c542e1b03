/* SPDX-License-Identifier: Apache-2.0
 *
 * The MPI server's process: the part that all types share.  It runs as the job's
 * user, with an event loop of its own, until its step daemon closes the socket
 * between them. */
#ifndef STEPD_MPI_SERVER_H
#define STEPD_MPI_SERVER_H

#include "slurmd/stepd/mpi/gather.h"
#include "slurmd/stepd/mpi/mesh.h"
#include "slurmd/stepd/step.h"
#include "wire/base/log.h"

struct mpi_frame;
struct mpi_ready;

/* What the step daemon says to its server, a byte each; it ends by closing. */
enum server_word { SERVER_TASK_FAILED = 'f', SERVER_TASKS_ENDED = 'e', SERVER_CANCELLED = 'c' };

struct server {
	struct step *step;
	struct world world;
	const char *type;               /* as the user wrote it: "pmix_v4" */
	char *dir;                      /* of the user, in slurmd's spool directory */
	int control;                    /* to the step daemon */
	int door;                       /* mesh_door() */
	int *task_fds;                  /* our ends, one a task; NULL: the type needs none */
	struct event_base *base;
	struct mesh *mesh;              /* NULL on a single node */
	struct gather *gather;
	const struct server_kind *kind;
	uint32_t gone;                  /* a task that ended too early; NO_VAL none */
	uint32_t left;                  /* see server_left(); NO_VAL none */
	bool failed;                    /* a task of this node has ended with an error */
};

/* One protocol. */
struct server_kind {
	const char *name;               /* --mpi=NAME, or NAME_v4 */
	bool task_sockets;              /* each task inherits a socket to the server */
	bool may_leave;                 /* a task may end well without having finished MPI */
	/* Get ready and fill in what tasks need to know; strings on the heap or in the
	 * step's memory.  An error ends the step with these words. */
	enum err (*start)(struct server *v, struct mpi_ready *r, struct err_text *why);
	/* A gathering that this kind began has ended (see gather.h). */
	void (*gathered)(void *token, bool ok, char *data, size_t len);
	/* MESH_ASK and MESH_ANSWER of another node. */
	void (*frame)(struct server *v, const struct mpi_frame *f);
	/* A node has gone: questions to it have no answer.  NULL: it has none. */
	void (*lost)(struct server *v, uint32_t node, const char *why);
	/* A task that has begun and not finished MPI; NO_VAL: none. */
	uint32_t (*unfinished)(struct server *v);
	void (*stop)(struct server *v);
};
extern const struct server_kind server_pmix, server_pmi2;

/* The child's whole life. */
[[noreturn]] void server_main(struct server *v);
/* A line for the node's log, which the step daemon writes; the user sees errors on the
 * stream of the first task. */
void server_say(struct server *v, enum log_level level, const char *fmt, ...)
	__attribute__((format(printf, 3, 4)));
/* A connection to srun's part of an MPI type, whose port stands in that variable of the step; -1: none. */
int server_srun_connect(const struct step *s, const char *variable);
/* A program gave up: the whole step is killed.  srun learns the exit code where its part
 * of this MPI type listens for it (NULL status: it does not).  Once; does not block. */
void server_abort(struct server *v, const int *status);
/* A task of this node or another one ended without having finished MPI.  The others
 * would wait for it for ever: they are killed, unless all of them end by themselves
 * at about the same time. */
void server_gone(struct server *v, uint32_t rank);
/* Such a task of this node, of a kind that may leave: it is gone only once a task has failed.  Programs that never finish
 * MPI are common, and their first rank often works on for long. */
void server_left(struct server *v, uint32_t rank);

#endif
