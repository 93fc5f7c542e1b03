/* SPDX-License-Identifier: Apache-2.0
 *
 * From a placement to a running job: the allocation is applied, the prolog and
 * the script go to the nodes, and a waiting srun or salloc is told. */
#include <stdlib.h>
#include <string.h>

#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/job/jobs.h"
#include "slurmctld/core/place/modes.h"
#include "slurmctld/core/place/steps.h"
#include "slurmctld/core/sched/foresee.h"
#include "slurmctld/core/state/job_texts.h"
#include "slurmctld/core/state/license.h"
#include "slurmctld/core/state/resv.h"
#include "slurmctld/core/state/record.h"
#include "slurmctld/core/state/story.h"
#include "slurmctld/core/state/tres.h"
#include "wire/addr.h"
#include "wire/frame.h"
#include "wire/proto/alloc.h"
#include "wire/proto/cred.h"

#define NO_LIMIT_SEC (365 * 86400)

bool job_wants_prolog(const struct core *c)
{
	return c->conf->prologflags & PROLOG_FLAG_ALLOC;
}

static const char *text(struct effects *out, const struct job *j, enum job_string s)
{
	return arena_strdup(&out->mem, job_str(j, s));
}

static const char *part_name(struct effects *out, const struct job *j)
{
	return j->part ? arena_strdup(&out->mem, j->part->name) : text(out, j, JS_PARTITION);
}

/* ---- allocation answers ------------------------------------------------ */

/* Variables that the controller itself adds to a job's environment. */
void job_environment_add(struct core *c, struct effects *out, const struct job *j, bool granted,
			 const char ***env, uint32_t *count)
{
	const char *inx = job_str(j, JS_ARRAY_INX);
	const struct job_array *a = array_submitted(c, j);
	uint32_t step;
	char *paths = granted ? arena_strdup(&out->mem, job_str(j, JS_BURST_ENV)) : NULL, *save = NULL;
	char **v = arena_alloc(&out->mem, (6 + (paths ? strlen(paths) : 0)) * sizeof(*v));      /* one is the caller's */

	*count = 0;
	*env = (const char **)v;
	for (char *line = paths ? strtok_r(paths, "\n", &save) : NULL; line; line = strtok_r(NULL, "\n", &save))
		if (*line != '=' && strchr(line, '='))
			v[(*count)++] = line;
	if (granted && job_is_managed(c, j))
		v[(*count)++] = arena_printf(&out->mem, "SLURM_STEPMGR=%s",
					     job_str(j, JS_BATCH_HOST));
	if (!a)
		return;
	step = strchr(inx, ':') ? (uint32_t)strtoul(strchr(inx, ':') + 1, NULL, 10) : 1;    /* the first that was typed */
	v += *count;
	v[0] = arena_printf(&out->mem, "SLURM_ARRAY_TASK_COUNT=%u", a->total);
	v[1] = arena_printf(&out->mem, "SLURM_ARRAY_TASK_MIN=%u", a->first);
	v[2] = arena_printf(&out->mem, "SLURM_ARRAY_TASK_MAX=%u", bitset_last(a->pending));
	v[3] = arena_printf(&out->mem, "SLURM_ARRAY_TASK_STEP=%u", step);
	*count += 4;
}

/* What a client should speak to the nodes of its job: the oldest release there
 * that it knows.  (Steps on nodes that it cannot speak to are refused later.) */
uint16_t job_common_release(const struct core *c, const struct job *j, enum wire_version client)
{
	enum wire_version v = client;

	if (!j->alloc)
		return wire_version_number(v);
	bitset_foreach(i, j->alloc->nodes) {
		const struct node *n = c->node[i];

		/* ours register in 26.05: in that release srun would leave its newer options out */
		if (n->version_known && !node_is_ours(n) && wire_stock_speaks(client, n->version))
			v = wire_version_min(v, n->version);
	}
	return wire_version_number(v);
}

/* mpirun needs it; salloc and srun of 26.05 no longer know themselves. */
static void tasks_told(const struct core *c, struct effects *out, const struct job *j,
		       const char **env, uint32_t *count)
{
	enum wire_version client;

	if (wire_version_find(j->start_protocol, &client) &&
	    wire_version_in(client, SINCE(26_05)) && j->alloc)
		env[(*count)++] = arena_printf(&out->mem, "SLURM_TASKS_PER_NODE=%s",
					       job_tasks_per_node(c, out, j));
}

