/* SPDX-License-Identifier: Apache-2.0
 *
 * Not a test: what does one event cost beside a long queue?  For each kind of waiting job: microseconds of one
 * processor for a submission, an end, an order and a quiet second, each with all that the core then does by itself.
 * Beside each figure stands the power with which it grew from a queue a quarter as long: 0 is "not at all".
 *
 *   bench_queue [KIND|all [JOBS]]      without: the kinds */
#include <math.h>

#include "compat-tests/bench/cluster.h"

#define NODES 50
#define TIMES 100                       /* of each event */
#define EVENTS_A_SECOND 10
#define UNHINDERED (4 * TIMES + NODES * 4)

static uint32_t jobs;                   /* in the queue */
static char text[64];                   /* of the request that is being made */

#define TEXT(...) (snprintf(text, sizeof(text), __VA_ARGS__), text)

/* ---- the kinds: each sends its i-th job --------------------------------- */

static struct job_desc_msg *plain(void)
{
	struct job_desc_msg *d = like(0);

	d->min_cpus = d->num_tasks = 7;         /* each node has CPUs left, so backfill has hope */
	d->time_limit = 600;
	return d;
}

static void kind_plain(uint32_t i)
{
	(void)i;
	send(plain());
}

static void kind_unlike(uint32_t i)
{
	struct job_desc_msg *d = plain();

	d->pn_min_memory = 100 + i % 1000;
	d->time_limit += i / 1000;
	send(d);
}

static void kind_held(uint32_t i)
{
	struct job_desc_msg *d = plain();

	d->priority = i < UNHINDERED ? NO_VAL : 0;
	send(d);
}

static void kind_later(uint32_t i)
{
	struct job_desc_msg *d = plain();

	d->begin_time = i % 2 ? W.now + 86400 + i : 0;
	d->deadline = W.now + 30 * 86400 + i;
	send(d);
}

static void kind_names(uint32_t i)
{
	struct job_desc_msg *d = plain();

	d->name = TEXT("name%u", i);
	d->dependency = "singleton";
	send(d);
}

static void kind_singletons(uint32_t i)
{
	struct job_desc_msg *d = plain();

	d->name = TEXT("name%u", i / 10);
	d->dependency = "singleton";
	send(d);
}

static void kind_one_name(uint32_t i)
{
	struct job_desc_msg *d = plain();

	(void)i;
	d->dependency = "singleton";
	send(d);
}

static void kind_pairs(uint32_t i)
{
	struct job_desc_msg *d = plain();

	d->dependency = i % 2 ? TEXT("afterok:%u", W.c->next_job_id - 1) : NULL;
	send(d);
}

static void kind_delays(uint32_t i)
{
	struct job_desc_msg *d = plain();

	d->dependency = i % 2 ? TEXT("after:%u+600", W.c->next_job_id - 1) : NULL;
	send(d);
}

static void send_array(uint32_t tasks, const char *throttle, const char *dependency)
{
	struct job_desc_msg *d = plain();
	char *inx = mem_printf("0-%u%s", tasks - 1, throttle);

	d->array_inx = inx;
	d->dependency = dependency;
	send(d);
	free(inx);
}

static void kind_arrays(uint32_t i)
{
	(void)i;
	send_array(4, "%2", NULL);
}

/* One long array, and a job behind each of its tasks. */
static void kind_of_tasks(uint32_t i)
{
	struct job_desc_msg *d = plain();

	d->dependency = TEXT("afterok:1_%u", i % jobs);
	i ? send(d) : send_array(jobs, "", NULL);
}

/* One long array, and many jobs behind all of it. */
static void kind_of_array(uint32_t i)
{
	struct job_desc_msg *d = plain();

	d->dependency = "afterany:1";
	i ? send(d) : send_array(jobs, "", NULL);
}

/* Two long arrays, the second task by task behind the first. */
static void kind_corr(uint32_t i)
{
	if (i < 2)
		send_array(jobs, "", i ? "aftercorr:1" : NULL);
	else
		kind_held(jobs);
}

