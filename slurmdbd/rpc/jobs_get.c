/* SPDX-License-Identifier: Apache-2.0
 *
 * sacct: jobs with their steps.  What is shown, cut to the span that was asked for and
 * in which order follows stock's service, since clients rely on it. */
#include "slurmdbd/rpc/jobs_cond.h"

#include <stdlib.h>

#include "slurmdbd/rpc/assoc.h"
#include "slurmdbd/rpc/jobs.h"
#include "slurmdbd/rpc/newer.h"
#include "slurmdbd/store/usage.h"
#include "wire/base/hostlist.h"
#include "wire/proto/dbd_cond.h"
#include "wire/states.h"

#define JOB_START_RECEIVED 0x10u

/* One pass over a cluster's jobs. */
struct pass {
	struct request *r;
	struct slurmdb_job_cond *c;
	const char *cluster;
	struct arena mem; /* of one job */
	bool with_steps;
	char **nodes; /* asked for (sacct -N), expanded and sorted; NULL: any */
	uint32_t node_count;
	int64_t last_job, together; /* the id before; of one array or het job */
	struct assoc_places places;
	struct newer_name killer;
};

/* ---- steps ------------------------------------------------------------- */

/* While it is suspended the column has a moment, not a length; older controllers of ours left that when it ended so. */
static int64_t pause_length(int64_t column, int64_t start, int64_t end)
{
	return start && column >= start && column <= end ? end - column : column;
}

static void step_times(const struct pass *p, const struct slurmdb_job_rec *job, bool job_over,
		       struct slurmdb_step_rec *s, int64_t suspended)
{
	const struct slurmdb_job_cond *c = p->c;
	int64_t spent;

	if (s->state != JOB_SUSPENDED)
		suspended = pause_length(suspended, s->start, s->end);
	if (!s->end && job_over && job->state != JOB_RESIZING) {
		s->end = job->end;
		s->state = (uint16_t)job->state;
	}
	if (!(c->flags & JOBCOND_NO_TRUNC) && c->usage_start) {
		if (s->start && s->start < c->usage_start)
			s->start = c->usage_start;
		if (!s->start && s->end)
			s->start = s->end;
		if (!s->end || s->end > c->usage_end)
			s->end = c->usage_end;
		if (s->start && s->end && s->start > s->end)
			s->start = s->end = 0;
	}
	if (s->state == JOB_SUSPENDED)
		suspended = p->r->now - suspended;
	s->suspended = (uint32_t)suspended;
	spent = !s->start ? 0 : (s->end ? s->end : p->r->now) - s->start;
	spent -= suspended;
	s->elapsed = spent > 0 ? (uint32_t)spent : 0;
}

static void step_load(struct pass *p, struct query *q, const struct slurmdb_job_rec *job,
		      bool job_over, struct slurmdb_step_rec *s)
{
	wire_init(&slurmdb_step_rec_desc, s);
	s->requid = INFINITE;
	query_load(q, &slurmdb_step_rec_desc, s, &p->mem);
	s->kill_user = newer_name(p->r, &p->killer, s->requid);
	s->step_id.job_id = job->jobid;
	s->step_id.step_id = (uint32_t)query_col(q, 0);
	s->step_id.step_het_comp = (uint32_t)query_col(q, 1);
	s->stats.act_cpufreq = (double)query_col(q, 3);
	s->stats.consumed_energy = (uint64_t)query_col(q, 4);
	usage_unpack(query_mem(q, 5), s->ntasks, &s->stats, &p->mem);
	s->tot_cpu_sec = s->user_cpu_sec + s->sys_cpu_sec;
	s->tot_cpu_usec = s->user_cpu_usec + s->sys_cpu_usec;
	step_times(p, job, job_over, s, query_col(q, 2));
}

/* Which steps of this job were asked for by number?  A bare job id asks for all. */
static void steps_asked(struct query *q, const struct slurmdb_job_cond *c,
			struct slurmdb_job_rec *job)
{
	bool any = false;

	for (uint32_t i = 0; i < c->step_list_count; i++) {
		const struct slurm_selected_step *s = &c->step_list[i];
		uint32_t id = s->step_id.job_id;

		if ((!s->step_id.sluid || s->step_id.sluid != job->db_index) &&
		    (!s->step_id.sluid || !(c->flags & JOBCOND_DUP) ||
		     s->step_id.sluid != job->sluid) &&
		    id != job->jobid && id != job->het_job_id && id != job->array_job_id)
			continue;
		if (s->array_task_id != NO_VAL && s->array_task_id != job->array_task_id)
			continue;
		if (s->het_job_offset != NO_VAL && s->het_job_offset != job->het_job_offset)
			continue;
		if (s->step_id.step_id == NO_VAL) {
			job->show_full = 1;
			break;
		}
		query_int(q, any ? "," : " AND step_id IN (", s->step_id.step_id);
		any = true;
		job->show_full = 0;
	}
	query_add(q, any ? ")" : "");
}

