/* SPDX-License-Identifier: Apache-2.0
 *
 * Signals, cancellation, requeueing and suspension on request. */
#include <signal.h>
#include <stdlib.h>

#include "conf/suboptions.h"
#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/job/jobs.h"
#include "slurmctld/core/job/orders.h"
#include "slurmctld/core/job/show.h"
#include "slurmctld/core/state/past.h"
#include "wire/proto/job.h"
#include "wire/proto/step.h"


struct effect *signal_new(struct core *c, struct effects *out, uint16_t type, const struct job *j,
			  uint32_t step_id, uint32_t het_comp, uint16_t signal, uint16_t flags)
{
	struct cancel_tasks_msg *m = effects_body(out, type);
	struct effect *e;

	step_id_fill(j, step_id, &m->step_id);
	m->step_id.step_het_comp = het_comp;
	m->signal = signal;
	m->flags = flags;
	e = effect_nodes(c, out, type, m);
	e->job_id = j->id;
	e->step_id = step_id;
	return e;
}

void effect_signal(struct core *c, struct effects *out, const struct job *j, uint32_t step_id,
		   uint16_t signal, uint16_t flags, const struct bitset *nodes)
{
	struct effect *e = signal_new(c, out, REQUEST_SIGNAL_TASKS, j, step_id, NO_VAL, signal,
				      flags);

	bitset_foreach(i, nodes)
		effect_node_add(e, c->node[i]);
}

void step_signal(struct core *c, const struct job *j, const struct step *s, uint16_t signal,
		 uint16_t flags, const struct bitset *nodes, struct effects *out)
{
	uint16_t type = signal == SIGKILL ? REQUEST_TERMINATE_TASKS : REQUEST_SIGNAL_TASKS;
	struct effect *e = signal_new(c, out, type, j, s->id, s->het_comp, signal, flags);

	for (uint32_t i = 0; i < s->node_count; i++)
		if (!nodes || bitset_test(nodes, s->node[i]))
			effect_node_add(e, c->node[s->node[i]]);
}

static void kill_cancel(struct core *c, struct job *j, uint32_t uid, struct effects *out)
{
	job_run(j)->req_uid = uid;
	cron_job_cancelled(c, j, out);
	job_end(c, j, JOB_CANCELLED, out);
}

/* "scancel -s STOP": it keeps what it has, and squeue shows that it stands still. */
static void note_stop(struct core *c, struct job *j, uint16_t signal)
{
	if (signal == SIGSTOP)
		job_move(c, j, j->state | JOB_STOPPED);
	else if (signal == SIGCONT)
		job_move(c, j, j->state & ~(uint32_t)JOB_STOPPED);
}

/* Is there anything on the nodes that a signal could reach? */
static bool has_processes(const struct core *c, const struct job *j)
{
	return j->steps || (j->batch && !het_is_part(j)) ||
	       c->conf->prologflags & PROLOG_FLAG_CONTAIN;
}

static enum err signal_running(struct core *c, struct job *j, uint16_t signal, uint16_t flags,
			       struct effects *out)
{
	struct bitset *set;

	/* without a word it is for the steps */
	if (!(flags & (KILL_FULL_JOB | KILL_JOB_BATCH | KILL_STEPS_ONLY)))
		flags |= KILL_STEPS_ONLY;
	if (flags & KILL_JOB_BATCH) {
		if (!j->batch)
			return E_JOB_SCRIPT_MISSING;
		if (het_is_part(j))     /* the leader has it */
			return E_OK;
		set = effects_bitset(out, c->node_count);
		bitset_set(set, job_batch_node(c, j));
		effect_signal(c, out, j, NO_VAL, signal, flags, set);
	} else {
		effect_signal(c, out, j, NO_VAL, signal, flags, j->alloc->nodes);
	}
	if (has_processes(c, j))
		note_stop(c, j, signal);
	return E_OK;
}

