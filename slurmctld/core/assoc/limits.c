/* SPDX-License-Identifier: Apache-2.0
 *
 * Limits of associations and QOS, before a start (sched/gate.c asks) and while a job runs.
 *
 * Looked at in this order: the partition's QOS, the job's (the other way round if that has the flag
 * OverPartQOS), the association, the accounts above it.  A limit that an earlier QOS sets hides the
 * same limit of all that follow, resource by resource. */
#include "slurmctld/core/assoc/limits_i.h"

#include "slurmctld/core/state/records.h"
#include "slurmctld/core/state/tres.h"
#include "wire/proto/assoc.h"

/* ---- reasons ----------------------------------------------------------- */

static const uint16_t reasons[][9] = {
#define REASONS(row, ...) { __VA_ARGS__ },
#include "slurmctld/core/assoc/reasons.def"
#undef REASONS
};

#define FIRST_LIMIT 40          /* no reason in the table above or in limits_i.h has a lower number */

uint32_t limit_reason(const struct core *c, enum reason_row row, uint32_t tres)
{
	static const uint8_t column[TRES_FIXED] = {
		[TRES_CPU] = 1, [TRES_MEM] = 2, [TRES_ENERGY] = 3, [TRES_NODE] = 4, [TRES_BILLING] = 5
	};
	const char *name = c->tres[tres];

	if (tres < TRES_FIXED)
		return reasons[row][column[tres]];
	return reasons[row][strncmp(name, "gres/", 5) == 0 ? 6 : strncmp(name, "license/", 8) == 0 ?
			    7 : strncmp(name, "bb/", 3) == 0 ? 8 : 0];
}

bool assoc_is_limit(uint32_t reason)
{
	static const uint16_t others[] = {
		QOS_GRP_JOB, QOS_GRP_WALL, QOS_JOB_WALL, QOS_USER_JOBS, ASSOC_GRP_JOB, ASSOC_GRP_WALL,
		ASSOC_JOBS, ASSOC_JOB_WALL, QOS_ACCT_JOBS,
	};

	/* backfill asks of each job that waits, and most wait for their turn */
	if (reason < FIRST_LIMIT)
		return false;
	for (size_t i = 0; i < sizeof(others) / sizeof(*others); i++)
		if (reason == others[i])
			return true;
	for (size_t i = 0; i < sizeof(reasons) / sizeof(*reasons); i++)
		for (size_t k = 0; k < 9; k++)
			if (reason == reasons[i][k])
				return true;
	return false;
}

/* ---- whose limits ------------------------------------------------------ */

/* Does a QOS that comes before the owner of limit set the same for resource t? */
static bool limit_hidden(const struct gate *g, enum limit kind, const uint64_t *limit, uint32_t t)
{
	for (int i = 0; i < 2; i++) {
		const uint64_t *before = g->qos[i] ? g->qos[i]->limit[kind] : NULL;

		if (before == limit)
			break;
		if (before && before[t] != NO_LIMIT)
			return true;
	}
	return false;
}

static double limit_factor(const struct gate *g)
{
	for (int i = 0; i < 2; i++) {
		double f = g->qos[i] ? g->qos[i]->rec->limit_factor : 0;

		if (f > 0 && f < NO_VAL)
			return f;
	}
	return 1;
}

uint32_t limit_minutes_asked(const struct gate *g, uint32_t m)
{
	return m != NO_VAL ? m : g->p->default_time_min != NO_VAL ? g->p->default_time_min : g->p->max_time_min;
}

static uint32_t gate_minutes(const struct gate *g, uint32_t m)
{
	double f = g->own ? g->own->rec->usage_factor : 1;

	m = limit_minutes_asked(g, m);
	if (g->own && g->own->rec->flags & QOS_USAGE_FACTOR_SAFE && f >= 0 &&
	    (m != INFINITE || f < 1))
		m = (uint32_t)((double)m * f);
	return m;
}

void qos_in_order(const struct core *c, const struct job *j, const struct part *p,
		  struct qos *out[2])
{
	struct qos *own = qos_find(c, j->qos_id), *of_part = p && p->qos ? qos_named(c, p->qos) : NULL;
	bool own_first = !of_part || (own && own->rec->flags & QOS_OVER_PART_QOS);

	out[0] = own_first ? own : of_part;
	out[1] = own_first ? of_part : own;
	if (out[0] == out[1])
		out[1] = NULL;
}

