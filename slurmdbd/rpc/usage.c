/* SPDX-License-Identifier: Apache-2.0
 *
 * See usage.h. */
#include "slurmdbd/rpc/usage.h"

#include <stdlib.h>
#include <time.h>

#include "slurmdbd/roll/roll.h"
#include "slurmdbd/rpc/assoc.h"
#include "wire/proto/assoc.h"
#include "wire/proto/dbd_cond.h"
#include "wire/proto/dbd_list.h"
#include "wire/proto/dbd_rec.h"

/* Times are the client's, and are calculated with. */
static int64_t time_sane(int64_t t)
{
	return t < 0 ? 0 : t > UINT32_MAX * INT64_C(1000) ? UINT32_MAX * INT64_C(1000) : t;
}

int usage_period(int64_t now, int64_t *start, int64_t *end)
{
	struct tm a, b;
	time_t t;

	*start = time_sane(*start);
	*end = time_sane(*end);
	/* yesterday, when nothing was said */
	*end = *end ? roll_floor(*end, ROLL_HOUR) : roll_floor(now, ROLL_DAY);
	*start = *start ? roll_floor(*start, ROLL_HOUR)
			: roll_floor(roll_floor(now, ROLL_DAY) - 43200, ROLL_DAY);
	if (*end - *start < 3600)
		*end = *start + 3600;
	t = *start;
	localtime_r(&t, &a);
	t = *end;
	localtime_r(&t, &b);
	if (a.tm_hour || b.tm_hour || *end - *start < 86400 || *end > now)
		return ROLL_HOUR;
	return a.tm_mday == 1 && b.tm_mday == 1 && *end - *start > 86400 ? ROLL_MONTH : ROLL_DAY;
}

/* Rows in the order of the records that take them: column 0 is the record's id. */
static void rows_take(struct request *r, struct query *q, uint32_t id, bool *more,
		      struct slurmdb_accounting_rec **list, uint32_t *count)
{
	uint32_t cap = 0;

	while (*more && (uint32_t)query_col(q, 0) == id) {
		struct slurmdb_accounting_rec *a;

		if (*count == cap) {
			cap = cap ? cap * 2 : 8;
			a = arena_alloc(r->mem, cap * sizeof *a);
			if (*count)
				memcpy(a, *list, *count * sizeof *a);
			*list = a;
		}
		a = &(*list)[(*count)++];
		wire_init(&slurmdb_accounting_rec_desc, a);
		query_load(q, &slurmdb_accounting_rec_desc, a, r->mem);
		a->id = id;
		a->tres_rec.id = (uint32_t)query_col(q, 1);
		a->tres_rec.type = arena_strdup(r->mem, query_text(q, 5));
		a->tres_rec.name = arena_strdup(r->mem, query_text(q, 6));
		*more = query_next(q);
	}
}

static void usage_where(struct query *q, int64_t cl, enum usage_kind kind, int period,
			int64_t start, int64_t end)
{
	query_int(q, " WHERE u.cl=", cl);
	query_int(q, " AND u.kind=", kind);
	query_int(q, " AND u.period=", period);
	query_int(q, " AND u.start>=", start);
	query_int(q, " AND u.start<", end);
}

/* ---- associations ------------------------------------------------------ */

struct tres_name {
	uint32_t id;
	const char *type, *name;
};

/* An association that used something, or is above one that did. */
struct user_of {
	uint32_t id, above;             /* above: the next that counts its usage, 0 for none */
	struct slurmdb_assoc_rec *rec;  /* NULL: it was not asked for */
	uint32_t cap;                   /* of its list */
};

/* All that a list of sums is made from.  Thousands of them are added up here and not in SQL,
 * which would have to sort each again for every account above it. */
struct sums {
	struct request *r;
	const char *cluster;
	struct tres_name *tres;
	uint32_t tres_count;
	struct user_of *slot;           /* by id, where it hashes to or after that */
	uint32_t slots, used;
	struct slurmdb_accounting_rec blank;
};

static struct user_of *slot_find(struct sums *t, uint32_t id)
{
	uint32_t i = id * 2654435761u & (t->slots - 1);

	while (t->slot[i].id && t->slot[i].id != id)
		i = (i + 1) & (t->slots - 1);
	return &t->slot[i];
}

