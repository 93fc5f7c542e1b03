/* SPDX-License-Identifier: Apache-2.0
 *
 * What controllers tell of jobs.  A record may arrive twice, or its end before its
 * start: each is put where it belongs by the job's number in the database or, from
 * controllers that do not know it yet, by job id and time of submission. */
#include "slurmdbd/rpc/record.h"

#include "slurmdbd/roll/purge.h"
#include "slurmdbd/rpc/rpc.h"
#include "wire/base/log.h"
#include "wire/proto/dbd.h"
#include "wire/proto/dbd_list.h"
#include "wire/states.h"

#define SEND_SCRIPT BIT64(35)
#define SEND_ENV BIT64(6)

int64_t record_cluster(struct request *r)
{
	int64_t cl = cluster_number(r, r->s->cluster);

	if (!cl)
		r->comment = "This cluster hasn't been added to accounting yet";
	return cl;
}

/* Usage is added up again from that time, however long ago: the service may have been away for longer than jobs are kept. */
static void roll_since(struct request *r, int64_t cl, int64_t since)
{
	struct query q;

	if (since <= 0)
		return;
	query_begin(&q, r->db, "UPDATE cluster SET");
	query_int(&q, " rolled_hour=min(rolled_hour,", since);
	query_int(&q, "), rolled_day=min(rolled_day,", since);
	query_int(&q, "), rolled_month=min(rolled_month,", since);
	query_int(&q, ") WHERE id=", cl);
	query_int(&q, " AND rolled_hour>", since);
	query_run(&q);
}

void roll_again(struct request *r, int64_t cl, int64_t since)
{
	int64_t kept = purge_time(time(NULL), r->set->purge_job);

	if (since > 0)          /* earlier hours would be counted without the jobs that were purged */
		roll_since(r, cl, since > kept ? since : kept);
}

static bool start_is_late(struct request *r, int64_t inx, int64_t start)
{
	struct query q;

	if (!start || start >= purge_time(time(NULL), r->set->purge_job))
		return false;
	query_begin(&q, r->db, "SELECT start FROM job");
	query_int(&q, " WHERE db_index=", inx);
	return query_value(&q, 0) != start;
}

int64_t record_job_find(struct request *r, int64_t cl, uint64_t db_index, uint32_t job,
			int64_t submit)
{
	struct query q;
	int64_t found = 0;

	if (db_index && db_index != NO_VAL64) {
		query_begin(&q, r->db, "SELECT db_index FROM job WHERE db_index=");
		query_int(&q, "", (int64_t)db_index);
		query_int(&q, " AND cl=", cl);
		found = query_value(&q, 0);
	}
	if (found)
		return found;
	query_begin(&q, r->db, "SELECT db_index FROM job WHERE cl=");
	query_int(&q, "", cl);
	query_int(&q, " AND jobid=", job);
	query_int(&q, " AND submit=", submit);
	return query_value(&q, 0);
}

static int64_t index_new(struct request *r)
{
	struct query q;

	query_begin(&q, r->db, "UPDATE counter SET next=next+1 WHERE name='job' RETURNING next-1");
	return query_value(&q, 0);
}

/* Is this text new to the database?  Then the controller is asked for it. */
static bool text_note(struct request *r, int64_t cl, int kind, const char *hash)
{
	struct query q;

	if (!hash || !hash[0])
		return false;
	query_begin(&q, r->db, "SELECT content IS NULL FROM text WHERE cl=");
	query_int(&q, "", cl);
	query_int(&q, " AND kind=", kind);
	query_str(&q, " AND hash=", hash);
	if (!query_value(&q, 1)) {
		/* one that is in use does not grow old; once a day is enough */
		query_begin(&q, r->db, "UPDATE text SET last_used=");
		query_int(&q, "", r->now);
		query_int(&q, " WHERE cl=", cl);
		query_int(&q, " AND kind=", kind);
		query_str(&q, " AND hash=", hash);
		query_int(&q, " AND last_used<", r->now - 86400);
		query_run(&q);
		return false;
	}
	query_begin(&q, r->db, "INSERT OR IGNORE INTO text (cl, kind, hash, last_used) VALUES (");
	query_int(&q, "", cl);
	query_int(&q, ",", kind);
	query_str(&q, ",", hash);
	query_int(&q, ",", r->now);
	query_add(&q, ")");
	query_run(&q);
	return true;
}

