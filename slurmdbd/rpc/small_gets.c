/* SPDX-License-Identifier: Apache-2.0
 *
 * Lists that are little more than their rows: events, instances, TRES, transactions,
 * reservations. */
#include "slurmdbd/rpc/record.h"

#include <stdio.h>
#include <stdlib.h>

#include "slurmdbd/rpc/assoc.h"
#include "slurmdbd/rpc/newer.h"
#include "wire/base/hostlist.h"
#include "wire/proto/dbd_cond.h"
#include "wire/proto/dbd_list.h"
#include "wire/states.h"

enum { EVENT_ALL, EVENT_CLUSTER, EVENT_NODE };
#define EVENT_OPEN 1u

/* Put every row of q into the answer; cluster, when not NULL, is put into its member. */
static enum err rows_answer(struct request *r, struct query *q, const struct wire_desc *d,
			    void *rec, const char **cluster_member, const char *cluster)
{
	while (query_next(q)) {
		wire_init(d, rec);
		query_load(q, d, rec, r->mem);
		if (cluster_member)
			*cluster_member = cluster;
		answer_add(r, d, rec);
	}
	return query_end(q);
}

/* ---- events ------------------------------------------------------------ */

static void event_cond_add(struct query *q, struct request *r, const struct slurmdb_event_cond *c)
{
	if (c->cpus_min) {
		query_int(q,
			  " AND CAST(substr(tres_str, instr(',' || tres_str, ',1=') + 2) AS INT)"
			  " BETWEEN ",
			  c->cpus_min);
		query_int(q, " AND ", c->cpus_max ? c->cpus_max : c->cpus_min);
	}
	if (c->event_type == EVENT_CLUSTER)
		query_add(q, " AND node_name=''");
	if (c->event_type == EVENT_NODE)
		query_add(q, " AND node_name<>''");
	if (c->node_list) {
		struct err_text why;
		char **name;
		uint32_t n;

		if (!hostlist_expand(c->node_list, r->mem, &name, &n, &why))
			query_in_words(q, "node_name", (const char *const *)name, n);
	}
	if (c->cond_flags & EVENT_OPEN) {
		query_int(q, " AND period_end=0 AND period_start>=", c->period_start);
	} else if (c->period_start) {
		query_int(q, " AND period_start<", c->period_end ? c->period_end : r->now);
		query_int(q, " AND (period_end=0 OR period_end>=", c->period_start);
		query_add(q, ")");
	}
	query_any(q, "instr(lower(reason), lower(column1))", LIST_OF(c, reason));
	query_in(q, "reason_uid", LIST_OF(c, reason_uid));
	for (uint32_t i = 0; i < c->state_list_count; i++) {
		uint32_t state = (uint32_t)strtoul(c->state_list[i] ? c->state_list[i] : "", NULL,
						   10);

		query_add(q, i ? " OR " : " AND (");
		if (state & NODE_STATE_BASE)
			query_int(q, "(state & 15)=", state & NODE_STATE_BASE);
		else
			query_int(q, "state & ", state);
	}
	query_add(q, c->state_list_count ? ")" : "");
}

enum err event_get(struct request *r)
{
	const struct slurmdb_event_cond *c = r->body;
	struct newer_name by = { 0 };
	const char **cluster;
	uint32_t n;
	enum err e = E_OK;

	if (r->set->hide & PRIVATE_EVENTS && !who_is_operator(r))
		return E_ACCESS_DENIED;
	n = clusters_asked(r, LIST_OF(c, cluster), &cluster);
	answer_begin(r, DBD_GOT_EVENTS);
	for (uint32_t i = 0; i < n && !e; i++) {
		struct slurmdb_event_rec rec;
		struct query q;

		query_begin(
		    &q, r->db,
		    "SELECT nullif(node_name,'') AS node_name, iif(node_name='',1,2) AS"
		    " event_type, nullif(cluster_nodes,'') AS cluster_nodes, nullif(reason,'')"
		    " AS reason, period_start, period_end, reason_uid, state, tres_str FROM"
		    " event WHERE cl=");
		query_int(&q, "", cluster_number(r, cluster[i]));
		event_cond_add(&q, r, c);
		query_add(&q, " ORDER BY event.node_name, period_start");
		while (query_next(&q)) {
			wire_init(&slurmdb_event_rec_desc, &rec);
			query_load(&q, &slurmdb_event_rec_desc, &rec, r->mem);
			rec.cluster = cluster[i];
			rec.reason_user = newer_name(r, &by, rec.reason_uid);
			answer_add(r, &slurmdb_event_rec_desc, &rec);
		}
		e = query_end(&q);
	}
	answer_end(r, 0);
	return e;
}

