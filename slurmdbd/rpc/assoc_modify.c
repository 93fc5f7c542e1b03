/* SPDX-License-Identifier: Apache-2.0
 *
 * DBD_MODIFY_ASSOCS: limits, QOS, defaults, and accounts that get another parent. */
#include "slurmdbd/rpc/assoc.h"

#include <stdlib.h>
#include <strings.h>

#include "slurmdbd/rpc/limits.h"
#include "wire/proto/assoc.h"
#include "wire/proto/dbd_cond.h"
#include "wire/proto/dbd_list.h"
#include "wire/proto/dbd_rec.h"

struct target {
	struct slurmdb_assoc_rec rec; /* as it is in the database */
	const char *qos, *delta;
};

struct targets {
	struct target *v;
	uint32_t count;
};

static enum err targets_find(struct request *r, const struct slurmdb_assoc_cond *c,
			     struct targets *out)
{
	struct slurmdb_assoc_cond all = *c;
	struct assoc_list l = { 0 };
	enum err e;

	/* without a user the accounts are meant */
	static const char *nobody[] = { "" };

	if (!all.user_list) {
		all.user_list = nobody;
		all.user_list_count = 1;
	}
	all.flags = assoc_cond_flags(c) & ~(ASSOCCOND_USAGE | ASSOCCOND_DELETED);
	e = assoc_load(r, &all, &l);
	out->v = arena_zalloc(r->mem, (l.count + 1) * sizeof *out->v);
	for (uint32_t i = 0; i < l.count && !e; i++) {
		struct target *t = &out->v[out->count];
		struct query q;

		if (!assoc_row(r, l.v[i].cluster, l.v[i].acct, l.v[i].user, l.v[i].partition,
				&t->rec))
			continue;
		query_begin(&q, r->db, "SELECT qos, delta_qos FROM assoc WHERE cluster=");
		query_str(&q, "", t->rec.cluster);
		query_int(&q, " AND id=", t->rec.id);
		if (query_next(&q)) {
			t->qos = arena_strdup(r->mem, query_text(&q, 0));
			t->delta = arena_strdup(r->mem, query_text(&q, 1));
			out->count++;
		}
		e = query_end(&q);
	}
	return e;
}

static const char *target_text(const struct slurmdb_assoc_rec *a, struct arena *mem)
{
	if (a->partition)
		return arena_printf(mem, "C = %-10s A = %-20s U = %-9s P = %s", a->cluster, a->acct,
				    a->user, a->partition);
	if (a->user)
		return arena_printf(mem, "C = %-10s A = %-20s U = %-9s", a->cluster, a->acct,
				    a->user);
	if (a->parent_acct)
		return arena_printf(mem, "C = %-10s A = %s of %s", a->cluster, a->acct,
				    a->parent_acct);
	return arena_printf(mem, "C = %-10s A = %s", a->cluster, a->acct);
}

/* ---- QOS --------------------------------------------------------------- */

/* Is ",id," in the list; and the list without it. */
static const char *list_without(const char *list, const char *entry, struct arena *mem)
{
	const char *part = arena_printf(mem, ",%s,", entry), *at = strstr(list, part);
	const char *out;

	if (!at)
		return list;
	out = arena_printf(mem, "%.*s%s", (int)(at - list), list, at + strlen(part) - 1);
	return streq(out, ",") ? "" : out;
}

static const char *list_with(const char *list, const char *entry, struct arena *mem)
{
	list = list_without(list, entry, mem);
	return arena_printf(mem, "%s%s,", list[0] ? list : ",", entry);
}

/* An association with a list of its own changes it; one without keeps changes to what
 * its account has. */
static void qos_change(struct target *t, const struct slurmdb_assoc_rec *m, struct arena *mem)
{
	bool replaced = false;

	for (uint32_t i = 0; i < m->qos_list_count; i++) {
		const char *p = m->qos_list[i] ? m->qos_list[i] : "", *id = p + 1;

		if (*p != '+' && *p != '-') {
			t->qos = *p         ? list_with(replaced ? t->qos : "", p, mem)
				 : replaced ? t->qos
					    : "";
			t->delta = "";
			replaced = true;
		} else if (t->qos[0]) {
			t->qos = *p == '+' ? list_with(t->qos, id, mem)
					   : list_without(t->qos, id, mem);
			if (!t->qos[0])         /* it has its account's list now, which may bring that QOS back */
				t->delta = list_with("", p, mem);
		} else {
			t->delta = list_without(t->delta, arena_printf(mem, "+%s", id), mem);
			t->delta = list_without(t->delta, arena_printf(mem, "-%s", id), mem);
			t->delta = list_with(t->delta, p, mem);
		}
	}
}

