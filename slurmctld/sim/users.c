/* SPDX-License-Identifier: Apache-2.0
 *
 * The people of the virtual cluster: what they submit, change and reserve at random, and
 * the configurations they live under. */
#include "slurmctld/sim/vcluster.h"

#include <signal.h>

#include "slurmctld/core/state/resv.h"
#include "wire/proto/job.h"
#include "wire/proto/resv.h"
#include "wire/proto/step.h"

/* ---- where they live --------------------------------------------------- */

#define HEAD "ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\n" \
	"SelectTypeParameters=CR_Core_Memory\nMinJobAge=60\n"

/* A configuration that changes. */
static const char *const changing[] = {
	world_conf,
	/* c4 goes, c5 comes */
	HEAD "ReturnToService=1\nGresTypes=qpu\n"
	"NodeName=c[1-3] CPUs=4 RealMemory=4000\nNodeName=c5 CPUs=8 RealMemory=8000\n"
	"NodeName=q1 CPUs=2 RealMemory=2000 Gres=qpu:2\n"
	"PartitionName=normal Nodes=c[1-3],c5 Default=YES MaxTime=7200 DefMemPerCPU=500\n"
	"PartitionName=quantum Nodes=q1 MaxTime=60 DefMemPerCPU=500\n",
	/* other shapes, shared cores, another gres, all five */
	HEAD "ReturnToService=2\nGresTypes=qpu,gpu\n"
	"NodeName=c[1-5] CPUs=8 RealMemory=4000\n"
	"NodeName=q1 CPUs=2 RealMemory=2000 Gres=qpu:1,gpu:1\n"
	"PartitionName=normal Nodes=c[1-5] Default=YES MaxTime=7200 DefMemPerCPU=500 "
	"OverSubscribe=FORCE:2\n"
	"PartitionName=quantum Nodes=q1 MaxTime=60 DefMemPerCPU=500\n",
	NULL
};

#define MACHINES "AccountingStorageTRES=gres/gpu,gres/qpu,gres/shard\nReturnToService=1\nGresTypes=gpu,shard,qpu\nLicenses=lic:5,two:2\n" \
	"NodeName=c[1-2] Sockets=2 CoresPerSocket=4 RealMemory=4000 Gres=gpu:a:2,gpu:b:2\n" \
	"NodeName=c[3-4] CPUs=4 RealMemory=4000 Gres=gpu:2,shard:8\n" \
	"NodeName=q1 CPUs=2 RealMemory=2000 Gres=qpu:1\n" \
	"PartitionName=normal Nodes=c[1-4] Default=YES MaxTime=7200 DefMemPerCPU=200\n" \
	"PartitionName=quantum Nodes=q1 MaxTime=60 DefMemPerCPU=500\n"
#define HIGH "PartitionName=high Nodes=c[1-4] PriorityTier=5 MaxTime=7200 DefMemPerCPU=200\n"

static const char *const plain[] = { HEAD MACHINES, NULL };
static const char *const requeueing[] = {
	HEAD MACHINES HIGH "PreemptType=preempt/partition_prio\nPreemptMode=REQUEUE\n"
	"PreemptParameters=reclaim_licenses\nSchedulerParameters=bf_licenses\n", NULL
};
static const char *const suspending[] = {
	HEAD MACHINES HIGH "PreemptType=preempt/partition_prio\nPreemptMode=SUSPEND,GANG\n", NULL
};

static const char *const slicing[] = {
	HEAD "ReturnToService=1\nPreemptMode=GANG\nSchedulerTimeSlice=20\n"
	"NodeName=c[1-4] CPUs=4 RealMemory=4000\nNodeName=q1 CPUs=2 RealMemory=2000\n"
	"PartitionName=normal Nodes=c[1-4] Default=YES MaxTime=7200 DefMemPerCPU=200 OverSubscribe=FORCE:3\n"
	"PartitionName=quantum Nodes=q1 MaxTime=60 DefMemPerCPU=500\n", NULL
};

const struct vkind *vkind_of(uint64_t seed)
{
	static const struct vkind kinds[] = {
		{ .conf = changing },
		{ .conf = plain, .devices = true, .licenses = true },
		{ .conf = requeueing, .devices = true, .licenses = true, .high = true },
		{ .conf = suspending, .devices = true, .licenses = true, .high = true },
		{ .conf = slicing },
		{ .conf = site_plain, .devices = true, .licenses = true, .site = true },
		{ .conf = site_requeueing, .devices = true, .licenses = true, .site = true },
		{ .conf = site_suspending, .devices = true, .licenses = true, .site = true },
	};
	static const struct vkind drawn = { .devices = true, .licenses = true, .site = true };
	static const struct vkind wild = { .devices = true, .licenses = true, .site = true, .wild = true };
	const size_t count = sizeof(kinds) / sizeof(kinds[0]);

	switch (seed / count % 3) {
	case 0:
		return &kinds[seed % count];
	case 1:
		return &drawn;
	default:
		return &wild;
	}
}

