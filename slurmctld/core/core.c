/* SPDX-License-Identifier: Apache-2.0
 *
 * The core's life: building, loading, stepping, flushing.  Which request is
 * handled where is one table. */
#include <stdlib.h>

#include "slurmctld/core/assoc/assoc.h"
#include "conf/suboptions.h"
#include "slurmctld/core/core_i.h"
#include "slurmctld/core/sched/aging.h"
#include "slurmctld/core/state/depend_table.h"
#include "slurmctld/core/state/license.h"
#include "slurmctld/core/state/node_names.h"
#include "slurmctld/core/state/past.h"
#include "slurmctld/core/state/record.h"
#include "slurmctld/core/state/remark.h"
#include "slurmctld/core/state/story.h"
#include "slurmctld/core/state/tres.h"
#include "slurmctld/core/state/resv.h"
#include "slurmctld/core/state/trigger.h"

struct rpc_row {
	uint16_t type;
	core_rpc *handler;
};

static const struct rpc_row rpc_table[] = {
	{ REQUEST_SUBMIT_BATCH_JOB, rpc_submit_batch },
	{ REQUEST_RESOURCE_ALLOCATION, rpc_alloc },
	{ REQUEST_JOB_WILL_RUN, rpc_will_run },
	{ REQUEST_SUBMIT_BATCH_HET_JOB, rpc_submit_het },
	{ REQUEST_HET_JOB_ALLOCATION, rpc_alloc_het },
	{ REQUEST_JOB_ALLOCATION_INFO, rpc_alloc_info },
	{ REQUEST_HET_JOB_ALLOC_INFO, rpc_het_alloc_info },
	{ REQUEST_JOB_READY, rpc_job_ready },
	{ REQUEST_JOB_END_TIME, rpc_job_end_time },
	{ REQUEST_BATCH_SCRIPT, rpc_batch_script },
	{ ACCOUNTING_UPDATE_MSG, rpc_usage_set },
	{ REQUEST_JOB_NOTIFY, rpc_job_notify },
	{ REQUEST_JOB_SBCAST_CRED, rpc_sbcast_cred },
	{ REQUEST_SBCAST_CRED_NO_JOB, rpc_sbcast_cred_no_job },
	{ REQUEST_RESOURCE_LAYOUT, rpc_resource_layout },
	{ REQUEST_COMPLETE_JOB_ALLOCATION, rpc_complete_alloc },
	{ REQUEST_COMPLETE_BATCH_SCRIPT, rpc_complete_batch },
	{ REQUEST_COMPLETE_PROLOG, rpc_complete_prolog },
	{ MESSAGE_EPILOG_COMPLETE, rpc_epilog_complete },
	{ REQUEST_JOB_REQUEUE, rpc_requeue },
	{ REQUEST_KILL_JOB, rpc_kill_job },
	{ REQUEST_KILL_JOBS, rpc_kill_jobs },
	{ REQUEST_CANCEL_JOB_STEP, rpc_cancel_step },
	{ REQUEST_SUSPEND, rpc_suspend },
	{ REQUEST_UPDATE_JOB, rpc_update_job },
	{ REQUEST_UPDATE_JOB_STEP, rpc_update_step },
	{ REQUEST_TOP_JOB, rpc_top_job },
	{ REQUEST_JOB_STEP_CREATE, rpc_step_create },
	{ REQUEST_STEP_COMPLETE, rpc_step_complete },
	{ REQUEST_STEP_LAYOUT, rpc_step_layout },
	{ MESSAGE_NODE_REGISTRATION_STATUS, rpc_node_register },
	{ REQUEST_UPDATE_NODE, rpc_update_node },
	{ REQUEST_REBOOT_NODES, rpc_reboot_nodes },
	{ REQUEST_CREATE_PARTITION, rpc_create_part },
	{ REQUEST_UPDATE_PARTITION, rpc_update_part },
	{ REQUEST_DELETE_PARTITION, rpc_delete_part },
	{ REQUEST_CREATE_RESERVATION, rpc_create_resv },
	{ REQUEST_UPDATE_RESERVATION, rpc_update_resv },
	{ REQUEST_DELETE_RESERVATION, rpc_delete_resv },
	{ REQUEST_SET_SUSPEND_EXC_NODES, rpc_suspend_exc },
	{ REQUEST_SET_SUSPEND_EXC_PARTS, rpc_suspend_exc },
	{ REQUEST_SET_SUSPEND_EXC_STATES, rpc_suspend_exc },
	{ REQUEST_CRONTAB, rpc_crontab },
	{ REQUEST_UPDATE_CRONTAB, rpc_update_crontab },
	{ REQUEST_TRIGGER_SET, rpc_trigger_set },
	{ REQUEST_TRIGGER_CLEAR, rpc_trigger_clear },
	{ REQUEST_TRIGGER_PULL, rpc_trigger_pull },
	{ REQUEST_SHUTDOWN, rpc_shutdown },
	{ REQUEST_RECONFIGURE, rpc_reconfigure },
	{ REQUEST_SET_DEBUG_LEVEL, rpc_debug_level },
	{ REQUEST_SET_DEBUG_FLAGS, rpc_debug_flags },
	{ REQUEST_TAKEOVER, rpc_takeover },
	{ REQUEST_CONTROL, rpc_control },
};

