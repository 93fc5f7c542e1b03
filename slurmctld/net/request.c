/* SPDX-License-Identifier: Apache-2.0
 *
 * A complete frame goes to a worker, which finds out who sent it, whether they
 * may, and only then decodes the body; the main thread gets the result.
 *
 * The worker reads the configuration's constants and the table of requests;
 * it touches no state of the daemon. */
#include "slurmctld/net/request.h"

#include <stdlib.h>
#include <sys/socket.h>
#include <time.h>

#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/net/roles.h"
#include "auth/refusal.h"
#include "conf/names.h"
#include "slurmctld/net/conn.h"
#include "slurmctld/ctld.h"
#include "slurmctld/net/labels.h"
#include "slurmctld/net/rate_limit.h"
#include "slurmctld/net/reverse_dns.h"
#include "slurmctld/net/user_names.h"
#include "wire/addr.h"
#include "wire/base/log.h"
#include "wire/base/people.h"
#include "wire/base/vouched.h"
#include "wire/proto/job.h"

const char *request_addr_text(const struct wire_addr *a)
{
	/* aligned: else linkers may protect a page that is not there, and the program does not start */
	static thread_local alignas(16) char text[WIRE_ADDR_TEXT];

	return wire_addr_text(a, text);
}

/* Stock's lines, so that guides and scripts still find them, then ours. */
static void request_complain(const struct request *r, const struct err_text *why,
		     const struct err_text *stock)
{
	char peer[WIRE_ADDR_TEXT];

	auth_refusal_log(&r->frame, wire_addr_brackets(&r->caller.peer, peer),
			 E_PROTOCOL_AUTHENTICATION_ERROR, why, stock);
}

/* Nobody that is known.  what: the least that a release must tell to be told
 * of this. */
static void request_refuse(struct request *r, enum wire_refusal what, const struct err_text *why,
		   const struct err_text *stock)
{
	request_complain(r, why, stock);
	if (wire_refusal(r->version, false) >= what)
		r->rc = E_PROTOCOL_AUTHENTICATION_ERROR;
	else
		r->close = true;
}

static void caller_is(struct request *r, uint32_t uid, uint32_t gid)
{
	r->caller.uid = uid;
	r->caller.gid = gid;
	r->caller.root_or_slurm = uid == 0 || uid == r->ctld->slurm_uid;
	r->caller.super = r->caller.root_or_slurm || roles_of(uid) >= ADMIN_SUPER;
	r->caller.operator_ = r->caller.super || roles_of(uid) >= ADMIN_OPERATOR;
}

static void request_decide(struct request *r)
{
	struct err_text why = { "" }, stock = { "" };
	const char *peer = request_addr_text(&r->caller.peer);
	const struct wire_type *type;
	enum err e = wire_frame_parse(r->bytes, r->len, &r->mem, &r->frame);

	r->version = wire_version_nearest(r->frame.version_number);
	if (e == E_PROTOCOL_VERSION_ERROR) {
		refusal_say(peer, 0, "version",
			    "%s speaks protocol version %u, which is not one of %u to %u", peer,
			    r->frame.version_number, wire_version_number(WIRE_VERSION_OLDEST),
			    wire_version_number(WIRE_VERSION_NEWEST));
		r->rc = E_PROTOCOL_VERSION_ERROR;
		return;
	}
	if (e == E_PROTOCOL_INCOMPLETE_PACKET) {
		err_set(&why, e, "the header cannot be read");
		request_refuse(r, REFUSAL_ALL, &why, &stock);
		return;
	}
	if (e == E_PROTOCOL_AUTHENTICATION_ERROR ||
	    (e && r->frame.auth_plugin && !auth_knows(r->ctld->auth, r->frame.auth_plugin))) {
		err_set(&why, e, "plugin: a credential of plugin %u, which cannot be read here",
			r->frame.auth_plugin);
		request_refuse(r, REFUSAL_ALL, &why, &stock);
		return;
	}
	if (!r->frame.cred) {
		err_set(&why, e, "no credential");
		request_refuse(r, REFUSAL_CRED, &why, &stock);
		return;
	}
	if (e) {
		r->close = true;
		return;
	}
	e = (r->asked.again ? auth_verify_again : auth_verify)
		(r->frame.header.flags & WIRE_FLAG_GLOBAL_AUTH_KEY ? r->ctld->auth_global : r->ctld->auth,
		 &r->frame, &r->id, &why, &stock);
	if (e == E_PROTOCOL_AUTHENTICATION_ERROR) {
		request_refuse(r, auth_knows(r->ctld->auth,
					     r->frame.auth_plugin) ? REFUSAL_CRED : REFUSAL_ALL,
		       &why, &stock);
		return;
	}
	if (e) {
		refusal_say(peer, r->frame.header.type, "hash", "%s: %s from %s", why.text,
			    wire_type_name(r->frame.header.type), peer);
		r->close = true;
		return;
	}
	r->authentic = true;
	caller_is(r, r->id.uid, r->id.gid);
	r->frame.tokens = auth_cred_tokens(r->ctld->auth);
	r->frame.loose = true;
	r->rc = r->ctld->above->admit(r);
	if (r->rc)
		return;
	if (wire_body_unpack(&r->frame, &r->mem, &type, &r->body)) {
		refusal_say(peer, r->frame.header.type, "body", "%s from %s uid=%u cannot be decoded",
			    wire_type_name(r->frame.header.type), peer, (unsigned)r->id.uid);
		r->close = true;
	}
}

