/* SPDX-License-Identifier: Apache-2.0
 *
 * People who use the rarer options and orders, in any mixture: steps, jobs that shrink, reservations with flags,
 * partitions and nodes that are changed under running jobs.  Nobody says here when a job may start.  The controller
 * has to live on, hand out nothing twice, and have everything back when all jobs are cancelled. */
#include "slurmctld/sim/vcluster.h"

#include <signal.h>

#include "slurmctld/core/state/resv.h"
#include "wire/proto/job.h"
#include "wire/proto/node.h"
#include "wire/proto/part.h"
#include "wire/proto/step.h"

#define SOME_NODES(v) ONE_OF(v, "c1", "c2", "c3", "c5", "c[1-2]", "c[2-4]", "c[3-5]", "c[1-5]")

static uint16_t up_to(struct vcluster *v, uint32_t most)
{
	return (uint16_t)(1 + vcluster_rnd(v, most));
}

const char *wild_keys(struct vcluster *v)
{
	return ONE_OF(v, "MaxMemPerCPU=400\n", "MpiParams=ports=12000-12009\n", "PriorityWeightFairshare=500\nPriorityWeightJobSize=300\n"
		      "PriorityWeightPartition=200\nPriorityWeightTRES=cpu=100,gres/gpu=100\nPriorityCalcPeriod=1\n", WITH_RESOURCES,
		      "", "RebootProgram=/bin/true\nResumeTimeout=90\n", "MCSPlugin=mcs/user\nMCSParameters=enforced,select\n",
		      "SuspendProgram=/off\nResumeProgram=/on\nSuspendTime=60\nSuspendTimeout=20\nResumeTimeout=90\n",
		      "RequeueExit=1\nMaxBatchRequeue=2\n", "OverTimeLimit=1\nResvOverRun=1\n", "CompleteWait=10\nInactiveLimit=60\n");
}

void wild_edits(struct vcluster *v, char *text, size_t size)
{
	static const char *const edits[][2] = {
		{ "c[3-4] CPUs=4", "c[3-4] CPUs=2" }, { "c[3-4] CPUs=4", "c[3-4] CPUs=6" },
		{ "Sockets=1 CoresPerSocket=4 ThreadsPerCore=2 RealMemory=8000", "Sockets=2 CoresPerSocket=4 RealMemory=2000" },
		{ "Gres=gpu:2,shard:8", "Gres=gpu:1" }, { "Gres=gpu:2,shard:8", "" }, { "Gres=gpu:a:2,gpu:b:2", "Gres=gpu:c:4" },
		{ "Features=z", "Features=x Gres=qpu:2" }, { "GresTypes=gpu,shard,qpu", "GresTypes=qpu,nic,shard,gpu" },
		{ "Licenses=lic:5,two:2", "Licenses=new:1,lic:3" }, { "Name=few", "Name=more" }, { "Nodes=c[1-5]", "Nodes=c[1-3]" },
		{ "NodeName=c1 ", "NodeName=a[1-70] CPUs=1 State=FUTURE\nNodeName=c1 " },
		{ "NodeName=q1 CPUs=2 RealMemory=2000 Gres=qpu:1", "NodeName=q1 CPUs=2 State=FUTURE" },
		{ "license/lic", "license/lic,gres/gpu:a" },
	};
	const char *const *e = edits[vcluster_rnd(v, sizeof(edits) / sizeof(edits[0]))];
	bool twice = strstr(e[1], "NodeName=a[") && strstr(text, "NodeName=a[");        /* slurm.conf may name a node only once */
	char *at = twice ? NULL : strstr(text, e[0]), *rest = at ? mem_strdup(at + strlen(e[0])) : NULL;

	if (at)
		snprintf(at, size - (size_t)(at - text), "%s%s", e[1], rest);
	free(rest);
}

/* ---- jobs -------------------------------------------------------------- */

