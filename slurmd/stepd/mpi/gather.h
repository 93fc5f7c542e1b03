/* SPDX-License-Identifier: Apache-2.0
 *
 * Gatherings: some nodes of an MPI program each bring a piece of data, and all of
 * them get all the pieces; without data it is a barrier.  The pieces go up a tree of
 * the nodes that take part and come down it together, in no particular order.
 *
 * Pure but for the functions it was given, so that a test can be the network. */
#ifndef STEPD_MPI_GATHER_H
#define STEPD_MPI_GATHER_H

#include <stddef.h>
#include <stdint.h>

#include "wire/types.h"

struct mpi_frame;

struct gather;

struct gather_config {
	uint32_t here;                  /* our node's number */
	uint32_t width;                 /* children of a node in the tree; at least 1 */
	void (*send)(void *arg, uint32_t node, struct mpi_frame *f);
	/* What gather_bring() began has all data (ok), or a node was lost; once for each.
	 * data is on the heap and now the callee's, NULL when a node was lost. */
	void (*done)(void *arg, void *token, bool ok, char *data, size_t len);
	void *arg;
};

struct gather *gather_new(const struct gather_config *c);
void gather_free(struct gather *g);

/* Take part with a piece of data (copied).  nodes: who takes part, ascending and
 * without repetition, we among them.  who: bytes that say the same to every
 * participant and differ between groups of processes on the same nodes.  Gatherings of
 * one group are matched in their order. */
void gather_bring(struct gather *g, const uint32_t *nodes, uint32_t node_count,
		  const void *who, size_t who_len, const void *data, size_t len, void *token);
/* A frame of kind MESH_UP or MESH_DOWN came. */
void gather_frame(struct gather *g, const struct mpi_frame *f);
/* A node is gone: whatever waits for it fails. */
void gather_lost(struct gather *g, uint32_t node);

#endif
