/* SPDX-License-Identifier: Apache-2.0
 *
 * More of what the people of wild.c do: scancel with filters and signals, questions about jobs in any state,
 * triggers, crontabs, and accounts that change under running jobs. */
#include "slurmctld/sim/vcluster.h"

#include <signal.h>

#include "slurmctld/core/sched/explain.h"
#include "slurmctld/core/state/trigger.h"
#include "wire/proto/alloc.h"

static uint16_t any_signal(struct vcluster *v)
{
	return ANY_OF(v, uint16_t, SIGKILL, SIGKILL, SIGTERM, SIGUSR1, SIGSTOP, SIGCONT);
}

static uint16_t any_kill_flags(struct vcluster *v)
{
	return ANY_OF(v, uint16_t, 0, 0, KILL_JOB_BATCH, KILL_FULL_JOB, KILL_HURRY, KILL_CRON, KILL_STEPS_ONLY);
}

static struct step_id_members any_step(struct vcluster *v, const struct job *j)
{
	return (struct step_id_members){ .job_id = j->id, .step_het_comp = NO_VAL,
		.step_id = ANY_OF(v, uint32_t, NO_VAL, STEP_BATCH, j->steps ? j->steps->id : 0, j->steps ? j->steps->id : 1) };
}

/* scancel since 24.05. */
static void cancels_some(struct vcluster *v, const struct job *j)
{
	char id[40];
	const char *ids[] = { id };
	struct kill_jobs_msg m = { .signal = any_signal(v), .state = JOB_STATE_END, .user_id = NO_VAL };

	m.flags = any_kill_flags(v);
	snprintf(id, sizeof(id), "%u%s", j->array_job_id ? j->array_job_id : j->id, ONE_OF(v, "", "", "_2", "_[1,3-5]", "+1"));
	if (vcluster_rnd(v, 4)) {
		m.jobs_array = ids;
		m.jobs_array_count = 1;
	} else {
		m.user_id = j->uid;
		m.partition = ONE_OF(v, "few", "normal");
		m.state = ANY_OF(v, uint32_t, JOB_PENDING, JOB_RUNNING, JOB_SUSPENDED);
		m.nodelist = ONE_OF(v, NULL, "c[2-3]");
	}
	vcluster_send(v, ANY_OF(v, uint32_t, 0, j->uid), REQUEST_KILL_JOBS, &m);
}

static void signals_step(struct vcluster *v, const struct job *j)
{
	struct job_step_kill_msg m = { .step_id = any_step(v, j) };

	m.signal = any_signal(v);
	m.flags = any_kill_flags(v);
	vcluster_send(v, j->uid, REQUEST_CANCEL_JOB_STEP, &m);
}

static void asks(struct vcluster *v, const struct job *j)
{
	const struct step_id_members id = any_step(v, j);
	const struct job_alloc_info_msg info = { id, NULL };
	const struct job_ready_msg ready = { id, 0 };
	const struct step_alloc_info_msg bcast = { { id, NO_VAL, NO_VAL, NULL } };
	const struct job_notify words = { id, "soon" };
	const struct update_job_step_msg limit = { id, 1 };
	const struct { uint16_t type; const void *body; } all[] = {
		{ REQUEST_JOB_ALLOCATION_INFO, &info }, { REQUEST_HET_JOB_ALLOC_INFO, &info }, { REQUEST_JOB_END_TIME, &info },
		{ REQUEST_JOB_READY, &ready }, { REQUEST_RESOURCE_LAYOUT, &ready }, { REQUEST_STEP_LAYOUT, &id },
		{ REQUEST_JOB_SBCAST_CRED, &bcast }, { REQUEST_JOB_NOTIFY, &words }, { REQUEST_UPDATE_JOB_STEP, &limit },
	};

	sched_explain(v->w.c, j, 0);
	sched_explain(v->w.c, NULL, 0);
	for (size_t i = 0; i < sizeof(all) / sizeof(all[0]); i++)
		vcluster_send(v, 0, all[i].type, all[i].body);
}

