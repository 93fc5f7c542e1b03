/* SPDX-License-Identifier: Apache-2.0
 *
 * GPUs that are only counted, as those of a cloud node that has never been up.  A random job whose tasks or CPUs go with
 * its GPUs fares as it does once the nodes have told their devices.
 *
 *   t_untold [SEED [JOBS]] */
#include "slurmctld/core/test/requests.h"

static struct world untold;

static void untold_begin(void)
{
	char *text = mem_printf(conf_text, "CR_Core_Memory", 1, 1, 1, 1, 1);

	world_begin(&untold, text);
	untold.rowless = true;
	register_all(&untold);
	free(text);
}

/* What a job gets of an idle cluster. */
struct outcome {
	bool taken;
	uint32_t nodes, cpus;
	uint64_t gpus;
};

static struct outcome outcome_in(struct world *w, const struct job_desc_msg *d)
{
	uint32_t id = submit(w, d);
	struct outcome o = { .taken = id };
	const struct job_alloc *a;
	char text[16];

	sched(w);
	a = id ? job_find(w->c, id)->alloc : NULL;
	for (; a && o.nodes < a->node_count; o.nodes++) {
		o.cpus += a->share[o.nodes].cpus;
		for (uint32_t t = 0; t < w->c->gres_type_count; t++)
			o.gpus += a->share[o.nodes].gres[t];
	}
	snprintf(text, sizeof text, "%u", id);
	world_cancel(w, text);
	clean(w, id);
	tick(w, 1);
	return o;
}

static bool fares_alike(const struct request *q, uint32_t *started)
{
	struct outcome a = outcome_in(&W, &q->d), b = outcome_in(&untold, &q->d);

	*started += a.nodes != 0;
	/* on which sockets the GPUs lie is not known */
	if (a.taken == b.taken && a.nodes == b.nodes && a.cpus == b.cpus && (a.gpus == b.gpus || q->d.tres_per_socket))
		return true;
	printf("# %s: %u nodes and %u CPUs instead of %u and %u\n", q->words.s, b.nodes, b.cpus, a.nodes, a.cpus);
	return false;
}

/* A node with eight cores of two threads has room for two such tasks, though its CPUs come to three. */
static void own_cores(void)
{
	struct job_desc_msg d = *desc(&untold, true);
	struct outcome o;

	d.min_nodes = NO_VAL;
	d.num_tasks = 4;
	d.cpus_per_task = d.pn_min_cpus = 5;
	d.min_cpus = 20;
	d.ntasks_per_core = 1;
	d.bitflags |= JOB_NTASKS_SET | JOB_CPUS_SET;
	d.tres_per_job = "gres/gpu:a:1";
	o = outcome_in(&untold, &d);
	ok(o.nodes == 2 && o.cpus == 24, "-n4 -c5 --ntasks-per-core=1 --gpus=a:1: %u nodes, %u CPUs", o.nodes, o.cpus);
}

int main(int argc, char **argv)
{
	uint32_t started = 0, other = 0;

	seed = argc > 1 ? (uint32_t)atoi(argv[1]) : 1;
	begin("CR_Core_Memory", false, false);
	untold_begin();
	for (int jobs = argc > 2 ? atoi(argv[2]) : 20000; jobs > 0; jobs--) {
		struct request q;

		draw(&q);
		if (q.d.tres_per_task || q.d.ntasks_per_tres != NO_VAL16 || q.d.cpus_per_tres)
			other += !fares_alike(&q, &started);
		strbuf_fini(&q.words);
	}
	ok(started && !other, "%u jobs have started, %u have fared otherwise", started, other);
	own_cores();
	world_end(&untold);
	world_end(&W);
	return tap_done();
}