bool gate_open(struct gate *g, const struct core *c, const struct job *j, const struct part *p)
{
	memset(g, 0, sizeof(*g));
	if (!(c->conf->accountingstorageenforce & ENFORCE_LIMITS) || !c->accounts)
		return false;
	g->c = c;
	g->j = j;
	g->p = p;
	g->assoc = assoc_find(c, j->assoc_id);
	g->own = qos_find(c, j->qos_id);
	g->safe = c->conf->accountingstorageenforce & ENFORCE_SAFE;
	qos_in_order(c, j, p, g->qos);
	for (int i = 0; i < 2; i++)
		if (g->qos[i])
			qos_follow_nodes(c, g->qos[i]);
	g->minutes = gate_minutes(g, j->time_limit_min);
	g->factor = limit_factor(g);
	g->no_wall = g->no_grp_wall = j->bitflags & JOB_LIFT_TIME;
	return g->assoc != NULL;
}

/* ---- before nodes are sought ------------------------------------------- */

static const struct used none;

static uint32_t jobs_of(const struct gate *g, const struct used *u)
{
	return (g->alone ? 0 : u->jobs) + fellows_in(g->c, u, 0).jobs;
}

static bool wall_is_used(const struct gate *g, const struct usage_sum *s, uint32_t limit)
{
	uint32_t used = g->alone ? 0 : (uint32_t)(s->wall / 60);

	return used >= limit || (g->safe && (uint64_t)used + g->minutes > limit);
}

static uint32_t try_qos(struct gate *g, struct qos *q)
{
	const struct slurmdb_qos_rec *r = q->rec;
	const struct used *user = &qos_used_by(q, g->j->uid, NULL)->used;
	const struct used *acct = &qos_used_by(q, 0, g->assoc->rec->acct)->used;

	if (limit_takes(r->grp_jobs, &g->no_grp_jobs) && jobs_of(g, &q->used) >= r->grp_jobs)
		return QOS_GRP_JOB;
	if (limit_takes(r->grp_wall, &g->no_grp_wall) && wall_is_used(g, &q->sum, r->grp_wall))
		return QOS_GRP_WALL;
	if (limit_takes(r->max_jobs_pa, &g->no_acct_jobs) && jobs_of(g, acct) >= r->max_jobs_pa)
		return QOS_ACCT_JOBS;
	if (limit_takes(r->max_jobs_pu, &g->no_user_jobs) && jobs_of(g, user) >= r->max_jobs_pu)
		return QOS_USER_JOBS;
	if (limit_takes(r->max_wall_pj, &g->no_wall) && g->minutes > r->max_wall_pj &&
	    g->j->time_limit_min != NO_VAL)
		return QOS_JOB_WALL;
	return 0;
}

static uint32_t try_assoc(struct gate *g, const struct assoc *a, bool parent)
{
	const struct slurmdb_assoc_rec *r = a->rec;

	if (!g->no_grp_jobs && limit_is(r->grp_jobs) && jobs_of(g, &a->used) >= r->grp_jobs)
		return ASSOC_GRP_JOB;
	if (!g->no_grp_wall && limit_is(r->grp_wall) && wall_is_used(g, &a->sum, r->grp_wall))
		return ASSOC_GRP_WALL;
	/* The service passes the others on to the accounts below. */
	if (parent)
		return 0;
	if (!g->no_acct_jobs && !g->no_user_jobs && limit_is(r->max_jobs) && jobs_of(g, &a->used) >= r->max_jobs)
		return ASSOC_JOBS;
	if (!g->no_wall && limit_is(r->max_wall_pj) && g->minutes > r->max_wall_pj &&
	    g->j->time_limit_min != NO_VAL)
		return ASSOC_JOB_WALL;
	return 0;
}

static uint32_t gate_try(struct gate *g)
{
	uint32_t reason = 0;

	for (int i = 0; i < 2 && !reason; i++)
		if (g->qos[i])
			reason = try_qos(g, g->qos[i]);
	for (const struct assoc *a = g->assoc; a && !reason; a = a->parent)
		reason = try_assoc(g, a, a != g->assoc);
	return reason;
}

/* UsageThreshold counts whatever the site enforces: it is a switch of the QOS itself.  No fair share is above 1: a higher
 * threshold means the weighted one, which Slurm compares. */
static bool below_threshold(const struct core *c, const struct job *j)
{
	const struct qos *q = qos_find(c, j->qos_id);
	const struct assoc *a = assoc_find(c, j->assoc_id);

	return q && a && q->rec->flags & QOS_USAGE_THRESHOLD && q->rec->usage_thres >= 0 &&
	       q->rec->usage_thres < NO_VAL &&
	       a->fs_factor * (q->rec->usage_thres > 1 ? c->conf->priorityweightfairshare : 1) < q->rec->usage_thres;
}

