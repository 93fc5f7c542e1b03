/* SPDX-License-Identifier: Apache-2.0
 *
 * See assoc.h: the database's lists, how they are found, and their rows in the journal.  A row
 * holds a whole list as the message that brought it, in the newest release, behind the number of
 * that release. */
#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/state/license.h"

#include <stdlib.h>
#include <strings.h>

#include "slurmctld/core/state/records.h"
#include "slurmctld/core/state/tres.h"
#include "wire/proto/assoc.h"
#include "wire/proto/dbd_list.h"

enum { ROW_USERS = 1, ROW_ASSOCS, ROW_QOS, ROW_WCKEYS, ROW_RES };
#define ROW_SUM (UINT64_C(1) << 40)     /* + id: what an association used */
#define ROW_QOS_SUM (UINT64_C(1) << 41)
#define RES_ABSOLUTE BIT(0)             /* a cluster's part is a number, not so many of a hundred */

/* ---- finding ----------------------------------------------------------- */

struct assoc *assoc_find(const struct core *c, uint32_t id)
{
	const struct accounts *a = c->accounts;
	uint32_t lo = 0, hi = a ? a->assoc_count : 0;

	while (lo < hi) {
		uint32_t mid = (lo + hi) / 2;

		if (a->assoc[mid].rec->id < id)
			lo = mid + 1;
		else
			hi = mid;
	}
	return a && lo < a->assoc_count && a->assoc[lo].rec->id == id ? &a->assoc[lo] : NULL;
}

struct qos *qos_find(const struct core *c, uint32_t id)
{
	for (uint32_t i = 0; c->accounts && i < c->accounts->qos_count; i++)
		if (c->accounts->qos[i].rec->id == id)
			return &c->accounts->qos[i];
	return NULL;
}

struct qos *qos_named(const struct core *c, const char *name)
{
	for (uint32_t i = 0; name && c->accounts && i < c->accounts->qos_count; i++)
		if (c->accounts->qos[i].rec->name &&
		    strcasecmp(c->accounts->qos[i].rec->name, name) == 0)
			return &c->accounts->qos[i];
	return NULL;
}

const struct slurmdb_user_rec *account_user(const struct core *c, uint32_t uid)
{
	const struct accounts *a = c->accounts;
	uint32_t lo = 0, hi = a ? a->user_count : 0;

	while (lo < hi) {
		uint32_t mid = (lo + hi) / 2;

		if (a->user[mid]->uid < uid)
			lo = mid + 1;
		else
			hi = mid;
	}
	return a && lo < a->user_count && a->user[lo]->uid == uid ? a->user[lo] : NULL;
}

const char *account_wckey(const struct core *c, uint32_t uid)
{
	const struct slurmdb_user_rec *u = account_user(c, uid);
	const struct accounts *a = c->accounts;

	if (u && u->default_wckey && *u->default_wckey)
		return u->default_wckey;
	for (uint32_t i = 0; u && i < a->wckey_count; i++)
		if (a->wckey[i]->uid == uid && a->wckey[i]->is_def == 1)
			return a->wckey[i]->name;
	return NULL;
}

enum admin_level account_admin_level(const struct core *c, uint32_t uid)
{
	const struct slurmdb_user_rec *u = account_user(c, uid);

	return u && u->admin_level > ADMIN_NONE ? (enum admin_level)u->admin_level : ADMIN_NONE;
}

bool account_coordinates(const struct core *c, uint32_t uid, const char *acct)
{
	const struct slurmdb_user_rec *u = acct ? account_user(c, uid) : NULL;

	for (uint32_t i = 0; u && u->coord_accts_count != NO_VAL && i < u->coord_accts_count; i++)
		if (u->coord_accts[i].name && strcasecmp(u->coord_accts[i].name, acct) == 0)
			return true;
	return false;
}

/* The first of by_user that belongs to uid. */
static uint32_t user_start(const struct accounts *a, uint32_t uid)
{
	uint32_t lo = 0, hi = a->by_user_count;

	while (lo < hi) {
		uint32_t mid = (lo + hi) / 2;

		if (a->by_user[mid]->rec->uid < uid)
			lo = mid + 1;
		else
			hi = mid;
	}
	return lo;
}

static bool assoc_same_name(const char *a, const char *b)
{
	return strcasecmp(a ? a : "", b ? b : "") == 0;
}