enum err job_signal(struct core *c, struct job *j, uint16_t signal, uint16_t flags,
		    uint32_t uid, struct effects *out)
{
	bool whole = !(flags & (KILL_STEPS_ONLY | KILL_JOB_BATCH));
	bool hurry = flags & KILL_HURRY && signal == SIGKILL && whole && j->ties->buffer;

	if (hurry) {
		j->bitflags |= JOB_KILL_HURRY;
		job_dirty(c, j);
	}
	if (job_is_finished(j))
		return hurry ? E_OK : E_ALREADY_DONE;
	if (cron_job_kept(c, j, flags))
		return E_CANNOT_CANCEL_CRON_JOB;
	if (job_is_pending(j)) {
		if (signal != SIGKILL)
			return E_TRANSITION_STATE_NO_UPDATE;
		kill_cancel(c, j, uid, out);
		return E_OK;
	}
	if (!j->alloc)
		return E_TRANSITION_STATE_NO_UPDATE;
	if (signal == SIGKILL && whole && flags & KILL_FAIL_JOB) {      /* a node could not start it */
		job_end(c, j, JOB_FAILED, out);
		return E_OK;
	}
	if (signal == SIGKILL && (whole || job_base(j) == JOB_SUSPENDED || j->state & JOB_CONFIGURING)) {
		kill_cancel(c, j, uid, out);
		return E_OK;
	}
	if (job_base(j) == JOB_SUSPENDED)
		return E_TRANSITION_STATE_NO_UPDATE;
	return signal_running(c, j, signal, flags, out);
}

/* A task that never got a record of its own just leaves the array. */
enum err array_task_signal(struct core *c, const struct job_target *t, uint16_t signal,
			    uint32_t uid, struct effects *out)
{
	struct job *head = t->j;

	if (signal != SIGKILL)
		return E_TRANSITION_STATE_NO_UPDATE;
	if (job_is_finished(head) || !head->array || !bitset_test(head->array->pending, t->task))
		return E_ALREADY_DONE;
	if (head->array->left == 1) {
		kill_cancel(c, head, uid, out);
		return E_OK;
	}
	array_drop(head->array, t->task);
	past_task_cancelled(c, head, t->task);
	depend_wake_task_soon(c, head, t->task);
	c->stats.canceled++;
	job_dirty(c, head);
	sched_job_changed(c, head);
	return E_OK;
}

/* Best answer for a set: success when one succeeded, unless all had ended. */
enum err job_targets_signal(struct core *c, const struct core_event *ev, struct job_targets *t,
			    uint16_t signal, uint16_t flags, struct effects *out)
{
	enum err rc = E_OK, one;
	bool done = false;

	for (uint32_t i = 0; i < t->count; i++) {
		struct job_target *v = &t->v[i];

		if (!job_may_act(c, ev, v->j))
			one = E_ACCESS_DENIED;
		else if (v->task != NO_VAL)
			one = array_task_signal(c, v, signal, ev->caller.uid, out);
		else
			one = job_signal(c, v->j, signal, flags, ev->caller.uid, out);
		done |= one == E_OK;
		if (one != E_OK && (rc == E_OK || one != E_ALREADY_DONE))
			rc = one;
	}
	return done && rc == E_ALREADY_DONE ? E_OK : rc;
}

/* A component that runs can be signaled alone; one that waits cannot, since
 * the others would wait for ever. */
static enum err het_signal_rule(struct core *c, struct arena *mem, struct job_targets *t)
{
	struct job *j = t->v[0].j;

	if (t->by_offset && !j->rare->het_job_id)
		return E_NOT_HET_JOB;
	if (t->by_offset ? !t->part || het_is_whole(c) : t->part && het_is_whole(c))
		job_targets_whole(c, mem, t);
	else if (t->part && job_is_pending(j) && het_leader(c, j))
		return E_NOT_WHOLE_HET_JOB;
	return E_OK;
}

