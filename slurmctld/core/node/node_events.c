/* SPDX-License-Identifier: Apache-2.0
 *
 * What happens to nodes by themselves: silence, answers, going down.
 *
 * Every SlurmdTimeout/3 all nodes are asked for a sign of life; one that did
 * not answer is shown with "*"; one that was silent for SlurmdTimeout is DOWN,
 * and its jobs start again or fail. */
#include <stdlib.h>

#include "conf/suboptions.h"
#include "conf/names.h"
#include "slurmctld/core/node/nodes.h"
#include "slurmctld/core/state/resv.h"
#include "slurmctld/core/state/trigger.h"
#include "slurmctld/core/submit/submit.h"
#include "wire/proto/misc.h"
#include "wire/proto/node.h"

#define RETRY_DELAY_SEC 2
/* HealthCheckNodeState */
#define HEALTH_IDLE 0x0001u
#define HEALTH_ALLOC 0x0002u
#define HEALTH_MIXED 0x0004u
#define HEALTH_NONDRAINED_IDLE 0x0008u
#define HEALTH_ANY 0x00ffu
#define HEALTH_CYCLE 0x0100u
#define HEALTH_NOT_BY_US 0x0600u        /* when the node daemon starts, at boot */
#define HEALTH_PARTS 10u
#define SIGN_AGAIN_SEC 300      /* so long after its start, a job's launch that cannot be signed is tried again */
#define LEAVING_SEC 70          /* a slurmd that was told to end waits for a minute at the most */
#define SILENT_RETRY_SEC 5      /* until a node that fell silent is asked again */
#define KILL_JOB_ALREADY_COMPLETE 4002
#define SILENT_SAY_SEC 2        /* without another that falls silent: then they are named */
#define SILENT_SAY_MAX 30

static uint32_t base(const struct node *n)
{
	return n->state & NODE_STATE_BASE;
}

/* ---- going down -------------------------------------------------------- */

/* The job has not begun, since this node did not come up: the site may have it wait again, whatever it asked for. */
static bool never_woke(const struct core *c, const struct job *j, const struct node *n)
{
	return j->state & JOB_CONFIGURING && n->state & (NODE_STATE_POWERED_DOWN | NODE_STATE_POWERING_UP) &&
		conf_sub_set(c->conf, CONF_SUB(schedulerparameters, requeue_on_resume_failure));
}

/* --no-kill: the job goes on with the nodes that are left. */
static bool outlives_a_node(const struct job *j)
{
	return !j->rare->kill_on_node_fail && j->alloc && j->alloc->node_count > 1 && !(j->state & JOB_CONFIGURING);
}

void node_job_fail(struct core *c, struct job *j, const struct node *n, bool vanished, struct effects *out)
{
	struct job *l = het_leader(c, j);
	bool again = j->batch && (het_may_requeue(c, j) || never_woke(c, j, n));
	bool (*spared)(const struct job *) = !again && l && l != j && outlives_a_node(l) ? outlives_a_node : NULL;

	for (struct job *k = l ? l : j; k; k = l ? k->ties->het_next : NULL) {  /* other components fail with it */
		if (k != j && (job_is_finished(k) || (spared && spared(k))))
			continue;
		job_str_set(k, JS_FAILED_NODE, n->name);
		if (!k->run->exit_code)
			job_run(k)->exit_code = 1;
	}
	if (again) {
		effect_log(out, 3, "requeue job JobId=%u due to failure of node %s", j->id,
			   n->name);
		job_note_node_fault(c, j);
		/* a job that crashes each node that it runs on comes to an end; a cloud takes machines away by itself */
		if (vanished && !(n->state & NODE_STATE_CLOUD) && !(j->bitflags & EXPEDITED_REQUEUE))
			job_launch_again(c, j, job_requeue_delay(c), out);
		else
			het_requeue(c, j, j->bitflags & EXPEDITED_REQUEUE ? JOB_EXPEDITING : 0, job_requeue_delay(c), out);
		return;
	}
	effect_log(out, 3, "Killing JobId=%u on failed node %s", j->id, n->name);
	job_reason(c, j, FAIL_DOWN_NODE, NULL);
	het_end_but(c, j, JOB_NODE_FAIL, spared, out);
}

