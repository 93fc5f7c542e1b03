/* SPDX-License-Identifier: Apache-2.0
 *
 * Resources outside of the nodes, such as licences of a server, and which part of them
 * each cluster may use. */
#include "slurmdbd/rpc/rpc.h"
#include "wire/proto/assoc.h"
#include "wire/proto/base.h"
#include "wire/proto/dbd_cond.h"
#include "wire/proto/dbd_list.h"

#include <stdlib.h>

#define RES_ABSOLUTE 0x1u
#define RES_SHARED_POOL 0x2u            /* each cluster may take all of it, or nothing */
#define RES_FLAGS 0x0fffffffu
#define RES_NOTSET 0x10000000u
#define RES_ADD 0x20000000u             /* these flags and those it has; not these */
#define RES_REMOVE 0x40000000u

/* Is the request about parts of clusters, not about resources as a whole? */
static bool about_parts(const struct slurmdb_res_cond *c)
{
	return c->cluster_list_count || c->allowed_list_count || c->percent_list_count;
}

static bool allowed_wanted(const struct slurmdb_res_cond *c, int64_t allowed)
{
	const char *const *list = c->percent_list_count ? c->percent_list : c->allowed_list;
	uint32_t count = c->percent_list_count ? c->percent_list_count : c->allowed_list_count;

	for (uint32_t i = 0; i < count; i++)
		if (list[i] && strtoll(list[i], NULL, 10) == allowed)
			return true;
	return !count;
}

/* Clusters' parts, and what is given away in all. */
static void parts_load(struct request *r, struct slurmdb_res_rec *rec,
		       const struct slurmdb_res_cond *c)
{
	uint32_t n = 0, cap = 0;
	struct query q;

	query_begin(&q, r->db, "SELECT cluster, allowed FROM cluster_res WHERE res=");
	query_int(&q, "", rec->id);
	query_add(&q, " ORDER BY cluster");
	rec->allocated = 0;
	while (query_next(&q)) {
		struct slurmdb_clus_res_rec *v;
		bool wanted = !c || !c->cluster_list_count;

		rec->allocated += (uint32_t)query_col(&q, 1);
		for (uint32_t i = 0; c && i < c->cluster_list_count; i++)
			wanted |= streq(c->cluster_list[i], query_text(&q, 0));
		if (!wanted || (c && !allowed_wanted(c, query_col(&q, 1))))
			continue;
		if (n == cap) {
			cap = cap ? cap * 2 : 4;
			v = arena_zalloc(r->mem, cap * sizeof *v);
			if (n)
				memcpy(v, rec->clus_res_list, n * sizeof *v);
			rec->clus_res_list = v;
		}
		query_load(&q, &slurmdb_clus_res_rec_desc, &rec->clus_res_list[n++], r->mem);
	}
	query_end(&q);
	rec->clus_res_list_count = n;
	if (!n) /* an empty list, not none */
		rec->clus_res_list = arena_zalloc(r->mem, sizeof *rec->clus_res_list);
	rec->percent_used = (uint16_t)rec->allocated;
}

static void res_cond_add(struct query *q, const struct slurmdb_res_cond *c)
{
	if (!c->with_deleted)
		query_add(q, " AND deleted=0");
	query_in(q, "id", LIST_OF(c, id));
	query_in_words(q, "name", LIST_OF(c, name));
	query_in_words(q, "server", LIST_OF(c, server));
	query_in_words(q, "manager", LIST_OF(c, manager));
	query_in_words(q, "description", LIST_OF(c, description));
	query_in(q, "type", LIST_OF(c, type));
	if (!(c->flags & RES_NOTSET) && c->flags & RES_FLAGS) {
		query_int(q, " AND flags&", c->flags & RES_FLAGS);
		query_add(q, "<>0");
	}
}

struct found {
	struct slurmdb_res_rec *v;
	uint32_t count;
};

static struct found res_found(struct request *r, const struct slurmdb_res_cond *c, bool parts)
{
	struct found f = { 0 };
	uint32_t cap = 0;
	struct query q;

	query_begin(&q, r->db, "SELECT * FROM res WHERE 1");
	res_cond_add(&q, c);
	query_add(&q, " ORDER BY id");
	while (query_next(&q)) {
		if (f.count == cap) {
			struct slurmdb_res_rec *v;

			cap = cap ? cap * 2 : 8;
			v = arena_alloc(r->mem, cap * sizeof *v);
			if (f.count)
				memcpy(v, f.v, f.count * sizeof *v);
			f.v = v;
		}
		wire_init(&slurmdb_res_rec_desc, &f.v[f.count]);
		query_load(&q, &slurmdb_res_rec_desc, &f.v[f.count++], r->mem);
	}
	query_end(&q);
	for (uint32_t i = 0; i < f.count; i++) {
		parts_load(r, &f.v[i], c);
		if (!parts) {
			f.v[i].clus_res_list_count = 0;
			f.v[i].clus_res_list = NULL;
		}
	}
	return f;
}