static core_rpc *rpc_find(uint16_t type)
{
	for (size_t i = 0; i < sizeof(rpc_table) / sizeof(*rpc_table); i++)
		if (rpc_table[i].type == type)
			return rpc_table[i].handler;
	return NULL;
}

bool core_handles(uint16_t type)
{
	return rpc_find(type) != NULL;
}

/* ---- life -------------------------------------------------------------- */

/* With MaxNodeCount all nodes may come by themselves, later. */
static enum err nodes_begin(struct core *c, struct err_text *why)
{
	if (c->conf->node_count || c->conf->maxnodecount == NO_VAL)
		return node_build_all(c, why);
	gres_types_build(c);
	c->node = mem_zalloc(sizeof(*c->node));
	node_hash_build(c);
	return E_OK;
}

enum err core_new(struct conf *conf, int64_t now, uint64_t seed, struct core **out,
		  struct err_text *why)
{
	struct core *c = mem_zalloc(sizeof(*c));
	enum err rc;

	c->conf = conf_ref(conf);
	c->now = now;
	c->now_usec = now * 1000000;
	c->rand_state = seed ? seed : 1;
	c->next_job_id = conf->firstjobid;
	c->stats.since = now;
	c->last_job_update = c->last_node_update = c->last_part_update = now;
	c->last_conf_update = c->last_resv_update = now;
	c->next_resv_id = c->next_trigger_id = 1;
	rc = nodes_begin(c, why);
	if (rc != E_OK) {
		core_free(c);
		return rc;
	}
	part_build_all(c);
	c->placer = placer_new();
	c->license_use = mem_zalloc(sizeof(*c->license_use));
	tres_build(c);
	power_exc_reset(c);
	c->records = record_wanted(conf);
	c->record_first = c->record_next = 1;
	c->sched = sched_new(c);
	*out = c;
	return E_OK;
}

enum err core_load(struct core *c, enum journal_table t, uint64_t key, const uint8_t *image,
		   size_t len, struct err_text *why)
{
	return image_load(c, t, key, image, len, why);
}

static void parts_settle(struct core *c)
{
	c->default_part = NULL;
	for (uint32_t i = 0; i < c->part_count; i++) {
		struct part *p = c->part[i];

		if (!p || p->deleted)
			continue;
		if (p->nodesets && (!p->conf || !streq(p->nodesets, p->conf->nodesets)))        /* named by scontrol: it may have grown */
			(void)node_names_parse(c, p->nodesets, p->nodes, NULL, NULL);
		part_follow_features(c, p);
		part_count(c, p);
		if (p->flags & PART_FLAG_DEFAULT)
			c->default_part = p;
	}
	part_nodes_index(c);
}

