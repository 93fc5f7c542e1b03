/* SPDX-License-Identifier: Apache-2.0
 *
 * The engine's keys in etcd: the member on this machine, behind a socket in a directory that is
 * SlurmUser's alone.  Messages are etcd.proto's.  The one file that knows etcd. */
#include <stdio.h>
#include <stdlib.h>

#include <etcd.pb-c.h>

#include "slurmctld/engine/grpc.h"
#include "slurmctld/engine/kv.h"
#include "slurmctld/engine/peers.h"
#include "wire/base/log.h"

#define ALARM_NOSPACE 1

struct etcd {
	struct kv kv;                   /* first member */
	struct grpc *grpc;
	char *path;
	bool good;                      /* its release was looked at */
};

/* ---- calls ------------------------------------------------------------------ */

/* etcd's words go to people; what they mean to us is in the number. */
static enum engine_result judge(const struct etcd *e, int status, const char *text,
				struct err_text *why)
{
	if (status == GRPC_OK)
		return ENGINE_DONE;
	err_set(why, E_FAIL, "%s: %s", e->path, text);
	switch (status) {
	case GRPC_EXHAUSTED:
		return strstr(text, "space") ? ENGINE_FULL : ENGINE_SILENT;
	case GRPC_INVALID:
	case GRPC_PRECONDITION:
	case GRPC_OUT_OF_RANGE:
	case GRPC_UNIMPLEMENTED:
	case GRPC_DATA_LOSS:
	case GRPC_UNAUTHENTICATED:
		return ENGINE_WRONG;
	default:                        /* no leader, too busy, about to end */
		return ENGINE_SILENT;
	}
}

static void *mem_take(void *arg, size_t n)
{
	return arena_alloc(arg, n);
}

static void mem_leave(void *arg, void *p)
{
	(void)arg;
	(void)p;
}

/* The call's end, or NULL when there was no answer.  The member may have been started again since the
 * last call: a connection that breaks is made once more. */
static struct grpc_call *call(struct etcd *e, const char *method, const ProtobufCMessage *request,
			      int64_t until, struct err_text *why)
{
	size_t len = protobuf_c_message_get_packed_size(request);
	struct grpc_call *c;

	for (int tries = 0; tries < 2; tries++) {
		uint8_t *bytes = mem_alloc(GRPC_HEAD + len);

		protobuf_c_message_pack(request, bytes + GRPC_HEAD);
		c = grpc_begin(e->grpc, method, bytes, GRPC_HEAD + len, until, why);
		if (!c || grpc_wait(c, until, why))
			return c;
		grpc_end(c);
	}
	return NULL;
}

/* Ask, and decode the answer into mem. */
static enum engine_result ask(struct etcd *e, const char *method, const ProtobufCMessage *request,
			      const ProtobufCMessageDescriptor *type, struct arena *mem, void *out,
			      int64_t until, struct err_text *why)
{
	ProtobufCAllocator from = { mem_take, mem_leave, mem };
	struct grpc_call *c = call(e, method, request, until, why);
	enum engine_result r;
	const uint8_t *answer;
	const char *text;
	size_t len;
	void *m;
	int status;

	if (!c)
		return ENGINE_SILENT;
	status = grpc_status(c, &text);
	r = judge(e, status, text, why);
	answer = grpc_message(c, &len);
	m = r ? NULL : protobuf_c_message_unpack(type, &from, len, answer);
	grpc_end(c);
	if (m)
		*(void **)out = m;
	else if (!r)
		err_set(why, E_FAIL, "%s: the answer cannot be read", e->path);
	return m || r ? r : ENGINE_WRONG;
}

/* 3.5.0 to 3.5.2 can lose what they acknowledged when they crash. */
static enum engine_result version_judge(const struct etcd *e, const char *version,
					struct err_text *why)
{
	static _Atomic bool said;
	unsigned major = 0, minor = 0, patch = 0;

	if (sscanf(version, "%u.%u.%u", &major, &minor, &patch) != 3 || major != 3 || minor < 4) {
		err_set(why, E_FAIL, "%s: etcd %s is not served: 3.4 or newer is needed", e->path, version);
		return ENGINE_WRONG;
	}
	if (minor == 5 && patch < 3) {
		err_set(why, E_FAIL, "%s: etcd %s can lose data in a crash: install 3.5.14 or newer",
			e->path, version);
		return ENGINE_WRONG;
	}
	if (!said && ((minor == 4 && patch < 32) || (minor == 5 && patch < 14)))
		log_info("%s: etcd %s lacks mends that its makers recommend: 3.4.32, 3.5.14 or newer "
			 "have them", e->path, version);
	said = true;
	return ENGINE_DONE;
}