/* Each hundredth job waits for the 99 before it. */
static void kind_gather(uint32_t i)
{
	struct job_desc_msg *d = plain();
	char list[100 * 8 + 8] = "afterok", *at = list + strlen(list);

	for (uint32_t k = 1; i % 100 == 99 && k < 100; k++)
		at += sprintf(at, ":%u", W.c->next_job_id - k);
	d->dependency = i % 100 == 99 ? list : NULL;
	send(d);
}

static void kind_het(uint32_t i)
{
	struct job_desc_msg part[2] = { *plain(), *plain() };

	(void)i;
	part[1].script = NULL;
	rpc_as(&W, part[0].user_id, REQUEST_SUBMIT_BATCH_HET_JOB, &(struct job_desc_list_msg){ .cnt = 2, .tmp_msg = part });
}

static void kind_licenses(uint32_t i)
{
	struct job_desc_msg *d = plain();

	(void)i;
	d->licenses = "mat:1";
	send(d);
}

static void kind_named(uint32_t i)
{
	struct job_desc_msg *d = plain();

	d->req_nodes = TEXT("n%u", 1 + i % NODES);
	send(d);
}

static void kind_lists(uint32_t i)
{
	struct job_desc_msg *d = plain();

	(void)i;
	d->partition = "p,q";
	send(d);
}

static void kind_gpus(uint32_t i)
{
	struct job_desc_msg *d = plain();

	d->tres_per_job = TEXT("gres/gpu:%u", 1 + i % 3);
	send(d);
}

static void kind_reserved(uint32_t i)
{
	struct job_desc_msg *d = plain();

	if (!i)
		world_reserve(&W, "r", "n[1-25]", NULL, RESV_PURGE_COMP, W.now);
	d->time_limit = 30;
	d->reservation = i % 2 ? "r" : NULL;
	send(d);
}

/* The first jobs have no obstacle: they fill the nodes, and follow those that end. */
static void send_hindered(uint32_t i, struct job_desc_msg hindered)
{
	send(i < UNHINDERED ? plain() : &hindered);
}

static void send_reserved(uint32_t i, uint32_t nodes)
{
	struct job_desc_msg *d = plain();

	d->time_limit = 30;
	d->min_nodes = nodes;
	d->reservation = "r";
	send_hindered(i, *d);
}

/* The reservation loses a node when the queue is full, and holds none of its jobs any more. */
static void kind_outgrown(uint32_t i)
{
	struct update_resv_msg less;

	if (!i)
		world_reserve(&W, "r", "n[1-3]", NULL, 0, W.now);
	send_reserved(i, 3);
	if (i + 1 != jobs)
		return;
	wire_init(&update_resv_msg_desc, &less);
	less.name = "r";
	less.node_list = "n[1-2]";
	less.start_time = less.end_time = (int64_t)NO_VAL;
	less.duration = less.max_start_delay = less.purge_comp_time = less.node_cnt = less.core_cnt = NO_VAL;
	less.flags = NO_VAL64;
	rpc_as(&W, 0, REQUEST_UPDATE_RESERVATION, &less);
}

static void kind_early(uint32_t i)
{
	if (!i)
		world_reserve(&W, "r", "n[1-25]", NULL, 0, W.now + 86400);
	send_reserved(i, 1);
}

static void kind_maintenance(uint32_t i)
{
	struct job_desc_msg *d;

	if (!i)
		world_reserve(&W, "r", "ALL", NULL, RESV_MAINT, W.now + 86400);
	d = plain();
	d->time_limit = 3000;
	send_hindered(i, *d);
}

/* The kind's line of slurm.conf says what is wrong with the partition. */
static void kind_shut_out(uint32_t i)
{
	struct job_desc_msg *d = plain();

	d->partition = "q";
	send_hindered(i, *d);
}

static void kind_users(uint32_t i)
{
	struct job_desc_msg *d = plain();

	if (!i)
		people(40, "cpu=32", 20, INFINITE);
	d->user_id = d->group_id = 1000 + i % 40;
	send(d);
}

