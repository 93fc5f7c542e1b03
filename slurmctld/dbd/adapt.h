/* SPDX-License-Identifier: Apache-2.0
 *
 * Records of the journal as the accounting service wants them: with its own numbers for resources
 * and nodes, and in the way of its release.  Belongs to the thread that talks to the service. */
#ifndef SLURMCTLD_DBD_ADAPT_H
#define SLURMCTLD_DBD_ADAPT_H

#include "wire/types.h"

struct bitset;
struct core;
struct slurmdb_job_rec;
struct slurmdb_tres_rec;

struct dbd_node_place {
	const char *name;
	uint32_t place;                 /* in the cluster's host list, as the service has it */
};

/* A job that the service numbered itself, before it was upgraded. */
struct dbd_old_job {
	uint32_t job_id;
	int64_t submit;
	uint64_t db_index;
};

/* What the service calls things.  Zero-initialised: nothing is known yet. */
struct dbd_names {
	struct arena tres_mem, node_mem;
	struct slurmdb_tres_rec *tres;
	uint32_t tres_count;
	struct dbd_node_place *node;    /* by name */
	uint32_t node_count;
	struct dbd_old_job *old;        /* by id and time of submission */
	uint32_t old_count;
};

/* Resources as the service lists them; copied. */
void dbd_names_tres(struct dbd_names *n, const struct slurmdb_tres_rec *list, uint32_t count);
/* The service's number of "gres/gpu"; 0: it has none. */
uint32_t dbd_names_tres_id(const struct dbd_names *n, const char *name, size_t len);
/* The cluster's nodes, in the text that the service was told. */
void dbd_names_nodes(struct dbd_names *n, const char *hostlist);
/* Returns the list of nodes that the service is told of, and sets the bits of those whose resources count. */
const char *dbd_cluster_nodes(const struct core *c, struct bitset *set, struct arena *mem);
/* Does a service of this release number jobs itself? */
bool dbd_numbers_jobs(enum wire_version v);
/* Keeps those of the service's jobs that have such a number. */
void dbd_names_jobs(struct dbd_names *n, const struct slurmdb_job_rec *list, uint32_t count);
void dbd_names_fini(struct dbd_names *n);

/* "1=4,gres/gpu=2" becomes "1=4,1001=2", in mem; what the service does not count is left out. */
const char *dbd_adapt_tres(const struct dbd_names *n, const char *text, struct arena *mem);
/* The other way: "1=4,1001=2" becomes "1=4,gres/gpu=2".  The fixed ones stay numbers; so does what
 * the service did not list. */
const char *dbd_tres_by_name(const struct dbd_names *n, const char *text, struct arena *mem);
/* Change a decoded record for a service that speaks v.  Strings are put into mem. */
void dbd_adapt(const struct dbd_names *n, uint16_t type, void *body, enum wire_version v,
	       struct arena *mem);

#endif