static int name_cmp(const void *a, const void *b)
{
	return strcmp(*(char *const *)a, *(char *const *)b);
}

static bool nodes_meet(const struct pass *p, const char *nodes, struct arena *mem)
{
	struct err_text why;
	char **name;
	uint32_t n;

	if (!p->nodes)
		return true;
	if (!nodes || hostlist_expand(nodes, mem, &name, &n, &why))
		return false;
	for (uint32_t i = 0; i < n; i++)
		if (bsearch(&name[i], p->nodes, p->node_count, sizeof *p->nodes, name_cmp))
			return true;
	return false;
}

static void steps_load(struct pass *p, struct slurmdb_job_rec *job, bool job_over)
{
	const struct slurmdb_job_cond *c = p->c;
	struct slurmdb_step_rec *list = NULL;
	uint32_t n = 0, cap = 0;
	struct query q;

	query_begin(
	    &q, p->r->db,
	    "SELECT step_id, het_comp, time_suspended, act_cpufreq, consumed_energy, usage,"
	    " start, end, timelimit, stepname, state, exitcode, requid, nnodes, ntasks, nodes,"
	    " task_dist, req_cpufreq_min, req_cpufreq_max, req_cpufreq_gov, user_cpu_sec,"
	    " user_cpu_usec, sys_cpu_sec, sys_cpu_usec, tres_alloc_str, container, cwd, std_err,"
	    " std_in, std_out, submit_line FROM step");
	query_int(&q, " WHERE db_index=", (int64_t)job->db_index);
	if (c->usage_end)
		query_int(&q, " AND start<=", c->usage_end);
	query_int(&q, " AND (end=0 OR end>=", c->usage_start);
	query_add(&q, ")");
	steps_asked(&q, c, job);
	/* as clients have always seen them: batch and extern first, as negative numbers */
	query_add(&q, " ORDER BY iif(step_id>2147483647, step_id-4294967296, step_id), het_comp");
	while (query_next(&q)) {
		if (n == cap) {
			struct slurmdb_step_rec *more;

			cap = cap ? cap * 2 : 4;
			more = arena_alloc(&p->mem, cap * sizeof *more);
			if (n)
				memcpy(more, list, n * sizeof *more);
			list = more;
		}
		step_load(p, &q, job, job_over, &list[n]);
		if (nodes_meet(p, list[n].nodes, &p->mem))
			n++;
	}
	query_end(&q);
	job->steps = list;
	job->steps_count = n;
}

/* ---- jobs -------------------------------------------------------------- */

/* Time in the span during which the job was stopped. */
static int64_t suspended_in(struct pass *p, const struct slurmdb_job_rec *job)
{
	struct query q;

	query_begin(&q, p->r->db, "SELECT sum(max(0, min(iif(end=0, 4294967296, end),");
	query_int(&q, "", job->end);
	query_int(&q, ")-max(start,", job->start);
	query_int(&q, "))) FROM suspend WHERE db_index=", (int64_t)job->db_index);
	return query_value(&q, 0);
}

static void job_times(struct pass *p, struct slurmdb_job_rec *job, int64_t suspended)
{
	struct slurmdb_job_cond *c = p->c;
	int64_t now = p->r->now, spent;

	if (job->end && job->start > job->end)
		job->start = job->end;
	if (!(c->flags & JOBCOND_NO_TRUNC)) {
		if (!c->usage_end || c->usage_end > now)
			c->usage_end = now;
		if (job->start && job->start < c->usage_start)
			job->start = c->usage_start;
		if (!job->end || job->end > c->usage_end)
			job->end = c->usage_end;
		if (!job->start)
			job->start = job->end;
		spent = job->end - job->start;
		suspended = suspended ? suspended_in(p, job) : 0;
	} else {
		if (job->state == JOB_SUSPENDED)
			suspended = now - suspended;
		else
			suspended = pause_length(suspended, job->start, job->end);
		spent = !job->start ? 0 : (job->end ? job->end : now) - job->start;
	}
	job->suspended = (uint32_t)suspended;
	spent -= suspended;
	job->elapsed = spent > 0 ? (uint32_t)spent : 0;
	/* never started: cancelled before it ran */
	if (!job->start && job->end && job->flags & JOB_START_RECEIVED)
		job->start = NO_VAL;
}

