/* SPDX-License-Identifier: Apache-2.0
 *
 * Answers of the core: which form of a return code, signatures, scripts. */
#include "slurmctld/reply.h"

#include <signal.h>
#include <stdlib.h>

#include "slurmctld/filter/filter.h"
#include "slurmctld/net/conn.h"
#include "slurmctld/journal/scripts.h"
#include "auth/signing.h"
#include "slurmctld/net/rpc.h"
#include "wire/base/log.h"
#include "wire/proto/alloc.h"
#include "wire/proto/job.h"
#include "wire/proto/misc.h"
#include "wire/proto/step.h"

/* RC or RC with a text: which one a release expects for a request. */
static const struct {
	uint16_t request;
	uint64_t always_text;           /* releases that always get the text form */
	uint64_t no_text;               /* releases that never do */
} rc_forms[] = {
	{ REQUEST_UPDATE_JOB, SINCE(23_02), UNTIL(23_02) },
	{ REQUEST_SUSPEND, 0, UNTIL(24_11) },
	{ REQUEST_KILL_JOB, 0, UNTIL(24_11) },
};

static void reply_rc(struct ctld *c, const struct effect *e, const struct commit *o)
{
	uint16_t request = o->req ? o->req->frame.header.type : 0;
	enum wire_version v = o->req ? o->req->version : WIRE_VERSION_NEWEST;
	const struct return_code2_msg *with = e->body;
	const struct return_code_msg *bare = e->body;
	bool text = e->type == RESPONSE_SLURM_RC_MSG;
	enum err rc = (enum err)(text ? with->return_code : bare->return_code);
	struct arena mem = { 0 };
	const char *words;

	for (size_t i = 0; i < sizeof rc_forms / sizeof rc_forms[0]; i++) {
		if (rc_forms[i].request != request)
			continue;
		if (rc_forms[i].always_text >> v & 1) {
			conn_reply_rc_msg(c, e->conn, rc, filter_message_before(o->req, text ? with->err_msg : NULL, &mem));
			arena_fini(&mem);
			return;
		}
		if (rc_forms[i].no_text >> v & 1)
			text = false;
	}
	words = rc ? filter_message_before(o->req, text ? with->err_msg : NULL, &mem) :
		text ? with->err_msg : NULL;
	if (words)
		conn_reply_rc_msg(c, e->conn, rc, words);
	else
		conn_reply_rc(c, e->conn, rc);
	arena_fini(&mem);
}

/* Does the answer grant an allocation or step that only the waiting client can use and end?
 * Steps of srun --async, which have no credential, need no client. */
static bool is_grant(const struct effect *e)
{
	return e->type == RESPONSE_RESOURCE_ALLOCATION || (e->type == RESPONSE_JOB_STEP_CREATE && e->sign_cred);
}

/* An allocation or step of which its client never learns is ended in the client's name. */
static void grant_take_back(struct ctld *c, const struct effect *e, const struct request *r, const char *why)
{
	struct core_event ev = { .kind = EV_RPC, .caller = r->caller };
	struct complete_job_allocation_msg job;
	struct step_complete_msg step;

	if (e->type == RESPONSE_RESOURCE_ALLOCATION) {
		wire_init(&complete_job_allocation_msg_desc, &job);
		job.step_id = ((const struct resource_allocation_response_msg *)e->body)->step_id;
		job.job_rc = SIGTERM;
		ev.type = REQUEST_COMPLETE_JOB_ALLOCATION;
		ev.body = &job;
		log_info("JobId=%u is taken back: %s", job.step_id.job_id, why);
	} else {
		const struct job_step_create_response_msg *made = e->body;

		wire_init(&step_complete_msg_desc, &step);
		step.step_id = made->step_id;
		step.range_first = 0;
		step.range_last = made->step_layout.node_cnt - 1;
		step.step_rc = SIGKILL;
		ev.type = REQUEST_STEP_COMPLETE;
		ev.body = &step;
		log_info("StepId=%u.%u is taken back: %s", step.step_id.job_id, step.step_id.step_id, why);
	}
	commit_run(c, &ev, NULL);
}