struct assoc *const *assoc_all_of_user(const struct core *c, uint32_t uid, uint32_t *count)
{
	const struct accounts *a = c->accounts;
	uint32_t first = a ? user_start(a, uid) : 0;

	for (*count = 0; a && first + *count < a->by_user_count &&
			 a->by_user[first + *count]->rec->uid == uid; ++*count)
		;
	return *count ? &a->by_user[first] : NULL;
}

/* The database may mark only one association of a user's default account as the default. */
const char *assoc_default_account(const struct core *c, uint32_t uid, struct assoc *const *own, uint32_t count)
{
	const struct slurmdb_user_rec *u = account_user(c, uid);

	if (u && u->default_acct)
		return u->default_acct;
	for (uint32_t i = 0; i < count; i++)
		if (own[i]->rec->is_def)
			return own[i]->rec->acct;
	return NULL;
}

struct assoc *assoc_of_user(const struct core *c, uint32_t uid, const char *acct,
			    const char *part)
{
	uint32_t count;
	struct assoc *const *own = assoc_all_of_user(c, uid, &count);
	struct assoc *any = NULL;

	if (!acct)
		acct = assoc_default_account(c, uid, own, count);
	for (uint32_t i = 0; acct && i < count; i++) {
		if (!assoc_same_name(own[i]->rec->acct, acct))
			continue;
		if (part && *part && assoc_same_name(own[i]->rec->partition, part))
			return own[i];
		if (!own[i]->rec->partition || !*own[i]->rec->partition)
			any = own[i];
	}
	return any;
}

bool assoc_allows_qos(const struct assoc *a, uint32_t qos_id)
{
	const struct slurmdb_assoc_rec *r = a->rec;

	for (uint32_t i = 0; r->qos_list_count != NO_VAL && i < r->qos_list_count; i++)
		if (r->qos_list[i] && strtoul(r->qos_list[i], NULL, 10) == qos_id)
			return true;
	return false;
}

/* ---- building ---------------------------------------------------------- */

static uint64_t *limit_parse(struct core *c, struct accounts *a, const char *text)
{
	uint64_t *v;

	if (!text || !*text)
		return NULL;
	v = arena_alloc(&a->mem, c->tres_count * sizeof(*v));
	tres_parse(c, text, NO_LIMIT, v);
	for (uint32_t i = 0; i < c->tres_count; i++)    /* "-1" and INFINITE64 lift a limit */
		if (v[i] >= INFINITE64 - 1)
			v[i] = NO_LIMIT;
	return v;
}

static void assoc_limits(struct core *c, struct accounts *a, struct assoc *s)
{
	const struct slurmdb_assoc_rec *r = s->rec;

	s->limit[LIMIT_GRP] = limit_parse(c, a, r->grp_tres);
	s->limit[LIMIT_GRP_MINS] = limit_parse(c, a, r->grp_tres_mins);
	s->limit[LIMIT_GRP_RUN_MINS] = limit_parse(c, a, r->grp_tres_run_mins);
	s->limit[LIMIT_JOB] = limit_parse(c, a, r->max_tres_pj);
	s->limit[LIMIT_NODE] = limit_parse(c, a, r->max_tres_pn);
	s->limit[LIMIT_JOB_MINS] = limit_parse(c, a, r->max_tres_mins_pj);
}

static void qos_limits(struct core *c, struct accounts *a, struct qos *q)
{
	const struct slurmdb_qos_rec *r = q->rec;

	q->limit[LIMIT_GRP] = limit_parse(c, a, r->grp_tres);
	q->limit[LIMIT_GRP_MINS] = limit_parse(c, a, r->grp_tres_mins);
	q->limit[LIMIT_GRP_RUN_MINS] = limit_parse(c, a, r->grp_tres_run_mins);
	q->limit[LIMIT_JOB] = limit_parse(c, a, r->max_tres_pj);
	q->limit[LIMIT_NODE] = limit_parse(c, a, r->max_tres_pn);
	q->limit[LIMIT_JOB_MINS] = limit_parse(c, a, r->max_tres_mins_pj);
	q->limit[LIMIT_ACCT] = limit_parse(c, a, r->max_tres_pa);
	q->limit[LIMIT_USER] = limit_parse(c, a, r->max_tres_pu);
	q->limit[LIMIT_ACCT_RUN_MINS] = limit_parse(c, a, r->max_tres_run_mins_pa);
	q->limit[LIMIT_USER_RUN_MINS] = limit_parse(c, a, r->max_tres_run_mins_pu);
	q->limit[LIMIT_MIN] = limit_parse(c, a, r->min_tres_pj);
	for (int k = 0; r->flags & QOS_RELATIVE && k < LIMIT_COUNT; k++)
		if (q->limit[k])
			q->percent[k] = memcpy(arena_alloc(&a->mem, c->tres_count *
							   sizeof(*q->limit[k])), q->limit[k],
					       c->tres_count * sizeof(*q->limit[k]));
}

