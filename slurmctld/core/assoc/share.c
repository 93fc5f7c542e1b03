/* SPDX-License-Identifier: Apache-2.0
 *
 * Fair share: what was used decays with PriorityDecayHalfLife, and who used less than the share of
 * his account comes first.
 *
 * Fair Tree: at each level of the tree accounts are ordered by their share over their use, and so
 * are the users below each; a user's place in the whole is his factor.  The other way
 * (PriorityFlags=NO_FAIR_TREE) is 2^(-use/share) over the whole tree. */
#include <stdlib.h>

#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/state/records.h"
#include "wire/proto/assoc.h"

#define DEPTH_OBLIVIOUS BIT(3)          /* PriorityFlags */
#define RESET_NOW 1                     /* PriorityUsageResetPeriod */
#define NEVER_USED __builtin_inf()      /* share over no use */
#define LN2 0.69314718055994530942

/* ---- decay ------------------------------------------------------------- */

/* 2^-x and the logarithm to base 2: the core uses no library of mathematics. */
static double half_power(double x)
{
	double whole = 1, term = 1, sum = 1;

	if (x < 0)
		return 1 / half_power(-x);
	if (x > 1000)
		return 0;
	for (; x >= 1; x--)
		whole /= 2;
	for (int i = 1; i < 20; i++) {
		term *= -x * LN2 / i;
		sum += term;
	}
	return whole * sum;
}

static double log_2(double x)
{
	double whole = 0, part, term, sum = 0;

	if (!(x > 0 && x < __builtin_inf()))
		return 0;
	for (; x >= 2; x /= 2)
		whole++;
	for (; x < 1; x *= 2)
		whole--;
	part = term = (x - 1) / (x + 1);
	for (int i = 1; i < 40; i += 2, term *= part * part)
		sum += term / i;
	return whole + 2 * sum / LN2;
}

static void sum_decay(const struct core *c, struct usage_sum *s, double factor)
{
	if (s->raw == 0 && s->wall == 0 && !s->tres)
		return;
	s->raw *= (long double)factor;
	s->wall *= factor;
	for (uint32_t i = 0; s->tres && i < c->tres_count; i++)
		s->tres[i] *= (long double)factor;
	s->dirty = true;
}

/* What rounding leaves of a difference is nothing. */
static long double shifted(long double sum, long double by)
{
	return by < 0 && sum + by <= sum * 1e-12L ? 0 : sum + by;
}

void sum_shift(const struct core *c, struct usage_sum *to, const struct usage_sum *from, int sign)
{
	if (from->raw == 0 && from->wall == 0 && !from->tres)
		return;
	if (!to->tres)
		to->tres = mem_zalloc(c->tres_count * sizeof(*to->tres));
	to->raw = shifted(to->raw, sign * from->raw);
	to->wall = (double)shifted(to->wall, sign * from->wall);
	for (uint32_t i = 0; from->tres && i < c->tres_count; i++)
		to->tres[i] = shifted(to->tres[i], sign * from->tres[i]);
	to->dirty = true;
}

static void all_decay(struct core *c, double factor, bool reset)
{
	struct accounts *a = c->accounts;

	for (uint32_t i = 0; i < a->assoc_count; i++)
		sum_decay(c, &a->assoc[i].sum, factor);
	for (uint32_t i = 0; i < a->qos_count; i++)
		if (reset || !(a->qos[i].rec->flags & QOS_NO_DECAY))
			sum_decay(c, &a->qos[i].sum, factor);
}

static void below_forget(const struct core *c, struct assoc *a)
{
	sum_decay(c, &a->sum, 0);
	for (a = a->child; a; a = a->sibling)
		below_forget(c, a);
}

void share_reset(struct core *c)
{
	if (c->accounts && c->conf->priorityusageresetperiod == RESET_NOW)
		all_decay(c, 0, true);
}

static void assoc_forget(const struct core *c, struct assoc *a)
{
	for (struct assoc *p = a->parent; p; p = p->parent)
		sum_shift(c, &p->sum, &a->sum, -1);
	below_forget(c, a);
}

static void qos_usage_set(struct core *c, uint32_t id, long double raw)
{
	struct qos *q = qos_find(c, id);

	if (!q)
		return;
	if (raw == 0)
		sum_decay(c, &q->sum, 0);
	q->sum.raw = raw;
	q->sum.dirty = true;
}