/* ---- what they do ------------------------------------------------------ */

struct job *any_job(struct vcluster *v)
{
	uint32_t k = v->w.c->job_count ? vcluster_rnd(v, v->w.c->job_count) : 0;
	struct job *j = v->w.c->job_first;

	while (j && k--)
		j = j->next;
	return j;
}

static struct vwish *ack(struct vcluster *v, uint32_t id)
{
	struct vwish *w = wish_at(v, id);

	if (w->acked)
		vcluster_fault(v, "job id %u was given out twice", id);
	w->acked = 1;
	return w;
}

/* For the whole job or for each task, with their CPUs and memory. */
static void wants_gpus(struct vcluster *v, struct job_desc_msg *d)
{
	static const char *const job[] = { "gres/gpu:1", "gres/gpu:2", "gres/gpu:3", "gres/gpu:5" };
	static const char *const per[] = { "gres/gpu:1", "gres/gpu:2" };
	static const char *const mem[] = { "gres/gpu:300", "gres/gpu:1500" };

	if (vcluster_rnd(v, 3)) {
		d->tres_per_job = job[vcluster_rnd(v, 4)];
	} else {        /* CPUs of a few GPUs are not enough for many tasks */
		d->tres_per_task = "gres/gpu:1";
		d->cpus_per_tres = vcluster_rnd(v, 3) ? NULL : per[vcluster_rnd(v, 2)];
	}
	if (vcluster_rnd(v, 3) == 0)
		d->mem_per_tres = mem[vcluster_rnd(v, 2)];
}

/* Devices, licenses, another partition, a reservation. */
static void wants_more(struct vcluster *v, struct job_desc_msg *d)
{
	static const char *const gres[] = { "gres:gpu:1", "gres:gpu:2", "gres:gpu:a:1", "gres:shard:3",
					    "gres:gpu:b:2,gres:gpu:a:1", "gres:shard:1" };
	static const char *const lic[] = { "lic:1", "lic:3", "two:1", "lic:2,two:2", "two:2|lic:1" };
	const struct resv *r = v->w.c->resv_first;

	if (v->kind->devices && vcluster_rnd(v, 3) == 0)
		d->tres_per_node = gres[vcluster_rnd(v, 6)];
	else if (v->kind->devices && vcluster_rnd(v, 3) == 0)
		wants_gpus(v, d);
	if (v->kind->licenses && vcluster_rnd(v, 4) == 0)
		d->licenses = lic[vcluster_rnd(v, 5)];
	if (v->kind->high && vcluster_rnd(v, 4) == 0)
		d->partition = "high";
	if (r && vcluster_rnd(v, 6) == 0)
		d->reservation = r->name;
	if (vcluster_rnd(v, 6) == 0) {
		d->partition = "quantum";
		d->min_nodes = d->max_nodes = d->num_tasks = d->min_cpus = 1;
		d->tres_per_node = "gres:qpu:1";
	}
}