static void slots_grow(struct sums *t)
{
	struct user_of *old = t->slot;
	uint32_t n = t->slots;

	t->slots = n ? n * 2 : 64;
	t->slot = arena_zalloc(t->r->mem, t->slots * sizeof *t->slot);
	for (uint32_t i = 0; i < n; i++)
		if (old[i].id)
			*slot_find(t, old[i].id) = old[i];
}

static struct user_of *slot_add(struct sums *t, uint32_t id)
{
	struct user_of *u;

	if ((t->used + 1) * 2 > t->slots)
		slots_grow(t);
	u = slot_find(t, id);
	t->used += !u->id;
	u->id = id;
	return u;
}

/* The association to which the usage of association `id` is added: as a rule its parent.  sreport since 25.05 expects a
 * user's usage in a partition also in the user's association without a partition; earlier releases add the two up. */
static uint32_t counted_by(const struct sums *t, uint32_t id)
{
	struct query q;

	query_begin(&q, t->r->db, "SELECT ifnull((SELECT p.id FROM assoc p WHERE a.partition<>'' AND p.cluster=a.cluster"
				  " AND p.acct=a.acct AND p.user=a.user AND p.partition=''");
	query_int(&q, " AND ", wire_version_in(t->r->version, SINCE(25_05)));
	query_str(&q, "), a.parent_id) FROM assoc a WHERE a.cluster=", t->cluster);
	query_int(&q, " AND a.id=", id);
	return (uint32_t)query_value(&q, 0);
}

/* One that was not asked for may still be between two that were. */
static struct user_of *slot_get(struct sums *t, uint32_t id)
{
	struct user_of *u = slot_find(t, id);

	if (u->id)
		return u;
	u = slot_add(t, id);
	u->above = counted_by(t, id);
	return u;
}

static void tres_load(struct sums *t)
{
	uint32_t cap = 0;
	struct query q;

	query_begin(&q, t->r->db, "SELECT id, type, nullif(name,'') FROM tres ORDER BY id");
	while (query_next(&q)) {
		if (t->tres_count == cap) {
			struct tres_name *more;

			cap = cap ? cap * 2 : 16;
			more = arena_alloc(t->r->mem, cap * sizeof *more);
			if (t->tres_count)
				memcpy(more, t->tres, t->tres_count * sizeof *more);
			t->tres = more;
		}
		t->tres[t->tres_count++] = (struct tres_name){
			(uint32_t)query_col(&q, 0), arena_strdup(t->r->mem, query_text(&q, 1)),
			arena_strdup(t->r->mem, query_text(&q, 2))
		};
	}
	query_end(&q);
}

static struct slurmdb_accounting_rec *sums_more(struct sums *t, struct user_of *u)
{
	struct slurmdb_assoc_rec *rec = u->rec;

	if (rec->accounting_list_count == u->cap) {
		struct slurmdb_accounting_rec *more;

		u->cap = u->cap ? u->cap * 2 : 16;
		more = arena_alloc(t->r->mem, u->cap * sizeof *more);
		if (rec->accounting_list_count)
			memcpy(more, rec->accounting_list,
			       rec->accounting_list_count * sizeof *more);
		rec->accounting_list = more;
	}
	return &rec->accounting_list[rec->accounting_list_count++];
}

/* Rows come by time, so a sum that is there already is among the last; those of one time
 * are kept by TRES. */
static void sum_add(struct sums *t, struct user_of *u, const struct slurmdb_accounting_rec *a)
{
	struct slurmdb_accounting_rec *v = u->rec->accounting_list, *at;
	uint32_t i = u->rec->accounting_list_count;

	while (i && v[i - 1].period_start == a->period_start &&
	       (v[i - 1].tres_rec.id > a->tres_rec.id ||
		(v[i - 1].tres_rec.id == a->tres_rec.id && v[i - 1].id_alt > a->id_alt)))
		i--;
	if (i && v[i - 1].period_start == a->period_start &&
	    v[i - 1].tres_rec.id == a->tres_rec.id && v[i - 1].id_alt == a->id_alt) {
		v[i - 1].alloc_secs += a->alloc_secs;
		return;
	}
	at = sums_more(t, u);
	v = u->rec->accounting_list;
	memmove(&v[i + 1], &v[i], (size_t)(at - &v[i]) * sizeof *v);
	v[i] = *a;
	v[i].id = u->id;
}