void rpc_kill_job(struct core *c, const struct core_event *ev, struct effects *out)
{
	const struct job_step_kill_msg *m = ev->body;
	struct arena mem = { 0 };
	struct job_targets t;
	enum err rc = job_targets_of(c, m->sjob_id, &m->step_id, &mem, &t);

	if (job_find(c, m->step_id.job_id) && !job_find_run(c, &m->step_id))    /* about its last run */
		rc = E_ALREADY_DONE;
	/* A node daemon means the last task, not its array.  For 22.05 the flag says the opposite. */
	if (rc == E_OK && m->flags & KILL_ARRAY_TASK && wire_version_in(ev->caller.version, SINCE(23_02)) && t.array &&
	    m->sjob_id && !strchr(m->sjob_id, '_') && job_find(c, t.id) && !job_find(c, t.id)->array) {
		t.v[0] = (struct job_target){ job_find(c, t.id), NO_VAL };
		t.count = 1;
	}
	/* who may not touch the array is not told which tasks it has */
	if (rc == E_INVALID_JOB_ID && t.missing && job_array_first(c, t.id) && !job_may_act(c, ev, job_array_first(c, t.id)))
		rc = E_ACCESS_DENIED;
	if (rc == E_OK && job_may_act(c, ev, t.v[0].j))
		rc = m->sibling && *m->sibling ? E_JOB_NOT_FEDERATED : het_signal_rule(c, &mem, &t);
	if (rc == E_OK)
		rc = job_targets_signal(c, ev, &t, m->signal, cron_kill_flags(ev, m->flags), out);
	if (rc == E_ACCESS_DENIED)
		effect_log(out, 2,
			   "Security violation, REQUEST_KILL_JOB RPC for JobId=%s from uid=%u",
			   m->sjob_id ? m->sjob_id : "?", ev->caller.uid);
	effect_reply_rc(out, ev, rc);
	arena_fini(&mem);
}

/* ---- steps ------------------------------------------------------------- */

static enum err step_kill(struct core *c, struct job *j, const struct job_step_kill_msg *m,
			  uint32_t uid, struct effects *out)
{
	const struct manager_order order = { .type = REQUEST_CANCEL_JOB_STEP, .step_id = m->step_id.step_id,
					     .het_comp = m->step_id.step_het_comp, .signal = m->signal, .flags = m->flags };
	struct step *s = step_find(j, &m->step_id), *next;
	struct bitset *set;

	if (job_is_finished(j))
		return E_ALREADY_DONE;
	if (!job_is_running(j) || !j->alloc)
		return E_TRANSITION_STATE_NO_UPDATE;    /* scancel asks again */
	if (m->step_id.step_id == STEP_BATCH || m->step_id.step_id == STEP_EXTERN) {
		if (!shows_own_step(c, j, m->step_id.step_id))
			return E_INVALID_JOB_ID;
		set = effects_bitset(out, c->node_count);
		if (m->step_id.step_id == STEP_BATCH)
			bitset_set(set, job_batch_node(c, j));
		else
			bitset_copy(set, j->alloc->nodes);
		effect_signal(c, out, j, m->step_id.step_id, m->signal,
			      m->step_id.step_id == STEP_BATCH ? m->flags | KILL_JOB_BATCH :
			      m->flags, set);
		return E_OK;
	}
	if (!s && manager_order_send(c, j, &order, out))
		return E_OK;
	if (!s)
		return E_INVALID_JOB_ID;
	/* All components of a step that has several, unless one is named. */
	for (; s; s = next) {
		next = s->next;
		if (!step_matches(s, &m->step_id))
			continue;
		if (m->signal == SIGKILL) {
			/* The first counts: its srun cancels it once more.  What is passed on to a step manager is root's. */
			if (s->req_uid == UINT32_MAX)
				s->req_uid = c->stepmgr && uid == c->conf->slurm_uid ? 0 : uid;
			step_dirty(c, j, s);
			step_tell_over(j, s, out);
		}
		if (m->signal == SIG_TERM_KILL && !s->terminated) {
			s->terminated = true;
			step_dirty(c, j, s);
		}
		if (s->node_count)
			step_signal(c, j, s, m->signal, m->flags, NULL, out);
		else                    /* waits for room */
			step_remove(c, j, s);
	}
	note_stop(c, j, m->signal);
	return E_OK;
}

/* A step over several components has a record in each.  What ends it in the leader ends it in all; other signals are
 * for the component that is named. */