/* MaxJobsAccrue lets only some jobs of each user gain age. */
static void kind_accrue(uint32_t i)
{
	struct job_desc_msg *d = plain();

	if (!i)
		people(40, NULL, INFINITE, 10);
	d->user_id = d->group_id = 1000 + i % 40;
	send(d);
}

static void kind_triggers(uint32_t i)
{
	struct event_name runnable = { .found = true };
	struct trigger_item item;
	struct trigger_msg m = { .record_count = 1, .items = &item };

	kind_plain(i);
	wire_init(&trigger_item_desc, &item);
	item.res_type = TRIGGER_RES_JOB;
	item.res_id = TEXT("%u", W.c->next_job_id - 1);
	item.trig_type = TRIGGER_FINI;
	item.offset = TRIGGER_OFFSET;
	item.program = "/bin/tell";
	if (i % 10 == 0)
		step(&W, &(struct core_event){ .kind = EV_RPC, .conn = 7, .type = REQUEST_TRIGGER_SET, .body = &m, .names = &runnable,
					       .name_count = 1, .caller = { .root_or_slurm = true, .operator_ = true, .version = V24_11 } });
}

#define SECOND_PART "PartitionName=q Nodes=n[1-10] DefMemPerCPU=100 PriorityTier=2\n"
#define LIMITS ACCOUNTS "AccountingStorageEnforce=limits,safe,qos\n"
#define FACTORS "PriorityType=priority/multifactor\nPriorityWeightAge=1000\nPriorityWeightFairshare=1000\n"

static const struct kind {
	const char *name;
	void (*send)(uint32_t i);
	const char *more;
} kinds[] = {
	{ "plain", kind_plain, "" },
	{ "unlike", kind_unlike, "" },
	{ "held", kind_held, "" },
	{ "later", kind_later, "" },
	{ "names", kind_names, "" },
	{ "singletons", kind_singletons, "" },
	{ "one-name", kind_one_name, "" },
	{ "pairs", kind_pairs, "" },
	{ "delays", kind_delays, "" },
	{ "gather", kind_gather, "" },
	{ "arrays", kind_arrays, "" },
	{ "of-tasks", kind_of_tasks, "" },
	{ "of-array", kind_of_array, "" },
	{ "corr", kind_corr, "" },
	{ "het", kind_het, "" },
	{ "licenses", kind_licenses, "Licenses=mat:100\n" },
	{ "bf-licenses", kind_licenses, "Licenses=mat:100\nSchedulerParameters=bf_licenses\n" },
	{ "named", kind_named, "" },
	{ "lists", kind_lists, SECOND_PART },
	{ "preempt", kind_lists, SECOND_PART "PreemptType=preempt/partition_prio\nPreemptMode=REQUEUE\n" },
	{ "gpus", kind_gpus, "" },
	{ "reserved", kind_reserved, "" },
	{ "outgrown", kind_outgrown, "" },
	{ "early", kind_early, "" },
	{ "maintenance", kind_maintenance, "" },
	{ "closed", kind_shut_out, "PartitionName=q Nodes=n[1-10] DefMemPerCPU=100 State=DOWN\n" },
	{ "beyond", kind_shut_out, "PartitionName=q Nodes=n[1-10] DefMemPerCPU=100 MaxTime=60\n" },
	{ "no-nodes", kind_shut_out, "NodeName=z[1-2] CPUs=32 RealMemory=64000 State=DRAIN\nPartitionName=q Nodes=z[1-2] DefMemPerCPU=100\n" },
	{ "limits", kind_users, LIMITS FACTORS },
	{ "accrue", kind_accrue, LIMITS FACTORS },
	{ "turns", kind_users, LIMITS "SchedulerParameters=bf_max_job_user=10\n" },
	{ "triggers", kind_triggers, "" },
	{ "power", kind_plain, "SuspendProgram=/s\nResumeProgram=/r\nSuspendTime=600\n" },
};

/* ---- the events ---------------------------------------------------------- */

static const struct kind *kind;

