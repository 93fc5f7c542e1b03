/* SPDX-License-Identifier: Apache-2.0
 *
 * A virtual cluster with accounts and limits, whose three users ask for jobs of many shapes and change them
 * while they wait, and whose administrator takes nodes and partitions away.  site_laws.c holds each start
 * against all of that. */
#include "slurmctld/sim/vcluster.h"

#include "slurmctld/core/test/accounts.h"
#include "wire/proto/job.h"
#include "wire/proto/node.h"
#include "wire/proto/part.h"

#define SITE_WITH(select, scheduler, nodes, normal, few) "ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\n" \
	"SelectTypeParameters=" select "\nMinJobAge=60\nReturnToService=1\nSchedulerType=sched/" scheduler "\n" \
	"AccountingStorageType=accounting_storage/slurmdbd\nAccountingStorageEnforce=limits,qos\n" \
	"AccountingStorageTRES=gres/gpu,gres/qpu,gres/shard,license/lic\n" \
	"PriorityType=priority/multifactor\nPriorityWeightQOS=1000\nPriorityWeightAge=100\n" \
	"GresTypes=gpu,shard,qpu\nLicenses=lic:5,two:2\n" \
	"NodeName=c1 " nodes " Sockets=2 CoresPerSocket=4 RealMemory=4000 Gres=gpu:a:2,gpu:b:2 Features=x,y\n" \
	"NodeName=c2 Sockets=2 CoresPerSocket=2 ThreadsPerCore=2 RealMemory=4000 Gres=gpu:a:2,gpu:b:2 Features=x,y\n" \
	"NodeName=c[3-4] CPUs=4 RealMemory=4000 Gres=gpu:2,shard:8 Features=y,z\n" \
	"NodeName=c5 Sockets=1 CoresPerSocket=4 ThreadsPerCore=2 RealMemory=8000 Features=z\n" \
	"NodeName=q1 CPUs=2 RealMemory=2000 Gres=qpu:1\n" \
	"PartitionName=normal Nodes=c[1-5] Default=YES MaxTime=7200 DefMemPerCPU=200 " normal "\n" \
	"PartitionName=few Nodes=c[2-5] MaxTime=3 MaxNodes=2 MaxCPUsPerNode=4 DefMemPerCPU=100 QOS=part PriorityTier=2 " few "\n" \
	"PartitionName=quantum Nodes=q1 MaxTime=60 DefMemPerCPU=500\n"
#define SITE SITE_WITH("CR_Core_Memory", "backfill", "", "", "")

const char *const site_plain[] = { SITE, NULL };
const char *const site_requeueing[] = { SITE "PreemptType=preempt/qos\nPreemptMode=REQUEUE\nSchedulerParameters=bf_licenses\n", NULL };
const char *const site_suspending[] = { SITE "PreemptType=preempt/qos\nPreemptMode=SUSPEND,GANG\n", NULL };

static bool now_and_then(struct vcluster *v, uint32_t one_in)
{
	return vcluster_rnd(v, one_in) == 0;
}

/* What is handed out, who shares, who preempts, and how the scheduler is tuned. */
static const char *conf_draw(struct vcluster *v, char *text, size_t size)
{
	const char *unit = ONE_OF(v, "CR_Core_Memory", "CR_CPU_Memory", "CR_Socket_Memory", "CR_Core");
	const char *manner = ONE_OF(v, "", "", ",CR_LLN", ",CR_Pack_Nodes", ",CR_CORE_DEFAULT_DIST_BLOCK",
				    strstr(unit, "CPU") ? "" : ",CR_ONE_TASK_PER_CORE");
	const char *scheduler = ONE_OF(v, "backfill", "backfill", "backfill", "builtin");
	const char *tuning = ONE_OF(v, "bf_licenses", "pack_serial_at_end", "bf_max_job_user=2", "assoc_limit_stop",
				    "bf_job_part_count_reserve=2", "bf_max_job_start=1", "probable_start", "bf_hetjob_prio=max");
	const char *preemption = ONE_OF(v, "", "PreemptType=preempt/qos\nPreemptMode=REQUEUE\n",
					"PreemptType=preempt/qos\nPreemptMode=SUSPEND,GANG\n",
					"PreemptType=preempt/partition_prio\nPreemptMode=REQUEUE\n",
					"PreemptType=preempt/partition_prio\nPreemptMode=CANCEL\nPreemptParameters=youngest_first\n",
					"PreemptType=preempt/partition_prio\nPreemptMode=SUSPEND,GANG\n");
	const char *normal = ONE_OF(v, "", "", "OverSubscribe=YES:2", "OverSubscribe=FORCE:2", "OverSubscribe=EXCLUSIVE",
				    "ExclusiveUser=YES", "MaxCPUsPerSocket=4", "GraceTime=20");
	const char *few = ONE_OF(v, "", "", "OverSubscribe=FORCE:2", "LLN=YES");
	const char *nodes = ONE_OF(v, "", "", "MemSpecLimit=500", "CoreSpecCount=1");
	const char *network = ONE_OF(v, "", "", "", "Topology=tree", "Topology=block", "Topology=ring", "Topology=torus");
	const char *programs = ONE_OF(v, "", "", "PrologSlurmctld=/p\nEpilogSlurmctld=/e\n", "Prolog=/p\nEpilog=/e\nPrologFlags=Alloc\n",
				      "PrologSlurmctld=/p\nProlog=/p\nPrologFlags=Alloc,DeferBatch\n");

	snprintf(text, size, SITE_WITH("%s%s", "%s", "%s", "%s %s", "%s") "SchedulerParameters=%s\n%s%s%s%s",
		 unit, manner, scheduler, nodes, normal, network, few, tuning, preemption, programs,
		 v->kind->wild ? wild_keys(v) : "", v->kind->wild ? WILD_ALWAYS : "");
	return text;
}