/* ---- another parent ---------------------------------------------------- */

/* False: it stays where it is; the reason, if any, is in the answer. */
static bool parent_change(struct request *r, struct target *t, const char *parent, enum err *e)
{
	struct slurmdb_assoc_rec above;
	const char *old = account_lineage(r, t->rec.cluster, t->rec.acct), *own;        /* one above it may just have moved */
	struct query q;

	if (!old || !t->rec.parent_acct)
		return false;
	if (!assoc_row(r, t->rec.cluster, parent, NULL, NULL, &above)) {
		answer_name(r, arena_printf(r->mem, "Parent account %s doesn't exist on cluster %s",
					    parent, t->rec.cluster));
		return false;
	}
	if (!strncmp(above.lineage, old, strlen(old))) {
		answer_name(
		    r, arena_printf(r->mem,
				    "Requested parent account %s is a child of %s on cluster %s."
				    " Please re-parent %s before using it as a parent.",
				    parent, t->rec.acct, t->rec.cluster, parent));
		return false;
	}
	own = arena_printf(r->mem, "%s%s/", above.lineage, t->rec.acct);
	query_begin(&q, r->db, "UPDATE assoc SET parent_acct=");
	query_str(&q, "", above.acct);
	query_int(&q, ", parent_id=", above.id);
	query_str(&q, " WHERE cluster=", t->rec.cluster);
	query_int(&q, " AND id=", t->rec.id);
	*e = query_run(&q);
	/* everything below moves along */
	query_begin(
	    &q, r->db,
	    "UPDATE assoc SET lineage=?1 || substr(lineage, length(?2) + 1) WHERE cluster=?3 AND"
	    " lineage >= ?2 AND lineage < ?2 || char(1114111)");
	query_str(&q, NULL, own);
	query_str(&q, NULL, old);
	query_str(&q, NULL, t->rec.cluster);
	if (!*e)
		*e = query_run(&q);
	else
		query_end(&q);
	return true;
}

/* ---- who is reached ---------------------------------------------------- */

struct heir {
	struct heir *next;
	struct slurmdb_assoc_rec rec;
};

/* The associations right below account a that inherit what m changes, as a list that goes on with `rest`. */
static struct heir *heirs_of(struct request *r, const struct slurmdb_assoc_rec *a,
			     const struct slurmdb_assoc_rec *m, bool moved, struct heir *rest)
{
	struct heir *first, **last = &first;
	const char * or = "";
	struct query q;

	query_begin(&q, r->db,
		    "SELECT cluster, id, acct, nullif(user,'') AS user, nullif(partition,'') AS"
		    " partition FROM assoc WHERE deleted=0 AND cluster=");
	query_str(&q, "", a->cluster);
	query_int(&q, " AND parent_id=", a->id);
	query_add(&q, " AND (");
	for (const struct limit *l = assoc_limits; l->column; l++) {
		if (!l->inherited || !limit_said(l, m))
			continue;
		query_add(&q, or);
		query_add(&q, l->column);
		query_add(&q, " IS NULL");
		or = " OR ";
	}
	if (m->qos_list) {
		query_add(&q, or);
		query_add(&q, "qos=''");
		or = " OR ";
	}
	query_add(&q, or);
	query_add(&q, moved ? "1) ORDER BY lineage" : "0) ORDER BY lineage");
	while (query_next(&q)) {
		struct heir *h = *last = arena_alloc(r->mem, sizeof *h);

		wire_init(&slurmdb_assoc_rec_desc, &h->rec);
		query_load(&q, &slurmdb_assoc_rec_desc, &h->rec, r->mem);
		last = &h->next;
	}
	query_end(&q);
	*last = rest;
	return first;
}

/* Clients show whom a change of an account reaches: its heirs, and theirs.  No recursion: a coordinator makes the tree as
 * deep as he likes. */