void alloc_response_fill(struct core *c, struct effects *out, const struct job *j, bool granted,
			 struct resource_allocation_response_msg *m)
{
	enum wire_version client;

	job_texts_tell(j, m, &out->mem);
	step_id_fill(j, NO_VAL, &m->step_id);
	job_environment_add(c, out, j, granted, &m->environment, &m->environment_count);
	tasks_told(c, out, j, m->environment, &m->environment_count);
	if (granted && job_is_managed(c, j))
		m->stepmgr_host = arena_strdup(&out->mem, job_str(j, JS_BATCH_HOST));
	m->gid = j->gid;
	m->uid = j->uid;
	if (j->alloc) {
		m->node_cnt = j->alloc->node_count;
		m->node_list = effects_job_nodes(c, out, j);
		m->alias_list = remote_aliases_to_come(c, j) ? "TBD" : remote_aliases(c, out, j);
		m->num_cpu_groups = cpu_groups(out, j, &m->cpus_per_node, &m->cpu_count_reps);
		m->cpus_per_node_count = m->cpu_count_reps_count = m->num_cpu_groups;
	}
	m->ntasks_per_board = j->rare->ntasks_per_board;
	m->ntasks_per_core = job_tasks_per_core(c, j);        /* srun binds its tasks by that */
	m->ntasks_per_tres = j->rare->ntasks_per_tres;
	m->ntasks_per_socket = j->rare->ntasks_per_socket;
	m->partition = part_name(out, j);
	if (j->bitflags & JOB_MEM_SET)
		m->pn_min_memory = j->pn_min_memory;
	m->segment_size = j->rare->segment_size;
	m->start_protocol_ver = j->start_protocol;
	if (wire_version_find(j->start_protocol, &client))
		m->start_protocol_ver = job_common_release(c, j, client);
}

void job_tell_srun(struct core *c, struct job *j, uint16_t type, const void *body,
		   struct effects *out)
{
	struct effect *e;
	bool grants = type == RESPONSE_RESOURCE_ALLOCATION || type == RESPONSE_HET_JOB_ALLOCATION;
	uint16_t port;

	(void)c;
	if (j->batch || !j->peer.family)
		return;
	port = grants ? j->alloc_resp_port : j->other_port;
	if (!port)
		return;
	e = effects_add(out, EFF_CLIENT);
	e->tell_failure = grants || type == SRUN_PING;
	e->type = type;
	e->body = body;
	e->addr = j->peer;
	e->addr.port = port;
	e->client_version = j->start_protocol;
	e->job_id = j->id;
	e->step_id = NO_VAL;
}

void job_notify_alloc(struct core *c, struct job *j, struct effects *out)
{
	struct resource_allocation_response_msg *m;

	if (j->batch || !j->alloc_resp_port)
		return;
	m = effects_body(out, RESPONSE_RESOURCE_ALLOCATION);
	alloc_response_fill(c, out, j, true, m);
	if (j->bitflags & JOB_REMOTE)
		remote_fill(c, out, j, m);
	job_tell_srun(c, j, RESPONSE_RESOURCE_ALLOCATION, m, out);
}

/* ---- prolog and batch script ------------------------------------------- */

/* The controller's own machine, for others: srun there came from an address that means
 * another machine everywhere else. */
static bool addr_is_loopback(const struct wire_addr *a)
{
	static const uint8_t v6[16] = { [15] = 1 };

	return a->family == 10 ? !memcmp(a->ip, v6, sizeof v6) : a->ip[0] == 127;
}

/* The first node's extern step, or each one's, is where the job's programs find an X
 * server; it reaches the real one through srun or salloc. */
static void x11_fill(struct core *c, struct effects *out, const struct job *j,
		     struct prolog_launch_msg *m)
{
	char ip[WIRE_ADDR_TEXT], *host = NULL;
	const char *target = job_str(j, JS_X11_TARGET);