void site_draw(struct vcluster *v)
{
	for (uint32_t i = 0; i < (v->kind->wild ? 1 + vcluster_rnd(v, 2) : 1); i++)
		v->drawn.conf[i] = conf_draw(v, v->drawn.text[i], sizeof(v->drawn.text[i]));
	for (uint32_t n = v->drawn.conf[1] ? vcluster_rnd(v, 3) : 0; n; n--)
		wild_edits(v, v->drawn.text[1], sizeof(v->drawn.text[1]));
	v->drawn.kind = *v->kind;
	v->drawn.kind.conf = v->drawn.conf;
	v->kind = &v->drawn.kind;
}

/* ---- accounts ---------------------------------------------------------- */

/* check_limits() in site_laws.c repeats these limits, so that it need not ask the code under test. */
static void limits_set(struct slurmdb_assoc_rec *a, struct slurmdb_qos_rec *q)
{
	a[1].grp_tres = "cpu=16,mem=9000,node=4,gres/gpu=5";
	a[1].grp_jobs = 6;
	a[2].grp_tres = "license/lic=3";
	a[3].max_jobs = 4;
	a[5].max_tres_pj = "cpu=8";
	a[5].max_tres_pn = "gres/gpu=2";
	q[1].max_tres_pu = "cpu=10,gres/gpu=3";
	q[2].max_tres_pa = "cpu=6";
}

void site_accounts(struct vcluster *v, bool limited)
{
	static const char *const names[] = { "ann", "bob", "cid" };
	struct slurmdb_assoc_rec a[6];
	struct slurmdb_qos_rec q[3];
	struct slurmdb_user_rec u[3];
	struct accounts_lists all = { u, a, q, NULL, 3, 6, 3, 0, NULL, 0, NULL };
	struct core_event ev = { .kind = EV_ACCOUNTS, .accounts = &all };
	struct bitset *below = bitset_new(4);

	assoc(&a[0], 1, 0, "root", NULL, NO_VAL);
	assoc(&a[1], 2, 1, "phys", NULL, NO_VAL);
	assoc(&a[2], 3, 1, "bio", NULL, NO_VAL);
	for (uint32_t i = 0; i < 3; i++) {
		wire_init(&slurmdb_user_rec_desc, &u[i]);
		u[i].name = names[i];
		u[i].uid = SITE_UID + i;
		u[i].default_acct = i < 2 ? "phys" : "bio";
		assoc(&a[3 + i], 4 + i, i < 2 ? 2 : 3, u[i].default_acct, names[i], u[i].uid);
	}
	qos(&q[0], 1, "normal");
	qos(&q[1], 2, "high");
	qos(&q[2], 3, "part");
	q[1].priority = 10;
	bitset_set(below, 1);
	q[1].preempt_bitstr = below;
	if (limited)
		limits_set(a, q);
	if (limited && v->kind->wild && v->w.c->job_count)
		accounts_change(v, &all, a, q);
	step(&v->w, &ev);
	vcluster_collect(v, false);
	bitset_free(below);
	v->limited = limited;
}

/* ---- submissions ------------------------------------------------------- */

static void wants_shape(struct vcluster *v, struct job_desc_msg *d)
{
	d->bitflags |= JOB_NTASKS_SET;
	if (now_and_then(v, 4)) {
		d->cpus_per_task = (uint16_t)(2 + vcluster_rnd(v, 2));
		d->num_tasks = d->min_nodes * (1 + vcluster_rnd(v, 2));
		d->min_cpus = d->num_tasks * d->cpus_per_task;
		d->pn_min_cpus = d->cpus_per_task;
		d->bitflags |= JOB_CPUS_SET;
	} else if (now_and_then(v, 8)) {
		d->pn_min_cpus = (uint16_t)(2 + vcluster_rnd(v, 3));
	}
	if (now_and_then(v, 4))
		d->min_nodes = 1;
	if (!d->mem_per_tres && now_and_then(v, 3))
		d->pn_min_memory = now_and_then(v, 2) ? 500 * (1 + vcluster_rnd(v, 6)) :
			MEM_PER_CPU | 300 * (1 + vcluster_rnd(v, 3));
	if (now_and_then(v, 8))
		d->time_min = 1;
}