void user_submits(struct vcluster *v)
{
	struct job_desc_msg *d = desc(&v->w, true);
	const struct job *on = any_job(v);
	struct vwish w = { 0 };
	char text[40];
	uint32_t id;

	d->min_nodes = 1 + vcluster_rnd(v, 3);
	d->max_nodes = d->min_nodes;
	d->num_tasks = d->min_cpus = d->min_nodes * (1 + vcluster_rnd(v, 4));
	d->time_limit = 1 + vcluster_rnd(v, 4);
	d->requeue = (uint16_t)vcluster_rnd(v, 2);
	if (vcluster_rnd(v, 6) == 0)
		d->array_inx = vcluster_rnd(v, 2) ? "1-4" : "0-9%3";
	if (vcluster_rnd(v, 5) == 0)
		d->shared = JOB_SHARED_NONE;
	wants_more(v, d);
	if (on && vcluster_rnd(v, 5) == 0) {
		w.after_ok = vcluster_rnd(v, 2) == 0;
		/* a task of an array has no request of its own; a component may end by itself
		 * and be run again with the others */
		w.after = (!on->array_job_id || on->array_job_id == on->id) && !on->rare->het_job_id ?
			on->id : 0;
		snprintf(text, sizeof(text), "%s:%u", w.after_ok ? "afterok" : "afterany", on->id);
		d->dependency = text;
		d->bitflags |= KILL_INV_DEP;
	}
	if (v->kind->site)
		site_wants(v, d);
	if (v->kind->site && !d->dependency && vcluster_rnd(v, 6) == 0) {
		d->name = SITE_SINGLETON;
		d->dependency = "singleton";
	}
	w.throttle = d->array_inx && strchr(d->array_inx, '%') ? 3 : 0;
	if (vcluster_rnd(v, 8) == 0)
		d->begin_time = w.begin = v->w.now + vcluster_rnd(v, 300);
	if (vcluster_rnd(v, 8) == 0)    /* sbatch --test-only first */
		vcluster_send(v, v->w.uid, REQUEST_JOB_WILL_RUN, d);
	id = submit(&v->w, d);
	vcluster_collect(v, false);
	if (id) {
		w.acked = 1;
		w.script = wish_at(v, id)->script;
		*ack(v, id) = w;
	} else if (reply_rc(&v->w) == -999) {
		vcluster_fault(v, "a submission was not answered");
	}
}

/* Two or three components, acknowledged by the leader's number. */
void user_submits_het(struct vcluster *v)
{
	const struct submit_response_msg *r;
	struct job_desc_msg part[3];
	struct job_desc_list_msg m = { .cnt = (uint16_t)(2 + vcluster_rnd(v, 2)), .tmp_msg = part };

	for (uint32_t i = 0; i < m.cnt; i++) {
		part[i] = *desc(&v->w, !i);
		/* no more than there are in all */
		part[i].min_nodes = part[i].max_nodes = i ? 1 : 1 + vcluster_rnd(v, 2);
		part[i].num_tasks = part[i].min_cpus = part[i].min_nodes * (1 + vcluster_rnd(v, 4));
		part[i].time_limit = 1 + vcluster_rnd(v, 4);
		part[i].requeue = (uint16_t)vcluster_rnd(v, 2);
		if (i == 1 && vcluster_rnd(v, 2)) {
			part[i].partition = "quantum";
			part[i].min_nodes = part[i].max_nodes = 1;
			part[i].num_tasks = part[i].min_cpus = 1;
		}
		if (v->kind->high && !part[i].partition && vcluster_rnd(v, 2))
			part[i].partition = "high";
		if (v->kind->site && vcluster_rnd(v, 3) == 0 && !part[i].partition)
			wants_gpus(v, &part[i]);
		if (v->kind->site)
			site_wants(v, &part[i]);
		if (vcluster_rnd(v, 8) == 0)
			part[i].begin_time = v->w.now + vcluster_rnd(v, 300);
	}
	rpc_as(&v->w, v->w.uid, REQUEST_SUBMIT_BATCH_HET_JOB, &m);
	r = reply(&v->w, RESPONSE_SUBMIT_BATCH_JOB);
	if (!r && reply_rc(&v->w) == -999)
		vcluster_fault(v, "a submission was not answered");
	vcluster_collect(v, false);
	for (const struct job *k = r ? job_find(v->w.c, r->step_id.job_id) : NULL; k;
	     k = k->ties->het_next)
		ack(v, k->id);
}

