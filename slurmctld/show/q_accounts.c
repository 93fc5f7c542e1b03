/* SPDX-License-Identifier: Apache-2.0
 *
 * Accounts as the controller has them: sshare and `scontrol show assoc_mgr`. */
#include <strings.h>

#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/net/rpc.h"
#include "wire/proto/assoc.h"

enum { ASK_ASSOCS = 1, ASK_USERS = 2, ASK_QOS = 4 };    /* assoc_mgr_info_request_msg.flags */

static bool listed(const char *const *list, uint32_t count, const char *name)
{
	if (!list || count == NO_VAL || !count)
		return true;
	for (uint32_t i = 0; i < count; i++)
		if (name && list[i] && strcasecmp(list[i], name) == 0)
			return true;
	return false;
}

/* PrivateData=usage, users: one's own, and of accounts that one coordinates. */
static bool may_see(const struct ctld *c, const struct request *r, const struct assoc *a)
{
	bool user = a->rec->user && *a->rec->user;

	return !rpc_private(c, r, PRIVATE_USAGE) || (user && a->rec->uid == r->caller.uid) ||
	       account_coordinates(c->core, r->caller.uid, a->rec->acct);
}

/* A copy of v (c->tres_count numbers), or all `none` when there is no v. */
static uint64_t *vector_of(const struct core *c, const uint64_t *v, uint64_t none,
			   struct arena *mem)
{
	uint64_t *out = arena_alloc(mem, c->tres_count * sizeof *out);

	for (uint32_t i = 0; i < c->tres_count; i++)
		out[i] = v ? v[i] : none;
	return out;
}

static uint64_t *run_secs(const struct core *c, const struct used *u, struct arena *mem)
{
	uint64_t *out = arena_alloc(mem, c->tres_count * sizeof *out);

	for (uint32_t i = 0; i < c->tres_count; i++)
		out[i] = used_run_secs(c, u, i);
	return out;
}

static long double *raw_of(const struct core *c, const struct usage_sum *s, struct arena *mem)
{
	long double *out = arena_zalloc(mem, c->tres_count * sizeof *out);

	return s->tres ? memcpy(out, s->tres, c->tres_count * sizeof *out) : out;
}

/* In the fair tree a share is a part of one level.  The root stands on no level, so it shows 0, and so does an
 * association that inherits the root's share by fairshare=parent. */
static double share_shown(const struct core *c, const struct assoc *a)
{
	while (a->parent && a->rec->shares_raw == SHARES_PARENT)
		a = a->parent;
	return !a->parent && c->conf->priorityflags & FAIR_TREE ? 0 : a->shares_norm;
}

/* Use counts up to now, not to the last look. */
static void count_now(struct core *c)
{
	for (struct job *j = c->job_first; j; j = j->next)
		share_count_job(c, j);
}

/* ---- sshare ------------------------------------------------------------ */

static void share_fill(const struct core *c, const struct assoc *a, struct assoc_shares_object *o,
		       struct arena *mem)
{
	const struct slurmdb_assoc_rec *r = a->rec;
	bool user = r->user && *r->user;

	wire_init(&assoc_shares_object_desc, o);
	o->assoc_id = r->id;
	o->cluster = r->cluster;
	o->name = user ? r->user : r->acct;
	o->parent = user ? r->acct : r->parent_acct;
	o->partition = r->partition;
	o->user = user;
	o->shares_norm = share_shown(c, a);
	o->shares_raw = a->parent ? r->shares_raw : NO_VAL;
	o->usage_efctv = a->usage_efctv;
	o->usage_norm = a->usage_norm;
	o->usage_raw = (uint64_t)a->sum.raw;
	o->fs_factor = a->fs_factor;
	o->level_fs = a->level_fs;
	o->tres_run_secs = run_secs(c, &a->used, mem);
	o->tres_grp_mins = vector_of(c, a->limit[LIMIT_GRP_MINS], INFINITE64, mem);
	o->usage_tres_raw = raw_of(c, &a->sum, mem);
	o->tres_run_secs_count = o->tres_grp_mins_count = o->usage_tres_raw_count = c->tres_count;
}

struct share_walk {
	const struct ctld *ctld;
	struct request *r;
	const struct shares_request_msg *q;
	struct shares_response_msg *m;
};

/* An account before those in it, its users before the accounts below. */
static void share_walk(struct share_walk *w, const struct assoc *a)
{
	const struct slurmdb_assoc_rec *r = a->rec;

	if (listed(w->q->acct_list, w->q->acct_list_count, r->acct) && may_see(w->ctld, w->r, a) &&
	    (!r->user || !*r->user || listed(w->q->user_list, w->q->user_list_count, r->user)))
		share_fill(w->ctld->core, a,
			   &w->m->assoc_shares_list[w->m->assoc_shares_list_count++], &w->r->mem);
	for (int users = 1; users >= 0; users--)
		for (const struct assoc *k = a->child; k; k = k->sibling)
			if ((k->rec->user && *k->rec->user) == users)
				share_walk(w, k);
}

