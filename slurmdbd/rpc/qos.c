/* SPDX-License-Identifier: Apache-2.0
 *
 * Qualities of service. */
#include "slurmdbd/rpc/limits.h"
#include "wire/proto/assoc.h"
#include "wire/proto/dbd_cond.h"
#include "wire/proto/dbd_list.h"
#include "wire/proto/dbd_rec.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>

#define QOS_DELETED 0x2000u
#define QOS_FLAGS 0x0fffffffu
#define QOS_NOTSET 0x10000000u
#define QOS_ADD 0x20000000u
#define QOS_REMOVE 0x40000000u
#define QOSCOND_DELETED 1u

/* ",2,5," as a set, for controllers. */
static struct bitset *preempt_bits(struct request *r, const char *text, uint32_t bits)
{
	struct bitset *b = arena_alloc(r->mem, bitset_sizeof(bits));

	bitset_init(b, bits);
	for (const char *p = text; p && *p; p += strcspn(p, ",")) {
		p += strspn(p, ",");
		if (*p)
			bitset_set(b, (uint32_t)strtoul(p, NULL, 10));
	}
	return b;
}

/* One more than the highest number that ever was: sets have room for all. */
static uint32_t qos_bits(struct request *r)
{
	struct query q;

	query_begin(&q, r->db, "SELECT ifnull(max(id), 0) + 1 FROM qos");
	return (uint32_t)query_value(&q, 1);
}

static void qos_load(struct request *r, struct query *q, uint32_t bits, struct slurmdb_qos_rec *rec)
{
	wire_init(&slurmdb_qos_rec_desc, rec);
	limits_unset(qos_limits, rec);
	limits_none(qos_limits, rec);
	query_load(q, &slurmdb_qos_rec_desc, rec, r->mem);
	rec->preempt_bitstr = preempt_bits(r, query_text(q, 0), bits);
	if (query_col(q, 1))
		rec->flags |= QOS_DELETED;
	if (rec->grace_time == INFINITE)
		rec->grace_time = 0;
}

#define COND_NO_PREEMPT_MODE 0x10       /* "where preemptmode=cluster": the QOS has none of its own */

static void qos_cond_add(struct query *q, const struct slurmdb_qos_cond *c)
{
	if (!c->with_deleted && !(c->flags & QOSCOND_DELETED))
		query_add(q, " AND deleted=0");
	query_in_words(q, "description", LIST_OF(c, description));
	query_in(q, "id", LIST_OF(c, id));
	query_in_words(q, "name", LIST_OF(c, name));
	if (c->preempt_mode && c->preempt_mode != NO_VAL16) {
		query_int(q, " AND (preempt_mode & ", c->preempt_mode);
		query_add(q, c->preempt_mode & COND_NO_PREEMPT_MODE ? " OR NOT ifnull(preempt_mode, 0))" : ")");
	}
}

enum err qos_get(struct request *r)
{
	uint32_t bits = qos_bits(r);
	struct query q;

	query_begin(&q, r->db, "SELECT preempt, deleted, * FROM qos WHERE 1");
	qos_cond_add(&q, r->body);
	query_add(&q, " ORDER BY id");
	answer_begin(r, DBD_GOT_QOS);
	while (query_next(&q)) {
		struct slurmdb_qos_rec rec;

		qos_load(r, &q, bits, &rec);
		/* clients print a list that is there, also an empty one */
		if (!query_text(&q, 0)[0])
			rec.preempt_bitstr = NULL;
		answer_add(r, &slurmdb_qos_rec_desc, &rec);
	}
	answer_end(r, 0);
	return query_end(&q);
}

/* ---- changes ----------------------------------------------------------- */

