/* SPDX-License-Identifier: Apache-2.0
 *
 * Controllers: registration, what their cluster has, and their nodes' events. */
#include "slurmdbd/rpc/cluster.h"

#include <stdio.h>

#include "slurmdbd/rpc/assoc.h"
#include "slurmdbd/rpc/record.h"
#include "wire/base/hostlist.h"
#include "wire/base/log.h"
#include "wire/proto/assoc.h"
#include "wire/proto/dbd.h"
#include "wire/proto/dbd_rec.h"
#include "wire/proto/misc.h"
#include "wire/states.h"

#define RC_FIRST_REG 10002
#define RC_TRES_CHANGE 10004
#define RC_NODES_CHANGE 10005

/* ---- registration ------------------------------------------------------ */

/* One connection a cluster is its controller's: the one that came last. */
static void session_told(struct session *k, uint16_t port)
{
	pthread_mutex_lock(&k->svc->lock);
	for (struct session *o = k->svc->sessions; o; o = o->next)
		if (o != k && o->told && streq(o->cluster, k->cluster))
			o->told = false;
	k->ctld_port = port;
	k->told = port;
	pthread_mutex_unlock(&k->svc->lock);
}

static bool is_external(struct request *r, int64_t id)
{
	struct query q;

	query_begin(&q, r->db, "SELECT flags FROM cluster");
	query_int(&q, " WHERE id=", id);
	return query_value(&q, 0) & CLUSTER_FLAG_EXTERNAL;
}

enum err ctld_register(struct request *r)
{
	const struct dbd_register_ctld *m = r->body;
	bool external = m->flags != NO_VAL && m->flags & CLUSTER_FLAG_EXTERNAL;
	struct slurm_persist_rc_msg answer;
	struct slurmdb_assoc_rec root;
	struct session *k = r->s;
	struct query q;
	int64_t id;
	enum err e = E_OK;

	if (!k->cluster || !k->cluster[0]) {
		r->comment = "Must have a cluster name to register it";
		return E_BAD_NAME;
	}
	id = cluster_number(r, k->cluster);
	if (id && external && !is_external(r, id)) {
		r->comment = "Can't register to non-external cluster";
		return E_ACCESS_DENIED;
	}
	/* one that was external may bring its accounts here */
	if (!id || (!external && is_external(r, id) && !assoc_row(r, k->cluster, "root", NULL, NULL, &root))) {
		struct slurmdb_cluster_rec rec;

		wire_init(&slurmdb_cluster_rec_desc, &rec);
		rec.name = k->cluster;
		rec.id = (uint16_t)m->cluster_id;
		rec.flags = external ? CLUSTER_FLAG_EXTERNAL : 0;
		e = cluster_make(r, &rec, true);
		id = rec.id;
		if (e)
			return e;
		log_info("cluster %s has registered for the first time", k->cluster);
	}
	/* the one around us comes over the loopback device */
	if (r->set->controller && (!strcmp(k->peer, "127.0.0.1") || !strcmp(k->peer, "::1")))
		(void)snprintf(k->peer, sizeof k->peer, "%s", r->set->controller);
	query_begin(&q, r->db,
		    "UPDATE cluster SET dimensions=:dimensions, flags=:flags,"
		    " control_port=:port, last_port=:port");
	query_from(&q, &dbd_register_ctld_desc, m);
	query_str(&q, ", control_host=", k->peer);
	query_int(&q, ", rpc_version=", wire_version_number(k->version));
	query_int(&q, ", mod_time=", r->now);
	query_int(&q, " WHERE id=", id);
	e = query_run(&q);
	if (e)
		return e;
	session_told(k, m->port);
	wire_init(&slurm_persist_rc_msg_desc, &answer);
	answer.ret_info = r->type;
	if (wire_dbd_tells_cluster_id(r->version))
		answer.rc = (uint32_t)id | RC_CLUSTER_ID;
	answer_body(r, DBD_RC, &answer);
	return E_OK;
}

