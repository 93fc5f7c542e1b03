/* SPDX-License-Identifier: Apache-2.0
 *
 * A node daemon registers: is the node what the configuration says, and does
 * it run what we think it runs? */
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "conf/names.h"
#include "conf/suboptions.h"
#include "slurmctld/core/node/nodes.h"
#include "slurmctld/core/place/extra.h"
#include "slurmctld/core/place/modes.h"
#include "slurmctld/core/place/place.h"
#include "slurmctld/core/state/record.h"
#include "slurmctld/core/state/tres.h"
#include "wire/addr.h"
#include "wire/base/strbuf.h"
#include "wire/base/words.h"
#include "wire/proto/base.h"
#include "wire/proto/job.h"
#include "wire/proto/node.h"

/* Virtual machines keep some of it for themselves. */
#define CLOUD_MEM_PERCENT 90

typedef struct node_registration_status_msg registration;

static void add_reason(char *text, size_t size, const char *fmt, ...)
	__attribute__((format(printf, 3, 4)));

static void add_reason(char *text, size_t size, const char *fmt, ...)
{
	size_t len = strlen(text);
	va_list ap;

	if (len && len + 2 < size) {
		strcpy(text + len, ", ");
		len += 2;
	}
	va_start(ap, fmt);
	vsnprintf(text + len, size - len, fmt, ap);
	va_end(ap);
}

/* Empty: it has what is configured. */
static void find_faults(struct core *c, const struct node *n, const registration *m,
			const struct gres_conf_info *told, char *why, size_t size)
{
	const struct conf_node *cn = n->conf;
	uint32_t found = (uint32_t)m->sockets * m->cores * m->threads;
	uint32_t wanted = (uint32_t)cn->sockets * cn->cores * cn->threads;
	const enum conf_sub least = CONF_SUB(slurmctldparameters, node_reg_mem_percent);
	double percent = n->state & NODE_STATE_CLOUD ? CLOUD_MEM_PERCENT : 100;
	uint32_t doubted = node_gres_first_in_doubt(c, n);

	*why = '\0';
	if (told)       /* slurmd knows nothing of a count that scontrol has raised */
		node_gres_faults(c, n, told->recs, told->recs_count, n->gres_updated ? gres_update_read(c, cn->gres) : NULL, why, size);
	/* The jobs that it was woken for would be launched without their devices. */
	if (!*why && doubted != UINT32_MAX && n->state & NODE_POWER_AWAY && n->run_jobs)
		add_reason(why, size, "gres/%s count reported lower than configured", c->gres_type[doubted]);
	gpu_cores_faults(c, n, why, size);
	if (c->conf->config_overrides || words_value(cn->parameters, "config_overrides"))
		return;
	if (found < wanted)
		add_reason(why, size, "Low socket*core*thread count");
	if (m->cpus < cn->cpus)
		add_reason(why, size, "Low CPUs");
	if (conf_sub_set(c->conf, least))
		percent = conf_sub_real(c->conf, least);
	if (cn->real_memory_mb &&
	    (double)m->real_memory * 100 / (double)cn->real_memory_mb < percent)
		add_reason(why, size,
			   "Low RealMemory (reported:%llu < %.2f%% of configured:%llu)",
			   (unsigned long long)m->real_memory, percent,
			   (unsigned long long)cn->real_memory_mb);
	if (m->tmp_disk < cn->tmp_disk_mb)
		add_reason(why, size, "Low TmpDisk");
}

static void note_str(char **where, const char *value, bool *changed)
{
	if (streq(*where, value && *value ? value : NULL))
		return;
	node_set_str(where, value);
	*changed = true;
}

/* The packed list of gres.  Where that is missing or cannot be read, what the node has told before; NULL: nothing. */
static const struct gres_conf_info *devices_told(struct core *c, const struct node *n, const registration *m)
{
	const uint8_t *p = m->gres_info.p;
	struct gres_conf_info *info = arena_zalloc(&c->scratch, sizeof(*info));

	if (m->gres_info.len) {
		struct wire_in in = { .p = p, .end = p + m->gres_info.len, .mem = &c->scratch };
		struct wire_in head = in;
		enum wire_version v = WIRE_VERSION_KEPT;

		(void)wire_version_find((uint16_t)wire_get(&head, 2), &v);      /* it begins with its own release */
		(void)wire_unpack_body(&in, &gres_conf_info_desc, info, v);
		if (!in.failed)
			return info;
	}
	if (!n->devices)
		return NULL;
	*info = (struct gres_conf_info){ .recs = n->devices->rec, .recs_count = n->devices->rec_count };
	return info;
}

