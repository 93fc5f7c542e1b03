/* SPDX-License-Identifier: Apache-2.0
 *
 * What srun and salloc are told about a job that does not start at once. */
#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/sched/gate.h"
#include "slurmctld/core/state/resv.h"
#include "slurmctld/core/submit/submit_i.h"

/* Nodes that it names are only kept for a job ahead of it.  Its reason reads the same where a reservation has them. */
static bool waits_for_turn(struct core *c, const struct job *j)
{
	return streq(job_str(j, JS_STATE_DESC), NODES_KEPT_TEXT) && !sched_lacks_nodes(c, j);
}

/* Does a job with the reason "Resources" wait because too few nodes are up, and not because others use them? */
static bool waits_for_repair(struct core *c, const struct job *j)
{
	return job_str(j, JS_STATE_DESC) && sched_lacks_nodes(c, j);
}

/* Does a reservation take all the nodes that the job could have? */
static bool waits_for_maintenance(const struct job *j)
{
	return streq(job_str(j, JS_STATE_DESC), NODES_MAINTAINED_TEXT);
}

/* The job may not start yet.  If it might, would it wait for nodes that are down or reserved for others? */
static bool would_lack_nodes(struct core *c, const struct job *j)
{
	struct err_text desc = { "" };
	struct job probe = *j;
	struct placement p;
	uint32_t reason;
	bool waits;

	probe.wait = NULL;      /* this look does not begin the job's wait for --switches */
	waits = sched_place(c, &probe, &c->scratch, &p, &reason, &desc) != E_OK;
	arena_reset(&c->scratch);
	return waits && (reason == WAIT_NODE_NOT_AVAIL || reason == WAIT_RESOURCES) && !streq(desc.text, NODES_MAINTAINED_TEXT) &&
		sched_lacks_nodes(c, j);
}

/* Has the job one partition, which does not take its number of nodes?  If it is not `eligible`, also: or its user? */
static bool part_is_shut(const struct core *c, const struct job *j, bool eligible)
{
	uint32_t wait = strchr(job_str(j, JS_PARTITION), ',') ? 0 : part_refuses(c, j, j->part);

	return wait == WAIT_PART_NODE_LIMIT || (!eligible && (wait == WAIT_PART_CONFIG || wait == WAIT_ACCOUNT || wait == WAIT_QOS));
}

/* The code for a job that has found nodes, but in no one block, ring or torus; or `otherwise`. */
static enum err network_code(const struct job *j, enum wire_version client, enum err otherwise)
{
	static const enum err codes[] = { E_TOPO_NO_FIT, E_TOPO_SEGMENT_NO_FIT };

	for (size_t i = 0; i < sizeof(codes) / sizeof(*codes) && wire_version_in(client, SINCE(26_05)); i++)
		if (streq(job_str(j, JS_STATE_DESC), err_str(codes[i])))
			return codes[i];
	return otherwise;
}

enum err alloc_waiting_code(struct core *c, const struct job *j, enum wire_version client, enum err later)
{
	bool early = resv_is_to_come_in(c, j, j->part);

	if (j->alloc)
		return E_OK;
	if (part_is_shut(c, j, j->priority && !early && j->reason != WAIT_TIME && j->reason != WAIT_DEPENDENCY))
		return E_REQUESTED_PART_CONFIG_UNAVAILABLE;
	if (!j->priority)
		return E_JOB_HELD;
	if (early)
		return assoc_may_try(c, j, j->part) ? E_OK : E_RESERVATION_NOT_USABLE;
	switch (j->reason) {
	case WAIT_TIME:
	case WAIT_DEPENDENCY:
		return !later && would_lack_nodes(c, j) ? E_NODE_NOT_AVAIL : later;
	case WAIT_CONSTRAINTS:
		return E_REQUESTED_NODE_CONFIG_UNAVAILABLE;
	case WAIT_NODE_NOT_AVAIL:
		return waits_for_maintenance(j) || waits_for_turn(c, j) ? later : E_NODE_NOT_AVAIL;
	case WAIT_RESOURCES:
		return waits_for_repair(c, j) ? E_NODE_NOT_AVAIL : network_code(j, client, later);
	case WAIT_PART_DOWN:
	case WAIT_PART_INACTIVE:
		return E_PARTITION_DOWN;
	case WAIT_ACCOUNT:
	case WAIT_QOS:
		return E_REQUESTED_PART_CONFIG_UNAVAILABLE;
	case WAIT_PART_TIME_LIMIT:
	case WAIT_PN_MEM_LIMIT:
		return submit_kept_out(c, j, j->part) ? E_REQUESTED_PART_CONFIG_UNAVAILABLE : E_OK;
	case WAIT_LICENSES:     /* the number meant something else before */
		return wire_version_in(client, SINCE(23_02)) ? E_LICENSES_UNAVAILABLE : E_OK;
	}
	return later;
}

