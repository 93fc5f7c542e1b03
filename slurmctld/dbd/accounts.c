/* SPDX-License-Identifier: Apache-2.0
 *
 * See accounts.h. */
#include "slurmctld/core/state/tres.h"
#include "slurmctld/dbd/accounts.h"
#include "wire/base/people.h"
#include "wire/base/strbuf.h"
#include "wire/proto/assoc.h"
#include "wire/proto/dbd_cond.h"
#include "wire/proto/dbd_list.h"

#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#define UIDS_GOOD_SEC 3600
#define UIDS_WAIT_USEC 300000
#define RES_ANY_FLAGS 0x10000000u       /* slurmdb_res_cond.flags: not chosen by them */

static uint32_t uid_by_name(const char *name)
{
	uint32_t uid = people_uid(name);

	return uid == UINT32_MAX ? NO_VAL : uid;
}

static int user_by_name(const void *a, const void *b)
{
	const struct slurmdb_user_rec *x = a, *y = b;

	return strcmp(x->name ? x->name : "", y->name ? y->name : "");
}

static int uid_by_its_name(const void *a, const void *b)
{
	const struct uid_of_name *x = a, *y = b;

	return strcmp(x->name, y->name);
}

void uids_fini(struct uids *u)
{
	for (uint32_t i = 0; i < u->count; i++)
		free(u->v[i].name);
	free(u->v);
	memset(u, 0, sizeof *u);
}

static struct uid_of_name *uid_find(const struct uids *u, const char *name)
{
	struct uid_of_name key = { .name = (char *)(uintptr_t)name };

	return name && u->count ? bsearch(&key, u->v, u->count, sizeof key, uid_by_its_name) : NULL;
}

static void uid_is(struct uids *u, struct uid_of_name *p, uint32_t uid)
{
	u->news |= p->uid != uid;
	u->left -= !p->asked;
	p->asked = true;
	p->uid = uid;
}

/* A directory service that is away takes no uid back. */
static void uid_ask(struct uids *u, struct uid_of_name *p)
{
	uint32_t uid = uid_by_name(p->name);

	uid_is(u, p, uid == NO_VAL && people_away() ? p->uid : uid);
}

void uids_begin(struct uids *u, const struct slurmdb_user_rec *const *user, uint32_t count)
{
	u->v = mem_zalloc((count + 1) * sizeof *u->v);
	for (uint32_t i = 0; i < count; i++)
		if (user[i]->name)
			u->v[u->count++] = (struct uid_of_name){ mem_strdup(user[i]->name), user[i]->uid, false };
	u->left = u->count;
	qsort(u->v, u->count, sizeof *u->v, uid_by_its_name);
}

/* A question for each of many goes through the host's own file as often. */
static void uids_of_file(struct uids *u)
{
	FILE *f = fopen("/etc/passwd", "re");
	struct passwd pw, *got;
	char buf[16384];

	while (f && !fgetpwent_r(f, &pw, buf, sizeof buf, &got)) {
		struct uid_of_name *p = uid_find(u, pw.pw_name);

		if (p && !p->asked)
			uid_is(u, p, pw.pw_uid);
	}
	if (f)
		fclose(f);
}

static int64_t usec_now(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return t.tv_sec * INT64_C(1000000) + t.tv_nsec / 1000;
}

void uids_ask(struct uids *u, int64_t usec)
{
	int64_t end = usec_now() + usec;

	for (uint32_t i = 0; i < u->count && u->left; i++) {
		if (u->v[i].asked)
			continue;
		uid_ask(u, &u->v[i]);
		if (usec_now() >= end)
			return;
	}
}

/* Those who were not here may have come since, and are missed at once. */
static void uids_ask_again(struct uids *u, int64_t usec)
{
	int64_t end = usec_now() + usec;

	for (uint32_t i = 0; i < u->count; i++) {
		if (u->v[i].uid != NO_VAL || !u->v[i].asked)
			continue;
		uid_ask(u, &u->v[i]);
		if (usec_now() >= end)
			return;
	}
}

void uids_met(struct uids *u, const char *name, uint32_t uid)
{
	struct uid_of_name *p = uid_find(u, name);

	if (p)
		uid_is(u, p, uid);
}