/* Other numbers are taken when no job has one of the old.  Jobs that wait for the node's boot have used none yet. */
static void note_devices(struct core *c, struct node *n, const struct gres_conf_info *told, struct effects *out)
{
	bool moved = !(n->state & NODE_POWER_AWAY) && node_gres_renumbered(c, n, told->recs, told->recs_count);
	bool known = n->devices && n->devices->deferred;
	uint32_t doubted;

	if (!moved && node_gres_note(c, n, told->recs, told->recs_count)) {
		sched_follow(c);
		devices_number_late(c, n);
		node_dirty(c, n);
	}
	n->devices->deferred = moved || node_devices_astray(c, n);
	if (n->devices->outdated != n->devices->deferred)
		node_dirty(c, n);
	n->devices->outdated = n->devices->deferred;
	doubted = node_gres_first_in_doubt(c, n);
	if (doubted == UINT32_MAX || (known && n->devices->deferred))
		return;
	if (n->devices->deferred)
		effect_log(out, 2, "node %s has other devices now than its jobs were given: no further job gets one "
			   "until these have ended", n->name);
	else
		effect_log(out, 2, "node %s does not tell the gres/%s that its Gres= has here: no job gets any until "
			   "its slurm.conf and gres.conf agree", n->name, c->gres_type[doubted]);
}

static void note_facts(struct core *c, struct node *n, const struct core_event *ev,
		       const registration *m)
{
	bool changed = false;
	int64_t boot = m->up_time <= c->now ? c->now - m->up_time : n->boot_time;
	/* what an administrator has set since the daemon began stays */
	bool anew = n->slurmd_start_time != m->slurmd_start_time;

	if (m->extra && (anew || !n->extra))
		note_str(&n->extra, m->extra, &changed);
	if (changed && extra_is_condition(c))
		sched_nodes_changed(c);
	if (m->instance_id && (anew || !n->instance_id))
		note_str(&n->instance_id, m->instance_id, &changed);
	if (m->instance_type && (anew || !n->instance_type))
		note_str(&n->instance_type, m->instance_type, &changed);
	if (changed)
		record_instance(c, n);
	note_str(&n->version_text, m->version, &changed);
	note_str(&n->arch, m->arch, &changed);
	note_str(&n->os, m->os, &changed);
	note_str(&n->parameters, m->parameters, &changed);
	if (m->cpu_spec_list)
		note_str(&n->cpu_spec_list, m->cpu_spec_list, &changed);
	changed |= !n->version_known || n->version != ev->caller.version;
	n->version = ev->caller.version;
	n->takes_verdict = m->flags & SLURMD_REG_FLAG_VERDICT;
	n->version_known = true;
	/* Clocks of seconds make it move by one.  A helper without a reboot may take no longer. */
	if (llabs(n->boot_time - boot) > 2 || (node_boots_for_job(n) && c->conf->modes.names)) {
		n->boot_time = boot;
		changed = true;
	}
#define NOTE(to, from) changed |= n->to != (from); n->to = (from);
	NOTE(slurmd_start_time, m->slurmd_start_time)
	NOTE(reg_cpus, m->cpus)
	NOTE(reg_boards, m->boards)
	NOTE(reg_sockets, m->sockets)
	NOTE(reg_cores, m->cores)
	NOTE(reg_threads, m->threads)
	NOTE(reg_memory_mb, m->real_memory)
	NOTE(tmp_disk_found, m->tmp_disk)
#undef NOTE
	if (changed)
		node_dirty(c, n);
	node_energy_note(c, n, &m->energy);
	if (n->cpu_load != m->cpu_load || n->free_mem_mb != m->free_mem) {
		n->cpu_load = m->cpu_load;
		n->free_mem_mb = m->free_mem;
		node_touch(c, n);
	}
}

/* ---- jobs there and jobs here ------------------------------------------ */

static bool node_reg_reported(const registration *m, uint32_t job_id, uint32_t step_id)
{
	for (uint32_t i = 0; i < m->job_count; i++)
		if (m->step_id[i].job_id == job_id &&
		    (step_id == NO_VAL || m->step_id[i].step_id == step_id))
			return true;
	return false;
}

