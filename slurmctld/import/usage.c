/* SPDX-License-Identifier: Apache-2.0
 *
 * Accounts as stock last had them from the accounting service, what they have used, and what the
 * service has not heard yet. */
#include <byteswap.h>
#include <errno.h>
#include <pwd.h>
#include <stdlib.h>
#include <string.h>

#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/state/record.h"
#include "slurmctld/core/state/tres.h"
#include "slurmctld/dbd/accounts.h"
#include "slurmctld/import/import_i.h"
#include "wire/proto/assoc.h"
#include "wire/proto/base.h"
#include "wire/proto/dbd_list.h"
#include "wire/proto/saved.h"

#define RECORD_MAGIC 0xdead3219u

/* ---- accounts -------------------------------------------------------------------- */

static int user_compare(const void *a, const void *b)
{
	const struct slurmdb_user_rec *x = a, *y = b;

	return strcmp(x->name ? x->name : "", y->name ? y->name : "");
}

static uint32_t uid_of(const struct accounts_lists *l, const char *name)
{
	const struct slurmdb_user_rec key = { .name = name };
	const struct slurmdb_user_rec *u = name && *name ?
		bsearch(&key, l->user, l->users, sizeof key, user_compare) : NULL;

	return u ? u->uid : NO_VAL;
}

static void users_find(struct accounts_lists *l)
{
	if (l->users)
		qsort(l->user, l->users, sizeof *l->user, user_compare);
	for (uint32_t i = 0; i < l->users; i++) {
		const struct passwd *pw = l->user[i].name ? getpwnam(l->user[i].name) : NULL;

		l->user[i].uid = pw ? pw->pw_uid : NO_VAL;
	}
	for (uint32_t i = 0; i < l->assocs; i++)
		l->assoc[i].uid = uid_of(l, l->assoc[i].user);
	for (uint32_t i = 0; i < l->wckeys; i++)
		l->wckey[i].uid = uid_of(l, l->wckey[i].user);
}

#define LIST_TAKE(type, member, number) do { \
	struct type *r = arena_zalloc(&f->mem, sizeof *r); \
	wire_unpack(&f->in, &type##_desc, r, f->release); \
	l->member = r->list; \
	l->number = r->count == NO_VAL ? 0 : r->count; \
} while (0)

static void list_take(struct saved_file *f, uint16_t type, struct accounts_lists *l)
{
	f->in.budget = 0;
	switch (type) {
	case DBD_ADD_USERS:
		LIST_TAKE(dbd_user_list, user, users);
		break;
	case DBD_ADD_ASSOCS:
		LIST_TAKE(dbd_assoc_list, assoc, assocs);
		break;
	case DBD_ADD_QOS:
		LIST_TAKE(dbd_qos_list, qos, qoses);
		break;
	case DBD_ADD_WCKEYS:
		LIST_TAKE(dbd_wckey_list, wckey, wckeys);
		break;
	case DBD_ADD_RES:
		LIST_TAKE(dbd_res_list, res, resources);
		break;
	default:
		f->in.failed = true;
	}
}

/* Which gres or license has which number in the accounts. */
static enum err names_read(struct import *im, struct err_text *why)
{
	struct dbd_tres_list l;
	struct saved_file f;
	enum err e = saved_open(im->dir, "last_tres", SAVED_SHORT_HEAD, &f, why);

	if (saved_next(&f, &dbd_tres_list_desc, &l, &e, why))
		dbd_names_tres(&im->names, l.list, l.count == NO_VAL ? 0 : l.count);
	saved_close(&f);
	return e;
}

enum err import_accounts(struct import *im, struct effects *rows, struct err_text *why)
{
	struct accounts_lists l = { 0 };
	struct saved_file f;
	enum err e = saved_open(im->dir, "assoc_mgr_state", SAVED_SHORT_HEAD, &f, why);

	while (!e && f.bytes && f.in.p < f.in.end && !f.in.failed)
		list_take(&f, (uint16_t)wire_get(&f.in, 2), &l);
	if (!e && f.in.failed)
		e = err_set(why, E_FAIL, "%s: cut or damaged", f.path);
	if (!e)
		e = names_read(im, why);
	if (!e && l.assocs) {
		users_find(&l);
		accounts_name_tres(&im->names, &f.mem, &l);
		accounts_load(im->core, &l, rows);
	}
	saved_close(&f);
	return e;
}

/* ---- usage ------------------------------------------------------------------------- */