void node_job_lost(struct core *c, struct job *j, const struct node *n, struct effects *out)
{
	job_tell_node_fail(c, j, n, out);
	/* The job does not go on if its script was yet to start on this node. */
	if (outlives_a_node(j) && !(j->batch && !het_is_part(j) && !j->run->launched && job_batch_node(c, j) == n->index)) {
		struct bitset *gone = bitset_new(c->node_count);

		effect_log(out, 2, "Removing failed node %s from JobId=%u", n->name, j->id);
		bitset_set(gone, n->index);
		job_shrink(c, j, gone, true, out);
		bitset_free(gone);
		return;
	}
	node_job_fail(c, j, n, false, out);
}

static void job_lost_node(struct core *c, struct job *j, struct node *n, struct effects *out)
{
	if (job_is_completing(j)) {
		job_node_clean(c, j, n, out);
		return;
	}
	if (!job_is_running(j) && job_base(j) != JOB_SUSPENDED)
		return;
	node_job_lost(c, j, n, out);
	/* The node is not coming back to report. */
	if (j->alloc && job_is_completing(j))
		job_node_clean(c, j, n, out);
}

void node_end_jobs(struct core *c, struct node *n, struct effects *out)
{
	uint32_t *id, count = share_jobs(c, n, &out->mem, &id);

	if (base(n) == NODE_STATE_DOWN || n->state & (NODE_STATE_NO_RESPOND | NODE_POWER_AWAY)) {
		node_kill_jobs(c, n, out);
		return;
	}
	for (int ending = 1; ending >= 0; ending--)
		for (uint32_t i = 0; i < count; i++) {
			struct job *j = share_job(c, id[i], n);

			if (j && ending && job_is_completing(j))
				job_node_clean(c, j, n, out);
			else if (j && !ending && (job_is_running(j) || job_base(j) == JOB_SUSPENDED))
				node_job_lost(c, j, n, out);
		}
}

void node_kill_jobs(struct core *c, struct node *n, struct effects *out)
{
	uint32_t *id, count = share_jobs(c, n, &out->mem, &id);

	for (uint32_t i = 0; i < count; i++) {
		struct job *j = share_job(c, id[i], n);

		if (!j)
			continue;
		if ((n->state & NODE_STATE_BASE) == NODE_STATE_DOWN)
			trigger_job_lost_node(c, j->id);
		job_lost_node(c, j, n, out);
	}
}

void node_reason_add(struct core *c, struct node *n, const char *what)
{
	char *both;

	if (n->reason && strstr(n->reason, what))
		return;
	both = n->reason ? mem_printf("%s : %s", n->reason, what) : mem_strdup(what);
	node_reason(c, n, both, c->conf->slurm_uid, c->now);
	free(both);
}

void node_down(struct core *c, struct node *n, const char *reason, struct effects *out)
{
	if (reason)
		node_reason_add(c, n, reason);
	node_move(c, n, NODE_STATE_DOWN | (n->state & ~NODE_STATE_BASE));
	node_kill_jobs(c, n, out);
	node_settle(c, n);
}

/* ---- devices ----------------------------------------------------------- */

/* Jobs that have units of a type on a node whose devices of it are away. */
static void devices_requeue(struct core *c, const struct node *n, uint32_t t, struct effects *out)
{
	uint32_t *id, count = share_jobs(c, n, &out->mem, &id);

	for (uint32_t k = 0; k < count; k++) {
		struct job *j = share_job(c, id[k], n);
		bool has = false;

		if (!j || !job_is_running(j))
			continue;
		for (uint32_t i = 0; i < j->alloc->node_count; i++)
			has |= j->alloc->share[i].node == n->index && j->alloc->share[i].gres &&
				j->alloc->share[i].gres[t];
		if (!has)
			continue;
		effect_log(out, 3, "JobId=%u loses gres/%s of node %s", j->id, c->gres_name[t],
			   n->name);
		if (j->batch && het_may_requeue(c, j)) {
			het_requeue(c, j, 0, job_requeue_delay(c), out);
			continue;
		}
		job_run(j)->exit_code = j->run->exit_code ? j->run->exit_code : 1;
		job_reason(c, j, FAIL_DOWN_NODE, NULL);
		het_end(c, j, JOB_NODE_FAIL, out);
	}
}

