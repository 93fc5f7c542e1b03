/* SPDX-License-Identifier: Apache-2.0
 *
 * Between the files about reservations.  Not for others. */
#ifndef SLURMCTLD_CORE_RESV_I_H
#define SLURMCTLD_CORE_RESV_I_H

#include "slurmctld/core/resv/reservations.h"

struct update_resv_msg;

/* A request about a reservation, applied to a copy of it. */
struct change {
	struct core *c;
	const struct core_event *ev;
	const struct update_resv_msg *m;
	struct resv *r;                 /* the copy */
	const struct resv *old;         /* NULL: to be created */
	uint32_t node_cnt;              /* NO_VAL: not asked for */
	uint32_t core_cnt;              /* the same; of all nodes together */
	uint32_t per_node;              /* cores of each node at least */
	const uint32_t *core_each;      /* cores of each node named, in order, or NULL */
	uint32_t each_count;
	const char *gres;               /* "gpu:tesla:2,qpu:1", or NULL */
	const char *tres_licenses;      /* those that TRES= names, or NULL */
	uint64_t flags;
	struct err_text *why;
	struct effects *out;
};

struct resv *resv_copy(const struct resv *o);
/* The record gives way to its changed copy. */
void resv_put_in_place(struct core *c, struct resv *old, struct resv *r);

/* resv_names.c: who may use it. */
enum err resv_change_people(struct change *k);

/* resv_nodes.c: nodes of the request; and so many more whole nodes beside those that stay, and
 * none of those that it has left (either may be NULL). */
enum err resv_first_nodes(struct change *k);
enum err resv_change_nodes(struct change *k);
enum err resv_pick_more(struct change *k, const struct bitset *stay, const struct bitset *left, uint32_t want);
enum err resv_pick_partition(struct change *k, const struct part **p);
void resv_nodes_named(struct resv *r, const struct core *c, struct arena *mem);
/* Do the two meet in time? */
bool resv_meets(const struct change *k, const struct resv *o);
struct feat_expr;
enum err resv_features(struct change *k, struct feat_expr *f);
/* Does the reservation name features that fewer than `want` of these nodes have? */
bool resv_lacks_features(struct change *k, const struct feat_expr *f, const struct bitset *nodes, uint32_t want);
/* Nodes are looked for in so many ways, one after the other. */
enum resv_try_kind {
	RESV_TRY_EMPTY, RESV_TRY_NOT_RESERVED, RESV_TRY_OVERLAP, RESV_TRY_UP, RESV_TRY_ANY,
	RESV_TRIES
};
/* Nodes that may be taken, and what of their cores not; both in mem of the
 * effects. */
struct resv_try {
	struct bitset *nodes;
	struct bitset **taken;          /* per node; by_core only */
	struct gres_kept **gres;        /* the same */
};
/* What a try leaves to the jobs that still run when the reservation begins. */
enum resv_spares { RESV_SPARES_NODES, RESV_SPARES_CORES, RESV_SPARES_NOTHING, RESV_SPARES_COUNT };
/* False: not in this way. */
bool resv_try_make(struct change *k, const struct bitset *from, enum resv_try_kind n,
		   bool by_core, enum resv_spares spares, struct resv_try *t);

/* resv_cores.c: k->core_cnt cores of the named nodes, or of any but those. */
enum err resv_pick_cores(struct change *k, struct bitset *named, const struct bitset *but);
/* May the request have the cores that reservation o has of that node, too?  Cores that came with gres are shared with
 * requests for gres alone: otherwise the first GPU that is reserved would keep everybody from the others. */
bool resv_shares_cores(const struct change *k, const struct resv *o, uint32_t node);
/* The gres of a reservation on one node, "gpu:tesla:2,qpu:1"; heap, "" for none. */
char *resv_gres_text(const struct core *c, const uint64_t *units);
/* core_text and dev_text, of the cores and gres that it has. */
void resv_texts_make(const struct core *c, struct resv *r);
/* It has gres of nodes whose devices were not known then: choose them now. */
void resv_number_devices(struct core *c, struct resv *r);
/* Add so many whole nodes of these, as a job would get them: by weight and network.  False: no such job fits. */
bool resv_pick_as_job(struct change *k, const struct part *p, const struct bitset *from, uint32_t count);

#endif
