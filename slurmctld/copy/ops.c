/* SPDX-License-Identifier: Apache-2.0
 *
 * Operations on the file, and which of them an effect of the core means.  Scripts and
 * environments are kept once however many jobs have the same: a cache of the last hashes finds
 * them, and what no job refers to any more is swept from time to time. */
#include "slurmctld/copy/store_i.h"

#include <stdlib.h>

#include "auth/auth.h"
#include "wire/base/log.h"

#define LAST_MAX 32768

/* Who gets the operations of an effect. */
struct taker {
	enum err (*take)(void *arg, const struct entry_op *op, struct err_text *why);
	void *arg;
};

void blobs_forget(struct store *st)
{
	memset(st->recent, 0, sizeof st->recent);
	st->last_script.id = st->last_env.id = 0;
}

/* The number of these bytes, which are written if they are not among the recent ones. */
static enum err blob_hashed(struct store *st, const struct taker *t, const void *p, size_t n,
			    uint64_t *id, struct err_text *why)
{
	struct entry_op op = { .kind = ENTRY_BLOB, .bytes = { p, (uint32_t)n } };
	uint8_t hash[32];
	struct recent *r;
	enum err e;

	auth_k12(p, n, NULL, 0, hash);
	r = &st->recent[hash[0] & (RECENT - 1)];
	if (r->id && memcmp(r->hash, hash, sizeof hash) == 0) {
		*id = r->id;
		return E_OK;
	}
	op.key = ++st->last_blob;
	e = t->take(t->arg, &op, why);
	if (e)
		return e;
	memcpy(r->hash, hash, sizeof hash);
	r->id = *id = op.key;
	return E_OK;
}

static enum err blob_id(struct store *st, const struct taker *t, struct last_blob *last,
			const void *p, size_t n, uint64_t *id, struct err_text *why)
{
	enum err e;

	if (last->id && last->len == n && memcmp(last->bytes, p, n) == 0) {
		*id = last->id;
		return E_OK;
	}
	e = blob_hashed(st, t, p, n, id, why);
	if (e || n > LAST_MAX)
		return e;
	last->bytes = mem_realloc(last->bytes, n + 1);
	memcpy(last->bytes, p, n);
	last->len = n;
	last->id = *id;
	return E_OK;
}

static enum err script_put(struct store *st, const struct taker *t, const struct effect *e,
			   struct err_text *why)
{
	struct entry_op op = { .kind = ENTRY_SCRIPT_PUT, .key = e->script_id };
	const char *script = e->script ? e->script : "";
	enum err rc;

	st->env.len = 0;
	for (uint32_t i = 0; i < e->env_count; i++)
		strbuf_addn(&st->env, e->env[i], strlen(e->env[i]) + 1);
	rc = blob_id(st, t, &st->last_script, script, strlen(script), &op.script, why);
	if (!rc)
		rc = blob_id(st, t, &st->last_env, st->env.s ? st->env.s : "", st->env.len,
			     &op.env, why);
	return rc ? rc : t->take(t->arg, &op, why);
}

static enum err effect_ops(struct store *st, const struct effect *e, const struct taker *t,
			   struct err_text *why)
{
	struct entry_op op = { .key = e->key };

	switch (e->kind) {
	case EFF_PUT:
		op.bytes = (struct wire_mem){ e->image, (uint32_t)e->image_len };
		[[fallthrough]];
	case EFF_DEL:
		op.kind = e->kind == EFF_PUT ? ENTRY_PUT : ENTRY_DEL;
		op.table = (uint8_t)e->table;
		return t->take(t->arg, &op, why);
	case EFF_SCRIPT_PUT:
		return script_put(st, t, e, why);
	case EFF_SCRIPT_DEL:
		op.kind = ENTRY_SCRIPT_DEL;
		op.key = e->script_id;
		st->script_dels++;
		return t->take(t->arg, &op, why);
	default:
		return E_OK;
	}
}

/* ---- done at once -------------------------------------------------------- */

static enum err op_run(struct store *st, const struct entry_op *op, enum statement which,
		       struct err_text *why)
{
	sqlite3_stmt *s = st->st[which];

	sqlite3_bind_int64(s, 1, (int64_t)op->key);
	if (op->kind == ENTRY_PUT || op->kind == ENTRY_BLOB)
		sqlite3_bind_blob64(s, 2, op->bytes.p ? (const void *)op->bytes.p : "",
				    op->bytes.len, SQLITE_STATIC);
	if (op->kind == ENTRY_SCRIPT_PUT) {
		sqlite3_bind_int64(s, 2, (int64_t)op->script);
		sqlite3_bind_int64(s, 3, (int64_t)op->env);
	}
	return store_run(st, which, why);
}