void rpc_ctld_gone(struct session *k)
{
	struct db *db;
	struct query q;

	if (!service_writer_take(k->svc, k))
		return;
	db = k->svc->write_db;
	if (db_begin(db)) {
		service_writer_give(k->svc, k);
		return;
	}
	query_begin(&q, db, "UPDATE cluster SET control_host='', control_port=0 WHERE name=");
	query_str(&q, "", k->cluster);
	/* not when another controller of the cluster has taken over */
	query_str(&q, " AND control_host=", k->peer);
	query_int(&q, " AND control_port=", k->ctld_port);
	query_run(&q);
	if (db_changes(db) && k->svc->set->track_ctld) {
		query_begin(&q, db,
			    "INSERT OR IGNORE INTO event (cl, node_name, period_start, state,"
			    " reason, tres_str) SELECT e.cl, '', ");
		query_int(&q, "", time(NULL));
		query_int(&q, ", ", NODE_STATE_DOWN);
		query_str(
		    &q,
		    ", 'slurmctld disconnect', e.tres_str FROM event e JOIN cluster c ON"
		    " c.id=e.cl WHERE e.node_name='' AND e.period_end=0 AND e.state=0 AND"
		    " c.name=",
		    k->cluster);
		query_run(&q);
	}
	db_commit(db);
	service_writer_give(k->svc, k);
}

/* ---- what the cluster has ---------------------------------------------- */

static enum err tres_note(struct request *r, int64_t cl, const struct dbd_cluster_tres *m)
{
	struct query q;

	query_begin(
	    &q, r->db,
	    "INSERT INTO event (cl, node_name, period_start, cluster_nodes, tres_str, reason)"
	    " VALUES (?, '', :event_time, :cluster_nodes, :tres_str, 'Cluster Registered TRES')"
	    " ON CONFLICT DO UPDATE SET period_end=0, tres_str=excluded.tres_str,"
	    " cluster_nodes=excluded.cluster_nodes");
	query_from(&q, &dbd_cluster_tres_desc, m);
	query_int(&q, NULL, cl);
	roll_again(r, cl, m->event_time);
	return query_run(&q);
}

enum err ctld_tres(struct request *r)
{
	const struct dbd_cluster_tres *m = r->body;
	int64_t cl = record_cluster(r);
	const char *tres = NULL, *nodes = NULL;
	struct slurm_persist_rc_msg answer;
	struct query q;
	enum err e;

	if (!cl)
		return E_FAIL;
	query_begin(&q, r->db,
		    "SELECT tres_str, cluster_nodes FROM event WHERE period_end=0 AND"
		    " node_name='' AND state=0 AND cl=");
	query_int(&q, "", cl);
	if (query_next(&q)) {
		tres = arena_strdup(r->mem, query_text(&q, 0));
		nodes = arena_strdup(r->mem, query_text(&q, 1));
	}
	query_end(&q);
	if (!m->tres_str)
		return E_OK;
	if (tres && streq(tres, m->tres_str) && streq(nodes, m->cluster_nodes)) {
		query_begin(&q, r->db, "UPDATE event SET period_end=");
		query_int(&q, "", m->event_time);
		query_int(&q, " WHERE period_end=0 AND node_name='' AND state=", NODE_STATE_DOWN);
		query_int(&q, " AND cl=", cl);
		return query_run(&q);
	}
	if (tres) { /* nodes that are gone have no events any more */
		query_begin(&q, r->db, "UPDATE event SET period_end=");
		query_int(&q, "", m->event_time);
		query_int(&q, " WHERE period_end=0 AND cl=", cl);
		query_run(&q);
	}
	e = tres_note(r, cl, m);
	if (e)
		return e;
	/* no error: asks the controller for its nodes and, the first time, its jobs */
	wire_init(&slurm_persist_rc_msg_desc, &answer);
	answer.ret_info = r->type;
	answer.rc = !tres                             ? RC_FIRST_REG
		    : !streq(nodes, m->cluster_nodes) ? RC_NODES_CHANGE
						      : RC_TRES_CHANGE;
	answer_body(r, DBD_RC, &answer);
	return E_OK;
}