uint32_t assoc_may_try(const struct core *c, const struct job *j, const struct part *p)
{
	uint32_t reason;
	struct gate g;

	if (c->conf->accountingstorageenforce & ENFORCE_ASSOCS && c->accounts &&
	    !assoc_find(c, j->assoc_id))
		return FAIL_ACCOUNT;
	if (c->conf->accountingstorageenforce & ENFORCE_QOS && c->accounts && j->qos_id &&
	    !qos_find(c, j->qos_id))
		return FAIL_QOS;        /* deleted since it came */
	if (c->conf->accountingstorageenforce & ENFORCE_QOS && j->bitflags & JOB_QOS_GRANTED &&
	    assoc_find(c, j->assoc_id) && !assoc_allows_qos(assoc_find(c, j->assoc_id), j->qos_id))
		return FAIL_QOS;        /* taken from its owner */
	if (below_threshold(c, j))
		return WAIT_QOS_THRES;
	if (!gate_open(&g, c, j, p))
		return 0;
	reason = gate_try(&g);
	if (!reason && (j->min_nodes >= NO_VAL || j->min_nodes <= assoc_most_nodes(c, j, p, &reason)))
		reason = 0;
	return reason;
}

/* ---- with what it would get -------------------------------------------- */

/* How many of the group's nodes could have room for the job now.  `but` may be NULL. */
static uint64_t nodes_with_room(const struct gate *g, const struct used *u, const struct bitset *but)
{
	bool makes_room = g->c->conf->preemptmode || (g->p->max_share & (uint16_t)~SHARED_FORCE) > 1;
	uint64_t n = 0;

	if (!makes_room && part_gives_whole_nodes(g->p, g->j))
		return 0;
	bitset_foreach(i, u->nodes)
		n += bitset_test(g->p->nodes, i) && !(but && bitset_test(but, i)) &&
			(makes_room || g->c->node[i]->cpus_alloc < g->c->node[i]->cpus);
	return n;
}

/* How many of the job's nodes could be ones that the group has already.  A node that the job names (-w) counts however
 * busy it is: the job waits for it. */
static uint64_t nodes_to_share(const struct gate *g, const struct used *u, uint64_t wanted)
{
	const char *names = job_str(g->j, JS_REQ_NODES);
	uint64_t count, others;
	struct bitset *named;

	if (!names)
		return nodes_with_room(g, u, NULL);
	named = bitset_new(u->nodes->bits);
	(void)nodes_parse(g->c, names, named, NULL);    /* a name that is gone is left out; placement tells of it */
	count = bitset_count(named);
	others = count < wanted ? nodes_with_room(g, u, named) : 0;
	if (others && others > wanted - count)
		others = wanted - count;
	bitset_and(named, u->nodes);
	count = bitset_count(named);
	bitset_free(named);
	return count + others;
}

/* Nodes that the group does not have yet: one that is shared counts once. */
static uint64_t new_nodes(const struct gate *g, const struct used *u, const struct want *w)
{
	uint64_t n = 0;

	if (w->least && u->node_jobs) {
		n = nodes_to_share(g, u, w->tres[TRES_NODE]);
		return w->tres[TRES_NODE] > n ? w->tres[TRES_NODE] - n : 0;
	}
	if (!w->nodes || !u->node_jobs)
		return w->tres[TRES_NODE];
	bitset_foreach(i, w->nodes)
		n += !u->node_jobs[i];
	return n;
}

static uint64_t want_minutes(const struct gate *g, const struct want *w, uint32_t t)
{
	return g->minutes == INFINITE && w->tres[t] ? NO_LIMIT / 2 : w->tres[t] * g->minutes;
}

