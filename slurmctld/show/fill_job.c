/* SPDX-License-Identifier: Apache-2.0
 *
 * A job as squeue and scontrol show it. */
#include <stdio.h>
#include <stdlib.h>

#include "conf/names.h"
#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/sched/explain.h"
#include "slurmctld/core/sched/preempt.h"
#include "slurmctld/core/sched/sched.h"
#include "slurmctld/core/state/job_texts.h"
#include "slurmctld/core/state/license.h"
#include "slurmctld/core/state/remark.h"
#include "slurmctld/core/state/resv.h"
#include "slurmctld/show/fill.h"
#include "slurmctld/show/view.h"
#include "wire/proto/base.h"
#include "wire/proto/job.h"

static uint16_t shown_shared(const struct job *j)
{
	const struct part *p = j->part;

	if (job_shared(j) != NO_VAL16)
		return job_shared(j);
	if (!p)
		return NO_VAL16;
	if (p->flags & PART_FLAG_EXCLUSIVE_TOPO)
		return JOB_SHARED_TOPO;
	if (p->flags & PART_FLAG_EXCLUSIVE_USER)
		return JOB_SHARED_USER;
	if (p->max_share & SHARED_FORCE && (p->max_share & ~SHARED_FORCE) > 1)
		return JOB_SHARED_OK;
	return p->max_share ? NO_VAL16 : JOB_SHARED_NONE;
}

static int64_t fill_job_later(int64_t a, int64_t b)
{
	return a > b ? a : b;
}

static int64_t fill_job_sooner(int64_t a, int64_t b)
{
	return a < b ? a : b;
}

/* How old the time of the last look may be when it is shown: every look would
 * make a new record of each waiting job. */
#define LOOKED_AT_SEC 30

/* Has the last round of backfill considered it? */
static bool in_queue(const struct core *c, const struct job *j)
{
	if (!job_is_pending(j) || !j->priority || j->bitflags & JOB_DEPENDENT ||
	    !j->eligible_time || j->eligible_time > c->stats.bf_when ||
	    j->submit_time > c->stats.bf_when)
		return false;
	switch (j->reason) {
	case WAIT_NO_REASON:
	case WAIT_RESOURCES:
	case WAIT_PRIORITY:
	case WAIT_LICENSES:
	case WAIT_NODE_NOT_AVAIL:
		return true;
	default:
		return false;
	}
}

static bool waits_for_resv(const struct core *c, const struct job *j)
{
	const struct resv *r = resv_of_job(c, j);

	return r && !resv_is_active(c, r);
}

/* Has the job's srun or salloc given up waiting?  Such a job shows no start; one that scancel has ended shows its end as that. */
static bool was_withdrawn(const struct job *j)
{
	return job_base(j) == JOB_CANCELLED && !j->batch && !j->run->total_nodes && !j->other_port;
}

/* Expected times are never in the past; that is when the record expires. */
static int64_t fill_times(const struct core *c, const struct job *j, struct job_info_members *m)
{
	int64_t expires = INT64_MAX;

	m->submit_time = j->submit_time;
	/* --begin is shown of a job that is held, or waits for others, too; for good if it has ended before */
	m->eligible_time = j->eligible_time;
	if (!j->eligible_time && j->rare->begin_time > (job_is_pending(j) ? c->now : j->run->end_time))
		m->eligible_time = j->rare->begin_time;
	m->accrue_time = j->accrue_time;
	m->suspend_time = j->run->suspend_time;
	m->pre_sus_time = j->run->pre_sus_sec;
	m->resize_time = j->run->resize_time;
	m->last_sched_eval = j->last_sched_eval;
	m->bitflags = j->bitflags & ~JOB_NOTES;
	if (in_queue(c, j)) {
		m->last_sched_eval = c->stats.bf_when;
		m->bitflags |= BACKFILL_SCHED;
		expires = c->now + LOOKED_AT_SEC;
	}
	if (j->reason == WAIT_RESERVATION && resv_makes_eligible(j) && job_is_pending(j) && waits_for_resv(c, j))
		m->eligible_time = m->accrue_time = 0;
	if (c->conf->priorityflags & ACCRUE_ALWAYS)
		m->accrue_time = j->submit_time;
	/* an array at its throttle is not eligible, whatever else it waits for */
	if (reason_is_outside_queue(j->reason) ||
	    (j->array && job_is_pending(j) && j->rare->begin_time <= c->now && array_is_full(c, j)))
		m->eligible_time = 0;
	m->preempt_time = j->run->preempt_time;
	m->preemptable_time = preempt_from(c, j);
	m->deadline = j->rare->deadline;
	m->time_limit = j->time_limit_min == NO_VAL && j->part ? j->part->max_time_min
							       : j->time_limit_min;
	m->time_min = j->rare->time_min_min == NO_VAL ? 0 : j->rare->time_min_min;
	if (!job_is_pending(j)) {
		m->start_time = was_withdrawn(j) ? 0 : j->start_time;
		m->end_time = j->run->end_time;
		return expires;
	}
	if (j->start_time) {
		m->start_time = fill_job_later(j->start_time, c->now);
		expires = fill_job_sooner(expires, fill_job_later(j->start_time, c->now + 1));
	} else if (j->rare->begin_time > c->now) {
		m->start_time = j->rare->begin_time;
		expires = fill_job_sooner(expires, j->rare->begin_time);
	}
	if (m->start_time && m->time_limit != NO_VAL)
		m->end_time = fill_job_later(j->run->end_time,
					     m->start_time + (int64_t)m->time_limit * 60);
	return expires;
}