/* ---- nodes ------------------------------------------------------------- */

static enum err node_up(struct request *r, int64_t cl, const struct dbd_node_state *m)
{
	struct query q;

	query_begin(&q, r->db,
		    "UPDATE event SET period_end=:event_time WHERE period_end=0 AND"
		    " node_name=:hostlist");
	query_from(&q, &dbd_node_state_desc, m);
	query_int(&q, " AND cl=", cl);
	return query_run(&q);
}

/* A controller tells what the cluster has before the records that have waited, and a change of that ends all events.
 * The event that such a record ends has lasted only until the record's time. */
static enum err node_told_late(struct request *r, int64_t cl, const struct dbd_node_state *m)
{
	struct query q;

	query_begin(&q, r->db,
		    "UPDATE event SET period_end=?3 WHERE cl=?1 AND node_name=?2 AND period_end>?3 AND period_start="
		    "(SELECT max(period_start) FROM event WHERE cl=?1 AND node_name=?2 AND period_start<?3)");
	query_int(&q, NULL, cl);
	query_str(&q, NULL, m->hostlist);
	query_int(&q, NULL, m->event_time);
	return query_run(&q);
}

/* The node's last event ends at the time of the record. */
static enum err node_event_end(struct request *r, int64_t cl, const struct dbd_node_state *m)
{
	enum err e = node_told_late(r, cl, m);

	return e ? e : node_up(r, cl, m);
}

static enum err node_down(struct request *r, int64_t cl, const struct dbd_node_state *m,
			  const char *reason)
{
	bool same = false;
	struct query q;
	enum err e;

	query_begin(&q, r->db, "SELECT state, reason FROM event WHERE period_end=0 AND cl=");
	query_int(&q, "", cl);
	query_str(&q, " AND node_name=", m->hostlist);
	if (query_next(&q))
		same = query_col(&q, 0) == m->state && streq(query_text(&q, 1), reason);
	query_end(&q);
	if (same)
		return E_OK;
	e = node_event_end(r, cl, m);
	if (e)
		return e;
	/* A node has one event for each second: a later event replaces an earlier one of that second. */
	query_begin(
	    &q, r->db,
	    "INSERT INTO event (cl, node_name, period_start, state, tres_str, reason_uid,"
	    " reason, extra, instance_id, instance_type) VALUES (?, :hostlist, :event_time,"
	    " :state, :tres_str, :reason_uid, ?, :extra, :instance_id, :instance_type) ON"
	    " CONFLICT DO UPDATE SET period_end=0, state=excluded.state, tres_str=excluded.tres_str,"
	    " reason_uid=excluded.reason_uid, reason=excluded.reason");
	query_from(&q, &dbd_node_state_desc, m);
	query_int(&q, NULL, cl);
	query_str(&q, NULL, reason);
	return query_run(&q);
}

/* Nothing would end the event of a node that has left the cluster since its record was made. */
static enum err node_left_since(struct request *r, int64_t cl, const struct dbd_node_state *m)
{
	struct dbd_node_state gone = *m;
	struct query q;

	query_begin(&q, r->db, "SELECT period_start, cluster_nodes FROM event WHERE period_end=0 AND node_name='' AND state=0");
	query_int(&q, " AND cl=", cl);
	query_int(&q, " AND period_start>", m->event_time);
	if (query_next(&q) && query_text(&q, 1) && !hostlist_has(query_text(&q, 1), m->hostlist))
		gone.event_time = query_col(&q, 0);
	query_end(&q);
	return gone.event_time > m->event_time ? node_up(r, cl, &gone) : E_OK;
}

/* For a node that was never powered down: an event without length, in a past second that has no other.  An event that is
 * open, such as a drain, goes on.  Returns that second. */
