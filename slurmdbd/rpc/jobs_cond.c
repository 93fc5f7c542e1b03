/* SPDX-License-Identifier: Apache-2.0
 *
 * See jobs_cond.h. */
#include "slurmdbd/rpc/jobs_cond.h"

#include <stdlib.h>
#include <time.h>

#include "wire/proto/dbd_cond.h"
#include "wire/states.h"

#define NOTSET_FLAGS 1u /* no condition on a job's flags */

static int64_t midnight(int64_t now)
{
	time_t t = now;
	struct tm tm;

	localtime_r(&t, &tm);
	tm.tm_sec = tm.tm_min = tm.tm_hour = 0;
	tm.tm_isdst = -1;
	return mktime(&tm);
}

void jobs_cond_times(struct slurmdb_job_cond *c, int64_t now)
{
	if (c->flags & (JOBCOND_RUNAWAY | JOBCOND_NO_DEFAULT_TIME))
		return;
	if (c->state_list_count) {
		if (!c->usage_start && !c->step_list_count)
			c->usage_start = now;
		if (c->usage_start && !c->usage_end)
			c->usage_end = c->usage_start;
	} else if (!c->step_list_count && !c->usage_start) {
		c->usage_start = midnight(now);
	}
	if (!c->usage_end)
		c->usage_end = now;
	/* the end does not belong to the span, unless there is nothing else in it */
	if (c->usage_end == c->usage_start || c->usage_end == now)
		c->usage_end++;
}

/* In this state some time in the span. */
static void state_add(struct query *q, const struct slurmdb_job_cond *c, uint32_t state)
{
	int64_t from = c->usage_start, to = c->usage_end;

	if (!from && !to) {
		query_int(q, "j.state=", state);
	} else if (state == JOB_PENDING) {
		query_int(q, "(j.eligible AND ((j.start AND j.start>", from);
		query_int(q, ") OR (NOT j.start AND j.end AND j.end>", from);
		query_int(q, ") OR (NOT j.start AND NOT j.end AND j.state=0)) AND j.eligible<", to);
		query_add(q, ")");
	} else if (state == JOB_SUSPENDED) {
		query_int(
		    q, "EXISTS (SELECT 1 FROM suspend s WHERE s.db_index=j.db_index AND s.start<=",
		    to ? to : from);
		query_int(q, " AND (s.end=0 OR s.end>=", from);
		query_add(q, "))");
	} else if (state == JOB_RUNNING) {
		query_int(q, "(j.start AND (j.end>", from);
		query_int(q, " OR (NOT j.end AND j.state=1)) AND j.start<", to);
		query_add(q, ")");
	} else {
		query_int(q, "(j.state=", state);
		query_int(q, " AND j.end AND j.end BETWEEN ", from);
		query_int(q, " AND ", to);
		query_add(q, ")");
	}
}

/* How a step of the list names its job. */
enum named { BY_JOB, BY_TASK, BY_PART, BY_LUID };

static enum named named_by(const struct slurm_selected_step *s)
{
	return s->step_id.sluid		    ? BY_LUID
	       : s->array_task_id != NO_VAL  ? BY_TASK
	       : s->het_job_offset != NO_VAL ? BY_PART
					     : BY_JOB;
}

/* Their numbers, or pairs of them with those of tasks or parts. */
static void numbers_add(struct query *q, const struct slurmdb_job_cond *c, enum named by,
			const char *before, bool pairs)
{
	bool any = false;

	for (uint32_t i = 0; i < c->step_list_count; i++) {
		const struct slurm_selected_step *s = &c->step_list[i];

		if (named_by(s) != by)
			continue;
		query_add(q, any ? "," : before);
		query_int(q, pairs ? "(" : "",
			  by == BY_LUID ? (int64_t)s->step_id.sluid : s->step_id.job_id);
		if (pairs) {
			query_int(q, ",", by == BY_TASK ? s->array_task_id : s->het_job_offset);
			query_add(q, ")");
		}
		any = true;
	}
}

/* Jobs of which this is true, and whose pair of columns was asked for; NULL: any. */
static void named_add(struct query *q, const struct slurmdb_job_cond *c, int64_t cl, enum named by,
		      const char *where, const char *pair)
{
	bool any = false;

	for (uint32_t i = 0; i < c->step_list_count && !any; i++)
		any = named_by(&c->step_list[i]) == by;
	if (!any)
		return;
	query_add(q, " UNION ALL SELECT db_index FROM job WHERE ");
	query_int(q, by == BY_LUID ? "+cl=" : "cl=", cl);
	query_add(q, where);
	numbers_add(q, c, by, " IN (", false);
	query_add(q, strchr(where, '(') ? "))" : ")");  /* the query within ends, too */
	if (!pair)
		return;
	query_add(q, pair);
	numbers_add(q, c, by, " IN (VALUES ", true);
	query_add(q, ")");
}

/* Each kind as a query of its own, which has its index.  Lists are as long as a command
 * line may be, and no expression is that deep. */