static void heirs_name(struct request *r, const struct slurmdb_assoc_rec *top, const struct slurmdb_assoc_rec *m, bool moved)
{
	for (struct heir *h = heirs_of(r, top, m, moved, NULL); h; h = h->next) {
		answer_name(r, h->rec.user ? target_text(&h->rec, r->mem)
					   : arena_printf(r->mem, "C = %-10s A = %-20s", h->rec.cluster, h->rec.acct));
		if (!h->rec.user && h->rec.id != top->id)       /* earlier versions could store a circle */
			h->next = heirs_of(r, &h->rec, m, moved, h->next);
	}
}

/* ---- the change -------------------------------------------------------- */

static enum err target_store(struct request *r, struct target *t, const struct slurmdb_assoc_rec *m,
			     struct words *info)
{
	struct slurmdb_assoc_rec plain = *m;
	struct query q;

	if (!limits_valid(assoc_limits, m))
		return E_INVALID_TIME_VALUE;
	limits_amend(assoc_limits, &plain, &t->rec, r->version, r->mem);
	query_begin(&q, r->db, "UPDATE assoc SET mod_time=");
	query_int(&q, "", r->now);
	limits_change(&q, assoc_limits, &plain, &t->rec, info, r->mem);
	if (m->comment) {
		query_str(&q, ", comment=", m->comment);
		words_add(info, "%scomment='%s'", info->len ? ", " : "", m->comment);
	}
	if (m->flags & ASSOC_USER_COORD_NO)
		query_add(&q, ", flags=flags & ~65536");
	else if (m->flags & ASSOC_USER_COORD)
		query_add(&q, ", flags=flags | 65536");
	if (m->qos_list) {
		qos_change(t, m, r->mem);
		query_str(&q, ", qos=", t->qos);
		query_str(&q, ", delta_qos=", t->delta);
		words_add(info, "%sqos='%s', delta_qos='%s'", info->len ? ", " : "", t->qos,
			  t->delta);
	}
	query_str(&q, " WHERE cluster=", t->rec.cluster);
	query_int(&q, " AND id=", t->rec.id);
	return query_run(&q);
}

/* Controllers are told of the association as it is now, and of those below it, which
 * may have inherited what changed. */
static enum err target_tell(struct request *r, const struct target *t, bool moved)
{
	const char *id = arena_printf(r->mem, "%u", t->rec.id);
	struct slurmdb_assoc_cond c;
	struct assoc_list l = { 0 };
	enum err e;

	wire_init(&slurmdb_assoc_cond_desc, &c);
	c.cluster_list = (const char **)(uintptr_t)&t->rec.cluster;
	c.cluster_list_count = 1;
	c.flags = ASSOCCOND_SUB_ACCTS;
	if (t->rec.user) {
		c.id_list = &id;
		c.id_list_count = 1;
	} else {
		c.acct_list = (const char **)(uintptr_t)&t->rec.acct;
		c.acct_list_count = 1;
	}
	e = assoc_load(r, &c, &l);
	for (uint32_t i = 0; i < l.count && !e; i++) {
		struct slurmdb_assoc_rec rec = l.v[i];

		/* as a list of its own: "=1" replaces what the controller has */
		for (uint32_t k = 0; k < rec.qos_list_count; k++)
			rec.qos_list[k] = arena_printf(r->mem, "=%s", rec.qos_list[k]);
		if (!moved || rec.id != t->rec.id)
			rec.parent_acct = NULL;
		limits_spell_out(assoc_limits, &rec);
		change_add(r->changes, CHANGE_MODIFY_ASSOC, &rec);
	}
	return e;
}

/* Who loses his default QOS with this change is named in *lost: a user, or an account and its users. */
static enum err default_qos_check(struct request *r, const struct slurmdb_assoc_rec *a,
				  struct words *lost)
{
	const char *id = arena_printf(r->mem, "%u", a->id), *cluster = a->cluster, *acct = a->acct;
	struct slurmdb_assoc_cond c;
	struct assoc_list l = { 0 };
	enum err e;

	wire_init(&slurmdb_assoc_cond_desc, &c);
	c.cluster_list = &cluster;
	c.acct_list = &acct;
	c.id_list = &id;
	c.cluster_list_count = c.acct_list_count = 1;
	c.id_list_count = a->user != NULL;
	e = assoc_load(r, &c, &l);
	for (uint32_t i = 0; i < l.count; i++)
		assoc_default_qos_check(r, &l.v[i], lost);
	return e;
}