void uids_find(struct uids *known, struct slurmdb_user_rec *user, uint32_t count, int64_t usec)
{
	struct uids now = { .since = known->since };
	bool old = time(NULL) - known->since >= UIDS_GOOD_SEC;

	if (old)
		now.since = time(NULL);
	now.v = mem_zalloc((count + 1) * sizeof *now.v);
	for (uint32_t i = 0; i < count; i++) {
		const struct uid_of_name *was = uid_find(known, user[i].name);

		if (!user[i].name)
			continue;
		now.v[now.count] = (struct uid_of_name){ mem_strdup(user[i].name),
							 was ? was->uid : NO_VAL,
							 was && was->asked && !old };
		now.left += !now.v[now.count++].asked;
	}
	uids_fini(known);
	*known = now;
	uids_ask_again(known, usec / 3);
	if (known->left)
		uids_of_file(known);
	/* who may do more than others is known from the beginning */
	for (uint32_t i = 0; i < count && known->left; i++) {
		struct uid_of_name *p = user[i].admin_level > ADMIN_NONE || user[i].coord_accts_count ?
			uid_find(known, user[i].name) : NULL;

		if (p && !p->asked)
			uid_ask(known, p);
	}
	uids_ask(known, usec);
	for (uint32_t i = 0; i < count; i++) {
		const struct uid_of_name *p = uid_find(known, user[i].name);

		user[i].uid = p ? p->uid : NO_VAL;
	}
	known->news = false;
}

/* Names are looked up once, however many associations a user has. */
static uint32_t uid_known(const struct accounts_lists *l, const char *name)
{
	const struct slurmdb_user_rec key = { .name = name };
	const struct slurmdb_user_rec *u = name && *name ?
		bsearch(&key, l->user, l->users, sizeof key, user_by_name) : NULL;

	return u ? u->uid : NO_VAL;
}

static enum err accounts_ask(struct dbd_conn *k, uint16_t type, const void *cond, uint16_t want,
			     struct arena *mem, void **reply, struct err_text *why)
{
	const struct wire_type *t;
	enum err e = dbd_conn_ask(k, type, cond, mem, &t, reply, why);

	if (!e && t->number != want)
		return err_set(why, E_UNEXPECTED_MSG_ERROR, "the answer to %s is %s",
			       wire_dbd_type_name(type), t->name);
	return e;
}

#define LIST_OF(body, type, list_, count_) do { \
	const struct type *l_ = body; \
	out->list_ = l_->list; \
	out->count_ = l_->count == NO_VAL ? 0 : l_->count; \
} while (0)

static enum err users_read(struct dbd_conn *k, struct uids *known, struct arena *mem,
			   struct accounts_lists *out, struct err_text *why)
{
	struct slurmdb_user_cond q;
	void *reply;
	enum err e;

	wire_init(&slurmdb_user_cond_desc, &q);
	q.with_coords = 1;
	e = accounts_ask(k, DBD_GET_USERS, &q, DBD_GOT_USERS, mem, &reply, why);
	if (e)
		return e;
	LIST_OF(reply, dbd_user_list, user, users);
	if (out->users)
		qsort(out->user, out->users, sizeof *out->user, user_by_name);
	uids_find(known, out->user, out->users, UIDS_WAIT_USEC);
	return E_OK;
}

static enum err assocs_read(struct dbd_conn *k, const struct conf *conf, struct arena *mem,
			    struct accounts_lists *out, struct err_text *why)
{
	const char *cluster = conf->clustername;
	struct slurmdb_assoc_cond q;
	void *reply;
	enum err e;

	wire_init(&slurmdb_assoc_cond_desc, &q);
	q.cluster_list = &cluster;
	q.cluster_list_count = 1;
	e = accounts_ask(k, DBD_GET_ASSOCS, &q, DBD_GOT_ASSOCS, mem, &reply, why);
	if (e)
		return e;
	LIST_OF(reply, dbd_assoc_list, assoc, assocs);
	for (uint32_t i = 0; i < out->assocs; i++)
		out->assoc[i].uid = uid_known(out, out->assoc[i].user);
	return E_OK;
}

static enum err wckeys_read(struct dbd_conn *k, const struct conf *conf, struct arena *mem,
			    struct accounts_lists *out, struct err_text *why)
{
	const char *cluster = conf->clustername;
	struct slurmdb_wckey_cond q;
	void *reply;
	enum err e;