/* What is preempted: "+2" and "-3" change the list, plain numbers replace it. */
static const char *preempt_change(struct request *r, const char *now,
				  const struct slurmdb_qos_rec *m, uint32_t bits)
{
	struct bitset *b = preempt_bits(r, now, bits);
	struct words w = { .mem = r->mem };
	bool replaced = false;

	for (uint32_t i = 0; i < m->preempt_list_count; i++) {
		const char *p = m->preempt_list[i] ? m->preempt_list[i] : "";

		if (*p != '+' && *p != '-' && !replaced) {
			bitset_clear_all(b);
			replaced = true;
		}
		if (*p == '-')
			bitset_clear(b, (uint32_t)strtoul(p + 1, NULL, 10));
		else if (*p)
			bitset_set(b, (uint32_t)strtoul(p + (*p == '+'), NULL, 10));
	}
	bitset_foreach(i, b) words_add(&w, "%s%u,", w.len ? "" : ",", i);
	return w.text ? w.text : "";
}

/* Would id preempt itself, over others? */
static bool preempt_loop(struct request *r, uint32_t id, const char *preempt)
{
	struct query q;

	query_begin(&q, r->db, "WITH RECURSIVE down(id) AS (SELECT id FROM qos WHERE instr(");
	query_str(&q, "", preempt);
	query_add(
	    &q,
	    ", ',' || id || ',') UNION SELECT n.id FROM down JOIN qos d ON d.id=down.id JOIN qos"
	    " n ON instr(d.preempt, ',' || n.id || ',')) SELECT count(*) FROM down WHERE id=");
	query_int(&q, "", id);
	return query_value(&q, 0) > 0;
}

static void flags_change(struct query *q, uint32_t flags, struct words *info)
{
	uint32_t bits = flags & QOS_FLAGS;

	if (flags & QOS_NOTSET)
		return;
	if (flags & QOS_REMOVE)
		query_int(q, ", flags=flags & ~", bits);
	else if (flags & QOS_ADD)
		query_int(q, ", flags=flags | ", bits);
	else
		query_int(q, ", flags=", bits);
	words_add(info, "%sflags=%u", info->len ? ", " : "", bits);
}

/* Bring row id up to date; now is how it is. */
static enum err qos_update(struct request *r, uint32_t id, const struct slurmdb_qos_rec *m,
			   const struct slurmdb_qos_rec *now, const char *preempt,
			   struct words *info)
{
	uint32_t bits = qos_bits(r);
	struct slurmdb_qos_rec plain = *m;
	struct query q;

	if (!limits_valid(qos_limits, m))
		return E_INVALID_TIME_VALUE;
	limits_amend(qos_limits, &plain, now, r->version, r->mem);
	query_begin(&q, r->db, "UPDATE qos SET deleted=0");
	query_int(&q, ", mod_time=", r->now);
	if (m->description) {
		query_str(&q, ", description=", m->description);
		words_add(info, "%sdescription='%s'", info->len ? ", " : "", m->description);
	}
	flags_change(&q, m->flags, info);
	limits_change(&q, qos_limits, &plain, now, info, r->mem);
	if (m->preempt_mode != NO_VAL16) {
		query_int(&q, ", preempt_mode=", m->preempt_mode);
		words_add(info, "%spreempt_mode=%u", info->len ? ", " : "", m->preempt_mode);
	}
	if (m->preempt_list) {
		const char *list = preempt_change(r, preempt, m, bits);

		if (preempt_loop(r, id, list)) {
			query_end(&q);
			return E_QOS_PREEMPTION_LOOP;
		}
		query_str(&q, ", preempt=", list);
		words_add(info, "%spreempt='%s'", info->len ? ", " : "", list);
	}
	query_int(&q, " WHERE id=", id);
	return query_run(&q);
}

static void qos_tell(struct request *r, enum change_type type, uint32_t id)
{
	uint32_t bits = qos_bits(r);
	struct slurmdb_qos_rec rec;
	struct query q;

	query_begin(&q, r->db, "SELECT preempt, deleted, * FROM qos WHERE id=");
	query_int(&q, "", id);
	if (query_next(&q)) {
		qos_load(r, &q, bits, &rec);
		if (type == CHANGE_MODIFY_QOS)
			limits_spell_out(qos_limits, &rec);
		change_add(r->changes, type, &rec);
	}
	query_end(&q);
}