static bool changes_more_than_parent(const struct slurmdb_assoc_rec *m)
{
	for (const struct limit *l = assoc_limits; l->column; l++)
		if (limit_said(l, m))
			return true;
	return m->qos_list_count || m->comment || m->flags & (ASSOC_USER_COORD | ASSOC_USER_COORD_NO);
}

static enum err target_change(struct request *r, struct target *t,
			      const struct slurmdb_assoc_rec *m, bool own,
			      struct txn_change *note, struct words *lost)
{
	struct words info = { .mem = r->mem };
	enum err e = own ? E_OK : grant_change(r, &t->rec, m);
	bool moved = false;

	if (e)
		return e;
	if (m->parent_acct && !t->rec.user && t->rec.parent_acct && !strcasecmp(t->rec.parent_acct, m->parent_acct)) {
		if (!changes_more_than_parent(m))
			return E_OK;
	} else if (m->parent_acct && !t->rec.user) {
		moved = parent_change(r, t, m->parent_acct, &e);
		if (!moved || e)
			return e;
		words_add(&info, "parent_acct='%s'", m->parent_acct);
	}
	answer_name(r, target_text(&t->rec, r->mem));
	if (!t->rec.user)
		heirs_name(r, &t->rec, m, moved);
	e = target_store(r, t, m, &info);
	if (!e && m->is_def == 1 && t->rec.user) {
		e = assoc_default(r, t->rec.cluster, t->rec.user, t->rec.acct);
		words_add(&info, "%sis_def=1", info.len ? ", " : "");
	}
	if (!e && (m->qos_list || (m->def_qos_id && m->def_qos_id != NO_VAL)))
		e = default_qos_check(r, &t->rec, lost);
	*note = (struct txn_change){ t->rec.cluster, arena_printf(r->mem, "id_assoc=%u", t->rec.id),
				     info.text ? info.text : "" };
	return e ? e : target_tell(r, t, moved);
}

static bool qos_exists(struct request *r, uint32_t id)
{
	struct query q;

	if (!id || id == NO_VAL || id == INFINITE)
		return true;
	query_begin(&q, r->db, "SELECT count(*) FROM qos WHERE deleted=0 AND id=");
	query_int(&q, "", id);
	return query_value(&q, 0);
}

/* Of oneself, without being anybody: the default account and the default QOS only. */
static bool own_only(const struct dbd_modify_assocs *m, const char *user)
{
	if (m->cond.user_list_count != 1 || !streq(m->cond.user_list[0], user) || m->rec.qos_list ||
	    m->rec.parent_acct || m->rec.comment || m->rec.flags & (ASSOC_USER_COORD | ASSOC_USER_COORD_NO))
		return false;
	for (const struct limit *l = assoc_limits; l->column; l++)
		if (limit_said(l, &m->rec) && strcmp(l->column, "def_qos_id"))
			return false;
	return true;
}

enum err assoc_modify(struct request *r)
{
	const struct dbd_modify_assocs *m = r->body;
	struct slurmdb_assoc_rec rec = m->rec;
	struct txn_change *notes;
	struct words lost = { .mem = r->mem };
	struct targets t = { 0 };
	bool own = false;
	enum err e;

	if (!who_is_operator(r) && !who_coordinates_any(r)) {
		if (!own_only(m, r->s->user))
			return E_ACCESS_DENIED;
		own = true;
	}
	if (!qos_exists(r, rec.def_qos_id))
		return E_INVALID_QOS;
	e = targets_find(r, &m->cond, &t);
	notes = arena_zalloc(r->mem, (t.count + 1) * sizeof *notes);
	answer_begin(r, DBD_GOT_LIST);
	for (uint32_t i = 0; i < t.count && !e; i++)
		e = target_change(r, &t.v[i], &rec, own, &notes[i], &lost);
	if (!e && lost.text) {
		r->comment = lost.text;
		return E_NO_REMOVE_DEFAULT_QOS;
	}
	txn_note_alike(r, DBD_MODIFY_ASSOCS, notes, t.count);
	answer_end(r, 0);
	return e ? e : r->count ? E_OK : E_NO_CHANGE_IN_DATA;
}
