/* SPDX-License-Identifier: Apache-2.0
 *
 * Jobs that became impossible after they were submitted: no node will do, or the partition would
 * not have them. */
#include "slurmctld/core/test/world.h"
#include "wire/proto/part.h"

static struct world W;

static struct job_desc_msg *change(uint32_t id)
{
	struct job_desc_msg *d = desc(&W, false);

	d->min_nodes = d->min_cpus = d->num_tasks = d->time_limit = d->nice = NO_VAL;
	d->cpus_per_task = d->reboot = d->immediate = NO_VAL16;
	d->name = d->work_dir = d->std_out = d->alloc_node = NULL;
	d->step_id.job_id = id;
	return d;
}

static int release(uint32_t uid, uint32_t id)
{
	struct job_desc_msg *d = change(id);
	int rc;

	d->priority = INFINITE;
	rpc_as(&W, uid, REQUEST_UPDATE_JOB, d);
	rc = reply_rc(&W);
	sched(&W);
	return rc;
}

static void no_node(void)
{
	struct job_desc_msg *d;
	const struct job *j;
	uint32_t id, behind;

	world_begin(&W, NULL);
	register_all(&W);
	d = desc(&W, true);
	d->pn_min_memory = 50000;
	d->priority = 0;
	id = submit(&W, d);
	j = job_find(W.c, id);
	ok(id && release(1000, id) == 0 && j->reason == FAIL_BAD_CONSTRAINTS && !j->priority,
	   "a job for which there is no node is held when it is its turn");
	behind = submit(&W, desc(&W, true));
	sched(&W);
	ok(job_is_running(job_find(W.c, behind)), "nobody waits behind it");
	ok(release(1000, id) == E_ACCESS_DENIED && j->reason == FAIL_BAD_CONSTRAINTS, "its owner cannot release it");
	ok(release(0, id) == 0 && !j->priority, "an administrator can, until it is its turn again");
	d = change(id);
	d->pn_min_memory = 500;
	rpc_as(&W, 1000, REQUEST_UPDATE_JOB, d);
	sched(&W);
	ok(job_is_running(j), "its owner mends it, and it runs");

	d = desc(&W, true);
	d->partition = "normal,quantum";
	d->pn_min_memory = 50000;
	d->priority = 0;
	id = submit(&W, d);
	ok(release(1000, id) == 0 && job_find(W.c, id)->priority &&
	   job_find(W.c, id)->reason == FAIL_BAD_CONSTRAINTS, "in one of several partitions: it stays in the queue");
	world_end(&W);
}

static int comment(uint32_t id)
{
	struct job_desc_msg *d = change(id);

	d->comment = "x";
	rpc_as(&W, 1000, REQUEST_UPDATE_JOB, d);
	return reply_rc(&W);
}

static void inactive(void)
{
	uint32_t id;

	world_begin(&W, NULL);
	register_all(&W);
	id = submit(&W, desc(&W, true));
	sched(&W);
	part_find(W.c, "normal")->state_up = PARTITION_INACTIVE;
	ok(comment(id) == E_REQUESTED_PART_CONFIG_UNAVAILABLE && streq(job_str(job_find(W.c, id), JS_COMMENT), "x") &&
	   job_find(W.c, id)->reason == WAIT_PART_INACTIVE, "an update is done, and says that the partition is inactive");
	part_find(W.c, "normal")->state_up = PARTITION_UP;
	ok(comment(id) == 0 && !job_find(W.c, id)->reason, "until it is not");
	world_end(&W);
}

int main(void)
{
	no_node();
	inactive();
	return tap_done();
}