/* A node that the job had lost before (--no-kill) was not told of its end. */
static bool ended_on(const struct job *j, const struct node *n)
{
	const struct job_alloc *a = job_last_alloc(j);

	return a && alloc_find(a, n->index) < a->node_count;
}

static struct kill_job_msg *abort_there(struct core *c, struct node *n, const struct job *j, uint32_t job_id,
					uint16_t type, struct effects *out)
{
	struct kill_job_msg *m = effects_body(out, type);
	struct effect *e;

	m->step_id.job_id = job_id;
	m->step_id.step_id = NO_VAL;
	m->step_id.step_het_comp = NO_VAL;
	m->time = c->now;
	m->nodes = arena_strdup(&out->mem, n->name);
	m->job_uid = m->job_gid = NO_VAL;
	if (j) {
		step_id_fill(j, NO_VAL, &m->step_id);
		m->job_state = j->state;
		m->job_uid = j->uid;
		m->job_gid = j->gid;
		m->start_time = j->start_time;
		m->work_dir = arena_strdup(&out->mem, job_str(j, JS_WORK_DIR));
	}
	e = effect_nodes(c, out, type, m);
	effect_node_add(e, n);
	e->job_id = job_id;
	return m;
}

/* The node was away when the job ended, and its Epilog is still to run.  On a node that the job had lost, or after an edit
 * of the job's nodes, there are no resources to tell of. */
static void end_late(struct core *c, struct node *n, struct job *j, struct effects *out)
{
	struct kill_job_msg *m;

	if (ended_on(j, n) && alloc_is_whole(c, job_last_alloc(j))) {
		job_terminate_again(c, j, n, false, out);
		return;
	}
	m = abort_there(c, n, j, j->id, REQUEST_TERMINATE_JOB, out);
	m->het_job_id = j->rare->het_job_id;
	m->exit_code = j->run->exit_code;
	m->derived_ec = j->run->derived_ec;
	job_list_split(&out->mem, j, JS_SPANK_ENV, &m->spank_job_env, &m->spank_job_env_count);
}

static void check_reported(struct core *c, struct node *n, const registration *m,
			   struct effects *out)
{
	for (uint32_t i = 0; i < m->job_count; i++) {
		uint32_t id = m->step_id[i].job_id;
		struct job *j = job_find(c, id);
		bool seen = false, here;

		for (uint32_t k = 0; k < i && !seen; k++)
			seen = m->step_id[k].job_id == id;
		if (seen || id >= NO_ALLOC_FIRST_ID)
			continue;
		here = j && j->alloc && bitset_test(j->alloc->nodes, n->index);
		if (!j || (!here && !job_is_finished(j))) {
			effect_log(out, 2, "Orphan JobId=%u reported on node %s", id, n->name);
			abort_there(c, n, j, id, REQUEST_ABORT_JOB, out);
		} else if (job_is_completing(j) && here) {
			job_terminate_again(c, j, n, true, out);
		} else if (job_is_finished(j) && (c->now - j->run->end_time > c->conf->messagetimeout || !ended_on(j, n))) {
			end_late(c, n, j, out);
		} else if (job_is_finished(j)) {        /* the report may be older than the job's end there */
			node_ask_later(c, n, j->run->end_time + c->conf->messagetimeout + 1);
		} else if (here && j->batch && job_batch_node(c, j) == n->index &&
			   !j->run->launched && node_reg_reported(m, id, STEP_BATCH)) {
			job_run(j)->launched = true;
			job_dirty(c, j);
		}
	}
}

/* A container that starts again keeps the boot time of its host.  A step manager's steps are not known here, but
 * each node of such a job has the extern step. */
static bool was_wiped(const struct core *c, const struct node *n, const struct job *j, const registration *m)
{
	int64_t began = c->now - (m->timestamp - m->slurmd_start_time);         /* by our clock */

	if (!(m->flags & SLURMD_REG_FLAG_WIPED) || node_reg_reported(m, j->id, NO_VAL))
		return false;
	if (job_is_managed(c, j))
		return j->start_time < began && !j->alloc->prolog;
	for (const struct step *s = j->steps; s; s = s->next)
		for (uint32_t i = 0; i < s->node_count && s->done && s->start_time < began; i++)
			if (s->node[i] == n->index && !bitset_test(s->done, i))
				return true;
	return false;
}

