/* SPDX-License-Identifier: Apache-2.0
 *
 * Who uses the machine: what users and accounts have now, from the controller's
 * jobs, and what they used today and this month, from the accounts. */
#include <stdlib.h>
#include <string.h>

#include "conf/names.h"
#include "slurmctld/http/pages_i.h"
#include "slurmctld/net/user_names.h"
#include "slurmctld/show/fill.h"

#define KEPT_SEC 300            /* the accounts are not asked again before */
#define AWAY_SEC 30             /* nor when nobody answered */
#define ROWS_MAX 200

/* What the accounts said last; main thread only. */
static struct {
	struct used_list list;
	struct arena mem;
	int64_t asked_at;
	bool away;
} kept;

void page_usage_forget(void)
{
	arena_fini(&kept.mem);
	memset(&kept, 0, sizeof kept);
}

static void usage_keep(struct http_call *k)
{
	const struct used_list *l = k->found;

	kept.asked_at = k->asked_at;
	kept.away = k->away;
	if (!l)
		return;
	arena_reset(&kept.mem);
	kept.list = *l;
	kept.list.v = arena_alloc(&kept.mem, (l->count + 1) * sizeof *l->v);
	for (uint32_t i = 0; i < l->count; i++) {
		kept.list.v[i] = l->v[i];
		kept.list.v[i].user = arena_strdup(&kept.mem, l->v[i].user);
		kept.list.v[i].account = arena_strdup(&kept.mem, l->v[i].account);
	}
}

/* ---- adding up --------------------------------------------------------- */

static int by_name(const void *a, const void *b)
{
	const struct usage_row *x = a, *y = b;

	return strcmp(x->user ? x->user : "", y->user ? y->user : "");
}

static int by_amount(const void *a, const void *b)
{
	const struct usage_row *x = a, *y = b;

	if (x->month != y->month)
		return x->month > y->month ? -1 : 1;
	if (x->now != y->now)
		return x->now > y->now ? -1 : 1;
	return by_name(a, b);
}

/* One row for each name in "user"; how many are left. */
static uint32_t rows_merge(struct usage_row *v, uint32_t n)
{
	uint32_t rows = 0;

	qsort(v, n, sizeof *v, by_name);
	for (uint32_t i = 0; i < n; i++) {
		struct usage_row *to = rows ? &v[rows - 1] : NULL;

		if (!to || by_name(to, &v[i])) {
			v[rows++] = v[i];
			continue;
		}
		to->today += v[i].today;
		to->month += v[i].month;
		to->gpu_today += v[i].gpu_today;
		to->gpu_month += v[i].gpu_month;
		to->now += v[i].now;
		to->gpu_now += v[i].gpu_now;
	}
	qsort(v, rows, sizeof *v, by_amount);
	return rows;
}

static struct json_object *rows_json(struct usage_row *v, uint32_t n)
{
	struct json_object *list = json_object_new_array();

	n = rows_merge(v, n);
	for (uint32_t i = 0; i < n && i < ROWS_MAX; i++) {
		struct json_object *o = json_object_new_object();

		put_text(o, "name", v[i].user);
		put_number(o, "now", v[i].now);
		put_number(o, "today", v[i].today);
		put_number(o, "month", v[i].month);
		put_number(o, "gpunow", v[i].gpu_now);
		put_number(o, "gputoday", v[i].gpu_today);
		put_number(o, "gpumonth", v[i].gpu_month);
		json_object_array_add(list, o);
	}
	return list;
}

/* ---- the answer -------------------------------------------------------- */

static struct usage_row used_now(const struct core *c, const struct job *j)
{
	struct usage_row u = { .now = j->alloc->total_cpus };

	for (uint32_t i = 0; i < j->alloc->node_count; i++)
		for (uint32_t t = 0; j->alloc->share[i].gres && t < c->gres_type_count; t++)
			if (streq(c->gres_name[t], "gpu"))
				u.gpu_now += (uint32_t)j->alloc->share[i].gres[t];
	return u;
}

/* Jobs that run now, those of others only where they may be seen. */
static uint32_t jobs_add(struct http_call *k, struct arena *mem, struct usage_row **v, uint32_t count)
{
	const struct core *c = k->ctld->core;
	uint32_t cap = count, uid = NO_VAL;
	const char *user = "";
	char name[256];

	for (const struct job *j = c->job_first; j; j = j->next) {
		if (!job_is_running(j) || !j->alloc || queue_choose(c, j, k) != VIEW_SHOW)
			continue;
		if (count == cap) {
			cap = cap ? cap * 2 : 64;
			*v = mem_realloc(*v, cap * sizeof **v);
		}
		if (j->uid != uid) {
			uid = j->uid;
			uname_of(uid, name, sizeof name);
			user = name[0] ? arena_strdup(mem, name) : arena_printf(mem, "%u", uid);
		}
		(*v)[count] = used_now(c, j);
		(*v)[count].user = user;
		(*v)[count++].account = job_str(j, JS_ACCOUNT);
	}
	return count;
}

/* The accounts' numbers, as PrivateData lets them be seen. */
static uint32_t accounts_add(struct http_call *k, struct usage_row **v)
{
	bool own = page_hides(k, PRIVATE_USAGE | PRIVATE_USERS);
	uint32_t count = 0;
	char name[256] = "";

	if (own && k->uid != AUTH_NOBODY)
		uname_of(k->uid, name, sizeof name);
	*v = mem_alloc((kept.list.count + 1) * sizeof **v);
	for (uint32_t i = 0; i < kept.list.count; i++)
		if (!own || (name[0] && streq(kept.list.v[i].user, name)))
			(*v)[count++] = kept.list.v[i];
	return count;
}

static void usage_answer(struct http_call *k)
{
	struct json_object *o = json_object_new_object();
	struct arena mem = { 0 };
	struct usage_row *v;
	uint32_t count = accounts_add(k, &v);

	count = jobs_add(k, &mem, &v, count);
	if (kept.list.until) {
		put_number(o, "until", (uint64_t)kept.list.until);
		put_number(o, "month", (uint64_t)kept.list.month_from);
	}
	put_number(o, "accounts", k->ctld->dbd != NULL);
	put_number(o, "away", kept.away);
	json_object_object_add(o, "users", rows_json(v, count));
	free(v);
	count = accounts_add(k, &v);
	count = jobs_add(k, &mem, &v, count);
	for (uint32_t i = 0; i < count; i++)
		v[i].user = v[i].account ? v[i].account : "(none)";
	json_object_object_add(o, "in_accounts", rows_json(v, count));
	free(v);
	arena_fini(&mem);
	page_json(k, o);
}

static void usage_come(struct http_call *k)
{
	usage_keep(k);
	usage_answer(k);
}

void page_usage(struct http_call *k)
{
	int64_t age = clock_wall_usec() / 1000000 - kept.asked_at;

	if (!k->ctld->dbd || (age >= 0 && age < (kept.away ? AWAY_SEC : KEPT_SEC)))
		usage_answer(k);
	else
		accounts_usage(k, usage_come);
}
