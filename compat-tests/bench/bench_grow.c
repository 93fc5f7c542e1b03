/* SPDX-License-Identifier: Apache-2.0
 *
 * Not a test: does anything grow with the square?  Shapes of load, each run with N and with
 * four times as much of it; prints the processor time of both and the power that it grew with.
 *
 *   bench_grow [SHAPE|all [N]]      without: the shapes */
#include <math.h>

#include "compat-tests/bench/cluster.h"
#include "wire/base/strbuf.h"
#include "wire/proto/step.h"

/* One array of so many tasks, run and forgotten. */
static void shape_array(uint32_t n)
{
	struct job_desc_msg *d = like(0);
	char *inx = mem_printf("0-%u", n - 1);

	d->array_inx = inx;
	send(d);
	free(inx);
	run_out();
}

/* Each job waits for the one before. */
static void shape_chain(uint32_t n)
{
	char after[40];

	for (uint32_t i = 0; i < n; i++) {
		struct job_desc_msg *d = like(0);

		snprintf(after, sizeof(after), "afterok:%u", W.c->next_job_id - 1);
		d->dependency = i ? after : NULL;
		send(d);
	}
	run_out();
}

/* All wait for one. */
static void shape_fan(uint32_t n)
{
	char after[40];

	snprintf(after, sizeof(after), "afterany:%u", W.c->next_job_id);
	for (uint32_t i = 0; i < n; i++) {
		struct job_desc_msg *d = like(i);

		d->dependency = i ? after : NULL;
		send(d);
	}
	run_out();
}

/* One after the other, by name: of 100 names. */
static void shape_singleton(uint32_t n)
{
	char name[40];

	for (uint32_t i = 0; i < n; i++) {
		struct job_desc_msg *d = like(0);

		snprintf(name, sizeof(name), "name%u", i % 100);
		d->name = name;
		d->dependency = "singleton";
		send(d);
	}
	run_out();
}

/* Many users; gres, features, memory, whole nodes. */
static void shape_mixed(uint32_t n)
{
	for (uint32_t i = 0; i < n; i++) {
		struct job_desc_msg *d = like(i);

		if (i % 3 == 0)
			d->tres_per_node = "gres/gpu:1";
		if (i % 5 == 0)
			d->features = "a";
		if (i % 11 == 0)
			d->shared = 0;
		d->partition = i % 4 ? "p" : i % 8 ? "q" : "p,q";
		d->pn_min_memory = 100 + i % 13 * 50;
		send(d);
	}
	run_out();
}

/* As many reservations of a node each, on different days, and a thousand jobs. */
static void shape_resv(uint32_t n)
{
	char name[40], node[40];

	for (uint32_t i = 0; i < n; i++) {
		snprintf(name, sizeof(name), "r%u", i);
		snprintf(node, sizeof(node), "n%u", 1 + i % W.c->node_count);
		reserve(name, node, W.now + 7200 + (int64_t)i / W.c->node_count * 7200);
	}
	for (uint32_t i = 0; i < 1000; i++)
		send(like(i));
	run_out();
	printf("# %u reservations\n", W.c->next_resv_id - 1);
}

/* All want one of a hundred licenses. */
static void shape_licenses(uint32_t n)
{
	for (uint32_t i = 0; i < n; i++) {
		struct job_desc_msg *d = like(i);

		d->licenses = "mat:1";
		send(d);
	}
	run_out();
}

/* So many nodes register while a job runs on each and a few thousand wait. */
static void shape_register(uint32_t n)
{
	for (uint32_t i = 0; i < n * 2; i++) {
		struct job_desc_msg *d = like(i);

		d->min_cpus = d->num_tasks = 32;
		send(d);
	}
	passes();
	for (uint32_t i = 0; i < n; i++)
		register_node(&W, W.c->node[i]->name, 5000, NULL, 0);
}

/* A few thousand submissions to so many nodes, all of them taken. */
static void shape_busy(uint32_t n)
{
	struct job_desc_msg *d = like(0);

	d->min_nodes = d->min_cpus = d->num_tasks = n;
	d->shared = 0;
	send(d);
	passes();
	for (uint32_t i = 0; i < 4000; i++) {
		d = like(0);
		d->user_id = d->group_id = 0;
		d->time_limit = 1 + i % 300;
		d->min_cpus = d->num_tasks = 1;
		send(d);
		if (core_wants_sched(W.c))
			passes();
	}
}

/* One job over so many nodes, each of which answers, reports its prolog and at the end its
 * epilog.  What is to be saved is saved after every fifty of them, as a disk would let us. */