/* Does it wait for its turn?  To Slurm also a job does whose partition keeps it out. */
static bool is_in_line(const struct job *k)
{
	return k->state == JOB_PENDING && (k->reason == WAIT_RESOURCES || k->reason == WAIT_PRIORITY || k->reason == WAIT_LICENSES ||
					   k->reason == WAIT_PART_CONFIG || k->reason == WAIT_ACCOUNT || k->reason == WAIT_QOS);
}

static bool is_behind_others(const struct core *c, const struct job *j)
{
	struct part *part[JOB_PARTS_MAX];
	struct bitset *near = bitset_new(c->part_count);        /* partitions that share a node with one of its own */
	uint32_t tier = submit_last_part(c, j)->priority_tier;
	bool behind = false;

	for (uint32_t i = job_parts(c, j, part, JOB_PARTS_MAX); i-- > 0; )
		for (uint32_t p = 0; p < c->part_count; p++)
			if (!c->part[p]->deleted && bitset_overlap(c->part[p]->nodes, part[i]->nodes))
				bitset_set(near, p);
	for (const struct job *k = c->job_first; k && !behind; k = k->next) {
		bool ahead = false, meets = false;

		if (k == j || !is_in_line(k) || !streq(job_str(k, JS_RESERVATION), job_str(j, JS_RESERVATION)))
			continue;
		for (uint32_t i = job_parts(c, k, part, JOB_PARTS_MAX); i-- > 0; ) {
			ahead |= part[i]->priority_tier > tier || (part[i]->priority_tier == tier && k->priority >= j->priority);
			meets |= bitset_test(near, part[i]->index);
		}
		behind = ahead && meets;
	}
	bitset_free(near);
	return behind;
}

/* What is not eligible "depends", on whatever it is. */
enum err alloc_not_now_code(struct core *c, const struct job *j, enum wire_version client, enum err later)
{
	if (j->bitflags & JOB_DEPENDENT || !j->priority || j->rare->begin_time > c->now || j->reason == WAIT_RESERVATION)
		return E_DEPENDENCY;
	if (j->reason == WAIT_PRIORITY || is_behind_others(c, j))
		return E_NOT_TOP_PRIORITY;
	switch (j->reason) {
	case WAIT_PART_DOWN:
		return E_PARTITION_DOWN;
	case WAIT_PART_NODE_LIMIT:
	case WAIT_PART_CONFIG:
		return E_REQUESTED_PART_CONFIG_UNAVAILABLE;
	case WAIT_PART_TIME_LIMIT:
	case WAIT_PN_MEM_LIMIT:
	case WAIT_ACCOUNT:
	case WAIT_QOS:
		return assoc_may_try(c, j, j->part) ? E_ACCOUNTING_POLICY : E_REQUESTED_PART_CONFIG_UNAVAILABLE;
	case WAIT_NODE_NOT_AVAIL:
		if (waits_for_maintenance(j))
			return E_RESERVATION_BUSY;
		return waits_for_turn(c, j) ? E_NOT_TOP_PRIORITY : E_NODE_NOT_AVAIL;
	case WAIT_CONSTRAINTS:
		return E_REQUESTED_NODE_CONFIG_UNAVAILABLE;
	case WAIT_LICENSES:
		return wire_version_in(client, SINCE(23_02)) ? E_LICENSES_UNAVAILABLE : E_NODES_BUSY;
	case WAIT_RESOURCES:
		return waits_for_repair(c, j) ? E_NODE_NOT_AVAIL : network_code(j, client, E_NODES_BUSY);
	case WAIT_MPI_PORTS_BUSY:
		return E_PORTS_BUSY;
	case WAIT_MAX_POWERED_NODES:
		return E_MAX_POWERED_NODES;
	}
	if (assoc_is_limit(j->reason))
		return E_ACCOUNTING_POLICY;
	return later ? later : E_CAN_NOT_START_IMMEDIATELY;
}