static enum engine_result check(struct etcd *e, struct arena *mem, int64_t until, struct err_text *why)
{
	const Etcd__Empty request = ETCD__EMPTY__INIT;
	Etcd__StatusResponse *s;
	enum engine_result r;

	if (e->good)
		return ENGINE_DONE;
	r = ask(e, "/etcdserverpb.Maintenance/Status", &request.base, &etcd__status_response__descriptor,
		mem, &s, until, why);
	if (!r)
		r = version_judge(e, s->version, why);
	e->good = !r;
	return r;
}

/* ---- transactions ------------------------------------------------------------ */

static ProtobufCBinaryData bytes_of(const void *p, size_t n)
{
	return (ProtobufCBinaryData){ n, (uint8_t *)(uintptr_t)p };
}

static ProtobufCBinaryData text_of(const char *s)
{
	return bytes_of(s, s ? strlen(s) : 0);
}

static Etcd__Compare *compare_new(const struct kv_if *i, struct arena *mem)
{
	Etcd__Compare *c = arena_alloc(mem, sizeof *c);

	etcd__compare__init(c);
	c->key = text_of(i->key);
	if (i->kind == KV_EQUAL) {
		c->target = ETCD__COMPARE__TARGET__VALUE;
		c->union_case = ETCD__COMPARE__UNION_VALUE;
		c->value = text_of(i->text);
	} else {                        /* how often it was written */
		c->result = i->kind == KV_THERE ? ETCD__COMPARE__RESULT__GREATER :
			    ETCD__COMPARE__RESULT__EQUAL;
		c->union_case = ETCD__COMPARE__UNION_VERSION;
	}
	return c;
}

static Etcd__RangeRequest *range_new(const struct kv_op *o, struct arena *mem)
{
	Etcd__RangeRequest *r = arena_alloc(mem, sizeof *r);

	etcd__range_request__init(r);
	r->key = text_of(o->key);
	r->range_end = text_of(o->end);
	r->limit = o->limit;
	r->sort_order = o->backwards ? ETCD__RANGE_REQUEST__ORDER__DESCEND :
			ETCD__RANGE_REQUEST__ORDER__NONE;
	r->serializable = o->may_lag;
	r->keys_only = o->keys_only;
	return r;
}

static Etcd__RequestOp *op_new(const struct kv_op *o, struct arena *mem)
{
	Etcd__RequestOp *op = arena_alloc(mem, sizeof *op);

	etcd__request_op__init(op);
	if (o->kind == KV_GET) {
		op->request_case = ETCD__REQUEST_OP__REQUEST_RANGE;
		op->range = range_new(o, mem);
	} else if (o->kind == KV_PUT) {
		op->request_case = ETCD__REQUEST_OP__REQUEST_PUT;
		op->put = arena_alloc(mem, sizeof *op->put);
		etcd__put_request__init(op->put);
		op->put->key = text_of(o->key);
		op->put->value = bytes_of(o->value, o->len);
	} else {
		op->request_case = ETCD__REQUEST_OP__REQUEST_DEL;
		op->del = arena_alloc(mem, sizeof *op->del);
		etcd__delete_request__init(op->del);
		op->del->key = text_of(o->key);
		op->del->range_end = text_of(o->end);
	}
	return op;
}

static void items_take(const Etcd__TxnResponse *a, struct arena *mem, struct kv_answer *out)
{
	size_t count = 0;

	for (size_t i = 0; i < a->n_responses; i++)
		if (a->responses[i]->response_case == ETCD__RESPONSE_OP__RESPONSE_RANGE)
			count += a->responses[i]->range->n_kvs;
	out->items = arena_alloc(mem, (count + 1) * sizeof *out->items);
	for (size_t i = 0; i < a->n_responses; i++) {
		const Etcd__RangeResponse *r = a->responses[i]->range;

		if (a->responses[i]->response_case != ETCD__RESPONSE_OP__RESPONSE_RANGE)
			continue;
		for (size_t k = 0; k < r->n_kvs; k++)
			out->items[out->count++] = (struct kv_item){
				.key = arena_strndup(mem, (const char *)r->kvs[k]->key.data,
						     r->kvs[k]->key.len),
				.value = r->kvs[k]->value.data, .len = r->kvs[k]->value.len };
	}
}