void node_devices_follow(struct core *c, struct node *n, struct effects *out)
{
	struct arena mem = {0};

	if (!node_devices_away(c, n))
		return;
	sched_nodes_changed(c);
	c->wants_sched = true;
	for (uint32_t t = 0; t < c->gres_type_count; t++) {
		const char *jobs;

		if (!n->gres[t].total)
			continue;
		effect_log(out, 3, "gres/%s of node %s is %s", c->gres_type[t], n->name,
			   gres_away_word(n->gres[t].away));
		jobs = n->gres[t].away ? node_devices_word(c, n, t, "jobs", &mem) : NULL;
		if (streq(jobs, "requeue") && n->gres[t].away != GRES_UNCONFIRMED)
			devices_requeue(c, n, t, out);
	}
	arena_fini(&mem);
}

/* ---- signs of life ----------------------------------------------------- */

/* ReturnToService=2: any answer shows that a node set DOWN is there.  It registers now, not minutes later. */
static bool may_return(const struct core *c, const struct node *n)
{
	return base(n) == NODE_STATE_DOWN && c->conf->returntoservice == 2 && node_worth_asking(n) &&
		!(n->state & (NODE_STATE_INVALID_REG | NODE_STATE_REBOOT_ISSUED | NODE_STATE_POWERING_UP));
}

void node_first_steps_wake(struct core *c, const struct node *n, struct effects *out)
{
	uint32_t *id, count = n->run_jobs ? share_jobs(c, n, &out->mem, &id) : 0;

	for (uint32_t i = 0; i < count; i++) {
		struct job *j = share_job(c, id[i], n);

		if (j && !j->run->next_step_id && !(j->state & JOB_CONFIGURING))
			steps_wake(c, j, out);
	}
}

void node_responded(struct core *c, struct node *n, struct effects *out)
{
	n->last_response = c->now;
	/* One that boots registers when it has. */
	if (!(n->state & NODE_STATE_NO_RESPOND) || n->state & NODE_STATE_POWERING_UP)
		return;
	effect_log(out, 3, "Node %s now responding", n->name);
	/* A node that is DOWN registers before it works again. */
	if (base(n) == NODE_STATE_DOWN)
		return;
	node_move(c, n, n->state & ~NODE_STATE_NO_RESPOND);
	node_first_steps_wake(c, n, out);
	/* A launch may not have arrived while the node was silent: it says what it runs. */
	if (n->run_jobs)
		node_ask_later(c, n, c->now);
}

/* The next round is minutes away. */
static void ping_soon(struct core *c)
{
	if (c->conf->slurmdtimeout && c->ping_at > c->now + SILENT_RETRY_SEC)
		c->ping_at = c->now + SILENT_RETRY_SEC;
}

/* A switch that fails takes thousands along: they make one line. */
static void silence_note(struct core *c, const struct node *n)
{
	if (!c->silent) {
		c->silent = bitset_new(c->node_count);
		c->silent_since = c->now;
	}
	bitset_set(c->silent, n->index);
	c->silent_at = c->now + SILENT_SAY_SEC < c->silent_since + SILENT_SAY_MAX ?
		c->now + SILENT_SAY_SEC : c->silent_since + SILENT_SAY_MAX;
}

void silence_run(struct core *c, struct effects *out)
{
	if (!c->silent || c->now < c->silent_at)
		return;
	bitset_foreach(i, c->silent)
		if (!(c->node[i]->state & NODE_STATE_NO_RESPOND))       /* it has answered meanwhile */
			bitset_clear(c->silent, i);
	if (bitset_next(c->silent, 0) != UINT32_MAX)
		effect_log(out, 2, "Nodes %s not responding", effects_hostlist(c, out, c->silent));
	bitset_free(c->silent);
	c->silent = NULL;
}

static void node_silent(struct core *c, struct node *n)
{
	if (!node_worth_asking(n))
		return;
	/* It may only have been restarting. */
	if (base(n) != NODE_STATE_DOWN)
		ping_soon(c);
	if (n->state & NODE_STATE_NO_RESPOND)
		return;
	silence_note(c, n);
	node_move(c, n, n->state | NODE_STATE_NO_RESPOND);
}