static uint32_t most_cpus(const struct core *c, const struct part *p, bool cores)
{
	uint32_t most = 1;

	if (p)
		return cores ? p->node_cores : p->node_cpus;
	for (uint32_t i = 0; i < c->node_count; i++) {
		uint32_t x = cores ? c->node[i]->cores : c->node[i]->cpus;

		if (x > most)
			most = x;
	}
	return most;
}

static uint32_t at_least(uint32_t a, uint32_t b)
{
	return a > b ? a : b;
}

/* Node counts: what it holds, or a guess of what it will. */
static void fill_node_counts(const struct core *c, const struct job *j,
			     struct job_info_members *m)
{
	uint32_t per, n;

	if (job_is_completing(j) && j->alloc && bitset_count(j->alloc->completing)) {
		m->num_nodes = bitset_count(j->alloc->completing);
		return;
	}
	if (!job_is_pending(j)) {
		m->num_nodes = j->run->total_nodes ? j->run->total_nodes : j->min_nodes;
		m->max_nodes = j->run->total_nodes || j->max_nodes == NO_VAL ? 0 : j->max_nodes;
		return;
	}
	if (j->rare->ntasks_per_node && j->rare->ntasks_per_node != NO_VAL16) {
		n = (j->num_tasks + j->rare->ntasks_per_node - 1) / j->rare->ntasks_per_node;
	} else if (j->cpus_per_task > 1 && j->cpus_per_task != NO_VAL16) {
		per = at_least(most_cpus(c, j->part, false) / j->cpus_per_task, 1);
		n = (j->num_tasks + per - 1) / per;
	} else if (j->rare->ntasks_per_core && j->rare->ntasks_per_core < NO_VAL16) {
		per = (j->num_tasks + j->rare->ntasks_per_core - 1) / j->rare->ntasks_per_core;
		n = (per + most_cpus(c, j->part, true) - 1) / most_cpus(c, j->part, true);
	} else {
		per = most_cpus(c, j->part, false);
		n = (j->num_tasks + per - 1) / per;
	}
	if (j->num_tasks == NO_VAL)
		n = 0;
	if (j->wait && j->wait->width.nodes)
		n = j->wait->width.nodes;
	m->num_nodes = at_least(n, j->min_nodes);
	m->max_nodes = j->max_nodes == NO_VAL ? 0 : j->max_nodes;
	if (m->max_nodes)
		m->max_nodes = at_least(m->max_nodes, m->num_nodes);
}

static uint32_t completing_cpus(const struct core *c, const struct job *j)
{
	uint32_t n = 0;

	for (uint32_t i = 0; i < j->alloc->node_count; i++)
		if (bitset_test(j->alloc->completing, j->alloc->share[i].node))
			n += share_cpus_charged(c, j, &j->alloc->share[i]);
	return n;
}

