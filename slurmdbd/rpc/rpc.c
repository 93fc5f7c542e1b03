/* SPDX-License-Identifier: Apache-2.0
 *
 * See rpc.h: finds the handler, sees to it that the sender may, and that what fails
 * leaves nothing behind. */
#include "slurmdbd/rpc/rpc.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "slurmdbd/rpc/newer.h"
#include "wire/base/log.h"
#include "wire/proto/dbd.h"
#include "wire/proto/dbd_cond.h"
#include "wire/proto/misc.h"

enum mode { M_READ, M_CHANGE, M_RECORD, M_OWN };
enum who { W_ANY, W_SLURM, W_OPERATOR, W_ADMIN, W_COORD };

static const struct rpc {
	uint16_t type;
	enum err (*serve)(struct request *r);
	enum mode mode;
	enum who who;
} table[] = {
#define RPC(type, function, mode, who) { type, function, M_##mode, W_##who },
#include "slurmdbd/rpc/table.def"
#undef RPC
};

static const struct rpc *rpc_find(uint16_t type)
{
	for (size_t i = 0; i < sizeof table / sizeof table[0]; i++)
		if (table[i].type == type)
			return &table[i];
	return NULL;
}

/* ---- answers ----------------------------------------------------------- */

#define COUNT_AT 6 /* of a list: after the length and the type */

void answer_begin(struct request *r, uint16_t type)
{
	answer_drop(r);
	wire_put(r->out, 0, 4); /* the length, see answer_end */
	wire_put(r->out, type, 2);
	r->count = 0;
	wire_put(r->out, 0, 4);
}

bool answer_add(struct request *r, const struct wire_desc *d, const void *rec)
{
	bool in_memory = !r->spool->filed;

	if (r->spool->failed)
		return false;
	wire_pack(r->out, d, rec, r->version);
	r->count++;
	spool_settle(r->spool);
	if (in_memory && r->spool->filed && !service_long_begin(r->svc, r->s))
		spool_fail(r->spool, (enum err)EAGAIN,
			   "Too many long answers at once: take the others first");
	return !r->spool->failed;
}

void answer_name(struct request *r, const char *name)
{
	wire_put_str(r->out, name);
	r->count++;
}

void answer_end(struct request *r, uint32_t return_code)
{
	spool_patch(r->spool, COUNT_AT, r->count);
	wire_put(r->out, return_code, 4);
	spool_patch(r->spool, 0, (uint32_t)(spool_len(r->spool) - 4));
}

void answer_body(struct request *r, uint16_t type, const void *body)
{
	answer_drop(r);
	if (!wire_dbd_build(r->out, type, body, r->version, true))
		answer_drop(r);
}

void answer_drop(struct request *r)
{
	spool_clear(r->spool);
}

/* Clients before these codes print "Unknown error" for them. */
static uint32_t rc_known(const struct request *r, uint32_t rc)
{
	if (rc == E_NO_REMOVE_DEFAULT_QOS && wire_version_in(r->version, UNTIL(23_11)))
		return E_INVALID_QOS;
	return rc == E_COORD_NO_INCREASE_JOB_LIMIT && wire_version_in(r->version, UNTIL(24_05)) ? E_ACCESS_DENIED : rc;
}

static void answer_rc(struct request *r, uint32_t rc)
{
	struct slurm_persist_rc_msg m;

	wire_init(&slurm_persist_rc_msg_desc, &m);
	m.rc = rc_known(r, rc);
	m.comment = r->comment;
	m.ret_info = r->type;
	answer_body(r, DBD_RC, &m);
}

/* ---- who may ----------------------------------------------------------- */

/* What stock says to such a refusal, or NULL when the request may be served. */
static const char *refusal(struct request *r, const struct rpc *rpc)
{
	static const char no[] = "Your user doesn't have privilege to perform this action";

	switch (rpc->who) {
	case W_SLURM:
		return who_is_slurm(r) ? NULL
				       : arena_printf(r->mem, "%s message from invalid uid",
						      wire_dbd_type_name(r->type));
	case W_OPERATOR:
		if (who_is_operator(r))
			return NULL;
		return r->type == DBD_FIX_RUNAWAY_JOB
			   ? "You must have an AdminLevel>=Operator to fix runaway jobs"
			   : no;
	case W_ADMIN:
		return who_level(r) >= ADMIN_SUPER ? NULL : no;
	case W_COORD:
		if (who_is_operator(r) || (!r->set->disable_coord && who_coordinates_any(r)))
			return NULL;
		return r->type == DBD_ADD_ACCOUNTS_COND || r->type == DBD_ADD_USERS_COND
			   ? "Only admins/operators/coordinators can add accounts"
			   : no;
	default:
		return NULL;
	}
}

