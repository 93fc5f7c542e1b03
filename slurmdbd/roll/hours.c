/* SPDX-License-Identifier: Apache-2.0
 *
 * See hours.h.
 *
 * A cluster's time in an hour is what it has (the event of its registration) times the
 * hour.  Of that, nodes were down, reservations held some, jobs used some, and jobs
 * waited for what was idle (planned).  What jobs used inside a reservation is counted
 * with the reservation; what nobody used of it belongs to those who could have. */
#include "slurmdbd/roll/hours.h"

#include <stdlib.h>

#include "slurmdbd/roll/tally.h"
#include "wire/base/hostlist.h"
#include "wire/base/log.h"
#include "wire/states.h"

#define HOUR 3600
#define RESV_MAINT 0x01u
#define RESV_IGNORE_JOBS 0x40u

enum { KIND_ASSOC, KIND_QOS, KIND_WCKEY };

struct hour {
	int64_t start, end; /* for which the cluster was registered */
	struct tallies has;
};

struct resv {
	uint32_t id;
	uint64_t flags;
	int64_t row_start, start, end;
	int64_t begins, ends;           /* start and end, also where they lie outside these hours */
	const char *assocs;
	char **node;
	uint32_t nodes;
	struct tallies has;
	struct tallies used[HOURS_MAX]; /* by its jobs */
	double unused;      /* seconds */
};

/* The controller was away. */
struct absence {
	int64_t start, end;
	struct absence *next;
};

struct roll {
	struct db *db;
	const struct settings *set;
	int64_t cl, start;
	int64_t whole_from;             /* earlier hours lack jobs that were purged: what was counted with those stays */
	int64_t counted;                /* the end of the last hour that was ever counted: unused_wall has all before it */
	uint32_t hours;
	struct arena mem;
	struct hour hour[HOURS_MAX];
	struct shares shares;
	struct resv *resv;
	uint32_t resvs;
	struct absence *absences;
};

static int64_t later(int64_t a, int64_t b)
{
	return a > b ? a : b;
}
static int64_t earlier(int64_t a, int64_t b)
{
	return a < b ? a : b;
}

/* Seconds that two spans have in common. */
static int64_t common(int64_t a, int64_t b, int64_t c, int64_t d)
{
	return later(0, earlier(b, d) - later(a, c));
}

/* ---- sums -------------------------------------------------------------- */

enum what { ALLOC, DOWN, NOT_DOWN, PDOWN, TOTAL };

struct adding {
	struct tallies *to;
	enum what what;
	int64_t secs, stopped; /* stopped: a suspended job uses no CPU */
	bool make;
};

static void add_one(uint32_t tres, uint64_t count, void *arg)
{
	const struct adding *a = arg;
	/* jobs share nodes, so the time of those is no measure of a cluster */
	struct tally *t = tally_of(a->to, tres, a->make && (a->what != TOTAL || tres != TRES_NODE));
	int64_t secs = tres == TRES_CPU ? later(0, a->secs - a->stopped) : a->secs;
	int64_t n = tres == TRES_ENERGY ? (int64_t)count : (int64_t)count * secs;

	if (!t)
		return;
	if (a->what == TOTAL) {
		t->count = count;
		t->total += (int64_t)count * a->secs;
	} else if (a->what == DOWN) {
		t->down += n;
	} else if (a->what == NOT_DOWN) {
		t->down -= earlier(n, t->down);
	} else if (a->what == PDOWN) {
		t->pdown += n;
	} else {
		t->alloc += n;
	}
}

static void add_text(struct tallies *to, const char *tres, enum what what, int64_t secs,
		     int64_t stopped, bool make)
{
	struct adding a = { to, what, secs, stopped, make };

	if (secs > 0)
		tres_each(tres, add_one, &a);
}

/* ---- reservations ------------------------------------------------------ */

static enum err resvs_load(struct roll *r)
{
	int64_t end = r->start + r->hours * HOUR;
	struct query q;