	m->x11 = j->rare->x11;
	m->x11_magic_cookie = text(out, j, JS_X11_COOKIE);
	m->x11_target_port = (uint16_t)strtoul(target ? target : "0", &host, 10);
	if (target && *host)
		m->x11_target = arena_strdup(&out->mem, host + 1);
	m->x11_alloc_port = j->other_port;
	m->x11_alloc_host = addr_is_loopback(&j->peer) && conf_caller_count(c->conf) ?
		conf_callers(c->conf)[0] : wire_addr_ip(&j->peer, ip);
	m->x11_alloc_host = arena_strdup(&out->mem, m->x11_alloc_host);
}

static void prolog_send(struct core *c, struct job *j, const struct bitset *nodes, struct effects *out)
{
	struct prolog_launch_msg *m = effects_body(out, REQUEST_LAUNCH_PROLOG);
	struct effect *e;

	job_texts_tell(j, m, &out->mem);
	m->job_id = j->id;
	m->het_job_id = j->rare->het_job_id;
	m->uid = j->uid;
	m->gid = j->gid;
	m->nodes = effects_job_nodes(c, out, j);
	gres_prep_fill(c, out, j, &m->job_gres_prep, &m->job_gres_prep_count);
	job_list_split(&out->mem, j, JS_SPANK_ENV, &m->spank_job_env, &m->spank_job_env_count);
	if (j->rare->x11)
		x11_fill(c, out, j, m);
	cred_fill_job(c, out, j, &m->cred.cred);
	m->cred.cred.step_id.step_id = STEP_EXTERN;
	if (job_is_managed(c, j)) {
		m->stepmgr_here = true;
		stepmgr_records_fill(c, out, j, manager_release(c, j), &m->stepmgr_records);
	}
	e = effect_nodes(c, out, REQUEST_LAUNCH_PROLOG, m);
	if (j->rare->x11)                     /* the nodes will speak with srun */
		e->client_version = j->start_protocol;
	bitset_foreach(i, nodes)
		effect_node_add(e, c->node[i]);
	for (uint32_t k = 0; k < j->alloc->node_count; k++)
		j->alloc->share[k].prolog_missed &= !bitset_test(nodes, j->alloc->share[k].node);
	j->alloc->prolog_order = ORDER_SENT;
	e->sign_cred = true;
	e->job_id = j->id;
	e->step_id = STEP_EXTERN;
	if (c->conf->prologflags & PROLOG_FLAG_CONTAIN)
		record_own_step_start(c, j, STEP_EXTERN);
}

void job_prolog_again(struct core *c, struct job *j, const struct node *n, int64_t daemon_start, struct effects *out)
{
	const struct job_alloc *a = j->alloc;
	/* no node has got it, or we stopped between deciding and sending */
	bool lost = a->prolog_order == ORDER_UNSENT ||
		(a->prolog_order == ORDER_UNKNOWN && j->batch && !het_is_part(j) && !j->run->launched && !j->sent);
	/* our node daemons take the order twice without harm, Slurm's do not */
	bool doubt = a->prolog_order == ORDER_UNKNOWN && node_is_ours(n);
	bool missed = a->share[alloc_find(a, n->index)].prolog_missed;
	struct bitset *nodes;

	if (a->prolog ? !bitset_test(a->prolog, alloc_find(a, n->index)) : !(lost || missed) || !(c->conf->prologflags & PROLOG_FLAG_NOHOLD))
		return;
	if (!lost && !doubt && !missed && daemon_start <= j->start_time &&
	    !(node_is_ours(n) && (n->missed_orders || daemon_start == j->start_time)))
		return;
	nodes = effects_bitset(out, c->node_count);
	bitset_set(nodes, n->index);
	for (uint32_t k = 0; k < a->node_count && (lost || doubt); k++) {
		const struct node *other = c->node[a->share[k].node];

		if ((!a->prolog || bitset_test(a->prolog, k)) && (lost || !other->version_text || node_is_ours(other)))
			bitset_set(nodes, other->index);
	}
	prolog_send(c, j, nodes, out);
}

