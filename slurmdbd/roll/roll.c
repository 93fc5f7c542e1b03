/* SPDX-License-Identifier: Apache-2.0
 *
 * See roll.h. */
#include "slurmdbd/roll/roll.h"

#include <time.h>

#include "slurmdbd/roll/hours.h"

#define HOUR 3600

int64_t roll_floor(int64_t t, enum roll_period p)
{
	time_t at = t;
	struct tm tm;

	localtime_r(&at, &tm);
	if (p == ROLL_HOUR) /* right also in an hour that comes twice */
		return t - tm.tm_min * 60 - tm.tm_sec;
	tm.tm_sec = tm.tm_min = tm.tm_hour = 0;
	if (p == ROLL_MONTH)
		tm.tm_mday = 1;
	tm.tm_isdst = -1;
	return mktime(&tm);
}

static int64_t period_next(int64_t start, enum roll_period p)
{
	time_t at = start;
	struct tm tm;

	localtime_r(&at, &tm);
	tm.tm_hour = tm.tm_min = 0;     /* where summer time begins at midnight, that day began at one */
	if (p == ROLL_DAY)
		tm.tm_mday++;
	else
		tm.tm_mon++;
	tm.tm_isdst = -1;
	return mktime(&tm);
}

/* One day from its hours, or one month from its days. */
static enum err sums_roll(struct db *db, int64_t cl, int64_t start, enum roll_period p)
{
	static const char *const texts[] = {
		"DELETE FROM usage WHERE cl=?1 AND kind IN (0,1,2) AND period=?2 AND start=?3",
		"INSERT INTO usage SELECT cl, kind, ?2, ?3, id, id_alt, tres, sum(alloc_secs)"
		" FROM usage WHERE cl=?1 AND kind IN (0,1,2) AND period=?2-1 AND start>=?3 AND"
		" start<?4 GROUP BY kind, id, id_alt, tres",
		"INSERT OR REPLACE INTO cluster_usage (cl, period, start, tres, count,"
		" alloc_secs, down_secs, pdown_secs, idle_secs, plan_secs, over_secs) SELECT cl,"
		" ?2, ?3, tres, max(count), sum(alloc_secs), sum(down_secs), sum(pdown_secs),"
		" sum(idle_secs), sum(plan_secs), sum(over_secs) FROM cluster_usage WHERE cl=?1"
		" AND period=?2-1 AND start>=?3 AND start<?4 GROUP BY tres",
	};
	enum err e = E_OK;

	for (int i = 0; i < 3 && !e; i++) {
		struct query q;

		query_begin(&q, db, texts[i]);
		query_int(&q, NULL, cl);
		query_int(&q, NULL, p);
		query_int(&q, NULL, start);
		query_int(&q, NULL, period_next(start, p));
		e = query_run(&q);
	}
	return e;
}

static void rolled_set(struct db *db, int64_t cl, const char *text, int64_t until)
{
	struct query q;

	query_begin(&q, db, text);
	query_int(&q, "", until);
	query_int(&q, " WHERE id=", cl);
	query_run(&q);
}

/* Nothing was recorded before; INT64_MAX: nothing at all.  Hosts whose clock was not set
 * yet tell of 1970, and nobody wants to wait for the hours since then. */
static int64_t first_event(struct db *db, int64_t cl)
{
	struct query q;

	query_begin(&q, db, "SELECT coalesce(min(CASE WHEN period_start>=946684800 THEN"
		    " period_start END), min(period_start)) FROM event WHERE period_start>0"
		    " AND node_name='' AND cl=");
	query_int(&q, "", cl);
	return query_value(&q, INT64_MAX);
}

/* Where each period stands; the first time that is the cluster's first event. */
static bool rolled_get(struct db *db, int64_t cl, int64_t now, int64_t rolled[3])
{
	int64_t first = first_event(db, cl);
	struct query q;
	bool any;

	query_begin(&q, db, "SELECT rolled_hour, rolled_day, rolled_month FROM cluster WHERE id=");
	query_int(&q, "", cl);
	any = query_next(&q) && first < now;
	for (int i = 0; i < 3 && any; i++) {
		rolled[i] = query_null(&q, i) ? first : query_col(&q, i);
		if (rolled[i] < first)
			rolled[i] = first;
		if (rolled[i] > now)
			rolled[i] = now;
	}
	query_end(&q);
	return any;
}

static uint64_t usec_now(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return (uint64_t)t.tv_sec * 1000000 + (uint64_t)t.tv_nsec / 1000;
}

bool roll_step(struct db *db, const struct settings *set, int64_t cl, int64_t now, uint64_t *usec)
{
	static const char *const texts[] = { "UPDATE cluster SET rolled_hour=",
					     "UPDATE cluster SET rolled_day=",
					     "UPDATE cluster SET rolled_month=" };
	int64_t rolled[3], hour_end = roll_floor(now, ROLL_HOUR);
	uint64_t begun = usec_now();

	if (!rolled_get(db, cl, now, rolled))
		return false;
	rolled[0] = roll_floor(rolled[0], ROLL_HOUR);
	if (rolled[0] < hour_end) {
		int64_t end = rolled[0] + HOURS_MAX * HOUR < hour_end ? rolled[0] + HOURS_MAX * HOUR
								      : hour_end;

		if (hours_roll(db, set, cl, rolled[0], end))
			return false;
		rolled_set(db, cl, texts[0], end);
		usec[0] += usec_now() - begun;
		return true;
	}
	for (enum roll_period p = ROLL_DAY; p <= ROLL_MONTH; p++) {
		int64_t start = roll_floor(rolled[p], p);

		if (start >= roll_floor(now, p)) {
			if (rolled[p] != start)
				rolled_set(db, cl, texts[p], start);
			continue;
		}
		if (sums_roll(db, cl, start, p))
			return false;
		rolled_set(db, cl, texts[p], period_next(start, p));
		usec[p] += usec_now() - begun;
		return true;
	}
	return false;
}

enum err roll_span(struct db *db, const struct settings *set, int64_t cl, int64_t start,
		   int64_t end)
{
	int64_t now = time(NULL), first = first_event(db, cl);
	enum err e = E_OK;

	if (end <= 0 || end > now)
		end = now;
	if (start < first)
		start = first;
	if (start >= end)
		return E_OK;
	end = roll_floor(end, ROLL_HOUR);
	start = roll_floor(start, ROLL_HOUR);
	for (int64_t t = start; t < end && !e; t += HOURS_MAX * HOUR)
		e = hours_roll(db, set, cl, t, end);
	for (enum roll_period p = ROLL_DAY; p <= ROLL_MONTH; p++)
		for (int64_t t = roll_floor(start, p); !e && t < roll_floor(end, p);
		     t = period_next(t, p))
			e = sums_roll(db, cl, t, p);
	return e;
}

enum err roll_jobs_gone(struct db *db, int64_t before)
{
	struct query q;

	query_begin(&q, db, "INSERT INTO counter VALUES ('jobs_gone', ?) ON CONFLICT (name) DO UPDATE SET next=max(next, excluded.next)");
	query_int(&q, NULL, before);
	return query_run(&q);
}