void rpc_q_shares(struct ctld *c, struct request *r)
{
	struct accounts *a = c->core->accounts;
	struct shares_response_msg m;
	struct share_walk w = { c, r, r->body, &m };

	wire_init(&shares_response_msg_desc, &m);
	m.tres_names = (const char **)(uintptr_t)c->core->tres;
	m.tres_names_count = c->core->tres_count;
	if (a && a->root) {
		count_now(c->core);
		m.assoc_shares_list = arena_alloc(&r->mem, a->assoc_count *
						  sizeof *m.assoc_shares_list);
		share_walk(&w, a->root);
	}
	rpc_answer(c, r, RESPONSE_SHARE_INFO, &m);
}

/* ---- scontrol show assoc_mgr -------------------------------------------- */

#define LIMIT(o, field, from) do { \
	(o)->field = vector_of(c, from, INFINITE64, mem); \
	(o)->field##_count = c->tres_count; \
} while (0)

/* Its own, or that of the nearest account which has one. */
static uint32_t assoc_priority(const struct assoc *a)
{
	while (a && (a->rec->priority == INFINITE || a->rec->priority == NO_VAL))
		a = a->parent;
	return a ? a->rec->priority : 0;
}

static void assoc_fill(const struct core *c, const struct assoc *a,
		       struct slurmdb_assoc_rec_with_usage *o, struct arena *mem)
{
	struct slurmdb_assoc_usage *u = &o->usage;

	wire_init(&slurmdb_assoc_rec_with_usage_desc, o);
	o->object = *a->rec;
	o->object.priority = assoc_priority(a);
	u->grp_used_tres = vector_of(c, a->used.tres, 0, mem);
	u->grp_used_tres_run_secs = run_secs(c, &a->used, mem);
	u->usage_tres_raw = raw_of(c, &a->sum, mem);
	u->grp_used_tres_count = u->grp_used_tres_run_secs_count = u->usage_tres_raw_count =
		c->tres_count;
	u->grp_used_wall = a->sum.wall;
	u->fs_factor = a->fs_factor;
	u->level_shares = a->level_shares;
	u->shares_norm = share_shown(c, a);
	u->usage_efctv = a->usage_efctv;
	u->usage_norm = a->usage_norm;
	u->usage_raw = a->sum.raw;
	u->used_jobs = a->used.jobs;
	u->used_submit_jobs = a->used.submitted;
	u->accrue_cnt = a->used.aging;
	u->level_fs = a->level_fs;
	LIMIT(o, grp_tres_mins_ctld, a->limit[LIMIT_GRP_MINS]);
	LIMIT(o, grp_tres_run_mins_ctld, a->limit[LIMIT_GRP_RUN_MINS]);
	LIMIT(o, grp_tres_ctld, a->limit[LIMIT_GRP]);
	LIMIT(o, max_tres_mins_ctld, a->limit[LIMIT_JOB_MINS]);
	LIMIT(o, max_tres_run_mins_ctld, NULL);
	LIMIT(o, max_tres_ctld, a->limit[LIMIT_JOB]);
	LIMIT(o, max_tres_pn_ctld, a->limit[LIMIT_NODE]);
}

static void by_fill(const struct core *c, const struct qos *q, struct slurmdb_qos_usage *u,
		    struct arena *mem)
{
	uint32_t n = 0;

	for (const struct used_by *b = q->by; b; b = b->next)
		n++;
	if (!n)                 /* scontrol says "No Accounts" and "No Users" of lists that are not there */
		return;
	u->user_limit_list = arena_alloc(mem, n * sizeof *u->user_limit_list + 1);
	u->acct_limit_list = arena_alloc(mem, n * sizeof *u->acct_limit_list + 1);
	for (const struct used_by *b = q->by; b; b = b->next) {
		struct slurmdb_used_limits *l = b->acct ?
			&u->acct_limit_list[u->acct_limit_list_count++] :
			&u->user_limit_list[u->user_limit_list_count++];

		wire_init(&slurmdb_used_limits_desc, l);
		l->acct = b->acct;
		l->uid = b->uid;
		l->jobs = b->used.jobs;
		l->submit_jobs = b->used.submitted;
		l->accrue_cnt = b->used.aging;
		l->tres = vector_of(c, b->used.tres, 0, mem);
		l->tres_run_secs = run_secs(c, &b->used, mem);
		l->tres_run_mins = arena_alloc(mem, c->tres_count * sizeof *l->tres_run_mins);
		for (uint32_t i = 0; i < c->tres_count; i++)
			l->tres_run_mins[i] = l->tres_run_secs[i] / 60;
		l->tres_count = l->tres_run_secs_count = l->tres_run_mins_count = c->tres_count;
	}
}

static void qos_fill(const struct core *c, const struct qos *q,
		     struct slurmdb_qos_rec_with_usage *o, struct arena *mem)
{
	struct slurmdb_qos_usage *u = &o->usage;

