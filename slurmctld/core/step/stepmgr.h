/* SPDX-License-Identifier: Apache-2.0
 *
 * The step manager: one running job's steps outside the controller, on the
 * job's first node (SlurmctldParameters=enable_stepmgr, --stepmgr).  It is a
 * core that holds this job, its nodes and its partition, and nothing else, and
 * decides as the controller would.  Nothing of it is kept: it lives as long as
 * the job. */
#ifndef SLURMCTLD_CORE_STEPMGR_H
#define SLURMCTLD_CORE_STEPMGR_H

#include "slurmctld/core/state/state.h"

struct stepmgr_records;

/* Fill an empty core, whose configuration has the nodes of the records in
 * their order, with the job.  client: where the job's own srun or salloc can be
 * told (family 0: nobody).  E_FAIL: the records contradict each other. */
enum err stepmgr_load(struct core *c, const struct stepmgr_records *r,
		      const struct wire_addr *client, struct err_text *why);

/* One request, from slurmd, which has judged the sender. */
struct stepmgr_request {
	uint16_t type;
	const void *body;
	enum wire_version version;
	int64_t now;
	uint32_t uid;
	bool admin;                     /* root or SlurmUser */
	struct wire_addr peer;          /* where srun listens (port: in the body) */
};
/* Effects: one reply, and messages to nodes and clients, and log lines. */
void stepmgr_serve(struct core *c, const struct stepmgr_request *q, struct effects *out);
/* A node (of core->node) has not taken the REQUEST_LAUNCH_TASKS of an effect. */
void stepmgr_launch_failed(struct core *c, int64_t now, uint32_t step_id, uint32_t node, enum err rc, struct effects *out);
/* Time limits of steps: to be called at stepmgr_next_time, INT64_MAX never. */
void stepmgr_tick(struct core *c, int64_t now, struct effects *out);
int64_t stepmgr_next_time(const struct core *c);
/* Do the accounts know a step whose nodes have not yet reported its end? */
bool stepmgr_awaits_ends(const struct core *c);
/* No more reports will come: the steps that are left get their last records. */
void stepmgr_close(struct core *c, int64_t now, struct effects *out);
/* The job is suspended or runs again. */
void stepmgr_suspended(struct core *c, int64_t now, bool suspended, struct effects *out);
/* It has less memory on each node. */
void stepmgr_memory(struct core *c, int64_t now, uint64_t mb);

#endif