void node_ask_register(struct core *c, const struct bitset *nodes, struct effects *out)
{
	struct effect *e;

	if (bitset_next(nodes, 0) == UINT32_MAX)
		return;
	e = effect_nodes(c, out, REQUEST_NODE_REGISTRATION_STATUS, NULL);
	bitset_foreach(i, nodes)
		effect_node_add(e, c->node[i]);
}

bool node_has_daemon(const struct node *n)
{
	return base(n) != NODE_STATE_FUTURE && !(n->state & NODE_STATE_EXTERNAL) &&
	       !(n->state & NODE_STATE_CLOUD && n->state & (NODE_STATE_POWERED_DOWN | NODE_STATE_POWERING_DOWN));
}

bool node_worth_asking(const struct node *n)
{
	return base(n) != NODE_STATE_FUTURE &&
	       !(n->state & (NODE_POWER_AWAY | NODE_STATE_EXTERNAL));
}

static void ping_node(struct core *c, struct node *n, struct bitset *ask, struct bitset *ping,
		      struct bitset *lost, struct effects *out)
{
	if (!node_worth_asking(n))
		return;
	if (!c->conf->slurmdtimeout) {  /* none is given up, and only the silent ones are asked */
		if (n->state & NODE_STATE_NO_RESPOND)
			bitset_set(ask, n->index);
		return;
	}
	/* a node that has never registered is not set DOWN for its silence */
	if (base(n) != NODE_STATE_DOWN && n->state & NODE_STATE_NO_RESPOND && (base(n) != NODE_STATE_UNKNOWN || n->slurmd_start_time) &&
	    (n->last_response > c->mute_at ? n->last_response : c->mute_at) +
	    c->conf->slurmdtimeout <= c->now) {
		bitset_set(lost, n->index);
		node_down(c, n, "Not responding", out);
	}
	if (base(n) == NODE_STATE_DOWN) {
		if (n->ping_sent + c->conf->slurmdtimeout / 3 > c->now)
			return;
		bitset_set(ask, n->index);
	} else if (base(n) == NODE_STATE_UNKNOWN || n->state & NODE_STATE_NO_RESPOND)
		bitset_set(ask, n->index);
	else if (n->last_response + c->conf->slurmdtimeout / 3 <= c->now)
		bitset_set(ping, n->index);
	n->ping_sent = c->now;
}

void node_set_leaving(struct core *c, struct node *n, bool leaving)
{
	/* The flag needs a time limit: the old slurmd's registration may arrive after the new one's, or no new slurmd may come. */
	if (leaving)
		node_ask_later(c, n, c->now + LEAVING_SEC);
	if (leaving == n->leaving)
		return;
	n->leaving = leaving;
	node_touch(c, n);
	sched_nodes_changed(c);
}

/* Nodes that have an hour of their own: to register again, or to serve again (ResumeAfter=).  The
 * next such hour, or NEVER. */
static int64_t ask_again(struct core *c, struct effects *out)
{
	struct bitset *due = effects_bitset(out, c->node_count);
	int64_t next = NEVER;

	for (uint32_t i = 0; i < c->node_count; i++) {
		struct node *n = c->node[i];
		bool resume = time_due(n->resume_after, c->now);

		if (resume) {
			n->resume_after = 0;
			node_dirty(c, n);
		}
		if (resume && !(n->state & NODE_STATE_INVALID_REG)) {
			node_resume(c, n);
			trigger_node_resumed(c, n);
		}
		if (resume || time_due(n->ask_at, c->now)) {
			n->ask_at = 0;
			node_set_leaving(c, n, false);
			if (node_worth_asking(n))
				bitset_set(due, i);
		}
		if (n->ask_at && n->ask_at < next)
			next = n->ask_at;
		if (n->resume_after && n->resume_after < next)
			next = n->resume_after;
	}
	node_ask_register(c, due, out);
	return next;
}

#define NO_TIMEOUT_ROUND_SEC 100
#define ROLL_NODES 50           /* in a round */
#define ROLL_ROUNDS 20          /* at least, until it is a node's turn again */

