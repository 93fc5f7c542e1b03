/* SPDX-License-Identifier: Apache-2.0
 *
 * scontrol top: a user's jobs change places among themselves. */
#include <stdlib.h>

#include "conf/suboptions.h"
#include "slurmctld/core/job/orders.h"
#include "slurmctld/core/submit/submit_i.h"
#include "wire/proto/job.h"

/* The jobs whose priorities are dealt out anew: those that were named, in that order, then those
 * of the same user, account, partition and QOS. */
struct top {
	struct core *c;
	struct job **job;
	uint32_t count, named, cap;
};

static void top_add(struct top *t, struct job *j)
{
	if (j->seen == t->c->looks)             /* named twice */
		return;
	j->seen = t->c->looks;
	if (t->count == t->cap) {
		t->cap = t->cap ? t->cap * 2 : 16;
		t->job = mem_realloc(t->job, t->cap * sizeof(*t->job));
	}
	t->job[t->count++] = j;
}

/* The record of the tasks that have none of their own has NO_VAL, and comes last. */
static int by_task(const void *a, const void *b)
{
	uint32_t x = (*(struct job *const *)a)->array_task_id, y = (*(struct job *const *)b)->array_task_id;

	return (x > y) - (x < y);
}

/* "12,13_4,15_*": jobs that wait for no more than their turn.  The others are left out: that is
 * an error when none is left. */
static enum err top_named(struct top *t, const struct core_event *ev, const char *text,
			  uint32_t id, bool admin)
{
	char *copy = mem_strdup(text), *save = NULL, *one = copy ? strtok_r(copy, ",", &save) : NULL;
	struct arena mem = { 0 };
	enum err rc = E_OK, out = E_INVALID_JOB_ID;

	do {
		struct job_targets found;
		uint32_t from = t->count;

		rc = job_targets_find(t->c, one, one ? NO_VAL : id, &mem, &found);
		for (uint32_t i = 0; rc == E_OK && i < found.count; i++) {
			struct job *j = found.v[i].j;

			if (found.count > 1 && het_is_part(j) && het_leader(t->c, j) != j)
				continue;       /* it has only come along with its leader, maybe from another partition */
			if (!admin && j->uid != ev->caller.uid)
				rc = E_ACCESS_DENIED;
			else if (!job_is_pending(j))
				out = E_JOB_NOT_PENDING;
			else if (strchr(job_str(j, JS_PARTITION), ',') && found.array && found.count > 1 && j->id != j->array_job_id)
				out = E_REQUESTED_PART_CONFIG_UNAVAILABLE;      /* the task has only come along with its array */
			else if (strchr(job_str(j, JS_PARTITION), ','))
				rc = E_REQUESTED_PART_CONFIG_UNAVAILABLE;
			else if (!j->priority)
				out = E_JOB_HELD;
			else
				top_add(t, j);
		}
		if (t->count > from && found.array)
			qsort(t->job + from, t->count - from, sizeof(*t->job), by_task);
	} while (rc == E_OK && one && (one = strtok_r(NULL, ",", &save)) != NULL);
	free(copy);
	arena_fini(&mem);
	t->named = t->count;
	return rc != E_OK || t->count ? rc : out;
}

static void top_others(struct top *t)
{
	const struct job *of = t->job[0];

	for (struct job *j = t->c->job_first; j; j = j->next)
		if (job_is_pending(j) && j->priority > 1 && j->uid == of->uid &&
		    j->part == of->part && j->assoc_id == of->assoc_id && j->qos_id == of->qos_id &&
		    !strchr(job_str(j, JS_PARTITION), ','))
			top_add(t, j);
}

static int highest_first(const void *a, const void *b)
{
	uint32_t x = *(const uint32_t *)a, y = *(const uint32_t *)b;

	return (x < y) - (x > y);
}

/* Nice goes the other way, so that a priority worked out anew stays there. */
static void top_set(struct core *c, struct job *j, uint32_t priority)
{
	j->nice += j->priority - priority;
	j->priority = priority;
	job_dirty(c, j);
	if (j->listed)
		sched_job_changed(c, j);
	c->wants_sched = true;
}

/* Those named get the best priorities that all of them have together; the others share the
 * loss, and stay behind. */
static void top_deal(struct top *t)
{
	uint32_t *best = mem_alloc(t->count * sizeof(*best)), last = NO_VAL, left = t->count - t->named;
	int64_t gain = 0;

	for (uint32_t i = 0; i < t->count; i++)
		best[i] = t->job[i]->priority;
	qsort(best, t->count, sizeof(*best), highest_first);
	for (uint32_t i = 0; i < t->named; i++) {
		uint32_t next = best[i] >= last && last > PRIORITY_LEAST ? last - 1 : best[i];

		gain += (int64_t)next - t->job[i]->priority;
		top_set(t->c, t->job[i], next);
		last = next;
	}
	for (uint32_t i = t->named; i < t->count; i++, left--) {
		int64_t next = (int64_t)t->job[i]->priority - gain / left;

		if (next >= last)
			next = (int64_t)last - 1;
		if (next < 1)
			next = 1;
		gain -= (int64_t)t->job[i]->priority - next;
		if (next != t->job[i]->priority)
			top_set(t->c, t->job[i], (uint32_t)next);
	}
	free(best);
}

void rpc_top_job(struct core *c, const struct core_event *ev, struct effects *out)
{
	const struct top_job_msg *m = ev->body;
	bool admin = ev->caller.operator_ || ev->caller.root_or_slurm;
	struct top t = { .c = c };
	enum err rc = E_ACCESS_DENIED;

	if (admin || conf_sub_set(c->conf, CONF_SUB(schedulerparameters, enable_user_top))) {
		c->looks++;
		rc = top_named(&t, ev, m->job_id_str, m->job_id, admin);
	}
	if (rc == E_OK) {
		top_others(&t);
		top_deal(&t);
	}
	effect_reply_rc(out, ev, rc);
	free(t.job);
}