/* ---- serving ----------------------------------------------------------- */

/* Errors that come without words get stock's. */
static const char *words_of(const struct request *r, enum err e)
{
	const char *end = r->type == DBD_ADD_ACCOUNTS_COND || r->type == DBD_ADD_USERS_COND ? "\n"
											    : "";

	const char *trouble = e == E_DB_CONNECTION ? db_trouble() : NULL;

	if (r->comment || !e)
		return r->comment;
	if (trouble)
		return trouble;
	if (e == E_NO_CHANGE_IN_DATA)
		return arena_printf(r->mem, "Request didn't affect anything%s", end);
	if (e == E_ACCESS_DENIED)
		return arena_printf(r->mem,
				    "Your user doesn't have privilege to perform this action%s",
				    end);
	if (e == E_FAIL)
		return arena_printf(r->mem, "Something was wrong with your query%s", end);
	return err_str((int)e);
}

static enum err rpc_change(struct request *r, const struct rpc *rpc)
{
	struct changes fresh = { 0 };
	enum err e;

	/* first: where nothing more can be written a change may not even begin, for reasons
	 * that say nothing of the disk */
	if (rpc->mode == M_CHANGE && !db_has_room(r->svc->write_db))
		return E_DB_CONNECTION;
	if (!session_write(r->s))
		return E_DB_CONNECTION;
	r->db = session_db(r->s);
	r->changes = &fresh;
	e = db_exec(r->db, "SAVEPOINT request");
	if (!e)
		e = rpc->serve(r);
	if (e || r->undo)
		db_exec(r->db, "ROLLBACK TO request");
	db_exec(r->db, "RELEASE request");
	if (e || r->undo)
		changes_clear(&fresh);
	else
		changes_move(&r->s->changes, &fresh);
	return e;
}

/* The right to write, without a transaction. */
static enum err rpc_own(struct request *r, const struct rpc *rpc)
{
	enum err e;

	session_rollback(r->s);
	if (!service_writer_take(r->svc, r->s))
		return E_DB_CONNECTION;
	r->db = r->svc->write_db;
	e = rpc->serve(r);
	service_writer_give(r->svc, r->s);
	return e;
}

static enum rpc_after rpc_finish(struct request *r)
{
	const struct dbd_fini *m = r->body;
	enum err e = E_OK;

	if (m->commit)
		e = session_commit(r->s);
	else
		session_rollback(r->s);
	r->comment = words_of(r, e);
	answer_rc(r, (uint32_t)e);
	return m->close_conn ? AFTER_CLOSE : AFTER_GO_ON;
}

/* Messages in a message: each answered by itself, all one transaction. */
static void rpc_many(struct request *r)
{
	const struct dbd_packed_list *in = r->body;
	struct dbd_packed_list out = { .count = in->count };
	uint32_t done = 0;

	out.list = arena_zalloc(r->mem, (in->count + 1) * sizeof *out.list);
	for (uint32_t i = 0; i < in->count; i++) {
		struct spool s = { 0 };
		const struct wire_mem *m = &in->list[i].bytes;
		size_t len;

		rpc_serve(r->s, m->p, m->len, r->mem, &s, true);
		len = s.filed ? 0 : s.end.len; /* a list is nothing to ask for like this */
		if (len > 4) {
			out.list[done].bytes.len = (uint32_t)(len - 4);
			out.list[done++].bytes.p = memcpy(arena_alloc(r->mem, len), s.end.base + 4,
							  len - 4);
		}
		spool_fini(&s);
	}
	out.count = done;
	answer_body(r, DBD_GOT_MULT_MSG, &out);
}

/* Answers a modification that changed nothing with success, where the client expects that: older ones, and all for
 * clusters.  False for other requests. */
static bool answer_unchanged(struct request *r)
{
	if (wire_dbd_no_change_fails(r->version) && r->type != DBD_MODIFY_CLUSTERS)
		return false;
	switch (r->type) {
	case DBD_MODIFY_JOB:
		r->comment = "Request didn't affect anything or your user doesn't have privilege to perform this action";
		answer_rc(r, E_OK);
		return true;
	case DBD_MODIFY_ACCOUNTS:
	case DBD_MODIFY_ASSOCS:
	case DBD_MODIFY_CLUSTERS:
	case DBD_MODIFY_QOS:
	case DBD_MODIFY_USERS:
		answer_begin(r, DBD_GOT_LIST);
		answer_end(r, E_OK);
		return true;
	default:
		return false;
	}
}