	query_begin(&q, r->db,
		    "SELECT id, flags, time_start, max(time_start, time_force), time_end,"
		    " assocs, nodes, tres_str, unused_wall FROM resv WHERE cl=");
	query_int(&q, "", r->cl);
	query_int(&q, " AND time_start<", end);
	query_int(&q, " AND time_end>=", r->start);
	query_add(&q, " ORDER BY time_start");
	while (query_next(&q)) {
		struct resv *v;
		struct err_text why;

		r->resv = mem_realloc(r->resv, (r->resvs + 1) * sizeof *r->resv);
		v = &r->resv[r->resvs++];
		*v = (struct resv){ .id = (uint32_t)query_col(&q, 0),
				    .flags = (uint64_t)query_col(&q, 1),
				    .row_start = query_col(&q, 2),
				    .start = later(query_col(&q, 3), r->start),
				    .end = earlier(query_col(&q, 4), end),
				    .begins = query_col(&q, 3),
				    .ends = query_col(&q, 4) };
		v->assocs = arena_strdup(&r->mem, query_text(&q, 5));
		if (hostlist_expand(query_text(&q, 6), &r->mem, &v->node, &v->nodes, &why))
			v->nodes = 0;
		add_text(&v->has, query_text(&q, 7), TOTAL, v->end - v->start, 0, true);
		v->unused = (double)common(v->start, v->end, r->counted, end) +
			    (v->row_start >= later(r->start, r->counted) ? 0 : (double)query_col(&q, 8));
	}
	return query_end(&q);
}

/* A job has run in the reservation for so long: its share of the first resource that both have is not unused. */
static void resv_use(struct resv *v, const char *tres, int64_t secs)
{
	struct tallies used = { 0 };

	add_text(&used, tres, TOTAL, 1, 0, true);
	for (uint32_t k = 0; k < v->has.count; k++) {
		const struct tally *t = tally_of(&used, v->has.v[k].tres, false);

		if (!v->has.v[k].count || !t)
			continue;
		v->unused -= (double)secs * (double)t->count / (double)v->has.v[k].count;
		break;
	}
	if (v->unused < 0)
		v->unused = 0;
	tallies_fini(&used);
}

/* Nobody knows what single hours have added to a reservation's unused time.  So when the last of its hours is counted
 * again, the time is found anew from all its jobs, unless some of those were purged. */
static enum err resv_unused_anew(struct roll *r, struct resv *v)
{
	int64_t last = earlier(v->ends, r->counted);
	struct query q;

	if (last <= v->start || last > v->end || v->begins < r->whole_from)
		return E_OK;
	v->unused = (double)(v->end - v->begins);
	query_begin(&q, r->db, "SELECT start, " JOB_UNTIL ", tres_alloc_str FROM job j WHERE cl=");
	query_int(&q, "", r->cl);
	query_int(&q, " AND " JOB_UNTIL ">=", v->begins);
	query_int(&q, " AND eligible>0 AND eligible<", v->end);
	query_int(&q, " AND start>0 AND resvid=", v->id);
	while (query_next(&q))
		resv_use(v, query_text(&q, 2), common(query_col(&q, 0), query_col(&q, 1), v->begins, v->end));
	return query_end(&q);
}

/* What it held of the cluster, hour by hour. */
static void resvs_count(struct roll *r)
{
	for (uint32_t i = 0; i < r->resvs; i++) {
		const struct resv *v = &r->resv[i];

		if (v->flags & RESV_IGNORE_JOBS)
			continue;
		for (uint32_t h = 0; h < r->hours; h++) {
			struct hour *o = &r->hour[h];
			int64_t secs = common(v->start, v->end, r->start + h * HOUR,
					      r->start + (h + 1) * HOUR);

			for (uint32_t k = 0; k < v->has.count && secs && o->end; k++) {
				struct tally *t = tally_of(&o->has, v->has.v[k].tres, false);

				if (t && v->flags & RESV_MAINT)
					t->pdown += (int64_t)v->has.v[k].count * secs;
				else if (t)
					t->alloc += (int64_t)v->has.v[k].count * secs;
			}
		}
	}
}

static bool resv_has_node(const struct resv *v, const char *node)
{
	for (uint32_t i = 0; i < v->nodes; i++)
		if (!strcmp(v->node[i], node))
			return true;
	return false;
}

/* ---- events ------------------------------------------------------------ */

static enum err registrations_count(struct roll *r)
{
	int64_t end = r->start + r->hours * HOUR;
	struct query q;