#define STOCK_PROLOG_SEC 600    /* where no PrologTimeout says how long one may take */

/* From when on a node has to know of a job's script.  A stock slurmd tells of none while the Prolog runs. */
static int64_t script_due(const struct core *c, const struct node *n, const struct job *j)
{
	int64_t prolog_sec = c->conf->prologtimeout < NO_VAL16 ? c->conf->prologtimeout : STOCK_PROLOG_SEC;
	/* A script may be launched long after its job's start, and a registration may have been written just before that. */
	int64_t since = j->time_last_active > j->start_time ? j->time_last_active : j->start_time;

	return since + c->conf->batchstarttimeout + (c->conf->prolog.count && !node_is_ours(n) ? prolog_sec : 0);
}

/* Under NoHold no node reports on its Prolog, and the last slurmd may have died in it.  A script that goes to the new
 * one would wait for the order in vain.  Our node daemons take it twice without harm. */
static bool prolog_in_doubt(const struct core *c, const struct node *n, const struct job *j, const registration *m)
{
	return c->conf->prologflags & PROLOG_FLAG_NOHOLD && node_is_ours(n) &&
		(!j->run->launched || j->time_last_active >= m->slurmd_start_time);
}

/* One of our jobs that the node does not mention. */
static void check_missing(struct core *c, struct node *n, struct job *j, const registration *m, bool anew,
			  struct effects *out)
{
	bool batch_here = j->batch && !het_is_part(j) && job_batch_node(c, j) == n->index;
	int64_t since = job_is_pending(j) ? j->submit_time : j->start_time;     /* a requeued job has forgotten its start */
	bool rebooted = anew && n->boot_time > since + 2 && !node_reg_reported(m, j->id, NO_VAL);

	if (job_is_completing(j)) {
		if (!bitset_test(j->alloc->completing, n->index) ||
		    node_reg_reported(m, j->id, NO_VAL))
			return;
		/* Its daemon was restarted and forgot: it says "already
		 * complete" when asked again. */
		if (rebooted)
			job_node_clean(c, j, n, out);
		else
			job_terminate_again(c, j, n, false, out);
		return;
	}
	if ((!job_is_running(j) && job_base(j) != JOB_SUSPENDED) || j->state & JOB_CONFIGURING)
		return;
	if (!rebooted && anew && !batch_here && was_wiped(c, n, j, m)) {
		effect_log(out, 2, "JobId=%u has lost its steps on node %s together with slurmd", j->id, n->name);
		node_job_lost(c, j, n, out);
		return;
	}
	if (anew && batch_here && prolog_in_doubt(c, n, j, m))
		j->alloc->share[alloc_find(j->alloc, n->index)].prolog_missed = true;
	if (!rebooted)
		job_prolog_again(c, j, n, m->slurmd_start_time, out);
	if (rebooted) {
		effect_log(out, 2, "JobId=%u was lost when node %s rebooted", j->id, n->name);
		if (batch_here)         /* --no-kill does not bring a script back */
			node_job_fail(c, j, n, true, out);
		else
			node_job_lost(c, j, n, out);
	} else if (batch_here && !node_reg_reported(m, j->id, STEP_BATCH)) {
		/* The launch is on its way, or the answer of a slurmd that has died since. */
		if (!j->run->launched && j->sent) {
			if (!n->leaving)        /* A node that leaves is asked later anyway. */
				node_ask_later(c, n, c->now + (c->conf->batchstarttimeout ? c->conf->batchstarttimeout : 1));
			return;
		}
		if (!j->run->launched) {
			/* We stopped between deciding and sending. */
			if (j->alloc->prolog && c->conf->prologflags & PROLOG_FLAG_DEFER_BATCH)
				return;
			if (j->rare->het_job_id)
				het_launch(c, j, out);
			else
				job_launch_batch(c, j, out);
			return;
		}
		if (script_due(c, n, j) > c->now) {
			node_ask_later(c, n, script_due(c, n, j));
			return;
		}
		effect_log(out, 2, "Batch JobId=%u missing from batch node %s", j->id, n->name);
		node_job_fail(c, j, n, true, out);
	}
}

static void check_jobs(struct core *c, struct node *n, const registration *m, bool anew,
		       struct effects *out)
{
	uint32_t *id, count;