static enum rpc_after rpc_dispatch(struct request *r, const struct rpc *rpc, bool again)
{
	const char *no = refusal(r, rpc);
	enum err e;

	if (no) {
		log_error("%s of uid %u from %s: %s", wire_dbd_type_name(r->type),
			  (unsigned)r->s->uid, r->s->peer, no);
		e = E_ACCESS_DENIED;
		r->comment = no;
	} else {
		e = rpc->mode == M_READ  ? rpc->serve(r)
		    : rpc->mode == M_OWN ? rpc_own(r, rpc)
					 : rpc_change(r, rpc);
	}
	if (!e && r->spool->failed) {
		e = r->spool->failed;
		r->comment = arena_strdup(r->mem, r->spool->why);
	}
	if ((e || !spool_len(r->spool)) && !(e == E_NO_CHANGE_IN_DATA && answer_unchanged(r))) {
		r->comment = words_of(r, e);
		answer_rc(r, (uint32_t)e);
	}
	if (again || rpc->mode == M_READ || rpc->mode == M_OWN || no)
		return AFTER_GO_ON;
	if (rpc->mode == M_CHANGE && !r->s->ctld_port)
		return e ? AFTER_GO_ON : AFTER_KEEP;
	e = session_commit(r->s);
	if (e) { /* nothing of it is in the database: never say so */
		r->comment = words_of(r, e);
		answer_rc(r, (uint32_t)e);
	}
	return AFTER_GO_ON;
}

enum rpc_after rpc_serve(struct session *k, const uint8_t *bytes, size_t len, struct arena *mem,
			 struct spool *out, bool again)
{
	struct request r = { .svc = k->svc,
			     .s = k,
			     .set = k->svc->set,
			     .mem = mem,
			     .version = k->version,
			     .now = time(NULL),
			     .spool = out,
			     .out = &out->end };
	enum rpc_after after = AFTER_GO_ON;
	const struct wire_type *t;
	const struct rpc *rpc;
	struct timespec a, b;
	void *body;
	enum err e;

	r.type = len < 2 ? 0 : (uint16_t)(bytes[0] << 8 | bytes[1]);
	rpc = rpc_find(r.type);
	/* records of jobs by the thousand come from controllers: others' are not read */
	if (rpc && rpc->who == W_SLURM && !who_is_slurm(&r))
		return rpc_dispatch(&r, rpc, again);
	e = wire_dbd_parse(bytes, len, k->version, mem, &t, &body);
	if (e) {
		log_error("%s of %zu bytes from %s (uid %u) cannot be read",
			  wire_dbd_type_name(r.type), len, k->peer, (unsigned)k->uid);
		r.comment = e == E_UNEXPECTED_MSG_ERROR ? "Invalid RPC"
							: "Failed to unpack message";
		answer_rc(&r, (uint32_t)(e == E_UNEXPECTED_MSG_ERROR ? (enum err)EINVAL : E_FAIL));
		return AFTER_GO_ON;
	}
	r.comment = newer_request(&r, body);
	if (r.comment) {
		answer_rc(&r, E_NOT_SUPPORTED);
		return AFTER_GO_ON;
	}
	clock_gettime(CLOCK_MONOTONIC, &a);
	r.body = body;
	k->wide = r.type == DBD_GET_JOBS_COND &&
		  !((const struct slurmdb_job_cond *)body)->step_list_count;
	r.db = session_db(k);
	if (r.type == DBD_FINI) {
		after = rpc_finish(&r);
	} else if (!r.db) {
		r.comment = err_str(E_DB_CONNECTION);
		answer_rc(&r, E_DB_CONNECTION);
	} else if (r.type == DBD_SEND_MULT_MSG && who_is_slurm(&r) && !again) {
		rpc_many(&r);
		e = session_commit(k);
		if (e) {
			r.comment = words_of(&r, e);
			answer_rc(&r, (uint32_t)e);
		}
	} else if (!rpc) {
		r.comment = "Invalid RPC";
		answer_rc(&r, EINVAL);
	} else {
		after = rpc_dispatch(&r, rpc, again);
	}
	arena_fini(&r.coordinated.mem);
	clock_gettime(CLOCK_MONOTONIC, &b);
	if (!again || rpc)
		service_count(
		    k->svc, r.type, k->uid,
		    (uint64_t)((b.tv_sec - a.tv_sec) * 1000000 + (b.tv_nsec - a.tv_nsec) / 1000));
	return after;
}