static void fill_cpu_counts(const struct core *c, const struct job *j, struct job_info_members *m)
{
	if (job_is_completing(j) && job_is_pending(j) && j->alloc && completing_cpus(c, j)) {
		m->num_cpus = completing_cpus(c, j);
		return;
	}
	if (!job_is_pending(j) && j->run->total_cpus) {
		m->num_cpus = j->run->total_cpus;
		return;
	}
	m->num_cpus = j->min_cpus;
	if (job_is_finished(j) && j->pn_min_cpus && j->pn_min_cpus != NO_VAL16)
		m->num_cpus = at_least(m->num_cpus, j->pn_min_cpus * j->min_nodes);
	m->max_cpus = job_is_pending(j) && j->max_cpus != NO_VAL ? j->max_cpus : 0;
}

/* ---- what --details shows ---------------------------------------------- */

/* "gpu:tesla:2(IDX:0-1)" per node; "qpu(CNT:1)" of what is only counted; parts:
 * "shard:3(3/4,0/4)". */
static const char *detail_one(const struct core *c, const struct job_share *s, uint32_t t,
			      struct arena *mem)
{
	const struct node *n = c->node[s->node];
	unsigned long long units = n->gres[t].no_consume ? 0 : s->gres[t];
	const char *text = NULL;

	if (!s->devs || !s->devs[t])
		return arena_printf(mem, "%s(CNT:%llu)", c->gres_type[t], units);
	if (!n->gres[t].shared)
		return arena_printf(mem, "%s:%llu(IDX:%s)", c->gres_type[t], units,
				    fill_devices(mem, s->devs[t]));
	for (uint32_t i = 0; n->devices && i < n->devices->place_count; i++) {
		const struct gres_place *p = &n->devices->place[i];

		if (p->type == t)
			text = arena_printf(mem, "%s%s%llu/%llu", text ? text : "", text ? "," : "",
					    p->devs & s->devs[t] ?
					    (unsigned long long)share_parts(s, t, bits_first(p->devs)) : 0,
					    (unsigned long long)p->parts);
	}
	return arena_printf(mem, "%s:%llu(%s)", c->gres_name[t], units, text ? text : "");
}

/* Which devices on which node, while it has them; how many in all, also later. */
static void fill_gres_detail(const struct core *c, const struct job_alloc *a, bool has,
			     struct job_info_members *m, struct arena *mem)
{
	uint64_t *total = arena_zalloc(mem, (c->gres_type_count + 1) * sizeof *total);
	bool *has_type = arena_zalloc(mem, c->gres_type_count + 1), any = false;

	m->gres_detail_str = arena_zalloc(mem, a->node_count * sizeof *m->gres_detail_str + 1);
	for (uint32_t i = 0; i < a->node_count; i++) {
		const char *text = NULL;

		for (uint32_t g = 0; a->share[i].gres && g < c->gres_type_count; g++) {
			/* parts of GPUs are named without their type */
			uint32_t as = conf_gres_shared(c->gres_name[g]) ? gres_bare(c, g) : g;

			if (!a->share[i].gres[g])
				continue;
			text = arena_printf(mem, "%s%s%s", text ? text : "", text ? "," : "",
					    detail_one(c, &a->share[i], g, mem));
			if (!c->node[a->share[i].node]->gres[g].no_consume)
				total[as] += a->share[i].gres[g];
			any = has_type[as] = true;
		}
		m->gres_detail_str[i] = text;
	}
	m->gres_detail_str_count = any && has ? a->node_count : 0;
	for (uint32_t g = 0; g < c->gres_type_count; g++)
		if (has_type[g])
			m->gres_total = arena_printf(mem, "%s%s%s:%llu",
						     m->gres_total ? m->gres_total : "",
						     m->gres_total ? "," : "", c->gres_type[g],
						     (unsigned long long)total[g]);
}

/* ---- the rest ---------------------------------------------------------- */

/* "--nodes=1,3": those numbers, until one of them is chosen. */
static struct bitset *sizes_shown(const struct job *j, struct arena *mem)
{
	const char *text = job_is_pending(j) ? job_str(j, JS_JOB_SIZE) : NULL;
	struct bitset *set;

