/* SPDX-License-Identifier: Apache-2.0
 *
 * The clock of the controller's host is set back by an hour while it works. */
#include "slurmctld/core/test/world.h"

static struct world w;

static void answer_pings(void)
{
	for (int k = 2; k <= 4; k++) {
		char n[8];

		snprintf(n, sizeof n, "c%d", k);
		node_answer(&w, n, REQUEST_PING, 0, E_OK, 0);
	}
}

static void nodes_are_watched(void)
{
	world_begin(&w, NULL);
	register_all(&w);
	tick(&w, 101);
	answer_pings();
	tick(&w, -3600);
	ok(find_effect(&w, EFF_NODES, REQUEST_PING) || core_next_time(w.c) <= w.now + 101, "nodes are asked soon");
	for (int i = 0; i < 5; i++) {
		tick_through(&w, 100);
		node_answer(&w, "c1", REQUEST_PING, 0, E_COMMUNICATIONS_CONNECTION_ERROR, 0);
		answer_pings();
	}
	ok((node_find(w.c, "c1")->state & NODE_STATE_BASE) == NODE_STATE_DOWN, "one that is gone is found out");
	ok((node_find(w.c, "c2")->state & NODE_STATE_BASE) == NODE_STATE_IDLE, "and the others are not");
}

/* A node whose clock is hours ahead takes every credential for an old one. */
static void jobs_are_kept(void)
{
	uint32_t id = submit(&w, desc(&w, true));

	sched(&w);
	ok(job_is_running(job_find(w.c, id)), "a job starts");
	node_answer(&w, w.c->node[job_find(w.c, id)->alloc->share[0].node]->name, REQUEST_BATCH_JOB_LAUNCH, id,
		    E_OK, E_D_CREDENTIAL_EXPIRED);
	ok(job_is_pending(job_find(w.c, id)), "and waits again when the node's clock is another");
}

/* One whose clock is minutes ahead answers each ping, and would have the job again and again. */
static void jobs_do_not_go_round(void)
{
	uint32_t id = submit(&w, desc(&w, true));
	const struct job *j = job_find(w.c, id);
	int runs = 0;

	for (; runs < 20 && j->priority; runs++) {
		tick(&w, 130);
		answer_pings();
		node_answer(&w, "c1", REQUEST_PING, 0, E_OK, 0);
		sched(&w);
		if (!job_is_running(j))
			continue;
		node_answer(&w, w.c->node[j->alloc->share[0].node]->name, REQUEST_BATCH_JOB_LAUNCH, id, E_OK,
			    E_D_CREDENTIAL_EXPIRED);
		clean(&w, id);
	}
	ok(job_is_pending(j) && j->reason == WAIT_MAX_REQUEUE, "a job that no node takes is held in the end: %d, %u",
	   runs, j->reason);
}

/* What is cleaned up is asked for again, though the end was an hour later. */
static void ends_are_told_again(void)
{
	uint32_t id = submit(&w, desc(&w, true));

	tick(&w, 130);
	sched(&w);
	batch_complete(&w, id, 0);
	ok(job_is_completing(job_find(w.c, id)), "a job is cleaned up");
	tick(&w, -3600);
	tick(&w, 121);
	ok(find_effect(&w, EFF_NODES, REQUEST_TERMINATE_JOB), "its node is told again");
	clean(&w, id);
}

static bool task_runs(uint32_t id, uint32_t task)
{
	const struct job *j = job_find_task(w.c, id, task);

	return j && job_is_running(j);
}

/* -a 1-4%1: the next task has the node of the one before, but does not wait for ever. */
static void throttle_and_nodes(void)
{
	struct job_desc_msg *d = desc(&w, true);
	uint32_t id, first;

	d->array_inx = "1-4%1";
	id = submit(&w, d);
	sched(&w);
	first = job_find_task(w.c, id, 1)->id;
	batch_complete(&w, first, 0);
	sched(&w);
	ok(!task_runs(id, 2), "while a node is cleaned the next task waits");
	tick(&w, 11);
	sched(&w);
	ok(job_is_completing(job_find(w.c, first)) && task_runs(id, 2), "a node that takes long holds nobody up");
	clean(&w, first);
	sched(&w);
	ok(job_find(w.c, id)->ties->tasks_running == 1 && !task_runs(id, 3), "and one task runs at a time");
	batch_complete(&w, job_find_task(w.c, id, 2)->id, 0);
	world_restart(&w);
	register_all(&w);
	sched(&w);
	ok(job_find(w.c, id)->ties->tasks_running == 1 && task_runs(id, 3), "after a restart, too");
}

int main(void)
{
	nodes_are_watched();
	jobs_are_kept();
	world_end(&w);
	world_begin(&w, NULL);
	register_all(&w);
	jobs_do_not_go_round();
	ends_are_told_again();
	throttle_and_nodes();
	world_end(&w);
	return tap_done();
}