/* What a job's row does not hold. */
static void job_settle(struct core *c, struct job *j)
{
	struct job *head;
	bool edited;

	if (j->state & JOB_REQUEUE_DUE && job_is_pending(j))
		job_requeue_imported(c, j);
	if (!j->alloc && job_is_completing(j)) {        /* its nodes are gone: none will report */
		j->state &= ~(uint32_t)(JOB_COMPLETING | JOB_REQUEUE_DUE);
		job_dirty(c, j);
	}
	job_drop_gone_parts(c, j);
	part_list_of(c, job_str(j, JS_PARTITION), &j->part, NULL);
	if (j->alloc && (job_is_running(j) || job_base(j) == JOB_SUSPENDED ||
			 job_is_completing(j)))
		alloc_charge(c, j);
	else if (j->alloc && !job_is_completing(j)) {
		job_past(j, j->alloc);
		j->alloc = NULL;
		if (!job_is_finished(j))
			job_past(j, NULL);
	}
	edited = job_memory_follow(c, j);       /* an edit of slurm.conf changes the job */
	edited |= job_tres_complete(c, j);
	if (job_memory_raise(c, j, false) || edited) {
		j->updated = true;
		job_dirty(c, j);
	}
	head = array_head(c, j);
	if (head && (job_is_running(j) || job_base(j) == JOB_SUSPENDED))
		job_ties(head)->tasks_running++;
	if (job_memory_due(j) <= c->now)        /* what it uses now says nothing of that time */
		j->alloc->mem_looked = true;
	if ((j->sluid & SLUID_TIME) > c->next_sluid)
		c->next_sluid = j->sluid & SLUID_TIME;
	if ((j->run->db_index & SLUID_TIME) > c->next_sluid)
		c->next_sluid = j->run->db_index & SLUID_TIME;
	timer_set(c, j);
}

/* A node with jobs whose line has got State=DOWN loses them; with State=FUTURE it stays for them. */
static void node_line_settle(struct core *c, struct node *n, struct effects *out)
{
	uint32_t base = n->state & NODE_STATE_BASE;

	if (!n->run_jobs || base != (n->conf->state & NODE_STATE_BASE) || n->state & NODE_STATE_REBOOT_ISSUED)
		return;
	if (base == NODE_STATE_DOWN)
		node_kill_jobs(c, n, out);
	else if (base == NODE_STATE_FUTURE)
		node_move(c, n, NODE_STATE_IDLE | (n->state & ~NODE_STATE_BASE));
	node_settle(c, n);
}

/* True for a running job of which a node was removed from slurm.conf, or has other cores now. */
static bool lost_its_nodes(const struct job *j)
{
	return (job_is_running(j) || job_base(j) == JOB_SUSPENDED) && (!j->alloc || j->alloc->hollow);
}

static void job_fail_for_edit(struct core *c, struct job *j, struct effects *out)
{
	effect_log(out, 2, "JobId=%u lost its nodes: configuration changed", j->id);
	job_run(j)->exit_code = 1;
	if (j->batch && het_may_requeue(c, j)) {
		het_requeue_node_failed(c, j, out);
	} else {
		job_reason(c, j, FAIL_DOWN_NODE, NULL);
		het_end(c, j, JOB_NODE_FAIL, out);
	}
}