static void steps_add(struct query *q, const struct slurmdb_job_cond *c, int64_t cl)
{
	bool whole = c->flags & JOBCOND_WHOLE_HET;

	query_add(q, " AND j.db_index IN (SELECT 0");
	named_add(q, c, cl, BY_JOB, " AND jobid", NULL);
	named_add(q, c, cl, BY_JOB, " AND array_job_id>0 AND array_job_id", NULL);
	if (whole)
		named_add(q, c, cl, BY_JOB,
			  " AND het_job_id>0 AND het_job_id IN (SELECT h.het_job_id FROM job h"
			  " WHERE h.cl=job.cl AND h.het_job_id>0 AND h.jobid",
			  NULL);
	else if (!(c->flags & JOBCOND_NO_WHOLE_HET))
		named_add(q, c, cl, BY_JOB, " AND het_job_id>0 AND het_job_id", NULL);
	named_add(q, c, cl, BY_TASK, " AND array_job_id>0 AND array_job_id",
		  " AND (array_job_id, array_task_id)");
	named_add(q, c, cl, BY_PART, " AND het_job_id>0 AND het_job_id",
		  whole ? NULL : " AND (het_job_id, het_job_offset)");
	named_add(q, c, cl, BY_LUID, " AND db_index", NULL);
	if (c->flags & JOBCOND_DUP)
		named_add(q, c, cl, BY_LUID, " AND sluid", NULL);
	query_add(q, ")");
}

static void span_add(struct query *q, const struct slurmdb_job_cond *c)
{
	if (c->step_list_count) {
		if (c->flags & JOBCOND_NO_DEFAULT_TIME)
			return;
		query_int(q, " AND j.submit<", c->usage_end);
		query_int(q, " AND " JOB_UNTIL ">=", c->usage_start);
		return;
	}
	if (c->usage_start)
		query_int(q, " AND " JOB_UNTIL ">=", c->usage_start);
	if (c->usage_end)
		query_int(q, " AND j.eligible AND j.eligible<", c->usage_end);
}

static void range_add(struct query *q, const char *column, uint32_t min, uint32_t max)
{
	if (!min)
		return;
	query_add(q, " AND ");
	query_int(q, column, min);
	query_int(q, " AND ", max ? max : min);
}

/* Numbers come as text: the column's type turns them into numbers again. */
static void lists_add(struct query *q, const struct slurmdb_job_cond *c, int64_t cl)
{
	query_in_words(q, "j.account", LIST_OF(c, acct));
	query_in(q, "j.associd", LIST_OF(c, associd));
	query_in(q, "j.gid", LIST_OF(c, groupid));
	query_in_words(q, "j.jobname", LIST_OF(c, jobname));
	query_in_words(q, "j.partition", LIST_OF(c, partition));
	query_in(q, "j.qosid", LIST_OF(c, qos));
	query_in(q, "j.state_reason_prev", LIST_OF(c, reason));
	query_in(q, "j.resvid", LIST_OF(c, resvid));
	query_in(q, "j.uid", LIST_OF(c, userid));
	query_in_words(q, "j.wckey", LIST_OF(c, wckey));
	if (c->resv_list_count) {
		query_int(q, " AND j.resvid IN (SELECT id FROM resv WHERE cl=", cl);
		query_in_words(q, "name", LIST_OF(c, resv));
		query_add(q, ")");
	}
	for (uint32_t i = 0; i < c->constraint_list_count; i++) {
		if (c->constraint_list[i] && c->constraint_list[i][0])
			query_str(q, " AND instr(lower(j.constraints), lower(",
				  c->constraint_list[i]),
			    query_add(q, "))");
		else
			query_add(q, " AND ifnull(j.constraints, '')=''");
	}
}

void jobs_cond_add(struct query *q, struct request *r, const struct slurmdb_job_cond *c, int64_t cl,
		   bool own)
{
	if (own)
		who_sees_add(q, r);
	if (c->flags & JOBCOND_RUNAWAY) {
		query_add(q, " AND " JOB_UNTIL "=4294967296000");
		return;
	}
	if (c->step_list_count)
		steps_add(q, c, cl);
	lists_add(q, c, cl);
	if (c->db_flags == 0)
		query_add(q, " AND j.flags=0");
	else if (c->db_flags != NOTSET_FLAGS)
		query_int(q, " AND j.flags & ", c->db_flags);
	range_add(
	    q,
	    "CAST(substr(j.tres_alloc_str, instr(',' || j.tres_alloc_str, ',1=') + 2) AS INT)"
	    " BETWEEN ",
	    c->cpus_min, c->cpus_max);
	range_add(q, "j.alloc_nodes BETWEEN ", c->nodes_min, c->nodes_max);
	range_add(q, "j.timelimit BETWEEN ", c->timelimit_min, c->timelimit_max);
	for (uint32_t i = 0; i < c->state_list_count; i++) {
		query_add(q, i ? " OR " : " AND (");
		state_add(q, c,
			  (uint32_t)strtoul(c->state_list[i] ? c->state_list[i] : "", NULL, 10));
	}
	if (c->state_list_count)
		query_add(q, ")");
	else
		span_add(q, c);
	if (c->state_list_count && c->usage_start)      /* says nothing more, but has an index */
		query_int(q, " AND " JOB_UNTIL ">=", c->usage_start);
	if (!(c->flags & JOBCOND_DUP)) /* of a sibling in a federation */
		query_int(q, " AND j.state<>", JOB_REVOKED);
}