static void batch_resources(struct core *c, struct job *j, struct effects *out,
			    struct batch_job_launch_msg *m)
{
	struct cred *cr = &m->cred.cred;
	uint64_t *mb = arena_alloc(&out->mem, sizeof(*mb));
	uint32_t *one = arena_alloc(&out->mem, sizeof(*one));

	m->num_cpu_groups = cpu_groups(out, j, &m->cpus_per_node, &m->cpu_count_reps);
	m->cpus_per_node_count = m->cpu_count_reps_count = m->num_cpu_groups;
	m->nodes = effects_job_nodes(c, out, j);
	m->alias_list = remote_aliases(c, out, j);
	cred_fill_job(c, out, j, cr);
	cr->step_id.step_id = STEP_BATCH;
	cr->step_hostlist = text(out, j, JS_BATCH_HOST);
	/* Only the batch host's memory counts for the batch step. */
	*mb = job_batch_share(c, j)->mem_mb;
	*one = 1;
	cr->job_mem_alloc = mb;
	cr->job_mem_alloc_rep_count = one;
	cr->job_mem_alloc_size = cr->job_mem_alloc_count = cr->job_mem_alloc_reps = 1;
}

static void batch_fill(struct core *c, struct job *j, struct effects *out,
		       struct batch_job_launch_msg *m)
{
	job_texts_tell(j, m, &out->mem);
	if (wire_version_in(wire_version_nearest(j->start_protocol), UNTIL(23_11)))    /* its srun ends if two variables name the GPUs of a task */
		m->tres_per_task = NULL;
	m->resv_name = arena_strdup(&out->mem, resv_name_at(c, j));
	m->job_id = j->id;
	m->het_job_id = j->rare->het_job_id;
	m->uid = j->uid;
	m->gid = j->gid;
	m->partition = part_name(out, j);
	if (j->bitflags & JOB_NTASKS_SET)
		m->ntasks = j->num_tasks;
	m->pn_min_memory = j->pn_min_memory;
	m->job_mem = j->pn_min_memory;
	m->open_mode = j->open_mode;
	m->overcommit = j->rare->overcommit;
	m->array_job_id = j->array_job_id;
	m->array_task_id = j->array_job_id ? j->array_task_id : NO_VAL;
	m->cpu_bind_type = j->rare->cpu_bind_type;
	m->cpus_per_task = job_cpus_per_task(c, j);      /* the node spreads tasks by it */
	m->restart_cnt = j->run->restart_cnt;
	m->job_core_spec = j->rare->core_spec;
	m->profile = j->rare->profile;
	m->cpu_freq_min = j->rare->cpu_freq_min;
	m->cpu_freq_max = j->rare->cpu_freq_max;
	m->cpu_freq_gov = j->rare->cpu_freq_gov;
	m->oom_kill_step = j->rare->oom_kill_step != NO_VAL16 ? j->rare->oom_kill_step :
		(c->conf->taskpluginparam & OOM_KILL_STEP) != 0;
	job_list_split(&out->mem, j, JS_SPANK_ENV, &m->spank_job_env, &m->spank_job_env_count);
	m->environment_count = batch_environment(c, out, j, &m->environment);
	m->envc = m->environment_count;
}

void job_launch_batch(struct core *c, struct job *j, struct effects *out)
{
	struct batch_job_launch_msg *m = effects_body(out, REQUEST_BATCH_JOB_LAUNCH);
	struct node *n = c->node[job_batch_share(c, j)->node];
	struct effect *e;

	batch_fill(c, j, out, m);
	batch_resources(c, j, out, m);
	job_list_split(&out->mem, j, JS_ARGV, &m->argv, &m->argv_count);
	m->argc = m->argv_count;
	if (n->version_known)
		m->cred_version = wire_version_number(wire_version_to_daemon(n->version));
	e = effect_nodes(c, out, REQUEST_BATCH_JOB_LAUNCH, m);
	effect_node_add(e, n);
	e->each_alone = true;
	e->sign_cred = true;
	e->add_script = true;
	e->script_id = j->array_job_id ? j->array_job_id : j->id;
	j->sent = true;
	e->job_id = j->id;
	e->step_id = STEP_BATCH;
	record_own_step_start(c, j, STEP_BATCH);
}

