/* SPDX-License-Identifier: Apache-2.0
 *
 * Limits of associations and QOS at a submission: which jobs they refuse, and the time that they
 * give a job that names none.  Changes no job. */
#include "slurmctld/core/assoc/limits_i.h"

#include "slurmctld/core/state/records.h"
#include "slurmctld/core/state/tres.h"
#include "wire/proto/assoc.h"

static uint32_t limit_hits(struct gate *g, uint32_t reason, uint64_t bound, const char *unit)
{
	g->hit.bound = bound;
	g->hit.unit = unit;
	return reason;
}

/* Without the job itself: one that is moved counts where it was until then. */
static uint32_t submitted_of(const struct gate *g, const struct used *u)
{
	return u->submitted - charge_submitted(g->c, g->j, u) + fellows_submitted(g->c, u);
}

static uint32_t submit_qos_group(struct gate *g, const struct qos *q, uint32_t count)
{
	uint32_t most = q->rec->grp_submit_jobs;

	return limit_takes(most, &g->no_grp_submit) && submitted_of(g, &q->used) + count > most ?
		limit_hits(g, QOS_GRP_SUBMIT, most, " jobs") : 0;
}

static uint32_t submit_qos_each(struct gate *g, struct qos *q, uint32_t count)
{
	const struct slurmdb_qos_rec *r = q->rec;

	if (limit_takes(r->max_submit_jobs_pa, &g->no_acct_submit) &&
	    submitted_of(g, &qos_used_by(q, 0, g->assoc->rec->acct)->used) + count > r->max_submit_jobs_pa)
		return limit_hits(g, QOS_ACCT_SUBMIT, r->max_submit_jobs_pa, " jobs");
	if (limit_takes(r->max_submit_jobs_pu, &g->no_user_submit) &&
	    submitted_of(g, &qos_used_by(q, g->j->uid, NULL)->used) + count > r->max_submit_jobs_pu)
		return limit_hits(g, QOS_USER_SUBMIT, r->max_submit_jobs_pu, " jobs");
	return 0;
}

static uint32_t never_qos_wall(struct gate *g, const struct slurmdb_qos_rec *r)
{
	if (limit_takes(r->max_wall_pj, &g->no_wall) && g->minutes > r->max_wall_pj)
		return limit_hits(g, QOS_JOB_WALL, r->max_wall_pj, " minutes");
	if (limit_takes(r->grp_wall, &g->no_grp_wall) && g->minutes > r->grp_wall)
		return limit_hits(g, QOS_GRP_WALL, r->grp_wall, " minutes");
	return 0;
}

/* The limit on minutes of resource t that is met first: of a QOS, else of the association or an account above. */
static uint64_t minutes_first(const struct gate *g, enum limit kind, uint32_t t)
{
	for (int i = 0; i < 2; i++)
		if (g->qos[i] && g->qos[i]->limit[kind] && g->qos[i]->limit[kind][t] != NO_LIMIT)
			return g->qos[i]->limit[kind][t];
	for (const struct assoc *a = g->assoc; a; a = kind == LIMIT_JOB_MINS ? NULL : a->parent)
		if (a->limit[kind] && a->limit[kind][t] != NO_LIMIT)
			return a->limit[kind][t];
	return NO_LIMIT;
}

static void wall_least(uint32_t limit, bool *hidden, uint32_t *least)
{
	if (limit_takes(limit, hidden) && limit < *least)
		*least = limit;
}

static bool limits_are_strict(const struct gate *g)
{
	for (int i = 0; i < 2; i++)
		if (g->qos[i] && g->qos[i]->rec->flags & QOS_DENY_LIMIT)
			return true;
	return !g->qos[0];
}

bool assoc_denies(const struct core *c, const struct job *j, const struct part *p)
{
	struct gate g;

	return gate_open(&g, c, j, p) && g.qos[0] && limits_are_strict(&g);
}