	query_begin(&q, r->db,
		    "SELECT period_start, iif(period_end, period_end, 4294967296), tres_str,"
		    " state FROM event WHERE node_name='' AND cl=");
	query_int(&q, "", r->cl);
	query_int(&q, " AND period_start<", end);
	query_int(&q, " AND (period_end=0 OR period_end>=", r->start);
	query_add(&q, ") ORDER BY state, period_start");
	while (query_next(&q)) {
		if (query_col(&q, 3)) {
			struct absence *a = arena_alloc(&r->mem, sizeof(*a));

			*a = (struct absence){ query_col(&q, 0), query_col(&q, 1), r->absences };
			r->absences = a;
		}
		for (uint32_t h = 0; h < r->hours; h++) {
			int64_t from = r->start + h * HOUR, to = from + HOUR;
			int64_t secs = common(query_col(&q, 0), query_col(&q, 1), from, to);
			struct hour *o = &r->hour[h];

			if (!secs)
				continue;
			if (query_col(&q, 3)) { /* the controller was away */
				add_text(&o->has, query_text(&q, 2), DOWN, secs, 0, false);
				continue;
			}
			if (!o->end)
				o->start = later(query_col(&q, 0), from);
			o->end = earlier(query_col(&q, 1), to);
			add_text(&o->has, query_text(&q, 2), TOTAL, secs, 0, true);
		}
	}
	return query_end(&q);
}

struct node_away {
	struct adding all;
	struct resv *in;                /* the reservation that has had the node longest meanwhile, or NULL */
	int64_t held;                   /* for so many seconds */
};

/* Resources that a reservation holds are counted with the reservation. */
static void away_add(uint32_t tres, uint64_t count, void *arg)
{
	const struct node_away *a = arg;
	struct adding rest = a->all;

	if (a->in && tally_of(&a->in->has, tres, false))
		rest.secs -= a->held;
	if (rest.secs > 0)
		add_one(tres, count, &rest);
}

static enum err nodes_count(struct roll *r)
{
	int64_t end = r->start + r->hours * HOUR;
	struct query q;

	query_begin(&q, r->db,
		    "SELECT node_name, period_start, iif(period_end, period_end, 4294967296),"
		    " tres_str, state FROM event WHERE node_name<>'' AND cl=");
	query_int(&q, "", r->cl);
	query_int(&q, " AND NOT state & ", NODE_STATE_MAINT);
	query_int(&q, " AND period_start<", end);
	query_int(&q, " AND (period_end=0 OR period_end>=", r->start);
	query_add(&q, ")");
	while (query_next(&q)) {
		uint32_t state = (uint32_t)query_col(&q, 4);
		bool planned = (state & NODE_STATE_BASE) == NODE_STATE_FUTURE ||
			       state & NODE_STATE_POWERED_DOWN;

		for (uint32_t h = 0; h < r->hours; h++) {
			struct hour *o = &r->hour[h];
			int64_t from = later(query_col(&q, 1), o->start),
				to = earlier(query_col(&q, 2), o->end);
			struct node_away a = { { &o->has, planned ? PDOWN : DOWN, to - from, 0, false }, NULL, 0 };

			for (struct resv *v = r->resv; v < r->resv + r->resvs && to > from; v++)
				if (!(v->flags & RESV_IGNORE_JOBS) && common(from, to, v->start, v->end) > a.held &&
				    resv_has_node(v, query_text(&q, 0))) {
					a.in = v;
					a.held = common(from, to, v->start, v->end);
				}
			tres_each(query_text(&q, 3), away_add, &a);
		}
	}
	return query_end(&q);
}

/* ---- jobs -------------------------------------------------------------- */

struct job {
	int64_t index, eligible, start, end; /* end: now or later when it is not over */
	uint32_t assoc, qos, wckey, pending, resv, cpus;
	bool suspended;
	const char *tres;
};

struct sharing {
	struct roll *r;
	struct share s;
	int64_t secs, stopped;
};

static void share_one(uint32_t tres, uint64_t count, void *arg)
{
	const struct sharing *a = arg;
	struct share s = a->s;
	int64_t secs = tres == TRES_CPU ? later(0, a->secs - a->stopped) : a->secs;

	s.tres = tres;
	s.secs = tres == TRES_ENERGY ? (int64_t)count : (int64_t)count * secs;
	share_add(&a->r->shares, s);
}

