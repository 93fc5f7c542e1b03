/* SPDX-License-Identifier: Apache-2.0
 *
 * Why does my job wait?  In one line: what it needs, how many nodes each requirement
 * rules out now, and when it will start.  A node is counted under the first thing that
 * rules it out, in the order in which a placement looks at them. */
#include <stdarg.h>

#include "conf/names.h"
#include "slurmctld/core/place/offer.h"
#include "slurmctld/core/place/shortage.h"
#include "slurmctld/core/sched/backfill_i.h"
#include "slurmctld/core/sched/explain.h"
#include "slurmctld/core/sched/foresee.h"
#include "slurmctld/core/sched/history.h"
#include "slurmctld/core/sched/sched_i.h"
#include "slurmctld/core/state/license.h"
#include "slurmctld/core/state/resv.h"

#define SHORTER_SEC 600         /* less is no use, where nothing is known of such jobs */

enum obstacle {
	OB_NONE, OB_OTHER, OB_DOWN, OB_RESERVED, OB_AWAY, OB_EPILOG, OB_SHUT, OB_CPUS, OB_MEMORY, OB_GRES, OB_COUNT
};

static const char *const obstacle_text[OB_COUNT] = {
	[OB_OTHER] = "are not of the kind asked for", [OB_DOWN] = "are down or drained",
	[OB_RESERVED] = "are reserved", [OB_AWAY] = "have gres that is offline or calibrating",
	[OB_EPILOG] = "run the Epilog of a job", [OB_SHUT] = "have jobs that it may not run beside",
	[OB_CPUS] = "have too few free CPUs", [OB_MEMORY] = "have too little free memory",
	[OB_GRES] = "have too few free gres",
};

static const enum obstacle by_shortage[] = {
	[SHORT_NONE] = OB_NONE, [SHORT_ALWAYS] = OB_OTHER, [SHORT_AWAY] = OB_AWAY, [SHORT_SHUT] = OB_SHUT,
	[SHORT_MEMORY] = OB_MEMORY, [SHORT_CPUS] = OB_CPUS, [SHORT_GRES] = OB_GRES,
};

static enum obstacle obstacle_of(struct core *c, const struct requirements *r, const struct offers *of, uint32_t i)
{
	enum obstacle lack;

	if (!bitset_test(r->cand, i) || (r->unmet && bitset_test(r->unmet, i)) ||
	    (r->must && !bitset_test(r->must, i) && bitset_count(r->must) >= r->min_nodes))
		return OB_OTHER;
	if (!bitset_test(c->placer->usable, i))
		return OB_DOWN;
	if (r->closed && bitset_test(r->closed, i))
		return OB_RESERVED;
	lack = by_shortage[shortage_of(c, r, of, c->node[i])];
	return lack != OB_OTHER && lack != OB_AWAY && node_in_epilog(c, c->node[i]) ? OB_EPILOG : lack;
}

static void explain_say(struct sched *s, const char *fmt, ...)
	__attribute__((format(printf, 2, 3)));
static void explain_say(struct sched *s, const char *fmt, ...)
{
	size_t at = strlen(s->why);
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(s->why + at, sizeof(s->why) - at, fmt, ap);
	va_end(ap);
}

/* Which reservations begin before the job would have to end.  One without a time limit never
 * gets in before a window that comes again. */
static void say_reserved(const struct core *c, struct sched *s, const struct requirements *r, uint16_t hidden)
{
	int64_t length = window_length_sec(c, r);
	const char *sep = " (";

	for (const struct resv *v = hidden & PRIVATE_RESV ? NULL : c->resv_first; v; v = v->next) {
		if (v == r->own || !v->nodes || !bitset_overlap(v->nodes, r->cand) ||
		    resv_start(c, v) >= c->now + length || resv_end(c, v) <= c->now)
			continue;
		explain_say(s, "%s%s", sep, v->name);
		sep = ", ";
	}
	if (*sep == ',')
		explain_say(s, ")");
	if (request_limit_min(c, r->job, r->part) == INFINITE)
		explain_say(s, ", and the job has no time limit");
}

static void say_length(struct sched *s, const char *before, int64_t sec)
{
	int64_t minutes = (sec + 59) / 60;

	explain_say(s, "%s%lld:%02lld h", before, (long long)minutes / 60, (long long)minutes % 60);
}

