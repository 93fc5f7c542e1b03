/* SPDX-License-Identifier: Apache-2.0
 *
 * The log of entries as keys below sluice/CLUSTER/:
 *
 *	origin          where the history began
 *	term            whose turn it is; each change of the log compares it
 *	log/NUMBER      an entry, or the last part of one that is long
 *	part/NUMBER/n   the parts before it
 *	kept/NUMBER     answers to requests that the entry made true
 *	member/HOST     what a controller tells of itself
 *	serves          the count of the last term whose leader was ready
 *	doubt           the last word of somebody who does not hear the leader
 *	NAME/...        origin, log, part and member of a log beside this one
 *
 * An entry is accepted only while the one before it is there.  So the log has no gaps, whatever is
 * late or comes twice, and its last entry is never deleted.  A history begins with an entry without
 * content. */
#include "slurmctld/engine/kv.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#define PART_BYTES (1 << 20)
#define PARTS_MAX 255
#define READ_MIN 4              /* entries at a time, by what came last time */
#define READ_MAX 1024
#define READ_BYTES (4 << 20)
#define CLEAN_MSEC 5000         /* a member writes its file anew meanwhile */

struct engine {
	struct kv *kv;
	char *prefix;
	char *term;                     /* its key, for all logs of a cluster */
	struct arena mem;               /* of the last answer */
	uint32_t read_limit;
	uint64_t last_seen;             /* of the log: etcd reads all of a range to give its last key */
};

/* ---- keys and values ----------------------------------------------------- */

static char *key(struct engine *e, const char *name)
{
	return arena_printf(&e->mem, "%s%s", e->prefix, name);
}

static char *key_log(struct engine *e, uint64_t number)
{
	return arena_printf(&e->mem, "%slog/%016" PRIx64, e->prefix, number);
}

static char *key_part(struct engine *e, uint64_t number, unsigned part)
{
	return arena_printf(&e->mem, "%spart/%016" PRIx64 "/%02x", e->prefix, number, part);
}

static char *key_kept(struct engine *e, uint64_t number)
{
	return arena_printf(&e->mem, "%skept/%016" PRIx64, e->prefix, number);
}

/* Behind all entries: '0' follows '/'. */
static char *key_log_end(struct engine *e)
{
	return key(e, "log0");
}

static uint64_t key_number(const struct engine *e, const struct kv_item *i)
{
	return strtoull(i->key + strlen(e->prefix) + strlen("log/"), NULL, 16);
}

static char *term_text(struct engine *e, const struct engine_term *t)
{
	return arena_printf(&e->mem, "%" PRIu64 " %016" PRIx64 " %s", t->count, t->process, t->host);
}

static void term_parse(const struct kv_answer *a, struct engine_term *t)
{
	char text[320];
	int at = 0;

	memset(t, 0, sizeof *t);
	if (!a->count || a->items[0].len >= sizeof text)
		return;
	memcpy(text, a->items[0].value, a->items[0].len);
	text[a->items[0].len] = 0;
	if (sscanf(text, "%" SCNu64 " %" SCNx64 " %n", &t->count, &t->process, &at) >= 2)
		snprintf(t->host, sizeof t->host, "%.255s", text + at);
}

static bool term_equal(const struct engine_term *a, const struct engine_term *b)
{
	return a->count == b->count && a->process == b->process && streq(a->host, b->host);
}

/* ---- transactions -------------------------------------------------------- */

static int64_t time_limit(int msec)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return t.tv_sec * INT64_C(1000000) + t.tv_nsec / 1000 + msec * INT64_C(1000);
}

static void if_term(struct engine *e, struct kv_txn *t, const struct engine_term *term)
{
	t->ifs[t->if_count++] = (struct kv_if){
		.kind = term->count ? KV_EQUAL : KV_ABSENT, .key = e->term,
		.text = term_text(e, term) };
}

static struct kv_op *then(struct kv_txn *t, enum kv_op_kind kind, const char *from, const char *end)
{
	struct kv_op *o = &t->thens[t->then_count++];