static void row_add(struct sums *t, struct query *q, bool alone)
{
	struct slurmdb_accounting_rec a = t->blank;
	uint32_t id = (uint32_t)query_col(q, 1), tres = (uint32_t)query_col(q, 3);

	a.period_start = query_col(q, 0);
	a.id_alt = (uint32_t)query_col(q, 2);
	a.alloc_secs = (uint64_t)query_col(q, 4);
	a.tres_rec.id = tres;
	for (uint32_t i = 0; i < t->tres_count && t->tres[i].id <= tres; i++)
		if (t->tres[i].id == tres) {
			a.tres_rec.type = t->tres[i].type;
			a.tres_rec.name = t->tres[i].name;
		}
	for (int depth = 0; id && depth < 1000; depth++) {
		struct user_of *u = slot_get(t, id);

		if (u->rec)
			sum_add(t, u, &a);
		id = alone ? 0 : u->above;
	}
}

enum err usage_of_assocs(struct request *r, const char *cluster, struct slurmdb_assoc_rec *v,
			 uint32_t count, uint32_t flags, const struct slurmdb_assoc_cond *c)
{
	struct sums t = { .r = r, .cluster = cluster };
	enum usage_kind kind = flags & ASSOCCOND_QOS_USAGE ? USAGE_QOS : USAGE_ASSOC;
	int64_t start = c->usage_start, end = c->usage_end;
	int period = usage_period(r->now, &start, &end);
	struct query q;

	wire_init(&slurmdb_accounting_rec_desc, &t.blank);
	tres_load(&t);
	slots_grow(&t);
	for (uint32_t i = 0; i < count; i++) {
		struct user_of *u = slot_add(&t, v[i].id);

		u->rec = &v[i];
		if (count > 1)  /* a single one may be as a client says, and nobody asks for what is above it */
			u->above = v[i].partition ? counted_by(&t, v[i].id) : v[i].parent_id;
	}
	query_begin(&q, r->db, "SELECT u.start, u.id, u.id_alt, u.tres, u.alloc_secs FROM usage u");
	usage_where(&q, cluster_number(r, cluster), kind, period, start, end);
	if (kind == USAGE_QOS)
		query_in(&q, "u.id_alt", LIST_OF(c, qos));
	query_add(&q, " ORDER BY u.start");
	while (query_next(&q))
		row_add(&t, &q, flags & ASSOCCOND_NG_USAGE);
	return query_end(&q);
}

enum err usage_of_wckeys(struct request *r, const char *cluster, struct slurmdb_wckey_rec *v,
			 uint32_t count, int64_t start, int64_t end)
{
	int period = usage_period(r->now, &start, &end);
	enum err e = E_OK;

	for (uint32_t i = 0; i < count && !e; i++) {
		struct query q;
		bool more;

		query_begin(
		    &q, r->db,
		    "SELECT u.id, u.tres, u.id_alt, u.start AS period_start, u.alloc_secs,"
		    " t.type AS type, nullif(t.name,'') AS name FROM usage u LEFT JOIN tres t ON"
		    " t.id=u.tres WHERE u.kind=2 AND u.cl=");
		query_int(&q, "", cluster_number(r, cluster));
		query_int(&q, " AND u.period=", period);
		query_int(&q, " AND u.start>=", start);
		query_int(&q, " AND u.start<", end);
		query_int(&q, " AND u.id=", v[i].id);
		query_add(&q, " ORDER BY u.start, u.tres");
		more = query_next(&q);
		rows_take(r, &q, v[i].id, &more, &v[i].accounting_list,
			  &v[i].accounting_list_count);
		e = query_end(&q);
	}
	return e;
}

