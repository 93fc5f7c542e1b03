/* SPDX-License-Identifier: Apache-2.0
 *
 * What controllers tell of steps. */
#include "slurmdbd/rpc/record.h"

#include <sys/wait.h>

#include "slurmdbd/store/usage.h"
#include "wire/proto/dbd.h"
#include "wire/states.h"

#define STEP_BATCH 0xfffffffbu
#define STEP_EXTERN 0xfffffffcu

/* A job that changed its size has several records, and a step may have begun under any up to the last of the run of inx.
 * A later one is of the job's next run, when a controller tells the end of a step again. */
static void step_of_any_size(struct query *q, int64_t cl, int64_t inx, const struct step_id_members *id)
{
	query_int(q, " WHERE db_index IN (SELECT db_index FROM job WHERE cl=", cl);
	query_int(q, " AND jobid=", id->job_id);
	query_int(q, " AND submit<=coalesce((SELECT min(k.submit) FROM job k, job told WHERE told.db_index=", inx);
	query_int(q, " AND k.cl=told.cl AND k.jobid=told.jobid AND k.submit>=told.submit AND k.state!=", JOB_RESIZING);
	query_int(q, "), submit)) AND step_id=", id->step_id);
	query_int(q, " AND het_comp=", id->step_het_comp);
}

enum err step_start(struct request *r)
{
	static const char text[] =
	    "INSERT INTO step (start, timelimit, stepname, state, tres_alloc_str, nnodes,"
	    " ntasks, nodes, node_inx, task_dist, req_cpufreq_max, req_cpufreq_min,"
	    " req_cpufreq_gov, cwd, std_err, std_in, std_out, submit_line, container, db_index,"
	    " step_id, het_comp) VALUES (:start_time, :time_limit, :name, :state,"
	    " :tres_alloc_str, :node_cnt, :total_tasks, :nodes, :node_inx, :task_dist,"
	    " :req_cpufreq_max, :req_cpufreq_min, :req_cpufreq_gov, :cwd, :std_err, :std_in,"
	    " :std_out, :submit_line, :container, ?, ?, ?) ON CONFLICT DO UPDATE SET"
	    " start=iif(start, start, excluded.start), nnodes=excluded.nnodes, ntasks=excluded.ntasks, end=0,"
	    " timelimit=excluded.timelimit, state=iif(state=2, state, excluded.state),"     /* told again while it is suspended */
	    " nodes=excluded.nodes, node_inx=excluded.node_inx, task_dist=excluded.task_dist,"
	    " tres_alloc_str=excluded.tres_alloc_str"
	    " WHERE end=0 OR start<>excluded.start";    /* a second copy of the start may come after the step's end */
	const struct dbd_step_start *m = r->body;
	int64_t cl = record_cluster(r), inx;
	struct query q;
	enum err e;

	if (!cl)
		return E_FAIL;
	inx = record_job_find(r, cl, m->db_index, m->step_id.job_id, m->job_submit_time);
	if (!inx) {
		struct dbd_job_start s;

		wire_init(&dbd_job_start_desc, &s);
		s.db_index = m->db_index;
		s.job_id = m->step_id.job_id;
		s.assoc_id = m->assoc_id;
		s.submit_time = m->job_submit_time;
		s.start_time = m->start_time;
		s.nodes = m->nodes;
		s.job_state = JOB_RUNNING;
		inx = record_job_missing(r, cl, &s);
	}
	/* A step that has waited (srun --async) may have done so under the record of another size of its job. */
	query_begin(&q, r->db, "DELETE FROM step");
	step_of_any_size(&q, cl, inx, &m->step_id);
	query_int(&q, " AND start=0 AND end=0 AND db_index!=", inx);
	e = query_run(&q);
	if (e)
		return e;
	query_begin(&q, r->db, text);
	query_from(&q, &dbd_step_start_desc, m);
	query_int(&q, NULL, inx);
	query_int(&q, NULL, m->step_id.step_id);
	query_int(&q, NULL, m->step_id.step_het_comp);
	return query_run(&q);
}

static uint32_t step_end_state(const struct dbd_step_complete *m)
{
	uint32_t state = m->state & JOB_STATE_BASE;

	if (state >= JOB_COMPLETE)
		return state;
	if (m->exit_code == SIG_OOM)
		return JOB_OOM;
	if (WIFSIGNALED(m->exit_code))
		return JOB_CANCELLED;
	return m->exit_code ? JOB_FAILED : JOB_COMPLETE;
}

/* The job's highest exit code of a step; out of memory outweighs all. */
static void derived_note(struct request *r, int64_t inx, const struct dbd_step_complete *m)
{
	bool own = m->step_id.step_id == STEP_BATCH || m->step_id.step_id == STEP_EXTERN;
	struct query q;

	if (!m->job_tres_alloc_str && (!m->exit_code || own))
		return;
	query_begin(&q, r->db,
		    "UPDATE job SET tres_alloc_str=coalesce(:job_tres_alloc_str, tres_alloc_str)");
	query_from(&q, &dbd_step_complete_desc, m);
	if (m->exit_code == SIG_OOM)
		query_int(&q, ", derived_ec=", SIG_OOM);
	else if (m->exit_code != NO_VAL)        /* else it has never been launched */
		query_int(&q, ", derived_ec=max(derived_ec, ", m->exit_code), query_add(&q, ")");
	query_int(&q, " WHERE db_index=", inx);
	query_run(&q);
}

enum err step_complete(struct request *r)
{
	const struct dbd_step_complete *m = r->body;
	const struct jobacctinfo *a = &m->jobacct;
	int64_t cl = record_cluster(r), inx;
	uint32_t state = step_end_state(m);
	struct query q;
	enum err e;

	if (!cl)
		return E_FAIL;
	inx = record_job_find(r, cl, m->db_index, m->step_id.job_id, m->job_submit_time);
	if (!inx) /* its start never came, or was purged */
		return E_OK;
	query_begin(&q, r->db, "UPDATE step SET exitcode=:exit_code, end=:end_time");
	query_from(&q, &dbd_step_complete_desc, m);
	query_int(&q, ", state=", state);
	if (m->req_uid == UINT32_MAX ||
	    (state == JOB_COMPLETE && (m->state & JOB_STATE_BASE) < JOB_COMPLETE))
		query_add(&q, ", requid=NULL");
	else
		query_int(&q, ", requid=", m->req_uid);
	if (a->present) {
		struct wire_mem usage = usage_pack(a, r->mem);

		query_int(&q, ", user_cpu_sec=", (int64_t)a->user_cpu_sec);
		query_int(&q, ", user_cpu_usec=", a->user_cpu_usec);
		query_int(&q, ", sys_cpu_sec=", (int64_t)a->sys_cpu_sec);
		query_int(&q, ", sys_cpu_usec=", a->sys_cpu_usec);
		query_int(&q, ", act_cpufreq=", a->act_cpufreq);
		query_int(&q, ", consumed_energy=", (int64_t)a->energy_consumed);
		query_blob(&q, ", usage=", usage.p, usage.len);
		query_int(&q, ", ntasks=", m->total_tasks);
	}
	step_of_any_size(&q, cl, inx, &m->step_id);
	query_int(&q, " AND (end=0 OR db_index=", inx);
	query_add(&q, ")");
	e = query_run(&q);
	if (!e)
		derived_note(r, inx, m);
	return e;
}