/* An answer with a credential in it is finished by a worker. */
struct cred_work {
	struct work work;
	struct ctld *ctld;
	const struct effect *e;
	struct commit *out;
	enum wire_version version;
	struct arena mem;
	void *body;
	enum err rc;
	struct err_text why;
};

static void cred_run(struct work *w)
{
	struct cred_work *k = (struct cred_work *)w;
	const struct wire_type *t = wire_type_find(k->e->type, k->version);

	if (!t || !t->body) {
		k->rc = E_NOT_SUPPORTED;
		return;
	}
	k->body = arena_alloc(&k->mem, t->body->size);
	memcpy(k->body, k->e->body, t->body->size);
	k->rc = signing_prepare(k->ctld->auth, k->e->type, k->body, k->version, &k->mem, &k->why);
}

static void cred_done(struct work *w)
{
	struct cred_work *k = (struct cred_work *)w;

	if (k->rc) {
		log_error("%s: %s", wire_type_name(k->e->type), k->why.text);
		conn_reply_rc(k->ctld, k->e->conn, E_INVALID_JOB_CREDENTIAL);
		if (is_grant(k->e) && k->out->req && !k->ctld->ending)
			grant_take_back(k->ctld, k->e, k->out->req, "its credential cannot be signed");
	} else {
		conn_speak(k->ctld, k->e->conn, k->version);
		conn_reply(k->ctld, k->e->conn, k->e->type, k->body);
	}
	commit_drop(k->out);
	arena_fini(&k->mem);
	free(k);
}

static void sign_reply(struct ctld *c, const struct effect *e, struct commit *o)
{
	struct cred_work *k = mem_zalloc(sizeof *k);

	k->work.run = cred_run;
	k->work.done = cred_done;
	k->ctld = c;
	k->e = e;
	k->out = o;
	commit_hold(o);
	if (!conn_version(c, e->conn, &k->version))
		k->version = WIRE_VERSION_NEWEST;
	if (e->client_version)
		wire_version_find(e->client_version, &k->version);
	pool_submit(c->workers, &k->work);
}

void reply_send(struct ctld *c, const struct effect *e, struct commit *o)
{
	if (o->req && e->conn == o->req->conn) {
		filter_message_add(o->req, e->type, (void *)(uintptr_t)e->body);
		if (!wire_message_answered(o->req->frame.header.type, o->req->version)) {
			conn_close(c, e->conn);
			return;
		}
		rpc_count(c, o->req);
		/* A request that a following controller has numbered may be repeated for this same answer, so its grant stays. */
		if (is_grant(e) && !o->req->asked.id && conn_hung_up(c, e->conn)) {
			conn_close(c, e->conn);
			grant_take_back(c, e, o->req, "its srun or salloc has not waited for the answer");
			return;
		}
	}
	if (e->type == RESPONSE_SLURM_RC || e->type == RESPONSE_SLURM_RC_MSG)
		reply_rc(c, e, o);
	else if (e->sign_cred)
		sign_reply(c, e, o);
	else
		conn_reply(c, e->conn, e->type, e->body);
}

struct script_reply {
	struct ctld *ctld;
	uint64_t conn;
};

static void on_script_reply(void *arg, struct job_script *s)
{
	struct script_reply *r = arg;
	struct job_script_msg m;

	if (!s || !s->script) {
		conn_reply_rc(r->ctld, r->conn, E_INVALID_JOB_ID);
	} else {
		wire_init(&job_script_msg_desc, &m);
		m.msg = s->script;
		conn_reply(r->ctld, r->conn, RESPONSE_BATCH_SCRIPT, &m);
	}
	job_script_unref(s);
	free(r);
}

void reply_script(struct ctld *c, const struct effect *e)
{
	struct script_reply *r = mem_zalloc(sizeof *r);

	r->ctld = c;
	r->conn = e->conn;
	scripts_get(c, e->script_id, on_script_reply, r);
}