static enum err steps_kill(struct core *c, struct job *j, const struct job_step_kill_msg *m,
			   uint32_t uid, struct effects *out)
{
	enum err rc = E_OK, one;
	bool done = false, all = !het_is_part(j) && (m->signal == SIGKILL || m->signal == SIG_TERM_KILL);

	for (struct job *k = j; k; k = all ? k->ties->het_next : NULL) {
		one = step_kill(c, k, m, uid, out);
		done |= one == E_OK;
		if (one != E_OK && rc == E_OK)
			rc = one;
	}
	return done ? E_OK : rc;
}

void rpc_cancel_step(struct core *c, const struct core_event *ev, struct effects *out)
{
	const struct job_step_kill_msg *m = ev->body;
	struct job *j = job_find_run(c, &m->step_id);

	/* Without a step it is about the job. */
	if (m->step_id.step_id == NO_VAL) {
		rpc_kill_job(c, ev, out);
		return;
	}
	if (!j)
		effect_reply_rc(out, ev, E_INVALID_JOB_ID);
	else if (!job_may_act(c, ev, j))
		effect_reply_rc(out, ev, wire_version_in(ev->caller.version, SINCE(25_05)) ? E_ACCESS_DENIED : E_USER_ID_MISSING);
	else
		effect_reply_rc(out, ev, steps_kill(c, j, m, ev->caller.uid, out));
}

/* ---- requeue ----------------------------------------------------------- */

/* One order to every job that a request names, answered for each. */
typedef enum err target_fn(struct core *c, const struct core_event *ev, struct job *j,
			   uint32_t arg, struct effects *out);

/* by_offset, part: codes for a component that is named alone. */
static void each_target(struct core *c, const struct core_event *ev, const char *text,
			const struct step_id_members *id, target_fn *one, uint32_t arg,
			enum err by_offset, enum err part, struct effects *out)
{
	struct arena mem = { 0 };
	struct job_targets t;
	enum err rc = job_targets_of(c, text, id, &mem, &t), *each;

	if (rc == E_OK && (t.by_offset || t.part))
		rc = t.by_offset ? by_offset : part;
	if (rc != E_OK && !t.missing) {
		effect_reply_rc(out, ev, rc);
	} else {
		each = arena_alloc(&mem, t.count * sizeof(*each) + 1);
		for (uint32_t i = 0; i < t.count; i++)
			each[i] = one(c, ev, t.v[i].j, arg, out);
		job_targets_reply(c, ev, &t, each, NULL, out);
	}
	arena_fini(&mem);
}

/* A node could not start it: the job is held, for the next node may fail in the
 * same way and would be drained, too.  (slurmd of before 24.05 asks for that by
 * itself, JOB_REQUEUE_HOLD, or for nothing with nohold_on_prolog_fail.) */
static void requeue_unstarted(struct core *c, struct job *j, uint32_t flags,
			      struct effects *out)
{
	bool nohold = conf_sub_set(c->conf, CONF_SUB(schedulerparameters, nohold_on_prolog_fail));
	bool enough = job_launch_failed(c, j);
	const char *why = "launch failed requeued held";

	if (enough)
		why = "launch failure limit exceeded requeued held";
	else if (flags & JOB_GETENV_FAILED)
		why = "user env retrieval failed requeued held";
	else if (nohold && !(flags & JOB_REQUEUE_HOLD))
		why = NULL;
	job_requeue(c, j, why ? JOB_REQUEUE_HOLD : 0, job_requeue_delay(c), out);
	if (why)
		job_reason(c, j, enough ? WAIT_MAX_REQUEUE : WAIT_HELD_USER, why);
}

static enum err requeue_one(struct core *c, const struct core_event *ev, struct job *j,
			    uint32_t flags, struct effects *out)
{
	const char *parts = job_str(j, JS_PARTITION);

	if (!job_may_act(c, ev, j))
		return E_ACCESS_DENIED;
	/* "incomplete": what does not run is left alone */
	if ((flags & JOB_STATE_BASE) == JOB_RUNNING && !job_is_running(j) &&
	    job_base(j) != JOB_SUSPENDED)
		return E_OK;
	if (!het_may_requeue(c, j) && !(flags & JOB_LAUNCH_FAILED &&
					c->conf->prologflags & PROLOG_FLAG_FORCE_REQUEUE))
		return E_DISABLED;
	if (!j->batch)
		return E_BATCH_ONLY;
	if (job_is_pending(j))
		return E_JOB_PENDING;
	if (!part_next_named(c, &parts))        /* deleted since its end */
		return E_DISABLED;
	if (flags & JOB_LAUNCH_FAILED && ev->caller.root_or_slurm)
		requeue_unstarted(c, j, flags, out);
	else
		job_requeue(c, j, flags & (JOB_REQUEUE_HOLD | JOB_SPECIAL_EXIT),
			    job_requeue_delay(c), out);
	return E_OK;
}