	*o = (struct kv_op){ .kind = kind, .key = from, .end = end };
	return o;
}

static void then_put(struct kv_txn *t, const char *at, const void *value, size_t len)
{
	struct kv_op *o = then(t, KV_PUT, at, NULL);

	o->value = value;
	o->len = len;
}

static void or_get(struct kv_txn *t, const char *at)
{
	t->elses[t->else_count++] = (struct kv_op){ .kind = KV_GET, .key = at };
}

static enum engine_result run(struct engine *e, const struct kv_txn *t, struct kv_answer *a,
			      int64_t until, struct err_text *why)
{
	memset(a, 0, sizeof *a);
	return e->kv->calls->txn(e->kv, t, &e->mem, a, until, why);
}

/* A change that is allowed to whoever has the term; *a has the term when it did not hold. */
static enum engine_result run_mine(struct engine *e, struct kv_txn *t, const struct engine_term *mine,
				   struct kv_answer *a, int64_t until, struct err_text *why)
{
	struct engine_term now;
	enum engine_result r;

	if_term(e, t, mine);
	or_get(t, e->term);
	r = run(e, t, a, until, why);
	if (r || a->held)
		return r;
	term_parse(a, &now);
	if (term_equal(&now, mine))
		return ENGINE_DONE;
	err_set(why, E_FAIL, "the term is %s's now", now.process ? now.host : "nobody");
	return ENGINE_LOST;
}

/* ---- the term ------------------------------------------------------------ */

enum engine_result engine_term(struct engine *e, struct engine_term *now, int msec,
			       struct err_text *why)
{
	struct kv_txn t = { 0 };
	struct kv_answer a;
	enum engine_result r;

	arena_reset(&e->mem);
	then(&t, KV_GET, e->term, NULL);
	r = run(e, &t, &a, time_limit(msec), why);
	if (!r)
		term_parse(&a, now);
	return r;
}

enum engine_result engine_term_take(struct engine *e, const struct engine_term *old,
				    const struct engine_term *next, struct engine_term *now,
				    int msec, struct err_text *why)
{
	struct kv_txn t = { 0 };
	const char *text;
	struct kv_answer a;
	enum engine_result r;

	arena_reset(&e->mem);
	text = term_text(e, next);
	if_term(e, &t, old);
	then_put(&t, e->term, text, strlen(text));
	or_get(&t, e->term);
	r = run(e, &t, &a, time_limit(msec), why);
	if (r)
		return r;
	*now = *next;
	if (a.held)
		return ENGINE_DONE;
	term_parse(&a, now);
	if (term_equal(now, next))      /* an earlier call did it */
		return ENGINE_DONE;
	err_set(why, E_FAIL, "the term is %s's now", now->process ? now->host : "nobody");
	return ENGINE_LOST;
}

/* ---- entries ------------------------------------------------------------- */

/* All but the last part; *rest is what that one has.  Each part has the time: a long entry would never
 * be done otherwise where disks are slow. */
static enum engine_result append_parts(struct engine *e, const struct engine_term *mine,
				       const struct engine_entry *entry, struct engine_entry *rest,
				       unsigned *parts, int msec, struct err_text *why)
{
	enum engine_result r = ENGINE_DONE;
	struct kv_answer a;

	*rest = *entry;
	for (*parts = 0; !r && rest->len > PART_BYTES; ++*parts) {
		struct kv_txn t = { 0 };

		if (*parts == PARTS_MAX) {
			err_set(why, E_FAIL, "an entry of %zu bytes is too long", entry->len);
			return ENGINE_WRONG;
		}
		then_put(&t, key_part(e, entry->number, *parts), rest->bytes, PART_BYTES);
		r = run_mine(e, &t, mine, &a, time_limit(msec), why);
		rest->bytes += PART_BYTES;
		rest->len -= PART_BYTES;
	}
	return r;
}

enum engine_result engine_append(struct engine *e, const struct engine_term *mine,
				 const struct engine_entry *entry, int msec, struct err_text *why)
{
	return engine_append_with(e, mine, entry, &(struct engine_kept){ 0 }, msec, why);
}