static const char *exclusive_text(uint8_t v)
{
	static const char *const text[] = { "NO", "NODE", "USER", "MCS", "TOPO" };

	return text[v < 5 ? v : 0];
}

static const char *oversubscribe_text(uint8_t v)
{
	return v == 1 ? "YES" : v == 2 ? "OK" : "NO";
}

/* A job that waits beyond the end of its reservation is told without one, and keeps it here. */
static uint32_t reservation_of(struct request *r, int64_t inx, const struct dbd_job_start *m)
{
	struct query q;

	if (m->resv_id || m->alloc_nodes || m->priority)        /* that end has held it */
		return m->resv_id;
	query_begin(&q, r->db, "SELECT resvid FROM job j WHERE db_index=");
	query_int(&q, "", inx);
	query_int(&q, " AND (SELECT time_end FROM resv v WHERE v.cl=j.cl AND v.id=j.resvid AND v.name=j.resv_req"
		      " ORDER BY time_start DESC LIMIT 1)<=", r->now);
	return (uint32_t)query_value(&q, 0);
}

/* A row of a job, made or brought up to date. */
static enum err job_store(struct request *r, int64_t cl, int64_t inx, const struct dbd_job_start *m,
			  const char *wckey, int64_t wckey_id)
{
	static const char text[] =
	    "INSERT INTO job (jobid, sluid, array_job_id, array_max_tasks, het_job_id, associd,"
	    " account, uid, gid, partition, state_reason_prev, timelimit, priority, qosid,"
	    " qos_req, restart_cnt, resvid, resv_req, alloc_nodes, node_inx, req_cpus, req_mem,"
	    " tres_alloc_str, tres_req_str, gres_used, constraints, container, licenses,"
	    " mcs_label, segment_size, std_err, std_in, std_out, submit_line, work_dir,"
	    " env_hash, script_hash, db_index, cl, submit, eligible, start, state, flags,"
	    " array_task_id, het_job_offset, array_task_str, array_task_pending, jobname, nodes,"
	    " wckey, wckeyid, exclusive, oversubscribe) VALUES (:job_id, :sluid, :array_job_id,"
	    " :array_max_tasks, :het_job_id, :assoc_id, :account, :uid, :gid, :partition,"
	    " :state_reason_prev, :timelimit, :priority, :qos_id, :qos_req, :restart_cnt,"
	    " :resv_id, :resv_req, :alloc_nodes, :node_inx, :req_cpus, :req_mem,"
	    " :tres_alloc_str, :tres_req_str, :gres_used, :constraints, :container, :licenses,"
	    " :mcs_label, :segment_size, :std_err, :std_in, :std_out, :submit_line, :work_dir,"
	    " :env_hash, :script_hash,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?) ON CONFLICT (db_index)"
	    " DO UPDATE SET associd=excluded.associd, uid=excluded.uid, gid=excluded.gid,"
	    " nodes=excluded.nodes, resvid=excluded.resvid, timelimit=excluded.timelimit,"
	    " eligible=excluded.eligible, start=excluded.start, jobname=excluded.jobname,"
	    " qosid=excluded.qosid, state=max(state, excluded.state),"
	    " priority=iif(excluded.start AND NOT excluded.priority, priority, excluded.priority),"     /* held while it runs */
	    " alloc_nodes=excluded.alloc_nodes,"
	    " req_mem=excluded.req_mem, req_cpus=excluded.req_cpus,"
	    " array_job_id=excluded.array_job_id, array_task_id=excluded.array_task_id,"
	    " het_job_id=excluded.het_job_id, het_job_offset=excluded.het_job_offset,"
	    " flags=excluded.flags,"
	    " state_reason_prev=coalesce(nullif(excluded.state_reason_prev,0), state_reason_prev),"     /* a restart forgets it */
	    " sluid=coalesce(nullif(excluded.sluid,0), sluid), restart_cnt=max(restart_cnt,"
	    " excluded.restart_cnt), array_task_str=excluded.array_task_str,"
	    " array_task_pending=excluded.array_task_pending,"
	    " array_max_tasks=excluded.array_max_tasks, exclusive=excluded.exclusive,"
	    " oversubscribe=excluded.oversubscribe, account=coalesce(excluded.account, account),"
	    " partition=coalesce(excluded.partition, partition),"
	    " node_inx=coalesce(excluded.node_inx, node_inx), qos_req=coalesce(excluded.qos_req,"
	    " qos_req), tres_alloc_str=coalesce(excluded.tres_alloc_str, tres_alloc_str),"
	    " tres_req_str=coalesce(excluded.tres_req_str, tres_req_str),"
	    " gres_used=coalesce(excluded.gres_used, gres_used),"
	    " work_dir=coalesce(excluded.work_dir, work_dir),"
	    " constraints=coalesce(excluded.constraints, constraints),"
	    " container=coalesce(excluded.container, container),"
	    " licenses=coalesce(excluded.licenses, licenses),"
	    " mcs_label=coalesce(excluded.mcs_label, mcs_label),"
	    " resv_req=coalesce(excluded.resv_req, resv_req),"
	    " segment_size=max(excluded.segment_size, segment_size),"
	    " std_err=coalesce(excluded.std_err, std_err), std_in=coalesce(excluded.std_in,"
	    " std_in), std_out=coalesce(excluded.std_out, std_out),"
	    " submit_line=coalesce(excluded.submit_line, submit_line),"
	    " env_hash=coalesce(excluded.env_hash, env_hash),"
	    " script_hash=coalesce(excluded.script_hash, script_hash),"
	    " wckey=iif(excluded.wckey='', wckey, excluded.wckey), wckeyid=iif(excluded.wckeyid,"
	    " excluded.wckeyid, wckeyid)";
	bool resized = m->job_state & JOB_RESIZING;
	int64_t submit = resized ? m->eligible_time : m->submit_time;
	int64_t start = resized ? m->eligible_time : m->start_time;
	struct dbd_job_start row = *m;
	struct query q;

	row.resv_id = reservation_of(r, inx, m);
	query_begin(&q, r->db, text);
	query_from(&q, &dbd_job_start_desc, &row);
	query_int(&q, NULL, inx);
	query_int(&q, NULL, cl);
	query_int(&q, NULL, submit);
	query_int(&q, NULL, m->eligible_time);
	query_int(&q, NULL, start);
	query_int(&q, NULL, m->job_state & JOB_STATE_BASE);
	query_int(&q, NULL, m->db_flags | JOB_START_RECEIVED);
	query_int(&q, NULL, m->array_job_id ? m->array_task_id : NO_VAL);
	query_int(&q, NULL, m->het_job_id ? m->het_job_offset : NO_VAL);
	query_str(&q, NULL, m->array_task_str);
	query_int(&q, NULL, m->array_task_str ? m->array_task_pending : 0);
	query_str(&q, NULL, m->name && m->name[0] ? m->name : "allocation");
	query_str(&q, NULL, m->nodes && m->nodes[0] ? m->nodes : "None assigned");
	query_str(&q, NULL, wckey ? wckey : "");
	query_int(&q, NULL, wckey_id);
	query_str(&q, NULL, exclusive_text(m->exclusive));
	query_str(&q, NULL, oversubscribe_text(m->oversubscribe));
	return query_run(&q);
}