/* Records of one job id follow each other, latest first. */
static bool job_wanted(struct pass *p, const struct slurmdb_job_rec *job)
{
	int64_t het = job->het_job_id, array = job->array_job_id;

	if (p->c->flags & JOBCOND_DUP)
		return true;
	if (job->jobid == p->last_job && job->state != JOB_RESIZING)
		return false;
	if (p->c->step_list_count) {
		if (p->last_job != het && p->last_job != array)
			p->together = array + het;
		else if (p->together != array + het)
			return false;
	}
	return true;
}

/* Which jobs, in the order of their ids, latest first.  Records of an id before its latest,
 * which are asked for or of before it changed its size, come first of all, backwards.  Only
 * numbers are sorted, not whole jobs. */
static void jobs_find(struct query *q, struct pass *p, int64_t cl, bool own)
{
	const struct slurmdb_job_cond *c = p->c;
	bool all = c->flags & JOBCOND_DUP;

	query_add(q, " FROM (SELECT j.db_index");
	if (all)
		query_add(q, ", row_number() OVER (PARTITION BY j.jobid ORDER BY j.submit DESC)>1");
	else
		query_int(q, ", j.state=", JOB_RESIZING);
	query_add(q, " AS again");
	query_add(q, " FROM job j");
	if (own)
		query_str(q, " LEFT JOIN assoc a ON a.id=j.associd AND a.cluster=", p->cluster);
	query_int(q, c->step_list_count ? " WHERE +j.cl=" : " WHERE j.cl=", cl);
	jobs_cond_add(q, p->r, c, cl, own);
	/* the limit keeps this query apart from the other, which has all columns */
	query_add(q, " ORDER BY again DESC, iif(again, -j.jobid, j.jobid), iif(again, j.submit,"
		     " -j.submit) LIMIT -1) k CROSS JOIN job j ON j.db_index=k.db_index");
}

static void jobs_query(struct query *q, struct pass *p, int64_t cl, bool own)
{
	const struct slurmdb_job_cond *c = p->c;

	query_begin(
	    q, p->r->db,
	    "SELECT j.time_suspended, j.*, ifnull(nullif(a.acct,''), j.account) AS account,"
	    " a.user AS user, a.lineage AS lineage, CASE WHEN j.resvid>0 THEN ifnull((SELECT"
	    " name FROM resv v WHERE v.cl=j.cl AND v.id=j.resvid AND v.time_start<=max(j.start,"
	    " j.submit) ORDER BY v.time_start DESC LIMIT 1), (SELECT name FROM resv v WHERE"
	    " v.cl=j.cl AND v.id=j.resvid ORDER BY v.time_start LIMIT 1)) END AS resv_name");
	if (c->flags & JOBCOND_SCRIPT)
		query_add(q, ", (SELECT content FROM text t WHERE t.cl=j.cl AND t.kind=1 AND "
			     "t.hash=j.script_hash) AS script");
	else if (c->flags & JOBCOND_ENV)
		query_add(q, ", (SELECT content FROM text t WHERE t.cl=j.cl AND t.kind=0 AND "
			     "t.hash=j.env_hash) AS env");
	jobs_find(q, p, cl, own);
	query_str(q, " LEFT JOIN assoc a ON a.id=j.associd AND a.cluster=", p->cluster);
}

static enum err pass_run(struct pass *p, bool own)
{
	int64_t cl = cluster_number(p->r, p->cluster);
	bool go_on = true;
	struct query q;

	jobs_query(&q, p, cl, own);
	while (go_on && query_next(&q)) {
		struct slurmdb_job_rec job;
		bool over;

		arena_reset(&p->mem);
		wire_init(&slurmdb_job_rec_desc, &job);
		job.requid = INFINITE;
		job.show_full = 1;
		job.mcs_label = job.wckey = "";
		query_load(&q, &slurmdb_job_rec_desc, &job, NULL);
		if (job.requid == NO_VAL)       /* nobody, as older controllers of ours have told it */
			job.requid = INFINITE;
		if (!job_wanted(p, &job) || !nodes_meet(p, job.nodes, &p->mem)) {
			p->last_job = job.jobid;
			continue;
		}
		if (job.state != JOB_RESIZING) /* the latest is still to come */
			p->last_job = job.jobid;
		job.cluster = p->cluster;
		job.kill_user = newer_name(p->r, &p->killer, job.requid);
		if (wire_dbd_has_places(p->r->version))
			job.lft = assoc_place(p->r, &p->places, p->cluster, job.lineage);
		over = job.end;
		job_times(p, &job, query_col(&q, 0));
		if (p->with_steps)
			steps_load(p, &job, over);
		go_on = answer_add(p->r, &slurmdb_job_rec_desc, &job);
	}
	arena_fini(&p->mem);
	arena_fini(&p->places.mem);
	return query_end(&q);
}

