/* SPDX-License-Identifier: Apache-2.0
 *
 * Reading associations: the condition, and what each has from the accounts above. */
#include "slurmdbd/rpc/assoc.h"

#include <stdio.h>
#include <stdlib.h>

#include "slurmdbd/rpc/limits.h"
#include "slurmdbd/rpc/usage.h"
#include "wire/proto/assoc.h"
#include "wire/proto/dbd_cond.h"
#include "wire/proto/dbd_rec.h"

uint32_t assoc_cond_flags(const struct slurmdb_assoc_cond *c)
{
	uint32_t f = c->flags;

	f |= c->with_deleted ? ASSOCCOND_DELETED : 0;
	f |= c->with_usage ? ASSOCCOND_USAGE : 0;
	f |= c->only_defs ? ASSOCCOND_ONLY_DEFS : 0;
	f |= c->with_raw_qos ? ASSOCCOND_RAW_QOS : 0;
	f |= c->with_sub_accts ? ASSOCCOND_SUB_ACCTS : 0;
	f |= c->without_parent_info ? ASSOCCOND_NO_PARENT_INFO : 0;
	f |= c->without_parent_limits ? ASSOCCOND_NO_PARENT_LIMITS : 0;
	return f;
}

/* The lineage without "0-user/" and "partition/", which may be called like an account. */
#define ACCOUNTS_OF_LINEAGE \
	"substr(a.lineage, 1, length(a.lineage) - iif(a.user='', 0, length(a.user) + 3)" \
	" - iif(a.partition='', 0, length(a.partition) + 1))"

void assoc_cond_add(struct query *q, const struct slurmdb_assoc_cond *c)
{
	uint32_t flags = assoc_cond_flags(c);

	if (!(flags & ASSOCCOND_DELETED))
		query_add(q, " AND a.deleted=0");
	if (flags & ASSOCCOND_ONLY_DEFS)
		query_add(q, " AND a.is_def=1");
	if (flags & ASSOCCOND_SUB_ACCTS)
		query_any(q, "instr('/root' || " ACCOUNTS_OF_LINEAGE ", '/' || column1 || '/')", LIST_OF(c, acct));
	else
		query_in(q, "a.acct", LIST_OF(c, acct));
	query_in(q, "a.def_qos_id", LIST_OF(c, def_qos_id));
	query_in(q, "a.user", LIST_OF(c, user));
	if (c->user_list && !c->user_list_count) /* every user, but no account */
		query_add(q, " AND a.user<>''");
	query_in_words(q, "a.partition", LIST_OF(c, partition));
	query_in(q, "a.id", LIST_OF(c, id));
	query_in(q, "a.parent_acct", LIST_OF(c, parent_acct));
}

/* ---- what accounts hand down ------------------------------------------- */

struct handed {
	struct handed *next;
	const char *cluster, *acct;
	struct slurmdb_assoc_rec limits;
	const char *qos, *delta; /* ",1,2," and ",+3,-1," */
};

/* NULL is no limit, or none of its own. */
static void limits_load(struct query *q, struct slurmdb_assoc_rec *rec, struct arena *mem)
{
	limits_unset(assoc_limits, rec);
	limits_none(assoc_limits, rec);
	query_load(q, &slurmdb_assoc_rec_desc, rec, mem);
}

static struct handed *handed_find(struct request *r, struct handed **all, const char *cluster,
				  const char *acct, unsigned depth)
{
	const char *above = NULL;
	struct handed *h;
	struct query q;

	/* those of one account follow each other: what was found last is looked at first */
	for (struct handed **at = all; (h = *at); at = &h->next)
		if (streq(h->acct, acct) && streq(h->cluster, cluster)) {
			*at = h->next;
			h->next = *all;
			*all = h;
			return h;
		}
	h = arena_zalloc(r->mem, sizeof *h);
	wire_init(&slurmdb_assoc_rec_desc, &h->limits);
	limits_unset(assoc_limits, &h->limits);
	limits_none(assoc_limits, &h->limits);
	h->cluster = arena_strdup(r->mem, cluster);
	h->acct = arena_strdup(r->mem, acct);
	h->qos = h->delta = "";
	query_begin(&q, r->db,
		    "SELECT qos, delta_qos, parent_acct, * FROM assoc WHERE user='' AND"
		    " deleted=0 AND cluster=");
	query_str(&q, "", cluster);
	query_str(&q, " AND acct=", acct);
	if (query_next(&q)) {
		limits_load(&q, &h->limits, r->mem);
		h->qos = arena_strdup(r->mem, query_text(&q, 0));
		h->delta = arena_strdup(r->mem, query_text(&q, 1));
		above = arena_strdup(r->mem, query_text(&q, 2));
	}
	query_end(&q);
	if (above && above[0] && depth < 100) {
		const struct handed *p = handed_find(r, all, cluster, above, depth + 1);

		limits_inherit(assoc_limits, &h->limits, &p->limits, r->mem);
		if (!h->qos[0]) {
			h->delta = arena_printf(r->mem, "%s%s", p->delta, h->delta);
			h->qos = p->qos;
		}
	}
	h->next = *all;
	*all = h;
	return h;
}

