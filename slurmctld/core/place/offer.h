/* SPDX-License-Identifier: Apache-2.0
 *
 * Between fit.c, choose.c, allot.c and offer.c: what each node would give to a request for gres. */
#ifndef SLURMCTLD_CORE_PLACE_OFFER_H
#define SLURMCTLD_CORE_PLACE_OFFER_H

#include "slurmctld/core/place/node_view.h"

/* One kind of gres that the request names, on one node. */
struct offer_gres {
	uint64_t units;                 /* that it may have there */
	uint64_t most;                  /* under limits that a placement may lift again; 0 none */
	uint64_t any;                   /* of the units, those near no socket or near all */
	uint64_t *near;                 /* those near each */
	uint64_t tasks;                 /* parts of devices: tasks that find theirs on one device */
	bool parts;
	bool of_one;                    /* parts that have to be of one device: those of several places do not add up */
	bool placed;                    /* they are devices, and not only a number */
	bool untold;                    /* ... or are taken for devices, though they have no numbers */
};

/* A node with RestrictedCoresPerGPU, as the request has found it. */
struct restricted {
	const struct node *node;
	const uint8_t *gpu_of;          /* gpu_cores() */
	const struct bitset *used;      /* cores that the request cannot have */
	uint64_t gpus[];                /* GPUs that the request could get, by kind */
};

struct offer {
	uint32_t cpus;                  /* 0: the node gives nothing */
	uint32_t tasks;                 /* that find their gres there; NO_VAL any number */
	uint32_t least;                 /* CPUs that come with the gres; 0 none */
	uint32_t close;                 /* GPUs near free cores: nodes with more are taken first */
	uint32_t gpus;
	bool plain;                     /* its gres are only counted, and for the node: they have no say in its CPUs */
	uint16_t fed;                   /* tasks that find their other gres there, such as a QPU each; 0: they ask for none */
	struct bitset *cores;           /* that it may have ... */
	uint16_t *sock;                 /* ... but no more than so many of each socket */
	uint32_t sockets;
	struct offer_gres *gres;        /* of each kind that is asked for */
	const struct restricted *restricted;    /* NULL: its cores do not depend on its GPUs */
};

/* The size of a node for a request: CPUs, times the GPUs of the offer where there is one.  Other gres break ties. */
static inline uint64_t offer_size(const struct offer *o, uint32_t cpus)
{
	return cpus && o ? (uint64_t)cpus * (o->gpus ? o->gpus : 1) << 16 | o->fed : (uint64_t)cpus << 16;
}

/* A request for gres as the choice of nodes sees it, and what each node gives to it. */
struct offers {
	uint32_t count;                 /* kinds that are asked for */
	uint32_t *type;                 /* of each its index in core->gres_type ... */
	struct gres_need *need;         /* ... and how many; of those for each task also their sum */
	uint32_t *cpus;                 /* CPUs that come with a unit; 0 none */
	bool feeds;                     /* its tasks ask for other gres than GPUs */
	bool by_user;                   /* ... because --cpus-per-gpu says so */
	uint32_t tasks_per_gpu;
	uint32_t node_cpus, job_cpus;   /* least with all units of a node, and of the job */
	struct offer **node;            /* by node, what it gives; NULL nothing */
	struct offer **now;             /* the same in the attempt that goes on, or succeeded */
	const uint64_t **gave;          /* units that a failed placement left, by node and kind; NULL: unknown */
	bool miscounted;                /* the current placement has called restricted_learn() */
	uint32_t lessons;               /* how many placements have failed by miscounting */
	bool chosen_near;               /* a choice of nodes has succeeded on its first try */
	bool skip_near;                 /* choices begin with the second try */
};

/* What has been taken of other nodes. */
struct offer_rest {
	const uint64_t *left;           /* units that the whole job still wants, by kind */
	uint32_t nodes;                 /* still to come, this one among them */
	bool first;                     /* the first try, which wants cores near the devices */
	uint32_t tasks;                 /* the node is to have no more; 0: as many as fit */
};