enum err usage_of_cluster(struct request *r, struct slurmdb_cluster_rec *rec, int64_t start,
			  int64_t end)
{
	int period = usage_period(r->now, &start, &end);
	uint32_t cap = 0;
	struct query q;

	query_begin(&q, r->db,
		    "SELECT u.tres, u.count, u.start AS period_start, u.alloc_secs, u.down_secs,"
		    " u.pdown_secs, u.idle_secs, u.plan_secs, u.over_secs, t.type AS type,"
		    " nullif(t.name,'') AS name FROM cluster_usage u LEFT JOIN tres t ON"
		    " t.id=u.tres WHERE u.cl=");
	query_int(&q, "", cluster_number(r, rec->name));
	query_int(&q, " AND u.period=", period);
	query_int(&q, " AND u.start>=", start);
	query_int(&q, " AND u.start<", end);
	query_add(&q, " ORDER BY u.start, u.tres");
	while (query_next(&q)) {
		struct slurmdb_cluster_accounting_rec *a;

		if (rec->accounting_list_count == cap) {
			cap = cap ? cap * 2 : 8;
			a = arena_alloc(r->mem, cap * sizeof *a);
			if (rec->accounting_list_count)
				memcpy(a, rec->accounting_list,
				       rec->accounting_list_count * sizeof *a);
			rec->accounting_list = a;
		}
		a = &rec->accounting_list[rec->accounting_list_count++];
		wire_init(&slurmdb_cluster_accounting_rec_desc, a);
		query_load(&q, &slurmdb_cluster_accounting_rec_desc, a, r->mem);
		a->tres_rec.id = (uint32_t)query_col(&q, 0);
		a->tres_rec.count = (uint64_t)query_col(&q, 1);
		a->tres_rec.type = arena_strdup(r->mem, query_text(&q, 9));
		a->tres_rec.name = arena_strdup(r->mem, query_text(&q, 10));
	}
	return query_end(&q);
}

/* ---- requests for one record's usage ----------------------------------- */

/* May he see it?  Whose it is, q knows: the request names the record by its number, and
 * the names beside that could be anybody's. */
static enum err usage_refuse(struct request *r, struct query *q, const char *cluster, uint32_t id)
{
	const char *user = NULL, *acct = NULL;

	query_str(q, " WHERE cluster=", cluster);
	query_int(q, " AND id=", id);
	if (query_next(q)) {
		user = arena_strdup(r->mem, query_text(q, 0));
		acct = arena_strdup(r->mem, query_text(q, 1));
	}
	query_end(q);
	if (!(r->set->hide & PRIVATE_USAGE) || who_is_operator(r) ||
	    (user && streq(user, r->s->user)) ||
	    (acct && !r->set->disable_coord && who_coordinates(r, acct)))
		return E_OK;
	r->comment = "Problem getting usage info";
	return E_ACCESS_DENIED;
}

enum err usage_assoc(struct request *r)
{
	struct dbd_assoc_usage m = *(const struct dbd_assoc_usage *)r->body;
	struct slurmdb_assoc_cond c;
	struct query q;
	enum err e;

	query_begin(&q, r->db, "SELECT user, acct FROM assoc");
	e = usage_refuse(r, &q, m.rec.cluster, m.rec.id);
	if (e || !m.rec.id || !m.rec.cluster)
		return e ? e : E_FAIL;
	wire_init(&slurmdb_assoc_cond_desc, &c);
	c.usage_start = m.start;
	c.usage_end = m.end;
	c.qos_list = m.rec.qos_list;
	c.qos_list_count = m.rec.qos_list_count;
	e = usage_of_assocs(r, m.rec.cluster, &m.rec, 1, c.qos_list_count ? ASSOCCOND_QOS_USAGE : 0,
			    &c);
	answer_body(r, DBD_GOT_ASSOC_USAGE, &m);
	return e;
}

enum err usage_wckey(struct request *r)
{
	struct dbd_wckey_usage m = *(const struct dbd_wckey_usage *)r->body;
	struct query q;
	enum err e;

	query_begin(&q, r->db, "SELECT user, NULL FROM wckey");
	e = usage_refuse(r, &q, m.rec.cluster, m.rec.id);
	if (e || !m.rec.id || !m.rec.cluster)
		return e ? e : E_FAIL;
	e = usage_of_wckeys(r, m.rec.cluster, &m.rec, 1, m.start, m.end);
	answer_body(r, DBD_GOT_WCKEY_USAGE, &m);
	return e;
}

enum err usage_cluster(struct request *r)
{
	struct dbd_cluster_usage m = *(const struct dbd_cluster_usage *)r->body;
	enum err e;

	if (!m.rec.name || !m.rec.name[0])
		return E_FAIL;
	e = usage_of_cluster(r, &m.rec, m.start, m.end);
	answer_body(r, DBD_GOT_CLUSTER_USAGE, &m);
	return e;
}