enum err res_get(struct request *r)
{
	const struct slurmdb_res_cond *c = r->body;
	struct found f = res_found(r, c, c->with_clusters);

	answer_begin(r, DBD_GOT_RES);
	/* 1: those that the clusters have a part of; other numbers: the rest as well */
	for (uint32_t i = 0; i < f.count; i++)
		if (c->with_clusters != 1 || f.v[i].clus_res_list_count)
			answer_add(r, &slurmdb_res_rec_desc, &f.v[i]);
	answer_end(r, 0);
	return E_OK;
}

/* A controller learns of one cluster's part at a time. */
static void res_tell(struct request *r, enum change_type type, const struct slurmdb_res_rec *res,
		     const char *cluster, uint32_t allowed)
{
	struct slurmdb_res_rec rec = *res;

	rec.clus_res_list = NULL;
	rec.clus_res_list_count = 0;
	rec.has_clus_res = 0;
	wire_init(&slurmdb_clus_res_rec_desc, &rec.clus_res);
	rec.clus_res.cluster = cluster;
	rec.clus_res.allowed = allowed;
	change_add(r->changes, type, &rec);
}

static bool is_pool(const struct slurmdb_res_rec *res)
{
	return res->flags & RES_SHARED_POOL;
}

/* The part that is all of it. */
static uint32_t whole_of(const struct slurmdb_res_rec *res)
{
	return res->flags & RES_ABSOLUTE ? res->count : 100;
}

/* Parts of all clusters together must not be more than there is; of a shared pool each is all, or nothing. */
static enum err parts_check(struct request *r, const struct slurmdb_res_rec *res)
{
	bool pool = is_pool(res);
	struct query q;

	query_begin(&q, r->db, pool ? "SELECT total(allowed AND allowed<>" : "SELECT (total(allowed)>");
	query_int(&q, "", whole_of(res));
	query_int(&q, ") FROM cluster_res WHERE res=", res->id);
	return !query_value(&q, 0) ? E_OK : pool ? E_INVALID_SHARED_POOL_ALLOWED : E_OVER_ALLOCATE;
}

static enum err part_set(struct request *r, struct slurmdb_res_rec *res, const char *cluster,
			 uint32_t allowed)
{
	struct query q;

	if (is_pool(res) && allowed && allowed != whole_of(res))
		return E_INVALID_SHARED_POOL_ALLOWED;
	query_begin(&q, r->db,
		    "INSERT OR REPLACE INTO cluster_res (res, cluster, allowed) VALUES (");
	query_int(&q, "", res->id);
	query_str(&q, ",", cluster);
	query_int(&q, ",", allowed);
	query_add(&q, ")");
	return query_run(&q);
}

/* Its row: made, or brought back, or found; *rec is as it is in the database then. */
static enum err res_row(struct request *r, struct slurmdb_res_rec *rec)
{
	bool there = true, found;
	struct query q;

	if (rec->name && rec->name[0]) {
		query_begin(&q, r->db, "SELECT count(*) FROM res WHERE deleted=0 AND name=:name AND"
				       " server=ifnull(:server,'slurmdb')");
		query_from(&q, &slurmdb_res_rec_desc, rec);
		there = query_value(&q, 0);
		query_begin(
		    &q, r->db,
		    "INSERT INTO res (name, server, description, manager, count, type, flags,"
		    " last_consumed, creation_time, last_update) VALUES (:name, ifnull(:server,'slurmdb'),"
		    " ifnull(:description,:name), ifnull(:manager,''), ?, ?, ?, ?, ?, ?) ON CONFLICT"
		    " (name, server) DO UPDATE SET deleted=0, count=iif(deleted, excluded.count,"
		    " count), flags=iif(deleted, excluded.flags, flags),"
		    " description=iif(deleted, excluded.description, description), manager=iif(deleted, excluded.manager, manager),"
		    " type=iif(deleted, excluded.type, type), last_update=iif(deleted, excluded.last_update, last_update),"
		    " last_consumed=iif(deleted, excluded.last_consumed, last_consumed) RETURNING id");
		query_from(&q, &slurmdb_res_rec_desc, rec);
		query_int(&q, NULL, rec->count == NO_VAL ? 0 : rec->count);
		query_int(&q, NULL, rec->type == NO_VAL || !rec->type ? 1 : rec->type);
		query_int(&q, NULL, (rec->flags & RES_NOTSET ? 0 : rec->flags & RES_FLAGS) |
			  (r->set->all_resources_absolute ? RES_ABSOLUTE : 0));
		query_int(&q, NULL, rec->last_consumed == NO_VAL ? 0 : rec->last_consumed);
		query_int(&q, NULL, r->now);
		query_int(&q, NULL, r->now);
		rec->id = (uint32_t)query_value(&q, 0);
	}
	/* clients of 22.05 name one that exists by its number alone */
	query_begin(&q, r->db, "SELECT * FROM res WHERE deleted=0 AND id=");
	query_int(&q, "", rec->id);
	found = query_next(&q);
	if (found)
		query_load(&q, &slurmdb_res_rec_desc, rec, r->mem);
	query_end(&q);
	if (!found || there)
		return found ? E_OK : E_FAIL;
	txn_note(r, DBD_ADD_RES, NULL, arena_printf(r->mem, "%u", rec->id),
		 arena_printf(r->mem, "mod_time=%lld, count=%u, description='%s'%s, type=%u",
			      (long long)r->now, rec->count, rec->description,
			      rec->manager && rec->manager[0]
				  ? arena_printf(r->mem, ", manager='%s'", rec->manager)
				  : "",
			      rec->type));
	return E_OK;
}