/* Root submits jobs of others, too. */
static uint32_t request_owner(const struct request *r, const struct job_desc_msg *d)
{
	return d && r->caller.root_or_slurm && d->user_id != NO_VAL && d->user_id != AUTH_NOBODY ?
		d->user_id : r->caller.uid;
}

/* Names the sender's host, in the requests that need it: the messages of thousands of nodes would wait for
 * names that nobody reads. */
static void request_host(struct request *r)
{
	const struct wire_addr *peer = &r->caller.peer;
	struct wire_addr noted = { .family = AF_INET };

	switch (r->frame.header.type) {
	case REQUEST_SUBMIT_BATCH_JOB:
	case REQUEST_SUBMIT_BATCH_HET_JOB:
	case REQUEST_RESOURCE_ALLOCATION:
	case REQUEST_HET_JOB_ALLOCATION:
	case REQUEST_JOB_WILL_RUN:
	case REQUEST_UPDATE_JOB:
	case REQUEST_UPDATE_CRONTAB:
	case REQUEST_CONFIG:
		break;
	default:
		return;
	}
	memcpy(noted.ip, r->id.addr, sizeof r->id.addr);
	if (r->id.host[0])
		(void)snprintf(r->caller.host, sizeof r->caller.host, "%.*s", (int)strcspn(r->id.host, "."), r->id.host);
	else    /* munge notes 127.0.1.1 on every host whose /etc/hosts is Debian's, and a token has no address */
		origin_name((r->id.addr[0] == 127 || !r->id.addr[0]) && peer->family ? peer : &noted,
			    r->caller.host, sizeof r->caller.host);
}

/* scontrol --uid: an administrator changes a job with the rights of that user, if these are less than his own.
 * Anybody else who names another user has no rights. */
static void request_in_name(struct request *r, uint32_t uid)
{
	if (uid == NO_VAL || uid == AUTH_NOBODY || uid == r->caller.uid)
		return;
	if (!r->caller.super)
		caller_is(r, NO_VAL, NO_VAL);
	else if (uid != 0 && uid != r->ctld->slurm_uid)
		caller_is(r, uid, NO_VAL);
}

/* An allocation belongs to whoever has signed the request, whatever that names.  Older clients have salloc --uid. */
static void request_for_sender(const struct request *r, struct job_desc_msg *d, uint32_t count)
{
	for (uint32_t i = 0; i < count && wire_version_in(r->version, SINCE(23_11)); i++) {
		d[i].user_id = r->caller.uid;
		d[i].group_id = r->caller.gid;
	}
}

/* Who submits is looked up here: it may take its time. */
static void request_submitter(struct request *r)
{
	const struct job_desc_list_msg *het = r->body;
	uint32_t owner = r->caller.uid;

	if (r->frame.header.type == REQUEST_RESOURCE_ALLOCATION)
		request_for_sender(r, r->body, 1);
	else if (r->frame.header.type == REQUEST_HET_JOB_ALLOCATION)
		request_for_sender(r, het->tmp_msg, het->cnt);
	switch (r->frame.header.type) {
	case REQUEST_SUBMIT_BATCH_JOB:
	case REQUEST_RESOURCE_ALLOCATION:
	case REQUEST_JOB_WILL_RUN:
		owner = request_owner(r, r->body);
		break;
	case REQUEST_UPDATE_CRONTAB:
		owner = r->caller.root_or_slurm ? ((const struct crontab_update_request_msg *)r->body)->uid : owner;
		break;
	case REQUEST_SUBMIT_BATCH_HET_JOB:
	case REQUEST_HET_JOB_ALLOCATION:
		owner = request_owner(r, het->cnt ? het->tmp_msg : NULL);
		break;
	case REQUEST_UPDATE_JOB:
		request_in_name(r, ((const struct job_desc_msg *)r->body)->user_id);
		[[fallthrough]];
	case REQUEST_WHOAMI:
		uname_of(r->caller.uid, r->caller.user, sizeof r->caller.user);
		[[fallthrough]];
	default:
		if (!r->caller.operator_)       /* they see everything */
			r->caller.labels = labels_of(r->caller.uid, &r->mem);
		return;
	}
	uname_of(r->caller.uid, r->caller.user, sizeof r->caller.user);
	if (owner != r->caller.uid)
		uname_of(owner, r->caller.owner, sizeof r->caller.owner);
	r->caller.labels = labels_of(owner, &r->mem);
}

