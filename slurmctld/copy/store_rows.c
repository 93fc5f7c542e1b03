/* SPDX-License-Identifier: Apache-2.0
 *
 * Rows read back, and rewritten in other layouts. */
#include "slurmctld/copy/store_i.h"

#include <stdio.h>
#include <stdlib.h>

#include "wire/base/log.h"
#include "wire/proto/state.h"

/* ---- rows of other layouts --------------------------------------------- */

/* Rewrite the row at s, which holds its id and image.  No cursor stays open
 * over a table that is written. */
static enum err convert_row(struct store *st, int t, enum wire_version to_layout, sqlite3_stmt *s,
			    bool ignore, struct wire_out *buf, struct err_text *why)
{
	int64_t id = sqlite3_column_int64(s, 0);
	sqlite3_stmt *to = st->st[ST_PUT + t];
	enum err e;

	buf->len = 0;
	e = core_row_convert((enum journal_table)t, (uint64_t)id, st->layout, to_layout,
			     sqlite3_column_blob(s, 1), (size_t)sqlite3_column_bytes(s, 1), buf,
			     why);
	sqlite3_reset(s);
	if (e && ignore) {
		log_error("%s; left out (-i)", why->text);
		sqlite3_bind_int64(st->st[ST_DEL + t], 1, id);
		return store_run(st, (enum statement)(ST_DEL + t), why);
	}
	if (e)
		return err_set(why, e, "%s: %.300s (slurmctld -i starts without it)", st->path,
			       strdupa(why->text));
	sqlite3_bind_int64(to, 1, id);
	sqlite3_bind_blob64(to, 2, buf->base, buf->len, SQLITE_STATIC);
	return store_run(st, (enum statement)(ST_PUT + t), why);
}

static enum err convert_table(struct store *st, int t, enum wire_version to, bool ignore,
			      uint32_t *rows, struct err_text *why)
{
	struct wire_out buf = { 0 };
	int64_t from = INT64_MIN;
	enum err e = E_OK;
	sqlite3_stmt *s;
	char sql[96];
	int rc;

	snprintf(sql, sizeof sql, "SELECT id, image FROM %s WHERE id >= ?1 ORDER BY id LIMIT 1",
		 store_table[t]);
	rc = sqlite3_prepare_v2(st->db, sql, -1, &s, NULL);
	while (!rc && !e) {
		sqlite3_bind_int64(s, 1, from);
		rc = sqlite3_step(s);
		if (rc != SQLITE_ROW)
			break;
		from = sqlite3_column_int64(s, 0);
		e = convert_row(st, t, to, s, ignore, &buf, why);
		++*rows;
		rc = SQLITE_OK;
		if (from++ == INT64_MAX)
			break;
	}
	sqlite3_finalize(s);
	wire_out_fini(&buf);
	return e || rc == SQLITE_OK || rc == SQLITE_DONE ? e : store_fail(st, rc, why);
}

bool store_has(const struct store *st, enum journal_table t)
{
	return core_row_known(t, st->layout);
}

struct images {
	struct arena mem;
	struct core_image *v;
	uint32_t count, room;
};

/* Adds the rows of a table with keys from..to to l. */
static enum err images_read(struct store *st, enum journal_table t, uint64_t from, uint64_t to, struct images *l,
			    struct err_text *why)
{
	sqlite3_stmt *s;
	char sql[96];
	int rc;

	snprintf(sql, sizeof sql, "SELECT id, image FROM %s WHERE id BETWEEN ?1 AND ?2 ORDER BY id", store_table[t]);
	rc = sqlite3_prepare_v2(st->db, sql, -1, &s, NULL);
	if (rc)
		return store_fail(st, rc, why);
	sqlite3_bind_int64(s, 1, (int64_t)from);
	sqlite3_bind_int64(s, 2, (int64_t)to);
	while ((rc = sqlite3_step(s)) == SQLITE_ROW) {
		const void *bytes = sqlite3_column_blob(s, 1);
		size_t len = (size_t)sqlite3_column_bytes(s, 1);

		if (l->count == l->room) {
			l->room = 2 * l->room + 1;
			l->v = mem_realloc(l->v, l->room * sizeof *l->v);
		}
		l->v[l->count++] = (struct core_image){ (uint64_t)sqlite3_column_int64(s, 0),
			memcpy(arena_alloc(&l->mem, len + 1), bytes ? bytes : "", len), len, st->layout };
	}
	sqlite3_finalize(s);
	return rc == SQLITE_DONE ? E_OK : store_fail(st, rc, why);
}

static void images_fini(struct images *l)
{
	free(l->v);
	arena_fini(&l->mem);
}

