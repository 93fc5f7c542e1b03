/* SPDX-License-Identifier: Apache-2.0
 *
 * sprio: what the priorities of waiting jobs are made of. */
#include <string.h>

#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/sched/sched.h"
#include "slurmctld/core/state/records.h"
#include "slurmctld/net/rpc.h"
#include "wire/base/words.h"
#include "wire/proto/assoc.h"
#include "wire/proto/misc.h"

static bool q_priority_wanted(const struct priority_factors_request_msg *q, const struct job *j)
{
	bool hit = !q->job_ids_count;

	for (uint32_t i = 0; i < q->job_ids_count && !hit; i++)
		hit = q->job_ids[i] == j->id || (j->array_job_id &&
						 q->job_ids[i] == j->array_job_id);
	if (!hit || !q->uids_count)
		return hit;
	for (uint32_t i = 0; i < q->uids_count; i++)
		if (q->uids[i] == j->uid)
			return true;
	return false;
}

static void tres_fill(const struct core *c, const struct job *j,
		      struct priority_factors_object *o, struct arena *mem)
{
	struct priority_factors *p = &o->prio_factors;
	uint32_t n = c->tres_count;
	const char **name;

	if (!c->conf->priorityweighttres)
		return;
	name = arena_alloc(mem, n * sizeof *name);
	o->priority_tres = p->priority_tres = arena_zalloc(mem, n * sizeof *p->priority_tres);
	o->tres_weights = p->tres_weights = arena_zalloc(mem, n * sizeof *p->tres_weights);
	o->tres_names = p->tres_names = name;
	(void)sched_factor_tres(c, j, p->priority_tres, p->tres_weights);
	for (uint32_t t = 0; t < n; t++)
		name[t] = arena_strdup(mem, c->tres[t]);
	o->priority_tres_count = p->priority_tres_count = n;
	o->tres_weights_count = p->tres_weights_count = n;
	o->tres_names_count = p->tres_names_count = n;
	o->tres_cnt = n;
}

static void factors_fill(const struct core *c, const struct job *j,
			 struct priority_factors_object *o, struct arena *mem)
{
	struct sched_factors f;

	wire_init(&priority_factors_object_desc, o);
	sched_factors(c, j, &f);
	tres_fill(c, j, o, mem);
	o->job_id = j->id;
	o->step_id.job_id = j->id;
	o->step_id.sluid = j->sluid;
	o->user_id = j->uid;
	o->account = job_str(j, JS_ACCOUNT);
	o->qos = job_str(j, JS_QOS);
	o->partition = j->part->name;
	if (j->direct_prio)
		o->direct_prio = j->priority;
	o->priority_age = o->prio_factors.priority_age = f.age;
	o->priority_js = o->prio_factors.priority_js = f.size;
	o->priority_fs = o->prio_factors.priority_fs = f.fs;
	o->priority_qos = o->prio_factors.priority_qos = f.qos;
	o->priority_assoc = o->prio_factors.priority_assoc = f.assoc;
	o->priority_part = o->prio_factors.priority_part = f.part;
	o->priority_site = o->prio_factors.priority_site = j->rare->site_factor ? j->rare->site_factor
									  : NICE_OFFSET;
	o->nice = o->prio_factors.nice = j->nice ? j->nice : NICE_OFFSET;
}

struct factors_list {
	struct priority_factors_object *v;
	uint32_t count, cap;
};

/* A job has a priority in each of its partitions and QOS.  Those of wanted alone, unless that is NULL:
 * clients of 22.05 leave it to us to leave out the others. */
static void factors_add(const struct core *c, const struct job *j, const char *wanted,
			struct factors_list *l, struct arena *mem)
{
	struct part *part[JOB_PARTS_MAX];
	uint32_t parts = job_parts(c, j, part, JOB_PARTS_MAX);
	const struct qos *named[JOB_QOS_MAX];
	uint32_t qoses = job_str(j, JS_QOS_LIST) && job_is_pending(j) ? qos_ranked(c, job_str(j, JS_QOS_LIST), named) : 0;
	uint32_t each = qoses ? qoses : 1;
	struct job there = *j;

	if (l->count + parts * each > l->cap) {
		struct priority_factors_object *more;

		l->cap = (l->cap + parts * each) * 2;
		more = arena_alloc(mem, l->cap * sizeof *more);
		if (l->count)
			memcpy(more, l->v, l->count * sizeof *more);
		l->v = more;
	}
	for (uint32_t i = 0; i < parts; i++) {
		if (wanted && !words_have(wanted, part[i]->name))
			continue;
		there.part = part[i];
		for (uint32_t k = 0; k < each; k++, l->count++) {
			there.qos_id = qoses ? named[k]->rec->id : j->qos_id;
			factors_fill(c, &there, &l->v[l->count], mem);
			if (qoses)
				l->v[l->count].qos = named[k]->rec->name;
		}
	}
}

void rpc_q_priority(struct ctld *c, struct request *r)
{
	const struct priority_factors_request_msg *q = r->body;
	struct priority_factors_response_msg m;
	int64_t now = clock_wall_usec() / 1000000;
	bool multifactor = sched_is_multifactor(c->core), by_label = mcs_is_private(c->core);
	struct factors_list l = { 0 };

	wire_init(&priority_factors_response_msg_desc, &m);
	for (const struct job *j = c->core->job_first; j && multifactor; j = j->next) {
		if (!sched_priority_lives(c->core, j) || !j->part || !q_priority_wanted(q, j))
			continue;
		if (!(c->core->conf->priorityflags & ACCRUE_ALWAYS) &&
		    (!j->eligible_time || j->eligible_time > now || j->reason == WAIT_ARRAY_TASK_LIMIT))
			continue;
		if (rpc_private(c, r, PRIVATE_JOBS) && j->uid != r->caller.uid &&
		    !(by_label ? assoc_opens_job(c->core, j, r->caller.uid, r->caller.labels) :
		      account_coordinates(c->core, r->caller.uid, job_str(j, JS_ACCOUNT))))
			continue;
		factors_add(c->core, j, q->partitions, &l, &r->mem);
	}
	m.priority_factors_list_count = l.count;
	m.priority_factors_list = l.v;
	rpc_answer(c, r, RESPONSE_PRIORITY_FACTORS, &m);
}
