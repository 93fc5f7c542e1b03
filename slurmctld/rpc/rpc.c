/* SPDX-License-Identifier: Apache-2.0
 *
 * From a permitted, decoded request to its handler. */
#include "slurmctld/rpc/rpc.h"

#include <errno.h>
#include <stdlib.h>

#include "conf/names.h"
#include "daemon/unserved.h"
#include "slurmctld/burst/burst.h"
#include "slurmctld/dbd/dbd.h"
#include "slurmctld/filter/filter.h"
#include "slurmctld/net/conn.h"
#include "slurmctld/net/labels.h"
#include "slurmctld/journal/journal.h"
#include "slurmctld/standby/standby.h"
#include "slurmctld/journal/commit.h"
#include "wire/base/log.h"
#include "wire/base/strbuf.h"
#include "wire/proto/job.h"
#include "wire/proto/misc.h"

static const struct rpc table[] = {
#define RPC(type, who, handler) { type, who, handler },
#include "slurmctld/rpc/table.def"
#undef RPC
};

static const struct rpc *rpc_find(uint16_t type)
{
	for (size_t i = 0; i < sizeof table / sizeof table[0]; i++)
		if (table[i].type == type)
			return &table[i];
	return NULL;
}

enum err rpc_admit(struct request *r)
{
	const struct rpc *rpc = r->rpc = rpc_find(r->frame.header.type);
	const struct caller *who = &r->caller;

	if (!rpc || rpc->who == WHO_ANYONE || who->root_or_slurm ||
	    (who->super && rpc->who != WHO_DAEMON))
		return E_OK;
	return rpc->who == WHO_SETTER ? (enum err)EACCES : E_USER_ID_MISSING;
}

/* The accounts are as well known as they will be soon. */
static void rpc_met(void *arg)
{
	struct request *r = arg;

	if (r->ctld->ending)
		rpc_answer_rc(r->ctld, r, E_IN_STANDBY_MODE);
	else if (!filter_take(r->ctld, r))
		r->rpc->handle(r->ctld, r);
}

static bool submits(uint16_t type)
{
	return type == REQUEST_SUBMIT_BATCH_JOB || type == REQUEST_SUBMIT_BATCH_HET_JOB ||
		type == REQUEST_RESOURCE_ALLOCATION || type == REQUEST_HET_JOB_ALLOCATION;
}

static const char *submit_account(const struct request *r)
{
	const struct job_desc_list_msg *het = r->body;
	uint16_t type = r->frame.header.type;

	if (type == REQUEST_SUBMIT_BATCH_HET_JOB || type == REQUEST_HET_JOB_ALLOCATION)
		return het->cnt ? het->tmp_msg[0].account : NULL;
	return ((const struct job_desc_msg *)r->body)->account;
}

/* Any request may name its job by the SLUID alone: handlers find the id beside it.  False: no job has it. */
static bool job_id_added(const struct ctld *c, struct request *r)
{
	struct step_id_members *id = wire_sluid_alone(r->frame.header.type, r->body, r->version);
	const struct job *j = id ? job_find_sluid(c->core, id->sluid) : NULL;

	if (j)
		id->job_id = j->id;
	return j || !id;
}

/* True: it has an option that would do nothing, and is answered. */
static bool option_refused(struct ctld *c, struct request *r)
{
	struct return_code2_msg m = { .return_code = E_NOT_SUPPORTED,
				      .err_msg = unserved_told(r->frame.header.type, r->body, &r->mem) };

	if (!m.err_msg)
		return false;
	log_info("%s from uid=%u: %s", wire_type_name(r->frame.header.type), (unsigned)r->caller.uid, m.err_msg);
	rpc_answer(c, r, RESPONSE_SLURM_RC_MSG, &m);
	return true;
}

void rpc_handle(struct ctld *c, struct request *r)
{
	log_debug2("Processing RPC: %s from uid=%u", wire_type_name(r->frame.header.type),
		   (unsigned)r->caller.uid);
	if (!c->active) {
		standby_handle(c, r);
		return;
	}
	if (r->asked.again && core_handles(r->frame.header.type)) {
		r->asked.again = false;
		journal_answered(c->journal, r, rpc_handle);
		return;
	}
	if (!r->rpc) {
		log_error("invalid RPC msg_type=%s", wire_type_name(r->frame.header.type));
		rpc_answer_rc(c, r, (enum err)EINVAL);
		return;
	}
	if (option_refused(c, r))
		return;
	core_see_time(c->core, clock_wall_usec());
	if (!job_id_added(c, r)) {
		rpc_answer_rc(c, r, E_INVALID_JOB_ID);
		return;
	}
	if (c->dbd && submits(r->frame.header.type) &&
	    dbd_meets(c->dbd, &r->caller, submit_account(r), rpc_met, r))
		return;
	if (!filter_take(c, r))
		r->rpc->handle(c, r);
}