static void shape_wide(uint32_t n)
{
	struct job_desc_msg *d = like(0);
	uint32_t id = W.c->next_job_id, said = 0;
	struct complete_prolog_msg m;

	d->min_nodes = d->min_cpus = d->num_tasks = n;
	send(d);
	passes();
	for (uint32_t i = 0; i < n; i++) {
		node_answer(&W, W.c->node[i]->name, REQUEST_LAUNCH_PROLOG, id, E_OK, 0);
		wire_init(&complete_prolog_msg_desc, &m);
		m.step_id.job_id = id;
		m.node_name = W.c->node[i]->name;
		rpc_as(&W, 0, REQUEST_COMPLETE_PROLOG, &m);
		if (++said % 50 == 0)
			core_save(W.c, &W.out);
	}
	batch_complete(&W, id, 0);
	for (uint32_t i = 0; i < n; i++) {
		node_answer(&W, W.c->node[i]->name, REQUEST_TERMINATE_JOB, id, E_OK, 0);
		epilog_complete(&W, id, W.c->node[i]->name);
		if (++said % 50 == 0)
			core_save(W.c, &W.out);
	}
	run_out();
}

/* One job over so many nodes, in which four steps of one task for each node run side by side.  Rows are made
 * for every tenth request. */
static void shape_steps(uint32_t n)
{
	struct job_desc_msg *d = like(0);
	uint32_t id = W.c->next_job_id;
	struct job_step_create_request_msg m;
	struct step_complete_msg over;

	d->min_nodes = n;
	d->min_cpus = d->num_tasks = 4 * n;
	d->ntasks_per_node = 4;
	send(d);
	passes();
	wire_init(&job_step_create_request_msg_desc, &m);
	m.step_id.job_id = id;
	m.step_id.step_id = m.time_limit = NO_VAL;
	m.user_id = W.uid;
	m.min_nodes = m.max_nodes = m.cpu_count = m.num_tasks = 1;
	m.name = m.host = "login";
	m.flags = SSF_EXCLUSIVE;
	m.pn_min_memory = 100;
	m.task_dist = DIST_BLOCK;
	m.plane_size = m.relative = m.resv_port_cnt = m.ntasks_per_tres = m.threads_per_core = NO_VAL16;
	m.ntasks_per_core = INFINITE16;
	for (uint32_t i = 0; i < 4 * n; i++) {
		rpc_as(&W, W.uid, REQUEST_JOB_STEP_CREATE, &m);
		if (i % 10 == 0)
			core_save(W.c, &W.out);
	}
	if (!reply(&W, RESPONSE_JOB_STEP_CREATE))
		printf("# refused: %s\n", err_str((enum err)reply_rc(&W)));
	wire_init(&step_complete_msg_desc, &over);
	over.step_id.job_id = id;
	for (over.step_id.step_id = 0; over.step_id.step_id < 4 * n; over.step_id.step_id++) {
		rpc_as(&W, 0, REQUEST_STEP_COMPLETE, &over);
		if (over.step_id.step_id % 10 == 0)
			core_save(W.c, &W.out);
	}
	run_out();
}

/* Users with limits of their own, one job each. */
static void shape_limits(uint32_t n)
{
	people(n, "cpu=100,node=10", 20, INFINITE);
	for (uint32_t i = 0; i < n; i++) {
		struct job_desc_msg *d = like(i);

		d->user_id = d->group_id = 1000 + i;
		send(d);
	}
	run_out();
}

/* An array of so many tasks, all with records of their own; the id of which is returned. */
static uint32_t array_apart(uint32_t n, const char *throttle, uint16_t mail)
{
	struct job_desc_msg *d = like(0);
	uint32_t id = W.c->next_job_id;
	char text[64];

	snprintf(text, sizeof(text), "0-%u%s", n - 1, throttle);
	d->array_inx = text;
	d->mail_type = mail;
	send(d);
	for (uint32_t i = 0; i < n; i++) {
		snprintf(text, sizeof(text), "%u_%u", id, i);
		d = update_desc(&W, NO_VAL);
		d->job_id_str = text;
		d->comment = "apart";
		rpc_as(&W, 0, REQUEST_UPDATE_JOB, d);
	}
	return id;
}

/* Each task of an array is updated; then they run, a hundred at a time, and one mail tells of all. */
static void shape_apart(uint32_t n)
{
	array_apart(n, "%100", MAIL_BEGIN | MAIL_END | MAIL_FAIL);
	run_out();
}