enum engine_result engine_append_with(struct engine *e, const struct engine_term *mine,
				      const struct engine_entry *entry, const struct engine_kept *kept,
				      int msec, struct err_text *why)
{
	struct kv_txn t = { 0 };
	struct engine_entry rest;
	struct kv_answer a;
	enum engine_result r;
	unsigned parts;
	uint8_t *value;

	arena_reset(&e->mem);
	r = append_parts(e, mine, entry, &rest, &parts, msec, why);
	if (r)
		return r;
	value = arena_alloc(&e->mem, rest.len + 1);
	value[0] = (uint8_t)parts;
	if (rest.len)
		memcpy(value + 1, rest.bytes, rest.len);
	t.ifs[t.if_count++] = (struct kv_if){ .kind = KV_THERE,
					      .key = key_log(e, entry->number - 1) };
	then_put(&t, key_log(e, entry->number), value, rest.len + 1);
	if (kept->len)
		then_put(&t, key_kept(e, entry->number), kept->bytes, kept->len);
	if (kept->forget)
		then(&t, KV_DEL, key_kept(e, 0), key_kept(e, kept->forget + 1));
	r = run_mine(e, &t, mine, &a, time_limit(msec), why);
	if (r || a.held)
		return r;
	err_set(why, E_FAIL, "entry %" PRIu64 " is not there, so %" PRIu64 " cannot follow",
		entry->number - 1, entry->number);
	return ENGINE_WRONG;
}

/* Put the parts before what the item itself has. */
static enum engine_result read_long(struct engine *e, const struct kv_item *i, bool latest,
				    struct engine_entry *out, int64_t until, struct err_text *why)
{
	struct kv_txn t = { 0 };
	struct kv_answer a;
	enum engine_result r;
	size_t len = i->len - 1;
	uint8_t *p;

	then(&t, KV_GET, key_part(e, out->number, 0), key_part(e, out->number, i->value[0]))->may_lag =
		!latest;
	r = run(e, &t, &a, until, why);
	if (r)
		return r;
	if (a.count != i->value[0]) {
		err_set(why, E_FAIL, "parts of entry %" PRIu64 " are missing", out->number);
		return ENGINE_WRONG;
	}
	for (uint32_t n = 0; n < a.count; n++)
		len += a.items[n].len;
	out->bytes = p = arena_alloc(&e->mem, len + 1);
	out->len = len;
	for (uint32_t n = 0; n < a.count; n++) {
		memcpy(p, a.items[n].value, a.items[n].len);
		p += a.items[n].len;
	}
	memcpy(p, i->value + 1, i->len - 1);
	return ENGINE_DONE;
}

/* How many to ask for next time, for an answer of a good size. */
static void read_limit_set(struct engine *e, const struct kv_answer *a)
{
	size_t bytes = 0;

	for (uint32_t i = 0; i < a->count; i++)
		bytes += a->items[i].len;
	if (bytes > READ_BYTES && e->read_limit > READ_MIN)
		e->read_limit /= 2;
	else if (bytes < READ_BYTES / 4 && a->count == e->read_limit && e->read_limit < READ_MAX)
		e->read_limit *= 2;
}

enum engine_result engine_read(struct engine *e, uint64_t from, bool latest,
			       const struct engine_entry **list, uint32_t *count, int msec,
			       struct err_text *why)
{
	int64_t until = time_limit(msec);
	struct kv_txn t = { 0 };
	struct engine_entry *out;
	struct kv_answer a;
	enum engine_result r;
	struct kv_op *get;
	uint32_t n = 0;