/* The job that a row of TAB_PROGRESS or TAB_STEP belongs to. */
static uint64_t job_of(enum journal_table t, const struct core_image *row)
{
	return t == TAB_STEP ? row->key / step_row_key(1, 0) : row->key;
}

enum err store_merge(struct store *st, enum journal_table t, const struct core_image *row, uint32_t count,
		     struct wire_out *out, struct err_text *why)
{
	struct images job = { 0 };
	enum err e = images_read(st, TAB_JOB, job_of(t, row), job_of(t, row), &job, why);

	if (!e && job.count)
		e = t == TAB_STEP ? core_steps_merge(job.v, row, count, out, why) : core_row_merge(job.v, row, out, why);
	images_fini(&job);
	return e;
}

/* For a layout that has no such table: its rows go into those of their jobs. */
static enum err merge_all(struct store *st, enum journal_table t, struct err_text *why)
{
	struct wire_out out = { 0 };
	struct images l = { 0 };
	enum err e = images_read(st, t, 0, INT64_MAX, &l, why);

	for (uint32_t from = 0, to = 0; from < l.count && !e; from = to) {
		uint64_t job = job_of(t, &l.v[from]);

		while (to < l.count && job_of(t, &l.v[to]) == job)
			to++;
		out.len = 0;
		e = store_merge(st, t, &l.v[from], to - from, &out, why);
		if (!e && out.len)
			e = store_op(st, &(struct entry_op){ .kind = ENTRY_PUT, .table = TAB_JOB, .key = job,
							     .bytes = { out.base, (uint32_t)out.len } }, why);
	}
	images_fini(&l);
	wire_out_fini(&out);
	return e ? e : store_empty(st, t, why);
}

static enum err rewrite(struct store *st, enum wire_version to, bool ignore, struct err_text *why)
{
	enum err e = E_OK;
	uint32_t rows = 0;

	for (enum journal_table t = 0; t < TAB_COUNT && !e; t++)
		if (!core_row_known(t, to))
			e = merge_all(st, t, why);
	for (int t = 0; t < TAB_COUNT && !e; t++)
		e = convert_table(st, t, to, ignore, &rows, why);
	if (!e)
		e = store_set_layout(st, to, why);
	if (e)
		return e;
	log_info("%s: %u rows rewritten from layout %u to %u", st->path, rows,
		 state_layout_number(st->layout), state_layout_number(to));
	st->layout = to;
	return E_OK;
}

/* All or nothing: whoever reads the file meets one layout. */
static enum err convert(struct store *st, enum wire_version to, bool ignore, struct err_text *why)
{
	enum err e = store_begin(st, why);

	if (!e)
		e = rewrite(st, to, ignore, why);
	if (!e)
		e = store_commit(st, why);
	if (e)
		store_rollback(st);
	else
		store_tidy(st);
	return e;
}

static enum err layout_find(unsigned number, enum wire_version *v, struct err_text *why)
{
	const unsigned oldest = state_layout_number(STATE_LAYOUT_OLDEST),
		       newest = state_layout_number(STATE_LAYOUT_NEWEST);

	if (number < oldest || number > newest)
		return err_set(why, E_FAIL, "there are layouts %u to %u", oldest, newest);
	*v = (enum wire_version)(STATE_LAYOUT_OLDEST + (number - oldest));
	return E_OK;
}

enum err store_layout(struct store *st, unsigned number, struct err_text *why)
{
	enum wire_version to = STATE_LAYOUT_NEWEST;
	enum err e = layout_find(number, &to, why);

	return e ? e : convert(st, to, false, why);
}

enum err store_rewrite(struct store *st, unsigned number, struct err_text *why)
{
	enum wire_version to = STATE_LAYOUT_NEWEST;
	enum err e = layout_find(number, &to, why);

	/* who loaded the state left out what cannot be read */
	return e || to == st->layout ? e : rewrite(st, to, true, why);
}

/* ---- filling an empty one ----------------------------------------------- */

bool store_is_unused(struct store *st)
{
	static const enum journal_table all[] = {
		TAB_JOB, TAB_RESV, TAB_TRIGGER, TAB_CRONTAB, TAB_RECORD
	};
	char sql[64];

	for (size_t i = 0; i < sizeof all / sizeof *all; i++) {
		snprintf(sql, sizeof sql, "SELECT count(*) FROM %s", store_table[all[i]]);
		if (store_number(st, sql))
			return false;
	}
	return true;
}

enum err store_clear(struct store *st, struct err_text *why)
{
	enum err e = store_sql(st, "DELETE FROM script; DELETE FROM blob", why);

	for (int t = 0; t < TAB_COUNT && !e; t++)
		e = store_empty(st, t, why);
	return e;
}

/* ---- loading ----------------------------------------------------------- */