	check_reported(c, n, m, out);
	count = share_jobs(c, n, &out->mem, &id);
	for (uint32_t i = 0; i < count; i++) {
		struct job *j = share_job(c, id[i], n);

		if (j && n->missed_orders) {
			job_orders_again(c, j, n, out);
			late_signals_send(c, j, n, out);
		}
		if (j) {
			job_shrink_again(c, j, n, out);
			manager_orders_again(c, j, n, out);
			check_missing(c, n, j, m, anew, out);
		}
	}
	n->missed_orders = false;
}

/* ---- state ------------------------------------------------------------- */

static bool returns_to_service(const struct core *c, const struct node *n, bool rebooted)
{
	if (c->conf->returntoservice == 2 || n->state & NODE_STATE_REBOOT_ISSUED)
		return true;
	return c->conf->returntoservice == 1 && streq(n->reason, "Not responding") && !rebooted;
}

/* drained: the node was drained and had no jobs before it registered; a boot of such a node is no surprise. */
static void come_up(struct core *c, struct node *n, bool rebooted, bool drained, struct effects *out)
{
	uint32_t base = n->state & NODE_STATE_BASE, flags = n->state & ~NODE_STATE_BASE;

	flags &= ~(uint32_t)(NODE_STATE_NO_RESPOND | NODE_STATE_INVALID_REG |
			     NODE_STATE_POWERING_UP | NODE_STATE_POWERED_DOWN |
			     NODE_STATE_POWERING_DOWN);
	if (n->state & NODE_STATE_NO_RESPOND)
		effect_log(out, 3, "Node %s now responding", n->name);
	if (n->state & NODE_POWER_AWAY) {
		n->last_busy = c->now;
		n->power_time = 0;
		node_dirty(c, n);
	}
	if (base == NODE_STATE_UNKNOWN || base == NODE_STATE_FUTURE) {
		base = NODE_STATE_IDLE;
		n->last_busy = c->now;
	} else if (base == NODE_STATE_DOWN && returns_to_service(c, n, rebooted)) {
		flags &= ~(uint32_t)NODE_STATE_REBOOT_ISSUED;
		if (n->next_state != NO_VAL)
			flags &= ~(uint32_t)NODE_STATE_DRAIN;
		base = n->next_state != NO_VAL &&
		       (n->next_state & NODE_STATE_BASE) == NODE_STATE_DOWN ? NODE_STATE_DOWN :
		       NODE_STATE_IDLE;
		if (base == NODE_STATE_DOWN) {
			node_reason_add(c, n, "reboot complete");
			trigger_node_back(c, n);
		} else {
			n->last_busy = c->now;
		}
		n->next_state = NO_VAL;
		n->resume_after = 0;
		effect_log(out, 3, "node %s returned to service", n->name);
		if (!(flags & (NODE_STATE_DRAIN | NODE_STATE_FAIL)) && base != NODE_STATE_DOWN)
			node_reason(c, n, NULL, NO_VAL, 0);
		node_dirty(c, n);
	} else if (rebooted && c->conf->returntoservice != 2 &&
		   !(flags & (NODE_STATE_MAINT | NODE_STATE_REBOOT_ISSUED)) && !drained) {
		bool asked = flags & NODE_STATE_REBOOT_REQUESTED;

		if (asked && n->next_state != NO_VAL && n->next_state & NODE_STATE_UNDRAIN)
			flags &= ~(uint32_t)NODE_STATE_DRAIN;
		node_move(c, n, base | (flags & ~(uint32_t)NODE_STATE_REBOOT_REQUESTED));
		if (!n->reason || streq(n->reason, "Not responding") || asked)
			node_reason(c, n, "Node unexpectedly rebooted", c->conf->slurm_uid,
				    c->now);
		effect_log(out, 3, "Node %s unexpectedly rebooted", n->name);
		node_down(c, n, NULL, out);
		return;
	}
	if (n->state & NODE_STATE_NO_RESPOND)
		node_first_steps_wake(c, n, out);
	node_move(c, n, base | flags);
	node_settle(c, n);
}

