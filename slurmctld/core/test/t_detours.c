/* SPDX-License-Identifier: Apache-2.0
 *
 * A job gets the same after a detour that leaves its request as it was: a requeue, a restart, another partition.
 * Requests and partitions are drawn at random.
 *
 *   t_detours [SEED [JOBS]] */
#include "slurmctld/core/test/requests.h"

enum detour { NONE, COMMENTED, HELD, RESTARTED, REQUEUED, RAN_RESTARTED, MOVED, RAN_MOVED, LISTED, TASK, SECOND_TASK, DETOURS };

static const char *const detour_name[DETOURS] = {
	"none", "an update of its comment", "a hold", "a restart", "a requeue", "a restart and a requeue", "another partition",
	"a run in another partition", "a list of partitions", "as the first task of an array", "as the second task",
};
static uint32_t tried[DETOURS], other[DETOURS];

static void update_with(uint32_t id, const char *comment, const char *partition, uint32_t priority)
{
	struct job_desc_msg *d = update_desc(&W, id);

	d->comment = comment;
	d->partition = partition;
	d->priority = priority;
	rpc_as(&W, 0, REQUEST_UPDATE_JOB, d);
}

static void restart(void)
{
	world_restart(&W);
	nodes_register(false);
}

static void run_and_requeue(uint32_t id, bool with_restart)
{
	struct job_requeue_msg m;

	sched(&W);
	if (with_restart)
		world_restart(&W);
	wire_init(&job_requeue_msg_desc, &m);
	m.step_id.job_id = id;
	rpc_as(&W, 0, REQUEST_JOB_REQUEUE, &m);
	clean(&W, id);
	if (with_restart)
		nodes_register(false);
}

/* The job's CPUs, GPUs and memory on each node, on the heap; NULL: it was refused. */
static char *given(const struct request *q, enum detour detour)
{
	struct job_desc_msg d = q->d;
	struct strbuf got = { 0 };
	uint32_t id;

	d.partition = detour == MOVED || detour == RAN_MOVED ? "first" : detour == LISTED ? "down,last" : "last";
	d.array_inx = detour == TASK ? "0" : detour == SECOND_TASK ? "0-1%1" : NULL;
	id = submit(&W, &d);
	if (!id)
		return NULL;
	if (detour == COMMENTED)
		update_with(id, "x", NULL, NO_VAL);
	if (detour == HELD) {
		update_with(id, NULL, NULL, 0);
		sched(&W);
		update_with(id, NULL, NULL, INFINITE);
	}
	if (detour == RESTARTED)
		restart();
	if (detour == REQUEUED || detour == RAN_RESTARTED || detour == RAN_MOVED)
		run_and_requeue(id, detour == RAN_RESTARTED);
	if (detour == MOVED || detour == RAN_MOVED)
		update_with(id, NULL, "last", NO_VAL);
	if (detour == SECOND_TASK) {
		sched(&W);
		if (job_find(W.c, id + 1) && job_find(W.c, id + 1)->alloc) {
			batch_complete(&W, id + 1, 0);
			clean(&W, id + 1);
		}
	}
	tick(&W, 200);
	sched(&W);
	strbuf_add(&got, "");
	for (uint32_t i = 0; i < NODES; i++) {
		const struct node *n = W.c->node[i];
		uint32_t gpus = 0;

		for (uint32_t t = 0; t < W.c->gres_type_count; t++)
			gpus += bits_count(n->gres[t].devs_used);
		if (n->cpus_alloc)
			strbuf_printf(&got, " %s:%u/%u/%lluM", n->name, n->cpus_alloc, gpus, (unsigned long long)n->mem_alloc_mb);
	}
	for (uint32_t each = id; each <= id + 1; each++)
		if (job_find(W.c, each))
			job_gone(each);
	return got.s;
}

static void run(const char *first, const char *last, uint32_t jobs)
{
	char *select = mem_printf("CR_Core_Memory\nPartitionName=first Nodes=ALL %s\nPartitionName=down Nodes=ALL State=DOWN %s\n"
				  "PartitionName=last Nodes=ALL %s", first, first, last);

	begin(select, false, false);
	W.rowless = false;
	while (jobs--) {
		struct request q;
		char *direct;

		draw(&q);
		direct = is_exempt(&q.d) ? NULL : given(&q, NONE);
		for (enum detour detour = NONE + 1; direct && *direct && detour < DETOURS; detour++) {
			char *got = given(&q, detour);

			tried[detour]++;
			if (got && !streq(got, direct) && ++other[detour] < 4)
				printf("# %s | %s | [%s] [%s] |%s ->%s\n", detour_name[detour], q.words.s, first, last, direct, got);
			free(got);
		}
		free(direct);
		strbuf_fini(&q.words);
	}
	world_end(&W);
	free(select);
}

int main(int argc, char **argv)
{
	seed = argc > 1 ? (uint32_t)strtoul(argv[1], NULL, 10) : 1;
	for (size_t i = 0; i < PART_OPTIONS * PART_OPTIONS; i++)
		run(part_options[i / PART_OPTIONS], part_options[i % PART_OPTIONS], argc > 2 ? (uint32_t)strtoul(argv[2], NULL, 10) : 20);
	for (enum detour detour = NONE + 1; detour < DETOURS; detour++)
		ok(!other[detour], "%s: %u of %u jobs get something else", detour_name[detour], other[detour], tried[detour]);
	return tap_done();
}