static int by_id(const void *a, const void *b)
{
	const struct assoc *x = a, *y = b;

	return x->rec->id < y->rec->id ? -1 : x->rec->id > y->rec->id;
}

static int by_uid(const void *a, const void *b)
{
	const struct assoc *x = *(struct assoc *const *)a, *y = *(struct assoc *const *)b;

	if (x->rec->uid != y->rec->uid)
		return x->rec->uid < y->rec->uid ? -1 : 1;
	return x->rec->id < y->rec->id ? -1 : x->rec->id > y->rec->id;
}

static int user_by_uid(const void *a, const void *b)
{
	const struct slurmdb_user_rec *x = *(struct slurmdb_user_rec *const *)a;
	const struct slurmdb_user_rec *y = *(struct slurmdb_user_rec *const *)b;

	return x->uid < y->uid ? -1 : x->uid > y->uid;
}

static void links_build(struct core *c, struct accounts *a)
{
	struct account_link *v = arena_alloc(&a->mem, (a->assoc_count - a->by_user_count + 1) * sizeof(*v));
	uint32_t n = 0;

	for (const struct assoc *s = a->assoc; s < a->assoc + a->assoc_count; s++)
		if (s->rec->acct && (!s->rec->user || !*s->rec->user))
			v[n++] = (struct account_link){ s->rec->acct, s->parent ? s->parent->rec->acct : NULL };
	account_links_set(c, v, n);
}

static int text_cmp(const char *a, const char *b)
{
	return strcmp(a ? a : "", b ? b : "");
}

static int by_names(const void *x, const void *y)
{
	const struct slurmdb_assoc_rec *a = (*(struct assoc *const *)x)->rec, *b = (*(struct assoc *const *)y)->rec;
	int order = text_cmp(a->acct, b->acct);

	order = order ? order : text_cmp(a->user, b->user);
	return order ? order : text_cmp(a->partition, b->partition);
}

/* Links each account to its children in the order of their names, in which sshare shows them. */
static void children_link(struct accounts *a)
{
	struct assoc **all = mem_alloc((a->assoc_count + 1) * sizeof(struct assoc *));

	for (uint32_t i = 0; i < a->assoc_count; i++)
		all[i] = &a->assoc[i];
	qsort(all, a->assoc_count, sizeof(struct assoc *), by_names);
	for (uint32_t i = a->assoc_count; i-- > 0;)
		if (all[i]->parent) {
			all[i]->sibling = all[i]->parent->child;
			all[i]->parent->child = all[i];
		}
	free(all);
}

static void assocs_build(struct core *c, struct accounts *a, const struct slurmdb_assoc_rec *list,
			 uint32_t count)
{
	a->assoc = arena_zalloc(&a->mem, count * sizeof(*a->assoc) + 1);
	a->by_user = arena_alloc(&a->mem, count * sizeof(*a->by_user) + 1);
	a->assoc_count = count;
	for (uint32_t i = 0; i < count; i++) {
		struct slurmdb_assoc_rec *r = arena_alloc(&a->mem, sizeof(*r));

		wire_copy(&slurmdb_assoc_rec_desc, r, &list[i], &a->mem);
		a->assoc[i].rec = r;
		assoc_limits(c, a, &a->assoc[i]);
		if (r->priority != NO_VAL && r->priority != INFINITE &&
		    r->priority > a->assoc_priority_most)
			a->assoc_priority_most = r->priority;
	}
	qsort(a->assoc, count, sizeof(*a->assoc), by_id);
	c->accounts = a;
	for (uint32_t i = 0; i < count; i++) {
		struct assoc *s = &a->assoc[i];

		s->parent = s->rec->parent_id ? assoc_find(c, s->rec->parent_id) : NULL;
		if (s->parent == s)
			s->parent = NULL;
		if (s->rec->user && *s->rec->user)
			a->by_user[a->by_user_count++] = s;
		else if (!s->parent && assoc_same_name(s->rec->acct, "root"))
			a->root = s;
	}
	children_link(a);
	qsort(a->by_user, a->by_user_count, sizeof(*a->by_user), by_uid);
	links_build(c, a);
}