/* An instance lives from the event that names it to the next of its node. */
enum err instance_get(struct request *r)
{
	const struct slurmdb_instance_cond *c = r->body;
	const char **cluster;
	uint32_t n;
	enum err e = E_OK;

	if (r->set->hide & PRIVATE_EVENTS && !who_is_operator(r))
		return E_ACCESS_DENIED;
	n = clusters_asked(r, LIST_OF(c, cluster), &cluster);
	answer_begin(r, DBD_GOT_INSTANCES);
	for (uint32_t i = 0; i < n && !e; i++) {
		struct slurmdb_instance_rec rec;
		struct err_text why;
		struct query q;
		char **name;
		uint32_t names;

		/* an instance lives between two times in which its node is powered down */
		query_begin(
		    &q, r->db,
		    "SELECT * FROM (SELECT extra, instance_id, instance_type, node_name, period_end AS time_start,"
		    " lead(period_start, 1, 0) OVER (PARTITION BY node_name ORDER BY period_start) AS time_end"
		    " FROM event WHERE node_name<>'' AND cl=");
		query_int(&q, "", cluster_number(r, cluster[i]));
		query_int(&q, " AND state & ", NODE_STATE_POWERED_DOWN);
		query_add(&q, ") WHERE time_start AND (time_end<>time_start OR coalesce(instance_id, instance_type, extra) NOT NULL)");
		query_in(&q, "extra", LIST_OF(c, extra));
		query_in(&q, "instance_id", LIST_OF(c, instance_id));
		query_in(&q, "instance_type", LIST_OF(c, instance_type));
		if (c->node_list && !hostlist_expand(c->node_list, r->mem, &name, &names, &why))
			query_in_words(&q, "node_name", (const char *const *)name, names);
		if (c->time_start) {
			query_int(&q, " AND time_start<", c->time_end ? c->time_end : r->now);
			query_int(&q, " AND (time_end=0 OR time_end>=", c->time_start);
			query_add(&q, ")");
		}
		query_add(&q, " ORDER BY node_name, time_start");
		e = rows_answer(r, &q, &slurmdb_instance_rec_desc, &rec, &rec.cluster, cluster[i]);
	}
	answer_end(r, 0);
	return e;
}

/* ---- TRES -------------------------------------------------------------- */

/* Types are asked for as "gres" or, with the name, as "gres/gpu". */
static void tres_types_add(struct query *q, struct request *r, const struct slurmdb_tres_cond *c)
{
	for (uint32_t i = 0; i < c->type_list_count; i++) {
		const char *type = c->type_list[i] ? c->type_list[i] : "",
			   *slash = strchr(type, '/');

		query_add(q, i ? " OR " : " AND (");
		query_str(q, "(type=",
			  slash ? arena_strndup(r->mem, type, (size_t)(slash - type)) : type);
		if (slash)
			query_str(q, " AND name=", slash + 1);
		query_add(q, ")");
	}
	query_add(q, c->type_list_count ? ")" : "");
}

enum err tres_get(struct request *r)
{
	const struct slurmdb_tres_cond *c = r->body;
	struct slurmdb_tres_rec rec;
	struct query q;
	enum err e;

	query_begin(&q, r->db, "SELECT id, type, nullif(name,'') AS name FROM (SELECT id, type, name, deleted FROM tres");
	/* a controller of 26.11 does not start without it; earlier releases have no such resource */
	if (wire_version_in(r->version, SINCE(26_11)))
		query_add(&q, " UNION SELECT 9, 'pids', '', 0");
	query_add(&q, ") WHERE id<>1000");
	if (!c->with_deleted)
		query_add(&q, " AND deleted=0");
	query_in(&q, "id", LIST_OF(c, id));
	tres_types_add(&q, r, c);
	query_in(&q, "name", LIST_OF(c, name));
	query_add(&q, " ORDER BY id");
	answer_begin(r, DBD_GOT_TRES);
	e = rows_answer(r, &q, &slurmdb_tres_rec_desc, &rec, NULL, NULL);
	answer_end(r, 0);
	return e;
}

enum err tres_add(struct request *r)
{
	const struct dbd_tres_list *m = r->body;
	enum err e = E_OK;