/* Nodes that answer register now and then instead of a ping: only so it shows that one has lost memory, or a job's script. */
static void roll_call(struct core *c, int64_t every, struct bitset *ask, struct bitset *ping)
{
	uint32_t turns = (c->node_count + ROLL_NODES - 1) / ROLL_NODES;

	if (!c->conf->slurmdtimeout || c->now < c->roll_at)
		return;
	c->roll_at = c->now + every;
	c->roll_turn = (c->roll_turn + 1) % (turns > ROLL_ROUNDS ? turns : ROLL_ROUNDS);
	for (uint32_t i = c->roll_turn * ROLL_NODES; i < c->node_count && i / ROLL_NODES == c->roll_turn; i++) {
		if (!node_worth_asking(c->node[i]) || base(c->node[i]) == NODE_STATE_DOWN ||
		    c->node[i]->state & (NODE_STATE_INVALID_REG | NODE_STATE_REBOOT_ISSUED))
			continue;
		bitset_set(ask, i);
		bitset_clear(ping, i);
	}
}

void ping_run(struct core *c, struct effects *out)
{
	int64_t every = c->conf->slurmdtimeout ? c->conf->slurmdtimeout / 3 : NO_TIMEOUT_ROUND_SEC, next;
	struct bitset *ask, *ping, *lost;

	if (c->now < c->ping_at || c->shutting_down)
		return;
	/* A controller that has stood still has asked nobody meanwhile: silent nodes have until the next round. */
	if (c->now - c->ping_at > c->conf->messagetimeout && c->mute_at < c->now + every - c->conf->slurmdtimeout)
		c->mute_at = c->now + every - c->conf->slurmdtimeout;
	next = ask_again(c, out);
	c->ping_at = c->now + (every > 0 ? every : 1);
	if (c->ping_at > next)
		c->ping_at = next;
	ask = effects_bitset(out, c->node_count);
	ping = effects_bitset(out, c->node_count);
	lost = effects_bitset(out, c->node_count);
	for (uint32_t i = 0; i < c->node_count; i++)
		ping_node(c, c->node[i], ask, ping, lost, out);
	roll_call(c, every, ask, ping);
	if (bitset_next(lost, 0) != UINT32_MAX)
		effect_log(out, 2, "Nodes %s not responding, setting DOWN",
			   effects_hostlist(c, out, lost));
	node_ask_register(c, ask, out);
	if (bitset_next(ping, 0) != UINT32_MAX) {
		struct effect *e = effect_nodes(c, out, REQUEST_PING, NULL);

		bitset_foreach(i, ping)
			effect_node_add(e, c->node[i]);
	}
}

/* HealthCheckNodeState: is it the turn of nodes like this one? */
static bool health_wanted(const struct core *c, const struct node *n)
{
	uint32_t states = c->conf->healthchecknodestate;
	uint32_t base = n->state & NODE_STATE_BASE;

	if (base == NODE_STATE_FUTURE || base == NODE_STATE_UNKNOWN ||
	    n->state & (NODE_STATE_INVALID_REG | NODE_STATE_NO_RESPOND |
			NODE_STATE_POWERED_DOWN | NODE_STATE_POWERING_DOWN |
			NODE_STATE_POWERING_UP | NODE_STATE_REBOOT_ISSUED))
		return false;
	if ((states & HEALTH_ANY) == HEALTH_ANY)
		return true;
	if (n->cpus_alloc)
		return states & (node_cpus_held(n) < n->cpus ? HEALTH_MIXED : HEALTH_ALLOC);
	return base == NODE_STATE_IDLE &&
	       (states & HEALTH_IDLE ||
		(states & HEALTH_NONDRAINED_IDLE && !(n->state & NODE_STATE_DRAIN)));
}

/* HealthCheckProgram is told what we think of the node, where its daemon can say so. */
enum { HEALTH_PLAIN, HEALTH_BAD, HEALTH_GOOD, HEALTH_KINDS };

static uint32_t health_kind(const struct core *c, const struct node *n)
{
	bool asked = conf_sub_set(c->conf, CONF_SUB(slurmctldparameters, health_check_report));

	if (!n->version_known || !wire_version_in(n->version, asked || n->takes_verdict ? SINCE(26_05) : SINCE(26_11)))
		return HEALTH_PLAIN;
	if (base(n) == NODE_STATE_DOWN ||
	    n->state & (NODE_STATE_DRAIN | NODE_STATE_FAIL | NODE_STATE_MAINT))
		return HEALTH_BAD;
	return HEALTH_GOOD;
}

