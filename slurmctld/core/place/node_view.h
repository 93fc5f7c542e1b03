/* SPDX-License-Identifier: Apache-2.0
 *
 * One node as one request sees it: what is in use there, and which cores and gres the request
 * could have. */
#ifndef SLURMCTLD_CORE_PLACE_NODE_VIEW_H
#define SLURMCTLD_CORE_PLACE_NODE_VIEW_H

#include "slurmctld/core/place/place.h"

/* Gres of one node, as one request sees it; by type. */
struct gres_view {
	const uint64_t *used;           /* units; NULL: the node's own counts */
	const uint64_t *closed;         /* devices that are reserved for others; NULL none */
	bool live;                      /* what is given away now counts, device by device */
	const struct node *later;       /* in a plan: a copy of the node with the devices in use at that time; NULL: not known */
};

/* What is in use on one node, as one request sees it. */
struct core_view {
	const struct bitset *used;      /* cores; NULL: only the number is known */
	uint32_t used_cores;
	uint32_t reserved_cpus;         /* free now, promised to others */
	uint32_t jobs;
	bool boot_kills;                /* the request would reboot the node under another job */
	uint64_t mem_total, mem_used;
	struct gres_view gres;
	const struct bitset *spec;      /* specialized cores, not for this job; NULL none */
	uint32_t spec_cores, spec_threads;      /* their number; CPUs kept free beside them */
	const struct bitset *part_used; /* cores used by jobs of the same partition, where it
					 * limits them; NULL: none, or it does not */
	bool bound;                     /* the view shows an offer to a job that must be near its devices */
	const uint8_t *gpu_of;          /* gpu_cores(), where the request's cores and GPUs must match; else NULL */
};
/* The CPUs of a node that are closed to others by cores, of which `count` stand in the set from `first` on.  With
 * CR_Socket these are whole sockets, also where a job with GPUs has only some of their cores. */
uint32_t node_cpus_closed(const struct core *c, const struct node *n, const struct bitset *set, uint32_t first, uint32_t count);
void node_view(struct core *c, const struct requirements *r, const struct node *n,
	       enum fit_view view, struct core_view *v);
/* fit.c: may this user's job go there, whoever runs there now? */
bool fit_node_open(struct core *c, const struct requirements *r, const struct node *n);
/* Cores of the node that are free for the request, whatever its tasks and its memory. */
uint32_t cores_idle(const struct requirements *r, const struct node *n, const struct core_view *v);
/* Is the node too small for the request, whatever runs there? */
bool cores_never_avail(const struct requirements *r, const struct node *n);
/* CPUs of the node that the request could use; 0: none. */
uint32_t cores_avail(const struct requirements *r, const struct node *n, const struct core_view *v);
/* Take cores for so many CPUs: bits in taken from off on.  CPUs charged. */
uint32_t cores_pick(const struct requirements *r, const struct node *n, const struct core_view *v,
		    uint32_t cpus, struct bitset *taken, uint32_t off);

/* ---- gres.c ------------------------------------------------------------ */

/* Is k a type that a request for t may have: t itself, or any type of a bare name? */
bool gres_asked_by(const struct core *c, uint32_t k, uint32_t t);
/* Units of one type not in use; and of all that a request for t may have. */
uint64_t gres_type_free(const struct core *c, const struct node *n, uint32_t k,
			const struct gres_view *v);
uint64_t gres_free(const struct core *c, const struct node *n, uint32_t t,
		   const struct gres_view *v);
/* Devices of a type that may be taken; of shared types: that may have parts left. */
uint64_t gres_open(const struct core *c, const struct node *n, uint32_t t,
		   const struct gres_view *v);
/* Parts left of a device of a shared type. */
uint64_t gres_parts(const struct gres_place *p, const struct gres_view *v);
/* Units that are not in use but closed (v->closed), beside a load of so many; own: closed is what
 * the job's own reservation does not have. */
uint64_t gres_shut(const struct core *c, const struct node *n, uint32_t t, uint64_t load, bool own,
		   const struct gres_view *v);
/* Nothing is kept. */
struct gres_kept *gres_kept_new(const struct core *c, struct arena *mem);
/* Note in closed that these devices of type t are: there, and in other types that divide them. */
void gres_close(const struct core *c, uint32_t t, uint64_t devs, uint64_t *closed);
/* Units that so many tasks have on one node, with so many of its sockets (0: one).  What is
 * asked for each node says it, where it is given beside the others. */
uint64_t gres_on_node(const struct gres_need *g, uint32_t tasks, uint32_t sockets);
/* May a job have parts of several devices of the node? */
bool gres_may_split(const struct core *c, const struct node *n, uint32_t t);
/* Are these devices near some sockets, and far from others? */
bool gres_has_sockets(const struct node *n, const struct gres_place *p);
/* Are the devices of a place with Cores= near this socket? */
bool gres_near(const struct node *n, const struct gres_place *p, uint32_t socket);
/* Is it to have no devices but those near its cores? */
bool gres_bound(const struct core *c, const struct job *j);

/* Adds to a load what these units keep from others.  Shards, or GPUs that have some, keep all of both: counts would not
 * stop another job from taking a shard of the very GPU that is needed. */
void gres_add_twins(const struct core *c, const struct node *n, const uint64_t *units, uint64_t *load);
/* So many units of t's type, of those that are not in use. */
void gres_take(const struct core *c, const struct node *n, uint32_t t, uint64_t want,
	       const struct gres_view *v, uint64_t *out);

/* ---- restricted.c ------------------------------------------------------ */

#define RESTRICTED_ALL UINT64_MAX       /* the job may have the cores of every GPU, whichever it gets */
/* The GPUs whose restricted cores the request may choose from.  counted: no more of them than it can get there. */
uint64_t restricted_open(const struct core *c, const struct requirements *r, const struct node *n,
			 const struct gres_view *v, bool counted);

/* ---- devices.c --------------------------------------------------------- */

/* Give the job devices for its request for t, of which it wants so many on the node;
 * what has no numbers is left.  cores: the job's, as in struct job_alloc.  Of what it wants for the
 * whole job only those near its cores.  Units given. */
uint64_t devices_take(const struct core *c, const struct requirements *r, uint32_t t, uint64_t want,
		      const struct gres_view *v, const struct bitset *cores, struct job_share *s);
/* So many more of the node, wherever they are. */
uint64_t devices_more(const struct core *c, const struct requirements *r, uint32_t t, uint64_t want,
		      const struct gres_view *v, const struct bitset *cores, struct job_share *s);
/* Number what of s->gres is only counted yet, and parts of devices.  False: they are not there. */
bool devices_number(const struct core *c, const struct requirements *r, const struct gres_view *v,
		  const struct bitset *cores, struct job_share *s);

#endif