/* ---- QOS --------------------------------------------------------------- */

static void name_add(const char **v, uint32_t *n, const char *s, size_t len, struct arena *mem)
{
	for (uint32_t i = 0; i < *n; i++)
		if (strlen(v[i]) == len && !strncmp(v[i], s, len))
			return;
	v[(*n)++] = arena_strndup(mem, s, len);
}

/* One list of numbers from those of the account and "+1", "-2" below it.  raw: the
 * changes themselves, as they are in the database. */
static void qos_resolve(struct slurmdb_assoc_rec *rec, const char *qos, const char *delta, bool raw,
			struct arena *mem)
{
	size_t room = strlen(qos) + strlen(delta) + 1;
	const char **v = arena_zalloc(mem, (room / 2 + 1) * sizeof *v);
	uint32_t n = 0;

	for (const char *p = qos; *p; p += strcspn(p, ",")) {
		p += strspn(p, ",");
		if (*p)
			name_add(v, &n, p, strcspn(p, ","), mem);
	}
	for (const char *p = delta; *p; p += strcspn(p, ",")) {
		size_t len;

		p += strspn(p, ",");
		len = strcspn(p, ",");
		if (!len)
			break;
		if (raw || *p == '+') {
			name_add(v, &n, p + !raw, len - !raw, mem);
			continue;
		}
		for (uint32_t i = 0; i < n; i++)
			if (strlen(v[i]) == len - 1 && !strncmp(v[i], p + 1, len - 1)) {
				memmove(&v[i], &v[i + 1], (n - i - 1) * sizeof *v);
				n--;
				break;
			}
	}
	rec->qos_list = v;
	rec->qos_list_count = n;
}

bool assoc_has_qos(const struct slurmdb_assoc_rec *a, const char *id)
{
	for (uint32_t i = 0; i < a->qos_list_count; i++)
		if (streq(a->qos_list[i], id))
			return true;
	return false;
}

void assoc_default_qos_check(struct request *r, const struct slurmdb_assoc_rec *a, struct words *lost)
{
	const char *name;
	struct query q;

	if (!a->def_qos_id || assoc_has_qos(a, arena_printf(r->mem, "%u", a->def_qos_id)))
		return;
	query_begin(&q, r->db, "SELECT name FROM qos WHERE deleted=0 AND id=");
	query_int(&q, "", a->def_qos_id);
	name = query_string(&q, r->mem);
	if (!name)      /* a default that was removed is none */
		return;
	if (!lost->text)
		words_add(lost, "\n These associations don't have access to their default qos.\n"
				" Please give them access before they the default can be set to"
				" this.\n");
	words_add(lost, "  DefQOS = %-10s C = %-10s A = %-20s", name, a->cluster, a->acct);
	if (a->user)
		words_add(lost, " U = %-9s", a->user);
	if (a->partition)
		words_add(lost, " P = %s", a->partition);
	words_add(lost, "\n");
}

static bool qos_wanted(const struct slurmdb_assoc_cond *c, const struct slurmdb_assoc_rec *rec)
{
	if (!c->qos_list_count || assoc_cond_flags(c) & ASSOCCOND_QOS_USAGE)
		return true;
	for (uint32_t k = 0; k < c->qos_list_count; k++)
		if (assoc_has_qos(rec, c->qos_list[k]))
			return true;
	return false;
}

/* ---- the list ---------------------------------------------------------- */

/* Empty text is none. */
static void rec_tidy(struct slurmdb_assoc_rec *rec)
{
	if (rec->user && !rec->user[0])
		rec->user = NULL;
	if (rec->partition && !rec->partition[0])
		rec->partition = NULL;
	if (rec->parent_acct && !rec->parent_acct[0])
		rec->parent_acct = NULL;
}