/* How much of a limit the job would make used. */
static uint64_t would_use(const struct gate *g, enum limit kind, const struct used *u,
			  const struct usage_sum *s, const struct want *w, uint32_t t)
{
	struct fellows_use more = fellows_in(g->c, u, t);
	long double secs;

	/* UsageFactor=0: what others have spent is not its concern */
	if (g->own && g->own->rec->usage_factor == 0 &&
	    (kind == LIMIT_GRP_MINS || kind == LIMIT_GRP_RUN_MINS || kind == LIMIT_ACCT_RUN_MINS))
		return kind == LIMIT_GRP_MINS && !g->safe ? g->minutes != 0 : want_minutes(g, w, t);
	u = u && !g->alone ? u : &none;
	switch (kind) {
	case LIMIT_GRP: case LIMIT_ACCT: case LIMIT_USER:
		return (u->tres ? u->tres[t] : 0) + more.tres + (t == TRES_NODE ? new_nodes(g, u, w) : w->tres[t]);
	case LIMIT_GRP_RUN_MINS: case LIMIT_ACCT_RUN_MINS: case LIMIT_USER_RUN_MINS:
		return used_run_secs(g->c, u, t) / 60 + more.minutes + want_minutes(g, w, t);
	case LIMIT_GRP_MINS:
		secs = s->tres && !g->alone ? s->tres[t] : 0;
		/* what is used up is used up; what is left has to last only if so asked */
		if (!g->safe)
			return (uint64_t)(secs / 60) + 1;
		secs += u->owed && u->owed[t] > 0 ? u->owed[t] + 0.5L : 0;
		return (uint64_t)(secs / 60) + more.minutes + want_minutes(g, w, t);
	case LIMIT_JOB_MINS:
		return want_minutes(g, w, t);
	case LIMIT_NODE:
		return w->tres[TRES_NODE] ? w->tres[t] / w->tres[TRES_NODE] : w->tres[t];
	default:
		return w->tres[t];
	}
}

static bool is_of_minutes(enum limit kind)
{
	return kind == LIMIT_GRP_MINS || kind == LIMIT_GRP_RUN_MINS || kind == LIMIT_JOB_MINS ||
	       kind == LIMIT_ACCT_RUN_MINS || kind == LIMIT_USER_RUN_MINS;
}

static void limit_note(struct gate *g, enum limit kind, uint32_t tres, uint64_t bound)
{
	bool minutes = is_of_minutes(kind);

	g->hit.bound = bound;
	g->hit.unit = tres >= g->c->tres_count || !tres_is_megabytes(g->c, tres) ? minutes ? " minutes" : "" : minutes ? " MB minutes" : " MB";
}

/* An administrator chose how much of it the job has.  As in Slurm, assoc_most_nodes() and the limits on minutes
 * still to run hold all the same. */
static bool is_lifted(const struct job *j, enum limit kind, uint32_t tres)
{
	uint64_t bit = tres == TRES_CPU ? JOB_LIFT_CPUS : tres == TRES_MEM ? JOB_LIFT_MEM :
		tres == TRES_NODE ? JOB_LIFT_NODE : 0;

	return j->bitflags & bit && kind != LIMIT_GRP_RUN_MINS && kind != LIMIT_ACCT_RUN_MINS && kind != LIMIT_USER_RUN_MINS;
}

/* Would it have less of that on a node if it had more nodes? */
static bool may_spread(const struct gate *g, uint32_t t)
{
	const struct job *j = g->j;
	bool tasks = j->num_tasks != NO_VAL && j->num_tasks > j->min_nodes;

	if (t >= TRES_FIXED)
		return job_str(j, JS_TRES_PER_JOB) || (tasks && job_str(j, JS_TRES_PER_TASK));
	return tasks && (t != TRES_MEM || j->pn_min_memory & MEM_PER_CPU);
}

/* A job gets no license and no gres that it has not asked for, except with whole nodes, or of a type that it has left open. */
static bool may_get_more(const struct gate *g, const struct want *w, uint32_t t)
{
	return t < TRES_FIXED || w->tres[t] || strchr(g->c->tres[t], ':') || part_gives_whole_nodes(g->p, g->j);
}

static bool is_of_group(enum limit kind)
{
	return kind == LIMIT_GRP || kind == LIMIT_ACCT || kind == LIMIT_USER;
}

uint32_t limit_broken(struct gate *g, enum limit kind, const uint64_t *limit,
		      const struct used *u, const struct usage_sum *s, const struct want *w, bool of_qos)
{
	/* the limit of a QOS is what it says */
	double factor = of_qos || (kind != LIMIT_GRP && kind != LIMIT_JOB) ? 1 : g->factor;

	if ((g->minutes_only && !is_of_minutes(kind)) || (g->new_node_only && !is_of_group(kind)))
		return NO_VAL;
	for (uint32_t t = 0; limit && t < g->c->tres_count; t++) {
		uint64_t use;

		if (limit[t] == NO_LIMIT || (kind == LIMIT_MIN && w->least && may_get_more(g, w, t)) ||
		    limit_hidden(g, kind, limit, t) || is_lifted(g->j, kind, t))
			continue;
		/* on how many nodes it will lie is still open */
		if (kind == LIMIT_NODE && w->least && g->j->max_nodes != g->j->min_nodes && may_spread(g, t))
			continue;
		/* who does not want any of it is not stopped by those who did */
		if (kind != LIMIT_MIN && !w->tres[t])
			continue;
		if (t == TRES_NODE && is_of_group(kind) && !g->alone && !new_nodes(g, u, w))
			continue;
		use = would_use(g, kind, u, s, w, t);
		if (kind == LIMIT_MIN ? use < limit[t] : factor == 1 ? use > limit[t] :
		    (double)use > (double)limit[t] * factor) {
			limit_note(g, kind, t, limit[t]);
			g->full = u;
			return t;
		}
	}
	return NO_VAL;
}