enum err res_add(struct request *r)
{
	const struct dbd_res_list *m = r->body;
	enum err e = m->count ? E_OK : E_EMPTY_LIST;

	for (uint32_t i = 0; i < m->count && !e; i++) {
		struct slurmdb_res_rec rec = m->list[i];

		e = res_row(r, &rec);
		for (uint32_t k = 0; k < m->list[i].clus_res_list_count && !e; k++) {
			const struct slurmdb_clus_res_rec *p = &m->list[i].clus_res_list[k];

			e = p->allowed == NO_VAL ? E_OVER_ALLOCATE : part_set(r, &rec, p->cluster, p->allowed);
			if (e)
				break;
			res_tell(r, CHANGE_ADD_RES, &rec, p->cluster, p->allowed);
			txn_note(r, DBD_ADD_RES, NULL,
				 arena_printf(r->mem, "%u@%s", rec.id, p->cluster),
				 arena_printf(r->mem, "mod_time=%lld, allowed=%u",
					      (long long)r->now, p->allowed));
		}
		if (!e && !is_pool(&rec))
			e = parts_check(r, &rec);
	}
	if (e && e != E_OVER_ALLOCATE && e != E_INVALID_SHARED_POOL_ALLOWED)
		r->comment = "Failed to add system resource.";
	return e;
}

static const char *res_text(const struct slurmdb_res_rec *v, const char *cluster, struct arena *mem)
{
	return cluster ? arena_printf(mem, "Cluster - %s\t- %s@%s", cluster, v->name, v->server)
		       : arena_printf(mem, "%s@%s", v->name, v->server);
}

/* What a change says, as transactions name it; NULL: nothing of the resource itself. */
static const char *res_info(const struct slurmdb_res_rec *m, struct arena *mem)
{
	struct words w = { .mem = mem };

	if (m->count != NO_VAL)
		words_add(&w, ", count=%u", m->count);
	if (m->last_consumed != NO_VAL)
		words_add(&w, ", last_consumed=%u", m->last_consumed);
	if (m->description)
		words_add(&w, ", description='%s'", m->description);
	if (m->manager)
		words_add(&w, ", manager='%s'", m->manager);
	if (m->type && m->type != NO_VAL)
		words_add(&w, ", type=%u", m->type);
	if (!(m->flags & RES_NOTSET))
		words_add(&w, ", flags=%u", m->flags & RES_FLAGS);
	return w.len ? w.text + 2 : NULL;
}

static enum err res_row_change(struct request *r, struct slurmdb_res_rec *v,
			       const struct slurmdb_res_rec *m)
{
	struct query q;

	query_begin(&q, r->db,
		    "UPDATE res SET description=ifnull(:description, description),"
		    " manager=ifnull(:manager, manager)");
	query_from(&q, &slurmdb_res_rec_desc, m);
	query_int(&q, ", mod_time=", r->now);
	if (m->count != NO_VAL)
		query_int(&q, ", count=", v->count = m->count);
	if (m->type && m->type != NO_VAL)
		query_int(&q, ", type=", m->type);
	if (m->last_consumed != NO_VAL) {
		query_int(&q, ", last_consumed=", v->last_consumed = m->last_consumed);
		query_int(&q, ", last_update=", v->last_update = r->now);
	}
	if (!(m->flags & RES_NOTSET)) {
		v->flags = m->flags & RES_REMOVE ? v->flags & ~m->flags :
			(m->flags | (m->flags & RES_ADD ? v->flags : 0)) & RES_FLAGS;
		query_int(&q, ", flags=", v->flags);
	}
	query_int(&q, " WHERE id=", v->id);
	return query_run(&q);
}