static void rec_complete(struct request *r, struct handed **all, uint32_t flags, const char *qos,
			 const char *delta, struct slurmdb_assoc_rec *rec)
{
	const char *from = rec->parent_acct ? rec->parent_acct : rec->user ? rec->acct : NULL;
	const struct handed *h = NULL;

	if (flags & ASSOCCOND_NO_PARENT_INFO)
		rec->parent_acct = NULL;
	else if (from && !(flags & ASSOCCOND_NO_PARENT_LIMITS))
		h = handed_find(r, all, rec->cluster, from, 0);
	if (h)
		limits_inherit(assoc_limits, rec, &h->limits, r->mem);
	if (rec->def_qos_id == INFINITE)
		rec->def_qos_id = 0;
	if (!qos[0] && h) {
		qos = h->qos;
		delta = arena_printf(r->mem, "%s%s", h->delta, delta);
	}
	qos_resolve(rec, qos, delta, flags & ASSOCCOND_RAW_QOS, r->mem);
}

static struct slurmdb_assoc_rec *list_more(struct assoc_list *l, struct arena *mem)
{
	if (l->count == l->cap) {
		struct slurmdb_assoc_rec *more;

		l->cap = l->cap ? l->cap * 2 : 16;
		more = arena_alloc(mem, l->cap * sizeof *more);
		if (l->count)
			memcpy(more, l->v, l->count * sizeof *more);
		l->v = more;
	}
	return &l->v[l->count];
}

#define FEW 16

/* One of them, without a look at all others. */
static void place_set(struct request *r, struct slurmdb_assoc_rec *rec)
{
	struct query q;

	query_begin(&q, r->db, "SELECT count(*), sum(lineage>");
	query_str(&q, "", rec->lineage);
	query_str(&q, ") FROM assoc WHERE lineage<", rec->lineage);
	query_str(&q, " || char(1114111) AND cluster=", rec->cluster);
	if (query_next(&q)) {
		uint32_t upto = (uint32_t)query_col(&q, 0), below = (uint32_t)query_col(&q, 1);

		rec->lft = (upto - below) * 2;
		rec->rgt = rec->lft + 2 * below + 1;
	}
	query_end(&q);
}

/* Old clients sort by the places in the tree: pre-order, as the lineages are. */
static void places_set(struct request *r, struct assoc_list *out, uint32_t from,
		       const char *cluster)
{
	struct query q;

	if (out->count - from <= FEW) {
		for (uint32_t i = from; i < out->count; i++)
			place_set(r, &out->v[i]);
		return;
	}
	query_begin(&q, r->db,
		    "SELECT id, row_number() OVER w, (SELECT count(*) FROM assoc c WHERE"
		    " c.cluster=a.cluster AND c.lineage > a.lineage AND c.lineage < a.lineage ||"
		    " char(1114111)) FROM assoc a WHERE cluster=");
	query_str(&q, "", cluster);
	query_add(&q, " WINDOW w AS (ORDER BY lineage) ORDER BY lineage");
	for (uint32_t i = from; i < out->count && query_next(&q);) {
		uint32_t place = (uint32_t)query_col(&q, 1) * 2, below = (uint32_t)query_col(&q, 2);

		if (out->v[i].id != (uint32_t)query_col(&q, 0))
			continue;
		out->v[i].lft = place;
		out->v[i++].rgt = place + 2 * below + 1;
	}
	query_end(&q);
}

static void places_read(struct request *r, struct assoc_places *all, const char *cluster)
{
	struct query q;

	query_begin(&q, r->db, "SELECT count(*) OVER (), lineage FROM assoc WHERE cluster=");
	query_str(&q, "", cluster);
	query_add(&q, " ORDER BY lineage");
	while (query_next(&q)) {
		if (!all->lineage)
			all->lineage = arena_alloc(&all->mem, (size_t)query_col(&q, 0) * sizeof(*all->lineage));
		all->lineage[all->count++] = arena_strdup(&all->mem, query_text(&q, 1));
	}
	query_end(&q);
}

uint32_t assoc_place(struct request *r, struct assoc_places *all, const char *cluster, const char *lineage)
{
	struct slurmdb_assoc_rec one = { .lineage = lineage, .cluster = cluster };
	uint32_t low = 0;

	if (!lineage)
		return 0;
	if (++all->asked <= FEW) {
		place_set(r, &one);
		return one.lft;
	}
	if (!all->lineage)
		places_read(r, all, cluster);
	for (uint32_t high = all->count; low < high; ) {
		uint32_t mid = low + (high - low) / 2;

		if (strcmp(all->lineage[mid], lineage) <= 0)
			low = mid + 1;
		else
			high = mid;
	}
	return 2 * low;
}