static uint32_t have_qos(struct gate *g, struct qos *q, const struct want *w)
{
	const struct used *all = &q->used, *user = &qos_used_by(q, g->j->uid, NULL)->used;
	const struct used *acct = &qos_used_by(q, 0, g->assoc->rec->acct)->used;
	const struct { enum limit kind; enum reason_row row; const struct used *u; } order[] = {
		{ LIMIT_GRP_MINS, REASONS_QOS_GRP_MINS, all }, { LIMIT_GRP, REASONS_QOS_GRP, all },
		{ LIMIT_GRP_RUN_MINS, REASONS_QOS_GRP_RUN_MINS, all },
		{ LIMIT_JOB_MINS, REASONS_QOS_JOB_MINS, NULL }, { LIMIT_JOB, REASONS_QOS_JOB, NULL },
		{ LIMIT_NODE, REASONS_QOS_NODE, NULL }, { LIMIT_MIN, REASONS_QOS_MIN, NULL },
		{ LIMIT_ACCT, REASONS_QOS_ACCT, acct }, { LIMIT_USER, REASONS_QOS_USER, user },
		{ LIMIT_ACCT_RUN_MINS, REASONS_QOS_ACCT_RUN_MINS, acct },
		{ LIMIT_USER_RUN_MINS, REASONS_QOS_USER_RUN_MINS, user },
	};

	for (size_t i = 0; i < sizeof(order) / sizeof(*order); i++) {
		uint32_t t = limit_broken(g, order[i].kind, q->limit[order[i].kind], order[i].u,
					  &q->sum, w, true);

		if (t != NO_VAL)
			return limit_reason(g->c, order[i].row, t);
	}
	return 0;
}

static uint32_t have_assoc(struct gate *g, const struct assoc *a, const struct want *w, bool parent)
{
	static const struct { enum limit kind; enum reason_row row; } order[] = {
		{ LIMIT_GRP_MINS, REASONS_ASSOC_GRP_MINS }, { LIMIT_GRP, REASONS_ASSOC_GRP },
		{ LIMIT_GRP_RUN_MINS, REASONS_ASSOC_GRP_RUN_MINS },
		/* from here on the association's own */
		{ LIMIT_JOB_MINS, REASONS_ASSOC_JOB_MINS }, { LIMIT_JOB, REASONS_ASSOC_JOB },
		{ LIMIT_NODE, REASONS_ASSOC_NODE },
	};

	for (size_t i = 0; i < (parent ? 3 : sizeof(order) / sizeof(*order)); i++) {
		uint32_t t = limit_broken(g, order[i].kind, a->limit[order[i].kind], &a->used,
					  &a->sum, w, false);

		if (t != NO_VAL)
			return limit_reason(g->c, order[i].row, t);
	}
	return 0;
}

static uint32_t gate_have(struct gate *g, const struct want *w)
{
	uint32_t reason = 0;

	for (int i = 0; i < 2 && !reason; i++)
		if (g->qos[i])
			reason = have_qos(g, g->qos[i], w);
	for (const struct assoc *a = g->assoc; a && !reason; a = a->parent)
		reason = have_assoc(g, a, w, a != g->assoc);
	return reason;
}

static bool limits_nodes(const struct gate *g, enum limit kind, const uint64_t *limit)
{
	return limit && limit[TRES_NODE] != NO_LIMIT && !limit_hidden(g, kind, limit, TRES_NODE);
}

static void counted_add(const struct used *u, struct bitset **set, struct arena *mem)
{
	if (!u->nodes || !u->tres[TRES_NODE])
		return;
	if (!*set) {
		*set = arena_alloc(mem, bitset_sizeof(u->nodes->bits));
		bitset_init(*set, u->nodes->bits);
	}
	bitset_or(*set, u->nodes);
}

