/* SPDX-License-Identifier: Apache-2.0
 *
 * Reservations that begin, repeat and end, and whose nodes follow what becomes of
 * the cluster.  The record and who may use it: state/resv.h. */
#ifndef SLURMCTLD_CORE_RESV_RESERVATIONS_H
#define SLURMCTLD_CORE_RESV_RESERVATIONS_H

#include "slurmctld/core/job/jobs.h"
#include "slurmctld/core/state/resv.h"

/* When resv_run is due; NEVER. */
int64_t resv_due(const struct core *c);
/* Begin, repeat and end what is due. */
void resv_run(struct core *c, struct effects *out);
/* It is over or deleted: its jobs go without it, and its row is deleted. */
void resv_remove(struct core *c, struct resv *r);
/* The next time of a repeating one, which has another id. */
void resv_advance(struct core *c, struct resv *r);
/* The offset of local time has changed, or is known for the first time. */
void resv_follow_clock(struct core *c);
/* Other nodes for those that are down or, with REPLACE, in use. */
void resv_replace_all(struct core *c, struct effects *out);
/* Node flags RES and MAINT as they should be now. */
void resv_mark_nodes(struct core *c);
/* After loading, and when the nodes changed. */
void resv_settle(struct core *c);
/* Those of all nodes, or all of a partition, have what there is now. */
void resv_follow_nodes(struct core *c);
/* Members of groups are looked up again: EFF_GROUPS each. */
void resv_ask_groups(const struct core *c, struct effects *out);
/* Tell the accounting service that the reservation is new or was changed. */
void resv_record(struct core *c, struct resv *r);
/* At a start: the service is taken to know them as they are. */
void resv_records_settle(struct core *c);
/* Tell the service that the reservation, or this time of a repeating one, is over. */
void resv_record_end(struct core *c, struct resv *r);

core_rpc rpc_create_resv, rpc_update_resv, rpc_delete_resv;

#endif
