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

/* The nodes of a step with this list in a job on c[1-3]; NULL: it was refused. */
static const char *arbitrary(const char *list, uint32_t tasks, uint32_t min_nodes, uint32_t max_nodes, uint32_t flags)
{
	static char nodes[32];

	begin();

	struct job_desc_msg *d = desc(&w, true);

	d->min_nodes = d->max_nodes = 3;
	d->min_cpus = d->num_tasks = 12;

	struct job_step_create_request_msg *m = step_desc(&w, submit(&w, d));

	sched(&w);
	m->task_dist = DIST_ARBITRARY;
	m->node_list = list;
	m->cpu_count = m->num_tasks = tasks;
	m->min_nodes = min_nodes;
	m->max_nodes = max_nodes;
	m->flags = flags;

	const struct job_step_create_response_msg *r = create(m);
	bool made = r;

	if (made)
		snprintf(nodes, sizeof nodes, "%s", r->step_layout.node_list);
	world_end(&w);
	return made ? nodes : NULL;
}

static void test_arbitrary(void)
{
	ok(streq(arbitrary("c3,c2,c3", 3, 1, 3, 0), "c[2-3]"), "a list says which nodes a step has");
	ok(streq(arbitrary("c3,c2,c3", 3, 3, 3, 0), "c[2-3]"), "also if it asks for more");
	ok(streq(arbitrary("c3,c2,c3", 3, INFINITE, NO_VAL, 0), "c[2-3]"), "or for all");
	ok(!arbitrary("c3,c4,c3", 3, INFINITE, NO_VAL, 0), "a node of the list has to be the job's");
	ok(!arbitrary("c[1-3]", 3, 1, 2, 0), "it may not have more nodes than the step allows");
	ok(!arbitrary("c1,c1,c1,c1,c1", 5, 1, 3, 0), "tasks that do not fit get no other node");
	ok(streq(arbitrary("c1,c1,c1,c1,c1", 5, 1, 3, SSF_OVERCOMMIT), "c1"), "but may overcommit theirs");
	ok(!arbitrary("feature{a}", 1, 1, 3, 0), "a list has names, no functions");
	ok(!arbitrary(",", 1, 1, 3, 0), "and at least one");
	ok(!arbitrary(",", 1, 1, 3, SSF_EXT_LAUNCHER), "for an external launcher, too");
}

/* Bit 0: the nodes of the leader are told, bit 1: those of the other component. */
static unsigned signalled(uint32_t leader, uint32_t id, uint32_t step_id, uint16_t signal)
{
	struct job_step_kill_msg m;
	unsigned told = 0;

	wire_init(&job_step_kill_msg_desc, &m);
	m.step_id = (struct step_id_members){ .job_id = id, .step_id = step_id, .step_het_comp = NO_VAL };
	m.signal = signal;
	rpc_as(&w, w.uid, REQUEST_CANCEL_JOB_STEP, &m);
	for (const struct effect *e = w.out.v; e < w.out.v + w.out.count; e++)
		if (e->type == REQUEST_SIGNAL_TASKS || e->type == REQUEST_TERMINATE_TASKS)
			told |= 1u << (e->job_id - leader);
	return told;
}

static void test_components(void)
{
	begin();

	struct job_desc_msg part[2];

	part[0] = *desc(&w, true);
	part[1] = *desc(&w, false);
	part[1].partition = "quantum";
	rpc_as(&w, w.uid, REQUEST_SUBMIT_BATCH_HET_JOB, &(struct job_desc_list_msg){ .cnt = 2, .tmp_msg = part });

	uint32_t id = ((const struct submit_response_msg *)reply(&w, RESPONSE_SUBMIT_BATCH_JOB))->step_id.job_id;

	sched(&w);
	for (uint32_t k = 0; k < 3; k++) {      /* step 0 in both, step 1 in the second */
		struct job_step_create_request_msg *m = step_desc(&w, id + (k > 0));

		m->step_id.step_id = k / 2;
		m->flags = SSF_OVERLAP_FORCE;
		ok(create(m), "step %u.%u", m->step_id.job_id, k / 2);
	}
	ok(signalled(id, id, 0, SIGUSR1) == 1, "a signal is for the component that is named");
	ok(signalled(id, id, 0, SIG_TERM_KILL) == 3, "MPI_Abort ends the step in all");
	ok(signalled(id, id + 1, 0, SIGKILL) == 2, "scancel of a component ends it there");
	ok(signalled(id, id, 0, SIGKILL) == 3, "and of the leader in all");
	ok(signalled(id, id, 1, SIGKILL) == 2 && !reply_rc(&w), "the leader need not have the step");
	ok(!signalled(id, id, 2, SIGKILL) && reply_rc(&w) == E_INVALID_JOB_ID, "but one component has to");
	ok(state_of(&w, id) == JOB_RUNNING && state_of(&w, id + 1) == JOB_RUNNING, "the job goes on");
	world_end(&w);
}

int main(void)
{
	test_array_task();
	test_arbitrary();
	test_components();
	return tap_done();
}
