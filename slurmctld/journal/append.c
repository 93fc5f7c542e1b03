/* SPDX-License-Identifier: Apache-2.0
 *
 * See append.h. */
#include "slurmctld/journal/append.h"

#include <stdlib.h>

#include "daemon/clock.h"
#include "slurmctld/copy/room.h"
#include "slurmctld/copy/upkeep.h"
#include "slurmctld/journal/answers.h"
#include "wire/base/log.h"

#define ENGINE_MSEC 1000
#define KEPT_BYTES ((size_t)32 << 20)   /* of answers in ROOM_KEPT_SEC: the engine has 2 GB for all */
#define EARLIER_SEC 60                  /* ... those of earlier leaders here, after somebody asked */

struct append {
	struct replicate *r;
	struct store *st;
	struct engine *engine;
	struct upkeep *upkeep;
	struct entry_ops ops;           /* gathered */
	struct wire_out bytes;          /* the entry; empty: not yet packed */
	struct arena mem;
	struct answers answers;         /* that go with it */
	struct wire_out kept;           /* ... packed */
	uint64_t forget;                /* see engine_kept */
	uint64_t young;                 /* the newest entry that there was at ... */
	int64_t young_at;               /* ... this time, monotonic */
	size_t young_bytes;             /* of answers that were kept since */
	struct room room;
	struct answers earlier;         /* kept by earlier leaders, from this entry on */
	uint64_t earlier_from;          /* 0: not read */
	int64_t earlier_at;             /* monotonic */
};

enum err append_new(struct replicate *r, struct store *st, struct append **out, struct err_text *why)
{
	struct append *a = mem_zalloc(sizeof *a);
	enum err e = copy_mark(st) ? engine_open(r->socket, r->cluster, &a->engine, why) :
		     err_set(why, E_FAIL, "the state here follows no log: 'slurmctld --found' begins one");

	if (e) {
		free(a);
		return e;
	}
	a->r = r;
	a->st = st;
	a->upkeep = upkeep_new(r);
	atomic_store(&r->last, copy_mark(st)->applied);
	*out = a;
	return E_OK;
}

static void entry_begin(struct append *a)
{
	a->ops.count = 0;
	arena_reset(&a->ops.mem);
	a->bytes.len = 0;
	answers_reset(&a->answers);
	a->kept.len = 0;
	a->forget = 0;
}

void append_free(struct append *a)
{
	if (!a)
		return;
	upkeep_free(a->upkeep);
	engine_close(a->engine);
	entry_ops_fini(&a->ops);
	wire_out_fini(&a->bytes);
	wire_out_fini(&a->kept);
	answers_fini(&a->answers);
	answers_fini(&a->earlier);
	arena_fini(&a->mem);
	free(a);
}

void append_effect(struct append *a, const struct effect *e)
{
	store_gather(a->st, e, &a->ops);
}

void append_answer(struct append *a, const struct commit *o)
{
	answers_add(&a->answers, o, a->young_bytes < KEPT_BYTES ? KEPT_BYTES - a->young_bytes : 0);
}

/* What is so old that nobody asks any more: answers are kept for one to two times ROOM_KEPT_SEC.  A new
 * leader counts from its beginning. */
static uint64_t to_forget(struct append *a, uint64_t number)
{
	int64_t now = clock_mono_usec();
	uint64_t oldest = a->young;

	if (a->young_at && now - a->young_at < ROOM_KEPT_SEC * INT64_C(1000000))
		return 0;
	if (a->young_bytes >= KEPT_BYTES)
		log_info("there were more answers than are kept for the next leader: some requests would "
			 "not have had one");
	a->young = number - 1;
	a->young_at = now;
	a->young_bytes = 0;
	return oldest;
}

enum engine_result append_try(struct append *a, struct err_text *why)
{
	struct engine_entry e = { .number = copy_mark(a->st)->applied + 1 };
	struct engine_kept kept;
	int64_t sent = fence_now();
	enum engine_result r;

	if (!a->bytes.len) {
		struct log_entry next = copy_next(a->st, &a->ops, clock_wall_usec());

		entry_pack(&next, &a->bytes);
		if (a->answers.count)
			answers_pack(&a->answers, &a->kept);
		a->forget = to_forget(a, e.number);
		a->young_bytes += a->answers.bytes;
	}
	kept = (struct engine_kept){ a->kept.base, a->kept.len, a->forget };
	e.bytes = a->bytes.base;
	e.len = a->bytes.len;
	r = engine_append_with(a->engine, &a->r->term, &e, &kept, ENGINE_MSEC, why);
	fence_silent(&a->r->fence, r == ENGINE_SILENT || r == ENGINE_LOST);     /* other threads must see a lost lead, too */
	if (r == ENGINE_DONE) {
		fence_entry(&a->r->fence, sent);
		atomic_store(&a->r->last, e.number);
	}
	if (r == ENGINE_FULL)
		room_make(&a->room, a->engine, &a->r->term, a->r->host);
	return r;
}

enum copy_result append_apply(struct append *a, struct err_text *why)
{
	enum copy_result r = copy_apply(a->st, a->bytes.base, a->bytes.len, &a->mem, why);

	arena_reset(&a->mem);
	if (r == COPY_DONE)
		entry_begin(a);
	return r;
}

/* Nobody adds to them: what leaders before this one kept is complete. */
static bool earlier_read(struct append *a, uint64_t from, struct err_text *why)
{
	const struct engine_entry *list;
	uint32_t count;

	if (engine_read_kept(a->engine, from, &list, &count, ENGINE_MSEC, why))
		return false;
	answers_reset(&a->earlier);
	for (uint32_t i = 0; i < count; i++)
		answers_read(&a->earlier, list[i].bytes, list[i].len);
	a->earlier_from = from;
	return true;
}

bool append_answered(struct append *a, uint64_t id, uint64_t after, const struct kept_answer **k,
		     struct err_text *why)
{
	if ((!a->earlier_from || after + 1 < a->earlier_from) && !earlier_read(a, after + 1, why))
		return false;
	a->earlier_at = clock_mono_usec();
	*k = answers_find(&a->earlier, id);
	return true;
}

int64_t append_upkeep_at(const struct append *a)
{
	return upkeep_at(a->upkeep);
}

void append_upkeep(struct append *a)
{
	if (a->earlier_from && clock_mono_usec() - a->earlier_at > EARLIER_SEC * INT64_C(1000000)) {
		answers_fini(&a->earlier);
		a->earlier_from = 0;
	}
	upkeep_turn(a->upkeep, a->st, a->engine, &a->r->term);
}

unsigned append_layout(struct append *a)
{
	const struct entry_op op = { .kind = ENTRY_LAYOUT, .key = upkeep_layout(a->upkeep) };

	if (op.key <= copy_layout(a->st))
		return 0;
	store_gather_op(&op, &a->ops);
	return (unsigned)op.key;
}