/* Of those that refuse who asks for more: such a job asks for what they leave. */
static void minutes_usual(struct gate *g, const uint64_t *v, uint32_t *least)
{
	static const enum limit of_qos[] = {
		LIMIT_JOB_MINS, LIMIT_GRP_MINS, LIMIT_GRP_RUN_MINS, LIMIT_ACCT_RUN_MINS,
		LIMIT_USER_RUN_MINS,
	};

	for (uint32_t t = 0; t < g->c->tres_count; t++)
		for (size_t k = 0; v[t] && k < sizeof(of_qos) / sizeof(*of_qos); k++) {
			uint64_t limit = minutes_first(g, of_qos[k], t);

			if (limit != NO_LIMIT && limit / v[t] < *least)
				*least = (uint32_t)(limit / v[t]);
		}
}

uint32_t assoc_usual_minutes(const struct core *c, const struct job *j, const struct part *p)
{
	uint32_t least = INFINITE;
	struct arena mem = { 0 };
	struct gate g;

	if (!gate_open(&g, c, j, p))
		return least;
	for (int i = 0; i < 2; i++)
		if (g.qos[i]) {
			wall_least(g.qos[i]->rec->max_wall_pj, &g.no_wall, &least);
			wall_least(g.qos[i]->rec->grp_wall, &g.no_grp_wall, &least);
		}
	if (limits_are_strict(&g)) {
		uint64_t *v = arena_zalloc(&mem, c->tres_count * sizeof(*v));

		tres_parse(c, job_str(j, JS_TRES_REQ), 0, v);
		minutes_usual(&g, v, &least);
		arena_fini(&mem);
	}
	for (const struct assoc *a = g.assoc; a && (least == INFINITE || limits_are_strict(&g)); a = a->parent) {
		wall_least(a->rec->grp_wall, &g.no_grp_wall, &least);
		if (a == g.assoc)
			wall_least(a->rec->max_wall_pj, &g.no_wall, &least);
	}
	wall_least(g.assoc->rec->max_wall_pj, &g.no_wall, &least);      /* also beside the GrpWall of a QOS: with more it never starts */
	return least;
}

/* What a submission is held against.  The first check that fails is told, so they stand in stock's order. */
struct submit_check {
	enum { CHECK_TRES, CHECK_WALL, CHECK_GROUP_JOBS, CHECK_OWN_JOBS } what;
	enum limit kind;                /* CHECK_WALL of an association: LIMIT_GRP or LIMIT_JOB */
	enum reason_row row;
};

#define OF_QOS(kind) { CHECK_TRES, LIMIT_##kind, REASONS_QOS_##kind }
#define OF_ASSOC(kind) { CHECK_TRES, LIMIT_##kind, REASONS_ASSOC_##kind }
static const struct submit_check qos_checks[] = {
	OF_QOS(ACCT), OF_QOS(USER), OF_QOS(GRP), { .what = CHECK_GROUP_JOBS }, OF_QOS(JOB_MINS), OF_QOS(GRP_MINS),
	OF_QOS(GRP_RUN_MINS), OF_QOS(ACCT_RUN_MINS), OF_QOS(USER_RUN_MINS), { .what = CHECK_WALL }, OF_QOS(JOB),
	OF_QOS(NODE), { .what = CHECK_OWN_JOBS }, OF_QOS(MIN),
};
#define GROUP_CHECKS 5          /* the first of these hold for the accounts above, too */
static const struct submit_check assoc_checks[] = {
	OF_ASSOC(GRP), { .what = CHECK_GROUP_JOBS }, OF_ASSOC(GRP_MINS), OF_ASSOC(GRP_RUN_MINS),
	{ .what = CHECK_WALL, .kind = LIMIT_GRP },
	OF_ASSOC(JOB), OF_ASSOC(NODE), { .what = CHECK_OWN_JOBS }, OF_ASSOC(JOB_MINS), { .what = CHECK_WALL, .kind = LIMIT_JOB },
};