static bool sees_own_jobs_alone(struct request *r)
{
	return r->set->hide & PRIVATE_JOBS && !who_is_operator(r);
}

enum err jobs_each(struct request *r, struct slurmdb_job_cond *c,
		   enum err (*each)(struct request *r, const struct slurmdb_job_rec *job,
				    void *arg),
		   void *arg)
{
	const char **cluster;
	uint32_t n = clusters_asked(r, LIST_OF(c, cluster), &cluster);
	enum err e = E_OK;

	for (uint32_t i = 0; i < n && !e; i++) {
		struct pass p = { .r = r, .c = c, .cluster = cluster[i], .last_job = -1 };
		struct slurmdb_job_rec *job = NULL;
		uint32_t jobs = 0, cap = 0;
		struct query q;

		jobs_query(&q, &p, cluster_number(r, cluster[i]), sees_own_jobs_alone(r));
		while (query_next(&q)) {
			if (jobs == cap) {
				cap = cap ? cap * 2 : 8;
				job = mem_realloc(job, cap * sizeof *job);
			}
			wire_init(&slurmdb_job_rec_desc, &job[jobs]);
			query_load(&q, &slurmdb_job_rec_desc, &job[jobs], r->mem);
			job[jobs].cluster = cluster[i];
			if (!job_wanted(&p, &job[jobs]))
				continue;
			if (job[jobs].state != JOB_RESIZING)    /* the latest is still to come */
				p.last_job = job[jobs].jobid;
			jobs++;
		}
		e = query_end(&q);
		/* the database is changed only after it was read */
		for (uint32_t k = 0; k < jobs && !e; k++)
			e = each(r, &job[k], arg);
		free(job);
	}
	return e;
}

/* ---- the request ------------------------------------------------------- */

static enum err jobs_refuse(struct request *r, const struct slurmdb_job_cond *c)
{
	int64_t end = c->usage_end ? c->usage_end : r->now;

	if (c->flags & JOBCOND_RUNAWAY && !who_is_operator(r)) {
		r->comment = "You must have an AdminLevel>=Operator to fix runaway jobs";
		return E_ACCESS_DENIED;
	}
	if (r->set->max_time_range != INFINITE && !c->step_list && !who_is_operator(r) &&
	    end - c->usage_start > r->set->max_time_range)
		return E_DB_QUERY_TOO_WIDE;
	return E_OK;
}

enum err jobs_get(struct request *r)
{
	struct slurmdb_job_cond c = *(const struct slurmdb_job_cond *)r->body;
	bool heavy = c.flags & (JOBCOND_SCRIPT | JOBCOND_ENV), own, pending;
	enum err e = jobs_refuse(r, &c);
	const char **cluster;
	char **nodes = NULL;
	uint32_t n, node_count = 0;
	struct err_text why;

	if (e)
		return e;
	own = (heavy && !who_is_operator(r)) || sees_own_jobs_alone(r);
	pending = c.state_list_count == 1 && !strcmp(c.state_list[0] ? c.state_list[0] : "", "0");
	jobs_cond_times(&c, r->now);
	if (c.used_nodes && hostlist_expand(c.used_nodes, r->mem, &nodes, &node_count, &why))
		return E_INVALID_NODE_NAME;
	if (node_count)
		qsort(nodes, node_count, sizeof *nodes, name_cmp);
	answer_begin(r, DBD_GOT_JOBS);
	n = heavy && !c.step_list_count ? 0 : clusters_asked(r, LIST_OF(&c, cluster), &cluster);
	for (uint32_t i = 0; i < n && !e; i++) {
		struct pass p = { .r = r,
				  .c = &c,
				  .cluster = cluster[i],
				  .last_job = -1,
				  .with_steps = !pending &&
						!(c.flags & (JOBCOND_NO_STEP | JOBCOND_RUNAWAY)),
				  .nodes = nodes,
				  .node_count = node_count };

		e = pass_run(&p, own);
	}
	answer_end(r, 0);
	return e;
}