enum err assoc_load(struct request *r, const struct slurmdb_assoc_cond *c, struct assoc_list *out)
{
	uint32_t flags = assoc_cond_flags(c);
	uint32_t hide = PRIVATE_USERS |
			(flags & (ASSOCCOND_USAGE | ASSOCCOND_NG_USAGE) ? PRIVATE_USAGE : 0);
	bool own = r->set->hide & hide && !who_is_operator(r);
	struct handed *all = NULL;
	const char **cluster;
	uint32_t n = clusters_asked(r, LIST_OF(c, cluster), &cluster);
	enum err e = E_OK;

	for (uint32_t i = 0; i < n && !e; i++) {
		uint32_t from = out->count;
		struct query q;

		query_begin(&q, r->db,
			    "SELECT qos, delta_qos, deleted, a.* FROM assoc a WHERE a.cluster=");
		query_str(&q, "", cluster[i]);
		assoc_cond_add(&q, c);
		if (own)
			who_sees_add(&q, r);
		query_add(&q, " ORDER BY a.lineage");
		while (query_next(&q)) {
			struct slurmdb_assoc_rec *rec = list_more(out, r->mem);
			const char *qos = arena_strdup(r->mem, query_text(&q, 0));
			const char *delta = arena_strdup(r->mem, query_text(&q, 1));
			bool deleted = query_col(&q, 2);

			wire_init(&slurmdb_assoc_rec_desc, rec);
			limits_load(&q, rec, r->mem);
			rec_tidy(rec);
			rec->flags |= deleted ? ASSOC_DELETED : 0;
			rec_complete(r, &all, flags, qos, delta, rec);
			if (!qos_wanted(c, rec))
				continue;
			if (!out->answered)
				out->count++;
			else if (!answer_add(r, &slurmdb_assoc_rec_desc, rec))
				break;
		}
		e = query_end(&q);
		if (!e && wire_dbd_has_places(r->version))
			places_set(r, out, from, cluster[i]);
		if (!e && flags & (ASSOCCOND_USAGE | ASSOCCOND_NG_USAGE))
			e = usage_of_assocs(r, cluster[i], out->v + from, out->count - from, flags,
					    c);
	}
	return e;
}

bool assoc_whole(struct request *r, const struct slurmdb_assoc_rec *a, struct slurmdb_assoc_rec *out)
{
	const char *id = arena_printf(r->mem, "%u", a->id), *cluster = a->cluster;
	struct slurmdb_assoc_cond c;
	struct assoc_list l = { 0 };

	wire_init(&slurmdb_assoc_cond_desc, &c);
	c.cluster_list = &cluster;
	c.id_list = &id;
	c.cluster_list_count = c.id_list_count = 1;
	if (assoc_load(r, &c, &l) || !l.count)
		return false;
	*out = l.v[0];
	return true;
}

bool assoc_row(struct request *r, const char *cluster, const char *acct, const char *user,
		const char *partition, struct slurmdb_assoc_rec *out)
{
	struct query q;
	bool found;

	query_begin(&q, r->db, "SELECT * FROM assoc WHERE deleted=0 AND cluster=");
	query_str(&q, "", cluster);
	query_str(&q, " AND acct=", acct);
	query_str(&q, " AND user=", user ? user : "");
	query_str(&q, " AND partition=", partition ? partition : "");
	wire_init(&slurmdb_assoc_rec_desc, out);
	found = query_next(&q);
	if (found)
		limits_load(&q, out, r->mem);
	query_end(&q);
	rec_tidy(out);
	return found;
}

enum err assoc_get(struct request *r)
{
	uint32_t later = ASSOCCOND_USAGE | ASSOCCOND_NG_USAGE;
	struct assoc_list l = { .answered = !(assoc_cond_flags(r->body) & later) &&
					    !wire_dbd_has_places(r->version) };
	enum err e;

	answer_begin(r, DBD_GOT_ASSOCS);
	e = assoc_load(r, r->body, &l);
	if (e)
		return e;
	for (uint32_t i = 0; i < l.count; i++)
		answer_add(r, &slurmdb_assoc_rec_desc, &l.v[i]);
	answer_end(r, 0);
	return E_OK;
}