void wild_wants(struct vcluster *v, struct job_desc_msg *d)
{
	switch (vcluster_rnd(v, 30)) {
	case 0: d->contiguous = 1; break;
	case 1: d->overcommit = 1; break;
	case 2: d->prefer = ONE_OF(v, "x", "z", "x&y"); break;
	case 3: d->features = ONE_OF(v, "[x|z]", "x*1&z*1", "[x*1&z*1]", "(x&y)|z"); break;
	case 4: d->deadline = v->w.now + 60 * up_to(v, 10); break;
	case 5: d->core_spec = 1; break;
	case 6: d->cores_per_socket = up_to(v, 4); break;
	case 7: d->ntasks_per_tres = up_to(v, 2); break;
	case 8: d->pn_min_memory = 0; break;
	case 9: d->max_nodes += up_to(v, 2); break;
	case 10: d->reservation = ONE_OF(v, "w0", "w1", "w0,w1"); break;
	case 11: d->partition = ONE_OF(v, "more", "more,normal", "few,more"); break;
	case 12: d->bitflags |= ANY_OF(v, uint64_t, SPREAD_JOB, USE_MIN_NODES, GRES_ENFORCE_BIND, GRES_DISABLE_BIND); break;
	case 13:
		d->warn_signal = SIGUSR1;
		d->warn_time = up_to(v, 200);
		break;
	case 14:
		d->sockets_per_node = up_to(v, 2);
		d->tres_per_socket = "gres/gpu:1";
		break;
	case 15: case 16: case 17: d->kill_on_node_fail = 0; break;
	case 18: d->segment_size = up_to(v, 2); break;
	case 19:
		d->req_switch = 1;
		d->wait4switch = 100;
		break;
	case 20: d->licenses = ONE_OF(v, "flat:1", "natural:2", "flat:2,natural:1"); break;
	case 21: case 22: d->mail_type = ANY_OF(v, uint16_t, 0x00f, 0x7ff); break;      /* begin to requeue; all */
	case 23: case 24: d->script = d->script ? "#!/bin/sh\n#SLUICE retry=time:2\ntrue\n" : NULL; break;
	case 25: d->resv_port_cnt = up_to(v, 4); break;
	default: break;
	}
}

/* salloc, which ends it or is never heard of again. */
static void job_allocates(struct vcluster *v, const struct job *other)
{
	struct job_desc_msg *d = desc(&v->w, false);
	struct complete_job_allocation_msg m;

	if (other && !other->batch) {
		wire_init(&complete_job_allocation_msg_desc, &m);
		m.step_id.job_id = other->id;
		vcluster_send(v, other->uid, REQUEST_COMPLETE_JOB_ALLOCATION, &m);
		return;
	}
	d->min_nodes = d->max_nodes = up_to(v, 3);
	d->num_tasks = d->min_cpus = d->min_nodes * up_to(v, 3);
	d->immediate = vcluster_rnd(v, 4) == 0;
	site_wants(v, d);
	vcluster_send(v, v->w.uid, REQUEST_RESOURCE_ALLOCATION, d);
}

static void job_changes(struct vcluster *v, const struct job *j)
{
	struct job_desc_msg *d = change_desc(v, j);
	char on[40];

	snprintf(on, sizeof(on), "%s:%u", ONE_OF(v, "after", "afterany", "afternotok", "aftercorr"), any_job(v)->id);
	switch (vcluster_rnd(v, 10)) {
	case 0: case 1: d->min_nodes = d->max_nodes = up_to(v, 2); break;
	case 2: case 3: d->req_nodes = SOME_NODES(v); break;
	case 4: d->dependency = on; break;
	case 5: d->array_inx = ONE_OF(v, "0", "1", "2"); break;         /* the throttle */
	case 6: d->reservation = ONE_OF(v, "w0", "w1", ""); break;
	case 7: d->end_time = v->w.now + up_to(v, 200); break;
	case 8: d->licenses = job_is_pending(j) && !j->array ? "two:1" : ""; break;  /* root could give it more than there are */
	default: d->qos = ONE_OF(v, "high", "normal"); break;
	}
	vcluster_send(v, 0, REQUEST_UPDATE_JOB, d);
}

static void job_requeues(struct vcluster *v, const struct job *j)
{
	struct job_requeue_msg m;

	wire_init(&job_requeue_msg_desc, &m);
	m.step_id.job_id = j->id;
	m.flags = ANY_OF(v, uint32_t, JOB_REQUEUE_HOLD, JOB_REQUEUE_HOLD | JOB_SPECIAL_EXIT, JOB_RUNNING);
	vcluster_send(v, 0, REQUEST_JOB_REQUEUE, &m);
}

static void job_to_top(struct vcluster *v, const struct job *j)
{
	char id[16];

	snprintf(id, sizeof(id), "%u", j->id);
	vcluster_send(v, 0, REQUEST_TOP_JOB, &(struct top_job_msg){ .job_id = NO_VAL, .job_id_str = id });
}

/* ---- steps ------------------------------------------------------------- */