/* A token from a node that does not know the user cannot describe him.  If this host does not know him either, the
 * latest description counts. */
static void request_identity(struct request *r)
{
	char *text = vouched_description(r->caller.uid);
	struct passwd *known = text && !r->id.vouched ? people_user_of_host(r->caller.uid) : NULL;

	if (text && !known) {
		r->caller.identity = arena_strdup(&r->mem, text);
		text[strcspn(text, "\n")] = '\0';
		if (strlen(text) < sizeof r->caller.user)
			strcpy(r->caller.user, text);
	}
	free(known);
	free(text);
}

static void request_run(struct work *w)
{
	struct request *r = (struct request *)w;

	request_decide(r);
	r->caller.version = r->version;
	if (!r->authentic || r->close)
		return;
	if (!r->rc) {
		request_host(r);
		request_submitter(r);
	}
	if (!r->caller.root_or_slurm)
		request_identity(r);
}

/* The accounts know the sender's uid now, so his rights are decided again. */
static void request_introduced(void *arg)
{
	struct request *r = arg;

	if (r->ctld->ending || r->ctld->lost) {
		conn_close(r->ctld, r->conn);
		request_free(r);
		return;
	}
	r->introduced = true;
	r->authentic = false;
	r->rc = E_OK;
	pool_submit(r->ctld->workers, &r->work);
}

/* Daemons are not kept waiting. */
static bool request_too_many(const struct request *r)
{
	char peer[WIRE_ADDR_TEXT];
	bool say = false;

	if (!r->authentic || r->caller.root_or_slurm ||
	    rate_limit_take(r->ctld->conf, r->caller.uid, time(NULL), &say))
		return false;
	if (say)
		log_info("RPC rate limit exceeded by uid %u with %s from %s, telling to back off",
			 r->caller.uid, wire_type_name(r->frame.header.type),
			 wire_addr_brackets(&r->caller.peer, peer));
	return true;
}

static void request_do_done(struct work *w)
{
	struct request *r = (struct request *)w;
	struct ctld *c = r->ctld;

	if (r->close) {
		conn_close(c, r->conn);
		request_free(r);
		return;
	}
	if (r->authentic && r->id.vouched && !r->introduced && c->above->introduce(c, &r->caller, request_introduced, r))
		return;
	conn_identify(c, r);
	if (r->authentic && c->debug_flags & CONF_DEBUG_AUDIT_RPCS)
		auth_audit_log(&r->frame, r->id.uid, &r->caller.peer);
	if (!r->asked.again && request_too_many(r)) {
		conn_reply_rc(c, r->conn, E_CTLD_COMMUNICATIONS_BACKOFF);
		request_free(r);
		return;
	}
	if (r->rc && (c->active || !r->authentic)) {
		if (r->authentic)
			refusal_say(request_addr_text(&r->caller.peer), r->frame.header.type,
				    "security", "Security violation, %s RPC from uid=%u",
				    wire_type_name(r->frame.header.type), (unsigned)r->id.uid);
		conn_reply_rc(c, r->conn, r->rc);
		request_free(r);
		return;
	}
	c->above->serve(c, r);
}

void request_start(struct ctld *c, uint64_t conn, const struct wire_addr *peer,
		   uint8_t *bytes, size_t len, const struct repeat *as)
{
	struct request *r = mem_zalloc(sizeof *r);

	r->work.run = request_run;
	r->work.done = request_do_done;
	r->ctld = c;
	r->conn = conn;
	r->caller.peer = *peer;
	r->bytes = bytes;
	r->len = len;
	r->asked = *as;
	r->start_usec = clock_mono_usec();
	pool_submit(c->workers, &r->work);
}

void request_free(struct request *r)
{
	arena_fini(&r->mem);
	free(r->bytes);
	free(r);
}
