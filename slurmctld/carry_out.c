/* SPDX-License-Identifier: Apache-2.0
 *
 * From the effects of the core's steps to the rooms that carry them out. */
#include "slurmctld/carry_out.h"

#include "slurmctld/agent/agent.h"
#include "slurmctld/burst/burst.h"
#include "slurmctld/dbd/dbd.h"
#include "slurmctld/jobcomp/jobcomp.h"
#include "slurmctld/net/conn.h"
#include "slurmctld/reply.h"
#include "slurmctld/site/config_files.h"
#include "slurmctld/site/programs.h"
#include "slurmctld/site/run.h"
#include "slurmctld/net/rpc.h"
#include "slurmctld/site/sched_log.h"
#include "wire/base/log.h"
#include "wire/proto/node.h"

/* Nodes that have their configuration from us are sent the new one. */
static void with_files(struct ctld *c, struct effect *e, struct commit *o)
{
	struct config_response_msg *m;

	if (e->type != REQUEST_RECONFIGURE || !c->files)
		return;
	m = arena_alloc(&o->eff.mem, sizeof *m);
	config_files_fill(c->files, true, m, &o->eff.mem);
	e->type = REQUEST_RECONFIGURE_WITH_CONFIG;
	e->body = m;
}

/* Who asked hears whether the files were good. */
static void commit_reconfigure(struct ctld *c, const struct effect *e, const struct commit *o)
{
	struct err_text why = { "" };
	enum err rc = ctld_reconfigure(c, &why);

	if (rc)
		log_error("reconfigure: %s", why.text);
	if (!o->req || e->conn != o->req->conn)
		return;
	rpc_count(c, o->req);
	conn_reply_rc(c, e->conn, rc);
}

static void carry_out_one(struct ctld *c, struct effect *e, struct commit *o)
{
	if (e->kind == EFF_NODES)
		with_files(c, e, o);
	switch (e->kind) {
	case EFF_REPLY:
		reply_send(c, e, o);
		break;
	case EFF_NODES:
	case EFF_CLIENT:
	case EFF_CLIENT_PING:
		agent_send(c->agent, e, o);
		break;
	case EFF_SCRIPT_REPLY:
		reply_script(c, e);
		break;
	case EFF_LOG:
		log_line((enum log_level)e->level, "%s", e->text);
		sched_log_offer(c, e->text);
		break;
	case EFF_COMPLETED:
		run_jobcomp(c, e->text);
		break;
	case EFF_WATCHED:
		jobcomp_release(c->jobcomp);
		break;
	case EFF_DEBUG_LEVEL:
		c->log_level = e->level;
		ctld_log_setup(c);
		break;
	case EFF_DEBUG_FLAGS:
		c->debug_flags = (c->debug_flags & ~e->flags_minus) | e->flags_plus;
		break;
	case EFF_SHUTDOWN:
		c->dismissed = true;
		ctld_end(c);
		break;
	case EFF_RECONFIG:
		commit_reconfigure(c, e, o);
		break;
	case EFF_GROUPS:
		run_groups(c, e->part, e->resv_id);
		break;
	case EFF_RUN:
		programs_start(c->programs, e);
		break;
	case EFF_RUN_KILL:
		programs_kill(c->programs, e->job_id);
		break;
	case EFF_BURST:
		burst_call(c, e);
		break;
	case EFF_PUT:
		if (e->table == TAB_RECORD && c->dbd)
			dbd_record(c->dbd, e->key, e->image, e->image_len);
		break;
	case EFF_DEL:
	case EFF_SCRIPT_PUT:
	case EFF_SCRIPT_DEL:
		break;          /* the journal did */
	}
}

static bool commit_answers(const struct commit *o)
{
	for (uint32_t i = 0; i < o->eff.count; i++) {
		const struct effect *e = &o->eff.v[i];

		if ((e->kind == EFF_REPLY || e->kind == EFF_SCRIPT_REPLY ||
		     e->kind == EFF_RECONFIG) &&
		    e->conn == o->req->conn)
			return true;
	}
	return false;
}

/* After these requests a user often runs sacct. */
static bool is_about_jobs(uint16_t type)
{
	switch (type) {
	case REQUEST_SUBMIT_BATCH_JOB:
	case REQUEST_SUBMIT_BATCH_HET_JOB:
	case REQUEST_RESOURCE_ALLOCATION:
	case REQUEST_HET_JOB_ALLOCATION:
	case REQUEST_COMPLETE_JOB_ALLOCATION:
	case REQUEST_KILL_JOB:
	case REQUEST_KILL_JOBS:
	case REQUEST_UPDATE_JOB:
	case REQUEST_JOB_REQUEUE:
	case REQUEST_SUSPEND:
		return true;
	default:
		return false;
	}
}

/* The last record that the accounting service should have before the answer is given; 0: it is
 * given at once. */
static uint64_t answer_waits(const struct ctld *c, const struct commit *o)
{
	uint64_t last = 0;

	if (!o->req || !c->dbd || !is_about_jobs(o->req->frame.header.type))
		return 0;
	for (uint32_t i = 0; i < o->eff.count; i++)
		if (o->eff.v[i].kind == EFF_PUT && o->eff.v[i].table == TAB_RECORD)
			last = o->eff.v[i].key;
	return last && dbd_is_prompt(c->dbd) && commit_answers(o) ? last : 0;
}

static bool is_answer(const struct effect *e, const struct commit *o)
{
	return e->kind == EFF_REPLY && o->req && e->conn == o->req->conn;
}

void carry_out_answer(struct ctld *c, struct commit *o)
{
	for (uint32_t i = 0; i < o->eff.count; i++)
		if (is_answer(&o->eff.v[i], o))
			carry_out_one(c, &o->eff.v[i], o);
	commit_drop(o);
}

void carry_out(struct ctld *c, struct commit *o)
{
	uint64_t record = answer_waits(c, o);

	for (uint32_t i = 0; i < o->eff.count; i++)
		if (!record || !is_answer(&o->eff.v[i], o))
			carry_out_one(c, &o->eff.v[i], o);
	if (o->req && !commit_answers(o))      /* a message without an answer */
		conn_close(c, o->req->conn);
	if (record)
		dbd_await(c->dbd, record, o);
	else
		commit_drop(o);
}
