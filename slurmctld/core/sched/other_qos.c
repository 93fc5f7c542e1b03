/* SPDX-License-Identifier: Apache-2.0
 *
 * See other_qos.h. */
#include "slurmctld/core/sched/other_qos.h"

#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/state/job_texts.h"
#include "slurmctld/core/state/resv.h"
#include "wire/proto/assoc.h"

bool has_other_qos(const struct job *j)
{
	return job_str(j, JS_QOS_LIST) && !j->rare->het_job_id;
}

void job_qos_take(struct core *c, struct job *j, const struct qos *q)
{
	j->qos_id = q->rec->id;
	job_str_set(j, JS_QOS, q->rec->name);
	assoc_time_follow(c, j);
	if (j->priority && j->priority != NO_VAL && !j->direct_prio && sched_is_multifactor(c))
		j->priority = sched_priority(c, j);
}

void job_as_in_qos(struct core *c, const struct job *j, const struct qos *q, struct job *there)
{
	*there = *j;
	job_texts_copied(there);
	job_qos_take(c, there, q);
}

/* The QOS that the job names beside its present one, the highest first. */
static uint32_t others_of(const struct core *c, const struct job *j, const struct qos *other[JOB_QOS_MAX])
{
	uint32_t all = has_other_qos(j) ? qos_ranked(c, job_str(j, JS_QOS_LIST), other) : 0, n = 0;

	for (uint32_t i = 0; i < all; i++)
		if (other[i]->rec->id != j->qos_id)
			other[n++] = other[i];
	return n;
}

/* Are there nodes of p that the job can have only as `there`? */
static bool opens_more(const struct core *c, const struct job *j, const struct job *there, struct part *p)
{
	const char *names = job_str(j, JS_RESERVATION);

	if (job_may_start_in_any(c, there, &p, 1, true))
		return false;
	for (const struct resv *v = c->resv_first; v; v = v->next)
		if (v->qos && (names ? resv_listed(names, v->name) : v->flags & RESV_MAGNETIC) &&
		    resv_admits(c, v, there, p) && !resv_admits(c, v, j, p))
			return true;
	return job_may_start_in_any(c, j, &p, 1, true);
}

static struct qos_turn turn_in_part(const struct core *c, const struct job *there, struct part *p)
{
	struct qos_turn t = { sched_job_key(c, there), there->id, there->qos_id, p->index };

	t.key.tier = (t.key.tier & TIER_EXPEDITED) | p->priority_tier;
	t.key.priority = sched_priority_among(c, there, &p, 1, there->priority);
	return t;
}

void qos_turns_add(struct core *c, struct qos_turns *all, const struct job *j)
{
	const struct qos *other[JOB_QOS_MAX];
	const struct part_queue *q = group_of_job(j)->queue;

	for (uint32_t i = 0, n = others_of(c, j, other); i < n && all->count < QOS_TURNS_MAX; i++) {
		struct job there;

		job_as_in_qos(c, j, other[i], &there);
		for (uint32_t k = 0; k < q->part_all && all->count < QOS_TURNS_MAX; k++)
			if (opens_more(c, j, &there, q->part[k]))
				all->v[all->count++] = turn_in_part(c, &there, q->part[k]);
		job_texts_free(&there);
	}
}

/* Between the slices of a round the job may have started, or have been updated. */
static bool visit_of(struct core *c, const struct qos_turn *t, struct qos_visit *out)
{
	struct job *j = job_find(c, t->job_id);
	const struct qos *other[JOB_QOS_MAX];
	const struct part_queue *q = j && group_of_job(j) ? group_of_job(j)->queue : NULL;

	for (uint32_t i = 0, n = q ? others_of(c, j, other) : 0; i < n; i++)
		for (uint32_t k = 0; other[i]->rec->id == t->qos_id && k < q->part_all; k++) {
			if (q->part[k]->index != t->part)
				continue;
			*out = (struct qos_visit){ .job = j, .part = q->part[k], .key = t->key,
						   .queue = { .part = &out->part, .part_count = 1, .part_all = 1 } };
			job_as_in_qos(c, j, other[i], &out->there);
			return true;
		}
	return false;
}

bool qos_visit_begin(struct core *c, struct qos_turns *all, const struct sched_key *next, struct qos_visit *out)
{
	while (all->count) {
		struct qos_turn *first = all->v, t;

		for (uint32_t i = 1; i < all->count; i++)
			if (sched_key_compare(&all->v[i].key, &first->key) < 0)
				first = &all->v[i];
		if (next && sched_key_compare(&first->key, next) > 0)
			return false;
		t = *first;
		all->count--;
		memmove(first, first + 1, (size_t)(all->v + all->count - first) * sizeof(*first));
		if (visit_of(c, &t, out))
			return true;
	}
	return false;
}

void qos_visit_end(struct qos_visit *v)
{
	job_texts_free(&v->there);
}

bool plan_in_other_qos(struct core *c, struct plan *p, const struct job *j, struct part *const *part, uint32_t parts,
		       bool later, struct plan_answer *out)
{
	const struct qos *other[JOB_QOS_MAX];
	const int64_t before = out->start;

	for (uint32_t i = 0, n = others_of(c, j, other); i < n && out->start > c->now; i++) {
		struct plan_answer a;
		struct job there;

		job_as_in_qos(c, j, other[i], &there);
		if (plan_job(c, p, &there, part, parts, later, later, &a) == E_OK && a.start < out->start) {
			*out = a;
			out->place.qos_id = there.qos_id;
		}
		job_texts_free(&there);
	}
	return out->start < before;
}
