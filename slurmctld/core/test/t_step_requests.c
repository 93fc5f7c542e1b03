/* SPDX-License-Identifier: Apache-2.0
 *
 * Which job and which nodes a request about a step means: tasks of arrays, components, lists of --distribution=arbitrary. */
#include <signal.h>

#include "slurmctld/core/test/world.h"
#include "wire/proto/alloc.h"

static struct world w;

static void begin(void)
{
	world_begin(&w, NULL);
	register_all(&w);
}

/* NULL: it was refused. */
static const struct job_step_create_response_msg *create(const struct job_step_create_request_msg *m)
{
	rpc_as(&w, w.uid, REQUEST_JOB_STEP_CREATE, m);
	return reply(&w, RESPONSE_JOB_STEP_CREATE);
}

/* The job that gets a step which names this number and task; 0: none. */
static uint32_t job_of_step(uint32_t id, uint32_t task)
{
	struct job_step_create_request_msg *m = step_desc(&w, id);
	const struct job_step_create_response_msg *r;

	m->array_task_id = task;
	m->flags = SSF_OVERLAP_FORCE;
	r = create(m);
	return r ? r->step_id.job_id : 0;
}

static void test_array_task(void)
{
	begin();

	struct job_desc_msg *d = desc(&w, true);

	d->array_inx = "1-2";

	uint32_t array = submit(&w, d);

	sched(&w);

	uint32_t first = job_find_task(w.c, array, 1)->id;

	ok(first != array && job_of_step(array, 1) == first, "a task by the number of its array");
	ok(job_of_step(first, 1) == first, "and by its own, as srun names it for a step of several components");
	ok(!job_of_step(first, 2), "but not by that of another task");
	world_end(&w);
}

int main(void)
{
	test_array_task();
	return tap_done();
}
