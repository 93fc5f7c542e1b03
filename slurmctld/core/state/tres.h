/* SPDX-License-Identifier: Apache-2.0
 *
 * Trackable resources (TRES): what AccountingStorageTRES names, counted in vectors of c->tres_count
 * numbers.  The first eight are the same in every cluster and have fixed numbers in the accounting
 * database; the others (gres/gpu, license/x) are known there by their names. */
#ifndef SLURMCTLD_CORE_TRES_H
#define SLURMCTLD_CORE_TRES_H

#include <stddef.h>
#include <stdint.h>

#include "wire/base/bitset.h"
#include "wire/base/mem.h"

struct core;
struct node;
struct part;
struct strbuf;

enum tres {
	TRES_CPU, TRES_MEM, TRES_ENERGY, TRES_NODE, TRES_BILLING, TRES_DISK, TRES_VMEM, TRES_PAGES,
	TRES_FIXED
};

/* What nodes call the use of GPUs, and their traffic.  The database has numbers of its own for these, which only the
 * thread that talks to it knows; they never get as high. */
enum tres_node_id { TRES_GPU_MEM_ID = 2147480001, TRES_GPU_UTIL_ID, TRES_LUSTRE_ID, TRES_OFED_ID, TRES_SYSFS_ID };
/* "gres/gpumem" and so on; NULL for other numbers. */
const char *tres_node_name(uint32_t id);
/* The number by which step managers call a gres that is counted: made of its name, so that it outlasts edits of slurm.conf.
 * 0: this kind has none. */
uint32_t tres_gres_number(const struct core *c, uint32_t tres);
/* A copy of list in mem, with names in place of those numbers.  Gres that are no longer counted are left out. */
const char *tres_gres_named(const struct core *c, const char *list, struct arena *mem);

/* (Re)build c->tres, the names in order, from the configuration. */
void tres_build(struct core *c);
void tres_free(struct core *c);
/* Index of a kind by its name ("cpu", "gres/gpu") or, for the fixed ones, its number in the
 * database ("1"); NO_VAL: it is not counted here. */
uint32_t tres_find(const struct core *c, const char *name, size_t len);

/* A list as "cpu=4,mem=1500M,gres/gpu=2" or "1=4,2=1500" into v, of c->tres_count numbers.  Kinds
 * that the list does not name get dflt; those that are not counted here are left out. */
void tres_parse(const struct core *c, const char *text, uint64_t dflt, uint64_t *v);
/* "1=4,2=2000,4=1,5=4,gres/gpu=2" in mem, without what is 0 (zeros: with): numbers that are not fixed stay
 * names, which the thread that talks to the database replaces. */
const char *tres_numbers(const struct core *c, const uint64_t *v, bool zeros, struct arena *mem);
/* "cpu=4,mem=1.50G,billing=4,gres/gpu=2" in mem, as clients show what v counts; NULL: nothing. */
const char *tres_show(const struct core *c, const uint64_t *v, struct arena *mem);
/* The same of one kind that is counted in megabytes, "mem=1500M". */
void tres_megabytes(struct strbuf *b, const char *name, uint64_t mb);
/* Memory is, and so are burst buffers. */
bool tres_is_megabytes(const struct core *c, uint32_t tres);
/* What a node has, or what jobs have of it, into v.  It bills what the dearest of its partitions
 * would take for all of it. */
void tres_of_node(const struct core *c, const struct node *n, bool used, uint64_t *v);
/* What the nodes in set have together, and the cluster's licenses; p, whose nodes these may be,
 * has its own price. */
void tres_of_nodes(const struct core *c, const struct bitset *set, const struct part *p, uint64_t *v);
/* Where "gpu" or "gpu:a100" is counted; NO_VAL: nowhere. */
uint32_t tres_of_gres(const struct core *c, const char *gres);
/* The same for burst buffers. */
uint32_t tres_of_buffers(const struct core *c);
/* Units of a gres type (index in core->gres_type) into v, for it and for its bare name. */
void tres_add_gres(const struct core *c, uint32_t type, uint64_t units, uint64_t *v);
/* The weight of one unit of a resource in a list such as "cpu=1,mem=0.25G".  Of two the last counts. */
double tres_weight(const struct core *c, const char *list, uint32_t tres);
/* What v costs under TRESBillingWeights of a partition; its CPUs where there are no weights. */
double tres_cost(const struct core *c, const struct part *p, const uint64_t *v);
/* That as the resource "billing" has it, rounded down. */
uint64_t tres_billing(const struct core *c, const struct part *p, const uint64_t *v);
/* The same of a list as text. */
uint64_t tres_billing_of(struct core *c, const struct part *p, const char *text);

#endif
