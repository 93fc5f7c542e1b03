/* SPDX-License-Identifier: Apache-2.0
 *
 * See limits.h. */
#include "slurmdbd/rpc/limits.h"
#include "wire/proto/assoc.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define TRES_MAX 512
#define COUNT_MAX (UINT64_MAX - 15)     /* numbers above are codes on the wire */
#define AMENDS SINCE(25_11)             /* a sign before a count means more, or less */

#define NUM(s, m, inh) { #m, offsetof(struct s, m), LIMIT_NUM, inh },
#define TRES(s, m, inh) { #m, offsetof(struct s, m), LIMIT_TRES, inh },
#define REAL(s, m) { #m, offsetof(struct s, m), LIMIT_REAL, false },

const struct limit assoc_limits[] = {
#define A slurmdb_assoc_rec
	NUM(A, shares_raw, false) NUM(A, grp_jobs, false) NUM(A, grp_jobs_accrue, false)
	    NUM(A, grp_submit_jobs, false) NUM(A, grp_wall, false) NUM(A, max_jobs, true)
		NUM(A, max_jobs_accrue, true) NUM(A, min_prio_thresh, true)
		    NUM(A, max_submit_jobs, true) NUM(A, max_wall_pj, true) NUM(A, priority, true)
			NUM(A, def_qos_id, true) TRES(A, grp_tres, false)
			    TRES(A, grp_tres_mins, false) TRES(A, grp_tres_run_mins, false)
				TRES(A, max_tres_pj, true) TRES(A, max_tres_pn, true)
				    TRES(A, max_tres_mins_pj, true) TRES(A, max_tres_run_mins, true)
#undef A
					{ NULL, 0, 0, false }
};

const struct limit qos_limits[] = {
#define Q slurmdb_qos_rec
	NUM(Q, grace_time, false) NUM(Q, grp_jobs, false) NUM(Q, grp_jobs_accrue, false)
	    NUM(Q, grp_submit_jobs, false) NUM(Q, grp_wall, false) NUM(Q, max_jobs_pa, false)
		NUM(Q, max_jobs_pu, false) NUM(Q, max_jobs_accrue_pa, false)
		    NUM(Q, max_jobs_accrue_pu, false) NUM(Q, min_prio_thresh, false)
			NUM(Q, max_submit_jobs_pa, false) NUM(Q, max_submit_jobs_pu, false)
			    NUM(Q, max_wall_pj, false) NUM(Q, preempt_exempt_time, false)
				NUM(Q, priority, false) TRES(Q, grp_tres, false)
				    TRES(Q, grp_tres_mins, false) TRES(Q, grp_tres_run_mins, false)
					TRES(Q, max_tres_pa, false) TRES(Q, max_tres_pj, false)
					    TRES(Q, max_tres_pn, false) TRES(Q, max_tres_pu, false)
						TRES(Q, max_tres_mins_pj,
						     false) TRES(Q, max_tres_run_mins_pa, false)
						    TRES(Q, max_tres_run_mins_pu, false) TRES(
							Q, min_tres_pj, false) REAL(Q, usage_factor)
							REAL(Q, usage_thres) REAL(Q, limit_factor)
#undef Q
							    { NULL, 0, 0, false }
};

static uint32_t *num_of(const struct limit *l, const void *rec)
{
	return (uint32_t *)((char *)(uintptr_t)rec + l->off);
}

static const char **tres_of(const struct limit *l, const void *rec)
{
	return (const char **)((char *)(uintptr_t)rec + l->off);
}

static double *real_of(const struct limit *l, const void *rec)
{
	return (double *)((char *)(uintptr_t)rec + l->off);
}

bool limit_said(const struct limit *l, const void *rec)
{
	switch ((enum limit_kind)l->kind) {
	case LIMIT_NUM:
		return *num_of(l, rec) != NO_VAL;
	case LIMIT_TRES:
		return *tres_of(l, rec);
	case LIMIT_REAL:
		return *real_of(l, rec) != NO_VAL;
	}
	return false;
}

void limits_unset(const struct limit *t, void *rec)
{
	for (; t->column; t++) {
		if (t->kind == LIMIT_NUM)
			*num_of(t, rec) = NO_VAL;
		else if (t->kind == LIMIT_REAL)
			*real_of(t, rec) = NO_VAL;
		else
			*tres_of(t, rec) = NULL;
	}
}

/* sacctmgr sends "MaxWall=-2" as thousands of years. */
static bool is_negative_time(const struct limit *l, const void *rec)
{
	return l->kind == LIMIT_NUM && *num_of(l, rec) > INT32_MAX && *num_of(l, rec) < NO_VAL && strstr(l->column, "_wall");
}

