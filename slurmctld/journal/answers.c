/* SPDX-License-Identifier: Apache-2.0
 *
 * See answers.h.  An answer is kept as the body of its message, in the release of who asked; what a
 * credential in it needs besides, its signature, is made when the answer is given. */
#include "slurmctld/journal/answers.h"

#include <stdlib.h>

#include "slurmctld/net/conn.h"
#include "wire/base/log.h"
#include "wire/entry_format.h"
#include "wire/proto/misc.h"

#define ANSWER_MAX 65536        /* longer ones are not kept, only that there was one */
#define ANSWERS_MAX 262144      /* of one entry: the engine takes 1.5 MB at a time */

/* Also a node's registration, which every leader asks for again. */
static bool is_question(uint16_t type)
{
	switch (type) {
	case MESSAGE_NODE_REGISTRATION_STATUS:
	case REQUEST_JOB_WILL_RUN:
	case REQUEST_JOB_ALLOCATION_INFO:
	case REQUEST_HET_JOB_ALLOC_INFO:
	case REQUEST_JOB_READY:
	case REQUEST_JOB_END_TIME:
	case REQUEST_JOB_SBCAST_CRED:
	case REQUEST_SBCAST_CRED_NO_JOB:
	case REQUEST_STEP_LAYOUT:
	case REQUEST_RESOURCE_LAYOUT:
	case REQUEST_BATCH_SCRIPT:
	case REQUEST_CRONTAB:
	case REQUEST_RECONFIGURE:
		return true;
	default:
		return false;
	}
}

/* Messages of node daemons that say how things are, as often as they like. */
static bool may_be_done_twice(uint16_t type)
{
	return is_question(type) || type == MESSAGE_EPILOG_COMPLETE ||
		type == REQUEST_COMPLETE_BATCH_SCRIPT || type == REQUEST_COMPLETE_PROLOG;
}

/* After one nothing has changed. */
static bool is_refusal(const struct effect *e)
{
	if (e->type == RESPONSE_SLURM_RC)
		return ((const struct return_code_msg *)e->body)->return_code != 0;
	return e->type == RESPONSE_SLURM_RC_MSG &&
		((const struct return_code2_msg *)e->body)->return_code != 0;
}

static const struct effect *answer_of(const struct commit *o)
{
	for (uint32_t i = 0; i < o->eff.count; i++)
		if (o->eff.v[i].kind == EFF_REPLY && o->eff.v[i].conn == o->req->conn)
			return &o->eff.v[i];
	return NULL;
}

bool answers_wait(const struct commit *o)
{
	return o->req && !is_question(o->req->frame.header.type) && answer_of(o);
}

bool answers_grant(const struct commit *o)
{
	const struct effect *e = answer_of(o);

	return e && !is_refusal(e);
}

const struct effect *answers_kept(const struct commit *o)
{
	if (!o->req || !o->req->asked.id || may_be_done_twice(o->req->frame.header.type))
		return NULL;
	return answers_grant(o) ? answer_of(o) : NULL;
}

/* ---- of one entry ----------------------------------------------------------- */

static struct kept_answer *answers_new(struct answers *l)
{
	if (l->count == l->room) {
		l->room = l->room ? 2 * l->room : 16;
		l->v = mem_realloc(l->v, l->room * sizeof *l->v);
	}
	return memset(&l->v[l->count++], 0, sizeof *l->v);
}