	if (!text || !*text || j->max_nodes > UINT16_MAX)
		return NULL;
	set = arena_zalloc(mem, bitset_sizeof(j->max_nodes + 1));
	bitset_init(set, j->max_nodes + 1);
	return bitset_from_ranges(set, text) ? set : NULL;
}

/* Held since it came: what comes with its GPUs by default is not settled yet. */
static bool never_eligible(const struct job *j)
{
	return job_is_pending(j) && !j->priority && !j->eligible_time && !(j->bitflags & JOB_HELD_LATER) && !j->run->restart_cnt;
}

static const char *shown_per_gpu(const struct core *c, const struct job *j, bool mem, char buf[40])
{
	if (never_eligible(j))
		return job_str(j, mem ? JS_MEM_PER_TRES : JS_CPUS_PER_TRES);
	return job_per_gpu(c, j, mem, buf);
}

static uint16_t shown_cpus_per_task(const struct core *c, const struct job *j)
{
	if (never_eligible(j))
		return j->cpus_per_task == NO_VAL16 ? 1 : j->cpus_per_task;
	return job_cpus_per_task(c, j);
}

/* The partitions of a waiting job: higher tiers first, those of one tier as they were named. */
static const char *shown_partitions(const struct core *c, const struct job *j, struct arena *mem)
{
	const char *list = job_str(j, JS_PARTITION), *rest = list;
	const struct part *part[JOB_PARTS_MAX], *p;
	uint32_t n = 0, at;
	bool moved = false;

	if (!list || !strchr(list, ','))
		return list;
	while (n < JOB_PARTS_MAX && (p = part_next_named(c, &rest))) {
		for (at = n++; at && part[at - 1]->priority_tier < p->priority_tier; at--)
			part[at] = part[at - 1];
		part[at] = p;
		moved |= at + 1 < n;
	}
	for (uint32_t i = 0; moved && i < n; i++)
		list = i ? arena_printf(mem, "%s,%s", list, part[i]->name) : part[i]->name;
	return list;
}

/* A job that waits in several partitions has a priority in each. */
static void fill_priorities(const struct core *c, const struct job *j, struct job_info_members *m,
			    struct arena *mem)
{
	const char *list = job_str(j, JS_PARTITION);
	struct part *part[JOB_PARTS_MAX];
	struct job there;

	if (!job_is_pending(j) || !list || !strchr(list, ','))
		return;
	there = *j;
	m->priority_array_count = job_parts(c, j, part, JOB_PARTS_MAX);
	m->priority_array = arena_alloc(mem, (m->priority_array_count + 1) * sizeof *m->priority_array);
	for (uint32_t i = 0; i < m->priority_array_count; i++) {
		there.part = part[i];
		m->priority_array[i] = sched_priority_there(c, &there);
		m->priority_array_names = i ? arena_printf(mem, "%s,%s", m->priority_array_names, part[i]->name) :
					      part[i]->name;
	}
	m->priority_array_parts = m->priority_array_names;
}

static void fill_strings(const struct core *c, const struct job *j, struct job_info_members *m,
			 struct arena *mem)
{
	char buf[40];

	job_texts_tell(j, m, NULL);
	fill_priorities(c, j, m, mem);
	m->cpus_per_tres = arena_strdup(mem, shown_per_gpu(c, j, false, buf));
	m->mem_per_tres = arena_strdup(mem, shown_per_gpu(c, j, true, buf));
	if (job_is_pending(j) && job_str(j, JS_QOS_LIST))
		m->qos = job_str(j, JS_QOS_LIST);
	if (job_is_pending(j))
		return;
	m->licenses_allocated = licenses_taken(j);
	if (j->bitflags & JOB_PREFER_MET)
		m->features = m->prefer;
	m->prefer = NULL;
}

static uint16_t or_infinite(uint16_t v)
{
	return v == NO_VAL16 ? INFINITE16 : v;
}

