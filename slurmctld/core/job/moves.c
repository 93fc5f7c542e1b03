/* SPDX-License-Identifier: Apache-2.0
 *
 * The one place where a job's state changes.
 *
 *                        +------------------------------------------+
 *                        |                requeue                   |
 *                        v                                          |
 *   (submit) ------> PENDING ------> RUNNING <------> SUSPENDED     |
 *                        |              |                 |         |
 *                        |              +--------+--------+         |
 *                        v                       v                  |
 *                 CANCELLED, FAILED,     COMPLETED, CANCELLED,      |
 *                 DEADLINE, NODE_FAIL    FAILED, TIMEOUT, NODE_FAIL,|
 *                        |               PREEMPTED, BOOT_FAIL,      |
 *                        |               DEADLINE, OUT_OF_MEMORY ---+
 *                        |                       | + COMPLETING until
 *                        v                       v   the nodes are clean
 *                     (purged after MinJobAge) <-+
 *
 * A requeued job is PENDING + COMPLETING until its nodes are clean, then
 * plain PENDING, and only then the scheduler sees it. */
#include <assert.h>

#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/job/jobs.h"
#include "slurmctld/core/place/place.h"
#include "slurmctld/core/state/license.h"
#include "slurmctld/core/state/record.h"
#include "slurmctld/core/state/resv.h"

#define TO(s) (1u << JOB_##s)
#define ENDS (TO(COMPLETE) | TO(CANCELLED) | TO(FAILED) | TO(TIMEOUT) | TO(NODE_FAIL) | \
	      TO(PREEMPTED) | TO(BOOT_FAIL) | TO(DEADLINE) | TO(OOM))
static const uint32_t job_moves[JOB_STATE_END] = {
	[JOB_PENDING] = TO(PENDING) | TO(RUNNING) | ENDS,
	[JOB_RUNNING] = TO(RUNNING) | TO(SUSPENDED) | TO(PENDING) | ENDS,
	[JOB_SUSPENDED] = TO(SUSPENDED) | TO(RUNNING) | TO(PENDING) | ENDS,
	[JOB_COMPLETE] = TO(COMPLETE) | TO(PENDING),
	[JOB_CANCELLED] = TO(CANCELLED) | TO(PENDING),
	[JOB_FAILED] = TO(FAILED) | TO(PENDING),
	[JOB_TIMEOUT] = TO(TIMEOUT) | TO(PENDING),
	[JOB_NODE_FAIL] = TO(NODE_FAIL) | TO(PENDING),
	[JOB_PREEMPTED] = TO(PREEMPTED) | TO(PENDING),
	[JOB_BOOT_FAIL] = TO(BOOT_FAIL) | TO(PENDING),
	[JOB_DEADLINE] = TO(DEADLINE) | TO(PENDING),
	[JOB_OOM] = TO(OOM) | TO(PENDING),
};

void job_part_take(struct job *j)
{
	const char *names = job_str(j, JS_PARTITION);

	if (names && strchr(names, ','))
		job_str_set(j, JS_PARTITIONS, names);
	job_str_set(j, JS_PARTITION, j->part->name);
}

void job_move(struct core *c, struct job *j, uint32_t new_state)
{
	uint32_t from = job_base(j), to = new_state & JOB_STATE_BASE;
	bool cleaning = job_is_completing(j), had_licenses = licenses_are_out(j);

	if (to != JOB_RUNNING)          /* suspending it stops it anyway, and it goes on as a whole */
		new_state &= ~(uint32_t)JOB_STOPPED;
	if (new_state == j->state)
		return;
	assert(to < JOB_STATE_END && job_moves[from] & 1u << to);
	/* What still cleans up cannot run, and only what ran has to clean up. */
	assert(!(cleaning && to == JOB_RUNNING));
	assert(!(new_state & JOB_COMPLETING) || (j->alloc && to != JOB_RUNNING));
	j->state = new_state;
	if (to != JOB_SUSPENDED)
		j->bitflags &= ~JOB_STOPPED_FOR_GOOD;
	if (to == JOB_PENDING && job_str(j, JS_PARTITIONS)) {
		job_str_set(j, JS_PARTITION, job_str(j, JS_PARTITIONS));
		job_str_set(j, JS_PARTITIONS, NULL);
	}
	if (from == JOB_PENDING && to == JOB_RUNNING)
		licenses_started(c, j);
	else
		c->license_turn += from != to || cleaning != job_is_completing(j);
	if (had_licenses && !licenses_are_out(j))
		licenses_holder_gone(c, j);
	if (c->placer && (from == JOB_SUSPENDED) != (to == JOB_SUSPENDED))      /* a step manager has none */
		c->placer->stopped_valid = false;
	if (from != to && job_is_finished(j))
		resv_job_over(c, j);
	job_queue_follow(c, j);
	job_dirty(c, j);
	/* Room, or a dependency, may have come free. */
	if (job_is_finished(j) || (cleaning && !job_is_completing(j)))
		c->wants_sched = true;
	record_job_moved(c, j, from);
	assoc_job_follow(c, j);
}