void answers_add(struct answers *l, const struct commit *o, size_t room)
{
	const struct effect *e = answers_kept(o);
	struct wire_out out = { 0 };
	struct kept_answer *k;
	enum wire_version v;

	if (!e)
		return;
	v = o->req->version;
	if (e->client_version)
		wire_version_find(e->client_version, &v);
	k = answers_new(l);
	k->id = o->req->asked.id;
	k->uid = o->req->id.uid;
	k->request = o->req->frame.header.type;
	wire_body_pack(&out, e->type, e->body, v);
	if (!out.failed && out.len <= ANSWER_MAX &&
	    l->bytes + out.len <= (room < ANSWERS_MAX ? room : ANSWERS_MAX)) {
		k->type = e->type;
		k->version = wire_version_number(v);
		k->sign = e->sign_cred;
		k->sign_version = e->client_version;
		k->body = (struct wire_mem){ memcpy(arena_alloc(&l->mem, out.len + 1), out.base,
						    out.len), (uint32_t)out.len };
		l->bytes += out.len;
	}
	wire_out_fini(&out);
}

void answers_pack(const struct answers *l, struct wire_out *out)
{
	const struct kept_answers all = { .v = l->v, .count = l->count };

	wire_put(out, entry_format_number(ENTRY_FORMAT_NEWEST), 2);
	wire_pack(out, &kept_answers_desc, &all, ENTRY_FORMAT_NEWEST);
}

void answers_reset(struct answers *l)
{
	l->count = 0;
	l->bytes = 0;
	arena_reset(&l->mem);
}

void answers_fini(struct answers *l)
{
	free(l->v);
	arena_fini(&l->mem);
	memset(l, 0, sizeof *l);
}

/* ---- of earlier leaders --------------------------------------------------------- */

void answers_read(struct answers *l, const uint8_t *bytes, size_t len)
{
	uint8_t *copy = memcpy(arena_alloc(&l->mem, len + 1), bytes, len);
	struct wire_in in = { .p = copy, .end = copy + len, .mem = &l->mem };
	unsigned format = (unsigned)wire_get(&in, 2);
	struct kept_answers all;

	if (!format || format > entry_format_number(ENTRY_FORMAT_NEWEST)) {
		log_error("answers that another controller kept are of format %u: they cannot be read",
			  format);
		return;
	}
	wire_unpack(&in, &kept_answers_desc, &all, ENTRY_FORMAT(format));
	for (uint32_t i = 0; i < all.count && !in.failed; i++)
		*answers_new(l) = all.v[i];
}

void answers_copy(struct answers *l, const struct kept_answer *k)
{
	struct kept_answer *to = answers_new(l);

	*to = *k;
	to->body.p = memcpy(arena_alloc(&l->mem, k->body.len + 1), k->body.len ? k->body.p : (const uint8_t *)"",
			    k->body.len);
}

const struct kept_answer *answers_find(const struct answers *l, uint64_t id)
{
	for (uint32_t i = l->count; i-- > 0;)
		if (l->v[i].id == id)
			return &l->v[i];
	return NULL;
}

bool answers_give(struct ctld *c, struct request *r, const struct kept_answer *k)
{
	const struct wire_type *type;
	struct wire_frame f = { .header.type = k->type, .loose = true };
	struct effects eff = { 0 };
	struct effect *e;
	void *body;

	if (k->uid != r->id.uid || k->request != r->frame.header.type)
		return false;
	f.body = (struct wire_mem){ memcpy(arena_alloc(&r->mem, k->body.len + 1), k->body.p, k->body.len),
				    k->body.len };
	if (!k->type || !wire_version_find(k->version, &f.header.version) ||
	    wire_body_unpack(&f, &r->mem, &type, &body)) {
		log_info("%s from uid=%u was done by the controller that led before; its answer is lost",
			 wire_type_name(k->request), (unsigned)k->uid);
		conn_close(c, r->conn);
		request_free(r);
		return true;
	}
	log_info("%s from uid=%u was done by the controller that led before: giving its answer",
		  wire_type_name(k->request), (unsigned)k->uid);
	e = effects_add(&eff, EFF_REPLY);
	e->conn = r->conn;
	e->type = k->type;
	e->body = body;
	e->sign_cred = k->sign;
	e->client_version = k->sign_version;
	r->asked.id = 0;                /* it is kept already */
	commit_answer(c, r, &eff);
	return true;
}
