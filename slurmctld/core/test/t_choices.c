/* SPDX-License-Identifier: Apache-2.0
 *
 * Jobs that have several ways to start.  These scenes need the scheduler's plan or its clock; those that stock Slurm can
 * be asked about are in compat-tests/twin.d/choices. */
#include "slurmctld/core/test/crowd.h"
#include "wire/proto/alloc.h"

#define TWO_PARTS "\nPartitionName=low Nodes=n1 AllowQos=cheap\nPartitionName=high Nodes=n3 AllowQos=urgent"
#define LIMITS "\nAccountingStorageEnforce=limits"
#define BY_TIER "\nPreemptType=preempt/partition_prio\nPreemptMode=CANCEL\nPartitionName=high Nodes=n[1-2] PriorityTier=2"

static void site(const char *lines)
{
	char *text = mem_printf("CR_Core_Memory\nDefMemPerCPU=100\nAccountingStorageType=accounting_storage/slurmdbd%s", lines);

	begin(text, false, false);
	crowd_accounts();
	free(text);
}

static struct job_desc_msg *ask(const char *part, const char *qos_names, uint32_t cpus, uint32_t minutes)
{
	struct job_desc_msg *d = desc(&W, true);

	d->account = "root";
	d->partition = part;
	d->qos = qos_names;
	d->num_tasks = d->min_cpus = cpus;
	d->time_limit = minutes;
	return d;
}

static const struct job *put(const struct job_desc_msg *d)
{
	uint32_t id = submit(&W, d);

	passes();
	return job_find(W.c, id);
}

static bool runs_on(const struct job *j, const char *nodes)
{
	return job_is_running(j) && streq(job_str(j, JS_NODES), nodes);
}

static void second_qos(void)
{
	const struct will_run_response_msg *m;
	const struct job *both, *brief;

	site(TWO_PARTS);
	put(ask("high", "urgent", 16, 100));
	brief = put(ask("low", "cheap", 4, 10));
	rpc_as(&W, W.uid, REQUEST_JOB_WILL_RUN, ask("high,low", "urgent,cheap", 8, 30));
	m = reply(&W, RESPONSE_JOB_WILL_RUN);
	ok(m && streq(m->part_name, "low") && m->start_time == W.now + 600, "--test-only tells the start in the second QOS");
	both = put(ask("high,low", "urgent,cheap", 8, 30));
	ok(streq(job_str(both, JS_SCHED_NODES), "n1"), "the job is promised that start");
	ok(job_is_pending(put(ask("low", "cheap", 2, 60))), "a longer job does not pass it there");
	job_gone(brief->id);
	passes();
	ok(runs_on(both, "n1") && streq(job_str(both, JS_QOS), "cheap"), "it starts in that QOS");
	world_end(&W);
}

static void magnetic_slot(bool allowed)
{
	site(allowed ? "\nSchedulerParameters=bf_allow_magnetic_slot" TWO_PARTS : TWO_PARTS);
	world_reserve(&W, "r", "n1", NULL, RESV_MAGNETIC, W.now);
	put(ask("low", "cheap", 4, 10));
	put(ask("low", "cheap", 8, 10));
	ok(job_is_pending(put(ask("low", "cheap", 2, 30))) == allowed, "%s bf_allow_magnetic_slot a longer job %s in the reservation",
	   allowed ? "with" : "without", allowed ? "waits" : "passes");
	world_end(&W);
}

static void preferred_victims(void)
{
	const struct job *plain, *liked, *urgent;
	struct job_desc_msg *d;

	site(BY_TIER);
	d = ask("p", "cheap", 4, 60);
	d->req_nodes = "n2";
	liked = put(d);
	d = ask("high", "cheap", 1, 60);
	d->prefer = "f";
	urgent = put(d);
	ok(runs_on(urgent, "n1") && job_is_running(liked), "nobody gives way for --prefer alone");
	job_gone(urgent->id);
	d = ask("p", "cheap", 8, 60);
	d->req_nodes = "n1";
	plain = put(d);
	d = ask("high", "cheap", 1, 60);
	d->prefer = "f";
	urgent = put(d);
	passes();
	ok(runs_on(urgent, "n2") && job_is_running(plain), "where one has to, it is the job on the preferred node");
	world_end(&W);
}

static void grace_while_suspended(void)
{
	const struct job *urgent;
	struct job_desc_msg *d;
	uint32_t victim;

	site(BY_TIER "\nPartitionName=low Nodes=n2 GraceTime=100");
	d = ask("low", "cheap", 1, 5);
	d->pn_min_memory = 16000;
	victim = put(d)->id;
	crowd_suspend(victim);
	tick(&W, 1000);
	d->partition = "high";
	urgent = put(d);
	tick(&W, 99);
	ok(state_of(&W, victim) == JOB_SUSPENDED, "a suspended victim has its GraceTime, though its first end is past");
	tick(&W, 1);
	passes();
	ok(state_of(&W, victim) == JOB_PREEMPTED && runs_on(urgent, "n2"), "then it leaves");
	crowd_end();
}

static void components_take_less_time(void)
{
	struct job_desc_msg d[2];
	const struct job *j;

	site("\nPartitionName=low Nodes=n[1-2]");
	put(ask("low", "cheap", 1, 20));
	put(ask("low", "cheap", 12, 20));
	d[0] = d[1] = *ask("low", "cheap", 1, 60);
	d[0].time_min = d[1].time_min = 10;
	j = crowd_submit_pair(d);
	passes();
	ok(job_is_running(j) && j->time_limit_min == 20, "a heterogeneous job with --time-min fills a gap");
	world_end(&W);
}