static void node_reg_invalid(struct core *c, struct node *n, const char *why, struct effects *out)
{
	uint32_t base = n->state & NODE_STATE_BASE;
	bool booted;

	if (!(n->state & NODE_STATE_INVALID_REG) || !streq(n->reason, why))
		effect_log(out, 2, "Setting node %s state to INVAL with reason:%s", n->name, why);
	if (base == NODE_STATE_UNKNOWN)
		base = NODE_STATE_IDLE;
	booted = n->state & NODE_POWER_AWAY;
	node_move(c, n, base | (n->state & ~(uint32_t)(NODE_STATE_BASE | NODE_STATE_NO_RESPOND |
						       NODE_POWER_AWAY)) |
		  NODE_STATE_INVALID_REG | (base == NODE_STATE_DOWN || n->state & NODE_STATE_FAIL ? 0 : NODE_STATE_DRAIN));
	if (booted) {
		n->last_busy = c->now;
		n->power_time = 0;
		node_dirty(c, n);
		node_kill_jobs(c, n, out);
	}
	if (!streq(n->reason, why))
		node_reason(c, n, why, c->conf->slurm_uid, c->now);
}

static void tres_append(struct effects *out, struct node_reg_resp *r, uint32_t id, const char *name)
{
	struct slurmdb_tres_rec *t = &r->tres_list[r->tres_list_count++];
	size_t slash = strcspn(name, "/");

	wire_init(&slurmdb_tres_rec_desc, t);
	t->id = id;
	t->type = name[slash] ? arena_strndup(&out->mem, name, slash) : name;
	t->name = name[slash] ? name + slash + 1 : NULL;
}

/* The trackable resources a node daemon shall account for. */
static void tres_fill(const struct core *c, enum wire_version node, struct effects *out, struct node_reg_resp *r)
{
	static const char *const fixed[TRES_FIXED] = { "cpu", "mem", "energy", "node", "billing", "fs/disk", "vmem", "pages" };

	r->tres_list = arena_alloc(&out->mem, (c->tres_count + 1 + (TRES_SYSFS_ID - TRES_GPU_MEM_ID + 1)) * sizeof(*r->tres_list));
	r->tres_list_count = 0;
	for (uint32_t i = 0; i < TRES_FIXED; i++)
		tres_append(out, r, i + 1, fixed[i]);
	if (wire_version_in(node, SINCE(26_11)))        /* its step daemons write to this place, whatever stands there */
		tres_append(out, r, TRES_FIXED + 1, "pids");
	for (uint32_t id = TRES_GPU_MEM_ID; id <= TRES_SYSFS_ID; id++) {
		/* the two kinds of GPU use go together */
		const char *wanted = tres_node_name(id == TRES_GPU_UTIL_ID ? TRES_GPU_MEM_ID : id);

		if (tres_find(c, wanted, strlen(wanted)) != NO_VAL)
			tres_append(out, r, id, tres_node_name(id));
	}
	/* Step managers, which need PrologFlags=Contain, account for the gres of steps. */
	for (uint32_t t = TRES_FIXED; c->conf->prologflags & PROLOG_FLAG_CONTAIN && t < c->tres_count; t++)
		if (tres_gres_number(c, t))
			tres_append(out, r, tres_gres_number(c, t), arena_strdup(&out->mem, c->tres[t]));
}

static void node_reg_answer(const struct core *c, const struct core_event *ev, const struct node *n,
			    const registration *m,
		   struct effects *out)
{
	struct node_reg_resp *r;

	if (!(m->flags & SLURMD_REG_FLAG_RESP)) {
		effect_reply_rc(out, ev, E_OK);
		return;
	}
	r = effect_reply(out, ev, RESPONSE_NODE_REGISTRATION);
	tres_fill(c, ev->caller.version, out, r);
	r->node_name = arena_strdup(&out->mem, n->name);
}

#define DYNAMIC_FUTURE 1

static bool feature_in(const char *list, const char *f)
{
	size_t len = strlen(f);

	for (const char *p = list; *p; p += strcspn(p, ","), p += *p == ',')
		if (strcspn(p, ",") == len && !strncmp(p, f, len))
			return true;
	return false;
}

/* slurmd --conf topology=...: a cloud node says where in the network it has come up. */
static void note_topology(struct core *c, struct node *n, const registration *m, char *why, size_t size)
{
	const char *at = m->dynamic_conf && !m->dynamic_type ? strcasestr(m->dynamic_conf, "topology=") : NULL;
	char *text;

	if (!at)
		return;
	at += strlen("topology=");
	at += *at == '"';
	text = mem_strndup(at, strcspn(at, " \t\""));
	if (!streq(text, n->topology) && node_topology_set(c, n, text))
		snprintf(why, size, "Failed to set topology '%s'", text);
	free(text);
}