void job_prolog_done(struct core *c, struct job *j, struct effects *out)
{
	bitset_free(j->alloc->prolog);
	j->alloc->prolog = NULL;
	if (j->reason == WAIT_PROLOG)
		job_reason(c, j, WAIT_NO_REASON, NULL);
	job_dirty(c, j);
	if (!j->batch || !(c->conf->prologflags & PROLOG_FLAG_DEFER_BATCH))
		return;
	if (j->rare->het_job_id)
		het_launch(c, j, out);
	else
		job_launch_batch(c, j, out);
}

/* ---- start ------------------------------------------------------------- */

/* (Stock's backfill has no job without an end.) */
static void start_times(struct core *c, struct job *j, uint32_t limit_min, bool backfill)
{
	if (j->time_limit_min == NO_VAL)
		j->bitflags |= JOB_TIME_USUAL;
	if (limit_min)
		j->time_limit_min = limit_min;
	if (j->time_limit_min == NO_VAL)
		j->time_limit_min = j->part->default_time_min != NO_VAL ?
			j->part->default_time_min : j->part->max_time_min;
	if (backfill && j->time_limit_min == INFINITE && j->part->default_time_min == NO_VAL)
		j->time_limit_min = NO_LIMIT_SEC / 60;
	/* --time-min, naming no time, or a deadline in place of a limit, lets it into a partition whose MaxTime is below its limit */
	if (j->part->max_time_min != NO_VAL && j->part->max_time_min < j->time_limit_min &&
	    (j->bitflags & JOB_TIME_USUAL || (j->rare->time_min_min && j->rare->time_min_min != NO_VAL) ||
	     (j->rare->deadline && j->time_limit_min == INFINITE)) &&
	    !assoc_lifts(c, j, QOS_PART_TIME))
		j->time_limit_min = j->part->max_time_min;
	j->time_limit_min = assoc_minutes_left(c, j);
	if (c->resv_first && j->rare->time_min_min && j->rare->time_min_min != NO_VAL && !j->rare->deadline)
		resv_shorten(c, j);
	if (j->rare->deadline > c->now && (uint64_t)(j->rare->deadline - c->now) / 60 < j->time_limit_min)
		j->time_limit_min = (uint32_t)((j->rare->deadline - c->now) / 60);
	job_run(j)->exit_code = job_run(j)->derived_ec = 0;       /* of a run before */
	j->start_time = c->now;
	job_run(j)->end_time = c->now + (j->time_limit_min == INFINITE ? NO_LIMIT_SEC :
				(int64_t)j->time_limit_min * 60);
	if (!j->eligible_time || j->eligible_time > c->now)
		j->eligible_time = c->now;
	j->bitflags &= ~JOB_DEPENDS_LATER;
	job_run(j)->tot_sus_sec = job_run(j)->pre_sus_sec = job_run(j)->suspend_time = 0;
	j->last_sched_eval = c->now;
	j->time_last_active = c->now;
	job_run(j)->kill_time = job_run(j)->preempt_time = 0;
	job_run(j)->warned = 0;
}

static void start_alloc(struct core *c, struct job *j, const struct placement *p)
{
	char *nodes;

	if (p->part && p->part != j->part) {
		j->pn_min_memory = mem_asked(c, p->part, j);
		j->part = p->part;
	}
	j->priority = sched_priority_there(c, j);
	job_part_take(j);
	job_past(j, NULL);
	j->alloc = alloc_from_placement(c, p);
	if (j->run->restart_cnt && j->submit_time + 1 >= c->now)        /* nodes refuse those of the second of its requeue */
		j->alloc->cred_from = c->now + 1;
	job_run(j)->total_cpus = p->total_cpus;
	job_run(j)->total_nodes = p->node_count;
	nodes = job_nodes_text(c, j);
	job_str_set(j, JS_NODES, nodes);
	free(nodes);
	job_str_set(j, JS_BATCH_HOST,
		    c->node[feature_batch_node(c, job_str(j, JS_BATCH_FEATURES), j->alloc->nodes)]->name);
	job_str_set(j, JS_SCHED_NODES, NULL);
	licenses_take(c, j, resv_of_id(c, p->resv_id));
	channel_give(c, j);
	job_tres_note(c, j);
}