static void qos_build(struct core *c, struct accounts *a, const struct slurmdb_qos_rec *list,
		      uint32_t count)
{
	uint32_t most = 0;

	a->qos = arena_zalloc(&a->mem, count * sizeof(*a->qos) + 1);
	a->qos_count = count;
	for (uint32_t i = 0; i < count; i++) {
		struct slurmdb_qos_rec *r = arena_alloc(&a->mem, sizeof(*r));

		wire_copy(&slurmdb_qos_rec_desc, r, &list[i], &a->mem);
		a->qos[i].rec = r;
		qos_limits(c, a, &a->qos[i]);
		if (r->priority != NO_VAL && r->priority > most)
			most = r->priority;
	}
	for (uint32_t i = 0; i < count && most; i++)
		if (a->qos[i].rec->priority != NO_VAL)
			a->qos[i].norm_priority = (double)a->qos[i].rec->priority / most;
}

static void users_build(struct accounts *a, const struct slurmdb_user_rec *list, uint32_t count)
{
	a->user = arena_alloc(&a->mem, count * sizeof(*a->user) + 1);
	for (uint32_t i = 0; i < count; i++) {
		struct slurmdb_user_rec *r = arena_alloc(&a->mem, sizeof(*r));

		if (list[i].uid == NO_VAL)      /* nobody here has that name */
			continue;
		wire_copy(&slurmdb_user_rec_desc, r, &list[i], &a->mem);
		a->user[a->user_count++] = r;
	}
	qsort(a->user, a->user_count, sizeof(*a->user), user_by_uid);
}

static void wckeys_build(struct accounts *a, const struct slurmdb_wckey_rec *list, uint32_t count)
{
	a->wckey = arena_alloc(&a->mem, count * sizeof(*a->wckey) + 1);
	for (uint32_t i = 0; i < count; i++) {
		struct slurmdb_wckey_rec *r = arena_alloc(&a->mem, sizeof(*r));

		wire_copy(&slurmdb_wckey_rec_desc, r, &list[i], &a->mem);
		a->wckey[a->wckey_count++] = r;
	}
}

/* The part of this cluster is the record's one or in a list of all clusters'; NO_VAL: it has none. */
static uint32_t res_allowed(const struct core *c, const struct slurmdb_res_rec *r)
{
	if (r->has_clus_res != NO_VAL)
		return r->clus_res.allowed;
	for (uint32_t i = 0; r->clus_res_list_count != NO_VAL && i < r->clus_res_list_count; i++)
		if (assoc_same_name(r->clus_res_list[i].cluster, c->conf->clustername))
			return r->clus_res_list[i].allowed;
	return NO_VAL;
}

/* The server has not seen the jobs that started or ended after it was looked at. */
static uint64_t licenses_ours(const struct core *c, const struct license_part *p, const struct license_part *old, uint32_t olds)
{
	for (const struct license_part *o = old; olds--; o++)
		if (streq(o->name, p->name) && o->consumed == p->consumed && o->consumed_at == p->consumed_at && o->ours != NO_VAL64)
			return o->ours;
	return c->started ? licenses_in_use(c, p->name, strlen(p->name)) : NO_VAL64;
}

static void licenses_build(struct core *c, struct accounts *a, const struct accounts_lists *l)
{
	const struct license_part *old = c->license_parts;
	uint32_t olds = c->license_part_count;

	a->license = arena_zalloc(&a->mem, l->resources * sizeof(*a->license) + 1);
	c->license_parts = a->license;
	c->license_part_count = 0;
	for (uint32_t i = 0; i < l->resources; i++) {
		const struct slurmdb_res_rec *r = &l->res[i];
		struct license_part *p = &a->license[c->license_part_count];
		uint32_t allowed = res_allowed(c, r);

		if (!r->name || !r->server || allowed == NO_VAL)
			continue;
		p->name = arena_printf(&a->mem, "%s@%s", r->name, r->server);
		p->total = r->flags & RES_ABSOLUTE ? allowed :
			(uint32_t)((uint64_t)r->count * allowed / 100);
		p->everywhere = r->count;
		p->consumed = r->last_consumed == NO_VAL ? 0 : r->last_consumed;
		p->consumed_at = r->last_update;
		p->ours = licenses_ours(c, p, old, olds);
		c->license_part_count++;
	}
}