static enum err load_row(const struct store *st, struct core *core, enum journal_table t, uint64_t key,
			 const uint8_t *image, size_t len, struct err_text *why)
{
	struct wire_out out = { 0 };
	enum err e;

	if (st->layout == STATE_LAYOUT_NEWEST)
		return core_load(core, t, key, image, len, why);
	e = core_row_convert(t, key, st->layout, STATE_LAYOUT_NEWEST, image, len, &out, why);
	if (!e)
		e = core_load(core, t, key, out.base, out.len, why);
	wire_out_fini(&out);
	return e;
}

/* A copy stays in the layout that all controllers read. */
enum err store_load(struct store *st, struct core *core, bool ignore, struct err_text *why)
{
	/* What others refer to comes first. */
	enum journal_table order[TAB_COUNT] = { TAB_META, TAB_PART, TAB_NODE };
	enum err e = st->follows || st->layout == STATE_LAYOUT_NEWEST ? E_OK :
		     convert(st, STATE_LAYOUT_NEWEST, ignore, why);

	for (int i = 3; i < TAB_COUNT - 1; i++)
		order[i] = (enum journal_table)(TAB_PART + 1 + i - 3);
	order[TAB_COUNT - 1] = TAB_JOB;
	for (int i = 0; i < TAB_COUNT && !e; i++) {
		sqlite3_stmt *s;
		char sql[96];
		int rc;

		snprintf(sql, sizeof sql, "SELECT id, image FROM %s ORDER BY id",
			 store_table[order[i]]);
		rc = sqlite3_prepare_v2(st->db, sql, -1, &s, NULL);
		if (rc)
			return store_fail(st, rc, why);
		while (!e && (rc = sqlite3_step(s)) == SQLITE_ROW) {
			e = load_row(st, core, order[i], (uint64_t)sqlite3_column_int64(s, 0),
				     sqlite3_column_blob(s, 1), (size_t)sqlite3_column_bytes(s, 1), why);
			if (e && ignore) {
				log_error("%s; left out (-i)", why->text);
				e = E_OK;
			} else if (e) {
				err_set(why, e, "%s: %.300s (slurmctld -i starts without it)",
					st->path, strdupa(why->text));
			}
		}
		sqlite3_finalize(s);
		if (!e && rc != SQLITE_DONE)
			e = store_fail(st, rc, why);
	}
	sqlite3_db_release_memory(st->db);
	return e;
}

/* Damaged rows are passed over: store_load() speaks of them. */
enum err store_nodes(struct store *st, store_node_fn *each, void *arg, struct err_text *why)
{
	struct arena mem = { 0 };
	sqlite3_stmt *s;
	char sql[64];
	int rc;

	snprintf(sql, sizeof sql, "SELECT image FROM %s ORDER BY id", store_table[TAB_NODE]);
	rc = sqlite3_prepare_v2(st->db, sql, -1, &s, NULL);
	if (rc)
		return store_fail(st, rc, why);
	while ((rc = sqlite3_step(s)) == SQLITE_ROW) {
		const uint8_t *image = sqlite3_column_blob(s, 0);
		struct wire_in in = { .p = image, .end = image + sqlite3_column_bytes(s, 0), .mem = &mem };
		struct node_state_row r;

		wire_unpack(&in, &node_state_row_desc, &r, st->layout);
		if (!in.failed && r.name)
			each(arg, r.name, r.made);
		arena_reset(&mem);
	}
	sqlite3_finalize(s);
	arena_fini(&mem);
	return rc == SQLITE_DONE ? E_OK : store_fail(st, rc, why);
}

/* ---- reading records --------------------------------------------------- */

uint32_t store_records(struct store *st, uint64_t first, uint32_t max,
		       struct journal_record *list)
{
	uint32_t n = 0;
	sqlite3_stmt *s;

	if (sqlite3_prepare_v2(st->db, "SELECT id, image FROM record WHERE id >= ?1 "
			       "ORDER BY id LIMIT ?2", -1, &s, NULL)) {
		log_error("%s: %s", st->path, sqlite3_errmsg(st->db));
		return 0;
	}
	sqlite3_bind_int64(s, 1, (int64_t)first);
	sqlite3_bind_int64(s, 2, max);
	for (; n < max && sqlite3_step(s) == SQLITE_ROW; n++) {
		list[n].number = (uint64_t)sqlite3_column_int64(s, 0);
		list[n].len = (size_t)sqlite3_column_bytes(s, 1);
		list[n].bytes = mem_alloc(list[n].len + 1);
		if (list[n].len)
			memcpy(list[n].bytes, sqlite3_column_blob(s, 1), list[n].len);
	}
	sqlite3_finalize(s);
	return n;
}