const struct bitset *assoc_nodes_counted(const struct core *c, const struct job *j, const struct part *p, struct arena *mem)
{
	struct bitset *set = NULL;
	const struct assoc *a;
	struct gate g;

	if (!c->accounts || !gate_open(&g, c, j, p))
		return NULL;
	for (int i = 0; i < 2; i++) {
		struct qos *q = g.qos[i];

		if (q && limits_nodes(&g, LIMIT_GRP, q->limit[LIMIT_GRP]))
			counted_add(&q->used, &set, mem);
		if (q && limits_nodes(&g, LIMIT_USER, q->limit[LIMIT_USER]))
			counted_add(&qos_used_by(q, j->uid, NULL)->used, &set, mem);
		if (q && limits_nodes(&g, LIMIT_ACCT, q->limit[LIMIT_ACCT]))
			counted_add(&qos_used_by(q, 0, g.assoc->rec->acct)->used, &set, mem);
	}
	for (a = g.assoc; a && !limits_nodes(&g, LIMIT_GRP, a->limit[LIMIT_GRP]); a = a->parent)
		;
	if (a)
		counted_add(&a->used, &set, mem);
	return set;
}

uint32_t assoc_nodes_used_up(const struct core *c, const struct job *j, const struct part *p, struct arena *mem,
			     const struct bitset **held)
{
	uint64_t *one = arena_zalloc(mem, c->tres_count * sizeof(*one));
	uint32_t reason;
	struct gate g;

	if (!gate_open(&g, c, j, p))
		return 0;
	g.new_node_only = true;
	one[TRES_NODE] = 1;
	reason = gate_have(&g, &(struct want){ .tres = one });
	*held = reason ? g.full->nodes : NULL;
	return *held ? reason : 0;
}

static bool takes_less_time(const struct job *j)
{
	uint32_t least = j->rare->time_min_min;

	return least && least != NO_VAL && least < j->time_limit_min && !j->rare->het_job_id;
}

/* --time-min: it is enough that minutes of resources are left for that. */
static uint32_t gate_have_least(struct gate *g, const struct want *w)
{
	if (takes_less_time(g->j))
		g->minutes = gate_minutes(g, g->j->rare->time_min_min);
	return gate_have(g, w);
}

uint32_t assoc_minutes_left(const struct core *c, const struct job *j)
{
	uint32_t fits = j->rare->time_min_min, most = j->time_limit_min;
	struct arena mem = { 0 };
	struct gate g;
	uint64_t *v;

	if (!takes_less_time(j) || !gate_open(&g, c, j, j->part))
		return most;
	v = arena_zalloc(&mem, c->tres_count * sizeof(*v));
	tres_parse(c, job_str(j, JS_TRES_ALLOC), 0, v);
	g.minutes_only = true;
	for (uint32_t m = most; fits < most; m = fits + (most - fits + 1) / 2) {
		struct gate with = g;

		with.minutes = gate_minutes(&g, m);
		if (gate_have(&with, &(struct want){ .tres = v, .nodes = j->alloc->nodes }))
			most = m == INFINITE ? 365 * 24 * 60 : m - 1;
		else
			fits = m;
	}
	arena_fini(&mem);
	return fits;
}

uint32_t assoc_may_have(const struct core *c, const struct job *j, const struct part *p,
			const uint64_t *v, const struct bitset *nodes)
{
	struct gate g;

	return gate_open(&g, c, j, p) ?
		gate_have_least(&g, &(struct want){ .tres = v, .nodes = nodes }) : 0;
}

/* Has any of them a limit of that kind? */
static bool limits_any(const struct gate *g)
{
	for (int k = 0; k < LIMIT_COUNT; k++) {
		if ((g->qos[0] && g->qos[0]->limit[k]) || (g->qos[1] && g->qos[1]->limit[k]))
			return true;
		for (const struct assoc *a = g->assoc; a; a = a->parent)
			if (a->limit[k])
				return true;
	}
	return false;
}

static uint32_t gate_ask(struct gate *g)
{
	const struct job *j = g->j;
	struct arena mem = { 0 };
	uint32_t reason;
	uint64_t *v;

	if (!limits_any(g))
		return 0;
	v = arena_zalloc(&mem, g->c->tres_count * sizeof(*v));
	tres_parse(g->c, job_str(j, JS_TRES_REQ), 0, v);
	if (v[TRES_CPU] < v[TRES_NODE] * j->pn_min_cpus && !(j->bitflags & JOB_NTASKS_SET))
		v[TRES_CPU] = v[TRES_NODE] * j->pn_min_cpus;    /* --mincpus */
	/* whole nodes are more than it may have asked for */
	if (part_gives_whole_nodes(g->p, j) && v[TRES_CPU] < v[TRES_NODE] * g->p->least_cpus)
		v[TRES_CPU] = v[TRES_NODE] * g->p->least_cpus;
	if (g->p != j->part && !(j->bitflags & JOB_MEM_SET))     /* that is another partition's default */
		v[TRES_MEM] = 0;
	if (g->p != j->part)
		v[TRES_BILLING] = tres_billing(g->c, g->p, v);
	reason = gate_have_least(g, &(struct want){ .tres = v, .least = true });
	arena_fini(&mem);
	return reason;
}