static void health_ask(struct core *c, const struct bitset *nodes, uint32_t kind,
		       struct effects *out)
{
	struct node_health_check_msg *m = NULL;
	uint16_t type = REQUEST_HEALTH_CHECK;
	struct effect *e;

	if (bitset_next(nodes, 0) == UINT32_MAX)
		return;
	if (kind != HEALTH_PLAIN) {
		type = REQUEST_NODE_HEALTH_CHECK;
		m = effects_body(out, type);
		m->healthy = kind == HEALTH_GOOD;
	}
	e = effect_nodes(c, out, type, m);
	bitset_foreach(i, nodes)
		effect_node_add(e, c->node[i]);
}

void health_after_reboot(struct core *c, const struct node *n, struct effects *out)
{
	struct bitset *one;

	if (!(c->conf->healthchecknodestate & CONF_HEALTH_REBOOT_ONLY) || !c->conf->healthcheckprogram)
		return;
	one = effects_bitset(out, c->node_count);
	bitset_set(one, n->index);
	health_ask(c, one, health_kind(c, n), out);
}

/* Nodes run HealthCheckProgram when told to: all at once, or (CYCLE) in ten parts
 * spread over the interval. */
void health_run(struct core *c, struct effects *out)
{
	uint32_t states = c->conf->healthchecknodestate, every = c->conf->healthcheckinterval;
	uint32_t parts = states & HEALTH_CYCLE ? HEALTH_PARTS : 1;
	bool first = !c->health_at;
	struct bitset *ask[HEALTH_KINDS];

	if (!every || !c->conf->healthcheckprogram || states & HEALTH_NOT_BY_US ||
	    c->shutting_down) {
		c->health_at = NEVER;
		return;
	}
	if (c->now < c->health_at)
		return;
	c->health_at = c->now + (every > parts ? every / parts : 1);
	c->health_part = (c->health_part + 1) % parts;
	if (first)      /* node daemons do it by themselves when they start */
		return;
	for (uint32_t k = 0; k < HEALTH_KINDS; k++)
		ask[k] = effects_bitset(out, c->node_count);
	for (uint32_t i = c->health_part; i < c->node_count; i += parts)
		if (health_wanted(c, c->node[i]))
			bitset_set(ask[health_kind(c, c->node[i])], i);
	for (uint32_t k = 0; k < HEALTH_KINDS; k++)
		health_ask(c, ask[k], k, out);
}

void sweep_run(struct core *c, struct effects *out)
{
	if (c->now < c->sweep_at || c->shutting_down)
		return;
	c->sweep_at = c->now + inactive_period(c, SWEEP_SEC);
	reboot_overdue(c, out);
	inactive_ping(c, out);
	if (c->features_changed)
		jobs_release_impossible(c);
	c->features_changed = false;
	if (!c->conf->groupupdatetime || c->now < c->groups_at)
		return;
	c->groups_at = c->now + c->conf->groupupdatetime;
	for (uint32_t i = 0; i < c->part_count; i++)
		if (c->part[i]->allow_groups && !c->part[i]->deleted)
			effects_add(out, EFF_GROUPS)->part = i;
	resv_ask_groups(c, out);
}

/* ---- answers ----------------------------------------------------------- */

static uint32_t answer_code(const struct core_event *ev)
{
	if (ev->reply && ev->reply_type == RESPONSE_SLURM_RC)
		return ((const struct return_code_msg *)ev->reply)->return_code;
	if (ev->reply && ev->reply_type == RESPONSE_SLURM_RC_MSG)
		return ((const struct return_code2_msg *)ev->reply)->return_code;
	return (uint32_t)ev->result;
}