/* What no waiting would help against: the job is beyond a limit all by itself.  v: what it asks for; NULL where
 * such a job is not refused. */
static uint32_t never_tres(struct gate *g, const struct submit_check *k, const uint64_t *limit, const uint64_t *v, bool of_qos)
{
	static const struct usage_sum unused;
	static const struct used none;
	const struct want w = { .tres = v };
	uint32_t t = v ? limit_broken(g, k->kind, limit, &none, &unused, &w, of_qos) : NO_VAL;

	return t == NO_VAL ? 0 : limit_reason(g->c, k->row, t);
}

static uint32_t never_assoc_wall(struct gate *g, const struct slurmdb_assoc_rec *r, bool group)
{
	uint32_t most = group ? r->grp_wall : r->max_wall_pj;

	return !(group ? g->no_grp_wall : g->no_wall) && limit_is(most) && g->minutes > most ?
		limit_hits(g, group ? ASSOC_GRP_WALL : ASSOC_JOB_WALL, most, " minutes") : 0;
}

static uint32_t submit_qos(struct gate *g, struct qos *q, const struct submit_check *k, const uint64_t *v, uint32_t count)
{
	if (k->what == CHECK_TRES)
		return never_tres(g, k, q->limit[k->kind], v, true);
	if (k->what == CHECK_WALL)
		return v && g->j->time_limit_min != NO_VAL ? never_qos_wall(g, q->rec) : 0;
	return k->what == CHECK_GROUP_JOBS ? submit_qos_group(g, q, count) : submit_qos_each(g, q, count);
}

static uint32_t submit_assoc(struct gate *g, const struct assoc *a, const struct submit_check *k, const uint64_t *v,
			     uint32_t count)
{
	bool group = k->what == CHECK_GROUP_JOBS, hidden = group ? g->no_grp_submit : g->no_acct_submit || g->no_user_submit;
	uint32_t most = group ? a->rec->grp_submit_jobs : a->rec->max_submit_jobs;

	if (k->what == CHECK_TRES)
		return never_tres(g, k, a->limit[k->kind], v, false);
	if (k->what == CHECK_WALL)
		return v && g->j->time_limit_min != NO_VAL ? never_assoc_wall(g, a->rec, k->kind == LIMIT_GRP) : 0;
	return !hidden && limit_is(most) && submitted_of(g, &a->used) + count > most ?
		limit_hits(g, group ? ASSOC_GRP_SUBMIT : ASSOC_SUBMIT, most, " jobs") : 0;
}

bool assoc_may_submit(const struct core *c, const struct job *j, const struct part *p,
		      uint32_t count, struct limit_hit *hit)
{
	struct arena mem = { 0 };
	uint32_t reason = 0;
	struct gate g;
	uint64_t *v = NULL;

	if (!gate_open(&g, c, j, p))
		return true;
	if (limits_are_strict(&g)) {
		v = arena_alloc(&mem, c->tres_count * sizeof(*v));
		tres_parse(c, job_str(j, JS_TRES_REQ), 0, v);
		g.safe = true;  /* minutes count in full, and as they were asked for */
		g.minutes = limit_minutes_asked(&g, j->time_limit_min);
	}
	for (int i = 0; i < 2; i++)
		for (size_t k = 0; g.qos[i] && !reason && k < sizeof(qos_checks) / sizeof(*qos_checks); k++)
			reason = submit_qos(&g, g.qos[i], &qos_checks[k], v, count);
	for (const struct assoc *a = g.assoc; a; a = a->parent)
		for (size_t k = 0; !reason && k < (a == g.assoc ? sizeof(assoc_checks) / sizeof(*assoc_checks) : GROUP_CHECKS); k++)
			reason = submit_assoc(&g, a, &assoc_checks[k], v, count);
	arena_fini(&mem);
	*hit = g.hit;
	hit->reason = reason;
	return !reason;
}
