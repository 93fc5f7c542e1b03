/* SPDX-License-Identifier: Apache-2.0
 *
 * CPUs and memory of nodes, and the way they are counted, are edited while jobs run.  A job that starts afterwards
 * finds its cores and memory free, one that ran before still gets its steps unless its cores are gone, and in the
 * end all is given out again.
 *
 *   t_node_edits [FIRST [RUNS]] */
#include "slurmctld/core/test/world.h"

#define JOBS 10
#define COUNT(v) (uint32_t)(sizeof v / sizeof *v)

static const char *const shapes[] = {
	"Sockets=2 CoresPerSocket=4 ThreadsPerCore=1 RealMemory=8000", "Sockets=2 CoresPerSocket=2 ThreadsPerCore=2 RealMemory=8000",
	"Sockets=2 CoresPerSocket=4 ThreadsPerCore=2 RealMemory=8000", "Sockets=1 CoresPerSocket=4 ThreadsPerCore=1 RealMemory=4000",
	"Sockets=4 CoresPerSocket=3 ThreadsPerCore=1 RealMemory=6000", "CPUs=8 RealMemory=8000",
	"Sockets=2 CoresPerSocket=4 ThreadsPerCore=2 CPUs=8 RealMemory=8000",
	"Sockets=2 CoresPerSocket=4 ThreadsPerCore=1 RealMemory=8000 CoreSpecCount=2 MemSpecLimit=1000",
	NULL,                   /* the node is taken out */
};
static const char *const counted[] = { "CR_Core_Memory", "CR_CPU_Memory", "CR_Socket_Memory", "CR_Core", "CR_CPU" };

static struct world W;
static uint32_t shape[2], counting, seed;
static uint32_t leaving;        /* a job that may not have cleaned up yet */
static char fault[300];
static struct held {
	uint32_t id, tasks;
	bool started;
	uint64_t cores[2], mem[2];      /* by node */
} job[JOBS];

static uint32_t rnd(uint32_t n)
{
	seed = seed * 1664525u + 1013904223u;
	return (seed >> 8) % n;
}

static char *conf_text(void)
{
	const char *a = shapes[shape[0]], *b = shapes[shape[1]];

	return mem_printf("ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\nSlurmdTimeout=0\n"
			  "SelectTypeParameters=%s\nBatchStartTimeout=9000\n%sNodeName=n0 %s\n%sNodeName=n1 %s\n"
			  "NodeName=never CPUs=64 RealMemory=64000 State=DOWN\nPartitionName=p Nodes=ALL Default=YES\n",
			  counted[counting], a ? "" : "#", a ? a : "", b ? "" : "#", b ? b : "");
}

static const struct node *node_at(uint32_t at)
{
	return node_find(W.c, at ? "n1" : "n0");
}

static uint32_t cores_at(uint32_t at)
{
	return node_at(at) ? node_at(at)->cores : 0;
}

static void nodes_tell(void)
{
	for (uint32_t at = 0; at < 2; at++)
		if (node_at(at))
			register_node(&W, node_at(at)->name, 5000, NULL, 0);
}

static const struct job *running(const struct held *h)
{
	const struct job *j = h->id ? job_find(W.c, h->id) : NULL;

	return j && !job_is_pending(j) && !job_is_finished(j) ? j : NULL;
}

static bool paused(const struct job *j)
{
	return job_base(j) == JOB_SUSPENDED;
}

static void launched(struct held *h, const struct job *j)
{
	h->started = true;
	for (uint32_t i = 0; i < j->alloc->node_count; i++) {
		const struct job_share *s = &j->alloc->share[i];
		const struct node *n = W.c->node[s->node];
		uint32_t at = n == node_at(1);
		uint64_t mem = 0;

		for (uint32_t k = 0; k < s->cores; k++)
			h->cores[at] |= (uint64_t)bitset_test(j->alloc->cores, s->core_off + k) << k;
		h->mem[at] = s->mem_mb;
		for (const struct held *o = job; o < job + JOBS; o++) {
			if (!running(o))
				continue;
			mem += o->mem[at];
			if (o != h && !paused(running(o)) && o->cores[at] & h->cores[at])
				snprintf(fault, sizeof fault, "jobs %u and %u have one core of %s", o->id, h->id, shapes[shape[at]]);
		}
		if (mem > n->real_memory_mb && strstr(counted[counting], "Memory"))
			snprintf(fault, sizeof fault, "job %u makes it %llu MB on %s", j->id, (unsigned long long)mem, shapes[shape[at]]);
	}
}

static void pass(void)
{
	sched(&W);
	for (struct held *h = job; h < job + JOBS; h++)
		if (!h->started && running(h))
			launched(h, running(h));
		else if (h->started && h->id && !running(h))
			snprintf(fault, sizeof fault, "job %u has not lived through it", h->id);
}

static bool starts(struct held *h, uint32_t tasks, uint64_t mem)
{
	struct job_desc_msg *d = desc(&W, true);

	d->min_nodes = NO_VAL;
	d->num_tasks = d->min_cpus = tasks;
	d->pn_min_memory = mem;
	d->time_limit = 1000;
	*h = (struct held){ .id = submit(&W, d), .tasks = tasks };
	pass();
	return h->started;
}

