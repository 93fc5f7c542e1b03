/* SPDX-License-Identifier: Apache-2.0
 *
 * The core's records as messages show them.  Everything that is not in the
 * record itself goes to mem. */
#ifndef SLURMCTLD_RPC_FILL_H
#define SLURMCTLD_RPC_FILL_H

#include "slurmctld/core/job/show.h"
#include "slurmctld/ctld.h"

struct job_info_members;
struct node_info_members;
struct partition_info_members;
struct reserve_info_members;
struct stats_response_msg;

int64_t fill_job(const struct core *c, const struct job *j, uint16_t show_flags,
		 struct job_info_members *m, struct arena *mem);
/* Clients before 23.11 write "gres:gpu:2" where later ones read "gres/gpu:2".  NULL ends the texts. */
void fill_gres_spelling(const char **const *texts, enum wire_version client, struct arena *mem);
void fill_node(const struct core *c, const struct node *n, uint16_t show_flags,
	       enum wire_version v, struct node_info_members *m, struct arena *mem);
void fill_part(const struct core *c, const struct part *p,
	       struct partition_info_members *m, struct arena *mem);
/* "0-1,3": numbers of devices. */
const char *fill_devices(struct arena *mem, uint64_t devs);
/* Reservation v as r may see it; strings in the memory of r. */
void fill_resv(struct ctld *c, struct request *r, const struct resv *v,
	       struct reserve_info_members *m);
/* Arrays borrow from c->stats. */
void fill_stats(struct ctld *c, struct stats_response_msg *m, struct arena *mem);
bool part_visible(const struct part *p, uint32_t uid, uint32_t gid);
/* Is the node in partitions, and in none that the user sees? */
bool node_hidden(const struct core *c, const struct node *n, uint32_t uid, uint32_t gid);

#endif