	wire_init(&slurmdb_wckey_cond_desc, &q);
	q.cluster_list = &cluster;
	q.cluster_list_count = 1;
	e = accounts_ask(k, DBD_GET_WCKEYS, &q, DBD_GOT_WCKEYS, mem, &reply, why);
	if (e)
		return e;
	LIST_OF(reply, dbd_wckey_list, wckey, wckeys);
	for (uint32_t i = 0; i < out->wckeys; i++)
		out->wckey[i].uid = uid_known(out, out->wckey[i].user);
	return E_OK;
}

static enum err resources_read(struct dbd_conn *k, const struct conf *conf, struct arena *mem,
			       struct accounts_lists *out, struct err_text *why)
{
	const char *cluster = conf->clustername;
	struct slurmdb_res_cond q;
	void *reply;
	enum err e;

	wire_init(&slurmdb_res_cond_desc, &q);
	q.cluster_list = &cluster;
	q.cluster_list_count = 1;
	q.with_clusters = 1;
	q.flags = RES_ANY_FLAGS;
	e = accounts_ask(k, DBD_GET_RES, &q, DBD_GOT_RES, mem, &reply, why);
	if (!e)
		LIST_OF(reply, dbd_res_list, res, resources);
	return e;
}

typedef const char *tres_spelling(const struct dbd_names *n, const char *text, struct arena *mem);

static void texts_spell(tres_spelling *how, const struct dbd_names *names, struct arena *mem, void *rec,
			const size_t *at, size_t count)
{
	for (size_t i = 0; i < count; i++) {
		const char **text = (const char **)((char *)rec + at[i]);

		*text = how(names, *text, mem);
	}
}

static void limits_spell(tres_spelling *how, const struct dbd_names *names, struct arena *mem, struct accounts_lists *l)
{
#define AT(m) offsetof(struct slurmdb_assoc_rec, m)
	static const size_t of_assoc[] = {
		AT(grp_tres), AT(grp_tres_mins), AT(grp_tres_run_mins), AT(max_tres_pj),
		AT(max_tres_pn), AT(max_tres_mins_pj), AT(max_tres_run_mins),
	};
#undef AT
#define AT(m) offsetof(struct slurmdb_qos_rec, m)
	static const size_t of_qos[] = {
		AT(grp_tres), AT(grp_tres_mins), AT(grp_tres_run_mins), AT(max_tres_pj),
		AT(max_tres_pn), AT(max_tres_mins_pj), AT(max_tres_pa), AT(max_tres_pu),
		AT(max_tres_run_mins_pa), AT(max_tres_run_mins_pu), AT(min_tres_pj),
	};
#undef AT

	for (uint32_t i = 0; i < l->assocs; i++)
		texts_spell(how, names, mem, &l->assoc[i], of_assoc, sizeof of_assoc / sizeof *of_assoc);
	for (uint32_t i = 0; i < l->qoses; i++)
		texts_spell(how, names, mem, &l->qos[i], of_qos, sizeof of_qos / sizeof *of_qos);
}

void accounts_name_tres(const struct dbd_names *names, struct arena *mem, struct accounts_lists *l)
{
	struct strbuf ids = { 0 };

	limits_spell(dbd_tres_by_name, names, mem, l);
	for (uint32_t i = 0; i < names->tres_count; i++)
		if (names->tres[i].id > TRES_FIXED)
			strbuf_printf(&ids, "%s%u=%u", ids.len ? "," : "", names->tres[i].id, names->tres[i].id);
	l->tres_ids = dbd_tres_by_name(names, ids.s, mem);
	strbuf_fini(&ids);
}

void accounts_number_tres(const struct dbd_names *names, struct arena *mem, struct accounts_lists *l)
{
	limits_spell(dbd_adapt_tres, names, mem, l);
}

enum err accounts_read(struct dbd_conn *k, const struct conf *conf, struct uids *known,
		       struct arena *mem, struct accounts_lists *out, struct err_text *why)
{
	struct slurmdb_qos_cond q;
	void *reply;
	enum err e;

	memset(out, 0, sizeof *out);
	wire_init(&slurmdb_qos_cond_desc, &q);
	e = accounts_ask(k, DBD_GET_QOS, &q, DBD_GOT_QOS, mem, &reply, why);
	if (!e)
		LIST_OF(reply, dbd_qos_list, qos, qoses);
	if (!e)
		e = users_read(k, known, mem, out, why);
	if (!e)
		e = assocs_read(k, conf, mem, out, why);
	if (!e && conf->trackwckey)
		e = wckeys_read(k, conf, mem, out, why);
	if (!e)
		e = resources_read(k, conf, mem, out, why);
	return e;
}
