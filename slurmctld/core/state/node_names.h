/* SPDX-License-Identifier: Apache-2.0
 *
 * Nodes as administrators name them: one by one, by the NodeSet lines of slurm.conf, or ALL. */
#ifndef SLURMCTLD_CORE_NODE_NAMES_H
#define SLURMCTLD_CORE_NODE_NAMES_H

#include "slurmctld/core/state/state.h"

struct strbuf;

bool node_names_is_set(const struct core *c, const char *name);
/* The names in order, in mem, each set's where the set stands.  sets: which of them are named, or
 * NULL.  A name that is neither a node nor a set is E_INVALID_NODE_NAME. */
enum err node_names_expand(const struct core *c, const char *text, struct arena *mem, char ***names,
			   uint32_t *count, struct strbuf *sets, struct err_text *why);
/* The same as a set of bits. */
enum err node_names_parse(const struct core *c, const char *text, struct bitset *out, struct strbuf *sets,
			  struct err_text *why);
/* Expands a host list to names of nodes, in mem; each item may be a node's name or its NodeHostname.
 * A NodeHostname that several nodes share is E_INVALID_NODE_NAME. */
enum err node_names_of_hosts(const struct core *c, const char *text, struct arena *mem, char ***names, uint32_t *count);

#endif