static int64_t job_stopped(struct roll *r, const struct job *j, int64_t from, int64_t to)
{
	struct query q;

	if (!j->suspended)
		return 0;
	query_begin(&q, r->db,
		    "SELECT sum(max(0, min(iif(end, end, 4294967296), ?1) - max(start, ?2)))"
		    " FROM suspend WHERE db_index=?3");
	query_int(&q, NULL, to);
	query_int(&q, NULL, from);
	query_int(&q, NULL, j->index);
	return query_value(&q, 0);
}

/* Time for which a job had to wait: it could have run if there had been room. */
static void job_planned(const struct job *j, struct hour *o, int64_t since, int64_t until)
{
	int64_t from = later(later(j->eligible, since), o->start),
		to = earlier(j->start ? earlier(j->start, o->end) : o->end, until);
	struct tally *t = o->end ? tally_of(&o->has, TRES_CPU, false) : NULL;

	if (t && to > from && (!j->start || j->start >= o->start))
		t->plan += (to - from) * (int64_t)j->cpus * (j->pending ? j->pending : 1);
}

/* In a reservation: its time is counted already, unless it ignores jobs. */
static void job_in_resv(struct roll *r, const struct job *j, uint32_t h, int64_t from, int64_t to)
{
	for (uint32_t i = 0; i < r->resvs; i++) {
		struct resv *v = &r->resv[i];
		int64_t secs = common(from, to, v->start, v->end);

		if (v->id == j->resv && v->flags & RESV_IGNORE_JOBS)
			job_planned(j, &r->hour[h], v->start, v->end);
		if (v->id != j->resv || !secs)
			continue;
		if (v->flags & RESV_IGNORE_JOBS && r->hour[h].end)
			add_text(&r->hour[h].has, j->tres, ALLOC, secs, 0, false);
		add_text(&v->used[h], j->tres, ALLOC, secs, 0, true);
		if (from >= r->counted)
			resv_use(v, j->tres, secs);
	}
}

static void job_hour(struct roll *r, const struct job *j, uint32_t h)
{
	int64_t from = r->start + h * HOUR, to = from + HOUR;
	int64_t start = j->start ? later(j->start, from) : 0, end = earlier(j->end, to);
	int64_t secs = start && end > start ? end - start : 0;
	int64_t stopped = secs ? job_stopped(r, j, start, end) : 0;
	struct sharing a = { .r = r,
			     .secs = secs,
			     .stopped = stopped,
			     .s = { .hour = h, .kind = KIND_ASSOC, .id = j->assoc } };

	if (j->eligible >= to || j->end < from)
		return;
	if (secs) {
		tres_each(j->tres, share_one, &a);
		a.s.kind = KIND_QOS;
		a.s.id_alt = j->qos;
		tres_each(j->tres, share_one, &a);
		if (r->set->track_wckey) {
			a.s.kind = KIND_WCKEY;
			a.s.id = j->wckey;
			a.s.id_alt = 0;
			tres_each(j->tres, share_one, &a);
		}
	}
	for (const struct absence *away = secs ? r->absences : NULL; away; away = away->next)   /* it has run all the same */
		add_text(&r->hour[h].has, j->tres, NOT_DOWN, common(start, end, away->start, away->end), 0, false);
	if (j->resv) {
		job_in_resv(r, j, h, start, end);
		return;
	}
	if (r->hour[h].end)
		add_text(&r->hour[h].has, j->tres, ALLOC, secs, stopped, false);
	job_planned(j, &r->hour[h], 0, INT64_MAX);
}

static enum err jobs_count(struct roll *r)
{
	struct query q;

	query_begin(&q, r->db,
		    "SELECT db_index, eligible, start, end, associd, qosid, wckeyid,"
		    " array_task_pending, resvid, req_cpus, time_suspended, tres_alloc_str FROM"
		    " job j WHERE cl=");
	query_int(&q, "", r->cl);
	query_int(&q, " AND " JOB_UNTIL ">=", r->start);
	query_int(&q, " AND eligible>0 AND eligible<", r->start + r->hours * HOUR);
	while (query_next(&q)) {
		struct job j = { .index = query_col(&q, 0),
				 .eligible = query_col(&q, 1),
				 .start = query_col(&q, 2),
				 .end = query_col(&q, 3),
				 .assoc = (uint32_t)query_col(&q, 4),
				 .qos = (uint32_t)query_col(&q, 5),
				 .wckey = (uint32_t)query_col(&q, 6),
				 .pending = (uint32_t)query_col(&q, 7),
				 .resv = (uint32_t)query_col(&q, 8),
				 .cpus = (uint32_t)query_col(&q, 9),
				 .suspended = query_col(&q, 10),
				 .tres = query_text(&q, 11) };

		if (!j.start && j.end)
			j.start = j.end;
		if (!j.end)
			j.end = INT64_MAX;
		for (uint32_t h = 0; h < r->hours; h++)
			job_hour(r, &j, h);
	}
	return query_end(&q);
}