void core_start(struct core *c, int64_t now, struct effects *out)
{
	struct job *next, **again;      /* entries of crontabs whose last run no node will report */
	uint32_t agains = 0;
	struct bitset *all;

	c->now = now;
	c->now_usec = now * 1000000;
	c->start_time = now;
	c->features_changed = true;
	parts_settle(c);
	topo_build_all(c);
	layers_build(c);
	het_link_all(c);
	progress_settle(c);
	step_rows_settle(c);
	job_ids_settle(c);
	again = arena_alloc(&out->mem, (c->job_count + 1) * sizeof(struct job *));
	for (struct job *j = c->job_first; j; j = j->next) {
		if (j->bitflags & CRON_JOB && job_is_finished(j) && job_is_completing(j) && !j->alloc)
			again[agains++] = j;
		if (job_is_pending(j) && !job_is_completing(j))
			j->record_hash = RECORD_HASH_LOST;
		job_settle(c, j);
	}
	for (uint32_t i = 0; i < c->node_count; i++) {
		c->node[i]->last_response = now;
		node_settle(c, c->node[i]);
		record_node(c, c->node[i]);
		if (c->node[i]->conf->made)     /* its row may be of an older layout, or cleared away */
			node_dirty(c, c->node[i]);
	}
	resv_settle(c);
	power_setup(c);
	c->started = true;
	accounts_settle(c);
	past_settle(c);
	if (c->accounts) {
		assoc_recount(c);
		assoc_catch_up(c);
	}
	resv_records_settle(c);
	if (c->cleared)
		record_jobs_forgotten(c);
	if (c->cleared || !c->recovered)        /* the accounts may have nodes as down that are not any more */
		record_nodes(c, true);
	depend_table_renew(c);
	for (uint32_t i = 0; i < c->node_count; i++) {
		gres_update_again(c, c->node[i]);
		node_gres_doubt(c, c->node[i], false);  /* now with what jobs have */
		if (c->node[i]->devices && c->node[i]->devices->outdated)
			node_dirty(c, c->node[i]);
	}
	sched_nodes_changed(c);
	for (struct job *j = c->job_first; j; j = next) {
		next = j->next;
		if (job_is_pending(j) && !job_is_completing(j)) {
			j->listed = true;
			sched_job_added(c, j);
		} else if (j->alloc) {
			sched_job_changed(c, j);
		}
		if (j->alloc && !lost_its_nodes(j))
			prep_restart(c, j, out);
		if (j->alloc && j->alloc->hollow)
			job_clean_check(c, j, out);
		if (c->records && !c->accounts && !j->assoc_id) {       /* accounting was switched on since the job came */
			j->updated = true;
			record_job_follow(c, j);
		}
	}
	for (struct job *j = c->job_first; j; j = j->next)
		if (lost_its_nodes(j))
			job_fail_for_edit(c, j, out);
	while (agains)
		job_requeue(c, again[--agains], 0, 0, out);
	for (uint32_t i = 0; i < c->node_count; i++)
		node_line_settle(c, c->node[i], out);
	jobs_hold_unlicensed(c, false, out);
	assoc_parts_check(c, out);
	assoc_unenforced_check(c, out);
	depend_start(c, out);
	burst_settle(c, false, out);
	all = effects_bitset(out, c->node_count);
	for (uint32_t i = 0; i < c->node_count; i++)
		if (node_worth_asking(c->node[i]))
			bitset_set(all, i);
	node_ask_register(c, all, out);
	if (c->node_count && conf_sub_set(c->conf, CONF_SUB(slurmctldparameters, reconfig_on_restart)))
		nodes_reconfigure(c, c->node_count, out);
	for (uint32_t i = 0; i < c->part_count; i++)
		if (c->part[i] && c->part[i]->allow_groups && !c->part[i]->deleted)
			effects_add(out, EFF_GROUPS)->part = i;
	resv_ask_groups(c, out);
	c->ping_at = now;
	c->sweep_at = now + inactive_period(c, SWEEP_SEC);
	c->gang_waiting = 1;
	c->reboot_waiting = true;
	c->wants_sched = true;
	trigger_event(c, c->took_over ? TRIGGER_PRI_CTLD_FAIL | TRIGGER_BU_CTLD_AS_CTRL
				      : TRIGGER_PRI_CTLD_RES_OP | TRIGGER_PRI_CTLD_RES_CTRL);
	if (c->trig_first)
		trigger_run(c, out);
	core_flush(c, out);
}

void core_free(struct core *c)
{
	struct job *next;

	if (!c)
		return;
	burst_free(c);
	sched_free(c);
	placer_free(c->placer);
	if (c->license_use)
		free(c->license_use->holder);
	free(c->license_use);
	topo_free_all(c);
	layers_free(c);
	resv_free_all(c);
	trigger_free_all(c);
	crontab_free_all(c);
	sackd_free_all(c);
	power_free(c);
	free(c->tres_ids);
	for (struct job *j = c->job_first; j; j = next) {
		next = j->next;
		job_free(j);
	}
	job_parts_forget(c);
	for (uint32_t i = 0; i < c->node_count; i++)
		node_free(c->node[i]);
	for (uint32_t i = 0; i < c->part_count; i++)
		part_free(c->part[i]);
	for (uint32_t i = 0; i < c->gres_type_count; i++) {
		free(c->gres_type[i]);
		free(c->gres_name[i]);
	}
	free(c->gres_type);
	free(c->gres_name);
	tres_free(c);
	free(c->node);
	free(c->node_hash);
	bitset_free(c->node_follows);
	free(c->part);
	free(c->job_hash);
	free(c->array_hash);
	free(c->task_hash);
	free(c->gone);
	free(c->unsaved_job);
	free(c->possible);
	bitset_free(c->silent);
	bitset_free(c->touched);
	free(c->waiters);
	free(c->node_ranks);
	depend_tables_free(c);
	arrays_submitted_free(c);
	free(c->dep_woken);
	free(c->dep_cancelled);
	timer_drop_all(c);
	record_free(c);
	accounts_free(c);
	past_free_all(c);
	progress_free(c);
	step_rows_free(c);
	arena_fini(&c->record_mem);
	arena_fini(&c->scratch);
	wire_out_fini(&c->pack);
	conf_unref(c->conf);
	free(c);
}