	for (uint32_t i = 0; i < m->count && !e; i++) {
		struct slurmdb_tres_rec rec = m->list[i];
		struct query q;

		if (!rec.type || !rec.type[0] ||
		    (!rec.name && strstr(",gres,license,fs,bb,ic,", rec.type)))
			continue;
		query_begin(&q, r->db, "INSERT INTO tres (id, type, name) SELECT max(id)+1, ");
		query_str(&q, "", rec.type);
		query_str(&q, ",", rec.name ? rec.name : "");
		query_add(&q, " FROM tres WHERE 1 ON CONFLICT (type, name) DO UPDATE SET deleted=0 "
			      "WHERE deleted=1 RETURNING id");
		rec.id = (uint32_t)query_value(&q, 0);
		if (!rec.id) /* known already */
			continue;
		change_add(r->changes, CHANGE_ADD_TRES, &rec);
		txn_note(r, DBD_ADD_TRES, NULL, arena_printf(r->mem, "id=%u", rec.id),
			 arena_printf(r->mem, "type='%s', name='%s'", rec.type,
				      rec.name ? rec.name : ""));
	}
	return e;
}

/* ---- transactions ------------------------------------------------------ */

/* A transaction names something: by itself, quoted, or as the member of what was made. */
#define TXN_NAMES "txn.name=column1 OR instr(txn.name, '''' || column1 || '''')"
#define TXN_HAS(member) TXN_NAMES " OR instr(txn.info, '" member "=''' || column1 || '''')"

/* Of accounts, users and clusters: those that name them, and changes of their associations. */
static void txn_about_add(struct query *q, const struct slurmdb_txn_cond *c)
{
	query_add(q, " AND ((1");
	query_any(q, TXN_HAS("acct"), LIST_OF(c, acct));
	query_any(q, TXN_HAS("user"), LIST_OF(c, user));
	query_add(q, ")");
	if (c->acct_list_count || c->user_list_count) {
		query_add(q, " OR EXISTS (SELECT 1 FROM assoc a WHERE a.cluster=txn.cluster AND"
			     " (instr(txn.name, 'id_assoc=' || a.id || ' ') OR"
			     " instr(txn.name, 'id_assoc=' || a.id || ')'))");
		query_in(q, "a.acct", LIST_OF(c, acct));
		query_in(q, "a.user", LIST_OF(c, user));
		query_add(q, ")");
	}
	query_add(q, ")");
	query_any(q, "txn.cluster=column1 OR " TXN_NAMES, LIST_OF(c, cluster));
}

/* Users or accounts of the associations that a transaction is about. */
static void txn_whose_add(struct query *q, const char *column, const char *as)
{
	query_int(q, ", CASE WHEN action IN (", DBD_ADD_ASSOCS);
	query_int(q, ",", DBD_MODIFY_ASSOCS);
	query_int(q, ",", DBD_REMOVE_ASSOCS);
	query_add(q, ") THEN (SELECT nullif(group_concat(who), '') FROM (SELECT DISTINCT ");
	query_add(q, column);
	query_add(q, " AS who FROM assoc a WHERE a.cluster=txn.cluster AND instr(replace(txn.name,"
		     " ')', ' ') || ' ', 'id_assoc=' || a.id || ' ') ORDER BY who)) END");
	query_add(q, as);
}

enum err txn_get(struct request *r)
{
	const struct slurmdb_txn_cond *c = r->body;
	struct slurmdb_txn_rec rec;
	struct query q;
	enum err e;

	query_begin(&q, r->db,
		    "SELECT id, timestamp, action, actor AS actor_name, name AS where_query,"
		    " info AS set_info, cluster AS clusters");
	if (c->with_assoc_info) {
		txn_whose_add(&q, "user", " AS users");
		txn_whose_add(&q, "acct", " AS accts");
	}
	query_add(&q, " FROM txn WHERE 1");
	query_in(&q, "action", LIST_OF(c, action));
	query_in(&q, "actor", LIST_OF(c, actor));
	query_in(&q, "id", LIST_OF(c, id));
	query_any(&q, "instr(txn.info, column1)", LIST_OF(c, info));
	query_any(&q, "instr(txn.name, column1)", LIST_OF(c, name));
	txn_about_add(&q, c);
	if (c->time_start)
		query_int(&q, " AND timestamp>=", c->time_start);
	if (c->time_end)
		query_int(&q, " AND timestamp<", c->time_end);
	query_add(&q, " ORDER BY timestamp, id");
	answer_begin(r, DBD_GOT_TXN);
	e = rows_answer(r, &q, &slurmdb_txn_rec_desc, &rec, NULL, NULL);
	answer_end(r, 0);
	return e;
}