/* All that a start may change of a job's share in the usage, as one text.  NULL: the job is not known. */
static const char *job_as_counted(struct request *r, int64_t inx)
{
	struct query q;

	query_begin(&q, r->db, "SELECT printf('%d %d %d %d %d %d %d %d %s', eligible, start, associd, qosid, wckeyid,"
			       " array_task_pending, resvid, req_cpus, tres_alloc_str) FROM job");
	query_int(&q, " WHERE db_index=", inx);
	return query_string(&q, r->mem);
}

static void job_start_one(struct request *r, const struct dbd_job_start *m, struct dbd_id_rc *out)
{
	bool resized = m->job_state & JOB_RESIZING;
	int64_t submit = resized ? m->eligible_time : m->submit_time;
	int64_t cl = record_cluster(r), inx, id = 0;
	const char *wckey = m->wckey, *counted;

	wire_init(&dbd_id_rc_desc, out);
	out->job_id = m->job_id;
	if (!cl || !submit) {
		out->return_code = (uint32_t)E_FAIL;
		return;
	}
	inx = record_job_find(r, cl, m->db_index, m->job_id, submit);
	if (!inx)
		inx = m->db_index && m->db_index != NO_VAL64 ? (int64_t)m->db_index : index_new(r);
	/* The texts of a known job are asked for, too: the answer that asked first may have been lost. */
	if (text_note(r, cl, TEXT_ENV, m->env_hash))
		out->flags |= SEND_ENV;
	if (text_note(r, cl, TEXT_SCRIPT, m->script_hash))
		out->flags |= SEND_SCRIPT;
	if (r->set->track_wckey && m->assoc_id)
		id = wckey_of_job(r, r->s->cluster, m->assoc_id, &wckey);
	if (start_is_late(r, inx, m->start_time))
		roll_since(r, cl, m->start_time);
	counted = job_as_counted(r, inx);
	out->return_code = (uint32_t)job_store(r, cl, inx, m, wckey, id);
	/* Hours that are counted anew lose the events and reservations that were purged since. */
	if (!counted || !streq(counted, job_as_counted(r, inx)))
		roll_again(r, cl, m->start_time ? m->start_time : m->eligible_time ? m->eligible_time : submit);
	out->db_index = (uint64_t)inx;
}