/* ---- stepping ---------------------------------------------------------- */

static void node_changed(struct core *c, struct node *n)
{
	if (n->unsaved)
		return;
	n->unsaved = true;
	n->unsaved_next = c->unsaved_nodes;
	c->unsaved_nodes = n;
}

bool core_is_unsaved(const struct core *c)
{
	return c->unsaved_jobs || c->unsaved_nodes || c->dirty_meta;
}

void core_save(struct core *c, struct effects *out)
{
	for (uint32_t i = 0; i < c->unsaved_jobs; i++) {
		struct job *j = job_find(c, c->unsaved_job[i]);

		if (!j || !j->unsaved)  /* gone, and its row with it; or its id came round again */
			continue;
		if (j->unsaved == JOB_ROWS_ALL) {
			step_rows_put(c, j, out);
			image_put_job(c, out, j);
			progress_drop(j, out);
		} else {
			progress_put(c, j, out);
		}
		j->unsaved = JOB_ROWS_SAVED;
	}
	c->unsaved_jobs = 0;
	while (c->unsaved_nodes) {
		struct node *n = c->unsaved_nodes;

		c->unsaved_nodes = n->unsaved_next;
		n->unsaved = false;
		if (!n->keep)           /* else not configured any more */
			image_put_node(c, out, n);
	}
	if (c->dirty_meta)
		image_put_meta(c, out);
	c->dirty_meta = false;
}

void core_flush(struct core *c, struct effects *out)
{
	sched_follow(c);
	while (c->dirty_jobs) {
		struct job *j = c->dirty_jobs;

		c->dirty_jobs = j->dirty_next;
		j->dirty = false;
		if (c->burst)
			burst_follow(c, j, out);
		timer_set(c, j);
		assoc_job_follow(c, j);
		record_job_follow(c, j);
		job_save_later(c, j, JOB_ROWS_ALL);
	}
	if (c->burst)
		sched_follow(c);
	while (c->dirty_nodes) {
		struct node *n = c->dirty_nodes;

		c->dirty_nodes = n->dirty_next;
		n->dirty = false;
		if (n->reason_untold)
			story_node(n, out);
		record_node(c, n);
		node_changed(c, n);
	}
	while (c->dirty_parts) {
		struct part *p = c->dirty_parts;

		c->dirty_parts = p->dirty_next;
		p->dirty = false;
		image_put_part(c, out, p);
	}
	for (struct resv *r = c->dirty_resvs ? c->resv_first : NULL; r; r = r->next) {
		if (r->dirty)
			resv_record(c, r);
		if (r->dirty)
			image_put_resv(c, out, r);
		c->dirty_meta |= r->dirty;      /* for next_resv_id */
		r->dirty = false;
	}
	c->dirty_resvs = false;
	for (struct crontab *t = c->dirty_crontabs ? c->crontabs : NULL; t; t = t->next) {
		if (t->dirty)
			image_put_crontab(c, out, t);
		t->dirty = false;
	}
	c->dirty_crontabs = false;
	for (const struct past *p; (p = past_next_dirty(c));)
		image_put_past(c, out, p);
	record_flush(c, out);
	for (uint32_t i = 0; i < c->gone_count; i++) {
		struct effect *e = effects_add(out, EFF_DEL);

		e->table = c->gone[i].table;
		e->key = c->gone[i].key;
	}
	c->gone_count = 0;
}

static void core_do_rpc(struct core *c, const struct core_event *ev, struct effects *out)
{
	core_rpc *handler = rpc_find(ev->type);
	uint32_t first = out->count;

	if (handler)
		handler(c, ev, out);
	else
		effect_reply_rc(out, ev, E_NOT_SUPPORTED);
	request_log(ev, first, out);
}

static void core_schedule(struct core *c, bool slice, struct effects *out)
{
	c->wants_sched = false;
	if (c->shutting_down)
		return;
	if (!slice)
		depend_wake_late(c, out);
	if (!slice && c->burst)
		burst_look(c, out);
	if (sched_pass(c, &core_sched_ops, out, slice))
		c->stats.bf_active = true;
	else
		c->stats.bf_active = false;
	/* What it started does not ask for another look, but who waited for it does. */
	c->wants_sched = c->dep_later;
}