/* Absent unless the request named one of these. */
static void fill_shape(const struct core *c, const struct job *j, struct multi_core_data *mc)
{
	uint16_t per_core = job_tasks_per_core(c, j);

	if (j->rare->sockets_per_node == NO_VAL16 && j->rare->cores_per_socket == NO_VAL16 &&
	    j->rare->threads_per_core == NO_VAL16 && j->rare->ntasks_per_socket == NO_VAL16 &&
	    per_core == NO_VAL16 && j->rare->plane_size == NO_VAL16)
		return;
	mc->present = 0xff;     /* stock refuses other values */
	mc->sockets_per_node = j->rare->sockets_per_node;
	mc->cores_per_socket = j->rare->cores_per_socket;
	mc->threads_per_core = j->rare->threads_per_core;
	mc->ntasks_per_socket = or_infinite(j->rare->ntasks_per_socket);
	mc->ntasks_per_core = or_infinite(per_core);
	mc->plane_size = j->rare->plane_size == NO_VAL16 ? 0 : j->rare->plane_size;
}

static void fill_requirements(const struct core *c, const struct job *j,
			      struct job_info_members *m)
{
	m->requeue = j->requeue;
	m->ntasks_per_node = j->rare->ntasks_per_node == NO_VAL16 ? 0 : j->rare->ntasks_per_node;
	m->ntasks_per_tres = j->rare->ntasks_per_tres == NO_VAL16 ? 0 : j->rare->ntasks_per_tres;
	m->num_tasks = j->num_tasks;
	if (!j->num_tasks)
		m->num_tasks = job_is_pending(j) ? j->min_nodes
						 : (j->run->total_nodes ? j->run->total_nodes : NO_VAL);
	m->shared = shown_shared(j);
	m->exclusive = job_exclusive(j);
	m->oversubscribe = job_oversubscribe(j);
	m->cpu_freq_min = j->rare->cpu_freq_min;
	m->cpu_freq_max = j->rare->cpu_freq_max;
	m->cpu_freq_gov = j->rare->cpu_freq_gov;
	m->contiguous = j->rare->contiguous == NO_VAL16 ? 0 : j->rare->contiguous;
	m->core_spec = j->rare->core_spec;
	m->cpus_per_task = shown_cpus_per_task(c, j);
	m->pn_min_cpus = j->pn_min_cpus;
	m->pn_min_memory = j->pn_min_memory;
	m->pn_min_tmp_disk = j->rare->pn_min_tmp_disk;
	m->oom_kill_step = j->rare->oom_kill_step;
	m->segment_size = job_segment_size(c, j, j->part);
	m->mem_update_delay = j->rare->mem_update_delay == NO_VAL16 ? 0 : j->rare->mem_update_delay;
	m->mem_update_margin = j->rare->mem_update_margin == NO_VAL16 ? 0 : j->rare->mem_update_margin;
	fill_shape(c, j, &m->mc_ptr);
	fill_cpu_counts(c, j, m);
	fill_node_counts(c, j, m);
}

static uint32_t array_limit(const struct core *c, const struct job *j)
{
	const struct job *head = j->array_job_id ? job_find(c, j->array_job_id) : NULL;

	return head ? array_most_running(head) : 0;
}