static void clock_set_back(void)
{
	const struct job *running, *first;

	site("\nPriorityType=priority/multifactor" TWO_PARTS);
	running = put(ask("low", "cheap", 8, 10));
	first = put(ask("low", "cheap", 8, 10));
	W.now -= 3600;
	put(ask("low", "cheap", 8, 10));
	job_gone(running->id);
	passes();
	ok(job_is_running(first), "a job that comes after the clock was set back does not pass an earlier one");
	world_end(&W);
}

static void step_features(void)
{
	struct job_step_create_request_msg *m;
	struct job_desc_msg *d;
	const struct job *j;

	site("\nNodeName=spare Feature=e");
	d = ask("p", "cheap", 2, 10);
	d->req_nodes = "n[1-2]";
	d->min_nodes = 2;
	j = put(d);
	m = step_desc(&W, j->id);
	m->features = "[e|f]";
	rpc_as(&W, W.uid, REQUEST_JOB_STEP_CREATE, m);
	ok(j->steps && streq(j->steps->node_list, "n2"), "a step takes the second feature of [e|f] where its job lacks the first");
	world_end(&W);
}

static void specialized_cores(void)
{
	struct job_desc_msg *d;
	const struct job *wide;

	site("\nNodeName=s[1-2] Sockets=1 CoresPerSocket=4 RealMemory=8000 CoreSpecCount=1\nPartitionName=low Nodes=s[1-2]");
	register_node(&W, "s1", 5000, NULL, 0);
	register_node(&W, "s2", 5000, NULL, 0);
	d = ask("low", "cheap", 1, 10);
	d->shared = 0;
	put(d);
	d = ask("low", "cheap", 2, 10);
	d->min_nodes = 2;
	d->shared = 0;
	wide = put(d);
	ok(streq(job_str(wide, JS_SCHED_NODES), "s[1-2]"), "whole nodes with specialized cores are promised");
	ok(job_is_pending(put(ask("low", "cheap", 1, 60))), "a longer job does not take them");
	world_end(&W);
}

static void behind_a_group_limit(bool stop)
{
	struct slurmdb_assoc_rec a[2];
	struct slurmdb_qos_rec q;
	struct accounts_lists all = { NULL, a, &q, NULL, 0, 2, 1, 0, NULL, 0, NULL };

	site(stop ? LIMITS "\nSchedulerParameters=assoc_limit_stop" : LIMITS);
	assoc(&a[0], 1, 0, "root", NULL, NO_VAL);
	assoc(&a[1], 2, 1, "root", "ann", 1000);
	qos(&q, 1, "cheap");
	q.grp_tres = "1=8";
	step(&W, &(struct core_event){ .kind = EV_ACCOUNTS, .accounts = &all });
	put(ask("p", "cheap", 4, 10));
	put(ask("p", "cheap", 8, 10));
	ok(job_is_pending(put(ask("p", "cheap", 2, 60))) == stop, "%s assoc_limit_stop a small job %s one that waits for GrpTRES",
	   stop ? "with" : "without", stop ? "stays behind" : "passes");
	world_end(&W);
}

/* The first component finds no nodes, the second asks for more time than its partition gives. */
static const struct job *put_barred_pair(void)
{
	struct job_desc_msg d[2] = { *ask("low", "cheap", 8, 10), *ask("high", "cheap", 1, 60) };
	const struct job *j = crowd_submit_pair(d);

	passes();
	return j;
}

static void barred_component(void)
{
	const struct job *j;

	site("\nPartitionName=low Nodes=n1\nPartitionName=high Nodes=n3 MaxTime=30");
	put(ask("low", "cheap", 2, 20));
	j = put_barred_pair();
	ok(j && j->reason == WAIT_PART_TIME_LIMIT, "a job tells of the component that can never start");
	j = put(ask("low", "cheap", 2, 20));
	ok(job_is_running(j) && !(j->bitflags & BACKFILL_SCHED), "and the main pass keeps no nodes for it");
	world_end(&W);
}

static void top_of_components(void)
{
	const struct job *before, *pair;
	uint32_t second;
	char id[16];

	site("\nPartitionName=low Nodes=n1 PriorityJobFactor=2\nPartitionName=high Nodes=n3 MaxTime=30"
	     "\nPriorityType=priority/multifactor\nPriorityWeightPartition=1000");
	put(ask("low", "cheap", 2, 20));
	before = put(ask("low", "cheap", 8, 20));
	pair = put_barred_pair();
	second = pair->ties->het_next->priority;
	(void)snprintf(id, sizeof id, "%u", pair->id);
	rpc_as(&W, 0, REQUEST_TOP_JOB, &(struct top_job_msg){ .job_id = NO_VAL, .job_id_str = id });
	ok(pair->priority == before->priority + 1 && pair->ties->het_next->priority == second, "scontrol top moves no component of another partition");
	world_end(&W);
}

int main(void)
{
	second_qos();
	magnetic_slot(false);
	magnetic_slot(true);
	preferred_victims();
	grace_while_suspended();
	components_take_less_time();
	barred_component();
	top_of_components();
	clock_set_back();
	step_features();
	specialized_cores();
	behind_a_group_limit(false);
	behind_a_group_limit(true);
	return tap_done();
}