void rpc_requeue(struct core *c, const struct core_event *ev, struct effects *out)
{
	const struct job_requeue_msg *m = ev->body;
	struct step_id_members id = m->step_id;
	const struct job *j = m->job_id_str ? NULL : job_find(c, id.job_id), *leader;

	if (j && !job_find_run(c, &id)) {
		effect_reply_rc(out, ev, E_INVALID_JOB_ID);
		return;
	}
	/* a node daemon may know the component alone that it could not start */
	leader = j && m->flags & JOB_LAUNCH_FAILED ? het_leader(c, j) : NULL;
	if (leader && ev->caller.root_or_slurm)
		id.job_id = leader->id;
	each_target(c, ev, m->job_id_str, &id, requeue_one, m->flags,
		    E_INVALID_JOB_ID, E_NOT_HET_JOB_LEADER, out);
}

/* ---- suspend ----------------------------------------------------------- */

static void tell_suspend(struct core *c, struct job *j, uint16_t op, bool for_good, const struct bitset *nodes,
			 struct effects *out)
{
	struct suspend_int_msg *m = effects_body(out, REQUEST_SUSPEND_INT);
	struct effect *e;

	step_id_fill(j, NO_VAL, &m->step_id);
	m->op = op;
	m->indf_susp = for_good;
	m->job_core_spec = j->rare->core_spec;
	e = effect_nodes(c, out, REQUEST_SUSPEND_INT, m);
	bitset_foreach(i, nodes)
		effect_node_add(e, c->node[i]);
	e->job_id = j->id;
	e->step_id = op;        /* comes back with the answer */
}

static struct bitset *node_alone(struct core *c, const struct node *n, struct effects *out)
{
	struct bitset *there = effects_bitset(out, c->node_count);

	bitset_set(there, n->index);
	return there;
}

void job_suspension_known(struct core *c, struct job *j, const struct node *n, uint32_t op, struct effects *out)
{
	if (alloc_find(j->alloc, n->index) == UINT32_MAX)
		return;
	if (job_base(j) == JOB_SUSPENDED && op != SUSPEND_JOB)
		tell_suspend(c, j, SUSPEND_JOB, !j->priority, node_alone(c, n, out), out);
	else if (job_is_running(j) && j->run->suspend_time && op != RESUME_JOB)
		tell_suspend(c, j, RESUME_JOB, false, node_alone(c, n, out), out);
}

void job_orders_again(struct core *c, struct job *j, const struct node *n, struct effects *out)
{
	struct bitset *there = node_alone(c, n, out);

	job_suspension_known(c, j, n, NO_VAL, out);
	for (const struct step *s = j->steps; s; s = s->next) {
		bool killed = s->req_uid != UINT32_MAX, timed_out = s->state == JOB_TIMEOUT;

		for (uint32_t i = 0; i < s->node_count && (killed || timed_out || s->terminated); i++) {
			if (s->node[i] != n->index)
				continue;
			if (timed_out && !killed)
				step_limit_kill(c, j, s, n, out);
			else
				step_signal(c, j, s, killed ? SIGKILL : SIG_TERM_KILL, 0, there, out);
		}
	}
}

void job_suspend(struct core *c, struct job *j, bool for_good, struct effects *out)
{
	steps_stop_clocks(c, j);
	job_run(j)->pre_sus_sec += c->now - (j->run->suspend_time ? j->run->suspend_time : j->start_time);
	job_run(j)->suspend_time = c->now;
	if (for_good) {
		j->bitflags |= JOB_STOPPED_FOR_GOOD;
		c->gang_gen = c->placer->holders_gen - 1;       /* a job that waits for its turn may run now */
		j->priority = 0;
	}
	tell_suspend(c, j, SUSPEND_JOB, for_good, j->alloc->nodes, out);
	alloc_yield_cores(c, j);
	job_move(c, j, JOB_SUSPENDED | (j->state & ~JOB_STATE_BASE));
}