/* The nodes are ready for it: prologs and the script go there. */
void job_launch(struct core *c, struct job *j, struct effects *out)
{
	if (job_wants_prolog(c) && !(j->bitflags & EXTERNAL_JOB)) {
		if (!(c->conf->prologflags & PROLOG_FLAG_NOHOLD)) {
			j->alloc->prolog = bitset_new(j->alloc->node_count);
			bitset_set_all(j->alloc->prolog);
			job_reason(c, j, WAIT_PROLOG, NULL);
		}
		prolog_send(c, j, j->alloc->nodes, out);
	}
	if (j->rare->het_job_id)
		het_launch(c, j, out);
	else if (j->batch && !(j->alloc->prolog &&
			       c->conf->prologflags & PROLOG_FLAG_DEFER_BATCH))
		job_launch_batch(c, j, out);
	if (c->conf->preemptmode & PREEMPT_MODE_GANG && j->alloc && j->alloc->shares)
		c->gang_newcomer |= alloc_meets_sharers(c, j->alloc);
}

/* Was the job waiting for the reservation that it names, and has this reservation now begun? */
static bool reservation_has_come(const struct core *c, const struct job *j)
{
	const char *name = j->reason == WAIT_RESERVATION && resv_makes_eligible(j) ? job_str(j, JS_RESERVATION) : NULL;
	const struct resv *v = name ? resv_find(c, name) : NULL;

	return v && j->eligible_time < resv_start(c, v) && resv_start(c, v) <= c->now;
}

static void queue_time_begins(struct core *c, struct job *j)
{
	if (!j->eligible_time || j->eligible_time >= c->now)
		return;
	if (reservation_has_come(c, j)) {
		j->eligible_time = c->now;
		j->accrue_time = j->accrue_time ? c->now : 0;
		job_dirty(c, j);
	} else if (reason_is_outside_queue(j->reason)) {
		j->eligible_time = c->now;
	}
}

/* A node that takes a job is over what an earlier order said of it: ReturnToService=1 would go by that reason. */
static void reasons_forget(struct core *c, const struct job *j)
{
	const uint32_t ordered = NODE_STATE_DRAIN | NODE_STATE_FAIL | NODE_STATE_REBOOT_REQUESTED | NODE_STATE_POWER_DOWN;

	for (uint32_t i = 0; i < j->alloc->node_count; i++) {
		struct node *n = c->node[j->alloc->share[i].node];

		if (n->reason && !(n->state & ordered))
			node_reason(c, n, NULL, NO_VAL, 0);
	}
}

void job_start(struct core *c, struct job *head, const struct placement *p, bool backfill,
	       struct effects *out)
{
	struct job *j = head;

	queue_time_begins(c, head);
	if (head->array)
		j = array_split(c, head, head->array->first);
	if (p->qos_id)
		job_qos_take(c, j, qos_find(c, p->qos_id));
	start_alloc(c, j, p);
	mem_limit_apply(c, j->part, j);
	job_per_gpu_keep(c, j);
	job_segment_keep(c, j);
	resv_draw_in(c, j, p->resv_id);
	start_times(c, j, p->limit_min, backfill);
	job_run(j)->launched = j->sent = false;
	if (backfill)
		j->bitflags |= BACKFILL_SCHED;
	else
		j->bitflags &= ~BACKFILL_SCHED;
	j->bitflags &= ~JOB_PREFER_MET;
	j->bitflags |= JOB_WAS_RUNNING | (streq(job_features_had(c, j), job_str(j, JS_FEATURES)) ? 0 : JOB_PREFER_MET);
	job_reason(c, j, WAIT_NO_REASON, NULL);
	j->alloc->shares = job_shares(j);       /* for the record that job_move() writes */
	job_move(c, j, JOB_RUNNING);
	alloc_charge(c, j);
	reasons_forget(c, j);
	manager_choose(c, j, out);
	ports_give(c, j, p);
	head = array_head(c, j);
	if (head)
		job_ties(head)->tasks_running++;
	c->stats.started++;
	histogram_add(&c->stats.wait, c->now_usec - j->eligible_time * 1000000);
	story_job_started(j, backfill, out);
	mail_started(c, j, out);
	jobcomp_started(c, j, out);
	if (modes_switch(c, j) || j->rare->reboot)
		prep_reboot(c, j, out);
	prep_begin(c, j, out);
	depend_wake(c, j, out);
}