void limits_none(const struct limit *t, void *rec)
{
	for (; t->column; t++) {
		if (t->kind == LIMIT_NUM && (*num_of(t, rec) == NO_VAL || is_negative_time(t, rec)))
			*num_of(t, rec) = INFINITE;
		else if (t->kind == LIMIT_REAL && *real_of(t, rec) == NO_VAL)
			*real_of(t, rec) = INFINITE;
	}
}

void limits_spell_out(const struct limit *t, void *rec)
{
	for (; t->column; t++)
		if (t->kind == LIMIT_TRES && !*tres_of(t, rec))
			*tres_of(t, rec) = "";
}

bool limits_valid(const struct limit *t, const void *rec)
{
	for (; t->column; t++)
		if (is_negative_time(t, rec))
			return false;
	return true;
}

/* ---- texts of TRES ----------------------------------------------------- */

struct entry {
	uint32_t id;
	char sign;              /* the first letter of its count */
	uint64_t count;         /* modulo 2^64: -1 is INFINITE64 */
};

static int entry_cmp(const void *a, const void *b)
{
	const struct entry *x = a, *y = b;

	return (x->id > y->id) - (x->id < y->id);
}

/* Entries of text that are not in v yet. */
static unsigned entries_add(struct entry *v, unsigned n, const char *text)
{
	for (const char *p = text; p && *p && n < TRES_MAX;) {
		char *end;
		uint32_t id = (uint32_t)strtoul(p, &end, 10);
		unsigned k = 0;

		if (end == p || *end != '=')
			break;
		while (k < n && v[k].id != id)
			k++;
		v[n].id = id;
		v[n].sign = end[1];
		v[n].count = strtoull(end + 1, &end, 10);
		n += k == n && id;      /* 0: slurmrestd did not know the name, and dies of reading that back */
		p = *end == ',' ? end + 1 : "";
	}
	return n;
}

/* The count of a resource among entries; INFINITE64: they do not name it. */
static uint64_t entries_count(const struct entry *v, unsigned n, uint32_t id)
{
	while (n--)
		if (v[n].id == id)
			return v[n].count;
	return INFINITE64;
}

/* Sorted by number; NULL for none.  keep: also those without a limit. */
static const char *entries_text(struct entry *v, unsigned n, bool keep, struct arena *mem)
{
	char *out = arena_alloc(mem, n * 33 + 1), *p = out;

	qsort(v, n, sizeof v[0], entry_cmp);
	for (unsigned k = 0; k < n; k++) {
		if (v[k].count == INFINITE64 && !keep)
			continue;
		p += sprintf(p, "%s%u=", p == out ? "" : ",", v[k].id);
		p += v[k].count == INFINITE64 ? sprintf(p, "-1")
					      : sprintf(p, "%" PRIu64, v[k].count);
	}
	return p == out ? NULL : out;
}

const char *tres_merge(const char *change, const char *now, bool keep, struct arena *mem)
{
	struct entry v[TRES_MAX];

	return entries_text(v, entries_add(v, entries_add(v, 0, change), now), keep, mem);
}

/* "1=+2,2=-9" of "1=3,2=7": "1=5,2=0".  What has no limit counts as 0. */
static const char *tres_amended(const char *change, const char *now, struct arena *mem)
{
	struct entry said[TRES_MAX], own[TRES_MAX];
	unsigned n = entries_add(said, 0, change), owns = entries_add(own, 0, now);

	for (struct entry *e = said; e < said + n; e++) {
		uint64_t has = entries_count(own, owns, e->id);

		has = has == INFINITE64 ? 0 : has < COUNT_MAX ? has : COUNT_MAX;
		if (e->sign == '+')
			e->count = e->count < COUNT_MAX - has ? has + e->count : COUNT_MAX;
		else if (e->sign == '-')
			e->count = -e->count < has ? has + e->count : 0;
	}
	return n ? entries_text(said, n, true, mem) : change;
}

void limits_amend(const struct limit *t, void *rec, const void *now, enum wire_version client,
		  struct arena *mem)
{
	for (; t->column && wire_version_in(client, AMENDS); t++)
		if (t->kind == LIMIT_TRES)
			*tres_of(t, rec) = tres_amended(*tres_of(t, rec), now ? *tres_of(t, now) : NULL, mem);
}

/* ---- changes and parents ----------------------------------------------- */