enum err job_starts_one(struct request *r)
{
	struct dbd_id_rc m;

	job_start_one(r, r->body, &m);
	answer_body(r, DBD_ID_RC, &m);
	return E_OK;
}

enum err job_starts(struct request *r)
{
	const struct dbd_job_start_list *in = r->body;

	answer_begin(r, DBD_GOT_MULT_JOB_START);
	for (uint32_t i = 0; i < in->count; i++) {
		struct dbd_id_rc m;

		job_start_one(r, &in->list[i], &m);
		answer_add(r, &dbd_id_rc_desc, &m);
	}
	answer_end(r, 0);
	return E_OK;
}

enum err job_heavy(struct request *r)
{
	const struct dbd_job_heavy *m = r->body;
	int64_t cl = record_cluster(r);
	const char *hash[] = { m->env_hash, m->script_hash }, *text[] = { m->env, m->script };
	enum err e = cl ? E_OK : E_FAIL;

	for (int kind = 0; kind < 2 && !e; kind++) {
		struct query q;

		if (!hash[kind] || !text[kind])
			continue;
		query_begin(&q, r->db, "UPDATE text SET content=");
		query_str(&q, "", text[kind]);
		query_int(&q, " WHERE cl=", cl);
		query_int(&q, " AND kind=", kind);
		query_str(&q, " AND hash=", hash[kind]);
		e = query_run(&q);
	}
	return e;
}

int64_t record_job_missing(struct request *r, int64_t cl, const struct dbd_job_start *m)
{
	int64_t inx = m->db_index && m->db_index != NO_VAL64 ? (int64_t)m->db_index : index_new(r);

	return job_store(r, cl, inx, m, NULL, 0) ? 0 : inx;
}

static uint32_t end_state(uint32_t state)
{
	if (state & JOB_RESIZING)
		return JOB_RESIZING;
	if (state & JOB_REQUEUE)
		return JOB_REQUEUE;
	return state & JOB_REVOKED ? JOB_REVOKED : state & JOB_STATE_BASE;
}

enum err job_complete(struct request *r)
{
	const struct dbd_job_complete *m = r->body;
	int64_t cl = record_cluster(r), inx, end = m->end_time;
	struct query q;