void rpc_unserved(struct ctld *c, struct request *r)
{
	log_info("%s from uid=%u is not supported", wire_type_name(r->frame.header.type),
		 (unsigned)r->caller.uid);
	rpc_answer_rc(c, r, E_NOT_SUPPORTED);
}

/* While the disk is full, these would only wait, and be sent again: better an
 * error at once.  What ends or frees something is still taken. */
static bool adds_work(uint16_t type)
{
	switch (type) {
	case REQUEST_SUBMIT_BATCH_JOB:
	case REQUEST_SUBMIT_BATCH_HET_JOB:
	case REQUEST_RESOURCE_ALLOCATION:
	case REQUEST_HET_JOB_ALLOCATION:
	case REQUEST_UPDATE_JOB:
	case REQUEST_CREATE_PARTITION:
	case REQUEST_UPDATE_PARTITION:
	case REQUEST_CREATE_RESERVATION:
	case REQUEST_UPDATE_RESERVATION:
		return true;
	default:
		return false;
	}
}

static const char *hash_text(const void *p, size_t len, struct arena *mem)
{
	uint8_t hash[32];
	char *text = arena_alloc(mem, 2 + 2 * sizeof hash + 1);

	auth_k12(p, len, NULL, 0, hash);
	strcpy(text, "2:");             /* which function */
	for (size_t i = 0; i < sizeof hash; i++)
		(void)snprintf(text + 2 + 2 * i, 3, "%02x", hash[i]);
	return text;
}

/* What a request's script comes with; the first component's is that of a heterogeneous job. */
static const struct job_desc_msg *batch_desc(const struct request *r)
{
	const struct job_desc_list_msg *het = r->body;

	if (r->frame.header.type == REQUEST_SUBMIT_BATCH_HET_JOB)
		return het->cnt ? het->tmp_msg : NULL;
	return r->frame.header.type == REQUEST_SUBMIT_BATCH_JOB ? r->body : NULL;
}

static struct script_hashes hashes_of(const struct job_desc_msg *d, uint32_t store, struct arena *mem)
{
	struct script_hashes h = { 0 };
	struct strbuf env = { 0 };

	if (store & CONF_FLAG_STORE_SCRIPT && d->script)
		h.script = hash_text(d->script, strlen(d->script), mem);
	if (!(store & CONF_FLAG_STORE_ENV) || !d->environment_count)
		return h;
	for (uint32_t i = 0; i < d->environment_count; i++)
		strbuf_printf(&env, "%s\n", d->environment[i] ? d->environment[i] : "");
	h.env = hash_text(env.s, env.len, mem);
	strbuf_fini(&env);
	return h;
}

/* AccountingStoreFlags=job_script,job_env: equal ones are stored once, and found by their hash. */
static void hash_script(const struct ctld *c, struct request *r, struct core_event *ev)
{
	const struct crontab_update_request_msg *tab = r->frame.header.type == REQUEST_UPDATE_CRONTAB ? r->body : NULL;
	const struct job_desc_msg *d = tab ? tab->jobs.tmp_msg : batch_desc(r);
	uint32_t count = !tab ? 1 : tab->crontab ? tab->jobs.cnt : 0;
	struct script_hashes *hashes;

	if (!d || !count || !c->dbd)
		return;
	ev->hashes = hashes = arena_alloc(&r->mem, count * sizeof(*hashes));
	for (uint32_t i = 0; i < count; i++)
		hashes[i] = hashes_of(&d[i], c->conf->accountingstoreflags, &r->mem);
}

/* Who changes the label of a job may be another than its owner.  Rare: it may take its time. */
static void label_owner(const struct ctld *c, struct request *r, struct core_event *ev)
{
	const struct job_desc_msg *d = r->body;
	const struct job *j;

	if (ev->type != REQUEST_UPDATE_JOB || !d->mcs_label)
		return;
	j = job_find(c->core, d->job_id_str ? (uint32_t)strtoul(d->job_id_str, NULL, 10) :
		     d->step_id.job_id);
	if (j && j->uid != ev->caller.uid)
		ev->caller.labels = labels_of(j->uid, &r->mem);
}

/* Everything that changes or asks the core itself. */
void rpc_core(struct ctld *c, struct request *r)
{
	struct core_event ev = request_event(r);

	if (!core_handles(ev.type)) {
		rpc_unserved(c, r);
		return;
	}
	if (adds_work(ev.type) && journal_stuck(c->journal)) {
		rpc_answer_rc(c, r, E_WRITING_TO_FILE);
		return;
	}
	if (burst_take(c, r))
		return;
	hash_script(c, r, &ev);
	label_owner(c, r, &ev);
	commit_run(c, &ev, r);
}