void rpc_usage_set(struct core *c, const struct core_event *ev, struct effects *out)
{
	const struct accounting_update_msg *m = ev->body;

	c->share_at = c->now;           /* until now */
	(void)share_run(c, out);
	for (uint32_t i = 0; c->accounts && i < m->count; i++) {
		const struct slurmdb_update_object *o = &m->objects[i];

		for (uint32_t k = 0; o->type == CHANGE_REMOVE_ASSOC_USAGE && k < o->assocs_count; k++) {
			struct assoc *a = assoc_find(c, o->assocs[k].id);

			if (a)
				assoc_forget(c, a);
		}
		for (uint32_t k = 0; o->type == CHANGE_QOS_USAGE && k < o->qos_usage_count; k++)
			qos_usage_set(c, o->qos_usage[k].object.id, o->qos_usage[k].usage.usage_raw);
		for (uint32_t k = 0; o->type == CHANGE_QOS_USAGE && k < o->qos_unused_count; k++)       /* before 23.11 */
			qos_usage_set(c, o->qos_unused[k].id, 0);
	}
	c->share_at = c->now;           /* the sums are saved with their time */
	(void)share_run(c, out);
	effect_reply_rc(out, ev, E_OK);
}

/* The number of the period of PriorityUsageResetPeriod that a time is in. */
static int64_t reset_period(const struct core *c, int64_t t)
{
	int64_t days = (t + c->utc_offset) / 86400;

	switch (c->conf->priorityusageresetperiod) {
	case 2: return days;                            /* DAILY */
	case 3: return (days + 4) / 7;                  /* WEEKLY, from Sunday */
	case 4: return date_of(days).months;
	case 5: return date_of(days).months / 3;
	case 6: return date_of(days).months / 12;
	default: return 0;
	}
}

/* ---- shares ------------------------------------------------------------ */

static bool is_user(const struct assoc *a)
{
	return a->rec->user && *a->rec->user;
}

/* Without one it has part in its parent's (fairshare=parent), and so have those below it. */
static bool has_share(const struct assoc *a)
{
	return a->rec->shares_raw != SHARES_PARENT;
}

static uint32_t shares_raw(const struct assoc *a)
{
	uint32_t s = a->rec->shares_raw;

	return s == SHARES_PARENT || s == NO_VAL || s == INFINITE ? 0 : s;
}

/* Associations that part an account's share among them, wherever they stand below it. */
struct level {
	const struct assoc *of;
	uint32_t shares;
	long double used;
};

static void level_add(struct level *l, const struct assoc *parent)
{
	for (const struct assoc *a = parent->child; a; a = a->sibling) {
		if (!has_share(a)) {
			level_add(l, a);
			continue;
		}
		l->shares += shares_raw(a);
		l->used += a->sum.raw;
	}
}

static double ratio(double a, double b)
{
	return b > 0 ? a / b : 0;
}

/* PriorityFlags=DEPTH_OBLIVIOUS: how far its account is over or under its share counts as much in
 * a deep tree as in a flat one, and the more, the farther from 1 it is. */
static double oblivious_use(const struct assoc *a, const struct level *l, long double all)
{
	double over = ratio(l->of->usage_efctv, l->of->shares_norm), here, weight = 1, far;

	if (a->shares_norm <= 0 || over <= 0 || a->usage_norm <= 0 || l->used <= 0)
		return a->usage_norm;
	here = a->usage_norm / a->shares_norm / ((double)(l->used / all) / l->of->shares_norm);
	far = log_2(over) * LN2;
	if (far * log_2(here) < 0)
		weight = 1 / (1 + 25 * far * far);
	return over * half_power(-weight * log_2(here)) * a->shares_norm;
}

static double classic_use(const struct core *c, const struct assoc *a, const struct level *l)
{
	if (!l->of->parent)
		return a->usage_norm;
	if (!has_share(a))
		return l->of->usage_efctv;
	if (c->conf->priorityflags & DEPTH_OBLIVIOUS)
		return oblivious_use(a, l, c->accounts->root->sum.raw);
	return l->shares ? a->usage_norm + (l->of->usage_efctv - a->usage_norm) *
		shares_raw(a) / l->shares : l->of->usage_efctv;
}

static double tree_level_fs(const struct assoc *a)
{
	if (!has_share(a))
		return is_user(a) ? NEVER_USED : NO_VAL;
	if (a->shares_norm <= 0)
		return 0;
	return a->usage_efctv > 0 ? a->shares_norm / a->usage_efctv : NEVER_USED;
}