/* ---- changing over ----------------------------------------------------- */

static void used_free(struct used *u)
{
	free(u->tres);
	free(u->rate);
	free(u->until);
	free(u->owed);
	free(u->node_jobs);
	bitset_free(u->nodes);
	memset(u, 0, sizeof(*u));
}

static void qos_used_free(struct qos *q)
{
	used_free(&q->used);
	free(q->by_hash);
	while (q->by) {
		struct used_by *b = q->by;

		q->by = b->next;
		used_free(&b->used);
		free((char *)(uintptr_t)b->acct);
		free(b);
	}
	q->by_hash = NULL;
	q->by_count = q->by_size = 0;
}

static void set_free(struct accounts *a)
{
	for (uint32_t i = 0; a && i < a->assoc_count; i++) {
		used_free(&a->assoc[i].used);
		free(a->assoc[i].sum.tres);
	}
	for (uint32_t i = 0; a && i < a->qos_count; i++) {
		qos_used_free(&a->qos[i]);
		free(a->qos[i].sum.tres);
	}
	if (a)
		arena_fini(&a->mem);
	free(a);
}

void accounts_free(struct core *c)
{
	set_free(c->accounts);
	c->accounts = NULL;
	c->account_link_count = 0;
	c->license_part_count = 0;
}

static bool has_moved(const struct core *c, const struct assoc *old)
{
	const struct assoc *s = assoc_find(c, old->rec->id);

	return s && s->parent && old->parent && s->parent->rec->id != old->parent->rec->id;
}

/* Takes from the ancestors that an account had all that was used below it, the deepest first: an account and one below it
 * may both have moved.  taken: by the index in the old set, a copy of what that was. */
static void sums_lift(const struct core *c, const struct accounts *old, const struct assoc *o, struct usage_sum *taken)
{
	for (const struct assoc *k = o->child; k; k = k->sibling)
		sums_lift(c, old, k, taken);
	if (!has_moved(c, o))
		return;
	sum_shift(c, &taken[o - old->assoc], &assoc_find(c, o->rec->id)->sum, 1);
	for (const struct assoc *p = o->parent; p; p = p->parent) {
		struct assoc *was = assoc_find(c, p->rec->id);

		if (was)
			sum_shift(c, &was->sum, &taken[o - old->assoc], -1);
	}
}

/* An account that has another parent takes along what it used. */
static void sums_move(const struct core *c, const struct accounts *old)
{
	struct usage_sum *taken = mem_zalloc((old->assoc_count + 1) * sizeof(*taken));

	if (old->root)
		sums_lift(c, old, old->root, taken);
	for (uint32_t i = 0; i < old->assoc_count; i++) {
		for (struct assoc *p = taken[i].dirty ? assoc_find(c, old->assoc[i].rec->id)->parent : NULL; p; p = p->parent)
			sum_shift(c, &p->sum, &taken[i], 1);
		free(taken[i].tres);
	}
	free(taken);
}

/* What was used stays with those that are still there. */
static void sums_keep(struct core *c, struct accounts *old)
{
	for (uint32_t i = 0; old && i < old->assoc_count; i++) {
		struct assoc *s = assoc_find(c, old->assoc[i].rec->id);

		if (!s) {       /* its number comes again with its name */
			core_row_gone(c, TAB_ACCOUNTS, ROW_SUM + old->assoc[i].rec->id);
			continue;
		}
		s->sum = old->assoc[i].sum;
		old->assoc[i].sum.tres = NULL;
	}
	if (old)
		sums_move(c, old);
	for (uint32_t i = 0; old && i < old->qos_count; i++) {
		struct qos *q = qos_find(c, old->qos[i].rec->id);

		if (!q) {
			core_row_gone(c, TAB_ACCOUNTS, ROW_QOS_SUM + old->qos[i].rec->id);
			continue;
		}
		q->sum = old->qos[i].sum;
		old->qos[i].sum.tres = NULL;
	}
}

