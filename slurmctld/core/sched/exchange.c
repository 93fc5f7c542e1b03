/* SPDX-License-Identifier: Apache-2.0
 *
 * Promises that move.
 *
 * A promise takes nodes that are in use before idle ones, which leaves the most to the jobs behind it in its own partition.
 * Another job may need just those nodes, for its partition, features, devices or size.  It starts if the promises can be kept on others. */
#include "slurmctld/core/sched/earliest.h"

#define PROMISES_MOST 4         /* with more, a trial would cost as much as a round */

/* NULL: the job has left that partition since. */
static struct part *promised_part(const struct core *c, const struct job *j, const struct promise *m)
{
	struct part *part[JOB_PARTS_MAX];

	for (uint32_t i = job_parts(c, j, part, JOB_PARTS_MAX); i-- > 0; )
		if (part[i]->index + 1 == m->made_in)
			return part[i];
	return NULL;
}

/* Has the promise been made by plan_job(), in the job's only QOS? */
static bool can_move(struct core *c, const struct promise *m)
{
	const struct job *j = job_find(c, m->job_id);

	return j && job_is_pending(j) && !sched_is_het(j) && !het_is_part(j) && !rooms_kept_for(c, j) &&
	       promised_part(c, j, m) && !job_str(j, JS_QOS_LIST);
}

/* Could the placement fit on so many nodes?  It has no more, or its CPUs would fit on so many of the partition's largest. */
static bool is_within(const struct placement *pl, uint32_t nodes)
{
	uint64_t cpus = 0;

	for (uint32_t i = 0; i < pl->node_count; i++)
		cpus += pl->share[i].cpus;
	return pl->node_count <= nodes || cpus <= (uint64_t)nodes * pl->part->node_cpus;
}

static bool fits_without_promises(struct core *c, struct arena *mem, const struct sched_entry *e, uint32_t most_nodes)
{
	const struct part_queue *q = e->group->queue;

	for (uint32_t i = 0; i < q->part_count; i++) {
		struct placement pl = { 0 };
		struct gate_ask t = { .mem = mem, .place = &pl };
		struct requirements r;

		arena_reset(&c->placer->mem);
		if (!job_may_start(c, e->job, q->part[i]) && request_build(c, e->job, q->part[i], &r, NULL) == E_OK &&
		    gate_place(c, &r, &t) == E_OK && is_within(&pl, most_nodes))
			return true;
	}
	return false;
}

uint32_t plan_spare_nodes(struct core *c, const struct plan *p)
{
	struct bitset *set;
	uint32_t count = 0;

	if (p->count > PROMISES_MOST)
		return 0;
	set = bitset_new(c->node_count);
	for (const struct promise *m = p->promises; m; m = m->next) {
		const struct job *j = job_find(c, m->job_id);
		const struct part *part = j ? promised_part(c, j, m) : NULL;

		if (part)
			bitset_or(set, part->nodes);
	}
	bitset_and(set, c->placer->open);
	bitset_foreach(i, set)
		count += fit_is_idle(c, i) && !profile_is_promised(&p->prof, i, INT64_MAX);
	bitset_free(set);
	return count;
}

bool plan_could_move(struct core *c, struct plan *p, const struct sched_entry *e, uint32_t most_nodes)
{
	if (!p->count || p->count > PROMISES_MOST)
		return false;
	for (const struct promise *m = p->promises; m; m = m->next)
		if (m->job_id == e->job->id || !can_move(c, m))
			return false;
	return fits_without_promises(c, &p->place, e, most_nodes);
}

/* Is each promise of `from` kept in `to`, no later? */
static bool promise_again(struct core *c, const struct plan *from, struct plan *to)
{
	for (const struct promise *m = from->promises; m; m = m->next) {
		const struct job *j = job_find(c, m->job_id);
		struct part *part = promised_part(c, j, m);
		struct plan_answer a;

		if (plan_job(c, to, j, &part, 1, true, true, &a) != E_OK || a.start > m->start)
			return false;
		plan_promise(c, to, j, &m->key, &a.place, a.start, a.limit_sec);
	}
	return true;
}

static bool starts_now(struct core *c, struct plan *p, const struct sched_entry *e, struct plan_answer *out)
{
	const struct part_queue *q = e->group->queue;

	return plan_job(c, p, e->job, q->part, q->part_count, false, false, out) == E_OK && out->start == c->now;
}

/* A promise may keep more than the numbers by which it was placed, as for --exclusive=user.  So the job gives up the place
 * that it has held meanwhile, and has to fit beside the new promises like any other. */
static bool starts_beside(struct core *c, struct plan *p, const struct promise *held, const struct sched_entry *e, struct plan_answer *out)
{
	plan_remove(p, held);
	plan_renew(c, p);
	return starts_now(c, p, e, out);
}

/* KEPT_WHOLE: all fit by their numbers, but a promise keeps more of one of the job's nodes. */
enum move { MOVED, NO_ROOM, KEPT_WHOLE };

/* A plan like p, without promises. */
static void trial_begin(struct core *c, const struct plan *p, struct plan *trial)
{
	*trial = (struct plan){ .window_sec = p->window_sec, .resolution_sec = p->resolution_sec, .busy_first = p->busy_first,
				.preempts = p->preempts };
	plan_clear(trial);
	plan_renew(c, trial);
}

/* The trial takes the place of p, or is forgotten. */
static void trial_end(struct core *c, struct plan *p, struct plan *trial, bool good)
{
	plan_fini(good ? p : trial);
	if (!good)
		return;
	*p = *trial;
	plan_renew(c, p);
}

/* The job chooses its nodes first, and the promises take what is left.  apart: they stay off the job's nodes altogether. */
static enum move job_chooses(struct core *c, struct plan *p, const struct sched_entry *e, bool apart, struct plan_answer *out)
{
	enum move result = NO_ROOM;
	struct plan trial;

	trial_begin(c, p, &trial);
	if (starts_now(c, &trial, e, out)) {
		struct promise *own = promise_new(c, &trial.mem, e->job, &e->tree.key, &out->place, c->now, c->now + out->limit_sec);

		for (uint32_t i = 0; apart && i < out->place.node_count; i++)
			own->node[i].cpus = c->node[own->node[i].node]->cpus;
		plan_add(c, &trial, own);
		if (promise_again(c, p, &trial))
			result = starts_beside(c, &trial, own, e, out) ? MOVED : KEPT_WHOLE;
	}
	trial_end(c, p, &trial, result == MOVED);
	return result;
}

/* The promises choose their nodes first, with no preference for those in use, and the job takes what is left.  That helps a job
 * which would choose several small nodes, and also fits on fewer large ones. */
static bool promises_choose(struct core *c, struct plan *p, const struct sched_entry *e, struct plan_answer *out)
{
	struct plan trial;
	bool good;

	trial_begin(c, p, &trial);
	trial.busy_first = false;
	good = promise_again(c, p, &trial) && starts_now(c, &trial, e, out);
	trial.busy_first = p->busy_first;
	trial_end(c, p, &trial, good);
	return good;
}

bool plan_move(struct core *c, struct plan *p, const struct sched_entry *e, struct plan_answer *out)
{
	enum move result = job_chooses(c, p, e, false, out);

	if (result == KEPT_WHOLE)
		result = job_chooses(c, p, e, true, out);
	return result == MOVED || promises_choose(c, p, e, out);
}