static void batch_answer(struct core *c, struct job *j, struct node *n, uint32_t code,
			 bool silent, bool unsent, struct effects *out)
{
	if ((!job_is_running(j) && job_base(j) != JOB_SUSPENDED) || !j->alloc || job_batch_share(c, j)->node != n->index)
		return;
	/* The message arrived, and the script may run: the node says so when it registers, or is sent the
	 * same again, which it does once.  So is one that could not be signed. */
	if (unsent || code == E_COMMUNICATIONS_READ_TIMEOUT || code == E_COMMUNICATIONS_RECEIVE_ERROR) {
		j->sent = false;
		node_ask_later(c, n, c->now + SILENT_RETRY_SEC);
		return;
	}
	if (silent) {
		effect_log(out, 2, "batch launch of JobId=%u failed: node %s does not respond",
			   j->id, n->name);
		if ((het_may_requeue(c, j) || !j->run->launched) && code == E_D_CREDENTIAL_EXPIRED) {
			/* The node has another clock, which no ping shows: others may meet it again. */
			job_launch_again(c, j, job_requeue_delay(c), out);
		} else if (het_may_requeue(c, j) ||
			   ((code == E_COMMUNICATIONS_CONNECTION_ERROR || code == E_UNKNOWN_FORWARD_ADDR ||
			     code == E_PROTOCOL_AUTHENTICATION_ERROR) && !j->run->launched)) {
			/* --no-requeue forbids a second run, and there was no first */
			het_requeue_node_failed(c, j, out);
		} else {
			job_run(j)->exit_code = 1;
			job_reason(c, j, FAIL_DOWN_NODE, NULL);
			het_end(c, j, JOB_NODE_FAIL, out);
		}
		return;
	}
	if (!code || code == E_DUPLICATE_JOB_ID || code == E_D_STEP_EXISTS) {
		if (!j->run->launched) {
			job_run(j)->launched = true;
			j->time_last_active = c->now;
			job_dirty(c, j);
		}
		if (code)       /* The script may have been lost since, or be the last run's, on its way out. */
			node_ask_later(c, n, c->now + c->conf->batchstarttimeout);
		job_suspension_known(c, j, n, RESUME_JOB, out);
		return;
	}
	/* We ended an earlier run of it there in this very second. */
	if (code == E_D_CREDENTIAL_REVOKED && het_may_requeue(c, j)) {
		job_launch_again(c, j, RETRY_DELAY_SEC, out);
		return;
	}
	/* slurmd itself asks for another try then. */
	if (code == E_D_PROLOG_FAILED)
		return;
	effect_log(out, 2, "Killing non-startable batch JobId=%u: %s", j->id,
		   err_str((int)code));
	job_run(j)->exit_code = 1 << 8;
	job_reason(c, j, FAIL_LAUNCH, NULL);
	het_end(c, j, JOB_FAILED, out);
}

static void ping_answer(struct core *c, struct node *n, const struct core_event *ev)
{
	const struct ping_slurmd_resp *p = ev->reply;

	if (!p || ev->reply_type != RESPONSE_PING_SLURMD)
		return;
	if (n->cpu_load == p->cpu_load && n->free_mem_mb == p->free_mem)
		return;
	n->cpu_load = p->cpu_load;
	n->free_mem_mb = p->free_mem;
	node_touch(c, n);
}

/* A cloud gives the address of a machine that is gone to the next one. */
static bool is_from_another(const struct core_event *ev, const struct node *n)
{
	const struct ping_slurmd_resp *p = ev->reply_type == RESPONSE_PING_SLURMD ? ev->reply : NULL;

	return p && p->node_name && !streq(p->node_name, n->name);
}

static bool ends_job(uint16_t type)
{
	return type == REQUEST_TERMINATE_JOB || type == REQUEST_KILL_TIMELIMIT || type == REQUEST_KILL_PREEMPTED ||
		type == REQUEST_ABORT_JOB;
}