/* Transactions call limits as the tables of a stock service do. */
static void info_add(struct words *info, const struct limit *l, const char *value)
{
	static const struct {
		const char *ours, *stock;
	} names[] = {
		{ "shares_raw", "shares" },
		{ "max_jobs_pu", "max_jobs_per_user" },
		{ "max_submit_jobs_pu", "max_submit_jobs_per_user" },
	};
	const char *name = l->column;

	for (size_t i = 0; i < sizeof names / sizeof *names; i++)
		if (!strcmp(name, names[i].ours))
			name = names[i].stock;
	/* a QOS has it under another name than an association */
	if (!strcmp(name, "max_wall_pj") && !l->inherited)
		name = "max_wall_duration_per_job";
	words_add(info, "%s%s=%s", info->len ? ", " : "", name, value);
}

static bool number_change(struct query *q, const struct limit *l, uint32_t v, struct words *info)
{
	char text[16];

	if (v == NO_VAL)
		return false;
	query_add(q, ", ");
	query_add(q, l->column);
	if (v == INFINITE && strcmp(l->column, "shares_raw")) {
		/* a QOS always has a priority */
		query_add(q, !strcmp(l->column, "priority") && !l->inherited ? "=0" : "=NULL");
		info_add(info, l, "NULL");
		return true;
	}
	query_int(q, "=", v == INFINITE ? 1 : v);
	snprintf(text, sizeof text, "%u", v == INFINITE ? 1 : v);
	info_add(info, l, text);
	return true;
}

bool limits_change(struct query *q, const struct limit *t, const void *rec, const void *now,
		   struct words *info, struct arena *mem)
{
	bool any = false;

	for (; t->column; t++) {
		if (t->kind == LIMIT_NUM) {
			any |= number_change(q, t, *num_of(t, rec), info);
		} else if (t->kind == LIMIT_REAL) {
			double v = *real_of(t, rec);

			if (v == NO_VAL || (v <= 0 && !strcmp(t->column, "limit_factor")))
				continue;
			if (v == INFINITE && !strcmp(t->column, "usage_factor"))
				v = 1;  /* a QOS always has a usage factor */
			query_add(q, ", ");
			query_add(q, t->column);
			if (v == INFINITE)
				query_str(q, "=", NULL);
			else
				query_real(q, "=", v);
			info_add(info, t,
				 v == INFINITE ? "NULL" : arena_printf(mem, "%f", v));
			any = true;
		} else if (*tres_of(t, rec)) {
			const char *v = tres_merge(*tres_of(t, rec), now ? *tres_of(t, now) : NULL,
						   false, mem);

			query_add(q, ", ");
			query_add(q, t->column);
			query_str(q, "=", v);
			info_add(info, t, arena_printf(mem, "'%s'", v ? v : ""));
			any = true;
		}
	}
	return any;
}

static bool tres_raised(const char *change, const char *now, const char *above)
{
	struct entry said[TRES_MAX], own[TRES_MAX], parent[TRES_MAX];
	unsigned owns = entries_add(own, 0, now), parents = entries_add(parent, 0, above);

	for (unsigned n = entries_add(said, 0, change); n--;) {
		uint64_t want = said[n].count == INFINITE64 ? entries_count(parent, parents, said[n].id) :
				said[n].count;

		if (want != INFINITE64 && want > entries_count(own, owns, said[n].id))
			return true;
	}
	return false;
}

bool limits_raised(const struct slurmdb_assoc_rec *m, const struct slurmdb_assoc_rec *now,
		   const struct slurmdb_assoc_rec *above)
{
	for (const struct limit *l = assoc_limits; l->column; l++) {
		const uint32_t *said = num_of(l, m);
		uint32_t want;

		if (l->kind == LIMIT_TRES) {
			if (tres_raised(*tres_of(l, m), *tres_of(l, now),
					l->inherited ? *tres_of(l, above) : NULL))
				return true;
			continue;
		}
		if (said == &m->shares_raw || said == &m->def_qos_id ||
		    (said == &m->priority && !now->priority))
			continue;
		if (said == &m->min_prio_thresh) {      /* the lower, the more jobs get resources kept for them */
			if (above->min_prio_thresh < NO_VAL && *said < above->min_prio_thresh && *said < now->min_prio_thresh)
				return true;
			continue;
		}
		want = *said == INFINITE && l->inherited ? *num_of(l, above) : *said;
		if (want < NO_VAL && want > *num_of(l, now))
			return true;
	}
	return false;
}

void limits_inherit(const struct limit *t, void *rec, const void *parent, struct arena *mem)
{
	for (; t->column; t++) {
		if (!t->inherited)
			continue;
		if (t->kind == LIMIT_NUM && *num_of(t, rec) == INFINITE)
			*num_of(t, rec) = *num_of(t, parent);
		else if (t->kind == LIMIT_TRES && *tres_of(t, parent))
			*tres_of(t, rec) = tres_merge(*tres_of(t, rec), *tres_of(t, parent), false,
						      mem);
	}
}
