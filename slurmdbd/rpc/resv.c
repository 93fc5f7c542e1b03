/* SPDX-License-Identifier: Apache-2.0
 *
 * Reservations: a row for each span of time in which one was as it was. */
#include "slurmdbd/rpc/record.h"

#include "wire/base/hostlist.h"
#include "wire/proto/dbd.h"
#include "wire/proto/dbd_cond.h"

/* The cluster in the record, or the sender's. */
static int64_t resv_cluster(struct request *r, const struct slurmdb_reservation_rec *rec)
{
	return rec->cluster && rec->cluster[0] ? cluster_number(r, rec->cluster)
					       : record_cluster(r);
}

/* A span gets this end.  Hours that were counted without the span, or with another end, are counted again. */
static void span_recount(struct request *r, int64_t cl, const struct slurmdb_reservation_rec *rec, int64_t end)
{
	struct query q;
	int64_t was;

	query_begin(&q, r->db, "SELECT time_end FROM resv WHERE cl=");
	query_int(&q, "", cl);
	query_int(&q, " AND id=", rec->id);
	query_int(&q, " AND time_start=", rec->time_start);
	was = query_value(&q, rec->time_force > rec->time_start ? rec->time_force : rec->time_start);
	if (was != end)
		roll_again(r, cl, was < end ? was : end);
}

static enum err resv_store(struct request *r, int64_t cl, const struct slurmdb_reservation_rec *rec)
{
	struct query q;

	span_recount(r, cl, rec, rec->time_end);
	query_begin(
	    &q, r->db,
	    "INSERT INTO resv (id, time_start, time_end, time_force, name, assocs, comment,"
	    " flags, nodes, node_inx, tres_str, unused_wall, cl) VALUES (:id, :time_start,"
	    " :time_end, :time_force, :name, :assocs, :comment, :flags, :nodes, :node_inx,"
	    " :tres_str, :unused_wall, ?) ON CONFLICT DO UPDATE SET deleted=0,"
	    " time_end=excluded.time_end, time_force=max(time_force, excluded.time_force),"
	    " name=coalesce(excluded.name, name), assocs=coalesce(excluded.assocs, assocs),"
	    " comment=coalesce(excluded.comment, comment), flags=excluded.flags,"
	    " nodes=coalesce(excluded.nodes, nodes), node_inx=coalesce(excluded.node_inx,"
	    " node_inx), tres_str=coalesce(excluded.tres_str, tres_str)");
	query_from(&q, &slurmdb_reservation_rec_desc, rec);
	query_int(&q, NULL, cl);
	return query_run(&q);
}

enum err resv_add(struct request *r)
{
	const struct slurmdb_reservation_rec *rec = &((const struct dbd_resv *)r->body)->rec;
	int64_t cl = resv_cluster(r, rec);

	return !cl || !rec->id || !rec->time_start ? E_FAIL : resv_store(r, cl, rec);
}

/* The span that has this start makes room for the one in rec. */
static void span_close(struct request *r, int64_t cl, const struct slurmdb_reservation_rec *rec, int64_t start)
{
	struct query q;

	if (start > r->now || start > rec->time_start) { /* the span was moved before it began */
		query_begin(&q, r->db, "DELETE FROM resv WHERE cl=");
	} else if (start != rec->time_start) {
		query_begin(&q, r->db, "UPDATE resv SET time_end=min(time_end, ");
		query_int(&q, "", rec->time_start < r->now ? rec->time_start : r->now);
		query_add(&q, ") WHERE cl=");
	} else {
		return;
	}
	query_int(&q, "", cl);
	query_int(&q, " AND id=", rec->id);
	query_int(&q, " AND time_start=", start);
	query_run(&q);
}

enum err resv_modify(struct request *r)
{
	struct slurmdb_reservation_rec rec = ((const struct dbd_resv *)r->body)->rec, old;
	int64_t cl = resv_cluster(r, &rec), start = 0;
	struct query q;

	if (!cl || !rec.id || !rec.time_start || !rec.time_start_prev)
		return E_FAIL;
	wire_init(&slurmdb_reservation_rec_desc, &old);
	query_begin(&q, r->db, "SELECT * FROM resv WHERE deleted=0 AND cl=");
	query_int(&q, "", cl);
	query_int(&q, " AND id=", rec.id);
	query_add(&q, " ORDER BY time_start DESC LIMIT 1");
	if (query_next(&q)) {
		query_load(&q, &slurmdb_reservation_rec_desc, &old, r->mem);
		start = old.time_start;
	}
	query_end(&q);
	if (!start)
		return resv_store(r, cl, &rec);
	rec.name = rec.name ? rec.name : old.name;
	rec.assocs = rec.assocs ? rec.assocs : old.assocs;
	rec.nodes = rec.nodes ? rec.nodes : old.nodes;
	rec.node_inx = rec.node_inx ? rec.node_inx : old.node_inx;
	rec.tres_str = rec.tres_str ? rec.tres_str : old.tres_str;
	rec.comment = rec.comment ? rec.comment : old.comment;
	rec.time_end = rec.time_end ? rec.time_end : old.time_end;
	span_close(r, cl, &rec, start);
	/* Records that come a second time have opened the span before this one again. */
	if (rec.time_start_prev != start && rec.time_start_prev != rec.time_start)
		span_close(r, cl, &rec, rec.time_start_prev);
	return resv_store(r, cl, &rec);
}