/* ---- results ----------------------------------------------------------- */

/* The QOS in which the association's jobs run unless they name one. */
static uint32_t default_qos(struct roll *r, uint32_t assoc)
{
	struct query q;

	query_begin(&q, r->db,
		    "SELECT coalesce((SELECT p.def_qos_id FROM cluster c JOIN assoc a ON a.cluster=c.name JOIN assoc p ON"
		    " p.cluster=a.cluster WHERE c.id=?1 AND a.id=?2 AND p.def_qos_id>0 AND (p.id=a.id OR p.user='' AND"
		    " substr(a.lineage, 1, length(p.lineage))=p.lineage) ORDER BY length(p.lineage) DESC LIMIT 1),"
		    " (SELECT id FROM qos WHERE name='normal'), 0)");
	query_int(&q, NULL, r->cl);
	query_int(&q, NULL, assoc);
	return (uint32_t)query_value(&q, 0);
}

static void idle_charge(struct roll *r, struct resv *v, uint32_t assoc, int64_t parts)
{
	uint32_t qos = default_qos(r, assoc);

	for (uint32_t h = 0; h < r->hours; h++) {
		int64_t secs = common(v->start, v->end, r->start + h * HOUR, r->start + (h + 1) * HOUR);

		for (const struct tally *t = v->has.v; secs && t < v->has.v + v->has.count; t++) {
			int64_t idle = (int64_t)t->count * secs - tally_of(&v->used[h], t->tres, true)->alloc;
			struct share s = { .hour = h, .kind = KIND_ASSOC, .id = assoc, .tres = t->tres, .secs = idle / parts };

			if (idle <= 0)
				continue;
			share_add(&r->shares, s);
			s.kind = KIND_QOS;
			s.id_alt = qos;
			share_add(&r->shares, s);
		}
	}
}

/* What nobody used of a reservation goes in equal parts to who may use it. */
static enum err resvs_store(struct roll *r)
{
	enum err e = E_OK;

	for (uint32_t i = 0; i < r->resvs && !e; i++) {
		struct resv *v = &r->resv[i];
		int64_t parts = 0;
		struct query q;

		e = resv_unused_anew(r, v);
		if (e)
			break;
		query_begin(&q, r->db, "UPDATE resv SET unused_wall=");
		query_real(&q, "", v->unused);
		query_int(&q, " WHERE cl=", r->cl);
		query_int(&q, " AND id=", v->id);
		query_int(&q, " AND time_start=", v->row_start);
		e = query_run(&q);
		for (const char *p = v->assocs; p && *p; p += strcspn(p, ","), p += *p == ',')
			parts += *p != ',' && *p != '-';
		for (const char *p = v->assocs; p && *p && parts; p += strcspn(p, ","), p += *p == ',')
			if (*p != ',' && *p != '-')
				idle_charge(r, v, (uint32_t)strtoul(p, NULL, 10), parts);
	}
	return e;
}

/* Sums never go over what there was. */
static void tally_settle(struct tally *t)
{
	int64_t used;

	if (t->total && t->alloc > t->total)
		t->alloc = t->total;
	if (t->total && t->alloc + t->down + t->pdown > t->total) {
		t->down = earlier(t->down, t->total - t->alloc);
		t->pdown = earlier(t->pdown, t->total - t->alloc - t->down);
	}
	used = t->alloc + t->down + t->pdown;
	t->idle = t->total - used - t->plan;
	if (t->idle < 0) { /* more was waited for than was free */
		t->over -= t->idle;
		t->plan = later(0, t->plan + t->idle);
		t->idle = 0;
	}
}

static int64_t alloc_stored(const struct roll *r, int64_t start, uint32_t tres)
{
	struct query q;

	query_begin(&q, r->db, "SELECT alloc_secs FROM cluster_usage WHERE period=0");
	query_int(&q, " AND cl=", r->cl);
	query_int(&q, " AND start=", start);
	query_int(&q, " AND tres=", tres);
	return query_value(&q, 0);
}