#define USED_UP_SEC 30                  /* stock looks as often */

/* Their accounts have no minutes left. */
static void end_used_up(struct core *c, struct effects *out)
{
	struct job *next;

	c->used_up_at = NEVER;
	if (!assoc_minutes_limited(c))
		return;
	c->used_up_at = c->now + USED_UP_SEC;
	for (struct job *j = c->job_first; j; j = j->next)
		share_count_job(c, j);
	for (struct job *j = c->job_first; j; j = next) {
		struct err_text why;

		next = j->next;
		if (!job_is_running(j) || !assoc_is_used_up(c, j, &why))
			continue;
		effect_log(out, 3,
			   "JobId=%u timed out, the job is at or exceeds the minutes of its "
			   "account or QOS: %s", j->id, why.text);
		job_timed_out(c, j, why.text, out);
	}
}

static void possible_forget(struct core *c)
{
	free(c->possible);
	c->possible = NULL;
}

static void defaults_follow(struct core *c)
{
	for (struct job *j = c->job_first; j; j = j->next) {
		bool memory = c->parts_changed && job_part_defaults_follow(c, j);

		if (c->parts_changed && !job_is_pending(j))     /* OverTimeLimit, MinJobAge */
			timer_set(c, j);
		if (!assoc_time_follow(c, j) && !memory)
			continue;
		j->updated = true;
		job_dirty(c, j);
		if (j->listed)
			sched_job_changed(c, j);
	}
}

/* sdiag tells of the day, from midnight UTC. */
static void stats_day_follow(struct core *c)
{
	const struct core_stats old = c->stats;

	if (c->now / 86400 > old.since / 86400)
		c->stats = (struct core_stats){
			.since = c->now, .cycle_last_us = old.cycle_last_us, .cycle_queue = old.cycle_queue, .bf_started = old.bf_started,
			.bf_table = old.bf_table, .bf_when = old.bf_when, .bf_active = old.bf_active, .wait = old.wait,
		};
}