static int64_t power_down_feign(struct request *r, int64_t cl, const struct dbd_node_state *m)
{
	struct query q;

	query_begin(&q, r->db,
		    "WITH RECURSIVE back(t) AS (SELECT ?3-1 UNION ALL SELECT t-1 FROM back WHERE EXISTS"
		    " (SELECT 1 FROM event WHERE cl=?1 AND node_name=?2 AND period_start=t))"
		    " INSERT INTO event (cl, node_name, period_start, period_end, state, tres_str, reason_uid, reason)"
		    " SELECT ?1, ?2, min(t), min(t), ?4, ?5, ?6, 'node-update' FROM back RETURNING period_start");
	query_int(&q, NULL, cl);
	query_str(&q, NULL, m->hostlist);
	query_int(&q, NULL, r->now);
	query_int(&q, NULL, m->state | NODE_STATE_POWERED_DOWN);
	query_str(&q, NULL, m->tres_str);
	query_int(&q, NULL, m->reason_uid);
	return query_value(&q, 0);
}

/* A cloud node's instance: kept with the event of its last power-down. */
static enum err node_update(struct request *r, int64_t cl, const struct dbd_node_state *m)
{
	struct query q;
	int64_t at;

	query_begin(&q, r->db, "SELECT max(period_start) FROM event WHERE cl=");
	query_int(&q, "", cl);
	query_str(&q, " AND node_name=", m->hostlist);
	query_int(&q, " AND state & ", NODE_STATE_POWERED_DOWN);
	at = query_value(&q, 0);
	if (!at)
		at = power_down_feign(r, cl, m);
	query_begin(&q, r->db,
		    "UPDATE event SET extra=:extra, instance_id=:instance_id,"
		    " instance_type=:instance_type WHERE node_name=:hostlist");
	query_from(&q, &dbd_node_state_desc, m);
	query_int(&q, " AND cl=", cl);
	query_int(&q, " AND period_start=", at);
	return query_run(&q);
}

enum err node_state(struct request *r)
{
	const struct dbd_node_state *m = r->body;
	int64_t cl = record_cluster(r);
	enum err e;

	if (!cl)
		return E_FAIL;
	if (m->new_state == DBD_NODE_UPDATE)
		return node_update(r, cl, m);
	roll_again(r, cl, m->event_time);
	if (m->new_state == DBD_NODE_UP || !m->tres_str)
		return node_event_end(r, cl, m);
	if (m->new_state == DBD_NODE_DOWN) {
		e = node_down(r, cl, m, m->reason ? m->reason : "");
		return e ? e : node_left_since(r, cl, m);
	}
	r->comment = "DBD_NODE_STATE message has invalid new_state";
	return E_FAIL;
}

/* ---- a cold start ------------------------------------------------------ */

enum err ctld_flush(struct request *r)
{
	const struct dbd_cluster_tres *m = r->body;
	int64_t cl = record_cluster(r);
	static const char *const steps[] = {
		"UPDATE suspend SET end=?1 WHERE end=0 AND db_index IN (SELECT db_index FROM job j "
		"WHERE " JOB_UNTIL "=4294967296000 AND j.submit<=?1 AND j.cl=?2)",
		"UPDATE step SET end=?1, time_suspended=iif(state=2, ?1-time_suspended,"
		" time_suspended),"
		" state=4 WHERE end=0 AND db_index IN (SELECT db_index FROM job j WHERE " JOB_UNTIL
		"=4294967296000 AND j.submit<=?1 AND j.cl=?2)",
		"UPDATE job AS j SET end=?1, time_suspended=iif(state=2, ?1-time_suspended,"
		" time_suspended),"
		" state=4 WHERE " JOB_UNTIL "=4294967296000 AND j.submit<=?1 AND j.cl=?2",
	};
	enum err e = cl ? E_OK : E_FAIL;

	for (int i = 0; i < 3 && !e; i++) {
		struct query q;

		query_begin(&q, r->db, steps[i]);
		query_int(&q, NULL, m->event_time);
		query_int(&q, NULL, cl);
		e = query_run(&q);
	}
	return e;
}