void node_result(struct core *c, const struct core_event *ev, struct effects *out)
{
	struct node *n = ev->node < c->node_count ? c->node[ev->node] : NULL;
	bool silent = ev->result != E_OK && !ev->reply_type;
	struct job *j = job_find(c, ev->job_id);
	bool sign_again = ev->unsent && j && j->alloc && c->now - j->start_time < SIGN_AGAIN_SEC;
	uint32_t code = answer_code(ev);

	if (!n)
		return;
	/* It does not know us: its key or its clock is another.  No good to us. */
	silent |= code == E_PROTOCOL_AUTHENTICATION_ERROR || code == E_D_CREDENTIAL_EXPIRED;
	if (is_from_another(ev, n)) {
		effect_log(out, 2, "Another node answers at the address of %s", n->name);
		silent = true;
	}
	if (ev->unsent) {
		/* Our munged is away: that says nothing about the node. */
		c->mute_at = c->now;
		ping_soon(c);
		/* A node that registers is told again of the jobs that are to end. */
		if (ends_job(ev->sent_type) || (ev->sent_type == REQUEST_NODE_REGISTRATION_STATUS && (n->run_jobs || n->comp_jobs)))
			node_ask_later(c, n, c->now + SILENT_RETRY_SEC);
	} else if (silent) {
		node_silent(c, n);
	} else {
		node_responded(c, n, out);
		/* A node that was just set DOWN does not return because its jobs end. */
		if (ev->sent_type != REQUEST_NODE_REGISTRATION_STATUS && !ends_job(ev->sent_type) && may_return(c, n))
			node_ask_later(c, n, c->now);
		if (ev->reply_version_known && !n->version_known) {
			n->version = ev->reply_version;
			n->version_known = true;
		}
	}
	if ((silent || ev->unsent) && (ev->sent_type == REQUEST_SUSPEND_INT || ev->sent_type == REQUEST_TERMINATE_TASKS ||
				       ev->sent_type == REQUEST_SIGNAL_TASKS || (ev->sent_type == REQUEST_LAUNCH_PROLOG && !ev->unsent) ||
				       (ev->sent_type == REQUEST_KILL_TIMELIMIT && ev->step_id != NO_VAL))) {
		n->missed_orders = true;
		node_ask_later(c, n, c->now + SILENT_RETRY_SEC);
	}
	switch (ev->sent_type) {
	case REQUEST_PING:
		ping_answer(c, n, ev);
		break;
	case REQUEST_ACCT_GATHER_UPDATE:
		energy_answer(c, n, ev);
		break;
	case REQUEST_BATCH_JOB_LAUNCH:
		if (j)
			batch_answer(c, j, n, code, silent, sign_again, out);
		break;
	case REQUEST_JOB_MEM_USAGE:
	case REQUEST_UPDATE_JOB_MEM:
		if (j)
			job_memory_answer(c, j, n, ev, code, out);
		break;
	case REQUEST_SIGNAL_TASKS:
		if (j)
			late_signal_note(c, j, ev, code, out);
		break;
	case REQUEST_STEP_COMPLETE:
	case REQUEST_CANCEL_JOB_STEP:
	case REQUEST_UPDATE_JOB_STEP:
		if (j && (silent || ev->unsent)) {
			manager_order_missed(j, ev);
			node_ask_later(c, n, c->now + SILENT_RETRY_SEC);
		}
		break;
	case REQUEST_SUSPEND_INT:
		if (j && !silent && !ev->unsent)
			job_suspension_known(c, j, n, ev->step_id, out);
		break;
	case REQUEST_LAUNCH_PROLOG:
		if (sign_again) {
			j->alloc->prolog_order = ORDER_UNSENT;
			node_ask_later(c, n, c->now + SILENT_RETRY_SEC);
		}
		/* A slurmd of Slurm's own answers before it obeys.  One that has hung up has probably not obeyed, and would
		 * drain its node when the job's script or first step comes. */
		if (j && j->alloc && !ev->unsent && alloc_find(j->alloc, n->index) != UINT32_MAX &&
		    (order_never_arrived(ev, code) || code == E_D_CREDENTIAL_EXPIRED || (j->batch && code == E_COMMUNICATIONS_RECEIVE_ERROR)))
			j->alloc->share[alloc_find(j->alloc, n->index)].prolog_missed = true;
		/* An allocation would wait for its prolog until the node is DOWN.  It would wait for ever where a slurmd
		 * of Slurm's own has hung up, for that slurmd must not get the order twice. */
		if (j && !j->batch && job_is_running(j) && j->alloc->prolog && !ev->unsent && !ev->reply_type &&
		    (ev->result == E_COMMUNICATIONS_CONNECTION_ERROR || (ev->result == E_COMMUNICATIONS_RECEIVE_ERROR && !node_is_ours(n))))
			job_lost_node(c, j, n, out);
		break;
	default:
		/* Nothing of the job is left there: no epilog will report. */
		if (ends_job(ev->sent_type) && j && j->alloc && !silent && code == KILL_JOB_ALREADY_COMPLETE &&
		    ev->step_id == NO_VAL)
			job_node_clean(c, j, n, out);
		break;
	}
}