static void step_begins(struct vcluster *v, const struct job *j)
{
	struct job_step_create_request_msg m = *step_desc(&v->w, j->id);

	m.user_id = j->uid;
	m.min_nodes = m.max_nodes = up_to(v, j->alloc->node_count);
	m.num_tasks = m.min_nodes + vcluster_rnd(v, 3);
	m.cpu_count = m.num_tasks * up_to(v, 2);
	m.task_dist = ANY_OF(v, uint32_t, DIST_BLOCK, DIST_CYCLIC);
	m.resv_port_cnt = ANY_OF(v, uint16_t, NO_VAL16, NO_VAL16, 0, 3);
	m.time_limit = ANY_OF(v, uint32_t, NO_VAL, NO_VAL, 1);
	m.pn_min_memory = ANY_OF(v, uint64_t, 0, 100, MEM_PER_CPU | 100);
	m.flags = ANY_OF(v, uint32_t, SSF_EXCLUSIVE, SSF_EXCLUSIVE, SSF_EXCLUSIVE | SSF_WHOLE, SSF_OVERLAP_FORCE, SSF_OVERCOMMIT,
			 SSF_EXCLUSIVE | SSF_NO_KILL);
	if (vcluster_rnd(v, 3) == 0)
		*ANY_OF(v, const char **, &m.tres_per_step, &m.tres_per_node, &m.tres_per_task) = ONE_OF(v, "gres/gpu:1", "gres/shard:1");
	vcluster_send(v, j->uid, REQUEST_JOB_STEP_CREATE, &m);
}

/* On one of its nodes, or on all. */
static void step_ends(struct vcluster *v, const struct job *j)
{
	const struct step *s = j->steps;
	struct step_complete_msg m;

	while (s->next && vcluster_rnd(v, 2))
		s = s->next;
	wire_init(&step_complete_msg_desc, &m);
	m.step_id.job_id = j->id;
	m.step_id.step_id = s->id;
	m.range_last = s->node_count - 1;
	if (s->node_count && vcluster_rnd(v, 2))
		m.range_first = m.range_last = vcluster_rnd(v, s->node_count);
	vcluster_send(v, 0, REQUEST_STEP_COMPLETE, &m);
}

/* ---- the administrator ------------------------------------------------- */

static void reserves(struct vcluster *v)
{
	static const uint32_t uid = SITE_UID;
	struct event_name known = { "ann", true, &uid, 1 };
	struct core_event ev = { .kind = EV_RPC, .conn = 7, .names = &known, .name_count = 1,
				 .caller = { .root_or_slurm = true, .operator_ = true } };
	struct update_resv_msg m;
	struct resv_name_msg gone;

	wire_init(&update_resv_msg_desc, &m);
	wire_init(&resv_name_msg_desc, &gone);
	m.name = gone.name = ONE_OF(v, "w0", "w1");
	m.end_time = (int64_t)NO_VAL;
	m.max_start_delay = m.purge_comp_time = m.node_cnt = m.core_cnt = NO_VAL;
	m.start_time = v->w.now + vcluster_rnd(v, 100);
	m.duration = up_to(v, 8);
	m.users = "ann";
	switch (vcluster_rnd(v, 5)) {
	case 0: m.node_cnt = up_to(v, 3); break;
	case 1: m.core_cnt = up_to(v, 10); break;
	case 2: m.licenses = "lic:2"; break;
	default: m.node_list = SOME_NODES(v); break;
	}
	for (uint32_t n = vcluster_rnd(v, 3); n; n--)
		m.flags |= ANY_OF(v, uint64_t, RESV_MAINT, RESV_IGN_JOBS, RESV_OVERLAP, RESV_FLEX, RESV_MAGNETIC, RESV_REPLACE,
				  RESV_REPLACE_DOWN, RESV_HOURLY, RESV_TIME_FLOAT, RESV_PURGE_COMP, RESV_STATIC, RESV_ANY_NODES,
				  RESV_NO_HOLD_JOBS);
	ev.type = !resv_find(v->w.c, m.name) ? REQUEST_CREATE_RESERVATION :
		vcluster_rnd(v, 2) ? REQUEST_UPDATE_RESERVATION : REQUEST_DELETE_RESERVATION;
	if (ev.type == REQUEST_UPDATE_RESERVATION && vcluster_rnd(v, 2))
		m.start_time = (int64_t)NO_VAL;
	ev.body = ev.type == REQUEST_DELETE_RESERVATION ? (const void *)&gone : &m;
	step(&v->w, &ev);
	v->reservations += ev.type == REQUEST_CREATE_RESERVATION && resv_find(v->w.c, m.name);
	vcluster_collect(v, false);
}