	wire_init(&slurmdb_qos_rec_with_usage_desc, o);
	o->object = *q->rec;
	LIMIT(o, grp_tres_mins_ctld, q->limit[LIMIT_GRP_MINS]);
	LIMIT(o, grp_tres_run_mins_ctld, q->limit[LIMIT_GRP_RUN_MINS]);
	LIMIT(o, grp_tres_ctld, q->limit[LIMIT_GRP]);
	LIMIT(o, max_tres_mins_pj_ctld, q->limit[LIMIT_JOB_MINS]);
	LIMIT(o, max_tres_run_mins_pa_ctld, q->limit[LIMIT_ACCT_RUN_MINS]);
	LIMIT(o, max_tres_run_mins_pu_ctld, q->limit[LIMIT_USER_RUN_MINS]);
	LIMIT(o, max_tres_pa_ctld, q->limit[LIMIT_ACCT]);
	LIMIT(o, max_tres_pj_ctld, q->limit[LIMIT_JOB]);
	LIMIT(o, max_tres_pn_ctld, q->limit[LIMIT_NODE]);
	LIMIT(o, max_tres_pu_ctld, q->limit[LIMIT_USER]);
	LIMIT(o, min_tres_pj_ctld, q->limit[LIMIT_MIN]);
	u->grp_used_jobs = q->used.jobs;
	u->grp_used_submit_jobs = q->used.submitted;
	u->accrue_cnt = q->used.aging;
	u->grp_used_tres = vector_of(c, q->used.tres, 0, mem);
	u->grp_used_tres_run_secs = run_secs(c, &q->used, mem);
	u->usage_tres_raw = raw_of(c, &q->sum, mem);
	u->grp_used_tres_count = u->grp_used_tres_run_secs_count = u->usage_tres_raw_count =
		c->tres_count;
	u->grp_used_wall = q->sum.wall;
	u->usage_raw = q->sum.raw;
	u->norm_priority = q->norm_priority;
	by_fill(c, q, u, mem);
}

/* The database says of associations which one is its user's default. */
static void user_fill(const struct core *c, const struct slurmdb_user_rec *u,
		      struct slurmdb_user_rec *o)
{
	uint32_t count;
	struct assoc *const *own = assoc_all_of_user(c, u->uid, &count);

	*o = *u;
	o->default_wckey = account_wckey(c, u->uid);
	if (!o->default_wckey)
		o->default_wckey = "";
	if (!o->default_acct && u->uid != NO_VAL)
		o->default_acct = assoc_default_account(c, u->uid, own, count);
}

static void assocs_answer(const struct ctld *c, struct request *r,
			  const struct assoc_mgr_info_request_msg *q, struct assoc_mgr_info_msg *m)
{
	const struct accounts *a = c->core->accounts;

	for (uint32_t i = 0; q->flags & ASK_ASSOCS && i < a->assoc_count; i++)
		if (listed(q->acct_list, q->acct_list_count, a->assoc[i].rec->acct) &&
		    /* accounts are shown with whatever users */
		    (!a->assoc[i].rec->user || !*a->assoc[i].rec->user ||
		     listed(q->user_list, q->user_list_count, a->assoc[i].rec->user)) &&
		    may_see(c, r, &a->assoc[i]))
			assoc_fill(c->core, &a->assoc[i], &m->assoc_list[m->assoc_list_count++],
				   &r->mem);
	for (uint32_t i = 0; q->flags & ASK_QOS && i < a->qos_count; i++)
		if (listed(q->qos_list, q->qos_list_count, a->qos[i].rec->name) &&
		    (qos_follow_nodes(c->core, &a->qos[i]), true))
			qos_fill(c->core, &a->qos[i], &m->qos_list[m->qos_list_count++], &r->mem);
	for (uint32_t i = 0; q->flags & ASK_USERS && i < a->user_count; i++)
		if (listed(q->user_list, q->user_list_count, a->user[i]->name) &&
		    (!rpc_private(c, r, PRIVATE_USERS) || a->user[i]->uid == r->caller.uid))
			user_fill(c->core, a->user[i], &m->user_list[m->user_list_count++]);
}

void rpc_q_assoc(struct ctld *c, struct request *r)
{
	const struct accounts *a = c->core->accounts;
	struct assoc_mgr_info_msg m;

	wire_init(&assoc_mgr_info_msg_desc, &m);
	m.tres_names = (const char **)(uintptr_t)c->core->tres;
	m.tres_names_count = c->core->tres_count;
	m.assoc_list = arena_zalloc(&r->mem, (a ? a->assoc_count : 0) * sizeof *m.assoc_list + 1);
	m.qos_list = arena_zalloc(&r->mem, (a ? a->qos_count : 0) * sizeof *m.qos_list + 1);
	m.user_list = arena_zalloc(&r->mem, (a ? a->user_count : 0) * sizeof *m.user_list + 1);
	if (a)
		count_now(c->core);
	if (a)
		assocs_answer(c, r, r->body, &m);
	rpc_answer(c, r, RESPONSE_ASSOC_MGR_INFO, &m);
}