static enum err clusters_store(struct roll *r)
{
	enum err e = E_OK;

	for (uint32_t h = 0; h < r->hours && !e; h++)
		for (uint32_t k = 0; k < r->hour[h].has.count && !e && r->hour[h].end; k++) {
			struct tally *t = &r->hour[h].has.v[k];
			int64_t v[] = { r->cl,
					0,
					r->start + h * HOUR,
					t->tres,
					(int64_t)t->count,
					0,
					0,
					0,
					0,
					0,
					0 };
			struct query q;

			tally_settle(t);
			v[5] = t->alloc;
			v[6] = t->down;
			v[7] = t->pdown;
			v[8] = t->idle;
			v[9] = t->plan;
			v[10] = t->over;
			if (v[2] < r->whole_from && t->alloc < alloc_stored(r, v[2], t->tres))
				continue;
			query_begin(
			    &q, r->db,
			    "INSERT OR REPLACE INTO cluster_usage (cl, period, start, tres,"
			    " count, alloc_secs, down_secs, pdown_secs, idle_secs, plan_secs,"
			    " over_secs) VALUES");
			for (int i = 0; i < 11; i++)
				query_int(&q, i ? "," : " (", v[i]);
			query_add(&q, ")");
			e = query_run(&q);
		}
	return e;
}

static enum err shares_store(struct roll *r)
{
	enum err e;
	struct query q;

	/* an earlier count may have had more in it */
	query_begin(&q, r->db, "DELETE FROM usage WHERE period=0 AND cl=");
	query_int(&q, "", r->cl);
	query_int(&q, " AND kind IN (0,1,2) AND start>=", later(r->start, r->whole_from));
	query_int(&q, " AND start<", r->start + r->hours * HOUR);
	e = query_run(&q);
	for (uint32_t i = 0; i < r->shares.cap && !e; i++) {
		const struct share *s = &r->shares.v[i];
		int64_t v[] = { r->cl, s->kind,   0,       r->start + s->hour * HOUR,
				s->id, s->id_alt, s->tres, s->secs };

		if (s->secs < 0)
			continue;
		query_begin(
		    &q, r->db,
		    "INSERT INTO usage (cl, kind, period, start, id, id_alt, tres, alloc_secs)"
		    " VALUES");
		for (int k = 0; k < 8; k++)
			query_int(&q, k ? "," : " (", v[k]);
		query_add(&q, ") ON CONFLICT DO UPDATE SET alloc_secs=max(alloc_secs, excluded.alloc_secs)");
		e = query_run(&q);
	}
	return e;
}

enum err hours_roll(struct db *db, const struct settings *set, int64_t cl, int64_t start,
		    int64_t end)
{
	struct roll r = { .db = db,
			  .set = set,
			  .cl = cl,
			  .start = start,
			  .hours = (uint32_t)((end - start) / HOUR) };
	struct query q;
	enum err e;

	if (r.hours > HOURS_MAX)
		r.hours = HOURS_MAX;
	query_begin(&q, db, "SELECT next FROM counter WHERE name='jobs_gone'");
	r.whole_from = query_value(&q, 0);
	query_begin(&q, db, "SELECT max(start)+3600 FROM cluster_usage WHERE period=0 AND cl=");
	query_int(&q, "", cl);
	r.counted = query_value(&q, 0);
	e = resvs_load(&r);
	if (!e)
		e = registrations_count(&r);
	if (!e)
		e = nodes_count(&r);
	resvs_count(&r);
	if (!e)
		e = jobs_count(&r);
	if (!e)
		e = resvs_store(&r);
	if (!e)
		e = clusters_store(&r);
	if (!e)
		e = shares_store(&r);
	for (uint32_t h = 0; h < r.hours; h++)
		tallies_fini(&r.hour[h].has);
	for (uint32_t i = 0; i < r.resvs; i++) {
		tallies_fini(&r.resv[i].has);
		for (uint32_t h = 0; h < r.hours; h++)
			tallies_fini(&r.resv[i].used[h]);
	}
	free(r.resv);
	shares_fini(&r.shares);
	arena_fini(&r.mem);
	return e;
}