uint32_t assoc_may_ask(const struct core *c, const struct job *j, const struct part *p)
{
	struct gate g;

	return gate_open(&g, c, j, p) ? gate_ask(&g) : 0;
}

uint32_t assoc_never_runs(const struct core *c, const struct job *j, const struct part *p)
{
	uint32_t reason;
	struct gate g;

	if (!gate_open(&g, c, j, p))
		return 0;
	g.alone = true;
	reason = gate_try(&g);
	return reason ? reason : gate_ask(&g);
}

/* The node limit of one kind, of the first QOS that has it, or NO_LIMIT. */
static uint64_t qos_nodes(const struct gate *g, enum limit kind)
{
	uint64_t n = NO_LIMIT;

	for (int i = 0; i < 2 && n == NO_LIMIT; i++)
		if (g->qos[i] && g->qos[i]->limit[kind])
			n = g->qos[i]->limit[kind][TRES_NODE];
	return n;
}

static uint64_t assoc_nodes(const struct gate *g, const struct assoc *a, enum limit kind)
{
	uint64_t n = a->limit[kind] ? a->limit[kind][TRES_NODE] : NO_LIMIT;

	return n == NO_LIMIT || g->factor == 1 ? n : (uint64_t)((double)n * g->factor);
}

uint32_t assoc_most_nodes(const struct core *c, const struct job *j, const struct part *p,
			  uint32_t *reason)
{
	static const struct { enum limit kind; enum reason_row row; } of_job[] = {
		{ LIMIT_ACCT, REASONS_QOS_ACCT }, { LIMIT_JOB, REASONS_QOS_JOB },
		{ LIMIT_USER, REASONS_QOS_USER },
	};
	uint64_t most = NO_LIMIT, n, group;
	bool own = true;
	struct gate g;

	*reason = 0;
	if (!gate_open(&g, c, j, p))
		return UINT32_MAX;
	for (size_t i = 0; i < sizeof(of_job) / sizeof(*of_job); i++) {
		n = qos_nodes(&g, of_job[i].kind);
		own &= n == NO_LIMIT;
		if (n < most) {
			most = n;
			*reason = limit_reason(c, of_job[i].row, TRES_NODE);
		}
	}
	group = qos_nodes(&g, LIMIT_GRP);
	if (group < most) {
		most = group;
		*reason = limit_reason(c, REASONS_QOS_GRP, TRES_NODE);
	}
	for (const struct assoc *a = g.assoc; a; a = a->parent) {
		n = group == NO_LIMIT ? assoc_nodes(&g, a, LIMIT_GRP) : NO_LIMIT;
		if (n < most) {
			most = n;
			*reason = limit_reason(c, REASONS_ASSOC_GRP, TRES_NODE);
		}
		n = own && a == g.assoc ? assoc_nodes(&g, a, LIMIT_JOB) : NO_LIMIT;
		if (n < most) {
			most = n;
			*reason = limit_reason(c, REASONS_ASSOC_JOB, TRES_NODE);
		}
	}
	return most < UINT32_MAX ? (uint32_t)most : UINT32_MAX;
}

/* ---- while it waits ---------------------------------------------------- */

static uint32_t room_left(uint32_t room, uint32_t limit, const struct used *u)
{
	uint32_t left = limit > u->aging ? limit - u->aging : 0;

	return limit_is(limit) && left < room ? left : room;
}

uint32_t assoc_room_to_age(const struct core *c, const struct job *j)
{
	uint32_t room = UINT32_MAX;
	struct gate g;

	if (!j->part || !gate_open(&g, c, j, j->part))
		return room;
	if (g.own) {
		const struct slurmdb_qos_rec *r = g.own->rec;

		room = room_left(room, r->grp_jobs_accrue, &g.own->used);
		room = room_left(room, r->max_jobs_accrue_pa,
				 &qos_used_by(g.own, 0, g.assoc->rec->acct)->used);
		room = room_left(room, r->max_jobs_accrue_pu,
				 &qos_used_by(g.own, j->uid, NULL)->used);
	}
	/* the first that has such a limit hides those above it */
	for (const struct assoc *a = g.assoc; a && room == UINT32_MAX; a = a->parent) {
		room = room_left(room, a->rec->grp_jobs_accrue, &a->used);
		if (a == g.assoc)
			room = room_left(room, a->rec->max_jobs_accrue, &a->used);
	}
	return room;
}