	if (!cl)
		return E_FAIL;
	if (!end) {
		if (!m->start_time) /* an error would make the controller try for ever */
			return E_OK;
		end = m->start_time;
	}
	inx = record_job_find(r, cl, m->db_index, m->job_id, m->submit_time);
	if (!inx) {
		struct dbd_job_start s;

		wire_init(&dbd_job_start_desc, &s);
		s.db_index = m->db_index;
		s.job_id = m->job_id;
		s.assoc_id = m->assoc_id;
		s.submit_time = m->submit_time;
		s.start_time = m->start_time;
		s.nodes = m->nodes;
		s.tres_alloc_str = m->tres_alloc_str;
		inx = record_job_missing(r, cl, &s);
	}
	roll_since(r, cl, end);
	query_begin(
	    &q, r->db,
	    "UPDATE job SET tres_alloc_str=coalesce(:tres_alloc_str, tres_alloc_str),"
	    " derived_es=coalesce(:comment, derived_es), admin_comment=coalesce(:admin_comment,"
	    " admin_comment), system_comment=coalesce(:system_comment, system_comment),"
	    " extra=coalesce(:extra, extra), failed_node=coalesce(:failed_node, failed_node)");
	query_from(&q, &dbd_job_complete_desc, m);
	query_int(&q, ", end=", end);
	query_int(&q, ", state=", end_state(m->job_state));
	/* 1 is no signal: stock sets it for jobs that could not start */
	query_int(&q, ", exitcode=", m->exit_code == 1 ? 256 : m->exit_code);
	if (m->derived_ec == SIG_OOM)
		query_int(&q, ", derived_ec=", SIG_OOM);
	else if (m->derived_ec != NO_VAL)
		query_int(&q, ", derived_ec=max(derived_ec, ", m->derived_ec), query_add(&q, ")");
	if (m->req_uid == UINT32_MAX)
		query_add(&q, ", requid=NULL");
	else
		query_int(&q, ", requid=", m->req_uid);
	query_int(&q, " WHERE db_index=", inx);
	return query_run(&q);
}

enum err job_pauses(struct request *r)
{
	const struct dbd_job_suspend *m = r->body;
	int64_t cl = record_cluster(r), inx;
	bool stops = (m->job_state & JOB_STATE_BASE) == JOB_SUSPENDED;
	struct query q;

	if (!cl)
		return E_FAIL;
	inx = record_job_find(r, cl, m->db_index, m->job_id, m->submit_time);
	if (!inx)
		return E_FAIL;
	/* a record comes again when its answer was lost */
	query_begin(&q, r->db, stops ? "SELECT count(*) FROM suspend WHERE db_index=?1 AND start=?2 AND end<>?2" :
		    "SELECT max(end=?2) AND NOT max(end=0 AND start<=?2) FROM suspend WHERE db_index=?1");
	query_int(&q, NULL, inx);
	query_int(&q, NULL, m->suspend_time);
	if (query_value(&q, 0))
		return E_OK;
	roll_again(r, cl, m->suspend_time);
	/* while it is suspended the column holds since when, else for how long */
	query_begin(&q, r->db, "UPDATE job SET time_suspended=");
	query_int(&q, "", m->suspend_time);
	query_int(&q, "-time_suspended, state=", m->job_state & JOB_STATE_BASE);
	query_int(&q, " WHERE db_index=", inx);
	query_run(&q);
	query_begin(&q, r->db, "UPDATE step SET time_suspended=");
	query_int(&q, "", m->suspend_time);
	query_int(&q, "-time_suspended, state=", m->job_state & JOB_STATE_BASE);
	query_int(&q, " WHERE end=0 AND db_index IN (SELECT db_index FROM job WHERE cl=", cl);
	query_int(&q, " AND jobid=", m->job_id);
	/* steps that began before the job became smaller stay in the record of that size, and pause with it all the same */
	query_int(&q, " AND state=", JOB_RESIZING);
	query_int(&q, " UNION SELECT ", inx);
	/* the formula toggles, so a step of an earlier record that already has the new state is left alone */
	query_int(&q, ") AND (db_index=", inx);
	query_int(&q, stops ? " OR state<>" : " OR state=", JOB_SUSPENDED);
	query_add(&q, ")");
	query_run(&q);
	if (stops) {
		query_begin(&q, r->db,
			    "INSERT OR REPLACE INTO suspend (db_index, associd, start) VALUES (");
		query_int(&q, "", inx);
		query_int(&q, ",", m->assoc_id);
		query_int(&q, ",", m->suspend_time);
		query_add(&q, ")");
	} else {
		query_begin(&q, r->db, "UPDATE suspend SET end=");
		query_int(&q, "", m->suspend_time);
		query_int(&q, " WHERE end=0 AND db_index=", inx);
	}
	return query_run(&q);
}
