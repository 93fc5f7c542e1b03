/* SPDX-License-Identifier: Apache-2.0
 *
 * Connections between the MPI servers of a step's nodes.  A server reaches another
 * one through the slurmd there: a REQUEST_FORWARD_DATA for "mpi:JOB.STEP.NODE",
 * signed by the job's user, is answered with code 0, and slurmd hands the
 * connection itself to the server, whose socket only that user can open.  From
 * then on the two servers own it.  So no port needs to be opened, and nobody can
 * join who could not signal the step anyway. */
#ifndef STEPD_MPI_MESH_H
#define STEPD_MPI_MESH_H

#include "auth/auth.h"
#include "conf/conf.h"
#include "slurmd/stepd/mpi/world.h"

struct cred;
struct mpi_frame;

struct event_base;
struct mesh;

enum mesh_kind {
	MESH_UP = 1,            /* a gathering: data of the nodes below the sender */
	MESH_DOWN,              /* and what all have together */
	MESH_ASK,               /* for what one rank has published */
	MESH_ANSWER,
	MESH_GONE               /* a task ended without having finished MPI */
};

struct mesh_config {
	struct event_base *base;
	struct auth *auth;
	const struct conf *conf;
	const struct cred *cred;        /* says where nodes are that conf does not know */
	const struct world *world;
	enum wire_version version;      /* the step's, the same on all nodes */
	int door;                       /* mesh_door() */
	/* A frame of another node; it and what it points to is gone afterwards. */
	void (*got)(void *arg, const struct mpi_frame *f);
	/* The node's server has gone, or could not be reached (why). */
	void (*lost)(void *arg, uint32_t node, const char *why);
	void *arg;
};

/* The socket where slurmd delivers connections: made as root in slurmd's spool
 * directory and given to the user.  A descriptor, or -1 (errno). */
int mesh_door(const char *spool_dir, const char *node, const struct world *w, uid_t uid);
void mesh_door_remove(const char *spool_dir, const char *node, const struct world *w);

struct mesh *mesh_new(const struct mesh_config *c);
/* Queue a frame; connects when needed, and tries for a while when the other step
 * daemon has not started yet.  from is filled in. */
void mesh_send(struct mesh *m, uint32_t node, struct mpi_frame *f);
/* All nodes have been there: one that cannot be reached from now on has ended. */
void mesh_met(struct mesh *m);
/* Is anything on its way out? */
bool mesh_busy(const struct mesh *m);

#endif