/* Whole nodes, or some devices and the cores near them, now or soon, for the user or for somebody who never comes. */
void admin_reserves(struct vcluster *v)
{
	static const uint32_t uids[] = { 1000, 2000 };
	static const char *const users[] = { "alice", "nobody" };
	static const char *const gres[] = { "gres/gpu=1", "gres/gpu=2", "gres/qpu=1", "gres/shard=2" };
	static const char *const nodes[] = { "c1", "c[2-3]", "c4", "q1", "c[1-4]" };
	const char *name = (const char *[]){ "r0", "r1", "r2" }[vcluster_rnd(v, 3)];
	uint32_t who = vcluster_rnd(v, 2);
	struct event_name known = { users[who], true, &uids[who], 1 };
	struct core_event ev = {
		.kind = EV_RPC, .conn = 7, .names = &known, .name_count = 1,
		.caller = { .root_or_slurm = true, .operator_ = true },
	};
	struct update_resv_msg m;
	struct resv_name_msg gone;

	wire_init(&update_resv_msg_desc, &m);
	wire_init(&resv_name_msg_desc, &gone);
	m.name = gone.name = name;
	m.end_time = (int64_t)NO_VAL;
	m.max_start_delay = m.purge_comp_time = m.node_cnt = m.core_cnt = NO_VAL;
	m.start_time = v->w.now + vcluster_rnd(v, 400);
	m.duration = 1 + vcluster_rnd(v, 8);
	m.node_list = nodes[vcluster_rnd(v, 5)];
	m.users = users[who];
	if (vcluster_rnd(v, 2))
		m.tres_str = gres[vcluster_rnd(v, 4)];
	m.flags = m.tres_str == gres[3] ? RESV_TRES_PER_NODE : 0;
	ev.type = resv_find(v->w.c, name) ? REQUEST_DELETE_RESERVATION : REQUEST_CREATE_RESERVATION;
	ev.body = ev.type == REQUEST_DELETE_RESERVATION ? (const void *)&gone : &m;
	step(&v->w, &ev);
	v->reservations += ev.type == REQUEST_CREATE_RESERVATION &&
		resv_find(v->w.c, name) != NULL;
	vcluster_collect(v, false);
}

struct job_desc_msg *change_desc(struct vcluster *v, const struct job *j)
{
	struct job_desc_msg *d = desc(&v->w, false);

	d->min_nodes = d->min_cpus = d->num_tasks = d->time_limit = d->nice = NO_VAL;
	d->cpus_per_task = d->reboot = d->immediate = NO_VAL16;
	d->name = d->work_dir = d->std_out = d->alloc_node = NULL;
	d->step_id.job_id = j->id;
	return d;
}

static void user_suspends(struct vcluster *v, const struct job *j)
{
	struct suspend_msg m;

	wire_init(&suspend_msg_desc, &m);
	m.step_id.job_id = j->rare->het_job_id ? j->rare->het_job_id : j->id;
	m.op = job_base(j) == JOB_SUSPENDED;
	vcluster_send(v, 0, REQUEST_SUSPEND, &m);
}

void user_cancels(struct vcluster *v, const struct job *j, uint16_t flags)
{
	struct job_step_kill_msg k;

	wire_init(&job_step_kill_msg_desc, &k);
	k.step_id.job_id = j->id;
	k.signal = SIGKILL;
	k.flags = flags;
	vcluster_send(v, 0, REQUEST_KILL_JOB, &k);
}

void user_changes(struct vcluster *v)
{
	struct job *j = any_job(v);
	struct job_requeue_msg q;
	struct job_desc_msg *d;

	if (!j)
		return;
	if (v->kind->site && vcluster_rnd(v, 2)) {
		site_owner_changes(v, j, change_desc(v, j));
		return;
	}
	switch (vcluster_rnd(v, 5)) {
	case 4:
		user_suspends(v, j);
		break;
	case 0:
		user_cancels(v, j, vcluster_rnd(v, 2) ? KILL_ARRAY_TASK : 0);
		break;
	case 1:
		/* a singleton that was over has let the next one go: as in stock both may run then */
		if (streq(job_str(j, JS_NAME), SITE_SINGLETON))
			break;
		wire_init(&job_requeue_msg_desc, &q);
		q.step_id.job_id = j->id;
		vcluster_send(v, 0, REQUEST_JOB_REQUEUE, &q);
		break;
	case 2:         /* hold, release */
		d = change_desc(v, j);
		d->priority = vcluster_rnd(v, 2) ? 0 : INFINITE;
		vcluster_send(v, 0, REQUEST_UPDATE_JOB, d);
		break;
	default:
		d = change_desc(v, j);
		d->time_limit = 1 + vcluster_rnd(v, 5);
		vcluster_send(v, 0, REQUEST_UPDATE_JOB, d);
		break;
	}
}

void users_release(struct vcluster *v)
{
	for (struct job *j = v->w.c->job_first; j; j = j->next) {
		if (job_base(j) == JOB_SUSPENDED)
			user_suspends(v, j);
	}
	for (struct job *j = v->w.c->job_first; j; j = j->next) {
		struct job_desc_msg *d = change_desc(v, j);

		bool kept = job_is_pending(j) && job_str(j, JS_RESERVATION);

		if ((j->priority && !kept) || job_is_finished(j))
			continue;
		if (!j->priority)
			d->priority = INFINITE;
		if (kept)       /* which is over, and does not come back */
			d->reservation = "";
		vcluster_send(v, 0, REQUEST_UPDATE_JOB, d);
	}
}