static void ends(struct held *h)
{
	struct job_step_kill_msg m;

	if (!h->id)
		return;
	wire_init(&job_step_kill_msg_desc, &m);
	m.step_id = (struct step_id_members){ .job_id = h->id, .step_id = NO_VAL, .step_het_comp = NO_VAL };
	m.signal = 9;
	rpc_as(&W, 0, REQUEST_CANCEL_JOB_STEP, &m);
	clean(&W, leaving);
	leaving = h->id;
	if (rnd(3))
		clean(&W, leaving);
	h->id = 0;
}

static void pauses_or_goes_on(const struct held *h)
{
	struct suspend_msg m;

	if (!running(h))
		return;
	wire_init(&suspend_msg_desc, &m);
	m.step_id.job_id = h->id;
	m.op = paused(running(h)) ? RESUME_JOB : SUSPEND_JOB;
	rpc_as(&W, 0, REQUEST_SUSPEND, &m);
}

static void edit(bool restart)
{
	uint32_t at = rnd(2), cores = cores_at(at);

	if (restart && !rnd(3))
		counting = rnd(COUNT(counted));
	else
		shape[at] = rnd(COUNT(shapes));
	world_edit(&W, conf_text(), restart);
	for (struct held *h = job; cores_at(at) != cores && h < job + JOBS; h++)
		if (h->cores[at] && !running(h))
			ends(h);        /* the edit has ended it, for its cores are gone */
	nodes_tell();
}

/* The plain srun of the job's script; only the first, for it stays. */
static void sruns(const struct held *h)
{
	const struct job *j = running(h);
	struct job_step_create_request_msg *m;

	for (const struct step *s = j ? j->steps : NULL; s; s = s->next)
		if (s->id == 0)
			return;
	if (!j || paused(j))
		return;
	m = step_desc(&W, h->id);
	m->num_tasks = m->cpu_count = h->tasks;
	m->min_nodes = m->max_nodes = j->alloc->node_count;
	m->flags = rnd(2) ? SSF_WHOLE : 0;
	rpc_as(&W, W.uid, REQUEST_JOB_STEP_CREATE, m);
	if (!reply(&W, RESPONSE_JOB_STEP_CREATE))
		snprintf(fault, sizeof fault, "the %u tasks of job %u get error %d", h->tasks, h->id, reply_rc(&W));
}

static void event(void)
{
	uint32_t what = rnd(14);
	struct held *h = &job[rnd(JOBS)];

	if (what == 0) {
		edit(rnd(2));
	} else if (what == 1) {
		world_restart(&W);
		nodes_tell();
	} else if (what == 12) {
		pauses_or_goes_on(h);
	} else if (what == 13) {
		if (!rnd(8))
			world_reserve(&W, "r", rnd(2) ? "n0" : "n1", "cpu=2", 0, W.now);
	} else if (what < 4) {
		sruns(h);
	} else {
		ends(h);
		if (what > 6)
			(void)starts(h, 1 + rnd(rnd(4) ? 4 : 10), 500 * (1 + rnd(5)));
	}
	pass();
}

static void random_run(uint32_t number)
{
	char *text;
	uint32_t all = 0;

	seed = number * 2654435761u;
	shape[0] = rnd(COUNT(shapes));
	shape[1] = rnd(COUNT(shapes));
	counting = rnd(COUNT(counted));
	world_begin(&W, text = conf_text());
	free(text);
	memset(job, 0, sizeof job);
	leaving = 0;
	*fault = '\0';
	nodes_tell();
	for (uint32_t i = 0; i < 120 && !*fault; i++)
		event();
	for (struct held *h = job; h < job + JOBS; h++)
		ends(h);
	clean(&W, leaving);
	tick(&W, 4000);         /* the reservation ends */
	for (uint32_t at = 0; at < 2; at++) {
		const struct node *n = node_at(at);

		if (n && !*fault && (n->cpus_alloc || n->mem_alloc_mb || n->run_jobs || n->comp_jobs))
			snprintf(fault, sizeof fault, "%s is not empty in the end", n->name);
		/* CR_Socket gives out no socket that has a specialized core */
		if (n && !(n->conf->core_spec_cnt && strstr(counted[counting], "Socket")))
			all += core_spec_cpus_left(n);
	}
	if (!*fault && all && !starts(job, all, 3000))
		snprintf(fault, sizeof fault, "%u tasks wait beside idle nodes", all);
	ok(!*fault, "run %u%s%s", number, *fault ? ": " : "", fault);
	world_end(&W);
}

int main(int argc, char **argv)
{
	uint32_t first = argc > 1 ? (uint32_t)atoi(argv[1]) : 1, runs = argc > 2 ? (uint32_t)atoi(argv[2]) : 300;

	for (uint32_t i = first; i < first + runs; i++)
		random_run(i);
	return tap_done();
}