	arena_reset(&e->mem);
	get = then(&t, KV_GET, key_log(e, from), key_log_end(e));
	get->limit = e->read_limit;
	get->may_lag = !latest;
	r = run(e, &t, &a, until, why);
	if (r) {                        /* perhaps it was too much for the time */
		e->read_limit = READ_MIN;
		return r;
	}
	read_limit_set(e, &a);
	if (a.count && (key_number(e, &a.items[0]) != from || !a.items[0].len)) {
		err_set(why, E_FAIL, "entry %" PRIu64 " is not kept any more", from);
		return ENGINE_GONE;
	}
	out = arena_zalloc(&e->mem, (a.count + 1) * sizeof *out);
	for (; n < a.count && !r && key_number(e, &a.items[n]) == from + n; n++) {
		out[n] = (struct engine_entry){ from + n, a.items[n].value + 1, a.items[n].len - 1 };
		if (a.items[n].value[0])
			r = read_long(e, &a.items[n], latest, &out[n], until, why);
	}
	if (r)
		return r;
	*list = out;
	*count = n;
	return ENGINE_DONE;
}

enum engine_result engine_read_kept(struct engine *e, uint64_t from, const struct engine_entry **list,
			       uint32_t *count, int msec, struct err_text *why)
{
	size_t name = strlen(e->prefix) + strlen("kept/");
	struct kv_txn t = { 0 };
	struct engine_entry *out;
	struct kv_answer a;
	enum engine_result r;

	arena_reset(&e->mem);
	then(&t, KV_GET, key_kept(e, from), key(e, "kept0"));
	r = run(e, &t, &a, time_limit(msec), why);
	if (r)
		return r;
	out = arena_zalloc(&e->mem, (a.count + 1) * sizeof *out);
	for (uint32_t i = 0; i < a.count; i++)
		out[i] = (struct engine_entry){ strtoull(a.items[i].key + name, NULL, 16),
						a.items[i].value, a.items[i].len };
	*list = out;
	*count = a.count;
	return ENGINE_DONE;
}

/* First and last number that are there, 0 when there is none. */
static enum engine_result log_ends(struct engine *e, uint64_t *first, uint64_t *last, int64_t until,
				   struct err_text *why)
{
	struct kv_txn t = { 0 };
	struct kv_answer a;
	enum engine_result r;

	for (int i = 0; i < 2; i++) {
		struct kv_op *get = then(&t, KV_GET, key_log(e, i ? e->last_seen : 0), key_log_end(e));

		get->limit = 1;
		get->keys_only = true;
		get->backwards = i == 1;
	}
	r = run(e, &t, &a, until, why);
	if (r)
		return r;
	if (a.count == 1 && e->last_seen) {     /* a new log, which is shorter */
		e->last_seen = 0;
		return log_ends(e, first, last, until, why);
	}
	*first = a.count == 2 ? key_number(e, &a.items[0]) : 0;
	*last = e->last_seen = a.count == 2 ? key_number(e, &a.items[1]) : 0;
	return ENGINE_DONE;
}

enum engine_result engine_make_room(struct engine *e, const struct engine_term *mine, uint64_t upto,
				    uint64_t forget, int msec, struct err_text *why)
{
	int64_t until = time_limit(msec);
	struct kv_txn t = { 0 };
	struct kv_answer a;
	uint64_t first, last;
	enum engine_result r;

	arena_reset(&e->mem);
	r = log_ends(e, &first, &last, until, why);
	if (r)
		return r;
	if (upto >= last)
		upto = last ? last - 1 : 0;
	if (last) {                     /* the next entry needs the last one */
		then(&t, KV_DEL, key_log(e, 0), key_log(e, upto + 1));
		then(&t, KV_DEL, key_part(e, 0, 0), key_part(e, upto + 1, 0));
	}
	if (forget)
		then(&t, KV_DEL, key_kept(e, 0), key_kept(e, forget + 1));
	r = run_mine(e, &t, mine, &a, until, why);
	return r ? r : e->kv->calls->compact(e->kv, a.revision, until, why);
}

enum engine_result engine_trim(struct engine *e, const struct engine_term *mine, uint64_t upto,
			       int msec, struct err_text *why)
{
	return engine_make_room(e, mine, upto, 0, msec, why);
}

/* ---- the origin ----------------------------------------------------------- */

enum engine_result engine_origin(struct engine *e, struct engine_origin *o, int msec,
				 struct err_text *why)
{
	struct kv_txn t = { 0 };
	struct kv_answer a;
	enum engine_result r;
	char text[80] = "";