/* How well a host suits a node; 0: not at all.  The more of its CPUs the node has, the better. */
static uint32_t future_fit(const struct node *n, const registration *m)
{
	const char *f = m->dynamic_feature;
	bool enough = n->cpus <= m->cpus && n->sockets <= m->sockets && n->cores_per_socket <= m->cores &&
		n->threads <= m->threads && n->real_memory_mb <= m->real_memory;

	if (f && *f ? !n->features || !feature_in(n->features, f) : !enough)
		return 0;
	return 1u + (enough ? n->cpus : 0u);
}

/* slurmd -F: the host becomes one of the nodes that wait for one like it. */
static struct node *future_take(struct core *c, const struct core_event *ev, const registration *m,
				struct effects *out)
{
	char ip[WIRE_ADDR_TEXT];
	struct node *n = NULL;

	for (uint32_t i = 0; i < c->node_count; i++) {
		struct node *k = c->node[i];

		if (k->state & NODE_STATE_DYNAMIC_FUTURE && streq(k->hostname, m->hostname))
			return k;
		if (!k->keep && (k->state & NODE_STATE_BASE) == NODE_STATE_FUTURE &&
		    future_fit(k, m) > (n ? future_fit(n, m) : 0))
			n = k;
	}
	if (!n)
		return NULL;
	node_set_str(&n->hostname, m->hostname);
	node_set_str(&n->addr, ev->caller.peer.family ? wire_addr_ip(&ev->caller.peer, ip) : m->hostname);
	node_move(c, n, NODE_STATE_UNKNOWN | NODE_STATE_DYNAMIC_FUTURE);
	node_dirty(c, n);
	effect_log(out, 3, "dynamic future node %s is host %s", n->name, n->hostname);
	return n;
}

/* Where a node of the cloud is, only it can tell; so it is with a dynamic one that names no address. */
static void note_place(struct core *c, struct node *n, const struct core_event *ev, const registration *m)
{
	bool roams = m->dynamic_type && n->state & (NODE_STATE_DYNAMIC_NORM | NODE_STATE_DYNAMIC_FUTURE) &&
		     !(m->dynamic_conf && strcasestr(m->dynamic_conf, "NodeAddr="));
	char ip[WIRE_ADDR_TEXT];
	bool changed = false;

	if (n->state & NODE_STATE_CLOUD)
		note_str(&n->hostname, m->hostname, &changed);
	if ((roams || n->state & NODE_STATE_CLOUD) && ev->caller.peer.family)
		note_str(&n->addr, wire_addr_ip(&ev->caller.peer, ip), &changed);
	if (changed)
		node_dirty(c, n);
}

/* It was off: jobs may wait for it. */
static void start_waiting(struct core *c, struct node *n, struct effects *out)
{
	uint32_t *id, count = share_jobs(c, n, &out->mem, &id);

	for (uint32_t i = 0; i < count; i++) {
		struct job *j = share_job(c, id[i], n);

		if (j && j->state & JOB_CONFIGURING)
			prep_check(c, j, out);
	}
}

/* False: the node was booted for a job's modes, and has come up with others. */
static bool note_modes(struct core *c, struct node *n, const registration *m)
{
	bool told = m->features_active && *m->features_active, as_ordered;
	struct strbuf ordered = { 0 };

	if (!c->conf->modes.names || !m->features_avail)
		return true;
	strbuf_add_words(&ordered, n->features_active, true, c->conf->modes.names);
	as_ordered = !told || words_among(ordered.s, m->features_active) == words_count(ordered.s);
	strbuf_fini(&ordered);
	c->features_changed |= words_among(m->features_avail, n->features) != words_count(m->features_avail);
	modes_put(c, &n->features, m->features_avail);
	if (told)
		modes_put(c, &n->features_active, m->features_active);
	sched_nodes_changed(c);
	node_dirty(c, n);
	return as_ordered || !(n->state & NODE_POWER_AWAY) || !n->run_jobs;
}

/* Has the node booted since its last answer?  A time of boot may be two seconds off, unless it has just moved by more. */
static bool booted_since_answer(const struct node *n, int64_t former_boot)
{
	return n->boot_time > n->last_response + (former_boot && former_boot != n->boot_time ? 0 : 2);
}