static enum engine_result etcd_txn(struct kv *kv, const struct kv_txn *t, struct arena *mem,
				   struct kv_answer *out, int64_t until, struct err_text *why)
{
	struct etcd *e = (struct etcd *)kv;
	Etcd__TxnRequest request = ETCD__TXN_REQUEST__INIT;
	Etcd__RequestOp *thens[KV_MAX], *elses[KV_MAX];
	Etcd__Compare *ifs[KV_MAX];
	Etcd__TxnResponse *answer;
	enum engine_result r = check(e, mem, until, why);

	if (r)
		return r;
	for (uint32_t i = 0; i < t->if_count; i++)
		ifs[i] = compare_new(&t->ifs[i], mem);
	for (uint32_t i = 0; i < t->then_count; i++)
		thens[i] = op_new(&t->thens[i], mem);
	for (uint32_t i = 0; i < t->else_count; i++)
		elses[i] = op_new(&t->elses[i], mem);
	request.compare = ifs;
	request.n_compare = t->if_count;
	request.success = thens;
	request.n_success = t->then_count;
	request.failure = elses;
	request.n_failure = t->else_count;
	r = ask(e, "/etcdserverpb.KV/Txn", &request.base, &etcd__txn_response__descriptor, mem, &answer,
		until, why);
	if (r)
		return r;
	out->held = answer->succeeded;
	out->revision = answer->header ? answer->header->revision : 0;
	items_take(answer, mem, out);
	return ENGINE_DONE;
}

/* ---- upkeep ------------------------------------------------------------------- */

/* Forget older revisions; finish: wait until they are out of this member's file. */
static enum engine_result forget(struct etcd *e, int64_t revision, bool finish, struct arena *mem,
				 int64_t until, struct err_text *why)
{
	Etcd__CompactionRequest request = ETCD__COMPACTION_REQUEST__INIT;
	Etcd__Empty *done;
	enum engine_result r;

	request.revision = revision;
	request.physical = finish;
	r = ask(e, "/etcdserverpb.KV/Compact", &request.base, &etcd__empty__descriptor, mem, &done, until,
		why);
	return r == ENGINE_WRONG && strstr(why->text, "compacted") ? ENGINE_DONE : r;   /* by an earlier call */
}

/* A member that was full takes nothing before somebody clears its alarm. */
static enum engine_result alarm_clear(struct etcd *e, uint64_t member, struct arena *mem, int64_t until,
				      struct err_text *why)
{
	Etcd__AlarmRequest request = ETCD__ALARM_REQUEST__INIT;
	const Etcd__Empty none = ETCD__EMPTY__INIT;
	Etcd__AlarmResponse *done;
	Etcd__Empty *empty;
	/* what was deleted counts until the file is written anew */
	enum engine_result r = ask(e, "/etcdserverpb.Maintenance/Defragment", &none.base,
				   &etcd__empty__descriptor, mem, &empty, until, why);

	request.action = ETCD__ALARM_REQUEST__ACTION__DEACTIVATE;
	request.member_id = member;
	request.alarm = ALARM_NOSPACE;
	return r ? r : ask(e, "/etcdserverpb.Maintenance/Alarm", &request.base,
			   &etcd__alarm_response__descriptor, mem, &done, until, why);
}

static enum engine_result etcd_compact(struct kv *kv, int64_t revision, int64_t until,
				       struct err_text *why)
{
	struct etcd *e = (struct etcd *)kv;
	const Etcd__AlarmRequest request = ETCD__ALARM_REQUEST__INIT;
	struct arena mem = { 0 };
	Etcd__AlarmResponse *all;
	enum engine_result r = ask(e, "/etcdserverpb.Maintenance/Alarm", &request.base,
				   &etcd__alarm_response__descriptor, &mem, &all, until, why);

	if (!r && revision)
		r = forget(e, revision, all->n_alarms > 0, &mem, until, why);
	for (size_t i = 0; !r && i < all->n_alarms; i++)
		if (all->alarms[i]->alarm == ALARM_NOSPACE)
			r = alarm_clear(e, all->alarms[i]->member_id, &mem, until, why);
	arena_fini(&mem);
	return r;
}

/* The members, and what there is to say of each. */
struct group {
	Etcd__MemberListResponse *list;
	Etcd__StatusResponse *now;      /* of the one here */
	struct peers heard;
	bool known;                     /* heard is */
};

static enum engine_result group_read(struct etcd *e, struct group *g, struct arena *mem, int64_t until,
				     struct err_text *why)
{
	const Etcd__Empty request = ETCD__EMPTY__INIT;
	struct err_text no;
	enum engine_result r;