static bool aging_is_limited(const struct core *c, const struct accounts *a)
{
	if (!(c->conf->accountingstorageenforce & ENFORCE_LIMITS))
		return false;
	for (uint32_t i = 0; i < a->assoc_count; i++) {
		const struct slurmdb_assoc_rec *r = a->assoc[i].rec;

		if (ANY_LIMIT(r->grp_jobs_accrue, r->max_jobs_accrue))
			return true;
	}
	for (uint32_t i = 0; i < a->qos_count; i++) {
		const struct slurmdb_qos_rec *r = a->qos[i].rec;

		if (ANY_LIMIT(r->grp_jobs_accrue, r->max_jobs_accrue_pa, r->max_jobs_accrue_pu))
			return true;
	}
	return false;
}

static bool minutes_are_limited(const struct accounts *a)
{
	for (uint32_t i = 0; i < a->assoc_count; i++)
		if (a->assoc[i].limit[LIMIT_GRP_MINS] || a->assoc[i].limit[LIMIT_JOB_MINS] ||
		    ANY_LIMIT(a->assoc[i].rec->grp_wall))
			return true;
	for (uint32_t i = 0; i < a->qos_count; i++)
		if (a->qos[i].limit[LIMIT_GRP_MINS] || a->qos[i].limit[LIMIT_JOB_MINS] ||
		    ANY_LIMIT(a->qos[i].rec->grp_wall))
			return true;
	return false;
}

static void accounts_build(struct core *c, const struct accounts_lists *l)
{
	struct accounts *old = c->accounts, *a = mem_zalloc(sizeof(*a));

	if (old)
		memcpy(a->hash, old->hash, sizeof(a->hash));
	a->told_unenforced = old && old->told_unenforced;
	qos_build(c, a, l->qos, l->qoses);
	users_build(a, l->user, l->users);
	wckeys_build(a, l->wckey, l->wckeys);
	assocs_build(c, a, l->assoc, l->assocs);
	licenses_build(c, a, l);
	a->limits_aging = aging_is_limited(c, a);
	a->limits_minutes = minutes_are_limited(a);
	if (a->limits_minutes && c->used_up_at == NEVER)
		c->used_up_at = c->now;
	sums_keep(c, old);
	set_free(old);
}

/* ---- other resources are counted ------------------------------------------ */

static void sum_follow(const struct core *c, struct usage_sum *s, char *const *was, uint32_t count)
{
	long double *old = s->tres;

	if (!old)
		return;
	s->tres = mem_zalloc(c->tres_count * sizeof(*s->tres));
	for (uint32_t i = 0; i < count; i++) {
		uint32_t now = tres_find(c, was[i], strlen(was[i]));

		if (now != NO_VAL)
			s->tres[now] = old[i];
	}
	s->dirty = true;
	free(old);
}

void accounts_follow_tres(struct core *c)
{
	struct accounts *a = c->accounts;
	char **was = c->tres;
	uint32_t count = c->tres_count;
	bool same;

	for (struct job *j = c->job_first; j; j = j->next)      /* until now */
		share_count_job(c, j);
	c->tres = NULL;
	c->tres_count = 0;
	tres_build(c);
	same = count == c->tres_count;
	for (uint32_t i = 0; i < count && same; i++)
		same = streq(was[i], c->tres[i]);
	for (uint32_t i = 0; a && i < a->assoc_count; i++) {
		used_free(&a->assoc[i].used);
		sum_follow(c, &a->assoc[i].sum, was, count);
		if (!same)
			assoc_limits(c, a, &a->assoc[i]);
	}
	for (uint32_t i = 0; a && i < a->qos_count; i++) {
		qos_used_free(&a->qos[i]);
		sum_follow(c, &a->qos[i].sum, was, count);
		if (!same)
			qos_limits(c, a, &a->qos[i]);
		a->qos[i].relative_at = 0;
	}
	if (a) {
		a->limits_aging = aging_is_limited(c, a);
		assoc_recount(c);
	}
	for (uint32_t i = 0; i < count; i++)
		free(was[i]);
	free(was);
}

/* ---- rows -------------------------------------------------------------- */