static void sets_trigger(struct vcluster *v, const struct job *j)
{
	struct event_name runnable = { .found = true };
	struct trigger_item item = { .program = "/t", .user_id = NO_VAL, .offset = TRIGGER_OFFSET };
	struct trigger_msg m = { .record_count = 1, .items = &item };
	struct core_event ev = { .kind = EV_RPC, .conn = 7, .type = REQUEST_TRIGGER_SET, .body = &m, .names = &runnable,
				 .name_count = 1, .caller = { .root_or_slurm = true, .operator_ = true } };
	bool of_job = vcluster_rnd(v, 2);
	char id[16];

	snprintf(id, sizeof(id), "%u", j->id);
	item.flags = (uint16_t)vcluster_rnd(v, 2);      /* TRIGGER_PERM */
	item.res_type = of_job ? TRIGGER_RES_JOB : TRIGGER_RES_NODE;
	item.res_id = of_job ? id : ONE_OF(v, NULL, "c[1-2]", "c5");
	item.trig_type = of_job ? ANY_OF(v, uint32_t, TRIGGER_FINI, TRIGGER_TIME, TRIGGER_DOWN) :
		ANY_OF(v, uint32_t, TRIGGER_UP, TRIGGER_DOWN, TRIGGER_IDLE, TRIGGER_DRAINED, TRIGGER_RECONFIG);
	item.offset += ANY_OF(v, uint16_t, 0, 30, (uint16_t)-30);
	step(&v->w, &ev);
	vcluster_collect(v, false);
}

/* A job every minute, or none any more. */
static void edits_crontab(struct vcluster *v)
{
	struct job_desc_msg d = *desc(&v->w, true);
	struct crontab_update_request_msg m = { .crontab = "* * * * * job\n", .uid = v->w.uid, .gid = v->w.uid };
	struct cron_entry *e = &d.crontab_entry;
	struct bitset **fields[] = { &e->minute, &e->hour, &e->day_of_month, &e->month, &e->day_of_week };
	static const uint32_t sizes[] = { 61, 25, 32, 13, 8 };

	*e = (struct cron_entry){ .set = 1, .flags = 0x3e, .cronspec = "* * * * *", .line_start = 1, .line_end = 1 };
	for (uint32_t i = 0; i < 5; i++)
		*fields[i] = bitset_new(sizes[i]);
	site_wants(v, &d);
	m.jobs.cnt = (uint16_t)vcluster_rnd(v, 2);
	m.jobs.tmp_msg = &d;
	vcluster_send(v, v->w.uid, REQUEST_UPDATE_CRONTAB, &m);
	for (uint32_t i = 0; i < 5; i++)
		bitset_free(*fields[i]);
}

void orders_give(struct vcluster *v, const struct job *j)
{
	switch (vcluster_rnd(v, 12)) {
	case 0: case 1: cancels_some(v, j); break;
	case 2: case 3: signals_step(v, j); break;
	case 4: sets_trigger(v, j); break;
	case 5: edits_crontab(v); break;
	case 6: case 7: site_accounts(v, true); break;
	default: asks(v, j); break;
	}
}

static void qos_changes(struct vcluster *v, struct slurmdb_qos_rec *q)
{
	switch (vcluster_rnd(v, 10)) {
	case 0: q->grp_tres_mins = "cpu=40"; break;
	case 1: q->max_tres_run_mins_pu = "cpu=12"; break;
	case 2: q->grp_wall = 10; break;
	case 3: q->max_wall_pj = 2; break;
	case 4: q->max_jobs_accrue_pu = q->grp_jobs_accrue = 2; break;
	case 5: q->max_submit_jobs_pu = 8; break;
	case 6: q->preempt_mode = ANY_OF(v, uint16_t, PREEMPT_MODE_CANCEL, PREEMPT_MODE_SUSPEND, PREEMPT_MODE_WITHIN); break;
	case 7: q->grace_time = 20; break;
	case 8: q->usage_factor = 2; break;
	default: q->flags |= ANY_OF(v, uint32_t, QOS_NO_RESERVE, QOS_DENY_LIMIT, QOS_OVER_PART_QOS, QOS_PART_TIME, QOS_RELATIVE); break;
	}
}

void accounts_change(struct vcluster *v, struct accounts_lists *all, struct slurmdb_assoc_rec *a, struct slurmdb_qos_rec *q)
{
	for (uint32_t n = vcluster_rnd(v, 4); n; n--)
		qos_changes(v, &q[vcluster_rnd(v, all->qoses)]);
	switch (vcluster_rnd(v, 10)) {
	case 0: a[1].grp_tres_run_mins = "cpu=30"; break;
	case 1: a[3].max_tres_mins_pj = "cpu=8"; break;
	case 2: a[2].parent_id = 2; break;
	case 3: a[4].qos_list_count = 1; break;
	case 4: a[4].partition = "few"; break;
	case 5: all->assocs--; break;
	case 6: all->qoses -= 1 + vcluster_rnd(v, 2); break;
	default: break;
	}
}