void job_resume(struct core *c, struct job *j, struct effects *out)
{
	/* Who resumes a job wants it to run, whoever has its cores by now */
	(void)alloc_retake_cores(c, j);
	job_run(j)->tot_sus_sec += c->now - j->run->suspend_time;
	job_run(j)->suspend_time = c->now;
	if (j->time_limit_min != INFINITE && !j->run->preempt_time)
		job_run(j)->end_time = c->now + (int64_t)j->time_limit_min * 60 - j->run->pre_sus_sec;
	if (!j->priority) {
		j->priority = 1;
		j->priority = sched_priority(c, j);
	}
	tell_suspend(c, j, RESUME_JOB, true, j->alloc->nodes, out);
	job_move(c, j, JOB_RUNNING | (j->state & ~JOB_STATE_BASE));
	steps_go_on(c, j, out);
	prep_check(c, j, out);
}

/* Two jobs on a node cannot both say which of its cores are the system's. */
static bool core_spec_is_taken(const struct core *c, const struct job *j)
{
	for (const struct job *k = j->rare->core_spec == NO_VAL16 ? NULL : c->job_first; k; k = k->next)
		if (k->rare->core_spec != NO_VAL16 && job_is_running(k) && k->alloc && bitset_overlap(k->alloc->nodes, j->alloc->nodes))
			return true;
	return false;
}

static enum err suspend_one(struct core *c, const struct core_event *ev, struct job *j, uint32_t op,
			    struct effects *out)
{
	/* not the owner: time that is not used would still be his */
	if (!ev->caller.operator_ && !ev->caller.root_or_slurm &&
	    !account_coordinates(c, ev->caller.uid, job_str(j, JS_ACCOUNT)))
		return E_ACCESS_DENIED;
	if (job_is_pending(j))
		return E_JOB_PENDING;
	if (job_is_finished(j))
		return E_ALREADY_DONE;
	if (op == SUSPEND_JOB) {
		if (job_is_running(j))
			job_suspend(c, j, true, out);
		j->priority = 0;        /* one that has given way to another does not go on by itself either */
		job_dirty(c, j);
		return E_OK;
	}
	if (op != RESUME_JOB)
		return E_NOT_SUPPORTED;
	if (job_base(j) != JOB_SUSPENDED)
		return E_JOB_NOT_SUSPENDED;
	if (core_spec_is_taken(c, j))
		return E_NODES_BUSY;
	job_resume(c, j, out);
	return E_OK;
}

/* Stock answers nothing when there is no job of the first number; clients say
 * "Unexpected message received" then. */
static bool suspend_answered(const struct core *c, const struct suspend_msg *m)
{
	const char *s = m->job_id_str;
	uint32_t id = m->step_id.job_id;

	if (s && *s != 's' && (id == NO_VAL || !id))
		id = (uint32_t)strtoul(s, NULL, 10);
	return (s && *s == 's') || job_find(c, id);
}

void rpc_suspend(struct core *c, const struct core_event *ev, struct effects *out)
{
	const struct suspend_msg *m = ev->body;

	if (!suspend_answered(c, m)) {
		effect_log(out, 3, "suspend or resume of JobId=%s: %s",
			   m->job_id_str ? m->job_id_str : "?", err_str(E_INVALID_JOB_ID));
		return;
	}
	each_target(c, ev, m->job_id_str, &m->step_id, suspend_one, m->op,
		    E_NOT_WHOLE_HET_JOB, E_NOT_WHOLE_HET_JOB, out);
}

bool job_may_act(const struct core *c, const struct core_event *ev, const struct job *j)
{
	return ev->caller.operator_ || ev->caller.root_or_slurm || ev->caller.uid == j->uid ||
	       account_coordinates(c, ev->caller.uid, job_str(j, JS_ACCOUNT));
}