static enum err qos_make(struct request *r, const struct slurmdb_qos_rec *m)
{
	struct slurmdb_qos_rec rec = *m, none;
	struct words info = { .mem = r->mem };
	struct query q;
	int64_t id;
	enum err e;

	words_add(&info, "mod_time=%lld", (long long)r->now);
	if (!rec.name || !rec.name[0])
		return E_FAIL;
	query_begin(&q, r->db, "INSERT INTO qos (name, creation_time) VALUES (");
	query_str(&q, "", rec.name);
	query_int(&q, ",", r->now);
	query_add(&q, ") ON CONFLICT (name) DO UPDATE SET deleted=0, preempt=''");
	for (const struct limit *l = qos_limits; l->column; l++)        /* the row of a removed one may have some */
		if (l->kind == LIMIT_TRES)
			query_add(&q, arena_printf(r->mem, ", %s=excluded.%s", l->column, l->column));
	query_add(&q, " RETURNING id");
	id = query_value(&q, 0);
	limits_none(qos_limits, &rec);
	rec.description = rec.description ? rec.description : "";
	if (rec.flags & (QOS_NOTSET | QOS_REMOVE))
		rec.flags = 0;
	rec.flags &= ~QOS_ADD;
	rec.grace_time = rec.grace_time == INFINITE ? 0 : rec.grace_time;
	rec.priority = rec.priority == INFINITE ? 0 : rec.priority;
	rec.preempt_mode = rec.preempt_mode == NO_VAL16 ? 0 : rec.preempt_mode;
	if (m->usage_factor == NO_VAL)
		rec.usage_factor = 1;
	wire_init(&slurmdb_qos_rec_desc, &none);
	e = id ? qos_update(r, (uint32_t)id, &rec, &none, "", &info) : E_FAIL;
	if (e)
		return e;
	txn_note(r, DBD_ADD_QOS, NULL, rec.name, info.text);
	qos_tell(r, CHANGE_ADD_QOS, (uint32_t)id);
	return E_OK;
}

enum err qos_add(struct request *r)
{
	const struct dbd_qos_list *m = r->body;
	enum err e = m->count ? E_OK : E_EMPTY_LIST;

	for (uint32_t i = 0; i < m->count && !e; i++)
		e = qos_make(r, &m->list[i]);
	if (e)
		r->comment = "Failed to add qos.";
	return e;
}

struct found {
	struct slurmdb_qos_rec *v;
	const char **preempt;
	uint32_t count;
};

static struct found qos_found(struct request *r, const struct slurmdb_qos_cond *c)
{
	uint32_t bits = qos_bits(r);
	struct found f = { 0 };
	struct query q;

	f.v = arena_alloc(r->mem, bits * sizeof *f.v);
	f.preempt = arena_alloc(r->mem, bits * sizeof *f.preempt);
	query_begin(&q, r->db, "SELECT preempt, deleted, * FROM qos WHERE deleted=0");
	qos_cond_add(&q, c);
	query_add(&q, " ORDER BY id");
	while (query_next(&q) && f.count < bits) {
		f.preempt[f.count] = arena_strdup(r->mem, query_text(&q, 0));
		qos_load(r, &q, bits, &f.v[f.count++]);
	}
	query_end(&q);
	return f;
}

enum err qos_modify(struct request *r)
{
	const struct dbd_modify_qos *m = r->body;
	struct found f = qos_found(r, &m->cond);
	struct txn_change *notes = arena_zalloc(r->mem, (f.count + 1) * sizeof *notes);
	enum err e = E_OK;

	answer_begin(r, DBD_GOT_LIST);
	for (uint32_t i = 0; i < f.count && !e; i++) {
		struct words info = { .mem = r->mem };

		e = qos_update(r, f.v[i].id, &m->rec, &f.v[i], f.preempt[i], &info);
		if (e)
			break;
		if (!info.len)
			return E_NO_CHANGE_IN_DATA;
		notes[i] = (struct txn_change){
			NULL, arena_printf(r->mem, "name='%s'", f.v[i].name), info.text };
		qos_tell(r, CHANGE_MODIFY_QOS, f.v[i].id);
		answer_name(r, f.v[i].name);
	}
	if (!e)
		txn_note_alike(r, DBD_MODIFY_QOS, notes, f.count);
	answer_end(r, 0);
	return e;
}