void core_step(struct core *c, const struct core_event *ev, struct effects *out)
{
	if (ev->now < c->now)
		clock_went_back(c, ev->now);
	c->now = ev->now;
	c->now_usec = ev->now_usec ? ev->now_usec : ev->now * 1000000;
	if (ev->utc_offset != c->utc_offset || (ev->utc_offset_at && !c->utc_offset_at)) {
		c->utc_offset = ev->utc_offset;
		c->utc_offset_at = ev->utc_offset_at;
		resv_follow_clock(c);
	}
	if (ev->utc_offset != c->zone.offset || ev->utc_change_at != c->zone.change_at)
		cron_follow_clock(c, &(struct cron_zone){ ev->utc_offset, ev->utc_change_at,
							  ev->utc_after });
	switch (ev->kind) {
	case EV_RPC:
		core_do_rpc(c, ev, out);
		break;
	case EV_TICK:
		stats_day_follow(c);
		depend_run(c, out);     /* before jobs are forgotten */
		timer_run(c, out);
		ping_run(c, out);
		silence_run(c, out);
		sweep_run(c, out);
		health_run(c, out);
		energy_run(c, out);
		reboot_idle(c, out);
		power_run(c, out);
		if (share_run(c, out) || c->used_up_at <= c->now)
			end_used_up(c, out);
		aging_run(c);           /* after the shares, which a start does not have yet */
		widths_find(c);
		gang_run(c, out);
		if (c->burst)
			burst_run(c, out);
		if (resv_due(c) <= c->now)
			resv_run(c, out);
		if (sched_next_time(c) <= c->now)
			c->wants_sched = true;
		break;
	case EV_SCHED:
		core_schedule(c, false, out);
		widths_find(c);
		break;
	case EV_SCHED_SLICE:
		core_schedule(c, true, out);
		break;
	case EV_NODE_RESULT:
		node_result(c, ev, out);
		break;
	case EV_CLIENT_MISSED:
		job_client_missed(c, ev, out);
		break;
	case EV_CLIENT_PINGED:
		inactive_pinged(c, ev, out);
		break;
	case EV_RECONFIG:
		reconfig_apply(c, ev, out);
		burst_settle(c, !ev->quiet, out);
		if (!ev->quiet)
			trigger_event(c, TRIGGER_RECONFIG);
		break;
	case EV_SACKD:
		sackd_note(c, ev, out);
		break;
	case EV_TOLD:
		trigger_event(c, ev->triggers);
		break;
	case EV_PROGRAM:
		prep_program(c, ev, out);
		break;
	case EV_GROUPS:
		groups_apply(c, ev);
		possible_forget(c);
		break;
	case EV_RECORDED:
		if (ev->body) {
			if (!record_relay(c, ev->type, ev->reply_version, ev->body))
				effect_log(out, 2, "a step manager's record cannot be read: the accounts lack that step");
		} else if (ev->record) {
			record_acknowledged(c, ev->record);
		} else {
			record_everything(c, ev->nodes_only);
			for (struct resv *r = c->resv_first; r && !ev->nodes_only; r = r->next)
				resv_dirty(c, r);
		}
		break;
	case EV_ACCOUNTS:
		if (accounts_load(c, ev->accounts, out))
			assoc_parts_check(c, out);
		assoc_unenforced_check(c, out);
		possible_forget(c);     /* QOS may lift a partition's limits */
		defaults_follow(c);
		for (struct resv *r = c->resv_first; r; r = r->next)
			if (r->recorded && !r->recorded_assocs)
				resv_dirty(c, r);
		(void)share_run(c, out);
		break;
	case EV_BURST:
		burst_returned(c, ev, out);
		break;
	case EV_POOLS:
		if (c->burst)
			burst_pools_take(c, ev->body);
		break;
	case EV_REMARK:
		remark_take(c, ev);
		break;
	case EV_ADMIN_COMMENT:
		jobcomp_comment(c, ev);
		break;
	}
	topo_follow(c);
	if (c->parts_changed)
		defaults_follow(c);
	c->resv_look |= c->parts_changed;       /* nodes may have left a reservation's partition */
	c->parts_changed = false;
	if (c->job_reboots)
		reboot_for_jobs(c, out);
	/* an update or a registration may have set a node's state anew */
	if (c->resv_first && c->resv_look) {
		sched_follow(c);
		resv_replace_all(c, out);
	}
	if (c->resv_first && c->dirty_nodes)
		resv_mark_nodes(c);
	c->resv_look = false;
	if (c->trig_first && (c->trig_any || c->dirty_jobs || ev->kind == EV_TICK ||
			      ev->kind == EV_RPC))
		trigger_run(c, out);
	core_flush(c, out);
}

void core_see_time(struct core *c, int64_t now_usec)
{
	if (now_usec > c->now_usec) {
		c->now_usec = now_usec;
		c->now = now_usec / 1000000;
	}
}

void core_outlook(struct core *c, int64_t now_usec)
{
	core_see_time(c, now_usec);
	if (!c->shutting_down && !c->stepmgr)
		sched_outlook(c, &core_sched_ops);
}

int64_t core_next_time(const struct core *c)
{
	int64_t t = c->ping_at < c->sweep_at ? c->ping_at : c->sweep_at;

	if (c->reboot_due)
		t = c->now;
	if (c->silent && c->silent_at < t)
		t = c->silent_at;
	if (c->health_at < t)
		t = c->health_at;
	if (c->energy_at < t)
		t = c->energy_at;
	if (c->accounts && c->share_at < t)
		t = c->share_at;
	if (gang_due(c) < t)
		t = gang_due(c);
	if (c->accounts && c->used_up_at < t)
		t = c->used_up_at;
	if (c->power.at < t)
		t = c->power.at;
	if (c->burst && c->burst->call_at < t)
		t = c->burst->call_at;
	if (c->burst && c->burst->look_at < t)
		t = c->burst->look_at;
	if (c->aging_at < t)
		t = c->aging_at;
	if (c->timer_count && c->timers[0].at < t)
		t = c->timers[0].at;
	if (depend_due(c) < t)
		t = depend_due(c);
	if (sched_next_time(c) < t)
		t = sched_next_time(c);
	if (widths_due(c) < t)
		t = widths_due(c);
	if (resv_due(c) < t)
		t = resv_due(c);
	if (trigger_due(c) < t)
		t = trigger_due(c);
	return t;
}