/* What the daemon would have the core do by itself. */
static void settle(void)
{
	for (uint32_t i = 0; i < 1000 && (core_wants_sched(W.c) || core_next_time(W.c) <= W.now); i++)
		core_wants_sched(W.c) ? passes() : tick(&W, 0);
}

static void event_submit(uint32_t i)
{
	kind->send(jobs + i);
}

static void event_end(uint32_t i)
{
	const struct holder *oldest = W.c->placer->holders;

	(void)i;
	for (const struct holder *h = oldest; h; h = h->next)
		oldest = h->job->id < oldest->job->id ? h : oldest;
	for (const struct job *k = oldest ? oldest->job : NULL; k; k = k->ties->het_next)
		end_job(k->id);
}

/* A job from the middle of the queue. */
static uint32_t some_job(uint32_t i)
{
	return jobs / 2 + 1 + 2 * i;
}

static void event_hold(uint32_t i)
{
	for (uint32_t release = 0; release < 2; release++) {
		struct job_desc_msg *d = update_desc(&W, some_job(i));

		d->priority = release ? INFINITE : 0;
		rpc_as(&W, 0, REQUEST_UPDATE_JOB, d);
		settle();
	}
}

static void event_cancel(uint32_t i)
{
	world_cancel(&W, TEXT("%u", some_job(i)));
}

static void event_drain(uint32_t i)
{
	struct update_node_msg m;

	wire_init(&update_node_msg_desc, &m);
	m.node_names = TEXT("n%u", 1 + i / 2 % NODES);
	m.node_state = i % 2 ? NODE_STATE_UNDRAIN : NODE_STATE_DRAIN;
	m.reason = i % 2 ? NULL : "check";
	m.weight = m.resume_after = NO_VAL;
	rpc_as(&W, 0, REQUEST_UPDATE_NODE, &m);
}

static void event_second(uint32_t i)
{
	(void)i;
	W.now++;
}

static const struct {
	const char *name;
	void (*happen)(uint32_t i);
} events[] = {
	{ "submit", event_submit }, { "end", event_end }, { "hold", event_hold }, { "cancel", event_cancel },
	{ "drain", event_drain }, { "second", event_second },
};
#define EVENTS (sizeof(events) / sizeof(*events))

static void measure(uint32_t n, double usec[EVENTS])
{
	char *more = mem_printf("SlurmdTimeout=0\n%s", kind->more);

	begin(NODES, more);
	free(more);
	jobs = n;
	for (uint32_t i = 0; i < n; i++)
		kind->send(i);
	tick(&W, 1);
	settle();
	if (W.c->job_count < n || !W.c->placer->holders)
		printf("# %u jobs, of which %u run\n", W.c->job_count, W.c->placer->holder_count);
	for (size_t e = 0; e < EVENTS; e++) {
		double t = cpu_ms();

		for (uint32_t i = 0; i < TIMES; i++) {
			W.now += i % EVENTS_A_SECOND == 0;
			events[e].happen(i);
			settle();
		}
		usec[e] = (cpu_ms() - t) * 1000 / TIMES;
	}
	world_end(&W);
}

int main(int argc, char **argv)
{
	uint32_t n = argc > 2 ? (uint32_t)atoi(argv[2]) : 40000;

	for (size_t e = 0; argc > 1 && e < EVENTS; e++)
		printf("%*s%s", e ? 14 : 21, events[e].name, e + 1 < EVENTS ? "" : "\n");
	for (kind = kinds; kind < kinds + sizeof(kinds) / sizeof(*kinds); kind++) {
		double few[EVENTS], many[EVENTS];

		if (argc < 2)
			printf("%s\n", kind->name);
		if (argc < 2 || (strcmp(argv[1], "all") && strcmp(argv[1], kind->name)))
			continue;
		measure(n / 4, few);
		measure(n, many);
		printf("%-12s", kind->name);
		for (size_t e = 0; e < EVENTS; e++)
			printf(" %8.0f %4.1f", many[e], log(many[e] / few[e]) / log(4));
		printf("\n");
		fflush(stdout);
	}
	return 0;
}