static void accounts_put(struct core *c, struct effects *out, uint64_t key,
			 const struct wire_desc *d, const void *row, uint64_t *hash)
{
	uint64_t h = UINT64_C(0xcbf29ce484222325);
	struct effect *e;

	c->pack.len = 0;
	wire_put(&c->pack, wire_version_number(WIRE_VERSION_KEPT), 2);
	wire_pack(&c->pack, d, row, WIRE_VERSION_KEPT);
	for (size_t i = 0; hash && i < c->pack.len; i++)
		h = (h ^ c->pack.base[i]) * UINT64_C(0x100000001b3);
	if (hash && *hash == h)
		return;
	if (hash)
		*hash = h;
	e = effects_add(out, EFF_PUT);
	e->table = TAB_ACCOUNTS;
	e->key = key;
	e->image = memcpy(arena_alloc(&out->mem, c->pack.len), c->pack.base, c->pack.len);
	e->image_len = c->pack.len;
}

static void tres_ids_note(struct core *c, const char *all)
{
	uint64_t *ids = arena_alloc(&c->scratch, c->tres_count * sizeof(*ids));
	const char *own;

	tres_parse(c, all, 0, ids);
	own = tres_numbers(c, ids, false, &c->scratch);
	c->dirty_meta |= !streq(own, c->tres_ids);
	node_set_str(&c->tres_ids, own);
}

bool accounts_load(struct core *c, const struct accounts_lists *l, struct effects *out)
{
	struct dbd_user_list u = { .list = l->user, .count = l->users };
	struct dbd_assoc_list a = { .list = l->assoc, .count = l->assocs };
	struct dbd_qos_list q = { .list = l->qos, .count = l->qoses };
	struct dbd_wckey_list w = { .list = l->wckey, .count = l->wckeys };
	struct dbd_res_list r = { .list = l->res, .count = l->resources };
	uint64_t *hash, of_qos, of_res;

	if (l->tres_ids)
		tres_ids_note(c, l->tres_ids);
	accounts_build(c, l);
	assoc_recount(c);
	hash = c->accounts->hash;
	accounts_put(c, out, ROW_USERS, &dbd_user_list_desc, &u, &hash[0]);
	accounts_put(c, out, ROW_ASSOCS, &dbd_assoc_list_desc, &a, &hash[1]);
	of_qos = hash[2];
	accounts_put(c, out, ROW_QOS, &dbd_qos_list_desc, &q, &hash[2]);
	if (hash[2] != of_qos) {
		settings_touch(c);
		c->node_gen++;          /* the scheduler files jobs by whom they may preempt */
	}
	accounts_put(c, out, ROW_WCKEYS, &dbd_wckey_list_desc, &w, &hash[3]);
	of_res = hash[4];
	accounts_put(c, out, ROW_RES, &dbd_res_list_desc, &r, &hash[4]);
	if (hash[4] != of_res)
		c->node_gen++;          /* partitions count its licenses among what they have */
	c->share_at = c->now;           /* shares may be others now */
	c->aging_at = c->now;
	c->wants_sched = true;
	c->last_conf_update = c->now;   /* licenses may be others, too */
	return hash[2] != of_qos;
}

static void sum_put(struct core *c, struct effects *out, uint64_t key, struct usage_sum *s, uint64_t *names)
{
	struct slurmdb_assoc_usage r;

	if (!s->dirty)
		return;
	s->dirty = false;
	wire_init(&slurmdb_assoc_usage_desc, &r);
	r.usage_raw = s->raw;
	r.grp_used_wall = s->wall;
	r.usage_tres_raw = s->tres;
	r.usage_tres_raw_count = s->tres ? c->tres_count : 0;
	r.grp_used_tres = names;        /* in a row: the name_key() of each resource beyond the fixed ones */
	r.grp_used_tres_count = s->tres ? c->tres_count - TRES_FIXED : 0;
	accounts_put(c, out, key, &slurmdb_assoc_usage_desc, &r, NULL);
}

void accounts_put_sums(struct core *c, struct effects *out)
{
	struct accounts *a = c->accounts;
	uint64_t *names = arena_alloc(&out->mem, c->tres_count * sizeof(*names));

	for (uint32_t t = TRES_FIXED; t < c->tres_count; t++)
		names[t - TRES_FIXED] = name_key(c->tres[t]);
	for (uint32_t i = 0; a && i < a->assoc_count; i++)
		sum_put(c, out, ROW_SUM + a->assoc[i].rec->id, &a->assoc[i].sum, names);
	for (uint32_t i = 0; a && i < a->qos_count; i++)
		sum_put(c, out, ROW_QOS_SUM + a->qos[i].rec->id, &a->qos[i].sum, names);
}