int64_t fill_job(const struct core *c, const struct job *j, uint16_t show_flags,
		 struct job_info_members *m, struct arena *mem)
{
	m->step_id.job_id = j->id;
	m->step_id.sluid = j->sluid;
	m->array_job_id = j->array_job_id;
	m->array_task_id = j->array_task_id;
	m->array_task_str = j->array ? array_mask(j->array, mem) : NULL;
	m->array_max_tasks = array_limit(c, j);
	m->delay_boot = j->rare->delay_boot;
	m->user_id = j->uid;
	m->group_id = j->gid;
	m->het_job_id = j->rare->het_job_id;
	m->het_job_offset = j->rare->het_job_id ? j->rare->het_job_offset : 0;
	m->profile = j->rare->profile;
	m->job_state = job_state_shown(j);
	m->batch_flag = j->batch;
	m->state_reason = j->reason;
	m->reboot = j->rare->reboot == NO_VAL16 ? 0 : (uint8_t)j->rare->reboot;
	m->restart_cnt = j->run->restart_cnt;
	m->show_flags = show_flags;
	m->alloc_sid = j->alloc_sid;
	m->nice = j->nice;
	m->priority = j->priority;
	m->assoc_id = j->assoc_id;
	m->billable_tres = job_billing(j);
	m->cluster = c->conf->clustername;
	m->site_factor = j->rare->site_factor;
	m->exit_code = j->run->exit_code;
	m->derived_ec = j->run->derived_ec;
	m->req_switch = j->rare->req_switch;
	m->wait4switch = j->rare->wait4switch;
	m->start_protocol_ver = j->start_protocol;
	m->mail_type = j->rare->mail_type;
	m->has_detail = true;
	m->job_size_bits = sizes_shown(j, mem);
	fill_strings(c, j, m, mem);
	m->system_comment = remark_shown(j, mem);
	if (show_flags & SHOW_DETAIL && !m->system_comment)
		m->system_comment = sched_why(c, j);
	m->std_out_told = m->std_out ? m->std_out : job_std_out(j);
	m->partition = !job_is_pending(j) && j->part ? j->part->name : shown_partitions(c, j, mem);
	if (job_is_completing(j) && j->alloc) {
		m->nodes = show_nodes(c, j->alloc->completing, mem);
		m->node_inx = j->alloc->completing;
	} else {
		m->nodes = job_str(j, JS_NODES);
		m->node_inx = j->alloc ? j->alloc->nodes : NULL;
	}
	m->job_resrcs.nhosts = NO_VAL;
	if (show_flags & SHOW_DETAIL && (j->alloc || (j->run->past && alloc_is_whole(c, j->run->past)))) {
		const struct job_alloc *a = job_last_alloc(j);

		show_resources(c, j, &m->job_resrcs, mem);
		if (a->share && a->share[0].gres)
			fill_gres_detail(c, a, !job_is_finished(j), m, mem);
	}
	fill_requirements(c, j, m);
	return fill_times(c, j, m);
}

void fill_gres_spelling(const char **const *texts, enum wire_version client, struct arena *mem)
{
	for (; *texts && wire_version_in(client, SINCE(23_11)); texts++) {
		char *text = **texts && strstr(**texts, "gres:") ? arena_strdup(mem, **texts) : NULL;

		for (char *at = text; at && (at = strstr(at, "gres:")); at += 5)
			if (at == text || at[-1] == ',')
				at[4] = '/';
		if (text)
			**texts = text;
	}
}

/* ---- as a view --------------------------------------------------------- */

static bool jobs_at(const struct core *c, const struct job *j, struct view_record *at)
{
	at->object = j;
	if (!j)
		return false;
	at->key = j->id;
	at->gen = j->gen ^ (uint64_t)c->settings_gen << 32;
	if (j->array_job_id && !j->array)       /* shows its head's limit */
		at->gen ^= (uint64_t)array_limit(c, j) << 8;
	return true;
}

static bool jobs_next(const struct core *c, struct view_record *at)
{
	const struct job *j = at->object;

	return jobs_at(c, j ? j->next : c->job_first, at);
}

/* The job of that id may be gone; ids have few holes. */
static bool jobs_from(const struct core *c, uint64_t key, struct view_record *at)
{
	const struct job *j = c->job_first;

	if (!j || !c->job_last || key > c->job_last->id)
		return jobs_at(c, NULL, at);
	for (uint64_t id = key > j->id ? key : j->id; !(j = job_find(c, (uint32_t)id)); id++)
		;
	return jobs_at(c, j, at);
}

/* These numbers mean something else there. */
#define HAS_NO_FAIL_SIGNAL ONLY(22_05)

static int64_t jobs_fill(const struct core *c, const void *object, uint16_t flags,
			 enum wire_version v, void *msg, struct arena *mem)
{
	struct job_info_members *m = msg;
	int64_t expires = fill_job(c, object, flags, m, mem);

	if (m->state_reason == FAIL_SIGNAL && HAS_NO_FAIL_SIGNAL >> v & 1)
		m->state_reason = FAIL_LAUNCH;
	if (m->state_reason > WAIT_RESV_DELETED && !m->state_desc && wire_version_in(v, UNTIL(24_05)))  /* else shown as a number */
		m->state_desc = job_reason_text(m->state_reason);
	fill_gres_spelling((const char **[]){ &m->cpus_per_tres, &m->mem_per_tres, &m->tres_per_job, &m->tres_per_node,
					      &m->tres_per_socket, &m->tres_per_task, NULL }, v, mem);
	return expires;
}

const struct view_source view_source_jobs = {
	&job_info_members_desc, jobs_next, jobs_from, jobs_fill
};