void rpc_node_register(struct core *c, const struct core_event *ev, struct effects *out)
{
	const registration *m = ev->body;
	struct node *n = node_find(c, m->node_name);
	const struct gres_conf_info *told;
	char why[512];
	int64_t former_boot;
	bool anew, known, rebooted, away, drained, ordered, in_mode;

	if (!ev->caller.root_or_slurm) {
		effect_log(out, 2, "Security violation, NODE_REGISTER RPC from uid=%u",
			   ev->caller.uid);
		effect_reply_rc(out, ev, E_USER_ID_MISSING);
		return;
	}
	if (!n && m->dynamic_type == DYNAMIC_FUTURE)
		n = future_take(c, ev, m, out);
	if (!n) {
		effect_log(out, 2, "node %s registered but is not configured",
			   m->node_name ? m->node_name : "(null)");
		effect_reply_rc(out, ev, E_INVALID_NODE_NAME);
		return;
	}
	n->peer = ev->caller.peer;
	if (m->hash_val != NO_VAL && m->hash_val != c->conf->hash_val && !(c->conf->debugflags & CONF_DEBUG_NO_CONF_HASH))
		effect_log(out, 2, "Node %s appears to have a different slurm.conf than the "
			   "slurmctld.  This could cause issues with communication and "
			   "functionality.  Please review both files and make sure they are "
			   "the same.  If this is expected ignore, and set "
			   "DebugFlags=NO_CONF_HASH in your slurm.conf.", n->name);
	node_reg_answer(c, ev, n, m, out);
	/* The time of a boot moves when our clock is set.  Under one and the same daemon there was none. */
	anew = !m->slurmd_start_time || n->slurmd_start_time != m->slurmd_start_time;
	known = n->slurmd_start_time || n->boot_time || n->run_jobs;
	former_boot = n->boot_time;
	note_facts(c, n, ev, m);
	node_set_leaving(c, n, m->flags & SLURMD_REG_FLAG_LEAVING);
	told = devices_told(c, n, m);
	if (told)
		note_devices(c, n, told, out);
	/* It was told to reboot and has not yet. */
	if (n->state & NODE_STATE_REBOOT_ISSUED && n->boot_time < n->reboot_time)
		return;
	/* The node is on its way down, whatever it says; or only its daemon was restarted, and it is not yet up. */
	if (n->state & NODE_STATE_POWERING_DOWN || (n->state & NODE_STATE_POWERING_UP && n->boot_time < n->power_time))
		return;
	if (n->state & NODE_STATE_REBOOT_ISSUED && !node_boots_for_job(n))      /* in time, whatever is wrong with it */
		n->reboot_time = 0;
	rebooted = known && anew && booted_since_answer(n, former_boot) &&
		   (n->state & NODE_STATE_BASE) != NODE_STATE_UNKNOWN &&
		   !(n->state & NODE_STATE_POWERING_UP);
	away = n->state & NODE_POWER_AWAY;
	drained = n->state & NODE_STATE_DRAIN && !n->run_jobs && !n->comp_jobs;
	ordered = n->state & NODE_STATE_REBOOT_ISSUED;
	if (node_boots_for_job(n))
		node_move(c, n, n->state & ~(uint32_t)NODE_STATE_REBOOT_ISSUED);
	in_mode = note_modes(c, n, m);
	note_place(c, n, ev, m);
	check_jobs(c, n, m, anew, out);
	node_devices_follow(c, n, out);
	find_faults(c, n, m, told, why, sizeof(why));
	if (!*why && (away || !n->topology))
		note_topology(c, n, m, why, sizeof(why));
	if (*why)
		node_reg_invalid(c, n, why, out);
	else if (m->status == E_D_PROLOG_FAILED || m->status == E_D_SETUP_ENVIRONMENT_ERROR)
		node_drain(c, n, m->status == E_D_PROLOG_FAILED ? "Prolog error" :
			   "Job env setup error", c->conf->slurm_uid);
	else
		come_up(c, n, rebooted, drained, out);
	n->last_response = c->now;
	if (!in_mode) {
		node_drain(c, n, "booted without the features that its job asked for", c->conf->slurm_uid);
		node_kill_jobs(c, n, out);
	}
	if (ordered)
		health_after_reboot(c, n, out);
	if (away || (anew && n->run_jobs))      /* power saving may have been switched off while it booted */
		start_waiting(c, n, out);
	c->wants_sched = true;
}