/* An array with a job behind each task is held, released and cancelled; those jobs go with it. */
static void shape_cancel(uint32_t n)
{
	uint32_t id = array_apart(n, "", 0);
	char text[64];

	for (uint32_t i = 0; i < n; i++) {
		struct job_desc_msg *d = like(0);

		snprintf(text, sizeof(text), "afterok:%u_%u", id, i);
		d->dependency = text;
		send(d);
	}
	snprintf(text, sizeof(text), "%u", id);
	for (uint32_t release = 0; release < 2; release++) {
		struct job_desc_msg *d = update_desc(&W, NO_VAL);

		d->job_id_str = text;
		d->priority = release ? INFINITE : 0;
		rpc_as(&W, 0, REQUEST_UPDATE_JOB, d);
	}
	world_cancel(&W, text);
	tick(&W, 3);
	run_out();
}

/* So many jobs wait for all of an array of as many tasks. */
static void shape_behind(uint32_t n)
{
	struct job_desc_msg *d = like(0);
	char text[64];

	snprintf(text, sizeof(text), "0-%u", n - 1);
	d->array_inx = text;
	send(d);
	for (uint32_t i = 0; i < n; i++) {
		d = like(i);
		d->dependency = "afterok:1";
		send(d);
	}
	run_out();
}

/* One job waits for so many, which end one by one. */
static void shape_gather(uint32_t n)
{
	struct strbuf all = { 0 };
	struct job_desc_msg *d;

	strbuf_add(&all, "afterok");
	for (uint32_t i = 0; i < n; i++) {
		strbuf_printf(&all, ":%u", W.c->next_job_id);
		send(like(0));
	}
	d = like(0);
	d->dependency = all.s;
	send(d);
	strbuf_fini(&all);
	passes();
	for (uint32_t id = 1; id <= n; id++) {
		end_job(id);
		passes();
	}
	run_out();
}

#define TWO_PARTS "PartitionName=q Nodes=n[1-100] DefMemPerCPU=100 PriorityTier=2\n"

static const struct shape {
	const char *name;
	void (*run)(uint32_t n);
	uint32_t n, nodes;              /* nodes 0: one for each of n */
	const char *more;
} shapes[] = {
	{ "array", shape_array, 10000, 1000, "" },
	{ "chain", shape_chain, 2500, 100, "" },
	{ "fan", shape_fan, 10000, 1000, "" },
	{ "singleton", shape_singleton, 2500, 1000, "" },
	{ "behind", shape_behind, 5000, 1000, "" },
	{ "gather", shape_gather, 1000, 1000, "" },
	{ "apart", shape_apart, 5000, 100, "MailProg=/bin/true\n" },
	{ "cancel", shape_cancel, 5000, 100, "DependencyParameters=kill_invalid_depend\n" },
	{ "mixed", shape_mixed, 10000, 1000, TWO_PARTS },
	{ "licenses", shape_licenses, 2500, 1000, "Licenses=mat:100\n" },
	{ "reservations", shape_resv, 250, 100, "" },
	{ "register", shape_register, 2500, 0, "" },
	{ "wide", shape_wide, 2500, 0, "PrologFlags=Alloc\n" },
	{ "steps", shape_steps, 250, 0, "" },
	{ "busy", shape_busy, 5000, 0, "" },
	{ "limits", shape_limits, 2500, 1000, ACCOUNTS "AccountingStorageEnforce=limits,safe,qos\n" },
	{ "unlimited", shape_limits, 2500, 1000, ACCOUNTS },    /* the same, not enforced */
};

static double shape_time(const struct shape *s, uint32_t n)
{
	double t;

	begin(s->nodes ? s->nodes : n, s->more);
	t = cpu_ms();
	s->run(n);
	t = cpu_ms() - t;
	world_end(&W);
	return t;
}

int main(int argc, char **argv)
{
	for (size_t i = 0; i < sizeof(shapes) / sizeof(*shapes); i++) {
		const struct shape *s = &shapes[i];
		uint32_t n = argc > 2 ? (uint32_t)atoi(argv[2]) : s->n;
		double few, many;

		if (argc < 2)
			printf("%s\n", s->name);
		if (argc < 2 || (strcmp(argv[1], "all") && strcmp(argv[1], s->name)))
			continue;
		few = shape_time(s, n);
		many = shape_time(s, n * 4);
		printf("%-14s %7u: %8.0f ms %8u: %8.0f ms    power %.2f\n", s->name, n, few, n * 4,
		       many, log(many / few) / log(4));
		fflush(stdout);
	}
	return 0;
}