static void level_compute(struct core *c, struct assoc *parent, const struct level *l)
{
	long double all = c->accounts->root->sum.raw;
	bool tree = (c->conf->priorityflags & FAIR_TREE) != 0;
	double damp = c->dampening ? c->dampening :
		      c->conf->fairsharedampeningfactor ? c->conf->fairsharedampeningfactor : 1;

	for (struct assoc *a = parent->child; a; a = a->sibling) {
		const struct assoc *of = has_share(a) ? a : l->of;
		struct level below = { .of = a };

		a->level_shares = l->shares;
		a->shares_norm = !has_share(a) ? l->of->shares_norm :
			ratio(shares_raw(a), l->shares) * (tree ? 1 : l->of->shares_norm);
		a->usage_norm = all > 0 ? (double)(a->sum.raw / all) : 0;
		if (tree) {
			a->usage_efctv = ratio((double)a->sum.raw, (double)l->of->sum.raw);
			a->level_fs = tree_level_fs(a);
		} else {
			a->usage_efctv = classic_use(c, a, l);
			a->level_fs = 0;
			a->fs_factor = of->shares_norm > 0 ?
				half_power(of->usage_efctv / of->shares_norm / damp) : 0;
		}
		if (has_share(a))
			level_add(&below, a);
		level_compute(c, a, has_share(a) ? &below : l);
	}
}

/* ---- the tree ---------------------------------------------------------- */

struct ranking {
	struct arena mem;
	uint32_t users, rank, left;
};

/* Best first; among equals users come before accounts, and accounts go by name. */
static int by_level_fs(const void *x, const void *y)
{
	const struct assoc *a = *(struct assoc *const *)x, *b = *(struct assoc *const *)y;

	if (a->level_fs != b->level_fs)
		return a->level_fs > b->level_fs ? -1 : 1;
	if (is_user(a) != is_user(b))
		return is_user(a) ? -1 : 1;
	if (!is_user(a))
		return strcmp(a->rec->acct, b->rec->acct);
	return a->rec->id < b->rec->id ? -1 : a->rec->id > b->rec->id;
}

/* List the associations one level below this one in v, unless that is NULL. */
static uint32_t children(const struct assoc *a, struct assoc **v)
{
	uint32_t n = 0;

	for (struct assoc *k = a->child; k; k = k->sibling) {
		if (v)
			v[n] = k;
		n++;
		if (!has_share(k))
			n += children(k, v ? v + n : NULL);
	}
	return n;
}

/* Users have the ranks from r->left down; who is equal to the one before has his, and so has the
 * first below an account that is. */
static void rank_below(struct ranking *r, const struct assoc *parent, bool equal)
{
	uint32_t count = children(parent, NULL);
	struct assoc **v = arena_alloc(&r->mem, count * sizeof(*v) + 1);
	double last = NO_VAL;

	children(parent, v);
	qsort(v, count, sizeof(*v), by_level_fs);
	for (uint32_t i = 0; i < count; i++, equal = false) {
		equal = equal || v[i]->level_fs == last;
		last = v[i]->level_fs;
		if (is_user(v[i])) {
			r->rank = equal ? r->rank : r->left;
			v[i]->fs_factor = ratio(r->rank, r->users);
			r->left--;
		} else if (has_share(v[i])) {
			rank_below(r, v[i], equal);
		}
	}
}

static void tree_factors(struct core *c)
{
	uint32_t users = c->accounts->by_user_count;
	struct ranking r = { .users = users, .rank = users, .left = users };

	rank_below(&r, c->accounts->root, false);
	arena_fini(&r.mem);
}

/* ---- now and then ------------------------------------------------------ */

static void shares_compute(struct core *c)
{
	struct assoc *root = c->accounts->root;
	struct level top = { .of = root };

	if (!root)
		return;
	root->shares_norm = root->usage_efctv = 1;
	root->level_shares = 1;
	root->usage_norm = NO_VAL;              /* sshare leaves these two out */
	root->level_fs = c->conf->priorityflags & FAIR_TREE ? NO_VAL : 0;
	level_add(&top, root);
	level_compute(c, root, &top);
	if (c->conf->priorityflags & FAIR_TREE)
		tree_factors(c);
}

bool share_run(struct core *c, struct effects *out)
{
	int64_t period = c->conf->prioritycalcperiod ? c->conf->prioritycalcperiod : 300;
	double half = (double)c->conf->prioritydecayhalflife;

	if (!c->accounts || c->now < c->share_at)
		return false;
	c->share_at = c->now + period;
	for (struct job *j = c->job_first; j; j = j->next) {
		share_count_job(c, j);
		assoc_job_overdue(c, j);
	}
	if (c->share_last && reset_period(c, c->share_last) != reset_period(c, c->now))
		all_decay(c, 0, true);
	else if (c->share_last && half > 0 && c->now > c->share_last)
		all_decay(c, half_power((double)(c->now - c->share_last) / half), false);
	c->share_last = c->now;
	c->dirty_meta = true;
	shares_compute(c);
	c->aging_at = c->now;           /* priorities follow: sched/aging.c */
	accounts_put_sums(c, out);
	return true;
}

double share_factor(const struct core *c, const struct job *j)
{
	const struct assoc *a = assoc_find(c, j->assoc_id);

	return a ? a->fs_factor : 0;
}