	r = ask(e, "/etcdserverpb.Maintenance/Status", &request.base, &etcd__status_response__descriptor,
		mem, &g->now, until, why);
	if (!r)
		r = ask(e, "/etcdserverpb.Cluster/MemberList", &request.base,
			&etcd__member_list_response__descriptor, mem, &g->list, until, why);
	g->known = !r && g->now->header && peers_read(e->path, until, &g->heard, &no);
	return r;
}

static bool is_away(const struct group *g, const Etcd__Member *m)
{
	return g->known && m->id != g->now->header->member_id && !peers_has(&g->heard, m->id);
}

static void machines_print(const struct group *g, struct engine_status *s)
{
	size_t at = 0;

	s->members = (uint32_t)g->list->n_members;
	for (size_t i = 0; i < g->list->n_members; i++) {
		const Etcd__Member *m = g->list->members[i];
		bool away = is_away(g, m);

		s->away += away;
		if (at < sizeof s->machines)
			at += (size_t)snprintf(s->machines + at, sizeof s->machines - at, "%s%s%s",
					       i ? ", " : "", m->name[0] ? m->name : "(not started)",
					       away ? " (away)" : m->id == g->now->leader ? " (leader)" :
					       m->is_learner ? " (learns)" : "");
	}
}

static enum engine_result etcd_status(struct kv *kv, struct engine_status *s, int64_t until,
				      struct err_text *why)
{
	struct etcd *e = (struct etcd *)kv;
	Etcd__AlarmRequest alarm = ETCD__ALARM_REQUEST__INIT;
	struct arena mem = { 0 };
	Etcd__AlarmResponse *alarms;
	struct group g = { 0 };
	enum engine_result r = group_read(e, &g, &mem, until, why);

	if (!r)
		r = ask(e, "/etcdserverpb.Maintenance/Alarm", &alarm.base,
			&etcd__alarm_response__descriptor, &mem, &alarms, until, why);
	if (!r) {
		snprintf(s->version, sizeof s->version, "%s", g.now->version);
		s->bytes = (uint64_t)g.now->db_size_in_use;
		s->quota = (uint64_t)g.now->db_size_quota;
		machines_print(&g, s);
		for (size_t i = 0; i < alarms->n_alarms; i++)
			s->full |= alarms->alarms[i]->alarm == ALARM_NOSPACE;
	}
	arena_fini(&mem);
	return r;
}

/* Another member that could lead; 0: there is none. */
static uint64_t successor(const struct group *g, char *const *hosts, uint32_t host_count)
{
	uint64_t any = 0;

	for (size_t i = 0; i < g->list->n_members; i++) {
		const Etcd__Member *m = g->list->members[i];

		if (m->is_learner || !peers_has(&g->heard, m->id))
			continue;
		any = m->id;
		for (uint32_t k = 0; k < host_count; k++)
			if (streq(hosts[k], m->name))
				return m->id;
	}
	return any;
}

static enum engine_result etcd_step_aside(struct kv *kv, char *const *hosts, uint32_t host_count,
					  int64_t until, struct err_text *why)
{
	struct etcd *e = (struct etcd *)kv;
	Etcd__MoveLeaderRequest request = ETCD__MOVE_LEADER_REQUEST__INIT;
	struct arena mem = { 0 };
	struct group g = { 0 };
	Etcd__Empty *done;
	enum engine_result r = group_read(e, &g, &mem, until, why);

	if (!r && g.known && g.now->leader == g.now->header->member_id)
		request.target_id = successor(&g, hosts, host_count);
	if (request.target_id)
		r = ask(e, "/etcdserverpb.Maintenance/MoveLeader", &request.base, &etcd__empty__descriptor,
			&mem, &done, until, why);
	arena_fini(&mem);
	return r;
}

static void etcd_close(struct kv *kv)
{
	struct etcd *e = (struct etcd *)kv;

	grpc_free(e->grpc);
	free(e->path);
	free(e);
}

enum err engine_open(const char *where, const char *cluster, struct engine **out,
		     struct err_text *why)
{
	static const struct kv_store calls = { etcd_txn, etcd_compact, etcd_status, etcd_step_aside,
						  etcd_close };
	struct etcd *e;

	if (where[0] != '/' || strlen(where) > 107)
		return err_set(why, E_FAIL, "%s: not the path of a socket", where);
	e = mem_zalloc(sizeof *e);
	e->kv.calls = &calls;
	e->path = mem_strdup(where);
	e->grpc = grpc_new(where);
	*out = engine_new(&e->kv, cluster);
	return E_OK;
}