enum err resv_ends(struct request *r)
{
	const struct slurmdb_reservation_rec *rec = &((const struct dbd_resv *)r->body)->rec;
	int64_t cl = resv_cluster(r, rec);
	struct query q;

	if (!cl || !rec->id || !rec->time_start)
		return E_FAIL;
	/* time_start_prev is when the removal was ordered */
	span_recount(r, cl, rec, rec->time_start_prev);
	query_begin(&q, r->db,
		    "DELETE FROM resv WHERE id=:id AND time_start=:time_start AND time_start >"
		    " :time_start_prev AND cl=");
	query_from(&q, &slurmdb_reservation_rec_desc, rec);
	query_int(&q, "", cl);
	query_run(&q);
	query_begin(&q, r->db,
		    "UPDATE resv SET time_end=:time_start_prev, deleted=1 WHERE deleted=0 AND"
		    " id=:id AND time_start=:time_start AND cl=");
	query_from(&q, &slurmdb_reservation_rec_desc, rec);
	query_int(&q, "", cl);
	return query_run(&q);
}

/* What jobs have used of it, by TRES. */
static void resv_usage(struct request *r, int64_t cl, struct slurmdb_reservation_rec *rec)
{
	struct slurmdb_tres_rec *v = NULL;
	uint32_t n = 0;
	struct query q;

	/* CROSS: with job as the inner table SQLite 3.40 puts a Bloom filter before job_until, which lets no row pass */
	query_begin(
	    &q, r->db,
	    "SELECT t.id AS id, t.type AS type, nullif(t.name,'') AS name, sum(max(0,"
	    " min(iif(j.end, j.end, ?1), ?1) - max(j.start, ?2)) * CAST(substr(j.tres_alloc_str,"
	    " instr(',' || j.tres_alloc_str, ',' || t.id || '=') + length(t.id) + 1) AS INT)) AS"
	    " alloc_secs FROM job j CROSS JOIN tres t ON instr(',' || j.tres_alloc_str, ',' || t.id ||"
	    " '=') WHERE j.cl=?3 AND j.resvid=?4 AND j.start>0 AND " JOB_UNTIL ">?2"
	    " GROUP BY t.id HAVING alloc_secs>0");
	query_int(&q, NULL, rec->time_end && rec->time_end < r->now ? rec->time_end : r->now);
	query_int(&q, NULL, rec->time_start);
	query_int(&q, NULL, cl);
	query_int(&q, NULL, rec->id);
	while (query_next(&q)) {
		struct slurmdb_tres_rec *more = arena_alloc(r->mem, (n + 1) * sizeof *more);

		if (n)
			memcpy(more, v, n * sizeof *more);
		v = more;
		wire_init(&slurmdb_tres_rec_desc, &v[n]);
		query_load(&q, &slurmdb_tres_rec_desc, &v[n++], r->mem);
	}
	query_end(&q);
	rec->tres_list = v;
	rec->tres_list_count = n;
}

static bool resv_has_node(const char *nodes, char **asked, uint32_t asked_count, struct arena *mem)
{
	struct err_text why;
	char **name;
	uint32_t n;

	if (!nodes || hostlist_expand(nodes, mem, &name, &n, &why))
		return false;
	for (uint32_t i = 0; i < n; i++)
		for (uint32_t k = 0; k < asked_count; k++)
			if (!strcmp(name[i], asked[k]))
				return true;
	return false;
}

enum err resv_get(struct request *r)
{
	const struct slurmdb_reservation_cond *c = r->body;
	const char **cluster;
	struct err_text why;
	char **asked = NULL;
	uint32_t n, asked_count = 0;
	enum err e = E_OK;

	if (r->set->hide & PRIVATE_RESERVATIONS && !who_is_operator(r))
		return E_ACCESS_DENIED;
	if (c->nodes && hostlist_expand(c->nodes, r->mem, &asked, &asked_count, &why))
		return E_INVALID_NODE_NAME;
	n = clusters_asked(r, LIST_OF(c, cluster), &cluster);
	answer_begin(r, DBD_GOT_RESVS);
	for (uint32_t i = 0; i < n && !e; i++) {
		int64_t cl = cluster_number(r, cluster[i]);
		struct query q;

		query_begin(&q, r->db, "SELECT * FROM resv WHERE cl=");
		query_int(&q, "", cl);
		query_in(&q, "id", LIST_OF(c, id));
		query_in_words(&q, "name", LIST_OF(c, name));
		if (c->time_start) {
			query_int(&q, " AND time_start<", c->time_end ? c->time_end : r->now);
			query_int(&q, " AND (time_end=0 OR time_end>=", c->time_start);
			query_add(&q, ")");
		} else if (c->time_end) {
			query_int(&q, " AND time_start<", c->time_end);
		}
		query_add(&q, " ORDER BY time_start, name");
		while (query_next(&q)) {
			struct slurmdb_reservation_rec rec;

			wire_init(&slurmdb_reservation_rec_desc, &rec);
			query_load(&q, &slurmdb_reservation_rec_desc, &rec, r->mem);
			rec.cluster = cluster[i];
			if (asked && !resv_has_node(rec.nodes, asked, asked_count, r->mem))
				continue;
			if (c->with_usage)
				resv_usage(r, cl, &rec);
			answer_add(r, &slurmdb_reservation_rec_desc, &rec);
		}
		e = query_end(&q);
	}
	answer_end(r, 0);
	return e;
}