	arena_reset(&e->mem);
	then(&t, KV_GET, key(e, "origin"), NULL);
	r = run(e, &t, &a, time_limit(msec), why);
	if (r)
		return r;
	memset(o, 0, sizeof *o);
	if (a.count && a.items[0].len < sizeof text)
		memcpy(text, a.items[0].value, a.items[0].len);
	if (a.count && sscanf(text, "%32s %" SCNu64, o->id, &o->after) != 2) {
		err_set(why, E_FAIL, "the origin in the engine is not one of a slurmctld");
		return ENGINE_WRONG;
	}
	return ENGINE_DONE;
}

/* Instead of what there is; o->id "": nothing. */
static void then_found(struct engine *e, struct kv_txn *t, const struct engine_origin *o)
{
	char *text = arena_printf(&e->mem, "%s %" PRIu64, o->id, o->after);

	if (o->after)
		then(t, KV_DEL, key_log(e, 0), key_log(e, o->after));
	then(t, KV_DEL, key_log(e, o->after + 1), key_log_end(e));
	then(t, KV_DEL, key(e, "part/"), key(e, "part0"));
	then(t, KV_DEL, key(e, "member/"), key(e, "member0"));
	if (o->id[0]) {
		then_put(t, key_log(e, o->after), "", 0);
		then_put(t, key(e, "origin"), text, strlen(text));
	} else {
		then(t, KV_DEL, key_log(e, o->after), NULL);
		then(t, KV_DEL, key(e, "origin"), NULL);
	}
}

/* What a leader before kept is of no use to a new history. */
static enum engine_result found(struct engine *e, const struct engine_term *now,
				const struct engine_origin *o, int64_t until, struct err_text *why)
{
	const struct engine_term none = { .count = now->count + 1 };
	struct kv_txn t = { 0 };
	struct kv_answer a;
	char *text = term_text(e, &none);

	then_found(e, &t, o);
	then(&t, KV_DEL, key(e, "kept/"), key(e, "kept0"));
	then_put(&t, e->term, text, strlen(text));
	return run_mine(e, &t, now, &a, until, why);
}

enum engine_result engine_found(struct engine *e, const struct engine_origin *o, int msec,
				struct err_text *why)
{
	struct engine_term now;
	enum engine_result r = engine_term(e, &now, msec, why);

	if (r)
		return r;
	r = found(e, &now, o, time_limit(msec), why);
	if (r != ENGINE_FULL)
		return r;
	r = engine_term(e, &now, msec, why);
	if (!r)
		r = engine_make_room(e, &now, UINT64_MAX - 1, UINT64_MAX - 1, msec, why);
	return r ? r : found(e, &now, o, time_limit(msec), why);
}

enum engine_result engine_found_beside(struct engine *e, const struct engine_term *mine,
				       const struct engine_origin *o, int msec, struct err_text *why)
{
	struct kv_txn t = { 0 };
	struct kv_answer a;

	arena_reset(&e->mem);
	then_found(e, &t, o);
	return run_mine(e, &t, mine, &a, time_limit(msec), why);
}

/* ---- members -------------------------------------------------------------- */

enum engine_result engine_member_put(struct engine *e, const char *host, const char *text, int msec,
				     struct err_text *why)
{
	struct kv_txn t = { 0 };
	struct err_text no;
	struct kv_answer a;
	enum engine_result r;
	char *at;

	arena_reset(&e->mem);
	at = arena_printf(&e->mem, "%smember/%s", e->prefix, host);
	if (text)
		then_put(&t, at, text, strlen(text));
	else
		then(&t, KV_DEL, at, NULL);
	r = run(e, &t, &a, time_limit(msec), why);
	if (r == ENGINE_FULL)   /* what the leader deleted still fills the file of the member here */
		(void)e->kv->calls->compact(e->kv, 0, time_limit(CLEAN_MSEC), &no);
	return r;
}