uint32_t assoc_min_prio(const struct core *c, const struct job *j)
{
	struct gate g;

	if (!j->part || !gate_open(&g, c, j, j->part))
		return 0;
	for (int i = 0; i < 2; i++)
		if (g.qos[i] && g.qos[i]->rec->min_prio_thresh &&
		    limit_is(g.qos[i]->rec->min_prio_thresh))
			return g.qos[i]->rec->min_prio_thresh;
	return limit_is(g.assoc->rec->min_prio_thresh) ? g.assoc->rec->min_prio_thresh : 0;
}

/* ---- while it runs ----------------------------------------------------- */

static bool sum_is_used(const struct gate *g, const uint64_t *mins, uint32_t wall, const struct usage_sum *s,
			bool takes, bool *no_wall, const char *kind, const char *name,
			struct err_text *why)
{
	if (!*no_wall && limit_is(wall)) {
		*no_wall = takes;
		if (s->wall / 60 >= wall)
			return err_set(why, E_FAIL, "%s %s has used up its GrpWall of %u minutes", kind, name, wall);
	}
	for (uint32_t t = 0; mins && t < g->c->tres_count; t++) {
		if (mins[t] == NO_LIMIT || limit_hidden(g, LIMIT_GRP_MINS, mins, t))
			continue;
		if (charge_of(g->j->charge, t) && s->tres && s->tres[t] / 60 >= (long double)mins[t])
			return err_set(why, E_FAIL, "%s %s has used up its GrpTRESMins of %s=%llu", kind, name,
				       g->c->tres[t], (unsigned long long)mins[t]);
	}
	return false;
}

bool assoc_minutes_limited(const struct core *c)
{
	return c->accounts && c->accounts->limits_minutes &&
	       c->conf->accountingstorageenforce & ENFORCE_LIMITS &&
	       !(c->conf->accountingstorageenforce & ENFORCE_SAFE);
}

/* MaxTRESMins, where it was lowered or the job's time limit was raised since the start. */
static bool job_is_used_up(const struct gate *g, struct err_text *why)
{
	uint64_t min = (uint64_t)(g->c->now - g->j->start_time - g->j->run->tot_sus_sec) / 60;

	for (int i = 0; i < 3; i++) {
		const struct qos *q = i < 2 ? g->qos[i] : NULL;
		const uint64_t *limit = i == 2 ? g->assoc->limit[LIMIT_JOB_MINS] :
			q ? q->limit[LIMIT_JOB_MINS] : NULL;

		for (uint32_t t = 0; limit && t < g->c->tres_count; t++) {
			/* as in Slurm, the minutes of nodes that an association allows end no job */
			if (limit[t] == NO_LIMIT || limit_hidden(g, LIMIT_JOB_MINS, limit, t) || (!q && t == TRES_NODE))
				continue;
			if (charge_of(g->j->charge, t) * min >= limit[t] && charge_of(g->j->charge, t))
				return err_set(why, E_FAIL, "the job has used up its MaxTRESMins of %s=%llu", g->c->tres[t],
					       (unsigned long long)limit[t]);
		}
	}
	return false;
}

bool assoc_is_used_up(const struct core *c, const struct job *j, struct err_text *why)
{
	bool no_wall = false;
	struct gate g;

	if (!j->charge || !j->part || !gate_open(&g, c, j, j->part))
		return false;
	if (g.safe)             /* it had enough when it started; what is set since is for others */
		return false;
	for (int i = 0; i < 2; i++)
		if (g.qos[i] && sum_is_used(&g, g.qos[i]->limit[LIMIT_GRP_MINS], g.qos[i]->rec->grp_wall, &g.qos[i]->sum,
					    true, &no_wall, "QOS", g.qos[i]->rec->name, why))
			return true;
	for (const struct assoc *a = g.assoc; a && a != c->accounts->root; a = a->parent)
		if (sum_is_used(&g, a->limit[LIMIT_GRP_MINS], a->rec->grp_wall, &a->sum, false, &no_wall,
				a->rec->user ? "the user in account" : "account", a->rec->acct, why))
			return true;
	return job_is_used_up(&g, why);
}