/* Options with which a job needs more than it takes, or is charged more than it uses. */
static void wants_layout(struct vcluster *v, struct job_desc_msg *d)
{
	switch (vcluster_rnd(v, 16)) {
	case 0:
		d->ntasks_per_node = (uint16_t)((d->num_tasks + d->max_nodes - 1) / d->max_nodes + vcluster_rnd(v, 2));
		break;
	case 1:
		d->ntasks_per_socket = (uint16_t)(1 + vcluster_rnd(v, 3));
		break;
	case 2:
		d->ntasks_per_core = 1;
		break;
	case 3:
		d->threads_per_core = 1;
		break;
	default:
		break;
	}
}

static void wants_place(struct vcluster *v, struct job_desc_msg *d)
{
	if (now_and_then(v, 3))
		d->partition = ONE_OF(v, "few", "few,normal", "normal,few");
	if (now_and_then(v, 5))
		d->features = ONE_OF(v, "x", "y", "z", "y&z", "x|z");
	else if (now_and_then(v, 8))
		d->req_nodes = ONE_OF(v, "c2", "c3", "c4");
	else if (now_and_then(v, 8))
		d->exc_nodes = ONE_OF(v, "c1", "c[2-3]");
	if (now_and_then(v, 12))
		d->shared = JOB_SHARED_USER;
	else if (d->shared == NO_VAL16 && now_and_then(v, 4))
		d->shared = JOB_SHARED_OK;
}

void site_wants(struct vcluster *v, struct job_desc_msg *d)
{
	if (now_and_then(v, 3))
		d->qos = now_and_then(v, 4) ? "high,normal" : "high";
	if (d->partition)
		return;
	wants_shape(v, d);
	wants_layout(v, d);
	wants_place(v, d);
	buffers_want(v, d);
	if (v->kind->wild)
		wild_wants(v, d);
}

/* ---- changes ----------------------------------------------------------- */

static void change_size(struct vcluster *v, struct job_desc_msg *d)
{
	switch (vcluster_rnd(v, 6)) {
	case 0:
		d->min_nodes = d->max_nodes = 1 + vcluster_rnd(v, 3);
		break;
	case 1:
		d->num_tasks = 1 + vcluster_rnd(v, 8);
		break;
	case 2:
		d->cpus_per_task = (uint16_t)(1 + vcluster_rnd(v, 3));
		break;
	case 3:
		d->pn_min_cpus = (uint16_t)(1 + vcluster_rnd(v, 4));
		break;
	case 4:
		d->pn_min_memory = 500 * (1 + vcluster_rnd(v, 6));
		break;
	default:
		*(now_and_then(v, 2) ? &d->tres_per_node : &d->tres_per_job) = ONE_OF(v, "gres/gpu:1", "gres/gpu:2");
		break;
	}
}

void site_owner_changes(struct vcluster *v, const struct job *j, struct job_desc_msg *d)
{
	switch (vcluster_rnd(v, 10)) {
	case 0:
		d->partition = ONE_OF(v, "few", "normal", "few,normal");
		break;
	case 1:
		d->qos = ONE_OF(v, "high", "normal");
		break;
	case 2:
		d->features = ONE_OF(v, "x", "z", "");
		break;
	case 3:
		*(now_and_then(v, 2) ? &d->req_nodes : &d->exc_nodes) = ONE_OF(v, "c2", "c4", "");
		break;
	case 4:
		d->licenses = ONE_OF(v, "lic:2", "");
		break;
	default:
		change_size(v, d);
		break;
	}
	d->user_id = j->uid;
	vcluster_send(v, j->uid, REQUEST_UPDATE_JOB, d);
}

static void node_set(struct vcluster *v, const char *names, uint32_t state)
{
	struct update_node_msg m;

	wire_init(&update_node_msg_desc, &m);
	m.node_names = names;
	m.node_state = state;
	m.reason = state == NODE_RESUME ? NULL : "work";
	vcluster_send(v, 0, REQUEST_UPDATE_NODE, &m);
}

static void part_set(struct vcluster *v, const char *name, uint16_t state)
{
	struct update_partition_msg m;

	part_unchanged(&m);
	m.name = name;
	m.state_up = state;
	vcluster_send(v, 0, REQUEST_UPDATE_PARTITION, &m);
}

void site_admin_orders(struct vcluster *v)
{
	const char *node = ONE_OF(v, "c1", "c2", "c3", "c4", "c5");

	if (now_and_then(v, 4))
		part_set(v, ONE_OF(v, "normal", "few"), now_and_then(v, 4) ? PARTITION_DOWN : PARTITION_UP);
	else if (now_and_then(v, 4))
		node_set(v, node, now_and_then(v, 3) ? NODE_STATE_DOWN : NODE_STATE_DRAIN);
	else
		node_set(v, node, NODE_RESUME);
}

void site_opens(struct vcluster *v)
{
	part_set(v, "normal", PARTITION_UP);
	part_set(v, "few", PARTITION_UP);
	for (uint32_t i = 0; i < VNODES; i++)
		node_set(v, v->node[i].name, NODE_RESUME);
	site_accounts(v, false);
}