/* Take it out of every list in which it is. */
static void qos_forget(struct request *r, uint32_t id)
{
	static const char *const texts[] = {
		"UPDATE assoc SET qos=iif(qos=?1,'',replace(qos,?1,',')) WHERE instr(qos,?1)",
		"UPDATE assoc SET delta_qos=iif(delta_qos=?1,'',replace(delta_qos,?1,',')) WHERE"
		" instr(delta_qos,?1)",
		"UPDATE qos SET preempt=iif(preempt=?1,'',replace(preempt,?1,',')) WHERE"
		" instr(preempt,?1)",
	};
	static const char *const forms[] = { ",%u,", ",+%u,", ",-%u," };

	for (int t = 0; t < 3; t++)
		for (int f = 0; f < 3; f++) {
			struct query q;
			char part[16];

			snprintf(part, sizeof part, forms[f], id);
			query_begin(&q, r->db, texts[t]);
			query_str(&q, NULL, part);
			query_run(&q);
		}
}

enum err qos_remove(struct request *r)
{
	struct found f = qos_found(r, r->body);

	answer_begin(r, DBD_GOT_LIST);
	for (uint32_t i = 0; i < f.count; i++) {
		struct query q;

		active_job_begin(&q, r);
		query_int(&q, " AND qosid=", f.v[i].id);
		if (active_job_refuses(&q, r, ""))
			return E_OK;
		qos_forget(r, f.v[i].id);
		query_begin(&q, r->db, "UPDATE qos SET deleted=1, mod_time=");
		query_int(&q, "", r->now);
		query_int(&q, " WHERE id=", f.v[i].id);
		query_run(&q);
		young_begin(&q, r, "qos");
		query_int(&q, " AND id=", f.v[i].id);
		query_add(&q, " AND NOT EXISTS (SELECT 1 FROM job j WHERE cl IN (SELECT id FROM"
			      " cluster) AND " JOB_UNTIL ">=qos.creation_time AND qosid=qos.id)");
		query_run(&q);
		txn_note(r, DBD_REMOVE_QOS, NULL, arena_printf(r->mem, "id='%u'", f.v[i].id), NULL);
		change_add(r->changes, CHANGE_REMOVE_QOS, &f.v[i]);
		answer_name(r, f.v[i].name);
	}
	answer_end(r, f.count ? 0 : (uint32_t)E_NO_CHANGE_IN_DATA);
	return E_OK;
}

static const char *qos_number(struct request *r, const char *name)
{
	struct query q;

	query_begin(&q, r->db, "SELECT id FROM qos WHERE deleted=0 AND name=");
	query_str(&q, "", name);
	return query_string(&q, r->mem);
}

enum err qos_defaults(struct request *r, const char ***ids, uint32_t *count)
{
	char *names = arena_strdup(r->mem, r->set->default_qos ? r->set->default_qos : "normal"), *save = NULL;
	uint32_t n = 0;

	*ids = arena_zalloc(r->mem, (strlen(names) + 1) * sizeof(**ids));
	for (char *p = names; *p; p++)
		*p = (char)tolower((unsigned char)*p);
	for (char *name = strtok_r(names, ",", &save); name; name = strtok_r(NULL, ",", &save)) {
		struct slurmdb_qos_rec rec;
		enum err e;

		wire_init(&slurmdb_qos_rec_desc, &rec);
		limits_unset(qos_limits, &rec);
		rec.name = name;
		e = r->set->default_qos && !qos_number(r, name) ? qos_make(r, &rec) : E_OK;
		if (e)
			return e;
		(*ids)[n] = qos_number(r, name);
		n += (*ids)[n] != NULL;
	}
	*count = n;
	return E_OK;
}