enum engine_result engine_members(struct engine *e, const struct engine_member **list,
				  uint32_t *count, int msec, struct err_text *why)
{
	struct engine_member *out;
	struct kv_txn t = { 0 };
	struct kv_answer a;
	enum engine_result r;

	arena_reset(&e->mem);
	then(&t, KV_GET, key(e, "member/"), key(e, "member0"));
	r = run(e, &t, &a, time_limit(msec), why);
	if (r)
		return r;
	out = arena_zalloc(&e->mem, (a.count + 1) * sizeof *out);
	for (uint32_t i = 0; i < a.count; i++) {
		snprintf(out[i].host, sizeof out[i].host, "%.255s",
			 a.items[i].key + strlen(e->prefix) + strlen("member/"));
		out[i].text = arena_strndup(&e->mem, (const char *)a.items[i].value, a.items[i].len);
	}
	*list = out;
	*count = a.count;
	return ENGINE_DONE;
}

enum engine_result engine_doubt(struct engine *e, const char *word, int msec, struct err_text *why)
{
	struct kv_txn t = { 0 };
	struct kv_answer a;

	arena_reset(&e->mem);
	then_put(&t, key(e, "doubt"), word, strlen(word));
	return run(e, &t, &a, time_limit(msec), why);
}

enum engine_result engine_doubts(struct engine *e, char heard[300], int msec, struct err_text *why)
{
	struct kv_txn t = { 0 };
	struct kv_answer a;
	enum engine_result r;

	arena_reset(&e->mem);
	then(&t, KV_GET, key(e, "doubt"), NULL)->may_lag = true;
	r = run(e, &t, &a, time_limit(msec), why);
	if (!r)
		snprintf(heard, 300, "%.*s", a.count ? (int)a.items[0].len : 0,
			 a.count ? (const char *)a.items[0].value : "");
	return r;
}

enum engine_result engine_serve(struct engine *e, uint64_t count, int msec, struct err_text *why)
{
	struct kv_txn t = { 0 };
	struct kv_answer a;
	char *text;

	arena_reset(&e->mem);
	text = arena_printf(&e->mem, "%" PRIu64, count);
	then_put(&t, key(e, "serves"), text, strlen(text));
	return run(e, &t, &a, time_limit(msec), why);
}

enum engine_result engine_serves(struct engine *e, uint64_t *count, int msec, struct err_text *why)
{
	struct kv_txn t = { 0 };
	struct kv_answer a;
	enum engine_result r;

	arena_reset(&e->mem);
	then(&t, KV_GET, key(e, "serves"), NULL);
	r = run(e, &t, &a, time_limit(msec), why);
	if (!r)
		*count = a.count ? strtoull(arena_strndup(&e->mem, (const char *)a.items[0].value,
							  a.items[0].len), NULL, 10) : 0;
	return r;
}

/* ---- the rest ------------------------------------------------------------- */

enum engine_result engine_status(struct engine *e, struct engine_status *s, int msec,
				 struct err_text *why)
{
	int64_t until = time_limit(msec);
	struct engine_status now = { 0 };
	enum engine_result r;

	arena_reset(&e->mem);
	r = log_ends(e, &now.first, &now.last, until, why);
	if (!r)
		r = e->kv->calls->status(e->kv, &now, until, why);
	if (!r)
		*s = now;
	return r;
}

enum engine_result engine_step_aside(struct engine *e, char *const *hosts, uint32_t host_count, int msec,
				     struct err_text *why)
{
	return e->kv->calls->step_aside(e->kv, hosts, host_count, time_limit(msec), why);
}

struct engine *engine_new(struct kv *kv, const char *cluster)
{
	struct engine *e = mem_zalloc(sizeof *e);

	e->kv = kv;
	e->prefix = mem_printf("sluice/%s/", cluster);
	e->term = mem_printf("%sterm", e->prefix);
	e->read_limit = 32;
	return e;
}

void engine_close(struct engine *e)
{
	if (!e)
		return;
	e->kv->calls->close(e->kv);
	arena_fini(&e->mem);
	free(e->prefix);
	free(e->term);
	free(e);
}

void engine_beside(struct engine *e, const char *name)
{
	char *prefix = mem_printf("%s%s/", e->prefix, name);

	free(e->prefix);
	e->prefix = prefix;
}