/* In scratch; NULL: it asks for none.  May raise r->cpt and set r->all_threads, for CPUs that come with GPUs. */
struct offers *offers_new(struct core *c, struct requirements *r);
/* What a node gives of so many free CPUs (cores_avail).  In scratch; NULL: nothing. */
struct offer *offer_new(struct core *c, const struct offers *of, const struct requirements *r,
			const struct node *n, const struct core_view *v, uint32_t cpus);
/* A copy of an offer, in scratch. */
struct offer *offer_copy(struct core *c, const struct offers *of, const struct offer *from);
/* Leave of o what the job can make use of on one node.  o->cpus is 0 when that is nothing. */
void offer_fit(const struct core *c, const struct offers *of, const struct requirements *r,
	       const struct node *n, const struct offer_rest *rest, struct offer *o);
/* The node is taken, with o->cpus.  Counts left and *tasks, which have no place yet, down.  False:
 * it would be of no use. */
bool offer_take(const struct offers *of, const struct requirements *r, struct offer *o,
		uint32_t later, uint64_t *left, uint64_t *tasks);
/* Cores of the node beyond what the offer says of each socket are not for the job.  CPUs left. */
uint32_t offer_settle(const struct requirements *r, const struct node *n, struct offer *o);

/* restricted.c: sets o->restricted, for a view that has gpu_of. */
void restricted_begin(struct core *c, const struct offers *of, const struct node *n, const struct core_view *v, struct offer *o);
/* Leaves the offer the restricted cores of `units` GPUs of a kind, of the wanted sockets first (NULL: all are).  Returns
 * how many cores it still has. */
uint32_t restricted_limit(const struct offers *of, struct offer *o, uint32_t kind, uint64_t units, const bool *wanted);
/* A choice of nodes has counted on the cores of more GPUs than it left to that node.  The next one counts on no more
 * than these units of each kind. */
void restricted_learn(const struct core *c, struct offers *of, uint32_t node, const uint64_t *units);
/* After a placement has failed: is another choice among the same nodes worth a try? */
bool restricted_again(struct offers *of);
/* Exchanges GPUs of a share for those whose restricted cores it has.  False: it has too few for that. */
bool restricted_devices(const struct core *c, const struct offers *of, const struct bitset *cores, struct job_share *s);

/* Units in v, which is per type, that a request for type t may count as its own. */
uint64_t gres_asked_sum(const struct core *c, uint32_t t, const uint64_t *v);
/* cores.c: CPUs that the request uses of each core. */
uint32_t core_cpus(const struct requirements *r, const struct node *n);
/* Cores that the request takes to have so many CPUs; whole sockets with CR_Socket. */
uint32_t cores_for_cpus(const struct requirements *r, const struct node *n, uint32_t cpus);
/* Cores for tasks that use so many CPUs, with the odd threads of tasks that may not share a core. */
uint32_t cores_of_tasks(const struct requirements *r, const struct node *n, uint32_t cpus);
/* CPUs that --mem-per-cpu counts when the request has so many for its tasks. */
uint32_t cpus_charged(const struct requirements *r, const struct node *n, uint32_t cpus);
/* The free cores of a node that the request may have, and how many of each socket. */
void cores_open(const struct requirements *r, const struct node *n, const struct core_view *v,
		struct bitset *cores, uint16_t *sock);
/* choose.c: choose from s->cand; NULL when it cannot be done.  In scratch. */
struct bitset *choose_among(struct core *c, struct requirements *r, enum fit_view view,
			    struct offers *of);
/* allot.c: fill in what the chosen nodes give. */
enum err place_on(struct core *c, struct requirements *r, enum fit_view view,
		  struct offers *of, const struct bitset *nodes, struct arena *mem,
		  struct placement *out);
/* How many of its node's cores a share has. */
uint32_t share_cores(const struct job_share *s, const struct bitset *cores);
/* kept.c: what each node of a placement that place_on() has just made must have free.  In mem. */
const struct share_kept *kept_for(const struct core *c, const struct requirements *r, const struct offers *of,
				  const struct placement *p, struct arena *mem);

#endif