static void op_start(struct core *c, struct job *j, const struct placement *p, bool backfill,
		     struct effects *out)
{
	bool interactive = !j->batch;

	job_start(c, j, p, backfill, out);
	if (backfill) {
		c->stats.bf_started++;
		c->stats.bf_started_last++;
		c->stats.bf_het_started += j->rare->het_job_id != 0;
	}
	/* An array is batch work: j is the started job itself here. */
	if (!interactive)
		return;
	if (j->rare->het_job_id && j->rare->het_job_id != c->alloc_reply_job)
		het_notify_alloc(c, j, out);
	else if (!j->rare->het_job_id && j->id != c->alloc_reply_job)
		job_notify_alloc(c, j, out);
}

/* No node of its partition will ever do: it is held until somebody changes or releases
 * it, or nodes get other features.  One of several partitions may yet have others. */
static void hold_impossible(struct core *c, struct job *j)
{
	if (job_str(j, JS_RESERVATION) || strchr(job_str(j, JS_PARTITION), ','))
		return;
	j->priority = 0;
	job_dirty(c, j);
	if (j->listed)
		sched_job_changed(c, j);
}

/* The scheduler speaks of a heterogeneous job by its leader.  A component that
 * holds up the others by itself keeps its own reason. */
static void op_reason(struct core *c, struct job *j, uint32_t reason, const char *desc)
{
	if (!reason_is_outside_queue(reason))
		queue_time_begins(c, j);
	if (reason == WAIT_CHANNELS)    /* older clients have another word for the number */
		desc = job_reason_text(reason);
	job_reason(c, j, reason, desc);
	if (reason == FAIL_BAD_CONSTRAINTS && !j->rare->het_job_id)
		hold_impossible(c, j);
	for (struct job *k = j->ties->het_next; k && !het_is_part(j); k = k->ties->het_next)
		if (k->priority && !(k->bitflags & JOB_DEPENDENT))
			job_reason(c, k, reason, desc);
}

static bool op_choose_qos(struct core *c, struct job *j)
{
	if (!job_qos_choose(c, j, true))
		return false;
	job_dirty(c, j);
	sched_job_changed(c, j);
	if (j->ties->buffer)            /* the limits of this QOS may let the job have it */
		c->burst->look_at = c->now;
	return true;
}

static void op_planned(struct core *c, struct job *j, int64_t start, const char *nodes)
{
	struct forecast f;

	if (start && sched_forecast(c, j, &f))
		start = f.start;
	if (j->start_time == start && streq(job_str(j, JS_SCHED_NODES), nodes))
		return;
	j->start_time = start;
	job_str_set(j, JS_SCHED_NODES, nodes);
	job_touch(c, j);
}

static void op_planned_nodes(struct core *c, const struct bitset *nodes)
{
	for (uint32_t i = 0; i < c->node_count; i++) {
		struct node *n = c->node[i];
		uint32_t base = n->state & NODE_STATE_BASE;
		bool want = bitset_test(nodes, i) &&
			(base == NODE_STATE_IDLE || base == NODE_STATE_MIXED || (base == NODE_STATE_DOWN && node_resumes_after_reboot(n)));

		if (want != !!(n->state & NODE_STATE_PLANNED))
			node_move(c, n, n->state ^ NODE_STATE_PLANNED);
	}
}

/* Idle, but in the block of a job that is alone there. */
static void op_blocked_nodes(struct core *c, const struct bitset *nodes)
{
	for (uint32_t i = 0; i < c->node_count; i++) {
		struct node *n = c->node[i];
		bool want = nodes && bitset_test(nodes, i) && !n->run_jobs && !n->comp_jobs;

		if (want != !!(n->state & NODE_STATE_BLOCKED))
			node_move(c, n, n->state ^ NODE_STATE_BLOCKED);
	}
}

const struct sched_ops core_sched_ops = { op_start, op_reason, op_planned, op_planned_nodes,
					  job_preempt, job_go_on, op_blocked_nodes, op_choose_qos };