static void say_when(const struct core *c, struct sched *s, const struct job *j)
{
	int64_t minutes = (j->start_time - c->now + 59) / 60;
	struct forecast f;

	if (sched_forecast(c, j, &f)) {
		say_length(s, "; starts probably in ", f.start - c->now);
		say_length(s, ", between ", f.early - c->now);
		say_length(s, " and ", f.late - c->now);
		explain_say(s, " from now");
		return;
	}
	/* behind jobs without a time limit, the promise says nothing */
	if (j->start_time > c->now && minutes < 30 * 1440)
		explain_say(s, "; starts in %lld:%02lld h at the latest if those ahead do",
			    (long long)minutes / 60, (long long)minutes % 60);
}

/* Would it start now with a shorter time limit?  Not one that such jobs need more than. */
static void say_shorter(struct core *c, struct sched *s, const struct job *j, const struct part *p)
{
	int64_t limit = plan_limit_sec(c, j, p), least = SHORTER_SEC;
	struct requirements r;

	if (!s->bf || job_may_start(c, j, p) || request_build(c, j, p, &r, NULL))
		return;
	if (history_knows(s->history, j, limit))
		least = history_expect(s->history, j, limit) * 5 / 4 / 60 * 60 + 60;
	plan_renew(c, &s->bf->plan);
	limit = plan_gap_sec(c, &s->bf->plan, &r, least, limit);
	if (limit)
		say_length(s, "; it would start now with a time limit of ", limit);
}

/* Enough nodes could take part, and yet it waits. */
static void say_why_not(struct core *c, struct sched *s, struct requirements *r, const struct offers *of,
			const struct bitset *open)
{
	struct placement pl;

	if (fit_request(c, r, FIT_NOW, &c->placer->mem, &pl) == E_OK) {
		explain_say(s, "; it would hold up jobs ahead of it");
		return;
	}
	if (fit_without_network(c, r))
		explain_say(s, "; these are too far apart in the network");
	else
		explain_say(s, "; these %s in all", obstacle_text[by_shortage[shortage_in_all(c, r, of, open)]]);
}

/* Is it nodes that the job waits for?  One that is held, waits for its begin time or
 * for other jobs, or has only just come, has its reason and nothing to be added. */
static bool waits_for_nodes(const struct core *c, const struct job *j)
{
	const struct sched_entry *e = j->queued;
	uint32_t wait;

	if (!job_is_pending(j) || !j->part || j->part->deleted || !e || e->where != Q_READY ||
	    e->fresh)
		return false;
	wait = job_may_start(c, j, j->part);
	return !wait || job_wait_is_planned(wait);
}

void sched_explain(struct core *c, const struct job *j, uint16_t hidden)
{
	uint32_t count[OB_COUNT] = {0}, total = 0;
	struct sched *s = c->sched;
	const struct part *p = j ? j->part : NULL;
	bool counts = !(hidden & (PRIVATE_NODES | PRIVATE_PARTS));
	const struct offers *of;
	struct bitset *open;
	struct requirements r;

	s->why[0] = '\0';
	s->why_job = j ? j->id : 0;
	if (!j || !waits_for_nodes(c, j))
		return;
	c->placer->usable_valid = c->placer->extra_counts = false;
	c->placer->blocked = NULL;
	placer_reset(c);
	fit_prepare(c);
	if (request_build(c, j, p, &r, NULL))
		return;         /* the reason says it all */
	if (!window_set(c, &r, c->now))
		r.closed = r.cand;
	of = offers_new(c, &r);
	open = bitset_new(c->node_count);
	bitset_foreach(i, p->nodes) {
		enum obstacle o = obstacle_of(c, &r, of, i);

		count[o]++;
		total++;
		if (o == OB_NONE)
			bitset_set(open, i);
	}
	explain_say(s, "needs %u node%s with %u CPU%s", r.min_nodes, r.min_nodes == 1 ? "" : "s", r.min_cpus, r.min_cpus == 1 ? "" : "s");
	if (counts)
		explain_say(s, ": of %u in %s %u could take part now", total, p->name, count[OB_NONE]);
	for (int o = 1; o < OB_COUNT && counts; o++)
		if (count[o]) {
			explain_say(s, ", %u %s", count[o], obstacle_text[o]);
			if (o == OB_RESERVED)
				say_reserved(c, s, &r, hidden);
		}
	if (!licenses_free(c, j))
		explain_say(s, "; its licenses are in use");
	else if (job_licenses_are_kept(c, j, p))
		explain_say(s, "; its licenses are kept for a job that is ahead");
	else if (counts && count[OB_NONE] >= r.min_nodes)
		say_why_not(c, s, &r, of, open);
	bitset_free(open);
	say_when(c, s, j);
	say_shorter(c, s, j, p);
}

const char *sched_why(const struct core *c, const struct job *j)
{
	const struct sched *s = c->sched;

	return s && s->why_job == j->id && s->why[0] && job_is_pending(j) ? s->why : NULL;
}