/* Rows come one by one; the lists wait in c->accounts_rows for the last of them. */
struct accounts_rows {
	struct arena mem;
	struct accounts_lists lists;
	struct sum_row {
		uint64_t key;
		struct slurmdb_assoc_usage u;
		struct sum_row *next;
	} *sums;
};

#define TAKE_LIST(type, member, number) do { \
	struct type *l = arena_zalloc(&r->mem, sizeof(*l)); \
	wire_unpack(&in, &type##_desc, l, v); \
	r->lists.member = l->list; \
	r->lists.number = l->count == NO_VAL ? 0 : l->count; \
} while (0)

enum err accounts_load_row(struct core *c, uint64_t key, const uint8_t *image, size_t len,
			   struct err_text *why)
{
	struct accounts_rows *r = c->accounts_rows;
	struct wire_in in;
	enum wire_version v;
	uint8_t *copy;

	if (!r)
		r = c->accounts_rows = mem_zalloc(sizeof(*r));
	if (len < 2 || !wire_version_find((uint16_t)(image[0] << 8 | image[1]), &v))
		return err_set(why, E_FAIL, "accounts row %llu is damaged",
			       (unsigned long long)key);
	copy = memcpy(arena_alloc(&r->mem, len), image, len);   /* strings stay in it */
	in = (struct wire_in){ .p = copy + 2, .end = copy + len, .mem = &r->mem };
	if (key == ROW_USERS) {
		TAKE_LIST(dbd_user_list, user, users);
	} else if (key == ROW_ASSOCS) {
		TAKE_LIST(dbd_assoc_list, assoc, assocs);
	} else if (key == ROW_QOS) {
		TAKE_LIST(dbd_qos_list, qos, qoses);
	} else if (key == ROW_WCKEYS) {
		TAKE_LIST(dbd_wckey_list, wckey, wckeys);
	} else if (key == ROW_RES) {
		TAKE_LIST(dbd_res_list, res, resources);
	} else {
		struct sum_row *s = arena_zalloc(&r->mem, sizeof(*s));

		wire_unpack(&in, &slurmdb_assoc_usage_desc, &s->u, v);
		s->key = key;
		s->next = r->sums;
		r->sums = s;
	}
	return in.failed ? err_set(why, E_FAIL, "accounts row %llu is damaged",
				   (unsigned long long)key) : E_OK;
}

static void sum_take(const struct core *c, struct usage_sum *s, const struct slurmdb_assoc_usage *u)
{
	uint32_t n = u->usage_tres_raw_count;

	s->raw = u->usage_raw > 0 ? u->usage_raw : 0;   /* earlier versions could store less than nothing */
	s->wall = u->grp_used_wall > 0 ? u->grp_used_wall : 0;
	/* with another AccountingStorageTRES only the fixed ones are where they were; older rows name none */
	if (n != c->tres_count || u->grp_used_tres_count)
		n = n < TRES_FIXED ? n : TRES_FIXED;
	if (!n)
		return;
	s->tres = mem_zalloc(c->tres_count * sizeof(*s->tres));
	memcpy(s->tres, u->usage_tres_raw, n * sizeof(*s->tres));
	for (uint32_t t = TRES_FIXED; t < c->tres_count; t++) {
		uint64_t name = name_key(c->tres[t]);

		for (uint32_t i = 0; i < u->grp_used_tres_count && TRES_FIXED + i < u->usage_tres_raw_count; i++)
			if (u->grp_used_tres[i] == name)
				s->tres[t] = u->usage_tres_raw[TRES_FIXED + i];
	}
	for (uint32_t t = 0; t < c->tres_count; t++)
		s->tres[t] = s->tres[t] > 0 ? s->tres[t] : 0;
}

void accounts_settle(struct core *c)
{
	struct accounts_rows *r = c->accounts_rows;

	if (!r)
		return;
	accounts_build(c, &r->lists);
	for (const struct sum_row *s = r->sums; s; s = s->next) {
		uint32_t id = (uint32_t)s->key;
		struct assoc *a = s->key & ROW_SUM ? assoc_find(c, id) : NULL;
		struct qos *q = s->key & ROW_QOS_SUM ? qos_find(c, id) : NULL;

		if (a || q)
			sum_take(c, a ? &a->sum : &q->sum, &s->u);
		else
			core_row_gone(c, TAB_ACCOUNTS, s->key);
	}
	c->accounts_rows = NULL;
	share_reset(c);
	arena_fini(&r->mem);
	free(r);
}