/* "1=120.000000,gres/gpu=60.000000" */
static void usage_read(const struct core *c, const struct saved_usage *u, struct usage_sum *s)
{
	s->raw = u->raw;
	s->wall = u->wall;
	s->tres = mem_zalloc((c->tres_count + 1) * sizeof *s->tres);
	for (const char *p = u->tres; p && *p; p += strcspn(p, ","), p += *p == ',') {
		const char *end = p + strcspn(p, "=,");
		uint32_t t = tres_find(c, p, (size_t)(end - p));

		if (*end == '=' && t < c->tres_count)
			s->tres[t] = strtold(end + 1, NULL);
	}
}

static enum err usage_file(struct import *im, const char *name, bool qos, struct err_text *why)
{
	struct core *c = im->core;
	struct saved_file f;
	struct saved_usage u;
	enum err e = saved_open(im->dir, name, SAVED_SHORT_HEAD, &f, why);

	while (saved_next(&f, &saved_usage_desc, &u, &e, why)) {
		struct assoc *a = qos ? NULL : assoc_find(c, u.id);
		struct qos *q = qos ? qos_find(c, u.id) : NULL;
		struct usage_sum s = { 0 };

		u.tres = dbd_tres_by_name(&im->names, u.tres, &f.mem);
		usage_read(c, &u, &s);
		/* stock keeps what was used by each alone; ours is with all below it */
		for (; a; a = a->parent) {
			sum_shift(c, &a->sum, &s, 1);
			a->sum.dirty = true;
		}
		if (q) {
			sum_shift(c, &q->sum, &s, 1);
			q->sum.dirty = true;
		}
		free(s.tres);
	}
	saved_close(&f);
	return e;
}

enum err import_usage(struct import *im, struct err_text *why)
{
	struct saved_decay d = { 0 };
	struct saved_file f;
	enum err e = E_OK;

	if (im->core->accounts)
		e = usage_file(im, "assoc_usage", false, why);
	if (!e && im->core->accounts)
		e = usage_file(im, "qos_usage", true, why);
	if (e)
		return e;
	e = saved_open(im->dir, "priority_last_decay_ran", SAVED_NO_HEAD, &f, why);
	f.release = im->release;
	if (saved_next(&f, &saved_decay_desc, &d, &e, why))
		im->core->share_last = d.last;
	saved_close(&f);
	return e;
}

/* ---- what the accounting service has not heard --------------------------------------- */

/* The next record: its length, its bytes, a mark; numbers as the host that wrote them has them. */
static bool record_next(const uint8_t **p, const uint8_t *end, const uint8_t **bytes, uint32_t *len)
{
	uint32_t n, mark;

	if (end - *p < 8)
		return false;
	memcpy(&n, *p, 4);
	for (int swapped = 0; swapped < 2; swapped++, n = bswap_32(n)) {
		if (n > (size_t)(end - *p - 8))
			continue;
		memcpy(&mark, *p + 4 + n, 4);
		if ((swapped ? bswap_32(mark) : mark) != RECORD_MAGIC)
			continue;
		*bytes = *p + 4;
		*len = n;
		*p += 8 + n;
		return true;
	}
	return false;
}

/* "VER10752", packed as a string */
static bool release_read(const uint8_t *bytes, uint32_t len, enum wire_version *v)
{
	struct wire_in in = { .p = bytes, .end = bytes + len };
	const char *s = wire_get_str(&in);

	return s && strncmp(s, "VER", 3) == 0 &&
	       wire_version_find((uint16_t)strtoul(s + 3, NULL, 10), v);
}

enum err import_records(struct import *im, struct effects *rows, struct err_text *why)
{
	struct saved_file f;
	enum err e = saved_open(im->dir, "dbd.messages", SAVED_NO_HEAD, &f, why);
	const uint8_t *p = f.bytes, *end = f.bytes + f.len, *bytes;
	enum wire_version v = WIRE_VERSION_OLDEST;
	uint32_t len;

	if (!e && f.len && (!record_next(&p, end, &bytes, &len) || !release_read(bytes, len, &v)))
		e = err_set(why, E_FAIL, "%s: cut or damaged", f.path);
	while (!e && p < end) {
		struct effect *put;
		uint8_t *row;

		if (!record_next(&p, end, &bytes, &len) || len < 2) {
			e = err_set(why, E_FAIL, "%s: cut or damaged after %u messages", f.path,
				    im->records);
			break;
		}
		put = effects_add(rows, EFF_PUT);
		put->table = TAB_RECORD;
		put->key = ++im->records;
		put->image_len = len + 2;
		put->image = row = arena_alloc(&rows->mem, len + 2);
		row[0] = (uint8_t)(wire_version_number(v) >> 8);
		row[1] = 0;
		memcpy(row + 2, bytes, len);
		record_loaded(im->core, im->records);
	}
	for (struct job *j = im->core->job_first; j && !e; j = j->next)
		if (j->updated)
			record_job_untold(im->core, j);
	record_flush(im->core, rows);
	saved_close(&f);
	return e;
}