static void partition_changes(struct vcluster *v)
{
	struct update_partition_msg m;

	part_unchanged(&m);
	m.name = ONE_OF(v, "normal", "few", "more", "more");
	if (streq(m.name, "more") && vcluster_rnd(v, 4) == 0) {
		vcluster_send(v, 0, REQUEST_DELETE_PARTITION, &(struct delete_partition_msg){ m.name });
		return;
	}
	switch (part_find(v->w.c, m.name) ? vcluster_rnd(v, 7) : 0) {
	case 0: m.nodes = SOME_NODES(v); break;
	case 1: m.max_share = ANY_OF(v, uint16_t, 0, 1, 2, SHARED_FORCE | 2); break;
	case 2: m.priority_tier = up_to(v, 3); break;
	case 3: m.grace_time = 30 * vcluster_rnd(v, 3); break;
	case 4: m.over_time_limit = up_to(v, 2); break;
	case 5: m.qos_char = ONE_OF(v, "part", ""); break;
	default: m.preempt_mode = ANY_OF(v, uint16_t, 0, PREEMPT_MODE_CANCEL, PREEMPT_MODE_REQUEUE, PREEMPT_MODE_SUSPEND); break;
	}
	vcluster_send(v, 0, part_find(v->w.c, m.name) ? REQUEST_UPDATE_PARTITION : REQUEST_CREATE_PARTITION, &m);
}

static void node_changes(struct vcluster *v)
{
	struct update_node_msg m;

	wire_init(&update_node_msg_desc, &m);
	m.node_names = SOME_NODES(v);
	m.node_state = m.weight = m.resume_after = NO_VAL;
	switch (vcluster_rnd(v, 4)) {
	case 0: m.weight = up_to(v, 3); break;
	case 1: m.features = m.features_act = ONE_OF(v, "x", "x,y", "y,z"); break;
	default:
		m.node_names = ONE_OF(v, "c1", "c2", "c3", "c4", "c5");
		m.node_state = ANY_OF(v, uint32_t, NODE_STATE_DOWN, NODE_STATE_FAIL, NODE_STATE_FUTURE, NODE_STATE_IDLE, NODE_RESUME,
				      NODE_STATE_POWER_DOWN, NODE_STATE_POWER_UP, NODE_STATE_POWER_DOWN | NODE_STATE_POWERED_DOWN);
		m.reason = "work";
		break;
	}
	vcluster_send(v, 0, REQUEST_UPDATE_NODE, &m);
}

static void reboots(struct vcluster *v)
{
	struct reboot_msg m;

	wire_init(&reboot_msg_desc, &m);
	m.node_list = SOME_NODES(v);
	m.flags = (uint16_t)vcluster_rnd(v, 2);         /* ASAP */
	m.next_state = ANY_OF(v, uint32_t, NO_VAL, NODE_RESUME, NODE_STATE_DOWN);
	vcluster_send(v, 0, REQUEST_REBOOT_NODES, &m);
}

static const struct job *running_job(struct vcluster *v)
{
	const struct job *found = NULL;
	uint32_t n = 0;

	for (const struct job *j = v->w.c->job_first; j; j = j->next)
		if (job_is_running(j) && vcluster_rnd(v, ++n) == 0)
			found = j;
	return found;
}

void wild_acts(struct vcluster *v)
{
	const struct job *runs = running_job(v), *any = any_job(v);
	uint32_t what = vcluster_rnd(v, 30);

	if (what >= 23 && any)
		orders_give(v, runs && vcluster_rnd(v, 2) ? runs : any);
	else if (what < 3 && runs && runs->steps)
		step_ends(v, runs);
	else if (what < 9 && runs)
		step_begins(v, runs);
	else if (what < 13 && any)
		job_changes(v, runs && vcluster_rnd(v, 2) ? runs : any);
	else if (what < 14 && any)
		(vcluster_rnd(v, 2) ? job_requeues : job_to_top)(v, any);
	else if (what < 17)
		reserves(v);
	else if (what < 19)
		partition_changes(v);
	else if (what < 21)
		job_allocates(v, runs);
	else
		(vcluster_rnd(v, 4) ? node_changes : reboots)(v);
}