/* Clients of 22.05 say it in another member. */
static uint32_t allowed_of(const struct slurmdb_res_rec *rec)
{
	if (rec->percent_used == NO_VAL16)
		return NO_VAL;
	return rec->percent_used ? rec->percent_used : rec->allocated;
}

enum err res_modify(struct request *r)
{
	const struct dbd_modify_res *m = r->body;
	struct found f = res_found(r, &m->cond, true);
	enum err e = E_OK;

	answer_begin(r, DBD_GOT_LIST);
	for (uint32_t i = 0; i < f.count && !e; i++) {
		struct slurmdb_res_rec *v = &f.v[i];
		uint32_t allowed = about_parts(&m->cond) ? allowed_of(&m->rec) : NO_VAL;
		bool was_pool = is_pool(v);

		if (allowed == NO_VAL && !res_info(&m->rec, r->mem))    /* its name and server stay */
			break;
		e = res_row_change(r, v, &m->rec);
		if (!about_parts(&m->cond))
			answer_name(r, res_text(v, NULL, r->mem));
		for (uint32_t k = 0; k < v->clus_res_list_count && !e; k++) {
			const struct slurmdb_clus_res_rec *p = &v->clus_res_list[k];

			if (allowed != NO_VAL)
				e = part_set(r, v, p->cluster, allowed);
			if (allowed != NO_VAL || !about_parts(&m->cond))
				answer_name(r, res_text(v, p->cluster, r->mem));
			res_tell(r, CHANGE_MODIFY_RES, v, p->cluster, allowed != NO_VAL ? allowed : p->allowed);
		}
		if (!e && (is_pool(v) != was_pool || (allowed != NO_VAL && !was_pool)))
			e = parts_check(r, v);
		if (allowed != NO_VAL)
			txn_note(r, TXN_MODIFY_CLUSTER_RES, NULL, arena_printf(r->mem, "res_id='%u'", v->id),
				 arena_printf(r->mem, "allowed=%u", allowed));
		if (res_info(&m->rec, r->mem))
			txn_note(r, DBD_MODIFY_RES, NULL, arena_printf(r->mem, "id='%u'", v->id), res_info(&m->rec, r->mem));
	}
	answer_end(r, r->count ? 0 : (uint32_t)E_NO_CHANGE_IN_DATA);
	return e;
}

enum err res_remove(struct request *r)
{
	const struct slurmdb_res_cond *c = r->body;
	struct found f = res_found(r, c, true);
	enum err e = E_OK;

	answer_begin(r, DBD_GOT_LIST);
	for (uint32_t i = 0; i < f.count && !e; i++) {
		struct slurmdb_res_rec *v = &f.v[i];
		struct query q;

		if (!about_parts(c))
			answer_name(r, res_text(v, NULL, r->mem));
		for (uint32_t k = 0; k < v->clus_res_list_count; k++) {
			res_tell(r, CHANGE_REMOVE_RES, v, v->clus_res_list[k].cluster, 0);
			answer_name(r, res_text(v, v->clus_res_list[k].cluster, r->mem));
		}
		query_begin(&q, r->db, "DELETE FROM cluster_res WHERE res=");
		query_int(&q, "", v->id);
		query_in(&q, "cluster", LIST_OF(c, cluster));
		query_in(&q, "allowed", LIST_OF(c, allowed));
		query_in(&q, "allowed", LIST_OF(c, percent));
		e = query_run(&q);
		if (about_parts(c) && !e)
			txn_note(r, TXN_REMOVE_CLUSTER_RES, NULL, arena_printf(r->mem, "res_id='%u'", v->id), NULL);
		if (about_parts(c) || e)
			continue;
		query_begin(&q, r->db, "UPDATE res SET deleted=1, mod_time=");
		query_int(&q, "", r->now);
		query_int(&q, " WHERE id=", v->id);
		e = query_run(&q);
		young_begin(&q, r, "res");
		query_int(&q, " AND id=", v->id);
		query_run(&q);
		txn_note(r, DBD_REMOVE_RES, NULL, arena_printf(r->mem, "id='%u'", v->id), NULL);
	}
	answer_end(r, r->count ? 0 : (uint32_t)E_NO_CHANGE_IN_DATA);
	return e;
}