enum err store_op(struct store *st, const struct entry_op *op, struct err_text *why)
{
	switch (op->kind) {
	case ENTRY_PUT:
	case ENTRY_DEL:
		if (op->table >= TAB_COUNT)
			return err_set(why, E_FAIL, "there is no table %u", op->table);
		return op_run(st, op, (enum statement)((op->kind == ENTRY_PUT ? ST_PUT : ST_DEL) +
						       op->table), why);
	case ENTRY_BLOB:
		return op_run(st, op, ST_BLOB_PUT, why);
	case ENTRY_SCRIPT_PUT:
		return op_run(st, op, ST_SCRIPT_PUT, why);
	case ENTRY_SCRIPT_DEL:
		return op_run(st, op, ST_SCRIPT_DEL, why);
	case ENTRY_SWEEP:
		return store_run(st, ST_SWEEP, why);
	case ENTRY_LAYOUT:
		return store_rewrite(st, (unsigned)op->key, why);
	default:
		return err_set(why, E_FAIL, "there is no operation %u", op->kind);
	}
}

static enum err take_now(void *arg, const struct entry_op *op, struct err_text *why)
{
	return store_op(arg, op, why);
}

enum err store_effect(struct store *st, const struct effect *e, struct err_text *why)
{
	const struct taker now = { take_now, st };

	return effect_ops(st, e, &now, why);
}

/* ---- kept for an entry ---------------------------------------------------- */

static enum err take_later(void *arg, const struct entry_op *op, struct err_text *why)
{
	struct entry_ops *l = arg;
	struct entry_op *to;

	(void)why;
	if (l->count == l->room) {
		l->room = l->room ? 2 * l->room : 64;
		l->v = mem_realloc(l->v, l->room * sizeof *l->v);
	}
	to = &l->v[l->count++];
	*to = *op;
	if (op->kind == ENTRY_BLOB)     /* an environment is put together for this moment */
		to->bytes.p = memcpy(arena_alloc(&l->mem, op->bytes.len + 1), op->bytes.p,
				     op->bytes.len);
	return E_OK;
}

void store_gather_op(const struct entry_op *op, struct entry_ops *l)
{
	(void)take_later(l, op, NULL);
}

/* The core makes rows of the newest layout; some controllers read only the file's.  False: it has
 * none like that, and nothing is lost. */
static bool as_older(struct store *st, struct effect *e, struct arena *mem)
{
	const struct core_image row = { e->key, e->image, e->image_len, STATE_LAYOUT_NEWEST };
	bool known = store_has(st, e->table);
	struct err_text why = { "" };
	struct wire_out out = { 0 };
	enum err rc;

	if (e->kind != EFF_PUT)
		return known || e->kind != EFF_DEL;
	if (!known && e->table == TAB_STEP)
		log_fatal("a step's row was made for a layout without any");
	rc = known ? core_row_convert(e->table, e->key, row.layout, st->layout, row.p, row.len, &out,
				      &why) : store_merge(st, e->table, &row, 1, &out, &why);
	if (rc)
		log_fatal("a row that was just made: %s", why.text);
	if (!known)
		e->table = TAB_JOB;
	e->image = memcpy(arena_alloc(mem, out.len + 1), out.base, out.len);
	e->image_len = out.len;
	wire_out_fini(&out);
	return known || e->image_len;
}

void store_gather(struct store *st, const struct effect *e, struct entry_ops *l)
{
	const struct taker later = { take_later, l };
	struct effect own = *e;

	if (st->script_dels >= SWEEP_AFTER) {
		st->script_dels = 0;
		blobs_forget(st);
		store_gather_op(&(struct entry_op){ .kind = ENTRY_SWEEP }, l);
	}
	if (st->layout == STATE_LAYOUT_NEWEST || as_older(st, &own, &l->mem))
		(void)effect_ops(st, &own, &later, NULL);
}

void entry_ops_fini(struct entry_ops *l)
{
	free(l->v);
	arena_fini(&l->mem);
	memset(l, 0, sizeof *l);
}

/* ---- reading scripts --------------------------------------------------- */

static char *blob_get(struct store *st, int64_t id, size_t *n)
{
	sqlite3_stmt *s = st->st[ST_BLOB_GET];
	char *p = NULL;

	*n = 0;
	sqlite3_bind_int64(s, 1, id);
	if (sqlite3_step(s) == SQLITE_ROW) {
		*n = (size_t)sqlite3_column_bytes(s, 0);
		p = mem_alloc(*n + 1);
		if (*n)
			memcpy(p, sqlite3_column_blob(s, 0), *n);
	}
	sqlite3_reset(s);
	return p;
}

bool store_script(struct store *st, uint32_t job_id, struct store_script *out)
{
	sqlite3_stmt *s = st->st[ST_SCRIPT_GET];
	int64_t ids[2];
	bool found;

	sqlite3_bind_int64(s, 1, job_id);
	found = sqlite3_step(s) == SQLITE_ROW;
	for (int i = 0; i < 2 && found; i++)
		ids[i] = sqlite3_column_int64(s, i);
	sqlite3_reset(s);
	if (!found)
		return false;
	out->script = blob_get(st, ids[0], &out->script_len);
	out->env = blob_get(st, ids[1], &out->env_len);
	if (out->script && out->env)
		return true;
	free(out->script);
	free(out->env);
	return false;
}
